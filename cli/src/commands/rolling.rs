//! The rolling restart test: producers write while each replica in turn crashes and restarts, then a consumer
//! reads every message back. Prints one row per load and set of disabled rules.

use engine::error::InputError;
use engine::ids::Tick;
use engine::run::Session;
use engine::scenario::decode;
use engine::trace::{Recorder, Recording};
use serde_json::json;

use crate::args::hunt::RollingArgs;
use crate::output::out;
use crate::output::report::verdict_name;
use crate::promises::{Asked, Found, Promises};

/// Messages of a send.
const BATCH: u32 = 20;
const PRODUCERS: u32 = 6;
/// How long an answer takes, about.
const ANSWER_TICKS: f64 = 4.0;
const TICKS_PER_SECOND: f64 = 100.0;
/// Load goes on until then.
const END: Tick = Tick(10_500);
/// Events of one tick; a chunk of repair has some thousands.
const EVENTS_KEPT: usize = 1 << 18;

/// Who dies, and when it is back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kills {
    /// One after the other: each 15 s after the one before is back.
    Rolling,
    /// The first alone.
    One,
    /// One after the other, while nobody writes.
    Idle,
}

impl Kills {
    fn name(self) -> &'static str {
        match self {
            Self::Rolling => "all in turn",
            Self::One => "one",
            Self::Idle => "all, no load",
        }
    }

    fn acts(self) -> &'static str {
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
    kills: Kills,
}

const fn case(messages_per_second: u32, partitions: u8, chunk: u32, kills: Kills) -> Case {
    Case {
        messages_per_second,
        partitions,
        chunk,
        kills,
    }
}

const CASES: &[Case] = &[
    case(150, 1, 128, Kills::Rolling),
    case(500, 1, 128, Kills::Rolling),
    case(2_000, 6, 128, Kills::Rolling),
    case(500, 1, 1_024, Kills::Rolling),
    case(2_000, 1, 512, Kills::Rolling),
    case(500, 1, 128, Kills::One),
    case(500, 1, 128, Kills::Idle),
];

/// The rules that are out, as links name them.
const RULES: &[&str] = &["", "M38", "M38-M71"];

impl Case {
    /// The run, as a link that the page and `replay` take.
    fn link(&self, without: &str) -> String {
        let Self {
            partitions,
            chunk,
            kills,
            ..
        } = self;
        let load = self.load();
        let mutations = if without.is_empty() {
            String::new()
        } else {
            format!("&mutations={without}")
        };
        format!(
            "v=1&clients={PRODUCERS}&partitions={partitions}{mutations}&delay-mean=1&capacity=1024&replay=0.2\
             &load={load:.6}&retry=100&repair-chunk={chunk}&slots=16384&plane=producer&retention=65536&shards=2\
             &batch={BATCH}&act={}",
            kills.acts()
        )
    }

    /// The chance that an idle producer sends in a tick: those that wait for an answer do not.
    fn load(&self) -> f64 {
        let sends_per_tick =
            f64::from(self.messages_per_second) / f64::from(BATCH) / TICKS_PER_SECOND;
        let cycle_ticks = f64::from(PRODUCERS) / sends_per_tick;
        (1.0 / (cycle_ticks - ANSWER_TICKS).max(1.0)).min(1.0)
    }
}

/// What came of a case.
struct Row {
    window_max: u64,
    asked: Option<Asked>,
    requests: u32,
    found: Found,
    verdict: &'static str,
    link: String,
}

fn play(case: &Case, without: &str) -> Result<Row, InputError> {
    let recorder = Recorder::new(Recording::Everything, EVENTS_KEPT);
    let mut session = Session::new(decode(&case.link(without))?, recorder)?;
    let mut promises = Promises::default();
    while session.cursor().tick < END && !session.has_failed() {
        session.advance_ticks(1);
        promises.watch(&session);
    }
    let link = session.link();
    session.settle();
    let (asked, requests) = promises.asked();
    Ok(Row {
        window_max: promises.window_max(),
        asked,
        requests,
        found: promises.read(&session),
        verdict: verdict_name(session.verdict().kind),
        link,
    })
}

/// Plays all cases, and prints a row each.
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
    for without in sets {
        for case in CASES {
            let row = play(case, without)?;
            out::line(if arguments.json {
                row.json(case, without).to_string()
            } else {
                row.text(case, without)
            });
        }
    }
    Ok(0)
}

impl Row {
    fn text(&self, case: &Case, without: &str) -> String {
        let asked = self.asked.map_or_else(
            String::new,
            |Asked {
                 from,
                 through,
                 times,
             }| { format!("{from} to {through}, {times}×") },
        );
        format!(
            "{:>10} {:>10} {:>5}  {:<12} {:<8} {:>6} {:>8}  {asked:<22} {:>12} {:>7}  {}",
            case.messages_per_second,
            case.partitions,
            case.chunk,
            case.kills.name(),
            if without.is_empty() {
                "nothing"
            } else {
                without
            },
            self.window_max,
            self.requests,
            self.found.acknowledged,
            self.found.lost,
            self.verdict
        )
    }

    fn json(&self, case: &Case, without: &str) -> serde_json::Value {
        json!({
            "messages_per_second": case.messages_per_second,
            "partitions": case.partitions,
            "repair_chunk": case.chunk,
            "killed": case.kills.name(),
            "without": without,
            "window": self.window_max,
            "requests": self.requests,
            "asked": self.asked.map(|asked| json!({"from": asked.from.0, "through": asked.through.0, "times": asked.times})),
            "acknowledged": self.found.acknowledged,
            "lost": self.found.lost,
            "verdict": self.verdict,
            "link": self.link,
        })
    }
}
