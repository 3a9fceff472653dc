/**
 * Story drafts and their earlier versions in local storage. Each has its own key, so tabs do not overwrite each other's records,
 * and the editors of archived builds, which share the storage and rewrite a draft's record, leave its versions alone.
 */

import { isMinorLoss, leastNeeded, removedLength } from "../../pure/editor/versions.js";
import { requestPersistence } from "../course/persist.js";
import { DRAFT_PREFIX } from "./draft-keys.js";

/** @typedef {{ id: string, text: string, savedAt: number, epoch: number }} Draft a draft, or an earlier version of one */
/** @typedef {"full" | "blocked" | "deleted"} Failure deleted: by another tab */

const VERSION_PREFIX = "vsr-version:";
/** The only release that stored drafts without their epoch. */
const UNRECORDED_EPOCH = 3;
/** Text that was unchanged for this long is kept as a version at the next edit. */
const PAUSE_MS = 2000;
/** Text is also kept as a version when an edit removes this many characters. */
const REMOVED_MIN = 20;
/** Above this, a draft's minor versions are thinned out. */
const VERSIONS_MAX = 50;
/** The most characters in the versions of all drafts. Browsers allow a site 2.5 to 5 million, and the drafts need the rest. */
const VERSIONS_LENGTH_MAX = 1024 * 1024;
/** The most characters in a draft: four times the story size limit. */
export const DRAFT_LENGTH_MAX = 256 * 1024;

const newId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");
/** @param {Draft} a @param {Draft} b */
const newestFirst = (a, b) => b.savedAt - a.savedAt;
/** @param {Draft[]} records */
const lengthOf = (records) => records.reduce((sum, { text }) => sum + text.length, 0);

export class Drafts {
  #storage;
  #now;
  /**
   * Records that exist only in memory, by key. base: the stored text that they replace.
   * @type {Map<string, { record: Draft, base: string, reason: Failure }>}
   */
  #unsaved = new Map();
  /** The draft before the current series of deletions, so that a held Backspace counts as one removal. @type {Draft | null} */
  #beforeDeletions = null;
  /**
   * The draft that `reconcile` last saved. Saving it only once stops two tabs from triggering each other's storage events for ever.
   * @type {Draft | null}
   */
  #reconciled = null;

  /** @param {() => Storage} storage throws where the browser blocks it @param {() => number} now */
  constructor(storage, now = Date.now) {
    this.#storage = storage;
    this.#now = now;
  }

  get hasUnsaved() {
    return this.#unsaved.size > 0;
  }

  /** @param {string} id @returns {Failure | null} why the draft exists only in memory */
  failure(id) {
    return this.#unsaved.get(DRAFT_PREFIX + id)?.reason ?? null;
  }

  /** @returns {Draft[]} newest first */
  list() {
    return this.#records(DRAFT_PREFIX);
  }

  /** @param {string} id a draft's id @returns {Draft[]} newest first */
  versions(id) {
    return this.#records(`${VERSION_PREFIX}${id}:`);
  }

  /** @param {string} text @param {number} epoch @returns {Draft} a new draft, unless there is an identical one */
  create(text, epoch) {
    const known = this.list().find((draft) => draft.text === text && draft.epoch === epoch);
    return known ?? this.#store({ id: newId(), text, savedAt: this.#now(), epoch }, text);
  }

  /**
   * Saves the draft. The previous text becomes a version if it was unchanged for a while, or if much of it is removed.
   * @param {Draft} previous the draft as this tab last read or saved it
   * @param {string} text
   * @param {number} epoch
   * @returns {Draft} the saved draft, with a new id if another tab changed it meanwhile
   */
  save(previous, text, epoch = previous.epoch) {
    const key = DRAFT_PREFIX + previous.id;
    const base = this.#unsaved.get(key)?.base ?? previous.text;
    const stored = this.#read(DRAFT_PREFIX, previous.id);
    const draft = { id: stored && stored.text !== base ? newId() : previous.id, text, savedAt: this.#now(), epoch };
    const longest = this.#beforeDeletions?.id === previous.id ? this.#beforeDeletions : previous;
    const hasPaused = Math.abs(draft.savedAt - previous.savedAt) >= PAUSE_MS;
    if (hasPaused && text !== previous.text) this.keep(previous, draft);
    for (const version of new Set([longest, previous])) {
      if (removedLength(version.text, text) >= Math.min(REMOVED_MIN, version.text.length / 2)) this.keep(version, draft);
    }
    this.#beforeDeletions = text.length < previous.text.length ? { ...longest, id: draft.id } : null;
    this.#unsaved.delete(key);
    return this.#store(draft, base);
  }

  /**
   * Adds a version to a draft.
   * @param {Draft} version
   * @param {Draft} draft the draft's current or next state
   */
  keep(version, draft = version) {
    const prefix = `${VERSION_PREFIX}${draft.id}:`;
    const versions = this.versions(draft.id);
    if (version.text.trim() === "" || versions.some(({ text, epoch }) => text === version.text && epoch === version.epoch)) return;
    const record = { ...version, id: newId() };
    this.#capVersions(VERSIONS_LENGTH_MAX - Math.min(version.text.length, DRAFT_LENGTH_MAX));
    const reason = this.#write(prefix, record);
    // When storage is full, a minor version is not worth retrying.
    if (reason === "blocked" || (reason && !isMinorLoss(version.text, draft.text))) this.#unsaved.set(prefix + record.id, { record, base: "", reason });
    if (versions.length >= VERSIONS_MAX && reason !== "full") this.#dropMinorVersion(draft.id, this.versions(draft.id));
  }

  /**
   * Call this when another tab has written to storage, so that the text shown here is not lost when this tab closes.
   * @param {Draft} shown
   */
  reconcile(shown) {
    if (this.failure(shown.id)) return;
    const stored = this.#read(DRAFT_PREFIX, shown.id);
    if (!stored) this.#unsaved.set(DRAFT_PREFIX + shown.id, { record: shown, base: shown.text, reason: "deleted" });
    else if (stored.text !== shown.text && this.#reconciled !== shown) {
      this.#reconciled = shown;
      this.keep(shown, stored);
    }
  }

  /** @param {Draft} draft @returns {() => void} a function that undoes the deletion */
  delete(draft) {
    const versions = this.versions(draft.id);
    for (const { id } of versions) this.#remove(`${VERSION_PREFIX}${draft.id}:${id}`);
    this.#remove(DRAFT_PREFIX + draft.id);
    return () => {
      const restored = this.#store({ ...draft, id: newId() }, draft.text);
      for (const version of versions.reverse()) this.keep(version, restored);
    };
  }

  /**
   * Stored text is replaced only once the versions that preserve it are stored too.
   * @param {Draft} draft
   * @param {string} base
   */
  #store(draft, base) {
    const prefix = `${VERSION_PREFIX}${draft.id}:`;
    /** @type {Failure | null} */
    let reason = null;
    for (const [key, { record }] of this.#unsaved) {
      if (!key.startsWith(prefix)) continue;
      const failure = this.#write(prefix, record);
      if (failure === null) this.#unsaved.delete(key);
      // An oversized version may never fit, and must not block saving the draft.
      else if (record.text.length <= DRAFT_LENGTH_MAX) reason = failure;
    }
    reason ??= this.#write(DRAFT_PREFIX, draft);
    if (reason) this.#unsaved.set(DRAFT_PREFIX + draft.id, { record: draft, base, reason });
    return draft;
  }

  /**
   * Writes a record to storage. When the quota is exceeded, it drops minor versions, then old ones, and retries.
   * @param {string} prefix
   * @param {Draft} record
   * @returns {Failure | null}
   */
  #write(prefix, { id, ...fields }) {
    for (;;) {
      try {
        this.#storage().setItem(prefix + id, JSON.stringify(fields));
        requestPersistence();
        return null;
      } catch (error) {
        if (!(error instanceof DOMException && error.name === "QuotaExceededError")) return "blocked";
        const makeRoom = (/** @type {Draft} */ draft) => this.#dropMinorVersion(draft.id, this.#storedVersions(draft.id));
        if (fields.text.length > DRAFT_LENGTH_MAX || !(this.list().reverse().some(makeRoom) || this.#dropOldVersion())) return "full";
      }
    }
  }

  /**
   * A version is dropped only in favour of another version, since the draft itself may be about to be replaced.
   * @param {string} id a draft's id
   * @param {Draft[]} history its versions, newest first
   */
  #dropMinorVersion(id, history) {
    const version = leastNeeded(history);
    if (version) this.#remove(`${VERSION_PREFIX}${id}:${version.id}`);
    return version !== undefined;
  }

  /** @param {number} length the most characters that the stored versions of all drafts may keep */
  #capVersions(length) {
    const total = () => lengthOf(this.list().flatMap(({ id }) => this.#storedVersions(id)));
    while (total() > length && this.#dropOldVersion());
  }

  /** Drops a version of the draft whose versions take the most space: a minor one, or else the oldest. Each draft keeps its newest. */
  #dropOldVersion() {
    const [largest] = this.list()
      .map(({ id }) => ({ id, history: this.#storedVersions(id) }))
      .filter(({ history }) => history.length > 1)
      .sort((a, b) => lengthOf(b.history) - lengthOf(a.history));
    if (!largest) return false;
    const { id, history } = largest;
    if (!this.#dropMinorVersion(id, history)) this.#remove(`${VERSION_PREFIX}${id}:${history.at(-1)?.id}`);
    return true;
  }

  /** @param {string} id a draft's id */
  #storedVersions(id) {
    return this.versions(id).filter((version) => !this.#unsaved.has(`${VERSION_PREFIX}${id}:${version.id}`));
  }

  /** @param {string} key */
  #remove(key) {
    this.#unsaved.delete(key);
    if (this.#storedKeys().includes(key)) this.#storage().removeItem(key);
  }

  /** @param {string} prefix */
  #records(prefix) {
    const keys = [...new Set([...this.#storedKeys(), ...this.#unsaved.keys()])].filter((key) => key.startsWith(prefix));
    return keys.flatMap((key) => this.#unsaved.get(key)?.record ?? this.#read(prefix, key.slice(prefix.length)) ?? []).sort(newestFirst);
  }

  #storedKeys() {
    try {
      return Object.keys(this.#storage());
    } catch {
      return [];
    }
  }

  /** @param {string} prefix @param {string} id @returns {Draft | null} */
  #read(prefix, id) {
    try {
      const { text, savedAt, epoch } = JSON.parse(this.#storage().getItem(prefix + id) ?? "{}");
      return typeof text === "string" ? { id, text, savedAt: Number(savedAt) || 0, epoch: Number(epoch) || UNRECORDED_EPOCH } : null;
    } catch {
      return null;
    }
  }
}
