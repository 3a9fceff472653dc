//! The three timeouts that end a view (protocol sections 3 and 4). Each runs for its whole length, and only what it
//! waits for postpones it. A needless restart delays a failover, which no deadline notices unless it goes on for ever.

use vsr::ids::Op;
use vsr::io::{Status, Timer};
use vsr::message::Message as M;

use super::{Checked, Step, StepContext, require};
use crate::oracle::invariant::Invariant::{Availability, StablePrimary};

/// Tells a backup's heartbeats from its other messages.
#[derive(Debug, Default)]
pub(super) struct Heartbeats {
    /// The highest op in a Prepare since it adopted its log. An abdicated primary still retransmits the others.
    newest_prepare: Op,
}

impl Heartbeats {
    #[inline]
    pub(super) fn check(&mut self, step: &Step, context: StepContext) -> Checked {
        if context.is_new_phase {
            self.newest_prepare = Op(0);
        }
        let follows = !context.is_new_phase && step.after.status == Status::Normal;
        let message = step.message().filter(|_| follows && !context.is_stale);
        let is_heartbeat = match message {
            Some(M::Commit { .. }) if step.message_from_primary().is_some() => {
                let due = deadline_after(step, step.replica.knobs().heartbeat_wait_ticks);
                require(
                    step.replica.timers().deadline(Timer::HeartbeatWait) == Some(due),
                    StablePrimary,
                    "did not restart its heartbeat timeout for a heartbeat",
                )?;
                true
            }
            Some(M::Prepare { prepare, .. }) if prepare.header.op > self.newest_prepare => {
                self.newest_prepare = prepare.header.op;
                true
            }
            _ => false,
        };
        check_heartbeat_timeout(step, context.is_new_phase || is_heartbeat)?;
        check_view_change_timeout(step, context)?;
        check_abdication_timeout(step, context)
    }
}

fn deadline_after(step: &Step, ticks: u32) -> u64 {
    step.now() + u64::from(ticks.max(1))
}

/// A timer's deadlines before and after the step, if they differ.
fn change_of(step: &Step, timer: Timer) -> Option<(Option<u64>, Option<u64>)> {
    let before = step.timers_before.deadline(timer);
    let after = step.replica.timers().deadline(timer);
    (before != after).then_some((before, after))
}

/// Whether a timer expired, or was started by a replica that may not vote until the end of its rebuild is durable.
fn has_run_out(step: &Step, timer: Timer, (before, after): (Option<u64>, Option<u64>)) -> bool {
    let is_over = before.is_none() || step.has_expired(timer);
    is_over && (after.is_none() || step.replica.durable().rebuilding)
}

fn check_heartbeat_timeout(step: &Step, may_restart: bool) -> Checked {
    let Some((before, after)) = change_of(step, Timer::HeartbeatWait) else {
        return Ok(());
    };
    require(
        may_restart || has_run_out(step, Timer::HeartbeatWait, (before, after)),
        Availability,
        "reset its heartbeat timeout without a heartbeat or a new Prepare from its primary",
    )?;
    let due = deadline_after(step, step.replica.knobs().heartbeat_wait_ticks);
    require(
        after.is_none_or(|it| it == due),
        StablePrimary,
        "started its heartbeat timeout with the wrong length",
    )
}

fn check_view_change_timeout(step: &Step, context: StepContext) -> Checked {
    let Some((before, after)) = change_of(step, Timer::ViewChangeWait) else {
        return Ok(());
    };
    require(
        context.is_new_phase || has_run_out(step, Timer::ViewChangeWait, (before, after)),
        Availability,
        "reset its view change timeout during the view change",
    )?;
    // Backoff only lengthens it.
    let earliest = deadline_after(step, step.replica.knobs().view_change_wait_ticks);
    require(
        after.is_none_or(|it| it >= earliest),
        Availability,
        "started its view change timeout with too short a length",
    )
}

fn check_abdication_timeout(step: &Step, context: StepContext) -> Checked {
    let Some((before, after)) = change_of(step, Timer::Abdicate) else {
        return Ok(());
    };
    let (state, ticks) = (&step.before, step.replica.knobs().abdicate_ticks);
    let still_waits = !context.is_new_phase
        && before.is_some()
        && state.head > state.commit_max
        && step.after.commit_max == state.commit_max;
    let is_backup_catching_up = matches!(
        step.message(),
        Some(M::RequestPrepares { .. } | M::RequestStateChunk { .. })
    );
    let is_setting_lowered = step.timers_before.is_longer(Timer::Abdicate, ticks);
    require(
        !still_waits
            || is_backup_catching_up
            || is_setting_lowered
            || step.has_expired(Timer::Abdicate),
        Availability,
        "reset its abdication timeout although nothing had committed",
    )?;
    require(
        after.is_none_or(|it| it == deadline_after(step, ticks)),
        StablePrimary,
        "started its abdication timeout with the wrong length",
    )
}
