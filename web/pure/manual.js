/** URLs of the manual's sections, relative to the site. */

/** The section that explains each glossary term. Other terms are in the protocol's table of terms. */
const TERM_SECTIONS = {
  "protocol.html#2-durable-state": ["journal", "superblock"],
  "protocol.html#3-normal-operation": ["primary", "backup", "commit", "heartbeat", "pipeline"],
  "protocol.html#4-starting-a-view-change": ["view", "view change"],
  "protocol.html#6-crash-recovery": ["recovering", "rebuilding"],
  "protocol.html#7-repair-checkpoints-and-state-transfer": ["checkpoint"],
  "protocol.html#8-client-sessions": ["session"],
  "protocol.html#10-timeouts-and-limits": ["heartbeat timeout", "heartbeat wait", "view change timeout", "view-change wait"],
  "glossary.html#runs": ["hash", "seed", "tick"],
  "glossary.html#the-simulated-system": ["clog", "cut", "filter", "hold", "network partition", "shard"],
  "not-simulated.html#simulated": ["login"],
  "disks.html": ["damaged", "fault atlas"],
  "rules.html": ["mutation"],
  "invariants.html": ["invariant", "digest"],
};

/** @param {string} term */
export const termUrl = (term) => `docs/${Object.entries(TERM_SECTIONS).find(([, terms]) => terms.includes(term))?.[0] ?? "protocol.html#1-terms"}`;

/** @param {string} code such as `M03` */
export const ruleUrl = (code) => `docs/rules.html#${code.toLowerCase()}`;

/** @param {string} code such as `I4` */
export const invariantUrl = (code) => `docs/invariants.html#${code.toLowerCase()}`;
