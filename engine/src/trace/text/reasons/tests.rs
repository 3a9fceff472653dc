//! Text snapshots of protocol events and their reasons. Update with `UPDATE_EXPECT=1`.

use std::rc::Rc;

use expect_test::expect;
use vsr::ids::{ClientId, Op, RequestNumber};
use vsr::io::Timer;
use vsr::message::{MessageKind, Rejection};
use vsr::mutation::Mutation;

use super::*;
use crate::trace::event::EventKind;
use crate::trace::text::tests::{CHECKSUM, assert_rows, prepare, protocol_event};

fn events_at_r1(events: impl IntoIterator<Item = ProtocolEvent>) -> Vec<EventKind> {
    events
        .into_iter()
        .map(|note| protocol_event(1, note))
        .collect()
}

#[test]
fn describes_ignored_messages_and_rejected_requests() {
    let (view, ours) = (View(0), View(1));
    let incarnation = Incarnation;
    let op = Op(9);
    let reasons = [
        Ignored::OlderView { view, ours },
        Ignored::NewerView {
            view: View(2),
            ours,
        },
        Ignored::NotFromPrimary,
        Ignored::NotPrimary {
            primary: ReplicaId(2),
        },
        Ignored::WrongStatus {
            status: Status::Normal,
        },
        Ignored::WrongStatus {
            status: Status::ViewChange,
        },
        Ignored::WrongStatus {
            status: Status::Recovering,
        },
        Ignored::Foreign,
        Ignored::OtherRoster { theirs: 5, ours: 3 },
        Ignored::Gap { op, head: Op(7) },
        Ignored::BrokenChain { op },
        Ignored::OtherIdentity { op },
        Ignored::Duplicate { op },
        Ignored::StaleAck { op },
        Ignored::NothingNew {
            head: Op(4),
            ours: Op(6),
        },
        Ignored::OtherIncarnation {
            answers: incarnation(0),
            ours: incarnation(3),
        },
        Ignored::OtherIncarnation {
            answers: incarnation(2),
            ours: incarnation(3),
        },
        Ignored::RecoveringNotPulled,
        Ignored::NotDurableYet,
        Ignored::AlreadyChosen,
        Ignored::NothingToServe,
    ];
    let mut list: Vec<ProtocolEvent> = reasons
        .into_iter()
        .map(|reason| ProtocolEvent::MessageIgnored {
            kind: MessageKind::StartView,
            from: Some(ReplicaId(0)),
            reason,
        })
        .collect();
    list.push(ProtocolEvent::MessageIgnored {
        kind: MessageKind::Request,
        from: None,
        reason: Ignored::Foreign,
    });
    let not_primary = |status| RequestDropped::NotPrimary {
        primary: ReplicaId(2),
        status,
    };
    let dropped = [
        not_primary(Status::Normal),
        not_primary(Status::ViewChange),
        not_primary(Status::Recovering),
        RequestDropped::PipelineFull { waiting: 8 },
        RequestDropped::PipelineFull { waiting: 1 },
        RequestDropped::JournalFull { slots: 32 },
        RequestDropped::InFlight { op: Op(7) },
        RequestDropped::NumberMissing,
    ];
    let (client, request) = (ClientId(0), RequestNumber(3));
    list.extend(dropped.map(|reason| ProtocolEvent::RequestDropped {
        client,
        request,
        reason,
    }));
    list.push(ProtocolEvent::RequestQueued {
        client,
        request,
        ahead: 2,
        reason: RequestDropped::PipelineFull { waiting: 8 },
    });
    let rejections = [
        Rejection::NoSession,
        Rejection::SessionTooOld,
        Rejection::RequestTooOld,
        Rejection::NumberReused,
    ];
    list.extend(rejections.map(|rejection| ProtocolEvent::RequestRejected {
        client,
        request,
        rejection,
    }));
    assert_rows(
        events_at_r1(list),
        &expect![[r#"
            Decision | 1 ignored R0's StartView: view 0 is older than the local view 1
            Decision | 1 ignored R0's StartView: view 2 is newer than the local view 1, so its log must be fetched first
            Decision | 1 ignored R0's StartView: the sender is not the primary of that view
            Decision | 1 ignored R0's StartView: only the primary, R2, handles it
            Decision | 1 ignored R0's StartView: this replica is in normal status
            Decision | 1 ignored R0's StartView: this replica is in a view change
            Decision | 1 ignored R0's StartView: this replica is still recovering
            Decision | 1 ignored R0's StartView: it belongs to another cluster or group
            Decision | 1 ignored R0's StartView: the sender's cluster size is 5, not 3, so their quorums might not intersect
            Decision | 1 ignored R0's StartView: op 9 does not directly follow the head, op 7
            Decision | 1 ignored R0's StartView: op 9 has the wrong parent checksum
            Decision | 1 ignored R0's StartView: a different entry is expected at op 9
            Decision | 1 ignored R0's StartView: op 9 is already in the log
            Decision | 1 ignored R0's StartView: op 9 is not waiting for that ack
            Decision | 1 ignored R0's StartView: it ends at op 4, and the local log of that view reaches op 6
            Decision | 1 ignored R0's StartView: it is not a reply to a probe from this incarnation (3)
            Decision | 1 ignored R0's StartView: it belongs to incarnation 2, and the current one is 3
            Decision | 1 ignored R0's StartView: a recovering replica cannot be pulled into a view change
            Decision | 1 ignored R0's StartView: the state needed to handle it is not durable yet
            Decision | 1 ignored R0's StartView: this view's log is already chosen
            Decision | 1 ignored R0's StartView: none of the requested data is available
            Decision | 1 ignored a client's Request: it belongs to another cluster or group
            Client | 1 dropped request #3 from C0: the primary is R2
            Client | 1 dropped request #3 from C0: the next primary, R2, has not started its view
            Client | 1 dropped request #3 from C0: this replica is still recovering
            Client | 1 dropped request #3 from C0: the pipeline is full, 8 ops are waiting for a quorum
            Client | 1 dropped request #3 from C0: the pipeline is full, 1 op is waiting for a quorum
            Client | 1 dropped request #3 from C0: all 32 WAL slots are in use until the next checkpoint
            Client | 1 dropped request #3 from C0: it is already prepared as op 7 and waiting for a quorum
            Client | 1 dropped request #3 from C0: a request with a lower number has never been executed
            Client | 1 queued request #3 from C0 in place 3: the pipeline is full, 8 ops are waiting for a quorum
            Client | 1 rejected request #3 from C0: the client has no session
            Client | 1 rejected request #3 from C0: the client has a newer session
            Client | 1 rejected request #3 from C0: the request is older than the cached replies
            Client | 1 rejected request #3 from C0: the request number was already used for a different request
        "#]],
    );
}

#[test]
fn describes_replication_events() {
    let (op, checksum, client) = (Op(7), CHECKSUM, ClientId(0));
    let counted = |from, have| ProtocolEvent::AckCounted {
        op,
        from: ReplicaId(from),
        have,
        need: 2,
    };
    let acked = |backing| ProtocolEvent::Acked {
        op,
        checksum,
        to: ReplicaId(0),
        backing,
    };
    let filled = |repair| ProtocolEvent::Filled {
        op,
        checksum,
        repair,
    };
    let executed = |operation, effect| ProtocolEvent::Executed {
        prepare: prepare(operation),
        effect,
        digest: CHECKSUM,
    };
    let session = Op(1);
    assert_rows(
        events_at_r1([
            ProtocolEvent::CommitAdvanced { commit_max: op },
            ProtocolEvent::Prepared {
                op,
                checksum,
                client,
            },
            ProtocolEvent::Appended { op, checksum },
            filled(true),
            filled(false),
            ProtocolEvent::Journaled { op, checksum },
            acked(AckDurability::Disk),
            acked(AckDurability::Checkpoint),
            acked(AckDurability::Memory),
            acked(AckDurability::Writing),
            acked(AckDurability::Gap),
            acked(AckDurability::OtherLog),
            counted(1, 1),
            ProtocolEvent::CommitAdvanced { commit_max: op },
            counted(2, 2),
            ProtocolEvent::CommitAdvanced { commit_max: op },
            executed(Operation::Machine, true),
            executed(Operation::Machine, false),
            executed(Operation::Register, true),
            executed(Operation::Root, true),
            ProtocolEvent::ReplyRepeated {
                client,
                request: RequestNumber(3),
                op,
            },
            ProtocolEvent::SessionOpened { client, session },
            ProtocolEvent::SessionEvicted { client, session },
        ]),
        &expect![[r#"
            Replication | 1 committed op 7
            Replication | 1 prepared C0's request as op 7
            Replication | 1 appended op 7 to its log
            Repair | 1 filled in op 7 through repair
            Replication | 1 filled in op 7 through a Prepare
            Replication | 1 wrote op 7 to its WAL and fsynced it
            Replication | 1 acked op 7 to R0: it is durable, and every earlier op is recorded on disk
            Replication | 1 acked op 7 to R0: a durable checkpoint covers it
            Replication | 1 acked op 7 to R0: it is in memory, and this group does not wait for fsync
            Replication | 1 acked op 7 to R0: the write has started but is not durable yet
            Replication | 1 acked op 7 to R0: it is durable, but an earlier op is not
            Replication | 1 acked op 7 to R0: it is durable, but this view's log_view is not
            Replication | 1 counted its own ack for op 7: 1 of 2
            Replication | 1 committed op 7: acked only by R1, although two of three is a quorum
            Replication | 1 counted R2's ack for op 7: 2 of 2
            Replication | 1 committed op 7: acked by R1 and R2; two of three is a quorum
            Replication | 1 executed op 7: request #3 from C0, timestamp 00:00:00.000000
            Replication | 1 executed op 7 as a no-op: request #3 from C0 is a duplicate or its session has ended
            Replication | 1 executed op 7: C0's session registration, timestamp 00:00:00.000000
            Replication | 1 executed op 7: the root entry, timestamp 00:00:00.000000
            Client | 1 resent C0 the cached reply to request #3, already executed as op 7
            Client | 1 opened session 1 for C0
            Client | 1 evicted C0's session 1: the table is full and it was the least recently used
        "#]],
    );
}

#[test]
fn describes_view_change_events() {
    let (view, op, head) = (View(1), Op(7), Op(7));
    let leave = |cause| ProtocolEvent::LeaveVoted {
        view: View(0),
        cause,
    };
    let enter = |cause| ProtocolEvent::ViewEntered {
        from: View(0),
        view,
        cause,
    };
    let merged = |outcome| ProtocolEvent::Merged { view, outcome };
    let decided = |kept, nacks, own| ProtocolEvent::OpDecided {
        op,
        kept,
        copies: 1,
        nacks,
        own,
    };
    let normal = |primary| ProtocolEvent::BecameNormal {
        view,
        head,
        primary,
    };
    assert_rows(
        events_at_r1([
            leave(LeaveCause::PrimarySilent { ticks: 500 }),
            leave(LeaveCause::ViewChangeTooLong { ticks: 500 }),
            leave(LeaveCause::PrimaryRestarted),
            leave(LeaveCause::NothingCommits { ticks: 1_000 }),
            leave(LeaveCause::ProbesUnanswered { attempts: 5 }),
            ProtocolEvent::VoteWithdrawn { view: View(0) },
            ProtocolEvent::LeaveCounted {
                view: View(0),
                from: ReplicaId(2),
                have: 2,
                need: 2,
            },
            enter(EnterCause::Votes { have: 2, need: 2 }),
            enter(EnterCause::Votes { have: 1, need: 1 }),
            enter(EnterCause::Pulled {
                by: ReplicaId(2),
                kind: MessageKind::DoViewChange,
            }),
            merged(MergeOutcome::AwaitingVotes { have: 1, need: 2 }),
            merged(MergeOutcome::AwaitingCopy {
                op,
                nacks: 1,
                need: 2,
            }),
            merged(MergeOutcome::Undecidable { op }),
            merged(MergeOutcome::Chosen {
                head,
                commit_max: Op(5),
            }),
            merged(MergeOutcome::AwaitingTrust {
                trusted: 1,
                need: 2,
            }),
            merged(MergeOutcome::ChosenAtRisk {
                head,
                commit_max: Op(5),
            }),
            ProtocolEvent::TrustRegained { head },
            decided(true, 0, Vote::Present),
            decided(false, 2, Vote::Nack),
            decided(false, 1, Vote::Nack),
            decided(true, 1, Vote::Abstain),
            ProtocolEvent::ViewStarted {
                view,
                head,
                commit_max: Op(5),
                suffix: Rc::from([]),
            },
            normal(true),
            normal(false),
            ProtocolEvent::LogAdopted {
                view,
                head_before: Op(9),
                head,
            },
            ProtocolEvent::EntryDropped {
                op,
                checksum: CHECKSUM,
                view: View(0),
            },
            ProtocolEvent::Abdicated { view, op },
        ]),
        &expect![[r#"
            ViewChange | 1 voted to leave view 0: no heartbeat from R0 for 500 ticks
            ViewChange | 1 voted to leave view 0: the view change timed out after 500 ticks
            ViewChange | 1 voted to leave view 0: the primary, R0, restarted and is recovering
            ViewChange | 1 voted to leave view 0: no op reached a quorum for 1000 ticks
            ViewChange | 1 voted to leave view 0: no reply to 5 probes
            ViewChange | 1 withdrew its vote to leave view 0: it heard from R0 again
            ViewChange | 1 counted R2's vote to leave view 0: 2 of 2
            ViewChange (big) | 1 began a view change from view 0 to view 1: 2 votes, and the quorum is 2
            ViewChange (big) | 1 began a view change from view 0 to view 1: 1 vote, with the quorum lowered from 2 to 1
            ViewChange (big) | 1 began a view change from view 0 to view 1: R2 sent a DoViewChange for that view
            ViewChange | 1 has 1 of 2 DoViewChange messages for view 1
            ViewChange | 1 cannot choose the log for view 1 yet: op 7 has no available copy and only 1 of 2 nacks
            ViewChange | 1 cannot choose the log for view 1: op 7 may have been committed, but every replica replied and none has a copy
            ViewChange | 1 merged the logs for view 1: head op 7, committed up to op 5; a view change needs 2 logs
            ViewChange | 1 cannot choose the log for view 1 yet: it has 1 of 2 logs that lost nothing in a restart, and not every replica has replied
            ViewChange | 1 chose the longest surviving log for view 1 because too few logs are intact: head op 7, committed up to op 5; any acknowledged op above op 7 is lost
            ViewChange | 1 has the full log of a started view up to op 7 and can nack again
            ViewChange | 1 kept op 7 in the new view: 1 copy; its own log has the op
            ViewChange | 1 ended the new log before op 7: with 2 nacks, it counts as uncommitted; its own log lacks the op
            ViewChange | 1 ended the new log before op 7, although it may have been committed: 1 copy, 1 nack; its own log lacks the op
            ViewChange | 1 kept op 7 in the new view: 1 copy, 1 nack; it abstains
            ViewChange (big) | 1 started view 1 (R1's turn of 3 replicas): head op 7, committed up to op 5
            ViewChange | 1 became primary of view 1 (R1's turn of 3 replicas): head op 7
            ViewChange | 1 became a backup of R1 in view 1: head op 7
            ViewChange | 1 adopted R1's log for view 1: head op 7, previously op 9
            ViewChange | 1 truncated op 7 from view 0: that entry is not in the new log
            ViewChange | 1 abdicated in view 1 and stopped sending heartbeats
        "#]],
    );
}

#[test]
fn describes_recovery_and_repair_events() {
    let view = View(1);
    let to = ReplicaId(0);
    let (from, through) = (Op(3), Op(9));
    let booted = |unproven| ProtocolEvent::Booted {
        incarnation: Incarnation(2),
        view,
        log_view: View(0),
        head: Op(7),
        unproven,
    };
    let timers = [
        Timer::Heartbeat,
        Timer::HeartbeatWait,
        Timer::ViewChangeWait,
        Timer::StartViewChangeResend,
        Timer::DoViewChangeResend,
        Timer::PrepareResend,
        Timer::Abdicate,
        Timer::Probe,
        Timer::RepairRetry,
    ];
    let broken = |op| ProtocolEvent::RuleBroken {
        rule: "the head follows the commit point",
        op: Op(op),
    };
    let mut list = vec![
        booted(0),
        booted(1),
        booted(2),
        ProtocolEvent::Probed { view, attempts: 0 },
        ProtocolEvent::Probed { view, attempts: 2 },
        ProtocolEvent::ProbeAnswered { to, head: Op(7) },
        ProtocolEvent::Proven { from },
        ProtocolEvent::RepairRequested { to, from, through },
        ProtocolEvent::RepairServed {
            to,
            from,
            through,
            held: 6,
        },
        ProtocolEvent::WrittenAgain { op: Op(7) },
        ProtocolEvent::SuperblockDurable {
            view,
            log_view: View(0),
            commit_max: Op(5),
            head: Op(7),
        },
        broken(7),
        broken(0),
    ];
    list.extend(timers.map(|timer| ProtocolEvent::TimerFired { timer, ticks: 0 }));
    list.push(ProtocolEvent::Mutated {
        mutation: Mutation::TruncateOnOneNack,
    });
    assert_rows(
        events_at_r1(list),
        &expect![[r#"
            Fault | 1 recovered from disk as incarnation 2: view 1, log_view 0, head op 7
            Fault | 1 recovered from disk as incarnation 2: view 1, log_view 0, head op 7; 1 more entry is unverified
            Fault | 1 recovered from disk as incarnation 2: view 1, log_view 0, head op 7; 2 more entries are unverified
            ViewChange | 1 probed for the current view (last known: view 1)
            ViewChange | 1 probed for the current view (last known: view 1; 2 probes unanswered)
            ViewChange | 1 sent R0 the current view: head op 7
            Repair | 1 verified the hash chain from its head down to op 3
            Repair | 1 requested repair from R0 for ops 3 to 9
            Repair | 1 served R0's repair request for ops 3 to 9: 6 found
            Repair | 1 rewrote op 7: its copy on disk was unreadable
            Decision | 1 persisted its superblock: view 1, log_view 0, head op 7, committed up to op 5
            Violation (big) | 1 halted on a failed assertion at op 7: the head follows the commit point
            Violation (big) | 1 halted on a failed assertion: the head follows the commit point
            Timer | 1 is due to send a heartbeat
            Timer | 1 timed out waiting for the primary's heartbeat
            Timer | 1 timed out waiting for the view to start
            Timer | 1 is due to resend StartViewChange
            Timer | 1 is due to resend DoViewChange
            Timer | 1 is due to resend unacked Prepares
            Timer | 1 timed out waiting for a commit
            Timer | 1 timed out waiting for a reply to its probe
            Timer | 1 timed out waiting for repair
            Fault | 1 skipped disabled rule M03: One nack is enough to truncate
        "#]],
    );
}
