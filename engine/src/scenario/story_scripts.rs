//! The settings and script of each built-in story, without its narration. `story=ID` in a URL is
//! resolved here, so the page's wasm engine needs neither the Markdown nor its parser.

use super::problem::Problem;
use super::suggest;

/// One line per story: id, settings, script. A test in `stories.rs` generates it from the Markdown.
const TABLE: &str = include_str!("../../stories/scripts.txt");

#[derive(Clone, Copy)]
pub(crate) struct StoryScript {
    pub(crate) name: &'static str,
    pub(super) settings: &'static str,
    pub(super) actions: &'static str,
}

impl StoryScript {
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        TABLE.lines().filter_map(|line| {
            let (name, rest) = line.split_once(' ')?;
            let (settings, actions) = rest.split_once(' ')?;
            Some(Self {
                name,
                settings,
                actions,
            })
        })
    }

    pub(crate) fn find(name: &str) -> Option<Self> {
        Self::all().find(|story| suggest::is_name(story.name, name))
    }

    pub(super) fn parse_name(name: &str) -> Result<Self, Problem> {
        Self::find(name).ok_or_else(|| {
            let names = || Self::all().map(|story| story.name);
            let all = format!("one of {}", names().collect::<Vec<_>>().join(", "));
            Problem::invalid(name, suggest::closest_or(name, names(), all))
        })
    }
}
