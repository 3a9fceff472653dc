//! The disk thread: the only code that touches a running replica's files. It runs jobs in order, and combines the
//! fsyncs that are waiting.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use engine::GroupId;
use engine::journal::Sector;
use tokio::sync::oneshot;

use super::layout::{Layout, PAGE_BYTES, fsync};
use super::{identity, tombstone};
use crate::log;

/// As in the simulator.
pub(super) const FULL_RETRY: Duration = Duration::from_secs(1);

/// After this many errors in a row, a block counts as corrupt.
const READ_ATTEMPTS: usize = 3;

pub(super) type Job = Box<dyn FnOnce(&mut Files) + Send>;

pub(super) struct Files {
    layout: Layout,
    open: BTreeMap<PathBuf, File>,
    /// The files written since the last fsync.
    dirty: BTreeSet<PathBuf>,
    /// The addresses with a bad sector, until they are rewritten.
    unreadable: BTreeSet<u64>,
    /// Dropping one reports a failed fsync.
    pub syncs: Vec<oneshot::Sender<()>>,
    pub has_failed: Arc<AtomicBool>,
    /// The last result of [`Self::check_space`].
    pub is_full: Arc<AtomicBool>,
}

pub(super) fn is_full(error: &io::Error) -> bool {
    use io::ErrorKind::{QuotaExceeded, StorageFull};
    matches!(error.kind(), StorageFull | QuotaExceeded)
}

pub(super) fn log_full(path: &Path) {
    log(format_args!(
        "warning: no space for {}; waiting until some is freed",
        path.display()
    ));
}

impl Files {
    pub(super) fn new(layout: Layout) -> Self {
        Self {
            layout,
            open: BTreeMap::new(),
            dirty: BTreeSet::new(),
            unreadable: BTreeSet::new(),
            syncs: Vec::new(),
            has_failed: Arc::default(),
            is_full: Arc::default(),
        }
    }

    pub(super) fn run(mut self, jobs: &mpsc::Receiver<Job>) {
        while let Ok(first) = jobs.recv() {
            first(&mut self);
            // Ends, because a task that waits for an fsync sends no more jobs.
            jobs.try_iter().for_each(|job| job(&mut self));
            if !self.syncs.is_empty() {
                self.sync();
            }
        }
    }

    fn sync(&mut self) {
        for path in std::mem::take(&mut self.dirty) {
            if let Some(Err(error)) = self.open.get(&path).map(File::sync_data) {
                self.fail("fsync", &path, &error);
            }
        }
        let has_failed = self.has_failed.load(Ordering::SeqCst);
        for done in self.syncs.drain(..).filter(|_| !has_failed) {
            let _ = done.send(());
        }
    }

    /// Opens all files of a group, so that no later lack of file descriptors can fail a write.
    pub(super) fn open_group(&mut self, group: GroupId) -> io::Result<()> {
        for address in self.layout.addresses(group) {
            let path = self.layout.slot(address).path;
            if self.open.contains_key(&path) {
                continue;
            }
            let file = File::options().read(true).write(true).open(&path);
            let file = file.map_err(|error| {
                let text = format!("cannot open {}: {error}", path.display());
                io::Error::new(error.kind(), text)
            })?;
            // After a failed fsync, Linux keeps the unwritten pages as clean. Recovery must not read them.
            #[cfg(target_os = "linux")]
            rustix::fs::fadvise(&file, 0, None, rustix::fs::Advice::DontNeed)?;
            // A killed process may have left writes in the page cache.
            self.dirty.insert(path.clone());
            self.open.insert(path, file);
        }
        Ok(())
    }

    /// Waits while the disk is full, and so do all later jobs.
    pub(super) fn create_group(&mut self, group: GroupId) {
        let directory = self.layout.directory(group);
        let create = || self.layout.create_group(group, &Sector::Empty);
        let mut created = create();
        if created.as_ref().is_err_and(is_full) {
            log_full(&directory);
        }
        while created.as_ref().is_err_and(is_full) {
            std::thread::sleep(FULL_RETRY);
            created = create();
        }
        if let Err(error) = created.and_then(|()| self.open_group(group)) {
            self.fail("create", &directory, &error);
        }
    }

    /// Finds out whether snapshots would fit. Only a write reveals an exhausted quota.
    pub(super) fn check_space(&mut self) {
        let (root, needed) = (&self.layout.root, self.layout.snapshot_bytes);
        let free = rustix::fs::statvfs(root).map(|it| it.f_bavail.saturating_mul(it.f_frsize));
        let grow = || tempfile::tempfile_in(root)?.write_all_at(&[0; PAGE_BYTES], 0);
        let lacks_space = free.is_ok_and(|it| it < needed) || grow().is_err_and(|it| is_full(&it));
        self.is_full.store(lacks_space, Ordering::SeqCst);
    }

    /// The rename makes this atomic.
    pub(super) fn remove_group(&mut self, group: GroupId) {
        let directory = self.layout.directory(group);
        self.open.retain(|path, _| !path.starts_with(&directory));
        let remove = || {
            let tombstone = tombstone(&directory);
            fs::rename(&directory, &tombstone)?;
            fsync(&self.layout.root)?;
            let files = self.layout.files_in(&tombstone, group);
            files.into_iter().try_for_each(fs::remove_file)
        };
        if let Err(error) = remove() {
            self.fail("remove", &directory, &error);
        }
    }

    /// Returns false if the file must grow and the disk is full. Any other error fails the next fsync, like one during
    /// writeback.
    pub(super) fn write(&mut self, address: u64, record: &[u8]) -> bool {
        let slot = self.layout.slot(address);
        let (mut padded, mut bytes) = (Vec::new(), record);
        if self.unreadable.contains(&address) {
            // To write part of a page, the kernel would have to read the bad sector first.
            let pages = record.len().next_multiple_of(PAGE_BYTES);
            padded.extend(record);
            padded.resize(pages.max(slot.capacity.unwrap_or(0)), 0);
            bytes = &padded;
        }
        let written = match self.open.get(&slot.path) {
            None => Err(io::Error::other("its group is not allocated")),
            Some(_) if slot.capacity.is_some_and(|capacity| bytes.len() > capacity) => {
                Err(io::Error::other("the block is larger than its slot"))
            }
            Some(file) => file.write_all_at(bytes, slot.offset),
        };
        match written {
            Err(error) if slot.capacity.is_none() && is_full(&error) => return false,
            Err(error) => self.fail("write", &slot.path, &error),
            Ok(()) => {
                self.unreadable.remove(&address);
                self.dirty.insert(slot.path);
            }
        }
        true
    }

    /// Reads at most `limit` bytes of a record. A bad sector gives none, so that the replica repairs it like corruption.
    pub(super) fn read(&mut self, address: u64, limit: usize) -> Vec<u8> {
        let slot = self.layout.slot(address);
        let Some(file) = self.open.get(&slot.path) else {
            return Vec::new();
        };
        let read = || self.layout.read_record(file, address, limit);
        let result = (1..READ_ATTEMPTS).fold(read(), |last, _| last.or_else(|_| read()));
        result.unwrap_or_else(|error| {
            if self.unreadable.insert(address) {
                log(format_args!(
                    "warning: cannot read {} at byte {}: {error}. The block counts as corrupt, and is repaired from \
                     peers. If this recurs, replace the disk and run `vsr-node recover`",
                    slot.path.display(),
                    slot.offset
                ));
            }
            Vec::new()
        })
    }

    /// A failure is harmless enough to go on: peers repeat what the identity would have recorded.
    pub(super) fn replace_identity(&self, encoded: &[u8]) {
        if let Err(error) = identity::replace(&self.layout.root, encoded) {
            let path = self.layout.root.join(identity::IDENTITY);
            log(format_args!(
                "warning: cannot update {}: {error}",
                path.display()
            ));
        }
    }

    fn fail(&self, action: &str, path: &Path, error: &io::Error) {
        log(format_args!("cannot {action} {}: {error}", path.display()));
        self.has_failed.store(true, Ordering::SeqCst);
    }
}
