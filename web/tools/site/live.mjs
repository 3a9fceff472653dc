/**
 * Finds the epochs that a live site serves, and copies those that have a list of files, for
 * `cargo xtask dist --epochs-from`. A deployment deletes whatever is not found here, so only a 404 means absent.
 *
 * Usage: node web/tools/site/live.mjs copy URL NEW_EPOCH FOLDER
 *        node web/tools/site/live.mjs list FOLDER EPOCH PATCHES
 *
 * `copy` prints a line per epoch to keep: `EPOCH PATCHES` if it is now in `FOLDER/EPOCH/`, or only `EPOCH` if it must
 * be built. It prints only `unknown` if the host does not answer a missing file with 404, as behind a login.
 * `list` writes the list and the archive of a built site.
 */

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { valueIn } from "../../pure/link.js";
import { unpack, writeArchive } from "./file-archive.mjs";
import { FILE_ARCHIVE, FILE_LIST, listFiles, parseFileList, sha256 } from "./file-list.mjs";
import { Host, messageOf } from "./host.mjs";

/** @typedef {import("./file-list.mjs").FileList} FileList */
/** @typedef {{ epoch: number, folder: string, list: FileList | null }} HostedEpoch */

const PARALLEL_DOWNLOADS = 8;

export class LiveSite {
  #host;

  /** @param {string} address @param {import("./host.mjs").HostOptions} [options] */
  constructor(address, options) {
    this.#host = new Host(address, options);
  }

  /**
   * @param {number} newEpoch that of the site that will replace this one
   * @returns {Promise<HostedEpoch[] | null>} what the new site must have under `v/`, in ascending order, or null if
   *   the host does not tell
   */
  async epochsToKeep(newEpoch) {
    // There is no epoch 0.
    const reportsMissing = (await this.#host.probe("v/0/index.html"))?.status === 404;
    const front = reportsMissing ? await this.#frontEpoch() : await this.#probedFrontEpoch();
    if (front && front.epoch > newEpoch) {
      const problem = `${this.#host.root} serves epoch ${front.epoch}, and these sources have epoch ${newEpoch}`;
      throw new Error(`${problem}. Update them, or the newer URLs would no longer replay.`);
    }
    if (!reportsMissing) return null;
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
   * Downloads an epoch, and checks every file's hash. Only what its archive lacks takes a request of its own.
   * @param {string} folder on the host
   * @param {FileList} list
   * @param {string} target
   */
  async copy(folder, list, target) {
    // A host may refuse so large a file, and still serve the others.
    const archive = await this.#host.read(folder + FILE_ARCHIVE).catch(() => null);
    const archived = unpack(archive, list);
    const pending = Object.entries(list.files);
    const download = async () => {
      for (let next = pending.pop(); next; next = pending.pop()) {
        const [path, hash] = next;
        const bytes = archived.get(path) ?? (await this.#host.read(folder + path, (it) => checkHash(it, hash)));
        if (!bytes) throw new Error(`${this.#host.root}${folder}${path} is in ${FILE_LIST}, but the host answers 404.`);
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
    await saveList(target, list);
  }

  /** @returns {Promise<HostedEpoch | null>} null if the host has no playground yet */
  async #frontEpoch() {
    const list = await this.#parsed(FILE_LIST, parseFileList);
    const epoch = list?.epoch ?? (await this.#unlistedFrontEpoch());
    return epoch === null ? null : { epoch, folder: "", list };
  }

  /** @returns {Promise<HostedEpoch | null>} null if the host answers with anything but a list, such as a login page */
  async #probedFrontEpoch() {
    const answer = await this.#host.probe(FILE_LIST);
    try {
      const list = parseFileList(answer?.bytes.toString() ?? "");
      return { epoch: list.epoch, folder: "", list };
    } catch {
      return null;
    }
  }

  async #unlistedFrontEpoch() {
    const hasEmbeds = Boolean(await this.#host.read("embed.js"));
    const hasEngine = Boolean(await this.#host.read("sim-wasm.js"));
    if (hasEngine) {
      // Epoch 3 added the story library, and epoch 2 the embeds.
      return (await this.#parsed("stories.json", epochOfStories)) ?? (hasEmbeds ? 2 : 1);
    }
    if (hasEmbeds) throw new Error(`${this.#host.root} has embed.js but no sim-wasm.js, so its epoch is unknown.`);
    // The front page may be a placeholder, but it must not be an error.
    await this.#host.read("index.html");
    return null;
  }

  /** @param {number} epoch @returns {Promise<HostedEpoch | null>} */
  async #archivedEpoch(epoch) {
    const folder = `v/${epoch}/`;
    const list = await this.#parsed(folder + FILE_LIST, parseFileList);
    if (list && list.epoch !== epoch) {
      throw new Error(`${this.#host.root}${folder} has the files of epoch ${list.epoch}.`);
    }
    return list || (await this.#host.read(`${folder}index.html`)) ? { epoch, folder, list } : null;
  }

  /** @template T @param {string} path @param {(text: string) => T} parse @returns {Promise<T | null>} */
  async #parsed(path, parse) {
    const bytes = await this.#host.read(path);
    try {
      return bytes && parse(bytes.toString());
    } catch (error) {
      throw new Error(`${this.#host.root}${path} is not valid: ${messageOf(error)}.`);
    }
  }
}

/** Writes what a later deployment copies a site by. @param {string} site @param {FileList} list */
async function saveList(site, list) {
  writeArchive(site, list);
  await writeFile(join(site, FILE_LIST), JSON.stringify(list));
}

/** @param {Uint8Array} bytes @param {string} hash */
function checkHash(bytes, hash) {
  if (sha256(bytes) !== hash) throw new Error(`it differs from its hash in ${FILE_LIST}`);
}

/** @param {string} text a site's `stories.json` */
function epochOfStories(text) {
  const epoch = valueIn(JSON.parse(text)[0]?.link ?? "", "epoch") ?? "";
  if (!/^[1-9]\d*$/.test(epoch)) throw new Error("its first story has no epoch");
  return Number(epoch);
}

/** @param {string} address @param {number} newEpoch @param {string} target */
async function copyEpochs(address, newEpoch, target) {
  const site = new LiveSite(address, { log: console.error });
  const epochs = await site.epochsToKeep(newEpoch);
  if (!epochs) return console.log("unknown");
  for (const { epoch, folder, list } of epochs) {
    if (list) {
      console.error(`copying epoch ${epoch} from the live site ...`);
      await site.copy(folder, list, join(target, String(epoch)));
    }
    console.log(list ? `${epoch} ${list.patches}` : `${epoch}`);
  }
}

/** @param {string[]} words */
async function main([command, ...words]) {
  const [place, epoch, last] = words.length === 3 ? words : [];
  if (command === "copy" && last) await copyEpochs(place, Number(epoch), last);
  else if (command === "list" && last) await saveList(place, listFiles(place, Number(epoch), Number(last)));
  else throw new Error("usage: node web/tools/site/live.mjs copy URL NEW_EPOCH FOLDER | list FOLDER EPOCH PATCHES");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await main(process.argv.slice(2)).catch((error) => {
    console.error(`error: ${messageOf(error)}`);
    process.exitCode = 1;
  });
}
