//! Validates, records and dispatches one script action.

use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::ids::GroupId;

use super::refusal::validate;
use super::{ScriptRunner, links};
use crate::prng::Stream;
use crate::scenario::{Effect, GroupCondition, Setting, Verb};
use crate::sim::client_pool::ClientPool;
use crate::sim::cluster::Cluster;
use crate::sim::faults::injection::FaultInjector;
use crate::sim::faults::{atlas, damage};
use crate::sim::observe::Observer;
use crate::sim::quiesce::Quiesce;
use crate::sim::settings;
use crate::trace::{Actor, EventKind, RejectedAction, SourcedAction};

impl ScriptRunner {
    /// Executes one action, or records why it was rejected. Returns whether it took effect.
    pub(crate) fn execute(
        &mut self,
        act: SourcedAction,
        cluster: &mut Cluster,
        clients: &mut ClientPool,
        faults: &mut FaultInjector,
        quiesce: &mut Option<Quiesce>,
    ) -> bool {
        let SourcedAction { action, by } = act;
        let (story, verb) = (&mut self.story, action.verb);
        let accepted =
            validate(action, cluster, clients, story, quiesce.is_some()).and_then(|group| {
                let applied = links::apply(cluster, verb, action.group.map(|_| group));
                applied.map(|()| group).map_err(|it| it.to_string())
            });
        let group = match accepted {
            Ok(group) => group,
            Err(reason) => {
                if by == Actor::Story {
                    story.refuse(action, &reason);
                }
                let because = Rc::from(reason);
                let skipped = Box::new(RejectedAction { act, because });
                cluster.world.push(EventKind::Skipped(skipped));
                return false;
            }
        };
        cluster.world.push(EventKind::Acted(Box::new(act)));
        cluster.world.checks_steps.set(true);
        cluster.dirty = ReplicaSet::ALL;
        if matches!(by, Actor::Person | Actor::Story) {
            quiesce.take_if(|it| it.is_disturbed_by(verb));
        }
        atlas::report_if_unsurvivable(cluster, action);
        match verb {
            Verb::Never(condition, on) => {
                let (observer, group) = (Observer { cluster, clients }, action.group);
                story.forbid(&observer, GroupCondition { condition, group }, on);
            }
            Verb::Expect(..) | Verb::Omit(_) => {}
            Verb::EndStory => story.cancel(),
            Verb::Settle => {
                story.is_over |= by == Actor::Person;
                *quiesce = Some(Quiesce::begin(None, cluster, clients, faults));
            }
            _ => apply(cluster, clients, verb, group),
        }
        if let Verb::Set(Setting::Capacity, _)
        | Verb::Profile(_)
        | Verb::Deliver(_)
        | Verb::DelayPacket(..) = verb
        {
            cluster.raise_link_limit();
        }
        true
    }
}

/// Applies a validated verb that affects replicas, disks, clients or settings.
fn apply(cluster: &mut Cluster, clients: &mut ClientPool, verb: Verb, group: GroupId) {
    match (verb.effect(), verb.victim()) {
        (Effect::Opens(kind) | Effect::Ends(kind), Some(replica)) if kind.is_on_disk() => {
            return damage::switch(cluster, verb, replica);
        }
        (Effect::Damages, Some(replica)) if verb != Verb::Wipe(replica) => {
            return damage::apply(cluster, verb, replica, group);
        }
        (Effect::Request, _) => return clients.apply(cluster, verb, group),
        _ if links::handles(verb) => return,
        _ => {}
    }
    match verb {
        Verb::Crash(replica) => cluster.crash(replica),
        Verb::Kill(replica) => cluster.kill(replica),
        Verb::Restart(replica) => cluster.restart(replica),
        Verb::FailRegion(region, true) => cluster.fail_region(region),
        Verb::FailRegion(region, false) => cluster.restore_region(region),
        Verb::Pause(replica) => cluster.set_paused(replica, true),
        Verb::Resume(replica) => cluster.set_paused(replica, false),
        Verb::Wipe(replica) => cluster.wipe(replica),
        Verb::Members(members) => cluster.want_members(members),
        Verb::StepDown(replica) => cluster
            .node(replica)
            .boot
            .iter()
            .for_each(|it| it.step_down()),
        Verb::Boot(replica, count) => cluster.restart_with_cluster_size(replica, count),
        Verb::Skew(replica, skew) => cluster.node(replica).clock.set_skew(skew),
        Verb::Load(rate) => settings::set(cluster, clients, Setting::Load, rate),
        Verb::Set(setting, value) => {
            settings::set(cluster, clients, setting, value);
            settings::end_disabled_holds(cluster);
        }
        Verb::Profile(profile) => {
            cluster.remember_random_faults();
            cluster.run.faults.profile = profile;
            let ordered = cluster.run.faults.network.ordered;
            cluster.run.faults.network = profile.network(cluster.run.seed);
            // FIFO ordering belongs to the transport, so a change of fault profile keeps it.
            cluster.run.faults.network.ordered = ordered;
            settings::apply(cluster, clients);
            settings::end_disabled_holds(cluster);
        }
        Verb::Luck(salt) => {
            for stream in Stream::ALL {
                settings::reseed(cluster, clients, salt, stream);
            }
        }
        Verb::Reseed(salt, stream) => settings::reseed(cluster, clients, salt, stream),
        Verb::Pick(poll, task) => {
            let poll = cluster.world.executor.polls() + u64::from(poll);
            let index = task.saturating_sub(1);
            cluster.scheduler.override_poll(poll, index);
        }
        Verb::Mutate(mutation, on) => {
            cluster.run.mutations = cluster.run.mutations.with(mutation, on);
            settings::apply(cluster, clients);
        }
        _ => unreachable!("{verb} has no implementation"),
    }
}
