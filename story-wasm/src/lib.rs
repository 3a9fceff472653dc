//! The story parser for the page and the site build. It is separate from `sim-wasm`, so that only
//! visitors who open a custom story download it. Every export returns JSON text.

use engine::scenario::{Card, Field, Formatted, ParsedStory, StoryProblem, decode, encode};
use serde::Serialize;
use wasm_bindgen::prelude::*;

/// Parses a story's Markdown.
///
/// # Errors
/// If the text is too long, or lacks a title or cards.
#[wasm_bindgen]
pub fn read_story(text: &str) -> Result<String, JsError> {
    let parsed = ParsedStory::read(text)?;
    Ok(serde_json::to_string(&Story::from_parsed(&parsed))?)
}

/// Returns the terms that the story editor offers for autocompletion.
#[wasm_bindgen]
pub fn vocabulary() -> Result<String, JsError> {
    Ok(serde_json::to_string(&engine::frame::vocabulary())?)
}

/// The `Settings:` field for a story made from this run.
///
/// # Errors
/// If the link is invalid.
#[wasm_bindgen]
pub fn story_settings(link: &str) -> Result<String, JsError> {
    let settings = engine::frame::story_settings(decode(link)?);
    Ok(serde_json::to_string(&settings)?)
}

/// A parsed story, as JSON. Its JavaScript type is `Telling` in `web/pure/types.js`.
#[derive(Serialize)]
struct Story<'a> {
    title: &'a str,
    hook: &'a str,
    shelf: &'a str,
    tags: &'a [String],
    level: Option<&'static str>,
    link: String,
    action_lines: &'a [u32],
    rules: Vec<&'static str>,
    sources: &'a [String],
    #[serde(skip_serializing_if = "<[Field]>::is_empty")]
    challenge_fields: &'a [Field],
    problems: Vec<Problem>,
    cards: &'a [Card],
    formatted: &'a [Formatted],
}

#[derive(Serialize)]
struct Problem {
    #[serde(flatten)]
    problem: StoryProblem,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    warning: bool,
}

/// The errors, then the warnings.
fn problems(story: &ParsedStory) -> Vec<Problem> {
    let errors = story.problems.iter().map(|error| (error.clone(), false));
    let warnings = story.warnings().into_iter().map(|warning| (warning, true));
    let all = errors.chain(warnings);
    all.map(|(problem, warning)| Problem { problem, warning })
        .collect()
}

impl<'a> Story<'a> {
    fn from_parsed(story: &'a ParsedStory) -> Self {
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
            problems: problems(story),
            cards: &story.cards,
            formatted: &story.formatted,
        }
    }
}
