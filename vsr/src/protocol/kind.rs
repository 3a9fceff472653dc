//! Message types and sets of them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::protocol::message::Message;

/// The type of a message without its payload, for filters, counters and colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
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

macro_rules! messages {
    ($($kind:ident)+; $($name:ident: $filter:ident)+) => {
        /// The type of a message. Unlike [`MessageKind`], which released filters fix, it tells all of them apart.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum MessageType { $($kind,)+ $($name),+ }

        impl MessageType {
            /// Each type's name and filter kind. A kind has the same number as its own type.
            pub const TABLE: &[(Self, &str, MessageKind)] = &[
                $((Self::$kind, stringify!($kind), MessageKind::$kind),)+
                $((Self::$name, stringify!($name), MessageKind::$filter)),+
            ];
        }

        impl MessageKind {
            /// All message types, in numeric order.
            pub const ALL: [Self; 21] = [$(Self::$kind),+];
        }

        impl Message {
            /// The type by which filters, holds and counters know this message.
            #[must_use]
            pub fn kind(&self) -> MessageKind {
                match self {
                    $(Self::$kind { .. } => MessageKind::$kind,)+
                    $(Self::$name { .. } => MessageKind::$filter),+
                }
            }

            pub fn own_type(&self) -> MessageType {
                match self {
                    $(Self::$kind { .. } => MessageType::$kind,)+
                    $(Self::$name { .. } => MessageType::$name),+
                }
            }
        }
    };
}

messages! {
    Request Prepare PrepareOk Reply Eviction Commit StartViewChange DoViewChange StartView RequestStartView
    RequestPrepares RepairPrepare RepairDone RequestStateTransfer StateTransferTarget RequestStateChunk StateChunk
    RequestRebuild RebuildAnswer Login LoginReply;
    ClaimIncarnation: RequestRebuild
    ClaimAnswer: RebuildAnswer
    CommitSynced: Commit
    Ping: Commit
    Pong: Commit
    RebuildOffer: StartView
}

impl MessageType {
    pub fn name(self) -> &'static str {
        Self::TABLE[self as usize].1
    }
}

impl MessageKind {
    /// Returns the name used in the VSR paper and in share URLs.
    #[must_use]
    pub fn name(self) -> &'static str {
        MessageType::TABLE[self as usize].1
    }

    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KindSet(u32);

impl KindSet {
    #[must_use]
    pub fn contains(self, kind: MessageKind) -> bool {
        self.0 & (1 << kind as u8) != 0
    }

    pub(crate) fn insert(&mut self, kind: MessageKind) {
        self.0 |= 1 << kind as u8;
    }

    #[must_use]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Returns the set difference: the types in `self` that are not in `other`.
    #[must_use]
    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Iterates over the types in numeric order.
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

/// Formats the set in script syntax, such as `Prepare-Commit`, or `none` if it is empty.
impl fmt::Display for KindSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("none");
        }
        for (index, kind) in self.iter().enumerate() {
            if index > 0 {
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
    fn kind_set_is_formatted_in_script_syntax() {
        let kinds: KindSet = [MessageKind::Commit, MessageKind::Prepare]
            .into_iter()
            .collect();
        assert_eq!(kinds.to_string(), "Prepare-Commit");
        assert_eq!(kinds.without(kinds).to_string(), "none");
    }

    #[test]
    fn kind_set_can_hold_every_message_kind() {
        let all: KindSet = MessageKind::ALL.into_iter().collect();
        assert!(all.iter().eq(MessageKind::ALL));
    }
}
