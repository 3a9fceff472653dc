//! A wiped replica's part in a view change of a `replicated` group. It reports its log without counting towards a
//! quorum, after it has promised to fetch nothing more from older views. `docs/replicated.md` has the safety argument,
//! and `recovery/rebuilding/model.rs` checks it.
//!
//! A RequestRebuild must not count as an empty log instead. Suppose that R2's request is delayed, and R2 is rebuilt
//! through a retry. R0 and R2 commit an op, then R0 restarts and loses it. R1 would merge its own log, R0's and the
//! stale request, and truncate an op that R2 still holds and may have executed.

use crate::ids::View;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::EnterCause;
use crate::protocol::message::DoViewChange;
use crate::protocol::replica::assertions::precondition;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::timeout::Timer;

impl Replica {
    /// Whether a view change may be waiting for this wiped replica. After a peer loses acked ops,
    /// the merge needs every replica's log, while the rebuild needs the merge to produce a primary.
    pub(in crate::protocol) fn should_promise_view(&self, view: View, dvc: &DoViewChange) -> bool {
        let would_lead = view.primary(self.config.replica_count) == self.config.replica;
        let is_member = view
            .members(self.config.replica_count)
            .contains(self.config.replica);
        let may_promise = self.is_rebuilding() && self.knows_own_incarnation() && is_member;
        may_promise && !dvc.trusted && view > self.view && !would_lead
    }

    /// Abandons any rebuild in an older view, and persists the sender's view. Our log is sent once that is
    /// durable, so it cannot be outdated by anything that we fetch or ack later.
    pub(in crate::protocol) fn promise_view(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.is_rebuilding() && sender.view > self.view,
            "only a wiped replica may promise a view, and only a higher one"
        );
        ctx.emit(ProtocolEvent::ViewEntered {
            from: self.view,
            view: sender.view,
            cause: EnterCause::Pulled {
                by: sender.replica,
                kind: sender.kind,
            },
        });

        self.rebuild.abandon();
        self.reset_for_view(sender.view, ctx);
        self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        self.write_superblock(ctx);
    }

    /// Whether this wiped replica has promised a view whose merge may need its log.
    pub(in crate::protocol) fn has_promised_view(&self) -> bool {
        self.acks_from_memory() && self.is_rebuilding() && self.log_view < self.view
    }
}
