//! Configures and starts a simulation.

use vsr::ids::{GROUP_PARTITION_0, ReplicaId, Tick};
use vsr::mutation::Mutation;

use super::actions::validated;
use super::{Gates, Simulation};
use crate::error::InputError;
use crate::scenario::TICK_MAX;
use crate::scenario::{Action, Profile, Run, Setting, TimedAction};
use crate::sim::Simulator;
use crate::trace::{EVENTS_KEPT_DEFAULT, Recorder, Recording};

/// # Starting
impl Simulation {
    pub fn builder() -> Builder {
        Builder::default()
    }

    /// Starts an existing [`Run`], such as a [decoded](crate::scenario::decode) share URL, at tick 0.
    ///
    /// # Errors
    /// If settings are out of range or conflict, or an action names a replica or client that does not exist.
    pub fn new(run: Run, recorder: Recorder) -> Result<Self, InputError> {
        run.validate()?;
        Ok(Self {
            simulator: Simulator::new(run.clone(), recorder),
            run,
            gates: Gates::default(),
            fault: None,
            memory: Default::default(),
            violations_seen: 0,
            stuck_quote: String::new(),
            failure_account: std::cell::OnceCell::new(),
            quorum_log: Default::default(),
            goal_log: Default::default(),
            selected: GROUP_PARTITION_0,
            monitoring: Default::default(),
        })
    }
}

/// Configures a [`Simulation`].
///
/// The default is three replicas, one client that sends random requests, and no faults. Explicit sizes and
/// settings override the fault profile, in whatever order they are given.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Builder {
    run: Run,
    profile: Option<Profile>,
    replicas: Option<u8>,
    clients: Option<u8>,
    topic_partitions: Option<u8>,
    settings: Vec<(Setting, u32)>,
    written_rules: Vec<(String, String)>,
    recording: Option<(Recording, usize)>,
}

impl Builder {
    /// Sets the seed of all randomness. The default is 211.
    pub fn seed(mut self, seed: u64) -> Self {
        self.run.seed = seed;
        self
    }

    /// Sets the number of replicas, from 1 to 9.
    pub fn replicas(mut self, count: u8) -> Self {
        self.replicas = Some(count);
        self
    }

    /// Sets the replicas that start as members. The others are spares. With none, as by default, all are members.
    pub fn members(self, members: impl IntoIterator<Item = ReplicaId>) -> Self {
        let bit = |id: ReplicaId| 1 << id.0.min(31);
        let bits = members.into_iter().fold(0, |bits, id| bits | bit(id));
        self.set(Setting::Members, bits)
    }

    /// Sets the number of clients, from 1 to 8.
    pub fn clients(mut self, count: u8) -> Self {
        self.clients = Some(count);
        self
    }

    /// Sets the initial number of topic partitions, from 1 to 8. Each is a consensus group.
    pub fn topic_partitions(mut self, count: u8) -> Self {
        self.topic_partitions = Some(count);
        self
    }

    /// Injects random faults from a profile.
    pub fn faults(mut self, profile: Profile) -> Self {
        self.profile = Some(profile);
        self
    }

    /// Sets a fault rate, timeout or limit.
    ///
    /// Probabilities are in ppm, so 10,000 is 1%. Switches are 0 or 1. For a setting with named values, get
    /// the number from [`Setting::value_from_text`].
    pub fn set(mut self, setting: Setting, value: u32) -> Self {
        self.settings.push((setting, value));
        self
    }

    /// Disables a protocol rule on every replica, to see which invariant it protects.
    pub fn disable_rule(mut self, mutation: Mutation) -> Self {
        self.run.mutations = self.run.mutations.with(mutation, true);
        self
    }

    /// Makes every replica decide `commit`, `new-request` or `log` by an expression, such as `acks > replicas / 2`.
    /// [`build`](Self::build) reports an invalid one.
    pub fn write_rule(mut self, name: &str, expression: &str) -> Self {
        self.written_rules
            .push((name.to_owned(), expression.to_owned()));
        self
    }

    /// Schedules an action. The first tick is 1. An action that is impossible at its tick is skipped, with an
    /// [`EventKind::Skipped`](crate::EventKind::Skipped) event.
    pub fn action_at(mut self, tick: Tick, action: impl Into<Action>) -> Self {
        let action = action.into();
        self.run.add_act(TimedAction { tick, action });
        self
    }

    /// Sets which events are retained, and how many. The default is the last 200,000 of every kind. The
    /// invariant checkers always see all events.
    pub fn recording(mut self, recording: Recording, events_max: usize) -> Self {
        self.recording = Some((recording, events_max));
        self
    }

    /// Starts the simulation at tick 0.
    ///
    /// # Errors
    /// If a size, setting or action is out of range, or two settings conflict.
    pub fn build(self) -> Result<Simulation, InputError> {
        let (recording, events_max) = self
            .recording
            .unwrap_or((Recording::Everything, EVENTS_KEPT_DEFAULT));
        let recorder = Recorder::new(recording, events_max);
        let mut simulation = Simulation::new(self.into_run()?, recorder)?;
        simulation.keep_histories();
        Ok(simulation)
    }

    /// Applies the options in the same order as URL decoding, so that both give the same run.
    fn into_run(self) -> Result<Run, InputError> {
        let mut run = self.run;
        if let Some(profile) = self.profile {
            run.set_profile(profile);
        }
        for (name, expression) in &self.written_rules {
            run.write_rule(name, expression)?;
        }
        let cluster = &mut run.cluster;
        cluster.replicas = self.replicas.unwrap_or(cluster.replicas);
        cluster.clients = self.clients.unwrap_or(cluster.clients);
        cluster.partitions = self.topic_partitions.unwrap_or(cluster.partitions);
        for setting in Setting::all() {
            if let Some(&(_, value)) = self.settings.iter().rfind(|given| given.0 == setting) {
                setting
                    .check(value)
                    .map_err(|problem| problem.at(setting.name()))?;
                setting.write(value, &mut run);
            }
        }
        if self.replicas.is_none() && run.has_random_size() {
            run.grow_to_fit_quorums();
        }
        run.reconcile();
        run.validate()?;
        let cluster = run.cluster;
        for timed in &mut run.acts {
            timed.action = validated(timed.action, cluster)?;
            if !(1..=TICK_MAX).contains(&timed.tick.0) {
                return Err(InputError::new(
                    format!("action {}", timed.action),
                    format!("tick {}", timed.tick),
                    format!("a tick from 1 to {TICK_MAX}"),
                ));
            }
        }
        Ok(run)
    }
}
