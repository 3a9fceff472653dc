/**
 * Carries the Markdown of a custom story in a URL, as the `text` key: zlib-compressed, then base64url. The rest of the link
 * still describes the whole run, so the engine and the CLI ignore the key.
 */

import { PRIVATE_PARAMETERS } from "../share/private-parameters.js";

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
  const [match] = matchesOf(/(^|#|%23|%26|&(?:amp;)?)challenge(?:=|%3[Dd])([\w-]{0,40})/g, text);
  if (!match) return { rest: text, id: null };
  const [, lead, id] = match;
  return { rest: replaced(text, match, /&|%26/.test(lead) ? "" : `${lead}v=1`), id };
}

/**
 * @param {string} text a link, or pasted text that contains one
 * @returns {{ rest: string, packed: string | null }} the text without the `text` key, and the key's value
 */
export function splitStory(text) {
  const matches = matchesOf(/(?:&(?:amp;)?|%26)text(?:=|%3D)((?:[\w-]|%2D|%5F)*)/gi, text);
  const rest = matches.reduceRight((remaining, match) => replaced(remaining, match, ""), text);
  return { rest, packed: matches.length > 0 ? decodeURIComponent(matches[0][1]) : null };
}

/** Skips the values of private parameters, since a note or a compared run may quote any key. @param {RegExp} key @param {string} text */
function matchesOf(key, text) {
  const privatePair = new RegExp(`[?&#;](?:${PRIVATE_PARAMETERS.join("|")})=[^&#\\s]*`, "g");
  return [...text.replace(privatePair, (pair) => " ".repeat(pair.length)).matchAll(key)];
}

/** @param {string} text @param {RegExpExecArray} match @param {string} replacement */
const replaced = (text, match, replacement) => text.slice(0, match.index) + replacement + text.slice(match.index + match[0].length);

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
