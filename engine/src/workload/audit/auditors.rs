//! One auditor per group, created at the group's first event. It outlives the group's deletion for a while,
//! because lagging replicas still execute ops and clients still get replies.

use std::collections::VecDeque;
use std::rc::Rc;

use super::accounts::Accounts;
use super::auditor::{AuditFinding, AuditProperty, Auditor};
use crate::collections::{VecMap, sort_by};
use crate::ids::{GROUP_METADATA, GroupId, Op, ReplicaId, Tick};
use crate::machine::metadata::Command;
use crate::machine::{Genesis, Machine};
use crate::shard::secrets::Hashed;
use crate::trace::EventKind;
use crate::vsr::events::note::Note;
use crate::vsr::login::LoginJudged;
use crate::workload::model::metadata::MetadataModel;
use crate::workload::ops::Known;
use crate::workload::outcome::Coverage;

/// Deleted groups that are audited to their end. What happens in one that was deleted before them is
/// counted and not looked at.
const DELETED_MAX: usize = 16;
/// Most findings kept between two calls of [`Auditors::take_findings`].
const FINDINGS_MAX: usize = 64;

/// What auditors must know of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditorOptions {
    /// A group's limit of open sessions.
    pub sessions_max: u32,
    /// Messages that a partition keeps.
    pub retention: u32,
    /// What the metadata log begins with.
    pub genesis: Genesis,
}

/// All auditors, by group.
#[derive(Debug)]
pub struct Auditors {
    options: AuditorOptions,
    groups: VecMap<GroupId, Auditor>,
    /// Groups that are deleted and still audited, the last one at the end.
    deleted: VecDeque<GroupId>,
    findings: Vec<(GroupId, AuditFinding)>,
    /// Where clients log in.
    accounts: Option<Accounts>,
    /// Coverage of auditors that are gone.
    past: Coverage,
    answers_compared: u64,
    unaudited: u64,
}

impl Auditors {
    /// Auditors of a cluster as it is formatted.
    #[must_use]
    pub fn new(options: AuditorOptions) -> Self {
        let metadata = Auditor::of_metadata(options.sessions_max, &options.genesis);
        Self {
            options,
            groups: VecMap::from([(GROUP_METADATA, metadata)]),
            deleted: VecDeque::new(),
            findings: Vec::new(),
            accounts: None,
            past: Coverage::default(),
            answers_compared: 0,
            unaudited: 0,
        }
    }

    /// The same, of a cluster where clients log in; `root_password` is what the user root knows.
    #[must_use]
    pub fn with_logins(mut self, root_password: &Rc<[u8]>) -> Self {
        let model = self.metadata_model();
        self.accounts = model.map(|model| Accounts::new(model, root_password));
        self
    }

    /// A client asks the metadata group for something, and sends secrets of which the log will hold
    /// hashes.
    pub fn asked(&mut self, now: Tick, body: &[u8], hashed: &[Hashed]) {
        let executed = self.executed(GROUP_METADATA);
        if let Some(accounts) = &mut self.accounts {
            accounts.asked(now, body);
            for Hashed { secret, hash } in hashed {
                accounts.learn(hash, secret, executed);
            }
        }
    }

    /// Whether an event tells them anything.
    #[must_use]
    pub fn are_told_by(event: &EventKind) -> bool {
        let is_login = matches!(
            event,
            EventKind::Noted {
                note: Note::LoginJudged(_),
                ..
            }
        );
        is_login || Auditor::is_told_by(event)
    }

    /// Takes an event of a group or of its clients; those that tell nothing are ignored.
    pub fn observe(&mut self, group: GroupId, event: &EventKind) {
        if let EventKind::Noted {
            note: Note::LoginJudged(judged),
            ..
        } = event
        {
            self.judge_again(judged);
            return;
        }
        if !Auditor::is_told_by(event) {
            return;
        }
        let is_execution = matches!(
            event,
            EventKind::Noted {
                note: Note::Executed { .. },
                ..
            }
        );
        if !self.groups.contains_key(&group) && !self.begin(group, is_execution) {
            self.unaudited += 1;
            return;
        }
        let Some(auditor) = self.groups.get_mut(&group) else {
            return;
        };
        auditor.observe(event);
        let findings = auditor.take_findings();
        if matches!(event, EventKind::Replied { .. }) {
            self.answers_compared += 1;
        }
        for finding in findings {
            self.keep(group, finding);
        }
        if group == GROUP_METADATA && is_execution {
            self.follow_deletions();
            self.follow_accounts();
        }
    }

    fn follow_accounts(&mut self) {
        let metadata = self.groups.get(&GROUP_METADATA);
        if let (Some(accounts), Some(metadata)) = (&mut self.accounts, metadata)
            && let Some(model) = metadata.reference.metadata()
        {
            accounts.follow(metadata.executed(), model);
        }
    }

    /// Holds the answer to a login against the users that there were.
    fn judge_again(&mut self, judged: &LoginJudged) {
        if self.has_lost_track_of_groups() {
            return;
        }
        let Some(accounts) = &mut self.accounts else {
            return;
        };
        let before = accounts.judged_again();
        let difference = accounts.difference(judged);
        self.answers_compared += accounts.judged_again() - before;
        if let Some(text) = difference {
            let finding = AuditFinding {
                property: AuditProperty::I6,
                op: judged.at,
                client: Some(judged.login.client),
                text,
            };
            self.keep(GROUP_METADATA, finding);
        }
    }

    /// Begins to audit a group, unless it was deleted long ago; whether it did.
    fn begin(&mut self, group: GroupId, is_execution: bool) -> bool {
        if !self.is_alive(group) && !self.has_lost_track_of_groups() {
            // Its id names the op that made it: a later one than any that was executed.
            let made_by = Op(group.0 >> 8);
            if made_by > self.executed(GROUP_METADATA) && is_execution {
                let text =
                    format!("group {group} executed an op before metadata op {made_by} created it");
                self.keep(
                    GROUP_METADATA,
                    AuditFinding {
                        property: AuditProperty::I10,
                        op: made_by,
                        client: None,
                        text,
                    },
                );
            }
            return false;
        }
        let AuditorOptions {
            sessions_max,
            retention,
            ..
        } = self.options;
        let auditor = Auditor::of_partition(sessions_max, retention);
        self.groups.insert(group, auditor);
        true
    }

    /// The groups that are audited, ascending.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        self.groups.keys().copied()
    }

    /// Audits a deleted group no longer.
    pub fn let_go(&mut self, group: GroupId) {
        self.deleted.retain(|&known| known != group);
        if let Some(auditor) = self.groups.remove(&group) {
            self.past.add(auditor.coverage());
        }
    }

    /// Lets go of groups that were deleted long ago.
    fn follow_deletions(&mut self) {
        let is_gone = |group: &GroupId| {
            *group != GROUP_METADATA && !self.is_alive(*group) && !self.deleted.contains(group)
        };
        let gone: Vec<GroupId> = self.groups.keys().copied().filter(is_gone).collect();
        self.deleted.extend(gone);
        while self.deleted.len() > DELETED_MAX {
            self.let_go(self.deleted[0]);
        }
    }

    fn keep_findings_of(&mut self, group: GroupId) {
        let found = self.groups.get_mut(&group).map(Auditor::take_findings);
        for finding in found.unwrap_or_default() {
            self.keep(group, finding);
        }
    }

    fn keep(&mut self, group: GroupId, finding: AuditFinding) {
        if self.findings.len() < FINDINGS_MAX {
            self.findings.push((group, finding));
        }
    }

    /// Compares what a replica holds of a group after its `executed` op; for the end of a run.
    pub fn check_machine(
        &mut self,
        group: GroupId,
        replica: ReplicaId,
        executed: Op,
        machine: &Machine,
    ) {
        if let Some(auditor) = self.groups.get_mut(&group) {
            auditor.check_machine(replica, executed, machine);
            self.keep_findings_of(group);
        }
    }

    /// Messages that two replicas or more held when they were compared.
    #[must_use]
    pub fn messages_compared(&self) -> u64 {
        let auditors = self.groups.values();
        auditors.map(Auditor::messages_compared).sum()
    }

    /// Whether clients were told of messages that replicas can still be compared with.
    #[must_use]
    pub fn can_compare_messages(&self) -> bool {
        let mut auditors = self.groups.iter();
        auditors.any(|(&group, auditor)| self.is_alive(group) && auditor.can_compare_messages())
    }

    /// Whether there are findings since they were last taken.
    #[must_use]
    pub fn have_findings(&self) -> bool {
        !self.findings.is_empty()
    }

    /// The findings since the last call, each with its group.
    pub fn take_findings(&mut self) -> Vec<(GroupId, AuditFinding)> {
        std::mem::take(&mut self.findings)
    }

    /// The auditor of a group, once there was an event of it.
    #[must_use]
    pub fn of(&self, group: GroupId) -> Option<&Auditor> {
        self.groups.get(&group)
    }

    /// Whether the metadata log, as far as any replica executed it, has a partition of this group.
    #[must_use]
    pub fn is_alive(&self, group: GroupId) -> bool {
        self.metadata_model()
            .is_some_and(|model| model.is_alive(group))
    }

    /// The partitions that the metadata log has, as far as any replica executed it, by id.
    #[must_use]
    pub fn groups_alive(&self) -> Vec<GroupId> {
        let rows = self.metadata_model().map(|model| &model.partitions);
        let mut groups: Vec<GroupId> = rows.into_iter().flatten().map(|row| row.group).collect();
        sort_by(&mut groups, Ord::cmp);
        groups
    }

    /// The body that deletes the topic of a partition, where the metadata log has it.
    #[must_use]
    pub fn delete_topic_of(&self, group: GroupId) -> Option<Rc<[u8]>> {
        let mut rows = self.metadata_model()?.partitions.iter();
        let of = rows.find(|row| row.group == group)?.of;
        Some(Command::DeleteTopic { of }.encode())
    }

    /// What an onlooker knows of a partition, for the generator.
    #[must_use]
    pub fn known(&self, group: GroupId) -> Known {
        self.groups
            .get(&group)
            .map(Auditor::known)
            .unwrap_or_default()
    }

    pub(in crate::workload) fn metadata_model(&self) -> Option<&MetadataModel> {
        self.groups.get(&GROUP_METADATA)?.reference.metadata()
    }

    pub(in crate::workload) fn accounts(&self) -> Option<&Accounts> {
        self.accounts.as_ref()
    }

    /// Logins whose answers were held against the users that there were.
    #[must_use]
    pub fn logins_judged(&self) -> u64 {
        self.accounts().map_or(0, Accounts::judged_again)
    }

    /// The last op that the reference of a group executed.
    #[must_use]
    pub fn executed(&self, group: GroupId) -> Op {
        self.groups.get(&group).map_or(Op(0), Auditor::executed)
    }

    fn has_lost_track_of_groups(&self) -> bool {
        let metadata = self.groups.get(&GROUP_METADATA);
        metadata.is_some_and(|auditor| auditor.lost_track)
    }

    /// What the accepted answers of all groups came to.
    #[must_use]
    pub fn coverage(&self) -> Coverage {
        let mut all = self.past.clone();
        for auditor in self.groups.values() {
            all.add(auditor.coverage());
        }
        all
    }

    /// Answers held against a reference, so that a run in which nobody asked anything shows.
    #[must_use]
    pub fn answers_compared(&self) -> u64 {
        self.answers_compared
    }

    /// Events of groups that were deleted too long ago to be looked at.
    #[must_use]
    pub fn unaudited(&self) -> u64 {
        self.unaudited
    }
}

#[cfg(test)]
mod tests;
