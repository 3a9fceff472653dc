//! Names of earlier releases.

#![expect(non_upper_case_globals, reason = "aliases of renamed variants")]

use crate::ids::{GroupId, Op, ReplicaId, Tick};
use crate::oracle::{
    ClusterView, Invariant, Oracles, Timing, Unconverged, Violation, ViolationLog,
};
use crate::trace::ViolationSummary;
use crate::vsr::ReplicaSet;
use std::rc::Rc;

#[doc(hidden)]
impl Oracles {
    #[deprecated = "use `is_check_due`"]
    pub fn look_in(&self, tick: Tick) -> bool {
        self.is_check_due(tick)
    }
    #[deprecated = "use `next_check_tick`"]
    pub fn next_look(&self, after: Tick) -> Tick {
        self.next_check_tick(after)
    }
    #[deprecated = "use `check_after_convergence`"]
    pub fn at_rest(&mut self, view: &ClusterView<'_>) {
        self.check_after_convergence(view);
    }
    #[deprecated = "use `report_stuck`"]
    pub fn stuck(&mut self, tick: Tick, group: GroupId, core: ReplicaSet, why: &Unconverged) {
        self.report_stuck(tick, group, core, why);
    }
    #[deprecated = "use `record_convergence`"]
    pub fn converged(&mut self, tick: Tick, group: GroupId) {
        self.record_convergence(tick, group);
    }
    #[deprecated = "use `record_disk_damage`"]
    pub fn fault(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        self.record_disk_damage(replica, group, op);
    }
    #[deprecated = "use `is_damaged`"]
    pub fn is_excused(&self, replica: ReplicaId, group: GroupId, op: Op) -> bool {
        self.is_damaged(replica, group, op)
    }
    #[deprecated = "use `record_ignored_fsync`"]
    pub fn disk_lied(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        self.record_ignored_fsync(replica, group, op);
    }
    #[deprecated = "use `count_checks`"]
    pub fn compared(&mut self, property: Invariant, times: u64) {
        self.count_checks(property, times);
    }
    #[deprecated = "use `summaries`"]
    pub fn words(&self) -> &[Rc<str>] {
        self.summaries()
    }
    #[deprecated = "use `violation_log`"]
    pub fn book(&self) -> &ViolationLog {
        self.violation_log()
    }
    #[deprecated = "use `remove_group`"]
    pub fn let_go(&mut self, id: GroupId) {
        self.remove_group(id);
    }
    #[deprecated = "use `ops_repaired`"]
    pub fn ops_mended(&self) -> u64 {
        self.ops_repaired()
    }
    #[deprecated = "use `has_permitted_loss`"]
    pub fn may_have_lost(&self, group: GroupId) -> bool {
        self.has_permitted_loss(group)
    }
}

#[doc(hidden)]
impl Invariant {
    #[deprecated = "use `is_client_visible`"]
    pub fn is_felt(self) -> bool {
        self.is_client_visible()
    }
    #[deprecated = "use `Assertions`"]
    pub const BrokenRule: Self = Self::Assertions;
    #[deprecated = "use `MonotonicCommits`"]
    pub const CommitsRise: Self = Self::MonotonicCommits;
    #[deprecated = "use `MonotonicViews`"]
    pub const ViewsRise: Self = Self::MonotonicViews;
    #[deprecated = "use `DurableAcks`"]
    pub const HonestAcks: Self = Self::DurableAcks;
    #[deprecated = "use `SafeTruncation`"]
    pub const HonestStall: Self = Self::SafeTruncation;
    #[deprecated = "use `StorageConsistency`"]
    pub const SaneStorage: Self = Self::StorageConsistency;
    #[deprecated = "use `StablePrimary`"]
    pub const NoNeedlessView: Self = Self::StablePrimary;
}

#[doc(hidden)]
impl Violation {
    #[deprecated = "use `to_event`"]
    pub fn told(&self) -> ViolationSummary {
        self.to_event()
    }
}

#[doc(hidden)]
impl ViolationLog {
    #[deprecated = "use `violations`"]
    pub fn kept(&self) -> &[Violation] {
        self.violations()
    }
    #[deprecated = "use `summaries`"]
    pub fn words(&self) -> &[Rc<str>] {
        self.summaries()
    }
    #[deprecated = "use `violation_count`"]
    pub fn found(&self, property: Invariant) -> u64 {
        self.violation_count(property)
    }
    #[deprecated = "use `count_checks`"]
    pub fn count(&mut self, property: Invariant, times: u64) {
        self.count_checks(property, times);
    }
    #[deprecated = "use `check_count`"]
    pub fn compared(&self, property: Invariant) -> u64 {
        self.check_count(property)
    }
}

#[doc(hidden)]
impl Timing {
    #[deprecated = "use `has_low_latency`"]
    pub fn is_prompt(&self) -> bool {
        self.has_low_latency()
    }
}
