//! Reads a simulation's moments, and adds what their events do not say: the user's word, and whose logs were merged.

use vsr::ids::GroupId;
use vsr::machine::codec::pinned_text;

use super::Simulation;
use crate::sim::requests::TrackedRequest;
use crate::trace::moment::{Compared, Counted};
use crate::trace::{Context, Event, Moment, MomentKind};

/// Which moments to read.
#[derive(Clone, Debug, Default)]
pub struct MomentFilter {
    kinds: Vec<MomentKind>,
    has_milestones: bool,
    has_all_groups: bool,
}

impl MomentFilter {
    /// `names` are kinds or `milestone`, joined by commas. No name selects every moment. Returns `None` for an unknown one.
    #[must_use]
    pub fn parse(names: &str, has_all_groups: bool) -> Option<Self> {
        use serde::de::value::{Error, StrDeserializer};
        let mut filter = Self {
            has_all_groups,
            ..Self::default()
        };
        for name in names.split_terminator(',') {
            match name {
                "milestone" => filter.has_milestones = true,
                _ => filter.kinds.push(
                    serde::Deserialize::deserialize(StrDeserializer::<Error>::new(name)).ok()?,
                ),
            }
        }
        Some(filter)
    }

    fn has_kind(&self, kind: MomentKind) -> bool {
        self.kinds.contains(&kind) || self.kinds.is_empty() && !self.has_milestones
    }
}

impl Simulation {
    /// Up to `max` moments from event number `first` on. A violation belongs to every group.
    #[doc(hidden)]
    #[must_use]
    pub fn moments(&self, first: u64, max: usize, filter: &MomentFilter) -> Vec<Moment> {
        let (record, group) = (self.record(), self.selected_group());
        let (recorder, mut moments) = (record.recorder(), Vec::new());
        for event in recorder.events_from(first) {
            let Some(kind) = MomentKind::of(&event.kind) else {
                continue;
            };
            if moments.len() >= max {
                break;
            }
            if !(filter.has_all_groups || kind == MomentKind::Violation || event.concerns(group)) {
                continue;
            }
            if filter.has_kind(kind)
                || filter.has_milestones && recorder.milestones().of_event(event.number).is_some()
            {
                moments.push(self.moment(event));
            }
            for request in record.tracker.requests() {
                moments.extend(
                    self.consequence(request, event)
                        .filter(|it| filter.has_kind(it.kind)),
                );
            }
        }
        moments
    }

    /// The moment of a retained event.
    pub(crate) fn moment(&self, event: &Event) -> Moment {
        let (record, replica_count) = (self.record(), self.run.cluster.replicas);
        let recorder = record.recorder();
        let (events, place) = (recorder.events(), recorder.first_index_from(event.number));
        let context = Context {
            replica_count,
            events,
            place,
        };
        let mut moment = Moment::new(recorder.row(place, replica_count), &context);
        if let Some(milestone) = recorder.milestones().of_event(event.number) {
            (moment.milestone, moment.view) =
                (Some(milestone.kind), moment.view.or(milestone.view));
        }
        if let Some(request) = record
            .tracker
            .requests()
            .iter()
            .find(|it| it.is_subject_of(event))
        {
            moment.word = pinned_text(&request.body).map(str::to_owned);
            moment.by = request.by;
        }
        if let (MomentKind::Merge | MomentKind::StartView, Some(group)) =
            (moment.kind, moment.group)
        {
            self.add_merged_logs(&mut moment, group);
        }
        moment.describe(&context);
        moment
    }

    fn add_merged_logs(&self, moment: &mut Moment, group: GroupId) {
        let record = self.record();
        let mut changes = record
            .mechanisms(group)
            .into_iter()
            .flat_map(|it| &it.view_changes);
        // A primary that restarts collects logs again, and only its last attempt is remembered.
        let change = changes.find(|it| Some(it.view) == moment.view && it.tick <= moment.tick);
        if let Some(attempt) = change.and_then(|it| it.attempt.as_ref()) {
            moment.others = attempt.counted();
            let need = attempt
                .rules
                .mutations
                .weaken(attempt.quorums, attempt.replica_count)
                .view_change;
            moment.compared = Some(Compared::Tally {
                of: Counted::Logs,
                have: moment.others.len(),
                need,
            });
        }
    }

    /// What an event did to a scripted write without naming it: lose it, or discard its entry.
    pub(crate) fn consequence(&self, request: &TrackedRequest, event: &Event) -> Option<Moment> {
        let word = || pinned_text(&request.body);
        let name = || {
            format!(
                "C{}’s {}",
                request.client,
                word().map_or("write".into(), |word| format!("“{word}”"))
            )
        };
        let (kind, entry, title, text) = if let Some(entry) = request.discarded_in(event) {
            let title = format!("R{} truncated {} (op {})", entry.primary, name(), entry.op);
            let text = format!("{title}: a snapshot replaces its log.");
            (
                MomentKind::Truncation,
                (entry.op, entry.checksum),
                title,
                text,
            )
        } else {
            let (reply, _) = request
                .reply
                .as_ref()
                .filter(|_| request.progress.lost_in == Some(event.number))?;
            let text = format!(
                "{} was acknowledged, but the log went on without it.",
                name()
            );
            (
                MomentKind::WriteLost,
                (reply.op, reply.checksum),
                "An acknowledged write is lost".into(),
                text,
            )
        };
        Some(Moment {
            kind,
            milestone: None,
            client: Some(request.client),
            request: request.reply.as_ref().map(|it| it.0.request),
            op: Some(entry.0),
            more_ops: Vec::new(),
            checksum: Some(entry.1),
            word: word().map(str::to_owned),
            by: request.by,
            compared: None,
            title,
            text,
            ..self.moment(event)
        })
    }
}
