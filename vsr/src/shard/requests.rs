//! Routes an authorized client request: either the primary serves it from its volatile consumer
//! offsets, or it goes through consensus.

use std::rc::Rc;

use crate::digest::checksum_bytes;
use crate::ids::Op;
use crate::protocol::io::Input;
use crate::protocol::message::{Frame, Message, Rejection, Reply, Request};
use crate::protocol::sessions::Verdict;
use crate::shard::bus::MessageBus;
use crate::shard::group::{Group, GroupHandle};

/// Answers a request for an unreplicated consumer offset, and passes anything else to the replica.
pub(super) fn route_request<B: MessageBus>(bus: &B, group: &GroupHandle<B>, frame: Frame) {
    let answer = match &frame.message {
        Message::Request(request) => reply_from_memory(&mut group.group().borrow_mut(), request),
        _ => None,
    };
    match answer {
        Some(answer) => bus.send_to_client(answer),
        None => {
            group.handle(Input::Frame(frame));
        }
    }
}

/// Returns the reply to a request for a volatile consumer offset. Returns `None` for any other
/// request, and also if this replica is not the primary or the session is invalid, which leaves the
/// refusal to the protocol core.
fn reply_from_memory(group: &mut Group, request: &Request) -> Option<Frame> {
    let replica = &group.replica;
    let has_session = match replica.sessions().classify(request, replica.commit_min()) {
        // The core would put a request of a session that it does not know yet into the log.
        Verdict::New
        | Verdict::Ahead
        | Verdict::Duplicate(_)
        | Verdict::Rejected(Rejection::RequestTooOld | Rejection::NumberReused) => true,
        Verdict::Rejected(_) => false,
    };
    if !has_session || !replica.accepts_requests() {
        return None;
    }
    let result = group.volatile_offsets.handle_request(request)?;
    let reply = Reply {
        client: request.client,
        session: request.session,
        request: request.request,
        // The request bypasses the log, so it has no op and its reply is not cached.
        op: Op(0),
        checksum: checksum_bytes(&result),
        result,
    };
    Some(group.client_frame(request.client, Message::Reply(Rc::new(reply))))
}
