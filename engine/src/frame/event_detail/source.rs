//! Finds lines of the engine's own source at compile time, so that a line number is always that of
//! the build. Only paths and numbers reach the binary.

use serde::Serialize;

/// A line of the engine's source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct SourceLine {
    /// Relative to the repository's root.
    pub path: &'static str,
    /// From 1. A test fails if it is zero, which means that the code has moved.
    pub line: u32,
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
            path: concat!("engine/src/", $path),
            text: include_str!(concat!("../../", $path)),
        };)+
    };
}

source_files! {
    BOOT "shard/boot.rs";
    GROUP "shard/group.rs";
    LOGIN "shard/login.rs";
    HOST "shard/host.rs";
    MAILBOX "shard/mailbox.rs";
    CLIENT_POOL "sim/client_pool.rs";
    PUMP "shard/pump.rs";
    START "shard/start.rs";
    STORAGE "shard/storage.rs";
    CLIENT "sim/client/connection.rs";
    LIFECYCLE "sim/cluster/lifecycle.rs";
    ACTIONS "sim/script/actions.rs";
    ABDICATION "vsr/normal/abdication.rs";
    ACKS "vsr/normal/acks.rs";
    COMMIT "vsr/normal/commit.rs";
    NORMAL "vsr/normal/mod.rs";
    NORMAL_MUTATIONS "vsr/normal/mutations.rs";
    LOG "vsr/log.rs";
    SESSION_TABLE "vsr/sessions/mod.rs";
    FORWARDING "vsr/normal/forwarding.rs";
    QUEUE "vsr/normal/queue.rs";
    GATE "vsr/gate.rs";
    REPLICATED "vsr/replicated/mod.rs";
    INVENTORY "vsr/replicated/inventory.rs";
    CONFIGURATION "vsr/membership/configuration.rs";
    ENTERING "vsr/membership/entering.rs";
    HANDOVER "vsr/membership/handover.rs";
    MEMBERS_GATE "vsr/membership/gate.rs";
    SEAL "vsr/membership/seal.rs";
    CLAIM "vsr/recovery/rebuilding/claim.rs";
    PINGS "vsr/membership/pings.rs";
    STEP_DOWN "vsr/membership/step_down.rs";
    IDENTITY "vsr/recovery/identity.rs";
    RECOVERY "vsr/recovery/mod.rs";
    STABLE_COMMIT "vsr/normal/stable_commit.rs";
    REBUILDING "vsr/recovery/rebuilding/mod.rs";
    REPLICA "vsr/replica.rs";
    TRANSITIONS "vsr/replica/transitions.rs";
    CHECKPOINT "vsr/sync/checkpoint.rs";
    REPAIR "vsr/sync/repair.rs";
    STATE_SERVER "vsr/sync/state_server.rs";
    TRANSFER "vsr/sync/state_transfer.rs";
    MERGE "vsr/view_change/dvc_merge/mod.rs";
    FORFEIT "vsr/view_change/forfeit.rs";
    VIEW_CHANGE "vsr/view_change/mod.rs";
    START_VIEW "vsr/view_change/start_view.rs";
}
