//! The start or the length of one of a run's faults, by a key such as `300.length`. Figures and experiments vary it.

use vsr::ids::Tick;

use super::rewrite::Script;
use super::{Edit, Edited, FaultHandle, edit, handle};
use crate::error::InputError;
use crate::scenario::duration::{duration_text, time_text};
use crate::scenario::{Run, excerpt_for_error};

/// A key is the tick at which the fault starts, and then `.start` or `.length`. Where several faults start in one tick, it
/// has the whole action instead: `300.crash.1.length`.
#[derive(Clone, Debug)]
pub(crate) struct FaultQuantity {
    pub(crate) fault: FaultHandle,
    pub(crate) is_length: bool,
}

impl FaultQuantity {
    /// Whether the key names a fault's quantity, rightly or not, and so no setting.
    pub(crate) fn is_key(key: &str) -> bool {
        key.trim().starts_with(|it: char| it.is_ascii_digit())
    }

    /// Both quantities of each fault that can be edited, the length first.
    pub(crate) fn all(run: &Run) -> Vec<Self> {
        let script = Script::of(run);
        let faults = script.faults().iter().filter(|it| it.lock.is_none());
        let both = faults.flat_map(|fault| {
            let fault = handle(&script, fault);
            [true, false].map(|is_length| Self {
                fault: fault.clone(),
                is_length,
            })
        });
        Vec::from_iter(both.filter(|it| it.fault.has_length || !it.is_length))
    }

    /// `what` names the input in errors.
    pub(crate) fn find(run: &Run, what: &str, key: &str) -> Result<Self, InputError> {
        let key = key.trim();
        let wrong = |found: &str, expected: &str| {
            InputError::new(
                what,
                format!("{} {found}", excerpt_for_error(key)),
                expected,
            )
        };
        let (name, quantity) = key.rsplit_once('.').unwrap_or((key, ""));
        let is_length = quantity.eq_ignore_ascii_case("length");
        if !is_length && !quantity.eq_ignore_ascii_case("start") {
            return Err(wrong(
                "names no quantity",
                "a fault's tick with .start or .length, such as 300.length",
            ));
        }
        let script = Script::of(run);
        let at_tick = (script.faults().iter()).filter(|it| name.parse() == Ok(it.from.0));
        let named = Vec::from_iter(
            at_tick
                .chain(script.named(name))
                .map(|it| handle(&script, it)),
        );
        let one_of = |faults: &[FaultHandle]| {
            let keys = Vec::from_iter(
                faults
                    .iter()
                    .take(6)
                    .map(|it| format!("{}.{quantity}", it.key)),
            );
            match keys.is_empty() {
                true => "a run with a fault in act".to_owned(),
                false => keys.join(" or "),
            }
        };
        match &named[..] {
            [] => {
                let all = Vec::from_iter(script.faults().iter().map(|it| handle(&script, it)));
                Err(wrong("names no fault of the run", &one_of(&all)))
            }
            [
                FaultHandle {
                    lock: Some(reason), ..
                },
            ] => Err(wrong(
                "is fixed",
                &format!(
                    "a fault that can be edited. {}",
                    reason.trim_end_matches('.')
                ),
            )),
            [fault] if is_length && !fault.has_length => Err(wrong(
                "is of an action without a length",
                &format!("{}.start", fault.key),
            )),
            [fault] => Ok(Self {
                fault: fault.clone(),
                is_length,
            }),
            several => Err(wrong("is ambiguous", &one_of(several))),
        }
    }

    pub(crate) fn key(&self) -> String {
        let quantity = if self.is_length { "length" } else { "start" };
        format!("{}.{quantity}", self.fault.key)
    }

    /// Such as `Length of the partition`.
    pub(crate) fn label(&self) -> String {
        let quantity = if self.is_length { "Length" } else { "Start" };
        format!("{quantity} of the {}", self.fault.noun)
    }

    /// Tells it from those of the run's other faults, such as `Length of the crash of R0 at 3 s`.
    pub(crate) fn menu_label(&self) -> String {
        let fault = &self.fault;
        let (label, start) = (self.label(), duration_text(fault.from.0));
        let shares_tick = fault.key != fault.from.0.to_string();
        match fault.replicas.iter().next() {
            Some(id) => format!("{label} of R{id} at {start}"),
            None if shares_tick => format!("{label} at {start} ({})", fault.label),
            None => format!("{label} at {start}"),
        }
    }

    /// In ticks. `None` for the length of a fault that never ends.
    pub(crate) fn value_of(&self, fault: &FaultHandle) -> Option<u64> {
        match self.is_length {
            true => fault.until.map(|it| it.0 - fault.from.0),
            false => Some(fault.from.0),
        }
    }

    /// The run with this value, or with the nearest for which the fault has room.
    pub(super) fn nearest(&self, run: &Run, what: &str, ticks: u64) -> Result<Edited, InputError> {
        let change = match self.is_length {
            true => Edit::End(Some(Tick(self.fault.from.0 + ticks))),
            false => Edit::Move(Tick(ticks)),
        };
        edit(run, &self.fault.acts[0], change)
            .map_err(|error| InputError::new(what, error.to_string(), "a shorter run"))
    }

    /// The run with exactly this value. `run` is the one in which the quantity was found.
    pub(crate) fn apply(&self, run: &Run, what: &str, ticks: u64) -> Result<Edited, InputError> {
        let edited = self.nearest(run, what, ticks)?;
        let reached = edited.fault.as_ref().and_then(|it| self.value_of(it));
        if reached == Some(ticks) {
            return Ok(edited);
        }
        let text = |ticks| match self.is_length {
            true => duration_text(ticks),
            false => time_text(Tick(ticks)),
        };
        let bound = if reached > Some(ticks) {
            "least"
        } else {
            "most"
        };
        let expected = reached.map_or("another".into(), |it| format!("at {bound} {}", text(it)));
        let reason = (edited.stop.as_ref()).map_or(String::new(), |it| {
            format!(". {}", it.trim_end_matches('.'))
        });
        let found = format!("the {} has no room for {}", self.fault.noun, text(ticks));
        Err(InputError::new(what, found, expected + &reason))
    }
}
