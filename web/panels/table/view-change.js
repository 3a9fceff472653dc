/** The view change table: each DoViewChange that the new primary has received, the winning log, and the verdict on every op. */

import { css, html, nothing } from "lit";
import { entryName } from "../../pure/data.js";
import { opsOf, shownView } from "../../pure/table/choice.js";
import { byRuleText, countOf, explanationOf, FATES, STANDINGS, titleOf, verdictText } from "../../pure/table/view-change-text.js";
import { shortViewText, viewText, withoutMembers } from "../../pure/views.js";
import { hueOf, shared } from "../panel.js";
import { cellStyles } from "./cells.js";
import { modeStyles, TableMode } from "./mode.js";

/** @typedef {import("../../pure/types.js").ViewChangeTable} Table */
/** @typedef {(text: string, content: unknown, kind?: string) => unknown} Cell */

/** Pixel widths, as in the styles. */
const COLUMN = 52;
const LABELS = 152;
const NOTES = 380;

const VOTES = { present: "has a copy", nack: "nacks it", abstain: "abstains" };

export class ViewChange extends TableMode {
  /** @override */
  static styles = [
    shared,
    cellStyles,
    modeStyles,
    css`
      .c {
        width: 50px;
      }
      .mode:not(.stacked) .sentence {
        display: inline-block;
        margin-right: 6px;
      }
      .number,
      .standing {
        font-size: 12.5px;
        line-height: 15px;
        text-align: center;
        white-space: nowrap;
        color: var(--soft);
      }
      .standing {
        min-width: 36px;
        padding-right: 2px;
        text-align: left;
      }
      thead .number {
        font-size: 12px;
        padding-right: 3px;
      }
      .wins :is(.number, .standing) {
        font-weight: 600;
        color: var(--ink);
      }
      .wins {
        background: var(--mark);
      }
      tfoot tr:first-child > * {
        padding-top: 2px;
        border-top: 1px solid var(--ink);
      }
      tfoot .word {
        color: var(--ink);
        font-weight: 600;
      }
    `,
  ];

  /** The last table that was read, shown while a seek is in progress. @type {Table | null} */
  #table = null;

  /** @override */
  render() {
    const views = this.changes?.views ?? [];
    const view = shownView(this.choice, views);
    const read = view === undefined ? null : this.app.now.viewChange(view);
    if (read !== undefined) this.#table = read;
    const table = this.#table;
    const show = (/** @type {number | undefined} */ other) =>
      other === undefined ? null : () => this.app.store.selection.showTable({ mode: "view-change", view: other === views.at(-1) ? null : other, ops: null });
    const pager = this.pager("view change", show(views.filter((other) => other < (view ?? 0)).at(-1)), show(views.find((other) => other > (view ?? 0))));
    if (!table) {
      const isForgotten = view !== undefined && withoutMembers(view) < withoutMembers(views[0] ?? 0);
      const text =
        view === undefined
          ? "No view change yet. Crash the primary to start one."
          : `${isForgotten ? "Rewind to see the" : "There has been no"} change to view ${viewText(view)}.`;
      return html`<div class="mode stacked"><div class="title"><p>${text}</p>${pager}</div></div>`;
    }
    const columns = this.#columns(table);
    const [first, ...rest] = explanationOf(table, this.isCompact);
    const byRule = byRuleText(table);
    return this.layout({
      label: `View change to view ${viewText(table.view)}`,
      ops: columns.map((column) => table.ops[column]),
      title: this.isCompact
        ? html`<p><b>View ${shortViewText(table.view)}:</b> <span class="soft">${table.have > table.need ? "" : `${table.have} of `}${Math.max(table.have, table.need)} logs</span></p>${pager}`
        : html`<p><b>${titleOf(table)}</b> <span class="soft">· ${countOf(table)}</span></p>${pager}`,
      notes: html`<p><b>${first}</b></p><p>${rest.map((line) => html`<span class="sentence">${line}</span> `)}</p>${byRule ? html`<p><b>${byRule}</b></p>` : nothing}`,
      rows: (cell, nextRow) => {
        /** @type {(name: string, merge: Table["merge"], counts: Table) => unknown} */
        const result = (name, merge, counts) => {
          nextRow();
          return html`<tr>
            <th scope="row" colspan="4"><b>${name}</b></th>
            ${columns.map((column) => verdictCell(cell, counts, merge, column))}
          </tr>`;
        };
        return html`<thead>
            <tr>
              <th scope="col"><span class="unseen">sender</span></th>
              <th scope="col" class="number">log_view</th>
              <th scope="col" class="number">head</th>
              <th scope="col"><span class="unseen">result</span></th>
              ${columns.map((column, at) => {
                const op = table.ops[column] ?? 0;
                return html`<th scope="col" class=${this.headingClass(op, table.ops[columns[at - 1] ?? -1])}>op ${op}</th>`;
              })}
            </tr>
          </thead>
          <tbody>
            ${table.rows.map((row, id) => {
              if (row.standing === "spare") return nothing;
              nextRow();
              const isAbsent = row.standing === "down" || row.standing === "silent";
              return html`<tr class=${row.standing}>
                <th scope="row"><b>R${id}</b></th>
                ${
                  isAbsent
                    ? html`<td class="standing" colspan="3">${STANDINGS[row.standing]}</td>`
                    : html`<td class="number">${shortViewText(row.log_view)}</td><td class="number">${row.head}</td><td class="standing">${STANDINGS[row.standing]}</td>
                        ${columns.map((column) => senderCell(cell, table, id, column))}`
                }
              </tr>`;
            })}
          </tbody>
          <tfoot>
            ${result("New log", table.merge, table)} ${table.by_rule ? result(table.mutations.length === 1 ? `With ${table.mutations[0]} enabled` : "With all rules", table.by_rule, { ...table, rows: [] }) : nothing}
          </tfoot>`;
      },
    });
  }

  /**
   * @param {Table} table
   * @returns {number[]} the indexes of the ops that fit, preferring the selected range, then dropped or undecided ops, then the newest
   */
  #columns({ ops, rows, merge, by_rule }) {
    const count = Math.max(2, Math.floor((this.tableWidth(NOTES) - LABELS) / COLUMN));
    const all = ops.map((_, column) => column);
    const fate = (/** @type {Table["merge"]} */ of, /** @type {number} */ column) => FATES[of?.verdicts[column]?.verdict ?? "pending"];
    const notable = all.filter(
      (column) =>
        ["dropped", "waiting"].includes(fate(merge, column)) ||
        rows.some(({ cells }) => cells[column]?.is_dropped) ||
        (by_rule && fate(by_rule, column) !== fate(merge, column)),
    );
    const discussed = opsOf(this.choice.ops, count).map((op) => ops.indexOf(op));
    const wanted = new Set([...discussed.filter((column) => column >= 0), ...notable, ...all.reverse()]);
    return [...wanted].slice(0, count).sort((a, b) => a - b);
  }
}

/**
 * @param {Cell} cell
 * @param {Table} table
 * @param {number} id
 * @param {number} column
 */
function senderCell(cell, { rows, ops }, id, column) {
  const { cells = [], commit = 0, head = 0, is_trusted = true } = rows[id] ?? {};
  const { entry = null, vote = null, is_dropped = false } = cells[column] ?? {};
  const op = ops[column] ?? 0;
  const isCommitted = op <= Math.min(commit, head);
  const held = entry ? `${entryName(entry)} from view ${viewText(entry.view)}` : isCommitted ? "not listed" : "no entry";
  const distrust = vote === "abstain" && !is_trusted ? ", as it may have lost ops in a restart" : "";
  const text = [`R${id}, op ${op}: ${held}`, isCommitted && "committed", vote && `R${id} ${VOTES[vote]}${distrust}`, is_dropped && "not in the new log"]
    .filter(Boolean)
    .join("; ");
  if (!entry)
    return cell(
      text,
      html`<span class="c ${isCommitted && !vote ? "folded" : "word"}">${vote === "present" ? "copy" : (vote ?? (isCommitted ? "…" : ""))}</span>`,
    );
  const badge = { nack: "×", abstain: "?", present: "" }[vote ?? "present"];
  return cell(
    text,
    html`<span class="c ${hueOf(entry.view)} ${isCommitted ? "committed" : ""} ${is_dropped ? "struck" : ""}"><bdi>${entryName(entry)}</bdi>${badge ? html`<i class="badge">${badge}</i>` : nothing}</span>`,
  );
}

/**
 * @param {Cell} cell
 * @param {Table} table
 * @param {Table["merge"]} merge
 * @param {number} column
 */
function verdictCell(cell, table, merge, column) {
  const { verdict = "pending", entry = null } = merge?.verdicts[column] ?? {};
  const text = `Op ${table.ops[column]} ${merge ? verdictText(table, merge, column) : "not decided yet"}`;
  if (FATES[verdict] !== "kept" || !entry) return cell(text, html`<span class="c word">${FATES[verdict]}</span>`);
  return cell(text, html`<span class="c ${hueOf(entry.view)} ${verdict === "committed" ? "committed" : ""}"><bdi>${entryName(entry)}</bdi></span>`);
}

customElements.define("vsr-view-change", ViewChange);
