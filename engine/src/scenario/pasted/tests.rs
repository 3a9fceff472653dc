//! Tests the forms in which share URLs get pasted or saved, and the run that each must give.

use super::*;

const ADDRESS: &str = "https://example.org/vsr/";

/// The run that every entry of [`PASTED_VARIANTS`] encodes.
const LINK: &str = "v=1&seed=211&act=100.crash.1_200.heal&at=400";

/// Ways in which users paste a URL. `§` stands for [`ADDRESS`], and `{link}` for [`LINK`].
const PASTED_VARIANTS: &[(&str, &str)] = &[
    ("the text alone", "{link}"),
    ("the fragment", "#{link}"),
    ("the address", "§#{link}"),
    ("with a query", "§?embed&theme=dark#{link}"),
    ("in the query", "§?{link}"),
    ("with white space around", "\n\t §#{link} \r\n\n"),
    ("in angle brackets", "<§#{link}>"),
    ("in brackets", "(§#{link})"),
    ("in brackets, with a full stop", "(see §#{link})."),
    ("with a full stop", "§#{link}."),
    ("with an ellipsis", "§#{link}..."),
    ("in a question", "Did you see {link}? It crashed."),
    ("before a colon", "§#{link}: it crashes"),
    ("before a dash", "§#{link}—it crashes"),
    (
        "in a sentence",
        "On tick 400 of §#{link}, replica 1 is down.",
    ),
    ("in a Chinese sentence", "请看§#{link}，第二个副本"),
    ("in quotes", "\"{link}\""),
    ("in single quotes", "'{link}'"),
    ("in curly quotes", "“{link}”"),
    ("in low quotes", "„{link}“"),
    ("in guillemets", "« {link} »"),
    ("in back quotes", "`{link}`"),
    ("as code in Markdown", "```\n{link}\n```"),
    ("in Markdown", "[this run](§#{link})"),
    (
        "in Markdown, with a title",
        "[this run](§#{link} \"A crash\")",
    ),
    ("in Markdown, twice", "[§#{link}](§#{link})"),
    (
        "escaped for Markdown",
        "v=1&seed=211&act=100.crash.1\\_200.heal&at=400",
    ),
    ("bold", "**{link}**"),
    ("in italics", "_§#{link}_"),
    (
        "in Markdown, with a part of it shown",
        "[§#v=1&seed=21…](§#{link})",
    ),
    ("in a wiki", "[§#{link} this run]"),
    (
        "in a chat",
        "<§#v=1&amp;seed=211&amp;act=100.crash.1_200.heal&amp;at=400|this run>",
    ),
    (
        "in HTML",
        "<a href=\"§#v=1&amp;seed=211&amp;act=100.crash.1_200.heal&amp;at=400\">this run</a>",
    ),
    (
        "twice in HTML",
        "§#v=1&amp;amp;seed=211&amp;amp;act=100.crash.1_200.heal&amp;amp;at=400",
    ),
    (
        "an embed",
        "<iframe src=\"§?embed#v=1&amp;seed=211&amp;act=100.crash.1_200.heal&amp;at=400\" width=\"720\"></iframe>",
    ),
    (
        "an embed without entities",
        "<iframe src='§?embed#{link}'></iframe>",
    ),
    (
        "percent-encoded ampersands",
        "§#v=1%26seed=211%26act=100.crash.1_200.heal%26at=400",
    ),
    (
        "all separators encoded",
        "v%3D1%26seed%3D211%26act%3D100.crash.1_200.heal%26at%3D400",
    ),
    (
        "lowercase percent-encoding",
        "v%3d1%26seed%3d211%26act%3d100%2ecrash.1%5f200.heal%26at%3d400",
    ),
    (
        "some separators encoded",
        "v%3D1&seed%3D211&act%3D100.crash.1_200.heal&at%3D400",
    ),
    (
        "encoded letters",
        "§#%76=1&%73eed=%3211&act=100.%63rash.1_200.heal&at=400%20",
    ),
    ("an encoded #", "§%23{link}"),
    (
        "encoded twice",
        "§%2523v%253D1%2526seed%253D211%2526act%253D100.crash.1_200.heal%2526at%253D400",
    ),
    (
        "behind a redirector",
        "https://redirect.example/?url=https%3A%2F%2Fexample.org%2Fvsr%2F%23v%3D1%26seed%3D211%26act%3D100.crash.1_\
         200.heal%26at%3D400&data=05%7C01%7Csomebody&seed=5&reserved=0",
    ),
    (
        "behind a mail filter",
        "https://filter.example/v3/__https://example.org/vsr/*{link}__;Iw!!AbC$",
    ),
    (
        "in JSON",
        "{\"seed\": 211, \"link\": \"{link}\", \"hash\": null}",
    ),
    ("a command", "workload-fuzz replay --link '{link}' --json"),
    ("a command with =", "workload-fuzz replay --link='{link}'"),
    (
        "a command without quotes",
        "$ workload-fuzz replay --link={link}",
    ),
    (
        "a command, escaped",
        "replay --link v=1\\&seed=211\\&act=100.crash.1_200.heal\\&at=400",
    ),
    (
        "the output of a run",
        "wall time         0.003 s, 9 ticks/s\nlink              {link}\n",
    ),
    (
        "a generated test",
        "    let link = \"v=1&seed=211&\\\n        act=100.crash.1_200.heal&at=400\";\n    let run = decode(link)",
    ),
    ("the output of a trace", "# {link}\n1 0 started view 0\n"),
    ("with a note below", "{link}\nSecond crash comes too late\n"),
    (
        "with a note above",
        "Second crash comes too late:\r\n{link}",
    ),
    ("with a number below", "{link}\n3 of 5 replicas\n"),
    ("before an ampersand", "{link} & then it stops"),
    ("with questions below", "{link}\nQ&A tomorrow"),
    (
        "wrapped with a space",
        "§#v=1&seed=211&act=100.crash.1_200.heal& at=400",
    ),
    ("quoted", "> §#{link}"),
    (
        "in a reply that quotes it wrapped",
        "Yes: §#{link}\n\n> §#v=1&seed=211&act=100.cra\n> sh.1_200.heal&at=400",
    ),
    (
        "in WordPress's HTML",
        "§#v=1&#038;seed=211&#038;act=100.crash.1_200.heal&#038;at=400",
    ),
    (
        "in escaped angle brackets",
        "<p>See &lt;§#{link}&gt;&nbsp;now</p>",
    ),
    ("in a table", "| Ada | §#{link} | 12 |"),
    ("before a name", "§#{link} Ada Roe"),
    ("before a column", "{link}\tMin Li"),
    ("before a number", "Ada: §#{link} 12"),
    (
        "above a number",
        "Please have a look at this run: §#{link}\n12\n",
    ),
    (
        "before a sentence that starts with a unit",
        "See §#{link}. Second try.",
    ),
    ("before advice", "Open §#{link}, then add `&loss=0.1`"),
    (
        "with a unit after a space",
        "v=1&seed=211&act=1 s.crash.1_200.heal&at=4 s",
    ),
    (
        "with a unit after a space, in an address",
        "§#v=1&at=4000 ms&seed=211&act=100.crash.1_200.heal",
    ),
    (
        "with a unit from the address bar",
        "v=1&seed=211&act=100.crash.1_200.heal&at=4.00%20s",
    ),
    (
        "an encoded # after a query",
        "§?note=Why%20so%20slow%3F%23{link}",
    ),
    (
        "an encoded # behind a redirector",
        "https://r.example/?url=https%3A%2F%2Fexample.org%2F%2523v%3D1%26seed%3D211%26act%3D100.crash.1_200.heal\
      %26at%3D400&data=05%7C02&reserved=0",
    ),
    (
        "with private parameters",
        "§?view=messages#{link}&note=Why%20R1%3F&compare=dj0x%2B%3D&name=A+b",
    ),
    (
        "with private parameters first",
        "See §#note=a%26seed%3D9&seeds=5&{link}&vary=replicas=3,5&ticks=9.",
    ),
    (
        "with runs in private parameters",
        "§?base=v=1%26seed=8#{link}&note=%23v%3D1%26seed%3D9&attack=v=1",
    ),
    ("with a text fragment", "§#{link}:~:text=replica"),
    ("capitals", "V=1&SEED=211&ACT=100.CRASH.1_200.HEAL&AT=400"),
    (
        "capitals at the start",
        "V=1&Seed=211&Act=100.Crash.1_200.Heal&At=400",
    ),
    ("with a byte order mark", "\u{feff}{link}"),
    (
        "soft hyphens",
        "v=1&se\u{ad}ed=211&act=100.cra\u{ad}sh.1_200.heal&at=400",
    ),
    (
        "zero-width spaces",
        "v=1&\u{200b}seed=211&\u{200b}act=100.crash.1_200.heal\u{2060}&at=400\u{200b}",
    ),
    ("non-breaking spaces", "\u{a0}{link}\u{a0}(here)"),
    ("bidirectional marks", "\u{202a}{link}\u{202c}"),
    (
        "fullwidth letters",
        "ｖ＝１＆ｓｅｅｄ＝２１１＆act=100.crash.1_200.heal＆at=400",
    ),
    (
        "a key twice",
        "v=1&seed=211&act=100.crash.1_200.heal&seed=211&at=400",
    ),
    (
        "another order",
        "act=100.crash.1_200.heal&at=400&v=1&seed=211",
    ),
    (
        "another order, in an address",
        "§#act=100.crash.1_200.heal&at=400&v=1&seed=211",
    ),
    (
        "empty pairs",
        "v=1&&seed=211&act=100.crash.1_200.heal&at=400",
    ),
    (
        "among other addresses",
        "https://example.com/?v=1&lang=en §#{link} https://video.example/watch?v=3xY",
    ),
    (
        "next to a bare version key",
        "Links begin with v=1: §#{link}",
    ),
];

/// URLs with ignored keys, each with the repaired URL and the notice.
const IGNORED_KEY_CASES: &[(&str, &str, &str)] = &[
    (
        "v=1&seed=5&fbclid=IwAR0x_-y",
        "v=1&seed=5",
        "ignored fbclid",
    ),
    (
        "v=1&seed=5&utm_source=chat&utm_medium=a+b&fbclid=x~y",
        "v=1&seed=5",
        "ignored fbclid, utm_medium, utm_source",
    ),
    (
        "v=1&utm_campaign=spring%20sale&seed=5",
        "v=1&seed=5",
        "ignored utm_campaign",
    ),
    (
        "§#v=1&seed=5?utm_source=chat",
        "v=1&seed=5",
        "ignored utm_source",
    ),
    (
        "§#utm_source=chat&v=1&seed=5",
        "v=1&seed=5",
        "ignored utm_source",
    ),
    ("v=1&seed=5&theme=dark", "v=1&seed=5", "ignored theme"),
    ("v=1&seed=5&text=eJx-T_V0z", "v=1&seed=5", "ignored text"),
    (
        "§#_gl=1*b2*_ga*Mx..&v=1&seed=5",
        "v=1&seed=5",
        "ignored _gl",
    ),
    ("v=1&_gl=1*b2*_ga*Mx..&seed=5", "v=1&seed=5", "ignored _gl"),
];

/// URLs with a nonstandard value, each with the repaired URL.
const VALUE_REPAIR_CASES: &[(&str, &str)] = &[
    ("v=1&faults=Light", "v=1&faults=light"),
    (
        "V=1&FAULTS=HEAVY&PARTITION-MODE=Isolate-Single",
        "v=1&faults=heavy&partition-mode=isolate-single",
    ),
    ("v=1&story=A15", "v=1&story=a15"),
    ("v=1&mutations=m03-m08", "v=1&mutations=M03-M08"),
    (
        "v=1&at=5&hash=9F3AC01277AA01DE",
        "v=1&at=5&hash=9f3ac01277aa01de",
    ),
    (
        "V=1&ACT=9.FILTER.0TO1.PREPAREOK-DOVIEWCHANGE_9.MUTATE.M03.OFF_9.SKEW.1.M50_9.PROFILE.HEAVY",
        "v=1&act=9.filter.0to1.PrepareOk-DoViewChange_9.mutate.M03.off_9.skew.1.m50_9.profile.heavy",
    ),
    (
        "V=1&DO=WHEN-VIOLATION-I4.HOLD.1TO0.ALL.G0",
        "v=1&do=when-violation-I4.hold.1to0.all.g0",
    ),
    (
        "v=1&crash=2%&restart=0.5%25&loss=100%",
        "v=1&crash=0.02&restart=0.005&loss=1",
    ),
    ("v=1&retry=500 ms&loss=2 %", "v=1&retry=500ms&loss=0.02"),
    ("v=1&at=15s", "v=1&at=1500"),
    ("v=1&at=1.5 MIN", "v=1&at=9000"),
    ("v=1&at=400.7", "v=1&at=400.7"),
    (
        "v=1&act=1.5s.crash.0_2s.heal",
        "v=1&act=150.crash.0_200.heal",
    ),
    ("v=1&crash=.02&restart=5e-3", "v=1&crash=.02&restart=5e-3"),
    ("v=1&crash‑primary=yes", "v=1&crash-primary=yes"),
];

/// Ambiguous or invalid inputs, each with its error message.
const REJECTED_CASES: &[(&str, &str)] = &[
    (
        "v=1&seed=1 and v=1&seed=2",
        "URL: two different URLs, v=1&seed=1 and v=1&seed=2; expected only one",
    ),
    (
        "v=1&seed=1&seed=2",
        "seed: given twice, as 1 and as 2; expected one value",
    ),
    ("v=1&seeds=7", "seeds: unknown URL key; expected seed"),
    (
        "§?rule=log#expr=v%3D1",
        "URL: no run found in https://example.org/vsr/?rule=log#expr=v...; \
         expected a URL containing a run, such as v=1&seed=211",
    ),
    ("v=1&sede=5", "sede: unknown URL key; expected seed"),
    (
        "v=1&seed=5&",
        "URL: ends with '&'; expected a final letter or digit (the URL may be truncated)",
    ),
    (
        "v=1&seed=5&act=",
        "URL: ends with '='; expected a final letter or digit (the URL may be truncated)",
    ),
    (
        "v=1&seed=5&act=1.heal_",
        "URL: ends with '_'; expected a final letter or digit (the URL may be truncated)",
    ),
    (
        "seed=5",
        "v: missing; expected v=1, the URL format that this build supports",
    ),
    (
        "§#seed=5&at=3",
        "v: missing; expected v=1, the URL format that this build supports",
    ),
    (
        "v=2&seed=5",
        "v: 2; expected v=1, the URL format that this build supports",
    ),
    (
        "Dear diary,",
        "URL: no run found in Dear diary,; expected a URL containing a run, such as v=1&seed=211",
    ),
    (
        "",
        "URL: no run found in nothing; expected a URL containing a run, such as v=1&seed=211",
    ),
    (
        "https://video.example/watch?v=3xY",
        "URL: no run found in https://video.example/watch?v=3xY; expected a URL containing a run, such as v=1&seed=211",
    ),
    (
        "v=1&seed=5,6",
        "URL: invalid character ',' at position 11; expected letters, digits, and . _ - & = only",
    ),
    (
        "v=1&seed=5+6",
        "URL: invalid character '+' at position 11; expected letters, digits, and . _ - & = only",
    ),
];

/// Texts in which the URL's end or a value is uncertain, each with a part of its error.
const UNCERTAIN_CASES: &[(&str, &str)] = &[
    ("See §#v=1&retry=500 ms", "interrupts it before ms"),
    ("See §#v=1&at=15 s, then stop", "interrupts it before s,"),
    ("See §#v=1&loss=2 % of packets", "interrupts it before %"),
    (
        "See §#v=1&at=15\u{a0}seconds",
        "interrupts it before seconds",
    ),
    (
        "§#v=1&retry=500\nms\n",
        "a line break interrupts it before ms",
    ),
    (
        "See §#v=1&act=9.clog.0to1.500 ms",
        "interrupts it before ms",
    ),
    (
        "See §#v=1&act=9.crash.0 20.heal",
        "interrupts it before 20.heal",
    ),
    ("See §#v=1&seed=5 at=400", "interrupts it before at=400"),
    (
        "See §#v=1&act=9.send.c0.it's me&at=20",
        "interrupts it before 's me&at=20",
    ),
    (
        "§#v=1&seed=2\n11&at=400",
        "a line break interrupts it before 11&at=400",
    ),
    (
        "From §#v=1&load=0 I got §#v=1&load=0&seed=2\n11&at=400",
        "a line break",
    ),
    (
        "v=1\nseed=211",
        "a line break interrupts it before seed=211",
    ),
    (
        "With v=1, seed=211 it stops",
        "interrupts it before seed=211",
    ),
    (
        "§#v=1&retry=500 ms is slow",
        "retry: a space interrupts 500ms is slow",
    ),
    ("§#v=1&at=1 500", "at: a space interrupts 1 500"),
    (
        "v=1&mutations=M03 M08",
        "mutations: a space interrupts M03 M08",
    ),
    ("§#v=1&retry=500 msec", "retry: 500msec"),
    ("v=1&at=soon", "at: soon"),
    (
        "v=1&rule-log=(view,%20length%256)",
        "a remainder or percent-encoding",
    ),
    ("§#v=1&seed=21…", "ends with an ellipsis"),
    ("§#v=3D1&seed=3D211", "quoted-printable"),
    ("replay --link v=1^&seed=211", "invalid character '^'"),
    ("\"v=1\\u0026seed=211\"", "invalid character '\\\\'"),
];

fn find(text: &str) -> Result<FoundLink, String> {
    let text = text.replace('§', ADDRESS).replace("{link}", LINK);
    find_link(&text).map_err(|error| error.to_string())
}

#[test]
fn every_pasted_variant_decodes_to_the_same_run() {
    let expected = decode(LINK).unwrap();
    let mut wrong = Vec::new();
    for (form, text) in PASTED_VARIANTS {
        match find(text) {
            Ok(found) if found.run == expected && found.passed_over.is_none() => {
                assert_eq!(decode(&found.link), Ok(found.run), "{form}");
            }
            other => wrong.push(format!(
                "{form}: {text}\n  gave {:?}",
                other.map(|found| found.link)
            )),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn tracking_parameters_are_ignored_with_a_notice() {
    for (text, link, passed_over) in IGNORED_KEY_CASES {
        let found = find(text).unwrap();
        assert_eq!(
            (found.link.as_str(), found.passed_over.as_deref()),
            (*link, Some(*passed_over)),
            "{text}"
        );
    }
}

#[test]
fn url_repair_normalizes_values_without_changing_them() {
    for (text, link) in VALUE_REPAIR_CASES {
        assert_eq!(
            find(text).map(|found| found.link),
            Ok((*link).to_owned()),
            "{text}"
        );
    }
}

#[test]
fn ambiguous_or_invalid_input_gives_one_error() {
    for (text, message) in REJECTED_CASES {
        assert_eq!(
            find(text).map(|found| found.link),
            Err((*message).to_owned()),
            "{text}"
        );
    }
}

#[test]
fn an_uncertain_url_gives_an_error_that_names_the_cause() {
    let results = UNCERTAIN_CASES
        .iter()
        .map(|(text, cause)| (text, cause, find(text).map(|found| found.link)));
    let wrong =
        results.filter(|(_, cause, result)| !result.as_ref().is_err_and(|it| it.contains(*cause)));
    assert_eq!(Vec::from_iter(wrong), []);
}

#[test]
fn private_parameters_are_no_part_of_the_run_or_its_size() {
    let long = "%F0%9F%99%82".repeat(20_000);
    for key in crate::scenario::private::PRIVATE_PARAMETERS {
        let fragment = format!("{LINK}&{key}={long}&vary=loss%3D0%2C1");
        assert_eq!(decode(&fragment), decode(LINK), "{key}");
        assert_eq!(find(&format!("See §#{fragment}.")), find(LINK), "{key}");
    }
}

#[test]
fn a_unit_after_a_space_belongs_to_a_storys_setting() {
    let story = "# T\n\nSettings: retry=500 ms, loss=2 %\n\n## One\n\n    1.warm.1\n\nText.\n";
    let link = crate::scenario::encode(&crate::scenario::ParsedStory::read(story).unwrap().run);
    assert!(link.contains("&loss=0.02&retry=50&"), "{link}");
}
