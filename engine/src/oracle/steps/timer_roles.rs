//! Each timeout of protocol sections 3 and 4 belongs to one role, and ends with it. One that is left running usually
//! expires unnoticed. But if the replica has that role again by then, it fires too early or too late.
//!
//! I14 checks the converse, that every wait has its timer. Probes, repair, state transfer and Pings belong to no role.

use vsr::io::{Status, Timer};
use vsr::step::State;

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::StablePrimary;

pub(super) fn check(step: &Step) -> Checked {
    let (state, timers) = (&step.after, step.replica.timers());
    let role = |it: &State| (it.status, it.view, it.log_view, it.has_voted);
    if role(&step.before) == role(state)
        && timers.running_bits() == step.timers_before.running_bits()
    {
        return Ok(());
    }
    let runs = |timer| timers.is_running(timer);
    let (is_normal, is_changing) = (
        state.status == Status::Normal,
        state.status == Status::ViewChange,
    );
    let leads = step.leads(state.view);
    require(
        is_normal && leads || !(runs(Timer::Heartbeat) || runs(Timer::PrepareResend)),
        StablePrimary,
        "ran a heartbeat or retransmission timer although it is not the primary",
    )?;
    // A new primary waits for the commit of the ops that it inherited, even before it serves.
    let has_own_log = leads && state.log_view == state.view && (is_normal || is_changing);
    require(
        has_own_log || !runs(Timer::Abdicate),
        StablePrimary,
        "ran its abdication timeout although it is not the primary",
    )?;
    require(
        !runs(Timer::HeartbeatWait) || is_normal && !leads && step.is_member(),
        StablePrimary,
        "ran its heartbeat timeout although it is not a backup",
    )?;
    // A wiped replica sends a DoViewChange for a view that it has promised, but cannot vote to leave it.
    let has_promised = || state.status == Status::Rebuilding && state.log_view < state.view;
    require(
        is_changing
            || !runs(Timer::ViewChangeWait) && (!runs(Timer::DoViewChangeResend) || has_promised()),
        StablePrimary,
        "ran a timer of a view change outside of one",
    )?;
    require(
        state.has_voted || !runs(Timer::StartViewChangeResend),
        StablePrimary,
        "ran the timer that resends its vote although it has not voted",
    )
}
