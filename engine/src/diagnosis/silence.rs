//! Why a replica sends its primary no ack or log.

use vsr::Replica;
use vsr::ids::Op;
use vsr::io::Status;
use vsr::mutation::Mutation;

/// A message that a replica owes its primary, and has not sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Withheld {
    /// Its view is not durable.
    DoViewChange,
    /// The log of its view is not durable.
    Acks,
    /// It holds this op.
    Ack(Op, AckDelay),
}

/// What must happen before an op is acked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AckDelay {
    Checkpoint,
    Repair,
    Fsync,
    /// No rule explains it.
    Unknown,
}

/// Why the primary does not hear from this member of its view. A replica that lacks an op withholds nothing.
pub(crate) fn withheld(replica: &Replica) -> Option<Withheld> {
    let is_backup = !replica.is_primary();
    match replica.status() {
        _ if replica.is_spare() => None,
        Status::ViewChange if is_backup && !replica.is_durable() => {
            let is_early = replica
                .mutations()
                .contains(Mutation::SendDoViewChangeBeforeSync);
            match replica.log_view() == replica.view() {
                true => Some(Withheld::Acks),
                false => (!is_early).then_some(Withheld::DoViewChange),
            }
        }
        Status::Normal if !replica.is_durable() => Some(Withheld::Acks),
        Status::Normal => {
            let is_owed =
                |&op: &Op| op > replica.commit_max() && replica.log().prepare(op).is_some();
            let op = replica.unsent_acks().find(is_owed)?;
            Some(Withheld::Ack(op, ack_delay(replica, op)))
        }
        _ => None,
    }
}

fn ack_delay(replica: &Replica, op: Op) -> AckDelay {
    let is_unsynced = |op| replica.log().prepare(op).is_some() && !replica.log().is_synced(op);
    let mut ops = (replica.log().floor().0 + 1..=op.0).map(Op);
    if op > replica.ack_limit() {
        AckDelay::Checkpoint
    } else if op < replica.log().proven_from() {
        AckDelay::Repair
    } else if replica.handover_awaits_fsync(op)
        || !replica.acks_from_memory() && ops.any(is_unsynced)
    {
        AckDelay::Fsync
    } else if replica.log().held_through() < op {
        AckDelay::Repair
    } else {
        AckDelay::Unknown
    }
}
