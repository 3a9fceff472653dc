//! Replacing a primary that serves nobody (protocol section 4). One that gets no request has no op to abdicate for, and
//! its heartbeats would prevent a view change forever. Only the backups see its clients retry.
//!
//! Arrivals of a request count at most once per retry period: `heartbeat-wait` or half of `abdicate`, whichever is
//! longer. The first two set the pace. An interval of over 2.5 times the one before starts the count again.

use crate::collections::VecMap;
use crate::ids::{ClientId, Op, RequestNumber};
use crate::protocol::entry::{Header, Operation};
use crate::protocol::events::reason::LeaveCause;
use crate::protocol::message::Request;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};

/// The steady retries that a vote needs. Two more arrivals come first, and set the pace.
const STEADY_RETRIES: u32 = 2;

/// What a replica has seen of its clients' retries.
#[derive(Debug, Default)]
pub(in crate::protocol) struct Retries {
    clients: VecMap<ClientId, Streak>,
    /// When it last learned that the primary serves a client.
    served_at: u64,
}

/// The arrivals of one request, sampled at most once in a period, so that duplicates and quick retries count as one.
#[derive(Clone, Copy, Debug, Default)]
struct Streak {
    request: Option<(Op, RequestNumber)>,
    first_tick: u64,
    last_tick: u64,
    /// The ticks between the last two arrivals. A replica does not know the client's timeout.
    interval: u64,
    /// How many arrivals in a row have kept the pace of the one before.
    steady: u32,
}

impl Streak {
    fn new(request: &Request, now: u64) -> Self {
        Self {
            request: Some((request.session, request.request)),
            first_tick: now,
            last_tick: now,
            ..Self::default()
        }
    }

    /// Counts an arrival, and returns when the next is due. One retry may have been lost. After a longer pause, the
    /// earlier ones say nothing about the primary: the client itself was cut off.
    fn extend(&mut self, now: u64) -> u64 {
        let (before, interval) = (self.interval, now - self.last_tick);
        let is_steady = 2 * interval <= 5 * before;
        self.steady = if is_steady { self.steady + 1 } else { 0 };
        (self.last_tick, self.interval) = (now, interval);
        now + interval.min(before)
    }
}

impl Replica {
    /// Votes if a client keeps retrying one request while the primary serves nobody.
    pub(super) fn watch_retries(&mut self, request: &Request, ctx: &mut Context<'_>) {
        #[cfg(feature = "testing")]
        if self.planted.bug == Some(crate::protocol::planted::PlantedBug::IgnoresRetries) {
            return;
        }
        let (now, client) = (self.timers.now(), request.client);
        // A vote takes three periods, so a primary with an op that we have not heard of has time to commit it.
        let period =
            u64::from((self.knobs.abdicate_ticks / 2).max(self.knobs.heartbeat_wait_ticks));
        let is_idle_backup = self.is_normal_backup() && !self.is_spare() && !self.awaits_commit();
        let idle_since = self.retries.served_at.max(self.normal_since);

        let fresh = Streak::new(request, now);
        let streak = self.retries.clients.entry(client).or_default();
        if streak.request != fresh.request {
            *streak = fresh;
        }
        if now < streak.last_tick + period {
            return;
        }
        if !is_idle_backup || streak.first_tick < idle_since {
            *streak = fresh;
            return;
        }

        let next_due = streak.extend(now);
        let ticks = u32::try_from(now - streak.first_tick).unwrap_or(u32::MAX);
        if streak.steady >= STEADY_RETRIES && !self.mutation_applies(Mutation::NeverAbdicates, ctx)
        {
            // The client tries the backups in turn, so the vote must outlast heartbeats for one more round.
            self.phase.vote_held_until = self.phase.vote_held_until.max(next_due);
            self.vote_to_leave(LeaveCause::ClientUnserved { client, ticks }, ctx);
        }
    }

    /// Every op is service, except a registration: a client whose replies are lost causes one with each retry.
    fn is_service(&self, header: &Header) -> bool {
        #[cfg(feature = "testing")]
        if self.planted.bug == Some(crate::protocol::planted::PlantedBug::RepeatsAreService) {
            return true;
        }
        header.operation != Operation::Register
    }

    /// Whether the primary has yet to commit an op that serves a client. It abdicates by itself if it cannot.
    fn awaits_commit(&self) -> bool {
        let mut uncommitted = (self.commit_max.0 + 1..=self.log.head().0).map(Op);
        uncommitted.any(|op| self.log.header(op).is_none_or(|it| self.is_service(it)))
    }

    /// Notes the op of a new Prepare, or an executed op that no Prepare has reached, as after a repair.
    pub(super) fn record_service(&mut self, header: &Header) {
        if header.op > self.phase.newest_prepare && self.is_service(header) {
            (self.retries.served_at, self.phase.vote_held_until) = (self.timers.now(), 0);
        }
    }
}
