//! The settings of a replica as text: in `--settings`, in a data directory and in the handshake. The engine's table
//! says which they are.

use anyhow::{Error, Result, bail};
use engine::command::real::{check_settings, replica_settings};
use engine::machine::RETENTION_MAX;
use engine::scenario::{decode, encode};
use engine::{Run, Setting};

/// Beyond this, rewriting the retained messages at every checkpoint is most of what a replica writes.
const MESSAGES_REWRITTEN_PER_OP_MAX: u64 = 128;

/// Parses the `--settings` of a new directory. Unless they choose a retention, it keeps every acknowledged message.
pub(crate) fn parse_for_directory(replicas: u8, settings: &str) -> Result<Run> {
    if pairs(settings).any(|it| key(it) == Setting::Retention.name()) {
        return parse(replicas, settings);
    }
    // A snapshot grows to 16 MiB. The simulator's WAL would rewrite it every 16 ops, and transfer it in 65,536 chunks.
    let defaults =
        format!("retention={RETENTION_MAX}&when-full=refuse&slots=1024&state-chunk=65536");
    parse(replicas, &with_defaults(settings, &defaults))
}

/// Parses settings such as `heartbeat-wait=100&slots=64`. The others have the simulator's defaults.
pub fn parse(replicas: u8, settings: &str) -> Result<Run> {
    let mut link = format!("v=1&replicas={replicas}");
    for pair in pairs(settings) {
        let key = key(pair);
        let is_foreign = match Setting::from_name(key) {
            Some(setting) => !replica_settings().any(|it| it == setting),
            None => matches!(
                key,
                "v" | "seed" | "replicas" | "clients" | "faults" | "story" | "do" | "act" | "at"
            ),
        };
        if is_foreign {
            bail!("{key}: not a setting of a replica; expected a timeout, a limit or a quorum");
        }
        link = format!("{link}&{pair}");
    }
    let run = decode(&link)?;
    check_settings(&run).map_err(Error::msg)?;
    Ok(run)
}

fn pairs(settings: &str) -> impl Iterator<Item = &str> {
    let pairs = settings.split(|it: char| it == '&' || it == ',' || it.is_whitespace());
    pairs.filter(|it| !it.is_empty())
}

fn key(pair: &str) -> &str {
    pair.split('=').next().unwrap_or_default()
}

/// What a replica needs of a run and differs from the defaults, in the syntax of `--settings`.
fn changes(run: &Run) -> String {
    let mut own = Run::default();
    own.cluster.partitions = run.cluster.partitions;
    own.mutations = run.mutations;
    own.cluster.replicas = run.cluster.replicas;
    for setting in replica_settings() {
        setting.write(setting.read(run), &mut own);
    }
    let link = encode(&own);
    let pairs = link.split('&');
    let pairs = pairs.filter(|it| !matches!(key(it), "v" | "seed" | "epoch" | "replicas"));
    pairs.collect::<Vec<_>>().join("&")
}

/// The flags with which `format` gives a replica these settings.
pub(crate) fn as_flags(run: &Run) -> String {
    // With a retention, `format` adds no defaults of its own.
    let retention = format!("retention={}", run.workload.retention);
    let (replicas, settings) = (
        run.cluster.replicas,
        with_defaults(&changes(run), &retention),
    );
    format!("--replicas {replicas} --settings '{settings}'")
}

/// The part of a run that a replica needs, as a URL fragment. It has every setting, since defaults may change.
///
/// The exception is `when-full=discard`. Releases without that setting discard too, so they can share a cluster and its
/// directories with this one. They refuse the key, and so any directory or peer that has `when-full=refuse`.
pub(crate) fn for_replica(run: &Run) -> String {
    let (replicas, partitions) = (run.cluster.replicas, run.cluster.partitions);
    let mut link = format!("v=1&replicas={replicas}&partitions={partitions}");
    for setting in replica_settings().filter(|&it| it != Setting::WhenFull) {
        let (name, value) = (setting.name(), setting.text_for_link(setting.read(run)));
        link = format!("{link}&{name}={value}");
    }
    with_defaults(&link, &changes(run))
}

/// Adds the pairs of `defaults` whose keys `settings` lacks.
pub(crate) fn with_defaults(settings: &str, defaults: &str) -> String {
    let given = Vec::from_iter(pairs(settings).map(key));
    let missing = pairs(defaults).filter(|it| !given.contains(&key(it)));
    Vec::from_iter(pairs(settings).chain(missing)).join("&")
}

/// Advice if the WAL is so short that checkpoints cost far more than the writes between them.
pub(crate) fn warning(run: &Run) -> Option<String> {
    let (retention, interval) = (run.workload.retention, run.knobs.checkpoint_interval());
    let needed = u64::from(retention).div_ceil(MESSAGES_REWRITTEN_PER_OP_MAX);
    let slots = (needed + 2 * u64::from(run.knobs.pipeline_max)).next_power_of_two();
    (interval < needed).then(|| {
        format!(
            "every {interval} ops, a checkpoint rewrites up to {retention} retained messages, which slows writes; \
             format a new cluster with slots={slots} or more"
        )
    })
}
