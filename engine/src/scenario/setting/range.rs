//! The range of a slider, as a story's `Input:` line and a figure's `adjust` attribute give it.

use super::{Setting, Syntax};
use crate::scenario::problem::Problem;
use crate::scenario::run::Run;
use crate::scenario::{excerpt_for_error, suggest};

/// Splits `1 s to 6 s` or `1-6` into its ends.
pub(crate) fn range_ends(text: &str) -> Result<[&str; 2], Problem> {
    let ends = text.split_once(" to ").or_else(|| text.split_once('-'));
    let (min, max) = ends.ok_or_else(|| Problem::invalid(text, "a range such as 1s..6s"))?;
    Ok([min.trim(), max.trim()])
}

/// Settings that take one value together, and the least and the greatest such value.
pub(crate) struct SettingRange {
    /// Never empty.
    pub(crate) settings: Vec<Setting>,
    pub(crate) min: u32,
    pub(crate) max: u32,
}

impl SettingRange {
    /// Reads `heartbeat-wait, 1 s to 6 s`, or `delay-min and delay-mean, 20 ms to 100 ms`.
    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        let malformed = || {
            Problem::invalid(
                text,
                "a setting and its range, such as heartbeat-wait=1s..6s",
            )
        };
        let digit = text.find(|it: char| it.is_ascii_digit());
        let (names, range) = text.split_at(digit.ok_or_else(malformed)?);
        let names = names.split([' ', ',']);
        let names = names.filter(|word| !["", "and", "from"].contains(word));
        let settings: Vec<Setting> = names.map(numeric_setting).collect::<Result<_, _>>()?;
        let first = settings.first().ok_or_else(malformed)?;
        let [min, max] = range_ends(range)?.map(|end| {
            let value = first.value_from_text("", end);
            value.map_err(|error| Problem::new(error.found, error.expected))
        });
        Ok(Self {
            min: min?,
            max: max?,
            settings,
        })
    }

    /// The run with this value of each setting.
    pub(crate) fn apply(&self, run: &Run, value: u32) -> Result<Run, Problem> {
        let mut run = run.clone();
        for setting in &self.settings {
            setting.check(value)?;
            setting.write(value, &mut run.values);
        }
        run.validate().map_err(|error| {
            let found = format!("at the slider's end, {} is {}", error.what, error.found);
            Problem::new(found, error.expected)
        })?;
        Ok(run)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(crate) enum SliderUnit {
    /// The value is in ppm.
    Percent,
    Ticks,
    Count,
}

impl Setting {
    /// Of a numeric setting.
    pub(crate) fn slider_unit(self) -> SliderUnit {
        match self.syntax() {
            Syntax::Ticks(..) => SliderUnit::Ticks,
            Syntax::Rate => SliderUnit::Percent,
            _ => SliderUnit::Count,
        }
    }

    /// Whether its values lie on a scale.
    pub(crate) fn is_numeric(self) -> bool {
        matches!(
            self.syntax(),
            Syntax::Ticks(..) | Syntax::Number(..) | Syntax::Rate
        )
    }
}

fn numeric_setting(name: &str) -> Result<Setting, Problem> {
    let found = Setting::from_name(name).filter(|it| it.is_numeric());
    found.ok_or_else(|| {
        let names = Setting::all()
            .filter(|it| it.is_numeric())
            .map(Setting::name);
        let some =
            "a time, a rate or a limit, such as heartbeat-wait. To compare other values, use vary";
        let found = format!("{} has no slider", excerpt_for_error(name));
        Problem::new(found, suggest::closest_or(name, names, some))
    })
}
