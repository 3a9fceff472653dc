/** The selected seed of “Plant a bug”: its run, and under it the same run as it shrinks. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { drawRun, faultCount, runHeight } from "../../pure/bugs/strips.js";
import { PAGE_COLOURS } from "../../pure/strip/marks.js";
import { counted, openRun } from "../fuzz/tool.js";
import { Panel, shared } from "../panel.js";

const COLOURS = { ...PAGE_COLOURS, bad: "var(--bad)" };

export class PlantRuns extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      p {
        min-height: 24px;
      }
      svg {
        display: block;
        width: 100%;
        overflow: visible;
      }
      .link {
        margin-left: 6px;
        color: var(--soft);
        font-size: 14px;
      }
      @media (width < 600px) {
        p {
          font-size: 14px;
        }
      }
    `,
  ];

  #width = 0;
  #resize = new ResizeObserver(([entry]) => {
    this.#width = entry.contentRect.width;
    this.requestUpdate();
  });

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#resize.observe(this);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ planted }) {
    return [planted?.selected, planted?.isFixed];
  }

  /** Both strips keep their room while they are empty, so that nothing moves. @override */
  render() {
    const selected = this.state.planted?.selected;
    const { whole, shrunk, replay } = selected ?? {};
    const lane = innerHeight < 850 ? 14 : 20;
    const until = Math.max(whole?.strip.now ?? 1, shrunk?.strip.now ?? 1);
    const strip = (/** @type {typeof whole} */ summary, /** @type {boolean} */ isLast) => {
      const hasKey = isLast || whole?.violator === null;
      const markup = summary && this.#width > 0 ? drawRun(summary, { width: this.#width, lane, until, hasKey, colours: COLOURS }, isLast ? replay : null) : "";
      return html`<svg height=${runHeight(lane, isLast)} aria-hidden="true"><g .innerHTML=${markup}></g></svg>`;
    };
    return html`<p class="num">${selected ? this.#title(selected) : html`<span class="soft">${this.state.planted ? "Press a square to see its run." : "A failing seed will appear here, and be shrunk."}</span>`}</p>
      ${strip(whole, false)}
      <p class="num">${selected && whole?.violator !== null ? shrinkText(selected) : nothing}</p>
      ${strip(shrunk, true)}`;
  }

  /** @param {import("../../state/analysis/planter.js").Selected} selected */
  #title({ seed, link, whole, trouble }) {
    if (!whole) return html`<b>Seed ${seed}</b> ${trouble}`;
    const faults = counted(faultCount(whole.strip), "fault");
    const isFixed = this.state.planted?.isFixed;
    const outcome = whole.violator === null ? `passed, with ${faults}${isFixed ? " and the bug fixed" : ""}.` : `had ${faults} before it failed.`;
    return html`<b>Seed ${seed}</b> ${outcome}<button class="link" ?hidden=${isEmbed} @click=${() => openRun(this.app, link)}>Open this run</button>`;
  }
}

/** @param {import("../../state/analysis/planter.js").Selected} selected */
function shrinkText({ whole, shrunk, isBusy, replay, trouble }) {
  if (!whole) return nothing;
  if (trouble) return html`<span role="alert">${trouble}</span>`;
  const count = faultCount((shrunk ?? whole).strip);
  if (isBusy) return html`<b>Shrinking:</b> ${counted(count, "fault")} left…`;
  const harm = replay ? html`<span class="unseen">Op ${replay.write.op} is ${replay.outcome}.</span>` : "This one has no replay in steps.";
  return html`<b>Shrunk:</b> ${counted(count, "fault")} ${count === 1 ? "is" : "are"} enough. ${harm}`;
}

customElements.define("vsr-plant-runs", PlantRuns);
