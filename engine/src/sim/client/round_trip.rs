//! Smoothed round-trip time: an exponentially weighted moving average, as in TCP (RFC 6298).

/// The smoothed round-trip time between one client and one group.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RoundTrip {
    smoothed_eighths: u64,
}

impl RoundTrip {
    /// Adds a latency sample. Omit retransmitted requests, because the reply could belong to any of
    /// the sends (Karn's algorithm).
    pub(crate) fn observe(&mut self, ticks: u64) {
        self.smoothed_eighths = match self.smoothed_eighths {
            0 => 8 * ticks,
            eighths => eighths - eighths / 8 + ticks,
        };
    }

    /// Returns `None` before the first sample.
    #[must_use]
    pub(crate) fn average_ticks(&self) -> Option<u64> {
        (self.smoothed_eighths > 0).then_some(self.smoothed_eighths / 8)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_average_follows_the_latencies() {
        let mut round_trip = RoundTrip::default();
        assert_eq!(round_trip.average_ticks(), None);
        round_trip.observe(8);
        assert_eq!(round_trip.average_ticks(), Some(8));
        round_trip.observe(48);
        assert_eq!(round_trip.average_ticks(), Some(13));
        for _ in 0..50 {
            round_trip.observe(100);
        }
        let average = round_trip.average_ticks().unwrap();
        assert!((90..=100).contains(&average), "{average}");
    }
}
