//! Milder variants of an action for the shrinker to try, such as a shorter or one-way fault.

use vsr::ids::Process;

use crate::process_set::ProcessSet;
use crate::scenario::{Action, Links, Skew, Verb, WalPart};

/// Returns milder variants of an action, mildest first where they can be ordered.
pub(super) fn milder_variants(action: Action) -> Vec<Action> {
    let verbs = match action.verb {
        Verb::Clog(links, ticks) => {
            let shorter = smaller_values(ticks).into_iter();
            let fewer = smaller_link_sets(links)
                .into_iter()
                .map(move |links| (links, ticks));
            let clogs = shorter.map(|ticks| (links, ticks)).chain(fewer);
            clogs
                .map(|(links, ticks)| Verb::Clog(links, ticks))
                .collect()
        }
        Verb::Delay(links, ticks) => {
            let shorter = smaller_values(ticks).into_iter();
            shorter.map(|ticks| Verb::Delay(links, ticks)).collect()
        }
        Verb::Cut(sides) => {
            let back = Links {
                from: sides.to,
                to: sides.from,
            };
            let one_way = [Verb::Mute(sides), Verb::Mute(back)].into_iter();
            one_way
                .chain(smaller_link_sets(sides).into_iter().map(Verb::Cut))
                .collect()
        }
        Verb::Mute(sides) => smaller_link_sets(sides)
            .into_iter()
            .map(Verb::Mute)
            .collect(),
        Verb::Corrupt(replica, op, WalPart::Both) => [WalPart::Prepare, WalPart::Header]
            .into_iter()
            .map(|part| Verb::Corrupt(replica, op, part))
            .collect(),
        Verb::Slow(replica, factor) => {
            let quicker = smaller_values(factor).into_iter();
            quicker.map(|factor| Verb::Slow(replica, factor)).collect()
        }
        Verb::Skew(replica, skew) => milder_skews(skew)
            .map(|skew| Verb::Skew(replica, skew))
            .collect(),
        Verb::Warm(writes) => smaller_values(writes).into_iter().map(Verb::Warm).collect(),
        _ => Vec::new(),
    };
    let group = action.group;
    let verbs: Vec<Verb> = verbs;
    verbs
        .into_iter()
        .map(|verb| Action { verb, group })
        .collect()
}

/// Returns the clock skew without its drift, without its offset, and with both divided by ten.
fn milder_skews(skew: Skew) -> impl Iterator<Item = Skew> {
    let Skew {
        offset_ms,
        drift_ppm,
    } = skew;
    [
        (offset_ms, 0),
        (0, drift_ppm),
        (offset_ms / 10, drift_ppm / 10),
    ]
    .map(|(offset_ms, drift_ppm)| Skew {
        offset_ms,
        drift_ppm,
    })
    .into_iter()
    .filter(move |&milder| milder != skew && milder != Skew::default())
}

/// Returns smaller positive values in ascending order: 1, then growing fractions of `ticks`.
fn smaller_values(ticks: u32) -> Vec<u32> {
    let mut shorter: Vec<u32> = [1, ticks / 8, ticks / 4, ticks / 2, ticks - ticks / 4]
        .into_iter()
        .filter(|&less| less > 0 && less < ticks)
        .collect();
    shorter.dedup();
    shorter
}

/// Returns the link sets that result from removing one process from either side.
pub(super) fn smaller_link_sets(links: Links) -> Vec<Links> {
    let without = |set: ProcessSet, one: Process| -> ProcessSet {
        set.iter().filter(|&process| process != one).collect()
    };
    let from = links.from.iter().map(|one| Links {
        from: without(links.from, one),
        to: links.to,
    });
    let to = links.to.iter().map(|one| Links {
        from: links.from,
        to: without(links.to, one),
    });
    from.chain(to)
        .filter(|links| !links.from.is_empty() && !links.to.is_empty())
        .filter(|links| links.iter().next().is_some())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variants_of(text: &str) -> Vec<String> {
        let action = Action::from_text(text).unwrap();
        milder_variants(action)
            .iter()
            .map(Action::to_string)
            .collect()
    }

    #[test]
    fn milder_action_variants_are_valid_and_smaller() {
        assert_eq!(
            variants_of("clog.0to1.40"),
            [
                "clog.0to1.1",
                "clog.0to1.5",
                "clog.0to1.10",
                "clog.0to1.20",
                "clog.0to1.30"
            ]
        );
        assert_eq!(variants_of("cut.0-1"), ["mute.0-1", "mute.1-0"]);
        assert_eq!(variants_of("mute.01-2"), ["mute.1-2", "mute.0-2"]);
        assert_eq!(
            variants_of("skew.1.m500.d20"),
            ["skew.1.m500", "skew.1.0.d20", "skew.1.m50.d2"]
        );
        assert_eq!(variants_of("skew.1.5"), [""; 0]);
        assert_eq!(variants_of("clog.0to1.1"), [""; 0]);
        assert_eq!(variants_of("crash.1"), [""; 0]);
    }
}
