#!/bin/sh
# Builds workload-fuzz with profile-guided optimisation, under target/<target triple>/. Run it at the root of a checkout.
set -e
rustup component add llvm-tools
cargo install cargo-pgo
cargo pgo run -- -p cli -- sweep --all --seconds 60
cargo pgo optimize build -- -p cli
