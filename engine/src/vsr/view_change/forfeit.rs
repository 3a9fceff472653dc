//! Forfeiting a view (protocol section 4). A candidate primary that is a checkpoint behind would need state
//! transfer first, so it yields to the next candidate. This is the only case where a replica advances the
//! view alone. After a full round of views without a primary, it accepts the role and fetches the snapshot as
//! primary.

use crate::ids::{Op, ReplicaId};
use crate::vsr::events::note::Note;
use crate::vsr::events::reason::EnterCause;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::status::Status;

impl Replica {
    /// Passes the turn if `by` has a checkpoint that we cannot reach with what we hold; whether it
    /// did.
    pub(in crate::vsr) fn forfeits_to(
        &mut self,
        by: ReplicaId,
        checkpoint: Op,
        ctx: &mut Context<'_>,
    ) -> bool {
        let is_next = self.status == Status::ViewChange && self.is_primary();
        let has_had_a_round = self.failed_views >= u32::from(self.roster.replica_count);
        let ours = self.reach();
        let is_behind = is_next && !has_had_a_round && checkpoint > ours;
        if !is_behind || self.skips(Mutation::TurnTakenBehind, ctx) {
            return false;
        }
        ctx.note(Note::Forfeited {
            view: self.view,
            ours,
            theirs: checkpoint,
            by,
        });
        let next = self.view.next();
        self.enter_view(next, EnterCause::Forfeit, ctx);
        true
    }
}
