//! Tells a number's unit from the prose after it. A unit that no value takes counts too, so that it gets an error.

use crate::scenario::duration::ticks_per_unit;
use crate::scenario::setting::Setting;

const TIME_UNITS: &str = "ns nanos nanosecond nanoseconds us µs μs usec usecs micros microsecond microseconds \
    msec msecs millis millisec millisecs millisecond milliseconds secs m mins h hr hrs hour hours d day days week \
    weeks sekunde sekunden minuten stunde stunden seconde secondes segundos minutos мс сек мин 分";
/// Their languages put no space after a word.
const UNSPACED_TIME_UNITS: &str = "秒 毫秒 微秒 ミリ秒 分钟 分鐘 分間 小时 小時 時間 초 밀리초";
const PROBABILITY_UNITS: &str = "% ％ ‰ percent pct permille ppm prozent";

/// Whether the key's value is a time or a probability.
pub(super) fn takes_unit(key: &str) -> bool {
    is_time(key) || is_probability(key)
}

/// Whether the text after a number starts with a unit for the key, as in ` ms` or ` (s)`.
pub(in crate::scenario) fn starts_with_unit(key: &str, text: &str) -> bool {
    let text = String::from_iter(text.trim_start().chars().take(32)).to_lowercase();
    let in_brackets = text.strip_prefix(['(', '[']);
    let in_brackets = in_brackets.and_then(|it| it.split_once([')', ']']));
    let rest = text.trim_start_matches(|c: char| c.is_alphabetic() || "%％‰".contains(c));
    let word = in_brackets.map_or(&text[..text.len() - rest.len()], |(word, _)| word);
    let is_among = |units: &str| units.split(' ').any(|unit| unit == word);
    if is_probability(key) {
        let phrases = ["per cent", "per-cent", "per mil"];
        return is_among(PROBABILITY_UNITS) || phrases.iter().any(|it| text.starts_with(it));
    }
    let is_unit = ticks_per_unit(word).is_some()
        || is_among(TIME_UNITS)
        || UNSPACED_TIME_UNITS
            .split(' ')
            .any(|it| word.starts_with(it));
    is_unit && is_time(key)
}

/// Removes the spaces between each number and its unit. `is_unit` gets the text before and after the spaces.
pub(in crate::scenario) fn with_joined_units(
    text: &str,
    is_unit: impl Fn(&str, &str) -> bool,
) -> String {
    let (mut joined, mut at) = (String::new(), 0);
    for word in text.split_inclusive(' ') {
        if !word.starts_with([' ', '(', '[']) {
            let number = joined.trim_end_matches(' ');
            if number.ends_with(|c: char| c.is_ascii_digit()) && is_unit(number, &text[at..]) {
                joined.truncate(number.len());
            }
        }
        joined += word;
        at += word.len();
    }
    joined
}

fn is_time(key: &str) -> bool {
    key == "at" || is_script(key) || Setting::from_name(key).is_some_and(Setting::takes_duration)
}

fn is_probability(key: &str) -> bool {
    Setting::from_name(key).is_some_and(Setting::is_probability)
}

pub(super) fn is_script(key: &str) -> bool {
    matches!(key, "act" | "do")
}
