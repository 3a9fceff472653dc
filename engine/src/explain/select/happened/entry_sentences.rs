//! What became of the subject's log entries, and of their rivals.

use vsr::ReplicaSet;
use vsr::written::RuleName;

use super::candidate::{Candidate, Findings, Rank, merged};
use super::follow::Commit;
use super::subject::FollowedEntry;
use super::types::SentenceKind;
use super::waits::LONG_TICKS;
use crate::explain::words::Words;
use crate::sim::roles::Role;
use crate::trace::labels::count;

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
            let (primary, op) = (entry.primary, entry.op);
            let sent = self.subject.request(self.survey).and_then(|it| it.sent);
            let answered = self
                .subject
                .request(self.survey)
                .and_then(|it| Some(it.answer?.at.tick));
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
                false if entry.at.tick > self.outcome_at() => {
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
            let has_spread = self
                .follow
                .copies
                .iter()
                .any(|it| it.0 == index && it.2.tick <= end);
            let is_alone = !has_spread
                && end.0 > entry.at.tick.0 + LONG_TICKS
                && self.follow.histories.len() > 1;
            let alone = match (is_alone, next_view) {
                (false, _) => String::new(),
                (true, None) if self.follow.copies.iter().all(|it| it.0 != index) => {
                    ", and no backup got it".into()
                }
                (true, _) => format!(", and no backup got it in view {}", entry.view),
            };
            let text = format!("R{primary} stored {what} as op {op}{alone}");
            candidates.push(Candidate::of_event(
                SentenceKind::Prepare,
                rank,
                entry.at,
                text,
            ));
        }
    }

    /// The backups that received an entry of the subject before its client had a reply.
    fn copies(&self) -> Vec<Candidate> {
        let entries = &self.follow.followed.entries;
        let answer = self.subject.request(self.survey).and_then(|it| it.answer);
        let end = answer.map_or(self.outcome_at(), |it| it.at.tick);
        let copies = self
            .follow
            .copies
            .iter()
            .filter(|it| !entries[it.0].is_rival && it.2.tick <= end);
        let candidates = copies.map(|&(index, by, at)| {
            let verb = format!("received op {}", entries[index].entry.op);
            Candidate {
                events: vec![at.event],
                ..Candidate::new(
                    SentenceKind::Replicate,
                    Rank::Background,
                    at.tick,
                    Words::about(ReplicaSet::one(by), &verb),
                )
            }
        });
        merged(candidates.collect())
    }

    fn tell_commits(&self, candidates: &mut Vec<Candidate>) {
        let answer = self.subject.request(self.survey).and_then(|it| it.answer);
        let mut executions = 0;
        for commit in &self.follow.commits {
            let FollowedEntry {
                entry,
                name,
                is_rival,
                ..
            } = &self.follow.followed.entries[commit.entry];
            executions += u32::from(!is_rival && commit.has_effect);
            let is_answered =
                answer.is_some_and(|it| it.at.tick.0 <= commit.at.tick.0 + LONG_TICKS);
            let (by, op) = (commit.by, entry.op);
            // Only a disabled rule lets a backup be the first.
            let is_backup = self.follow.histories[usize::from(by.0)]
                .at(commit.at.tick)
                .role
                == Role::Backup;
            let acks = if is_backup || self.replica_count() == 1 {
                String::new()
            } else {
                acks_clause(commit)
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
                    format!("R{by}, a backup, executed {name} as op {op}"),
                )
            } else if *is_rival {
                (
                    self.rank(Rank::Relevant, Rank::Background),
                    format!("{committed} {name} as op {op}{acks}"),
                )
            } else if executions > 2 && commit.has_effect {
                continue;
            } else if executions == 2 && commit.has_effect {
                (
                    Rank::Essential,
                    format!(
                        "{}R{by} executed {name} a second time, as op {op}",
                        under(RuleName::NewRequest)
                    ),
                )
            } else if !commit.has_effect {
                (
                    Rank::Useful,
                    format!(
                        "R{by} committed op {op}, and skipped it as a duplicate or for its ended session"
                    ),
                )
            } else if by != entry.primary {
                let is_first = self
                    .own_entries()
                    .next()
                    .is_some_and(|it| it.entry.checksum == entry.checksum);
                let which = if is_first {
                    "the first attempt"
                } else {
                    "the retry"
                };
                (
                    Rank::Decisive,
                    format!("{committed} op {op}, {which}{acks}"),
                )
            } else if is_answered && self.subject.harm.is_none() {
                (
                    if self.follows_write() {
                        Rank::Relevant
                    } else {
                        Rank::Background
                    },
                    format!("{committed} op {op}{acks}"),
                )
            } else {
                let rank = if is_answered || answer.is_none() {
                    Rank::Useful
                } else {
                    Rank::Relevant
                };
                (rank, format!("{committed} op {op}{acks}"))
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

    fn lost_copies(&self) -> Vec<Candidate> {
        let (entries, outcome) = (&self.follow.followed.entries, self.outcome_at());
        let mut losses = Vec::new();
        for (id, history) in self.histories() {
            for (tick, before, after) in history.changes() {
                let lost = before
                    .held
                    .map(|it| it.0)
                    .filter(|&it| !entries[it].is_rival || self.subject.is_compared);
                let Some(index) = lost.filter(|&it| after.held.is_none_or(|held| held.0 != it))
                else {
                    continue;
                };
                let truncation = self
                    .follow
                    .truncations
                    .iter()
                    .find(|it| (it.0, it.1, it.2.tick) == (index, id, tick));
                let (name, op) = (&entries[index].name, entries[index].entry.op);
                let of_copy = |verb: &str| {
                    Words::about(ReplicaSet::one(id), verb).followed_by(&format!(" of {name}"))
                };
                let mut incidents = self.survey.faults.incidents.iter();
                let is_disk_damaged = incidents.any(|it| {
                    it.fault.is_none() && (entries[index].entry.at.tick..=tick).contains(&it.from)
                });
                let words = match (truncation, after.role) {
                    (Some(_), _) if entries[index].is_rival => {
                        of_copy("truncated {its copy}").followed_by(&format!(" at op {op}"))
                    }
                    (Some(_), _)
                        if self.own_entries().any(|it| {
                            it.entry.at.tick <= tick
                                && it.entry.at.event > entries[index].entry.at.event
                        }) =>
                    {
                        of_copy("truncated {its copy}").followed_by(&format!(
                            " from view {}, which the retry had replaced",
                            entries[index].entry.view
                        ))
                    }
                    (Some(_), _) => of_copy("truncated {its copy}"),
                    (None, _) if entries[index].is_rival => continue,
                    (None, _) if after.held.is_some_and(|it| !entries[it.0].is_rival) => continue,
                    (None, Role::Down) if before.role != Role::Down && !is_disk_damaged => {
                        let is_synced = self
                            .follow
                            .fsyncs
                            .iter()
                            .any(|it| (it.0, it.1) == (index, id) && it.2 <= tick);
                        let when = if is_synced {
                            ", although the fsync had returned"
                        } else {
                            ", which was not yet fsynced"
                        };
                        of_copy("lost {its copy}").followed_by(when)
                    }
                    (None, _) => of_copy("no longer had {its copy}"),
                };
                let rank = match tick <= outcome {
                    true => self.rank(Rank::Relevant, Rank::Scripted),
                    false if self.subject.is_compared => Rank::Relevant,
                    false if self.survey.has_random_faults() => continue,
                    false => Rank::Useful,
                };
                let mut candidate = Candidate::new(SentenceKind::CopyLost, rank, tick, words);
                candidate.events.extend(truncation.map(|it| it.2.event));
                losses.push(candidate.weighing(tick.0));
            }
        }
        merged(losses)
    }
}

fn acks_clause(commit: &Commit) -> String {
    let senders: Option<ReplicaSet> = commit.acks.iter().copied().collect();
    match senders {
        None => format!(", counting {}", count(commit.acks.len() as u64, "ack")),
        Some(senders) if senders.is_empty() => String::new(),
        Some(senders) if senders == ReplicaSet::one(commit.by) => ", with only its own ack".into(),
        Some(senders) if senders.len() == 1 => format!(", with only the ack of {senders}"),
        Some(senders) => format!(", with acks from {senders}"),
    }
}
