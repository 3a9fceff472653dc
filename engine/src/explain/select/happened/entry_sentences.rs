//! What became of the subject's log entries, and of their rivals.

use vsr::ReplicaSet;
use vsr::ids::Tick;
use vsr::written::RuleName;

use super::candidate::{Candidate, Findings, Rank, merged};
use super::follow::EntryFact;
use super::subject::FollowedEntry;
use super::types::SentenceKind;
use crate::explain::index::LONG_TICKS;
use crate::explain::index::entries::Did;
use crate::explain::words::Words;
use crate::explain::words::entries;
use crate::sim::roles::Role;

impl Findings<'_> {
    pub(super) fn entry_sentences(&self) -> Vec<Candidate> {
        let mut candidates = self.lost_copies();
        self.tell_entries(&mut candidates);
        candidates.extend(self.copies());
        candidates.extend(self.recovered_copies());
        self.tell_commits(&mut candidates);
        candidates
    }

    fn tell_entries(&self, candidates: &mut Vec<Candidate>) {
        let mut is_first = true;
        for (index, followed) in self.follow.followed.entries.iter().enumerate() {
            let (entry, name) = (followed.entry, &followed.name);
            let primary = entry.primary;
            let sent = self.subject.request(self.survey).and_then(|it| it.sent);
            let answered = self.answer().map(|it| it.at.tick);
            let attempts = self
                .subject
                .request(self.survey)
                .map_or(0, |it| it.attempts);
            let (rank, what) = match followed.is_rival {
                true if is_first => (self.rank(Rank::Relevant, Rank::Background), name.clone()),
                true => (
                    self.rank(Rank::Relevant, Rank::Background),
                    format!("another entry, {name},"),
                ),
                false if sent.is_none() => (Rank::Background, name.clone()),
                false if !is_first && answered.is_some_and(|it| it < entry.at.tick) => (
                    self.rank(Rank::Decisive, Rank::Background),
                    format!("a late duplicate of {name}"),
                ),
                false if !is_first && attempts == 1 => (
                    self.rank(Rank::Decisive, Rank::Background),
                    format!("a duplicate of {name}"),
                ),
                false if !is_first && entry.at.tick > self.outcome_at() => {
                    (Rank::Background, format!("a retry of {name}"))
                }
                false if !is_first => (Rank::Decisive, format!("a retry of {name}")),
                false => (self.rank(Rank::Decisive, Rank::Relevant), name.clone()),
            };
            is_first &= followed.is_rival;
            let next_view = self
                .views()
                .find(|it| it.tick > entry.at.tick && it.view > entry.view);
            let end = next_view
                .map_or(self.horizon, |it| it.tick)
                .min(self.horizon);
            let copies = Vec::from_iter(self.received().filter(|it| it.entry == index));
            // A backup that has not learnt of the next view can still store it.
            let has_spread = copies.iter().any(|it| {
                let history = &self.follow.histories[usize::from(it.by.0)];
                it.at.tick <= end || history.at(it.at.tick).view == entry.view
            });
            let is_alone = !has_spread
                && end.0 > entry.at.tick.0 + LONG_TICKS
                && self.follow.histories.len() > 1;
            let alone = match (is_alone, next_view) {
                (false, _) => String::new(),
                (true, None) if copies.is_empty() => ", and no backup stored it".into(),
                (true, _) => format!(", and no backup stored it in view {}", entry.view),
            };
            let text = entries::stored(primary, &what, &followed.op_name()) + &alone;
            candidates.push(Candidate::of_event(
                SentenceKind::Prepare,
                rank,
                entry.at,
                text,
            ));
        }
    }

    fn received(&self) -> impl Iterator<Item = EntryFact<'_>> {
        self.follow
            .entry_facts()
            .into_iter()
            .filter(|it| matches!(it.fact.did, Did::Received { .. }))
    }

    fn words_of(&self, it: EntryFact, name: &str) -> Words {
        let op = self.follow.followed.entries[it.entry].entry.op;
        entries::fact(&self.follow.sim, op, None, it.fact, name)
    }

    /// The backups that received an entry of the subject before its client had a reply.
    fn copies(&self) -> Vec<Candidate> {
        let entries = &self.follow.followed.entries;
        let answer = self.answer();
        let end = answer.map_or(self.outcome_at(), |it| it.at.tick);
        let copies = self
            .received()
            .filter(|it| !entries[it.entry].is_rival && it.at.tick <= end);
        let candidates = copies.map(|it| {
            let words = self.words_of(it, &entries[it.entry].op_name());
            Candidate {
                events: vec![it.at.event],
                ..Candidate::new(SentenceKind::Replicate, Rank::Background, it.at.tick, words)
            }
        });
        merged(candidates.collect())
    }

    fn tell_commits(&self, candidates: &mut Vec<Candidate>) {
        let answer = self.answer();
        let mut executions = 0;
        for commit in self.follow.commits() {
            let FollowedEntry {
                entry,
                name,
                is_rival,
                ..
            } = &self.follow.followed.entries[commit.entry];
            executions += u32::from(!is_rival && commit.has_effect);
            let is_answered =
                answer.is_some_and(|it| it.at.tick.0 <= commit.at.tick.0 + LONG_TICKS);
            let (by, op) = (
                commit.by,
                self.follow.followed.entries[commit.entry].op_name(),
            );
            // Only a disabled rule lets a backup be the first.
            let is_backup = self.follow.histories[usize::from(by.0)]
                .at(commit.at.tick)
                .role
                == Role::Backup;
            let acks = if is_backup || self.replica_count() == 1 {
                String::new()
            } else {
                entries::with_acks(by, commit.acks)
            };
            let written = &self.survey.sim.run().written;
            // Of several written rules, the one that made this decision may well be right.
            let under = |rule| {
                if written.has(rule) && written.iter().count() == 1 {
                    "by the written rule, "
                } else {
                    ""
                }
            };
            let committed = format!("{}R{by} committed", under(RuleName::Commit));
            let (rank, text) = if is_backup && commit.has_effect {
                (
                    self.rank(Rank::Decisive, Rank::Useful),
                    format!("R{by}, a backup, executed {name} as {op}"),
                )
            } else if *is_rival {
                (
                    self.rank(Rank::Relevant, Rank::Background),
                    format!("{committed} {name} as {op}{acks}"),
                )
            } else if executions > 2 && commit.has_effect {
                continue;
            } else if executions == 2 && commit.has_effect {
                (
                    Rank::Essential,
                    format!(
                        "{}R{by} executed {name} a second time, as {op}",
                        under(RuleName::NewRequest)
                    ),
                )
            } else if !commit.has_effect {
                (
                    Rank::Useful,
                    format!(
                        "R{by} committed {op}, and skipped it as a duplicate or for its ended session"
                    ),
                )
            } else if by != entry.primary {
                (
                    Rank::Decisive,
                    format!(
                        "{committed} op {}, which R{} had stored in view {}{acks}",
                        entry.op, entry.primary, entry.view
                    ),
                )
            } else if is_answered && self.subject.harm.is_none() {
                (
                    if self.follows_write() {
                        Rank::Relevant
                    } else {
                        Rank::Background
                    },
                    format!("{committed} {op}{acks}"),
                )
            } else {
                let is_given_up = self
                    .subject
                    .request(self.survey)
                    .is_some_and(|it| it.abandoned.is_some());
                let rank = if is_given_up && self.follows_write() {
                    Rank::Decisive
                } else if is_answered || answer.is_none() {
                    Rank::Useful
                } else {
                    Rank::Relevant
                };
                match answer {
                    Some(_) => (rank, format!("{committed} {op}{acks}")),
                    None => (rank, format!("{committed} {name} as {op}{acks}")),
                }
            };
            candidates.push(Candidate::of_event(
                SentenceKind::Commit,
                rank,
                commit.at,
                text,
            ));
        }
    }

    /// A replica that restarts reads its log again, and only later learns how much of it is committed.
    fn recovered_copies(&self) -> Vec<Candidate> {
        let (entries, mut recoveries) = (&self.follow.followed.entries, Vec::new());
        for (id, history) in self.histories() {
            for (tick, before, after) in history.changes() {
                let Some((index, true)) = before.held else {
                    continue;
                };
                let is_booting = matches!(before.role, Role::Down | Role::Recovering);
                if is_booting && after.held == Some((index, false)) && !entries[index].is_rival {
                    let words = Words::about(ReplicaSet::one(id), "found {its copy}").followed_by(
                        &format!(
                            " of {} on disk, and had to learn again that it was committed",
                            entries[index].name
                        ),
                    );
                    let rank = if self.follows_write() {
                        self.rank(Rank::Background, Rank::Relevant)
                    } else {
                        Rank::Background
                    };
                    recoveries.push(Candidate::new(SentenceKind::Recovery, rank, tick, words));
                }
            }
        }
        merged(recoveries)
    }

    /// A copy is lost in a truncation, or in a crash or damage after which the disk lacks it.
    fn lost_copies(&self) -> Vec<Candidate> {
        let (followed, outcome) = (&self.follow.followed.entries, self.outcome_at());
        let mut losses: Vec<Candidate> = Vec::new();
        for it in self.follow.entry_facts() {
            let (tick, entry) = (it.at.tick, &followed[it.entry]);
            let history = &self.follow.histories[usize::from(it.by.0)];
            let holds = |tick| history.at(tick).held.is_some_and(|held| held.0 == it.entry);
            let words = match it.fact.did {
                Did::Truncated { had_copy: true } if entry.is_rival => {
                    self.subject.is_compared.then(|| {
                        self.words_of(it, &format!("{} at op {}", entry.name, entry.entry.op))
                    })
                }
                Did::Truncated { had_copy: true } => {
                    Some(self.words_of(it, &self.truncated_name(it)))
                }
                _ if entry.is_rival
                    || !holds(Tick(tick.0.saturating_sub(1)))
                    || history.at(tick).held.is_some() =>
                {
                    None
                }
                _ => entries::lost_copy(it.fact, &entry.name),
            };
            let rank = match tick <= outcome {
                true => self.rank(Rank::Relevant, Rank::Scripted),
                false if self.subject.is_compared => Rank::Relevant,
                false if self.survey.has_random_faults() => continue,
                false => Rank::Useful,
            };
            let Some(words) = words else {
                continue;
            };
            // Of a crash and a wipe in one tick, the later one left the disk without it.
            losses.pop_if(|last| {
                last.tick == tick
                    && last.words.replicas() == words.replicas()
                    && !matches!(it.fact.did, Did::Truncated { .. })
            });
            losses.push(
                Candidate {
                    events: vec![it.at.event],
                    ..Candidate::new(SentenceKind::CopyLost, rank, tick, words)
                }
                .weighing(tick.0),
            );
        }
        merged(losses)
    }

    /// Says which of the subject's entries it was, if there were several by then.
    fn truncated_name(&self, it: EntryFact) -> String {
        let FollowedEntry { entry, name, .. } = &self.follow.followed.entries[it.entry];
        match self
            .own_entries()
            .filter(|own| own.entry.at.event < it.at.event)
            .count()
        {
            1 => name.clone(),
            _ => format!("{name} from view {}, at op {}", entry.view, entry.op),
        }
    }
}
