//! Each test forges a series of steps of an idle backup, beside the right series that differs least from it.

use std::rc::Rc;

use vsr::events::reason::Ignored;
use vsr::ids::{GROUP_PARTITION_0 as GROUP, Process};
use vsr::kind::MessageKind;
use vsr::message::{Frame, Header};
use vsr::sync::snapshot::SnapshotManifest;
use vsr::{Context, Input};

use vsr::step::ReplicaStep;

use super::*;
use crate::testing::{recorded_protocol_events, simulate};

#[derive(Clone, Copy)]
enum Move {
    /// Asks a peer for entries, and skips this many missing ops.
    Repair(u8, u64),
    Fill,
    Adopt,
    Offer(u8, u64),
    IgnoredOffer(u8, u64),
    Chunks(u8, u64),
    Restart,
}
use Move::*;

/// Returns what R2 of three replicas did wrong in these steps, or nothing.
fn judge(steps: &[Move]) -> &'static str {
    let sim = simulate("v=1&load=0&do=0.warm.1", 400);
    let shared = sim.simulator().group(ReplicaId(2), GROUP).unwrap();
    let group = &mut *shared.borrow_mut();
    let missing = group.replica.log().head().next();
    let ctx = &mut Context {
        now_ticks: 400,
        now_micros: 0,
        machine: &mut group.machine,
        effects: &mut Vec::new(),
    };
    let idle = ReplicaStep::take(&mut group.replica, Input::Tick, ctx);
    let mut checker = CatchUp::default();
    checker.check(&Step(&idle)).unwrap();
    let effects = Vec::from_iter(steps.iter().map(|&step| match step {
        Repair(to, skipped) => {
            let (to, from) = (ReplicaId(to), Op(missing.0 + skipped));
            Some(Effect::Note(ProtocolEvent::RepairRequested {
                to,
                from,
                through: from,
            }))
        }
        Fill => Some(Effect::Note(ProtocolEvent::Filled {
            op: missing.next(),
            checksum: Checksum(1),
            repair: true,
        })),
        Adopt => Some(Effect::Note(ProtocolEvent::LogAdopted {
            view: View(0),
            head_before: missing,
            head: missing.next(),
        })),
        IgnoredOffer(from, _) => Some(Effect::Note(ProtocolEvent::MessageIgnored {
            kind: MessageKind::StateTransferTarget,
            from: Some(ReplicaId(from)),
            reason: Ignored::StateUnasked,
        })),
        Chunks(to, snapshot) => {
            let message = Message::RequestStateChunk {
                snapshot: Checksum(snapshot),
                chunk_bytes: 256,
                first: 0,
                count: 1,
            };
            let (to, view) = (ReplicaId(to), View(0));
            Some(Effect::SendReplica { to, view, message })
        }
        Offer(..) | Restart => None,
    }));
    let mut forged = ReplicaStep {
        effects: &[],
        ..idle
    };
    for (&step, effect) in steps.iter().zip(&effects) {
        (forged.frame, forged.effects) = (None, effect.as_slice());
        if let Offer(from, snapshot) | IgnoredOffer(from, snapshot) = step {
            forged.frame = Some(Frame {
                from: Process::Replica(ReplicaId(from)),
                to: Process::Replica(Step(&forged).id()),
                group: GROUP,
                view: View(0),
                incarnation: Incarnation(1),
                replica_count: 3,
                message: Message::StateTransferTarget(Rc::new(SnapshotManifest {
                    checksum: Checksum(snapshot),
                    header: Rc::new(Header::root(GROUP)),
                    machine_bytes: 1,
                    sessions_bytes: 0,
                    chunk_bytes: 256,
                    chunks: Rc::from([Checksum(0)]),
                })),
            });
        }
        forged.after.incarnation.0 += u32::from(matches!(step, Restart));
        if let Err((_, what)) = checker.check(&Step(&forged)) {
            return what;
        }
    }
    ""
}

#[test]
fn repair_passes_a_missing_op_only_after_a_request_that_brought_an_entry() {
    assert_eq!(judge(&[Repair(0, 0), Fill, Repair(0, 4), Repair(1, 0)]), "");
    assert!(judge(&[Repair(0, 0), Repair(0, 4)]).contains("skipped a missing op"));
}

#[test]
fn fruitless_repair_gives_every_peer_its_turn() {
    assert_eq!(
        judge(&[Repair(0, 0), Repair(0, 0), Repair(1, 0)].repeat(9)),
        ""
    );
    assert_eq!(judge(&[Repair(0, 0), Fill].repeat(9)), "");
    assert!(judge(&[Repair(0, 0); 6]).contains("did not try another"));
    assert_eq!(judge(&[Repair(0, 0), Adopt].repeat(9)), "");
    assert!(judge(&[Repair(0, 0), Repair(0, 0), Adopt].repeat(9)).contains("did not try another"));
    let stuck_later = [&[Repair(1, 0)][..], &[Repair(0, 0); 7]].concat();
    assert!(judge(&stuck_later).contains("did not try another"));
}

#[test]
fn a_transfer_follows_the_last_offer_of_its_source() {
    assert_eq!(
        judge(&[Offer(0, 1), Chunks(0, 1), Offer(0, 2), Chunks(0, 2)]),
        ""
    );
    for harmless in [
        &[Offer(1, 2)][..],
        &[IgnoredOffer(0, 2)],
        &[Offer(0, 2), Restart],
    ] {
        assert_eq!(
            judge(&[&[Offer(0, 1)], harmless, &[Chunks(0, 1)]].concat()),
            ""
        );
    }
    assert!(judge(&[Offer(0, 1), Offer(0, 2), Chunks(0, 1)]).contains("had since offered another"));
}

/// A stated limit of I13. R2 lacks op 7 until it has repaired its own log, and R0 has it all along.
#[test]
fn frequent_start_views_keep_a_backup_asking_one_peer() {
    let link = "v=1&seed=228&clients=2&load=0&prepare-resend=4&repair-retry=13&slots=1024&durability=replicated\
                &view-change-quorum=3&act=1.load.1000000_34.mute.0-12_55.join.0-12";
    let sim = simulate(link, 170);
    let (mut asked, mut is_filled) = (Vec::new(), false);
    for event in recorded_protocol_events(&sim) {
        match event.note {
            _ if event.replica != ReplicaId(1) => {}
            ProtocolEvent::RepairRequested {
                to, from: Op(7), ..
            } => asked.push(to.0),
            ProtocolEvent::Filled { op: Op(7), .. } => is_filled = true,
            _ => {}
        }
    }
    assert_eq!(asked, [2; 7]);
    assert!(is_filled);
    assert_eq!(sim.violations().len(), 0);
}
