//! The logs from which a new primary chose, and which of them had the subject.

use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::ids::{GroupId, Op, ReplicaId, Tick, View};
use vsr::message::DoViewChange;
use vsr::observed::MergeResult;
use vsr::view_change::dvc_merge::explain::explain;
use vsr::view_change::dvc_merge::written_winner;
use vsr::written::expression::Expression;
use vsr::written::{RuleName, log_values};

use super::candidate::{Candidate, Findings, Rank};
use super::subject::FollowedEntry;
use super::types::SentenceKind;
use crate::explain::index::entries::Did;
use crate::explain::index::requests::Stamp;
use crate::run::Simulation;
use crate::scenario::words::join_with_and;
use crate::trace::labels::count;

/// A merge that chose a log, or in which the primary halted.
pub(super) struct LogChoice {
    pub(super) view: View,
    by: ReplicaId,
    at: Stamp,
    has_halted: bool,
    logs: Vec<(ReplicaId, Rc<DoViewChange>)>,
    /// The `log_view` and head of the log that won.
    winner: Option<(View, Op)>,
}

impl LogChoice {
    /// The merge that `by` made in this tick. `sim` knows of it only if it records everything.
    pub(super) fn find(sim: &Simulation, group: GroupId, by: ReplicaId, at: Stamp) -> Option<Self> {
        let record = sim.record();
        let changes = record.mechanisms(group)?.view_changes.iter();
        let attempt = changes
            .filter(|it| it.tick == at.tick)
            .filter_map(|it| it.attempt.as_ref())
            .rfind(|it| it.view.primary(sim.run().cluster.replicas) == by)?;
        let counted = attempt.counted();
        let received = attempt
            .received
            .iter()
            .filter(|it| counted.contains(it.from));
        let logs = Vec::from_iter(received.map(|it| (it.from, it.dvc.clone())));
        let senders = Vec::from_iter(logs.iter().map(|it| &*it.1));
        let winner = match &attempt.result {
            MergeResult::Merged(merge) => {
                explain(
                    merge,
                    &senders,
                    &attempt.rules,
                    attempt.quorums.nack,
                    None,
                    &[],
                )
                .winner
            }
            MergeResult::OwnLog(_) => logs
                .iter()
                .find(|it| it.0 == by)
                .map(|it| (it.1.log_view, it.1.head)),
            MergeResult::NotTried | MergeResult::Conflict => None,
        };
        Some(Self {
            winner,
            view: attempt.view,
            by,
            at,
            has_halted: attempt.has_halted,
            logs,
        })
    }
}

impl Findings<'_> {
    /// For a view that dropped a committed subject, or that kept the one that is asked about.
    pub(super) fn log_choice(&self, view: View) -> Option<Candidate> {
        let choice = self.follow.log_choices.iter().rfind(|it| it.view == view)?;
        self.tell_choice(choice)
    }

    /// For the merge in which the subject's violation halted a new primary.
    pub(super) fn halted_log_choice(&self) -> Option<Candidate> {
        let harmed = self.subject.harm.as_ref()?.tick;
        let mut choices = self.follow.log_choices.iter();
        self.tell_choice(choices.rfind(|it| it.has_halted && it.at.tick == harmed)?)
    }

    fn tell_choice(&self, choice: &LogChoice) -> Option<Candidate> {
        let written = &self.survey.sim.run().written;
        let (kind, text) = match written.get(RuleName::Log) {
            Some(rule) if written.iter().count() == 1 => {
                (SentenceKind::Decision, written_choice(rule, choice)?)
            }
            // Of several written rules, this one may well be right.
            Some(rule) => (SentenceKind::Merge, written_choice(rule, choice)?),
            None => (SentenceKind::Merge, self.reported_logs(choice)?),
        };
        let logs = choice
            .logs
            .iter()
            .filter(|it| Some((it.1.log_view, it.1.head)) == choice.winner);
        let winners: ReplicaSet = logs.map(|it| it.0).collect();
        let is_news = !written.has(RuleName::Log)
            && !winners.is_empty()
            && usize::from(winners.len()) < choice.logs.len();
        Some(Candidate {
            remark: if is_news {
                format!(" The log of {winners} won.")
            } else {
                String::new()
            },
            ..Candidate::of_event(kind, Rank::Decisive, choice.at, text).weighing(choice.at.tick.0)
        })
    }

    fn reported_logs(&self, choice: &LogChoice) -> Option<String> {
        let senders: ReplicaSet = choice.logs.iter().map(|it| it.0).collect();
        let first = &choice.logs.first()?.1;
        let logs = match choice.logs.iter().all(|it| it.1.log_view == first.log_view) {
            true => senders.to_string(),
            false => join_with_and(&Vec::from_iter(choice.logs.iter().map(|(id, log)| {
                format!("R{id} (from view {}, up to op {})", log.log_view, log.head)
            }))),
        };
        let noun = if senders.len() == 1 { "log" } else { "logs" };
        let text = format!(
            "To start view {}, R{} had the {noun} of {logs}",
            choice.view, choice.by
        );
        let Some(entry) = self.contested_entry(choice) else {
            return Some(text);
        };
        let name = match self.own_entries().count() {
            1 => self.name(),
            _ => format!(
                "{} as op {} of view {}",
                self.name(),
                entry.1.entry.op,
                entry.1.entry.view
            ),
        };
        let holders: ReplicaSet = choice
            .logs
            .iter()
            .filter(|(id, log)| {
                let held = self.follow.histories[usize::from(id.0)]
                    .at(Tick(choice.at.tick.0 - 1))
                    .held;
                lists(log, entry.1).unwrap_or(held.is_some_and(|it| it.0 == entry.0))
            })
            .map(|it| it.0)
            .collect();
        let verdicts = self
            .follow
            .index
            .ops
            .iter()
            .filter(|it| it.op == entry.1.entry.op)
            .flat_map(|it| &it.facts);
        let truncation = verdicts
            .filter(|it| it.event.tick == choice.at.tick)
            .find_map(|it| match it.did {
                Did::Judged(verdict) if !verdict.is_kept => Some(verdict.nacks),
                _ => None,
            });
        let truncation = truncation
            .map(|it| {
                format!(
                    ". R{} left it out, counting {}",
                    choice.by,
                    count(it.into(), "nack")
                )
            })
            .unwrap_or_default();
        Some(match holders.len() {
            0 if senders.len() == 1 => format!("{text}, which lacked {name}"),
            0 => format!("{text}, and none reported {name}"),
            _ if holders == senders => format!("{text}, with {name}{truncation}"),
            1 => format!("{text}, and only {holders} reported {name}{truncation}"),
            _ => format!("{text}, of which {holders} reported {name}{truncation}"),
        })
    }

    /// The subject's entry that had been committed before a merge, or else its latest, and its index.
    fn contested_entry(&self, choice: &LogChoice) -> Option<(usize, &FollowedEntry)> {
        let entries = self.follow.followed.entries.iter().enumerate();
        let is_committed = |index| {
            self.follow
                .commits()
                .any(|it| it.entry == index && it.at.event < choice.at.event)
        };
        entries
            .filter(|(_, it)| !it.is_rival && it.entry.at.event < choice.at.event)
            .max_by_key(|it| is_committed(it.0))
    }
}

/// `None` if the rule cannot rank every log.
fn written_choice(rule: &Expression, choice: &LogChoice) -> Option<String> {
    let logs = Vec::from_iter(choice.logs.iter().map(|it| &*it.1));
    if logs
        .iter()
        .any(|it| rule.evaluate(&log_values(it)).is_err())
    {
        return None;
    }
    let winner = written_winner(rule, &logs)?;
    let mut ranks = Vec::from_iter(
        choice
            .logs
            .iter()
            .map(|(id, log)| (id, rule.result_text(&log_values(log)))),
    );
    ranks[..=winner].rotate_right(1);
    let is_tie = ranks[1..].iter().any(|it| it.1 == ranks[0].1);
    let given = Vec::from_iter(ranks.iter().map(|(id, rank)| format!("{rank} for R{id}")));
    Some(format!(
        "R{} took R{}’s log for view {}: the written rule gave {}{}",
        choice.by,
        ranks[0].0,
        choice.view,
        join_with_and(&given),
        if is_tie {
            ", and a tie goes to the higher replica number"
        } else {
            ""
        },
    ))
}

/// `None` for an older committed entry, which a DoViewChange omits.
fn lists(log: &DoViewChange, followed: &FollowedEntry) -> Option<bool> {
    let op = followed.entry.op;
    if op > log.head {
        return Some(false);
    }
    Some(log.entry(op)?.header.as_ref()?.checksum == followed.entry.checksum)
}
