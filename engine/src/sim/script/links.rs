//! Dispatches the actions that affect network links and packets.

use crate::ids::{GroupId, Process};
use crate::scenario::{Links, Verb};
use crate::sim::network::verbs::NetworkRefusal;
use crate::sim::simulator::Simulator;

impl Simulator {
    /// The verbs of the network; the others change no link.
    pub(in crate::sim) fn change_links(
        &mut self,
        verb: Verb,
        group: Option<GroupId>,
    ) -> Result<(), NetworkRefusal> {
        let now = self.tick.0;
        match verb {
            Verb::Cut(links) => self.network.cut(links.from, links.to),
            Verb::Mute(links) => self.network.mute(links.from, links.to),
            Verb::Join(links) => self.network.join(links.from, links.to),
            Verb::Clog(links, ticks) => links
                .iter()
                .try_for_each(|(from, to)| self.network.clog(now, from, to, u64::from(ticks))),
            Verb::Delay(links, ticks) => links
                .iter()
                .try_for_each(|(from, to)| self.network.delay(from, to, ticks)),
            Verb::DelayExactly(links, ticks) => links
                .iter()
                .try_for_each(|(from, to)| self.network.delay_exactly(from, to, ticks)),
            Verb::Filter(links, kinds, op) => links
                .iter()
                .try_for_each(|(from, to)| self.network.filter(from, to, kinds, (group, op))),
            Verb::Hold(links, kinds, op) => links
                .iter()
                .try_for_each(|(from, to)| self.network.hold(from, to, kinds, (group, op))),
            Verb::Release(links) => self.release(links),
            Verb::Drop(name) => self.drop_packet(name.from, name.to, name.number),
            Verb::Dup(name) => self.duplicate_packet(name.from, name.to, name.number),
            Verb::Deliver(name) => {
                self.network
                    .deliver_packet(now, name.from, name.to, name.number)
            }
            Verb::Heal => {
                self.network.heal(now);
                Ok(())
            }
            Verb::Crash(_)
            | Verb::Restart(_)
            | Verb::Pause(_)
            | Verb::Resume(_)
            | Verb::Corrupt(..)
            | Verb::CorruptSnapshot(_)
            | Verb::CorruptSuperblock(..)
            | Verb::Punch(..)
            | Verb::Misdirect(..)
            | Verb::Tear(_)
            | Verb::Lie(..)
            | Verb::Slow(..)
            | Verb::Skew(..)
            | Verb::Write(..)
            | Verb::Enqueue(_)
            | Verb::Send(..)
            | Verb::ReadBack(_)
            | Verb::Read(..)
            | Verb::Warm(_)
            | Verb::Load(_)
            | Verb::Set(..)
            | Verb::Profile(_)
            | Verb::Luck(_)
            | Verb::Reseed(..)
            | Verb::Pick(..)
            | Verb::Settle
            | Verb::EndStory
            | Verb::Expect(..)
            | Verb::Never(..)
            | Verb::Mutate(..)
            | Verb::Create(_)
            | Verb::Delete(_)
            | Verb::Wipe(_)
            | Verb::FailSync(_)
            | Verb::FailRead(_)
            | Verb::Fill(..)
            | Verb::Boot(..) => Ok(()),
        }
    }

    /// Lets go what is held on any of these links.
    fn release(&mut self, links: Links) -> Result<(), NetworkRefusal> {
        let released = links
            .iter()
            .map(|(from, to)| self.network.release(from, to));
        let released: Vec<_> = released.collect();
        released.into_iter().reduce(Result::or).unwrap_or(Ok(()))
    }

    fn drop_packet(
        &mut self,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<(), NetworkRefusal> {
        let packet = self.network.drop_packet(from, to, number)?;
        self.push_dropped(from, to, &packet);
        Ok(())
    }

    fn duplicate_packet(
        &mut self,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<(), NetworkRefusal> {
        let now = self.tick.0;
        let cause = self.world.record.borrow().last_number();
        let report = self
            .network
            .duplicate_packet(now, from, to, number, cause)?;
        self.push_copy(from, to, report);
        Ok(())
    }
}
