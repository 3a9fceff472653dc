//! The syntax of regions (`a`), placements (`3`, `aabbc`) and latencies between regions (`4-7-10`).

use vsr::ReplicaSet;
use vsr::ids::{Process, ReplicaId};

use super::duration::parse_duration;
use super::problem::{Problem, parse_u32};
use super::script::verb::{Action, Verb};
use super::values::Values;
use crate::regions::{Latencies, Placement, Region};

pub(super) fn parse_region(text: &str) -> Result<Region, Problem> {
    let region = match *text.as_bytes() {
        [letter] => Region::from_letter(letter),
        _ => None,
    };
    region.ok_or_else(|| Problem::invalid(text, "a region: a, b or c"))
}

pub(super) fn parse_placement(text: &str) -> Result<u32, Problem> {
    if let Ok(count) = parse_u32(text, 1, 3) {
        return Ok(count);
    }
    let pattern: Option<Vec<Region>> = text.bytes().map(Region::from_letter).collect();
    match pattern {
        Some(pattern) if (1..=Placement::LENGTH_MAX).contains(&pattern.len()) => {
            Ok(Placement::of(&pattern).0)
        }
        _ => Err(Problem::invalid(
            text,
            "1, 2 or 3 regions, or up to 9 region letters from a to c, such as aabbc",
        )),
    }
}

pub(super) fn placement_text(value: u32) -> String {
    let placement = Placement(value);
    if placement.is_preset() {
        return value.to_string();
    }
    let regions = (0..placement.len()).map(|index| placement.region_at(index));
    regions.map(|region| region.to_string()).collect()
}

pub(super) fn parse_latencies(text: &str) -> Result<u32, Problem> {
    let ticks = |part: &str| parse_duration(part.trim(), 0, Latencies::TICKS_MAX);
    match *text.split('-').collect::<Vec<_>>() {
        [all] => Ok(Latencies::of([ticks(all)?; 3]).0),
        [ab, ac, bc] => Ok(Latencies::of([ticks(ab)?, ticks(ac)?, ticks(bc)?]).0),
        _ => Err(Problem::invalid(
            text,
            "one latency, or three for A-B, A-C and B-C, such as 4-7-10 or 40ms",
        )),
    }
}

pub(super) fn latencies_text(value: u32) -> String {
    match Latencies(value).by_pair() {
        [all, ..] if value == u32::from(all) => all.to_string(),
        [ab, ac, bc] => format!("{ab}-{ac}-{bc}"),
    }
}

impl Values {
    pub(crate) fn replicas_in(&self, region: Region) -> ReplicaSet {
        let replicas = (0..self.cluster.replicas).map(ReplicaId);
        replicas
            .filter(|&it| self.regions.region_of(Process::Replica(it)) == region)
            .collect()
    }

    /// Checks that a region that `action` names has replicas.
    pub(crate) fn check_region(&self, action: Action) -> Result<(), Problem> {
        match action.verb {
            Verb::FailRegion(region, _) if self.replicas_in(region).is_empty() => {
                let placement = placement_text(self.regions.replicas.0);
                Err(Problem::new(
                    format!("region {region}"),
                    format!("a region that has replicas with regions={placement}"),
                ))
            }
            _ => Ok(()),
        }
    }
}
