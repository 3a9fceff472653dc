//! When to stop before the work is done: a signal, or a time limit. Must never know the work.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use engine::run::VerdictKind;
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use crate::output::out;
use crate::play;

/// The exit code of what was interrupted.
pub(crate) const INTERRUPTED: u8 = 130;

/// Whether to stop, for all who work.
pub(crate) struct Stop {
    asked: Arc<AtomicBool>,
    deadline: Option<Instant>,
}

impl Stop {
    /// Listens to SIGINT and SIGTERM from here on; a second one ends the process at once. SIGHUP is
    /// left alone, so that `nohup` keeps its meaning.
    pub(crate) fn on_signals() -> Self {
        let asked = Arc::new(AtomicBool::new(false));
        for signal in [SIGINT, SIGTERM] {
            // In this order: the first signal finds the flag unset.
            let is_heard =
                flag::register_conditional_shutdown(signal, INTERRUPTED.into(), asked.clone())
                    .and_then(|_| flag::register(signal, asked.clone()));
            if let Err(error) = is_heard {
                out::note!(
                    "cannot handle signal {signal} ({error}); it will exit without a result"
                );
            }
        }
        Self {
            asked,
            deadline: None,
        }
    }

    /// Also stops when so much time has passed.
    pub(crate) fn after(self, limit: Option<Duration>) -> Self {
        let deadline = limit.map(|limit| Instant::now() + limit);
        Self { deadline, ..self }
    }

    /// Why the work stopped early.
    pub(crate) fn reason(&self) -> &'static str {
        if self.is_interrupted() {
            "interrupted"
        } else {
            "ran out of time"
        }
    }

    /// The exit code of a command that may have stopped early. Having no result is never a success.
    pub(crate) fn exit_code(&self, has_result: bool) -> u8 {
        match (self.is_interrupted(), has_result) {
            (true, _) => INTERRUPTED,
            (false, true) => 0,
            (false, false) => play::exit_code(VerdictKind::Vacuous),
        }
    }

    /// Whether a signal came.
    pub(crate) fn is_interrupted(&self) -> bool {
        self.asked.load(Ordering::Relaxed)
    }

    /// Whether it is time to stop, for whatever reason.
    pub(crate) fn is_due(&self) -> bool {
        self.is_interrupted() || self.deadline.is_some_and(|end| Instant::now() >= end)
    }
}
