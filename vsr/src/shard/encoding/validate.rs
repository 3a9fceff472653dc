//! Checks what the protocol core assumes of a message or block, because the simulator cannot produce anything
//! else. This keeps bad input from panicking a replica. It does not defend against a peer that lies.

use std::rc::Rc;

use super::CLIENT_ID_MAX;
use crate::digest::checksum_bytes;
use crate::ids::{ClientId, GroupId, Incarnation, Op, Process, REPLICAS_MAX, View};
use crate::journal::{self, Block};
use crate::protocol::entry::{Header, Operation, Prepare};
use crate::protocol::message::{DoViewChange, Frame, Message, StartView};
use crate::protocol::superblock::{SNAPSHOT_AREAS, Superblock};

type Checked = Result<(), &'static str>;

/// Counters stay far enough below their types' limits that adding to them cannot overflow.
const U64_MAX: u64 = u64::MAX / 4;
const U32_MAX: u32 = u32::MAX / 4;
/// The end of the last configuration's range of incarnations.
const INCARNATIONS: u32 = 4_200_000_000;

fn require(holds: bool, problem: &'static str) -> Checked {
    if holds { Ok(()) } else { Err(problem) }
}

fn counters(values: impl IntoIterator<Item = u64>) -> Checked {
    let mut values = values.into_iter();
    require(values.all(|it| it <= U64_MAX), "a counter is out of range")
}

fn ops<const N: usize>(ops: [Op; N]) -> Checked {
    counters(ops.map(|op| op.0))
}

fn view(view: View) -> Checked {
    let has_members = !view.members(REPLICAS_MAX).is_empty();
    require(view.0 <= U32_MAX && has_members, "a view is out of range")
}

fn incarnations(values: &[Incarnation]) -> Checked {
    let are_in_range = values.iter().all(|it| it.0 < INCARNATIONS);
    require(are_in_range, "an incarnation is out of range")
}

fn client(id: ClientId) -> Checked {
    require(id.0 <= CLIENT_ID_MAX, "a client id is out of range")
}

fn process(process: Process, replica_count: u8) -> Checked {
    let is_size = (1..=REPLICAS_MAX).contains(&replica_count);
    require(is_size, "the cluster size is out of range")?;
    match process {
        Process::Replica(id) => require(id.0 < REPLICAS_MAX, "a replica id is out of range"),
        Process::Client(id) => client(id),
    }
}

fn header(header: &Header, group: GroupId) -> Checked {
    require(header.group == group, "an entry is of another group")?;
    let is_intact = header.checksum == header.compute_checksum();
    require(is_intact, "an entry's header fails its checksum")?;
    let is_root = header.operation == Operation::Root;
    require(is_root == (header.op == Op(0)), "only op 0 is the root")?;
    ops([header.op, header.commit, header.session])?;
    counters([header.timestamp_micros, header.request.0])?;
    view(header.view)?;
    if header.operation == Operation::Reconfigure {
        view(header.hands_over_to().unwrap_or(View(u32::MAX)))?;
    }
    client(header.client)
}

fn prepare(prepare: &Prepare, group: GroupId) -> Checked {
    header(&prepare.header, group)?;
    require(prepare.header.op > Op(0), "op 0 has no prepare")?;
    let is_intact = prepare.header.body_checksum == checksum_bytes(&prepare.body);
    require(is_intact, "an entry's body fails its checksum")
}

/// Checks ascending headers that have no gap from `commit_max` on.
fn suffix(headers: &[Rc<Header>], commit_max: Op, group: GroupId) -> Checked {
    headers.iter().try_for_each(|it| header(it, group))?;
    require(
        headers.is_sorted_by(|a, b| a.op < b.op),
        "a log is out of order",
    )?;
    let above = headers.iter().map(|it| it.op).filter(|&op| op > commit_max);
    consecutive(above, commit_max.next())
}

fn consecutive(ops: impl Iterator<Item = Op>, first: Op) -> Checked {
    let mut pairs = ops.zip(first.0..);
    require(pairs.all(|(op, due)| op.0 == due), "a log has a gap")
}

fn do_view_change(dvc: &DoViewChange, group: GroupId) -> Checked {
    ops([dvc.commit_max, dvc.head, dvc.checkpoint])?;
    view(dvc.log_view)?;
    incarnations(&dvc.lives)?;
    for entry in &dvc.entries {
        ops([entry.op])?;
        if let Some(found) = &entry.header {
            header(found, group)?;
            require(found.op == entry.op, "an entry has another op's header")?;
        }
    }
    if let Some(inventory) = &dvc.inventory {
        ops([inventory.executed])?;
        counters(inventory.bodies.iter().map(|op| op.0))?;
        let mut executed = inventory.header.iter();
        executed.try_for_each(|it| header(it, group))?;
    }
    let uncommitted = dvc.head.0.saturating_sub(dvc.commit_max.0);
    require(uncommitted <= dvc.log().len() as u64, "a log has a gap")?;
    let first = dvc.log().first().map_or(Op(0), |entry| entry.op);
    consecutive(dvc.log().iter().map(|entry| entry.op), first)
}

pub(super) fn frame(frame: &Frame) -> Checked {
    let group = frame.group;
    let has_addresses = group < journal::group(u64::MAX);
    require(has_addresses, "the group id is out of range")?;
    process(frame.from, frame.replica_count)?;
    process(frame.to, frame.replica_count)?;
    view(frame.view)?;
    incarnations(&[frame.incarnation])?;
    ops([frame.message.op().unwrap_or_default()])?;
    match &frame.message {
        Message::Request(request) => {
            let is_own = frame.from == Process::Client(request.client);
            require(is_own, "a request is not from its client")?;
            let is_of_client =
                matches!(request.operation, Operation::Register | Operation::Machine);
            require(is_of_client, "a request for op 0, or for a handover")?;
            let is_intact = request.body_checksum == checksum_bytes(&request.body);
            require(is_intact, "a request's body fails its checksum")?;
            counters([request.session.0, request.request.0])
        }
        Message::Prepare {
            prepare: entry,
            commit_max,
        } => prepare(entry, group).and(ops([*commit_max])),
        Message::RepairPrepare { prepare: entry } => prepare(entry, group),
        Message::Reply(reply) => counters([reply.session.0, reply.request.0]),
        Message::DoViewChange(dvc) => do_view_change(dvc, group),
        Message::StartView(start) => start_view(start, group),
        Message::RebuildOffer { lives, log, .. } => {
            incarnations(&**lives).and(start_view(log, group))
        }
        Message::CommitSynced { stable, .. } => ops([*stable]),
        Message::RequestPrepares { to, .. } => ops([*to]),
        Message::RepairDone { from, evicted, .. } => ops([*from, evicted.unwrap_or_default()]),
        Message::StateTransferTarget(manifest) => header(&manifest.header, group),
        Message::RebuildAnswer { lives, .. } | Message::ClaimAnswer { lives, .. } => {
            incarnations(&**lives)
        }
        Message::Ping { wanted, round, .. } => {
            view(*wanted).and(view(round.unwrap_or_default().view))
        }
        Message::Pong {
            health: Some(it), ..
        } => process(it.of.into(), frame.replica_count)
            .and(process(it.to.into(), frame.replica_count)),
        Message::Login(login) => client(login.client),
        // The other messages hold at most the op that was checked above.
        _ => Ok(()),
    }
}

fn start_view(start: &StartView, group: GroupId) -> Checked {
    ops([start.commit_max, start.checkpoint])?;
    suffix(&start.suffix, start.commit_max, group)
}

fn superblock(superblock: &Superblock, group: GroupId) -> Checked {
    process(superblock.replica.into(), superblock.replica_count)?;
    counters([superblock.sequence])?;
    ops([
        superblock.commit_max,
        superblock.rebuilt.unwrap_or_default(),
    ])?;
    view(superblock.view.max(superblock.log_view))?;
    incarnations(&[superblock.incarnation])?;
    incarnations(&superblock.lives)?;
    header(&superblock.checkpoint.header, group)?;
    let is_area = superblock.checkpoint.place < SNAPSHOT_AREAS;
    require(is_area, "the snapshot area is out of range")?;
    suffix(&superblock.suffix, superblock.commit_max, group)
}

pub(super) fn block(block: &Block, group: GroupId) -> Checked {
    match block {
        Block::Prepare(entry) => prepare(entry, group),
        Block::Header(found) => header(found, group),
        Block::Superblock(found) => superblock(found, group),
        Block::Snapshot(snapshot) => header(&snapshot.header, group),
    }
}
