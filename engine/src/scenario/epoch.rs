//! Epochs: versions of the engine's behaviour. All builds of one epoch execute a run identically.

/// The version of this build's behaviour, incremented whenever a golden run hash changes. URLs
/// record it, so that a URL from another version can be distinguished from a corrupt one.
pub const EPOCH: u32 = 10;

/// One `EPOCH COMMIT` line per earlier epoch, with its last release. `cargo xtask dist` also reads this file.
const RELEASED: &str = include_str!("../../epochs.txt");

/// Returns the Git commit that released an earlier epoch, or `None` if there is none.
#[must_use]
pub fn commit_of_epoch(epoch: u32) -> Option<&'static str> {
    let mut lines = RELEASED.lines().filter_map(|line| line.split_once(' '));
    lines
        .find(|(released, _)| released.parse() == Ok(epoch))
        .map(|(_, commit)| commit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_earlier_epoch_has_a_release_commit() {
        for epoch in 1..EPOCH {
            let commit = commit_of_epoch(epoch).expect("the epoch was released");
            let is_hex = |byte: u8| byte.is_ascii_hexdigit();
            assert!(commit.len() == 40 && commit.bytes().all(is_hex), "{commit}");
        }
        assert_eq!(commit_of_epoch(EPOCH), None);
    }
}
