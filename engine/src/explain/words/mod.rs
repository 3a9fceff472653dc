//! One wording for each kind of fact, in sentences that several replicas can share.

pub(crate) mod entries;
pub(crate) mod events;
pub(crate) mod faults;
pub(crate) mod waits;

use vsr::ReplicaSet;
use vsr::ids::ReplicaId;

use crate::trace::labels::capitalised;

/// A sentence without its full stop. Those that differ only in their replicas can be merged.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Words {
    Plain(String),
    /// `{}` stands for the replicas. The first form is for one of them.
    About(ReplicaSet, [String; 2]),
}

impl Words {
    /// `verb` follows the replicas' names. `{was}`, `{its}` and `{its copy}` agree with their number.
    pub(crate) fn about(replicas: ReplicaSet, verb: &str) -> Self {
        let forms = [
            ("was", "its", "its copy"),
            ("were", "their", "their copies"),
        ];
        Self::About(
            replicas,
            forms.map(|(was, its, copy)| {
                format!(
                    "{{}} {}",
                    verb.replace("{was}", was)
                        .replace("{its}", its)
                        .replace("{its copy}", copy)
                )
            }),
        )
    }

    /// Like [`Self::about`], for a part of each replica, such as its disk.
    pub(crate) fn about_part(replicas: ReplicaSet, (one, many): (&str, &str), verb: &str) -> Self {
        let forms = [
            format!("{{}}’s {one} {}", verb.replace("{was}", "was")),
            format!("the {many} of {{}} {}", verb.replace("{was}", "were")),
        ];
        Self::About(replicas, forms)
    }

    /// Appends text that may be a user's, and so must not be read as a pattern.
    pub(crate) fn followed_by(self, rest: &str) -> Self {
        match self {
            Self::Plain(text) => Self::Plain(text + rest),
            Self::About(replicas, forms) => Self::About(replicas, forms.map(|it| it + rest)),
        }
    }

    /// Returns whether it took in the other's replicas.
    pub(crate) fn merge(&mut self, other: &Self) -> bool {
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

    /// Those that it is about, unless it cannot be shared.
    pub(crate) fn replicas(&self) -> ReplicaSet {
        match self {
            Self::Plain(_) => ReplicaSet::NONE,
            Self::About(replicas, _) => *replicas,
        }
    }

    /// Whether they differ at most in their replicas.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::About(_, ours), Self::About(_, theirs)) => ours == theirs,
            _ => self == other,
        }
    }

    /// If the sentence is about `primary` alone, it says so.
    pub(crate) fn text(&self, primary: Option<ReplicaId>) -> String {
        capitalised(self.clause(primary))
    }

    /// Like [`Self::text`], for the middle of a sentence.
    pub(crate) fn clause(&self, primary: Option<ReplicaId>) -> String {
        match self {
            Self::Plain(text) => text.clone(),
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

/// Checkers and labels write `R0's` for terminals. A user's text, which is in quotation marks, stays as it is.
pub(crate) fn with_curly_apostrophes(text: &str) -> String {
    let (first, last) = (text.find('“'), text.rfind('”'));
    let quoted = first.unwrap_or_default()..last.unwrap_or_default();
    let curl = |(index, letter)| {
        if letter == '\'' && !quoted.contains(&index) {
            '’'
        } else {
            letter
        }
    };
    text.char_indices().map(curl).collect()
}
