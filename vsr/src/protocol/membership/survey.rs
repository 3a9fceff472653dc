//! The survey with which a primary tests disks and links, before it hands over or steps down.
//!
//! A survey has rounds. A machine that hears of a round pings every other machine in it, and writes its superblock. It then
//! reports the state of its disk, and whose Pings it has received. A decision uses the reports of one round only.

use super::readiness::{Findings, Obstacle};
use crate::digest::mix;
use crate::ids::{REPLICAS_MAX, ReplicaId, View};
use crate::protocol::message::Message;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::status::Status;
use crate::protocol::timeout::Timer;

/// A handover waits for about eight writes in a row, which should take at most half of the view change timeout.
const WRITES_PER_TIMEOUT: u32 = 16;
/// A write that takes no longer than this is quick, however short that timeout is.
const QUICK_WRITE_TICKS: u32 = 20;
/// A round may grow to this length however short the timeouts are, so that three hops between regions fit.
const LONG_ROUND_TICKS: u32 = 200;
/// After a slow write, this many must be quick. A slow disk would otherwise pass by chance.
const QUICK_WRITES_MIN: u8 = 2;

/// One round of a survey. The nonce of its Pings and Pongs numbers it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Round {
    /// The view whose primary asks.
    pub view: View,
    /// One bit for each machine that takes part.
    machines: u16,
    /// Those that the primary did not hear in the last round. They report through their peers.
    relayed: u16,
}

/// What a machine reports about itself in a round.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Health {
    pub of: ReplicaId,
    /// The primary that asked.
    pub to: ReplicaId,
    pub is_quick: bool,
    /// Its disk has space for a snapshot.
    pub has_room: bool,
    /// It follows the primary's view, and can ack the next op.
    pub can_ack: bool,
    /// Its log would count in the next view change.
    pub can_vote: bool,
}

impl Round {
    pub(in crate::protocol) fn mix_into(self, hash: u64) -> u64 {
        let words = [self.view.0, self.machines.into(), self.relayed.into()];
        words.into_iter().map(u64::from).fold(hash, mix)
    }
}

impl Health {
    pub(in crate::protocol) fn mix_into(self, hash: u64) -> u64 {
        let hash = mix(mix(hash, self.of.0.into()), self.to.0.into());
        let flags = [self.is_quick, self.has_room, self.can_ack, self.can_vote];
        flags.into_iter().map(u64::from).fold(hash, mix)
    }
}

/// A primary's survey for one request.
#[derive(Debug, Default)]
pub(super) struct Survey {
    pub(super) view: View,
    pub(super) began_at: u64,
    pub(super) rounds: u32,
    /// A round lasts for a probe interval, doubled this many times.
    doublings: u32,
    /// Whether a report has missed its round during this one.
    is_round_too_short: bool,
    pub(super) findings: Findings,
    /// What the last whole round lacked.
    pub(super) obstacle: Option<Obstacle>,
    /// The members that could ack a handover in that round, if they were too few and waiting would not help.
    pub(super) too_few: Option<ReplicaSet>,
    /// A view whose primary had enough.
    pub(super) fitter_view: Option<View>,
    /// When to stop waiting for the preferred successor, once another one is ready.
    settle_at: Option<u64>,
}

/// A machine's part in the latest round of one primary.
#[derive(Clone, Copy, Debug, Default)]
struct Part {
    round: Round,
    nonce: u64,
    joined_at: u64,
    heard: ReplicaSet,
}

/// What a machine needs to answer surveys, including its own.
#[derive(Debug, Default)]
pub(super) struct Respondent {
    /// By primary.
    parts: [Part; REPLICAS_MAX as usize],
    /// The primaries whose report waits for the superblock write.
    awaiting_disk: ReplicaSet,
    quick_writes_owed: u8,
    is_disk_full: bool,
}

impl Replica {
    // On the primary.

    fn own_part(&self) -> Part {
        self.membership.respondent.parts[usize::from(self.config.replica.0)]
    }

    /// Begins a survey, or its next round if that is due.
    pub(super) fn continue_survey(&mut self, machines: ReplicaSet, ctx: &mut Context<'_>) {
        let (now, view, last) = (self.timers.now(), self.view, self.own_part());
        let mut next = Survey {
            view,
            began_at: now,
            ..Survey::default()
        };
        let mut relayed = ReplicaSet::NONE;
        if let Some(survey) = self.survey() {
            let ticks = self.round_ticks();
            if now < last.joined_at + u64::from(ticks) {
                return;
            }
            let ticks_max = self.knobs.heartbeat_wait_ticks + self.knobs.view_change_wait_ticks;
            let may_double = ticks < ticks_max.max(LONG_ROUND_TICKS);
            let doubles = survey.is_round_too_short && may_double;
            let fitter_view = self.fitter_view(&survey.findings);
            let in_time = last.heard.intersection(self.members());
            let is_isolated = !may_double && in_time.len() < self.quorums.replication;
            next = Survey {
                began_at: survey.began_at,
                rounds: survey.rounds + 1,
                doublings: survey.doublings + u32::from(doubles),
                obstacle: self.successor(&survey.findings).err(),
                too_few: (is_isolated || fitter_view.is_some())
                    .then(|| self.ackers_for(self.config.replica, &survey.findings)),
                fitter_view,
                settle_at: survey.settle_at,
                ..next
            };
            relayed = machines.without(last.heard);
        }
        self.membership.survey = Some(Box::new(next));
        self.timers.start(Timer::Ping, self.knobs.probe_ticks);
        let round = Round {
            view,
            machines: machines.bits(),
            relayed: relayed.bits(),
        };
        // Nonces increase across restarts, so that a delayed Ping cannot bring a round back.
        let nonce = last.nonce.max(u64::from(self.incarnation.0) << 32) + 1;
        self.take_part(self.config.replica, round, nonce, ctx);
    }

    pub(super) fn round_ticks(&self) -> u32 {
        let doublings = self.survey().map_or(0, |it| it.doublings);
        self.knobs.probe_ticks.saturating_mul(1 << doublings)
    }

    pub(super) fn survey(&self) -> Option<&Survey> {
        let survey = self.membership.survey.as_deref();
        survey.filter(|it| it.view == self.view)
    }

    /// The view to continue in, once its primary is ready. The preferred one gets three times as long as another took.
    pub(super) fn ready_successor(&mut self) -> Option<View> {
        let view = self.successor(&self.survey()?.findings).ok()?;
        if self.candidates().first() == Some(&view) {
            return Some(view);
        }
        let now = self.timers.now();
        let grace = 2 * (now - self.own_part().joined_at) + 1;
        let survey = self.membership.survey.as_mut()?;
        let left = (survey.settle_at.get_or_insert(now + grace)).saturating_sub(now);
        if let Ok(ticks @ 1..) = u32::try_from(left) {
            self.timers
                .start(Timer::Ping, ticks.min(self.knobs.probe_ticks));
        }
        (left == 0).then_some(view)
    }

    /// Records a report, or passes it on to the primary that asked.
    pub(super) fn on_health(
        &mut self,
        nonce: u64,
        heard: ReplicaSet,
        health: Health,
        ctx: &mut Context<'_>,
    ) {
        if health.to != self.config.replica {
            let report = Message::health(nonce, heard, health);
            return self.send_from_durable_view(ReplicaSet::one(health.to), &report, ctx);
        }
        let age = self.own_part().nonce.wrapping_sub(nonce);
        match &mut self.membership.survey {
            Some(survey) if age == 0 => survey.findings.record(health, heard),
            Some(survey) if age <= survey.rounds.into() => {
                survey.is_round_too_short |= health.is_quick;
            }
            _ => {}
        }
    }

    // On every machine.

    /// Handles a Ping of a round.
    pub(super) fn take_part(
        &mut self,
        from: ReplicaId,
        round: Round,
        nonce: u64,
        ctx: &mut Context<'_>,
    ) {
        let own = self.config.replica;
        let primary = round.view.primary(self.config.replica_count);
        let respondent = &mut self.membership.respondent;
        let Some(part) = respondent.parts.get_mut(usize::from(primary.0)) else {
            return;
        };
        if nonce > part.nonce && (primary != own || from == own) {
            *part = Part {
                round,
                nonce,
                joined_at: self.timers.now(),
                heard: ReplicaSet::one(own).with(from),
            };
            respondent.awaiting_disk.insert(primary);
            let ping = self.ping(nonce, Some(round));
            self.send_from_durable_view(ReplicaSet::from_bits(round.machines), &ping, ctx);
            if !self.is_writing_superblock() {
                self.write_superblock(ctx);
            }
        } else if nonce == part.nonce && part.heard.insert(from) {
            self.report_health(primary, ctx);
        }
    }

    /// Whether the host should call [`Self::set_disk_full`] before it completes the superblock write.
    pub(crate) fn is_testing_disk(&self) -> bool {
        !self.membership.respondent.awaiting_disk.is_empty()
    }

    /// Whether the last test found the disk quick, and with room for a snapshot.
    pub fn disk_test(&self) -> (bool, bool) {
        let respondent = &self.membership.respondent;
        (respondent.quick_writes_owed == 0, !respondent.is_disk_full)
    }

    pub(crate) fn set_disk_full(&mut self, is_full: bool) {
        self.membership.respondent.is_disk_full = is_full;
    }

    /// Sends the reports that waited for a superblock write, which took `ticks`.
    pub(in crate::protocol) fn on_disk_tested(&mut self, ticks: u64, ctx: &mut Context<'_>) {
        let limit = (self.knobs.view_change_wait_ticks / WRITES_PER_TIMEOUT).max(QUICK_WRITE_TICKS);
        let (own, now) = (self.config.replica, self.timers.now());
        self.membership.responded.record(own, now);
        let respondent = &mut self.membership.respondent;
        respondent.quick_writes_owed = match ticks > limit.into() {
            true => QUICK_WRITES_MIN,
            false => respondent.quick_writes_owed.saturating_sub(1),
        };
        for primary in std::mem::take(&mut respondent.awaiting_disk).iter() {
            self.report_health(primary, ctx);
        }
    }

    fn report_health(&mut self, primary: ReplicaId, ctx: &mut Context<'_>) {
        let (own, respondent) = (self.config.replica, &self.membership.respondent);
        let part = respondent.parts[usize::from(primary.0)];
        let is_tested = !respondent.awaiting_disk.contains(primary);
        let (view, has_room) = (part.round.view, !respondent.is_disk_full);
        let health = Health {
            of: own,
            to: primary,
            is_quick: is_tested && respondent.quick_writes_owed == 0,
            has_room,
            can_ack: (self.status(), self.view) == (Status::Normal, view)
                && !self.needs_snapshot()
                && (has_room || self.log.head() < self.ack_limit()),
            can_vote: self.can_vote()
                && self.is_trusted()
                && (view.base()..=view).contains(&self.view),
        };
        if primary == own {
            self.on_health(part.nonce, part.heard, health, ctx);
        } else if is_tested {
            let is_relayed = ReplicaSet::from_bits(part.round.relayed).contains(own);
            let relays = if is_relayed {
                part.heard
            } else {
                ReplicaSet::NONE
            };
            let report = Message::health(part.nonce, part.heard, health);
            self.send_from_durable_view(relays.with(primary), &report, ctx);
        }
    }

    /// Whether a recent survey may have chosen this replica as the successor of the primary whose log it has.
    pub(in crate::protocol) fn may_be_chosen_successor(&self) -> bool {
        let ticks = u64::from(self.knobs.heartbeat_wait_ticks);
        let mut parts = self.membership.respondent.parts.iter();
        !self.needs_snapshot()
            && parts.any(|it| {
                it.nonce > 0
                    && it.round.view == self.log_view
                    && self.timers.now() < it.joined_at + ticks
            })
    }
}
