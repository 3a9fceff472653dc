/** Under random faults no label is covered, and a random partition has one label, which says exactly what it blocks. */

import assert from "node:assert/strict";
import { activeFaults } from "../../pure/faults.js";
import { pictureOf } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { sized, sweep, test } from "../soak.mjs";
import { inspect, shapesOf } from "./covered.mjs";
import { SIZES, sceneAt, sceneOf, start } from "./scenes.mjs";

/** The stage of free play in windows of 1440 × 900 and 375 × 553, and the usual ones. */
const STAGES = { ...SIZES, laptop: { width: 850, height: 350 }, "small phone": { width: 375, height: 270 } };
const POSTERS = { poster: { width: 720, height: 370 }, "poster on a phone": { width: 360, height: 300 } };
const MOMENTS = 20;
/** For other runs: `VSR_SOAK=1 VSR_SEED=500 node web/test/stage/random-faults.test.mjs`. */
const SEED = Number(process.env.VSR_SEED ?? 211);
/** Also what the links and the sides of a partition could be labelled with. */
const ABOUT_PARTITION = /cannot send|\bcut\b|blocked|^side \d/;

/** @returns {string[]} the labels about a partition, with the lines of each joined */
function partitionLabels(svg) {
  const joined = svg.replace(/<rect class="partition".*?<\/g>/g, (label) => label.replace(/<\/text><text[^>]*>/g, " "));
  return shapesOf(joined).flatMap(({ text = "" }) => (ABOUT_PARTITION.test(text) ? text : []));
}

/** @returns {string[]} the links that a label says are blocked */
function linksIn(label, count) {
  const [, first, verb, second = "others"] = /^(.+?) (cannot send to|→|cut off from|cut off$) ?(.+?)?(?: cut)?$/.exec(label) ?? [];
  const named = [first, second].map((names) => names?.match(/\d/g));
  const all = Array.from({ length: count }, (_, id) => `${id}`);
  const [from, to] = named.map((side, index) => side ?? all.filter((id) => !named[1 - index]?.includes(id)));
  return from.flatMap((a) => to.flatMap((b) => (verb?.startsWith("cut") ? [`${a}-${b}`, `${b}-${a}`] : `${a}-${b}`))).sort();
}

const randomLinks = ({ links }) => links.flatMap(({ from, to, partitioned }) => (partitioned ? `${from}-${to}` : [])).sort();

/** @returns {string[]} what is wrong with the scene, at any size */
function faultsIn({ frame, still, draw }) {
  const blocked = randomLinks(frame);
  const drawings = [
    ...Object.entries(STAGES).map(([name, size]) => ({ name, size, svg: draw(size) })),
    ...Object.entries(POSTERS).map(([name, size]) => ({ name, size, svg: pictureOf(readStill(codeOf(still)), { ...size, look: "light" }) })),
  ];
  return drawings.flatMap(({ name, size, svg }) => {
    const [{ faults }, said] = [inspect(svg, size), partitionLabels(svg)];
    if (said.length !== Number(blocked.length > 0)) faults.push(`${said.length} labels: ${said.join("; ")}`);
    else if (said.length > 0 && linksIn(said[0], frame.replica_count).join() !== blocked.join()) faults.push(`"${said[0]}" for ${blocked}`);
    return faults.map((fault) => `tick ${frame.tick}, ${name}: ${fault}`);
  });
}

test("a shared URL with a one-way random partition has one label for it", () => {
  const scene = sceneAt("v=1&seed=211&faults=heavy&replicas=5&clients=3", 3000);
  assert.deepEqual(faultsIn(scene), []);
  assert.ok(inspect(scene.draw(SIZES.desktop), SIZES.desktop).labels.includes("other replicas cannot send to R2"));
});

for (const replicas of sized([5], [3, 5, 9])) {
  // A partition of `chaos` is an action, so it has a wall in place of the label.
  for (const profile of ["heavy", "chaos", "heavy&partition-symmetry=symmetric"]) {
    sweep(`with faults=${profile} and ${replicas} replicas, no label is covered, and a random partition has one`, (context) => {
      const faults = [];
      let partitions = 0;
      for (let seed = SEED; seed < SEED + sized(1, 10); seed += 1) {
        const run = start(`v=1&seed=${seed}&faults=${profile}&replicas=${replicas}&clients=3`);
        const isPartitioned = () => run.frame().links.some(({ cut, partitioned }) => cut || partitioned);
        for (let moment = 0; moment < MOMENTS; moment += 1) {
          run.advance_ticks(137);
          // Every other moment waits for a partition.
          for (let tries = 0; moment % 2 === 1 && tries < 100 && !isPartitioned(); tries += 1) run.advance_ticks(23);
          partitions += Number(isPartitioned());
          const scene = sceneOf(run, "", (moment % 4) / 4);
          faults.push(...faultsIn(scene).map((fault) => `seed ${seed}, ${fault}`));
          const chips = activeFaults(scene.frame).filter(({ label }) => /cut|partition|\|/.test(label));
          assert.equal(chips.length, Number(isPartitioned()), `seed ${seed}, tick ${run.tick()}`);
        }
        run.free();
      }
      context.diagnostic(`${partitions} partitions`);
      assert.ok(partitions >= MOMENTS / 4, `only ${partitions} partitions`);
      assert.deepEqual(faults, []);
    });
  }
}

test("a poster's label names no open link where the visitor's cut hides a part of a random partition", () => {
  for (const [settings, tick] of [
    ["", 1200],
    ["&partition-symmetry=symmetric", 1560],
  ]) {
    const { frame, still } = sceneAt(`v=1&seed=211&faults=heavy&clients=3&replicas=5${settings}&act=1.cut.0-2`, tick);
    const svg = pictureOf(readStill(codeOf(still)), { ...POSTERS.poster, look: "light" });
    const label = partitionLabels(svg).find((text) => /cannot send|cut off/.test(text));
    const open = linksIn(label, 5).filter((link) => !randomLinks(frame).includes(link));
    assert.deepEqual(open, [], label);
  }
});

test("the label stays put while the cluster plays, and beside the visitor's own partition each has its label and its chip", () => {
  const run = start("v=1&seed=211&faults=heavy&replicas=5&clients=3&act=1.cut.01-234");
  const places = new Map();
  let compared = 0;
  while (run.tick() < 1500) {
    run.advance_ticks(15);
    const { frame, draw } = sceneOf(run);
    const blocked = randomLinks(frame).join();
    if (!blocked) continue;
    const [label, ...more] = shapesOf(draw(SIZES.desktop)).filter(({ text }) => ABOUT_PARTITION.test(text ?? ""));
    assert.deepEqual([linksIn(label.text, 5).join(), more], [blocked, []]);
    compared += Number(places.has(blocked));
    assert.deepEqual(label.box, places.get(blocked) ?? label.box);
    places.set(blocked, label.box);
    const [own, random, ...others] = activeFaults(frame).filter((chip) => /cut|partition/.test(chip.label));
    assert.deepEqual([own.label, own.undo, others], ["R0 and R1 cut off", ["join.01-234"], []]);
    assert.equal(linksIn(random.label.replace("Random partition: ", ""), 5).join(), blocked);
  }
  assert.ok(compared > 10, `${compared} moments`);
});
