//! The events that a replica emits, and the reasons that they carry.

pub mod host;
pub mod mark;
pub mod protocol;
pub mod reason;
pub mod snapshot;
