//! Chooses runs that are sized to a rule's constants, such as a log of 257 ops for `min(length, 256)`.
//!
//! A `Situation` is a script whose size can vary, with the values that it puts to the rule. `search` evaluates the
//! rule to find a size at which it decides otherwise than the built-in one. That only chooses a run, and never fails
//! the rule. A `commit` rule needs none, because the scripted cases have every cluster size.

mod logs;
mod requests;
mod search;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;

use std::ops::RangeInclusive;

use vsr::written::{RuleName, WrittenRules};

use crate::error::InputError;
use crate::trace::labels::count;

/// The longest log, the highest view, and the most requests of one session. It leaves room above a constant of 5,000.
const RUN_SIZE_MAX: u64 = 5_100;
/// A client's next process skips a thousand numbers at no cost. This leaves room above a constant of 100,000.
const REQUEST_MAX: u64 = 102_000;
/// Three such values still add up to a rule's signed 64-bit integer.
const UNBOUNDED: u64 = 1 << 61;

/// The values of a situation's parameters, padded with zeros.
type Size = [u64; 4];

/// What a situation's last decision asks the rule.
#[derive(Debug, PartialEq, Eq)]
enum Question {
    /// `request` and `last`.
    Request([u64; 2]),
    /// Only `needed` has every committed op.
    Logs { needed: Log, rival: Log },
}

#[derive(Debug, PartialEq, Eq)]
struct Log {
    replica: u8,
    /// In the order of [`RuleName::inputs`].
    values: [u64; 4],
}

trait Situation {
    /// The range of each parameter.
    fn ranges(&self) -> &'static [RangeInclusive<u64>];
    fn question(&self, size: Size) -> Question;
    /// False for a size within the ranges that no cluster can have.
    fn is_possible(&self, _size: Size) -> bool {
        true
    }
    /// The largest value of a parameter that a run can have.
    fn run_size_max(&self) -> u64 {
        RUN_SIZE_MAX
    }
    /// The URL of the run. `None` if it would exceed a limit, or no script reaches that size.
    fn link(&self, size: Size) -> Option<String>;
}

fn situations(rule: RuleName) -> &'static [&'static dyn Situation] {
    match rule {
        RuleName::Commit => &[],
        RuleName::NewRequest => requests::SITUATIONS,
        RuleName::Log => logs::SITUATIONS,
    }
}

pub(super) struct SizedRuns {
    pub(super) links: Vec<String>,
    /// Why the rules cannot pass, even if these runs do.
    pub(super) refusal: Option<InputError>,
}

pub(super) fn runs(rules: &WrittenRules) -> SizedRuns {
    let (mut links, mut refusal) = (Vec::new(), None);
    for rule in rules.iter() {
        for &situation in situations(rule.rule) {
            match search::search(rule, situation) {
                Some(search::Finding::Run(link)) => links.push(link),
                Some(search::Finding::OutOfReach(question)) => {
                    refusal.get_or_insert_with(|| refuse(&question));
                }
                None => {}
            }
        }
    }
    SizedRuns { links, refusal }
}

fn refuse(question: &Question) -> InputError {
    let (rule, needed, limits) = match question {
        Question::Request([request, last]) => (
            RuleName::NewRequest,
            format!("request #{request} arrives when last is {last}"),
            format!(
                "request #{REQUEST_MAX}, and {} in one session",
                count(RUN_SIZE_MAX, "request")
            ),
        ),
        Question::Logs { needed, .. } => {
            let [length, view, ..] = needed.values;
            (
                RuleName::Log,
                format!("a log has {} in view {view}", count(length, "op")),
                format!("{} and view {RUN_SIZE_MAX}", count(RUN_SIZE_MAX, "op")),
            )
        }
    };
    InputError::new(
        rule.key(),
        format!("needs a run in which {needed}, and the check has none"),
        format!("a rule without that constant, since the check goes up to {limits}"),
    )
}

/// Every client completes this many writes.
fn warm_up(writes: u64) -> String {
    const WARM_MAX: u64 = 1_000;
    let steps = (0..writes).step_by(WARM_MAX as usize);
    steps
        .map(|done| format!(" a0.warm.{}", WARM_MAX.min(writes - done)))
        .collect()
}
