//! Forfeiting a view (protocol section 4). A candidate primary that is a checkpoint behind would need state
//! transfer first, so it yields to the next candidate. Apart from stepping down, only here does a replica advance the
//! view alone. After a full round of views without a primary, it accepts the role and fetches the snapshot as
//! primary.

use crate::ids::{Op, ReplicaId};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::EnterCause;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::status::Status;

impl Replica {
    /// Gives up our turn as primary if our log ends before `by`'s checkpoint. Returns true if so.
    pub(in crate::protocol) fn forfeit_if_behind(
        &mut self,
        by: ReplicaId,
        checkpoint: Op,
        ctx: &mut Context<'_>,
    ) -> bool {
        let is_candidate = self.status() == Status::ViewChange && self.is_primary();
        let full_round_failed = self.failed_views >= u32::from(self.member_count());
        let ours = self.executable_through();
        let is_behind = is_candidate && !full_round_failed && checkpoint > ours;
        // The candidates after a chosen successor may be down.
        if !is_behind
            || self.may_be_chosen_successor()
            || self.mutation_applies(Mutation::NeverForfeitView, ctx)
        {
            return false;
        }
        ctx.emit(ProtocolEvent::Forfeited {
            view: self.view,
            ours,
            theirs: checkpoint,
            by,
        });
        let next = self.view.next();
        self.transition_to_view_change(next, EnterCause::Forfeit, ctx);
        true
    }
}
