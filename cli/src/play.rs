//! The only door to the engine: plays a Run and gathers what came of it.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::{Duration, Instant};

use engine::Totals;
use engine::digest::mix;
use engine::error::InputError;
use engine::frame::{ViolationFrame, violations};
use engine::hunt::{Storm, Storming, Strategy};
use engine::run::{MutationState, Session, VerdictKind};
use engine::scenario::{Cursor, Run, decode};
use engine::trace::{Recorder, Recording};
use engine::vsr::message::MessageKind;

use crate::output::coverage::Coverage;

/// What came of a run.
#[derive(Debug)]
pub(crate) struct Outcome {
    /// Where it ended.
    pub(crate) tick: u64,
    pub(crate) hash: u64,
    pub(crate) schedule_hash: u64,
    pub(crate) totals: Totals,
    /// Messages delivered, by type.
    pub(crate) delivered: Vec<(&'static str, u64)>,
    /// How often each property was put to the test.
    pub(crate) checks: Vec<(&'static str, u64)>,
    /// What clients asked for, and what it came to.
    pub(crate) coverage: Coverage,
    /// Those that are on, or mattered.
    pub(crate) mutations: Vec<MutationState>,
    pub(crate) verdict: VerdictKind,
    /// Why, in one sentence; empty while a run goes on.
    pub(crate) explanation: String,
    pub(crate) violations: Vec<ViolationFrame>,
    /// The complete link that plays this again, to here.
    pub(crate) link: String,
    pub(crate) wall: Duration,
}

/// The exit code of a verdict.
pub(crate) fn exit_code(verdict: VerdictKind) -> u8 {
    match verdict {
        VerdictKind::Running | VerdictKind::Converged => 0,
        VerdictKind::Vacuous => 3,
        VerdictKind::Stuck => 4,
        VerdictKind::Excused => 5,
        VerdictKind::StoryStuck => 6,
        VerdictKind::EngineFault => 70,
        VerdictKind::Violation => 101,
    }
}

/// Plays a Run for the length of a storm and, if asked, through the end phase.
pub(crate) fn play(mut run: Run, storm: Storm) -> Result<Outcome, InputError> {
    let outcome = play_unless(&mut run, storm, None, &|| false)?;
    Ok(outcome.expect("nobody asked to drop it"))
}

/// [`play`], but drops the run where `is_over` says so during its storm, unless it has broken a property
/// by then: that is a result, however long the run would have gone on.
///
/// If the engine panics, `script` is left with the fuzzed actions that led there.
pub(crate) fn play_unless(
    script: &mut Run,
    storm: Storm,
    actions: Option<Strategy>,
    is_over: &dyn Fn() -> bool,
) -> Result<Option<Outcome>, InputError> {
    let began = Instant::now();
    let mut run = Storming::begin(script.clone(), storm, unread())?;
    if let Some(strategy) = actions {
        run.fuzz_actions(strategy);
    }
    loop {
        if run.rages() && is_over() {
            let is_broken = run.session().verdict().kind == VerdictKind::Violation;
            return Ok(is_broken.then(|| outcome(run.session(), began)));
        }
        let is_done = catch_unwind(AssertUnwindSafe(|| run.go_on())).unwrap_or_else(|panic| {
            script.clone_from(run.session().run());
            resume_unwind(panic)
        });
        if is_done {
            return Ok(Some(outcome(run.session(), began)));
        }
    }
}

/// What this build makes of a few short runs, and of the first ticks of one more. Builds for which it
/// is equal give equal results, as far as so little shows.
pub(crate) fn fingerprint(own: &Run) -> Result<u64, InputError> {
    const RUNS: [&str; 3] = [
        "v=1&seed=1&faults=heavy&cluster-crash=0.01&cluster-restart=0.05&crash-primary=yes&load=1",
        "v=1&seed=2&faults=swarm-2",
        "v=1&seed=3&faults=swarm-2&plane=mixed",
    ];
    let storm = Storm {
        ticks: 400,
        settle: true,
        ..Storm::default()
    };
    let mut runs = vec![own.clone()];
    for link in RUNS {
        runs.push(decode(link)?);
    }
    let mut value = 0;
    for run in runs {
        // One that fails is found again, and reported, as a seed of the sweep.
        let Ok(outcome) = caught(|| play(run, storm)) else {
            continue;
        };
        let outcome = outcome?;
        let checks = outcome.checks.iter().map(|&(_, count)| count);
        value = [outcome.hash, outcome.schedule_hash]
            .into_iter()
            .chain(checks)
            .fold(value, mix);
    }
    Ok(value)
}

/// Nobody reads the events of these runs: what came of them is counted as they happen.
fn unread() -> Recorder {
    Recorder::new(Recording::Nothing, 0)
}

/// Plays a Run for its speed or its hash alone: nothing is kept for a search.
pub(crate) fn play_bare(run: Run, ticks: u32) -> Result<Outcome, InputError> {
    let began = Instant::now();
    let mut session = Session::new(run, unread())?;
    session.advance_ticks(ticks);
    Ok(outcome(&session, began))
}

/// Plays a Run to a place in it.
pub(crate) fn play_to(run: Run, at: Cursor) -> Result<Outcome, InputError> {
    let began = Instant::now();
    let mut session = Session::new(run, unread())?;
    session.keep_histories();
    session.advance_to(at);
    session.search_histories();
    Ok(outcome(&session, began))
}

fn outcome(session: &Session, began: Instant) -> Outcome {
    let wall = began.elapsed();
    let verdict = session.verdict();
    let mut mutations = session.mutations();
    mutations.retain(|mutation| mutation.on || mutation.hits > 0);
    Outcome {
        tick: session.cursor().tick.0,
        hash: session.hash(),
        schedule_hash: session.schedule_hash(),
        totals: session.totals(),
        delivered: MessageKind::ALL
            .into_iter()
            .zip(session.delivered())
            .map(|(kind, count)| (kind.name(), count))
            .collect(),
        checks: session
            .checks()
            .iter()
            .map(|check| (check.id, check.compared))
            .collect(),
        coverage: Coverage::of(&session.coverage()),
        mutations,
        verdict: verdict.kind,
        explanation: verdict.text,
        violations: violations(session),
        link: session.link(),
        wall,
    }
}

/// Runs something of the engine and turns a panic, a bug of ours, into its message.
pub(crate) fn caught<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
        text.unwrap_or("a panic without a message").to_owned()
    })
}

/// Keeps panics that are caught from printing over the progress of a sweep.
pub(crate) fn silence_panics() {
    std::panic::set_hook(Box::new(|_| {}));
}
