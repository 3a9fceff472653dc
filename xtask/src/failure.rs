//! The error type of xtask commands.

use std::fmt;

/// Why a command failed. The message is shown to the user, with advice where possible.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Failure {
    /// Invalid command line; exit code 2.
    Usage(String),
    /// The command failed while running; exit code 1.
    Work(String),
}

impl Failure {
    pub(crate) fn usage(text: impl Into<String>) -> Self {
        Self::Usage(text.into())
    }

    pub(crate) fn work(text: impl Into<String>) -> Self {
        Self::Work(text.into())
    }

    pub(crate) fn exit_code(&self) -> u8 {
        match self {
            Self::Usage(_) => 2,
            Self::Work(_) => 1,
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage(text) | Self::Work(text) => formatter.write_str(text),
        }
    }
}
