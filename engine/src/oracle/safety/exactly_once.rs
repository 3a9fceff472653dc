//! I5, exactly once: a request (client, session epoch, number) takes effect at most once, and not at all if
//! it commits under an expired session (protocol section 8). Request numbers increase within a session, so a
//! watermark is enough. Register requests are excluded, since each opens a new session.
//!
//! Each op is checked at its first execution. The checker derives sessions from the log, and trusts replicas
//! only about evictions.
//!
//! Exception: when a quorum loses ops acked from memory, their requests may take effect again and sessions
//! that they ended may continue. Each client's next request then sets a new watermark.

use crate::ids::{ClientId, Op, ReplicaId, RequestNumber};
use crate::oracle::property::Property;
use crate::oracle::violation::{Replicas, Report};
use crate::vsr::message::{Header, Operation};

/// A client's newest session.
#[derive(Clone, Copy, Debug, Default)]
struct Session {
    /// Its epoch; zero where there was never one.
    epoch: Op,
    /// The highest number that took effect.
    request: RequestNumber,
    evicted: bool,
    /// The group lost ops, as it may: which session it is, and how far it came, the next request says.
    is_unknown: bool,
}

/// Sessions by client.
#[derive(Debug, Default)]
pub(in crate::oracle) struct ExactlyOnce {
    sessions: Vec<Session>,
}

impl ExactlyOnce {
    /// The group lost executed ops above `head`, as one may that acknowledges from memory, and said so.
    pub(in crate::oracle) fn lost_above(&mut self, head: Op) {
        for session in &mut self.sessions {
            session.is_unknown = true;
            // What is lost was no session at all.
            if session.epoch > head {
                session.epoch = Op(0);
            }
        }
    }

    fn session(&mut self, client: ClientId) -> &mut Session {
        let place = usize::from(client.0);
        if self.sessions.len() <= place {
            self.sessions.resize(place + 1, Session::default());
        }
        &mut self.sessions[place]
    }

    /// A full table evicted a session.
    pub(in crate::oracle) fn evicted(&mut self, client: ClientId, epoch: Op) {
        let session = self.session(client);
        session.evicted |= session.epoch == epoch;
    }

    /// An op was executed for the first time.
    pub(in crate::oracle) fn appended(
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
            Operation::Root => return,
            Operation::Register => {
                *session = Session {
                    epoch: header.op,
                    ..Session::default()
                };
                return;
            }
            Operation::Machine => report.compared(Property::ExactlyOnce),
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
            Property::ExactlyOnce,
            Some(op),
            Replicas::one(replica),
            text,
            |people| {
                let entry = people.entry(op, header.checksum);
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
    use crate::ids::Tick;
    use crate::oracle::explain::causes::Causes;
    use crate::oracle::explain::request_owners::People;
    use crate::oracle::testing::{GROUP, World, next};
    use crate::oracle::violation::Book;
    use crate::vsr::events::note::Note;

    fn ask(world: &mut World, session: u64, request: u64, effect: bool) {
        let header = next(world.last.as_ref(), session, request);
        world.execute_with(0, &header, 0, effect);
        world.last = Some(header);
    }

    #[test]
    fn rising_numbers_with_gaps_hold() {
        let mut world = World::new(3);
        ask(&mut world, 0, 0, true);
        for request in [1, 2, 5] {
            ask(&mut world, 1, request, true);
        }
        ask(&mut world, 1, 5, false);
        assert_eq!(world.found(Property::ExactlyOnce), 0);
        assert_eq!(world.compared(Property::ExactlyOnce), 3);
    }

    #[test]
    fn a_request_that_takes_effect_twice_is_a_violation() {
        let mut world = World::new(3);
        ask(&mut world, 0, 0, true);
        ask(&mut world, 1, 1, true);
        ask(&mut world, 1, 1, true);
        assert_eq!(world.found(Property::ExactlyOnce), 1);
        assert!(
            world.kept()[0]
                .text
                .contains("after request #1 of the same")
        );
    }

    #[test]
    fn an_effect_under_an_older_session_is_a_violation() {
        let mut world = World::new(3);
        ask(&mut world, 0, 0, true);
        ask(&mut world, 0, 0, true);
        ask(&mut world, 1, 1, true);
        assert!(world.kept()[0].text.contains("now has session 2"));
    }

    #[test]
    fn after_ops_were_lost_the_next_request_says_where_a_session_stands() {
        let mut exactly_once = ExactlyOnce::default();
        let mut book = Book::default();
        let (people, causes) = (People::default(), Causes::default());
        let mut ask = |exactly_once: &mut ExactlyOnce, session, request| {
            let mut report = Report {
                tick: Tick(0),
                group: GROUP,
                book: &mut book,
                people: &people,
                causes: &causes,
            };
            let header = next(None, session, request);
            exactly_once.appended(&header, true, ReplicaId(0), &mut report);
            book.found(Property::ExactlyOnce)
        };
        ask(&mut exactly_once, 0, 0);
        ask(&mut exactly_once, 1, 7);
        exactly_once.lost_above(Op(1));
        assert_eq!(ask(&mut exactly_once, 1, 5), 0, "5 to 7 were lost");
        assert_eq!(ask(&mut exactly_once, 1, 6), 0);
        assert_eq!(ask(&mut exactly_once, 1, 6), 1, "this one was not");
    }

    #[test]
    fn an_effect_under_an_evicted_session_is_a_violation_and_none_is_fine() {
        let mut world = World::new(3);
        ask(&mut world, 0, 0, true);
        world.note(
            0,
            Note::SessionEvicted {
                client: ClientId(0),
                session: Op(1),
            },
        );
        ask(&mut world, 1, 1, false);
        assert_eq!(world.found(Property::ExactlyOnce), 0);
        ask(&mut world, 1, 1, true);
        assert!(world.kept()[0].text.contains("was evicted"));
    }
}
