//! Checks that `docs/links.md` lists every URL key with a working example.

use super::*;
use crate::testing::manual_page;
use std::sync::LazyLock;

static DOCS: LazyLock<String> = LazyLock::new(|| manual_page("links"));

/// Returns the code spans in the first column of the tables under `heading`.
pub(in crate::scenario) fn examples(page: &'static str, heading: &str) -> Vec<&'static str> {
    let (_, section) = page.split_once(heading).expect("the docs have the heading");
    let section = section.split("\n## ").next().unwrap_or_default();
    let cells = section.lines().filter(|line| line.starts_with("| `"));
    let cells = cells.filter_map(|line| line.split('|').nth(1));
    cells
        .flat_map(|cell| cell.split('`').skip(1).step_by(2))
        .collect()
}

#[test]
fn docs_have_a_working_example_of_every_url_key() {
    let pairs = [
        examples(&DOCS, "## The run"),
        examples(&DOCS, "## Settings"),
    ]
    .concat();
    let documented = pairs.iter().map(|pair| {
        let key = pair
            .rsplit('&')
            .next()
            .and_then(|pair| pair.split('=').next());
        key.unwrap_or_default()
    });
    let mut documented: Vec<&str> = documented.collect();
    let mut known: Vec<&str> = keys().collect();
    documented.sort_unstable();
    known.sort_unstable();
    assert_eq!(documented, known);
    for pair in pairs.into_iter().filter(|&pair| pair != "v=1") {
        let run = decode(&format!("v=1&{pair}")).unwrap_or_else(|error| panic!("{error}"));
        assert_ne!(run, Run::default(), "{pair}");
    }
}

#[test]
fn docs_list_every_setting_with_its_description_and_default() {
    for setting in Setting::all() {
        let start = format!("| `{}=", setting.name());
        let line = DOCS.lines().find(|line| line.starts_with(&start));
        let value = setting.text_for_link(setting.read(&Run::default()));
        let line = line.unwrap_or_default();
        let end = format!("` | {} [{value}] |", setting.meaning());
        assert!(line.ends_with(&end), "`{}=...{end}: {line}", setting.name());
    }
}
