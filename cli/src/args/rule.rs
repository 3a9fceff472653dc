//! Arguments of `rule`.

use clap::Args;

pub(super) const HELP: &str = "\
Rules, and the names that they read:
  commit       When does the primary commit an op?  acks, replicas
  new-request  When is a request new?               request, last
  log          Which log does a new primary take?   log.length, log.view, log.last_op_view, log.commit

Examples:
  workload-fuzz rule commit 'acks >= replicas / 2'
  workload-fuzz rule log '(log.last_op_view, log.length)'

Exits with 0 for a pass, 101 for a failure, and 2 for an invalid expression or too large a constant.";

#[derive(Args)]
pub(crate) struct RuleArgs {
    /// The rule: commit, new-request or log
    pub(crate) name: String,
    /// Its expression, in quotes
    #[arg(allow_hyphen_values = true)]
    pub(crate) expression: String,
    /// Further rules, to check together with the first
    #[arg(value_name = "NAME EXPRESSION")]
    pub(crate) more: Vec<String>,
    /// A run to try first, with its disabled rules enabled again: a share link, or a file that contains one
    #[arg(long, visible_alias = "link", value_name = "URL")]
    pub(crate) attack: Option<String>,
    /// Number of random seeds [default: 200 for commit, 300 for new-request and 500 for log]
    #[arg(long, value_name = "COUNT", allow_hyphen_values = true)]
    pub(crate) seeds: Option<String>,
    /// Print the result as one JSON object
    #[arg(long, help_heading = "Output")]
    pub(crate) json: bool,
}
