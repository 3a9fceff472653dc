//! Chooses the outcome of a story card that waits for the reader, and finds the values of its
//! placeholders. Both depend only on the present state of the first topic partition.

use serde::Serialize;
use vsr::events::protocol::{Ignored, ProtocolEvent};
use vsr::ids::{Checksum, GroupId, Op, Process, ReplicaId, Tick, View};
use vsr::kind::MessageKind;
use vsr::machine::codec::{Command, pinned_text};
use vsr::message::Vote;
use vsr::mutation::Mutation;

use super::decisions::RECENT_TICKS;
use super::tables::{received_log, winning_log};
use crate::diagnosis::faults::{FaultKind, names};
use crate::diagnosis::{Diagnosis, GroupPhase, diagnose};
use crate::error::InputError;
use crate::process_set::ProcessSet;
use crate::run::Simulation;
use crate::scenario::{Baseline, GroupName, Links, Marks, OutcomeTerm, PLACEHOLDERS, WriteTerm};
use crate::sim::faults::spans::Span;
use crate::sim::requests::RequestState;
use crate::sim::requests::progress::PreparedEntry;
use crate::trace::labels::count;

/// The outcome that holds now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct ChosenOutcome {
    /// Its index among the question's outcomes.
    pub index: usize,
    /// The name and value of each placeholder that has a value.
    pub(crate) values: Vec<(&'static str, String)>,
    /// The replicas, op or write that each of those values names.
    pub(crate) marks: Vec<(&'static str, Marks)>,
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
    entries: Vec<PreparedEntry>,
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
    let Some(group) = sim.simulator().group_by_name(GroupName::Partition(0)) else {
        return Ok(None);
    };
    let present = Present {
        sim,
        group,
        diagnosis: diagnose(sim.simulator(), group),
        faults: sim.simulator().active_faults(),
        has_acted: sim.run().acts.iter().any(|act| act.tick <= sim.now()),
        asked_at,
    };
    for (index, outcome) in conditions.split_ascii_whitespace().enumerate() {
        let mut terms = Vec::new();
        for word in outcome.split('_') {
            let term = OutcomeTerm::parse(word, sim.run().cluster);
            terms.push(term.map_err(|problem| problem.at("outcome"))?);
        }
        let is_idle = terms
            .iter()
            .any(|(term, _)| matches!(term, OutcomeTerm::Idle(_)));
        let is_met = |&(term, is_negated): &Term| present.holds(term, &terms) != is_negated;
        if (present.has_acted || is_idle) && terms.iter().all(is_met) {
            let named = PLACEHOLDERS.into_iter().zip(present.values(&terms));
            let known = named.filter_map(|(name, value)| {
                value.map(|(text, marks)| ((name, text), (name, marks)))
            });
            let (values, marks) = known.unzip();
            return Ok(Some(ChosenOutcome {
                index,
                values,
                marks,
            }));
        }
    }
    Ok(None)
}

/// A condition, and whether it is negated.
type Term<'a> = (OutcomeTerm<'a>, bool);

/// The state that conditions are evaluated in.
struct Present<'a> {
    sim: &'a Simulation,
    group: GroupId,
    diagnosis: Diagnosis,
    faults: Vec<Span>,
    has_acted: bool,
    asked_at: Tick,
}

impl Present<'_> {
    /// `outcome` has all the terms of the outcome that `term` belongs to.
    fn holds(&self, term: OutcomeTerm, outcome: &[Term]) -> bool {
        match term {
            OutcomeTerm::Script(condition) => {
                condition.holds(self.sim.simulator(), &Baseline::default())
            }
            OutcomeTerm::Otherwise => true,
            OutcomeTerm::Write(term, word) => followed_write(self.sim, self.group, word)
                .is_some_and(|write| self.holds_for(term, &write)),
            OutcomeTerm::Cut(directions) | OutcomeTerm::Clogged(directions) => links_of(directions)
                .all(|link| {
                    self.faults
                        .iter()
                        .any(|span| span.target == link && covers(term, span))
                }),
            OutcomeTerm::NoOtherFaults => self.faults.iter().all(|span| {
                outcome
                    .iter()
                    .any(|&(term, is_negated)| !is_negated && covers(term, span))
            }),
            OutcomeTerm::Refused(replica, kind) => self.has_refused(replica, kind),
            OutcomeTerm::Serving => self.is_serving(),
            OutcomeTerm::NoQuorum => self.diagnosis.phase == GroupPhase::NoQuorum,
            OutcomeTerm::Idle(ticks) => {
                !self.has_acted && self.sim.now().0 >= self.asked_at.0 + u64::from(ticks)
            }
            OutcomeTerm::Placeholder(index) => self.values(outcome)[index].is_some(),
        }
    }

    fn holds_for(&self, term: WriteTerm, write: &Write) -> bool {
        let is_acked = write.state == RequestState::Acknowledged;
        match term {
            WriteTerm::Sent => true,
            WriteTerm::Pending => write.state == RequestState::Pending,
            WriteTerm::Acked => is_acked,
            WriteTerm::Surviving => {
                let is_older = write
                    .acked
                    .is_some_and(|(_, view)| view < self.diagnosis.view);
                is_acked && is_older && self.is_serving() && write.is_on(self.diagnosis.primary)
            }
            WriteTerm::Adopted => {
                is_acked && is_adopted(self.sim, self.group, &self.diagnosis, write)
            }
            WriteTerm::Truncated => write.entries.iter().any(PreparedEntry::is_truncated),
            WriteTerm::Lost => write.state == RequestState::Lost,
            WriteTerm::InLogOf(replica) => write
                .entries
                .iter()
                .any(|entry| self.is_in_log(replica, entry)),
        }
    }

    fn is_serving(&self) -> bool {
        !self.diagnosis.quorum.is_empty()
    }

    /// A truncated entry can linger on the disk, and a log can have a header without its body.
    fn is_in_log(&self, replica: ReplicaId, entry: &PreparedEntry) -> bool {
        let simulator = self.sim.simulator();
        let state = simulator.group(replica, self.group);
        let identity = state.and_then(|state| state.borrow().replica.log().identity(entry.op));
        identity == Some(entry.checksum)
            && simulator.has_write(replica, self.group, (entry.op, entry.checksum))
    }

    /// It holds for as long as the frame lists the refusal among its decisions.
    fn has_refused(&self, replica: ReplicaId, message: MessageKind) -> bool {
        let record = self.sim.record();
        let events = record.recorder().events().iter().rev();
        let mut recent = events.take_while(|event| event.tick.0 + RECENT_TICKS > self.sim.now().0);
        recent.any(|event| {
            matches!(
                event.decision_of(replica, self.group),
                Some(ProtocolEvent::MessageIgnored { kind, reason: Ignored::OlderView { .. }, .. })
                    if *kind == message
            )
        })
    }

    /// In the order of `PLACEHOLDERS`. They describe the first write that the outcome names, if any.
    fn values(&self, outcome: &[Term]) -> [Option<(String, Marks)>; PLACEHOLDERS.len()] {
        let (sim, group, diagnosis) = (self.sim, self.group, &self.diagnosis);
        let word = outcome.iter().find_map(|term| match *term {
            (OutcomeTerm::Write(_, word), false) => word,
            _ => None,
        });
        let write = followed_write(sim, group, word);
        let write = write.as_ref();
        let kept = write.filter(|write| {
            self.holds_for(WriteTerm::Surviving, write) || self.holds_for(WriteTerm::Adopted, write)
        });
        let copies = write.map(|it| it.copies).filter(|it| !it.is_empty());
        let is_serving = self.is_serving();
        let op = write.and_then(|it| Some(it.acked?.0.0));
        let replica = |id: ReplicaId| (format!("R{id}"), Marks::of_nodes(vec![id.into()]));
        [
            write.map(|it| (it.name(), Marks::of_write(it.text.clone()))),
            op.map(|op| (format!("op {op}"), Marks::of_op(op))),
            copies.map(|it| (names(it, " and "), Marks::of_nodes(it.iter().collect()))),
            is_serving.then(|| replica(diagnosis.primary)),
            is_serving.then(|| (format!("view {}", diagnosis.view), Marks::default())),
            kept.and_then(|it| winner(sim, group, diagnosis, it).map(replica)),
            damage(sim),
        ]
    }
}

fn links_of(directions: [Links; 2]) -> impl Iterator<Item = (Process, Process)> {
    directions.into_iter().flat_map(Links::iter)
}

/// Whether a term names this fault.
fn covers(term: OutcomeTerm, span: &Span) -> bool {
    match (term, span.fault.kind) {
        (OutcomeTerm::Cut(directions), FaultKind::Cut)
        | (OutcomeTerm::Clogged(directions), FaultKind::Clog) => {
            links_of(directions).any(|link| link == span.target)
        }
        _ => false,
    }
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
/// With a `word`, only writes of that word count.
fn followed_write(sim: &Simulation, group: GroupId, word: Option<&str>) -> Option<Write> {
    let record = sim.record();
    let mut followed = None;
    for request in record.tracker.requests().iter().rev() {
        let is_read = matches!(Command::decode(&request.body), Ok(Command::PollPinned));
        let text = pinned_text(&request.body);
        let is_named =
            word.is_none_or(|word| text.is_some_and(|text| text.eq_ignore_ascii_case(word)));
        if request.group != group || is_read || !is_named {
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
                text: text.map(str::to_owned),
                tick: request.tick,
                state,
                acked,
                copies,
                entries: request.progress.entries.clone(),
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
fn damage(sim: &Simulation) -> Option<(String, Marks)> {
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
    for written in sim.run().written.iter() {
        causes.push(format!("the written {} rule", written.rule.name()));
    }
    let marks = Marks::of_nodes(ignoring.iter().collect());
    (!causes.is_empty()).then(|| (causes.join(" and "), marks))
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
    fn conditions_name_faults_writes_and_refusals() {
        let clogs = "101.clog.0to12.0_101.clog.12to0.0_102.send.c0.plum_300.heal";
        for (acts, tick, conditions) in [
            (
                "101.cut.0-12",
                102,
                "cut-0-12_no-other-faults_not-cut-0c0-12",
            ),
            (
                "101.cut.0-12",
                102,
                "cut-0-1_not-no-other-faults_not-clogged-0-1",
            ),
            ("101.mute.0-1", 102, "cut-0to1_not-cut-0-1"),
            (
                "101.crash.2",
                102,
                "not-no-other-faults_not-sent-write.plum",
            ),
            (clogs, 120, "clogged-0-12_acked-write.hi_pending-write.plum"),
            (clogs, 120, "r0-has-write.plum_not-r1-has-write.plum"),
            (clogs, 299, "not-r1-refused-prepare_not-truncated-write"),
            (clogs, 310, "r1-refused-prepare_no-other-faults"),
            (clogs, 400, "not-r1-refused-prepare_truncated-write.plum"),
        ] {
            let sim = simulate(&format!("{RUN}&act={acts}"), tick);
            let chosen = choose_outcome(&sim, conditions, Tick(0)).unwrap();
            assert!(chosen.is_some(), "{conditions}");
        }
    }

    #[test]
    fn nothing_holds_until_the_reader_acts_or_has_been_idle() {
        assert_eq!(answer("", 149, ""), None);
        assert_eq!(answer("140.crash.2", 139, ""), None);
    }

    /// Each URL is followed by its phase, cause, quorum, stale primaries, outcome and text. Programs rely on these.
    #[test]
    fn pinned_diagnoses_and_outcomes_stay_the_same() {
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
        for conditions in [
            "r7-up",
            "new-view",
            "idle-0",
            "{nothing}",
            "serving_",
            "cut-0-7",
            "clogged-0",
            "r7-has-write",
            "r1-refused-mail",
            "serving.hi",
            "acked-write.",
        ] {
            let chosen = choose_outcome(&simulate(RUN, 1), conditions, Tick(0));
            assert!(chosen.is_err(), "{conditions}");
        }
    }
}
