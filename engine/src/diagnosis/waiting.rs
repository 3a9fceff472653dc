//! What one replica is waiting for, from whom, and the active faults on the replicas and links involved.

use vsr::awaited::Awaited;
use vsr::events::reason::{AbdicationCause, MergeOutcome};
use vsr::ids::{GROUP_METADATA, GroupId, Process, ReplicaId};
use vsr::io::{Status, Timer};
use vsr::kind::MessageKind::{self, *};
use vsr::{Replica, ReplicaSet};

use super::blocker::Blocker;
use super::faults::report;
use super::members::{Members, select};
use super::wording::list;
use super::{WaitCause, context, diagnose};
use crate::scenario::fault::{FaultKind, Impact};
use crate::sim::Simulator;
use crate::sim::faults::spans::Span;
use crate::trace::labels::{count, numeral};

/// The most sentences about what its peers are waiting for in turn.
const PEERS_QUOTED_MAX: usize = 2;

/// The messages that end a wait.
#[derive(Clone, Copy, Default)]
struct Exchange {
    /// The first is the usual one.
    inbound: &'static [MessageKind],
    /// What the peer must have received first.
    outbound: &'static [MessageKind],
    /// Whether the peer uses its disk in between.
    needs_disk: bool,
}

const fn exchange(
    inbound: &'static [MessageKind],
    outbound: &'static [MessageKind],
    needs_disk: bool,
) -> Exchange {
    Exchange {
        inbound,
        outbound,
        needs_disk,
    }
}

const NEWS: Exchange = exchange(&[Commit, Prepare], &[], false);
const ACKS: Exchange = exchange(&[PrepareOk], &[Prepare, StartView], true);
const VOTES: Exchange = exchange(&[StartViewChange], &[], false);
const LOGS: Exchange = exchange(&[DoViewChange], &[StartViewChange, DoViewChange], true);
const NEW_LOG: Exchange = exchange(&[StartView], &[DoViewChange, RequestStartView], true);
const PROBES: Exchange = exchange(&[StartView], &[RequestStartView], false);
const ENTRIES: Exchange = exchange(
    &[RepairPrepare, Prepare, StartView],
    &[RequestPrepares, RequestStartView],
    true,
);
const SNAPSHOT: Exchange = exchange(
    &[StateChunk, StateTransferTarget],
    &[RequestStateTransfer, RequestStateChunk],
    false,
);
const REBUILD: Exchange = exchange(&[RebuildAnswer, StartView], &[RequestRebuild], true);

#[derive(Default)]
pub(crate) struct Waiting {
    pub(crate) headline: String,
    /// Sentences, each followed by a space.
    pub(crate) text: String,
    pub(crate) faults: Vec<Span>,
    /// The timers that can end the wait, the most telling one first.
    pub(crate) timers: &'static [Timer],
    /// The first is what the headline names.
    sources: Vec<(ReplicaSet, Exchange)>,
    needs_disk: bool,
}

impl Waiting {
    fn on(what: &str, text: &str) -> Self {
        let mut this = Self {
            headline: format!("Waiting {what}."),
            ..Self::default()
        };
        this.say(text);
        this
    }

    fn on_disk(what: &str, text: &str) -> Self {
        Self {
            needs_disk: true,
            timers: &[Timer::ViewChangeWait],
            ..Self::on(what, text)
        }
    }

    fn from(mut self, peers: ReplicaSet, exchange: Exchange, timers: &'static [Timer]) -> Self {
        self.sources.push((peers, exchange));
        Self { timers, ..self }
    }

    pub(crate) fn say(&mut self, sentences: &str) {
        if !sentences.is_empty() {
            self.text += sentences.trim();
            self.text.push(' ');
        }
    }

    pub(crate) fn of(simulator: &Simulator, group: GroupId, id: ReplicaId) -> Self {
        let members = Members::new(simulator, group);
        let state = simulator
            .group(id, group)
            .filter(|_| !simulator.nodes()[usize::from(id.0)].paused);
        let mut this = match &state {
            Some(state) => Self::of_running(&members, &state.borrow().replica),
            None => Self::of_stopped(&members, id),
        };
        let mut faults = simulator.active_faults();
        faults.retain(|it| this.is_obstacle(it, group, id));
        this.describe_peers(&members, id);
        let is_news = |it: &&Span| {
            state.is_some() || it.fault.kind.is_on_disk() || it.fault.kind.is_on_link()
        };
        let (whole, selective): (Vec<_>, Vec<_>) = faults
            .iter()
            .filter(is_news)
            .partition(|it| it.fault.messages.is_empty());
        this.say(&context::describe_faults(&whole));
        // Only the label of a filter or a hold names its messages.
        let mut labelled = Vec::new();
        report(&selective, &mut labelled);
        for fault in labelled {
            this.say(&format!("The link {}.", fault.label));
        }
        Self { faults, ..this }
    }

    fn of_stopped(members: &Members, id: ReplicaId) -> Self {
        let (simulator, node) = (
            members.simulator,
            &members.simulator.nodes()[usize::from(id.0)],
        );
        let restart = |text| Self::on("for a restart", text);
        match simulator.faults_of(id) {
            faults if faults.contains(FaultKind::Killed) => {
                restart("Its process was killed. The kernel still has its page cache.")
            }
            faults if faults.contains(FaultKind::Exited) => {
                restart("Its process exited, and its supervisor starts it again.")
            }
            _ if !node.up && members.is_wiped(id) => {
                restart("Its disk is wiped, so it must then rebuild from its peers.")
            }
            _ if !node.up => restart("It is down, and only its disk is left."),
            _ if node.paused => {
                let inbox = count(node.inbox_len() as u64, "message");
                Self::on(
                    "to be resumed",
                    &format!("Its process is paused, with {inbox} in its inbox."),
                )
            }
            _ if node.host().hosts(GROUP_METADATA)
                && simulator.superblock_of(id, members.group).is_none() =>
            {
                let text =
                    "It must first learn of it in the metadata group, and have disk space for it.";
                Self::on_disk("to open this topic partition", text).from(members.all, NEWS, &[])
            }
            _ => Self::on_disk(
                "for its disk",
                "It is starting, and must read its superblock and its WAL.",
            ),
        }
    }

    fn of_running(members: &Members, replica: &Replica) -> Self {
        let (simulator, id, view) = (members.simulator, replica.config().replica, replica.view());
        if replica.is_spare() && !members.all.contains(id) && !replica.needs_snapshot() {
            return Self::on("to become a member", "A spare neither votes nor acks.");
        }
        let progress = simulator.record().progress(members.group);
        let lag = progress.lag(replica.complete_through(), simulator.tick());
        let votes = replica.leave_votes(simulator.world().ticks());
        let mut this = match replica.awaited() {
            None | Some(Awaited::Commit(_)) if votes.contains(id) && !replica.is_primary() => {
                let (primary, need) = (members.primary_of(view), replica.votes_needed_to_leave());
                let what = format!(
                    "{}, or to hear from R{primary}",
                    for_more(votes.len(), need, "vote")
                );
                Self::on(&what, "").from(ReplicaSet::one(primary), NEWS, &[])
            }
            Some(awaited) => Self::of_awaited(members, replica, awaited),
            None => Self::of_idle(members, replica, lag),
        };
        if lag > 0 {
            this.say(&format!("It is {} behind.", count(lag, "op")));
        }
        if let Some(text) = simulator.record().describe_transfer_loop(members.group, id) {
            this.say(&text);
        }
        if votes.contains(id) {
            let verb = if replica.has_abdicated() {
                "abdicated"
            } else {
                "voted"
            };
            let (have, need) = (
                votes.len(),
                count(replica.votes_needed_to_leave().into(), "vote"),
            );
            this.say(&format!(
                "It has {verb}, and has {have} of the {need} that a view change needs."
            ));
            this.sources.push((replica.members().without(votes), VOTES));
        }
        if let Some(started) = progress
            .started
            .filter(|it| it.view > view && it.primary != id)
        {
            this.say(&format!(
                "It has not joined view {}, which R{} started.",
                started.view, started.primary
            ));
            this.sources
                .extend([NEWS, PROBES].map(|it| (ReplicaSet::one(started.primary), it)));
        }
        let diagnosis = diagnose(simulator, members.group);
        let loss = simulator.current_settings().faults.network.loss_per_million / 10_000;
        if loss > 0 && (lag > 0 || diagnosis.cause.is_some()) {
            this.say(&format!("The network loses {loss}% of all packets."));
        }
        if let Some(blocker) = diagnosis.blocker
            && matches!(diagnosis.cause, Some(WaitCause::DataLost))
        {
            this.say(&blocker.text());
        }
        this
    }

    /// A replica that knows of nothing that it lacks.
    fn of_idle(members: &Members, replica: &Replica, lag: u64) -> Self {
        let (head, primary) = (replica.log().head(), members.primary_of(replica.view()));
        if replica.is_primary() {
            let peers = match members.has_quorum(replica) {
                true => ReplicaSet::NONE,
                false => replica.members().without(members.followers(replica)),
            };
            let text = format!("It has committed its whole log, up to op {head}.");
            let what = if lag > 0 {
                "to hear from its peers"
            } else {
                "for a request"
            };
            return Self::on(what, &text).from(peers, ACKS, &[]);
        }
        let mut timers = replica.timers().iter(members.simulator.world().ticks());
        let timeout = timers.find(|it| it.0 == Timer::HeartbeatWait);
        let usual = u64::from(replica.knobs().heartbeat_ticks) * 3 / 2;
        let is_overdue =
            timeout.is_none_or(|(_, left, of)| u64::from(of).saturating_sub(left) > usual);
        let what = match is_overdue || lag > 0 || !members.running.contains(primary) {
            true => format!("to hear from the primary, R{primary}"),
            false => format!("for R{primary}’s next Prepare or heartbeat"),
        };
        Self::on(
            &what,
            &format!("Its log ends at op {head}, and it knows of no later op."),
        )
        .from(ReplicaSet::one(primary), NEWS, &[Timer::HeartbeatWait])
    }

    fn of_awaited(members: &Members, replica: &Replica, awaited: Awaited) -> Self {
        use Timer::{HeartbeatWait, Probe, RepairRetry, StateRetry, ViewChangeWait};
        let (view, primary) = (replica.view(), members.primary_of(replica.view()));
        let peers = replica
            .members()
            .union(members.all)
            .without(ReplicaSet::one(replica.config().replica));
        let leader = ReplicaSet::one(primary);
        match awaited {
            Awaited::Merge(outcome) => Self::of_merge(replica, outcome),
            Awaited::Primary(cause) => Self::of_primary(replica, cause),
            Awaited::Superblock => {
                let what = match replica.status() {
                    Status::ViewChange if replica.log_view() == view => {
                        format!("the log of view {view}")
                    }
                    Status::ViewChange => format!("view {view}"),
                    _ => "its superblock".into(),
                };
                Self::on_disk(
                    &format!("for its disk to save {what}"),
                    "A crash before that fsync would make it forget.",
                )
            }
            Awaited::Rebuild => {
                let text = "Its disk was wiped, so it may not vote or ack. Enough peers must confirm that primary.";
                Self::on("for a primary’s log to rebuild from", text).from(peers, REBUILD, &[Probe])
            }
            Awaited::CurrentView => {
                let text = "It has restarted, and rejoins only when a peer answers its probe with the log.";
                Self::on("to learn the current view", text).from(peers, PROBES, &[Probe])
            }
            Awaited::StartView => {
                let what = format!("for R{primary}’s StartView");
                let text =
                    format!("It has reported its log to R{primary}, the primary of view {view}.");
                Self::on(&what, &text).from(leader, NEW_LOG, &[ViewChangeWait])
            }
            Awaited::Snapshot => {
                let text = match replica.transfer_progress() {
                    Some((op, have, of)) if have == of => {
                        let text = format!("It has fetched the snapshot at op {op} from a peer.");
                        return Self::on_disk("for its disk to save a snapshot", &text);
                    }
                    Some((op, have, of)) => format!(
                        "Its state transfer has {have} of {} of the snapshot at op {op}.",
                        count(of.into(), "chunk")
                    ),
                    None => {
                        "The log alone cannot bring it up to date, and it has no offer yet.".into()
                    }
                };
                Self::on_disk("for a snapshot from a peer", &text).from(
                    peers,
                    SNAPSHOT,
                    &[StateRetry],
                )
            }
            Awaited::Entry(op) => {
                let gap = if replica.log().is_damaged(op) {
                    "Its own copy is damaged."
                } else if op > replica.log().head() {
                    "It knows that the log goes on."
                } else {
                    "Its log has a gap there."
                };
                let mut this = Self::on(&format!("for a peer to send op {op}"), gap);
                if let Some(asked) = replica.pending_repair() {
                    let requests = count(asked.times.max(1).into(), "request");
                    this.say(&format!(
                        "It has sent {requests} for a repair from op {}, the last to R{}.",
                        asked.from, asked.to
                    ));
                }
                this.from(peers, ENTRIES, &[RepairRetry, HeartbeatWait])
            }
            Awaited::Execution(op) if op < replica.log().proven_from() => {
                let text =
                    "It executes an entry only once the hash chain links it to the log’s head.";
                Self::on(&format!("to verify op {op}"), text).from(peers, ENTRIES, &[RepairRetry])
            }
            Awaited::Execution(op) => Self::on_disk(
                &format!("to execute op {op}"),
                "It has the entry, and knows that it is committed.",
            ),
            Awaited::Fsync(op) => Self::on_disk(
                &format!("for its disk to fsync op {op}"),
                "It has the entry in memory.",
            )
            .from(leader, NEWS, &[HeartbeatWait]),
            Awaited::Checkpoint => Self::on_disk(
                "for its disk to save a checkpoint",
                "It acks no further op until that frees slots in its WAL.",
            ),
            Awaited::Commit(op) => {
                let what = format!("to hear from R{primary} that op {op} is committed");
                Self::on(&what, "It has stored the entry.").from(
                    leader,
                    exchange(NEWS.inbound, &[PrepareOk], false),
                    &[HeartbeatWait],
                )
            }
        }
    }

    fn of_merge(replica: &Replica, outcome: MergeOutcome) -> Self {
        let senders = replica.do_view_change_senders();
        let mut this = match (outcome, outcome.awaited()) {
            (MergeOutcome::AwaitingVotes { have, need }, _) => Self::on(
                &for_more(have, need, "log"),
                &tally(replica, senders, "Starting the view needs logs", need),
            ),
            (MergeOutcome::Undecidable { op }, _) => {
                let text =
                    "It may have been committed, so it cannot be truncated, but no log has it.";
                Self::on(&format!("for a copy of op {op}"), text)
            }
            (_, Some(op)) => {
                let text =
                    format!("The logs so far do not settle whether to keep or truncate op {op}.");
                Self::on("for more logs", &text)
            }
            _ => {
                let text = format!(
                    "This group acks before fsync, so {} may have lost acked ops in a restart. Too few logs are intact, and it needs them all.",
                    list(replica.untrusted_senders())
                );
                Self::on("for the remaining logs", &text)
            }
        };
        this.needs_disk = !senders.contains(replica.config().replica);
        if this.needs_disk {
            this.say(&format!(
                "Its own log counts once its disk has saved view {}.",
                replica.view()
            ));
        }
        this.from(
            replica.members().without(senders),
            LOGS,
            &[Timer::ViewChangeWait],
        )
    }

    fn of_primary(replica: &Replica, cause: AbdicationCause) -> Self {
        let (this, have) = match cause {
            AbdicationCause::MissingAcks { op, have, need } => {
                let what = format!("{} for op {op}", for_more(have.len(), need, "ack"));
                let needs_disk = !have.contains(replica.config().replica);
                (
                    Self {
                        needs_disk,
                        ..Self::on(&what, &tally(replica, have, "A commit needs acks", need))
                    },
                    have,
                )
            }
            AbdicationCause::TooFewForHandover { have, need } => (
                Self::on(
                    &for_more(have.len(), need, "response"),
                    &tally(replica, have, "A change of members needs responses", need),
                ),
                have,
            ),
            AbdicationCause::FullWal => (
                Self::on_disk(
                    "for its disk to save a checkpoint",
                    "Its WAL has no room for another op.",
                ),
                replica.members(),
            ),
            AbdicationCause::DelayedRebuild => (
                Self::on_disk(
                    "for its disk to save its superblock",
                    "Only then can it answer a wiped replica.",
                ),
                replica.members(),
            ),
        };
        this.from(replica.members().without(have), ACKS, &[Timer::Abdicate])
    }

    fn is_obstacle(&self, span: &Span, group: GroupId, id: ReplicaId) -> bool {
        let (Process::Replica(from), Process::Replica(to)) = span.target else {
            return false;
        };
        let is_on_disk = span.fault.kind.is_on_disk();
        if (from, to) == (id, id) {
            return delays(span, group, &[]) && (!is_on_disk || self.needs_disk);
        }
        self.sources
            .iter()
            .any(|(peers, exchange)| match (from == id, to == id) {
                (true, _) => peers.contains(to) && delays(span, group, exchange.outbound),
                (_, true) => peers.contains(from) && delays(span, group, exchange.inbound),
                _ => {
                    from == to
                        && peers.contains(from)
                        && delays(span, group, &[])
                        && (!is_on_disk || exchange.needs_disk)
                }
            })
    }

    /// Says which of the awaited messages are in flight, and what the other senders are waiting for themselves.
    fn describe_peers(&mut self, members: &Members, id: ReplicaId) {
        let Some(&(
            peers,
            Exchange {
                inbound: &[kind, ..],
                ..
            },
        )) = self.sources.first()
        else {
            return;
        };
        let peers = peers.without(ReplicaSet::one(id));
        let arriving = members.in_flight(id, kind).intersection(peers);
        if !arriving.is_empty() && kind != Commit {
            self.say(&format!(
                "A {} from {} is in flight.",
                kind.name(),
                list(arriving)
            ));
        }
        let mut blockers = Vec::new();
        for peer in select(peers.without(arriving), &|it| members.reaches(it, id, kind)).iter() {
            let blocker = members
                .replica(peer)
                .and_then(|it| Blocker::all_of(&it).last());
            if let Some(blocker) = blocker.filter(|it| !it.is_routine() && !it.awaits(id)) {
                blocker.add_to(&mut blockers);
            }
        }
        for blocker in blockers.iter().take(PEERS_QUOTED_MAX) {
            self.say(&blocker.text_without_heading());
        }
    }
}

/// Whether a fault slows or stops its replica, or on a link, one of these messages.
pub(crate) fn delays(span: &Span, group: GroupId, kinds: &[MessageKind]) -> bool {
    let fault = span.fault;
    let is_hit = |kind: &MessageKind| fault.messages.is_empty() || fault.messages.contains(*kind);
    !matches!(
        fault.kind.impact(),
        Impact::Harmless | Impact::Armed | Impact::Undermines
    ) && fault.group.is_none_or(|it| it == group)
        && (!fault.kind.is_on_link() || kinds.iter().any(is_hit))
}

/// Formats as `for one more log`.
fn for_more(have: u8, need: u8, noun: &str) -> String {
    let missing = need.saturating_sub(have).max(1);
    let more = if have == 0 { "" } else { "more " };
    format!(
        "for {} {more}{noun}{}",
        numeral(missing),
        if missing == 1 { "" } else { "s" }
    )
}

/// Formats as `A commit needs acks from 2 of 3 replicas, and it has only its own.`
fn tally(replica: &Replica, have: ReplicaSet, needs: &str, need: u8) -> String {
    let whose = match have.len() {
        0 => "none of them yet".into(),
        1 if have.contains(replica.config().replica) => "only its own".into(),
        1 => format!("only {have}’s"),
        _ => format!("those of {have}"),
    };
    format!(
        "{needs} from {need} of {}, and it has {whose}.",
        count(replica.members().len().into(), "replica")
    )
}
