/** The controls that lie over the own client's box in the drawing: its field, and a button on its word. */

import { html, nothing } from "lit";
import { clientStatus, ownWrite } from "../../pure/data.js";
import { OWN_NODE, PHONE_WIDTH } from "../../pure/stage/areas.js";
import { ownBoxParts } from "../../pure/stage/draw-clients.js";
import { placeOf } from "../../pure/stage/geometry.js";
import { lazy } from "../lazy.js";

/** @import { Layout, Rect } from "../../pure/stage/layout.js" */
/** @import { App } from "../panel.js" */

const send = lazy("the field", () => import("./send.js"));

/** The least height of a target, by WCAG 2.2. */
const TARGET_MIN = 24;

/** @param {App} app @param {Layout} layout */
export function ownClientControls(app, layout) {
  const { run, selection } = app.store.state;
  if (!layout.own || !run.frame) return nothing;
  const centre = placeOf(layout, OWN_NODE);
  const { status, field } = ownBoxParts(layout.own);
  const write = ownWrite(run.frame);
  /** @param {Rect} part given by its centre */
  const over = ({ x, y, width, height }) => `left:${centre.x + x - width / 2}px;top:${centre.y + y - height / 2}px;width:${width}px;height:${height}px`;
  const word =
    write &&
    html`<button class="quiet" .style=${over(status)} aria-label="“${write.text}” ${clientStatus(write)}"
      title="Show what happened to this write" @click=${() => app.store.selection.selectWrite(write.id)}></button>`;
  // With a tool armed, and on a phone, the whole box is one target.
  return html`<div class="own-client" ?inert=${selection.tool !== null}>
    ${field ? html`<div .style=${over(field)}>${send(html`<vsr-send .app=${app}></vsr-send>`)}</div>` : nothing}
    ${status.height >= TARGET_MIN && layout.width > PHONE_WIDTH ? word : nothing}
  </div>`;
}
