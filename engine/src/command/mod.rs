//! `workload-fuzz` command lines as data. The CLI and the page both use this mapping from flags to a
//! run, so a command gives the same hash in either.

#[doc(hidden)]
pub mod cut_url;
mod disk_loss;
mod flag;
mod gates;
mod pasted;
#[doc(hidden)]
pub mod real;
mod run_flags;
mod shell;
mod warnings;

#[doc(hidden)]
pub use crate::scenario::suggest::may_mean_flag;
pub use flag::Flag;
pub use pasted::{Pasted, read_pasted};
pub use run_flags::RunFlags;

use crate::error::InputError;
use crate::fuzz::FuzzOptions;
use crate::scenario::{Run, ticks_from_text};

/// The longest fault phase, in ticks.
pub const TICKS_MAX: u32 = 100_000_000;

/// The value of `--ticks` when it is left out.
pub const TICKS_DEFAULT: &str = "10000";

/// Parses the value of `--ticks`.
///
/// # Errors
/// If it is not a duration of 1 to [`TICKS_MAX`] ticks.
pub fn parse_ticks(text: &str) -> Result<u32, InputError> {
    ticks_from_text("--ticks", text, 1, TICKS_MAX)
}

/// Returns the fault and quiesce phase options for `replay`. Unless the URL has an `at` tick, the
/// fault phase extends to the last scripted action, which may itself start the quiesce phase.
#[must_use]
pub fn replay_phases(run: &Run, ticks: u32) -> FuzzOptions {
    let last_action = run.acts.last().map_or(0, |timed| timed.tick.0);
    let ticks = run.at.map_or(last_action.max(ticks.into()), |at| at.tick.0);
    FuzzOptions {
        ticks: u32::try_from(ticks).unwrap_or(u32::MAX),
        settle: true,
        ..FuzzOptions::default()
    }
}

/// The command that replays a share link, quoted for a shell.
#[must_use]
pub fn replay_command(link: &str) -> String {
    format!(
        "workload-fuzz replay --link '{}'",
        link.replace('\'', r"'\''")
    )
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod setting_tests;
