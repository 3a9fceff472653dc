//! The words for what a part of a wait was spent on.

use std::mem::discriminant;

use vsr::ReplicaSet;
use vsr::ids::{ClientId, ReplicaId};

use super::events::full_part;
use super::faults::state_words;
use super::{Words, with_curly_apostrophes};
use crate::explain::index::hindrances::{Cause, Hindrance};
use crate::explain::index::waits::{Phase, Reason, Timed};
use crate::scenario::duration::duration_text;
use crate::trace::labels::list;
use crate::trace::timeouts::TimeoutKind;

/// Completes "For 2 s, ".
pub(crate) fn reason(reason: &Reason, client: ClientId) -> String {
    with_curly_apostrophes(&match reason {
        Reason::NoQuorum(hindrances) if hindrances.is_empty() => "there was no quorum".into(),
        Reason::NoQuorum(hindrances) => format!("there was no quorum: {}", states(hindrances)),
        Reason::Timeout(timed) => timeout(timed),
        Reason::Hindered(client, phase, hindrances) => {
            let states = states(hindrances);
            match phase {
                Phase::Other => format!("C{client} waited while {states}"),
                Phase::Unreplaced(primary, backups) if !backups.is_empty() => format!(
                    "{backups} had yet to time out and vote to replace R{primary}, and C{client} waited while {states}"
                ),
                Phase::Unreplaced(primary, _) => format!(
                    "R{primary} had not been replaced as primary, and C{client} waited while {states}"
                ),
                Phase::Changing(primary, view) => format!(
                    "C{client} waited for R{primary} to become primary in view {view}, while {states}"
                ),
            }
        }
        Reason::Uncommitted => "a primary had the request, and lacked a quorum of acks".into(),
        Reason::Retry {
            primary,
            timeout_ticks,
            tried,
            has_drops,
        } => {
            let timeout = duration_text(*timeout_ticks);
            let mut text = format!(
                "R{primary} was primary, but C{client} was waiting to retry (a timeout of {timeout})"
            );
            if !tried.is_empty() {
                text += &format!(": it tried {}, and only the primary answers", list(tried));
            }
            if *has_drops {
                let mark = if tried.is_empty() { ':' } else { ';' };
                text += &format!("{mark} the network dropped packets between the two");
            }
            text
        }
        Reason::NoRoom { primary, reason } => {
            format!(
                "R{primary} had no room for the request in its {}",
                full_part(*reason).unwrap_or("log")
            )
        }
        Reason::SessionLost { evictions: 2.. } => {
            format!("C{client} kept losing its session, because the session table was full")
        }
        Reason::SessionLost { .. } => {
            format!("C{client} had lost its session, and had completed no request in a new one")
        }
        Reason::ViewChange(primary, view) => {
            format!("R{primary} had yet to become primary in view {view}")
        }
        Reason::Attempts { tried, primary } => {
            let meanwhile = primary.map(|it: ReplicaId| format!(", while R{it} was primary"));
            format!(
                "C{client} tried {}{}",
                list(tried),
                meanwhile.unwrap_or_default()
            )
        }
    })
}

fn timeout(timed: &Timed) -> String {
    let Timed {
        owners, primary, ..
    } = *timed;
    let backups = timed.members.without(ReplicaSet::one(primary));
    let who = match owners == backups && backups.len() > 1 {
        true => "the backups".to_owned(),
        false => owners.to_string(),
    };
    let what = match timed.kind {
        TimeoutKind::Heartbeat(_) => format!("waited for a heartbeat from R{primary}"),
        TimeoutKind::ViewChange(view) if timed.is_view_started || owners.contains(primary) => {
            format!("waited for the change to view {view} to finish")
        }
        TimeoutKind::ViewChange(view) => {
            let state = timed
                .primary_absence
                .map(|it| format!(", which was {},", it.state()));
            format!(
                "waited for R{primary}{} to start view {view}",
                state.unwrap_or_default()
            )
        }
        TimeoutKind::Commit(_) if owners.contains(primary) => {
            "committed nothing, and waited to abdicate".into()
        }
        TimeoutKind::Commit(_) => format!("saw R{primary} commit nothing, and waited to vote"),
        TimeoutKind::Unserved(..) | TimeoutKind::Retry(_) | TimeoutKind::Snapshot => {
            "waited".into()
        }
        TimeoutKind::Probes => {
            let rule = "a recovering replica joins a view change only once its probes time out";
            return format!(
                "{owners} probed for the current view, and no current primary answered ({rule})"
            );
        }
        TimeoutKind::Prepare => {
            let op = timed
                .resent
                .map(|it| format!(" for op {it}"))
                .unwrap_or_default();
            return format!(
                "{who} lacked acks, and waited for its backoff timer to resend the Prepare{op}"
            );
        }
    };
    format!(
        "{who} {what} (a timeout of {})",
        duration_text(timed.length_ticks)
    )
}

impl Cause {
    fn state(self) -> &'static str {
        match self {
            Self::Fault(span) => span.fault.kind.description().state,
            Self::Recovering => "recovering",
            Self::FetchingSnapshot => "fetching a snapshot",
        }
    }
}

/// Such as `R0 and R1 were down; R2’s disk was slow`.
fn states(hindrances: &[Hindrance]) -> String {
    let mut clauses = state_words(
        hindrances
            .iter()
            .filter_map(Hindrance::fault)
            .copied()
            .collect(),
    );
    for cause in [Cause::Recovering, Cause::FetchingSnapshot] {
        let those = hindrances
            .iter()
            .filter(|it| discriminant(&it.cause) == discriminant(&cause));
        let replicas: ReplicaSet = those.filter_map(Hindrance::replica).collect();
        let state = format!("{{was}} {}", cause.state());
        clauses.extend((!replicas.is_empty()).then(|| Words::about(replicas, &state)));
    }
    Vec::from_iter(clauses.iter().map(|it| it.clause(None))).join("; ")
}
