//! Searches the sizes of a situation for one at which a rule decides otherwise than the built-in rule.
//!
//! A constant matters where an operator changes its branch: a comparison, `min` or `max` its order, a division its
//! quotient, or a result its sign. Bisection finds those sizes, whether the constant is written out, computed or
//! compared with a scaled input. The search goes on from each, breadth first, so that it also combines constants.

use std::collections::{BTreeSet, VecDeque};

use vsr::written::expression::{ArithmeticError, Evaluated, Expression, Operator, precedence};

use super::{Question, Situation, Size};

/// From how many sizes the search goes on. A remainder has branches without end.
const EXPANSIONS_MAX: usize = 200;
/// Once a branch changes above this value of a parameter, every value that a run can have is evaluated.
const SMALL_MAX: u64 = 32;
/// Above this input, an overflow does not count. Any rule that multiplies has one somewhere.
const OVERFLOW_INPUT_MAX: u64 = 1_000_000;

pub(super) enum Finding {
    Run(String),
    OutOfReach(Question),
}

/// Prefers a size that has a run.
pub(super) fn search(rule: &Expression, situation: &dyn Situation) -> Option<Finding> {
    let search = Search { rule, situation };
    let mut smallest = Size::default();
    for (value, range) in smallest.iter_mut().zip(situation.ranges()) {
        *value = *range.start();
    }
    let sizes = search.branch_points(smallest);
    // A remainder of a product, or a polynomial, can hit a single value between the branch points that were found.
    let scanned = situation.ranges().iter().enumerate();
    let scanned = scanned
        .filter(|&(axis, _)| sizes.iter().any(|size| size[axis] > SMALL_MAX))
        .flat_map(|(axis, range)| {
            let values = *range.start()..=situation.run_size_max().min(*range.end());
            values.map(move |value| with(smallest, axis, value))
        });
    let mut out_of_reach = None;
    for size in sizes.iter().copied().chain(scanned) {
        let question = situation.question(size);
        if situation.is_possible(size) && differs(rule, &question) {
            match situation.link(size) {
                Some(link) => return Some(Finding::Run(link)),
                None => out_of_reach = out_of_reach.or(Some(question)),
            }
        }
    }
    out_of_reach.map(Finding::OutOfReach)
}

fn with(mut size: Size, axis: usize, value: u64) -> Size {
    size[axis] = value;
    size
}

/// Whether the rule answers otherwise than the built-in one, or not at all.
fn differs(rule: &Expression, question: &Question) -> bool {
    let counts = |error, inputs: &[u64]| {
        error == ArithmeticError::DivisionByZero
            || inputs.iter().all(|&it| it <= OVERFLOW_INPUT_MAX)
    };
    match question {
        Question::Request(inputs @ [request, last]) => match rule.evaluate(inputs) {
            Ok(answer) => answer.is_true() != (request > last),
            Err(error) => counts(error, inputs),
        },
        Question::Logs { needed, rival } => {
            match (rule.evaluate(&needed.values), rule.evaluate(&rival.values)) {
                (Ok(rank), Ok(rivals)) => (rank, needed.replica) < (rivals, rival.replica),
                (Err(error), _) => counts(error, &needed.values),
                (_, Err(error)) => counts(error, &rival.values),
            }
        }
    }
}

/// `None` after an arithmetic error.
type Branch = Option<i64>;

fn branch(operator: Operator, left: &Evaluated, right: &Evaluated) -> Branch {
    let (left, right) = (left.as_ref().ok()?, right.as_ref().ok()?);
    let result = |operator: Operator| {
        Some(
            operator
                .apply(left.clone(), Ok(right.clone()))
                .ok()?
                .number(),
        )
    };
    match operator {
        Operator::Divide | Operator::Remainder => result(Operator::Divide),
        Operator::Add | Operator::Subtract | Operator::Multiply => {
            result(operator).map(i64::signum)
        }
        _ if operator.precedence() <= precedence::AND => Some(0),
        _ => Some(left.cmp(right) as i64),
    }
}

struct Search<'a> {
    rule: &'a Expression,
    situation: &'a dyn Situation,
}

impl Search<'_> {
    /// `smallest`, and the sizes around the changes of a branch, in the order in which they were found.
    fn branch_points(&self, smallest: Size) -> Vec<Size> {
        let (mut sizes, mut seen) = (vec![smallest], BTreeSet::from([smallest]));
        let mut queue = VecDeque::from([smallest]);
        for _ in 0..EXPANSIONS_MAX {
            let Some(from) = queue.pop_front() else { break };
            for (axis, range) in self.situation.ranges().iter().enumerate() {
                let changes = self.next_changes(from, axis, *range.end());
                // The primary, and so the winner of a tie, repeats every three views.
                for value in changes.into_iter().flat_map(|it| it - 1..=it + 2) {
                    let size = with(from, axis, value);
                    if range.contains(&value) && seen.insert(size) {
                        sizes.push(size);
                        queue.push_back(size);
                    }
                }
            }
        }
        sizes
    }

    /// For each operator, the next value of one parameter, up to `end`, at which it takes another branch.
    fn next_changes(&self, from: Size, axis: usize, end: u64) -> Vec<u64> {
        let branches_at = |value| self.branches(with(from, axis, value));
        // An operator can change and change back, but a linear one only after an operand has changed. So each is
        // also compared just before the changes that are known, which include those of its operands.
        let mut limits = vec![(end, branches_at(end))];
        let mut changes = Vec::new();
        for (index, branch) in self.branches(from).into_iter().enumerate() {
            let changed = limits.iter().filter(|(_, there)| there[index] != branch);
            let Some(limit) = changed.map(|&(value, _)| value).min() else {
                continue;
            };
            let change = first_true(from[axis], limit, |it| branches_at(it)[index] != branch);
            if !changes.contains(&change) {
                changes.push(change);
                limits.push((change - 1, branches_at(change - 1)));
            }
        }
        changes.sort_unstable();
        changes
    }

    /// The branch of every operator, and last, that of the comparison of two logs.
    fn branches(&self, size: Size) -> Vec<Branch> {
        let mut branches = Vec::new();
        let mut evaluate = |inputs: &[u64]| {
            self.rule
                .evaluate_observed(inputs, &mut |operator, left, right| {
                    branches.push(branch(operator, left, right));
                })
        };
        match self.situation.question(size) {
            Question::Request(inputs) => drop(evaluate(&inputs)),
            Question::Logs { needed, rival } => {
                let (rank, rivals) = (evaluate(&needed.values), evaluate(&rival.values));
                branches.push(branch(Operator::Less, &rank, &rivals));
            }
        }
        branches
    }
}

/// Where `test` turns true, given that it is false at `low` and true at `high`. It tries near values first.
fn first_true(mut low: u64, mut high: u64, test: impl Fn(u64) -> bool) -> u64 {
    let mut step = 1;
    while high - low > 1 {
        let middle = low + step.min((high - low) / 2);
        if test(middle) {
            high = middle;
        } else {
            low = middle;
            step = step.saturating_mul(2);
        }
    }
    high
}
