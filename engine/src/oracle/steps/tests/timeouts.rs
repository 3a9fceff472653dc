//! Which inputs may move a timer. A step seems to restart a timer if the test gives that another deadline before it.

use super::*;

const HEARTBEAT: Message = Message::Commit { commit_max: Op(2) };

fn restarts(subject: &Subject, input: Input, timer: Timer) -> String {
    subject.alter(input, |step| step.timers_before.start(timer, 7))
}

#[test]
fn a_stale_message_moves_no_timer() {
    let link = format!("{WARM}_a0.step-down.0");
    assert_eq!(Subject::new(&link, 2).receive(0, 0, HEARTBEAT), "");
    for timer in [
        Timer::HeartbeatWait,
        Timer::Probe,
        Timer::RepairRetry,
        Timer::DoViewChangeResend,
    ] {
        let backup = Subject::new(&link, 2);
        assert_eq!(
            restarts(&backup, Input::Frame(backup.frame(0, 0, HEARTBEAT)), timer),
            "R2 let a stale message change a timer (in view 1, on R0's Commit of view 0)"
        );
    }
}

#[test]
fn an_ignored_message_changes_nothing() {
    let receive = |change: fn(&mut ReplicaStep)| {
        let backup = Subject::new(WARM, 1);
        backup.alter(Input::Frame(backup.frame(2, 0, HEARTBEAT)), change)
    };
    assert_eq!(receive(|_| {}), "");
    assert_says(
        &receive(|it| it.after.commit_max.0 += 1),
        "acted on a message that it had ignored",
    );
    assert_says(
        &receive(|it| it.timers_before.start(Timer::Probe, 7)),
        "let an ignored message change a timer",
    );
}

#[test]
fn a_heartbeat_restarts_the_heartbeat_timeout_and_a_retransmission_does_not() {
    let backup = Subject::new(WARM, 1);
    let receive = |message| {
        restarts(
            &backup,
            Input::Frame(backup.frame(0, 0, message)),
            Timer::HeartbeatWait,
        )
    };
    assert_eq!(receive(HEARTBEAT), "");
    let (prepare, commit_max) = (backup.last_entry(), Op(2));
    assert_says(
        &receive(Message::Prepare {
            prepare,
            commit_max,
        }),
        "without a heartbeat or a new Prepare",
    );

    let mut backup = Subject::new(WARM, 1);
    backup.now += 1;
    let unnoticed = backup.alter(Input::Tick, |step| {
        step.frame = Some(backup.frame(0, 0, HEARTBEAT))
    });
    assert_says(&unnoticed, "did not restart its heartbeat timeout");
}

#[test]
fn a_vote_does_not_prolong_a_view_change() {
    let backup = Subject::new(WARM, 2);
    let vote = || Input::Frame(backup.frame(0, 1, Message::StartViewChange));
    assert_eq!(restarts(&backup, vote(), Timer::ViewChangeWait), "");
    assert_says(
        &restarts(&backup, vote(), Timer::ViewChangeWait),
        "reset its view change timeout",
    );
}

#[test]
fn only_a_backup_that_catches_up_postpones_an_abdication() {
    let primary = Subject::new(&format!("{WARM}_a0.hang.1_a0.hang.2_a0.write.c0"), 0);
    let receive = |message| {
        restarts(
            &primary,
            Input::Frame(primary.frame(1, 0, message)),
            Timer::Abdicate,
        )
    };
    assert_eq!(
        receive(Message::RequestPrepares {
            from: Op(1),
            to: Op(2)
        }),
        ""
    );
    assert_says(&receive(Message::PONG), "reset its abdication timeout");
}

#[test]
fn a_stale_message_ends_no_vote_even_with_a_step_down() {
    let is_blamed_on_the_message = |had_voted| {
        let backup = Subject::new(&format!("{WARM}_a0.step-down.0"), 2);
        let violation = backup.forge(Input::Frame(backup.frame(0, 0, HEARTBEAT)), |step| {
            let (from, view) = (View(1), View(2));
            let cause = vsr::events::protocol::EnterCause::StepDown;
            step.before.has_voted = had_voted;
            (step.after.view, step.after.status) = (view, Status::ViewChange);
            let step = Step(step);
            let events =
                step.events()
                    .cloned()
                    .chain([ProtocolEvent::ViewEntered { from, view, cause }]);
            Some(events.map(Effect::Note).collect())
        });
        violation.contains("acted on a stale message")
    };
    assert!(is_blamed_on_the_message(true));
    assert!(!is_blamed_on_the_message(false));
}
