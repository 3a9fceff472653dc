//! The next wake-up of the story, user actions, supervisors and clients. Most ticks have only network and
//! disk work, and skip polling these.

use crate::ids::{ClientId, Tick};
use crate::process_set::members;
use crate::sim::client::Client;
use crate::sim::simulator::Simulator;

/// Who may act next. By default that is not known, and all are asked.
#[derive(Clone, Copy, Debug, Default)]
pub struct Hands {
    /// Nobody acts before this tick, but for what the load and the dice decide in each.
    pub(in crate::sim) due: Tick,
    /// The clients that the load may have ask at any moment, a bit each.
    free: u8,
    /// Those whom a full load would have ask in each tick, and who wait for answers.
    waiting: u8,
    /// No dice are rolled.
    pub(in crate::sim) do_dice_rest: bool,
}

impl Simulator {
    /// Whether nobody acts in this tick. The dice are rolled for that; what they want is on the agenda.
    pub(in crate::sim) fn do_hands_rest(&mut self) -> bool {
        let act = self.run.acts.get(self.acts_done);
        let do_rest = self.tick < self.hands.due
            && act.is_none_or(|act| act.tick > self.tick)
            && !self.roll()
            && !self.does_load_ask(self.tick);
        if do_rest {
            self.pass_waiting(1);
        }
        do_rest
    }

    /// Whether the load has anybody ask in a tick, as things stand.
    pub(in crate::sim) fn does_load_ask(&self, tick: Tick) -> bool {
        let mut free = clients_of(self.hands.free);
        free.any(|client| self.generator.wants(tick, client))
    }

    /// A full load asks those who wait in vain for so many ticks.
    pub(in crate::sim) fn pass_waiting(&mut self, ticks: u64) {
        for client in clients_of(self.hands.waiting) {
            self.generator.pass(client, ticks);
        }
    }

    /// Something changed that may let somebody act.
    pub(in crate::sim) fn wake_hands(&mut self) {
        self.hands = Hands::default();
    }

    /// All who could act in this tick have: finds out when somebody may again.
    pub(in crate::sim) fn let_hands_rest(&mut self) {
        let do_dice_rest =
            self.network.do_dice_rest() && self.do_disks_rest() && self.run.faults.power_rests();
        let workload = &self.run.workload;
        let is_load_full = workload.load_per_million >= 1_000_000;
        let free = self.clients.iter().filter(|client| !self.is_held(client));
        let free = free.fold(0, |free, client| free | 1 << client.id().0);
        // Those look at the cluster in every tick, or draw in every tick.
        let is_busy = self.warming.is_some() || self.is_story_watching() || workload.shell;
        if is_busy || is_load_full && self.clients.iter().any(|it| self.may_load_ask(it)) {
            self.hands = Hands {
                do_dice_rest,
                ..Hands::default()
            };
            return;
        }
        let supervisors = self.places.iter().filter_map(|place| place.starts_again);
        let clients = self.clients.iter().map(Client::next_due);
        let due = supervisors.chain(clients).min();
        self.hands = Hands {
            due: due.unwrap_or(Tick(u64::MAX)),
            free: if is_load_full { 0 } else { free },
            waiting: if is_load_full { free } else { 0 },
            do_dice_rest,
        };
    }

    /// Whether a client asks nothing new, since it waits for an answer and asks one thing at a time.
    pub(in crate::sim) fn is_held(&self, client: &Client) -> bool {
        self.run.workload.serial && !client.is_idle()
    }
}

/// The clients whose bits are set.
fn clients_of(bits: u8) -> impl Iterator<Item = ClientId> {
    members(u32::from(bits)).map(ClientId)
}
