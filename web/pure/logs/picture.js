/** Draws Logs, View change or Disks as SVG markup, with a target for each replica and tile. */

import { DETAIL } from "../stage/areas.js";
import { drawReplica } from "../stage/draw-nodes.js";
import { at, BOLD, escaped, line, pill, tag, text, textWidth } from "../draw/svg.js";
import { mergedFaults } from "../strip/bands.js";
import { label } from "../strip/marks.js";
import { drawAnnotations } from "./annotations.js";
import { briefGrid } from "./brief.js";
import { fold } from "./columns.js";
import { disksGrid } from "./disks.js";
import { HEADING_HEIGHT, KEY_HEIGHT, layOut, NARROW, TITLE_HEIGHT } from "./layout.js";
import { logsGrid } from "./logs.js";
import { spanText } from "./repair.js";
import { centreOf, drawKey, drawTile, fitting, spanLabels, wordsIn } from "./tiles.js";
import { viewChangeGrid } from "./view-change.js";

/** @import { StripFault } from "../engine-types.js" */
/** @import { Palette } from "../stage/palette.js" */
/** @import { Attributes } from "../draw/svg.js" */
/** @import { Layout } from "./layout.js" */
/** @import { Box, Drawing, Form, Grid, LogsData, Row, Span, Target } from "./types.js" */

/** @param {LogsData} data @param {number} width */
function gridOf(data, width) {
  const grid = wholeGrid(data, width);
  return data.focus.isBrief ? briefGrid(grid, data, width) : grid;
}

/** @param {LogsData} data @param {number} width */
function wholeGrid(data, width) {
  if (data.mode === "logs") return logsGrid(data, width);
  return data.mode === "disk" ? disksGrid(data, width) : viewChangeGrid(data, width);
}

/** @param {LogsData} data @param {Form} form @returns {Drawing} */
export function drawLogs(data, form) {
  const { colours } = form;
  const grid = gridOf(data, form.width);
  const layout = layOut(grid, data, form);
  const targets = grid.rows.map((_, index) => rowTargets(grid, index, layout));
  const headings = headingsOf(grid, layout);
  const parts = [
    layout.isBare ? "" : drawTitle(grid, layout, form),
    drawEmphasis(data, layout, colours),
    ...grid.rows.map((row, index) => drawRow(row, index, targets[index], layout, colours)),
    drawYou(grid, data, layout, colours),
    ...headings.map((heading) => wordsIn(heading, [heading.text], grid.heading ? 14 : 12, colours.soft)),
    drawAnnotations(grid, layout, headings, colours),
    drawFooter(grid, targets.flat(), layout, colours),
  ];
  const { height, wantedHeight, columns } = layout;
  const notes = [grid.titles[0], ...grid.notes.map(({ text }) => text), ...grid.hints].filter(Boolean);
  return { markup: parts.join(""), height, wantedHeight, name: grid.name, targets, columns, notes };
}

/**
 * A picture has no cluster beside it to show a network fault, or a slow disk.
 * @param {StripFault[]} cuts
 * @param {Target[][]} rows
 * @param {Palette} colours
 */
function drawCuts(cuts, rows, { ink, on }) {
  const marks = rows.map(([heading, ...tiles]) => {
    const [cut] = mergedFaults(cuts.filter(({ replicas }) => replicas.includes(heading.replica ?? -1)));
    if (!cut) return "";
    const box = { ...heading, left: tiles[0]?.left ?? heading.left, right: Math.max(heading.right, ...tiles.map(({ right }) => right)) };
    const outline = band(box, 4, { fill: "none", stroke: ink, "stroke-width": 1.5, "stroke-dasharray": "6 4" });
    return outline + at({ x: centreOf(box).x, y: box.bottom + 10 }, pill(0, cut.label, 11.5, ink, on));
  });
  return marks.join("");
}

/**
 * @param {LogsData & { cuts?: StripFault[] }} data
 * @param {Form} form
 * @returns {string} the picture, scaled down if it needs a taller box
 */
export function logsPicture(data, form) {
  for (let scale = 1; ; scale *= 0.9) {
    const larger = { ...form, width: form.width / scale, height: Math.max(1, form.height) / scale };
    const { markup, height, targets } = drawLogs(data, larger);
    const cuts = drawCuts(data.cuts ?? [], targets, form.colours);
    if (!(height > larger.height)) return tag("g", { transform: `scale(${scale.toFixed(4)})` }, markup + cuts);
  }
}

/** @param {LogsData} data @param {number} width @returns {number} the height of a compact picture with its notes */
export const wantedHeight = (data, width) => layOut(gridOf(data, width), data, { width, height: 0 }).wantedHeight;

/** @param {Grid} grid @param {number} index @param {Layout} layout @returns {Target[]} */
function rowTargets({ rows, starts }, index, { names, tilesLeft, columns, sides, radius, hasCaptions, boxOf }) {
  const row = rows[index];
  const replica = row.id ?? null;
  const disc = row.disc && { ...discCentre(boxOf(index, names), hasCaptions), radius };
  const heading = { ...boxOf(index, { left: names.left, right: tilesLeft }), replica, disc, text: row.text };
  if (row.placeholder !== undefined) return [heading];
  const tiles = columns.map(({ from, through, ...column }) => {
    const target = { ...boxOf(index, column), replica, span: { from, through } };
    if (from === through) return { ...target, tile: row.tile(from), text: row.describe(from) };
    const { tile, summary } = fold(row, target.span, starts);
    return { ...target, tile, text: `${row.name}, ${spanText(target.span)}, folded: ${summary}` };
  });
  const others = sides.flatMap((side) => {
    const text = side.describe?.(index);
    return text ? { ...boxOf(index, side), replica, text } : [];
  });
  return [heading, ...tiles, ...others];
}

/** @param {Grid} grid @param {Layout} layout @param {Form} form */
function drawTitle({ titles }, { margin, isTall }, { width, inset = 0, colours }) {
  const size = isTall && width >= NARROW ? 16 : 13;
  const title = titles.find((text) => textWidth(text, size) <= width - margin - Math.max(margin, inset));
  return title ? label(margin, TITLE_HEIGHT / 2 + 1, title, size, colours.ink, BOLD) : "";
}

/** @param {Grid} grid @param {Layout} layout @returns {(Box & { text: string })[]} */
function headingsOf({ slots, repairs, heading: common }, { columns, sides, isTall, columnWidth, top, gap }) {
  const headingOf = (/** @type {Span} */ span) => {
    if (common) return common;
    if (!isTall) return fitting(spanLabels(span), 12, columnWidth - 4);
    return slots && span.from === span.through ? `slot ${span.from % slots}` : "";
  };
  // A repair is annotated above the first row, too.
  const bottom = slots && repairs.length > 0 ? top : top + Math.max(0, gap / 2 - 8);
  const headings = [
    ...columns.map((column) => ({ left: column.left, right: column.right, text: headingOf(column) })),
    ...sides.map(({ left, right, heading }) => ({ left, right, text: heading })),
  ];
  return headings.filter(({ text }) => text).map((heading) => ({ ...heading, top: bottom - HEADING_HEIGHT, bottom }));
}

/** @param {Box} box @param {number} outset @param {Attributes} paint */
function band({ left, right, top, bottom }, outset, paint) {
  const size = { width: right - left + 4, height: bottom - top + 2 * outset };
  return tag("rect", { x: left - 2, y: top - outset, ...size, rx: 7, ...paint });
}

/**
 * Shades the ops under discussion, and marks where two runs diverge.
 * @param {LogsData} data
 * @param {Layout} layout
 * @param {Palette} colours
 */
function drawEmphasis({ range, focus }, { columns, top, bottom }, { ink }) {
  const named = focus.isBrief && focus.named?.length ? [Math.min(...focus.named), Math.max(...focus.named)] : null;
  const shaded = range ?? named;
  const asked = columns.filter(({ from, through }) => shaded && from >= shaded[0] && through <= shaded[1]);
  const diverging = columns.find(({ from }) => from === focus.divergence);
  let markup = diverging ? line(`M${diverging.left - 2} ${top}V${bottom}`, ink, 2, { "stroke-dasharray": "4 4" }) : "";
  if (asked.length > 0 && asked.length < columns.length) {
    const box = { left: asked[0].left, right: asked[asked.length - 1].right, top: top - HEADING_HEIGHT, bottom };
    markup += band(box, 0, { fill: ink, "fill-opacity": 0.05 });
  }
  return markup;
}

/** @param {Row} row @param {number} index @param {Target[]} targets @param {Layout} layout @param {Palette} colours */
function drawRow(row, index, targets, layout, colours) {
  const { names, sides, size, gap, tilesLeft, boxOf } = layout;
  const { disc, placeholder, isWinner, isDown = false } = row;
  const box = boxOf(index, names);
  const name = disc ? drawDisc(row, box, layout, colours) : wordsIn(targets[0], [row.name], size, colours.ink, BOLD);
  if (placeholder !== undefined) {
    return name + label((disc ? names.right : tilesLeft) + 8, centreOf(box).y, placeholder, size, colours.soft);
  }
  const tiles = targets.map(({ tile, span, ...place }, column) => {
    if (!tile || !span) return "";
    // Colour alone must not tell the view, so a tile names it wherever it changes.
    const previous = targets.slice(0, column).findLast((each) => each.tile?.cell?.view !== undefined);
    const namesView = tile.cell?.view !== (previous?.tile?.cell?.view ?? 0);
    return drawTile(tile, place, colours, { span, size, namesView, isDown });
  });
  const paint = { fill: colours.sheet, stroke: colours.ink, "stroke-width": 1.4 };
  const frame = isWinner ? band(boxOf(index, layout), Math.min(8, gap / 2), paint) : "";
  const beside = sides.map((side) => side.draw(index, boxOf(index, side), size, colours));
  return frame + name + beside.join("") + tiles.join("");
}

/** @param {Grid} grid @param {LogsData} data @param {Layout} layout @param {Palette} colours */
function drawYou({ rows }, { focus: { you } }, { names, radius, gap, hasCaptions, boxOf }, { ink, on }) {
  const index = rows.findIndex(({ id }) => id !== undefined && id === you);
  const isBeside = names.left > 40;
  if (index < 0 || (gap < 16 && !isBeside)) return "";
  const { x, y } = centreOf(boxOf(index, names));
  const above = hasCaptions ? { x: x - radius - 4, y: y - radius - 2 } : { x, y: y - radius - 7 };
  return at(isBeside ? { x: names.left - 18, y } : above, pill(0, "you", 11.5, ink, on));
}

/** @param {Row} row @param {Box} box @param {Layout} layout @param {Palette} colours */
function drawDisc({ disc, isViewUnknown, id = 0 }, box, { radius, hasCaptions }, colours) {
  if (!disc) return "";
  const centre = discCentre(box, hasCaptions);
  if (hasCaptions) return at(centre, drawReplica({ ...disc, commit: 0 }, radius, colours, id));
  const paint = isViewUnknown ? { ...colours, views: [], ink: colours.soft } : colours;
  // A disc that is drawn small and then enlarged has no caption.
  const drawn = Math.min(radius, DETAIL.role - 0.1);
  return at(centre, drawReplica(disc, drawn, paint, id), `scale(${(radius / drawn).toFixed(2)})`);
}

/** @param {Box} box @param {boolean} hasCaption */
function discCentre(box, hasCaption) {
  const { x, y } = centreOf(box);
  return hasCaption ? { x: x - 4, y: y - 8 } : { x, y };
}

/** @param {Grid} grid @param {Target[]} targets @param {Layout} layout @param {Palette} colours */
function drawFooter({ key }, targets, { footer, bottom, width, margin }, colours) {
  const { lines, size, lineHeight, hasKey } = footer;
  const notes = lines.map(({ words, isStrong, isHint }, index) => {
    const colour = isHint ? colours.soft : colours.ink;
    return text((index + 0.5) * lineHeight, escaped(words), size, colour, isStrong ? BOLD : {});
  });
  const end = bottom + footer.height;
  const place = { left: margin, right: width - margin, top: end - KEY_HEIGHT, bottom: end };
  const tiles = targets.flatMap(({ tile }) => tile ?? []);
  const origin = { x: width / 2, y: bottom + footer.padding };
  return at(origin, notes.join("")) + (hasKey ? drawKey(key, tiles, place, colours) : "");
}
