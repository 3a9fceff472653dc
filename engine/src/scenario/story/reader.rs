//! Classifies the Markdown blocks of a story as fields, actions or card content.

pub(super) mod hidden;
mod prose;

use super::actions;
use super::card::{Card, Formatted};
use super::cue::Cue;
use super::fields::{self, Name, Part, RawField, Region, Scope};
use super::inline::{Inline, InlineBuf};
use super::markdown::{Block, Kind};
use super::marks::MarkedCard;
use super::misspelled::Misspelled;
use super::mistyped;
use super::outline::heading_level;
use super::playback::{PlaybackLine, PlaybackSetting};
use super::problems::Problems;
use super::question::{Outcome, Question, Role};
use super::staging::CardLine;
use super::values::{is_url_key, starts_with_setting};
use crate::scenario::script::StoryAction;
use crate::scenario::script::trigger::Trigger;
use crate::scenario::script::verb::{Action, Verb};

/// The parts of a story, before its field values are parsed. Each `u32` is a source line number.
#[derive(Default)]
pub(super) struct Reader {
    pub(super) summary: String,
    pub(super) fields: Vec<RawField>,
    /// Lines that look like a misspelled field. They are errors if the story lacks that field.
    pub(super) near_misses: Vec<(u32, Name)>,
    /// Lines that resemble a challenge field, including correctly spelled ones.
    pub(super) misspelled: Vec<Misspelled>,
    pub(super) is_challenge: bool,
    pub(super) cards: Vec<Card>,
    pub(super) formatted: Vec<Formatted>,
    pub(super) cues: Vec<Cue>,
    pub(super) playback: Vec<CardLine>,
    pub(super) questions: Vec<Question>,
    /// Warnings, which unlike `problems` leave the story valid.
    pub(super) advice: Problems,
    pub(super) actions: Vec<(u32, StoryAction)>,
    pub(super) buttons: Vec<(u32, Action)>,
    pub(super) problems: Problems,
    section: Section,
}

/// The state of the header or card being read.
#[derive(Default)]
struct Section {
    role: Role,
    /// The number and value of each `Outcome:` line.
    outcome_lines: Vec<(u32, String)>,
    first_action: usize,
    has_code_block: bool,
    hidden: Option<hidden::Hidden>,
    first_answer_line: Option<u32>,
}

impl Reader {
    pub(super) fn read(
        blocks: &[Block],
        is_challenge: bool,
        fields: Vec<RawField>,
        problems: Problems,
    ) -> Self {
        let mut reader = Self {
            fields,
            problems,
            is_challenge,
            ..Self::default()
        };
        let mut sections = blocks
            .chunk_by(|_, next| heading_level(next).is_none())
            .peekable();
        while let Some(blocks) = sections.next() {
            let is_card = heading_level(&blocks[0]).is_some();
            let next = sections.peek().copied().unwrap_or_default();
            reader.section = Section {
                role: match is_card && !is_challenge {
                    true => reader.section.role.of_next(blocks, next),
                    false => Role::Plain,
                },
                first_action: reader.actions.len(),
                has_code_block: blocks.iter().any(|block| matches!(block.kind, Kind::Code)),
                ..Section::default()
            };
            if is_card {
                reader.read_card(&blocks[0], &blocks[1..], sections.peek().is_none());
            } else {
                reader.read_blocks(blocks, reader.scope(Region::Header));
            }
        }
        for field in &mut reader.fields {
            if field.name.is_spoiler() {
                field.values.retain(|value| !value.is_empty());
            }
        }
        reader
    }

    /// Parses the first field with this name.
    pub(super) fn first_value<T>(&self, name: Name, parse: fn(&str) -> Option<T>) -> Option<T> {
        let mut fields = self.fields.iter().filter(|field| field.name == name);
        fields.find_map(|field| parse(&field.values.join(", ")))
    }

    /// The text of each write that the script or a button sends.
    pub(super) fn writes(&self) -> Vec<String> {
        let script = self.actions.iter().map(|(_, step)| step.action);
        let actions = script.chain(self.buttons.iter().map(|&(_, action)| action));
        let mut texts: Vec<String> = actions.filter_map(sent_text).collect();
        texts.sort_unstable();
        texts.dedup();
        texts
    }

    fn scope(&self, region: Region) -> Scope {
        Scope {
            region,
            is_challenge: self.is_challenge,
        }
    }

    fn find_misspelled(&mut self, text: Inline<'_>) {
        if self.is_challenge {
            let lines = text.lines().filter(|line| line.style().del == 0);
            self.misspelled
                .extend(lines.filter_map(|line| Misspelled::find(line.line(), line.text)));
        }
    }

    fn find_mistyped(&mut self, paragraph: Inline<'_>, scope: Scope) {
        for (index, line) in paragraph.lines().enumerate() {
            let is_wrapped = index > 0 && line.text.starts_with(char::is_lowercase);
            if !is_wrapped && let Some(problem) = mistyped::find(line, scope) {
                self.advice
                    .add(line.line(), problem.found, problem.expected);
            }
        }
    }

    fn read_card(&mut self, heading: &Block, blocks: &[Block], is_last: bool) {
        let title = self.format(self.cards.len() + 1, heading.content.trimmed());
        self.cards.push(Card {
            line: heading.line,
            title,
            ..Card::default()
        });
        self.find_misspelled(heading.content.trimmed());
        let scope = self.scope(Region::Card);
        let starts_footer = |block: &Block| {
            let field = fields::split_field_name(block.content.trimmed());
            matches!(block.kind, Kind::Rule)
                || field.is_some_and(|(name, value)| scope.allows(name, value))
        };
        let footer = blocks.iter().position(starts_footer).filter(|_| is_last);
        let (body, footer) = blocks.split_at(footer.unwrap_or(blocks.len()));
        self.read_blocks(body, scope);
        self.read_blocks(footer, self.scope(Region::Footer));
        match self.section.role {
            Role::Plain => self.finish_card(),
            Role::Question => {
                self.finish_card();
                self.questions.push(Question {
                    card: self.cards.len(),
                    ..Question::default()
                });
            }
            Role::Outcome => self.finish_outcome(),
        }
    }

    /// Moves the card that was just read from the story's sequence to its question.
    fn finish_outcome(&mut self) {
        let number = self.cards.len();
        let (Some(mut card), Some(question)) = (self.cards.pop(), self.questions.last_mut()) else {
            return;
        };
        if self.actions.drain(self.section.first_action..).count() > 0 {
            let expected = "a button, [label](action), or the action in the next card";
            self.problems
                .add(card.line, "an action in an outcome", expected);
        }
        let mut directives = self.cues.extract_if(.., |it| it.card == number).count();
        let (mut subject, mut pauses) = (String::new(), false);
        let mut marked = MarkedCard {
            card: question.card,
            ..MarkedCard::default()
        };
        for line in self.playback.extract_if(.., |it| it.card == number) {
            line.content.mark(&mut marked);
            match line.content {
                PlaybackLine::Subject(value, _) => subject = value,
                PlaybackLine::Marks(_) => {}
                PlaybackLine::Setting(PlaybackSetting::Pause(value)) => pauses = value,
                _ => directives += 1,
            }
        }
        if directives + card.answers.drain(..).count() > 0 {
            let found = "a quiz, or a line such as \"Show:\", in an outcome";
            let expected = "only Subject:, Marks:, Pause:, text and buttons; the waiting card's lines still apply";
            self.problems.add(card.line, found, expected);
        }
        let formatted = self.formatted.extract_if(.., |it| it.card == number);
        question.outcomes.push(Outcome {
            card,
            formatted: formatted.collect(),
            subject,
            marked,
            pauses,
            lines: std::mem::take(&mut self.section.outcome_lines),
        });
    }

    fn finish_card(&mut self) {
        let is_first = self.cards.len() == 1;
        let Some(card) = self.cards.last_mut() else {
            return;
        };
        let Section {
            first_action,
            first_answer_line,
            ..
        } = self.section;
        card.after_actions = self.actions.len();
        if let Some(line) = first_answer_line
            && !card.answers.iter().any(|answer| answer.is_right)
        {
            self.problems.add(
                line,
                "a quiz with no right answer",
                "[x] before at least one answer",
            );
        }
        if let Some(&(line, action)) = self
            .actions
            .get(first_action)
            .filter(|_| !is_first && first_action > 0)
            && action.trigger == Trigger::After(0)
            && !matches!(action.action.verb, Verb::Expect(..) | Verb::Never(..))
        {
            let found = format!("{action} runs in the same tick as the previous card");
            self.problems
                .add(line, found, "a delay of at least one tick, such as a1");
        }
    }

    fn read_blocks(&mut self, mut blocks: &[Block], scope: Scope) {
        while let Some((block, rest)) = blocks.split_first() {
            blocks = rest;
            let content = block.content.trimmed();
            match &block.kind {
                Kind::Rule | Kind::Heading { .. } => self.section.hidden = None,
                Kind::Table(rows) => self.read_table(rows, scope),
                Kind::Footnote => {
                    let hidden = self.section.hidden;
                    self.add_field(block.line, Name::Source, content);
                    self.section.hidden = hidden;
                }
                Kind::Code
                    if fields::split_field_name(content).is_none()
                        && prose::parse_answer(content).is_none() =>
                {
                    if !self.continue_hidden(&block.kind, content) {
                        content.lines().for_each(|line| self.read_actions(line));
                    }
                }
                _ => {
                    self.read_paragraph(block, rest.first(), scope);
                    blocks = &rest[self.read_values_below(rest, scope)..];
                }
            }
        }
    }

    fn read_paragraph(&mut self, block: &Block, next: Option<&Block>, scope: Scope) {
        let content = block.content.trimmed();
        self.find_misspelled(content);
        self.find_mistyped(content, scope);
        if let (Some(name), Some(next)) = (Name::parse(content.text), next) {
            let value = strip_definition_colon(next.content.trimmed());
            let is_table = name == Name::Settings && matches!(next.kind, Kind::Table(_));
            if is_table
                || ((name.is_spoiler() || name.is_plausible_value(value))
                    && scope.allows(name, value))
            {
                return self.add_field(block.line, name, content.tail(""));
            }
        }
        let mut number = if let Kind::Item { number } = block.kind {
            number
        } else {
            None
        };
        for part in fields::split(content, scope) {
            match part {
                Part::Field { line, name, value } => self.add_field(line, name, value),
                Part::Prose(text) if self.continue_hidden(&block.kind, text) => {}
                Part::Prose(text) => self.read_prose(text, number.take()),
            }
        }
    }

    /// Fills an empty last field from the blocks below it. Returns the number of blocks consumed.
    fn read_values_below(&mut self, blocks: &[Block], scope: Scope) -> usize {
        let Some(mut field) = self.fields.pop_if(|field| field.values.is_empty()) else {
            return 0;
        };
        let name = field.name;
        for block in blocks {
            let value = strip_definition_colon(block.content.trimmed());
            let is_value = match block.kind {
                Kind::Item { .. } => true,
                Kind::Code => field.values.is_empty(),
                Kind::Paragraph => {
                    name.is_plausible_value(value)
                        && (field.values.is_empty() || value.text.starts_with('•'))
                }
                _ => false,
            };
            if !is_value
                || fields::split_field_name(value)
                    .is_some_and(|(name, value)| scope.allows(name, value))
            {
                break;
            }
            field.values.push(name.value(value));
        }
        let used = field.values.len();
        if used > 0 {
            self.fields.push(field);
        }
        used
    }

    /// Reads story fields from a table's rows or columns. Other rows are treated as prose.
    fn read_table(&mut self, rows: &[Vec<InlineBuf>], scope: Scope) {
        let name_of = |label: &InlineBuf, value: &InlineBuf| {
            Name::parse(label.trimmed().text).filter(|&name| scope.allows(name, value.trimmed()))
        };
        if let [labels, values] = rows
            && labels
                .iter()
                .zip(values)
                .filter_map(|(label, value)| name_of(label, value))
                .count()
                > 1
        {
            let transposed = labels
                .iter()
                .zip(values)
                .map(|(label, value)| vec![label.clone(), value.clone()]);
            return self.read_rows(&transposed.collect::<Vec<_>>(), scope);
        }
        self.read_rows(rows, scope);
    }

    fn read_rows(&mut self, rows: &[Vec<InlineBuf>], scope: Scope) {
        let field_of = |row: &[InlineBuf]| {
            let (label, value) = (row.first()?.trimmed(), row.get(1)?.trimmed());
            let (name, value) = if scope.region != Region::Card && is_url_key(label.text) {
                (Name::Settings, format!("{}={}", label.text, value.text))
            } else {
                let name = Name::parse(label.text).filter(|&name| scope.allows(name, value))?;
                (name, name.value(value))
            };
            Some(RawField {
                line: label.line(),
                name,
                values: vec![value],
            })
        };
        let has_fields = rows.iter().any(|row| field_of(row).is_some());
        let first_field = self.fields.len();
        for (index, row) in rows.iter().enumerate() {
            let is_column_title = |field: &RawField| {
                index == 0 && field.name == Name::Settings && !starts_with_setting(&field.values[0])
            };
            let mut text = InlineBuf::default();
            for cell in row.iter().map(InlineBuf::trimmed) {
                if !cell.text.is_empty() {
                    text.append(" | ", cell);
                }
            }
            if field_of(row).is_none() && (index > 0 || !has_fields) {
                self.find_misspelled(text.trimmed());
            }
            match (
                field_of(row).filter(|field| !is_column_title(field)),
                self.fields[first_field..].last_mut(),
            ) {
                (Some(field), _) if field.name.is_spoiler() => {
                    self.start_hidden(field.line, field.name, row[1].trimmed());
                }
                (Some(field), Some(last)) if last.name == field.name => {
                    last.values.extend(field.values)
                }
                (Some(field), _) => self.fields.push(field),
                (None, _) if index == 0 && has_fields => {}
                (None, _) => {
                    if has_fields || !self.continue_hidden(&Kind::Paragraph, text.trimmed()) {
                        self.read_prose(text.trimmed(), None);
                    }
                }
            }
        }
        if has_fields {
            self.section.hidden = None;
        }
    }

    fn add_field(&mut self, line: u32, name: Name, value: Inline<'_>) {
        self.fields.pop_if(|field| field.values.is_empty());
        if name.is_spoiler() {
            return self.start_hidden(line, name, value);
        }
        self.section.hidden = None;
        let values = Some(name.value(value)).filter(|value| !value.is_empty());
        self.fields.push(RawField {
            line,
            name,
            values: values.into_iter().collect(),
        });
    }

    fn read_actions(&mut self, text: Inline<'_>) {
        let line = text.line();
        if text.text.starts_with("## ") {
            return self.problems.add(
                line,
                "a heading inside a code block",
                "a closing ``` above it, and no indentation",
            );
        }
        for word in actions::split_actions(&text.with_links(|_| false)) {
            if self.problems.is_full() {
                return;
            }
            let begins_card =
                self.cards.is_empty() || self.section.first_action == self.actions.len();
            let action = self
                .problems
                .check(line, actions::parse(&word, begins_card));
            self.actions.extend(action.map(|action| (line, action)));
        }
    }

    /// Records any formatting, and returns the plain text.
    pub(super) fn format(&mut self, card: usize, text: Inline<'_>) -> String {
        let spans = text.spans();
        if spans
            .iter()
            .any(|span| !span.styles.is_empty() || span.url.is_some())
        {
            self.formatted.push(Formatted { card, spans });
        }
        text.to_single_line()
    }
}

pub(super) fn sent_text(action: Action) -> Option<String> {
    match action.verb {
        Verb::Send(_, text) => Some(text.as_str().to_owned()),
        _ => None,
    }
}

/// Strips the colon that starts a value in a Pandoc definition list.
fn strip_definition_colon(text: Inline<'_>) -> Inline<'_> {
    text.tail(text.text.trim_start_matches(':')).trim()
}
