//! Compares the merge with a brute-force model. The model knows every view's log, which the merge must infer,
//! and decides each op from the evidence that each sender has.

use std::rc::Rc;

use super::merge;
use crate::ids::{GROUP_PARTITION_0, Op, View};
use crate::protocol::entry::Header;
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::message::{DoViewChange, DvcEntry, Vote};
use crate::protocol::quorum::Quorums;
use crate::protocol::testing::entry_after;

/// The state of one WAL slot on a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Slot {
    /// The header and the body are both readable.
    Intact,
    /// The header is known, but the body was never written.
    HeaderOnly,
    /// The slot is readable and empty: the entry was lost before it was synced.
    Empty,
    /// The header is known, but the body is unreadable.
    CorruptBody,
    /// The header and the body are both unreadable.
    Unreadable,
}

const SLOTS: [Slot; 5] = [
    Slot::Intact,
    Slot::HeaderOnly,
    Slot::Empty,
    Slot::CorruptBody,
    Slot::Unreadable,
];

/// The sender of a DoViewChange. `slots` covers op 1 to its head.
#[derive(Clone, Debug)]
struct Voter {
    log_view: usize,
    commit_max: u64,
    slots: Vec<Slot>,
    uncertain: bool,
}

impl Voter {
    fn head(&self) -> u64 {
        self.slots.len() as u64
    }

    fn slot(&self, op: u64) -> Slot {
        self.slots[usize::try_from(op).unwrap() - 1]
    }
}

/// The true log of every view from 0. Each shares a prefix with the previous one, then diverges.
#[derive(Debug)]
struct ViewLogs {
    logs: Vec<Vec<Rc<Header>>>,
    /// `shared[v]` is the length of the common prefix of the logs of views `v` and `v + 1`.
    shared: Vec<u64>,
}

impl ViewLogs {
    fn new(shared: &[u64], length: u64) -> Self {
        let mut logs: Vec<Vec<Rc<Header>>> = Vec::new();
        for view in 0..=u32::try_from(shared.len()).unwrap() {
            let index = usize::try_from(view).unwrap();
            let mut log: Vec<Rc<Header>> = match index.checked_sub(1) {
                Some(before) => logs[before][..usize::try_from(shared[before]).unwrap()].to_vec(),
                None => Vec::new(),
            };
            while (log.len() as u64) < length {
                let root = Rc::new(Header::root(GROUP_PARTITION_0));
                let parent = log.last().unwrap_or(&root);
                log.push(Rc::clone(&entry_after(parent, view, "model").header));
            }
            logs.push(log);
        }
        Self {
            logs,
            shared: shared.to_vec(),
        }
    }

    fn header(&self, log_view: usize, op: u64) -> &Rc<Header> {
        &self.logs[log_view][usize::try_from(op).unwrap() - 1]
    }

    /// How many ops the log of `log_view` inherited. The superblock holds their headers.
    fn inherited(&self, log_view: usize) -> u64 {
        log_view
            .checked_sub(1)
            .map_or(0, |index| self.shared[index])
    }

    /// How many ops of this view's log survive in all later views. Only those can be committed.
    fn surviving_prefix(&self, log_view: usize) -> u64 {
        let later = self.shared[log_view..].iter().copied().min();
        later.unwrap_or(u64::MAX)
    }

    /// Returns whether the protocol can produce a voter in this state.
    fn allows(&self, voter: &Voter) -> bool {
        let is_committed_kept = voter.commit_max <= self.surviving_prefix(voter.log_view);
        let committed = (1..=voter.commit_max).all(|op| voter.slot(op) == Slot::Intact);
        let inherited = self.inherited(voter.log_view);
        let named = inherited <= voter.head()
            && (1..=inherited).all(|op| !matches!(voter.slot(op), Slot::Empty | Slot::Unreadable));
        let ends_known = voter.slots.last() != Some(&Slot::Empty);
        is_committed_kept && committed && named && ends_known
    }

    fn do_view_change(&self, voter: &Voter) -> DoViewChange {
        let first = voter.commit_max.max(1);
        let entries = (first..=voter.head()).map(|op| {
            let header = Some(Rc::clone(self.header(voter.log_view, op)));
            let (header, vote) = match voter.slot(op) {
                Slot::Intact => (header, Vote::Present),
                Slot::HeaderOnly => (header, Vote::Nack),
                Slot::Empty => (None, Vote::Nack),
                Slot::CorruptBody => (header, Vote::Abstain),
                Slot::Unreadable => (None, Vote::Abstain),
            };
            DvcEntry {
                op: Op(op),
                header,
                vote,
            }
        });
        DoViewChange {
            log_view: View(u32::try_from(voter.log_view).unwrap()),
            commit_max: Op(voter.commit_max),
            head: Op(voter.head()),
            entries: entries.collect(),
            uncertain: voter.uncertain,
            trusted: true,
            rebuilding: false,
            inventory: None,
            checkpoint: Op(0),
            lives: Default::default(),
        }
    }

    /// The voter's evidence about `op` of the latest log, whose highest reported op is `highest`.
    fn evidence(&self, voter: &Voter, (canonical, highest): (usize, u64), op: u64) -> Evidence {
        if op > voter.head() {
            let is_of_a_later_view = voter.log_view < canonical && op > highest;
            return if voter.uncertain && !is_of_a_later_view {
                Evidence::Unknown
            } else {
                Evidence::NeverHeld
            };
        }
        let same = self.header(voter.log_view, op) == self.header(canonical, op);
        match voter.slot(op) {
            Slot::Intact if same => Evidence::Holds,
            Slot::CorruptBody if same => Evidence::Unknown,
            Slot::Unreadable => Evidence::Unknown,
            Slot::Intact | Slot::CorruptBody | Slot::HeaderOnly | Slot::Empty => {
                Evidence::NeverHeld
            }
        }
    }

    /// Computes the expected merge outcome by following protocol section 5 literally.
    fn decide(&self, voters: &[Voter], replica_count: u8) -> MergeOutcome {
        let quorums = Quorums::of(replica_count);
        let have = u8::try_from(voters.len()).unwrap();
        if have < quorums.view_change {
            let need = quorums.view_change;
            return MergeOutcome::AwaitingVotes { have, need };
        }
        let canonical = voters.iter().map(|voter| voter.log_view).max().unwrap();
        let commit_max = voters.iter().map(|voter| voter.commit_max).max().unwrap();
        let heads = voters.iter().filter(|voter| voter.log_view == canonical);
        let highest = heads.map(Voter::head).max().unwrap();
        let count = |op, kind| {
            let known = (canonical, highest);
            let reports = voters.iter().map(|voter| self.evidence(voter, known, op));
            u8::try_from(reports.filter(|report| *report == kind).count()).unwrap()
        };
        let wait = |op| {
            if have == replica_count {
                MergeOutcome::Undecidable { op: Op(op) }
            } else {
                MergeOutcome::AwaitingCopy {
                    op: Op(op),
                    nacks: count(op, Evidence::NeverHeld),
                    need: quorums.nack,
                }
            }
        };
        let mut head = commit_max;
        while head < highest && count(head + 1, Evidence::NeverHeld) < quorums.nack {
            if count(head + 1, Evidence::Holds) == 0 {
                return wait(head + 1);
            }
            head += 1;
        }
        let is_unsure = voters.iter().any(|voter| voter.uncertain);
        if is_unsure && count(head + 1, Evidence::NeverHeld) < quorums.nack {
            return wait(head + 1);
        }
        MergeOutcome::Chosen {
            head: Op(head),
            commit_max: Op(commit_max),
        }
    }

    /// Checks that the merge agrees with the model, and chooses headers from the latest log.
    fn check(&self, voters: &[Voter], replica_count: u8) -> Result<MergeOutcome, String> {
        let votes: Vec<DoViewChange> = voters
            .iter()
            .map(|voter| self.do_view_change(voter))
            .collect();
        let senders: Vec<&DoViewChange> = votes.iter().collect();
        let merged = merge(&senders, replica_count)
            .map_err(|conflict| format!("{conflict:?} for {voters:?}"))?;
        let expected = self.decide(voters, replica_count);
        if merged.outcome != expected {
            return Err(format!(
                "{:?}, not {expected:?}, for {voters:?}",
                merged.outcome
            ));
        }
        if let MergeOutcome::Chosen { head, commit_max } = merged.outcome {
            let canonical = voters.iter().map(|voter| voter.log_view).max().unwrap();
            let wanted: Vec<Rc<Header>> = (commit_max.0.max(1)..=head.0)
                .map(|op| Rc::clone(self.header(canonical, op)))
                .collect();
            if merged.suffix != wanted {
                return Err(format!("another suffix for {voters:?}"));
            }
        }
        Ok(merged.outcome)
    }

    /// Returns whether a replication quorum may hold `op` of the canonical log, in which case the
    /// merge must not truncate it. A replica that did not vote may hold any op.
    fn may_be_committed(&self, voters: &[Voter], replica_count: u8, op: u64) -> bool {
        let canonical = voters.iter().map(|voter| voter.log_view).max().unwrap();
        // No older log can have held an op that was prepared in the canonical view.
        let is_from_canonical_view = op > self.inherited(canonical);
        let nacks = voters.iter().filter(|voter| {
            is_from_canonical_view && voter.log_view < canonical
                || !voter.uncertain
                    && self.evidence(voter, (canonical, 0), op) == Evidence::NeverHeld
        });
        let others = replica_count - u8::try_from(nacks.count()).unwrap();
        others >= Quorums::of(replica_count).replication
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Evidence {
    Holds,
    NeverHeld,
    Unknown,
}

/// Returns every possible voter whose log has at most `length` ops.
fn every_voter(view_logs: &ViewLogs, length: u32) -> Vec<Voter> {
    let mut logs: Vec<Vec<Slot>> = vec![Vec::new()];
    let mut longest = logs.clone();
    for _ in 0..length {
        longest = longest
            .iter()
            .flat_map(|log| SLOTS.map(|slot| [log.as_slice(), &[slot]].concat()))
            .collect();
        logs.extend(longest.iter().cloned());
    }
    let mut voters = Vec::new();
    for log_view in 0..view_logs.logs.len() {
        for slots in &logs {
            for commit_max in 0..=slots.len() as u64 {
                let voter = Voter {
                    log_view,
                    commit_max,
                    slots: slots.clone(),
                    uncertain: false,
                };
                if view_logs.allows(&voter) {
                    voters.push(voter);
                }
            }
        }
    }
    voters
}

/// Calls `check` with every multiset of `size` voters. The order of the senders is irrelevant.
fn for_each_voter_set(voters: &[Voter], size: usize, check: &mut impl FnMut(&[Voter])) {
    fn grow(
        voters: &[Voter],
        from: usize,
        size: usize,
        set: &mut Vec<Voter>,
        check: &mut impl FnMut(&[Voter]),
    ) {
        if set.len() == size {
            return check(set);
        }
        for index in from..voters.len() {
            set.push(voters[index].clone());
            grow(voters, index, size, set, check);
            set.pop();
        }
    }
    grow(voters, 0, size, &mut Vec::new(), check);
}

#[test]
fn merge_matches_the_model_for_three_replicas() {
    let mut seen = [0_u32; 4];
    for shared in 0..=2 {
        let view_logs = ViewLogs::new(&[shared], 3);
        let voters = every_voter(&view_logs, if shared == 2 { 3 } else { 2 });
        for size in 1..=3 {
            for_each_voter_set(&voters, size, &mut |set| {
                let outcome = view_logs
                    .check(set, 3)
                    .unwrap_or_else(|why| panic!("{why}"));
                seen[outcome_index(outcome)] += 1;
            });
        }
    }
    assert!(seen.iter().all(|&count| count > 100), "{seen:?}");
}

#[test]
fn merge_matches_the_model_for_four_and_five_replicas() {
    assert_large_merges_match(&[(0, 1)]);
}

#[test]
#[ignore = "soak"]
fn soak_merge_matches_the_model_for_four_and_five_replicas() {
    assert_large_merges_match(&[(0, 1), (1, 1), (1, 2)]);
}

/// Each of `logs` has the number of ops that all views share, and the longest log of a voter.
fn assert_large_merges_match(logs: &[(u64, u32)]) {
    for &(shared, length) in logs {
        let view_logs = ViewLogs::new(&[shared], 3);
        let voters = every_voter(&view_logs, length);
        for replica_count in 4..=5 {
            for size in 1..=usize::from(replica_count) {
                for_each_voter_set(&voters, size, &mut |set| {
                    let checked = view_logs.check(set, replica_count);
                    checked.unwrap_or_else(|why| panic!("{why}"));
                });
            }
        }
    }
}

#[test]
fn merge_never_drops_an_op_that_a_replication_quorum_may_hold() {
    for shared in 0..=2 {
        let view_logs = ViewLogs::new(&[shared], 3);
        let voters = every_voter(&view_logs, 2);
        for_each_voter_set(&voters, 2, &mut |set| {
            if let Ok(MergeOutcome::Chosen { head, .. }) = view_logs.check(set, 3) {
                let canonical = set.iter().map(|voter| voter.log_view).max();
                let heads = set.iter().filter(|voter| Some(voter.log_view) == canonical);
                let highest = heads.map(Voter::head).max().unwrap();
                if head.0 < highest {
                    assert!(!view_logs.may_be_committed(set, 3, head.0 + 1), "{set:?}");
                }
            }
        });
    }
}

fn outcome_index(outcome: MergeOutcome) -> usize {
    match outcome {
        MergeOutcome::AwaitingVotes { .. } => 0,
        MergeOutcome::AwaitingCopy { .. } => 1,
        MergeOutcome::Undecidable { .. } => 2,
        MergeOutcome::Chosen { .. } => 3,
        MergeOutcome::AwaitingTrust { .. } | MergeOutcome::ChosenAtRisk { .. } => {
            unreachable!("every voter of this model is trusted")
        }
        MergeOutcome::AwaitingRest { .. } => {
            unreachable!("only the caller of the merge reports this")
        }
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod properties {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::{SLOTS, ViewLogs, Voter};

    const LENGTH: u64 = 5;

    fn voter(view_logs: &ViewLogs, drawn: &(usize, u64, Vec<usize>, bool)) -> Voter {
        let (log_view, commit_max, slots, uncertain) = drawn;
        let log_view = log_view % view_logs.logs.len();
        let slots = slots.iter().map(|&slot| SLOTS[slot % SLOTS.len()]);
        let mut voter = Voter {
            log_view,
            commit_max: 0,
            slots: slots.collect(),
            uncertain: *uncertain,
        };
        make_valid(view_logs, &mut voter, *commit_max);
        voter
    }

    /// Adjusts a randomly generated voter to a state that the protocol can produce.
    fn make_valid(view_logs: &ViewLogs, voter: &mut Voter, commit_max: u64) {
        let lasts = view_logs.surviving_prefix(voter.log_view);
        voter.commit_max = commit_max.min(lasts).min(voter.head());
        let inherited = view_logs.inherited(voter.log_view);
        while voter.head() < inherited {
            voter.slots.push(super::Slot::HeaderOnly);
        }
        for (op, slot) in (1..).zip(voter.slots.iter_mut()) {
            if op <= voter.commit_max {
                *slot = super::Slot::Intact;
            } else if op <= inherited
                && matches!(slot, super::Slot::Empty | super::Slot::Unreadable)
            {
                *slot = super::Slot::HeaderOnly;
            }
        }
        if voter.slots.last() == Some(&super::Slot::Empty) {
            *voter.slots.last_mut().unwrap() = super::Slot::CorruptBody;
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(4_000))]

        #[test]
        fn merge_matches_the_model_for_random_voters(
            replica_count in 3_u8..=5,
            shared in vec(0..LENGTH, 0..3),
            drawn in vec((0_usize..3, 0..LENGTH, vec(0_usize..5, 0..5), prop::bool::weighted(0.1)), 1..=5),
        ) {
            let universe = ViewLogs::new(&shared, LENGTH);
            let count = drawn.len().min(usize::from(replica_count));
            let voters: Vec<Voter> =
                drawn[..count].iter().map(|drawn| voter(&universe, drawn)).collect();
            prop_assert!(voters.iter().all(|voter| universe.allows(voter)));
            let checked = universe.check(&voters, replica_count);
            prop_assert!(checked.is_ok(), "{:?}", checked);
        }
    }
}
