//! A link's card: its faults in each direction, and the packets on it.

use vsr::ids::Process;
use vsr::kind::KindSet;

use super::{Countdown, Details, latest_moments, reported};
use crate::diagnosis::describe_faults;
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::network::LinkView;
use crate::trace::EventKind;
use crate::trace::labels::{count, message, process};

/// In each direction. A clogged link can hold thousands.
const PACKETS_MAX: usize = 8;

pub(super) fn describe(sim: &Simulation, (one, other): (Process, Process)) -> Option<Details> {
    let (network, now) = (sim.simulator().network(), sim.now().0);
    let directions = [(one, other), (other, one)];
    let mut faults = sim.simulator().active_faults();
    faults.retain(|it| directions.contains(&it.target));
    let ending = faults.iter().find_map(|it| Some((it.from.0, it.until?.0)));
    let mut details = Details {
        title: format!("{}–{}", process(one), process(other)),
        subtitle: "link".into(),
        headline: match faults.is_empty() {
            true => "Open in both directions.".into(),
            false => describe_faults(&faults).trim_end().into(),
        },
        timer: ending.map(|(from, until)| {
            Countdown::new(
                "unclogs",
                until.saturating_sub(now),
                until.saturating_sub(from),
            )
        }),
        faults: reported(&faults),
        moments: latest_moments(
            sim,
            &|event| matches!(event.kind, EventKind::Ended { from, to, .. } if directions.contains(&(from, to))),
        ),
        ..Details::default()
    };
    for (from, to) in directions {
        let name = format!("{} to {}", process(from), process(to));
        details
            .fields
            .add(&name, &state(sim, &network.link(now, from, to)?));
        let packets = network
            .packets_on(from, to)
            .filter(|it| it.payload.frame.group == sim.selected_group());
        for packet in packets.take(PACKETS_MAX) {
            let text = format!("{name}: {}", message(&packet.payload.frame));
            details
                .packets
                .add(&format!("{from}to{to}.{}", packet.number), &text);
        }
        if to.replica().is_some_and(|it| !sim.is_up(it)) {
            details.text += &format!("{} is down, so packets to it are dropped. ", process(to));
        }
    }
    Some(details)
}

/// What one direction does with packets.
fn state(sim: &Simulation, link: &LinkView) -> String {
    if link.cut || link.partitioned {
        return "drops every packet".into();
    }
    let options = &sim.current_settings().faults.network;
    let usual = options.delay_mean_ticks.max(options.delay_min_ticks)
        + u32::from(
            sim.current_settings()
                .regions
                .latency_ticks(link.from, link.to),
        );
    let mut parts = vec![match (link.clogged_until, link.exact_delay_ticks) {
        (Some(until), _) if until > sim.now().0 + 1 => "queues every packet".into(),
        (_, Some(ticks)) => format!("takes {}", duration_text(ticks.into())),
        _ => format!(
            "takes about {}",
            duration_text(u64::from(usual) + u64::from(link.extra_delay_ticks))
        ),
    }];
    for (verb, kinds) in [("drops", link.filtered), ("holds", link.held_kinds)] {
        if kinds != KindSet::default() {
            parts.push(format!(
                "{verb} {}",
                crate::diagnosis::faults::message_names(kinds)
            ));
        }
    }
    match link.loss_per_million.unwrap_or(options.loss_per_million) {
        0 => {}
        ppm if ppm % 10_000 == 0 => parts.push(format!("loses {}%", ppm / 10_000)),
        ppm => parts.push(format!("loses {ppm} ppm")),
    }
    if link.waiting > 0 {
        let packets = count(link.waiting.into(), "packet");
        parts.push(format!(
            "{packets} waiting, not counted towards the link capacity"
        ));
    }
    parts.join("; ")
}
