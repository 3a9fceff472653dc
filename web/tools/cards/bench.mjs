/**
 * Benchmarks how soon each kind of card opens late in a run, and how soon a found bug's replay is ready. It asserts nothing.
 *
 * Usage: node web/tools/cards/bench.mjs
 */

import { fileURLToPath } from "node:url";
import { openSite } from "../../e2e/harness.mjs";
import { Person } from "../../e2e/person.mjs";

/**
 * @import { Site } from "../../e2e/harness.mjs"
 * @typedef {{ opened: string, firstMs: number, medianMs: number }} Wait firstMs includes loading the code
 */

const RUN = "v=1&seed=211&replicas=5&clients=3&faults=chaos&act=99500.send.c0.hi&at=100000";
const BUG = "?bug=early-reply&first=1";
const CARDS = ["replica", "client", "link", "message", "entry", "write", "fault", "outage", "verdict", "op history", "old op history"];
const ROUNDS = 5;
const TIMEOUT_MS = 120_000;

/** @param {Site} site @returns {Promise<Wait[]>} */
export async function measureCards(site) {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  page.setDefaultTimeout(TIMEOUT_MS);
  await person.open(RUN);
  const waits = [];
  for (const kind of CARDS) {
    const open = () => page.locator("vsr-timeline").evaluate(timeCard, { kind, timeoutMs: TIMEOUT_MS });
    waits.push(await repeat(kind, open));
  }
  await page.addInitScript(markBugSearch);
  const findBug = async () => {
    await page.goto("about:blank");
    await page.goto(`${site.url}${BUG}`);
    await page.waitForFunction(() => performance.getEntriesByName("replay").length > 0, null, { polling: 200 });
    return page.evaluate(() => performance.measure("wait", "failure", "replay").duration);
  };
  waits.push(await repeat("replay of a found bug", findBug));
  await person.close();
  return waits;
}

/** @param {string} opened @param {() => Promise<number>} measure @returns {Promise<Wait>} */
async function repeat(opened, measure) {
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push(await measure());
  return { opened, firstMs: times[0], medianMs: times.sort((a, b) => a - b)[ROUNDS >> 1] };
}

/**
 * Runs in the page. Measures from the selection to the first frame with the whole card, apart from an outage's cause.
 * @param {any} panel
 * @param {{ kind: string, timeoutMs: number }} request
 */
async function timeCard({ app: { store, now, commands } }, { kind, timeoutMs }) {
  const { selection } = store;
  selection.clear();
  // At a new tick, no card can reuse an earlier result.
  do await commands.stepTicks(1);
  while (store.state.run.packets.length === 0);
  await new Promise((resolve) => setTimeout(resolve, 300));

  const { frame, packets } = store.state.run;
  const { faults, outages } = now.strip(frame.tick - 6000, frame.tick, 600);
  const [fault, outage] = [faults, outages].map((spans) => spans.findLast((/** @type {any} */ span) => span.until !== null));
  const { id: replica, commit_max: op } = frame.replicas.find((/** @type {any} */ each) => each.up);
  /** @type {Record<string, () => void>} */
  const select = {
    replica: () => selection.selectReplicas([replica]),
    client: () => selection.selectClient(0),
    link: () => selection.selectWire("0", "1"),
    message: () => selection.selectPacket(packets[0].key),
    entry: () => selection.selectEntry(replica, op),
    "op history": () => selection.selectEntry(null, op),
    "old op history": () => selection.selectEntry(null, op >> 1),
    write: () => selection.selectWrite(frame.data.writes[0].id),
    fault: () => selection.inspect({ kind, id: fault.id, tick: fault.until, isOpen: false }),
    outage: () => selection.inspect({ kind, id: outage.from, tick: outage.until, isOpen: false }),
    verdict: () => selection.selectVerdict(),
  };
  /** @param {ParentNode} root @returns {Element[]} */
  const cardsIn = (root) => [
    ...root.querySelectorAll("section.card[aria-busy]"),
    ...[...root.querySelectorAll("*")].flatMap(({ shadowRoot }) => (shadowRoot ? cardsIn(shadowRoot) : [])),
  ];
  const before = cardsIn(document);
  const awaitsHistory = () => kind.endsWith("history") && store.state.selection.history === null;
  const isReady = (/** @type {Element} */ card) => !before.includes(card) && card.ariaBusy === "false" && !awaitsHistory();

  const start = performance.now();
  select[kind]();
  do {
    await new Promise(requestAnimationFrame);
    if (performance.now() - start > timeoutMs) throw new Error(`the ${kind} card did not open`);
  } while (!cardsIn(document).some(isReady));
  return performance.now() - start;
}

/** Runs in the page before it loads. Marks when the search has its first failure, and when that has a replay. */
function markBugSearch() {
  const mark = (/** @type {string} */ name) => performance.getEntriesByName(name)[0] ?? performance.mark(name);
  void customElements.whenDefined("vsr-app").then(() => {
    const { store } = /** @type {any} */ (document.querySelector("vsr-page")).app;
    store.subscribe((/** @type {any} */ { jobs }) => {
      if (jobs.plantedSweep?.found.length > 0) mark("failure");
      if (jobs.comparison) mark("replay");
    });
  });
}

/** @param {Wait[]} waits */
export function printCards(waits) {
  console.log(`\n${"time to open".padEnd(28)} ${"first ms".padStart(12)} ${"median ms".padStart(10)}`);
  for (const { opened, firstMs, medianMs } of waits) {
    console.log(`${opened.padEnd(28)} ${firstMs.toFixed(0).padStart(12)} ${medianMs.toFixed(0).padStart(10)}`);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const site = await openSite();
  printCards(await measureCards(site).finally(() => site.close()));
}
