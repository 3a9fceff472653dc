//! Disk error handling. A failed read is retried, and never treated as corruption. An allocation on
//! a full disk waits for space. A failed fsync stops the replica: the page cache marks the lost
//! pages clean and later fsyncs succeed without them, so only rereading the disk after a restart
//! shows what is durable.

use std::future::pending;
use std::ops::Range;

use crate::ids::{GroupId, TICK_MICROS};
use crate::journal::{self, Block, Sector, Zone};
use crate::protocol::events::host::{Allocation, HostEvent};
use crate::protocol::events::mark::{Mark, Marks};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::shard::bus::{MessageBus, ReadFailed};

/// The retry intervals after a failed read and after a failed allocation.
const READ_RETRY_MICROS: u64 = TICK_MICROS;
const ALLOCATE_RETRY_MICROS: u64 = 100 * TICK_MICROS;

/// Fsyncs all earlier writes. If this or any earlier fsync has failed, it never returns, and the
/// `SyncFailed` event ends the replica's process. A success after a failure proves nothing, even if
/// its task runs first.
pub async fn sync<B: MessageBus>(bus: &B, group: GroupId) {
    let synced = bus.sync().await;
    if synced.is_ok() && !bus.has_sync_failed() {
        return;
    }
    if synced.is_err() {
        bus.note(group, ProtocolEvent::Hosting(HostEvent::SyncFailed));
    }
    pending().await
}

/// Reads the blocks at `addresses`, retrying until the read succeeds.
pub(super) async fn read<B: MessageBus>(
    bus: &B,
    group: GroupId,
    addresses: Vec<u64>,
) -> Vec<Sector<Block>> {
    loop {
        match bus.read(addresses.clone()).await {
            Ok(sectors) => return sectors,
            Err(ReadFailed) => {
                bus.note(group, ProtocolEvent::Hosting(HostEvent::ReadFailed));
                bus.sleep(READ_RETRY_MICROS).await;
            }
        }
    }
}

/// Empties the WAL slots whose redundant header is corrupt. Any other header shows a boot which op its slot held.
pub(super) async fn clear_corrupt_slots<B: MessageBus>(bus: &B, group: GroupId) {
    let headers = bus.addresses(journal::zone(group, Zone::Headers));
    let sectors = read(bus, group, headers.clone()).await;
    let mut has_cleared = false;
    for (header, sector) in headers.into_iter().zip(sectors) {
        if matches!(sector, Sector::Damaged) {
            let slot = journal::block_index(header);
            bus.clear(journal::address(group, Zone::Prepares, slot));
            bus.clear(header);
            has_cleared = true;
        }
    }
    if has_cleared {
        let marks = Marks::default();
        marks.hit(Mark::SlotCleared);
        bus.reached(&marks);
        sync(bus, group).await;
    }
}

/// Reserves disk space for `range`, retrying while the disk is full. Returns false if `is_needed`
/// turns false while it waits. Completes without yielding if space is available.
pub(super) async fn allocate<B: MessageBus>(
    bus: &B,
    group: GroupId,
    range: Range<u64>,
    newcomer: Allocation,
    is_needed: impl Fn() -> bool,
) -> bool {
    let mut is_reported = false;
    while bus.allocate(range.clone()).is_err() {
        if !std::mem::replace(&mut is_reported, true) {
            bus.note(
                group,
                ProtocolEvent::Hosting(HostEvent::NoRoom { newcomer }),
            );
        }
        bus.sleep(ALLOCATE_RETRY_MICROS).await;
        if !is_needed() {
            return false;
        }
    }
    true
}
