//! Runs `vsr-node` commands, and replicas on free loopback ports.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use engine::shard::encoding::HEADER_BYTES;
use serde_json::Value;
use tempfile::TempDir;
use tokio::net::TcpSocket;

pub const CLUSTER: u64 = 7;

/// Short timeouts, except for the one that starts view changes.
pub const SETTINGS: &str = "heartbeat=5&heartbeat-wait=150&probe=10&repair-retry=10&vote-resend=10";

pub fn command(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_vsr-node"));
    command.args(line.split_whitespace());
    command
}

pub fn text(bytes: &[u8]) -> &str {
    std::str::from_utf8(bytes).unwrap()
}

/// Returns the one line of a command that must fail.
#[track_caller]
pub fn error_of(output: &Output) -> &str {
    let error = text(&output.stderr);
    assert!(matches!(output.status.code(), Some(1 | 2)), "{error}");
    assert!(error.starts_with("error: "), "{error}");
    assert_eq!(error.lines().count(), 1, "{error}");
    error
}

#[track_caller]
pub fn wait_for<T>(what: &str, mut found: impl FnMut() -> Option<T>) -> T {
    let started = Instant::now();
    loop {
        if let Some(value) = found() {
            return value;
        }
        assert!(started.elapsed().as_secs() < 90, "timed out: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// The contents of every file below a directory.
pub fn read_tree(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        match path.is_dir() {
            true => files.extend(read_tree(&path)),
            false => drop(files.insert(path.clone(), fs::read(path).unwrap())),
        }
    }
    files
}

/// Returns `None` at the end of the stream.
pub fn read_record(stream: &mut impl Read) -> Option<Vec<u8>> {
    let mut record = vec![0; HEADER_BYTES];
    stream.read_exact(&mut record).ok()?;
    let length = u64::from_le_bytes(record[24..32].try_into().unwrap());
    record.resize(HEADER_BYTES + length as usize, 0);
    stream.read_exact(&mut record[HEADER_BYTES..]).ok()?;
    Some(record)
}

/// A child that is killed when it is dropped.
pub struct Process(pub Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Replicas in the directories `r0`, `r1` and so on.
pub struct Nodes<const N: usize = 3> {
    pub running: [Option<Process>; N],
    pub ports: [u16; N],
    pub root: TempDir,
    pub cluster: u64,
    pub settings: String,
    /// Variables for every command.
    pub environment: Vec<(&'static str, PathBuf)>,
    /// Bound but not listening. Linux then lets a replica bind the same port, and gives it to nobody else.
    _reserved: Option<[TcpSocket; N]>,
}

impl Nodes {
    pub fn new(settings: &str) -> Self {
        Self::reserve(settings)
    }

    pub fn format() -> Self {
        let nodes = Self::new("");
        (0..3).for_each(|id| nodes.create("format", id));
        nodes
    }

    pub fn started() -> Self {
        Self::new("").format_and_start()
    }
}

impl<const N: usize> Nodes<N> {
    /// Reserves ports, and formats nothing yet. `settings` are added to [`SETTINGS`].
    pub fn reserve(settings: &str) -> Self {
        let sockets = [(); N].map(|()| {
            let socket = TcpSocket::new_v4().unwrap();
            socket.set_reuseaddr(true).unwrap();
            socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
            socket
        });
        Self {
            running: [const { None }; N],
            ports: sockets.each_ref().map(|it| it.local_addr().unwrap().port()),
            root: tempfile::tempdir().unwrap(),
            cluster: CLUSTER,
            settings: format!("{SETTINGS}&{settings}"),
            environment: Vec::new(),
            _reserved: cfg!(target_os = "linux").then_some(sockets),
        }
    }

    pub fn format_and_start(mut self) -> Self {
        (0..N).for_each(|id| self.create("format", id));
        (0..N).for_each(|id| self.start(id));
        self
    }

    pub fn create(&self, verb: &str, id: usize) {
        let (cluster, mut settings) = (self.cluster, self.settings.clone());
        // A retention brings the simulator's WAL of 32 slots, in which a few writes reach a checkpoint.
        if !settings.contains("retention=") {
            settings += "&retention=128";
        }
        self.succeed(&format!(
            "{verb} r{id} --replica {id} --replicas {N} --cluster {cluster} --settings {settings}"
        ));
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    pub fn addresses(&self) -> String {
        format!(
            "--addresses {}",
            self.ports.map(|it| it.to_string()).join(",")
        )
    }

    pub fn command(&self, line: &str) -> Command {
        let mut command = command(line);
        command
            .current_dir(&self.root)
            .envs(self.environment.clone());
        command
    }

    pub fn run(&self, line: &str) -> Output {
        self.command(line).output().unwrap()
    }

    #[track_caller]
    pub fn succeed(&self, line: &str) -> String {
        let output = self.run(line);
        assert!(output.status.success(), "{line}: {}", text(&output.stderr));
        text(&output.stdout).to_owned()
    }

    pub fn start(&mut self, id: usize) {
        self.start_with(id, &self.addresses());
    }

    pub fn start_with(&mut self, id: usize, addresses: &str) {
        let log = File::create(self.path(&format!("r{id}.log"))).unwrap();
        let mut start = self.command(&format!("start r{id} {addresses}"));
        self.running[id] = Some(Process(start.stderr(log).spawn().unwrap()));
    }

    pub fn kill(&mut self, id: usize) {
        self.running[id] = None;
    }

    pub fn log(&self, id: usize) -> String {
        fs::read_to_string(self.path(&format!("r{id}.log"))).unwrap()
    }

    #[track_caller]
    pub fn wait_for_log(&self, id: usize, expected: &str) {
        self.wait_for_text(&format!("r{id}.log"), expected);
    }

    /// The flags with which a client reaches the cluster.
    pub fn target(&self) -> String {
        format!("--cluster {} {}", self.cluster, self.addresses())
    }

    /// Runs a command such as `write` or `status`, which must succeed.
    #[track_caller]
    pub fn client(&self, line: &str) -> String {
        self.succeed(&format!("{line} {}", self.target()))
    }

    /// Starts a command such as `members`, with its standard error in the file `name`.
    pub fn spawn_client(&self, line: &str, name: &str) -> Process {
        let mut command = self.command(&format!("{line} --timeout 80s {}", self.target()));
        command.stderr(File::create(self.path(name)).unwrap());
        Process(command.stdout(Stdio::null()).spawn().unwrap())
    }

    #[track_caller]
    pub fn wait_for_text(&self, name: &str, expected: &str) {
        let read = || fs::read_to_string(self.path(name)).unwrap();
        wait_for(expected, || read().contains(expected).then_some(()));
    }

    /// A machine that is slow to reply has null for its groups.
    pub fn status(&self) -> Value {
        let output = self.run(&format!("status --json --timeout 300ms {}", self.target()));
        serde_json::from_slice(&output.stdout).unwrap()
    }

    /// Waits until a machine has normal status in a configuration, in both groups.
    #[track_caller]
    pub fn wait_for_configuration(&self, id: usize, number: u8) {
        let is_in = |it: &Value| {
            it["configuration"] == number && it["status"] == "normal" && it["has_entered"] == true
        };
        wait_for(&format!("R{id} in configuration {number}"), || {
            let groups = &self.status()[id]["groups"];
            (is_in(&groups[0]) && is_in(&groups[1])).then_some(())
        });
    }

    /// Replaces a machine's directory with an empty one, and starts it.
    pub fn replace_disk(&mut self, id: usize) {
        self.kill(id);
        fs::remove_dir_all(self.path(&format!("r{id}"))).unwrap();
        self.succeed(&format!("recover r{id} --replica {id}"));
        self.start(id);
    }

    pub fn agree(&self) -> bool {
        agree(&self.target())
    }

    #[track_caller]
    pub fn wait_for_agreement(&self) {
        wait_for("agreement", || self.agree().then_some(()));
    }
}

/// Whether three replicas are in normal status, and have the same state in every group.
pub fn agree(target: &str) -> bool {
    let mut status = command(&format!("status --json --timeout 300ms {target}"));
    let all: Value = serde_json::from_slice(&status.output().unwrap().stdout).unwrap();
    let state = |id: usize, group: usize| {
        let it = &all[id]["groups"][group];
        (it["status"] == "normal" && it["commit_min"] == it["head"]).then(|| &it["digest"])
    };
    (0..2).all(|group| {
        (1..3).all(|id| state(id, group).is_some_and(|it| Some(it) == state(0, group)))
    })
}
