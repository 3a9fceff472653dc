//! Random schedules of kills, pauses, network partitions and wipes, as share URLs.

use engine::prng::{Purpose, Rng};

use crate::cluster::play;

/// Short timeouts, so that a few seconds hold several view changes.
const SETTINGS: &str = "clients=3&load=0.5&delay-mean=1&retry=30&heartbeat=10&heartbeat-wait=50\
    &view-change-wait=100&vote-resend=10&prepare-resend=10&probe=20&repair-retry=20";
const FAULTS: usize = 8;

/// Returns a schedule of overlapping faults: on 3 replicas for an odd seed, and on 5 for an even one.
fn random_link(seed: u64) -> String {
    let replicas: u32 = if seed % 2 == 1 { 3 } else { 5 };
    let mut rng = Rng::keyed(seed, Purpose::Crash, [0, 0]);
    // Only a minority is ever wiped, because nothing can rebuild a wiped majority.
    let first_wiped = rng.below(replicas);
    let is_wipeable = |id: u32| (id + replicas - first_wiped) % replicas < replicas / 2;
    let (mut tick, mut actions) = (0, Vec::new());
    // When each replica is free for another fault of its process, and the network for another partition.
    let (mut free_at, mut healed_at) = (vec![0; replicas as usize], 0);
    while actions.len() < FAULTS {
        tick += rng.between(10, 120);
        let (id, end) = (rng.below(replicas), tick + rng.between(20, 200));
        let others: String = (0..replicas)
            .filter(|&it| it != id)
            .map(|it| it.to_string())
            .collect();
        let kind = rng.below(6);
        let busy_until = if kind < 4 {
            &mut free_at[id as usize]
        } else {
            &mut healed_at
        };
        if *busy_until >= tick {
            continue;
        }
        *busy_until = end;
        actions.push(match kind {
            0 | 1 if is_wipeable(id) => {
                format!("{tick}.kill.{id}_{tick}.wipe.{id}_{end}.restart.{id}")
            }
            0..=2 => format!("{tick}.kill.{id}_{end}.restart.{id}"),
            3 => format!("{tick}.pause.{id}_{end}.resume.{id}"),
            4 => format!("{tick}.cut.{id}-{others}_{end}.heal"),
            _ => format!("{tick}.mute.{id}-{others}_{end}.heal"),
        });
    }
    let (actions, end) = (actions.join("_"), tick + 300);
    format!("v=1&seed={seed}&replicas={replicas}&{SETTINGS}&act={actions}&at={end}")
}

/// `VSR_SCHEDULES=30` plays more.
#[test]
fn random_schedules_lose_nothing_and_are_linearizable() {
    play_random(std::env::var("VSR_SCHEDULES").map_or(1, |it| it.parse().unwrap()));
}

#[test]
#[ignore = "soak"]
fn soak_more_schedules_lose_nothing_and_are_linearizable() {
    play_random(5);
}

fn play_random(count: u64) {
    for seed in 1..=count {
        let report = play(&format!("--link {}", random_link(seed)), "passed");
        println!("seed {seed}: {} {}", report["real"], report["notes"]);
    }
}
