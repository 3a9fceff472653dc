//! The log entries that packets in flight carry, so that the page can draw a packet as its entry.
//! They are read from the packets, because a sender's log may have changed since it sent them.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::entry::Header;
use vsr::ids::{ClientId, GroupId, Op, RequestNumber, View};
use vsr::machine::codec::pinned_text;
use vsr::message::{Message, Vote};

use super::data::{next_members, request_of};
use super::tables::message_text;
use crate::sim::Simulator;
use crate::sim::record::Record;

/// How many of the newest entries of a DoViewChange or StartView are listed.
const LOG_ENTRIES_MAX: usize = 3;
/// A clogged link can hold thousands of packets, of which only the first few are drawn.
const PACKETS_PER_LINK_MAX: usize = 6;

/// What one or more packets carry.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct Payload {
    /// The packets, such as `0to1.57`.
    packets: Vec<String>,
    /// In ascending order. A DoViewChange or StartView may carry none.
    entries: Vec<PayloadEntry>,
}

/// A request or log entry in a packet.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct PayloadEntry {
    /// `None` for a request, which has no op yet.
    op: Option<Op>,
    /// `None` for a request or a reply.
    view: Option<View>,
    client: ClientId,
    request: RequestNumber,
    /// The message, if a user wrote it. A reply does not repeat it.
    text: Option<String>,
    /// Whether the sender of a DoViewChange has only the entry's header.
    lacks_body: bool,
    /// The next members, if the entry is a handover. It then has no client or request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    hands_over_to: Option<ReplicaSet>,
}

/// Lists the payloads of one group's packets. Packets with equal payloads share an item.
pub(super) fn payloads(simulator: &Simulator, group: GroupId) -> Vec<Payload> {
    let record = simulator.world().record.borrow();
    let mut payloads: Vec<Payload> = Vec::new();
    let (mut link, mut listed) = (None, 0);
    for view in simulator.network().packets() {
        if link.replace((view.from, view.to)) != Some((view.from, view.to)) {
            listed = 0;
        }
        let frame = &view.packet.payload.frame;
        if frame.group != group || listed == PACKETS_PER_LINK_MAX {
            continue;
        }
        let Some(entries) = entries_in(&frame.message, &record) else {
            continue;
        };
        listed += 1;
        let key = format!("{}to{}.{}", view.from, view.to, view.packet.number);
        match payloads.iter_mut().find(|it| it.entries == entries) {
            Some(known) => known.packets.push(key),
            None => payloads.push(Payload {
                packets: vec![key],
                entries,
            }),
        }
    }
    payloads
}

fn entries_in(message: &Message, record: &Record) -> Option<Vec<PayloadEntry>> {
    let listed = |header: &Header, lacks_body| PayloadEntry {
        lacks_body,
        ..log_entry(header, message_text(record, header))
    };
    let mut entries = Vec::new();
    match message {
        Message::Request(request) => entries.push(PayloadEntry {
            op: None,
            view: None,
            client: request.client,
            request: request.request,
            hands_over_to: None,
            text: pinned_text(&request.body).map(str::to_owned),
            lacks_body: false,
        }),
        Message::Prepare { prepare, .. } | Message::RepairPrepare { prepare } => {
            let text = pinned_text(&prepare.body).map(str::to_owned);
            entries.push(log_entry(&prepare.header, text));
        }
        Message::Reply(reply) => entries.push(PayloadEntry {
            op: Some(reply.op),
            view: None,
            client: reply.client,
            request: reply.request,
            hands_over_to: None,
            text: None,
            lacks_body: false,
        }),
        Message::DoViewChange(vote) => {
            for entry in newest(vote.log()) {
                if let Some(header) = entry.header.as_ref().filter(|it| it.op > Op(0)) {
                    entries.push(listed(header, entry.vote != Vote::Present));
                }
            }
        }
        Message::StartView(start) | Message::RebuildOffer { log: start, .. } => {
            for header in newest(start.log()).iter().filter(|it| it.op > Op(0)) {
                entries.push(listed(header, false));
            }
        }
        _ => return None,
    }
    Some(entries)
}

fn newest<T>(log: &[T]) -> &[T] {
    &log[log.len().saturating_sub(LOG_ENTRIES_MAX)..]
}

fn log_entry(header: &Header, text: Option<String>) -> PayloadEntry {
    PayloadEntry {
        op: Some(header.op),
        view: Some(header.view),
        client: header.client,
        request: request_of(header),
        hands_over_to: next_members(header),
        text,
        lacks_body: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::simulate;

    #[test]
    fn a_write_is_reported_in_its_request_its_prepares_and_the_votes() {
        let url = "v=1&load=0&delay-min=2&delay-mean=2&act=12.send.c0.hi_60.crash.0";
        let mut sim = simulate(url, 0);
        let mut seen = Vec::new();
        for _ in 0..1_000 {
            sim.advance_ticks(1);
            for payload in payloads(sim.simulator(), sim.selected_group()) {
                let last = payload.entries.last();
                if let Some(entry) = last.filter(|it| it.text.as_deref() == Some("hi")) {
                    let links = payload.packets.iter().filter_map(|it| it.split('.').next());
                    seen.extend(links.map(|link| (link.to_owned(), entry.op)));
                }
            }
        }
        let expected = [
            ("c0to0", None),
            ("0to1", Some(Op(2))),
            ("0to2", Some(Op(2))),
            ("2to1", Some(Op(2))),
        ];
        for (link, op) in expected {
            assert!(seen.contains(&(link.to_owned(), op)), "{link} in {seen:?}");
        }
    }

    #[test]
    fn a_clogged_link_lists_only_its_first_packets() {
        let sim = simulate("v=1&load=1&act=50.clog.0to1.0", 400);
        let all = payloads(sim.simulator(), sim.selected_group());
        let keys = all.iter().flat_map(|it| &it.packets);
        let listed = keys.filter(|key| key.starts_with("0to1.")).count();
        assert_eq!(listed, PACKETS_PER_LINK_MAX);
    }
}
