/** URLs of the manual's sections, relative to the site. */

/** @param {string} code such as `M03` */
export const ruleUrl = (code) => `docs/rules.html#${code.toLowerCase()}`;

/** @param {string} code such as `I4` */
export const invariantUrl = (code) => `docs/invariants.html#${code.toLowerCase()}`;

const PROTOCOL_SECTIONS = [
  "1-terms",
  "2-durable-state",
  "3-normal-operation",
  "4-starting-a-view-change",
  "5-choosing-the-new-views-log",
  "6-crash-recovery",
  "7-repair-checkpoints-and-state-transfer",
  "8-client-sessions",
  "9-topic-durability",
  "10-timeouts-and-limits",
  "11-differences-from-the-paper",
];

/**
 * @param {string} citation such as `docs/rules.md#m08` or `docs/protocol.md, section 4`
 * @returns {string | null} null if it does not start with a page of the manual
 */
export function citationUrl(citation) {
  const [, page, anchor, number] = /^docs\/([a-z-]+)\.md(?:#([\w-]+)|,? section (\d+))?/.exec(citation) ?? [];
  const section = anchor ?? (page === "protocol" ? PROTOCOL_SECTIONS[Number(number) - 1] : undefined);
  return page ? `docs/${page}.html${section ? `#${section}` : ""}` : null;
}
