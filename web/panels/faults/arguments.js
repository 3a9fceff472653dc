/** The fields of the faults that take arguments, and the actions that their values give. */

import { html } from "lit";

/** @typedef {(name: string) => string} Read returns a field's value */

const op = html`<label>Op <input name="op" type="number" min="1" placeholder="last" /></label>`;

/** `@` stands for the target's last op. @param {Read} read */
const opOf = (read) => `op${Number(read("op")) || "@"}`;

/** An action writes a minus sign as `m`. @param {string} value */
const signed = (value) => String(Number(value)).replace("-", "m");

/** By tool. In an action, `#` stands for the target. @type {Record<string, { fields: unknown, action: (read: Read) => string } | undefined>} */
export const ARGUMENTS = {
  corrupt: {
    fields: html`${op}
      <label>Part <select name="part" aria-label="Part of the op">
        <option>prepare</option><option>header</option><option>both</option>
      </select></label>`,
    action: (read) => `corrupt.#.${opOf(read)}.${read("part")}`,
  },
  punch: { fields: op, action: (read) => `punch.#.${opOf(read)}` },
  misdirect: {
    fields: html`${op}<label>Overwritten op <input name="other" type="number" min="1" value="1" required /></label>`,
    action: (read) => `misdirect.#.${opOf(read)}.op${Number(read("other"))}`,
  },
  "corrupt-superblock": {
    fields: html`<label>Copy <select name="copy" aria-label="Superblock copy">
      ${[0, 1, 2, 3].map((copy) => html`<option>${copy}</option>`)}
    </select></label>`,
    action: (read) => `corrupt-superblock.#.${read("copy")}`,
  },
  skew: {
    fields: html`<label>Offset <input name="offset" type="number" value="500" /> ms</label>
      <label>Drift <input name="drift" type="number" value="0" /> ppm</label>`,
    action: (read) => `skew.#.${signed(read("offset"))}${Number(read("drift")) === 0 ? "" : `.d${signed(read("drift"))}`}`,
  },
};
