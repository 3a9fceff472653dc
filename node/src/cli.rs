//! The command line: arguments, the commands that only print, and exit codes.

use std::io::{Read, Write, stdout};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail, ensure};
use clap::{Args, Parser, Subcommand, value_parser};
use engine::command::cut_url;
use engine::ids::{REPLICAS_MAX, TICK_MICROS};
use engine::machine::codec::{self, Answer, PAYLOAD_BYTES_MAX, POLL_MAX, Refusal, send_messages};
use engine::scenario::{EPOCH, TEXT_BYTES_MAX, find_link, ticks_from_text};
use engine::vsr::ReplicaSet;
use engine::{ReplicaId, Run, Setting, View};
use serde_json::json;
use tokio::signal::unix::{SignalKind, signal};

use crate::address::Address;
use crate::client::RemoteClient;
use crate::cluster::{self, Plan};
use crate::logging::log_last;
use crate::members::ids_text;
use crate::operator::Operator;
use crate::status::{GroupStatus, MachineStatus, group_name};
use crate::store::{Origin, Store, check_replaceable};
use crate::{log, server, settings};

const REPLICAS_DEFAULT: u8 = 3;
const EXIT_USAGE: u8 = 2;
const EXIT_INTERRUPTED: u8 = 130;

/// Runs the playground's replicas as real processes, over TCP and files.
///
/// This is a demonstration, not a database: it has no TLS and no authentication.
#[derive(Parser)]
#[command(name = "vsr-node", version = format!("{} (epoch {EPOCH})", env!("CARGO_PKG_VERSION")))]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Create a replica's data directory for a new cluster
    ///
    /// Never use this to replace a lost disk: the replica would vote as if it had acked nothing. Use `recover`.
    Format(NewDirectory),
    /// Create a data directory in place of a lost one; the replica rebuilds from its peers when it starts
    ///
    /// It then also takes the cluster's id, size and settings from them, so only --replica is needed.
    Recover(NewDirectory),
    /// Run a replica until it is killed
    Start {
        /// The replica's data directory
        directory: PathBuf,
        #[command(flatten)]
        addresses: Addresses,
        /// Listen on an address other than loopback, without TLS or authentication
        #[arg(long)]
        allow_remote: bool,
        /// Log every protocol event, not only view changes, recovery and repair
        #[arg(long, short)]
        verbose: bool,
        #[arg(long, hide = true)]
        supervised: bool,
    },
    /// Append a message, and wait until it is committed
    Write {
        /// Up to 255 bytes of text
        #[arg(required = true)]
        text: Vec<String>,
        #[command(flatten)]
        target: Target,
    },
    /// Print the retained messages with their offsets, by linearizable reads
    Read {
        /// The first offset to read. It is an error if that message was discarded [default: the oldest retained]
        #[arg(long)]
        from: Option<u64>,
        #[command(flatten)]
        target: Target,
    },
    /// Show each replica's status, view and log
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        target: Target,
    },
    /// Change the members, and wait until the other machines can be switched off; or print the members
    ///
    /// The change begins once the new members can serve. Until then, ending this command withdraws the request. The command
    /// fails if a later one supersedes it.
    Members {
        /// The id of each member: 013
        #[arg(value_parser = parse_members)]
        ids: Option<ReplicaSet>,
        #[command(flatten)]
        target: Target,
    },
    /// Make a primary give up its views without waiting for a timeout, as before a restart
    ///
    /// If no successor can serve, the primary goes on serving, and the command fails with the reason.
    StepDown {
        /// The primary's id [default: the primary of the first topic partition]
        replica: Option<u8>,
        #[command(flatten)]
        target: Target,
    },
    /// Play a share URL in the simulator and on real processes, and compare the results
    #[command(after_help = cluster::EXIT_CODES)]
    Cluster {
        /// A share URL, a file that contains one, or - for standard input
        #[arg(long, value_name = "URL")]
        link: String,
        /// How long the healed cluster may take to converge, and then to be read back
        #[arg(long, default_value = "60s", value_parser = parse_duration)]
        timeout: Duration,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Measure failover against the simulator, and throughput against the disk's fsync rate
    ///
    /// The data directories are in $TMPDIR.
    Bench {
        /// The number of failovers
        #[arg(long, default_value_t = 20, value_parser = value_parser!(u32).range(1..))]
        runs: u32,
        /// The minimum length of each throughput measurement
        #[arg(long, default_value = "5s", value_parser = parse_duration)]
        duration: Duration,
        /// The replicas' settings for the throughput measurements, as in a share URL
        #[arg(long, default_value = "", hide_default_value = true)]
        settings: String,
    },
}

#[derive(Args)]
struct NewDirectory {
    /// A directory that is empty or does not exist yet
    directory: PathBuf,
    /// This replica's id, from 0
    #[arg(long)]
    replica: u8,
    /// The cluster size, including spares [default: 3]
    #[arg(long)]
    replicas: Option<u8>,
    /// The ids of the first members, the same on every replica: 012. The others are spares [default: all]
    #[arg(long, value_name = "IDS", value_parser = parse_members)]
    members: Option<ReplicaSet>,
    /// The cluster's id, which its clients must then give too
    #[arg(long, default_value_t = 0)]
    cluster: u64,
    /// Timeouts, limits and quorums as in a share URL, the same on every replica: 'heartbeat-wait=1s&sessions=16'
    ///
    /// By default, the cluster keeps up to 65,536 messages, and then refuses writes. With `retention=N`, it keeps the
    /// latest N and discards older ones, unless you add `when-full=refuse`.
    #[arg(long, default_value = "", hide_default_value = true)]
    settings: String,
}

#[derive(Args)]
struct Addresses {
    /// The port or HOST:PORT of every replica and spare, in the order of their ids: 7100,7101,7102
    #[arg(long, required = true, value_delimiter = ',')]
    addresses: Vec<Address>,
}

#[derive(Args)]
struct Target {
    #[command(flatten)]
    addresses: Addresses,
    /// The cluster's id
    #[arg(long, default_value_t = 0)]
    cluster: u64,
    /// How long to wait for a reply [default: 30s, or 1s for status]
    #[arg(long, value_parser = parse_duration)]
    timeout: Option<Duration>,
}

fn parse_members(text: &str) -> Result<ReplicaSet> {
    let bits = Setting::Members.value_from_text("members", text)?;
    ensure!(bits > 0, "expected the id of each member, such as 013");
    let ids = (0..REPLICAS_MAX).filter(|id| bits >> id & 1 == 1);
    Ok(ids.map(ReplicaId).collect())
}

fn parse_duration(text: &str) -> Result<Duration> {
    ensure!(text.parse::<f64>().is_err(), "add a unit, as in {text}s");
    let ticks = ticks_from_text("time", text, 1, u32::MAX)?;
    Ok(Duration::from_micros(u64::from(ticks) * TICK_MICROS))
}

pub fn main() -> ExitCode {
    let command = Cli::parse().command;
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let result = match runtime.enable_all().build() {
        Ok(runtime) => {
            let result = tokio::task::LocalSet::new().block_on(&runtime, run(command));
            // A lookup of a name may still be running.
            runtime.shutdown_background();
            result
        }
        Err(error) => Err(error.into()),
    };
    ExitCode::from(result.unwrap_or_else(|error| fail(&error, 1)))
}

fn fail(error: &anyhow::Error, code: u8) -> u8 {
    log_last(format_args!("error: {error:#}"));
    code
}

async fn run(command: Command) -> Result<u8> {
    match command {
        Command::Format(new) => return create(&new, Origin::NewCluster),
        Command::Recover(new) => return create(&new, Origin::Replacement),
        Command::Start {
            directory,
            addresses: Addresses { addresses },
            allow_remote,
            verbose,
            supervised,
        } => {
            let options = server::Options {
                directory,
                addresses,
                allows_remote: allow_remote,
                is_verbose: verbose,
                is_supervised: supervised,
            };
            server::run(options).await?;
        }
        Command::Write { text, target } => write(&text.join(" "), &target).await?,
        Command::Read { from, target } => read(from, &target).await?,
        Command::Status { json, target } => return status(json, &target).await,
        Command::Members { ids, target } => {
            let mut operator = target.operate().await?;
            match ids {
                Some(wanted) => operator.change_members(wanted).await?,
                None => operator.print_members()?,
            }
        }
        Command::StepDown { replica, target } => {
            let mut operator = target.operate().await?;
            operator.step_down(replica.map(ReplicaId)).await?;
        }
        Command::Cluster {
            link,
            timeout,
            json,
        } => {
            return match read_link(&link).and_then(|run| Plan::new(run, timeout)) {
                Ok(plan) => compare(&plan, json).await,
                Err(error) => Ok(fail(&error, EXIT_USAGE)),
            };
        }
        Command::Bench {
            runs,
            duration,
            settings,
        } => {
            let run = match bench_settings(&settings) {
                Ok(run) => run,
                Err(error) => return Ok(fail(&error, EXIT_USAGE)),
            };
            let finished = until_interrupted(cluster::bench(runs, duration, &run)).await?;
            return Ok(finished.map_or(EXIT_INTERRUPTED, |()| 0));
        }
    }
    Ok(0)
}

fn bench_settings(text: &str) -> Result<Run> {
    let run = settings::parse(REPLICAS_DEFAULT, text)?;
    ensure!(
        !run.retention().refuses_when_full,
        "when-full=refuse: bench measures writes to a full topic partition, which would refuse them all"
    );
    Ok(run)
}

fn create(new: &NewDirectory, origin: Origin) -> Result<u8> {
    let count = new.replicas.unwrap_or(match origin {
        Origin::NewCluster => REPLICAS_DEFAULT,
        // Any size will do until the peers tell the real one.
        Origin::Replacement => {
            (new.replica.saturating_add(1)).clamp(REPLICAS_DEFAULT, REPLICAS_MAX)
        }
    });
    let members = new.members.map(|it| format!("&members={}", ids_text(it)));
    let text = new.settings.clone() + &members.unwrap_or_default();
    let run = match settings::parse_for_directory(count, &text) {
        Ok(run) => run,
        Err(error) => return Ok(fail(&error, EXIT_USAGE)),
    };
    if origin == Origin::Replacement {
        // The members may have changed, so this assumes the most. `start` checks again.
        check_replaceable(&run, View(0), ReplicaId(new.replica))?;
    }
    let (directory, replica, cluster) =
        (new.directory.display(), ReplicaId(new.replica), new.cluster);
    Store::create(&new.directory, cluster, replica, &run, origin)?;
    let is_member = run.first_view().members(count).contains(replica);
    let rest = match origin {
        Origin::NewCluster if !is_member => {
            format!(" of {count} in cluster {cluster}, as a spare.")
        }
        Origin::NewCluster => format!(" of {count} in cluster {cluster}."),
        Origin::Replacement => {
            ". It takes its settings and data from its peers when it starts.".to_owned()
        }
    };
    writeln!(stdout(), "Created {directory} for R{replica}{rest}")?;
    if let Some(warning) = settings::warning(&run).filter(|_| origin == Origin::NewCluster) {
        log(format_args!("warning: {warning}"));
    }
    Ok(0)
}

impl Target {
    fn connect(&self) -> Result<RemoteClient> {
        let addresses = &self.addresses.addresses;
        ensure!(
            addresses.len() <= usize::from(REPLICAS_MAX),
            "--addresses: expected at most {REPLICAS_MAX}"
        );
        RemoteClient::connect(self.cluster, addresses)
    }

    async fn operate(&self) -> Result<Operator> {
        Operator::connect(self.connect()?, self.limit()).await
    }

    fn limit(&self) -> Duration {
        self.timeout.unwrap_or(Duration::from_secs(30))
    }
}

async fn write(text: &str, target: &Target) -> Result<()> {
    ensure!(
        text.len() <= PAYLOAD_BYTES_MAX,
        "the message has {} bytes; expected at most {PAYLOAD_BYTES_MAX}",
        text.len()
    );
    let body = send_messages(&[text.as_bytes()]);
    let reply = target.connect()?.request(body, target.limit()).await?;
    let first = match Answer::decode(&reply.result) {
        Ok(Answer::Sent { first, .. }) => first,
        Ok(Answer::Refused(Refusal::Full { retention })) => bail!(
            "the topic partition is full (retention={retention}), so the message was not stored. Its messages can \
             still be read; to write more, format a new cluster"
        ),
        _ => return Err(unexpected(&reply.result)),
    };
    let (mut out, op) = (stdout(), reply.op);
    Ok(writeln!(out, "Committed as op {op}, at offset {first}.")?)
}

fn unexpected(result: &[u8]) -> anyhow::Error {
    anyhow!("unexpected reply: {}", codec::describe_answer(result))
}

/// Prints only at the end, because a client that waits for a pager would lose its id.
async fn read(from: Option<u64>, target: &Target) -> Result<()> {
    let mut lines = Vec::new();
    let result = read_into(&mut lines, from, target).await;
    stdout().write_all(&lines)?;
    result
}

async fn read_into(lines: &mut Vec<u8>, mut from: Option<u64>, target: &Target) -> Result<()> {
    let mut client = target.connect()?;
    loop {
        let count = POLL_MAX;
        let body = codec::Command::Poll {
            from: from.unwrap_or(0),
            count,
        }
        .encode();
        let reply = client.request(body, target.limit()).await?;
        let Ok(Answer::Messages { first, payloads }) = Answer::decode(&reply.result) else {
            return Err(unexpected(&reply.result));
        };
        match from {
            // Writers can also overtake a read between two of its polls.
            Some(from) if from < first => bail!(
                "offset {from} was discarded; the oldest retained message is at offset {first}. Use --from {first}, \
                 or omit --from"
            ),
            None if first > 0 => log(format_args!(
                "note: the messages before offset {first} were discarded"
            )),
            _ => {}
        }
        for (offset, payload) in payloads.iter().enumerate() {
            let text = String::from_utf8_lossy(payload);
            let escape = |it: char| match it.is_control() {
                true => it.escape_default().to_string(),
                false => it.to_string(),
            };
            let text: String = text.chars().map(escape).collect();
            writeln!(lines, "{}\t{text}", first + offset as u64)?;
        }
        if payloads.count() < count {
            return Ok(());
        }
        from = Some(first + u64::from(count));
    }
}

async fn status(is_json: bool, target: &Target) -> Result<u8> {
    let limit = target.timeout.unwrap_or(Duration::from_secs(1));
    let mut client = target.connect()?;
    let replicas = client.status(limit).await?;
    client.wrong_addresses().map_or(Ok(()), Err)?;
    let (mut out, all) = (stdout(), replicas.iter().enumerate());
    let count = u8::try_from(replicas.len())?;
    if is_json {
        let all = all.map(|(id, machine)| {
            let (groups, unconfirmed) = machine
                .as_ref()
                .map(|it| (&it.groups, &it.unconfirmed))
                .unzip();
            let groups = groups.map(|all| Vec::from_iter(all.iter().map(|it| it.to_json(count))));
            json!({ "replica": id, "groups": groups, "unconfirmed": unconfirmed })
        });
        writeln!(out, "{}", json!(all.collect::<Vec<_>>()))?;
    } else {
        writeln!(
            out,
            "replica  group  status            view     head   commit  checkpoint  configuration  members"
        )?;
        for (id, machine) in all {
            match machine.as_ref().map(|it| &it.groups[..]) {
                None => writeln!(out, "R{id:<14} no reply")?,
                Some([]) => writeln!(out, "R{id:<14} booting")?,
                Some(groups) => groups
                    .iter()
                    .try_for_each(|it| writeln!(out, "R{id:<7} {}", it.to_row(count)))?,
            }
        }
        for (id, machine) in replicas.iter().enumerate() {
            if let Some(reason) = machine.as_ref().and_then(|it| refusal(it, count)) {
                writeln!(out, "R{id} serves no clients until {reason}.")?;
            }
            let groups = machine.iter().flat_map(|it| &it.groups);
            for it in groups.clone() {
                if let Some(blocker) = &it.blocker {
                    writeln!(out, "In group {}: {blocker}", group_name(it.group))?;
                }
            }
            for obstacle in groups.filter_map(GroupStatus::obstacle) {
                writeln!(out, "A change of members waits for {obstacle}.")?;
            }
        }
    }
    for (id, error) in &client.address_errors {
        log(format_args!("warning: R{id} counts as down: {error}"));
    }
    Ok(u8::from(replicas.iter().all(Option::is_none)))
}

/// What a machine waits for before it serves clients.
fn refusal(machine: &MachineStatus, count: u8) -> Option<String> {
    let missing = ReplicaSet::from_iter(machine.unconfirmed.iter().copied());
    let needed = server::confirmations_needed(count);
    (!missing.is_empty()).then(|| {
        format!("{needed} machines have compared their settings; it has not heard of {missing}")
    })
}

/// Finds the run in a URL, in a file or on standard input, as `workload-fuzz --link` does.
fn read_link(argument: &str) -> Result<Run> {
    let source: Box<dyn Read + '_> = match argument {
        "-" => Box::new(std::io::stdin()),
        path if Path::new(path).is_file() => {
            Box::new(std::fs::File::open(path).with_context(|| format!("cannot open {path}"))?)
        }
        text => {
            cut_url::check(text)?;
            Box::new(text.as_bytes())
        }
    };
    let mut bytes = Vec::new();
    source
        .take(TEXT_BYTES_MAX as u64 + 1)
        .read_to_end(&mut bytes)?;
    let found = find_link(&encoding_rs::UTF_8.decode(&bytes).0)?;
    if let Some(notice) = found.passed_over {
        log(format_args!("note: {notice}"));
    }
    if found.link == "v=1" {
        log(format_args!("note: {}", cut_url::ONLY_VERSION));
    }
    Ok(found.run)
}

async fn compare(plan: &Plan, is_json: bool) -> Result<u8> {
    let simulated = cluster::simulate(plan)?;
    log(simulated.forecast(plan));
    let Some(real) = until_interrupted(cluster::play(plan, &simulated)).await? else {
        return Ok(EXIT_INTERRUPTED);
    };
    let report = cluster::Report::new(plan, simulated, real)?;
    match is_json {
        true => writeln!(stdout(), "{}", json!(report))?,
        false => write!(stdout(), "{report}")?,
    }
    Ok(report.exit_code())
}

/// Drops `work` on Ctrl-C or a like signal, which kills its processes and removes their directories.
async fn until_interrupted<T>(work: impl Future<Output = Result<T>>) -> Result<Option<T>> {
    let listen = |kind| signal(kind).map_err(|error| anyhow!("cannot handle signals: {error}"));
    let mut interrupt = listen(SignalKind::interrupt())?;
    let mut terminate = listen(SignalKind::terminate())?;
    let mut hangup = listen(SignalKind::hangup())?;
    tokio::select! {
        result = work => return result.map(Some),
        _ = interrupt.recv() => {}
        _ = terminate.recv() => {}
        _ = hangup.recv() => {}
    }
    log("Interrupted. The replicas are stopped and their directories removed.");
    Ok(None)
}
