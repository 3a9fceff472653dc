//! The disk half of `MessageBus`. It encodes and decodes blocks, and leaves every system call to the disk thread.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};

use anyhow::{Context, Result, bail};
use engine::GroupId;
use engine::journal::{self, Block, Sector};
use engine::shard::bus::{DiskFull, ReadFailed, SyncFailed};
use engine::shard::encoding::HEADER_BYTES;
use tokio::sync::oneshot;

use super::files::{FULL_RETRY, Files, Job, log_full};
use super::layout::{BLOCK_VERSION, Layout};
use super::{Identity, damaged, group_named};
use crate::log;

pub struct Disk {
    layout: Layout,
    groups: RefCell<BTreeSet<GroupId>>,
    /// The addresses that hold anything but the record of an empty slot.
    written: RefCell<BTreeSet<u64>>,
    bytes_written: Cell<u64>,
    jobs: mpsc::Sender<Job>,
    has_failed: Arc<AtomicBool>,
    is_full: Arc<AtomicBool>,
}

impl Disk {
    /// Reads the header of every block, and changes nothing.
    pub fn open(layout: Layout) -> Result<Self> {
        let (root, mut files) = (&layout.root, Files::new(layout.clone()));
        let (mut groups, mut written) = (BTreeSet::new(), BTreeSet::new());
        let entries = fs::read_dir(root).and_then(Iterator::collect::<io::Result<Vec<_>>>);
        for entry in entries.with_context(|| format!("cannot list {}", root.display()))? {
            groups.extend(entry.file_name().to_str().and_then(group_named));
        }
        for &group in &groups {
            let opened = files.open_group(group);
            opened.map_err(|error| match error.kind() {
                io::ErrorKind::NotFound => damaged(root, error),
                _ => error.into(),
            })?;
            for address in layout.addresses(group) {
                let header = files.read(address, HEADER_BYTES);
                let sector = layout.codec.decode_block(address, &header);
                if let Some(found) = sector.as_ref().err().and_then(|it| it.version()) {
                    bail!(
                        "{} has a block of format version {found}, but this build reads only version \
                         {BLOCK_VERSION}; use the vsr-node that wrote it",
                        layout.slot(address).path.display()
                    );
                }
                if sector != Ok(Sector::Empty) {
                    written.insert(address);
                }
            }
        }
        let ((jobs, queue), has_failed) = (mpsc::channel(), Arc::clone(&files.has_failed));
        let is_full = Arc::clone(&files.is_full);
        std::thread::spawn(move || files.run(&queue));
        Ok(Self {
            layout,
            groups: RefCell::new(groups),
            written: RefCell::new(written),
            bytes_written: Cell::new(0),
            jobs,
            has_failed,
            is_full,
        })
    }

    /// If the thread is gone, the job is dropped, and the next fsync fails.
    fn submit(&self, job: impl FnOnce(&mut Files) + Send + 'static) {
        let _ = self.jobs.send(Box::new(job));
    }

    /// Creates the files of the group that `range` lies in, with room for its WAL. A snapshot's size is not known
    /// yet, so [`Self::write`] waits for its space instead.
    ///
    /// A replica probes its disk by writing a superblock and allocating the whole group again. That fails if there was no
    /// room for snapshots at the time of the write.
    pub fn allocate(&self, range: Range<u64>) -> Result<(), DiskFull> {
        let group = journal::group(range.start);
        if self.groups.borrow_mut().insert(group) {
            self.submit(move |files| files.create_group(group));
        } else if range == journal::group_range(group) && self.is_full.load(Ordering::SeqCst) {
            self.submit(Files::check_space);
            return Err(DiskFull);
        }
        Ok(())
    }

    /// Starts a write. One to a WAL slot has its space already, and is complete once it is queued. A block with its own
    /// file may have to grow it, and retries while the disk is full, during which other I/O goes on.
    pub fn write(&self, address: u64, block: Block) -> impl Future<Output = ()> + use<> {
        let (slot, codec) = (self.layout.slot(address), self.layout.codec);
        let record = Arc::new(codec.encode_block(address, &Sector::Block(block)));
        self.written.borrow_mut().insert(address);
        self.bytes_written.update(|it| it + record.len() as u64);
        if journal::is_superblock(address) && journal::block_index(address) == 0 {
            self.submit(Files::check_space);
        }
        let jobs = self.jobs.clone();
        let attempt = move || {
            let ((done, fits), record) = (oneshot::channel(), Arc::clone(&record));
            let job = move |files: &mut Files| _ = done.send(files.write(address, &record));
            let _ = jobs.send(Box::new(job));
            fits
        };
        let first = attempt();
        async move {
            if slot.capacity.is_some() || first.await != Ok(false) {
                return;
            }
            log_full(&slot.path);
            loop {
                tokio::time::sleep(FULL_RETRY).await;
                if attempt().await != Ok(false) {
                    return log(format_args!("{} has space again", slot.path.display()));
                }
            }
        }
    }

    /// Writes the record of an empty slot.
    pub(crate) fn clear(&self, address: u64) {
        let record = self.layout.codec.encode_block(address, &Sector::Empty);
        self.written.borrow_mut().remove(&address);
        self.submit(move |files| _ = files.write(address, &record));
    }

    pub fn sync(&self) -> impl Future<Output = Result<(), SyncFailed>> + use<> {
        let (done, completion) = oneshot::channel();
        self.submit(move |files| files.syncs.push(done));
        async { completion.await.map_err(|_| SyncFailed) }
    }

    #[must_use]
    pub fn has_sync_failed(&self) -> bool {
        self.has_failed.load(Ordering::SeqCst)
    }

    /// Frees the group that `range` spans.
    pub fn discard(&self, range: Range<u64>) {
        let group = journal::group(range.start);
        self.written.borrow_mut().retain(|it| !range.contains(it));
        if self.groups.borrow_mut().remove(&group) {
            self.submit(move |files| files.remove_group(group));
        }
    }

    pub fn read(
        &self,
        addresses: &[u64],
    ) -> impl Future<Output = Result<Vec<Sector<Block>>, ReadFailed>> + use<> {
        let (written, codec) = (self.written.borrow(), self.layout.codec);
        let wanted = addresses.iter().map(|it| written.get(it).copied());
        let (wanted, (done, records)) = (wanted.collect::<Vec<_>>(), oneshot::channel());
        self.submit(move |files| {
            let read = |it: Option<u64>| it.map(|at| (at, files.read(at, usize::MAX)));
            let _ = done.send(wanted.into_iter().map(read).collect::<Vec<_>>());
        });
        let decode = move |record: Option<(u64, Vec<u8>)>| match record {
            Some((at, bytes)) => codec.decode_block(at, &bytes).unwrap_or(Sector::Damaged),
            None => Sector::Empty,
        };
        async move {
            let records = records.await.map_err(|_| ReadFailed)?;
            Ok(records.into_iter().map(decode).collect())
        }
    }

    #[must_use]
    pub fn addresses(&self, range: Range<u64>) -> Vec<u64> {
        self.written.borrow().range(range).copied().collect()
    }

    /// Stores an identity before any later fsync completes, and so before any later ack.
    pub(crate) fn replace_identity(&self, identity: &Identity) {
        let encoded = identity.encode();
        self.submit(move |files| files.replace_identity(&encoded));
    }

    pub(crate) fn bytes_written(&self) -> u64 {
        self.bytes_written.get()
    }
}
