//! The in-flight packets of all links, flattened into one array of numbers for the web UI.

use vsr::ids::Process;

use crate::run::Simulation;
use crate::sim::network::packet::PacketState;

/// The number of array elements per packet in [`packets`].
pub(crate) const PACKET_STRIDE: usize = 11;

/// Returns `PACKET_STRIDE` numbers for each packet on a link: sender index, receiver index,
/// packet number, message type, view, op (−1 for none), send tick, delivery tick, flags (1 if held
/// back), the number of the message's own type if it shares a kind (else 0), and group id.
#[must_use]
pub fn packets(sim: &Simulation) -> Vec<f64> {
    // Ticks and counts stay far below 2^53, so the casts are exact.
    let mut numbers = Vec::new();
    for view in sim.simulator().network().packets() {
        let frame = &view.packet.payload.frame;
        let op = frame.message.op().map_or(-1.0, |op| op.0 as f64);
        let (kind, own) = (frame.message.kind() as u8, frame.message.own_type() as u8);
        let index = |process: Process| f64::from(process.index());
        numbers.extend::<[f64; PACKET_STRIDE]>([
            index(view.from),
            index(view.to),
            view.packet.number as f64,
            f64::from(kind),
            f64::from(frame.view.0),
            op,
            view.packet.send_tick as f64,
            view.packet.due_tick as f64,
            f64::from(u8::from(view.place == PacketState::Blocked)),
            f64::from(if own == kind { 0 } else { own }),
            frame.group.0 as f64,
        ]);
    }
    numbers
}
