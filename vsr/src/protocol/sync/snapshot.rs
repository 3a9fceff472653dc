//! A snapshot of a group's state after one op, and its division into chunks for state transfer
//! (protocol section 7). Replicas that executed the same ops produce identical bytes.

use std::ops::Range;
use std::rc::Rc;

use crate::digest::{checksum_bytes, checksum_words};
use crate::ids::{Checksum, Op};
use crate::protocol::entry::Header;
use crate::protocol::superblock::Checkpoint;

/// A group's serialized state after executing one op.
#[derive(Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Snapshot {
    /// The header of the last executed op.
    pub header: Rc<Header>,
    /// The serialized state machine.
    pub machine: Rc<[u8]>,
    /// The serialized session table, including cached replies.
    pub sessions: Rc<[u8]>,
    /// Covers the header, the state machine and the session table.
    pub checksum: Checksum,
}

/// Describes a snapshot offered for state transfer, with the checksum of each chunk.
#[derive(Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct SnapshotManifest {
    /// The header of the snapshot's last executed op.
    pub header: Rc<Header>,
    pub checksum: Checksum,
    /// The length of the serialized state machine.
    pub machine_bytes: u32,
    /// The length of the serialized session table.
    pub sessions_bytes: u32,
    /// The chunk size. The last chunk of the state machine and of the session table may be shorter.
    pub chunk_bytes: u32,
    /// The checksum of each chunk: first the state machine's, then the session table's.
    pub chunks: Rc<[Checksum]>,
}

impl Snapshot {
    #[must_use]
    pub fn new(header: Rc<Header>, machine: Rc<[u8]>, sessions: Rc<[u8]>) -> Self {
        let checksum = checksum_of(&header, &machine, &sessions);
        Self {
            header,
            machine,
            sessions,
            checksum,
        }
    }

    /// The last op that the snapshot includes.
    #[must_use]
    pub fn op(&self) -> Op {
        self.header.op
    }

    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.machine.len() as u64 + self.sessions.len() as u64
    }

    /// Whether this is the snapshot that `checkpoint` references, and its checksum is valid.
    #[must_use]
    pub(crate) fn matches_checkpoint(&self, checkpoint: &Checkpoint) -> bool {
        self.header == checkpoint.header
            && self.checksum == checkpoint.snapshot
            && self.checksum == checksum_of(&self.header, &self.machine, &self.sessions)
    }

    /// Returns the manifest for transferring this snapshot in chunks of `chunk_bytes`.
    #[must_use]
    pub(crate) fn manifest(&self, chunk_bytes: u32) -> SnapshotManifest {
        let chunk_bytes = chunk_bytes.max(1);
        let halves = [&self.machine, &self.sessions];
        let chunks = halves.into_iter().flat_map(|half| {
            let parts = half.chunks(to_usize(chunk_bytes));
            parts.map(checksum_bytes)
        });
        SnapshotManifest {
            header: Rc::clone(&self.header),
            checksum: self.checksum,
            machine_bytes: to_u32(self.machine.len()),
            sessions_bytes: to_u32(self.sessions.len()),
            chunk_bytes,
            chunks: chunks.collect(),
        }
    }

    /// Returns the chunk at `index`, or `None` if it is out of range.
    #[must_use]
    pub(crate) fn chunk(&self, chunk_bytes: u32, index: u32) -> Option<Rc<[u8]>> {
        let chunk = to_usize(chunk_bytes.max(1));
        let index = to_usize(index);
        let of_machine = self.machine.len().div_ceil(chunk);
        let (half, offset) = match index.checked_sub(of_machine) {
            None => (&self.machine, index),
            Some(offset) => (&self.sessions, offset),
        };
        let range = chunk_range(half.len(), chunk, offset)?;
        Some(Rc::from(&half[range]))
    }
}

impl SnapshotManifest {
    /// The last op that the snapshot includes.
    #[must_use]
    pub fn op(&self) -> Op {
        self.header.op
    }

    #[must_use]
    pub fn len(&self) -> u32 {
        to_u32(self.chunks.len())
    }

    /// Reassembles a snapshot from its chunks. Returns `None` if the checksum does not match.
    #[must_use]
    pub(crate) fn assemble(&self, chunks: &[Rc<[u8]>]) -> Option<Snapshot> {
        let of_machine = self.machine_bytes.div_ceil(self.chunk_bytes.max(1));
        let (machine, sessions) = chunks.split_at_checked(to_usize(of_machine))?;
        let joined = |parts: &[Rc<[u8]>]| -> Rc<[u8]> { parts.concat().into() };
        let header = Rc::clone(&self.header);
        let snapshot = Snapshot::new(header, joined(machine), joined(sessions));
        (snapshot.checksum == self.checksum).then_some(snapshot)
    }

    /// A checksum of the whole manifest.
    pub(in crate::protocol) fn digest(&self) -> Checksum {
        let head = [
            self.header.checksum.0,
            self.checksum.0,
            u64::from(self.machine_bytes),
            u64::from(self.sessions_bytes),
            u64::from(self.chunk_bytes),
        ];
        let chunks = self.chunks.iter().map(|chunk| chunk.0);
        let words: Vec<u64> = head.into_iter().chain(chunks).collect();
        checksum_words(&words)
    }
}

fn chunk_range(bytes: usize, chunk: usize, index: usize) -> Option<Range<usize>> {
    let from = index.checked_mul(chunk).filter(|&from| from < bytes)?;
    Some(from..bytes.min(from + chunk))
}

fn checksum_of(header: &Header, machine: &[u8], sessions: &[u8]) -> Checksum {
    checksum_words(&[
        header.checksum.0,
        checksum_bytes(machine).0,
        checksum_bytes(sessions).0,
    ])
}

fn to_u32(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

fn to_usize(number: u32) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::GROUP_PARTITION_0;

    fn snapshot(machine: &[u8], sessions: &[u8]) -> Snapshot {
        let header = Rc::new(Header::root(GROUP_PARTITION_0));
        Snapshot::new(header, Rc::from(machine), Rc::from(sessions))
    }

    fn split(snapshot: &Snapshot, chunk_bytes: u32) -> Vec<Rc<[u8]>> {
        let all = (0..).map(|index| snapshot.chunk(chunk_bytes, index));
        all.map_while(|chunk| chunk).collect()
    }

    #[test]
    fn chunks_of_any_size_reassemble_into_the_snapshot() {
        for (machine, sessions) in [("", ""), ("a", ""), ("", "b"), ("abcdefgh", "ijklm")] {
            let snapshot = snapshot(machine.as_bytes(), sessions.as_bytes());
            for chunk_bytes in 1..10 {
                let target = snapshot.manifest(chunk_bytes);
                let parts = split(&snapshot, chunk_bytes);
                let checksums: Vec<_> = parts.iter().map(|part| checksum_bytes(part)).collect();
                assert_eq!(*target.chunks, *checksums);
                assert_eq!(target.assemble(&parts).as_ref(), Some(&snapshot));
            }
        }
    }

    #[test]
    fn wrong_or_missing_chunks_fail_to_assemble() {
        let wanted = snapshot(b"abcd", b"ef");
        let target = wanted.manifest(2);
        let other = split(&snapshot(b"abcx", b"ef"), 2);
        assert_eq!(target.assemble(&other), None);
        assert_eq!(target.assemble(&split(&wanted, 2)[..1]), None);
    }

    #[test]
    fn identical_chunks_of_two_snapshots_have_equal_checksums() {
        let older = snapshot(b"aabbcc", b"s").manifest(2);
        let newer = snapshot(b"aabbccdd", b"s").manifest(2);
        assert_eq!(older.chunks[..3], newer.chunks[..3]);
        assert_eq!(
            older.chunks[3], newer.chunks[4],
            "sessions start a new chunk"
        );
    }

    #[test]
    fn corrupt_snapshot_does_not_match_its_checkpoint() {
        let good = snapshot(b"abc", b"d");
        let mut checkpoint = Checkpoint {
            header: Rc::clone(&good.header),
            snapshot: good.checksum,
            place: 1,
        };
        assert!(good.matches_checkpoint(&checkpoint));
        let corrupt = Snapshot {
            machine: Rc::from(*b"abx"),
            ..snapshot(b"abc", b"d")
        };
        assert!(!corrupt.matches_checkpoint(&checkpoint));
        checkpoint.snapshot = Checksum(7);
        assert!(!good.matches_checkpoint(&checkpoint));
    }
}
