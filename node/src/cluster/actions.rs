//! Applies an action to processes, files, the relay or clients.

use std::rc::Rc;

use anyhow::{Context, Result, anyhow, bail, ensure};
use engine::journal::{self, Block, COPIES, Zone, open_superblock};
use engine::machine::codec::Command;
use engine::scenario::{GroupCondition, GroupName, Predicate, ReplicaPredicate, WalPart};
use engine::shard::encoding::HEADER_BYTES;
use engine::sim::shared;
use engine::{Action, ClientId, GroupId, Op, ReplicaId, Run, Setting, Verb};

use super::harness::Harness;
use crate::wire::{Control, Ticket};

const CRASH_NOTICE: &str =
    "A crash was played as kill -9: a process cannot cut the power, so unsynced writes survive.";

impl Harness {
    /// Fails with the reason if the action is impossible now.
    pub(super) fn apply(&mut self, action: Action) -> Result<()> {
        let group = self.group(action.group)?;
        let (verb, began) = (action.verb, self.micros());
        match self
            .relay
            .apply(self.now, verb, action.group.map(|_| group))
        {
            Some(applied) => applied?,
            None => self.dispatch(verb, group)?,
        }
        self.measured.on_action(began, verb);
        Ok(())
    }

    fn group(&self, name: Option<GroupName>) -> Result<GroupId> {
        let name = name.unwrap_or(GroupName::Partition(0));
        let group = match name {
            GroupName::Metadata => self.groups.first(),
            GroupName::Partition(index) => self.groups.get(usize::from(index) + 1),
        };
        group
            .copied()
            .with_context(|| format!("group {name} does not exist"))
    }

    /// Whether the processes have come as far as a condition about members says. Any other is left to the simulator.
    pub(super) fn has_reached(&self, GroupCondition { condition, group }: GroupCondition) -> bool {
        let (Ok(group), Some(wanted)) = (self.group(group), self.measured.wanted_members) else {
            return true;
        };
        self.survey(|survey| {
            let (view, mut all) = (survey.view(group), survey.in_group(group));
            match (condition.claim, condition.is_denied) {
                (Predicate::Reconfigured, false) => survey.obstacle(wanted).is_none(),
                (Predicate::Configuration(number), false) => view.configuration() >= number,
                // A whole handover can pass between two polls.
                (Predicate::Sealed, false) => {
                    all.any(|(_, it)| it.is_sealed)
                        || view.members(self.run.cluster.replicas) == wanted
                }
                (Predicate::Sealed, true) => !all.any(|(_, it)| it.is_sealed),
                (Predicate::Replica(id, it), is_denied) if it.what == ReplicaPredicate::Member => {
                    all.any(|(other, it)| other == id && !it.is_spare) != is_denied
                }
                _ => true,
            }
        })
    }

    /// Acts as `vsr-node members` does, for the rest of the run.
    pub(super) fn repeat_wanted_members(&self) {
        if let Some(wanted) = self.measured.wanted_members
            && let Ok(view) = self.survey(|it| it.request_for(wanted))
        {
            for id in self
                .processes
                .ids()
                .filter(|&id| !self.processes.is_paused(id))
            {
                self.processes
                    .send_control(id, &Control::WantConfiguration(view, Ticket::default()));
            }
        }
    }

    /// Has an arm for each verb that the engine's table marks as `+real`.
    fn dispatch(&mut self, verb: Verb, group: GroupId) -> Result<()> {
        let processes = &mut self.processes;
        match verb {
            Verb::Kill(id) | Verb::Pause(id) | Verb::ReadLocal(_, id) if !processes.is_up(id) => {
                bail!("R{id} is down")
            }
            Verb::Restart(id) | Verb::Wipe(id) if processes.is_up(id) => bail!("R{id} is running"),
            Verb::Kill(id) => processes.kill(id),
            Verb::Crash(id) => {
                processes.kill(id);
                self.note(CRASH_NOTICE.to_owned());
            }
            Verb::Restart(id) => processes.spawn(id)?,
            Verb::FailRegion(region, fails) => {
                let regions = self.run.regions;
                for id in processes.ids() {
                    if regions.region_of(id.into()) == region && self.processes.is_up(id) == fails {
                        let verb = if fails { Verb::Crash } else { Verb::Restart };
                        self.dispatch(verb(id), group)?;
                    }
                }
            }
            Verb::Pause(id) => processes.set_paused(id, true)?,
            Verb::Resume(id) => processes.set_paused(id, false)?,

            // The measurements record the members, and every tick asks for them.
            Verb::Members(wanted) => drop(self.survey(|it| it.request_for(wanted))?),
            Verb::StepDown(id) => {
                let groups = &processes.statuses()[usize::from(id.0)];
                ensure!(!processes.is_paused(id), "R{id} is paused");
                ensure!(
                    groups.iter().any(|it| it.is_primary),
                    "R{id} is not a primary"
                );
                processes.send_control(id, &Control::StepDown);
            }

            Verb::Wipe(id) => processes.wipe(id)?,
            Verb::Slow(id, factor) => processes.slow_factors[usize::from(id.0)] = factor,
            Verb::Corrupt(id, op, part) => {
                self.corrupt(id, self.wal_addresses(id, group, op, part))?
            }
            Verb::CorruptSnapshot(id) => self.corrupt(id, self.snapshot_address(id, group))?,
            Verb::CorruptSuperblock(id, copy) => {
                self.corrupt(id, [journal::address(group, Zone::Superblock, copy.into())])?;
            }

            Verb::Write(client, target) => self.write(client, group, target)?,
            Verb::Enqueue(client) => self.write(client, group, None)?,
            Verb::Warm(writes) => {
                for client in (0..self.run.cluster.clients).map(ClientId) {
                    (0..writes).try_for_each(|_| self.write(client, group, None))?;
                }
            }
            Verb::Send(client, text) => self.request(
                client,
                group,
                engine::machine::codec::send_pinned(text.as_str()),
                None,
            )?,
            Verb::Read(client, target) => {
                let body = self.next_poll(client, group);
                self.request(client, group, body, target)?;
            }
            Verb::ReadBack(client) => {
                self.request(client, group, Command::PollPinned.encode(), None)?
            }
            Verb::ReadLocal(_, id) => {
                let body = Command::PollPinned.encode().to_vec();
                processes.send_control(id, &Control::RequestLocalRead(group, body));
            }

            Verb::Load(rate) => self.configure(|run| Setting::Load.write(rate, run))?,
            Verb::Set(setting, value) => self.configure(|run| setting.write(value, run))?,
            Verb::Mutate(mutation, on) => {
                self.configure(|run| run.mutations = run.mutations.with(mutation, on))?
            }
            Verb::Profile(profile) => self.configure(|run| {
                let ordered = run.faults.network.ordered;
                run.set_profile(profile);
                run.faults.network.ordered = ordered;
            })?,

            // These have had their effect in the simulator, which chose the actions and their ticks.
            Verb::Expect(..)
            | Verb::Never(..)
            | Verb::EndStory
            | Verb::Luck(_)
            | Verb::Reseed(..) => {}
            _ => bail!("vsr-node has no implementation of it"),
        }
        Ok(())
    }

    fn corrupt(&self, id: ReplicaId, addresses: impl IntoIterator<Item = u64>) -> Result<()> {
        let layout = self.processes.layout(id);
        // A second flip would repair the block.
        let mut intact = Vec::from_iter(addresses);
        intact.retain(|&address| layout.inspect(address).block().is_some());
        ensure!(!intact.is_empty(), "R{id}'s disk has no such intact block");
        let flip = |address| layout.flip(address, HEADER_BYTES);
        Ok(intact.into_iter().try_for_each(flip)?)
    }

    fn wal_addresses(&self, id: ReplicaId, group: GroupId, op: Op, part: WalPart) -> Vec<u64> {
        let zones: &[_] = match part {
            WalPart::Prepare => &[Zone::Prepares],
            WalPart::Header => &[Zone::Headers],
            WalPart::Both => &[Zone::Prepares, Zone::Headers],
        };
        let layout = self.processes.layout(id);
        let slot = journal::slot(op, layout.wal_slots);
        let holds_op = |&at: &u64| layout.inspect(at).block().and_then(|it| it.op()) == Some(op);
        let addresses = zones
            .iter()
            .map(|&zone| journal::address(group, zone, slot));
        addresses.filter(holds_op).collect()
    }

    fn snapshot_address(&self, id: ReplicaId, group: GroupId) -> Option<u64> {
        let layout = self.processes.layout(id);
        let copies = (0..COPIES).map(|copy| journal::address(group, Zone::Superblock, copy));
        let copies = copies.map(|address| layout.inspect(address).and_then(Block::superblock));
        let checkpoint = &open_superblock(&copies.collect::<Vec<_>>())
            .ok()?
            .checkpoint;
        let address = journal::address(group, Zone::Snapshots, checkpoint.place);
        (checkpoint.op() > Op(0)).then_some(address)
    }

    fn write(&mut self, id: ClientId, group: GroupId, target: Option<ReplicaId>) -> Result<()> {
        let body = self.generator.next_send(id);
        self.request(id, group, body, target)
    }

    /// A request without a target waits its turn, because a real client may be busy when the simulated one was not.
    pub(super) fn request(
        &mut self,
        id: ClientId,
        group: GroupId,
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
    ) -> Result<()> {
        let (client, mut effects) = (&mut self.clients[usize::from(id.0)], Vec::new());
        match target {
            None => client.enqueue(self.now, group, body, &mut effects),
            Some(_) => client
                .submit(self.now, group, body, target, &mut effects)
                .map_err(|reason| anyhow!("{reason}"))?,
        }
        self.perform(id, effects);
        Ok(())
    }

    fn configure(&mut self, change: impl FnOnce(&mut Run)) -> Result<()> {
        let mut run = self.run.clone();
        change(&mut run);
        run.validate()?;
        self.relay.configure(&run);
        shared::configure_clients(&mut self.clients, &mut self.generator, &run);
        self.run = run;
        Ok(())
    }
}
