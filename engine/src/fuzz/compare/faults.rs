//! Varies the start or the length of one of the run's faults, such as `300.length=1s,4.2s`. The fault editor makes the edits.

use serde::Serialize;

use super::{TICKS_MAX, duration_text};
use crate::error::InputError;
use crate::explain::edit::quantity::FaultQuantity;
use crate::explain::edit::{Edit, Edited, FaultHandle, edit};
use crate::scenario::duration::ticks_per_unit;
use crate::scenario::{Run, excerpt_for_error, ticks_from_text};

/// The length of a fault that never ends.
const FOREVER: &str = "forever";

/// Suggested lengths, in steps. They reach twice the heartbeat timeout, or twice the current length.
const LENGTH_STEPS: [u64; 6] = [1, 2, 4, 6, 8, 10];

/// The suggested starts are up to this many steps before and after the current one.
const START_STEPS: u64 = 3;

/// One fault's quantity in one variant.
#[derive(Clone, Debug)]
pub(super) struct FaultValue {
    pub(super) quantity: FaultQuantity,
    /// `None` is a fault that never ends.
    pub(super) ticks: Option<u64>,
}

/// A variant's run, and each varied fault as it was and as it is there.
pub(super) struct Retimed {
    pub(super) run: Run,
    pub(super) faults: Vec<(FaultHandle, FaultHandle)>,
}

impl FaultValue {
    pub(super) fn parse(quantity: &FaultQuantity, text: &str) -> Result<Self, InputError> {
        let is_endless = quantity.is_length && text.eq_ignore_ascii_case(FOREVER);
        let what = format!("vary {}", quantity.key());
        let ticks = (!is_endless).then(|| ticks_from_text(&what, text, 1, TICKS_MAX));
        Ok(Self {
            quantity: quantity.clone(),
            ticks: ticks.transpose()?,
        })
    }

    /// Such as `300.length=420`.
    pub(super) fn pair(&self) -> String {
        let value = self.ticks.map_or(FOREVER.into(), |it| it.to_string());
        format!("{}={value}", self.quantity.key())
    }

    /// Such as `partition lasts 4.2 s`.
    pub(super) fn label(&self, original: &Run) -> String {
        let (fault, value) = (&self.quantity.fault, value_text(self.ticks));
        let verb = match (self.quantity.is_length, is_only_one(original, fault)) {
            (true, _) => "lasts",
            (false, true) => "at",
            _ if self.ticks == Some(fault.from.0) => return name_of(original, fault),
            (false, false) => "moved to",
        };
        format!("{} {verb} {value}", name_of(original, fault))
    }

    /// `fault` is this value's fault as it is in `run`.
    fn apply(&self, run: &Run, fault: &FaultHandle) -> Result<Edited, InputError> {
        let what = format!("vary {}", self.quantity.key());
        let quantity = FaultQuantity {
            fault: fault.clone(),
            is_length: self.quantity.is_length,
        };
        if let Some(ticks) = self.ticks {
            return quantity.apply(run, &what, ticks);
        }
        let edited = edit(run, &fault.acts[0], Edit::End(None))
            .map_err(|error| InputError::new(&what, error.to_string(), "a shorter run"))?;
        match edited.fault.as_ref().and_then(|it| quantity.value_of(it)) {
            None => Ok(edited),
            Some(most) => {
                let found = format!("the {} has no room to last {FOREVER}", fault.noun);
                let expected = format!("at most {}", duration_text(most));
                Err(InputError::new(what, found, expected))
            }
        }
    }
}

/// Reads `1,2,4s` as `1s,2s,4s`. In any other mixture, a bare number would be ticks where the user meant a unit.
pub(super) fn share_unit<'a>(
    quantity: &FaultQuantity,
    values: impl Iterator<Item = &'a mut String>,
) -> Result<(), InputError> {
    fn unit_of(text: &str) -> &str {
        text.trim_start_matches(|it: char| it.is_ascii_digit() || it == '.')
            .trim()
    }
    let is_bare = |text: &str| !text.is_empty() && unit_of(text).is_empty();
    let has_unit = |text: &str| ticks_per_unit(unit_of(text)).is_some();
    let times = Vec::from_iter(values.filter(|it| is_bare(it) || has_unit(it)));
    let bare = times.iter().find(|it| is_bare(it));
    let Some((bare, first)) = bare.zip(times.iter().position(|it| has_unit(it))) else {
        return Ok(());
    };
    if first + 1 < times.len() {
        let found = format!("{} has no unit", excerpt_for_error(bare));
        let expected = "a unit on every value, or only on the last, such as 1,2,4s";
        return Err(InputError::new(
            format!("vary {}", quantity.key()),
            found,
            expected,
        ));
    }
    let unit = unit_of(times[first].as_str()).to_owned();
    for time in times.into_iter().take(first) {
        time.push_str(&unit);
    }
    Ok(())
}

fn value_text(ticks: Option<u64>) -> String {
    ticks.map_or(FOREVER.into(), duration_text)
}

fn is_only_one(run: &Run, fault: &FaultHandle) -> bool {
    let mut all = FaultQuantity::all(run).into_iter();
    all.all(|it| it.fault.noun != fault.noun || it.fault.acts == fault.acts)
}

/// Such as `partition`, or `partition at 3 s` if the run has several.
pub(super) fn name_of(run: &Run, fault: &FaultHandle) -> String {
    match is_only_one(run, fault) {
        true => fault.noun.to_owned(),
        false => format!("{} at {}", fault.noun, duration_text(fault.from.0)),
    }
}

/// One edit may make room for another, so the opposite order is tried too.
pub(super) fn retime(original: &Run, values: &[FaultValue]) -> Result<Retimed, InputError> {
    let in_order = |values: &mut dyn Iterator<Item = &FaultValue>| {
        let (mut run, mut faults) = (original.clone(), Vec::<(FaultHandle, FaultHandle)>::new());
        for value in values {
            let old = &value.quantity.fault;
            let known = faults.iter().position(|it| it.0.acts == old.acts);
            let current = known.map_or_else(|| old.clone(), |at| faults.remove(at).1);
            let edited = value.apply(&run, &current)?;
            run = edited.run;
            faults.extend(edited.fault.map(|new| (old.clone(), new)));
        }
        Ok::<_, InputError>(Retimed { run, faults })
    };
    in_order(&mut values.iter())
        .or_else(|error| in_order(&mut values.iter().rev()).map_err(|_| error))
}

/// The tick of the last action, or of the end of a clog, which needs no action.
pub(super) fn last_change(run: &Run) -> u64 {
    let ends = FaultQuantity::all(run).into_iter();
    let ends = ends.filter_map(|it| it.fault.until);
    let ticks = ends.chain(run.acts.last().map(|it| it.tick));
    ticks.max().map_or(0, |it| it.0)
}

/// A fault's start or length, as something to vary.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct FaultChoice {
    /// Such as `300.length`.
    key: String,
    /// Such as `Length of the partition at 3 s`.
    label: String,
}

/// What can be varied of the run's faults.
#[must_use]
pub fn fault_choices(run: &Run) -> Vec<FaultChoice> {
    let choice = |it: FaultQuantity| FaultChoice {
        key: it.key(),
        label: it.menu_label(),
    };
    FaultQuantity::all(run).into_iter().map(choice).collect()
}

/// Round values for which the fault has room, and its current one, such as `1 s, 2 s, 4.2 s`.
///
/// # Errors
/// If the key names no quantity of the run's faults.
pub fn suggested_values(run: &Run, key: &str) -> Result<String, InputError> {
    let quantity = FaultQuantity::find(run, "vary", key)?;
    let current = quantity.value_of(&quantity.fault);
    let length = current.filter(|_| quantity.is_length).unwrap_or(0);
    let mut step = round_above(length.max(run.knobs.heartbeat_wait_ticks.into()) / 5);
    let mut values = Vec::new();
    while values.len() < 3 && step > 0 {
        let start =
            |steps: u64| (quantity.fault.from.0 + steps * step).saturating_sub(START_STEPS * step);
        values = match quantity.is_length {
            true => LENGTH_STEPS.map(|steps| steps * step).to_vec(),
            false => (0..=2 * START_STEPS).map(start).collect(),
        };
        values.retain(|&it| Some(it) != current && quantity.apply(run, key, it).is_ok());
        step /= 5;
    }
    let place = values.partition_point(|&it| current.is_none_or(|current| it < current));
    let mut texts = Vec::from_iter(values.into_iter().map(duration_text));
    texts.insert(place, value_text(current));
    Ok(texts.join(", "))
}

/// The first of 1, 2, 5, 10, 20 and so on that is not less.
fn round_above(least: u64) -> u64 {
    let power = 10_u64.pow(least.max(1).ilog10());
    let mut round = [1, 2, 5].into_iter().map(|it| it * power);
    round.find(|&it| it >= least).unwrap_or(10 * power)
}
