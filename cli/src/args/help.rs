//! The text around the flags in the help. `-h` fits a screen or two, and `--help` has everything, examples first.

use clap::Command;
use engine::command::Flag;

/// clap's default layout, with the examples below the usage line.
pub(super) const TEMPLATE: &str =
    "{about-with-newline}\n{usage-heading} {usage}\n\n{before-help}{all-args}{after-help}";

/// The commands that most people need. Both helps list them first, and `-h` describes no other.
const MAIN_COMMANDS: [&str; 5] = ["replay", "sweep", "shrink", "test", "rule"];

/// The run flags that `-h` lists.
pub(super) const COMMON_FLAGS: [Flag; 6] = [
    Flag::Ticks,
    Flag::Story,
    Flag::Mutations,
    Flag::Set,
    Flag::Replicas,
    Flag::Clients,
];

pub(super) const SEE_LONG_HELP: &str =
    "--help lists every flag, such as those for faults, and has examples.";

pub(super) const EXIT_CODES: &str = "\
Exit codes:
  0    converged: the healed replicas agree and no invariant was violated
  1    mutants and story: a disabled rule caused no violation; challenge: not solved;
       search: nothing found
  2    bad input: an invalid flag, URL or file
  3    vacuous: too little happened to test anything, or time ran out before any result
  4    stuck: a liveness failure; the healed replicas should have converged
  5    excused: an expected stall, printed with its reason
  6    story stuck: a story's condition or expectation was never met
  7    memory limit: the run outgrew --memory-limit, and stopped before its end
  70   engine fault: a simulator bug, a hang, or a replay with a different hash
  101  violation: a safety or liveness invariant was violated, other than convergence
  130  interrupted: partial results were printed

Every run prints a share link that reproduces it. Paste it into the playground, or pass
it to `workload-fuzz replay --link`.";

/// The arguments of each example, and what it does.
const EXAMPLES: &[(&str, &str)] = &[
    (
        "--seed 211 --ticks 4000 --crash-prob 0.02 --restart-prob 0.08 --crash-primary",
        "Crash replicas, including the primary, for 40 simulated seconds, then heal and check",
    ),
    (
        "--replicas 5 --clients 4 --faults heavy --json",
        "Run a random seed on an unreliable network and print the result as JSON",
    ),
    (
        "--seed 211 --plane metadata --journal-slots 80 --require-faults --crash-prob 0.02 \
         --restart-prob 0.08 --crash-primary --ticks 4000",
        "Run metadata operations with frequent checkpoints; fail if no fault was injected",
    ),
    (
        "--story a1",
        "Run a built-in scenario and check its expectation",
    ),
    (
        "--seed 7 --packet-loss-prob 0.1 --set heartbeat-wait=200",
        "Override individual settings; --set takes their URL keys",
    ),
    (
        "sweep --seeds 1..=2000 --replicas 5 --faults light --crash-prob 0.01",
        "Fuzz 2,000 seeds on all cores and count the verdicts",
    ),
    (
        "sweep --seeds 1..=100000 --faults swarm --resume swarm.jsonl",
        "Randomize the cluster, network and load per seed; run it again to resume",
    ),
    (
        "sweep --all --seconds 600",
        "Look for bugs with every strategy for ten minutes, on new seeds each day",
    ),
    (
        "sweep --link 'v=1&load=0&do=0.warm.1' --crash-points",
        "Crash at every write and fsync of a commit, in every way, and check the recovery",
    ),
    (
        "shrink --link 'v=1&seed=211&faults=heavy&mutations=M23'",
        "Reduce a failure, here caused by a disabled rule, to a minimal script",
    ),
    (
        "search --link 'v=1&mutations=M01&at=100' --until lost-write",
        "Find actions that lose an acknowledged write from tick 100 on",
    ),
    (
        "odds --link 'v=1&story=a9&mutations=M02'",
        "Find the tick at which losing the write became inevitable",
    ),
    (
        "compare --link 'v=1&act=300.crash.0' --vary replicas=3,5,7 --seeds 1..=200",
        "Compare the failover time of three cluster sizes",
    ),
    (
        "trace --link 'v=1&seed=211&at=500' --format perfetto --output trace.json",
        "Export a trace for ui.perfetto.dev",
    ),
    (
        "replay --link 'v=1&seed=211&faults=light&at=4000'",
        "Replay a share link, and verify its hash if it has one",
    ),
];

/// Puts the main commands first. For `-h`, it only names the others.
pub(super) fn arrange(command: Command, is_short: bool) -> Command {
    let rank = |it: &Command| MAIN_COMMANDS.iter().position(|name| *name == it.get_name());
    let others = command.get_subcommands().filter(|it| rank(it).is_none());
    let others = Vec::from_iter(others.map(Command::get_name)).join(", ");
    let command = command.mut_subcommands(|it| match rank(&it) {
        Some(rank) => it.display_order(rank),
        None => {
            let order = MAIN_COMMANDS.len() + it.get_display_order();
            it.display_order(order).hide(is_short)
        }
    });
    command
        .disable_help_subcommand(is_short)
        .after_help(format!("Other commands: {others}.\n{SEE_LONG_HELP}"))
}

/// Lists the examples whose arguments start with `prefix`.
pub(super) fn examples(prefix: &str) -> String {
    let mut text = "Examples:".to_owned();
    for (arguments, purpose) in EXAMPLES.iter().filter(|it| it.0.starts_with(prefix)) {
        text += &format!("\n  workload-fuzz {arguments}\n      {purpose}");
    }
    text
}
