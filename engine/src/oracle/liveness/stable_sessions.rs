//! I16, for sessions: a reply to a registration is not an answer. A client whose session is replaced
//! again and again gets such replies in time, yet none of its requests ever succeeds.
//!
//! A client registers only when it has no session, so its own session is replaced only if the cluster
//! mistakes a repeated registration for a new one. That is a violation. It is judged for each process:
//! a respawned client replaces its predecessors' sessions on purpose, and late replies may give it any of them.
//!
//! With more busy clients than the session table holds, they evict each other before their requests arrive. The settings
//! cause that livelock, so it is an expected stall.

use vsr::ReplicaSet;
use vsr::ids::{CLIENTS_MAX, ClientId, Op, RequestNumber};
use vsr::message::Reply;

use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;

/// The number of replaced sessions in a row that is a violation. A delayed registration from before
/// a lost session explains one or two.
const REPLACED_MAX: u32 = 4;
/// The number of evictions in a row that is a livelock.
const EVICTIONS_MAX: u32 = 32;

#[derive(Clone, Copy, Debug, Default)]
struct Client {
    /// The session that the client was last given.
    session: Op,
    /// The newest session that was opened for it.
    opened: Op,
    /// The newest session that was opened before its present process started.
    inherited: Op,
    /// Its newest session that was evicted.
    evicted: Op,
    /// The sessions lost to a later registration since the last answer to a request.
    replaced: u32,
    /// Likewise, those lost to an eviction.
    evictions: u32,
}

#[derive(Debug, Default)]
pub(in crate::oracle) struct StableSessions {
    clients: [Client; CLIENTS_MAX as usize],
}

impl StableSessions {
    fn client(&mut self, id: ClientId) -> &mut Client {
        &mut self.clients[usize::from(id.0)]
    }

    pub(in crate::oracle) fn is_livelocked(&self) -> bool {
        self.clients.iter().any(|it| it.evictions >= EVICTIONS_MAX)
    }

    pub(in crate::oracle) fn on_session_opened(&mut self, id: ClientId, session: Op) {
        self.client(id).opened = session;
    }

    pub(in crate::oracle) fn on_respawn(&mut self, id: ClientId) {
        let client = self.client(id);
        (client.inherited, client.replaced) = (client.opened, 0);
    }

    pub(in crate::oracle) fn on_evicted(&mut self, id: ClientId, session: Op) {
        let client = self.client(id);
        client.evicted = client.evicted.max(session);
    }

    pub(in crate::oracle) fn on_reply(&mut self, id: ClientId, reply: &Reply) {
        let client = self.client(id);
        if reply.request == RequestNumber(0) {
            client.session = reply.session;
        } else {
            (client.replaced, client.evictions) = (0, 0);
        }
    }

    pub(in crate::oracle) fn on_session_lost(&mut self, id: ClientId, report: &mut Report) {
        let client = self.client(id);
        if client.evicted >= client.session {
            client.evictions += 1;
            if client.evictions >= EVICTIONS_MAX {
                report.eviction_livelock(id, client.evictions);
            }
            return;
        }
        if client.opened <= client.session || client.session <= client.inherited {
            return;
        }
        client.replaced += 1;
        if client.replaced == REPLACED_MAX {
            let text = format!(
                "C{id} gets no reply to its requests: its own repeated registrations replaced its \
                 session {REPLACED_MAX} times in a row"
            );
            let (invariant, replicas) = (Invariant::Availability, ReplicaSet::NONE);
            report.violated(invariant, None, replicas, text.clone(), |_| text);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, GROUP, next_header};
    use crate::trace::EventKind;
    use vsr::events::protocol::ProtocolEvent;
    use vsr::message::Header;

    /// C0 registers, `between` happens, its registration executes again and it loses its session.
    fn violations_after_ten_sessions(between: fn(&mut FakeCluster, &mut Vec<Header>)) -> u64 {
        let (mut world, mut log) = (FakeCluster::new(3), Vec::new());
        for _ in 0..10 {
            let header = execute(&mut world, &mut log, 0);
            let session = header.op;
            world.reply(&Header { session, ..header }, 0);
            between(&mut world, &mut log);
            execute(&mut world, &mut log, 0);
            let (client, group) = (ClientId(0), GROUP);
            world.event(EventKind::SessionLost { client, group });
        }
        world.violation_count(Invariant::Availability)
    }

    fn execute(world: &mut FakeCluster, log: &mut Vec<Header>, session: u64) -> Header {
        let header = next_header(log.last(), session, session.min(1));
        world.execute(0, &header, header.op.0);
        log.push(header.clone());
        header
    }

    #[test]
    fn sessions_that_keep_being_replaced_are_a_violation() {
        assert_eq!(violations_after_ten_sessions(|_, _| {}), 1);
    }

    #[test]
    fn an_answer_or_a_full_session_table_ends_the_series() {
        let answered = violations_after_ten_sessions(|world, log| {
            let header = execute(world, log, log.len() as u64);
            world.reply(&header, 0);
        });
        let evicted = violations_after_ten_sessions(|world, log| {
            let (client, session) = (ClientId(0), Op(log.len() as u64));
            world.protocol_event(0, ProtocolEvent::SessionEvicted { client, session });
        });
        assert_eq!((answered, evicted), (0, 0));
    }
}
