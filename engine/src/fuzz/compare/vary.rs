//! Parses the variants of an experiment, such as `replicas=3,5,7` or `heartbeat-wait=500ms,2s`.
//!
//! `a/b=1/2,3/4` varies two keys together, and `a=1,2;b=3,4` takes every combination. A key may also be a fault's
//! start or length.

use vsr::mutation::Mutation;

use super::faults::{FaultValue, share_unit};
use crate::error::InputError;
use crate::explain::edit::quantity::FaultQuantity;
use crate::scenario::duration::{duration_text, ticks_per_unit};
use crate::scenario::seeds::parse_range;
use crate::scenario::written::{read_rule, rule_of_key};
use crate::scenario::{
    Profile, Run, Setting, Syntax, excerpt_for_error, millionths_to_text, suggest, url_keys,
};

const VARIANTS_MAX: usize = 12;

/// The key whose value is a verb, of which a variant leaves out every action.
pub(super) const OMIT: &str = "omit";

/// URL keys that are not settings.
pub(super) const FIXED_KEYS: [&str; 8] = ["v", "seed", "story", "do", "act", "at", "epoch", "hash"];

#[derive(Clone, Debug, Default)]
pub(super) struct Variant {
    /// URL keys with their values, in URL syntax. No disabled rules are written `none`.
    pub(super) settings: Vec<(&'static str, String)>,
    pub(super) faults: Vec<FaultValue>,
    /// Both of those in words, such as "3 replicas".
    pub(super) label: String,
    /// What its fault profile does, if that is varied.
    pub(super) detail: String,
    pub(super) has_unsafe_quorums: bool,
}

enum Key {
    Setting(&'static str),
    Fault(FaultQuantity),
}

impl Key {
    fn name(&self) -> String {
        match self {
            Self::Setting(key) => (*key).to_owned(),
            Self::Fault(quantity) => quantity.key(),
        }
    }
}

impl Variant {
    pub(super) fn value_of(&self, key: &str) -> Option<&str> {
        let found = self.settings.iter().find(|(other, _)| *other == key);
        found.map(|(_, value)| value.as_str())
    }

    pub(super) fn omitted(&self) -> Option<&str> {
        self.value_of(OMIT).filter(|&it| it != "none")
    }

    /// Whether both do the same to the run's actions.
    pub(super) fn has_actions_of(&self, other: &Self) -> bool {
        let mut faults = self.faults.iter().zip(&other.faults);
        self.omitted() == other.omitted() && faults.all(|(a, b)| a.ticks == b.ticks)
    }

    /// The values as in a URL, such as `replicas=3&loss=0.05`.
    pub(super) fn name(&self) -> String {
        let pairs = self.settings.iter();
        let pairs = pairs.map(|(key, value)| format!("{key}={value}"));
        let faults = self.faults.iter().map(FaultValue::pair);
        faults.chain(pairs).collect::<Vec<_>>().join("&")
    }

    /// Names this variant as the place of an error.
    pub(super) fn blame(&self, mut error: InputError) -> InputError {
        let name = excerpt_for_error(&self.name());
        error.what = match self.settings.as_slice() {
            [(key, _)] if *key == error.what => format!("vary {key}"),
            _ => format!("variant {name}: {}", error.what),
        };
        error
    }

    fn push(&mut self, key: &Key, text: &str, original: &Run) -> Result<(), InputError> {
        let name = key.name();
        if self.value_of(&name).is_some() || self.faults.iter().any(|it| it.quantity.key() == name)
        {
            let found = format!("{name} is given twice");
            return Err(InputError::new("vary", found, "each setting once"));
        }
        if !self.label.is_empty() {
            self.label += ", ";
        }
        match key {
            Key::Setting(key) => {
                let value = parse_value(key, text)?;
                self.label += &label_of(key, &value);
                self.settings.push((*key, value));
            }
            Key::Fault(quantity) => {
                let value = FaultValue::parse(quantity, text)?;
                self.label += &value.label(original);
                self.faults.push(value);
            }
        }
        Ok(())
    }
}

pub(super) fn parse(text: &str, original: &Run) -> Result<Vec<Variant>, InputError> {
    let wrong = |found: &str| {
        let expected = "a setting and its values, such as replicas=3,5,7";
        InputError::new("vary", excerpt_for_error(found), expected)
    };
    let mut variants = vec![Variant::default()];
    for axis in split_axes(text) {
        let (keys, list) = axis.split_once('=').ok_or_else(|| wrong(axis))?;
        let keys = keys.split('/').map(|key| parse_key(key, original));
        let keys: Vec<_> = keys.collect::<Result<_, _>>()?;
        let is_rule = matches!(keys[..], [Key::Setting(key)] if rule_of_key(key).is_some());
        // Rules in the words of a URL are listed like any other values.
        let is_typed = list.contains(|c: char| !c.is_ascii_alphanumeric() && !"., ".contains(c));
        let items = if is_rule && is_typed {
            split_rules(list)
        } else {
            split_list(list)
        };
        if items.is_empty() {
            return Err(wrong(axis));
        }
        let count = variants.len() * items.len();
        if count > VARIANTS_MAX {
            let (found, expected) = (
                format!(
                    "{count} variants{}",
                    if list.contains("..") { " or more" } else { "" }
                ),
                format!("at most {VARIANTS_MAX}"),
            );
            return Err(InputError::new("vary", found, expected));
        }
        let mut rows: Vec<Vec<String>> = Vec::new();
        for item in &items {
            let values = item.split(|c| c == '/' && !is_rule);
            let values = Vec::from_iter(values.map(|it| it.trim().to_owned()));
            if values.len() != keys.len() {
                let names = Vec::from_iter(keys.iter().map(Key::name));
                let expected = format!("one value for each of {}", names.join("/"));
                return Err(InputError::new("vary", excerpt_for_error(item), expected));
            }
            rows.push(values);
        }
        for (column, key) in keys.iter().enumerate() {
            if let Key::Fault(quantity) = key {
                share_unit(quantity, rows.iter_mut().map(|row| &mut row[column]))?;
            }
        }
        for before in std::mem::take(&mut variants) {
            for values in &rows {
                let mut variant = before.clone();
                for (key, value) in keys.iter().zip(values) {
                    variant.push(key, value, original)?;
                }
                variants.push(variant);
            }
        }
    }
    if variants.iter().any(|variant| variant.label.is_empty()) {
        return Err(wrong(""));
    }
    Ok(variants)
}

/// Splits at `;` and `&`, but not at the `&&` of a written rule.
pub(super) fn split_axes(text: &str) -> Vec<&str> {
    let (mut axes, mut start) = (Vec::new(), 0);
    for (at, _) in text.match_indices([';', '&']) {
        let key = text[start..at].split('=').next().unwrap_or_default();
        let is_doubled = text[at..].starts_with("&&") || text[..=at].ends_with("&&");
        if !is_doubled || rule_of_key(key.trim()).is_none() {
            axes.push(&text[start..at]);
            start = at + 1;
        }
    }
    axes.push(&text[start..]);
    axes.retain(|it| !it.trim().is_empty());
    axes
}

/// Splits written rules at the commas outside brackets. A comma between digits stays, for the rule's parser to judge.
fn split_rules(list: &str) -> Vec<String> {
    let mut rules: Vec<String> = Vec::new();
    for part in list.trim().trim_end_matches(',').split(',') {
        let is_open =
            |rule: &str| rule.matches(['(', '[']).count() > rule.matches([')', ']']).count();
        let is_in_number = |rule: &str| {
            let digits = part.bytes().take_while(u8::is_ascii_digit).count();
            digits == 3 && rule.ends_with(|c: char| c.is_ascii_digit())
        };
        match rules.last_mut() {
            Some(last) if is_open(last) || is_in_number(last) => *last += &format!(",{part}"),
            _ => rules.push(part.to_owned()),
        }
    }
    rules
}

/// Expands a range such as `3..=7`. Otherwise splits at commas or, without any, at spaces that are not followed by a unit.
fn split_list(list: &str) -> Vec<String> {
    let list = list.trim().trim_end_matches(',');
    if let Some(range) = parse_range(list).filter(|_| list.contains("..")) {
        // One more than the limit is enough for the error.
        let values = range.take(VARIANTS_MAX + 1);
        return values.map(|it| it.to_string()).collect();
    }
    if list.contains(',') {
        return list.split(',').map(str::to_owned).collect();
    }
    let mut items: Vec<String> = Vec::new();
    for word in list.split_whitespace() {
        let continues = word == "%" || word.starts_with('/') || ticks_per_unit(word).is_some();
        match items.last_mut() {
            Some(last) if continues || last.ends_with('/') => *last += word,
            _ => items.push(word.to_owned()),
        }
    }
    items
}

fn parse_key(text: &str, original: &Run) -> Result<Key, InputError> {
    let text = text.trim().trim_start_matches('-');
    if FaultQuantity::is_key(text) {
        return FaultQuantity::find(original, "vary", text).map(Key::Fault);
    }
    let name = text.to_ascii_lowercase().replace(['_', ' '], "-");
    let name = match name.as_str() {
        "mutation" | "rule" | "rules" | "disable-rules" => "mutations",
        "profile" => "faults",
        other => other,
    };
    let keys = || {
        url_keys()
            .filter(|key| !FIXED_KEYS.contains(key))
            .chain([OMIT])
    };
    keys().find(|key| *key == name).map(Key::Setting).ok_or_else(|| {
        let some = "a setting, such as replicas, heartbeat-wait, loss, faults or mutations, or a fault's tick with .start or .length";
        let found = format!("{} is not a setting", excerpt_for_error(text));
        InputError::new("vary", found, suggest::closest_or(name, keys(), some))
    })
}

/// Converts a value to URL syntax. Keys that are not a [`Setting`] are validated with their run.
fn parse_value(key: &str, text: &str) -> Result<String, InputError> {
    let what = format!("vary {key}");
    let wrong = |found: String, expected: &str| InputError::new(&what, found, expected);
    let mut value = text.to_ascii_lowercase().replace(' ', "");
    if value.is_empty() {
        return Err(wrong("an empty value".into(), "values between the commas"));
    }
    if let Some(rule) = rule_of_key(key).filter(|_| value != "none") {
        return Ok(read_rule(rule, text)?.url_value());
    }
    if key == "mutations" && value != "none" {
        let rules = text.split(['-', '+', ' ']).filter(|rule| !rule.is_empty());
        let rules = rules.map(|rule| format!("M{:0>2}", rule.trim_start_matches(['m', 'M'])));
        value = rules.collect::<Vec<_>>().join("-");
    }
    let Some(setting) = Setting::from_name(key) else {
        let is_plain = |it: char| it.is_ascii_alphanumeric() || it == '-';
        if value.chars().all(is_plain) && !value.is_empty() && !value.ends_with('-') {
            return Ok(value);
        }
        return Err(wrong(excerpt_for_error(text), "a whole number or a name"));
    };
    Ok(setting.text_for_link(setting.value_from_text(&what, &value)?))
}

pub(super) fn label_of(key: &str, value: &str) -> String {
    if let Some(rule) = rule_of_key(key) {
        let built_in = |_| format!("built-in {} rule", rule.name());
        return read_rule(rule, value).map_or_else(built_in, |it| it.text());
    }
    let setting = Setting::from_name(key);
    match (key, setting, value.parse::<u64>()) {
        (OMIT, ..) if value == "none" => "all actions".to_owned(),
        (OMIT, ..) => format!("without {value}"),
        ("ordered", ..) if value == "yes" => "ordered links".to_owned(),
        ("ordered", ..) => "unordered links".to_owned(),
        ("own-client", ..) if value == "yes" => "no load on client C0".to_owned(),
        ("own-client", ..) => "load on every client".to_owned(),
        ("faults", ..) if value == "none" => "no random faults".to_owned(),
        ("faults", ..) => format!("{value} faults"),
        ("mutations", ..) if value == "none" => "all rules enabled".to_owned(),
        ("mutations", ..) => {
            let mut label = String::new();
            for code in value.split('-') {
                let rule = Mutation::from_name(code).map_or(code, |it| it.rule());
                let lead = if label.is_empty() { "without" } else { " and" };
                label += &format!("{lead} “{}”", rule.trim_end_matches('.'));
            }
            label
        }
        ("replicas" | "clients" | "partitions" | "shards" | "regions", _, Ok(count)) => {
            crate::trace::labels::count(count, key.trim_end_matches('s'))
        }
        (_, Some(setting), _) if setting.is_probability() => {
            let ppm = setting.value_from_text(key, value).unwrap_or(0);
            format!("{key} {}%", millionths_to_text(ppm * 100))
        }
        (_, Some(setting), Ok(ticks))
            if matches!(setting.syntax(), Syntax::Ticks(..) | Syntax::Latencies) =>
        {
            format!("{key} {}", duration_text(ticks))
        }
        _ => format!("{key} {value}"),
    }
}

/// The run's latency and main random faults, which a profile's name does not tell.
pub(super) fn profile_detail(run: &Run) -> String {
    let (faults, network) = (&run.faults, &run.faults.network);
    if faults.profile.is_swarm() {
        return "each seed picks its own faults and settings".to_owned();
    }
    let mut detail = format!(
        "{} mean delay",
        duration_text(network.delay_mean_ticks.into())
    );
    let loss = format!(
        "{}% packet loss",
        millionths_to_text(network.loss_per_million * 100)
    );
    // Chaos has its own injector, which uses none of the rates.
    let is_chaos = faults.profile == Profile::Chaos;
    let crash_rate = faults.crash_per_million + faults.cluster_crash_per_million;
    for (occurs, words) in [
        (network.loss_per_million > 0, &*loss),
        (is_chaos || network.partition_per_million > 0, "partitions"),
        (is_chaos || network.clog_per_million > 0, "clogs"),
        (is_chaos || crash_rate > 0, "crashes"),
    ] {
        if occurs {
            detail += &format!(", {words}");
        }
    }
    detail
}

#[cfg(test)]
mod tests {
    #[test]
    fn rules_in_the_words_of_a_url_are_listed_like_other_values() {
        for list in [
            "rule-commit=none acks.eq.replicas",
            "rule-log=view.times.2,100.times.view.plus.length",
        ] {
            let run = crate::scenario::decode("v=1").unwrap();
            assert_eq!(super::parse(list, &run).map(|it| it.len()), Ok(2), "{list}");
        }
    }
}
