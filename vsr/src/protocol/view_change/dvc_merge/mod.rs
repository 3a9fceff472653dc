//! Chooses a new view's log from the DoViewChanges, as a pure function (protocol section 5).

pub mod explain;

use std::rc::Rc;

use crate::ids::{Checksum, Op, View};
use crate::protocol::entry::Header;
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::membership::may_drop_committed_handover;
use crate::protocol::message::{DoViewChange, Vote};
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::planted::Planted;
use crate::protocol::quorum::Quorums;
use crate::protocol::replicated::survivors::longest_surviving_prefix;
use crate::protocol::written::expression::Expression;
use crate::protocol::written::log_values;

/// The merge's decision on one op above the commit point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decision {
    pub op: Op,
    /// Whether the op is kept. Otherwise the log is truncated before it.
    pub kept: bool,
    /// The number of replicas that hold the op's body.
    pub copies: u8,
    /// The number of trusted replicas that nacked the op.
    pub nacks: u8,
}

/// The result of merging DoViewChange messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Merge {
    /// Whether a log was chosen, or what the merge is waiting for.
    pub outcome: MergeOutcome,
    /// The decisions made so far, in ascending op order.
    pub decisions: Vec<Decision>,
    /// The chosen log's headers, from the highest reported commit point to the head.
    pub suffix: Vec<Rc<Header>>,
}

/// A protocol violation: logs of the latest view disagree, or do not form a hash chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Conflict {
    /// The op at which the conflict was found.
    pub(crate) op: Op,
}

/// What can change the rules of the merge. The default is the correct protocol.
#[derive(Clone, Copy, Debug, Default)]
pub struct MergeRules {
    pub mutations: Mutations,
    /// The expression that ranks logs in place of [`rank_log`].
    pub log_rule: Option<Expression>,
    pub planted: Planted,
}

impl MergeRules {
    pub fn with_mutations(self, mutations: Mutations) -> Self {
        Self { mutations, ..self }
    }
}

/// Merges logs with the default quorums and the correct rules.
#[cfg(test)]
pub(crate) fn merge(senders: &[&DoViewChange], replica_count: u8) -> Result<Merge, Conflict> {
    let quorums = Quorums::of(replica_count);
    merge_for(
        None,
        senders,
        replica_count,
        quorums,
        &MergeRules::default(),
    )
}

/// Merges DoViewChange messages from distinct replicas into the log of the new view. `quorums` are the configured
/// sizes. It also keeps the nacked ops that `primary` holds.
///
/// # Errors
/// Returns a conflict if the logs are inconsistent, which means that the protocol was violated
/// earlier.
pub fn merge_for(
    primary: Option<&DoViewChange>,
    senders: &[&DoViewChange],
    replica_count: u8,
    quorums: Quorums,
    rules: &MergeRules,
) -> Result<Merge, Conflict> {
    let mutations = rules.mutations;
    let quorums = mutations.weaken(quorums, replica_count);
    let voters = senders.iter().filter(|dvc| !dvc.rebuilding);
    let have = u8::try_from(voters.count()).unwrap_or(u8::MAX);
    if have < quorums.view_change {
        return Ok(waiting(MergeOutcome::AwaitingVotes {
            have,
            need: quorums.view_change,
        }));
    }
    let all_answered = senders.len() == usize::from(replica_count);
    let trusted = senders.iter().filter(|dvc| dvc.trusted).count();
    let trusted = u8::try_from(trusted).unwrap_or(u8::MAX);
    // Only a view-change quorum of trusted replicas is sure to include a witness of every committed
    // op.
    let merge = if trusted >= quorums.view_change {
        merge_by_nacks(
            &MergeInput::new(senders, rules),
            primary.filter(|_| !mutations.contains(Mutation::TruncateOnOneNack)),
            quorums.nack,
            all_answered,
        )?
    } else {
        let need = quorums.view_change;
        waiting(MergeOutcome::AwaitingTrust { trusted, need })
    };
    let is_chosen = matches!(merge.outcome, MergeOutcome::Chosen { .. });
    if !is_chosen && all_answered && trusted < replica_count {
        let survivors = longest_surviving_prefix(senders);
        let head = survivors.suffix.last().map_or(Op(0), |it| it.op);
        if may_drop_committed_handover(senders, head, quorums.nack) {
            return Ok(waiting(MergeOutcome::Undecidable { op: head.next() }));
        }
        return Ok(survivors);
    }
    Ok(merge)
}

/// Chooses a log that has every committed op: only a nack quorum truncates one.
fn merge_by_nacks(
    input: &MergeInput<'_>,
    primary: Option<&DoViewChange>,
    nack_quorum: u8,
    all_answered: bool,
) -> Result<Merge, Conflict> {
    let committed = input.commit_max;
    if committed.0 > 0 && input.committed_header(committed).is_none() {
        // A sender knows that this op is committed, but no log received so far has its header.
        let outcome = undecided(committed, 0, nack_quorum, all_answered);
        return Ok(waiting(outcome));
    }
    let drops_undecided = input
        .rules
        .mutations
        .contains(Mutation::TruncateUndecidedOp);
    let mut decisions = Vec::new();
    let mut head = input.commit_max;
    for op in (input.commit_max.0 + 1..=input.head_max.0).map(Op) {
        let tally = input.tally(op)?;
        let has_copy = tally.copies > 0 && tally.header.is_some();
        // Keeping an op of the canonical log is always safe, and one that the primary holds cannot delay the view.
        // It may even be committed, if a disk that ignores fsync has turned an ack into a nack.
        let wanted = tally.header.as_ref().map(|header| header.checksum);
        let is_at_hand =
            has_copy && primary.is_some_and(|it| input.vote(it, op, wanted) == Vote::Present);
        if (tally.nacks >= nack_quorum && !is_at_hand) || (!has_copy && drops_undecided) {
            decisions.push(tally.to_decision(op, false));
            break;
        }
        if !has_copy {
            let mut undecided = waiting(undecided(op, tally.nacks, nack_quorum, all_answered));
            undecided.decisions = decisions;
            return Ok(undecided);
        }
        decisions.push(tally.to_decision(op, true));
        head = op;
    }
    let has_uncertain = input.senders.iter().any(|dvc| dvc.uncertain);
    if has_uncertain && !drops_undecided {
        // Corruption may hide entries above a sender's head, so the op after the end needs a nack
        // quorum too.
        let end = head.next();
        let nacks = input.tally(end)?.nacks;
        if nacks < nack_quorum {
            return Ok(waiting(undecided(end, nacks, nack_quorum, all_answered)));
        }
    }
    let suffix = input.linked_suffix(head)?;
    let commit_max = highest_known_commit(input.commit_max, &suffix);
    Ok(Merge {
        outcome: MergeOutcome::Chosen { head, commit_max },
        decisions,
        suffix,
    })
}

/// Raises the reported commit number to the highest one recorded in the chosen headers, each of
/// which refers to its own ancestors. A crash may have left every superblock with an older number,
/// and the new primary would then have more uncommitted ops than its pipeline allows.
pub(in crate::protocol) fn highest_known_commit(reported: Op, chosen: &[Rc<Header>]) -> Op {
    let commits = chosen.iter().map(|header| header.commit);
    commits.fold(reported, Op::max)
}

fn waiting(outcome: MergeOutcome) -> Merge {
    Merge {
        outcome,
        decisions: Vec::new(),
        suffix: Vec::new(),
    }
}

fn undecided(op: Op, nacks: u8, need: u8, all_answered: bool) -> MergeOutcome {
    if all_answered {
        MergeOutcome::Undecidable { op }
    } else {
        MergeOutcome::AwaitingCopy { op, nacks, need }
    }
}

/// The votes on one op.
struct Tally {
    header: Option<Rc<Header>>,
    copies: u8,
    nacks: u8,
}

impl Tally {
    fn to_decision(&self, op: Op, kept: bool) -> Decision {
        Decision {
            op,
            kept,
            copies: self.copies,
            nacks: self.nacks,
        }
    }
}

/// The new primary takes the log that ranks highest: that of the latest view, and of those the longest. A log from
/// an earlier view may be longer, but only by ops that never committed.
pub fn rank_log(log: &DoViewChange) -> (View, Op) {
    (log.log_view, log.head)
}

/// Mutations M06 and M07: the rank that replaces that of `rank_log`.
fn mutated_rank(log: &DoViewChange, mutations: Mutations) -> Option<(View, Op)> {
    if mutations.contains(Mutation::LongestLogWins) {
        Some((View(0), log.head))
    } else if mutations.contains(Mutation::LastEntryWins) {
        Some((last_prepared_in(log), log.head))
    } else {
        None
    }
}

/// The index of the log that a written rule ranks highest. A tie goes to the last, as it does with M06 and M07.
pub fn written_winner(rule: &Expression, logs: &[&DoViewChange]) -> Option<usize> {
    let rank = |&index: &usize| rule.evaluate(&log_values(logs[index])).ok();
    (0..logs.len()).max_by_key(rank)
}

/// The DoViewChange messages being merged, and values derived from all of them.
struct MergeInput<'a> {
    senders: &'a [&'a DoViewChange],
    log_view: View,
    commit_max: Op,
    head_max: Op,
    rules: &'a MergeRules,
}

impl<'a> MergeInput<'a> {
    fn new(senders: &'a [&'a DoViewChange], rules: &'a MergeRules) -> Self {
        let rank = |log| mutated_rank(log, rules.mutations).unwrap_or_else(|| rank_log(log));
        let rule = rules.log_rule.as_ref();
        let written = rule.and_then(|rule| Some(senders[written_winner(rule, senders)?]));
        let best = written.or_else(|| senders.iter().copied().max_by_key(|&log| rank(log)));
        let log_view = best.map(|dvc| dvc.log_view).unwrap_or_default();
        let canonical = senders.iter().filter(|dvc| dvc.log_view == log_view);
        let commits = senders.iter().map(|dvc| valid_commit(dvc, log_view));
        let mut input = Self {
            senders,
            log_view,
            commit_max: commits.max().unwrap_or_default(),
            head_max: canonical.map(|dvc| dvc.head).max().unwrap_or_default(),
            rules,
        };
        if let Some(winner) = written {
            input.end_with(winner);
        }
        input
    }

    /// Makes the new log end where a written rule's choice does. A longer log of the same view, or a higher commit
    /// number, would otherwise correct the rule unseen. Logs of one view agree up to there, so the headers are its own.
    fn end_with(&mut self, winner: &DoViewChange) {
        self.head_max = winner.head;
        // Damage can leave even the best log short of a committed op, which is then no choice of the rule.
        let is_intact = winner.trusted && !winner.uncertain;
        if is_intact && self.committed_header(self.commit_max).is_some() {
            self.commit_max = self.commit_max.min(winner.head);
        }
    }

    /// The logs with the highest `log_view`.
    fn latest_logs(&self) -> impl Iterator<Item = &'a DoViewChange> {
        let log_view = self.log_view;
        self.senders
            .iter()
            .copied()
            .filter(move |dvc| dvc.log_view == log_view)
    }

    /// Returns the header at `op` in the logs of the latest view, or a conflict if they disagree.
    fn canonical_header(&self, op: Op) -> Result<Option<Rc<Header>>, Conflict> {
        let mut found: Option<Rc<Header>> = None;
        for dvc in self.latest_logs() {
            let Some(header) = dvc.entry(op).and_then(|entry| entry.header.as_ref()) else {
                continue;
            };
            match &found {
                Some(other) if other.checksum != header.checksum => return Err(Conflict { op }),
                Some(_) => {}
                None => found = Some(Rc::clone(header)),
            }
        }
        Ok(found)
    }

    /// Returns the header and checksum that the new log must have at `op`. If every log of the
    /// latest view has a gap there, the checksum is the parent of the next header, and any log may
    /// supply the matching header.
    fn expected_entry(&self, op: Op) -> Result<(Option<Rc<Header>>, Option<Checksum>), Conflict> {
        if let Some(header) = self.canonical_header(op)? {
            let identity = header.checksum;
            return Ok((Some(header), Some(identity)));
        }
        let parent = self.canonical_header(op.next())?.map(|above| above.parent);
        let corroborated = self.senders.iter().find_map(|dvc| {
            let header = dvc.entry(op)?.header.as_ref()?;
            (Some(header.checksum) == parent).then(|| Rc::clone(header))
        });
        Ok((corroborated, parent))
    }

    /// Returns a log's vote on an op above its head, which is normally a nack. If corruption has
    /// made the head uncertain, only readable slots nack, because an op acked there would have
    /// raised the head. A log from an older view also nacks every op above the latest view's head,
    /// since it never saw that view.
    fn vote_above_head(&self, dvc: &DoViewChange, op: Op) -> Vote {
        if !dvc.uncertain
            || self
                .rules
                .mutations
                .contains(Mutation::NackAboveUncertainHead)
        {
            return Vote::Nack;
        }
        if dvc.log_view < self.log_view && op > self.head_max {
            return Vote::Nack;
        }
        if let Some(listed) = dvc.entry(op) {
            return listed.vote;
        }
        // The log lists every slot up to its last corrupt one, so later slots are readable.
        let lists_above = dvc.log().last().is_some_and(|last| last.op > dvc.head);
        if lists_above {
            Vote::Nack
        } else {
            Vote::Abstain
        }
    }

    fn tally(&self, op: Op) -> Result<Tally, Conflict> {
        let (header, wanted) = self.expected_entry(op)?;
        let mut tally = Tally {
            header,
            copies: 0,
            nacks: 0,
        };
        for dvc in self.senders {
            match self.vote(dvc, op, wanted) {
                Vote::Present => tally.copies += 1,
                Vote::Nack if dvc.trusted => tally.nacks += 1,
                Vote::Nack | Vote::Abstain => {}
            }
        }
        Ok(tally)
    }

    /// Returns one log's vote on the entry with checksum `wanted` at `op`. It is only called for
    /// ops above the commit point, so a committed op is never nacked.
    fn vote(&self, dvc: &DoViewChange, op: Op, wanted: Option<Checksum>) -> Vote {
        if op > dvc.head {
            return self.vote_above_head(dvc, op);
        }
        let Some(listed) = dvc.entry(op) else {
            return match wanted.and_then(|wanted| dvc.body(wanted)) {
                Some(_) => Vote::Present,
                None if dvc.inventory.is_some() => Vote::Nack,
                None => Vote::Abstain,
            };
        };
        let Some(header) = &listed.header else {
            return listed.vote;
        };
        match wanted {
            Some(wanted) if wanted == header.checksum => listed.vote,
            #[cfg(feature = "testing")]
            None if self.rules.planted.bug
                == Some(crate::protocol::planted::PlantedBug::OlderLogAbstains) =>
            {
                Vote::Abstain
            }
            // Only a log from an older view can have a different entry, and then it never held the
            // wanted one. If the wanted checksum is unknown, the entry was prepared in the latest
            // view, which an older log never saw.
            Some(_) | None if dvc.log_view < self.log_view => Vote::Nack,
            Some(_) | None => Vote::Abstain,
        }
    }

    /// Returns the headers `commit_max ..= head`, or a conflict if they do not form a hash chain.
    fn linked_suffix(&self, head: Op) -> Result<Vec<Rc<Header>>, Conflict> {
        let mut suffix: Vec<Rc<Header>> = Vec::new();
        for op in (self.commit_max.0.max(1)..=head.0).map(Op) {
            let (header, _) = if op == self.commit_max {
                (self.committed_header(op), None)
            } else {
                self.expected_entry(op)?
            };
            let Some(header) = header else {
                return Err(Conflict { op });
            };
            if suffix
                .last()
                .is_some_and(|below| below.checksum != header.parent)
            {
                return Err(Conflict { op });
            }
            suffix.push(header);
        }
        Ok(suffix)
    }

    /// Returns the header at the commit point from any log, since all agree on committed ops.
    fn committed_header(&self, op: Op) -> Option<Rc<Header>> {
        self.latest_logs()
            .chain(self.senders.iter().copied())
            .filter(|dvc| dvc.log_view == self.log_view || valid_commit(dvc, self.log_view) >= op)
            .find_map(|dvc| dvc.entry(op)?.header.clone())
    }
}

/// Returns a sender's commit point. If the group acks from memory, an older log's committed ops may
/// since have been lost, so only those that its replica has executed count.
fn valid_commit(dvc: &DoViewChange, canonical: View) -> Op {
    match &dvc.inventory {
        Some(inventory) if dvc.log_view < canonical => inventory.executed,
        Some(_) | None => dvc.commit_max,
    }
}

/// Returns the view in which the log's last listed entry was prepared.
pub(in crate::protocol) fn last_prepared_in(dvc: &DoViewChange) -> View {
    let mut headers = dvc
        .log()
        .iter()
        .rev()
        .filter_map(|entry| entry.header.as_ref());
    headers.next().map_or(View(0), |header| header.view)
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod model;
