//! The words for what clients and replicas did.

use vsr::ReplicaSet;
use vsr::events::host::{Allocation, HostEvent};
use vsr::events::protocol::{
    AbdicationCause, EnterCause, LeaveCause, MergeOutcome, ProtocolEvent, RequestDropped,
    SnapshotEvent, TransferCause,
};
use vsr::ids::{ClientId, Process, ReplicaId, View};

use super::Words;
use crate::run::Simulation;
use crate::scenario::Verb;
use crate::scenario::duration::duration_text;
use crate::trace::{
    Event, EventKind, PacketOutcome, action_summary, labels, leave_cause_in, loss_reason_in,
};
use crate::workload::Action;

/// An event as the event log words it, with its subject.
pub(crate) fn logged(sim: &Simulation, event: &Event) -> String {
    let replicas = sim.run().cluster.replicas;
    sim.record().recorder().row_of(event, replicas).sentence()
}

/// An event by itself. One without words of its own here has those of the event log.
pub(crate) fn event(sim: &Simulation, event: &Event) -> Words {
    let count = sim.run().cluster.replicas;
    let own = match event.decision() {
        Some((by, note)) => decision(by, note, count),
        None => of_others(&event.kind, count).map(Words::Plain),
    };
    own.unwrap_or_else(|| Words::Plain(logged(sim, event)))
}

fn of_others(kind: &EventKind, count: u8) -> Option<String> {
    use Process::{Client, Replica};
    Some(match *kind {
        EventKind::Requested {
            client,
            to,
            attempts: attempts @ 1..,
            request,
            ..
        } => retry(
            client,
            &format!("its {}", labels::request(request)),
            to,
            attempts,
        ),
        EventKind::SessionLost { client, .. } => format!("C{client} lost its session"),
        EventKind::Ended {
            from: Client(client),
            to: to @ Replica(id),
            fate,
            ..
        } => {
            format!("C{client}’s request did not reach R{id}{}", loss(to, fate)?)
        }
        EventKind::Ended {
            from: Replica(id),
            to: to @ Client(client),
            fate,
            ..
        } => {
            format!("R{id}’s reply did not reach C{client}{}", loss(to, fate)?)
        }
        EventKind::Sent { ref frame, .. } => {
            let (Replica(by), Client(client)) = (frame.from, frame.to) else {
                return None;
            };
            let to = frame.view.primary(count);
            format!(
                "R{by} sent C{client} a redirect to R{to}, after which a client retries rapidly"
            )
        }
        EventKind::Acted(ref act) => match act.action.verb {
            Verb::Respawn(client) => format!("Client C{client} restarted as a new process"),
            _ => return None,
        },
        EventKind::Skipped(ref skipped) => {
            format!(
                "The action to {} was refused: {}",
                action_summary(skipped.act.action),
                skipped.because
            )
        }
        _ => return None,
    })
}

/// An action that dropped a packet has a sentence of its own.
fn loss(to: Process, fate: PacketOutcome) -> Option<String> {
    match fate {
        PacketOutcome::Dropped => Some(String::new()),
        _ => Some(format!(" ({})", loss_reason_in("was", to, fate)?)),
    }
}

fn decision(by: ReplicaId, note: &ProtocolEvent, count: u8) -> Option<Words> {
    use ProtocolEvent as E;
    let verb = match *note {
        E::RequestDropped {
            client,
            reason: RequestDropped::NotPrimary { .. },
            ..
        } => {
            format!("{{was}} not serving as primary, and dropped C{client}’s request")
        }
        E::RequestDropped { client, reason, .. } | E::RequestQueued { client, reason, .. } => {
            format!(
                "had no room for C{client}’s request in {{its}} {}",
                full_part(reason)?
            )
        }
        E::SessionEvicted { client, .. } => {
            format!("evicted C{client}’s session, because the session table was full")
        }
        E::LeaveVoted { view, cause } => format!(
            "voted for a view change: {}",
            vote_reason(view, cause, count)
        ),
        E::ViewEntered { view, cause, .. } => match cause {
            EnterCause::StepDown => format!("stepped down in favour of R{}", view.primary(count)),
            EnterCause::Forfeit => {
                format!("forfeited {{its}} turn as primary, and began the change to view {view}")
            }
            EnterCause::Pulled { by, .. } => {
                format!("followed R{by} into the change to view {view}")
            }
            EnterCause::Votes { .. } => format!("began the change to view {view}"),
        },
        E::Merged {
            outcome: MergeOutcome::Undecidable { op },
            ..
        } => format!("could neither keep nor truncate op {op}"),
        E::ViewStarted { view, .. } => view_start(view, false),
        E::BecameNormal {
            view,
            primary: true,
            ..
        } => view_start(view, true),
        E::PrimaryStalled { cause, .. } => match cause {
            AbdicationCause::MissingAcks { op, have, need } => {
                format!("abdicated, with {} of {need} acks for op {op}", have.len())
            }
            AbdicationCause::FullWal => "abdicated, with a full WAL".into(),
            AbdicationCause::DelayedRebuild | AbdicationCause::TooFewForHandover { .. } => {
                "abdicated".into()
            }
        },
        E::Hosting(HostEvent::NoRoom {
            newcomer: Allocation::Snapshot { .. },
        }) => "had no disk space for a checkpoint".into(),
        E::State(SnapshotEvent::AckWithheld { op, until }) => {
            format!("withheld the ack for op {op}, for lack of a durable checkpoint at op {until}")
        }
        E::State(SnapshotEvent::TransferStarted { cause, .. }) => match cause {
            TransferCause::Unreadable => {
                "could not read {its} snapshot, and began to fetch another".into()
            }
            TransferCause::Evicted { .. } | TransferCause::LogAhead { .. } => {
                "{was} too far behind for repair, and began to fetch a snapshot".into()
            }
        },
        E::State(SnapshotEvent::TransferFinished { op, .. }) => {
            format!("installed a fetched snapshot of op {op}")
        }
        _ => return None,
    };
    Some(Words::about(ReplicaSet::one(by), &verb))
}

pub(crate) fn full_part(reason: RequestDropped) -> Option<&'static str> {
    match reason {
        RequestDropped::JournalFull { .. } => Some("WAL"),
        RequestDropped::PipelineFull { .. } => Some("pipeline"),
        _ => None,
    }
}

pub(crate) fn vote_reason(view: View, cause: LeaveCause, count: u8) -> String {
    leave_cause_in(duration_text, view, cause, count)
}

/// Follows the primary's name. It may have to fetch ops between starting its view and serving in it.
pub(crate) fn view_start(view: View, serves: bool) -> String {
    match serves {
        true => format!("became primary in view {view}"),
        false => format!("started view {view}"),
    }
}

pub(crate) fn sent(client: ClientId, what: &str, to: ReplicaId) -> String {
    format!("C{client} sent {what} to R{to}")
}

/// `earlier` counts the attempts before this one.
pub(crate) fn retry(client: ClientId, what: &str, to: ReplicaId, earlier: u32) -> String {
    format!(
        "C{client} sent {what} again, to R{to} (attempt {})",
        earlier + 1
    )
}

/// For a wait in which the client lost its session, and with it the request.
pub(crate) fn reply_in_new_session(client: ClientId, waited_ticks: u64) -> String {
    format!(
        "C{client} got a reply in a new session, after {} in all",
        duration_text(waited_ticks)
    )
}

pub(crate) fn reply(client: ClientId, waited_ticks: u64) -> String {
    format!(
        "C{client} got its reply after {}",
        duration_text(waited_ticks)
    )
}

/// What a request to the metadata group asks for, such as `create a topic`.
pub(crate) fn metadata_request(action: Action) -> String {
    let name = format!("{action:?}");
    let mut words = Vec::new();
    for letter in name.chars() {
        match words.last_mut().filter(|_| letter.is_lowercase()) {
            Some(word) => String::push(word, letter),
            None => words.push(letter.to_ascii_lowercase().to_string()),
        }
    }
    if !name.ends_with("Partitions") {
        words.insert(1, "a".into());
    }
    words.join(" ")
}
