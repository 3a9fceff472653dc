/** The logs picture's mode in URLs and story cards. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { PALETTES, hueIndex } from "../pure/stage/palette.js";
import { AUTOMATIC, cuedTable, modeOf, opsOf, opsText, parseTable, writeTable } from "../pure/table/choice.js";

const parse = (text) => parseTable(new URLSearchParams(text));

test("a choice survives in a query, and nonsense is ignored", () => {
  for (const text of ["table=disk", "table=view-change.2&ops=9-11", "table=logs.0", "ops=3-3"]) {
    const query = new URLSearchParams();
    writeTable(parse(text), query);
    assert.equal(query.toString(), text);
  }
  assert.deepEqual(parse("table=Disk&ops=11 to 9"), { mode: "disk", view: null, ops: [9, 11] });
  for (const text of ["", "table=x", "ops=0", "ops=-1", "ops=99999999999999999999", "table=disk.x"]) assert.equal(parse(text), null, text);
});

test("a view change appears by itself unless a mode was chosen or it was dismissed", () => {
  assert.deepEqual(
    [null, 1].map((current) => modeOf(AUTOMATIC, current)),
    ["logs", "view-change"],
  );
  assert.deepEqual(
    [null, 2, 3].map((current) => modeOf(parse("table=logs.2"), current)),
    ["logs", "logs", "view-change"],
  );
  assert.deepEqual(
    ["logs", "disk"].map((mode) => modeOf(parse(`table=${mode}`), 3)),
    ["logs", "disk"],
  );
});

test("a card's line holds until the next, and ends with the story", () => {
  const cues = [
    { card: 2, query: "table=disk" },
    { card: 4, query: "" },
  ];
  const at = (number, step = "card") => cuedTable(cues, { step, told: { number } })?.mode;
  assert.deepEqual([at(1), at(2), at(3, "way"), at(4), at(3, "aside")], [undefined, "disk", "disk", undefined, undefined]);
});

test("a range that does not fit keeps both ends", () => {
  assert.deepEqual(opsOf([1, 999_999_999], 4), [1, 999_999_999, 2, 3]);
  assert.equal(opsText([2, 5, 6]), "ops 2, 5–6");
});

test("the first eight views have different colours", () => {
  for (const { views } of Object.values(PALETTES)) assert.equal(new Set(Array.from({ length: 8 }, (_, view) => views[hueIndex(view)])).size, 8);
});
