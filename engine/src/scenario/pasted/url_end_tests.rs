//! Tests where a URL ends: by itself, in chat and markup, and in a story's settings.

use super::find_link;
use crate::scenario::{ParsedStory, decode};

fn expanded(text: &str) -> String {
    text.replace("URL", "§#v=1&seed=7&at=40")
        .replace('§', "https://x.test/")
}

/// Each text must give exactly its repaired fragment, since the page reads that as text.
fn assert_links(cases: &[(&str, &str)]) {
    let results = cases
        .iter()
        .map(|&(text, link)| (text, link, find_link(&expanded(text)).map(|it| it.link)));
    let wrong = results.filter(|(_, link, found)| found.as_deref() != Ok(link));
    assert_eq!(Vec::from_iter(wrong), []);
}

#[test]
fn chat_and_markup_around_a_url_are_not_part_of_it() {
    let texts = [
        "URL Ada Roe",
        "URL Ada",
        "Ada Roe URL",
        "URL looks wrong to me",
        "URL (second run)",
        "<URL> second run",
        "<URL|second run>",
        "| URL | Min |",
        "|URL|Min|",
        "URL | Min",
        "请看URL这里",
        "URL🙂",
        "URL✅ done",
        "ดูURLนี้",
        "&#34;URL&#34;",
        "&#x27;URL&#x27;",
        "&ldquo;URL&rdquo;",
        "URL&#10;Thanks",
        "v&#x3D;1&amp;seed&#x3D;7&amp;at&equals;40",
    ];
    assert_links(&texts.map(|text| (text, "v=1&seed=7&at=40")));
    assert_links(&[
        ("§#v=1&replicas=5 second run", "v=1&replicas=5"),
        ("§#v=1&at=40&epoch=1 thanks", "v=1&at=40&epoch=1"),
        ("§#v=1&mutations=M03 Max Roe", "v=1&mutations=M03"),
        ("§#v=1&act=10.crash.0 Min Li", "v=1&act=10.crash.0"),
        ("§#v=1&act=10.crash.0 12345@uni.test", "v=1&act=10.crash.0"),
        (
            "See §#v=1&act=9.send.c0.hi for more",
            "v=1&act=9.send.c0.hi",
        ),
        (
            "See §#v=1&act=9.send.c0.好_20.heal这里",
            "v=1&act=9.send.c0.hex.e5a5bd_20.heal",
        ),
        (
            "<§#v=1&rule-commit=acks==2> view 1",
            "v=1&rule-commit=acks.eq.2",
        ),
        (
            "<td>§#v=1&rule-commit=acks==2</td>",
            "v=1&rule-commit=acks.eq.2",
        ),
        (
            "| §#v=1&rule-commit=acks==2 | 12 |",
            "v=1&rule-commit=acks.eq.2",
        ),
    ]);
}

#[test]
fn a_message_in_a_url_by_itself_keeps_its_spaces() {
    assert_links(&[(
        "§#v=1&act=9.send.c0.a b c_20.crash.0",
        "v=1&act=9.send.c0.hex.6120622063_20.crash.0",
    )]);
}

#[test]
fn a_pair_with_encoded_separators_is_repaired_like_any_other() {
    let texts = [
        "v=1&load=0.2&at%3D3s",
        "v=1&load=0.2%26at=3s",
        "v=1&load=0.2%26at%3D3%20s",
        "v=1&load=0.2%26note%3Dhi&at=3s",
        "v=1&load=0.2&at=3s&note=a%26seed%3D9",
        "v=1&load=0.2&at=3s?ref=a%26seed%3D9",
    ];
    assert_links(&texts.map(|text| (text, "v=1&load=0.2&at=300")));
    assert_links(&[(
        "v=1&rule-commit=acks==2%26at=3s",
        "v=1&rule-commit=acks.eq.2&at=300",
    )]);
}

#[test]
fn the_rest_of_a_value_is_never_dropped() {
    let cases = [
        ("§#v=1&mutations=M03 M08", "M08"),
        ("§#v=1&mutations=M03, M08", "M08"),
        ("See §#v=1&mutations=M03 and m08", "m08"),
        ("v=1&mutations=M03;M08", "';'"),
        ("v=1&seed=5;6", "';'"),
        ("§#v=1&act=10.crash.0, 20.crash.1", "20.crash.1"),
        ("See §#v=1&act=10.crash.0; 20.crsh.1", "20.crsh.1"),
        (
            "See §#v=1&act=9.send.c0.hello big world_20.crash.0",
            "big world",
        ),
        ("§#v=1&act=9.send.c0.hello big world", "big world"),
        ("§#v=1&act=9.clog.0to1.2 hrs", "2hrs"),
        ("§#v=1&at=2 hrs", "2hrs"),
        ("§#v=1&at=2 fortnights", "2 fortnights"),
        ("§#v=1&at=15 (s)", "15 (s)"),
        ("§#v=1&at=400 + 20", "400 + 20"),
        ("§#v=1&retry=500 μs", "'μ'"),
        ("§#v=1&loss=1 per cent", "cent"),
        ("See §#v=1&loss=1％", "％"),
        ("See §#v=1&at=2 hrs later", "hrs"),
        ("请看§#v=1&at=15秒后", "秒"),
        ("See §#v=1&seed=7🙂&at=40", "at=40"),
        ("Mine: §#v=1&at=40&rule-commit=acks==2||true", "true"),
        ("Mine: §#v=1&rule-commit=acks.eq.2 || true", "true"),
        ("Mine: §#v=1&rule-commit=acks==2||\ntrue", "||"),
        ("Mine: §#v=1&rule-commit=acks==2|true", "true"),
        ("<§#v=1&rule-commit=acks==2||true>", "true"),
    ];
    let results = cases
        .iter()
        .map(|&(text, cause)| (text, cause, find_link(&expanded(text)).map(|it| it.link)));
    let wrong = results
        .filter(|(_, cause, found)| !found.as_ref().is_err_and(|it| it.found.contains(cause)));
    assert_eq!(Vec::from_iter(wrong), []);
}

fn story(settings: &str) -> ParsedStory {
    let text = format!("# T\n\nSettings: {settings}\n\n## One\n\n    1.warm.1\n\nText.\n");
    ParsedStory::read(&expanded(&text)).unwrap()
}

#[test]
fn a_storys_settings_may_have_a_remark_or_markup() {
    let rule = "load=0&rule-log=view.then.length";
    let cases = [
        ("replicas=5 second example", "replicas=5"),
        ("load=0 second example", "load=0"),
        ("#v=1 load=0", "load=0"),
        ("§#v=1&load=0&\nreplicas=5", "load=0&replicas=5"),
        ("retry=50 second example", "retry=50"),
        ("retry: 2 s, load=0", "retry=200&load=0"),
        ("#v=1&load=0 because quiet", "load=0"),
        ("§#v=1&load=0 quiet", "load=0"),
        ("§#v=1&replicas=5 second example", "replicas=5"),
        ("§#v=1&retry=2 s because slow", "retry=200"),
        ("[run](§#v=1&load=0&rule-log=(view, length))", rule),
        ("[run](§#v=1&rule-log=(view, length)&load=0)", rule),
        ("§#v=1&load=0&rule-log=(view, length) because quiet", rule),
        ("§#v=1&load=0&rule-log=view%2C%20length", rule),
    ];
    let wrong = cases.iter().filter(|(settings, pairs)| {
        let (given, plain) = (story(settings), story(pairs));
        !given.problems.is_empty() || given.run != plain.run
    });
    assert_eq!(Vec::from_iter(wrong), Vec::<&(&str, &str)>::new());
    assert_eq!(
        story(rule).run.written_rules(),
        decode(&format!("v=1&{rule}")).unwrap().written_rules()
    );
    for typed in [
        "view * 1000 + lenght",
        "view * 2 + foo",
        "view * 2 then foo",
        "view * 2 / foo",
        "view, foo",
    ] {
        assert_eq!(
            story(&format!("§#v=1&rule-log={typed}")).problems.len(),
            1,
            "{typed}"
        );
    }
}
