//! Parses, formats and validates settings: fault rates, network parameters, and protocol timeouts and limits. A
//! setting has the same name in URLs (`loss=0.02`) and in scripts (`set.loss.20000`).

mod range;
mod table;

pub(crate) use range::{SettingRange, SliderUnit, range_ends};
pub use table::Setting;

use vsr::ReplicaSet;
use vsr::ids::REPLICAS_MAX;

use super::duration::{duration_text, parse_duration};
use super::network::PartitionMode;
use super::problem::{Problem, parse_u32};
use super::rate::{MILLION, Rate, millionths_to_text, parse_probability_ppm, parse_rate};
use super::regions::{latencies_text, parse_latencies, parse_placement, placement_text};
use super::script::targets::{members_text, parse_members};
use super::suggest;
use super::values::Values;
use crate::error::InputError;
use crate::regions::Latencies;

/// The section of the page that shows a setting, in display order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "SettingTopic"))]
#[serde(rename_all = "lowercase")]
pub(crate) enum Topic {
    Crashes,
    Network,
    Partitions,
    Disks,
    Clocks,
    Workload,
    Deployment,
    Timeouts,
    Limits,
}

/// The text syntax of a setting's value. All values are `u32` internally.
pub(crate) enum Syntax {
    /// A probability in ppm, written as a decimal in URLs and as an integer in actions.
    Rate,
    /// An integer within inclusive bounds.
    Number(u32, u32),
    /// A duration within inclusive bounds, in ticks.
    Ticks(u32, u32),
    /// One of these keywords. The value is the keyword's index.
    Word(&'static [&'static str]),
    /// A number of regions, or a letter for each replica or client.
    Placement,
    /// The ticks between any two regions, or between each pair.
    Latencies,
    /// `all`, or the id of each replica.
    Replicas,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Flag {
    /// The setting cannot change during a run. WAL rings, tables, clocks and shards are created
    /// once at the start, and checkpoint positions and retention must be the same on every replica.
    FixedAtStart,
    /// The setting injects random faults that can also be written as script actions. Packet loss,
    /// duplication, latency and torn writes do not count: they are drawn per packet or write, and
    /// so recur unchanged in a scripted run.
    InjectsFaults,
    /// On real processes, the replicas apply the setting, whatever its topic implies.
    OfReplicas,
    /// On real processes, the clients apply the setting, whatever its topic implies.
    OfClients,
    /// Real processes do not support the setting, whatever its topic implies.
    OfSimulator,
}

impl Setting {
    /// Iterates over all settings.
    pub fn all() -> impl Iterator<Item = Self> + Clone {
        Self::ALL.iter().copied()
    }

    /// Whether the setting is part of the run's deployment, which only `sweep --all` draws at random.
    pub(crate) fn is_deployment(self) -> bool {
        self.topic() == Topic::Deployment
    }

    /// Whether each replica of `vsr-node` stores and applies the setting.
    pub(crate) fn is_of_replicas(self) -> bool {
        let has = |flag| self.flags().contains(&flag);
        let is_by_topic = matches!(self.topic(), Topic::Timeouts | Topic::Limits);
        has(Flag::OfReplicas) || is_by_topic && !has(Flag::OfClients) && !has(Flag::OfSimulator)
    }

    /// Whether `vsr-node` supports the setting. It shares the simulator's replicas, clients and links.
    pub(crate) fn is_real(self) -> bool {
        use Topic::*;
        match self.topic() {
            Crashes | Disks | Clocks => false,
            Network | Partitions | Workload | Deployment | Timeouts | Limits => {
                !self.flags().contains(&Flag::OfSimulator)
            }
        }
    }

    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::all().find(|setting| suggest::is_name(setting.name(), name))
    }

    /// Whether the setting is a timeout or interval of replicas or clients.
    pub(crate) fn is_timeout(self) -> bool {
        self.topic() == Topic::Timeouts && matches!(self.syntax(), Syntax::Ticks(..))
    }

    pub(crate) fn timeouts() -> impl Iterator<Item = Self> {
        Self::all().filter(|it| it.is_timeout())
    }

    /// Formats a value for a message. A duration is given in both units, since the user may have typed either.
    pub(crate) fn describe(self, value: u32) -> String {
        match self.syntax() {
            Syntax::Ticks(..) => format!("{value} ({})", duration_text(value.into())),
            _ => self.text_for_link(value),
        }
    }

    pub(crate) fn takes_duration(self) -> bool {
        self == Self::ClockOffsetMax
            || matches!(self.syntax(), Syntax::Ticks(..) | Syntax::Latencies)
    }

    pub(crate) fn is_probability(self) -> bool {
        matches!(self.syntax(), Syntax::Rate)
    }

    /// The valid values, apart from those that encode a list.
    pub(crate) fn range(self) -> std::ops::RangeInclusive<u32> {
        match self.syntax() {
            Syntax::Rate => 0..=MILLION,
            Syntax::Number(low, high) | Syntax::Ticks(low, high) => low..=high,
            Syntax::Word(words) => 0..=u32::try_from(words.len()).unwrap_or(0).saturating_sub(1),
            Syntax::Placement => 1..=3,
            Syntax::Replicas => 0..=ReplicaSet::first(REPLICAS_MAX).bits().into(),
            Syntax::Latencies => 0..=Latencies::TICKS_MAX.into(),
        }
    }

    #[must_use]
    pub(crate) fn changes_while_running(self) -> bool {
        !self.flags().contains(&Flag::FixedAtStart)
    }

    /// Whether the setting injects random faults that can also be written as actions.
    #[must_use]
    pub(crate) fn injects_faults(self) -> bool {
        self.flags().contains(&Flag::InjectsFaults)
    }

    /// Whether a value above zero causes random faults, including those that no action can express.
    pub(crate) fn is_fault_source(self) -> bool {
        match self {
            Self::Loss | Self::Replay | Self::Tear | Self::RegionSpike => true,
            Self::Restart | Self::ClusterRestart => false,
            _ => self.injects_faults(),
        }
    }

    /// Writes the value. Enabling network partitions also picks a partition mode if there is none.
    pub fn write(self, value: u32, values: &mut Values) {
        self.put(value, values);
        let network = &mut values.faults.network;
        if self == Self::Partition && value > 0 && network.partition_mode == PartitionMode::None {
            network.partition_mode = PartitionMode::UniformSize;
        }
    }

    pub(crate) fn check(self, value: u32) -> Result<(), Problem> {
        let (low, high) = self.range().into_inner();
        let is_list = matches!(self.syntax(), Syntax::Placement | Syntax::Latencies);
        if (low..=high).contains(&value)
            || is_list && self.parse_for_url(&self.text_for_link(value)) == Ok(value)
        {
            return Ok(());
        }
        let expected = format!("a whole number from {low} to {high}");
        Err(Problem::new(value.to_string(), expected))
    }

    /// Parses a value in URL syntax, where a rate is a decimal probability.
    pub(crate) fn parse_for_url(self, text: &str) -> Result<u32, Problem> {
        match self.syntax() {
            Syntax::Rate => parse_probability_ppm(text),
            // The one setting with another unit of time also takes that unit.
            Syntax::Number(low, high) if self == Self::ClockOffsetMax => {
                let ticks = || Some(parse_duration(text, 0, high / 10).ok()? * 10);
                let number = text.trim_end_matches("ms").trim_end();
                parse_u32(number, low, high).or_else(|problem| ticks().ok_or(problem))
            }
            Syntax::Number(low, high) => parse_u32(text, low, high),
            Syntax::Ticks(low, high) => parse_duration(text, low, high),
            Syntax::Word(words) => parse_word(words, text),
            Syntax::Placement => parse_placement(text),
            Syntax::Latencies => parse_latencies(text),
            Syntax::Replicas if suggest::is_name("all", text) => Ok(0),
            Syntax::Replicas => parse_members(text).map(|it| it.bits().into()),
        }
    }

    /// Parses a value in URL syntax. `what` names the input in errors. Probabilities are rounded to whole
    /// ppm; see `rounded`.
    ///
    /// # Errors
    /// If the text is not a valid value for this setting.
    pub fn value_from_text(self, what: &str, text: &str) -> Result<u32, InputError> {
        let value = match self.syntax() {
            Syntax::Rate => Rate::parse(text).map(|rate| rate.per_million),
            _ => self.parse_for_url(text),
        };
        value.map_err(|problem| problem.at(what))
    }

    /// Returns the rounded value if `text` is a probability finer than 1 ppm.
    #[must_use]
    pub(crate) fn rounded(self, text: &str) -> Option<String> {
        let rate = Rate::parse(text).ok()?;
        let is_rounded = matches!(self.syntax(), Syntax::Rate) && !rate.is_exact;
        is_rounded.then(|| millionths_to_text(rate.per_million))
    }

    /// Parses a value in script syntax, where a rate is an integer in ppm.
    pub(crate) fn parse_for_action(self, text: &str) -> Result<u32, Problem> {
        match self.syntax() {
            Syntax::Rate => parse_rate(text),
            _ => self.parse_for_url(text),
        }
    }

    /// Formats a value in URL syntax.
    #[must_use]
    pub fn text_for_link(self, value: u32) -> String {
        match self.syntax() {
            Syntax::Rate => millionths_to_text(value),
            Syntax::Number(..) | Syntax::Ticks(..) => value.to_string(),
            Syntax::Word(words) => word_at(words, value),
            Syntax::Placement => placement_text(value),
            Syntax::Latencies => latencies_text(value),
            Syntax::Replicas if value == 0 => "all".into(),
            Syntax::Replicas => members_text(ReplicaSet::from_bits(value.try_into().unwrap_or(0))),
        }
    }

    /// Formats a value in script syntax.
    #[must_use]
    pub(crate) fn text_for_action(self, value: u32) -> String {
        match self.syntax() {
            Syntax::Rate => value.to_string(),
            _ => self.text_for_link(value),
        }
    }
}

/// The settings that cause random faults in a run with these values.
pub fn fault_sources(values: &Values) -> impl Iterator<Item = Setting> {
    let all = Setting::ALL.iter().copied();
    all.filter(|it| it.is_fault_source() && it.read(values) > 0)
}

fn parse_word(words: &[&'static str], text: &str) -> Result<u32, Problem> {
    const SWITCHES: [[&str; 4]; 2] = [["no", "0", "off", "false"], ["yes", "1", "on", "true"]];
    let is_typed = |word: &&str| suggest::is_name(word, text);
    let is_switch = SWITCHES[0].contains(&words[0]);
    let position = match is_switch {
        true => SWITCHES.iter().position(|it| it.iter().any(is_typed)),
        false => words.iter().position(is_typed),
    };
    position
        .and_then(|index| u32::try_from(index).ok())
        .ok_or_else(|| {
            let all = format!("one of {}", words.join(", "));
            Problem::invalid(text, suggest::closest_or(text, words.iter().copied(), all))
        })
}

fn word_at(words: &[&str], value: u32) -> String {
    usize::try_from(value)
        .ok()
        .and_then(|index| words.get(index))
        .map_or_else(|| value.to_string(), |&word| word.to_owned())
}
