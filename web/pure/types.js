/**
 * The shapes that cross from the engine, as JSDoc types: what `frame()`, `events()` and `verdict()` answer. Types alone:
 * must never hold code.
 */

/**
 * @typedef {object} Frame
 * @property {number} tick
 * @property {number} step
 * @property {string} hash
 * @property {string} schedule_hash
 * @property {number} virtual_micros
 * @property {string} seed
 * @property {number} replica_count
 * @property {number} client_count
 * @property {number} partition_count those that the cluster is formatted with
 * @property {{ replication: number, view_change: number, nack: number }} quorums
 * @property {Record<string, number>} knobs
 * @property {Faults} faults
 * @property {{ load_per_million: number, retry_ticks: number, running: boolean, plane: string, ack_quorum_ratio_per_million: number, durability: string, shell: boolean, retention: number }} workload
 * @property {Replica[]} replicas
 * @property {Client[]} clients
 * @property {import("./data.js").Data} data
 * @property {Wire[]} links
 * @property {{ code: string, text: string, replica: number | null } | null} why
 * @property {Check[]} checks
 * @property {Violation[]} violations
 * @property {{ count: number, channel_frames_max: number }} shards how each replica's groups are shared out
 * @property {Record<string, number>} totals
 * @property {{ name: string | null, done: number, steps: number, stuck: string | null }} story
 * @property {GroupSummary[]} groups all that are alive
 * @property {string} group the one that is shown: `meta`, `g0`
 * @property {Mutation[]} mutations rules that can be taken out
 * @property {{ core: number[], deadline: number, over: boolean } | null} settle
 * @property {Verdict} verdict
 * @property {number} next_event the number that the next event will have
 */

/**
 * @typedef {object} GroupSummary
 * @property {string | number} id
 * @property {string} name `meta`, `g0`
 * @property {"metadata" | "partition"} plane
 * @property {number} shard
 * @property {number | null} primary
 * @property {number} view
 * @property {number} commit_max
 * @property {number} head
 */

/**
 * @typedef {object} Mutation
 * @property {string} id `M03`
 * @property {boolean} on
 * @property {number} hits how often its branch was taken
 * @property {string} rule what the protocol does
 * @property {string} instead what is done in its place
 * @property {string[]} oracles the checks that are to notice
 */

/**
 * @typedef {object} Replica
 * @property {number} id
 * @property {boolean} up
 * @property {boolean} paused
 * @property {"normal" | "view-change" | "recovering" | "recovering-head" | "rebuilding" | "booting" | "crashed"} status
 * @property {boolean} primary leads its view
 * @property {number} view
 * @property {number} log_view
 * @property {number} durable_view
 * @property {number} durable_log_view
 * @property {number} head
 * @property {number} held
 * @property {number} proven_from
 * @property {number} commit_min
 * @property {number} commit_max
 * @property {number} checkpoint
 * @property {{ to: number, from: number, through: number, times: number } | null} asked the ops that it has asked another for
 * @property {number} incarnation
 * @property {number} writes_pending
 * @property {number} inbox
 * @property {boolean} abdicated
 * @property {{ timer: string, left: number, of: number }[]} timers
 * @property {number[]} leave_votes
 * @property {number[]} log_votes
 * @property {{ op: number, from: number[] }[]} acks
 * @property {LogEntry[]} log
 * @property {LogEntry[]} pinned older entries: the latest messages, and recently checkpointed ops
 * @property {{ client: number, session: number, request: number }[]} sessions
 * @property {string} digest
 * @property {{ lies: boolean, tears: boolean, slow_factor: number, full: boolean, fails_sync: boolean, fails_read: boolean, starts_again: number | null, pending: number, unsynced: number }} disk
 * @property {{ offset_micros: number, drift_ppm: number }} clock
 */

/** @typedef {{ op: number, view: number | null, checksum: string | null, state: "committed" | "prepared" | "writing" | "header" | "missing" | "unproven", label?: import("./data.js").EntryLabel | null, damaged?: boolean }} LogEntry damaged: the disk could not give it back */

/** @typedef {{ state: "empty" | "whole" | "damaged" | "astray", op: number | null, view: number | null }} DiskBlock astray: it belongs elsewhere */
/** @typedef {{ slot: number, prepare: DiskBlock, header: DiskBlock }} DiskSlot */
/** @typedef {{ copy: number, state: DiskBlock["state"], sequence: number | null, view: number | null, log_view: number | null, commit_max: number | null, checkpoint: number | null }} SuperblockCopy */
/** @typedef {{ replica: number, slots: number, rings: DiskSlot[], superblocks: SuperblockCopy[] }} Disk */
/** @typedef {{ steps: string[] }} Story in words */

/** @typedef {{ text: string, is_right: boolean }} StoryAnswer */
/** @typedef {{ title: string, text: string, answers: StoryAnswer[], invites?: { text: string, act: string }[], line?: number, after_actions: number }} StoryCard after_actions: how many actions of the story are done when it comes */
/** @typedef {{ line: number, found: string, expected: string, warning?: boolean }} StoryProblem */
/** @typedef {{ text: string, styles: ("em" | "strong" | "del" | "code")[], url: string | null }} Span */
/** @typedef {Pick<Telling, "name" | "title" | "shelf" | "level" | "rules" | "link" | "tags"> & Partial<Telling>} StoryEntry a story whose cards may not be loaded yet */

/**
 * @typedef {object} Telling a story as its author wrote it
 * @property {string} title
 * @property {string | null} name in links, of a built-in one
 * @property {string} hook the line that makes curious
 * @property {string} shelf its topic in the library
 * @property {string[]} tags search terms, most relevant first
 * @property {"beginner" | "intermediate" | "advanced" | null} level
 * @property {string} link of its run
 * @property {string[]} rules the mutations that take out what it is about
 * @property {string[]} sources
 * @property {StoryProblem[]} problems
 * @property {StoryCard[]} cards
 * @property {{ card: number, spans: Span[] }[]} [formatted] the texts that have emphasis, code or links; card 0 is the cover
 * @property {number[]} [action_lines] the source line of each action
 * @property {{ line: number, name: string, value: string }[]} [challenge_fields]
 * @property {import("./story/challenge.js").Challenge} [challenge] what the engine made of those fields
 * @property {string} words the text that it was read from
 * @property {string} [packed] that text, compressed for a URL
 */

/**
 * @typedef {object} Client
 * @property {number} id
 * @property {"idle" | "registering" | "waiting" | "registered"} state
 * @property {number} session
 * @property {number} request
 * @property {number} target
 * @property {number | null} since_tick
 * @property {number} attempts
 * @property {number} replies
 * @property {string | null} asks what it waits for, in words
 * @property {boolean} free a request would leave at once
 * @property {number} queued requests that leave as soon as it is free
 */

/**
 * @typedef {object} Wire one direction
 * @property {string} from
 * @property {string} to
 * @property {boolean} cut
 * @property {boolean} partitioned
 * @property {string[]} filtered
 * @property {string[]} held_kinds
 * @property {boolean} clogged
 * @property {number | null} clogged_until nothing where it is not clogged, or until healed
 * @property {number} extra_delay_ticks
 * @property {number | null} loss_per_million
 * @property {number} in_flight
 * @property {number} waiting
 */

/** @typedef {Record<string, number | string | boolean>} Faults */
/** @typedef {{ id: string, name: string, state: "holds" | "violated", compared: number, found: number, text: string }} Check found: how often it was violated */
/** @typedef {{ property: string, tick: number, group: number | string, op: number | null, replicas: number[], text: string, words: string, felt: boolean }} Violation text: for who knows the protocol; words: for everybody; felt: a client would notice */
/** @typedef {{ kind: string, text: string }} Verdict */

/**
 * @typedef {object} Catalog rules and settings are ordered by topic
 * @property {{ id: string, topic: string, name: string }[]} rules
 * @property {{ key: string, topic: string, meaning: string, value: string, live: boolean }[]} settings live: it can change during a run
 * @property {{ id: string, kind: "safety" | "liveness", meaning: string, when: string }[]} invariants
 */

/**
 * @typedef {object} EventRow
 * @property {number} number
 * @property {number} tick
 * @property {number} step
 * @property {string} class
 * @property {boolean} big
 * @property {number | null} replica
 * @property {number | null} client
 * @property {string} text
 * @property {string | null} packet
 * @property {string | null} fate
 * @property {string | null} from
 * @property {string | null} to
 * @property {string | null} kind
 * @property {number | null} cause
 * @property {number | null} view
 * @property {number | null} op
 * @property {string | null} group by name; nothing where it is about no group
 * @property {"person" | "story" | "nemesis" | "settle" | null} by who did it, where it is an act
 * @property {string | null} act as scripts write it, where one was done
 * @property {string | null} refused why an act could not be done, where it could not
 * @property {boolean | null} up whether its replica runs from here on, where that changes
 * @property {number | null} commit up to which op its replica knows all to be committed from here on, where that changes
 * @property {number | null} waited_ticks how long the client waited for this reply
 */

/**
 * @typedef {object} Packet one packet under way
 * @property {string} key `0to1.57`
 * @property {string} from
 * @property {string} to
 * @property {number} number
 * @property {number} kind
 * @property {number} view
 * @property {number} op -1 for none
 * @property {number} sent
 * @property {number} due
 * @property {boolean} isHeld clogged or held
 * @property {string} group by name
 */

/** @typedef {Omit<EventRow, "group"> & { group: number | string | null }} RawRow as the engine tells it: with the id of its group */

/** @typedef {{ act: string, words: string }} Acted an act with its tick, `731.crash.2`, and in a few words */

/** @typedef {{ link: string, passed_over: string | null, notes: string[], epoch: number, current_epoch: number }} FoundLink in a text; passed_over: what was left out of it, in words */

/** @typedef {{ delivered: number[], replies: number, median_ticks: number, slowest_ticks: number }} Second delivered: by type, in their order */
/** @typedef {{ tick: number, client: number, group: number | string, op: number | null, waited_ticks: number }} SlowReply */
/** @typedef {{ seconds: Second[], slowest: SlowReply[] }} Series what a run did, second by second */

/**
 * @typedef {{ kind: "sweep", run: string, first: number, last: number, step: number, ticks: number, isSingle: boolean }
 *   | { kind: "shrink", run: string, invariant?: string, seconds: number }
 *   | { kind: "odds", run: string, of: string, end: number, futures: number }} Order what an errand is to do
 */

/**
 * @typedef {object} Finding a seed that failed
 * @property {number} seed
 * @property {string} verdict
 * @property {[string, string] | null} property its code and its name
 * @property {string} words
 * @property {number} tick
 * @property {string} link
 */

/** @typedef {{ tick: number, futures: number, came: number[], interval: [number, number] }} Moment came: the lucks of those futures that came to it; interval: between which shares the true one lies, in 95 of 100 cases */
/** @typedef {{ before: number, after: number, events: { tick: number, step: number, text: string }[] }} Jump where a share jumps, and what happened there */

/**
 * @typedef {object} Shrunk a shrunk run, as the engine describes it
 * @property {string} link
 * @property {string[]} acts
 * @property {string | null} test
 * @property {boolean} isMinimal
 * @property {number} replicas
 * @property {number} clients
 * @property {string[]} steps
 * @property {string | null} failure
 * @property {string[]} notes a changed failure, other violated invariants and remaining random faults
 */

/**
 * @typedef {{ kind: "played", seeds: number, found: Finding[], next: number }
 *   | { kind: "shrinking", stage: string, runs: number, left: number }
 *   | ({ kind: "shrunk" } & Shrunk)
 *   | { kind: "asked", moments: Moment[] } | { kind: "jumped", jumps: Jump[] }
 *   | { kind: "refused", text: string } | { kind: "over" }} Report of an errand
 */

/**
 * @typedef {object} Playground the facade, as wasm-bindgen makes it
 * @property {(ticks: number) => void} advance_ticks
 * @property {() => boolean} advance_event
 * @property {() => import("./analysis/schedule.js").Schedule | null} trace_tick
 * @property {(condition: string, max: number) => boolean} advance_until
 * @property {(act: string) => Acted} act
 * @property {(acts: string) => void} plan
 * @property {() => Frame} frame
 * @property {() => Float64Array} packets
 * @property {(replica: number) => Disk} disk
 * @property {() => Story} story
 * @property {() => Series} series
 * @property {() => Catalog} catalog
 * @property {() => number} story_done
 * @property {(name: string) => void} select_group
 * @property {(from: number, max: number) => RawRow[]} events
 * @property {(from: number, max: number) => RawRow[]} marks
 * @property {() => string} link
 * @property {() => string} hash
 * @property {() => Verdict} verdict
 * @property {() => number} tick
 * @property {() => number} step
 * @property {(tick: number, step: number) => void} advance_to
 */

export {};
