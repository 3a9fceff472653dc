/** Packed views, the drawing and timeline of a change of members, and the changes that a replica's menu offers. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { partitionPresets, primaryOf } from "../../pure/faults.js";
import { newRunLink } from "../../pure/new-run.js";
import { logsPicture } from "../../pure/logs/picture.js";
import { readLogs, sourceOf } from "../../pure/logs/read.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { pictureOf, pictureText } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { memberActions } from "../../pure/stage/membership.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { parseTable, shownView, writeTable } from "../../pure/table/choice.js";
import { packView, shortViewText, viewText } from "../../pure/views.js";
import { SIZES, sceneAt, sceneOf, start } from "./scenes.mjs";

const SPARES = "v=1&replicas=5&members=012&load=0.3&delay-mean=1&retry=50&state-chunk=16";
const PACKED = /\b\d{8,10}\b/;

const textIn = (svg) => [...svg.matchAll(/>([^<]+)<\/text>/g)].map(([, text]) => text).join("\n");

test("a view's text", () => {
  const [first, later] = [packView(1, 4, [1, 2, 4]), packView(2, 3, [0, 8])];
  assert.deepEqual([7, first, later].map(viewText), ["7", "4", "3 of configuration 2"]);
  assert.deepEqual([7, first, later].map(shortViewText), ["7", "4", "2.3"]);
  assert.equal(viewText(packView(31, 65_535, [8])), "65535 of configuration 31");
});

test("a URL names a view change without the packed number", () => {
  const views = [packView(1, 1, [0, 1, 2]), packView(2, 1, [0, 1, 3]), packView(2, 2, [0, 1, 3])];
  const written = views.map((view) => {
    const query = new URLSearchParams();
    writeTable({ mode: "view-change", view, ops: null }, query);
    assert.equal(shownView(parseTable(query), views), view);
    return query.get("table");
  });
  assert.deepEqual(written, ["view-change.1", "view-change.2.1", "view-change.2.2"]);
});

test("a replacement is drawn from spare to member, without a packed number", () => {
  const run = start(`${SPARES}&act=200.members.013`);
  run.advance_ticks(195);
  const [roles, texts] = [new Set(), new Set()];
  for (let tick = 195; tick < 400; tick += 3) {
    run.advance_ticks(3);
    const { frame, still, draw } = sceneOf(run);
    assert.equal(still.replicas[4].role, "spare");
    roles.add(still.replicas[3].role);
    const poster = readStill(codeOf(still));
    assert.equal(pictureText(poster), pictureText({ ...still, decision: undefined }));
    const form = { ...SIZES.desktop, look: "light" };
    const logs = ["logs", "view-change", "disk"].map((mode) => {
      return logsPicture(readLogs(sourceOf(run), frame, { mode, view: null, ops: null }), { ...form, colours: PALETTES.light });
    });
    const pictures = [draw(SIZES.desktop), pictureOf(poster, form), ...logs];
    const line = statusLine(frame).text;
    assert.ok(line.includes(frame.membership.text ?? ""));
    assert.doesNotMatch([...pictures.map(textIn), line].join("\n"), new RegExp(`${PACKED.source}|null|undefined|NaN`));
    for (const text of textIn(pictures[0]).split("\n")) texts.add(text);
  }
  run.free();
  assert.deepEqual([[...roles].slice(0, 2), [...roles].at(-1)], [["spare", "joining"], "backup"]);
  for (const text of [/^handover$/, /^\d+ of \d+ chunks$/, /still needed$/, /^safe to switch off$/])
    assert.ok(
      [...texts].some((each) => text.test(each)),
      `${text}`,
    );
});

test("the run strip marks the request for new members, and has no primary until their first view starts", () => {
  const run = start(`${SPARES}&act=200.members.234_500.step-down.2`);
  run.advance_ticks(600);
  const rows = run.marks(0, 1000).filter(({ group }) => group === null || group === 1);
  const { faults, roles } = run.strip(0, 600, 600);
  run.free();
  const [old, next] = roles.filter(({ role }) => role === "primary").sort((a, b) => a.from - b.from);
  assert.deepEqual([faults[0].from, faults[0].icon, next.name], [200, "change", "view 3 of configuration 2"]);
  assert.ok(rows.find(({ moment }) => moment === "handover").tick < old.until && old.until < next.from);
  assert.ok(!rows.some(({ moment }) => moment === "crash"));
});

test("a replica's menu builds on the change in progress, and offers only running spares", () => {
  const actsOf = (acts, id) => memberActions(sceneAt(`${SPARES}&act=${acts}`, 100).frame, id).map(({ label, act }) => `${label}: ${act}`);
  assert.deepEqual(actsOf("50.crash.1", 1), ["Replace with R3: members.023", "Remove: members.02"]);
  assert.deepEqual(actsOf("50.crash.3", 0), ["Replace with R4: members.124", "Remove: members.12"]);
  assert.deepEqual(actsOf("50.crash.3_60.members.013", 4), ["Add: members.0134"]);
  assert.deepEqual(actsOf("50.crash.3_60.members.013", 2), ["Keep: members.0123"]);
  assert.deepEqual(memberActions(sceneAt("v=1&replicas=1", 10).frame, 0), []);
});

test("presets and a new run count members", () => {
  const { frame } = sceneAt("v=1&replicas=5&members=134", 50);
  assert.equal(primaryOf(frame), "1");
  assert.deepEqual(partitionPresets(frame)[1].split.sides, [["1"], ["4", "3", "0", "2"]]);
  assert.equal(newRunLink("v=1&replicas=5&members=134", { replicas: 4 }), "v=1&replicas=4&members=13");
});
