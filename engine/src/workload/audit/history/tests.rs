//! Linearizability checks of synthetic histories and of real runs.

use vsr::ids::GROUP_PARTITION_0;
use vsr::ids::{Checksum, ReplicaId, Tick, View};
use vsr::machine::RETENTION_DEFAULT;
use vsr::machine::codec::{Answer, Command, send_messages};
use vsr::message::{Frame, Operation as Requested, Reply, Request};

use super::*;
use crate::run::Simulation;
use crate::testing::simulation_from_url;

type Bytes = Rc<[u8]>;

const SESSION: Op = Op(1);

/// Builds a history from synthetic events.
struct Fixture {
    histories: Histories,
    number: u64,
}

impl Fixture {
    fn new() -> Self {
        Self::with_retention(RETENTION_DEFAULT)
    }

    fn with_retention(retention: u32) -> Self {
        Self {
            histories: Histories::new(retention),
            number: 0,
        }
    }

    fn event(&mut self, kind: EventKind) {
        self.histories.observe(&Event {
            number: self.number,
            tick: Tick(0),
            step: 0,
            kind,
        });
        self.number += 1;
    }

    fn send_request(&mut self, client: u8, request: u64, body: &Rc<[u8]>) {
        let (client, request) = (ClientId(client), RequestNumber(request));
        self.event(EventKind::Requested {
            group: GROUP_PARTITION_0,
            client,
            to: ReplicaId(0),
            session: SESSION,
            request,
            attempts: 0,
            body_checksum: Checksum(0),
        });
        self.event(EventKind::Sent {
            frame: Rc::new(Frame {
                group: GROUP_PARTITION_0,
                from: Process::Client(client),
                to: Process::Replica(ReplicaId(0)),
                replica_count: 3,
                view: View(0),
                incarnation: vsr::ids::Incarnation(0),
                message: Message::Request(Rc::new(Request {
                    client,
                    session: SESSION,
                    request,
                    operation: Requested::Machine,
                    body_checksum: Checksum(0),
                    body: Rc::clone(body),
                })),
            }),
            packet: 1,
            due: Tick(1),
            cause: 0,
            copy: false,
        });
    }

    fn reply(&mut self, client: u8, request: u64, result: &Rc<[u8]>) {
        self.event(EventKind::Replied {
            group: GROUP_PARTITION_0,
            client: ClientId(client),
            reply: Rc::new(Reply {
                client: ClientId(client),
                session: SESSION,
                request: RequestNumber(request),
                op: Op(9),
                checksum: Checksum(0),
                result: Rc::clone(result),
            }),
            view: View(0),
            latency_ticks: 1,
        });
    }

    fn round_trip(&mut self, client: u8, request: u64, body: &Rc<[u8]>, result: &Rc<[u8]>) {
        self.send_request(client, request, body);
        self.reply(client, request, result);
    }

    fn is_linearizable(&self) -> bool {
        let findings = self.histories.search();
        findings
            .iter()
            .all(|finding| finding.searched == SearchResult::Fits)
    }
}

fn send(text: &str) -> Rc<[u8]> {
    send_messages(&[text.as_bytes()])
}

fn send_reply(first: u64) -> Rc<[u8]> {
    Answer::Sent { first, count: 1 }.encode()
}

/// Encodes a poll reply, reusing the payload encoding of a send.
fn poll_reply(first: u64, texts: &[&str]) -> Rc<[u8]> {
    let bodies: Vec<&[u8]> = texts.iter().map(|text| text.as_bytes()).collect();
    let body = send_messages(&bodies);
    let Ok(Command::SendMessages { payloads }) = Command::decode(&body) else {
        panic!("expected a send");
    };
    Answer::Messages { first, payloads }.encode()
}

fn poll() -> Rc<[u8]> {
    Command::Poll { from: 0, count: 4 }.encode()
}

#[test]
fn any_wrong_reply_breaks_linearizability() {
    let right: [(Bytes, Bytes); 8] = [
        (send("a"), send_reply(0)),
        (send("b"), send_reply(1)),
        (poll(), poll_reply(0, &["a", "b"])),
        (
            Command::StoreOffset {
                consumer: 2,
                offset: 1,
            }
            .encode(),
            Answer::Stored.encode(),
        ),
        (
            Command::GetOffset { consumer: 2 }.encode(),
            Answer::Offset(Some(1)).encode(),
        ),
        (
            Command::DeleteOffset { consumer: 2 }.encode(),
            Answer::Deleted.encode(),
        ),
        (
            Command::GetOffset { consumer: 2 }.encode(),
            Answer::Offset(None).encode(),
        ),
        (
            Command::Poll { from: 1, count: 4 }.encode(),
            poll_reply(1, &["b"]),
        ),
    ];
    let wrong: [(usize, Bytes); 9] = [
        (0, send_reply(1)),
        (1, send_reply(0)),
        (2, poll_reply(0, &["a"])),
        (2, poll_reply(0, &["a", "c"])),
        (3, Answer::Deleted.encode()),
        (4, Answer::Offset(Some(0)).encode()),
        (6, Answer::Offset(Some(1)).encode()),
        (7, poll_reply(0, &["b"])),
        (7, Rc::from([255])),
    ];
    let play = |corrupted: Option<&(usize, Bytes)>| {
        let mut fixture = Fixture::new();
        for (index, (body, answer)) in right.iter().enumerate() {
            let answer = match corrupted {
                Some((at, other)) if *at == index => other,
                _ => answer,
            };
            fixture.round_trip(0, index as u64 + 1, body, answer);
        }
        fixture.is_linearizable()
    };
    assert!(play(None));
    for corrupted in &wrong {
        assert!(!play(Some(corrupted)), "{corrupted:?}");
    }
}

#[test]
fn poll_must_return_only_retained_messages() {
    let mut fixture = Fixture::with_retention(2);
    for (n, text) in (0..).zip(["a", "b", "c"]) {
        fixture.round_trip(0, n + 1, &send(text), &send_reply(n));
    }
    fixture.round_trip(0, 4, &poll(), &poll_reply(1, &["b", "c"]));
    assert!(fixture.is_linearizable());
    fixture.round_trip(0, 5, &poll(), &poll_reply(0, &["a", "b", "c"]));
    assert!(!fixture.is_linearizable());
}

#[test]
fn stale_read_is_detected_and_explained() {
    let mut fixture = Fixture::new();
    fixture.round_trip(0, 1, &send("a"), &send_reply(0));
    fixture.round_trip(0, 2, &send("b"), &send_reply(1));
    fixture.round_trip(1, 1, &poll(), &poll_reply(0, &["a"]));
    let findings = fixture.histories.search();
    assert_eq!(findings.len(), 1);
    assert_eq!(findings[0].operations, 3);
    let text = findings[0].text.as_deref().unwrap();
    assert!(
        text.starts_with("the 3-operation client history is not linearizable")
            && text.contains("C1"),
        "{text}"
    );
    // The same read is valid if it was sent before the second write was acknowledged.
    let mut fixture = Fixture::new();
    fixture.round_trip(0, 1, &send("a"), &send_reply(0));
    fixture.send_request(1, 1, &poll());
    fixture.round_trip(0, 2, &send("b"), &send_reply(1));
    fixture.reply(1, 1, &poll_reply(0, &["a"]));
    assert!(fixture.is_linearizable());
}

#[test]
fn unacknowledged_write_may_appear_but_not_disappear() {
    for (reads, fits) in [
        ([&["b"][..], &["b", "a"]], true),
        ([&["b"], &["b"]], true),
        ([&["b", "a"], &["b"]], false),
        ([&["a"], &["a"]], false),
    ] {
        let mut fixture = Fixture::new();
        fixture.send_request(0, 1, &send("a"));
        fixture.round_trip(1, 1, &send("b"), &send_reply(0));
        for (n, texts) in (2..).zip(reads) {
            fixture.round_trip(1, n, &poll(), &poll_reply(0, texts));
        }
        assert_eq!(fixture.is_linearizable(), fits, "{reads:?}");
    }
}

#[test]
fn replies_after_the_history_limit_are_ignored() {
    let mut fixture = Fixture::new();
    for n in 1..=HISTORY_MAX as u64 - 1 {
        fixture.round_trip(0, n, &send("a"), &send_reply(n - 1));
    }
    fixture.send_request(1, 1, &send("b"));
    // This write is past the history limit, but is ordered before C1's pending write.
    let n = HISTORY_MAX as u64;
    fixture.round_trip(0, n, &send("a"), &send_reply(n - 1));
    fixture.reply(1, 1, &send_reply(n));
    let findings = fixture.histories.search();
    assert_eq!(findings[0].operations, HISTORY_MAX);
    assert_eq!(findings[0].searched, SearchResult::Fits);
}

fn run_with_histories(link: &str, ticks: u32) -> Simulation {
    let mut sim = simulation_from_url(link);
    sim.keep_histories();
    sim.advance_ticks(ticks);
    sim
}

#[test]
fn real_runs_are_linearizable() {
    let mut longest = 0;
    for seed in 0..12 {
        let link = format!(
            "v=1&seed={seed}&clients=8&load=0.5&faults=light&crash=0.002&restart=0.02\
             &crash-primary=yes"
        );
        let mut sim = run_with_histories(&link, 4_000);
        sim.search_histories();
        let totals = sim.totals();
        assert_eq!(sim.violations(), [], "{link}");
        assert_eq!((totals.histories, totals.histories_given_up), (1, 0));
        longest = longest.max(totals.history_longest);
    }
    assert!(longest > 200, "{longest}");
}

#[test]
fn linearizability_checker_detects_a_tampered_reply() {
    let sim = run_with_histories("v=1&seed=3&clients=4&load=1", 600);
    let mut histories = {
        let mut record = sim.simulator().world().record.borrow_mut();
        record.histories.take().unwrap()
    };
    let history = histories.groups.get_mut(&GROUP_PARTITION_0).unwrap();
    assert!(history.operations.len() > 60);
    // Replace the last poll's reply with the first poll's.
    let polls: Vec<usize> = (0..history.operations.len())
        .filter(|&index| {
            let recorded = &history.operations[index];
            let body = recorded.body.as_deref().unwrap_or_default();
            recorded.answered.is_some() && matches!(Command::decode(body), Ok(Command::Poll { .. }))
        })
        .collect();
    let (first, last) = (polls[0], *polls.last().unwrap());
    let stale = history.operations[first].answered.clone().unwrap().1;
    history.operations[last].answered.as_mut().unwrap().1 = stale;
    let findings = histories.search();
    assert!(findings[0].text.is_some(), "{findings:?}");
}
