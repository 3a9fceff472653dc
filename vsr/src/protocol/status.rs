//! The status of a replica (protocol section 1).

use serde::Serialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "encoding", derive(serde::Deserialize))]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// Processing requests as the primary or a backup.
    Normal,
    /// Waiting for a new view to start.
    ViewChange,
    /// Restarted, and looking for the current primary.
    Recovering,
    /// Recovering, and disk corruption has made the head of the log uncertain.
    RecoveringHead,
    /// The disk was wiped. The replica neither votes nor acks until it has copied its peers' log.
    Rebuilding,
}
