//! Where a disk address lies in a data directory.
//!
//! Each group has a directory with one file per WAL ring, superblock copy and snapshot area. Every slot is
//! formatted with a record that says it is empty. Zeros and missing bytes therefore read as corruption, and a
//! truncated file cannot make an acked op look as if it was never written.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use engine::journal::{self, Block, COPIES, Sector, Zone};
use engine::machine::codec::PAYLOAD_BYTES_MAX;
use engine::shard::encoding::{Codec, HEADER_BYTES};
use engine::vsr::io::SNAPSHOT_AREAS;
use engine::{GroupId, Run};

/// Increases with any change to the encoding of a block. It does not affect connections.
pub const BLOCK_VERSION: u16 = 1;

/// Slots are whole pages, so that a torn write cannot damage a neighbour.
pub(super) const PAGE_BYTES: usize = 4096;
const PREPARE_BYTES: usize = 3 * PAGE_BYTES;

/// The largest request body that fits a WAL slot. The state machine's largest command has 8,194 bytes.
pub(crate) const BODY_BYTES_MAX: usize = PREPARE_BYTES - 512;

#[derive(Clone, Debug)]
pub struct Layout {
    pub root: PathBuf,
    pub codec: Codec,
    pub wal_slots: u32,
    /// Roughly the size of a snapshot of every topic partition, with its retention full.
    pub(super) snapshot_bytes: u64,
}

/// The bytes that hold one block.
pub struct Slot {
    pub path: PathBuf,
    pub offset: u64,
    /// `None` if the block has the file to itself, and may grow it.
    pub capacity: Option<usize>,
}

impl Layout {
    pub(crate) fn new(root: &Path, cluster: u64, run: &Run) -> Self {
        Self {
            root: root.to_owned(),
            codec: Codec::new(cluster).with_version(BLOCK_VERSION),
            wal_slots: run.knobs.journal_slots,
            snapshot_bytes: u64::from(run.cluster.partitions)
                * u64::from(run.workload.retention)
                * (PAYLOAD_BYTES_MAX as u64 + 1),
        }
    }

    pub(super) fn directory(&self, group: GroupId) -> PathBuf {
        self.root.join(format!("group-{group}"))
    }

    /// Where a group's files are written before they get their place.
    pub(super) fn temporary_directory(&self, group: GroupId) -> PathBuf {
        self.directory(group).with_extension("new")
    }

    /// The paths of a group's files, if `directory` holds them.
    pub(super) fn files_in(&self, directory: &Path, group: GroupId) -> BTreeSet<PathBuf> {
        let slots = self.addresses(group).map(|it| self.slot_in(directory, it));
        slots.map(|it| it.path).collect()
    }

    /// Every address of a group, in ascending order.
    pub fn addresses(&self, group: GroupId) -> impl Iterator<Item = u64> + use<> {
        let zones = [
            (Zone::Superblock, COPIES),
            (Zone::Prepares, self.wal_slots),
            (Zone::Headers, self.wal_slots),
            (Zone::Snapshots, SNAPSHOT_AREAS),
        ];
        zones.into_iter().flat_map(move |(zone, count)| {
            (0..count).map(move |index| journal::address(group, zone, index))
        })
    }

    #[must_use]
    pub fn slot(&self, address: u64) -> Slot {
        self.slot_in(&self.directory(journal::group(address)), address)
    }

    fn slot_in(&self, directory: &Path, address: u64) -> Slot {
        let (group, index) = (journal::group(address), journal::block_index(address));
        let is_in = |zone| journal::zone(group, zone).contains(&address);
        let (name, capacity) = if is_in(Zone::Superblock) {
            (format!("superblock-{index}"), None)
        } else if is_in(Zone::Prepares) {
            ("wal-prepares".to_owned(), Some(PREPARE_BYTES))
        } else if is_in(Zone::Headers) {
            ("wal-headers".to_owned(), Some(PAGE_BYTES))
        } else {
            (format!("snapshot-{index}"), None)
        };
        Slot {
            path: directory.join(name),
            offset: u64::from(index) * capacity.unwrap_or(0) as u64,
            capacity,
        }
    }

    /// Creates a group's files, durably and atomically. `superblock` fills all of its copies.
    pub(super) fn create_group(
        &self,
        group: GroupId,
        superblock: &Sector<Block>,
    ) -> io::Result<()> {
        let (directory, temporary) = (self.directory(group), self.temporary_directory(group));
        fs::create_dir_all(&temporary)?;
        for address in self.addresses(group) {
            let slot = self.slot_in(&temporary, address);
            let is_copy = journal::is_superblock(address);
            let sector = if is_copy { superblock } else { &Sector::Empty };
            let mut bytes = self.codec.encode_block(address, sector);
            // Writing the whole slot reserves its space.
            bytes.resize(slot.capacity.unwrap_or(PAGE_BYTES), 0);
            let mut options = File::options();
            let file = options.write(true).create(true).open(slot.path)?;
            file.write_all_at(&bytes, slot.offset)?;
        }
        for entry in fs::read_dir(&temporary)? {
            fsync(&entry?.path())?;
        }
        fsync(&temporary)?;
        fs::rename(&temporary, directory)?;
        fsync(&self.root)
    }

    /// Reads at most `limit` bytes of the record at an address, or only its header if that is damaged.
    pub(super) fn read_record(
        &self,
        file: &File,
        address: u64,
        limit: usize,
    ) -> io::Result<Vec<u8>> {
        let slot = self.slot(address);
        let available = file.metadata()?.len().saturating_sub(slot.offset);
        let limit = available.min(slot.capacity.unwrap_or(usize::MAX).min(limit) as u64);
        let size = |wanted: u64| usize::try_from(wanted.min(limit)).map_err(io::Error::other);
        let mut bytes = vec![0; size(HEADER_BYTES as u64)?];
        file.read_exact_at(&mut bytes, slot.offset)?;
        if let Ok(header) = self.codec.decode_header(&bytes) {
            let body_at = HEADER_BYTES as u64;
            bytes.resize(size(header.body_bytes.saturating_add(body_at))?, 0);
            file.read_exact_at(&mut bytes[HEADER_BYTES..], slot.offset + body_at)?;
        }
        Ok(bytes)
    }

    /// Reads a block from outside the replica's process.
    #[must_use]
    pub fn inspect(&self, address: u64) -> Sector<Block> {
        let file = File::open(self.slot(address).path);
        let record = file.and_then(|file| self.read_record(&file, address, usize::MAX));
        let decoded = record.map(|it| self.codec.decode_block(address, &it));
        decoded.map_or(Sector::Empty, |it| it.unwrap_or(Sector::Damaged))
    }

    /// Inverts byte number `index` of a block.
    pub fn flip(&self, address: u64, index: usize) -> io::Result<()> {
        let slot = self.slot(address);
        let file = File::options().read(true).write(true).open(slot.path)?;
        let (mut byte, offset) = ([0], slot.offset + index as u64);
        file.read_exact_at(&mut byte, offset)?;
        file.write_all_at(&[!byte[0]], offset)
    }
}

/// Fsyncs a file or a directory.
pub(super) fn fsync(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}
