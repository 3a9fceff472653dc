//! Records over TCP. Sending never blocks: a full queue or a broken connection drops records, and the
//! protocol resends them.
//!
//! An incoming connection is a client's until its endpoint trusts it. It then has small buffers and is closed when it
//! falls silent, so that no number of them can lock others out or hold much memory.

use std::cell::{Cell, RefCell};
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, bail};
use engine::shard::encoding::{Codec, FRAME_BYTES_MAX};
use socket2::{SockRef, TcpKeepalive};
use tokio::io::{AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;
use tokio::task::{JoinHandle, JoinSet, spawn_local};
use tokio::time::{sleep, timeout};

use crate::address::Address;
use crate::wire::{self, Record};

/// The limit for a client's record, and for the records that wait to be written to it.
const CLIENT_BYTES_MAX: usize = 64 << 10;
const CONNECTIONS_MAX: usize = 256;
/// How often a client sends a record, even if it has no request.
pub(crate) const CLIENT_HEARTBEAT: Duration = Duration::from_secs(2);
/// How long a client may take for its next record. This also limits the handshake.
const SILENCE_MAX: Duration = Duration::from_secs(10);
/// The same, while another connection is waiting to be served.
const CROWDED_SILENCE_MAX: Duration = Duration::from_secs(3);
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const RECONNECT_DELAY: Duration = Duration::from_millis(20);
/// A misconfigured peer stays so for a while.
const REFUSED_DELAY: Duration = Duration::from_secs(2);

/// A handle to one connection.
#[derive(Clone)]
pub(crate) struct Socket(Rc<SocketState>);

struct SocketState {
    unsent: RefCell<Vec<u8>>,
    has_unsent: Notify,
    is_trusted: Cell<bool>,
    /// Whether the present connection has delivered a valid record.
    is_up: Cell<bool>,
    last_heard: Cell<Instant>,
    closed: Notify,
}

impl PartialEq for Socket {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Socket {
    fn new(is_trusted: bool) -> Self {
        Self(Rc::new(SocketState {
            unsent: RefCell::default(),
            has_unsent: Notify::new(),
            is_trusted: Cell::new(is_trusted),
            is_up: Cell::new(false),
            last_heard: Cell::new(Instant::now()),
            closed: Notify::new(),
        }))
    }

    pub(crate) fn send(&self, record: &[u8]) {
        let mut unsent = self.0.unsent.borrow_mut();
        if unsent.len() < self.bytes_max() {
            unsent.extend_from_slice(record);
            self.0.has_unsent.notify_one();
        }
    }

    /// Lifts the limits of a client's connection.
    pub(crate) fn trust(&self) {
        self.0.is_trusted.set(true);
    }

    pub(crate) fn is_trusted(&self) -> bool {
        self.0.is_trusted.get()
    }

    pub(crate) fn close(&self) {
        self.0.closed.notify_one();
    }

    fn bytes_max(&self) -> usize {
        match self.is_trusted() {
            true => FRAME_BYTES_MAX,
            false => CLIENT_BYTES_MAX,
        }
    }
}

/// One side of a connection.
pub(crate) trait Endpoint: Clone + 'static {
    fn codec(&self) -> Codec;
    /// The records that start each connection.
    fn greeting(&self) -> Vec<u8>;
    /// An error closes the connection.
    fn on_record(&self, record: Record, socket: &Socket) -> Result<()>;
    /// Reports a name that does not resolve, or a connection that was closed because of what the other side sent, or
    /// did not send. A link does not repeat an error.
    fn on_error(&self, error: anyhow::Error);
    /// Reports the end of an incoming connection, for whatever reason.
    fn on_close(&self, _: &Socket) {}
}

/// An outgoing connection. It reconnects until it is dropped.
pub(crate) struct Link {
    pub socket: Socket,
    task: JoinHandle<()>,
}

impl Link {
    pub(crate) fn dial(address: Address, endpoint: impl Endpoint) -> Self {
        let socket = Socket::new(true);
        let own = socket.clone();
        let task = spawn_local(async move {
            let mut reported = None;
            loop {
                let error = connect(&address, &endpoint, &own).await.err();
                let text = error.as_ref().map(ToString::to_string);
                let delay = if error.is_some() {
                    REFUSED_DELAY
                } else {
                    RECONNECT_DELAY
                };
                if let Some(error) = error.filter(|_| text != reported) {
                    endpoint.on_error(error);
                }
                reported = text;
                own.0.is_up.set(false);
                own.0.unsent.take();
                sleep(delay).await;
            }
        });
        Self { socket, task }
    }

    pub(crate) fn is_up(&self) -> bool {
        self.socket.0.is_up.get()
    }
}

/// Dials an address until it accepts a connection, and returns when that ends. It also returns after a while without
/// one, so that the name is resolved again.
async fn connect(address: &Address, endpoint: &impl Endpoint, socket: &Socket) -> Result<()> {
    let (resolved, began) = (address.resolve().await?, Instant::now());
    while began.elapsed() < CONNECT_TIMEOUT {
        if let Ok(Ok(stream)) = timeout(CONNECT_TIMEOUT, TcpStream::connect(resolved)).await
            // Dialling a free local port can connect the socket to itself, which would block the port.
            && stream.local_addr().is_ok_and(|local| local != resolved)
        {
            let result = exchange(stream, endpoint, socket).await;
            return result.map_err(|error| anyhow!("closed the connection to {address}: {error}"));
        }
        socket.0.unsent.take();
        sleep(RECONNECT_DELAY).await;
    }
    Ok(())
}

impl Drop for Link {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Serves incoming connections until it is dropped. The harness trusts all of its own from the start.
pub(crate) async fn accept(listener: TcpListener, endpoint: impl Endpoint, is_trusted: bool) {
    let (mut tasks, open) = (JoinSet::new(), Rc::new(RefCell::new(Vec::new())));
    loop {
        let Ok((stream, address)) = listener.accept().await else {
            // Probably out of file descriptors.
            close_most_silent(&mut open.borrow_mut(), &endpoint);
            sleep(RECONNECT_DELAY).await;
            continue;
        };
        while open.borrow().len() >= CONNECTIONS_MAX {
            if !close_most_silent(&mut open.borrow_mut(), &endpoint) {
                sleep(RECONNECT_DELAY).await;
            }
        }
        while tasks.try_join_next().is_some() {}
        let (endpoint, open, socket) = (endpoint.clone(), open.clone(), Socket::new(is_trusted));
        open.borrow_mut().push((socket.clone(), address));
        tasks.spawn_local(async move {
            if let Err(error) = exchange(stream, &endpoint, &socket).await {
                endpoint.on_error(anyhow!("closed the connection from {address}: {error}"));
            }
            open.borrow_mut().retain(|(it, _)| *it != socket);
            endpoint.on_close(&socket);
        });
    }
}

/// Makes room for another connection, unless all clients are active.
fn close_most_silent(open: &mut Vec<(Socket, SocketAddr)>, endpoint: &impl Endpoint) -> bool {
    let silence = |&index: &usize| open[index].0.0.last_heard.get().elapsed();
    let clients = (0..open.len()).filter(|&index| !open[index].0.is_trusted());
    let most_silent = clients.max_by_key(silence);
    let Some(index) = most_silent.filter(|it| silence(it) >= CROWDED_SILENCE_MAX) else {
        return false;
    };
    let (socket, address) = open.swap_remove(index);
    socket.close();
    endpoint.on_error(anyhow!(
        "closed the connection from {address}: it is silent, and there is no room for another"
    ));
    true
}

/// Reads and writes until the connection breaks, or fails with what was wrong with a record.
async fn exchange(mut stream: TcpStream, endpoint: &impl Endpoint, socket: &Socket) -> Result<()> {
    let _ = stream.set_nodelay(true);
    // Finds a peer whose machine has gone without closing the connection.
    let _ = SockRef::from(&stream).set_tcp_keepalive(&TcpKeepalive::new().with_time(SILENCE_MAX));
    let (reader, mut writer) = stream.split();
    if writer.write_all(&endpoint.greeting()).await.is_err() {
        return Ok(());
    }
    let read = async {
        let mut reader = BufReader::new(reader);
        loop {
            let next = wire::read_record(&mut reader, socket.bytes_max());
            let next = match socket.is_trusted() {
                true => Ok(next.await),
                false => timeout(SILENCE_MAX, next).await,
            };
            let Ok(next) = next else {
                bail!("no record within {SILENCE_MAX:?}");
            };
            let Some((header, bytes)) = next? else {
                return Ok(());
            };
            socket.0.last_heard.set(Instant::now());
            endpoint.on_record(wire::decode(endpoint.codec(), header, &bytes)?, socket)?;
            socket.0.is_up.set(true);
        }
    };
    let write = async {
        loop {
            socket.0.has_unsent.notified().await;
            if writer.write_all(&socket.0.unsent.take()).await.is_err() {
                return;
            }
        }
    };
    tokio::select! {
        biased;
        () = socket.0.closed.notified() => Ok(()),
        result = read => result,
        () = write => Ok(()),
    }
}
