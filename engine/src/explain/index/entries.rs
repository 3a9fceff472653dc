//! What became of one op on each replica. A view change can replace an op's entry, so it can have several versions.

use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::entry::{Header, Operation};
use vsr::events::protocol::{AckDurability, MergeOutcome, ProtocolEvent, SnapshotEvent};
use vsr::ids::{Checksum, GroupId, Op, Process, REPLICAS_MAX, ReplicaId, View};
use vsr::message::{Frame, Message};
use vsr::mutation::Mutation;
use vsr::observed::MergeResult;
use vsr::quorum::Quorums;

use crate::oracle::BrokenAssumption;
use crate::run::Simulation;
use crate::scenario::{GroupName, Verb};
use crate::trace::{Event, EventKind, PacketOutcome};

/// One entry that has had the op's number.
#[derive(Default)]
pub(crate) struct Version {
    pub(crate) checksum: Checksum,
    /// Known only if the event log is kept.
    pub(crate) header: Option<Rc<Header>>,
    executed: ReplicaSet,
    /// The replicas that have it, or are already known to have missed it.
    reached: ReplicaSet,
    /// Whether a view has started without it, or with it among its committed ops.
    is_settled: bool,
}

/// What a replica's disk has of its copy.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum OnDisk {
    #[default]
    Pending,
    /// A disabled rule skips the fsync of its write.
    FsyncSkipped,
    Fsynced,
    /// An action damaged it.
    Damaged,
    /// An earlier incarnation wrote it.
    Inherited,
}

/// A log merge's verdict on the op.
#[derive(Clone, Copy)]
pub(crate) struct Verdict {
    pub(crate) is_kept: bool,
    pub(crate) copies: u8,
    pub(crate) nacks: u8,
}

/// The logs from which a view started.
#[derive(Clone, Copy)]
pub(crate) enum Merged {
    HandoverCheckpoint,
    OwnLog,
    Logs { senders: ReplicaSet, quorum: u8 },
}

pub(crate) struct ViewWithOp {
    pub(crate) view: View,
    pub(crate) head: Op,
    pub(crate) is_committed: bool,
    /// `None` if the merge is no longer known.
    pub(crate) merged: Option<Merged>,
    pub(crate) verdict: Option<Verdict>,
    pub(crate) nack_quorum: u8,
}

/// The senders of the acks that a primary has counted. A disabled rule can miscredit one, which is then `None`.
pub(crate) type Acks = Vec<Option<ReplicaId>>;

pub(crate) enum Did {
    /// The client first sent the request.
    Sent,
    /// `duplicate_of` is the op as which its request was already executed.
    Prepared {
        duplicate_of: Option<Op>,
    },
    Received {
        by_repair: bool,
    },
    MissedPrepare,
    Wrote {
        has_fsynced: bool,
    },
    Acked(AckDurability),
    Committed {
        acks: Acks,
        quorum: u8,
    },
    /// `is_first` if no replica had executed this version before.
    Executed {
        has_effect: bool,
        is_first: bool,
        acks: Acks,
    },
    GotReply,
    /// A reply was lost or repeated, or a corrupt slot was rewritten.
    Repeated,
    Judged(Verdict),
    CouldNotJudge,
    StartedView(ViewWithOp),
    EnteredConfiguration(View),
    Truncated {
        had_copy: bool,
    },
    /// A replica with a copy crashed or stopped. `lost_fsynced` if its disk had ignored fsyncs, and lost those writes.
    Stopped {
        on_disk: OnDisk,
        was_running: bool,
        lost_fsynced: bool,
        had_executed: bool,
    },
    /// An action damaged a replica's copy on disk.
    Damaged,
    BootedWithout {
        head: Op,
    },
    GotSnapshot,
}

pub(crate) struct OpFact {
    pub(crate) event: Event,
    /// `None` for a client.
    pub(crate) by: Option<ReplicaId>,
    /// An index among the versions.
    pub(crate) version: Option<usize>,
    pub(crate) did: Did,
}

/// What one replica has of the op.
#[derive(Default)]
struct Holder {
    version: Option<usize>,
    /// The version in the log with which it started a view. It may lack the body.
    listed: Option<usize>,
    on_disk: OnDisk,
    is_down: bool,
    /// Whether it is a primary that has yet to commit the op.
    is_counting: bool,
    acks: Acks,
    verdict: Option<Verdict>,
}

pub(crate) struct OpFacts {
    pub(crate) group: GroupId,
    pub(crate) op: Op,
    pub(crate) versions: Vec<Version>,
    /// In order.
    pub(crate) facts: Vec<OpFact>,
    /// The numbers of the events that sent a message about the op.
    pub(crate) messages: Vec<u64>,
    /// The view that last prepared or merged the op.
    view: Option<View>,
    holders: [Holder; REPLICAS_MAX as usize],
    /// The Prepares and Replies in flight, by packet number.
    in_flight: Vec<(u64, Rc<Frame>)>,
    /// The number of the last event in which a disabled rule decided.
    last_hit: Option<u64>,
}

impl OpFacts {
    pub(crate) fn new(group: GroupId, op: Op) -> Self {
        Self {
            group,
            op,
            versions: Vec::new(),
            facts: Vec::new(),
            messages: Vec::new(),
            view: None,
            holders: Default::default(),
            in_flight: Vec::new(),
            last_hit: None,
        }
    }

    pub(crate) fn checksum_of(&self, fact: &OpFact) -> Option<Checksum> {
        Some(self.versions[fact.version?].checksum)
    }

    /// Returns whether the event is about the op.
    pub(crate) fn observe(&mut self, sim: &Simulation, event: &Event) -> bool {
        use ProtocolEvent::{AckCounted, Acked, Executed, HandoverPrepared, Prepared};
        match event.kind {
            _ if !event.concerns(self.group) => return false,
            EventKind::Noted {
                replica,
                note: Prepared { op, checksum, .. } | HandoverPrepared { op, checksum, .. },
                ..
            } if op == self.op => {
                self.on_prepared(sim, event, replica, checksum);
            }
            _ if self.versions.is_empty() => return false,
            EventKind::Noted {
                replica, ref note, ..
            } => self.on_decision(sim, event, replica, note),
            EventKind::Sent {
                ref frame, packet, ..
            } => self.on_sent(event, frame, packet),
            EventKind::Ended {
                from,
                to,
                packet,
                fate,
                ..
            } => self.on_packet_end(event, (packet, from, to), fate),
            EventKind::Replied { ref reply, .. } => {
                if let version @ Some(_) = self.version(reply.checksum) {
                    self.add(event, None, version, Did::GotReply);
                }
            }
            EventKind::Acted(ref act) => self.on_action(sim, event, act.action),
            EventKind::Crashed { replica, .. } | EventKind::Stopped { replica, .. } => {
                self.on_stop(sim, event, replica)
            }
            _ => {}
        }
        match event.decision().map(|it| it.1) {
            Some(&(Acked { op, .. } | AckCounted { op, .. })) => op == self.op,
            Some(Executed { prepare, .. }) => prepare.header.op == self.op,
            _ => self.facts.last().is_some_and(|it| {
                it.event.number == event.number && !matches!(it.did, Did::Judged(_))
            }),
        }
    }

    fn version(&self, checksum: Checksum) -> Option<usize> {
        self.versions.iter().position(|it| it.checksum == checksum)
    }

    fn holder(&mut self, id: ReplicaId) -> &mut Holder {
        &mut self.holders[usize::from(id.0)]
    }

    fn quorums(&self, sim: &Simulation) -> Quorums {
        let run = sim.run();
        run.deployment
            .quorums_in(self.view.unwrap_or(run.first_view()), run.cluster.replicas)
    }

    fn add(&mut self, event: &Event, by: Option<ReplicaId>, version: Option<usize>, did: Did) {
        self.facts.push(OpFact {
            event: event.clone(),
            by,
            version,
            did,
        });
    }

    /// Records that a replica has an entry in memory.
    fn store(&mut self, by: ReplicaId, checksum: Checksum) -> Option<usize> {
        let version = self.version(checksum)?;
        self.versions[version].reached.insert(by);
        let holder = self.holder(by);
        (holder.version, holder.on_disk) = (Some(version), OnDisk::Pending);
        Some(version)
    }

    fn on_decision(
        &mut self,
        sim: &Simulation,
        event: &Event,
        by: ReplicaId,
        note: &ProtocolEvent,
    ) {
        use ProtocolEvent as E;
        let (ours, held) = (self.op, self.holder(by).version);
        let (version, did) = match *note {
            E::Appended { op, checksum } | E::Filled { op, checksum, .. } if op == ours => (
                self.store(by, checksum),
                Did::Received {
                    by_repair: matches!(note, E::Filled { repair: true, .. }),
                },
            ),
            E::Mutated { mutation } => {
                self.last_hit = Some(event.number);
                if mutation == Mutation::AckFromPageCache
                    && self.holder(by).on_disk == OnDisk::Pending
                {
                    self.holder(by).on_disk = OnDisk::FsyncSkipped;
                }
                return;
            }
            E::Journaled { op, checksum } if op == ours => {
                let (version, has_fsynced) = (
                    self.version(checksum),
                    self.holder(by).on_disk != OnDisk::FsyncSkipped,
                );
                if has_fsynced && held == version {
                    self.holder(by).on_disk = OnDisk::Fsynced;
                }
                (version, Did::Wrote { has_fsynced })
            }
            E::Acked {
                op,
                checksum,
                to,
                backing,
            } if op == ours && self.holder(to).is_counting => {
                (self.version(checksum), Did::Acked(backing))
            }
            E::AckCounted { op, from, .. } if op == ours => {
                let is_sender_known = self.last_hit.is_none_or(|it| it + 1 != event.number);
                self.holder(by).is_counting = true;
                return self.holder(by).acks.push(is_sender_known.then_some(from));
            }
            E::CommitAdvanced { commit_max }
                if commit_max >= ours && std::mem::take(&mut self.holder(by).is_counting) =>
            {
                (
                    self.holder(by).listed.or(held),
                    Did::Committed {
                        acks: self.holder(by).acks.clone(),
                        quorum: self.quorums(sim).replication,
                    },
                )
            }
            E::Executed {
                ref prepare,
                effect,
                ..
            } if prepare.header.op == ours => {
                let version = self.version(prepare.header.checksum);
                let Some(executed) = version
                    .map(|it| &mut self.versions[it].executed)
                    .filter(|it| !it.contains(by))
                else {
                    return;
                };
                let is_first = executed.is_empty();
                executed.insert(by);
                (
                    version,
                    Did::Executed {
                        has_effect: effect,
                        is_first,
                        acks: self.holder(by).acks.clone(),
                    },
                )
            }
            E::ReplyRepeated { op, .. } | E::WrittenAgain { op } if op == ours => {
                (None, Did::Repeated)
            }
            // Each later view change repeats this.
            E::Merged {
                outcome: MergeOutcome::Undecidable { op },
                ..
            } if op == ours
                && self
                    .facts
                    .iter()
                    .all(|it| !matches!(it.did, Did::CouldNotJudge)) =>
            {
                (None, Did::CouldNotJudge)
            }
            E::ViewEntered { .. } => return self.leave_view(by),
            E::ConfigurationEntered { view, op, .. } => {
                self.leave_view(by);
                if op != ours {
                    return;
                }
                (None, Did::EnteredConfiguration(view))
            }
            E::OpDecided {
                op,
                kept,
                copies,
                nacks,
                ..
            } if op == ours => {
                let verdict = Verdict {
                    is_kept: kept,
                    copies,
                    nacks,
                };
                self.holder(by).verdict = Some(verdict);
                (None, Did::Judged(verdict))
            }
            E::ViewStarted { .. } => return self.on_view_started(sim, event, by, note),
            E::EntryDropped { op, checksum, .. } if op == ours => {
                let version = self.version(checksum);
                let had_copy = self
                    .holder(by)
                    .version
                    .take_if(|it| version == Some(*it))
                    .is_some();
                (version, Did::Truncated { had_copy })
            }
            E::Booted { head, unproven, .. } => {
                self.leave_view(by);
                let holder = self.holder(by);
                (holder.is_down, holder.on_disk) = (false, OnDisk::Inherited);
                if holder
                    .version
                    .take_if(|_| unproven == 0 && head < ours)
                    .is_none()
                {
                    return;
                }
                (held, Did::BootedWithout { head })
            }
            E::State(SnapshotEvent::TransferFinished { op, executed })
                if executed < ours && ours <= op =>
            {
                (held, Did::GotSnapshot)
            }
            _ => return,
        };
        self.add(event, Some(by), version, did);
    }

    fn leave_view(&mut self, by: ReplicaId) {
        let holder = self.holder(by);
        (holder.is_counting, holder.listed, holder.verdict) = (false, None, None);
        holder.acks.clear();
    }

    /// The event names only the client. The header follows in the Prepare, and the request's packets precede it.
    fn on_prepared(&mut self, sim: &Simulation, event: &Event, by: ReplicaId, checksum: Checksum) {
        let record = sim.record();
        let events = record.recorder().events();
        let place = events.partition_point(|other| other.number < event.number);
        let header = events
            .range(place..)
            .filter_map(Event::header)
            .find(|it| it.checksum == checksum)
            .cloned();
        if self.version(checksum).is_none() {
            self.versions.push(Version {
                checksum,
                header: header.clone(),
                ..Version::default()
            });
        }
        let (version, mut duplicate_of) = (self.store(by, checksum), None);
        self.leave_view(by);
        self.holder(by).is_counting = true;
        self.view = header.as_ref().map(|it| it.view).or(self.view);
        if let Some(header) = header.filter(|it| it.hands_over_to().is_none()) {
            let id = |it: &Header| (it.group, it.client, it.session, it.request);
            for earlier in events.range(..place) {
                match (&earlier.kind, earlier.header()) {
                    (EventKind::Sent { frame, .. }, _) if carries_request(frame, &header) => {
                        self.messages.push(earlier.number);
                        if self.facts.is_empty() {
                            self.add(earlier, None, version, Did::Sent);
                        }
                    }
                    (EventKind::Noted { .. }, Some(it))
                        if id(it) == id(&header)
                            && it.operation == Operation::Machine
                            && it.op != self.op =>
                    {
                        duplicate_of = Some(it.op);
                    }
                    _ => {}
                }
            }
        }
        self.add(event, Some(by), version, Did::Prepared { duplicate_of });
    }

    fn on_view_started(
        &mut self,
        sim: &Simulation,
        event: &Event,
        by: ReplicaId,
        note: &ProtocolEvent,
    ) {
        let ProtocolEvent::ViewStarted {
            view,
            head,
            commit_max,
            ref suffix,
        } = *note
        else {
            return;
        };
        self.view = Some(view);
        let is_kept = self.op <= head;
        let is_open = is_kept && self.op > commit_max;
        let version = suffix
            .iter()
            .find(|it| it.op == self.op)
            .and_then(|it| self.version(it.checksum));
        let holder = self.holder(by);
        holder.is_counting = is_open;
        holder.listed = version;
        let verdict = holder.verdict.take().filter(|it| it.is_kept == is_kept);
        let mut is_news = is_open;
        for (index, known) in self.versions.iter_mut().enumerate() {
            // An entry that was settled as committed can still go missing from a later view.
            is_news |= !known.is_settled || (!is_kept && !known.executed.is_empty());
            known.is_settled = !is_open || version != Some(index);
        }
        if is_news {
            let quorums = self.quorums(sim);
            let merged = merged_logs(sim, self.group, view, quorums);
            let start = ViewWithOp {
                view,
                head,
                is_committed: is_kept && !is_open,
                merged,
                verdict,
                nack_quorum: quorums.nack,
            };
            self.add(event, Some(by), version, Did::StartedView(start));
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
            Message::Request(_) => self
                .versions
                .iter()
                .filter_map(|it| it.header.as_deref())
                .any(|it| carries_request(frame, it)),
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

    fn on_packet_end(&mut self, event: &Event, name: (u64, Process, Process), fate: PacketOutcome) {
        let index = self
            .in_flight
            .iter()
            .position(|(number, it)| (*number, it.from, it.to) == name);
        let sent = index.map(|it| self.in_flight.swap_remove(it).1);
        let Some(frame) = sent.filter(|_| fate != PacketOutcome::Delivered) else {
            return;
        };
        match (&frame.message, frame.to) {
            (Message::Prepare { prepare, .. }, Process::Replica(to)) => {
                let version = self.version(prepare.header.checksum);
                if version.is_some_and(|it| self.versions[it].reached.insert(to)) {
                    self.add(event, Some(to), version, Did::MissedPrepare);
                }
            }
            _ => self.add(event, None, None, Did::Repeated),
        }
    }

    fn on_action(&mut self, sim: &Simulation, event: &Event, action: crate::scenario::Action) {
        let is_ours = || {
            sim.simulator()
                .group_by_name(action.group.unwrap_or(GroupName::Partition(0)))
                == Some(self.group)
        };
        let (at, version) = match action.verb {
            Verb::Corrupt(at, op, _) | Verb::Punch(at, op) if op == self.op && is_ours() => {
                (at, self.holder(at).version)
            }
            Verb::Misdirect(at, op, over) if [op, over].contains(&self.op) && is_ours() => {
                (at, self.holder(at).version)
            }
            Verb::Wipe(at) if self.holder(at).version.is_some() => {
                (at, self.holder(at).version.take())
            }
            _ => return,
        };
        self.holder(at).on_disk = OnDisk::Damaged;
        self.add(event, Some(at), version, Did::Damaged);
    }

    fn on_stop(&mut self, sim: &Simulation, event: &Event, by: ReplicaId) {
        let holder = self.holder(by);
        let (on_disk, was_running) = (
            holder.on_disk,
            !std::mem::replace(&mut holder.is_down, true),
        );
        holder.is_counting = false;
        let Some(version) = holder.version else {
            return;
        };
        let record = sim.record();
        let lost_fsynced = record
            .oracles
            .broken_assumptions()
            .iter()
            .any(|&(tick, broken)| {
                tick == event.tick
                    && matches!(broken, BrokenAssumption::IgnoredFsync(at) if at == by)
            });
        let had_executed = self.versions[version].executed.contains(by);
        self.add(
            event,
            Some(by),
            Some(version),
            Did::Stopped {
                on_disk,
                was_running,
                lost_fsynced,
                had_executed,
            },
        );
    }
}

fn merged_logs(sim: &Simulation, group: GroupId, view: View, quorums: Quorums) -> Option<Merged> {
    let record = sim.record();
    let attempt = record
        .mechanisms(group)?
        .view_changes
        .iter()
        .find(|it| it.view == view)?
        .attempt
        .as_ref()?;
    let quorum = attempt.quorums.view_change;
    Some(match attempt.result {
        _ if quorum < quorums.view_change && view.configuration() > 1 => Merged::HandoverCheckpoint,
        MergeResult::OwnLog(_) => Merged::OwnLog,
        _ => Merged::Logs {
            senders: attempt.received.iter().map(|it| it.from).collect(),
            quorum,
        },
    })
}

fn carries_request(frame: &Frame, header: &Header) -> bool {
    let Message::Request(sent) = &frame.message else {
        return false;
    };
    (frame.group, sent.client, sent.session) == (header.group, header.client, header.session)
        && (sent.request, sent.body_checksum) == (header.request_number(), header.body_checksum)
}
