//! The words for what became of a log entry.

use vsr::ReplicaSet;
use vsr::entry::Header;
use vsr::events::protocol::AckDurability;
use vsr::ids::{Op, REPLICAS_MAX, ReplicaId};

use super::{Words, events};
use crate::explain::index::entries::{Acks, Did, Merged, OnDisk, OpFact, ViewWithOp};
use crate::run::Simulation;
use crate::trace::EventKind;
use crate::trace::labels::{count, handover, request};

/// `name` is what the reader knows the entry as, such as `“milk”` or `op 3 of view 1`.
pub(crate) fn fact(
    sim: &Simulation,
    op: Op,
    header: Option<&Header>,
    fact: &OpFact,
    name: &str,
) -> Words {
    let by = fact.by.unwrap_or_default();
    let about = |verb: &str, rest: &str| Words::about(ReplicaSet::one(by), verb).followed_by(rest);
    let did = |verb: &str, how: &str| about(verb, &format!(" {name}{how}"));
    match (&fact.did, header) {
        (Did::Sent, Some(header)) => {
            let EventKind::Sent { ref frame, .. } = fact.event.kind else {
                return events::event(sim, &fact.event);
            };
            let what = format!("its {}", request(header.request_number()));
            Words::Plain(events::sent(
                header.client,
                &what,
                frame.to.replica().unwrap_or_default(),
            ))
        }
        (Did::Prepared { duplicate_of }, Some(header)) => {
            let of_client = || format!("C{}’s {}", header.client, request(header.request_number()));
            let what = header.hands_over_to().map_or_else(of_client, handover);
            let earlier = duplicate_of
                .map(|it| format!("; it was already executed as op {it}"))
                .unwrap_or_default();
            Words::Plain(format!(
                "{} in view {}{earlier}",
                stored(by, &what, &format!("op {op}")),
                header.view
            ))
        }
        (Did::Received { by_repair: true }, _) => did("fetched", " by repair"),
        (Did::Received { by_repair: false }, _) => did("received", ""),
        (Did::MissedPrepare, _) => did("missed the Prepare for", ""),
        (Did::Wrote { has_fsynced: true }, _) => did("fsynced", ""),
        (Did::Wrote { has_fsynced: false }, _) => did("wrote", " without an fsync"),
        (Did::Acked(backing), _) => did("acked", ack_backing(*backing)),
        (Did::Committed { acks, quorum }, _) => did(
            "committed",
            &format!("{}; the quorum is {quorum}", with_acks(by, acks)),
        ),
        (
            Did::Executed {
                has_effect: true, ..
            },
            _,
        ) => did("executed", ""),
        (
            Did::Executed {
                has_effect: false, ..
            },
            _,
        ) => did("executed", " as a no-op"),
        (Did::StartedView(start), _) => about(
            &events::view_start(start.view, false),
            &view_with_op(start, op, name),
        ),
        (Did::EnteredConfiguration(view), _) if view.members(REPLICAS_MAX).contains(by) => about(
            &format!("entered configuration {}", view.configuration()),
            "",
        ),
        (Did::EnteredConfiguration(_), _) => about("left the members", ""),
        (Did::Truncated { .. }, _) => did("truncated {its copy} of", ""),
        (
            Did::Stopped {
                on_disk,
                was_running,
                ..
            },
            _,
        ) => {
            let (verb, torn) = match fact.event.kind {
                EventKind::Crashed { writes_torn, .. } => ("crashed", writes_torn),
                EventKind::Stopped { wait_ticks: 0, .. } => ("{was} killed", 0),
                _ => ("exited", 0),
            };
            let tore =
                (torn > 0).then(|| format!("; the crash tore {}", count(torn.into(), "write")));
            match *was_running && matches!(on_disk, OnDisk::Pending | OnDisk::FsyncSkipped) {
                true => did(
                    &format!("{verb} without having fsynced"),
                    &tore.unwrap_or_default(),
                ),
                false => about(verb, ""),
            }
        }
        (Did::BootedWithout { head }, _) => {
            about(&format!("restarted with a log that ends at op {head}"), "")
        }
        (Did::GotSnapshot, _) => about(&format!("got op {op} in a snapshot"), ""),
        (Did::Sent | Did::Prepared { .. }, None)
        | (Did::GotReply | Did::Repeated | Did::Judged(_) | Did::CouldNotJudge | Did::Damaged, _) => {
            events::event(sim, &fact.event)
        }
    }
}

/// Says that a replica's disk lacks its copy after this fact. `None` for a fact that takes no copy from a disk.
pub(crate) fn lost_copy(fact: &OpFact, name: &str) -> Option<Words> {
    let how = match fact.did {
        Did::Stopped { on_disk, .. } => match on_disk {
            OnDisk::Pending => ", which was not yet fsynced",
            OnDisk::FsyncSkipped => ", for which no fsync had run",
            OnDisk::Fsynced => ", although the fsync had returned",
            OnDisk::Damaged => ", which had been damaged on disk",
            OnDisk::Inherited => "",
        },
        Did::Damaged => "",
        Did::BootedWithout { .. } => ", when it restarted with a log that ends before it",
        Did::GotSnapshot => ", when it installed a snapshot with another entry at that op",
        _ => return None,
    };
    Some(
        Words::about(ReplicaSet::one(fact.by?), "lost {its copy}")
            .followed_by(&format!(" of {name}{how}")),
    )
}

pub(crate) fn stored(primary: ReplicaId, what: &str, op: &str) -> String {
    format!("R{primary} stored {what} as {op}")
}

/// Follows a commit.
pub(crate) fn with_acks(primary: ReplicaId, acks: &Acks) -> String {
    let senders: Option<ReplicaSet> = acks.iter().copied().collect();
    match senders {
        None => format!(", counting {}", count(acks.len() as u64, "ack")),
        Some(senders) if senders.is_empty() => String::new(),
        Some(senders) if senders == ReplicaSet::one(primary) => ", with only its own ack".into(),
        Some(senders) if senders.len() == 1 => format!(", with only the ack of {senders}"),
        Some(senders) => format!(", with acks from {senders}"),
    }
}

fn ack_backing(backing: AckDurability) -> &'static str {
    match backing {
        AckDurability::Disk | AckDurability::Checkpoint => "",
        AckDurability::Memory => " from memory",
        AckDurability::Writing => " before fsync",
        AckDurability::Gap => " before an earlier op was durable",
        AckDurability::OtherLog => " before log_view was durable",
    }
}

/// Follows the start of a view.
fn view_with_op(start: &ViewWithOp, op: Op, name: &str) -> String {
    let logs = match start.merged {
        None => String::new(),
        Some(Merged::HandoverCheckpoint) => " from the handover’s checkpoint".into(),
        Some(Merged::OwnLog) => " from its own log alone".into(),
        Some(Merged::Logs { senders, quorum }) => {
            let logs = if senders.len() == 1 { "log" } else { "logs" };
            format!(" from the {logs} of {senders} (a view change needs {quorum})")
        }
    };
    let (verb, is_kept) = if op <= start.head {
        ("kept", true)
    } else {
        ("dropped", false)
    };
    let reason = match start.verdict {
        Some(it) => {
            let noun = if it.copies == 1 { "copy" } else { "copies" };
            let needed = count(start.nack_quorum.into(), "nack");
            format!(
                ": {} {noun}, and {} of the {needed} that dropping takes",
                it.copies, it.nacks
            )
        }
        None if !is_kept => format!(": its log ends at op {}", start.head),
        None if start.is_committed => ": it is committed".into(),
        None => String::new(),
    };
    format!("{logs}, which {verb} {name}{reason}")
}
