//! Chooses the outcome of a story card that waits for the reader, and finds the values of its
//! placeholders. Both depend only on the present state of the first topic partition.

use serde::Serialize;

use super::tables::{received_log, winning_log};
use crate::diagnosis::faults::{FaultKind, names};
use crate::diagnosis::{Diagnosis, GroupPhase, diagnose};
use crate::error::InputError;
use crate::ids::{Checksum, GroupId, Op, Process, ReplicaId, Tick, View};
use crate::machine::codec::{Command, pinned_text};
use crate::process_set::ProcessSet;
use crate::run::Simulation;
use crate::scenario::{Baseline, GroupName, OutcomeTerm, PLACEHOLDERS};
use crate::sim::requests::RequestState;
use crate::trace::labels::count;
use crate::vsr::message::Vote;
use crate::vsr::mutation::Mutation;

/// The outcome that holds now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct ChosenOutcome {
    /// Its index among the question's outcomes.
    pub index: usize,
    /// The name and value of each placeholder that has a value.
    pub values: Vec<(&'static str, String)>,
}

impl ChosenOutcome {
    /// Replaces the placeholders in an outcome's text.
    #[must_use]
    pub fn fill(&self, text: &str) -> String {
        // `{write}` is the reader's text and may contain braces, so it goes last.
        let values = self.values.iter().rev();
        values.fold(text.to_owned(), |text, (name, value)| {
            text.replace(&format!("{{{name}}}"), value)
        })
    }
}

/// A scripted write, and what has become of it.
struct Write {
    text: Option<String>,
    tick: Tick,
    state: RequestState,
    /// Its log entry and the view of its reply, once it is acknowledged.
    acked: Option<((Op, Checksum), View)>,
    copies: ProcessSet,
}

/// Returns the first outcome whose conditions all hold. `conditions` is a
/// [`Question`](crate::scenario::Question)'s, and `asked_at` is the tick of its card.
///
/// # Errors
/// If a condition is invalid for this cluster.
pub fn choose_outcome(
    sim: &Simulation,
    conditions: &str,
    asked_at: Tick,
) -> Result<Option<ChosenOutcome>, InputError> {
    let simulator = sim.simulator();
    let Some(group) = simulator.group_by_name(GroupName::Partition(0)) else {
        return Ok(None);
    };
    let has_acted = sim.run().acts.iter().any(|act| act.tick <= sim.now());
    let diagnosis = diagnose(simulator, group);
    let is_serving = !diagnosis.quorum.is_empty();
    let write = followed_write(sim, group);
    let write = write.as_ref();
    let state = write.map(|it| it.state);
    let is_acked = state == Some(RequestState::Acknowledged);
    let survivor = write.filter(|it| {
        let is_older = it.acked.is_some_and(|(_, view)| view < diagnosis.view);
        is_acked && is_older && is_serving && it.is_on(diagnosis.primary)
    });
    let adopted = write.filter(|it| is_acked && is_adopted(sim, group, &diagnosis, it));
    let kept = survivor.or(adopted);
    let copies = write.map(|it| it.copies).filter(|it| !it.is_empty());
    // In the order of `PLACEHOLDERS`.
    let values = [
        write.map(Write::name),
        write.and_then(|it| Some(format!("op {}", it.acked?.0.0))),
        copies.map(|it| names(it, " and ")),
        is_serving.then(|| format!("R{}", diagnosis.primary)),
        is_serving.then(|| format!("view {}", diagnosis.view)),
        kept.and_then(|it| Some(format!("R{}", winner(sim, group, &diagnosis, it)?))),
        damage(sim),
    ];
    for (index, outcome) in conditions.split_ascii_whitespace().enumerate() {
        let (mut holds, mut is_due) = (true, has_acted);
        for word in outcome.split('_') {
            let (term, is_negated) =
                OutcomeTerm::parse(word, sim.run().cluster).map_err(|it| it.at("outcome"))?;
            let is_true = match term {
                OutcomeTerm::Script(condition) => condition.holds(simulator, &Baseline::default()),
                OutcomeTerm::Otherwise => true,
                OutcomeTerm::PendingWrite => state == Some(RequestState::Pending),
                OutcomeTerm::AckedWrite => is_acked,
                OutcomeTerm::SurvivingWrite => survivor.is_some(),
                OutcomeTerm::AdoptedWrite => adopted.is_some(),
                OutcomeTerm::LostWrite => state == Some(RequestState::Lost),
                OutcomeTerm::Serving => is_serving,
                OutcomeTerm::NoQuorum => diagnosis.phase == GroupPhase::NoQuorum,
                OutcomeTerm::Idle(ticks) => {
                    is_due = true;
                    !has_acted && sim.now().0 >= asked_at.0 + u64::from(ticks)
                }
                OutcomeTerm::Placeholder(index) => values[index].is_some(),
            };
            holds &= is_true != is_negated;
        }
        if holds && is_due {
            let named = PLACEHOLDERS.into_iter().zip(values);
            let values = named.filter_map(|(name, value)| Some((name, value?)));
            let values = values.collect();
            return Ok(Some(ChosenOutcome { index, values }));
        }
    }
    Ok(None)
}

impl Write {
    fn name(&self) -> String {
        match &self.text {
            Some(text) => format!("“{text}”"),
            None => "the write".to_owned(),
        }
    }

    fn is_on(&self, replica: ReplicaId) -> bool {
        self.copies.contains(Process::Replica(replica))
    }
}

/// The latest write of the script or the reader, unless one is lost: a later write must not hide that.
fn followed_write(sim: &Simulation, group: GroupId) -> Option<Write> {
    let record = sim.record();
    let mut followed = None;
    for request in record.tracker.requests().iter().rev() {
        let is_read = matches!(Command::decode(&request.body), Ok(Command::PollPinned));
        if request.group != group || is_read {
            continue;
        }
        let reply = request.reply.as_ref();
        let acked = reply.map(|(reply, view)| ((reply.op, reply.checksum), *view));
        let mut copies = ProcessSet::default();
        for id in (0..sim.run().cluster.replicas).map(ReplicaId) {
            if acked.is_some_and(|(entry, _)| sim.simulator().has_write(id, group, entry)) {
                copies.insert(Process::Replica(id));
            }
        }
        let state = sim.simulator().write_state(request);
        let is_lost = state == RequestState::Lost;
        if is_lost || followed.is_none() {
            followed = Some(Write {
                text: pinned_text(&request.body).map(str::to_owned),
                tick: request.tick,
                state,
                acked,
                copies,
            });
        }
        if is_lost {
            break;
        }
    }
    followed
}

/// The replica whose log won the view change to the present view, if it had the write then.
fn winner(
    sim: &Simulation,
    group: GroupId,
    diagnosis: &Diagnosis,
    write: &Write,
) -> Option<ReplicaId> {
    let ((op, checksum), _) = write.acked?;
    let (winner, log) = winning_log(sim, group, diagnosis.view)?;
    let had_write = match log.entry(op) {
        Some(entry) => {
            let header = entry.header.as_ref();
            entry.vote == Vote::Present && header.is_some_and(|it| it.checksum == checksum)
        }
        // A DoViewChange omits older ops. A replica that has one now, and has fetched nothing, had it then.
        None => {
            let record = sim.record();
            let mut fetches = record.mechanisms(group)?.fetches.iter();
            let has_fetched = fetches.any(|it| it.replica == winner && it.tick >= write.tick);
            op < log.commit_max && write.is_on(winner) && !has_fetched
        }
    };
    had_write.then_some(winner)
}

/// Whether the present view's primary entered the view change without the write, and chose a log that has it.
fn is_adopted(sim: &Simulation, group: GroupId, diagnosis: &Diagnosis, write: &Write) -> bool {
    let own = received_log(sim, group, diagnosis.view, diagnosis.primary);
    let lacked = own.zip(write.acked);
    lacked.is_some_and(|(own, ((op, _), _))| own.head < op)
        && winner(sim, group, diagnosis, write).is_some()
}

/// Lists what has happened in the run that can destroy an acknowledged write.
fn damage(sim: &Simulation) -> Option<String> {
    let simulator = sim.simulator();
    let mut spans = simulator.fault_log().ended(Tick(0), sim.now());
    spans.extend(simulator.active_faults());
    let mut ignoring = ProcessSet::default();
    for span in spans {
        if span.fault.kind == FaultKind::IgnoredFsync {
            ignoring.insert(span.target.0);
        }
    }
    let (totals, hits) = (sim.totals(), sim.record().hits);
    let mut causes = Vec::new();
    if totals.wipes > 0 {
        causes.push(count(totals.wipes, "disk wipe"));
    }
    if !ignoring.is_empty() {
        causes.push(format!("ignored fsyncs on {}", names(ignoring, " and ")));
    } else if totals.disk_faults > 0 {
        causes.push(count(totals.disk_faults, "damaged disk block"));
    }
    for (mutation, hits) in Mutation::all().zip(hits) {
        if hits > 0 {
            causes.push(format!("disabling rule {}", mutation.name()));
        }
    }
    (!causes.is_empty()).then(|| causes.join(" and "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{hashes, simulate};

    const CONDITIONS: &str = "lost-write no-quorum surviving-write idle-50 serving_acked-write \
        not-serving_r0-down pending-write";
    const RUN: &str = "v=1&load=0&delay-mean=1&heartbeat-wait=60&do=0.send.c0.hi";

    /// The first condition of the outcome at `tick`, and its text.
    fn answer(acts: &str, tick: u32, text: &str) -> Option<(&'static str, String)> {
        let key = if acts.is_empty() { "" } else { "&act=" };
        let url = format!("{RUN}{key}{acts}");
        let sim = simulate(&url, tick);
        let chosen = choose_outcome(&sim, CONDITIONS, Tick(100)).unwrap()?;
        assert_eq!(hashes(&sim), hashes(&simulate(&url, tick)));
        let outcome = CONDITIONS.split_ascii_whitespace().nth(chosen.index)?;
        Some((outcome, chosen.fill(text)))
    }

    #[test]
    fn the_outcome_and_its_values_come_from_the_run() {
        let crashes = "101.crash.0_101.crash.1_101.crash.2";
        let wipes = format!("{crashes}_102.wipe.0_102.wipe.1_102.wipe.2");
        let lies = format!("1.lie.0_1.lie.1_1.lie.2_{crashes}");
        for (acts, tick, text, outcome, filled) in [
            ("", 150, "{write} {op}", "idle-50", "“hi” op 2"),
            ("101.crash.0", 102, "", "not-serving_r0-down", ""),
            (
                "101.crash.0",
                400,
                "{winner} {primary} {view}",
                "surviving-write",
                "R1 R1 view 1",
            ),
            (
                "1.filter.02to1.Prepare-RepairPrepare_50.crash.0_150.heal",
                400,
                "{winner} {primary}",
                "surviving-write",
                "R2 R1",
            ),
            (
                "101.crash.2",
                400,
                "{primary} {winner}",
                "serving_acked-write",
                "R0 {winner}",
            ),
            (
                "101.crash.0_101.crash.1_102.wipe.1",
                400,
                "{copies}",
                "no-quorum",
                "R0 and R2",
            ),
            (&wipes, 103, "{damage}", "lost-write", "3 disk wipes"),
            (
                &lies,
                103,
                "{damage}",
                "lost-write",
                "ignored fsyncs on R0, R1 and R2",
            ),
            ("1.cut.c0-012", 400, "{op}", "pending-write", "{op}"),
        ] {
            let expected = Some((outcome, filled.to_owned()));
            assert_eq!(answer(acts, tick, text), expected, "{acts}");
        }
    }

    #[test]
    fn a_write_is_adopted_from_the_merge_on_and_only_if_the_new_primary_lacked_it() {
        let winner = |crash: u32, tick| {
            let sim = simulate(&format!("v=1&story=rescue&act={crash}.crash.0"), tick);
            let chosen = choose_outcome(&sim, "adopted-write", Tick(0)).unwrap();
            chosen.map(|it| it.fill("{winner}"))
        };
        assert_eq!(winner(28, 52), None);
        assert_eq!(winner(28, 53).as_deref(), Some("R2"));
        assert_eq!(winner(28, 200).as_deref(), Some("R2"));
        // By then a heartbeat has made R1 repair its log.
        assert_eq!(winner(100, 200), None);
    }

    #[test]
    fn nothing_holds_until_the_reader_acts_or_has_been_idle() {
        assert_eq!(answer("", 149, ""), None);
        assert_eq!(answer("140.crash.2", 139, ""), None);
    }

    /// Each URL is followed by its phase, cause, quorum, stale primaries, outcome and text. Programs rely on these.
    #[test]
    fn released_diagnoses_and_outcomes_stay_the_same() {
        let conditions = "lost-write no-quorum surviving-write serving_acked-write serving acked-write pending-write otherwise";
        let lines = Vec::from_iter(include_str!("pinned_answers.txt").lines());
        for case in lines.chunks(2) {
            let mut sim = simulate(case[0], 0);
            sim.advance_to(sim.run().at.unwrap());
            let it = diagnose(sim.simulator(), sim.selected_group());
            let chosen = choose_outcome(&sim, conditions, Tick(0)).unwrap();
            let outcome = chosen.and_then(|it| conditions.split(' ').nth(it.index));
            let fields =
                serde_json::json!([it.phase, it.cause, it.quorum, it.stale_primaries, outcome]);
            let mut found = String::from("  ");
            for field in fields.as_array().unwrap() {
                let field = field.to_string().replace("null", "-").replace("[]", "-");
                found += &(field.replace(['"', '[', ']', ','], "") + " ");
            }
            assert_eq!(found + &it.context + &it.text, case[1], "{}", case[0]);
        }
    }

    #[test]
    fn bad_conditions_are_errors() {
        for conditions in ["r7-up", "new-view", "idle-0", "{nothing}", "serving_"] {
            let chosen = choose_outcome(&simulate(RUN, 1), conditions, Tick(0));
            assert!(chosen.is_err(), "{conditions}");
        }
    }
}
