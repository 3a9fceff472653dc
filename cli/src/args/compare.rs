//! Arguments of `compare`.

use clap::Args;

use super::analysis::LinkSource;

const HELP: &str = "\
Examples:
  workload-fuzz compare 'v=1&act=300.crash.0' --vary replicas=3,5,7 --seeds 20
      Crash the primary in clusters of three sizes
  workload-fuzz compare 'v=1&faults=light' --vary heartbeat-wait=1s,5s --seeds 5 --csv
      Print one row per run, for two heartbeat timeouts
  workload-fuzz compare 'v=1&load=0.2&act=300.cut.0-12_720.heal' --vary 300.length=1s,4.2s,7s --seeds 5
      Vary the length of the partition that starts at tick 300";

#[derive(Args)]
#[command(after_help = HELP)]
pub(crate) struct CompareArgs {
    #[command(flatten)]
    pub(crate) link: LinkSource,
    /// A URL key and its values, such as replicas=3,5,7, heartbeat-wait=1s,5s, loss=1%,5% or
    /// mutations=none,M03, or the start or length of the fault at a tick, such as 300.length=1s,5s. Write
    /// a/b=1/2,3/4 to vary two keys together, or repeat the flag for every
    /// combination [default: as in the URL of an experiment]
    #[arg(long, value_name = "KEY=VALUES")]
    pub(crate) vary: Vec<String>,
    /// The seeds of each variant: a count, 1..201 (exclusive) or 1..=200 (inclusive) [default: 200]
    #[arg(long, value_name = "A..B", allow_hyphen_values = true)]
    pub(crate) seeds: Option<String>,
    /// Length of each run, such as 3000 or 30s; a run in which a client still waits continues [default: up to
    /// the URL's `at` position, and at least long enough for its run to fail over after the last action]
    #[arg(long, value_name = "TICKS", allow_hyphen_values = true)]
    pub(crate) ticks: Option<String>,
    /// A longer wait for a reply is an outage, in every variant, such as 50 or 500ms [default: the longest that a
    /// request can take without faults in any variant, in whole seconds]
    #[arg(long, value_name = "TICKS", allow_hyphen_values = true)]
    pub(crate) threshold: Option<String>,
    /// Print one JSON object per variant, with its runs
    #[arg(long)]
    pub(crate) json: bool,
    /// Print CSV with one row per run
    #[arg(long, conflicts_with = "json")]
    pub(crate) csv: bool,
}
