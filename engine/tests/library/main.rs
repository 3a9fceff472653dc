//! Tests of the crate as a dependency. The `printed_at_*` files are the unchanged output of `workload-fuzz test`
//! at each release.

#![allow(deprecated, reason = "frozen programs use the names of their release")]
#![allow(clippy::unwrap_used, reason = "a panic shows where a test failed")]

mod link_museum;
mod printed_at_74866c6;
mod printed_at_990ed43c;
mod printed_at_ad4e525;
mod printed_at_ec2b105;
mod printed_by_workload_fuzz;
mod program_at_1548e669;
mod program_at_2c8519a3;
mod program_at_611d0f4d;
mod program_at_74866c6;
mod program_at_8be19705;
mod program_at_98a744f2;
mod program_at_990ed43c;
#[cfg(feature = "encoding")]
mod program_at_a8d6c22b;
mod quiet_ticks;
mod released_paths;
mod simulation;
mod violations_in_words;
