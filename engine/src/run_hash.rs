//! The incremental hash that tells two runs apart.

/// An incremental FNV-1a hash over 64-bit words, used for the run hash and the schedule hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunHash(u64);

impl Default for RunHash {
    fn default() -> Self {
        Self(0xCBF2_9CE4_8422_2325)
    }
}

impl RunHash {
    /// Adds a word to the hash. A rotation follows the FNV step, because multiplication alone never
    /// carries a high bit of the word into a low bit of the hash.
    pub fn fold(&mut self, word: u64) {
        self.0 = (self.0 ^ word)
            .wrapping_mul(0x0000_0100_0000_01B3)
            .rotate_left(23);
    }

    #[must_use]
    pub fn value(self) -> u64 {
        self.0
    }
}
