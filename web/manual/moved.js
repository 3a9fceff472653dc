/** Redirects for pages and sections of the manual that have moved. */

/**
 * Old address to new address. A section of a moved page keeps its anchor, unless it has its own entry.
 * @type {Record<string, string>}
 */
export const MOVED = {
  "index.html#supported-systems": "systems.html#supported-systems",
  "index.html#shells": "systems.html#shells",
  "index.html#troubleshooting": "systems.html#troubleshooting",
  "index.html#development": "adding.html#commands",
  "playback.html": "page.html#playback",
  "log-table.html": "page.html#logs-and-disks",
  "page.html#the-log-table": "page.html#logs-and-disks",
  "diagnosis.html": "page.html#diagnosis",
  "diagnosis.html#the-truth-test": "testing.html#the-truth-test",
  "history.html": "page.html#from-effect-to-cause",
  "page.html#the-parts-of-an-outage": "page.html#the-cause-of-an-outage",
  "editor.html": "stories.html#story-editor",
  "editor.html#syntax": "stories.html#format",
  "editor.html#editing": "stories.html#story-editor",
  "editor.html#sharing": "stories.html#story-editor",
  "determinism.html": "adding.html#determinism",
  "determinism.html#engine": "adding.html#determinism",
  "determinism.html#browsers": "adding.html#a-view-or-a-side-panel",
  "determinism.html#tests": "testing.html#writing-tests-that-can-fail",
  "adding.html#a-verb": "adding.html#a-verb-or-a-fault",
  "adding.html#a-protocol-event-or-a-rare-branch": "adding.html#a-protocol-event-a-message-or-a-rare-branch",
  "experiments.html#within-noise": "experiments.html#verdicts",
  "sweeps.html#sweeps": "sweeps.html#sweep-flags",
  "disks.html#counters": "sweeps.html#output",
  "not-simulated.html#differences-from-apache-iggy": "iggy.html",
  "sweeps.html#in-the-browser": "sweeps.html",
  "stories.html#extending-the-library": "adding.html#a-story",
  "challenges.html#adding-a-built-in-challenge": "adding.html#a-challenge",
  "invariants.html#steps-that-come-too-early": "invariants.html#wrong-steps",
  "protocol.html#9-topic-durability": "replicated.html",
  "protocol.html#the-longest-surviving-prefix": "replicated.html#the-longest-surviving-prefix",
  "protocol.html#wiped-replicas-in-a-replicated-group": "replicated.html#wiped-replicas",
};

/**
 * @param {{ pathname: string, hash: string }} address
 * @returns {string | undefined} the new address, relative to the manual
 */
export function movedTo({ pathname, hash }) {
  // Some hosts drop the extension.
  const page = `${pathname.replace(/^.*\/|\.html$/g, "") || "index"}.html`;
  return MOVED[page + hash] ?? MOVED[page]?.replace(/#.*/, (anchor) => hash || anchor);
}
