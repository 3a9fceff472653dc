//! Sentences that several replicas can share.

use crate::ids::ReplicaId;
use crate::trace::labels::capitalised;
use crate::vsr::ReplicaSet;

/// A sentence without its full stop. Those that differ only in their replicas can be merged.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Words {
    Plain(String),
    /// `{}` stands for the replicas. The first form is for one of them.
    About(ReplicaSet, [String; 2]),
}

impl Words {
    /// `verb` follows the replicas' names. `{was}` and `{its copy}` agree with their number.
    pub(super) fn about(replicas: ReplicaSet, verb: &str) -> Self {
        let forms = [("was", "its copy"), ("were", "their copies")];
        Self::About(
            replicas,
            forms.map(|(was, copy)| {
                format!(
                    "{{}} {}",
                    verb.replace("{was}", was).replace("{its copy}", copy)
                )
            }),
        )
    }

    /// Like [`Self::about`], for a part of each replica, such as its disk.
    pub(super) fn about_part(replicas: ReplicaSet, (one, many): (&str, &str), verb: &str) -> Self {
        let forms = [
            format!("{{}}’s {one} {}", verb.replace("{was}", "was")),
            format!("The {many} of {{}} {}", verb.replace("{was}", "were")),
        ];
        Self::About(replicas, forms)
    }

    /// Returns whether it took in the other's replicas.
    pub(super) fn merge(&mut self, other: &Self) -> bool {
        match (&mut *self, other) {
            (Self::About(ours, forms), Self::About(theirs, same)) if forms == same => {
                let is_new = ours.intersection(*theirs).is_empty();
                if is_new {
                    *ours = ours.union(*theirs);
                }
                is_new
            }
            _ => self == other,
        }
    }

    /// If the sentence is about `primary` alone, it says so.
    pub(super) fn text(&self, primary: Option<ReplicaId>) -> String {
        match self {
            Self::Plain(text) => capitalised(text.clone()),
            Self::About(replicas, forms) => {
                let form = &forms[usize::from(replicas.len() > 1)];
                let names = match primary.map(ReplicaSet::one) == Some(*replicas)
                    && form.starts_with("{} ")
                {
                    true => format!("{replicas}, the primary,"),
                    false => replicas.to_string(),
                };
                form.replacen("{}", &names, 1)
            }
        }
    }
}
