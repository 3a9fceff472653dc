//! A replacement takes its cluster's id and settings from its peers before it stores anything, so that `recover` needs
//! none of them.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use engine::scenario::decode;
use engine::vsr::ReplicaSet;
use engine::{ReplicaId, Run, View};
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::address::Address;
use crate::net::CONNECT_TIMEOUT;
use crate::store::{Store, check_replaceable};
use crate::wire::{self, Control, Record};
use crate::{log, settings};

const RETRY_DELAY: Duration = Duration::from_millis(200);
const HELLO_BYTES_MAX: usize = 64 << 10;

/// A cluster id, and settings as a URL fragment.
type Settings = (u64, String);

struct Peer {
    id: ReplicaId,
    settings: Settings,
    /// Its newest view, which names the members.
    view: View,
}

/// Waits until a majority, in which the directory itself counts, or else every peer has the same settings. It may be one
/// of the machines or of the members, since spares may be switched off.
pub(super) async fn from_peers(store: &mut Store, addresses: &[Address]) -> Result<()> {
    let (replica, mut logged) = (store.identity.replica, BTreeSet::new());
    let mut log_once = |text: String| {
        if logged.insert(text.clone()) {
            log(text);
        }
    };
    let own = (
        store.identity.cluster,
        settings::for_replica(&store.identity.run),
    );
    let count = u8::try_from(addresses.len())?;
    let ((cluster, text), view) = loop {
        let peers = (0..).map(ReplicaId).zip(addresses.iter().cloned());
        let peers = peers.filter(|(id, _)| *id != replica);
        let asked: JoinSet<_> = peers.map(|(id, at)| ask(id, at, own.0)).collect();
        let mut found = Vec::new();
        for answer in asked.join_all().await {
            match answer {
                Ok(peer) => found.extend(peer),
                Err(error) => log_once(format!("warning: {error:#}")),
            }
        }
        let agreement = |Peer { settings, .. }: &Peer| {
            let alike = || found.iter().filter(|it| it.settings == *settings);
            let peers = ReplicaSet::from_iter(alike().map(|it| it.id));
            let votes = if *settings == own {
                peers.with(replica)
            } else {
                peers
            };
            let is_enough = |of: ReplicaSet| {
                of.intersection(votes).len() > of.len() / 2
                    || of.without(peers.with(replica)).is_empty()
            };
            let view = alike().map(|it| it.view).max()?;
            (is_enough(View(0).members(count)) || is_enough(view.members(count)))
                .then(|| (settings.clone(), view))
        };
        if let Some(agreed) = found.iter().find_map(agreement) {
            break agreed;
        }
        log_once(format!(
            "R{replica} waits for a majority of the cluster, to learn its settings"
        ));
        sleep(RETRY_DELAY).await;
    };
    let run: Run = decode(&text).context("the settings of this replica's peers")?;
    check_replaceable(&run, view, replica)?;
    if (cluster, text) == own {
        return Ok(());
    }
    super::check_size(addresses, &run)?;
    let flags = settings::as_flags(&run);
    log(format_args!(
        "R{replica} takes the settings of its peers: --cluster {cluster} {flags}"
    ));
    store.adopt(cluster, run)
}

/// Reads a peer's greeting and status. Returns `None` if it is down. A `cluster` of 0, the default, matches any.
async fn ask(id: ReplicaId, address: Address, cluster: u64) -> Result<Option<Peer>> {
    let greeting = async {
        let Ok(mut stream) = TcpStream::connect(address.resolve().await?).await else {
            return Ok(None);
        };
        let Some((header, bytes)) = wire::read_record(&mut stream, HELLO_BYTES_MAX).await? else {
            return Ok(None);
        };
        let cluster = if cluster == 0 {
            header.cluster
        } else {
            cluster
        };
        let codec = wire::codec(cluster);
        let Record::Control(Control::Hello(hello)) = wire::decode(codec, header, &bytes)? else {
            return Ok(None);
        };
        ensure!(hello.replica == id, wire::misplaced(id, hello.replica));
        let request = codec.encode_custom(&Control::RequestStatus);
        // If this fails, so does the read.
        let _ = stream.write_all(&request).await;
        let Some((header, bytes)) = wire::read_record(&mut stream, HELLO_BYTES_MAX).await? else {
            return Ok(None);
        };
        let Record::Control(Control::Status(status)) = wire::decode(codec, header, &bytes)? else {
            return Ok(None);
        };
        let view = status
            .groups
            .iter()
            .map(|it| it.view)
            .max()
            .unwrap_or_default();
        let settings = (cluster, hello.settings);
        Ok(Some(Peer { id, settings, view }))
    };
    let answer = timeout(CONNECT_TIMEOUT, greeting).await;
    answer.unwrap_or(Ok(None)).context(address)
}
