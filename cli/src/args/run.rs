//! The Run that the flags describe. Must never run anything.

use engine::error::InputError;
use engine::scenario::{BUILT_IN, MILLION, Run, Setting, whole_number};

use super::shape::ShapeArgs;
use super::values::{mutations, profile, setting_by_name};

impl ShapeArgs {
    /// The Run that the flags describe, with this seed.
    pub(crate) fn to_run(&self, seed: u64) -> Result<Run, InputError> {
        self.iggy.refuse_geo()?;
        self.check_twice()?;
        let mut run = self.defaults(seed)?;
        if let Some(text) = &self.replicas {
            run.cluster.replicas = whole_number("--replicas", text, 1..=9)?;
        }
        if let Some(text) = &self.clients {
            run.cluster.clients = whole_number("--clients", text, 1..=8)?;
        }
        if let Some(text) = &self.partitions {
            run.cluster.partitions = whole_number("--partitions", text, 1..=8)?;
        }
        for (flag, setting, value) in self.given_settings() {
            setting.write(setting.value_from_text(flag, value)?, &mut run);
            for replaced in replaced_by(setting) {
                replaced.write(0, &mut run);
            }
        }
        if self.crash_primary {
            run.faults.crash_primary = true;
        }
        for pair in &self.set {
            let (setting, value) = setting_by_name(pair)?;
            setting.write(value, &mut run);
        }
        if let Some(text) = &self.mutations {
            run.mutations = mutations(text)?;
        }
        if self.shell {
            Setting::Shell.write(1, &mut run);
        }
        run.reconcile();
        run.validate().map_err(|error| self.in_flags(error))?;
        Ok(run)
    }

    /// The run that the story and the fault profile give, before any override.
    pub(crate) fn defaults(&self, seed: u64) -> Result<Run, InputError> {
        let mut run = self.base()?;
        run.seed = seed;
        if let Some(name) = &self.faults {
            run.set_profile(profile(name)?);
        }
        self.fill_in(&mut run);
        Ok(run)
    }

    /// The coverage requirements that were given explicitly.
    pub(crate) fn given_gates(&self) -> Result<engine::run::Gates, InputError> {
        self.gates.given()
    }

    /// How long the fault phase lasts, and what follows it.
    pub(crate) fn storm(&self, run: &Run) -> Result<engine::hunt::Storm, InputError> {
        let settle = !self.no_settle;
        Ok(engine::hunt::Storm {
            ticks: super::values::ticks(&self.ticks)?,
            settle,
            heal: self.heal_before_quiesce && settle,
            gates: self.gates.gates(run, settle)?,
        })
    }

    /// What leaving a flag out means, where a link that leaves the value out means something else. An idle
    /// client asks at once, and for one thing at a time, and every other offset is the primary's own, as at
    /// Iggy. There a lost answer comes with the first resend; here clients ask the other replicas first, and
    /// must not wait as long for each. Stories bring values of their own, and so does `swarm`.
    fn fill_in(&self, run: &mut Run) {
        const RETRY_TICKS: u32 = 50;
        if self.story.is_some() {
            return;
        }
        if !run.faults.profile.is_drawn() {
            Setting::OffsetQuorum.write(MILLION / 2, run);
            Setting::Load.write(MILLION, run);
            Setting::Retry.write(RETRY_TICKS, run);
            Setting::Serial.write(1, run);
        }
    }

    /// A value that is given by its flag and again by its name, or twice by its name, contradicts
    /// itself.
    fn check_twice(&self) -> Result<(), InputError> {
        let mut given: Vec<(&str, &str)> = self
            .given_settings()
            .flat_map(|(flag, setting, _)| {
                // The first is the same die by another name.
                let same = replaced_by(setting).first().copied();
                let settings = [setting].into_iter().chain(same);
                settings.map(move |setting| (setting.name(), flag))
            })
            .collect();
        let alone = [
            (self.crash_primary, Setting::CrashPrimary, "--crash-primary"),
            (self.shell, Setting::Shell, "--shell"),
        ];
        let alone = alone.into_iter().filter(|(is_given, ..)| *is_given);
        given.extend(alone.map(|(_, setting, flag)| (setting.name(), flag)));
        for pair in &self.set {
            let name = pair.split_once('=').map_or(pair.as_str(), |(name, _)| name);
            if let Some((_, flag)) = given.iter().find(|(other, _)| *other == name) {
                let found = format!("{pair}, given beside {flag}");
                return Err(InputError::new("--set", found, "each value once"));
            }
            given.push((name, "another --set of it"));
        }
        Ok(())
    }

    fn base(&self) -> Result<Run, InputError> {
        let Some(name) = &self.story else {
            return Ok(Run::default());
        };
        let story = BUILT_IN.iter().find(|story| story.name == name);
        let names = || {
            let names: Vec<_> = BUILT_IN.iter().map(|story| story.name).collect();
            InputError::new("--story", name, format!("one of {}", names.join(", ")))
        };
        story.map(engine::scenario::BuiltIn::run).ok_or_else(names)
    }
}

/// The dice that give way to the one for the cluster: `swarm` and stories bring some.
fn replaced_by(setting: Setting) -> &'static [Setting] {
    match setting {
        Setting::ClusterCrash => &[Setting::Crash, Setting::ViewChangeCrash],
        Setting::ClusterRestart => &[Setting::Restart],
        _ => &[],
    }
}
