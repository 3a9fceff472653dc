//! The safety half of I17: a view change never truncates an undecidable op (protocol section 5; story a21).
//! The checker records DoViewChange messages as they are sent. If the new log ends before an op that a sender
//! had, some subset of the messages must prove that no quorum acked it. Every subset is tried, independently
//! of the primary's merge. `liveness/stall.rs` has the other half.
//!
//! Exceptions:
//!
//! - An op whose body a sender held is decidable. I3 and I4 report its loss.
//! - A view is skipped if its primary's own DoViewChange was never sent, and so was not observed.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::ids::{Checksum, Op, ReplicaId, View};
use crate::oracle::property::Property;
use crate::oracle::violation::{Replicas, Report};
use crate::vsr::message::{DoViewChange, DvcEntry, Vote};
use crate::vsr::quorum::Quorums;

/// Differing votes of one replica that are remembered for a view.
const VERSIONS_KEPT: usize = 8;

/// View changes of one replica that are remembered: it may be on to the next ones while the primary's
/// disk is still to learn of the log chosen.
const VIEWS_KEPT: usize = 4;

/// What one replica brought to a view change, in all versions it sent.
#[derive(Debug)]
struct Brought {
    view: View,
    votes: VecDeque<Rc<DoViewChange>>,
}

/// One voter's whole testimony: what any of its votes said, taken in favour of the primary.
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
            .map(move |vote| vote.entries.iter().find(|entry| entry.op == op))
    }

    fn identity(&self, op: Op) -> Option<Checksum> {
        self.entries(op)
            .flatten()
            .find_map(|entry| entry.header.as_ref().map(|header| header.checksum))
    }

    fn has_copy(&self, op: Op, identity: Option<Checksum>) -> bool {
        self.entries(op).flatten().any(|entry| {
            let same = entry.header.as_ref().map(|header| header.checksum) == identity;
            same && entry.vote == Vote::Present
        })
    }

    /// Whether it can have said that it never journaled the op, in any of its votes.
    fn denies(&self, op: Op, identity: Option<Checksum>, canonical: View) -> bool {
        self.votes.iter().any(|vote| {
            let entry = vote.entries.iter().find(|entry| entry.op == op);
            if op <= vote.commit_max {
                return false;
            }
            match entry.map(|entry| (entry.vote, entry.header.as_ref())) {
                // What it acknowledged from memory is gone: it denies nothing.
                _ if !vote.trusted => false,
                Some((Vote::Nack, _)) => true,
                // An older log that names another entry never had this one, whatever became of its slot.
                Some((Vote::Present | Vote::Abstain, Some(header))) => {
                    vote.log_view < canonical && Some(header.checksum) != identity
                }
                Some((Vote::Present | Vote::Abstain, None)) => false,
                // With damage above its head it lists every slot up to the last that it cannot read.
                None => {
                    let last = vote.entries.last().map(|entry| entry.op);
                    vote.head < op && (!vote.uncertain || last > Some(vote.head))
                }
            }
        })
    }
}

/// The votes of a group's running view changes.
#[derive(Debug)]
pub(in crate::oracle) struct HonestStall {
    quorums: Quorums,
    /// By replica, the latest view last.
    brought: Vec<VecDeque<Brought>>,
}

impl HonestStall {
    pub(in crate::oracle) fn new(replica_count: u8, quorums: Quorums) -> Self {
        Self {
            quorums,
            brought: (0..replica_count).map(|_| VecDeque::new()).collect(),
        }
    }

    /// A replica sent its log to a view change.
    pub(in crate::oracle) fn voted(
        &mut self,
        replica: ReplicaId,
        view: View,
        vote: &Rc<DoViewChange>,
    ) {
        let Some(views) = self.brought.get_mut(usize::from(replica.0)) else {
            return;
        };
        if views.back().is_none_or(|latest| latest.view != view) {
            views.push_back(Brought {
                view,
                votes: VecDeque::new(),
            });
            if views.len() > VIEWS_KEPT {
                views.pop_front();
            }
        }
        let Some(brought) = views.back_mut() else {
            return;
        };
        // Sent to all and again and again: mostly the very same vote.
        let known = brought
            .votes
            .iter()
            .any(|known| Rc::ptr_eq(known, vote) || known == vote);
        if !known {
            brought.votes.push_back(Rc::clone(vote));
            if brought.votes.len() > VERSIONS_KEPT {
                brought.votes.pop_front();
            }
        }
    }

    /// Those who brought a log to a view and had never forgotten what they acknowledged from memory, where
    /// they are enough to choose.
    pub(in crate::oracle) fn quorum_that_forgot_nothing(&self, view: View) -> Option<Replicas> {
        let trusted = (0_u8..).zip(&self.brought).filter(|(_, views)| {
            let brought = views.iter().rfind(|brought| brought.view == view);
            brought.is_some_and(|brought| brought.votes.iter().all(|vote| vote.trusted))
        });
        let trusted: Replicas = trusted.map(|(replica, _)| ReplicaId(replica)).collect();
        (trusted.count() >= self.quorums.view_change).then_some(trusted)
    }

    /// A view started with a log that ends at `head`.
    pub(in crate::oracle) fn started(
        &self,
        by: ReplicaId,
        view: View,
        head: Op,
        report: &mut Report,
    ) {
        let voters: Vec<Voter> = (0_u8..)
            .zip(&self.brought)
            .filter_map(|(replica, views)| {
                let brought = views.iter().rfind(|brought| brought.view == view)?;
                Some(Voter {
                    replica: ReplicaId(replica),
                    votes: &brought.votes,
                })
            })
            .collect();
        let enough = voters.len() >= usize::from(self.quorums.view_change);
        if !enough || !voters.iter().any(|voter| voter.replica == by) {
            return;
        }
        report.compared(Property::HonestStall);
        let op = head.next();
        let all = Canonical::of(&voters);
        if op > all.head {
            return;
        }
        let identity = all.identity(&voters, op);
        let copies = voters.iter().any(|voter| voter.has_copy(op, identity));
        if copies || self.some_set_denies(&voters, by, op) {
            return;
        }
        let deniers: Replicas = voters
            .iter()
            .filter(|voter| voter.denies(op, identity, all.log_view))
            .map(|voter| voter.replica)
            .collect();
        let text = format!(
            "R{by} started view {view} without op {op}, although only {} of the required {} could nack it{}",
            deniers.count(),
            self.quorums.nack,
            if deniers.is_empty() {
                String::new()
            } else {
                format!(": {deniers}")
            },
        );
        let by = Replicas::one(by);
        report.violated(Property::HonestStall, Some(op), by, text, |people| {
            let entry = identity.map_or_else(
                || people.entry_at(op),
                |identity| people.entry(op, identity),
            );
            format!("{by} started view {view} without {entry}, which might have been committed")
        });
    }

    /// Whether any set of the votes, large enough and with the primary's own, lets the log end before
    /// an op. Nine voters make 512 sets, and only a view that cut an undecidable op comes here.
    fn some_set_denies(&self, voters: &[Voter], by: ReplicaId, op: Op) -> bool {
        (0_u32..1 << voters.len()).any(|set| {
            let chosen: Vec<&Voter> = (0..voters.len())
                .filter(|&place| set & (1 << place) != 0)
                .map(|place| &voters[place])
                .collect();
            if chosen.len() < usize::from(self.quorums.view_change)
                || !chosen.iter().any(|voter| voter.replica == by)
            {
                return false;
            }
            let canonical = Canonical::of(chosen.iter().copied());
            if canonical.head < op {
                return true;
            }
            let identity = canonical.identity(chosen.iter().copied(), op);
            let denials = chosen
                .iter()
                .filter(|voter| voter.denies(op, identity, canonical.log_view))
                .count();
            denials >= usize::from(self.quorums.nack)
        })
    }
}

/// The logs that count among a set of voters: those of the highest log_view.
struct Canonical {
    log_view: View,
    head: Op,
}

impl Canonical {
    fn of<'a>(voters: impl IntoIterator<Item = &'a Voter<'a>> + Clone) -> Self {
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

    fn identity<'a>(
        &self,
        voters: impl IntoIterator<Item = &'a Voter<'a>>,
        op: Op,
    ) -> Option<Checksum> {
        voters
            .into_iter()
            .filter(|voter| voter.log_view() == self.log_view)
            .find_map(|voter| voter.identity(op))
    }
}

#[cfg(test)]
mod tests;
