//! What the exhaustive models share: the cluster's settings, and the enumeration of histories.

use crate::prng::{self, Rng};
use crate::protocol::knobs::Knobs;

pub(crate) const REPLICAS: [u8; 3] = [0, 1, 2];
pub(crate) const TICKS_MAX: u64 = 2_000;

pub(crate) const SHORT_TIMEOUTS: Knobs = Knobs {
    heartbeat_ticks: 4,
    heartbeat_wait_ticks: 30,
    view_change_wait_ticks: 200,
    prepare_resend_ticks: 1,
    probe_ticks: 2,
    probe_attempts_max: 1,
    repair_retry_ticks: 2,
    jitter: false,
    ..Knobs::DEFAULT
};

/// Enumerates all choice sequences depth first, by replaying the last with its end advanced.
#[derive(Debug, Default)]
pub(crate) struct Choices {
    /// The index taken and the number of options, at each choice.
    pub(crate) path: Vec<(usize, usize)>,
    depth: usize,
    /// If set, each new choice is drawn instead of starting at the first option.
    rng: Option<Rng>,
}

impl Choices {
    pub(crate) fn random(seed: u64) -> Self {
        let rng = Some(Rng::keyed(seed, prng::JITTER, [0, 0]));
        Self {
            rng,
            ..Self::default()
        }
    }

    pub(crate) fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        if self.depth == self.path.len() {
            let last = u32::try_from(options.len() - 1).unwrap();
            let index = self.rng.as_mut().map_or(0, |rng| rng.between(0, last));
            self.path.push((index as usize, options.len()));
        }
        self.depth += 1;
        options[self.path[self.depth - 1].0]
    }

    /// Moves to the next sequence. Returns false after the last one.
    pub(crate) fn advance(&mut self) -> bool {
        self.depth = 0;
        while let Some((index, options)) = self.path.pop() {
            if index + 1 < options {
                self.path.push((index + 1, options));
                return true;
            }
        }
        false
    }
}
