// Generated from the engine's Rust types. Do not edit. To update:
// UPDATE_EXPECT=1 cargo test -p engine --lib typescript

/** One statement in the account of a run. */
export type AccountLine = {
  /** `lost`, `outages`, `reason`, `slowdown`, `stall`, `refused`, `members`, `fault`, `lagging` or `unsafe`, in this order. */
  topic: string,
  text: string,
  /** Whether it reports faults outside the fault model. */
  is_outside_model?: boolean,
};

/** The replicas that have acked an op that is still waiting for a quorum. */
export type AckFrame = {
  op: Op,
  from: Array<ReplicaId>,
};

/** A button on a story card that performs a script action. */
export type ActionButton = {
  text: string,
  /** The script actions, without triggers and joined by `_`. */
  act: string,
};

/** What the page needs to know about an action, so that it need not parse one. */
export type ActionFacts = {
  /** Such as `g0` or `meta`. */
  group: string,
  /** The client that sends a request to that group. */
  client: ClientId | null,
  /** False for an action that only checks or ends the script. */
  has_effect: boolean,
};

export type Actor = "person"
  | "story"
  | "nemesis"
  | "settle";

/** The run at one position of a slider. */
export type Adjusted = {
  /** Its URL, without the actions. */
  cluster: string,
  acts: string,
  /** The last tick that it has in common with the author's run. Null if it is that run. */
  shared: number | null,
  /** Null for a setting. */
  fault: FaultHandle | null,
};

/** One choice of a quiz. */
export type Answer = {
  text: string,
  is_right: boolean,
};

/** An action in URL syntax with its tick, such as `731.crash.2`, and a short description. */
export type AppliedAction = {
  act: string,
  words: string,
};

/** One packet. */
export type Arrow = {
  /** Such as `0to1.57`. */
  key: string,
  /** The number of its send. */
  event: number,
  /** Such as `0` or `c1`. */
  from: string,
  to: string,
  kind: string,
  topic: LaneTopic,
  /** Null if a client sent it. */
  view: View | null,
  /** The primary of its view. For a vote, that of the next view. */
  primary: ReplicaId | null,
  /** For a log its head, and for a Request the op that it became on arrival. */
  op: Op | null,
  /** The user's text in a Request or a Prepare. */
  word: string | null,
  sent: Tick,
  /** Null while it is in flight, like `fate`. */
  ended: Tick | null,
  fate: PacketOutcome | null,
  /** A clog or a hold kept it on its link for longer than its latency. */
  is_held: boolean,
  /** The first event that the receiver emitted in response, if any. */
  response: number | null,
  /** Null unless the receiver has handled it. */
  effect: ArrowEffect | null,
  /** Why it had no effect. */
  note: string | null,
};

export type ArrowEffect = "counted"
  | "surplus"
  | "refused";

export type BlockState = "empty"
  | "whole"
  | "damaged"
  | "astray";

/** One disk block. A damaged block shows its original op, which only the simulator knows. */
export type BlockView = {
  state: BlockState,
  op: Op | null,
  view: View | null,
};

/** Where the time between a request and its reply went. */
export type Breakdown = {
  client: ClientId,
  op: Op,
  sent: Tick,
  /** The phases that took any time. They add up to the latency. */
  phases: Array<LatencyPhase>,
  /** The packets that carried the request, such as `c0to1.57`. */
  requests: Array<string>,
};

/** The narration of a story's run with its rules disabled. */
export type BrokenRun = {
  /** The text below the "Break it" heading, which is shown on the cover. */
  hook: string,
  cards: Array<Card>,
  formatted: Array<Formatted>,
  staging: Staging,
};

/** The limit on the actions in one attempt at a challenge. */
export type Budget = {
  /** `None` is unlimited. */
  max: number | null,
  unit: BudgetUnit,
};

/** The unit that a challenge's budget is counted in. */
export type BudgetUnit = "action"
  | "link";

/** The engine's lists that the site build and its tests need. */
export type BuildTables = {
  /** The ids of the built-in challenges, easiest first. */
  challenges: Array<string>,
  /** The ids of the challenges that are lessons of the course. */
  lessons: Array<string>,
  url_keys: Array<string>,
  /** Each kind with the number that packets carry. */
  message_kinds: Array<[MessageKind, number]>,
  /** The same names, and then those of the messages that share a kind. */
  message_names: Array<string>,
};

/** The faults of a replica's page cache and writeback. */
export type CacheFaults = {
  /** No fsync or read completes until the disk is released. */
  hangs: boolean,
  /** The next crash will keep a random subset of the unsynced writes. */
  partial_writeback: boolean,
  /** The process is down after a kill, so the page cache survives. False after a power cut. */
  killed: boolean,
  /** Every fault of the replica's process, disk and clock. */
  faults: Array<ReplicaFault>,
  /** The ops of the selected group that are in the page cache only, whatever the replica believes. */
  cached_ops: Array<Op>,
};

/** One step of a story. Its strings are plain text; see [`Formatted`] for emphasis and links. */
export type Card = {
  /** The 1-based line number of the card's heading. */
  line: number,
  title: string,
  /** The narration, one paragraph per line. */
  text: string,
  /** The choices of the card's quiz, if it has one. */
  answers: Array<Answer>,
  /** The card's action buttons. */
  invites: Array<ActionButton>,
  /** The number of script actions that have run when the card appears. */
  after_actions: number,
};

/** The search that a card runs in the cluster's place. */
export type CardFuzz = {
  /** The rule to disable. */
  rule: string,
  stage: CardFuzzStage,
};

export type CardFuzzStage = "search"
  | "shrink"
  | "steps"
  | "fixed";

/** A value of the run that the reader can change. */
export type CardInput = {
  label: string,
  /** The URL keys that take the value. */
  keys: Array<string>,
  /** The story's own value. */
  start: string,
  /** Absent for the seed, which is typed. */
  slider: CardSlider | null,
};

/** Something that a picture shows only if its card asks for it. */
export type CardMark = "quorum"
  | "acks"
  | "votes"
  | "reports"
  | "replies"
  | "heartbeats"
  | "timer"
  | "refusal"
  | "truncation"
  | "disk"
  | "request numbers"
  | "commit numbers"
  | "saved replies"
  | "log.view"
  | "log.last_op_view"
  | "writers"
  | "question"
  | "heal"
  | "memory"
  | "page cache"
  | "repair";

export type CardSlider = {
  min: number,
  max: number,
  /** What the story's URL means without the key. */
  default: number,
  /** Whether the values are ticks. */
  is_duration: boolean,
};

/** One crash, and the verdict on the recovery from it. */
export type CaseResult = {
  /** The case's number. Case 0 is the run without a crash. */
  case: number,
  /** The tick of the crash, or in case 0 of the quiesce phase. */
  tick: number,
  /** The replicas that crash. */
  replicas: Array<ReplicaId>,
  crash: CrashKind,
  /** The writes and discards that were not durable on those replicas. */
  unsynced: number,
  /** How many of them reached the disk before the power cut. */
  written_back: number,
  /** The crash and its place, in words. */
  description: string,
  verdict: VerdictKind,
  /** The id of the invariant, if the verdict is a violation. */
  property: string | null,
  explanation: string,
  /** Whether an acknowledged op is gone, although no invariant forbids that, as with `replicated` durability. */
  lost_acknowledged: boolean,
  /** Replays the case to its end. */
  link: string,
};

/** All rules, settings and invariants. Rules and settings are ordered by topic. */
export type Catalog = {
  rules: Array<RuleEntry>,
  settings: Array<SettingEntry>,
  invariants: Array<InvariantEntry>,
};

/** A log entry in a cell. */
export type CellEntry = {
  holding: Holding,
  /** Whether it is another entry at the subject's op. */
  is_rival: boolean,
  /** Whether its label is the text of a typed write. */
  is_typed: boolean,
  op: Op,
  /** The view in which it was prepared. */
  view: View,
  /** The text of a typed write. Otherwise `op 13`, or if there are rivals, the client and request, such as `C0 #2`. */
  label: string,
};

/** What a challenge asks for and allows. */
export type ChallengeRules = {
  goal: string,
  /** The goal, with the name of each invariant beside its code. */
  named_goal: string,
  hold_ticks: number,
  tools: Array<string>,
  budget: Budget,
};

/** The status of one invariant, as shown in the page's list of invariants. */
export type Check = {
  /** The invariant's code, such as `I4`. */
  id: string,
  name: string,
  state: CheckState,
  /** How many times the invariant was checked. */
  compared: number,
  found: number,
  /** The invariant's definition or, once violated, the description of the first violation. */
  text: string,
};

export type CheckCounts = {
  state: CheckState,
  compared: number,
  found: number,
  /** The first violation. */
  text?: string,
};

export type CheckState = "holds"
  | "violated";

export type CheckText = {
  id: Invariant,
  name: string,
  /** The invariant's definition. */
  text: string,
};

/** A 64-bit checksum. Serialised as 16 hex digits, since JavaScript numbers hold only 53 bits. */
export type Checksum = string;

/** The outcome that holds now. */
export type ChosenOutcome = {
  /** Its index among the question's outcomes. */
  index: number,
  /** The name and value of each placeholder that has a value. */
  values: Array<[string, string]>,
  /** The replicas, op or write that each of those values names. */
  marks: Array<[string, NamedMarks]>,
};

/** A client's state in the selected consensus group. */
export type ClientFrame = {
  id: number,
  state: ConnectionState,
  session: Op,
  request: RequestNumber,
  target: ReplicaId,
  since_tick: Tick | null,
  attempts: number,
  replies: number,
  /** A description of the request in flight. */
  asks: string | null,
  /** Whether a new request would be sent immediately. */
  free: boolean,
  /** The number of requests waiting to be sent. */
  queued: number,
};

/** A client's index, from 0. */
export type ClientId = number;

/** What an embed's `status` message reports of the clients. */
export type ClientTotals = {
  writes: number,
  /** Null after a violation, which reports its own loss. */
  lost_ops: number | null,
  /** The ticks that the latest reply took. */
  latency: number | null,
};

/** The time that a client spent waiting for a reply. */
export type ClientWait = {
  client: ClientId,
  group: GroupId,
  /** When the client first sent the request. */
  from: Tick,
  /** The time until the reply, or so far. */
  ticks: number,
  is_answered: boolean,
};

export type ClockFrame = {
  offset_micros: number,
  drift_ppm: number,
};

/** A frame without the contents of `FrameTables`. */
export type CompactFrame = {
  /** Its `checks` are empty, and its `mutations` are only those that are on or have been hit. */
  frame: Frame,
  checks: Array<CheckCounts>,
};

export type Compared = {
  "is": "tally",
  of: Counted,
  have: number,
  need: number,
}
  | {
  "is": "values",
  of: string,
  theirs: string,
  ours: string,
};

export type ConnectionState = "idle"
  | "registering"
  | "registered"
  | "waiting";

/** The actions that take a run from the start of a search to its goal. */
export type Continuation = {
  /** The whole run, with the position and hash at which it reaches the goal. */
  link: string,
  /** The new actions, in script syntax. */
  acts: Array<string>,
  /** The same in words. */
  steps: Array<string>,
  /** The cost of the actions, in the unit of the budget. */
  used: number,
  /** The tick at which the goal is reached. It is the start if the goal already holds there. */
  tick: Tick,
  /** The violation that the goal names, or else the first one that the new actions lead to. */
  failure: ViolationFrame | null,
  /** Whether shrinking ran to completion. */
  minimal: boolean,
};

/** A timer, with `left` of `of` ticks remaining. */
export type Countdown = {
  /** Such as `gives up in 4.9 s`. */
  label: string,
  left: number,
  of: number,
};

export type Counted = "votes"
  | "logs"
  | "acks"
  | "nacks"
  | "intact-logs";

/** The first commit of an op. A later primary may commit it again, with other acks. */
export type CountedAcks = {
  op: Op,
  tick: Tick,
  /** Includes the primary, if its own write had completed. */
  from: ReplicaSet,
};

export type CountedLogs = {
  primary: ReplicaId,
  /** When the primary last counted them. */
  tick: Tick,
  from: ReplicaSet,
  is_started: boolean,
};

export type CountedQuorums = {
  /** Newest first. */
  commits: Array<CountedAcks>,
  /** The latest view change, unless it was abandoned. */
  view_change: CountedLogs | null,
};

/** How replicas crash. */
export type CrashKind = "none"
  | "kill"
  | "power-cut"
  | "torn-power-cut";

/** A `Show:` or `Follow:` line. */
export type Cue = {
  /** The 1-based card number, or 0 for a line above the first card. */
  card: number,
  /** The share URL's `table` and `ops`, or its `follow`, or else a `picture`. Empty for `Show: auto`. */
  query: string,
};

/** The scripted requests of the selected consensus group. */
export type DataFrame = {
  /** The latest writes, oldest first. */
  writes: Array<WriteFrame>,
  /** The result of the latest `read-back` or `read-local` action. */
  read: ReadFrame | null,
  /** The ops of the latest user-written messages, newest first. The UI keeps them on screen. */
  pinned_ops: Array<Op>,
  message_bytes_max: number,
};

/** A tally, a refusal or a truncation at one replica. */
export type Decision = {
  replica: ReplicaId,
  kind: DecisionKind,
  /** Such as `1 of 2 logs`, or `view 0 is older than mine, 1`. */
  label: string,
  compared: Compared | null,
  op: Op | null,
  /** The sender and kind of the message that the replica refused. */
  refused: [ReplicaId, string] | null,
  /** When it last changed. */
  tick: Tick,
  /** The number of the event in which it did, if that is retained. */
  event: number | null,
  /** Whether the replica is still counting. */
  is_open: boolean,
  /** Whether it is part of serving generated load, or of any view change. */
  is_routine: boolean,
  /** The expression, if a written rule decides. */
  rule?: string,
};

/** In order of importance. */
export type DecisionKind = "truncation"
  | "logs"
  | "votes"
  | "refusal"
  | "acks";

/** How a step departs from the protocol or its fault model. */
export type Departure = {
  /** The disabled rule, or none for a fault outside the fault model. */
  rule: MutationId | null,
  /** What the rule demands, or what the fault was. */
  text: string,
  /** For a disabled rule, what replays showed of this step, or that there were none. */
  evidence: string | null,
};

/** What a card says about one thing. */
export type Details = {
  title: string,
  subtitle: string,
  headline: string,
  /** Sentences that support the headline. May be empty. */
  text: string,
  timer: Countdown | null,
  /** The active faults on what it is waiting for. They need not be the cause. */
  faults: Array<FaultSpan>,
  fields: Fields,
  all_fields: Fields,
  /** A replica's memory, page cache and disk. */
  layers: Array<StorageLayer>,
  sessions: Fields,
  /** The first packets on a link, by their names in scripts. */
  packets: Fields,
  /** Oldest first. For a message, what its receiver did with it. */
  moments: Array<Moment>,
  /** The event whose rule and code explain it best. */
  event: number | null,
  op: Op | null,
  /** Whether a message is still on its link. */
  is_in_flight: boolean,
  /** Null unless it describes a message. */
  message: MessageFacts | null,
};

/** The state of one consensus group, as a type and in words. */
export type Diagnosis = {
  phase: GroupPhase,
  /** What keeps the group from committing. `None` if it is healthy. */
  cause: WaitCause | null,
  /** The view that the group is in or is changing to. */
  view: View,
  /** That view's primary. */
  primary: ReplicaId,
  /** The primary's followers, if they are a replication quorum. Otherwise empty. */
  quorum: ReplicaSet,
  /** The replicas that act as primary without a quorum, although a later view has started. */
  stale_primaries: ReplicaSet,
  /** Whether a disabled rule lets a primary commit with fewer replicas than a quorum. */
  may_miscount: boolean,
  /** Whether any client is connected to the primary. */
  is_reachable: boolean,
  /** How long a request has waited while nothing committed. */
  waited_ticks: number,
  /** Whether that wait is unusually long. */
  is_stalled: boolean,
  /** Sentences that name active faults, which need not be the cause. Empty, or ends in a space. */
  context: string,
  /** Sentences that say what the group is doing or waiting for. */
  text: string,
  /** The actions that undo the faults named in `context`. */
  undo: Array<string>,
  /** The ops that hold the group up, or else the first commit of a new view. */
  ops: Array<Op>,
  /** The replicas that wait, or that are waited for. */
  involved: ReplicaSet,
  /** Whether `text` says what a change of members is waiting for. */
  names_change: boolean,
  /** Whether the group is blocked, and availability (I16) demands nothing of it meanwhile. */
  is_expected: boolean,
  /** Whether the group is blocked by more than a view change or a recovery in progress. */
  is_stuck: boolean,
  /** Whether the group is healthy with only a minority, and its quorum sizes make that safe. */
  is_safe_minority: boolean,
};

/** How a variant's runs compare with the first variant's runs of the same seeds. */
export type Difference = "lower"
  | "higher"
  | "within-noise"
  | "same"
  | "mixed"
  | "too-few-seeds";

/** A write or an fsync, with its crash points. A point is absent if it is outside the chosen ticks, or if the run itself stops the replica first. */
export type DiskOperation = {
  replica: ReplicaId,
  /** The block that is written, in words. An fsync has none. */
  block: string | null,
  /** The block's group, such as `g0`. */
  group: string | null,
  /** The block within its group, such as `op 3 header`. */
  part: string | null,
  /** The tick of the crashes that find it in flight. */
  before: number | null,
  /** The tick of the crashes that follow its completion. */
  after: number | null,
};

/** What an experiment with a hung, slow or full disk assumes. */
export type DiskStalls = {
  /** In words. */
  assumption: string,
  /** Null if no action hangs or fills a disk, or if pauses would change what is varied. */
  with_pauses: WithPauses | null,
};

export type DiskStatus = {
  /** The disk ignores fsync. */
  lies: boolean,
  /** The next crash will tear the writes in flight. */
  tears: boolean,
  slow_factor: number,
  /** The disk has no space for new data. */
  full: boolean,
  /** The tick at which the supervisor restarts a replica that stopped itself. */
  starts_again: Tick | null,
  /** The number of I/O operations in flight. */
  pending: number,
  /** The number of completed writes that are not durable yet. */
  unsynced: number,
};

/** One replica's storage of the selected group. */
export type DiskTable = {
  /** The durable superblock copies and snapshots. Its `rings` are empty: see `wal`. */
  durable: DiskView,
  /** Whether each superblock copy has a newer version in the page cache. */
  cached_superblocks: Array<boolean>,
  cached_snapshots: Array<boolean>,
  wal: Array<WalCell>,
  /** The tick of the last boot from disk, unless the replica is down again. */
  recovered_at: Tick | null,
  recovery: Array<RecoveredSlot>,
};

/** One consensus group's data on a replica's disk. */
export type DiskView = {
  replica: ReplicaId,
  /** The number of slots in each WAL ring. */
  slots: number,
  /** The WAL slots that have ever been written, in slot order. */
  rings: Array<SlotView>,
  superblocks: Array<SuperblockCopyView>,
  snapshots: Array<SnapshotSlotView>,
};

export type DiskWait = "write"
  | "fsync"
  | "read";

/** Decides which failures an acknowledged op of a topic survives (`docs/replicated.md`). */
export type Durability = "persisted"
  | "replicated";

/** A run after an edit. */
export type Edited = {
  /** All of its actions, in script syntax. */
  acts: string,
  /** The first tick in which it differs. Null if the edit changed nothing. */
  start: Tick | null,
  /** Names the edit, for Undo. */
  words: string,
  /** Null once it is removed. */
  fault: FaultHandle | null,
  /** What kept the fault from going as far as was asked, as a sentence. */
  stop: string | null,
};

/** The request in a log entry. */
export type EntryLabel = {
  kind: string,
  client: ClientId,
  request: RequestNumber,
  text?: string,
  /** The next members, if the entry is a handover. It then has no client or request. */
  hands_over_to?: ReplicaSet,
};

/** An event's category, for filtering and colouring the event log. */
export type EventClass = "packet"
  | "decision"
  | "replication"
  | "view-change"
  | "repair"
  | "client"
  | "fault"
  | "violation"
  | "timer";

/** What an event followed, and where to read more about it. */
export type EventDetail = {
  /** The input that this event followed, which need not be its cause. Several if the replica got them in the same tick. */
  causes: Array<Row>,
  /** The rule or invariant that applies, in one sentence. */
  rule: string | null,
  /** The rule's code, if it can be disabled. */
  mutation: MutationId | null,
  manual: ManualSection,
  source: SourceLine,
  /** The code of that rule itself. For the event of a disabled rule, `source` is the planted bug. */
  rule_source: SourceLine | null,
  /** The written rule that decided. The built-in rule and its code then did not. */
  written_rule?: WrittenRule,
};

export type ExperimentCell = {
  text: string,
  /** The verdict against the first variant, or a detail. */
  note: string,
  /** Whether ops were lost, an invariant was violated, or a client was never answered. */
  is_bad: boolean,
  /** The figure in thousandths of the row's largest. */
  bar: number,
};

/** What an experiment will run, for the heading of its results. */
export type ExperimentPlan = {
  /** The question that it answers. */
  title: string,
  /** What differs between the variants, such as `fault profile`. */
  varied: string,
  /** The run's actions in one line. */
  scenario: string,
  /** Each of them in words. */
  actions: Array<string>,
  /** The cluster's size, and the other settings that all variants share and that are not the default, in words. */
  settings: Array<string>,
  /** The first seed, as text because it may not fit a JavaScript number. */
  first_seed: string,
  /** The number of seeds per variant. */
  seeds: number,
  /** The number of runs in all variants. */
  runs: number,
  /** The length of each run, unless it is still recovering then. */
  ticks: number,
  /** A longer wait for a reply is an outage, in every variant. */
  outage_threshold_ticks: number,
  /** How the variants' runs differ from the original, besides the varied settings. */
  notes: Array<string>,
  /** Null unless a run can have a hung, slow or full disk. */
  disk_stalls: DiskStalls | null,
  /** What the figures leave out. */
  caveat: string,
};

export type ExperimentRow = {
  label: string,
  /** The metric whose distribution lies behind the figure. */
  metric: Metric,
  /** One per variant. */
  cells: Array<ExperimentCell>,
  /** Whether another row says much the same, so that a short table can leave it out. */
  is_detail: boolean,
};

/** Lost ops and violations come first, and then the figures that clients feel and that differ most. */
export type ExperimentTable = {
  /** The leading result in a sentence. It is empty with a single variant. */
  headline: string,
  /** The index of that result's row. */
  lead: number,
  rows: Array<ExperimentRow>,
};

/** A fault's start or length, as something to vary. */
export type FaultChoice = {
  /** Such as `300.length`. */
  key: string,
  /** Such as `Length of the partition at 3 s`. */
  label: string,
};

/** A fault of the user, or another action that can be moved, as its actions describe it. */
export type FaultHandle = {
  /** The actions that begin it, with their ticks. Any of them names it. */
  acts: Array<string>,
  /** Names it in a figure's `adjust` and an experiment's `vary`, before `.start` or `.length`. */
  key: string,
  /** Such as `Crash R0`. */
  label: string,
  /** Such as `crash`. */
  verb: string,
  from: Tick,
  /** Null if it never ends, or has no length. */
  until: Tick | null,
  has_length: boolean,
  is_partition: boolean,
  /** The replica that it acts on, unless it acts on links or a client. */
  replicas: ReplicaSet,
  /** Whether it can be repeated on each replica in turn. */
  can_rotate: boolean,
  /** The time that the cluster needs to replace its primary. */
  failover_ticks: number,
  /** Why it cannot be edited. */
  lock: string | null,
};

/** The kinds of fault that look different on the run strip. */
export type FaultIcon = "down"
  | "pause"
  | "partition"
  | "one-way"
  | "link"
  | "drop"
  | "duplicate"
  | "disk"
  | "clock"
  | "change";

/** A fault on some replicas or links, from when it was injected until it ended. */
export type FaultSpan = {
  kind: string,
  /** Such as `R1 disk full` or `R0 → R1 clogged`. */
  label: string,
  /** `None` if a replica stopped by itself. */
  by: Actor | null,
  from: Tick,
  /** When the fault ended, or when a clog will. `None` while it lasts until it is undone. */
  until: Tick | null,
  /** The affected links, such as `0to1`. Empty for a fault of a replica, and for random clogs and holds. */
  links: Array<string>,
  /** The ticks of a delay, or zero. */
  delay_ticks: number,
  /** The actions that undo the fault. Only `heal` undoes a random network fault. */
  undo: Array<string>,
  /** The label of the button for `undo`. */
  button: string,
  /** The tool that an embed or a challenge must allow to get that button. */
  tool: string,
  /** Its id on the run strip, while it is active. Null for random clogs and holds. */
  incident: number | null,
};

export type FaultsView = {
  profile: Profile,
  crash_per_million: number,
  restart_per_million: number,
  crash_primary: boolean,
  /** Minimum latency. At least 1, or a duplicate could arrive in the tick that created it. */
  delay_min_ticks: number,
  /** The mean of the exponential latency distribution, before the minimum is applied. */
  delay_mean_ticks: number,
  /** Probability that a packet is lost when it is due for delivery. */
  loss_per_million: number,
  /** Probability that a delivered packet is duplicated. */
  replay_per_million: number,
  /** Packets in flight per link before a random one is evicted. Clogged and held ones are exempt. */
  link_capacity: number,
  /** Probability per tick that a network partition starts. */
  partition_per_million: number,
  /** Probability per tick that a network partition heals. */
  unpartition_per_million: number,
  /** The minimum duration of a network partition. */
  partition_stability_ticks: number,
  /** The minimum time between network partitions, and before the first. */
  unpartition_stability_ticks: number,
  partition_mode: PartitionMode,
  partition_symmetry: PartitionSymmetry,
  /** Probability per tick that a link clogs, which delays all its packets. */
  clog_per_million: number,
  /** The mean duration of a clog. Durations are exponentially distributed. */
  clog_mean_ticks: number,
  /** Probability per tick that one link between replicas starts holding back another message type, or releases all held messages. */
  hold_per_million: number,
  /** Probability per tick that all links between replicas pick new message types to hold back. */
  hold_all_per_million: number,
  /** Whether each link delivers packets in the order they were sent, as a TCP connection does. */
  ordered: boolean,
};

/** A request for the ops `from..=through`, by log repair or state transfer. */
export type Fetch = {
  replica: ReplicaId,
  /** `None` while a state transfer has no source yet. */
  peer: ReplicaId | null,
  is_snapshot: boolean,
  from: Op,
  through: Op,
  tick: Tick,
  /** How many requests in a row have started at `from`, since the replica booted. */
  attempts: number,
  /** How many of those a peer has served. */
  served: number,
  /** The last op that any of those responses covered, or zero. */
  served_through: Op,
  /** The most ops in one response. Filled in when it is read, like `needed`. */
  limit: number,
  /** The last op that the replica knows of and lacks, or zero. */
  needed: Op,
};

/** A field of a challenge, with its value still unparsed. */
export type Field = {
  /** The 1-based line number. */
  line: number,
  /** The field name, in lowercase. */
  name: string,
  value: string,
};

/** Names with their values. */
export type Fields = Array<[string, string]>;

/** What the reader of a figure can drag. */
export type FigureSlider = {
  /** Such as `Length of the partition`. */
  label: string,
  /** The words before a value, such as `Partition of`. */
  lead: string,
  unit: SliderUnit,
  min: number,
  max: number,
  /** The run's own value, or the end of the range that is nearest to it. */
  start: number,
  /** Whether it is a fault's length. */
  is_length: boolean,
};

/** A seed that failed. */
export type Finding = {
  seed: number,
  verdict: VerdictKind,
  /** Id and name of the first violated invariant, if any. */
  property: [string, string] | null,
  words: string,
  tick: number,
  /** The run up to the failure. */
  link: string,
};

export type FixChoice = {
  text: string,
  is_right: boolean,
  /** The link of the setup with this fix. */
  setup: string,
};

/** A fault that is in no step. */
export type FoldedFault = {
  tick: Tick,
  text: string,
  /** The numbers of its events. */
  events: Array<number>,
};

/** A heading, paragraph or answer that has emphasis, code or links. */
export type Formatted = {
  /** The 1-based card number, or 0 for the title and summary. */
  card: number,
  /** Concatenated, these give the plain text. */
  spans: Array<Span>,
};

/** Everything that the web UI displays about a simulation at one moment. */
export type Frame = {
  tick: Tick,
  step: number,
  hash: Checksum,
  schedule_hash: Checksum,
  seed: string,
  replica_count: number,
  client_count: number,
  /** The number of topic partitions that the cluster started with. */
  partition_count: number,
  shards: Shards,
  /** Those of the selected group's current configuration. */
  quorums: Quorums,
  knobs: Knobs,
  faults: FaultsView,
  workload: WorkloadView,
  replicas: Array<ReplicaFrame>,
  clients: Array<ClientFrame>,
  data: DataFrame,
  links: Array<LinkFrame>,
  groups: Array<GroupFrame>,
  /** The name of the group that `replicas`, `clients` and `diagnosis` describe. */
  group: string,
  checks: Array<Check>,
  violations: Array<ViolationFrame>,
  totals: Totals,
  mutations: Array<MutationState>,
  story: StoryView,
  settle: QuiesceView | null,
  verdict: Verdict,
  next_event: number,
  diagnosis: Diagnosis,
  active_faults: Array<FaultSpan>,
  /** The actions that undo every active fault. */
  heal: Array<string>,
  /** One for each replica. */
  cache_faults: Array<CacheFaults>,
  /** The regions that have a replica or client, or none if all are in one. */
  regions: Array<RegionFrame>,
  membership: MembershipFrame,
  /** The quorum sizes that the selected group's replicas use, which disabled rules can shrink. */
  effective_quorums: Quorums,
  /** By replica, as far as is known without running ahead. Empty if no link is cut. */
  outlooks: Array<Outlook>,
  /** The acknowledged ops that are lost without a violation. `totals` counts them only once a checker has accepted the loss. */
  lost_ops: number,
  /** Whether random faults were on under earlier settings of this run. */
  had_random_faults: boolean,
  /** The next view change is to a view above this. After a handover, no member may have entered the diagnosis's view yet. */
  entered_view: View,
  /** The view in which the newest configuration begins, without an election. Null until the members change. */
  first_view: View | null,
  /** By replica, the committed ops that it lacks. Zero for a spare, and while they may still be in flight. */
  lags: Array<number>,
  /** Whose acks and logs the selected group's primaries counted. */
  counted: CountedQuorums,
  /** The entries in the selected group's packets. */
  payloads: Array<Payload>,
  /** The entries that its replicas truncated recently. */
  truncated: Array<TruncatedEntry>,
  /** What its replicas are counting or have just decided, the most important first. */
  decisions: Array<Decision>,
  /** The expressions that decide in place of built-in rules. */
  written_rules?: Array<WrittenRule>,
  /** The client that sends only what the user types. */
  own_client: ClientId | null,
  /** The goals of free play that the user has reached in the selected group, oldest first. */
  goals: Array<FreePlayGoal>,
  /** By replica, what its view number stands for. */
  views: Array<ViewParts>,
  /** The same for the view of the diagnosis. */
  view: ViewParts,
  /** For how long, and why, each liveness check was suspended. */
  suspensions: Array<Suspension>,
};

/** The static parts of `Frame::mutations` and `Frame::checks`, in the same order, and the page's tools. */
export type FrameTables = {
  mutations: Array<MutationText>,
  checks: Array<CheckText>,
  tools: Array<ToolText>,
  /** Each other name of a verb, with the verb. */
  aliases: Array<[string, string]>,
};

/** A goal of free play. */
export type FreePlayGoal = "new-primary"
  | "two-primaries"
  | "stall"
  | "truncation"
  | "state-transfer";

/** When each part of a goal held, up to the tick that the judge has reached. */
export type GoalProgress = {
  spans: Array<PartSpan>,
};

/** A summary of one consensus group across all replicas. */
export type GroupFrame = {
  id: GroupId,
  name: string,
  plane: Plane,
  shard: number,
  /** The primary of the latest view, if that view has started. */
  primary: ReplicaId | null,
  view: View,
  commit_max: Op,
  head: Op,
};

/** A consensus group, with its own log, views and primary. The high bits are the metadata op that created the group (0 for the initial groups), and the low eight bits distinguish the groups created by that op. Ids are never reused. */
export type GroupId = number;

/** Where a group is in the protocol. A view change goes from `timeout` to `first-commit`. */
export type GroupPhase = "recovery"
  | "normal"
  | "no-quorum"
  | "timeout"
  | "votes"
  | "do-view-change"
  | "merge"
  | "start-view"
  | "first-commit";

/** A message from a web worker to the page's watchdog. */
export type Heartbeat = {
  "kind": "ticking",
  seed: string,
  tick: number,
  /** The run without a position, if it has changed and the job reports every tick. */
  link: string | null,
}
  | {
  "kind": "linearizing"
};

/** What happened to an op, or what led to a violation. */
export type History = {
  /** Absent if the invariant was not violated. */
  group: GroupId | null,
  /** Absent if the violation is not about one op. For a stall, an op that a running replica lacks, or else one that it has not executed. */
  op: Op | null,
  /** The violation, expected stall or permitted loss that the history explains, in plain language. */
  violation: string | null,
  /** Oldest first. Empty if the op was never prepared, or the invariant was not violated. */
  lines: Array<HistoryLine>,
  /** The number of lines left out to keep the history short. */
  omitted: number,
  /** The numbers of the events that sent a message about the op. */
  messages: Array<number>,
};

/** One step of a history. If several replicas took the step within a moment, its position is that of the first. */
export type HistoryLine = {
  tick: Tick,
  /** The step within the tick, or zero for the end of the tick. */
  step: number,
  /** The kind of its first event, if that is a moment. */
  kind: MomentKind | null,
  text: string,
  /** The numbers of the events that the line summarizes. */
  events: Array<number>,
  /** Set if this step departs from the protocol or its fault model. */
  departure: Departure | null,
  is_violation: boolean,
};

/** How a replica holds an entry. For a replica that is down, this is what its machine has kept. */
export type Holding = "stored"
  | "committed"
  | "lost";

/** Identifies one lifetime of a replica's process. It increases by one at a restart, and jumps after a wipe. */
export type Incarnation = number;

/** The safety and liveness invariants that every run is checked against. */
export type Invariant = "I0"
  | "I1"
  | "I2"
  | "I3"
  | "I4"
  | "I5"
  | "I6"
  | "I7"
  | "I8"
  | "I9"
  | "I10"
  | "I11"
  | "I12"
  | "I13"
  | "I14"
  | "I15"
  | "I16"
  | "I17"
  | "I18"
  | "I19";

export type InvariantEntry = {
  id: Invariant,
  kind: string,
  meaning: string,
  when: string,
};

/** A range of ticks over which the probability jumps. */
export type Jump = {
  before: number,
  after: number,
  events: Array<JumpEvent>,
};

export type JumpEvent = {
  tick: number,
  step: number,
  text: string,
};

/** The timeouts and limits of one group. A tick is 10 ms. */
export type Knobs = {
  heartbeat_ticks: number,
  /** How long a backup waits for a message from the primary before it votes to leave the view. */
  heartbeat_wait_ticks: number,
  /** How long a view change may take before the replica votes for another. Backs off to 16×. */
  view_change_wait_ticks: number,
  /** The retransmission interval of StartViewChange and DoViewChange. */
  vote_resend_ticks: number,
  /** How long a StartViewChange vote stays valid. */
  vote_expiry_ticks: number,
  /** The initial retransmission timeout of a Prepare. Backs off to 16×, plus jitter. */
  prepare_resend_ticks: number,
  /** How long a primary with pending prepares waits for a commit before it stops heartbeats. */
  abdicate_ticks: number,
  /** The interval between RequestStartView probes. */
  probe_ticks: number,
  /** The number of unanswered probes after which a recovering replica votes for a view change. */
  probe_attempts_max: number,
  /** The timeout of a repair request, before jitter. */
  repair_retry_ticks: number,
  /** The maximum number of ops in one repair request. */
  repair_chunk_max: number,
  /** The maximum number of prepares that are waiting for a quorum. */
  pipeline_max: number,
  /** The WAL size, at least 3 × `pipeline_max`. A slot is reused once a checkpoint covers it. */
  journal_slots: number,
  /** The maximum number of client sessions per group. */
  sessions_max: number,
  /** The chunk size for state transfer. */
  state_chunk_bytes: number,
  /** Whether retries wait for up to 100% longer, at random. */
  jitter: boolean,
};

/** One decision of a replica. */
export type LaneDecision = {
  event: number,
  tick: Tick,
  step: number,
  /** The replica's number. */
  lane: string,
  kind: MomentKind,
  topic: LaneTopic,
  view: View | null,
  op: Op | null,
  /** Longest first. */
  labels: Array<string>,
  /** From 0 to 9. The heaviest label gets room first. */
  weight: number,
  /** A sentence, with the reason. */
  text: string,
};

/** What a replica does in a group. */
export type LaneRole = "primary"
  | "stale-primary"
  | "backup"
  | "view-change"
  | "recovering"
  | "spare"
  | "down"
  | "abdicated";

/** The part of the protocol that something belongs to. */
export type LaneTopic = "view-change"
  | "commit"
  | "repair"
  | "heartbeat"
  | "other";

/** A span of time in which a process waited for one thing. */
export type LaneWait = {
  /** Such as `0` or `c1`. */
  lane: string,
  kind: WaitKind,
  topic: LaneTopic,
  from: Tick,
  /** Null if it lasts. */
  until: Tick | null,
  view: View | null,
  op: Op | null,
  /** Longest first. */
  labels: Array<string>,
  /** What completes "waiting for", longest first. Empty for a disk. */
  awaited: Array<string>,
  /** The headline, and then the reason. */
  text: string,
  /** How long it waited for what. */
  headline: string,
  /** Why it must, or empty. */
  reason: string,
  /** The vote, retry or reply that ended it. */
  event: number | null,
};

export type LatencyPhase = {
  ticks: number,
  text: string,
};

/** The error if one of the lesson's own terms stops its attack, by the judge's outcome. */
export type LessonLimits = {
  "over-budget": StoryProblem,
  "forbidden-tool": StoryProblem,
  "out-of-time": StoryProblem,
};

/** What a lesson adds to its challenge. */
export type LessonPlan = {
  /** The labels of the goal's parts. */
  parts: Array<string>,
  /** For each part, the warning if it never holds in the first trial. */
  part_warnings: Array<StoryProblem>,
  /** The actions of `Show me:`, as in a URL. */
  attack: string,
  /** Empty if the reader writes a rule instead. */
  choices: Array<FixChoice>,
  /** What must come of that attack for the lesson to be valid. */
  trials: Array<LessonTrial>,
  limits: LessonLimits,
};

export type LessonTrial = {
  setup: string,
  reaches_goal: boolean,
  /** The error if it turns out otherwise. */
  problem: StoryProblem,
};

/** One direction of the network path between two processes. */
export type LinkFrame = {
  from: string,
  to: string,
  cut: boolean,
  partitioned: boolean,
  filtered: Array<string>,
  held_kinds: Array<string>,
  clogged: boolean,
  /** The tick at which a clog ends. `None` if there is no clog, or it lasts until healed. */
  clogged_until: number | null,
  extra_delay_ticks: number,
  loss_per_million: number | null,
  in_flight: number,
  waiting: number,
};

/** A row of the page's event log. */
export type LogRow = {
  /** Whether the log hides the row by default. */
  routine: boolean,
  moment?: MomentKind,
  /** Whether a replica entered a configuration. Such a row has a view and an op, like the start of a view. */
  is_entry?: boolean,
  /** The message's name, if it shares its `kind` with another. */
  message?: string,
  /** The event's sequence number in the run. */
  number: number,
  tick: Tick,
  /** The step within the tick, or zero for the end of the tick. */
  step: number,
  class: EventClass,
  /** Whether this is a major event, which the timeline shows and screen readers announce. */
  big: boolean,
  /** The replica at which the event occurred. */
  replica: ReplicaId | null,
  /** The client at which the event occurred, or which it concerns. */
  client: ClientId | null,
  /** The event's description, without its subject. */
  text: string,
  /** The packet's name in scripts, such as `0to1.57`. */
  packet: string | null,
  /** Whether the packet was delivered, or why it was dropped. */
  fate: PacketOutcome | null,
  from: string | null,
  to: string | null,
  kind: MessageKind | null,
  /** The number of the event that caused this one. */
  cause: number | null,
  view: View | null,
  op: Op | null,
  /** The event's consensus group, or `None` if it affects all groups. */
  group: GroupId | null,
  /** The source of the action, for an action event. */
  by: Actor | null,
  /** The applied action, in script syntax. */
  act: string | null,
  /** The reason that an action was rejected. */
  refused: string | null,
  /** Whether the replica is now running. Set only when that changes. */
  up: boolean | null,
  /** The highest op that the replica now knows to be committed. Set only when that changes. */
  commit: Op | null,
  /** How long the client waited for this reply. */
  waited_ticks: number | null,
};

/** How a replica's log fared. */
export type LogStanding = "down"
  | "silent"
  | "void"
  | "rebuilding"
  | "received"
  | "wins"
  | "ties"
  | "shorter"
  | "older"
  | "ignored"
  | "spare";

/** A machine's part in a group. */
export type MachineRole = "member"
  | "joining"
  | "leaving"
  | "removed"
  | "spare";

/** A section of a page in `docs/`. */
export type ManualSection = {
  /** The file's name without its extension. */
  page: string,
  heading: string,
  /** The heading's id, as GitHub and the hosted manual derive it. */
  anchor: string,
};

/** The lines of one card that choose what its picture shows. */
export type MarkedCard = {
  /** The 1-based card number, or 0 for the cover. */
  card: number,
  subject?: NamedMarks,
  /** Without a `Marks:` line, the page takes them from the card's words. */
  marks?: NamedMarks,
  /** The replica that the reader decides for. */
  decider?: number,
  input?: CardInput,
  /** The label of its Next button. */
  button?: string,
  /** The script's next action after a card with such a button. */
  button_action?: string,
  fuzz?: CardFuzz,
  /** The rule that the reader writes in this card. */
  write?: WriteStep,
};

/** The members of one consensus group, and any change of them. */
export type MembershipFrame = {
  /** It is 1 until the members first change. */
  configuration: number,
  members: ReplicaSet,
  /** The members that were asked for, until every group has them. */
  wanted: ReplicaSet | null,
  /** By machine. */
  roles: Array<MachineRole>,
  /** The group's handover ops: those that committed, and those in a running replica's log. */
  handovers: Array<Op>,
  /** The quorums for one member, two members and so on. */
  quorums_by_size: Array<Quorums>,
  /** One sentence about a change that is in progress, or that has left a removed machine running, or about a refusal to step down. */
  text: string | null,
};

/** How a merge picks the log that the new view continues. */
export type MergeBasis = "latest-view"
  | "surviving-prefix"
  | "longest-log"
  | "last-entry"
  | "own-log"
  | "written-rule";

export type MergeFrame = {
  outcome: MergeOutcome,
  basis: MergeBasis,
  winner: ReplicaId | null,
  nack_quorum: number,
  /** One per column. */
  verdicts: Array<VerdictCell>,
};

/** The result of merging DoViewChange logs: the chosen log, or why none can be chosen yet. */
export type MergeOutcome = {
  "is": "awaiting-votes",
  have: number,
  need: number,
}
  | {
  "is": "awaiting-copy",
  op: Op,
  nacks: number,
  /** The nack quorum. */
  need: number,
}
  | {
  "is": "awaiting-rest",
  op: Op,
  nacks: number,
  /** The nack quorum. */
  need: number,
}
  | {
  "is": "undecidable",
  op: Op,
}
  | {
  "is": "chosen",
  head: Op,
  commit_max: Op,
}
  | {
  "is": "awaiting-trust",
  /** The number of senders that remember all their acks. */
  trusted: number,
  /** The view-change quorum. */
  need: number,
}
  | {
  "is": "chosen-at-risk",
  head: Op,
  commit_max: Op,
};

/** What the page needs to know about a message, so that it need not look up a field by its label. */
export type MessageFacts = {
  /** Its type, such as `Prepare`. */
  kind: string,
  /** Null if a client sent it. */
  view: View | null,
  /** The view of the log in a DoViewChange. */
  log_view: View | null,
  /** What a request asks for. Null for a registration. */
  payload: string | null,
  /** Its main fields, apart from the headers of a log. */
  fields: Fields,
};

/** The type of a message without its payload, for filters, counters and colours. */
export type MessageKind = "Request"
  | "Prepare"
  | "PrepareOk"
  | "Reply"
  | "Eviction"
  | "Commit"
  | "StartViewChange"
  | "DoViewChange"
  | "StartView"
  | "RequestStartView"
  | "RequestPrepares"
  | "RepairPrepare"
  | "RepairDone"
  | "RequestStateTransfer"
  | "StateTransferTarget"
  | "RequestStateChunk"
  | "StateChunk"
  | "RequestRebuild"
  | "RebuildAnswer"
  | "Login"
  | "LoginReply";

/** A figure that each run has one of. */
export type Metric = "failover"
  | "latency_p50"
  | "latency_p99"
  | "availability"
  | "view_changes"
  | "lost_ops"
  | "violations"
  | "longest_outage"
  | "new_view"
  | "normal_latency_p50"
  | "normal_latency_p99"
  | "outage_per_fault"
  | "throughput"
  | "longest_wait";

/** How one metric compares with the first variant. */
export type MetricDifference = {
  metric: Metric,
  difference: Difference,
  /** Whether every seed that has the metric in both variants differs in the same direction. */
  unanimous: boolean,
};

/** An event that deserves a viewer's attention. */
export type Milestone = {
  kind: MilestoneKind,
  /** For a phase of a view change or a change of members, the view that it leads to. */
  view: View | null,
  row: Row,
  /** A few words, without a full stop. */
  title: string,
  /** The ops that it is about, most important first. */
  ops: Array<Op>,
};

/** What a [`Milestone`] marks. The first six are the phases of a view change, in order. */
export type MilestoneKind = "timeout"
  | "votes"
  | "do-view-change"
  | "merge"
  | "start-view"
  | "first-commit"
  | "truncation"
  | "repair"
  | "recovery"
  | "violation"
  | "handover"
  | "configuration";

/** One thing that happened. */
export type Moment = {
  /** The event's number. */
  number: number,
  tick: Tick,
  /** The step within the tick, or zero for the end of the tick. */
  step: number,
  kind: MomentKind,
  milestone: MilestoneKind | null,
  /** `None` if it affects all groups. */
  group: GroupId | null,
  /** The replica that acted. */
  replica: ReplicaId | null,
  /** The sender, the receiver, or those whose acks or logs were counted. */
  others: ReplicaSet,
  client: ClientId | null,
  request: RequestNumber | null,
  /** For a whole log, its head. */
  op: Op | null,
  /** The other ops that it is about: the rest of a repair, or the commit number of a new log. */
  more_ops: Array<Op>,
  checksum: Checksum | null,
  view: View | null,
  /** The view of the log in a DoViewChange. */
  log_view: View | null,
  /** The message, if a user wrote it. */
  word: string | null,
  /** The source of an action, or of a scripted request. */
  by: Actor | null,
  /** An action, in script syntax. */
  act: string | null,
  /** The ticks for which a client waited for its reply. */
  latency: number | null,
  compared: Compared | null,
  /** A few words, without a full stop. */
  title: string,
  /** A sentence, with the reason. */
  text: string,
};

/** What happened in a moment. */
export type MomentKind = "action"
  | "fault"
  | "crash"
  | "kill"
  | "restart"
  | "request"
  | "retry"
  | "queued"
  | "prepared"
  | "stored"
  | "synced"
  | "ack"
  | "commit"
  | "executed"
  | "reply"
  | "read"
  | "refusal"
  | "packet-lost"
  | "session-lost"
  | "abdication"
  | "timeout"
  | "vote"
  | "view-change"
  | "log-sent"
  | "logs"
  | "merge"
  | "start-view"
  | "adopted"
  | "joined"
  | "truncation"
  | "repair"
  | "repaired"
  | "recovery"
  | "handover"
  | "configuration"
  | "mutation"
  | "violation"
  | "write-lost"
  | "other";

/** A deliberate bug that disables one protocol rule. */
export type MutationId = "M01"
  | "M02"
  | "M03"
  | "M04"
  | "M05"
  | "M06"
  | "M07"
  | "M08"
  | "M09"
  | "M10"
  | "M11"
  | "M13"
  | "M14"
  | "M15"
  | "M16"
  | "M17"
  | "M18"
  | "M19"
  | "M20"
  | "M21"
  | "M22"
  | "M23"
  | "M24"
  | "M25"
  | "M26"
  | "M27"
  | "M28"
  | "M29"
  | "M30"
  | "M31"
  | "M32"
  | "M34"
  | "M35"
  | "M36"
  | "M37"
  | "M38"
  | "M40"
  | "M41"
  | "M42"
  | "M44"
  | "M45"
  | "M46"
  | "M47"
  | "M48"
  | "M49"
  | "M50"
  | "M51"
  | "M52"
  | "M53"
  | "M54"
  | "M55"
  | "M56"
  | "M57"
  | "M58"
  | "M60"
  | "M61"
  | "M62"
  | "M63"
  | "M64"
  | "M65"
  | "M66"
  | "M67"
  | "M68"
  | "M69"
  | "M70"
  | "M71"
  | "M72"
  | "M73"
  | "M74"
  | "M75"
  | "M76"
  | "M77"
  | "M78"
  | "M79"
  | "M80"
  | "M81"
  | "M82"
  | "M83"
  | "M84"
  | "M85"
  | "M86"
  | "M87"
  | "M88"
  | "M89";

/** A protocol rule that can be disabled, and its state in a run. */
export type MutationState = {
  /** The mutation's id, such as `M03`. */
  id: string,
  /** Whether the rule is disabled. */
  on: boolean,
  /** How many decisions the mutation has changed. */
  hits: number,
  /** The text of the protocol rule. */
  rule: string,
  /** What replicas do when the rule is disabled. */
  instead: string,
  /** The ids of the invariants that disabling the rule may violate. */
  oracles: Array<string>,
};

export type MutationText = {
  id: MutationId,
  rule: string,
  instead: string,
  oracles: Array<string>,
};

/** What a `Subject:` or `Marks:` line names. Nodes and ops come most important first. */
export type NamedMarks = {
  /** By script name: `0` or `c0`. */
  nodes?: Array<string>,
  ops?: Array<number>,
  /** The text of each write. */
  writes?: Array<string>,
  /** Each client with a request number. */
  requests?: Array<[number, number]>,
  /** The numbers of message kinds, in ascending order. */
  kinds?: Array<number>,
  /** Those of them that are labelled with their protocol names. */
  terms?: Array<number>,
  shows?: Array<CardMark>,
  /** In an outcome: the placeholders whose values are marked too. */
  placeholders?: Array<string>,
};

/** A client's wait for the reply to the subject. */
export type NarratedRequest = {
  /** Asks a variant of the run about this request: its client's request of the same kind that began nearest in time. */
  question: string,
  client: ClientId,
  from: Tick,
  /** The tick of the reply, or else the end of the replay. */
  until: Tick,
  is_answered: boolean,
  /** In order. Time of which no span is recorded is in none. */
  parts: Array<WaitPart>,
};

export type NarratedSentence = {
  text: string,
  kind: SentenceKind,
  /** The ticks of its first and last event. */
  tick: Tick,
  until: Tick,
  /** The faults that it begins or ends, by their ids on the run strip. */
  faults: Array<number>,
  /** The numbers of its events. Empty for a change that has none, such as the end of a clog. */
  events: Array<number>,
};

/** Events that came within a moment of each other, and the cluster after them. */
export type NarratedStep = {
  /** The tick at whose end all of its events have happened, and its cells hold. */
  tick: Tick,
  /** What the time before it was spent on, with a line for each part of over a second. */
  waits: Array<string>,
  /** For each of those lines, the tick at which its longest wait ended, or the step's if that is earlier. */
  wait_ends: Array<Tick>,
  /** Its sentences, joined. */
  text: string,
  sentences: Array<NarratedSentence>,
  /** One for each replica, by id. */
  cells: Array<ReplicaCell>,
};

/** What a tool acts on. */
export type Needs = "running"
  | "power"
  | "down"
  | "disk"
  | "clock"
  | "link";

export type OfferedSubject = {
  /** The question that asks for it. */
  subject: string,
  /** A few words, such as `C1’s wait of 5.3 s`. */
  label: string,
};

/** A position in a group's log, from 1. Op 0 is the root of the hash chain. */
export type Op = number;

/** One machine's copies of an op. */
export type OpCopies = {
  /** In its log or its state machine. */
  in_memory: boolean,
  in_wal: boolean,
  in_snapshot: boolean,
  /** Completes a sentence that begins with the machine's name. */
  text: string,
};

/** One op in one replica's log. */
export type OpFrame = {
  op: Op,
  view: View | null,
  checksum: Checksum | null,
  state: OpState,
  /** `None` if the replica lacks the op's body. */
  label: EntryLabel | null,
  /** Whether the op's copy on disk is corrupt or missing. */
  damaged?: boolean,
};

/** The state of one op in a replica's log. */
export type OpState = "committed"
  | "prepared"
  | "writing"
  | "header"
  | "missing"
  | "unproven";

/** What a merge did with one op. */
export type OpVerdict = "committed"
  | "kept"
  | "in-own-log"
  | "nacked"
  | "no-copy"
  | "unproven"
  | "after-dropped"
  | "beyond-winner"
  | "awaited"
  | "pending";

/** One client's outage with its facts. */
export type Outage = {
  /** The time before, in and after a view change, as labels and ticks. They add up to the wait. */
  parts: Array<[string, number]>,
  /** The facts, as sentences. */
  text: string,
  client: ClientId,
  group: GroupId,
  /** When the client first sent the request. */
  from: Tick,
  /** The time until the reply, or so far. */
  ticks: number,
  is_answered: boolean,
};

/** An outage's facts, and the causes proved so far. */
export type OutageCard = {
  /** Such as `No reply for 5.6 s`. */
  title: string,
  from: Tick,
  /** When the longest wait began. */
  since: Tick,
  /** Those of the client that waited longest. */
  facts: Array<OutageFact>,
  /** Each is proved by itself. The one that leaves least of the outage is first. */
  causes: Array<OutageCause>,
  /** The next replay, or null if the search is over. */
  trial: OutageTrial | null,
  /** The group of the longest wait. */
  group: GroupId,
  /** Whether the run has forgotten faults of that time, which no replay can then leave out. */
  is_forgotten: boolean,
};

/** Faults without which an outage is gone, or much shorter. */
export type OutageCause = {
  /** The replay that proves it. */
  removal: Removal,
  /** What that replay showed, as a sentence. */
  proof: string,
  /** The ticks of outage that it has left. */
  left_ticks: number,
};

/** An event of the trace. */
export type OutageFact = {
  tick: Tick,
  /** `None` if no one event shows it, such as the loss of a quorum. */
  kind: MomentKind | null,
  /** Without a full stop. */
  text: string,
};

/** A replay to run, with the arguments of [`TrialRun`]. */
export type OutageTrial = {
  removal: Removal,
  from: Tick,
  until: Tick,
  ticks: number,
  clients: Array<number>,
  /** The group whose waits count. */
  group: GroupId | null,
  /** Unless it is zero, it reseeds the timing after the removal's first tick. */
  salt: number,
};

export type Outlook = {
  verdict: SideVerdict,
  /** The running members that it can exchange messages with, directly or through others, itself included. */
  running: number,
};

/** Whether a packet was delivered, or why it was dropped. */
export type PacketOutcome = "delivered"
  | "lost"
  | "cut"
  | "partitioned"
  | "filtered"
  | "evicted"
  | "target-down"
  | "dropped"
  | "inbox-full";

export type ParsedRule = {
  "kind": "rule",
  /** The standard spelling. */
  text: string,
  /** The value of the rule's URL key. */
  value: string,
}
  | {
  "kind": "error",
  message: string,
  /** In UTF-16 code units. The range is empty where something is missing. */
  start: number,
  end: number,
  /** A replacement for the range. */
  suggestion: string | null,
};

/** The first and last tick of a stretch in which a part of the goal held. */
export type PartSpan = {
  part: number,
  from: number,
  to: number,
};

/** How the two sides of a random network partition are chosen. */
export type PartitionMode = "none"
  | "uniform-size"
  | "uniform-partition"
  | "isolate-single";

/** Whether a network partition blocks both directions or only one. */
export type PartitionSymmetry = "symmetric"
  | "asymmetric";

/** The run found in pasted text, and how the text gave it. */
export type PastedLink = {
  /** False if `hash` was not in the text, but was computed by running its command. */
  is_hash_given: boolean,
  /** Whether the text is a command whose flags describe the run, as those of Apache Iggy's fuzzer do. */
  is_from_flags: boolean,
  /** The sender's note as it was written, whatever its length. */
  note: string | null,
  link: string,
  passed_over: string | null,
  notes: Array<string>,
  group: string | null,
  tick: number,
  step: number,
  hash: string | null,
  epoch: number,
  current_epoch: number,
  seed: string,
  replicas: number,
  clients: number,
  partitions: number,
  story: string | null,
  acts: string,
  start: string,
  /** The run without any script. It spells out the settings that a story implies. */
  settings: string,
};

/** What one or more packets carry. */
export type Payload = {
  /** The packets, such as `0to1.57`. */
  packets: Array<string>,
  /** In ascending order. A DoViewChange or StartView may carry none. */
  entries: Array<PayloadEntry>,
};

/** A request or log entry in a packet. */
export type PayloadEntry = {
  /** `None` for a request, which has no op yet. */
  op: Op | null,
  /** `None` for a request or a reply. */
  view: View | null,
  client: ClientId,
  request: RequestNumber,
  /** The message, if a user wrote it. A reply does not repeat it. */
  text: string | null,
  /** Whether the sender of a DoViewChange has only the entry's header. */
  lacks_body: boolean,
  /** The next members, if the entry is a handover. It then has no client or request. */
  hands_over_to?: ReplicaSet,
};

/** Nearest-rank percentiles. One is `None` if it falls on a sample that never ended. */
export type Percentiles = {
  /** The number of samples. */
  count: number,
  /** The sum of the samples, without those that never ended. */
  sum: number,
  p50: number | null,
  p90: number | null,
  p99: number | null,
  max: number | null,
};

/** The kind of state that a consensus group replicates. */
export type Plane = "metadata"
  | "partition";

/** A `Speed:`, `Pause:`, `Group:` or `Subject:` line. */
export type PlaybackCue = {
  card: number,
  setting: PlaybackSetting,
};

/** A playback setting of a card. */
export type PlaybackSetting = {
  "kind": "speed",
  "value": string
}
  | {
  "kind": "pause",
  "value": boolean
}
  | {
  "kind": "group",
  "value": string
}
  | {
  "kind": "subject",
  "value": string
};

/** What happened while running ahead. */
export type Prediction = {
  from: Tick,
  until: Tick,
  /** False if what did not happen may still happen: running ahead cost too much, failed or ended too early. */
  is_complete: boolean,
  /** The ticks with a commit. Only in a timeline, like the next four. */
  commits: Array<Tick>,
  abdications: Array<Tick>,
  /** The replica of each abdication. */
  abdicating: Array<ReplicaId>,
  /** Each tick in which a replica begins a view change, with the view. */
  view_changes: Array<[Tick, View]>,
  /** The start and end of each wait of more than two seconds without a commit. One that a later action causes starts with that action. */
  stalls: Array<[Tick, Tick]>,
  /** The replicas that commit a new write under the current primary. */
  committing: ReplicaSet,
  /** The replicas that commit one after a view change. */
  electing: ReplicaSet,
  /** The replicas that end up with a primary and a quorum that no client reaches. */
  unreached: ReplicaSet,
  /** Whether the remedy ended the stall. */
  recovers: boolean,
  /** Whether the remedy had enough time to end the stall, and did not. */
  is_futile: boolean,
  /** The op that a merge after the remedy could neither keep nor truncate, if no later merge has chosen a log. */
  undecidable: Op | null,
  /** By replica. Only for the sides of a partition. */
  outlooks: Array<Outlook>,
};

/** A log entry that a primary made of a request. */
export type PreparedEntry = {
  op: Op,
  checksum: Checksum,
  primary: ReplicaId,
};

export type Problem = {
  warning?: boolean,
  /** The 1-based line number. */
  line: number,
  /** A description of the invalid text. */
  found: string,
  /** A description of valid text. */
  expected: string,
};

/** A preset of random faults. Only `chaos` and the swarm profiles include crashes. */
export type Profile = "none"
  | "light"
  | "heavy"
  | "swarm"
  | "swarm-2"
  | "swarm-3"
  | "swarm-4"
  | "chaos";

/** What to find out by running ahead. */
export type Question = "timeline"
  | "sides"
  | "remedy";

/** The progress of the quiesce phase. */
export type QuiesceView = {
  core: Array<ReplicaId>,
  deadline: Tick,
  over: boolean,
};

/** A cluster's quorum sizes. A replication quorum intersects every nack quorum, and unless they are configured otherwise, every view-change quorum. */
export type Quorums = {
  /** Acks needed to commit an op. */
  replication: number,
  /** Votes needed to leave a view, and logs needed to start the next. */
  view_change: number,
  /** Nacks needed to truncate an op in a view change. */
  nack: number,
};

/** The goal of an [`Until`] was reached. */
export type Reached = {
  /** The event that reached it, or `None` for a condition. */
  row: Row | null,
};

export type ReadFrame = {
  client: ClientId,
  tick: Tick,
  state: RequestState,
  /** The replica that answered a `read-local`. */
  replica: ReplicaId | null,
  /** Decoded from the reply that the client received. */
  texts: Array<string> | null,
  /** False while it is queued at its client. */
  is_sent: boolean,
  /** The ids of the writes that were acknowledged before it was sent, and that it should have returned but did not. */
  missed: Array<number>,
};

/** What the logs picture shows of the selected group besides its logs. */
export type RecentChanges = {
  /** The views whose view change can be recalled, in ascending order. */
  views: Array<View>,
  /** The view change that is in progress or has just ended. */
  current: View | null,
  truncated: Array<TruncatedEntry>,
  fetches: Array<Fetch>,
  /** The newest ops of the most advanced log. Empty unless a clock is skewed. */
  timestamps: Array<TimestampStep>,
};

export type RecoveredSlot = {
  slot: number,
  op: Op,
  found: SlotFinding,
  /** A crash tore the unreadable block. Only the simulator knows this, and fills it in. */
  is_torn: boolean,
  action: SlotAction,
  /** The code of the disabled rule that changed the action. */
  mutation: string | null,
};

/** A region, and what is in it. */
export type RegionFrame = {
  /** `A`, `B` or `C`. */
  name: string,
  replicas: Array<ReplicaId>,
  clients: Array<ClientId>,
  /** The one-way latency to regions A, B and C. */
  latency_ticks: Array<number>,
};

/** A run without some of its faults. */
export type Removal = {
  /** Such as `R1 crashed`. */
  label: string,
  /** The ids of those that the strip lists. */
  faults: Array<number>,
  /** The first tick in which it differs from the run. */
  start: Tick,
  /** All of its actions, in script syntax. */
  acts: string,
};

/** A replica's log repair request. `times` counts consecutive requests that started at the same op. */
export type RepairRequestFrame = {
  to: ReplicaId,
  from: Op,
  through: Op,
  times: number,
};

/** A replica's role, and what it holds of the subject. */
export type ReplicaCell = {
  role: LaneRole,
  /** Zero if it is down, recovering or a spare. */
  view: View,
  is_paused: boolean,
  /** Whether a network partition separates it from a majority of the replicas. */
  is_cut_off: boolean,
  /** Absent if it holds neither the subject nor a rival entry, and shows no lost copy. */
  entry: CellEntry | null,
  /** The whole cell in words, such as `primary of view 1, has committed “milk” as op 13`. */
  text: string,
};

export type ReplicaFault = {
  label: string,
  /** The tool that injects it, or for a replica that is down, `restart`. */
  tool: string,
  is_on_disk: boolean,
  /** The button that undoes it, and its actions. */
  button: string,
  undo: Array<string>,
};

export type ReplicaFrame = {
  id: ReplicaId,
  up: boolean,
  paused: boolean,
  status: ReplicaStatus,
  primary: boolean,
  view: View,
  log_view: View,
  durable_view: View,
  durable_log_view: View,
  head: Op,
  /** The log has no missing bodies up to this op. */
  held: Op,
  /** Ops from here to the head are verified against the hash chain. */
  proven_from: Op,
  commit_min: Op,
  commit_max: Op,
  checkpoint: Op,
  journal_limit: Op,
  transfer: TransferFrame | null,
  asked: RepairRequestFrame | null,
  incarnation: Incarnation,
  writes_pending: number,
  inbox: number,
  abdicated: boolean,
  timers: Array<TimerFrame>,
  /** Senders of the StartViewChange votes that this replica holds. */
  leave_votes: Array<ReplicaId>,
  /** Senders of the DoViewChange messages that this replica holds. */
  log_votes: Array<ReplicaId>,
  acks: Array<AckFrame>,
  log: Array<OpFrame>,
  /** Entries outside `log` that stay on screen: the latest messages, recently checkpointed ops, and ops that are only in the WAL, which may be above the head. */
  pinned: Array<OpFrame>,
  sessions: Array<SessionFrame>,
  digest: Checksum,
  clock: ClockFrame,
  disk: DiskStatus,
};

/** A replica's index, from 0. */
export type ReplicaId = number;

/** A set of replicas, stored as a bitmask and serialized as a list. */
export type ReplicaSet = Array<number>;

/** A replica's protocol status, extended with `Booting` and `Crashed`. */
export type ReplicaStatus = "normal"
  | "view-change"
  | "recovering"
  | "recovering-head"
  | "rebuilding"
  | "booting"
  | "crashed";

/** A message from a job to the page. */
export type Report = {
  "kind": "played",
  seeds: number,
  found: Array<Finding>,
  /** The next seed to run. */
  next: number,
}
  | {
  "kind": "shrinking",
  stage: string,
  runs: number,
  left: number,
}
  | {
  "kind": "shrunk",
  link: string,
  acts: Array<string>,
  test: string | null,
  isMinimal: boolean,
  replicas: number,
  clients: number,
  steps: Array<string>,
  failure: string | null,
  notes: Array<string>,
}
  | {
  "kind": "asked",
  moments: Array<Sample>,
}
  | {
  "kind": "jumped",
  jumps: Array<Jump>,
}
  | {
  "kind": "search-begun",
  goal: string,
  start: number,
  notes: Array<string>,
}
  | {
  "kind": "searched",
  attempts: number,
  ticks: number,
  /** The number of this worker's next attempt. */
  next: number,
  hit: SearchHit | null,
}
  | {
  "kind": "continued",
  continuation: Continuation,
}
  | {
  "kind": "measured",
  runs: Array<string>,
}
  | {
  "kind": "crash-points-listed",
  operations: Array<DiskOperation>,
  cases: number,
}
  | {
  "kind": "crash-cases-finished",
  results: Array<CaseResult>,
}
  | {
  "kind": "rule-progress",
  progress: RuleProgress,
}
  | {
  "kind": "rule-checked",
  progress: RuleProgress,
  outcome: RuleOutcome,
}
  | {
  "kind": "refused",
  text: string,
}
  | {
  "kind": "over"
}
  | {
  "kind": "survived",
  survival: Survival,
};

/** A client's sequence number for a request. It increases within a session. */
export type RequestNumber = number;

/** The outcome so far of a request that a scripted action submitted. */
export type RequestState = "pending"
  | "acknowledged"
  | "lost"
  | "unknown";

/** One row of the event log. */
export type Row = {
  /** The event's sequence number in the run. */
  number: number,
  tick: Tick,
  /** The step within the tick, or zero for the end of the tick. */
  step: number,
  class: EventClass,
  /** Whether this is a major event, which the timeline shows and screen readers announce. */
  big: boolean,
  /** The replica at which the event occurred. */
  replica: ReplicaId | null,
  /** The client at which the event occurred, or which it concerns. */
  client: ClientId | null,
  /** The event's description, without its subject. */
  text: string,
  /** The packet's name in scripts, such as `0to1.57`. */
  packet: string | null,
  /** Whether the packet was delivered, or why it was dropped. */
  fate: PacketOutcome | null,
  from: string | null,
  to: string | null,
  kind: MessageKind | null,
  /** The number of the event that caused this one. */
  cause: number | null,
  view: View | null,
  op: Op | null,
  /** The event's consensus group, or `None` if it affects all groups. */
  group: GroupId | null,
  /** The source of the action, for an action event. */
  by: Actor | null,
  /** The applied action, in script syntax. */
  act: string | null,
  /** The reason that an action was rejected. */
  refused: string | null,
  /** Whether the replica is now running. Set only when that changes. */
  up: boolean | null,
  /** The highest op that the replica now knows to be committed. Set only when that changes. */
  commit: Op | null,
  /** How long the client waited for this reply. */
  waited_ticks: number | null,
};

/** A decision of the failed run that the built-in rule would have made otherwise. */
export type RuleDecision = {
  rule: RuleName,
  /** The expression. */
  text: string,
  tick: Tick,
  replica: ReplicaId,
  situation: string,
  conclusion: string,
  /** The columns of the tiles. */
  ops: Array<Op>,
  /** One for each log, or a single one for the other rules. */
  rows: Array<RuleRow>,
};

export type RuleEntry = {
  id: MutationId,
  topic: string,
  name: string,
};

export type RuleFailure = {
  stage: RuleStage,
  seed: number | null,
  /** Names the run. */
  title: string,
  harm: RuleHarm,
  headline: string,
  harm_text: string,
  invariant: string | null,
  /** The shrunk run with the rules, at the tick of the harm. */
  link: string,
  tick: Tick,
  /** Its actions in words. */
  steps: Array<string>,
  decision: RuleDecision | null,
};

export type RuleHarm = "lost-write"
  | "executed-twice"
  | "unsafe"
  | "stops-serving"
  | "arithmetic";

/** A rule that can be written. */
export type RuleInfo = {
  name: RuleName,
  /** Its URL key. */
  key: string,
  question: string,
  /** The start of a sentence that the expression completes. */
  lead: string,
  note: string,
  names: Array<RuleInput>,
  /** The operators and digits that deserve a button. */
  symbols: Array<string>,
  /** The wrong expression to start from. */
  start: string,
  /** The planted bugs that the rule fixes. */
  mutations: Array<MutationId>,
  hints: Array<string>,
  /** One right expression. No check reads it. */
  answer: string,
  /** The names of its scripted cases. */
  cases: Array<string>,
  seeds: number,
};

export type RuleInput = {
  name: string,
  meaning: string,
};

/** A decision that a written rule can make. */
export type RuleName = "commit"
  | "new-request"
  | "log";

export type RuleOutcome = {
  "kind": "passed",
  summary: string,
  notes: Array<string>,
}
  | {
  "kind": "failed",
  failure: RuleFailure,
};

export type RuleProgress = {
  steps: Array<RuleStep>,
  /** Seeds run in order, from 1. */
  seeds_passed: number,
  seeds: number,
  is_shrinking: boolean,
};

export type RuleRead = {
  name: string,
  value: number,
  is_used: boolean,
};

/** One evaluation of a rule. */
export type RuleRow = {
  replica: ReplicaId,
  /** Every name that the rule could read. */
  reads: Array<RuleRead>,
  gives: string,
  is_chosen: boolean,
  /** One for each column. Null beyond the log's end. */
  tiles: Array<RuleTile | null>,
};

export type RuleStage = "attack"
  | "case"
  | "seeds";

/** One line of the checklist. */
export type RuleStep = {
  stage: RuleStage,
  name: string,
  state: RuleStepState,
};

export type RuleStepState = "waiting"
  | "running"
  | "passed"
  | "failed";

export type RuleTile = {
  op: Op,
  /** Null if no DoViewChange lists the entry. */
  view: View | null,
  /** The message, if a script wrote it. */
  text: string | null,
  /** As far as its replica knows. */
  is_committed: boolean,
  is_lost: boolean,
};

/** The verdict on an attempt. */
export type Ruling = {
  outcome: RulingOutcome,
  /** A sentence for the player. */
  reason: string,
  /** The tick at which the attempt was decided. Later actions do not count. */
  tick: number,
  /** The last tick of the setup script. */
  start: number,
  /** Each tick that has actions, with the budget used so far. */
  spent: Array<[number, number]>,
  /** The first and last tick of each stretch in which the goal was true. */
  streaks: Array<[number, number]>,
};

/** How an attempt ended. */
export type RulingOutcome = "solved"
  | "no-actions"
  | "not-reached"
  | "out-of-time"
  | "over-budget"
  | "forbidden-tool"
  | "changed-setup"
  | "invalid-challenge";

/** What a run has come to so far. The view changes are those of the selected group. */
export type RunOutcome = {
  /** The longest that any client waited for a reply, in ticks. */
  wait: number,
  /** Whether that wait has not ended. */
  is_waiting: boolean,
  /** The acknowledged writes. */
  writes: number,
  /** The replies to clients, apart from session registrations. */
  replies: number,
  /** The length of the run so far. */
  ticks: number,
  /** The acknowledged ops that faults destroyed. Null after a violation, which reports its own loss. */
  lost_ops: number | null,
  view_changes: number,
  /** The code of the first violated invariant. */
  violation: string | null,
};

/** One run in the distribution of a metric. */
export type RunPoint = {
  /** The run's seed minus the first seed. */
  seed_offset: number,
  /** `None` if the run never recovered. */
  value: number | null,
};

/** The outcome of the runs reseeded at one tick. */
export type Sample = {
  tick: number,
  /** The number of reseeded runs. */
  futures: number,
  /** The reseed numbers of the runs that met the condition. */
  came: Array<number>,
  /** The 95% confidence interval of the probability. */
  interval: [number, number],
};

/** A side effect of a poll or tick phase that the event log does not show. */
export type ScheduleEffect = {
  "kind": "timer",
  sequence: number,
  disk: number | null,
}
  | {
  "kind": "spawn",
  replica: ReplicaId,
  name: string,
}
  | {
  "kind": "arrival",
  replica: ReplicaId,
  message: string,
  entry: ShardId,
  owner: ShardId,
}
  | {
  "kind": "hop",
  message: string,
  owner: ShardId,
}
  | {
  "kind": "crash",
  replica: ReplicaId,
  dropped: Array<TaskView>,
  unsynced: Array<string>,
};

/** One poll or one tick phase, and the executor's state after it. */
export type ScheduleEntry = {
  phase: TickPhase,
  /** `None` for a phase without polls. */
  poll: TaskPoll | null,
  /** The number of polls that this entry summarises because the tick has too many to list. */
  omitted_polls: number,
  /** The side effects of the poll or phase, in order. */
  effects: Array<ScheduleEffect>,
  /** The numbers of the events that the poll or phase added to the event log. */
  events: {
    start: number,
    end: number,
  },
  /** Timeline steps completed in this tick. */
  step: number,
  /** Polls used in the latest round. */
  budget_used: number,
  /** The schedule hash so far. */
  hash: Checksum,
  /** Tasks that are new or changed since the previous entry. */
  changed: Array<TaskView>,
  /** Tasks that finished or were dropped. */
  ended: Array<[number, number]>,
  /** Inbox lengths, by replica and shard. */
  inboxes: Array<Array<number>>,
};

/** An attempt that reached the goal. */
export type SearchHit = {
  /** Lower is better. No attempt with a higher number can beat this hit. */
  rank: number,
  /** The attempt's number, from 0. */
  attempt: number,
  /** The new actions, as a script for [`Search::shrink`]. */
  script: string,
};

/** Statistics for one second of virtual time. */
export type SecondStats = {
  /** Messages delivered, by type, in the order of [`MessageKind::ALL`]. */
  delivered: Array<number>,
  /** The number of replies that clients accepted. */
  replies: number,
  /** Median (p50) reply latency. */
  median_ticks: number,
  /** Maximum reply latency. */
  slowest_ticks: number,
};

export type SenderCell = {
  entry: TableEntry | null,
  vote: Vote | null,
  /** The new log does not have this entry. */
  is_dropped: boolean,
};

export type SenderRow = {
  standing: LogStanding,
  log_view: View,
  head: Op,
  commit: Op,
  /** Whether the sender's nacks count. */
  is_trusted: boolean,
  /** One per column. Empty if no DoViewChange has arrived. */
  cells: Array<SenderCell>,
  /** What a written rule gives for this log. */
  rank?: string,
};

/** What a sentence is about. */
export type SentenceKind = "fault"
  | "fault-end"
  | "operation"
  | "request"
  | "prepare"
  | "replicate"
  | "commit"
  | "reply"
  | "other-reply"
  | "copy-lost"
  | "recovery"
  | "vote"
  | "merge"
  | "view-start"
  | "catch-up"
  | "result"
  | "decision"
  | "harm"
  | "summary";

/** Everything in the selected group that overlaps a range of ticks, oldest first. */
export type Sequence = {
  /** How far the run had come. */
  now: Tick,
  /** The first tick of which nothing has been forgotten. */
  retained_from: Tick,
  replicas: number,
  clients: number,
  own_client: ClientId | null,
  arrows: Array<Arrow>,
  waits: Array<LaneWait>,
  decisions: Array<LaneDecision>,
};

/** Per-second statistics, their percentiles, the highest-latency replies, and outages. */
export type Series = {
  seconds: Array<SecondStats>,
  slowest: Array<SlowReply>,
  /** In ticks, over all replies. */
  latency: Percentiles | null,
  outages: Array<ClientWait>,
  /** The worst few, with those that continue first. */
  worst_outages: Array<Outage>,
  /** A longer wait for a reply is an outage. */
  outage_threshold_ticks: number,
  /** Deliveries per second, by message type. */
  delivered: Array<Percentiles | null>,
};

export type SessionFrame = {
  client: number,
  session: Op,
  request: RequestNumber,
};

export type SettingEntry = {
  key: string,
  /** The heading of its section. */
  topic: string,
  topic_id: SettingTopic,
  meaning: string,
  label: string,
  /** How a slider shows the value. `None` if it has no slider. */
  unit: SliderUnit | null,
  /** The useful range, which can be narrower than the valid one. */
  min: number,
  max: number,
  /** The keywords, if the value is one. */
  options: Array<string>,
  /** The meaning without its unit or keywords. */
  summary: string,
  is_probability: boolean,
  /** Whether a value above zero causes random faults. */
  is_fault_source: boolean,
  /** The current value, as written in a share URL. */
  value: string,
  /** Whether the `set` action can change this setting during a run. */
  live: boolean,
};

/** What a value must be. Numbers are as the `set` action takes them. */
export type SettingLimit = {
  "is": "range",
  min: number,
  max: number,
  unit: SettingUnit,
}
  | {
  "is": "at-least",
  other: string,
  factor: number,
  bound: number,
}
  | {
  "is": "above",
  other: string,
  bound: number,
}
  | {
  "is": "needed-by",
  other: string,
};

/** A setting whose value is invalid. */
export type SettingRefusal = {
  /** Its URL key. */
  key: string,
  /** The valid values, as an error message gives them. */
  expected: string,
  /** Null if `expected` names neither a unit nor another setting. */
  limit: SettingLimit | null,
};

export type SettingTerm = {
  label: string,
  detail: string,
  /** The allowed values, or the default for a numeric setting. */
  values: Array<string>,
  /** Whether the `set` action can change this setting during a run. */
  live: boolean,
};

/** The section of the page that shows a setting, in display order. */
export type SettingTopic = "crashes"
  | "network"
  | "partitions"
  | "disks"
  | "clocks"
  | "workload"
  | "deployment"
  | "timeouts"
  | "limits";

export type SettingUnit = "ppm"
  | "ticks";

/** A shard's index within its replica, 0 to 3. */
export type ShardId = number;

/** The settings of a replica's shards, the event loops that divide its consensus groups among them. */
export type Shards = {
  /** The number of shards per replica, 1 to 4. */
  count: number,
  /** The capacity of the channel on which a shard receives frames from the other shards. */
  channel_frames_max: number,
};

/** From best to worst. */
export type SideVerdict = "commits-without-quorum"
  | "commits"
  | "elects"
  | "unreached"
  | "quorum"
  | "too-few-to-commit"
  | "too-few-to-elect"
  | "no-quorum"
  | "stalls"
  | "unknown";

export type SliderOffer = {
  key: string,
  label: string,
  /** The ends of its range, as one would type them. */
  min: string,
  max: string,
  /** Where a figure should stop, for the run to recover at any value. */
  horizon: number,
  /** Of a setting. */
  topic: SettingTopic | null,
  /** The actions that begin its fault. */
  acts: Array<string>,
  is_length: boolean,
};

export type SliderUnit = "percent"
  | "ticks"
  | "count";

/** What a boot did with a WAL slot. */
export type SlotAction = "keep"
  | "rewrite-header"
  | "keep-and-abstain"
  | "fetch"
  | "truncate"
  | "discard";

/** What a boot found in a WAL slot. */
export type SlotFinding = "intact"
  | "both-unreadable"
  | "append-unfinished"
  | "prepare-unreadable"
  | "prepare-missing"
  | "header-unreadable"
  | "header-missing"
  | "header-mismatch"
  | "beyond-wal";

/** One WAL slot: its block in the prepare ring and in the header ring. */
export type SlotView = {
  slot: number,
  prepare: BlockView,
  header: BlockView,
};

/** One of the slowest replies of a run. */
export type SlowReply = {
  /** The tick in which the client accepted the reply. */
  tick: Tick,
  client: ClientId,
  group: GroupId,
  /** The request's op, or `None` if the primary replied without replicating it. */
  op: Op | null,
  /** The latency since the request was first sent. */
  waited_ticks: number,
};

/** One of the two on-disk snapshot slots. */
export type SnapshotSlotView = {
  place: number,
  state: BlockState,
  /** The op at which the snapshot was taken. */
  op: Op | null,
  bytes: number | null,
};

/** A line of the Rust source. */
export type SourceLine = {
  /** Relative to the repository's root. */
  path: string,
  /** From 1. A test fails if it is zero, which means that the code has moved. */
  line: number,
};

/** A stretch of text in one style. */
export type Span = {
  /** Plain text, never markup. */
  text: string,
  /** Any of `em`, `strong`, `del` and `code`. */
  styles: Array<"em" | "strong" | "del" | "code">,
  /** An HTTP or HTTPS URL. Links with other schemes are dropped. */
  url: string | null,
};

/** The presentation of a sequence of cards. Card numbers are 1-based, and 0 is the cover. */
export type Staging = {
  /** When each card appears, for `Simulation::card_stops`: per card, the number of completed actions and the triggers of its `Wait:` lines, such as `3 5_when-r1-primary_a5`. With `_b2`, a card appears 2 ticks earlier. */
  stops: string,
  cues: Array<Cue>,
  playback: Array<PlaybackCue>,
  /** The cards below a "Break it" heading. */
  broken: BrokenRun | null,
  /** The cards that wait for the reader, in order. */
  questions: Array<StoryQuestion>,
  /** The answers that have their own actions and cards. */
  alternatives?: Array<StoryAlternative>,
  /** The cards that have a `Subject:`, `Marks:`, `Decider:` or `Write:` line, in order. */
  marked: Array<MarkedCard>,
  /** The story's `Terms:`. Without them, the page takes them from the cards that name no marks. */
  terms?: Array<StoryTerm>,
  /** Absent if the story states none, and may be in English. */
  language?: StoryLanguage,
  /** The texts that the story's actions and buttons send, which tell a quoted write from other quotations. */
  writes?: Array<string>,
};

/** Stall counts by cause. Serialized by name, so that adding a cause keeps saved results valid. */
export type StallCounts = Record<string, number>;

/** What a replica has of one group in one place. */
export type StorageLayer = {
  name: string,
  /** What a crash does to it. */
  fate: string,
  /** Such as `view 1`. */
  view: string | null,
  /** The last op of an intact snapshot. */
  snapshot: Op | null,
  /** How many entries before `entries` are not listed. */
  earlier: number,
  /** In ascending order: the last ones, and the first that is damaged or missing. */
  entries: Array<StoredEntry>,
};

/** Where a block of an entry is. */
export type Stored = "absent"
  | "memory"
  | "cached"
  | "fsynced"
  | "written-back"
  | "torn"
  | "corrupt"
  | "misdirected";

export type StoredEntry = {
  op: Op,
  view: View | null,
  checksum: Checksum | null,
  word: string | null,
  state: StoredState,
};

export type StoredState = "committed"
  | "uncommitted"
  | "header"
  | "missing"
  | "damaged"
  | "at-risk"
  | "stale";

/** An answer of a quiz that changes the run, and the cards that narrate the result. */
export type StoryAlternative = {
  /** The 1-based line number of its heading. */
  line: number,
  /** The 1-based number of the card with the quiz. */
  card: number,
  /** The index of the answer in that quiz. */
  answer: number,
  /** Each action, with the number of ticks from that card to it. */
  actions: Array<[number, string]>,
  /** The text below its heading. */
  hook: string,
  /** The first one's wait starts at the card with the quiz. */
  cards: Array<Card>,
  formatted: Array<Formatted>,
  staging: Staging,
};

/** A parsed story, as the page receives it. */
export type StoryDocument = {
  title: string,
  hook: string,
  shelf: string,
  tags: Array<string>,
  level: "beginner" | "intermediate" | "advanced" | null,
  link: string,
  action_lines: Array<number>,
  rules: Array<string>,
  sources: Array<string>,
  challenge_fields?: Array<Field>,
  lesson?: LessonPlan,
  problems: Array<Problem>,
  cards: Array<Card>,
  formatted: Array<Formatted>,
  /** When each card appears, for `Simulation::card_stops`: per card, the number of completed actions and the triggers of its `Wait:` lines, such as `3 5_when-r1-primary_a5`. With `_b2`, a card appears 2 ticks earlier. */
  stops: string,
  cues: Array<Cue>,
  playback: Array<PlaybackCue>,
  /** The cards below a "Break it" heading. */
  broken: BrokenRun | null,
  /** The cards that wait for the reader, in order. */
  questions: Array<StoryQuestion>,
  /** The answers that have their own actions and cards. */
  alternatives?: Array<StoryAlternative>,
  /** The cards that have a `Subject:`, `Marks:`, `Decider:` or `Write:` line, in order. */
  marked: Array<MarkedCard>,
  /** The story's `Terms:`. Without them, the page takes them from the cards that name no marks. */
  terms?: Array<StoryTerm>,
  /** Absent if the story states none, and may be in English. */
  language?: StoryLanguage,
  /** The texts that the story's actions and buttons send, which tell a quoted write from other quotations. */
  writes?: Array<string>,
};

/** The language of a story's own words. */
export type StoryLanguage = {
  /** For HTML's `lang`. Empty if the story is in a language that it does not state. */
  tag: string,
  /** For HTML's `dir`. */
  direction: "ltr" | "rtl" | "auto",
};

/** A card that replaces a [`Question`] while its conditions hold. Its text may have placeholders. */
export type StoryOutcome = {
  formatted: Array<Formatted>,
  /** Its `Subject:`, in place of the waiting card's. */
  subject?: string,
  /** Its `Subject:` and `Marks:` as values. */
  marked: MarkedCard,
  /** Whether it says `Pause: yes`. */
  pauses?: boolean,
  /** The 1-based line number of the card's heading. */
  line: number,
  title: string,
  /** The narration, one paragraph per line. */
  text: string,
  /** The choices of the card's quiz, if it has one. */
  answers: Array<Answer>,
  /** The card's action buttons. */
  invites: Array<ActionButton>,
  /** The number of script actions that have run when the card appears. */
  after_actions: number,
};

/** An error in one line of a story. */
export type StoryProblem = {
  /** The 1-based line number. */
  line: number,
  /** A description of the invalid text. */
  found: string,
  /** A description of valid text. */
  expected: string,
};

/** A card that waits for the reader, and the cards that can answer it. */
export type StoryQuestion = {
  /** The 1-based number of the card that waits. */
  card: number,
  /** For `frame::choose_outcome`: each outcome's conditions and placeholders, such as `lost-write serving_{primary}`. */
  conditions: string,
  outcomes: Array<StoryOutcome>,
};

/** A description of each action in the story's script. */
export type StorySteps = {
  steps: Array<string>,
};

/** A term that a story's pictures use in place of a plainer one. */
export type StoryTerm = "majority"
  | "executed"
  | "fsync"
  | "page cache"
  | "headers";

/** The progress of the story's script. */
export type StoryView = {
  name: string | null,
  done: number,
  steps: number,
  /** Why the script failed. The verdict omits this once an invariant is violated. */
  stuck: string | null,
};

/** What happened in a range of ticks. The roles are those of the selected group. */
export type Strip = {
  /** How far the run had come. */
  now: Tick,
  replicas: number,
  headline: StripHeadline,
  /** For each column with a reply, a tick in it and its highest latency. */
  replies: Array<[Tick, number]>,
  /** For each column with faults that are not listed, a tick in it and their number. */
  brief_faults: Array<[Tick, number]>,
  /** A longer wait is an outage. */
  outage_ticks: number,
  /** Oldest first, like `faults`. */
  outages: Array<StripOutage>,
  /** By replica, and then by tick. */
  roles: Array<StripRole>,
  faults: Array<StripFault>,
  /** Those that overlap an outage and are wide enough to be seen, and loops of state transfers. */
  timeouts: Array<LaneWait>,
  /** The user's typed writes, and those of their actions that were refused. */
  actions: Array<StripAction>,
  /** The tick of the run's first violation. */
  violation: Tick | null,
};

/** An action of the user that is no fault of the strip. */
export type StripAction = {
  tick: Tick,
  /** In script syntax, with its tick. */
  act: string,
  /** Such as `C0 sends “hello”`. */
  label: string,
  /** The text of a typed write. */
  text: string | null,
  /** Why it had no effect. */
  refusal: string | null,
  /** The lane on which it is drawn. Null for the clients'. */
  replica: ReplicaId | null,
};

/** A fault, or another action that can cause an outage. */
export type StripFault = {
  id: number,
  from: Tick,
  /** Null if it lasts. It equals `from` if the fault blocks nothing by lasting. */
  until: Tick | null,
  /** The lanes on which it is drawn. Empty for the clients' lane. */
  replicas: ReplicaSet,
  /** Whether it affects links or a packet. */
  is_network: boolean,
  /** The sender's and the receiver's lane, for each directed link that it affects. */
  links: Array<[string, string]>,
  /** Null for an action that does not last. */
  kind: string | null,
  icon: FaultIcon,
  /** Such as `cut off`, or empty. */
  word: string,
  /** Such as `R2 cut from R0, R1`. */
  label: string,
  /** Null if a replica stopped by itself. */
  by: Actor | null,
  /** The verb that injected it, whose tool says what it does. Empty if a replica stopped by itself. */
  verb: string,
  /** The user's action that began it, with its tick. */
  act: string | null,
};

/** The totals of the whole run. */
export type StripHeadline = {
  /** Such as `412 writes acknowledged`. */
  acknowledged: string,
  /** Such as `0 lost`. */
  lost: string,
  /** Such as `95 reads`, or empty. */
  reads: string,
  /** The remaining replies, such as `1 registration, 2 expected errors`, or empty. */
  others: string,
  /** The two parts of `others`. Each may be empty. */
  registrations: string,
  refusals: string,
  is_harmed: boolean,
};

/** The outage of one or more clients. */
export type StripOutage = {
  from: Tick,
  /** Null while a client still waits. */
  until: Tick | null,
  /** Such as `no reply for 5.6 s`. */
  title: string,
  /** Such as `5.6 s`. */
  length: string,
  /** The longest wait, which `length` rounds. */
  ticks: number,
  /** Such as `C1` or `3 clients`. Null if all clients waited. */
  who: string | null,
};

export type StripRole = {
  replica: ReplicaId,
  role: LaneRole,
  /** Decides the colour. */
  view: View,
  /** Such as `view 3`. */
  name: string,
  from: Tick,
  /** Null if it lasts. */
  until: Tick | null,
};

export type SuperblockCopyView = {
  copy: number,
  state: BlockState,
  sequence: number | null,
  view: View | null,
  log_view: View | null,
  commit_max: Op | null,
  checkpoint: Op | null,
  incarnation: Incarnation | null,
};

/** What the seeds that passed went through, in total. */
export type Survival = {
  crashes: number,
  lost_packets: number,
  disk_faults: number,
  view_changes: number,
  commits: number,
  /** Without session registrations, which also commit. */
  replies: number,
  /** Seeds without any such reply, and so without an acknowledged write. */
  seeds_without_replies: number,
  /** Actions that were impossible at their tick. */
  skipped_actions: number,
  /** Seeds whose faults destroyed acknowledged ops, which is no violation. */
  seeds_with_loss: number,
  /** Seeds that ended in an expected stall. */
  seeds_stalled: number,
};

/** The time for which one reason suspended the check of a liveness invariant. */
export type Suspension = {
  invariant: Invariant,
  /** The name of the reason, such as `timeouts`. */
  reason: string,
  /** The reason, as a clause. */
  text: string,
  /** The ticks in which it applied to at least one group. */
  ticks: number,
  /** Whether it applied at the latest periodic check. */
  is_current: boolean,
};

/** A log entry, as far as its header tells. */
export type TableEntry = {
  op: Op,
  view: View,
  checksum: Checksum,
  client: ClientId,
  /** Zero for a session registration. */
  request: RequestNumber,
  /** The message, if a user wrote it. */
  text: string | null,
  /** The next members, if the entry is a handover. It then has no client or request. */
  hands_over_to?: ReplicaSet,
};

/** One scheduling decision. */
export type TaskPoll = {
  /** The poll's number within the tick, starting at 1. */
  number: number,
  /** The task that ran, as it was before the poll. */
  task: TaskView,
  /** The tasks that could have run, in wake order. */
  ready: Array<[number, number]>,
  /** The scheduler's random choice. It differs from `task` if a `pick` action overrode it. */
  drawn: [number, number],
};

/** What a task does. Tasks of one kind can share a lane. */
export type TaskVerb = "task"
  | "pump"
  | "boot"
  | "check"
  | "open"
  | "append"
  | "write"
  | "serve";

/** A task between polls. */
export type TaskView = {
  id: [number, number],
  replica: ReplicaId,
  shard: ShardId,
  /** For example `pump` or `append g0 op 3`. */
  name: string,
  /** What the task is blocked on, or `None` if it is ready. */
  waits_for: string | null,
  /** The same as data. */
  wait: TaskWait | null,
  kind: TaskVerb,
  /** The group for which it works, such as `g0` or `meta`. */
  group: string | null,
  /** The op that it appends. */
  op: Op | null,
  /** What else it works on, such as `snapshot`. */
  object: string | null,
};

/** What would wake a task. If nothing is set, nothing will. */
export type TaskWait = {
  /** Whether its replica is paused. Nothing else is then set. */
  resume: boolean,
  disk: DiskWait | null,
  inbox: boolean,
  /** When its timer fires. */
  timer: Tick | null,
};

export type Term = {
  label: string,
  detail: string,
};

/** Time in ticks of 10 ms. */
export type Tick = number;

/** The phases of a tick, in order. */
export type TickPhase = "start"
  | "faults"
  | "time"
  | "first-round"
  | "deliver"
  | "second-round"
  | "drain";

/** Everything that the executor did in one tick. */
export type TickSchedule = {
  tick: Tick,
  /** The number of shards per replica. */
  shards: number,
  /** The poll budget of one round, which runs tasks until none is ready. */
  budget: number,
  /** The number of polls in all earlier ticks. */
  polls_before: number,
  /** The number of polls in this tick. If there are very many, `moments` lists only the first. */
  polls: number,
  /** The seed of each PRNG stream by name, as of the end of the tick. */
  seeds: Array<[string, Checksum]>,
  /** The state before the tick, then after each poll and each phase without polls. */
  moments: Array<ScheduleEntry>,
};

export type Timer = "heartbeat"
  | "heartbeat-wait"
  | "view-change-wait"
  | "start-view-change-resend"
  | "do-view-change-resend"
  | "prepare-resend"
  | "abdicate"
  | "probe"
  | "repair-retry"
  | "state-retry"
  | "ping";

/** A running timer, with `left` of `of` ticks remaining. */
export type TimerFrame = {
  timer: Timer,
  left: number,
  of: number,
};

export type TimestampStep = {
  op: Op,
  /** The op's timestamp minus that of the op before it. */
  micros: number,
};

/** A verb with all of its arguments chosen but its target. */
export type ToolText = {
  name: string,
  needs: Needs,
  /** The action, with `#` for the target, `@` for its last op and `%` for a wrong cluster size. */
  action: string,
  label: string,
  hint: string,
  /** Whether it is also in the toolbar's menu. */
  is_in_menu: boolean,
};

/** Counters for a whole run. */
export type Totals = {
  commits: number,
  view_changes: number,
  crashes: number,
  restarts: number,
  /** Op bodies fetched by log repair. */
  repairs: number,
  /** Replies accepted by clients, excluding session registrations. */
  replies: number,
  delivered: number,
  /** Packets that were not delivered, for any reason. */
  lost: number,
  /** Actions and random faults applied. */
  acts: number,
  /** Story and user actions that were rejected when they came due. */
  acts_refused: number,
  /** Client sessions that were lost and replaced. */
  sessions_lost: number,
  /** Ops compared between at least two replicas. */
  ops_compared: number,
  /** The part of `ops_compared` that belongs to the metadata group. */
  metadata_ops_compared: number,
  /** Topic messages held by two or more replicas at the end, and compared with those sent. */
  messages_compared: number,
  /** Disk blocks that were corrupted, torn, erased, overwritten or never persisted. */
  disk_faults: number,
  /** Damaged ops that were repaired on disk. */
  ops_mended: number,
  /** Disks that were wiped. Wiping one again before its replica has restarted does not count. */
  wipes: number,
  /** Groups rebuilt on a replica after a wipe. */
  rebuilds: number,
  /** Writes that a crash tore. */
  torn_writes: number,
  /** Failed fsyncs. Each makes its replica exit. */
  failed_syncs: number,
  /** Reads that failed and were retried. */
  failed_reads: number,
  /** Snapshots and new groups that had to wait because the disk was full. */
  waits_for_room: number,
  /** Checkpoints that became durable. */
  checkpoints: number,
  /** Completed state transfers. */
  transfers: number,
  /** Random faults, excluding packet loss. */
  injected: number,
  /** Packets dropped by random packet loss. */
  dice_lost: number,
  /** Replicas whose final state was compared with the reference model. */
  replicas_compared: number,
  /** Client histories checked for linearizability, one per group. */
  histories: number,
  /** Operations in those histories. */
  history_ops: number,
  /** Operations in the longest history. */
  history_longest: number,
  /** Linearizability checks that reached their step limit. */
  histories_given_up: number,
  /** Histories skipped because of expected data loss, from ignored fsyncs or acks from memory. */
  histories_excused: number,
  /** Protocol decisions that differed because a rule was disabled. */
  mutated: number,
  /** Messages forwarded from the shard that received them to the one that owns their group. */
  hops: number,
  /** Messages dropped because the channel between two shards was full. */
  overflows: number,
  /** Successful logins. */
  logins: number,
  /** Rejected logins, indexed by the reason's position in [`LoginRefusal::ALL`]. */
  logins_refused: Array<number>,
  /** Requests rejected because the client was not logged in. */
  not_logged_in: number,
  /** Requests refused because another user had opened their session. */
  sessions_of_others: number,
  /** Acknowledged ops lost to `replicated` durability, or to more faults than VSR tolerates. */
  acked_ops_lost: number,
  /** Expected stalls that ended once all faults were healed. */
  stalls_recovered: StallCounts,
  /** Expected stalls that persisted after all faults were healed. */
  stalls_permanent: StallCounts,
};

/** The progress of a state transfer: `have` of `of` chunks are received. */
export type TransferFrame = {
  checkpoint: Op,
  have: number,
  of: number,
};

export type TruncatedEntry = {
  replica: ReplicaId,
  entry: TableEntry,
};

/** The figures of one variant, over the runs so far. Percentiles are `None` without samples. */
export type VariantSummary = {
  /** The varied settings as in a URL, such as `replicas=3`. */
  variant: string,
  label: string,
  /** What its fault profile does. It is empty unless the profile is varied. */
  detail: string,
  /** Whether a replication quorum and a view change quorum can miss each other. */
  unsafe_quorums: boolean,
  /** The number of runs. */
  seeds: number,
  /** From the fault to the first reply in a later view. Runs that never recovered count as slowest. */
  failover_ticks: Percentiles | null,
  /** The parts of the failovers that ended. */
  detection_ticks: Percentiles | null,
  view_change_ticks: Percentiles | null,
  client_retry_ticks: Percentiles | null,
  /** From the fault to the start of a later view. */
  new_view_ticks: Percentiles | null,
  /** Runs that ended while a client still waited for a reply. */
  never_recovered: number,
  /** Those of them in which the cluster was serving other clients. */
  runs_with_stranded_clients: number,
  /** One sample per run, which is 0 without an outage. */
  longest_outage_ticks: Percentiles | null,
  /** One sample per run, whether or not it was an outage. */
  longest_wait_ticks: Percentiles | null,
  /** Replies per second of the run length, without session registrations, averaged over the runs. */
  throughput: number,
  /** A client's time in outages per fault on the primary, averaged over the runs. `None` if an outage never ended. */
  outage_per_fault_ticks: number | null,
  /** A longer wait for a reply is an outage. It is the same in every variant. */
  outage_threshold_ticks: number,
  /** Over the requests of all runs, corrected for coordinated omission. */
  latency_ticks: Percentiles | null,
  /** Over the replies that ended no outage. */
  normal_latency_ticks: Percentiles | null,
  replies: number,
  /** Each latency in ticks, with its number of replies. */
  latency_histogram: Array<[number, number]>,
  /** Requests that were never answered. */
  unanswered: number,
  availability_ppm: number,
  /** The total of all runs. */
  view_changes: number,
  /** Acknowledged ops that a later view lacks, in all runs. */
  lost_ops: number,
  runs_with_lost_ops: number,
  /** The number of runs that violated an invariant. */
  violations: number,
  /** The codes of those invariants. */
  invariants: Array<string>,
  /** Runs in which an action was rejected, or never had a primary to hit. */
  runs_with_missed_actions: number,
  /** Runs in which the story's actions ran at their original ticks instead of on their triggers. */
  retimed_runs: number,
  /** Empty for the first variant. A metric that no seed has in both variants is left out. */
  versus_first: Array<MetricDifference>,
};

/** The outcome of a run. */
export type Verdict = {
  kind: VerdictKind,
  text: string,
};

export type VerdictCell = {
  verdict: OpVerdict,
  entry: TableEntry | null,
  copies: number,
  nacks: number,
  abstentions: number,
};

export type VerdictKind = "running"
  | "converged"
  | "violation"
  | "stuck"
  | "excused"
  | "vacuous"
  | "story-stuck"
  | "engine-fault"
  | "memory-limit";

/** A view number, like a term in Raft. The primary is the view modulo the replica count. If some machines are spares, or the members have changed, the number also encodes the view's configuration and members. Views still compare in order. Use [`View::count`] and [`View::primary`] to read one. */
export type View = number;

export type ViewChangeProgress = "in-progress"
  | "started"
  | "forfeited"
  | "abandoned"
  | "halted";

/** One view change, as its new primary saw it. */
export type ViewChangeTable = {
  view: View,
  primary: ReplicaId,
  progress: ViewChangeProgress,
  /** The number of DoViewChange messages that count towards the quorum. */
  have: number,
  need: number,
  /** The table's columns, in ascending order. Every log that arrived agrees on the other ops, or does not list them. */
  ops: Array<Op>,
  rows: Array<SenderRow>,
  /** What the primary did. `None` until it has tried to merge. */
  merge: MergeFrame | null,
  /** What it would have done with every rule enabled, if that is something else. */
  by_rule: MergeFrame | null,
  /** The codes of the disabled rules that make the difference. */
  mutations: Array<string>,
  /** The expression, if a written rule ranks the logs. */
  rule?: string,
};

/** A view number, taken apart. */
export type ViewParts = {
  /** 1 until the members first change. */
  configuration: number,
  /** Its number within the configuration. */
  count: number,
  members: ReplicaSet,
  primary: ReplicaId,
};

export type ViolationFrame = {
  /** A plain-language explanation: the affected request, its fate and the disabled rule to blame. */
  words: string,
  /** Whether a client could observe the violation. */
  felt: boolean,
  property: Invariant,
  /** When the violation was detected. */
  tick: Tick,
  group: GroupId,
  op: Op | null,
  /** The replicas involved. */
  replicas: ReplicaSet,
  /** A precise description, with op and view numbers. */
  text: string,
};

/** All terms that the story editor can autocomplete. */
export type Vocabulary = {
  verbs: Array<Term>,
  conditions: Array<Term>,
  /** The conditions again for each replica id, with that replica in place of R1. */
  conditions_by_replica: Array<Array<Term>>,
  goals: Array<Term>,
  /** The conditions that only an `Outcome:` line can use. */
  outcomes: Array<Term>,
  placeholders: Array<Term>,
  tools: Array<Term>,
  rules: Array<Term>,
  messages: Array<Term>,
  /** The keywords of a `Marks:` line. */
  marks: Array<Term>,
  /** The values of `Terms:`. */
  story_terms: Array<Term>,
  fields: Array<Term>,
  levels: Array<Term>,
  settings: Array<SettingTerm>,
  /** An example of each sentence that the diagnosis generates. */
  sentences: Array<string>,
};

/** A replica's report on one op in a [`DoViewChange`]. */
export type Vote = "present"
  | "nack"
  | "abstain";

/** Why a group is not committing. */
export type WaitCause = "no-quorum"
  | "recovering"
  | "primary-silent"
  | "view-change"
  | "untrusted-replicas"
  | "undecided-op"
  | "too-few-backups"
  | "blocked-disk"
  | "missing-acks"
  | "full-wal"
  | "client-cut-off"
  | "client-at-backup"
  | "no-reply"
  | "data-lost"
  | "evictions";

export type WaitKind = "disk"
  | "timeout"
  | "peers"
  | "reply";

export type WaitPart = {
  from: Tick,
  until: Tick,
  kind: WaitPartKind,
  text: string,
};

/** What a part of a wait was spent on. */
export type WaitPartKind = "heartbeat-timeout"
  | "view-change-timeout"
  | "abdication-timeout"
  | "probe-timeout"
  | "prepare-timeout"
  | "retry-timeout"
  | "no-quorum"
  | "fault"
  | "no-room"
  | "session"
  | "view-change"
  | "acks"
  | "attempts";

/** The newest entry of one WAL slot. */
export type WalCell = {
  slot: number,
  op: Op,
  view: View | null,
  prepare: Stored,
  header: Stored,
  /** The running replica's log has dropped this entry, which stays until it is overwritten. */
  is_truncated: boolean,
};

/** A run, told as the life of one request, op or replica. */
export type WhatHappened = {
  /** The question that asks for this subject again: `run`, an invariant's code, `loss`, `write.ID`, `outage.TICK` or that of a request. */
  subject: string,
  /** The group that the steps and cells are about. */
  group: GroupId,
  /** The outcome, without a full stop. */
  headline: string,
  /** Whether the outcome is a violation or lost data. */
  is_harm: boolean,
  /** When the outcome came, or `until` if it is still open. */
  outcome_at: Tick,
  /** The last tick that was replayed. */
  until: Tick,
  /** Sentences about the cluster, its random faults and its changed rules. */
  setup: Array<string>,
  /** What the cells show, such as `Each replica’s role, and its copy of “milk”`. */
  caption: string,
  /** In order, and at most eight. Empty if there has been no fault, write or change of view. */
  steps: Array<NarratedStep>,
  /** Counts the faults that no step names, such as `12 more faults`. */
  folded_label: string | null,
  /** Those faults, in order. Of the random ones, only the first are listed. */
  folded: Array<FoldedFault>,
  /** The request that the steps follow. */
  request: NarratedRequest | null,
  /** A subject that has become more important since this one was chosen. */
  offer: OfferedSubject | null,
};

/** The same comparison, in which a replica is paused for as long as an action has its disk hung or full. */
export type WithPauses = {
  /** The fragment of the run to repeat. */
  link: string,
  vary: string,
  /** Which faults the pauses replace, as a sentence. */
  replaced: string,
};

/** A preset mix of client requests, aimed at topic partitions, the metadata group or both. */
export type WorkloadPlane = "partition"
  | "metadata"
  | "mixed"
  | "uniform"
  | "lifecycle"
  | "consumer"
  | "producer";

export type WorkloadView = {
  load_per_million: number,
  plane: WorkloadPlane,
  durability: Durability,
  shell: boolean,
  retention: number,
  running: boolean,
};

export type WriteFrame = {
  client: ClientId,
  by: Actor | null,
  /** `None` for a generated payload. */
  text: string | null,
  state: RequestState,
  /** The op number in the reply. */
  op: Op | null,
  checksum: Checksum | null,
  id: number,
  stage: WriteStage,
  /** When it was given to its client. */
  tick: Tick,
  attempts: number,
  /** The latest entry that was made of it. */
  entry: PreparedEntry | null,
};

/** The last thing that happened to a scripted request. */
export type WriteStage = "queued"
  | "sent"
  | "stored"
  | "truncated"
  | "retried"
  | "acknowledged"
  | "lost"
  | "unknown";

/** The rule that a card asks for. */
export type WriteStep = {
  rule: RuleName,
  /** The expression that the editor starts with. */
  start: string,
};

/** A run's written rule, for display. */
export type WrittenRule = {
  name: RuleName,
  key: string,
  text: string,
  /** The decision and the expression. */
  sentence: string,
};
