//! Describes a challenge's goal, and how an attempt's setup differs from the challenge's.

use crate::oracle::Invariant;
use crate::scenario::challenge::{Challenge, Term};
use crate::scenario::{GroupCondition, Predicate, Run, Setting};
use crate::trace::condition_text;

/// Describes a challenge's goal, such as `no op commits for 30 s`.
#[must_use]
pub fn goal_text(challenge: &Challenge) -> String {
    describe_goal(challenge, condition_text)
}

/// Like [`goal_text`], with the name of each invariant that is to be violated.
pub(crate) fn goal_with_names(challenge: &Challenge) -> String {
    describe_goal(challenge, |awaited| {
        let text = condition_text(awaited);
        let Predicate::Violation(Some(number)) = awaited.condition.claim else {
            return text;
        };
        match Invariant::CHECKED.get(usize::from(number)) {
            Some(it) if !awaited.condition.is_denied => {
                format!("invariant {} ({}) is violated", it.id(), it.name())
            }
            _ => text,
        }
    })
}

fn describe_goal(challenge: &Challenge, describe: fn(GroupCondition) -> String) -> String {
    let terms = challenge.goal.iter().map(|term| match *term {
        Term::Script(awaited) => describe(awaited),
        Term::TwoPrimaries => "two replicas are primary at once".to_owned(),
        Term::LostWrite => "an acknowledged write is lost".to_owned(),
        Term::NoCommits => "no op commits".to_owned(),
    });
    let mut text = terms.collect::<Vec<_>>().join(", and ");
    if challenge.hold_ticks > 0 {
        text = format!(
            "{text} for {}",
            format_duration(challenge.hold_ticks.into())
        );
    }
    match challenge.limit_ticks {
        Some(limit) => format!(
            "{text}, within {} of the start",
            format_duration(limit.into())
        ),
        None => text,
    }
}

pub(super) fn format_duration(ticks: u64) -> String {
    if ticks.is_multiple_of(100) {
        format!("{} s", ticks / 100)
    } else {
        format!("{} ms", ticks * 10)
    }
}

/// Names the first difference between an attempt and the challenge's setup, ignoring actions.
pub(super) fn setup_difference(setup: &Run, attempt: &Run) -> Option<String> {
    let what = if attempt.seed != setup.seed {
        "seed"
    } else if attempt.cluster != setup.cluster {
        "cluster size"
    } else if attempt.mutations != setup.mutations || attempt.written != setup.written {
        "protocol rules"
    } else if attempt.faults.profile != setup.faults.profile {
        "fault profile"
    } else if let Some(setting) = Setting::all().find(|it| it.read(attempt) != it.read(setup)) {
        return Some(format!("setting \"{}\"", setting.name()));
    } else if attempt.story.actions() != setup.story.actions() {
        "setup script"
    } else {
        return None;
    };
    Some(what.to_owned())
}
