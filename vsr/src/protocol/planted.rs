//! Bugs that only tests can enable. Unlike a mutation, a planted bug is unknown to the checkers.

/// The planted bug, if any. Without the `testing` feature it is empty, and the code of the bugs is not compiled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Planted {
    #[cfg(feature = "testing")]
    pub bug: Option<PlantedBug>,
}

#[cfg(feature = "testing")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlantedBug {
    /// The merge counts an older log as abstaining on an op whose checksum it does not know.
    OlderLogAbstains,
    /// No peer reports that an op is only in its checkpoint, so a lagging replica never asks for that.
    HidesCheckpoint,
    /// A restarted replica frees only the topic partitions that it opens again.
    ForgetsStoredGroups,
    /// A wiped replica keeps the log of an offer that was addressed to an earlier incarnation.
    KeepsStaleOffer,
    /// No backup votes against a primary that serves nobody. Unlike with M37, primaries still abdicate.
    IgnoresRetries,
    /// Backups take a repeated registration for service.
    RepeatsAreService,
}
