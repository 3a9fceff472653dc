//! Failure probability and its confidence interval, on runs with known outcomes.

use super::*;
use crate::scenario::decode;

const FORKS: u32 = 12;

fn sample_tick(run: &Run, question: &OutcomeQuery, tick: Tick) -> TickSample {
    let has_outcome = |&seed: &u32| {
        question
            .sample(run, tick, seed, &|| false, Default::default())
            .unwrap()
            == Some(true)
    };
    TickSample {
        tick,
        futures: FORKS,
        came: (1..=FORKS).filter(has_outcome).collect(),
    }
}

fn sample_until_done(run: &Run, question: &OutcomeQuery, end: Tick) -> Vec<TickSample> {
    let mut search = JumpSearch::up_to(end);
    while let Some(tick) = search.next_tick() {
        search.record(sample_tick(run, question, tick));
    }
    search.samples().to_vec()
}

#[test]
fn failure_probability_jumps_at_the_network_partition() {
    let run = decode("v=1&story=a9&mutations=M02").unwrap();
    let question = OutcomeQuery::parse("violation", &run, None).unwrap();
    let known = sample_until_done(&run, &question, Tick(1_600));
    let jumps = jumps(&run, &known, Default::default()).unwrap();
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
fn certain_outcome_has_probability_one() {
    let run = decode("v=1&seed=7&load=0.2").unwrap();
    let question = |text| OutcomeQuery::parse(text, &run, Some(500)).unwrap();
    assert_eq!(
        sample_tick(&run, &question("reply"), Tick(90)).probability(),
        1.0
    );
    assert_eq!(
        sample_tick(&run, &question("never-reply"), Tick(90)).probability(),
        0.0
    );
}

#[test]
fn reseeded_run_replays_from_its_url() {
    let run = decode("v=1&story=a9&mutations=M02&act=400.crash.2").unwrap();
    let mut fork = crate::testing::simulation_from_run(run.clone());
    fork.advance_ticks(300);
    fork.cancel_actions_and_reseed(5);
    fork.advance_ticks(400);
    let again = decode(&fork.link()).unwrap();
    assert_eq!(again.acts.len(), 1, "actions after the fork are dropped");
    let mut replay = Simulation::new(again, Recorder::default()).unwrap();
    replay.advance_ticks(700);
    assert_eq!(replay.hash(), fork.hash());
}

#[test]
fn gradual_rise_yields_the_narrowest_significant_interval() {
    let of = |tick: u64, came: u32| TickSample {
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
    assert_eq!(significant_changes(&slow), [[1, 3]]);
    assert_eq!(next_sample_ticks(&slow, Tick(40)), [Tick(13)]);
    let sharp = [of(0, 0), of(63, 0), of(64, 16), of(100, 16)];
    assert_eq!(significant_changes(&sharp), [[1, 2]]);
    assert_eq!(next_sample_ticks(&sharp, Tick(100)), []);
}

#[test]
fn confidence_interval_is_wide_for_few_samples() {
    let of = |futures, came: u32| TickSample {
        tick: Tick(0),
        futures,
        came: (1..=came).collect(),
    };
    let [low, high] = of(16, 0).interval();
    assert!(low == 0.0 && (0.19..0.2).contains(&high), "{high}");
    assert!(!of(4, 1).differs_from(&of(4, 3)));
    assert!(of(16, 1).differs_from(&of(16, 12)));
}
