//! Tests of the crate as a dependency. The `printed_at_*` files are the unchanged output of `workload-fuzz test`
//! at each release.

mod printed_at_ad4e525;
mod printed_at_ec2b105;
mod released_paths;
mod simulation;
