//! The short report shown on a terminal. Pipes and `--verbose` get the full one from `report`, whose
//! lines and labels are stable because scripts read them.

use engine::StallCounts;
use engine::Totals;
use engine::command::replay_command;
use engine::frame::ViolationFrame;
use engine::ids::Tick;
use engine::run::VerdictKind;
use engine::scenario::{BUILT_IN, BuiltIn, Run, Setting};
use engine::workload::HISTORY_MAX;

use crate::output::report::{hex, verdict_name};
use crate::output::{explanation, what_happened};
use crate::runner::Outcome;
use crate::seeds::Seeds;

/// Whether to print the summary instead of the full report.
pub(crate) fn is_wanted(json: bool, verbose: bool) -> bool {
    !json && !verbose && super::out::is_terminal()
}

/// A labelled line, or nothing if the text is empty.
pub(crate) fn row(label: &str, text: &str) -> String {
    if text.is_empty() {
        return String::new();
    }
    format!("{label:<11} {text}\n")
}

pub(crate) fn counted(count: u64, one: &str, many: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { many })
}

/// Returns the default settings for a URL with this run's seed, story and fault profile.
pub(crate) fn url_defaults(run: &Run) -> Run {
    let story = BUILT_IN
        .iter()
        .find(|story| Some(story.name) == run.story.name());
    let mut defaults = story.map_or_else(Run::default, BuiltIn::run);
    defaults.seed = run.seed;
    defaults.story = run.story.clone();
    if defaults.faults.profile != run.faults.profile {
        defaults.set_profile(run.faults.profile);
    }
    defaults
}

/// Describes a run before it starts.
pub(crate) fn header(run: &Run, defaults: Run, ticks: u32) -> String {
    let ticks = counted(ticks.into(), "tick", "ticks");
    row(
        "run",
        &format!("seed {}, {}, {ticks}", run.seed, cluster_text(run)),
    ) + &setup_text(run, defaults)
}

/// Describes a sweep by its first run.
pub(crate) fn sweep_header(seeds: &Seeds, first: &Run, defaults: Run, ticks: u32) -> String {
    let mut text = format!("{seeds}, {} each", counted(ticks.into(), "tick", "ticks"));
    if !first.faults.profile.is_swarm() {
        text += &format!(", {}", cluster_text(first));
    }
    row("sweep", &text) + &setup_text(first, defaults)
}

fn cluster_text(run: &Run) -> String {
    let mut parts = vec![
        counted(run.cluster.replicas.into(), "replica", "replicas"),
        counted(run.cluster.clients.into(), "client", "clients"),
    ];
    if run.cluster.partitions > 1 {
        parts.push(format!("{} topic partitions", run.cluster.partitions));
    }
    parts.join(", ")
}

/// Formats the story, the non-default settings and the disabled rules.
fn setup_text(run: &Run, mut defaults: Run) -> String {
    // Some defaults follow the cluster size.
    defaults.cluster = run.cluster;
    let mut settings = Vec::new();
    if run.faults.profile != Run::default().faults.profile {
        settings.push(format!("faults={}", run.faults.profile.name()));
    }
    for setting in Setting::all() {
        let value = setting.read(run);
        if value != setting.read(&defaults) {
            settings.push(format!(
                "{}={}",
                setting.name(),
                setting.text_for_link(value)
            ));
        }
    }
    if run.faults.profile.is_swarm() {
        settings.push("(--verbose lists the randomized settings)".into());
    }
    let mut text = row("story", run.story.name().unwrap_or_default());
    text += &row("settings", &settings.join(" "));
    for rule in run.written_rules() {
        text += &row("written", &rule.sentence);
    }
    for rule in run.mutations.iter() {
        text += &row("disabled", &format!("{}: {}", rule.name(), rule.rule()));
    }
    text
}

pub(crate) fn outcome(outcome: &Outcome) -> String {
    let name = verdict_name(outcome.verdict);
    let verdict = match outcome.verdict {
        // These verdicts need no explanation beyond the rows printed above.
        VerdictKind::Converged | VerdictKind::Violation => name.to_owned(),
        VerdictKind::Running => format!("{name}: no violation so far; convergence was not checked"),
        VerdictKind::Excused => format!("{name} (expected stall): {}", outcome.explanation),
        _ => format!("{name}: {}", outcome.explanation),
    };
    let is_brief = matches!(
        outcome.verdict,
        VerdictKind::Converged | VerdictKind::Running
    );
    let verdict = match outcome.unjudged_wait.as_ref().filter(|_| is_brief) {
        Some(wait) => format!("{verdict}. {wait}"),
        None => verdict,
    };
    let verdict = match outcome.totals.acts_refused {
        0 => verdict,
        refused => format!(
            "{verdict} ({} refused)",
            counted(refused, "action", "actions")
        ),
    };
    let told = outcome.what_happened.as_ref();
    what_happened::text(told, 12, Tick(outcome.tick))
        + &violations(&outcome.violations)
        + &explanation::brief_text(outcome.history.as_ref(), told, 12)
        + &outcome.lanes
        + &account(outcome, &|topic, text| match &outcome.worst_outage {
            Some(worst) if topic == "reason" && text == worst.line() => worst.rows(told),
            _ => row(topic, text),
        })
        + &counts(&outcome.totals)
        + &row("verdict", &verdict)
        + &replay(&outcome.link)
}

pub(crate) fn account(outcome: &Outcome, row: &dyn Fn(&str, &str) -> String) -> String {
    let lines = outcome.account.iter();
    let mut text: String = lines.map(|it| row(it.topic, &it.text)).collect();
    text.extend(
        outcome
            .unfinished_script
            .as_ref()
            .map(|it| row("script", it)),
    );
    if let Some(stop) = &outcome.memory_stop
        && outcome.verdict != VerdictKind::MemoryLimit
    {
        text += &row("limit", stop);
    }
    if let Some(refusal) = &outcome.replay_refusal {
        text += &row("limit", &format!("What happened is left out: {refusal}"));
    }
    if outcome.totals.histories > 0 && outcome.totals.replies >= HISTORY_MAX as u64 {
        text += &row(
            "limit",
            &format!("the linearizability search stops after each group's first {HISTORY_MAX} ops"),
        );
    }
    text
}

/// Formats the key counters. Fault and recovery counts of zero are omitted.
pub(crate) fn counts(totals: &Totals) -> String {
    let nonzero = |label, counts: &[(u64, &str, &str)]| {
        let counts = counts.iter().filter(|(count, ..)| *count > 0);
        let counts: Vec<_> = counts
            .map(|&(count, one, many)| counted(count, one, many))
            .collect();
        row(label, &counts.join(", "))
    };
    let workload = format!(
        "{} committed, {} compared across replicas, {}",
        counted(totals.commits, "op", "ops"),
        totals.ops_compared,
        counted(totals.replies, "reply", "replies"),
    );
    let faults = [
        (totals.crashes, "crash", "crashes"),
        (totals.lost, "dropped packet", "dropped packets"),
        (totals.disk_faults, "disk fault", "disk faults"),
        (totals.torn_writes, "torn write", "torn writes"),
        (totals.wipes, "wiped disk", "wiped disks"),
    ];
    let recovery = [
        (totals.restarts, "restart", "restarts"),
        (
            totals.view_changes,
            "view change over all groups",
            "view changes over all groups",
        ),
        (totals.repairs, "log repair", "log repairs"),
        (totals.transfers, "state transfer", "state transfers"),
    ];
    row("workload", &workload)
        + &nonzero("faults", &faults)
        + &nonzero("recovery", &recovery)
        + &nonzero(
            "data loss",
            &[(totals.acked_ops_lost, "acknowledged op", "acknowledged ops")],
        )
        + &stalls(totals.stalls_recovered, "recovered once fully healed")
        + &stalls(totals.stalls_permanent, "permanent")
}

fn stalls(counts: StallCounts, outcome: &str) -> String {
    let causes = counts.named().into_iter();
    let causes: Vec<_> = causes
        .map(|(cause, count)| format!("{count} {cause}"))
        .collect();
    if causes.is_empty() {
        return String::new();
    }
    row("stalls", &format!("{} ({outcome})", causes.join(", ")))
}

/// Formats the first violation of each invariant.
fn violations(violations: &[ViolationFrame]) -> String {
    let mut seen = Vec::new();
    let mut text = String::new();
    for found in violations {
        let (invariant, tick) = (found.violation.property, found.violation.tick);
        if !seen.contains(&invariant) {
            seen.push(invariant);
            let (name, id) = (invariant.name(), invariant.id());
            text += &row("violated", &format!("{name} ({id}), first at tick {tick}"));
            text += &row("", &found.words);
        }
    }
    text
}

/// Formats the command that reproduces a run.
pub(crate) fn replay(link: &str) -> String {
    row("replay", &replay_command(link))
}

/// Reports whether a replay reproduced the hash in its URL.
pub(crate) fn hash_check(expected: u64, actual: u64) -> String {
    if expected == actual {
        return row("hash", "verified: this replay has the hash in the URL");
    }
    let (expected, actual) = (hex(expected), hex(actual));
    row(
        "hash",
        &format!("differs: the URL has {expected}, this run has {actual}"),
    )
}
