//! The built-in stories, as Markdown. Share URLs refer to them by name, so a name never changes.
//! Each story ends by expecting a positive condition, so that a run in which nothing happened
//! fails.
//!
//! Conventions:
//!
//! - `warm` gives each client a session and a first reply, so its next request after `warm.1` is
//!   request #2.
//! - If a client must not retry on another replica, it is partitioned from all other replicas.
//! - No background load runs beside a scripted schedule, since one extra write can hide a bug.

/// A story that is compiled into the engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltIn {
    /// The story's id in share URLs (`story=a5`).
    pub name: &'static str,
    /// The Markdown source.
    pub text: &'static str,
}

macro_rules! stories {
    ($($name:literal)+) => {
        /// All built-in stories.
        pub const BUILT_IN: &[BuiltIn] = &[$(BuiltIn {
            name: $name,
            text: include_str!(concat!("../../stories/", $name, ".md")),
        }),+];
    };
}

stories! {
    "opening"
    "a1"
    "a2"
    "a3"
    "a4"
    "a5"
    "a6"
    "a8"
    "a9"
    "a10"
    "a11"
    "a12"
    "a14"
    "a15"
    "a16"
    "a17"
    "a19"
    "a20"
    "a21"
    "a22"
    "a24"
    "a25"
    "a26"
    "a27"
    "a28"
    "a30"
    "a31"
    "a32"
    "a33"
    "a34"
    "a35"
    "a36"
    "a37"
    "a38"
    "a39"
    "a41"
    "a42"
    "a43"
    "a44"
    "a45"
    "a47"
    "a48"
    "a49"
    "a51"
    "a52"
    "a53"
    "a54"
    "a56"
    "halves"
    "late"
    "m01"
    "m03"
    "m07"
    "m13"
    "m14"
    "m20"
    "m21"
    "m24"
    "m27"
    "m29"
    "m41"
    "m46"
    "m50"
    "m51"
    "m53"
    "m54"
    "m55"
    "m57"
    "m58"
    "m61"
    "m62"
    "rolling"
    "snapshot"
    "superblock"
    "untold"
    "tick"
    "timeouts"
    "replay"
    "streams"
    "hop"
    "await"
    "spin"
    "borrow"
    "seed211"
    "unheard"
    "kill9"
    "dirty-boot"
    "wal-replay"
    "iggy4433"
    "survive"
    "raft"
    "lost-history"
    "last-copy"
    "rescue"
    "same-id"
    "replace"
    "swap"
    "step-down"
    "m80"
    "m81"
    "m82"
    "m83"
    "m84"
    "m85"
    "m86"
    "m87"
    "m88"
    "split-it"
    "clog-it"
    "one-write"
    "view-change-lesson"
    "restart-lesson"
    "your-seed"
    "fuzz-it"
    "rolling-bug"
    "when-to-reply"
    "what-to-report"
    "two-logs"
    "late-prepare"
    "retried-payment"
    "quick-read"
    "when-to-ack"
    "pull-the-plug"
    "unreadable-entry"
    "one-seed"
    "mid-await"
    "sleeping-shard"
    "same-length"
    "endless-view-change"
    "rolling-restart"
    "from-raft"
    "paper-bug"
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Run, Story, decode, encode, write_story};

    /// After adding a story, run with `UPDATE_EXPECT=1`. The lines of released stories must not change.
    #[test]
    #[cfg(not(target_arch = "wasm32"))]
    fn script_table_matches_markdown() {
        let row = |story: &BuiltIn| {
            let run = story.run();
            let script = write_story(run.story.actions());
            let link = encode(&Run {
                story: Story::default(),
                ..run
            });
            let (settings, _) = link.split_once("&epoch=").unwrap();
            [story.name, settings, &script].join(" ") + "\n"
        };
        let table: String = BUILT_IN.iter().map(row).collect();
        expect_test::expect_file!["../../stories/scripts.txt"].assert_eq(&table);
    }

    #[test]
    fn every_story_is_valid_and_ends_with_an_expectation() {
        for story in BUILT_IN {
            let run = story.run();
            run.validate()
                .unwrap_or_else(|error| panic!("{}: {error}", story.name));
            let last = run.story.actions().last().unwrap().to_string();
            assert!(last.contains(".expect-"), "{}: {last}", story.name);
        }
    }

    #[test]
    fn story_url_omits_the_settings_that_the_story_implies() {
        for story in BUILT_IN {
            let link = encode(&story.run());
            assert_eq!(link, format!("v=1&seed=211&story={}&epoch=10", story.name));
            assert_eq!(decode(&link).unwrap(), story.run());
        }
    }

    #[test]
    fn every_story_parses_cleanly_with_all_library_fields() {
        for story in BUILT_IN {
            let (parsed, staging) = story.parse_staged();
            assert_eq!(staging.warnings(), [], "{}", story.name);
            assert_eq!(parsed.problems, [], "{}", story.name);
            assert_eq!(parsed.warnings(), [], "{}", story.name);
            let required = [parsed.hook, parsed.shelf, parsed.sources.join("")];
            assert!(!required.contains(&String::new()), "{}", story.name);
            assert!(parsed.level.is_some(), "{} has no level", story.name);
            assert!(!parsed.tags.is_empty(), "{} has no tags", story.name);
        }
    }

    #[test]
    fn names_are_unique() {
        let mut names: Vec<_> = BUILT_IN.iter().map(|story| story.name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), BUILT_IN.len());
    }
}
