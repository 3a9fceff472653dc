//! Links that were handed out must open for ever. Each file of `links/` holds one link, then what it
//! means, value by value, defaults and the script of its story too; a file is never changed once
//! released. A failure here means that links in chats, papers and bug reports would open wrongly.
//!
//! Those whose names begin with `eN-` were made by the build of epoch N: their hashes are its own, and
//! `web/test/museum.test.mjs` plays them there.

#![expect(
    clippy::unwrap_used,
    reason = "a test says more by failing where it stands"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use engine::scenario::{Run, Setting, decode, encode, write_acts, write_mutations, write_story};

/// Settings that a build did not know yet when it handed out links, and the value that is what it did.
const LATER: [(&str, &str); 14] = [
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

/// Every value of a Run, defaults too, so that a changed default is noticed.
fn meaning(run: &Run) -> String {
    let mut text = String::new();
    let mut line = |key: &str, value: &str| writeln!(text, "{key} {value}").unwrap();
    line("epoch", &run.epoch.to_string());
    line("seed", &run.seed.to_string());
    line("replicas", &run.cluster.replicas.to_string());
    line("clients", &run.cluster.clients.to_string());
    line("partitions", &run.cluster.partitions.to_string());
    line("faults", run.faults.profile.name());
    for setting in Setting::ALL {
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
    if let Some(place) = run.at {
        line("at", &format!("{}.{}", place.tick, place.step));
    }
    if let Some(hash) = run.expected_hash {
        line("hash", &format!("{hash:016x}"));
    }
    text
}

/// The museum: names of pieces, each with its link and what it means.
fn pieces() -> BTreeMap<String, (String, String)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/links");
    let piece = |path: &Path| {
        let file = fs::read_to_string(path).unwrap();
        let (link, expected) = file.split_once('\n').unwrap();
        let name = path.file_stem().unwrap().to_string_lossy().into_owned();
        (name, (link.to_owned(), expected.to_owned()))
    };
    let entries = fs::read_dir(folder).unwrap();
    entries.map(|entry| piece(&entry.unwrap().path())).collect()
}

fn check(name: &str, link: &str, expected: &str) {
    let run = decode(link).unwrap_or_else(|error| panic!("{name}: {error}"));
    let meaning = meaning(&run);
    // A link that names no epoch is played by whoever reads it.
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
    assert!(expected.lines().count() >= 38, "{name} says too little");
    for setting in Setting::ALL {
        let key = setting.name();
        if expected
            .lines()
            .any(|line| line.split(' ').next() == Some(key))
        {
            continue;
        }
        let value = setting.text_for_link(setting.read(&run));
        let before = LATER.iter().find(|&&(later, _)| later == key);
        let before = before.map_or_else(
            || setting.text_for_link(setting.read(&Run::default())),
            |&(_, value)| value.to_owned(),
        );
        assert_eq!(value, before, "{name} was made before there was {key}");
    }
    assert_eq!(decode(&encode(&run)), Ok(run), "{name}");
}

#[test]
fn links_of_the_museum_open_and_mean_what_they_meant() {
    let pieces = pieces();
    assert!(pieces.len() >= 154, "the museum has lost pieces");
    for (name, (link, expected)) in &pieces {
        check(name, link, expected);
    }
}

/// A museum that shows each value only as it is by default would not notice a key that does nothing.
#[test]
fn the_museum_shows_each_value_of_epoch_1_in_more_than_one_way() {
    let mut shown: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let pieces = pieces();
    let of_epoch_1 = pieces.iter().filter(|(name, _)| name.starts_with("e1-"));
    for (_, (_, expected)) in of_epoch_1 {
        for line in expected.lines() {
            let (key, value) = line.split_once(' ').unwrap();
            shown
                .entry(key.to_owned())
                .or_default()
                .insert(value.to_owned());
        }
    }
    // What may stand outside settings: sizes, the profile, rules, stories, scripts, places, hashes.
    assert_eq!(shown.len(), 50 + 13, "{:?}", shown.keys());
    for (key, values) in &shown {
        assert!(values.len() > 1 || key == "epoch", "{key} {values:?}");
    }
    assert_eq!(shown["faults"].len(), 4);
    assert_eq!(shown["story"].len(), 28);
}

/// Prints the file of a new piece: `LINK='v=1…' cargo test -p engine --test link_museum -- --ignored
/// --nocapture`, with the build whose links it is to keep.
#[test]
#[ignore = "a tool for whoever adds a link to the museum"]
fn print_a_piece() {
    let link = std::env::var("LINK").expect("LINK=v=1…");
    let run = decode(&link).unwrap_or_else(|error| panic!("{error}"));
    print!("{link}\n{}", meaning(&run));
}
