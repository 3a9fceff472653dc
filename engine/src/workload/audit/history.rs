//! Records each group's client history for the linearizability checker at the end of a run.
//!
//! A request without a reply has an unknown outcome, but cannot take effect once its client has a newer
//! session (protocol section 8).
//!
//! A permitted loss removes the operations that it took from the log, so what remains is the history that survived and
//! continued. A lost write that is executed again, from a late copy of its request, returns with an unknown outcome.
//!
//! To bound memory, a history ends at a fixed number of operations. Requests still pending then count as
//! unknown, since unrecorded operations may have been ordered before them.

use std::rc::Rc;

use vsr::collections::VecMap;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, GROUP_METADATA, GroupId, Op, Process, RequestNumber, View};
use vsr::machine::{self, Retention};
use vsr::message::{Message, Reply};

use super::auditor::Losses;
use crate::oracle::{Operation, SearchResult, search};
use crate::trace::{Event, EventKind};
use crate::workload::model::sequential::PartitionModel;

/// Maximum number of operations recorded per group.
pub const HISTORY_MAX: usize = 4_096;
/// Step limit of a linearizability search: a few hundred times what a valid full history needs.
const STEPS_MAX: u64 = 2_000_000;

/// The client histories of all topic partitions.
#[derive(Debug)]
pub struct Histories {
    retention: Retention,
    groups: VecMap<GroupId, History>,
}

#[derive(Debug, Default)]
struct History {
    operations: Vec<RecordedOperation>,
    /// Indices of the operations that await a reply, by client, session and request number.
    pending: VecMap<(ClientId, Op, RequestNumber), usize>,
    /// Likewise for the operations whose reply was for an op that has since been lost.
    lost: VecMap<(ClientId, Op, RequestNumber), usize>,
    losses: Losses,
    /// Set once an operation exceeds `HISTORY_MAX`. Nothing more is recorded.
    is_full: bool,
}

#[derive(Debug)]
struct RecordedOperation {
    /// The client, session and request number.
    key: (ClientId, Op, RequestNumber),
    is_lost: bool,
    invoked: u64,
    /// `None` until the request's first packet is sent, later in the same tick.
    body: Option<Rc<[u8]>>,
    answered: Option<(u64, Rc<[u8]>)>,
    /// The event at which the client opened a newer session, after which this cannot take effect.
    void_from: Option<u64>,
    /// The op number in the reply.
    reply_op: Op,
}

/// The result of checking one group's history for linearizability.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryFinding {
    pub(crate) group: GroupId,
    /// The number of operations checked, excluding reads that got no reply.
    pub(crate) operations: usize,
    pub searched: SearchResult,
    /// A one-sentence explanation if the history is not linearizable.
    pub(crate) text: Option<String>,
}

impl Histories {
    /// Creates empty histories for topic partitions with this retention.
    #[must_use]
    pub(crate) fn new(retention: impl Into<Retention>) -> Self {
        Self {
            retention: retention.into(),
            groups: VecMap::new(),
        }
    }

    /// Records an event. Events that clients cannot observe are ignored.
    #[inline]
    pub(crate) fn observe(&mut self, event: &Event) {
        // The linearizability checker has a model only for topic partitions.
        if event.kind.group() == Some(GROUP_METADATA) {
            return;
        }
        match &event.kind {
            EventKind::Requested {
                group,
                client,
                session,
                request,
                attempts: 0,
                ..
            } if *request > RequestNumber(0) => {
                let key = (*client, *session, *request);
                self.history_mut(*group)
                    .record_invocation(key, event.number);
            }
            EventKind::Sent { frame, .. } => {
                if let (Process::Client(_), Message::Request(request)) =
                    (frame.from, &frame.message)
                {
                    let key = (request.client, request.session, request.request);
                    self.history_mut(frame.group)
                        .record_body(key, &request.body);
                }
            }
            EventKind::Replied {
                group,
                client,
                reply,
                view,
                ..
            } => {
                self.history_mut(*group)
                    .record_reply(*client, reply, (*view, event.number));
            }
            EventKind::Noted {
                group,
                note:
                    ProtocolEvent::Executed {
                        prepare,
                        effect: true,
                        ..
                    },
                ..
            } => {
                let header = &prepare.header;
                if let Some(history) = self.groups.get_mut(group)
                    && let Some(index) =
                        history
                            .lost
                            .remove(&(header.client, header.session, header.request))
                {
                    history.operations[index].is_lost = false;
                }
            }
            EventKind::Requested { .. }
            | EventKind::Ended { .. }
            | EventKind::Noted { .. }
            | EventKind::Acted(_)
            | EventKind::Skipped(_)
            | EventKind::Crashed { .. }
            | EventKind::Stopped { .. }
            | EventKind::Restarted { .. }
            | EventKind::SessionLost { .. }
            | EventKind::Violated(_) => {}
        }
    }

    /// Takes the operations above `head` out of a group's history, because `view` has lost them in a way that I4 permits.
    pub(crate) fn on_permitted_loss(&mut self, group: GroupId, view: View, head: Op) {
        let history = self.history_mut(group);
        history.losses.record(view, head);
        for index in 0..history.operations.len() {
            // The session that had voided it may be lost too.
            history.operations[index].void_from = None;
            if history.operations[index].reply_op > head {
                history.lose(index);
            }
        }
    }

    fn history_mut(&mut self, group: GroupId) -> &mut History {
        self.groups.entry(group).or_default()
    }

    /// Removes a finished group's history and returns it on its own.
    #[must_use]
    pub(crate) fn take(&mut self, group: GroupId) -> Self {
        let history = self.groups.remove(&group);
        Self {
            retention: self.retention,
            groups: history
                .map(|history| (group, history))
                .into_iter()
                .collect(),
        }
    }

    /// Discards a group's history without checking it. Returns whether there was one.
    pub(crate) fn discard(&mut self, group: GroupId) -> bool {
        self.groups.remove(&group).is_some()
    }

    #[must_use]
    pub(crate) fn groups(&self) -> Vec<GroupId> {
        self.groups.keys().copied().collect()
    }

    /// Checks each history for linearizability.
    #[must_use]
    pub fn search(&self) -> Vec<HistoryFinding> {
        let groups = self.groups.iter();
        groups
            .filter_map(|(&group, history)| {
                let operations = history.operations();
                (!operations.is_empty()).then(|| check_history(group, &operations, self.retention))
            })
            .collect()
    }
}

impl History {
    fn record_invocation(&mut self, key: (ClientId, Op, RequestNumber), number: u64) {
        if self.operations.len() == HISTORY_MAX {
            self.is_full = true;
        }
        if self.is_full {
            return;
        }
        self.pending.insert(key, self.operations.len());
        self.operations.push(RecordedOperation {
            key,
            is_lost: false,
            invoked: number,
            body: None,
            answered: None,
            void_from: None,
            reply_op: Op(0),
        });
    }

    fn record_body(&mut self, key: (ClientId, Op, RequestNumber), body: &Rc<[u8]>) {
        if let Some(&index) = self.pending.get(&key) {
            let recorded = &mut self.operations[index];
            recorded.body.get_or_insert_with(|| Rc::clone(body));
        }
    }

    fn record_reply(&mut self, client: ClientId, reply: &Reply, (view, number): (View, u64)) {
        let is_lost = self.losses.has_op(view, reply.op);
        if self.is_full {
            return;
        }
        if reply.request == RequestNumber(0) && !is_lost {
            self.record_new_session(client, reply.session, number);
        }
        // The request may have been executed again before this reply arrived, so its outcome is unknown.
        if let Some(index) = self
            .pending
            .remove(&(client, reply.session, reply.request))
            .filter(|_| !is_lost)
        {
            let recorded = &mut self.operations[index];
            recorded.answered = Some((number, Rc::clone(&reply.result)));
            recorded.reply_op = reply.op;
        }
    }

    fn lose(&mut self, index: usize) {
        let recorded = &mut self.operations[index];
        (recorded.is_lost, recorded.answered, recorded.reply_op) = (true, None, Op(0));
        self.lost.insert(recorded.key, index);
    }

    /// Records a new session, after which the client's older requests cannot take effect.
    fn record_new_session(&mut self, client: ClientId, session: Op, number: u64) {
        let older = (client, Op(0), RequestNumber(0))..(client, session, RequestNumber(0));
        for (_, index) in self.pending.drain(older) {
            self.operations[index].void_from = Some(number);
        }
    }

    /// The operations to check. Reads without a reply constrain nothing, and are omitted.
    fn operations(&self) -> Vec<Operation> {
        let recorded = self.operations.iter().filter(|it| !it.is_lost);
        recorded
            .filter_map(|recorded| {
                Some(Operation {
                    client: recorded.key.0,
                    invoked: recorded.invoked,
                    body: Rc::clone(recorded.body.as_ref()?),
                    answered: recorded.answered.clone(),
                    void_from: recorded.void_from,
                    said: recorded.reply_op,
                })
            })
            .filter(|operation| {
                operation.answered.is_some() || PartitionModel::is_write(&operation.body)
            })
            .collect()
    }
}

fn check_history(group: GroupId, operations: &[Operation], retention: Retention) -> HistoryFinding {
    let mut model = PartitionModel::new(retention);
    let searched = search(operations, &mut model, STEPS_MAX);
    let text = match searched {
        SearchResult::FitsNot { longest, blocked } => {
            Some(describe_violation(operations, longest, blocked))
        }
        SearchResult::Fits | SearchResult::GaveUp { .. } => None,
    };
    HistoryFinding {
        group,
        operations: operations.len(),
        searched,
        text,
    }
}

fn describe_violation(operations: &[Operation], longest: usize, blocked: usize) -> String {
    let operation = operations.get(blocked);
    let what = operation.map_or_else(String::new, |operation| {
        let body = machine::describe(&operation.body);
        format!("the reply that C{} got to \"{body}\"", operation.client)
    });
    format!(
        "the {}-operation client history is not linearizable: the longest valid order has length \
         {longest} and cannot explain {what}",
        operations.len()
    )
}

#[cfg(test)]
mod tests;
