//! The account of a run that the CLI, the page and embeds show: what clients saw, then what is wrong
//! now, then which guarantees do not apply.

use serde::Serialize;
use vsr::ids::GroupId;
use vsr::machine::codec::pinned_text;
use vsr::mutation::Mutation;

use super::outage::{explain_outage, shared_outages, shortened};
use super::slowdown::slowdowns;
use crate::diagnosis::faults::active_faults;
use crate::diagnosis::membership::{group_name, membership_frame};
use crate::diagnosis::{Kind, diagnose};
use crate::run::{Simulation, VerdictKind};
use crate::scenario::duration::duration_text;
use crate::scenario::fault::Impact;
use crate::sim::requests::RequestState;
use crate::trace::labels::count;
use crate::trace::outage::Wait;

const REFUSALS_MAX: usize = 5;

/// One statement in the account of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct AccountLine {
    /// `lost`, `outages`, `reason`, `slowdown`, `stall`, `refused`, `members`, `fault`, `lagging` or `unsafe`, in this order.
    pub topic: &'static str,
    pub text: String,
    /// Whether it reports faults outside the fault model.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_outside_model: bool,
}

/// Gives the account of a run so far. It is empty if nothing went wrong and the members are unchanged, and for a run
/// that records nothing. A change of members is that of the selected group.
#[must_use]
pub fn account(sim: &Simulation) -> Vec<AccountLine> {
    let mut lines = Vec::new();
    if sim.record().outages.is_none() {
        return lines;
    }
    let mut add = |topic, text| {
        lines.push(AccountLine {
            topic,
            text,
            is_outside_model: false,
        })
    };
    let simulator = sim.simulator();
    for text in lost_writes(sim).into_iter().chain(simulator.loss_report()) {
        add("lost", text);
    }
    let outages = sim.outages();
    let shared = shared_outages(sim);
    let longest = shared.iter().map(|it| &it.worst).max_by_key(|it| it.ticks);
    let open = outages.iter().max_by_key(|it| (!it.is_answered, it.ticks));
    let mut lead = format!("{}; ", shared.len());
    for wait in longest
        .into_iter()
        .chain(open.filter(|it| Some(it.is_answered) != longest.map(|it| it.is_answered)))
    {
        add(
            "outages",
            std::mem::take(&mut lead) + &describe_wait(sim, wait),
        );
        add("reason", explain_outage(sim, *wait).text);
    }
    for text in slowdowns(sim, &shared) {
        add("slowdown", text);
    }
    let mut stalls = Vec::new();
    for &group in simulator.group_ids() {
        let (it, place) = (diagnose(simulator, group), place(sim, group));
        let lead = match it.blocker.map(|it| it.kind) {
            _ if it.is_stalled => format!("no commit{place} for {} ticks", it.waited_ticks),
            // The evictions ended with the load.
            Some(Kind::Evicted) if sim.verdict().kind == VerdictKind::Converged => continue,
            Some(Kind::Evicted) => format!("a client gets no reply{place}"),
            _ => continue,
        };
        let index = if group == sim.selected_group() {
            0
        } else {
            stalls.len()
        };
        stalls.insert(index, format!("{lead}. {}{}", it.context, it.text));
    }
    for text in stalls {
        add("stall", text);
    }
    for (tick, it) in sim.record().refusals.iter().take(REFUSALS_MAX) {
        add(
            "refused",
            format!("{} at tick {tick}: {}", it.act.action, it.because),
        );
    }
    if let Some(text) = describe_change(sim) {
        add("members", text);
    }
    for fault in active_faults(simulator) {
        let (label, from, undo) = (fault.label, fault.from, fault.undo.join(" "));
        add(
            "fault",
            format!("{label} since tick {from} (to undo it, run {undo})"),
        );
    }
    let mut behind = Vec::new();
    for &group in simulator.group_ids() {
        lagging(sim, group, &mut behind);
    }
    for text in shortened(behind) {
        add("lagging", text);
    }
    for text in removed_guarantees(sim) {
        add("unsafe", text);
    }
    if let Some(text) = sim.record().oracles.describe_broken_assumptions() {
        lines.push(AccountLine {
            topic: "unsafe",
            text,
            is_outside_model: true,
        });
    }
    lines
}

/// The messages that a script or the user wrote.
fn lost_writes(sim: &Simulation) -> Vec<String> {
    let record = sim.record();
    let lost = record.tracker.requests().iter().filter_map(|request| {
        let (text, (reply, _)) = pinned_text(&request.body).zip(request.reply.as_ref())?;
        let (client, op) = (request.client, reply.op);
        (sim.simulator().write_state(request) == RequestState::Lost)
            .then(|| format!("C{client}’s write “{text}” was acknowledged as op {op}, and lost"))
    });
    shortened(lost.collect())
}

/// Names the new members and how soon they started, and says what a change still waits for.
fn describe_change(sim: &Simulation) -> Option<String> {
    let group = sim.selected_group();
    let now = membership_frame(sim.simulator(), group);
    let (members, number) = (now.members, now.configuration);
    let mut sentences = Vec::new();
    if number > 1 {
        sentences.push(format!("Configuration {number} has {members}."));
    }
    if let Some((from, to)) = sim.record().progress(group).pause {
        let time = duration_text(to.0 - from.0);
        sentences.push(format!(
            "Its first view started {time} after the handover at tick {from}."
        ));
    }
    sentences.extend(now.text);
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Names a group, unless it is the selected one and there is only one topic partition.
pub(crate) fn place(sim: &Simulation, group: GroupId) -> String {
    match sim.simulator().group_name(group) {
        Some(name) if group != sim.selected_group() || sim.groups().len() > 2 => {
            format!(" in {name}")
        }
        _ => String::new(),
    }
}

fn describe_wait(sim: &Simulation, wait: &Wait) -> String {
    let (client, from) = (wait.client, wait.from);
    let time = duration_text(wait.ticks) + &place(sim, wait.group);
    match wait.is_answered {
        true => format!("at worst, C{client} waited {time} for a reply from tick {from}"),
        false => format!("C{client} has waited {time} since tick {from}, and has no reply"),
    }
}

/// Describes the running members that are further behind than a full pipeline explains.
fn lagging(sim: &Simulation, group: GroupId, texts: &mut Vec<String>) {
    let simulator = sim.simulator();
    let running = || {
        let ids = sim.members_in(group).iter();
        ids.filter_map(|id| Some((id, simulator.group(id, group)?)))
    };
    let newest = running().map(|it| it.1.borrow().replica.commit_min()).max();
    for (id, state) in running() {
        let replica = &state.borrow().replica;
        let (held, newest) = (replica.complete_through(), newest.unwrap_or_default());
        // Such a replica is nearly up to date after each transfer, so its lag alone would hide it.
        if let Some(text) = sim.record().describe_transfer_loop(group, id) {
            texts.push(format!("In {}, {text}", group_name(simulator, group)));
        }
        if newest.0 <= held.0 + u64::from(replica.knobs().pipeline_max) {
            continue;
        }
        let faults = simulator.faults_of(id).iter();
        let faults = faults.filter(|it| matches!(it.impact(), Impact::Prevents(_) | Impact::Slows));
        let state = String::from_iter(faults.map(|it| {
            let part = if it.is_on_disk() { "’s disk" } else { "" };
            format!(". R{id}{part} is {}", it.description().state)
        }));
        let name = group_name(simulator, group);
        texts.push(format!(
            "R{id} has the log of {name} only up to op {held} of {newest}{state}"
        ));
    }
}

fn removed_guarantees(sim: &Simulation) -> Vec<String> {
    let (record, settings) = (sim.record(), sim.simulator().current_settings());
    let mut texts = Vec::new();
    for (rule, hits) in Mutation::all().zip(record.hits).filter(|it| it.1 > 0) {
        let (name, instead) = (rule.name(), rule.behaviour_when_disabled());
        texts.push(format!(
            "Disabling rule {name} changed {}. {instead}",
            count(hits, "decision")
        ));
    }
    texts.extend(settings.quorum_warning());
    texts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::simulate;

    fn assert_says(url: &str, ticks: u32, expected: &[(&str, &str)]) {
        let lines = account(&simulate(&format!("v=1&{url}"), ticks));
        let mut rest = lines.iter();
        for (topic, text) in expected {
            let is_said = rest.any(|it| it.topic == *topic && it.text.contains(text));
            assert!(is_said, "{topic}: {text}\n{lines:#?}");
        }
    }

    #[test]
    fn a_healthy_run_has_nothing_to_tell() {
        assert_eq!(account(&simulate("v=1&clients=4&load=1", 1_000)), []);
    }

    #[test]
    fn a_lost_write_comes_first_and_its_cause_last() {
        let url = "load=0&do=0.warm.1_a60.lie.1_a0.cut.2-01_a0.send.c0.paid_when-reply.crash.1_a0.lie.1.off\
            _a0.crash.0_a10.heal_a0.crash.0_a0.restart.1";
        let expected = [
            ("lost", "“paid” was acknowledged as op 3"),
            ("lost", "op 3 in g0"),
            ("unsafe", "R1's disk ignored fsync"),
        ];
        assert_says(url, 3_000, &expected);
    }

    #[test]
    fn a_write_whose_disks_were_all_wiped_is_lost_everywhere() {
        let url =
            "story=survive&act=37.crash.0_37.crash.1_37.crash.2_38.wipe.0_38.wipe.1_38.wipe.2";
        assert_says(url, 100, &[("lost", "“hi” was acknowledged")]);
        let sim = simulate(&format!("v=1&{url}"), 100);
        assert_eq!(sim.simulator().losses().len(), 1);
    }

    #[test]
    fn the_longest_wait_has_a_reason_while_clients_are_served() {
        let expected = [
            ("outages", "waited"),
            ("reason", "R0 had no room for C0’s request in its WAL"),
            ("fault", "R0 slow disk"),
        ];
        assert_says("clients=4&load=1&act=300.slow.0.100", 3_000, &expected);
        let evicted = [("reason", "lost its session")];
        assert_says("clients=8&sessions=1&load=1", 2_000, &evicted);
        let failover = [("reason", "Tick 300: R0, the primary, crashed. ")];
        assert_says("load=1&act=300.crash.0_1500.restart.0", 2_000, &failover);
    }

    #[test]
    fn a_slowdown_is_measured_although_nobody_has_an_outage() {
        let expected = [("slowdown", "During it: 1.2 replies/s, mean latency 8")];
        assert_says("load=1&act=500.delay.0to12.70", 3_000, &expected);
        assert_says("load=1&act=500.delay.0to12.70_3000.heal", 4_000, &expected);
        let harmless = account(&simulate("v=1&load=1&act=500.delay.1to2.70", 1_500));
        assert!(harmless.iter().all(|it| it.topic == "fault"));
    }

    #[test]
    fn a_client_that_is_cut_off_from_a_serving_primary_is_not_told_that_faults_were_changing() {
        let verdict = simulate("v=1&load=0.2&clients=3&act=300.cut.0-c2", 12_000).verdict();
        assert!(
            verdict.text.contains("cut off from the primary"),
            "{verdict:?}"
        );
    }

    #[test]
    fn a_lagging_replica_is_named_although_nobody_waits() {
        let expected = [("fault", "cut"), ("lagging", "R2 has the log of g0 only")];
        assert_says("load=1&act=100.cut.2-01", 500, &expected);
        let lines = account(&simulate("v=1&load=1&act=100.pause.2", 2_000));
        let text = &lines.last().unwrap().text;
        assert!(
            text.ends_with(". R2 is paused") && !text.contains("waiting"),
            "{text}"
        );
    }

    #[test]
    fn a_disabled_rule_that_took_effect_is_named() {
        let url = "seed=5&load=0.005&mutations=M01&act=1.mute.0-12";
        assert_says(url, 400, &[("unsafe", "Disabling rule M01 changed")]);
    }

    #[test]
    fn lost_snapshots_and_evictions_are_stalls_with_their_own_cause() {
        let url = "load=1&act=800.crash.0_800.crash.1_800.crash.2_801.corrupt-snapshot.0_801.corrupt-snapshot.1\
            _801.corrupt-snapshot.2_802.restart.0_802.restart.1_802.restart.2";
        assert_says(url, 6_000, &[("stall", "Every snapshot of op")]);
        assert_says(
            "clients=8&sessions=1&load=1",
            3_000,
            &[("stall", "Clients are evicting each other")],
        );
    }

    #[test]
    fn replicas_that_cannot_complete_a_round_trip_are_no_quorum() {
        for fault in ["mute.1-2", "mute.2-1", "clog.1to2.0"] {
            let url = format!("load=1&act=100.crash.0_100.{fault}");
            assert_says(&url, 3_000, &[("stall", "No quorum")]);
        }
    }

    #[test]
    fn a_run_that_has_converged_has_no_stall() {
        let url = "v=1&seed=20&faults=swarm-4&crash=0&restart=0&plane=uniform&cluster-crash=0.01&cluster-restart=0.05";
        let sim = crate::testing::simulate_and_quiesce(url, 6_000);
        let topics = Vec::from_iter(account(&sim).iter().map(|it| it.topic));
        assert!(topics.contains(&"outages") && !topics.contains(&"stall"));
    }

    #[test]
    fn every_stalled_group_the_longest_outage_and_refusals_are_told() {
        let url = "load=1&partitions=2&act=100.filter.012to012.all.g1";
        assert_says(url, 3_000, &[("stall", "no commit in g1 for")]);
        let expected = [
            ("outages", "at worst, C0 waited 6"),
            ("outages", "has waited 1."),
        ];
        assert_says(
            "load=1&act=100.cut.012-c0_6000.heal_7000.crash.0",
            7_150,
            &expected,
        );
        let url = "replicas=5&members=012&replication-quorum=2&view-change-quorum=2&act=100.members.01234";
        assert_says(
            url,
            200,
            &[(
                "refused",
                "members.01234 at tick 100: the quorums would be unsafe",
            )],
        );
    }

    #[test]
    fn a_request_that_the_primary_drops_is_not_blamed_on_the_client() {
        let expected = [("stall", "R1, received C0’s request and dropped it")];
        assert_says("story=a47&mutations=M69", 2_000, &expected);
    }
}
