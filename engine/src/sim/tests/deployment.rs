//! Configured quorums, regions and retries to all replicas, from the URL to their effects.

use vsr::ids::ReplicaId;

use crate::frame::frame;
use crate::fuzz::{FuzzOptions, FuzzRun};
use crate::oracle::Invariant;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::{Action, Setting, decode, encode};
use crate::testing::{
    act_and_run, assert_converges, assert_verdict, filter_map_events, hashes, simulate,
    simulate_and_quiesce,
};
use crate::trace::{EventKind, Recorder};

fn latencies(sim: &Simulation) -> Vec<u64> {
    filter_map_events(sim, |event| match event.kind {
        EventKind::Replied { latency_ticks, .. } => Some(latency_ticks),
        _ => None,
    })
}

#[test]
fn latency_between_regions_is_the_round_trip_of_the_quorum() {
    // The worked example of docs/deployment.md.
    const EXACT: &str = "v=1&load=1&region-latency=4-7-10&act=1.delay.012c0to012c0.1.exact";
    for (settings, by_hand) in [
        ("regions=1", 1 + 2 + 1),
        ("regions=2", 1 + 2 + 1),
        ("regions=3", 1 + 2 * 5 + 1),
        ("regions=3&replication-quorum=3", 1 + 2 * 8 + 1),
        ("regions=3&client-regions=c", 8 + 2 * 5 + 8),
        ("regions=bac&replication-quorum=3", 5 + 2 * 11 + 5),
    ] {
        let in_memory = simulate(&format!("{EXACT}&{settings}&durability=replicated"), 200);
        let measured = latencies(&in_memory);
        assert!(measured.len() > 4, "{settings}");
        assert!(
            measured[1..].iter().all(|&it| it == by_hand),
            "{settings}: {measured:?}"
        );

        // The prepare and its header are each written and fsynced, in a tick apiece.
        let mut measured = latencies(&simulate(&format!("{EXACT}&{settings}"), 400));
        measured.sort_unstable();
        let p50 = measured[measured.len() / 2];
        assert!(
            p50.abs_diff(by_hand + 4) <= 1,
            "{settings}, with fsync: {measured:?}"
        );
    }
}

#[test]
fn settings_that_restate_the_defaults_change_no_hash() {
    const RUN: &str = "v=1&faults=heavy&load=0.2&act=100.crash.0";
    let restated = format!("{RUN}&replication-quorum=2&regions=aaa&region-latency=50");
    assert_eq!(
        hashes(&simulate(&restated, 800)),
        hashes(&simulate(RUN, 800))
    );
}

#[test]
fn settings_survive_urls_and_changes_of_rules() {
    const SETTINGS: &str = "replication-quorum=1&view-change-quorum=2&regions=aabbc&client-regions=b\
                            &region-latency=4-7-10&retry-to=all";
    for rest in ["mutations=M03", "story=a3", "faults=swarm&replicas=4"] {
        let run = decode(&format!("v=1&{SETTINGS}&{rest}")).unwrap();
        assert!(encode(&run).contains(SETTINGS), "{}", encode(&run));
        assert_eq!(decode(&encode(&run)), Ok(run));
    }
    let canonical = |pair: &str| encode(&decode(&format!("v=1&{pair}")).unwrap());
    assert_eq!(canonical("regions=ABC"), canonical("regions=3"));
    assert_eq!(
        canonical("region-latency=9-9-9"),
        canonical("region-latency=9")
    );
    assert!(
        Simulation::builder()
            .set(Setting::Regions, 4)
            .build()
            .is_err()
    );
    let sim = simulate(
        "v=1&replication-quorum=3&act=5.mutate.M03_6.mutate.M03.off",
        9,
    );
    assert_eq!(frame(&sim).quorums.replication, 3);
}

#[test]
fn invalid_settings_name_their_key() {
    for (pairs, what) in [
        ("replication-quorum=4", "replication-quorum"),
        ("view-change-quorum=0", "view-change-quorum"),
        ("regions=4", "regions"),
        ("regions=abd", "regions"),
        ("regions=aaaaabbbbb", "regions"),
        ("region-latency=4-7", "region-latency"),
        ("region-latency=101", "region-latency"),
        (
            "regions=2&act=5.fail-region.c",
            "act, action 5.fail-region.c",
        ),
    ] {
        assert_eq!(decode(&format!("v=1&{pairs}")).unwrap_err().what, what);
    }
}

#[test]
fn one_quorum_determines_the_others_and_a_swarm_cluster_fits_it() {
    let quorums = |pairs: &str| {
        let it = decode(&format!("v=1&replicas=5&{pairs}"))
            .unwrap()
            .quorums();
        (it.replication, it.view_change, it.nack)
    };
    assert_eq!(quorums("replication-quorum=2"), (2, 4, 4));
    assert_eq!(quorums("view-change-quorum=2"), (4, 2, 2));
    assert_eq!(
        quorums("replication-quorum=2&view-change-quorum=2"),
        (2, 2, 4)
    );
    for seed in 0..20 {
        let run = decode(&format!(
            "v=1&seed={seed}&faults=swarm&replication-quorum=6"
        ))
        .unwrap();
        assert_eq!(decode(&encode(&run)), Ok(run));
    }
}

#[test]
fn quorums_that_miss_each_other_lose_an_acknowledged_write() {
    const SCRIPT: &str = "load=0&retry=50&do=0.warm.1_a20.cut.01-23_a0.write.c0";
    let url = |view_change| {
        format!("v=1&replicas=4&replication-quorum=2&view-change-quorum={view_change}&{SCRIPT}")
    };
    let sim = simulate(&url(2), 1_500);
    let violated: Vec<_> = sim.violations().iter().map(|it| it.property).collect();
    assert_eq!(
        violated[..2],
        [Invariant::MonotonicCommits, Invariant::Durability]
    );
    let summary = &frame(&sim).violations[0].words;
    assert!(summary.contains("Unsafe quorums"), "{summary}");
    assert_converges(&mut simulate(&url(3), 1_500));
}

#[test]
fn a_lost_commit_without_a_reply_is_reported_before_any_assertion() {
    const UNSAFE: &str = "v=1&replicas=4&replication-quorum=2&view-change-quorum=2&load=0&retry=5000\
                          &heartbeat-wait=100&view-change-wait=50&do=0.warm.1_a20.mute.0123-c0";
    for script in [
        // View 0 commits op 3 after view 2 has started.
        "cut.01-23_when-r2-primary.write.c0_a100.heal",
        // View 0 commits op 3, and R2 and R3 then start a view.
        "cut.01-23_a0.write.c0_when-r2-primary.heal",
    ] {
        let sim = simulate(&format!("{UNSAFE}_a0.{script}"), 700);
        let first = sim.violations().first().map(|it| it.property);
        assert_eq!(first, Some(Invariant::MonotonicCommits), "{script}");
    }
}

#[test]
fn a_run_whose_quorum_never_formed_ends_with_a_write() {
    let run = decode("v=1&replication-quorum=3&act=1.crash.2").unwrap();
    let options = FuzzOptions {
        ticks: 100,
        settle: true,
        ..FuzzOptions::default()
    };
    let mut fuzzed = FuzzRun::begin(run, options, Recorder::default()).unwrap();
    while !fuzzed.advance() {}
    assert_verdict(fuzzed.simulation(), VerdictKind::Converged);
    assert_eq!(fuzzed.simulation().totals().replies, 1);
}

#[test]
fn event_text_uses_the_configured_quorums() {
    let sim = simulate("v=1&replication-quorum=3&do=0.warm.1_a0.crash.0", 900);
    let record = sim.record();
    let rows = record.recorder().rows(0, usize::MAX, 3);
    let has = |text: &str| rows.iter().any(|row| row.text.contains(text));
    assert!(has("three of three is a quorum") && has("1 vote, and the quorum is 1"));
}

#[test]
fn a_wipe_of_the_primary_is_survivable_unless_the_view_change_quorum_is_one_or_all() {
    for (view_change, is_survivable) in [(1, false), (2, true), (3, true), (4, false)] {
        let url = format!("v=1&replicas=4&replication-quorum=4&view-change-quorum={view_change}");
        let url = format!("{url}&do=0.warm.1_a0.crash.0");
        let wipe = Action::from_text("wipe.0").unwrap();
        assert_eq!(
            simulate(&url, 200).simulator().is_within_atlas(wipe),
            is_survivable
        );
        let sim = simulate_and_quiesce(
            &format!("{url}_a1.wipe.0_a1.restart.0&view-change-wait=50"),
            300,
        );
        let expected = if is_survivable {
            VerdictKind::Converged
        } else {
            VerdictKind::Excused
        };
        assert_verdict(&sim, expected);
    }
}

#[test]
fn two_regions_do_not_survive_the_loss_of_the_larger_but_three_do() {
    for (regions, label, survives) in [(2, "R0, R2, R4", false), (3, "R0, R3", true)] {
        let mut sim = simulate(&format!("v=1&replicas=5&regions={regions}&load=1"), 100);
        act_and_run(&mut sim, "fail-region.a", 50);
        let before = latencies(&sim).len();
        sim.advance_ticks(900);
        assert_eq!(
            latencies(&sim).len() > before,
            survives,
            "{regions} regions"
        );
        assert!(sim.apply_text("fail-region.a").is_err());

        let faults = frame(&sim).active_faults;
        assert_eq!(faults.len(), 1);
        assert_eq!(faults[0].label, format!("Region A down ({label})"));
        act_and_run(&mut sim, &faults[0].undo[0], 1);
        assert!(sim.is_up(ReplicaId(0)) && frame(&sim).active_faults.is_empty());
        assert_converges(&mut sim);
    }
}

#[test]
fn retrying_to_all_reaches_a_distant_primary_within_one_timeout() {
    // The request goes to R2, so a client that tries replicas in turn reaches R1 last.
    let slowest = |rest: &str| {
        let script = "0.warm.1_a0.crash.0_when-r1-primary.write.c0.to2";
        let sim = simulate(
            &format!("v=1&replicas=5&load=0&retry=100&do={script}&{rest}"),
            1_500,
        );
        assert_eq!(sim.violations(), []);
        latencies(&sim).into_iter().max().unwrap() / 100
    };
    assert_eq!(slowest("retry-to=next"), 4);
    assert_eq!(slowest("retry-to=all"), 1);
    assert_eq!(slowest("retry-to=all&shell=1"), 1);
    assert_eq!(slowest("act=9.set.retry-to.all"), 1);
}

#[test]
fn jitter_and_spikes_delay_only_packets_between_regions_until_quiesce() {
    const RUN: &str = "v=1&regions=2&delay-min=1&delay-mean=1&load=0.2";
    // Each packet's delay, on links within a region and between regions.
    let delays = |sim: &Simulation, from: u64| {
        let mut all = [Vec::new(), Vec::new()];
        for event in sim.events().filter(|it| it.tick.0 > from) {
            if let EventKind::Sent { frame, due, .. } = event.kind {
                let latency = sim.run().regions.latency_ticks(frame.from, frame.to);
                all[usize::from(latency > 0)].push(due.0 - event.tick.0 - u64::from(latency));
            }
        }
        all
    };
    let mean = |it: &[u64]| it.iter().sum::<u64>() / it.len() as u64;
    let [near, far] = delays(&simulate(&format!("{RUN}&region-jitter=20"), 600), 0);
    assert_eq!(mean(&near), 1);
    assert!((10..=12).contains(&mean(&far)), "{far:?}");

    let mut sim = simulate(
        &format!("{RUN}&region-spike=0.2&region-spike-max=80"),
        2_000,
    );
    let [near, far] = delays(&sim, 0);
    let late = far.iter().filter(|&&it| it > 15).count();
    assert!(near.iter().all(|&it| it <= 15));
    assert!(0 < late && late < far.len() / 2, "{late} of {}", far.len());
    sim.act("set.region-spike.1000000").unwrap();
    sim.advance_ticks(300);
    assert_converges(&mut sim);
    let quiet = sim.now().0;
    sim.advance_ticks(500);
    assert!(mean(&delays(&sim, quiet)[1]) <= 5);

    let local = |keys: &str| simulate(&format!("v=1&{keys}"), 300).hash();
    assert_eq!(local("region-jitter=9&region-spike=1"), local("regions=1"));
}

#[test]
fn the_own_client_registers_and_then_sends_only_what_actions_give_it() {
    let requests_of = |sim: &Simulation, id: u8| {
        let sent = filter_map_events(sim, |event| match event.kind {
            EventKind::Requested {
                client, attempts, ..
            } if client.0 == id && attempts == 0 => Some(event.tick),
            _ => None,
        });
        sent.iter().filter(|tick| tick.0 >= 200).count()
    };
    for rest in ["load=0.1", "load=1", "load=0.1&shell=1"] {
        let mut sim = simulate(&format!("v=1&clients=2&own-client=yes&{rest}"), 1_000);
        assert_eq!(requests_of(&sim, 0), 0, "{rest}");
        assert!(requests_of(&sim, 1) > 5, "{rest}");
        act_and_run(&mut sim, "send.c0.hi", 100);
        assert_eq!(requests_of(&sim, 0), 1, "{rest}");
        assert_converges(&mut sim);
    }
}

#[test]
fn a_lone_own_client_leaves_no_load() {
    let hash = |keys: &str| simulate(&format!("v=1&{keys}&act=100.send.c0.hi"), 300).hash();
    assert_eq!(hash("own-client=yes&load=1"), hash("load=0"));
}
