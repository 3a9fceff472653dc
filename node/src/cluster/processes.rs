//! The replicas' processes and data directories. Signals go only to these children, which end when this value
//! is dropped, or by themselves when the harness is killed.

use std::cell::RefCell;
use std::fs::{self, File};
use std::io::Write;
use std::net::SocketAddr;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::rc::Rc;

use anyhow::{Context, Result, bail};
use engine::shard::encoding::Codec;
use engine::vsr::message::Frame;
use engine::{ClientId, ReplicaId, Run};
use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::net::unix::pipe;
use tokio::task::spawn_local;

use crate::client::TICK;
use crate::net::{Endpoint, Link, Socket};
use crate::status::{GroupStatus, Statuses};
use crate::store::{Layout, Origin, Store};
use crate::wire::{self, Control, Record};
use crate::{log, random, settings};

/// How long the first processes may take to listen.
const START_TICKS_MAX: u32 = 6_000;

pub(super) struct Processes {
    pub cluster: u64,
    pub codec: Codec,
    /// By how much each replica's disk is slowed. It lasts through restarts.
    pub slow_factors: Vec<u32>,
    /// The settings with which the directories are formatted.
    run: Run,
    /// The `--addresses` of each replica.
    addresses: Vec<Vec<SocketAddr>>,
    running: Vec<Option<Running>>,
    /// Declared after `running`, so that it is removed once the processes have ended.
    pub directory: TempDir,
}

struct Running {
    child: Child,
    is_paused: bool,
    /// The settings that the process has been sent.
    settings: String,
    seen: Rc<RefCell<Seen>>,
}

/// What one process has sent to the harness.
#[derive(Default)]
struct Seen {
    /// `None` until the process has printed its address.
    link: Option<Link>,
    groups: Vec<GroupStatus>,
    records: Vec<Record>,
}

#[derive(Clone)]
struct HarnessEndpoint {
    codec: Codec,
    clients: u8,
    seen: std::rc::Weak<RefCell<Seen>>,
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Processes {
    /// Formats and spawns every replica, and waits until all listen. They start at the first [`Self::poll`].
    pub(super) async fn start(run: &Run, addresses: Vec<Vec<SocketAddr>>) -> Result<Self> {
        let directory = tempfile::Builder::new().prefix("vsr-node-").tempdir();
        let cluster = random()?;
        let mut processes = Self {
            cluster,
            codec: wire::codec(cluster),
            slow_factors: vec![1; addresses.len()],
            run: run.clone(),
            running: addresses.iter().map(|_| None).collect(),
            addresses,
            directory: directory.context("cannot create a temporary directory")?,
        };
        for id in processes.ids() {
            processes.create(id, Origin::NewCluster)?;
            processes.spawn(id)?;
        }
        for _ in 0..START_TICKS_MAX {
            if let Some(exit) = processes.take_exits().pop() {
                bail!("{exit}");
            }
            let mut running = processes.running.iter().flatten();
            if running.all(|it| it.seen.borrow().link.is_some()) {
                return Ok(processes);
            }
            tokio::time::sleep(TICK).await;
        }
        bail!("the replicas did not start within a minute")
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.run.cluster.replicas).map(ReplicaId)
    }

    pub(super) fn layout(&self, id: ReplicaId) -> Layout {
        let root = self.directory.path().join(format!("r{id}"));
        Layout::new(&root, self.cluster, &self.run)
    }

    fn log_path(&self, id: ReplicaId) -> PathBuf {
        self.directory.path().join(format!("r{id}.log"))
    }

    fn create(&self, id: ReplicaId, origin: Origin) -> Result<()> {
        Store::create(&self.layout(id).root, self.cluster, id, &self.run, origin).map(drop)
    }

    /// Deletes a stopped replica's directory, and does what `vsr-node recover` does.
    pub(super) fn wipe(&self, id: ReplicaId) -> Result<()> {
        fs::remove_dir_all(self.layout(id).root)?;
        self.create(id, Origin::Replacement)
    }

    pub(super) fn spawn(&mut self, id: ReplicaId) -> Result<()> {
        let addresses = self.addresses[usize::from(id.0)].iter();
        let addresses: Vec<_> = addresses.map(SocketAddr::to_string).collect();
        let log = File::options()
            .append(true)
            .create(true)
            .open(self.log_path(id));
        let (stdout, writer) = std::io::pipe()?;
        let stdout = pipe::Receiver::from_owned_fd(stdout.into())?;
        let child = Command::new(std::env::current_exe()?)
            .args(["start", "--supervised", "--addresses", &addresses.join(",")])
            .arg(self.layout(id).root)
            .stdin(Stdio::piped())
            .stdout(writer)
            .stderr(log?)
            // Keeps the terminal's Ctrl-C for the harness, which then cleans up.
            .process_group(0)
            .spawn();
        let running = Running {
            child: child.context("cannot start a replica")?,
            is_paused: false,
            settings: String::new(),
            seen: Rc::default(),
        };
        let endpoint = HarnessEndpoint {
            codec: self.codec,
            clients: self.run.cluster.clients,
            seen: Rc::downgrade(&running.seen),
        };
        spawn_local(async move {
            if let Ok(Some(line)) = BufReader::new(stdout).lines().next_line().await
                && let (Ok(address), Some(seen)) = (line.parse(), endpoint.seen.upgrade())
            {
                seen.borrow_mut().link = Some(Link::dial(address, endpoint));
            }
        });
        self.running[usize::from(id.0)] = Some(running);
        Ok(())
    }

    fn get(&self, id: ReplicaId) -> Option<&Running> {
        self.running.get(usize::from(id.0))?.as_ref()
    }

    pub(super) fn is_up(&self, id: ReplicaId) -> bool {
        self.get(id).is_some()
    }

    pub(super) fn is_paused(&self, id: ReplicaId) -> bool {
        self.get(id).is_some_and(|it| it.is_paused)
    }

    /// Sends SIGKILL, and waits for the process to end.
    pub(super) fn kill(&mut self, id: ReplicaId) {
        self.running[usize::from(id.0)] = None;
    }

    pub(super) fn set_paused(&mut self, id: ReplicaId, is_paused: bool) -> Result<()> {
        if let Some(running) = &mut self.running[usize::from(id.0)] {
            let signal = if is_paused {
                Signal::STOP
            } else {
                Signal::CONT
            };
            // The id is still this child's, because nothing has waited for it.
            kill_process(Pid::from_child(&running.child), signal)?;
            running.is_paused = is_paused;
        }
        Ok(())
    }

    /// Each replica's last report.
    pub(super) fn statuses(&self) -> Statuses {
        let last = |id| self.get(id).map(|it| it.seen.borrow().groups.clone());
        self.ids().map(|id| last(id).unwrap_or_default()).collect()
    }

    pub(super) fn forget_statuses(&self) {
        for running in self.running.iter().flatten() {
            running.seen.borrow_mut().groups.clear();
        }
    }

    fn send(&self, id: ReplicaId, record: &[u8]) {
        if let Some(running) = self.get(id)
            && let Some(link) = &running.seen.borrow().link
        {
            link.socket.send(record);
        }
    }

    pub(super) fn send_frame(&self, id: ReplicaId, frame: &Frame) {
        self.send(id, &self.codec.encode_frame(frame));
    }

    pub(super) fn send_control(&self, id: ReplicaId, control: &Control) {
        self.send(id, &self.codec.encode_custom(control));
    }

    /// Sends changed settings to each process that can read them, and asks for its status.
    pub(super) fn poll(&mut self, run: &Run) {
        let settings = settings::for_replica(run);
        for (running, factor) in self.running.iter_mut().zip(&self.slow_factors) {
            let settings = format!("{factor} {settings}");
            if let Some(running) = running
                && !running.is_paused
                && running.settings != settings
                && let Some(stdin) = &mut running.child.stdin
            {
                // If the process has ended, `take_exits` reports that.
                let _ = writeln!(stdin, "{settings}");
                running.settings = settings;
            }
        }
        for id in self.ids().filter(|&id| !self.is_paused(id)) {
            self.send_control(id, &Control::RequestStatus);
        }
    }

    /// The replies to clients and to local reads that have arrived from a replica.
    pub(super) fn take_records(&self, id: ReplicaId) -> Vec<Record> {
        let take = |it: &Running| std::mem::take(&mut it.seen.borrow_mut().records);
        self.get(id).map(take).unwrap_or_default()
    }

    /// Describes the processes that have ended by themselves.
    pub(super) fn take_exits(&mut self) -> Vec<String> {
        let mut exits = Vec::new();
        for id in self.ids() {
            let running = &mut self.running[usize::from(id.0)];
            if let Some(Ok(Some(status))) = running.as_mut().map(|it| it.child.try_wait()) {
                *running = None;
                let log = fs::read_to_string(self.log_path(id)).unwrap_or_default();
                let last = log.lines().rfind(|line| !line.starts_with("note: "));
                let last = last.unwrap_or_default();
                exits.push(format!("R{id} ended ({status}): {last}"));
            }
        }
        exits
    }

    /// Ends all processes, and returns the directory with their data and logs.
    pub(super) fn stop(self) -> TempDir {
        drop(self.running);
        self.directory
    }
}

impl Endpoint for HarnessEndpoint {
    fn codec(&self) -> Codec {
        self.codec
    }

    fn greeting(&self) -> Vec<u8> {
        let clients = (0..self.clients).map(ClientId);
        let greet = |id| self.codec.encode_custom(&Control::Client(Some(id)));
        clients.flat_map(greet).collect()
    }

    fn on_record(&self, record: Record, _: &Socket) -> Result<()> {
        let seen = self.seen.upgrade().context("the replica was killed")?;
        match record {
            Record::Control(Control::Status(it)) => seen.borrow_mut().groups = it.groups,
            other => seen.borrow_mut().records.push(other),
        }
        Ok(())
    }

    fn on_error(&self, error: anyhow::Error) {
        log(format_args!("warning: {error}"));
    }
}
