//! Remembers when the diagnosis of each group was "No quorum", so that the facts of an outage can quote it.

use super::members::{Members, longest_wait};
use crate::ids::{GroupId, Tick};
use crate::sim::Simulator;
use crate::sim::network::BRIEF_CLOG_TICKS;

/// A group is diagnosed for this long after each fault, while messages are still in flight, and once a request has
/// waited longer.
const SETTLING_TICKS: u64 = 20;

#[derive(Clone, Copy, Debug)]
pub(crate) struct QuorumLoss {
    pub(crate) group: GroupId,
    pub(crate) from: Tick,
    pub(crate) until: Option<Tick>,
}

#[derive(Debug, Default)]
pub(crate) struct QuorumLog {
    /// Oldest first.
    losses: Vec<QuorumLoss>,
    events_seen: u64,
}

impl QuorumLog {
    /// The losses that lasted beyond `from`, and had begun by `until`.
    pub(crate) fn during(&self, group: GroupId, from: Tick, until: Tick) -> Vec<QuorumLoss> {
        let mut losses = self.losses.clone();
        losses.retain(|it| {
            it.group == group && it.from <= until && it.until.is_none_or(|end| end > from)
        });
        losses
    }

    /// Call it after each tick. It ignores those without events, so skipping idle ticks makes no difference.
    #[inline]
    pub(crate) fn observe(&mut self, simulator: &Simulator) {
        let faults = simulator.fault_log();
        if !faults.is_kept() || faults.changed_at.0 == 0 && faults.frequent_since.is_none() {
            return;
        }
        let events = simulator.record().recorder().next_number();
        if std::mem::replace(&mut self.events_seen, events) < events {
            for &group in simulator.group_ids() {
                self.observe_group(simulator, group);
            }
        }
    }

    fn observe_group(&mut self, simulator: &Simulator, group: GroupId) {
        let (now, changed_at) = (simulator.tick(), simulator.fault_log().changed_at);
        let last = self.losses.iter_mut().rfind(|it| it.group == group);
        let was_lost = last.as_ref().is_some_and(|it| it.until.is_none());
        let is_recent = |tick: Tick| now.0 <= tick.0 + SETTLING_TICKS;
        let is_serving = || longest_wait(simulator, group).is_none_or(|it| is_recent(it.1));
        if !was_lost && !is_recent(changed_at) && is_serving() {
            return;
        }
        let is_lost = Members::new(simulator, group).lacks_quorum();
        match last {
            _ if is_lost == was_lost => {}
            Some(loss) if was_lost => loss.until = (!is_clog_ending(simulator)).then_some(now),
            // Without a new fault, the quorum had only seemed to return, as while a wiped replica boots.
            Some(loss) if loss.until >= Some(changed_at) && loss.until.is_some_and(is_recent) => {
                loss.until = None
            }
            _ => self.losses.push(QuorumLoss {
                group,
                from: now,
                until: None,
            }),
        }
    }
}

/// The diagnosis counts on a link shortly before its clog ends, but the quorum is not connected until then.
fn is_clog_ending(simulator: &Simulator) -> bool {
    let now = simulator.tick().0;
    let mut ends = simulator
        .fault_log()
        .incidents
        .iter()
        .filter_map(|it| it.until);
    ends.any(|end| now < end.0 && end.0 <= now + BRIEF_CLOG_TICKS)
}
