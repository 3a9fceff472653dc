//! Event text where a disabled rule made a replica do something other than what the event usually means.

use vsr::events::host::HostEvent;
use vsr::events::protocol::{AckDurability, Ignored, ProtocolEvent};
use vsr::ids::{GroupId, Op, ReplicaId};
use vsr::mutation::Mutation;

use super::Context;
use crate::trace::Event;

/// One replica's instance of a group.
type Member = (ReplicaId, GroupId);

/// Describes what was really done, or returns `None` if the usual text is true.
pub(super) fn describe(member: Member, event: &ProtocolEvent, context: &Context) -> Option<String> {
    let is_hit =
        |event: Option<&Event>, mutation| event.and_then(|it| hit(member, it)) == Some(mutation);
    let follows = |mutation| is_hit(context.earlier().next(), mutation);
    let position = context
        .events
        .get(context.place)
        .map(|it| (it.tick, it.step));
    let is_in_step = |mutation| {
        let mut step = context
            .earlier()
            .take_while(|it| Some((it.tick, it.step)) == position);
        step.any(|it| is_hit(Some(it), mutation))
    };
    Some(match *event {
        ProtocolEvent::AckCounted {
            op,
            from,
            have,
            need,
        } if follows(Mutation::CountDuplicateAcks) => {
            format!("counted a duplicate ack for op {op} as R{from}'s: {have} of {need}")
        }
        ProtocolEvent::AckCounted {
            op,
            from,
            have,
            need,
        } if follows(Mutation::CountStaleAcks) => {
            format!("counted R{from}'s stale ack for op {op}: {have} of {need}")
        }
        ProtocolEvent::CommitAdvanced { commit_max }
            if has_miscounted(member, commit_max, context) =>
        {
            format!("committed op {commit_max}: its quorum includes an ack that should not count")
        }
        ProtocolEvent::MessageIgnored {
            reason: Ignored::Duplicate { op },
            ..
        } if follows(Mutation::DiscardEntriesBelowHead) => {
            format!("discarded op {op} as a duplicate, although its log lacks that entry")
        }
        ProtocolEvent::MessageIgnored {
            reason: Ignored::NothingToServe,
            ..
        } if follows(Mutation::ServeOnlyExecutedOps) => {
            "served nothing for a repair request: it has not executed the entries that it holds"
                .into()
        }
        ProtocolEvent::RepairServed { to, held, .. } if follows(Mutation::ServeOnlyExecutedOps) => {
            format!(
                "served R{to}'s repair request with only the entries that it has executed: {held}"
            )
        }
        ProtocolEvent::LogAdopted { view, .. } if follows(Mutation::TruncateOnNewerView) => {
            format!("entered view {view} without having seen its log")
        }
        ProtocolEvent::EntryDropped { op, view, .. }
            if is_in_step(Mutation::TruncateOnNewerView) =>
        {
            format!("truncated op {op} from view {view} without knowing whether the new log has it")
        }
        ProtocolEvent::LogAdopted { view, head, .. }
            if is_hit(
                context.events.get(context.place + 1),
                Mutation::IgnoreStartViewHeaders,
            ) =>
        {
            format!("joined view {view} with head op {head}, but kept its own conflicting entries")
        }
        ProtocolEvent::Hosting(HostEvent::Created)
            if context
                .earlier()
                .any(|it| is_hit(Some(it), Mutation::NewGroupInheritsView)) =>
        {
            "created this group locally, in the metadata group's view with an empty log".into()
        }
        ProtocolEvent::Journaled { op, .. } if is_unsynced(member, op, context) => {
            format!("wrote op {op} to its WAL without an fsync")
        }
        ProtocolEvent::Acked {
            op,
            to,
            backing: AckDurability::Disk,
            ..
        } if is_unsynced(member, op, context) => {
            format!("acked op {op} to R{to}: it is written, but was not fsynced")
        }
        _ => return None,
    })
}

fn hit(member: Member, event: &Event) -> Option<Mutation> {
    match event.decision_of(member.0, member.1)? {
        ProtocolEvent::Mutated { mutation } => Some(*mutation),
        _ => None,
    }
}

/// The replica's own events since it added `op` to its log, newest first.
fn since_append<'a>(
    member: Member,
    op: Op,
    context: &Context<'a>,
) -> impl Iterator<Item = &'a ProtocolEvent> + use<'a> {
    let own = context
        .earlier()
        .filter_map(move |it| it.decision_of(member.0, member.1));
    own.take_while(move |event| {
        !matches!(event, ProtocolEvent::Prepared { op: added, .. } | ProtocolEvent::Appended { op: added, .. } | ProtocolEvent::Filled { op: added, .. } if *added == op)
    })
}

fn is_unsynced(member: Member, op: Op, context: &Context) -> bool {
    let mutation = Mutation::AckFromPageCache;
    since_append(member, op, context)
        .any(|it| matches!(it, ProtocolEvent::Mutated { mutation: hit } if *hit == mutation))
}

/// Whether an ack of `op` was counted right after a rule for counting them was skipped.
fn has_miscounted(member: Member, op: Op, context: &Context) -> bool {
    let mut is_ack_next = false;
    since_append(member, op, context).any(|event| {
        let is_skip = matches!(
            event,
            ProtocolEvent::Mutated {
                mutation: Mutation::CountDuplicateAcks | Mutation::CountStaleAcks
            }
        );
        let is_ack = matches!(event, ProtocolEvent::AckCounted { op: acked, .. } if *acked == op);
        std::mem::replace(&mut is_ack_next, is_ack) && is_skip
    })
}
