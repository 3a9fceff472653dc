//! The sliders that Share offers for a figure of a run, each with a range that is valid in that run.

use serde::Serialize;

use super::FaultHandle;
use super::quantity::FaultQuantity;
use super::slider::{HORIZON_MAX, WHAT, is_set_by_action, label_of};
use crate::scenario::duration::duration_text;
use crate::scenario::{Run, Setting, SettingRange, SliderUnit, Topic, Trigger, millionths_to_text};

/// What the range of a fault covers, unless the fault needs more.
const SPAN_TICKS: u64 = 1000;
/// Playing on does not make a figure longer than this, since each point of its curve is a replay.
const PLAYED_MAX: u64 = 6000;
/// Each offer of a fault edits the whole run twice.
const FAULT_OFFERS_MAX: usize = 40;

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct SliderOffer {
    pub(super) key: String,
    label: String,
    /// The ends of its range, as one would type them.
    pub(super) min: String,
    pub(super) max: String,
    /// Where a figure should stop, for the run to recover at any value.
    pub(super) horizon: u64,
    /// Of a setting.
    topic: Option<Topic>,
    /// The actions that begin its fault.
    acts: Vec<String>,
    pub(super) is_length: bool,
}

/// A slider for each fault's length and start, and then for each setting. The author has seen the run up to tick
/// `played`. Of very many faults, only the first ones are offered, and the one that begins with the action `edited`.
#[must_use]
pub fn offers(run: &Run, played: u64, edited: &str) -> Vec<SliderOffer> {
    let faults = FaultQuantity::all(run);
    let ends = faults.iter().filter_map(|it| it.fault.until);
    let ticks = ends.chain(run.acts.iter().map(|it| it.tick));
    let last = ticks.map(|it| it.0).fold(script_end(run), u64::max);
    let failover = u64::from(super::failover_ticks(run));
    let horizon = |end: u64| {
        let needed = end.max(last) + failover;
        needed
            .max(played.clamp(SPAN_TICKS, PLAYED_MAX))
            .next_multiple_of(100)
    };
    let is_offered = |(index, it): &(usize, &FaultQuantity)| {
        *index < FAULT_OFFERS_MAX || it.fault.acts.iter().any(|act| act == edited)
    };
    let of_faults = faults
        .iter()
        .enumerate()
        .filter(is_offered)
        .filter_map(|(_, quantity)| {
            let FaultHandle {
                from, until, acts, ..
            } = &quantity.fault;
            let [min, max] = fault_range(run, quantity)?;
            let other = if quantity.is_length {
                from.0
            } else {
                until.map_or(0, |it| it.0 - from.0)
            };
            Some(SliderOffer {
                key: quantity.key(),
                label: quantity.menu_label(),
                min: duration_text(min),
                max: duration_text(max),
                horizon: horizon(max + other),
                topic: None,
                acts: acts.clone(),
                is_length: quantity.is_length,
            })
        });
    let mut settings =
        Vec::from_iter(Setting::all().filter(|&it| it.is_numeric() && !is_set_by_action(run, it)));
    vsr::collections::sort_by_key(&mut settings, |it| {
        (it.topic() != Topic::Timeouts, it.topic(), *it as usize)
    });
    let of_settings = settings.into_iter().filter_map(|setting| {
        let [min, max] = setting_range(run, setting)?;
        let longer = if setting.is_timeout() {
            max - setting.read(run)
        } else {
            0
        };
        Some(SliderOffer {
            key: setting.name().into(),
            label: label_of(setting),
            min: typed(setting.slider_unit(), min),
            max: typed(setting.slider_unit(), max),
            horizon: horizon(last + u64::from(longer)),
            topic: Some(setting.topic()),
            acts: Vec::new(),
            is_length: false,
        })
    });
    let all = of_faults.chain(of_settings);
    Vec::from_iter(all.filter(|it| it.horizon <= HORIZON_MAX))
}

/// The earliest tick at which a story's script can end. Its conditions may take longer.
fn script_end(run: &Run) -> u64 {
    (run.story.actions().iter()).fold(0, |tick, it| match it.trigger {
        Trigger::At(at) => tick.max(at.0),
        Trigger::After(ticks) => tick + u64::from(ticks),
        Trigger::When(_) => tick,
    })
}

/// It stops where the fault meets another.
fn fault_range(run: &Run, quantity: &FaultQuantity) -> Option<[u64; 2]> {
    let own = quantity.value_of(&quantity.fault);
    let (first, last) = match quantity.is_length {
        true => (
            0,
            own.map_or(0, |it| (it + it / 4).next_multiple_of(SPAN_TICKS / 2)),
        ),
        false => (own?.saturating_sub(SPAN_TICKS / 2) / 100 * 100, 0),
    };
    let reach = |ticks| quantity.value_of(&quantity.nearest(run, WHAT, ticks).ok()?.fault?);
    let min = reach(first.max(10).min(own.unwrap_or(u64::MAX)))?;
    let max = reach(last.max(first + SPAN_TICKS))?;
    (min < max).then_some([min, max])
}

/// From a fifth of a timeout to twice it, and otherwise the range of the setting's slider in the page.
fn setting_range(run: &Run, setting: Setting) -> Option<[u32; 2]> {
    let (own, (low, high)) = (setting.read(run), setting.range().into_inner());
    let wanted = match setting.slider_max() {
        _ if setting.is_timeout() => [own / 5, 2 * own],
        Some(most) => [low, most.max(own)],
        None if setting.is_probability() || own == 0 => [low, high],
        None => [own / 4, 4 * own],
    };
    let range = SettingRange {
        settings: vec![setting],
        min: low,
        max: high,
    };
    // Another setting may limit this one, so each end comes nearer to the run's own value until it is valid.
    let [min, max] = wanted.map(|end| {
        let nearer = |&it: &u32| (it.abs_diff(own) > 1).then(|| it.midpoint(own));
        let mut values = std::iter::successors(Some(end.clamp(low, high)), nearer);
        values
            .find(|&it| range.apply(run, it).is_ok())
            .unwrap_or(own)
    });
    (min < max).then_some([min, max])
}

fn typed(unit: SliderUnit, value: u32) -> String {
    match unit {
        SliderUnit::Ticks => duration_text(value.into()),
        SliderUnit::Percent => format!("{}%", millionths_to_text(value * 100)),
        SliderUnit::Count => value.to_string(),
    }
}
