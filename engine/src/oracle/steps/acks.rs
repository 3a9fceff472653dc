//! The acks that a replica owes (protocol section 3): one as soon as an entry is stored, and another for each duplicate
//! Prepare. Retransmissions and the other backups usually hide a missing ack. `state.rs` checks that none comes too
//! early.

use vsr::events::protocol::ProtocolEvent as E;
use vsr::ids::Op;
use vsr::message::{Header, Message as M};

use super::{Checked, Step, StepContext, require};
use crate::oracle::invariant::Invariant::Availability;

/// What a replica has done since it joined its view, or last adopted a log.
#[derive(Debug, Default)]
pub(super) struct Acks {
    first_appended: Option<Op>,
    highest_acked: Op,
}

impl Acks {
    #[inline]
    pub(super) fn check(&mut self, step: &Step, context: StepContext) -> Checked {
        if context.is_new_phase {
            *self = Self::default();
            return Ok(());
        }
        for event in step.events() {
            match *event {
                E::Appended { op, .. } | E::Prepared { op, .. } => {
                    self.first_appended.get_or_insert(op);
                }
                E::Acked { op, .. } => self.highest_acked = self.highest_acked.max(op),
                _ => {}
            }
        }
        if !context.is_steady {
            return Ok(());
        }
        let next = self.highest_acked.next();
        let is_awaited = (step.after.commit_max.next()..=step.after.head).contains(&next)
            && self.first_appended.is_some_and(|it| it <= next);
        require(
            !is_awaited || !is_ready(step, next),
            Availability,
            "did not ack an entry that it had stored",
        )?;
        match step.message() {
            Some(M::Prepare { prepare, .. }) if prepare.header.op <= step.before.head => {
                self.check_duplicate(step, &prepare.header)
            }
            _ => Ok(()),
        }
    }

    fn check_duplicate(&self, step: &Step, header: &Header) -> Checked {
        let (op, checksum, checkpoint) = (header.op, header.checksum, step.checkpoint());
        if step.message_from_primary().is_none() || step.emits(|it| matches!(it, E::Filled { .. }))
        {
            return Ok(());
        }
        let is_due = if op <= checkpoint {
            step.before.commit_min >= checkpoint
        } else {
            // Up to there, the earlier entries are stored, or listed in the superblock.
            let covered = self.highest_acked.max(step.replica.durable().head());
            op <= covered && step.replica.log().identity(op) == Some(checksum) && is_ready(step, op)
        };
        let primary = step.primary_of(step.after.view);
        require(
            !is_due || step.sends_to(primary, |it| *it == M::PrepareOk { op, checksum }),
            Availability,
            "did not repeat its ack for a duplicate Prepare",
        )
    }
}

/// Whether only earlier entries could hold up the ack of `op`. In a `replicated` group, a handover waits for the disk.
fn is_ready(step: &Step, op: Op) -> bool {
    let log = step.replica.log();
    let is_handover = || {
        log.header(op)
            .is_some_and(|it| it.hands_over_to().is_some())
    };
    step.is_stored(op)
        && (op >= log.proven_from() || op <= step.before.commit_min)
        && op <= step.last_op_to_ack()
        && !(step.is_replicated() && is_handover())
}
