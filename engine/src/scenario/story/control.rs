//! Parses the lines that give a card a control: `Input:`, `Button:` and `Fuzz:`. Stories of earlier
//! releases may have prose with these labels, so a line that does not parse is narration.

use serde::Serialize;

use super::ParsedStory;
use super::marks::{MarkedCard, split_quotation};
use super::values::normalize_typography;
use crate::scenario::link::defaults_for;
use crate::scenario::mutations::parse_mutation;
use crate::scenario::problem::Problem;
use crate::scenario::run::Run;
use crate::scenario::setting::{Setting, SettingRange, Syntax};

const SEED: &str = "seed";

/// Adds what a card's controls take from the story's run.
pub(super) fn complete(marked: &mut MarkedCard, story: &ParsedStory) {
    if let Some(input) = &mut marked.input {
        input.start_from(&story.run);
    }
    if marked.button.is_some() {
        let card = story.cards.iter().take(marked.card).next_back();
        let done = card.map_or(0, |it| it.after_actions);
        let next = story.run.story.actions().get(done);
        marked.button_action = next.map(|it| it.action.to_string());
    }
}

/// A value of the run that the reader can change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct CardInput {
    label: String,
    /// The URL keys that take the value.
    keys: Vec<&'static str>,
    /// The story's own value.
    start: String,
    /// Absent for the seed, which is typed.
    slider: Option<CardSlider>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct CardSlider {
    min: u32,
    max: u32,
    /// What the story's URL means without the key.
    default: u32,
    /// Whether the values are ticks.
    is_duration: bool,
}

impl CardInput {
    /// Reads `seed` or `heartbeat-wait, 1 s to 5 s`, after an optional label in quotation marks.
    pub(super) fn parse(value: &str) -> Option<Self> {
        let (label, rest) = split_quotation(value).unzip();
        let text = normalize_typography(rest.unwrap_or(value)).to_lowercase();
        let text = text.trim_matches([' ', ',', '.']);
        let input = |name: &str, keys, slider| Self {
            label: label.unwrap_or(name).to_owned(),
            keys,
            start: String::new(),
            slider,
        };
        if text == SEED {
            return Some(input("Seed", vec![SEED], None));
        }
        let SettingRange { settings, min, max } = SettingRange::parse(text).ok()?;
        let is_whole = |it: &Setting| !it.is_probability();
        let first = settings.first().filter(|_| settings.iter().all(is_whole))?;
        let slider = CardSlider {
            min,
            max,
            default: 0,
            is_duration: matches!(first.syntax(), Syntax::Ticks(..)),
        };
        let keys = settings.iter().map(|it| it.name()).collect();
        Some(input(first.label(), keys, Some(slider)))
    }

    fn settings(&self) -> impl Iterator<Item = Setting> {
        self.keys.iter().filter_map(|key| Setting::from_name(key))
    }

    fn value_in(&self, run: &Run) -> u64 {
        let first = self.settings().next();
        first.map_or(run.seed, |it| it.read(&run.values).into())
    }

    fn start_from(&mut self, run: &Run) {
        self.start = self.value_in(run).to_string();
        let first = self.settings().next();
        if let (Some(slider), Some(first)) = (&mut self.slider, first) {
            slider.default = first.read(&defaults_for(run).0);
        }
    }

    /// Checks that the slider includes the story's own value, and that both its ends give a valid run.
    pub(super) fn check(&self, run: &Run) -> Result<(), Problem> {
        let Some(CardSlider { min, max, .. }) = self.slider else {
            return Ok(());
        };
        let own = self.value_in(run);
        if !(u64::from(min)..=u64::from(max)).contains(&own) {
            let expected = format!("a range that includes the story's {}={own}", self.keys[0]);
            return Err(Problem::new(
                format!("a slider from {min} to {max}"),
                expected,
            ));
        }
        let settings = self.settings().collect();
        let range = SettingRange { settings, min, max };
        range.apply(run, min)?;
        range.apply(run, max)?;
        Ok(())
    }
}

/// Reads the label of a `Button:` line, which must be all in quotation marks.
pub(super) fn parse_button(value: &str) -> Option<String> {
    let (label, rest) = split_quotation(value)?;
    let is_all = rest.trim_matches([' ', '.']).is_empty();
    is_all.then(|| label.to_owned())
}

/// The search that a card runs in the cluster's place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct CardFuzz {
    /// The rule to disable.
    rule: &'static str,
    stage: CardFuzzStage,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
enum CardFuzzStage {
    Search,
    Shrink,
    Steps,
    Fixed,
}

impl CardFuzz {
    /// Reads `m06` or `m06, shrink`.
    pub(super) fn parse(value: &str) -> Option<Self> {
        let (rule, stage) = value.split_once([',', ' ']).unwrap_or((value, ""));
        let stage = match stage.trim() {
            "" | "search" => CardFuzzStage::Search,
            "shrink" => CardFuzzStage::Shrink,
            "steps" => CardFuzzStage::Steps,
            "fixed" => CardFuzzStage::Fixed,
            _ => return None,
        };
        let rule = parse_mutation(rule.strip_prefix('m')?).ok()?.name();
        Some(Self { rule, stage })
    }
}
