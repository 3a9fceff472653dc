//! Replacing a primary that serves nobody (protocol section 4). One that gets no request has no op to abdicate for, and
//! its heartbeats would prevent a view change forever. Only the backups see its clients retry.
//!
//! Arrivals of a request count at most once per retry period: `heartbeat-wait` or half of `abdicate`, whichever is
//! longer. The first two set the pace. An interval of over 2.5 times the one before starts the count again.

use crate::collections::VecMap;
use crate::ids::{ClientId, Op, RequestNumber};
use crate::vsr::events::reason::LeaveCause;
use crate::vsr::message::Request;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica};

/// The steady retries that a vote needs without backoff. Two more arrivals come first, and set the pace.
const STEADY_RETRIES: u32 = 2;
/// That number doubles at most this many times, to 16×.
const DOUBLINGS_MAX: u32 = 4;
/// The backoff ends after this many sampling periods without a retry.
const CALM_PERIODS: u64 = 16;

/// What a replica has seen of its clients' retries.
#[derive(Debug, Default)]
pub(in crate::vsr) struct Retries {
    clients: VecMap<ClientId, Streak>,
    /// The first view that we voted to leave for a client. The fault may be the client's, so each view since doubles the
    /// retries that a vote needs.
    backoff_from: Option<u32>,
    backoff_until: u64,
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
    /// Votes if a client keeps retrying one request while the primary has no op. On the primary, a retry only
    /// prolongs the backoff.
    pub(super) fn watch_retries(&mut self, request: &Request, ctx: &mut Context<'_>) {
        #[cfg(test)]
        if self.mutations.planted == Some(crate::testing::PlantedBug::IgnoresRetries) {
            return;
        }
        let (now, client) = (self.timers.now(), request.client);
        // A vote takes three periods, so a primary with an op that we have not heard of has time to commit it.
        let period =
            u64::from((self.knobs.abdicate_ticks / 2).max(self.knobs.heartbeat_wait_ticks));
        let is_idle_backup =
            self.is_normal_backup() && !self.is_spare() && self.log.head() <= self.commit_max;
        let idle_since = self.phase.last_op.1.max(self.normal_since);

        let (retries, fresh) = (&mut self.retries, Streak::new(request, now));
        let streak = retries.clients.entry(client).or_default();
        if streak.request != fresh.request {
            *streak = fresh;
        }
        if now < streak.last_tick + period {
            return;
        }
        if streak.last_tick > retries.backoff_until {
            retries.backoff_from = None;
        }
        retries.backoff_until = now + CALM_PERIODS * period;
        if !is_idle_backup || streak.first_tick < idle_since {
            *streak = fresh;
            return;
        }

        let next_due = streak.extend(now);
        // A new configuration counts its views from 0 again.
        let view = self.view.count();
        let first_view = retries.backoff_from.unwrap_or(view).min(view);
        if streak.steady < STEADY_RETRIES << (view - first_view).min(DOUBLINGS_MAX) {
            return;
        }
        retries.backoff_from = Some(first_view);
        let ticks = u32::try_from(now - streak.first_tick).unwrap_or(u32::MAX);
        if !self.mutation_applies(Mutation::NeverAbdicates, ctx) {
            // The client tries the backups in turn, so the vote must outlast heartbeats for one more round.
            self.phase.vote_held_until = self.phase.vote_held_until.max(next_due);
            self.vote_to_leave(LeaveCause::ClientUnserved { client, ticks }, ctx);
        }
    }

    /// Notes the highest op that the primary has announced. A new one shows that it serves.
    pub(super) fn record_last_op(&mut self, op: Op) {
        if op > self.phase.last_op.0 {
            (self.phase.last_op, self.phase.vote_held_until) = ((op, self.timers.now()), 0);
        }
    }
}
