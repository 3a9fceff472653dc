//! The situations of the `log` rule. In each, three replicas share `ops` ops that were written in `view`, and a last
//! view change chooses between two logs.

use std::ops::RangeInclusive;

use super::{Log, Question, RUN_SIZE_MAX, Situation, Size, UNBOUNDED, warm_up};
use crate::fuzz::rule_check::cases::{carry_op, each, primaries_from, script};

pub(super) const SITUATIONS: &[&dyn Situation] = &[
    &OneView(Commits::OneBehind),
    &OneView(Commits::Known),
    &OneView(Commits::NeededRestarts),
    &OneView(Commits::RivalRestarts),
    &StaleOps,
    &MissedView::WritesAfter,
    &MissedView::WritesBefore,
    &CarriedOp,
];

/// Two such counts of views, and the few that a script adds, still fit in a view number.
const VIEWS: u64 = (u32::MAX / 2 - 8) as u64;

/// The URL of a run whose `actions` follow the shared ops. `None` if the logs or views of `question` exceed the limit.
fn link(
    question: &Question,
    clients: u8,
    [ops, view, ..]: Size,
    actions: impl FnOnce() -> String,
) -> Option<String> {
    let Question::Logs { needed, rival } = question else {
        return None;
    };
    let mut values = needed.values.iter().chain(&rival.values);
    values.all(|&it| it <= RUN_SIZE_MAX).then(|| {
        // Each client's registration is an op too.
        let (rounds, rest) = (ops / u64::from(clients) - 1, ops % u64::from(clients));
        let start = format!(
            "{} {} {} a0.expect-commit-{ops} a0.expect-same-log",
            step_down(0, view),
            warm_up(rounds),
            " a0.write.c0 a0.expect-reply".repeat(rest as usize),
        );
        script(3, clients, &format!("{start} {}", actions()))
    })
}

/// With no checkpoint, a restart takes a commit number back to that of the last view change.
fn without_checkpoint(link: String, length: u64) -> String {
    format!("{link}&slots={}", 4 * length + 32)
}

/// The primary of view `from` steps down, and view `to` starts.
fn step_down(from: u64, to: u64) -> String {
    if from == to {
        return String::new();
    }
    let ([old, ..], [new, next, _]) = (primaries_from(from), primaries_from(to));
    format!(
        "a20.step-down.{old} {} a0.expect-r{new}-primary-v{to} a0.expect-view-{to} a0.expect-r{next}-normal-v{to} \
         a20.expect-same-log",
        fail_views(from, to, [new, next])
    )
}

/// The view changes between `from` and `to` time out quickly, so the URL's length does not depend on their number.
fn fail_views(from: u64, to: u64, [one, other]: [u8; 2]) -> String {
    let (last_failed, ticks) = (to - 1, 20_000 + 30 * (to - from));
    if last_failed == from {
        return String::new();
    }
    format!(
        "a0.filter.012to012.DoViewChange a0.set.view-change-wait.1 a0.expect-r{one}-view-{last_failed}.{ticks} \
         a0.expect-r{other}-view-{last_failed}.100 a0.set.view-change-wait.500 a0.expect-r{one}-view-{to}.9000 \
         a0.filter.012to012.none"
    )
}

/// C0 completes `writes` writes while `absent` is cut off. The last is “plum”.
fn write_without(absent: u8, writes: u64) -> String {
    let plum = "a0.send.c0.plum a0.expect-reply";
    match writes - 1 {
        0 => plum.to_owned(),
        // A warm-up would wait for a running replica.
        earlier => format!(
            "a0.pause.{absent} {} a0.resume.{absent} {plum}",
            warm_up(earlier)
        ),
    }
}

/// What the two backups know to be committed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Commits {
    /// The primary crashes before a heartbeat has announced its last commit.
    OneBehind,
    Known,
    NeededRestarts,
    RivalRestarts,
}

/// `later` views after the shared ops, one backup misses some writes, and then the primary crashes.
struct OneView(Commits);

impl OneView {
    /// The primary, the backup that has the writes, and the one that misses them and would win a tie.
    fn roles(view: u64) -> [u8; 3] {
        let [primary, next, last] = primaries_from(view);
        [primary, next.min(last), next.max(last)]
    }
}

impl Situation for OneView {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        &[2..=UNBOUNDED, 0..=VIEWS, 1..=UNBOUNDED, 0..=VIEWS]
    }

    fn question(&self, [ops, view, missed, later]: Size) -> Question {
        let (length, last_view) = (ops + missed, view + later);
        let [_, needed, rival] = Self::roles(last_view);
        // What the last view change made durable: the shared ops, or before them, C0's registration.
        let restarted = if later > 0 { ops } else { view.min(1) };
        let (commit, rivals_commit) = match self.0 {
            Commits::OneBehind => (length - 1, ops),
            Commits::Known => (length, ops),
            Commits::NeededRestarts => (restarted, ops),
            Commits::RivalRestarts => (length, restarted),
        };
        Question::Logs {
            needed: Log {
                replica: needed,
                values: [length, last_view, last_view, commit],
            },
            rival: Log {
                replica: rival,
                values: [ops, last_view, view, rivals_commit],
            },
        }
    }

    fn link(&self, size @ [ops, view, missed, later]: Size) -> Option<String> {
        let [primary, needed, rival] = Self::roles(view + later);
        let [_, next, _] = primaries_from(view + later);
        // With thousands of ops, the default timeout would end the view change before the restarted replica wins it.
        let restart = |replica| {
            format!("a0.set.view-change-wait.9000 a0.crash.{replica} a1.restart.{replica}")
        };
        let (pause, restart) = match self.0 {
            Commits::OneBehind => (0, String::new()),
            Commits::Known => (60, String::new()),
            Commits::NeededRestarts => (0, restart(needed)),
            Commits::RivalRestarts => (60, restart(rival)),
        };
        let link = link(&self.question(size), 1, size, || {
            format!(
                "{} a0.cut.{primary}-{rival} {} a{pause}.crash.{primary} \
                 a0.filter.{needed}{rival}to{needed}{rival}.RequestStartView {restart} \
                 a0.expect-r{next}-primary.20000 a0.expect-same-log.20000",
                step_down(view, view + later),
                write_without(rival, missed),
            )
        })?;
        Some(match restart.is_empty() {
            true => link,
            false => without_checkpoint(link, ops + missed),
        })
    }
}

/// The primary of `view` is cut off, and the others go on to `later` views after it. That view's primary crashes.
struct Deposed {
    old: u8,
    new: u8,
    survivor: u8,
    view: u64,
    last_view: u64,
}

impl Deposed {
    fn new(view: u64, later: u64) -> Self {
        let ([old, next, last], [new, ..]) = (primaries_from(view), primaries_from(view + later));
        Self {
            old,
            new,
            survivor: if new == next { last } else { next },
            view,
            last_view: view + later,
        }
    }

    /// The old primary cannot start a view while it is cut off.
    fn is_possible(&self) -> bool {
        self.new != self.old
    }

    fn start_view(&self) -> String {
        let Self {
            new,
            survivor,
            last_view,
            ..
        } = *self;
        format!(
            "{} a0.expect-r{new}-primary-v{last_view} a0.expect-r{survivor}-normal-v{last_view}",
            fail_views(self.view, last_view, [new, survivor])
        )
    }

    /// The old primary returns, but cannot catch up before the view change. Its timeout may have backed off.
    fn crash_and_join(&self) -> String {
        let Self {
            old, new, survivor, ..
        } = *self;
        format!(
            "a0.crash.{new} a0.filter.{old}to{survivor}.RequestStartView a0.join.{old}-{survivor} \
             a0.expect-new-view.20000 a0.expect-same-log.20000"
        )
    }
}

/// The deposed primary has prepared `stale` ops that never commit, and the new view commits one.
struct StaleOps;

impl StaleOps {
    /// Each has a request in flight, and its next process adds a registration.
    const STRANDED_CLIENTS_MAX: u64 = 7;
}

impl Situation for StaleOps {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        const STALE_MAX: u64 = 2 * StaleOps::STRANDED_CLIENTS_MAX;
        // Every client registers and writes once.
        const OPS_MIN: u64 = STALE_MAX + 2;
        &[OPS_MIN..=UNBOUNDED, 0..=VIEWS, 2..=STALE_MAX, 1..=VIEWS]
    }

    fn question(&self, [ops, view, stale, later]: Size) -> Question {
        let deposed = Deposed::new(view, later);
        Question::Logs {
            needed: Log {
                replica: deposed.survivor,
                values: [ops + 1, view + later, view + later, ops],
            },
            rival: Log {
                replica: deposed.old,
                values: [ops + stale, view, view, ops],
            },
        }
    }

    fn is_possible(&self, [_, view, _, later]: Size) -> bool {
        Deposed::new(view, later).is_possible()
    }

    fn link(&self, size @ [ops, view, stale, later]: Size) -> Option<String> {
        let deposed = Deposed::new(view, later);
        let Deposed {
            old, new, survivor, ..
        } = deposed;
        let stranded = stale.min(Self::STRANDED_CLIENTS_MAX) as u8;
        let link = link(&self.question(size), stranded + 1, size, || {
            format!(
                "a0.cut.{old}{}-{new}{survivor}c0 {} {} {} a0.expect-r{old}-head-{} a0.send.c0.plum a0.expect-reply {}",
                each(1..stranded + 1, "c#"),
                each(1..stranded + 1, " a0.send.c#.pear"),
                each(1..stale as u8 - stranded + 1, " a5.respawn.c#"),
                deposed.start_view(),
                ops + stale,
                deposed.crash_and_join(),
            )
        })?;
        Some(link + "&pipeline=16&slots=64&retry-to=all")
    }
}

/// A replica is cut off, and misses some writes and `later` views.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MissedView {
    WritesAfter,
    /// The writes are in the first of those views, so the last op of the newer log is old too.
    WritesBefore,
}

impl Situation for MissedView {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        match self {
            Self::WritesAfter => &[2..=UNBOUNDED, 0..=VIEWS, 1..=UNBOUNDED, 1..=VIEWS],
            Self::WritesBefore => &[2..=UNBOUNDED, 0..=VIEWS, 1..=UNBOUNDED, 2..=VIEWS],
        }
    }

    fn question(&self, [ops, view, missed, later]: Size) -> Question {
        let (deposed, length) = (Deposed::new(view, later), ops + missed);
        let (last_op_view, commit) = match self {
            Self::WritesAfter => (view + later, length - 1),
            Self::WritesBefore => (view + 1, length),
        };
        Question::Logs {
            needed: Log {
                replica: deposed.survivor,
                values: [length, view + later, last_op_view, commit],
            },
            rival: Log {
                replica: deposed.old,
                values: [ops, view, view, ops],
            },
        }
    }

    fn is_possible(&self, [_, view, _, later]: Size) -> bool {
        Deposed::new(view, later).is_possible()
    }

    fn link(&self, size @ [_, view, missed, later]: Size) -> Option<String> {
        let deposed = Deposed::new(view, later);
        let Deposed {
            old, new, survivor, ..
        } = deposed;
        link(&self.question(size), 1, size, || {
            let writes = write_without(old, missed);
            let middle = match self {
                Self::WritesAfter => format!("{} {writes}", deposed.start_view()),
                Self::WritesBefore => {
                    let first = Deposed::new(view, 1);
                    let rest = Deposed {
                        view: view + 1,
                        ..deposed
                    };
                    format!(
                        "{} {writes} a60.step-down.{} {} a60.expect-same-log-{}{}",
                        first.start_view(),
                        first.new,
                        rest.start_view(),
                        new.min(survivor),
                        new.max(survivor),
                    )
                }
            };
            format!(
                "a0.cut.{old}-{new}{survivor}c0 {middle} {}",
                deposed.crash_and_join()
            )
        })
    }
}

/// [`carry_op`], in which the rival's view starts after each replica has had `rounds` failed turns as primary.
struct CarriedOp;

impl Situation for CarriedOp {
    fn ranges(&self) -> &'static [RangeInclusive<u64>] {
        &[6..=UNBOUNDED, 0..=VIEWS, 0..=VIEWS / 3]
    }

    fn question(&self, [ops, view, rounds, _]: Size) -> Question {
        let ([first, second, _], rivals_view) = (primaries_from(view), view + 1 + 3 * rounds);
        Question::Logs {
            needed: Log {
                replica: first,
                values: [ops + 1, rivals_view + 1, view, ops],
            },
            rival: Log {
                replica: second,
                values: [ops + 2, rivals_view, rivals_view, ops],
            },
        }
    }

    fn link(&self, size @ [_, view, rounds, _]: Size) -> Option<String> {
        let [_, second, third] = primaries_from(view);
        link(&self.question(size), 3, size, || {
            let failed_views = fail_views(view, view + 1 + 3 * rounds, [second, third]);
            carry_op(view, &failed_views, "a0.send.c1.pear a1.send.c2.lime")
        })
    }
}
