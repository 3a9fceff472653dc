//! The pump: one loop a shard, with a biased select of timers, then news of its groups, then disk, then
//! frames, one item a poll, so that the scheduler may run another task between any two. It sleeps until
//! the first timer of its groups is due. A frame for a group of another
//! shard is forwarded. It hosts those of its own groups that the metadata group's catalogue lists;
//! frames for one that is still to come wait. Must never hold a group across an await.

use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::ids::{GROUP_METADATA, GroupId, Op, Process, ReplicaId, ShardId, TICK_MICROS};
use crate::journal;
use crate::shard::boot::{Boot, bring_up};
use crate::shard::bus::{MessageBus, Step};
use crate::shard::gate::Gate;
use crate::shard::group::{Group, GroupHandle};
use crate::shard::host::{Catalogue, Host, StillHeld};
use crate::shard::mailbox::{Completion, Item, Mailbox};
use crate::shard::mesh::{METADATA_SHARD, Mesh};
use crate::shard::parked::Parked;
use crate::shard::requests::take_in;
use crate::shard::task::TaskKind;
use crate::vsr::events::host_note::HostNote;
use crate::vsr::events::note::Note;
use crate::vsr::io::Input;
use crate::vsr::message::Frame;
use crate::vsr::mutation::Mutation;

/// A shard of a replica: its mailbox and the groups it owns.
pub struct Shard<B: MessageBus> {
    id: ShardId,
    bus: B,
    boot: Rc<Boot<B>>,
    mesh: Rc<Mesh>,
    mailbox: Rc<Mailbox>,
    host: Rc<Host<B>>,
    /// Those of the host's groups that it owns, as they were after so many changes.
    groups: Vec<Rc<GroupHandle<B>>>,
    changes: u64,
    /// What the catalogue listed when it last looked.
    catalogue: Option<Rc<Catalogue>>,
    /// The host's changes when that was looked at; none where it is to be looked at again.
    looked_at: Option<u64>,
    /// On shard 0: what the disk was last freed after.
    freed_after: Option<Metadata>,
    parked: Parked,
}

/// How far the metadata group is, and how often the host's groups had changed by then.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Metadata {
    executed: Op,
    checkpoint: Op,
    changes: u64,
}

enum Work {
    Timers,
    News,
    Item(Item),
}

impl<B: MessageBus> Shard<B> {
    /// A shard that owns its part of a host's groups, now and later.
    #[must_use]
    pub fn new(bus: B, boot: Rc<Boot<B>>, id: ShardId) -> Self {
        let (mesh, host) = (Rc::clone(&boot.mesh), Rc::clone(&boot.host));
        let mailbox = Rc::clone(mesh.mailbox(id));
        let (groups, changes) = (owned(&host, &mesh, id), host.changes());
        Self {
            id,
            bus,
            boot,
            mesh,
            mailbox,
            host,
            groups,
            changes,
            catalogue: None,
            looked_at: None,
            freed_after: None,
            parked: Parked::default(),
        }
    }

    /// Runs until the replica crashes.
    pub async fn pump(mut self) {
        let mut alarm = Alarm::off();
        loop {
            alarm.set(&self.bus, self.next_due());
            let next = Next {
                alarm: &mut alarm,
                mailbox: &self.mailbox,
            };
            let work = next.await;
            self.follow_host();
            match work {
                Work::Timers => self.on_timers().await,
                Work::News => {}
                Work::Item(Item::Completion(completion)) => self.on_completion(completion),
                Work::Item(Item::Frame(frame)) => self.on_frame(frame),
            }
            self.follow_catalogue();
            if !self.mailbox.is_empty() {
                Yield::default().await;
            }
        }
    }

    fn follow_host(&mut self) {
        if self.changes != self.host.changes() {
            self.groups = owned(&self.host, &self.mesh, self.id);
            self.changes = self.host.changes();
            for frame in self.parked.take(|id| self.host.hosts(id)) {
                let (id, kind, from) = (frame.group, frame.message.kind(), sender(&frame));
                if !self.mailbox.push_frame(frame) {
                    let note = HostNote::ParkingFull { kind, from };
                    self.bus.note(id, Note::Hosting(note));
                }
            }
        }
    }

    /// A packet lands on any shard: what is not its own goes to the owner, and is no step of a person
    /// before that has handled it.
    fn on_frame(&mut self, frame: Frame) {
        let owner = self.mesh.owner(frame.group);
        if owner != self.id {
            self.forward(frame, owner);
            return;
        }
        match self.group(frame.group) {
            Some(group) => self.let_through(group, frame),
            None => self.park(frame),
        }
        self.bus.step(Step::Frame);
    }

    /// Clients have to pass the front, where there is one.
    fn let_through(&self, group: &GroupHandle<B>, frame: Frame) {
        match (&self.boot.front, frame.from) {
            (Some(front), Process::Client(client)) => {
                let gate = Gate {
                    bus: &self.bus,
                    host: &self.host,
                    front,
                };
                gate.on_client(client, group, frame);
            }
            (None, Process::Client(_)) => take_in(&self.bus, group, frame),
            (_, Process::Replica(_)) => {
                group.handle(Input::Frame(frame));
            }
        }
    }

    fn forward(&self, frame: Frame, owner: ShardId) {
        let (id, kind, from) = (frame.group, frame.message.kind(), sender(&frame));
        let mutation = Mutation::NoWake;
        if self.boot.rules.borrow().mutations.contains(mutation) {
            self.mesh.mailbox_of(id).set_waker(Waker::noop());
            self.bus.note(id, Note::Mutated { mutation });
        }
        match self.mesh.forward(frame) {
            Ok(()) => self.bus.hopped_to(owner, kind),
            Err(overflow) => {
                let note = HostNote::Overflow {
                    kind,
                    from,
                    entry: self.id,
                    owner: overflow.owner,
                    room: u32::try_from(overflow.room).unwrap_or(u32::MAX),
                };
                self.bus.note(id, Note::Hosting(note));
                self.bus.step(Step::Frame);
            }
        }
    }

    /// A frame of a group that is not hosted waits, unless the group was deleted.
    fn park(&mut self, frame: Frame) {
        let (id, kind, from) = (frame.group, frame.message.kind(), sender(&frame));
        let note = if self.is_gone(id) {
            HostNote::Gone { kind, from }
        } else if self.parked.park(frame) {
            HostNote::Parked { kind, from }
        } else {
            HostNote::ParkingFull { kind, from }
        };
        self.bus.note(id, Note::Hosting(note));
    }

    /// Whether the catalogue once listed a group and does so no more.
    fn is_gone(&self, id: GroupId) -> bool {
        self.catalogue
            .as_ref()
            .is_some_and(|catalogue| catalogue.is_gone(id))
    }

    /// Hosts its part of what the metadata group's catalogue lists, and nothing that it lists no more.
    fn follow_catalogue(&mut self) {
        if self.id == METADATA_SHARD {
            self.follow_metadata();
        }
        let Some(catalogue) = self.host.catalogue() else {
            return;
        };
        let changes = Some(self.host.changes());
        let known = self.catalogue.as_ref().map(|known| known.op);
        if known == Some(catalogue.op) && self.looked_at == changes {
            return;
        }
        self.looked_at = changes;
        for (&id, &durability) in &catalogue.alive {
            if self.mesh.owner(id) != self.id || self.host.hosts(id) {
                continue;
            }
            let (bus, boot) = (self.bus.clone(), Rc::clone(&self.boot));
            let task = Box::pin(async move {
                bring_up(&bus, &boot, id, Some(durability)).await;
            });
            self.bus.spawn_as(TaskKind::Open(id), task);
        }
        self.catalogue = Some(catalogue);
        self.remove_gone();
    }

    fn follow_metadata(&mut self) {
        let Some(metadata) = self.host.get(GROUP_METADATA) else {
            return;
        };
        let group = metadata.group().borrow();
        // Where its snapshot cannot be read it is back at the start of the log, and would found again what
        // the checkpoint knows deleted.
        if !group.replica.has_state() {
            return;
        }
        let now = Metadata {
            executed: group.replica.commit_min(),
            checkpoint: group.replica.checkpoint(),
            changes: self.host.changes(),
        };
        if self.freed_after != Some(now) {
            self.publish_catalogue(&group);
            let is_done = self.free_deleted(now.checkpoint);
            self.freed_after = is_done.then_some(now);
        }
    }

    /// Shows all shards what the metadata group has executed, where that is more than they know.
    fn publish_catalogue(&self, group: &Group) {
        let op = group.replica.commit_min();
        let known = self.host.catalogue();
        if known.is_some_and(|catalogue| catalogue.op == op) {
            return;
        }
        let Some(machine) = group.machine.metadata() else {
            return;
        };
        if let Some(front) = &self.boot.front {
            front.follow(machine);
        }
        // `collect` would compile a sort for this type.
        let mut alive = std::collections::BTreeMap::new();
        alive.extend(machine.groups().iter().map(|it| (it.group, it.durability)));
        self.host.publish(Catalogue { op, alive });
        self.mesh.push_news();
    }

    /// Frees the disk of groups whose deletion lies in a durable `checkpoint`, whoever owned them: they
    /// are no shard's any more, and shard 0 alone sees the checkpoint. Whether none is left to be freed
    /// soon; if one is, this pump is back with the next timer of the metadata group at the latest.
    fn free_deleted(&self, checkpoint: Op) -> bool {
        let (free, is_awaited) = self.host.take_free(checkpoint);
        for id in free {
            self.bus.discard(journal::everything_of(id));
            self.bus.note(id, Note::Hosting(HostNote::Freed));
        }
        !is_awaited
    }

    /// Takes deleted groups away. Their disks stay as they are for now.
    fn remove_gone(&mut self) {
        let hosted = owned(&self.host, &self.mesh, self.id);
        let gone = hosted.iter().map(|group| group.id());
        let gone: Vec<GroupId> = gone.filter(|&id| self.is_gone(id)).collect();
        if let Some(catalogue) = &self.catalogue {
            // Also for groups that came and went before they were hosted here.
            drop(self.parked.take(|id| catalogue.is_gone(id)));
        }
        for id in gone {
            if self.host.get(id).is_some_and(|group| group.is_held()) {
                let mutation = Mutation::BorrowAcrossAwait;
                if !self.boot.rules.borrow().mutations.contains(mutation) {
                    // A task comes back to it: look again soon.
                    self.looked_at = None;
                    continue;
                }
                self.bus.note(id, Note::Mutated { mutation });
            }
            match self.host.remove(id) {
                Ok(()) => self.bus.note(id, Note::Hosting(HostNote::Removed)),
                Err(StillHeld) => self.bus.note(
                    id,
                    Note::RuleBroken {
                        rule: "a topic partition must not be removed while a task borrows it",
                        op: Op(0),
                    },
                ),
            }
        }
    }

    fn group(&self, id: GroupId) -> Option<&GroupHandle<B>> {
        let found = self.groups.iter().find(|group| group.id() == id);
        found.map(Rc::as_ref)
    }

    /// When it has something to do by itself: a timer is due, or a group that a task held is to go.
    fn next_due(&self) -> u64 {
        if self.catalogue.is_some() && self.looked_at.is_none() {
            return self.bus.ticks() + 1;
        }
        let due = self.groups.iter().map(|group| group.next_due());
        due.min().unwrap_or(u64::MAX)
    }

    /// A poll does no more than one thing that a person can step to.
    async fn on_timers(&self) {
        let mut has_stepped = false;
        let now = self.bus.ticks();
        for group in self.groups.iter().filter(|group| group.next_due() <= now) {
            if std::mem::take(&mut has_stepped) {
                Yield::default().await;
            }
            if group.handle(Input::Tick) {
                self.bus.step(Step::Timer);
                has_stepped = true;
            }
        }
    }

    fn on_completion(&self, completion: Completion) {
        let (group, number) = (completion.group(), completion.number());
        if let Some(group) = self.group(group) {
            group.complete(completion);
        }
        self.bus.step(Step::Disk { group, number });
    }
}

/// Those of a host's groups that a shard owns, ascending.
fn owned<B: MessageBus>(host: &Host<B>, mesh: &Mesh, id: ShardId) -> Vec<Rc<GroupHandle<B>>> {
    let mut groups = host.all();
    groups.retain(|group| mesh.owner(group.id()) == id);
    groups
}

fn sender(frame: &Frame) -> Option<ReplicaId> {
    match frame.from {
        Process::Replica(replica) => Some(replica),
        Process::Client(_) => None,
    }
}

/// Wakes the pump at a tick.
struct Alarm<S> {
    due: u64,
    sleep: Option<S>,
}

impl<S: Future<Output = ()> + Unpin> Alarm<S> {
    fn off() -> Self {
        Self {
            due: u64::MAX,
            sleep: None,
        }
    }

    /// Goes off at `due` or earlier: most timers are put off before they run out, and to be woken once
    /// for nothing costs less than to set the alarm anew each time. Never in this tick again, whose
    /// timers have all fired.
    fn set<B: MessageBus<Sleep = S>>(&mut self, bus: &B, due: u64) {
        let now = bus.ticks();
        if due < self.due {
            self.due = due.max(now + 1);
            self.sleep = Some(bus.sleep((self.due - now) * TICK_MICROS));
        }
    }

    fn has_rung(&mut self, context: &mut Context<'_>) -> bool {
        let sleep = self.sleep.as_mut();
        let has_rung = sleep.is_some_and(|sleep| Pin::new(sleep).poll(context).is_ready());
        if has_rung {
            *self = Self::off();
        }
        has_rung
    }
}

/// The biased select.
struct Next<'a, S> {
    alarm: &'a mut Alarm<S>,
    mailbox: &'a Mailbox,
}

impl<S: Future<Output = ()> + Unpin> Future for Next<'_, S> {
    type Output = Work;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Work> {
        if self.alarm.has_rung(context) {
            return Poll::Ready(Work::Timers);
        }
        if self.mailbox.take_news() {
            return Poll::Ready(Work::News);
        }
        if let Some(item) = self.mailbox.pop() {
            return Poll::Ready(Work::Item(item));
        }
        self.mailbox.set_waker(context.waker());
        Poll::Pending
    }
}

/// Lets the scheduler choose again.
#[derive(Default)]
struct Yield {
    has_yielded: bool,
}

impl Future for Yield {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        if self.has_yielded {
            return Poll::Ready(());
        }
        self.has_yielded = true;
        context.waker().wake_by_ref();
        Poll::Pending
    }
}
