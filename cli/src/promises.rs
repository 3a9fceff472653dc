//! What clients were promised in a run, and what a reader finds of it at its end; and which ops replicas asked each
//! other for on the way. Must never know which rules are out.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use engine::ids::{ClientId, GROUP_METADATA, GroupId, Op, ReplicaId, RequestNumber};
use engine::machine::{Answer, Command};
use engine::run::Session;
use engine::trace::EventKind;
use engine::vsr::events::note::Note;
use engine::vsr::message::Message;

type RequestId = (ClientId, GroupId, Op, RequestNumber);

/// Ops that a replica asked for, again and again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Asked {
    pub(crate) from: Op,
    pub(crate) through: Op,
    pub(crate) times: u32,
}

/// Follows a run, tick by tick.
#[derive(Default)]
pub(crate) struct Promises {
    /// The first event that was not seen yet.
    next: u64,
    /// What each request sends that has no reply yet.
    sent: BTreeMap<RequestId, Rc<[u8]>>,
    /// The sends that were acknowledged.
    kept: BTreeMap<GroupId, Vec<Rc<[u8]>>>,
    asked: BTreeMap<(ReplicaId, GroupId, Op, Op), u32>,
    /// The most ops that a replica lacked when it asked for some.
    window_max: u64,
}

/// What a reader found who began at the first message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Found {
    pub(crate) acknowledged: usize,
    pub(crate) lost: usize,
}

impl Promises {
    /// Looks at what happened since the last call; the session must record everything, and keep a tick of it.
    pub(crate) fn watch(&mut self, session: &Session) {
        for event in session.events_since(self.next) {
            self.next = event.number + 1;
            match &event.kind {
                EventKind::Sent { frame, .. } => {
                    if let Message::Request(request) = &frame.message {
                        let id = (
                            request.client,
                            frame.group,
                            request.session,
                            request.request,
                        );
                        self.sent.insert(id, Rc::clone(&request.body));
                    }
                }
                EventKind::Replied {
                    client,
                    group,
                    reply,
                    ..
                } => {
                    let body = self
                        .sent
                        .remove(&(*client, *group, reply.session, reply.request));
                    let is_send = matches!(Answer::decode(&reply.result), Ok(Answer::Sent { .. }));
                    if let Some(body) = body.filter(|_| is_send) {
                        self.kept.entry(*group).or_default().push(body);
                    }
                }
                EventKind::Noted {
                    replica,
                    group,
                    note: Note::RepairRequested { from, through, .. },
                } if *group != GROUP_METADATA => {
                    *self
                        .asked
                        .entry((*replica, *group, *from, *through))
                        .or_default() += 1;
                    self.window_max = self.window_max.max(window(session, *replica, *group));
                }
                _ => {}
            }
        }
    }

    /// What was asked for most often, and how many requests there were in all.
    pub(crate) fn asked(&self) -> (Option<Asked>, u32) {
        let most = self.asked.iter().max_by_key(|&(_, &times)| times);
        let most = most.map(|(&(_, _, from, through), &times)| Asked {
            from,
            through,
            times,
        });
        (most, self.asked.values().sum())
    }

    /// The most ops that a replica lacked when it asked for some.
    pub(crate) fn window_max(&self) -> u64 {
        self.window_max
    }

    /// Reads every partition from its first message on, where the most is executed.
    pub(crate) fn read(&self, session: &Session) -> Found {
        let mut found = Found {
            acknowledged: 0,
            lost: 0,
        };
        for (&group, bodies) in &self.kept {
            let there = messages(session, group);
            for message in bodies.iter().flat_map(|body| payloads(body)) {
                found.acknowledged += 1;
                found.lost += usize::from(!there.contains(message));
            }
        }
        found
    }
}

/// Ops between what a replica has executed and the end of its log.
fn window(session: &Session, replica: ReplicaId, group: GroupId) -> u64 {
    let state = session.replica_in(group, replica);
    state.map_or(0, |state| state.head.0.saturating_sub(state.commit_min.0))
}

fn messages(session: &Session, group: GroupId) -> BTreeSet<Vec<u8>> {
    let replicas = session.replicas_in(group);
    let fullest = replicas.max_by_key(|replica| replica.commit_min);
    let messages = fullest.map(|replica| session.stored_messages(group, replica.id));
    messages.into_iter().flatten().collect()
}

fn payloads(body: &[u8]) -> impl Iterator<Item = &[u8]> {
    let payloads = match Command::decode(body) {
        Ok(Command::SendMessages { payloads }) => Some(payloads),
        _ => None,
    };
    payloads.into_iter().flat_map(|payloads| payloads.iter())
}
