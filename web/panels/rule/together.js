/** What the editor adds when all rules are checked together. */

import { css, html } from "lit";
import { FRONT_PAGE } from "../../browser/site.js";
import { counted, countText } from "../../pure/format.js";
import { checkStatus } from "../../pure/rule/status.js";
import { fragmentForm } from "../../pure/share/url-forms.js";
import { stageItem, seedSquares, sizedStage } from "./stages.js";

/** @import { RuleInfo } from "../../pure/types.js" */
/** @import { RuleCheck } from "../../state/analysis/rule-checker.js" */

export const togetherStyles = css`
  .together {
    display: grid;
    gap: 6px;
  }
  .together > button {
    display: grid;
    gap: 2px;
    justify-content: start;
    padding: clamp(4px, 1.2cqh, 12px) 12px;
    text-align: start;
    white-space: normal;
  }
  .together code {
    font-size: 1em;
  }
  .accepted {
    white-space: pre-line;
  }
`;

/** @param {RuleInfo[]} catalog */
const seedsOf = (catalog) => catalog.reduce((sum, { seeds }) => sum + seeds, 0);

/** @param {RuleInfo[]} catalog @param {RuleCheck | undefined} check of the current drafts */
export function togetherStatus(catalog, check) {
  const seeds = countText(seedsOf(catalog));
  const headline = "Three rules together";
  const sentence = `One cluster runs all three, through ${seeds} seeds of crashes and partitions.`;
  if (!check) return { headline, sentence };
  if (check.isRunning) return { ...checkStatus(check), headline };
  if (check.outcome?.kind !== "passed") return checkStatus(check);
  return { headline: `Your rules survived ${seeds} seeds`, sentence: "Share the URL, and anyone can run the same check." };
}

/** @param {RuleInfo} info @param {string} text @param {() => void} edit */
export function ruleButton({ lead }, text, edit) {
  return html`<button title="Edit this rule" @click=${edit}>
    <span class="soft">${lead}</span> ${text ? html`<code translate="no">${text}</code>` : html`<b>Write this rule</b>`}
  </button>`;
}

/** Their cases are too many to list. @param {RuleInfo[]} catalog @param {RuleCheck | undefined} check */
export function togetherStages(catalog, check) {
  const progress = check?.progress;
  const steps = progress?.steps ?? [];
  const seedsAt = steps.findIndex(({ stage }) => stage === "seeds");
  const cases = steps.slice(0, seedsAt);
  const furthest = cases.find(({ state }) => state !== "passed") ?? cases.at(-1);
  const count = catalog.flatMap((info) => info.cases).length;
  return html`<ol class="stages" aria-label="Stages">
      ${stageItem(`Scripted runs for ${counted(count, "case")}`, furthest?.state, check)}
      ${stageItem(`${countText(seedsOf(catalog))} random seeds`, steps[seedsAt]?.state, check)}
      ${sizedStage(check)}
    </ol>
    ${progress && seedSquares(progress)}`;
}

/** @param {string} query */
export function frontPageUrl(query) {
  const url = new URL(FRONT_PAGE, location.href);
  url.search = query;
  return fragmentForm(url.href);
}
