//! Module paths of earlier releases.

pub use super::client::connection as lane;
pub use super::client::round_trip;
pub use super::disk::faults as disk_faults;
pub use super::faults::nemesis;
pub use super::network::link;
pub use super::network::packet;
pub use super::network::partition;
pub use super::network::sets;
pub use super::network::verbs as network_verbs;
pub use super::runtime::executor;
pub use super::runtime::oneshot as promise;
pub use super::runtime::timer;
