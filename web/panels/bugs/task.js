/** What the tasks of Find bugs share: a headline, a progress bar, options beside the results, and the selected run below. */

import { html, nothing } from "lit";
import { counted, secondsText } from "../../pure/format.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { formStyles } from "./form.js";
import { taskStyles } from "./styles.js";

/** @import { App } from "../panel.js" */

/**
 * @typedef {object} Parts
 * @property {string} name accessible
 * @property {string} headline
 * @property {unknown} explanation
 * @property {number} progress from 0 to 1
 * @property {unknown} options null leaves the whole width to the results
 * @property {unknown} results
 * @property {unknown} details
 */

const REDRAW_MS = 150;

export class Task extends Panel {
  /** @override */
  static styles = [shared, formStyles, taskStyles];

  #wasRunning = false;

  get isRunning() {
    return false;
  }

  /** Drawing the field for every report would take the CPU from the job. @override */
  async scheduleUpdate() {
    if (this.#wasRunning && this.isRunning) await new Promise((resolve) => setTimeout(resolve, REDRAW_MS));
    this.#wasRunning = this.isRunning;
    super.scheduleUpdate();
  }

  /** @param {Parts} parts */
  layout({ name, headline, explanation, progress, options, results, details }) {
    return html`<section aria-label=${name}>
      <header class="num" role="status" aria-busy=${this.isRunning}>
        <h2>${headline}</h2>
        <p class="soft">${explanation}</p>
      </header>
      <div><progress value=${progress} aria-label="Progress" ?hidden=${!this.isRunning}></progress></div>
      <div class="work ${options ? "" : "alone"}">${options}<div class="results">${results}</div></div>
      ${details}
    </section>`;
  }
}

/**
 * Says which run “this run” is, and leads back to it.
 * @param {App} app
 * @param {{ branch?: number } | null} job the one whose results are shown
 */
export function thisRun({ store }, job) {
  const { frame, shown } = store.state.run;
  const branch = branchOf(store.state);
  if (!frame || !branch) return nothing;
  const disabled = frame.mutations.filter(({ on }) => on).map(({ id }) => id);
  const facts = [
    counted(frame.replica_count, "replica"),
    `seed ${frame.seed}`,
    branch.acts.length > 0 && counted(branch.acts.length, "action"),
    disabled.length > 0 && `${disabled.join(" and ")} disabled`,
    ...(frame.written_rules ?? []).map(({ name }) => `a written ${name} rule`),
    shown.tick === 0 ? "at the start" : `paused at ${secondsText(shown.tick).replace(" ", "\u00a0")}`,
  ];
  return html`<div class="this-run">
    <b>This run: ${branch.telling?.title ?? "free play"}</b>
    <button type="button" class="link" @click=${() => store.route.showRun()}>Back to the run</button>
    <p>
      <span class="soft num">${facts.filter(Boolean).join(", ")}.</span>
      ${job && job.branch !== branch.id ? "The results are from another run." : nothing}
    </p>
  </div>`;
}

/** The results stay, and Back returns to them. @param {App} app @param {string} link */
export function openRun({ commands }, link) {
  void commands.open(link, { isCalm: true, isGiven: true });
}
