//! Action fuzzing: adds random script actions to a running simulation, as a user's clicks would.
//!
//! The actions end up in the run's URL, so a failure replays and shrinks without the fuzzer, and a
//! seed's actions may change between releases.

mod adversary;
mod arguments;
mod fault_mix;
mod general;
mod late;
mod late_duplicates;
mod operator;
mod random;
mod recovery;
mod sampler;
mod staged;
#[cfg(test)]
mod table_tests;
#[cfg(test)]
mod tests;
mod view_change;

use vsr::ids::{ClientId, GROUP_METADATA, GROUP_PARTITION_0};

use crate::run::Simulation;
use crate::scenario::link_size::{CLOSING_BYTES, free_bytes};
use crate::scenario::{Action, LINK_BYTES_MAX, Plane, Run, Verb};
use adversary::{Adversary, Rounds};
pub(super) use arguments::{Aim, draw_aimed_action};
pub(super) use general::draw_load;
use late::LateMessages;
use late_duplicates::LateDuplicates;
pub(super) use operator::add_spares;
use random::RandomActions;
pub(super) use random::undo;
pub(super) use sampler::Sampler;
pub(super) use staged::Staged;

/// Leaves room in the URL for the settings and the closing actions.
const SCRIPT_BYTES_MAX: usize = LINK_BYTES_MAX * 3 / 4;

/// The point of the fault phase at which a run that ends idle loses its load.
const IDLE_FROM_PERCENT: u64 = 80;

/// How actions are chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strategy {
    /// Every verb and every setting, over their full ranges, at random times.
    Random,
    /// Network partitions, delayed messages and crashes timed to hit view changes, with few writes.
    ViewChange,
    /// Disk faults, power loss and state transfer on a small WAL.
    Recovery,
}

impl Strategy {
    pub fn all() -> impl Iterator<Item = Self> {
        [Self::Random, Self::ViewChange, Self::Recovery].into_iter()
    }

    /// The name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Random => "random",
            Self::ViewChange => "view-change",
            Self::Recovery => "recovery",
        }
    }

    /// Draws a seed's cluster and initial settings. The only random fault enabled is torn writes.
    #[must_use]
    pub fn initial_run(self, seed: u64) -> Run {
        let mut run = Run {
            seed,
            ..Run::default()
        };
        let sampler = &mut Sampler::for_settings(seed);
        match self {
            Self::Random => random::configure(&mut run, sampler),
            Self::ViewChange => view_change::configure(&mut run, sampler),
            Self::Recovery => recovery::configure(&mut run, sampler),
        }
        run
    }
}

/// Where the actions of a run come from.
#[derive(Clone, Copy, Debug)]
pub(super) enum Source {
    /// The run has only the random faults of its settings.
    None,
    Strategy(Strategy),
    Staged(Staged),
    General,
}

/// How `sweep --all` varies a strategy. The default is that of `sweep --actions`.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Pacing {
    /// Ends the fault phase once this many packets have been delivered. They predict its CPU time.
    pub(crate) packets_max: Option<u32>,
    /// Whether load stops before the faults do, and no write follows them. New ops overwrite WAL
    /// slots and trigger repair, which hides a replica that would not recover by itself.
    pub(crate) ends_idle: bool,
    /// Whether the adversary aims at the metadata group if the workload does.
    pub(crate) aims_at_metadata: bool,
    /// Whether single messages are kept in flight and delivered much later.
    pub(crate) has_late_messages: bool,
    /// Whether a login, or a request for an unreplicated offset, is delivered again after a newer one.
    pub(crate) has_late_duplicates: bool,
    /// Whether an operator changes the members.
    pub(crate) changes_members: bool,
}

enum Generator {
    None,
    Random(RandomActions),
    Adversary(Adversary),
}

/// Drives the fault phase of one run.
pub(super) struct ActionFuzzer {
    generator: Generator,
    late: Option<LateMessages>,
    late_duplicates: Vec<LateDuplicates>,
    sampler: Sampler,
    pacing: Pacing,
    ticks: u32,
    script_bytes: usize,
    /// Less than [`SCRIPT_BYTES_MAX`] if the run came with a long script of its own.
    script_bytes_max: usize,
}

impl ActionFuzzer {
    pub(super) fn new(source: Source, pacing: Pacing, run: &Run, ticks: u32) -> Self {
        let mut sampler = Sampler::for_actions(run.seed);
        let group = match run.workload.plane {
            Plane::Metadata if pacing.aims_at_metadata => GROUP_METADATA,
            _ => GROUP_PARTITION_0,
        };
        let adversary = |rounds, sampler: &mut Sampler| {
            Generator::Adversary(Adversary::new(run, rounds, group, sampler))
        };
        let generator = match source {
            Source::None => Generator::None,
            Source::Strategy(Strategy::Random) => {
                Generator::Random(RandomActions::new(run, ticks, &mut sampler))
            }
            Source::Strategy(Strategy::ViewChange) => {
                let mix = view_change::draw_mix(&mut sampler);
                adversary(Rounds::Repeated(mix), &mut sampler)
            }
            Source::Strategy(Strategy::Recovery) => {
                let mix = recovery::draw_mix(run.seed, &mut sampler);
                adversary(Rounds::Repeated(mix), &mut sampler)
            }
            Source::General => {
                let mixes = general::draw_rounds(run, &[], pacing.changes_members, &mut sampler);
                adversary(Rounds::Staged(mixes.into_iter()), &mut sampler)
            }
            Source::Staged(staged) => {
                let mixes = staged.draw_rounds(run, &mut sampler);
                adversary(Rounds::Staged(mixes.into_iter()), &mut sampler)
            }
        };
        let room = free_bytes(run).unwrap_or(0).saturating_sub(CLOSING_BYTES);
        Self {
            generator,
            late: pacing
                .has_late_messages
                .then(|| LateMessages::new(&mut sampler)),
            late_duplicates: match pacing.has_late_duplicates {
                true => LateDuplicates::for_run(run),
                false => Vec::new(),
            },
            sampler,
            pacing,
            ticks,
            script_bytes: 0,
            script_bytes_max: SCRIPT_BYTES_MAX.min(room),
        }
    }

    /// Simulates up to `ticks` ticks, adding random actions. Returns false once the URL is full, the
    /// packet budget is spent or the last round has been played.
    pub(super) fn advance(&mut self, sim: &mut Simulation, ticks: u32) -> bool {
        for _ in 0..ticks {
            let percent_done = self.percent_done(sim);
            if self.script_bytes > self.script_bytes_max || percent_done >= 100 {
                return false;
            }
            let (simulator, sampler) = (sim.simulator(), &mut self.sampler);
            let actions = match &mut self.generator {
                Generator::None => Some(Vec::new()),
                Generator::Random(it) => Some(Vec::from_iter(it.next(simulator, sampler))),
                Generator::Adversary(it) => it.next(simulator, sampler),
            };
            let Some(mut actions) = actions else {
                return false;
            };
            let is_frozen = matches!(&self.generator, Generator::Adversary(it) if it.is_frozen());
            if let Some(late) = self.late.as_mut().filter(|_| !is_frozen) {
                actions.extend(late.next(simulator, sampler));
            }
            for late in self.late_duplicates.iter_mut().filter(|_| !is_frozen) {
                actions.extend(late.next(simulator, sampler));
            }
            let has_load = simulator.current_settings().workload.load_per_million > 0;
            if self.pacing.ends_idle && percent_done >= IDLE_FROM_PERCENT && has_load {
                actions.push(Action::of(Verb::Load(0)));
            }
            for applied in sim.apply_within_atlas(&actions) {
                self.script_bytes += applied.to_string().len() + 1;
            }
            sim.advance_ticks(1);
        }
        true
    }

    /// How much of its ticks or of its packet budget the fault phase has used, whichever is more.
    fn percent_done(&self, sim: &Simulation) -> u64 {
        let of_packets = self.pacing.packets_max.map_or(0, |most| {
            100 * sim.delivered().iter().sum::<u64>() / u64::from(most)
        });
        of_packets.max(100 * sim.simulator().tick().0 / u64::from(self.ticks))
    }

    /// Ends the fault phase with a write, so that a cluster that cannot commit fails to converge. A
    /// run that ends idle gets one only if it would otherwise have nothing to check.
    pub(super) fn finish(&mut self, sim: &mut Simulation) {
        if let Generator::Random(source) = &mut self.generator {
            for action in source.setting_resets() {
                sim.schedule_action(action);
            }
        }
        if !self.pacing.ends_idle || sim.totals().replies == 0 {
            sim.schedule_action(Action::of(Verb::Enqueue(ClientId(0))));
        }
    }
}
