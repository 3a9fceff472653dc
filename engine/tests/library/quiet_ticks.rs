//! A run that skips idle ticks must match one that executes every tick.

use engine::frame::frame;
use engine::ids::Tick;
use engine::run::Simulation;
use engine::scenario::{Cursor, decode};
use engine::trace::Recorder;

const LINKS: [&str; 11] = [
    "v=1&seed=3&load=0",
    "v=1&seed=3&load=0.002&partitions=3&clients=2",
    "v=1&seed=4&load=0.01&act=300.crash.0_900.restart.0_1200.cut.0-1_1500.heal",
    "v=1&seed=5&load=0&act=200.write.c0_210.pause.1_700.resume.1_900.clog.0to2.150_905.write.c0",
    "v=1&seed=6&load=0&do=0.warm.2_a40.crash.1_a90.restart.1",
    "v=1&seed=7&faults=swarm-2",
    "v=1&seed=8&load=0.005&act=800.slow.0.8_900.fail-sync.1_1000.write.c0",
    "v=1&seed=9&load=0&heartbeat=400&heartbeat-wait=900",
    "v=1&seed=10&load=1&clients=3&act=700.crash.1_900.restart.1",
    "v=1&seed=11&load=1&serial=yes&partitions=2&clients=2",
    "v=1&seed=12&load=1&plane=mixed&clients=2",
];

#[test]
fn skipping_idle_ticks_matches_running_every_tick() {
    for url in LINKS {
        let start = || Simulation::new(decode(url).unwrap(), Recorder::default()).unwrap();
        let (mut stepped, mut skipping) = (start(), start());
        for end in [1, 17, 160, 911, 1_504, 4_000] {
            // `run_until` checks its condition after every tick, so it never skips any.
            while stepped.cursor().tick < Tick(end) {
                assert!(
                    !stepped.run_until(1, |sim| !sim.violations().is_empty()),
                    "{url}"
                );
            }
            skipping.advance_to(Cursor {
                tick: Tick(end),
                step: 0,
            });
            let frame_json = |sim: &Simulation| serde_json::to_string(&frame(sim)).unwrap();
            assert_eq!(
                frame_json(&stepped),
                frame_json(&skipping),
                "{url} at {end}"
            );
            assert_eq!(stepped.schedule_hash(), skipping.schedule_hash());
        }
    }
}
