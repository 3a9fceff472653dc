//! One replay of the search for a cause, and how it is measured.

use std::ops::Range;

use serde::Serialize;
use vsr::ids::{GroupId, Tick};

use super::removal::Removal;
use crate::run::Simulation;
use crate::scenario::Cursor;
use crate::trace::Wait;

/// The ticks that a trial simulates per call.
const STEP_TICKS: u64 = 20;

/// A replay to run, with the arguments of [`TrialRun`].
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "OutageTrial"))]
#[non_exhaustive]
pub struct Trial {
    pub(crate) removal: Removal,
    pub(crate) from: Tick,
    pub(crate) until: Tick,
    pub(crate) ticks: u32,
    pub(crate) clients: Vec<u8>,
    /// The group whose waits count.
    pub(crate) group: Option<GroupId>,
    /// Unless it is zero, it reseeds the timing after the removal's first tick.
    pub(crate) salt: u32,
}

/// Measures what is left of an outage in a replay. It changes how the simulation counts outages, so give it a copy.
#[derive(Debug)]
pub struct TrialRun {
    window: Range<Tick>,
    ticks: u32,
    clients: Vec<u8>,
    threshold: u64,
    /// The number of replies before the window.
    replies: u64,
    group: Option<GroupId>,
    /// The tick and salt of a reseeding that is still to come.
    reseed: Option<(Tick, u32)>,
}

impl TrialRun {
    /// In the original run, these `clients` had an outage in `window`, and the longest wait took `ticks`.
    #[must_use]
    pub fn new(sim: &Simulation, window: Range<Tick>, ticks: u32, clients: &[u8]) -> Self {
        let mut record = sim.simulator().world().record.borrow_mut();
        let mut threshold = 0;
        // A wait that is barely too short for an outage must not count as gone.
        if let Some(tracker) = &mut record.outages {
            threshold = tracker.threshold_ticks.into();
            tracker.threshold_ticks = tracker.threshold_ticks.min(ticks / 2);
        }
        let (clients, replies) = (clients.to_vec(), record.activity.replies);
        Self {
            window,
            ticks,
            clients,
            threshold,
            replies,
            group: None,
            reseed: None,
        }
    }

    /// Counts only the waits in `group`, if one is given. A positive `salt` reseeds the timing after tick `start`.
    pub fn configure(&mut self, group: Option<GroupId>, start: Tick, salt: u32) {
        self.group = group;
        self.reseed = (salt > 0).then_some((start, salt));
    }

    /// Simulates a few ticks. The result is the most time that a client spends in one group's outages within the window, or else all of
    /// `ticks` if that is not much less, or if nobody gets a reply.
    pub fn advance(&mut self, sim: &mut Simulation) -> Option<u32> {
        sim.quorum_log.stop();
        let Range { start, end } = self.window;
        let stop = if sim.now() < start { start } else { end };
        let stop = self.reseed.map_or(stop, |(tick, _)| tick.min(stop));
        let tick = Tick(sim.now().0 + STEP_TICKS).min(stop);
        sim.advance_to(Cursor { tick, step: 0 });
        if sim.has_failed() {
            return Some(self.ticks);
        }
        if let Some((_, salt)) = self.reseed.take_if(|it| it.0 <= sim.now()) {
            sim.reseed_timing(salt);
        }
        let replies = sim.record().activity.replies;
        if sim.now() <= start {
            self.replies = replies;
            return None;
        }
        let (left, longest) = self.measure(sim);
        if 2 * left.max(longest) > self.ticks.into() || sim.now() >= end && replies == self.replies
        {
            return Some(self.ticks);
        }
        (sim.now() >= end).then(|| u32::try_from(left).unwrap_or(self.ticks))
    }

    /// The most ticks of outage that one client has had in one group, and the longest wait, both within the window.
    fn measure(&self, sim: &Simulation) -> (u64, u64) {
        let start = self.window.start;
        let mut waits = sim.outages();
        waits.retain(|wait| {
            wait.until() > start
                && self.clients.contains(&wait.client.0)
                && self.group.is_none_or(|it| it == wait.group)
        });
        let length = |wait: &Wait| wait.until().0 - wait.from.max(start).0;
        let total = |wait: &Wait| {
            let alike = waits
                .iter()
                .filter(|it| (it.client, it.group) == (wait.client, wait.group));
            alike
                .filter(|it| it.ticks > self.threshold)
                .map(length)
                .sum::<u64>()
        };
        (
            waits.iter().map(total).fold(0, u64::max),
            waits.iter().map(length).fold(0, u64::max),
        )
    }
}
