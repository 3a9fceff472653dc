//! Backpressure on a full link.

use std::rc::Rc;

use crate::ids::{GROUP_PARTITION_0, Incarnation, Op, Process, ReplicaId, View};
use crate::scenario::decode;
use crate::sim::StopAt;
use crate::sim::simulator::Simulator;
use crate::sim::world::Outgoing;
use crate::trace::Recorder;
use crate::vsr::message::{Frame, Message};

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
