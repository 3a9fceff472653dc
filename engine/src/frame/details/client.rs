//! A client's card: the reply that it is waiting for, and why it has not come.

use vsr::machine::codec::pinned_text;

use super::{Countdown, Details, fields::body_text, latest_moments, reported, time_since};
use crate::diagnosis::client_wait;
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::client::Client;
use crate::sim::client::connection::{Connection, ConnectionState};
use crate::trace::EventKind;
use crate::trace::labels::{count, request};

pub(super) fn describe(sim: &Simulation, client: &Client) -> Details {
    let (id, group) = (client.id(), sim.selected_group());
    let is_own = sim.run().workload.own_client() == Some(id);
    let moments = latest_moments(sim, &|event| match event.kind {
        EventKind::Requested { client, .. }
        | EventKind::Replied { client, .. }
        | EventKind::SessionLost { client, .. } => client == id,
        _ => false,
    });
    let mut details = Details {
        title: if is_own {
            "Your client".into()
        } else {
            format!("C{id}")
        },
        subtitle: if is_own {
            format!("C{id}, which sends only what you type")
        } else {
            "client".into()
        },
        headline: "No request is in flight.".into(),
        event: moments.last().map(|it| it.number),
        moments,
        ..Details::default()
    };
    let Some(connection) = client.connection(group) else {
        return details;
    };
    if let Some(since) = connection.first_sent_at() {
        details.headline = format!("Waiting for {}.", awaited(connection));
        explain_wait(sim, connection, &mut details);
        details
            .fields
            .add("waiting for", &time_since(sim, since))
            .add("attempts", &connection.attempts());
    }
    let fields = &mut details.fields;
    if let Some(body) = connection.pending_body().filter(|it| !it.is_empty()) {
        fields.add(&request(connection.request()), &body_text(body));
    }
    if client.queued(group) > 0 {
        fields.add("queued", &count(client.queued(group) as u64, "request"));
    }
    fields
        .labelled("sends to", "R", &connection.target())
        .add("replies", &connection.replies());
    if connection.session().0 > 0 {
        fields.add("session", &connection.session());
    }
    if let Some(ticks) = connection.average_latency_ticks() {
        fields.add("average latency", &duration_text(ticks));
    }
    details
}

/// Completes "waiting for".
pub(super) fn awaited(connection: &Connection) -> String {
    match (
        connection.state(),
        connection.pending_body().and_then(|it| pinned_text(it)),
    ) {
        (ConnectionState::Idle | ConnectionState::Registering, _) => "a session".into(),
        (_, Some(word)) => format!("the reply to “{word}”"),
        (_, None) => format!("the reply to {}", request(connection.request())),
    }
}

/// Adds why a request in flight has no reply, and when it is sent again.
pub(super) fn explain_wait(sim: &Simulation, connection: &Connection, details: &mut Details) {
    let (text, faults) = client_wait(sim.simulator(), connection);
    details.text += &text;
    details.faults = reported(&faults);
    let timeout = u64::from(sim.current_settings().workload.retry_ticks);
    let left = connection.next_due().0.saturating_sub(sim.now().0);
    details.timer = (left <= timeout).then(|| Countdown::new("retries", left, timeout));
}
