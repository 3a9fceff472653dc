//! Generates each client's next request: picks an action by the preset's weights, then an outcome
//! to target, then arguments that should produce that outcome.
//!
//! Each client has its own PRNG streams, and scripted requests use separate ones, so that neither
//! perturbs the other's requests.

use std::rc::Rc;

use vsr::ids::{CLIENTS_MAX, ClientId, GROUP_METADATA, GroupId, StreamId, Tick};
use vsr::io::Durability;
use vsr::machine::metadata::{Command, PARTITIONS_AT_ONCE_MAX};

use super::action::Action;
use super::audit::auditors::Auditors;
use super::ops::logins::{self, GeneratedLogin};
use super::ops::{self, PartitionSummary, RequestBuilder};
use super::outcome::Outcome;
use crate::prng::{Purpose, Rng, TickTrials};
use crate::scenario::Plane;

/// Settings of the random background workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Load {
    /// Probability per tick that a client sends a request, in ppm.
    pub(crate) per_million: u32,
    /// The preset that determines the mix of requests.
    pub(crate) plane: Plane,
    /// Fraction of new topics that are `persisted` (fsynced before the ack), in ppm.
    pub(crate) ack_quorum_ratio_per_million: u32,
    /// Fraction of consumer offset requests, in ppm, that use the log and not the primary's memory.
    pub(crate) offset_quorum_ratio_per_million: u32,
    /// Messages per send. `None` picks from 1 to 4 at random.
    pub(crate) batch: Option<u32>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GeneratedRequest {
    pub group: GroupId,
    pub action: Action,
    /// The outcome that the request targets. Concurrent requests may change the actual outcome.
    pub(crate) aimed_at: Outcome,
    pub body: Rc<[u8]>,
}

#[derive(Clone, Debug)]
pub struct Generator {
    seed: u64,
    /// By client, the part of [`Self::should_send`]'s draw that is the same in every tick.
    send_trials: [TickTrials; CLIENTS_MAX as usize],
    load: Load,
    uses_metadata: bool,
    /// The client that gets no background requests or logins.
    exempt_client: Option<ClientId>,
    /// Number of background requests generated for each client.
    background_counts: [u64; CLIENTS_MAX as usize],
    /// Scripted requests per client, counted apart so that they do not perturb the random workload.
    scripted_counts: [u64; CLIENTS_MAX as usize],
}

/// The source of a request. Each has its own PRNG streams and message labels.
#[derive(Clone, Copy)]
enum Origin {
    Load,
    Scripted,
}

/// Probability per tick that a client attempts a new login, in ppm.
const LOGIN_PER_MILLION: u32 = 1_000;
/// Probability per tick, in ppm, of a login that races with a pending change of its credential.
const LOGIN_AT_CHANGE_PER_MILLION: u32 = 5_000;
/// Bit set in the PRNG key of scripted requests. It is above any request count.
const SCRIPTED_KEY: u64 = 1 << 63;
/// Bit set in the PRNG key that decides whether a client sends. It is above any client id.
const SEND_KEY: u64 = 1 << 32;
/// Bit set in the PRNG key that decides whether a consumer offset request is replicated.
const REPLICATE_KEY: u64 = 2 << 32;

fn send_trials(seed: u64) -> [TickTrials; CLIENTS_MAX as usize] {
    std::array::from_fn(|client| TickTrials::new(seed, Purpose::Workload, SEND_KEY | client as u64))
}

impl Generator {
    /// `seed` is the run's workload seed.
    #[must_use]
    pub(crate) fn new(seed: u64, load: Load) -> Self {
        Self {
            seed,
            send_trials: send_trials(seed),
            load,
            uses_metadata: load.plane.uses_metadata(),
            exempt_client: None,
            background_counts: [0; CLIENTS_MAX as usize],
            scripted_counts: [0; CLIENTS_MAX as usize],
        }
    }

    pub(crate) fn with_exempt_client(mut self, client: Option<ClientId>) -> Self {
        self.exempt_client = client;
        self
    }

    pub(crate) fn is_exempt(&self, client: ClientId) -> bool {
        self.exempt_client == Some(client)
    }

    pub(crate) fn set_seed(&mut self, seed: u64) {
        (self.seed, self.send_trials) = (seed, send_trials(seed));
    }

    /// Replaces the workload settings. A rate of zero stops the workload without using the PRNG.
    pub(crate) fn set_load(&mut self, load: Load) {
        self.load = load;
        self.uses_metadata = load.plane.uses_metadata();
    }

    pub(crate) fn has_load(&self) -> bool {
        self.load.per_million > 0
    }

    /// Whether the client should send a background request in this tick.
    #[must_use]
    #[inline]
    pub fn should_send(&self, tick: Tick, client: ClientId) -> bool {
        match self.load.per_million {
            0 => false,
            _ if self.is_exempt(client) => false,
            1_000_000.. => true,
            chance => self.send_trials[usize::from(client.0)].fires(tick.0, chance),
        }
    }

    /// Whether the background workload can send requests to `group`.
    #[must_use]
    pub(crate) fn may_send_to(&self, group: GroupId) -> bool {
        group != GROUP_METADATA || self.uses_metadata
    }

    /// Equivalent to `times` calls of [`Generator::next`] while the client is busy in every group.
    pub(crate) fn skip_requests(&mut self, client: ClientId, times: u64) {
        self.background_counts[usize::from(client.0)] += times;
    }

    /// Generates the client's next background request, for one of the `free` groups (those where it
    /// has no request in flight).
    ///
    /// Returns `None` if no free group accepts the chosen action. The action is then dropped rather
    /// than redrawn, to preserve the preset's proportions.
    pub fn next(
        &mut self,
        client: ClientId,
        free: &[GroupId],
        auditors: &Auditors,
    ) -> Option<GeneratedRequest> {
        let (n, mut rng) = self.begin_request(client, Origin::Load);
        let action = self.load.plane.random_action(&mut rng);
        let group = pick_group(action, free, auditors, &mut rng)?;
        let target = ops::pick_target_outcome(action, &mut rng);
        let built = if action == Action::SendMessages {
            let body = self.build_send(client, Origin::Load, n, &mut rng);
            Some((target, body))
        } else if action.targets_partition() {
            let summary = auditors.partition_summary(group);
            let built = ops::build_with_fallback(action, target, |outcome| {
                ops::build_partition_request(action, outcome, summary, &mut rng)
            });
            built.map(|(outcome, body)| {
                let unreplicated = ops::to_unreplicated(&body, outcome);
                let unreplicated = unreplicated.filter(|_| !self.should_replicate(client, n));
                (outcome, unreplicated.unwrap_or(body))
            })
        } else {
            let builder = RequestBuilder {
                model: auditors.metadata_model()?,
                accounts: auditors.accounts(),
                client,
                unused_name: ops::unique_name(client, Origin::Load.label_prefix(), n),
                ack_quorum_ratio_per_million: self.load.ack_quorum_ratio_per_million,
            };
            ops::build_with_fallback(action, target, |outcome| {
                builder.build(action, outcome, &mut rng)
            })
        };
        let (aimed_at, body) = built?;
        Some(GeneratedRequest {
            group,
            action,
            aimed_at,
            body,
        })
    }

    /// Whether the client's `n`th request, if it is an offset request, goes through the log.
    fn should_replicate(&self, client: ClientId, n: u64) -> bool {
        let ratio = self.load.offset_quorum_ratio_per_million;
        ratio >= 1_000_000
            || self
                .rng([REPLICATE_KEY | u64::from(client.0), n])
                .chance(ratio)
    }

    /// Occasionally generates a login attempt for this tick, unless the random workload is off.
    #[must_use]
    pub(crate) fn next_login(
        &self,
        tick: Tick,
        client: ClientId,
        auditors: &Auditors,
    ) -> Option<GeneratedLogin> {
        let accounts = auditors.accounts()?;
        if self.load.per_million == 0 || self.is_exempt(client) {
            return None;
        }
        let key = [u64::from(client.0), tick.0];
        let mut rng = if let Some(proof) = accounts.pending_change(tick) {
            let mut rng = Rng::keyed(self.seed, Purpose::Login, key);
            if rng.chance(LOGIN_AT_CHANGE_PER_MILLION) {
                return Some(GeneratedLogin::TryOut(proof.clone()));
            }
            rng.chance(LOGIN_PER_MILLION).then_some(rng)
        } else {
            Rng::keyed_if_fires(self.seed, Purpose::Login, key, LOGIN_PER_MILLION)
        }?;
        logins::generate(accounts, auditors.metadata_model()?.now_micros, &mut rng)
    }

    /// Generates the body of a scripted write to a topic partition.
    pub fn next_send(&mut self, client: ClientId) -> Rc<[u8]> {
        let (n, mut rng) = self.begin_request(client, Origin::Scripted);
        self.build_send(client, Origin::Scripted, n, &mut rng)
    }

    /// Generates the body of a scripted read from a topic partition.
    pub fn next_poll(&mut self, client: ClientId, partition: PartitionSummary) -> Rc<[u8]> {
        let (_, mut rng) = self.begin_request(client, Origin::Scripted);
        ops::poll(partition, &mut rng)
    }

    /// Generates the body of a scripted request that creates a topic in the initial stream. The
    /// background workload reads and writes that topic, but never deletes it.
    pub(crate) fn next_create_topic(
        &mut self,
        client: ClientId,
        durability: Durability,
        partitions: u8,
    ) -> Rc<[u8]> {
        let (n, _) = self.begin_request(client, Origin::Scripted);
        let command = Command::CreateTopic {
            stream: StreamId(1),
            name: &format!("c{client}-{}{n}", Origin::Scripted.label_prefix()),
            durability,
            partitions: partitions.min(PARTITIONS_AT_ONCE_MAX),
        };
        command.encode()
    }

    /// Counts a new request from this client and origin. Returns its number, from 1, and its PRNG.
    fn begin_request(&mut self, client: ClientId, origin: Origin) -> (u64, Rng) {
        let (counts, mark) = match origin {
            Origin::Load => (&mut self.background_counts, 0),
            Origin::Scripted => (&mut self.scripted_counts, SCRIPTED_KEY),
        };
        let count = &mut counts[usize::from(client.0)];
        *count += 1;
        let n = *count;
        (n, self.rng([u64::from(client.0), mark | n]))
    }

    fn build_send(&self, client: ClientId, origin: Origin, n: u64, rng: &mut Rng) -> Rc<[u8]> {
        ops::send(client, (origin.label_prefix(), n), self.load.batch, rng)
    }

    fn rng(&self, key: [u64; 2]) -> Rng {
        Rng::keyed(self.seed, Purpose::Workload, key)
    }
}

impl Origin {
    fn label_prefix(self) -> &'static str {
        match self {
            Self::Load => "",
            Self::Scripted => "w",
        }
    }
}

/// Picks a random group among the `free` ones that accept `action`.
fn pick_group(
    action: Action,
    free: &[GroupId],
    auditors: &Auditors,
    rng: &mut Rng,
) -> Option<GroupId> {
    if !action.targets_partition() {
        return free.contains(&GROUP_METADATA).then_some(GROUP_METADATA);
    }
    let is_live_partition = |group: &GroupId| *group != GROUP_METADATA && auditors.is_alive(*group);
    let candidates: Vec<GroupId> = free.iter().copied().filter(is_live_partition).collect();
    ops::pick(&candidates, rng)
}

#[cfg(test)]
mod tests;
