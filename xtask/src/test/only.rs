//! `test --only NAME`: finds tests by name in the sources, and builds no more than they need.

use super::native_tests::{self, SOAK_TESTS};
use super::node_tests::{self, Suite};
use super::steps::Outcome;
use super::tally_or_failure;
use crate::arguments::usage_error;
use crate::listing;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use crate::tally::Tally;
use fs_err as fs;
use std::path::Path;

/// A JavaScript test that runs the CLI reads its path from this variable.
const CLI_VARIABLE: &str = "WORKLOAD_FUZZ";

/// Where a file's matching tests run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Found {
    Engine,
    Program,
    WholeScript,
    ScriptTitles,
}

pub(super) fn run(project: &Project, name: &str) -> Outcome {
    let mut found = Vec::new();
    let mut tally = Tally::default();
    for path in listing::files(project.root())? {
        let source = fs::read_to_string(project.root().join(&path)).unwrap_or_default();
        let kind = find(name, &path, &source);
        found.extend(kind);
        match kind {
            Some(Found::WholeScript) => tally += run_script(project, &path, &source, None)?,
            Some(Found::ScriptTitles) => tally += run_script(project, &path, &source, Some(name))?,
            _ => {}
        }
    }
    if found.is_empty() {
        return Err(usage_error(format!("no test has `{name}` in its name")));
    }
    let filter: &[&str] = if name.contains(SOAK_TESTS) {
        &[name, "--include-ignored"]
    } else {
        &[name]
    };
    if found.contains(&Found::Engine) {
        tally += tally_or_failure(native_tests::unit_tests(project, filter));
    }
    if found.contains(&Found::Program) {
        tally += tally_or_failure(native_tests::program_tests(project, filter));
    }
    node_tests::check_tally(Ok(()), tally)
}

fn run_script(project: &Project, path: &str, source: &str, title: Option<&str>) -> Outcome {
    let file = Path::new(path);
    let suite = Suite::of(file);
    let needs = Needs {
        browser: !matches!(suite, Suite::Script | Suite::OtherBrowsers),
        other_browsers: suite == Suite::OtherBrowsers,
        ..Needs::PAGE
    };
    let tools = setup::prepare(project, needs)?;
    site::refresh(project, &tools, Profile::Incremental)?;
    if source.contains(CLI_VARIABLE) {
        native_tests::build_cli(project)?;
    }
    Ok(tally_or_failure(node_tests::run_one(
        project, &tools, file, title,
    )))
}

fn find(name: &str, path: &str, source: &str) -> Option<Found> {
    if path.ends_with(".test.mjs") {
        let as_path = name.replace('\\', "/");
        if path.contains(as_path.trim_start_matches("./")) {
            return Some(Found::WholeScript);
        }
        let mut titles = source.lines().filter_map(title_in);
        return titles
            .any(|title| title.contains(name))
            .then_some(Found::ScriptTitles);
    }
    let kind = if path.starts_with("engine/src/") || path.starts_with("vsr/src/") {
        Found::Engine
    } else {
        Found::Program
    };
    has_rust_test(name, path.strip_suffix(".rs")?, source).then_some(kind)
}

/// Returns the first string on a line that declares a JavaScript test.
fn title_in(line: &str) -> Option<&str> {
    let (function, arguments) = line.trim_start().split_once('(')?;
    if !["test", "sweep", "soakTest", "epochTest", "testEach"].contains(&function) {
        return None;
    }
    let quote = arguments.matches(['"', '\'', '`']).next()?;
    arguments.split(quote).nth(1)
}

fn has_rust_test(name: &str, file: &str, source: &str) -> bool {
    let roots = ["/src/", "/tests/suite/", "/tests/library/"];
    let below_root = roots.iter().find_map(|root| file.split_once(root));
    let module = below_root.map_or("", |(_, module)| module.trim_end_matches("/mod"));
    let mut module = module.replace('/', "::");
    if source.contains("\nmod tests {") {
        module += "::tests";
    }
    let tests = source.split("#[test]\n").skip(1);
    tests
        .filter_map(|test| test.split_once("fn ")?.1.split_once('('))
        .any(|(function, _)| format!("{module}::{function}").contains(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_is_found_by_its_path_or_a_title_but_not_by_its_code() {
        let source = "  test(`R0's log (${size}) heals`, async () => {\n  press(\"Crash\");";
        let found = |name| find(name, "web/e2e/faults.test.mjs", source);
        for path in ["faults", "./web/e2e/faults.test.mjs", "e2e\\faults"] {
            assert_eq!(found(path), Some(Found::WholeScript));
        }
        assert_eq!(found("R0's log ("), Some(Found::ScriptTitles));
        assert_eq!([found("Crash"), found("async")], [None, None]);
    }

    #[test]
    fn a_rust_test_is_found_by_the_name_that_cargo_prints() {
        let source = "fn helper() {}\nmod tests {\n#[test]\nfn it_heals() {}";
        let found = |name| find(name, "engine/src/sim/disk/mod.rs", source);
        for name in ["heals", "sim::disk::", "sim::disk::tests::it_heals"] {
            assert_eq!(found(name), Some(Found::Engine));
        }
        assert_eq!([found("helper"), found("engine")], [None, None]);
        assert_eq!(
            find("links::", "cli/tests/suite/links.rs", source),
            Some(Found::Program)
        );
    }
}
