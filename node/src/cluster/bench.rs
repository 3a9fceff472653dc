//! `vsr-node bench`: failover beside the simulator's, and throughput beside the disk's fsync rate.

use std::cell::Cell;
use std::io::{Write, stdout};
use std::net::{Ipv4Addr, TcpListener};
use std::os::unix::fs::FileExt;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use engine::Run;
use engine::ids::CLIENTS_MAX;
use engine::machine::codec::{BATCH_MAX, send_messages};
use engine::scenario::decode;
use tokio::task::JoinSet;

use super::processes::Processes;
use super::{Plan, play, simulate};
use crate::client::RemoteClient;
use crate::server::micros;
use crate::status::Counters;

const TIMEOUT: Duration = Duration::from_secs(60);
const MESSAGE: [u8; 100] = [b'x'; 100];

pub(crate) async fn bench(runs: u32, duration: Duration, run: &Run) -> Result<()> {
    let mut out = stdout();
    let mut times = [Vec::new(), Vec::new()];
    writeln!(
        out,
        "From kill -9 of the primary to the new view, with a 1 s timeout:"
    )?;
    for seed in 1..=runs {
        let link =
            format!("v=1&seed={seed}&load=1&retry=20&heartbeat-wait=100&act=100.kill.0&at=300");
        let plan = Plan::new(decode(&link)?, TIMEOUT)?;
        let simulated = simulate(&plan)?;
        let real = play(&plan, &simulated).await?;
        for (times, measured) in times.iter_mut().zip([simulated.measured, real.measured]) {
            times.push(measured.new_view_after.context("no new view started")?);
        }
    }
    for (side, times) in ["simulated", "real"].into_iter().zip(times) {
        let [min, p50, max] = percentiles(times, [0, 50, 100]);
        writeln!(
            out,
            "  {side:<10} p50 {p50:.0} ms, from {min:.0} to {max:.0} ms, n = {runs}"
        )?;
    }
    let members = run.first_view().members(run.cluster.replicas).len();
    writeln!(
        out,
        "Writes of 100 bytes to {members} replicas that share one disk, without the relay:"
    )?;
    for (label, clients) in [("1 client", 1), ("8 clients", CLIENTS_MAX)] {
        let (latencies, elapsed, counters) = measure_writes(run, clients, duration).await?;
        let writes = latencies.len() * usize::from(members);
        let kilobytes = counters.bytes_written as f64 / 1e3 / writes as f64;
        let (rate, transfers) = (rate(latencies, elapsed), counters.state_transfers);
        writeln!(out, "  {label:<10} {rate}")?;
        writeln!(
            out,
            "  {:<10} file writes per write and replica: {kilobytes:.1} kB; state transfers: {transfers}",
            ""
        )?;
    }
    let latencies = fsync_latencies(duration)?;
    writeln!(out, "Bare 4 KiB overwrites with fdatasync:")?;
    Ok(writeln!(
        out,
        "  {:<10} {}",
        "1 thread",
        rate(latencies, duration)
    )?)
}

/// In milliseconds.
fn percentiles<const N: usize>(mut micros: Vec<u64>, percents: [usize; N]) -> [f64; N] {
    micros.sort_unstable();
    let last = micros.len().saturating_sub(1);
    percents.map(|it| {
        micros
            .get(last * it / 100)
            .map_or(f64::NAN, |&it| it as f64 / 1e3)
    })
}

fn rate(latencies: Vec<u64>, duration: Duration) -> String {
    let per_second = latencies.len() as f64 / duration.as_secs_f64();
    let [p50, p99] = percentiles(latencies, [50, 99]);
    format!("{per_second:.0} per second, p50 {p50:.2} ms, p99 {p99:.2} ms")
}

/// Returns each write's latency, the time that all took, and what the replicas together did meanwhile.
async fn measure_writes(
    run: &Run,
    clients: u8,
    duration: Duration,
) -> Result<(Vec<u64>, Duration, Counters)> {
    let ports = (0..run.cluster.replicas).map(|_| TcpListener::bind((Ipv4Addr::LOCALHOST, 0)));
    let ports: Vec<_> = ports.collect::<Result<_, _>>()?;
    let addresses = ports.into_iter().map(|it| it.local_addr());
    let addresses: Vec<_> = addresses.collect::<Result<_, _>>()?;
    let mut processes = Processes::start(run, vec![addresses.clone(); addresses.len()]).await?;
    processes.poll(run);
    let addresses = Vec::from_iter(addresses.into_iter().map(Into::into));
    let connect = || RemoteClient::connect(processes.cluster, &addresses);
    fill(connect()?, run.workload.retention).await?;
    let before = totals(connect()?).await?;
    let (started, sent) = (Instant::now(), Rc::new(Cell::new(0_u64)));
    let interval = run.knobs.checkpoint_interval();
    // Only whole checkpoint intervals give a write its true share of a checkpoint's cost.
    let may_send = move || {
        let is_done = started.elapsed() >= duration && sent.get().is_multiple_of(interval);
        sent.update(|it| it + u64::from(!is_done));
        !is_done
    };
    let mut writers = JoinSet::new();
    for _ in 0..clients {
        writers.spawn_local(write_while(may_send.clone(), connect()?));
    }
    let latencies: Result<Vec<_>> = writers.join_all().await.into_iter().collect();
    let elapsed = started.elapsed();
    let after = totals(connect()?).await?;
    let counters = Counters {
        bytes_written: after.bytes_written - before.bytes_written,
        state_transfers: after.state_transfers - before.state_transfers,
    };
    Ok((latencies?.concat(), elapsed, counters))
}

/// Writes as many messages as are retained, so that checkpoints have their final size.
async fn fill(mut client: RemoteClient, retention: u32) -> Result<()> {
    let batch = send_messages(&[&MESSAGE[..]; BATCH_MAX as usize]);
    for _ in 0..retention.div_ceil(BATCH_MAX) {
        client.request(batch.clone(), TIMEOUT).await?;
    }
    Ok(())
}

async fn totals(mut client: RemoteClient) -> Result<Counters> {
    let mut totals = Counters::default();
    for status in client.status(TIMEOUT).await? {
        let counters = status
            .context("a replica did not report its status")?
            .counters;
        totals.bytes_written += counters.bytes_written;
        totals.state_transfers += counters.state_transfers;
    }
    Ok(totals)
}

async fn write_while(may_send: impl Fn() -> bool, mut client: RemoteClient) -> Result<Vec<u64>> {
    let (body, mut latencies) = (send_messages(&[&MESSAGE]), Vec::new());
    while may_send() {
        let sent = Instant::now();
        client.request(body.clone(), TIMEOUT).await?;
        latencies.push(micros(sent.elapsed()));
    }
    Ok(latencies)
}

fn fsync_latencies(duration: Duration) -> Result<Vec<u64>> {
    let file = tempfile::tempfile()?;
    let (started, mut latencies) = (Instant::now(), Vec::new());
    while started.elapsed() < duration {
        let began = Instant::now();
        file.write_all_at(&[1; 4096], 0)?;
        file.sync_data()?;
        latencies.push(micros(began.elapsed()));
    }
    Ok(latencies)
}
