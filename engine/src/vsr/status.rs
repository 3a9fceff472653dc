//! The status of a replica. Must never know what changes it.

use serde::Serialize;

/// A replica's protocol status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// Processing requests as the primary or a backup.
    Normal,
    /// Electing the primary of a new view.
    ViewChange,
    /// Restarted, and looking for the current primary.
    Recovering,
    /// Recovering, and disk damage has made the head of its log uncertain.
    RecoveringHead,
    /// Its disk was wiped. It neither votes nor acks until it has copied the log from its peers.
    Rebuilding,
}
