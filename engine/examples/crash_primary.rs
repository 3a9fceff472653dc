//! Crashes the primary, and asserts that the cluster fails over and that the old primary catches up.

use std::error::Error;

use engine::{Simulation, Status, Verb, VerdictKind};

fn main() -> Result<(), Box<dyn Error>> {
    // The client sends random requests throughout.
    let mut sim = Simulation::builder().seed(7).replicas(3).build()?;
    assert!(sim.run_until(2_000, |sim| sim.totals().replies >= 5));

    let old = sim.primary().ok_or("no primary")?;
    sim.apply(Verb::Crash(old))?;
    sim.tick();
    println!("tick {}: crashed the primary, R{old}", sim.now());

    // The backups time out and complete a view change, and the client gets replies again.
    assert!(sim.run_until(2_000, |sim| sim.primary().is_some()));
    let new = sim.primary().ok_or("no primary")?;
    println!("tick {}: R{new} is the new primary", sim.now());
    let replies = sim.totals().replies;
    assert!(sim.run_until(2_000, |sim| sim.totals().replies >= replies + 5));

    // The old primary rejoins as a backup and fetches the ops that it missed.
    let committed = sim.replica(new).ok_or("the primary is down")?.commit_min;
    sim.apply(Verb::Restart(old))?;
    assert!(sim.run_until(2_000, |sim| {
        sim.replica(old)
            .is_some_and(|state| state.status == Status::Normal && state.commit_min >= committed)
    }));
    assert_eq!(sim.primary(), Some(new));
    println!("tick {}: R{old} caught up to op {committed}", sim.now());

    let verdict = sim.finish();
    assert_eq!(verdict.kind, VerdictKind::Converged, "{}", verdict.text);
    println!("Every invariant held. To replay this run:");
    println!("workload-fuzz replay '{}'", sim.link());
    Ok(())
}

#[test]
fn the_cluster_recovers() -> Result<(), Box<dyn Error>> {
    main()
}
