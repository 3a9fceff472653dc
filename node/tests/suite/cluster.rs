//! `vsr-node cluster`: its verdicts, its refusals, and what it leaves behind.

use std::fs;
use std::path::Path;
use std::process::Stdio;

use engine::command::real;
use engine::scenario::decode;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use crate::harness::{Process, SETTINGS, command, error_of, text, wait_for};

/// The rolling restart of apache/iggy#4433. Each replica misses more ops than one repair request covers.
const ROLLING_RESTART: &str = "load=0&slots=128&repair-chunk=4&do=0.warm.1_a0.kill.0_a0.warm.7_a1.restart.0\
    _when-r0-normal.kill.1_a0.write.c0_a0.write.c0.queued_a0.write.c0.queued_a0.write.c0.queued\
    _a0.write.c0.queued_a0.write.c0.queued_when-replied-c0-14.restart.1_when-r1-normal.kill.2_a1.restart.2";

/// Returns the JSON report of a run that must have this verdict.
#[track_caller]
pub fn play(arguments: &str, verdict: &str) -> Value {
    let temporary = tempfile::tempdir().unwrap();
    let mut command = command(&format!("cluster --json {arguments}"));
    let output = command.env("TMPDIR", temporary.path()).output().unwrap();
    let (stdout, stderr) = (text(&output.stdout), text(&output.stderr));
    let report: Value = serde_json::from_str(stdout).expect(stderr);
    assert_eq!(report["verdict"], verdict, "{stdout}{stderr}");
    let code = match verdict {
        "failed" => 1,
        "stalled" if report["real"]["lost"].is_null() => 3,
        _ => 0,
    };
    assert_eq!(output.status.code(), Some(code), "{stdout}{stderr}");
    match report["directory"].as_str().map(Path::new) {
        Some(kept) => {
            let names = ["history.jsonl", "r0.log", "r1/identity"];
            assert!(verdict != "passed" && names.iter().all(|it| kept.join(it).is_file()));
        }
        None => assert_eq!(fs::read_dir(&temporary).unwrap().count(), 0),
    }
    report
}

pub fn link(rest: &str) -> String {
    format!("--link v=1&delay-mean=1&retry=20&{SETTINGS}&{rest}")
}

#[test]
fn every_kind_of_fault_loses_nothing() {
    let story = "0.warm.10_a0.crash.0_a0.warm.2_a0.corrupt-superblock.0.1_a0.corrupt-snapshot.0_a0.restart.0\
        _when-r0-normal.pause.2_a0.warm.2_a0.resume.2_a0.kill.2_a0.wipe.2_a0.restart.2_when-r2-normal.cut.0-12\
        _a0.write.c0_when-reply.set.loss.50000_a0.heal_a0.warm.2";
    let report = play(&link(&format!("clients=3&load=0&do={story}")), "passed");
    for side in ["simulated", "real"].map(|it| &report[it]) {
        assert_eq!(
            (&side["lost"], &side["linearizable"]),
            (&0.into(), &true.into())
        );
        assert!(side["acknowledged"].as_u64() >= Some(42), "{report}");
        assert!(side["final_view"].as_u64() >= Some(1), "{report}");
    }
    let notes = report["notes"].to_string();
    assert!(
        notes.contains("kill -9") && !notes.contains("Skipped"),
        "{notes}"
    );
}

#[test]
fn a_failed_region_fails_over_and_rejoins() {
    let story = "0.warm.1_a0.fail-region.a_a0.warm.1_a0.fail-region.a.off_when-r0-normal.warm.1";
    let report = play(&link(&format!("regions=3&load=0&do={story}")), "passed");
    assert!(report["real"]["final_view"].as_u64() >= Some(1), "{report}");
    assert_eq!(report["real"]["acknowledged"], 3, "{report}");
}

#[test]
fn the_own_client_sends_no_background_load() {
    let url = link("own-client=yes&load=0.9&do=0.warm.1_a50.send.c0.hello");
    let report = play(&url, "passed");
    for side in ["simulated", "real"] {
        assert_eq!(report[side]["acknowledged"], 2, "{report}");
    }
}

#[test]
fn writes_that_a_full_partition_refuses_are_neither_acknowledged_nor_lost() {
    let url = link("retention=3&when-full=refuse&batch=1&load=0&do=0.warm.6_a0.send.c0.hello");
    let report = play(&url, "passed");
    for side in ["simulated", "real"] {
        assert_eq!(report[side]["acknowledged"], 4, "{report}");
    }
    assert_eq!(report["disagreements"], serde_json::json!([]), "{report}");
}

#[test]
fn a_commit_without_a_quorum_is_reported_as_lost() {
    let story = "0.warm.1_a50.mute.0-12_a0.send.c1.hello_when-replied-c1-2.kill.0_a20.wipe.0";
    let report = play(
        &format!("--link v=1&clients=2&load=0&retry=20&mutations=M01&do={story}"),
        "failed",
    );
    for side in ["simulated", "real"].map(|it| &report[it]) {
        assert_eq!(
            (&side["lost"], &side["linearizable"]),
            (&1.into(), &false.into())
        );
        assert!(side["lost_writes"][0].as_str().unwrap().contains("hello"));
    }
}

#[test]
fn the_rolling_restart_passes_with_every_rule() {
    assert_eq!(
        play(&link(ROLLING_RESTART), "passed")["real"]["acknowledged"],
        14
    );
}

#[test]
fn the_rolling_restart_stalls_without_m38_and_m76() {
    let arguments = link(&format!("{ROLLING_RESTART}&mutations=M38-M76 --timeout 3s"));
    let report = play(&arguments, "stalled");
    assert_eq!(report["simulated"]["converged"], false);
    assert!(
        report["notes"].to_string().contains("R0 is stalled"),
        "{report}"
    );
}

#[test]
fn a_url_of_another_epoch_gets_a_note() {
    let notes = |rest| play(&link(rest), "passed")["notes"].to_string();
    assert!(notes("at=10&epoch=4").contains("from epoch 4"));
    assert_eq!(notes("at=10"), "[]");
}

#[test]
fn the_report_says_when_the_columns_disagree() {
    // Only a power cut loses a write that was acked from the page cache.
    let story = "0.mutate.M74_a0.send.c0.hello_when-replied-c0-1.crash.0_a0.crash.1_a0.crash.2";
    let arguments = link(&format!("load=0&do={story}"));
    let output = command(&format!("cluster {arguments}")).output().unwrap();
    let report = text(&output.stdout);
    assert!(report.contains("\nPassed: "), "{report}");
    assert!(report.contains("\nThe columns disagree: "), "{report}");
    assert!(
        report.contains("simulated run violated an invariant"),
        "{report}"
    );
    assert_eq!(
        play(&link("at=10"), "passed")["disagreements"].to_string(),
        "[]"
    );
}

#[test]
fn a_slow_disk_delays_acks() {
    let story = "0.warm.1_a0.slow.1.40_a0.slow.2.40_a5.write.c0_when-replied-c0-2.heal";
    let report = play(&link(&format!("load=0&do={story}")), "passed");
    // Two writes and two fsyncs. A busy machine can only add to that.
    assert!(
        report["real"]["longest_wait_ms"].as_u64() >= Some(640),
        "{report}"
    );
}

#[test]
fn every_verb_that_is_accepted_has_an_implementation() {
    let is_accepted = |action: &String| {
        let run = decode(&format!("v=1&act=1.{action}"));
        run.is_ok_and(|mut run| real::fit(&mut run).is_ok())
    };
    let accepted = engine::Verb::examples().into_iter().filter(is_accepted);
    // The examples are not meant to be survived together, so only the notes matter.
    let actions = Vec::from_iter((1..).zip(accepted).map(|(tick, it)| format!("{tick}.{it}")));
    assert!(actions.len() > 35, "{actions:?}");
    let arguments = link(&format!(
        "load=0&act={}&at={}",
        actions.join("_"),
        actions.len()
    ));
    let temporary = tempfile::tempdir().unwrap();
    let mut command = command(&format!("cluster --timeout 100ms {arguments}"));
    let output = command.env("TMPDIR", temporary.path()).output().unwrap();
    let report = text(&output.stdout);
    assert!(
        report.contains("Skipped corrupt-snapshot.1"),
        "{report}{}",
        text(&output.stderr)
    );
    assert!(!report.contains("no implementation"), "{report}");
}

#[test]
fn what_only_the_simulator_has_is_refused_by_name() {
    for (pairs, name) in [
        ("act=5.tear.1", "tear.1"),
        ("do=0.warm.1_a0.write.c0.meta", "write.c0.meta"),
        ("act=5.set.rot.1000", "rot=0.001"),
        ("crash=0.01", "crash=0.01"),
        ("plane=mixed", "plane=mixed"),
        ("faults=swarm", "faults=swarm"),
        ("at=400000", "one hour"),
        ("act=5.kil.1", "kill"),
    ] {
        let output = command(&format!("cluster --link v=1&{pairs}"))
            .output()
            .unwrap();
        assert!(error_of(&output).contains(name), "{}", error_of(&output));
        assert_eq!(output.status.code(), Some(2));
    }
}

#[test]
fn no_replica_outlives_the_harness() {
    for signal in [Signal::INT, Signal::KILL] {
        let temporary = tempfile::tempdir().unwrap();
        let mut command =
            command("cluster --link v=1&load=0&act=1.pause.1_2.kill.0_3.restart.0&at=20000");
        command
            .env("TMPDIR", temporary.path())
            .stderr(Stdio::null());
        let mut harness = Process(command.spawn().unwrap());
        // Once R0 has booted from its disk, R1 is paused.
        let directory = wait_for("the restart", || {
            let directory = fs::read_dir(&temporary).unwrap().next()?.unwrap().path();
            let log = fs::read_to_string(directory.join("r0.log")).ok()?;
            log.contains("incarnation").then_some(directory)
        });
        // A replica holds the lock on its directory for as long as it lives.
        let locks = ["r0", "r1", "r2"].map(|it| fs::File::open(directory.join(it)).unwrap());
        assert!(locks.iter().all(|it| it.try_lock().is_err()));
        kill_process(Pid::from_child(&harness.0), signal).unwrap();
        let status = harness.0.wait().unwrap();
        wait_for("the replicas' end", || {
            locks.iter().all(|it| it.try_lock().is_ok()).then_some(())
        });
        if signal == Signal::INT {
            assert_eq!(status.code(), Some(130));
            assert!(!directory.exists());
        }
    }
}

#[test]
fn a_story_that_falls_behind_says_what_it_waits_for() {
    let temporary = tempfile::tempdir().unwrap();
    let errors = tempfile::NamedTempFile::new().unwrap();
    let story = "0.warm.1".to_owned() + &"_a50.warm.1".repeat(40);
    let mut command = command(&format!("cluster --link v=1&replicas=1&load=0&do={story}"));
    command.env("TMPDIR", temporary.path());
    let _harness = Process(command.stderr(errors.reopen().unwrap()).spawn().unwrap());
    let replica = wait_for("R0", || {
        let directory = fs::read_dir(&temporary).unwrap().next()?.unwrap().path();
        let log = fs::read_to_string(directory.join("r0.log")).ok()?;
        let (pid, _) = log.split_once("as process ")?.1.split_once(',')?;
        Pid::from_raw(pid.parse().ok()?)
    });
    kill_process(replica, Signal::KILL).unwrap();
    let expected = "Waiting up to 30 s for a reply that the simulated clients had before warm.1.";
    wait_for(expected, || {
        fs::read_to_string(&errors).unwrap().find(expected)
    });
}

#[test]
fn a_visibly_cut_url_is_refused() {
    for cut in ["'v=1", "http://host/#v=1"] {
        let output = command("cluster --link").arg(cut).output().unwrap();
        assert!(error_of(&output).contains("in double quotes"));
        assert_eq!(output.status.code(), Some(2));
    }
}

#[test]
fn a_primary_that_hears_nobody_is_replaced() {
    let story = "0.warm.2_a20.mute.12c0-0_a0.write.c0&at=1000";
    let report = play(&link(&format!("abdicate=300&load=0&do={story}")), "passed");
    // The faults are healed after 10 s.
    for side in ["simulated", "real"].map(|it| &report[it]) {
        assert!(side["final_view"].as_u64() >= Some(1), "{report}");
        assert!(side["longest_wait_ms"].as_u64() < Some(8_000), "{report}");
    }
}
