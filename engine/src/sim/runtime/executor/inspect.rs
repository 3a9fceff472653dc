//! Read-only access to the executor's tasks, for schedule traces.

use std::task::Waker;

use vsr::shard::TaskKind;

use super::{Executor, TaskId, TaskPicker, owner_of};

pub(in crate::sim) struct LiveTask {
    pub(in crate::sim) id: TaskId,
    pub(in crate::sim) owner: u16,
    pub(in crate::sim) kind: TaskKind,
    /// The task waits for whichever timer, channel or I/O operation holds a clone of this waker.
    pub(in crate::sim) waker: Waker,
}

impl Executor {
    /// Every task that is not being polled, in slot order.
    pub(in crate::sim) fn live_tasks(&self) -> Vec<LiveTask> {
        let state = self.inner.state.borrow();
        let tasks = state.slots.iter().filter_map(|slot| {
            let task = slot.task.as_ref()?;
            Some(LiveTask {
                id: task.signal.id,
                owner: task.owner,
                kind: task.kind,
                waker: task.body.as_ref()?.waker.clone(),
            })
        });
        tasks.collect()
    }

    /// The tasks that the next poll chooses from, in wake order.
    pub(in crate::sim) fn ready_set(&self) -> Vec<TaskId> {
        let mut state = self.inner.state.borrow_mut();
        state.drain_wakeups(&self.inner.wake_queue);
        state.ready.clone()
    }

    /// The owner of the task that has been ready longest.
    pub(in crate::sim) fn first_ready_owner(&self) -> Option<u16> {
        let state = self.inner.state.borrow();
        owner_of(&state.slots, *state.ready.first()?)
    }

    pub(in crate::sim) fn polls_of_round(&self) -> u32 {
        self.inner.state.borrow().polls_of_round
    }
}

impl TaskPicker {
    /// The scheduler's next random choice, ignoring `pick` actions.
    pub(in crate::sim) fn peek(&self, ready: &[TaskId]) -> Option<TaskId> {
        let count = u32::try_from(ready.len()).ok().filter(|&count| count > 0)?;
        ready.get(self.draw(count) as usize).copied()
    }
}
