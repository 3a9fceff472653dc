//! `trace`: streams a run's events as text or in an export format, one tick at a time.

use engine::error::InputError;
use engine::ids::{ReplicaId, Tick, View};
use engine::run::{Simulation, VerdictKind};
use engine::scenario::{Run, encode};
use engine::trace::{Event, Line, Perfetto, Recorder, Row, SHIVIZ_HEADER, ShiViz};
use serde::Serialize;

use crate::args::analysis::{Format, TraceArgs};
use crate::args::values::{tick, ticks};
use crate::links;
use crate::output::history::History;
use crate::output::out;
use crate::runner::exit_code;
use crate::watchdog::MONITOR;

/// An event of a JSON Lines trace. Where `view` also encodes a configuration, two more keys give its parts.
#[derive(Serialize)]
struct EventLine {
    #[serde(flatten)]
    line: Line,
    #[serde(skip_serializing_if = "Option::is_none")]
    configuration: Option<u8>,
    #[serde(skip_serializing_if = "Option::is_none")]
    view_count: Option<u32>,
    /// The message's name, if it shares its `kind` with another.
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<&'static str>,
}

impl EventLine {
    fn new(row: Row, sim: &Simulation) -> Self {
        let packed = row.view.filter(|it| it.count() != it.0);
        Self {
            message: sim.message_name(&row),
            line: Line::Event(Box::new(row)),
            configuration: packed.map(View::configuration),
            view_count: packed.map(View::count),
        }
    }
}

pub(crate) fn run(arguments: &TraceArgs) -> Result<u8, InputError> {
    let run = links::read(arguments.link.text())?;
    let from = tick("--from", &arguments.from)?;
    let to = match &arguments.to {
        Some(text) => tick("--to", text)?,
        None => match run.at {
            Some(at) => at.tick.0,
            None => u64::from(ticks(&arguments.ticks)?),
        },
    };
    if from > to {
        let expected = format!("at most {to}, the last tick of the trace");
        return Err(InputError::new("--from", from.to_string(), expected));
    }
    if from > 0 && arguments.format == Format::History {
        let expected = "0 with --format history, because a checker needs every earlier write";
        return Err(InputError::new("--from", from.to_string(), expected));
    }
    if arguments.tasks && arguments.format != Format::Perfetto {
        return Err(InputError::new(
            "--tasks",
            "used with another format",
            "--format perfetto",
        ));
    }
    let mut writer = Writer::new(arguments.format, arguments.tasks);
    let mut sim = Simulation::new(run.clone(), Recorder::default())?.monitored(MONITOR);
    let is_open = writer.begin(&run, from, to) && write_ticks(&mut sim, &mut writer, from, to);
    if is_open {
        writer.end(sim.cursor().tick, sim.hash());
    }
    if let Some(stop) = sim.memory_stop().filter(|_| sim.now().0 < to) {
        out::note!("the trace is incomplete: {stop}");
        return Ok(exit_code(VerdictKind::MemoryLimit));
    }
    Ok(0)
}

/// Streams the events of ticks `from..=to`. Returns `false` if stdout was closed.
fn write_ticks(sim: &mut Simulation, writer: &mut Writer, from: u64, to: u64) -> bool {
    let mut next = 0;
    while sim.cursor().tick.0 < to && !sim.has_failed() {
        if sim.cursor().tick.0 + 1 == from && !out::try_text(&writer.outages(sim, from)) {
            return false;
        }
        // The first tick also includes the events from startup.
        if !out::try_text(&writer.advance(sim, from)) {
            return false;
        }
        if sim.cursor().tick.0 >= from {
            let text: String = sim
                .events_since(next)
                .filter(|event| event.tick.0 >= from)
                .map(|event| writer.event(&event, sim))
                .collect();
            if !out::try_text(&text) {
                return false;
            }
        }
        next = sim.event_count();
    }
    true
}

enum Writer {
    Text,
    Jsonl,
    Perfetto {
        export: Perfetto,
        is_first: bool,
        has_tasks: bool,
    },
    Shiviz(ShiViz),
    History(History),
}

impl Writer {
    fn new(format: Format, has_tasks: bool) -> Self {
        match format {
            Format::Text => Self::Text,
            Format::Jsonl => Self::Jsonl,
            Format::Perfetto => Self::Perfetto {
                export: Perfetto::default(),
                is_first: true,
                has_tasks,
            },
            Format::Shiviz => Self::Shiviz(ShiViz::default()),
            Format::History => Self::History(History::default()),
        }
    }

    fn begin(&mut self, run: &Run, from: u64, to: u64) -> bool {
        let text = match self {
            Self::Text => format!("# {}\n", encode(run)),
            Self::Jsonl => json_line(&Line::Run {
                link: encode(run),
                from,
                to,
            }),
            Self::Perfetto {
                is_first,
                has_tasks,
                ..
            } => {
                let cluster = run.cluster;
                let mut tracks = Perfetto::tracks(cluster.replicas, cluster.clients);
                if *has_tasks {
                    tracks.extend(Perfetto::shard_tracks(cluster.replicas, run.shards.count));
                }
                "{\"displayTimeUnit\":\"ms\",\"traceEvents\":[".to_owned()
                    + &json_array_items(&tracks, is_first)
            }
            Self::Shiviz(_) => SHIVIZ_HEADER.to_owned(),
            Self::History(_) => String::new(),
        };
        out::try_text(&text)
    }

    /// Runs one tick, and returns its Perfetto task slices if `--tasks` was given.
    fn advance(&mut self, sim: &mut Simulation, from: u64) -> String {
        if let Self::Perfetto {
            is_first,
            has_tasks: true,
            ..
        } = self
            && sim.cursor().tick.0 + 1 >= from
        {
            let slices = sim.trace_tick().map(|tick| Perfetto::task_slices(&tick));
            return json_array_items(&slices.unwrap_or_default(), is_first);
        }
        sim.advance_ticks(1);
        String::new()
    }

    /// Returns Perfetto events for the replicas that are already down at tick `from`.
    fn outages(&mut self, sim: &Simulation, from: u64) -> String {
        let Self::Perfetto { is_first, .. } = self else {
            return String::new();
        };
        let replicas = (0..sim.run().cluster.replicas).map(ReplicaId);
        let begun: Vec<_> = replicas
            .filter(|&replica| !sim.is_up(replica))
            .map(|replica| Perfetto::down_already(replica, Tick(from)))
            .collect();
        json_array_items(&begun, is_first)
    }

    /// Formats one event.
    fn event(&mut self, event: &Event, sim: &Simulation) -> String {
        // A row is costly, and not every format needs it.
        let row = || sim.event_log(event.number, 1).remove(0);
        match self {
            Self::Text => format!("{}\n", row()),
            Self::Jsonl => json_line(&EventLine::new(row(), sim)),
            Self::Perfetto {
                export, is_first, ..
            } => json_array_items(&export.event(event, &row()), is_first),
            Self::Shiviz(export) => export.entry(event, &row()).unwrap_or_default(),
            Self::History(history) => history.line_for_event(event).unwrap_or_default(),
        }
    }

    fn end(self, tick: Tick, hash: u64) {
        let hash = crate::output::report::hex(hash);
        match self {
            Self::Text => out::line(format_args!("# tick {tick}, run hash {hash}")),
            Self::Jsonl => out::text(&json_line(&Line::End { tick: tick.0, hash })),
            Self::Perfetto { .. } => out::text("\n]}\n"),
            Self::Shiviz(_) => {}
            Self::History(history) => history.finish(tick),
        }
    }
}

fn json_array_items<T: Serialize>(elements: &[T], is_first: &mut bool) -> String {
    let mut text = String::new();
    for element in elements {
        text += if std::mem::take(is_first) {
            "\n"
        } else {
            ",\n"
        };
        text += json_line(element).trim_end();
    }
    text
}

fn json_line<T: Serialize>(value: &T) -> String {
    let text = serde_json::to_string(value);
    text.expect("plain data with text keys is always JSON") + "\n"
}
