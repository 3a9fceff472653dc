//! The error for invalid input. Bugs are assertions or invariant violations instead.

use thiserror::Error;

/// Invalid input: where it was, what was found and what was expected.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{what}: {found}; expected {expected}")]
pub struct InputError {
    /// The key, flag or position, as the user wrote it.
    pub what: String,
    /// The invalid value.
    pub found: String,
    /// The valid values.
    pub expected: String,
}

impl InputError {
    #[must_use]
    pub fn new(
        what: impl Into<String>,
        found: impl Into<String>,
        expected: impl Into<String>,
    ) -> Self {
        Self {
            what: what.into(),
            found: found.into(),
            expected: expected.into(),
        }
    }
}
