//! I5, exactly once: a request (client, session epoch, number) takes effect at most once, and not at all if
//! it commits under an expired session (protocol section 8). Request numbers increase within a session, so a
//! watermark is enough. The auditor checks that a registration takes effect at most once.
//!
//! Each op is checked at its first execution. The checker derives sessions from the log, and takes evictions
//! from the replicas. The auditor checks those, and rejected requests, against its own session table.
//!
//! Exception: when I4 permits a `replicated` group to lose ops, their requests may take effect again and sessions
//! that they ended may continue. Each client's next request then sets a new watermark.

use vsr::ReplicaSet;
use vsr::ids::{ClientId, Op, ReplicaId, RequestNumber};
use vsr::message::{Header, Operation};

use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;

/// A client's newest session.
#[derive(Clone, Copy, Debug, Default)]
struct Session {
    /// The session number, or zero if the client never had one.
    epoch: Op,
    /// The highest request number that took effect.
    request: RequestNumber,
    evicted: bool,
    /// Set after a permitted data loss. The client's next request then resets the tracked session.
    is_unknown: bool,
}

/// Checks that each request takes effect at most once (I5), by tracking every client's session.
#[derive(Debug, Default)]
pub(in crate::oracle) struct ExactlyOnce {
    sessions: Vec<Session>,
}

impl ExactlyOnce {
    /// Handles the permitted loss of executed ops above `head` in a group that acks from memory.
    pub(in crate::oracle) fn truncate_above(&mut self, head: Op) {
        for session in &mut self.sessions {
            session.is_unknown = true;
            // The session's registration was lost too.
            if session.epoch > head {
                session.epoch = Op(0);
            }
        }
    }

    fn session(&mut self, client: ClientId) -> &mut Session {
        let index = usize::from(client.0);
        if self.sessions.len() <= index {
            self.sessions.resize(index + 1, Session::default());
        }
        &mut self.sessions[index]
    }

    /// Records that a session was evicted from a full client table.
    pub(in crate::oracle) fn on_session_evicted(&mut self, client: ClientId, epoch: Op) {
        let session = self.session(client);
        session.evicted |= session.epoch == epoch;
    }

    /// Checks a request against its client's session when its op is first executed.
    pub(in crate::oracle) fn check_first_execution(
        &mut self,
        header: &Header,
        effect: bool,
        replica: ReplicaId,
        report: &mut Report,
    ) {
        if !effect {
            return;
        }
        let session = self.session(header.client);
        match header.operation {
            Operation::Root | Operation::Reconfigure => return,
            Operation::Register => {
                *session = Session {
                    epoch: header.op.max(Op(header.request.0)),
                    ..Session::default()
                };
                return;
            }
            Operation::Machine => report.count_check(Invariant::ExactlyOnce),
        }
        let (client, request, op) = (header.client, header.request, header.op);
        if std::mem::take(&mut session.is_unknown) && header.session >= session.epoch {
            *session = Session {
                epoch: header.session,
                request,
                ..Session::default()
            };
            return;
        }
        let is_over = session.epoch != header.session || session.evicted;
        let last = session.request;
        let text = if is_over {
            let state = match session.epoch {
                Op(0) => "never registered".to_string(),
                epoch if epoch == header.session => "was evicted".to_string(),
                epoch => format!("now has session {epoch}"),
            };
            format!(
                "C{client}'s request #{request} took effect at op {op} in session {}, although the client \
                 {state}",
                header.session
            )
        } else if request <= session.request {
            format!(
                "C{client}'s request #{request} took effect at op {op}, after request #{} of the same \
                 session",
                session.request
            )
        } else {
            session.request = request;
            return;
        };
        report.violated(
            Invariant::ExactlyOnce,
            Some(op),
            ReplicaSet::one(replica),
            text,
            |owners| {
                let entry = owners.describe_entry(op, header.checksum);
                if is_over {
                    format!("{entry} took effect after its session had ended")
                } else if request == last {
                    format!("{entry} executed the same request a second time")
                } else {
                    format!("{entry} took effect after the later request #{last}")
                }
            },
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::explain::causes::Causes;
    use crate::oracle::explain::request_owners::RequestOwners;
    use crate::oracle::testing::{FakeCluster, GROUP, next_header};
    use crate::oracle::violation::ViolationLog;
    use vsr::events::protocol::ProtocolEvent;
    use vsr::ids::Tick;

    fn execute_request(world: &mut FakeCluster, session: u64, request: u64, effect: bool) {
        let header = next_header(world.last.as_ref(), session, request);
        world.execute_with(0, &header, 0, effect);
        world.last = Some(header);
    }

    #[test]
    fn request_numbers_may_increase_with_gaps() {
        let mut world = FakeCluster::new(3);
        execute_request(&mut world, 0, 0, true);
        for request in [1, 2, 5] {
            execute_request(&mut world, 1, request, true);
        }
        execute_request(&mut world, 1, 5, false);
        assert_eq!(world.violation_count(Invariant::ExactlyOnce), 0);
        assert_eq!(world.check_count(Invariant::ExactlyOnce), 3);
    }

    #[test]
    fn a_request_that_takes_effect_twice_is_a_violation() {
        let mut world = FakeCluster::new(3);
        execute_request(&mut world, 0, 0, true);
        execute_request(&mut world, 1, 1, true);
        execute_request(&mut world, 1, 1, true);
        assert_eq!(world.violation_count(Invariant::ExactlyOnce), 1);
        assert!(
            world.violations()[0]
                .text
                .contains("after request #1 of the same")
        );
    }

    #[test]
    fn request_applied_in_a_replaced_session_is_a_violation() {
        let mut world = FakeCluster::new(3);
        execute_request(&mut world, 0, 0, true);
        execute_request(&mut world, 0, 0, true);
        execute_request(&mut world, 1, 1, true);
        assert!(world.violations()[0].text.contains("now has session 2"));
    }

    #[test]
    fn next_request_after_data_loss_resets_the_session_watermark() {
        let mut exactly_once = ExactlyOnce::default();
        let mut log = ViolationLog::default();
        let (owners, causes) = (RequestOwners::default(), Causes::default());
        let mut ask = |exactly_once: &mut ExactlyOnce, session, request| {
            let mut report = Report {
                tick: Tick(0),
                group: GROUP,
                violation_log: &mut log,
                owners: &owners,
                causes: &causes,
            };
            let header = next_header(None, session, request);
            exactly_once.check_first_execution(&header, true, ReplicaId(0), &mut report);
            log.violation_count(Invariant::ExactlyOnce)
        };
        ask(&mut exactly_once, 0, 0);
        ask(&mut exactly_once, 1, 7);
        exactly_once.truncate_above(Op(1));
        assert_eq!(ask(&mut exactly_once, 1, 5), 0, "requests 5 to 7 were lost");
        assert_eq!(ask(&mut exactly_once, 1, 6), 0);
        assert_eq!(
            ask(&mut exactly_once, 1, 6),
            1,
            "request 6 ran twice after the loss"
        );
    }

    #[test]
    fn request_of_an_evicted_session_must_not_take_effect() {
        let mut world = FakeCluster::new(3);
        execute_request(&mut world, 0, 0, true);
        world.protocol_event(
            0,
            ProtocolEvent::SessionEvicted {
                client: ClientId(0),
                session: Op(1),
            },
        );
        execute_request(&mut world, 1, 1, false);
        assert_eq!(world.violation_count(Invariant::ExactlyOnce), 0);
        execute_request(&mut world, 1, 1, true);
        assert!(world.violations()[0].text.contains("was evicted"));
    }
}
