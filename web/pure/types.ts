// The types of what the page gets from the engine: the generated ones, the page's names for them, and what the page adds.

import type * as Engine from "./engine-types.js";
import type { Challenge } from "./story/challenge.js";

export type * from "./engine-types.js";

export type Acted = Engine.AppliedAction;
export type Client = Engine.ClientFrame;
export type Frame = Omit<Engine.Frame, "replicas"> & { replicas: Replica[] } & Pick<Engine.FrameTables, "tools" | "aliases">;
export type FoundLink = Engine.PastedLink;
export type GroupSummary = Engine.GroupFrame;
export type LogEntry = Engine.OpFrame;
export type Mutation = Engine.MutationState;
export type RawRow = Engine.Row;
export type Replica = Engine.ReplicaFrame & { disk: Engine.CacheFaults };
export type Second = Engine.SecondStats;
export type Shrunk = Omit<Extract<Engine.Report, { kind: "shrunk" }>, "kind">;
export type Story = Engine.StorySteps;
export type StoryAnswer = Engine.Answer;
export type StoryCard = Engine.Card;
export type StoryProblem = Engine.Problem;
export type Violation = Engine.ViolationFrame;
export type Wire = Engine.LinkFrame;

/** An event with its group's name in place of the id. */
export type EventRow = Omit<Engine.LogRow, "group" | "routine"> & { group: string | null; routine?: boolean };

/** A parsed story and where it came from. */
export type Telling = Engine.StoryDocument & {
  /** The id of a built-in story. */
  name: string | null;
  /** The Markdown source. */
  words: string;
  /** The source, compressed for a URL. */
  packed?: string;
  /** The cards are those of `broken`, since the run has the story's rules disabled. */
  isBrokenRun?: boolean;
  /** Its run without the script, if it shows other seeds and `link` has only its id. */
  settings?: string;
  /** The run has the actions of this answer, whose cards replace those of `story` after the decision. */
  answered?: { story: Telling; alternative: Engine.StoryAlternative };
  /** Those actions, with their ticks. They do not count as leaving the story. */
  given?: string[];
  /** The judge's reading of `challenge_fields`. */
  challenge?: Challenge;
};

/** A story whose cards may not be loaded yet. */
export type StoryEntry = Pick<Telling, "name" | "title" | "shelf" | "level" | "rules" | "link" | "tags"> & Partial<Telling>;

/** A packet in flight, which `sim/packets.js` decodes from an array of numbers. */
export type Packet = {
  /** The message's name, if it shares its kind with another. */
  message?: string | undefined;
  /** Such as `0to1.57`. */
  key: string;
  from: string;
  to: string;
  number: number;
  kind: number;
  view: number;
  /** -1 for none. */
  op: number;
  sent: number;
  due: number;
  /** Clogged or held. */
  isHeld: boolean;
  /** The group's name. */
  group: string;
};

/** Versions of one run to replay. Each has all its actions, and they differ only after tick `shared`. */
export type VariantsOrder = {
  kind: "variants";
  shared: number;
  horizon: number;
  group: string;
  /** `cluster` is the run's link without its actions. */
  variants: { value: number; cluster: string; acts: string }[];
  /** Replaces the engine's memory limit. */
  mebibytes: number | null;
  /** Asks for Overview's summary too, and for the service during the fault that these actions begin. */
  lanes?: { columns: number; acts: string[] };
};
export type VariantReport =
  | { kind: "replayed"; value: number; outcome: Engine.RunOutcome; strip: Engine.Strip | undefined; service: string | undefined }
  | Extract<Engine.Report, { kind: "over" | "refused" }>;
/** A value of a slider. It has no outcome if the run does not allow it. */
export type CurvePoint = { value: number; outcome: Engine.RunOutcome | null };

/** The request that starts a worker job. The engine validates it. */
export type Order =
  | { kind: "sweep"; run: string; first: number; last: number; step: number; ticks: number; isAll?: boolean; isSingle: boolean; reportsSurvival?: boolean }
  | { kind: "shrink"; run: string; invariant?: string; isFaultsOnly?: boolean; seconds: number }
  | { kind: "search"; run: string; goal: string; tools: string; budget?: string; worker: number; workers: number; seconds: number; script?: string }
  | { kind: "compare"; run: string; vary: string; seeds: string; ticks: string; threshold?: string; first: number; step: number }
  | { kind: "crash-points"; run: string; from: number; to: number; together: boolean; first: number; step: number }
  | { kind: "check-rule"; rules: string; attack?: string; seeds?: number }
  | { kind: "odds"; run: string; of: string; end: number; futures: number };

/** The methods of `ExperimentResults` in `sim-wasm`. */
export type ExperimentResults = {
  add(run: string): void;
  csv(): string;
  link(variant: number, seedOffset: number): string | undefined;
  link_before_fault(variant: number, seedOffset: number): string | undefined;
  plan(): Engine.ExperimentPlan;
  points(metric: Engine.Metric): Engine.RunPoint[][];
  set_threshold(text: string): void;
  summaries(): Engine.VariantSummary[];
  table(): Engine.ExperimentTable;
};

/** The methods of `RunEditor` in `sim-wasm`. */
export type RunEditor = {
  add(action: string, anchor: number, to: number): Engine.Edited;
  adjusted(adjust: string, value: number): Engine.Adjusted;
  end_at(name: string, end: number | null | undefined): Engine.Edited;
  fault(name: string): Engine.FaultHandle | null;
  fault_choices(): Engine.FaultChoice[];
  free(): void;
  move_to(name: string, start: number): Engine.Edited;
  remove(name: string): Engine.Edited;
  repeat(name: string, times: number, every: number, in_turn: boolean): Engine.Edited;
  slider(adjust: string, to: number): Engine.FigureSlider;
  slider_offers(played: number, edited: string): Engine.SliderOffer[];
  start_at(name: string, start: number): Engine.Edited;
  suggested_values(key: string): string;
};

/** The methods of `Playground` in `sim-wasm`. */
export type Playground = {
  act(act: string): Engine.AppliedAction;
  act_now(acts: string): Engine.AppliedAction[];
  action_facts(action: string): Engine.ActionFacts;
  advance_event(): boolean;
  advance_lookahead(events: number): Engine.Prediction | null;
  advance_ticks(ticks: number): void;
  advance_to(tick: number, step: number): void;
  advance_towards(max: number): Engine.Reached | null;
  begin_lookahead(question: Engine.Question, acts: string): void;
  catalog(): Engine.Catalog;
  set_memory_limit(mebibytes: number): void;
  setting_refusal(key: string, value: string): Engine.SettingRefusal | null;
  compact_frame(): Engine.CompactFrame;
  copy_refusal(): string | undefined;
  describe_action(action: string): string;
  disks(): Engine.DiskTable[];
  events(from: number, max: number): Engine.LogRow[];
  frame_tables(): Engine.FrameTables;
  fault_history(since: number): Engine.FaultSpan[];
  fault_named(name: string): Engine.FaultHandle | null;
  frame(): Engine.Frame;
  free(): void;
  hash(): string;
  is_tick_open(): boolean;
  account(): Engine.AccountLine[];
  copies(op: number): Engine.OpCopies[];
  client_totals(): Engine.ClientTotals;
  strip(from: number, until: number, columns: number): Engine.Strip;
  outage_card(from: number, results: Uint32Array): Engine.OutageCard | null;
  what_happened_refusal(): string | undefined;
  without_fault(id: number): Engine.Removal | null;
  service_during(id: number): string | undefined;
  begin_trial(from: number, until: number, ticks: number, clients: Uint8Array): void;
  configure_trial(group: number | null | undefined, start: number, salt: number): void;
  advance_trial(): number | undefined;
  latency_breakdown(number: number): Engine.Breakdown | null;
  link(): string;
  log_entries(replica: number, ops: Uint32Array): Engine.OpFrame[] | null;
  marks(from: number, max: number): Engine.LogRow[];
  memory_stop(): string | undefined;
  moments(from: number, max: number, kinds: string, all_groups: boolean): Engine.Moment[];
  event_count(): number;
  event_detail(number: number): Engine.EventDetail | null;
  details(kind: string, name: string): Engine.Details | null;
  arrival(packet: string): Engine.Details | null;
  sequence(from: number, until: number, heartbeats: boolean): Engine.Sequence;
  main_decision(first: number, end: number): Engine.LaneDecision | null;
  op_history(op: number): Engine.History | null;
  milestones(from: number): Engine.Milestone[];
  packets(): Float64Array;
  plan(acts: string): void;
  recent_changes(): Engine.RecentChanges;
  run_outcome(group: string): Engine.RunOutcome;
  select_group(name: string): void;
  series(): Engine.Series;
  set_card_stops(stops: string): void;
  set_until(goal: string): void;
  step(): number;
  story(): Engine.StorySteps;
  story_done(): number;
  cards_reached(): number;
  outcome(conditions: string, asked_at: number): Engine.ChosenOutcome | null;
  story_failed_action(): number | undefined;
  tick(): number;
  trace_tick(): Engine.TickSchedule | null;
  verdict(): Engine.Verdict;
  view_change(view: number): Engine.ViewChangeTable | null;
};
