//! Tests that span several phases of the protocol.

mod random_faults;
mod reasons;
mod replicated;
