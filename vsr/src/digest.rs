//! Checksums and running hashes.

use crate::ids::Checksum;

/// Mixes a word into a hash with the MurmurHash3 finaliser. Every input bit affects every output
/// bit, and it is cheap enough to call for every packet.
#[must_use]
pub fn mix(hash: u64, word: u64) -> u64 {
    let mut x = hash.rotate_left(29) ^ word.wrapping_mul(0x9E37_79B9_7F4A_7C15);
    x ^= x >> 33;
    x = x.wrapping_mul(0xFF51_AFD7_ED55_8CCD);
    x ^= x >> 33;
    x = x.wrapping_mul(0xC4CE_B9FE_1A85_EC53);
    x ^ (x >> 33)
}

#[must_use]
pub fn checksum_words(words: &[u64]) -> Checksum {
    let mut hash = words.len() as u64;
    for &word in words {
        hash = mix(hash, word);
    }
    Checksum(hash)
}

/// Computes a 64-bit XXH3 checksum.
#[must_use]
pub fn checksum_bytes(bytes: &[u8]) -> Checksum {
    Checksum(xxhash_rust::xxh3::xxh3_64(bytes))
}

/// One named part of a replicated state, for reporting how two states differ.
#[derive(Debug, PartialEq, Eq)]
pub struct Field {
    pub name: String,
    pub value: u64,
    /// Whether the value is a hash, which tells a reader nothing.
    pub is_hash: bool,
}

impl Field {
    pub(crate) fn number(name: std::fmt::Arguments<'_>, value: u64) -> Self {
        let (name, is_hash) = (name.to_string(), false);
        Self {
            name,
            value,
            is_hash,
        }
    }

    pub(crate) fn hash(name: std::fmt::Arguments<'_>, hash: Checksum) -> Self {
        Self {
            is_hash: true,
            ..Self::number(name, hash.0)
        }
    }
}
