//! Ordered collections and sorting that compile to little code.
//!
//! The standard B-tree and sorts add 5 to 15 kB of wasm for each type they are used with. Our
//! maps are small or grow at the end, so sorted vectors perform just as well. Use
//! `BTreeMap` for a large map with random insertions.

mod map;
mod set;
#[cfg(test)]
mod tests;

pub use map::VecMap;
pub use set::VecSet;

/// A stable sort whose algorithm is compiled once for all item types.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |a, b| key(a).cmp(&key(b)));
}

pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> std::cmp::Ordering) {
    for (a, b) in swaps_to_sort(items.len(), &|a, b| compare(&items[a], &items[b])) {
        items.swap(a, b);
    }
}

#[inline(never)]
fn swaps_to_sort(
    len: usize,
    compare: &dyn Fn(usize, usize) -> std::cmp::Ordering,
) -> Vec<(usize, usize)> {
    let mut swaps = Vec::new();
    if (1..len).all(|index| compare(index - 1, index).is_le()) {
        return swaps;
    }
    let mut sources: Vec<usize> = (0..len).collect();
    sources.sort_by(|&a, &b| compare(a, b));
    // Follow each cycle of the permutation, marking its indices as done.
    for start in 0..len {
        let mut index = start;
        loop {
            let source = std::mem::replace(&mut sources[index], index);
            if source == start {
                break;
            }
            swaps.push((index, source));
            index = source;
        }
    }
    swaps
}

/// Returns the indices of the set bits, in ascending order.
pub fn set_bit_indices(mut bits: u32) -> impl Iterator<Item = u8> {
    std::iter::from_fn(move || {
        let index = u8::try_from(bits.trailing_zeros()).ok()?;
        (bits != 0).then(|| {
            bits &= bits - 1;
            index
        })
    })
}
