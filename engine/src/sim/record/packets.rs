//! Finds the events of one packet: its send, its end, and what its receiver did with it.

use std::ops::Range;
use std::rc::Rc;

use vsr::ids::Process;
use vsr::message::Frame;

use super::Record;
use super::mechanisms::HANDLED_KEPT;
use crate::trace::{Event, EventKind, PacketOutcome};

/// A packet's sender, receiver and number.
pub(crate) type Name = (Process, Process, u64);

pub(crate) fn end_of(event: &Event) -> Option<(Name, PacketOutcome)> {
    match event.kind {
        EventKind::Ended {
            from,
            to,
            packet,
            fate,
            ..
        } => Some(((from, to, packet), fate)),
        _ => None,
    }
}

impl Record {
    /// Searches backwards from event number `before`.
    pub(crate) fn find_send(&self, name: Name, before: u64) -> Option<(&Event, &Rc<Frame>)> {
        let earlier = self
            .recorder
            .events()
            .range(..self.recorder.first_index_from(before));
        earlier.rev().find_map(|event| match &event.kind {
            EventKind::Sent { frame, packet, .. } if (frame.from, frame.to, *packet) == name => {
                Some((event, frame))
            }
            _ => None,
        })
    }

    /// The event since which every handled message is known.
    pub(super) fn first_known_handling(&self) -> u64 {
        let full = self
            .mechanisms
            .as_ref()
            .filter(|it| it.handled.len() == HANDLED_KEPT);
        full.map_or(0, |it| it.handled[0].events.start)
    }

    /// The checksum of the message that a replica was handling when it emitted an event.
    pub(crate) fn handled_in(&self, number: u64) -> Option<vsr::ids::Checksum> {
        let mut handled = self.mechanisms.as_ref()?.handled.iter();
        handled
            .rfind(|it| it.events.contains(&number))
            .map(|it| it.frame)
    }

    pub(crate) fn knows_handling_since(&self, number: u64) -> bool {
        self.first_known_handling() <= number
    }

    /// The numbers of the events that the receiver emitted while it handled a delivered packet.
    pub(crate) fn handling(&self, frame: &Frame, delivery: &Event) -> Option<Range<u64>> {
        let (recorder, first) = (self.recorder(), delivery.number + 1);
        let Process::Replica(receiver) = frame.to else {
            // A client has no inbox, so it acts in the step of the delivery.
            let step = recorder
                .events_from(first)
                .take_while(|it| (it.tick, it.step) == (delivery.tick, delivery.step));
            return Some(first..first + step.take_while(|it| end_of(it).is_none()).count() as u64);
        };
        let known = self
            .mechanisms
            .as_ref()
            .filter(|_| self.knows_handling_since(delivery.number));
        let handled = &known?.handled;
        let next = handled.partition_point(|it| it.events.start < first);
        // A running replica empties its inbox in every tick, and so does a crash.
        let last = handled.range(..next).rfind(|it| it.replica == receiver);
        let emptied = last.map_or(self.first_known_handling(), |it| it.events.start);
        let is_restart = |event: &Event| matches!(event.kind, EventKind::Restarted { replica, .. } if replica == receiver);
        let since = recorder.first_index_from(emptied)..recorder.first_index_from(delivery.number);
        // Equal messages in one inbox are handled in turn.
        let equals = recorder
            .events()
            .range(since)
            .rev()
            .take_while(|event| !is_restart(event))
            .filter_map(end_of)
            .filter(|&(name, fate)| {
                (name.0, name.1, fate) == (frame.from, frame.to, PacketOutcome::Delivered)
                    && self
                        .find_send(name, delivery.number)
                        .is_some_and(|it| **it.1 == *frame)
            });
        let checksum = frame.checksum();
        let own = handled
            .range(next..)
            .filter(|it| it.frame == checksum)
            .nth(equals.count())?;
        let mut meanwhile = recorder
            .events_from(first)
            .take_while(|it| it.number < own.events.start);
        (!meanwhile.any(is_restart)).then(|| own.events.clone())
    }
}
