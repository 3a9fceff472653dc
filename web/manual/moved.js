/** Redirects for pages and sections of the manual that have moved. */

/**
 * Old address to new address. A section of a moved page keeps its anchor, unless it has its own entry.
 * @type {Record<string, string>}
 */
export const MOVED = {
  "index.html#supported-systems": "systems.html#supported-systems",
  "index.html#shells": "systems.html#shells",
  "index.html#troubleshooting": "systems.html#troubleshooting",
  "index.html#development": "contributing.html#commands",
  "playback.html": "page.html#playback",
  "log-table.html": "page.html#logs-and-disks",
  "page.html#the-log-table": "page.html#logs-and-disks",
  "diagnosis.html": "page.html#diagnosis",
  "diagnosis.html#the-truth-test": "contributing.html#the-truth-test",
  "history.html": "page.html#from-effect-to-cause",
  "page.html#the-parts-of-an-outage": "page.html#the-cause-of-an-outage",
  "editor.html": "stories.html#story-editor",
  "editor.html#syntax": "stories.html#format",
  "editor.html#editing": "stories.html#story-editor",
  "editor.html#sharing": "stories.html#story-editor",
  "determinism.html": "contributing.html#determinism",
  "determinism.html#engine": "contributing.html#determinism",
  "determinism.html#browsers": "contributing.html#a-view-or-a-side-panel",
  "determinism.html#tests": "contributing.html#writing-tests-that-can-fail",
  "adding.html#a-verb": "contributing.html#a-verb-or-a-fault",
  "adding.html#a-protocol-event-or-a-rare-branch": "contributing.html#a-protocol-event-a-message-or-a-rare-branch",
  "experiments.html#within-noise": "experiments.html#verdicts",
  "sweeps.html#sweeps": "cli.html#exit-codes",
  "disks.html#counters": "cli.html#output",
  "not-simulated.html#differences-from-apache-iggy": "iggy.html",
  "sweeps.html#in-the-browser": "cli.html#fuzzing",
  "stories.html#extending-the-library": "contributing.html#a-story",
  "challenges.html#adding-a-built-in-challenge": "contributing.html#a-challenge",
  "invariants.html#steps-that-come-too-early": "invariants.html#wrong-steps",
  "protocol.html#9-topic-durability": "replicated.html",
  "protocol.html#the-longest-surviving-prefix": "replicated.html#the-longest-surviving-prefix",
  "protocol.html#wiped-replicas-in-a-replicated-group": "replicated.html#wiped-replicas",
  "sweeps.html#the-general-generator": "cli.html#every-strategy",
  "sweeps.html#the-operator": "cli.html#every-strategy",
  "sweeps.html#what-it-finds": "cli.html#crash-points",
  "sweeps.html#sweep-flags": "cli.html#exit-codes",
  "sweeps.html#protocol-coverage": "cli.html#exit-codes",
  "sweeps.html#resuming": "cli.html#long-sweeps",
  "sweeps.html#overnight-runs": "cli.html#long-sweeps",
  "sweeps.html#narrower-sweeps": "cli.html#fault-profiles",
  "sweeps.html#swarm-testing": "cli.html#fault-profiles",
  "sweeps.html#action-fuzzing": "cli.html#fault-profiles",
  "sweeps.html#power-cuts-with-replicated-durability": "cli.html#every-strategy",
  "sweeps.html#knossos-and-elle": "cli.html#checking-a-history-with-another-tool",
  "sweeps.html#kubernetes-an-indexed-job": "cli.html#long-sweeps",
  "sweeps.html#slurm-an-array": "cli.html#long-sweeps",
  "sweeps.html#a-ci-matrix": "cli.html#long-sweeps",
  "search.html#where-it-starts": "experiments.html#how-the-search-works",
  "performance.html#the-timeline": "performance.html#the-page",
  "performance.html#cards": "performance.html#the-page",
  "executor.html#schedule-hash": "executor.html#stepping",
  "scripts.html#an-example": "scripts.html#scripts",
  "page.html#seed-and-fault-profile": "page.html#free-play",
  "page.html#fault-spans": "page.html#diagnosis",
  "page.html#stalls": "page.html#the-cause-of-a-violation",
  "page.html#diverged-state": "page.html#the-cause-of-a-violation",
  "page.html#expand-an-event": "page.html#the-rule-and-its-code",
  "stories.html#what-a-generated-story-contains": "stories.html#story-editor",
  "stories.html#front-matter": "stories.html#format",
  "stories.html#other-accepted-forms": "stories.html#format",
  "embedding.html#loading": "embedding.html#many-figures-on-one-page",
  "hosting.html#source-links": "hosting.html#building",
  "adding.html": "contributing.html#extending",
  "adding.html#extending-the-playground": "contributing.html#extending",
  "testing.html": "contributing.html#testing",
  "testing.html#other-systems": "systems.html#supported-systems",
  "testing.html#scheduling": "contributing.html#testing",
  "testing.html#what-is-compiled": "contributing.html#testing",
  "sweeps.html": "cli.html#fuzzing",
  "sweeps.html#fuzzing-from-the-command-line": "cli.html#fuzzing",
  "search.html": "experiments.html#search-from-here",
  "search.html#in-the-page": "experiments.html#search-from-here",
  "search.html#from-the-command-line": "experiments.html#search-from-here",
  "search.html#how-it-works": "experiments.html#how-the-search-works",
  "experiments.html#experiments": "experiments.html#comparing-settings",
  "clips.html": "presenting.html#clips",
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
