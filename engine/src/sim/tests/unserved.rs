//! A primary that serves nobody is replaced, and no other. Most runs are played on ten seeds.

use crate::ids::{GROUP_PARTITION_0, ReplicaId};
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::testing::{act_and_run, assert_converges, inspect_replica, simulate};

fn runs(settings: &str, ticks: u32) -> impl Iterator<Item = Simulation> {
    (1..=10).map(move |seed| simulate(&format!("v=1&seed={seed}&{settings}"), ticks))
}

fn view(sim: &Simulation) -> u32 {
    inspect_replica(sim, ReplicaId(1), GROUP_PARTITION_0, |it| it.view().count())
}

fn replies(sim: &Simulation) -> u64 {
    let client = &sim.simulator().clients()[0];
    client.connection(GROUP_PARTITION_0).unwrap().replies()
}

#[test]
fn a_primary_that_gets_no_request_is_replaced() {
    // It takes four rounds of the client's retries, of at least 500 ticks each.
    for (settings, ticks) in [
        ("act=200.mute.12c0-0", 2_400),
        ("act=200.cut.c0-0", 2_400),
        ("durability=replicated&act=200.mute.12c0-0", 2_400),
        ("offset-quorum=0&act=200.mute.12c0-0", 2_400),
        ("retry=20&act=200.cut.c0-0", 1_900),
        ("retry=1000&act=200.cut.c0-0", 11_200),
        ("replicas=5&act=200.mute.1234c0-0", 3_800),
        ("replicas=5&retry=100&act=200.cut.c0-0", 3_600),
        ("replicas=9&act=200.cut.c0-0", 7_000),
        ("replicas=9&retry-to=all&act=200.mute.12345678c0-0", 2_200),
        ("replicas=5&members=012&act=200.mute.1234c0-0", 3_800),
    ] {
        for mut sim in runs(&format!("load=0.2&{settings}"), 200 + ticks) {
            assert_eq!(view(&sim), 1, "{}", sim.link());
            let before = replies(&sim);
            assert!(
                sim.run_until(3_000, |sim| replies(sim) > before + 5) && view(&sim) == 1,
                "{}",
                sim.link()
            );
            assert_converges(&mut sim);
        }
    }
}

#[test]
fn a_client_does_not_depose_a_primary_that_serves_others_or_a_healthy_one() {
    for settings in [
        "clients=2&load=0.02&act=200.mute.c0-0",
        "clients=2&load=0.02&retry-to=all&retry=5&act=200.cut.c0-0",
        "load=0&act=200.mute.12c0-0",
        "load=0&do=0.warm.1_a20.write.c0.to1_a2000.write.c0.to1",
    ] {
        for sim in runs(settings, 6_000) {
            assert_eq!(
                (view(&sim), sim.violations()),
                (0, vec![]),
                "{}",
                sim.link()
            );
        }
    }
}

/// Each cluster's settings, and its replicas other than R0.
const CLUSTERS: [(&str, &str); 4] = [
    ("replicas=3", "12"),
    ("replicas=3&retry-to=all", "12"),
    ("replicas=5&retry=50", "1234"),
    ("replicas=9", "12345678"),
];

#[test]
fn a_client_that_heard_nobody_is_served_once_it_hears_a_quorum() {
    for (cluster, backups) in CLUSTERS {
        for mut sim in runs(
            &format!("{cluster}&load=0.2&act=200.mute.0{backups}-c0"),
            4_000,
        ) {
            // Whoever leads now stays unheard.
            let primary = sim.primary().unwrap_or(ReplicaId(0)).to_string();
            let others = format!("0{backups}").replace(&primary, "");
            let before = replies(&sim);
            act_and_run(&mut sim, &format!("join.{others}-c0"), 1);
            let is_served = sim.run_until(5_000, |sim| replies(sim) > before);
            assert!(is_served && sim.violations().is_empty(), "{}", sim.link());
        }
    }
}

#[test]
fn healing_or_two_lost_requests_depose_nobody() {
    for (cluster, backups) in CLUSTERS {
        let cut_off = |from, until| {
            format!(
                "load=0&do=0.warm.1_200.cut.c0-0_200.write.c0_{from}.cut.c0-{backups}_{until}.heal"
            )
        };
        let lost = "load=1&act=100.mute.c0-0_120.heal_690.mute.c0-0_720.heal_730.load.0";
        for (script, ticks) in [
            (cut_off(700, 6_300), 9_000),
            (cut_off(1_700, 3_300), 5_500),
            (lost.into(), 2_500),
        ] {
            for sim in runs(&format!("{cluster}&{script}"), ticks) {
                assert_eq!(
                    (view(&sim), sim.violations()),
                    (0, vec![]),
                    "{}",
                    sim.link()
                );
            }
        }
    }
}

#[test]
fn a_slow_client_costs_a_few_views_at_most() {
    for (settings, views) in [
        ("act=200.delay.012toc0.1100", 0),
        ("act=200.delay.012toc0.3000", 1),
        ("replicas=5&retry-to=all&act=200.delay.01234toc0.5000", 2),
    ] {
        for sim in runs(settings, 20_000) {
            assert_eq!(
                (view(&sim), sim.violations()),
                (views, vec![]),
                "{}",
                sim.link()
            );
        }
    }
}

fn ticks_to_next_view(sim: &mut Simulation) -> u64 {
    let (before, began) = (view(sim), sim.now());
    assert!(
        sim.run_until(70_000, |sim| view(sim) > before),
        "{}",
        sim.link()
    );
    sim.now().0 - began.0
}

/// Views last ever longer while the client hears nobody, and the longest still ends within I16's bound.
fn assert_backs_off((cluster, backups): (&str, &str), seeds: usize) {
    for mut sim in runs(
        &format!("{cluster}&load=0.01&act=200.mute.0{backups}-c0"),
        200,
    )
    .take(seeds)
    {
        let views = [(); 4].map(|()| ticks_to_next_view(&mut sim));
        let grows = views.is_sorted() && views[3] > 3 * views[0];
        assert!(grows, "{views:?}: {}", sim.link());
        sim.advance_ticks(100);
        let others = format!("0{backups}").replace(&sim.primary().unwrap().to_string(), "");
        act_and_run(&mut sim, &format!("join.{others}-c0"), 1);
        ticks_to_next_view(&mut sim);

        act_and_run(&mut sim, "heal", 10_000);
        let cut = format!("cut.c0-{}", sim.primary().unwrap());
        act_and_run(&mut sim, &cut, 1);
        assert!(ticks_to_next_view(&mut sim) < views[2], "{}", sim.link());
        assert_converges(&mut sim);
    }
}

#[test]
fn the_vote_backs_off_until_clients_have_long_been_served() {
    assert_backs_off(CLUSTERS[0], 3);
}

#[test]
#[ignore = "soak"]
fn soak_the_vote_backs_off_in_every_cluster() {
    for cluster in CLUSTERS {
        assert_backs_off(cluster, 10);
    }
}

#[test]
fn retries_that_have_ended_excuse_no_vote() {
    for healed in [700, 1_900] {
        let settings = format!(
            "load=0&mutations=M34&do=0.warm.1_200.mute.0-c0_200.write.c0_{healed}.heal\
             _3000.cut.1-02_a700.heal_9000.mute.0-2_a700.heal"
        );
        for sim in runs(&settings, 11_000) {
            let violated = sim.violations().into_iter().map(|it| it.property);
            assert!(violated.eq([Invariant::StablePrimary]), "{}", sim.link());
        }
    }
}

#[test]
fn availability_is_violated_if_such_a_primary_stays() {
    for sim in runs("load=0.2&mutations=M37&act=200.mute.12c0-0", 7_000) {
        let violated = sim.violations().into_iter().map(|it| it.property);
        assert!(violated.eq([Invariant::Availability]), "{}", sim.link());
    }
}
