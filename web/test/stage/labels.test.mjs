/** No label of the cluster drawing is covered or clipped: at every card of the stories, and on faulty links. */

import assert from "node:assert/strict";
import { pictureOf } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { inspect } from "./covered.mjs";
import { QUICK, SIZES, sceneOf, start } from "./scenes.mjs";

/** With the logs picture below it, the stage is lower and has strips. */
const WITH_TABLE = {
  "desktop with the table": { width: 930, height: 260, hasStrips: true },
  "phone with the table": { width: 390, height: 215, hasStrips: true },
  "embed with the table": { width: 720, height: 140, hasStrips: true },
};
const POSTERS = { poster: { width: 720, height: 370 }, "poster on a phone": { width: 360, height: 300 } };
const TICKS_MAX = 20_000;

/** @param {ReturnType<typeof sceneOf>} scene @param {string} where @returns {string[]} */
function faultsIn({ draw, still }, where) {
  const drawings = [
    ...Object.entries({ ...SIZES, ...WITH_TABLE }).map(([name, size]) => ({ name, size, svg: draw(size) })),
    ...Object.entries(POSTERS).map(([name, size]) => ({ name, size, svg: pictureOf(readStill(codeOf(still)), { ...size, look: "light" }) })),
  ];
  return drawings.flatMap(({ name, size, svg }) => inspect(svg, size).faults.map((fault) => `${where}, ${name}: ${fault}`));
}

test("the check finds a label under another, under a box, and beyond the edge", () => {
  const label = (/** @type {number} */ x) => `<g transform="translate(${x} 20)"><text y="4" font-size="12">26 queued</text></g>`;
  const faults = (/** @type {string} */ markup) => inspect(`<svg>${markup}</svg>`, { width: 200, height: 40 }).faults.join();
  assert.equal(faults(label(40) + label(100)), "");
  assert.match(faults(label(40) + label(85)), /under 26 queued/);
  assert.match(faults(`${label(40)}<rect x="60" width="20" height="40"></rect>`), /under a box/);
  assert.match(faults(label(185)), /clipped/);
});

sweep("no label is covered or clipped at any card of a story", async (context) => {
  const faults = [];
  let count = 0;
  for (const { name, link, cards, stops } of (await builtInStories(dist)).filter((_, index) => index % sized(3, 1) === 0)) {
    const run = start(link);
    run.set_card_stops(stops);
    for (const [index, { title, text }] of cards.entries()) {
      while (run.tick() < TICKS_MAX && run.cards_reached() <= index) run.advance_ticks(1);
      faults.push(...faultsIn(sceneOf(run, `${title}. ${text}`), `${name}, card ${index + 1}, tick ${run.tick()}`));
      count += 1;
    }
    run.free();
  }
  context.diagnostic(`${count} cards`);
  assert.ok(count > 40);
  assert.deepEqual(faults, []);
});

/** A clog says "clogged" until a packet waits in it. The count distinguishes it from a client's label, “hello” queued. */
const CLOG = /(^|,)(clogged|\d+ queued)/;
const LINK_FAULTS = {
  "a clog": ["clog.0to1.0", CLOG],
  "a timed clog of two links": ["clog.0to1.300_50.clog.2to0.300", CLOG],
  "a clog of a client's link": ["clog.c0to0.0", CLOG],
  "held Prepares": ["hold.0to1.Prepare", /hold/],
  "a one-way link": ["mute.0-1", /R0 to R1 blocked/],
  "a one-way partition": ["mute.0-REST", /blocked/],
  "a one-way partition with a clog": ["mute.0-REST_50.clog.1to2.0", CLOG],
};

for (const replicas of [3, 5, 9]) {
  sweep(`no label is covered or clipped on the faulty links of ${replicas} replicas`, () => {
    const faults = [];
    let queues = 0;
    for (const [name, [act, label]] of Object.entries(LINK_FAULTS)) {
      const rest = "12345678".slice(0, replicas - 1);
      const run = start(`v=1&replicas=${replicas}&clients=2&load=0.5&${QUICK}&act=50.${act.replace("REST", rest)}_52.send.c1.hello`);
      run.advance_ticks(52);
      for (let sample = 0; sample < sized(4, 40); sample += 1) {
        run.advance_ticks(sized(13, 3));
        const scene = sceneOf(run, "R1 waits for “hello”.", (sample % 4) / 4);
        faults.push(...faultsIn(scene, `${name}, tick ${run.tick()}`));
        const labels = inspect(scene.draw(SIZES.desktop), SIZES.desktop).labels.join();
        assert.match(labels, label, `${name} is labelled at tick ${run.tick()}`);
        for (const { waiting } of scene.frame.links.filter((link) => link.clogged && link.waiting > 0)) {
          assert.match(labels, new RegExp(`(^|,)${waiting} queued`), `${name} shows its queue at tick ${run.tick()}`);
          queues += 1;
        }
      }
      run.free();
    }
    assert.ok(queues >= 12, `only ${queues} queues were drawn`);
    assert.deepEqual(faults, []);
  });
}
