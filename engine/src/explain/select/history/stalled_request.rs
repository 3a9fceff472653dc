//! What the primary did with a request that got no reply. That is an observation, and need not be the cause.

use vsr::ids::{ReplicaId, View};

use crate::explain::index::Index;
use crate::explain::index::attempts::{Exchange, Step};
use crate::explain::words::events;
use crate::run::Simulation;
use crate::scenario::duration::time_text;
use crate::trace::labels::{self, count};

/// For the latest request of the index's client.
pub(super) fn describe(
    sim: &Simulation,
    index: &Index,
    view: View,
    primary: ReplicaId,
) -> Option<String> {
    let first = index
        .exchanges()
        .rfind(|it| it.what == Step::Sent { earlier: 0 })?;
    let all = index
        .exchanges()
        .filter(|it| it.event.number >= first.event.number);
    let request = format!("C{}’s {}", index.client?, labels::request(first.request?));
    let subject = format!("R{primary}, the primary of view {view},");
    let own = all.clone().filter(|it| it.replica == primary);
    let arrivals = Vec::from_iter(
        own.clone()
            .filter(|it| it.what == Step::Arrived)
            .map(|it| it.event.tick),
    );
    let copies = match arrivals[..] {
        [] => {
            let attempts = count(all.filter(Exchange::is_sent).count() as u64, "attempt");
            return Some(format!(
                "{subject} has not received {request} in {attempts}"
            ));
        }
        [only] => format!("{request} at {}", time_text(only)),
        [.., last] => format!(
            "{} copies of {request}, the last at {}",
            arrivals.len(),
            time_text(last)
        ),
    };
    let decision = own.clone().rfind(|it| match it.what {
        Step::Unrouted => arrivals.contains(&it.event.tick),
        Step::Executed => false,
        _ => it.event.decision().is_some(),
    });
    let mut text = format!("{subject} received {copies}");
    if decision.is_none() {
        text += ". The event log has no decision on it";
    }
    let lost = own
        .clone()
        .rfind(|it| matches!(it.what, Step::ReplyLost(_)));
    for Exchange { event, .. } in decision.into_iter().chain(lost) {
        text += &format!(
            ". At {}, {}",
            time_text(event.tick),
            events::event(sim, event).clause(None)
        );
    }
    Some(text)
}
