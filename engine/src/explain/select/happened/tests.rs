//! Runs that were hard to follow, and the facts that each must tell. `web/test/truth/` checks generated runs.

use vsr::ids::GROUP_PARTITION_0;

use super::types::{Holding, WaitPartKind};
use super::*;
use crate::scenario::decode;
use crate::sim::roles::Role;
use crate::testing::{hashes, simulate};

pub(super) const FREE_PLAY: &str = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const TRUNCATED: &str = "act=272.cut.0c0-12_623.send.c0.milk_797.heal&at=923";

pub(super) fn replay(url: &str, question: &str) -> (WhatHappenedReplay, Tick) {
    let run = decode(url).unwrap();
    let replay = WhatHappenedReplay::new(&run, question, GROUP_PARTITION_0).unwrap();
    (replay, run.at.unwrap().tick)
}

pub(super) fn ask(url: &str, question: &str) -> WhatHappened {
    let (replay, until) = replay(url, question);
    replay.looking_ahead().finish(until)
}

fn free_play(rest: &str) -> WhatHappened {
    ask(&format!("{FREE_PLAY}&{rest}"), "run")
}

fn advance_to(replay: &mut WhatHappenedReplay, until: u64) -> WhatHappened {
    std::iter::repeat_with(|| replay.advance(Tick(until)))
        .flatten()
        .next()
        .unwrap()
}

#[track_caller]
pub(super) fn assert_tells(told: &WhatHappened, facts: &[&str]) {
    let text = told.to_string();
    let mut rest = text.as_str();
    for fact in facts {
        let found = rest.split_once(fact);
        rest = found
            .unwrap_or_else(|| panic!("{fact:?} is missing, or out of order:\n{text}"))
            .1;
    }
    assert!(told.steps.len() <= 8, "{text}");
}

/// The cells of the first step with this kind of sentence.
fn cells(told: &WhatHappened, kind: SentenceKind) -> Vec<(Role, Option<(&str, Holding)>)> {
    let step = told
        .steps
        .iter()
        .find(|it| it.sentences.iter().any(|it| it.kind == kind));
    let cells = step.unwrap().cells.iter();
    cells
        .map(|it| {
            (
                it.role,
                it.entry.as_ref().map(|it| (it.label.as_str(), it.holding)),
            )
        })
        .collect()
}

#[test]
fn a_truncated_write_is_followed_into_its_retry() {
    let told = free_play(TRUNCATED);
    assert_tells(
        &told,
        &[
            "“milk” was truncated, but its retry was acknowledged",
            "R0 and C0 were cut off from R1 and R2",
            "sent “milk” to R0",
            "as op 13, and no backup stored it",
            "heartbeat from R0",
            "R1 became primary in view 1, without “milk”",
            "The network healed",
            "a retry of “milk” as op 14",
            "R0 truncated its copy",
            "after 2.18 s",
        ],
    );
    let stale = (Role::StalePrimary, Some(("milk", Holding::Stored)));
    assert_eq!(
        cells(&told, SentenceKind::ViewStart)[..2],
        [stale, (Role::Primary, None)]
    );
}

#[test]
fn an_acknowledged_write_is_shown_in_the_next_view() {
    assert_tells(
        &free_play("act=200.send.c0.milk_300.crash.0&at=1300"),
        &[
            "“milk” was acknowledged",
            "R0, the primary, crashed",
            "timeout of 5 s",
            "view 1, with “milk”",
            "C1, was served again after waiting 5.16 s",
        ],
    );
}

#[test]
fn a_written_rule_that_revives_an_old_op_is_told_with_both_logs() {
    let url = "v=1&seed=211&clients=3&delay-min=2&delay-mean=2&load=0&retry=100&heartbeat-wait=200&ordered=yes\
        &rule-log=lastopview.then.length&do=a0.warm.1_a0.cut.0c0-12c1c2_a0.cut.c1c2-2\
        _a0.filter.1to2.Prepare-Commit-StartView_a0.send.c0.plum_a0.expect-r1-primary_a0.send.c1.pear_a130.crash.1\
        _a0.join.0c0-2_a0.filter.2to0.Commit_a0.expect-replied-c0-2.9000_a0.crash.2_a0.join.0-1\
        _a0.filter.0to1.StartView_a0.restart.1_a0.expect-r0-primary&at=2039";
    let told = ask(url, "run");
    assert_tells(
        &told,
        &[
            "“plum” was acknowledged, and then lost",
            "were cut off",
            "“pear”, as op 7",
            "R1, the primary, crashed",
            "view 2, with “plum”",
            "“plum” was acknowledged",
            "R2, the primary, crashed",
            "R1 restarted",
            "took R1’s log for view 3: the written rule gave (1, 7) for R1 and (0, 7) for R0",
            "Violation of Durability (I4)",
        ],
    );
    let held = cells(&told, SentenceKind::Harm)
        .into_iter()
        .map(|it| it.1.unwrap());
    let expected = [
        ("plum", Holding::Lost),
        ("pear", Holding::Stored),
        ("plum", Holding::Committed),
    ];
    assert_eq!(Vec::from_iter(held), expected);
}

#[test]
fn a_permitted_loss_is_dated_at_the_last_crash() {
    let told = free_play(
        "act=114.lie.0_480.lie.1_554.lie.2_565.send.c0.hello_707.crash.0_1202.crash.1_1204.crash.2_1859.heal&at=2470",
    );
    assert_tells(
        &told,
        &[
            "R0’s disk began to ignore fsync",
            "R1’s disk",
            "R2’s disk",
            "“hello” was acknowledged",
            "7.07 s  R0, the primary, crashed",
            "12.04 s  R1 and R2 crashed",
            "“hello” was lost",
        ],
    );
    assert_eq!(
        (told.subject.as_str(), told.outcome_at),
        ("loss", Tick(1204))
    );
}

#[test]
fn a_rolling_restart_keeps_every_kill_and_both_stuck_replicas() {
    let url = "v=1&seed=211&clients=6&replay=0.2&delay-mean=1&capacity=1024&load=0.013158&retry=100&repair-chunk=128\
        &slots=16384&plane=producer&retention=65536&shards=2&batch=20&mutations=M38-M76\
        &act=1500.kill.0_3000.restart.0_4500.kill.1_6000.restart.1_7500.kill.2_9000.restart.2&at=12000";
    assert_tells(
        &ask(url, "run"),
        &[
            "stuck in repair",
            "R0, the primary, was killed",
            "M38",
            "R1, the primary, was killed",
            "R2, the primary, was killed",
            "R0 and R1 are still behind",
        ],
    );
}

#[test]
fn each_timeout_of_a_wait_is_named() {
    use WaitPartKind::{Fault, HeartbeatTimeout, PrepareTimeout, RetryTimeout};
    for (url, expected, fact) in [
        (
            "v=1&replicas=5&act=200.crash.0&at=1800",
            [HeartbeatTimeout, RetryTimeout],
            "(a timeout of 2 s): it tried R3, R4 and R0",
        ),
        (
            "v=1&load=0.2&act=200.cut.0-12_600.heal&at=1500",
            [Fault, PrepareTimeout],
            "For 2.75 s, R0 lacked acks",
        ),
        (
            "v=1&seed=5902&replicas=5&load=0.2&act=147.mute.1234-0_452.heal&at=785",
            [Fault, PrepareTimeout],
            "could not send to R0",
        ),
    ] {
        let told = ask(url, "run");
        assert_tells(&told, &[fact]);
        let parts = told.request.unwrap().parts;
        let mut long = Vec::from_iter(
            parts
                .iter()
                .filter(|it| it.until.0 > it.from.0 + 100)
                .map(|it| it.kind),
        );
        long.dedup();
        assert_eq!(long, expected, "{url}");
    }
}

#[test]
fn a_reply_without_a_delivered_retry_comes_from_the_first_attempt() {
    assert_tells(
        &ask(
            "v=1&load=0&do=0.warm.1_a50.send.c0.fig_when-r1-head-3.crash.0&at=1000",
            "run",
        ),
        &[
            "crashed",
            "view 1, with “fig”",
            "R1 committed op 3, which R0 had stored in view 0, with acks from R1 and R2",
            "got its reply",
        ],
    );
}

#[test]
fn repeated_faults_share_a_step_and_are_totalled() {
    let pauses =
        (0..26).map(|it| format!("{}.pause.0_{}.resume.0", 200 + 460 * it, 600 + 460 * it));
    let told = ask(
        &format!(
            "v=1&load=0.2&act={}&at=12200",
            Vec::from_iter(pauses).join("_")
        ),
        "run",
    );
    assert_tells(
        &told,
        &[
            "was paused",
            "26 times",
            "26 outages: some client was without service for 106.11 s of 122 s",
            "no view change",
        ],
    );
    assert_eq!(told.folded.len(), 25);
}

#[test]
fn only_a_shared_run_is_told_ahead_of_its_position() {
    let url = format!("{FREE_PLAY}&act=201.cut.0c0-12_599.send.c0.hello_1183.heal&at=181");
    assert_tells(
        &ask(&url, "run"),
        &[
            "cut off",
            "sent “hello”",
            "healed",
            "“hello” was acknowledged",
        ],
    );
    let (own, until) = replay(&url, "run");
    let told = own.finish(until);
    assert_eq!((told.until, told.steps.len()), (Tick(181), 0));
}

#[test]
fn extending_a_replay_gives_what_a_new_one_tells() {
    for (url, question) in [
        (format!("{FREE_PLAY}&{TRUNCATED}"), "write.0"),
        (
            "v=1&seed=3&clients=2&faults=chaos&at=4000".to_owned(),
            "run",
        ),
    ] {
        let (mut extended, until) = replay(&url, question);
        for tick in (37..until.0).step_by(61) {
            let told = advance_to(&mut extended, tick);
            let fresh = replay(&url, &told.subject).0.finish(Tick(tick));
            assert_eq!(
                WhatHappened {
                    offer: None,
                    ..told
                },
                WhatHappened {
                    offer: None,
                    ..fresh
                },
                "{url} at {tick}"
            );
        }
    }
}

#[test]
fn a_more_important_subject_is_offered_and_not_forced() {
    let url = "v=1&load=0.2&act=200.pause.0_400.resume.0_600.crash.0&at=1500";
    let (mut replay, until) = replay(url, "run");
    let first = advance_to(&mut replay, 550);
    let later = advance_to(&mut replay, until.0);
    assert_eq!(
        (&later.subject, &later.headline),
        (&first.subject, &first.headline)
    );
    replay
        .ask(&later.offer.unwrap().subject, GROUP_PARTITION_0)
        .unwrap();
    assert_eq!(
        advance_to(&mut replay, until.0).headline,
        ask(url, "run").headline
    );
    assert_ne!(first.headline, ask(url, "run").headline);
}

#[test]
fn both_replays_have_the_hash_of_the_run() {
    let url = "v=1&seed=5&clients=3&faults=swarm-4&at=1500";
    let (mut replay, until) = replay(url, "run");
    advance_to(&mut replay, until.0);
    let follow = &replay.follow.as_ref().unwrap().sim;
    assert_eq!(hashes(&replay.survey.sim), hashes(&simulate(url, 1500)));
    assert_eq!(
        hashes(follow),
        hashes(&simulate(url, follow.now().0 as u32))
    );
}

#[test]
fn an_unknown_question_is_refused_and_an_absent_subject_is_the_run() {
    let url = format!("{FREE_PLAY}&{TRUNCATED}");
    for question in [
        "",
        "I99",
        "write.x",
        "outage",
        "request.1.0.write",
        "request.1.0.x.5",
    ] {
        assert!(
            WhatHappenedReplay::new(&decode(&url).unwrap(), question, GROUP_PARTITION_0).is_err()
        );
    }
    for question in ["I4", "loss", "write.7", "outage.5", "request.1.7.write.5"] {
        assert_eq!(ask(&url, question).subject, "write.0", "{question}");
    }
    assert_eq!(ask(&url, "outage.400").request.unwrap().client.0, 1);
}

#[test]
fn every_lost_write_is_told_as_lost() {
    let url = "v=1&seed=144&load=0.02&retry=50&durability=replicated&act=75.send.c0.eggs_174.send.c0.tea_211.crash.2\
        _212.crash.1_216.crash.0_231.corrupt.0.op2.both_231.corrupt.1.op2.both_231.corrupt.2.op2.both_272.restart.2\
        _310.restart.1_375.restart.0&at=1500";
    for (question, name) in [("write.0", "“eggs”"), ("write.1", "“tea”")] {
        let told = ask(url, question);
        assert_eq!(
            told.headline,
            format!("{name} was acknowledged, and then lost")
        );
        assert!(told.is_harm);
    }
}

#[test]
fn a_write_that_a_read_missed_is_the_subject() {
    assert_tells(
        &ask("v=1&story=a42&mutations=M26&at=1", "run"),
        &[
            "but a later read missed it",
            "view 1",
            "was acknowledged",
            "C1 read from R0",
            "Linearizability (I6)",
        ],
    );
}

#[test]
fn slow_disks_are_not_told_as_a_lost_prepare() {
    let told = ask(
        "v=1&load=0.2&act=100.slow.0.100_100.slow.1.100_100.slow.2.100&at=1500",
        "run",
    );
    assert_tells(&told, &["100 times slower", "R0, R1 and R2 were slow"]);
    assert!(
        told.request
            .unwrap()
            .parts
            .iter()
            .all(|it| it.kind != WaitPartKind::PrepareTimeout)
    );
}

#[test]
fn a_harmless_fault_is_told_with_what_the_clients_saw() {
    assert_tells(
        &free_play("act=188.cut.c0-012_999.heal_1087.kill.1_1665.restart.1&at=2084"),
        &[
            "No client noticed",
            "No client waited more than",
            "C0 sent nothing",
            "any 2 of 3",
        ],
    );
}

#[test]
fn the_steps_end_with_a_deleted_topic_partition() {
    let told = ask(
        "v=1&clients=2&load=0&act=100.cut.c0-012_110.send.c0.a_150.delete.c1_600.heal&at=2000",
        "run",
    );
    assert_tells(
        &told,
        &[
            "outcome is unknown",
            "gave the request up",
            "was then deleted",
        ],
    );
    assert!(told.steps.iter().all(|it| it.tick < Tick(600)));
}

#[test]
fn a_request_that_is_executed_at_every_retry_is_told_once() {
    let url = "v=1&seed=3&load=0&retry=50&act=50.send.c0.z_100.filter.0toc0.Reply_110.send.c0.a_1500.heal\
        &mutations=M23&at=2000";
    let told = ask(url, "run");
    assert_tells(
        &told,
        &["again and again", "began to drop Reply", "a second time"],
    );
    assert_eq!(told.to_string().matches("“a” a second time").count(), 1);
}

#[test]
fn looking_ahead_is_bounded() {
    let told = ask(
        "v=1&load=0&act=100.send.c0.a_1000000000.crash.0&at=150",
        "run",
    );
    assert_tells(&told, &["“a” was acknowledged", "too far ahead"]);
}

/// The timeouts of “Plant a bug”.
pub(super) const QUICK: &str = "v=1&delay-mean=2&load=0.04&retry=60&heartbeat=20&heartbeat-wait=45&view-change-wait=60\
    &vote-resend=10&vote-expiry=60&prepare-resend=20&abdicate=120&probe=20&repair-retry=20&plane=producer&ordered=yes";

/// What happened with a rule disabled, and to the same request with the rule.
fn with_and_without(rule: &str, run: &str, until: u64) -> (WhatHappened, WhatHappened) {
    let failed = ask(&format!("{QUICK}&{run}&mutations={rule}&at={until}"), "run");
    let question = &failed.request.as_ref().unwrap().question;
    let fixed = ask(&format!("{QUICK}&{run}&at={}", until + 300), question);
    assert_eq!(
        (failed.is_harm, fixed.is_harm, &fixed.subject),
        (true, false, question)
    );
    (failed, fixed)
}

#[test]
fn a_view_change_is_told_with_the_logs_that_had_the_write() {
    let (failed, fixed) = with_and_without(
        "M08",
        "seed=10&act=8.cut.2-01_54.join.2-01_64.cut.1-02_136.join.1-02",
        152,
    );
    let logs = "R1 had the logs of R1 and R2, and only R2 reported C0’s write";
    assert_tells(
        &failed,
        &[
            "with acks from R0 and R2",
            "skipped rule M08",
            logs,
            "without C0’s write",
        ],
    );
    assert_tells(
        &fixed,
        &["survived a view change", "with C0’s write in its log"],
    );
}

#[test]
fn a_retry_is_told_with_what_the_primary_did() {
    let (failed, fixed) = with_and_without("M23", "seed=1&act=58.drop.0toc0.3", 232);
    assert_tells(
        &failed,
        &[
            "(Reply for op 3) was dropped",
            "sent its write again",
            "a second time",
        ],
    );
    assert_tells(
        &fixed,
        &["sent its write again", "its saved reply for op 3"],
    );
}

#[test]
fn a_rejected_request_is_the_subject() {
    assert_tells(
        &ask(
            "v=1&load=0&rule-new-request=request.gt.last.plus.1&act=50.send.c0.fig&at=100",
            "run",
        ),
        &[
            "“fig” was wrongly rejected",
            "sent “fig”",
            "rejected it",
            "Exactly once (I5)",
        ],
    );
}

#[test]
fn an_ack_that_counts_twice_is_not_credited_to_another_replica() {
    let told = ask(
        "v=1&replicas=5&load=0&mutations=M04&replay=1&act=50.cut.01-234_60.send.c0.fig&at=400",
        "write.0",
    );
    assert_tells(&told, &["R1 received op", "counting 3 acks"]);
}

#[test]
fn a_failed_assertion_is_named_once_even_in_a_deleted_topic_partition() {
    let told = ask("v=1&story=borrow&mutations=M73&at=85", "run");
    assert_tells(
        &told,
        &[
            "Assertions (I0)",
            "while a task borrows it",
            "had been deleted",
        ],
    );
    assert_eq!(
        (told.steps.last().unwrap().tick, told.folded.len()),
        (Tick(85), 0)
    );
}

#[test]
fn a_typed_text_is_told_as_it_was_typed() {
    let text = "it's {was} {}";
    let hex: String = text
        .bytes()
        .flat_map(|it| format!("{it:02x}").into_bytes())
        .map(char::from)
        .collect();
    let told = free_play(&TRUNCATED.replace("milk", &format!("hex.{hex}")));
    assert_tells(&told, &[&format!("truncated its copy of “{text}”")]);
}

#[test]
fn a_resumed_primary_has_not_caught_up_by_committing_an_old_op() {
    let told = free_play("act=200.pause.0_250.send.c0.jam_2900.resume.0&at=3100");
    assert_tells(&told, &["29.00 s  R0 resumed"]);
    let mut sentences = told.steps.iter().flat_map(|it| &it.sentences);
    assert!(
        sentences.all(|it| it.kind != SentenceKind::CatchUp || it.tick > Tick(2900)),
        "{told}"
    );
}

#[test]
fn a_duplicate_is_no_retry_and_a_wiped_copy_had_reached_the_disk() {
    let duplicated = ask(
        "v=1&seed=3&retry=500&load=0.04&clients=2&replay=0.6&delay-mean=12&act=100.send.c0.a&at=700",
        "write.0",
    );
    assert!(!duplicated.to_string().contains("retry"), "{duplicated}");
    let wiped = ask("v=1&act=150.send.c0.a_300.crash.1_300.wipe.1&at=600", "run");
    assert_tells(&wiped, &["was wiped", "R1 lost its copy of “a”."]);
}

#[test]
fn a_headline_names_the_replicas_that_were_out() {
    let told = free_play("act=149.cut.2-01_149.send.c0.tea_584.heal&at=919");
    assert_tells(&told, &["ms, with R2 cut off", "with acks from R0 and R1"]);
    let is_cut_off =
        |step: &NarratedStep| Vec::from_iter(step.cells.iter().map(|it| it.is_cut_off));
    assert_eq!(is_cut_off(&told.steps[0]), [false, false, true]);
    assert_eq!(is_cut_off(told.steps.last().unwrap()), [false; 3]);
}

#[test]
fn a_restart_says_why_a_committed_copy_is_only_stored_again() {
    assert_tells(
        &free_play(
            "act=75.send.c0.tea_198.crash.0_198.crash.1_198.crash.2_316.restart.0_316.restart.1_316.restart.2&at=1237",
        ),
        &[
            "survived a restart of every replica",
            "restarted",
            "on disk, and had to learn again",
            "no current primary answered",
        ],
    );
}

#[test]
fn a_wrong_decision_is_told_with_its_message_and_what_followed() {
    let url = "v=1&load=0&retry=50&mutations=M23&act=50.send.c0.z_100.filter.0toc0.Reply_110.send.c0.a_400.heal&at=600";
    assert_tells(
        &ask(url, "run"),
        &["R0 skipped rule M23 when it handled C0’s message (Request #2)"],
    );
    let url = "v=1&load=0&heartbeat=7&heartbeat-wait=20&vote-expiry=10&vote-resend=7&mutations=M20\
        &act=50.mute.0-1_90.heal_150.mute.0-2&at=250";
    assert_tells(
        &ask(url, "run"),
        &[
            "R1 voted",
            "R2 voted",
            "skipped rule M20",
            "then began a view change",
        ],
    );
}

#[test]
fn a_backup_catches_up_only_with_a_primary_whose_entry_it_has() {
    let without_primary =
        free_play("act=222.crash.2_222.send.c0.tea_420.crash.0_723.restart.2&at=2849");
    assert!(
        !without_primary.to_string().contains("caught up"),
        "{without_primary}"
    );
    let stale =
        free_play("replicas=5&act=190.cut.04-123_190.send.c0.tea_1135.heal&at=1706").to_string();
    let (before, after) = stale.split_once("truncated their copies").unwrap();
    assert!(
        !before.contains("caught up") && after.contains("caught up"),
        "{stale}"
    );
}

#[test]
fn a_wait_has_one_line_for_each_thing_that_held_it_up() {
    let (cut, until) = replay(
        &format!("{FREE_PLAY}&act=218.cut.c0-0_218.send.c0.tea&at=1218"),
        "run",
    );
    let cut = cut.finish(until);
    let lines = Vec::from_iter(cut.steps.iter().flat_map(|it| &it.waits));
    assert!(
        lines.len() == 1 && lines[0].starts_with("For 10 s,"),
        "{cut}"
    );
    let abdicated = free_play("act=179.mute.12-0_179.send.c0.tea_1068.heal&at=3774");
    assert_tells(
        &abdicated,
        &[
            "R1 and R2 could not send to R0",
            "abdicated",
            "backoff timer",
            "was acknowledged",
        ],
    );
}

#[test]
fn a_clog_that_is_cleared_early_has_its_real_length() {
    let told = free_play("act=47.clog.0to1.1000_47.clog.0to2.1000_47.send.c0.tea_418.heal&at=900");
    assert_tells(&told, &["R0’s links to R1 and R2 were clogged for 3.71 s"]);
}

#[test]
fn a_write_that_a_full_partition_refuses_is_not_told_as_acknowledged() {
    for (when_full, is_acknowledged) in [("discard", true), ("refuse", false)] {
        let url = format!(
            "v=1&load=1&plane=producer&retention=1&when-full={when_full}&act=200.crash.0&at=1500"
        );
        let text = ask(&url, "run").to_string();
        assert!(text.contains("got its reply"), "{text}");
        assert_eq!(text.contains("acknowledged"), is_acknowledged, "{text}");
    }
}
