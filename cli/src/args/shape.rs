//! Presents the engine's table of run flags to clap.

use std::ops::Deref;

use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches};
use engine::command::{Flag, RunFlags};
use engine::scenario::Run;

use super::help::COMMON_FLAGS;
use crate::output::out;

/// The flags that configure a run, except `--seed`.
pub(crate) struct RunConfigArgs(RunFlags);

impl RunConfigArgs {
    /// The engine's warnings, and one for a flag whose name is also the URL key of another setting.
    pub(crate) fn warnings(&self, run: &Run) -> Vec<String> {
        let mut warnings = self.0.warnings(run);
        let flag = Flag::AckQuorumRatio;
        if self.has(flag) && !warnings.iter().any(|it| it.starts_with(flag.name())) {
            warnings.push(
                "--ack-quorum-ratio sets the URL key offset-quorum; for the URL key \
                 ack-quorum-ratio, use --persisted-topic-ratio"
                    .to_owned(),
            );
        }
        warnings
    }

    /// Reports flags that were rounded or have no effect.
    pub(crate) fn print_warnings(&self, run: &Run) {
        for warning in self.warnings(run) {
            out::note!("{warning}");
        }
    }
}

impl Deref for RunConfigArgs {
    type Target = RunFlags;

    fn deref(&self) -> &RunFlags {
        &self.0
    }
}

fn argument(flag: Flag) -> Arg {
    let bare = |name: &'static str| name.trim_start_matches('-');
    let argument = Arg::new(flag.name())
        .long(bare(flag.name()))
        .visible_aliases(flag.alias().map(bare))
        .help(flag.help())
        .hide_short_help(!COMMON_FLAGS.contains(&flag))
        .help_heading(flag.heading());
    match flag.value_name() {
        None => argument.action(ArgAction::SetTrue),
        Some(name) if flag == Flag::Set => argument.value_name(name).action(ArgAction::Append),
        // The engine's error for a negative number gives the valid range; clap's would not.
        Some(name) => argument.value_name(name).allow_negative_numbers(true),
    }
}

impl Args for RunConfigArgs {
    fn augment_args(command: Command) -> Command {
        command.args(Flag::ALL.iter().copied().map(argument))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for RunConfigArgs {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let mut flags = RunFlags::default();
        for &flag in Flag::ALL {
            if flag.value_name().is_some() {
                for value in matches.get_many::<String>(flag.name()).unwrap_or_default() {
                    flags.add(flag, value);
                }
            } else if matches.get_flag(flag.name()) {
                flags.add(flag, "");
            }
        }
        Ok(Self(flags))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}
