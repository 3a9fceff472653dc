//! Checks that released share links keep their meaning, so that links in chats, papers and bug
//! reports still open correctly. Each fixture in `links/` holds one link, followed by every value
//! that it decodes to, including defaults and its story's script. A released fixture is never
//! changed.
//!
//! Fixtures named `eN-*` were made by the build of epoch N and hold that build's hashes.
//! `web/test/museum.test.mjs` replays them on that build.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use engine::judge::{Judge, Outcome};
use engine::scenario::challenge::CHALLENGES;
use engine::scenario::{
    ParsedStory, Run, Setting, decode, encode, write_acts, write_mutations, write_story,
};

/// Settings added after some fixtures were made, each with the value that matches the earlier
/// behaviour.
const ADDED_SETTINGS: [(&str, &str); 14] = [
    ("cluster-crash", "0"),
    ("cluster-restart", "0"),
    ("offset-quorum", "1"),
    ("sync-fail", "0"),
    ("read-fail", "0"),
    ("disk-full", "0"),
    ("crash-stability", "300"),
    ("restart-stability", "500"),
    ("hold", "0"),
    ("view-change-crash", "0"),
    ("hold-all", "0"),
    ("ordered", "no"),
    ("snapshot-rot", "0"),
    ("superblock-rot", "0"),
];

/// Lists every value of a run. Defaults are included, so that a changed default is detected.
fn describe_run(run: &Run) -> String {
    let mut text = String::new();
    let mut line = |key: &str, value: &str| writeln!(text, "{key} {value}").unwrap();
    line("epoch", &run.epoch.to_string());
    line("seed", &run.seed.to_string());
    line("replicas", &run.cluster.replicas.to_string());
    line("clients", &run.cluster.clients.to_string());
    line("partitions", &run.cluster.partitions.to_string());
    line("faults", run.faults.profile.name());
    for setting in Setting::all() {
        line(setting.name(), &setting.text_for_link(setting.read(run)));
    }
    if !run.mutations.is_empty() {
        line("mutations", &write_mutations(run.mutations));
    }
    let script = write_story(run.story.actions());
    match run.story.name() {
        Some(name) => {
            line("story", name);
            line("script", &script);
        }
        None if script.is_empty() => {}
        None => line("do", &script),
    }
    if !run.acts.is_empty() {
        line("act", &write_acts(&run.acts));
    }
    if let Some(cursor) = run.at {
        line("at", &format!("{}.{}", cursor.tick, cursor.step));
    }
    if let Some(hash) = run.expected_hash {
        line("hash", &format!("{hash:016x}"));
    }
    text
}

/// Loads the fixtures, as a map from name to (link, expected values).
fn fixtures() -> BTreeMap<String, (String, String)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/links");
    let fixture = |path: &Path| {
        let file = fs::read_to_string(path).unwrap();
        let (link, expected) = file.split_once('\n').unwrap();
        let name = path.file_stem().unwrap().to_string_lossy().into_owned();
        (name, (link.to_owned(), expected.to_owned()))
    };
    let entries = fs::read_dir(folder).unwrap();
    entries
        .map(|entry| fixture(&entry.unwrap().path()))
        .collect()
}

fn check(name: &str, link: &str, expected: &str) {
    let run = decode(link).unwrap_or_else(|error| panic!("{name}: {error}"));
    let meaning = describe_run(&run);
    // A link without an epoch takes the epoch of the build that decodes it.
    let names_epoch = link.contains("epoch=");
    for line in expected.lines() {
        if line.starts_with("epoch ") && !names_epoch {
            continue;
        }
        assert!(
            meaning.lines().any(|meant| meant == line),
            "{name} no longer means {line:?}, but:\n{link}\n{meaning}"
        );
    }
    assert!(
        expected.lines().count() >= 38,
        "{name} lists too few values"
    );
    for setting in Setting::all() {
        let key = setting.name();
        if expected
            .lines()
            .any(|line| line.split(' ').next() == Some(key))
        {
            continue;
        }
        let value = setting.text_for_link(setting.read(&run));
        let before = ADDED_SETTINGS.iter().find(|&&(later, _)| later == key);
        let before = before.map_or_else(
            || setting.text_for_link(setting.read(&Run::default())),
            |&(_, value)| value.to_owned(),
        );
        assert_eq!(value, before, "{name} predates the setting {key}");
    }
    assert_eq!(decode(&encode(&run)), Ok(run), "{name}");
}

#[test]
fn released_links_decode_to_the_same_values() {
    let all = fixtures();
    assert!(all.len() >= 191, "fixtures are missing");
    for (name, (link, expected)) in &all {
        check(name, link, expected);
    }
}

/// The judge rejects a solution whose setup differs from the challenge's, so this freezes the setups.
#[test]
fn released_solutions_still_solve_their_challenges() {
    let mut solved = 0;
    for (name, (link, _)) in fixtures() {
        let Some((_, id)) = name.split_once("-challenge-") else {
            continue;
        };
        let (_, text) = CHALLENGES.iter().find(|it| it.0 == id).unwrap();
        let story = ParsedStory::read(text).unwrap();
        let attempt = decode(&link).unwrap();
        let judge = Judge::new(story.challenge().unwrap(), &story.run, &attempt);
        let ruling = judge.unwrap().finish();
        assert_eq!(ruling.outcome, Outcome::Solved, "{name}: {}", ruling.reason);
        solved += 1;
    }
    assert!(solved >= 10, "fixtures are missing");
}

/// If the fixtures held only default values, they would not detect a URL key that is ignored.
#[test]
fn epoch_1_fixtures_vary_every_url_key() {
    let mut shown: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let all = fixtures();
    let of_epoch_1 = all.iter().filter(|(name, _)| name.starts_with("e1-"));
    for (_, (_, expected)) in of_epoch_1 {
        for line in expected.lines() {
            let (key, value) = line.split_once(' ').unwrap();
            shown
                .entry(key.to_owned())
                .or_default()
                .insert(value.to_owned());
        }
    }
    // 50 settings, plus 13 other keys: sizes, fault profile, rules, story, scripts, position and
    // hash.
    assert_eq!(shown.len(), 50 + 13, "{:?}", shown.keys());
    for (key, values) in &shown {
        assert!(values.len() > 1 || key == "epoch", "{key} {values:?}");
    }
    assert_eq!(shown["faults"].len(), 4);
    assert_eq!(shown["story"].len(), 28);
}

/// Prints a new fixture. On the build that made the link, run `LINK='v=1…' cargo test -p engine
/// --test library print_fixture -- --ignored --nocapture`.
#[test]
#[ignore = "a tool for adding a fixture"]
fn print_fixture() {
    let link = std::env::var("LINK").expect("LINK=v=1…");
    let run = decode(&link).unwrap_or_else(|error| panic!("{error}"));
    print!("{link}\n{}", describe_run(&run));
}
