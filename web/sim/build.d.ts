/** What the build writes into the page: which engine and which worker it was made with. */
declare const ENGINE: { mark: string; integrity: string; wasmIntegrity: string; worker: string; file: string; bytes: number };
interface Window {
  /** The download that the boot script started. */
  earlyEngine?: Promise<import("./download.js").Download>;
}
/** From `tools/source-url.mjs`: the URL to which the path of a source file is appended. */
declare const SOURCE_URL: string | null;
/** From `tools/source-url.mjs`: the line that each planted bug changes, by the bug's id. */
declare const BUG_LINES: Record<string, { path: string; line: number }>;
/** The bytes of `sums.wat`, in base64. */
declare const SUMS: string;
/** The bytes of `packs.wat`, in base64. */
declare const PACKS: string;

/** From `tools/story-files.mjs`: the content hash of all story files, the parser's checksum, and what a first visit needs. */
declare const STORIES: { mark: string; integrity: string; opening: import("../pure/types.js").Telling; index: [name: string, title: string, shelf: string, level: import("../pure/types.js").Telling["level"], rules: string[], tags: string[]][] };
