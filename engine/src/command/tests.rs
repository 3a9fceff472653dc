//! Command lines as people paste them. The CLI's tests compare the results with the real binary.

use super::*;
use crate::run::Simulation;
use crate::trace::Recorder;

const PLAIN: &str = "workload-fuzz --seed 7 --ticks 50 --set loss=0.1";

fn link(text: &str) -> String {
    let pasted = read_pasted(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    pasted.found.link
}

#[test]
fn every_spelling_of_a_command_gives_the_same_run() {
    let expected = link(PLAIN);
    assert!(expected.contains("seed=7&loss=0.1&") && expected.contains("act=51.settle"));
    for text in [
        "--seed 7 --ticks 50 --set loss=0.1",
        "\u{feff}$ workload-fuzz --seed=7 --ticks=50 --set=loss=0.1 --json | jq .hash\n",
        "me@host:~/workload-fuzz $ ./target/release/workload-fuzz --seed '7' --ticks \"50\" --set loss='0.1'",
        "cargo run --release -p cli -- --seed 7 --ticks 50 --packet-loss-prob 10% 2>&1",
        "RUST_LOG=off cargo +stable r --bin workload-fuzz -- \\\n  --seed 7 \\ \n> --ticks \\\n 50 --set loss=0.1",
        "cargo build --bin workload-fuzz --release && workload-fuzz --seed 7 --ticks 50 --set loss=0.1 >out",
        "cargo run -- --seed 7 --ticks 50 --set loss=0.1\n Running `x/workload-fuzz --seed 7 --ticks 50 --set loss=0.1`",
        "PS C:\\> & \".\\workload-fuzz.exe\" --seed 7 `\r\n>> --ticks 50 `\r\n --set loss=0.1\r\n",
        "C:\\>workload-fuzz.exe --seed 7 ^\r\n --ticks 50 --set loss=0.1",
        "workload-fuzz \\   --seed 7 \\--ticks 50 ` --set loss=0.1 -v # it's flaky",
        "workload-fuzz doesn't pass:\n```sh\nworkload-fuzz --seed 7\n    --ticks 50 --set loss=0.1\n```",
        "Try `workload-fuzz --seed 7 --ticks 50 --set loss=0.1` first.",
        "workload-fuzz\u{a0}—seed 7 –ticks 50 --set “loss=0.1”; echo $?",
        &replay_command(&expected),
        &format!("$ cargo run -p cli -- replay \\\n  --url=\"{expected}\""),
        &format!("$ workload-fuzz --ticks 50\nverdict converged\nlink {expected}\n"),
    ] {
        assert_eq!(link(text), expected, "{text}");
    }
    assert!(link("workload-fuzz story a3").contains("story=a3"));
}

#[test]
fn invalid_command_error_names_the_flag() {
    for (arguments, message) in [
        ("--sed 7", "--sed: unknown flag; expected --se"),
        ("--seed", "--seed: no value"),
        ("--segment-size --crash-primary", "--segment-size: no value"),
        ("--plane scaling", "--plane: scaling, Iggy's mix"),
        (
            "--partition-loss-prob 1 --metadata-loss-prob 1",
            "--partition-loss-prob: given with --metadata-loss-prob",
        ),
        (
            "--metadata-loss-prob 1 --set wipe=0.1",
            "--metadata-loss-prob: given with --set wipe",
        ),
        ("--seed $SEED", "--seed: $SEED"),
        ("--seed 1 --seed 2", "--seed: given twice"),
        ("--plane mixed --workload mixed", "--workload: given twice"),
        ("--crash-primary=no", "--crash-primary: no"),
        ("--replicas 10", "--replicas: 10"),
        ("--ticks 100000000", "--ticks: 100000000 is too long"),
        ("sweep --seeds 1..9", "sweep: a command with many runs"),
        (
            "--seed 1\nworkload-fuzz --seed 2",
            "command line: 2 different",
        ),
    ] {
        let error = read_pasted(&format!("workload-fuzz {arguments}")).unwrap_err();
        assert!(error.to_string().starts_with(message), "{error}");
    }
}

#[test]
fn a_missing_seed_and_unused_flags_are_reported() {
    let pasted = read_pasted("workload-fuzz --ticks 9 --plane metadata --crash-primary").unwrap();
    assert_eq!(pasted.group(), Some("meta"));
    assert_eq!(
        pasted.notes,
        [
            "--crash-primary does nothing without --crash-prob",
            "The command has no --seed, so this run uses seed 211",
        ]
    );
}

#[test]
fn long_pasted_run_opens_before_quiesce_with_same_final_hash() {
    let run = Run::default();
    let phases = replay_phases(&run, 1_500);
    let whole = pasted::run_to_end(run.clone(), phases, u64::MAX)
        .unwrap()
        .found
        .run;
    let early = pasted::run_to_end(run, phases, 0).unwrap().found.run;
    assert_eq!(early.at.unwrap().tick.0, 1_500);
    let mut sim = Simulation::new(early, Recorder::default()).unwrap();
    sim.advance_to(whole.at.unwrap());
    assert_eq!(Some(sim.hash()), whole.expected_hash);
}
