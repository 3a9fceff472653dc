/**
 * The page's one store: what is shown, what is selected, which dialog is open. State changes only through the named
 * actions here and in the files beside, each replacing parts of an otherwise frozen object. Must never know the DOM or
 * call the engine.
 */

import { VIEWS, viewOf } from "../pure/screens.js";
import { AUTO } from "../pure/speed.js";
import { AUTOMATIC, cuedTable, isNarrating, tableCues } from "../pure/table/choice.js";
import { wireEnds } from "../pure/wires.js";
import { linkOf } from "./branches.js";

/**
 * @typedef {import("../pure/link.js").Position} Position
 * @typedef {import("./branches.js").Branch} Branch
 * @typedef {{ kind: "none" } | { kind: "replicas", ids: number[], op?: number } | { kind: "client", id: number }
 *   | { kind: "wire", a: string, b: string } | { kind: "packet", key: string }} Selection
 * @typedef {"run" | "inspector" | "faults" | "protocol" | "checks" | "events"} Tab
 * @typedef {import("../pure/screens.js").Scene} Scene
 * @typedef {"system" | "light" | "dark"} Theme
 * @typedef {{ id: number, tone: "plain" | "good" | "warn" | "bad", text: string, action?: { label: string, run: () => unknown } }} Notice
 * @typedef {"card" | "way" | "end" | "outcome" | "over" | "aside" | "stuck" | "without" | "broke" | "challenge"} CaptionStep
 *   card: time holds for it; end: for the last one; way: to the next; over: played on from the end; aside: a person took part before
 *   it; outcome: the answer to a card that waits for the reader; stuck: the next card never comes; without: rules are out; broke: that was seen
 * @typedef {{ step: CaptionStep, title: string, text: string, told: Told }} Caption what is told of the run
 */

/**
 * @typedef {object} Told where a story stands
 * @property {string} story its title
 * @property {number} number of the card that stands, or came last; 0 is the cover
 * @property {number} count of its cards
 * @property {boolean} hasRules it is about rules that can be taken out
 * @property {boolean} isWaiting the card waits for the reader, who has not acted yet
 * @property {boolean} isReplay the run already has actions after this tick, as after a rewind or from a share URL
 * @property {import("../pure/types.js").StoryOutcome | null} outcome
 * @property {boolean} isLost the outcome is about a lost write
 * @property {string} prediction the label of the button with which the reader predicted this outcome; empty if none
 * @property {"nothing" | "sought" | "known"} ahead whether a violation, with rules disabled, or another outcome is still to come
 * @property {import("../pure/types.js").StoryAnswer[]} answers
 * @property {number | null} chosen the answer that was given, by its place; -1 where somebody wanted to be shown
 * @property {string} verdict whether that was right, in a word
 * @property {number | null} restMs until time goes on by itself; nothing where it waits for a press
 * @property {import("../pure/types.js").Mutation[]} out the rules that are out
 */

/**
 * @typedef {object} Earlier
 * @property {number} epoch
 * @property {string} link as it was opened
 * @property {string} now the link of what its build shows
 * @property {string | null} address of that build; nothing while the site is making it
 * @property {string} text what the site says meanwhile
 */

/**
 * @typedef {object} State
 * @property {"loading" | "ready" | "failed"} phase
 * @property {string} failure why the engine cannot start
 * @property {import("../pure/types.js").Frame | null} frame
 * @property {import("../pure/stage/forecast.js").Forecast} forecast what running ahead has found out about the shown frame
 * @property {import("../pure/types.js").Packet[]} packets
 * @property {import("../pure/types.js").EventRow[]} rows events up to the shown place; appended to in place
 * @property {number} rowsVersion rises when `rows` changes
 * @property {Position} shown
 * @property {import("../pure/analysis/schedule.js").PollCursor | null} poll what the Executor view has selected within a tick
 * @property {boolean} hasActed a person did something in this run, so the address may follow
 * @property {boolean} isPlaying
 * @property {boolean} isTickOpen only actions have run in the shown tick, and more can join them
 * @property {boolean} isAutoPace the speed follows the importance of what happens
 * @property {number} pace ticks a second
 * @property {number} speed ticks a second, as last measured during playback
 * @property {import("../pure/types.js").Milestone | null} milestone what playback has slowed down for
 * @property {boolean} skipsQuiet
 * @property {boolean} isSkipping
 * @property {{ from: number, to: number, at: number, isLong: boolean } | null} seeking
 * @property {Branch[]} branches
 * @property {number} branch
 * @property {boolean} canUndo
 * @property {boolean} canRedo
 * @property {string | null} group the group that was chosen; the engine's own choice if none was
 * @property {import("../pure/types.js").Story | null} story of the run, in words
 * @property {Selection} selection
 * @property {import("./tools.js").Tool | null} tool the armed fault tool
 * @property {number | null} lit an op pointed at: its cells, packets and events are lit
 * @property {(import("../pure/table/choice.js").TableChoice & { tick: number }) | null} table what the visitor chose for the log table, and at which tick
 * @property {string | null} follow the op (`9`) or violated invariant (`I4`) whose history is open
 * @property {number} followedAt the tick at which `follow` was set
 * @property {import("../pure/types.js").History | null} history of `follow`; null while it is being built
 * @property {Scene} scene what is shown of the run
 * @property {import("./analysis/fuzzer.js").Hunt | null} hunt
 * @property {import("./analysis/fuzzer.js").Small | null} small a run that broke something, while it is made small
 * @property {import("./analysis/planter.js").Planted | null} planted the bug that `hunt` is about
 * @property {import("./analysis/failure-estimator.js").Odds | null} odds
 * @property {import("./analysis/search.js").SearchState | null} search the latest "Search from here"
 * @property {import("../pure/analysis/experiment.js").ExperimentRequest | null} experiment what the Compare view is asked to run
 * @property {import("./analysis/experimenter.js").ExperimentState | null} experimentState
 * @property {boolean} isExploring whether the page shows its other views and its secondary controls
 * @property {boolean} areEventsOpen whether the side column lists the events
 * @property {(import("../pure/strip/spans.js").Inspected & { branch: number }) | null} inspected the run strip's card, which belongs to one branch
 * @property {Tab} tab
 * @property {boolean} isDrawerOpen
 * @property {"share" | "keys" | "shelf" | "challenges" | "members" | null} dialog
 * @property {import("../pure/types.js").StoryEntry[]} stories the built-in ones, in the order of the shelf
 * @property {"link" | "clip" | "post"} shareTab the tab that the Share dialog opens with
 * @property {import("./editor/session.js").EditorRequest | null} editor what the story editor was asked to open; null while it is closed
 * @property {import("../pure/share/figure.js").Figure | null} figure set in an embed in figure mode. Playback stops at its `to`
 * @property {boolean} isPresenting
 * @property {Theme} theme
 * @property {boolean} hasKeys
 * @property {boolean} isCalm nothing moves until asked: a person wants little motion
 * @property {Notice[]} notices
 * @property {{ is: "verified" | "differs", at: string } | null} proof
 * @property {{ link: string, text: string, isRunKept?: boolean, retry?: (() => unknown) | null } | null} broken
 * @property {{ link: string, tick: number, text: string } | null} trap
 * @property {{ theirs: number, ours: number, text: string } | null} epoch of a run that is played here though another
 *   build made it; text: what the site says of that build
 * @property {Earlier | null} earlier a run that is shown by the build of its own epoch
 * @property {{ link: string } | null} given the run that was last opened by hand; the address takes it
 * @property {import("../pure/types.js").StoryProblem[]} problems lines of the story that was opened which could not be read
 * @property {string | null} runError
 * @property {Caption | null} caption
 * @property {import("../pure/story/challenge.js").Ruling | null} ruling on the shown branch of a challenge
 * @property {boolean} isJudging the ruling is out of date
 * @property {{ app: { store: Store, now: import("./now.js").Now }, names: [string, string], parting: import("./beside.js").Divergence | null } | null} beside
 *   a run that is shown beside this one, in step with it, with a name for each; parting: where they go different ways first, as far as both are known
 * @property {string} said
 */

/**
 * @param {Scene} scene
 * @returns {boolean} whether it is about many runs, and so hides the shown one
 */
export function hidesRun(scene) {
  return VIEWS[viewOf(scene)].hidesRun === true;
}

/** @returns {State} */
export function initialState() {
  return {
    phase: "loading",
    failure: "",
    frame: null,
    forecast: {},
    packets: [],
    rows: [],
    rowsVersion: 0,
    shown: { tick: 0, step: 0 },
    poll: null,
    hasActed: false,
    isPlaying: false,
    isTickOpen: false,
    ...AUTO,
    speed: AUTO.pace,
    milestone: null,
    isSkipping: false,
    seeking: null,
    branches: [],
    branch: 0,
    canUndo: false,
    canRedo: false,
    group: null,
    story: null,
    selection: { kind: "none" },
    tool: null,
    lit: null,
    table: null,
    follow: null,
    followedAt: 0,
    history: null,
    scene: "stage",
    hunt: null,
    small: null,
    planted: null,
    odds: null,
    search: null,
    experiment: null,
    experimentState: null,
    isExploring: false,
    areEventsOpen: false,
    inspected: null,
    tab: "inspector",
    isDrawerOpen: false,
    dialog: null,
    stories: [],
    shareTab: "link",
    editor: null,
    figure: null,
    isPresenting: false,
    theme: "system",
    hasKeys: true,
    isCalm: false,
    notices: [],
    proof: null,
    broken: null,
    trap: null,
    epoch: null,
    earlier: null,
    given: null,
    problems: [],
    runError: null,
    caption: null,
    ruling: null,
    isJudging: false,
    beside: null,
    said: "",
  };
}

/** At most one message in this time reaches the live region. */
const SAY_MS = 2000;
const NOTICE_MS = 7000;

/** Holds the state and tells who listens. */
export class Store {
  #state = initialState();
  /** @type {Set<(state: State) => void>} */
  #listeners = new Set();
  #notices = 0;
  #branches = 0;
  #saidAt = Number.NEGATIVE_INFINITY;
  /** @type {string | null} */
  #waiting = null;

  /** @returns {Readonly<State>} */
  get state() {
    return this.#state;
  }

  /**
   * @param {(state: State) => void} listener
   * @returns {() => void} ends it
   */
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * For actions only; panels call those.
   * @param {Partial<State>} change
   */
  change(change) {
    this.#state = { ...this.#state, ...change };
    for (const listener of this.#listeners) listener(this.#state);
  }

  /** Changes a worker job's state, unless it was discarded. @template {"hunt" | "planted" | "small" | "odds"} K @param {K} key @param {Partial<NonNullable<State[K]>>} change */
  update(key, change) {
    if (this.#state[key]) this.change({ [key]: { ...this.#state[key], ...change } });
  }

  /** Runs on, from wherever it stands. */
  play() {
    if (!this.#state.trap) this.change({ isPlaying: true });
  }

  /** A person does something in this run, which stands still for it. */
  takeOver() {
    this.change({ hasActed: true, isPlaying: false, isSkipping: false });
  }

  /** @returns {number} the id of a new branch; what is kept of one that is gone must never be taken for another's */
  nextBranch() {
    this.#branches += 1;
    return this.#branches;
  }

  /**
   * @param {number} id
   * @param {boolean} isAdded keep what was selected
   */
  selectReplica(id, isAdded) {
    this.#select(toggleReplica(this.#state.selection, id, isAdded));
  }

  /** @param {number[]} ids */
  selectReplicas(ids) {
    this.#select(ids.length === 0 ? { kind: "none" } : { kind: "replicas", ids });
  }

  /** @param {number} id @param {number} op an entry in that replica's log */
  selectEntry(id, op) {
    this.#select({ kind: "replicas", ids: [id], op });
  }

  /** @param {number} id */
  selectClient(id) {
    this.#select({ kind: "client", id });
  }

  /**
   * @param {string} from
   * @param {string} to whichever end comes first
   */
  selectWire(from, to) {
    const [a, b] = wireEnds(from, to);
    this.#select({ kind: "wire", a, b });
  }

  /** @param {string} key */
  selectPacket(key) {
    this.#select({ kind: "packet", key });
  }

  /** Nothing is selected; a drawer closes with it. */
  clearSelection() {
    this.change({ selection: { kind: "none" }, isDrawerOpen: false });
  }

  /** @param {number | null} lit an op */
  light(lit) {
    if (lit !== this.#state.lit) this.change({ lit });
  }

  /** @param {State["follow"]} follow */
  showHistory(follow) {
    if (follow !== this.#state.follow) this.change({ follow, followedAt: this.#state.shown.tick, history: null });
  }

  /** The visitor chose an op. An open panel would hide its history. @param {number} op */
  followOp(op) {
    this.showHistory(String(op));
    this.closeDrawer();
    this.say(`Following op ${op}.`);
  }

  /** What Escape does: closes the selection and the panel, or else the run strip's card, or else the history. */
  closeTopmost() {
    const { selection, isDrawerOpen } = this.#state;
    if (selection.kind !== "none" || isDrawerOpen) this.clearSelection();
    else if (inspectedOf(this.#state)) this.inspect(null);
    else this.showHistory(null);
  }

  /** Opens or closes the run strip's card. An open panel would hide it. @param {import("../pure/strip/spans.js").Inspected | null} inspected */
  inspect(inspected) {
    this.change(inspected ? { inspected: { ...inspected, branch: this.#state.branch }, isDrawerOpen: false } : { inspected });
  }

  /** @param {Selection} selection */
  #select(selection) {
    this.change({ selection });
  }

  /** @param {Scene} scene */
  showScene(scene) {
    if (VIEWS[viewOf(scene)].isScreen) this.change({ scene, isPlaying: false, isDrawerOpen: false });
    else this.change({ scene, isExploring: this.#state.isExploring || scene !== "stage" });
  }

  /** Closing Explore removes the tabs of the other views, so it returns to the cluster. @param {boolean} isExploring */
  setExploring(isExploring) {
    this.change({ isExploring, scene: isExploring ? this.#state.scene : "stage" });
  }

  /** @param {boolean} areEventsOpen */
  setEventsOpen(areEventsOpen) {
    this.change({ areEventsOpen });
  }

  /** @param {import("../pure/table/choice.js").TableChoice | null} choice null leaves it to the story card, or to the run */
  showTable(choice) {
    this.change({ table: choice && { ...choice, tick: this.#state.shown.tick } });
    this.#state.beside?.app.store.showTable(choice);
  }

  /** @param {Tab} tab */
  showTab(tab) {
    this.change({ tab, isDrawerOpen: true });
  }

  /** The panels, on a narrow page. */
  closeDrawer() {
    this.change({ isDrawerOpen: false });
  }

  /** @param {State["dialog"]} dialog */
  showDialog(dialog) {
    // Every way to share must show the same moment.
    this.change(dialog === "share" ? { dialog, shareTab: "link", isPlaying: false, isSkipping: false } : { dialog });
  }

  /** @param {State["shareTab"]} shareTab */
  share(shareTab) {
    this.showDialog("share");
    this.change({ shareTab });
  }

  /** @param {import("./editor/session.js").EditorRequest} editor */
  openEditor(editor) {
    const { scene } = this.#state;
    this.change({ editor, dialog: null, isDrawerOpen: false, isPlaying: false, isSkipping: false, scene: hidesRun(scene) ? "stage" : scene });
  }

  closeEditor() {
    this.change({ editor: null });
  }

  /** @param {import("../pure/speed.js").Speed} speed */
  setSpeed(speed) {
    this.change({ ...speed, speed: speed.pace, isSkipping: false });
  }

  /** @param {boolean} isPresenting */
  setPresenting(isPresenting) {
    this.change({ isPresenting });
  }

  /** @param {Theme} theme */
  setTheme(theme) {
    this.change({ theme });
  }

  /** @param {boolean} isCalm */
  setCalm(isCalm) {
    this.change({ isCalm });
  }

  /** @param {boolean} hasKeys */
  setKeys(hasKeys) {
    this.change({ hasKeys });
  }

  /**
   * @param {string} text
   * @param {Notice["tone"]} tone
   * @param {Notice["action"]} [action] a button beside the text
   * @returns {number} its id
   */
  notify(text, tone = "plain", action) {
    this.#notices += 1;
    const notice = { id: this.#notices, tone, text, ...(action && { action }) };
    // The same message again is one message.
    const others = this.#state.notices.filter((other) => other.text !== text);
    this.change({ notices: [...others.slice(-2), notice] });
    setTimeout(() => this.dismiss(notice.id), NOTICE_MS);
    return notice.id;
  }

  /** @param {number} id */
  dismiss(id) {
    const notices = this.#state.notices.filter((notice) => notice.id !== id);
    if (notices.length !== this.#state.notices.length) this.change({ notices });
  }

  /** Something succeeded, so earlier warnings are out of date. */
  dismissWarnings() {
    for (const { id, tone } of this.#state.notices) if (tone === "warn") this.dismiss(id);
  }

  /** The message about a broken link was read. */
  dismissBroken() {
    this.change({ broken: null });
  }

  /** What is wrong with the lines of a story was read. */
  dismissProblems() {
    this.change({ problems: [] });
  }

  /** What was wrong with a run that was to start is no longer wanted. */
  dismissRunError() {
    this.change({ runError: null });
  }

  /** Shows why a run did not start, for a control that has no room for an error. */
  notifyRunError() {
    if (this.#state.runError !== null) this.notify(this.#state.runError, "warn");
    this.dismissRunError();
  }

  /** The message about another epoch was read. */
  dismissEpoch() {
    this.change({ epoch: null });
  }

  /**
   * Tells people who do not see the stage; the last of several that come at once is said.
   * @param {string} text
   */
  say(text) {
    const wait = this.#saidAt + SAY_MS - performance.now();
    const isWaiting = this.#waiting !== null;
    this.#waiting = text;
    if (isWaiting) return;
    setTimeout(() => this.#sayNow(), Math.max(0, wait));
  }

  #sayNow() {
    const said = this.#waiting ?? "";
    this.#waiting = null;
    this.#saidAt = performance.now();
    this.change({ said });
  }
}

/**
 * @param {Selection} selection
 * @param {number} id
 * @param {boolean} isAdded
 * @returns {Selection}
 */
export function toggleReplica(selection, id, isAdded) {
  const before = selection.kind === "replicas" && !selection.op ? selection.ids : [];
  if (!isAdded) return before.length === 1 && before[0] === id ? { kind: "none" } : { kind: "replicas", ids: [id] };
  const ids = before.includes(id) ? before.filter((other) => other !== id) : [...before, id].sort((a, b) => a - b);
  return ids.length === 0 ? { kind: "none" } : { kind: "replicas", ids };
}

/**
 * @param {State} state
 * @returns {Branch | null} the branch that is shown
 */
export function branchOf(state) {
  return state.branches.find((branch) => branch.id === state.branch) ?? null;
}

/** @param {State} state @returns {State["inspected"]} the run strip's card, if it is about the shown branch. The list is about any */
export function inspectedOf({ inspected, branch }) {
  return inspected && (inspected.kind === "list" || inspected.branch === branch) ? inspected : null;
}

/**
 * @param {State} state
 * @returns {import("../pure/story/challenge.js").Challenge | null} the challenge being played, unless its card was closed
 */
export function challengeOf(state) {
  return state.caption?.step === "challenge" ? (branchOf(state)?.telling?.challenge ?? null) : null;
}

/**
 * @param {State} state
 * @returns {boolean} whether a story has the page to itself, without the controls and hints that would compete with its card
 */
export function isStoryOnly({ caption, isExploring, editor, beside }) {
  return caption !== null && caption.step !== "challenge" && !isExploring && editor === null && beside === null;
}

/**
 * @param {State} state
 * @returns {import("../pure/table/choice.js").TableChoice} the visitor's choice for the log table, else the story card's
 */
export function tableChoice(state) {
  return state.table ?? cuedTable(branchOf(state)?.telling?.cues, state.caption) ?? AUTOMATIC;
}

/**
 * The drawing has the logs, so the table is shown only on request.
 * @param {State} state
 * @param {boolean} isSteady keep the table for the whole of a story that asks for it, so that no card moves the layout
 * @returns {boolean} whether Explore, the URL or a story's `Show:` line asks for the log table
 */
export function showsTable(state, isSteady) {
  const { caption } = state;
  const cues = caption ? tableCues(branchOf(state)?.telling?.cues) : [];
  const isCued = cues.some(({ card }) => isSteady || (caption && isNarrating(caption) && card <= caption.told.number));
  return state.isExploring || state.table !== null || isCued;
}

/** @param {State} state @returns {boolean} whether to offer a choice of replication groups */
export function showsGroups(state) {
  const { frame, caption, isExploring, group } = state;
  if (!frame || frame.groups.length < 2) return false;
  if (caption) return branchOf(state)?.telling?.playback.some(({ setting }) => setting.kind === "group") ?? false;
  return isExploring || frame.groups.length > 2 || group !== null || frame.group !== "g0";
}

/**
 * @param {State} state
 * @returns {Position} the farthest place of the shown branch
 */
export function liveOf(state) {
  return branchOf(state)?.live ?? state.shown;
}

/**
 * @param {State} state
 * @returns {string} the link of the shown place, as far as the page itself knows it
 */
export function linkShown(state) {
  const branch = branchOf(state);
  return branch ? linkOf(branch, state.shown) : "";
}
