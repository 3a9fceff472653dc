//! The types of messages, by number and by name, and sets of them. Must never know what a message holds.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The type of a message alone: for filters, counters, colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[repr(u8)]
pub enum MessageKind {
    Request = 0,
    Prepare = 1,
    PrepareOk = 2,
    Reply = 3,
    Eviction = 4,
    Commit = 5,
    StartViewChange = 6,
    DoViewChange = 7,
    StartView = 8,
    RequestStartView = 9,
    RequestPrepares = 10,
    RepairPrepare = 11,
    RepairDone = 12,
    RequestStateTransfer = 13,
    StateTransferTarget = 14,
    RequestStateChunk = 15,
    StateChunk = 16,
    RequestRebuild = 17,
    RebuildAnswer = 18,
    Login = 19,
    LoginReply = 20,
}

impl MessageKind {
    /// All kinds, in order of their numbers.
    pub const ALL: [Self; 21] = [
        Self::Request,
        Self::Prepare,
        Self::PrepareOk,
        Self::Reply,
        Self::Eviction,
        Self::Commit,
        Self::StartViewChange,
        Self::DoViewChange,
        Self::StartView,
        Self::RequestStartView,
        Self::RequestPrepares,
        Self::RepairPrepare,
        Self::RepairDone,
        Self::RequestStateTransfer,
        Self::StateTransferTarget,
        Self::RequestStateChunk,
        Self::StateChunk,
        Self::RequestRebuild,
        Self::RebuildAnswer,
        Self::Login,
        Self::LoginReply,
    ];

    /// The name, as the paper and the links spell it.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Request => "Request",
            Self::Prepare => "Prepare",
            Self::PrepareOk => "PrepareOk",
            Self::Reply => "Reply",
            Self::Eviction => "Eviction",
            Self::Commit => "Commit",
            Self::StartViewChange => "StartViewChange",
            Self::DoViewChange => "DoViewChange",
            Self::StartView => "StartView",
            Self::RequestStartView => "RequestStartView",
            Self::RequestPrepares => "RequestPrepares",
            Self::RepairPrepare => "RepairPrepare",
            Self::RepairDone => "RepairDone",
            Self::RequestStateTransfer => "RequestStateTransfer",
            Self::StateTransferTarget => "StateTransferTarget",
            Self::RequestStateChunk => "RequestStateChunk",
            Self::StateChunk => "StateChunk",
            Self::RequestRebuild => "RequestRebuild",
            Self::RebuildAnswer => "RebuildAnswer",
            Self::Login => "Login",
            Self::LoginReply => "LoginReply",
        }
    }

    /// The kind of a name, or nothing.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// A set of message types.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KindSet(u32);

impl KindSet {
    /// Whether a type is in it.
    #[must_use]
    pub fn contains(self, kind: MessageKind) -> bool {
        self.0 & (1 << kind as u8) != 0
    }

    /// Puts a type in.
    pub fn insert(&mut self, kind: MessageKind) {
        self.0 |= 1 << kind as u8;
    }

    /// Whether nothing is in it.
    #[must_use]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// What is in either.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// What is in this one alone.
    #[must_use]
    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Its members, in order of their numbers.
    pub fn iter(self) -> impl Iterator<Item = MessageKind> {
        let all = MessageKind::ALL.into_iter();
        all.filter(move |&kind| self.contains(kind))
    }
}

impl FromIterator<MessageKind> for KindSet {
    fn from_iter<I: IntoIterator<Item = MessageKind>>(kinds: I) -> Self {
        let mut set = Self::default();
        for kind in kinds {
            set.insert(kind);
        }
        set
    }
}

/// `Prepare-Commit`, as scripts spell it; `none` where it is empty.
impl fmt::Display for KindSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("none");
        }
        for (place, kind) in self.iter().enumerate() {
            if place > 0 {
                f.write_str("-")?;
            }
            f.write_str(kind.name())?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_reads_as_scripts_spell_it() {
        let kinds: KindSet = [MessageKind::Commit, MessageKind::Prepare]
            .into_iter()
            .collect();
        assert_eq!(kinds.to_string(), "Prepare-Commit");
        assert_eq!(kinds.without(kinds).to_string(), "none");
    }

    #[test]
    fn every_kind_has_its_own_bit() {
        let all: KindSet = MessageKind::ALL.into_iter().collect();
        assert!(all.iter().eq(MessageKind::ALL));
    }
}
