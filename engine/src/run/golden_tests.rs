//! The native build gives the hashes that `golden.json` pins.

use serde_json::{Value, json};

use super::Simulation;
use crate::scenario::{GOLDEN, decode};
use crate::trace::{Recorder, Recording};

fn hash_at(link: &str, tick: u32) -> u64 {
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut sim = Simulation::new(decode(link).unwrap(), recorder).unwrap();
    sim.advance_ticks(tick);
    sim.hash()
}

/// FNV-1a, by which the table combines the hashes of several seeds.
fn fold(hashes: impl Iterator<Item = u64>) -> u64 {
    let step = |folded: u64, byte| (folded ^ u64::from(byte)).wrapping_mul(0x0100_0000_01B3);
    hashes
        .flat_map(u64::to_be_bytes)
        .fold(0xCBF2_9CE4_8422_2325, step)
}

#[test]
fn every_golden_run_has_its_pinned_hash() {
    let table = expect_test::expect_file!["../../../golden.json"].data();
    let table: Vec<Value> = serde_json::from_str(&table).unwrap();
    assert_eq!(table.len(), GOLDEN.len());
    for (run, pinned) in GOLDEN.iter().zip(table) {
        let hash_of = |link: &String| hash_at(link, run.ticks);
        let (key, links, hash) = match &run.links()[..] {
            [link] => ("link", json!(link), hash_of(link)),
            links => ("links", json!(links), fold(links.iter().map(hash_of))),
        };
        let hash = format!("{hash:016x}");
        let found = json!({ "name": run.name, key: links, "ticks": run.ticks, "hash": hash });
        assert_eq!(found, pinned, "see `cargo xtask golden --help`");
    }
}
