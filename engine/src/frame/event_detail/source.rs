//! Finds lines of the source of `vsr` and `engine` at compile time, so that a line number is always that of
//! the build. Only paths and numbers reach the binary.

use serde::Serialize;

/// A line of the Rust source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct SourceLine {
    /// Relative to the repository's root.
    pub(crate) path: &'static str,
    /// From 1. A test fails if it is zero, which means that the code has moved.
    pub(crate) line: u32,
}

pub(super) struct SourceFile {
    path: &'static str,
    text: &'static str,
}

impl SourceFile {
    /// Returns the first line that contains `code`.
    pub(super) const fn find(&self, code: &str) -> SourceLine {
        let (path, code) = (self.path, code.as_bytes());
        let first = code[0];
        let mut text = self.text.as_bytes();
        let mut line = 1;
        while let [letter, rest @ ..] = text {
            if *letter == b'\n' {
                line += 1;
            } else if *letter == first && starts_with(text, code) {
                return SourceLine { path, line };
            }
            text = rest;
        }
        SourceLine { path, line: 0 }
    }
}

const fn starts_with(mut text: &[u8], mut prefix: &[u8]) -> bool {
    while let ([letter, rest @ ..], [expected, more @ ..]) = (text, prefix) {
        if *letter != *expected {
            return false;
        }
        (text, prefix) = (rest, more);
    }
    prefix.is_empty()
}

macro_rules! source_files {
    ($($name:ident $path:literal;)+) => {
        $(pub(super) const $name: SourceFile = SourceFile {
            path: $path,
            text: include_str!(concat!("../../../../", $path)),
        };)+
    };
}

source_files! {
    BOOT "vsr/src/shard/boot.rs";
    GROUP "vsr/src/shard/group.rs";
    LOGIN "vsr/src/shard/login.rs";
    HOST "vsr/src/shard/host.rs";
    MAILBOX "vsr/src/shard/mailbox.rs";
    CLIENT_POOL "engine/src/sim/client_pool.rs";
    PUMP "vsr/src/shard/pump.rs";
    START "vsr/src/shard/start.rs";
    STORAGE "vsr/src/shard/storage.rs";
    CLIENT "engine/src/sim/client/connection.rs";
    LIFECYCLE "engine/src/sim/cluster/lifecycle.rs";
    ACTIONS "engine/src/sim/script/actions.rs";
    ABDICATION "vsr/src/protocol/normal/abdication.rs";
    ACKS "vsr/src/protocol/normal/acks.rs";
    COMMIT "vsr/src/protocol/normal/commit.rs";
    NORMAL "vsr/src/protocol/normal/mod.rs";
    NORMAL_MUTATIONS "vsr/src/protocol/normal/mutations.rs";
    LOG "vsr/src/protocol/log.rs";
    SESSION_TABLE "vsr/src/protocol/sessions/mod.rs";
    FORWARDING "vsr/src/protocol/normal/forwarding.rs";
    QUEUE "vsr/src/protocol/normal/queue.rs";
    GATE "vsr/src/protocol/gate.rs";
    REPLICATED "vsr/src/protocol/replicated/mod.rs";
    INVENTORY "vsr/src/protocol/replicated/inventory.rs";
    DEPLOYMENT "vsr/src/protocol/deployment.rs";
    ENTERING "vsr/src/protocol/membership/entering.rs";
    HANDOVER "vsr/src/protocol/membership/handover.rs";
    MEMBERS_GATE "vsr/src/protocol/membership/gate.rs";
    SEAL "vsr/src/protocol/membership/seal.rs";
    CLAIM "vsr/src/protocol/recovery/rebuilding/claim.rs";
    PINGS "vsr/src/protocol/membership/pings.rs";
    STEP_DOWN "vsr/src/protocol/membership/step_down.rs";
    IDENTITY "vsr/src/protocol/recovery/identity.rs";
    RECOVERY "vsr/src/protocol/recovery/mod.rs";
    STABLE_COMMIT "vsr/src/protocol/normal/stable_commit.rs";
    REBUILDING "vsr/src/protocol/recovery/rebuilding/mod.rs";
    REPLICA "vsr/src/protocol/replica.rs";
    TRANSITIONS "vsr/src/protocol/replica/transitions.rs";
    CHECKPOINT "vsr/src/protocol/sync/checkpoint.rs";
    REPAIR "vsr/src/protocol/sync/repair.rs";
    STATE_SERVER "vsr/src/protocol/sync/state_server.rs";
    TRANSFER "vsr/src/protocol/sync/state_transfer.rs";
    MERGE "vsr/src/protocol/view_change/dvc_merge/mod.rs";
    FORFEIT "vsr/src/protocol/view_change/forfeit.rs";
    VIEW_CHANGE "vsr/src/protocol/view_change/mod.rs";
    START_VIEW "vsr/src/protocol/view_change/start_view.rs";
}
