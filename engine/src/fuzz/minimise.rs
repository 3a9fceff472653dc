//! Delta debugging: reduces a list to a minimal sublist that still reproduces a failure.

/// Removes chunks of `parts`, largest first, as long as `reproduces` returns `Some(true)` for the
/// remainder. Stops when at most `enough` parts remain, when no single part can be removed, or as
/// soon as `reproduces` returns `None`.
pub(super) fn delta_debug<T: Clone>(
    mut parts: Vec<T>,
    enough: usize,
    mut reproduces: impl FnMut(&[T]) -> Option<bool>,
) -> Vec<T> {
    let mut size = parts.len();
    while size > 0 && parts.len() > enough {
        let mut has_dropped = false;
        let mut end = parts.len();
        while end > 0 && parts.len() > enough {
            let begin = end.saturating_sub(size);
            let mut remaining = parts.clone();
            remaining.drain(begin..end);
            match reproduces(&remaining) {
                Some(true) => {
                    parts = remaining;
                    has_dropped = true;
                }
                Some(false) => {}
                None => return parts,
            }
            end = begin;
        }
        if size > 1 {
            size = size.div_ceil(2).min(parts.len().max(1));
        } else if !has_dropped {
            break;
        }
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_exactly_the_required_elements() {
        for needed in [vec![], vec![0], vec![99], vec![3, 50, 51], vec![1, 2, 97]] {
            let mut calls = 0;
            let remaining = delta_debug((0..100).collect(), 0, |parts: &[i32]| {
                calls += 1;
                Some(needed.iter().all(|part| parts.contains(part)))
            });
            assert_eq!(remaining, needed);
            assert!(calls < 120, "{calls} calls for {needed:?}");
        }
    }

    #[test]
    fn keeps_one_of_two_interchangeable_elements() {
        let either = |parts: &[i32]| Some(parts.contains(&4) || parts.contains(&60));
        assert_eq!(delta_debug((0..100).collect(), 0, either).len(), 1);
    }

    #[test]
    fn stops_when_the_predicate_returns_none() {
        let mut calls = 0;
        let remaining = delta_debug((0..100).collect(), 0, |_: &[i32]| {
            calls += 1;
            (calls < 3).then_some(calls == 2)
        });
        assert_eq!((calls, remaining.len()), (3, 50));
    }

    #[test]
    fn stops_when_the_list_is_short_enough() {
        let remaining = delta_debug((0..100).collect(), 10, |parts: &[i32]| {
            Some(parts.contains(&7))
        });
        assert!(
            remaining.len() <= 10 && remaining.contains(&7),
            "{remaining:?}"
        );
    }
}
