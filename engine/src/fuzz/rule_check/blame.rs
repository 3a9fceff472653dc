//! Chooses a decision of a failed run to show, with the values that the rule read and gave.
//!
//! The suspects are the decisions that the built-in rules would have made otherwise. Many are harmless, so none fails a
//! rule, and the report does not call the chosen one a cause.

use vsr::entry::Header;
use vsr::ids::{ClientId, GroupId, Op, ReplicaId, RequestNumber, Tick};
use vsr::message::DoViewChange;
use vsr::observed::{MergeResult, Received};
use vsr::quorum::Quorums;
use vsr::view_change::dvc_merge::{rank_log, written_winner};
use vsr::written::expression::{ArithmeticError, Expression, Operator, Term};
use vsr::written::{Asked, RuleName, log_values};

use super::report::{RuleDecision, RuleRead, RuleRow, RuleTile};
use crate::frame::message_text;
use crate::oracle::Violation;
use crate::run::Simulation;
use crate::sim::record::Record;
use crate::sim::record::mechanisms::ViewChange;
use crate::trace::labels::{count, list};

const COLUMNS_MAX: u64 = 5;

#[derive(Clone, Copy)]
pub(super) enum Mistake {
    Arithmetic(ArithmeticError),
    Repeated(ClientId, RequestNumber),
    Refused(ClientId, RequestNumber),
    CommittedEarly(Op),
    NotCommitted,
    /// The chosen log lacks another log's entry at this op.
    LeftOut(Op),
    /// The chosen log has an entry that a later view had discarded.
    Revived,
}

impl Mistake {
    /// How well it explains a safety violation, or else a stall. Zero if it cannot.
    fn weight(self, unsafe_at: Option<&Violation>) -> u8 {
        match (self, unsafe_at) {
            (Self::Arithmetic(_), _) => 5,
            (Self::Repeated(..) | Self::Refused(..), _) => 4,
            (Self::CommittedEarly(op) | Self::LeftOut(op), Some(it)) if it.op == Some(op) => 3,
            (Self::NotCommitted, None) | (Self::CommittedEarly(_) | Self::LeftOut(_), Some(_)) => 2,
            (Self::NotCommitted, Some(_)) => 0,
            _ => 1,
        }
    }
}

pub(super) struct Blamed {
    pub(super) mistake: Mistake,
    pub(super) decision: RuleDecision,
}

/// Returns the latest of the decisions that best explain the failure. `sim` must record everything.
pub(super) fn blame(
    sim: &Simulation,
    group: GroupId,
    violation: Option<&Violation>,
) -> Option<Blamed> {
    let (record, rules) = (sim.record(), &sim.run().written);
    let known = record.mechanisms(group)?;
    let unsafe_at = violation.filter(|it| !it.property.is_liveness());
    let lost = violation
        .filter(|it| it.property.reports_lost_op())
        .and_then(|it| it.op);
    let mut suspects = Vec::new();
    for (replica, tick, asked) in &known.asked {
        let rule = rules.get(asked.rule())?;
        suspects.extend(mistake_in(rule, asked).map(|mistake| Blamed {
            mistake,
            decision: describe_answer(&record, rule, asked, (*replica, *tick), lost),
        }));
    }
    if let Some(rule) = rules.get(RuleName::Log) {
        for change in &known.view_changes {
            suspects.extend(suspect_merge(&record, rule, change, lost));
        }
    }
    let best = suspects
        .into_iter()
        .max_by_key(|it| it.mistake.weight(unsafe_at));
    best.filter(|it| it.mistake.weight(unsafe_at) > 0)
}

fn mistake_in(rule: &Expression, asked: &Asked) -> Option<Mistake> {
    let answer = match rule.evaluate(&asked.values()) {
        Ok(value) => value.is_true(),
        Err(error) => return Some(Mistake::Arithmetic(error)),
    };
    let (built_in, if_true, if_false) = match *asked {
        Asked::Commit {
            op,
            ackers,
            replicas,
            ..
        } => (
            ackers.len() >= Quorums::of(replicas).replication,
            Mistake::CommittedEarly(op),
            Mistake::NotCommitted,
        ),
        Asked::NewRequest {
            client,
            request,
            last,
        } => (
            request > last,
            Mistake::Repeated(client, request),
            Mistake::Refused(client, request),
        ),
    };
    (answer != built_in).then_some(if answer { if_true } else { if_false })
}

fn row(rule: &Expression, replica: ReplicaId, values: &[u64]) -> RuleRow {
    let mut reads = Vec::new();
    for (index, &name) in rule.rule.inputs().iter().enumerate() {
        reads.push(RuleRead {
            name,
            value: values[index],
            is_used: rule.contains(Term::Input(index as u8)),
        });
    }
    RuleRow {
        replica,
        reads,
        gives: rule.result_text(values),
        is_chosen: false,
        tiles: Vec::new(),
    }
}

fn tile(
    record: &Record,
    op: Op,
    header: Option<&Header>,
    is_committed: bool,
    is_lost: bool,
) -> RuleTile {
    let text = header.and_then(|it| message_text(record, it));
    RuleTile {
        op,
        view: header.map(|it| it.view),
        text,
        is_committed,
        is_lost,
    }
}

fn describe_answer(
    record: &Record,
    rule: &Expression,
    asked: &Asked,
    (replica, tick): (ReplicaId, Tick),
    lost: Option<Op>,
) -> RuleDecision {
    let values = asked.values();
    let answer = rule.holds(&values);
    let (mut row, mut ops) = (row(rule, replica, &values), Vec::new());
    let (situation, action) = match asked {
        Asked::Commit {
            op,
            header,
            ackers,
            replicas,
        } => {
            ops.push(*op);
            row.tiles.push(Some(tile(
                record,
                *op,
                header.as_deref(),
                answer,
                lost == Some(*op),
            )));
            let names = list(&Vec::from_iter(ackers.iter()));
            let situation = format!(
                "R{replica} is the primary of {}. Op {op} is acked by {names}.",
                count((*replicas).into(), "replica")
            );
            (
                situation,
                if answer {
                    "committed the op"
                } else {
                    "kept waiting"
                },
            )
        }
        Asked::NewRequest {
            client,
            request,
            last,
        } => {
            let executed = match last.0 {
                0 => "nothing in this session yet".to_owned(),
                _ => format!("up to request #{last}"),
            };
            let situation = format!(
                "R{replica} has request #{request} from C{client}, and has executed {executed}."
            );
            (
                situation,
                if answer {
                    "executed it"
                } else {
                    "took it for an old one"
                },
            )
        }
    };
    let action = if rule.evaluate(&values).is_ok() {
        action
    } else {
        "halted"
    };
    let (working, gives) = (rule.working(&values), &row.gives);
    let mut conclusion = match working == *gives {
        true => format!("Your rule is always {gives}, so R{replica} {action}."),
        false => format!("Your rule reads {working}. It gives {gives}, so R{replica} {action}."),
    };
    if rule.contains(Term::Binary(Operator::Divide)) {
        conclusion += " Division rounds down.";
    }
    RuleDecision {
        rule: rule.rule,
        text: rule.text(),
        tick,
        replica,
        situation,
        conclusion,
        ops,
        rows: vec![row],
    }
}

/// The logs that a new primary chose from.
struct Logs<'a>(Vec<&'a DoViewChange>);

impl<'a> Logs<'a> {
    /// A DoViewChange omits older committed entries, but another log of the same view may list them.
    fn header(&self, log: &DoViewChange, op: Op) -> Option<&'a Header> {
        let is_same = |other: &DoViewChange| {
            other.log_view == log.log_view || op <= other.commit_max.min(log.commit_max)
        };
        let mut sources = self.0.iter().filter(|it| op <= log.head && is_same(it));
        sources.find_map(|it| it.entry(op)?.header.as_deref())
    }

    /// Whether `other` is known to have an entry at `op` that `log` has not.
    fn lacks(&self, log: &DoViewChange, other: &DoViewChange, op: Op) -> bool {
        let headers = self.header(log, op).zip(self.header(other, op));
        op <= other.head
            && (op > log.head
                || headers.is_some_and(|(own, others)| own.checksum != others.checksum))
    }
}

fn suspect_merge(
    record: &Record,
    rule: &Expression,
    change: &ViewChange,
    lost: Option<Op>,
) -> Option<Blamed> {
    let attempt = change.attempt.as_ref()?;
    let received: Vec<&Received> = attempt
        .received
        .iter()
        .filter(|it| !it.predates_wipe)
        .collect();
    let logs = Logs(received.iter().map(|it| &*it.dvc).collect());
    let winner = written_winner(rule, &logs.0)?;
    let rival = (0..logs.0.len()).max_by_key(|&index| rank_log(logs.0[index]))?;
    let (chosen, better) = (logs.0[winner], logs.0[rival]);
    let error = logs
        .0
        .iter()
        .find_map(|log| rule.evaluate(&log_values(log)).err());
    let has_decided = match &attempt.result {
        MergeResult::Merged(merge) => merge.outcome.head().or(merge.outcome.awaited()).is_some(),
        _ => attempt.has_halted,
    };
    if !has_decided || (error.is_none() && rank_log(chosen) == rank_log(better)) {
        return None;
    }
    let is_left_out = |op: &Op| logs.lacks(chosen, better, *op);
    let first_left_out = (chosen.commit_max.min(chosen.head).0..=better.head.0)
        .map(Op)
        .find(is_left_out);
    // The better log need not list a lost op that it knows to be committed.
    let lost =
        lost.filter(|op| is_left_out(op) || (chosen.commit_max < *op && *op < better.commit_max));
    let left_out = lost.or(first_left_out).filter(|_| error.is_none());

    let first = left_out.unwrap_or(better.head).0.saturating_sub(1).max(1);
    let last = chosen.head.max(better.head).0.min(first + COLUMNS_MAX - 1);
    let ops: Vec<Op> = (first..=last).map(Op).collect();
    let mut rows = Vec::new();
    for (index, &log) in logs.0.iter().enumerate() {
        let mut row = row(rule, received[index].from, &log_values(log));
        row.is_chosen = index == winner && error.is_none();
        for &op in &ops {
            let is_lost = left_out == Some(op) && log.log_view == better.log_view;
            let tile = tile(
                record,
                op,
                logs.header(log, op),
                op <= log.commit_max,
                is_lost,
            );
            row.tiles.push((op <= log.head).then_some(tile));
        }
        rows.push(row);
    }
    let replica = attempt.view.primary(attempt.replica_count);
    let (mistake, conclusion) = match error {
        Some(error) => (
            Mistake::Arithmetic(error),
            format!("Your rule cannot rank every log, so R{replica} halted."),
        ),
        None => (
            left_out.map_or(Mistake::Revived, Mistake::LeftOut),
            choice_text(&rows[winner], &rows[rival]),
        ),
    };
    let logs_text = if rows.len() == 1 {
        "this log"
    } else {
        "these logs"
    };
    let decision = RuleDecision {
        rule: rule.rule,
        text: rule.text(),
        tick: change.tick,
        replica,
        situation: format!(
            "R{replica} is starting view {}, and has {logs_text}.",
            attempt.view
        ),
        conclusion,
        ops,
        rows,
    };
    Some(Blamed { mistake, decision })
}

fn choice_text(winner: &RuleRow, rival: &RuleRow) -> String {
    let (chosen, other, high, low) = (winner.replica, rival.replica, &winner.gives, &rival.gives);
    if high == low {
        return format!(
            "Your rule gives {high} for both R{chosen} and R{other}, and a tie can go either way."
        );
    }
    format!("Your rule ranks R{chosen}’s log, with {high}, above R{other}’s, with {low}.")
}
