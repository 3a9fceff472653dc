//! The facts and proved causes of outages in staged runs.

use vsr::ids::Tick;

use super::cause::{OutageCard, outage_card};
use super::removal::without_fault;
use super::{PROOF_EVENTS, prove, prove_worst};
use crate::diagnosis::{GroupPhase, diagnose};
use crate::explain::outage::{explain_outage, shared_outages, tenths};
use crate::run::VerdictKind;
use crate::scenario::GroupName;
use crate::scenario::duration::time_text;
use crate::testing::{simulate, simulation_from_url};

const FREE_PLAY: &str = "clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";

/// The cards of all outages, oldest first.
fn cards(url: &str, ticks: u32) -> Vec<OutageCard> {
    let sim = simulate(&format!("v=1&{url}"), ticks);
    let outages = shared_outages(&sim).into_iter();
    outages
        .map(|it| prove(&sim, &it, u64::MAX).unwrap())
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
fn an_earlier_fault_that_changes_nothing_is_no_cause_and_does_not_open_the_facts() {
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
        let mut earlier = card.facts.iter().filter(|it| it.tick < card.from);
        assert!(
            !earlier.any(|it| it.text.contains(bystander)),
            "{}",
            card.text()
        );
        assert!(
            card.text()
                .ends_with("Replayed without it, C0 has no outage here.")
        );
        let steps = [
            "R0, the primary, crashed",
            "voted",
            "change to view 1",
            "R1 became primary",
            "got its reply",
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
            "R0, the primary, crashed",
            "R0 restarted",
            "sent a request to R0",
            "(attempt 2)",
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
            &["R1 was cut off", "view 1", "R2 became"],
        ),
        (
            "replicas=5&load=1&act=100.crash.0_100.filter.1toc0.Reply_700.crash.1",
            &["R1 became primary", "R1, the primary, crashed"],
        ),
        (
            "load=1&act=100.step-down.0_115.crash.1",
            &["R0 stepped down in favour of R1"],
        ),
        (
            "load=1&act=100.crash.2_1500.restart.2_1500.crash.1_1500.delay.0to2.50",
            &["began to fetch a snapshot"],
        ),
        (
            "replicas=2&members=0&load=1&do=200.members.01_when-sealed.fill.1",
            &["the handover to R0 and R1"],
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
        prove_worst(&sim, 0).unwrap(),
        prove_worst(&sim, sim.event_count()).unwrap(),
    ] {
        assert!(card.causes.is_empty() && card.trial.is_some());
    }
    assert!(
        outage_card(&sim, from, &[u32::MAX])
            .unwrap()
            .causes
            .is_empty()
    );
    assert_eq!(
        causes(&prove_worst(&sim, PROOF_EVENTS).unwrap()),
        ["R0 crashed"]
    );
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

/// Of `runs` whose outages come from overload or short timeouts, those in which a harmless fault is named as the cause.
fn blamed_bystanders(runs: usize) -> Vec<String> {
    const SETTINGS: [&str; 5] = [
        "clients=4&sessions=3&load=1",
        "load=0.05&heartbeat=20&heartbeat-wait=22",
        "clients=5&sessions=4&load=1",
        "load=0.1&heartbeat=10&heartbeat-wait=16",
        "replicas=5&load=0.2&heartbeat=10&heartbeat-wait=14",
    ];
    const FAULTS: [&str; 4] = [
        "100.crash.2_150.restart.2",
        "100.cut.1-2_200.heal",
        "300.pause.2_310.resume.2",
        "500.delay.1to2.1",
    ];
    let proved = Vec::from_iter(
        (0..2 * runs)
            .filter_map(|index| {
                let (settings, fault) = (
                    SETTINGS[index % SETTINGS.len()],
                    FAULTS[index % FAULTS.len()],
                );
                let url = format!("v=1&seed={}&{settings}&act={fault}", index + 1);
                Some((prove_worst(&simulate(&url, 4_000), u64::MAX)?, url))
            })
            .take(runs),
    );
    assert_eq!(proved.len(), runs, "too few runs have an outage");
    let blamed = proved
        .into_iter()
        .filter(|(card, _)| !card.causes.is_empty());
    blamed.map(|(_, url)| url).collect()
}

#[test]
fn a_fault_that_only_moves_a_recurring_outage_is_no_cause() {
    assert_eq!(blamed_bystanders(2), [""; 0]);
}

#[test]
#[ignore = "soak"]
fn soak_at_most_5_of_100_runs_blame_a_harmless_fault() {
    let blamed = blamed_bystanders(100);
    assert!(blamed.len() <= 5, "{blamed:#?}");
}

#[test]
fn a_fault_stays_the_cause_if_its_outage_is_usually_shorter() {
    let url = "seed=48&load=0.1&retry=50&ordered=yes&act=162.cut.0-12_283.heal";
    assert_eq!(causes(&cards(url, 600)[0]), ["R0 cut from R1, R2"]);
}

#[test]
fn a_script_is_replayed_at_its_original_ticks() {
    for url in [
        "v=1&load=0&do=0.warm.1_a0.crash.0_when-r1-primary.write.c0",
        "v=1&replicas=5&load=1&do=100.crash.4_when-r4-down.crash.0",
        "v=1&load=1&do=100.crash.0_a0.expect-r1-primary_a300.restart.0",
        "v=1&load=1&do=100.crash.1_100.crash.0&act=100.omit.1",
    ] {
        let sim = simulate(url, 1_500);
        let card = prove_worst(&sim, PROOF_EVENTS).unwrap();
        assert_eq!(causes(&card), ["R0 crashed"], "{url}");
        let without = simulate(&card.causes[0].removal.link(sim.run()), 4_000);
        assert_eq!(without.verdict().kind, VerdictKind::Running, "{url}");
        assert_eq!(without.totals().acts_refused, 0, "{url}");
    }
}

#[test]
fn removing_a_fault_keeps_the_actions_that_the_script_has_yet_to_reach() {
    let url = "v=1&load=0&do=100.crash.0_when-r1-primary.pause.2";
    let link = |ticks| {
        let sim = simulate(url, ticks);
        without_fault(&sim, 0).unwrap().link(sim.run())
    };
    assert_eq!(link(150), link(1_000));
    assert_eq!(link(150).matches("pause.2").count(), 2);
}

#[test]
fn the_facts_tell_who_cost_the_quorum_and_when_it_returned() {
    let card = &cards(
        "load=1&act=200.crash.0_200.crash.1_200.crash.2_600.restart.0_700.restart.1_800.restart.2",
        1_000,
    )[0];
    assert_in_order(
        card,
        &[
            "R0, the primary, crashed",
            "R1 crashed",
            "R2 crashed",
            "quorum was lost",
            "R0 restarted",
            "R1 restarted",
            "connected again",
            "R2 restarted",
        ],
    );
    for (url, is_lost) in [
        ("act=100.crash.0", false),
        ("act=100.cut.0-12_250.join.0-2_251.crash.1", false),
        ("act=100.crash.0_150.mute.1-2", true),
        ("replicas=4&act=100.crash.0_100.crash.1", true),
        (
            "replicas=5&members=012&act=90.crash.3_90.crash.4_100.crash.0",
            false,
        ),
    ] {
        let sim = simulate(&format!("v=1&load=1&{url}"), 500);
        let text = explain_outage(&sim, sim.outages()[0]).text;
        assert_eq!(text.contains("quorum was lost"), is_lost, "{url}: {text}");
    }
}

#[test]
fn the_facts_tell_what_the_client_went_through_and_why_a_replica_voted() {
    let lossy = cards("seed=9&faults=heavy", 1_400).remove(0);
    assert_in_order(
        &lossy,
        &[
            "did not reach R0 (random packet loss)",
            "R1 was not serving as primary, and dropped C0’s request",
            "R2 was not serving",
            "again, to R0",
        ],
    );
    assert_eq!(causes(&lossy), ["random packet loss"]);
    let unanswered = cards(
        "load=1&loss=0.1&act=1.skew.0.5000_1.slow.2.2_100.cut.0-12_150.heal",
        500,
    )[0]
    .text();
    assert!(unanswered.contains("reply did not reach"), "{unanswered}");
    assert_in_order(
        &cards("load=1&act=100.mute.0-c0", 400)[0],
        &["R0’s reply did not reach C0 (the link was cut)"],
    );
    assert_in_order(
        &cards("load=1&act=100.crash.0", 700)[0],
        &["voted for a view change: no heartbeat from R0"],
    );
}

#[test]
fn groups_are_measured_and_named_apart() {
    let url = "load=0.2&partitions=2&act=200.crash.0";
    let both = cards(&format!("{url}_200.crash.2"), 4_000).remove(0);
    let failover = simulate(&format!("v=1&{url}"), 2_000);
    let [first, second] = [0, 1].map(|index| {
        let group = failover
            .simulator()
            .group_by_name(GroupName::Partition(index));
        let wait = failover
            .outages()
            .into_iter()
            .find(|it| Some(it.group) == group);
        format!("in g{index} lasts only {}.", tenths(wait.unwrap().ticks))
    });
    let proof = &both.causes[1].proof;
    assert!(
        proof.ends_with(&first) || proof.ends_with(&second),
        "{proof}, {first}, {second}"
    );
    let filtered = cards("load=0.2&partitions=2&act=300.filter.0to12.all.g1", 700);
    assert_eq!(causes(&filtered[0]), ["R0 → R1, R2 drops everything in g1"]);
}

#[test]
fn two_cuts_of_one_tick_are_two_faults() {
    for other in ["3-4", "c0-4"] {
        let card = &cards(
            &format!("replicas=5&load=1&act=100.cut.{other}_100.cut.0-1234"),
            700,
        )[0];
        assert_eq!(causes(card), ["R0 cut from R1, R2, R3, R4"]);
    }
}

#[test]
fn a_forgotten_fault_is_admitted_and_then_found_by_replay() {
    let mut url = "v=1&load=0&do=0.warm.1&act=100.cut.c0-0_101.write.c0_115.heal".to_owned();
    url.extend((20_000..20_520).map(|tick| format!("_{tick}.clog.1to2.2")));
    let sim = simulate(&url, 21_000);
    let unproved = prove_worst(&sim, 0).unwrap();
    assert!(unproved.is_forgotten && unproved.causes.is_empty());
    assert_eq!(
        causes(&prove_worst(&sim, PROOF_EVENTS).unwrap()),
        ["C0–R0 cut"]
    );
}

/// The facts of the last outage, without any replay.
fn facts_of(url: &str, ticks: u32) -> OutageCard {
    let sim = simulate(&format!("v=1&{url}"), ticks);
    outage_card(&sim, shared_outages(&sim).pop().expect(url).from, &[]).unwrap()
}

fn ticks_of(card: &OutageCard, text: &str) -> Vec<u64> {
    let facts = card.facts.iter().filter(|it| it.text.contains(text));
    facts.map(|it| it.tick.0).collect()
}

#[test]
fn the_quorum_is_lost_and_regained_exactly_when_the_diagnosis_says_so() {
    for (faults, returns) in [
        (
            "replicas=9&act=200.crash.0_200.crash.1_200.crash.2_200.crash.3_1000.restart.0",
            0,
        ),
        ("act=200.crash.0_200.crash.1_210.wipe.1_600.restart.1", 0),
        (
            "act=200.crash.0_200.crash.1_300.filter.1to2.all_600.restart.1",
            0,
        ),
        (
            "act=200.crash.0_200.crash.1_300.hang.2_600.restart.1_900.hang.2.off",
            1,
        ),
        (
            "act=200.crash.0_200.crash.1_300.restart.1_350.crash.2_450.restart.2_500.pause.1_600.resume.1",
            3,
        ),
    ] {
        let url = format!("{FREE_PLAY}&{faults}");
        let card = facts_of(&url, 1_500);
        assert_eq!(
            ticks_of(&card, "connected again").len(),
            returns,
            "{url}: {}",
            card.text()
        );
        assert_eq!(
            ticks_of(&card, "quorum was lost").len(),
            returns.max(1),
            "{url}: {}",
            card.text()
        );
        let mut sim = simulation_from_url(&format!("v=1&{url}"));
        for fact in card
            .facts
            .iter()
            .filter(|it| it.text.contains("quorum was"))
        {
            assert!(sim.run_until(1_500, |it| it.now() == fact.tick));
            let phase = diagnose(sim.simulator(), sim.selected_group()).phase;
            assert_eq!(
                phase == GroupPhase::NoQuorum,
                fact.text.contains("lost"),
                "{url}: {fact:?}"
            );
        }
    }
    let clogged = facts_of("load=1&act=100.crash.2_200.clog.1to0.400", 700);
    assert_eq!(ticks_of(&clogged, "connected again"), [600]);
}

#[test]
fn the_quorum_is_lost_once_no_running_replica_can_send_to_the_last_backup() {
    for faults in [
        "200.mute.0-1_200.crash.2_1700.heal",
        "200.mute.0-1_200.crash.2_1000.heal",
        "200.mute.0-1_200.pause.2_1000.heal",
        "200.clog.0to1.1500_200.crash.2",
    ] {
        let url = format!("{FREE_PLAY}&act={faults}");
        let card = facts_of(&url, 3_000);
        let lost = ticks_of(&card, "quorum was lost");
        assert!(matches!(lost[..], [200..=220]), "{url}: {}", card.text());
        let sim = simulate(&format!("v=1&{url}"), lost[0].try_into().unwrap());
        let phase = diagnose(sim.simulator(), sim.selected_group()).phase;
        assert_eq!(phase, GroupPhase::NoQuorum, "{url}");
    }
}

#[test]
fn an_outage_does_not_open_with_a_view_change_that_was_over() {
    for earlier in [
        "200.crash.0_1000.restart.0",
        "200.crash.0",
        "200.step-down.0",
    ] {
        let card = facts_of(
            &format!("{FREE_PLAY}&act={earlier}_3000.cut.c0-1_3010.send.c0.hi"),
            3_500,
        );
        assert_eq!(
            (card.facts[0].tick, &*card.facts[0].text),
            (Tick(3_000), "C0 was cut off from R1")
        );
    }
    let later = facts_of(
        &format!("{FREE_PLAY}&act=100.load.0_200.step-down.0_3000.crash.1_3010.send.c0.hi"),
        3_500,
    );
    assert_eq!(later.facts[0].text, "R1, the primary, crashed");
    let unfinished = facts_of(
        &format!(
            "{FREE_PLAY}&act=100.load.0_200.crash.0_200.hang.1_900.send.c0.hi_1300.hang.1.off"
        ),
        2_000,
    );
    assert_in_order(
        &unfinished,
        &[
            "R0, the primary, crashed",
            "began the change to view 1",
            "C0 sent",
        ],
    );
}

#[test]
fn an_outage_lists_every_fault_that_began_or_ended_in_it() {
    let cuts = "200.cut.0-12_400.heal_420.cut.0-12_620.heal_640.cut.0-12_840.heal";
    let card = cards(&format!("{FREE_PLAY}&act={cuts}"), 2_000).remove(0);
    assert_eq!(
        [
            ticks_of(&card, "cut off from R1 and R2"),
            ticks_of(&card, "could reach R1 and R2 again")
        ],
        [[200, 420, 640], [400, 620, 840]]
    );
    assert!(!card.causes.is_empty());
    for cause in &card.causes {
        assert_eq!(
            cause.removal.label,
            format!("R0 cut from R1, R2 at {}", time_text(cause.removal.start))
        );
    }
    for (url, expected) in [
        (
            "regions=abb&act=300.fail-region.b_900.fail-region.b.off",
            &["Region B failed", "R1 and R2 restarted"][..],
        ),
        (
            "act=300.cut.0-12_400.join.0-1_400.crash.1_500.join.0-2",
            &[
                "R0 could reach R1 again",
                "R1 crashed",
                "R0 could reach R2 again",
            ],
        ),
        (
            "replicas=5&act=50.slow.4.2_300.crash.0_400.slow.4.1_410.crash.3_420.wipe.3",
            &[
                "R4’s disk was no longer slow",
                "R3 crashed",
                "R3’s disk was wiped",
            ],
        ),
        (
            "act=300.crash.0_400.restart.0_400.crash.0",
            &["R0, the primary, crashed", "R0 restarted", "R0 crashed"],
        ),
    ] {
        assert_in_order(&facts_of(&format!("load=0.2&{url}"), 1_000), expected);
    }
    assert_eq!(
        ticks_of(
            &facts_of("load=1&act=100.kill.0_200.crash.0", 400),
            "R0 restarted"
        ),
        [0; 0]
    );
}

#[test]
fn a_very_long_list_of_facts_says_what_it_leaves_out() {
    let mut url = "load=1&act=100.crash.0_100.crash.1".to_owned();
    url.extend((20..120).map(|it| format!("_{it}0.pause.2_{it}5.resume.2")));
    let card = facts_of(&url, 1_300);
    assert!(card.facts.len() < 80);
    assert_in_order(
        &card,
        &["R0, the primary, crashed", "are not listed", "R2 resumed"],
    );
}

#[test]
fn an_old_fault_that_cost_the_quorum_is_a_cause() {
    let acts = "100.load.0_200.crash.0_200.crash.1_3000.send.c0.hi_4000.restart.1";
    let card = cards(&format!("{FREE_PLAY}&act={acts}"), 5_000).remove(0);
    assert_eq!(causes(&card), ["R1 crashed", "R0 crashed"]);
}

#[test]
fn an_action_that_had_no_effect_has_none_in_a_replay() {
    for (script, cause) in [
        ("act=300.crash.0_400.crash.0", "R0 crashed"),
        ("do=300.crash.0_400.crash.0", "R0 crashed"),
        (
            "act=300.crash.0_310.restart.1_311.restart.1_312.restart.1_313.restart.1_314.restart.1_320.pause.0",
            "R0 crashed",
        ),
        ("act=300.cut.0-12_320.cut.12-0", "R0 cut from R1, R2"),
        ("do=300.cut.0-12_320.cut.0-12", "R0 cut from R1, R2"),
    ] {
        assert_eq!(
            causes(&cards(&format!("{FREE_PLAY}&{script}"), 1_200)[0]),
            [cause],
            "{script}"
        );
    }
}

#[test]
fn the_facts_have_the_vote_that_a_view_change_waited_for() {
    let card = facts_of(
        "replicas=2&durability=replicated&load=1&act=500.kill.0_800.restart.0",
        2_000,
    );
    assert_in_order(
        &card,
        &[
            "R1 voted",
            "R0 voted for a view change: no reply to 5 probes",
            "began the change to view 1",
        ],
    );
}

#[test]
fn a_redirect_explains_the_attempts_and_a_cause_is_what_happened() {
    let card = cards(
        "load=1&do=300.step-down.0_when-r0-view-change.crash.1",
        1_200,
    )
    .remove(0);
    assert_in_order(
        &card,
        &[
            "R0 was asked to step down",
            "R0 stepped down",
            "R0 sent C0 a redirect to R1",
            "(attempt ",
        ],
    );
    assert_eq!(causes(&card), ["R0 stepped down", "R1 crashed"]);
}

#[test]
fn another_clients_fault_is_no_part_of_a_cause() {
    for (acts, cause, client) in [
        (
            "200.cut.c1-0_600.cut.c0-012_700.send.c0.hi",
            "C0 cut from R0, R1, R2",
            "C0",
        ),
        (
            "200.cut.c1-012_600.cut.c0-012_700.send.c0.hi",
            "C1 cut from R0, R1, R2",
            "C1",
        ),
    ] {
        let card = cards(&format!("{FREE_PLAY}&act={acts}"), 3_000).remove(0);
        assert_eq!(causes(&card), [cause], "{}", card.text());
        assert_in_order(&card, &[&format!("{client} sent a request")]);
        let proof = format!("Replayed without it, {client} has no outage here.");
        assert_eq!(card.causes[0].proof, proof);
    }
}

#[test]
fn a_lasting_fault_is_the_cause_of_an_outage_that_it_brings_only_now_and_then() {
    let (urls, expected): (Vec<_>, Vec<_>) = [
        (("seed=5018&act=1.slow.0.100", 7_301), "R0 slow disk"),
        (
            ("seed=5018&act=1.slow.0.100_2.skew.1.500", 7_301),
            "R0 slow disk",
        ),
        // The earlier faults had outages of their own.
        (
            (
                "seed=5018&act=1.slow.0.100_500.cut.c0-012_500.cut.c1-012_1500.heal",
                7_301,
            ),
            "R0 slow disk",
        ),
        (
            ("seed=4&replicas=5&act=300.crash.0_2000.slow.1.100", 12_000),
            "R1 slow disk",
        ),
        (
            (
                "seed=3&replicas=5&act=1.slow.0.100_1.slow.1.100_300.crash.0",
                9_000,
            ),
            "R1 slow disk",
        ),
    ]
    .into_iter()
    .unzip();
    let found = urls.into_iter().map(|(url, ticks)| {
        let card = cards(&format!("clients=2&load=0.1&{url}"), ticks)
            .pop()
            .unwrap();
        causes(&card).join(" or ")
    });
    assert_eq!(Vec::from_iter(found), expected);
}

/// The replicas that the one fact before the first view change names as voters.
fn voters(card: &OutageCard) -> Vec<&str> {
    let mut earlier = card
        .facts
        .iter()
        .take_while(|it| !it.text.contains("began"));
    let facts = Vec::from_iter(earlier.by_ref().filter(|it| it.text.contains("voted")));
    let (names, _reason) = facts.last().unwrap().text.split_once(':').unwrap();
    let words = names.split([' ', ',']);
    let mut voters = Vec::from_iter(words.filter(|it| it.starts_with('R')));
    voters.sort_unstable();
    voters
}

#[test]
fn votes_of_a_moment_share_a_fact_and_an_early_vote_has_its_own() {
    for (replicas, quorum) in [(3, 2), (4, 3), (5, 3), (9, 7)] {
        let card = facts_of(&format!("replicas={replicas}&act=200.crash.0"), 900);
        assert!(voters(&card).len() >= quorum, "{}", card.text());
        assert_eq!(ticks_of(&card, "voted").len(), 1, "{}", card.text());
    }
    // R4 votes long before the others, and its vote arrives.
    let card = facts_of(
        "replicas=5&load=1&act=100.cut.0-4_900.crash.0_900.pause.3",
        1_600,
    );
    assert_in_order(&card, &["R4 voted", "R1 and R2 voted", "began the change"]);
}

#[test]
fn a_replica_has_the_role_that_it_had_when_its_fault_began() {
    let card = facts_of("replicas=4&act=200.hang.2_200.hang.3_300.cut.c0-0", 4_500);
    assert_in_order(&card, &["R2’s disk hung", "began the change to view 2"]);
    let card = facts_of(
        "replicas=5&load=1&act=100.crash.0_100.crash.1_100.hang.2",
        2_500,
    );
    assert_in_order(
        &card,
        &["R0, the primary, crashed", "R1 crashed", "R2’s disk hung"],
    );
}
