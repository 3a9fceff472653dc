/**
 * Carries the Markdown of a custom story in a URL, as the `text` key: zlib-compressed, then base64url. The rest of the link
 * still describes the whole run, so the engine and the CLI ignore the key.
 */

/** The engine's limit for a story. */
export const STORY_BYTES_MAX = 64 * 1024;
/** Base64 of a story that does not compress at all. */
const PACKED_MAX = 88_000;
/** Deflate expands at most 1032 times, so one chunk cannot inflate to much more than 256 KiB. */
const CHUNK_BYTES = 256;
/** Chat programs cut a trailing `-` or `_` off a URL, so the value always ends in this letter. */
const END = "z";

const TOO_LARGE = "The story text is larger than 64 KiB.";
const DAMAGED = "The story text in this URL is damaged or cut off.";

/**
 * @param {string} markdown
 * @returns {Promise<string>} the value of the `text` key; rejects if the story is too large
 */
export async function packStory(markdown) {
  const blob = new Blob([markdown.slice(0, STORY_BYTES_MAX + 1)]);
  if (blob.size > STORY_BYTES_MAX) throw new RangeError(TOO_LARGE);
  const bytes = await new Response(blob.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
  const base64 = btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join(""));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "") + END;
}

/**
 * Inflates in small chunks and stops at the size limit, so oversized input costs neither time nor memory.
 * @param {string} packed the value of the `text` key
 * @returns {Promise<string>} the Markdown; rejects with a message for the user
 */
export async function unpackStory(packed) {
  if (packed.length > PACKED_MAX) throw new RangeError(TOO_LARGE);
  try {
    const base64 = packed.slice(0, -END.length).replaceAll("-", "+").replaceAll("_", "/");
    const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
    const reader = inChunks(bytes).pipeThrough(new DecompressionStream("deflate")).getReader();
    const parts = [];
    let size = 0;
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      size += part.value.length;
      if (size > STORY_BYTES_MAX) {
        await reader.cancel();
        throw new RangeError(TOO_LARGE);
      }
      parts.push(part.value);
    }
    return await new Blob(parts).text();
  } catch (error) {
    throw error instanceof RangeError ? error : new Error(DAMAGED, { cause: error });
  }
}

/**
 * @param {string} link
 * @param {string | null | undefined} packed
 * @returns {string} the link with the story last, where a truncated URL loses only the cards
 */
export function withStory(link, packed) {
  return packed ? `${link}&text=${packed}` : link;
}

/**
 * @param {string} link
 * @param {Pick<import("../types.js").Telling, "name" | "packed" | "challenge_fields"> | null | undefined} story
 * @returns {string} the link, plus a custom story's text or a built-in challenge's id
 */
export function withSource(link, story) {
  return story?.name && story.challenge_fields ? `${link}&challenge=${story.name}` : withStory(link, story?.packed);
}

/**
 * @param {string} text a link, or pasted text that contains one
 * @returns {{ rest: string, id: string | null }} the text without the `challenge` key, which may be the link's only key
 */
export function splitChallenge(text) {
  const key = /(^|#|%23|%26|&(?:amp;)?)challenge(?:=|%3[Dd])([\w-]{0,40})/;
  return { rest: text.replace(key, (_, lead) => (/&|%26/.test(lead) ? "" : `${lead}v=1`)), id: key.exec(text)?.[2] ?? null };
}

/**
 * @param {string} text a link, or pasted text that contains one
 * @returns {{ rest: string, packed: string | null }} the text without the `text` key, and the key's value
 */
export function splitStory(text) {
  const key = /(?:&(?:amp;)?|%26)text(?:=|%3D)((?:[\w-]|%2D|%5F)*)/gi;
  const packed = key.exec(text)?.[1];
  return { rest: text.replace(key, ""), packed: packed === undefined ? null : decodeURIComponent(packed) };
}

/**
 * @param {Uint8Array} bytes
 * @returns {ReadableStream<BufferSource>}
 */
function inChunks(bytes) {
  let offset = 0;
  return new ReadableStream({
    pull(controller) {
      if (offset < bytes.length) controller.enqueue(bytes.slice(offset, offset + CHUNK_BYTES));
      else controller.close();
      offset += CHUNK_BYTES;
    },
  });
}
