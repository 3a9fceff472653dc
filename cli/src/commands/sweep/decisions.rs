//! Protocol coverage of a sweep: how many seeds reached each protocol branch, and the lowest one.

use std::fmt::Write as _;
use std::sync::LazyLock;

use engine::digest::checksum_bytes;
use engine::fuzz::ProtocolCoverage;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::output::summary::counted;

/// Identifies this build's list of coverage points, which the bits in a resume file index.
static LIST_ID: LazyLock<String> = LazyLock::new(|| {
    let names = Vec::from_iter(ProtocolCoverage::decisions()).join(" ");
    format!("{:08x}:", checksum_bytes(names.as_bytes()).0 >> 32)
});

/// The decisions that one seed reached, as a resume file stores them: the list's id, then a hex
/// digit for every four decisions. Empty in the files of earlier releases.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct DecisionSet(String);

impl DecisionSet {
    pub(crate) fn new(reached: &[bool]) -> Self {
        let digits = reached.chunks(4).filter_map(|four| {
            let bits = four.iter().rfold(0, |bits, &is| bits << 1 | u32::from(is));
            char::from_digit(bits, 16)
        });
        Self(LIST_ID.chars().chain(digits).collect())
    }

    /// Decodes the bits. Returns `None` if they are malformed or from another build's list.
    fn reached(&self) -> Option<Vec<bool>> {
        let count = ProtocolCoverage::decisions().count();
        let digits = self.0.strip_prefix(&*LIST_ID)?;
        let mut reached = Vec::new();
        for digit in digits.chars() {
            let bits = digit.to_digit(16)?;
            reached.extend([1, 2, 4, 8].map(|bit| bits & bit != 0));
        }
        reached.truncate(count);
        (digits.len() == count.div_ceil(4)).then_some(reached)
    }
}

struct Decision {
    name: &'static str,
    seeds: u64,
    lowest_seed: Option<u64>,
}

pub(crate) struct DecisionTotals {
    decisions: Vec<Decision>,
    /// Seeds whose coverage is unknown, because they panicked or another build ran them.
    unmeasured: u64,
}

impl Default for DecisionTotals {
    fn default() -> Self {
        let decisions = ProtocolCoverage::decisions().map(|name| Decision {
            name,
            seeds: 0,
            lowest_seed: None,
        });
        Self {
            decisions: decisions.collect(),
            unmeasured: 0,
        }
    }
}

impl DecisionTotals {
    pub(crate) fn add(&mut self, seed: u64, set: &DecisionSet) {
        let Some(reached) = set.reached() else {
            self.unmeasured += 1;
            return;
        };
        for (decision, _) in self.decisions.iter_mut().zip(reached).filter(|it| it.1) {
            decision.seeds += 1;
            decision.lowest_seed = Some(decision.lowest_seed.map_or(seed, |it| it.min(seed)));
        }
    }

    fn reached(&self) -> usize {
        self.decisions.iter().filter(|it| it.seeds > 0).count()
    }

    pub(crate) fn summary(&self) -> String {
        let (reached, all) = (self.reached(), self.decisions.len());
        let text = format!("{reached} of {all} protocol decisions reached");
        match self.unmeasured {
            0 => text,
            seeds => format!("{text}; no data for {}", counted(seeds, "seed", "seeds")),
        }
    }

    /// Lists every coverage point, rarest last, so that those stay on the screen.
    pub(crate) fn text(&self) -> String {
        let mut decisions = Vec::from_iter(&self.decisions);
        decisions.sort_by_key(|it| (std::cmp::Reverse(it.seeds), it.name));
        let mut text = format!("protocol coverage {}\n", self.summary());
        for decision in decisions {
            let seeds = counted(decision.seeds, "seed", "seeds");
            let result = match decision.lowest_seed {
                Some(seed) => format!("{seeds}, first in seed {seed}"),
                None => "never reached".to_owned(),
            };
            writeln!(text, "  {:<42} {result}", decision.name).expect("a string takes any text");
        }
        text
    }

    pub(crate) fn json(&self) -> Value {
        let decisions = self.decisions.iter().map(|it| {
            let seed = it.lowest_seed.map(|seed| seed.to_string());
            (
                it.name.to_owned(),
                json!({ "seeds": it.seeds, "seed": seed }),
            )
        });
        let unreached = self.decisions.iter().filter(|it| it.seeds == 0);
        json!({
            "reached": self.reached(),
            "total": self.decisions.len(),
            "unreached": unreached.map(|it| it.name).collect::<Vec<_>>(),
            "seeds_without_data": self.unmeasured,
            "decisions": decisions.collect::<Map<_, _>>(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn coverage_from_another_build_is_not_counted() {
        let indexes = 0..ProtocolCoverage::decisions().count();
        let reached: Vec<bool> = indexes.map(|index| index % 3 == 0).collect();
        let set = DecisionSet::new(&reached);
        assert_eq!(set.reached(), Some(reached));
        let cut = &set.0[..set.0.len() - 1];
        let mut totals = DecisionTotals::default();
        for text in ["", cut, &format!("{cut}é"), &format!("0{}", set.0)] {
            totals.add(1, &DecisionSet(text.to_owned()));
        }
        assert_eq!((totals.reached(), totals.unmeasured), (0, 4));
    }
}
