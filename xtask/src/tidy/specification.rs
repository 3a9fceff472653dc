//! The top-level paths and the crates that the project has committed to must exist and be used.

use super::Finding;
use super::rules::Source;

const PATHS: [&str; 6] = [
    "Cargo.toml",
    "Trunk.toml",
    "engine/Cargo.toml",
    "sim-wasm/Cargo.toml",
    "web/index.html",
    "web/app.js",
];

/// Each crate, with the package that must use it.
const CRATES: [(&str, &str); 6] = [
    ("wasm-bindgen", "sim-wasm"),
    ("web-sys", "sim-wasm"),
    ("js-sys", "sim-wasm"),
    ("serde-wasm-bindgen", "sim-wasm"),
    ("console_error_panic_hook", "sim-wasm"),
    ("rand_xoshiro", "engine"),
];

/// A file, and the path that it must refer to.
const USES: [(&str, &str); 4] = [
    ("Cargo.toml", "\"engine\""),
    ("Cargo.toml", "\"sim-wasm\""),
    ("Trunk.toml", "index.html"),
    ("web/index.html", "app.js"),
];

/// `files` has the path and text of every file.
pub(super) fn check(files: &[(&str, String)]) -> Vec<Finding> {
    let text_of = |path: &str| files.iter().find(|it| it.0 == path).map(|it| &it.1);
    let mut missing = Vec::new();
    for path in PATHS.into_iter().filter(|it| text_of(it).is_none()) {
        missing.push((path.to_owned(), "the file is missing".to_owned()));
    }
    for (path, used) in USES {
        if text_of(path).is_some_and(|it| !it.contains(used)) {
            missing.push((path.to_owned(), format!("does not use {used}")));
        }
    }
    for (name, package) in CRATES {
        let (manifest, sources) = (format!("{package}/Cargo.toml"), format!("{package}/src/"));
        let mut lines = text_of(&manifest).into_iter().flat_map(|it| it.lines());
        let is_declared = lines.any(|it| it.split([' ', '.']).next() == Some(name));
        let is_used = files.iter().any(|(path, text)| {
            let words = || Source { path, text }.code().replace(['(', '&', '<'], " ");
            let prefix = name.replace('-', "_") + "::";
            path.starts_with(&sources)
                && words().split_whitespace().any(|it| it.starts_with(&prefix))
        });
        if !is_declared || !is_used {
            missing.push((manifest, format!("{name} is missing or unused")));
        }
    }
    let finding = |(path, detail)| Finding {
        path,
        line: 0,
        rule: "specification",
        detail,
        reason: "it is a fixed part of the project, so it must stay even if a change could do without it",
    };
    missing.into_iter().map(finding).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn details(files: &[(&str, &str)]) -> String {
        let files = Vec::from_iter(files.iter().map(|&(path, text)| (path, text.to_owned())));
        String::from_iter(
            check(&files)
                .iter()
                .map(|it| format!("{}: {}\n", it.path, it.detail)),
        )
    }

    #[test]
    fn a_crate_must_be_declared_and_used_outside_comments() {
        let manifest = (
            "sim-wasm/Cargo.toml",
            "wasm-bindgen = \"1\"\njs-sys = \"1\"",
        );
        let code = "use serde_wasm_bindgen::x; // wasm_bindgen::y\nlet a = f(js_sys::z);";
        let found = details(&[manifest, ("sim-wasm/src/lib.rs", code)]);
        assert!(!found.contains("js-sys"), "{found}");
        assert!(found.contains(": wasm-bindgen is missing or unused"));
        assert!(found.contains(": serde-wasm-bindgen is missing or unused"));
    }

    #[test]
    fn a_path_must_exist_and_be_used() {
        let found = details(&[("web/index.html", "<html>")]);
        assert!(found.contains("Trunk.toml: the file is missing"));
        assert!(found.contains("web/index.html: does not use app.js"));
    }
}
