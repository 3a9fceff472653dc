//! The slider of a figure's `adjust` attribute: a range of a setting, or of a fault's start or length.

use serde::Serialize;

use super::FaultHandle;
use super::quantity::FaultQuantity;
use crate::error::InputError;
use crate::scenario::duration::{duration_text, parse_duration};
use crate::scenario::{
    Problem, Run, Setting, SettingRange, SliderUnit, Verb, encode, excerpt_for_error, range_ends,
    write_acts,
};
use crate::trace::labels::capitalised;

pub(super) const WHAT: &str = "adjust";
/// Ten minutes. The curve replays the run about a hundred times.
pub(super) const HORIZON_MAX: u64 = 60_000;

/// What the reader of a figure can drag.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "FigureSlider"))]
pub struct Slider {
    /// Such as `Length of the partition`.
    label: String,
    /// The words before a value, such as `Partition of`.
    lead: String,
    unit: SliderUnit,
    min: u64,
    max: u64,
    /// The run's own value, or the end of the range that is nearest to it.
    start: u64,
    /// Whether it is a fault's length.
    is_length: bool,
}

/// The run at one position of a slider.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Adjusted {
    /// Its URL, without the actions.
    cluster: String,
    acts: String,
    /// The last tick that it has in common with the author's run. Null if it is that run.
    shared: Option<u64>,
    /// Null for a setting.
    fault: Option<FaultHandle>,
}

enum Target {
    Settings(SettingRange),
    Fault(FaultQuantity),
}

/// A parsed `adjust` attribute.
pub struct Adjustment<'a> {
    run: &'a Run,
    target: Target,
    min: u64,
    max: u64,
}

impl<'a> Adjustment<'a> {
    /// Reads `heartbeat-wait=1s..6s` or `300.length=0.1s..10s`.
    ///
    /// # Errors
    /// If the run has no such quantity, or the range is not one.
    pub fn parse(run: &'a Run, text: &str) -> Result<Self, InputError> {
        let typed = text.trim().to_lowercase();
        let (key, range) = typed.split_once(['=', ',']).unwrap_or((&typed, ""));
        let range = story_range(range).map_err(|it| it.at(WHAT))?;
        let (target, min, max) = if FaultQuantity::is_key(key) {
            let quantity = FaultQuantity::find(run, WHAT, key)?;
            let ends = range_ends(&range).map_err(|it| it.at(WHAT))?;
            let [min, max] =
                ends.map(|end| parse_duration(end, 0, HORIZON_MAX).map_err(|it| it.at(WHAT)));
            // Nothing happens at tick 0 or lasts no time, but a range from there is plain enough.
            let least = if quantity.is_length {
                quantity.fault.least_length
            } else {
                1
            };
            (Target::Fault(quantity), min?.max(least), max?)
        } else {
            let line = format!("{}, {range}", key.replace('/', " and "));
            let range = SettingRange::parse(&line).map_err(|it| it.at(WHAT))?;
            let unit = range.settings[0].slider_unit();
            if range.settings.iter().any(|it| it.slider_unit() != unit) {
                return Err(InputError::new(
                    WHAT,
                    excerpt_for_error(key),
                    "settings with one unit",
                ));
            }
            if let Some(setting) = range.settings.iter().find(|&&it| is_set_by_action(run, it)) {
                let found = format!("an action of the run also sets {}", setting.name());
                return Err(InputError::new(
                    WHAT,
                    found,
                    "a setting that stays the same throughout the run",
                ));
            }
            let (min, max) = (range.min.into(), range.max.into());
            (Target::Settings(range), min, max)
        };
        if min >= max {
            let expected = "a range from a lower value to a higher one";
            return Err(InputError::new(WHAT, excerpt_for_error(text), expected));
        }
        Ok(Self {
            run,
            target,
            min,
            max,
        })
    }

    /// The slider of a figure that stops at tick `horizon`.
    ///
    /// # Errors
    /// If an end of the range gives no valid run, or the figure stops too early or too late.
    pub fn slider(&self, horizon: u64) -> Result<Slider, InputError> {
        let ends = [self.at(self.min)?, self.at(self.max)?];
        let earliest = ends[1].fault.as_ref().map_or(1, |it| it.from.0 + 1);
        if !(earliest..=HORIZON_MAX).contains(&horizon) {
            let [first, last] =
                [earliest, HORIZON_MAX].map(|it| format!("tick {it} ({})", duration_text(it)));
            let expected = match horizon < earliest {
                true => format!("at least {first}, so that everything can begin"),
                false => format!("at most {last}"),
            };
            return Err(InputError::new(
                "the run's length (to)",
                duration_text(horizon),
                expected,
            ));
        }
        let (label, lead, unit, own) = match &self.target {
            Target::Fault(quantity) => {
                let word = if quantity.is_length { "of" } else { "at" };
                let lead = capitalised(format!("{} {word}", quantity.fault.noun));
                (
                    quantity.label(),
                    lead,
                    SliderUnit::Ticks,
                    quantity.value_of(&quantity.fault),
                )
            }
            Target::Settings(SettingRange { settings, .. }) => {
                let label = match settings[..] {
                    [only] => label_of(only),
                    _ => {
                        let labels = settings.iter().map(|&it| label_of(it).to_lowercase());
                        capitalised(Vec::from_iter(labels).join(" and "))
                    }
                };
                let own = settings[0].read(self.run).into();
                (
                    label.clone(),
                    format!("{label} of"),
                    settings[0].slider_unit(),
                    Some(own),
                )
            }
        };
        Ok(Slider {
            label,
            lead,
            unit,
            min: self.min,
            max: self.max,
            start: own.unwrap_or(self.max).clamp(self.min, self.max),
            is_length: matches!(&self.target, Target::Fault(it) if it.is_length),
        })
    }

    /// # Errors
    /// If the run is invalid with this value.
    pub fn at(&self, value: u64) -> Result<Adjusted, InputError> {
        let (mut run, start, fault) = match &self.target {
            Target::Fault(quantity) => {
                let edited = quantity.apply(self.run, WHAT, value)?;
                (edited.run, edited.start.map(|it| it.0), edited.fault)
            }
            Target::Settings(range) => {
                let run = range.apply(self.run, value.try_into().unwrap_or(u32::MAX));
                (run.map_err(|it| it.at(WHAT))?, Some(0), None)
            }
        };
        let acts = write_acts(&std::mem::take(&mut run.acts));
        (run.at, run.expected_hash) = (None, None);
        Ok(Adjusted {
            cluster: encode(&run),
            acts,
            shared: start.map(|it| it.saturating_sub(1)),
            fault,
        })
    }
}

/// Rewrites `1..6s` as a story's `Input:` line has it: `1s to 6s`. A unit that is given once applies to both ends.
fn story_range(range: &str) -> Result<String, Problem> {
    let mut separators = ["..=", "...", "..", "…", "–"].into_iter();
    let separator = separators.find(|it| range.contains(it));
    let range = separator.map_or(range.into(), |it| range.replacen(it, " to ", 1));
    let [min, max] = range_ends(&range)?.map(|it| it.replace(' ', ""));
    let is_number = |it: char| it.is_ascii_digit() || it == '.';
    let unit = match min.chars().all(is_number) {
        true => max.trim_start_matches(is_number),
        false => "",
    };
    let zero = |end: &str| if end.starts_with('.') { "0" } else { "" };
    Ok(format!("{}{min}{unit} to {}{max}", zero(&min), zero(&max)))
}

/// From that action on, the run would not have the slider's value.
pub(super) fn is_set_by_action(run: &Run, setting: Setting) -> bool {
    let scripted = run.story.actions().iter().map(|it| it.action);
    let mut actions = scripted.chain(run.acts.iter().map(|it| it.action));
    actions.any(|it| matches!(it.verb, Verb::Set(other, _) if other == setting))
}

/// A figure has no heading that names the setting's topic.
pub(super) fn label_of(setting: Setting) -> String {
    match setting {
        Setting::PartitionStability | Setting::UnpartitionStability => {
            format!("{} of partitions", setting.label())
        }
        _ => setting.label().into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explain::edit::offers::{SliderOffer, offers};
    use crate::scenario::decode;

    const CUT: &str = "300.cut.0-12_720.join.0-12";

    fn run_of(acts: &str) -> Run {
        decode(&format!("v=1&seed=211&act={acts}")).unwrap()
    }

    fn slider(acts: &str, text: &str, horizon: u64) -> Result<Slider, String> {
        let run = run_of(acts);
        let slider = Adjustment::parse(&run, text).and_then(|it| it.slider(horizon));
        slider.map_err(|it| it.to_string())
    }

    #[test]
    fn a_range_is_read_as_people_type_it() {
        let ends = |text| slider(CUT, text, 1_500).map(|it| (it.min, it.start, it.max));
        for text in [
            "heartbeat-wait=1s..6s",
            " Heartbeat-Wait = 1 s to 6 s",
            "heartbeat-wait, 100-600",
            "heartbeat-wait=1s..=6000ms",
            "heartbeat-wait=1s–6s",
        ] {
            assert_eq!(ends(text), Ok((100, 500, 600)), "{text}");
        }
        for text in [
            "300.length=0.1s..10s",
            "300.Length = 100 ms to 10 S",
            "300.cut.0-12.length=10..1000",
        ] {
            assert_eq!(ends(text), Ok((10, 420, 1_000)), "{text}");
        }
        assert_eq!(ends("300.length=0..2s"), Ok((1, 200, 200)));
        assert_eq!(ends("300.length=.5..10s"), Ok((50, 420, 1_000)));
        assert_eq!(ends("loss=1..10 %"), Ok((10_000, 10_000, 100_000)));
    }

    #[test]
    fn a_wrong_slider_names_its_cause() {
        let several = "300.crash.0_300.crash.1_400.send.c0.hi_900.restart.0_1000.crash.0";
        for (acts, text, horizon, cause) in [
            (CUT, "", 1_500, "a range such as"),
            (CUT, "retry/loss=1..6", 1_500, "one unit"),
            ("5.set.loss.100", "loss=0..1", 1_500, "also sets loss"),
            (
                CUT,
                "hearbeat-wait=1s..6s",
                1_500,
                "expected heartbeat-wait",
            ),
            (CUT, "replicas=3..7", 1_500, "use vary"),
            (
                CUT,
                "heartbeat-wait=6s..1s",
                1_500,
                "a lower value to a higher",
            ),
            (CUT, "heartbeat-wait=3s", 1_500, "a range such as"),
            (CUT, "heartbeat-wait=1s..soon", 1_500, "soon"),
            (CUT, "delay-min=1..50", 1_500, "at the slider's end"),
            (CUT, "301.length=1s..2s", 1_500, "expected 300.length"),
            (CUT, "300.size=1s..2s", 1_500, ".start or .length"),
            (
                CUT,
                "300.start=1s..20s",
                1_500,
                "15 s; expected at least tick 2001",
            ),
            (CUT, "300.length=1s..2s", 60_001, "at most tick 60000"),
            (
                several,
                "300.length=1s..2s",
                1_500,
                "300.crash.0.length or 300.crash.1.length",
            ),
            (several, "400.length=1s..2s", 1_500, "expected 400.start"),
            (several, "300.crash.0.length=1s..9s", 1_500, "at most 7 s"),
        ] {
            let error = slider(acts, text, horizon).unwrap_err();
            assert!(error.contains(cause), "{text}: {error}");
        }
    }

    #[test]
    fn a_value_gives_the_run_that_one_would_write() {
        let run = run_of(CUT);
        for (text, value, url) in [
            ("300.length=1s..9s", 700, "act=300.cut.0-12_1000.join.0-12"),
            ("300.start=1s..9s", 150, "act=150.cut.0-12_570.join.0-12"),
            ("retry=1s..9s", 150, &format!("retry=150&act={CUT}")),
            (
                "delay-min/delay-mean=1..9",
                8,
                &format!("delay-min=8&delay-mean=8&act={CUT}"),
            ),
        ] {
            let it = Adjustment::parse(&run, text).unwrap().at(value).unwrap();
            let adjusted = decode(&format!("{}&act={}", it.cluster, it.acts));
            assert_eq!(adjusted, decode(&format!("v=1&seed=211&{url}")), "{text}");
        }
    }

    #[test]
    fn every_offer_is_a_valid_slider_that_includes_the_runs_own_value() {
        for url in [
            format!("act={CUT}"),
            "faults=chaos&replicas=5&act=5.crash.0_5.crash.1_9.restart.0_40.crash.0_50.clog.0to1.2".into(),
            "heartbeat-wait=30&heartbeat=10&pipeline=5&act=2000.pause.0_2003.resume.0_2100.send.c0.hi".into(),
        ] {
            let run = decode(&format!("v=1&{url}")).unwrap();
            let offers = offers(&run, 0, "");
            assert!(offers.len() > 50 && offers[0].is_length, "{url}");
            for SliderOffer { key, min, max, horizon, .. } in offers {
                let adjustment = Adjustment::parse(&run, &format!("{key}={min}..{max}")).unwrap();
                let slider = adjustment.slider(horizon).unwrap();
                let it = adjustment.at(slider.start).unwrap();
                let is_endless = matches!(&adjustment.target, Target::Fault(it) if it.value_of(&it.fault).is_none());
                let own = decode(&format!("{}&act={}", it.cluster, it.acts));
                assert!(is_endless || own.as_ref() == Ok(&run), "{key} in {url}");
            }
        }
    }

    #[test]
    fn an_offer_lasts_through_the_script_and_through_what_was_played() {
        let horizons = |url: &str, played| {
            let run = decode(&format!("v=1&{url}")).unwrap();
            offers(&run, played, "").iter().map(|it| it.horizon).min()
        };
        assert!(horizons("do=3000.crash.0_a900.restart.0", 0) > Some(4_400));
        assert_eq!(horizons("faults=chaos", 4_000), Some(4_000));
        assert_eq!(horizons("faults=chaos", 400_000), Some(6_000));
    }

    #[test]
    fn of_very_many_faults_the_first_and_the_edited_one_are_offered() {
        let pauses = (1..=200).map(|it| format!("{0}0.pause.0_{0}5.resume.0", 2 * it));
        let run = run_of(&Vec::from_iter(pauses).join("_"));
        let offers = offers(&run, 0, "3000.pause.0");
        assert!(offers.len() < 120 && offers.iter().any(|it| it.key == "3000.length"));
    }
}
