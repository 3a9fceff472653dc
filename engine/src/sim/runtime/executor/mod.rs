//! A deterministic single-threaded executor for `!Send` futures. It polls one ready task at a time, chosen
//! uniformly by the PRNG, so each seed gives one reproducible interleaving. It never advances time.

mod inspect;

use std::cell::RefCell;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Wake, Waker};

use thiserror::Error;
use vsr::shard::TaskKind;

use crate::prng::{Draw, Purpose};
use crate::run_hash::RunHash;
pub(in crate::sim) use inspect::LiveTask;

/// The poll budget of one round, which runs tasks until none is ready. Exceeding it is a livelock.
pub(crate) const POLLS_PER_ROUND_MAX: u32 = 100_000;

/// Tags in the schedule hash. Poll numbers count from 1 and never reach these values.
const MARK_TIMER: u64 = 0xFFFF_0000_0000_0001;
const MARK_SPAWN: u64 = 0xFFFF_0000_0000_0002;

/// The number of wakeups between two polls that can be queued without taking a lock.
const LOCK_FREE_WAKEUPS: usize = 64;

/// A shared handle to the executor. Tasks may hold a clone to spawn others. That forms a reference
/// cycle, which the creator must break with [`Executor::abort_all`].
#[derive(Clone)]
pub(crate) struct Executor {
    inner: Rc<Inner>,
}

/// Identifies a task. Slots are reused, but a slot and generation together are unique.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TaskId {
    /// Index in the task slab.
    pub(crate) slot: u32,
    /// The number of earlier tasks that used this slot.
    pub(crate) generation: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PollOutcome {
    /// No task was ready.
    Idle,
    Polled {
        task: TaskId,
        /// The replica that the task belongs to.
        owner: u16,
        /// Whether the task completed.
        finished: bool,
    },
}

/// Tasks kept waking each other until the round's poll budget ran out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("executor livelock: tasks were still waking each other after {polls} polls in one round")]
pub(crate) struct Livelock {
    pub(crate) polls: u32,
}

/// Picks the next ready task at random. The PRNG is keyed by tick, so ticks are independent.
#[derive(Clone, Debug)]
pub(crate) struct TaskPicker {
    seed: u64,
    tick: u64,
    choices: u64,
    /// This tick's forced scheduling choices, as (poll number, index into the ready tasks).
    overrides: Vec<(u64, u32)>,
}

struct Inner {
    wake_queue: Arc<WakeQueue>,
    state: RefCell<State>,
}

/// Tasks woken or spawned since the last poll, in order. The queue is `Sync` because `Waker`
/// requires it, and is outside `State` because tasks wake each other during a poll. Only one thread
/// ever uses it, so a small lock-free array handles nearly all wakeups.
struct WakeQueue {
    slots: [AtomicU64; LOCK_FREE_WAKEUPS],
    count: AtomicUsize,
    /// Wakeups that did not fit in the lock-free array.
    overflow: Mutex<Vec<TaskId>>,
}

#[derive(Default)]
struct State {
    slots: Vec<Slot>,
    free: Vec<u32>,
    /// Ready tasks, in wake order.
    ready: Vec<TaskId>,
    /// Ready tasks of paused replicas, in wake order.
    parked: Vec<TaskId>,
    paused: Vec<u16>,
    running_owner: Option<u16>,
    live: usize,
    polls_of_round: u32,
    polls: u64,
    hash: RunHash,
}

struct Slot {
    generation: u32,
    task: Option<Task>,
}

struct Task {
    owner: u16,
    kind: TaskKind,
    signal: Arc<TaskWaker>,
    /// `None` while the task is being polled.
    body: Option<Body>,
}

struct Body {
    future: Pin<Box<dyn Future<Output = ()>>>,
    /// Created once, because cloning a waker for each poll would cost more than the poll.
    waker: Waker,
}

struct TaskWaker {
    id: TaskId,
    queued: AtomicBool,
    wake_queue: Arc<WakeQueue>,
}

impl Executor {
    #[must_use]
    pub(crate) fn new() -> Self {
        Self {
            inner: Rc::new(Inner {
                wake_queue: Arc::default(),
                state: RefCell::default(),
            }),
        }
    }

    /// Spawns a task. It joins the ready set, in wake order, before the next poll.
    #[cfg(test)]
    pub(crate) fn spawn(&self, owner: u16, future: impl Future<Output = ()> + 'static) -> TaskId {
        self.spawn_as(owner, TaskKind::Unnamed, Box::pin(future))
    }

    pub(in crate::sim) fn spawn_as(
        &self,
        owner: u16,
        kind: TaskKind,
        future: Pin<Box<dyn Future<Output = ()>>>,
    ) -> TaskId {
        let mut state = self.inner.state.borrow_mut();
        state.hash.fold(MARK_SPAWN);
        state.hash.fold(u64::from(owner));
        let id = state.reserve_slot();
        let signal = Arc::new(TaskWaker {
            id,
            queued: AtomicBool::new(true),
            wake_queue: Arc::clone(&self.inner.wake_queue),
        });
        let waker = Waker::from(Arc::clone(&signal));
        state.slots[id.slot as usize].task = Some(Task {
            owner,
            kind,
            signal,
            body: Some(Body { future, waker }),
        });
        state.live += 1;
        self.inner.wake_queue.push(id);
        id
    }

    /// Resets the poll budget, at the start of running tasks until none is ready.
    #[inline]
    pub(crate) fn begin_round(&self) {
        self.inner.state.borrow_mut().polls_of_round = 0;
    }

    /// Whether any task is ready to be polled.
    #[must_use]
    #[inline]
    pub(crate) fn has_ready(&self) -> bool {
        let mut state = self.inner.state.borrow_mut();
        state.drain_wakeups(&self.inner.wake_queue);
        !state.ready.is_empty()
    }

    /// Polls one ready task, chosen uniformly at random.
    ///
    /// # Errors
    /// Returns [`Livelock`] if the round's poll budget is spent and a task is still ready.
    #[inline]
    pub(crate) fn poll_one(&self, choices: &mut TaskPicker) -> Result<PollOutcome, Livelock> {
        // Every round ends with a call that finds nothing, and most have no other.
        match self.has_ready() {
            true => self.poll_ready(choices),
            false => Ok(PollOutcome::Idle),
        }
    }

    #[inline(never)]
    fn poll_ready(&self, choices: &mut TaskPicker) -> Result<PollOutcome, Livelock> {
        let (id, owner, mut body) = self.take_next(choices)?;
        let mut context = Context::from_waker(&body.waker);
        let finished = body.future.as_mut().poll(&mut context).is_ready();
        let mut state = self.inner.state.borrow_mut();
        state.running_owner = None;
        if finished {
            let done = state.retire(id.slot);
            // A future may spawn or wake as it is dropped.
            drop(state);
            drop((done, body));
        } else if let Some(task) = &mut state.slots[id.slot as usize].task {
            task.body = Some(body);
        }
        Ok(PollOutcome::Polled {
            task: id,
            owner,
            finished,
        })
    }

    fn take_next(&self, choices: &mut TaskPicker) -> Result<(TaskId, u16, Body), Livelock> {
        let mut state = self.inner.state.borrow_mut();
        let state = &mut *state;
        let Ok(ready) = u32::try_from(state.ready.len()) else {
            return Err(state.livelock());
        };
        if state.polls_of_round >= POLLS_PER_ROUND_MAX {
            return Err(state.livelock());
        }
        let index = choices.pick(ready, state.polls + 1) as usize;
        // The list is short, and `Vec::remove` needs a memmove, which is a slow call out of wasm.
        let mut id = state.ready.pop().expect("a task is ready");
        for earlier in state.ready[index..].iter_mut().rev() {
            std::mem::swap(earlier, &mut id);
        }
        state.polls_of_round += 1;
        state.polls += 1;
        state.hash.fold(state.polls);
        state.hash.fold(id.to_bits());
        let task = state.slots[id.slot as usize]
            .task
            .as_mut()
            .expect("a ready task is alive: abort takes it off the list");
        // Clear the flag before polling, so that a wakeup during the poll is not lost.
        task.signal.queued.store(false, Ordering::Relaxed);
        state.running_owner = Some(task.owner);
        let body = task.body.take().expect("only a running task has no body");
        Ok((id, task.owner, body))
    }

    /// Drops every task of `owner` at its current await point.
    ///
    /// # Panics
    /// Panics if a task of `owner` is being polled, since a running task cannot be dropped.
    pub(crate) fn abort_owner(&self, owner: u16) {
        let running = self.inner.state.borrow().running_owner;
        assert!(running != Some(owner), "a task cannot abort its own owner");
        self.abort_where(|of| of == owner);
    }

    /// Drops every task, which breaks the reference cycle with tasks that hold the executor. Never
    /// panics, because it may run while a task's panic unwinds.
    pub(crate) fn abort_all(&self) {
        self.abort_where(|_| true);
    }

    fn abort_where(&self, doomed: impl Fn(u16) -> bool) {
        let mut state = self.inner.state.borrow_mut();
        state.drain_wakeups(&self.inner.wake_queue);
        let indexed = (0..).zip(&state.slots);
        let doomed_slots: Vec<u32> = indexed
            .filter(|(_, slot)| slot.task.as_ref().is_some_and(|task| doomed(task.owner)))
            .map(|(index, _)| index)
            .collect();
        let retired = doomed_slots.iter().map(|&slot| state.retire(slot));
        let dropped: Vec<Option<Task>> = retired.collect();
        let State {
            ready,
            parked,
            slots,
            ..
        } = &mut *state;
        ready.retain(|id| is_current(slots, *id));
        parked.retain(|id| is_current(slots, *id));
        // Dropping a future may wake other tasks.
        drop(state);
        drop(dropped);
    }

    /// Pauses or resumes the tasks of `owner`. While paused, they are not polled. On resume, its
    /// ready tasks join the back of the ready set.
    pub(crate) fn pause(&self, owner: u16, paused: bool) {
        let mut state = self.inner.state.borrow_mut();
        state.drain_wakeups(&self.inner.wake_queue);
        state.paused.retain(|&other| other != owner);
        let State {
            slots,
            ready,
            parked,
            paused: list,
            ..
        } = &mut *state;
        let of_owner = |id: &mut TaskId| owner_of(slots, *id) == Some(owner);
        if paused {
            list.push(owner);
            parked.extend(ready.extract_if(.., of_owner));
        } else {
            ready.extend(parked.extract_if(.., of_owner));
        }
    }

    #[must_use]
    pub(crate) fn is_paused(&self, owner: u16) -> bool {
        self.inner.state.borrow().paused.contains(&owner)
    }

    /// Mixes a fired timer into the schedule hash.
    pub(crate) fn record_timer(&self, sequence: u64) {
        let mut state = self.inner.state.borrow_mut();
        state.hash.fold(MARK_TIMER);
        state.hash.fold(sequence);
    }

    /// Returns a hash of every poll, fired timer and spawn so far.
    #[must_use]
    pub(crate) fn schedule_hash(&self) -> u64 {
        self.inner.state.borrow().hash.value()
    }

    #[must_use]
    pub(crate) fn polls(&self) -> u64 {
        self.inner.state.borrow().polls
    }

    #[must_use]
    #[cfg(test)]
    pub(crate) fn live(&self) -> usize {
        self.inner.state.borrow().live
    }

    #[must_use]
    #[cfg(test)]
    pub(crate) fn live_of(&self, owner: u16) -> usize {
        let state = self.inner.state.borrow();
        let tasks = state.slots.iter().filter_map(|slot| slot.task.as_ref());
        tasks.filter(|task| task.owner == owner).count()
    }
}

impl Default for Executor {
    fn default() -> Self {
        Self::new()
    }
}

impl TaskPicker {
    /// Creates a picker at tick 0.
    #[must_use]
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            seed,
            tick: 0,
            choices: 0,
            overrides: Vec::new(),
        }
    }

    /// Reseeds all future choices.
    pub(crate) fn set_seed(&mut self, seed: u64) {
        self.seed = seed;
    }

    /// Starts a tick: resets the choice counter and clears overrides.
    pub(crate) fn enter_tick(&mut self, tick: u64) {
        self.tick = tick;
        self.choices = 0;
        self.overrides.clear();
    }

    /// Makes a poll of this tick run the task at `index` of the ready set, if there is one.
    pub(in crate::sim) fn override_poll(&mut self, poll: u64, index: u32) {
        self.overrides.push((poll, index));
    }

    /// Returns the index of the task to poll among `ready` tasks. One task needs no random choice.
    fn pick(&mut self, ready: u32, poll: u64) -> u32 {
        if ready == 1 {
            return 0;
        }
        let drawn = self.draw(ready);
        self.choices += 1;
        let chosen = self
            .overrides
            .iter()
            .rfind(|&&(at, index)| at == poll && index < ready);
        chosen.map_or(drawn, |&(_, index)| index)
    }

    #[inline]
    fn draw(&self, ready: u32) -> u32 {
        let key = [self.tick, self.choices];
        Draw::keyed(self.seed, Purpose::Schedule, key).below(ready)
    }
}

impl State {
    fn reserve_slot(&mut self) -> TaskId {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(Slot {
                generation: 0,
                task: None,
            });
            u32::try_from(self.slots.len() - 1).expect("tasks are far fewer than 2^32")
        });
        TaskId {
            slot,
            generation: self.slots[slot as usize].generation,
        }
    }

    /// Frees a slot. The caller drops the task once the state is no longer borrowed.
    fn retire(&mut self, slot: u32) -> Option<Task> {
        let entry = &mut self.slots[slot as usize];
        let task = entry.task.take();
        entry.generation = entry.generation.wrapping_add(1);
        self.free.push(slot);
        self.live -= 1;
        task
    }

    /// Moves woken tasks to the ready set, ignoring those that have finished or been aborted.
    #[inline]
    fn drain_wakeups(&mut self, wake_queue: &WakeQueue) {
        let count = wake_queue.count.load(Ordering::Relaxed);
        if count > 0 {
            self.drain_wakeups_slow(wake_queue, count);
        }
    }

    #[inline(never)]
    fn drain_wakeups_slow(&mut self, wake_queue: &WakeQueue, count: usize) {
        wake_queue.count.store(0, Ordering::Relaxed);
        for slot in wake_queue.slots.iter().take(count) {
            self.make_ready(TaskId::from_bits(slot.load(Ordering::Relaxed)));
        }
        if count > LOCK_FREE_WAKEUPS {
            let others = std::mem::take(&mut *wake_queue.lock());
            others.into_iter().for_each(|id| self.make_ready(id));
        }
    }

    #[inline(always)]
    fn make_ready(&mut self, id: TaskId) {
        match owner_of(&self.slots, id) {
            Some(owner) if !self.paused.is_empty() && self.paused.contains(&owner) => {
                self.parked.push(id)
            }
            Some(_) => self.ready.push(id),
            None => {}
        }
    }

    fn livelock(&self) -> Livelock {
        Livelock {
            polls: self.polls_of_round,
        }
    }
}

fn is_current(slots: &[Slot], id: TaskId) -> bool {
    owner_of(slots, id).is_some()
}

fn owner_of(slots: &[Slot], id: TaskId) -> Option<u16> {
    let slot = &slots[id.slot as usize];
    let task = slot.task.as_ref()?;
    (slot.generation == id.generation).then_some(task.owner)
}

impl TaskId {
    fn to_bits(self) -> u64 {
        u64::from(self.slot) << 32 | u64::from(self.generation)
    }

    fn from_bits(word: u64) -> Self {
        Self {
            slot: (word >> 32) as u32,
            generation: word as u32,
        }
    }
}

impl WakeQueue {
    #[inline]
    fn push(&self, id: TaskId) {
        let count = self.count.load(Ordering::Relaxed);
        match self.slots.get(count) {
            Some(slot) => slot.store(id.to_bits(), Ordering::Relaxed),
            None => self.push_overflow(id),
        }
        self.count.store(count + 1, Ordering::Relaxed);
    }

    #[cold]
    fn push_overflow(&self, id: TaskId) {
        self.lock().push(id);
    }

    fn lock(&self) -> MutexGuard<'_, Vec<TaskId>> {
        self.overflow.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Default for WakeQueue {
    fn default() -> Self {
        Self {
            slots: std::array::from_fn(|_| AtomicU64::default()),
            count: AtomicUsize::default(),
            overflow: Mutex::default(),
        }
    }
}

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        if !self.queued.load(Ordering::Relaxed) {
            self.queued.store(true, Ordering::Relaxed);
            self.wake_queue.push(self.id);
        }
    }
}

#[cfg(test)]
mod tests;
