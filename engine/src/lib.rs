//! Viewstamped Replication (VSR), with a deterministic simulator to test it in.
//!
//! A [`Simulation`] runs replicas, clients, a network and disks on one thread, in virtual time. You inject
//! faults, and it checks safety and liveness invariants as it goes. The same seed and actions always give the
//! same run, natively and in wasm.
//!
//! # Getting started
//!
//! Crash the primary (the leader, in Raft) and wait for a view change to replace it:
//!
//! ```
//! use engine::{ReplicaId, Simulation, Verb, VerdictKind};
//!
//! let mut sim = Simulation::builder().seed(7).replicas(3).build()?;
//! sim.advance_ticks(200); // A tick is 10 ms.
//! assert_eq!(sim.primary(), Some(ReplicaId(0)));
//!
//! sim.apply(Verb::Crash(ReplicaId(0)))?;
//! assert!(sim.run_until(2_000, |sim| sim.primary() == Some(ReplicaId(1))));
//!
//! sim.check_invariants()?;
//! assert_eq!(sim.finish().kind, VerdictKind::Converged);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! | To | Use |
//! |---|---|
//! | Configure a cluster | [`Builder`], [`Profile`], [`Setting`] |
//! | Advance time | [`Simulation::tick`], [`Simulation::advance_ticks`], [`Simulation::run_until`] |
//! | Inject faults and send requests | [`Simulation::apply`], [`Verb`], [`Simulation::heal`] |
//! | Read state | [`Simulation::primary`], [`Simulation::replica`], [`Simulation::totals`] |
//! | Read events | [`Simulation::events`], [`EventKind`], [`Simulation::event_log`] |
//! | Check invariants | [`Simulation::check_invariants`], [`Simulation::finish`], [`Invariant`] |
//! | Explain a failure | [`Simulation::what_happened`] |
//!
//! # Faults and events
//!
//! An action takes effect in the next tick. Every packet, protocol step and reply is an [`Event`]. Here a
//! network partition isolates the primary, and the client's next replies come from a later view:
//!
//! ```
//! use engine::{EventKind, Links, ReplicaId, Simulation, Verb, View};
//!
//! let mut sim = Simulation::builder().build()?;
//! let [r0, r1, r2] = [0, 1, 2].map(ReplicaId);
//! sim.apply(Verb::Cut(Links::new([r0], [r1, r2])?))?;
//! sim.advance_ticks(2_000);
//!
//! let first_reply = sim.events().find_map(|event| match event.kind {
//!     EventKind::Replied { view, .. } => Some(view),
//!     _ => None,
//! });
//! assert_eq!(first_reply, Some(View(1)));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Fuzzing
//!
//! A [`Profile`] injects random faults. [`Simulation::link`] encodes the run as a URL fragment, which replays
//! a failure in the playground or with `workload-fuzz replay`.
//!
//! ```
//! use engine::{Profile, Setting, Simulation};
//!
//! for seed in 0..3 {
//!     let mut sim = Simulation::builder()
//!         .seed(seed)
//!         .faults(Profile::Heavy)
//!         .set(Setting::Crash, 1_000) // ppm per replica per tick
//!         .set(Setting::Restart, 20_000)
//!         .build()?;
//!     sim.advance_ticks(1_000);
//!     let verdict = sim.finish();
//!     assert!(!verdict.kind.is_failure(), "{}: #{}", verdict.text, sim.link());
//! }
//! # Ok::<(), engine::InputError>(())
//! ```
//!
//! # Breaking the protocol
//!
//! A [`Mutation`] disables one rule. If the primary commits without a quorum, a view change loses
//! acknowledged writes:
//!
//! ```
//! use engine::{Invariant, Links, Mutation, ReplicaId, Simulation, Verb};
//!
//! let mut sim = Simulation::builder().disable_rule(Mutation::CommitWithoutQuorum).build()?;
//! let [r0, r1, r2] = [0, 1, 2].map(ReplicaId);
//! sim.apply(Verb::Cut(Links::new([r0], [r1, r2])?))?;
//!
//! assert!(sim.run_until(2_000, |sim| sim.check_invariants().is_err()));
//! assert!(sim.violations().iter().any(|found| found.property == Invariant::Durability));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Without the simulator
//!
//! [`vsr::Replica`] is the protocol alone: it takes inputs, emits effects and performs no I/O. The
//! `replica_without_simulator` example uses it to replicate a counter.
//!
//! Most programs need only the types at the crate root. What this page, the library guide and the examples show keeps
//! working in later releases. Everything else is public for the CLI, the page and `vsr-node`, and may change.

pub mod diagnosis;
pub mod error;
pub mod explain;
pub mod frame;
pub mod prng;
pub mod process_set;
pub mod regions;

#[doc(hidden)]
pub mod bindings;
pub mod command;
pub mod fuzz;
mod gates;
pub mod judge;
pub mod oracle;
pub mod run;
pub mod run_hash;
pub mod scenario;
pub mod sim;
#[cfg(test)]
mod testing;
pub mod trace;
pub mod workload;

pub use vsr;
pub use vsr::{digest, ids, journal, machine, shard};

#[doc(inline)]
pub use vsr::{
    ids::{ClientId, GroupId, Op, ReplicaId, Tick, View},
    io::Status,
    mutation::Mutation,
};

#[doc(inline)]
pub use crate::{
    error::InputError,
    oracle::{Invariant, Violation},
    regions::Region,
    run::{ActionError, Builder, ReplicaState, Simulation, Verdict, VerdictKind},
    scenario::{Action, Links, Profile, Run, Setting, Verb},
    sim::{StallCounts, record::Totals},
    trace::{Event, EventKind, Recording},
};

#[cfg(doctest)]
#[doc = include_str!("../../docs/library.md")]
struct LibraryGuide;
