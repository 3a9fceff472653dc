//! Log entries. Each header holds the checksum of the previous one, which forms a hash chain.

use std::rc::Rc;

use serde::Serialize;

use crate::digest::{checksum_bytes, mix};
use crate::ids::{Checksum, ClientId, GroupId, Op, RequestNumber, View};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "encoding", derive(serde::Deserialize))]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub enum Operation {
    /// The placeholder at op 0. It is never sent.
    Root = 0,
    /// Opens a client session (protocol section 8).
    Register = 1,
    /// A state machine command, encoded in the body.
    Machine = 2,
    /// A handover: the last op of a configuration (`docs/membership.md`). It has no client.
    Reconfigure = 3,
}

/// The header of a log entry. It is immutable once its checksum is set: the sender's current view
/// travels in the frame, so a view change never rewrites a header.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "encoding", derive(serde::Deserialize))]
pub struct Header {
    pub group: GroupId,
    pub op: Op,
    /// The checksum of the previous op's header.
    pub parent: Checksum,
    /// The view in which the op was prepared.
    pub view: View,
    /// The primary's `commit_max` when it prepared this op.
    pub commit: Op,
    /// The primary's virtual time. It increases strictly along the log.
    pub timestamp_micros: u64,
    pub client: ClientId,
    /// The client's session number. A registration has its previous session, or zero for its first.
    pub session: Op,
    /// The request number within the session. A registration has zero, unless data loss has left
    /// session numbers above its op. It then has the number of the session to open. A handover has the first view
    /// of the next configuration.
    pub request: RequestNumber,
    pub operation: Operation,
    pub body_checksum: Checksum,
    /// The checksum of all the other fields, which identifies the entry.
    pub checksum: Checksum,
}

impl Header {
    /// Returns the header with its `checksum` field set.
    #[must_use]
    pub fn with_checksum(mut self) -> Self {
        self.checksum = self.compute_checksum();
        self
    }

    /// Recomputes the checksum. It differs from `checksum` only if the header is corrupt.
    #[must_use]
    pub fn compute_checksum(&self) -> Checksum {
        let words = [
            self.group.0,
            self.op.0,
            self.parent.0,
            u64::from(self.view.0),
            self.commit.0,
            self.timestamp_micros,
            u64::from(self.client.0),
            self.session.0,
            self.request.0,
            self.operation as u64,
            self.body_checksum.0,
        ];
        Checksum(
            words
                .iter()
                .fold(0x5653_5248, |hash, &word| mix(hash, word)),
        )
    }

    /// The number that the client gave the request: zero for a registration.
    pub fn request_number(&self) -> RequestNumber {
        match self.operation {
            Operation::Machine | Operation::Reconfigure => self.request,
            Operation::Root | Operation::Register => RequestNumber(0),
        }
    }

    /// The first view of the next configuration, if this entry is a handover.
    #[must_use]
    pub fn hands_over_to(&self) -> Option<View> {
        let view = u32::try_from(self.request.0).ok().map(View);
        view.filter(|_| self.operation == Operation::Reconfigure)
    }

    /// The oldest view in which a replica may have the state after this entry as its checkpoint.
    pub fn view_after(&self) -> View {
        self.hands_over_to().unwrap_or(self.view)
    }

    /// Returns the header of op 0, which is the same on every replica.
    #[must_use]
    pub fn root(group: GroupId) -> Self {
        Self {
            group,
            op: Op(0),
            parent: Checksum(0),
            view: View(0),
            commit: Op(0),
            timestamp_micros: 0,
            client: ClientId(0),
            session: Op(0),
            request: RequestNumber(0),
            operation: Operation::Root,
            body_checksum: checksum_bytes(&[]),
            checksum: Checksum(0),
        }
        .with_checksum()
    }
}

/// A log entry: a header and a body, both shared by reference counting.
#[derive(Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Prepare {
    pub header: Rc<Header>,
    /// The state machine command, which is opaque to the protocol.
    pub body: Rc<[u8]>,
}
