//! A shard's event loop, called its pump. In order of priority, it handles timers, changes to the
//! set of groups, disk completions and messages. It handles one item per poll, so the scheduler may
//! run another task between any two, and sleeps until the next timer is due.
//!
//! A shard hosts the groups in the metadata catalogue that are assigned to it. It forwards a
//! message for another shard's group, and queues one for a group that it does not host yet. It must
//! not borrow a group's state across an await.

use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::ids::{GROUP_METADATA, GroupId, Op, Process, ReplicaId, ShardId, TICK_MICROS};
use crate::journal;
use crate::protocol::events::host::HostEvent;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::io::Input;
use crate::protocol::message::{Frame, Message};
use crate::protocol::mutation::Mutation;
use crate::shard::boot::{Boot, open_group};
use crate::shard::bus::{MessageBus, Step};
use crate::shard::group::{Group, GroupHandle};
use crate::shard::host::{Catalogue, Host, StillHeld};
use crate::shard::login::ClientHandler;
use crate::shard::mailbox::{Completion, Item, Mailbox};
use crate::shard::mesh::{METADATA_SHARD, Mesh};
use crate::shard::observed::{Observation, Observed};
use crate::shard::orders::Orders;
use crate::shard::parked::Parked;
use crate::shard::requests::route_request;
use crate::shard::task::TaskKind;

/// One of a replica's event loops, with its mailbox and the consensus groups that it owns.
pub(crate) struct Shard<B: MessageBus> {
    id: ShardId,
    bus: B,
    boot: Rc<Boot<B>>,
    mesh: Rc<Mesh>,
    mailbox: Rc<Mailbox>,
    host: Rc<Host<B>>,
    /// This shard's hosted groups, cached for as long as `changes` equals [`Host::changes`].
    groups: Vec<Rc<GroupHandle<B>>>,
    changes: u64,
    /// The last catalogue that this shard applied.
    catalogue: Option<Rc<Catalogue>>,
    /// [`Host::changes`] when the catalogue was last applied. `None` forces it to be reapplied.
    catalogue_applied_at: Option<u64>,
    /// Shard 0 only: the metadata group's progress when deleted groups' storage was last all freed.
    reclaimed_at: Option<MetadataProgress>,
    parked: Parked,
    /// The orders that this shard has passed on, and the sum of `changes` and `Host::orders_given` then.
    passed_on: (Orders, u64),
}

/// The progress of the metadata group, together with the value of [`Host::changes`] at that time.
#[derive(Clone, Copy, PartialEq, Eq)]
struct MetadataProgress {
    executed: Op,
    checkpoint: Op,
    changes: u64,
}

enum Work {
    Timers,
    GroupsChanged,
    Item(Item),
}

impl<B: MessageBus> Shard<B> {
    #[must_use]
    pub(crate) fn new(bus: B, boot: Rc<Boot<B>>, id: ShardId) -> Self {
        let (mesh, host) = (Rc::clone(&boot.mesh), Rc::clone(&boot.host));
        let mailbox = Rc::clone(mesh.mailbox(id));
        let (groups, changes) = (owned_groups(&host, &mesh, id), host.changes());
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
            catalogue_applied_at: None,
            reclaimed_at: None,
            parked: Parked::default(),
            passed_on: Default::default(),
        }
    }

    /// Runs the event loop until the replica crashes.
    pub(crate) async fn pump(mut self) {
        let mut alarm = Alarm::off();
        loop {
            alarm.set(&self.bus, self.next_due());
            let next = NextWork {
                alarm: &mut alarm,
                mailbox: &self.mailbox,
            };
            let work = next.await;
            self.refresh_groups();
            // A request that was withdrawn during a pause must not act on the messages that have queued up.
            self.pass_on_orders();
            match work {
                Work::Timers => self.on_timers().await,
                Work::GroupsChanged => {}
                Work::Item(Item::Completion(completion)) => self.on_completion(completion),
                Work::Item(Item::Frame(frame)) => self.on_frame(frame),
            }
            self.apply_catalogue();
            self.boot.check_topic_partitions();
            self.pass_on_orders();
            if !self.mailbox.is_empty() {
                Yield::default().await;
            }
        }
    }

    /// Refreshes the cached group list, and requeues messages that waited for a now hosted group.
    fn refresh_groups(&mut self) {
        if self.changes != self.host.changes() {
            self.groups = owned_groups(&self.host, &self.mesh, self.id);
            self.changes = self.host.changes();
            for frame in self.parked.take(|id| self.host.hosts(id)) {
                let (id, kind, from) = (frame.group, frame.message.kind(), sender(&frame));
                if !self.mailbox.push_frame(frame) {
                    let note = HostEvent::ParkingFull { kind, from };
                    self.bus.note(id, ProtocolEvent::Hosting(note));
                }
            }
        }
    }

    /// Handles a message, or forwards it if another shard owns its group. Forwarding does not count
    /// as a step, because the owner reports one when it handles the message.
    #[inline]
    fn on_frame(&mut self, frame: Frame) {
        let owner = self.mesh.owner(frame.group);
        if owner != self.id {
            self.forward(frame, owner);
            return;
        }
        match self.group(frame.group) {
            Some(group) => self.dispatch(group, frame),
            None => {
                self.redirect_as_spare(&frame);
                self.park(frame);
            }
        }
        self.bus.step(Step::Frame);
    }

    /// Passes a message to its group, first authorizing a client's message if logins are enabled.
    fn dispatch(&self, group: &GroupHandle<B>, frame: Frame) {
        let (id, is_observed) = (frame.group, self.bus.is_observed());
        if is_observed {
            self.bus
                .observe(id, Observation(Observed::Handling(frame.checksum())));
        }
        match (&self.boot.front, frame.from) {
            (Some(auth), Process::Client(client)) => {
                let handler = ClientHandler {
                    bus: &self.bus,
                    host: &self.host,
                    auth,
                };
                handler.on_client(client, group, frame);
            }
            (None, Process::Client(_)) => route_request(&self.bus, group, frame),
            (_, Process::Replica(_)) => {
                group.handle(Input::Frame(frame));
            }
        }
        if is_observed {
            self.bus.observe(id, Observation(Observed::Handled));
        }
    }

    fn forward(&self, frame: Frame, owner: ShardId) {
        let (id, kind, from) = (frame.group, frame.message.kind(), sender(&frame));
        if self
            .boot
            .mutation_applies(Mutation::NoInboxWakeup, &self.bus, id)
        {
            self.mesh.mailbox_of(id).set_waker(Waker::noop());
        }
        match self.mesh.forward(frame) {
            Ok(()) => self.bus.hopped_to(owner, kind),
            Err(overflow) => {
                let note = HostEvent::Overflow {
                    kind,
                    from,
                    entry: self.id,
                    owner: overflow.owner,
                    room: u32::try_from(overflow.room).unwrap_or(u32::MAX),
                };
                self.bus.note(id, ProtocolEvent::Hosting(note));
                self.bus.step(Step::Frame);
            }
        }
    }

    /// A spare never learns of a new topic partition, but it knows whose members a client should ask.
    fn redirect_as_spare(&self, frame: &Frame) {
        let (Process::Client(client), Some(metadata)) = (frame.from, self.host.get(GROUP_METADATA))
        else {
            return;
        };
        let metadata = metadata.group().borrow();
        if metadata.replica.is_spare() && !metadata.replica.is_rebuilding() {
            self.bus.send_to_client(Frame {
                group: frame.group,
                view: metadata.replica.newest_known_view().base(),
                ..metadata.client_frame(client, Message::PONG)
            });
        }
    }

    /// Queues a message for a group that is not hosted yet, or drops it if the group was deleted.
    fn park(&mut self, frame: Frame) {
        let (id, kind, from) = (frame.group, frame.message.kind(), sender(&frame));
        let note = if self.is_deleted(id) {
            HostEvent::Gone { kind, from }
        } else if self.parked.park(frame) {
            HostEvent::Parked { kind, from }
        } else {
            HostEvent::ParkingFull { kind, from }
        };
        self.bus.note(id, ProtocolEvent::Hosting(note));
    }

    /// Returns whether this shard's catalogue shows that the group was deleted.
    fn is_deleted(&self, id: GroupId) -> bool {
        self.catalogue
            .as_ref()
            .is_some_and(|catalogue| catalogue.is_deleted(id))
    }

    /// Opens this shard's newly created groups and removes its deleted ones, per the catalogue.
    #[inline]
    fn apply_catalogue(&mut self) {
        if self.id == METADATA_SHARD {
            self.sync_with_metadata();
        }
        let Some(catalogue) = self.host.catalogue() else {
            return;
        };
        let changes = Some(self.host.changes());
        let known = self.catalogue.as_ref().map(|known| known.op);
        if known == Some(catalogue.op) && self.catalogue_applied_at == changes {
            return;
        }
        self.catalogue_applied_at = changes;
        for (&id, &durability) in &catalogue.alive {
            let is_due = self.mesh.owner(id) == self.id && self.host.is_creation_stable(id);
            if !is_due || self.host.hosts(id) {
                continue;
            }
            let (bus, boot) = (self.bus.clone(), Rc::clone(&self.boot));
            let task = Box::pin(async move {
                open_group(&bus, &boot, id, Some(durability)).await;
            });
            self.bus.spawn_as(TaskKind::Open(id), task);
        }
        self.catalogue = Some(catalogue);
        self.remove_deleted_groups();
    }

    #[inline(always)]
    fn pass_on_orders(&mut self) {
        let version = self.changes.wrapping_add(self.host.orders_given.get());
        if version != self.passed_on.1 {
            let orders = self.host.orders.get();
            let (earlier, _) = std::mem::replace(&mut self.passed_on, (orders, version));
            orders.pass_on(earlier, &self.groups, &self.bus);
        }
    }

    /// On shard 0, publishes the list of groups and frees the storage of deleted ones.
    fn sync_with_metadata(&mut self) {
        let Some(metadata) = self.host.get(GROUP_METADATA) else {
            return;
        };
        let group = metadata.group().borrow();
        self.boot.publish_configuration(group.replica.view());
        // Without a readable snapshot, the metadata state machine is back at its initial state, and
        // would recreate groups that were deleted before the checkpoint.
        if !group.replica.has_checkpoint_state() {
            return;
        }
        if self
            .host
            .publish_stable_commit(group.replica.stable_commit())
        {
            self.mesh.notify_groups_changed();
        }
        let now = MetadataProgress {
            executed: group.replica.commit_min(),
            checkpoint: group.replica.checkpoint(),
            changes: self.host.changes(),
        };
        if self.reclaimed_at != Some(now) {
            self.publish_catalogue(&group);
            let is_done = self.free_deleted(now.checkpoint);
            self.reclaimed_at = is_done.then_some(now);
        }
    }

    /// Publishes the list of groups to all shards, if the metadata group has executed new ops.
    fn publish_catalogue(&self, group: &Group) {
        let op = group.replica.commit_min();
        let known = self.host.catalogue();
        if known.is_some_and(|catalogue| catalogue.op == op) {
            return;
        }
        let Some(machine) = group.machine.metadata() else {
            return;
        };
        if let Some(auth) = &self.boot.front {
            auth.revoke_deleted(machine);
        }
        let groups = machine.groups();
        let alive = groups.iter().map(|it| (it.group, it.durability)).collect();
        self.host.publish(Catalogue { op, alive });
        self.mesh.notify_groups_changed();
    }

    /// Frees the storage of every group whose deletion the durable `checkpoint` covers. Shard 0
    /// does this for all shards, because only it sees the metadata checkpoint. Returns false if
    /// such a group is still in use, in which case the call is repeated by the metadata group's
    /// next timer at the latest.
    fn free_deleted(&self, checkpoint: Op) -> bool {
        let (free, has_pending) = self.host.take_reclaimable(checkpoint);
        for id in free {
            self.bus.discard(journal::group_range(id));
            self.bus.note(id, ProtocolEvent::Hosting(HostEvent::Freed));
        }
        !has_pending
    }

    /// Stops hosting deleted groups. Their storage is freed later.
    fn remove_deleted_groups(&mut self) {
        let hosted = owned_groups(&self.host, &self.mesh, self.id);
        let gone = hosted.iter().map(|group| group.id());
        let gone: Vec<GroupId> = gone.filter(|&id| self.is_deleted(id)).collect();
        if let Some(catalogue) = &self.catalogue {
            // Drop messages for groups that were deleted before this shard ever hosted them.
            drop(self.parked.take(|id| catalogue.is_deleted(id)));
        }
        for id in gone {
            if self.host.get(id).is_some_and(|group| group.is_held())
                && !self
                    .boot
                    .mutation_applies(Mutation::BorrowAcrossAwait, &self.bus, id)
            {
                // A task still holds a lease on the group, so retry on the next tick.
                self.catalogue_applied_at = None;
                continue;
            }
            match self.host.remove(id) {
                Ok(()) => self
                    .bus
                    .note(id, ProtocolEvent::Hosting(HostEvent::Removed)),
                Err(StillHeld) => self.bus.note(
                    id,
                    ProtocolEvent::RuleBroken {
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

    /// Returns the tick of the next timer, or of the next attempt to remove a leased group.
    fn next_due(&self) -> u64 {
        if self.catalogue.is_some() && self.catalogue_applied_at.is_none() {
            return self.bus.ticks() + 1;
        }
        let due = self.groups.iter().map(|group| group.next_due());
        due.min().unwrap_or(u64::MAX)
    }

    /// Fires each group's due timers. Yields between groups, so that one poll is at most one step.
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

/// Returns the hosted groups that shard `id` owns, in id order.
fn owned_groups<B: MessageBus>(
    host: &Host<B>,
    mesh: &Mesh,
    id: ShardId,
) -> Vec<Rc<GroupHandle<B>>> {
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

/// A timer that wakes the shard's event loop at a given tick.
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

    /// Arms the alarm to fire no later than `due`. An earlier deadline is kept: most timers are
    /// reset before they expire, and a spurious wakeup is cheaper than rearming each time. The
    /// alarm never fires in the current tick, whose timers have already run.
    fn set<B: MessageBus<Sleep = S>>(&mut self, bus: &B, due: u64) {
        let now = bus.ticks();
        if due < self.due {
            self.due = due.max(now + 1);
            self.sleep = Some(bus.sleep((self.due - now) * TICK_MICROS));
        }
    }

    fn poll_expired(&mut self, context: &mut Context<'_>) -> bool {
        let sleep = self.sleep.as_mut();
        let has_expired = sleep.is_some_and(|sleep| Pin::new(sleep).poll(context).is_ready());
        if has_expired {
            *self = Self::off();
        }
        has_expired
    }
}

/// Resolves to the next unit of work: timers first, then group changes, then the mailbox.
struct NextWork<'a, S> {
    alarm: &'a mut Alarm<S>,
    mailbox: &'a Mailbox,
}

impl<S: Future<Output = ()> + Unpin> Future for NextWork<'_, S> {
    type Output = Work;

    #[inline]
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Work> {
        if self.alarm.poll_expired(context) {
            return Poll::Ready(Work::Timers);
        }
        if self.mailbox.take_groups_changed() {
            return Poll::Ready(Work::GroupsChanged);
        }
        if let Some(item) = self.mailbox.pop() {
            return Poll::Ready(Work::Item(item));
        }
        self.mailbox.set_waker(context.waker());
        Poll::Pending
    }
}

/// A future that yields to the scheduler once.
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
