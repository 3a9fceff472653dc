//! Consumer offsets that a primary keeps only in memory. Storing one takes a single round trip, but
//! a crash loses it. Such requests never enter the log.
//! They are served at once, even if the primary has yet to open their session.

use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{ClientId, Op, RequestNumber};
use crate::machine::codec::{Answer, Command};
use crate::protocol::message::Request;

/// The unreplicated consumer offsets of one group. They are lost in a crash.
#[derive(Debug, Default)]
pub(crate) struct VolatileOffsets {
    offsets: VecMap<u8, u64>,
    /// Each client's latest request served here, as (session, request number).
    last: VecMap<ClientId, (Op, RequestNumber)>,
}

impl VolatileOffsets {
    /// Serves a request that reads or writes a volatile offset, and returns `None` for any other
    /// request. A delayed duplicate of an older write does not change the offset.
    pub(super) fn handle_request(&mut self, request: &Request) -> Option<Rc<[u8]>> {
        let request_id = (request.session, request.request);
        let (consumer, offset) = match Command::decode(&request.body).ok()? {
            Command::NoteOffset { consumer, offset } => {
                let last = self.last.get(&request.client);
                if last.is_none_or(|last| *last <= request_id) {
                    self.offsets.insert(consumer, offset);
                }
                (consumer, Some(offset))
            }
            Command::GetNotedOffset { consumer } => {
                (consumer, self.offsets.get(&consumer).copied())
            }
            Command::SendMessages { .. }
            | Command::StoreOffset { .. }
            | Command::DeleteOffset { .. }
            | Command::Poll { .. }
            | Command::PollPinned
            | Command::GetOffset { .. } => return None,
        };
        let last = self.last.entry(request.client).or_insert(request_id);
        *last = request_id.max(*last);
        Some(Answer::Noted { consumer, offset }.encode())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::checksum_bytes;
    use crate::protocol::message::Operation;

    fn request(client: u8, number: u64, command: Command<'_>) -> Request {
        let body = command.encode();
        Request {
            client: ClientId(client),
            session: Op(5),
            request: RequestNumber(number),
            operation: Operation::Machine,
            body_checksum: checksum_bytes(&body),
            body,
        }
    }

    #[test]
    fn delayed_duplicate_does_not_overwrite_a_newer_offset() {
        let mut offsets = VolatileOffsets::default();
        let note = |offset| Command::NoteOffset {
            consumer: 2,
            offset,
        };
        let noted = |offset| {
            let consumer = 2;
            Some(Answer::Noted { consumer, offset }.encode())
        };
        let get = Command::GetNotedOffset { consumer: 2 };
        assert_eq!(offsets.handle_request(&request(1, 1, get)), noted(None));
        assert_eq!(
            offsets.handle_request(&request(0, 1, note(7))),
            noted(Some(7))
        );
        assert_eq!(
            offsets.handle_request(&request(0, 2, note(9))),
            noted(Some(9))
        );
        assert_eq!(
            offsets.handle_request(&request(0, 1, note(7))),
            noted(Some(7))
        );
        assert_eq!(offsets.handle_request(&request(1, 2, get)), noted(Some(9)));
        let logged = Command::GetOffset { consumer: 2 };
        assert_eq!(offsets.handle_request(&request(0, 3, logged)), None);
    }
}
