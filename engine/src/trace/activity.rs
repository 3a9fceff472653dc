//! Replies and brief faults over time, in bounded memory: exact for the recent past, and coarser before.

use vsr::ids::{GROUP_METADATA, GroupId, Tick};
use vsr::machine::{codec, metadata};

use super::event::{Event, EventKind, PacketOutcome};
use super::timeouts::Timeouts;

/// The past that is kept exactly. It is longer than the run strip's window.
const RECENT_TICKS: u64 = 9_000;
/// Anything older is kept at this many steps per run, which is about one per pixel.
const STEPS: u64 = 1_000;
const SAMPLES_MAX: usize = 12_000;

/// Whether a span is too old and too brief to be drawn again.
pub(crate) fn is_forgettable(from: Tick, until: Tick, now: Tick) -> bool {
    until.0 + RECENT_TICKS < now.0 && (until.0 - from.0) * STEPS < now.0
}

/// However old a multiple of this step is, the roles in it are known. It only ever doubles, so that stays true as the run grows.
pub(crate) fn sampling_step(now: Tick) -> u64 {
    match now.0 > RECENT_TICKS {
        true => (now.0 / STEPS).next_power_of_two(),
        false => 1,
    }
}

/// The replies to all clients within some ticks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Service {
    pub(crate) ticks: u64,
    pub(crate) replies: u64,
    /// The sum of their latencies.
    pub(crate) waited_ticks: u64,
}

/// Values by tick.
#[derive(Debug)]
pub(crate) struct Samples {
    /// Sorted by tick.
    entries: Vec<(Tick, u32)>,
    merge: fn(u32, u32) -> u32,
    /// The entries before this tick stand for several ticks each.
    exact_from: Tick,
}

impl Samples {
    fn new(merge: fn(u32, u32) -> u32) -> Self {
        let entries = Vec::new();
        Self {
            entries,
            merge,
            exact_from: Tick(0),
        }
    }

    pub(crate) fn add(&mut self, tick: Tick, value: u32) {
        let index = match self.entries.last() {
            Some(last) if last.0 <= tick => self.entries.len() - usize::from(last.0 == tick),
            _ => self.entries.partition_point(|it| it.0 < tick),
        };
        match self.entries.get_mut(index).filter(|it| it.0 == tick) {
            Some(known) => known.1 = (self.merge)(known.1, value),
            None => self.entries.insert(index, (tick, value)),
        }
        if let Some(&(now, _)) = self.entries.get(SAMPLES_MAX) {
            let recent = Tick(now.0.saturating_sub(RECENT_TICKS));
            let mut kept = self.merged(Tick(0), recent, now.0.div_ceil(STEPS));
            kept.extend(self.between(recent, Tick(u64::MAX)));
            (self.entries, self.exact_from) = (kept, recent);
        }
    }

    /// The entries from `from` up to, but not including, `until`.
    pub(crate) fn between(&self, from: Tick, until: Tick) -> &[(Tick, u32)] {
        let index = |tick| self.entries.partition_point(|it| it.0 < tick);
        &self.entries[index(from)..index(until.max(from))]
    }

    /// False only if there certainly was no value in these ticks.
    pub(crate) fn may_have_any(&self, from: Tick, until: Tick) -> bool {
        from < self.exact_from || !self.between(from, until).is_empty()
    }

    /// Like [`Self::between`], with at most one entry in each `width` ticks.
    pub(crate) fn merged(&self, from: Tick, until: Tick, width: u64) -> Vec<(Tick, u32)> {
        let mut merged: Vec<(Tick, u32)> = Vec::new();
        for &(tick, value) in self.between(from, until) {
            let last = merged.last_mut();
            match last.filter(|it| it.0.0 / width == tick.0 / width) {
                Some(last) => last.1 = (self.merge)(last.1, value),
                None => merged.push((tick, value)),
            }
        }
        merged
    }
}

#[derive(Debug)]
pub(crate) struct Activity {
    pub(crate) writes: u64,
    pub(crate) reads: u64,
    pub(crate) registrations: u64,
    /// Of every kind, including registrations and refusals.
    pub(crate) replies: u64,
    /// The latency of the slowest reply, in ticks.
    pub(crate) latencies: Samples,
    /// The number of those replies, and the sum of their latencies.
    answered: Samples,
    waited: Samples,
    /// The number of lost packets, random clogs and holds, and other faults that have no span.
    pub(crate) brief_faults: Samples,
    pub(crate) timeouts: Timeouts,
}

impl Default for Activity {
    fn default() -> Self {
        Self {
            writes: 0,
            reads: 0,
            registrations: 0,
            timeouts: Timeouts::default(),
            replies: 0,
            latencies: Samples::new(u32::max),
            answered: Samples::new(u32::saturating_add),
            waited: Samples::new(u32::saturating_add),
            brief_faults: Samples::new(u32::saturating_add),
        }
    }
}

impl Activity {
    #[inline]
    pub(crate) fn observe(&mut self, event: &Event) {
        self.timeouts.observe(event);
        self.timeouts.thin(event.tick);
        match &event.kind {
            EventKind::Ended {
                fate: PacketOutcome::Lost,
                ..
            } => self.brief_faults.add(event.tick, 1),
            EventKind::Replied {
                group,
                reply,
                latency_ticks,
                ..
            } => {
                self.replies += 1;
                self.registrations += u64::from(reply.request.0 == 0);
                if reply.request.0 > 0 {
                    let ticks = u32::try_from(*latency_ticks).unwrap_or(u32::MAX);
                    self.latencies.add(event.tick, ticks);
                    self.answered.add(event.tick, 1);
                    self.waited.add(event.tick, ticks);
                    self.count_result(*group, &reply.result);
                }
            }
            _ => {}
        }
    }

    pub(crate) fn service(&self, from: Tick, until: Tick) -> Service {
        let sum = |samples: &Samples| {
            samples
                .between(from, until)
                .iter()
                .map(|it| u64::from(it.1))
                .sum()
        };
        Service {
            ticks: until.0 - from.0,
            replies: sum(&self.answered),
            waited_ticks: sum(&self.waited),
        }
    }

    /// A refusal is neither a write nor a read.
    fn count_result(&mut self, group: GroupId, result: &[u8]) {
        use codec::Answer::{Deleted, Sent, Stored};
        use metadata::Answer::{Catalogue, Refused, Stream, Topic, User};
        let is_write = match group {
            GROUP_METADATA => match metadata::Answer::decode(result) {
                Ok(Refused(_)) | Err(_) => return,
                Ok(it) => !matches!(it, Stream(_) | Topic(_) | User(_) | Catalogue(_)),
            },
            _ => match codec::Answer::decode(result) {
                Ok(codec::Answer::Refused(_)) | Err(_) => return,
                Ok(it) => matches!(it, Sent { .. } | Stored | Deleted),
            },
        };
        self.writes += u64::from(is_write);
        self.reads += u64::from(!is_write);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_run_keeps_its_total_and_its_recent_ticks_in_bounded_memory() {
        let mut counts = Samples::new(u32::saturating_add);
        for tick in 0..200_000 {
            counts.add(Tick(tick), 1);
            assert!(counts.entries.len() <= SAMPLES_MAX);
        }
        let all = counts.merged(Tick(0), Tick(200_000), 200_000);
        assert_eq!(all, [(Tick(0), 200_000)]);
        assert_eq!(counts.between(Tick(194_000), Tick(200_000)).len(), 6_000);
    }
}
