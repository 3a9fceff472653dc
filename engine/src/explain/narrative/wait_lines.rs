//! The lines between the steps, which say what the time was spent on.

use std::ops::Range;

use super::types::WaitPartKind;
use super::waits::{LONG_TICKS, Stretch};
use crate::ids::Tick;
use crate::scenario::duration::duration_text;
use crate::trace::labels::count;

/// Spells without a primary are one wait if they are at most this far apart, or from the step that ends them.
const GAP_TICKS_MAX: u64 = 60;

/// Brief spells of one kind get a line if together they take this fraction of the time between two steps.
const SHARE_DIVISOR: u64 = 5;

/// Adjacent stretches of one kind and view, whether or not the subject's client waited in them.
pub(super) struct Spell<'a> {
    ticks: Range<Tick>,
    has_client: bool,
    client_drops: u64,
    kind: WaitPartKind,
    longest: &'a Stretch,
}

impl Spell<'_> {
    fn length(&self) -> u64 {
        self.ticks.end.0 - self.ticks.start.0
    }
}

pub(super) fn spells(stretches: &[Stretch]) -> Vec<Spell<'_>> {
    let mut spells: Vec<Spell> = Vec::new();
    for stretch in stretches {
        let (kind, has_client) = (stretch.kind(), stretch.client.is_some());
        let continues = |it: &&mut Spell| {
            (it.ticks.end, it.kind, it.longest.obstacle.view)
                == (stretch.ticks.start, kind, stretch.obstacle.view)
        };
        match spells.last_mut().filter(continues) {
            Some(spell) => {
                spell.ticks.end = stretch.ticks.end;
                spell.has_client |= has_client;
                spell.client_drops += stretch.client_drops;
                if stretch.length() > spell.longest.length() {
                    spell.longest = stretch;
                }
            }
            None => spells.push(Spell {
                ticks: stretch.ticks.clone(),
                has_client,
                client_drops: stretch.client_drops,
                kind,
                longest: stretch,
            }),
        }
    }
    spells
}

/// The spells that ended since the previous step: those of the subject's wait, and those that led up to this step.
fn spells_before<'a>(
    spells: &'a [Spell<'a>],
    previous: Option<Tick>,
    tick: Tick,
) -> Vec<&'a Spell<'a>> {
    let ended = spells
        .iter()
        .filter(|it| Some(it.ticks.end) > previous && it.ticks.end <= tick);
    let (mut found, mut reaches) = (Vec::new(), previous.and(Some(tick)));
    for spell in ended.rev() {
        reaches = reaches
            .filter(|it| spell.ticks.end.0 + GAP_TICKS_MAX >= it.0)
            .and(Some(spell.ticks.start));
        if spell.has_client || reaches.is_some() {
            found.insert(0, spell);
        }
    }
    found
}

/// One line for each kind of spell that took over a second between two steps, in the words of its longest.
pub(super) fn between(spells: &[Spell], previous: Option<Tick>, tick: Tick) -> Vec<String> {
    let spells = spells_before(spells, previous, tick);
    let total: u64 = spells.iter().map(|it| it.length()).sum();
    let mut lines = Vec::new();
    for (index, first) in spells.iter().enumerate() {
        let alike = || spells.iter().filter(|it| it.kind == first.kind);
        let ticks: u64 = alike().map(|it| it.length()).sum();
        let longest = alike().rev().max_by_key(|it| it.length()).unwrap_or(first);
        let is_long =
            longest.length() > LONG_TICKS || ticks > LONG_TICKS.max(total / SHARE_DIVISOR);
        if !is_long || spells[..index].iter().any(|it| it.kind == first.kind) {
            continue;
        }
        let text = longest.longest.text();
        let is_mixed = alike().any(|it| {
            it.longest.obstacle.view != longest.longest.obstacle.view
                && it.length() > LONG_TICKS / 2
        });
        let mut line = match is_mixed {
            true => {
                let [own, rest] = [longest.length(), ticks - longest.length()].map(duration_text);
                format!("For {own}, {text}. Other such waits took {rest}.")
            }
            false => format!("For {}, {text}.", duration_text(ticks)),
        };
        let drops: u64 = spells.iter().map(|it| it.client_drops).sum();
        if first.kind == WaitPartKind::RetryTimeout && drops > 0 {
            line += &format!(
                " The network dropped {} to or from it.",
                count(drops, "packet")
            );
        }
        lines.push(line);
    }
    lines
}
