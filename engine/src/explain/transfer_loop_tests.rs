//! Every report counts the state transfers of a replica that does not catch up, and gives no reason for them.

use vsr::ids::{GROUP_PARTITION_0, ReplicaId, Tick};

use super::account::account;
use super::strip::strip;
use crate::diagnosis::waiting::Waiting;
use crate::run::Simulation;
use crate::testing::{act_and_run, assert_converges, simulate};

const RUN: &str = "load=1&clients=8&ordered=yes&regions=aab&act=200.crash.2_300.restart.2";

/// What a replica's lane, its card and the account say now.
fn texts(sim: &Simulation, replica: u8) -> [String; 3] {
    let overview = serde_json::to_value(strip(sim, Tick(0)..sim.now(), 600)).unwrap();
    let mut waits = overview["timeouts"].as_array().unwrap().iter();
    let id = replica.to_string();
    let lane =
        waits.find(|it| it["lane"] == id && it["topic"] == "repair" && it["until"].is_null());
    let card = Waiting::of(sim.simulator(), GROUP_PARTITION_0, ReplicaId(replica)).text;
    let account = String::from_iter(account(sim).into_iter().map(|it| it.text));
    [
        lane.map(|it| it.to_string()).unwrap_or_default(),
        card,
        account,
    ]
}

fn reports(sim: &Simulation) -> [bool; 3] {
    texts(sim, 2).map(|text| text.contains("state transfers without catching up"))
}

#[test]
fn a_loop_behind_one_cut_link_is_not_blamed_on_the_wal() {
    let url = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes&act=200.cut.0-1";
    for text in texts(&simulate(url, 6_000), 1) {
        assert!(text.contains("R1 has made 4 state transfers"), "{text}");
        assert!(!text.contains("WAL") && !text.contains("slots"), "{text}");
    }
}

#[test]
fn the_loop_is_reported_until_less_load_ends_it() {
    for seed in 1..=3 {
        let mut sim = simulate(&format!("v=1&seed={seed}&{RUN}"), 1_000);
        for _ in 0..20 {
            sim.advance_ticks(7);
            assert_eq!(reports(&sim), [true; 3], "{}", sim.link());
        }
        act_and_run(&mut sim, "load.0", 500);
        assert_eq!(reports(&sim), [false; 3], "{}", sim.link());
        assert_eq!(sim.record().transfer_loops(GROUP_PARTITION_0).count(), 1);
        assert_converges(&mut sim);
    }
}

#[test]
fn a_larger_wal_or_separate_absences_make_no_loop() {
    let absences =
        "load=1&clients=2&act=100.cut.2-01_500.heal_900.cut.2-01_1300.heal_1700.cut.2-01_2100.heal";
    for (settings, transfers) in [(format!("{RUN}&slots=256"), 0), (absences.into(), 3)] {
        let sim = simulate(&format!("v=1&{settings}"), 2_500);
        assert!(sim.totals().transfers >= transfers, "{}", sim.link());
        assert_eq!(
            sim.record().transfer_loops(GROUP_PARTITION_0).count(),
            0,
            "{}",
            sim.link()
        );
    }
}
