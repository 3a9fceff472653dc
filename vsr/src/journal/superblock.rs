//! Chooses among the four copies of the superblock at boot, and orders their writes so that two
//! copies always agree (protocol section 2).

use std::rc::Rc;

use crate::collections::sort_by_key;
use crate::journal::Sector;
use crate::protocol::io::Superblock;

pub const COPIES: u32 = 4;

/// The number of identical copies needed to open a superblock.
const OPEN_QUORUM: usize = 2;

/// Why a superblock cannot be opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SuperblockError {
    /// No copy exists: the disk was never formatted, or was wiped.
    NotFound,
    /// No two readable copies agree.
    QuorumLost,
}

/// Returns the newest superblock of which at least two copies are identical.
///
/// # Errors
/// Fails if there is none. An unreadable copy gives `QuorumLost` rather than `NotFound`, because it
/// shows that the disk was not wiped.
pub fn open_superblock(
    copies: &[Sector<Rc<Superblock>>],
) -> Result<Rc<Superblock>, SuperblockError> {
    if copies.iter().all(|copy| *copy == Sector::Empty) {
        return Err(SuperblockError::NotFound);
    }
    let readable = copies.iter().filter_map(|copy| copy.as_ref().block());
    readable
        .filter(|candidate| count_equal_copies(copies, candidate) >= OPEN_QUORUM)
        .max_by_key(|candidate| candidate.sequence)
        .cloned()
        .ok_or(SuperblockError::QuorumLost)
}

fn count_equal_copies(copies: &[Sector<Rc<Superblock>>], superblock: &Rc<Superblock>) -> usize {
    let readable = copies.iter().filter_map(|copy| copy.as_ref().block());
    readable
        .filter(|&copy| Rc::ptr_eq(copy, superblock) || copy == superblock)
        .count()
}

/// Returns the order in which to overwrite the superblock copies: those that differ from `opened`
/// come first. The first two are fsynced before the others are written, so two copies still agree
/// if a crash tears a write.
#[must_use]
pub(crate) fn write_order(
    copies: &[Sector<Rc<Superblock>>],
    opened: &Superblock,
) -> [u32; COPIES as usize] {
    let holds = |copy: u32| {
        let index = usize::try_from(copy).ok();
        let found = index.and_then(|index| copies.get(index)?.as_ref().block());
        found.is_some_and(|found| found.as_ref() == opened)
    };
    let mut order: [u32; COPIES as usize] =
        std::array::from_fn(|index| u32::try_from(index).unwrap_or(u32::MAX));
    sort_by_key(&mut order, |&copy| holds(copy));
    order
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ids::{GROUP_PARTITION_0, ReplicaId};
    use crate::protocol::{Replica, ReplicaConfig};

    fn copy(sequence: u64) -> Sector<Rc<Superblock>> {
        let config = ReplicaConfig {
            replica: ReplicaId(0),
            replica_count: 3,
            group: GROUP_PARTITION_0,
        };
        Sector::Block(Rc::new(Superblock {
            sequence,
            ..Replica::format(config)
        }))
    }

    fn opened_sequence(copies: &[Sector<Rc<Superblock>>]) -> Result<u64, SuperblockError> {
        open_superblock(copies).map(|superblock| superblock.sequence)
    }

    #[test]
    fn newest_superblock_with_two_matching_copies_is_opened() {
        assert_eq!(
            opened_sequence(&[copy(2), copy(2), copy(2), copy(2)]),
            Ok(2)
        );
        assert_eq!(
            opened_sequence(&[copy(3), copy(3), copy(2), copy(2)]),
            Ok(3)
        );
        assert_eq!(
            opened_sequence(&[copy(3), copy(2), copy(2), copy(2)]),
            Ok(2)
        );
        let torn = [copy(3), Sector::Damaged, Sector::Damaged, copy(3)];
        assert_eq!(opened_sequence(&torn), Ok(3));
    }

    #[test]
    fn open_fails_without_two_matching_copies() {
        assert_eq!(
            opened_sequence(&[copy(1), copy(2), copy(3), copy(4)]),
            Err(SuperblockError::QuorumLost)
        );
        assert_eq!(
            opened_sequence(&[copy(3), Sector::Damaged, Sector::Damaged, Sector::Damaged]),
            Err(SuperblockError::QuorumLost)
        );
    }

    #[test]
    fn disk_counts_as_wiped_only_if_all_copies_are_empty() {
        assert_eq!(opened_sequence(&[]), Err(SuperblockError::NotFound));
        let empty = || Sector::Empty;
        assert_eq!(
            opened_sequence(&[empty(), empty(), empty(), empty()]),
            Err(SuperblockError::NotFound)
        );
        assert_eq!(
            opened_sequence(&[empty(), Sector::Damaged, empty(), empty()]),
            Err(SuperblockError::QuorumLost)
        );
    }

    #[test]
    fn two_copies_still_agree_after_repeated_torn_writes() {
        // Enumerates every disk state after four consecutive writes, each interrupted by a crash. A
        // copy that was being written ends up new, torn or unchanged.
        let mut disks = BTreeSet::from([[1, 1, 1, 1]]);
        for sequence in 2..6 {
            let before = std::mem::take(&mut disks);
            for disk in before {
                let copies = disk.map(|found| match found {
                    TORN => Sector::Damaged,
                    found => copy(found),
                });
                let opened = open_superblock(&copies).unwrap();
                let order = write_order(&copies, &opened).map(|copy| copy as usize);
                for (half, outcome) in (0..2).flat_map(|half| (0..9).map(move |nth| (half, nth))) {
                    let mut left = disk;
                    for &copy in &order[..2 * half] {
                        left[copy] = sequence;
                    }
                    for (nth, &copy) in order[2 * half..][..2].iter().enumerate() {
                        let outcomes = [sequence, TORN, disk[copy]];
                        left[copy] = outcomes[outcome / [1, 3][nth] % 3];
                    }
                    disks.insert(left);
                }
            }
        }
        assert!(disks.len() > 50, "{}", disks.len());
    }

    const TORN: u64 = 0;
}
