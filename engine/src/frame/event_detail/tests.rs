//! Every link of an expanded event leads somewhere, and its cause is the right event.

use vsr::ids::GROUP_METADATA;

use super::*;
use crate::oracle::Invariant;
use crate::testing::{manual_page, simulate};
use crate::trace::{EventClass, is_routine};

const FAILOVER: &str = "v=1&seed=211&ordered=yes&act=129.crash.0_700.restart.0";

#[test]
fn every_reference_names_an_existing_heading_and_line() {
    for (index, reference) in references::all().into_iter().enumerate() {
        let (page, heading) = reference.section;
        let text = manual_page(page);
        let heading = format!("# {heading}\n");
        assert!(text.contains(&heading), "{page}.md lacks {heading}");
        let SourceLine { path, line } = reference.source;
        assert!(line > 0, "the code of reference {index} has left {path}");
    }
    for mutation in Mutation::all() {
        let rule = references::rule_source(mutation);
        assert!(
            rule.is_none_or(|it| it.line > 0),
            "the rule of {mutation:?} has moved"
        );
    }
    for (invariant, text) in Invariant::CHECKED.iter().zip(references::CHECKER_TEXTS) {
        let mut words = text.lines().next().unwrap().split([' ', ',', ':']);
        assert!(words.any(|word| word == invariant.id()), "{invariant:?}");
    }
    let section = ManualSection::new(("protocol", "5. Choosing the new view's log"));
    assert_eq!(section.anchor, "5-choosing-the-new-views-log");
}

/// Returns the detail of the first event of partition 0 whose sentence contains `text`.
fn expand(sim: &Simulation, text: &str) -> EventDetail {
    let rows = sim.event_log(0, usize::MAX);
    let mut rows = rows.iter().filter(|row| row.group != Some(GROUP_METADATA));
    let row = rows.find(|row| row.sentence().contains(text)).expect(text);
    event_detail(sim, row.number).unwrap()
}

#[test]
fn an_event_names_its_cause_rule_and_line() {
    let sim = simulate(FAILOVER, 800);
    for (event, cause) in [
        ("R1 appended op 2", "R1 received from R0: Prepare for op 2"),
        ("R1 wrote op 2", "R1 appended op 2"),
        ("R1 acked op 2", "R1 wrote op 2"),
        ("R0 committed op 2", "PrepareOk for op 2"),
        ("C0 got the reply to request #1", "Reply for op 2"),
        ("R0 crashed", "action: crash"),
        ("R1 started view 1", "R1 persisted its superblock"),
        ("R2 adopted", "R2 received from R1: StartView"),
        ("R0 recovered from disk", "R0 restarted"),
    ] {
        let causes = expand(&sim, event).causes;
        let causes: Vec<String> = causes.iter().map(Row::sentence).collect();
        assert!(
            causes.len() == 1 && causes[0].contains(cause),
            "{event}: {causes:?}"
        );
    }
    let ack = expand(&sim, "R1 acked op 2");
    assert_eq!(ack.rule, Some(Mutation::AckBeforeSync.rule()));
    assert_eq!(ack.manual.anchor, "2-durable-state");
    assert_eq!(ack.source.path, "vsr/src/protocol/normal/acks.rs");
    let mut lines = include_str!("../../../../vsr/src/protocol/normal/acks.rs").lines();
    let line = lines.nth(ack.source.line as usize - 1).unwrap();
    assert!(line.contains("ProtocolEvent::Acked"), "{line}");
}

#[test]
fn a_gap_below_the_head_has_its_own_rule() {
    let url = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
    for (acts, reason, rule) in [
        ("200.delay.0to2.600", "is in a gap", "no header to check"),
        (
            "200.mute.0-2_300.heal",
            "directly follow",
            "follows its head",
        ),
    ] {
        let sim = simulate(&format!("{url}&act={acts}"), 900);
        let rows = sim.event_log(0, usize::MAX);
        let row = rows
            .iter()
            .rfind(|it| it.text.contains(reason))
            .expect(reason);
        let quoted = event_detail(&sim, row.number).unwrap().rule.unwrap();
        assert!(quoted.contains(rule), "{}: {quoted}", row.text);
    }
}

#[test]
fn a_vote_that_waited_in_the_inbox_is_still_the_cause() {
    let sim = simulate("v=1&seed=5&replicas=5&load=0&act=100.crash.0", 700);
    let mut waited = 0;
    for row in sim.event_log(0, usize::MAX) {
        let vote = row.text.strip_prefix("counted ");
        let Some((voter, _)) = vote.and_then(|it| it.split_once("'s vote")) else {
            continue;
        };
        let causes = event_detail(&sim, row.number).unwrap().causes;
        let delivery = format!("received from {voter}: StartViewChange");
        let cause = causes.iter().find(|it| it.text.starts_with(&delivery));
        waited += u32::from(cause.expect(&row.text).step < row.step);
    }
    assert!(waited > 0);
}

#[test]
fn only_actions_refer_to_the_script_verbs() {
    let sim = simulate("v=1&seed=3&faults=heavy", 1_500);
    for event in sim.events() {
        let is_action = matches!(event.kind, EventKind::Acted(_) | EventKind::Skipped(_));
        let section = references::of(
            &event.kind,
            sim.record().recorder().message_type(event.number),
        )
        .section;
        assert_eq!(section.0 == "scripts", is_action, "{event:?}");
    }
}

#[test]
fn routine_events_are_self_acks_late_acks_and_expectations() {
    let sim = simulate("v=1&story=a3", 700);
    let rows = sim.event_log(0, usize::MAX).into_iter().zip(sim.events());
    let mut routine = [0; 3];
    for (row, event) in rows.filter(|(row, _)| row.class != EventClass::Packet) {
        let own = row
            .replica
            .map_or(String::new(), |id| format!(" to R{id}:"));
        let kinds = [
            row.text.contains("its own ack")
                || row.text.starts_with("acked") && row.text.contains(&own),
            row.text.contains("not waiting for that ack"),
            row.act.is_some_and(|act| act.contains("expect-")),
        ];
        assert_eq!(is_routine(&event.kind), kinds.contains(&true), "{event:?}");
        for (count, is_kind) in routine.iter_mut().zip(kinds) {
            *count += u32::from(is_kind);
        }
    }
    assert!(!routine.contains(&0), "{routine:?}");
}

#[test]
fn a_ping_and_its_pong_have_their_own_name_rule_and_cause() {
    let sim = simulate("v=1&replicas=4&members=012&load=0&act=100.members.013", 120);
    let (rows, mut export) = (
        sim.event_log(0, usize::MAX),
        crate::trace::Perfetto::default(),
    );
    let pings = Vec::from_iter(rows.iter().filter(|it| it.text.contains(": Ping")));
    for row in &pings {
        assert_eq!(sim.message_name(row), Some("Ping"));
        let event = sim.events_since(row.number).next().unwrap();
        let slices = serde_json::json!(export.event(&event, row));
        assert!(slices[0]["name"].as_str().unwrap().ends_with(" Ping"));
        let detail = event_detail(&sim, row.number).unwrap();
        assert!(detail.source.path.ends_with("pings.rs"));
        let group = detail.causes.first().and_then(|it| it.group);
        assert!(group.is_none_or(|it| Some(it) == row.group));
    }
    let first = event_detail(&sim, pings[0].number).unwrap();
    assert_eq!(first.causes[0].act.as_deref(), Some("members.013"));
    assert!(rows.iter().any(|it| sim.message_name(it) == Some("Pong")));
}

#[test]
fn a_send_has_its_own_cause_or_none() {
    let sim = simulate(
        "v=1&replicas=4&members=012&clients=4&load=1&loss=0.1&act=100.members.013_600.step-down.1",
        1_500,
    );
    let rows = sim.event_log(0, usize::MAX);
    let (mut known, mut unknown) = (0, 0);
    for send in rows
        .iter()
        .filter(|it| it.text.starts_with("sent to") && it.replica.is_some())
    {
        let causes = event_detail(&sim, send.number).unwrap().causes;
        assert_eq!(causes.first().map(|it| it.number), send.cause);
        let Some(cause) = causes.first() else {
            unknown += 1;
            continue;
        };
        known += 1;
        let is_own = (cause.replica, cause.group) == (send.replica, send.group);
        assert!(is_own || cause.act.is_some(), "{send} after {cause}");
        assert!(
            cause.fate.is_none_or(|it| it == PacketOutcome::Delivered),
            "{send} after {cause}"
        );
        // A survey's Pongs also go to machines that sent no Ping.
        if send.text.contains("Pong from view") && cause.fate.is_some() {
            assert_eq!(cause.from, send.to, "{send} after {cause}");
        }
    }
    assert!(unknown > 0 && known > 4 * unknown, "{known} {unknown}");
}
