//! `story`: runs each story as written and with the protocol rules that it demonstrates disabled.
//! Prints either a report for the author, with line numbers for errors, or one table row per story.

use std::thread::sleep;
use std::time::{Duration, SystemTime};

use engine::error::InputError;
use engine::ids::Tick;
use engine::run::VerdictKind;
use engine::scenario::{Alternative, BUILT_IN, Card, ParsedStory, StoryProblem};
use serde_json::{Value, json};

use super::challenge;
use crate::args::analysis::StoryArgs;
use crate::output::out;
use crate::output::report::{hex, verdict_name};
use crate::runner::exit_code;
use crate::story_answers::Answered;
use crate::story_input::{StagedStory, label, open, read_file};
use crate::story_runs::{AsWritten, Choice, End, OUTCOME_TICKS, WithoutRules};

/// Exit code when disabling the story's rules causes no violation.
const NO_VIOLATION: u8 = 1;
const WATCH_INTERVAL: Duration = Duration::from_millis(250);

/// Runs the named stories, or all built-in ones, and returns the highest exit code.
pub(crate) fn run(arguments: &StoryArgs) -> Result<u8, InputError> {
    let names = &arguments.names;
    if arguments.watch {
        let [name] = &names[..] else {
            let found = format!("{} names", names.len());
            return Err(InputError::new("--watch", found, "one file"));
        };
        return watch(name);
    }
    let built_in = || BUILT_IN.iter().map(|story| story.name);
    let all: Vec<&str> = if names.is_empty() {
        built_in().collect()
    } else {
        names.iter().map(String::as_str).collect()
    };
    let is_table = names.is_empty() && !arguments.json;
    if is_table {
        out::line(format_args!(
            "{:<8} {:<12} {:<20} {:<16}  title",
            "story", "verdict", "rules disabled", "hash"
        ));
    }
    let mut worst = 0;
    for (index, name) in all.into_iter().enumerate() {
        let story = open(name)?;
        let name = label(name);
        let code = if arguments.json || is_table {
            let row = Row::run(name, &story)?;
            out::line(if is_table {
                row.text()
            } else {
                row.json().to_string()
            });
            row.code
        } else {
            if index > 0 {
                out::line("");
            }
            print_report(name, &story)?
        };
        worst = worst.max(code);
    }
    Ok(worst)
}

fn watch(name: &str) -> Result<u8, InputError> {
    let mut seen = None;
    loop {
        let now = mtime_and_size(name);
        if now.is_some() && now != seen {
            // An editor may still be writing the file. The next poll reads the complete file.
            if let Err(error) = read_file(name).and_then(|story| print_report(name, &story)) {
                out::note!("error: {error}");
            }
            out::line("\nwaiting for a change; press Ctrl-C to stop\n");
        } else if seen.is_none() {
            // Fails with the usual error if the file does not exist.
            read_file(name)?;
        }
        seen = now.or(seen);
        sleep(WATCH_INTERVAL);
    }
}

fn mtime_and_size(name: &str) -> Option<(SystemTime, u64)> {
    let found = std::fs::metadata(name).ok()?;
    Some((found.modified().ok()?, found.len()))
}

fn print_report(name: &str, (story, staging): &StagedStory) -> Result<u8, InputError> {
    let summary: Vec<_> = story
        .hook
        .lines()
        .map(|text| with_urls(story, 0, text))
        .collect();
    out::line(format_args!("{}\n{}\n", story.title, summary.join("\n")));
    print_metadata(story);
    for problem in &story.problems {
        print_problem(name, problem);
    }
    print_warnings(name, story.warnings().into_iter().chain(staging.warnings()));
    if !story.challenge_fields.is_empty() {
        challenge::print_goal_and_limits(&challenge::validate(name, story)?);
        return Ok(0);
    }
    if !story.problems.is_empty() {
        out::line("running the story despite these errors\n");
    }
    // Run the story despite invalid lines if possible, so that the author sees the other results.
    if story.run.validate().is_err() {
        return Ok(out::BAD_INPUT);
    }
    let played = AsWritten::run(story, staging)?;
    print_cards(story, &played.cards, &played.choices);
    let End { verdict, link, .. } = &played.end;
    out::line(format_args!(
        "\nplayed         {}",
        describe_verdict(&played)
    ));
    if !verdict.text.is_empty() {
        out::line(format_args!("               {}", verdict.text));
    }
    out::line(format_args!("link           {link}"));
    for (alternative, answered) in staging.alternatives.iter().zip(&played.answers) {
        print_answer(alternative, answered);
    }
    if played.has_all_cards {
        print_warnings(name, staging.unwritten_ops(story, played.highest_op));
    }
    let card_problems = card_problems(story, &played);
    for problem in &card_problems {
        print_problem(name, problem);
    }
    if !story.problems.is_empty() || !card_problems.is_empty() {
        return Ok(out::BAD_INPUT);
    }
    if !played.passed() {
        return Ok(exit_code(verdict.kind));
    }
    let mutated = WithoutRules::run(story, &played.broken_cards)?;
    if let Some(mutated) = &mutated {
        let violation = match &mutated.violation {
            Some(violation) => format!(
                "{} at tick {}: {} violated: {}",
                violation.property.id(),
                violation.tick,
                violation.property.name(),
                violation.text
            ),
            None => "no violation".to_owned(),
        };
        out::line(format_args!("without {:<6} {violation}", rule_names(story)));
    }
    if let Some(broken) = &staging.broken {
        let narration = ParsedStory {
            cards: broken.cards.clone(),
            formatted: broken.formatted.clone(),
            ..ParsedStory::default()
        };
        out::line("");
        for text in broken.hook.lines() {
            out::line(with_urls(&narration, 0, text));
        }
        print_cards(&narration, &played.broken_cards, &[]);
    }
    Ok(passed_exit_code(&played, mutated.as_ref()))
}

fn print_answer(alternative: &Alternative, answered: &Answered) {
    let narration = ParsedStory {
        cards: alternative.cards.clone(),
        formatted: alternative.formatted.clone(),
        ..ParsedStory::default()
    };
    out::line(format_args!("\nif chosen      {}", answered.text));
    for text in alternative.hook.lines() {
        out::line(format_args!("{:14} {}", "", with_urls(&narration, 0, text)));
    }
    print_cards(&narration, &answered.cards, &[]);
    let result = answered.violation.as_ref().map_or_else(
        || "no violation".to_owned(),
        |it| format!("{} at tick {}: {}", it.property.id(), it.tick, it.text),
    );
    out::line(format_args!("played         {result}"));
    out::line(format_args!("link           {}", answered.end.link));
}

fn print_metadata(story: &ParsedStory) {
    let tags = story.tags.join(", ");
    let mut fields = vec![
        ("topic", story.shelf.as_str()),
        ("level", story.level.unwrap_or_default()),
        ("tags", &tags),
    ];
    fields.extend(story.sources.iter().map(|text| ("source", text.as_str())));
    fields.retain(|(_, value)| !value.is_empty());
    for (label, value) in &fields {
        out::line(format_args!("{label:<14} {value}"));
    }
    if !fields.is_empty() {
        out::line("");
    }
}

fn print_warnings(name: &str, warnings: impl IntoIterator<Item = StoryProblem>) {
    for mut warning in warnings {
        warning.found.insert_str(0, "warning: ");
        print_problem(name, &warning);
    }
}

fn print_problem(name: &str, problem: &StoryProblem) {
    out::line(problem_text(name, problem));
}

fn problem_text(name: &str, problem: &StoryProblem) -> String {
    let StoryProblem {
        line,
        found,
        expected,
    } = problem;
    format!("{name}:{line}: {found}; expected {expected}")
}

fn print_cards(story: &ParsedStory, ticks: &[Tick], choices: &[Choice]) {
    for (number, (card, tick)) in (1..).zip(story.cards.iter().zip(ticks)) {
        out::line(format_args!("tick {:>7}   {}", tick.0, card.title));
        print_card_body(story, number, card);
        choices
            .iter()
            .filter(|it| it.card == number)
            .for_each(print_choice);
    }
    for card in &story.cards[ticks.len()..] {
        out::line(format_args!(
            "       never   {} (line {})",
            card.title, card.line
        ));
    }
}

fn print_choice(choice: &Choice) {
    let Some(outcomes) = choice.outcomes.as_ref().ok().filter(|it| !it.is_empty()) else {
        return;
    };
    match &choice.button {
        Some(button) => out::line(format_args!("{:14} after [{}]:", "", button.text)),
        None => out::line(format_args!("{:14} if the reader does nothing:", "")),
    }
    for (tick, title, text) in outcomes {
        out::line(format_args!("tick {:>7}     {title}", tick.0));
        for text in text.lines() {
            out::line(format_args!("{:16} {text}", ""));
        }
    }
}

/// Renders a paragraph of a story card, with its links as `[label](url)`.
fn with_urls(story: &ParsedStory, card: usize, text: &str) -> String {
    let Some(spans) = story.spans(card, text) else {
        return text.to_owned();
    };
    spans
        .iter()
        .map(|span| match &span.url {
            Some(url) if *url != span.text => format!("[{}]({url})", span.text),
            _ => span.text.clone(),
        })
        .collect()
}

fn print_card_body(story: &ParsedStory, number: usize, card: &Card) {
    for text in card.text.lines() {
        let text = with_urls(story, number, text);
        out::line(format_args!("               {text}"));
    }
    for answer in &card.answers {
        let mark = if answer.is_right { 'x' } else { ' ' };
        out::line(format_args!("               [{mark}] {}", answer.text));
    }
    for invite in &card.invites {
        out::line(format_args!(
            "               [{}]({})",
            invite.text, invite.act
        ));
    }
}

/// The errors in cards that only running the story finds.
fn card_problems(story: &ParsedStory, played: &AsWritten) -> Vec<StoryProblem> {
    let unanswered = played.choices.iter().filter_map(|choice| {
        let label = &choice.button.as_ref()?.text;
        let (found, expected) = match &choice.outcomes {
            Err(reason) => (
                format!("[{label}] fails: {}", reason.trim_end_matches('.')),
                "an action that is possible at this card",
            ),
            Ok(outcomes) if outcomes.is_empty() => (
                format!("no outcome holds within {OUTCOME_TICKS} ticks of [{label}]"),
                "an outcome for it, or a last one with \"Outcome: otherwise\"",
            ),
            Ok(_) => return None,
        };
        Some(StoryProblem {
            line: story.cards[choice.card - 1].line,
            found,
            expected: expected.to_owned(),
        })
    });
    let of_answers = played.answers.iter().filter_map(|it| it.problem.clone());
    unanswered
        .chain(of_answers)
        .chain(played.overrun.clone())
        .chain(overlapping_cards(story, played))
        .collect()
}

/// Reports story cards shown in the same tick as the previous card despite actions in between.
fn overlapping_cards(story: &ParsedStory, played: &AsWritten) -> Vec<StoryProblem> {
    let shown: Vec<_> = story.cards.iter().zip(&played.cards).collect();
    let pairs = shown.windows(2).filter_map(|pair| {
        let [(before, earlier), (card, tick)] = pair else {
            return None;
        };
        let overlaps = earlier == tick && before.after_actions < card.after_actions;
        overlaps.then(|| StoryProblem {
            line: card.line,
            found: format!("this card appears in the same tick as {:?}", before.title),
            expected: "a delay before its first action, such as a1".to_owned(),
        })
    });
    pairs.collect()
}

fn describe_verdict(played: &AsWritten) -> &'static str {
    match played.end.verdict.kind {
        _ if played.passed() && !played.has_all_cards => "not as written: a card is never reached",
        VerdictKind::Running | VerdictKind::Converged => "as written; all replicas converged",
        VerdictKind::Excused => "as written; the cluster stalled, as expected",
        VerdictKind::Vacuous => "vacuous: too little activity to check the invariants",
        VerdictKind::Stuck => "liveness failure: the cluster stalled unexpectedly",
        VerdictKind::StoryStuck => "not as written: a trigger or expectation was not met",
        VerdictKind::Violation if played.is_violation_expected => {
            "as written; an invariant was violated, as expected"
        }
        VerdictKind::Violation => "an invariant was violated",
        VerdictKind::EngineFault => "internal simulator error",
        VerdictKind::MemoryLimit => "not finished: the run stopped at its memory limit",
    }
}

fn rule_names(story: &ParsedStory) -> String {
    let names: Vec<&str> = story.rules.iter().map(|rule| rule.name()).collect();
    names.join(" ")
}

/// The exit code of a story whose script ran as written.
fn passed_exit_code(played: &AsWritten, mutated: Option<&WithoutRules>) -> u8 {
    match mutated {
        _ if !played.has_all_cards => exit_code(VerdictKind::StoryStuck),
        Some(mutated) if mutated.violation.is_none() => NO_VIOLATION,
        _ => 0,
    }
}

struct Row<'a> {
    name: &'a str,
    story: &'a ParsedStory,
    played: AsWritten,
    without: Option<WithoutRules>,
    code: u8,
}

impl<'a> Row<'a> {
    fn run(name: &'a str, (story, staging): &'a StagedStory) -> Result<Self, InputError> {
        if let Some(problem) = story.problems.first() {
            let what = format!("{name}:{}", problem.line);
            return Err(InputError::new(what, &problem.found, &problem.expected));
        }
        let played = AsWritten::run(story, staging)?;
        let mutated = WithoutRules::run(story, &played.broken_cards)?;
        let problems = card_problems(story, &played);
        let code = if !story.challenge_fields.is_empty() {
            challenge::validate(name, story).map(|_| 0)?
        } else if !problems.is_empty() {
            for problem in &problems {
                out::note!("{}", problem_text(name, problem));
            }
            out::BAD_INPUT
        } else if played.passed() {
            passed_exit_code(&played, mutated.as_ref())
        } else {
            exit_code(played.end.verdict.kind)
        };
        Ok(Self {
            name,
            story,
            played,
            without: mutated,
            code,
        })
    }

    fn text(&self) -> String {
        let violation = match &self.without {
            None => "no rules listed".to_owned(),
            Some(WithoutRules {
                violation: None, ..
            }) => "no violation".to_owned(),
            Some(WithoutRules {
                violation: Some(violation),
                ..
            }) => format!("{} at {}", violation.property.id(), violation.tick),
        };
        let End { verdict, hash, .. } = &self.played.end;
        let failed = if self.code == 0 { "" } else { "  FAILED" };
        format!(
            "{:<8} {:<12} {violation:<20} {}  {}{failed}",
            self.name,
            verdict_name(verdict.kind),
            hex(*hash),
            self.story.title
        )
    }

    fn json(&self) -> Value {
        let mut row = end_json(&self.played.end);
        row["name"] = json!(self.name);
        row["title"] = json!(self.story.title);
        row["rules"] = json!(rule_names(self.story));
        row["passed"] = json!(self.code == 0);
        row["without"] = self.without.as_ref().map_or(Value::Null, |mutated| {
            let mut result = end_json(&mutated.end);
            result["broke"] = mutated.violation.as_ref().map_or(Value::Null, |violation| {
                json!({"property": violation.property.id(), "tick": violation.tick, "text": violation.text})
            });
            result
        });
        if !self.played.answers.is_empty() {
            let answers = self.played.answers.iter().map(|answered| {
                let mut result = end_json(&answered.end);
                result["answer"] = json!(answered.text);
                result
            });
            row["answers"] = answers.collect();
        }
        row
    }
}

fn end_json(end: &End) -> Value {
    json!({
        "verdict": verdict_name(end.verdict.kind),
        "explanation": end.verdict.text,
        "ticks": end.tick,
        "hash": hex(end.hash),
        "link": end.link,
    })
}
