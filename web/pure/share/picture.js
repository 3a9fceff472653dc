/**
 * Draws the cluster as one SVG document, for posters, thumbnails, previews, clips and exported images. Users' messages are escaped, and all else is numbers
 * and fixed words, so it is safe to insert even if it came from an untrusted `still=` code.
 */

import { withDecision } from "../decisions/choice.js";
import { focusedLayers, focusedLayout, focusedStill } from "../focus/drawing.js";
import { drawMarks, drawSprites, placeNames, placePackets } from "../stage/draw-packets.js";
import { posterLayersOf } from "../stage/layers.js";
import { layoutOf } from "../stage/layout.js";
import { mentionsOf } from "../stage/mentions.js";
import { freeStill } from "../stage/own-write.js";
import { PALETTES } from "../stage/palette.js";
import { drawRegionBoxes, drawRegionLetters } from "../stage/regions.js";
import { splitOf, splitText, walledSplitOf } from "../stage/sides.js";
import { tag } from "../draw/svg.js";
import { NO_MARKS } from "../story/marks.js";
import { shortViewText } from "../views.js";
import { classOf } from "../message-kinds.js";

/** @typedef {import("./still.js").Still} Still */

export const FONTS = "'Source Sans 3','Segoe UI','Helvetica Neue',system-ui,sans-serif";

/**
 * @param {Still} still
 * @param {{ width: number, height: number, look: import("../stage/palette.js").Look, hasStrips?: boolean }} form hasStrips: keep the logs small
 * @returns {string} a complete SVG document
 */
export function pictureOf(still, form) {
  const colours = PALETTES[form.look];
  const hasStrips = form.hasStrips || still.ops.length === 0;
  const hasOwnClient = still.clients[0]?.own !== undefined;
  const layout = layoutOf(
    { ...form, hasStrips, hasOwnClient, isGuided: still.subject !== undefined },
    still.replicas.length,
    still.clients.length,
    walledSplitOf(still),
  );
  const { under, over } = posterLayersOf(still, layout, colours);
  return documentOf(layout, colours, under.join("") + drawMarks(still.packets, layout, colours) + over.join(""));
}

/**
 * What a clip or an image shows. A run with a script is guided, as on the page.
 * @param {import("../types.js").Frame} frame
 * @param {import("../types.js").Packet[]} packets
 * @param {number} now virtual time in ticks, with a fraction
 * @param {Parameters<typeof focusedStill>[3]} context
 */
export function captionedStill(frame, packets, now, context) {
  const { marks, forecast } = context;
  if (frame.story.steps > 0) return withDecision(frame, focusedStill(frame, packets, now, context), marks);
  const mentions = mentionsOf(marks ?? NO_MARKS, frame);
  return withDecision(frame, freeStill(frame, packets, now, { forecast, mentions }), marks);
}

/**
 * Like `pictureOf`, but adds the regions, and the entries and names of packets. A `still=` code holds neither.
 * @param {import("../types.js").Frame} frame
 * @param {Still} still
 * @param {Parameters<typeof pictureOf>[1] & { isClear?: boolean }} form isClear: without a background
 */
export function detailedPictureOf(frame, still, form) {
  const colours = PALETTES[form.look];
  const layout = focusedLayout({ ...form, isGuided: still.subject !== undefined }, frame, walledSplitOf(still), still.focus?.slots);
  const { under, over, taken } = focusedLayers(still, layout, colours);
  const packets = placePackets(still.packets, layout, taken, still);
  const isWorthNaming = (/** @type {number} */ kind) => classOf(kind) !== "heartbeat" || still.mentions?.kinds.includes(kind);
  const worthNaming = packets.filter(({ packet }) => !still.hidesNames && isWorthNaming(packet.kind));
  const inFlight = drawSprites([...packets, ...placeNames(worthNaming, layout, taken)], colours);
  return documentOf(
    layout,
    form.isClear ? { ...colours, stage: "none" } : colours,
    [drawRegionBoxes(frame, layout, colours), ...under, inFlight, ...over, drawRegionLetters(frame, layout, colours)].join(""),
  );
}

/** @param {{ width: number, height: number }} layout @param {{ stage: string }} colours @param {string} content */
function documentOf({ width, height }, { stage }, content) {
  return tag(
    "svg",
    { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `0 0 ${width} ${height}`, "font-family": FONTS, direction: "ltr" },
    tag("rect", { width, height, fill: stage }) + content,
  );
}

/** @param {Still} still @returns {string} alternative text */
export function pictureText(still) {
  const split = splitOf(still);
  return (
    still.replicas.map(({ role, view }, id) => `Replica ${id}: ${role}, view ${shortViewText(view)}.`).join(" ") +
    (split ? ` Network partition: ${splitText(split)}.` : "") +
    (still.decision ? ` R${still.decision.replica}: ${still.decision.label}.` : "")
  );
}
