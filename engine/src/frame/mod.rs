//! Read-only, serializable snapshots of a simulation for the web UI.

mod authoring;
mod catalog;
mod checkpointed;
mod clients;
mod data;
mod decisions;
mod details;
pub(crate) mod disk;
mod event_detail;
mod failure;
mod groups;
mod latency;
mod links;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod membership_tests;
mod outcome;
mod packets;
mod payloads;
mod replicas;
mod settings;
mod tables;
mod violations;

pub use authoring::{Vocabulary, story_settings, vocabulary};
pub use catalog::{Catalog, catalog};
pub(crate) use clients::ClientFrame;
pub(crate) use disk::CacheFaults;
pub use event_detail::{EventDetail, ManualSection};
pub(crate) use groups::GroupFrame;
#[cfg(test)]
pub(crate) use latency::Breakdown;
#[doc(hidden)]
pub use latency::latency_breakdown;
pub(crate) use links::LinkFrame;
pub use outcome::{ChosenOutcome, choose_outcome};
#[cfg(test)]
pub(crate) use packets::PACKET_STRIDE;
pub use packets::packets;
pub(crate) use replicas::ReplicaFrame;
pub use replicas::{OpFrame, log_entries};
pub(crate) use settings::{FaultsView, RegionFrame, WorkloadView};
pub(crate) use tables::message_text;
pub use tables::{
    DiskTable, RecentChanges, ViewChangeTable, disk_table, recent_changes, view_change_table,
};
pub use violations::{ViolationFrame, violations};
#[doc(hidden)]
pub use {
    data::copies,
    details::{Details, arrival, details},
    event_detail::{event_detail, source_lines},
};

use clients::client_frames;
use groups::group_frame;
use links::link_frame;
use replicas::replica_frame;
use serde::Serialize;
use vsr::ids::{Checksum, ClientId, REPLICAS_MAX, ReplicaId, Tick, View};
use vsr::knobs::Knobs;
use vsr::quorum::Quorums;

use crate::diagnosis::faults::{self, FaultSpan};
use crate::diagnosis::membership::{self, MembershipFrame, group_name};
use crate::diagnosis::{self, Diagnosis};
use crate::explain::lookahead::Prediction;
use crate::explain::outlook::{Outlook, Reach};
use crate::oracle::{Check, Suspension};
use crate::run::goals::FreePlayGoal;
use crate::run::{MutationState, Simulation, Verdict};
use crate::scenario::Shards;
use crate::scenario::written::WrittenRule;
use crate::sim::Quiesce;
use crate::sim::record::Totals;

/// Everything that the web UI displays about a simulation at one moment.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Frame {
    pub(crate) tick: Tick,
    pub(crate) step: u32,
    pub(crate) hash: Checksum,
    pub(crate) schedule_hash: Checksum,
    pub(crate) seed: String,
    pub(crate) replica_count: u8,
    pub(crate) client_count: u8,
    /// The number of topic partitions that the cluster started with.
    pub(crate) partition_count: u8,
    pub(crate) shards: Shards,
    /// Those of the selected group's current configuration.
    pub(crate) quorums: Quorums,
    pub(crate) knobs: Knobs,
    pub(crate) faults: FaultsView,
    pub(crate) workload: WorkloadView,
    pub(crate) replicas: Vec<ReplicaFrame>,
    pub(crate) clients: Vec<ClientFrame>,
    pub(crate) data: data::DataFrame,
    pub(crate) links: Vec<LinkFrame>,
    pub(crate) groups: Vec<GroupFrame>,
    /// The name of the group that `replicas`, `clients` and `diagnosis` describe.
    pub(crate) group: String,
    pub(crate) checks: Vec<Check>,
    pub(crate) violations: Vec<ViolationFrame>,
    pub(crate) totals: Totals,
    pub(crate) mutations: Vec<MutationState>,
    pub(crate) story: StoryView,
    pub(crate) settle: Option<QuiesceView>,
    pub(crate) verdict: Verdict,
    pub(crate) next_event: u64,
    pub(crate) diagnosis: Diagnosis,
    pub(crate) active_faults: Vec<FaultSpan>,
    /// The actions that undo every active fault.
    pub(crate) heal: Vec<String>,
    /// One for each replica.
    pub(crate) cache_faults: Vec<CacheFaults>,
    /// The regions that have a replica or client, or none if all are in one.
    pub(crate) regions: Vec<RegionFrame>,
    pub(crate) membership: MembershipFrame,
    /// The quorum sizes that the selected group's replicas use, which disabled rules can shrink.
    pub(crate) effective_quorums: Quorums,
    /// By replica, as far as is known without running ahead. Empty if no link is cut.
    outlooks: Vec<Outlook>,
    /// The acknowledged ops that are lost without a violation. `totals` counts them only once a checker has accepted the loss.
    lost_ops: u64,
    /// Whether random faults were on under earlier settings of this run.
    had_random_faults: bool,
    /// The next view change is to a view above this. After a handover, no member may have entered the diagnosis's view yet.
    entered_view: View,
    /// The view in which the newest configuration begins, without an election. Null until the members change.
    first_view: Option<View>,
    /// By replica, the committed ops that it lacks. Zero for a spare, and while they may still be in flight.
    lags: Vec<u64>,
    /// Whose acks and logs the selected group's primaries counted.
    counted: tables::CountedQuorums,
    /// The entries in the selected group's packets.
    payloads: Vec<payloads::Payload>,
    /// The entries that its replicas truncated recently.
    truncated: Vec<tables::TruncatedEntry>,
    /// What its replicas are counting or have just decided, the most important first.
    decisions: Vec<decisions::Decision>,
    /// The expressions that decide in place of built-in rules.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    written_rules: Vec<WrittenRule>,
    /// The client that sends only what the user types.
    own_client: Option<ClientId>,
    /// The goals of free play that the user has reached in the selected group, oldest first.
    goals: Vec<FreePlayGoal>,
    /// By replica, what its view number stands for.
    views: Vec<ViewParts>,
    /// The same for the view of the diagnosis.
    view: ViewParts,
    /// For how long, and why, each liveness check was suspended.
    pub(crate) suspensions: Vec<Suspension>,
}

/// A view number, taken apart.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct ViewParts {
    /// 1 until the members first change.
    configuration: u8,
    /// Its number within the configuration.
    count: u32,
    members: vsr::ReplicaSet,
    primary: ReplicaId,
}

impl ViewParts {
    fn of(view: View, replica_count: u8) -> Self {
        Self {
            configuration: view.configuration(),
            count: view.count(),
            members: view.members(replica_count),
            primary: view.primary(replica_count),
        }
    }
}

/// The progress of the story's script.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct StoryView {
    pub(crate) name: Option<&'static str>,
    pub(crate) done: usize,
    pub(crate) steps: usize,
    /// Why the script failed. The verdict omits this once an invariant is violated.
    pub(crate) stuck: Option<String>,
}

/// The progress of the quiesce phase.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct QuiesceView {
    pub(crate) core: Vec<ReplicaId>,
    pub(crate) deadline: Tick,
    pub(crate) over: bool,
}

/// Captures the simulation's current state for display.
#[must_use]
pub fn frame(sim: &Simulation) -> Frame {
    let simulator = sim.simulator();
    let values = simulator.current_settings();
    let cursor = sim.cursor();
    let selected = sim.selected_group();
    let count = values.cluster.replicas;
    let replica_ids = || (0..count).map(ReplicaId);
    let replicas = Vec::from_iter(replica_ids().map(|id| replica_frame(simulator, id, selected)));
    let data = data::data_frame(simulator, selected);

    let spans = simulator.active_faults();
    let mut active_faults = Vec::new();
    faults::report(&spans, &mut active_faults);
    let heal = faults::action_texts(&crate::sim::faults::healing::undo_all(&spans));
    let is_cut = spans
        .iter()
        .any(|it| it.fault.kind.impact() == crate::scenario::fault::Impact::Disconnects);
    let diagnosis = diagnosis::diagnose_with(simulator, selected, spans);
    let reach = is_cut.then(|| Reach::new(simulator, selected));
    let unknown = Prediction::default();

    let members = replicas
        .iter()
        .filter(|it| it.view.members(REPLICAS_MAX).contains(it.id));
    let entered = members.map(|it| it.view).max().unwrap_or_default();
    let (progress, voters) = (sim.record().progress(selected), sim.members_in(selected));
    let lags = replicas
        .iter()
        .map(|it| match simulator.group(it.id, selected) {
            _ if !voters.contains(it.id) => 0,
            Some(state) => progress.lag(state.borrow().replica.complete_through(), sim.now()),
            None => progress.lag(it.head, sim.now()),
        });
    Frame {
        tick: cursor.tick,
        step: cursor.step,
        hash: Checksum(sim.hash()),
        schedule_hash: Checksum(sim.schedule_hash()),
        seed: values.seed.to_string(),
        replica_count: count,
        client_count: values.cluster.clients,
        partition_count: values.cluster.partitions,
        shards: values.shards,
        quorums: simulator.voters(selected).quorums,
        knobs: values.knobs.clone(),
        faults: FaultsView::from_run(values),
        workload: WorkloadView::from_run(values),
        clients: client_frames(simulator, selected),
        links: simulator
            .network()
            .links(simulator.tick().0)
            .map(|link| link_frame(&link))
            .collect(),
        groups: simulator
            .group_ids()
            .iter()
            .map(|&group| group_frame(simulator, group))
            .collect(),
        group: group_name(simulator, selected),
        checks: sim.checks(),
        violations: violations(sim),
        totals: sim.totals(),
        mutations: sim.mutations(),
        story: StoryView {
            name: values.story.name(),
            done: simulator.story_actions_done(),
            steps: values.story.actions().len(),
            stuck: simulator.story_failure().map(str::to_owned),
        },
        settle: simulator.quiesce_state().map(quiesce_view),
        verdict: sim.verdict(),
        next_event: sim.record().recorder().next_number(),
        lags: lags.collect(),
        decisions: decisions::decisions(sim),
        goals: sim.goal_log.reached_in(selected),
        own_client: sim.run().workload.own_client(),
        views: replicas
            .iter()
            .map(|it| ViewParts::of(it.view, count))
            .collect(),
        view: ViewParts::of(diagnosis.view, count),
        counted: tables::counted_quorums(sim, &data),
        first_view: progress.first_view,
        outlooks: reach.map_or(Vec::new(), |it| {
            it.outlooks(Some(&diagnosis), diagnosis.may_miscount, &unknown)
        }),
        entered_view: entered.min(diagnosis.view),
        lost_ops: simulator.losses().iter().map(|it| it.1.count).sum(),
        had_random_faults: simulator.had_random_faults(),
        payloads: payloads::payloads(simulator, selected),
        truncated: tables::truncated_entries(sim),
        regions: settings::region_frames(sim.run()),
        membership: membership::membership_frame(simulator, selected),
        effective_quorums: simulator.effective_quorums(selected),
        suspensions: sim.suspensions(),
        written_rules: sim.run().written_rules(),
        cache_faults: replica_ids()
            .map(|id| disk::cache_faults(simulator, id, selected))
            .collect(),
        replicas,
        data,
        diagnosis,
        active_faults,
        heal,
    }
}

fn quiesce_view(quiesce: &Quiesce) -> QuiesceView {
    QuiesceView {
        core: quiesce.core.clone(),
        deadline: quiesce.deadline,
        over: quiesce.outcome.is_some(),
    }
}
