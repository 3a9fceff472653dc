//! What regions add to a packet's delay: a fixed latency, jitter and latency spikes.

use super::{Network, endpoints};
use crate::prng::{Purpose, Rng};
use crate::regions::{RegionDelays, Regions};

/// Spikes are drawn for each whole second, so that they need no state.
const SPIKE_TICKS: u64 = 100;

impl<P> Network<P> {
    pub(crate) fn with_regions(mut self, regions: Regions) -> Self {
        for &index in &self.link_indices {
            let (from, to) = endpoints(index);
            let ticks = regions.latency_ticks(from, to);
            self.region_latency[index] = ticks;
            self.region_latency_max = self.region_latency_max.max(ticks);
            let crossed = [from, to].map(|it| regions.region_of(it));
            self.regions_crossed[index] = Some(crossed).filter(|[from, to]| from != to);
        }
        self.set_region_delays(regions.delays);
        self
    }

    pub(crate) fn set_region_delays(&mut self, delays: RegionDelays) {
        if self.regions_crossed.iter().any(Option::is_some) {
            self.region_delays = delays;
        }
    }

    /// The highest fixed latency that regions add to any link.
    pub(crate) fn region_latency_max(&self) -> u32 {
        self.region_latency_max.into()
    }

    /// The jitter and spikes in effect. There are none within a single region.
    pub(crate) fn region_delays(&self) -> RegionDelays {
        self.region_delays
    }

    /// The most that jitter and spikes add to a packet on the link.
    #[inline]
    pub(super) fn region_delay_max(&self, index: usize) -> u32 {
        self.regions_crossed[index].map_or(0, |_| self.region_delays.ticks_max())
    }

    /// Draws the jitter of a packet from its own stream, and adds the larger spike of its two regions.
    #[inline(never)]
    pub(super) fn draw_region_delay(&self, now: u64, index: usize, packet: &mut Rng) -> u64 {
        let Some(regions) = self.regions_crossed[index] else {
            return 0;
        };
        let (delays, mut spike) = (self.region_delays, 0);
        for region in regions {
            let key = [region as u64, now / SPIKE_TICKS];
            let rate = delays.spike_per_million;
            if let Some(mut rng) = Rng::keyed_if_fires(self.seed, Purpose::Spike, key, rate) {
                spike = spike.max(rng.between(1, delays.spike_ticks_max.into()));
            }
        }
        u64::from(spike + packet.between(0, delays.jitter_ticks.into()))
    }
}
