//! The arguments of `search`, and the limits that it shares with `challenge --solve`.

use clap::Args;

use super::analysis::LinkSource;

const HELP: &str = "\
The search starts at the URL's `at` position, or else after its story and its last action.

Examples:
  workload-fuzz search --link 'v=1&mutations=M01'
      Find actions that violate an invariant when a rule is disabled
  workload-fuzz search --link 'v=1&replicas=5&at=200' --until 'two-primaries for 3 s' --budget 1
      Keep two primaries at once with a single action
  workload-fuzz search --link 'v=1&at=100' --until r2-primary --tools crash,restart
      Make R2 the primary with these tools only

Exit codes:
  0  the goal was reached
  1  nothing was found, which does not prove that the goal is unreachable
  2  bad input";

#[derive(Args)]
#[command(after_help = HELP)]
pub(crate) struct SearchArgs {
    #[command(flatten)]
    pub(crate) link: LinkSource,
    /// The goal: violation, violation-I4, lost-write, two-primaries, no-commits or any script condition.
    /// Join several with `and`; append `for 30 s` or `within 2 min`
    #[arg(
        long,
        visible_alias = "goal",
        value_name = "CONDITION",
        default_value = "violation"
    )]
    pub(crate) until: String,
    /// The allowed tools or script verbs, separated by commas [default: crash, restart, partition, clog,
    /// heal, send, read]
    #[arg(long, value_name = "TOOLS")]
    pub(crate) tools: Vec<String>,
    /// The most actions to use, or links to break, as in 4 or '3 links' [default: unlimited]
    #[arg(long, value_name = "BUDGET", allow_hyphen_values = true)]
    pub(crate) budget: Option<String>,
    #[command(flatten)]
    pub(crate) effort: EffortArgs,
    /// Print the result as one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Args)]
pub(crate) struct EffortArgs {
    /// Time limit of the search, and again of shrinking its result [default: 30, or none with --attempts]
    #[arg(long, value_name = "SECONDS", allow_hyphen_values = true)]
    pub(crate) seconds: Option<String>,
    /// Give up after this many attempts. The result is then the same on every machine
    #[arg(long, value_name = "COUNT", allow_hyphen_values = true)]
    pub(crate) attempts: Option<String>,
    /// Seed of the search's own choices. Another one may find other actions [default: 0]
    #[arg(long, value_name = "NUMBER", allow_hyphen_values = true)]
    pub(crate) search_seed: Option<String>,
}

impl EffortArgs {
    /// The first of these flags that was given.
    pub(crate) fn first_given(&self) -> Option<&'static str> {
        let flags = [
            ("--seconds", &self.seconds),
            ("--attempts", &self.attempts),
            ("--search-seed", &self.search_seed),
        ];
        let mut flags = flags.into_iter();
        flags.find_map(|(flag, value)| value.as_ref().map(|_| flag))
    }
}
