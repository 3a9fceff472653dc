//! Handles client messages when logins are enabled. A request is passed to its group or rejected at
//! once. A login runs in its own task, because checking a password takes time.

use std::rc::Rc;

use crate::ids::{ClientId, GROUP_METADATA, Op};
use crate::machine::Metadata;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::io::Input;
use crate::protocol::login::{Login, LoginOutcome};
use crate::protocol::message::{Frame, Message, Rejection, Request};
use crate::shard::auth::{Account, Authenticator};
use crate::shard::bus::{Admission, MessageBus, Step};
use crate::shard::group::{Group, GroupHandle};
use crate::shard::host::Host;
use crate::shard::requests::route_request;
use crate::shard::task::TaskKind;

/// The duration of a login check. Unknown users take as long, so latency does not reveal them.
const CHECK_MICROS: u64 = 20_000;

/// Authenticates and authorizes the client messages that a shard receives.
pub(super) struct ClientHandler<'a, B: MessageBus> {
    pub(super) bus: &'a B,
    pub(super) host: &'a Rc<Host<B>>,
    pub(super) auth: &'a Rc<Authenticator>,
}

impl<B: MessageBus> ClientHandler<'_, B> {
    /// Handles a client's message for a group that this shard owns.
    pub(super) fn on_client(&self, client: ClientId, group: &GroupHandle<B>, frame: Frame) {
        match &frame.message {
            Message::Login(login) if group.id() == GROUP_METADATA && login.client == client => {
                self.begin_login(Rc::clone(login));
            }
            Message::Request(request) if request.client == client => {
                self.on_request(group, Rc::clone(request), frame);
            }
            // The replica rejects any other message.
            _ => {
                group.handle(Input::Frame(frame));
            }
        }
    }

    fn on_request(&self, group: &GroupHandle<B>, request: Rc<Request>, frame: Frame) {
        let admitted = {
            let replica = &group.group().borrow().replica;
            let now_micros = self.bus.realtime_micros();
            let admitted = self.auth.admit(&request, replica.sessions(), now_micros);
            self.bus.check_admission(&Admission {
                group: group.id(),
                request: &request,
                answer: admitted.as_deref().map_err(|it| *it),
                executed: replica.commit_min(),
                metadata_executed: with_metadata(self.host, |_, at, _| at).unwrap_or_default(),
                now_micros,
            });
            admitted
        };
        match admitted {
            Ok(request) => {
                let message = Message::Request(request);
                route_request(self.bus, group, Frame { message, ..frame });
            }
            Err(rejection) => self.refuse(group, &request, rejection),
        }
    }

    fn refuse(&self, group: &GroupHandle<B>, request: &Request, rejection: Rejection) {
        let note = ProtocolEvent::RequestRejected {
            client: request.client,
            request: request.request,
            rejection,
        };
        self.bus.note(group.id(), note);
        let message = Message::Eviction {
            session: request.session,
            request: request.request,
            rejection,
        };
        let frame = group.group().borrow().client_frame(request.client, message);
        self.bus.send_to_client(frame);
    }

    fn begin_login(&self, login: Rc<Login>) {
        let auth = Rc::clone(self.auth);
        let look_up = |metadata: &Metadata| auth.look_up(&login.proof, metadata);
        let Some((since, before)) = with_metadata(self.host, |_, at, it| (at, look_up(it))) else {
            return;
        };
        let (bus, host) = (self.bus.clone(), Rc::clone(self.host));
        let task = Box::pin(async move {
            bus.sleep(CHECK_MICROS).await;
            end_login(&bus, &host, &auth, login, (since, before));
        });
        self.bus.spawn_as(TaskKind::Login, task);
    }
}

fn end_login<B: MessageBus>(
    bus: &B,
    host: &Host<B>,
    auth: &Authenticator,
    login: Rc<Login>,
    (since, before): (Op, Option<Account>),
) {
    let now_micros = bus.realtime_micros();
    let outcome = with_metadata(host, |group, at, metadata| {
        let answer = auth.authenticate(&login, before.as_ref(), metadata, now_micros);
        let message = Message::LoginReply {
            login: login.number,
            answer,
        };
        (at, answer, group.client_frame(login.client, message))
    });
    let Some((at, answer, reply)) = outcome else {
        return;
    };
    let outcome = LoginOutcome {
        login,
        since,
        at,
        now_micros,
        answer,
    };
    bus.note(GROUP_METADATA, ProtocolEvent::LoginJudged(Rc::new(outcome)));
    bus.send_to_client(reply);
    bus.step(Step::Timer);
}

/// Calls `read` with the metadata group, its last executed op and its current state.
fn with_metadata<B: MessageBus, T>(
    host: &Host<B>,
    read: impl FnOnce(&Group, Op, &Metadata) -> T,
) -> Option<T> {
    let handle = host.get(GROUP_METADATA)?;
    let group = handle.group().borrow();
    let metadata = group.machine.metadata()?;
    Some(read(&group, group.replica.commit_min(), metadata))
}
