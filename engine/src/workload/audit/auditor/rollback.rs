//! Rolls a topic partition's reference model back after a loss that I4 permits, so that the audit
//! continues against the log that survived.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::ids::{ClientId, Op, View};
use vsr::message::{Operation, Prepare};

use super::Auditor;
use crate::workload::model::partition::PartitionModel;
use crate::workload::model::reference::ReferenceModel;
use crate::workload::model::sessions::{Sessions, session_opened_by};

/// How many executed ops can be undone. Losing more ends the audit.
const UNDO_OPS_MAX: usize = 1_024;

/// An earlier state of the models, and the entries executed since, each with whether it took effect.
#[derive(Debug)]
pub(super) struct UndoLog {
    base: State,
    entries: VecDeque<(Prepare, bool)>,
}

#[derive(Clone, Debug)]
struct State {
    executed: Op,
    model: PartitionModel,
    sessions: Sessions,
}

/// What permitted losses have taken from a group's log. Clients may still refer to it.
#[derive(Debug, Default)]
pub(in crate::workload::audit) struct Losses {
    /// The view and surviving head of each loss.
    heads: Vec<(View, Op)>,
    sessions: Vec<(ClientId, Op)>,
}

impl Losses {
    pub(super) fn is_empty(&self) -> bool {
        self.heads.is_empty()
    }

    pub(in crate::workload::audit) fn record(&mut self, view: View, head: Op) {
        self.heads.push((view, head));
    }

    /// Whether the entry that `view` had at `op` was lost.
    pub(in crate::workload::audit) fn has_op(&self, view: View, op: Op) -> bool {
        let mut heads = self.heads.iter();
        heads.any(|&(later, head)| view < later && op > head)
    }

    pub(super) fn has_session(&self, client: ClientId, session: Op) -> bool {
        self.sessions.contains(&(client, session))
    }
}

impl State {
    fn execute(&mut self, (Prepare { header, body }, effect): &(Prepare, bool)) {
        self.executed = header.op;
        match header.operation {
            Operation::Register if *effect => self.sessions.register(header),
            Operation::Machine if *effect => {
                self.sessions.record_execution(header);
                self.model.apply(body);
            }
            Operation::Root | Operation::Register | Operation::Machine | Operation::Reconfigure => {
            }
        }
    }
}

impl UndoLog {
    pub(super) fn push(&mut self, prepare: &Prepare, effect: bool) {
        let (header, body) = (Rc::clone(&prepare.header), Rc::clone(&prepare.body));
        self.entries.push_back((Prepare { header, body }, effect));
        if self.entries.len() > UNDO_OPS_MAX
            && let Some(oldest) = self.entries.pop_front()
        {
            self.base.execute(&oldest);
        }
    }
}

impl Auditor {
    /// Starts keeping what [`Self::roll_back`] needs.
    pub(in crate::workload) fn enable_rollback(&mut self) {
        if self.undo_log.is_some() {
            return;
        }
        self.undo_log = self.model.partition().map(|model| UndoLog {
            base: State {
                executed: self.executed,
                model: model.clone(),
                sessions: self.sessions.clone(),
            },
            entries: VecDeque::new(),
        });
    }

    /// Undoes the ops above `head`, which `view` has lost.
    pub(in crate::workload) fn roll_back(&mut self, view: View, head: Op) {
        let Some(log) = self.undo_log.as_mut().filter(|it| it.base.executed <= head) else {
            self.is_out_of_sync = true;
            self.has_ended = true;
            return;
        };
        self.losses.record(view, head);
        let mut state = log.base.clone();
        log.entries.retain(|entry| {
            let header = &entry.0.header;
            if header.op <= head {
                state.execute(entry);
            } else if header.operation == Operation::Register && entry.1 {
                self.losses
                    .sessions
                    .push((header.client, session_opened_by(header)));
            }
            header.op <= head
        });
        self.executed = state.executed;
        self.acknowledged = self.acknowledged.min(head);
        self.acknowledged_messages = self.acknowledged_messages.min(state.model.next_offset());
        self.sessions = state.sessions;
        self.model = ReferenceModel::Partition(state.model);
        for (_, registrations) in self.registrations.iter_mut() {
            registrations.recent.retain(|it| it.op <= head);
        }
        for (_, sent) in self.in_flight.iter_mut() {
            sent.acked_when_sent = sent.acked_when_sent.min(head);
            sent.executed.take_if(|executed| executed.op > head);
        }
    }
}
