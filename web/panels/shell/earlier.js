/**
 * A run of an earlier epoch, shown by the build that made it: that build's own page in a frame, below one line of this
 * page. What a person does in there is read off its address. Must never reach further into the frame.
 */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { ref } from "lit/directives/ref.js";
import { currentUrl } from "../../browser/current-url.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { mergeLink } from "../../pure/link.js";
import { noteRefusal, withNote } from "../../pure/share/note.js";
import { receivedNote } from "../../state/slices/notes.js";
import { shared, Panel } from "../panel.js";
import { fragmentForm, queryForm } from "../../pure/share/url-forms.js";

/** An earlier build writes its address no oftener. */
const LOOK_MS = 250;

/** The line and the frame. */
export class Earlier extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        height: 100%;
        display: grid;
        grid-template-rows: auto minmax(0, 1fr);
      }
      nav {
        display: flex;
        gap: 2px 14px;
        align-items: center;
        min-height: 34px;
        padding: 3px 20px;
        background: var(--stage);
        border-bottom: 1px solid var(--rule);
      }
      nav p {
        color: var(--soft);
        overflow: hidden;
        text-overflow: ellipsis;
        white-space: nowrap;
      }
      a {
        color: inherit;
        white-space: nowrap;
        padding: 3px 0;
        text-underline-offset: 3px;
      }
      .note {
        padding: 4px 20px;
        background: var(--stage);
        border-bottom: 1px solid var(--rule);
        overflow: hidden;
        overflow-wrap: anywhere;
      }
      iframe {
        border: 0;
        width: 100%;
        height: 100%;
      }
      section {
        padding: 3rem 1.5rem;
        max-width: 46em;
        justify-self: center;
      }
      section p {
        color: var(--soft);
      }
      @media (max-height: 480px) {
        nav {
          min-height: 26px;
          padding: 0 14px;
          font-size: 13.5px;
        }
      }
      @media (max-width: 560px) {
        nav {
          padding: 2px 14px;
          font-size: 14px;
        }
        .more {
          display: none;
        }
      }
    `,
  ];

  /** @type {HTMLIFrameElement | null} */
  #frame = null;
  #timer = 0;

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.earlier];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#timer = setInterval(() => this.#follow(), LOOK_MS);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    clearInterval(this.#timer);
  }

  /** @override */
  render() {
    const { earlier } = this.state.run;
    if (!earlier) return nothing;
    const { link, now, address, text } = earlier;
    // That build would not show the note, and its Share would pass it on.
    const { search } = new URL(queryForm(withNote(location.href, "")));
    const current = fragmentForm(`${currentUrl().search}#${mergeLink(now, { epoch: null, hash: null })}`);
    return html`<div><nav aria-label="Build">
        <p>Made with an earlier build${address === null ? nothing : html`<span class="more">, which replays it here</span>`}.</p>
        <a href=${current}>Open in the current build</a>
      </nav>${this.#note()}</div>
      ${
        address === null
          ? html`<section role="status">
              <h2>Preparing the build that recorded this run.</h2>
              <p>${text} The run opens when it is ready.</p>
            </section>`
          : keyed(link, html`<iframe ${ref(this.#take)} src="${new URL(FRONT_PAGE, address).href}${search}#${link}" title="The run, in the build that made it"></iframe>`)
      }`;
  }

  #note() {
    const [received, { senderNote }] = [receivedNote(this.state), this.state];
    if (received === "") return nothing;
    if (senderNote === "") return html`<p class="note" role="alert">${noteRefusal(received)}</p>`;
    return html`<p class="note"><span class="soft">The sender’s note:</span> <bdi>${senderNote}</bdi></p>`;
  }

  /** @param {Element | undefined} frame */
  #take = (frame) => {
    this.#frame = frame instanceof HTMLIFrameElement ? frame : null;
  };

  /** Looks where the frame is now: at another place of its run, or on its way out of its build. */
  #follow() {
    const { earlier } = this.state.run;
    if (!earlier?.address) return;
    const at = placeOf(this.#frame);
    if (at === null) return;
    const link = at.hash.slice(1);
    if (new URL(".", at.href).href !== earlier.address) void this.app.commands.open(link, { isCalm: true, isGiven: true });
    else if (link !== "" && link !== earlier.now) this.app.store.run.followEarlier(link);
  }
}

/**
 * @param {HTMLIFrameElement | null} frame
 * @returns {Location | null} nothing before it has loaded, and where a sandbox keeps it to itself
 */
function placeOf(frame) {
  try {
    const at = frame?.contentWindow?.location;
    return at && at.protocol !== "about:" ? at : null;
  } catch {
    return null;
  }
}

customElements.define("vsr-earlier", Earlier);
