//! Command-line parsing: subcommands, flags and help text.

pub(crate) mod analysis;
pub(crate) mod challenge;
pub(crate) mod compare;
pub(crate) mod crash_points;
mod help;
pub(crate) mod rule;
pub(crate) mod search;
pub(crate) mod shape;
pub(crate) mod values;

use std::env;
use std::time::{SystemTime, UNIX_EPOCH};

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand, ValueEnum};
use engine::digest::mix;
use engine::error::InputError;
use engine::fuzz::Strategy;
use engine::fuzz::rotation::SweepStrategy;
use engine::scenario::{EPOCH, Run, seed_from_text};

use analysis::{
    LinkArgs, MutantsArgs, OddsArgs, RollingArgs, ShrinkArgs, StoryArgs, TestArgs, TraceArgs,
};
use shape::RunConfigArgs;

use crate::files::{Files, OutputFlag};

/// Deterministic simulation testing of a Viewstamped Replication cluster: inject faults, check safety
/// and liveness invariants, and reproduce any run from its seed.
#[derive(Parser)]
#[command(
    name = "workload-fuzz",
    version = format!("{} (epoch {EPOCH})", env!("CARGO_PKG_VERSION")),
    args_conflicts_with_subcommands = true,
    help_template = help::TEMPLATE,
    before_long_help = help::examples(""),
    after_long_help = help::EXIT_CODES,
)]
pub(crate) struct Arguments {
    #[command(flatten)]
    pub(crate) run: SingleArgs,
    /// Write to this file, in UTF-8, instead of standard output
    #[arg(
        long,
        short,
        global = true,
        value_name = "FILE",
        help_heading = "Output"
    )]
    pub(crate) output: Option<String>,
    /// Stop any run that takes more memory than this [default: 512]
    #[arg(
        long,
        global = true,
        value_name = "MIB",
        value_parser = clap::value_parser!(u32).range(1..),
        hide_short_help = true,
        help_heading = "Limits"
    )]
    pub(crate) memory_limit: Option<u32>,
    #[command(subcommand)]
    pub(crate) command: Option<Command>,
}

impl Arguments {
    pub(crate) fn from_command_line() -> Result<Self, clap::Error> {
        // clap cannot hide a subcommand from `-h` alone.
        let is_short_help = env::args_os().any(|it| it == "-h");
        let mut command = help::arrange(Self::command(), is_short_help);
        let matches = command.try_get_matches_from_mut(env::args_os())?;
        Self::from_arg_matches(&matches).map_err(|error| error.format(&mut command))
    }
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Replay a share URL, tell what happened, and verify its hash if it has one
    Replay(ReplayArgs),
    /// Fuzz many seeds on all cores and count the verdicts
    #[command(
        visible_aliases = ["fuzz"],
        help_template = help::TEMPLATE,
        before_long_help = help::examples("sweep"),
        after_help = help::SEE_LONG_HELP,
        after_long_help = "`workload-fuzz --help` lists the exit codes."
    )]
    Sweep(Box<SweepArgs>),
    /// Reduce a failing run to a minimal script with the same failure
    Shrink(ShrinkArgs),
    /// Find actions that take a run from its position to a violation or another goal
    Search(search::SearchArgs),
    /// Reseed a run at many ticks to find when its failure became inevitable
    #[command(visible_aliases = ["probability", "reseed"])]
    Odds(OddsArgs),
    /// Repeat a run over many seeds for each value of a setting, and compare failover and latency
    Compare(compare::CompareArgs),
    /// Export a run as text, JSON Lines, a Perfetto trace, a ShiViz log or a Jepsen-style history
    Trace(TraceArgs),
    /// Generate a Rust regression test from a failing run
    #[command(visible_aliases = ["regression-test"])]
    Test(TestArgs),
    /// Run stories (scripted scenarios), both as written and with their rules disabled
    Story(StoryArgs),
    /// Verify solution URLs against a challenge, check a challenge file, or list the built-in challenges
    #[command(visible_aliases = ["verify"])]
    Challenge(challenge::ChallengeArgs),
    /// Check a protocol rule that you wrote against scripted cases and random seeds
    #[command(after_help = rule::HELP)]
    Rule(rule::RuleArgs),
    /// Mutation testing: disable each protocol rule and check that an invariant catches it
    #[command(visible_aliases = ["mutations"])]
    Mutants(MutantsArgs),
    /// Reproduce apache/iggy#4433: kill and restart each replica in turn under load, then count the
    /// acknowledged messages that cannot be read back
    #[command(visible_aliases = ["rolling-restart"])]
    Rolling(RollingArgs),
    /// Check determinism: run each golden run twice and print its hash
    Golden(JsonArgs),
    /// Measure simulation speed on standard workloads
    Bench(JsonArgs),
    /// List the verbs, conditions and message types of scripts
    Verbs,
    /// Print the completion script for a shell
    Completions {
        /// The shell that will load the script
        #[arg(ignore_case = true)]
        shell: clap_complete::Shell,
    },
}

/// How much work may go into proving the cause of an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Prove {
    /// Print only the outage's facts
    Off,
    /// Stop after a fixed number of simulated events, which take about a second
    Quick,
    /// Run every replay
    Full,
}

/// Arguments of the default command, which runs one seed.
#[derive(Args)]
pub(crate) struct SingleArgs {
    /// PRNG seed, below 2^64 [default: derived from the clock, and printed]
    #[arg(long, value_name = "NUMBER", allow_hyphen_values = true)]
    pub(crate) seed: Option<String>,
    #[command(flatten)]
    pub(crate) shape: RunConfigArgs,
    /// Prove the cause of the worst outage by replays [default: off, or quick with --json]
    #[arg(
        long,
        value_name = "EFFORT",
        help_heading = "Output",
        hide_short_help = true
    )]
    pub(crate) prove: Option<Prove>,
    /// Print the result as one JSON object
    #[arg(long, help_heading = "Output")]
    pub(crate) json: bool,
    /// Print every setting and counter instead of a summary (the default when output is piped)
    #[arg(long, short, help_heading = "Output")]
    pub(crate) verbose: bool,
    /// Print the summary even if output is piped
    #[arg(long, conflicts_with_all = ["json", "verbose"], help_heading = "Output")]
    pub(crate) summary: bool,
}

#[derive(Args)]
pub(crate) struct ReplayArgs {
    #[command(flatten)]
    pub(crate) link: LinkArgs,
    /// Prove the cause of the worst outage by replays
    #[arg(
        long,
        value_name = "EFFORT",
        default_value = "quick",
        help_heading = "Output"
    )]
    pub(crate) prove: Prove,
    /// Print the result as one JSON object
    #[arg(long, help_heading = "Output")]
    pub(crate) json: bool,
    /// Print every setting and counter instead of a summary (the default when output is piped)
    #[arg(long, short, help_heading = "Output")]
    pub(crate) verbose: bool,
    /// Print the summary even if output is piped
    #[arg(long, conflicts_with_all = ["json", "verbose"], help_heading = "Output")]
    pub(crate) summary: bool,
}

#[derive(Args)]
pub(crate) struct SweepArgs {
    /// The seeds: a count, 1..2001 (exclusive) or 1..=2000 (inclusive) [default: a million seeds derived from
    /// today's date, or a billion with --all]
    #[arg(long, value_name = "A..B", allow_hyphen_values = true)]
    pub(crate) seeds: Option<String>,
    /// Time limit; print the totals so far when it expires
    #[arg(long, value_name = "SECONDS", allow_hyphen_values = true)]
    pub(crate) seconds: Option<String>,
    /// Number of worker threads [default: RAYON_NUM_THREADS, or one per core]
    #[arg(long, value_name = "COUNT", allow_hyphen_values = true)]
    pub(crate) threads: Option<String>,
    /// Stop at the first seed that fails, and print the totals so far
    #[arg(long)]
    pub(crate) fail_fast: bool,
    /// Append each result to this JSON Lines file and skip the seeds already in it, so that an interrupted
    /// sweep can resume
    #[arg(long, value_name = "FILE")]
    pub(crate) resume: Option<String>,
    /// Run only this shard of the seed range, counting from 0
    #[arg(
        long,
        value_name = "INDEX",
        requires = "shard_count",
        hide_short_help = true,
        allow_hyphen_values = true
    )]
    pub(crate) shard_index: Option<String>,
    /// Number of shards to split the seed range into
    #[arg(
        long,
        value_name = "COUNT",
        requires = "shard_index",
        hide_short_help = true,
        allow_hyphen_values = true
    )]
    pub(crate) shard_count: Option<String>,

    /// Look for bugs with every strategy in turn. Each seed draws its strategy, cluster size, quorums, durability,
    /// regions, retry policy, timeouts and WAL size. Other flags override single values
    #[arg(long, conflicts_with_all = ["actions", "--story", "--faults"])]
    pub(crate) all: bool,
    /// With --all, give every seed to this strategy
    #[arg(long, value_name = "NAME", requires = "all", value_parser = sweep_strategies())]
    #[arg(hide_short_help = true)]
    pub(crate) strategy: Option<&'static SweepStrategy>,
    /// Also fuzz script actions: `random` draws every verb and setting change, `view-change` times faults to hit view
    /// changes, `recovery` aims at the WAL and state transfer. The cluster is drawn from the seed unless flags set it
    #[arg(long, value_name = "STRATEGY", num_args = 0..=1, default_missing_value = "random", value_parser = strategies(), conflicts_with = "--story")]
    #[arg(hide_short_help = true)]
    pub(crate) actions: Option<Strategy>,
    /// Run the settings and script of this share link with every seed. It may be in a file; - reads standard input.
    /// Other flags override single values
    #[arg(long, visible_alias = "url", value_name = "URL|FILE", conflicts_with_all = ["all", "actions", "--story"])]
    pub(crate) link: Option<String>,
    #[command(flatten)]
    pub(crate) crashes: crash_points::CrashPointArgs,
    #[command(flatten)]
    pub(crate) shape: RunConfigArgs,
    /// List the protocol decisions reached, the invariants checked and the configurations drawn, with their
    /// numbers of seeds
    #[arg(long, help_heading = "Output")]
    pub(crate) coverage: bool,
    /// Print a JSON line for each seed that does not converge, then one with the totals
    #[arg(long, help_heading = "Output")]
    pub(crate) json: bool,
    /// Print every setting and counter instead of a summary (the default when output is piped)
    #[arg(long, short, help_heading = "Output")]
    pub(crate) verbose: bool,
    /// Print the summary even if output is piped
    #[arg(long, conflicts_with_all = ["json", "verbose"], help_heading = "Output")]
    pub(crate) summary: bool,
}

/// Arguments of `golden` and `bench`.
#[derive(Args)]
pub(crate) struct JsonArgs {
    /// Print one JSON object per line
    #[arg(long)]
    pub(crate) json: bool,
}

fn strategies() -> impl TypedValueParser<Value = Strategy> {
    PossibleValuesParser::new(Strategy::all().map(Strategy::name)).try_map(|name| {
        let mut all = Strategy::all();
        all.find(|it| it.name() == name).ok_or("unknown strategy")
    })
}

fn sweep_strategies() -> impl TypedValueParser<Value = &'static SweepStrategy> {
    PossibleValuesParser::new(SweepStrategy::all().map(|it| it.name)).try_map(|name| {
        let mut all = SweepStrategy::all();
        all.find(|it| it.name == name).ok_or("unknown strategy")
    })
}

impl Arguments {
    pub(crate) fn output_file(&self) -> Option<&str> {
        self.output.as_deref().filter(|name| *name != "-")
    }

    pub(crate) fn files(&self) -> Files<'_> {
        let mut outputs = vec![(OutputFlag::Output, self.output_file())];
        match &self.command {
            Some(Command::Sweep(it)) => outputs.push((OutputFlag::Resume, it.resume.as_deref())),
            Some(Command::Challenge(it)) => {
                outputs.push((OutputFlag::Gradebook, it.gradebook.as_deref()))
            }
            _ => {}
        }
        Files {
            is_grading: matches!(self.command, Some(Command::Challenge(_))),
            inputs: self.command.as_ref().map_or_else(Vec::new, Command::inputs),
            outputs: outputs
                .into_iter()
                .filter_map(|(flag, name)| Some((flag, name?)))
                .collect(),
        }
    }
}

impl Command {
    /// The arguments that may name a file to read. There is no wildcard arm, so that a new command must list its own.
    fn inputs(&self) -> Vec<&str> {
        match self {
            Self::Replay(replay) => vec![replay.link.link.text()],
            Self::Shrink(shrink) => vec![shrink.link.link.text()],
            Self::Odds(odds) => vec![odds.link.link.text()],
            Self::Test(test) => vec![test.link.link.text()],
            Self::Search(search) => vec![search.link.text()],
            Self::Compare(compare) => vec![compare.link.text()],
            Self::Trace(trace) => vec![trace.link.text()],
            Self::Sweep(sweep) => Vec::from_iter(sweep.link.as_deref()),
            Self::Rule(rule) => Vec::from_iter(rule.attack.as_deref()),
            Self::Story(story) => story.names.iter().map(String::as_str).collect(),
            Self::Challenge(it) => {
                let names = it.challenge.iter().chain(&it.solutions).chain(&it.link);
                names.map(String::as_str).collect()
            }
            Self::Mutants(_)
            | Self::Rolling(_)
            | Self::Golden(_)
            | Self::Bench(_)
            | Self::Verbs
            | Self::Completions { .. } => Vec::new(),
        }
    }
}

impl SingleArgs {
    /// Returns the run that the flags describe.
    pub(crate) fn to_run(&self) -> Result<Run, InputError> {
        let seed = match &self.seed {
            Some(text) => seed_from_text("--seed", text)?,
            None => seed_from_time(),
        };
        self.shape.to_run(seed)
    }
}

/// Returns a clock-derived seed for when `--seed` is absent. It is printed with the result.
fn seed_from_time() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    let nanos = since.map_or(0, |since| since.as_nanos());
    u64::try_from(nanos % u128::from(u64::MAX)).map_or(0, |nanos| mix(0, nanos))
}
