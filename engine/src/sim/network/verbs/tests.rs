//! Network actions, and replaying random network faults as a script.

use vsr::message::MessageKind;

use super::*;
use crate::scenario::network::{NetworkOptions, PartitionMode};
use crate::sim::network::NetworkFault;
use crate::sim::network::tests::{
    ArrivalRecord, TestPayload, c, drain, network, prepare, r, send_on_all_links,
};
use MessageKind::{Commit, Prepare, Reply};
use PacketOutcome::{Cut, Delivered, Filtered, Lost};

fn side(processes: &[Process]) -> ProcessSet {
    processes.iter().copied().collect()
}

fn only(kind: MessageKind) -> KindSet {
    KindSet::from_iter([kind])
}

fn fates(records: &[ArrivalRecord]) -> Vec<PacketOutcome> {
    records.iter().map(|it| it.3).collect()
}

/// Sends one packet and returns the outcomes of all arrivals in the next 100 ticks.
fn send(
    net: &mut Network<TestPayload>,
    from: Process,
    to: Process,
    payload: TestPayload,
) -> Vec<PacketOutcome> {
    net.submit(0, from, to, payload, 0);
    let records: Vec<ArrivalRecord> = (1..100).flat_map(|now| drain(net, now)).collect();
    fates(&records)
}

#[test]
fn cut_drops_both_directions_mute_drops_one_and_join_restores_them() {
    let mut net = network(3, NetworkOptions::none());
    net.cut(side(&[r(0), r(1)]), side(&[r(2)])).unwrap();
    assert_eq!(send(&mut net, r(0), r(2), prepare(0)), [Cut]);
    assert_eq!(send(&mut net, r(2), r(1), prepare(0)), [Cut]);
    assert_eq!(send(&mut net, r(0), r(1), prepare(0)), [Delivered]);
    assert_eq!(send(&mut net, c(0), r(2), prepare(0)), [Delivered]);
    let again = net.mute(side(&[r(2)]), side(&[r(0)]));
    assert_eq!(again, Err(NetworkActionError::CutAlready));
    net.join(side(&[r(0), r(1)]), side(&[r(2)])).unwrap();
    net.mute(side(&[c(0)]), side(&[r(0)]))
        .expect("client links can be muted too");
    assert_eq!(send(&mut net, c(0), r(0), prepare(0)), [Cut]);
    assert_eq!(send(&mut net, r(0), c(0), prepare(0)), [Delivered]);
    assert_eq!(send(&mut net, r(2), r(0), prepare(0)), [Delivered]);
}

#[test]
fn rejected_actions_give_a_reason() {
    let mut net = network(3, NetworkOptions::none());
    let reasons = [
        net.cut(side(&[r(0), r(1)]), side(&[r(1)]))
            .expect_err("both"),
        net.cut(side(&[c(0)]), side(&[c(1)])).expect_err("no link"),
        net.join(side(&[r(0)]), side(&[r(1)])).expect_err("not cut"),
        net.clog(0, r(0), r(5), 1).expect_err("no replica 5"),
        net.release(r(0), r(1)).expect_err("nothing held"),
        net.drop_packet(r(0), r(1), 57).expect_err("no packet"),
    ]
    .map(|refusal| refusal.to_string());
    assert_eq!(
        reasons,
        [
            "1 is on both sides",
            "there is no link from c0 to c1",
            "none of those links is cut",
            "there is no link 0to5",
            "no messages are held on link 0to1",
            "packet 0to1.57 is not in flight",
        ]
    );
}

#[test]
fn filter_drops_message_types_and_hold_queues_them_until_released() {
    let mut net = network(3, NetworkOptions::none());
    let commit = TestPayload(Commit, 1);
    net.filter(r(0), r(1), only(Prepare), (None, None)).unwrap();
    assert_eq!(send(&mut net, r(0), r(1), prepare(0)), [Filtered]);
    assert_eq!(send(&mut net, r(0), r(1), commit), [Delivered]);
    net.filter(r(0), r(1), KindSet::default(), (None, None))
        .unwrap();
    net.hold(r(0), r(1), only(Prepare), (None, None)).unwrap();
    net.hold(r(0), r(1), only(Reply), (None, None)).unwrap();
    assert_eq!(send(&mut net, r(0), r(1), prepare(0)), []);
    assert_eq!(send(&mut net, r(0), r(1), commit), [Delivered]);
    let view = net.link(100, r(0), r(1)).unwrap();
    assert_eq!((view.waiting, view.travelling), (1, 0));
    net.release(r(0), r(1)).expect("held");
    assert_eq!(fates(&drain(&mut net, 100)), [Delivered]);
}

#[test]
fn random_partitions_cuts_and_filters_are_independent() {
    let options = NetworkOptions {
        partition_per_million: 1_000_000,
        unpartition_per_million: 1_000_000,
        partition_mode: PartitionMode::IsolateSingle,
        ..NetworkOptions::none()
    };
    let mut net = network(2, options);
    net.cut(side(&[r(0)]), side(&[r(1)])).unwrap();
    net.filter(r(0), r(1), only(Commit), (None, None)).unwrap();
    let mut partitioned = [0; 2];
    for now in 1..=20 {
        net.tick_faults(now);
        let view = net.link(now, r(0), r(1)).unwrap();
        partitioned[usize::from(view.partitioned)] += 1;
        assert!(view.cut && view.filtered == only(Commit));
    }
    assert_eq!(partitioned, [10, 10]);
    net.tick_faults(21);
    net.join(side(&[r(0)]), side(&[r(1)])).expect("cut");
    let view = net.link(21, r(0), r(1)).unwrap();
    assert!(view.partitioned && !view.cut && !view.filtered.is_empty());
}

#[test]
fn packet_can_be_dropped_duplicated_or_delivered_by_number() {
    let mut net = network(2, NetworkOptions::none());
    net.hold(r(0), r(1), only(Prepare), (None, None)).unwrap();
    net.clog(0, r(0), r(1), 0).unwrap();
    for value in 1..=3 {
        net.submit(0, r(0), r(1), prepare(value), 0);
    }
    let early: usize = (1..100).map(|now| drain(&mut net, now).len()).sum();
    assert_eq!(early, 0);
    let dropped = net.drop_packet(r(0), r(1), 2).unwrap();
    assert_eq!(dropped.payload.1, 2);
    let copy = net.duplicate_packet(100, r(0), r(1), 3, 9).unwrap();
    assert_eq!(copy.number, 4);
    net.deliver_packet(100, r(0), r(1), 3).unwrap();
    let arrival = net.next_due(100).expect("delivered immediately");
    assert_eq!((arrival.packet.number, arrival.fate), (3, Delivered));
    assert!(net.next_due(100).is_none());
    let left: Vec<u64> = net.packets().map(|view| view.packet.number).collect();
    assert_eq!(left, [4, 1]);
    let gone = net.deliver_packet(100, r(0), r(1), 3).expect_err("gone");
    assert_eq!(gone.to_string(), "packet 0to1.3 is not in flight");
}

#[test]
fn manual_delivery_over_a_cut_link_is_rejected() {
    let mut net = network(2, NetworkOptions::none());
    net.submit(0, r(0), r(1), prepare(1), 0);
    net.cut(side(&[r(0)]), side(&[r(1)])).unwrap();
    let refusal = net.deliver_packet(1, r(0), r(1), 1).expect_err("cut");
    let expected = "packet 0to1.1 cannot be delivered: the link is cut";
    assert_eq!(refusal.to_string(), expected);
    assert_eq!(net.packet_count(), 1);
}

#[test]
fn delay_and_loss_can_be_set_per_link() {
    let mut net = network(2, NetworkOptions::none());
    let plain = net.submit(0, r(0), r(1), prepare(0), 0).due_tick;
    let mut slow = network(2, NetworkOptions::none());
    slow.delay(r(0), r(1), 30).unwrap();
    assert_eq!(
        slow.submit(0, r(0), r(1), prepare(0), 0).due_tick,
        plain + 30
    );
    slow.set_loss(r(1), r(0), Some(1_000_000)).unwrap();
    assert_eq!(send(&mut slow, r(1), r(0), prepare(0)), [Lost, Delivered]);
}

#[test]
fn heal_clears_all_links_and_heal_among_only_the_given_ones() {
    let options = NetworkOptions {
        partition_per_million: 1_000_000,
        partition_mode: PartitionMode::UniformSize,
        clog_per_million: 1_000_000,
        clog_mean_ticks: 1_000_000,
        ..NetworkOptions::none()
    };
    let mut net = network(3, options);
    net.tick_faults(1);
    net.set_options(NetworkOptions::none());
    net.cut(side(&[r(0)]), side(&[r(1), r(2), c(0)])).unwrap();
    net.hold(r(1), r(0), only(Commit), (None, None)).unwrap();
    let broken = |net: &Network<TestPayload>| {
        let views = net.links(2);
        let bad = views.filter(|view| {
            view.cut
                || view.partitioned
                || view.clogged_until.is_some()
                || !view.held_kinds.is_empty()
        });
        bad.map(|view| (view.from, view.to)).collect::<Vec<_>>()
    };
    assert_eq!(broken(&net).len(), 18, "all are clogged");
    assert_eq!(net.heal_among(2, side(&[r(0), r(1)])), 2);
    assert_eq!(broken(&net).len(), 16);
    assert!(net.partition().is_some());
    assert_eq!(net.heal(2), 16);
    assert_eq!(broken(&net), []);
    assert!(net.partition().is_none());
    assert_eq!(net.heal(2), 0);
}

/// Shrinking relies on this: replacing random faults with equivalent actions reproduces the run.
#[test]
fn replaying_random_faults_as_actions_gives_the_same_deliveries() {
    let ticks = 800;
    let options = NetworkOptions {
        hold_per_million: 50_000,
        ..NetworkOptions::heavy()
    };
    let mut random = network(5, options);
    let mut actions: Vec<(u64, ScriptedFault)> = Vec::new();
    let mut expected = Vec::new();
    for now in 1..=ticks {
        while let Some(arrival) = random.next_due(now) {
            let (from, to) = (arrival.from, arrival.to);
            let number = arrival.packet.number;
            match arrival.fate {
                Lost => actions.push((now, ScriptedFault::Drop(from, to, number))),
                Delivered => expected.push((now, from, to, number)),
                _ => {}
            }
            if arrival.copy.is_some() {
                actions.push((now, ScriptedFault::Copy(from, to, number)));
            }
        }
        send_on_all_links(&mut random, now);
        for fault in random.tick_faults(now) {
            actions.push((now + 1, ScriptedFault::Fault(fault)));
        }
    }
    let quiet = NetworkOptions {
        delay_mean_ticks: NetworkOptions::heavy().delay_mean_ticks,
        ..NetworkOptions::none()
    };
    let mut script = network(5, quiet);
    let mut records = Vec::new();
    for now in 1..=ticks {
        for (_, action) in actions.iter().filter(|(tick, _)| *tick == now) {
            action.apply(&mut script, now);
        }
        while let Some(arrival) = script.next_due(now) {
            if arrival.fate == Delivered {
                records.push((now, arrival.from, arrival.to, arrival.packet.number));
            }
        }
        send_on_all_links(&mut script, now);
    }
    assert!(actions.len() > 500 && expected.len() > 2_000);
    assert_eq!(records, expected);
}

enum ScriptedFault {
    Drop(Process, Process, u64),
    Copy(Process, Process, u64),
    Fault(NetworkFault),
}

impl ScriptedFault {
    fn apply(&self, net: &mut Network<TestPayload>, now: u64) {
        match *self {
            Self::Drop(from, to, number) => net.drop_packet(from, to, number).map(drop),
            Self::Copy(from, to, number) => {
                net.duplicate_packet(now, from, to, number, 0).map(drop)
            }
            Self::Fault(NetworkFault::PartitionBegan(partition)) if partition.both_ways => {
                net.cut(partition.muted, partition.others)
            }
            Self::Fault(NetworkFault::PartitionBegan(partition)) => {
                net.mute(partition.muted, partition.others)
            }
            Self::Fault(NetworkFault::PartitionEnded(partition)) => {
                net.join(partition.muted, partition.others)
            }
            Self::Fault(NetworkFault::ClogBegan { from, to, ticks }) => {
                net.clog(now, from, to, ticks)
            }
            Self::Fault(NetworkFault::ClogEnded { .. }) => Ok(()),
            Self::Fault(NetworkFault::HoldBegan { from, to, kinds }) => {
                net.hold(from, to, kinds, (None, None))
            }
            Self::Fault(NetworkFault::HoldEnded { from, to }) => net.release(from, to),
        }
        .expect("every random fault can be replayed as an action");
    }
}
