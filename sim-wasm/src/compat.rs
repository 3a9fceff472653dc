//! Rust functions of earlier releases. They are not exported to JavaScript, which would link the story parser and all
//! story text into the module. The page uses `story-wasm` instead.

use engine::scenario::{BUILT_IN, ParsedStory, encode};
use serde_json::{Value, json};
use wasm_bindgen::{JsError, JsValue};

/// Parses a story file.
///
/// # Errors
/// If the text is not a story.
pub fn read_story(text: &str) -> Result<JsValue, JsError> {
    crate::to_js(&story(None, &ParsedStory::read(text)?))
}

/// All built-in stories, with their names.
///
/// # Errors
/// Only if serialization fails.
pub fn built_in_stories() -> Result<JsValue, JsError> {
    let stories = BUILT_IN.iter().map(|it| story(Some(it.name), &it.parse()));
    crate::to_js(&stories.collect::<Vec<_>>())
}

fn story(name: Option<&str>, story: &ParsedStory) -> Value {
    json!({
        "name": name,
        "title": story.title,
        "hook": story.hook,
        "shelf": story.shelf,
        "link": encode(&story.run),
        "rules": story.rules.iter().map(|rule| rule.name()).collect::<Vec<_>>(),
        "sources": story.sources,
        "problems": story.problems,
        "cards": story.cards,
    })
}
