//! What happened in a run, as the page, the CLI and the library show it.

use serde::Serialize;
use vsr::ids::{ClientId, GroupId, Op, Tick, View};

use crate::sim::roles::Role;

/// A run, told as the life of one request, op or replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct WhatHappened {
    /// The question that asks for this subject again: `run`, an invariant's code, `loss`, `write.ID`, `outage.TICK`
    /// or that of a request.
    pub subject: String,
    /// The group that the steps and cells are about.
    pub(crate) group: GroupId,
    /// The outcome, without a full stop.
    pub headline: String,
    /// Whether the outcome is a violation or lost data.
    pub is_harm: bool,
    /// When the outcome came, or `until` if it is still open.
    pub(crate) outcome_at: Tick,
    /// The last tick that was replayed.
    pub(crate) until: Tick,
    /// Sentences about the cluster, its random faults and its changed rules.
    pub(crate) setup: Vec<String>,
    /// What the cells show, such as `Each replica’s role, and its copy of “milk”`.
    pub(crate) caption: String,
    /// In order, and at most eight. Empty if there has been no fault, write or change of view.
    pub steps: Vec<NarratedStep>,
    /// Counts the faults that no step names, such as `12 more faults`.
    pub(crate) folded_label: Option<String>,
    /// Those faults, in order. Of the random ones, only the first are listed.
    pub(crate) folded: Vec<FoldedFault>,
    /// The request that the steps follow.
    pub request: Option<NarratedRequest>,
    /// A subject that has become more important since this one was chosen.
    pub(crate) offer: Option<OfferedSubject>,
}

/// Events that came within a moment of each other, and the cluster after them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct NarratedStep {
    /// The tick at whose end all of its events have happened, and its cells hold.
    pub tick: Tick,
    /// What the time before it was spent on, with a line for each part of over a second.
    pub(crate) waits: Vec<String>,
    /// For each of those lines, the tick at which its longest wait ended, or the step's if that is earlier.
    pub(crate) wait_ends: Vec<Tick>,
    /// Its sentences, joined.
    pub text: String,
    pub(crate) sentences: Vec<NarratedSentence>,
    /// One for each replica, by id.
    pub(crate) cells: Vec<ReplicaCell>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct NarratedSentence {
    pub(crate) text: String,
    pub(crate) kind: SentenceKind,
    /// The ticks of its first and last event.
    pub(crate) tick: Tick,
    pub(crate) until: Tick,
    /// The faults that it begins or ends, by their ids on the run strip.
    pub(crate) faults: Vec<u32>,
    /// The numbers of its events. Empty for a change that has none, such as the end of a clog.
    pub(crate) events: Vec<u64>,
}

/// What a sentence is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum SentenceKind {
    /// A fault began.
    Fault,
    /// A fault ended.
    FaultEnd,
    /// The operator changed the members, the primary or a setting.
    Operation,
    /// The client sent the request, or gave it up.
    Request,
    /// A primary gave the subject, or a rival entry, its op.
    Prepare,
    /// Backups received the subject.
    Replicate,
    /// The subject was committed or executed.
    Commit,
    /// The client got its reply, or read the data.
    Reply,
    /// The longest wait of the run ended, and was another client's.
    OtherReply,
    /// A replica lost a copy of the subject.
    CopyLost,
    /// A replica that had executed the subject restarted with it in its log.
    Recovery,
    /// A replica voted for a view change.
    Vote,
    /// A new primary chose among the reported logs.
    Merge,
    ViewStart,
    CatchUp,
    /// What an action or a fault led to.
    Result,
    /// A disabled or written rule decided.
    Decision,
    /// A violation, or the loss of an acknowledged write.
    Harm,
    /// Totals, and the state at the end.
    Summary,
}

/// A replica's role, and what it holds of the subject.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct ReplicaCell {
    pub(crate) role: Role,
    /// Zero if it is down, recovering or a spare.
    pub(crate) view: View,
    pub(crate) is_paused: bool,
    /// Whether a network partition separates it from a majority of the replicas.
    pub(crate) is_cut_off: bool,
    /// Absent if it holds neither the subject nor a rival entry, and shows no lost copy.
    pub(crate) entry: Option<CellEntry>,
    /// The whole cell in words, such as `primary of view 1, has committed “milk” as op 13`.
    pub(crate) text: String,
}

/// A log entry in a cell.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct CellEntry {
    pub(crate) holding: Holding,
    /// Whether it is another entry at the subject's op.
    pub(crate) is_rival: bool,
    /// Whether its label is the text of a typed write.
    pub(crate) is_typed: bool,
    pub(crate) op: Op,
    /// The view in which it was prepared.
    pub(crate) view: View,
    /// The text of a typed write. Otherwise `op 13`, or if there are rivals, the client and request, such as `C0 #2`.
    pub(crate) label: String,
}

/// How a replica holds an entry. For a replica that is down, this is what its machine has kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Holding {
    /// It is in the replica's log, and the replica has not executed it.
    Stored,
    /// The replica has executed it, or has a snapshot that includes it.
    Committed,
    /// The replica had it, and has truncated or lost it.
    Lost,
}

/// A fault that is in no step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct FoldedFault {
    pub(crate) tick: Tick,
    pub(crate) text: String,
    /// The numbers of its events.
    pub(crate) events: Vec<u64>,
}

/// A client's wait for the reply to the subject.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct NarratedRequest {
    /// Asks a variant of the run about this request: its client's request of the same kind that began nearest in time.
    pub(crate) question: String,
    pub(crate) client: ClientId,
    pub from: Tick,
    /// The tick of the reply, or else the end of the replay.
    pub(crate) until: Tick,
    pub(crate) is_answered: bool,
    /// In order. Time of which no span is recorded is in none.
    pub(crate) parts: Vec<WaitPart>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct WaitPart {
    pub(crate) from: Tick,
    pub(crate) until: Tick,
    pub(crate) kind: WaitPartKind,
    pub(crate) text: String,
}

/// What a part of a wait was spent on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum WaitPartKind {
    /// Backups waited for a silent primary.
    HeartbeatTimeout,
    /// Replicas waited for a view that did not start.
    ViewChangeTimeout,
    /// A primary that could not commit had yet to abdicate.
    AbdicationTimeout,
    /// A recovering replica's probes went unanswered.
    ProbeTimeout,
    /// The primary waited to resend a Prepare.
    PrepareTimeout,
    /// A primary was serving, and the client's next attempt was the first to reach it.
    RetryTimeout,
    NoQuorum,
    /// Faults held up the primary, its quorum, or its link with the client.
    Fault,
    /// The request was queued for lack of room.
    NoRoom,
    /// The client had lost its session.
    Session,
    ViewChange,
    /// A primary had the request, and lacked acks.
    Acks,
    /// Only the client's attempts are recorded.
    Attempts,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct OfferedSubject {
    /// The question that asks for it.
    pub(crate) subject: String,
    /// A few words, such as `C1’s wait of 5.3 s`.
    pub(crate) label: String,
}
