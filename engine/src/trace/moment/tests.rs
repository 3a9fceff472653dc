//! The titles and sentences of moments in staged runs.

use super::{Moment, MomentKind};
use crate::run::MomentFilter;
use crate::testing::simulate;

const FREE_PLAY: &str = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";

fn moments(url: &str, ticks: u32) -> Vec<Moment> {
    simulate(url, ticks).moments(0, usize::MAX, &MomentFilter::default())
}

#[test]
fn a_title_has_the_whole_of_a_word_with_punctuation() {
    for (encoded, word) in [
        ("hex.746f646f3a206d696c6b", "“todo: milk”"),
        ("hex.613b62", "“a;b”"),
    ] {
        let all = moments(&format!("{FREE_PLAY}&act=100.send.c0.{encoded}"), 300);
        let quoting = Vec::from_iter(all.iter().filter(|it| it.title.contains('“')));
        assert!(quoting.iter().any(|it| it.kind == MomentKind::Executed));
        for moment in quoting {
            assert!(moment.title.contains(word), "{}", moment.title);
        }
    }
}

#[test]
fn a_title_leaves_the_reason_to_the_sentence() {
    let acts = "100.crash.2_900.restart.2_1000.cut.0-12_1700.heal_1800.kill.2_1810.restart.2_2000.crash.0_2001.wipe.0_2002.restart.0";
    for url in [
        format!("v=1&load=1&clients=3&sessions=2&act={acts}"),
        "v=1&story=raft".into(),
    ] {
        for moment in moments(&url, 2_400) {
            assert!(!moment.title.contains([':', ';']), "{}", moment.title);
        }
    }
}

#[test]
fn a_late_prepare_for_a_missing_op_is_refused_for_a_gap() {
    let all = moments(&format!("{FREE_PLAY}&act=200.delay.0to2.600"), 900);
    assert!(
        all.iter()
            .any(|it| it.text.contains("op 10 is in a gap of the log"))
    );
    assert!(!all.iter().any(|it| it.text.contains("different entry")));
}
