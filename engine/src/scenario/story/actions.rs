//! Recognises script actions in code, in prose and as link targets.

use super::values::normalize_typography;
use crate::scenario::pasted::normalize_action_case;
use crate::scenario::problem::Problem;
use crate::scenario::script::verb::{ALIASES, Action, Verb};
use crate::scenario::script::{StoryAction, parse_story_action};

/// Splits a line into action strings, stopping at a `#` or `//` comment.
pub(super) fn split_actions(line: &str) -> Vec<String> {
    let line = normalize_typography(line);
    let words = line.split([' ', '_']).filter(|word| !word.is_empty());
    words
        .take_while(|word| *word != "#" && !word.starts_with("//"))
        .map(str::to_owned)
        .collect()
}

/// Parses one action of a story. Without a trigger it runs in the same tick as the previous action,
/// or a tick later if it starts a card, so that the previous card's state stays visible.
pub(super) fn parse(word: &str, begins_card: bool) -> Result<StoryAction, Problem> {
    parse_ignoring_case(word, |word| parse_exact(word, begins_card))
}

/// A button performs its actions, which are joined by `_`, in one tick.
pub(super) fn parse_button(target: &str) -> Result<Vec<Action>, Problem> {
    let parse = |action| parse_ignoring_case(action, Action::parse);
    target.split('_').map(parse).collect()
}

/// Accepts the same capitalisation as a pasted URL, such as `100.Cut.0-12`.
fn parse_ignoring_case<T>(
    word: &str,
    parse: impl Fn(&str) -> Result<T, Problem>,
) -> Result<T, Problem> {
    parse(word).or_else(|problem| parse(&normalize_action_case(word)).map_err(|_| problem))
}

fn parse_exact(word: &str, begins_card: bool) -> Result<StoryAction, Problem> {
    let trigger = match (has_trigger(word), begins_card) {
        (true, _) => "",
        (false, true) => "a1.",
        (false, false) => "a0.",
    };
    let action = format!("{trigger}{word}");
    parse_story_action(&action).or_else(|problem| {
        action
            .strip_suffix([',', ';'])
            .map_or(Err(problem), parse_story_action)
    })
}

fn is_verb_name(word: &str) -> bool {
    Verb::row_names()
        .chain(ALIASES.map(|(alias, _)| alias))
        .any(|name| name == word)
}

fn has_trigger(word: &str) -> bool {
    let ticks = word.strip_prefix('a').unwrap_or(word);
    ticks.starts_with(|c: char| c.is_ascii_digit()) || word.starts_with("when-")
}

/// Whether a line outside a code block consists of actions, including misspelled ones.
pub(super) fn is_script(line: &str) -> bool {
    let words = split_actions(line);
    let is_verb = |word: &str| is_verb_name(word) && Action::parse(word).is_ok();
    let actions = words
        .iter()
        .filter(|word| resembles_action(word) || is_verb(word))
        .count();
    // One stray word after an action is more likely a typo than a sentence.
    let has_typo = actions + 1 == words.len()
        && resembles_action(&words[0])
        && line.is_ascii()
        && line.ends_with(char::is_alphanumeric);
    actions > 0 && (actions == words.len() || has_typo)
}

/// True for `crush.0` and `a5.heal`; false for `example.org`, `v1.2` and `3.14`.
pub(super) fn resembles_action(word: &str) -> bool {
    let word = word.trim_end_matches([',', ';']).to_ascii_lowercase();
    if !word.ends_with(char::is_alphanumeric) || !(word.is_ascii() || word.contains("send.")) {
        return false;
    }
    let Some((head, rest)) = word.split_once('.') else {
        return word.starts_with("expect-")
            || (word.starts_with("never-") && Action::parse(&word).is_ok());
    };
    if has_trigger(head) {
        return rest.bytes().take_while(u8::is_ascii_alphabetic).count() >= 3;
    }
    let is_name = head.len() >= 3
        && head
            .bytes()
            .all(|byte| byte.is_ascii_alphabetic() || byte == b'-');
    let names_process = rest
        .trim_start_matches(['c', 'r'])
        .starts_with(char::is_numeric);
    (is_name && names_process) || head.starts_with("expect-") || is_verb_name(head)
}

/// Returns the script action in a Markdown link's target, or `None` for a page, file or anchor.
pub(super) fn link_action(target: &str) -> Option<String> {
    const FILES: [&str; 8] = ["md", "html", "pdf", "txt", "png", "com", "org", "io"];
    let target = normalize_typography(target);
    // Notion and Word turn every link target into a web address.
    if let Some(("http" | "https", host)) = target.trim_end_matches('/').split_once("://") {
        return host
            .split('_')
            .all(|it| Action::parse(it).is_ok())
            .then(|| host.to_owned());
    }
    let is_file = target
        .rsplit_once('.')
        .is_some_and(|(_, extension)| FILES.contains(&extension))
        && Action::parse(&target).is_err();
    (!is_file && !target.contains(['/', ':', '#', '('])).then_some(target)
}
