/** A module: its compressed file in `assets/`, and the plain one at the site's root. */
type WasmFile = { file: string; bytes: number; integrity: string; wasm: string; wasmIntegrity: string };
/** What the build writes into the page. Files are named as they are in `assets/`, beside the scripts. */
declare const ENGINE: WasmFile & { glue: string; worker: string };
declare const PARSER: WasmFile & { glue: string };
interface Window {
  /** The download that the boot script started. */
  earlyEngine?: Promise<import("./download.js").Download>;
}
/** From `browser/recover.js`. Await it when a download has failed: if the site was updated, it reloads the page and never resolves. */
declare var recoverFromRedeploy: (() => Promise<void>) | undefined;
/** From `tools/source-url.mjs`: the line that each planted bug changes, by the bug's id, as JSON. */
declare const BUG_LINES: string;
/** From `tools/site/excerpts.mjs`: the Rust around each line that an event can name, by `path:line`, as JSON. */
declare const EXCERPTS: string;
/** The bytes of `sums.wat`, in base64. */
declare const SUMS: string;
/** The bytes of `packs.wat`, in base64. */
declare const PACKS: string;
/** From `tools/stills.mjs`: the folder with a poster for each built-in story, and the file with all their thumbnails. */
declare const STILLS: { posters: string; thumbnails: string };

/** From `tools/story-files.mjs`: the story files, and what a first visit needs. */
declare const STORIES: {
  files: Record<"library" | "challenges" | "sources", string>;
  opening: import("../pure/types.js").Telling;
  index: [name: string, title: string, shelf: string, level: import("../pure/types.js").Telling["level"], rules: string[]][];
};
/** Such as `0.1.12 (epoch 10)`. */
declare const VERSION: string;
