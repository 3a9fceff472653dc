//! The reasons for votes and view changes. Each test hides the reason from a step that had one.

use vsr::events::protocol::EnterCause;

use super::*;

#[test]
fn a_vote_needs_a_timeout_that_has_expired() {
    let blocked = format!("{WARM}_a0.hang.1_a0.hang.2_a0.write.c0");
    for (link, replica, timer, words) in [
        (
            WARM,
            1,
            Timer::HeartbeatWait,
            "before its heartbeat timeout had expired",
        ),
        (
            &blocked,
            0,
            Timer::Abdicate,
            "before its abdication timeout had expired",
        ),
    ] {
        let vote = |has_expired: bool| {
            let mut subject = Subject::new(link, replica);
            subject.now += 1_000;
            subject.alter(Input::Tick, |step| {
                assert!(step.after.has_voted);
                if !has_expired {
                    step.timers_before.start(timer, 2_000);
                }
            })
        };
        assert_eq!(vote(true), "");
        assert_says(&vote(false), words);
    }
}

#[test]
fn only_the_primary_can_show_that_it_has_restarted() {
    let probe = |seen_from| {
        let backup = Subject::new(WARM, 1);
        let message = Message::RequestStartView {
            recovering: true,
            anyone: false,
        };
        let seen = backup.frame(seen_from, 0, message.clone());
        backup.alter(Input::Frame(backup.frame(0, 0, message)), |step| {
            step.frame = Some(seen)
        })
    };
    assert_eq!(probe(0), "");
    assert_says(&probe(2), "without a sign that its primary had restarted");
}

#[test]
fn a_view_change_needs_a_quorum_of_unexpired_votes() {
    let leave = |age| {
        let mut backup = Subject::new(WARM, 1);
        let vote = backup.frame(0, 0, Message::StartViewChange);
        backup.handle(Input::Frame(vote.clone()));
        backup.now += age;
        // The replica counts this repeat, which the checker does not see.
        backup.alter(Input::Frame(vote), |step| step.frame = None);
        backup.receive(2, 0, Message::StartViewChange)
    };
    assert_eq!(leave(499), "");
    assert_says(&leave(500), "without a quorum of unexpired votes");
}

#[test]
fn a_replica_that_has_just_restarted_needs_its_votes_too() {
    let leave = |is_seen: bool| {
        let backup = Subject::new(&format!("{WARM}&act=200.crash.1_210.restart.1"), 1);
        let vote = backup.frame(0, 0, Message::StartViewChange);
        backup.alter(Input::Frame(vote), |step| {
            step.frame = step.frame.take().filter(|_| is_seen)
        });
        backup.receive(2, 0, Message::StartViewChange)
    };
    assert_eq!(leave(true), "");
    assert_says(&leave(false), "without a quorum of unexpired votes");
}

#[test]
fn a_replica_is_pulled_no_further_than_its_peers_view() {
    let pull = |view| {
        let backup = Subject::new(WARM, 2);
        let [real, seen] = [view, 1].map(|it| backup.frame(0, it, Message::StartViewChange));
        backup.alter(Input::Frame(real), |step| step.frame = Some(seen))
    };
    assert_eq!(pull(1), "");
    assert_says(&pull(3), "a view that the peer had not entered");
}

#[test]
fn only_a_primary_that_is_behind_a_checkpoint_forfeits() {
    let forfeit = |checkpoint| {
        let next = Subject::new(WARM, 1);
        let [real, seen] = [64, checkpoint].map(|checkpoint| {
            let log = DoViewChange {
                log_view: View(0),
                commit_max: Op(64),
                head: Op(64),
                entries: Vec::new(),
                uncertain: false,
                trusted: true,
                rebuilding: false,
                checkpoint: Op(checkpoint),
                lives: Default::default(),
                inventory: None,
            };
            next.frame(2, 1, Message::DoViewChange(Rc::new(log)))
        });
        next.alter(Input::Frame(real), |step| step.frame = Some(seen))
    };
    assert_eq!(forfeit(3), "");
    assert_says(&forfeit(2), "gave up its turn as primary");
}

#[test]
fn a_step_down_needs_a_request() {
    let step_down = |replica| {
        judge(WARM, replica, |step| {
            (step.after.view, step.after.status) = (View(1), Status::ViewChange);
            let (from, view, cause) = (View(0), View(1), EnterCause::StepDown);
            vec![Effect::Note(ProtocolEvent::ViewEntered {
                from,
                view,
                cause,
            })]
        })
    };
    assert_eq!(
        step_down(0),
        "R0 stepped down without a request (in view 0)"
    );
    assert_says(
        &step_down(2),
        "a step-down that its primary had not announced",
    );
    let announcement = Message::Ping {
        wanted: View(1),
        is_decided: false,
        nonce: 0,
        round: None,
    };
    assert_eq!(Subject::new(WARM, 2).receive(0, 0, announcement), "");
}

#[test]
fn a_request_to_step_down_ends_with_the_view() {
    let asked = || {
        let primary = Subject::new(WARM, 0);
        assert_eq!(primary.handle(Input::StepDown), "");
        primary
    };
    assert_eq!(asked().receive(1, 1, Message::StartViewChange), "");
    let kept = asked().alter(Input::Tick, |step| step.after.view = View(1));
    assert_says(&kept, "kept a request to step down that had ended");
}
