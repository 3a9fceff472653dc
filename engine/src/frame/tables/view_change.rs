//! The view change table: one row per DoViewChange, and the merge's verdict on each op.

use std::rc::Rc;

use serde::Serialize;
use vsr::collections::VecSet;
use vsr::entry::Header;
use vsr::events::reason::MergeOutcome;
use vsr::ids::{Checksum, GroupId, Op, ReplicaId, View};
use vsr::message::{DoViewChange, Vote};
use vsr::mutation::Mutation;
use vsr::observed::{MergeAttempt, MergeResult, Received};
use vsr::quorum::Quorums;
use vsr::view_change::dvc_merge::explain::{Explanation, MergeBasis, OpVerdict, explain};
use vsr::view_change::dvc_merge::{Merge, MergeRules, merge_for, written_winner};
use vsr::written::{RuleName, log_values};

use super::{TableEntry, is_current, table_entry};
use crate::run::Simulation;
use crate::sim::record::Record;
use crate::sim::record::mechanisms::ViewChange;

/// One view change, as its new primary saw it.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct ViewChangeTable {
    pub(super) view: View,
    pub(super) primary: ReplicaId,
    pub(super) progress: ViewChangeProgress,
    /// The number of DoViewChange messages that count towards the quorum.
    pub(super) have: u8,
    pub(super) need: u8,
    /// The table's columns, in ascending order. Every log that arrived agrees on the other ops, or
    /// does not list them.
    pub(super) ops: Vec<Op>,
    pub(super) rows: Vec<SenderRow>,
    /// What the primary did. `None` until it has tried to merge.
    pub(super) merge: Option<MergeFrame>,
    /// What it would have done with every rule enabled, if that is something else.
    pub(super) by_rule: Option<MergeFrame>,
    /// The codes of the disabled rules that make the difference.
    pub(super) mutations: Vec<&'static str>,
    /// The expression, if a written rule ranks the logs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    rule: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(super) enum ViewChangeProgress {
    InProgress,
    Started,
    /// The primary gave up its turn, because its log ends before a peer's checkpoint.
    Forfeited,
    /// The replicas moved on or went down before the view started.
    Abandoned,
    /// The logs contradict each other or an executed op, and the primary halted.
    Halted,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct SenderRow {
    pub(super) standing: LogStanding,
    pub(super) log_view: View,
    pub(super) head: Op,
    pub(super) commit: Op,
    /// Whether the sender's nacks count.
    pub(super) is_trusted: bool,
    /// One per column. Empty if no DoViewChange has arrived.
    pub(super) cells: Vec<SenderCell>,
    /// What a written rule gives for this log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    rank: Option<String>,
}

/// How a replica's log fared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(super) enum LogStanding {
    Down,
    /// No DoViewChange had arrived.
    Silent,
    /// It was sent before its sender's disk was wiped, and does not count.
    Void,
    /// Its sender is rebuilding, and does not count towards the quorum.
    Rebuilding,
    /// Too few logs have arrived to compare them.
    Received,
    Wins,
    /// It has the winner's `log_view` and head.
    Ties,
    Shorter,
    Older,
    /// It would have won with every rule enabled, or was not looked at.
    Ignored,
    /// The machine is not a member in this view, so no log is expected.
    Spare,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct SenderCell {
    pub(super) entry: Option<TableEntry>,
    pub(super) vote: Option<Vote>,
    /// The new log does not have this entry.
    pub(super) is_dropped: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct MergeFrame {
    pub(super) outcome: MergeOutcome,
    pub(super) basis: MergeBasis,
    pub(super) winner: Option<ReplicaId>,
    pub(super) nack_quorum: u8,
    /// One per column.
    pub(super) verdicts: Vec<VerdictCell>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct VerdictCell {
    pub(super) verdict: OpVerdict,
    pub(super) entry: Option<TableEntry>,
    pub(super) copies: u8,
    pub(super) nacks: u8,
    pub(super) abstentions: u8,
}

/// The DoViewChange messages that went into one merge, and the rules that it followed.
struct Inputs<'a> {
    ids: Vec<ReplicaId>,
    logs: Vec<&'a DoViewChange>,
    rules: MergeRules,
    attempt: &'a MergeAttempt,
}

/// Describes the selected group's view change to `view`, if it is recent enough to be remembered.
#[must_use]
pub fn view_change_table(sim: &Simulation, view: View) -> Option<ViewChangeTable> {
    table_in(sim, sim.selected_group(), view)
}

/// The replica whose log the table marks as the winner, and its DoViewChange.
pub(in crate::frame) fn winning_log(
    sim: &Simulation,
    group: GroupId,
    view: View,
) -> Option<(ReplicaId, Rc<DoViewChange>)> {
    let winner = table_in(sim, group, view)?.merge?.winner?;
    Some((winner, received_log(sim, group, view, winner)?))
}

/// The DoViewChange that the primary of `view` has from `sender`.
pub(in crate::frame) fn received_log(
    sim: &Simulation,
    group: GroupId,
    view: View,
    sender: ReplicaId,
) -> Option<Rc<DoViewChange>> {
    let record = sim.record();
    let mut changes = record.mechanisms(group)?.view_changes.iter();
    let attempt = changes.find(|it| it.view == view)?.attempt.as_ref()?;
    let received = attempt.received.iter().find(|it| it.from == sender)?;
    Some(Rc::clone(&received.dvc))
}

fn table_in(sim: &Simulation, group: GroupId, view: View) -> Option<ViewChangeTable> {
    let simulator = sim.simulator();
    let record = simulator.world().record.borrow();
    let known = record.mechanisms(group)?;
    let change = known.view_changes.iter().find(|it| it.view == view)?;
    let count = simulator.current_settings().cluster.replicas;
    let members = view.members(count);
    let settings = simulator.current_settings();
    let unattempted = MergeAttempt {
        view,
        replica_count: members.len(),
        quorums: settings.deployment.quorums(members.len()),
        rules: MergeRules {
            mutations: settings.mutations,
            log_rule: settings.written.get(RuleName::Log).copied(),
            planted: settings.planted,
        },
        received: Vec::new(),
        result: MergeResult::NotTried,
        installed: Vec::new(),
        has_halted: false,
    };
    let attempt = change.attempt.as_ref().unwrap_or(&unattempted);
    let primary = view.primary(attempt.replica_count);
    let actual = Inputs::of(attempt, attempt.rules, change);
    let (done, is_own_log) = match &attempt.result {
        MergeResult::Merged(merge) => (Some(merge), false),
        MergeResult::OwnLog(merge) => (Some(merge), true),
        MergeResult::NotTried | MergeResult::Conflict => (None, false),
    };
    let is_conflict = matches!(attempt.result, MergeResult::Conflict);
    let lawful = Inputs::of(attempt, MergeRules::default(), change);
    let by_rule =
        (lawful.merge()).filter(|it| is_conflict || done.is_some_and(|done| differ(done, it)));
    let ops = columns(attempt, [done, by_rule.as_ref()]);
    let own_log = is_own_log.then_some(primary);
    let explained = done.map(|merge| actual.explain(merge, own_log, &ops));
    let mut merge = done
        .zip(explained.as_ref())
        .map(|(merge, explained)| actual.frame(&record, merge, explained, own_log));
    if let Some(merge) = &mut merge {
        // The messages list only the end of each log. The primary's own log has the rest.
        for (cell, &op) in merge.verdicts.iter_mut().zip(&ops) {
            let is_unvoted = matches!(cell.verdict, OpVerdict::Committed | OpVerdict::InOwnLog);
            if is_unvoted && let Some(header) = attempt.installed.iter().find(|it| it.op == op) {
                cell.entry = Some(table_entry(&record, header));
            }
        }
    }
    let head = done.and_then(|merge| merge.outcome.head());
    let progress = match change.started {
        Some(_) => ViewChangeProgress::Started,
        None if change.is_forfeited => ViewChangeProgress::Forfeited,
        None if attempt.has_halted => ViewChangeProgress::Halted,
        None if is_current(sim, change) => ViewChangeProgress::InProgress,
        None => ViewChangeProgress::Abandoned,
    };
    let rule = attempt.rules.log_rule.as_ref();
    let mut rows = Vec::new();
    for (id, node) in (0..count).map(ReplicaId).zip(simulator.nodes()) {
        let Some(Received { dvc, .. }) = attempt.received.iter().find(|it| it.from == id) else {
            let is_down = !node.up
                && (progress == ViewChangeProgress::InProgress || node.since <= change.tick);
            rows.push(SenderRow::absent(match is_down {
                _ if !members.contains(id) => LogStanding::Spare,
                true => LogStanding::Down,
                false => LogStanding::Silent,
            }));
            continue;
        };
        let index = actual.ids.iter().position(|&sender| sender == id);
        let mut cells = Vec::new();
        for (column, &op) in ops.iter().enumerate() {
            let explained = explained.as_ref().map(|it| &it.ops[column]);
            let vote = explained.zip(index).and_then(|(it, at)| it.votes.get(at));
            let chosen = merge
                .as_ref()
                .and_then(|it| it.verdicts[column].entry.as_ref());
            let header = listed_header(dvc, op);
            let is_dropped = |header: &Rc<Header>, head: Op| match chosen {
                _ if op > head => true,
                Some(chosen) => chosen.checksum != header.checksum,
                None => (known.dropped.iter()).any(|(by, _, it)| *by == id && it == header),
            };
            cells.push(SenderCell {
                entry: header.map(|header| table_entry(&record, header)),
                vote: vote.copied(),
                is_dropped: header
                    .zip(head)
                    .is_some_and(|(it, head)| is_dropped(it, head)),
            });
        }
        let winner = merge.as_ref().and_then(|it| it.winner);
        let best = explained.as_ref().and_then(|it| it.winner);
        rows.push(SenderRow {
            standing: match best {
                _ if index.is_none() => LogStanding::Void,
                _ if winner == Some(id) => LogStanding::Wins,
                _ if dvc.rebuilding => LogStanding::Rebuilding,
                None => LogStanding::Received,
                Some(best) if is_own_log || (dvc.log_view, dvc.head) > best => LogStanding::Ignored,
                Some((log_view, _)) if dvc.log_view < log_view => LogStanding::Older,
                Some((_, head)) if dvc.head < head => LogStanding::Shorter,
                Some(_) => LogStanding::Ties,
            },
            log_view: dvc.log_view,
            head: dvc.head,
            commit: dvc.commit_max,
            is_trusted: dvc.trusted,
            rank: rule.map(|it| it.result_text(&log_values(dvc))),
            cells,
        });
    }
    let voters = actual.logs.iter().filter(|dvc| !dvc.rebuilding).count();
    Some(ViewChangeTable {
        view,
        primary,
        rule: rule.map(|it| it.text()),
        progress,
        have: u8::try_from(voters).unwrap_or(u8::MAX),
        need: actual.quorums().view_change,
        rows,
        merge,
        mutations: match by_rule {
            Some(_) => culprits(attempt, change, is_own_log),
            None => Vec::new(),
        },
        by_rule: by_rule
            .map(|it| lawful.frame(&record, &it, &lawful.explain(&it, None, &ops), None)),
        ops,
    })
}

impl SenderRow {
    fn absent(standing: LogStanding) -> Self {
        Self {
            standing,
            log_view: View(0),
            head: Op(0),
            commit: Op(0),
            is_trusted: true,
            rank: None,
            cells: Vec::new(),
        }
    }
}

impl<'a> Inputs<'a> {
    /// The inputs of `attempt`, had the primary and the senders followed `rules`.
    fn of(attempt: &'a MergeAttempt, rules: MergeRules, change: &'a ViewChange) -> Self {
        let mutations = rules.mutations;
        let mut inputs = Self {
            rules,
            attempt,
            ids: Vec::new(),
            logs: Vec::new(),
        };
        for received in &attempt.received {
            if received.predates_wipe && !mutations.contains(Mutation::CountPreWipeVotes) {
                continue;
            }
            let is_undone =
                |it: Mutation| attempt.rules.mutations.contains(it) && !mutations.contains(it);
            let mut reports = change.misreports.iter();
            let report =
                reports.find(|it| it.sent == received.dvc && it.mutations.iter().any(is_undone));
            inputs.ids.push(received.from);
            inputs
                .logs
                .push(report.map_or(&received.dvc, |it| &it.by_rule));
        }
        inputs
    }

    fn merge(&self) -> Option<Merge> {
        let (count, quorums) = (self.attempt.replica_count, self.attempt.quorums);
        merge_for(None, &self.logs, count, quorums, &self.rules).ok()
    }

    fn quorums(&self) -> Quorums {
        let (count, quorums) = (self.attempt.replica_count, self.attempt.quorums);
        self.rules.mutations.weaken(quorums, count)
    }

    fn explain(&self, merge: &Merge, own_log: Option<ReplicaId>, ops: &[Op]) -> Explanation {
        let own = self.ids.iter().position(|&id| Some(id) == own_log);
        let own_log = own.map(|index| self.logs[index].log_view);
        explain(
            merge,
            &self.logs,
            &self.rules,
            self.quorums().nack,
            own_log,
            ops,
        )
    }

    fn frame(
        &self,
        record: &Record,
        merge: &Merge,
        explained: &Explanation,
        own_log: Option<ReplicaId>,
    ) -> MergeFrame {
        let mut logs = self.logs.iter();
        let winner = logs.position(|dvc| Some((dvc.log_view, dvc.head)) == explained.winner);
        let winner = match &self.rules.log_rule {
            Some(rule) if explained.basis == MergeBasis::WrittenRule => {
                winner.and(written_winner(rule, &self.logs))
            }
            _ => winner,
        };
        let mut verdicts = Vec::new();
        for op in &explained.ops {
            let count = |vote| op.votes.iter().map(|&it| u8::from(it == vote)).sum();
            verdicts.push(VerdictCell {
                verdict: op.verdict,
                entry: op.header.as_ref().map(|header| table_entry(record, header)),
                copies: count(Vote::Present),
                nacks: count(Vote::Nack),
                abstentions: count(Vote::Abstain),
            });
        }
        MergeFrame {
            outcome: merge.outcome,
            basis: explained.basis,
            winner: own_log.or(winner.map(|index| self.ids[index])),
            nack_quorum: self.quorums().nack,
            verdicts,
        }
    }
}

/// The header that a DoViewChange has at `op`: in its log, or else among the other bodies it holds.
fn listed_header(dvc: &DoViewChange, op: Op) -> Option<&Rc<Header>> {
    let mut entries = dvc.entries.iter().filter(|entry| entry.op == op);
    entries.find_map(|entry| entry.header.as_ref())
}

/// The ops that a log lists from its commit point on, and those that a merge decided or waits for.
fn columns(attempt: &MergeAttempt, merges: [Option<&Merge>; 2]) -> Vec<Op> {
    let mut ops = VecSet::new();
    for received in &attempt.received {
        ops.extend(received.dvc.log().iter().map(|entry| entry.op));
        ops.insert(received.dvc.head);
    }
    for merge in merges.into_iter().flatten() {
        for decision in &merge.decisions {
            ops.insert(decision.op);
        }
        ops.insert(
            merge
                .outcome
                .head()
                .or(merge.outcome.awaited())
                .unwrap_or_default(),
        );
    }
    ops.into_iter().filter(|op| op.0 > 0).collect()
}

/// Whether two merges choose different logs, or only one of them chooses a log.
fn differ(done: &Merge, other: &Merge) -> bool {
    let chosen = |merge: &Merge| -> Option<(Op, Option<Checksum>)> {
        let tip = merge.suffix.last().filter(|header| header.op.0 > 0);
        Some((merge.outcome.head()?, tip.map(|header| header.checksum)))
    };
    // Waiting for the remaining logs is the primary's decision, which no mutation changes.
    !matches!(done.outcome, MergeOutcome::AwaitingRest { .. }) && chosen(done) != chosen(other)
}

/// The mutations that change the merge, alone or together with the others.
fn culprits(attempt: &MergeAttempt, change: &ViewChange, is_own_log: bool) -> Vec<&'static str> {
    let (all, none) = (attempt.rules, MergeRules::default());
    let under = |rules| Inputs::of(attempt, rules, change).merge();
    let switched =
        |rules: MergeRules, mutation, on| rules.with_mutations(rules.mutations.with(mutation, on));
    let mut names = Vec::new();
    for mutation in all.mutations.iter() {
        if (is_own_log && mutation == Mutation::SkipLogMerge)
            || under(all) != under(switched(all, mutation, false))
            || under(none) != under(switched(none, mutation, true))
        {
            names.push(mutation.name());
        }
    }
    names
}
