//! The evidence for a statement about a group, and the one function that puts it into a sentence.

use vsr::ReplicaSet;
use vsr::ids::{ClientId, Op, ReplicaId, View};

use crate::trace::labels::count;

/// A statement uses the fields that its sentence names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Evidence {
    pub(super) primary: ReplicaId,
    pub(super) view: View,
    pub(super) who: ReplicaSet,
    pub(super) others: ReplicaSet,
    pub(super) client: ClientId,
    pub(super) op: Op,
    pub(super) have: u8,
    pub(super) need: u8,
    /// Whether a statement about all members must leave out spares.
    pub(super) has_spares: bool,
}

impl Evidence {
    pub(super) fn by(self, who: ReplicaSet) -> Self {
        Self { who, ..self }
    }

    pub(super) fn at(self, op: Op) -> Self {
        Self { op, ..self }
    }

    pub(super) fn share(self, have: u8, need: u8) -> Self {
        Self { have, need, ..self }
    }

    pub(super) fn fill(&self, template: &str) -> String {
        let member = if self.has_spares { "member" } else { "replica" };
        let mut text = String::new();
        for (index, piece) in template.split(['{', '}']).enumerate() {
            text += &match piece {
                _ if index % 2 == 0 => piece.to_owned(),
                "primary" => format!("R{}", self.primary),
                "client" => format!("C{}", self.client),
                "view" => self.view.to_string(),
                "configuration" => self.view.configuration().to_string(),
                "who" => list(self.who),
                "others" => list(self.others),
                "is" => if self.who.len() == 1 { "is" } else { "are" }.into(),
                "member" => member.into(),
                "members" => count(self.who.len().into(), member),
                "op" => self.op.to_string(),
                "have" => self.have.to_string(),
                "only" if self.have == 0 => "none".into(),
                "only" => format!("only {}", self.have),
                "need" => self.need.to_string(),
                "s" if self.need == 1 => String::new(),
                _ => piece.to_owned(),
            };
        }
        text
    }
}

/// Formats as `R0 and R1`, or as `5 replicas` if there are many.
pub(super) fn list(replicas: ReplicaSet) -> String {
    match replicas.len() {
        count @ 4.. => format!("{count} replicas"),
        _ => replicas.to_string(),
    }
}
