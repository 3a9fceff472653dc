/**
 * Finds the epochs that a live site serves, and copies those that have a list of files, for
 * `cargo xtask dist --epochs-from`. A deployment deletes whatever is not found here, so only a 404 means absent.
 *
 * Usage: node web/tools/site/live.mjs copy URL NEW_EPOCH FOLDER
 *        node web/tools/site/live.mjs list FOLDER EPOCH PATCHES
 *
 * `copy` prints a line per epoch to keep: `EPOCH PATCHES` if it is now in `FOLDER/EPOCH/`, or only `EPOCH` if it must
 * be built. `list` writes the list of a built site.
 */

import { randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { valueIn } from "../../pure/link.js";
import { FILE_LIST, parseFileList, sha256, writeFileList } from "./file-list.mjs";

/** @typedef {import("./file-list.mjs").FileList} FileList */
/** @typedef {{ epoch: number, folder: string, list: FileList | null }} HostedEpoch */

const PARALLEL_DOWNLOADS = 8;
/** A copy makes thousands of requests, so one failure must not end it. */
const RETRY_DELAYS_MS = [1000, 5000];
const TIMEOUT_MS = 120_000;

/** @param {unknown} error @returns {string} */
function messageOf(error) {
  if (!(error instanceof Error)) return String(error);
  // `fetch` has the reason, such as a refused connection, only in the cause.
  return (error.cause ? messageOf(error.cause) : "") || error.message;
}

export class LiveSite {
  #root;
  #retryDelaysMs;
  #timeoutMs;
  /** A query that no CDN has cached an answer for. */
  #query = `?fresh=${randomUUID()}`;

  /** @param {string} address @param {{ retryDelaysMs?: number[], timeoutMs?: number }} [options] */
  constructor(address, { retryDelaysMs = RETRY_DELAYS_MS, timeoutMs = TIMEOUT_MS } = {}) {
    const { origin, pathname } = new URL(address);
    this.#root = origin + pathname.replace(/\/(index\.html)?$/, "").concat("/");
    this.#retryDelaysMs = retryDelaysMs;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * @param {number} newEpoch that of the site that will replace this one
   * @returns {Promise<HostedEpoch[]>} what the new site must have under `v/`, in ascending order
   */
  async epochsToKeep(newEpoch) {
    // There is no epoch 0.
    if (await this.#read("v/0/index.html")) {
      throw new Error(`${this.#root} answers a missing file with a page. Make it answer 404, without a login.`);
    }
    const front = await this.#frontEpoch();
    if (front && front.epoch > newEpoch) {
      const problem = `${this.#root} serves epoch ${front.epoch}, and these sources have epoch ${newEpoch}`;
      throw new Error(`${problem}. Update them, or the newer URLs would no longer replay.`);
    }
    /** @type {HostedEpoch[]} */
    const kept = [];
    // After a rollback by hand, `v/` can also have the new epoch and later ones.
    for (let epoch = 1; epoch <= newEpoch + 1 || kept.at(-1)?.epoch === epoch - 1; epoch += 1) {
      const hosted = epoch === front?.epoch && epoch < newEpoch ? front : await this.#archivedEpoch(epoch);
      if (hosted) kept.push(hosted);
    }
    return kept;
  }

  /**
   * Downloads an epoch with its list, and checks every file's hash.
   * @param {string} folder on the host
   * @param {FileList} list
   * @param {string} target
   */
  async copy(folder, list, target) {
    const pending = Object.entries(list.files);
    const download = async () => {
      for (let next = pending.pop(); next; next = pending.pop()) {
        const [path, hash] = next;
        const bytes = await this.#read(folder + path, hash);
        if (!bytes) throw new Error(`${this.#root}${folder}${path} is in ${FILE_LIST}, but the host answers 404.`);
        await mkdir(dirname(join(target, path)), { recursive: true });
        await writeFile(join(target, path), bytes);
      }
    };
    const stopOthers = (/** @type {unknown} */ error) => {
      pending.length = 0;
      throw error;
    };
    const downloads = Array.from({ length: PARALLEL_DOWNLOADS }, () => download().catch(stopOthers));
    for (const result of await Promise.allSettled(downloads)) if (result.status === "rejected") throw result.reason;
    await writeFile(join(target, FILE_LIST), JSON.stringify(list));
  }

  /** @returns {Promise<HostedEpoch | null>} null if the host has no playground yet */
  async #frontEpoch() {
    const list = await this.#parsed(FILE_LIST, parseFileList);
    const epoch = list?.epoch ?? (await this.#unlistedFrontEpoch());
    return epoch === null ? null : { epoch, folder: "", list };
  }

  async #unlistedFrontEpoch() {
    const hasEmbeds = Boolean(await this.#read("embed.js"));
    const hasEngine = Boolean(await this.#read("sim-wasm.js"));
    if (hasEngine) {
      // Epoch 3 added the story library, and epoch 2 the embeds.
      return (await this.#parsed("stories.json", epochOfStories)) ?? (hasEmbeds ? 2 : 1);
    }
    if (hasEmbeds) throw new Error(`${this.#root} has embed.js but no sim-wasm.js, so its epoch is unknown.`);
    // The front page may be a placeholder, but it must not be an error.
    await this.#read("index.html");
    return null;
  }

  /** @param {number} epoch @returns {Promise<HostedEpoch | null>} */
  async #archivedEpoch(epoch) {
    const folder = `v/${epoch}/`;
    const list = await this.#parsed(folder + FILE_LIST, parseFileList);
    if (list && list.epoch !== epoch) throw new Error(`${this.#root}${folder} has the files of epoch ${list.epoch}.`);
    return list || (await this.#read(`${folder}index.html`)) ? { epoch, folder, list } : null;
  }

  /** @template T @param {string} path @param {(text: string) => T} parse @returns {Promise<T | null>} */
  async #parsed(path, parse) {
    const bytes = await this.#read(path);
    try {
      return bytes && parse(bytes.toString());
    } catch (error) {
      throw new Error(`${this.#root}${path} is not valid: ${messageOf(error)}.`);
    }
  }

  /** @param {string} path @param {string} [hash] @returns {Promise<Buffer | null>} null only for a 404 */
  async #read(path, hash) {
    const url = this.#root + path.split("/").map(encodeURIComponent).join("/");
    for (let attempt = 0; ; attempt += 1) {
      try {
        const options = { headers: { "Cache-Control": "no-cache" }, signal: AbortSignal.timeout(this.#timeoutMs) };
        const response = await fetch(url + this.#query, options);
        const bytes = Buffer.from(await response.arrayBuffer());
        if (response.status === 404) return null;
        if (response.status !== 200) throw new Error(`the host answers ${response.status}`);
        if (hash !== undefined && sha256(bytes) !== hash) throw new Error(`it differs from its hash in ${FILE_LIST}`);
        return bytes;
      } catch (error) {
        if (attempt === this.#retryDelaysMs.length) throw new Error(`cannot read ${url}: ${messageOf(error)}.`);
        await sleep(this.#retryDelaysMs[attempt]);
      }
    }
  }
}

/** @param {string} text a site's `stories.json` */
function epochOfStories(text) {
  const epoch = valueIn(JSON.parse(text)[0]?.link ?? "", "epoch") ?? "";
  if (!/^[1-9]\d*$/.test(epoch)) throw new Error("its first story has no epoch");
  return Number(epoch);
}

/** @param {string} address @param {number} newEpoch @param {string} target */
async function copyEpochs(address, newEpoch, target) {
  const site = new LiveSite(address);
  for (const { epoch, folder, list } of await site.epochsToKeep(newEpoch)) {
    if (list) {
      console.error(`copying epoch ${epoch} from the live site ...`);
      await site.copy(folder, list, join(target, String(epoch)));
    }
    console.log(list ? `${epoch} ${list.patches}` : `${epoch}`);
  }
}

/** @param {string[]} words */
async function main([command, ...words]) {
  if (command === "copy" && words.length === 3) await copyEpochs(words[0], Number(words[1]), words[2]);
  else if (command === "list" && words.length === 3) writeFileList(words[0], Number(words[1]), Number(words[2]));
  else throw new Error("usage: node web/tools/site/live.mjs copy URL NEW_EPOCH FOLDER | list FOLDER EPOCH PATCHES");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await main(process.argv.slice(2)).catch((error) => {
    console.error(`error: ${messageOf(error)}`);
    process.exitCode = 1;
  });
}
