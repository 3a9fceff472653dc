//! "Did you mean" suggestions for mistyped names.

/// How many candidates a message names at most.
const NAMED_MAX: usize = 3;

/// What is said to have been expected in place of `word`: the word that was meant where one of the
/// known is near, else `otherwise`.
pub(crate) fn expected(
    word: &str,
    known: impl IntoIterator<Item = &'static str>,
    otherwise: impl Into<String>,
) -> String {
    let known: Vec<&str> = known.into_iter().collect();
    match near(word, &known).as_slice() {
        [] => otherwise.into(),
        [meant] => (*meant).to_owned(),
        [first @ .., last] => format!("{} or {last}", first.join(", ")),
    }
}

/// What is said to have been expected in place of words joined by hyphens: the same with those put
/// right that are near to a word of `all`, which names all that there is; else that.
pub(crate) fn corrected(text: &str, all: &'static str) -> String {
    let words = all.split(|letter: char| !letter.is_ascii_alphabetic());
    let words: Vec<&str> = words.filter(|word| word.len() > 1).collect();
    corrected_with(text, &words, all)
}

/// The same with the words apart from what is said where none is near.
pub(crate) fn corrected_with(text: &str, words: &[&'static str], otherwise: &str) -> String {
    let parts = text.split('-').map(|part| match near(part, words).first() {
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

/// The known words that are nearest, where any is near: by typing errors, or by parts that they share,
/// as `crash-prob` and `crash` do.
fn near(word: &str, known: &[&'static str]) -> Vec<&'static str> {
    const LETTERS_MAX: usize = 40;
    let word = plain(word);
    if word.is_empty() || word.chars().count() > LETTERS_MAX {
        return Vec::new();
    }
    let distances: Vec<_> = known
        .iter()
        .map(|&known| (known, mistakes(&word, &plain(known))))
        .collect();
    let such = |is_such: &dyn Fn(&str, Option<usize>) -> bool| {
        let known = distances
            .iter()
            .filter(|&&(known, distance)| is_such(known, distance));
        known.map(|&(known, _)| known).collect::<Vec<_>>()
    };
    let ways = [
        such(&|_, distance| distance == Some(0)),
        such(&|_, distance| distance == Some(1)),
        such(&|known, _| has_parts(known, &word)),
        such(&|_, distance| distance == Some(2)),
        such(&|_, distance| distance == Some(3)),
        such(&|known, _| has_parts(&word, known)),
    ];
    let mut found = ways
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
    found.truncate(NAMED_MAX);
    found
}

fn plain(word: &str) -> String {
    word.to_ascii_lowercase().replace('_', "-")
}

/// Whether every part of `inner`, between hyphens, is one of `outer`.
fn has_parts(outer: &str, inner: &str) -> bool {
    let has = |part: &str| part.len() > 1 && outer.split('-').any(|other| other == part);
    inner.split('-').all(has)
}

/// How many letters were left out, put in, exchanged or swapped, where that is few for the length. A
/// number is never a typing error of another one: `a99` does not mean `a9`.
fn mistakes(word: &str, known: &str) -> Option<usize> {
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

    fn meant(word: &str) -> String {
        let known = ["seed", "replicas", "clients", "act", "at"];
        let settings = Setting::ALL.into_iter().map(Setting::name);
        expected(word, known.into_iter().chain(settings), "none")
    }

    #[test]
    fn the_word_that_was_meant_is_found() {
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
            assert_eq!(meant(word), known, "{word}");
        }
    }

    #[test]
    fn a_number_is_no_typing_error_of_another() {
        assert_eq!(expected("a99", ["a9", "a39"], "none"), "none");
        assert_eq!(expected("A15", ["a15", "a5"], "none"), "a15");
    }

    #[test]
    fn a_mistyped_word_among_others_is_put_right() {
        let all = "a condition: primary, no-primary, same-log-02, r1- before up";
        assert_eq!(corrected("r2-primray", all), "r2-primary");
        assert_eq!(corrected("smae-log-12", all), "same-log-12");
        assert_eq!(corrected("same-log-x", all), all);
        let kinds = ["Prepare", "Commit"];
        assert_eq!(
            corrected_with("prepare-Comit", &kinds, all),
            "Prepare-Commit"
        );
    }

    #[test]
    fn every_setting_is_nearest_to_itself() {
        for setting in Setting::ALL {
            assert_eq!(meant(setting.name()), setting.name());
        }
    }
}
