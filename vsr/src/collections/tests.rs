//! Compares the collections with the standard library's on random input.

use std::collections::{BTreeMap, BTreeSet};

use super::{VecMap, VecSet, sort_by_key};
use crate::prng::Rng;

const PURPOSE: u64 = 14;

#[test]
fn sorting_matches_the_stable_sort() {
    let mut rng = Rng::keyed(1, PURPOSE, [0, 0]);
    for len in 0..100 {
        let mut items: Vec<_> = (0..len).map(|index| (rng.below(9), index)).collect();
        let mut expected = items.clone();
        expected.sort_by_key(|item| item.0);
        sort_by_key(&mut items, |item| item.0);
        assert_eq!(items, expected);
    }
}

#[test]
fn the_map_matches_a_btree() {
    let mut rng = Rng::keyed(2, PURPOSE, [0, 0]);
    let (mut map, mut model) = (VecMap::new(), BTreeMap::new());
    for value in 0..5_000 {
        let key = rng.below(30);
        let end = key + rng.below(5);
        match rng.below(12) {
            0 => assert_eq!(map.remove(&key), model.remove(&key)),
            1 => assert_eq!(map.pop_first(), model.pop_first()),
            2 => assert!(map.split_off(&key).into_iter().eq(model.split_off(&key))),
            3 => assert!(
                map.drain(key..end)
                    .eq(model.extract_if(key..end, |_, _| true))
            ),
            4 => assert_eq!(
                map.entry(key).or_insert(value),
                model.entry(key).or_insert(value)
            ),
            _ => assert_eq!(map.insert(key, value), model.insert(key, value)),
        }
        assert_eq!(map.get(&end), model.get(&end));
        assert!(map.range(key..=end).eq(model.range(key..=end)));
        assert!(map.iter().eq(&model));
    }
}

#[test]
fn the_set_matches_a_btree() {
    let mut rng = Rng::keyed(3, PURPOSE, [0, 0]);
    let (mut set, mut model) = (VecSet::new(), BTreeSet::new());
    for _ in 0..500 {
        let (added, removed) = (rng.below(20), rng.below(20));
        assert_eq!(set.insert(added), model.insert(added));
        assert_eq!(set.remove(&removed), model.remove(&removed));
        assert_eq!(set.last(), model.last());
        assert!(set.iter().eq(&model));
    }
}
