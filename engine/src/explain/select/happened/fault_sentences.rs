//! Ranks the faults of a run by how they bear on the subject. That is an overlap in time and place, and no proof.

use vsr::ReplicaSet;
use vsr::ids::{Process, Tick};

use super::candidate::{Candidate, Findings, Rank, count_repeats, merged};
use super::types::SentenceKind;
use crate::explain::footprint::Footprint;
use crate::explain::index::LONG_TICKS;
use crate::explain::index::faults::is_scripted;
use crate::explain::index::hindrances::Cause;
use crate::explain::index::waits::{Reason, length, overlap};
use crate::explain::words::Words;
use crate::explain::words::faults::{duration_clause, ending_words};
use crate::scenario::duration::time_text;
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{Effect, Verb};
use crate::sim::faults::incidents::Incident;
use crate::sim::roles::Role;
use crate::trace::timeouts::TimeoutKind;

/// A fault that overlaps an interval of waiting for less is a coincidence.
const OVERLAP_TICKS_MIN: u64 = 10;

/// A fault is decisive if it overlaps a quarter of the wait.
const DECISIVE_DIVISOR: u64 = 4;

/// Longer than a view change takes with the default timeouts.
const LONG_AGO_TICKS: u64 = 600;

pub(super) fn fault_sentences(findings: &Findings) -> Vec<Candidate> {
    let (history, horizon) = (&findings.survey.faults, findings.horizon);
    let outcome = findings.subject.outcome_at(findings.survey);
    let halts = findings.halts();
    let (mut scripted, mut random, mut endings) = (Vec::new(), Vec::new(), Vec::new());
    for incident in history.incidents.iter().take_while(|it| it.from <= horizon) {
        let Some((rank, weight)) =
            rank(findings, incident).filter(|_| !halts.contains(&incident.id))
        else {
            continue;
        };
        let effect = incident.origins.first().map(|it| it.action.verb.effect());
        let kind = match effect {
            Some(Effect::Operates | Effect::Configures) if incident.fault.is_none() => {
                SentenceKind::Operation
            }
            _ => SentenceKind::Fault,
        };
        let remark = if history.follows_failed_fsync(incident) {
            " An fsync had failed."
        } else {
            ""
        };
        let candidate = Candidate {
            remark: remark.into(),
            events: history.beginning(incident),
            faults: vec![incident.id],
            ..Candidate::new(
                kind,
                rank,
                incident.from,
                history.words(incident, findings.replica_count()),
            )
        };
        let beginnings = if is_scripted(incident) {
            &mut scripted
        } else {
            &mut random
        };
        beginnings.push(candidate.weighing(weight));
        for ending in history.endings(incident, horizon) {
            let rank = match rank {
                Rank::Relevant | Rank::Decisive
                    if ending.tick <= outcome && is_scripted(incident) =>
                {
                    match incident.fault.is_some_and(|it| it.kind.is_on_link()) {
                        true => Rank::Scripted,
                        false => Rank::Relevant,
                    }
                }
                Rank::Decisive if ending.tick <= outcome => Rank::Background,
                _ if is_scripted(incident) => rank.min(Rank::Useful),
                _ => continue,
            };
            let is_on_link = incident.fault.is_some_and(|it| it.kind.is_on_link());
            let words = match is_on_link && history.is_network_healed(ending.tick) {
                true => Words::Plain("the network healed".into()),
                false => ending_words(incident, &ending.targets),
            };
            let (rank, remark) = match history.is_quiesced(ending.tick) {
                true => (
                    rank.max(Rank::Scripted),
                    " The simulator did that in its quiesce phase, which ends a run.",
                ),
                false => (rank, ""),
            };
            endings.push(Candidate {
                events: history.events_of(incident, &ending),
                remark: remark.into(),
                ended: vec![incident.id],
                ..Candidate::new(SentenceKind::FaultEnd, rank, ending.tick, words).weighing(weight)
            });
        }
    }
    [
        merged(count_repeats(scripted)),
        merged(random),
        merged(endings),
    ]
    .concat()
}

impl Findings<'_> {
    /// Follows the words of a candidate that begins faults. It has a full stop, and the ends that no step tells.
    pub(super) fn untold_ends(&self, candidate: &Candidate, chosen: &[Candidate]) -> String {
        if let Some(duration) = self.duration_of(candidate, chosen) {
            return duration + ".";
        }
        let (history, mut text) = (&self.survey.faults, ".".to_owned());
        let incidents = candidate
            .faults
            .iter()
            .map(|&id| &history.incidents[id as usize]);
        // A clog's own words have its length.
        for incident in incidents.filter(|it| {
            it.fault
                .is_some_and(|it| it.kind != FaultKind::Clog || it.amount == u64::MAX)
        }) {
            for end in history.endings(incident, self.survey.now()) {
                if !chosen.iter().any(|it| {
                    it.ended.contains(&incident.id) && (it.tick..=it.last_tick).contains(&end.tick)
                }) {
                    text += &format!(
                        " {} at {}.",
                        ending_words(incident, &end.targets).text(None),
                        time_text(end.tick)
                    );
                }
            }
        }
        text
    }

    /// How long the faults that a candidate begins lasted, if they ended together and no chosen candidate says so.
    fn duration_of(&self, candidate: &Candidate, chosen: &[Candidate]) -> Option<String> {
        let history = &self.survey.faults;
        let (mut lengths, mut kind) = (Vec::new(), None);
        for incident in candidate
            .faults
            .iter()
            .map(|&id| &history.incidents[id as usize])
        {
            let endings = history.endings(incident, self.survey.now());
            let is_over =
                endings.iter().map(|it| it.targets.len()).sum::<usize>() == incident.targets.len();
            if !is_over || chosen.iter().any(|it| it.ended.contains(&incident.id)) {
                return None;
            }
            lengths.extend(endings.iter().map(|it| it.tick.0 - incident.from.0));
            kind = incident.fault.map(|it| it.kind);
        }
        let first = *lengths.first()?;
        duration_clause(kind?, first).filter(|_| lengths.iter().all(|&it| it == first))
    }
}

/// `None` for a fault that is only counted.
fn rank(findings: &Findings, incident: &Incident) -> Option<(Rank, u64)> {
    let subject = findings.subject;
    let footprint = Footprint::of(incident, findings.survey.sim.run().cluster.replicas);
    let hits_primary = findings
        .primary_before(incident.from)
        .is_some_and(|it| footprint.takes_out(it));
    let takes_out = footprint.replicas.iter().any(|it| footprint.takes_out(it));
    let severity = u64::from(takes_out) + u64::from(hits_primary);
    let shared = waiting_overlap(findings, incident);
    if destroys_copy(findings, incident, footprint.replicas) {
        Some((Rank::Decisive, 0))
    } else if subject.harm.is_some() && leads_up_to_harm(findings, incident) {
        // A later fault is closer to the harm.
        let rank = if takes_out || incident.fault.is_none() {
            Rank::Relevant
        } else if is_scripted(incident) {
            Rank::Scripted
        } else {
            Rank::Background
        };
        Some((rank, severity << 32 | incident.from.0))
    } else if shared > 0 && subject.harm.is_none() {
        let waited = subject
            .wait(findings.survey)
            .map_or(0, |it| it.0.end.0 - it.0.start.0);
        let rank = match shared {
            _ if shared * DECISIVE_DIVISOR >= waited => Rank::Decisive,
            _ if shared > LONG_TICKS || is_scripted(incident) => Rank::Relevant,
            _ => Rank::Background,
        };
        Some((rank, shared))
    } else if is_scripted(incident) && is_long_before_harm(findings, incident) {
        Some((Rank::Background, incident.from.0))
    } else if is_scripted(incident) {
        Some((Rank::Scripted, severity))
    } else {
        (subject.target.is_none() && subject.harm.is_none()).then_some((Rank::Background, severity))
    }
}

/// For how long a fault was on what the subject's client was waiting for.
fn waiting_overlap(findings: &Findings, incident: &Incident) -> u64 {
    let can_delay = |kind: crate::scenario::fault::FaultKind| {
        !matches!(
            kind.impact(),
            Impact::Harmless | Impact::Armed | Impact::Undermines
        )
    };
    if !incident.fault.is_some_and(|it| can_delay(it.kind)) {
        return 0;
    }
    let (wait, client) = (
        findings.wait(),
        findings.follow.index.client.map(Process::Client),
    );
    let active = overlap(&wait, &(incident.from..incident.until.unwrap_or(wait.end)));
    let is_on = |process| {
        incident
            .targets
            .iter()
            .any(|it| Some(it.0) == process || Some(it.1) == process)
    };
    let is_among_replicas = incident
        .targets
        .iter()
        .any(|it| it.0.replica().and(it.1.replica()).is_some());
    let parts = &findings.parts[findings
        .parts
        .partition_point(|it| it.ticks.end <= active.start)..];
    let parts = parts
        .iter()
        .take_while(|it| it.ticks.start < active.end)
        .filter(|part| match &part.reason {
            Reason::NoQuorum(hindrances) | Reason::Hindered(.., hindrances) => {
                hindrances.iter().any(|it| {
                    it.fault()
                        .is_some_and(|it| it.incident == Some(incident.id))
                })
            }
            Reason::Timeout(timed)
                if matches!(timed.kind, TimeoutKind::Heartbeat(_))
                    || matches!(timed.primary_absence, Some(Cause::Fault(_))) =>
            {
                is_on(Some(timed.primary.into()))
            }
            Reason::Timeout(_)
            | Reason::Uncommitted
            | Reason::NoRoom { .. }
            | Reason::ViewChange(..) => is_among_replicas,
            Reason::Retry { .. } | Reason::SessionLost { .. } | Reason::Attempts { .. } => {
                is_on(client)
            }
        });
    let overlaps = parts.map(|it| length(&overlap(&it.ticks, &active)));
    Some(overlaps.sum())
        .filter(|&it| it >= OVERLAP_TICKS_MIN)
        .unwrap_or(0)
}

/// Whether a fault damaged a harmed subject's op, or took a copy of it from a replica that it hit.
fn destroys_copy(findings: &Findings, incident: &Incident, replicas: ReplicaSet) -> bool {
    let Some(harm) = findings
        .subject
        .harm
        .as_ref()
        .filter(|it| incident.from <= it.tick)
    else {
        return false;
    };
    let entries = &findings.follow.followed.entries;
    let is_followed = |op| entries.iter().any(|it| it.entry.op == op);
    let damages_op = incident.origins.iter().any(|it| match it.action.verb {
        Verb::Corrupt(_, op, _) | Verb::Punch(_, op) => is_followed(op),
        Verb::Misdirect(_, op, to) => is_followed(op) || is_followed(to),
        _ => false,
    });
    let undermines = incident
        .fault
        .is_some_and(|it| matches!(it.kind.impact(), Impact::Undermines | Impact::Armed));
    let mut histories = findings.histories().filter(|it| replicas.contains(it.0));
    damages_op
        || histories.any(|(_, history)| {
            history.changes().any(|(tick, before, after)| {
                let is_lost =
                    after.role == Role::Down && before.held.is_some() && after.held.is_none();
                let is_then = tick == incident.from || undermines && incident.overlaps(tick, tick);
                is_lost && is_then && tick <= harm.tick
            })
        })
}

/// Whether a fault was active between the subject's beginning and the harm.
fn leads_up_to_harm(findings: &Findings, incident: &Incident) -> bool {
    let harmed = findings.subject.outcome_at(findings.survey);
    let from = findings.subject.began_at(findings.survey);
    let is_harmless = incident
        .fault
        .is_some_and(|it| it.kind.impact() == Impact::Harmless);
    incident.overlaps(from, harmed) && !is_harmless
}

/// Whether a fault was over well before any entry of a harmed subject or of a rival existed.
fn is_long_before_harm(findings: &Findings, incident: &Incident) -> bool {
    let entries = findings
        .follow
        .followed
        .entries
        .iter()
        .map(|it| it.entry.at.tick);
    let began = entries.fold(findings.subject.began_at(findings.survey), Tick::min);
    let ended = incident
        .until
        .or(incident.fault.is_none().then_some(incident.from));
    findings.subject.harm.is_some() && ended.is_some_and(|it| it.0 + LONG_AGO_TICKS < began.0)
}
