/** Checks one narrative against its witness: its steps, its cells, its faults and its waits. */

import { checkHeadline, checkSentence } from "./sentences.mjs";
import { checkWaits } from "./waits.mjs";
import { numbersIn } from "./witness.mjs";

const STEPS_MAX = 8;

/** The actions that end a fault, make a request or only steer the run. */
const HARMLESS = [
  /^(restart|resume|join|release|heal|disarm|load|luck|pick|omit|settle|end-story|expect-|never-)/,
  /^(write|send|read|create|delete|warm|respawn)/,
  /\.off$|^delay\.\w+\.0$|^(filter|hold)\.\w+\.none|^(clog|slow)\.\w+\.1$|^skew\.\d\.0$/,
];

const labelsOf = ({ word, op, client, request }) => (word ? [word] : [`op ${op}`, `C${client} #${request}`]);

function checkCells(told, witness, judge) {
  for (const [index, { tick, cells }] of told.steps.entries()) {
    const { replicas, hasGroup } = witness.at(tick);
    judge("each replica has a cell", cells.length === replicas.length, `tick ${tick}`);
    for (const [id, { role, view, is_paused: isPaused, entry, text }] of hasGroup ? cells.entries() : []) {
      const truth = [...witness.role(id, tick), replicas[id].paused];
      const holdings = witness.entries.map((it) => `op ${it.op} ${witness.holdings(id, it, tick).join(" or ")}`);
      const detail = `tick ${tick}, R${id}: “${text}”, but the frame has ${[...truth, ...holdings].join(", ")}`;
      judge("a cell has its role", String([role, view, isPaused]) === String(truth), detail);
      judge("a cell is cut off", cells[id].is_cut_off === witness.isCutOff(id, tick), detail);
      const isHeld = (it) => Boolean(it) && !it.is_rival && it.holding !== "lost";
      if (!isHeld(entry)) judge("a cell without the subject lacks it", witness.mayLack(id, tick), detail);
      const before = told.steps[index - 1]?.cells[id].entry;
      if (isHeld(before)) judge("a lost copy is marked", entry?.is_rival === false, detail);
      if (!entry) continue;
      const isIt = (it) => it.op === entry.op && (it.view === entry.view || it.moment === "handover");
      const meant = witness.entries.filter((it) => isIt(it) && witness.own.includes(it) !== entry.is_rival);
      const isLabel = (it) => labelsOf(it).includes(entry.label) && entry.is_typed === Boolean(it.word);
      judge("a cell's entry was prepared", meant.some(isLabel), detail);
      const holds = meant.some((it) => witness.holdings(id, it, tick).includes(entry.holding));
      const name = `a cell holds: ${entry.is_rival ? "rival" : entry.holding}`;
      judge(name, entry.holding === "lost" ? witness.hasHad(id, tick) : holds, detail);
      const isGone = entry.holding === "lost" ? meant.some((it) => !witness.keeps(id, it, tick)) : null;
      judge("a lost cell's copy is not on disk", isGone, `${detail}. R${id} ${witness.at(tick).copies.get(entry.op)?.[id].text}`);
    }
  }
}

function checkFaults({ steps, folded, folded_label: label }, witness, judge) {
  const sentences = steps.flatMap((step) => step.sentences).filter(({ kind }) => /^(fault|operation)$/.test(kind));
  const [inSteps, inFolded] = [sentences, folded].map((some) => new Set(some.flatMap(({ events }) => events)));
  // The sentence of a failed assertion also tells the halt.
  const failed = steps.flatMap((step) => step.sentences).find(({ kind, text }) => kind === "harm" && /\bI0\b/.test(text));
  const faults = witness.rows.filter(({ act }) => act && !HARMLESS.some((it) => it.test(act)));
  for (const { number, tick, act } of faults.filter(({ by }) => by === "person" || by === "story")) {
    judge("a scripted fault is told or folded", inSteps.has(number) || inFolded.has(number), `${tick}.${act}`);
  }
  for (const { tick, text, events } of folded) {
    const isThere = events.length > 0 && events.every((number) => witness.byNumber.get(number)?.tick === tick);
    judge("a folded fault is in the trace", isThere, `tick ${tick}: ${text}`);
  }
  // The clogs and holds of a random rate are too frequent to count, and the run strip does not list them either.
  const onStrip = witness.strip.faults.map(({ from, by, verb }) => `${from}.${by}.${verb}`);
  const isOnStrip = ({ tick, by, act }) => onStrip.includes(`${tick}.${by}.${act.split(".")[0]}`);
  const isFrequent = (row) => row.by === "nemesis" && /^(clog|hold)/.test(row.act) && !isOnStrip(row);
  const counted = faults.filter((row) => !isFrequent(row));
  const stops = ({ replica }) => new RegExp(`^(crash|kill)\\.${replica}|^(fail-region|settle)`);
  const acts = witness.rows.filter(({ act }) => act && !/^(clog|hold|release)/.test(act));
  const isHalt = (row) => row.up === false && !acts.some((it) => it.tick === row.tick && stops(row).test(it.act));
  const halts = witness.rows.filter((row) => isHalt(row) && row.tick !== failed?.tick);
  const untold = [...counted, ...halts].filter(({ number }) => !inSteps.has(number));
  // The two directions of a link may count once.
  const reversed = ({ act }) => act?.replace(/\.(\w+)(to|-)(\w+)/, ".$3$2$1");
  const earlier = (row) => counted.filter(({ tick, number }) => tick === row.tick && number < row.number);
  const isReverse = (row) => earlier(row).some(({ act }) => act === reversed(row));
  const [least, most] = [untold.filter((row) => !isReverse(row)).length, untold.length];
  const [count = 0, listed = count] = numbersIn(label ?? "", /(\d+)/g);
  const isRight = least <= count && count <= most && listed === folded.length;
  judge("the other faults are counted", isRight, `“${label}”, but there are ${least} to ${most}`);
}

/** `judge(claim, isTrue, detail)` returns `isTrue`, which is null for a claim that a sentence did not make. */
export function checkNarrative(told, witness, judge) {
  const ticks = told.steps.map(({ tick }) => tick);
  const isInOrder = ticks.every((tick, index) => tick <= (ticks[index + 1] ?? told.until));
  if (!judge("at most eight steps, in order", isInOrder && ticks.length <= STEPS_MAX, `ticks ${ticks}`)) return;
  for (const [index, step] of told.steps.entries()) {
    const times = [ticks[index - 1] ?? 0, ...step.sentences.map(({ tick }) => tick), step.tick];
    const areInOrder = times.every((tick, at) => at === 0 || times[at - 1] <= tick);
    judge("sentences are in order", areInOrder && step.sentences.length > 0, `ticks ${times}: ${step.text}`);
    for (const sentence of step.sentences) checkSentence(sentence, step, told, witness, judge);
  }
  checkHeadline(told, witness, judge);
  checkCells(told, witness, judge);
  checkFaults(told, witness, judge);
  checkWaits(told, witness, judge);
}
