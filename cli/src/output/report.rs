//! The full report of a run, as text and JSON.

use engine::StallCounts;
use engine::Totals;
use engine::frame::ViolationFrame;
use engine::hunt::Storm;
use engine::ids::Tick;
use engine::oracle::Violation;
use engine::run::{MutationState, VerdictKind};
use engine::scenario::{Action, Run, Setting, TimedAct, Verb, encode};
use engine::vsr::login::LoginRefusal;
use serde_json::{Map, Value, json};

use crate::play::Outcome;

/// Every value of a Run, printed before the result, so that nothing drawn or defaulted is hidden.
pub(crate) fn header(run: &Run, ticks: u32) -> String {
    let mut text = format!(
        "seed {}   replicas {}   clients {}   partitions {}   ticks {ticks}   epoch {}   faults {}\n",
        run.seed,
        run.cluster.replicas,
        run.cluster.clients,
        run.cluster.partitions,
        run.epoch,
        run.faults.profile.name(),
    );
    if let Some(name) = run.story.name() {
        text += &format!("story {name}\n");
    }
    for mutation in run.mutations.iter() {
        text += &format!("mutation {}: {}\n", mutation.name(), mutation.instead());
    }
    for (place, setting) in Setting::ALL.into_iter().enumerate() {
        text += if place % 5 == 0 { "\n  " } else { "   " };
        text += &format!(
            "{} {}",
            setting.name(),
            setting.text_for_link(setting.read(run))
        );
    }
    text + "\n"
}

/// The result in words.
pub(crate) fn outcome(outcome: &Outcome) -> String {
    let mut text = totals(&outcome.totals);
    text += &list("delivered by type", &outcome.delivered);
    text += &list("compared", &outcome.checks);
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
    let mut told = Vec::new();
    for found in &outcome.violations {
        text += &format!("violation         {}\n", coded(found));
        let property = found.violation.property;
        if !told.contains(&property) {
            told.push(property);
            text += &format!("                  {}\n", found.words);
        }
    }
    text += &format!("verdict           {}\n", verdict_name(outcome.verdict));
    if !outcome.explanation.is_empty() {
        text += &format!("                  {}\n", outcome.explanation);
    }
    let seconds = outcome.wall.as_secs_f64();
    text += &format!(
        "wall time         {seconds:.3} s, {:.0} ticks/s\nlink              {}\n",
        per_second(outcome.tick, seconds),
        outcome.link
    );
    text
}

/// A violation with its code, its tick and every number.
fn coded(found: &ViolationFrame) -> String {
    let Violation {
        property,
        tick,
        text,
        ..
    } = &found.violation;
    format!("{} at tick {tick}: {text}", property.id())
}

/// Named counts under a heading, some a line.
pub(crate) fn list(heading: &str, counts: &[(&'static str, u64)]) -> String {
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

/// Named counts as JSON.
pub(crate) fn counts_json(counts: &[(&'static str, u64)]) -> Value {
    let named = counts
        .iter()
        .map(|&(name, count)| (name.to_owned(), json!(count)));
    Value::Object(named.collect())
}

/// Counters in words, one a line. Of a protocol without mutations nobody wants to hear that it has
/// none, nor of replicas that take anybody's requests that nobody logged in.
pub(crate) fn totals(totals: &Totals) -> String {
    let rows = rows(totals)
        .into_iter()
        .filter(|&(name, count)| name != "mutated" || count > 0)
        .map(|(name, count)| format!("{name:<17} {count}\n"));
    let mut text: String = rows.collect();
    for (heading, stalls) in stall_rows(totals) {
        if !stalls.named().is_empty() {
            text += &list(heading, &stalls.named());
        }
    }
    let logins = login_rows(totals);
    if logins.iter().all(|&(_, count)| count == 0) {
        return text;
    }
    text + &list("at the front", &logins)
}

/// What came of logins, and of requests that lacked one.
fn login_rows(totals: &Totals) -> [(&'static str, u64); 8] {
    let refused = |refusal: LoginRefusal| totals.logins_refused[refusal.place()];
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

/// The sum of the counters of many runs.
pub(crate) fn sum<'a>(all: impl Iterator<Item = &'a Totals>) -> Totals {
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
        logins_refused: std::array::from_fn(|place| {
            sum.logins_refused[place] + run.logins_refused[place]
        }),
        not_logged_in: sum.not_logged_in + run.not_logged_in,
        sessions_of_others: sum.sessions_of_others + run.sessions_of_others,
    })
}

/// A verdict in one word.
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
    }
}

/// The result as JSON, for programs.
pub(crate) fn outcome_json(run: &Run, ticks: u32, outcome: &Outcome) -> Value {
    let settings: Map<String, Value> = Setting::ALL
        .into_iter()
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
        "coverage": outcome.coverage,
        "mutations": outcome.mutations,
        "hash": hex(outcome.hash),
        "schedule_hash": hex(outcome.schedule_hash),
        "verdict": verdict_name(outcome.verdict),
        "explanation": outcome.explanation,
        "violations": outcome.violations.iter().map(coded).collect::<Vec<_>>(),
        "violations_in_words": outcome.violations.iter().map(|found| &found.words).collect::<Vec<_>>(),
        "seconds": outcome.wall.as_secs_f64(),
        "ticks_per_second": per_second(outcome.tick, outcome.wall.as_secs_f64()),
        "link": outcome.link,
    })
}

/// Counters as JSON.
pub(crate) fn totals_json(totals: &Totals) -> Value {
    let rows = rows(totals).into_iter().chain(login_rows(totals));
    let counts = rows.map(|(name, count)| (name, json!(count)));
    let stalls = stall_rows(totals).map(|(name, stalls)| (name, json!(stalls)));
    counts
        .chain(stalls)
        .map(|(name, value)| (name.replace(' ', "_"), value))
        .collect()
}

/// What is said of a Run that the engine could not finish; `storm` is how it was played.
pub(crate) fn fault(run: &Run, storm: Storm, message: &str) -> String {
    format!(
        "engine fault: {message}\nlink              {}\n",
        fault_link(run, storm)
    )
}

/// The link of a Run that the engine could not finish. It has no place and no hash to compare, but
/// the same acts, so that `replay` runs into the same fault.
pub(crate) fn fault_link(run: &Run, storm: Storm) -> String {
    let mut run = run.clone();
    let settles = run.acts.iter().any(|act| act.action.verb == Verb::Settle);
    if storm.settle && !settles {
        run.add_act(TimedAct {
            tick: Tick(u64::from(storm.ticks) + 1),
            action: Action {
                verb: Verb::Settle,
                group: None,
            },
        });
    }
    encode(&run)
}

/// A hash as links write it.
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
