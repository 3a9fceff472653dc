//! What a primary concludes from a round of its [survey](super::survey): a successor that can serve, or an obstacle.

use std::fmt;

use super::survey::Health;
use crate::collections::sort_by_key;
use crate::ids::{REPLICAS_MAX, ReplicaId, View};
use crate::protocol::replica::Replica;
use crate::protocol::replica_set::ReplicaSet;

/// Why a primary neither hands over nor steps down. Its text completes "waiting for".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    Silent(ReplicaSet),
    /// Their disks are slow or hung.
    SlowDisks(ReplicaSet),
    FullDisks(ReplicaSet),
    /// They are recovering, in another view, or in need of a snapshot.
    Behind(ReplicaSet),
    /// Some link between them fails in at least one direction.
    Links(ReplicaSet),
    /// A group has yet to finish the last change of members.
    EarlierChange,
    /// The only member has no successor.
    OnlyMember,
}

impl Obstacle {
    pub fn machines(self) -> ReplicaSet {
        use Obstacle::*;
        match self {
            Silent(it) | SlowDisks(it) | FullDisks(it) | Behind(it) | Links(it) => it,
            EarlierChange | OnlyMember => ReplicaSet::NONE,
        }
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Silent(it) => write!(f, "{it} to respond"),
            Self::SlowDisks(it) => write!(f, "{it} to fsync in time"),
            Self::FullDisks(it) => write!(f, "disk space on {it}"),
            Self::Behind(it) => write!(f, "{it} to catch up"),
            Self::Links(it) => write!(f, "working links between {it}"),
            Self::EarlierChange => f.write_str("the previous change of members to finish"),
            Self::OnlyMember => f.write_str("a second member"),
        }
    }
}

/// The reports of one round.
#[derive(Debug, Default)]
pub(super) struct Findings {
    /// By machine, whose Pings it has received.
    heard: [ReplicaSet; REPLICAS_MAX as usize],
    /// The machines with a quick disk, of which the other sets are subsets.
    pub(super) quick: ReplicaSet,
    with_room: ReplicaSet,
    ackers: ReplicaSet,
    voters: ReplicaSet,
}

impl Findings {
    pub(super) fn record(&mut self, health: Health, heard: ReplicaSet) {
        let known = &mut self.heard[usize::from(health.of.0)];
        *known = known.union(heard);
        for (set, is_in) in [
            (&mut self.quick, true),
            (&mut self.with_room, health.has_room),
            (&mut self.ackers, health.can_ack),
            (&mut self.voters, health.can_vote),
        ] {
            if is_in && health.is_quick {
                set.insert(health.of);
            }
        }
    }

    /// The machines in `among` that `machine` reaches in both directions, including itself.
    fn linked(&self, machine: ReplicaId, among: ReplicaSet) -> ReplicaSet {
        let heard = |by: ReplicaId| self.heard[usize::from(by.0)];
        let peers = heard(machine).intersection(among).iter();
        peers.filter(|&it| heard(it).contains(machine)).collect()
    }

    /// The most basic fault of the `suspects`, or else in the links between `all`, or else of those that are `behind`.
    fn blame(&self, suspects: ReplicaSet, behind: ReplicaSet, all: ReplicaSet) -> Obstacle {
        let silent = self.heard.into_iter().fold(suspects, ReplicaSet::without);
        let cut = all.iter().filter(|&it| {
            let peers = all.intersection(self.quick);
            peers.contains(it) && self.linked(it, peers) != peers
        });
        let faults = [
            Obstacle::Silent(silent),
            Obstacle::SlowDisks(suspects.without(self.quick)),
            Obstacle::FullDisks(suspects.without(self.with_room)),
            Obstacle::Links(cut.collect()),
            Obstacle::Behind(behind),
        ];
        let first = faults.into_iter().find(|it| !it.machines().is_empty());
        first.unwrap_or(Obstacle::Links(all))
    }
}

fn views_after(view: View, count: u8) -> Vec<View> {
    let later = (1..=u32::from(count)).map(|it| View(view.0.saturating_add(it)));
    Vec::from_iter(later.filter(|it| it.base() == view.base()))
}

impl Replica {
    /// The views that this primary could continue in, best first.
    pub(super) fn candidates(&self) -> Vec<View> {
        match self.is_stepping_down() {
            true => views_after(self.view, self.member_count() - 1),
            false => self.first_views(self.config.replica),
        }
    }

    /// The views that a handover by `author` could name. The best is one whose primary can start soonest: that replica, or else one
    /// that has the log. View 0 stands for the checkpoint, as the `log_view` of a member that has entered.
    fn first_views(&self, author: ReplicaId) -> Vec<View> {
        let (base, count) = (self.membership.wish.view, self.config.replica_count);
        let mut views = views_after(base, base.members(count).len());
        sort_by_key(&mut views, |&view| {
            let primary = view.primary(count);
            let is_new = !self.members().contains(primary);
            (primary != author, is_new, view)
        });
        views
    }

    /// The best view whose primary could serve without waiting for a timeout.
    pub(super) fn successor(&self, found: &Findings) -> Result<View, Obstacle> {
        match self.is_stepping_down() {
            true => self.successor_among_backups(found),
            false => self.successor_among_new_members(self.config.replica, found),
        }
    }

    fn best_of(&self, views: Vec<View>, can_lead: &dyn Fn(ReplicaId) -> bool) -> Option<View> {
        let mut views = views.into_iter();
        views.find(|it| can_lead(it.primary(self.config.replica_count)))
    }

    fn has_both_quorums(&self, backup: ReplicaId, found: &Findings) -> bool {
        let voters = found.linked(backup, found.voters.intersection(self.members()));
        voters.len() >= self.quorums.view_change
            && voters.intersection(found.with_room).len() >= self.quorums.replication
    }

    fn successor_among_backups(&self, found: &Findings) -> Result<View, Obstacle> {
        if self.is_sealed() {
            return Err(Obstacle::EarlierChange);
        }
        let (members, current) = (self.members(), found.ackers.intersection(found.voters));
        let fit = found.linked(self.config.replica, current.intersection(found.with_room));
        let can_lead = |it| fit.contains(it) && self.has_both_quorums(it, found);
        self.best_of(self.candidates(), &can_lead)
            .ok_or_else(|| found.blame(members, members.without(current), members))
    }

    /// The old members must be able to commit the handover, its snapshot must reach the new ones, and one of those must
    /// reach both quorums. The operator also wants every machine that is added, but a topic partition must follow the
    /// metadata group even if one has died since.
    ///
    /// It still waits for both quorums of the new members. With too few for a view change, one restart of their primary
    /// would stall it, and it could not return to the old members.
    fn successor_among_new_members(
        &self,
        primary: ReplicaId,
        found: &Findings,
    ) -> Result<View, Obstacle> {
        let (wish, count) = (self.membership.wish, self.config.replica_count);
        let (old, new) = (self.members(), wish.view.members(count));
        let ackers = self.ackers_for(primary, found);
        let mut supplied = ackers.intersection(found.with_room);
        if ackers.len() < self.quorums.replication || supplied.is_empty() {
            return Err(found.blame(old, old.without(found.ackers), old));
        }
        for _ in 0..count {
            let next = supplied.iter().map(|it| found.linked(it, found.with_room));
            supplied = next.fold(supplied, ReplicaSet::union);
        }
        let missing = new.without(old).without(supplied);
        if !missing.is_empty() && !wish.is_decided {
            return Err(found.blame(missing, ReplicaSet::NONE, old.union(new)));
        }
        let quorums = self.deployment.quorums_in(wish.view, count);
        let (ready, core) = (new.intersection(supplied), quorums.for_core(new.len()));
        let can_lead = |it| ready.contains(it) && found.linked(it, ready).len() >= core;
        self.best_of(self.first_views(primary), &can_lead)
            .ok_or_else(|| found.blame(new, ReplicaSet::NONE, new))
    }

    /// What keeps this primary from preparing the handover that it was asked for. Clients are served meanwhile.
    pub fn change_obstacle(&self) -> Option<Obstacle> {
        let is_asked = self.membership.wish.view.configuration() > self.view.configuration();
        if !is_asked || !self.is_normal_primary() || self.is_sealed() || self.is_stepping_down() {
            return None;
        }
        if !self.has_wish() {
            return Some(Obstacle::EarlierChange);
        }
        let survey = self.survey()?;
        // Until a round has ended, a missing report says nothing about a disk or a link.
        survey.obstacle.or_else(|| {
            let awaited = self.successor(&survey.findings).err()?.machines();
            let peers = awaited.without(ReplicaSet::one(self.config.replica));
            (!peers.is_empty()).then_some(Obstacle::Silent(peers))
        })
    }

    /// The members that could ack a handover if `primary` prepared it.
    pub(super) fn ackers_for(&self, primary: ReplicaId, found: &Findings) -> ReplicaSet {
        found.linked(primary, found.ackers.intersection(self.members()))
    }

    /// The next view whose primary could hand over, if this one reaches too few members for that.
    pub(super) fn fitter_view(&self, found: &Findings) -> Option<View> {
        if self.is_stepping_down()
            || self.ackers_for(self.config.replica, found).len() >= self.quorums.replication
        {
            return None;
        }
        let fit = found
            .ackers
            .intersection(found.voters)
            .intersection(found.with_room);
        views_after(self.view, self.member_count() - 1)
            .into_iter()
            .find(|view| {
                let backup = view.primary(self.config.replica_count);
                fit.contains(backup)
                    && self.has_both_quorums(backup, found)
                    && self.successor_among_new_members(backup, found).is_ok()
            })
    }

    /// The members that respond to this primary, if they are too few to commit the handover that it expects.
    pub(in crate::protocol) fn too_few_for_handover(&self) -> Option<ReplicaSet> {
        if !self.expects_change() {
            return None;
        }
        if let Some(have) = self.survey().and_then(|it| it.too_few)
            && self.has_wish()
            && !self.is_sealed()
        {
            return Some(have);
        }
        let ticks = self
            .round_ticks()
            .saturating_add(self.knobs.heartbeat_wait_ticks);
        let mut have = (self.membership.responded).unexpired(self.timers.now(), ticks);
        if !self.is_testing_disk() {
            have.insert(self.config.replica);
        }
        Some(have.intersection(self.members())).filter(|it| it.len() < self.quorums.replication)
    }
}
