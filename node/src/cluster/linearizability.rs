//! Checks a history with the Wing-Gong-Lowe checker of `todc-utils`, against a sequential model of a topic
//! partition. It uses none of the engine's checkers.

use std::cell::Cell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use engine::GroupId;
use engine::digest::checksum_bytes;
use engine::machine::Retention;
use engine::machine::codec::{Answer, Command, PINNED_MAX, Payloads, Refusal};
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action, History as Actions};
use todc_utils::specifications::Specification;

use super::history::History;

/// The checker's memory grows with the square of the history, so it gets only this many requests of a group.
pub(super) const CALLS_MAX: usize = 10_000;

/// The search gives up once the states that it has visited add up to this size.
const BYTES_MAX: usize = 2 << 30;

/// Messages are represented by their checksums.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Partition {
    next_offset: u64,
    retained: VecDeque<u64>,
    pinned: VecDeque<u64>,
    consumers: BTreeMap<u8, u64>,
}

#[derive(Debug)]
struct Search {
    retention: Retention,
    calls: usize,
    bytes_visited: Cell<usize>,
}

#[derive(Clone, Debug)]
struct Operation {
    body: Rc<[u8]>,
    /// `None` if the outcome is unknown.
    result: Option<Rc<[u8]>>,
    search: Rc<Search>,
}

fn checksums(payloads: Payloads<'_>) -> impl Iterator<Item = u64> {
    payloads.iter().map(|it| checksum_bytes(it).0)
}

fn append(queue: &mut VecDeque<u64>, payloads: Payloads<'_>, limit: usize) {
    queue.extend(checksums(payloads));
    queue.drain(..queue.len().saturating_sub(limit));
}

impl Partition {
    fn refuses(&self, command: Command<'_>, retention: Retention) -> bool {
        let Command::SendMessages { payloads } = command else {
            return false;
        };
        let end = self.next_offset + u64::from(payloads.count());
        retention.refuses_when_full
            && payloads.pinned().is_none()
            && end > retention.messages.into()
    }

    /// Whether a correct server in this state gives `answer`.
    fn gives(&self, command: Command<'_>, answer: Answer<'_>, retention: Retention) -> bool {
        if self.refuses(command, retention) {
            let retention = retention.messages;
            return answer == Answer::Refused(Refusal::Full { retention });
        }
        let next = self.next_offset;
        let oldest = next - self.retained.len() as u64;
        match (command, answer) {
            (Command::SendMessages { payloads }, Answer::Sent { first, count }) => {
                (first, count) == (next, payloads.count())
            }
            (Command::Poll { from, count }, Answer::Messages { first, payloads }) => {
                let expected = self.retained.iter().copied();
                let expected = expected.skip(from.saturating_sub(oldest) as usize);
                first == from.max(oldest) && checksums(payloads).eq(expected.take(count as usize))
            }
            (Command::PollPinned, Answer::Messages { payloads, .. }) => {
                checksums(payloads).eq(self.pinned.iter().copied())
            }
            (Command::StoreOffset { offset, .. }, _) if offset >= next => {
                answer == Answer::Refused(Refusal::OutOfRange { next })
            }
            (Command::StoreOffset { .. }, Answer::Stored) => true,
            (Command::GetOffset { consumer }, Answer::Offset(offset)) => {
                offset == self.consumers.get(&consumer).copied()
            }
            (Command::DeleteOffset { consumer }, _) => match self.consumers.get(&consumer) {
                Some(_) => answer == Answer::Deleted,
                None => answer == Answer::Refused(Refusal::UnknownConsumer),
            },
            _ => false,
        }
    }

    fn execute(&mut self, command: Command<'_>, retention: Retention) {
        match command {
            _ if self.refuses(command, retention) => {}
            Command::SendMessages { payloads } => {
                self.next_offset += u64::from(payloads.count());
                let limit = match retention.refuses_when_full {
                    true => usize::MAX,
                    false => retention.messages as usize,
                };
                append(&mut self.retained, payloads, limit);
                if payloads.pinned().is_some() {
                    append(&mut self.pinned, payloads, PINNED_MAX);
                }
            }
            Command::StoreOffset { consumer, offset } if offset < self.next_offset => {
                self.consumers.insert(consumer, offset);
            }
            Command::DeleteOffset { consumer } => drop(self.consumers.remove(&consumer)),
            _ => {}
        }
    }
}

impl Specification for Partition {
    type State = Self;
    type Operation = Operation;

    fn init() -> Self {
        Self::default()
    }

    fn apply(operation: &Operation, state: &Self) -> (bool, Self) {
        let Operation {
            body,
            result,
            search,
        } = operation;
        let visited = search.bytes_visited.get();
        let command = Command::decode(body).ok().filter(|&command| {
            let gives = |result| {
                Answer::decode(result).is_ok_and(|it| state.gives(command, it, search.retention))
            };
            visited <= BYTES_MAX && result.as_deref().is_none_or(gives)
        });
        let Some(command) = command else {
            // The checker does not use the state after an invalid operation.
            return (false, Self::default());
        };
        let mut state = state.clone();
        state.execute(command, search.retention);
        let bytes = 2 * search.calls + 8 * state.retained.len();
        search.bytes_visited.set(visited + bytes);
        (true, state)
    }
}

impl History {
    /// Whether a group's history is linearizable, or `None` if the search gave up.
    #[must_use]
    pub fn is_linearizable(&self, group: GroupId, retention: impl Into<Retention>) -> Option<bool> {
        let calls: Vec<_> = self.in_group(group).take(CALLS_MAX).collect();
        let unchecked = self.in_group(group).nth(CALLS_MAX);
        let cutoff = unchecked.map_or(usize::MAX, |call| call.invoked.number);
        let search = Rc::new(Search {
            retention: retention.into(),
            calls: calls.len(),
            bytes_visited: Cell::new(0),
        });
        let mut actions = Vec::new();
        for (process, call) in calls.into_iter().enumerate() {
            let response = call.response.as_ref().filter(|it| it.at.number < cutoff);
            let operation = Operation {
                body: Rc::clone(&call.body),
                result: response.map(|it| Rc::clone(&it.result)),
                search: Rc::clone(&search),
            };
            // A request without a reply may take effect at any later time. After all others, it is as if it never did.
            let end = response.map_or(usize::MAX, |it| it.at.number);
            actions.push((
                call.invoked.number,
                process,
                Action::Call(operation.clone()),
            ));
            actions.push((end, process, Action::Response(operation)));
        }
        actions.sort_by_key(|&(moment, ..)| moment);
        let actions: Vec<_> = actions.into_iter().map(|(_, id, it)| (id, it)).collect();
        let fits = actions.is_empty()
            || WGLChecker::<Partition>::is_linearizable(Actions::from_actions(actions));
        (fits || search.bytes_visited.get() <= BYTES_MAX).then_some(fits)
    }
}
