//! Stepping down (protocol section 4): at the operator's request, a primary leaves its view without waiting for a
//! timeout, once a [survey](super::survey) has found a successor. Its DoViewChange pulls the backups into that successor's
//! view. Entering a view promises nothing but to leave the earlier ones, so it is safe at any time.

use super::Obstacle;
use crate::ids::View;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::EnterCause;
use crate::protocol::message::Message;
use crate::protocol::replica::{Context, Replica, Sender};

/// A request lapses after this many rounds, and half of the view change timeout. It must not strike long after it was made.
const ROUNDS_MIN: u32 = 3;

/// The operator's last request to step down.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum StepDown {
    #[default]
    None,
    Pending,
    Refused(View, Obstacle),
}

impl Replica {
    pub(in crate::protocol) fn on_step_down(&mut self) {
        if self.is_normal_primary() {
            self.set_step_down(StepDown::Pending);
        }
    }

    fn set_step_down(&mut self, state: StepDown) {
        (self.membership.step_down, self.membership.survey) = (state, None);
    }

    pub fn is_stepping_down(&self) -> bool {
        self.membership.step_down == StepDown::Pending
    }

    /// Why this replica is still the primary, although it was asked to step down.
    pub fn step_down_obstacle(&self) -> Option<Obstacle> {
        match self.membership.step_down {
            StepDown::Refused(view, obstacle) if view == self.view => Some(obstacle),
            _ => None,
        }
    }

    pub(super) fn step_down_if_ready(&mut self, ctx: &mut Context<'_>) {
        if !self.is_primary() {
            return self.set_step_down(StepDown::None);
        }
        if !self.accepts_requests() {
            return;
        }
        if self.member_count() == 1 {
            return self.refuse_step_down(Obstacle::OnlyMember, ctx);
        }
        self.continue_survey(self.members(), ctx);
        let ticks = u64::from(self.knobs.view_change_wait_ticks / 2);
        if let Some(view) = self.ready_successor() {
            self.step_down_to(view, ctx);
        } else if let Some(survey) = self.survey()
            && let Some(obstacle) = survey.obstacle
            && survey.rounds >= ROUNDS_MIN
            && self.timers.now() >= survey.began_at + ticks
        {
            self.refuse_step_down(obstacle, ctx);
        }
    }

    /// After an abdication, skips to the backup that could hand over. The next one in turn may be down.
    pub(in crate::protocol) fn make_way_for_handover(&mut self, ctx: &mut Context<'_>) {
        if let Some(view) = self.survey().and_then(|it| it.fitter_view)
            && self.has_wish()
            && !self.is_sealed()
        {
            self.step_down_to(view, ctx);
        }
    }

    fn refuse_step_down(&mut self, obstacle: Obstacle, ctx: &mut Context<'_>) {
        let view = self.view;
        self.set_step_down(StepDown::Refused(view, obstacle));
        ctx.emit(ProtocolEvent::StepDownRefused { view, obstacle });
    }

    fn step_down_to(&mut self, view: View, ctx: &mut Context<'_>) {
        // The DoViewChange needs an fsync, so a primary with a slow disk asks the backups to go ahead.
        let own = self.config.replica;
        if (self.survey()).is_some_and(|it| !it.findings.quick.contains(own)) {
            let ping = Message::Ping {
                wanted: view,
                is_decided: false,
                nonce: 0,
                round: None,
            };
            self.broadcast(&ping, ctx);
        }
        self.set_step_down(StepDown::None);
        let clients = self.waiting_clients();
        self.transition_to_view_change(view, EnterCause::StepDown, ctx);
        self.begin_redirecting(&clients, ctx);
    }

    /// Enters the view that a Ping names, if our primary has left for it.
    pub(super) fn follow_step_down(&mut self, sender: Sender, view: View, ctx: &mut Context<'_>) {
        let is_from_primary = (sender.replica, sender.view) == (self.primary(), self.view);
        if is_from_primary && view > self.view && view.base() == self.view.base() && self.can_vote()
        {
            self.transition_to_view_change(view, EnterCause::StepDown, ctx);
        }
    }
}
