//! The events that a replica emits, and the reasons that they carry.

pub mod host;
pub mod mark;
pub mod protocol;
pub mod reason;
pub mod snapshot;

#[doc(hidden)]
pub use snapshot as state_note;

#[doc(hidden)]
pub use protocol as note;

#[doc(hidden)]
pub use host as host_note;
