//! Compares the checker with brute force, and tests histories with many unknown outcomes.

use super::*;
use crate::prng::{Purpose, Rng};

/// A register. Request `[0]` reads, `[1, n]` writes n, and `[2, n]` adds n and returns the sum.
#[derive(Default)]
struct Register(u8);

impl Sequential for Register {
    type Undo = u8;

    fn apply(&mut self, operation: &Operation) -> Option<u8> {
        let before = self.0;
        let (after, reply) = match *operation.body {
            [1, n] => (n, 0),
            [2, n] => (before.wrapping_add(n), before.wrapping_add(n)),
            _ => (before, before),
        };
        let fits = match &operation.answered {
            Some((_, given)) => **given == [reply],
            None => true,
        };
        if fits {
            self.0 = after;
        }
        fits.then_some(before)
    }

    fn take_back(&mut self, before: u8) {
        self.0 = before;
    }

    fn digest(&self) -> u64 {
        u64::from(self.0)
    }
}

fn operation(client: u8, body: &[u8], invoked: u64, answered: Option<(u64, u8)>) -> Operation {
    Operation {
        client: ClientId(client),
        invoked,
        body: Rc::from(body),
        answered: answered.map(|(at, reply)| (at, Rc::from([reply]))),
        void_from: None,
        said: Op(0),
    }
}

fn check_history(history: &[Operation]) -> SearchResult {
    search(history, &mut Register::default(), 1_000_000)
}

/// Checks linearizability by trying every order, with every subset of the unanswered operations.
fn brute_force(history: &[Operation], done: &mut Vec<usize>, object: &mut Register) -> bool {
    let left = |done: &[usize]| -> Vec<usize> {
        (0..history.len())
            .filter(|index| !done.contains(index))
            .collect()
    };
    let rest = left(done);
    if rest.iter().all(|&index| history[index].answered.is_none()) {
        return true;
    }
    rest.iter().any(|&index| {
        let begins = history[index].invoked;
        let is_late = rest.iter().any(|&other| {
            history[other]
                .answered
                .as_ref()
                .is_some_and(|&(end, _)| end < begins)
        });
        let end = history[index].void_from.unwrap_or(u64::MAX);
        let is_void = done.iter().any(|&other| history[other].invoked > end);
        if is_late || is_void {
            return false;
        }
        let Some(undo) = object.apply(&history[index]) else {
            return false;
        };
        done.push(index);
        let fits = brute_force(history, done, object);
        done.pop();
        object.take_back(undo);
        fits
    })
}

/// Generates randomly overlapping operations with replies from a real order, some then corrupted.
fn random_history(seed: u64) -> Vec<Operation> {
    let mut rng = Rng::keyed(seed, Purpose::Workload, [1, 2]);
    let count = rng.between(1, 7);
    let mut object = Register::default();
    let mut history = Vec::new();
    for n in 0..count {
        let small = |rng: &mut Rng| u8::try_from(rng.below(3)).unwrap();
        let body = match rng.below(3) {
            0 => vec![0],
            1 => vec![1, small(&mut rng)],
            _ => vec![2, small(&mut rng)],
        };
        // Operation n takes effect at time 1000 + 100n, somewhere between its start and end.
        let effect = 1_000 + 100 * u64::from(n);
        let begin = effect - u64::from(rng.below(250));
        let end = effect + u64::from(rng.below(250));
        let bare = operation(0, &body, begin, None);
        let happens = rng.below(8) > 0;
        let before = object.0;
        if happens {
            object.apply(&bare);
        }
        let right = match body[0] {
            1 => 0,
            2 => object.0,
            _ => before,
        };
        let reply = if rng.below(3) == 0 {
            small(&mut rng)
        } else {
            right
        };
        let answered = (happens && rng.below(8) > 0).then_some((end, reply));
        let void_from = answered.is_none() && rng.below(2) == 0;
        history.push(Operation {
            void_from: void_from.then_some(end),
            ..operation(0, &body, begin, answered)
        });
    }
    history
}

#[test]
fn search_agrees_with_brute_force() {
    let (mut fit, mut unfit) = (0, 0);
    for seed in 0..2_000 {
        let history = random_history(seed);
        let expected = brute_force(&history, &mut Vec::new(), &mut Register::default());
        let found = check_history(&history);
        assert_eq!(found == SearchResult::Fits, expected, "{seed}: {history:?}");
        assert!(!matches!(found, SearchResult::GaveUp { .. }));
        if expected {
            fit += 1;
        } else {
            unfit += 1;
        }
    }
    assert!(fit > 400 && unfit > 400, "{fit} and {unfit}");
}

#[test]
fn stale_read_is_reported_as_not_linearizable() {
    let history = [
        operation(0, &[1, 7], 1, Some((2, 0))),
        operation(1, &[1, 8], 3, Some((4, 0))),
        operation(0, &[0], 5, Some((6, 7))),
        operation(1, &[0], 7, Some((8, 8))),
    ];
    let (longest, blocked) = (2, 2);
    assert_eq!(
        check_history(&history),
        SearchResult::FitsNot { longest, blocked }
    );
    let mut concurrent = history.clone();
    concurrent[2].invoked = 1;
    assert_eq!(check_history(&concurrent), SearchResult::Fits);
}

#[test]
fn operation_without_reply_may_take_effect_late_or_never() {
    let lost = operation(0, &[1, 9], 1, None);
    let read = |reply| operation(1, &[0], 50, Some((51, reply)));
    for reply in [0, 9] {
        assert_eq!(
            check_history(&[lost.clone(), read(reply)]),
            SearchResult::Fits
        );
    }
    let twice = [
        lost.clone(),
        operation(1, &[0], 50, Some((51, 0))),
        operation(1, &[0], 52, Some((53, 9))),
    ];
    assert_eq!(check_history(&twice), SearchResult::Fits);
    let back = [
        lost,
        operation(1, &[0], 50, Some((51, 9))),
        operation(1, &[0], 52, Some((53, 0))),
    ];
    assert!(matches!(check_history(&back), SearchResult::FitsNot { .. }));
}

#[test]
fn operation_cannot_take_effect_after_it_expires() {
    let read = |at, reply| operation(1, &[0], at, Some((at + 1, reply)));
    let lost = |void_from| Operation {
        void_from,
        ..operation(0, &[1, 9], 1, None)
    };
    let late = |void_from| check_history(&[lost(void_from), read(50, 0), read(60, 9)]);
    assert_eq!(late(None), SearchResult::Fits);
    assert_eq!(late(Some(55)), SearchResult::Fits);
    let (longest, blocked) = (2, 2);
    assert_eq!(late(Some(45)), SearchResult::FitsNot { longest, blocked });
}

#[test]
fn many_expired_operations_take_few_search_steps() {
    let mut history = Vec::new();
    let mut sum = 0_u8;
    for n in 0..1_000_u64 {
        let begin = n * 10;
        sum = sum.wrapping_add(u8::from(n % 3 == 0));
        history.push(Operation {
            void_from: Some(begin + 9),
            ..operation(0, &[2, 1], begin, None)
        });
        history.push(operation(1, &[0], begin + 5, Some((begin + 6, sum))));
    }
    let found = search(&history, &mut Register::default(), 10_000);
    assert_eq!(found, SearchResult::Fits);
}

#[test]
fn history_without_replies_is_linearizable() {
    assert_eq!(check_history(&[]), SearchResult::Fits);
    assert_eq!(
        check_history(&[operation(0, &[0], 1, None)]),
        SearchResult::Fits
    );
}

#[test]
fn search_gives_up_at_its_step_limit() {
    // Twelve additions without a reply, then a write whose reply no order can explain.
    let mut history: Vec<Operation> = (0..12)
        .map(|n| operation(n, &[2, 1 << (n % 8)], 1, None))
        .collect();
    history.push(operation(0, &[1, 0], 2, Some((3, 1))));
    let found = search(&history, &mut Register::default(), 100);
    assert_eq!(found, SearchResult::GaveUp { steps: 100 });
    assert!(matches!(
        check_history(&history),
        SearchResult::FitsNot { .. }
    ));
}

#[test]
fn long_history_takes_few_search_steps() {
    let mut history = Vec::new();
    let mut sum = 0_u8;
    for n in 0..4_000_u64 {
        sum = sum.wrapping_add(1);
        // Eight operations overlap at any time.
        let (begin, end) = (n * 10, n * 10 + 75);
        history.push(operation(0, &[2, 1], begin + 1, Some((end, sum))));
    }
    let found = search(&history, &mut Register::default(), 40_000);
    assert_eq!(found, SearchResult::Fits);
}
