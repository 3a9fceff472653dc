//! `rolling`: the test of apache/iggy#4433. Producers write while each replica in turn is killed and
//! restarted, then every message is read back. Prints one row per load and set of disabled rules.

use engine::command::replay_command;
use engine::error::InputError;
use engine::ids::{ReplicaId, Tick};
use engine::run::{Simulation, VerdictKind};
use engine::scenario::{decode, seed_from_text, url_with_note};
use engine::trace::{Recorder, Recording};
use serde_json::json;

use crate::ack_tracker::{AckTracker, ReadBack, RepairRange};
use crate::args::analysis::RollingArgs;
use crate::output::out;
use crate::output::report::verdict_name;
use crate::output::summary::counted;
use crate::watchdog::MONITOR;

/// Messages per send request.
const BATCH: u32 = 20;
const PRODUCERS: u32 = 6;
/// Approximate request latency.
const LATENCY_TICKS: f64 = 4.0;
const TICKS_PER_SECOND: f64 = 100.0;
/// The tick of the read-back, 30 s after the load stops and the last replica restarts.
const END: Tick = Tick(12_000);
/// Event buffer size. It must hold one tick, and one log repair chunk emits thousands of events.
const EVENTS_KEPT: usize = 1 << 18;

/// Which replicas are killed and restarted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum KillPlan {
    /// Each replica in turn, 15 s after the previous one restarts.
    Rolling,
    /// Only R0.
    One,
    /// Each replica in turn, with no client load.
    Idle,
}

impl KillPlan {
    fn name(self) -> &'static str {
        match self {
            Self::Rolling => "all in turn",
            Self::One => "one",
            Self::Idle => "all, no load",
        }
    }

    fn script(self) -> &'static str {
        match self {
            Self::Rolling => {
                "1500.kill.0_3000.restart.0_4500.kill.1_6000.restart.1_7500.kill.2_9000.restart.2_9000.load.0"
            }
            Self::One => "1500.kill.0_3000.restart.0_9000.load.0",
            Self::Idle => {
                "1400.load.0_1500.kill.0_3000.restart.0_4500.kill.1_6000.restart.1_7500.kill.2_9000.restart.2"
            }
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct Case {
    messages_per_second: u32,
    partitions: u8,
    chunk: u32,
    kills: KillPlan,
}

const fn case(messages_per_second: u32, partitions: u8, chunk: u32, kills: KillPlan) -> Case {
    Case {
        messages_per_second,
        partitions,
        chunk,
        kills,
    }
}

const CASES: &[Case] = &[
    case(150, 1, 128, KillPlan::Rolling),
    case(500, 1, 128, KillPlan::Rolling),
    case(2_000, 6, 128, KillPlan::Rolling),
    case(150, 1, 1_024, KillPlan::Rolling),
    case(500, 1, 1_024, KillPlan::Rolling),
    case(2_000, 1, 512, KillPlan::Rolling),
    case(150, 1, 128, KillPlan::One),
    case(150, 1, 128, KillPlan::Idle),
];

/// The sets of disabled rules to compare, in URL syntax. The second matches the report.
const RULES: &[&str] = &["", "M38-M76", "M38", "M38-M71"];

impl Case {
    /// Returns the share link of this case with the given rules disabled.
    fn link(&self, seed: u64, disabled: &str) -> String {
        let Self {
            partitions,
            chunk,
            kills,
            ..
        } = self;
        let load = self.load();
        let mutations = if disabled.is_empty() {
            String::new()
        } else {
            format!("&mutations={disabled}")
        };
        format!(
            "v=1&seed={seed}&clients={PRODUCERS}&partitions={partitions}{mutations}&delay-mean=1&capacity=1024&replay=0.2\
             &load={load:.6}&retry=100&repair-chunk={chunk}&slots=16384&plane=producer&retention=65536&shards=2\
             &batch={BATCH}&act={}",
            kills.script()
        )
    }

    /// Returns an idle producer's send probability per tick, allowing for request latency.
    fn load(&self) -> f64 {
        let sends_per_tick =
            f64::from(self.messages_per_second) / f64::from(BATCH) / TICKS_PER_SECOND;
        let cycle_ticks = f64::from(PRODUCERS) / sends_per_tick;
        (1.0 / (cycle_ticks - LATENCY_TICKS).max(1.0)).min(1.0)
    }
}

struct Row {
    window_max: u64,
    most_requested: Option<RepairRange>,
    requests: u32,
    read_back: ReadBack,
    stalled: Vec<ReplicaId>,
    verdict: &'static str,
    link: String,
}

fn run_case(case: &Case, seed: u64, disabled: &str) -> Result<Row, InputError> {
    let recorder = Recorder::new(Recording::Everything, EVENTS_KEPT);
    let mut sim =
        Simulation::new(decode(&case.link(seed, disabled))?, recorder)?.monitored(MONITOR);
    let mut tracker = AckTracker::default();
    while sim.cursor().tick < END && !sim.has_failed() {
        sim.advance_ticks(1);
        tracker.observe(&sim);
    }
    let link = sim.link();
    let (read_back, stalled) = (tracker.read_back(&sim), tracker.stalled_replicas(&sim));
    // Quiescing cannot change this verdict, and a stalled cluster would use all of its time.
    if sim.verdict().kind != VerdictKind::Violation {
        sim.quiesce();
    }
    let (range, requests) = tracker.repair_stats();
    Ok(Row {
        window_max: tracker.window_max(),
        most_requested: range,
        requests,
        read_back,
        stalled,
        verdict: verdict_name(sim.verdict().kind),
        link,
    })
}

/// Returns the cases with one of these loads, or all cases if none is given.
fn cases_with_rates(rates: &[u32]) -> Result<Vec<Case>, InputError> {
    let is_known = |rate: u32| CASES.iter().any(|case| case.messages_per_second == rate);
    if let Some(rate) = rates.iter().find(|&&rate| !is_known(rate)) {
        return Err(InputError::new(
            "--rate",
            rate.to_string(),
            "150, 500 or 2000",
        ));
    }
    let is_chosen = |case: &Case| rates.is_empty() || rates.contains(&case.messages_per_second);
    Ok(CASES.iter().copied().filter(is_chosen).collect())
}

pub(crate) fn run(arguments: &RollingArgs) -> Result<u8, InputError> {
    let seed = seed_from_text("--seed", &arguments.seed)?;
    let cases = cases_with_rates(&arguments.rate)?;
    let given = arguments.mutations.as_deref();
    if !arguments.json {
        out::line(format_args!(
            "{:>10} {:>10} {:>5}  {:<12} {:<8} {:>6} {:>8}  {:<22} {:>12} {:>10} {:>7}  {:<8}  verdict",
            "messages/s",
            "partitions",
            "chunk",
            "killed",
            "without",
            "window",
            "requests",
            "most requested ops",
            "acknowledged",
            "unreadable",
            "erased",
            "stalled"
        ));
    }
    let sets = given.map_or(RULES.to_vec(), |rules| vec![rules]);
    let mut first_loss = None;
    for disabled in sets {
        for case in &cases {
            let row = run_case(case, seed, disabled)?;
            out::line(if arguments.json {
                row.json(case, disabled).to_string()
            } else {
                row.text(case, disabled)
            });
            if row.read_back.unreadable + row.read_back.erased > 0 {
                first_loss.get_or_insert_with(|| row.url());
            }
        }
    }
    // Standard output has only the table, which programs read.
    if let Some(url) = first_loss.filter(|_| !arguments.json) {
        out::note!("\nTo replay the first run that lost messages:");
        out::note!("{}", replay_command(&url));
    }
    Ok(0)
}

impl Row {
    /// The read-back is not part of the run, so a replay learns its result only from the note.
    fn url(&self) -> String {
        let ReadBack {
            acknowledged,
            unreadable,
            erased,
            ..
        } = self.read_back;
        let messages = counted(
            acknowledged as u64,
            "acknowledged message",
            "acknowledged messages",
        );
        let note = format!(
            "Read back at the end: {unreadable} of {messages} unreadable, {erased} erased."
        );
        url_with_note(&self.link, &note)
    }

    fn text(&self, case: &Case, disabled: &str) -> String {
        let range = self.most_requested.map_or_else(
            String::new,
            |RepairRange {
                 from,
                 through,
                 times,
             }| { format!("{from} to {through}, {times}×") },
        );
        let stalled: Vec<String> = self.stalled.iter().map(|id| format!("R{id}")).collect();
        format!(
            "{:>10} {:>10} {:>5}  {:<12} {:<8} {:>6} {:>8}  {range:<22} {:>12} {:>10} {:>7}  {:<8}  {}",
            case.messages_per_second,
            case.partitions,
            case.chunk,
            case.kills.name(),
            if disabled.is_empty() {
                "nothing"
            } else {
                disabled
            },
            self.window_max,
            self.requests,
            self.read_back.acknowledged,
            self.read_back.unreadable,
            self.read_back.erased,
            stalled.join(" "),
            self.verdict
        )
    }

    fn json(&self, case: &Case, disabled: &str) -> serde_json::Value {
        json!({
            "messages_per_second": case.messages_per_second,
            "partitions": case.partitions,
            "repair_chunk": case.chunk,
            "killed": case.kills.name(),
            "without": disabled,
            "window": self.window_max,
            "requests": self.requests,
            "asked": self.most_requested.map(|range| json!({"from": range.from.0, "through": range.through.0, "times": range.times})),
            "acknowledged": self.read_back.acknowledged,
            "lost": self.read_back.unreadable + self.read_back.erased,
            "unreadable": self.read_back.unreadable,
            "erased": self.read_back.erased,
            "read_from": self.read_back.replica,
            "stalled": self.stalled,
            "verdict": self.verdict,
            "link": self.link,
            "url": self.url(),
        })
    }
}
