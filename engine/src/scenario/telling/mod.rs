//! A story as its author writes it: Markdown that reads well where nothing runs it. A card is a heading, the
//! actions that lead to it, as code, and its words; it is shown once its actions are done. What is wrong is told
//! with its line, and the rest of the story can still be seen. Must never play anything.

mod markdown;
pub(super) mod text;

use super::pasted::find_link;
use super::problem::Problem;
use super::run::{Run, Story};
use super::stories::BuiltIn;
use crate::error::InputError;
use crate::vsr::mutation::Mutation;
use text::StoryText;
pub use text::{Answer, CARD_WORDS_MAX, Card, Invite, STORY_BYTES_MAX, StoryProblem};

/// A story with the words that tell it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Telling {
    /// Its title.
    pub title: String,
    /// The line that makes curious.
    pub hook: String,
    /// The library section, from `Topic:` or `Shelf:`. Empty if there is none.
    pub shelf: String,
    /// Search terms, most relevant first.
    pub tags: Vec<String>,
    /// `beginner`, `intermediate` or `advanced`.
    pub level: Option<&'static str>,
    /// The run, with the actions of all cards as its story.
    pub run: Run,
    /// The cards, in order.
    pub cards: Vec<Card>,
    /// The rules that it is about.
    pub rules: Vec<Mutation>,
    /// Where it comes from.
    pub sources: Vec<String>,
    /// What could not be read, or will not be seen, by lines.
    pub problems: Vec<StoryProblem>,
}

impl Telling {
    /// Reads the text of a story.
    ///
    /// # Errors
    /// If it is none: too long, or without a title and cards.
    pub fn read(text: &str) -> Result<Self, InputError> {
        let mut story = StoryText::read(text)?;
        let (line, settings) = std::mem::take(&mut story.settings);
        let mut run = match read_settings(&settings) {
            Ok(run) => run,
            Err(problem) => {
                story.wrong(line, problem);
                Run::default()
            }
        };
        for (line, action) in story.actions.clone() {
            if let Err(problem) = action.check(run.cluster) {
                story.wrong(line, problem);
            }
        }
        for (line, action) in std::mem::take(&mut story.invited) {
            if let Err(problem) = action.check(run.cluster) {
                story.wrong(line, problem);
            }
        }
        run.story = Story::own(story.actions.iter().map(|&(_, action)| action).collect());
        if story.problems.is_empty()
            && let Err(error) = run.validate()
        {
            story.wrong(line, Problem::new(error.found, error.expected));
        }
        Ok(Self::of(story, run))
    }

    fn of(mut story: StoryText, run: Run) -> Self {
        story.problems.sort_by_key(|problem| problem.line);
        Self {
            title: story.title,
            hook: story.hook,
            shelf: story.shelf,
            tags: story.tags,
            level: story.level,
            run,
            cards: story.cards,
            rules: story.rules,
            sources: story.sources,
            problems: story.problems,
        }
    }
}

impl BuiltIn {
    /// The story with its words; its Run is the one that links name.
    #[must_use]
    pub fn telling(&self) -> Telling {
        Telling::of(self.parts(), self.run())
    }
}

/// The link that says what cluster it is, with or without its `v=1`.
fn read_settings(text: &str) -> Result<Run, Problem> {
    if text.is_empty() {
        return Ok(Run::default());
    }
    let link = if text.contains("v=") {
        text.to_owned()
    } else {
        format!("v=1&{}", text.trim_matches(['`', ' ']))
    };
    let run = find_link(&link)
        .map_err(|error| Problem::new(error.found, error.expected))?
        .run;
    if run.story.actions().is_empty() && run.acts.is_empty() {
        Ok(run)
    } else {
        Err(Problem::new(
            "settings that include a script",
            "settings only (put the actions in cards)",
        ))
    }
}

#[cfg(test)]
mod tests;
