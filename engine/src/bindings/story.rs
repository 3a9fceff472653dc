//! The output of the story parser, and the tables that the site build reads through it.

use serde::Serialize;
use vsr::kind::MessageKind;
use vsr::kind::MessageType;

use crate::scenario::challenge::{CHALLENGE_IDS, LESSON_IDS};
use crate::scenario::{
    Card, Field, Formatted, LessonPlan, ParsedStory, Staging, StoryProblem, encode, url_keys,
};

/// A parsed story, as the page receives it.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct StoryDocument<'a> {
    title: &'a str,
    hook: &'a str,
    shelf: &'a str,
    tags: &'a [String],
    #[cfg_attr(test, ts(type = r#""beginner" | "intermediate" | "advanced" | null"#))]
    level: Option<&'static str>,
    link: String,
    action_lines: &'a [u32],
    rules: Vec<&'static str>,
    sources: &'a [String],
    #[serde(default, skip_serializing_if = "<[Field]>::is_empty")]
    challenge_fields: &'a [Field],
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    lesson: Option<LessonPlan>,
    problems: Vec<Problem>,
    cards: &'a [Card],
    formatted: &'a [Formatted],
    #[serde(flatten)]
    staging: &'a Staging,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct Problem {
    #[serde(flatten)]
    problem: StoryProblem,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    warning: bool,
}

/// The errors, then the warnings.
fn problems(story: &ParsedStory, staging: &Staging) -> Vec<Problem> {
    let errors = story.problems.iter().map(|error| (error.clone(), false));
    let warnings = story.warnings().into_iter().chain(staging.warnings());
    let warnings = warnings.map(|warning| (warning, true));
    let all = errors.chain(warnings);
    all.map(|(problem, warning)| Problem { problem, warning })
        .collect()
}

impl<'a> StoryDocument<'a> {
    #[must_use]
    pub fn from_parsed(story: &'a ParsedStory, staging: &'a Staging) -> Self {
        Self {
            title: &story.title,
            hook: &story.hook,
            shelf: &story.shelf,
            tags: &story.tags,
            level: story.level,
            link: encode(&story.run),
            action_lines: &story.action_lines,
            rules: story.rules.iter().map(|rule| rule.name()).collect(),
            sources: &story.sources,
            challenge_fields: &story.challenge_fields,
            lesson: LessonPlan::of(story),
            problems: problems(story, staging),
            cards: &story.cards,
            formatted: &story.formatted,
            staging,
        }
    }
}

/// The line of the error that stops a text from being read as a story, if it has one.
#[must_use]
pub fn error_line(text: &str) -> Option<u32> {
    ParsedStory::read_or_locate(text).err()?.1
}

/// The engine's lists that the site build and its tests need.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct BuildTables {
    /// The ids of the built-in challenges, easiest first.
    challenges: &'static [&'static str],
    /// The ids of the challenges that are lessons of the course.
    lessons: &'static [&'static str],
    url_keys: Vec<&'static str>,
    /// Each kind with the number that packets carry.
    message_kinds: Vec<(MessageKind, u8)>,
    /// The same names, and then those of the messages that share a kind.
    message_names: Vec<&'static str>,
}

#[must_use]
pub fn build_tables() -> BuildTables {
    BuildTables {
        challenges: CHALLENGE_IDS,
        lessons: LESSON_IDS,
        url_keys: url_keys().collect(),
        message_names: MessageType::TABLE.iter().map(|it| it.1).collect(),
        message_kinds: MessageKind::ALL.map(|kind| (kind, kind as u8)).into(),
    }
}
