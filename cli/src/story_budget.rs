//! Limits the work of checking a story, and shows its progress. The editor's `check-budget.js` counts the same
//! ticks, so that both stop at the same line.

use engine::ids::Tick;
use engine::scenario::{ParsedStory, Question, Staging, StoryProblem};

use crate::output::progress::ProgressMeter;
use crate::story_runs::OUTCOME_TICKS;

/// Tick limit for the runs of all buttons and answers together, and for the story's own run.
pub(crate) const CHECK_TICKS_MAX: u64 = 1_000_000;

pub(crate) struct Budget {
    spent: u64,
    /// Where the limit was exceeded. Nothing after that is played.
    pub(crate) overrun: Option<StoryProblem>,
    progress: ProgressMeter,
}

impl Budget {
    pub(crate) fn new(story: &ParsedStory, staging: &Staging) -> Self {
        let choices = staging.questions.iter().map(|it| choice_count(story, it));
        let runs = choices.sum::<u64>() + staging.alternatives.len() as u64;
        Self {
            spent: 0,
            overrun: None,
            progress: ProgressMeter::new(Some(runs), "buttons and answers", None),
        }
    }

    /// Counts the ticks of the run that `line` describes. Returns whether checking may go on.
    pub(crate) fn spend(&mut self, ticks: u64, line: u32) -> bool {
        self.spent += ticks;
        if self.spent > CHECK_TICKS_MAX {
            self.overrun.get_or_insert_with(|| StoryProblem {
                line,
                found: format!(
"checking stopped here, as the buttons and answers take over {CHECK_TICKS_MAX} ticks in all"),
                expected: "fewer of them, or shorter waits".to_owned(),
            });
        }
        self.overrun.is_none()
    }

    /// Counts the most that a waiting card's runs can take: each outcome that pauses may extend them.
    pub(crate) fn spend_on_question(
        &mut self,
        story: &ParsedStory,
        question: &Question,
        asked_at: Tick,
    ) -> bool {
        let pauses = question.outcomes.iter().filter(|it| it.pauses).count() as u64;
        let each = asked_at.0 + u64::from(OUTCOME_TICKS) * (1 + pauses);
        self.spend(
            each * choice_count(story, question),
            story.cards[question.card - 1].line,
        )
    }

    pub(crate) fn finish_run(&self) {
        self.progress.step();
    }
}

impl Drop for Budget {
    fn drop(&mut self) {
        self.progress.bar.finish_and_clear();
    }
}

/// The reader may press any button, or none.
fn choice_count(story: &ParsedStory, question: &Question) -> u64 {
    story.cards[question.card - 1].invites.len() as u64 + 1
}
