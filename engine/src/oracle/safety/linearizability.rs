//! I6, the linearizability checker: searches for an order of client operations that respects real time and a
//! sequential model. It trusts only requests and replies. Log positions merely decide which order is tried
//! first.
//!
//! The algorithm is Wing and Gong's with memoisation, as in Lowe's checker and Porcupine: pick an operation
//! that began before every remaining one ended and whose reply matches the model, and backtrack if there is
//! none. Stateright's tester does not fit: it has no memoisation, allows one pending call per thread, and
//! depends on a web server.
//!
//! An operation without a reply may take effect at any time after it began, or never. A known upper bound on
//! that time is used, because a few dozen lost sessions would otherwise make the search intractable. The
//! search reports when it reaches its step limit.

use std::collections::BTreeSet;
use std::rc::Rc;

use vsr::collections::{sort_by, sort_by_key};
use vsr::digest::mix;
use vsr::ids::{ClientId, Op};

/// One client operation in a history. All times share one clock, such as a run's event numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Operation {
    pub(crate) client: ClientId,
    /// When the request was first sent.
    pub(crate) invoked: u64,
    /// The encoded request.
    pub(crate) body: Rc<[u8]>,
    /// When the client accepted the reply, and the reply's result.
    pub(crate) answered: Option<(u64, Rc<[u8]>)>,
    /// The log position in the reply, or zero if none. Only a hint for the search order.
    pub(crate) said: Op,
    /// If known, the time after which an operation without a reply can no longer take effect.
    pub(crate) void_from: Option<u64>,
}

impl Operation {
    /// Returns when the operation completed or could no longer take effect.
    fn end(&self) -> Option<u64> {
        let answered = self.answered.as_ref().map(|(at, _)| *at);
        answered.or(self.void_from)
    }
}

/// A sequential model of the object whose history is being checked.
pub(crate) trait Sequential {
    /// The data needed to undo an operation.
    type Undo;
    /// Applies an operation, or returns `None` and changes nothing if its reply is wrong.
    fn apply(&mut self, operation: &Operation) -> Option<Self::Undo>;
    /// Undoes the most recently applied operation.
    fn take_back(&mut self, undo: Self::Undo);
    /// Returns a hash of the state, for memoisation.
    fn digest(&self) -> u64;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchResult {
    /// The history is linearizable.
    Fits,
    /// The history is not linearizable.
    FitsNot {
        /// The length of the longest valid partial order.
        longest: usize,
        /// The index of the first operation to complete that the partial order cannot include.
        blocked: usize,
    },
    /// The search reached its step limit without a result.
    GaveUp { steps: u64 },
}

/// Searches for a linearization of `history`, trying at most `steps_max` operations.
#[must_use]
pub(crate) fn search<S: Sequential>(
    history: &[Operation],
    object: &mut S,
    steps_max: u64,
) -> SearchResult {
    let mut remaining = Remaining::new(history);
    // Memoised dead ends, as (set of linearized operations, state digest). Only dead ends need
    // storing, because a path never revisits its own states.
    let mut dead_ends = BTreeSet::new();
    let mut done: u128 = 0;
    let mut stack: Vec<StackFrame<S::Undo>> = Vec::new();
    let mut furthest: Option<(usize, usize)> = None;
    let mut steps = 0;
    let mut candidates = remaining.candidates(history);
    loop {
        let Some(ending) = remaining.next_to_end() else {
            return SearchResult::Fits;
        };
        if furthest.is_none_or(|(longest, _)| stack.len() > longest) {
            furthest = Some((stack.len(), ending));
        }
        let mut advanced = false;
        while let Some(Choice { index, happens }) = candidates.pop() {
            if steps == steps_max {
                return SearchResult::GaveUp { steps };
            }
            steps += 1;
            let undo = happens.then(|| object.apply(&history[index]));
            if undo.as_ref().is_some_and(Option::is_none) {
                continue;
            }
            let undo = undo.flatten();
            let after = done ^ operation_hash(index);
            if !dead_ends.is_empty() && dead_ends.contains(&(after, object.digest())) {
                if let Some(undo) = undo {
                    object.take_back(undo);
                }
                continue;
            }
            done = after;
            remaining.remove(index);
            stack.push(StackFrame {
                index,
                undo,
                alternatives: std::mem::take(&mut candidates),
            });
            candidates = remaining.candidates(history);
            advanced = true;
            break;
        }
        if advanced {
            continue;
        }
        let Some(last) = stack.pop() else {
            let (longest, blocked) = furthest.unwrap_or_default();
            return SearchResult::FitsNot { longest, blocked };
        };
        dead_ends.insert((done, object.digest()));
        if let Some(undo) = last.undo {
            object.take_back(undo);
        }
        remaining.restore(last.index);
        done ^= operation_hash(last.index);
        candidates = last.alternatives;
    }
}

/// A search step: linearize an operation, or decide that one without a reply had no effect.
#[derive(Clone, Copy)]
struct Choice {
    index: usize,
    happens: bool,
}

/// An entry of the backtracking stack: the choice made, and the alternatives not yet tried.
struct StackFrame<U> {
    index: usize,
    undo: Option<U>,
    alternatives: Vec<Choice>,
}

/// Hashes an operation's index. A set of operations is represented by the XOR of these hashes, and
/// 128 bits make collisions negligible.
fn operation_hash(index: usize) -> u128 {
    let index = index as u64;
    let half = |salt: u64| u128::from(mix(salt, index));
    half(0x6c69_6e65) << 64 | half(0x6172_697a)
}

/// The invocations and completions not yet linearized, as a doubly linked list in time order.
/// Operations must be restored in the reverse order of their removal.
struct Remaining {
    /// The nodes of the circular list, by time. The last element is the sentinel.
    nodes: Vec<ListNode>,
    /// The node of each operation's invocation. `end` has the node of its completion.
    begin: Vec<usize>,
    end: Vec<Option<usize>>,
}

#[derive(Clone, Copy)]
struct ListNode {
    index: usize,
    is_completion: bool,
    prev: usize,
    next: usize,
}

impl Remaining {
    fn new(history: &[Operation]) -> Self {
        let mut times: Vec<(u64, bool, usize)> = Vec::with_capacity(2 * history.len());
        for (index, operation) in history.iter().enumerate() {
            times.push((operation.invoked, false, index));
            let end = operation.end();
            times.extend(end.map(|at| (at, true, index)));
        }
        sort_by(&mut times, Ord::cmp);
        let head = times.len();
        let mut list = Self {
            nodes: Vec::with_capacity(head + 1),
            begin: vec![0; history.len()],
            end: vec![None; history.len()],
        };
        for (at, &(_, ends, index)) in times.iter().enumerate() {
            if ends {
                list.end[index] = Some(at);
            } else {
                list.begin[index] = at;
            }
            list.nodes.push(ListNode {
                index,
                is_completion: ends,
                prev: if at == 0 { head } else { at - 1 },
                next: at + 1,
            });
        }
        list.nodes.push(ListNode {
            index: usize::MAX,
            is_completion: false,
            prev: head.saturating_sub(1),
            next: 0,
        });
        list
    }

    fn head(&self) -> usize {
        self.nodes.len() - 1
    }

    /// Returns the remaining operation that ends first, if any of them has an end time.
    fn next_to_end(&self) -> Option<usize> {
        let ends = self.iter().find(|node| node.is_completion);
        ends.map(|node| node.index)
    }

    fn iter(&self) -> impl Iterator<Item = &ListNode> {
        let head = self.head();
        let mut at = self.nodes[head].next;
        std::iter::from_fn(move || {
            let node = (at != head).then(|| &self.nodes[at])?;
            at = node.next;
            Some(node)
        })
    }

    /// Returns the possible next steps, the most likely last. Operations with a reply are tried by
    /// log position and then by reply time, since a reply closely follows its effect. Those without
    /// a reply are tried after them. If the next operation to end has no reply, it most likely
    /// never took effect, so that is tried first.
    fn candidates(&self, history: &[Operation]) -> Vec<Choice> {
        let begun = self.iter().take_while(|node| !node.is_completion);
        let mut indices: Vec<usize> = begun.map(|node| node.index).collect();
        sort_by_key(&mut indices, |&index| {
            let operation = &history[index];
            let answered = operation.answered.as_ref();
            std::cmp::Reverse(answered.map_or((Op(u64::MAX), 0), |(at, _)| (operation.said, *at)))
        });
        let happen = indices.into_iter().map(|index| Choice {
            index,
            happens: true,
        });
        let over = self.next_to_end();
        let expired = over.filter(|&index| history[index].answered.is_none());
        let never = expired.map(|index| Choice {
            index,
            happens: false,
        });
        happen.chain(never).collect()
    }

    fn remove(&mut self, index: usize) {
        let ends = self.end[index];
        for at in std::iter::once(self.begin[index]).chain(ends) {
            let ListNode {
                prev: before,
                next: after,
                ..
            } = self.nodes[at];
            self.nodes[before].next = after;
            self.nodes[after].prev = before;
        }
    }

    fn restore(&mut self, index: usize) {
        let ends = self.end[index];
        for at in ends.into_iter().chain([self.begin[index]]) {
            let ListNode {
                prev: before,
                next: after,
                ..
            } = self.nodes[at];
            self.nodes[before].next = at;
            self.nodes[after].prev = at;
        }
    }
}

#[cfg(test)]
mod tests;
