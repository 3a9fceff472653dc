//! The web UI's lists of protocol rules, settings and invariants. Tests compare them with the docs.

use serde::Serialize;
use vsr::collections::sort_by_key;
use vsr::mutation::Mutation;

use crate::oracle::Invariant;
use crate::scenario::{Setting, SliderUnit, Syntax, Topic, Values};
use crate::trace::rule_summary;

/// Section headings in display order, each with the ids of its protocol rules.
const RULE_TOPICS: &[(&str, &str)] = &[
    (
        "Replication and commit",
        "M01 M04 M05 M14 M17 M22 M28 M46 M50 M52 M58 M63 M66 M74",
    ),
    ("Clients and sessions", "M23 M25 M26 M62 M68 M69 M79"),
    ("Failure detection", "M20 M34 M35 M36 M37 M57 M70"),
    (
        "View change",
        "M02 M06 M07 M08 M15 M16 M19 M21 M41 M44 M48 M53 M65 M71",
    ),
    ("Nacks and truncation", "M03 M09 M10 M11 M61 M67"),
    (
        "Crash recovery and storage",
        "M13 M18 M30 M31 M32 M51 M55 M56 M60 M75 M76",
    ),
    ("Log repair", "M27 M38 M40 M64 M78"),
    ("Checkpoints and state transfer", "M24 M29 M42 M54 M77"),
    ("Shards and cluster configuration", "M45 M47 M49 M72 M73"),
    ("Membership", "M80 M81 M82 M83 M84 M85 M86 M87 M88 M89"),
];

fn heading(topic: Topic) -> &'static str {
    match topic {
        Topic::Crashes => "Crashes",
        Topic::Network => "Network",
        Topic::Partitions => "Network partitions",
        Topic::Disks => "Disk faults",
        Topic::Clocks => "Clocks",
        Topic::Workload => "Workload",
        Topic::Deployment => "Quorums, regions and retries",
        Topic::Timeouts => "Timeouts",
        Topic::Limits => "Sizes and limits",
    }
}

/// All rules, settings and invariants. Rules and settings are ordered by topic.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Catalog {
    rules: Vec<RuleEntry>,
    settings: Vec<SettingEntry>,
    invariants: Vec<InvariantEntry>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct RuleEntry {
    id: Mutation,
    topic: &'static str,
    name: &'static str,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct SettingEntry {
    key: &'static str,
    /// The heading of its section.
    topic: &'static str,
    topic_id: Topic,
    meaning: &'static str,
    label: &'static str,
    /// How a slider shows the value. `None` if it has no slider.
    unit: Option<SliderUnit>,
    /// The useful range, which can be narrower than the valid one.
    min: u32,
    max: u32,
    /// The keywords, if the value is one.
    options: &'static [&'static str],
    /// The meaning without its unit or keywords.
    summary: &'static str,
    is_probability: bool,
    /// Whether a value above zero causes random faults.
    is_fault_source: bool,
    /// The current value, as written in a share URL.
    value: String,
    /// Whether the `set` action can change this setting during a run.
    live: bool,
}

impl SettingEntry {
    fn of(setting: Setting, values: &Values) -> Self {
        let (unit, options) = match setting.syntax() {
            Syntax::Rate => (Some(SliderUnit::Percent), &[][..]),
            Syntax::Ticks(..) => (Some(SliderUnit::Ticks), &[][..]),
            Syntax::Number(..) => (setting.slider_max().map(|_| SliderUnit::Count), &[][..]),
            Syntax::Word(words) => (None, words),
            Syntax::Placement | Syntax::Latencies | Syntax::Replicas => (None, &[][..]),
        };
        let (min, max) = setting.range().into_inner();
        Self {
            key: setting.name(),
            topic: heading(setting.topic()),
            topic_id: setting.topic(),
            meaning: setting.meaning(),
            label: setting.label(),
            unit,
            min,
            max: setting.slider_max().unwrap_or(max),
            options,
            summary: setting.summary(),
            is_probability: setting.is_probability(),
            is_fault_source: setting.is_fault_source(),
            value: setting.text_for_link(setting.read(values)),
            live: setting.changes_while_running(),
        }
    }
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct InvariantEntry {
    id: Invariant,
    kind: &'static str,
    meaning: &'static str,
    when: &'static str,
}

/// Builds the catalog, with the settings' values taken from `values`.
#[must_use]
pub fn catalog(values: &Values) -> Catalog {
    let rules = RULE_TOPICS.iter().flat_map(|&(topic, names)| {
        let rules = names.split(' ').filter_map(Mutation::from_name);
        rules.map(move |id| RuleEntry {
            id,
            topic,
            name: rule_summary(id),
        })
    });
    let mut settings = Setting::ALL.to_vec();
    sort_by_key(&mut settings, |it| it.topic());
    let settings = settings.iter().map(|&it| SettingEntry::of(it, values));
    let invariants = Invariant::CHECKED.map(|id| InvariantEntry {
        id,
        kind: kind(id),
        meaning: id.meaning(),
        when: when_checked(id),
    });
    Catalog {
        rules: rules.collect(),
        settings: settings.collect(),
        invariants: invariants.into(),
    }
}

fn kind(invariant: Invariant) -> &'static str {
    if invariant.is_liveness() {
        "liveness"
    } else {
        "safety"
    }
}

fn when_checked(invariant: Invariant) -> &'static str {
    match invariant {
        Invariant::Assertions => "Whenever a replica reaches an assertion.",
        Invariant::Agreement => {
            "At every execution, when a snapshot is loaded, and by a background scan of the logs."
        }
        Invariant::NoGaps => "At every execution, and by a background scan of the logs.",
        Invariant::HashChain => "When an op is first executed.",
        Invariant::ExactlyOnce => {
            "When an op is first executed, a session is evicted or a request is rejected."
        }
        Invariant::MonotonicCommits => {
            "When a view starts, and after each tick in which a replica's state changed."
        }
        Invariant::Durability => {
            "When a view starts, when a client gets a reply, when a snapshot is loaded, and in every group at the end of a run, even one that stalled."
        }
        Invariant::Linearizability => {
            "At every reply. The CLI and the fuzzer also search the client history after a run."
        }
        Invariant::MonotonicViews => {
            "When a replica sends a message, and after each tick in which its state changed."
        }
        Invariant::OneLogPerView => {
            "When a view starts, a replica becomes primary, or a log is sent."
        }
        Invariant::EqualState => "At every execution.",
        Invariant::DurableAcks => "At every ack in a persisted group, and when a replica restarts.",
        Invariant::Convergence => "During the quiesce phase only.",
        Invariant::RepairProgress => {
            "At every repair request, and periodically while a replica lags and the faults are frozen."
        }
        Invariant::NoLostWakeup | Invariant::BoundedQueues => {
            "After each tick in which a replica's state or queues changed."
        }
        Invariant::Availability => {
            "Periodically, for each waiting client, while a healthy quorum exists and the faults are frozen."
        }
        Invariant::SafeTruncation => {
            "At every nack, when a view starts, and when the quiesce phase stalls."
        }
        Invariant::StorageConsistency => {
            "By a background scan of the logs, and in full after convergence."
        }
        Invariant::StablePrimary => "Periodically, and when a replica leaves a view.",
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests;
