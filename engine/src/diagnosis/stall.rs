//! The diagnosis of a stalled group, in the form that earlier releases reported.

use serde::Serialize;

use super::{Diagnosis, WaitCause, diagnose};
use crate::ids::{GroupId, ReplicaId};
use crate::sim::Simulator;

/// The reason that a group is not committing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct StallReason {
    /// A machine-readable identifier.
    pub code: &'static str,
    pub text: String,
    /// The replica that the explanation refers to.
    pub replica: Option<ReplicaId>,
}

/// Explains why `group` is not committing. `None` unless a client has waited unusually long.
#[must_use]
pub fn why_nothing_commits(simulator: &Simulator, group: GroupId) -> Option<StallReason> {
    stall_reason(&diagnose(simulator, group))
}

pub(crate) fn stall_reason(diagnosis: &Diagnosis) -> Option<StallReason> {
    let code = match diagnosis.cause.filter(|_| diagnosis.is_stalled)? {
        WaitCause::NoQuorum => "too-few",
        WaitCause::Recovering
        | WaitCause::PrimarySilent
        | WaitCause::ViewChange
        | WaitCause::UntrustedReplicas
        | WaitCause::DataLost
        | WaitCause::UndecidedOp => "no-primary",
        WaitCause::TooFewBackups
        | WaitCause::BlockedDisk
        | WaitCause::MissingAcks
        | WaitCause::FullWal => "acks",
        WaitCause::ClientCutOff
        | WaitCause::ClientAtBackup
        | WaitCause::Evictions
        | WaitCause::NoReply => "client",
    };
    Some(StallReason {
        code,
        text: diagnosis.context.clone() + &diagnosis.text,
        replica: (code != "too-few").then_some(diagnosis.primary),
    })
}
