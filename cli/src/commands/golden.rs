//! `golden`: executes each golden run twice in one process and prints its hash.

use engine::error::InputError;
use engine::run::VerdictKind;
use engine::scenario::{GOLDEN, GoldenRun, decode};
use serde_json::json;

use crate::args::JsonArgs;
use crate::output::out;
use crate::output::report::hex;
use crate::runner::{self, exit_code};

/// Prints each golden run's hash. Exits with the violation code if a run is not deterministic,
/// since no result of such a build can be trusted.
pub(crate) fn run(arguments: &JsonArgs) -> Result<u8, InputError> {
    let mut is_deterministic = true;
    for golden in GOLDEN {
        let links = golden.links();
        let (first, second) = (hash_runs(&links, golden)?, hash_runs(&links, golden)?);
        let equal = first == second;
        is_deterministic &= equal;
        if arguments.json {
            let (key, value) = match &links[..] {
                [link] => ("link", json!(link)),
                links => ("links", json!(links)),
            };
            out::line(json!({
                "name": golden.name,
                key: value,
                "ticks": golden.ticks,
                "hash": hex(first.0),
            }));
        } else {
            out::line(format_args!(
                "{:<18} {:>6} ticks  {}",
                golden.name,
                golden.ticks,
                hex(first.0)
            ));
        }
        if !equal {
            out::note!(
                "{} is not deterministic: it gave hashes {} and {}",
                golden.name,
                hex(first.0),
                hex(second.0)
            );
        }
    }
    Ok(if is_deterministic {
        0
    } else {
        exit_code(VerdictKind::Violation)
    })
}

/// Runs `links` and returns their combined run hash and combined schedule hash.
fn hash_runs(links: &[String], golden: &GoldenRun) -> Result<(u64, u64), InputError> {
    let mut hashes = (Vec::new(), Vec::new());
    for link in links {
        let outcome = runner::simulate_ticks(decode(link)?, golden.ticks)?;
        hashes.0.push(outcome.hash);
        hashes.1.push(outcome.schedule_hash);
    }
    Ok((combine_hashes(&hashes.0), combine_hashes(&hashes.1)))
}

/// Combines hashes with FNV-1a, like `web/tools/table.mjs`. A single hash is left unchanged.
fn combine_hashes(hashes: &[u64]) -> u64 {
    if let [hash] = hashes {
        return *hash;
    }
    let bytes = hashes.iter().flat_map(|hash| hash.to_be_bytes());
    bytes.fold(0xCBF2_9CE4_8422_2325, |folded, byte| {
        (folded ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01B3)
    })
}
