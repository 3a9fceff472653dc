/** Story drafts in local storage, one key each. A save never overwrites text that this tab has not seen. */

import { DRAFT_PREFIX } from "./draft-keys.js";

/** @typedef {{ id: string, text: string, savedAt: number }} Draft */

const newId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");

export class Drafts {
  #storage;
  /** Drafts that storage refused. base: the stored text that they replace. @type {Map<string, { draft: Draft, base: string, reason: "full" | "blocked" }>} */
  #unsaved = new Map();

  /** @param {() => Storage} storage throws where the browser blocks it */
  constructor(storage) {
    this.#storage = storage;
  }

  get hasUnsaved() {
    return this.#unsaved.size > 0;
  }

  /** @param {string} id @returns {"full" | "blocked" | null} why the draft exists only in memory */
  failure(id) {
    return this.#unsaved.get(id)?.reason ?? null;
  }

  /** @returns {Draft[]} newest first */
  list() {
    const ids = new Set([...this.#storedIds(), ...this.#unsaved.keys()]);
    return [...ids].flatMap((id) => this.#unsaved.get(id)?.draft ?? this.#read(id) ?? []).sort((a, b) => b.savedAt - a.savedAt);
  }

  /** @param {string} text @returns {Draft} a new draft, unless one has exactly this text */
  create(text) {
    return this.list().find((draft) => draft.text === text) ?? this.save({ id: newId(), text, savedAt: 0 }, text);
  }

  /**
   * @param {Draft} previous as this tab last read or saved it
   * @param {string} text
   * @returns {Draft} with a new id if another tab changed the draft meanwhile
   */
  save(previous, text) {
    const base = this.#unsaved.get(previous.id)?.base ?? previous.text;
    const stored = this.#read(previous.id);
    const draft = { id: stored && stored.text !== base ? newId() : previous.id, text, savedAt: Date.now() };
    this.#unsaved.delete(previous.id);
    try {
      this.#storage().setItem(DRAFT_PREFIX + draft.id, JSON.stringify({ text, savedAt: draft.savedAt }));
    } catch (error) {
      this.#unsaved.set(draft.id, { draft, base, reason: error instanceof DOMException && error.name === "QuotaExceededError" ? "full" : "blocked" });
    }
    return draft;
  }

  /** @param {string} id */
  delete(id) {
    this.#unsaved.delete(id);
    if (this.#read(id)) this.#storage().removeItem(DRAFT_PREFIX + id);
  }

  #storedIds() {
    try {
      return Object.keys(this.#storage()).flatMap((key) => (key.startsWith(DRAFT_PREFIX) ? [key.slice(DRAFT_PREFIX.length)] : []));
    } catch {
      return [];
    }
  }

  /** @param {string} id @returns {Draft | null} */
  #read(id) {
    try {
      const { text, savedAt } = JSON.parse(this.#storage().getItem(DRAFT_PREFIX + id) ?? "{}");
      return typeof text === "string" ? { id, text, savedAt: Number(savedAt) || 0 } : null;
    } catch {
      return null;
    }
  }
}
