//! Exhaustive model of a wiped replica in the view change of a `replicated` group (`docs/replicated.md`).
//!
//! Three replicas and one op. Any replica may be wiped once, and any number of restarts may lose the
//! unsynced op. A message stays in the network for as long as anyone could act on it, which covers loss,
//! delay, reordering and duplication. Logs are chosen by the real `dvc_merge::merge`. Superblock writes and
//! repair are atomic here.
//!
//! A wiped replica that stays silent deadlocks the group. A committed op that a replica still holds is
//! truncated if the wiped one is counted by its `RequestRebuild`, sends its log without the promise, or
//! keeps the promise only in memory. With a persisted promise, neither happens.
//!
//! Run it with `cargo test -p vsr --lib rebuilding::model`.

use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

use crate::ids::{GROUP_PARTITION_0, Op, View};
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::message::{DoViewChange, DvcEntry, Header, Vote};
use crate::protocol::testing::entry_after;
use crate::protocol::view_change::dvc_merge::merge;

const REPLICAS: u8 = 3;
/// Views 0 to 2 can be explored. The deadlock check needs two more.
const VIEWS: u8 = 5;

/// How a wiped replica takes part in a view change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Design {
    /// The wiped replica does not take part.
    Silent,
    /// The new primary counts the wiped replica's RequestRebuild as an empty log.
    CountRequest,
    /// The wiped replica sends a DoViewChange, but may still be rebuilt in an older view.
    NoPromise,
    /// The wiped replica promises to reject older views, but forgets the promise when it restarts.
    VolatilePromise,
    /// The implemented design: the wiped replica persists the view before its DoViewChange.
    DurablePromise,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Failure {
    /// Every replica is up and connected, and no view can start.
    Deadlock,
    /// A view dropped the committed op without reporting the risk.
    UnreportedLoss,
    /// A view dropped the committed op although a replica still holds it.
    DroppedSurvivingOp,
    /// A primary was rebuilt in a view below one that it had started, so could start that twice.
    ForgottenView,
}

/// The contents of a replica's DoViewChange.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Log {
    log_view: u8,
    has_op: bool,
    untrusted: bool,
    rebuilding: bool,
    /// Whether the sender has persisted, or is, the wiped replica's new incarnation.
    knows_wipe: bool,
}

const WIPED: Log = Log {
    log_view: 0,
    has_op: false,
    untrusted: true,
    rebuilding: true,
    knows_wipe: true,
};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Node {
    view: u8,
    log: Log,
    op_is_durable: bool,
}

impl Node {
    fn is_normal(self) -> bool {
        self.view == self.log.log_view && !self.log.untrusted
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Message {
    Prepare {
        view: u8,
    },
    PrepareOk {
        view: u8,
    },
    StartView {
        view: u8,
        has_op: bool,
        at_risk: bool,
    },
    /// A primary's StartView for the new incarnation of the wiped replica.
    RebuildLog {
        view: u8,
        has_op: bool,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    nodes: [Node; REPLICAS as usize],
    wiped: Option<u8>,
    committed_in: Option<u8>,
    /// DoViewChange messages in flight, by view and sender.
    logs: [[Option<Log>; REPLICAS as usize]; VIEWS as usize],
    /// The view in each replica's first RebuildAnswer. Later ones only restrict the rebuild more.
    answers: [Option<u8>; REPLICAS as usize],
    /// Other messages in flight. Sorted, without duplicates.
    network: Vec<Message>,
}

impl State {
    fn node(&self, id: u8) -> Node {
        self.nodes[usize::from(id)]
    }

    fn node_mut(&mut self, id: u8) -> &mut Node {
        &mut self.nodes[usize::from(id)]
    }

    fn is_primary(&self, id: u8) -> bool {
        self.node(id).is_normal() && self.node(id).view % REPLICAS == id
    }

    fn successor(&self, change: impl FnOnce(&mut Self)) -> Self {
        let mut next = self.clone();
        change(&mut next);
        next
    }

    fn send(&mut self, message: Message) {
        if let Err(index) = self.network.binary_search(&message) {
            self.network.insert(index, message);
        }
    }

    /// A view merges at most one log per sender, so the network keeps one. Resending is optional, so every
    /// version of the log is kept in some execution.
    fn send_log(&mut self, id: u8, view: u8) {
        self.logs[usize::from(view)][usize::from(id)] = Some(self.node(id).log);
    }

    fn enter_view(&mut self, id: u8, view: u8) {
        let is_resend = self.node(id).view == view;
        self.node_mut(id).view = view;
        if is_resend || self.logs[usize::from(view)][usize::from(id)].is_none() {
            self.send_log(id, view);
        }
    }

    /// Drops the messages that no replica will read, so that equivalent states compare equal.
    fn prune(&mut self) {
        for view in 1..VIEWS {
            let id = view % REPLICAS;
            let is_started = self.network.iter().any(|message| matches!(*message, Message::StartView { view: started, .. } if started == view));
            let is_over = is_started || self.wiped.is_some() && self.node(id).view > view;
            let logs = &mut self.logs[usize::from(view)];
            logs[usize::from(id)] = None;
            if is_over {
                *logs = Default::default();
            }
        }
        if !self.nodes.iter().any(|node| node.log.rebuilding) {
            self.answers = Default::default();
            self.network
                .retain(|message| !matches!(message, Message::RebuildLog { .. }));
        }
    }

    fn install(&mut self, id: u8, view: u8, has_op: bool) {
        let log = Log {
            log_view: view,
            has_op,
            knows_wipe: self.node(id).log.knows_wipe,
            ..Log::default()
        };
        *self.node_mut(id) = Node {
            view,
            log,
            op_is_durable: has_op,
        };
        if has_op && view % REPLICAS != id {
            self.send(Message::PrepareOk { view });
        }
    }

    /// Whether the wiped replica may adopt `view`: both peers responded, neither with a newer view.
    fn may_rebuild_in(&self, id: u8, view: u8) -> bool {
        let answered =
            |peer: u8| self.answers[usize::from(peer)].is_some_and(|reported| reported <= view);
        view >= self.node(id).view && peers(id).into_iter().all(answered)
    }

    fn check_safety(&self) -> Result<(), Failure> {
        let started = self.network.iter().filter_map(|message| match *message {
            Message::StartView {
                view,
                has_op,
                at_risk,
            } => Some((view, has_op, at_risk)),
            _ => None,
        });
        let has_forgotten = |view: u8| {
            let log = self.node(view % REPLICAS).log;
            !log.rebuilding && log.log_view < view
        };
        if started.clone().any(|(view, ..)| has_forgotten(view)) {
            return Err(Failure::ForgottenView);
        }
        let mut later = started
            .filter(|&(view, ..)| self.committed_in.is_some_and(|committed| committed < view));
        match later.find(|&(_, has_op, _)| !has_op) {
            Some((_, _, false)) => Err(Failure::UnreportedLoss),
            Some(_) if self.nodes.iter().any(|node| node.log.has_op) => {
                Err(Failure::DroppedSurvivingOp)
            }
            _ => Ok(()),
        }
    }
}

fn peers(id: u8) -> [u8; 2] {
    [(id + 1) % REPLICAS, (id + 2) % REPLICAS]
}

struct Model {
    design: Design,
    view_max: u8,
    op: Rc<Header>,
}

impl Model {
    fn new(design: Design, view_max: u8) -> Self {
        let op = Rc::clone(&entry_after(&Header::root(GROUP_PARTITION_0), 0, "x").header);
        Self {
            design,
            view_max,
            op,
        }
    }

    /// Breadth-first search. Returns the number of reachable states, or the first bad one.
    fn explore(&self) -> Result<usize, (Failure, Box<State>)> {
        let mut seen = BTreeSet::from([State::default()]);
        let mut queue = VecDeque::from([State::default()]);
        let mut live = BTreeSet::new();
        while let Some(state) = queue.pop_front() {
            if let Err(failure) = state.check_safety() {
                return Err((failure, Box::new(state)));
            }
            if live.insert(state.nodes) && !self.can_start_a_view(&state) {
                return Err((Failure::Deadlock, Box::new(state)));
            }
            let mut successors = Vec::new();
            for id in 0..REPLICAS {
                self.push_fault_steps(&state, id, &mut successors);
                self.push_local_steps(&state, id, &mut successors);
                successors.extend(self.merges(&state, id));
                successors.extend(
                    state
                        .network
                        .iter()
                        .filter_map(|&message| self.receive(&state, id, message)),
                );
            }
            successors.iter_mut().for_each(State::prune);
            successors.retain(|next| *next != state && seen.insert(next.clone()));
            queue.extend(successors);
        }
        Ok(seen.len())
    }

    /// Returns whether a new view starts once faults stop and every message is delivered.
    fn can_start_a_view(&self, state: &State) -> bool {
        let is_voter = |id: &u8| !state.node(id % REPLICAS).log.rebuilding;
        let view = (self.view_max + 1..VIEWS).find(is_voter).unwrap();
        let mut healed = state.clone();
        for id in (0..REPLICAS).filter(is_voter) {
            healed.enter_view(id, view);
        }
        let has_untrusted = (0..REPLICAS)
            .filter(is_voter)
            .any(|id| state.node(id).log.untrusted);
        if let Some(id) = state.wiped.filter(|id| has_untrusted && !is_voter(id)) {
            self.report_wiped_log(&mut healed, id, view);
        }
        !self.merges(&healed, view % REPLICAS).is_empty()
    }

    fn push_fault_steps(&self, state: &State, id: u8, successors: &mut Vec<State>) {
        if state.wiped.is_none() {
            successors.push(state.successor(|next| {
                next.wiped = Some(id);
                *next.node_mut(id) = Node {
                    log: WIPED,
                    ..Node::default()
                };
            }));
        }
        for survives in [state.node(id).op_is_durable, state.node(id).log.has_op] {
            successors.push(state.successor(|next| {
                let node = next.node_mut(id);
                node.log.untrusted = true;
                node.log.has_op = survives;
                if node.log.rebuilding && self.design == Design::VolatilePromise {
                    node.view = 0;
                }
            }));
        }
    }

    fn push_local_steps(&self, state: &State, id: u8, successors: &mut Vec<State>) {
        let Node { view, log, .. } = state.node(id);
        if log.rebuilding {
            // The implementation waits for an untrusted DoViewChange, but safety must not depend on that.
            for view in (view.max(1)..=self.view_max).filter(|view| view % REPLICAS != id) {
                successors.push(state.successor(|next| self.report_wiped_log(next, id, view)));
            }
            return;
        }
        // Votes to leave a view do not affect safety, so a replica may enter any later view, or resend its log.
        for view in view.max(log.log_view + 1)..=self.view_max {
            successors.push(state.successor(|next| next.enter_view(id, view)));
        }
        let is_prepared = state
            .network
            .iter()
            .any(|message| matches!(message, Message::Prepare { .. }));
        if state.is_primary(id) && !is_prepared {
            successors.push(state.successor(|next| {
                next.node_mut(id).log.has_op = true;
                next.send(Message::Prepare { view });
            }));
        }
        // A restarted backup recovers from the primary of its view.
        let primary = state.node(view % REPLICAS);
        if log.untrusted && primary.is_normal() && primary.view == view {
            successors.push(state.successor(|next| next.install(id, view, primary.log.has_op)));
        }
        if state
            .wiped
            .is_some_and(|wiped| wiped != id && state.node(wiped).log.rebuilding)
        {
            successors.push(state.successor(|next| {
                next.node_mut(id).log.knows_wipe = true;
                next.answers[usize::from(id)].get_or_insert(view);
                if state.is_primary(id) {
                    next.send(Message::RebuildLog {
                        view,
                        has_op: log.has_op,
                    });
                }
            }));
        }
    }

    fn receive(&self, state: &State, id: u8, message: Message) -> Option<State> {
        let node = state.node(id);
        match message {
            Message::RebuildLog { view, has_op }
                if node.log.rebuilding && state.may_rebuild_in(id, view) =>
            {
                Some(state.successor(|next| next.install(id, view, has_op)))
            }
            _ if node.log.rebuilding => None,
            Message::Prepare { view }
                if view == node.view && node.is_normal() && !state.is_primary(id) =>
            {
                Some(state.successor(|next| {
                    next.node_mut(id).log.has_op = true;
                    next.send(Message::PrepareOk { view });
                }))
            }
            Message::PrepareOk { view } if view == node.view && state.is_primary(id) => {
                let first = state.committed_in.unwrap_or(view).min(view);
                Some(state.successor(|next| next.committed_in = Some(first)))
            }
            Message::StartView { view, has_op, .. }
                if view >= node.view && view > node.log.log_view && view % REPLICAS != id =>
            {
                Some(state.successor(|next| next.install(id, view, has_op)))
            }
            _ => None,
        }
    }

    fn report_wiped_log(&self, state: &mut State, id: u8, view: u8) {
        match self.design {
            Design::Silent | Design::CountRequest => {}
            Design::NoPromise => state.send_log(id, view),
            Design::VolatilePromise | Design::DurablePromise => state.enter_view(id, view),
        }
    }

    /// Returns every state in which replica `id` starts its view from a subset of the logs sent.
    fn merges(&self, state: &State, id: u8) -> Vec<State> {
        let Node { view, log, .. } = state.node(id);
        if view % REPLICAS != id || view == log.log_view || log.rebuilding {
            return Vec::new();
        }
        let [left, right] = peers(id).map(|peer| self.logs_from(state, peer, view));
        let subsets = left
            .iter()
            .flat_map(|&a| right.iter().map(move |&b| [Some((id, log)), a, b]));
        let start = |subset: [Option<(u8, Log)>; 3]| {
            let logs = subset.into_iter().flatten();
            let knows_wipe = logs.clone().any(|(_, log)| log.knows_wipe);
            let valid = logs
                .filter(|&(from, log)| state.wiped != Some(from) || log.knows_wipe == knows_wipe);
            let (has_op, at_risk) = self.choose(valid.map(|(_, log)| log))?;
            Some(state.successor(|next| {
                next.node_mut(id).log.knows_wipe = knows_wipe;
                next.install(id, view, has_op);
                next.send(Message::StartView {
                    view,
                    has_op,
                    at_risk,
                });
            }))
        };
        subsets.filter_map(start).collect()
    }

    /// Returns the logs that a new primary may have from `peer`, including `None` for no log.
    fn logs_from(&self, state: &State, peer: u8, view: u8) -> Vec<Option<(u8, Log)>> {
        let sent = state.logs[usize::from(view)][usize::from(peer)].into_iter();
        let counts_request = self.design == Design::CountRequest && state.wiped == Some(peer);
        let logs = sent.chain(counts_request.then_some(WIPED));
        logs.map(|log| Some((peer, log))).chain([None]).collect()
    }

    /// Runs the real merge. Returns whether it keeps the op, and whether it reports a possible loss.
    fn choose(&self, logs: impl Iterator<Item = Log>) -> Option<(bool, bool)> {
        let entry = DvcEntry {
            op: Op(1),
            header: Some(Rc::clone(&self.op)),
            vote: Vote::Present,
        };
        let messages: Vec<_> = logs
            .map(|log| DoViewChange {
                log_view: View(u32::from(log.log_view)),
                commit_max: Op(0),
                head: Op(u64::from(log.has_op)),
                entries: Vec::from_iter(log.has_op.then(|| entry.clone())),
                uncertain: false,
                trusted: !log.untrusted,
                rebuilding: log.rebuilding,
                inventory: None,
                checkpoint: Op(0),
                lives: Default::default(),
            })
            .collect();
        match merge(&Vec::from_iter(&messages), REPLICAS).unwrap().outcome {
            MergeOutcome::Chosen { head, .. } => Some((head == Op(1), false)),
            MergeOutcome::ChosenAtRisk { head, .. } => Some((head == Op(1), true)),
            _ => None,
        }
    }
}

fn failure_of(design: Design) -> Failure {
    Model::new(design, 1).explore().unwrap_err().0
}

#[test]
fn a_durable_promise_is_safe_and_never_deadlocks() {
    let states = Model::new(Design::DurablePromise, 1).explore().unwrap();
    assert_eq!(states, 117_986, "docs/replicated.md gives this number");
}

#[test]
fn a_silent_wiped_replica_deadlocks_the_view_change() {
    assert_eq!(failure_of(Design::Silent), Failure::Deadlock);
}

#[test]
fn ci_each_weaker_design_drops_an_op_that_a_replica_still_holds() {
    for design in [
        Design::CountRequest,
        Design::NoPromise,
        Design::VolatilePromise,
    ] {
        assert_eq!(
            failure_of(design),
            Failure::DroppedSurvivingOp,
            "{design:?}"
        );
    }
}
