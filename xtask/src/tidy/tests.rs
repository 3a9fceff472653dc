//! Tests each tidy rule with passing and failing text, without reading the repository.

use super::imports::{RUST_QUOTES, SCRIPT_QUOTES, rust_paths, script_imports, without_comments};
use super::rules::{Source, check_size, check_text};

/// Returns the rules that `text` violates as the file `path`, with their line numbers.
fn violations(path: &str, text: &str) -> Vec<(&'static str, usize)> {
    let findings = check_text(&Source { path, text });
    findings
        .iter()
        .map(|finding| (finding.rule, finding.line))
        .collect()
}

#[track_caller]
fn assert_violates(path: &str, text: &str, rule: &str, line: usize) {
    assert_eq!(violations(path, text), [(rule, line)]);
}

fn rust_file(code: &str) -> String {
    format!("//! A file of the core.\n{code}\n")
}

fn js_file(code: &str) -> String {
    format!("/** A module. */\n{code}\n")
}

#[test]
fn a_file_opens_with_a_comment() {
    assert_eq!(
        violations("cli/src/main.rs", "//! The program.\nfn main() {}\n"),
        []
    );
    assert_violates("cli/src/main.rs", "fn main() {}\n", "module comment", 1);
    assert_eq!(violations("web/app.js", "/**\n * The way in.\n */\n"), []);
    assert_eq!(
        violations("web/tools/build.mjs", "#!/usr/bin/env node\n// Builds.\n"),
        []
    );
    assert_violates("web/app.js", "const a = 1;\n", "module comment", 1);
}

#[test]
fn files_over_300_kib_are_rejected() {
    assert!(check_size("web/picture.png", 300 * 1024).is_none());
    assert!(check_size("web/picture.png", 300 * 1024 + 1).is_some());
    assert!(check_size("docs/clip.gif", 1024 * 1024).is_none());
    assert!(check_size("docs/clip.gif", 1024 * 1024 + 1).is_some());
}

#[test]
fn engine_layers_import_only_lower_layers() {
    let uses = |path, code: &str| violations(path, &rust_file(code));
    let up = ("engine layers", 2);
    let repair = "vsr/src/protocol/repair.rs";
    let below = "use crate::ids::{Op, View};\nuse crate::protocol::log::Log;\nuse super::io;";
    assert_eq!(uses(repair, below), []);
    assert_eq!(uses(repair, "use crate::journal::Ring;"), [up]);
    let group = "use crate::{digest, shard::{bus, pump}};";
    assert_eq!(uses(repair, group), [up, up]);
    let inline = "fn f(at: crate::machine::Partition) {}";
    assert_eq!(uses(repair, inline), [up]);
    let words = "// crate::sim is not named here\nlet url = \"https://a/crate\";";
    assert_eq!(uses(repair, words), []);
    let ring = "use crate::journal::Ring;";
    assert_eq!(uses("vsr/src/shard/pump.rs", ring), []);
    let simulator = "use crate::sim::simulator::World;";
    assert_eq!(uses("engine/src/oracle/agreement.rs", simulator), [up]);
    assert_eq!(uses("engine/src/run.rs", simulator), []);
    assert_eq!(
        uses("engine/src/gates.rs", "use crate::run::Simulation;"),
        [up]
    );
    assert_eq!(uses("engine/src/words.rs", ""), [("engine layers", 1)]);
}

#[test]
fn super_paths_cannot_bypass_layering() {
    let uses = |path, code: &str| violations(path, &rust_file(code));
    let up = [("engine layers", 2)];
    assert_eq!(
        uses("vsr/src/protocol/log.rs", "use super::super::shard;"),
        up
    );
    assert_eq!(uses("vsr/src/protocol/mod.rs", "use super::shard;"), up);
    let merge = "vsr/src/protocol/dvc/merge.rs";
    assert_eq!(uses(merge, "use super::super::log;"), []);
}

#[test]
fn tests_may_import_any_layer() {
    let import = rust_file("use crate::run::Simulation;");
    assert_eq!(violations("engine/src/trace/export_tests.rs", &import), []);
    assert_eq!(violations("engine/src/testing.rs", &import), []);
    assert_violates("engine/src/trace/export.rs", &import, "engine layers", 2);
}

#[test]
fn engine_may_not_use_clocks_threads_or_io() {
    let path = "engine/src/sim/clock.rs";
    assert_eq!(
        violations(
            path,
            &rust_file("use std::collections::BTreeMap;\nuse core::time::Duration;")
        ),
        []
    );
    for code in [
        "use std::{cmp, time::Instant};",
        "fn f() { std::thread::yield_now() }",
        "fn f() { println!() }",
    ] {
        assert_violates(path, &rust_file(code), "no I/O in engine", 2);
    }
    assert_eq!(
        violations("cli/src/main.rs", &rust_file("fn f() { println!() }")),
        []
    );
}

#[test]
fn web_layers_import_only_lower_layers() {
    let imports =
        |path, address: &str| violations(path, &js_file(&format!("import \"{address}\";")));
    let up = [("page layers", 2)];
    assert_eq!(imports("web/panels/stage.js", "../state/store.js"), []);
    assert_eq!(imports("web/panels/stage.js", "../sim/engine.js"), up);
    assert_eq!(imports("web/panels/stage.js", "lit"), []);
    assert_eq!(imports("web/state/reader.js", "../sim/engine.js"), []);
    assert_eq!(imports("web/state/reader.js", "../panels/stage.js"), up);
    assert_eq!(imports("web/pure/words.js", "../app.js"), up);
    assert_eq!(imports("web/pure/words.js", "../tools/table.mjs"), up);
    assert_eq!(imports("web/app.js", "./panels/stage.js"), []);
    let dynamic = js_file("await import('../state/store.js');");
    assert_eq!(violations("web/sim/engine.js", &dynamic), up);
    assert_violates("web/words.js", &js_file(""), "page layers", 1);
}

#[test]
fn architecture_doc_must_list_layers_in_order() {
    let map = |layers: &str| format!("Inside `web/`, the same rule:\n\n```\n{layers}```\n");
    let layers = "pure/ words\n  of pure\nsim/ wasm\nstate/ store\nbrowser/\npanels/\nembed/\nmanual/\narticle/\napp.js in\n";
    assert_eq!(violations("ARCHITECTURE.md", &map(layers)), []);
    let swapped = layers.replace("sim/", "state/");
    assert_violates("ARCHITECTURE.md", &map(&swapped), "page layers", 1);
    let engine = "Inside `engine/src/`:\n\n```\nids.rs names\nvsr/ core\n```\n";
    assert_violates("ARCHITECTURE.md", engine, "engine layers", 1);
}

#[test]
fn only_engine_js_may_load_wasm() {
    let text = js_file("const address = './sim-wasm.js?n=1';");
    assert_eq!(violations("web/sim/engine.js", &text), []);
    assert_violates("web/panels/hunt.js", &text, "single wasm entry point", 2);
    assert_eq!(violations("web/tools/golden.mjs", &text), []);
}

#[test]
fn unfinished_work_markers_are_rejected() {
    let text = rust_file(concat!("// TO", "DO: later"));
    assert_violates("cli/src/main.rs", &text, "nothing left to do", 2);
    let text = rust_file(concat!("fn f() { to", "do!() }"));
    assert_violates("cli/src/main.rs", &text, "nothing left to do", 2);
}

#[test]
fn skipped_or_focused_js_tests_are_rejected() {
    let text = js_file(concat!("test.on", "ly(\"a\", () => {});"));
    assert_violates("web/test/link.test.mjs", &text, "every test runs", 2);
    let text = js_file(concat!("test.sk", "ip(\"a\", () => {});"));
    assert_violates("web/e2e/smoke.test.mjs", &text, "every test runs", 2);
}

#[test]
fn npm_lock_file_may_not_contain_registry_urls() {
    assert_violates(
        "web/package-lock.json",
        "{\n  \"resolved\": \"x\"\n}",
        "no registry in the lock file",
        2,
    );
    assert_eq!(
        violations("web/package-lock.json", "{\n  \"integrity\": \"x\"\n}"),
        []
    );
}

#[test]
fn a_finding_names_file_line_rule_and_reason() {
    let findings = check_text(&Source {
        path: "web/app.js",
        text: "1;\n",
    });
    let text = findings[0].to_string();
    assert!(
        text.starts_with("web/app.js:1: module comment: the file opens without one (every module"),
        "{text}"
    );
}

#[test]
fn use_groups_are_expanded() {
    let code = "use crate::{\n    a::{b, c::d},\n    e,\n};";
    let paths: Vec<String> = rust_paths(code, "crate::")
        .into_iter()
        .map(|found| found.path)
        .collect();
    assert_eq!(paths, ["crate::a::b", "crate::a::c::d", "crate::e"]);
    assert_eq!(
        rust_paths("$crate::a; mycrate::b; x::crate::c", "crate::").len(),
        1
    );
}

#[test]
fn imports_of_every_form_are_found() {
    let code = "import a from 'a';\nimport 'b';\nexport { c } from \"c\";\nawait import(\n'd');\nawait import(e);";
    let paths: Vec<String> = script_imports(code)
        .into_iter()
        .map(|found| found.path)
        .collect();
    assert_eq!(paths, ["a", "b", "c", "d"]);
}

#[test]
fn comments_are_blanked_and_strings_are_kept() {
    assert_eq!(without_comments("a // b\nc", RUST_QUOTES), "a     \nc");
    assert_eq!(
        without_comments("a /* b\n */ c", RUST_QUOTES),
        "a     \n    c"
    );
    assert_eq!(
        without_comments("f(\"//\\\"//\") // x", RUST_QUOTES),
        "f(\"//\\\"//\")     "
    );
    assert_eq!(
        without_comments("f<'a>('\"') // x", RUST_QUOTES),
        "f<'a>('\"')     "
    );
    assert_eq!(
        without_comments("`//${a}` // x", SCRIPT_QUOTES),
        "`//${a}`     "
    );
}

#[test]
fn a_layer_cannot_import_upwards_through_the_crate_root() {
    let text = rust_file("use crate::Simulation;");
    assert_violates("vsr/src/protocol/log.rs", &text, "engine layers", 2);
}
