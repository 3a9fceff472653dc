//! I14, no lost wakeup: at the end of a tick, a running replica's inboxes and inter-shard channels are empty,
//! and every waiting state has a running timer. A normal replica has executed every op that it holds and
//! knows is committed (protocol sections 1 and 3 to 7).
//!
//! Exceptions:
//!
//! - A paused replica receives nothing, and neither a spare nor the only member has a peer to wait for.
//! - A primary needs no timer to wait for its own disk. Nor does a restarted replica that is making its new
//!   incarnation durable.
//! - A replica that voted to leave its view resends the vote instead. That includes a primary that abdicated.
//! - Entries above a missing body are unverified and may wait, as may everything during state transfer.
//! - An op with no free WAL slot waits for the next checkpoint.

use vsr::ReplicaSet;
use vsr::ids::View;
use vsr::io::{Status, Timer};

use crate::oracle::invariant::Invariant;
use crate::oracle::view::MemberView;
use crate::oracle::violation::Report;

/// Checks that every queued message has a wakeup pending and every wait has a timeout (I14).
#[derive(Debug)]
pub(in crate::oracle) struct NoLostWakeup {
    replica_count: u8,
    /// Replicas already reported as stuck, so that each lost wakeup is reported only once.
    stuck: ReplicaSet,
}

impl NoLostWakeup {
    pub(in crate::oracle) fn new(replica_count: u8) -> Self {
        Self {
            replica_count,
            stuck: ReplicaSet::NONE,
        }
    }

    /// Checks a replica for a lost wakeup after its state changed.
    pub(in crate::oracle) fn on_state_changed(&mut self, member: &MemberView, report: &mut Report) {
        let one = ReplicaSet::one(member.replica);
        report.count_check(Invariant::NoLostWakeup);
        let Some(text) = self.find_lost_wakeup(member) else {
            self.stuck = self.stuck.without(one);
            return;
        };
        if !self.stuck.contains(member.replica) {
            self.stuck = self.stuck.with(member.replica);
            report.violated(Invariant::NoLostWakeup, None, one, text, |_| {
                summarize(member)
            });
        }
    }

    fn find_lost_wakeup(&self, member: &MemberView) -> Option<String> {
        if !member.up || member.paused {
            return None;
        }
        if member.inbox > 0 {
            return Some(format!(
                "an inbox of length {} on R{} has no wakeup pending",
                member.inbox, member.replica
            ));
        }
        if member.between > 0 {
            return Some(format!(
                "a shard channel of length {} on R{} has no wakeup pending",
                member.between, member.replica
            ));
        }
        if member.is_spare() && member.status == Status::Normal {
            return None;
        }
        let ready = member.commit_max.min(member.head);
        let lacks_nothing = !member.holes && !member.needs_state;
        if member.status == Status::Normal && lacks_nothing && member.commit_min < ready {
            return Some(format!(
                "R{} has committed op {ready} in its log, but is idle after executing op {}",
                member.replica, member.commit_min
            ));
        }
        let (timer, wait) = self.required_timer(member)?;
        (!member.timers.contains(timer)).then(|| {
            format!(
                "R{} {wait}, but its {} timer is not running",
                member.replica,
                timer_name(timer)
            )
        })
    }

    /// Returns the timer that the replica's current state requires, and a description of the state.
    fn required_timer(&self, member: &MemberView) -> Option<(Timer, &'static str)> {
        if member.view.members(self.replica_count).len() == 1 {
            return None;
        }
        let primary = is_primary(member.view, self.replica_count, member);
        let missing = |timer: Timer| !member.timers.contains(timer);
        let has_voted = !missing(Timer::StartViewChangeResend);
        match member.status {
            Status::Recovering | Status::RecoveringHead | Status::Rebuilding
                if member.writes_pending > 0 =>
            {
                None
            }
            Status::ViewChange | Status::Normal if has_voted => None,
            Status::Recovering | Status::RecoveringHead => Some((Timer::Probe, "is recovering")),
            Status::Rebuilding => Some((Timer::Probe, "is waiting to be rebuilt")),
            Status::ViewChange => Some((Timer::ViewChangeWait, "is waiting for a view to start")),
            Status::Normal if member.needs_state && member.writes_pending == 0 => {
                Some((Timer::StateRetry, "needs a snapshot"))
            }
            Status::Normal
                if member.fetchable && !member.needs_state && missing(Timer::RepairRetry) =>
            {
                Some((Timer::RepairRetry, "is missing entries"))
            }
            Status::Normal if !primary => Some((Timer::HeartbeatWait, "is a backup")),
            Status::Normal if missing(Timer::Heartbeat) => Some((Timer::Heartbeat, "leads")),
            Status::Normal if member.pipeline > 0 && member.writes_pending == 0 => {
                Some((Timer::PrepareResend, "is waiting for acks"))
            }
            Status::Normal => None,
        }
    }
}

/// Summarizes a lost wakeup in plain language.
fn summarize(member: &MemberView) -> String {
    let replica = member.replica;
    match member.inbox + member.between {
        0 => {}
        1 => return format!("a message is queued at R{replica}, but nothing wakes its shard"),
        many => {
            return format!(
                "{many} messages are queued at R{replica}, but nothing wakes its shard"
            );
        }
    }
    let what = match member.status {
        Status::Recovering | Status::RecoveringHead => " to learn the current view",
        Status::Rebuilding => " to be rebuilt",
        Status::ViewChange => " for a new primary",
        Status::Normal => "",
    };
    format!("R{replica} is waiting{what} with no timeout running")
}

fn is_primary(view: View, replica_count: u8, member: &MemberView) -> bool {
    view.primary(replica_count) == member.replica
}

fn timer_name(timer: Timer) -> &'static str {
    match timer {
        Timer::Heartbeat => "heartbeat",
        Timer::HeartbeatWait => "heartbeat-wait",
        Timer::ViewChangeWait => "view-change-wait",
        Timer::StartViewChangeResend => "start-view-change-resend",
        Timer::DoViewChangeResend => "do-view-change-resend",
        Timer::PrepareResend => "prepare-resend",
        Timer::Abdicate => "abdicate",
        Timer::Probe => "probe",
        Timer::RepairRetry => "repair-retry",
        Timer::StateRetry => "state-retry",
        Timer::Ping => "ping",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::FakeCluster;
    use crate::oracle::view::Timers;
    use vsr::ids::Op;

    type Change = fn(&mut MemberView);

    #[test]
    fn each_missing_timer_or_wakeup_is_reported_once() {
        let cases: [(u8, Change, &str); 9] = [
            (1, |m| m.between = 3, "a shard channel of length 3 on R1"),
            (1, |m| m.inbox = 2, "an inbox of length 2 on R1"),
            (1, |m| m.timers = Timers::default(), "heartbeat-wait"),
            (0, |m| m.timers = Timers::default(), "0 leads"),
            (1, |m| m.status = Status::ViewChange, "view-change-wait"),
            (1, |m| m.status = Status::Recovering, "probe"),
            (1, |m| m.fetchable = true, "repair-retry"),
            (1, |m| m.needs_state = true, "state-retry"),
            (0, |m| m.pipeline = 1, "prepare-resend"),
        ];
        for (replica, change, text) in cases {
            let mut world = FakeCluster::new(3);
            world.tick();
            assert_eq!(world.violation_count(Invariant::NoLostWakeup), 0);
            change(&mut world.members[usize::from(replica)]);
            world.tick();
            world.members[usize::from(replica)].sessions += 1;
            world.tick();
            assert_eq!(world.violation_count(Invariant::NoLostWakeup), 1, "{text}");
            assert!(
                world.violations()[0].text.contains(text),
                "{}",
                world.violations()[0].text
            );
        }
    }

    #[test]
    fn legitimate_waits_are_not_lost_wakeups() {
        let cases: [(u8, Change); 7] = [
            (1, |m| {
                m.paused = true;
                m.inbox = 2;
                m.between = 2;
            }),
            (1, |m| {
                m.up = false;
                m.timers = Timers::default();
            }),
            (0, |m| {
                m.abdicated = true;
                m.timers = Timers::default().with(Timer::StartViewChangeResend);
            }),
            (0, |m| {
                m.pipeline = 1;
                m.writes_pending = 1;
            }),
            (1, |m| {
                m.status = Status::ViewChange;
                m.timers = m.timers.with(Timer::ViewChangeWait);
            }),
            (1, |m| {
                m.needs_state = true;
                m.writes_pending = 1;
            }),
            (1, |m| {
                m.needs_state = true;
                m.timers = m.timers.with(Timer::StateRetry);
                (m.head, m.commit_max) = (Op(9), Op(9));
            }),
        ];
        for (replica, change) in cases {
            let mut world = FakeCluster::new(3);
            change(&mut world.members[usize::from(replica)]);
            world.tick();
            assert_eq!(world.violation_count(Invariant::NoLostWakeup), 0);
            assert!(world.check_count(Invariant::NoLostWakeup) > 0);
        }
    }

    #[test]
    fn unexecuted_committed_op_in_the_log_is_a_violation() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.members[1].commit_max = Op(5);
        world.tick();
        world.members[1].head = Op(5);
        world.members[1].holes = true;
        world.members[1].timers = world.members[1].timers.with(Timer::RepairRetry);
        world.tick();
        assert_eq!(
            world.violation_count(Invariant::NoLostWakeup),
            0,
            "the entry has not arrived yet"
        );
        world.members[1].holes = false;
        world.tick();
        assert_eq!(world.violation_count(Invariant::NoLostWakeup), 1);
        assert!(
            world.violations()[0]
                .text
                .contains("is idle after executing op 3")
        );
    }

    #[test]
    fn recurring_lost_wakeup_is_reported_again() {
        let mut world = FakeCluster::new(3);
        for inbox in [1, 0, 1] {
            world.members[2].inbox = inbox;
            world.tick();
        }
        assert_eq!(world.violation_count(Invariant::NoLostWakeup), 2);
    }

    #[test]
    fn a_cluster_of_one_needs_no_timer() {
        let mut world = FakeCluster::new(1);
        world.members[0].timers = Timers::default();
        world.members[0].pipeline = 1;
        world.tick();
        assert_eq!(world.violation_count(Invariant::NoLostWakeup), 0);
    }
}
