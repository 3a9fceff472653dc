//! The safety half of I17: a view change never truncates an undecidable op (protocol section 5; story a21).
//! The checker records DoViewChange messages as they are sent. If the new log ends before an op that a sender
//! had, some subset of the messages must prove that no quorum acked it. Every subset is tried, independently
//! of the primary's merge. `liveness/stall.rs` has the other half.
//!
//! Exceptions:
//!
//! - An op whose body a sender held is decidable. I3 and I4 report its loss.
//! - A `replicated` group truncates an op without a copy once every replica has sent its log, since waiting
//!   cannot bring one back. I3 and I4 report the loss if a copy exists after all.
//! - A view is skipped if its primary's own DoViewChange was never sent, and so was not observed.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::ids::{Checksum, Op, ReplicaId, View};
use vsr::message::{DoViewChange, DvcEntry, Vote};
use vsr::quorum::Quorums;

use crate::oracle::configurations::Sizes;
use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;

/// How many distinct DoViewChange messages are kept per replica and view.
const VERSIONS_KEPT: usize = 8;

/// How many views' DoViewChange messages are kept per replica. A voter may move on to later views
/// while the primary is still persisting the chosen log.
const VIEWS_KEPT: usize = 4;

/// The distinct DoViewChange messages that one replica sent for one view.
#[derive(Debug)]
struct ViewVotes {
    view: View,
    votes: VecDeque<Rc<DoViewChange>>,
}

/// One replica's DoViewChange messages for a view. Where they differ, the version that best
/// justifies the primary's decision counts.
struct Voter<'a> {
    replica: ReplicaId,
    votes: &'a VecDeque<Rc<DoViewChange>>,
}

impl Voter<'_> {
    fn log_view(&self) -> View {
        let views = self.votes.iter().map(|vote| vote.log_view);
        views.max().unwrap_or_default()
    }

    fn head(&self) -> Op {
        let heads = self.votes.iter().map(|vote| vote.head);
        heads.max().unwrap_or_default()
    }

    fn entries(&self, op: Op) -> impl Iterator<Item = Option<&DvcEntry>> {
        self.votes
            .iter()
            .map(move |vote| vote.log().iter().find(|entry| entry.op == op))
    }

    fn checksum_at(&self, op: Op) -> Option<Checksum> {
        self.entries(op)
            .flatten()
            .find_map(|entry| entry.header.as_ref().map(|header| header.checksum))
    }

    fn has_copy(&self, op: Op, checksum: Option<Checksum>) -> bool {
        self.entries(op).flatten().any(|entry| {
            let same = entry.header.as_ref().map(|header| header.checksum) == checksum;
            same && entry.vote == Vote::Present
        })
    }

    /// Whether any of this replica's DoViewChange messages counts as a nack of `op`.
    fn nacks(&self, op: Op, checksum: Option<Checksum>, canonical: View) -> bool {
        let mut votes = self.votes.iter();
        votes.any(|vote| counts_as_nack(vote, op, checksum, canonical))
    }
}

/// Whether a DoViewChange nacks the entry with `checksum` at `op` of view `canonical`'s log.
pub(in crate::oracle) fn counts_as_nack(
    vote: &DoViewChange,
    op: Op,
    checksum: Option<Checksum>,
    canonical: View,
) -> bool {
    if op <= vote.commit_max {
        return false;
    }
    let entry = vote.log().iter().find(|entry| entry.op == op);
    match entry.map(|entry| (entry.vote, entry.header.as_ref())) {
        // A replica that may have lost ops acked from memory cannot nack.
        _ if !vote.trusted => false,
        Some((Vote::Nack, _)) => true,
        // An older log with another entry here never had the chosen one, even if damaged.
        Some((Vote::Present | Vote::Abstain, Some(header))) => {
            vote.log_view < canonical && Some(header.checksum) != checksum
        }
        Some((Vote::Present | Vote::Abstain, None)) => false,
        // A replica with damage above its head lists every slot up to the last unreadable
        // one, so it nacks the ops beyond that list.
        None => {
            let last = vote.log().last().map(|entry| entry.op);
            vote.head < op && (!vote.uncertain || last > Some(vote.head))
        }
    }
}

/// Checks that a view change never truncates an op that may have been committed (I17).
#[derive(Debug)]
pub(in crate::oracle) struct SafeTruncation {
    sizes: Sizes,
    /// The recent DoViewChange messages of each replica, latest view last.
    votes_by_replica: Vec<VecDeque<ViewVotes>>,
}

impl SafeTruncation {
    pub(in crate::oracle) fn new(sizes: Sizes) -> Self {
        Self {
            sizes,
            votes_by_replica: (0..sizes.machines).map(|_| VecDeque::new()).collect(),
        }
    }

    pub(in crate::oracle) fn on_do_view_change(
        &mut self,
        replica: ReplicaId,
        view: View,
        vote: &Rc<DoViewChange>,
    ) {
        let Some(views) = self.votes_by_replica.get_mut(usize::from(replica.0)) else {
            return;
        };
        if views.back().is_none_or(|latest| latest.view != view) {
            views.push_back(ViewVotes {
                view,
                votes: VecDeque::new(),
            });
            if views.len() > VIEWS_KEPT {
                views.pop_front();
            }
        }
        let Some(sent) = views.back_mut() else {
            return;
        };
        // A DoViewChange is broadcast and retransmitted, so most are duplicates.
        let known = sent
            .votes
            .iter()
            .any(|known| Rc::ptr_eq(known, vote) || known == vote);
        if !known {
            sent.votes.push_back(Rc::clone(vote));
            if sent.votes.len() > VERSIONS_KEPT {
                sent.votes.pop_front();
            }
        }
    }

    /// Checks that the votes justify ending the new view's log at `head`.
    pub(in crate::oracle) fn on_view_started(
        &self,
        by: ReplicaId,
        (view, head): (View, Op),
        is_replicated: bool,
        report: &mut Report,
    ) {
        let voters: Vec<Voter> = (0_u8..)
            .zip(&self.votes_by_replica)
            .filter_map(|(replica, views)| {
                let sent = views.iter().rfind(|sent| sent.view == view)?;
                Some(Voter {
                    replica: ReplicaId(replica),
                    votes: &sent.votes,
                })
            })
            .collect();
        let quorums = self.sizes.quorums(view);
        let enough = voters.len() >= usize::from(quorums.view_change);
        if !enough || !voters.iter().any(|voter| voter.replica == by) {
            return;
        }
        report.count_check(Invariant::SafeTruncation);
        let op = head.next();
        let all = BestLog::from_voters(&voters);
        if op > all.head {
            return;
        }
        let checksum = all.checksum_at(&voters, op);
        let copies = voters.iter().any(|voter| voter.has_copy(op, checksum));
        let is_complete = voters.len() == usize::from(self.sizes.members(view).len());
        if copies
            || is_replicated && is_complete
            || Self::any_quorum_truncates(quorums, &voters, by, op)
        {
            return;
        }
        let nackers: ReplicaSet = voters
            .iter()
            .filter(|voter| voter.nacks(op, checksum, all.log_view))
            .map(|voter| voter.replica)
            .collect();
        let text = format!(
            "R{by} started view {view} without op {op}, although only {} of the required {} could nack it{}",
            nackers.len(),
            quorums.nack,
            if nackers.is_empty() {
                String::new()
            } else {
                format!(": {nackers}")
            },
        );
        let by = ReplicaSet::one(by);
        report.violated(Invariant::SafeTruncation, Some(op), by, text, |owners| {
            let entry = checksum.map_or_else(
                || owners.describe_op(op),
                |checksum| owners.describe_entry(op, checksum),
            );
            format!("{by} started view {view} without {entry}, which might have been committed")
        });
    }

    /// Whether some view change quorum of `voters` that includes the primary justifies truncating
    /// `op`. Trying every subset is affordable: there are at most 512, and this runs only if an op
    /// without a known copy was truncated.
    fn any_quorum_truncates(quorums: Quorums, voters: &[Voter], by: ReplicaId, op: Op) -> bool {
        (0_u32..1 << voters.len()).any(|set| {
            let chosen: Vec<&Voter> = (0..voters.len())
                .filter(|&index| set & (1 << index) != 0)
                .map(|index| &voters[index])
                .collect();
            if chosen.len() < usize::from(quorums.view_change)
                || !chosen.iter().any(|voter| voter.replica == by)
            {
                return false;
            }
            let canonical = BestLog::from_voters(chosen.iter().copied());
            if canonical.head < op {
                return true;
            }
            let checksum = canonical.checksum_at(chosen.iter().copied(), op);
            let nacks = chosen
                .iter()
                .filter(|voter| voter.nacks(op, checksum, canonical.log_view))
                .count();
            nacks >= usize::from(quorums.nack)
        })
    }
}

/// The highest log_view among a set of voters, and the highest head within that log_view.
struct BestLog {
    log_view: View,
    head: Op,
}

impl BestLog {
    fn from_voters<'a>(voters: impl IntoIterator<Item = &'a Voter<'a>> + Clone) -> Self {
        let views = voters.clone().into_iter().map(Voter::log_view);
        let log_view = views.max().unwrap_or_default();
        let heads = voters
            .into_iter()
            .filter(|voter| voter.log_view() == log_view)
            .map(Voter::head);
        Self {
            log_view,
            head: heads.max().unwrap_or_default(),
        }
    }

    fn checksum_at<'a>(
        &self,
        voters: impl IntoIterator<Item = &'a Voter<'a>>,
        op: Op,
    ) -> Option<Checksum> {
        voters
            .into_iter()
            .filter(|voter| voter.log_view() == self.log_view)
            .find_map(|voter| voter.checksum_at(op))
    }
}

#[cfg(test)]
mod tests;
