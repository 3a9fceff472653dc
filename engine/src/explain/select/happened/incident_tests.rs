//! Incidents in which a plausible reason is not the recorded one, and actions whose results must be told.

use super::tests::{FREE_PLAY, QUICK, ask, assert_tells, replay};
use super::types::{Holding, WaitPartKind};

#[track_caller]
fn assert_account(url: &str, facts: &[&str], falsehoods: &[&str]) {
    let told = ask(url, "run");
    assert_tells(&told, facts);
    for falsehood in falsehoods {
        assert!(
            !told.to_string().contains(falsehood),
            "{falsehood:?} is in:\n{told}"
        );
    }
}

#[test]
fn two_dead_replicas_cost_two_timeouts_at_any_timing() {
    for tick in (100..250).step_by(5) {
        assert_account(
            &format!("{FREE_PLAY}&replicas=5&act={tick}.crash.0_{tick}.crash.1&at=1500"),
            &[
                "a heartbeat from R0",
                "waited for R1, which was down, to start view 1",
                "R2 became primary in view 2",
            ],
            &["probed", "quorum"],
        );
    }
}

#[test]
fn a_wait_is_told_by_the_span_that_held_it_up() {
    for (url, facts, falsehoods) in [
        (
            format!("{FREE_PLAY}&act=105.cut.2c0-01_185.crash.0_225.restart.0&at=900"),
            &["For 5 s, R0 probed", "no reply to 5 probes"][..],
            &["waited while"][..],
        ),
        (
            "v=1&load=0&clients=2&act=1s.clog.c0to0.5s_1s.send.c0.old_3s.send.c1.new&at=10s".into(),
            &["For 5 s, C0 waited while the link from C0 to R0 was clogged"],
            &["waiting to retry", "network healed"],
        ),
        (
            "v=1&clients=3&sessions=2&load=0.05&at=20s".into(),
            &["R0 evicted C1’s session", "kept losing its session"],
            &["retries", "waiting to retry"],
        ),
        (
            format!("{FREE_PLAY}&act=100.cut.c1-012_300.crash.0&at=1500"),
            &["C1 waited while C1 was cut off from R0, R1 and R2"],
            &["waited for a heartbeat"],
        ),
        (
            format!(
                "{FREE_PLAY}&act=100.cut.c1-0_300.crash.1_300.crash.2_900.restart.1_1000.heal&at=1500"
            ),
            &["C1 waited while C1 was cut off from R0"],
            &["without a quorum"],
        ),
        (
            "v=1&load=0.2&act=2s.fill.0_2s.fill.1_2s.fill.2&at=60s".into(),
            &[
                "no disk space for a checkpoint",
                "withheld the ack",
                "the disks of R0, R1 and R2 were full",
            ],
            &["backoff"],
        ),
    ] {
        assert_account(&url, facts, falsehoods);
    }
}

#[test]
fn a_fault_takes_no_time_that_it_could_not_cost() {
    let quiet = "v=1&seed=211&load=0&retry=50&ordered=yes";
    for (acts, reason, falsehood) in [
        (
            "150.slow.1.2_150.slow.2.2_200.cut.0-12_201.send.c0.milk_550.join.0-12",
            "backoff timer",
            "were slow",
        ),
        (
            "150.delay.c0to0.1_201.send.c0.milk_204.set.loss.1000000_500.set.loss.0",
            "backoff timer",
            "waited while",
        ),
        (
            "150.filter.0toc0.Reply_201.send.c0.milk_700.heal",
            "from R0 to C0 was filtered",
            "retries",
        ),
        (
            "100.crash.1_100.crash.2_150.send.c0.milk_160.mute.c0-0_700.restart.1_700.restart.2",
            "mostly without a quorum",
            "waited while",
        ),
        (
            "150.filter.1to0.Prepare_150.filter.2to0.Prepare_201.send.c0.milk_204.set.loss.1000000_500.set.loss.0",
            "backoff timer",
            "waited while",
        ),
        (
            "100.slow.1.400_100.slow.2.400_100.slow.3.400_100.slow.4.400_150.send.c0.milk_150.cut.0-4_420.heal&replicas=5",
            "were slow",
            "backoff",
        ),
    ] {
        assert_account(
            &format!("{quiet}&act={acts}&at=1500"),
            &[reason],
            &[falsehood],
        );
    }
    let far = "v=1&seed=211&load=0&regions=3&region-latency=60&client-regions=3&act=500.send.c0.milk&at=1500";
    assert_account(far, &["lacked a quorum of acks"], &["backoff"]);
}

#[test]
fn a_lost_quorum_lists_no_link_if_too_few_replicas_are_left_anyway() {
    assert_account(
        &format!("{FREE_PLAY}&act=200.hang.0_200.pause.1_400.clog.2to0.300&at=1000"),
        &["there was no quorum: R0’s disk was hung; R1 was paused."],
        &["paused; the link"],
    );
}

#[test]
fn a_next_primary_that_restarts_is_told_as_recovering() {
    assert_account(
        &format!(
            "{FREE_PLAY}&replicas=5&act=200.crash.0_200.crash.1_900.cut.1-0234_900.restart.1&at=1500"
        ),
        &[
            "R1, which was down, to start view 1",
            "R1, which was recovering, to start view 1",
        ],
        &[],
    );
}

#[test]
fn a_wait_names_the_op_the_disk_or_the_vote_that_it_was_for() {
    let by_hand = "clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
    for (url, fact, falsehood) in [
        (
            format!("seed=970044&{by_hand}&act=125.send.c0.milk_129.clog.c0to1.1000_179.clog.c0to2.1000_193.crash.0_631.restart.0_867.crash.0_867.mute.02-1_1199.cut.1c0-02_1227.send.c0.eggs_1231.heal&at=2099"),
            "to resend the Prepare for op 21",
            "Prepare for op 22",
        ),
        (
            format!("seed=970009&{by_hand}&act=93.crash.0_252.send.c0.milk_448.mute.1-02_507.restart.0_828.slow.2.100&at=1524"),
            "in view 1, while R2’s disk was slow",
            "in view 1, while R1",
        ),
        (
            "seed=970023&load=0.1&retry=50&act=194.slow.1.20_194.crash.0_459.send.c0.milk_464.restart.0&at=866".into(),
            "R1 and R2 had yet to time out and vote to replace R0",
            "R0 was down; R1’s disk was slow",
        ),
        (
            "seed=970015&clients=2&load=0.1&act=200.hang.1_200.mute.12-0_205.send.c0.milk_756.heal_839.crash.0_926.restart.0_1183.hang.1.off_1335.slow.2.100_1335.cut.1-02_1733.send.c0.eggs_1761.pause.0_2058.heal_2766.resume.0&at=2780".into(),
            "waited while R1 was cut off from R0 and R2",
            "from 13.34 s on, R1 committed nothing",
        ),
        (
            "seed=970049&replicas=5&load=0.1&retry=50&act=970.hang.0_1095.send.c0.eggs_2649.hang.0.off&at=3626".into(),
            "C0 waited while R0’s disk was hung",
            "no quorum",
        ),
        (
            "load=0.1&retry=50&act=100.slow.2.2_200.crash.0_200.filter.2to1.DoViewChange_1100.heal&at=1600".into(),
            "the link from R2 to R1 was filtered",
            "no quorum",
        ),
        (
            "load=0.1&retry=50&act=200.filter.12to0.PrepareOk_1000.clog.0to1.20&at=2200".into(),
            "For 10 s",
            "no quorum",
        ),
        (
            "clients=2&load=0.1&retry=50&act=100.slow.0.2_200.cut.c1-012_900.heal_1000.send.c0.x&at=1300".into(),
            "C1 waited while C1 was cut off from R0",
            "while R0’s disk was slow",
        ),
        (
            format!("seed=980056&{by_hand}&act=175.send.c0.eggs_179.slow.1.100_179.slow.2.20_182.cut.0-12_200.crash.1_225.restart.1_385.send.c0.milk&at=2523"),
            "while the disks of R1 and R2 were slow",
            "backoff",
        ),
        (
            "seed=980043&clients=2&load=0.1&act=239.send.c0.milk_400.crash.1_400.crash.2_2060.restart.2&at=3003".into(),
            "No new view followed",
            "became primary",
        ),
    ] {
        assert_account(&format!("v=1&{url}"), &[fact], &[falsehood]);
    }
}

#[test]
fn a_replica_has_not_caught_up_while_it_repairs_the_ops_after_its_snapshot() {
    let url = "v=1&seed=970036&clients=2&load=0.1&act=57.crash.0_96.crash.1_434.restart.1_1827.restart.0&at=2325";
    let told = ask(url, "run");
    let mut sentences = told.steps.iter().flat_map(|it| &it.sentences);
    assert!(
        !sentences.any(|it| it.text.contains("R0 caught up") && it.tick.0 < 1922),
        "{told}"
    );
    assert_eq!(
        told.to_string().matches("began to fetch").count(),
        1,
        "{told}"
    );
}

#[test]
fn a_filter_of_one_op_names_it() {
    assert_account(
        "v=1&load=0&act=1.send.c0.a_100.filter.0to12.Prepare.op3_110.send.c0.b&at=900",
        &["began to drop Prepare messages for op 3 from R0"],
        &[],
    );
}

#[test]
fn a_running_heartbeat_timer_takes_no_time_once_its_fault_has_healed() {
    let told_at = |at| {
        let url = format!("v=1&seed=3381&replicas=5&load=0.05&act=88.cut.0-1234_468.heal&at={at}");
        let (replay, until) = replay(&url, "run");
        replay.finish(until)
    };
    assert_tells(&told_at(460), &["waited for a heartbeat"]);
    assert_tells(&told_at(496), &["while R0 was cut off"]);
}

#[test]
fn a_queued_write_is_not_resent_with_the_registration_before_it() {
    let url =
        "v=1&seed=4867&faults=swarm&mutations=M05&act=101.send.c0.eggs_683.send.c0.tea&at=1122";
    let told = ask(url, "write.1");
    assert_tells(&told, &["queued “tea”"]);
    assert!(!told.to_string().contains("“tea” again"), "{told}");
}

#[test]
fn a_stale_primary_abdicates_after_its_successor_started() {
    assert_account(
        "v=1&seed=950054&clients=2&load=0.1&act=206.cut.0c0-12_537.send.c0.milk_739.cut.c0-0_2120.heal&at=2783",
        &["R1 became primary in view 1", "R0 abdicated"],
        &["No new view followed"],
    );
}

#[test]
fn another_requests_backoff_is_no_part_of_a_wait() {
    let told = ask(
        "v=1&seed=79&replicas=5&clients=2&faults=heavy&mutations=M56&act=65.send.c0.tea&at=813",
        "write.0",
    );
    let mut parts = told.request.as_ref().unwrap().parts.iter();
    assert!(
        parts.all(|it| it.kind != WaitPartKind::PrepareTimeout),
        "{told}"
    );
}

#[test]
fn a_copy_on_disk_is_not_lost_to_a_state_transfer() {
    for down in [700, 1_300, 2_900] {
        let url = format!(
            "{FREE_PLAY}&act=101.send.c0.milk_215.crash.2_{}.restart.2&at=3500",
            215 + down
        );
        assert_account(
            &url,
            &["R2 restarted", "caught up"],
            &["lost", "no longer had"],
        );
        let told = ask(&url, "run");
        let mut cells = told
            .steps
            .iter()
            .flat_map(|it| &it.cells)
            .filter_map(|it| it.entry.as_ref());
        assert!(cells.all(|it| it.holding != Holding::Lost), "{told}");
    }
}

#[test]
fn a_write_that_its_client_gave_up_is_followed_to_its_commit() {
    assert_account(
        "v=1&load=0&act=1s.clog.c0to0.5s_1s.send.c0.old_2s.respawn.c0_3s.send.c0.new_15s.read-back.c0&at=16s",
        &[
            "“old” got no reply, but was committed",
            "C0 restarted",
            "gave the request up",
            "stored “old”",
            "committed",
        ],
        &["a retry of", "lost its session"],
    );
}

#[test]
fn a_loop_is_told_as_one() {
    assert_account(
        "v=1&replicas=7&regions=aaabbcc&load=0.2&act=2s.cut.012-34&at=60s",
        &["state transfers without catching up"],
        &["caught up"],
    );
    assert_account(
        "v=1&load=0.5&act=1s.kill.2_20s.restart.2_23s.kill.2_24s.restart.2_27s.kill.2_28s.restart.2_31s.kill.2&at=40s",
        &[
            "was killed",
            "4 times",
            "23.00 s  R2 was killed",
            "31.00 s  R2 was killed",
        ],
        &["Not shown"],
    );
}

#[test]
fn an_action_is_told_with_its_result() {
    for (url, result) in [
        (
            "v=1&load=0.2&act=2s.crash.2_3s.step-down.0_3s.crash.1_10s.restart.2&at=20s",
            "R0 did not step down",
        ),
        (
            "v=1&load=0.2&act=3s.step-down.0&at=20s",
            "R0 stepped down in favour of R1",
        ),
        (
            "v=1&load=0&act=1s.cut.2-01_2s.send.c0.a_3s.read-local.c0.to2&at=5s",
            "a stale read, which missed “a”",
        ),
        (
            "v=1&load=0&act=1s.write.c0.meta_2s.kill.1_2s.kill.2_3s.write.c0.meta&at=30s",
            "(create a topic)",
        ),
        (
            "v=1&load=0.2&act=2s.skew.0.m28800000&at=20s",
            "skewed to 8 h behind",
        ),
        (
            "v=1&clients=3&sessions=2&load=0&act=1s.send.c0.a&at=5s",
            "the session table was full",
        ),
        (
            "v=1&load=0.2&act=2s.kill.1_2s.kill.2_10s.settle&at=20s",
            "The simulator did that in its quiesce phase",
        ),
        (
            &format!("{FREE_PLAY}&act=72.crash.0_637.restart.0&at=876"),
            "R0 caught up",
        ),
    ] {
        assert_tells(&ask(url, "run"), &[result]);
    }
}

#[test]
fn only_a_heal_heals_the_network() {
    assert_account(
        &format!("{FREE_PLAY}&act=200.clog.0to1.0_300.clog.0to1.1_305.mute.0-12&at=1500"),
        &["no longer clogged"],
        &["network healed"],
    );
}

#[test]
fn a_copy_that_no_fsync_covered_is_not_blamed_on_the_disk() {
    for rules in [
        "mutations=M74",
        "mutations=M17&rule-commit=acks.eq.replicas",
    ] {
        let url = format!(
            "v=1&load=0&retry=100&delay-min=2&delay-mean=2&ordered=yes&own-client=yes&{rules}\
            &act=100.hang.0_100.hang.1_100.hang.2_110.send.c0.pear_150.crash.2_170.crash.1_190.crash.0&at=400"
        );
        assert_account(
            &url,
            &["R0 lost its copy", "“pear” was lost"],
            &["had returned", "tolerates"],
        );
    }
}

#[test]
fn a_merge_names_the_log_that_won_and_two_versions_of_an_op_differ() {
    let rivals = QUICK.replace(
        "load=0.04&retry=60",
        "clients=4&load=0.01&retry=30&pipeline=2",
    );
    assert_account(
        &format!(
            "{rivals}&seed=749986&mutations=M06&act=51.crash.0_142.restart.0_482.cut.1-02_578.crash.2_619.join.1-02&at=698"
        ),
        &[
            "The log of R1 won",
            "R0 truncated its copy",
            "without C0’s write",
        ],
        &["kept op 22"],
    );
    assert_account(
        &format!(
            "{rivals}&seed=265257&mutations=M65&act=178.crash.0_210.restart.0_593.cut.1-02_686.join.1-02&at=690"
        ),
        &[
            "op 28 of view 1",
            "op 28 of view 2",
            "stored by R1 in view 1 and by R2 in view 2",
        ],
        &[],
    );
}
