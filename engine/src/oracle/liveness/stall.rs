//! The liveness half of I17: whether the connected replicas could choose a log from what their disks hold. A
//! stall during quiesce is expected only with a proof that they cannot, and the proof is printed. To stay
//! independent of the protocol's merge, this counts possible acks instead of nacks.
//!
//! A replica may have acked an op if it holds the body, cannot read the slot, or is unreachable. It has not
//! if it can read the slot and never wrote that body (protocol sections 2 and 5), or if its log is older than the
//! entry. An op that a replication quorum may have acked may be committed and must be kept. If no connected replica
//! holds its body, the cluster can only wait.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{Checksum, Op, ReplicaId, View};
use vsr::quorum::Quorums;

/// What a disk slot holds for one op.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Slot {
    Damaged,
    /// The slot is readable, and this op was never journaled in it.
    Empty,
    Body {
        checksum: Checksum,
        /// The checksum of the previous entry.
        parent: Checksum,
    },
    /// A readable body beside the header of another entry, which may have been acked. It is a copy wherever the
    /// hash chain names it.
    Disputed {
        checksum: Checksum,
        parent: Checksum,
    },
}

/// The on-disk state of one op on one replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DurableSlot {
    pub(crate) op: Op,
    /// The checksum and parent checksum of the entry that belongs at this op in the replica's
    /// log_view. They come from the superblock's suffix or, above that, from an entry prepared in
    /// that view.
    pub(crate) vouched: Option<(Checksum, Checksum)>,
    pub(crate) slot: Slot,
}

/// The durable state of one replica, used to prove that a stall is expected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DurableState {
    pub(crate) replica: ReplicaId,
    /// Whether the replica still has every op that it acked. False after a restart if acks are sent
    /// before writes are durable (`docs/replicated.md`).
    pub(crate) trusted: bool,
    /// The last view whose log the replica installed.
    pub(crate) log_view: View,
    /// The highest op known to be committed.
    pub(crate) commit_max: Op,
    /// The op of the durable checkpoint.
    pub(crate) checkpoint: Op,
    /// Whether the checkpoint's snapshot is usable. False if it was corrupt at boot.
    pub(crate) has_snapshot: bool,
    pub(crate) head: Op,
    /// The highest unreadable slot above the head, if any. It may have held an acked op.
    pub(crate) hidden: Op,
    /// The WAL slots in ascending op order. An op that is not listed has an empty slot.
    pub(crate) slots: Vec<DurableSlot>,
}

impl DurableState {
    fn slot_state(&self, op: Op) -> Option<&DurableSlot> {
        let index = self.slots.binary_search_by_key(&op, |fact| fact.op).ok()?;
        self.slots.get(index)
    }

    fn slot(&self, op: Op) -> Slot {
        self.slot_state(op).map_or(Slot::Empty, |fact| fact.slot)
    }

    /// Whether the disk leaves open the possibility that this replica acked the entry at `op` of `log`.
    ///
    /// The superblocks list every uncommitted entry that a view began with. So an entry whose checksum is unknown was
    /// prepared in that log's view, which an older log never joined, and no readable body is that entry.
    fn may_have_acked(&self, op: Op, log: &DurableLog) -> bool {
        let expected = log.checksum_at(op);
        let vouched = self.slot_state(op).and_then(|it| it.vouched);
        let is_other = expected.is_none() || vouched.is_some_and(|it| Some(it.0) != expected);
        match self.slot(op) {
            _ if !self.trusted => true,
            Slot::Damaged | Slot::Disputed { .. } if self.log_view < log.view && is_other => false,
            Slot::Damaged | Slot::Disputed { .. } => true,
            Slot::Empty => op <= self.checkpoint,
            Slot::Body { checksum, .. } => expected == Some(checksum),
        }
    }

    fn has_body(&self, op: Op, expected: Option<Checksum>) -> bool {
        match self.slot(op) {
            Slot::Body { checksum, .. } | Slot::Disputed { checksum, .. } => {
                Some(checksum) == expected
            }
            Slot::Damaged | Slot::Empty => false,
        }
    }
}

/// Why the connected replicas provably cannot make progress. Each variant carries the evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "stall", rename_all = "kebab-case")]
pub(crate) enum Stall {
    /// Too few replicas can vote.
    TooFewVoters {
        /// The replicas that can vote.
        have: u8,
        /// The view change quorum.
        need: u8,
    },
    /// Too many replicas lost ops that they acked from memory, and some replica is unreachable.
    TooFewTrusted {
        /// The replicas that lost no acked op.
        have: u8,
        /// The view change quorum.
        need: u8,
    },
    /// An op may have been committed, but no reachable replica has its header and body.
    Undecidable {
        op: Op,
        /// Reachable replicas that may have acked the op.
        may_have: ReplicaSet,
        /// Reachable replicas that never journaled the op.
        never: ReplicaSet,
        /// The number of unreachable replicas.
        outside: u8,
        /// The replication quorum.
        need: u8,
    },
    /// An op is in the log, but no reachable replica has its body.
    BodyLost { op: Op },
    /// Every reachable replica that has the newest checkpoint has lost its snapshot.
    SnapshotLost {
        /// The checkpoint's op.
        op: Op,
    },
}

impl std::fmt::Display for Stall {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::TooFewVoters { have, need } => {
                let s = if *need == 1 { "" } else { "s" };
                write!(
                    f,
                    "a view change needs {need} replica{s}, but only {have} can vote"
                )
            }
            Self::TooFewTrusted { have, need } => write!(
                f,
                "after acks from memory, a view change needs all replicas or {need} with intact logs, and \
                 has {have}"
            ),
            Self::Undecidable {
                op,
                may_have,
                never,
                outside,
                need,
            } => {
                write!(f, "op {op} may have been committed: ")?;
                if !may_have.is_empty() {
                    write!(f, "{may_have} may have acked it, ")?;
                }
                if *outside > 0 {
                    // They are unreachable, or rebuilding after a wipe.
                    let noun = if *outside == 1 { "replica" } else { "replicas" };
                    write!(f, "{outside} other {noun} cannot vote, ")?;
                }
                if !never.is_empty() {
                    write!(f, "{never} never wrote it, ")?;
                }
                write!(
                    f,
                    "the replication quorum is {need}, and no reachable replica has its body"
                )
            }
            Self::SnapshotLost { op } => {
                write!(f, "every reachable snapshot of op {op} is corrupt")
            }
            Self::BodyLost { op } => {
                write!(
                    f,
                    "op {op} is in the log, but no reachable replica has its body"
                )
            }
        }
    }
}

/// Returns a proof that a view change cannot choose a log, or `None` if it can. `core` has the
/// disks of the replicas that are running, connected and able to vote.
#[must_use]
pub(crate) fn prove_view_change_stall(
    core: &[DurableState],
    replica_count: u8,
    quorums: Quorums,
) -> Option<Stall> {
    let have = u8::try_from(core.len()).unwrap_or(u8::MAX);
    if have < quorums.view_change {
        return Some(Stall::TooFewVoters {
            have,
            need: quorums.view_change,
        });
    }
    let trusted = core.iter().filter(|disk| disk.trusted).count();
    let trusted = u8::try_from(trusted).unwrap_or(u8::MAX);
    let log = DurableLog::from_disks(core);
    if trusted < quorums.view_change {
        if have < replica_count {
            return Some(Stall::TooFewTrusted {
                have: trusted,
                need: quorums.view_change,
            });
        }
        // When every replica votes, the longest log is adopted without truncation.
        return find_missing_data(core, &log, log.head);
    }
    let outside = replica_count.saturating_sub(have);
    let mut head = log.head;
    for op in (log.commit_max.0 + 1..=log.head.max(log.hidden).0).map(Op) {
        let expected = log.checksum_at(op);
        let (may_have, never) = split_by_possible_ack(core, op, &log);
        if may_have.len() + outside < quorums.replication {
            head = op.previous().min(log.head);
            break;
        }
        if !core.iter().any(|disk| disk.has_body(op, expected)) {
            return Some(Stall::Undecidable {
                op,
                may_have,
                never,
                outside,
                need: quorums.replication,
            });
        }
    }
    find_missing_data(core, &log, head)
}

/// Returns a proof that no replica in `core` has some op's body, so that repair is impossible.
#[must_use]
pub(crate) fn prove_missing_body(core: &[DurableState]) -> Option<Stall> {
    let log = DurableLog::from_disks(core);
    find_missing_data(core, &log, log.head)
}

/// Finds the highest op above the newest checkpoint whose body no replica has. Lower entries cannot
/// be identified without that body's parent checksum. Up to the checkpoint, a snapshot is required
/// instead of bodies.
fn find_missing_data(core: &[DurableState], log: &DurableLog, head: Op) -> Option<Stall> {
    let floor = core
        .iter()
        .map(|disk| disk.checkpoint)
        .max()
        .unwrap_or_default();
    if floor > Op(0)
        && !core
            .iter()
            .any(|disk| disk.checkpoint == floor && disk.has_snapshot)
    {
        return Some(Stall::SnapshotLost { op: floor });
    }
    let ops = (floor.0 + 1..=head.0).map(Op);
    let lost = ops.rev().find(|&op| {
        let expected = log.checksum_at(op);
        !core.iter().any(|disk| disk.has_body(op, expected))
    });
    lost.map(|op| Stall::BodyLost { op })
}

/// Returns the replicas that may have acked `op`, and those that certainly did not.
fn split_by_possible_ack(
    core: &[DurableState],
    op: Op,
    log: &DurableLog,
) -> (ReplicaSet, ReplicaSet) {
    let may = |disk: &&DurableState| disk.may_have_acked(op, log);
    let may_have: ReplicaSet = core.iter().filter(may).map(|disk| disk.replica).collect();
    let all: ReplicaSet = core.iter().map(|disk| disk.replica).collect();
    (may_have, all.without(may_have))
}

/// The log of the highest log_view, reconstructed from the disks of the reachable replicas.
struct DurableLog {
    view: View,
    commit_max: Op,
    head: Op,
    hidden: Op,
    /// The checksums of ops 1 to `head`, found by following the hash chain down from the head.
    checksums: Vec<Option<Checksum>>,
}

impl DurableLog {
    fn from_disks(core: &[DurableState]) -> Self {
        let log_view = core.iter().map(|disk| disk.log_view).max();
        let canonical: Vec<&DurableState> = core
            .iter()
            .filter(|disk| Some(disk.log_view) == log_view)
            .collect();
        let commit_max = core.iter().map(|disk| disk.commit_max).max();
        let commit_max = commit_max.unwrap_or_default();
        let heads = canonical.iter().map(|disk| disk.head);
        let head = heads.max().unwrap_or_default().max(commit_max);
        let hidden = canonical.iter().map(|disk| disk.hidden).max();
        let length = usize::try_from(head.0).expect("a log that a disk holds fits memory");
        let mut checksums = vec![None; length];
        let mut parent = None;
        for op in (1..=head.0).rev().map(Op) {
            let vouched = canonical
                .iter()
                .find_map(|disk| disk.slot_state(op).and_then(|fact| fact.vouched));
            let expected = vouched.map(|(checksum, _)| checksum).or(parent);
            checksums[Self::index_of(op)] = expected;
            parent = vouched
                .map(|(_, parent)| parent)
                .or_else(|| parent_of(core, op, expected));
        }
        Self {
            view: log_view.unwrap_or_default(),
            commit_max,
            head,
            hidden: hidden.unwrap_or_default(),
            checksums,
        }
    }

    fn index_of(op: Op) -> usize {
        usize::try_from(op.0 - 1).expect("a log that a disk holds fits memory")
    }

    fn checksum_at(&self, op: Op) -> Option<Checksum> {
        self.checksums.get(Self::index_of(op)).copied().flatten()
    }
}

/// Returns the parent checksum of an entry, from any replica that has its body.
fn parent_of(core: &[DurableState], op: Op, expected: Option<Checksum>) -> Option<Checksum> {
    core.iter().find_map(|disk| match disk.slot(op) {
        Slot::Body { checksum, parent } | Slot::Disputed { checksum, parent } => {
            (Some(checksum) == expected).then_some(parent)
        }
        Slot::Damaged | Slot::Empty => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a disk from one character per op: `b` complete entry, `h` header only, `v` damaged
    /// with a known header, `x` damaged, `o` entry from another view, `.` empty. Only `b`, `h` and
    /// `v` set `vouched`.
    fn disk(replica: u8, log_view: u32, commit_max: u64, slots: &str) -> DurableState {
        let slots: Vec<DurableSlot> = (1_u64..)
            .zip(slots.chars())
            .map(|(op, symbol)| {
                let (own, parent) = (Checksum(op), Checksum(op - 1));
                let other = Checksum(op + 1_000);
                let slot = match symbol {
                    'b' => Slot::Body {
                        checksum: own,
                        parent,
                    },
                    'o' => Slot::Body {
                        checksum: other,
                        parent,
                    },
                    'x' | 'v' => Slot::Damaged,
                    _ => Slot::Empty,
                };
                let vouched = "bhv".contains(symbol).then_some((own, parent));
                DurableSlot {
                    op: Op(op),
                    vouched,
                    slot,
                }
            })
            .collect();
        DurableState {
            trusted: true,
            has_snapshot: true,
            replica: ReplicaId(replica),
            log_view: View(log_view),
            commit_max: Op(commit_max),
            checkpoint: Op(0),
            head: Op(slots.len() as u64),
            hidden: Op(0),
            slots,
        }
    }

    fn find_stall(core: &[DurableState], replica_count: u8) -> Option<Stall> {
        prove_view_change_stall(core, replica_count, Quorums::of(replica_count))
    }

    fn op_of(stall: Option<Stall>) -> Option<u64> {
        match stall? {
            Stall::Undecidable { op, .. } | Stall::BodyLost { op } | Stall::SnapshotLost { op } => {
                Some(op.0)
            }
            Stall::TooFewVoters { .. } | Stall::TooFewTrusted { .. } => None,
        }
    }

    #[test]
    fn view_change_needs_all_replicas_without_a_quorum_of_intact_logs() {
        let mut core = vec![disk(0, 0, 1, "b"), disk(1, 0, 1, "b")];
        core[0].trusted = false;
        let stall = Stall::TooFewTrusted { have: 1, need: 2 };
        assert_eq!(find_stall(&core, 3), Some(stall));
        core.push(disk(2, 0, 1, "b"));
        assert_eq!(find_stall(&core, 3), None, "two of three logs are intact");
        core[1].trusted = false;
        assert_eq!(find_stall(&core, 3), None, "every replica is reachable");
    }

    #[test]
    fn mid_log_body_missing_on_every_replica_stalls() {
        let mut core = [0, 1, 2].map(|replica| disk(replica, 0, 3, "bhb"));
        for disk in &mut core {
            disk.trusted = false;
        }
        assert_eq!(find_stall(&core, 3), Some(Stall::BodyLost { op: Op(2) }));
        core[1].slots = disk(1, 0, 3, "bbb").slots;
        assert_eq!(find_stall(&core, 3), None, "one copy is enough");
    }

    #[test]
    fn healthy_disks_do_not_stall() {
        let core = [
            disk(0, 0, 2, "bbb"),
            disk(1, 0, 1, "bb"),
            disk(2, 0, 1, "b"),
        ];
        assert_eq!(find_stall(&core, 3), None);
        assert_eq!(find_stall(&core[..2], 3), None);
    }

    #[test]
    fn too_few_voters_is_an_expected_stall() {
        let stall = find_stall(&[disk(0, 0, 0, "b")], 3).expect("one of three is not a quorum");
        assert_eq!(
            stall.to_string(),
            "a view change needs 2 replicas, but only 1 can vote"
        );
    }

    #[test]
    fn corrupt_slot_does_not_count_as_a_nack() {
        // Story a21: R0 and R1 acked ops 2 and 3, R1's copy of op 2 is corrupt, and R0 is down.
        let core = [disk(1, 0, 1, "bvb"), disk(2, 0, 1, "b")];
        let stall = find_stall(&core, 3).expect("op 2 cannot be decided");
        assert_eq!(
            stall.to_string(),
            "op 2 may have been committed: R1 may have acked it, 1 other replica cannot vote, R2 \
             never wrote it, the replication quorum is 2, and no reachable replica has its body"
        );
        let healed = [disk(0, 0, 1, "bbb"), core[0].clone(), core[1].clone()];
        assert_eq!(find_stall(&healed, 3), None);
    }

    #[test]
    fn op_corrupt_on_both_holders_stalls_the_view_change() {
        let core = [
            disk(0, 0, 1, "b"),
            disk(1, 1, 1, "bvb"),
            disk(2, 1, 1, "bvb"),
        ];
        assert_eq!(op_of(find_stall(&core, 3)), Some(2));
    }

    #[test]
    fn unreadable_slot_above_the_head_may_have_been_committed() {
        let mut core = [disk(0, 7, 1, "bbbx"), disk(2, 6, 1, "bbb")];
        (core[0].head, core[0].hidden) = (Op(3), Op(4));
        assert_eq!(
            op_of(find_stall(&core, 3)),
            Some(4),
            "the unreachable R1 may have acked it too"
        );
        let older = [disk(0, 7, 1, "bbb"), disk(2, 6, 1, "bbb")].map(|mut disk| {
            disk.hidden = Op(if disk.log_view == View(6) { 4 } else { 0 });
            disk
        });
        assert_eq!(
            find_stall(&older, 3),
            None,
            "damage in an older log_view is irrelevant"
        );
    }

    #[test]
    fn op_never_journaled_by_a_quorum_can_be_truncated() {
        // R1 has only the header, R2 has nothing, and R0 is down.
        let core = [disk(1, 0, 1, "bh"), disk(2, 0, 1, "b")];
        assert_eq!(find_stall(&core, 3), None);
    }

    #[test]
    fn a_committed_op_without_a_body_is_lost() {
        let core = [disk(0, 0, 3, "bhb"), disk(1, 0, 3, "b")];
        assert_eq!(find_stall(&core, 3), Some(Stall::BodyLost { op: Op(2) }));
        let mut restored = core.clone();
        restored[1].checkpoint = Op(2);
        assert_eq!(find_stall(&restored, 3), None);
    }

    #[test]
    fn body_missing_on_all_reachable_replicas_stalls_repair() {
        let mut core = [disk(0, 0, 3, "bxb"), disk(1, 0, 3, "bhb")];
        assert_eq!(
            prove_missing_body(&core),
            Some(Stall::BodyLost { op: Op(2) })
        );
        core[1] = disk(1, 0, 3, "bbb");
        assert_eq!(prove_missing_body(&core), None);
    }

    #[test]
    fn a_half_overwritten_entry_is_a_copy_if_the_hash_chain_names_it() {
        let mut core = [disk(0, 0, 3, "b.b"), disk(1, 0, 3, "b.b")];
        let disputed = |checksum| Slot::Disputed {
            checksum: Checksum(checksum),
            parent: Checksum(1),
        };
        core[0].slots[1].slot = disputed(1_002);
        assert_eq!(
            prove_missing_body(&core),
            Some(Stall::BodyLost { op: Op(2) })
        );
        core[0].slots[1].slot = disputed(2);
        assert_eq!(prove_missing_body(&core), None);
    }

    #[test]
    fn entry_from_an_older_log_view_is_not_a_copy() {
        let core = [
            disk(0, 0, 1, "bo"),
            disk(1, 2, 1, "bv"),
            disk(2, 2, 1, "bh"),
        ];
        // Only R1 may have acked op 2 of view 2, so it can be truncated.
        assert_eq!(find_stall(&core, 3), None);
        let core = [
            disk(1, 2, 1, "bv"),
            disk(2, 2, 1, "bv"),
            disk(0, 0, 1, "bo"),
        ];
        assert_eq!(op_of(find_stall(&core, 3)), Some(2));
    }

    #[test]
    fn only_a_corrupt_slot_of_the_newest_log_may_have_held_an_unknown_entry() {
        for (log_view, slots, stall) in [
            (0, "bb", None),
            (0, "bv", None),
            (0, "bx", None),
            (2, "bo", None),
            (2, "bx", Some(2)),
        ] {
            let mut core = [
                disk(0, log_view, 1, slots),
                disk(1, 2, 1, "bx"),
                disk(2, 2, 1, "b"),
            ];
            (core[1].head, core[1].hidden) = (Op(1), Op(2));
            assert_eq!(
                op_of(find_stall(&core, 3)),
                stall,
                "view {log_view}: {slots}"
            );
        }
    }

    #[test]
    fn entry_is_identified_by_the_next_entrys_parent_checksum() {
        let core = [
            disk(0, 0, 0, ".bb"),
            disk(1, 0, 0, "xbb"),
            disk(2, 0, 0, "..."),
        ];
        assert_eq!(find_stall(&core, 3), None, "only R1 may have acked op 1");
        let core = [disk(0, 0, 0, "xbb"), disk(1, 0, 0, "xbb")];
        assert_eq!(op_of(find_stall(&core, 3)), Some(1));
    }

    #[test]
    fn ack_and_nack_counting_agree_for_every_cluster_size() {
        for n in 1..=9_u8 {
            let quorums = Quorums::of(n);
            for never in 0..=n {
                let may_have = n - never;
                assert_eq!(
                    may_have < quorums.replication,
                    never >= quorums.nack,
                    "{never} of {n} never had it"
                );
            }
        }
    }
}
