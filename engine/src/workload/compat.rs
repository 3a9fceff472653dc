//! Names of earlier releases.

use crate::ids::{ClientId, GroupId, Tick};
use crate::machine::Genesis;
use crate::scenario::Plane;
use crate::shard::secrets::HashedSecret;
use crate::trace::EventKind;
use crate::workload::{
    Action, Auditor, Auditors, Coverage, Generator, Histories, Outcome, PartitionSummary,
};
use std::rc::Rc;

#[doc(hidden)]
impl Action {
    #[deprecated = "use `index`"]
    pub const fn place(self) -> usize {
        self.index()
    }
    #[deprecated = "use `targets_partition`"]
    pub const fn is_of_partition(self) -> bool {
        self.targets_partition()
    }
    #[deprecated = "use `from_body`"]
    pub fn of(body: &[u8]) -> Option<Self> {
        Self::from_body(body)
    }
}

#[doc(hidden)]
impl Plane {
    #[deprecated = "use `includes`"]
    pub fn has(self, action: Action) -> bool {
        self.includes(action)
    }
    #[deprecated = "use `uses_metadata`"]
    pub fn asks_metadata(self) -> bool {
        self.uses_metadata()
    }
}

#[doc(hidden)]
impl Generator {
    #[deprecated = "use `should_send`"]
    pub fn wants(&self, tick: Tick, client: ClientId) -> bool {
        self.should_send(tick, client)
    }
    #[deprecated = "use `may_send_to`"]
    pub fn may_ask(&self, group: GroupId) -> bool {
        self.may_send_to(group)
    }
    #[deprecated = "use `skip_requests`"]
    pub fn pass(&mut self, client: ClientId, times: u64) {
        self.skip_requests(client, times);
    }
}

#[doc(hidden)]
impl Outcome {
    #[deprecated = "use `index`"]
    pub const fn place(self) -> usize {
        self.index()
    }
    #[deprecated = "use `classify`"]
    pub fn of(body: &[u8], result: &[u8]) -> Option<(Action, Self)> {
        Self::classify(body, result)
    }
}

#[doc(hidden)]
impl Coverage {
    #[deprecated = "use `record`"]
    pub fn count(&mut self, action: Action, outcome: Outcome) {
        self.record(action, outcome);
    }
    #[deprecated = "use `get`"]
    pub fn of(&self, action: Action, outcome: Outcome) -> u64 {
        self.get(action, outcome)
    }
}

#[doc(hidden)]
impl Auditors {
    #[deprecated = "use `on_metadata_request`"]
    pub fn asked(&mut self, now: Tick, body: &[u8], hashed: &[HashedSecret]) {
        self.on_metadata_request(now, body, hashed);
    }
    #[deprecated = "use `is_relevant`"]
    pub fn are_told_by(event: &EventKind) -> bool {
        Self::is_relevant(event)
    }
    #[deprecated = "use `stop_auditing`"]
    pub fn let_go(&mut self, group: GroupId) {
        self.stop_auditing(group);
    }
    #[deprecated = "use `get`"]
    pub fn of(&self, group: GroupId) -> Option<&Auditor> {
        self.get(group)
    }
    #[deprecated = "use `live_groups`"]
    pub fn groups_alive(&self) -> Vec<GroupId> {
        self.live_groups()
    }
    #[deprecated = "use `delete_topic_request`"]
    pub fn delete_topic_of(&self, group: GroupId) -> Option<Rc<[u8]>> {
        self.delete_topic_request(group)
    }
    #[deprecated = "use `partition_summary`"]
    pub fn known(&self, group: GroupId) -> PartitionSummary {
        self.partition_summary(group)
    }
    #[deprecated = "use `logins_checked`"]
    pub fn logins_judged(&self) -> u64 {
        self.logins_checked()
    }
    #[deprecated = "use `replies_checked`"]
    pub fn answers_compared(&self) -> u64 {
        self.replies_checked()
    }
    #[deprecated = "use `unaudited_events`"]
    pub fn unaudited(&self) -> u64 {
        self.unaudited_events()
    }
}

#[doc(hidden)]
impl Auditor {
    #[deprecated = "use `for_partition`"]
    pub fn of_partition(sessions_max: u32, retention: u32) -> Self {
        Self::for_partition(sessions_max, retention)
    }
    #[deprecated = "use `for_metadata`"]
    pub fn of_metadata(sessions_max: u32, genesis: &Genesis) -> Self {
        Self::for_metadata(sessions_max, genesis)
    }
    #[deprecated = "use `is_relevant`"]
    pub fn is_told_by(event: &EventKind) -> bool {
        Self::is_relevant(event)
    }
    #[deprecated = "use `partition_summary`"]
    pub fn known(&self) -> PartitionSummary {
        self.partition_summary()
    }
    #[deprecated = "use `replies_checked`"]
    pub fn answers_compared(&self) -> u64 {
        self.replies_checked()
    }
}

#[doc(hidden)]
impl Histories {
    #[deprecated = "use `discard`"]
    pub fn excuse(&mut self, group: GroupId) -> bool {
        self.discard(group)
    }
}
