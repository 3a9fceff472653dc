//! The primary's queue of requests that wait for room in its pipeline or WAL (protocol section 3). They are prepared
//! in the order of their arrival. A dropped request would cost its client a round of retries, while the clients that
//! got a reply took the room again.
//!
//! A client has one request in flight, so the queue holds at most one per client.

use std::rc::Rc;

use crate::ids::Op;
use crate::protocol::entry::Header;
use crate::protocol::entry::Operation;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::RequestDropped;
use crate::protocol::message::Request;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};

/// Orders the requests of one client. A registration follows every request of the session that it names.
fn sequence(request: &Request) -> impl Ord + use<> {
    let is_registration = request.operation == Operation::Register;
    (request.session, is_registration, request.request)
}

impl Replica {
    pub(super) fn prepare_or_queue(&mut self, request: &Rc<Request>, ctx: &mut Context<'_>) {
        if let Some(op) = self.pending_op_of(request) {
            return Self::drop_request(request, RequestDropped::InFlight { op }, ctx);
        }
        match self.lack_of_room() {
            None => {
                if !self.is_sealed() || self.mutation_applies(Mutation::PrepareAfterHandover, ctx) {
                    self.prepare(request, ctx);
                }
            }
            Some(RequestDropped::PipelineFull { .. })
                if self.mutation_applies(Mutation::UnboundedPipeline, ctx) =>
            {
                self.prepare(request, ctx);
            }
            Some(reason) => self.enqueue(request, reason, ctx),
        }
    }

    /// Returns the op of a request that is prepared but not yet executed.
    fn pending_op_of(&self, request: &Request) -> Option<Op> {
        let id = (request.client, request.session, request.request);
        let mut pending = self.pending_headers();
        let found = pending.find(|it| (it.client, it.session, it.request_number()) == id);
        found.map(|it| it.op)
    }

    /// The entries that are prepared but not yet executed.
    pub(in crate::protocol) fn pending_headers(&self) -> impl Iterator<Item = &Rc<Header>> {
        (self.commit_min.0 + 1..=self.log.head().0).filter_map(|op| self.log.header(Op(op)))
    }

    pub fn lack_of_room(&self) -> Option<RequestDropped> {
        let head = self.log.head();
        if self.is_sealed() && !self.mutations.contains(Mutation::PrepareAfterHandover) {
            return Some(RequestDropped::Sealed { op: head });
        }
        if head >= self.journal_limit() {
            let slots = self.knobs.journal_slots;
            return Some(RequestDropped::JournalFull { slots });
        }
        let waiting = u32::try_from(head.0.saturating_sub(self.commit_min.0)).unwrap_or(u32::MAX);
        (waiting >= self.knobs.pipeline_max).then_some(RequestDropped::PipelineFull { waiting })
    }

    /// A retry keeps its place, and a client's next request takes the place of one that it has given up.
    fn enqueue(&mut self, request: &Rc<Request>, reason: RequestDropped, ctx: &mut Context<'_>) {
        if self.is_superseded() {
            self.redirect(request.client, ctx);
        }
        let queue = &mut self.phase.queued_requests;
        let place = queue.iter().position(|it| it.client == request.client);
        let ahead = u32::try_from(place.unwrap_or(queue.len())).unwrap_or(u32::MAX);
        match place.map(|index| &mut queue[index]) {
            None => queue.push_back(Rc::clone(request)),
            Some(queued) if sequence(queued) <= sequence(request) => *queued = Rc::clone(request),
            Some(_) => return Self::drop_request(request, reason, ctx),
        }
        ctx.emit(ProtocolEvent::RequestQueued {
            client: request.client,
            request: request.request,
            ahead,
            reason,
        });
    }

    /// Returns whether the next op, a request or a handover, must wait for room, and times that wait. With a full WAL and no
    /// op in flight, nothing else would reveal a disk that cannot checkpoint.
    pub(in crate::protocol) fn wait_for_room(&mut self) -> bool {
        let must_wait = self.lack_of_room().is_some();
        if must_wait && !self.has_abdicated() {
            self.ensure_abdication_timer();
        }
        must_wait
    }

    /// Handles the oldest queued request if there is room for it, and returns whether there was.
    pub(in crate::protocol) fn dequeue_request(&mut self, ctx: &mut Context<'_>) -> bool {
        if self.phase.queued_requests.is_empty() || !self.accepts_requests() || self.is_halted() {
            return false;
        }
        if self.wait_for_room() {
            return false;
        }
        // Its session may have ended while it waited.
        if let Some(request) = self.phase.queued_requests.pop_front() {
            self.on_request(&request, ctx);
        }
        true
    }
}
