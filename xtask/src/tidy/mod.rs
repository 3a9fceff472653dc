//! `tidy`: checks source conventions that the compiler cannot.
//!
//! Each rule is a pure function of a path and its text. Only this file reads the repository, and
//! nothing is written.

mod citations;
mod imports;
mod layout;
mod rules;
mod specification;
#[cfg(test)]
mod tests;

use crate::arguments::expect_end;
use crate::listing;
use crate::project::Project;
use anyhow::{Result, bail};
use fs_err as fs;
use lexopt::Parser;
use rules::Source;
use std::fmt;

pub(crate) const HELP: &str = "\
cargo xtask tidy

Checks every file that git tracks or would track, also in a download without git. It changes
nothing. A line it prints names the file, the line, the rule, and the reason for the rule.";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Finding {
    path: String,
    /// Line number starting at 1, or 0 for the whole file.
    line: usize,
    rule: &'static str,
    detail: String,
    reason: &'static str,
}

impl fmt::Display for Finding {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}", self.path)?;
        if self.line > 0 {
            write!(formatter, ":{}", self.line)?;
        }
        write!(
            formatter,
            ": {}: {} ({})",
            self.rule, self.detail, self.reason
        )
    }
}

pub(crate) fn run(project: &Project, parser: Parser) -> Result<()> {
    expect_end(parser)?;
    let files = check(project)?;
    println!("tidy: {files} files, no findings");
    Ok(())
}

/// Checks the whole repo and returns how many files it looked at.
pub(crate) fn check(project: &Project) -> Result<usize> {
    let paths = listing::files(project.root())?;
    let protocol = fs::read_to_string(project.root().join(citations::PAGE))?;
    let sections = citations::sections(&protocol);
    let mut findings = layout::check_folder_sizes(&paths);
    let mut texts = Vec::new();
    for path in &paths {
        let bytes = match fs::read(project.root().join(path)) {
            Ok(bytes) => bytes,
            // Deleted, but still in git's index.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
            Err(error) => return Err(error.into()),
        };
        findings.extend(rules::check_size(path, bytes.len()));
        if let Ok(text) = String::from_utf8(bytes) {
            let source = Source { path, text: &text };
            findings.extend(rules::check_text(&source));
            findings.extend(layout::check(&source));
            if path.ends_with(".rs") && !path.starts_with("xtask/") {
                findings.extend(citations::check(&source, &sections));
            }
            texts.push((path.as_str(), text));
        }
    }
    findings.extend(specification::check(&texts));
    if findings.is_empty() {
        return Ok(paths.len());
    }
    let lines: Vec<String> = findings.iter().map(ToString::to_string).collect();
    bail!("tidy has {} findings\n{}", lines.len(), lines.join("\n"))
}
