//! Replacing a primary that serves nobody (protocol section 4). One that gets no request has no op to abdicate for, and
//! its heartbeats would prevent a view change forever. Only the backups see its clients retry.

use crate::ids::{Op, RequestNumber, View};
use crate::vsr::events::reason::LeaveCause;
use crate::vsr::message::Request;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica};

/// A backup's record of the last request that a client has sent to it.
#[derive(Debug, Default)]
pub(in crate::vsr) struct Retries {
    request: (Op, RequestNumber),
    /// When it first arrived after the primary's last op, and when it last arrived.
    ticks: Option<(u64, u64)>,
    /// The views that we have voted to leave because of it.
    views: Vec<View>,
}

impl Replica {
    /// Votes if a client has retried one request for a whole timeout, in which the primary had no op.
    pub(super) fn watch_retries(&mut self, request: &Request, ctx: &mut Context<'_>) {
        if !self.is_normal_backup() || self.is_spare() || self.log.head() > self.commit_max {
            return;
        }
        let (now, view, id) = (
            self.timers.now(),
            self.view,
            (request.session, request.request),
        );
        let idle_since = self.phase.last_op.1.max(self.normal_since);
        let retries = self.retries.entry(request.client).or_default();
        if retries.request != id {
            (retries.request, retries.ticks, retries.views) = (id, None, Vec::new());
        }
        let (first, last) = retries
            .ticks
            .filter(|it| it.0 >= idle_since)
            .unwrap_or((now, now));
        retries.ticks = Some((first, now));
        // If every member has had its turn, the fault is the client's.
        let count = self.config.replica_count;
        let is_same_primary = |it: &View| *it != view && it.primary(count) == view.primary(count);
        // A primary may have an op that we have not heard of, so it gets most of the time that it has to commit one.
        let silence = self.knobs.heartbeat_wait_ticks;
        let ticks = silence.max(self.knobs.abdicate_ticks.saturating_sub(silence));
        if now < first + u64::from(ticks) || retries.views.iter().any(is_same_primary) {
            return;
        }
        retries.views.push(view);
        retries.views.dedup();
        if !self.mutation_applies(Mutation::NeverAbdicates, ctx) {
            // The client tries the backups in turn, so the vote must outlast heartbeats for one more round.
            self.phase.vote_held_until = self.phase.vote_held_until.max(now + (now - last));
            let client = request.client;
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
