//! What a verb does, in the terms that every other feature asks about.

use serde::Serialize;
use vsr::ids::ReplicaId;

use super::table::TOOLS;
use super::{ALIASES, Target, Verb};
use crate::process_set::ProcessSet;
use crate::scenario::Links;
use crate::scenario::fault::FaultKind;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Begins a lasting fault.
    Opens(FaultKind),
    /// Ends this fault, and every other that has the same undo.
    Ends(FaultKind),
    /// Changes stored data, once.
    Damages,
    /// Acts on one packet in flight.
    Packet,
    /// Makes a client act.
    Request,
    /// Asks the replicas for a planned change, as an operator does.
    Operates,
    /// Changes a setting or a rule.
    Configures,
    /// Steers the simulation itself, and not the cluster.
    Directs,
    Asserts,
}

pub(super) fn switch(is_on: bool, kind: FaultKind) -> Effect {
    match is_on {
        true => Effect::Opens(kind),
        false => Effect::Ends(kind),
    }
}

/// What a tool acts on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(crate) enum Needs {
    Running,
    /// A replica that is running or killed, so that it has a page cache to lose.
    Power,
    Down,
    /// The disk of any replica.
    Disk,
    Clock,
    Link,
}

/// A verb with all of its arguments chosen but its target.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "ToolText"))]
pub(crate) struct Tool {
    pub(crate) name: &'static str,
    pub(crate) needs: Needs,
    /// The action, with `#` for the target, `@` for its last op and `%` for a wrong cluster size.
    pub(crate) action: &'static str,
    pub(crate) label: &'static str,
    pub(crate) hint: &'static str,
    /// Whether it is also in the toolbar's menu.
    pub(crate) is_in_menu: bool,
}

type Text = &'static str;

pub(super) const fn tool(needs: Needs, action: Text, label: Text, hint: Text) -> Tool {
    Tool {
        name: "",
        needs,
        action,
        label,
        hint,
        is_in_menu: false,
    }
}

pub(super) const fn menu(needs: Needs, action: Text, label: Text, hint: Text) -> Tool {
    Tool {
        is_in_menu: true,
        ..tool(needs, action, label, hint)
    }
}

impl Tool {
    pub(crate) const ALL: &[Self] = TOOLS;
    pub(crate) const ALIASES: &[(Text, Text)] = &ALIASES;
}

impl Verb {
    /// The lasting fault that the verb begins or ends.
    pub(crate) fn fault(self) -> Option<FaultKind> {
        let (Effect::Opens(kind) | Effect::Ends(kind)) = self.effect() else {
            return None;
        };
        Some(kind)
    }

    /// The links that the verb acts on. A replica is given as a link to itself.
    pub(crate) fn target(mut self) -> Option<Links> {
        let mut found = None;
        self.visit_targets(&mut |target| {
            found = Some(match target {
                Target::Links(links) => *links,
                Target::Replica(replica) => Links::of_replica(*replica),
            });
        });
        found
    }

    /// Whether it begins a lasting fault or damages stored data.
    pub(crate) fn is_fault(self) -> bool {
        matches!(self.effect(), Effect::Opens(_) | Effect::Damages)
    }

    /// Whether a row of the verb table is a fault, as its first example shows.
    pub(crate) fn is_fault_row(row: usize) -> bool {
        crate::scenario::Action::from_text(super::table::USAGES[row].examples[0])
            .is_ok_and(|it| it.verb.is_fault())
    }

    /// The replica whose process, disk or clock the verb acts on.
    pub(crate) fn victim(mut self) -> Option<ReplicaId> {
        let mut found = None;
        self.visit_targets(&mut |target| {
            if let Target::Replica(replica) = target {
                found = Some(*replica);
            }
        });
        found.filter(|_| self.effect() != Effect::Request)
    }

    /// The verbs that end the fault that this one opens, if it opens one.
    pub(crate) fn undo(self) -> Vec<Self> {
        match (self.effect(), self.target(), self) {
            (Effect::Opens(kind), Some(target), _) => kind.undo(target),
            (Effect::Opens(_), _, Self::FailRegion(region, _)) => {
                vec![Self::FailRegion(region, false)]
            }
            _ => Vec::new(),
        }
    }

    /// Whether this verb ends the kind of fault that `earlier` opens, wherever each acts.
    pub(crate) fn ends(self, earlier: Self) -> bool {
        earlier.undo().last().map(|it| it.effect()) == Some(self.effect())
    }
}

impl Links {
    pub(crate) fn of_replica(replica: ReplicaId) -> Self {
        let from = ProcessSet::from_iter([vsr::ids::Process::Replica(replica)]);
        Self { from, to: from }
    }
}
