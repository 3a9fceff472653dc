//! The full report of a run, as text and JSON.

use engine::StallCounts;
use engine::Totals;
use engine::frame::ViolationFrame;
use engine::fuzz::FuzzOptions;
use engine::ids::Tick;
use engine::oracle::Violation;
use engine::run::{MutationState, VerdictKind};
use engine::scenario::{Action, Profile, Run, Setting, TimedAction, Verb, encode, fault_sources};
use engine::vsr::login::LoginRefusal;
use serde_json::{Map, Value, json};

use crate::output::outage::WorstOutage;
use crate::output::{explanation, summary, what_happened};
use crate::runner::{Outcome, exit_code};

/// Lists every setting of a run, including randomized and default values.
pub(crate) fn header(run: &Run, ticks: u32) -> String {
    let mut text = format!(
        "seed {}   replicas {}   clients {}   partitions {}   ticks {ticks}   epoch {}   faults {}\n",
        run.seed,
        run.cluster.replicas,
        run.cluster.clients,
        run.cluster.partitions,
        run.epoch,
        faults_text(run),
    );
    if let Some(name) = run.story.name() {
        text += &format!("story {name}\n");
    }
    for mutation in run.mutations.iter() {
        text += &format!(
            "mutation {}: {}\n",
            mutation.name(),
            mutation.behaviour_when_disabled()
        );
    }
    for rule in run.written_rules() {
        text += &format!("{}: {}\n", rule.key, rule.text);
    }
    for (index, setting) in Setting::all().enumerate() {
        text += if index % 5 == 0 { "\n  " } else { "   " };
        text += &format!(
            "{} {}",
            setting.name(),
            setting.text_for_link(setting.read(run))
        );
    }
    text + "\n"
}

/// The fault profile. `none` alone would deny the random faults that other settings cause.
fn faults_text(run: &Run) -> String {
    let mut names = vec![run.faults.profile.name()];
    if run.faults.profile == Profile::None {
        names.extend(fault_sources(run).map(Setting::name));
    }
    names.join(" + ")
}

/// Formats a run's result as the full text report.
pub(crate) fn outcome_text(seed: u64, outcome: &Outcome) -> String {
    let mut text = what_happened::text(outcome.what_happened.as_ref(), 18, Tick(outcome.tick));
    text += &totals_text(&outcome.totals);
    text += &counts_text("delivered by type", &outcome.delivered);
    text += &counts_text("compared", &outcome.checks);
    // `lost` is already the label of the packet counter.
    text += &summary::account(outcome, &|topic, text| {
        format!(
            "{:<17} {text}\n",
            if topic == "lost" { "data loss" } else { topic }
        )
    });
    for it in &outcome.suspensions {
        let (name, id) = (it.invariant.name(), it.invariant.id());
        text += &format!(
            "suspended         {name} ({id}) for {} ticks: {}\n",
            it.ticks, it.text
        );
    }
    text += &outcome.coverage.text();
    for mutation in &outcome.mutations {
        let MutationState { id, hits, .. } = mutation;
        text += &format!("{:<17} {hits}\n", format!("{id} hits"));
    }
    text += &format!(
        "run hash          {}\nschedule hash     {}\n",
        hex(outcome.hash),
        hex(outcome.schedule_hash)
    );
    let mut explained = Vec::new();
    for found in &outcome.violations {
        text += &format!("violation         {}\n", violation_detail(found));
        let invariant = found.violation.property;
        if !explained.contains(&invariant) {
            explained.push(invariant);
            text += &format!("                  {}\n", found.words);
        }
    }
    text += &explanation::text(outcome.history.as_ref(), 18);
    text += &format!("verdict           {}\n", verdict_name(outcome.verdict));
    if !outcome.explanation.is_empty() {
        text += &format!("                  {}\n", outcome.explanation);
    }
    // Users of Apache Iggy's fuzzer search their logs for this line.
    if exit_code(outcome.verdict) == 0 {
        text += &format!("workload-fuzz: OK (seed={seed})\n");
    }
    let seconds = outcome.wall.as_secs_f64();
    let proof = outcome.worst_outage.as_ref().and_then(|it| it.wall);
    let proof = proof
        .map(|wall| format!(", then {:.3} s of replays", wall.as_secs_f64()))
        .unwrap_or_default();
    text += &format!(
        "wall time         {seconds:.3} s, {:.0} ticks/s{proof}\nlink              {}\n",
        per_second(outcome.tick, seconds),
        outcome.link
    );
    text
}

/// Formats a violation with its invariant id, tick and technical detail.
fn violation_detail(found: &ViolationFrame) -> String {
    let Violation {
        property: invariant,
        tick,
        text,
        ..
    } = &found.violation;
    format!("{} at tick {tick}: {text}", invariant.id())
}

/// Formats named counts under a heading, five per line.
pub(crate) fn counts_text(heading: &str, counts: &[(&'static str, u64)]) -> String {
    let mut text = format!("{heading}\n");
    for line in counts.chunks(5) {
        let line: Vec<String> = line
            .iter()
            .map(|(name, count)| format!("{name} {count}"))
            .collect();
        text += &format!("  {}\n", line.join("   "));
    }
    text
}

pub(crate) fn counts_json(counts: &[(&'static str, u64)]) -> Value {
    let named = counts
        .iter()
        .map(|&(name, count)| (name.to_owned(), json!(count)));
    Value::Object(named.collect())
}

/// Formats the counters, one per line. Mutation and login counters are omitted when zero.
pub(crate) fn totals_text(totals: &Totals) -> String {
    let rows = rows(totals)
        .into_iter()
        .filter(|&(name, count)| name != "mutated" || count > 0)
        .map(|(name, count)| format!("{name:<17} {count}\n"));
    let mut text: String = rows.collect();
    for (heading, stalls) in stall_rows(totals) {
        if !stalls.named().is_empty() {
            text += &counts_text(heading, &stalls.named());
        }
    }
    let logins = login_rows(totals);
    if logins.iter().all(|&(_, count)| count == 0) {
        return text;
    }
    text + &counts_text("at the front", &logins)
}

fn login_rows(totals: &Totals) -> [(&'static str, u64); 8] {
    let refused = |refusal: LoginRefusal| totals.logins_refused[refusal.index()];
    [
        ("logins", totals.logins),
        ("unknown users", refused(LoginRefusal::UnknownUser)),
        ("wrong passwords", refused(LoginRefusal::WrongPassword)),
        ("unknown tokens", refused(LoginRefusal::UnknownToken)),
        ("expired tokens", refused(LoginRefusal::ExpiredToken)),
        ("changed meanwhile", refused(LoginRefusal::Changed)),
        ("requests without login", totals.not_logged_in),
        ("sessions of others", totals.sessions_of_others),
    ]
}

fn stall_rows(totals: &Totals) -> [(&'static str, StallCounts); 2] {
    [
        ("stalls recovered", totals.stalls_recovered),
        ("stalls permanent", totals.stalls_permanent),
    ]
}

fn rows(totals: &Totals) -> [(&'static str, u64); 35] {
    [
        ("crashes", totals.crashes),
        ("restarts", totals.restarts),
        ("views started", totals.view_changes),
        ("commits", totals.commits),
        ("repairs", totals.repairs),
        ("replies", totals.replies),
        ("sessions lost", totals.sessions_lost),
        ("acked ops lost", totals.acked_ops_lost),
        ("delivered", totals.delivered),
        ("lost", totals.lost),
        ("lost by dice", totals.dice_lost),
        ("ops compared", totals.ops_compared),
        ("metadata compared", totals.metadata_ops_compared),
        ("messages compared", totals.messages_compared),
        ("replicas compared", totals.replicas_compared),
        ("faults injected", totals.injected),
        ("acts refused", totals.acts_refused),
        ("disk faults", totals.disk_faults),
        ("damage repaired", totals.ops_mended),
        ("torn writes", totals.torn_writes),
        ("failed syncs", totals.failed_syncs),
        ("failed reads", totals.failed_reads),
        ("waits for room", totals.waits_for_room),
        ("checkpoints", totals.checkpoints),
        ("transfers", totals.transfers),
        ("wipes", totals.wipes),
        ("rebuilds completed", totals.rebuilds),
        ("histories", totals.histories),
        ("history ops", totals.history_ops),
        ("longest history", totals.history_longest),
        ("searches given up", totals.histories_given_up),
        ("histories excused", totals.histories_excused),
        ("hops", totals.hops),
        ("overflows", totals.overflows),
        ("mutated", totals.mutated),
    ]
}

/// Sums the counters of several runs.
pub(crate) fn sum_totals<'a>(all: impl Iterator<Item = &'a Totals>) -> Totals {
    all.fold(Totals::default(), |sum, run| Totals {
        commits: sum.commits + run.commits,
        acked_ops_lost: sum.acked_ops_lost + run.acked_ops_lost,
        stalls_recovered: sum.stalls_recovered + run.stalls_recovered,
        stalls_permanent: sum.stalls_permanent + run.stalls_permanent,
        view_changes: sum.view_changes + run.view_changes,
        crashes: sum.crashes + run.crashes,
        restarts: sum.restarts + run.restarts,
        repairs: sum.repairs + run.repairs,
        replies: sum.replies + run.replies,
        sessions_lost: sum.sessions_lost + run.sessions_lost,
        delivered: sum.delivered + run.delivered,
        hops: sum.hops + run.hops,
        overflows: sum.overflows + run.overflows,
        lost: sum.lost + run.lost,
        acts: sum.acts + run.acts,
        acts_refused: sum.acts_refused + run.acts_refused,
        ops_compared: sum.ops_compared + run.ops_compared,
        metadata_ops_compared: sum.metadata_ops_compared + run.metadata_ops_compared,
        messages_compared: sum.messages_compared + run.messages_compared,
        disk_faults: sum.disk_faults + run.disk_faults,
        ops_mended: sum.ops_mended + run.ops_mended,
        torn_writes: sum.torn_writes + run.torn_writes,
        failed_syncs: sum.failed_syncs + run.failed_syncs,
        failed_reads: sum.failed_reads + run.failed_reads,
        waits_for_room: sum.waits_for_room + run.waits_for_room,
        checkpoints: sum.checkpoints + run.checkpoints,
        transfers: sum.transfers + run.transfers,
        wipes: sum.wipes + run.wipes,
        rebuilds: sum.rebuilds + run.rebuilds,
        injected: sum.injected + run.injected,
        dice_lost: sum.dice_lost + run.dice_lost,
        replicas_compared: sum.replicas_compared + run.replicas_compared,
        histories: sum.histories + run.histories,
        history_ops: sum.history_ops + run.history_ops,
        history_longest: sum.history_longest.max(run.history_longest),
        histories_given_up: sum.histories_given_up + run.histories_given_up,
        histories_excused: sum.histories_excused + run.histories_excused,
        mutated: sum.mutated + run.mutated,
        logins: sum.logins + run.logins,
        logins_refused: std::array::from_fn(|index| {
            sum.logins_refused[index] + run.logins_refused[index]
        }),
        not_logged_in: sum.not_logged_in + run.not_logged_in,
        sessions_of_others: sum.sessions_of_others + run.sessions_of_others,
    })
}

pub(crate) fn verdict_name(verdict: VerdictKind) -> &'static str {
    match verdict {
        VerdictKind::Running => "running",
        VerdictKind::Converged => "converged",
        VerdictKind::Violation => "violation",
        VerdictKind::Stuck => "stuck",
        VerdictKind::Excused => "excused",
        VerdictKind::Vacuous => "vacuous",
        VerdictKind::StoryStuck => "story-stuck",
        VerdictKind::EngineFault => "engine-fault",
        VerdictKind::MemoryLimit => "memory-limit",
    }
}

pub(crate) fn outcome_json(run: &Run, ticks: u32, outcome: &Outcome) -> Value {
    let settings: Map<String, Value> = Setting::all()
        .map(|setting| {
            let text = setting.text_for_link(setting.read(run));
            (setting.name().to_owned(), Value::String(text))
        })
        .collect();
    json!({
        // A seed can be larger than what JSON readers hold exactly.
        "seed": run.seed.to_string(),
        "epoch": run.epoch,
        "replicas": run.cluster.replicas,
        "clients": run.cluster.clients,
        "partitions": run.cluster.partitions,
        "faults": run.faults.profile.name(),
        "story": run.story.name(),
        "settings": settings,
        "ticks": ticks,
        "end_tick": outcome.tick,
        "totals": totals_json(&outcome.totals),
        "delivered_by_type": counts_json(&outcome.delivered),
        "checks": counts_json(&outcome.checks),
        "suspensions": outcome.suspensions,
        "outages": outcome.outages,
        "worst_outage": outcome.worst_outage.as_ref().map(WorstOutage::json),
        "account": outcome.account,
        "unfinished_script": outcome.unfinished_script,
        "coverage": outcome.coverage,
        "mutations": outcome.mutations,
        "written_rules": run.written_rules(),
        "hash": hex(outcome.hash),
        "schedule_hash": hex(outcome.schedule_hash),
        "verdict": verdict_name(outcome.verdict),
        "explanation": outcome.explanation,
        "violations": outcome.violations.iter().map(violation_detail).collect::<Vec<_>>(),
        "violations_in_words": outcome.violations.iter().map(|found| &found.words).collect::<Vec<_>>(),
        "what_happened": what_happened::json(outcome.what_happened.as_ref()),
        "history": outcome.history,
        "seconds": outcome.wall.as_secs_f64(),
        "ticks_per_second": per_second(outcome.tick, outcome.wall.as_secs_f64()),
        "link": outcome.link,
    })
}

pub(crate) fn totals_json(totals: &Totals) -> Value {
    let rows = rows(totals).into_iter().chain(login_rows(totals));
    let counts = rows.map(|(name, count)| (name, json!(count)));
    let stalls = stall_rows(totals).map(|(name, stalls)| (name, json!(stalls)));
    counts
        .chain(stalls)
        .map(|(name, value)| (name.replace(' ', "_"), value))
        .collect()
}

/// Formats an engine panic, with a share link that reproduces it.
pub(crate) fn panic_text(run: &Run, phases: FuzzOptions, message: &str) -> String {
    format!(
        "engine fault: {message}\nlink              {}\n",
        panic_link(run, phases)
    )
}

/// Returns the share link of a run that panicked. It has no end position or hash, but has the same
/// actions, so `replay` hits the same panic.
pub(crate) fn panic_link(run: &Run, phases: FuzzOptions) -> String {
    let mut run = run.clone();
    let settles = run.acts.iter().any(|act| act.action.verb == Verb::Settle);
    if phases.settle && !settles {
        run.add_act(TimedAction {
            tick: Tick(u64::from(phases.ticks) + 1),
            action: Action {
                verb: Verb::Settle,
                group: None,
            },
        });
    }
    encode(&run)
}

/// Formats a hash as it appears in URLs.
pub(crate) fn hex(hash: u64) -> String {
    format!("{hash:016x}")
}

fn per_second(ticks: u64, seconds: f64) -> f64 {
    #[expect(
        clippy::cast_precision_loss,
        reason = "a rate for people, and ticks stay far below 2^53"
    )]
    let ticks = ticks as f64;
    ticks / seconds.max(1e-9)
}
