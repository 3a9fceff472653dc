//! Stops a command early on a signal, at a time limit or at its own request.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use engine::run::VerdictKind;
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use crate::output::out;
use crate::runner;

/// Exit code after SIGINT or SIGTERM.
pub(crate) const INTERRUPTED: u8 = 130;

/// A stop condition shared by all worker threads.
pub(crate) struct Stop {
    interrupted: Arc<AtomicBool>,
    requested: AtomicBool,
    deadline: Option<Instant>,
}

impl Stop {
    /// Handles SIGINT and SIGTERM; a second signal exits at once. SIGHUP is left alone for `nohup`.
    pub(crate) fn on_signals() -> Self {
        let interrupted = Arc::new(AtomicBool::new(false));
        for signal in [SIGINT, SIGTERM] {
            // Order matters: the shutdown handler must see the flag unset on the first signal.
            let registered = flag::register_conditional_shutdown(
                signal,
                INTERRUPTED.into(),
                interrupted.clone(),
            )
            .and_then(|_| flag::register(signal, interrupted.clone()));
            if let Err(error) = registered {
                out::note!(
                    "cannot handle signal {signal} ({error}); it will exit without a result"
                );
            }
        }
        Self {
            interrupted,
            requested: AtomicBool::new(false),
            deadline: None,
        }
    }

    /// Adds a time limit, measured from now.
    pub(crate) fn with_time_limit(self, limit: Option<Duration>) -> Self {
        let deadline = limit.map(|limit| Instant::now() + limit);
        Self { deadline, ..self }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.deadline
    }

    /// Stops all worker threads, as the time limit would.
    pub(crate) fn request(&self) {
        self.requested.store(true, Ordering::Relaxed);
    }

    pub(crate) fn reason(&self) -> &'static str {
        if self.is_interrupted() {
            "interrupted"
        } else {
            "ran out of time"
        }
    }

    /// Returns the exit code of a command that may have stopped early, with or without a result.
    pub(crate) fn exit_code(&self, has_result: bool) -> u8 {
        match (self.is_interrupted(), has_result) {
            (true, _) => INTERRUPTED,
            (false, true) => 0,
            (false, false) => runner::exit_code(VerdictKind::Vacuous),
        }
    }

    pub(crate) fn is_interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
    }

    pub(crate) fn should_stop(&self) -> bool {
        self.is_interrupted()
            || self.requested.load(Ordering::Relaxed)
            || self.deadline.is_some_and(|end| Instant::now() >= end)
    }
}
