//! Reads a challenge's hints and explanations. Each extends to the next field, card, horizontal
//! rule or script action, so that none of its paragraphs leaks into the visible task text.

use super::Reader;
use crate::scenario::story::actions::is_script;
use crate::scenario::story::fields::{Name, RawField};
use crate::scenario::story::inline::{Inline, InlineBuf, Mark};
use crate::scenario::story::markdown::Kind;

/// The hint or explanation being read.
#[derive(Clone, Copy)]
pub(super) struct Hidden {
    field: usize,
    /// The hint field began with a list, so each item is a separate hint.
    is_list: bool,
}

impl Reader {
    pub(super) fn start_hidden(&mut self, line: u32, name: Name, text: Inline<'_>) {
        self.section.hidden = Some(Hidden {
            field: self.fields.len(),
            is_list: false,
        });
        let values = vec![self.format(0, text)];
        self.fields.push(RawField { line, name, values });
    }

    /// Appends text to the current hint or explanation. Returns `false` if it is not part of one.
    pub(super) fn continue_hidden(&mut self, kind: &Kind, text: Inline<'_>) -> bool {
        let Some(mut hidden) = self.section.hidden.take() else {
            return false;
        };
        let mut value = self.fields[hidden.field].values.pop().unwrap_or_default();
        let continues = !is_setup(text, &value);
        let mut paragraphs = vec![InlineBuf::default()];
        match kind {
            _ if !continues => paragraphs.clear(),
            Kind::Code => paragraphs = text.lines().map(as_code).collect(),
            Kind::Item { number } => {
                hidden.is_list |=
                    value.is_empty() && self.fields[hidden.field].name == Name::Challenge("hint");
                if hidden.is_list {
                    let previous = std::mem::take(&mut value);
                    self.fields[hidden.field].values.push(previous);
                } else {
                    let marker = number.map_or("•".to_owned(), |number| format!("{number}."));
                    paragraphs[0].push(&marker, &Mark::default());
                }
                paragraphs[0].append(" ", text);
            }
            _ => paragraphs[0].append("", text),
        }
        for paragraph in &paragraphs {
            if !value.is_empty() {
                value.push('\n');
            }
            value += &self.format(0, paragraph.trimmed());
        }
        self.fields[hidden.field].values.push(value);
        self.section.hidden = continues.then_some(hidden);
        continues
    }
}

/// Whether text below a hint has script actions to run. Actions after a colon are only quoted.
pub(in crate::scenario::story) fn is_setup(text: Inline<'_>, before: &str) -> bool {
    !before.ends_with([':', '：']) && text.lines().any(|line| is_script(line.text))
}

fn as_code(line: Inline<'_>) -> InlineBuf {
    let mut mark = Mark::default();
    mark.style.code = 1;
    let mut code = InlineBuf::default();
    code.push(line.text, &mark);
    code
}
