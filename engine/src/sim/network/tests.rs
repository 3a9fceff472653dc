//! Network faults, delivery order, capacity limits and independence of random draws.

use std::collections::BTreeSet;

use vsr::message::MessageKind;

use super::*;
use crate::scenario::network::PartitionSymmetry;
use crate::sim::network::link::BLOCKED_MAX;

/// A payload that is its own checksum.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TestPayload(pub(crate) MessageKind, pub(crate) u64);

impl Payload for TestPayload {
    fn kind(&self) -> MessageKind {
        self.0
    }

    fn group(&self) -> vsr::ids::GroupId {
        vsr::ids::GROUP_PARTITION_0
    }

    fn checksum(&self) -> u64 {
        self.1
    }

    fn op(&self) -> Option<vsr::ids::Op> {
        Some(vsr::ids::Op(self.1))
    }
}

pub(crate) fn r(replica: u8) -> Process {
    Process::Replica(ReplicaId(replica))
}

pub(crate) fn c(client: u8) -> Process {
    Process::Client(ClientId(client))
}

pub(crate) fn prepare(value: u64) -> TestPayload {
    TestPayload(MessageKind::Prepare, value)
}

/// Returns a network of `replicas` replicas and two clients.
pub(crate) fn network(replicas: u8, options: NetworkOptions) -> Network<TestPayload> {
    Network::new(211, replicas, 2, options)
}

/// An arrival: tick, link index, packet number and outcome.
pub(crate) type ArrivalRecord = (u64, usize, u64, PacketOutcome);

pub(crate) fn drain(net: &mut Network<TestPayload>, now: u64) -> Vec<ArrivalRecord> {
    let mut records = Vec::new();
    while let Some(arrival) = net.next_due(now) {
        let link = link_index(arrival.from, arrival.to);
        records.push((now, link, arrival.packet.number, arrival.fate));
    }
    records
}

/// On every third tick, sends one packet on every link.
pub(crate) fn send_on_all_links(net: &mut Network<TestPayload>, now: u64) {
    if !now.is_multiple_of(3) {
        return;
    }
    let links: Vec<(Process, Process)> = net.links(now).map(|link| (link.from, link.to)).collect();
    for (from, to) in links {
        net.submit(now, from, to, prepare(now), now);
    }
}

fn run(
    net: &mut Network<TestPayload>,
    ticks: u64,
) -> (Vec<ArrivalRecord>, Vec<(u64, NetworkFault)>) {
    let (mut records, mut faults) = (Vec::new(), Vec::new());
    for now in 1..=ticks {
        records.extend(drain(net, now));
        send_on_all_links(net, now);
        faults.extend(net.tick_faults(now).into_iter().map(|fault| (now, fault)));
    }
    (records, faults)
}

fn count(records: &[ArrivalRecord], fate: PacketOutcome) -> usize {
    records.iter().filter(|it| it.3 == fate).count()
}

#[test]
fn every_packet_arrives_once_and_respects_the_minimum_delay() {
    let options = NetworkOptions {
        delay_min_ticks: 2,
        delay_mean_ticks: 4,
        ..NetworkOptions::none()
    };
    let mut net = network(3, options);
    let mut arrived = BTreeSet::new();
    let mut delays = Vec::new();
    for now in 1..=400 {
        while let Some(arrival) = net.next_due(now) {
            assert_eq!(arrival.fate, PacketOutcome::Delivered);
            let packet = &arrival.packet;
            assert_eq!(packet.due_tick, now);
            assert_eq!(packet.cause, packet.send_tick);
            delays.push(now - packet.send_tick);
            assert!(arrived.insert((arrival.from, arrival.to, packet.number)));
        }
        if now <= 300 {
            send_on_all_links(&mut net, now);
        }
    }
    assert_eq!(
        arrived.len(),
        100 * (6 + 12),
        "links of 3 replicas, 2 clients"
    );
    assert_eq!(net.packet_count(), 0);
    assert!(delays.iter().all(|&delay| delay >= 2));
    let mean = delays.iter().sum::<u64>() * 10 / delays.len() as u64;
    assert!(
        (38..48).contains(&mean),
        "minimum 2, mean 4: measured {mean} tenths of a tick"
    );
}

#[test]
fn packets_due_in_the_same_tick_arrive_in_random_order() {
    let mut net = network(2, NetworkOptions::none());
    let mut firsts = [0; 4];
    for burst in 0..200 {
        let now = burst * 100;
        net.clog(now, r(0), r(1), 60).expect("the link exists");
        for value in 0..4 {
            net.submit(now, r(0), r(1), prepare(value), 0);
        }
        let early: usize = (now + 1..now + 60)
            .map(|tick| drain(&mut net, tick).len())
            .sum();
        assert_eq!(early, 0);
        let first = net.next_due(now + 60).expect("the burst");
        firsts[usize::try_from(first.packet.payload.checksum()).expect("small")] += 1;
        assert_eq!(drain(&mut net, now + 60).len(), 3);
    }
    assert!(firsts.iter().all(|&count| count > 25), "{firsts:?}");
}

#[test]
fn inspecting_the_network_between_deliveries_changes_nothing() {
    let mut whole = network(3, NetworkOptions::heavy());
    let (expected, _) = run(&mut whole, 300);
    let mut net = network(3, NetworkOptions::heavy());
    let mut records = Vec::new();
    for now in 1..=300 {
        while let Some(arrival) = net.next_due(now) {
            let looked = net.packets().count() + net.links(now).count();
            assert!(looked >= 18);
            let link = link_index(arrival.from, arrival.to);
            records.push((now, link, arrival.packet.number, arrival.fate));
        }
        send_on_all_links(&mut net, now);
        net.tick_faults(now);
    }
    assert!(records.len() > 1_000);
    assert_eq!(records, expected);
}

#[test]
fn loss_and_duplication_match_their_configured_rates() {
    let options = NetworkOptions {
        loss_per_million: 100_000,
        replay_per_million: 50_000,
        ..NetworkOptions::none()
    };
    let mut net = network(3, options);
    let (records, _) = run(&mut net, 3_000);
    let sent = 1_000 * 18;
    let lost = count(&records, PacketOutcome::Lost);
    assert!((1_700..2_100).contains(&lost), "{lost} of {sent}");
    let copies = records.len() + net.packet_count() - sent;
    assert!((720..920).contains(&copies), "{copies} of {sent}");
}

#[test]
fn duplicate_gets_a_new_number_and_is_not_duplicated_again() {
    let options = NetworkOptions {
        replay_per_million: 1_000_000,
        ..NetworkOptions::none()
    };
    let mut net = network(2, options);
    net.submit(0, r(0), r(1), prepare(7), 3);
    let arrivals: Vec<_> = (1..200)
        .flat_map(|now| Vec::from_iter(std::iter::from_fn(|| net.next_due(now))))
        .collect();
    assert!(arrivals.iter().map(|it| it.packet.number).eq([1, 2]));
    let copy = arrivals[0].copy.as_ref().unwrap();
    assert_eq!((copy.number, arrivals[1].packet.cause), (2, 3));
    assert_eq!(copy.due_tick, arrivals[1].packet.due_tick);
    assert!(arrivals[1].copy.is_none());
}

#[test]
fn full_link_evicts_a_random_packet() {
    let options = NetworkOptions {
        link_capacity: 4,
        delay_min_ticks: 10,
        ..NetworkOptions::none()
    };
    let mut net = network(2, options);
    let mut victims = BTreeSet::new();
    for burst in 0..40 {
        let now = burst * 1_000;
        let reports: Vec<_> = (0..5)
            .map(|value| net.submit(now, r(0), r(1), prepare(value), 0))
            .collect();
        assert!(reports[..4].iter().all(|report| report.evicted.is_none()));
        let victim = reports[4].evicted.as_ref().expect("the link was full");
        victims.insert(victim.payload.checksum());
        assert_eq!(net.packet_count(), 4);
        let arrived: usize = (now + 1..now + 200)
            .map(|tick| drain(&mut net, tick).len())
            .sum();
        assert_eq!(arrived, 4);
    }
    assert_eq!(victims.into_iter().collect::<Vec<_>>(), [0, 1, 2, 3]);
}

#[test]
fn retransmissions_do_not_displace_other_packets_on_a_full_link() {
    let options = NetworkOptions {
        link_capacity: 4,
        ..NetworkOptions::none()
    };
    let mut net = network(2, options);
    for value in [0, 1, 2, 2] {
        assert!(
            net.submit(0, r(0), r(1), prepare(value), 0)
                .evicted
                .is_none()
        );
    }
    for _ in 0..20 {
        let report = net.submit(0, r(0), r(1), prepare(1), 0);
        assert_eq!(report.evicted.map(|it| it.number), Some(report.number));
    }
    let report = net.submit(0, r(0), r(1), prepare(3), 0);
    assert_eq!(report.evicted.map(|it| it.number), Some(4));
}

#[test]
fn retransmission_overtakes_the_long_delayed_packets_on_a_full_link() {
    let options = |delay_min_ticks| NetworkOptions {
        link_capacity: 4,
        delay_min_ticks,
        ..NetworkOptions::none()
    };
    let mut net = network(2, options(10_000));
    for _ in 0..4 {
        net.submit(0, r(0), r(1), prepare(1), 0);
    }
    net.set_options(options(1));
    net.submit(0, r(0), r(1), prepare(1), 0);
    assert_eq!(drain(&mut net, 500).len(), 1);
}

#[test]
fn clogged_packets_have_a_limit_separate_from_link_capacity() {
    let options = NetworkOptions {
        link_capacity: 2,
        delay_mean_ticks: 1,
        ..NetworkOptions::none()
    };
    let mut net = network(2, options);
    net.clog(0, r(0), r(1), 0).expect("the link exists");
    let mut evicted = 0;
    let rounds = BLOCKED_MAX as u64 + 10;
    for round in 0..rounds {
        let now = round * 40;
        let report = net.submit(now, r(0), r(1), prepare(round), 0);
        assert!(report.evicted.is_none());
        let records: Vec<ArrivalRecord> = (now + 1..now + 40)
            .flat_map(|tick| drain(&mut net, tick))
            .collect();
        evicted += count(&records, PacketOutcome::Evicted);
        assert_eq!(records.len(), count(&records, PacketOutcome::Evicted));
    }
    assert_eq!((net.packet_count(), evicted), (BLOCKED_MAX, 10));
    assert_eq!(net.heal(rounds * 40), 1);
    assert_eq!(drain(&mut net, rounds * 40).len(), BLOCKED_MAX);
}

#[test]
fn random_partitions_are_temporary_and_never_affect_clients() {
    let options = NetworkOptions {
        partition_per_million: 50_000,
        unpartition_per_million: 50_000,
        partition_stability_ticks: 20,
        unpartition_stability_ticks: 30,
        partition_mode: PartitionMode::UniformPartition,
        partition_symmetry: PartitionSymmetry::Symmetric,
        ..NetworkOptions::none()
    };
    let mut net = network(5, options);
    let (records, faults) = run(&mut net, 5_000);
    let stopped: Vec<&ArrivalRecord> = records
        .iter()
        .filter(|it| it.3 == PacketOutcome::Partitioned)
        .collect();
    assert!(stopped.len() > 1_000);
    let between_replicas = |it: &&ArrivalRecord| it.1 / 17 < 5 && it.1 % 17 < 5;
    assert!(stopped.iter().all(between_replicas));
    let began = |fault: &NetworkFault| matches!(fault, NetworkFault::PartitionBegan(_));
    assert!(faults.len() > 50 && faults[0].0 >= 30, "{:?}", faults[0]);
    for pair in faults.windows(2) {
        assert_ne!(
            began(&pair[0].1),
            began(&pair[1].1),
            "partitions and heals alternate"
        );
        let min_ticks = if began(&pair[0].1) { 20 } else { 30 };
        assert!(pair[1].0 - pair[0].0 > min_ticks, "{pair:?}");
    }
}

#[test]
fn clogs_last_for_their_reported_duration() {
    let options = NetworkOptions {
        clog_per_million: 10_000,
        clog_mean_ticks: 10,
        ..NetworkOptions::none()
    };
    let mut net = network(3, options);
    let mut compared = 0;
    let mut active: Vec<(Process, Process, u64)> = Vec::new();
    for now in 1..2_000 {
        for link in net.links(now) {
            let clog = active
                .iter()
                .find(|clog| (clog.0, clog.1) == (link.from, link.to));
            assert_eq!(link.clogged_until, clog.map(|clog| clog.2));
            compared += usize::from(clog.is_some());
        }
        for fault in net.tick_faults(now) {
            match fault {
                NetworkFault::ClogBegan { from, to, ticks } => {
                    active.push((from, to, now + 1 + ticks));
                }
                NetworkFault::ClogEnded { from, to } => {
                    active.retain(|clog| {
                        let ends = (clog.0, clog.1) == (from, to);
                        assert!(!ends || clog.2 == now + 1);
                        !ends
                    });
                }
                other => panic!("{other:?} is not enabled"),
            }
        }
    }
    assert!(compared > 1_000, "{compared}");
}

#[test]
fn deliveries_and_faults_are_determined_by_the_seed() {
    let run_with_seed = |seed| {
        let mut net = Network::new(seed, 3, 2, NetworkOptions::heavy());
        run(&mut net, 500)
    };
    assert_eq!(run_with_seed(1), run_with_seed(1));
    assert_ne!(run_with_seed(1).0, run_with_seed(2).0);
    assert_ne!(run_with_seed(1).1, run_with_seed(2).1);
}

#[test]
fn faults_on_one_link_do_not_change_random_draws_on_others() {
    let touched = link_index(r(0), r(1));
    let mut plain = network(3, NetworkOptions::heavy());
    let mut modified = network(3, NetworkOptions::heavy());
    let mut compared = 0;
    for now in 1..=600 {
        match now {
            50 => modified.hold(
                r(0),
                r(1),
                KindSet::from_iter([MessageKind::Prepare]),
                (None, None),
            ),
            80 => modified.release(r(0), r(1)),
            100 => modified.mute(ProcessSet::from_iter([r(0)]), ProcessSet::from_iter([r(1)])),
            150 => modified.join(ProcessSet::from_iter([r(0)]), ProcessSet::from_iter([r(1)])),
            200 => modified.clog(now, r(0), r(1), 40),
            300 => modified.delay(r(0), r(1), 9),
            _ => Ok(()),
        }
        .expect("a valid action");
        let others = |records: Vec<ArrivalRecord>| -> Vec<ArrivalRecord> {
            records.into_iter().filter(|it| it.1 != touched).collect()
        };
        let one = others(drain(&mut plain, now));
        let two = others(drain(&mut modified, now));
        assert_eq!(one, two, "tick {now}");
        compared += one.len();
        send_on_all_links(&mut plain, now);
        send_on_all_links(&mut modified, now);
        assert_eq!(plain.tick_faults(now), modified.tick_faults(now));
    }
    assert!(compared > 2_000, "{compared}");
}

#[test]
fn manual_duplicate_does_not_change_random_draws_of_other_packets() {
    let run = |copied: bool| {
        let mut net = network(2, NetworkOptions::heavy());
        let mut outcomes = Vec::new();
        for now in 1..=400 {
            if copied && now == 31 {
                let number = net
                    .packets()
                    .find(|view| view.from == r(0) && view.to == r(1));
                let number = number.expect("a packet is in flight").packet.number;
                net.duplicate_packet(now, r(0), r(1), number, 0)
                    .expect("the packet is in flight");
            }
            while let Some(arrival) = net.next_due(now) {
                let packet = &arrival.packet;
                if packet.is_copy {
                    continue;
                }
                outcomes.push((now, arrival.from, arrival.to, packet.draw_key, arrival.fate));
            }
            send_on_all_links(&mut net, now);
            net.tick_faults(now);
        }
        outcomes
    };
    let (plain, modified) = (run(false), run(true));
    assert!(plain.len() > 500);
    assert_eq!(plain, modified);
}

#[test]
fn random_fault_converts_to_the_equivalent_script_action() {
    let mut partition = Partition {
        muted: ProcessSet::from_iter([r(2)]),
        others: ProcessSet::from_iter([r(0), r(1)]),
        both_ways: true,
    };
    let clog = NetworkFault::ClogBegan {
        from: c(0),
        to: r(2),
        ticks: 25,
    };
    let cut = NetworkFault::PartitionBegan(partition).verb();
    partition.both_ways = false;
    let verbs = [
        cut,
        NetworkFault::PartitionBegan(partition).verb(),
        NetworkFault::PartitionEnded(partition).verb(),
        clog.verb(),
    ];
    let expected = ["cut.2-01", "mute.2-01", "join.2-01", "clog.c0to2.25"];
    assert_eq!(
        verbs.map(|verb| verb.expect("the fault has a verb").to_string()),
        expected
    );
}

fn ordered_network(delay_mean_ticks: u32) -> Network<TestPayload> {
    network(
        2,
        NetworkOptions {
            ordered: true,
            delay_mean_ticks,
            link_capacity: 1_024,
            ..NetworkOptions::none()
        },
    )
}

#[test]
fn an_ordered_link_delivers_in_send_order_even_through_a_clog() {
    let mut net = ordered_network(8);
    let mut numbers = Vec::new();
    for now in 0..400 {
        if now == 30 {
            net.clog(now, r(0), r(1), 40).unwrap();
        }
        numbers.extend(drain(&mut net, now).iter().map(|it| it.2));
        if now < 100 {
            net.submit(now, r(0), r(1), prepare(now), 0);
            net.submit(now, r(0), r(1), prepare(now), 0);
        }
    }
    assert_eq!(numbers, Vec::from_iter(1..=200));
}

#[test]
fn an_overloaded_ordered_link_keeps_delivering() {
    let mut net = ordered_network(3);
    net.set_options(NetworkOptions {
        link_capacity: 16,
        ..*net.options()
    });
    let mut delivered = 0;
    for now in 0..500 {
        delivered += drain(&mut net, now).len();
        for _ in 0..16 {
            net.submit(now, r(0), r(1), prepare(now), 0);
        }
    }
    assert!(delivered > 500, "{delivered}");
}

#[test]
fn removing_a_delay_unblocks_an_ordered_link() {
    let mut net = ordered_network(10_000);
    assert!(net.submit(0, r(0), r(1), prepare(0), 0).due_tick > 100);
    net.set_options(*ordered_network(3).options());
    net.delay(r(0), r(1), 1_000_000).unwrap();
    net.submit(1, r(0), r(1), prepare(1), 0);
    net.heal(2);
    assert!(net.submit(2, r(0), r(1), prepare(2), 0).due_tick < 100);
}

#[test]
fn backups_rarely_need_repair_on_ordered_links() {
    use crate::testing::{count_protocol_events, simulate_to_convergence};
    use vsr::events::protocol::ProtocolEvent::{Appended, Filled};

    let repaired_percent = |link| {
        let sim = simulate_to_convergence(link, 1_000);
        let repaired =
            count_protocol_events(&sim, |_, note| matches!(note, Filled { repair: true, .. }));
        let copies = count_protocol_events(&sim, |_, note| {
            matches!(note, Appended { .. } | Filled { .. })
        });
        100 * repaired / copies
    };
    assert!(repaired_percent("v=1&seed=1&clients=8&load=1") > 30);
    assert_eq!(
        repaired_percent("v=1&seed=1&clients=8&load=1&ordered=yes&act=5.profile.none"),
        0
    );
}

#[test]
fn released_packets_stay_on_the_link_and_obey_new_holds_until_they_are_delivered() {
    let mut net = ordered_network(1);
    let prepares = KindSet::from_iter([MessageKind::Prepare]);
    let hold = |net: &mut Network<TestPayload>, op: Option<u64>| {
        let scope = (None, op.map(vsr::ids::Op));
        net.hold(r(0), r(1), prepares, scope).unwrap();
    };
    let numbers = |records: Vec<ArrivalRecord>| Vec::from_iter(records.iter().map(|it| it.2));
    hold(&mut net, None);
    for op in 1..=6 {
        net.submit(0, r(0), r(1), prepare(op), 0);
    }
    assert_eq!(drain(&mut net, 100), []);
    net.release(r(0), r(1)).unwrap();
    hold(&mut net, Some(2));
    assert_eq!(net.next_due(101).map(|it| it.packet.number), Some(1));
    let listed = Vec::from_iter(net.packets().map(|it| it.packet.number));
    assert_eq!(listed, [3, 4, 5, 6, 2]);
    net.drop_packet(r(0), r(1), 3).unwrap();
    hold(&mut net, Some(5));
    assert_eq!(numbers(drain(&mut net, 101)), [4, 6]);
    assert_eq!(net.next_ready, u64::MAX, "held packets need no polling");
    net.release(r(0), r(1)).unwrap();
    assert_eq!(numbers(drain(&mut net, 102)), [2, 5]);
}

#[test]
fn the_packets_of_one_tick_are_listed_in_the_order_of_all_packets() {
    let mut net = network(3, NetworkOptions::none());
    let name = |it: PacketView<TestPayload>| (it.from, it.to, it.packet.number);
    for now in 0..20 {
        drain(&mut net, now);
        for (from, to) in [(r(2), r(0)), (c(0), r(1)), (r(0), r(1)), (r(2), r(0))] {
            net.submit(now, from, to, prepare(now), 0);
        }
        let expected = Vec::from_iter(
            net.packets()
                .filter(|it| it.packet.send_tick == now)
                .map(name),
        );
        assert_eq!(expected.len(), 4);
        assert_eq!(Vec::from_iter(net.packets_sent_at(now).map(name)), expected);
    }
}
