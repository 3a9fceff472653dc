/** The Runs and branches panel: this tab's runs, the shown run's totals and script, and opening a URL or a file. */

import { css, html, nothing } from "lit";
import { textOfFile } from "../../browser/given.js";
import { countText, secondsText } from "../../pure/format.js";
import { groupText } from "../../pure/groups.js";
import { actsUpTo, tickOf, valueIn } from "../../pure/link.js";
import { proofText } from "../../pure/proof.js";
import { withoutMembers } from "../../pure/views.js";
import { branchOf } from "../../state/store.js";
import { hasEndedStory, isStoryRunning } from "../../state/story/exit.js";
import { listedBranches } from "../../state/branches.js";
import { wholeStrip } from "../../state/strip.js";
import { wide } from "../controls/sizes.js";
import "../controls/term.js";
import { Panel, shared } from "../panel.js";
import { sourceLinks } from "../story/sources.js";

/** @import { Frame } from "../../pure/types.js" */
/** @import { Branch } from "../../state/branches.js" */
/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    padding: 4px 18px 16px;
  }
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    margin-top: 12px;
    padding-top: 12px;
    border-top: 1px solid var(--rule);
  }
  h3, ul, ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  ul li {
    display: flex;
    gap: 4px;
    align-items: center;
    margin-inline: -8px;
  }
  button.branch {
    flex: 1;
    display: grid;
    padding-inline: 8px;
    color: var(--ink);
    text-align: left;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .branch[aria-current="true"] {
    background: var(--wash);
    box-shadow: inset 3px 0 var(--ink);
  }
  ol li {
    display: grid;
    grid-template-columns: 22px minmax(0, 1fr);
    gap: 8px;
    padding: 3px 0;
    color: var(--soft);
    counter-increment: step;
  }
  ol li::before {
    content: counter(step);
    text-align: right;
  }
  ol .done::before {
    content: "✓";
    color: var(--ok);
  }
  ol [aria-current] {
    color: var(--ink);
    font-weight: 600;
  }
  [name="link"] {
    flex: 1;
  }
  [type="file"] {
    width: 100%;
  }
  ::file-selector-button {
    margin: 4px 8px 0 0;
    padding: 3px 9px;
    border: 1px solid var(--rule);
    border-radius: 7px;
    background: var(--sheet);
    color: var(--ink);
    font: inherit;
  }
  a {
    color: inherit;
  }
  .hash {
    word-break: break-all;
  }
`;

export class Runs extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  get restMs() {
    return 150;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run, story }) {
    return [run.frame, run.branches, run.branch, run.proof, story.caption === null];
  }

  /** @override */
  render() {
    const { frame, branches, branch: shown } = this.state.run;
    if (!frame) return nothing;
    return html`<ul>${listedBranches(branches, shown).map((branch) => this.#branch(branch))}</ul>
      ${this.#script(frame)} ${this.#totals(frame)} ${this.#openForm()}`;
  }

  /** @param {Branch} branch */
  #branch({ id, name, fork, live, telling, storedStory, cluster }) {
    const origin = (telling ?? storedStory)?.title ?? `seed ${valueIn(cluster, "seed")}`;
    const { commands, beside, store } = this.app;
    const isShown = id === this.state.run.branch;
    const openBeside = () => {
      // On a small screen, this panel would cover the second run.
      if (!matchMedia(wide.cssText).matches) store.route.closePanel();
      void beside.openBranch(id);
    };
    const compare = html`<button class="small" aria-label="Side by side with ${name}"
      @click=${openBeside}>Side by side</button>`;
    return html`<li>
      <button class="quiet branch" aria-current=${isShown} @click=${() => commands.switchBranch(id)}>
        <span>${name}</span>
        <span class="soft small num">${origin} · ${secondsText(fork.tick)} to ${secondsText(live.tick)}</span>
      </button>
      ${isShown ? nothing : compare}
    </li>`;
  }

  /** @param {Frame} frame */
  #totals({ totals, group, tick, hash }) {
    const { proof } = this.state.run;
    // The engine's total of view changes includes the groups that are not shown.
    const primaries = wholeStrip(this.app)?.roles.filter(({ role, from }) => role === "primary" && from <= tick);
    const views = new Set(primaries?.map(({ view }) => withoutMembers(view)));
    views.delete(0);
    return html`<section>
      <h3>This run</h3>
      <dl class="num">
        <dt>replies</dt>
        <dd>${countText(totals.replies)}</dd>
        <dt>commits</dt>
        <dd>${countText(totals.commits)}</dd>
        <dt>view changes in ${groupText(group)}</dt>
        <dd>${countText(views.size)}</dd>
        <dt>messages delivered, lost</dt>
        <dd>${countText(totals.delivered)}, ${countText(totals.lost)}</dd>
        <dt>simulated time</dt>
        <dd>${secondsText(tick)}</dd>
        <dt><vsr-term word="hash">hash</vsr-term></dt>
        <dd class="mono hash" data-hash=${hash}>${hash}</dd>
      </dl>
      ${proof ? html`<p class="soft">${proofText(proof)}</p>` : nothing}
    </section>`;
  }

  /** @param {Frame} frame */
  #script({ story: { done }, tick }) {
    const { audience } = this.app;
    const { caption, stories } = this.state.story;
    const steps = this.state.run.script?.steps ?? [];
    const branch = branchOf(this.state);
    if (!branch || steps.length === 0) return nothing;
    const id = valueIn(branch.cluster, "story");
    const { title = "Script", sources = [] } = branch.telling ?? stories.find(({ name }) => name === id) ?? {};
    const step = (/** @type {string} */ text, /** @type {number} */ index) =>
      html`<li class=${index < done ? "done" : ""} aria-current=${index === done ? "step" : nothing}>
        <span>${text}${index < done ? html`<span class="unseen">, done</span>` : nothing}</span>
      </li>`;
    return html`<section aria-label="Story">
      <h3>${title}</h3>
      <p class="row">
        <button ?hidden=${!branch.telling || caption !== null} @click=${() => audience.resume()}>Show the story</button>
        <button ?hidden=${!isStoryRunning(this.state)} @click=${() => audience.dismiss()}>Cancel the script</button>
      </p>
      ${done < steps.length ? changeNote(actsUpTo(branch.acts, tick)) : nothing}
      ${sources.length === 0 ? nothing : html`<p class="soft small">Sources: ${sourceLinks(sources)}</p>`}
      <ol class="num">${steps.map(step)}</ol>
    </section>`;
  }

  #openForm() {
    return html`<section>
      <h3>Open a run</h3>
      <form class="row" @submit=${this.#openText}>
        <input name="link" type="text" aria-label="URL or command line" placeholder="URL or workload-fuzz command"
          autocomplete="off" />
        <button>Open</button>
      </form>
      <label class="small soft">Or drop a run or story file anywhere on the page.
        <input type="file" accept=".txt,.vsr,.md,text/plain,text/markdown" aria-label="Run or story file"
          @change=${this.#openFile} />
      </label>
    </section>`;
  }

  /** @param {SubmitEvent} event */
  #openText(event) {
    event.preventDefault();
    const text = String(new FormData(/** @type {HTMLFormElement} */ (event.currentTarget)).get("link")).trim();
    if (text !== "") this.#open(text);
  }

  /** @param {Event} event */
  async #openFile(event) {
    const field = /** @type {HTMLInputElement} */ (event.target);
    const file = field.files?.[0];
    if (!file) return;
    const text = await textOfFile(file, this.app.store);
    if (text !== null) this.#open(text);
    // Otherwise, choosing the same file again would fire no event.
    field.value = "";
  }

  /** @param {string} text */
  #open(text) {
    void this.app.commands.open(text, { isCalm: true, isGiven: true });
  }
}

/** @param {string[]} acts the visitor's actions so far */
function changeNote(acts) {
  if (acts.length === 0) return nothing;
  const fate = hasEndedStory(acts) ? "are cancelled" : "may have a different outcome";
  const time = secondsText(tickOf(acts[0]));
  return html`<p class="soft small">You changed the run at ${time}. The remaining steps ${fate}.</p>`;
}

customElements.define("vsr-runs", Runs);
