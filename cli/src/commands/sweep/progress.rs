//! Shows the progress of a sweep on standard error.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};

use crate::output::out;

/// Interval between progress lines when there is no terminal for a progress bar.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// Shows progress as a bar on a terminal, or as periodic lines otherwise.
pub(super) struct ProgressMeter {
    pub(super) bar: ProgressBar,
    /// What is counted, in the plural.
    unit: &'static str,
    last_printed: Mutex<Instant>,
}

impl ProgressMeter {
    pub(super) fn new(left: u64, unit: &'static str) -> Self {
        let style = ProgressStyle::with_template(&format!(
            "{{bar:30}} {{pos}}/{{len}} {unit}  {{per_sec}}  {{eta}} left  {{msg}}"
        ));
        let style = style.unwrap_or_else(|_| ProgressStyle::default_bar());
        Self {
            bar: ProgressBar::new(left).with_style(style),
            unit,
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
        let left = self.bar.eta().as_secs();
        out::note!(
            "{}/{} {}, {:.1} per second, {left} s left",
            self.bar.position(),
            self.bar.length().unwrap_or(0),
            self.unit,
            self.bar.per_sec()
        );
    }
}
