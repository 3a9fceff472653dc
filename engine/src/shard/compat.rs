//! Methods of earlier releases.

use crate::ids::{GroupId, Op, UserId};
use crate::machine::Metadata;
use crate::machine::metadata::StoredPassword;
use crate::shard::auth::{Account, Authenticator};
use crate::shard::bus::MessageBus;
use crate::shard::mesh::QueueDepths;
use crate::shard::secrets::{HashedBody, SecretHasher};
use crate::shard::{Group, GroupHandle, Host, Leases, Mailbox, MailboxCapacity};
use crate::vsr::login::{Login, LoginRefusal};
use std::rc::Rc;

#[doc(hidden)]
impl super::Mesh {
    pub fn take_highs(&self) -> (usize, usize) {
        let fill = self.take_queue_depths();
        (fill.inbox_high, fill.between_high)
    }
}

#[doc(hidden)]
impl<B: MessageBus> Host<B> {
    #[deprecated = "use `record_found_on_disk`"]
    pub fn found(&self, groups: &[GroupId]) {
        self.record_found_on_disk(groups);
    }
    #[deprecated = "use `begin_open`"]
    pub fn begin(&self, id: GroupId) -> bool {
        self.begin_open(id)
    }
    #[deprecated = "use `finish_open`"]
    pub fn end(&self, id: GroupId) {
        self.finish_open(id);
    }
    #[deprecated = "use `take_reclaimable`"]
    pub fn take_free(&self, checkpoint: Op) -> (Vec<GroupId>, bool) {
        self.take_reclaimable(checkpoint)
    }
    #[deprecated = "use `with_group`"]
    pub fn look_at<T>(&self, id: GroupId, look: impl FnOnce(&GroupHandle<B>) -> T) -> Option<T> {
        self.with_group(id, look)
    }
}

#[doc(hidden)]
impl crate::shard::Mesh {
    #[deprecated = "use `notify_groups_changed`"]
    pub fn push_news(&self) {
        self.notify_groups_changed();
    }
    #[deprecated = "use `take_queue_depths`"]
    pub fn take_fill(&self) -> QueueDepths {
        self.take_queue_depths()
    }
}

#[doc(hidden)]
impl Mailbox {
    #[deprecated = "use `capacity`"]
    pub fn room(&self) -> MailboxCapacity {
        self.capacity()
    }
    #[deprecated = "use `notify_groups_changed`"]
    pub fn push_news(&self) {
        self.notify_groups_changed();
    }
    #[deprecated = "use `take_groups_changed`"]
    pub fn take_news(&self) -> bool {
        self.take_groups_changed()
    }
    #[deprecated = "use `take_peak_lengths`"]
    pub fn take_highs(&self) -> (usize, usize) {
        self.take_peak_lengths()
    }
}

#[doc(hidden)]
impl Leases {
    #[deprecated = "use `is_held`"]
    pub fn are_out(&self) -> bool {
        self.is_held()
    }
}

#[doc(hidden)]
impl Group {
    #[deprecated = "use `unsynced_ops`"]
    pub fn unwritten(&self) -> impl Iterator<Item = Op> + '_ {
        self.unsynced_ops()
    }
}

#[doc(hidden)]
impl SecretHasher {
    #[deprecated = "use `hash_password`"]
    pub fn of_password(self, password: &[u8]) -> StoredPassword {
        self.hash_password(password)
    }
    #[deprecated = "use `hash_token`"]
    pub fn of_token(self, token: &[u8]) -> Rc<[u8]> {
        self.hash_token(token)
    }
    #[deprecated = "use `hash_secrets`"]
    pub fn seal(self, body: &[u8]) -> Option<HashedBody> {
        self.hash_secrets(body)
    }
}

#[doc(hidden)]
impl Authenticator {
    #[deprecated = "use `authenticate`"]
    pub fn judge(
        &self,
        login: &Login,
        before: Option<&Account>,
        metadata: &Metadata,
        now_micros: u64,
    ) -> Result<UserId, LoginRefusal> {
        self.authenticate(login, before, metadata, now_micros)
    }
    #[deprecated = "use `revoke_deleted`"]
    pub fn follow(&self, metadata: &Metadata) {
        self.revoke_deleted(metadata);
    }
}
