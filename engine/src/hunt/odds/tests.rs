//! Failure probability and its confidence interval, on runs with known outcomes.

use super::*;
use crate::scenario::decode;

const FUTURES: u32 = 12;

fn ask(run: &Run, question: &Question, tick: Tick) -> Moment {
    let comes = |&luck: &u32| question.is_met(&mut future_of(run, tick, luck).unwrap());
    Moment {
        tick,
        futures: FUTURES,
        came: (1..=FUTURES).filter(comes).collect(),
    }
}

fn ask_all(run: &Run, question: &Question, end: Tick) -> Vec<Moment> {
    let mut inquiry = Inquiry::up_to(end);
    while let Some(tick) = inquiry.next_moment() {
        inquiry.learn(ask(run, question, tick));
    }
    inquiry.known().to_vec()
}

#[test]
fn a_write_is_doomed_from_the_act_on_that_the_story_is_about() {
    let run = decode("v=1&story=a9&mutations=M02").unwrap();
    let question = Question::read("violation", &run, None).unwrap();
    let known = ask_all(&run, &question, Tick(1_600));
    let jumps = jumps(&run, &known).unwrap();
    let Jump {
        before,
        after,
        events,
    } = &jumps[0];
    assert_eq!(after.0 - before.0, 1, "{known:?}");
    assert_eq!(
        events[0].text, "story: partition R0, R1 and R2 from R3 and R4",
        "{events:?}"
    );
}

#[test]
fn what_nobody_can_change_any_more_comes_in_every_future() {
    let run = decode("v=1&seed=7&load=0.2").unwrap();
    let question = |text| Question::read(text, &run, Some(500)).unwrap();
    assert_eq!(ask(&run, &question("reply"), Tick(90)).share(), 1.0);
    assert_eq!(ask(&run, &question("never-reply"), Tick(90)).share(), 0.0);
}

#[test]
fn a_future_is_a_run_of_its_own_with_a_link_that_replays_it() {
    let run = decode("v=1&story=a9&mutations=M02&act=400.crash.2").unwrap();
    let mut future = future_of(&run, Tick(300), 5).unwrap();
    future.advance_ticks(400);
    let again = decode(&future.link()).unwrap();
    assert_eq!(again.acts.len(), 1, "what was to come is left out");
    let mut replay = Session::new(again, Recorder::default()).unwrap();
    replay.advance_ticks(700);
    assert_eq!(replay.hash(), future.hash());
}

#[test]
fn a_share_that_rises_slowly_is_told_by_the_narrowest_stretch_that_chance_does_not_explain() {
    let of = |tick: u64, came: u32| Moment {
        tick: Tick(tick),
        futures: 16,
        came: (1..=came).collect(),
    };
    let slow = [
        of(0, 0),
        of(10, 4),
        of(12, 8),
        of(14, 12),
        of(30, 16),
        of(40, 16),
    ];
    assert_eq!(steps(&slow), [[1, 3]]);
    assert_eq!(next_moments(&slow, Tick(40)), [Tick(13)]);
    let sharp = [of(0, 0), of(63, 0), of(64, 16), of(100, 16)];
    assert_eq!(steps(&sharp), [[1, 2]]);
    assert_eq!(next_moments(&sharp, Tick(100)), []);
}

#[test]
fn the_interval_is_honest_about_few_futures() {
    let of = |futures, came: u32| Moment {
        tick: Tick(0),
        futures,
        came: (1..=came).collect(),
    };
    let [low, high] = of(16, 0).interval();
    assert!(low == 0.0 && (0.19..0.2).contains(&high), "{high}");
    assert!(!of(4, 1).differs_from(&of(4, 3)));
    assert!(of(16, 1).differs_from(&of(16, 12)));
}
