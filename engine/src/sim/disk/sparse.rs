//! A paged sparse array. Most disk addresses are adjacent, so pages are cheaper than a B-tree.

use std::ops::Range;

use vsr::collections::VecMap;

/// Addresses per page.
const PAGE_LEN: u64 = 64;

pub(in crate::sim) struct SparseArray<T> {
    /// Pages by page number. Each ends at its highest address so far, and empty ones are removed.
    pages: VecMap<u64, Vec<Option<T>>>,
}

impl<T> Default for SparseArray<T> {
    fn default() -> Self {
        let pages = VecMap::new();
        Self { pages }
    }
}

impl<T> SparseArray<T> {
    pub(in crate::sim) fn get(&self, address: u64) -> Option<&T> {
        let page = self.pages.get(&(address / PAGE_LEN))?;
        page.get(offset_in_page(address))?.as_ref()
    }

    pub(in crate::sim) fn page_count(&self) -> usize {
        self.pages.len()
    }

    /// Returns the slot for `address`, allocating its page if needed.
    pub(in crate::sim) fn slot_mut(&mut self, address: u64) -> &mut Option<T> {
        let page = self.pages.entry(address / PAGE_LEN).or_default();
        while page.len() <= offset_in_page(address) {
            page.push(None);
        }
        &mut page[offset_in_page(address)]
    }

    pub(in crate::sim) fn remove(&mut self, address: u64) -> Option<T> {
        let number = address / PAGE_LEN;
        let page = self.pages.get_mut(&number)?;
        let value = page.get_mut(offset_in_page(address))?.take();
        if page.iter().all(Option::is_none) {
            self.pages.remove(&number);
        }
        value
    }

    /// Iterates over the values in a range, in address order.
    pub(in crate::sim) fn range(&self, range: Range<u64>) -> impl Iterator<Item = (u64, &T)> {
        let pages = self
            .pages
            .range(range.start / PAGE_LEN..range.end.div_ceil(PAGE_LEN));
        let slots = pages.flat_map(|(&number, page)| (number * PAGE_LEN..).zip(page));
        slots
            .filter(move |(address, _)| range.contains(address))
            .filter_map(|(address, value)| Some((address, value.as_ref()?)))
    }

    pub(in crate::sim) fn take_range(&mut self, range: Range<u64>) -> Self {
        let addresses: Vec<u64> = self.range(range).map(|(address, _)| address).collect();
        let mut taken = Self::default();
        for address in addresses {
            *taken.slot_mut(address) = self.remove(address);
        }
        taken
    }

    /// Inserts all values of `other`, overwriting existing ones.
    pub(in crate::sim) fn extend(&mut self, other: Self) {
        for (number, page) in other.pages {
            for (address, value) in (number * PAGE_LEN..).zip(page) {
                if value.is_some() {
                    *self.slot_mut(address) = value;
                }
            }
        }
    }
}

fn offset_in_page(address: u64) -> usize {
    (address % PAGE_LEN) as usize
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::prng::{Purpose, Rng};

    /// Returns an address in the first few pages or, occasionally, a distant one.
    fn random_address(rng: &mut Rng) -> u64 {
        let near = u64::from(rng.below(200));
        if rng.chance(100_000) {
            near << 40
        } else {
            near
        }
    }

    #[test]
    fn sparse_array_behaves_like_a_btree_map() {
        let mut rng = Rng::keyed(1, Purpose::Disk, [0, 0]);
        let (mut array, mut map) = (SparseArray::default(), BTreeMap::new());
        for value in 0..20_000_u32 {
            let address = random_address(&mut rng);
            match rng.below(20) {
                0 => {
                    let range = address..address + 90;
                    let taken = array.take_range(range.clone());
                    let expected: Vec<_> = map.extract_if(range.clone(), |_, _| true).collect();
                    let found = taken.range(0..u64::MAX);
                    let found: Vec<_> = found.map(|(address, &value)| (address, value)).collect();
                    assert_eq!(found, expected);
                    assert!(array.range(range).next().is_none());
                    if value % 2 == 0 {
                        array.extend(taken);
                        map.extend(expected);
                    }
                }
                1..8 => assert_eq!(array.remove(address), map.remove(&address)),
                _ => assert_eq!(
                    array.slot_mut(address).replace(value),
                    map.insert(address, value)
                ),
            }
            assert_eq!(array.get(address), map.get(&address));
        }
        assert!(
            array
                .range(0..u64::MAX)
                .eq(map.iter().map(|(&address, value)| (address, value)))
        );
        for address in map.into_keys() {
            array.remove(address);
        }
        assert!(array.pages.is_empty(), "empty pages are removed");
    }
}
