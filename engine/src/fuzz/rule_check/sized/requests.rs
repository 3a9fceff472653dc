//! The situations of the `new-request` rule.

use std::ops::RangeInclusive;
use std::slice;

use super::{Question, REQUEST_MAX, RUN_SIZE_MAX, Situation, Size, UNBOUNDED, warm_up};
use crate::fuzz::rule_check::cases::script;

pub(super) const SITUATIONS: &[&dyn Situation] = &[
    &NextRequest,
    &LateCopy,
    &NewSession,
    &InheritedSession,
    &SkippedNumbers,
];

/// How much higher each process of a client starts its request numbers.
const PROCESS_NUMBERS: u64 = 1_000;

fn respawns(count: u64) -> String {
    " a0.respawn.c0".repeat(count as usize)
}

/// The respawns that start C0's numbers within a thousand of this request, and the writes that lead up to it.
fn until_request(request: u64) -> (String, String) {
    let earlier = request - 1;
    (
        respawns(earlier / PROCESS_NUMBERS),
        warm_up(earlier % PROCESS_NUMBERS),
    )
}

/// Lets a delayed packet be overtaken.
fn unordered(actions: &str) -> String {
    script(3, 1, actions).replace("&ordered=yes", "")
}

/// A delay that outlasts this many writes.
fn delay_over(writes: u64) -> u64 {
    1_000 + 15 * writes
}

/// A request follows `last`.
struct NextRequest;

impl Situation for NextRequest {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        const { slice::from_ref(&(1..=UNBOUNDED)) }
    }

    fn run_size_max(&self) -> u64 {
        REQUEST_MAX
    }

    fn question(&self, [last, ..]: Size) -> Question {
        Question::Request([last + 1, last])
    }

    fn link(&self, [last, ..]: Size) -> Option<String> {
        (last < REQUEST_MAX).then(|| {
            let (respawns, earlier) = until_request(last);
            let actions = format!("{respawns} {earlier} a0.warm.1 a0.send.c0.plum a0.expect-reply");
            script(3, 1, &actions)
        })
    }
}

/// The first copy of a request arrives after its retry and `later` other requests have been executed.
struct LateCopy;

impl Situation for LateCopy {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        &[1..=UNBOUNDED, 0..=UNBOUNDED]
    }

    fn question(&self, [request, later, ..]: Size) -> Question {
        Question::Request([request, request + later])
    }

    fn link(&self, [request, later, ..]: Size) -> Option<String> {
        (request + later <= REQUEST_MAX && later <= RUN_SIZE_MAX).then(|| {
            let (respawns, earlier) = until_request(request);
            let (delay, later) = (delay_over(later), warm_up(later));
            unordered(&format!(
                "{respawns} a100.expect-session-c0 {earlier} a0.delay.c0to0.{delay} a0.send.c0.rent \
                 a30.delay.c0to0.0 a0.expect-reply {later} a{delay}.expect-same-log"
            ))
        })
    }
}

/// The first request of a client that has had `processes` earlier ones.
struct NewSession;

impl Situation for NewSession {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        const { slice::from_ref(&(0..=UNBOUNDED / PROCESS_NUMBERS)) }
    }

    fn question(&self, [processes, ..]: Size) -> Question {
        Question::Request([processes * PROCESS_NUMBERS + 1, 0])
    }

    fn link(&self, [processes, ..]: Size) -> Option<String> {
        (processes * PROCESS_NUMBERS < REQUEST_MAX).then(|| {
            let actions = format!("{} a0.send.c0.plum a0.expect-reply", respawns(processes));
            script(3, 1, &actions)
        })
    }
}

/// A late reply to its predecessor's first registration gives a new process that session, so its numbers skip.
struct InheritedSession;

impl Situation for InheritedSession {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        // After more replies, a new process would skip further.
        const WRITES_MAX: u64 = PROCESS_NUMBERS - 10;
        const PROCESSES_MAX: u64 = UNBOUNDED / PROCESS_NUMBERS;
        &[1..=WRITES_MAX, 1..=PROCESSES_MAX, 1..=PROCESSES_MAX]
    }

    fn question(&self, [writes, before, after, _]: Size) -> Question {
        let request = (before + after) * PROCESS_NUMBERS + 1;
        Question::Request([request, before * PROCESS_NUMBERS + writes])
    }

    fn link(&self, [writes, before, after, _]: Size) -> Option<String> {
        ((before + after) * PROCESS_NUMBERS < REQUEST_MAX).then(|| {
            let (before, after) = (respawns(before), respawns(after));
            let (delay, writes) = (delay_over(writes), warm_up(writes));
            unordered(&format!(
                "{before} a0.delay.0toc0.{delay} a50.delay.0toc0.0 a0.expect-session-c0 {writes} \
                 a0.filter.c0to012.Request {after} a{delay}.heal a0.send.c0.plum a0.expect-reply"
            ))
        })
    }
}

/// Requests that bypass the log use up numbers. No script can choose how many.
struct SkippedNumbers;

impl Situation for SkippedNumbers {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        &[0..=UNBOUNDED, 1..=UNBOUNDED]
    }

    fn question(&self, [last, skipped, ..]: Size) -> Question {
        Question::Request([last + skipped + 1, last])
    }

    fn link(&self, _: Size) -> Option<String> {
        None
    }
}
