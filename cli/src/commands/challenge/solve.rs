//! `challenge --solve`: searches for a solution. Only its URL goes to standard output, so that it can
//! be passed on.

use engine::bindings::lesson::LESSONS;
use engine::error::InputError;
use engine::fuzz::Search;
use engine::scenario::Run;
use engine::scenario::challenge::{CHALLENGES, Challenge};

use crate::args::challenge::ChallengeArgs;
use crate::commands::search::{cost_text, json, steps_text};
use crate::output::out;
use crate::searcher::Searcher;
use crate::watchdog::MONITOR;

pub(super) fn run(
    arguments: &ChallengeArgs,
    name: &str,
    challenge: &Challenge,
    setup: &Run,
) -> Result<u8, InputError> {
    let searcher = Searcher::new(&arguments.effort)?;
    let search = Search::for_challenge(challenge, setup, &|| searcher.should_stop(), MONITOR)?;
    let mut result = searcher.run(&search)?;
    if let Some(found) = &mut result.found
        && CHALLENGES.iter().chain(LESSONS).any(|(id, _)| *id == name)
    {
        found.link += &format!("&challenge={name}");
    }
    if arguments.json {
        let mut value = json(&search, &result);
        value["solved"] = result.found.is_some().into();
        out::line(value);
    } else if let Some(found) = &result.found {
        let (tick, used) = (found.tick, cost_text(found, challenge.budget));
        out::note!("Solved at tick {tick} with {used}:");
        out::note!("{}", steps_text(found).trim_end());
        out::line(&found.link);
    } else {
        out::note!(
            "No solution found in {}. One may still exist: raise --seconds, or try a larger budget.",
            result.effort_text()
        );
    }
    Ok(result.exit_code)
}
