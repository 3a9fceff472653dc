//! What a primary remembers of consumers outside the log: a client may ask it to note an offset itself,
//! which takes one way there and back, and is lost with its memory. Must never ask others, nor let a
//! request that says so into the log.

use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{ClientId, Op, RequestNumber};
use crate::machine::codec::{Answer, Command};
use crate::vsr::message::Request;

/// The notes of one group in one life of a replica.
#[derive(Debug, Default)]
pub struct Notes {
    offsets: VecMap<u8, u64>,
    /// The last request of each client that was answered from here.
    last: VecMap<ClientId, (Op, RequestNumber)>,
}

impl Notes {
    /// The answer to a request that is for the primary alone; nothing of any other. A late copy of an
    /// earlier request changes nothing: its client has gone on.
    pub(super) fn answer(&mut self, request: &Request) -> Option<Rc<[u8]>> {
        let name = (request.session, request.request);
        let (consumer, offset) = match Command::decode(&request.body).ok()? {
            Command::NoteOffset { consumer, offset } => {
                let last = self.last.get(&request.client);
                if last.is_none_or(|last| *last <= name) {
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
        let last = self.last.entry(request.client).or_insert(name);
        *last = name.max(*last);
        Some(Answer::Noted { consumer, offset }.encode())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::checksum_bytes;
    use crate::vsr::message::Operation;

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
    fn the_last_offset_stays_noted_whatever_copies_come_late() {
        let mut notes = Notes::default();
        let note = |offset| Command::NoteOffset {
            consumer: 2,
            offset,
        };
        let noted = |offset| {
            let consumer = 2;
            Some(Answer::Noted { consumer, offset }.encode())
        };
        let get = Command::GetNotedOffset { consumer: 2 };
        assert_eq!(notes.answer(&request(1, 1, get)), noted(None));
        assert_eq!(notes.answer(&request(0, 1, note(7))), noted(Some(7)));
        assert_eq!(notes.answer(&request(0, 2, note(9))), noted(Some(9)));
        assert_eq!(notes.answer(&request(0, 1, note(7))), noted(Some(7)));
        assert_eq!(notes.answer(&request(1, 2, get)), noted(Some(9)));
        let logged = Command::GetOffset { consumer: 2 };
        assert_eq!(notes.answer(&request(0, 3, logged)), None);
    }
}
