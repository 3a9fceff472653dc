/**
 * A reversible filter that makes the engine compress about 8% better. It moves the indexes of locals, memory offsets, the
 * addresses of data and branch depths into streams of their own, so that code which differs only in them repeats exactly.
 *
 * It need not decode every instruction: both directions follow the same bytes, so an operand mistaken for an opcode costs only size.
 *
 * The format is a header of little-endian 32-bit integers (the module's length, the start and end of its code section, and the length of
 * each stream), then the streams. After each `i32.const`, an added byte names the stream of its operand.
 */

const [MAIN, LOCALS, OFFSETS, ADDRESSES, BRANCHES] = [0, 1, 2, 3, 4];
const [I32_CONST, I32_ADD] = [0x41, 0x6a];
const HEADER_BYTES = 32;
const CODE_SECTION = 10;

/** For each opcode, the stream of each of its LEB128 operands. */
const OPERANDS = Array.from({ length: 256 }, (_, opcode) => {
  if (opcode >= 0x20 && opcode <= 0x22) return [LOCALS];
  // A load or store has an alignment and an offset.
  if (opcode >= 0x28 && opcode <= 0x3e) return [MAIN, OFFSETS];
  // br and br_if
  if (opcode === 0x0c || opcode === 0x0d) return [BRANCHES];
  // call and i64.const
  return [0x10, 0x42].includes(opcode) ? [MAIN] : [];
});

/**
 * @param {Uint8Array} module
 * @returns {Uint8Array<ArrayBuffer>}
 */
export function splitStreams(module) {
  const [start, end] = codeSection(module);
  /** @type {number[][]} */
  const streams = [[], [], [], [], []];
  const visit = (/** @type {number} */ at, /** @type {number} */ stream) => {
    streams[stream].push(module[at]);
    return module[at];
  };
  walk(module.length, start, end, visit, (at) => {
    let last = at;
    while (module[last] >= 0x80) last++;
    // Data lies above the stack of 1 MiB, so its addresses take four bytes.
    const stream = last === at + 3 ? ADDRESSES : module[last + 1] === I32_ADD ? OFFSETS : MAIN;
    streams[MAIN].push(stream);
    return stream;
  });
  const lengths = streams.map(({ length }) => length);
  const split = new Uint8Array(lengths.reduce((sum, each) => sum + each, HEADER_BYTES));
  const header = new DataView(split.buffer);
  for (const [index, value] of [module.length, start, end, ...lengths].entries()) header.setUint32(4 * index, value, true);
  split.set(streams.flat(), HEADER_BYTES);
  return split;
}

/**
 * @param {ArrayBuffer} buffer the output of `splitStreams`
 * @returns {Uint8Array<ArrayBuffer>} the module
 */
export function joinStreams(buffer) {
  const header = new DataView(buffer);
  const field = (/** @type {number} */ index) => header.getUint32(4 * index, true);
  const split = new Uint8Array(buffer, HEADER_BYTES);
  const next = [0];
  for (let stream = MAIN; stream < BRANCHES; stream++) next.push(next[stream] + field(3 + stream));
  const module = new Uint8Array(field(0));
  const visit = (/** @type {number} */ at, /** @type {number} */ stream) => {
    module[at] = split[next[stream]++];
    return module[at];
  };
  walk(module.length, field(1), field(2), visit, () => split[next[MAIN]++]);
  return module;
}

/**
 * Visits each byte of a module in order, with its stream.
 * @param {number} length
 * @param {number} start of the code section
 * @param {number} end
 * @param {(at: number, stream: number) => number} visit returns the byte
 * @param {(at: number) => number} choose returns the stream of the constant that starts there
 */
function walk(length, start, end, visit, choose) {
  let at = 0;
  while (at < length) {
    const opcode = visit(at++, MAIN);
    if (at <= start || at >= end) continue;
    const streams = opcode === I32_CONST ? [choose(at)] : OPERANDS[opcode];
    for (const stream of streams) {
      while (at < end && visit(at++, stream) >= 0x80);
    }
  }
}

/**
 * @param {Uint8Array} module
 * @returns {[start: number, end: number]} an empty range if there is none
 */
function codeSection(module) {
  // Sections follow the magic number and the version.
  let at = 8;
  while (at < module.length) {
    const id = module[at++];
    let size = 0;
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      byte = module[at++] ?? 0;
      size += (byte & 0x7f) * 2 ** shift;
    }
    if (id === CODE_SECTION) return [at, Math.min(at + size, module.length)];
    at += size;
  }
  return [0, 0];
}
