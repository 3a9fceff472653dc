//! What a person gave, and not what came of it: which sweep it is, flags that do nothing, and
//! contradictions in the words of flags. Must never run anything.

use std::collections::BTreeMap;

use engine::error::InputError;
use engine::scenario::{Profile, Run, Setting, write_mutations};
use engine::workload::Action;

use super::shape::ShapeArgs;
use super::values::{mutations, profile, setting_by_name};
use crate::out;

/// Rates, and what does nothing where all of them are zero.
const NEEDS: [(&[Setting], &[Setting]); 3] = [
    (
        &[
            Setting::ClusterCrash,
            Setting::Crash,
            Setting::ViewChangeCrash,
        ],
        &[
            Setting::ClusterRestart,
            Setting::Restart,
            Setting::CrashPrimary,
            Setting::MinSurvivors,
        ],
    ),
    (
        &[Setting::Partition],
        &[
            Setting::Unpartition,
            Setting::PartitionStability,
            Setting::UnpartitionStability,
            Setting::PartitionMode,
            Setting::PartitionSymmetry,
        ],
    ),
    (&[Setting::Clog], &[Setting::ClogMean]),
];

/// Words of the engine's contradictions, and the settings that they name.
const NAMED: [(&str, &str, Setting); 5] = [
    ("delay-min", "", Setting::DelayMin),
    ("heartbeat", "", Setting::Heartbeat),
    ("vote-resend", "", Setting::VoteResend),
    ("three pipelines", "three times ", Setting::Pipeline),
    ("partition=0", "no ", Setting::Partition),
];

impl ShapeArgs {
    /// All that was given of a run, in the form of links, as a build of an epoch writes it down: equal texts
    /// mean equal sweeps, whatever a seed draws.
    pub(crate) fn identity(&self, epoch: u32) -> Result<String, InputError> {
        let faults = match self.faults.as_deref() {
            Some("swarm") if epoch == 1 => Some(Profile::Swarm),
            name => name.map(profile).transpose()?,
        };
        let plain = [
            ("story", &self.story),
            ("faults", &faults.map(|profile| profile.name().to_owned())),
            ("replicas", &self.replicas),
            ("clients", &self.clients),
            ("partitions", &self.partitions),
        ];
        let plain = plain.into_iter().filter_map(|(name, text)| {
            let text = text.clone()?;
            Some((name, text))
        });
        let mut pairs: BTreeMap<&str, String> = plain.collect();
        let mut add = |setting: Setting, value| {
            pairs.insert(setting.name(), setting.text_for_link(value));
        };
        for (flag, setting, text) in self.given_settings() {
            let setting = if epoch == 1 {
                in_epoch_1(flag, setting)
            } else {
                setting
            };
            add(setting, setting.value_from_text(flag, text)?);
        }
        for pair in &self.set {
            let (setting, value) = setting_by_name(pair)?;
            add(setting, value);
        }
        if self.crash_primary {
            add(Setting::CrashPrimary, 1);
        }
        if self.shell {
            add(Setting::Shell, 1);
        }
        if let Some(text) = &self.mutations {
            pairs.insert("mutations", write_mutations(mutations(text)?));
        }
        let pairs: Vec<String> = pairs
            .iter()
            .map(|(name, v)| format!("{name}={v}"))
            .collect();
        Ok(pairs.join("&"))
    }

    /// Says which probabilities are finer than a link can hold, and what they were taken as.
    fn say_rounded(&self) {
        let pairs = self.set.iter().filter_map(|pair| pair.split_once('='));
        let pairs = pairs.filter_map(|(name, text)| Some((Setting::from_name(name)?, text)));
        let flags = self
            .given_settings()
            .map(|(_, setting, text)| (setting, text));
        for (setting, text) in flags.chain(pairs) {
            if let Some(taken) = setting.rounded(text) {
                let name = self.spelling(setting);
                out::note!("{name}: {text} is finer than a millionth, and taken as {taken}");
            }
        }
    }

    /// Says what is taken and does nothing in this run. With `swarm` the seed draws the rates, and a
    /// story may bring its own.
    pub(crate) fn print_warnings(&self, run: &Run) {
        self.say_rounded();
        self.iggy.say_idle();
        self.gates.say_idle(run, !self.no_settle);
        if self.heal_before_quiesce && self.no_settle {
            out::note!("--heal-before-quiesce does nothing without the end phase");
        }
        if run.faults.profile.is_drawn() || !run.story.actions().is_empty() {
            return;
        }
        for (rates, settings) in NEEDS {
            if rates.iter().any(|rate| rate.read(run) > 0) {
                continue;
            }
            for &setting in settings.iter().filter(|setting| self.is_given(**setting)) {
                let (idle, missing) = (self.spelling(setting), self.spelling(rates[0]));
                out::note!("{idle} does nothing without {missing}");
            }
        }
        let plane = run.workload.plane;
        let plane_name = Setting::Plane.text_for_link(Setting::Plane.read(run));
        if self.is_given(Setting::AckQuorumRatio) && !plane.has(Action::CreateTopic) {
            out::note!(
                "{} is for topics that clients create, and with the plane {} they create none; \
                 --set durability=replicated is for the first",
                self.spelling(Setting::AckQuorumRatio),
                plane_name
            );
        }
        if self.is_given(Setting::OffsetQuorum) && !plane.has(Action::StoreOffset) {
            out::note!(
                "{} is for offsets of consumers, and with the plane {} clients store none",
                self.spelling(Setting::OffsetQuorum),
                plane_name
            );
        }
    }

    /// A contradiction between values, which the engine names as links do, in the words of flags.
    pub(crate) fn in_flags(&self, error: InputError) -> InputError {
        if error.what.starts_with("story,") {
            return InputError::new(format!("--{}", error.what), error.found, error.expected);
        }
        let Some(setting) = Setting::from_name(&error.what) else {
            return error;
        };
        let found = if self.is_given(setting) {
            error.found
        } else {
            format!("{}, as it was not given", error.found)
        };
        let named = NAMED
            .into_iter()
            .find(|(words, ..)| error.expected.contains(words));
        let expected = named.map_or(error.expected.clone(), |(words, before, other)| {
            let instead = format!("{before}{}", self.spelling(other));
            error.expected.replacen(words, &instead, 1)
        });
        InputError::new(self.spelling(setting), found, expected)
    }

    fn is_given(&self, setting: Setting) -> bool {
        let alone = match setting {
            Setting::CrashPrimary => self.crash_primary,
            Setting::Shell => self.shell,
            _ => false,
        };
        alone || self.is_set(setting) || self.given_settings().any(|(_, given, _)| given == setting)
    }

    fn is_set(&self, setting: Setting) -> bool {
        let mut names = self.set.iter().filter_map(|pair| pair.split_once('='));
        names.any(|(name, _)| name == setting.name())
    }

    /// How a setting is given: by its flag where it has one and was not given otherwise.
    fn spelling(&self, setting: Setting) -> String {
        let flags = self.settings().into_iter();
        let mut flags = flags.filter(|(_, known, _)| *known == setting);
        let flag = match setting {
            Setting::CrashPrimary => Some("--crash-primary"),
            Setting::Shell => Some("--shell"),
            _ => flags.next().map(|(flag, ..)| flag),
        };
        match flag.filter(|_| !self.is_set(setting)) {
            Some(flag) => flag.to_owned(),
            None => format!("--set {}", setting.name()),
        }
    }
}

/// What a flag stood for before it meant what it means at Iggy.
fn in_epoch_1(flag: &str, setting: Setting) -> Setting {
    match flag {
        "--crash-prob" => Setting::Crash,
        "--restart-prob" => Setting::Restart,
        "--ack-quorum-ratio" => Setting::AckQuorumRatio,
        _ => setting,
    }
}
