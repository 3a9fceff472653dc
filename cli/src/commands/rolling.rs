//! `rolling`: producers write while each replica in turn crashes and restarts, then every message
//! is read back. Prints one row per load and set of disabled rules.

use engine::error::InputError;
use engine::ids::Tick;
use engine::run::Simulation;
use engine::scenario::decode;
use engine::trace::{Recorder, Recording};
use serde_json::json;

use crate::ack_tracker::{AckTracker, ReadBack, RepairRange};
use crate::args::analysis::RollingArgs;
use crate::output::out;
use crate::output::report::verdict_name;

/// Messages per send request.
const BATCH: u32 = 20;
const PRODUCERS: u32 = 6;
/// Approximate request latency.
const LATENCY_TICKS: f64 = 4.0;
const TICKS_PER_SECOND: f64 = 100.0;
/// The tick at which the load stops.
const END: Tick = Tick(10_500);
/// Event buffer size. It must hold one tick, and one log repair chunk emits thousands of events.
const EVENTS_KEPT: usize = 1 << 18;

/// Which replicas crash and restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CrashPlan {
    /// Each replica in turn, 15 s after the previous one restarts.
    Rolling,
    /// Only R0.
    One,
    /// Each replica in turn, with no client load.
    Idle,
}

impl CrashPlan {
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
                "1500.crash.0_3000.restart.0_4500.crash.1_6000.restart.1_7500.crash.2_9000.restart.2"
            }
            Self::One => "1500.crash.0_3000.restart.0",
            Self::Idle => {
                "1400.load.0_1500.crash.0_3000.restart.0_4500.crash.1_6000.restart.1_7500.crash.2_9000.restart.2"
            }
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct Case {
    messages_per_second: u32,
    partitions: u8,
    chunk: u32,
    kills: CrashPlan,
}

const fn case(messages_per_second: u32, partitions: u8, chunk: u32, kills: CrashPlan) -> Case {
    Case {
        messages_per_second,
        partitions,
        chunk,
        kills,
    }
}

const CASES: &[Case] = &[
    case(150, 1, 128, CrashPlan::Rolling),
    case(500, 1, 128, CrashPlan::Rolling),
    case(2_000, 6, 128, CrashPlan::Rolling),
    case(500, 1, 1_024, CrashPlan::Rolling),
    case(2_000, 1, 512, CrashPlan::Rolling),
    case(500, 1, 128, CrashPlan::One),
    case(500, 1, 128, CrashPlan::Idle),
];

/// The sets of disabled rules to compare, in URL syntax.
const RULES: &[&str] = &["", "M38", "M38-M71"];

impl Case {
    /// Returns the share link of this case with the given rules disabled.
    fn link(&self, disabled: &str) -> String {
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
            "v=1&clients={PRODUCERS}&partitions={partitions}{mutations}&delay-mean=1&capacity=1024&replay=0.2\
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
    verdict: &'static str,
    link: String,
}

fn run_case(case: &Case, disabled: &str) -> Result<Row, InputError> {
    let recorder = Recorder::new(Recording::Everything, EVENTS_KEPT);
    let mut sim = Simulation::new(decode(&case.link(disabled))?, recorder)?;
    let mut tracker = AckTracker::default();
    while sim.cursor().tick < END && !sim.has_failed() {
        sim.advance_ticks(1);
        tracker.observe(&sim);
    }
    let link = sim.link();
    sim.settle();
    let (range, requests) = tracker.repair_stats();
    Ok(Row {
        window_max: tracker.window_max(),
        most_requested: range,
        requests,
        read_back: tracker.read_back(&sim),
        verdict: verdict_name(sim.verdict().kind),
        link,
    })
}

pub(crate) fn run(arguments: &RollingArgs) -> Result<u8, InputError> {
    if !arguments.json {
        out::line(format_args!(
            "{:>10} {:>10} {:>5}  {:<12} {:<8} {:>6} {:>8}  {:<22} {:>12} {:>7}  verdict",
            "messages/s",
            "partitions",
            "chunk",
            "killed",
            "without",
            "window",
            "requests",
            "most requested ops",
            "acknowledged",
            "lost"
        ));
    }
    let given = arguments.mutations.as_deref();
    let sets = given.map_or(RULES.to_vec(), |rules| vec![rules]);
    for disabled in sets {
        for case in CASES {
            let row = run_case(case, disabled)?;
            out::line(if arguments.json {
                row.json(case, disabled).to_string()
            } else {
                row.text(case, disabled)
            });
        }
    }
    Ok(0)
}

impl Row {
    fn text(&self, case: &Case, disabled: &str) -> String {
        let range = self.most_requested.map_or_else(
            String::new,
            |RepairRange {
                 from,
                 through,
                 times,
             }| { format!("{from} to {through}, {times}×") },
        );
        format!(
            "{:>10} {:>10} {:>5}  {:<12} {:<8} {:>6} {:>8}  {range:<22} {:>12} {:>7}  {}",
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
            self.read_back.lost,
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
            "lost": self.read_back.lost,
            "verdict": self.verdict,
            "link": self.link,
        })
    }
}
