//! Matches typed names, and suggests the right one for a typo.

/// The maximum number of suggestions in one error message.
const SUGGESTIONS_MAX: usize = 3;

/// Whether `typed` spells `name`. Case does not matter, and `_` or a space may stand for `-`.
pub(crate) fn is_name(name: &str, typed: &str) -> bool {
    let is_same = |(ours, theirs): (u8, u8)| {
        ours.eq_ignore_ascii_case(&theirs) || ours == b'-' && b"_ ".contains(&theirs)
    };
    name.len() == typed.len() && name.bytes().zip(typed.bytes()).all(is_same)
}

/// Returns the `known` words closest to `word` for an error message, or `otherwise` if none is.
pub(crate) fn closest_or(
    word: &str,
    known: impl IntoIterator<Item = &'static str>,
    otherwise: impl Into<String>,
) -> String {
    let known: Vec<&str> = known.into_iter().collect();
    match closest_words(word, &known).as_slice() {
        [] => otherwise.into(),
        [meant] => (*meant).to_owned(),
        [first @ .., last] => format!("{} or {last}", first.join(", ")),
    }
}

/// Whether `typed` is `flag` with at most one typo, perhaps without its `-prob`. Flags share many words, so one that is
/// merely close usually means something else.
#[must_use]
pub fn may_mean_flag(typed: &str, flag: &str) -> bool {
    let letters = |text: &str| normalize(text).replace('-', "");
    let distance = |flag| typo_distance(&letters(typed), &letters(flag));
    matches!(distance(flag), Some(0 | 1)) || distance(flag.trim_end_matches("-prob")) == Some(0)
}

/// Corrects typos in the hyphen-separated words of `text`, using the words that occur in the help
/// text `all`. Returns `all` if nothing was corrected.
pub(crate) fn fix_typos(text: &str, all: &'static str) -> String {
    let words = all.split(|c: char| !c.is_ascii_alphabetic());
    let words: Vec<&str> = words.filter(|word| word.len() > 1).collect();
    fix_typos_with(text, &words, all)
}

/// Fixes typos in the hyphen-separated parts of `text` from `words`, or else returns `otherwise`.
pub(crate) fn fix_typos_with(text: &str, words: &[&'static str], otherwise: &str) -> String {
    let parts = text
        .split('-')
        .map(|part| match closest_words(part, words).first() {
            Some(known) if !words.contains(&part) => *known,
            _ => part,
        });
    let corrected = parts.collect::<Vec<_>>().join("-");
    if corrected == text {
        otherwise.to_owned()
    } else {
        corrected
    }
}

/// Returns the known words closest to `word`, by edit distance or shared hyphenated parts.
fn closest_words(word: &str, known: &[&'static str]) -> Vec<&'static str> {
    const LETTERS_MAX: usize = 40;
    let word = normalize(word);
    if word.is_empty() || word.chars().count() > LETTERS_MAX {
        return Vec::new();
    }
    let distances: Vec<_> = known
        .iter()
        .map(|&known| (known, typo_distance(&word, &normalize(known))))
        .collect();
    let matching = |predicate: &dyn Fn(&str, Option<usize>) -> bool| {
        let known = distances
            .iter()
            .filter(|&&(known, distance)| predicate(known, distance));
        known.map(|&(known, _)| known).collect::<Vec<_>>()
    };
    let tiers = [
        matching(&|_, distance| distance == Some(0)),
        matching(&|_, distance| distance == Some(1)),
        matching(&|known, _| has_parts(known, &word)),
        matching(&|_, distance| distance == Some(2)),
        matching(&|_, distance| distance == Some(3)),
        matching(&|known, _| has_parts(&word, known)),
    ];
    let mut found = tiers
        .into_iter()
        .find(|found| !found.is_empty())
        .unwrap_or_default();
    // The first letter is the one least often mistyped.
    if found
        .iter()
        .any(|known| known.as_bytes().first() == word.as_bytes().first())
    {
        found.retain(|known| known.as_bytes().first() == word.as_bytes().first());
    }
    found.truncate(SUGGESTIONS_MAX);
    found
}

fn normalize(word: &str) -> String {
    word.to_ascii_lowercase().replace('_', "-")
}

/// Whether every hyphen-separated part of `inner` is also a part of `outer`.
fn has_parts(outer: &str, inner: &str) -> bool {
    let has = |part: &str| part.len() > 1 && outer.split('-').any(|other| other == part);
    inner.split('-').all(has)
}

/// Returns the edit distance between two words, if it is small for their length. Words with
/// different digits never match: `a99` is not a typo for `a9`.
fn typo_distance(word: &str, known: &str) -> Option<usize> {
    let digits = |text: &str| text.bytes().filter(u8::is_ascii_digit).collect::<Vec<_>>();
    if digits(word) != digits(known) {
        return None;
    }
    let (length, known_length) = (word.chars().count(), known.chars().count());
    let allowed = match length.max(known_length) {
        0..=2 => 0,
        3..=5 => 1,
        6..=8 => 2,
        _ => 3,
    };
    if length.abs_diff(known_length) > allowed {
        return None;
    }
    Some(strsim::osa_distance(word, known)).filter(|&distance| distance <= allowed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::Setting;

    fn suggestion_for(word: &str) -> String {
        let known = ["seed", "replicas", "clients", "act", "at"];
        let settings = Setting::all().map(Setting::name);
        closest_or(word, known.into_iter().chain(settings), "none")
    }

    #[test]
    fn typos_suggest_the_closest_known_word() {
        for (word, known) in [
            ("sede", "seed"),
            ("sed", "seed"),
            ("seeed", "seed"),
            ("replica", "replicas"),
            ("heart-beat", "heartbeat"),
            ("crash_primary", "crash-primary"),
            ("crashprimary", "crash-primary"),
            ("crash-prob", "crash"),
            ("survivors", "min-survivors"),
            ("delay", "delay-min or delay-mean"),
            ("colour", "none"),
            ("x", "none"),
            ("", "none"),
            ("-", "none"),
        ] {
            assert_eq!(suggestion_for(word), known, "{word}");
        }
    }

    #[test]
    fn different_digits_are_not_treated_as_typos() {
        assert_eq!(closest_or("a99", ["a9", "a39"], "none"), "none");
        assert_eq!(closest_or("A15", ["a15", "a5"], "none"), "a15");
    }

    #[test]
    fn typo_in_a_hyphenated_phrase_is_corrected() {
        let all = "a condition: primary, no-primary, same-log-02, r1- before up";
        assert_eq!(fix_typos("r2-primray", all), "r2-primary");
        assert_eq!(fix_typos("smae-log-12", all), "same-log-12");
        assert_eq!(fix_typos("same-log-x", all), all);
        let kinds = ["Prepare", "Commit"];
        assert_eq!(
            fix_typos_with("prepare-Comit", &kinds, all),
            "Prepare-Commit"
        );
    }

    #[test]
    fn exact_setting_name_suggests_itself() {
        for setting in Setting::all() {
            assert_eq!(suggestion_for(setting.name()), setting.name());
        }
    }
}
