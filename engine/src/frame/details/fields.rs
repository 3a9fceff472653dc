//! What each message is for, and its fields. They are read from the packet, never from its sender's state.

use std::rc::Rc;

use serde::Serialize;
use vsr::entry::{Header, Operation, Prepare};
use vsr::ids::{Op, Process, ReplicaId, View};
use vsr::machine::codec::pinned_text;
use vsr::machine::{describe, describe_answer};
use vsr::message::{DoViewChange, Frame, Message, MinIncarnations, StartView, Vote};

use super::Fields;
use crate::trace::labels::{self, chunks, count, handover, ops, process};

/// The fields that tell what a message means, and the rest.
#[derive(Default)]
pub(super) struct Contents {
    pub(super) main: Fields,
    pub(super) rest: Fields,
    /// The place in `main` of the field that lists a log's headers.
    headers_at: Option<usize>,
}

/// What the page needs to know about a message, so that it need not look up a field by its label.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct MessageFacts {
    /// Its type, such as `Prepare`.
    kind: &'static str,
    /// Null if a client sent it.
    view: Option<View>,
    /// The view of the log in a DoViewChange.
    log_view: Option<View>,
    /// What a request asks for. Null for a registration.
    payload: Option<String>,
    /// Its main fields, apart from the headers of a log.
    fields: Fields,
}

pub(super) fn purpose(frame: &Frame) -> String {
    use Message::*;
    let is_to_primary = frame.to == frame.view.primary(frame.replica_count.max(1)).into();
    let template = match &frame.message {
        Request(request) if request.operation == Operation::Register => "asks {to} for a session",
        Request(_) => "asks {to} to execute a request",
        Prepare { .. } => "asks {to} to store op {op}",
        PrepareOk { .. } => "acks op {op}",
        Reply(_) => "acknowledges {to}’s request",
        Eviction { .. } => "rejects {to}’s request",
        Commit { .. } => "sends a heartbeat, with the commit number",
        StartViewChange => "votes to leave view {view}",
        DoViewChange(_) if is_to_primary => "reports its log to the next primary",
        DoViewChange(_) => "shows {to} that it has moved on to view {view}",
        StartView(_) => "announces the log of view {view}",
        RequestStartView { .. } => "asks {to} for the current view and its log",
        RequestPrepares { .. } => "asks {to} for entries that it lacks",
        RepairPrepare { .. } => "sends op {op} to repair {to}’s log",
        RepairDone { .. } => "ends its response to a repair request",
        RequestStateTransfer { .. } => "asks {to} for a snapshot",
        StateTransferTarget(_) => "offers its snapshot at op {op}",
        RequestStateChunk { count: 0, .. } => "reports how far its state transfer has come",
        RequestStateChunk { .. } => "asks {to} for part of a snapshot",
        StateChunk { .. } => "sends part of a snapshot",
        RequestRebuild | ClaimIncarnation { .. } => {
            "was wiped, and asks {to} to record its new incarnation"
        }
        RebuildAnswer { .. } | ClaimAnswer { .. } => "answers a wiped replica",
        RebuildOffer { .. } => "offers a log to rebuild from",
        Login(_) => "logs in at {to}",
        LoginReply { .. } => "answers a login",
        CommitSynced { .. } => "reports the commit number on its disk",
        Ping { .. } => "asks {to} for its configuration and its health",
        Pong { .. } if frame.to.replica().is_none() => {
            "redirects {to} to the primary of view {view}"
        }
        Pong { .. } => "reports its configuration",
    };
    let text = template
        .replace("{to}", &process(frame.to))
        .replace("{op}", &frame.message.op().unwrap_or_default().to_string())
        .replace("{view}", &frame.view.to_string());
    format!("{} {text}.", process(frame.from))
}

pub(super) fn body_text(body: &[u8]) -> String {
    pinned_text(body).map_or_else(|| describe(body), |word| format!("“{word}”"))
}

impl Contents {
    pub(super) fn of(frame: &Frame) -> Self {
        let mut this = Self::default();
        if let Process::Replica(_) = frame.from {
            this.main.add("view", &frame.view);
            this.rest.add("incarnation", &frame.incarnation);
        }
        this.rest
            .add("group", &labels::group(frame.group))
            .add("cluster size", &frame.replica_count);
        this.add_message(frame);
        this
    }

    pub(super) fn facts(&self, frame: &Frame) -> MessageFacts {
        let mut fields = self.main.clone();
        if let Some(index) = self.headers_at {
            fields.0.remove(index);
        }
        MessageFacts {
            kind: frame.message.own_type().name(),
            view: frame.from.replica().map(|_| frame.view),
            log_view: match &frame.message {
                Message::DoViewChange(log) => Some(log.log_view),
                _ => None,
            },
            payload: match &frame.message {
                Message::Request(request) if request.operation != Operation::Register => {
                    Some(body_text(&request.body))
                }
                _ => None,
            },
            fields,
        }
    }

    fn add_message(&mut self, frame: &Frame) {
        use Message::*;
        let Self { main, rest, .. } = self;
        match &frame.message {
            Request(request) if request.operation == Operation::Register => {
                main.add("previous session", &request.session)
            }
            Request(request) => {
                rest.add("body checksum", &request.body_checksum);
                main.add("session", &request.session)
                    .labelled("request", "#", &request.request)
                    .add("payload", &body_text(&request.body))
            }
            Prepare {
                prepare,
                commit_max,
            } => self.add_entry(prepare).committed(*commit_max),
            RepairPrepare { prepare } => self.add_entry(prepare),
            PrepareOk { op, checksum } => main.add("op", op).add("checksum", checksum),
            Reply(reply) => {
                rest.add("checksum", &reply.checksum);
                main.add("op", &reply.op).add("session", &reply.session);
                match reply.request.0 {
                    0 => main,
                    number => main
                        .labelled("request", "#", &number)
                        .add("result", &describe_answer(&reply.result)),
                }
            }
            Eviction {
                session,
                request,
                rejection,
            } => main
                .add("session", session)
                .labelled("request", "#", request)
                .add("reason", &labels::rejection(*rejection)),
            Commit { commit_max } => main.committed(*commit_max),
            StartViewChange | RequestRebuild => main,
            DoViewChange(log) => self.add_reported_log(log),
            StartView(log) => self.add_new_log(log),
            RebuildOffer { nonce, lives, log } => {
                rest.optional("nonce", "", *nonce).incarnations(lives);
                self.add_new_log(log)
            }
            RequestStartView { recovering, anyone } => main
                .flag("recovering", *recovering)
                .flag("backups may answer", *anyone),
            RequestPrepares { from, to } => main.add("range", &ops(*from, *to)),
            RepairDone {
                from,
                through,
                evicted,
            } => main.add("range", &ops(*from, *through)).optional(
                "only in the checkpoint",
                "at op ",
                *evicted,
            ),
            RequestStateTransfer { wanted, pinned } => main
                .labelled("wanted", "at least op ", wanted)
                .optional("partly fetched", "", *pinned),
            StateTransferTarget(offer) => {
                rest.add("snapshot", &offer.checksum)
                    .add("state bytes", &offer.machine_bytes)
                    .add("session bytes", &offer.sessions_bytes);
                main.add("op", &offer.op())
                    .add("size", &count(offer.len().into(), "chunk"))
            }
            RequestStateChunk {
                snapshot,
                chunk_bytes,
                first,
                count,
            } => {
                rest.add("snapshot", snapshot)
                    .add("chunk bytes", chunk_bytes);
                main.add("next", &chunks(*first, *count))
            }
            StateChunk {
                snapshot,
                index,
                bytes,
            } => {
                rest.add("snapshot", snapshot);
                main.add("chunk", index).add("bytes", &bytes.len())
            }
            RebuildAnswer {
                answers,
                leads,
                lives,
            } => {
                rest.incarnations(lives);
                main.add("for incarnation", answers)
                    .flag("from the primary", *leads)
            }
            ClaimAnswer {
                nonce,
                granted,
                answers,
                leads,
                lives,
            } => {
                rest.add("nonce", nonce).incarnations(lives);
                main.add("for incarnation", answers)
                    .flag("from the primary", *leads)
                    .flag("granted", *granted)
            }
            ClaimIncarnation { nonce } => main.add("nonce", nonce),
            CommitSynced { synced, stable } => main
                .labelled("fsynced", "up to op ", synced)
                .labelled("stable", "up to op ", stable),
            Ping { nonce, .. } | Pong { nonce, .. } => {
                rest.add("nonce", nonce);
                main.add("content", &labels::message(frame))
            }
            Login(_) | LoginReply { .. } => main.add("content", &labels::message(frame)),
        };
    }

    pub(super) fn add_entry(&mut self, prepare: &Prepare) -> &mut Fields {
        let header = &prepare.header;
        self.rest
            .labelled("prepared in", "view ", &header.view)
            .add("checksum", &header.checksum)
            .add("parent", &header.parent)
            .add("body checksum", &header.body_checksum)
            .add("timestamp", &labels::time_of_day(header.timestamp_micros));
        self.main.add("op", &header.op);
        match (header.operation, header.hands_over_to()) {
            (_, Some(first)) => self.main.add("payload", &handover(first)),
            (Operation::Machine, _) => {
                self.rest.add("session", &header.session);
                let request = format!("#{} of C{}", header.request, header.client);
                self.main
                    .add("payload", &body_text(&prepare.body))
                    .add("request", &request)
            }
            _ => self
                .main
                .labelled("payload", "a session for C", &header.client),
        }
    }

    fn add_reported_log(&mut self, log: &DoViewChange) -> &mut Fields {
        self.rest
            .labelled("head", "op ", &log.head)
            .labelled("checkpoint", "op ", &log.checkpoint)
            .flag("unsure of its head", log.uncertain)
            .flag("remembers its acks", log.trusted)
            .flag("rebuilding", log.rebuilding)
            .optional(
                "executed",
                "up to op ",
                log.inventory.as_ref().map(|it| it.executed),
            )
            .incarnations(&log.lives);
        self.main
            .labelled("log from", "view ", &log.log_view)
            .committed(log.commit_max);
        self.add_headers(&Vec::from_iter(
            log.log().iter().filter_map(|it| it.header.clone()),
        ));
        for (name, vote) in [("nacks", Vote::Nack), ("abstains on", Vote::Abstain)] {
            let voted = Vec::from_iter(
                log.log()
                    .iter()
                    .filter(|it| it.vote == vote)
                    .map(|it| it.op),
            );
            if !voted.is_empty() {
                self.main.add(name, &ranges(&voted));
            }
        }
        &mut self.main
    }

    fn add_new_log(&mut self, log: &StartView) -> &mut Fields {
        self.rest
            .labelled("checkpoint", "op ", &log.checkpoint)
            .add("for incarnation", &log.answers);
        self.main.committed(log.commit_max);
        self.add_headers(log.log())
    }

    fn add_headers(&mut self, headers: &[Rc<Header>]) -> &mut Fields {
        let mut listed = Vec::new();
        for header in headers.iter().filter(|it| it.op > Op(0)) {
            listed.push(header.op);
            self.rest.add(
                &format!("header of op {}", header.op),
                &format_args!("view {}, {}", header.view, header.checksum),
            );
        }
        self.headers_at = Some(self.main.0.len());
        match listed.len() {
            0 => self.main.add("headers", &"none"),
            1 => self.main.add("headers", &(ranges(&listed) + ", no body")),
            _ => self.main.add("headers", &(ranges(&listed) + ", no bodies")),
        }
    }
}

impl Fields {
    fn committed(&mut self, op: Op) -> &mut Self {
        self.labelled("committed", "up to op ", &op)
    }

    fn optional(
        &mut self,
        name: &str,
        label: &str,
        value: Option<impl std::fmt::Display>,
    ) -> &mut Self {
        match value {
            Some(value) => self.labelled(name, label, &value),
            None => self,
        }
    }

    fn incarnations(&mut self, oldest: &MinIncarnations) -> &mut Self {
        for (incarnation, id) in oldest
            .iter()
            .zip((0..).map(ReplicaId))
            .filter(|it| it.0.0 > 0)
        {
            self.labelled(&format!("R{id} counts"), "from incarnation ", incarnation);
        }
        self
    }
}

/// Formats ascending ops as `op 3, ops 5 to 9`.
fn ranges(ascending: &[Op]) -> String {
    let runs = ascending.chunk_by(|one, next| one.next() == *next);
    Vec::from_iter(runs.map(|run| ops(run[0], run[run.len() - 1]))).join(", ")
}
