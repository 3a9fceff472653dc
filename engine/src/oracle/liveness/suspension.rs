//! Records for how long, and why, a liveness checker could demand nothing.

use serde::Serialize;
use vsr::ids::Tick;

use super::active_faults::CHECK_INTERVAL;
use super::deadlines::ShortTimeout;
use crate::oracle::invariant::Invariant;

/// The time for which one reason suspended the check of a liveness invariant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Suspension {
    pub invariant: Invariant,
    /// The name of the reason, such as `timeouts`.
    pub reason: &'static str,
    /// The reason, as a clause.
    pub text: String,
    /// The ticks in which it applied to at least one group.
    pub ticks: u64,
    /// Whether it applied at the latest periodic check.
    pub(crate) is_current: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::oracle) enum Reason {
    Timeouts(ShortTimeout),
    NoQuorum,
    ClientCutOff,
    PrimaryUnreachable,
    ExpectedStall,
    NoSource,
    NoPrimary,
    ValidVotes,
    FaultsChanging,
    PacketLoss,
    Evictions,
}

impl Reason {
    fn name(self) -> &'static str {
        match self {
            Self::Timeouts(_) => "timeouts",
            Self::NoQuorum => "no-quorum",
            Self::ClientCutOff | Self::PrimaryUnreachable => "client-cut-off",
            Self::ExpectedStall => "expected-stall",
            Self::NoSource => "no-source",
            Self::NoPrimary => "no-primary",
            Self::ValidVotes => "valid-votes",
            Self::FaultsChanging => "faults-changing",
            Self::PacketLoss => "packet-loss",
            Self::Evictions => "evictions",
        }
    }

    pub(in crate::oracle) fn text(self) -> String {
        let text = match self {
            Self::Timeouts(timeout) => return timeout.to_string(),
            Self::NoQuorum => "too few replicas were healthy and connected",
            Self::ClientCutOff => "no waiting client could reach a healthy quorum",
            Self::PrimaryUnreachable => {
                "it was cut off from the primary, which served other clients"
            }
            Self::ExpectedStall => "the healthy replicas lacked the data to continue",
            Self::NoSource => "a lagging replica was unhealthy, or no reachable peer could help it",
            Self::NoPrimary => "there was no healthy primary",
            Self::ValidVotes => "a quorum may have had a reason to vote for a view change",
            Self::FaultsChanging => "the faults were changing",
            Self::PacketLoss => "packets were being lost",
            Self::Evictions => "clients kept evicting each other",
        };
        text.into()
    }
}

#[derive(Debug)]
struct Entry {
    invariant: Invariant,
    reason: Reason,
    ticks: u64,
    counted_at: Tick,
}

/// The suspensions of a run, sampled at the periodic checks.
#[derive(Debug, Default)]
pub(in crate::oracle) struct SuspensionLog {
    entries: Vec<Entry>,
    /// The ticks of the previous periodic check and the current one.
    checks: (Tick, Tick),
}

impl SuspensionLog {
    pub(in crate::oracle) fn begin_periodic_check(&mut self, now: Tick) {
        self.checks = (self.checks.1, now);
    }

    /// Counts the time since the previous periodic check, once for all groups.
    pub(in crate::oracle) fn record(&mut self, invariant: Invariant, reason: Reason, now: Tick) {
        if now != self.checks.1 {
            return;
        }
        let ticks = (now.0 - self.checks.0.0).max(CHECK_INTERVAL);
        let mut entries = self.entries.iter_mut();
        match entries.find(|it| it.invariant == invariant && it.reason.name() == reason.name()) {
            Some(entry) if entry.counted_at == now => {}
            Some(entry) => {
                // An idle cluster is checked rarely, so a new reason may have applied only briefly.
                let has_lasted = entry.counted_at == self.checks.0;
                entry.ticks += if has_lasted { ticks } else { CHECK_INTERVAL };
                (entry.reason, entry.counted_at) = (reason, now);
            }
            None => self.entries.push(Entry {
                invariant,
                reason,
                ticks: CHECK_INTERVAL,
                counted_at: now,
            }),
        }
    }

    /// Lists the suspensions by invariant, and then in the order in which they first applied.
    pub(in crate::oracle) fn list(&self) -> Vec<Suspension> {
        let mut all = Vec::new();
        for invariant in Invariant::CHECKED {
            for entry in self.entries.iter().filter(|it| it.invariant == invariant) {
                all.push(Suspension {
                    invariant,
                    reason: entry.reason.name(),
                    text: entry.reason.text(),
                    ticks: entry.ticks,
                    is_current: entry.counted_at == self.checks.1,
                });
            }
        }
        all
    }
}
