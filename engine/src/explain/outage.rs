//! Explains an outage: what began it, the time that it spent on each blocker, and what ended it.

use serde::Serialize;

use crate::diagnosis::faults::{FaultSpan, report};
use crate::diagnosis::{can_delay, diagnose};
use crate::ids::Tick;
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::faults::spans::Span;
use crate::trace::outage::{DELAY_LABELS, Delay, FIRST_SAMPLE_TICKS, RANDOM_FAULTS, Wait};

/// A longer list is cut short, and says how much it left out.
const LISTED_MAX: usize = 4;

/// An outage with its explanation. Unstable.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Outage {
    #[serde(flatten)]
    pub wait: Wait,
    /// Each part's label and ticks. They add up to the wait.
    pub parts: Vec<(&'static str, u32)>,
    pub text: String,
}

/// Says for how long the selected group has been stalled, and why. Unstable.
pub fn describe_stall(sim: &Simulation) -> Option<String> {
    let it = diagnose(sim.simulator(), sim.selected_group());
    let (ticks, text) = (it.waited_ticks, it.context + &it.text);
    it.is_stalled
        .then(|| format!("no commit for {ticks} ticks. {text}"))
}

pub(super) fn shortened(mut texts: Vec<String>) -> Vec<String> {
    if texts.len() > LISTED_MAX + 1 {
        let rest = texts.split_off(LISTED_MAX).len();
        texts.push(format!("and {rest} more"));
    }
    texts
}

/// Explains one of [`Simulation::outages`]. Unstable.
#[must_use]
pub fn explain_outage(sim: &Simulation, wait: Wait) -> Outage {
    let (simulator, course) = (sim.simulator(), wait.course);
    let end = wait.from.0 + wait.ticks;
    let mut spans = simulator
        .fault_log()
        .ended(course.troubled_since, sim.now());
    spans.extend(simulator.fault_log().lasting(sim.now()));
    spans.retain(|it| it.from.0 < end && can_delay(simulator, wait.group, it));
    let labels = |is_selected: &dyn Fn(&Span) -> bool| {
        let (mut selected, mut faults, mut labels) = (spans.clone(), Vec::new(), Vec::new());
        selected.retain(is_selected);
        report(&selected, &mut faults);
        for fault in faults {
            if !labels.contains(&fault.label) {
                labels.push(fault.label);
            }
        }
        shortened(labels)
    };
    let is_early = |it: &Span| it.from.0 <= wait.from.0 + FIRST_SAMPLE_TICKS;
    let (mut began, mut later) = (labels(&is_early), labels(&|it| !is_early(it)));
    began.extend(course.request.map(str::to_owned));
    for (label, seen) in RANDOM_FAULTS.into_iter().zip(course.random) {
        match seen {
            Some(true) => began.push(label.into()),
            Some(false) => later.push(label.into()),
            None => {}
        }
    }

    let (mut parts, mut spent) = (Vec::new(), Vec::new());
    for (index, ticks) in wait.parts().into_iter().enumerate().filter(|it| it.1 > 0) {
        let has_abdicated = course.abdication.is_some_and(|it| it as usize == index);
        let until = if has_abdicated {
            ", until the primary abdicated"
        } else {
            ""
        };
        spent.push(format!(
            "{} {}{until}",
            duration_text(ticks.into()),
            DELAY_LABELS[index]
        ));
        parts.push((DELAY_LABELS[index], ticks));
    }

    let mut ended = Vec::new();
    let undone = labels(&|it| it.until.is_some_and(|at| wait.from < at && at.0 <= end));
    if !undone.is_empty() {
        let how = if course.is_quiesced {
            "the quiesce phase, and "
        } else {
            ""
        };
        ended.push(format!("{how}the end of “{}”", undone.join("; ")));
    }
    ended.extend(course.view.map(|it| format!("the start of view {it}")));
    if ended.is_empty() {
        let has_retried = wait.parts()[Delay::Evictions as usize..Delay::InFlight as usize]
            .iter()
            .any(|&it| it > 0);
        ended.push(
            if has_retried {
                "a retry that reached the primary"
            } else {
                "the reply’s arrival, with no fault undone"
            }
            .into(),
        );
    }
    ended.retain(|_| wait.is_answered);

    let mut text = String::new();
    for (lead, items) in [
        ("It began with", began),
        ("Later faults", later),
        ("Time spent", spent),
        ("It ended after", ended),
    ] {
        if !items.is_empty() {
            text += &format!("{lead}: {}. ", items.join("; "));
        }
    }
    text.pop();
    Outage { wait, parts, text }
}

/// The faults that were active at or after `since`, except random clogs and holds. Only the latest
/// few thousand are kept.
#[must_use]
pub fn fault_history(sim: &Simulation, since: Tick) -> Vec<FaultSpan> {
    let simulator = sim.simulator();
    let mut reported = Vec::new();
    let ended = simulator.fault_log().ended(since, simulator.tick());
    for spans in ended.chunk_by(|a, b| a.until == b.until) {
        report(spans, &mut reported);
    }
    let mut active = simulator.active_faults();
    active.retain(|span| !span.fault.kind.is_frequent());
    report(&active, &mut reported);
    reported
}
