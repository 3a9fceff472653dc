/**
 * Benchmarks the timeline's fault editor: from a pointer move to its lanes, the frames of a drag, a curve of 100 points,
 * and the memory after each 50 edits. Each drag is then timed in a figure with `adjust`. It asserts nothing.
 *
 * Usage: node web/tools/fault-edit/bench.mjs
 */

import { fileURLToPath } from "node:url";
import { centreOf, Editing, FREE_PLAY } from "../../e2e/free-play/editing.mjs";
import { openSite } from "../../e2e/harness.mjs";
import { Person } from "../../e2e/person.mjs";
import { printTable } from "../timeline/bench.mjs";

/** @import { Site } from "../../e2e/harness.mjs" */

/** Each has a partition of R0 for 1.5 s. An early one is the worst case, since nearly all of the run is replayed. */
const RUNS = [
  { edited: "20 s, 3 replicas", cluster: FREE_PLAY, others: "12", from: 300, ticks: 2000 },
  { edited: "60 s, 3 replicas", cluster: FREE_PLAY, others: "12", from: 300, ticks: 6000 },
  { edited: "60 s, 5 replicas", cluster: `${FREE_PLAY}&replicas=5`, others: "1234", from: 300, ticks: 6000 },
  { edited: "60 s, 9 replicas, chaos", cluster: "v=1&seed=211&replicas=9&clients=8&faults=chaos", others: "12345678", from: 300, ticks: 6000 },
  { edited: "10 min, early fault", cluster: FREE_PLAY, others: "12", from: 300, ticks: 60_000 },
  { edited: "10 min, late fault", cluster: FREE_PLAY, others: "12", from: 57_000, ticks: 60_000 },
];
const MOVES = 60;
/** Each move goes to another round time. */
const MOVE_PIXELS = 12;
const DRAG_MS = 3000;
const CURVE_TIMEOUT_MS = 120_000;

/** @param {number[]} values @param {number} share */
const percentile = (values, share) => values.toSorted((a, b) => a - b)[Math.floor(share * values.length)];

/** @param {Site} site */
export async function measureEditing(site) {
  const drags = [];
  for (const run of RUNS) {
    const editing = await openRun(site, run);
    const curveMs = await timeCurve(editing, `${run.from}.cut.0-${run.others}`);
    await editing.curveIsComplete();
    const { moves, frames } = await timeDrag(editing);
    drags.push(rowOf(run.edited, { moves, frames, curveMs }));
    await editing.person.close();
    drags.push(rowOf("  as a figure", await timeFigure(site, run)));
  }
  return { drags, memory: await measureMemory(await openRun(site, RUNS[1])) };
}

/** @param {string} edited @param {{ moves: number[], frames: number, curveMs: number }} times */
function rowOf(edited, { moves, frames, curveMs }) {
  const [p50Ms, p95Ms] = [0.5, 0.95].map((share) => percentile(moves, share));
  return { edited, p50Ms, p95Ms, framesPerSecond: (1000 * frames) / DRAG_MS, curveMs };
}

/** @param {(typeof RUNS)[number]} run */
const linkOf = ({ cluster, others, from }) => `${cluster}&act=${from}.cut.0-${others}_${from + 150}.join.0-${others}`;

/** Its curve is timed from the opening of its frame, and so includes the start of the engine. @param {Site} site @param {(typeof RUNS)[number]} run */
async function timeFigure(site, run) {
  const { page, close } = await site.open({ viewport: { width: 700, height: 560 } });
  await page.goto(`${site.url}embed.html?figure=1&to=${run.ticks}#${linkOf(run)}&adjust=${run.from}.length%3D0.1s..10s`);
  const slider = page.getByRole("slider");
  await slider.evaluate(() => performance.mark("pressed", { startTime: 0 }));
  const curveMs = await timePoints(slider);
  await slider.and(page.locator("[aria-busy=false]")).waitFor();
  const start = await centreOf(slider);
  await page.mouse.move(start.x, start.y);
  await page.mouse.down();
  const times = await page.locator("vsr-adjust-view").evaluate(dragInPage, { start, count: MOVES, pixels: MOVE_PIXELS, ms: DRAG_MS });
  await close();
  return { ...times, curveMs };
}

/** @param {Site} site @param {(typeof RUNS)[number]} run */
async function openRun(site, run) {
  const { from, ticks } = run;
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  await person.open(`${linkOf(run)}&at=${ticks}`);
  await person.whatHappened.waitFor();
  await person.page.evaluate((tick) => /** @type {any} */ (document.querySelector("vsr-page")).app.commands.seek({ tick, step: 0 }), from + 100);
  return new Editing(person);
}

/** From the press on the fault to the hundredth point. The drag then waits for the finer ones too. @param {Editing} editing @param {string} act */
async function timeCurve(editing, act) {
  await editing.page.evaluate(() => addEventListener("pointerup", () => performance.mark("pressed"), { once: true }));
  await editing.select(act);
  return timePoints(editing.curve);
}

/** @param {import("playwright-core").Locator} curve */
function timePoints(curve) {
  return curve.evaluate(async (plot, timeoutMs) => {
    const [{ startTime }] = performance.getEntriesByName("pressed");
    while (Number(plot.dataset.points) < 100 && performance.now() - startTime < timeoutMs) await new Promise(requestAnimationFrame);
    return performance.now() - startTime;
  }, CURVE_TIMEOUT_MS);
}

/** @param {Editing} editing */
async function timeDrag(editing) {
  const { mouse } = editing.page;
  const start = await centreOf(editing.grip("End of"));
  await mouse.move(start.x, start.y);
  await mouse.down();
  const result = await editing.page.locator("vsr-timeline").evaluate(dragInPage, { start, count: MOVES, pixels: MOVE_PIXELS, ms: DRAG_MS });
  await mouse.up();
  return result;
}

/**
 * Runs in the page. Times single moves until their lanes are laid out, and then counts the frames of a drag that moves in each.
 * @param {any} view the timeline, or a figure
 * @param {{ start: { x: number, y: number }, count: number, pixels: number, ms: number }} drag
 */
async function dragInPage(view, { start, count, pixels, ms }) {
  const [surface, lanes, slider] = [".surface", ".drawing, .surface > svg:nth-of-type(2)", "[data-replayed]"].map((selector) =>
    view.shadowRoot.querySelector(selector),
  );
  const inEditor = (/** @type {Function} */ resolve) => {
    const stop = view.app.store.subscribe((/** @type {any} */ { faultEdit: { session } }) => {
      if (session.preview.fault.until === session.fault.until) resolve(stop());
    });
  };
  const inFigure = (/** @type {Function} */ resolve) => {
    const observer = new MutationObserver(() => slider.dataset.replayed === slider.ariaValueNow && resolve(observer.disconnect()));
    observer.observe(slider, { attributes: true });
  };
  const move = (/** @type {number} */ index) => {
    const clientX = start.x + pixels * (1 + (index % 8));
    surface.dispatchEvent(new PointerEvent("pointermove", { pointerId: 1, pointerType: "mouse", isPrimary: true, clientX, clientY: start.y }));
  };
  const moves = [];
  for (let index = 0; index < count; index += 1) {
    await new Promise(requestAnimationFrame);
    // Input is handled before a frame is rendered, and the replay goes on after that.
    const began = performance.now();
    move(index);
    await new Promise(slider ? inFigure : inEditor);
    await view.updateComplete;
    lanes.getBBox();
    moves.push(performance.now() - began);
  }
  let frames = 0;
  for (const end = performance.now() + ms; performance.now() < end; frames += 1) {
    move(frames);
    await new Promise(requestAnimationFrame);
  }
  return { moves, frames };
}

/** The heap, and the array buffers of the checkpoints, after a garbage collection. @param {Editing} editing */
async function measureMemory(editing) {
  const { page, person } = editing;
  const devtools = await page.context().newCDPSession(page);
  await editing.select("300.cut.0-12");
  const rows = [];
  for (let edits = 0; edits <= 150; edits += 1) {
    await editing.type(edits % 2 ? "Lasts" : "Starts at", String(1 + ((edits * 7) % 50) / 10));
    await person.idle();
    if (edits % 50 > 0) continue;
    await editing.curveIsComplete();
    await devtools.send("HeapProfiler.collectGarbage");
    const { usedSize, backingStorageSize } = await devtools.send("Runtime.getHeapUsage");
    const { objects } = await devtools.send("Runtime.queryObjects", { prototypeObjectId: await prototypeOfMemories(devtools) });
    const sum = "function () { return this.reduce((sum, memory) => sum + memory.buffer.byteLength, 0); }";
    const { result } = await devtools.send("Runtime.callFunctionOn", { objectId: objects.objectId ?? "", functionDeclaration: sum, returnByValue: true });
    await devtools.send("Runtime.releaseObject", { objectId: objects.objectId ?? "" });
    rows.push({ edits: `after ${edits} edits`, heapMb: usedSize / 1e6, buffersMb: backingStorageSize / 1e6, wasmMb: result.value / 1e6 });
  }
  await person.close();
  return rows;
}

/** @param {import("playwright-core").CDPSession} devtools */
async function prototypeOfMemories(devtools) {
  const { result } = await devtools.send("Runtime.evaluate", { expression: "WebAssembly.Memory.prototype" });
  return result.objectId ?? "";
}

/** @param {Awaited<ReturnType<typeof measureEditing>>} results */
export function printEditing({ drags, memory }) {
  printTable(["a fault's drag", "p50 ms", "p95 ms", "frames/s", "curve ms"], drags);
  printTable(["memory, in MB", "heap", "buffers", "wasm"], memory);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const site = await openSite();
  printEditing(await measureEditing(site).finally(site.close));
}
