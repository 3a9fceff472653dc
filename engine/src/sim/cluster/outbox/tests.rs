//! Backpressure on a full link.

use std::rc::Rc;

use vsr::events::protocol::ProtocolEvent;
use vsr::events::snapshot::SnapshotEvent;
use vsr::ids::{GROUP_PARTITION_0, Incarnation, Op, Process, ReplicaId, View};
use vsr::message::{Frame, Message};

use crate::scenario::decode;
use crate::sim::StopAt;
use crate::sim::simulator::Simulator;
use crate::sim::world::Outgoing;
use crate::testing::{count_protocol_events, simulate};
use crate::trace::Recorder;

#[test]
fn duplicate_repair_responses_are_queued_once_on_a_full_link() {
    let run = decode("v=1&load=0&capacity=2").unwrap();
    let mut simulator = Simulator::new(run, Recorder::default());
    simulator.advance(StopAt::Tick).unwrap();
    let sender = ReplicaId(0);
    let part = |op: u64| Outgoing {
        frame: Rc::new(Frame {
            group: GROUP_PARTITION_0,
            from: Process::Replica(sender),
            to: Process::Replica(ReplicaId(1)),
            replica_count: 3,
            view: View(0),
            incarnation: Incarnation(1),
            message: Message::repair_done(Op(op), Op(op), Op(0), true),
        }),
        cause: 0,
    };
    let responses = [1, 2, 3, 2, 3].map(part);
    simulator
        .cluster
        .world
        .restore_outgoing(sender, responses.into());
    simulator.cluster.drain_outbox(sender);
    let waiting = simulator.cluster.world.take_outgoing(sender).into_iter();
    let waiting: Vec<_> = waiting.map(|it| it.frame.message.op()).collect();
    assert_eq!(waiting, [Some(Op(2)), Some(Op(3))]);
}

#[test]
fn heartbeats_that_fill_a_link_do_not_starve_state_transfer() {
    // R0 is the only source, and the heartbeats of its five groups keep the link to R2 over half full.
    let link = "v=1&partitions=4&capacity=10&slots=24&load=0&do=0.crash.2_a0.load.1000000_800.load.0\
                _a50.crash.1_a0.set.heartbeat.7_a0.delay.0to2.9.exact_a50.restart.2_a0.expect-same-log-02";
    let session = simulate(link, 3_500);
    let transfers = count_protocol_events(&session, |_, event| {
        matches!(
            event,
            ProtocolEvent::State(SnapshotEvent::TransferFinished { .. })
        )
    });
    assert_eq!(transfers, 4);
}
