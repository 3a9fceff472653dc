/** What happened in a run, as Markdown for an issue or a chat, where a URL's fragment gets no preview. */

import { timeLabel } from "../what-happened/table.js";
import { markdownText } from "./markdown-text.js";

/** @import { CellEntry, NarratedStep, ReplicaCell, WhatHappened } from "../engine-types.js" */

/** @type {Record<ReplicaCell["role"], string>} */
const ROLES = {
  primary: "primary",
  "stale-primary": "stale primary",
  backup: "backup",
  "view-change": "view change",
  recovering: "recovering",
  spare: "spare",
  down: "down",
  abdicated: "abdicated primary",
};

/** @type {Record<CellEntry["holding"], string>} */
const HOLDINGS = { stored: "has", committed: "committed", lost: "lost" };

/**
 * @param {WhatHappened} whatHappened
 * @param {string} url of the run
 * @param {string} note the sender's; empty if there is none
 * @returns {string} it has no heading, or the page would read it as a story when it is pasted there
 */
export function whatHappenedMarkdown({ headline, steps, setup, folded_label: folded }, url, note) {
  const paragraphs = [
    `**${markdownText(headline)}**`,
    note && `> The sender’s note: ${markdownText(note)}`,
    table(steps),
    folded && `Not in the table: ${markdownText(folded)}.`,
    setup.length > 0 && `Setup: ${markdownText(setup.join(" "))}`,
    `Replay it: <${url}>`,
  ];
  return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}

/** @param {NarratedStep[]} steps */
function table(steps) {
  if (steps.length === 0) return "";
  const replicas = steps[0].cells.map((_, id) => `R${id}`);
  const rows = steps.flatMap((step) => [
    ...step.waits.map((wait) => ["", `*${markdownText(wait)}*`, ...replicas.map(() => "")]),
    [timeLabel(step), markdownText(step.text), ...step.cells.map((cell) => markdownText(cellText(cell)))],
  ]);
  const header = [
    ["Time", "What happened", ...replicas],
    ["--:", "---", ...replicas.map(() => "---")],
  ];
  return [...header, ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");
}

/** @param {ReplicaCell} cell @returns {string} such as `primary, has “milk” (op 13)` */
function cellText({ role, is_paused: isPaused, entry }) {
  const state = isPaused ? `${ROLES[role]}, paused` : ROLES[role];
  return entry ? `${state}, ${HOLDINGS[entry.holding]} ${entryName(entry)}` : state;
}

/** @param {CellEntry} entry */
function entryName({ label, op, is_typed: isTyped }) {
  return isTyped ? `“${label}” (op ${op})` : label;
}
