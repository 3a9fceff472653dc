//! Flattens the events of pulldown-cmark into a list of blocks. Quotes and list nesting are
//! discarded, so no input can cause deep recursion.

use std::mem::take;
use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, LinkType, Options, Parser, Tag, TagEnd};

use super::inline::{InlineBuf, Mark};
use super::problems::LineIndex;

#[derive(Clone)]
pub(super) struct Block {
    pub(super) line: u32,
    pub(super) kind: Kind,
    pub(super) content: InlineBuf,
}

#[derive(Clone)]
pub(super) enum Kind {
    /// `underline` is the length of a setext heading's underline.
    Heading {
        level: usize,
        underline: Option<usize>,
    },
    Paragraph,
    /// The first paragraph of a list item. A checkbox is part of its text.
    Item {
        number: Option<u64>,
    },
    Code,
    Footnote,
    Rule,
    /// Rows of cells, starting with the header.
    Table(Vec<Vec<InlineBuf>>),
}

pub(super) fn blocks(source: &str) -> Vec<Block> {
    let options = Options::ENABLE_TABLES
        | Options::ENABLE_FOOTNOTES
        | Options::ENABLE_STRIKETHROUGH
        | Options::ENABLE_WIKILINKS;
    let mut flattener = Flattener {
        source,
        lines: LineIndex::new(source),
        blocks: Vec::new(),
        kind: None,
        content: InlineBuf::default(),
        mark: Mark::default(),
        lists: Vec::new(),
        rows: Vec::new(),
    };
    for (event, range) in Parser::new_ext(source, options).into_offset_iter() {
        flattener.event(event, range);
    }
    flattener.blocks
}

struct Flattener<'a> {
    source: &'a str,
    lines: LineIndex,
    blocks: Vec<Block>,
    /// The kind of the block being parsed, or `None` for a paragraph.
    kind: Option<Kind>,
    content: InlineBuf,
    mark: Mark,
    /// The next item number of each open list.
    lists: Vec<Option<u64>>,
    rows: Vec<Vec<InlineBuf>>,
}

impl Flattener<'_> {
    fn event(&mut self, event: Event<'_>, range: Range<usize>) {
        let source_line = &self.source[self.lines.line_start(range.start)..];
        self.mark.line = self.lines.line(range.start);
        self.mark.is_indented = source_line.starts_with("    ") || source_line.starts_with('\t');
        match event {
            Event::Start(tag) => self.start(tag, range),
            Event::End(tag) => self.end(tag),
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => {
                for line in text.split_inclusive('\n') {
                    self.content.push(line, &self.mark);
                    self.mark.line += 1;
                }
            }
            Event::Code(text) => {
                self.mark.style.code += 1;
                self.content.push(&text, &self.mark);
                self.mark.style.code -= 1;
            }
            Event::SoftBreak | Event::HardBreak => {
                let separator = if self.mark.link.is_some() { " " } else { "\n" };
                self.content.push(separator, &self.mark);
            }
            Event::Rule => {
                self.flush();
                self.push(Kind::Rule);
            }
            _ => {}
        }
    }

    fn start(&mut self, tag: Tag<'_>, range: Range<usize>) {
        match tag {
            Tag::Emphasis => self.mark.style.em += 1,
            Tag::Strong => self.mark.style.strong += 1,
            Tag::Strikethrough => self.mark.style.del += 1,
            Tag::Link {
                link_type: LinkType::WikiLink { .. } | LinkType::Email,
                ..
            }
            | Tag::Image { .. }
            | Tag::TableCell => {}
            Tag::Link { dest_url, .. } => {
                self.mark.link = Some(dest_url.replace(char::is_control, "").into())
            }
            Tag::Heading { level, .. } => {
                let last_line = self.source[range].trim_end().rsplit_once('\n');
                let underline = last_line.map(|(_, line)| line.trim().len());
                self.open(Kind::Heading {
                    level: level as usize,
                    underline,
                });
            }
            Tag::CodeBlock(kind) => {
                self.open(Kind::Code);
                // Chat programs allow code on the line of the opening fence.
                if let CodeBlockKind::Fenced(info) = kind
                    && super::actions::is_script(&info)
                {
                    self.content.push(&format!("{info}\n"), &self.mark);
                }
            }
            Tag::List(first) => self.lists.push(first),
            Tag::Item => {
                let number = self.lists.pop().flatten();
                self.lists.push(number.map(|number| number + 1));
                self.open(Kind::Item { number });
            }
            Tag::FootnoteDefinition(_) => self.open(Kind::Footnote),
            Tag::TableHead | Tag::TableRow => self.rows.push(Vec::new()),
            Tag::Paragraph if self.content.trimmed().text.is_empty() => {}
            _ => self.flush(),
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Emphasis => self.mark.style.em -= 1,
            TagEnd::Strong => self.mark.style.strong -= 1,
            TagEnd::Strikethrough => self.mark.style.del -= 1,
            TagEnd::Link => self.mark.link = None,
            TagEnd::Image => {}
            TagEnd::List(_) => {
                self.lists.pop();
            }
            TagEnd::TableCell => {
                if let Some(row) = self.rows.last_mut() {
                    row.push(take(&mut self.content));
                }
            }
            TagEnd::Table => {
                let rows = take(&mut self.rows);
                self.push(Kind::Table(rows));
            }
            _ => self.flush(),
        }
    }

    fn open(&mut self, kind: Kind) {
        self.flush();
        self.kind = Some(kind);
    }

    fn flush(&mut self) {
        let kind = self.kind.take().unwrap_or(Kind::Paragraph);
        if matches!(kind, Kind::Heading { .. }) || !self.content.trimmed().text.is_empty() {
            self.push(kind);
        }
        self.content = InlineBuf::default();
    }

    fn push(&mut self, kind: Kind) {
        let content = take(&mut self.content);
        let line = content.trimmed().marks.first().unwrap_or(&self.mark).line;
        self.blocks.push(Block {
            line,
            kind,
            content,
        });
    }
}
