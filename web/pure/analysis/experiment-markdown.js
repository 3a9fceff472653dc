/** The results of an experiment, as Markdown for an issue or a chat. */

import { capitalised } from "../format.js";
import { markdownText } from "../share/markdown-text.js";
import { methodText, notesOf, progressText, settingsText, shownRows, sizeText } from "./experiment-text.js";
import { findReady } from "./ready-experiments.js";

/** @import { ExperimentPlan, ExperimentTable, VariantSummary } from "../types.js" */

/**
 * @typedef {object} Results
 * @property {import("./experiment.js").ExperimentRequest} request
 * @property {ExperimentPlan} plan
 * @property {VariantSummary[]} summaries
 * @property {ExperimentTable} table
 * @property {number} done runs measured
 * @property {boolean} isRunning
 */

/**
 * @param {Results} results
 * @param {{ url: string, note: string, measure: string | undefined }} sender the note may be empty. The measure adds its row
 * @returns {string} it has no heading, or the page would read it as a story when it is pasted there
 */
export function experimentMarkdown(results, { url, note, measure }) {
  const { request, plan, summaries, table, done } = results;
  const ready = findReady(request);
  const notes = [plan.disk_stalls?.assumption ?? [], plan.notes, summaries.flatMap(notesOf)].flat();
  const paragraphs = [
    `**${markdownText(ready?.title ?? plan.title)}**`,
    note && `> The sender’s note: ${markdownText(note)}`,
    done < plan.runs && `These results are incomplete. ${progressText(results)}.`,
    markdownText(ready?.answer ?? table.headline),
    figures(summaries, shownRows(table, measure)),
    ...notes.map(markdownText),
    plan.actions.length > 0 ? `Scenario:\n\n${plan.actions.map((action) => `- ${markdownText(capitalised(action))}`).join("\n")}` : "Scenario: no actions.",
    `Settings: ${markdownText(settingsText(plan))}. ${sizeText(plan)}.`,
    methodText(plan),
    `Run it again: <${url}>`,
  ];
  return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}

/** @param {VariantSummary[]} summaries @param {ExperimentTable["rows"]} rows */
function figures(summaries, rows) {
  const cell = (/** @type {string} */ text, /** @type {string} */ remark) => markdownText(remark ? `${text} (${remark})` : text);
  const lines = [
    ["", ...summaries.map(({ label, detail, unsafe_quorums }) => cell(unsafe_quorums ? `${label}, unsafe` : label, detail))],
    ["---", ...summaries.map(() => "--:")],
    ...rows.map(({ label, cells }) => [label, ...cells.map(({ text, note }) => cell(text, note))]),
  ];
  return lines.map((line) => `| ${line.join(" | ")} |`).join("\n");
}
