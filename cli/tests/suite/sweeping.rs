//! Tests of `sweep`: resume files, signals and time limits.

use std::io::{BufRead as _, BufReader, Read as _};
use std::process::{Child, Stdio};

use serde_json::Value;

use crate::harness::{
    TempFile, assert_refused, command, kill, report_value, run_cli, stderr, stdout, totals,
};

const SHORT: &str = "--ticks 100 --no-settle --json";

#[test]
fn resume_does_not_modify_unrelated_file() {
    for text in ["precious notes", "precious notes\n", "{\"sweep\":1}"] {
        let notes = TempFile::with_content("notes", text);
        let output = run_cli(&format!(
            "sweep --seeds 1..3 {SHORT} --resume {}",
            notes.path()
        ));
        assert_refused(&output, "not a sweep header");
        assert_eq!(notes.text(), text);
    }
}

#[test]
fn fail_fast_stops_at_the_first_failure() {
    let sweep = |flags: &str| {
        let mut sweep = command(&format!(
            "sweep --fail-fast --json --ticks 500 --threads 1 {flags}"
        ));
        sweep.env("RAYON_NUM_THREADS", "16").output().unwrap()
    };
    let failed = sweep("--seeds 1..=500 --actions view-change --mutations M01");
    assert_eq!(failed.status.code(), Some(101));
    let failed = totals(&failed);
    assert_eq!(failed["verdicts"]["violation"], 1);
    assert_eq!(failed["findings"][0]["seed"], failed["seeds"].to_string());
    assert_eq!(failed["complete"], false);
    assert_eq!(totals(&sweep("--seeds 1..=3"))["complete"], true);
}

#[test]
fn protocol_coverage_names_a_seed_and_survives_resuming() {
    let file = TempFile::with_content("coverage", "");
    let sweep = |flags: &str| run_cli(&format!("sweep --actions view-change --ticks 300 {flags}"));
    let coverage =
        |flags: &str| totals(&sweep(&format!("{flags} --json")))["protocol_coverage"].take();
    let whole = coverage("--seeds 1..=6");
    coverage(&format!("--seeds 3..=5 --resume {}", file.path()));
    assert_eq!(
        coverage(&format!("--seeds 1..=6 --resume {}", file.path())),
        whole
    );

    let decisions = whole["decisions"].as_object().unwrap();
    assert_eq!(decisions["commit.executed"]["seeds"], 6);
    assert!(decisions["login.refused"]["seed"].is_null());
    let (name, rare) = decisions.iter().find(|(_, it)| it["seeds"] == 1).unwrap();
    let seed = rare["seed"].as_str().unwrap();
    assert_eq!(
        coverage(&format!("--seeds {seed}..={seed}"))["decisions"][name],
        *rare
    );

    let text = stdout(&sweep("--seeds 1..=6 --coverage"));
    let line = |name: &str| report_value(&text, &format!("  {name} "));
    assert_eq!(line(name), format!("1 seed, first in seed {seed}"));
    assert_eq!(line("login.refused"), "never reached");
}

#[test]
fn all_shards_and_resumes_to_the_same_totals() {
    let file = TempFile::named("all");
    let sweep = |flags: &str| run_cli(&format!("sweep --all --seeds 1..=12 --json {flags}"));
    let resume = format!("--resume {}", file.path());
    sweep(&format!("{resume} --shard-index 1 --shard-count 2"));
    let (resumed, whole) = (totals(&sweep(&resume)), totals(&sweep("")));
    assert_eq!(resumed["resumed"], 6);
    for key in ["totals", "seeds_checked", "suspensions", "configurations"] {
        assert_eq!(resumed[key], whole[key], "{key}");
    }
    let strategies = whole["strategies"].as_object().unwrap();
    assert!(strategies.len() > 3, "{strategies:?}");
    for (name, strategy) in strategies {
        assert_eq!(resumed["strategies"][name]["seeds"], strategy["seeds"]);
    }
    for other in ["--strategy rebuild", "--ticks 10000", "--replicas 3"] {
        assert_refused(&sweep(&format!("{resume} {other}")), "another sweep");
    }
}

#[test]
fn all_prints_a_url_for_every_failure_and_ends_with_its_failures() {
    let output = run_cli("sweep --all --seeds 1..=8 --replicas 3 --mutations M25");
    assert_eq!(output.status.code(), Some(101));
    let (text, notes) = (stdout(&output), stderr(&output));
    assert!(
        text.lines().last().unwrap().contains("the shortest link"),
        "{text}"
    );
    assert!(!text.contains("never reached"), "{text}");
    let lines = Vec::from_iter(notes.lines());
    let violations = lines
        .windows(2)
        .filter(|it| it[0].starts_with("violation seed "));
    let urls = Vec::from_iter(violations.map(|it| it[1].trim()));
    assert_eq!(urls.len().to_string(), report_value(&text, "violation  "));
    for url in urls {
        assert_eq!(
            run_cli(&format!("replay --link {url}")).status.code(),
            Some(101),
            "{url}"
        );
    }
}

#[test]
fn coverage_names_the_configurations_that_were_never_drawn() {
    let text = stdout(&run_cli("sweep --seeds 1..=2 --ticks 100 --coverage"));
    let (_, never) = text.split_once("never drawn\n").unwrap();
    assert!(
        never.starts_with("  replicas=1 replicas=2 replicas=4 "),
        "{never}"
    );
    assert!(
        text.contains("each invariant was checked, of 2\n"),
        "{text}"
    );
    assert!(text.contains("  I1 2 "), "{text}");
}

#[test]
fn link_runs_its_script_with_every_seed_and_resumes_only_the_same_script() {
    let file = TempFile::named("link");
    let link = "v=1&seed=9&replicas=5&load=0.1&act=100.crash.0_700.restart.0&at=300";
    let sweep = |link: &str, flags: &str| {
        run_cli(&format!("sweep --seeds 1..=3 --json --link {link} {flags}"))
    };
    let resume = format!("--resume {}", file.path());
    let first = totals(&sweep(link, &resume));
    assert_eq!(first["verdicts"]["converged"], 3);
    assert_eq!(first["totals"]["restarts"], 3);
    for seed in 1..=3 {
        let row =
            format!("v=1&seed={seed}&replicas=5&load=0.1&act=100.crash.0_700.restart.0_701.settle");
        assert!(file.text().contains(&row), "{}", file.text());
    }
    assert_eq!(totals(&sweep(link, &resume))["resumed"], 3);
    assert_refused(
        &sweep(&link.replace("700", "600"), &resume),
        "another sweep",
    );
    assert_refused(
        &sweep("v=1&replicas=5&act=9.crash.4", "--replicas 3"),
        "crash.4",
    );

    let story = "v=1&story=m01&at=5";
    assert_eq!(totals(&sweep(story, ""))["verdicts"]["converged"], 3);
    assert_eq!(
        totals(&sweep(story, "--mutations M01"))["verdicts"]["violation"],
        3
    );
}

#[test]
fn a_single_member_among_spares_is_not_vacuous() {
    for link in ["replicas=2&members=0", "replicas=2&act=1.members.0"] {
        let output = run_cli(&format!("sweep --seeds 2 --json --link v=1&{link}&at=500"));
        assert_eq!(totals(&output)["verdicts"]["converged"], 2, "{link}");
    }
}

#[cfg(unix)]
#[test]
fn device_files_are_rejected() {
    for arguments in [
        "sweep --seeds 1..3 --resume /dev/null",
        "replay --link /dev/zero",
    ] {
        assert_refused(&run_cli(arguments), "not a regular file");
    }
}

#[test]
fn resume_compares_flags_not_randomized_settings() {
    let file = TempFile::with_content("given", "");
    let drawn = engine::scenario::decode("v=1&seed=0&faults=swarm-4").unwrap();
    let swarm = format!(
        "sweep --seeds 1..3 --faults swarm {SHORT} --resume {}",
        file.path()
    );
    assert_eq!(totals(&run_cli(&swarm))["seeds"], 2);
    let replicas = drawn.cluster.replicas;
    let other = run_cli(&format!("{swarm} --replicas {replicas}"));
    assert_refused(&other, "another sweep, faults=swarm-4");
    assert_eq!(totals(&run_cli(&swarm))["resumed"], 2);
}

#[test]
fn resume_file_from_other_build_is_counted_but_not_modified() {
    let file = TempFile::with_content("other", "");
    let sweep = |last: u64| {
        let name = file.path();
        run_cli(&format!("sweep --seeds 1..={last} {SHORT} --resume {name}"))
    };
    assert_eq!(totals(&sweep(2))["seeds"], 2);
    let older = file.text().replacen("\"engine\":\"", "\"engine\":\"0", 1);
    // Add a torn last line, as an interrupt would leave.
    let older = older + "{\"seed\":";
    file.write(&older);
    let whole = sweep(2);
    assert_eq!(whole.status.code(), Some(0), "{}", stderr(&whole));
    assert_eq!(totals(&whole)["complete"], true);
    let more = sweep(4);
    assert_eq!(more.status.code(), Some(2));
    assert!(stderr(&more).contains("another build"), "{}", stderr(&more));
    assert!(stderr(&more).contains("the build that created it"));
    let more = totals(&more);
    assert_eq!(
        (&more["seeds"], &more["complete"]),
        (&2.into(), &false.into())
    );
    assert_eq!(file.text(), older, "nothing is cut off or added");
}

/// Resume files from earlier engine epochs, as (epoch, contents, flags, seeds with a violation).
const EARLIER: &[(u32, &str, &str, u64)] = &[
    (
        1,
        include_str!("museum/epoch-1.jsonl"),
        "--ticks 500 --crash-prob 0.01 --restart-prob 0.05 --crash-primary --ack-quorum-ratio 0.25 \
         --plane mixed --require-faults --min-commits 2",
        0,
    ),
    (
        1,
        include_str!("museum/epoch-1-swarm.jsonl"),
        "--ticks 400 --faults swarm --mutations M23 --replicas 3",
        1,
    ),
    (
        2,
        include_str!("museum/epoch-2-swarm.jsonl"),
        "--ticks 1000 --faults swarm --replicas 3 --plane partition",
        0,
    ),
    (
        3,
        include_str!("museum/epoch-3-swarm.jsonl"),
        "--ticks 1000 --faults swarm --replicas 3 --mutations M23",
        2,
    ),
    (
        3,
        include_str!("museum/epoch-3-actions.jsonl"),
        "--ticks 600 --faults swarm --actions view-change",
        0,
    ),
    (
        4,
        include_str!("museum/epoch-4-swarm.jsonl"),
        "--ticks 1000 --faults swarm --replicas 3 --mutations M23",
        1,
    ),
    (
        4,
        include_str!("museum/epoch-4-actions.jsonl"),
        "--ticks 600 --actions recovery --replication-quorum 2 --regions 2",
        0,
    ),
    (
        5,
        include_str!("museum/epoch-5-swarm.jsonl"),
        "--ticks 1000 --faults swarm --replicas 3 --mutations M23",
        1,
    ),
    (
        5,
        include_str!("museum/epoch-5-all.jsonl"),
        "--ticks 600 --all",
        0,
    ),
    (
        6,
        include_str!("museum/epoch-6-swarm.jsonl"),
        "--ticks 1000 --faults swarm --replicas 4 --members 012",
        0,
    ),
    (
        6,
        include_str!("museum/epoch-6-all.jsonl"),
        "--ticks 600 --all",
        0,
    ),
    (
        7,
        include_str!("museum/epoch-7-swarm.jsonl"),
        "--ticks 1000 --faults swarm --replicas 4 --members 012",
        0,
    ),
    (
        7,
        include_str!("museum/epoch-7-all.jsonl"),
        "--ticks 600 --all",
        0,
    ),
    (
        8,
        include_str!("museum/epoch-8-swarm.jsonl"),
        "--ticks 1000 --faults swarm --replicas 4 --members 012",
        0,
    ),
    (
        8,
        include_str!("museum/epoch-8-all.jsonl"),
        "--ticks 600 --all",
        0,
    ),
    (
        9,
        include_str!("museum/epoch-9-swarm.jsonl"),
        "--ticks 1000 --faults swarm --clients 2 --set own-client=yes",
        0,
    ),
    (
        9,
        include_str!("museum/epoch-9-all.jsonl"),
        "--ticks 600 --all",
        0,
    ),
];

#[test]
fn resume_files_from_earlier_epochs_stay_readable() {
    for (epoch, text, flags, violations) in EARLIER {
        let file = TempFile::with_content("museum", text);
        let sweep = |seeds: &str| {
            let name = file.path();
            run_cli(&format!(
                "sweep --seeds {seeds} {flags} --json --resume {name}"
            ))
        };
        let whole = sweep("1..=3");
        let code = if *violations > 0 { 101 } else { 0 };
        assert_eq!(whole.status.code(), Some(code), "{}", stderr(&whole));
        let sum = totals(&whole);
        assert_eq!((&sum["seeds"], &sum["resumed"]), (&3.into(), &3.into()));
        let found = sum["verdicts"]["violation"].as_u64().unwrap_or(0);
        assert_eq!(found, *violations);
        assert!(sum["totals"]["commits"].as_u64().unwrap() > 0);
        assert!(
            sum["coverage"]["send-messages"]["success"]
                .as_u64()
                .unwrap()
                > 0
        );
        let more = sweep("1..=9");
        assert_eq!(more.status.code(), Some(2));
        let commit = engine::scenario::commit_of_epoch(*epoch).unwrap();
        assert!(stderr(&more).contains(commit), "{}", stderr(&more));
        assert_eq!(totals(&more)["seeds"], 3);
        let other = run_cli(&format!(
            "sweep --seeds 1..=3 --ticks 7 --resume {}",
            file.path()
        ));
        assert_refused(&other, "another sweep, ");
        assert_eq!(&file.text(), text);
    }
}

/// A release within the current epoch may have other checks, and then its file is only read.
#[test]
fn resume_files_from_earlier_releases_of_this_epoch_stay_readable() {
    for (text, flags) in [
        (
            include_str!("museum/epoch-10-swarm.jsonl"),
            "--ticks 1000 --faults swarm --clients 2",
        ),
        (
            include_str!("museum/epoch-10-all.jsonl"),
            "--ticks 600 --all",
        ),
    ] {
        let file = TempFile::with_content("museum-10", text);
        let name = file.path();
        let output = run_cli(&format!(
            "sweep --seeds 1..=3 {flags} --json --resume {name}"
        ));
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        let sum = totals(&output);
        assert_eq!((&sum["seeds"], &sum["resumed"]), (&3.into(), &3.into()));
        assert_eq!(file.text(), text);
    }
}

#[test]
fn timed_out_sweep_lists_unfinished_seeds() {
    let flags = "sweep --seeds 1..=4 --ticks 100000000 --seconds 1";
    let output = run_cli(&format!("{flags} --json"));
    assert_eq!(output.status.code(), Some(3), "{}", stderr(&output));
    let sum = totals(&output);
    assert_eq!(
        (&sum["seeds"], &sum["complete"]),
        (&0.into(), &false.into())
    );
    assert_eq!(sum["unfinished"][0], "1");
    let text = stdout(&run_cli(flags));
    assert!(text.contains("\nbegun and not finished: 1"), "{text}");
}

#[test]
fn violation_in_unfinished_seed_is_counted() {
    let output = run_cli(
        "sweep --seeds 211..=211 --ticks 100000000 --seconds 2 --mutations M23 --faults heavy --json",
    );
    assert_eq!(output.status.code(), Some(101), "{}", stderr(&output));
    assert_eq!(totals(&output)["verdicts"]["violation"], 1);
}

#[test]
fn repeated_failure_is_reported_once_with_shortest_link() {
    let output = run_cli("sweep --seeds 1..=20 --ticks 600 --faults heavy --mutations M23");
    assert_eq!(output.status.code(), Some(101));
    let text = stdout(&output);
    let found: Vec<&str> = text
        .lines()
        .filter(|line| line.contains("the shortest link"))
        .collect();
    let is_broken = |line: &&&str| line.starts_with("violation of I");
    let broken = found.iter().filter(is_broken).count();
    assert!(broken > 0 && found.len() < 6, "{text}");
    let link = found[0].rsplit_once(": ").unwrap().1;
    let again = run_cli(&format!("replay --link {link}"));
    assert_eq!(again.status.code(), Some(101), "{}", stdout(&again));
    // The first failure of each kind is printed immediately.
    assert_eq!(stderr(&output).matches("violation seed ").count(), broken);
}

#[test]
fn joined_files_with_a_torn_line_lose_only_that_seed() {
    let (first, second) = (
        TempFile::with_content("s0", ""),
        TempFile::with_content("s1", ""),
    );
    for (index, shard) in [&first, &second].into_iter().enumerate() {
        let flags = format!(
            "--shard-index {index} --shard-count 2 --resume {}",
            shard.path()
        );
        run_cli(&format!("sweep --seeds 0..8 {SHORT} {flags}"));
    }
    let torn = first.text();
    let all = TempFile::with_content(
        "all",
        &(torn[..torn.len() - 30].to_owned() + &second.text()),
    );
    let sum = run_cli(&format!(
        "sweep --seeds 0..8 {SHORT} --resume {}",
        all.path()
    ));
    assert!(
        stderr(&sum).contains("1 unreadable line;"),
        "{}",
        stderr(&sum)
    );
    let sum = totals(&sum);
    assert_eq!((&sum["seeds"], &sum["resumed"]), (&8.into(), &7.into()));
    assert_eq!(
        sum["totals"],
        totals(&run_cli(&format!("sweep --seeds 0..8 {SHORT}")))["totals"]
    );
}

#[test]
fn single_replica_swarm_seed_does_not_abort_sweep() {
    let output = run_cli(
        "sweep --seeds 1..=40 --faults swarm --ticks 300 --min-ops-compared 1 --require-faults --json",
    );
    let drawn =
        (1..=40).map(|seed| engine::scenario::decode(&format!("v=1&seed={seed}&faults=swarm-4")));
    let alone = drawn.filter(|run| run.as_ref().unwrap().cluster.replicas == 1);
    assert!(alone.count() > 0, "a seed with one replica is needed here");
    assert_eq!(totals(&output)["seeds"], 40, "{}", stderr(&output));
}

#[test]
fn metadata_coverage_requirement_is_per_seed() {
    let asks = |seed: &u64| {
        let run = engine::scenario::decode(&format!("v=1&seed={seed}&faults=swarm-4")).unwrap();
        run.workload.plane.uses_metadata()
    };
    let first = (1..100)
        .find(|seed| asks(seed) && !asks(&(seed + 1)))
        .unwrap();
    let output = run_cli(&format!(
        "sweep --seeds {first}..={} --faults swarm --ticks 3000 --json",
        first + 1
    ));
    let verdicts = &totals(&output)["verdicts"];
    assert_eq!(verdicts["vacuous"], Value::Null, "{verdicts}");
}

#[test]
fn full_u64_seed_range_shards_without_overflow() {
    let most = u64::MAX;
    let output = run_cli(&format!(
        "sweep --seeds 0..={most} --shard-index 0 --shard-count {most} {SHORT}"
    ));
    assert_eq!(totals(&output)["seeds"], 2);
}

/// Starts a sweep that outlasts any test, and waits until it has recorded its first seed.
fn spawn_long_sweep(file: &TempFile, flags: &str) -> Child {
    let endless = format!(
        "sweep --seeds 1..=1000000000 --seconds 60 {flags} --resume {}",
        file.path()
    );
    let child = command(&endless)
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    while file.text().lines().count() < 2 {
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    child
}

#[test]
#[cfg_attr(not(unix), ignore = "needs signals")]
fn interrupted_sweep_prints_totals_and_exits_130() {
    for signal in ["-INT", "-TERM"] {
        let file = TempFile::with_content("interrupted", "");
        let mut child = spawn_long_sweep(&file, SHORT);
        kill(&mut child, signal);
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), Some(130), "{signal}");
        let totals = totals(&output);
        assert_eq!(totals["interrupted"], true);
        let rows = file.text().lines().count() - 1;
        assert_eq!(
            totals["seeds"], rows,
            "the totals must match the resume file"
        );
    }
}

#[test]
#[cfg_attr(not(unix), ignore = "needs signals")]
fn a_second_sweep_on_the_same_file_is_refused() {
    let file = TempFile::with_content("locked", "");
    let mut child = spawn_long_sweep(&file, SHORT);
    let second = run_cli(&format!(
        "sweep --seeds 1..3 {SHORT} --resume {}",
        file.path()
    ));
    kill(&mut child, "-INT");
    assert_refused(&second, "another sweep is writing to it");
    assert_eq!(child.wait_with_output().unwrap().status.code(), Some(130));
}

#[test]
fn json_sweep_streams_unconverged_seeds() {
    let file = TempFile::with_content("rows", "");
    let mut child = spawn_long_sweep(&file, SHORT);
    let mut lines = BufReader::new(child.stdout.take().unwrap());
    let mut line = String::new();
    lines.read_line(&mut line).unwrap();
    let row: Value = serde_json::from_str(&line).unwrap();
    assert_eq!(row["verdict"], "running", "{line}");
    assert!(
        child.try_wait().unwrap().is_none(),
        "the sweep should still be running"
    );
    kill(&mut child, "-INT");
    lines.read_to_string(&mut line).unwrap();
    child.wait().unwrap();
}

#[test]
fn closed_stderr_does_not_change_exit_code() {
    let mut child = command("sweep --seeds 1..=3 --ticks 1000 --crash-primary")
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    drop(child.stderr.take());
    assert_eq!(child.wait_with_output().unwrap().status.code(), Some(0));
}

#[test]
fn time_limited_sweep_of_default_seeds_prints_totals() {
    let output = run_cli("sweep --faults swarm --plane mixed --ticks 300 --seconds 1");
    let text = stdout(&output);
    assert!(!text.contains("ended early"), "{text}");
    assert!(!text.contains(" of 1000000"), "{text}");
    assert!(text.contains("  create-"), "{text}");
    assert_ne!(output.status.code(), Some(130));
}

#[test]
fn time_limited_sweep_of_chosen_seeds_ends_early() {
    let text = stdout(&run_cli("sweep --seeds 1..=900000 --ticks 300 --seconds 1"));
    assert!(text.contains("ended early, with "), "{text}");
    assert!(text.contains(" of 900000 seeds"), "{text}");
}

#[test]
fn a_resume_file_may_have_byte_order_marks_and_crlf() {
    let file = TempFile::named("marked");
    let sweep = |last: u64| {
        let name = file.path();
        run_cli(&format!("sweep --seeds 1..={last} {SHORT} --resume {name}"))
    };
    sweep(2);
    let marked = format!("\u{feff}{}", file.text().replace('\n', "\r\n")).repeat(2);
    file.write(&marked);
    for resumed in [2, 4] {
        let output = sweep(4);
        assert!(!stderr(&output).contains("unreadable"));
        assert_eq!(totals(&output)["resumed"], resumed);
        assert!(file.text().starts_with(&marked));
    }
    file.write("\u{feff}");
    assert_eq!(totals(&sweep(1))["seeds"], 1);
    file.write(
        marked
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect::<Vec<_>>(),
    );
    assert_refused(&sweep(1), "UTF-16");
}

#[test]
fn action_sweeps_resume_only_with_the_same_strategy() {
    let file = TempFile::named("actions");
    let sweep = format!(
        "sweep --seeds 1..=4 --ticks 300 --json --resume {}",
        file.path()
    );
    assert_eq!(
        totals(&run_cli(&format!("{sweep} --actions --replicas 4")))["verdicts"]["converged"],
        4
    );
    assert_eq!(file.text().matches("&replicas=4&").count(), 4);
    assert_eq!(
        totals(&run_cli(&format!("{sweep} --actions random --replicas 4")))["resumed"],
        4
    );
    assert_refused(
        &run_cli(&format!("{sweep} --actions view-change --replicas 4")),
        "--actions random",
    );
}

#[test]
fn totals_count_lost_ops_and_stalls_by_cause() {
    let sweep = "sweep --seeds 1..=2 --story a22 --ticks 4000";
    let totals = &totals(&run_cli(&format!("{sweep} --json")))["totals"];
    assert_eq!(totals["acked_ops_lost"], 2);
    assert_eq!(totals["stalls_permanent"]["undecidable-op"], 2);
    assert!(stdout(&run_cli(sweep)).contains("stalls permanent\n  undecidable-op 2"));
}

#[test]
fn state_transfer_from_a_slow_source_does_not_alternate_between_snapshots() {
    let output = run_cli("--seed 3004964 --faults swarm-3");
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
}

/// A power cut of the whole cluster, just after a write was acknowledged from memory.
const POWER_CUT: &str = "v=1&load=0&durability=replicated&do=0.warm.1_a20.slow.0.1000_a0.slow.1.1000_a0.slow.2.1000\
    _a0.write.c0_a30.crash.0_a0.crash.1_a0.crash.2_a0.slow.0.1_a0.slow.1.1_a0.slow.2.1\
    _a1.restart.0_a0.restart.1_a0.restart.2";

#[test]
fn a_permitted_loss_has_a_reason_and_a_url_also_after_resuming() {
    let file = TempFile::named("losses");
    let sweep = format!(
        "sweep --seeds 3 --ticks 600 --link {POWER_CUT} --resume {}",
        file.path()
    );
    for format in ["--summary", "--verbose"] {
        let output = run_cli(&format!("{sweep} {format}"));
        let text = stdout(&output);
        assert_eq!(output.status.code(), Some(0), "{text}");
        let (_, loss) = text
            .split_once("3 acknowledged ops in 3 seeds, which is not a bug: ")
            .expect(&text);
        let (reason, rest) = loss.split_once('\n').unwrap();
        assert!(reason.contains("acks from memory"), "{text}");
        let link = rest[rest.find("v=1").unwrap()..]
            .split(['\'', '\n'])
            .next()
            .unwrap();
        let replayed = stdout(&run_cli(&format!("replay {link}")));
        assert_eq!(report_value(&replayed, "acked ops lost"), "1");
    }
    assert_eq!(
        totals(&run_cli(&format!("{sweep} --json")))["permitted_losses"][0]["ops"],
        3
    );
}

#[test]
fn a_report_leads_with_its_result() {
    for (flags, result) in [
        ("--all --seeds 1..=6", "No bugs found in 6 seeds."),
        (
            "--seeds 2 --ticks 600 --faults heavy --mutations M23",
            "Failed in 2 of 2 seeds.",
        ),
        (
            "--seeds 1 --ticks 50 --min-commits 9999",
            "Inconclusive: too little was tested in 1 seed.",
        ),
    ] {
        let text = stdout(&run_cli(&format!("sweep {flags} --summary")));
        let (_, report) = text.split_once("\n\n").unwrap();
        assert_eq!(report.lines().next(), Some(result), "{text}");
        assert!(report.matches("\nsuspended").count() <= 1, "{text}");
        assert!(stdout(&run_cli(&format!("sweep {flags}"))).contains(&format!("\n\n{result}\n")));
    }
    let timed = stdout(&run_cli("sweep --ticks 100 --seconds 1 --summary"));
    assert!(!report_value(&timed, "seeds").contains(" of "), "{timed}");
}
