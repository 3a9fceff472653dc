//! Draws the run strip in text, and tells the worst outage with its proved cause.

use std::time::{Duration, Instant};

use engine::Tick;
use engine::command::replay_command;
use engine::explain::proof::cause::OutageCard;
use engine::explain::proof::{PROOF_EVENTS, prove_worst};
use engine::explain::select::happened::WhatHappened;
use engine::explain::strip::{Role, Strip, StripRole, roles_near, strip};
use engine::fuzz::compare::duration_text;
use engine::run::Simulation;
use engine::scenario::decode;
use serde::Serialize;

use crate::args::Prove;
use crate::output::summary::row;

/// With its label, a lane fits 80 columns.
const COLUMNS: u32 = 66;
const TOO_LONG: &str = "The run is too long to tell the cause";
const LIFT_BUDGET: &str = "To lift their budget, add `--prove full`.";

/// The worst outage of a run.
#[derive(Debug)]
pub(crate) struct WorstOutage {
    card: OutageCard,
    /// For each cause, the share link of the run without it, unless that is too long to open.
    links: Vec<Option<String>>,
    note: Option<String>,
    /// The time that the replays took, unless they are turned off.
    pub(crate) wall: Option<Duration>,
}

/// A proved cause in `--json`.
#[derive(Serialize)]
struct CauseJson<'a> {
    faults: &'a str,
    proof: &'a str,
    link: Option<&'a str>,
}

impl WorstOutage {
    pub(crate) fn prove(sim: &Simulation, prove: Prove) -> Option<Self> {
        let began = Instant::now();
        let refusal = sim.copy_refusal();
        let events = match prove {
            _ if refusal.is_some() => 0,
            Prove::Off => 0,
            Prove::Quick => PROOF_EVENTS,
            Prove::Full => u64::MAX,
        };
        let card = prove_worst(sim, events)?;
        let run = decode(&sim.link()).ok()?;
        // Removing a fault from a story repeats the rest of its script in the link.
        let links = card.causes.iter().map(|it| it.removal.link(&run));
        Some(Self {
            links: Vec::from_iter(links.map(|link| decode(&link).is_ok().then_some(link))),
            note: match refusal.filter(|_| !is_complete(&card)) {
                Some(refusal) => Some(format!("Its cause cannot be proved: {refusal}.")),
                None => note(&card, prove),
            },
            wall: (prove != Prove::Off).then(|| began.elapsed()),
            card,
        })
    }

    /// The account's `reason`, in one line.
    pub(crate) fn line(&self) -> String {
        let rest = self.note.as_ref().map(|it| format!(" {it}"));
        self.card.text() + &rest.unwrap_or_default()
    }

    /// The same for the summary, with a row for each fact, unless `told` follows the same wait.
    pub(crate) fn rows(&self, told: Option<&WhatHappened>) -> String {
        let digits = self
            .card
            .facts
            .last()
            .map_or(0, |it| it.tick.to_string().len());
        let is_told = told.is_some_and(|told| {
            let request = told.request.as_ref();
            // Of the outages, the worst is the one that it chooses.
            told.subject.starts_with("outage.")
                || request.is_some_and(|it| it.from == self.card.from)
        });
        let facts = self.card.facts.iter().filter(|_| !is_told);
        let mut lines =
            Vec::from_iter(facts.map(|it| format!("tick {:>digits$}  {}", it.tick.0, it.text)));
        for (cause, link) in self.card.causes.iter().zip(&self.links) {
            lines.push(format!("Cause: {}. {}", cause.removal.label, cause.proof));
            let command = link.as_deref().map(replay_command);
            lines.extend(command.map(|it| format!("To see that run: {it}")));
        }
        lines.extend(self.note.clone());
        let labels = std::iter::once("reason").chain(std::iter::repeat(""));
        labels
            .zip(&lines)
            .map(|(label, text)| row(label, text))
            .collect()
    }

    pub(crate) fn json(&self) -> serde_json::Value {
        let causes = self.card.causes.iter().zip(&self.links);
        let causes = causes.map(|(cause, link)| CauseJson {
            faults: &cause.removal.label,
            proof: &cause.proof,
            link: link.as_deref(),
        });
        serde_json::json!({
            "from": self.card.from,
            "facts": self.card.facts,
            "causes": Vec::from_iter(causes),
            "is_complete": is_complete(&self.card),
        })
    }
}

fn is_complete(card: &OutageCard) -> bool {
    card.trial.is_none() && !card.is_forgotten
}

/// What to say unless the search has ended with a cause.
fn note(card: &OutageCard, prove: Prove) -> Option<String> {
    let has_cause = !card.causes.is_empty();
    match prove {
        Prove::Off if is_complete(card) => None,
        Prove::Off => Some("To prove its cause, replay this run with `--prove full`.".into()),
        _ if is_complete(card) => (!has_cause).then(|| "No replay showed a cause.".into()),
        Prove::Quick if has_cause => Some(format!(
            "The replays stopped early, so there may be other causes. {LIFT_BUDGET}"
        )),
        Prove::Quick => Some(format!(
            "{TOO_LONG}: the replays stopped early. {LIFT_BUDGET}"
        )),
        Prove::Full => {
            (!has_cause).then(|| format!("{TOO_LONG}: it has forgotten faults of that time."))
        }
    }
}

/// One row for the clients and for each replica. Empty if the run had neither a fault nor an outage.
pub(crate) fn lanes(sim: &Simulation) -> String {
    let it = strip(sim, Tick(0)..sim.now(), COLUMNS);
    if it.faults.is_empty() && it.outages.is_empty() {
        return String::new();
    }
    let mut clients = Lane::new(&it);
    for (tick, _) in strip(sim, Tick(0)..sim.now(), u32::MAX).replies {
        clients.paint(tick, Some(tick), '.');
    }
    // The strip lists only the longest outages. They are painted last, so that no brief one hides them.
    let mut waits = sim.outages();
    waits.sort_by_key(|wait| wait.ticks);
    for wait in waits {
        let is_brief = 2 * wait.ticks * u64::from(COLUMNS) < it.now.0;
        clients.paint(
            wait.from,
            Some(Tick(wait.from.0 + wait.ticks)),
            if is_brief { '+' } else { '#' },
        );
    }
    let mut rows = vec![("clients".to_owned(), clients)];
    let middle = |column| Tick((2 * column + 1) * it.now.0 / u64::from(2 * COLUMNS));
    let roles =
        Vec::from_iter((0..u64::from(COLUMNS)).map(|column| roles_near(sim, middle(column))));
    rows.extend((0..it.replicas).map(|id| (format!("R{id}"), replica_lane(&it, &roles, id))));
    if !it.brief_faults.is_empty() {
        let mut brief = Lane::new(&it);
        for &(tick, _) in &it.brief_faults {
            brief.paint(tick, Some(tick), ':');
        }
        rows.push(("brief".to_owned(), brief));
    }
    let is_used = |mark| rows.iter().any(|it| it.1.cells.contains(&mark));
    let key = KEY.iter().filter(|it| is_used(it.0));
    let key = Vec::from_iter(key.map(|(mark, meaning)| format!("{mark} {meaning}")));
    let width = COLUMNS as usize - 1;
    let mut text = row("time", &format!("0{:>width$}", duration_text(it.now.0)));
    for (label, lane) in &rows {
        text += &row(label, String::from_iter(&lane.cells).trim_end());
    }
    text + &row("key", &key.join("  "))
}

const KEY: [(char, &str); 12] = [
    ('.', "replies"),
    ('#', "outage"),
    ('+', "brief outages"),
    ('P', "primary"),
    ('p', "stale primary"),
    ('a', "abdicated"),
    ('-', "backup"),
    ('v', "view change"),
    ('r', "recovering"),
    ('x', "down"),
    ('!', "other fault"),
    (':', "brief faults"),
];

/// `roles` has those of every replica, by column.
fn replica_lane(strip: &Strip, roles: &[Vec<StripRole>], id: u8) -> Lane {
    let mut lane = Lane::new(strip);
    for (roles, cell) in roles.iter().zip(&mut lane.cells) {
        let Some(role) = roles.iter().find(|it| it.replica.0 == id) else {
            continue;
        };
        *cell = match role.role {
            Role::Primary => 'P',
            Role::StalePrimary => 'p',
            Role::Abdicated => 'a',
            Role::Backup => '-',
            Role::ViewChange => 'v',
            Role::Recovering => 'r',
            Role::Down => 'x',
            _ => ' ',
        };
    }
    let down = lane.cells.clone();
    let is_here =
        |it: &&engine::explain::strip::StripFault| it.replicas.iter().any(|it| it.0 == id);
    for fault in strip.faults.iter().filter(is_here) {
        lane.paint(
            fault.from,
            fault.until,
            if fault.is_down() { 'x' } else { '!' },
        );
    }
    // Another fault must not hide that the replica is down.
    for (cell, _) in lane.cells.iter_mut().zip(down).filter(|it| it.1 == 'x') {
        *cell = 'x';
    }
    lane
}

struct Lane {
    cells: Vec<char>,
    end: Tick,
}

impl Lane {
    fn new(strip: &Strip) -> Self {
        let (cells, end) = (vec![' '; COLUMNS as usize], strip.now);
        Self { cells, end }
    }

    /// Marks the columns whose middle is in the span, or else the one in which it begins.
    fn paint(&mut self, from: Tick, until: Option<Tick>, mark: char) {
        let count = self.cells.len();
        let halves = |tick: Tick| (2 * tick.0 * u64::from(COLUMNS) / self.end.0.max(1)) as usize;
        let (first, last) = (halves(from), halves(until.unwrap_or(self.end)));
        let covered = first.div_ceil(2).min(count)..last.div_ceil(2).min(count);
        match covered.is_empty() {
            true => self.cells[(first / 2).min(count - 1)] = mark,
            false => self.cells[covered].fill(mark),
        }
    }
}
