//! Epochs: builds of one epoch play every Run alike. Must never know how a run is played.

/// The behaviour of this build. It rises whenever a golden run hash moves; links carry it, so that a
/// link of another build is told from a wrong one.
pub const EPOCH: u32 = 3;

/// `EPOCH COMMIT` for each epoch that was released before this one. `cargo xtask dist` reads it, too.
const RELEASED: &str = include_str!("../../epochs.txt");

/// The commit whose build plays an earlier epoch, where that was released.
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
    fn every_epoch_before_this_one_names_its_commit() {
        for epoch in 1..EPOCH {
            let commit = commit_of_epoch(epoch).expect("it was released");
            let is_hex = |byte: u8| byte.is_ascii_hexdigit();
            assert!(commit.len() == 40 && commit.bytes().all(is_hex), "{commit}");
        }
        assert_eq!(commit_of_epoch(EPOCH), None);
    }
}
