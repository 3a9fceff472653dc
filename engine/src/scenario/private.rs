//! The page's and embeds' URL parameters that hold what a person typed or did.
//!
//! A browser sends a URL's query to the host, and keeps its fragment. So new URLs carry these parameters in the
//! fragment, after the run's own keys. They are not part of the run.

/// A test generates `web/pure/share/private-parameters.js` from this list.
pub(crate) const PRIVATE_PARAMETERS: [&str; 24] = [
    "note",
    "compare",
    "name",
    "vary",
    "adjust",
    "base",
    "seeds",
    "ticks",
    "threshold",
    "first",
    "expr",
    "attack",
    "guess",
    "beat",
    "progress",
    "progress-commit",
    "progress-new-request",
    "progress-log",
    "caption",
    "still",
    "poster",
    "highlight",
    "subject",
    "settings",
];

/// Without `vary`, these are a mistyped `seed` or `at`, and skipping them would open another run.
const ONLY_WITH_VARY: [&str; 2] = ["seeds", "ticks"];

/// Whether a fragment's `key` is a private parameter. `has_vary` says whether the fragment has the key `vary`.
pub(crate) fn is_private(key: &str, has_vary: bool) -> bool {
    PRIVATE_PARAMETERS.contains(&key) && (has_vary || !ONLY_WITH_VARY.contains(&key))
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use super::*;

    #[test]
    fn the_page_has_the_same_private_parameters() {
        let list = |keys: &[&str]| keys.join(" ");
        let module = format!(
            "// Generated from engine/src/scenario/private.rs. Do not edit. To update:\n\
             // UPDATE_EXPECT=1 cargo test -p engine --lib private_parameters\n\n\
             export const PRIVATE_PARAMETERS = \"{}\".split(\" \");\n\
             export const ONLY_WITH_VARY = \"{}\".split(\" \");\n",
            list(&PRIVATE_PARAMETERS),
            list(&ONLY_WITH_VARY),
        );
        expect_test::expect_file!["../../../web/pure/share/private-parameters.js"]
            .assert_eq(&module);
    }

    #[test]
    fn no_private_parameter_is_a_key_of_a_run() {
        let run_keys: Vec<_> = crate::scenario::url_keys().collect();
        assert!(run_keys.contains(&"seed"));
        assert!(run_keys.iter().all(|key| !is_private(key, true)));
    }
}
