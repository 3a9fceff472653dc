//! `test`: prints a Rust regression test for the invariant that a run violates.

use engine::error::InputError;
use engine::fuzz::{FirstFailure, Limit, MonitoredGoal, Reaches, test_name, test_source};
use engine::ids::Tick;
use engine::oracle::Invariant;

use crate::args::analysis::TestArgs;
use crate::output::out;
use crate::target::{Target, goal_not_reached};
use crate::watchdog::MONITOR;

pub(crate) fn run(arguments: &TestArgs) -> Result<u8, InputError> {
    let target = Target::read(&arguments.link)?;
    let shown = target.invariant(arguments.goal.property.as_deref(), &|| false)?;
    let invariant = match shown.unwrap_or(FirstFailure::Nothing) {
        FirstFailure::Broken(invariant) => invariant,
        FirstFailure::EngineFault => {
            let expected = "a run that violates an invariant";
            let found = "the run ends in an engine fault";
            return Err(InputError::new("--link", found, expected));
        }
        FirstFailure::Nothing => {
            return Err(goal_not_reached(
                "a violation (use --invariant to choose one to assert)",
            ));
        }
    };
    let name = match &arguments.name {
        Some(name) => check_name(name)?.to_owned(),
        None => test_name(&target.run, invariant),
    };
    let ticks = test_ticks(&target, invariant)?;
    out::text(&test_source(&target.run, invariant, &name, ticks));
    Ok(0)
}

fn check_name(name: &str) -> Result<&str, InputError> {
    let letters = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_';
    let is_name = name.bytes().all(letters) && name.starts_with(|c: char| c.is_ascii_lowercase());
    is_name.then_some(name).ok_or_else(|| {
        let expected = "a function name of lowercase letters, digits and _, starting with a letter";
        InputError::new("--name", name, expected)
    })
}

/// Returns the test's length in ticks: up to the violation, or else to the share URL's end tick.
fn test_ticks(target: &Target, invariant: Invariant) -> Result<u64, InputError> {
    let goal = Reaches::violation_of(invariant);
    let probe = engine::fuzz::play(
        &target.run,
        None,
        &MonitoredGoal(&goal, MONITOR),
        target.limit,
    )?;
    let end = match target.limit {
        Limit::At(Tick(tick)) | Limit::Settled(Tick(tick)) => tick,
    };
    Ok(probe.found.map_or(end, |found| found.tick.0))
}
