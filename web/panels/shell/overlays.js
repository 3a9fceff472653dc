/**
 * What lies above the page: passing messages, the live region, and the banners for links that could not be opened and
 * engines that stopped. Must never cover what can be selected without a way to close it.
 */

import { css, html, nothing } from "lit";
import { reloadPage } from "../../browser/address.js";
import { copyText } from "../../browser/clipboard.js";
import { isEmbed } from "../../browser/host.js";
import { secondsText } from "../../pure/format.js";
import { mergeLink } from "../../pure/link.js";
import { proofText } from "../../pure/proof.js";
import { noteRefusal, withNote } from "../../pure/share/note.js";
import { isTitled } from "../../pure/story/playback.js";
import { branchOf } from "../../state/store.js";
import { shared, Panel } from "../panel.js";
import { currentUrl } from "../../browser/current-url.js";

/** Passing messages, and what is said to people who do not see the stage. */
export class Notices extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .stack {
        display: grid;
        gap: 6px;
        justify-items: center;
      }
      .notice {
        pointer-events: auto;
        display: flex;
        gap: 10px;
        align-items: center;
        background: var(--ink);
        color: var(--on);
        border-radius: 8px;
        padding: 6px 8px 6px 14px;
        box-shadow: var(--shadow);
        max-width: min(560px, 100%);
      }
      .bad {
        background: var(--bad);
      }
      .notice button {
        background: none;
        border: 0;
        color: inherit;
        padding: 0;
        width: 26px;
        min-height: 26px;
      }
      .notice .action {
        width: auto;
        text-decoration: underline;
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.notices.shown, state.notices.said];
  }

  /** @override */
  render() {
    const { shown: notices, said } = this.state.notices;
    return html`<div class="stack" role="status">
        ${notices.map(
          ({ id, tone, text, action }) => html`<div class="notice ${tone}">
            <span>${text}</span>${action ? html`<button class="action" @click=${() => [this.app.store.notices.dismiss(id), action.run()]}>${action.label}</button>` : nothing}<button aria-label="Dismiss" @click=${() => this.app.store.notices.dismiss(id)}>×</button>
          </div>`,
        )}
      </div>
      <div class="unseen" aria-live="polite" data-testid="live">${said}</div>`;
  }
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @returns {string} the sender's note, if its run does not open with What happened, which would show it
 */
function bannerNote(state) {
  const isElsewhere = Boolean(branchOf(state)?.telling) || state.route.screen === "bugs";
  return isElsewhere && !isEmbed && state.route.screen !== "library" ? state.senderNote : "";
}

/** Banners that ask for a decision. */
export class Banners extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .banner {
        display: flex;
        flex-wrap: wrap;
        gap: 6px 14px;
        align-items: center;
        padding: 8px 20px;
        background: var(--mark);
        border-bottom: 1px solid var(--rule);
      }
      .banner.bad {
        background: var(--bad-wash);
        border-bottom-color: var(--bad);
      }
      .banner p {
        flex: 1 1 300px;
      }
      code {
        display: block;
        font-family: var(--mono);
        font-size: 12.5px;
        max-height: 3.2em;
        overflow: auto;
        word-break: break-all;
        color: var(--soft);
      }
      a {
        color: inherit;
      }
      .banner.note {
        background: var(--stage);
        overflow: hidden;
        overflow-wrap: anywhere;
      }
      .grow {
        flex: 1 1 300px;
        min-width: 0;
      }
      ul {
        list-style: none;
        margin: 2px 0 0;
        padding: 0;
        max-height: 7.2em;
        overflow: auto;
        overflow-wrap: anywhere;
      }
    `,
  ];

  #closedNote = "";

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { broken, epoch, problems, commandSeed, refusedNote } = state.notices;
    const { trap, proof, memoryStop } = state.run;
    return [broken, epoch, problems, commandSeed, refusedNote, bannerNote(state), trap, proof, memoryStop];
  }

  /** @override */
  render() {
    const { broken, epoch, problems, commandSeed, refusedNote } = this.state.notices;
    const { trap, proof } = this.state.run;
    const { store, commands } = this.app;
    return html`
      ${
        broken
          ? html`<div class="banner" role="alert">
              <p><b>This ${broken.retry || isTitled(broken.link) ? "story" : "run"} cannot be opened.</b> ${broken.text}${/[.!?]$/.test(broken.text) ? "" : "."} ${broken.isRunKept ? "The current run is unchanged." : "Showing the default cluster instead."}<code>${broken.link.slice(0, 400)}</code></p>
              ${broken.retry ? html`<button class="main" @click=${broken.retry}>Retry</button>` : nothing}
              <button @click=${() => store.notices.dismissBroken()}>Close</button>
            </div>`
          : nothing
      }
      ${
        trap
          ? html`<div class="banner bad" role="alert">
              <p>
                <b>The engine crashed after ${secondsText(trap.tick)}.</b> This is a bug in the playground. Please report it with the URL below.
                <code>${trap.text}</code><code>#${trap.link}</code>
              </p>
              <button class="main" @click=${() => reloadBefore(commands, trap)}>Reload before the crash</button>
              <button @click=${() => this.#copy(trap.link)}>Copy URL</button>
            </div>`
          : nothing
      }
      ${this.#memoryStop()}
      ${epoch ? this.#epoch(epoch) : nothing}
      ${commandSeed !== null && !isEmbed ? this.#command(commandSeed) : nothing}
      ${refusedNote !== null && !isEmbed ? this.#refusedNote(refusedNote) : nothing}
      ${this.#senderNote()}
      ${problems.length > 0 ? this.#problems(problems) : nothing}
      ${
        proof?.is === "differs"
          ? html`<div class="banner bad" role="alert">
              <p><b>The replay differs.</b> ${proofText(proof)} The URL was edited, or it comes from a different build.</p>
            </div>`
          : nothing
      }
    `;
  }

  #memoryStop() {
    const { memoryStop } = this.state.run;
    if (memoryStop === null) return nothing;
    return html`<div class="banner" role="alert"><p><b>Too large to continue:</b> ${memoryStop}.</p></div>`;
  }

  #senderNote() {
    const note = bannerNote(this.state);
    if (note === "" || note === this.#closedNote) return nothing;
    const close = () => {
      this.#closedNote = note;
      this.requestUpdate();
    };
    return html`<div class="banner note" role="note">
      <p><span class="soft">The sender’s note:</span> <bdi>${note}</bdi></p>
      <button aria-label="Close the note" @click=${close}>Close</button>
    </div>`;
  }

  /** @param {string} note */
  #refusedNote(note) {
    return html`<div class="banner" role="alert">
      <p>${noteRefusal(note)} The run is not affected.</p>
      <button @click=${() => this.app.store.notices.dismissRefusedNote()}>Close</button>
    </div>`;
  }

  /** Iggy's fuzzer has the same name and flags, so a copied command seems to replay its run. @param {string} seed */
  #command(seed) {
    const { proof } = this.state.run;
    return html`<div class="banner" role="alert">
      <p>
        <b>This is not Apache Iggy’s run of seed ${seed}.</b> Its fuzzer has the same flags, but other random draws.
        ${proof?.is === "verified" ? proofText(proof) : nothing}
      </p>
      <button @click=${() => this.app.store.notices.dismissCommand()}>Close</button>
    </div>`;
  }

  /** @param {import("../../pure/types.js").StoryProblem[]} problems */
  #problems(problems) {
    const lines = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
    return html`<div class="banner" role="alert">
      <div class="grow">
        <p><b>This story has ${lines}.</b> The rest of it still plays.</p>
        <ul>
          ${problems.map(({ line, found, expected }) => html`<li><b>Line ${line}</b>: ${found}; expected ${expected}.</li>`)}
        </ul>
      </div>
      <button @click=${() => this.app.store.notices.dismissProblems()}>Close</button>
    </div>`;
  }

  /** @param {string} link */
  async #copy(link) {
    const isCopied = await copyText(addressOf(link), this.renderRoot);
    if (isCopied) this.app.store.notices.notify("URL copied.");
    else this.app.store.notices.notify("Clipboard access was denied. Copy the URL from the banner.", "warn");
  }

  /** @param {NonNullable<import("../../state/store.js").State["notices"]["epoch"]>} epoch */
  #epoch({ theirs, ours, text }) {
    const isNewer = theirs > ours;
    const close = () => this.app.store.notices.dismissEpoch();
    return html`<div class="banner" role="alert">
      ${
        isNewer
          ? html`<p><b>This run was made with a newer build than this page.</b> It may replay differently here. Reload the page to get that build.</p>
              <button class="main" @click=${reload}>Reload</button>`
          : html`<p><b>This run was made with an earlier build, which this site does not host.</b> ${text} The current build may replay it differently.</p>`
      }
      <button @click=${close}>Close</button>
    </div>`;
  }
}

/** Browsers ask anew for a page that is reloaded, and not for what it loads: that is fetched past their store first. */
async function reload() {
  const parts = performance.getEntriesByType("resource").map(({ name }) => name);
  await Promise.allSettled(parts.filter((part) => part.startsWith("http")).map((part) => fetch(part, { cache: "reload" })));
  reloadPage();
}

/**
 * @param {string} link
 * @returns {string}
 */
function addressOf(link) {
  return withNote(new URL(`#${link}`, currentUrl()).href, "");
}

/**
 * Replays the run in a new instance, up to its last good tick.
 * @param {import("../panel.js").App["commands"]} commands
 * @param {{ link: string, tick: number }} trap
 */
function reloadBefore(commands, { link, tick }) {
  return commands.open(mergeLink(link, { at: Math.max(0, tick) }), { isCalm: true });
}

customElements.define("vsr-notices", Notices);
customElements.define("vsr-banners", Banners);
