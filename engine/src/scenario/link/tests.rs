//! URL encoding: round trips, invalid input and error messages.

use super::super::{BUILT_IN, Verb};
use super::*;

fn error_of(text: &str) -> String {
    match decode(text) {
        Ok(run) => panic!("{text} decoded as {run:?}"),
        Err(error) => error.to_string(),
    }
}

#[test]
fn url_needs_only_the_format_version() {
    assert_eq!(decode("v=1").unwrap(), Run::default());
    assert_eq!(decode("#v=1").unwrap(), Run::default());
}

#[test]
fn example_url_decodes_to_the_expected_fields() {
    let run = decode(
        "#v=1&seed=211&replicas=3&faults=heavy&crash=0.02&story=a15&act=731.heal&at=1234&epoch=7\
         &hash=9f3ac01277aa01de",
    )
    .unwrap();
    assert_eq!(run.seed, 211);
    assert_eq!(run.faults.profile, Profile::Heavy);
    assert_eq!(run.faults.crash_per_million, 20_000);
    assert_eq!(run.story.name(), Some("a15"));
    assert_eq!(run.acts.len(), 1);
    assert_eq!(run.acts[0].action.verb, Verb::Heal);
    let cursor = run.at.unwrap();
    assert_eq!((cursor.tick, cursor.step), (Tick(1_234), 0));
    assert_eq!(run.epoch, 7);
    assert_eq!(run.expected_hash, Some(0x9f3a_c012_77aa_01de));
}

#[test]
fn encoding_omits_defaults_and_orders_keys() {
    assert_eq!(encode(&Run::default()), "v=1&seed=211&epoch=10");
    let run = decode(
        "act=9.heal&hash=00000000000000ff&at=12.7&loss=0.5&delay-mean=3&clients=2&v=1&faults=light\
         &sessions=64&crash-primary=yes&min-survivors=2&epoch=10",
    )
    .unwrap();
    assert_eq!(
        encode(&run),
        "v=1&seed=211&clients=2&faults=light&crash-primary=yes&min-survivors=2&loss=0.5\
         &act=9.heal&at=12.7&epoch=10&hash=00000000000000ff"
    );
}

#[test]
fn url_setting_overrides_the_story_even_with_a_default_value() {
    let run = decode("v=1&story=a1&clients=5&load=0.02&retry=200").unwrap();
    assert_eq!(run.cluster.clients, 5);
    assert_eq!(run.workload, Run::default().workload);
    assert_eq!(decode(&encode(&run)).unwrap(), run);
}

#[test]
fn actions_are_stably_sorted_by_tick() {
    let run = decode("v=1&act=20.heal_10.crash.1_20.crash.2_10.restart.1").unwrap();
    let actions: Vec<String> = run.acts.iter().map(ToString::to_string).collect();
    assert_eq!(
        actions,
        ["10.crash.1", "10.restart.1", "20.heal", "20.crash.2"]
    );
}

#[test]
fn mutations_are_encoded_sorted_and_before_the_story() {
    let run = decode("v=1&story=a3&act=9.mutate.M52_10.mutate.M52.off&mutations=M08-M03").unwrap();
    assert_eq!(
        encode(&run),
        "v=1&seed=211&mutations=M03-M08&story=a3&act=9.mutate.M52_10.mutate.M52.off&epoch=10"
    );
}

#[test]
fn partition_rate_implies_uniform_size_mode() {
    let run = decode("v=1&partition=0.01").unwrap();
    assert!(encode(&run).contains("&partition=0.01&partition-mode=uniform-size&"));
}

/// Invalid URLs, each with the bad input and the expected input that its error must name.
const INVALID_URLS: &[(&str, &str, &str)] = &[
    ("", "v: missing", "v=1"),
    ("seed=1", "v: missing", "v=1"),
    ("v=2", "v: 2", "v=1"),
    ("v=", "URL: ends with '='", "a final letter or digit"),
    (
        "v=1&colour=red",
        "colour: unknown URL key",
        "v, seed, replicas",
    ),
    ("v=1&=red", "nothing: unknown URL key", "v, seed"),
    ("v=1&seed", "URL: seed", "key=value"),
    ("v=1&&seed=1", "URL: nothing", "key=value"),
    ("v=1&seed=1&seed=2", "seed: given twice", "each key once"),
    ("v=1&v=1", "v: given twice", "each key once"),
    (
        "v=1&seed=18446744073709551616",
        "seed: 18446744073709551616",
        "2^64 - 1",
    ),
    ("v=1&seed=-1", "seed: -1", "a whole number from 0"),
    ("v=1&seed=1.5", "seed: 1.5", "a whole number from 0"),
    (
        "v=1&seed=&clients=1",
        "seed: nothing",
        "a whole number from 0",
    ),
    ("v=1&replicas=0", "replicas: 0", "from 1 to 9"),
    ("v=1&replicas=10", "replicas: 10", "from 1 to 9"),
    ("v=1&clients=9", "clients: 9", "from 1 to 8"),
    (
        "v=1&faults=storm",
        "faults: storm",
        "none, chaos, light, heavy, swarm, swarm-2, swarm-3 or swarm-4",
    ),
    ("v=1&crash=1.5", "crash: 1.5", "a probability from 0 to 1"),
    ("v=1&restart=2", "restart: 2", "a probability from 0 to 1"),
    ("v=1&loss=0.1234567", "loss: 0.1234567", "six decimals"),
    ("v=1&crash-primary=2", "crash-primary: 2", "no, yes"),
    ("v=1&min-survivors=12", "min-survivors: 12", "quorum, 0, 1"),
    ("v=1&min-survivors=4", "min-survivors: 4", "from 0 to 3"),
    ("v=1&delay-min=0", "delay-min: 0", "from 1 to 10000"),
    ("v=1&delay-min=9", "delay-mean: 3", "at least delay-min, 9"),
    ("v=1&capacity=1", "capacity: 1", "from 2 to 1024"),
    (
        "v=1&partition-mode=half",
        "partition-mode: half",
        "isolate-single",
    ),
    (
        "v=1&partition=0.1&partition-mode=none",
        "partition-mode: none;",
        "partition=0",
    ),
    ("v=1&heartbeat=0", "heartbeat: 0", "from 1 to 100000"),
    (
        "v=1&heartbeat=500",
        "heartbeat-wait: 500",
        "more than heartbeat, 500",
    ),
    (
        "v=1&vote-expiry=50",
        "vote-expiry: 50",
        "more than vote-resend, 50",
    ),
    ("v=1&slots=1", "slots: 1", "from 16 to"),
    (
        "v=1&mutations=M00",
        "mutations: M00",
        "a mutation: M01, M02",
    ),
    (
        "v=1&mutations=&seed=1",
        "mutations: nothing",
        "a mutation: M01",
    ),
    (
        "v=1&mutations=M03-M03",
        "mutations: M03 twice",
        "each mutation once",
    ),
    ("v=1&story=a99", "story: a99", "one of opening, a1"),
    (
        "v=1&story=a1&do=1.heal",
        "do: combined with story",
        "either a built-in story",
    ),
    ("v=1&do=&seed=1", "do, action 1 (nothing)", "TRIGGER.VERB"),
    ("v=1&do=heal", "do, action 1 (heal)", "TRIGGER.VERB"),
    (
        "v=1&do=soon.heal",
        "do, action 1 (soon.heal)",
        "a trigger: a tick (120)",
    ),
    (
        "v=1&do=a.heal",
        "do, action 1 (a.heal)",
        "a delay after the previous action",
    ),
    (
        "v=1&do=when-happy.heal",
        "when-happy.heal",
        "a condition: primary",
    ),
    (
        "v=1&do=when-r9-up.heal",
        "when-r9-up.heal",
        "a condition: primary",
    ),
    (
        "v=1&do=1.heal_2.heel",
        "do, action 2 (2.heel): heel",
        "heal",
    ),
    (
        "v=1&do=1.heal_2.crash.3",
        "do, action 2.crash.3: replica 3",
        "from 0 to 2",
    ),
    (
        "v=1&do=when-r5-up.heal",
        "do, action when-r5-up.heal: replica 5",
        "from 0 to 2",
    ),
    ("v=1&story=a9&replicas=3", "story, action", "from 0 to 2"),
    (
        "v=1&act=0.heal",
        "act, action 1 (0.heal): 0",
        "a tick from 1",
    ),
    (
        "v=1&act=a5.heal",
        "act, action 1 (a5.heal): a5",
        "a tick from 1",
    ),
    (
        "v=1&replicas=1&act=9.crash.1",
        "replica 1",
        "replica 0, the only one",
    ),
    ("v=1&rot=2", "rot: 2", "a probability from 0 to 1"),
    ("v=1&atlas=maybe", "atlas: maybe", "no, yes"),
    (
        "v=1&do=when-primary.meta",
        "when-primary.meta",
        "TRIGGER.VERB",
    ),
    ("v=1&partitions=9", "partitions: 9", "from 1 to 8"),
    ("v=1&at=x", "at: x", "1234 or 1234.7"),
    ("v=1&at=99999999999", "at: 99999999999", "a tick up to"),
    ("v=1&epoch=0", "epoch: 0", "from 1"),
    ("v=1&at=5&hash=12", "hash: 12", "16 hex digits"),
    (
        "v=1&at=5&hash=9F3AC01277AA01DE",
        "hash: 9F3AC",
        "0 to 9 and a to f",
    ),
    (
        "v=1&hash=9f3ac01277aa01de",
        "hash: given without at",
        "at=TICK",
    ),
    ("v=1&seed=1.", "URL: ends with '.'", "may be truncated"),
    (
        "v=1&seed=%31",
        "URL: invalid character '%' at position 10",
        "letters, digits",
    ),
    ("v=1 ", "URL: invalid character ' '", "letters, digits"),
    ("##v=1", "URL: invalid character '#'", "letters, digits"),
    (
        "v=1&seed=\u{0661}",
        "URL: invalid character",
        "letters, digits",
    ),
];

/// Like [`INVALID_URLS`], for URLs that consist of one invalid action at tick 9.
const INVALID_ACTIONS: &[(&str, &str, &str)] = &[
    (
        "mutate",
        "mutate without arguments",
        "mutate.M03 or mutate.M03.off",
    ),
    ("mutate.x3", "x3", "a mutation: M01"),
    ("crash", "crash without arguments", "one replica: crash.2"),
    (
        "crash.9",
        "act, action 1 (9.crash.9): 9",
        "a replica, 0 to 8",
    ),
    ("crash.7", "act, action 9.crash.7: replica 7", "from 0 to 2"),
    ("write.c1", "act, action 9.write.c1: client c1", "client c0"),
    (
        "write.0",
        "act, action 1 (9.write.0): 0",
        "a client, c0 to c7",
    ),
    (
        "write.c0.1",
        "act, action 1",
        "a target replica, such as to1",
    ),
    (
        "boot.1",
        "boot.1",
        "a replica and the cluster size to start it with: boot.2.5",
    ),
    ("boot.2.2", "2", "a whole number from 3 to 9"),
    ("boot.1.10", "10", "a whole number from 2 to 9"),
    (
        "boot.4.5",
        "act, action 9.boot.4.5: replica 4",
        "from 0 to 2",
    ),
    ("cut.01-12", "01-12", "two sides that do not overlap"),
    ("cut.012", "012", "two sides"),
    ("cut.00-1", "00-1", "two sides"),
    ("clog.0to0.5", "0to0", "a network link"),
    ("clog.0to1", "clog.0to1", "links and ticks"),
    ("delay.0to1.x", "x", "a whole number from 0"),
    ("filter.0to1.Ping", "Ping", "message types joined by -"),
    ("hold.0to1.none", "none", "release.0to1"),
    ("drop.0to12.5", "0to12", "a single link"),
    ("drop.0to1.0", "0", "a whole number from 1"),
    ("warm.0", "0", "a whole number from 1"),
    ("load.0.5", "load.0.5", "a rate in ppm"),
    ("load.1000001", "1000001", "a rate in ppm"),
    ("set.slots.64", "slots", "can change during a run"),
    ("set.colour.1", "colour", "a setting, such as crash"),
    ("set.loss.0.5", "set.loss.0.5", "a setting and its value"),
    (
        "profile.storm",
        "storm",
        "none, chaos, light, heavy, swarm, swarm-2, swarm-3 or swarm-4",
    ),
    ("heal.1", "heal.1", "no arguments"),
    ("corrupt.1.op5", "corrupt.1.op5", "prepare, header or both"),
    (
        "corrupt.1.o5.both",
        "(9.corrupt.1.o5.both): o5",
        "an op number of at least 1, such as op5",
    ),
    ("corrupt.1.op5.body", "body", "prepare, header or both"),
    ("corrupt.3.op5.both", "replica 3", "a replica from 0 to 2"),
    ("punch.1.op0", "op0", "an op number of at least 1"),
    ("punch.1", "punch.1", "a replica and an op"),
    (
        "misdirect.1.op5",
        "misdirect.1.op5",
        "the op whose slot it overwrites",
    ),
    ("misdirect.1.op5.op5", "op5", "a different op, whose slot"),
    ("tear", "tear without arguments", "one replica: tear.1"),
    ("lie.1.on", "lie.1.on", "lie.1 or lie.1.off"),
    ("slow.1", "slow.1", "a slowdown factor"),
    ("slow.1.0", "0", "a whole number from 1 to 1000"),
    ("skew.1", "skew.1", "skew.1.m500 or skew.1.500.d20"),
    ("skew.1.-5", "-5", "prefixed with m if negative"),
    ("skew.1.5.20", "5.20", "such as 500 or 2s"),
    ("skew.1.5.d0", "d0", "such as d20 or dm20"),
    ("skew.7.5", "replica 7", "from 0 to 2"),
    ("tear.1.g0", "group g0", "tear.1 without a group"),
    ("crash.1.g0", "group g0", "crash.1 without a group"),
    ("crash.1.meta", "group meta", "crash.1 without a group"),
    ("write.c0.g1000", "g1000", "a target replica"),
    ("expect-reply.1.2", "1.2", "an optional timeout"),
];

#[test]
fn url_errors_name_the_found_and_expected_value() {
    for (prefix, cases) in [("", INVALID_URLS), ("v=1&act=9.", INVALID_ACTIONS)] {
        for (text, found, expected) in cases {
            let message = error_of(&format!("{prefix}{text}"));
            let advice = message.split("; expected ").nth(1).unwrap_or_default();
            assert!(message.contains(found), "{text}: {message}");
            assert!(advice.contains(expected), "{text}: {message}");
            assert!(!message.contains('\n'), "{message}");
        }
    }
}

#[test]
fn oversized_url_is_rejected_before_parsing() {
    let text = format!("v=1&act={}", "9.heal_".repeat(3_000));
    let message = error_of(&text);
    assert_eq!(
        message,
        format!("URL: {} bytes; expected at most 16384", text.len())
    );
}

#[test]
fn truncated_url_decodes_or_gives_a_clear_error() {
    let whole = encode(&BUILT_IN[1].run()) + "&hash=9f3ac01277aa01de";
    for end in 0..whole.len() {
        if let Err(error) = decode(&whole[..end]) {
            assert!(error.to_string().contains("; expected "), "{error}");
        }
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod properties {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::super::super::{script, strategies};
    use super::*;

    proptest! {
        #[test]
        fn runs_round_trip_through_urls(run in strategies::run()) {
            let link = encode(&run);
            prop_assert!(link.ends_with(|last: char| last.is_ascii_alphanumeric()), "{}", link);
            let decoded = decode(&link);
            prop_assert_eq!(decoded.as_ref(), Ok(&run), "{}", link);
            prop_assert_eq!(encode(&decoded.unwrap()), link);
        }

        #[test]
        fn scripts_round_trip(actions in vec(strategies::story_action(), 1..20)) {
            let text = script::write_story(&actions);
            prop_assert_eq!(script::parse_story("do", &text), Ok(actions), "{}", text);
        }

        #[test]
        fn conditions_round_trip(condition in strategies::group_condition()) {
            let text = condition.to_string();
            prop_assert_eq!(super::super::super::GroupCondition::from_text(&text), Ok(condition));
        }

        #[test]
        fn parsers_never_panic_on_arbitrary_bytes(bytes in vec(any::<u8>(), 0..300)) {
            let text = String::from_utf8_lossy(&bytes);
            let _ = decode(&text);
            let _ = script::parse_story("do", &text);
            let _ = script::parse_acts("act", &text);
        }

        #[test]
        fn decode_never_panics_on_random_url_tokens(
            text in vec(prop::sample::select(URL_TOKENS), 0..120),
        ) {
            let text: String = text.concat();
            let _ = decode(&format!("v=1&act={text}"));
            let _ = decode(&format!("v=1&do={text}"));
            let _ = decode(&text);
        }
    }

    const URL_TOKENS: &[&str] = &[
        "v=1",
        "&",
        "=",
        ".",
        "_",
        "-",
        "0",
        "1",
        "9",
        "c",
        "c0",
        "to",
        "a",
        "a10",
        "r1",
        "when-",
        "expect-",
        "primary",
        "same-log",
        "crash",
        "cut",
        "filter",
        "Prepare",
        "set",
        "loss",
        "write",
        "g0",
        "meta",
        "do=",
        "act=",
        "story=",
        "hash=",
        "99999999999999999999",
    ];
}

/// URLs with a typo, each with the expected suggestion.
const MISTYPED: &[(&str, &str)] = &[
    ("v=1&sede=5", "seed"),
    ("v=1&crash-prob=0.1", "crash"),
    ("v=1&partition_mode=none", "partition-mode"),
    ("v=1&faults=hevy", "heavy"),
    ("v=1&story=openning", "opening"),
    ("v=1&plane=metdata", "metadata"),
    ("v=1&partition-mode=isolate", "isolate-single"),
    ("v=1&act=9.crahs.1", "crash"),
    ("v=1&act=9.set.heart-beat.60", "heartbeat"),
    ("v=1&act=9.set.plane.mixd", "mixed"),
    ("v=1&act=9.filter.0to1.Preprae-Commit", "Prepare-Commit"),
    ("v=1&act=9.expect-smae-log", "same-log"),
    ("v=1&do=when-r2-primray.heal", "r2-primary"),
];

#[test]
fn typo_in_a_url_suggests_the_intended_word() {
    for (text, meant) in MISTYPED {
        let message = error_of(text);
        assert_eq!(message.split("; expected ").nth(1), Some(*meant), "{text}");
    }
}

/// Returns a run of several minutes with `count` typical user actions.
fn run_with_typical_actions(count: usize) -> Run {
    let actions = [
        "crash.0",
        "restart.0",
        "cut.01-2",
        "heal",
        "clog.0to2.200",
        "write.c0",
        "filter.0to1.Prepare-Commit",
        "set.loss.20000",
    ];
    let text: Vec<String> = (0..count)
        .map(|index| format!("{}.{}", 120 + index * 97, actions[index % actions.len()]))
        .collect();
    let mut run = Run {
        acts: parse_acts("act", &text.join("_")).unwrap(),
        ..Run::default()
    };
    run.at = Some(Cursor {
        tick: Tick(30_000),
        step: 3,
    });
    run.expected_hash = Some(u64::MAX);
    run
}

#[test]
fn urls_stay_within_their_length_budget() {
    for (actions, budget) in [(20, 450), (100, 1_900), (250, 4_800)] {
        let length = encode(&run_with_typical_actions(actions)).len();
        assert!(
            length <= budget,
            "{actions} actions take {length} characters"
        );
    }
}
