//! The tidy rules. Each is a pure function from a file's path and text to findings.

use super::Finding;
use super::imports::{
    RUST_QUOTES, Reference, SCRIPT_QUOTES, lines_with_word, rust_paths, script_imports,
    without_comments,
};

const BYTES_MAX: usize = 300 * 1024;
/// The README's clip must be readable, and GitHub can only show it from the repository.
const CLIP: &str = "docs/clip.gif";
const CLIP_BYTES_MAX: usize = 1024 * 1024;
const IMPURE_STD_MODULES: [&str; 7] = ["env", "fs", "io", "net", "process", "thread", "time"];
const PRINTS: [&str; 5] = ["println!", "eprintln!", "print!", "eprint!", "dbg!"];

/// The layers of the `vsr` crate, lowest first, in the same order as in ARCHITECTURE.md.
const VSR_LAYERS: [&str; 8] = [
    "vsr/src/ids.rs",
    "vsr/src/digest.rs",
    "vsr/src/prng.rs",
    "vsr/src/collections",
    "vsr/src/protocol",
    "vsr/src/journal",
    "vsr/src/machine",
    "vsr/src/shard",
];

/// The engine's layers, lowest first, in the same order as in ARCHITECTURE.md.
const ENGINE_LAYERS: [&str; 19] = [
    "engine/src/error.rs",
    "engine/src/prng.rs",
    "engine/src/process_set.rs",
    "engine/src/regions.rs",
    "engine/src/run_hash.rs",
    "engine/src/scenario",
    "engine/src/trace",
    "engine/src/oracle",
    "engine/src/workload",
    "engine/src/sim",
    "engine/src/gates.rs",
    "engine/src/diagnosis",
    "engine/src/run",
    "engine/src/explain",
    "engine/src/frame",
    "engine/src/judge",
    "engine/src/fuzz",
    "engine/src/command",
    "engine/src/bindings",
];

/// The layers of `web/`, lowest first.
const PAGE_LAYERS: [&str; 9] = [
    "web/pure",
    "web/sim",
    "web/state",
    "web/browser",
    "web/panels",
    "web/embed",
    "web/manual",
    "web/article",
    "web/app.js",
];

/// A file's text and its path from the repo's root, with forward slashes.
#[derive(Debug, Clone, Copy)]
pub(super) struct Source<'a> {
    pub(super) path: &'a str,
    pub(super) text: &'a str,
}

impl Source<'_> {
    pub(super) fn is_rust(&self) -> bool {
        self.path.ends_with(".rs")
    }

    fn is_script(&self) -> bool {
        self.path.ends_with(".js") || self.path.ends_with(".mjs")
    }

    /// Returns whether this file is part of the web page, not a tool or test.
    fn is_page_module(&self) -> bool {
        self.path.starts_with("web/") && self.path.ends_with(".js")
    }

    pub(super) fn code(&self) -> String {
        let quotes = if self.is_rust() {
            RUST_QUOTES
        } else {
            SCRIPT_QUOTES
        };
        without_comments(self.text, quotes)
    }

    /// Reports each occurrence of a forbidden word in `text`.
    fn find_words(
        &self,
        text: &str,
        words: &[&str],
        rule: &'static str,
        reason: &'static str,
    ) -> Vec<Finding> {
        let mut findings = Vec::new();
        for word in words {
            for line in lines_with_word(text, word) {
                findings.push(self.finding(line, rule, format!("`{word}`"), reason));
            }
        }
        findings
    }

    pub(super) fn finding(
        &self,
        line: usize,
        rule: &'static str,
        detail: impl Into<String>,
        reason: &'static str,
    ) -> Finding {
        Finding {
            path: self.path.to_owned(),
            line,
            rule,
            detail: detail.into(),
            reason,
        }
    }
}

pub(super) fn check_text(source: &Source<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    if source.is_rust() || source.is_script() || source.path.ends_with(".css") {
        findings.extend(opens_with_comment(source));
        findings.extend(check_unfinished_markers(source));
    }
    if source.is_rust() {
        findings.extend(check_crate_layers(source, "vsr/src/", &VSR_LAYERS));
        findings.extend(check_crate_layers(source, "engine/src/", &ENGINE_LAYERS));
        findings.extend(check_engine_has_no_io(source));
    }
    if source.is_script() {
        findings.extend(check_no_skipped_tests(source));
    }
    if source.is_page_module() {
        findings.extend(check_page_layers(source));
        findings.extend(check_single_wasm_loader(source));
    }
    if source.path == "ARCHITECTURE.md" {
        findings.extend(check_documented_layers(
            source,
            "vsr/src/",
            "engine layers",
            &VSR_LAYERS,
        ));
        findings.extend(check_documented_layers(
            source,
            "engine/src/",
            "engine layers",
            &ENGINE_LAYERS,
        ));
        findings.extend(check_documented_layers(
            source,
            "web/",
            "page layers",
            &PAGE_LAYERS,
        ));
    }
    if source.path.ends_with("package-lock.json") {
        findings.extend(check_lock_file_has_no_urls(source));
    }
    findings
}

pub(super) fn check_size(path: &str, bytes: usize) -> Option<Finding> {
    let limit = match path {
        CLIP => CLIP_BYTES_MAX,
        _ => BYTES_MAX,
    };
    (bytes > limit).then(|| Finding {
        path: path.to_owned(),
        line: 0,
        rule: "small files",
        detail: format!("{} KiB, more than {}", bytes.div_ceil(1024), limit / 1024),
        reason: "every clone carries it for ever: make it in the build, or take it from a package",
    })
}

fn opens_with_comment(source: &Source<'_>) -> Option<Finding> {
    let mut text = source.text;
    if text.starts_with("#!/") {
        text = text.split_once('\n').map_or("", |(_, rest)| rest);
    }
    let openings: &[&str] = if source.is_rust() {
        &["//! "]
    } else {
        &["/**", "/* ", "// "]
    };
    let is_open = openings.iter().any(|opening| text.starts_with(opening));
    (!is_open).then(|| {
        source.finding(
            1,
            "module comment",
            "the file opens without one",
            "every module starts by saying what it is for",
        )
    })
}

fn check_unfinished_markers(source: &Source<'_>) -> Vec<Finding> {
    let marks = [
        concat!("TO", "DO"),
        concat!("FIX", "ME"),
        concat!("to", "do!"),
        concat!("unimpl", "emented!"),
    ];
    let reason = "what is not done belongs in an issue, where it is seen";
    source.find_words(source.text, &marks, "nothing left to do", reason)
}

/// Checks that a module in a crate's source folder belongs to a layer and imports from no higher layer.
fn check_crate_layers(source: &Source<'_>, folder: &str, layers: &[&str]) -> Vec<Finding> {
    let Some(below) = source.path.strip_prefix(folder) else {
        return Vec::new();
    };
    // Tests may import any layer.
    let is_test = below == "testing.rs" || below.ends_with("_tests.rs") || below.contains("/tests");
    if is_test || below == "lib.rs" {
        return Vec::new();
    }
    let reason = "a layer may import only from the layers listed before it in ARCHITECTURE.md";
    let rank = |module: &str| {
        let mut layers = layers.iter();
        layers.position(|layer| is_in(module, layer.trim_end_matches(".rs")))
    };
    let Some(own) = rank(source.path.trim_end_matches(".rs")) else {
        let detail = format!("it is in none of {}", layers.join(", "));
        return vec![source.finding(1, "engine layers", detail, reason)];
    };
    let code = source.code();
    // `mod.rs` is the module of its folder; any other file lies one module deeper.
    let depth = below.split('/').count() - usize::from(below.ends_with("/mod.rs"));
    let climb = "super::".repeat(depth);
    let mut findings = Vec::new();
    for root in ["crate::", &climb] {
        for Reference { line, path } in rust_paths(&code, root) {
            let name = path[root.len()..].split("::").next().unwrap_or_default();
            // A re-export at the crate root would hide which layer a type comes from.
            let is_reexport = root == "crate::" && name.starts_with(char::is_uppercase);
            if is_reexport || rank(&format!("{folder}{name}")).is_some_and(|other| other > own) {
                findings.push(source.finding(
                    line,
                    "engine layers",
                    format!("uses {path}"),
                    reason,
                ));
            }
        }
    }
    findings
}

/// Checks that `vsr` and `engine` use no clock, I/O, threads or environment variables.
fn check_engine_has_no_io(source: &Source<'_>) -> Vec<Finding> {
    if !source.path.starts_with("engine/src/") && !source.path.starts_with("vsr/src/") {
        return Vec::new();
    }
    let code = source.code();
    let reason = "a Run gives the same hash natively, under Node and in any browser only if the engine sees nothing else";
    let mut findings = Vec::new();
    for Reference { line, path } in rust_paths(&code, "std::") {
        if path
            .split("::")
            .nth(1)
            .is_some_and(|module| IMPURE_STD_MODULES.contains(&module))
        {
            findings.push(source.finding(line, "no I/O in engine", format!("`{path}`"), reason));
        }
    }
    findings.extend(source.find_words(&code, &PRINTS, "no I/O in engine", reason));
    findings
}

fn check_no_skipped_tests(source: &Source<'_>) -> Vec<Finding> {
    let marks = [
        concat!(".on", "ly("),
        concat!("test.sk", "ip"),
        concat!("it.sk", "ip"),
        concat!("describe.sk", "ip"),
    ];
    let reason = "a test that does not run proves nothing and looks as if it did";
    source.find_words(&source.code(), &marks, "every test runs", reason)
}

/// Checks that a web module belongs to a layer and imports from no higher layer.
fn check_page_layers(source: &Source<'_>) -> Vec<Finding> {
    let reason = "a layer may import only from the layers listed before it in ARCHITECTURE.md";
    let rank = |path: &str| PAGE_LAYERS.iter().position(|layer| is_in(path, layer));
    let Some(own) = rank(source.path) else {
        let detail = format!("it is in none of {}", PAGE_LAYERS.join(", "));
        return vec![source.finding(1, "page layers", detail, reason)];
    };
    let mut findings = Vec::new();
    for Reference { line, path } in script_imports(&source.code()) {
        let Some(target) = resolve_import(source.path, &path) else {
            continue;
        };
        let is_below = rank(&target).is_some_and(|other| other <= own);
        // UI panels must not import the simulator, so that rendering can never change a run.
        let bypasses_store = is_in(source.path, "web/panels") && is_in(&target, "web/sim");
        if !is_below || bypasses_store {
            let detail = format!("imports {target}");
            findings.push(source.finding(line, "page layers", detail, reason));
        }
    }
    findings
}

/// Checks that the code map of `folder` in ARCHITECTURE.md lists exactly `layers`, in order.
fn check_documented_layers(
    source: &Source<'_>,
    folder: &str,
    rule: &'static str,
    layers: &[&str],
) -> Option<Finding> {
    let (before, map) = source.text.split_once(&format!("Inside `{folder}`"))?;
    let map = map.split("```").nth(1).unwrap_or_default();
    let first_words = map.lines().filter_map(|line| line.split(' ').next());
    let documented: Vec<String> = first_words
        .filter(|word| word.ends_with('/') || word.contains('.'))
        .map(|word| format!("{folder}{}", word.trim_end_matches('/')))
        .collect();
    (documented != layers).then(|| {
        source.finding(
            before.lines().count() + 1,
            rule,
            format!("the map has {}", documented.join(", ")),
            "ARCHITECTURE.md must list the enforced layers in order",
        )
    })
}

/// Returns whether `path` is `layer` or is inside it.
fn is_in(path: &str, layer: &str) -> bool {
    path.strip_prefix(layer)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn check_single_wasm_loader(source: &Source<'_>) -> Vec<Finding> {
    if source.path == "web/sim/engine.js" {
        return Vec::new();
    }
    let code = source.code();
    ["sim-wasm", "sim_wasm"]
        .iter()
        .flat_map(|word| lines_with_word(&code, word))
        .map(|line| {
            let reason =
                "web/sim/engine.js alone loads wasm, so that there is one place that knows the boundary";
            source.finding(line, "single wasm entry point", "names the wasm module", reason)
        })
        .collect()
}

fn check_lock_file_has_no_urls(source: &Source<'_>) -> Option<Finding> {
    let line = *lines_with_word(source.text, "\"resolved\":").first()?;
    let reason = "packages are named by digest, from whatever registry the user has; web/.npmrc says so to npm";
    Some(source.finding(
        line,
        "no registry in the lock file",
        "`resolved` names an address",
        reason,
    ))
}

/// Resolves a relative import to a path from the repository root. `None` for a package import.
fn resolve_import(from: &str, import: &str) -> Option<String> {
    if !import.starts_with('.') {
        return None;
    }
    let mut parts: Vec<&str> = from.split('/').collect();
    parts.pop();
    for part in import
        .split(['?', '#'])
        .next()
        .unwrap_or_default()
        .split('/')
    {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop();
            }
            name => parts.push(name),
        }
    }
    Some(parts.join("/"))
}
