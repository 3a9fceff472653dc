//! The part of the [gate](crate::protocol::gate) that keeps configurations apart, and spares out of them.
//!
//! | The sender is | What counts, besides Ping, Pong, StateChunk and the messages of a rebuild |
//! |---|---|
//! | in an earlier configuration | RequestStateChunk. RequestPrepares, if our snapshot is corrupt |
//! | in a later configuration | The offer of a snapshot of that configuration. An entry counts for a [replay](super::replay) |
//! | a spare | Requests for the view, entries and snapshots, with which a wiped spare is rebuilt. The offer of a handover's snapshot |
//! | a member, and the receiver a spare | Requests for a snapshot and its chunks. An offer, if its own snapshot is corrupt |
//!
//! A wiped replica has no configuration to keep apart. To it, a later configuration is a later view.

use crate::protocol::events::reason::Ignored;
use crate::protocol::message::Message;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica, Sender};

impl Replica {
    /// Returns whether a message counts, or `None` if that depends only on its age.
    pub(in crate::protocol) fn passes_between_configurations(
        &mut self,
        sender: Sender,
        message: &Message,
        ctx: &mut Context<'_>,
    ) -> Option<bool> {
        use Message as M;
        if !sender.view.is_packed() && !self.view.is_packed() {
            return None;
        }
        let (theirs, ours) = (sender.view.configuration(), self.view.configuration());
        if theirs > ours {
            self.on_later_view(sender.view, ctx);
        }
        if self.is_rebuilding() {
            return None;
        }
        let is_from_spare = !self.members().contains(sender.replica);
        let is_to_spare = theirs == ours && self.is_spare();
        // Whether the message counts at any age, and whether a spare may send it to a member.
        let (always_counts, is_open_to_spares) = match message {
            M::Ping { .. }
            | M::Pong { .. }
            | M::StateChunk { .. }
            | M::RequestRebuild
            | M::ClaimIncarnation { .. }
            | M::RebuildAnswer { .. }
            | M::RebuildOffer { .. }
            | M::ClaimAnswer { .. } => return None,
            M::RequestStateChunk { .. } => (theirs < ours || is_to_spare, true),
            M::RequestStateTransfer { .. } => (is_to_spare, true),
            M::StateTransferTarget(target) => {
                // The snapshot of a handover belongs to every history of its configuration.
                let is_first = is_from_spare && target.header.hands_over_to().is_some();
                let is_theirs = target.header.view_after().configuration() == theirs;
                let is_usable = is_first || self.can_restore_spare(sender.view, &target.header);
                (
                    is_theirs && (theirs > ours || theirs == ours && is_usable),
                    false,
                )
            }
            M::RequestPrepares { .. } => (theirs < ours && !self.has_checkpoint_state(), true),
            M::RequestStartView { .. } => (false, true),
            M::RepairPrepare { prepare } if theirs != ours || is_to_spare => {
                self.keep_for_replay(prepare, ctx);
                (false, false)
            }
            M::Prepare { .. }
            | M::PrepareOk { .. }
            | M::Commit { .. }
            | M::CommitSynced { .. }
            | M::StartViewChange
            | M::DoViewChange(_)
            | M::StartView(_)
            | M::RepairPrepare { .. }
            | M::RepairDone { .. }
            | M::Request(_)
            | M::Reply(_)
            | M::Eviction { .. }
            | M::Login(_)
            | M::LoginReply { .. } => (false, false),
        };
        let reason = if always_counts {
            return Some(true);
        } else if theirs != ours {
            self.tell_configuration(sender, ctx);
            Ignored::OtherConfiguration { theirs, ours }
        } else if is_to_spare {
            let spare = self.config.replica;
            Ignored::NotMember { spare }
        } else if !is_from_spare
            || is_open_to_spares
            || self.mutation_applies(Mutation::CountNonMembers, ctx)
        {
            return None;
        } else {
            let spare = sender.replica;
            Ignored::NotMember { spare }
        };
        sender.ignore(reason, ctx);
        Some(false)
    }
}
