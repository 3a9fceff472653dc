/** The bugs of “Plant a bug”, the runs that search for them, and the story that narrates a failure. */

import { mergeLink, tickOf } from "../link.js";

/** @typedef {{ id: string, rule: string, name: string, text: string, faults?: Record<string, string> }} Bug faults: added to the usual ones */

/** Each passes every run without faults. URLs name the ids. @type {Bug[]} */
export const BUGS = [
  { id: "early-reply", rule: "M25", name: "Reply too early", text: "The primary tells the client “done” without waiting for a backup to store the write." },
  { id: "own-log", rule: "M08", name: "Trust your own log", text: "A new primary keeps its own log, without checking the others for writes that it missed." },
  {
    id: "retry",
    rule: "M23",
    name: "Forget past requests",
    text: "The primary treats a client’s retry as a new request, even if it has already executed it.",
    faults: { loss: "0.005" },
  },
];

export const SEEDS = 120;
export const TICKS = 2000;

/** Three replicas and one client that only writes. Short timeouts fit many failovers into a run. */
export const CLUSTER =
  "v=1&load=0.05&plane=producer&ordered=yes&delay-mean=2&retry=60&heartbeat=6&heartbeat-wait=30&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=20&abdicate=120&probe=20&repair-retry=20";
const FAULTS =
  "cluster-crash=0.008&cluster-restart=0.05&crash-primary=yes&crash-stability=30&restart-stability=50&partition=0.008&unpartition=0.02&partition-mode=isolate-single";

/** Events further apart than this get separate cards. */
const CARD_TICKS = 12;
const CARD_LINES = 3;

/** @param {Bug} bug @param {boolean} isFixed @returns {string} the link of each seed's run, without the seed */
export const bugRun = ({ rule, faults }, isFixed) => mergeLink(`${CLUSTER}&${FAULTS}`, { ...faults, mutations: isFixed ? null : rule });

/** @param {string} text */
const sentence = (text) => text[0].toUpperCase() + text.slice(1) + (/[.”]$/.test(text) ? "" : ".");

/**
 * Every card's text is the engine's description of a fault, or a line of the violation's history.
 * @param {Bug} bug
 * @param {string} link of the failing run
 * @param {{ act: string, text: string }[]} faults its actions, each with its tick
 * @param {import("../types.js").History} history
 * @param {(event: number) => number} tickOfEvent
 * @returns {string} a story's Markdown
 */
export function replayStory(bug, link, faults, { lines, violation }, tickOfEvent) {
  const turns = [...faults.map(({ act }) => tickOf(act) - 1), ...lines.filter((it) => it.departure || it.is_violation).map(({ tick }) => tick)];
  let reached = 0;
  const events = [
    ...faults.map(({ act, text }) => ({ tick: tickOf(act), title: "The simulator steps in", text: `Injected: ${text}`, act })),
    ...lines.map(({ tick: first, events: steps, text, departure, is_violation: isViolation }) => {
      // A line about several replicas has the first one's tick. Its card waits for the others, but not past a fault or the bug.
      const tick = Math.min(Math.max(reached, first, ...steps.map(tickOfEvent)), ...turns.filter((turn) => turn >= first));
      reached = tick;
      // The page pauses for a violation unless a card follows it by one tick.
      if (isViolation) return { tick: tick + 1, title: text, text: violation ?? text, act: "" };
      return { tick, title: departure ? "The bug strikes" : "", text: departure ? `${sentence(text)} The correct rule: ${departure.text}` : text, act: "" };
    }),
  ].sort((a, b) => a.tick - b.tick);
  /** @type {(typeof events)[]} */
  const cards = [];
  for (const event of events) {
    const last = cards.at(-1);
    const fits = last && last[0].title === event.title && last.length < CARD_LINES && event.tick - last[0].tick <= CARD_TICKS;
    if (fits) last.push(event);
    else cards.push([event]);
  }
  const markdown = cards.map((card) => {
    const script = card
      .map(({ act }) => act)
      .join(" ")
      .trim();
    const parts = [
      `## ${card[0].title || "What the cluster does"}`,
      script && `    ${script}`,
      card.map(({ text }) => sentence(text)).join(" "),
      `Wait: tick ${card.at(-1)?.tick}`,
    ];
    return parts.filter(Boolean).join("\n\n");
  });
  const settings = mergeLink(link, { v: null, act: null, at: null, hash: null, epoch: null });
  return [`# Bug: ${bug.name}`, bug.text, `Settings: \`${settings}\``, ...markdown].join("\n\n");
}
