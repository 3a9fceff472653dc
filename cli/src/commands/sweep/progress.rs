//! Shows the progress of a sweep on standard error.

use std::fmt::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar, ProgressState, ProgressStyle};

use crate::output::out;

/// Interval between progress lines when there is no terminal for a progress bar.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// Shows progress as a bar on a terminal, or as periodic lines otherwise.
pub(super) struct ProgressMeter {
    pub(super) bar: ProgressBar,
    /// What is counted, in the plural.
    unit: &'static str,
    deadline: Option<Instant>,
    last_printed: Mutex<Instant>,
}

impl ProgressMeter {
    pub(super) fn new(left: u64, unit: &'static str, deadline: Option<Instant>) -> Self {
        let style = ProgressStyle::with_template(&format!(
            "{{bar:30}} {{pos}}/{{len}} {unit}  {{per_sec}}  {{time}} left  {{msg}}"
        ));
        let style = style.unwrap_or_else(|_| ProgressStyle::default_bar());
        let style = style.with_key("time", move |state: &ProgressState, out: &mut dyn Write| {
            let _ = write!(out, "{:#}", HumanDuration(time_left(state.eta(), deadline)));
        });
        Self {
            bar: ProgressBar::new(left).with_style(style),
            unit,
            deadline,
            last_printed: Mutex::new(Instant::now()),
        }
    }

    pub(super) fn print(&self, text: &str) {
        self.bar.suspend(|| out::note!("{text}"));
    }

    pub(super) fn step(&self) {
        self.bar.inc(1);
        if !self.bar.is_hidden() {
            return;
        }
        let mut last_printed = self
            .last_printed
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if last_printed.elapsed() < PROGRESS_INTERVAL {
            return;
        }
        *last_printed = Instant::now();
        let left = time_left(self.bar.eta(), self.deadline).as_secs();
        out::note!(
            "{}/{} {}, {:.1} per second, {left} s left",
            self.bar.position(),
            self.bar.length().unwrap_or(0),
            self.unit,
            self.bar.per_sec()
        );
    }
}

/// A sweep ends when its work is done or its time is up, whichever comes first.
fn time_left(for_work: Duration, deadline: Option<Instant>) -> Duration {
    deadline.map_or(for_work, |deadline| {
        for_work.min(deadline.saturating_duration_since(Instant::now()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_ends_at_the_time_limit() {
        let [second, limit, day] = [1, 300, 86_400].map(Duration::from_secs);
        let deadline = Some(Instant::now() + limit);
        assert!((limit / 2..=limit).contains(&time_left(day, deadline)));
        assert_eq!(time_left(second, deadline), second);
        assert_eq!(time_left(day, None), day);
    }
}
