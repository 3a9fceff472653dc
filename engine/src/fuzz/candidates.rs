//! Shrinking candidates other than removing user actions: default settings, a shorter story,
//! earlier actions, a smaller cluster. The shrinker tests which of them still fail.

use vsr::ids::Tick;

use crate::scenario::{Cluster, PacketName, Run, Setting, Story, TimedAction, Verb, Workload};

/// Returns candidates with the chosen settings reset to their defaults: first all at once, then one
/// at a time.
pub(super) fn default_settings(run: &Run, is_chosen: fn(Setting) -> bool) -> Vec<Run> {
    let defaults = Run::default();
    let changed: Vec<Setting> = Setting::all()
        .filter(|&setting| is_chosen(setting) && setting.read(run) != setting.read(&defaults))
        .filter(|&setting| setting != Setting::Load || run.workload.load_per_million > 0)
        .collect();
    let reset = |settings: &[Setting]| {
        let mut candidate = run.clone();
        for setting in settings {
            setting.write(setting.read(&defaults), &mut candidate);
        }
        candidate
    };
    let mut candidates = Vec::new();
    if changed.len() > 1 {
        candidates.push(reset(&changed));
    }
    candidates.extend(changed.iter().map(|&setting| reset(&[setting])));
    candidates
}

/// Returns candidates without the story, and then without one of its actions.
pub(super) fn shorter_stories(run: &Run) -> Vec<Run> {
    let actions = run.story.actions();
    if actions.is_empty() {
        return Vec::new();
    }
    let with = |story: Story| Run {
        story,
        ..run.clone()
    };
    let mut candidates = vec![with(Story::default())];
    for index in (0..actions.len()).rev() {
        let mut remaining = actions.to_vec();
        remaining.remove(index);
        candidates.push(with(Story::custom(remaining)));
    }
    candidates
}

/// Returns candidates that move the action at `index`, and all later ones, to an earlier tick.
/// The first action stays after `start`.
pub(super) fn shorter_gaps(
    actions: &[TimedAction],
    index: usize,
    start: Tick,
) -> Vec<Vec<TimedAction>> {
    let before = index
        .checked_sub(1)
        .map_or(start, |before| actions[before].tick);
    let gap = actions[index].tick.0 - before.0;
    let mut candidates = Vec::new();
    for less in [gap.saturating_sub(1), gap / 2, gap / 4, gap / 16] {
        if less > 0 {
            candidates.push(moved_earlier(actions, index, less));
        }
    }
    candidates
}

/// Returns the actions `kept`, of `all`, with their packets renumbered. A duplicate takes a number on its link, so
/// without it the packets that are sent later have lower ones.
pub(super) fn renumber_packets(all: &[TimedAction], kept: &[TimedAction]) -> Vec<TimedAction> {
    let is_removed_dup =
        |it: &&TimedAction| matches!(it.action.verb, Verb::Dup(_)) && !kept.contains(it);
    let removed = Vec::from_iter(all.iter().filter(is_removed_dup));
    let mut renumbered = kept.to_vec();
    for act in renumbered.iter_mut().filter(|_| !removed.is_empty()) {
        let Some(name) = packet_of(&mut act.action.verb) else {
            continue;
        };
        let named = |it: &TimedAction| packet_of(&mut { it.action.verb }).copied();
        // A packet is first named soon after it is sent.
        let sent = all
            .iter()
            .find(|it| named(it) == Some(*name))
            .map(|it| it.tick);
        let is_earlier = |it: &&&TimedAction| {
            let is_on_link = |dup: PacketName| {
                (dup.from, dup.to) == (name.from, name.to) && dup.number < name.number
            };
            Some(it.tick) < sent && named(it).is_some_and(is_on_link)
        };
        name.number = name
            .number
            .saturating_sub(removed.iter().filter(is_earlier).count() as u64)
            .max(1);
    }
    renumbered
}

fn packet_of(verb: &mut Verb) -> Option<&mut PacketName> {
    match verb {
        Verb::Drop(name) | Verb::Dup(name) | Verb::Deliver(name) | Verb::DelayPacket(name, _) => {
            Some(name)
        }
        _ => None,
    }
}

/// Moves the action at `index`, and all later ones, `ticks` earlier.
pub(super) fn moved_earlier(actions: &[TimedAction], index: usize, ticks: u64) -> Vec<TimedAction> {
    let mut moved = actions.to_vec();
    for action in &mut moved[index..] {
        action.tick = Tick(action.tick.0 - ticks);
    }
    moved
}

/// Returns candidates with fewer topic partitions, clients or replicas, smallest first. A candidate
/// whose actions refer to a removed one fails validation when it is run.
pub(super) fn smaller_clusters(run: &Run) -> Vec<Run> {
    let cluster = run.cluster;
    let of = |cluster: Cluster| {
        let mut candidate = run.clone();
        candidate.cluster = cluster;
        // The members lose the removed replicas, and the setting goes with the last spare.
        let all = (1 << cluster.replicas) - 1;
        let members = Setting::Members.read(run) & all;
        Setting::Members.write(if members == all { 0 } else { members }, &mut candidate);
        candidate
    };
    let fewer_partitions = (1..cluster.partitions).map(|partitions| Cluster {
        partitions,
        ..cluster
    });
    let fewer_clients = (1..cluster.clients).map(|clients| Cluster { clients, ..cluster });
    let fewer_replicas = (1..cluster.replicas).map(|replicas| Cluster {
        replicas,
        ..cluster
    });
    fewer_partitions
        .chain(fewer_clients)
        .chain(fewer_replicas)
        .map(of)
        .collect()
}

pub(super) fn fewer_shards(run: &Run) -> Vec<Run> {
    let fewer = (1..run.shards.count).map(|count| {
        let mut candidate = run.clone();
        candidate.shards.count = count;
        candidate
    });
    fewer.collect()
}

/// Returns candidates that each re-enable one disabled rule.
pub(super) fn fewer_mutations(run: &Run) -> Vec<Run> {
    let fewer = run.mutations.iter().map(|mutation| {
        let mut candidate = run.clone();
        candidate.mutations = run.mutations.with(mutation, false);
        candidate
    });
    fewer.collect()
}

pub(super) fn lower_load(run: &Run) -> Vec<Run> {
    let load = run.workload.load_per_million;
    [0, load / 4]
        .into_iter()
        .filter(|&less| less < load && less != Workload::default().load_per_million)
        .map(|load_per_million| {
            let mut candidate = run.clone();
            candidate.workload.load_per_million = load_per_million;
            candidate
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::decode;

    #[test]
    fn removing_a_duplicate_lowers_the_numbers_of_later_packets_on_its_link() {
        let acts = |text: &str| {
            crate::scenario::decode(&format!("v=1&act={text}"))
                .unwrap()
                .acts
        };
        let all = acts(
            "5.dup.0to1.3_5.delay-packet.0to1.4.900_9.delay-packet.0to1.8.900_9.drop.0to2.8_20.dup.0to1.4",
        );
        let expected =
            acts("5.delay-packet.0to1.4.900_9.delay-packet.0to1.7.900_9.drop.0to2.8_20.dup.0to1.4");
        assert_eq!(renumber_packets(&all, &all[1..]), expected);
    }

    #[test]
    fn smaller_clusters_have_valid_members() {
        let smaller = smaller_clusters(&decode("v=1&replicas=5&members=013").unwrap());
        assert!(smaller.iter().all(|run| run.validate().is_ok()));
        let members = smaller.iter().map(|run| Setting::Members.read(run));
        assert_eq!(Vec::from_iter(members), [0, 0, 0b11, 0b1011]);
    }

    #[test]
    fn fewer_shards_are_tried_from_one_up() {
        let run = decode("v=1&shards=4").unwrap();
        let counts: Vec<u8> = fewer_shards(&run)
            .iter()
            .map(|run| run.shards.count)
            .collect();
        assert_eq!(counts, [1, 2, 3]);
        assert!(fewer_shards(&Run::default()).is_empty());
        assert!(
            default_settings(&run, |_| true)
                .iter()
                .any(|run| run.shards.count == 1)
        );
    }
}
