//! `vsr-node start`: one replica, which runs until it is killed.

mod adopt;
mod bus;
mod endpoint;
mod leases;

use std::backtrace::{Backtrace, BacktraceStatus};
use std::cell::{Cell, RefCell};
use std::io::{ErrorKind, Write};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};
use engine::Run;
use engine::ids::{GROUP_METADATA, Incarnation, REPLICAS_MAX};
use engine::scenario::decode;
use engine::shard::boot::{Boot, start_group};
use engine::shard::start::{boot_and_run, start_pumps};
use engine::sim::shared;
use engine::vsr::mutation::Rules;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio::task::spawn_local;

use crate::address::Address;
use crate::store::{Disk, Identity, Store};
use crate::{logging, net, random, settings};
pub(crate) use bus::micros;
use bus::{Bus, Environment};
use endpoint::Server;
pub(crate) use endpoint::confirmations_needed;

pub(crate) struct Options {
    pub directory: PathBuf,
    /// The address of every replica, by id.
    pub addresses: Vec<Address>,
    pub allows_remote: bool,
    pub is_verbose: bool,
    /// Whether the harness started this process, and sends it settings on standard input.
    pub is_supervised: bool,
}

pub(crate) async fn run(options: Options) -> Result<()> {
    logging::detach();
    exit_on_panic();
    let mut updates = options.is_supervised.then(follow_supervisor);
    let mut store = Store::open(&options.directory)?;
    let listener = listen(&options, &store).await?;
    if store.is_blank() && !options.is_supervised {
        adopt::from_peers(&mut store, &options.addresses).await?;
    }
    let disk = Disk::open(store.layout.clone())?;
    store.upgrade()?;
    let is_unstarted = store.take_unstarted()?;
    let (address, mut run, mut slow_factor) =
        (listener.local_addr()?, store.identity.run.clone(), 1);
    if let Some(updates) = &mut updates {
        writeln!(std::io::stdout(), "{address}")?;
        // The first line is the signal to start, so that all timers begin at tick 0.
        (slow_factor, run) = parse_update(&updates.recv().await.unwrap_or_default())?;
    }
    let boot = Rc::new(Boot {
        roster: store.config(GROUP_METADATA),
        rules: RefCell::new(run.replica_rules()),
        // A replica with an empty disk draws its nonce from this seed, so each start needs a new one.
        jitter_seed: Cell::new(random()?),
        life: Incarnation(1),
        genesis: shared::genesis_of(&run),
        retention: run.retention(),
        mesh: shared::new_mesh(&run),
        host: Rc::default(),
        front: None,
    });
    let bus = Bus(Rc::new(Environment {
        store,
        disk,
        started: Instant::now(),
        routes: RefCell::default(),
        is_verbose: options.is_verbose,
        slow_factor: Cell::new(slow_factor),
        state_transfers: Cell::new(0),
    }));
    announce(&bus, address);
    let server = Server::new(bus.clone(), Rc::clone(&boot), options.is_supervised);
    let _links = server.dial_peers(&options.addresses);
    start_shards(&bus, &boot, is_unstarted);
    let serving = spawn_local(net::accept(listener, server, options.is_supervised));
    while let Some(updates) = &mut updates
        && let Some(line) = updates.recv().await
    {
        let (slow_factor, run) = parse_update(&line)?;
        bus.0.slow_factor.set(slow_factor);
        set_rules(&boot, run.replica_rules());
    }
    Ok(serving.await?)
}

fn check_size(addresses: &[Address], run: &Run) -> Result<()> {
    let (given, count) = (addresses.len(), run.cluster.replicas);
    ensure!(
        given == usize::from(count),
        "--addresses lists {given}, but the cluster size is {count}; give one for each replica"
    );
    Ok(())
}

async fn listen(options: &Options, store: &Store) -> Result<TcpListener> {
    let (addresses, index) = (&options.addresses, usize::from(store.identity.replica.0));
    let is_possible_size = (index + 1..=usize::from(REPLICAS_MAX)).contains(&addresses.len());
    // A blank replacement has yet to learn the size.
    if !(store.is_blank() && is_possible_size) {
        check_size(addresses, &store.identity.run)?;
    }
    let address = addresses[index].resolve().await?;
    ensure!(
        address.ip().is_loopback() || options.allows_remote,
        "{address} is not a loopback address. vsr-node has no TLS and no authentication, so anyone who can \
         connect can change its data; pass --allow-remote to listen there anyway"
    );
    match TcpListener::bind(address).await {
        Ok(listener) => Ok(listener),
        Err(error) if error.kind() == ErrorKind::AddrInUse => {
            bail!("cannot listen on {address}: the port is in use; choose another in --addresses")
        }
        Err(error) => bail!("cannot listen on {address}: {error}"),
    }
}

/// tokio would catch a panic, and leave the replica running without one of its tasks.
fn exit_on_panic() {
    std::panic::set_hook(Box::new(|info| {
        let backtrace = Backtrace::capture();
        if backtrace.status() == BacktraceStatus::Captured {
            logging::log(backtrace);
        }
        logging::log_last(info);
        std::process::exit(101);
    }));
}

/// Returns the lines of standard input, and makes this process end with its parent.
fn follow_supervisor() -> mpsc::UnboundedReceiver<String> {
    // A stopped process cannot see its input end. On other systems, SIGHUP ends an orphaned stopped process.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::KILL));
    let (sender, lines) = mpsc::unbounded_channel();
    std::thread::spawn(move || {
        for line in std::io::stdin().lines().map_while(Result::ok) {
            let _ = sender.send(line);
        }
        std::process::exit(0);
    });
    lines
}

/// A line from the harness has the factor by which the disk is slowed, and the settings as a URL fragment.
fn parse_update(line: &str) -> Result<(u32, Run)> {
    let (factor, link) = line
        .split_once(' ')
        .context("expected a factor and a URL")?;
    Ok((factor.parse()?, decode(link)?))
}

fn announce(bus: &Bus, address: SocketAddr) {
    let Identity { replica, run, .. } = &bus.0.store.identity;
    bus.log(format_args!(
        "R{replica} listens on {address} as process {}, without TLS or authentication",
        std::process::id()
    ));
    let warnings = run.quorum_warnings().into_iter().map(|it| it.to_string());
    for warning in warnings.chain(settings::warning(run)) {
        bus.log(format_args!("warning: {warning}"));
    }
}

fn start_shards(bus: &Bus, boot: &Rc<Boot<Bus>>, is_unstarted: bool) {
    if is_unstarted {
        for superblock in bus.0.store.initial_superblocks() {
            start_group(bus, boot, superblock.config(), superblock);
        }
        start_pumps(bus, boot);
    } else {
        spawn_local(boot_and_run(bus.clone(), Rc::clone(boot)));
    }
}

fn set_rules(boot: &Boot<Bus>, rules: Rules) {
    for hosted in boot.host.all() {
        let replica = &mut hosted.group().borrow_mut().replica;
        replica.set_knobs(rules.knobs.clone());
        replica.set_mutations(rules.mutations);
    }
    boot.rules.replace(rules);
}
