//! Random network partitions, which are independent of the links that a user cuts.

use vsr::ids::{Process, ReplicaId};

use crate::prng::Rng;
use crate::process_set::ProcessSet;
use crate::scenario::network::{PartitionMode, PartitionSymmetry};

/// A split of the replicas into two sides. Clients are on neither side, and reach every replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Partition {
    /// The side whose packets do not reach `others`.
    pub(crate) muted: ProcessSet,
    pub(crate) others: ProcessSet,
    /// Whether packets from `others` to `muted` are dropped too.
    pub(crate) both_ways: bool,
}

impl Partition {
    /// Whether the partition drops packets from `from` to `to`.
    #[must_use]
    pub(crate) fn blocks(&self, from: Process, to: Process) -> bool {
        let there = self.muted.contains(from) && self.others.contains(to);
        let back = self.others.contains(from) && self.muted.contains(to);
        there || (back && self.both_ways)
    }
}

/// Generates a random partition. `None` if they are disabled or there is only one replica.
pub(crate) fn draw(
    rng: &mut Rng,
    replica_count: u8,
    mode: PartitionMode,
    symmetry: PartitionSymmetry,
) -> Option<Partition> {
    if replica_count < 2 {
        return None;
    }
    let some = match mode {
        PartitionMode::None => return None,
        PartitionMode::UniformSize => {
            let size = rng.between(1, u32::from(replica_count) - 1);
            random_subset(rng, replica_count, size)
        }
        PartitionMode::UniformPartition => random_side(rng, replica_count),
        PartitionMode::IsolateSingle => random_subset(rng, replica_count, 1),
    };
    let rest = replicas(replica_count)
        .filter(|&replica| !some.contains(replica))
        .collect();
    let both_ways = symmetry == PartitionSymmetry::Symmetric;
    let (muted, others) = if !both_ways && rng.below(2) == 1 {
        (rest, some)
    } else {
        (some, rest)
    };
    Some(Partition {
        muted,
        others,
        both_ways,
    })
}

/// Returns a uniformly random set of `size` replicas.
fn random_subset(rng: &mut Rng, replica_count: u8, size: u32) -> ProcessSet {
    let mut missing = size;
    let mut left = u32::from(replica_count);
    let drawn = replicas(replica_count).filter(|_| {
        let chosen = rng.below(left) < missing;
        left -= 1;
        missing -= u32::from(chosen);
        chosen
    });
    drawn.collect()
}

/// Assigns each replica to a side by coin flip. If one side is empty, a random replica joins it.
fn random_side(rng: &mut Rng, replica_count: u8) -> ProcessSet {
    let side: ProcessSet = replicas(replica_count)
        .filter(|_| rng.below(2) == 1)
        .collect();
    let count = u32::from(replica_count);
    if !side.is_empty() && side.len() != count {
        return side;
    }
    let turned = random_subset(rng, replica_count, 1);
    if side.is_empty() {
        return turned;
    }
    side.iter()
        .filter(|&replica| !turned.contains(replica))
        .collect()
}

fn replicas(replica_count: u8) -> impl Iterator<Item = Process> {
    (0..replica_count).map(|replica| Process::Replica(ReplicaId(replica)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::prng::Purpose;
    use PartitionMode::{IsolateSingle, UniformPartition, UniformSize};
    use PartitionSymmetry::{Asymmetric, Symmetric};

    const MODES: [PartitionMode; 3] = [UniformSize, UniformPartition, IsolateSingle];

    fn draw_with_seed(
        mode: PartitionMode,
        symmetry: PartitionSymmetry,
        seed: u64,
        count: u8,
    ) -> Partition {
        let mut rng = Rng::keyed(seed, Purpose::Partition, [0, 0]);
        draw(&mut rng, count, mode, symmetry).expect("two sides")
    }

    #[test]
    fn sides_are_nonempty_disjoint_and_cover_all_replicas() {
        let mut compared = 0;
        for mode in MODES {
            for (seed, count) in (0..200).flat_map(|seed| [(seed, 2), (seed, 3), (seed, 7)]) {
                let partition = draw_with_seed(mode, Symmetric, seed, count);
                assert!(!partition.muted.is_empty() && !partition.others.is_empty());
                assert_eq!(
                    partition.muted.len() + partition.others.len(),
                    u32::from(count)
                );
                assert!(partition.muted.intersection(partition.others).is_empty());
                compared += 1;
            }
        }
        assert_eq!(compared, 1_800);
    }

    #[test]
    fn isolated_replica_and_partition_size_are_uniform() {
        let mut alone = [0; 5];
        let mut sizes = [0; 5];
        for seed in 0..1_000 {
            let single = draw_with_seed(IsolateSingle, Symmetric, seed, 5);
            assert_eq!(single.muted.len(), 1);
            let replica = single.muted.iter().next().expect("one");
            alone[usize::from(replica.index())] += 1;
            let sized = draw_with_seed(UniformSize, Symmetric, seed, 5);
            sizes[sized.muted.len() as usize] += 1;
        }
        assert!(alone.iter().all(|&count| count > 120), "{alone:?}");
        assert_eq!(sizes[0], 0);
        assert!(sizes[1..].iter().all(|&count| count > 180), "{sizes:?}");
    }

    #[test]
    fn asymmetric_partition_blocks_one_random_direction() {
        let (a, b) = (0, 1);
        let [a, b] = [a, b].map(|replica| Process::Replica(ReplicaId(replica)));
        let mut ways = [0; 2];
        for seed in 0..100 {
            let partition = draw_with_seed(IsolateSingle, Asymmetric, seed, 2);
            assert_ne!(partition.blocks(a, b), partition.blocks(b, a));
            ways[usize::from(partition.blocks(a, b))] += 1;
        }
        assert!(ways.iter().all(|&count| count > 30), "{ways:?}");
    }

    #[test]
    fn no_partition_with_one_replica_or_when_disabled() {
        let mut rng = Rng::keyed(1, Purpose::Partition, [0, 0]);
        assert_eq!(draw(&mut rng, 1, UniformSize, Symmetric), None);
        assert_eq!(draw(&mut rng, 3, PartitionMode::None, Symmetric), None);
    }
}
