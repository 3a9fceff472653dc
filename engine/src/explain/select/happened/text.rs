//! What happened, as plain text for a terminal or a failure message.

use std::fmt;

use super::types::WhatHappened;
use crate::scenario::duration::time_text;

/// The width of a range of time, and of the gap after it.
const TIME_WIDTH: usize = 13;
const INDENT: usize = TIME_WIDTH + 2;

impl fmt::Display for WhatHappened {
    /// The headline, the setup, and a line for each wait and step. It does not end in a line break.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.\n{}", self.headline, self.setup.join(" "))?;
        for step in &self.steps {
            for wait in &step.waits {
                write!(f, "\n{:INDENT$}{wait}", "")?;
            }
            let first = step
                .sentences
                .first()
                .map(|it| it.tick)
                .filter(|&it| it < step.tick);
            let from = first
                .map(|it| time_text(it).replace(" s", "–"))
                .unwrap_or_default();
            write!(
                f,
                "\n{:>TIME_WIDTH$}  {}",
                from + &time_text(step.tick),
                step.text
            )?;
        }
        match &self.folded_label {
            Some(label) => write!(f, "\n{:INDENT$}Not shown: {label}.", ""),
            None => Ok(()),
        }
    }
}
