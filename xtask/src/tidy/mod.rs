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

use crate::arguments::Arguments;
use crate::failure::Failure;
use crate::listing;
use crate::project::Project;
use rules::Source;
use std::fmt;
use std::fs;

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

pub(crate) fn run(project: &Project, arguments: Arguments) -> Result<(), Failure> {
    arguments.finish()?;
    let files = check(project)?;
    println!("tidy: {files} files, no findings");
    Ok(())
}

/// Checks the whole repo and returns how many files it looked at.
pub(crate) fn check(project: &Project) -> Result<usize, Failure> {
    let paths = listing::files(project.root())?;
    let protocol = fs::read_to_string(project.root().join(citations::PAGE))
        .map_err(|error| Failure::work(format!("cannot read {}: {error}", citations::PAGE)))?;
    let sections = citations::sections(&protocol);
    let mut findings = layout::check_folder_sizes(&paths);
    let mut texts = Vec::new();
    for path in &paths {
        let bytes = match fs::read(project.root().join(path)) {
            Ok(bytes) => bytes,
            // Deleted, but still in git's index.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
            Err(error) => return Err(Failure::work(format!("cannot read {path}: {error}"))),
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
    Err(Failure::work(format!(
        "tidy has {} findings\n{}",
        lines.len(),
        lines.join("\n")
    )))
}
