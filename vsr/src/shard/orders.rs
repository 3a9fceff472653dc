//! Passes changes of members, and requests to step down, on to a replica's groups (`docs/membership.md`).
//!
//! The operator changes only the metadata group. Each topic partition then follows the configuration that the metadata
//! group has on the same machine, and the metadata group changes again only once they all have.

use std::rc::Rc;

use crate::ids::{GROUP_METADATA, View};
use crate::protocol::{Input, Wish};
use crate::shard::boot::Boot;
use crate::shard::bus::{MessageBus, Step};
use crate::shard::group::GroupHandle;

/// What the groups of one replica have been asked to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Orders {
    /// The configuration that the operator wants, or view 0.
    wanted: View,
    /// The metadata group's configuration, or view 0 until it first changes.
    decided: View,
    /// The last such configuration that every topic partition has handed over to.
    followed: View,
    step_downs: u32,
}

impl<B: MessageBus> Boot<B> {
    /// Asks for a change of members. `view` comes from `Deployment::next_configuration`, and view 0
    /// withdraws the request. Ask every machine, and again after a restart: only the primary acts on it.
    pub fn want_configuration(&self, view: View) {
        self.give(|orders| orders.wanted = view);
    }

    /// Makes the replica give up its view in every group of which it is the primary, if a successor can serve.
    pub fn step_down(&self) {
        self.give(|orders| orders.step_downs = orders.step_downs.wrapping_add(1));
    }

    #[inline]
    pub(super) fn publish_configuration(&self, view: View) {
        if view.configuration() > 1 {
            self.give(|orders| orders.decided = view.base());
        }
    }

    /// Notes when the last topic partition has followed the metadata group.
    pub(super) fn check_topic_partitions(&self) {
        let Orders {
            decided, followed, ..
        } = self.host.orders.get();
        if followed < decided && self.have_topic_partitions_reached(decided) {
            self.give(|orders| orders.followed = decided);
        }
    }

    #[cold]
    fn have_topic_partitions_reached(&self, view: View) -> bool {
        let Some((metadata, catalogue)) = self.host.get(GROUP_METADATA).zip(self.host.catalogue())
        else {
            return false;
        };
        let metadata = &metadata.group().borrow().replica;
        let newest = |it: &GroupHandle<B>| it.group().borrow().replica.newest_known_view();
        metadata.configuration_at(catalogue.op) >= view
            && catalogue.alive.keys().all(|&id| {
                metadata.configuration_at(id.created_by()) >= view
                    || self.host.with_group(id, newest) >= Some(view)
            })
    }

    fn give(&self, change: impl FnOnce(&mut Orders)) {
        let mut orders = self.host.orders.get();
        change(&mut orders);
        if self.host.orders.replace(orders) != orders {
            self.host.orders_given.update(|it| it + 1);
            for shard in self.mesh.shards() {
                self.mesh.mailbox(shard).notify_groups_changed();
            }
        }
    }
}

impl Orders {
    /// Passes the orders to a shard's groups, which have seen the `earlier` ones unless they are new.
    #[cold]
    pub(super) fn pass_on<B: MessageBus>(
        self,
        earlier: Self,
        groups: &[Rc<GroupHandle<B>>],
        bus: &B,
    ) {
        let mut has_stepped = false;
        for group in groups {
            let is_decided = group.id() != GROUP_METADATA;
            let view = if is_decided {
                self.decided
            } else {
                self.wanted
            };
            let wish = Wish {
                view,
                is_decided,
                requested: self.wanted,
                followed: self.followed,
            };
            let known = group.group().borrow().replica.wish();
            if (known.view, known.requested, known.followed) != (view, self.wanted, self.followed) {
                has_stepped |= group.handle(Input::Wish { wish });
            }
            if self.step_downs != earlier.step_downs {
                has_stepped |= group.handle(Input::StepDown);
            }
        }
        if has_stepped {
            bus.step(Step::Timer);
        }
    }
}
