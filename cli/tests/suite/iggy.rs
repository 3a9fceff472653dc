//! Compatibility with Apache Iggy's `workload-fuzz`: every flag is accepted, with the same meaning.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use engine::command::read_pasted;
use serde_json::Value;

use crate::harness::{command, report_value, run_cli, stderr, stdout};

/// Flag combinations, each with the expected warnings about flags that have no effect.
const NO_EFFECT_WARNINGS: &[(&str, &str)] = &[
    (
        "--crash-primary --restart-prob 0.1",
        "--restart-prob does nothing without --crash-prob\n\
         --crash-primary does nothing without --crash-prob\n",
    ),
    (
        "--partition-mode isolate-single",
        "--partition-mode does nothing without --partition-prob\n",
    ),
    (
        "--persisted-topic-ratio 1",
        "--persisted-topic-ratio does nothing because --plane partition creates no topics; \
         use --set durability=replicated for the initial topic\n",
    ),
    ("--plane mixed --persisted-topic-ratio 1", ""),
    (
        "--ack-quorum-ratio 1",
        "--ack-quorum-ratio sets the URL key offset-quorum; for the URL key ack-quorum-ratio, use \
         --persisted-topic-ratio\n",
    ),
    (
        "--plane metadata --ack-quorum-ratio 1",
        "--ack-quorum-ratio does nothing because --plane metadata stores no consumer offsets\n",
    ),
    (
        "--require-faults --packet-loss-prob 0.1",
        "--require-faults does nothing without --crash-prob or --restart-prob\n",
    ),
    (
        "--replicas 1 --min-ops-compared 5",
        "--min-ops-compared does nothing with one replica\n",
    ),
    (
        "--heal-before-quiesce --require-entity-oracle",
        "--heal-before-quiesce does nothing without the quiesce phase\n\
         --require-entity-oracle does nothing without the quiesce phase\n",
    ),
    (
        "--reuse-data-dir --restore-partition-frontier --visit-every-partition --geo-partitions 2",
        "--visit-every-partition does nothing because idle topic partitions have no work\n\
         --geo-partitions does nothing without --geo, which is not simulated\n\
         --reuse-data-dir, --restore-partition-frontier do nothing because Iggy's storage engine is not simulated\n",
    ),
    (
        "--direct-io",
        "--direct-io does nothing because Iggy's storage engine is not simulated\n",
    ),
    (
        "--partition-loss-prob 1",
        "--partition-loss-prob does nothing without --restart-prob\n",
    ),
    ("--partition-loss-prob 0", ""),
    ("--faults heavy --partition-mode isolate-single", ""),
    ("--crash-primary --crash-prob 0.1", ""),
    ("--faults swarm --crash-primary", ""),
    ("--story a1 --restart-prob 0.1", ""),
];

#[test]
fn ineffective_flags_are_accepted_with_a_warning() {
    for (flags, warnings) in NO_EFFECT_WARNINGS {
        let output = run_cli(&format!(
            "--seed 3 --ticks 20 --no-settle --min-commits 0 {flags}"
        ));
        assert_eq!(output.status.code(), Some(0), "{flags}");
        assert_eq!(&stderr(&output), warnings, "{flags}");
    }
}

#[test]
fn the_documented_command_says_that_it_is_not_iggys_run_and_has_random_faults() {
    let manual = include_str!("../../../docs/iggy.md");
    let flags = report_value(manual, "workload-fuzz ");
    let [full, summary] = ["", "--summary"].map(|it| stdout(&run_cli(&format!("{flags} {it}"))));
    for text in [&full, &summary] {
        let note = report_value(text, "note");
        assert!(
            note.starts_with("not Apache Iggy's run of seed 211"),
            "{note}"
        );
    }
    let header = report_value(&full, "seed");
    assert!(header.ends_with("faults none + cluster-crash"), "{header}");
}

/// Also checks that the share link records the flags that affect the run.
#[test]
fn every_iggy_fuzzer_flag_is_accepted() {
    let output = run_cli(
        "--seed 3 --ticks 1500 --clients 2 --replicas 3 --plane lifecycle --ack-quorum-ratio 0.25 --shell \
         --faults light --crash-prob 0.02 --restart-prob 0.02 --crash-primary --min-survivors 2 \
         --packet-loss-prob 0.01 --replay-prob 0.01 --one-way-delay-min 1 --one-way-delay-mean 2 \
         --link-capacity 32 --partition-mode isolate-single --partition-symmetry symmetric \
         --partition-prob 0.001 --unpartition-prob 0.1 --partition-stability 5 \
         --unpartition-stability 5 --clog-prob 0.001 --clog-duration-mean 5 --journal-slots 80 \
         --data-dir /tmp/x --reuse-data-dir --heal-before-quiesce --min-commits 1 \
         --min-ops-compared 1 --min-metadata-ops-compared 1 --min-data-records-compared 1 \
         --min-owners-compared 1 --min-polls-compared 1 --require-entity-oracle --require-faults \
         --restore-partition-frontier --visit-every-partition --geo-partitions 2 \
         --shards-per-replica 2 --repair-chunk-max 16 --partition-loss-prob 0 \
         --min-transfers-installed 0 --min-metadata-transfers-installed 0 --direct-io \
         --segment-size 64KiB --messages-required-to-save 1 --size-of-messages-required-to-save 1MiB \
         --evicted-ring-capacity 1 --evicted-ring-bytes-max 1MiB --journal-memory-node-bytes-max 8MiB \
         --repair-memory-bytes-max 1MiB --transfer-slots 2 --transfer-space 1GiB \
         --checkpoint-idle-delay 100ms --checkpoint-max-delay 1s --wal-reload-node-bytes-max 1MiB",
    );
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(0), "{text}{}", stderr(&output));
    let link = report_value(&text, "link");
    for part in [
        "&plane=lifecycle&shell=1",
        "&offset-quorum=0.25",
        "&slots=80",
        "&shards=2",
        "&repair-chunk=16",
        "act=1501.heal",
    ] {
        assert!(link.contains(part), "{part} in {link}");
    }
    let warnings = stderr(&output);
    let storage = Vec::from_iter(warnings.lines().filter(|it| it.contains("storage engine")));
    assert_eq!(storage.len(), 1, "{warnings}");
    assert_eq!(flags(storage[0]).count(), 16, "{warnings}");
}

fn json_report(arguments: &str) -> (Option<i32>, Value) {
    let output = run_cli(&format!("{arguments} --json --prove off"));
    let report = serde_json::from_str(&stdout(&output));
    (
        output.status.code(),
        report.unwrap_or_else(|_| panic!("{}", stderr(&output))),
    )
}

#[test]
fn iggys_nightly_commands_lose_disks_and_open_the_same_run_when_pasted() {
    let manual = include_str!("../../../docs/iggy.md");
    let (_, section) = manual.split_once("## Lost disks").unwrap();
    let commands = section.split("```").nth(1).unwrap();
    let commands = Vec::from_iter(commands.split("workload-fuzz --seed 1 ").skip(1));
    assert_eq!(commands.len(), 2);
    for (flags, vacuous) in commands.into_iter().zip([&[3, 7][..], &[3, 4, 7, 12]]) {
        for seed in 1..=16 {
            let arguments = format!("--seed {seed} {}", flags.trim());
            let (code, report) = json_report(&arguments);
            let expected = if vacuous.contains(&seed) { 3 } else { 0 };
            assert_eq!(code, Some(expected), "{arguments}");
            let totals = &report["totals"];
            assert_eq!(totals["wipes"], totals["restarts"], "{arguments}");
            assert!(expected == 3 || totals["rebuilds"] != 0 && totals["transfers"] != 0);
            let pasted = read_pasted(&format!("workload-fuzz {arguments}")).unwrap();
            assert_eq!(report["link"], pasted.found.link);
        }
    }
}

#[test]
fn each_gate_on_transfers_counts_only_its_own_groups() {
    let run =
        "--seed 1 --ticks 2000 --crash-prob 0.002 --restart-prob 0.05 --partition-loss-prob 1";
    let verdict = |gate: &str| {
        let (code, report) = json_report(&format!("{run} {gate}"));
        (code.unwrap(), report["explanation"].to_string())
    };
    assert_eq!(verdict("--min-transfers-installed 2").0, 0);
    for (gate, reason) in [
        ("--min-transfers-installed 9", "in topic partitions: "),
        ("--min-metadata-transfers-installed 1", "metadata group: 0"),
    ] {
        let (code, explanation) = verdict(gate);
        assert!(code == 3 && explanation.contains(reason), "{explanation}");
    }
    let rare = run.replace("loss-prob 1", "loss-prob 0.001 --require-faults");
    let (code, report) = json_report(&rare);
    assert_eq!(code, Some(3));
    assert!(
        report["explanation"]
            .to_string()
            .contains("no disk was wiped")
    );
}

#[test]
fn a_probability_of_loss_is_the_share_of_restarts_that_lose_their_disk() {
    for downtime in [0, 300] {
        let (_, report) = json_report(&format!(
            "--seed 5 --ticks 400000 --load 0.001 --crash-prob 0.02 --restart-prob 0.05 \
             --metadata-loss-prob 0.4 --set crash-stability={downtime}"
        ));
        let [wipes, restarts] =
            ["wipes", "restarts"].map(|it| report["totals"][it].as_f64().unwrap());
        assert!(restarts > 500.0, "{restarts}");
        assert!(
            (wipes / restarts - 0.4).abs() < 0.05,
            "{wipes} of {restarts}"
        );
    }
}

#[test]
fn a_disk_that_is_wiped_in_every_tick_of_its_downtime_is_told_as_one_fault() {
    let url = "v=1&seed=1&load=1&wipe=1&cluster-crash=0.002&cluster-restart=0.05&at=1000";
    let text = stdout(&run_cli(&format!("replay {url} --summary")));
    assert_eq!(text.matches("disk was wiped").count(), 1, "{text}");
    assert!(
        text.contains(" 1 wiped disk\n") && !text.contains("Not shown"),
        "{text}"
    );
}

#[test]
fn only_a_flag_that_was_misspelled_or_shortened_is_suggested() {
    for (typed, meant) in [
        ("--partition-los-prob", Some("--partition-loss-prob")),
        ("--shards-per-replicas", Some("--shards-per-replica")),
        ("--crashprob", Some("--crash-prob")),
        ("--packet-loss", Some("--packet-loss-prob")),
        ("--delay-prob", None),
        ("--metadata", None),
        ("--checkpoint", None),
        ("--disk-loss-prob", None),
        ("--partition-move-prob", None),
        ("--max-commits", None),
        ("--quiesce", None),
    ] {
        let in_cli = stderr(&run_cli(&format!("{typed} 1")));
        let in_page = read_pasted(&format!("workload-fuzz {typed} 1")).unwrap_err();
        match meant {
            Some(meant) => {
                assert!(in_cli.contains(&format!("'{meant}'")), "{in_cli}");
                assert!(in_page.expected.starts_with(meant), "{in_page}");
            }
            None => {
                assert_eq!(flags(&in_cli).count(), 2, "only it and --help: {in_cli}");
                assert!(in_page.expected.starts_with("a flag such as"), "{in_page}");
            }
        }
    }
}

#[test]
fn run_without_commits_is_vacuous_with_or_without_quiesce() {
    let verdict = |flags: &str| {
        let output = run_cli(&format!("--seed 3 {flags}"));
        (
            output.status.code(),
            report_value(&stdout(&output), "verdict"),
        )
    };
    let vacuous = (Some(3), "vacuous".to_owned());
    assert_eq!(verdict("--ticks 20 --no-quiesce"), vacuous);
    assert_eq!(verdict("--ticks 20 --load 0"), vacuous);
    let running = (Some(0), "running".to_owned());
    assert_eq!(verdict("--ticks 100 --no-quiesce"), running);
    assert_eq!(verdict("--ticks 20 --no-quiesce --min-commits 0"), running);
}

#[test]
fn flags_override_fault_rates_of_latest_swarm_profile() {
    let text = stdout(&run_cli(
        "--seed 5 --ticks 100 --faults swarm --replicas 3 --crash-prob 0.01 --no-quiesce",
    ));
    let link = report_value(&text, "link");
    for part in ["&faults=swarm-4&", "&crash=0&", "&cluster-crash=0.01&"] {
        assert!(link.contains(part), "{part} in {link}");
    }
    let drawn = engine::scenario::decode("v=1&seed=5&faults=swarm-4").unwrap();
    assert!(drawn.faults.crash_per_million > 0);
    assert!(drawn.faults.view_change_crash_per_million > 0);
    let run = engine::scenario::decode(&link).unwrap();
    assert_eq!(run.faults.view_change_crash_per_million, 0);
    let restarts = run.faults.restart_per_million;
    assert_eq!(
        restarts, drawn.faults.restart_per_million,
        "no flag overrides this"
    );
    assert_eq!(
        run.workload.load_per_million,
        drawn.workload.load_per_million
    );
}

#[test]
fn generated_seed_is_printed_before_the_run_starts() {
    let mut child = command("--ticks 100000000 --json")
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut line = String::new();
    let mut errors = BufReader::new(child.stderr.take().unwrap());
    errors.read_line(&mut line).unwrap();
    child.kill().unwrap();
    let printed = child.wait_with_output().unwrap().stdout;
    assert!(printed.is_empty(), "stdout is reserved for JSON");
    let seed = line
        .strip_prefix("seed ")
        .and_then(|text| text.split_once(','));
    let (seed, _) = seed.unwrap_or_else(|| panic!("{line:?}"));
    assert!(seed.parse::<u64>().is_ok(), "{line:?}");
}

/// The flags of Apache Iggy's `workload-fuzz` at `f7bca5eb`, and `restore-partition-frontier`, which it has dropped.
const IGGY: &str = "seed ticks clients replicas plane ack-quorum-ratio shell faults crash-prob restart-prob \
    crash-primary min-survivors packet-loss-prob replay-prob one-way-delay-min one-way-delay-mean \
    link-capacity partition-prob partition-mode partition-symmetry unpartition-prob partition-stability \
    unpartition-stability clog-prob clog-duration-mean journal-slots data-dir reuse-data-dir no-quiesce \
    heal-before-quiesce min-commits min-ops-compared min-metadata-ops-compared min-data-records-compared \
    min-owners-compared min-polls-compared require-entity-oracle require-faults restore-partition-frontier \
    visit-every-partition geo geo-partitions shards-per-replica repair-chunk-max partition-loss-prob \
    metadata-loss-prob min-transfers-installed min-metadata-transfers-installed direct-io segment-size \
    messages-required-to-save size-of-messages-required-to-save evicted-ring-capacity evicted-ring-bytes-max \
    journal-memory-node-bytes-max repair-memory-bytes-max transfer-slots transfer-space checkpoint-idle-delay \
    checkpoint-max-delay wal-reload-node-bytes-max";

/// Returns the flags in the first column of the table under `heading` in `docs/iggy.md`.
fn documented(heading: &str) -> BTreeSet<String> {
    let page = include_str!("../../../docs/iggy.md");
    let (_, section) = page.split_once(heading).unwrap();
    let section = section.split("\n## ").next().unwrap();
    let cells = section.lines().filter(|line| line.starts_with("| `--"));
    cells
        .flat_map(|line| flags(line.split('|').nth(1).unwrap()))
        .collect()
}

/// Returns the name of every `--flag` in `text`.
fn flags(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|c: char| !c.is_ascii_lowercase() && c != '-');
    words.filter_map(|word| word.strip_prefix("--").map(str::to_owned))
}

#[test]
fn iggy_docs_page_lists_every_flag() {
    let iggy: BTreeSet<String> = IGGY.split_whitespace().map(str::to_owned).collect();
    assert_eq!(documented("## Flags\n"), iggy);
    let ours = documented("## Additional flags\n");
    assert!(ours.is_disjoint(&iggy), "{ours:?}");
    // In the help, each flag starts a line, and its aliases follow in brackets.
    let help = stdout(&run_cli("--help"));
    let lines = help.lines().map(str::trim_start);
    let named = lines.filter(|line| line.starts_with('-') || line.starts_with("[alias"));
    let in_help: BTreeSet<String> = named.flat_map(flags).collect();
    let known = ["help", "version"].map(str::to_owned);
    let all: BTreeSet<String> = iggy.union(&ours).cloned().chain(known).collect();
    assert_eq!(in_help, all);
}
