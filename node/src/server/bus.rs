//! `MessageBus` for a real process: tokio's timers and tasks, TCP and files.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::ops::Range;
use std::pin::Pin;
use std::rc::Rc;
use std::time::{Duration, Instant, SystemTime};

use engine::ids::{Process, TICK_MICROS};
use engine::journal::{Block, Sector};
use engine::shard::bus::{DiskFull, MessageBus, ReadFailed, Step, SyncFailed, Task};
use engine::sim::disk::DiskOptions;
use engine::sim::shared;
use engine::trace::{EventClass, class_of};
use engine::vsr::events::host::HostEvent;
use engine::vsr::events::protocol::ProtocolEvent;
use engine::vsr::events::snapshot::SnapshotEvent;
use engine::vsr::message::Frame;
use engine::{Event, EventKind, GroupId, Tick};

use crate::logging::{log, log_last};
use crate::net::Socket;
use crate::status::{Counters, group_name};
use crate::store::{Disk, Store, damaged};
use crate::wire;

type Pending<T> = Pin<Box<dyn Future<Output = T>>>;

#[derive(Clone)]
pub(super) struct Bus(pub Rc<Environment>);

pub(super) struct Environment {
    pub store: Store,
    pub disk: Disk,
    pub started: Instant,
    /// The connection to each peer, and the one on which each client was last heard.
    pub routes: RefCell<BTreeMap<Process, Socket>>,
    pub is_verbose: bool,
    /// The argument of the action `slow`, or 1.
    pub slow_factor: Cell<u32>,
    pub state_transfers: Cell<u64>,
}

impl Bus {
    pub(super) fn log(&self, text: impl std::fmt::Display) {
        let seconds = self.0.started.elapsed().as_secs_f64();
        log(format_args!("{seconds:9.3} s  {text}"));
    }

    pub(super) fn counters(&self) -> Counters {
        Counters {
            bytes_written: self.0.disk.bytes_written(),
            state_transfers: self.0.state_transfers.get(),
        }
    }

    fn send(&self, frame: &Frame) {
        if let Some(socket) = self.0.routes.borrow().get(&frame.to) {
            socket.send(&wire::codec(self.0.store.identity.cluster).encode_frame(frame));
        }
    }

    /// On a slowed disk, makes an operation take at least as long as it does on average in the simulator.
    fn slowed<T>(&self, mean_micros: u32, io: impl Future<Output = T> + 'static) -> Pending<T> {
        let factor = u64::from(self.0.slow_factor.get());
        let delay = (factor > 1).then(|| self.sleep(factor * u64::from(mean_micros)));
        Box::pin(async {
            if let Some(delay) = delay {
                delay.await;
            }
            io.await
        })
    }

    fn describe(&self, group: GroupId, kind: EventKind) -> String {
        let event = Event {
            number: 0,
            tick: Tick(self.ticks()),
            step: 0,
            kind,
        };
        let row = shared::describe(event, &self.0.store.identity.run);
        format!("{}: {}", group_name(group), row.sentence())
    }
}

impl MessageBus for Bus {
    type Sleep = Pin<Box<tokio::time::Sleep>>;
    type Written = Pending<()>;
    type Synced = Pending<Result<(), SyncFailed>>;
    type Read = Pending<Result<Vec<Sector<Block>>, ReadFailed>>;

    fn ticks(&self) -> u64 {
        micros(self.0.started.elapsed()) / TICK_MICROS
    }

    fn sleep(&self, duration_micros: u64) -> Self::Sleep {
        Box::pin(tokio::time::sleep(Duration::from_micros(duration_micros)))
    }

    fn spawn(&self, task: Task) {
        tokio::task::spawn_local(task);
    }

    fn realtime_micros(&self) -> u64 {
        SystemTime::UNIX_EPOCH.elapsed().map_or(0, micros)
    }

    fn send_to_replica(&self, frame: Frame) {
        self.send(&frame);
    }

    fn send_to_client(&self, frame: Frame) {
        self.send(&frame);
    }

    fn allocate(&self, range: Range<u64>) -> Result<(), DiskFull> {
        self.0.disk.allocate(range)
    }

    fn write(&self, address: u64, block: Block) -> Self::Written {
        let mean = DiskOptions::default().write_mean_micros;
        self.slowed(mean, self.0.disk.write(address, block))
    }

    fn sync(&self) -> Self::Synced {
        self.slowed(DiskOptions::default().sync_mean_micros, self.0.disk.sync())
    }

    fn has_sync_failed(&self) -> bool {
        self.0.disk.has_sync_failed()
    }

    fn discard(&self, range: Range<u64>) {
        self.0.disk.discard(range);
    }

    fn clear(&self, address: u64) {
        self.0.disk.clear(address);
    }

    fn read(&self, addresses: Vec<u64>) -> Self::Read {
        let mean = DiskOptions::default().read_mean_micros;
        self.slowed(mean, self.0.disk.read(&addresses))
    }

    fn addresses(&self, range: Range<u64>) -> Vec<u64> {
        self.0.disk.addresses(range)
    }

    /// Logs an event. On those after which the simulator stops a replica, the process exits.
    fn note(&self, group: GroupId, note: ProtocolEvent) {
        let (store, replica) = (&self.0.store, self.0.store.identity.replica);
        let fatal = match note {
            ProtocolEvent::RuleBroken { .. }
            | ProtocolEvent::Hosting(HostEvent::OtherRoster { .. }) => Some(true),
            ProtocolEvent::Hosting(HostEvent::SyncFailed) => Some(false),
            _ => None,
        };
        if let ProtocolEvent::State(SnapshotEvent::TransferStarted { .. }) = note {
            self.0.state_transfers.update(|it| it + 1);
        }
        let is_noisy = matches!(note, ProtocolEvent::Mutated { .. });
        let kind = EventKind::Noted {
            replica,
            group,
            note,
        };
        if let Some(needs_recover) = fatal {
            let mut text = self.describe(group, kind);
            if needs_recover {
                text = damaged(&store.layout.root, text).to_string();
            }
            log_last(format_args!("error: {text}"));
            std::process::exit(1);
        }
        let is_notable = matches!(
            class_of(&kind),
            EventClass::ViewChange | EventClass::Repair | EventClass::Fault
        );
        if self.0.is_verbose || is_notable && !is_noisy {
            self.log(self.describe(group, kind));
        }
    }

    fn changed(&self) {}

    fn hopped(&self) {}

    fn step(&self, _: Step) {}
}

pub(crate) fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}
