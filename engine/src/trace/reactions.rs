//! Keeps what the clients' report needs for longer than the event log does: acknowledged writes, new primaries, replicas that
//! caught up, and actions that leave no lasting fault.

use super::event::{Event, EventKind, SourcedAction};
use crate::collections::VecMap;
use crate::ids::{GROUP_METADATA, GroupId, Op, REPLICAS_MAX, ReplicaId, Tick, View};
use crate::machine::{codec, metadata};
use crate::scenario::{Effect, Verb};
use crate::vsr::events::protocol::{ProtocolEvent, SnapshotEvent};

/// A replica that has been behind for this long without executing anything has to catch up.
const STUCK_TICKS: u64 = 100;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Reaction {
    Started(GroupId, ReplicaId, View),
    /// With the number of ops.
    CaughtUp(GroupId, ReplicaId, u64),
    Acted(SourcedAction),
}

#[derive(Clone, Copy, Debug, Default)]
struct Follower {
    executed: Op,
    /// When it last executed a new op, or had executed all.
    current_at: Tick,
    /// While it catches up: from which op, and to which.
    gap: Option<(Op, Op)>,
}

#[derive(Debug, Default)]
pub(crate) struct Reactions {
    pub(crate) writes: u64,
    /// Oldest first.
    pub(crate) all: Vec<(Tick, Reaction)>,
    followers: VecMap<GroupId, [Follower; REPLICAS_MAX as usize]>,
}

impl Reactions {
    pub(super) fn observe(&mut self, event: &Event) {
        let reaction = match event.kind {
            EventKind::Replied {
                group, ref reply, ..
            } => {
                self.writes += u64::from(reply.request.0 > 0 && is_write(group, &reply.result));
                None
            }
            EventKind::Acted(ref it) => {
                let verb = it.action.verb;
                let is_operator = matches!(verb, Verb::Members(_) | Verb::StepDown(_));
                (is_operator || verb.effect() == Effect::Damages).then_some(Reaction::Acted(**it))
            }
            EventKind::Noted {
                replica,
                group,
                ref note,
            } => match note {
                ProtocolEvent::ViewStarted { view, .. } => {
                    Some(Reaction::Started(group, replica, *view))
                }
                ProtocolEvent::Executed { prepare, .. } => {
                    self.advance(group, replica, prepare.header.op, event.tick)
                }
                ProtocolEvent::State(SnapshotEvent::TransferFinished { op, .. }) => {
                    self.advance(group, replica, *op, event.tick)
                }
                _ => None,
            },
            _ => None,
        };
        if let Some(reaction) = reaction {
            self.all.push((event.tick, reaction));
        }
    }

    fn advance(
        &mut self,
        group: GroupId,
        replica: ReplicaId,
        op: Op,
        now: Tick,
    ) -> Option<Reaction> {
        let all = self.followers.entry(group).or_default();
        let newest = all.iter().map(|it| it.executed).max()?;
        for it in all.iter_mut().filter(|it| it.executed == newest) {
            it.current_at = now;
        }
        let it = all
            .get_mut(usize::from(replica.0))
            .filter(|it| op > it.executed)?;
        if now.0 >= it.current_at.0 + STUCK_TICKS {
            it.gap = Some((it.gap.map_or(it.executed, |gap| gap.0), newest));
        }
        (it.executed, it.current_at) = (op, now);
        let (from, to) = it.gap.take_if(|gap| op >= gap.1)?;
        Some(Reaction::CaughtUp(group, replica, to.0 - from.0))
    }
}

/// Whether a reply acknowledges a change of replicated state, as opposed to a read or a refusal.
fn is_write(group: GroupId, result: &[u8]) -> bool {
    use codec::Answer::{Deleted, Sent, Stored};
    use metadata::Answer::{Catalogue, Refused, Stream, Topic, User};
    match group {
        GROUP_METADATA => metadata::Answer::decode(result).is_ok_and(|it| {
            !matches!(
                it,
                Refused(_) | Stream(_) | Topic(_) | User(_) | Catalogue(_)
            )
        }),
        _ => matches!(
            codec::Answer::decode(result),
            Ok(Sent { .. } | Stored | Deleted)
        ),
    }
}
