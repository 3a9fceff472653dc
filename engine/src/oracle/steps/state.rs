//! How a replica's view, log and commit number may change in one step (protocol sections 3 to 6).

use vsr::events::protocol::{MergeOutcome, ProtocolEvent as E, SnapshotEvent};
use vsr::ids::Op;
use vsr::io::Status;
use vsr::message::{Header, Message};

use super::{Checked, Step, require};
use crate::oracle::configurations::Sizes;
use crate::oracle::invariant::Invariant::{
    Agreement, DurableAcks, ExactlyOnce, HashChain, MonotonicCommits, MonotonicViews,
    OneLogPerView, SafeTruncation,
};

#[inline]
pub(super) fn check(step: &Step, sizes: Sizes) -> Checked {
    let (before, after) = (&step.before, &step.after);
    if before.view.configuration() != after.view.configuration() {
        return Ok(());
    }
    let mut records = before.min_incarnations.iter().zip(&after.min_incarnations);
    require(
        before.min_incarnations == after.min_incarnations || records.all(|(old, new)| old <= new),
        MonotonicViews,
        "forgot the incarnation of a wiped peer",
    )?;
    if before.log_view == after.log_view {
        require(
            after.head >= before.head,
            DurableAcks,
            "shortened its log without the log of a new view",
        )?;
        require(
            after.commit_max >= before.commit_max,
            MonotonicCommits,
            "lowered its commit number without the log of a new view",
        )?;
    }
    step.events()
        .try_for_each(|it| check_event(step, it, sizes))
}

fn check_event(step: &Step, event: &E, sizes: Sizes) -> Checked {
    let (before, after, log) = (&step.before, &step.after, step.replica.log());
    match *event {
        E::Prepared { op, .. } => {
            let id = |it: &Header| (it.client, it.session, it.request, it.operation);
            let request = |op| log.header(op).map(|it| id(it));
            let is_new = (after.commit_min.0 + 1..op.0).all(|it| request(Op(it)) != request(op));
            require(
                is_new,
                ExactlyOnce,
                "prepared a request that was already in its pipeline",
            )
        }
        E::Appended { op, .. } => {
            let is_from_primary = step
                .peer_frame()
                .is_some_and(|it| it.0 == step.primary_of(before.view));
            require(
                is_from_primary && before.status == Status::Normal,
                OneLogPerView,
                "appended an entry without following its sender as primary",
            )?;
            let is_child = log.header(op).map(|it| it.parent) == log.identity(op.previous());
            require(
                is_child,
                HashChain,
                "appended an entry whose parent is not its head",
            )
        }
        E::Filled { .. } => require(
            after.log_view >= before.view,
            OneLogPerView,
            "stored an entry before it had the log of its view",
        ),
        E::Acked { op, checksum, .. } if op > log.floor() => {
            require(
                log.held_checksum(op) == Some(checksum),
                DurableAcks,
                "acked an entry that is not in its log",
            )?;
            let listed = step
                .replica
                .durable()
                .head()
                .max(log.floor())
                .max(after.commit_min);
            require(
                (listed.0 + 1..op.0).map(Op).all(|it| step.is_stored(it)),
                DurableAcks,
                "acked an op before it had stored an earlier one",
            )?;
            require(
                op <= step.last_op_to_ack(),
                DurableAcks,
                "acked an op more than a pipeline beyond its next checkpoint",
            )
        }
        E::State(SnapshotEvent::AckWithheld { op, until }) => {
            let is_overdue = op.0 > until.0 + u64::from(step.replica.knobs().pipeline_max);
            require(
                is_overdue,
                DurableAcks,
                "withheld an ack for a checkpoint that was not due",
            )
        }
        E::AckCounted { op, from, .. } if from != step.id() => {
            let ack = log
                .identity(op)
                .map(|checksum| Message::PrepareOk { op, checksum });
            let is_acked = step
                .peer_frame()
                .is_some_and(|it| it.0 == from && Some(&it.1.message) == ack.as_ref());
            require(
                is_acked,
                MonotonicCommits,
                "counted an ack that it had not received for that entry",
            )
        }
        // The members may lose such an op, and the spare's state would then belong to no history.
        E::Executed { ref prepare, .. } if step.is_replicated() && !step.is_member() => require(
            prepare.header.view < after.view.base(),
            Agreement,
            "executed an op of a replicated group as a spare",
        ),
        E::Merged {
            view,
            outcome: MergeOutcome::Chosen { .. },
        } if view == after.view => {
            let valid = step.votes().filter(|&(from, incarnation, vote)| {
                let knows_no_wipe = |lives: &[_]| incarnation >= lives[usize::from(from.0)];
                !vote.rebuilding
                    && knows_no_wipe(&before.min_incarnations)
                    && step.votes().all(|it| knows_no_wipe(&it.2.lives))
            });
            // No view precedes the one that a handover names.
            let is_first = step.replica.durable().checkpoint.header.hands_over_to() == Some(view);
            require(
                is_first || valid.count() >= sizes.quorums(view).view_change.into(),
                SafeTruncation,
                "chose a log without a quorum of valid votes",
            )
        }
        E::BecameNormal {
            head,
            primary: true,
            ..
        } => {
            let is_ready = before.status == Status::ViewChange
                && log.held_through() >= head
                && after.commit_min >= before.commit_max;
            require(
                is_ready,
                ExactlyOnce,
                "began to serve before it had the whole log, and had executed its committed ops",
            )
        }
        _ => Ok(()),
    }
}
