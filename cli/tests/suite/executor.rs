//! CLI tests of the executor's task schedule: its hash, the `pick` verb, and Perfetto task slices.

use engine::run::Simulation;
use engine::run_hash::RunHash;
use engine::scenario::decode;
use engine::trace::Recorder;
use engine::trace::schedule::ScheduleEffect;
use serde_json::Value;

use crate::harness::{assert_refused, run_cli, stdout};

const BUSY: &str =
    "v=1&seed=7&clients=3&shards=4&load=0.5&faults=light&act=30.crash.1_40.restart.1&at=120";
const MARK_TIMER: u64 = 0xFFFF_0000_0000_0001;
const MARK_SPAWN: u64 = 0xFFFF_0000_0000_0002;

fn json(arguments: &str) -> Value {
    serde_json::from_str(&stdout(&run_cli(arguments))).unwrap()
}

#[test]
fn schedule_hash_can_be_recomputed_from_the_trace() {
    let mut sim = Simulation::new(decode(BUSY).unwrap(), Recorder::default()).unwrap();
    let ticks: Vec<_> = (0..120).map(|_| sim.trace_tick().unwrap()).collect();
    let mut hash = RunHash::default();
    let mut fold = |first, second| {
        hash.fold(first);
        hash.fold(second);
    };
    for task in &ticks[0].moments[0].changed {
        fold(MARK_SPAWN, u64::from(task.replica.0));
    }
    for tick in &ticks {
        for moment in &tick.moments {
            if let Some(poll) = &moment.poll {
                let (slot, generation) = poll.task.id;
                fold(
                    tick.polls_before + poll.number,
                    u64::from(slot) << 32 | u64::from(generation),
                );
            }
            for effect in &moment.effects {
                match effect {
                    ScheduleEffect::Timer { sequence, .. } => fold(MARK_TIMER, *sequence),
                    ScheduleEffect::Spawn { replica, .. } => fold(MARK_SPAWN, u64::from(replica.0)),
                    _ => {}
                }
            }
        }
    }
    let report = json(&format!("replay {BUSY} --json"));
    assert_eq!(report["schedule_hash"], format!("{:016x}", hash.value()));
}

#[test]
fn forced_task_order_triggers_borrow_violation() {
    let replay = "replay v=1&story=borrow&mutations=M73&at=70";
    assert!(run_cli(replay).status.success());
    let picked = run_cli(&format!("{replay}&act=65.pick.2.2"));
    assert!(!picked.status.success());
    assert!(stdout(&picked).contains("while a task borrows it"));
}

#[test]
fn perfetto_has_task_slices_per_shard_on_request() {
    let slices = |flag: &str| -> Vec<String> {
        let trace = json(&format!(
            "trace v=1&story=hop --from 61 --to 61 --format perfetto{flag}"
        ));
        let events = trace["traceEvents"].as_array().unwrap();
        let describe = |slice: &Value| {
            let track = events.iter().find(|it| it["tid"] == slice["tid"]).unwrap();
            format!("{}: {}", track["args"]["name"], slice["name"]).replace('"', "")
        };
        events
            .iter()
            .filter(|it| it["cat"] == "task")
            .map(describe)
            .collect()
    };
    assert!(slices("").is_empty());
    let expected = [
        "replica 0 shard 0: pump",
        "replica 0 shard 2: pump",
        "replica 0 shard 2: append g0 op 3",
    ];
    assert_eq!(slices(" --tasks"), expected);
    assert_refused(&run_cli("trace v=1&seed=7 --tasks"), "--format perfetto");
}
