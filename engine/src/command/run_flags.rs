//! Turns flags into a run. Values go through the same parsers as those of a URL.

use std::collections::BTreeMap;

use vsr::ids::{CLIENTS_MAX, PARTITIONS_MAX, REPLICAS_MAX};
use vsr::mutation::Mutations;
use vsr::written::{RuleName, WrittenRules};

use super::{Flag, TICKS_DEFAULT, parse_ticks};
use crate::error::InputError;
use crate::fuzz::FuzzOptions;
use crate::fuzz::compare::with_seed;
use crate::fuzz::rotation::{Plan, SweepStrategy};
use crate::scenario::written::{read_rule, rule_of_key};
use crate::scenario::{
    FoundLink, MILLION, Profile, Run, Setting, StoryScript, excerpt_for_error, mutations_from_text,
    suggest, whole_number, write_mutations,
};

/// The client retry timeout. It is shorter than a URL's default because our clients try every other
/// replica before they resend to the primary, whereas Iggy's recover a lost reply with one resend.
const RETRY_TICKS: u32 = 50;

/// The flags of one command line, apart from the seed, with their values still as text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunFlags(pub(super) Vec<(Flag, String)>);

/// A setting given by its own flag or by `--set`.
pub(super) struct Override<'a> {
    flag: Flag,
    pub(super) setting: Setting,
    pub(super) text: &'a str,
    value: u32,
}

impl RunFlags {
    /// Adds a flag. The value of a switch is ignored.
    pub fn add(&mut self, flag: Flag, value: &str) {
        self.0.push((flag, value.to_owned()));
    }

    #[must_use]
    pub fn has(&self, flag: Flag) -> bool {
        self.value(flag).is_some()
    }

    pub(super) fn value(&self, flag: Flag) -> Option<&str> {
        self.values(flag).next()
    }

    fn values(&self, flag: Flag) -> impl Iterator<Item = &str> {
        let given = self.0.iter().filter(move |(other, _)| *other == flag);
        given.map(|(_, value)| value.as_str())
    }

    /// The run that the flags describe, with this seed.
    ///
    /// # Errors
    /// If a value is invalid or conflicts with another. The error names the flags.
    pub fn to_run(&self, seed: u64) -> Result<Run, InputError> {
        let run = self.defaults(seed)?;
        let has_random_size = run.has_random_size();
        self.apply_overrides(run, has_random_size, None)
    }

    /// Applies the fault profile and the overrides to an existing run, which keeps its other values.
    /// Without `--replicas`, its cluster grows if the quorums need that.
    ///
    /// # Errors
    /// As for [`RunFlags::to_run`].
    pub fn to_run_from(&self, base: Run) -> Result<Run, InputError> {
        self.apply_overrides(self.apply_profile(base)?, true, None)
    }

    /// The run of `sweep --all` for this seed and strategy, and its phases.
    ///
    /// # Errors
    /// As for [`RunFlags::to_run`].
    #[doc(hidden)]
    pub fn to_plan(
        &self,
        strategy: &'static SweepStrategy,
        seed: u64,
    ) -> Result<(Plan, FuzzOptions), InputError> {
        let size = |text| whole_number(Flag::Replicas.name(), text, 1..=REPLICAS_MAX);
        let mut plan = strategy.plan(seed, self.value(Flag::Replicas).map(size).transpose()?);
        // A drawn quorum need not intersect a given one, and the drawn members may be too few for it.
        let quorums = [Setting::ReplicationQuorum, Setting::ViewChangeQuorum];
        if quorums.iter().any(|&it| self.flag_that_set(it).is_some()) {
            for drawn in quorums.into_iter().chain([Setting::Members]) {
                drawn.write(0, &mut plan.run);
            }
        }
        for &rule in self.written_rules()?.iter() {
            plan.run.adopt_rule(rule);
        }
        plan.run = self.apply_overrides(plan.run.clone(), true, Some(&plan.run))?;
        let mut phases = self.phases(&plan.run)?;
        // A short run with little load need not reach the default minimums of its plane.
        phases.gates = self.given_gates()?;
        phases.heal |= phases.settle && plan.phases().heal;
        if self.has(Flag::Ticks) {
            plan.pacing.packets_max = None;
        } else {
            phases.ticks = plan.phases().ticks;
        }
        Ok((plan, phases))
    }

    /// The run of `sweep --link` for this seed, and its phases.
    ///
    /// # Errors
    /// As for [`RunFlags::to_run`].
    #[doc(hidden)]
    pub fn to_reseeded(
        &self,
        found: &FoundLink,
        seed: u64,
    ) -> Result<(Run, FuzzOptions), InputError> {
        let base = self.apply_profile(with_seed(&found.link, &found.run, seed)?)?;
        let run = self.apply_overrides(base, false, None)?;
        let mut phases = self.phases(&run)?;
        phases.gates = self.given_gates()?;
        if let Some(at) = found.run.at.filter(|_| !self.has(Flag::Ticks)) {
            // A story waits for conditions, so with another seed it may need longer.
            let least = if run.story.actions().is_empty() {
                0
            } else {
                phases.ticks
            };
            phases.ticks = u32::try_from(at.tick.0).unwrap_or(u32::MAX).max(least);
        }
        phases.ticks = super::replay_phases(&run, phases.ticks).ticks;
        Ok((run, phases))
    }

    fn apply_profile(&self, mut run: Run) -> Result<Run, InputError> {
        if let Some(name) = self.value(Flag::Faults) {
            run.set_profile(parse_profile(name)?);
        }
        Ok(run)
    }

    /// Settings that keep their `drawn` value, or that of a swarm profile, give way to the flags.
    fn apply_overrides(
        &self,
        mut run: Run,
        may_grow: bool,
        drawn: Option<&Run>,
    ) -> Result<Run, InputError> {
        if self.has(Flag::Geo) {
            let found = "geo-replication through object storage, which is not simulated";
            return Err(InputError::new("--geo", found, "a run of one cluster"));
        }
        if self
            .value(Flag::Plane)
            .is_some_and(|it| suggest::is_name("scaling", it))
        {
            let found = "scaling, Iggy's mix that changes members under load";
            let expected = "partition, which has its other requests; `sweep --all --strategy members` fuzzes changes of members";
            return Err(InputError::new("--plane", found, expected));
        }
        let cluster = &mut run.values.cluster;
        for (flag, size, max) in [
            (Flag::Replicas, &mut cluster.replicas, REPLICAS_MAX),
            (Flag::Clients, &mut cluster.clients, CLIENTS_MAX),
            (Flag::Partitions, &mut cluster.partitions, PARTITIONS_MAX),
        ] {
            if let Some(text) = self.value(flag) {
                *size = whole_number(flag.name(), text, 1..=max)?;
            }
        }
        for given in self.overrides()? {
            given.setting.write(given.value, &mut run);
            for replaced in replaced_by(given.flag) {
                replaced.write(0, &mut run);
            }
        }
        self.apply_disk_loss(&mut run)?;
        if let Some(text) = self.value(Flag::Mutations) {
            run.mutations = parse_mutations(text)?;
        }
        for &rule in self.written_rules()?.iter() {
            run.written.set(rule);
        }
        if may_grow && !self.has(Flag::Replicas) {
            run.grow_to_fit_quorums();
        }
        match drawn {
            Some(drawn) => run.reconcile_with(drawn),
            None => run.reconcile(),
        }
        self.validate(&run)?;
        Ok(run)
    }

    /// The run that the story and the fault profile give, before any override.
    ///
    /// # Errors
    /// If either is unknown.
    pub fn defaults(&self, seed: u64) -> Result<Run, InputError> {
        let story = self.value(Flag::Story).map(story_run).transpose()?;
        let mut run = self.apply_profile(Run {
            seed,
            ..story.unwrap_or_default()
        })?;
        // These defaults match Apache Iggy's fuzzer, and so differ from a URL's defaults.
        if !self.has(Flag::Story) && run.faults.profile.is_network_only() {
            Setting::OffsetQuorum.write(MILLION / 2, &mut run);
            Setting::Load.write(MILLION, &mut run);
            Setting::Retry.write(RETRY_TICKS, &mut run);
            Setting::Serial.write(1, &mut run);
        }
        Ok(run)
    }

    /// Returns the fault phase's length, whether to quiesce afterwards, and the required coverage.
    pub fn phases(&self, run: &Run) -> Result<FuzzOptions, InputError> {
        let settle = !self.has(Flag::NoQuiesce);
        Ok(FuzzOptions {
            ticks: parse_ticks(self.value(Flag::Ticks).unwrap_or(TICKS_DEFAULT))?,
            settle,
            heal: settle && self.has(Flag::HealBeforeQuiesce),
            gates: self.gates(run)?,
        })
    }

    /// The text that identifies a sweep with these flags in a resume file of the given epoch.
    ///
    /// # Errors
    /// If a value is invalid.
    pub fn identity(&self, epoch: u32) -> Result<String, InputError> {
        let mut pairs = BTreeMap::new();
        for flag in [Flag::Story, Flag::Replicas, Flag::Clients, Flag::Partitions] {
            if let Some(text) = self.value(flag) {
                pairs.insert(flag.name().trim_start_matches('-'), text.to_owned());
            }
        }
        if let Some(name) = self.value(Flag::Faults) {
            // `swarm` meant the newest swarm profile of that epoch.
            let name = match (name, epoch) {
                ("swarm", 1) => "swarm",
                ("swarm", 2) => "swarm-2",
                ("swarm", 3) => "swarm-3",
                ("swarm", 4) => "swarm-4",
                _ => parse_profile(name)?.name(),
            };
            pairs.insert("faults", name.to_owned());
        }
        for given in self.overrides()? {
            let setting = match (given.flag, epoch) {
                (Flag::CrashProb, 1) => Setting::Crash,
                (Flag::RestartProb, 1) => Setting::Restart,
                (Flag::AckQuorumRatio, 1) => Setting::AckQuorumRatio,
                _ => given.setting,
            };
            pairs.insert(setting.name(), setting.text_for_link(given.value));
        }
        if let Some(text) = self.value(Flag::Mutations) {
            pairs.insert("mutations", write_mutations(parse_mutations(text)?));
        }
        if let Some((_, per_million)) = self.disk_loss()? {
            pairs.insert("loss-prob", Setting::Wipe.text_for_link(per_million));
        }
        for rule in self.written_rules()?.iter() {
            pairs.insert(rule.rule.key(), rule.url_value());
        }
        let pairs: Vec<_> = pairs
            .iter()
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        Ok(pairs.join("&"))
    }

    /// The rules that are given as `--set rule-log=EXPRESSION`.
    fn written_rules(&self) -> Result<WrittenRules, InputError> {
        let mut rules = WrittenRules::NONE;
        for (rule, text) in self.values(Flag::Set).filter_map(split_rule) {
            if rules.has(rule) {
                return Err(InputError::new(
                    "--set",
                    format!("{} twice", rule.key()),
                    "each value once",
                ));
            }
            rules.set(read_rule(rule, text)?);
        }
        Ok(rules)
    }

    /// Returns the settings that the flags override, in the order in which they apply.
    pub(super) fn overrides(&self) -> Result<Vec<Override<'_>>, InputError> {
        let mut all = Vec::new();
        for &flag in Flag::ALL {
            if let (Some(setting), Some(text)) = (flag.setting(), self.value(flag)) {
                let value = match flag.value_name() {
                    Some(_) => setting.value_from_text(flag.name(), text)?,
                    None => 1,
                };
                all.push(Override {
                    flag,
                    setting,
                    text,
                    value,
                });
            }
        }
        for pair in self.values(Flag::Set).filter(|it| split_rule(it).is_none()) {
            let given = parse_set(pair)?;
            let earlier = all.iter().find(|other| {
                other.setting == given.setting
                    || replaced_by(other.flag).first() == Some(&given.setting)
            });
            if let Some(earlier) = earlier {
                let found = format!(
                    "{}, already set by {}",
                    excerpt_for_error(pair),
                    earlier.flag.name()
                );
                return Err(InputError::new("--set", found, "each value once"));
            }
            all.push(given);
        }
        Ok(all)
    }

    pub(super) fn flag_that_set(&self, setting: Setting) -> Option<Flag> {
        let all = self.overrides().ok()?;
        all.iter()
            .find(|given| given.setting == setting)
            .map(|given| given.flag)
    }

    /// Returns the flag that the user gave for a setting, or else the flag that would set it.
    pub(super) fn flag_text(&self, setting: Setting) -> String {
        let own = Flag::ALL
            .iter()
            .copied()
            .find(|flag| flag.setting() == Some(setting));
        match self.flag_that_set(setting).or(own) {
            Some(Flag::Set) | None => format!("--set {}", setting.name()),
            Some(flag) => flag.name().to_owned(),
        }
    }

    /// [`Run::validate`], with flags in place of URL keys.
    fn validate(&self, run: &Run) -> Result<(), InputError> {
        if let Some(conflict) = run.conflict() {
            let mut error = conflict.to_error(run, &|setting| self.flag_text(setting));
            if self.flag_that_set(conflict.setting).is_none() {
                error.found += ", the default";
            }
            return Err(error);
        }
        run.validate().map_err(|error| InputError {
            what: match Setting::from_name(&error.what) {
                Some(setting) => self.flag_text(setting),
                None if rule_of_key(&error.what).is_some() => {
                    format!("--set {}", error.what)
                }
                None => format!("--{}", error.what),
            },
            ..error
        })
    }
}

/// Returns the fault rates that `flag`, a cluster-wide rate, resets to zero. The first is the
/// per-replica form of the same rate, so giving both is an error.
fn replaced_by(flag: Flag) -> &'static [Setting] {
    match flag {
        Flag::CrashProb => &[Setting::Crash, Setting::ViewChangeCrash],
        Flag::RestartProb => &[Setting::Restart],
        _ => &[],
    }
}

pub(super) fn story_run(name: &str) -> Result<Run, InputError> {
    StoryScript::find(name)
        .map(StoryScript::run)
        .ok_or_else(|| {
            let names: Vec<_> = StoryScript::all().map(|story| story.name).collect();
            InputError::new(
                "--story",
                excerpt_for_error(name),
                format!("one of {}", names.join(", ")),
            )
        })
}

/// Parses `--faults`. Here `swarm` means the newest swarm profile, but in a URL the oldest.
fn parse_profile(name: &str) -> Result<Profile, InputError> {
    let mut profiles = Profile::all();
    let profile = match suggest::is_name("swarm", name) {
        true => profiles.rfind(|known| known.is_swarm()),
        false => Profile::parse(name).ok(),
    };
    profile.ok_or_else(|| {
        InputError::new(
            "--faults",
            excerpt_for_error(name),
            "none, chaos, light, heavy or swarm",
        )
    })
}

fn parse_set(pair: &str) -> Result<Override<'_>, InputError> {
    let (name, text) = pair.split_once('=').unwrap_or((pair, ""));
    let Some(setting) = Setting::from_name(name).filter(|_| pair.contains('=')) else {
        let similar = suggest::closest_or(name, Setting::all().map(Setting::name), "");
        let expected = if similar.is_empty() {
            "NAME=VALUE, such as heartbeat-wait=200; --verbose lists the names".to_owned()
        } else {
            format!("NAME=VALUE; similar names: {similar}")
        };
        return Err(InputError::new("--set", excerpt_for_error(pair), expected));
    };
    let value = setting.value_from_text(&format!("--set {name}"), text)?;
    Ok(Override {
        flag: Flag::Set,
        setting,
        text,
        value,
    })
}

fn split_rule(pair: &str) -> Option<(RuleName, &str)> {
    let (key, text) = pair.split_once('=')?;
    Some((rule_of_key(key)?, text))
}

fn parse_mutations(text: &str) -> Result<Mutations, InputError> {
    if text
        .bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    {
        return mutations_from_text("--mutations", text);
    }
    Err(InputError::new(
        "--mutations",
        excerpt_for_error(text),
        "rule ids joined by -: M03-M09",
    ))
}
