//! The size limit of a share URL. Actions are refused early enough that the run's URL opens at any position.

use super::link::{LINK_BYTES_MAX, encode};
use super::run::Run;

/// The keys that change as a run plays, and their longest form.
const POSITION_KEYS: [&str; 3] = ["at", "epoch", "hash"];
const POSITION_BYTES_MAX: usize =
    "&at=1000000000.4294967295&epoch=4294967295&hash=0123456789abcdef".len();

/// Room for the actions that end a run and cannot be refused: healing, a last write and quiesce.
pub(crate) const CLOSING_BYTES: usize = 1024;

/// The length of a URL fragment without the pairs of these keys.
fn len_without(link: &str, keys: &[&str]) -> usize {
    let is_listed = |pair: &&str| pair.split_once('=').is_some_and(|it| keys.contains(&it.0));
    let pairs = link.split('&').filter(is_listed);
    let listed: usize = pairs.map(|pair| pair.len() + 1).sum();
    link.len().saturating_sub(listed)
}

/// How many bytes of actions can still be added to a run. `None` if it is over the limit.
pub(crate) fn free_bytes(run: &Run) -> Option<usize> {
    LINK_BYTES_MAX.checked_sub(len_without(&encode(run), &POSITION_KEYS) + POSITION_BYTES_MAX)
}

/// Whether the decoder refuses a URL fragment for its length. It does not count what [`encode`] adds to a run that
/// is at the limit, so such a run can be played, healed and shared again.
pub(super) fn is_too_long(link: &str) -> bool {
    let run_bytes_max = LINK_BYTES_MAX + CLOSING_BYTES;
    let added_bytes_max = "&seed=18446744073709551615".len() + POSITION_BYTES_MAX;
    link.len() > run_bytes_max + added_bytes_max
        || len_without(link, &["seed", "at", "epoch", "hash"]) > run_bytes_max
}

#[cfg(test)]
mod tests;
