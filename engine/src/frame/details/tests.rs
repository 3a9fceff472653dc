//! The cards of chosen runs, and the fields of messages against the frames that were sent.

use std::collections::BTreeSet;

use vsr::ids::Op;
use vsr::message::Frame;

use super::{Details, arrival, details};
use crate::explain::select::history::{HistoryReplay, recent_history};
use crate::frame::{decisions::decisions, event_detail};
use crate::run::{MomentFilter, Simulation};
use crate::scenario::decode;
use crate::trace::{EventKind, MomentKind, Recorder, Recording};

const SPLIT: &str =
    "clients=2&own-client=yes&load=0.1&retry=50&act=100.cut.0c0-12c1_120.send.c0.hi_800.heal";

fn simulate(link: &str, ticks: u32) -> Simulation {
    let run = decode(&format!("v=1&{link}")).unwrap();
    let mut sim = Simulation::new(run, Recorder::new(Recording::Everything, 10_000)).unwrap();
    sim.advance_ticks(ticks);
    sim
}

fn words(sim: &Simulation, kind: &str, name: &str) -> String {
    let card = details(sim, kind, name).unwrap();
    format!("{} {}", card.headline, card.text)
}

fn kinds(card: &Details) -> Vec<MomentKind> {
    card.moments.iter().map(|it| it.kind).collect()
}

#[test]
fn a_replica_names_what_it_awaits_and_only_the_faults_in_its_way() {
    for (actions, ticks, replica, awaited, faults) in [
        (
            "100.clog.0to2.0_100.slow.1.2",
            400,
            "2",
            "to hear from",
            "R0 → R2 clogged",
        ),
        ("100.clog.0to2.0", 400, "1", "R0", ""),
        (
            "100.hang.1_100.kill.0",
            900,
            "1",
            "for one more log",
            "R1 disk hung; R0 killed",
        ),
        (
            "100.hang.1_100.kill.0",
            900,
            "2",
            "for R1’s StartView",
            "R1 disk hung",
        ),
        (
            "100.fill.1",
            1_500,
            "1",
            "for its disk to save a",
            "R1 disk full",
        ),
        (
            "100.slow.2.100",
            500,
            "2",
            "for its disk to fsync",
            "R2 slow disk",
        ),
        (
            "100.filter.12to0.PrepareOk_100.filter.0to1.StateChunk",
            300,
            "0",
            "for one more ack",
            "R1, R2 → R0 drops PrepareOk",
        ),
        (
            "100.crash.1_100.wipe.1_110.crash.2_120.restart.1",
            400,
            "1",
            "log to rebuild from",
            "R2 crashed",
        ),
        (
            "100.pause.1_100.crash.2",
            200,
            "1",
            "to be resumed",
            "R1 paused",
        ),
    ] {
        let card = details(
            &simulate(&format!("load=0.2&act={actions}"), ticks),
            "replica",
            replica,
        )
        .unwrap();
        assert!(
            card.headline.contains(awaited),
            "{actions}: {}",
            card.headline
        );
        assert_eq!(
            Vec::from_iter(card.faults.iter().map(|it| &*it.label)).join("; "),
            faults,
            "{actions}"
        );
    }
}

#[test]
fn a_replica_lists_no_event_of_another_group() {
    let sim = simulate(
        "seed=211&load=0.1&retry=50&ordered=yes&act=100.crash.0",
        580,
    );
    let moments = details(&sim, "replica", "1").unwrap().moments;
    assert!(
        !moments.is_empty()
            && moments
                .iter()
                .all(|it| it.group == Some(sim.selected_group()))
    );
}

#[test]
fn the_last_log_of_a_view_change_is_awaited_and_then_merged() {
    let mut sim = simulate("seed=4&act=200.crash.0", 709);
    assert_eq!(decisions(&sim)[0].label, "1 of 2 logs");
    assert!(
        words(&sim, "replica", "1").ends_with("A DoViewChange from R2 is in flight. R0 is down.")
    );
    let packets = details(&sim, "link", "2-1").unwrap().packets.0;
    let card = arrival(&mut sim, &packets[0].0).unwrap();
    assert!(
        card.text.contains("once R2 had saved view 1"),
        "{}",
        card.text
    );
    assert_eq!(kinds(&card).last(), Some(&MomentKind::Merge));
    assert_eq!(decisions(&sim)[0].label, "2 of 2 logs");
}

#[test]
fn a_clogged_link_says_that_its_queue_is_outside_the_capacity() {
    let sim = simulate("capacity=8&load=0.5&clients=2&act=50.clog.0to1.0", 3_000);
    let card = format!("{:?}", details(&sim, "link", "0-1").unwrap().fields);
    assert!(
        card.contains("471 packets waiting, not counted towards the link capacity"),
        "{card}"
    );
}

#[test]
fn a_refusal_shows_both_views_and_leads_to_the_gate() {
    let mut sim = simulate("load=0.2&act=100.clog.0to12.700", 795);
    let refusal = |sim: &Simulation| {
        decisions(sim)
            .into_iter()
            .find(|it| it.label == "view 0 is older than mine, 1")
    };
    assert!(sim.run_until(20, |sim| refusal(sim).is_some()));
    let detail = event_detail(&sim, refusal(&sim).unwrap().event.unwrap()).unwrap();
    assert_eq!(detail.source.path, "vsr/src/protocol/gate.rs");
}

#[test]
fn a_message_to_a_paused_replica_has_its_effects_once_it_resumes() {
    let mut sim = simulate("load=0&act=100.pause.2_110.send.c0.hi_200.resume.2", 190);
    let sends = sim.event_log(0, 10_000).into_iter();
    let packet = sends
        .rev()
        .find(|it| it.text.starts_with("sent to R2: Prepare for op 2"))
        .unwrap()
        .packet
        .unwrap();
    assert!(words(&sim, "message", &packet).ends_with("R2 has not handled it."));
    sim.advance_ticks(20);
    assert_eq!(
        details(&sim, "message", &packet).unwrap().moments[0].title,
        "R2 stored “hi” (op 2)"
    );
}

#[test]
fn a_write_on_the_minority_side_is_stored_truncated_retried_and_acknowledged() {
    use MomentKind::*;
    let mut sim = simulate(SPLIT, 200);
    assert!(words(&sim, "write", "0").starts_with("Not acknowledged yet. R0 has 1 of the 2 acks"));
    sim.advance_ticks(800);
    let card = details(&sim, "write", "0").unwrap();
    let mut course = kinds(&card).into_iter();
    for kind in [
        Request, Prepared, Truncation, Retry, Prepared, Commit, Reply,
    ] {
        assert!(
            course.any(|it| it == kind),
            "{kind:?} in {:?}",
            kinds(&card)
        );
    }
    assert_eq!(
        words(&sim, "write", "0"),
        "Acknowledged. It is on R0, R1 and R2."
    );
}

#[test]
fn a_write_that_a_snapshot_replaces_is_truncated_too() {
    for heal in [1_200, 1_500, 3_000] {
        let mut sim = simulate(&SPLIT.replace("800.heal", &format!("{heal}.heal")), heal);
        assert!(
            sim.run_until(200, |sim| decisions(sim)
                .iter()
                .any(|it| it.label == "op 6 is truncated")),
            "{heal}"
        );
        sim.advance_ticks(200);
        let course = kinds(&details(&sim, "write", "0").unwrap());
        assert_eq!(
            course
                .iter()
                .filter(|it| **it == MomentKind::Truncation)
                .count(),
            1,
            "{heal}"
        );
    }
}

#[test]
fn a_write_behind_generated_load_is_queued() {
    let sim = simulate(
        "seed=211&load=0.1&retry=50&ordered=yes&act=100.cut.0c0-12_200.send.c0.stale",
        900,
    );
    assert!(words(&sim, "write", "0").starts_with("Queued, not sent yet."));
}

#[test]
fn an_entry_of_a_deposed_primary_is_not_called_committed() {
    let sim = simulate(SPLIT, 790);
    assert!(words(&sim, "entry", "6@0").starts_with("Another op 6 is committed."));
    assert!(words(&sim, "entry", "6@1").starts_with("Committed."));
}

#[test]
fn a_lost_write_is_a_moment() {
    let sim = simulate("load=0&mutations=M01&act=100.cut.0-12_110.send.c0.hi", 900);
    let lost = sim.moments(0, 10, &MomentFilter::parse("write-lost", false).unwrap());
    assert_eq!(
        Vec::from_iter(lost.iter().map(|it| it.word.as_deref())),
        [Some("hi")]
    );
    assert!(MomentFilter::parse("lost-write", false).is_none());
}

#[test]
fn milestones_are_moments() {
    let sim = simulate(SPLIT, 1_000);
    let moments = sim.moments(0, 100, &MomentFilter::parse("milestone", false).unwrap());
    let milestones = Vec::from_iter(
        sim.milestones(0)
            .into_iter()
            .map(|it| (it.row.number, Some(it.kind))),
    );
    assert_eq!(
        Vec::from_iter(moments.iter().map(|it| (it.number, it.milestone))),
        milestones
    );
    let merge = moments
        .iter()
        .find(|it| it.kind == MomentKind::Merge)
        .unwrap();
    assert_eq!(merge.others.to_string(), "R1 and R2");
}

#[test]
fn a_recent_history_equals_that_of_a_replay() {
    let sim = simulate("load=1&clients=4&act=5000.crash.0", 5_800);
    let head = sim.replicas().map(|it| it.head.0).max().unwrap();
    let replayed = HistoryReplay::of_op(sim.run(), sim.selected_group(), Op(head - 3)).unwrap();
    assert_eq!(
        recent_history(&sim, Op(head - 3)),
        Some(replayed.finish(sim.now()))
    );
    assert_eq!(recent_history(&sim, Op(2)), None);
}

#[test]
fn there_is_no_card_for_what_does_not_exist() {
    let sim = simulate("clients=2", 50);
    for kind in [
        "replica", "client", "link", "message", "entry", "write", "other",
    ] {
        for name in [
            "", "-1", "c0", "0-0", "c0-c1", "0-3", "0to0.1", "0to1.999", "0to9.1", "1@3", "é",
        ] {
            assert!(details(&sim, kind, name).is_none(), "{kind} {name}");
        }
    }
    assert!(
        details(&sim, "replica", "3")
            .or(details(&sim, "client", "2"))
            .is_none()
    );
}

/// Checks the card's values against the frame's derived `Debug` text. Returns how many there were.
fn check_fields(card: &Details, frame: &Frame) -> usize {
    let sent = format!("{frame:?}");
    let mut checked = 0;
    for (name, value) in card.fields.0.iter().chain(&card.all_fields.0) {
        let mut numbers = value
            .split(|it: char| !it.is_ascii_digit())
            .filter(|it| !it.is_empty());
        let first = numbers.next().unwrap_or_default();
        let checksum = || u64::from_str_radix(&value[value.len() - 16..], 16).unwrap();
        let expected = match name.as_str() {
            "view" => format!("view: View({first}), incarnation"),
            "incarnation" => format!("incarnation: Incarnation({first}), message"),
            "for incarnation" => format!("answers: Incarnation({first})"),
            "log from" => format!("log_view: View({first})"),
            "prepared in" => format!("view: View({first}), commit:"),
            "committed" => format!("commit_max: Op({first})"),
            "op" | "head" | "checkpoint" | "session" | "wanted" => format!(" {name}: Op({first})"),
            "request" => format!("request: RequestNumber({first})"),
            "range" => format!("from: Op({first})"),
            "chunk" => format!("index: {first},"),
            "nacks" => "vote: Nack".into(),
            "recovering" | "rebuilding" | "granted" => format!("{name}: {}", value == "yes"),
            "checksum" | "parent" | "body checksum" => {
                format!(" {}: Checksum({})", name.replace(' ', "_"), checksum())
            }
            _ if name.starts_with("header of") => format!(" checksum: Checksum({})", checksum()),
            _ => continue,
        };
        assert!(
            sent.contains(&expected),
            "{name} is {value}, but the frame is {sent}"
        );
        checked += 1;
    }
    checked
}

#[test]
fn ci_a_message_has_the_fields_that_were_sent() {
    check_sent_fields(50);
}

#[test]
#[ignore = "soak"]
fn soak_a_message_has_the_fields_that_were_sent() {
    check_sent_fields(300);
}

/// Goes on past `seeds_min` until enough types of message have been seen.
fn check_sent_fields(seeds_min: u64) {
    const TYPES_MIN: usize = 18;
    let mut types = BTreeSet::new();
    for seed in 1..=300 {
        if seed > seeds_min && types.len() >= TYPES_MIN {
            break;
        }
        let link = format!(
            "seed={seed}&faults=swarm&act=100.crash.0_{}.wipe.0_400.restart.0",
            300 + 100 * (seed % 3)
        );
        let sim = simulate(&link, 900);
        let (hash, mut seen) = (sim.hash(), BTreeSet::new());
        for event in sim.events().rev() {
            if let EventKind::Sent { frame, packet, .. } = event.kind
                && seen.insert(frame.message.own_type().name())
            {
                let card = details(
                    &sim,
                    "message",
                    &format!("{}to{}.{packet}", frame.from, frame.to),
                )
                .unwrap();
                assert!(
                    check_fields(&card, &frame) > 0 || frame.from.replica().is_none(),
                    "{link}"
                );
            }
        }
        assert_eq!(sim.hash(), hash);
        types.append(&mut seen);
    }
    assert!(types.len() >= TYPES_MIN, "{types:?}");
}

#[test]
fn a_write_to_a_full_partition_is_refused_unless_it_is_typed() {
    let sim = simulate(
        "load=0&retention=1&batch=2&when-full=refuse&act=100.write.c0_200.send.c0.hi",
        300,
    );
    assert!(words(&sim, "write", "0").starts_with("Refused."));
    assert!(words(&sim, "write", "1").starts_with("Acknowledged."));
}
