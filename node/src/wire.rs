//! The records that processes exchange: the engine's frames, and `vsr-node`'s own control messages.

use anyhow::{Result, anyhow, ensure};
use engine::shard::encoding::{Codec, DecodeError, HEADER_BYTES, RecordHeader, RecordKind};
use engine::vsr::message::Frame;
use engine::{ClientId, GroupId, ReplicaId, View};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncRead, AsyncReadExt};

use crate::status::MachineStatus;
use crate::store::Members;

/// Increases with any change to a frame or a [`Control`], or to what one means. It does not affect data directories.
pub const WIRE_VERSION: u16 = 4;

#[must_use]
pub const fn codec(cluster: u64) -> Codec {
    Codec::new(cluster).with_version(WIRE_VERSION)
}

/// A message outside the replication protocol.
#[derive(Clone, Serialize, Deserialize)]
pub enum Control {
    /// A replica's first record on every connection.
    Hello(Hello),
    /// A client states its id, or asks for one. Repeating this keeps its connection open.
    Client(Option<ClientId>),
    /// The client may use this id until its connection closes.
    Lease(ClientId),
    RequestStatus,
    Status(MachineStatus),
    /// Asks for a read of the replica's own state, which is not linearizable.
    RequestLocalRead(GroupId, Vec<u8>),
    LocalRead(Vec<u8>),
    /// Asks for a change of members, for as long as the connection lasts. View 0 withdraws the request.
    WantConfiguration(View, Ticket),
    StepDown,
}

/// Orders the commands that change the members. A machine obeys only the highest that it has seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Ticket(pub u64);

#[derive(Clone, Serialize, Deserialize)]
pub struct Hello {
    pub replica: ReplicaId,
    /// A URL fragment with the cluster size and every setting of a replica.
    pub settings: String,
    pub members: Members,
}

pub(crate) enum Record {
    Frame(Frame),
    Control(Control),
}

/// Returns a record's header and all of its bytes, or `None` once the connection has ended, which a killed process
/// can do in the middle of a record.
pub(crate) async fn read_record(
    reader: &mut (impl AsyncRead + Unpin),
    body_bytes_max: usize,
) -> Result<Option<(RecordHeader, Vec<u8>)>> {
    let mut bytes = vec![0; HEADER_BYTES];
    if reader.read_exact(&mut bytes).await.is_err() {
        return Ok(None);
    }
    let header = RecordHeader::decode_version(&bytes, WIRE_VERSION).map_err(explain)?;
    let length = header.body_bytes;
    ensure!(
        length <= body_bytes_max as u64,
        "a record of {length} bytes, but the limit is {body_bytes_max}"
    );
    // The buffer grows with the bytes that arrive, not with the length that the header claims.
    let body = reader.take(length).read_to_end(&mut bytes).await;
    let is_whole = body.is_ok_and(|count| count as u64 == length);
    Ok(is_whole.then_some((header, bytes)))
}

pub(crate) fn decode(codec: Codec, header: RecordHeader, bytes: &[u8]) -> Result<Record> {
    let record = match header.kind {
        RecordKind::Frame => codec.decode_frame(bytes).map(Record::Frame),
        _ => codec.decode_custom(bytes).map(Record::Control),
    };
    record.map_err(explain)
}

fn explain(error: DecodeError) -> anyhow::Error {
    match (error, error.version()) {
        (_, Some(found)) => anyhow!(
            "wire format version {found}, but this build speaks version {WIRE_VERSION}; use the same vsr-node for \
             every replica and client"
        ),
        (DecodeError::OtherCluster { .. }, _) => {
            anyhow!("{error}; check --cluster and --addresses")
        }
        _ => error.into(),
    }
}

/// The error for a greeting from another replica than the one that was dialled.
pub(crate) fn misplaced(expected: ReplicaId, found: ReplicaId) -> String {
    format!("expected R{expected}, found R{found}; list --addresses in the order of replica ids")
}
