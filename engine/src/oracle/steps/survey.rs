//! A primary's decisions after a survey (`docs/membership.md`), against the reports that reached it. It hands over or
//! steps down only to a successor that can serve, and it neither refuses nor goes on waiting when there is one.
//!
//! The reports are collected here from its inputs. Its own report is no message, and comes from its disk test and
//! memory.

use vsr::events::protocol::{EnterCause, ProtocolEvent as E};
use vsr::ids::{REPLICAS_MAX, ReplicaId, View};
use vsr::io::Effect;
use vsr::message::Message as M;
use vsr::step::InputKind;
use vsr::{Health, ReplicaSet, Wish};

use super::{Checked, Step, StepContext, require};
use crate::oracle::configurations::Sizes;
use crate::oracle::invariant::Invariant::Availability;

/// The whole rounds that must precede a refusal.
const ROUNDS_MIN: u32 = 3;

/// The reports of one round. A machine is in a set only if it also reported a quick disk.
#[derive(Clone, Copy, Debug, Default)]
struct Reports {
    /// By machine, whose Pings it has received.
    heard: [ReplicaSet; REPLICAS_MAX as usize],
    with_room: ReplicaSet,
    ackers: ReplicaSet,
    voters: ReplicaSet,
}

impl Reports {
    fn add(&mut self, health: Health, heard: ReplicaSet) {
        let known = &mut self.heard[usize::from(health.of.0)];
        *known = known.union(heard);
        if !health.is_quick {
            return;
        }
        if health.has_room {
            self.with_room.insert(health.of);
        }
        if health.can_ack {
            self.ackers.insert(health.of);
        }
        if health.can_vote {
            self.voters.insert(health.of);
        }
    }

    /// The machines whose link with `machine` works in both directions, including itself.
    fn links_of(&self, machine: ReplicaId) -> ReplicaSet {
        let hears = |one: ReplicaId, other| self.heard[usize::from(one.0)].contains(other);
        let machines = ReplicaSet::first(REPLICAS_MAX).iter();
        machines
            .filter(|&it| hears(machine, it) && hears(it, machine))
            .collect()
    }

    /// Whether a backup of `view` is up to date, has a working disk, and reaches both quorums.
    fn can_take_over(&self, backup: ReplicaId, view: View, sizes: Sizes) -> bool {
        let quorums = sizes.quorums(view);
        let voters = self
            .links_of(backup)
            .intersection(self.voters)
            .intersection(sizes.members(view));
        let writers = voters.intersection(self.with_room);
        backup != view.primary(sizes.machines)
            && writers.intersection(self.ackers).contains(backup)
            && voters.len() >= quorums.view_change
            && writers.len() >= quorums.replication
    }

    /// The backups to which the primary of `view` may step down.
    fn successors(&self, view: View, sizes: Sizes) -> ReplicaSet {
        let reached = self.links_of(view.primary(sizes.machines)).iter();
        reached
            .filter(|&it| self.can_take_over(it, view, sizes))
            .collect()
    }

    /// The new members that could lead if `author`, a member in `view`, handed over.
    fn new_primaries(&self, author: ReplicaId, view: View, wish: Wish, sizes: Sizes) -> ReplicaSet {
        let (old, new) = (sizes.members(view), sizes.members(wish.view));
        let ackers = self
            .links_of(author)
            .intersection(self.ackers)
            .intersection(old);
        // The snapshot spreads from those that execute the handover, over machines with room for it.
        let (mut supplied, mut next) = (ReplicaSet::NONE, ackers.intersection(self.with_room));
        while next != supplied {
            supplied = next;
            let reached = supplied.iter().map(|it| self.links_of(it));
            next = reached
                .fold(supplied, ReplicaSet::union)
                .intersection(self.with_room);
        }
        // A topic partition follows the metadata group, even if an added machine has died since.
        let is_complete = wish.is_decided || new.without(old).without(supplied).is_empty();
        if ackers.len() < sizes.quorums(view).replication || !is_complete {
            return ReplicaSet::NONE;
        }
        let (ready, need) = (
            new.intersection(supplied),
            sizes.quorums(wish.view).for_core(new.len()),
        );
        ready
            .iter()
            .filter(|&it| self.links_of(it).intersection(ready).len() >= need)
            .collect()
    }
}

/// A primary's survey for one request.
#[derive(Debug, Default)]
struct Survey {
    view: View,
    /// The configuration that the primary wanted when it began.
    wanted: View,
    began_at: u64,
    nonce: u64,
    whole_rounds: u32,
    current: Reports,
    previous: Reports,
    /// Whether the primary has written its superblock in this round.
    is_disk_tested: bool,
    /// When it must have stopped waiting for a successor that it prefers.
    decide_by: Option<u64>,
}

impl Survey {
    fn record_input(&mut self, step: &Step) {
        let own = step.id();
        if step.input == InputKind::SuperblockSynced && !self.is_disk_tested {
            self.is_disk_tested = true;
            self.record_own_report(step, own);
        }
        let Some((from, frame)) = step.peer_frame() else {
            return;
        };
        match frame.message {
            M::Ping {
                nonce,
                round: Some(round),
                ..
            } if (nonce, round.view) == (self.nonce, self.view)
                && !self.current.heard[usize::from(own.0)].contains(from) =>
            {
                self.record_own_report(step, from);
            }
            M::Pong {
                nonce,
                ready,
                health: Some(health),
                ..
            } if (nonce, health.to) == (self.nonce, own) => {
                self.current.add(health, ReplicaSet::from_bits(ready));
            }
            _ => {}
        }
    }

    fn record_own_report(&mut self, step: &Step, heard: ReplicaId) {
        let (own, (is_quick, has_room)) = (step.id(), step.replica.disk_test());
        let health = Health {
            of: own,
            to: own,
            is_quick: is_quick && self.is_disk_tested,
            has_room,
            can_ack: !step.replica.needs_snapshot()
                && (has_room || step.before.head < step.last_op_to_ack()),
            can_vote: step.replica.is_trusted(),
        };
        self.current.add(health, ReplicaSet::one(own).with(heard));
    }

    fn begin_round(&mut self, nonce: u64) {
        self.whole_rounds += u32::from(self.nonce > 0);
        self.previous = std::mem::take(&mut self.current);
        (self.nonce, self.is_disk_tested) = (nonce, false);
    }

    fn check_step_down(
        &self,
        step: &Step,
        context: StepContext,
        to: View,
        sizes: Sizes,
    ) -> Checked {
        let (view, successor) = (self.view, step.primary_of(to));
        let can_serve = if context.is_asked_to_step_down {
            self.current.successors(view, sizes).contains(successor)
        } else {
            // An abdicated primary makes way for a backup that could hand over, by the last whole round.
            let new_primaries =
                self.previous
                    .new_primaries(successor, view, step.replica.wish(), sizes);
            self.previous.can_take_over(successor, view, sizes) && !new_primaries.is_empty()
        };
        require(
            can_serve,
            Availability,
            "stepped down although its survey had not shown that the successor could serve",
        )
    }

    fn check_refusal(&self, step: &Step, sizes: Sizes) -> Checked {
        if sizes.members(self.view).len() == 1 || ends_with_handover(step) {
            return Ok(());
        }
        require(
            self.whole_rounds >= ROUNDS_MIN,
            Availability,
            "refused to step down before three rounds of its survey",
        )?;
        require(
            self.previous.successors(self.view, sizes).is_empty(),
            Availability,
            "refused to step down although its survey had shown a successor that could serve",
        )
    }

    fn check_handover(&self, step: &Step, first: View, sizes: Sizes) -> Checked {
        let wish = step.replica.wish();
        let new_primaries = self
            .current
            .new_primaries(step.id(), self.view, wish, sizes);
        require(
            first.base() == wish.view && new_primaries.contains(step.primary_of(first)),
            Availability,
            "handed over although its survey had not shown that the new members could serve",
        )
    }

    /// Checks a primary that is still undecided after the step.
    fn check_wait(&mut self, step: &Step, context: StepContext, sizes: Sizes) -> Checked {
        let (state, knobs, now) = (&step.after, step.replica.knobs(), step.now());
        if !context.is_steady || ends_with_handover(step) {
            return Ok(());
        }
        let (is_ready, otherwise) = if context.is_asked_to_step_down {
            let has_lapsed = self.whole_rounds >= ROUNDS_MIN
                && now >= self.began_at + u64::from(knobs.view_change_wait_ticks)
                && self.previous.successors(self.view, sizes).is_empty();
            require(
                !has_lapsed,
                Availability,
                "did not refuse to step down although its survey had found no successor in time",
            )?;
            (
                !self.current.successors(self.view, sizes).is_empty(),
                "did not step down although its survey had shown a successor that could serve",
            )
        } else {
            let has_room = state.head < step.wal_end()
                && state.head.0 < state.commit_min.0 + u64::from(knobs.pipeline_max);
            let new_primaries = || {
                self.current
                    .new_primaries(step.id(), self.view, step.replica.wish(), sizes)
            };
            (
                has_room && !new_primaries().is_empty(),
                "did not hand over although its survey had shown that the new members could serve",
            )
        };
        if !is_ready {
            return Ok(());
        }
        // A preferred successor gets three times as long as another took.
        let grace = 2 * (now - self.began_at) + 1;
        require(
            now < *self.decide_by.get_or_insert(now + grace),
            Availability,
            otherwise,
        )
    }
}

fn ends_with_handover(step: &Step) -> bool {
    let head = step.replica.log().header(step.after.head);
    head.is_some_and(|it| it.view_after().configuration() > step.before.view.configuration())
}

/// A replica's survey, while it is a primary with an operator's request.
#[derive(Debug, Default)]
pub(super) struct OpenSurvey(Option<Box<Survey>>);

impl OpenSurvey {
    #[inline]
    pub(super) fn check(&mut self, step: &Step, context: StepContext, sizes: Sizes) -> Checked {
        if context.has_orders {
            return self.check_with_orders(step, context, sizes);
        }
        self.0 = None;
        let hands_over = step.after.head > step.before.head
            && step.emits(|it| matches!(it, E::HandoverPrepared { .. }));
        require(!hands_over, Availability, "handed over without a request")
    }

    #[cold]
    fn check_with_orders(
        &mut self,
        step: &Step,
        mut context: StepContext,
        sizes: Sizes,
    ) -> Checked {
        let (view, wanted) = (step.before.view, step.replica.wish().view);
        // Each request has a survey of its own.
        let is_same_request = |it: &Survey| {
            it.view == view
                && !step.gets_step_down_request()
                && (context.is_asked_to_step_down || it.wanted == wanted)
        };
        let mut survey = self
            .0
            .take()
            .filter(|it| is_same_request(it))
            .unwrap_or_else(|| {
                Box::new(Survey {
                    view,
                    wanted,
                    ..Survey::default()
                })
            });
        if survey.nonce > 0 && !context.is_stale {
            survey.record_input(step);
        }
        let mut refusal = Ok(());
        for effect in step.effects {
            match *effect {
                Effect::SendReplica {
                    message:
                        M::Ping {
                            nonce,
                            round: Some(round),
                            ..
                        },
                    ..
                } if round.view == view && nonce != survey.nonce => {
                    if survey.nonce == 0 {
                        survey.began_at = step.now();
                    }
                    survey.begin_round(nonce);
                }
                Effect::Note(E::ViewEntered {
                    view,
                    cause: EnterCause::StepDown,
                    ..
                }) => {
                    return survey.check_step_down(step, context, view, sizes);
                }
                Effect::Note(E::HandoverPrepared { first, .. }) => {
                    return survey.check_handover(step, first, sizes);
                }
                // A change of members may be waiting, and its survey begins in the same step.
                Effect::Note(E::StepDownRefused { .. }) => {
                    refusal = survey.check_refusal(step, sizes);
                    *survey = Survey {
                        view,
                        wanted,
                        ..Survey::default()
                    };
                    context.is_asked_to_step_down = false;
                }
                _ => {}
            }
        }
        refusal.and(self.0.insert(survey).check_wait(step, context, sizes))
    }
}
