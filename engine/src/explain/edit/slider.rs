//! The slider of a figure's `adjust` attribute: a range of a setting, or of a fault's start or length.

use serde::Serialize;

use super::FaultHandle;
use super::quantity::FaultQuantity;
use crate::error::InputError;
use crate::scenario::duration::{duration_text, parse_duration};
use crate::scenario::{
    Run, Setting, SettingRange, SliderUnit, Topic, encode, excerpt_for_error, millionths_to_text,
    range_ends, write_acts,
};
use crate::trace::labels::capitalised;

const WHAT: &str = "adjust";
/// Ten minutes. The curve replays the run about a hundred times.
const HORIZON_MAX: u64 = 60_000;
/// What a proposed range of a fault covers, unless the fault needs more.
const SPAN_TICKS: u64 = 1000;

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

/// A slider that Share offers for a run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct SliderOffer {
    key: String,
    label: String,
    /// The ends of its range, as one would type them.
    min: String,
    max: String,
    /// Where a figure should stop, for the run to recover at any value.
    horizon: u64,
    /// Of a setting.
    topic: Option<Topic>,
    /// The actions that begin its fault.
    acts: Vec<String>,
    is_length: bool,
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
        let text = text.trim();
        let (target, min, max) = if FaultQuantity::is_key(text) {
            let (key, range) = text.split_once(['=', ',', ' ']).unwrap_or((text, ""));
            let quantity = FaultQuantity::find(run, WHAT, key)?;
            let range = range.trim_start_matches(['=', ' ']).to_lowercase();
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
            let range = SettingRange::parse(&text.to_lowercase()).map_err(|it| it.at(WHAT))?;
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
            let expected = match earliest {
                1 => format!("a tick from 1 to {HORIZON_MAX}"),
                _ => format!("a tick from {earliest}, when the fault has begun, to {HORIZON_MAX}"),
            };
            return Err(InputError::new("to", horizon.to_string(), expected));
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
                let labels = Vec::from_iter(settings.iter().map(|it| it.label().to_lowercase()));
                let label = match settings[..] {
                    [only] => only.label().to_owned(),
                    _ => capitalised(labels.join(" and ")),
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

fn typed(unit: SliderUnit, value: u64) -> String {
    match unit {
        SliderUnit::Ticks => duration_text(value).replace(' ', ""),
        SliderUnit::Percent => millionths_to_text(value.try_into().unwrap_or(0)),
        SliderUnit::Count => value.to_string(),
    }
}

/// A slider for each fault's length and start, and then for each setting, with a range that is valid in this run.
#[must_use]
pub fn offers(run: &Run) -> Vec<SliderOffer> {
    let faults = FaultQuantity::all(run);
    let ends = faults
        .iter()
        .map(|it| it.fault.until.unwrap_or(it.fault.from).0);
    let last = ends
        .chain(run.acts.iter().map(|it| it.tick.0))
        .max()
        .unwrap_or(0);
    let failover = u64::from(super::failover_ticks(run));
    let horizon = |end: u64| {
        (end.max(last) + failover)
            .max(SPAN_TICKS)
            .next_multiple_of(100)
    };
    let of_faults = faults.iter().filter_map(|quantity| {
        let FaultHandle { from, until, .. } = quantity.fault;
        let length = until.map_or(0, |it| it.0 - from.0);
        let wanted = match quantity.is_length {
            true => [
                10.min(length.max(1)),
                (length + length / 4)
                    .next_multiple_of(SPAN_TICKS / 2)
                    .max(SPAN_TICKS),
            ],
            false => {
                let first = from.0.saturating_sub(SPAN_TICKS / 2) / 100 * 100;
                [first.max(10).min(from.0), first + SPAN_TICKS]
            }
        };
        let reach = |ticks| quantity.value_of(&quantity.nearest(run, WHAT, ticks).ok()?.fault?);
        let min = if until.is_none() && quantity.is_length {
            10
        } else {
            wanted[0]
        };
        let (min, max) = (reach(min)?, reach(wanted[1])?);
        (min < max).then(|| SliderOffer {
            key: quantity.key(),
            label: format!("{} at {}", quantity.label(), duration_text(from.0)),
            min: typed(SliderUnit::Ticks, min),
            max: typed(SliderUnit::Ticks, max),
            horizon: horizon(max + if quantity.is_length { from.0 } else { length }),
            topic: None,
            acts: quantity.fault.acts.clone(),
            is_length: quantity.is_length,
        })
    });
    let mut settings = Vec::from_iter(Setting::all().filter(|it| it.is_numeric()));
    vsr::collections::sort_by_key(&mut settings, |it| {
        (it.topic() != Topic::Timeouts, it.topic(), *it as usize)
    });
    let of_settings = settings.into_iter().filter_map(|setting| {
        let [min, max] = proposed_range(run, setting)?.map(u64::from);
        let longer = if setting.is_timeout() {
            max - u64::from(setting.read(run))
        } else {
            0
        };
        Some(SliderOffer {
            key: setting.name().into(),
            label: setting.label().into(),
            min: typed(setting.slider_unit(), min),
            max: typed(setting.slider_unit(), max),
            horizon: horizon(last + longer + SPAN_TICKS / 2),
            topic: Some(setting.topic()),
            acts: Vec::new(),
            is_length: false,
        })
    });
    Vec::from_iter(
        of_faults
            .chain(of_settings)
            .filter(|it| it.horizon <= HORIZON_MAX),
    )
}

/// From a fifth of a timeout to twice it, and otherwise the range of the setting's slider in the page.
fn proposed_range(run: &Run, setting: Setting) -> Option<[u32; 2]> {
    let (own, (low, high)) = (setting.read(run), setting.range().into_inner());
    let wanted = match setting.slider_max() {
        _ if setting.is_timeout() => [own / 5, 2 * own],
        Some(most) => [low, most.max(own)],
        None if setting.is_probability() => [low, high],
        None => [own / 4, 4 * own.max(2)],
    };
    let range = SettingRange {
        settings: vec![setting],
        min: low,
        max: high,
    };
    // Another setting may limit this one. The run's own value is valid, so halving the distance to it ends.
    let [min, max] = wanted.map(|end| {
        let nearer = |&it: &u32| {
            (it != own).then(|| {
                if it.abs_diff(own) == 1 {
                    own
                } else {
                    it.midpoint(own)
                }
            })
        };
        let mut values = std::iter::successors(Some(end.clamp(low, high)), nearer);
        values
            .find(|&it| range.apply(run, it).is_ok())
            .unwrap_or(own)
    });
    (min < max).then_some([min, max])
}

#[cfg(test)]
mod tests {
    use super::*;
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
        assert_eq!(ends("loss=0..10%"), Ok((0, 0, 100_000)));
    }

    #[test]
    fn a_wrong_slider_names_its_cause() {
        let several = "300.crash.0_300.crash.1_400.send.c0.hi_900.restart.0_1000.crash.0";
        for (acts, text, horizon, cause) in [
            (CUT, "", 1_500, "such as heartbeat-wait=1s..6s"),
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
                "to: 1500; expected a tick from 2001",
            ),
            (CUT, "300.length=1s..2s", 60_001, "to 60000"),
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
            let offers = offers(&run);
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
}
