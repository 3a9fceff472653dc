//! Records each group's client history for the linearizability checker at the end of a run.
//!
//! A request without a reply has an unknown outcome, but cannot take effect once its client has a newer
//! session (protocol section 8).
//!
//! To bound memory, a history ends at a fixed number of operations. Requests still pending then count as
//! unknown, since unrecorded operations may have been ordered before them.

use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{ClientId, GROUP_METADATA, GroupId, Op, Process, RequestNumber};
use crate::machine;
use crate::oracle::{Operation, Searched, search};
use crate::trace::{Event, EventKind};
use crate::vsr::message::{Message, Reply};
use crate::workload::model::sequential::PartitionModel;

/// Operations kept of one group.
pub const HISTORY_MAX: usize = 4_096;
/// Steps of one search: some hundred times what a right history of the greatest length takes.
const STEPS_MAX: u64 = 2_000_000;

/// The histories of all groups.
#[derive(Debug)]
pub struct Histories {
    /// What a partition keeps.
    retention: u32,
    groups: VecMap<GroupId, History>,
}

/// The history of one group.
#[derive(Debug, Default)]
struct History {
    operations: Vec<Kept>,
    /// Those without an answer so far, by client, session and number.
    open: VecMap<(ClientId, Op, RequestNumber), usize>,
    /// No more is kept.
    is_over: bool,
}

#[derive(Debug)]
struct Kept {
    client: ClientId,
    invoked: u64,
    /// Nothing until its first packet leaves, in the same tick.
    body: Option<Rc<[u8]>>,
    answered: Option<(u64, Rc<[u8]>)>,
    /// When its client had another session.
    void_from: Option<u64>,
    said: Op,
}

/// What came of searching one history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryFinding {
    /// Whose.
    pub group: GroupId,
    /// Operations in it, without reads that nobody heard of.
    pub operations: usize,
    /// What was found.
    pub searched: Searched,
    /// What is wrong, in one sentence, where no order fits.
    pub text: Option<String>,
}

impl Histories {
    /// Nothing so far, of partitions that keep so many messages.
    #[must_use]
    pub fn new(retention: u32) -> Self {
        Self {
            retention,
            groups: VecMap::new(),
        }
    }

    /// Takes an event; those that clients know nothing of are ignored.
    pub fn observe(&mut self, event: &Event) {
        // The model that a history is searched with is a partition's.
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
                self.of(*group).invoked(key, event.number);
            }
            EventKind::Sent { frame, .. } => {
                if let (Process::Client(_), Message::Request(request)) =
                    (frame.from, &frame.message)
                {
                    let key = (request.client, request.session, request.request);
                    self.of(frame.group).sent(key, &request.body);
                }
            }
            EventKind::Replied {
                group,
                client,
                reply,
                ..
            } if reply.request == RequestNumber(0) => {
                self.of(*group).opened(*client, reply.session, event.number);
            }
            EventKind::Replied {
                group,
                client,
                reply,
                ..
            } => {
                let key = (*client, reply.session, reply.request);
                self.of(*group).answered(key, event.number, reply);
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

    fn of(&mut self, group: GroupId) -> &mut History {
        self.groups.entry(group).or_default()
    }

    /// The history of one group, which is over: this keeps nothing of it.
    #[must_use]
    pub fn take(&mut self, group: GroupId) -> Self {
        let history = self.groups.remove(&group);
        Self {
            retention: self.retention,
            groups: history
                .map(|history| (group, history))
                .into_iter()
                .collect(),
        }
    }

    /// Leaves a group out; whether it had a history.
    pub fn excuse(&mut self, group: GroupId) -> bool {
        self.groups.remove(&group).is_some()
    }

    /// The groups that have a history.
    #[must_use]
    pub fn groups(&self) -> Vec<GroupId> {
        self.groups.keys().copied().collect()
    }

    /// Searches each history.
    #[must_use]
    pub fn search(&self) -> Vec<HistoryFinding> {
        let groups = self.groups.iter();
        groups
            .filter_map(|(&group, history)| {
                let operations = history.operations();
                (!operations.is_empty()).then(|| judge(group, &operations, self.retention))
            })
            .collect()
    }
}

impl History {
    fn invoked(&mut self, key: (ClientId, Op, RequestNumber), number: u64) {
        if self.operations.len() == HISTORY_MAX {
            self.is_over = true;
        }
        if self.is_over {
            return;
        }
        self.open.insert(key, self.operations.len());
        self.operations.push(Kept {
            client: key.0,
            invoked: number,
            body: None,
            answered: None,
            void_from: None,
            said: Op(0),
        });
    }

    fn sent(&mut self, key: (ClientId, Op, RequestNumber), body: &Rc<[u8]>) {
        if let Some(&place) = self.open.get(&key) {
            let kept = &mut self.operations[place];
            kept.body.get_or_insert_with(|| Rc::clone(body));
        }
    }

    fn answered(&mut self, key: (ClientId, Op, RequestNumber), number: u64, reply: &Reply) {
        if self.is_over {
            return;
        }
        if let Some(place) = self.open.remove(&key) {
            let kept = &mut self.operations[place];
            kept.answered = Some((number, Rc::clone(&reply.result)));
            kept.said = reply.op;
        }
    }

    /// A client has a session, and what is open in its older ones is over.
    fn opened(&mut self, client: ClientId, session: Op, number: u64) {
        if self.is_over {
            return;
        }
        let older = (client, Op(0), RequestNumber(0))..(client, session, RequestNumber(0));
        for (_, place) in self.open.drain(older) {
            self.operations[place].void_from = Some(number);
        }
    }

    /// A read without an answer changes nothing and says nothing.
    fn operations(&self) -> Vec<Operation> {
        let kept = self.operations.iter();
        kept.filter_map(|kept| {
            Some(Operation {
                client: kept.client,
                invoked: kept.invoked,
                body: Rc::clone(kept.body.as_ref()?),
                answered: kept.answered.clone(),
                void_from: kept.void_from,
                said: kept.said,
            })
        })
        .filter(|operation| {
            operation.answered.is_some() || PartitionModel::changes(&operation.body)
        })
        .collect()
    }
}

fn judge(group: GroupId, operations: &[Operation], retention: u32) -> HistoryFinding {
    let mut model = PartitionModel::new(retention);
    let searched = search(operations, &mut model, STEPS_MAX);
    let text = match searched {
        Searched::FitsNot { longest, blocked } => Some(words(operations, longest, blocked)),
        Searched::Fits | Searched::GaveUp { .. } => None,
    };
    HistoryFinding {
        group,
        operations: operations.len(),
        searched,
        text,
    }
}

fn words(operations: &[Operation], longest: usize, blocked: usize) -> String {
    let asked = operations.get(blocked);
    let what = asked.map_or_else(String::new, |asked| {
        let body = machine::describe(&asked.body);
        format!("the reply that C{} got to \"{body}\"", asked.client)
    });
    format!(
        "the {}-operation client history is not linearizable: the longest valid order has length \
         {longest} and cannot explain {what}",
        operations.len()
    )
}

#[cfg(test)]
mod tests;
