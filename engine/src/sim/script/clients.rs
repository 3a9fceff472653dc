//! Actions that make a client send requests: reads, writes, topic partition changes and warm-up.

use std::rc::Rc;

use crate::ids::{ClientId, GROUP_METADATA, GroupId, ReplicaId};
use crate::machine::metadata::{Command, TopicPath};
use crate::sim::simulator::Simulator;

/// Writes that warm a cluster up: so many of each client, then all replicas execute them.
#[derive(Clone, Debug)]
pub struct Warming {
    group: GroupId,
    left: Vec<u32>,
}

impl Simulator {
    pub(super) fn ask(
        &mut self,
        (client, group): (ClientId, GroupId),
        target: Option<ReplicaId>,
        write: bool,
    ) {
        let body = match (group, write) {
            (_, true) => self.next_write(client, group),
            (GROUP_METADATA, false) => Command::GetCatalogue.encode(),
            (_, false) => {
                let known = self.world.record.borrow().auditors.known(group);
                self.generator.next_poll(client, known)
            }
        };
        if write {
            self.track(client, group, &body);
        }
        self.submit_as((client, group), body, target);
    }

    /// What a client writes when it is told to: messages to a partition, to the metadata group a topic
    /// without partitions, which changes the catalogue and nothing else.
    pub(super) fn next_write(&mut self, client: ClientId, group: GroupId) -> Rc<[u8]> {
        let durability = self.run.workload.durability;
        match group {
            GROUP_METADATA => self.generator.next_create_topic(client, durability, 0),
            _ => self.generator.next_send(client),
        }
    }

    fn track(&self, client: ClientId, group: GroupId, body: &Rc<[u8]>) {
        let tracker = &mut self.world.record.borrow_mut().tracker;
        tracker.track(self.tick, client, group, Rc::clone(body));
    }

    pub(super) fn enqueue(&mut self, client: ClientId, group: GroupId, body: Rc<[u8]>) {
        self.track(client, group, &body);
        let mut effects = Vec::new();
        if let Some(asker) = self.clients.get_mut(usize::from(client.0)) {
            asker.enqueue(self.tick, group, body, &mut effects);
        }
        self.perform_client(client, &mut effects);
    }

    /// One partition more or less of the topic that a cluster is formatted with.
    pub(super) fn ask_for_partition(&mut self, client: ClientId, more: bool) {
        let (of, count) = (TopicPath::FIRST, 1);
        let command = if more {
            Command::CreatePartitions { of, count }
        } else {
            Command::DeletePartitions { of, count }
        };
        self.submit_as((client, GROUP_METADATA), command.encode(), None);
    }

    fn submit_as(
        &mut self,
        (client, group): (ClientId, GroupId),
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
    ) {
        let mut effects = Vec::new();
        let tick = self.tick;
        if let Some(asker) = self.clients.get_mut(usize::from(client.0)) {
            // Checked before: it is ready and the replica exists.
            let _ = asker.submit(tick, group, body, target, &mut effects);
        }
        self.perform_client(client, &mut effects);
    }

    pub(super) fn start_warming(&mut self, group: GroupId, writes: u32) {
        self.warming = Some(Warming {
            group,
            left: vec![writes; self.clients.len()],
        });
    }

    /// Lets warming clients write; whether warming is over.
    pub(in crate::sim) fn warm_clients(&mut self) {
        let Some(mut warming) = self.warming.take() else {
            return;
        };
        let group = warming.group;
        if !self.groups.contains(&group) {
            return;
        }
        if self.settle.is_some() {
            warming.left.fill(0);
        }
        let mut is_done = true;
        for (place, left) in (0_u8..).zip(&mut warming.left) {
            let client = ClientId(place);
            let is_ready = self.clients[usize::from(place)].is_ready(group);
            if *left > 0 && is_ready {
                *left -= 1;
                let body = self.next_write(client, group);
                self.submit_as((client, group), body, None);
            }
            is_done &= *left == 0 && self.clients[usize::from(place)].is_ready(group);
        }
        if !is_done || !self.have_all_executed(group) {
            self.warming = Some(warming);
        }
    }

    fn have_all_executed(&self, group: GroupId) -> bool {
        let mut heads = self
            .members
            .iter()
            .filter(|member| member.group == group && member.up && !member.paused)
            .map(|member| member.commit_min);
        let first = heads.next();
        heads.all(|head| Some(head) == first)
    }
}
