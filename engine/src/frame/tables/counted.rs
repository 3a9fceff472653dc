//! The quorums that the drawing shows: the acks and the DoViewChange messages that primaries counted.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{ReplicaId, Tick};

use super::is_current;
use crate::frame::data::DataFrame;
use crate::run::Simulation;
use crate::sim::record::commits::CountedAcks;
use crate::sim::record::mechanisms::ViewChange;

/// How many of the newest commits and of the newest scripted writes are listed.
const LISTED: usize = 4;

#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::frame) struct CountedQuorums {
    /// Newest first.
    commits: Vec<CountedAcks>,
    /// The latest view change, unless it was abandoned.
    view_change: Option<CountedLogs>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct CountedLogs {
    primary: ReplicaId,
    /// When the primary last counted them.
    tick: Tick,
    from: ReplicaSet,
    is_started: bool,
}

pub(in crate::frame) fn counted_quorums(sim: &Simulation, data: &DataFrame) -> CountedQuorums {
    let record = sim.record();
    let Some(known) = record.mechanisms(sim.selected_group()) else {
        return CountedQuorums::default();
    };
    let writes = || data.writes.iter().rev().take(LISTED);
    let mut commits = Vec::new();
    for (age, commit) in known.commits.recent.iter().rev().enumerate() {
        if age < LISTED || writes().any(|write| write.op == Some(commit.op)) {
            commits.push(*commit);
        }
    }
    let latest = known.view_changes.last();
    let latest = latest.filter(|change| change.started.is_some() || is_current(sim, change));
    CountedQuorums {
        commits,
        view_change: latest.and_then(counted_logs),
    }
}

fn counted_logs(change: &ViewChange) -> Option<CountedLogs> {
    let attempt = change.attempt.as_ref()?;
    Some(CountedLogs {
        primary: change.view.primary(attempt.replica_count),
        tick: change.tick,
        from: attempt.counted(),
        is_started: change.started.is_some(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frame::frame;
    use crate::testing::simulate;
    use vsr::ids::Op;

    /// The acks of op 2, and the senders of the latest view change.
    fn counted(url: &str, ticks: u32) -> [Option<String>; 2] {
        let sim = simulate(url, ticks);
        let quorums = counted_quorums(&sim, &frame(&sim).data);
        let acks = quorums.commits.iter().find(|it| it.op == Op(2));
        let sets = [
            acks.map(|it| it.from),
            quorums.view_change.map(|it| it.from),
        ];
        sets.map(|set| Some(set?.iter().map(|id| id.to_string()).collect()))
    }

    #[test]
    fn a_write_keeps_the_acks_of_its_first_commit() {
        let url = "v=1&story=rescue&act=28.crash.0";
        assert_eq!(counted(url, 15), [None, None]);
        assert_eq!(counted(url, 27), [Some("02".into()), None]);
        assert_eq!(counted(url, 2_000), [Some("02".into()), Some("12".into())]);
    }

    #[test]
    fn a_commit_without_acks_has_no_quorum() {
        let url = "v=1&load=0&mutations=M25&act=20.mute.0-12_22.send.c0.hi";
        assert_eq!(counted(url, 1_500)[0], Some(String::new()));
    }
}
