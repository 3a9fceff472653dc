//! A oneshot channel, which tasks use to await simulated I/O.

use std::cell::RefCell;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

/// The receiving end. It stays pending forever if the [`Resolver`] is dropped, as in a crash.
pub(crate) struct Promise<T> {
    cell: Rc<RefCell<Cell<T>>>,
}

/// The sending end.
pub(crate) struct Resolver<T> {
    cell: Rc<RefCell<Cell<T>>>,
}

struct Cell<T> {
    value: Option<T>,
    waker: Option<Waker>,
}

/// Creates a oneshot channel.
#[must_use]
pub(crate) fn promise<T>() -> (Resolver<T>, Promise<T>) {
    let cell = Rc::new(RefCell::new(Cell {
        value: None,
        waker: None,
    }));
    let resolver = Resolver {
        cell: Rc::clone(&cell),
    };
    (resolver, Promise { cell })
}

impl<T> Resolver<T> {
    /// Whether `task` is awaiting the promise.
    pub(in crate::sim) fn wakes(&self, task: &Waker) -> bool {
        self.cell
            .borrow()
            .waker
            .as_ref()
            .is_some_and(|it| it.data() == task.data())
    }

    /// Sends the value and wakes the waiting task.
    pub(crate) fn resolve(self, value: T) {
        let mut cell = self.cell.borrow_mut();
        cell.value = Some(value);
        let waker = cell.waker.take();
        drop(cell);
        if let Some(waker) = waker {
            waker.wake();
        }
    }
}

impl<T> Future for Promise<T> {
    type Output = T;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        let mut cell = self.cell.borrow_mut();
        if let Some(value) = cell.value.take() {
            return Poll::Ready(value);
        }
        store_waker(&mut cell.waker, context.waker());
        Poll::Pending
    }
}

/// Stores the waker of the latest poll, cloning it only if it changed.
pub(crate) fn store_waker(kept: &mut Option<Waker>, waker: &Waker) {
    match kept {
        Some(known) if known.will_wake(waker) => {}
        Some(_) | None => *kept = Some(waker.clone()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn poll<T>(promise: &mut Promise<T>) -> Poll<T> {
        Pin::new(promise).poll(&mut Context::from_waker(Waker::noop()))
    }

    #[test]
    fn a_promise_waits_until_it_is_resolved() {
        let (resolver, mut promise) = promise();
        assert_eq!(poll(&mut promise), Poll::Pending);
        resolver.resolve(7);
        assert_eq!(poll(&mut promise), Poll::Ready(7));
    }

    #[test]
    fn promise_stays_pending_if_its_resolver_is_dropped() {
        let (resolver, mut promise) = promise::<u8>();
        drop(resolver);
        assert_eq!(poll(&mut promise), Poll::Pending);
    }
}
