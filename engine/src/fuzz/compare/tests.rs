//! Tests of the input syntax, the statistics and how actions carry over. The CLI's tests check the
//! figures against traces and client histories, and web/test/experiment/ on random scenarios.

use super::stats::NEVER;
use super::*;

fn names(vary: &str) -> Vec<String> {
    let variants = vary::parse(vary, &decode("v=1").unwrap()).unwrap();
    variants.iter().map(Variant::name).collect()
}

fn error_of(link: &str, vary: &str, seeds: &str, ticks: &str) -> String {
    let result = Experiment::new(link, vary, seeds, ticks);
    result.err().unwrap().to_string()
}

fn run_all(link: &str, vary: &str, seeds: &str) -> Results {
    let experiment = Experiment::new(link, vary, seeds, "").unwrap();
    let mut results = Results::new(&experiment);
    for index in 0..experiment.run_count() {
        let measurement = experiment.measure(index).unwrap();
        let decoded = Measurement::from_text(&measurement.to_text());
        assert_eq!(decoded.as_ref(), Some(&measurement));
        results.add(measurement);
    }
    results
}

fn actions_of(results: &Results, variant: usize) -> String {
    let run = decode(results.link(variant, 0).unwrap()).unwrap();
    crate::scenario::write_acts(&run.acts)
}

const QUICK: &str =
    "v=1&load=0.1&retry=30&heartbeat=6&heartbeat-wait=40&view-change-wait=60&abdicate=120";

#[test]
fn a_difference_in_every_seed_is_not_called_usual() {
    let outage_note = |vary| {
        let results = run_all(&format!("{QUICK}&act=100.crash.0"), vary, "40");
        let points = results.points(Metric::LongestOutage);
        let overlaps = points[1][0].value <= points[0].last().unwrap().value;
        let mut rows = results.table().rows.into_iter();
        let row = rows.find(|it| it.metric == Metric::LongestOutage).unwrap();
        (overlaps, row.cells[1].note.clone())
    };
    let apart = outage_note("heartbeat-wait=40,400");
    assert_eq!(apart, (false, "always higher".to_owned()));
    let close = outage_note("loss=0,10%");
    assert_eq!(close, (true, "usually higher".to_owned()));
}

#[test]
fn values_are_read_as_people_type_them() {
    for (vary, expected) in [
        (" Replicas = 3, 5 ,7, ", "replicas=3 replicas=5 replicas=7"),
        ("replicas=3 5", "replicas=3 replicas=5"),
        (
            "--heartbeat_wait=500ms,1.5 s,70",
            "heartbeat-wait=50 heartbeat-wait=150 heartbeat-wait=70",
        ),
        ("retry=2 s 30 ticks", "retry=200 retry=30"),
        ("loss=0,.02,5 %", "loss=0 loss=0.02 loss=0.05"),
        (
            "region-latency=40ms,1-2-0.1s",
            "region-latency=4 region-latency=1-2-10",
        ),
        ("jitter=On,false", "jitter=yes jitter=no"),
        ("shell=yes,no", "shell=1 shell=0"),
        (
            "rules=None,m3,M08+M09",
            "mutations=none mutations=M03 mutations=M08-M09",
        ),
        ("faults=none,Heavy", "faults=none faults=heavy"),
        (
            "replicas/clients=3/1, 5 / 2",
            "replicas=3&clients=1 replicas=5&clients=2",
        ),
        (
            "replicas=3,5;loss=0,1%",
            "replicas=3&loss=0 replicas=3&loss=0.01 replicas=5&loss=0 replicas=5&loss=0.01",
        ),
    ] {
        assert_eq!(names(vary).join(" "), expected, "{vary}");
    }
    for (text, expected) in [
        ("200", 1..=200),
        ("5..8", 5..=7),
        ("0..=9", 0..=9),
        ("3-4", 3..=4),
        ("1,000", 1..=1000),
    ] {
        assert_eq!(parse_seeds(text), Ok(expected), "{text}");
    }
}

#[test]
fn bad_input_says_what_is_wrong() {
    let crash = "v=1&replicas=5&act=300.crash.4";
    for (link, vary, seeds, ticks, expected) in [
        (
            "v=1",
            "replica=3,5",
            "9",
            "",
            "vary: replica is not a setting; expected replicas",
        ),
        ("v=1", "seed=1,2", "9", "", "seed is not a setting"),
        ("v=1", "", "9", "", "such as replicas=3,5,7"),
        ("v=1", "replicas=", "9", "", "such as replicas=3,5,7"),
        ("v=1", "replicas=3,,5", "9", "", "an empty value"),
        (
            "v=1",
            "replicas=3,12",
            "9",
            "",
            "vary replicas: 12; expected a whole number from 1 to 9",
        ),
        ("v=1", "retry=2s,200", "9", "", "retry 2 s is given twice"),
        ("v=1", "retry=5ms,1s", "9", "", "in steps of 10 ms"),
        ("v=1", "retry=1,2;retry=3", "9", "", "retry is given twice"),
        (
            "v=1",
            "retry=1,2,3,4;loss=0,1%,2%,3%",
            "9",
            "",
            "16 variants; expected at most 12",
        ),
        (
            "v=1",
            "retry/loss=1/0,2",
            "9",
            "",
            "one value for each of retry/loss",
        ),
        (
            "v=1",
            "heartbeat=1s,9s",
            "9",
            "",
            "variant heartbeat=900: heartbeat-wait: 500",
        ),
        (
            "v=1",
            "mutations=none,M999",
            "9",
            "",
            "vary mutations: M999",
        ),
        (
            crash,
            "replicas=3,5",
            "9",
            "",
            "variant replicas=3: the run's action 300.crash.4: names replica 4",
        ),
        (
            "v=1",
            "replicas=3,5",
            "0..=18446744073709551615",
            "",
            "at most 10000 seeds",
        ),
        (
            "v=1&regions=2&act=9.fail-region.b",
            "regions=1,2",
            "9",
            "",
            "variant regions=1: the run's action 9.fail-region.b",
        ),
        ("v=1", "replicas=3,5", "0", "", "a number of seeds"),
        ("v=1", "replicas=3,5", "1,2,3", "", "a number of seeds"),
        (
            crash,
            "loss=0,1%",
            "9",
            "2s",
            "ticks: 2 s; expected a run length from 3 s",
        ),
        ("v=1&at=2000000", "loss=0,1%", "9", "", "ticks: 20000 s"),
    ] {
        let error = error_of(link, vary, seeds, ticks);
        assert!(error.contains(expected), "{vary} {seeds}: {error}");
    }
}

#[test]
fn runs_that_never_recover_count_as_the_slowest() {
    let mut histogram = Histogram::default();
    assert_eq!(histogram.percentiles(), None);
    (1..=98).for_each(|ticks| histogram.add(ticks, 1));
    histogram.add(NEVER, 2);
    let it = histogram.percentiles().unwrap();
    assert_eq!(
        (it.count, it.p50, it.p90, it.p99),
        (100, Some(50), Some(90), None)
    );
}

#[test]
fn sign_test_agrees_with_the_binomial_distribution() {
    // In 100 tosses of a coin, a split of 63 to 37 has p = 0.012, and 64 to 36 has p = 0.007.
    assert_eq!(Difference::from_signs(37, 63, 100), Difference::WithinNoise);
    assert_eq!(Difference::from_signs(36, 64, 100), Difference::Higher);
    assert_eq!(Difference::from_signs(64, 36, 100), Difference::Lower);
    assert_eq!(Difference::from_signs(0, 3, 100), Difference::WithinNoise);
    assert_eq!(Difference::from_signs(0, 8, 8), Difference::TooFewSeeds);
    assert_eq!(Difference::from_signs(0, 9, 9), Difference::Higher);
    assert_eq!(Difference::from_signs(0, 0, 3), Difference::Same);
}

#[test]
fn crash_of_the_primary_waits_for_one_and_later_actions_keep_their_distance() {
    let link = format!("{QUICK}&replicas=5&act=20.crash.0_150.crash.1_170.restart.1");
    let results = run_all(&link, "heartbeat-wait=40,200", "1");
    assert_eq!(
        actions_of(&results, 0),
        "20.crash.0_150.crash.1_170.restart.1"
    );
    let late = decode(results.link(1, 0).unwrap()).unwrap().acts;
    assert!(late[1].tick.0 > 200, "{late:?}");
    assert_eq!(late[2].tick.0 - late[1].tick.0, 20);
}

#[test]
fn partition_of_the_whole_cluster_still_isolates_the_primary_of_a_larger_one() {
    let results = run_all(
        &format!("{QUICK}&act=50.cut.0-12_300.join.0-12"),
        "replicas=5",
        "1",
    );
    assert_eq!(actions_of(&results, 0), "50.cut.0-1234_300.join.0-1234");
    assert_eq!(results.figures(0)[0].recovered, Some(true));
}

#[test]
fn actions_do_not_override_the_varied_setting() {
    let link = format!("{QUICK}&act=5.set.retry.10_6.set.probe.10");
    assert_eq!(
        actions_of(&run_all(&link, "retry=20", "1"), 0),
        "6.set.probe.10"
    );
}

#[test]
fn failover_is_absent_without_a_fault_and_endless_without_a_quorum() {
    let results = run_all(&format!("{QUICK}&act=50.crash.1"), "replicas=3", "2");
    assert_eq!(results.summaries()[0].failover_ticks, None);
    let results = run_all(
        &format!("{QUICK}&act=50.crash.0_50.crash.1"),
        "replicas=3,5",
        "2",
    );
    let [three, five] = &results.summaries()[..] else {
        panic!("two variants")
    };
    assert_eq!((three.never_recovered, five.never_recovered), (2, 0));
    assert_eq!(
        three.failover_ticks.map(|it| (it.count, it.p50)),
        Some((2, None))
    );
    assert!(three.availability_ppm < five.availability_ppm);
}

#[test]
fn story_runs_on_its_triggers_and_a_disabled_rule_loses_its_write() {
    let summaries = run_all("v=1&story=a9", "mutations=none,M02", "1").summaries();
    let outcome = |it: &VariantSummary| (it.violations, it.runs_with_lost_ops, it.retimed_runs);
    assert_eq!(
        summaries.iter().map(outcome).collect::<Vec<_>>(),
        [(0, 0, 0), (1, 1, 0)]
    );
}

#[test]
fn client_that_is_never_answered_counts_although_another_is_served() {
    for cut in ["1.cut.c1-012", "100.cut.c1-012"] {
        let results = run_all(
            &format!("{QUICK}&clients=2&act={cut}&at=1000"),
            "replicas=3",
            "1",
        );
        let it = &results.summaries()[0];
        assert_eq!((it.never_recovered, it.unanswered), (1, 1));
        assert!((500_000..570_000).contains(&it.availability_ppm), "{it:?}");
        assert_eq!(it.latency_ticks.unwrap().p99, None);
        assert!(it.normal_latency_ticks.unwrap().max < Some(100));
    }
}

const FREE_PLAY: &str = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes&at=900";

#[test]
fn idle_client_counts_for_nothing() {
    for acts in [
        "170.crash.0",
        "1.cut.c0-012_170.crash.0",
        "100.send.c0.hi_170.crash.0",
    ] {
        let experiment =
            Experiment::new(&format!("{FREE_PLAY}&act={acts}"), "replicas=3", "1", "900").unwrap();
        let mut results = Results::new(&experiment);
        results.add(experiment.measure(0).unwrap());
        let (it, run) = (&results.summaries()[0], &results.figures(0)[0]);
        let outage = run.longest_outage_ticks.unwrap();
        assert_eq!(
            it.availability_ppm / 1_000,
            (900 - outage) * 1_000 / 900,
            "{acts}"
        );
        assert_eq!(
            (it.outage_per_fault_ticks, it.never_recovered),
            (Some(outage), 0),
            "{acts}"
        );
    }
}

#[test]
fn own_client_with_an_outage_counts_like_any_other() {
    let link = format!("{FREE_PLAY}&act=20.send.c0.hi_170.crash.0_175.send.c0.x");
    let experiment = Experiment::new(&link, "replicas=3", "1", "2400").unwrap();
    let mut results = Results::new(&experiment);
    results.add(experiment.measure(0).unwrap());
    let run = &results.figures(0)[0];
    let mean_outage = run.outage_per_fault_ticks.unwrap();
    let expected = (2_400 - mean_outage) * 1_000 / 2_400;
    assert!(mean_outage > 400, "{run:?}");
    assert!(
        (run.availability_ppm / 1_000).abs_diff(expected) <= 1,
        "{run:?}"
    );
}

#[test]
fn cluster_that_serves_all_but_one_client_has_recovered() {
    for (acts, label) in [
        (
            "170.crash.0_180.cut.c0-012_190.send.c0.hi",
            "Recovered, but a client did not",
        ),
        (
            "170.cut.0-1_180.cut.c0-012_190.send.c0.hi",
            "Recovered, but a client did not",
        ),
        (
            "100.cut.c0-012_110.send.c0.hi_700.crash.0_700.crash.1",
            "Never recovered",
        ),
    ] {
        let results = run_all(&format!("{FREE_PLAY}&act={acts}"), "replicas=3", "1");
        let labels = results.table().rows.into_iter().map(|it| it.label);
        assert_eq!(
            Vec::from_iter(labels.filter(|it| it.contains("ecovered"))),
            [label],
            "{acts}"
        );
        let has_endless_failover = results.summaries()[0]
            .failover_ticks
            .is_some_and(|it| it.p50.is_none());
        assert_eq!(has_endless_failover, label == "Never recovered", "{acts}");
        let (run, is_stranded) = (&results.figures(0)[0], !has_endless_failover);
        assert_eq!(
            (run.recovered, run.stranded_client),
            (Some(false), is_stranded),
            "{acts}"
        );
        assert!(
            results.to_csv().rsplit(',').nth(2) == Some(&is_stranded.to_string()),
            "{acts}"
        );
    }
}

#[test]
fn sessions_that_keep_being_replaced_are_an_outage() {
    let link = format!("{QUICK}&load=1&clients=8&sessions=1&prepare-resend=5&at=600")
        .replace("load=0.1&", "");
    let it = &run_all(&link, "replicas=3", "1").summaries()[0];
    assert!(it.availability_ppm < 500_000, "{it:?}");
}

#[test]
fn primary_that_serves_for_a_while_with_a_hung_disk_still_fails_over() {
    let results = run_all(
        &format!("{QUICK}&slots=16&pipeline=2&act=100.hang.0"),
        "replicas=3",
        "1",
    );
    let run = &results.figures(0)[0];
    assert_eq!((run.recovered, run.view_changes), (Some(true), 1));
    assert!(run.new_view_ticks > Some(100) && run.new_view_ticks < run.failover_ticks);
    assert!(run.longest_outage_ticks > Some(100));
    let opened = decode(&results.link_before_fault(0, 0).unwrap()).unwrap();
    assert_eq!((opened.at.unwrap().tick, opened.acts.len()), (Tick(90), 1));
}

#[test]
fn verdict_is_withdrawn_if_the_figures_or_a_stall_contradict_it() {
    let variant = |availability_ppm, never_recovered| VariantSummary {
        seeds: 100,
        availability_ppm,
        never_recovered,
        ..VariantSummary::default()
    };
    let first = variant(582_400, 0);
    for (own, expected) in [
        (variant(600_000, 0), Difference::Higher),
        (variant(564_200, 0), Difference::Mixed),
        (variant(582_450, 0), Difference::Mixed),
        (variant(600_000, 1), Difference::Mixed),
    ] {
        let verdict = Metric::Availability.reconcile(Difference::Higher, &first, &own);
        assert_eq!(verdict, expected, "{own:?}");
    }
}

#[test]
fn the_wait_per_fault_never_leads() {
    let harmless = "250.clog.0to1.2_260.clog.0to1.2_270.clog.0to1.2";
    for (acts, vary) in [
        (
            format!("50.clog.0to1.2_60.clog.0to1.2_100.crash.0_{harmless}"),
            "omit=none,clog",
        ),
        ("100.crash.0".to_owned(), "heartbeat-wait=40,400"),
    ] {
        let results = run_all(&format!("{QUICK}&act={acts}"), vary, "12");
        let waits = results.summaries().into_iter();
        let waits = Vec::from_iter(waits.filter_map(|it| it.outage_per_fault_ticks));
        assert!(waits[1] > 2 * waits[0], "{waits:?}");
        let table = results.table();
        assert_ne!(table.rows[table.lead].metric, Metric::OutagePerFault);
        assert_eq!(table.rows.last().unwrap().metric, Metric::OutagePerFault);
        assert!(!table.headline.contains("per fault"), "{}", table.headline);
    }
}

#[test]
fn table_leads_with_lost_ops_and_names_the_rule_and_the_settings() {
    let table = run_all("v=1&story=a9", "mutations=none,M02", "1").table();
    let rule = vsr::mutation::Mutation::from_name("M02").unwrap().rule();
    assert_eq!((table.lead, table.rows[0].label), (0, "Lost ops"));
    assert!(table.rows[0].cells[1].text.ends_with("in 1 of 1 run"));
    assert!(
        table.headline.contains(rule.trim_end_matches('.')),
        "{table:?}"
    );
    let plan = Experiment::new("v=1&story=opening&clients=2", "retry=1s,2s", "1", "")
        .unwrap()
        .plan();
    let settings = plan.settings.join(", ");
    assert!(
        settings.starts_with("3 replicas, 2 clients") && settings.contains("heartbeat-wait 180 ms"),
        "{settings}"
    );
    assert!(!plan.settings.iter().any(|it| it.starts_with("retry")));
}

#[test]
fn outage_per_fault_does_not_depend_on_the_run_length() {
    let link = "v=1&delay-mean=1&load=0.05&retry=100&heartbeat=5&regions=3&retry-to=all&region-jitter=2\
        &region-spike=0.2&region-spike-max=30&act=1000.crash.0";
    let run = |ticks| {
        let experiment = Experiment::new(link, "heartbeat-wait=400ms,5s", "10", ticks).unwrap();
        let mut results = Results::new(&experiment);
        for index in 0..experiment.run_count() {
            results.add(experiment.measure(index).unwrap());
        }
        results
    };
    let (short, long) = (run("20s"), run("100s"));
    let [short, long] = [short, long].map(|it| it.summaries()[1].outage_per_fault_ticks.unwrap());
    assert!(
        short > 500 && long.abs_diff(short) < short / 10,
        "{short} {long}"
    );
}

#[test]
fn a_fault_on_the_primary_follows_it_to_other_members() {
    for verb in ["crash", "step-down"] {
        let link = format!("{QUICK}&replicas=5&members=012&act=100.{verb}.0");
        let results = run_all(&link, "members=012,234", "1");
        assert_eq!(actions_of(&results, 0), format!("100.{verb}.0"));
        assert_eq!(actions_of(&results, 1), format!("100.{verb}.2"));
    }
}

#[test]
fn planned_ends_of_a_view_are_measured_like_a_crash_and_take_less() {
    let failover = |action: &str| {
        let link = format!("{QUICK}&load=1&replicas=5&members=012&act=100.{action}");
        let link = link.replacen("&load=0.1", "", 1);
        let experiment = Experiment::new(&link, "clients=2", "10", "").unwrap();
        // One message that must be resent can double a run's time, so single runs overlap.
        let mut total = 0;
        for index in 0..10 {
            let ticks = experiment.measure(index).unwrap().failover.unwrap();
            assert!(0 < ticks && ticks != NEVER, "{action}");
            total += ticks;
        }
        total
    };
    let crash = failover("crash.0");
    for action in ["step-down.0", "members.013", "members.123"] {
        let ticks = failover(action);
        assert!(ticks < crash, "{action}: {ticks}, crash: {crash}");
    }
}

#[test]
fn a_short_failover_counts_per_fault_and_a_variant_can_omit_a_verb() {
    let link = "v=1&delay-mean=1&load=0.5&retry=50&retry-to=all&act=300.step-down.0_400.crash.0";
    let experiment = Experiment::new(link, "omit=none,step-down", "1", "10s").unwrap();
    let [planned, crash] = [0, 1].map(|index| experiment.measure(index).unwrap());
    assert_eq!(
        (
            planned.outage_ticks,
            planned.view_changes,
            crash.view_changes
        ),
        (0, 1, 1)
    );
    assert!((10..100).contains(&planned.outage_per_fault()));
    assert!(crash.outage_per_fault() > 400);
    assert!(Experiment::new(link, "omit=none,wipe", "1", "").is_err());
}

#[test]
fn a_measurement_from_epoch_6_decodes() {
    let old = "v=1 0 3000 1 600 500 20 80 520 100 3000 600 1 100 600 100 0 1 0 0 0 0 16 9 8";
    for (text, short_failover_ticks) in [(old.to_owned(), 0), (format!("{old} 40"), 40)] {
        let it = Measurement::from_text(&text).unwrap();
        assert_eq!((it.client_faults, it.view_changes), (1, 1));
        assert_eq!(it.short_failover_ticks, short_failover_ticks);
        assert_eq!(it.to_text(), text);
    }
}

fn plan_of(link: &str, vary: &str) -> Plan {
    Experiment::new(link, vary, "1", "").unwrap().plan()
}

#[test]
fn all_variants_share_one_outage_threshold() {
    let busy = "v=1&load=1&retry=50&at=1500";
    for vary in [
        "faults=none,light,heavy",
        "clients=1,2",
        "delay-mean=1,9",
        "regions=1,3;region-latency=40",
        "faults=none,swarm",
    ] {
        let experiment = Experiment::new(busy, vary, "2", "1").unwrap();
        let threshold = experiment.plan().outage_threshold_ticks;
        assert!(threshold > 100 || vary.contains("swarm"), "{vary}");
        for index in 0..experiment.run_count() {
            assert_eq!(
                experiment.measure(index).unwrap().outage_threshold_ticks,
                threshold,
                "{vary}"
            );
        }
    }
    let [light, heavy] = &run_all(busy, "faults=light,heavy", "3").summaries()[..] else {
        panic!("two variants")
    };
    assert!(
        light.availability_ppm > heavy.availability_ppm + 100_000,
        "{light:?} {heavy:?}"
    );
    assert!(light.throughput > 2.0 * heavy.throughput);
}

#[test]
fn the_threshold_changes_outages_but_not_the_run_or_its_longest_wait() {
    let measure = |threshold| {
        let link = format!("{QUICK}&act=100.crash.0");
        let mut experiment = Experiment::new(&link, "replicas=3", "1", "").unwrap();
        experiment.set_outage_threshold(threshold).unwrap();
        experiment.measure(0).unwrap()
    };
    let (strict, lax) = (measure(" 300 ms"), measure("1min"));
    assert_eq!(
        (strict.longest_outage, lax.longest_outage),
        (lax.longest_wait, 0)
    );
    assert!(strict.outage_ticks > 0 && lax.outage_ticks == 0);
    assert_eq!((strict.link, strict.throughput), (lax.link, lax.throughput));
}

#[test]
fn a_fault_varies_in_length_and_start_and_the_other_actions_stay() {
    let link = format!("{QUICK}&act=30.cut.0-12_40.heal_400.crash.2_420.restart.2");
    for (vary, name, label, acts) in [
        (
            "30.Length = 200 ms",
            "30.length=20",
            "partition lasts 200 ms",
            "30.cut.0-12_50.join.0-12_400.crash.2_420.restart.2",
        ),
        (
            "400.start=2s",
            "400.start=200",
            "crash at 2 s",
            "30.cut.0-12_40.heal_200.crash.2_220.restart.2",
        ),
        (
            "400.length=forever",
            "400.length=forever",
            "crash lasts forever",
            "30.cut.0-12_40.heal_400.crash.2",
        ),
        (
            "400.start=1s;replicas=3;400.length=5",
            "400.start=100&400.length=5&replicas=3",
            "crash at 1 s, 3 replicas, crash lasts 50 ms",
            "30.cut.0-12_40.heal_100.crash.2_105.restart.2",
        ),
    ] {
        let results = run_all(&link, vary, "1");
        let summary = &results.summaries()[0];
        assert_eq!((&*summary.variant, &*summary.label), (name, label));
        assert_eq!(actions_of(&results, 0), acts);
    }
}

#[test]
fn actions_keep_their_roles_when_a_varied_fault_changes_the_primary() {
    // R0 survives the short partition, so the crash is one of the primary.
    let link = format!("{QUICK}&act=30.cut.0-12_35.join.0-12_500.crash.0_600.restart.0");
    let results = run_all(&link, "30.length=5,300", "1");
    assert!(actions_of(&results, 0).ends_with("_500.crash.0_600.restart.0"));
    assert!(actions_of(&results, 1).ends_with("_500.crash.1_600.restart.1"));
    // The same holds for the fault that moves.
    let link = format!("{QUICK}&act=30.pause.0_35.resume.0_100.step-down.0");
    let moved = actions_of(&run_all(&link, "30.start=4s", "1"), 0);
    assert_eq!(moved, "100.step-down.0_400.pause.1_405.resume.1");
}

#[test]
fn the_run_length_covers_the_longest_fault_in_every_variant() {
    for acts in ["300.crash.0_400.restart.0", "300.clog.0to1.100"] {
        let link = format!("v=1&act={acts}");
        let [short, long] =
            ["300.length=1s", "300.length=1s,60s"].map(|it| plan_of(&link, it).ticks);
        assert!(short > 900 && long == short + 5_900, "{short} {long}");
        let error = error_of(&link, "300.length=1s,60s", "1", "30s");
        assert!(error.contains("a run length from 63 s"), "{error}");
    }
}

#[test]
fn a_wrong_fault_or_value_says_what_is_wrong() {
    let link = "v=1&act=300.crash.0_400.restart.0_600.crash.0_700.restart.0";
    for (vary, expected) in [
        ("200.length=1s", "expected 300.length or 600.length"),
        ("300=1s", "300.length"),
        ("300.length=1s,100", "100 has no unit"),
        ("300.length=500ms,1,2s", "1 has no unit"),
        ("300.length=1s,5s", "no room for 5 s; expected at most 3 s"),
        ("300.length=forever", "expected at most 3 s"),
        ("300.start=forever", "vary 300.start: forever"),
        (
            "300.length=1s,1000ms",
            "crash at 3 s lasts 1 s is given twice",
        ),
        (
            "300.length=1s;300.crash.0.length=2s",
            "300.length is given twice",
        ),
        ("600.length=10000s", "actions end by 10000 s"),
    ] {
        let error = error_of(link, vary, "1", "");
        assert!(error.contains(expected), "{vary}: {error}");
    }
    // The first crash fits only after the second has moved.
    assert!(Experiment::new(link, "300.start/600.start=8s/11s", "1", "").is_ok());
}

#[test]
fn suggested_values_fit_and_include_the_current_one() {
    for (acts, key, expected) in [
        (
            "300.cut.0-12_720.heal",
            "300.length",
            "1 s, 2 s, 4 s, 4.2 s, 6 s, 8 s, 10 s",
        ),
        (
            "300.crash.0",
            "300.length",
            "1 s, 2 s, 4 s, 6 s, 8 s, 10 s, forever",
        ),
        (
            "250.crash.0",
            "250.start",
            "500 ms, 1.5 s, 2.5 s, 3.5 s, 4.5 s, 5.5 s",
        ),
        (
            "300.crash.0_350.restart.0_400.crash.0",
            "300.length",
            "200 ms, 400 ms, 500 ms, 800 ms",
        ),
    ] {
        let link = format!("v=1&act={acts}");
        let values = suggested_values(&decode(&link).unwrap(), key).unwrap();
        assert_eq!(values, expected);
        plan_of(&link, &format!("{key}={values}"));
    }
}

#[test]
fn the_plan_has_the_question_and_every_action() {
    let clogs = Vec::from_iter((1..=6).map(|it| format!("{it}0.clog.1to2.5"))).join("_");
    let plan = plan_of(
        &format!("v=1&act={clogs}_100.crash.0_150.restart.0"),
        "100.length=1s,2s;loss=0,1%",
    );
    assert_eq!(
        plan.title,
        "How does changing the length of the crash and packet loss affect clients?"
    );
    assert_eq!(
        plan.actions[6..],
        [
            "crash R0 (the primary) at 1 s",
            "restart R0 at 1.5 s (varied)"
        ]
    );
    assert!(plan.scenario.contains(&plan.actions[6]));
    let plan = plan_of("v=1&act=100.crash.0", "replicas=3,5");
    assert_eq!(
        plan.title,
        "How does changing the number of replicas affect clients in a run with a crash?"
    );
}

#[test]
fn every_disk_stall_states_its_assumption_and_a_scripted_one_offers_pauses() {
    let offer = |link: &str, vary| {
        let stalls = plan_of(&format!("v=1&{link}"), vary).disk_stalls?;
        Some(stalls.with_pauses.map(|it| {
            assert!(plan_of(&it.link, &it.vary).disk_stalls.is_none());
            (
                crate::scenario::write_acts(&decode(&it.link).unwrap().acts),
                it.vary,
            )
        }))
    };
    for (link, vary, acts, new_vary) in [
        (
            "act=50.hang.0_70.hang.0.off",
            "50.length=1s",
            "50.pause.0_70.resume.0",
            "50.length=1s",
        ),
        (
            "act=50.hang.1_60.fill.1_70.hang.1.off_80.fill.1.off",
            "loss=0",
            "50.pause.1_80.resume.1",
            "loss=0",
        ),
        (
            "act=50.hang.0_50.crash.1",
            "50.hang.0.start=1s",
            "50.pause.0_50.crash.1",
            "50.pause.0.start=1s",
        ),
        (
            "act=50.hang.0_70.hang.0.off",
            "omit=none,hang",
            "50.pause.0_70.resume.0",
            "omit=none,pause",
        ),
        (
            "do=50.hang.0_70.hang.0.off",
            "loss=0",
            "50.pause.0_70.resume.0",
            "loss=0",
        ),
    ] {
        assert_eq!(
            offer(link, vary),
            Some(Some((acts.to_owned(), new_vary.to_owned()))),
            "{link}"
        );
    }
    for (link, vary) in [
        ("slow=0.001", "loss=0"),
        ("load=1", "slow=0,0.1%"),
        ("act=5.set.slow.100", "loss=0"),
        ("act=50.slow.0.2", "loss=0"),
        ("act=50.hang.0_60.fill.0_70.hang.0.off", "60.start=1s,2s"),
        ("act=50.hang.0_60.fill.0_70.hang.0.off", "50.length=1s,2s"),
        (
            "act=50.hang.0_70.hang.0.off_90.pause.1_99.resume.1",
            "omit=none,hang",
        ),
        (
            "act=50.hang.0_70.hang.0.off_90.pause.1_99.resume.1",
            "omit=none,pause",
        ),
        ("act=50.hang.0_60.fill.1", "omit=none,hang"),
        ("act=50.hang.0_70.hang.0.off_90.crash.0", "50.length=1s"),
    ] {
        assert_eq!(offer(link, vary), Some(None), "{link}");
    }
    assert_eq!(offer("act=50.pause.0", "loss=0"), None);
}

#[test]
fn pauses_leave_a_slow_disk_alone_and_say_what_they_replace() {
    let link = "v=1&act=500.hang.0_600.slow.0.50_700.hang.0.off";
    let stalls = plan_of(link, "600.start=6s,9s").disk_stalls.unwrap();
    let other = stalls.with_pauses.unwrap();
    assert!(
        other
            .link
            .contains("500.pause.0_600.slow.0.50_700.resume.0")
    );
    assert_eq!(other.replaced, "A pause replaces R0's hung disk.");
    plan_of(&other.link, &other.vary);
}

#[test]
fn a_varied_start_is_exact_and_delays_nothing() {
    let link = "v=1&load=0.2&act=300.crash.0_1200.restart.0_2000.crash.1";
    let results = run_all(link, "2000.start=4s,6s", "1");
    for (variant, tick) in [400, 600].into_iter().enumerate() {
        let expected = format!("300.crash.0_{tick}.crash.1_1200.restart.0");
        assert_eq!(actions_of(&results, variant), expected);
    }
    // With the longer timeout, the pause waits for a primary, and the varied fault overtakes it.
    let acts = "30.crash.0_200.pause.1_210.resume.1_500.slow.2.2_520.slow.2.1";
    let vary = "500.start=2.5s;heartbeat-wait=300";
    let acts = actions_of(&run_all(&format!("{QUICK}&act={acts}"), vary, "1"), 0);
    assert!(
        acts.starts_with("30.crash.0_250.slow.2.2_270.slow.2.1_"),
        "{acts}"
    );
    assert!(acts.contains(".pause."), "{acts}");
}

#[test]
fn a_unit_on_the_last_value_applies_to_all() {
    let run = decode("v=1&act=300.crash.0").unwrap();
    for (vary, expected) in [
        ("300.length=1,2.5,4s", [Some(100), Some(250), Some(400)]),
        ("300.length=100 200 ms forever", [Some(10), Some(20), None]),
        ("300.length=1,2,4", [Some(1), Some(2), Some(4)]),
        (
            "replicas/300.start=3/1,5/2,7/4s",
            [Some(100), Some(200), Some(400)],
        ),
    ] {
        let variants = vary::parse(vary, &run).unwrap();
        let ticks = Vec::from_iter(variants.iter().map(|it| it.faults[0].ticks));
        assert_eq!(ticks, expected, "{vary}");
    }
}

#[test]
fn labels_name_the_profile_the_fault_and_the_omitted_verb() {
    let chaos = vary::profile_detail(&decode("v=1&faults=chaos").unwrap());
    assert!(chaos.ends_with("partitions, clogs, crashes"), "{chaos}");
    assert_eq!(
        plan_of("v=1&act=10.lie.0_20.step-down.0", "omit=none,step-down").title,
        "How does omitting the step-down actions affect clients in a run with an ignored-fsync fault?"
    );
    let run = decode("v=1&act=100.kill.0_200.kill.1").unwrap();
    let variants = vary::parse("200.start=2s,3s", &run).unwrap();
    assert_eq!(
        [&variants[0].label, &variants[1].label],
        ["process kill at 2 s", "process kill at 2 s moved to 3 s"]
    );
}

#[test]
fn runs_without_a_reply_are_not_reported_as_equal() {
    let table = run_all("v=1&load=0&act=100.crash.1", "replicas=3,5", "2").table();
    assert!(
        table.headline.starts_with("No request was answered"),
        "{}",
        table.headline
    );
}

#[test]
fn the_workload_is_described_by_its_senders_and_their_think_time() {
    let run = crate::scenario::decode("v=1&clients=2&load=0.1&own-client=yes").unwrap();
    let variants = super::vary::parse("loss=0,1%", &run).unwrap();
    let settings = super::changed_settings(&run, &variants, std::slice::from_ref(&run));
    assert_eq!(
        settings,
        [
            "3 replicas",
            "1 of 2 clients under load",
            "100 ms mean think time"
        ]
    );
}
