//! Walks the table of settings: each has the same values in a URL, a flag, a script and Compare.

use super::{Flag, RunFlags, parse_ticks};
use crate::fuzz::compare::{Experiment, Results};
use crate::scenario::{Action, Run, Setting, Syntax, Verb, decode, encode, seeds_from_text};

/// A valid value other than the default.
fn other_value(setting: Setting) -> u32 {
    let default = setting.read(&Run::default());
    let is_valid = |&value: &u32| {
        let mut run = Run::default();
        setting.write(value, &mut run);
        setting.range().contains(&value) && run.validate().is_ok()
    };
    [default + 1, default.saturating_sub(1)]
        .into_iter()
        .find(is_valid)
        .unwrap()
}

#[test]
fn every_setting_survives_a_url_a_flag_a_script_and_compare() {
    for setting in Setting::all() {
        let (name, value) = (setting.name(), other_value(setting));
        let printed = setting.text_for_link(value);
        let mut spellings = vec![printed.clone(), printed.to_uppercase()];
        if matches!(setting.syntax(), Syntax::Ticks(..) | Syntax::Latencies) {
            spellings.push(format!("{value}0ms"));
            spellings.push(format!("{}.{:02}s", value / 100, value % 100));
        }
        for text in spellings {
            let run = decode(&format!("v=1&{name}={text}")).unwrap();
            assert!(
                encode(&run).contains(&format!("&{name}={printed}&")),
                "{name}={text}"
            );

            let mut flags = RunFlags::default();
            flags.add(Flag::Set, &format!("{}={text}", name.replace('-', "_")));
            assert_eq!(
                setting.read(&flags.to_run(1).unwrap()),
                value,
                "--set {name}={text}"
            );

            if setting.changes_while_running() && !setting.is_probability() {
                let action = Action::from_text(&format!("set.{name}.{text}")).unwrap();
                assert_eq!(action.verb, Verb::Set(setting, value));
            }
            let experiment = Experiment::new("v=1", &format!("{name}={text}"), "1", "1").unwrap();
            let mut results = Results::new(&experiment);
            results.add(experiment.measure(0).unwrap());
            let measured = decode(results.link(0, 0).unwrap()).unwrap();
            assert_eq!(setting.read(&measured), value, "vary {name}={text}");
        }
    }
}

#[test]
fn durations_parse_wherever_ticks_do() {
    let ticks = "do=150.heal_a20.expect-primary.300&act=200.clog.0to1.150_250.delay-packet.0to1.57.2&at=350";
    let times = "do=1.5s.heal_a200ms.expect-primary.3s&act=2s.clog.0to1.1.5s_2.5s.delay-packet.0to1.57.20ms&at=3.5s";
    assert_eq!(
        decode(&format!("v=1&{times}")),
        decode(&format!("v=1&{ticks}"))
    );
    assert_eq!(parse_ticks("30 s"), Ok(3_000));
    assert!(parse_ticks("1.5").is_err());
}

#[test]
fn duration_errors_use_the_unit_that_was_typed() {
    let error = |pair| decode(&format!("v=1&{pair}")).unwrap_err();
    assert_eq!(
        error("region-latency=5ms").expected,
        "a duration from 0 ms to 1 s, in steps of 10 ms"
    );
    assert_eq!(decode("v=1&retry=505ms"), decode("v=1&retry=50"));
    assert_eq!(
        decode("v=1&seed=0xDEAD_BEEF"),
        decode("v=1&seed=3_735_928_559")
    );
    assert_eq!(decode("v=1&seed=0xDEAD_BEEF").unwrap().seed, 0xDEAD_BEEF);
    let conflict = error("heartbeat-wait=300ms");
    assert_eq!(conflict.found, "30 (300 ms)");
    assert_eq!(conflict.expected, "more than heartbeat, 50 (500 ms)");
}

#[test]
fn seeds_are_a_count_or_a_range() {
    for text in ["2000", "2,000", "1..2001", "1..=2000", "1-2000"] {
        assert_eq!(seeds_from_text("seeds", text), Ok(1..=2_000), "{text}");
    }
    for text in ["", "0", "5..5", "1,2,3", "-4"] {
        assert!(seeds_from_text("seeds", text).is_err(), "{text}");
    }
    let experiment = Experiment::new("v=1", "replicas=3..=7", "1", "1").unwrap();
    assert_eq!(experiment.run_count(), 5);
}
