//! What to do next. A move is the actions of one tick. Each attempt favours a few of the tools and
//! one replica, so that its faults compound instead of scattering.

use vsr::ids::{ClientId, Process, ReplicaId, Tick};
use vsr::kind::{KindSet, MessageKind};

use super::trial::Trial;
use super::waits::watched_group;
use crate::fuzz::actions::{Aim, Sampler, draw_aimed_action, undo};
use crate::process_set::ProcessSet;
use crate::scenario::challenge::Tools;
use crate::scenario::{Action, Links, MessageText, Needs, Run, TimedAction, Tool, Verb};

/// How often to draw again when a move is impossible, forbidden or over budget.
const DRAWS_MAX: u32 = 16;

/// The message types of normal operation and view changes.
const COMMON_KINDS: [MessageKind; 8] = [
    MessageKind::Prepare,
    MessageKind::Prepare,
    MessageKind::PrepareOk,
    MessageKind::Reply,
    MessageKind::Commit,
    MessageKind::StartViewChange,
    MessageKind::DoViewChange,
    MessageKind::StartView,
];

pub(super) struct Moves {
    /// The allowed tools, each repeated by its weight.
    tools: Vec<&'static str>,
    last_tool: Option<&'static str>,
    repeat_percent: u32,
    undo_percent: u32,
    /// The chance that a process or disk fault hits several replicas at once, as a power cut does.
    together_percent: u32,
    /// The replica that most faults hit, besides the primary.
    target: u8,
    target_percent: u32,
}

impl Moves {
    pub(super) fn new(trial: &Trial<'_>, sampler: &mut Sampler) -> Self {
        let mut tools = Vec::new();
        for &tool in trial.search.terms.tools.names() {
            tools.extend(std::iter::repeat_n(tool, sampler.one_of([0, 2, 2, 2, 6])));
        }
        if tools.is_empty() {
            tools.extend(trial.search.terms.tools.names());
        }
        let any = sampler
            .pick(0..trial.sim.run().cluster.replicas)
            .unwrap_or(0);
        let latest = trial.actions().last().map(|it| it.action.verb);
        let latest = latest
            .and_then(Verb::victim)
            .filter(|_| sampler.percent(60));
        Self {
            tools,
            last_tool: None,
            repeat_percent: sampler.one_of([0, 0, 20, 60]),
            undo_percent: sampler.one_of([0, 10, 30]),
            together_percent: sampler.one_of([0, 0, 20, 70]),
            target: latest.map_or(any, |replica| replica.0),
            target_percent: sampler.one_of([0, 40, 40, 80]),
        }
    }

    /// Schedules a move for the next tick. Returns false if no possible move was drawn.
    pub(super) fn play(&mut self, trial: &mut Trial<'_>, sampler: &mut Sampler) -> bool {
        let (search, tick) = (trial.search, Tick(trial.now() + 1));
        let left = trial.budget_left();
        for _ in 0..DRAWS_MAX {
            let actions = self.draw(trial, sampler).unwrap_or_default();
            let timed = actions.iter().map(|&action| TimedAction { tick, action });
            let timed: Vec<TimedAction> = timed.collect();
            if left.is_some_and(|left| search.cost(&timed) > left)
                || !search.uses_allowed_tools(&timed)
            {
                continue;
            }
            let mut is_played = false;
            for action in actions {
                is_played |= trial.sim.apply(action).is_ok();
            }
            if is_played {
                return true;
            }
        }
        false
    }

    fn draw(&mut self, trial: &Trial<'_>, sampler: &mut Sampler) -> Option<Vec<Action>> {
        let simulator = trial.sim.simulator();
        let done = trial.actions().iter().rev();
        let mut undos = done.filter_map(|timed| undo(timed.action, &trial.search.past).pop());
        if sampler.percent(self.undo_percent) {
            return Some(vec![undos.nth(sampler.one_of([0, 0, 1, 2]))?]);
        }
        let repeated = self.last_tool.take();
        let repeated = repeated.filter(|_| sampler.percent(self.repeat_percent));
        let tool = repeated.or(sampler.pick(&self.tools).copied())?;
        self.last_tool = Some(tool);
        if tool == "heal" {
            return Some(
                simulator
                    .healing_verbs()
                    .into_iter()
                    .map(Action::of)
                    .collect(),
            );
        }
        let mut rows = Vec::new();
        for (row, name) in Verb::row_names().enumerate() {
            let weight = match name {
                _ if !Tools::covers(tool, name) => 0,
                "cut" | "send" => 6,
                "mute" | "pause" | "hold" => 3,
                _ => 1,
            };
            rows.extend(std::iter::repeat_n(row, weight));
        }
        let aim = self.aim(tool, trial, sampler)?;
        let row = *sampler.pick(&rows)?;
        let action = draw_aimed_action(row, aim, simulator, sampler)?;
        Some(match action.verb {
            // Replacing a partition costs no more than adding one.
            Verb::Cut(_) | Verb::Mute(_) if sampler.percent(40) => {
                let joins = undos.filter(|it| matches!(it.verb, Verb::Join(_)));
                joins.take(3).chain([action]).collect()
            }
            // It takes many writes to fill a pipeline, a repair request or the WAL.
            Verb::Send(client, _) if sampler.percent(25) => {
                let most = trial.actions_left().map_or(48, |left| left.clamp(1, 48));
                let count = sampler.log_uniform(1..=u32::try_from(most).ok()?) as usize;
                let mut sends = Vec::new();
                for queued in 0..count {
                    let verb = Verb::Send(client, message_text(trial.sim.run(), queued)?);
                    sends.push(Action { verb, ..action });
                }
                sends
            }
            verb if verb.victim().is_some() && sampler.percent(self.together_percent) => {
                let mut actions = vec![action];
                let share = sampler.one_of([60, 100]);
                for replica in (0..trial.sim.run().cluster.replicas).map(ReplicaId) {
                    if replica != aim.replica
                        && suits(tool, replica, trial)
                        && sampler.percent(share)
                    {
                        let aim = Aim { replica, ..aim };
                        actions.extend(draw_aimed_action(row, aim, simulator, sampler));
                    }
                }
                actions
            }
            _ => vec![action],
        })
    }

    fn aim(&self, tool: &str, trial: &Trial<'_>, sampler: &mut Sampler) -> Option<Aim> {
        let (sim, search) = (&trial.sim, trial.search);
        let cluster = sim.run().cluster;
        let candidates = (0..cluster.replicas).filter(|&id| suits(tool, ReplicaId(id), trial));
        let mut candidates: Vec<u8> = candidates.collect();
        // A fault on a spare matters only if a later move makes it a member.
        let needed = sim.needed_replicas();
        let is_needed = |id: &u8| needed.contains(ReplicaId(*id));
        if !search.terms.tools.allows(Verb::Members(needed)) && candidates.iter().any(is_needed) {
            candidates.retain(is_needed);
        }
        let primaries = sim
            .replicas_in(watched_group(trial))
            .filter(|it| it.is_primary);
        let primary = primaries.max_by_key(|it| it.view).map(|it| it.id.0);
        let favourite = match sampler.percent(self.target_percent) {
            true => Some(self.target),
            false => primary.filter(|_| sampler.percent(40)),
        };
        let favourite = favourite.filter(|id| candidates.contains(id));
        let replica = ReplicaId(favourite.or(sampler.pick(candidates))?);
        let kinds = match sampler.percent(75) {
            true => KindSet::from_iter([sampler.one_of(COMMON_KINDS)]),
            false => sampler.subset(MessageKind::ALL, 25),
        };
        let number = match tool {
            "load" => sampler.one_of([0, 20_000, 200_000, 1_000_000]),
            "slow" => sampler.one_of([1, 10, 100, 1_000, 1_000]),
            "clog" if sampler.percent(50) => 0,
            _ => sampler.log_uniform(1..=search.round_ticks),
        };
        Some(Aim {
            group: search.group,
            replica,
            links: draw_links(replica, (cluster.replicas, cluster.clients), tool, sampler)?,
            kinds,
            number,
            text: message_text(sim.run(), 0),
        })
    }
}

/// Whether a replica is running or down, as the tool needs it to be.
fn suits(tool: &str, replica: ReplicaId, trial: &Trial<'_>) -> bool {
    let node = &trial.sim.simulator().nodes()[usize::from(replica.0)];
    let found = Tool::ALL.iter().find(|it| Tools::covers(tool, it.name));
    match found.map(|it| it.needs) {
        Some(Needs::Down) => !node.up,
        Some(Needs::Power) => node.up || node.is_killed(),
        Some(Needs::Running) => node.up,
        Some(Needs::Disk | Needs::Clock | Needs::Link) | None => true,
    }
}

/// A text that tells a write from those of the run, and from `queued` more that come before it.
pub(super) fn message_text(run: &Run, queued: usize) -> Option<MessageText> {
    let actions = run.acts.iter();
    let sends = actions.filter(|it| matches!(it.action.verb, Verb::Send(..)));
    MessageText::new(&format!("w{}", sends.count() + queued + 1))
}

/// Draws links that `replica` is at one end of: a single one, or all between two sides.
fn draw_links(
    replica: ReplicaId,
    (replicas, clients): (u8, u8),
    tool: &str,
    sampler: &mut Sampler,
) -> Option<Links> {
    let others = (0..replicas).map(ReplicaId).filter(|&it| it != replica);
    let mut others: Vec<Process> = others.map(Process::Replica).collect();
    let clients = (0..clients).map(|id| Process::Client(ClientId(id)));
    let mut sides = [ProcessSet::default(); 2];
    sides[0].insert(Process::Replica(replica));
    if others.is_empty() || sampler.percent(if tool == "partition" { 15 } else { 45 }) {
        if others.is_empty() || sampler.percent(40) {
            others.extend(clients);
        }
        sides[1].insert(sampler.pick(others)?);
    } else {
        let most = u32::from(replicas) - 2;
        let companions = sampler.uniform(0..=most) * u32::from(sampler.percent(70));
        for _ in 0..companions {
            let index = sampler.pick(0..others.len())?;
            sides[0].insert(others.swap_remove(index));
        }
        sides[1] = others.into_iter().collect();
        // A client on neither side reaches every replica.
        if sampler.percent(50) {
            for client in clients {
                if let Some(side) = sides.get_mut(sampler.one_of([0, 0, 1, 2])) {
                    side.insert(client);
                }
            }
        }
    }
    let [near, far] = sides;
    let both = near.iter().chain(far.iter()).collect();
    let is_two_way = near.len() + far.len() == 2 && !matches!(tool, "partition" | "one-way");
    let (from, to) = match sampler.uniform(0..=2) {
        0 if is_two_way => (both, both),
        _ if sampler.percent(50) => (far, near),
        _ => (near, far),
    };
    Some(Links { from, to })
}
