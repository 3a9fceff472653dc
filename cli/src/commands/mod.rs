//! One module per subcommand.

pub(crate) mod bench;
pub(crate) mod challenge;
pub(crate) mod compare;
pub(crate) mod completions;
pub(crate) mod golden;
pub(crate) mod mutants;
pub(crate) mod odds;
pub(crate) mod replay;
pub(crate) mod rolling;
pub(crate) mod rule;
pub(crate) mod search;
pub(crate) mod shrink;
pub(crate) mod single;
pub(crate) mod story;
pub(crate) mod sweep;
pub(crate) mod test;
pub(crate) mod trace;
pub(crate) mod verbs;
