//! A replica's internal assertions: handler preconditions, and the state invariants that are checked
//! after every input. A failure halts the replica and is reported as a violation of I0. It never
//! panics.
//!
//! Preconditions and invariants must hold whatever peers send and whatever the disk returns, so that
//! only a bug in this replica fails them. They are skipped once a mutation has been active, because
//! its bug is deliberate and is left for the cluster's invariant checkers to find.

use super::{Context, Replica};
use crate::ids::Op;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::phase::OwnVote;
use crate::protocol::status::Status;
use crate::protocol::timeout::Timer;

/// Fails an assertion and returns from the handler unless the condition holds.
macro_rules! precondition {
    ($replica:ident, $ctx:ident, $condition:expr, $rule:literal) => {
        if !$condition && $replica.checks_assertions() {
            return $replica.fail_assertion($rule, $crate::ids::Op(0), $ctx);
        }
    };
}
pub(in crate::protocol) use precondition;

fn check(holds: bool, rule: &'static str) -> Result<(), &'static str> {
    if holds { Ok(()) } else { Err(rule) }
}

impl Replica {
    /// Reports a violation of I0. The replica halts as if it had crashed, and the run continues.
    #[cold]
    pub(in crate::protocol) fn fail_assertion(
        &mut self,
        rule: &'static str,
        op: Op,
        ctx: &mut Context<'_>,
    ) {
        self.is_halted = true;
        ctx.emit(ProtocolEvent::RuleBroken { rule, op });
    }

    /// False once a rule was disabled or an assertion failed, as failures would follow from that.
    pub(in crate::protocol) fn checks_assertions(&self) -> bool {
        !self.was_mutated && !self.is_halted
    }

    /// Checks the state invariants. This runs after every input, so it only compares integers.
    pub(super) fn assert_invariants(&mut self, ctx: &mut Context<'_>) {
        if let Err(rule) = self.check_invariants() {
            self.fail_invariant(rule, ctx);
        }
    }

    /// Checks every slot of the log, in debug builds only.
    pub(super) fn debug_assert_log(&mut self, ctx: &mut Context<'_>) {
        if cfg!(debug_assertions) && !self.log.has_consistent_slots() {
            self.fail_invariant("held_through must end at the first missing body", ctx);
        }
    }

    fn fail_invariant(&mut self, rule: &'static str, ctx: &mut Context<'_>) {
        if self.checks_assertions() {
            self.fail_assertion(rule, Op(0), ctx);
        }
    }

    fn check_invariants(&self) -> Result<(), &'static str> {
        check(
            self.log_view <= self.view,
            "log_view must not exceed the view",
        )?;
        self.check_superblock()?;
        self.check_log()?;
        self.check_commit_point()?;
        self.check_status()
    }

    fn check_superblock(&self) -> Result<(), &'static str> {
        let durable = &self.durable;
        check(
            durable.view <= self.view,
            "the view must not fall below the durable view",
        )?;
        check(
            durable.log_view <= self.log_view,
            "log_view must not fall below the durable log_view",
        )?;
        check(
            durable.checkpoint.op() <= self.checkpoint.op(),
            "the checkpoint must not fall below the durable checkpoint",
        )?;
        check(
            self.superblock_in_flight.is_some() || !self.superblock_dirty,
            "a dirty superblock must have a write in flight",
        )
    }

    fn check_log(&self) -> Result<(), &'static str> {
        let (floor, head) = (self.log.floor(), self.log.head());
        check(
            (floor..=head).contains(&self.log.held_through()),
            "held_through must lie within the log",
        )?;
        check(
            (floor.next()..=head.next()).contains(&self.log.proven_from()),
            "proven_from must lie within the log",
        )
    }

    fn check_commit_point(&self) -> Result<(), &'static str> {
        check(
            self.commit_min <= self.commit_max,
            "commit_min must not exceed commit_max",
        )?;
        check(
            (self.checkpoint()..=self.commit_max).contains(&self.log.floor()),
            "the log must start between the checkpoint and commit_max",
        )?;
        let pipeline = self.phase.acks.len() as u64;
        if self.phase.stage.has_chosen_log() || self.is_normal_primary() {
            check(
                self.commit_max.0 + pipeline == self.log.head().0,
                "the pipeline must span the ops from commit_max to the head",
            )
        } else {
            check(pipeline == 0, "only a primary may have a pipeline")
        }
    }

    fn check_status(&self) -> Result<(), &'static str> {
        // A replica that has voted to leave its view needs only the timer that resends the vote.
        let waits_for = |timer| {
            self.timers.is_running(timer) || self.timers.is_running(Timer::StartViewChangeResend)
        };
        check(
            self.phase.own_vote != OwnVote::Abdicated || self.is_normal_primary(),
            "only a primary in normal status may abdicate",
        )?;
        match self.status {
            Status::Normal if self.is_spare() => check(!self.has_voted(), "a spare must not vote"),
            Status::Normal => {
                check(
                    self.log_view == self.view,
                    "a replica in normal status must have its view's log",
                )?;
                check(
                    self.timers.is_running(Timer::Heartbeat) || waits_for(Timer::HeartbeatWait),
                    "a replica in normal status must send or await heartbeats",
                )
            }
            Status::ViewChange => {
                check(
                    (self.log_view == self.view) == self.phase.stage.has_chosen_log(),
                    "log_view must advance exactly when the view's log is chosen",
                )?;
                check(
                    waits_for(Timer::ViewChangeWait),
                    "a view change must have a timeout",
                )
            }
            Status::Recovering | Status::RecoveringHead => check(
                self.earlier_acks.is_unconfirmed(),
                "a recovering replica must not assume that its log covers its earlier acks",
            ),
            Status::Rebuilding => check(
                self.phase.own_vote == OwnVote::NotCast,
                "a wiped replica must not vote before it is rebuilt",
            ),
        }
    }
}

#[cfg(test)]
mod tests;
