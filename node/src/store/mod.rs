//! A replica's data directory: its lock, and how it is created, opened and upgraded.

mod disk;
mod files;
mod identity;
mod layout;
mod unfinished;

use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use anyhow::{Context, Result, anyhow, bail, ensure};
use engine::ids::{GROUP_METADATA, formatted_groups};
use engine::journal::{Block, Sector};
use engine::vsr::io::{Durability, Superblock};
use engine::vsr::{Replica, ReplicaConfig};
use engine::{GroupId, ReplicaId, Run, View};

use crate::random;
pub use disk::Disk;
use identity::IDENTITY;
pub use identity::{DIRECTORY_VERSION, Identity, Members, Origin};
pub(crate) use layout::BODY_BYTES_MAX;
use layout::fsync;
pub use layout::{BLOCK_VERSION, Layout, Slot};

const IDENTITY_BYTES_MAX: u64 = 64 << 10;

/// Is created first, and renamed to `identity` last. A directory that has it has never run, and may be created again.
const FORMATTING: &str = "formatting";

/// Exists from formatting until the first start, which alone may skip recovery.
const UNSTARTED: &str = "unstarted";

/// A data directory that this process has locked.
pub struct Store {
    pub layout: Layout,
    pub identity: Identity,
    /// The version of the identity on disk.
    version: u16,
    _lock: Lock,
}

struct Lock(File);

impl Drop for Lock {
    /// Closing is not enough while a child that is being spawned still has a copy of the descriptor.
    fn drop(&mut self) {
        let _ = self.0.unlock();
    }
}

impl Store {
    /// Creates a data directory. It overwrites nothing but the remains of an interrupted attempt.
    pub fn create(
        root: &Path,
        cluster: u64,
        replica: ReplicaId,
        run: &Run,
        origin: Origin,
    ) -> Result<Self> {
        let (shown, count) = (root.display(), run.cluster.replicas);
        ensure!(
            replica.0 < count,
            "--replica {replica}: expected 0 to {}, or more --replicas",
            count - 1
        );
        let mut members = Members::default();
        if origin == Origin::NewCluster {
            members.0.insert(replica, random()?);
        }
        create_directories(root).with_context(|| format!("cannot create {shown}"))?;
        let lock = lock(root)?;
        let interrupted = unfinished::identity(root);
        let is_empty = unfinished::clear(root, interrupted.as_ref());
        ensure!(
            is_empty.with_context(|| format!("cannot clear {shown}"))?,
            "{shown} is not empty; choose a new directory"
        );
        let identity = Identity {
            cluster,
            replica,
            origin,
            run: run.clone(),
            members,
        };
        let store = Self::new(root, identity, DIRECTORY_VERSION, lock);
        if let Err(error) = store.write_files() {
            let _ = unfinished::clear(root, Some(&store.identity));
            let advice = match files::is_full(&error) {
                true => "free some space or choose fewer slots, and repeat the command",
                false => "check the disk, and repeat the command",
            };
            bail!("cannot write to {shown}: {error}; {advice}");
        }
        Ok(store)
    }

    fn write_files(&self) -> io::Result<()> {
        let root = &self.layout.root;
        let path = root.join(FORMATTING);
        fs::write(&path, self.identity.encode())?;
        fsync(&path)?;
        fsync(root)?;
        if self.identity.origin == Origin::NewCluster {
            for superblock in self.initial_superblocks() {
                let group = superblock.group;
                let block = Sector::Block(Block::Superblock(Rc::new(superblock)));
                self.layout.create_group(group, &block)?;
            }
            File::create(root.join(UNSTARTED))?.sync_all()?;
            fsync(root)?;
        }
        fs::rename(path, root.join(IDENTITY))?;
        fsync(root)
    }

    /// Opens an existing data directory, and changes nothing.
    pub fn open(root: &Path) -> Result<Self> {
        let (path, mut bytes) = (root.join(IDENTITY), Vec::new());
        let unreadable = |error| format!("cannot read {}: {error}", path.display());
        let file = match File::open(&path) {
            Ok(file) => file,
            Err(error) if error.kind() != ErrorKind::NotFound => bail!(unreadable(error)),
            Err(error) if has_groups(root) && !root.join(FORMATTING).exists() => {
                return Err(damaged(root, unreadable(error)));
            }
            Err(_) => bail!(
                "{} is not a data directory; run `vsr-node format` for a new cluster, or `vsr-node recover` \
                 to replace a lost disk",
                root.display()
            ),
        };
        let lock = lock(root)?;
        let read = file.take(IDENTITY_BYTES_MAX).read_to_end(&mut bytes);
        read.map_err(|error| damaged(root, unreadable(error)))?;
        let (identity, version) = Identity::decode(root, &bytes)?;
        let store = Self::new(root, identity, version, lock);
        if store.identity.origin == Origin::NewCluster {
            store.check_initial_groups()?;
        }
        Ok(store)
    }

    fn new(root: &Path, identity: Identity, version: u16, lock: Lock) -> Self {
        Self {
            layout: Layout::new(root, identity.cluster, &identity.run),
            identity,
            version,
            _lock: lock,
        }
    }

    /// The shard would take a missing group for a new one, and forget its acks and votes.
    fn check_initial_groups(&self) -> Result<()> {
        for group in formatted_groups(self.identity.run.cluster.partitions) {
            let directory = self.layout.directory(group);
            if !directory.exists() && !tombstone(&directory).exists() {
                let problem = format_args!("{} is missing", directory.display());
                return Err(damaged(&self.layout.root, problem));
            }
        }
        Ok(())
    }

    /// Whether this is a replacement that has stored nothing yet, so that its settings can still change.
    pub(crate) fn is_blank(&self) -> bool {
        self.identity.origin == Origin::Replacement && !has_groups(&self.layout.root)
    }

    /// Gives a blank directory the id and settings of its cluster.
    pub(crate) fn adopt(&mut self, cluster: u64, run: Run) -> Result<()> {
        self.layout = Layout::new(&self.layout.root, cluster, &run);
        (self.identity.cluster, self.identity.run) = (cluster, run);
        self.write_identity()
    }

    /// Brings a directory of an earlier version up to date. Only its identity changes.
    pub(crate) fn upgrade(&mut self) -> Result<()> {
        if self.version == DIRECTORY_VERSION {
            return Ok(());
        }
        if !self.is_blank() {
            let Identity {
                members, replica, ..
            } = &mut self.identity;
            members.0.insert(*replica, random()?);
        }
        self.write_identity()
    }

    fn write_identity(&mut self) -> Result<()> {
        let root = &self.layout.root;
        let replaced = identity::replace(root, &self.identity.encode());
        replaced.with_context(|| format!("cannot update {}", root.join(IDENTITY).display()))?;
        self.version = DIRECTORY_VERSION;
        Ok(())
    }

    /// Returns whether the replica has never run, and durably records that it now has.
    pub(crate) fn take_unstarted(&self) -> Result<bool> {
        let (root, path) = (&self.layout.root, self.layout.root.join(UNSTARTED));
        let is_unstarted = path.try_exists()?;
        if is_unstarted {
            fs::remove_file(&path).with_context(|| format!("cannot remove {}", path.display()))?;
        }
        // This also covers a removal or rename by a process that was killed before its fsync.
        fsync(root).with_context(|| format!("cannot fsync {}", root.display()))?;
        Ok(is_unstarted)
    }

    pub(crate) fn config(&self, group: GroupId) -> ReplicaConfig {
        ReplicaConfig {
            replica: self.identity.replica,
            replica_count: self.identity.run.cluster.replicas,
            group,
        }
    }

    pub(crate) fn initial_superblocks(&self) -> impl Iterator<Item = Superblock> {
        let run = &self.identity.run;
        formatted_groups(run.cluster.partitions).map(|group| Superblock {
            durability: match group {
                GROUP_METADATA => Durability::Persisted,
                _ => run.workload.durability,
            },
            view: run.first_view(),
            log_view: run.first_view(),
            ..Replica::format(self.config(group))
        })
    }
}

/// Like `fs::create_dir_all`, but each new entry is durable.
fn create_directories(path: &Path) -> io::Result<()> {
    let path = std::path::absolute(path)?;
    let missing = path.ancestors().take_while(|it| !it.exists()).count();
    fs::create_dir_all(&path)?;
    let mut parents = path.ancestors().skip(1).take(missing.max(1));
    parents.try_for_each(fsync)
}

/// The group whose directory has exactly this name.
fn group_named(name: &str) -> Option<GroupId> {
    let group = GroupId(name.strip_prefix("group-")?.parse().ok()?);
    (name == format!("group-{group}")).then_some(group)
}

/// Whether there is the directory or the tombstone of any group.
fn has_groups(root: &Path) -> bool {
    let entries = fs::read_dir(root).into_iter().flatten().flatten();
    let mut names = entries.filter_map(|it| it.file_name().into_string().ok());
    names.any(|it| group_named(it.trim_end_matches(".deleted")).is_some())
}

/// The empty directory that a deleted group leaves behind.
fn tombstone(directory: &Path) -> PathBuf {
    directory.with_extension("deleted")
}

/// The error for damage that the replica cannot repair in place.
pub(crate) fn damaged(root: &Path, problem: impl std::fmt::Display) -> anyhow::Error {
    anyhow!(
        "{problem}. To rebuild this replica from its peers, move {} away and run `vsr-node recover`",
        root.display()
    )
}

/// Whether a replica with these settings can be replaced in the configuration of `view`.
pub(crate) fn check_replaceable(run: &Run, view: View, replica: ReplicaId) -> Result<()> {
    let members = view.members(run.cluster.replicas);
    ensure!(
        !members.contains(replica) || run.deployment.quorums(members.len()).view_change > 1,
        "a member cannot be rebuilt with a view change quorum of 1: its peers may not know its last view"
    );
    Ok(())
}

/// The kernel releases the lock when the process ends, even by `kill -9`.
fn lock(root: &Path) -> Result<Lock> {
    let shown = root.display();
    let directory = File::open(root).with_context(|| format!("cannot open {shown}"))?;
    match directory.try_lock() {
        Ok(()) => Ok(Lock(directory)),
        Err(TryLockError::WouldBlock) => {
            bail!("{shown} is in use by another vsr-node process; stop that one first")
        }
        Err(TryLockError::Error(error)) => bail!("cannot lock {shown}: {error}"),
    }
}
