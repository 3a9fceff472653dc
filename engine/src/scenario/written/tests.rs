//! Tests of the expression language: spellings, errors, limits, and seeded comparisons with a model.

use super::parse;
use crate::bindings::rules::{ParsedRule, parse_rule};
use crate::prng::{Purpose, Rng};
use crate::scenario::{ParsedStory, Run, decode, encode, find_link};
use crate::vsr::written::RuleName;
use crate::vsr::written::expression::{ArithmeticError, Expression, Value};

pub(crate) fn rng(seed: u64) -> Rng {
    Rng::keyed(seed, Purpose::Schedule, [0, 0])
}

fn pick<T: Copy>(rng: &mut Rng, items: &[T]) -> T {
    items[rng.below(items.len() as u32) as usize]
}

/// A fully bracketed expression, and its value in 128 bits. A condition is 0 or 1.
type Modelled = (String, Result<i128, ArithmeticError>);

/// Draws well-typed expressions, and works out their values without the evaluator.
pub(crate) struct Generator {
    rng: Rng,
    rule: RuleName,
    inputs: [u64; 4],
}

impl Generator {
    pub(crate) fn new(seed: u64) -> Self {
        let mut rng = rng(seed);
        Self {
            rule: pick(&mut rng, &RuleName::ALL),
            inputs: [(); 4].map(|()| rng.below(10).into()),
            rng,
        }
    }

    /// Any valid rule.
    pub(crate) fn rule(&mut self) -> Expression {
        loop {
            let text = match self.rule {
                RuleName::Log => {
                    Vec::from_iter((0..=self.rng.below(3)).map(|_| self.number(2).0)).join(", ")
                }
                _ => self.condition(3).0,
            };
            if let Ok(rule) = parse(self.rule, &text) {
                return rule;
            }
        }
    }

    fn number(&mut self, depth: u32) -> Modelled {
        let fit = |it: i128| {
            i64::try_from(it)
                .map(i128::from)
                .map_err(|_| ArithmeticError::Overflow)
        };
        match self.rng.below(if depth == 0 { 3 } else { 8 }) {
            0 => {
                let number = pick(
                    &mut self.rng,
                    &[0, 1, 1, 2, 2, 3, 127, 128, 65_536, i64::MAX],
                );
                (number.to_string(), Ok(number.into()))
            }
            1 | 2 => {
                let index = self.rng.below(self.rule.inputs().len() as u32) as usize;
                (
                    self.rule.inputs()[index].to_owned(),
                    Ok(self.inputs[index].into()),
                )
            }
            3 => {
                let (text, value) = self.number(depth - 1);
                (format!("(-{text})"), value.and_then(|it| fit(-it)))
            }
            _ => {
                let symbol = pick(&mut self.rng, &["+", "-", "*", "/", "%", "min", "max"]);
                let ((left, a), (right, b)) = (self.number(depth - 1), self.number(depth - 1));
                let floor = |a: i128, b: i128| match b {
                    0 => Err(ArithmeticError::DivisionByZero),
                    _ => fit((a * b.signum()).div_euclid(b.abs())),
                };
                let value = a.and_then(|a| match symbol {
                    "+" => fit(a + b?),
                    "-" => fit(a - b?),
                    "*" => fit(a * b?),
                    "/" => floor(a, b?),
                    "%" => Ok(a - floor(a, b?)? * b?),
                    "min" => Ok(a.min(b?)),
                    _ => Ok(a.max(b?)),
                });
                match symbol {
                    "min" | "max" => (format!("{symbol}({left}, {right})"), value),
                    _ => (format!("({left} {symbol} {right})"), value),
                }
            }
        }
    }

    fn condition(&mut self, depth: u32) -> Modelled {
        let choice = self.rng.below(if depth <= 1 { 3 } else { 6 });
        if choice == 3 {
            let (text, value) = self.condition(depth - 1);
            return (format!("(!{text})"), value.map(|it| 1 - it));
        }
        let (symbols, (left, a), (right, b)): (&[&str], _, _) = match choice {
            0..3 => (
                &["<", "<=", "==", "!=", ">=", ">"],
                self.number(depth - 1),
                self.number(depth - 1),
            ),
            _ => (
                &["&&", "||", "==", "!="],
                self.condition(depth - 1),
                self.condition(depth - 1),
            ),
        };
        let symbol = pick(&mut self.rng, symbols);
        let value = a.and_then(|a| {
            Ok(i128::from(match symbol {
                "<" => a < b?,
                "<=" => a <= b?,
                "==" => a == b?,
                "!=" => a != b?,
                ">=" => a >= b?,
                ">" => a > b?,
                "&&" => a == 1 && b? == 1,
                _ => a == 1 || b? == 1,
            }))
        });
        (format!("({left} {symbol} {right})"), value)
    }
}

#[track_caller]
fn assert_round_trips(rule: Expression) {
    for text in [rule.text(), rule.url_value()] {
        assert_eq!(parse(rule.rule, &text), Ok(rule), "{text}");
    }
}

fn compare_with_model(seeds: u64) {
    let (mut values, mut errors) = (0, 0);
    for seed in 0..seeds {
        let mut generator = Generator::new(seed);
        let (text, expected) = match generator.rule {
            RuleName::Log => generator.number(5),
            _ => generator.condition(4),
        };
        let rule = match parse(generator.rule, &text) {
            Ok(rule) => rule,
            Err(error) => {
                assert!(
                    ["too long", "division by zero"].contains(&&*error.problem.found),
                    "{text}: {error:?}"
                );
                continue;
            }
        };
        let expected = expected.map(|value| match generator.rule {
            RuleName::Log => Value::Number(value as i64),
            _ => Value::Bool(value == 1),
        });
        assert_eq!(
            rule.evaluate(&generator.inputs),
            expected,
            "{text} with {:?}",
            generator.inputs
        );
        assert_round_trips(rule);
        values += u64::from(expected.is_ok());
        errors += u64::from(expected.is_err());
    }
    assert!(
        values > seeds / 2 && errors > seeds / 100,
        "{values} values and {errors} errors"
    );
}

/// Inserts fragments into valid rules, and deletes characters.
fn damage_rules(seeds: u64) {
    let fragments = "( ) (( ] , . ; ! - <= ≥ = && not min( floor( log. len last acks true 0 1.5 _ é 🙂 \u{a0} \0 (1,2) \
                     99999999999999999999 .then. .open return";
    let fragments = Vec::from_iter(fragments.split(' '));
    let mut accepted = 0;
    for seed in 0..seeds {
        let (valid, mut rng) = (Generator::new(seed).rule(), rng(!seed));
        let mut text = if seed % 4 == 0 {
            valid.url_value()
        } else {
            valid.text()
        };
        for _ in 0..=rng.below(3) {
            let at = text.floor_char_boundary(rng.below(text.len() as u32 + 1) as usize);
            match rng.below(3) {
                0 if at < text.len() => drop(text.remove(at)),
                _ => text.insert_str(
                    at,
                    &pick(&mut rng, &fragments).repeat(pick(&mut rng, &[1, 1, 1, 2, 14, 40])),
                ),
            }
        }
        match parse(valid.rule, &text) {
            Ok(rule) => {
                assert_round_trips(rule);
                assert!(!rule.working(&[u64::MAX, 0, 1 << 62, 1]).is_empty());
                accepted += 1;
            }
            Err(error) => assert!(text.get(error.range).is_some(), "{text}"),
        }
    }
    assert!(
        accepted > seeds / 100 && accepted < seeds / 2,
        "{accepted} were accepted"
    );
}

#[test]
fn random_expressions_agree_with_a_model_and_survive_printing() {
    compare_with_model(2_000);
}

#[test]
fn damaged_text_is_a_rule_or_an_error_within_it() {
    damage_rules(3_000);
}

#[test]
#[ignore = "soak"]
fn soak_fuzz_the_parser_and_evaluator() {
    compare_with_model(200_000);
    damage_rules(300_000);
}

#[test]
fn common_spellings_are_accepted() {
    for (name, typed, standard) in [
        ("log", "view, len;", "(log.view, log.length)"),
        ("log", "`[Log. View, log.len(),]`", "(log.view, log.length)"),
        ("log", "log_view, then len(log)", "(log.view, log.length)"),
        ("log", "“Math.max(view, 1)”", "max(log.view, 1)"),
        ("new-request", "request.number > last", "request > last"),
        ("log", "(lastOpView)", "log.last_op_view"),
        (
            "log",
            "max(view, 1, commit) - (1 - 1_000)",
            "max(max(log.view, 1), log.commit) - (1 - 1000)",
        ),
        (
            "commit",
            "return 2×ACKS ≥ replicas;",
            "2 * acks >= replicas",
        ),
        (
            "commit",
            "acks => Math.floor(replicas // 2) + 1",
            "acks >= replicas / 2 + 1",
        ),
        (
            "commit",
            "(acks, 1) > (replicas / 2, 1)",
            "(acks, 1) > (replicas / 2, 1)",
        ),
        (
            "New_Request",
            "not request<=last or last = 0 and true",
            "!(request <= last) || last == 0 && true",
        ),
    ] {
        assert_eq!(
            RuleName::from_text(name)
                .unwrap()
                .read(typed)
                .unwrap()
                .text(),
            standard
        );
    }
}

#[test]
fn errors_mark_their_place_and_suggest_a_name() {
    for (name, marked, words, replacement) in [
        (
            "log",
            "(view, «log.lenght»)",
            "Did you mean log.length?",
            Some("log.length"),
        ),
        (
            "log",
            "«log.term», len",
            "Did you mean",
            Some("log.last_op_view"),
        ),
        ("log", "view «and» len", "a comma", Some(",")),
        ("log", "(view, len«»", "not closed", Some(")")),
        ("log", "view «len»", "a comma", None),
        ("log", "«view > 1»", "rank the log", None),
        ("log", "view * 1«,»000 + len", "only digits", None),
        (
            "commit",
            "acks >= «Math.ceil»(replicas / 2)",
            "rounded up",
            None,
        ),
        ("log", "«»", "missing", None),
        ("commit", "acks ≥ «n» / 2", "Did you mean", Some("replicas")),
        ("commit", "acks >= «quorum»", "acks, replicas", None),
        ("commit", "acks ≥ «🙂»", "Unexpected", None),
        ("commit", "acks >«» ;", "missing", None),
        ("commit", "acks > replicas * «0.5»", "whole number", None),
        ("commit", "acks > 1 / «0»", "Division by zero", None),
        ("commit", "acks > «9223372036854775808»", "overflows", None),
        ("commit", "«replicas / 2 + 1»", "a condition", None),
        ("commit", "1 < acks «<» 3", "chain", None),
        (
            "commit",
            "acks > 1 && «replicas»",
            "a condition for “&&”",
            None,
        ),
        ("commit", "acks > 1«)»", "unmatched", None),
    ] {
        let text = marked.replace(['«', '»'], "");
        let Ok(ParsedRule::Error {
            message,
            start,
            end,
            suggestion,
        }) = parse_rule(name, &text)
        else {
            panic!("{text} was accepted");
        };
        let mut units = Vec::from_iter(text.encode_utf16());
        units.insert(end, '»' as u16);
        units.insert(start, '«' as u16);
        assert_eq!(String::from_utf16(&units).unwrap(), marked);
        assert!(message.contains(words), "{text}: {message}");
        assert_eq!(suggestion.as_deref(), replacement, "{text}");
    }
}

#[test]
fn length_and_depth_are_limited() {
    let doubled =
        |times| (0..times).fold("last_op_view".to_owned(), |it, _| format!("max({it},{it})"));
    assert_round_trips(parse(RuleName::Log, &doubled(5)).unwrap());
    assert_round_trips(parse(RuleName::Commit, &("!".repeat(15) + "true")).unwrap());
    for (text, limit) in [
        (format!("-{}", doubled(5)), "at most 63"),
        ("-".repeat(16) + "1", "at most 16"),
        ("(".repeat(999), "at most 16"),
        ("1,".repeat(9), "at most 8"),
        (" ".repeat(1_000) + "1", "at most 1000"),
    ] {
        let error = parse(RuleName::Log, &text).unwrap_err();
        assert!(error.problem.expected.contains(limit), "{error:?}");
    }
}

#[test]
fn a_rule_typed_into_a_url_or_a_story_is_read_whole() {
    let story = |settings: &str| {
        let text = format!("# T\n\nSettings: `{settings}`\n\n## One\n\n    1.warm.1\n\nText.\n");
        ParsedStory::read(&text).unwrap()
    };
    for (pair, standard) in [
        ("rule-log=view,length", "(log.view, log.length)"),
        ("rule-log=(log.view, log.length)", "(log.view, log.length)"),
        ("rule-commit=acks%20%3E%3D%202", "acks >= 2"),
        (
            "rule-commit=acks > 1 && replicas==3",
            "acks > 1 && replicas == 3",
        ),
    ] {
        for run in [
            find_link(&format!("v=1&{pair}&seed=7")).unwrap().run,
            find_link(&format!("v=1&seed=7&{pair}")).unwrap().run,
            story(&format!("seed=7&{pair}")).run,
            story(&format!("{pair}, seed=7")).run,
        ] {
            assert_eq!(run.written_rules()[0].text, standard);
            assert_eq!(run.seed, 7, "{pair}");
        }
    }
    assert!(!story("rule-log=view, lenght").problems.is_empty());
}

#[test]
fn a_url_with_a_rule_survives_markdown_and_chat() {
    for seed in 0..100 {
        let mut run = Run::default();
        run.mutations.written.set(Generator::new(seed).rule());
        let link = encode(&run);
        assert_eq!(decode(&link).as_ref(), Ok(&run));
        let message = format!("See [this](https://example.com/#{link}).");
        assert_eq!(find_link(&message).unwrap().run, run);
    }
}
