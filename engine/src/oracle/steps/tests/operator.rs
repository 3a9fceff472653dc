//! The decisions after a survey. R2 is silent, so R0 and R1 are a bare quorum. A decision is wrong if the checker is
//! shown another report from R1 than the primary gets.

use vsr::events::reason::Ignored;
use vsr::kind::MessageKind;
use vsr::{Health, Wish};

use super::*;

const ROUND_TICKS: u64 = 50;
const READY: Health = Health {
    of: ReplicaId(1),
    to: ReplicaId(0),
    is_quick: true,
    has_room: true,
    can_ack: true,
    can_vote: true,
};
const SLOW: Health = Health {
    is_quick: false,
    ..READY
};
const FULL: Health = Health {
    has_room: false,
    ..READY
};
const BEHIND: Health = Health {
    can_ack: false,
    ..READY
};

fn removal_of_r2() -> Input {
    let view = View::pack(2, 0b011);
    let wish = Wish {
        view,
        is_decided: true,
        ..Wish::default()
    };
    Input::Wish { wish }
}

fn primary_with(request: Input) -> Subject {
    let primary = Subject::new(
        &format!("{WARM}&probe={ROUND_TICKS}&view-change-wait=100"),
        0,
    );
    assert_eq!(primary.handle(request), "");
    primary
}

/// Completes a round: the primary tests its disk, and gets R1's Ping and report.
fn report(primary: &Subject, round: u64, real: Health, seen: Health) -> String {
    let nonce = (1 << 32) + round;
    primary.handle(primary.superblock_synced());
    let round = Some(Default::default());
    primary.receive(
        1,
        0,
        Message::Ping {
            wanted: View(0),
            is_decided: false,
            nonce,
            round,
        },
    );
    let [real, seen] = [real, seen].map(|it| {
        let (ready, health, handover) = (0b011, Some(it), None);
        primary.frame(
            1,
            0,
            Message::Pong {
                nonce,
                ready,
                health,
                handover,
            },
        )
    });
    primary.alter(Input::Frame(real), |step| step.frame = Some(seen))
}

#[test]
fn a_primary_steps_down_only_to_a_successor_that_can_serve() {
    let step_down = |seen| {
        let primary = primary_with(Input::StepDown);
        let violation = report(&primary, 1, READY, seen);
        assert_eq!(primary.inspect(|it| it.view()), View(1));
        violation
    };
    assert_eq!(step_down(READY), "");
    for seen in [
        SLOW,
        FULL,
        BEHIND,
        Health {
            can_vote: false,
            ..READY
        },
    ] {
        assert_says(
            &step_down(seen),
            "had not shown that the successor could serve",
        );
    }
}

#[test]
fn a_primary_hands_over_only_to_members_that_can_serve() {
    let hand_over = |seen| {
        let primary = primary_with(removal_of_r2());
        let violation = report(&primary, 1, READY, seen);
        assert!(primary.inspect(|it| it.is_sealed()));
        violation
    };
    assert_eq!(hand_over(READY), "");
    for seen in [SLOW, FULL, BEHIND] {
        assert_says(
            &hand_over(seen),
            "had not shown that the new members could serve",
        );
    }
}

#[test]
fn a_step_down_is_refused_only_without_a_successor() {
    let refuse = |last_seen| {
        let mut primary = primary_with(Input::StepDown);
        for (round, seen) in (1..).zip([FULL, FULL, last_seen]) {
            assert_eq!(report(&primary, round, FULL, seen), "");
            primary.now += ROUND_TICKS;
            primary.handle(Input::Tick);
        }
        assert!(primary.inspect(|it| it.step_down_obstacle().is_some()));
        first_violation(&primary.sim)
    };
    assert_eq!(refuse(FULL), "");
    assert_says(
        &refuse(READY),
        "refused to step down although its survey had shown a successor",
    );
}

#[test]
fn a_primary_does_not_wait_once_a_successor_is_ready() {
    let wait = |request, seen| {
        let mut primary = primary_with(request);
        assert_eq!(report(&primary, 1, FULL, seen), "");
        primary.now += 1;
        primary.handle(Input::Tick)
    };
    assert_eq!(
        [wait(Input::StepDown, FULL), wait(removal_of_r2(), FULL)],
        ["", ""]
    );
    assert_says(&wait(Input::StepDown, READY), "did not step down although");
    assert_says(&wait(removal_of_r2(), READY), "did not hand over although");
}

#[test]
fn a_stale_message_may_coincide_with_a_handover_but_changes_nothing_else() {
    let receive = |primary: Subject, commits| {
        primary.forge(Input::Tick, |step| {
            step.frame = Some(primary.frame(1, 1, Message::Commit { commit_max: Op(3) }));
            step.after.head.0 += 1;
            step.after.commit_max.0 += commits;
            let (kind, from, reason) = (
                MessageKind::Commit,
                Some(ReplicaId(1)),
                Ignored::StateUnasked,
            );
            let (op, checksum, first) = (step.after.head, Checksum(1), View::pack(2, 0b011).next());
            let events = [
                ProtocolEvent::MessageIgnored { kind, from, reason },
                ProtocolEvent::HandoverPrepared {
                    op,
                    checksum,
                    first,
                },
            ];
            let (recovering, anyone) = (false, true);
            let request = Effect::SendReplica {
                to: ReplicaId(1),
                view: View(0),
                message: Message::RequestStartView { recovering, anyone },
            };
            Some(
                events
                    .into_iter()
                    .map(Effect::Note)
                    .chain([request])
                    .collect(),
            )
        })
    };
    let ready = || {
        let primary = primary_with(removal_of_r2());
        report(&primary, 1, FULL, READY);
        primary
    };
    assert_eq!(receive(ready(), 0), "");
    assert_says(&receive(ready(), 1), "acted on a stale message");
    assert_says(
        &receive(Subject::new(WARM, 0), 0),
        "handed over without a request",
    );
}
