//! Collects a tick's effects for the schedule tracer, at the cost of a flag test when it is off.

use std::cell::{Cell, RefCell};

use vsr::shard::TaskKind;

use crate::trace::group_label;
use crate::trace::schedule::ScheduleEffect;

#[derive(Default)]
pub(super) struct Probe {
    pub(super) is_on: Cell<bool>,
    pub(super) effects: RefCell<Vec<ScheduleEffect>>,
}

impl Probe {
    #[inline]
    pub(super) fn record(&self, effect: impl FnOnce() -> ScheduleEffect) {
        if self.is_on.get() {
            self.push(effect());
        }
    }

    #[cold]
    fn push(&self, effect: ScheduleEffect) {
        self.effects.borrow_mut().push(effect);
    }
}

pub(super) fn task_name(kind: TaskKind) -> String {
    match kind {
        TaskKind::Unnamed => "task".into(),
        TaskKind::Pump(_) => "pump".into(),
        TaskKind::Boot(_) => "boot".into(),
        TaskKind::Login => "check login".into(),
        TaskKind::Open(group) => format!("open {}", group_label(group)),
        TaskKind::Append(group, op) => format!("append {} op {op}", group_label(group)),
        TaskKind::Snapshot(group) => format!("write {} snapshot", group_label(group)),
        TaskKind::Superblock(group) => format!("write {} superblock", group_label(group)),
        TaskKind::Repair(group) => format!("serve {} repair", group_label(group)),
    }
}
