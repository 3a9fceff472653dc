//! How a replica uses a disk whose operations may fail. A read that fails is asked for again, since it
//! tells nothing of what stands there. Where there is no room, something new waits for it. After a sync
//! that failed the replica stops: the disk says so once, the cache calls clean what it did not keep, and
//! every later sync would succeed without it, so that the disk alone, read anew, can tell what is there.
//! Must never take a failure for damage.

use std::future::pending;
use std::ops::Range;

use crate::ids::{GroupId, TICK_MICROS};
use crate::journal::{Block, Sector};
use crate::shard::bus::{MessageBus, ReadFailed};
use crate::vsr::events::host_note::{HostNote, Newcomer};
use crate::vsr::events::note::Note;

/// How long it waits before it reads again, and before it looks for room again.
const READ_AGAIN_MICROS: u64 = TICK_MICROS;
const ROOM_AGAIN_MICROS: u64 = 100 * TICK_MICROS;

/// Makes durable what was written before, for a group. Where that is not certain it never returns, and
/// the note that tells why ends the replica's process. A sync that succeeds after one that failed proves
/// nothing, whichever task hears first.
pub(super) async fn sync<B: MessageBus>(bus: &B, group: GroupId) {
    let synced = bus.sync().await;
    if synced.is_ok() && !bus.has_sync_failed() {
        return;
    }
    if synced.is_err() {
        bus.note(group, Note::Hosting(HostNote::SyncFailed));
    }
    pending().await
}

/// Reads the blocks at some addresses of a group, however often that takes.
pub(super) async fn read<B: MessageBus>(
    bus: &B,
    group: GroupId,
    addresses: Vec<u64>,
) -> Vec<Sector<Block>> {
    loop {
        match bus.read(addresses.clone()).await {
            Ok(sectors) => return sectors,
            Err(ReadFailed) => {
                bus.note(group, Note::Hosting(HostNote::ReadFailed));
                bus.sleep(READ_AGAIN_MICROS).await;
            }
        }
    }
}

/// Claims room in a range for something new of a group, and waits until there is some, or nobody needs it
/// any more. Whether there is. Where there is room at once it takes no time.
pub(super) async fn make_room<B: MessageBus>(
    bus: &B,
    group: GroupId,
    range: Range<u64>,
    newcomer: Newcomer,
    is_needed: impl Fn() -> bool,
) -> bool {
    let mut is_told = false;
    while bus.allocate(range.clone()).is_err() {
        if !std::mem::replace(&mut is_told, true) {
            bus.note(group, Note::Hosting(HostNote::NoRoom { newcomer }));
        }
        bus.sleep(ROOM_AGAIN_MICROS).await;
        if !is_needed() {
            return false;
        }
    }
    true
}

#[cfg(test)]
mod tests;
