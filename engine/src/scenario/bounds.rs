//! Validates a run's settings: each must be within its bounds, and no two may conflict.

use vsr::ids::{CLIENTS_MAX, PARTITIONS_MAX, REPLICAS_MAX};
use vsr::knobs::SLOTS_PER_PIPELINE;

use super::network::PartitionMode;
use super::setting::Setting;
use super::values::Values;
use crate::error::InputError;

impl Values {
    /// Checks that the replica, client, topic partition, quorum and survivor counts are in range.
    pub(super) fn validate_sizes(&self) -> Result<(), InputError> {
        let within = |key: &str, value: u8, low: u8, high: u8| {
            if (low..=high).contains(&value) {
                return Ok(());
            }
            let expected = format!("a whole number from {low} to {high}");
            Err(InputError::new(key, value.to_string(), expected))
        };
        within("replicas", self.cluster.replicas, 1, REPLICAS_MAX)?;
        within("clients", self.cluster.clients, 1, CLIENTS_MAX)?;
        within("partitions", self.cluster.partitions, 1, PARTITIONS_MAX)?;
        let (members, count) = (Setting::Members.read(self), self.cluster.replicas);
        if members >> count > 0 {
            let expected =
                format!("ids below the number of replicas, {count}, which includes the spares");
            return Err(InputError::new(
                "members",
                Setting::Members.text_for_link(members),
                expected,
            ));
        }
        for quorum in [Setting::ReplicationQuorum, Setting::ViewChangeQuorum] {
            let (size, replicas) = (quorum.read(self), self.member_count());
            if size > replicas.into() {
                let what = if replicas < count {
                    "members"
                } else {
                    "replicas"
                };
                let expected = format!("at most the number of {what}, {replicas}");
                return Err(InputError::new(quorum.name(), size.to_string(), expected));
            }
        }
        match self.faults.min_survivors {
            Some(survivors) => within("min-survivors", survivors, 0, self.cluster.replicas),
            None => Ok(()),
        }
    }

    pub(crate) fn validate_values(&self) -> Result<(), InputError> {
        for setting in Setting::all() {
            setting
                .check(setting.read(self))
                .map_err(|problem| problem.at(setting.name()))?;
        }
        self.conflict().map_or(Ok(()), |conflict| {
            Err(conflict.to_error(self, &|setting| setting.name().to_owned()))
        })
    }

    /// Returns the first violated constraint between two settings.
    pub(crate) fn conflict(&self) -> Option<Constraint> {
        let mut all = CONSTRAINTS
            .into_iter()
            .map(|(setting, relation, other)| Constraint {
                setting,
                relation,
                other,
            });
        all.find(|constraint| !constraint.holds(self))
    }
}

const CONSTRAINTS: [(Setting, Relation, Setting); 5] = [
    (
        Setting::DelayMean,
        Relation::AtLeastTimes(1),
        Setting::DelayMin,
    ),
    (
        Setting::PartitionMode,
        Relation::PartitionModeFor,
        Setting::Partition,
    ),
    (
        Setting::Slots,
        Relation::AtLeastTimes(SLOTS_PER_PIPELINE),
        Setting::Pipeline,
    ),
    (Setting::HeartbeatWait, Relation::Above, Setting::Heartbeat),
    // View change votes that expire before they are resent never form a quorum.
    (Setting::VoteExpiry, Relation::Above, Setting::VoteResend),
];

/// A requirement on one setting that depends on another.
pub(crate) struct Constraint {
    /// The setting that the error message names as invalid.
    pub(crate) setting: Setting,
    pub(crate) relation: Relation,
    pub(crate) other: Setting,
}

#[derive(Clone, Copy)]
pub(crate) enum Relation {
    AtLeastTimes(u32),
    Above,
    PartitionModeFor,
}

impl Constraint {
    fn holds(&self, values: &Values) -> bool {
        let (value, other) = (self.setting.read(values), self.other.read(values));
        match self.relation {
            Relation::AtLeastTimes(factor) => value >= other.saturating_mul(factor),
            Relation::Above => value > other,
            Relation::PartitionModeFor => {
                other == 0 || values.faults.network.partition_mode != PartitionMode::None
            }
        }
    }

    /// Describes the conflict. `name` formats a setting as a URL key or as a CLI flag.
    pub(crate) fn to_error(&self, values: &Values, name: &dyn Fn(Setting) -> String) -> InputError {
        let (other, bound) = (name(self.other), self.other.read(values));
        let expected = match self.relation {
            Relation::AtLeastTimes(1) => {
                format!("at least {other}, {}", self.other.describe(bound))
            }
            Relation::AtLeastTimes(factor) => format!(
                "at least {factor} times {other}, {}",
                bound.saturating_mul(factor)
            ),
            Relation::Above => format!("more than {other}, {}", self.other.describe(bound)),
            Relation::PartitionModeFor => {
                format!("uniform-size, uniform-partition or isolate-single, or {other}=0")
            }
        };
        let found = self.setting.describe(self.setting.read(values));
        InputError::new(name(self.setting), found, expected)
    }
}
