//! Tests of the expression language: spellings, errors, limits, and seeded comparisons with a model.

use vsr::written::RuleName;
use vsr::written::expression::{ArithmeticError, Expression, Value};

use super::parse;
use super::rule_named;
use crate::bindings::rules::{ParsedRule, parse_rule};
use crate::prng::{Purpose, Rng};
use crate::scenario::script::message_text::to_hex;
use crate::scenario::{ParsedStory, Run, decode, encode, find_link};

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
            "（ｖｉｅｗ、ｌｏｇ。ｌｅｎ）",
            "(log.view, log.length)",
        ),
        (
            "commit",
            "２＊acks ＞＝ replicas＋１",
            "2 * acks >= replicas + 1",
        ),
        ("commit", "\u{202b}acks >\u{200f}= 2\u{202c}", "acks >= 2"),
        (
            "commit",
            "acks > replicas // 2 // more than half",
            "acks > replicas / 2",
        ),
        (
            "commit",
            "replicas // acks < 2; // acks from most",
            "replicas / acks < 2",
        ),
        (
            "log",
            "# newest\nview, /* then */ len",
            "(log.view, log.length)",
        ),
        (
            "new-request",
            "let isNew = last < request;",
            "last < request",
        ),
        ("commit", "acks > replicas // ⌊2⌋", "acks > replicas / 2"),
        (
            "commit",
            "acks > replicas // min (2,3)",
            "acks > replicas / min(2, 3)",
        ),
        (
            "commit",
            "acks >= min(3,100) // max safety",
            "acks >= min(3, 100)",
        ),
        (
            "log",
            "view,min(len,5000,1000*len)",
            "(log.view, min(min(log.length, 5000), 1000 * log.length))",
        ),
        ("new-request", "is_new = true", "true"),
        ("new-request", "last = 0", "last == 0"),
        (
            "log",
            "min(len,100),2, 100",
            "(min(log.length, 100), 2, 100)",
        ),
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
            super::read_rule(rule_named(name).unwrap(), typed)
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
        ("log", "len + view * 65«,»536", "only digits", None),
        ("log", "len + view * 1«，» 048", "only digits", None),
        ("log", "«log view», len", "Did you mean", Some("log.view")),
        (
            "log",
            "«Log last op view»",
            "Did you mean",
            Some("log.last_op_view"),
        ),
        (
            "log",
            "\u{200e}ｖｉｅｗ，«ｌｅｎｇｈｔ»",
            "Did you mean",
            Some("log.length"),
        ),
        (
            "log",
            "view, len «//» view, then length",
            "# for a comment",
            None,
        ),
        (
            "commit",
            "acks > 6 // «relpicas»",
            "Did you mean",
            Some("replicas"),
        ),
        ("log", "view, «#»log", "a name", None),
        ("log", "min(1«,»024, len)", "only digits", None),
        ("commit", "«ack» = 2", "Did you mean", Some("acks")),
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

/// Rules as people type them, right and wrong.
const TYPED: [(&str, &str); 32] = [
    ("log", "view,length"),
    ("log", "(log.view, log.length)"),
    ("log", "view then length"),
    ("log", "view * 1000 + length"),
    ("log", "view*1000+length"),
    ("log", "(view, length % 16)"),
    ("log", "view,length%16"),
    ("log", "view * 1000 + lenght"),
    ("log", "view*1000+lenght"),
    ("log", "view * 1,024 + length"),
    ("log", "view, lenght"),
    ("log", "view, foo"),
    ("log", "view length"),
    ("log", "view and length"),
    ("log", "view - foo"),
    ("log", "view times foo"),
    ("commit", "acks >= 2 || replicas=1"),
    ("log", "view *"),
    ("log", "view+"),
    ("log", "(view, length"),
    ("log", "view), length"),
    ("log", "log view"),
    ("log", "view.then.lenght"),
    ("commit", "acks >= 2"),
    ("commit", "acks > 1 && replicas==3"),
    ("commit", "acks>1 & acks>replicas/2"),
    ("commit", "acks ＞ replicas ／ ２"),
    ("commit", "acks > replicas / 2 // majority"),
    ("commit", "acks >= 2 || quorum"),
    ("commit", "acks > replicas * 0.5"),
    ("new-request", "is_new = request > last"),
    ("new-request", "request > last + one"),
];

fn percent_encoded(text: &str, is_kept: fn(u8) -> bool) -> String {
    let encode = |byte| match is_kept(byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(encode).collect()
}

#[test]
fn a_rule_in_a_url_gives_the_same_rule_or_error_as_by_itself() {
    let in_address_bar = |it: u8| it.is_ascii_graphic() && !b"<>".contains(&it);
    for (name, typed) in TYPED {
        let mut alone = Run {
            seed: 7,
            ..Run::default()
        };
        let expected = alone.write_rule(name, typed).map(|()| alone);
        let mut values = vec![
            typed.to_owned(),
            percent_encoded(typed, in_address_bar),
            typed.replace('&', "&amp;").replace('>', "&gt;"),
            format!("hex.{}", to_hex(typed)),
        ];
        if !typed.contains('%') {
            values.push(percent_encoded(typed, |it| it.is_ascii_alphanumeric()));
        }
        for value in values {
            let pair = format!("rule-{name}={value}");
            for url in [format!("v=1&{pair}&seed=7"), format!("v=1&seed=7&{pair}")] {
                for text in [
                    url.clone(),
                    format!("See https://example.com/#{url} for the details."),
                    format!("It fails:\n\nhttps://example.com/#{url}\n\nThanks"),
                ] {
                    let found = find_link(&text).map(|it| it.run);
                    // In other text, a rule with spaces or brackets may be refused, but is never another rule.
                    // An unmatched bracket ends the URL there.
                    if text == url || (found.is_ok() && !value.starts_with("view)")) {
                        assert_eq!(found, expected, "{text}");
                    } else {
                        assert!(expected.is_err() || !value.starts_with("hex."), "{text}");
                    }
                }
            }
        }
    }
}

#[test]
fn a_rule_in_a_story_gives_the_same_rule_or_error_as_by_itself() {
    for (name, typed) in TYPED {
        let pair = format!("rule-{name}={typed}");
        for settings in [
            format!("seed=7&{pair}"),
            format!("{pair}&seed=7"),
            format!("{pair}, seed=7"),
        ] {
            let text =
                format!("# T\n\nSettings: `{settings}`\n\n## One\n\n    1.warm.1\n\nText.\n");
            let story = ParsedStory::read(&text).unwrap();
            let mut alone = Run::default();
            match alone.write_rule(name, typed) {
                Ok(()) => assert_eq!(
                    (story.run.written_rules(), story.run.seed),
                    (alone.written_rules(), 7),
                    "{settings}"
                ),
                Err(error) => assert_eq!(story.problems[0].expected, error.expected, "{settings}"),
            }
        }
    }
}

#[test]
fn prose_and_markup_after_a_rule_are_not_part_of_it() {
    for typed in ["view.then.length", "view.times.1000.plus.length"] {
        let mut expected = Run::default();
        expected.write_rule("log", typed).unwrap();
        for pattern in [
            "Try URL, which loses a write.",
            "Try URL and tell me",
            "Open URL please",
            "URL - it loses 2 writes",
            "Is it URL? I think so",
            "(see URL).",
            "URL (the first try)",
            "[URL](URL) and more",
            "[this](URL), 3 times",
            "**URL** is wrong",
            "`URL` is wrong",
            "<URL> is wrong",
            "| URL | fails |",
            "<a href=\"URL\">1</a>",
            "URL\n2 writes are lost",
            "<URL|run>",
            "<a href='URL'>run</a>",
            "workload-fuzz replay 'URL' | head",
            "workload-fuzz replay \"URL\" > out.txt",
            "alice;URL;passed",
        ] {
            let text =
                pattern.replace("URL", &format!("https://example.com/#v=1&rule-log={typed}"));
            assert_eq!(
                find_link(&text).map(|it| it.run),
                Ok(expected.clone()),
                "{text}"
            );
        }
    }
}

#[test]
fn text_that_release_0_1_10_read_gives_the_same_rule() {
    let generated = "https://example.com/#v=1&rule-log=view.then.length";
    let after = [" -> loses a write", " <- this one", " | pass", "/"];
    let texts = after.map(|it| format!("{generated}{it}"));
    for (text, rule) in texts
        .iter()
        .map(|it| (it.as_str(), "(log.view, log.length)"))
        .chain([
            (
                "v=1&rule-log=(view,length%256)",
                "(log.view, log.length % 256)",
            ),
            (
                "v=1&rule-commit=acks>=min(replicas/2+1,100)",
                "acks >= min(replicas / 2 + 1, 100)",
            ),
        ])
    {
        let found = find_link(text).map(|it| it.run.written_rules().remove(0).text);
        assert_eq!(found.as_deref(), Ok(rule), "{text}");
    }
    assert!(find_link("https://example.com/#v=1&seed=5 then add **&seed=7**").is_ok());
    for line in [
        "log, from op 3 to op 5",
        "log, from view 1 onwards",
        "commit, from R0 -> R1",
    ] {
        let story = format!("# T\n\n## One\n\n    1.warm.1\n\nWrite: {line}\n");
        assert_eq!(ParsedStory::read(&story).unwrap().problems, [], "{line}");
    }
}

#[test]
fn a_rule_is_not_cut_at_its_own_signs() {
    let url = "https://x.org/#v=1&rule-commit=acks==replicas||acks==2";
    let rule = find_link(url).unwrap().run.written_rules().remove(0);
    assert_eq!(rule.text, "acks == replicas || acks == 2");
    for text in [format!("<{url}>"), format!("<code>{url}</code>")] {
        let error = find_link(&text).unwrap_err();
        assert!(
            error.found.contains("interrupts it before acks==2"),
            "{error}"
        );
    }
    for line in ["commit, from 2 * akcs > replicas", "log, from view, lenght"] {
        let story = format!("# T\n\n## One\n\n    1.warm.1\n\nWrite: {line}\n");
        assert_eq!(
            ParsedStory::read(&story).unwrap().problems.len(),
            1,
            "{line}"
        );
    }
}

#[test]
fn a_url_never_loses_its_later_keys() {
    for (text, found) in [
        (
            "v=1&rule-log=view * 1000\n+ length&seed=7",
            "interrupts it before * 1000",
        ),
        (
            "v=1&rule-log=view\n+ length&seed=7",
            "a line break interrupts it",
        ),
        ("v=1&load=0.1 * 2&seed=7", "a space interrupts 0.1 * 2"),
        ("v=1&rule-commit=acks > 1 and is majority", "“is”"),
        ("v=1&rule-log=view.then.length - comit", "“comit”"),
        (
            "https://x.org/#v=1&rule-commit=acks > 1 and quorum reached",
            "“quorum”",
        ),
        ("https://x.org/#v=1&rule-log=view x 1000 + length", "“x”"),
        ("https://x.org/#v=1&rule-log=view then last op", "“last"),
        (
            "https://x.org/#v=1&rule-log=view.times.1000 + lenght",
            "“lenght”",
        ),
        ("v=1&rule-log=view.times.1000, lenght", "“lenght”"),
        ("v=1&rule-commit=acks.ge.2 and relpicas > 1", "“relpicas”"),
        ("v=1&rule-commit=acks.ge.2 || relpicas == 1", "“relpicas”"),
        ("v=1&rule-log=view;length", "';'"),
        ("v=1&replicas=5(five)&seed=7", "'('"),
        ("v=1&rule-log=length%256&seed=7", "percent-encoding"),
        ("v%3D1%26rule-log%3Dview%20*%20lenght%26seed%3D7", "lenght"),
    ] {
        let error = find_link(text).unwrap_err();
        assert!(error.found.contains(found), "{text}: {error}");
    }
}

#[test]
fn a_url_with_a_rule_survives_markdown_and_chat() {
    for seed in 0..100 {
        let mut run = Run::default();
        run.written.set(Generator::new(seed).rule());
        let link = encode(&run);
        assert_eq!(decode(&link).as_ref(), Ok(&run));
        let message = format!("See [this](https://example.com/#{link}).");
        assert_eq!(find_link(&message).unwrap().run, run);
        let (before, after) = link.split_at(link.len() * (seed as usize + 100) / 201);
        for space in [" ", "\n", " \r\n> "] {
            let wrapped = format!("{before}{space}{after}");
            if let Ok(found) = find_link(&wrapped) {
                assert_eq!(found.run, run, "{wrapped}");
            }
        }
    }
}
