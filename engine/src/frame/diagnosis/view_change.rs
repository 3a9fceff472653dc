//! Diagnoses a group in which no primary has a quorum: the phase of its view change, or why none
//! has begun.

use super::context::{are, list, share};
use super::members::{Member, Members};
use super::{Finding, GroupPhase, WaitCause};
use crate::ids::{Process, View};
use crate::vsr::events::reason::MergeOutcome;
use crate::vsr::io::Status;
use crate::vsr::kind::MessageKind;

impl Members<'_> {
    /// The highest view of any running replica.
    pub(super) fn newest_view(&self) -> View {
        self.all.iter().map(|it| it.view).max().unwrap_or_default()
    }

    /// Gives the cause that outlasts the steps of a view change, if there is one, and else the step.
    pub(super) fn without_quorum(&self, view: View) -> Finding {
        if let Some(text) = self.missing_entrants(view) {
            return Finding::waiting(GroupPhase::DoViewChange, WaitCause::ViewChange, text);
        }
        let step = self.view_change_step(view);
        match self.missing_witnesses() {
            Some(text) => Finding::waiting(step.phase, WaitCause::UntrustedReplicas, text),
            None => step,
        }
    }

    /// After a handover, a view needs its primary and both quorums in the new configuration.
    fn missing_entrants(&self, view: View) -> Option<String> {
        let behind = self.select(&|it| it.is_behind);
        let entered = self.select(&|it| it.is_running).without(behind);
        let is_short = entered.len() < self.quorums.for_progress();
        (!behind.is_empty() && (is_short || self.primary_of(view).is_behind)).then(|| {
            let (behind, number) = (list(behind), view.configuration());
            format!("Handover: {behind} cannot vote in configuration {number} before storing its snapshot.")
        })
    }

    /// A merge needs a quorum of logs that lost nothing in a restart, or else every log.
    fn missing_witnesses(&self) -> Option<String> {
        let absent = self.select(&|it| !it.is_running);
        let untrusted = self.select(&|it| it.is_running && !it.is_trusted);
        let may_start_a_view = |it: &Member| {
            let to = Process::Replica(it.id);
            let awaits = |kind| {
                absent
                    .iter()
                    .any(|from| self.is_in_flight(Process::Replica(from), to, kind))
            };
            it.leads
                || matches!(it.status, None | Some(Status::Normal))
                || !it.do_view_changes.intersection(absent).is_empty()
                || awaits(MessageKind::DoViewChange)
                || awaits(MessageKind::StartView)
        };
        let trusted = self.select(&|it| it.is_running).without(untrusted);
        let is_stuck = !absent.is_empty()
            && !untrusted.is_empty()
            && trusted.len() < self.quorums.view_change
            && !self
                .all
                .iter()
                .any(|it| it.is_running && may_start_a_view(it));
        is_stuck.then(|| {
            let (untrusted, absent) = (list(untrusted), list(absent));
            format!("{untrusted} may have lost ops in a restart, so no view can start while {absent} cannot vote.")
        })
    }

    fn view_change_step(&self, view: View) -> Finding {
        let primary = self.primary_of(view);
        let id = primary.id;
        let in_status = |status| self.select(&|it| it.view == view && it.status == Some(status));
        let (normal, changing) = (in_status(Status::Normal), in_status(Status::ViewChange));
        let silent = |phase, text| Finding::waiting(phase, WaitCause::PrimarySilent, text);

        let voters = self.select(&|it| it.view == view && it.has_voted);
        if changing.contains(id) {
            return self.at_new_primary(primary);
        }
        let is_active = normal.contains(id);
        let unaware = self.select(&|it| {
            let hears = is_active && self.reaches(id, it.id, MessageKind::Commit);
            normal.contains(it.id) && it.id != id && !hears
        });
        let need = self.quorums.view_change;
        let has_abdicated = is_active && primary.has_abdicated;
        // Replicas that are too few to depose the primary are not what the group is waiting for.
        if is_active && !has_abdicated && voters.union(unaware).len() < need {
            return self.at_active_primary(primary, !changing.is_empty());
        }
        let mut votes = Vec::new();
        if has_abdicated {
            votes.push(format!("R{id} abdicated."));
        }
        if !voters.is_empty() {
            votes.push(format!(
                "Votes: {} voted to leave view {view}; a view change needs {need}.",
                list(voters)
            ));
        }
        if !votes.is_empty() {
            return silent(GroupPhase::Votes, votes.join(" "));
        }
        if normal.union(changing).is_empty() {
            let behind =
                self.select(&|it| matches!(it.status, Some(Status::Normal | Status::ViewChange)));
            let text = match behind.is_empty() {
                true if self.awaits_stable_creation() => format!(
                    "No replica has opened this topic partition: none knows yet that a quorum has \
                     fsynced the commit of op {}, which created it in the metadata group.",
                    self.group.created_by()
                ),
                true => format!("No {} knows of a running primary yet.", self.noun()),
                false => are(behind, &format!("in a view before view {view}")),
            };
            let text = text.trim_end().into();
            return Finding::waiting(GroupPhase::Recovery, WaitCause::Recovering, text);
        }
        if !is_active && !changing.is_empty() {
            let waiting = are(changing, &format!("waiting for R{id} to start view {view}"));
            let text = format!("DoViewChange: {}", waiting.trim_end());
            return silent(GroupPhase::DoViewChange, text);
        }
        let waiting = are(unaware, &format!("waiting for a heartbeat from R{id}"));
        let text = format!("Timeout: {}", waiting.trim_end());
        silent(GroupPhase::Timeout, text)
    }

    /// The view's primary is in the view change.
    fn at_new_primary(&self, primary: &Member) -> Finding {
        let (id, view, head) = (primary.id, primary.view, primary.head);
        let changing = |phase, text| Finding::waiting(phase, WaitCause::ViewChange, text);
        if primary.leads && self.progress.started.is_some_and(|it| it.view == view) {
            let text = format!("StartView: R{id} announced view {view} and is repairing its log.");
            return changing(GroupPhase::StartView, text);
        }
        if primary.leads {
            let text = format!(
                "Merge: R{id} chose the log of view {view}, up to op {head}, and is persisting it."
            );
            return changing(GroupPhase::Merge, text);
        }
        let (logs, need) = (primary.do_view_changes.len(), self.quorums.view_change);
        // A primary that restarted has lost the logs that its last attempt had.
        let merge = self
            .progress
            .merge
            .filter(|it| it.0 == view && logs >= need);
        let undecided = |text| Finding::waiting(GroupPhase::Merge, WaitCause::UndecidedOp, text);
        let have = match merge.map(|it| it.1) {
            Some(MergeOutcome::AwaitingTrust { .. }) => return self.awaiting_trust(primary),
            Some(MergeOutcome::AwaitingCopy { op, .. } | MergeOutcome::AwaitingRest { op, .. }) => {
                return undecided(format!(
                    "Merge: R{id} needs more logs to keep or truncate op {op}."
                ));
            }
            Some(MergeOutcome::Undecidable { op }) => {
                return undecided(format!(
                    "Merge: op {op} may have been committed, but no log has a copy."
                ));
            }
            Some(MergeOutcome::AwaitingVotes { have, .. }) => have,
            _ => logs,
        };
        let text = match have < need {
            true => format!(
                "DoViewChange: R{id} has {} it needs for view {view}.",
                share(have, need, "log")
            ),
            false => {
                format!("DoViewChange: R{id} is persisting view {view} before it merges the logs.")
            }
        };
        changing(GroupPhase::DoViewChange, text)
    }

    fn awaiting_trust(&self, primary: &Member) -> Finding {
        let senders = primary.do_view_changes;
        let absent = list(self.select(&|it| !senders.contains(it.id)));
        let untrusted = self.select(&|it| {
            senders.contains(it.id)
                && it.status.is_some()
                && (!it.is_trusted || it.status == Some(Status::Rebuilding))
        });
        let who = match untrusted.is_empty() {
            true => "a replica".into(),
            false => list(untrusted),
        };
        let id = primary.id;
        let text = format!(
            "Merge: {who} may have lost ops in a restart, so R{id} is waiting for {absent}."
        );
        Finding::waiting(GroupPhase::Merge, WaitCause::UntrustedReplicas, text)
    }

    /// The view has started, and its primary is sending heartbeats.
    fn at_active_primary(&self, primary: &Member, are_backups_changing: bool) -> Finding {
        let (id, view) = (primary.id, primary.view);
        if are_backups_changing {
            let text = format!(
                "StartView: R{id} announced view {view} and is waiting for backups to join."
            );
            return Finding::waiting(GroupPhase::StartView, WaitCause::ViewChange, text);
        }
        let blocked = self.select(&|it| it.is_disk_blocked && it.view == view);
        let (cause, text) = if blocked.is_empty() {
            let (have, need) = (self.followers(primary).len(), self.quorums.replication);
            let text = format!(
                "R{id} is replicating to {} that a commit needs.",
                share(have, need, "replica")
            );
            (
                WaitCause::TooFewBackups,
                self.missing_acks(primary).unwrap_or(text),
            )
        } else {
            let text = format!(
                "{} cannot ack new ops, and R{id} is short of a quorum.",
                list(blocked)
            );
            (WaitCause::BlockedDisk, text)
        };
        Finding::waiting(GroupPhase::Normal, cause, text)
    }
}
