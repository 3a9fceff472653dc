//! ShiViz export: two lines per event, its text and then its host and vector clock. The hosts are the
//! processes and the simulator. A lost packet has no receive event.

use std::collections::BTreeMap;

use vsr::ids::Process;

use super::perfetto::owner;
use crate::trace::event::{Event, EventKind, PacketOutcome};
use crate::trace::text::Row;
use crate::trace::text::labels::group;

/// The ShiViz log header: a regex that parses entries, then an empty execution delimiter.
pub const HEADER: &str = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n";

/// A ShiViz host: a replica or client, or `None` for the simulator.
type Host = Option<Process>;
type VectorClock = BTreeMap<Host, u64>;

/// Converts events to ShiViz log entries. Vector clocks start at the first event converted.
#[derive(Debug, Default)]
pub struct ShiViz {
    clocks: BTreeMap<Host, VectorClock>,
    /// The sender's vector clock for each packet in flight.
    sent: BTreeMap<(Process, Process, u64), VectorClock>,
    /// The vector clock of the latest action, which causes any crash or restart that follows it.
    last_action: VectorClock,
}

impl ShiViz {
    /// Returns the two log lines for an event, or `None` for a dropped packet.
    pub fn entry(&mut self, event: &Event, row: &Row) -> Option<String> {
        let received = match &event.kind {
            EventKind::Ended {
                from,
                to,
                packet,
                fate,
                ..
            } => {
                let carried = self.sent.remove(&(*from, *to, *packet));
                if *fate != PacketOutcome::Delivered {
                    return None;
                }
                carried
            }
            EventKind::Crashed { .. } | EventKind::Stopped { .. } | EventKind::Restarted { .. } => {
                Some(self.last_action.clone())
            }
            _ => None,
        };
        let host = owner(row);
        let clock = self.advance_clock(host, received.as_ref());
        let group = row.group.map(|id| format!("{} ", group(id)));
        let text = format!(
            "{}.{} {}{}\n{} {}\n",
            event.tick,
            event.step,
            group.unwrap_or_default(),
            row.text.replace('\n', " "),
            name(host),
            json(&clock)
        );
        match &event.kind {
            EventKind::Sent { frame, packet, .. } => {
                self.sent.insert((frame.from, frame.to, *packet), clock);
            }
            EventKind::Acted(_) => self.last_action = clock,
            _ => {}
        }
        Some(text)
    }

    /// Merges a received clock into the host's vector clock, increments it, and returns the result.
    fn advance_clock(&mut self, host: Host, received: Option<&VectorClock>) -> VectorClock {
        let clock = self.clocks.entry(host).or_default();
        for (&other, &time) in received.into_iter().flatten() {
            let known = clock.entry(other).or_default();
            *known = time.max(*known);
        }
        *clock.entry(host).or_default() += 1;
        clock.clone()
    }
}

fn name(host: Host) -> String {
    match host {
        Some(Process::Replica(replica)) => format!("r{replica}"),
        Some(Process::Client(client)) => format!("c{client}"),
        None => "world".into(),
    }
}

fn json(clock: &VectorClock) -> String {
    let times: Vec<String> = clock
        .iter()
        .map(|(&host, time)| format!("\"{}\":{time}", name(host)))
        .collect();
    format!("{{{}}}", times.join(","))
}
