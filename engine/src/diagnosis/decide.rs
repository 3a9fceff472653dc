//! Decides what blocks a group. It is the first of these that applies:
//!
//! 1. Data is provably lost.
//! 2. Too few members can ack or vote.
//! 3. The primary, or the replicas that look for one, are waiting for something.
//! 4. A client is.

use std::cell::Ref;

use vsr::events::reason::RequestDropped;
use vsr::ids::{Process, View};
use vsr::io::Status;
use vsr::kind::MessageKind;
use vsr::{Replica, ReplicaSet};

use super::blocker::{Blocker, GroupPhase, Kind};
use super::members::{Members, select};
use super::wording::Evidence;
use crate::oracle::Stall;
use crate::scenario::fault::Ability;
use crate::sim::client::connection::Connection;

impl Members<'_> {
    pub(super) fn evidence(&self, view: View) -> Evidence {
        Evidence {
            primary: self.primary_of(view),
            view,
            has_spares: usize::from(self.all.len()) < self.simulator.nodes().len(),
            ..Evidence::default()
        }
    }

    /// The primary of the highest view that has a replication quorum of followers.
    pub(super) fn serving_primary(&self) -> Option<Ref<'_, Replica>> {
        let primaries =
            self.those(&|it| it.is_normal_primary() && !it.has_abdicated() && self.has_quorum(it));
        let primaries = primaries.iter().filter_map(|id| self.replica(id));
        primaries.max_by_key(|it| it.view())
    }

    /// What blocks a group that has no serving primary. A lasting blocker stays while the view changes go through their phases.
    pub(super) fn group_blocker(&self) -> (Blocker, GroupPhase) {
        let it = self.evidence(self.newest_view);
        let counted = self
            .missing_quorum(it)
            .or_else(|| self.missing_entrants(it));
        let step = counted.unwrap_or_else(|| self.step(it));
        let lasting = self
            .lost_data(it)
            .or(counted)
            .or_else(|| self.missing_witnesses(it));
        (lasting.unwrap_or(step), step.row().phase)
    }

    /// Whether the group's phase is `NoQuorum`.
    pub(super) fn lacks_quorum(&self) -> bool {
        let it = self.evidence(self.newest_view);
        self.serving_primary().is_none() && self.missing_quorum(it).is_some()
    }

    fn lost_data(&self, it: Evidence) -> Option<Blocker> {
        Some(match self.simulator.prove_data_loss(self.group)? {
            Stall::SnapshotLost { op } => it.at(op).is(Kind::SnapshotLost),
            _ => it
                .at(self.simulator.destroyed_ops(self.group).first()?)
                .is(Kind::OpLost),
        })
    }

    /// After a handover, a view needs its primary and both quorums in the new configuration.
    fn missing_entrants(&self, it: Evidence) -> Option<Blocker> {
        let is_short = self.running.without(self.behind).len() < self.quorums.for_progress();
        let is_missed = is_short && !self.behind.is_empty() || self.behind.contains(it.primary);
        is_missed.then(|| it.by(self.behind).is(Kind::TooFewEntered))
    }

    /// What the replicas in the newest view are waiting for.
    fn step(&self, it: Evidence) -> Blocker {
        let (id, view, need) = (it.primary, it.view, self.quorums.view_change);
        let in_status = |status| self.those(&|it| (it.view(), it.status()) == (view, status));
        let (normal, changing) = (in_status(Status::Normal), in_status(Status::ViewChange));
        let primary = self
            .replica(id)
            .filter(|_| normal.union(changing).contains(id));
        let awaited = primary.as_deref().and_then(Blocker::of_replica);
        if changing.contains(id) {
            let awaited = awaited.filter(|it| it.row().phase != GroupPhase::Normal);
            return awaited.unwrap_or(it.is(Kind::Repairing));
        }
        let now = self.simulator.world().ticks();
        let voters = self
            .those(&|it| it.view() == view && it.leave_votes(now).contains(it.config().replica));
        let unaware = select(normal, &|to| {
            primary.is_none() || !self.reaches(id, to, MessageKind::Commit)
        });
        let active = self.those(&|it| matches!(it.status(), Status::Normal | Status::ViewChange));
        match primary {
            Some(primary) if primary.has_abdicated() => {
                it.by(voters.with(id)).share(0, need).is(Kind::Abdicated)
            }
            // Replicas that are too few to depose the primary are not what the group is waiting for.
            Some(primary) if voters.union(unaware).len() < need => {
                let blocked = self
                    .blocked()
                    .intersection(self.those(&|it| it.view() == view));
                let followers = it.share(self.followers(&primary).len(), self.quorums.replication);
                match awaited {
                    _ if !changing.is_empty() => it.is(Kind::Joining),
                    _ if !blocked.is_empty() => it.by(blocked).is(Kind::Disks),
                    Some(acks) if matches!(acks.kind, Kind::Acks | Kind::Sealed) => acks,
                    _ => followers.is(Kind::Backups),
                }
            }
            _ if !voters.is_empty() => it.by(voters).share(0, need).is(Kind::Votes),
            None if !changing.is_empty() => it.by(changing).is(Kind::StartView),
            _ if !normal.is_empty() => it.by(unaware).is(Kind::Heartbeat),
            _ if !active.is_empty() => it.by(active).is(Kind::OlderView),
            _ if self.is_unopened() => it.at(self.group.created_by()).is(Kind::Unopened),
            _ => it.is(Kind::NoPrimary),
        }
    }

    /// Why members of `view` send its primary no acks or logs.
    pub(super) fn silences(&self, view: View) -> Vec<Blocker> {
        let mut found = Vec::new();
        let replicas = self.all.iter().filter_map(|id| self.replica(id));
        for replica in replicas.filter(|it| it.view() == view) {
            if let Some(silence) = Blocker::of_silence(&replica) {
                silence.add_to(&mut found);
            }
        }
        found
    }

    /// Whether the group was created at run time, and no replica has opened it or may do so yet.
    fn is_unopened(&self) -> bool {
        self.all.iter().all(|id| {
            let host = self.simulator.nodes()[usize::from(id.0)].host();
            !host.is_creation_stable(self.group)
                && self.simulator.superblock_of(id, self.group).is_none()
        })
    }

    /// Whether a primary's WAL is full, and its disk allows no checkpoint.
    pub(super) fn is_wal_stuck(&self, primary: &Replica) -> bool {
        let id = primary.config().replica;
        primary.log().head() >= primary.journal_limit()
            && !(self.can(id, Ability::Allocate) && self.can(id, Ability::Fsync))
    }

    /// What a client is waiting for while a primary has a quorum. If nothing commits, all wait for what the primary does.
    pub(super) fn client_blocker(
        &self,
        primary: &Replica,
        client: &Connection,
        is_stalled: bool,
    ) -> Blocker {
        let mut it = self.evidence(primary.view());
        it.client = client.client();
        let (ours, theirs) = (Process::Replica(it.primary), Process::Client(it.client));
        let has_arrived = primary.waiting_clients().contains(&it.client);
        let awaited = Blocker::of_replica(primary).filter(|it| {
            has_arrived
                || is_stalled && matches!(it.kind, Kind::Acks | Kind::Sealed | Kind::FullWal)
        });
        let queued = primary
            .lack_of_room()
            .filter(|_| !is_stalled && primary.has_queued(it.client));
        let progress = self.simulator.record().progress(self.group);
        let (at, by, request) = progress.dropped[usize::from(it.client.0)];
        let was_dropped = (by, request) == (it.primary, client.request())
            && client.first_sent_at().is_some_and(|sent| sent < at);
        it.is(match awaited {
            _ if self.is_wal_stuck(primary) => Kind::FullWal,
            _ if !is_stalled && self.is_being_evicted(client) => {
                let sessions = u8::try_from(primary.knobs().sessions_max).unwrap_or(u8::MAX);
                return it.share(0, sessions).is(Kind::Evicted);
            }
            _ if matches!(queued, Some(RequestDropped::JournalFull { .. })) => Kind::FullWal,
            _ if matches!(queued, Some(RequestDropped::PipelineFull { .. })) => Kind::FullPipeline,
            Some(awaited) => return awaited,
            None if !self.is_connected(client, it.primary) => Kind::CutOff,
            None if self.is_in_flight(ours, theirs, MessageKind::Reply) => Kind::ReplyInFlight,
            None if was_dropped => Kind::Dropped,
            None if self.is_in_flight(theirs, ours, MessageKind::Request) => Kind::RequestInFlight,
            None if client.has_sent_to(it.primary) => Kind::Retry,
            None => return it.by(ReplicaSet::one(client.target())).is(Kind::AtBackup),
        })
    }

    pub(super) fn is_being_evicted(&self, client: &Connection) -> bool {
        let (record, now) = (self.simulator.record(), self.simulator.tick());
        let tracker = record.outages.as_ref();
        tracker.is_some_and(|it| it.is_being_evicted(client.client(), self.group, now))
    }
}
