//! Draws the next request of each client: first the action, by the preset, then the outcome to
//! provoke, then the inputs that should give it. Must never draw from a stream that another client or
//! a click also draws from.

use std::rc::Rc;

use super::action::Action;
use super::audit::auditors::Auditors;
use super::ops::logins::{self, DrawnLogin};
use super::ops::{self, Aim, Known};
use super::outcome::Outcome;
use crate::ids::{CLIENTS_MAX, ClientId, GROUP_METADATA, GroupId, StreamId, Tick};
use crate::machine::metadata::{Command, PARTITIONS_AT_ONCE_MAX};
use crate::prng::{Purpose, Rng};
use crate::scenario::Plane;
use crate::vsr::io::Durability;

/// What clients do on their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    /// The chance that a client asks in a tick, in millionths.
    pub per_million: u32,
    /// What for.
    pub plane: Plane,
    /// Share of the topics made that are `persisted`, in millionths.
    pub ack_quorum_ratio_per_million: u32,
    /// Share of the offsets of consumers that are stored and read through the log, in millionths; the
    /// others are notes of the primary.
    pub offset_quorum_ratio_per_million: u32,
    /// Messages of a send; nothing, where each has one to four.
    pub batch: Option<u32>,
}

/// A drawn request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drawn {
    /// Where it goes.
    pub group: GroupId,
    /// What it does.
    pub action: Action,
    /// What it was aimed at; others may come between.
    pub aimed_at: Outcome,
    /// Its body.
    pub body: Rc<[u8]>,
}

/// The requests of all clients.
#[derive(Clone, Debug)]
pub struct Generator {
    seed: u64,
    load: Load,
    /// Whether the load asks the metadata group for anything.
    asks_metadata: bool,
    /// Requests drawn for the load, by client.
    drawn: [u64; CLIENTS_MAX as usize],
    /// Requests a person or a story asked for, by client. Counted apart, so that a click leaves the
    /// load what it would have been.
    asked: [u64; CLIENTS_MAX as usize],
}

/// Whether the load or a person asks; separates their streams and the names of their messages.
#[derive(Clone, Copy)]
enum Origin {
    Load,
    Asked,
}

/// The chance that a client logs in anew in a tick, where there is anything to log in to.
const LOGIN_PER_MILLION: u32 = 1_000;
/// The same, by what somebody has just asked to change: with luck it changes under the login.
const LOGIN_AT_CHANGE_PER_MILLION: u32 = 5_000;
/// Marks the stream of what was asked for, beyond any count of drawn requests.
const ASKED: u64 = 1 << 63;
/// Marks the streams that decide whether a client asks in a tick, beyond any client's number.
const ROLL: u64 = 1 << 32;
/// Marks the streams that decide whether an offset goes through the log.
const NOTE: u64 = 2 << 32;

impl Generator {
    /// `seed` is the Run's workload seed.
    #[must_use]
    pub fn new(seed: u64, load: Load) -> Self {
        Self {
            seed,
            load,
            asks_metadata: load.plane.asks_metadata(),
            drawn: [0; CLIENTS_MAX as usize],
            asked: [0; CLIENTS_MAX as usize],
        }
    }

    /// Other requests from here on.
    pub fn set_seed(&mut self, seed: u64) {
        self.seed = seed;
    }

    /// What clients do on their own.
    #[must_use]
    pub fn load(&self) -> Load {
        self.load
    }

    /// Changes that. A chance of zero stops the load and draws nothing.
    pub fn set_load(&mut self, load: Load) {
        self.load = load;
        self.asks_metadata = load.plane.asks_metadata();
    }

    /// Whether clients send any requests of their own.
    pub(crate) fn has_load(&self) -> bool {
        self.load.per_million > 0
    }

    /// Whether a client asks in this tick.
    #[must_use]
    pub fn wants(&self, tick: Tick, client: ClientId) -> bool {
        match self.load.per_million {
            0 => false,
            1_000_000.. => true,
            chance => {
                let key = [ROLL | u64::from(client.0), tick.0];
                Rng::strike(self.seed, Purpose::Workload, key, chance).is_some()
            }
        }
    }

    /// Whether the load may ask a group for anything.
    #[must_use]
    pub fn may_ask(&self, group: GroupId) -> bool {
        group != GROUP_METADATA || self.asks_metadata
    }

    /// What so many calls of [`Generator::next`] come to where a client is free in no group that the load may ask.
    pub fn pass(&mut self, client: ClientId, times: u64) {
        self.drawn[usize::from(client.0)] += times;
    }

    /// The client's next request under load, to one of the groups in which it is `free` to ask. None,
    /// where it is not free in any group of the drawn plane; the draw is spent all the same, so that
    /// shares stay those of the preset.
    pub fn next(&mut self, client: ClientId, free: &[GroupId], known: &Auditors) -> Option<Drawn> {
        let (n, mut rng) = self.step(client, Origin::Load);
        let action = self.load.plane.draw(&mut rng);
        let group = draw_group(action, free, known, &mut rng)?;
        let wanted = ops::draw_outcome(action, &mut rng);
        let aimed = if action == Action::SendMessages {
            let body = ops::send(client, (Origin::Load.mark(), n), self.load.batch, &mut rng);
            Some((wanted, body))
        } else if action.is_of_partition() {
            let of_group = known.known(group);
            let aimed = ops::first_that_can(action, wanted, |outcome| {
                ops::aim_at_partition(action, outcome, of_group, &mut rng)
            });
            aimed.map(|(outcome, body)| {
                let note = ops::as_note(&body, outcome);
                let note = note.filter(|_| !self.is_logged(client, n));
                (outcome, note.unwrap_or(body))
            })
        } else {
            let aim = Aim {
                known: known.metadata_model()?,
                accounts: known.accounts(),
                client,
                fresh: ops::fresh_name(client, Origin::Load.mark(), n),
                ack_quorum_ratio_per_million: self.load.ack_quorum_ratio_per_million,
            };
            ops::first_that_can(action, wanted, |outcome| {
                aim.body(action, outcome, &mut rng)
            })
        };
        let (aimed_at, body) = aimed?;
        Some(Drawn {
            group,
            action,
            aimed_at,
            body,
        })
    }

    /// Whether the client's n-th request goes through the log where it need not.
    fn is_logged(&self, client: ClientId, n: u64) -> bool {
        let ratio = self.load.offset_quorum_ratio_per_million;
        ratio >= 1_000_000 || self.rng([NOTE | u64::from(client.0), n]).chance(ratio)
    }

    /// What a client logs in by in this tick, of its own accord; mostly nothing. Who asks for nothing
    /// has no need to.
    #[must_use]
    pub fn next_login(&self, tick: Tick, client: ClientId, known: &Auditors) -> Option<DrawnLogin> {
        let accounts = known.accounts()?;
        if self.load.per_million == 0 {
            return None;
        }
        let key = [u64::from(client.0), tick.0];
        let mut rng = if let Some(proof) = accounts.changing(tick) {
            let mut rng = Rng::keyed(self.seed, Purpose::Login, key);
            if rng.chance(LOGIN_AT_CHANGE_PER_MILLION) {
                return Some(DrawnLogin::TryOut(proof.clone()));
            }
            rng.chance(LOGIN_PER_MILLION).then_some(rng)
        } else {
            Rng::strike(self.seed, Purpose::Login, key, LOGIN_PER_MILLION)
        }?;
        logins::draw(accounts, known.metadata_model()?.now_micros, &mut rng)
    }

    /// The body of a write that a person or a story asks for, to a partition.
    pub fn next_send(&mut self, client: ClientId) -> Rc<[u8]> {
        let (n, mut rng) = self.step(client, Origin::Asked);
        ops::send(client, (Origin::Asked.mark(), n), self.load.batch, &mut rng)
    }

    /// The body of a read that a person or a story asks for, to a partition.
    pub fn next_poll(&mut self, client: ClientId, known: Known) -> Rc<[u8]> {
        let (_, mut rng) = self.step(client, Origin::Asked);
        ops::poll(known, &mut rng)
    }

    /// The body that makes a topic, in the stream that every cluster begins with, as a person or a
    /// story asks for. The load reads it and writes to it, and never deletes it.
    pub fn next_create_topic(
        &mut self,
        client: ClientId,
        durability: Durability,
        partitions: u8,
    ) -> Rc<[u8]> {
        let (n, _) = self.step(client, Origin::Asked);
        let command = Command::CreateTopic {
            stream: StreamId(1),
            name: &format!("c{client}-{}{n}", Origin::Asked.mark()),
            durability,
            partitions: partitions.min(PARTITIONS_AT_ONCE_MAX),
        };
        command.encode()
    }

    /// The number of the client's next request of this origin, from 1, and its stream.
    fn step(&mut self, client: ClientId, origin: Origin) -> (u64, Rng) {
        let (counts, mark) = match origin {
            Origin::Load => (&mut self.drawn, 0),
            Origin::Asked => (&mut self.asked, ASKED),
        };
        let count = &mut counts[usize::from(client.0)];
        *count += 1;
        let n = *count;
        (n, self.rng([u64::from(client.0), mark | n]))
    }

    fn rng(&self, key: [u64; 2]) -> Rng {
        Rng::keyed(self.seed, Purpose::Workload, key)
    }
}

impl Origin {
    fn mark(self) -> &'static str {
        match self {
            Self::Load => "",
            Self::Asked => "w",
        }
    }
}

/// One of the free groups that take this action.
fn draw_group(
    action: Action,
    free: &[GroupId],
    known: &Auditors,
    rng: &mut Rng,
) -> Option<GroupId> {
    if !action.is_of_partition() {
        return free.contains(&GROUP_METADATA).then_some(GROUP_METADATA);
    }
    let is_fit = |group: &GroupId| *group != GROUP_METADATA && known.is_alive(*group);
    let fitting: Vec<GroupId> = free.iter().copied().filter(is_fit).collect();
    ops::pick(&fitting, rng)
}

#[cfg(test)]
mod tests;
