//! The events that a replica emits, and the reasons that they carry.

pub mod host_note;
pub mod note;
pub mod reason;
pub mod state_note;
