//! The diagnosis reports stalls but not requests in flight, and the event log gives only true reasons under
//! every mutation.

use crate::hunt::MUTANTS;
use crate::run::Session;
use crate::scenario::decode;
use crate::testing::{played, session, session_of};
use crate::vsr::mutation::{Mutation, Mutations};

use super::why_nothing_commits;

fn said(session: &Session) -> Option<String> {
    why_nothing_commits(session.simulator(), session.shown_group()).map(|why| why.text)
}

/// In how many of so many ticks the line speaks.
fn spoken(session: &mut Session, ticks: u32) -> u32 {
    let speaks = (0..ticks).map(|_| {
        session.advance_ticks(1);
        u32::from(said(session).is_some())
    });
    speaks.sum()
}

#[test]
fn writes_under_way_are_no_stall_however_slow_they_are_here() {
    for network in ["delay-mean=3", "delay-min=20&delay-mean=40&retry=400"] {
        let link = format!("v=1&seed=7&clients=4&load=0.2&{network}");
        let mut session = session(&link);
        let spoken = spoken(&mut session, 2_000);
        assert!(spoken <= 5, "{network}: {spoken}");
    }
}

#[test]
fn a_stall_is_told_with_what_is_missing() {
    let link = "v=1&seed=7&clients=4&load=0.2&act=300.cut.0-12";
    let text = said(&played(link, 500)).unwrap();
    assert!(
        text.ends_with("has been acked by R0 only; it needs a quorum of 2"),
        "{text}"
    );
}

#[test]
fn heavy_faults_make_it_speak_of_stalls_alone() {
    for seed in 7..12 {
        let link = format!("v=1&seed={seed}&clients=4&faults=heavy&load=0.2");
        let mut session = session(&link);
        let mut begun = 0;
        let mut spoke = false;
        for _ in 0..3_000 {
            session.advance_ticks(1);
            let speaks = said(&session).is_some();
            begun += u32::from(speaks && !spoke);
            spoke = speaks;
        }
        assert!(begun <= 3, "seed {seed}: {begun}");
    }
}

#[test]
fn a_late_request_is_no_stall_where_others_commit() {
    let mut session = session("v=1&seed=7&clients=4&load=0.2&act=300.cut.c3-012");
    let spoken = spoken(&mut session, 1_500);
    assert!(spoken <= 5, "{spoken}");
}

#[test]
fn the_votes_that_are_missing_are_those_that_replicas_go_by() {
    let link = "v=1&seed=7&replicas=5&act=300.crash.0_300.crash.1_300.crash.2&at=700";
    let needs = |mutations| {
        let mut run = decode(link).unwrap();
        run.mutations = mutations;
        let mut session = session_of(run);
        session.advance_ticks(700);
        said(&session).unwrap()
    };
    let all_in_force = needs(Mutations::NONE);
    assert!(
        all_in_force.ends_with("a view change needs a quorum of 3"),
        "{all_in_force}"
    );
    let fewer = needs([Mutation::SmallViewQuorum].into_iter().collect());
    assert!(!fewer.contains("a view change needs"), "{fewer}");
}

/// For each rule a reason that holds only while it is off, or that must not be given then.
const TOLD: &[(Mutation, &str)] = &[
    (
        Mutation::SmallViewQuorum,
        "with the quorum lowered from 3 to 2",
    ),
    (Mutation::NackByOne, "although it may have been committed"),
    (Mutation::LogViewLate, "this view's log_view is not"),
    (
        Mutation::AckBeforeSync,
        "the write has started but is not durable yet",
    ),
    (Mutation::AnyRoster, "R0 = view 3 mod 3"),
    (
        Mutation::AckOutOfOrder,
        "it is durable, but an earlier op is not",
    ),
];

#[test]
fn a_rule_that_is_off_is_not_given_as_a_reason() {
    for &(mutation, reason) in TOLD {
        let mutant = MUTANTS.iter().find(|mutant| mutant.mutation == mutation);
        let mutant = mutant.expect("each has a schedule");
        let count = |mutations| {
            let mut session = session_of(mutant.schedule(mutations));
            session.advance_ticks(2_500);
            let record = session.simulator().world().record.borrow();
            let replicas = session.run().cluster.replicas;
            let rows = record.recorder().rows(0, usize::MAX, replicas);
            rows.iter().filter(|row| row.text.contains(reason)).count()
        };
        assert!(count(mutant.mutations()) > 0, "{mutation:?}: {reason}");
        assert_eq!(count(Mutations::NONE), 0, "{mutation:?}: {reason}");
    }
}
