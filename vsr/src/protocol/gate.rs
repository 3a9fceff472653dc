//! The gate that every message from a replica passes before its handler sees it. The network may deliver any message
//! at any later time, so a handler can rely on what the table in section 9 of `docs/protocol.md` says, and on nothing else
//! about a message's age.
//!
//! If the members have changed, or there are spares, a message first passes `membership/gate.rs`.
//!
//! A snapshot from a newer view is refused so that no replica's state is ever ahead of its view. Every log that it
//! adopts later then contains that state.
//!
//! A DoViewChange can also become stale after it has passed, when its sender turns out to have been wiped. The merge
//! checks that each time it runs.

use crate::ids::View;
use crate::protocol::events::reason::Ignored;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{Message, StartView};
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica, Sender};

impl Replica {
    /// Returns whether a message is current. A stale one that shows either side to be in an old view starts its
    /// catching up.
    pub(super) fn passes_gate(
        &mut self,
        sender: Sender,
        message: &Message,
        ctx: &mut Context<'_>,
    ) -> bool {
        use MessageKind::{
            Commit, DoViewChange, RequestPrepares, RequestStateTransfer, StartViewChange,
        };
        if let Some(passes) = self.passes_between_configurations(sender, message, ctx) {
            return passes;
        }
        let Some(reason) = self.staleness(sender, message, ctx) else {
            return true;
        };
        sender.ignore(reason, ctx);
        #[cfg(feature = "testing")]
        self.keep_stale_offer_if_planted(sender, message);
        match (reason, sender.kind) {
            (Ignored::NewerView { .. }, _) => self.request_newer_view(sender, ctx),
            // A replica repeats these for as long as it knows of no newer view.
            (
                Ignored::OlderView { .. },
                Commit | StartViewChange | DoViewChange | RequestPrepares | RequestStateTransfer,
            ) => self.peer_in_older_view = Some(sender.replica),
            _ => {}
        }
        false
    }

    fn staleness(
        &self,
        sender: Sender,
        message: &Message,
        ctx: &mut Context<'_>,
    ) -> Option<Ignored> {
        let (view, ours) = (sender.view, self.view);
        let older = self.sent_in_older_view(view);
        let newer = (view > ours).then_some(Ignored::NewerView { view, ours });
        match message {
            Message::Prepare { .. } => newer.or(older.filter(|_| {
                !(self.is_normal_backup()
                    && self.mutation_applies(Mutation::AcceptOldViewPrepare, ctx))
            })),
            Message::PrepareOk { .. } => {
                newer.or(older.filter(|_| !self.mutations.contains(Mutation::CountStaleAcks)))
            }
            Message::Commit { .. } => newer.or(older),
            Message::StartViewChange if view == ours => self.sent_before_wipe(sender),
            Message::StartViewChange | Message::DoViewChange(_) => older,
            Message::StartView(_) if self.is_rebuilding() => Some(self.wrong_status()),
            Message::StartView(start) => older
                .filter(|_| self.refuses_older_view(view, self.mutations))
                .or_else(|| self.for_other_incarnation(sender, start))
                .or_else(|| {
                    let (head, ours) = (start.head(), self.log.head());
                    self.has_entered_beyond(head)
                        .then_some(Ignored::NothingNew { head, ours })
                }),
            Message::RequestPrepares { .. }
            | Message::RepairPrepare { .. }
            | Message::RepairDone { .. }
            | Message::RequestStateTransfer { .. }
            | Message::RequestStateChunk { .. } => newer
                .or(older)
                .filter(|_| !self.shares_history_with(view, ctx)),
            Message::StateTransferTarget(_) => {
                newer.or_else(|| older.filter(|_| !self.shares_history_with(view, ctx)))
            }
            Message::RequestRebuild => self.sent_before_wipe(sender),
            Message::RebuildAnswer { answers, .. } => self.for_other_rebuild(*answers, None),
            Message::ClaimAnswer { answers, nonce, .. } => {
                self.for_other_rebuild(*answers, Some(*nonce))
            }
            Message::RebuildOffer { nonce, log, .. } => self.for_other_rebuild(log.answers, *nonce),
            Message::StateChunk { .. }
            | Message::RequestStartView { .. }
            | Message::ClaimIncarnation { .. }
            | Message::CommitSynced { .. }
            | Message::Ping { .. }
            | Message::Pong { .. } => None,
            Message::Request(_)
            | Message::Reply(_)
            | Message::Eviction { .. }
            | Message::Login(_)
            | Message::LoginReply { .. } => Some(Ignored::Foreign),
        }
    }

    /// A message from an older view is ignored. Its primary has been deposed, so an ack of its Prepare could commit
    /// an op that the current view does not have.
    fn sent_in_older_view(&self, view: View) -> Option<Ignored> {
        let ours = self.view;
        (view < ours).then_some(Ignored::OlderView { view, ours })
    }

    fn sent_before_wipe(&self, sender: Sender) -> Option<Ignored> {
        let answers = sender.incarnation;
        let ours = self.min_incarnations[usize::from(sender.replica.0)];
        (answers < ours).then_some(Ignored::OtherIncarnation { answers, ours })
    }

    /// A StartView that was sent before a restart may lack ops that the replica acked later.
    fn for_other_incarnation(&self, sender: Sender, start: &StartView) -> Option<Ignored> {
        let (answers, ours) = (start.answers, self.incarnation);
        let is_stale = self.is_recovering()
            && answers.0 > 0
            && !self.covers_all_acked(sender.view, start, self.mutations);
        is_stale.then_some(Ignored::OtherIncarnation { answers, ours })
    }
}
