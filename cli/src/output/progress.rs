//! Shows the progress of a long command on standard error.

use std::fmt::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar, ProgressState, ProgressStyle};

use crate::output::out;

/// Interval between progress lines when there is no terminal for a progress bar.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// Shows progress as a bar on a terminal, or as periodic lines otherwise.
pub(crate) struct ProgressMeter {
    pub(crate) bar: ProgressBar,
    /// What is counted, in the plural.
    unit: &'static str,
    deadline: Option<Instant>,
    last_printed: Mutex<Instant>,
}

impl ProgressMeter {
    /// `left` is `None` if the work goes on until it is stopped.
    pub(crate) fn new(left: Option<u64>, unit: &'static str, deadline: Option<Instant>) -> Self {
        let count = if left.is_some() {
            "{bar:30} {pos}/{len}"
        } else {
            "{pos}"
        };
        let style =
            ProgressStyle::with_template(&format!("{count} {unit}  {{per_sec}}{{time}}  {{msg}}"));
        let style = style.unwrap_or_else(|_| ProgressStyle::default_bar());
        let style = style.with_key("time", move |state: &ProgressState, out: &mut dyn Write| {
            if let Some(time) = time_left(state.len().map(|_| state.eta()), deadline) {
                let _ = write!(out, "  {:#} left", HumanDuration(time));
            }
        });
        Self {
            bar: left
                .map_or_else(ProgressBar::no_length, ProgressBar::new)
                .with_style(style),
            unit,
            deadline,
            last_printed: Mutex::new(Instant::now()),
        }
    }

    pub(crate) fn print(&self, text: &str) {
        self.bar.suspend(|| out::note!("{text}"));
    }

    pub(crate) fn step(&self) {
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
        let length = self.bar.length();
        let of_all = length.map_or(String::new(), |all| format!("/{all}"));
        let left = time_left(length.map(|_| self.bar.eta()), self.deadline);
        let left = left.map_or(String::new(), |time| format!(", {} s left", time.as_secs()));
        let (done, unit, rate) = (self.bar.position(), self.unit, self.bar.per_sec());
        out::note!("{done}{of_all} {unit}, {rate:.1} per second{left}");
    }
}

/// A command ends when its work is done or its time is up, whichever comes first.
fn time_left(for_work: Option<Duration>, deadline: Option<Instant>) -> Option<Duration> {
    let for_limit = deadline.map(|it| it.saturating_duration_since(Instant::now()));
    for_work.into_iter().chain(for_limit).min()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_ends_at_the_time_limit() {
        let [second, limit, day] = [1, 300, 86_400].map(Duration::from_secs);
        let deadline = Some(Instant::now() + limit);
        for for_work in [Some(day), None] {
            assert!((limit / 2..=limit).contains(&time_left(for_work, deadline).unwrap()));
        }
        assert_eq!(time_left(Some(second), deadline), Some(second));
        assert_eq!(time_left(Some(day), None), Some(day));
        assert_eq!(time_left(None, None), None);
    }
}
