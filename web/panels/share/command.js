/** The command line that replays the current run in the CLI, or plays it on real processes. */

import { css, html } from "lit";
import { viewOf } from "../../pure/routes.js";
import { copyText } from "../../browser/clipboard.js";
import { compareCommand } from "../../pure/analysis/experiment.js";
import { rerunText } from "../../pure/analysis/experiment-text.js";
import { messageOf } from "../../state/errors.js";
import { Panel, shared } from "../panel.js";

const ON_REAL_PROCESSES = html`Plays this run on real processes, sockets and files with <a href="docs/node.html" target="_blank" rel="noopener">vsr-node</a>, and
  compares the results.`;

export class Command extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      a {
        color: inherit;
      }
      textarea {
        width: 100%;
        height: 8.4em;
        margin: 10px 0;
        resize: vertical;
        word-break: break-all;
      }
    `,
  ];

  #command = "";
  #status = "";
  #isReal = false;
  #realRefusal = "";

  get #shown() {
    return this.#isReal ? this.#command.replace("workload-fuzz replay", "vsr-node cluster") : this.#command;
  }

  get experiment() {
    return viewOf(this.state.route) === "experiment" ? this.state.jobs.experimentState : null;
  }

  /** A comparison can go on behind the dialog. @override @param {Readonly<import("../panel.js").State>} state */
  watched({ jobs }) {
    return [jobs.experimentState];
  }

  /** @override */
  async firstUpdated() {
    try {
      const { experiment } = this;
      const { command, realRefusal } = experiment ? { command: compareCommand(experiment.request), realRefusal: "" } : await this.app.now.commandLine();
      this.#command = command;
      this.#realRefusal = realRefusal;
    } catch (error) {
      this.#status = messageOf(error);
    }
    this.requestUpdate();
  }

  /** @override */
  render() {
    const replays = html`Replays this run natively and verifies its hash. To go the other way, paste a <code class="mono">workload-fuzz</code> command anywhere on this page.`;
    const isOffered = this.#command !== "" && this.#realRefusal === "";
    const choice = html`<label class="check"><input type="checkbox" ?disabled=${!isOffered} @change=${this.#toggleReal}> Run on real processes</label>
      ${this.#realRefusal === "" ? "" : html`<p class="soft">Real processes cannot play this run: ${this.#realRefusal}.</p>`}`;
    return html`${this.experiment ? "" : choice}
      <p class="soft">${this.experiment ? `Runs this experiment natively, ${rerunText(this.experiment)}` : this.#isReal ? ON_REAL_PROCESSES : replays}</p>
      <textarea class="mono" readonly aria-label="Command" .value=${this.#shown}></textarea>
      <div class="row">
        <button class="main" ?disabled=${this.#command === ""} @click=${this.#copy}>Copy command</button>
        <span role="status">${this.#status}</span>
      </div>`;
  }

  #toggleReal() {
    this.#isReal = !this.#isReal;
    if (this.#command !== "") this.#status = "";
    this.requestUpdate();
  }

  async #copy() {
    const isCopied = await copyText(this.#shown, this.renderRoot);
    if (!isCopied) this.renderRoot.querySelector("textarea")?.select();
    this.#status = isCopied ? "Copied." : "Clipboard access was denied. Copy the selected text.";
    this.requestUpdate();
  }
}

customElements.define("vsr-command", Command);
