//! Per-second message counts and reply latencies, excluding session registrations.

use serde::Serialize;
use vsr::ids::{ClientId, GroupId, Op, RequestNumber, Tick};
use vsr::message::MessageKind;

use super::event::{Event, EventKind, PacketOutcome};

const TICKS_PER_SECOND: u64 = 100;

const SLOWEST_KEPT: usize = 6;

/// Raw samples for one second of virtual time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Second {
    delivered: [u32; MessageKind::ALL.len()],
    /// The latency, in ticks, of each reply accepted in this second.
    latencies: Vec<u32>,
}

/// Statistics for one second of virtual time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct SecondStats {
    /// Messages delivered, by type, in the order of [`MessageKind::ALL`].
    pub(crate) delivered: [u32; MessageKind::ALL.len()],
    /// The number of replies that clients accepted.
    pub(crate) replies: u32,
    /// Median (p50) reply latency.
    pub(crate) median_ticks: u32,
    /// Maximum reply latency.
    pub(crate) slowest_ticks: u32,
}

/// One of the slowest replies of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct SlowReply {
    /// The tick in which the client accepted the reply.
    pub(crate) tick: Tick,
    pub(crate) client: ClientId,
    pub(crate) group: GroupId,
    /// The request's op, or `None` if the primary replied without replicating it.
    pub(crate) op: Option<Op>,
    /// The latency since the request was first sent.
    pub(crate) waited_ticks: u32,
}

/// A run's message counts and latencies, bucketed by second.
#[derive(Clone, Debug, Default)]
pub(crate) struct TimeSeries {
    seconds: Vec<Second>,
    /// Sorted slowest first.
    slowest: Vec<SlowReply>,
}

impl TimeSeries {
    pub(super) fn observe(&mut self, event: &Event) {
        match &event.kind {
            EventKind::Ended {
                fate: PacketOutcome::Delivered,
                kind,
                ..
            } => self.bucket_mut(event.tick).delivered[*kind as usize] += 1,
            EventKind::Replied {
                client,
                group,
                reply,
                latency_ticks,
                ..
            } if reply.request > RequestNumber(0) => {
                let waited_ticks = u32::try_from(*latency_ticks).unwrap_or(u32::MAX);
                self.bucket_mut(event.tick).latencies.push(waited_ticks);
                self.keep_if_slow(SlowReply {
                    tick: event.tick,
                    client: *client,
                    group: *group,
                    op: Some(reply.op).filter(|op| *op > Op(0)),
                    waited_ticks,
                });
            }
            _ => {}
        }
    }

    fn bucket_mut(&mut self, tick: Tick) -> &mut Second {
        let index = usize::try_from(tick.0 / TICKS_PER_SECOND).unwrap_or(usize::MAX);
        if self.seconds.len() <= index {
            self.seconds.resize_with(index + 1, Second::default);
        }
        &mut self.seconds[index]
    }

    fn keep_if_slow(&mut self, reply: SlowReply) {
        let slower = |other: &SlowReply| other.waited_ticks >= reply.waited_ticks;
        let index = self.slowest.partition_point(slower);
        if index < SLOWEST_KEPT {
            self.slowest.insert(index, reply);
            self.slowest.truncate(SLOWEST_KEPT);
        }
    }

    /// Returns the statistics of every second so far.
    #[must_use]
    pub(crate) fn seconds(&self) -> Vec<SecondStats> {
        let summarise = |second: &Second| {
            let mut latencies = second.latencies.clone();
            latencies.sort_unstable();
            let middle = latencies.len().saturating_sub(1) / 2;
            SecondStats {
                delivered: second.delivered,
                replies: u32::try_from(latencies.len()).unwrap_or(u32::MAX),
                median_ticks: latencies.get(middle).copied().unwrap_or_default(),
                slowest_ticks: latencies.last().copied().unwrap_or_default(),
            }
        };
        self.seconds.iter().map(summarise).collect()
    }

    pub(crate) fn latest(&self) -> Option<u64> {
        let last = self.seconds.iter().rev().find_map(|it| it.latencies.last());
        last.map(|&ticks| ticks.into())
    }

    /// The latency of every reply, in ticks.
    pub(crate) fn latencies(&self) -> impl Iterator<Item = u32> {
        let seconds = self.seconds.iter();
        seconds.flat_map(|second| second.latencies.iter().copied())
    }

    #[must_use]
    pub(crate) fn slowest(&self) -> &[SlowReply] {
        &self.slowest
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::simulate;

    #[test]
    fn per_second_counts_add_up_to_the_run_totals() {
        let sim = simulate("v=1&seed=7&clients=3&load=0.2&faults=light", 1_050);
        let record = sim.record();
        let series = record.recorder().series();
        let seconds = series.seconds();
        assert_eq!(seconds.len(), 11);
        let replies: u32 = seconds.iter().map(|second| second.replies).sum();
        assert_eq!(u64::from(replies), record.totals().replies);
        for (index, kind) in MessageKind::ALL.into_iter().enumerate() {
            let arrived: u32 = seconds.iter().map(|second| second.delivered[index]).sum();
            assert_eq!(u64::from(arrived), sim.delivered()[index], "{kind:?}");
        }
        let slowest = seconds.iter().map(|second| second.slowest_ticks).max();
        assert_eq!(Some(series.slowest()[0].waited_ticks), slowest);
        assert!(
            seconds
                .iter()
                .all(|second| second.median_ticks <= second.slowest_ticks)
        );
    }
}
