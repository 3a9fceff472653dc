//! Frames, diagnoses and event texts count members, follow a change, and never show a packed view.

use serde_json::Value;
use vsr::ids::*;
use vsr::quorum::Quorums;

use crate::diagnosis::membership::MachineRole::{Joining, Leaving, Member, Removed, Spare};
use crate::diagnosis::membership::*;
use crate::explain::account::account;
use crate::explain::select::history::HistoryReplay;
use crate::frame::{disk_table, frame, recent_changes, view_change_table};
use crate::run::Simulation;
use crate::testing::simulate;
use crate::trace::{Perfetto, ShiViz};

const SPARES: &str = "v=1&replicas=5&members=012&load=0.2";

fn run(actions: &str, ticks: u32) -> Simulation {
    simulate(&format!("{SPARES}&act={actions}"), ticks)
}

fn membership(sim: &Simulation) -> MembershipFrame {
    membership_frame(sim.simulator(), sim.selected_group())
}

fn diagnosis(sim: &Simulation) -> String {
    let diagnosis = frame(sim).diagnosis;
    diagnosis.context + &diagnosis.text
}

#[test]
fn roles_follow_a_replacement() {
    let mut sim = run("100.members.013", 0);
    let mut seen = Vec::new();
    for _ in 0..400 {
        let roles = membership(&sim).roles;
        assert_eq!([roles[0], roles[1], roles[4]], [Member, Member, Spare]);
        seen.push((roles[2], roles[3]));
        sim.tick();
    }
    let steps = |role: fn(&(MachineRole, MachineRole)) -> MachineRole| {
        let mut steps = Vec::from_iter(seen.iter().map(role));
        steps.dedup();
        steps
    };
    assert_eq!(steps(|it| it.0), [Member, Leaving, Removed]);
    assert_eq!(steps(|it| it.1), [Spare, Joining, Member]);
    let done = membership(&sim);
    assert_eq!((done.configuration, done.wanted), (2, None));
    assert_eq!((done.members, done.handovers.len()), (sim.members(), 1));
    assert_eq!(done.text.as_deref(), Some("R2 can be switched off."));
    let told = &account(&sim)[0];
    assert!(told.text.contains("after the handover at tick"), "{told:?}");

    sim.act("crash.2").unwrap();
    sim.act("crash.3").unwrap();
    sim.advance_ticks(5);
    let after = membership(&sim);
    assert_eq!((after.roles[3], after.text), (Member, None));
}

#[test]
fn a_change_names_the_machine_that_it_waits_for() {
    let sim = run("50.crash.3_100.members.013", 400);
    let text = membership(&sim).text.unwrap();
    assert!(text.contains("waiting for R3 to respond"), "{text}");
    assert!(diagnosis(&sim).starts_with("R0 is the primary"));
}

#[test]
fn a_spare_is_neither_down_nor_lagging_nor_a_missing_vote() {
    let sim = run("50.crash.3_50.cut.4-012_100.crash.0", 1_500);
    let text = diagnosis(&sim);
    assert!(
        text.starts_with("R0 is down. ") && !text.contains("R4"),
        "{text}"
    );
    assert!(account(&sim).iter().all(|it| it.topic != "lagging"));
    let table = view_change_table(&sim, sim.run().first_view().next());
    let rows = &serde_json::to_value(table).unwrap()["rows"];
    assert_eq!([&rows[3]["standing"], &rows[4]["standing"]], ["spare"; 2]);

    let text = diagnosis(&run("100.crash.0_100.crash.1", 1_500));
    assert!(text.contains("needs 2 of 3 members"), "{text}");
}

#[test]
fn a_stall_after_a_handover_names_the_members_without_its_snapshot() {
    let actions = "100.filter.012to34.StateChunk_101.members.034";
    let text = diagnosis(&run(actions, 800));
    assert!(
        text.contains("R3 and R4 cannot vote in configuration 2"),
        "{text}"
    );
}

#[test]
fn quorums_are_those_of_the_configuration() {
    let sim = run("100.members.01234", 400);
    let frame = frame(&sim);
    assert_eq!(frame.quorums, Quorums::of(5));
    assert_eq!(frame.effective_quorums, Quorums::of(5));
    assert_eq!(frame.membership.quorums_by_size[2], Quorums::of(3));
    let rows = sim.event_log(0, usize::MAX).into_iter();
    let commits = rows.filter(|it| it.commit.is_some() && it.group == Some(sim.selected_group()));
    let shares = commits.filter_map(|it| Some(it.text.split_once("; ")?.1.to_owned()));
    let mut shares = Vec::from_iter(shares);
    shares.dedup();
    assert_eq!(
        shares,
        ["two of three is a quorum", "three of five is a quorum"]
    );
}

#[test]
fn the_builder_sets_the_members() {
    let builder = |ids: [u8; 2]| Simulation::builder().members(ids.map(ReplicaId)).build();
    let sim = builder([0, 2]).unwrap();
    assert_eq!(sim.members().to_string(), "R0 and R2");
    assert_eq!(sim.needed_replicas(), sim.members());
    assert!(builder([0, 3]).is_err() && builder([0, 200]).is_err());
}

/// Fails on a packed view in any text, or in a field that does not hold a view.
fn assert_unpacked(value: &Value, key: &str, bases: &[View]) {
    let is_view = |number: u32| bases.contains(&View(number).base());
    match value {
        Value::String(text) => {
            // A checksum in hex may contain any digits.
            let numbers = text.split(|it: char| !it.is_ascii_hexdigit());
            let mut numbers = numbers.filter_map(|it| it.parse().ok());
            assert!(!numbers.any(is_view), "{key}: {text}");
        }
        Value::Number(number) if !key.contains("view") && key != "current" => {
            let number = number.as_u64().and_then(|it| u32::try_from(it).ok());
            assert!(!number.is_some_and(is_view), "{key}: {value}");
        }
        Value::Array(items) => items.iter().for_each(|it| assert_unpacked(it, key, bases)),
        Value::Object(fields) => fields
            .iter()
            .for_each(|(key, it)| assert_unpacked(it, key, bases)),
        _ => {}
    }
}

#[test]
fn no_text_shows_a_packed_view() {
    let bases = [
        View::pack(1, 0b111),
        View::pack(2, 0b11010),
        View::pack(3, 0b1011),
    ];
    let check = |value: Value| assert_unpacked(&value, "", &bases);
    let actions = "50.step-down.0_100.members.134_250.crash.3_255.wipe.3_260.restart.3_400.members.013_550.crash.1";
    for settings in [
        "",
        "&durability=replicated&loss=0.05",
        "&mutations=M80-M81-M83",
    ] {
        let mut sim = simulate(
            &format!("{SPARES}{settings}&heartbeat-wait=80&act={actions}"),
            0,
        );
        let group = sim.selected_group();
        let mut handovers = Vec::new();
        while sim.now().0 < 800 && !sim.has_failed() {
            sim.advance_ticks(3);
            let frame = frame(&sim);
            handovers.clone_from(&frame.membership.handovers);
            let table = view_change_table(&sim, frame.diagnosis.view);
            check(serde_json::json!([
                frame,
                table,
                account(&sim),
                recent_changes(&sim)
            ]));
        }
        assert!(!handovers.is_empty(), "{settings}");
        check(serde_json::json!([sim.milestones(0)]));
        check(serde_json::json!([disk_table(&sim, ReplicaId(0))]));
        let (mut perfetto, mut shiviz) = (Perfetto::default(), ShiViz::default());
        for (event, row) in sim.events().zip(sim.event_log(0, usize::MAX)) {
            let exports = (perfetto.event(&event, &row), shiviz.entry(&event, &row));
            check(serde_json::json!([row.to_string(), exports]));
        }
        for op in [handovers[0], handovers[0].next()] {
            let replay = HistoryReplay::of_op(sim.run(), group, op).unwrap();
            check(serde_json::json!(replay.finish(sim.now())));
        }
    }
}
