//! Encodes the session table, including cached replies. It is part of every snapshot, so duplicate requests
//! get the same reply after state transfer (protocol section 8). Replicas that executed the same ops must
//! produce identical bytes.

use std::collections::VecDeque;
use std::rc::Rc;

use super::{REPLIES_KEPT, Session, Sessions};
use crate::collections::VecMap;
use crate::digest::{Field, checksum_bytes, mix};
use crate::ids::{Checksum, ClientId, Op, RequestNumber};
use crate::protocol::io::Malformed;
use crate::protocol::membership::Handovers;
use crate::protocol::message::Reply;
use crate::protocol::wire::{Reader, Writer};

/// Takes the place of a client id, before the handovers.
const HANDOVERS: u64 = u64::MAX;

impl Sessions {
    #[must_use]
    pub(crate) fn encode(&self) -> Rc<[u8]> {
        let mut out = Writer::default().u64(self.digest);
        for (client, session) in self.sessions.iter() {
            out = out
                .u64(u64::from(client.0))
                .u64(session.epoch.0)
                .u64(session.latest_request.0)
                .u64(session.last_op.0);
            let opened_by = &session.owner;
            // Both lengths share one word, so a session without an owner takes no extra space.
            out = out
                .u64((opened_by.len() as u64) << 32 | session.replies.len() as u64)
                .raw(opened_by);
            for (body, reply) in &session.replies {
                out = out
                    .u64(body.0)
                    .u64(reply.request.0)
                    .u64(reply.op.0)
                    .u64(reply.checksum.0)
                    .u64(reply.result.len() as u64)
                    .raw(&reply.result);
            }
        }
        if !self.handovers.is_empty() {
            out = self.handovers.encode(out.u64(HANDOVERS));
        }
        out.finish()
    }

    pub fn fields(&self) -> Vec<Field> {
        let mut fields = Vec::new();
        for (client, session) in self.sessions.iter() {
            let replies = session
                .replies
                .iter()
                .map(|(_, reply)| checksum_bytes(&reply.result));
            let replies = Checksum(replies.fold(0, |all, reply| mix(all, reply.0)));
            fields.extend([
                Field::number(format_args!("C{client}'s session"), session.epoch.0),
                Field::number(
                    format_args!("C{client}'s latest request"),
                    session.latest_request.0,
                ),
                Field::number(format_args!("C{client}'s last op"), session.last_op.0),
                Field::hash(
                    format_args!("C{client}'s user"),
                    checksum_bytes(&session.owner),
                ),
                Field::hash(format_args!("C{client}'s reply cache"), replies),
            ]);
        }
        fields.push(Field::hash(
            format_args!("the digest of the session table"),
            self.digest(),
        ));
        fields
    }

    /// Decodes a table, taking its capacity from `self`.
    ///
    /// # Errors
    /// If the bytes are not exactly what [`Sessions::encode`] writes.
    pub(crate) fn decode(&self, bytes: &[u8]) -> Result<Self, Malformed> {
        let mut input = Reader::new(bytes);
        let digest = input.u64()?;
        let mut sessions = VecMap::new();
        let mut handovers = Handovers::default();
        while !input.is_empty() {
            let client = match input.u64()? {
                HANDOVERS => {
                    handovers = Handovers::decode(&mut input)?;
                    break;
                }
                id => ClientId(u8::try_from(id).map_err(|_| Malformed)?),
            };
            let session = read_session(client, &mut input)?;
            let ascends = sessions
                .last_key_value()
                .is_none_or(|(&last, _)| last < client);
            if !ascends {
                return Err(Malformed);
            }
            sessions.insert(client, session);
        }
        Ok(Self {
            sessions,
            sessions_max: self.sessions_max,
            digest,
            handovers,
        })
    }
}

fn read_session(client: ClientId, input: &mut Reader<'_>) -> Result<Session, Malformed> {
    let mut session = Session {
        epoch: Op(input.u64()?),
        owner: Rc::from([]),
        latest_request: RequestNumber(input.u64()?),
        last_op: Op(input.u64()?),
        replies: VecDeque::new(),
    };
    let lengths = input.u64()?;
    let replies = lengths & u64::from(u32::MAX);
    if replies > REPLIES_KEPT as u64 {
        return Err(Malformed);
    }
    session.owner = read_bytes(input, lengths >> 32)?;
    for _ in 0..replies {
        let body = Checksum(input.u64()?);
        let reply = Reply {
            client,
            session: session.epoch,
            request: RequestNumber(input.u64()?),
            op: Op(input.u64()?),
            checksum: Checksum(input.u64()?),
            result: input.u64().and_then(|length| read_bytes(input, length))?,
        };
        session.replies.push_back((body, Rc::new(reply)));
    }
    Ok(session)
}

fn read_bytes(input: &mut Reader<'_>, length: u64) -> Result<Rc<[u8]>, Malformed> {
    let length = usize::try_from(length).map_err(|_| Malformed)?;
    input.bytes(length).map(Rc::from)
}

#[cfg(test)]
mod tests;
