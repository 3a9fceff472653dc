//! The runs that a written rule must survive: named scripts, and the settings of its seeds.
//!
//! A script must finish under every right rule, so it waits only for what a majority can do.

use std::ops::{Range, RangeInclusive};

use vsr::written::{RuleName, WrittenRules};

/// The name of what it tests, and the URLs of its variants.
type Case = (&'static str, fn() -> Vec<String>);

/// The sizes that have a minority which could fail.
const CLUSTER_SIZES: RangeInclusive<u8> = 3..=9;

pub(super) fn cases(rule: RuleName) -> &'static [Case] {
    match rule {
        RuleName::Commit => &[
            ("The primary is cut off", primary_cut_off),
            ("A minority is down", minority_down),
            ("The primary and one backup are cut off", pair_cut_off),
            ("Acks arrive out of order", acks_out_of_order),
            ("One or two replicas", small_clusters),
        ],
        RuleName::NewRequest => &[
            ("A reply is lost, and the client retries", lost_reply),
            ("An old request arrives late", late_request),
            ("A client skips numbers", skipped_numbers),
        ],
        RuleName::Log => &[
            ("A longer log from an old view", longer_old_log),
            ("Two logs of one view", logs_of_one_view),
            ("An old op, carried into a new view", carried_op),
        ],
    }
}

pub(crate) fn case_names(rule: RuleName) -> Vec<&'static str> {
    cases(rule).iter().map(|it| it.0).collect()
}

/// A quiet cluster with a fixed latency. The actions are separated by spaces.
pub(super) fn script(replicas: u8, clients: u8, actions: &str) -> String {
    const SETTINGS: &str =
        "load=0&retry=100&delay-min=2&delay-mean=2&ordered=yes&heartbeat-wait=200";
    let actions = Vec::from_iter(actions.split_whitespace()).join("_");
    format!("v=1&replicas={replicas}&clients={clients}&{SETTINGS}&do={actions}")
}

/// Repeats `pattern` with each id in place of its `#`.
pub(super) fn each(ids: Range<u8>, pattern: &str) -> String {
    ids.map(|id| pattern.replace('#', &id.to_string()))
        .collect()
}

/// C0 registers as op 1, and writes op 2.
const FIRST_WRITE: &str = "0.send.c0.fig a0.expect-replied-c0-1.200";

// The `commit` rule.

fn primary_cut_off() -> Vec<String> {
    CLUSTER_SIZES.map(|replicas| cut_off(replicas, 0)).collect()
}

fn pair_cut_off() -> Vec<String> {
    (5..=*CLUSTER_SIZES.end())
        .map(|replicas| cut_off(replicas, 1))
        .collect()
}

/// A write reaches only the primary and `backups` others, and the rest start a view.
fn cut_off(replicas: u8, backups: u8) -> String {
    let (near, far) = (
        each(replicas - backups..replicas, "#"),
        each(1..replicas - backups, "#"),
    );
    let actions =
        format!("{FIRST_WRITE} a10.cut.0{near}c0-{far} a0.send.c0.plum a0.expect-r1-primary-v1");
    script(replicas, 1, &actions)
}

fn minority_down() -> Vec<String> {
    let variant = |replicas: u8| {
        let crashes = each(replicas / 2 + 1..replicas, " a1.crash.#");
        script(
            replicas,
            1,
            &format!("{FIRST_WRITE} {crashes} a10.send.c0.plum a0.expect-replied-c0-2.200"),
        )
    };
    CLUSTER_SIZES.map(variant).collect()
}

/// Op 6 has more acks than it needs by the time that op 5 commits.
fn acks_out_of_order() -> Vec<String> {
    let variant = |replicas: u8, up: u8| {
        let (backups, crashes) = (each(1..up, "#"), each(up..replicas, " a0.crash.#"));
        let actions = format!(
            "0.warm.1 {crashes} a0.hold.{backups}to0.PrepareOk.op5 a0.send.c0.pear a2.send.c1.plum \
             a20.release.{backups}to0 a0.expect-replied-c1-2.200"
        );
        script(replicas, 2, &actions)
    };
    let mut links = Vec::new();
    for replicas in CLUSTER_SIZES {
        links.extend((replicas / 2 + 1..=replicas).map(|up| variant(replicas, up)));
    }
    links
}

/// The primary crashes with a write that no backup has. With two replicas, one nack truncates it.
fn small_clusters() -> Vec<String> {
    let restart = "a0.send.c0.plum a100.crash.0 a10.heal a10.restart.0 a0.send.c0.pear a0.expect-replied-c0-3.3000";
    vec![
        script(1, 1, &format!("{FIRST_WRITE} {restart}")),
        script(2, 1, &format!("{FIRST_WRITE} a10.cut.0-1 {restart}")),
    ]
}

// The `new-request` rule.

/// C0 completes this many requests.
fn earlier_requests(count: u8) -> String {
    match count {
        0 => String::new(),
        _ => format!("a0.warm.{count}"),
    }
}

fn lost_reply() -> Vec<String> {
    let variant = |&earlier: &u8| {
        let (before, request, op) = (earlier_requests(earlier), earlier + 1, earlier + 2);
        let actions = format!(
            "{before} a0.filter.0toc0.Reply.op{op} a0.send.c0.rent a50.heal a0.expect-replied-c0-{request}"
        );
        script(3, 1, &actions)
    };
    let mut links: Vec<String> = [1, 0, 2, 12].iter().map(variant).collect();
    let retry = "a0.filter.0toc0.Reply a0.send.c0.rent a50.heal a0.expect-reply a0.warm.1";
    links.push(script(3, 1, &format!("{} {retry}", high_numbers())));
    links
}

/// Each process of C0 starts a thousand numbers higher, so its next request is above 10,000.
fn high_numbers() -> String {
    format!("0.warm.1 {}", " a1.respawn.c0 a0.warm.1".repeat(10))
}

/// The first copy of a request is delayed until its retry and `later` other requests have been executed.
fn late_request() -> Vec<String> {
    let variant = |&(earlier, later): &(u8, u8)| {
        let (before, request) = (earlier_requests(earlier), earlier + 1);
        let delay = 500 + 15 * u32::from(later);
        let delayed_send = match earlier {
            // The registration goes first.
            0 => format!("a0.send.c0.rent when-r0-head-1.delay.c0to0.{delay}"),
            _ => format!("a0.delay.c0to0.{delay} a0.send.c0.rent"),
        };
        let actions = format!(
            "{before} {delayed_send} a30.delay.c0to0.0 when-replied-c0-{request}.warm.{later} a{delay}.expect-same-log"
        );
        script(3, 1, &actions).replace("&ordered=yes", "")
    };
    let mut links: Vec<String> = [(1, 1), (0, 1), (1, 2), (1, 3), (1, 12), (1, 110), (1, 255)]
        .iter()
        .map(variant)
        .collect();
    let late = "a0.delay.c0to0.520 a0.send.c0.rent a30.delay.c0to0.0 a0.expect-reply a1.warm.1 a520.expect-same-log";
    links.push(script(3, 1, &format!("{} {late}", high_numbers())).replace("&ordered=yes", ""));
    links
}

/// A new process starts from a higher number. A request that bypasses the log leaves a gap within a session.
fn skipped_numbers() -> Vec<String> {
    let respawn =
        " a10.respawn.c0 a0.send.c0.plum a0.expect-reply.200 a1.send.c0.pear a0.expect-reply.200";
    vec![
        script(
            3,
            1,
            &format!("{FIRST_WRITE} {} a0.warm.50", respawn.repeat(2)),
        ),
        script(3, 1, "0.load.1000000 a0.expect-replies-150") + "&offset-quorum=0",
        // One session, whose numbers wrap a remainder by 1,000 or 1,024.
        script(3, 1, "0.warm.1000 a0.warm.25"),
    ]
}

// The `log` rule. A tie goes to the higher replica, so each case has the log that must win on either side.

/// The primaries of three replicas step down in turn, until this view has started.
fn in_view(view: u8) -> String {
    let step_down = |view: u8| {
        format!(
            "a20.step-down.{} a0.expect-r{}-primary",
            view % 3,
            (view + 1) % 3
        )
    };
    Vec::from_iter((0..view).map(step_down)).join(" ")
}

/// Of three replicas, the primaries of this view and of the next two.
pub(super) fn primaries_from(view: impl Into<u64>) -> [u8; 3] {
    let first = (view.into() % 3) as u8;
    [0, 1, 2].map(|later| (first + later) % 3)
}

/// The primary is cut off, and prepares ops that never commit. The next view commits “plum”.
fn longer_old_log() -> Vec<String> {
    let variant = |view: u8, clients: u8, stale_writes: &str| {
        let (start, [old, next, last]) = (in_view(view), primaries_from(view));
        let stranded = each(1..clients, "c#");
        let actions = format!(
            "{start} a0.warm.1 a0.cut.{old}{stranded}-{next}{last}c0 {stale_writes} when-r{next}-primary.send.c0.plum \
             when-replied-c0-2.crash.{next} a0.join.{old}-{last} a0.expect-r{last}-primary a0.expect-same-log"
        );
        script(3, clients, &actions)
    };
    let two = "a0.send.c1.pear a1.send.c2.lime";
    // A client has one request in flight, but its next process adds a registration.
    let many = each(1..8, " a0.send.c#.pear") + &each(1..8, " a5.respawn.c# a0.send.c#.lime");
    // Views 16 and 100 wrap a remainder by a power of two or of ten.
    let mut links = Vec::from_iter([0, 2, 11, 15, 99].map(|view| variant(view, 3, two)));
    links.push(variant(2, 8, &many) + "&pipeline=16&slots=64");
    links
}

/// One backup misses the last write, and then the primary crashes.
fn logs_of_one_view() -> Vec<String> {
    let failover = "crash.0 a0.expect-r1-primary a0.expect-same-log";
    let variant = |&(behind, earlier, pause): &(u8, u8, u8)| {
        let before = earlier_requests(earlier);
        let actions = format!(
            "{before} a0.send.c0.fig when-reply.expect-same-log a0.cut.0-{behind} a0.send.c0.plum a0.expect-reply \
             a{pause}.{failover}"
        );
        script(3, 1, &actions)
    };
    // During a pause, a heartbeat tells the other backup of the commit.
    let mut links: Vec<String> = [
        (1, 0, 0),
        (2, 0, 0),
        (2, 1, 0),
        (1, 0, 100),
        (2, 0, 100),
        (2, 110, 0),
    ]
    .iter()
    .map(variant)
    .collect();
    let both_uncommitted = "0.warm.1 a0.filter.0to2.Prepare.op6 a0.send.c0.fig a1.send.c1.plum";
    links.push(script(
        3,
        2,
        &format!("{both_uncommitted} when-replied-c1-2.{failover}"),
    ));
    links.extend([1, 2, 11, 99].map(first_write_of_view));
    // “plum” is op 20, 256 or 200. The last two wrap a remainder.
    let restarts = [(0, 18, 1), (0, 254, 1), (0, 198, 2), (12, 1, 1), (3, 18, 2)];
    links.extend(restarts.map(restarted_backup));
    links.extend([3, 125].map(backup_far_behind));
    links
}

/// The last op of the shorter log is from view 0, and that of the longer one from `view`.
fn first_write_of_view(view: u8) -> String {
    let (start, [primary, next, last]) = (in_view(view), primaries_from(view));
    let behind = next.max(last);
    let actions = format!(
        "0.warm.1 {start} a0.expect-r{behind}-normal-v{view} a0.cut.{primary}-{behind} a0.send.c0.plum \
         a0.expect-replied-c0-2 a0.crash.{primary} a0.expect-r{next}-primary a0.expect-same-log"
    );
    script(3, 1, &actions)
}

/// With no checkpoint, a restart takes a commit number back to 0.
const NO_CHECKPOINT: &str = "&slots=1024";

/// R0 crashes, and the backups cannot catch up from each other before the view change.
const CRASH_PRIMARY: &str = "a0.crash.0 a0.filter.12to12.RequestStartView";

/// In a view of R0, R2 misses the last write. R1 or R2 restarts, and has the lower commit number.
fn restarted_backup((view, earlier, restarted): (u8, u8, u8)) -> String {
    let (start, request) = (in_view(view), earlier + 1);
    let actions = format!(
        "{start} a0.warm.{earlier} a0.cut.0-2 a0.send.c0.plum a0.expect-replied-c0-{request} {CRASH_PRIMARY} \
         a0.crash.{restarted} a1.restart.{restarted} a0.expect-r1-primary a0.expect-same-log"
    );
    script(3, 1, &actions) + NO_CHECKPOINT
}

fn backup_far_behind(missed: u8) -> String {
    let actions = format!(
        "0.warm.1 a0.crash.2 a0.warm.{missed} {CRASH_PRIMARY} a0.restart.2 a0.expect-r1-primary a0.expect-same-log"
    );
    script(3, 1, &actions) + NO_CHECKPOINT
}

/// Figure 8 of the Raft paper. `view` prepares “plum”, a later one starts only on its own primary, and the next
/// commits “plum”. The second primary then returns, with a last op that is newer.
pub(super) fn carry_op(view: u64, failed_views: &str, rival_writes: &str) -> String {
    let [first, second, third] = primaries_from(view);
    format!(
        "a0.cut.{first}c0-{second}{third}c1c2 a0.cut.c1c2-{third} a0.send.c0.plum {failed_views} \
         a0.filter.{second}to{third}.StartView-Prepare-Commit a0.expect-r{second}-primary \
         {rival_writes} a130.crash.{second} a0.join.{first}c0-{third} a0.filter.{third}to{first}.Commit \
         a0.expect-reply.9000 a0.crash.{third} a0.join.{first}-{second} \
         a0.filter.{first}to{second}.StartView a0.restart.{second} a0.expect-r{first}-primary"
    )
}

fn carried_op() -> Vec<String> {
    let variant = |view: u8, rival_writes: &str| {
        let (start, carry) = (in_view(view), carry_op(view.into(), "", rival_writes));
        script(3, 3, &format!("{start} a0.warm.1 {carry}"))
    };
    // No other view can start, so the turn comes back to R1.
    let views_later = |view: u8| {
        format!(
            "a0.filter.1to2.StartView-Prepare-Commit-DoViewChange a0.send.c1.pear a0.set.view-change-wait.20 \
             a0.expect-r1-primary-v{view}.9000 a0.set.view-change-wait.500 a0.send.c2.lime"
        )
    };
    let (one, two) = ("a0.send.c1.pear", "a0.send.c1.pear a1.send.c2.lime");
    vec![
        variant(0, one),
        variant(0, two),
        variant(2, one),
        variant(11, two),
        variant(0, &views_later(4)),
        variant(0, &views_later(13)),
    ]
}

// Seeds.

/// The length of a seed's fault phase.
pub(super) const SEED_TICKS: u64 = 1_000;

/// Short timeouts fit many failovers into a run.
const SEED_SETTINGS: &str = "plane=producer&delay-mean=2&retry=30&heartbeat=20&heartbeat-wait=45&view-change-wait=60\
    &vote-resend=10&vote-expiry=60&prepare-resend=20&abdicate=120&probe=20&repair-retry=20&cluster-crash=0.004\
    &cluster-restart=0.05&crash-primary=yes&crash-stability=30&restart-stability=50&partition=0.0055&unpartition=0.02\
    &partition-stability=80&load=0.01";

pub(crate) fn default_seeds(rule: RuleName) -> u32 {
    match rule {
        RuleName::Log => 500,
        RuleName::NewRequest => 300,
        RuleName::Commit => 200,
    }
}

/// The URL of a seed, counted from 1. Several rules take turns with their default numbers of seeds. `log` depends
/// on its seeds most, so it goes first, and gets the same ones as when it is checked alone.
pub(super) fn seed_link(rules: &WrittenRules, seed: u32) -> String {
    let round: u32 = rules.iter().map(|it| default_seeds(it.rule)).sum();
    let mut turn_end = 0;
    let mut written = RuleName::ALL.into_iter().rev().filter(|&it| rules.has(it));
    let rule = written.find(|&it| {
        turn_end += default_seeds(it);
        (seed - 1) % round < turn_end
    });
    let (replicas, own) = match rule {
        Some(RuleName::Commit) => (3 + seed % 3, "clients=2&partition-mode=uniform-size"),
        Some(RuleName::NewRequest) => (
            3,
            "clients=2&partition-mode=isolate-single&loss=0.02&replay=0.05",
        ),
        _ => (
            3,
            "clients=4&partition-mode=isolate-single&ordered=yes&pipeline=2",
        ),
    };
    format!("v=1&seed={seed}&replicas={replicas}&{SEED_SETTINGS}&{own}")
}
