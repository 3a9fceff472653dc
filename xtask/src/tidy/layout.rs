//! Layout rules: small folders that match the module tree, and no use of simulator internals.

use super::Finding;
use super::imports::rust_paths;
use super::rules::Source;
use std::collections::BTreeMap;

const FOLDER_FILES_MAX: usize = 30;
const SOURCE_EXTENSIONS: [&str; 6] = [".rs", ".js", ".mjs", ".ts", ".css", ".wat"];

/// Reports folders with too many source files. Stories and fixtures do not count.
pub(super) fn check_folder_sizes(paths: &[String]) -> Vec<Finding> {
    let mut counts = BTreeMap::<&str, usize>::new();
    for path in paths {
        if SOURCE_EXTENSIONS.iter().any(|end| path.ends_with(end)) {
            let folder = path.rsplit_once('/').map_or(".", |(folder, _)| folder);
            *counts.entry(folder).or_default() += 1;
        }
    }
    counts
        .into_iter()
        .filter(|&(_, count)| count > FOLDER_FILES_MAX)
        .map(|(folder, count)| Finding {
            path: folder.to_owned(),
            line: 0,
            rule: "small folders",
            detail: format!("{count} source files, more than {FOLDER_FILES_MAX}"),
            reason: "folders should show the architecture: group related files in a subfolder",
        })
        .collect()
}

pub(super) fn check(source: &Source<'_>) -> Vec<Finding> {
    if !source.is_rust() {
        return Vec::new();
    }
    let code = source.code();
    let mut findings = Vec::new();
    for (line, _) in (1..)
        .zip(code.lines())
        .filter(|(_, text)| is_path_attribute(text))
    {
        let reason = "a module's file should follow from its name: put tests in NAME/tests.rs";
        findings.push(source.finding(line, "standard module paths", "`#[path]`", reason));
    }
    if source.path.starts_with("cli/src/") || source.path.starts_with("sim-wasm/src/") {
        for line in simulator_uses(&code) {
            let reason = "library users need the same access: add a method in engine/src/run/";
            findings.push(source.finding(line, "engine API", "uses simulator internals", reason));
        }
    }
    findings
}

/// Relies on rustfmt, which starts each attribute on its own line.
fn is_path_attribute(line: &str) -> bool {
    let line = line.trim_start();
    line.starts_with("#[path") || (line.starts_with("#[cfg_attr(") && line.contains(", path ="))
}

fn simulator_uses(code: &str) -> Vec<usize> {
    let calls = (1..)
        .zip(code.lines())
        .filter(|(_, text)| text.contains(".simulator()"));
    let imports = rust_paths(code, "engine::")
        .into_iter()
        .filter(|used| used.path.split("::").nth(1) == Some("sim"));
    imports
        .map(|used| used.line)
        .chain(calls.map(|(line, _)| line))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(path: &str, text: &str) -> Vec<usize> {
        check(&Source { path, text })
            .iter()
            .map(|finding| finding.line)
            .collect()
    }

    #[test]
    fn folder_limit_counts_only_direct_source_files() {
        let mut paths: Vec<_> = (0..30).map(|n| format!("web/pure/{n}.js")).collect();
        paths.extend(["web/pure/notes.md".into(), "web/pure/stage/a.js".into()]);
        assert_eq!(check_folder_sizes(&paths), []);
        paths.push("web/pure/extra.mjs".into());
        assert_eq!(check_folder_sizes(&paths)[0].path, "web/pure");
    }

    #[test]
    fn path_attributes_are_rejected_outside_comments() {
        assert_eq!(
            lines("a.rs", "#[cfg(test)]\n#[path = \"b.rs\"]\nmod c;"),
            [2]
        );
        assert_eq!(lines("a.rs", "#[cfg_attr(unix, path = \"b.rs\")]"), [1]);
        assert_eq!(lines("a.rs", "// #[path = \"b.rs\"]\nlet path = 1;"), []);
    }

    #[test]
    fn the_cli_and_the_wasm_facade_cannot_reach_into_the_simulator() {
        let text = "use engine::{Totals, sim::Place};\nsession.simulator();\nsession.totals();";
        assert_eq!(lines("cli/src/runner.rs", text), [1, 2]);
        assert_eq!(lines("sim-wasm/src/lib.rs", text), [1, 2]);
        assert_eq!(lines("engine/src/frame/mod.rs", text), []);
    }
}
