//! The arguments of `challenge`.

use clap::Args;

const HELP: &str = "\
Examples:
  workload-fuzz challenge                        List the built-in challenges
  workload-fuzz challenge homework.md            Check a challenge file
  workload-fuzz challenge view-change 'URL'      Verify one solution
  workload-fuzz challenge homework.md class.csv  Verify a list of names and URLs

Exit codes:
  0  every attempt solves the challenge
  1  at least one does not, or has no readable URL
  2  the challenge is invalid, or a list cannot be read";

#[derive(Args)]
#[command(after_help = HELP)]
pub(crate) struct ChallengeArgs {
    /// A challenge file, or the id of a built-in challenge
    #[arg(value_name = "FILE|ID")]
    pub(crate) challenge: Option<String>,
    /// Solution URLs, or text or CSV files with a name and URL on each line; - reads standard input
    #[arg(value_name = "URL|LIST")]
    pub(crate) solutions: Vec<String>,
    /// Same as a URL|LIST argument
    #[arg(
        long,
        visible_alias = "url",
        value_name = "URL|LIST",
        requires = "challenge"
    )]
    pub(crate) link: Vec<String>,
    /// Print one JSON object per line
    #[arg(long)]
    pub(crate) json: bool,
}
