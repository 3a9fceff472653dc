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

use crate::collections::{sort_by, sort_by_key};
use crate::digest::mix;
use crate::ids::{ClientId, Op};

/// One operation of one client. Moments are numbers of one clock: events of a run, for instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// Whose.
    pub client: ClientId,
    /// When it was sent for the first time.
    pub invoked: u64,
    /// What was asked.
    pub body: Rc<[u8]>,
    /// When the answer was accepted, and the answer.
    pub answered: Option<(u64, Rc<[u8]>)>,
    /// The place that the answer gives it; zero where it has none.
    pub said: Op,
    /// From when on one without an answer can no longer take effect, where that is known.
    pub void_from: Option<u64>,
}

impl Operation {
    /// When it is over, one way or the other.
    fn end(&self) -> Option<u64> {
        let answered = self.answered.as_ref().map(|(at, _)| *at);
        answered.or(self.void_from)
    }
}

/// The object, as it would be if one operation came after the other.
pub trait Sequential {
    /// How to take an operation back.
    type Undo;
    /// Does an operation, where its answer, if it has one, is the right one now.
    fn apply(&mut self, operation: &Operation) -> Option<Self::Undo>;
    /// Takes back the last operation done.
    fn take_back(&mut self, undo: Self::Undo);
    /// Equal for equal states.
    fn digest(&self) -> u64;
}

/// What came of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Searched {
    /// An order was found.
    Fits,
    /// There is none. The order that came furthest did so many operations, and could do none that
    /// would let this one, by its place in the history, have its answer in time.
    FitsNot {
        /// Operations in that order.
        longest: usize,
        /// The place of the first operation that was to end next.
        blocked: usize,
    },
    /// No order was found in this many steps.
    GaveUp {
        /// The steps.
        steps: u64,
    },
}

/// Looks for an order of a history, in at most so many steps: operations tried.
#[must_use]
pub fn search<S: Sequential>(history: &[Operation], object: &mut S, steps_max: u64) -> Searched {
    let mut left = Left::new(history);
    // Where an order came to that led no further; none comes twice to where it is now.
    let mut dead = BTreeSet::new();
    let mut done: u128 = 0;
    let mut stack: Vec<Done<S::Undo>> = Vec::new();
    let mut furthest: Option<(usize, usize)> = None;
    let mut steps = 0;
    let mut candidates = left.candidates(history);
    loop {
        let Some(ending) = left.next_to_end() else {
            return Searched::Fits;
        };
        if furthest.is_none_or(|(longest, _)| stack.len() > longest) {
            furthest = Some((stack.len(), ending));
        }
        let mut went_on = false;
        while let Some(Choice { place, happens }) = candidates.pop() {
            if steps == steps_max {
                return Searched::GaveUp { steps };
            }
            steps += 1;
            let undo = happens.then(|| object.apply(&history[place]));
            if undo.as_ref().is_some_and(Option::is_none) {
                continue;
            }
            let undo = undo.flatten();
            let after = done ^ name(place);
            if !dead.is_empty() && dead.contains(&(after, object.digest())) {
                if let Some(undo) = undo {
                    object.take_back(undo);
                }
                continue;
            }
            done = after;
            left.take(place);
            stack.push(Done {
                place,
                undo,
                others: std::mem::take(&mut candidates),
            });
            candidates = left.candidates(history);
            went_on = true;
            break;
        }
        if went_on {
            continue;
        }
        let Some(last) = stack.pop() else {
            let (longest, blocked) = furthest.unwrap_or_default();
            return Searched::FitsNot { longest, blocked };
        };
        dead.insert((done, object.digest()));
        if let Some(undo) = last.undo {
            object.take_back(undo);
        }
        left.put_back(last.place);
        done ^= name(last.place);
        candidates = last.others;
    }
}

/// What may come next: an operation, or that one which has no answer never happened.
#[derive(Clone, Copy)]
struct Choice {
    place: usize,
    happens: bool,
}

/// A choice made, and what else could have been.
struct Done<U> {
    place: usize,
    undo: Option<U>,
    others: Vec<Choice>,
}

/// A set of operations is the sum of its members' names, wide enough that no two sets meet.
fn name(place: usize) -> u128 {
    let place = place as u64;
    let half = |salt: u64| u128::from(mix(salt, place));
    half(0x6c69_6e65) << 64 | half(0x6172_697a)
}

/// The beginnings and ends that are left, in order, as a list that gives members back in the reverse
/// of the order they were taken in.
struct Left {
    /// Beginnings and ends by time; the last is the head of the ring.
    moments: Vec<Moment>,
    /// Where each operation begins and ends.
    begin: Vec<usize>,
    end: Vec<Option<usize>>,
}

#[derive(Clone, Copy)]
struct Moment {
    place: usize,
    ends: bool,
    before: usize,
    after: usize,
}

impl Left {
    fn new(history: &[Operation]) -> Self {
        let mut times: Vec<(u64, bool, usize)> = Vec::with_capacity(2 * history.len());
        for (place, operation) in history.iter().enumerate() {
            times.push((operation.invoked, false, place));
            let end = operation.end();
            times.extend(end.map(|at| (at, true, place)));
        }
        sort_by(&mut times, Ord::cmp);
        let head = times.len();
        let mut left = Self {
            moments: Vec::with_capacity(head + 1),
            begin: vec![0; history.len()],
            end: vec![None; history.len()],
        };
        for (at, &(_, ends, place)) in times.iter().enumerate() {
            if ends {
                left.end[place] = Some(at);
            } else {
                left.begin[place] = at;
            }
            left.moments.push(Moment {
                place,
                ends,
                before: if at == 0 { head } else { at - 1 },
                after: at + 1,
            });
        }
        left.moments.push(Moment {
            place: usize::MAX,
            ends: false,
            before: head.saturating_sub(1),
            after: 0,
        });
        left
    }

    fn head(&self) -> usize {
        self.moments.len() - 1
    }

    /// The operation that is over next; nothing where all that ever were are done.
    fn next_to_end(&self) -> Option<usize> {
        let ends = self.walk().find(|moment| moment.ends);
        ends.map(|moment| moment.place)
    }

    fn walk(&self) -> impl Iterator<Item = &Moment> {
        let head = self.head();
        let mut at = self.moments[head].after;
        std::iter::from_fn(move || {
            let moment = (at != head).then(|| &self.moments[at])?;
            at = moment.after;
            Some(moment)
        })
    }

    /// What may come next, the most likely last: those with an answer by the place that it gives them, and by
    /// the order of their ends, since an answer is soon after its effect; before them those of which nobody
    /// knows. One whose time is up and that has no answer mostly never happened.
    fn candidates(&self, history: &[Operation]) -> Vec<Choice> {
        let begun = self.walk().take_while(|moment| !moment.ends);
        let mut places: Vec<usize> = begun.map(|moment| moment.place).collect();
        sort_by_key(&mut places, |&place| {
            let operation = &history[place];
            let answered = operation.answered.as_ref();
            std::cmp::Reverse(answered.map_or((Op(u64::MAX), 0), |(at, _)| (operation.said, *at)))
        });
        let happen = places.into_iter().map(|place| Choice {
            place,
            happens: true,
        });
        let over = self.next_to_end();
        let void = over.filter(|&place| history[place].answered.is_none());
        let never = void.map(|place| Choice {
            place,
            happens: false,
        });
        happen.chain(never).collect()
    }

    fn take(&mut self, place: usize) {
        let ends = self.end[place];
        for at in std::iter::once(self.begin[place]).chain(ends) {
            let Moment { before, after, .. } = self.moments[at];
            self.moments[before].after = after;
            self.moments[after].before = before;
        }
    }

    fn put_back(&mut self, place: usize) {
        let ends = self.end[place];
        for at in ends.into_iter().chain([self.begin[place]]) {
            let Moment { before, after, .. } = self.moments[at];
            self.moments[before].after = at;
            self.moments[after].before = at;
        }
    }
}

#[cfg(test)]
mod tests;
