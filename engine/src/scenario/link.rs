//! Encodes a run as the fragment of a share URL (the part after `#`), in a format that people can
//! read and write. Decoding is strict.
//!
//! Keys are written in the order of [`keys`]. Values equal to the default, or to the named story's
//! settings, are omitted.

use std::fmt::Write as _;

use vsr::ids::{CLIENTS_MAX, PARTITIONS_MAX, REPLICAS_MAX, Tick};
use vsr::written::RuleName;

use super::duration::{parse_duration, to_ticks};
use super::epoch::EPOCH;
use super::faults::Profile;
use super::link_size::is_too_long;
use super::mutations::{parse_mutations, write_mutations};
use super::private::is_private;
use super::problem::{Problem, excerpt_for_error, parse_u32, parse_u64};
use super::run::{Cursor, Run, Story};
use super::script::{parse_acts, parse_story, write_acts, write_story};
use super::setting::Setting;
use super::story_scripts::StoryScript;
use super::suggest;
use crate::error::InputError;
use crate::scenario::TICK_MAX;
use crate::scenario::written::read_url_rule;

/// The maximum length of an encoded run.
pub(crate) const LINK_BYTES_MAX: usize = 16 * 1024;

/// The URL format version that this build reads and writes. Released versions must stay decodable.
const FORMAT_VERSION: &str = "1";

/// The URL keys that come before and after the settings.
const KEYS_BEFORE: [&str; 6] = ["v", "seed", "replicas", "clients", "partitions", "faults"];
const KEYS_AFTER: [&str; 10] = [
    "mutations",
    RuleName::Commit.key(),
    RuleName::NewRequest.key(),
    RuleName::Log.key(),
    "story",
    "do",
    "act",
    "at",
    "epoch",
    "hash",
];

/// The hint for an unknown key that has no close match.
const UNKNOWN_KEY_HINT: &str =
    "v, seed, replicas, clients, faults, story, act, at, or a setting such as crash";

/// Returns all URL keys in canonical order.
pub(crate) fn keys() -> impl Iterator<Item = &'static str> {
    let settings = Setting::all().map(Setting::name);
    KEYS_BEFORE.into_iter().chain(settings).chain(KEYS_AFTER)
}

/// Decodes a run from a URL fragment. A leading `#` is allowed, and the page's parameters, such as `note`, are skipped.
///
/// # Errors
/// The first error, with its key, the invalid value and the expected value.
pub fn decode(text: &str) -> Result<Run, InputError> {
    let run = decode_unchecked(text)?;
    run.validate()?;
    Ok(run)
}

/// Like [`decode`], but the run's settings and actions may conflict.
pub(crate) fn decode_unchecked(text: &str) -> Result<Run, InputError> {
    let text = text.strip_prefix('#').unwrap_or(text);
    let text = without_private(text.split('&').collect()).join("&");
    if is_too_long(&text) {
        return Err(too_long_error(text.len()));
    }
    check_alphabet(&text)?;
    let pairs = Pairs::split(&text)?;
    check_format_version(&pairs)?;
    read_run(&pairs)
}

/// Removes the page's private parameters from the pairs of a fragment.
pub(super) fn without_private(mut pairs: Vec<&str>) -> Vec<&str> {
    let key = |pair: &str| {
        pair.split('=')
            .next()
            .unwrap_or_default()
            .to_ascii_lowercase()
    };
    let has_vary = pairs.iter().any(|pair| key(pair) == "vary");
    pairs.retain(|pair| !is_private(&key(pair), has_vary));
    pairs
}

pub(super) fn too_long_error(bytes: usize) -> InputError {
    InputError::new(
        "URL",
        format!("{bytes} bytes"),
        format!("at most {LINK_BYTES_MAX}"),
    )
}

impl StoryScript {
    pub(crate) fn run(self) -> Run {
        let settings = Pairs::split(self.settings).and_then(|pairs| read_run(&pairs));
        let mut run = settings.expect("the generated settings are valid");
        let actions = parse_story("story", self.actions).expect("the generated script is valid");
        run.story = Story::built_in(self.name, actions);
        run
    }
}

/// Encodes a run as a URL fragment. Equal runs give equal text, and [`decode`] restores the run.
#[must_use]
pub fn encode(run: &Run) -> String {
    let (base, story_profile) = defaults_for(run);
    let mut link = format!("v={FORMAT_VERSION}&seed={}", run.seed);
    let mut pair = |key: &str, value: &str| {
        write!(link, "&{key}={value}").expect("writing to a String cannot fail");
    };
    if run.cluster.replicas != base.cluster.replicas {
        pair("replicas", &run.cluster.replicas.to_string());
    }
    if run.cluster.clients != base.cluster.clients {
        pair("clients", &run.cluster.clients.to_string());
    }
    if run.cluster.partitions != base.cluster.partitions {
        pair("partitions", &run.cluster.partitions.to_string());
    }
    if run.faults.profile != story_profile {
        pair("faults", run.faults.profile.name());
    }
    for setting in Setting::all() {
        let value = setting.read(run);
        if value != setting.read(&base) {
            pair(setting.name(), &setting.text_for_link(value));
        }
    }
    if !run.mutations.is_empty() {
        pair("mutations", &write_mutations(run.mutations));
    }
    for rule in run.written.iter() {
        pair(rule.rule.key(), &rule.url_value());
    }
    match run.story.name() {
        Some(name) => pair("story", name),
        None if run.story.actions().is_empty() => {}
        None => pair("do", &write_story(run.story.actions())),
    }
    if !run.acts.is_empty() {
        pair("act", &write_acts(&run.acts));
    }
    if let Some(at) = run.at {
        pair("at", &at.url_value());
    }
    pair("epoch", &run.epoch.to_string());
    if let Some(hash) = run.expected_hash {
        pair("hash", &format!("{hash:016x}"));
    }
    link
}

/// Returns the defaults that a URL for `run` may omit, and the fault profile of its story.
pub(super) fn defaults_for(run: &Run) -> (Run, Profile) {
    let mut base = run
        .story
        .name()
        .and_then(StoryScript::find)
        .map_or_else(Run::default, StoryScript::run);
    let story_profile = base.faults.profile;
    base.seed = run.seed;
    base.story = run.story.clone();
    if run.faults.profile != story_profile {
        base.set_profile(run.faults.profile);
    }
    (base, story_profile)
}

fn check_alphabet(text: &str) -> Result<(), InputError> {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-&=".contains(&byte);
    let wrong = text
        .char_indices()
        .find(|&(_, character)| !u8::try_from(character).is_ok_and(allowed));
    if let Some((index, character)) = wrong {
        let found = format!("invalid character {character:?} at position {}", index + 1);
        return Err(InputError::new(
            "URL",
            found,
            "letters, digits, and . _ - & = only",
        ));
    }
    match text.chars().last() {
        Some(last) if !last.is_ascii_alphanumeric() => Err(InputError::new(
            "URL",
            format!("ends with {last:?}"),
            "a final letter or digit (the URL may be truncated)",
        )),
        _ => Ok(()),
    }
}

/// The unparsed `key=value` pairs of a URL. Keys are unique.
struct Pairs<'a>(Vec<(&'a str, &'a str)>);

impl<'a> Pairs<'a> {
    fn split(text: &'a str) -> Result<Self, InputError> {
        let mut pairs: Vec<(&str, &str)> = Vec::new();
        for part in text.split('&').filter(|_| !text.is_empty()) {
            let Some((key, value)) = part.split_once('=') else {
                let expected = "key=value, such as seed=211";
                return Err(InputError::new("URL", excerpt_for_error(part), expected));
            };
            let Some(known) = keys().find(|&known| known == key) else {
                let expected = suggest::closest_or(key, keys(), UNKNOWN_KEY_HINT);
                return Err(InputError::new(
                    excerpt_for_error(key),
                    "unknown URL key",
                    expected,
                ));
            };
            if pairs.iter().any(|&(other, _)| other == key) {
                return Err(InputError::new(known, "given twice", "each key once"));
            }
            pairs.push((key, value));
        }
        Ok(Self(pairs))
    }

    fn get(&self, key: &str) -> Option<&'a str> {
        let pair = self.0.iter().find(|&&(other, _)| other == key);
        pair.map(|&(_, value)| value)
    }

    /// Parses the value of `key`, if the key is present.
    fn read<T>(
        &self,
        key: &str,
        parse: impl FnOnce(&str) -> Result<T, Problem>,
    ) -> Result<Option<T>, InputError> {
        self.get(key)
            .map(|value| parse(value).map_err(|problem| problem.at(key)))
            .transpose()
    }
}

fn check_format_version(pairs: &Pairs<'_>) -> Result<(), InputError> {
    let expected = format!("v={FORMAT_VERSION}, the URL format that this build supports");
    match pairs.get("v") {
        Some(FORMAT_VERSION) => Ok(()),
        Some(other) => Err(InputError::new("v", excerpt_for_error(other), expected)),
        None => Err(InputError::new("v", "missing", expected)),
    }
}

fn read_run(pairs: &Pairs<'_>) -> Result<Run, InputError> {
    let mut run = match pairs.read("story", StoryScript::parse_name)? {
        Some(story) => story.run(),
        None => Run::default(),
    };
    if let Some(seed) = pairs.read("seed", parse_seed)? {
        run.seed = seed;
    }
    if let Some(text) = pairs.get("do") {
        if pairs.get("story").is_some() {
            let expected = "either a built-in story (story=) or a script (do=)";
            return Err(InputError::new("do", "combined with story", expected));
        }
        run.story = Story::custom(parse_story("do", text)?);
    }
    if let Some(profile) = pairs.read("faults", Profile::parse)? {
        run.set_profile(profile);
    }
    if let Some(replicas) = pairs.read("replicas", |text| parse_size(text, REPLICAS_MAX))? {
        run.cluster.replicas = replicas;
    }
    if let Some(clients) = pairs.read("clients", |text| parse_size(text, CLIENTS_MAX))? {
        run.cluster.clients = clients;
    }
    if let Some(partitions) = pairs.read("partitions", |text| parse_size(text, PARTITIONS_MAX))? {
        run.cluster.partitions = partitions;
    }
    for setting in Setting::all() {
        let value = pairs.read(setting.name(), |text| setting.parse_for_url(text))?;
        if let Some(value) = value {
            setting.write(value, &mut run);
        }
    }
    if pairs.get("replicas").is_none() && run.has_random_size() {
        run.grow_to_fit_quorums();
    }
    run.reconcile();
    run.mutations = pairs
        .read("mutations", parse_mutations)?
        .unwrap_or_default();
    for rule in RuleName::ALL {
        if let Some(text) = pairs.get(rule.key()) {
            run.written.set(read_url_rule(rule, text)?);
        }
    }
    if let Some(text) = pairs.get("act") {
        run.acts = parse_acts("act", text)?;
    }
    run.at = pairs.read("at", parse_cursor)?;
    run.epoch = pairs
        .read("epoch", |text| parse_u32(text, 1, u32::MAX))?
        .unwrap_or(EPOCH);
    run.expected_hash = pairs.read("hash", parse_hash)?;
    Ok(run)
}

fn parse_seed(text: &str) -> Result<u64, Problem> {
    // A seed is often copied from Rust source, such as `0xDEAD_BEEF`.
    let digits = text.replace('_', "");
    let (digits, radix) = match digits.strip_prefix("0x").or(digits.strip_prefix("0X")) {
        Some(digits) => (digits, 16),
        None => (digits.as_str(), 10),
    };
    let seed = u64::from_str_radix(digits, radix).ok();
    seed.filter(|_| !text.contains('+')).ok_or_else(|| {
        Problem::invalid(
            text,
            "a whole number from 0 to 18446744073709551615 (2^64 - 1)",
        )
    })
}

/// Parses a seed. `what` names the input in errors.
///
/// # Errors
/// If the text is not an integer below 2^64.
pub fn seed_from_text(what: &str, text: &str) -> Result<u64, InputError> {
    parse_seed(text).map_err(|problem| problem.at(what))
}

fn parse_size(text: &str, high: u8) -> Result<u8, Problem> {
    let value = parse_u64(text, 1, u64::from(high))?;
    u8::try_from(value).map_err(|_| Problem::invalid(text, format!("at most {high}")))
}

impl Cursor {
    pub(super) fn url_value(self) -> String {
        match self.step {
            0 => self.tick.to_string(),
            step => format!("{}.{step}", self.tick),
        }
    }
}

pub(super) fn parse_cursor(text: &str) -> Result<Cursor, Problem> {
    let wrong = || {
        Problem::invalid(
            text,
            format!(
                "a tick up to {TICK_MAX} with an optional step, such as 1234 or 1234.7, or a time such as 15s"
            ),
        )
    };
    let parts = text.split_once('.').filter(|_| to_ticks(text).is_none());
    let (tick, step) = parts.unwrap_or((text, "0"));
    Ok(Cursor {
        tick: Tick(parse_duration(tick, 0, TICK_MAX).map_err(|_| wrong())?),
        step: parse_u32(step, 0, u32::MAX).map_err(|_| wrong())?,
    })
}

fn parse_hash(text: &str) -> Result<u64, Problem> {
    let wrong = || Problem::invalid(text, "16 hex digits, 0 to 9 and a to f");
    let digit = |byte: u8| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte);
    if text.len() != 16 || !text.bytes().all(digit) {
        return Err(wrong());
    }
    u64::from_str_radix(text, 16).map_err(|_| wrong())
}

#[cfg(test)]
pub(super) mod docs_tests;
#[cfg(test)]
mod tests;
