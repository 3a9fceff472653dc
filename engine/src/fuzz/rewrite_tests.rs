//! A random run and its script have equal run hashes at every tick.

use vsr::ids::Tick;

use crate::fuzz::rewrite::{faults_to_script, packet_faults_to_script};
use crate::fuzz::{Goal, Limit, play};
use crate::run::Simulation;
use crate::scenario::{Run, Setting, decode};
use crate::testing::simulation_from_run;

const TICKS: u64 = 1_500;

struct Never;

impl Goal for Never {
    fn name(&self) -> String {
        "never".into()
    }

    fn is_met(&self, _: &Simulation) -> bool {
        false
    }
}

/// Returns the run converted to a script, and the number of faults that it injected.
fn to_script(run: &Run) -> (Run, usize) {
    let probe = play(run, None, &Never, Limit::At(Tick(TICKS))).unwrap();
    (faults_to_script(run, &probe.injected), probe.injected.len())
}

/// Simulates both runs in lockstep and asserts that their hashes match at every tick.
fn assert_equal_at_every_tick(random: &Run, script: &Run) {
    let (mut random, mut script) = (
        simulation_from_run(random.clone()),
        simulation_from_run(script.clone()),
    );
    for tick in 1..=TICKS {
        random.advance_ticks(1);
        script.advance_ticks(1);
        assert_eq!(
            random.hash(),
            script.hash(),
            "tick {tick}: {}",
            random.link()
        );
        assert_eq!(
            random.schedule_hash(),
            script.schedule_hash(),
            "tick {tick}"
        );
    }
}

fn assert_scripts_match_random_runs(seeds: std::ops::Range<u64>) {
    let (mut faults, faults_min) = ([0; 6], 2 * seeds.clone().count());
    for seed in seeds {
        let heavy = "faults=heavy&crash=0.01&restart=0.02&crash-primary=yes&clients=2&load=0.1";
        let disks = "rot=0.01&misdirect=0.01&lie=0.001&slow=0.001&tear=0.5&atlas=no\
                     &sync-fail=0.001&read-fail=0.01&disk-full=0.001";
        let actions = "act=300.write.c0_500.profile.light_700.pause.1_900.resume.1";
        let shapes = [
            format!("replicas=3&{heavy}&{disks}"),
            format!(
                "replicas=5&{heavy}&do=100.crash.0_a300.restart.0_when-primary.pause.1_a90.resume.1"
            ),
            format!(
                "faults={}",
                ["swarm", "swarm-2", "swarm-3", "swarm-4"][seed as usize % 4]
            ),
            format!(
                "replicas=3&partitions=3&{heavy}&{disks}&cluster-crash=0.01&cluster-restart=0.02\
                 &view-change-crash=0.02&hold=0.01&hold-all=0.01"
            ),
            format!("replicas=3&partitions=4&shards=3&mesh=2&{heavy}&{disks}"),
            format!("replicas=4&{heavy}&{actions}"),
        ];
        for (index, shape) in shapes.iter().enumerate() {
            let random = decode(&format!("v=1&seed={seed}&{shape}")).unwrap();
            let (script, injected) = to_script(&random);
            faults[index] += injected;
            if index < 5 {
                assert_equal_at_every_tick(&random, &script);
            } else {
                assert_same_outcome(&random, &script);
            }
        }
    }
    assert!(faults.iter().all(|&count| count > faults_min), "{faults:?}");
}

/// Compares totals and schedules but not run hashes. When an action enables random faults, the
/// script has an extra action to disable them, which changes the run hash.
fn assert_same_outcome(random: &Run, script: &Run) {
    let (mut random, mut script) = (
        simulation_from_run(random.clone()),
        simulation_from_run(script.clone()),
    );
    random.advance_ticks(u32::try_from(TICKS).unwrap());
    script.advance_ticks(u32::try_from(TICKS).unwrap());
    let (mut one, mut other) = (random.totals(), script.totals());
    (one.acts, other.acts) = (0, 0);
    // The faults that one run injects at random are scripted in the other.
    (one.injected, other.injected) = (0, 0);
    assert_eq!(one, other, "{}", random.link());
    assert_eq!(random.schedule_hash(), script.schedule_hash());
}

#[test]
fn scripted_faults_preserve_run_hashes() {
    assert_scripts_match_random_runs(0..4);
}

#[test]
#[ignore = "soak"]
fn soak_scripted_faults_preserve_run_hashes() {
    assert_scripts_match_random_runs(0..100);
}

#[test]
fn injects_faults_is_accurate_for_every_setting() {
    for setting in Setting::all() {
        // The requests cause disk I/O that can fail. The crash provides a replica to restart or
        // wipe, and a new view. The small WAL forces a snapshot before the crash.
        let link = "v=1&seed=3&replicas=5&clients=3&pipeline=5&slots=16&load=1&atlas=no&heartbeat-wait=100&act=100.crash.0";
        let quiet = decode(link).unwrap();
        let mut runs = [1_000_000, 100, 1].into_iter().filter_map(|value| {
            setting.check(value).ok()?;
            let mut run = quiet.clone();
            setting.write(value, &mut run);
            run.validate().ok().map(|()| run)
        });
        let run = runs
            .next()
            .expect("a value compatible with the other settings");
        let (_, injected) = to_script(&run);
        assert_eq!(injected > 0, setting.injects_faults(), "{}", setting.name());
    }
}

#[test]
fn scripted_packet_loss_and_duplication_deliver_the_same_packets() {
    let mut action_count = 0;
    for seed in 0..10 {
        let link = format!("v=1&seed={seed}&loss=0.1&replay=0.05&clients=2&load=1");
        let random = decode(&link).unwrap();
        let scripted = packet_faults_to_script(&random, Tick(TICKS), Default::default()).unwrap();
        action_count += scripted.acts.len();
        let (mut random, mut scripted) =
            (simulation_from_run(random), simulation_from_run(scripted));
        for tick in 1..=TICKS {
            random.advance_ticks(1);
            scripted.advance_ticks(1);
            assert_eq!(
                random.schedule_hash(),
                scripted.schedule_hash(),
                "tick {tick}"
            );
            let (one, other) = (random.totals(), scripted.totals());
            assert_eq!(one.delivered, other.delivered, "tick {tick}");
            assert_eq!(one.replies, other.replies, "tick {tick}");
        }
    }
    assert!(action_count > 300, "{action_count}");
}
