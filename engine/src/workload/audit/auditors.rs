//! One auditor per consensus group, created at the group's first event. An auditor outlives its
//! group's deletion for a while, because lagging replicas still execute ops and clients still get
//! replies.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::collections::{VecMap, sort_by};
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GROUP_METADATA, GroupId, Op, ReplicaId, Tick, View};
use vsr::io::Durability;
use vsr::login::LoginOutcome;
use vsr::machine::{Genesis, Machine, Retention};
use vsr::message::Frame;
use vsr::shard::bus::Admission;
use vsr::shard::secrets::HashedSecret;

use super::accounts::Accounts;
use super::admissions::Admissions;
use super::auditor::{AuditFinding, AuditInvariant, Auditor, Refusal};
use super::offsets::Offsets;
use crate::trace::EventKind;
use crate::workload::model::metadata::MetadataModel;
use crate::workload::ops::PartitionSummary;
use crate::workload::outcome::Coverage;

/// How many recently deleted groups are still audited. Events of older ones are only counted.
const DELETED_MAX: usize = 16;
/// Maximum number of findings buffered between calls of [`Auditors::take_findings`].
const FINDINGS_MAX: usize = 64;

/// The cluster settings that the reference models need.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditorOptions {
    /// Maximum number of open sessions per group.
    pub sessions_max: u32,
    /// How many messages a topic partition holds, and what happens to further writes.
    pub retention: Retention,
    pub genesis: Genesis,
}

#[derive(Debug)]
pub struct Auditors {
    sessions_max: u32,
    retention: Retention,
    groups: VecMap<GroupId, Auditor>,
    /// Deleted groups that are still audited, oldest first.
    deleted: VecDeque<GroupId>,
    findings: Vec<(GroupId, AuditFinding)>,
    /// Set when logins are enabled.
    accounts: Option<Accounts>,
    admissions: Admissions,
    /// For the audited groups that have had a request for an unreplicated offset.
    offsets: VecMap<GroupId, Offsets>,
    /// Accumulated coverage of the auditors that have been removed.
    removed_coverage: Coverage,
    replies_checked: u64,
    unaudited_events: u64,
    /// Whether a disk has ignored fsync, so that any group may lose ops.
    may_lose_any: bool,
}

impl Auditors {
    #[must_use]
    pub fn new(options: AuditorOptions) -> Self {
        let metadata = Auditor::for_metadata(options.sessions_max, &options.genesis);
        Self {
            sessions_max: options.sessions_max,
            retention: options.retention,
            groups: VecMap::from([(GROUP_METADATA, metadata)]),
            deleted: VecDeque::new(),
            findings: Vec::new(),
            accounts: None,
            admissions: Admissions::default(),
            offsets: VecMap::new(),
            removed_coverage: Coverage::default(),
            replies_checked: 0,
            unaudited_events: 0,
            may_lose_any: false,
        }
    }

    /// Enables login auditing. `root_password` is the root user's plaintext password.
    #[must_use]
    pub(crate) fn with_logins(mut self, root_password: &Rc<[u8]>) -> Self {
        let model = self.metadata_model();
        self.accounts = model.map(|model| Accounts::new(model, root_password));
        self
    }

    /// Records a metadata request, and the plaintext secrets behind the hashes that will be logged.
    pub(crate) fn on_metadata_request(&mut self, now: Tick, body: &[u8], hashed: &[HashedSecret]) {
        let executed = self.executed(GROUP_METADATA);
        if let Some(accounts) = &mut self.accounts {
            accounts.on_request(now, body);
            for HashedSecret { secret, hash } in hashed {
                accounts.record_secret(hash, secret, executed);
            }
        }
    }

    /// Whether any auditor needs this event.
    #[must_use]
    pub(crate) fn is_relevant(event: &EventKind) -> bool {
        let is_login = matches!(
            event,
            EventKind::Noted {
                note: ProtocolEvent::LoginJudged(_),
                ..
            }
        );
        is_login || Auditor::is_relevant(event)
    }

    /// Processes an event of a group or its clients. Irrelevant events are ignored.
    pub(crate) fn observe(&mut self, group: GroupId, event: &EventKind) {
        if let EventKind::Noted {
            note: ProtocolEvent::LoginJudged(login),
            ..
        } = event
        {
            self.check_login(login);
            return;
        }
        if !Auditor::is_relevant(event) {
            return;
        }
        let is_execution = matches!(
            event,
            EventKind::Noted {
                note: ProtocolEvent::Executed { .. },
                ..
            }
        );
        if !self.groups.contains_key(&group) && !self.start_auditing(group, is_execution) {
            self.unaudited_events += 1;
            return;
        }
        let Some(auditor) = self.groups.get_mut(&group) else {
            return;
        };
        auditor.observe(event);
        let findings = auditor.take_findings();
        if matches!(event, EventKind::Replied { .. }) {
            self.replies_checked += 1;
        }
        for finding in findings {
            self.push_finding(group, finding);
        }
        if group == GROUP_METADATA && is_execution {
            self.track_deletions();
            self.update_accounts();
        }
    }

    /// Whether an event is an eviction or rejection that the group's auditor checks.
    pub(crate) fn checks_refusal(&self, group: GroupId, event: &EventKind) -> bool {
        Refusal::from_event(event).is_some() && self.get(group).is_some_and(|it| !it.is_out_of_sync)
    }

    /// Prepares every topic partition's auditor for a loss.
    pub(crate) fn on_fsync_ignored(&mut self) {
        self.may_lose_any = true;
        for (_, auditor) in self.groups.iter_mut() {
            auditor.enable_rollback();
        }
    }

    /// Undoes the executed ops above `head`, which `view` has lost in a way that I4 permits.
    pub(crate) fn on_permitted_loss(&mut self, group: GroupId, view: View, head: Op) {
        if let Some(auditor) = self.groups.get_mut(&group) {
            auditor.roll_back(view, head);
        }
    }

    /// Whether `group` is an existing topic partition that was created with `replicated` durability.
    pub(crate) fn is_replicated(&self, group: GroupId) -> bool {
        self.metadata_model()
            .is_some_and(|model| model.durability_of(group) == Some(Durability::Replicated))
    }

    fn update_accounts(&mut self) {
        let metadata = self.groups.get(&GROUP_METADATA);
        if let (Some(accounts), Some(metadata)) = (&mut self.accounts, metadata)
            && let Some(model) = metadata.model.metadata()
        {
            accounts.update(metadata.executed(), model);
        }
    }

    /// Checks a login's result against the users and tokens that existed at the time.
    fn check_login(&mut self, login: &LoginOutcome) {
        if self.is_metadata_model_out_of_sync() {
            return;
        }
        let Some(accounts) = &mut self.accounts else {
            return;
        };
        let before = accounts.logins_checked();
        let difference = accounts.check_login(login);
        self.replies_checked += accounts.logins_checked() - before;
        if let Some(text) = difference {
            let finding = AuditFinding {
                property: AuditInvariant::I6,
                op: login.at,
                client: Some(login.login.client),
                text,
            };
            self.push_finding(GROUP_METADATA, finding);
        }
    }

    /// Follows which clients are logged in at each replica. It needs every event.
    #[inline]
    pub(crate) fn track_logins(&mut self, now: Tick, event: &EventKind) {
        if let Some(accounts) = &self.accounts {
            self.admissions.observe(now, event, accounts);
        }
    }

    /// Checks the unreplicated consumer offsets that each replica serves. It needs every event.
    #[inline]
    pub(crate) fn track_offsets(&mut self, event: &EventKind) {
        match event {
            EventKind::Sent {
                frame, copy: false, ..
            } if frame.group != GROUP_METADATA && Offsets::is_relevant(&frame.message) => {
                self.check_offsets(frame);
            }
            EventKind::Restarted { replica, .. } => {
                for (_, offsets) in self.offsets.iter_mut() {
                    offsets.on_restarted(*replica);
                }
            }
            _ => {}
        }
    }

    fn check_offsets(&mut self, frame: &Frame) {
        if self.groups.contains_key(&frame.group)
            && let Some(finding) = self.offsets.entry(frame.group).or_default().on_sent(frame)
        {
            self.push_finding(frame.group, finding);
        }
    }

    /// Checks that a replica admitted a request if and only if its client may send it. Returns whether it could.
    pub(crate) fn check_admission(
        &mut self,
        now: Tick,
        replica: ReplicaId,
        admission: &Admission,
    ) -> bool {
        let (Some(accounts), false) = (&self.accounts, self.is_metadata_model_out_of_sync()) else {
            return false;
        };
        let (client, session) = (admission.request.client, admission.request.session);
        let auditor = self.groups.get(&admission.group);
        let owner = auditor.and_then(|it| it.session_owner(client, session, admission.executed));
        if let Some(text) = self
            .admissions
            .check((now, replica), admission, owner, accounts)
        {
            let finding = AuditFinding {
                property: AuditInvariant::I6,
                op: Op(0),
                client: Some(client),
                text,
            };
            self.push_finding(admission.group, finding);
        }
        true
    }

    /// Starts auditing a group and returns `true`, unless the metadata model has no such group.
    fn start_auditing(&mut self, group: GroupId, is_execution: bool) -> bool {
        if !self.is_alive(group) && !self.is_metadata_model_out_of_sync() {
            // A group id encodes the metadata op that created it, which must have executed already.
            let created_at = Op(group.0 >> 8);
            if created_at > self.executed(GROUP_METADATA) && is_execution {
                let text = format!(
                    "group {group} executed an op before metadata op {created_at} created it"
                );
                self.push_finding(
                    GROUP_METADATA,
                    AuditFinding {
                        property: AuditInvariant::I10,
                        op: created_at,
                        client: None,
                        text,
                    },
                );
            }
            return false;
        }
        let mut auditor = Auditor::for_partition(self.sessions_max, self.retention);
        if self.may_lose_any || self.is_replicated(group) {
            auditor.enable_rollback();
        }
        self.groups.insert(group, auditor);
        true
    }

    /// Iterates over the audited groups in id order.
    pub(crate) fn groups(&self) -> impl Iterator<Item = GroupId> {
        self.groups.keys().copied()
    }

    pub(crate) fn stop_auditing(&mut self, group: GroupId) {
        self.deleted.retain(|&other| other != group);
        self.offsets.remove(&group);
        if let Some(auditor) = self.groups.remove(&group) {
            self.removed_coverage.add(auditor.coverage());
        }
    }

    /// Records newly deleted groups, and stops auditing all but the latest `DELETED_MAX` of them.
    fn track_deletions(&mut self) {
        let is_gone = |group: &GroupId| {
            *group != GROUP_METADATA && !self.is_alive(*group) && !self.deleted.contains(group)
        };
        let gone: Vec<GroupId> = self.groups.keys().copied().filter(is_gone).collect();
        self.deleted.extend(gone);
        while self.deleted.len() > DELETED_MAX {
            self.stop_auditing(self.deleted[0]);
        }
    }

    fn collect_findings(&mut self, group: GroupId) {
        let found = self.groups.get_mut(&group).map(Auditor::take_findings);
        for finding in found.unwrap_or_default() {
            self.push_finding(group, finding);
        }
    }

    fn push_finding(&mut self, group: GroupId, finding: AuditFinding) {
        if self.findings.len() < FINDINGS_MAX {
            self.findings.push((group, finding));
        }
    }

    /// Compares a replica's final state machine, as of op `executed`, with the group's model.
    pub(crate) fn check_machine(
        &mut self,
        group: GroupId,
        replica: ReplicaId,
        executed: Op,
        machine: &Machine,
    ) {
        if let Some(auditor) = self.groups.get_mut(&group) {
            auditor.check_machine(replica, executed, machine);
            self.collect_findings(group);
        }
    }

    /// The number of messages that were verified on at least two replicas.
    #[must_use]
    pub(crate) fn messages_compared(&self) -> u64 {
        let auditors = self.groups.values();
        auditors.map(Auditor::messages_compared).sum()
    }

    /// Whether any live partition has acknowledged messages that replicas can be checked against.
    #[must_use]
    pub(crate) fn can_compare_messages(&self) -> bool {
        let mut auditors = self.groups.iter();
        auditors.any(|(&group, auditor)| self.is_alive(group) && auditor.can_compare_messages())
    }

    #[must_use]
    pub(crate) fn have_findings(&self) -> bool {
        !self.findings.is_empty()
    }

    /// Returns the findings since the last call, each with its group.
    pub(crate) fn take_findings(&mut self) -> Vec<(GroupId, AuditFinding)> {
        std::mem::take(&mut self.findings)
    }

    /// Returns a group's auditor, which exists from the group's first event.
    #[must_use]
    pub(crate) fn get(&self, group: GroupId) -> Option<&Auditor> {
        self.groups.get(&group)
    }

    /// Whether `group` is a topic partition that exists as of the latest executed metadata op.
    #[must_use]
    pub(crate) fn is_alive(&self, group: GroupId) -> bool {
        self.metadata_model()
            .is_some_and(|model| model.has_partition(group))
    }

    /// The topic partitions that exist as of the latest executed metadata op, in id order.
    #[must_use]
    pub(crate) fn live_groups(&self) -> Vec<GroupId> {
        let rows = self.metadata_model().map(|model| &model.partitions);
        let mut groups: Vec<GroupId> = rows.into_iter().flatten().map(|row| row.group).collect();
        sort_by(&mut groups, Ord::cmp);
        groups
    }

    /// Builds a request that deletes the topic containing partition `group`, if that exists.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn delete_topic_request(&self, group: GroupId) -> Option<Rc<[u8]>> {
        let mut rows = self.metadata_model()?.partitions.iter();
        let of = rows.find(|row| row.group == group)?.topic;
        Some(vsr::machine::metadata::Command::DeleteTopic { of }.encode())
    }

    /// Returns the state of a topic partition that the request generator needs.
    #[must_use]
    pub(crate) fn partition_summary(&self, group: GroupId) -> PartitionSummary {
        self.groups
            .get(&group)
            .map(Auditor::partition_summary)
            .unwrap_or_default()
    }

    pub(in crate::workload) fn metadata_model(&self) -> Option<&MetadataModel> {
        self.groups.get(&GROUP_METADATA)?.model.metadata()
    }

    pub(in crate::workload) fn accounts(&self) -> Option<&Accounts> {
        self.accounts.as_ref()
    }

    /// The number of login results checked against the model.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn logins_checked(&self) -> u64 {
        self.accounts().map_or(0, Accounts::logins_checked)
    }

    /// The last op that the group's reference model executed.
    #[must_use]
    pub(crate) fn executed(&self, group: GroupId) -> Op {
        self.groups.get(&group).map_or(Op(0), Auditor::executed)
    }

    fn is_metadata_model_out_of_sync(&self) -> bool {
        let metadata = self.groups.get(&GROUP_METADATA);
        metadata.is_some_and(|auditor| auditor.is_out_of_sync)
    }

    /// Returns the outcome counts of the accepted replies, summed over all groups.
    #[must_use]
    pub(crate) fn coverage(&self) -> Coverage {
        let mut all = self.removed_coverage.clone();
        for auditor in self.groups.values() {
            all.add(auditor.coverage());
        }
        all
    }

    /// The number of replies checked against a model, which is used to detect a vacuous run.
    #[must_use]
    pub(crate) fn replies_checked(&self) -> u64 {
        self.replies_checked
    }

    /// The number of events ignored because their group was unknown or deleted long ago.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn unaudited_events(&self) -> u64 {
        self.unaudited_events
    }
}

#[cfg(test)]
mod tests;
