//! The displayed state of each network link, one per direction.

use serde::Serialize;

use crate::sim::network::LinkView;
use crate::sim::network::link::FOR_EVER;

/// One direction of the network path between two processes.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct LinkFrame {
    pub(crate) from: String,
    pub(crate) to: String,
    pub(crate) cut: bool,
    pub(crate) partitioned: bool,
    pub(crate) filtered: Vec<&'static str>,
    pub(crate) held_kinds: Vec<&'static str>,
    pub(crate) clogged: bool,
    /// The tick at which a clog ends. `None` if there is no clog, or it lasts until healed.
    pub(crate) clogged_until: Option<u64>,
    pub(crate) extra_delay_ticks: u32,
    pub(crate) loss_per_million: Option<u32>,
    pub(crate) in_flight: u32,
    pub(crate) waiting: u32,
}

pub(super) fn link_frame(link: &LinkView) -> LinkFrame {
    LinkFrame {
        from: link.from.to_string(),
        to: link.to.to_string(),
        cut: link.cut,
        partitioned: link.partitioned,
        filtered: link.filtered.iter().map(|kind| kind.name()).collect(),
        held_kinds: link.held_kinds.iter().map(|kind| kind.name()).collect(),
        clogged: link.clogged_until.is_some(),
        clogged_until: link.clogged_until.filter(|&until| until != FOR_EVER),
        extra_delay_ticks: link.extra_delay_ticks,
        loss_per_million: link.loss_per_million,
        in_flight: link.travelling,
        waiting: link.waiting,
    }
}
