//! "Run until": advances to the next event of some kind, or until a script condition holds.

use serde::Serialize;
use vsr::ids::GroupId;
use vsr::message::MessageKind;

use super::Simulation;
use crate::error::InputError;
use crate::scenario::{Baseline, GroupCondition};
use crate::trace::{Event, EventKind, MilestoneKind, Row};

/// What to run until, counted from the moment of [`Simulation::until`].
pub struct Until {
    goal: Goal,
    group: GroupId,
    baseline: Baseline,
}

#[derive(Clone, Copy)]
enum Goal {
    Milestone(MilestoneKind),
    Message(MessageKind),
    Violation,
    Condition(GroupCondition),
}

/// The goal of an [`Until`] was reached.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Reached {
    /// The event that reached it, or `None` for a condition.
    pub(crate) row: Option<Row>,
}

/// # Running until an event
impl Simulation {
    /// Parses a goal: `view-change`, `truncation`, `violation`, `sent-` and a message type, or a script
    /// condition. It is about the selected group, unless a condition names another.
    ///
    /// # Errors
    /// If the text is none of these, or names a replica or client that the cluster does not have.
    pub fn until(&self, text: &str) -> Result<Until, InputError> {
        let text = normalize_condition(text);
        let sent = text.strip_prefix("sent-");
        let mut kinds = MessageKind::ALL.into_iter();
        let kind = kinds.find(|it| it.name().eq_ignore_ascii_case(sent.unwrap_or(&text)));
        let goal = match (text.as_str(), kind) {
            ("view-change", _) => Goal::Milestone(MilestoneKind::Votes),
            ("truncation", _) => Goal::Milestone(MilestoneKind::Truncation),
            ("violation", _) => Goal::Violation,
            // `commit` and `reply` are conditions as well as message types.
            (name, Some(kind)) if !matches!(name, "commit" | "reply") => Goal::Message(kind),
            _ => Goal::Condition(GroupCondition::for_cluster(&text, self.run.cluster)?),
        };
        Ok(Until {
            goal,
            group: self.selected_group(),
            baseline: Baseline::capture(&self.simulator),
        })
    }

    /// Advances at most `ticks_max` ticks, and stops at the end of the first that reaches the goal. A
    /// condition that holds already is reached at once. Only recorded events are found.
    pub fn advance_towards(&mut self, until: &Until, ticks_max: u32) -> Option<Reached> {
        let mut next = self.event_count();
        let mut event = None;
        let is_reached = self.run_until(ticks_max, |sim| {
            if let Goal::Condition(awaited) = until.goal {
                return sim.holds(awaited, until);
            }
            event = sim.find_event(until, next);
            next = sim.event_count();
            event.is_some()
        });
        is_reached.then(|| Reached {
            row: event.and_then(|number| self.event_log(number, 1).pop()),
        })
    }

    fn holds(&self, awaited: GroupCondition, until: &Until) -> bool {
        let Until {
            group, baseline, ..
        } = until;
        if awaited.group.is_some() || !self.simulator.group_ids().contains(group) {
            return awaited.holds(&self.simulator, baseline);
        }
        let since = baseline.since(*group);
        awaited.condition.holds(*group, &self.simulator, &since)
    }

    /// Returns the number of the first event from `first` on that reaches the goal.
    fn find_event(&self, until: &Until, first: u64) -> Option<u64> {
        let record = self.record();
        if let Goal::Milestone(kind) = until.goal {
            let mut milestones = record.recorder().milestones().since(first);
            let found = milestones.find(|it| it.kind == kind && it.group == until.group);
            return found.map(|it| it.number);
        }
        let is_goal = |event: &&Event| match (&event.kind, until.goal) {
            (EventKind::Sent { frame, .. }, Goal::Message(kind)) => {
                frame.group == until.group && frame.message.kind() == kind
            }
            (EventKind::Violated(_), Goal::Violation) => true,
            _ => false,
        };
        let events = record.recorder().events().iter().rev();
        let new = events.take_while(|event| event.number >= first);
        new.filter(is_goal).last().map(|event| event.number)
    }
}

/// Accepts what people type or copy from a script: `R1 primary`, `` `when-r1-primary` ``.
pub(crate) fn normalize_condition(text: &str) -> String {
    let mut normal = String::new();
    for character in text.chars() {
        match character {
            '`' | '"' | '\'' | '“' | '”' => {}
            _ if character.is_whitespace() || "-_–‑".contains(character) => {
                if !normal.is_empty() && !normal.ends_with('-') {
                    normal.push('-');
                }
            }
            'i' | 'I' if normal.ends_with("violation-") => normal.push('I'),
            _ => normal.push(character.to_ascii_lowercase()),
        }
    }
    let text = normal.trim_end_matches('-');
    let bare = text.strip_prefix("when-").or(text.strip_prefix("expect-"));
    bare.unwrap_or(text).to_owned()
}

#[cfg(test)]
mod tests {
    use crate::run::Simulation;
    use crate::testing::{hashes, simulate};

    /// Runs in short slices, as the page does. Returns the tick and the event's text.
    fn reach(sim: &mut Simulation, goal: &str) -> Option<(u64, String)> {
        let until = sim.until(goal).expect("the goal is valid");
        let reached = (0..200).find_map(|_| sim.advance_towards(&until, 7))?;
        let text = reached.row.map(|row| row.text).unwrap_or_default();
        Some((sim.now().0, text))
    }

    #[test]
    fn goals_are_reached_in_the_order_of_a_failover_and_change_no_hash() {
        let url = "v=1&act=100.crash.0";
        let mut sim = simulate(url, 150);
        let mut before = 150;
        for goal in [
            "StartViewChange",
            "view change",
            "sent-DoViewChange",
            " `when-R1 primary` ",
            "commit",
        ] {
            let (tick, _) = reach(&mut sim, goal).expect(goal);
            assert!(tick > before, "{goal} at {tick}");
            before = tick;
        }
        assert_eq!(hashes(&sim), hashes(&simulate(url, before as u32)));
        assert_eq!(reach(&mut sim, "r1-primary"), Some((before, String::new())));
    }

    #[test]
    fn the_next_view_change_is_not_another_replica_joining_this_one() {
        let mut sim = simulate("v=1&act=100.crash.0", 150);
        assert!(reach(&mut sim, "view-change").is_some());
        assert_eq!(reach(&mut sim, "view-change"), None);
    }

    #[test]
    fn a_condition_is_about_the_selected_group() {
        let mut sim = simulate("v=1&load=0&act=200.write.c0.meta", 100);
        sim.select_group("meta").expect("the group exists");
        assert!(reach(&mut sim, "commit").is_some());
        assert_eq!(reach(&mut sim, "commit.g0"), None);
    }

    #[test]
    fn a_truncation_is_found() {
        let acts = "100.write.c0_200.cut.0-12_201.write.c0.to0_300.cut.c0-12_1000.heal";
        let mut sim = simulate(&format!("v=1&load=0&act={acts}"), 150);
        let (tick, text) = reach(&mut sim, "truncation").expect("R0 drops its op");
        assert!(tick >= 1_000 && text.contains("op"), "{tick}: {text}");
    }

    #[test]
    fn bad_goals_are_errors() {
        let sim = simulate("v=1", 1);
        assert!(sim.until("Violation i4").is_ok());
        for goal in ["", "r7-up", "primry", "sent-Nothing"] {
            assert!(sim.until(goal).is_err(), "{goal}");
        }
    }
}
