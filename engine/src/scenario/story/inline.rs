//! Text without Markdown syntax, where each byte keeps its source line, style and link.

use std::ops::Range;
use std::rc::Rc;

use super::card::Span;

/// The nesting depth of each inline style.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Style {
    pub(super) em: u16,
    pub(super) strong: u16,
    pub(super) del: u16,
    pub(super) code: u16,
}

/// The source line, style and link of one byte of text.
#[derive(Clone, Default)]
pub(super) struct Mark {
    pub(super) line: u32,
    /// The source line is indented like a code block.
    pub(super) is_indented: bool,
    pub(super) style: Style,
    pub(super) link: Option<Rc<str>>,
}

impl Mark {
    fn is_in_same_link(&self, other: &Self) -> bool {
        self.link.as_deref().map(str::as_ptr) == other.link.as_deref().map(str::as_ptr)
    }
}

/// The content of a paragraph, heading or table cell. Line breaks are kept as `\n`.
#[derive(Clone, Default)]
pub(super) struct InlineBuf {
    text: String,
    marks: Vec<Mark>,
}

impl InlineBuf {
    /// Appends text without control characters, which a terminal would interpret.
    pub(super) fn push(&mut self, text: &str, mark: &Mark) {
        self.text.extend(
            text.chars()
                .filter(|&c| !c.is_control() || c == '\n' || c == '\t'),
        );
        self.marks.resize(self.text.len(), mark.clone());
    }

    /// Appends `other`, preceded by `separator` unless the buffer is empty.
    pub(super) fn append(&mut self, separator: &str, other: Inline<'_>) {
        if !self.text.is_empty() {
            // Keep the style across the separator if both sides share it.
            let last = self.marks.last();
            let shared = other
                .marks
                .first()
                .filter(|first| last.is_some_and(|last| last.style == first.style));
            let style = shared.map(|mark| mark.style).unwrap_or_default();
            self.push(
                separator,
                &Mark {
                    style,
                    ..Mark::default()
                },
            );
        }
        self.text.push_str(other.text);
        self.marks.extend_from_slice(other.marks);
    }

    pub(super) fn trimmed(&self) -> Inline<'_> {
        Inline {
            text: &self.text,
            marks: &self.marks,
        }
        .trim()
    }
}

/// A slice of an [`InlineBuf`].
#[derive(Clone, Copy)]
pub(super) struct Inline<'a> {
    pub(super) text: &'a str,
    pub(super) marks: &'a [Mark],
}

impl<'a> Inline<'a> {
    pub(super) fn slice(self, range: Range<usize>) -> Self {
        Self {
            text: &self.text[range.clone()],
            marks: &self.marks[range],
        }
    }

    /// Returns the slice that corresponds to `suffix`, which must be a suffix of the text.
    pub(super) fn tail(self, suffix: &str) -> Self {
        self.slice(self.text.len() - suffix.len()..self.text.len())
    }

    pub(super) fn trim(self) -> Self {
        let rest = self.tail(self.text.trim_start());
        rest.slice(0..rest.text.trim_end().len())
    }

    pub(super) fn line(self) -> u32 {
        self.marks.first().map_or(1, |mark| mark.line)
    }

    pub(super) fn link(self) -> Option<&'a str> {
        self.marks.first()?.link.as_deref()
    }

    pub(super) fn style(self) -> Style {
        self.marks
            .first()
            .map(|mark| mark.style)
            .unwrap_or_default()
    }

    pub(super) fn is_indented(self) -> bool {
        self.marks.first().is_some_and(|mark| mark.is_indented)
    }

    /// The trimmed, non-empty lines.
    pub(super) fn lines(self) -> impl Iterator<Item = Self> {
        let lengths = self.text.split_inclusive('\n').map(str::len);
        self.split(lengths)
            .map(Self::trim)
            .filter(|line| !line.text.is_empty())
    }

    /// Splits the text where its style changes. A link is never split.
    pub(super) fn style_runs(self) -> impl Iterator<Item = Self> {
        let same =
            |a: &Mark, b: &Mark| a.is_in_same_link(b) && (a.link.is_some() || a.style == b.style);
        self.split(self.marks.chunk_by(same).map(<[Mark]>::len))
    }

    fn split(self, lengths: impl Iterator<Item = usize>) -> impl Iterator<Item = Self> {
        lengths.scan(0, move |end, length| {
            *end += length;
            Some(self.slice(*end - length..*end))
        })
    }

    /// Returns the text with line breaks replaced by spaces.
    pub(super) fn to_single_line(self) -> String {
        self.text.replace('\n', " ")
    }

    /// Returns the text on one line, without struck-through parts. Links whose URL passes `keeps`
    /// are written as `[label](target)`.
    pub(super) fn with_links(self, keeps: impl Fn(&str) -> bool) -> String {
        let runs = self.style_runs().filter(|run| run.style().del == 0);
        runs.map(|run| match run.link() {
            Some(url) if url != run.text && keeps(url) => {
                format!("[{}]({url})", run.to_single_line())
            }
            _ => run.to_single_line(),
        })
        .collect()
    }

    pub(super) fn spans(self) -> Vec<Span> {
        let span = |run: Self| {
            let Style {
                em,
                strong,
                del,
                code,
            } = run.style();
            let styles = [("em", em), ("strong", strong), ("del", del), ("code", code)];
            Span {
                text: run.to_single_line(),
                styles: styles
                    .iter()
                    .filter(|(_, open)| *open > 0)
                    .map(|(name, _)| *name)
                    .collect(),
                url: run.link().filter(|url| is_web_url(url)).map(str::to_owned),
            }
        };
        self.style_runs().map(span).collect()
    }
}

pub(super) fn is_web_url(text: &str) -> bool {
    let starts_with = |scheme: &str| {
        text.get(..scheme.len())
            .is_some_and(|start| start.eq_ignore_ascii_case(scheme))
    };
    starts_with("http://") || starts_with("https://")
}
