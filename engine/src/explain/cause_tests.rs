//! The facts and proved causes of outages in staged runs.

use super::cause::{OutageCard, outage_card, prove, prove_worst, without_fault};
use super::outage::{explain_outage, shared_outages};
use crate::testing::simulate;

/// The cards of all outages, oldest first.
fn cards(url: &str, ticks: u32) -> Vec<OutageCard> {
    let sim = simulate(&format!("v=1&{url}"), ticks);
    let outages = shared_outages(&sim).into_iter();
    outages
        .map(|it| prove(&sim, it.from, u64::MAX).unwrap())
        .collect()
}

fn causes(card: &OutageCard) -> Vec<&str> {
    card.causes
        .iter()
        .map(|it| it.removal.label.as_str())
        .collect()
}

#[track_caller]
fn assert_in_order(card: &OutageCard, expected: &[&str]) {
    assert!(card.facts.is_sorted_by_key(|it| it.tick));
    let mut facts = card.facts.iter();
    for text in expected {
        assert!(
            facts.any(|it| it.text.contains(text)),
            "{text}: {}",
            card.text()
        );
    }
}

#[test]
fn a_fault_that_changes_nothing_is_neither_a_cause_nor_a_fact() {
    for (url, ticks, bystander) in [
        (
            "replicas=5&load=1&act=100.cut.3-4_200.crash.0_400.heal",
            1_500,
            "cut",
        ),
        (
            "replicas=5&load=1&act=100.cut.0-4_190.crash.3_200.crash.0",
            2_500,
            "R3 crashed",
        ),
        (
            "load=0&do=0.warm.1_100.crash.2_200.restart.2_5000.crash.0_a10.write.c0",
            7_000,
            "R2 crashed",
        ),
        ("load=1&act=1.skew.0.5000_200.crash.0", 1_500, "skew"),
    ] {
        let card = cards(url, ticks).pop().unwrap();
        assert_eq!(causes(&card), ["R0 crashed"], "{url}");
        assert!(!card.text().contains(bystander), "{}", card.text());
        assert!(
            card.text()
                .ends_with("Replayed without it, this run has no outage here.")
        );
        let steps = [
            "R0 (primary) crashed",
            "voted",
            "change to view 1",
            "R1 became primary",
            "got a reply",
        ];
        assert_in_order(&card, &steps);
    }
}

#[test]
fn an_earlier_failover_is_no_cause_unless_it_cost_the_quorum() {
    let last = |replicas| {
        let url = format!("replicas={replicas}&load=1&retry=50&act=100.crash.0_1000.crash.1");
        cards(&url, 3_000).pop().unwrap()
    };
    assert_eq!(causes(&last(5)), ["R1 crashed"]);
    assert_eq!(causes(&last(3)), ["R1 crashed", "R0 crashed"]);
}

#[test]
fn of_two_faults_that_each_suffice_both_are_left_out() {
    let card = &cards(
        "replicas=5&load=1&act=100.cut.0-1234_100.slow.3.2_101.crash.0",
        2_000,
    )[0];
    assert_eq!(causes(card), ["R0 cut from R1, R2, R3, R4; R0 crashed"]);
}

#[test]
fn a_fault_that_has_long_ended_can_be_the_cause() {
    let card = &cards(
        "load=0&do=0.warm.1&act=100.crash.0_800.restart.0_3000.write.c0",
        4_000,
    )[0];
    assert_eq!(causes(card), ["R0 crashed"]);
    assert_in_order(
        card,
        &[
            "R0 (primary) crashed",
            "R1 became primary",
            "R0 restarted",
            "sent a request to R0",
            "after 2 attempts",
        ],
    );
}

#[test]
fn brief_random_faults_are_one_cause_and_an_overload_has_none() {
    let lossy = cards("load=1&loss=0.1&act=1.skew.0.5000_1.slow.2.2", 1_500);
    assert!(lossy.len() > 1 && lossy.iter().all(|it| causes(it) == ["random packet loss"]));
    let crowded = &cards("clients=8&sessions=1&load=1&act=1.slow.2.2", 1_000)[0];
    assert!(crowded.causes.is_empty() && crowded.text().contains("lost its session"));
}

#[test]
fn a_random_fault_is_omitted_and_the_later_ones_keep_their_ticks() {
    for url in [
        "v=1&faults=chaos",
        "v=1&load=1&crash-primary=yes&cluster-crash=0.02&cluster-restart=0.08",
        "v=1&load=1&partition=0.01&unpartition=0.01&partition-mode=isolate-single",
    ] {
        let sim = simulate(url, 2_000);
        let starts = |sim: &crate::Simulation| {
            let mut all = Vec::from_iter(
                sim.simulator()
                    .fault_log()
                    .incidents
                    .iter()
                    .map(|it| it.from),
            );
            all.sort();
            all
        };
        let link = without_fault(&sim, 0).unwrap().link(sim.run());
        assert!(link.contains(".omit.1"), "{link}");
        assert_eq!(
            starts(&simulate(&link, 2_000))[0],
            starts(&sim)[1],
            "{link}"
        );
    }
}

#[test]
fn the_facts_name_what_ended_or_prolonged_a_wait() {
    for (url, expected) in [
        (
            "load=0.2&act=200.mute.12-0",
            &["R0 abdicated, with 1 of 2 acks", "became primary"][..],
        ),
        (
            "replicas=5&load=1&act=100.crash.0_150.cut.1-0234",
            &["R1 (next primary) cut", "view 1", "R2 became"],
        ),
        (
            "replicas=5&load=1&act=100.crash.0_100.filter.1toc0.Reply_700.crash.1",
            &["R1 became primary", "R1 (primary) crashed"],
        ),
        (
            "load=1&act=100.step-down.0_115.crash.1",
            &["R0 stepped down in favour of R1"],
        ),
        (
            "load=1&act=100.crash.2_1500.restart.2_1500.crash.1_1500.delay.0to2.50",
            &["R2 began to fetch a snapshot"],
        ),
        (
            "replicas=2&members=0&load=1&do=200.members.01_when-sealed.fill.1",
            &["prepared the handover"],
        ),
    ] {
        assert_in_order(&cards(url, 3_000)[0], expected);
    }
}

#[test]
fn a_vote_is_no_view_change_and_the_parts_follow_in_time() {
    let parts = |url: &str| {
        let sim = simulate(&format!("v=1&load=1&{url}"), 1_500);
        let outage = explain_outage(&sim, sim.outages()[0]);
        assert_eq!(
            u64::from(outage.parts.iter().map(|it| it.1).sum::<u32>()),
            outage.wait.ticks
        );
        Vec::from_iter(outage.parts.iter().map(|it| it.0))
    };
    let voted = parts("replicas=5&act=100.cut.4-0123_900.pause.0_1300.resume.0");
    assert_eq!(voted, ["with no view change begun"]);
    let failover = [
        "with no view change begun",
        "in the view change",
        "in the new view",
    ];
    assert_eq!(parts("act=100.crash.0"), failover);
}

#[test]
fn no_cause_is_named_before_its_trial_or_without_the_budget() {
    let sim = simulate("v=1&load=1&act=100.crash.0", 1_500);
    let from = shared_outages(&sim)[0].from;
    for card in [
        outage_card(&sim, from, &[]).unwrap(),
        prove(&sim, from, 0).unwrap(),
    ] {
        assert!(card.causes.is_empty() && card.trial.is_some());
    }
    assert!(
        outage_card(&sim, from, &[u32::MAX])
            .unwrap()
            .causes
            .is_empty()
    );
    assert_eq!(causes(&prove_worst(&sim).unwrap()), ["R0 crashed"]);
}

#[test]
fn waits_that_hardly_overlap_are_not_called_a_time_without_replies() {
    let title = |acts| {
        cards(&format!("clients=2&load=1&retry=50&act={acts}"), 2_000)
            .remove(0)
            .title
    };
    assert!(title("100.crash.0").starts_with("No reply for 7."));
    let apart = title("100.cut.c0-012_500.cut.c1-012_600.join.c0-012_1000.heal");
    assert!(apart.starts_with("Waits of up to 6."), "{apart}");
}
