//! Why the engine refuses a setting, as a type, so that the page can word it in its own labels and units.

use serde::Serialize;

use crate::error::InputError;
use crate::scenario::{Relation, Setting, Syntax, Values, decode, decode_unchecked};

/// A setting whose value is invalid.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct SettingRefusal {
    /// Its URL key.
    key: String,
    /// The valid values, as an error message gives them.
    expected: String,
    /// Null if `expected` names neither a unit nor another setting.
    limit: Option<SettingLimit>,
}

/// What a value must be. Numbers are as the `set` action takes them.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "is", rename_all = "kebab-case")]
enum SettingLimit {
    Range {
        min: u32,
        max: u32,
        unit: SettingUnit,
    },
    /// At least `bound`, which is `factor` times the setting `other`.
    AtLeast {
        other: &'static str,
        factor: u32,
        bound: u32,
    },
    /// More than `bound`, which is the value of the setting `other`.
    Above { other: &'static str, bound: u32 },
    /// Not its first keyword, while the setting `other` is above zero.
    NeededBy { other: &'static str },
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
enum SettingUnit {
    Ppm,
    Ticks,
}

impl SettingRefusal {
    /// Returns `None` if the share URL is valid.
    #[must_use]
    pub fn of_url(url: &str) -> Option<Self> {
        match decode_unchecked(url) {
            Ok(run) => Some(Self::invalid(decode(url).err()?, &run)),
            Err(error) => Some(Self::unparsed(error)),
        }
    }

    /// Returns `None` if there is no such setting, or if it may have this value, which is in script syntax.
    #[must_use]
    pub fn of_change(values: &Values, key: &str, text: &str) -> Option<Self> {
        let setting = Setting::from_name(key)?;
        let value = match setting.parse_for_action(text) {
            Ok(value) => value,
            Err(problem) => return Some(Self::unparsed(problem.at(setting.name()))),
        };
        let mut values = values.clone();
        setting.write(value, &mut values);
        Some(Self::invalid(values.validate_values().err()?, &values))
    }

    fn new(error: InputError, limit: Option<SettingLimit>) -> Self {
        Self {
            key: error.what,
            expected: error.expected,
            limit,
        }
    }

    fn unparsed(error: InputError) -> Self {
        let range = Setting::from_name(&error.what).and_then(|setting| {
            let unit = match setting.syntax() {
                Syntax::Rate => SettingUnit::Ppm,
                Syntax::Ticks(..) => SettingUnit::Ticks,
                // A whole list is quoted if its length is wrong.
                Syntax::Latencies if !error.found.contains('-') => SettingUnit::Ticks,
                _ => return None,
            };
            let (min, max) = setting.range().into_inner();
            Some(SettingLimit::Range { min, max, unit })
        });
        Self::new(error, range)
    }

    fn invalid(error: InputError, values: &Values) -> Self {
        let conflict = values.conflict();
        let conflict = conflict.filter(|it| it.setting.name() == error.what);
        let limit = conflict.map(|conflict| {
            let (other, bound) = (conflict.other.name(), conflict.other.read(values));
            match conflict.relation {
                Relation::AtLeastTimes(factor) => SettingLimit::AtLeast {
                    other,
                    factor,
                    bound: bound.saturating_mul(factor),
                },
                Relation::Above => SettingLimit::Above { other, bound },
                Relation::PartitionModeFor => SettingLimit::NeededBy { other },
            }
        });
        Self::new(error, limit)
    }
}
