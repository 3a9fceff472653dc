//! Summarizes the events of one op. A view change can replace an op's entry, so there may be several.

use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::entry::{Header, Operation};
use vsr::events::protocol::{AckDurability, MergeOutcome, ProtocolEvent, SnapshotEvent};
use vsr::ids::{Checksum, GroupId, Op, Process, REPLICAS_MAX, ReplicaId, View};
use vsr::message::{Frame, Message};
use vsr::mutation::Mutation;
use vsr::observed::MergeResult;
use vsr::quorum::Quorums;

use super::{History, HistoryLine, sentence};
use crate::oracle::BrokenAssumption;
use crate::run::Simulation;
use crate::scenario::{GroupName, Run, Verb};
use crate::trace::labels::{count, handover, list, request};
use crate::trace::{Event, EventClass, EventKind, PacketOutcome, class_of};

pub(super) const LINES_MAX: usize = 14;

/// A long history always keeps this many lines at its start and its end.
const FIRST_LINES: usize = 2;
const LAST_LINES: usize = 2;

/// A line has one time, so replicas share it only for a routine step that they take within this many ticks.
const SHARED_LINE_TICKS: u64 = 15;

/// How a step shares its line, and how long it survives when a history is shortened.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    /// Like `Normal`, but left out first.
    Minor,
    /// Replicas that take the same step share a line.
    Normal,
    /// No line is shared across this step.
    Major,
    /// Like `Major`, but left out last: a fault that destroyed a copy of the op.
    Loss,
}

/// A line whose text is "{replicas} {line.text} {entry's name}{suffix}". In `line.text`,
/// the placeholder `{was}` agrees with the number of replicas.
struct Step {
    line: HistoryLine,
    replicas: ReplicaSet,
    entry: Option<usize>,
    suffix: String,
    weight: Weight,
}

impl Step {
    /// Whether the time of this step's line is also true of a later step with the same words.
    fn has_time_of(&self, later: &Self, event: &Event) -> bool {
        let delay = later.line.tick.0.saturating_sub(self.line.tick.0);
        let is_boot = matches!(
            event.kind,
            EventKind::Noted {
                note: ProtocolEvent::Booted { .. },
                ..
            }
        );
        if is_boot || class_of(&event.kind) == EventClass::Fault {
            return delay == 0;
        }
        let is_repeat = later.replicas.without(self.replicas).is_empty();
        is_repeat || delay <= SHARED_LINE_TICKS
    }
}

#[derive(Default)]
struct Entry {
    checksum: Checksum,
    header: Option<Rc<Header>>,
    executed: ReplicaSet,
    /// The replicas that have the entry, or are already reported to have missed it.
    reached: ReplicaSet,
    /// Whether a view has started without the entry, or with it among its committed ops.
    is_settled: bool,
}

/// What one replica has done with the op.
#[derive(Clone, Copy, Default)]
struct Holder {
    entry: Option<usize>,
    is_synced: bool,
    /// Whether a disabled rule skips the fsync of the entry's write.
    skips_fsync: bool,
    /// On a primary that has yet to commit the op, the number of acks.
    acks: Option<u8>,
    /// The latest log merge's decision: whether it kept the op, the copies and the nacks.
    decision: Option<(bool, u8, u8)>,
}

pub(super) struct OpHistory {
    group: GroupId,
    pub(super) op: Op,
    /// Those of the configuration that last prepared or merged the op.
    quorums: Quorums,
    /// Also reports crashes of replicas that have executed the op.
    is_explaining: bool,
    entries: Vec<Entry>,
    holders: [Holder; REPLICAS_MAX as usize],
    steps: Vec<Step>,
    messages: Vec<u64>,
    /// The Prepares and Replies in flight, by packet number.
    in_flight: Vec<(u64, Rc<Frame>)>,
    has_blocked_merge: bool,
    /// The number of the latest event about the op.
    latest: Option<u64>,
}

impl OpHistory {
    pub(super) fn new(run: &Run, group: GroupId, op: Op, is_explaining: bool) -> Self {
        Self {
            group,
            op,
            quorums: run.quorums(),
            is_explaining,
            entries: Vec::new(),
            holders: Default::default(),
            steps: Vec::new(),
            messages: Vec::new(),
            in_flight: Vec::new(),
            has_blocked_merge: false,
            latest: None,
        }
    }

    /// Returns whether the event is about the op.
    pub(super) fn observe(&mut self, sim: &Simulation, event: &Event) -> bool {
        if event.kind.group().is_some_and(|group| group != self.group) {
            return false;
        }
        match &event.kind {
            EventKind::Noted { replica, note, .. } => self.on_decision(sim, event, *replica, note),
            _ if self.entries.is_empty() => {}
            EventKind::Sent { frame, packet, .. } => self.on_sent(event, frame, *packet),
            EventKind::Ended { .. } => self.on_packet_outcome(sim, event),
            EventKind::Replied { reply, .. } if self.entry(reply.checksum).is_some() => {
                self.quote(sim, event, Weight::Major);
            }
            kind if class_of(kind) == EventClass::Fault => self.on_fault(sim, event),
            _ => {}
        }
        self.latest == Some(event.number)
    }

    fn on_decision(
        &mut self,
        sim: &Simulation,
        event: &Event,
        by: ReplicaId,
        note: &ProtocolEvent,
    ) {
        let ours = self.op;
        let index = usize::from(by.0);
        let holder = self.holders[index];
        match *note {
            ProtocolEvent::Prepared { op, checksum, .. }
            | ProtocolEvent::HandoverPrepared { op, checksum, .. }
                if op == ours =>
            {
                self.on_prepared(sim, event, by, checksum);
            }
            _ if self.entries.is_empty() => {}
            ProtocolEvent::Appended { op, checksum }
            | ProtocolEvent::Filled { op, checksum, .. }
                if op == ours =>
            {
                let entry = self.store(by, checksum);
                if matches!(note, ProtocolEvent::Filled { repair: true, .. }) {
                    self.add(event, by, ("fetched", entry, " by repair"), Weight::Normal);
                } else {
                    self.add(event, by, ("received", entry, ""), Weight::Minor);
                }
            }
            ProtocolEvent::Mutated {
                mutation: Mutation::AckFromPageCache,
            } if !holder.is_synced => {
                self.holders[index].skips_fsync = holder.entry.is_some();
            }
            ProtocolEvent::Journaled { op, checksum } if op == ours && holder.skips_fsync => {
                let phrase = ("wrote", self.entry(checksum), " without an fsync");
                self.add(event, by, phrase, Weight::Normal);
            }
            ProtocolEvent::Journaled { op, checksum } if op == ours => {
                let entry = self.entry(checksum);
                self.holders[index].is_synced |= holder.entry == entry;
                self.add(event, by, ("fsynced", entry, ""), Weight::Normal);
            }
            ProtocolEvent::Acked {
                op,
                checksum,
                to,
                backing,
            } if op == ours && self.holders[usize::from(to.0)].acks.is_some() => {
                let how = match backing {
                    AckDurability::Disk | AckDurability::Checkpoint => "",
                    AckDurability::Memory => " from memory",
                    AckDurability::Writing => " before fsync",
                    AckDurability::Gap => " before an earlier op was durable",
                    AckDurability::OtherLog => " before log_view was durable",
                };
                let entry = self.entry(checksum);
                self.add(event, by, ("acked", entry, how), Weight::Normal);
            }
            ProtocolEvent::Acked { op, .. } if op == ours => self.latest = Some(event.number),
            ProtocolEvent::AckCounted { op, have, .. } if op == ours => {
                self.holders[index].acks = Some(have);
                self.latest = Some(event.number);
            }
            ProtocolEvent::CommitAdvanced { commit_max } if commit_max >= ours => {
                if let Some(acks) = self.holders[index].acks.take() {
                    let (acks, quorum) = (count(acks.into(), "ack"), self.quorums.replication);
                    let how = format!(" with {acks}; the quorum is {quorum}");
                    self.add(event, by, ("committed", holder.entry, &how), Weight::Major);
                }
            }
            ProtocolEvent::Executed {
                ref prepare,
                effect,
                ..
            } if prepare.header.op == ours => {
                self.latest = Some(event.number);
                let entry = self.entry(prepare.header.checksum);
                if entry.is_some_and(|entry| self.entries[entry].executed.insert(by)) {
                    let how = if effect { "" } else { " as a no-op" };
                    // The primary's execution is implied by its commit.
                    let is_commit = self.steps.last().is_some_and(|it| {
                        it.line.tick == event.tick
                            && it.weight == Weight::Major
                            && it.replicas.contains(by)
                    });
                    let weight = if is_commit {
                        Weight::Minor
                    } else {
                        Weight::Normal
                    };
                    self.add(event, by, ("executed", entry, how), weight);
                }
            }
            ProtocolEvent::ReplyRepeated { op, .. } | ProtocolEvent::WrittenAgain { op }
                if op == ours =>
            {
                self.quote(sim, event, Weight::Minor);
            }
            ProtocolEvent::Merged {
                outcome: MergeOutcome::Undecidable { op },
                ..
            } if op == ours && !self.has_blocked_merge => {
                // Each later view change repeats this.
                self.has_blocked_merge = true;
                self.quote(sim, event, Weight::Major);
            }
            ProtocolEvent::ConfigurationEntered { view, op, .. } => {
                let holder = &mut self.holders[index];
                (holder.acks, holder.decision) = (None, None);
                if op == ours {
                    let text = match view.members(REPLICAS_MAX).contains(by) {
                        true => format!("entered configuration {}", view.configuration()),
                        false => "left the members".to_owned(),
                    };
                    self.add(event, by, (&text, None, ""), Weight::Normal);
                }
            }
            ProtocolEvent::ViewEntered { .. } => {
                self.holders[index].acks = None;
                self.holders[index].decision = None;
            }
            ProtocolEvent::OpDecided {
                op,
                kept,
                copies,
                nacks,
                ..
            } if op == ours => self.holders[index].decision = Some((kept, copies, nacks)),
            ProtocolEvent::ViewStarted {
                view,
                head,
                commit_max,
                ref suffix,
            } => self.on_view_started((sim, event), by, view, (head, commit_max), suffix),
            ProtocolEvent::EntryDropped { op, checksum, .. } if op == ours => {
                let entry = self.entry(checksum);
                self.holders[index]
                    .entry
                    .take_if(|held| entry == Some(*held));
                self.add(event, by, ("truncated", entry, ""), Weight::Normal);
            }
            ProtocolEvent::Booted {
                head, unproven: 0, ..
            } if head < ours && holder.entry.is_some() => {
                self.holders[index].entry = None;
                let text = format!("restarted with a log that ends at op {head}");
                self.add(event, by, (&text, None, ""), Weight::Major);
            }
            ProtocolEvent::State(SnapshotEvent::TransferFinished { op, executed })
                if executed < ours && ours <= op =>
            {
                let text = format!("got op {ours} in a snapshot");
                self.add(event, by, (&text, None, ""), Weight::Normal);
            }
            _ => {}
        }
    }

    /// The event names only the client. The header follows in the Prepare, and the request's
    /// packets precede it.
    fn on_prepared(&mut self, sim: &Simulation, event: &Event, by: ReplicaId, checksum: Checksum) {
        let record = sim.record();
        let events = record.recorder().events();
        let place = events.partition_point(|other| other.number < event.number);
        let mut later = events.range(place..).filter_map(Event::header);
        let header = later.find(|header| header.checksum == checksum).cloned();
        if self.entry(checksum).is_none() {
            self.entries.push(Entry {
                checksum,
                header: header.clone(),
                ..Entry::default()
            });
        }
        self.store(by, checksum);
        self.holders[usize::from(by.0)].acks = Some(0);
        let Some(header) = header else {
            return self.quote(sim, event, Weight::Major);
        };
        let (op, view) = (self.op, header.view);
        self.quorums = quorums_in(sim, view);
        if let Some(first) = header.hands_over_to() {
            let text = format!("prepared {} as op {op} in view {view}", handover(first));
            return self.add(event, by, (&text, None, ""), Weight::Major);
        }
        let (client, what) = (header.client, request(header.request_number()));
        let mut is_first = self.entries.len() == 1;
        let mut duplicate = String::new();
        for earlier in events.range(..place) {
            match &earlier.kind {
                EventKind::Sent { frame, .. } if carries_request(frame, &header) => {
                    self.messages.push(earlier.number);
                    if std::mem::take(&mut is_first) {
                        let text = format!("C{client} sent its {what}");
                        self.push(earlier, text, Weight::Major);
                    }
                }
                EventKind::Noted { .. } => {
                    let id = |it: &Header| (it.group, it.client, it.session, it.request);
                    if let Some(executed) = earlier.header().filter(|it| id(it) == id(&header))
                        && executed.operation == Operation::Machine
                        && executed.op != self.op
                    {
                        duplicate = format!("; it was already executed as op {}", executed.op);
                    }
                }
                _ => {}
            }
        }
        let text = format!("prepared C{client}'s {what} as op {op} in view {view}{duplicate}");
        self.add(event, by, (&text, None, ""), Weight::Major);
    }

    fn on_view_started(
        &mut self,
        (sim, event): (&Simulation, &Event),
        by: ReplicaId,
        view: View,
        (head, commit_max): (Op, Op),
        suffix: &[Rc<Header>],
    ) {
        self.quorums = quorums_in(sim, view);
        let is_kept = self.op <= head;
        let is_uncommitted = is_kept && self.op > commit_max;
        let listed = suffix.iter().find(|header| header.op == self.op);
        let entry = listed.and_then(|header| self.entry(header.checksum));
        let holder = &mut self.holders[usize::from(by.0)];
        holder.acks = is_uncommitted.then_some(0);
        if entry.is_some() && holder.entry != entry {
            (holder.entry, holder.is_synced) = (entry, false);
        }
        let reason = match holder.decision.take() {
            Some((kept, copies, nacks)) if kept == is_kept => {
                let noun = if copies == 1 { "copy" } else { "copies" };
                let need = self.quorums.nack;
                format!(
                    ": {copies} {noun}, and {nacks} of the {} that dropping takes",
                    count(need.into(), "nack")
                )
            }
            _ if !is_kept => format!(": its log ends at op {head}"),
            _ if is_uncommitted => String::new(),
            _ => ": it is committed".to_owned(),
        };
        let mut is_news = is_uncommitted;
        for (index, known) in self.entries.iter_mut().enumerate() {
            // An entry that was settled as committed can still go missing from a later view.
            is_news |= !known.is_settled || (!is_kept && !known.executed.is_empty());
            known.is_settled = !is_uncommitted || entry != Some(index);
        }
        if is_news {
            let verb = if is_kept { "kept" } else { "dropped" };
            let logs = describe_merged_logs(sim, self.group, view);
            let mut text = format!("started view {view}{logs}, which {verb}");
            if entry.is_none() {
                text += &format!(" op {}{reason}", self.op);
            }
            self.add(event, by, (&text, entry, &reason), Weight::Major);
        }
    }

    fn on_sent(&mut self, event: &Event, frame: &Rc<Frame>, packet: u64) {
        let op = self.op;
        let is_about_op = match &frame.message {
            Message::Prepare { .. } | Message::Reply(_) if frame.message.op() == Some(op) => {
                self.in_flight.push((packet, Rc::clone(frame)));
                true
            }
            Message::PrepareOk { .. } | Message::RepairPrepare { .. } => {
                frame.message.op() == Some(op)
            }
            Message::Request(_) => self.headers().any(|it| carries_request(frame, it)),
            Message::DoViewChange(dvc) => dvc.commit_max < op && op <= dvc.head,
            Message::StartView(start) | Message::RebuildOffer { log: start, .. } => {
                start.commit_max < op && op <= start.head()
            }
            _ => false,
        };
        if is_about_op {
            self.messages.push(event.number);
        }
    }

    fn on_packet_outcome(&mut self, sim: &Simulation, event: &Event) {
        let EventKind::Ended {
            from,
            to,
            packet,
            fate,
            ..
        } = event.kind
        else {
            return;
        };
        let mut sent = self.in_flight.iter();
        let Some(index) = sent.position(|it| (it.0, it.1.from, it.1.to) == (packet, from, to))
        else {
            return;
        };
        let (_, frame) = self.in_flight.swap_remove(index);
        match (&frame.message, to) {
            _ if fate == PacketOutcome::Delivered => {}
            (Message::Prepare { prepare, .. }, Process::Replica(to)) => {
                let entry = self.entry(prepare.header.checksum);
                if entry.is_some_and(|entry| self.entries[entry].reached.insert(to)) {
                    let phrase = ("missed the Prepare for", entry, "");
                    self.add(event, to, phrase, Weight::Minor);
                }
            }
            _ => self.quote(sim, event, Weight::Minor),
        }
    }

    fn on_fault(&mut self, sim: &Simulation, event: &Event) {
        if let EventKind::Acted(act) = &event.kind {
            let name = act.action.group.unwrap_or(GroupName::Partition(0));
            let is_ours = sim.simulator().group_by_name(name) == Some(self.group);
            let is_damaged = match act.action.verb {
                Verb::Corrupt(_, op, _) | Verb::Punch(_, op) => is_ours && op == self.op,
                Verb::Misdirect(_, op, over) => is_ours && (op == self.op || over == self.op),
                Verb::Wipe(at) => self.holders[usize::from(at.0)].entry.take().is_some(),
                _ => false,
            };
            if is_damaged {
                self.quote(sim, event, Weight::Loss);
            }
            return;
        }
        let rows = sim.event_log(event.number, 1);
        let stopped = rows.first().filter(|row| row.up == Some(false));
        let Some(by) = stopped.and_then(|row| row.replica) else {
            return;
        };
        let holder = &mut self.holders[usize::from(by.0)];
        holder.acks = None;
        let Some(entry) = holder.entry else {
            return;
        };
        let (how, how_unsynced) = match event.kind {
            EventKind::Crashed { .. } => ("lost power", "lost power without having fsynced"),
            EventKind::Stopped { wait_ticks: 0, .. } => {
                ("{was} killed", "{was} killed without having fsynced")
            }
            EventKind::Stopped { .. } => ("exited", "exited without having fsynced"),
            _ => ("halted", "halted without having fsynced"),
        };
        // What a later incarnation finds on disk is reported when it boots.
        if !std::mem::replace(&mut holder.is_synced, true) {
            let torn = match event.kind {
                EventKind::Crashed {
                    writes_torn: torn @ 1..,
                    ..
                } => {
                    format!("; the crash tore {}", count(torn.into(), "write"))
                }
                _ => String::new(),
            };
            let phrase = (how_unsynced, Some(entry), &*torn);
            self.add(event, by, phrase, Weight::Loss);
        } else if self.is_explaining && has_lost_fsynced_data(sim, event, by) {
            self.add(event, by, (how, None, ""), Weight::Loss);
        } else if self.is_explaining || !self.entries[entry].executed.contains(by) {
            self.add(event, by, (how, None, ""), Weight::Minor);
        }
    }

    fn entry(&self, checksum: Checksum) -> Option<usize> {
        self.entries.iter().position(|it| it.checksum == checksum)
    }

    fn headers(&self) -> impl Iterator<Item = &Header> {
        self.entries.iter().filter_map(|it| it.header.as_deref())
    }

    /// Records that a replica has an entry in memory.
    fn store(&mut self, replica: ReplicaId, checksum: Checksum) -> Option<usize> {
        let entry = self.entry(checksum)?;
        self.entries[entry].reached.insert(replica);
        let holder = &mut self.holders[usize::from(replica.0)];
        (holder.entry, holder.is_synced, holder.skips_fsync) = (Some(entry), false, false);
        Some(entry)
    }

    /// Adds a replica's step. `phrase` is a verb, the entry that it acts on, and what follows.
    fn add(
        &mut self,
        event: &Event,
        by: ReplicaId,
        (verb, entry, suffix): (&str, Option<usize>, &str),
        weight: Weight,
    ) {
        self.add_step(
            event,
            Step {
                line: HistoryLine::new(event, verb.to_owned()),
                replicas: ReplicaSet::one(by),
                entry,
                suffix: entry.map_or("", |_| suffix).to_owned(),
                weight,
            },
        );
    }

    /// Adds an event in the words of the event log.
    fn quote(&mut self, sim: &Simulation, event: &Event, weight: Weight) {
        self.push(event, sentence(sim, event), weight);
    }

    fn push(&mut self, event: &Event, text: String, weight: Weight) {
        self.add_step(
            event,
            Step {
                line: HistoryLine::new(event, text),
                replicas: ReplicaSet::NONE,
                entry: None,
                suffix: String::new(),
                weight,
            },
        );
    }

    fn add_step(&mut self, event: &Event, mut new: Step) {
        self.latest = new.line.events.first().copied();
        for step in self.steps.iter_mut().rev() {
            if step.line.text == new.line.text
                && step.entry == new.entry
                && step.suffix == new.suffix
                && step.has_time_of(&new, event)
                // The same words can describe a harmless crash and one that destroyed a copy.
                && (step.weight == Weight::Loss) == (new.weight == Weight::Loss)
            {
                step.replicas = step.replicas.union(new.replicas);
                return step.line.events.append(&mut new.line.events);
            }
            // Each replica's own steps stay in order.
            if step.weight >= Weight::Major || !step.replicas.intersection(new.replicas).is_empty()
            {
                break;
            }
        }
        self.steps.push(new);
    }

    /// Shortens the history to `lines_max` lines. The steps of the replicas in `focus` are left
    /// out later than others.
    pub(super) fn summary(&self, lines_max: usize, focus: ReplicaSet) -> History {
        let rank = |step: &Step| {
            let is_focus =
                step.weight > Weight::Minor && !step.replicas.intersection(focus).is_empty();
            (
                if is_focus {
                    step.weight.max(Weight::Major)
                } else {
                    step.weight
                },
                is_focus,
            )
        };
        let last_lines = if focus.is_empty() { LAST_LINES } else { 0 };
        let mut steps: Vec<&Step> = self.steps.iter().collect();
        while steps.len() > lines_max {
            let middle = FIRST_LINES..steps.len() - last_lines;
            let least = middle.min_by_key(|&index| rank(steps[index]));
            steps.remove(least.unwrap_or(FIRST_LINES));
        }
        History {
            group: Some(self.group),
            op: Some(self.op),
            violation: None,
            omitted: self.steps.len() - steps.len(),
            lines: steps.into_iter().map(|step| self.line(step)).collect(),
            messages: self.messages.clone(),
        }
    }

    fn line(&self, step: &Step) -> HistoryLine {
        let mut line = step.line.clone();
        if !step.replicas.is_empty() {
            let replicas: Vec<ReplicaId> = step.replicas.iter().collect();
            let was = if replicas.len() > 1 { "were" } else { "was" };
            line.text = format!("{} {}", list(&replicas), line.text.replace("{was}", was));
        }
        if let Some(entry) = step.entry {
            line.text += &format!(" op {}", self.op);
            let header = self.entries[entry].header.as_ref();
            if let Some(header) = header.filter(|_| self.entries.len() > 1) {
                line.text += &format!(" of view {}", header.view);
            }
            line.text += &step.suffix;
        }
        line
    }
}

fn quorums_in(sim: &Simulation, view: View) -> Quorums {
    let run = sim.run();
    run.deployment.quorums_in(view, run.cluster.replicas)
}

/// Whether a crash took writes from a disk that had ignored their fsync.
fn has_lost_fsynced_data(sim: &Simulation, crash: &Event, replica: ReplicaId) -> bool {
    let record = sim.record();
    let mut faults = record.oracles.broken_assumptions().iter();
    faults.any(|it| {
        it.0 == crash.tick && matches!(it.1, BrokenAssumption::IgnoredFsync(at) if at == replica)
    })
}

/// Formats as ` from the logs of R1 and R2 (a view change needs 2)`, or as nothing if the merge is no longer known.
fn describe_merged_logs(sim: &Simulation, group: GroupId, view: View) -> String {
    let record = sim.record();
    let mut changes = record
        .mechanisms(group)
        .into_iter()
        .flat_map(|it| &it.view_changes);
    let Some(attempt) = changes
        .find(|it| it.view == view)
        .and_then(|it| it.attempt.as_ref())
    else {
        return String::new();
    };
    let senders: ReplicaSet = attempt.received.iter().map(|it| it.from).collect();
    let quorum = attempt.quorums.view_change;
    if quorum < quorums_in(sim, view).view_change && view.configuration() > 1 {
        return " from the handover’s checkpoint".into();
    }
    if matches!(attempt.result, MergeResult::OwnLog(_)) {
        return " from its own log alone".into();
    }
    let logs = if senders.len() == 1 { "log" } else { "logs" };
    format!(" from the {logs} of {senders} (a view change needs {quorum})")
}

fn carries_request(frame: &Frame, header: &Header) -> bool {
    let Message::Request(sent) = &frame.message else {
        return false;
    };
    (frame.group, sent.client, sent.session) == (header.group, header.client, header.session)
        && (sent.request, sent.body_checksum) == (header.request_number(), header.body_checksum)
}
