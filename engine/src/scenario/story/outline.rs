//! Decides which headings are the title, cards or field names.

use super::fields::{Name, split_field_name};
use super::markdown::{Block, Kind};
use super::reader::hidden::is_setup;
use super::values::is_rule_list;

/// Removes and returns the title heading. Afterwards, every heading starts a card.
pub(super) fn take_title(blocks: &mut Vec<Block>, front_matter_title: &str) -> Option<Block> {
    let uses_hashes = blocks.iter().any(|block| {
        matches!(
            block.kind,
            Kind::Heading {
                level: 2..,
                underline: None
            }
        )
    });
    let mut has_field_headings = false;
    for index in 0..blocks.len() {
        let (block, next) = (&blocks[index], blocks.get(index + 1));
        let is_field = next.is_some_and(|next| is_field_heading(block, next, has_field_headings));
        has_field_headings |= is_field;
        if is_field || is_paragraph_above_separator(block, next, uses_hashes) {
            blocks[index].kind = Kind::Paragraph;
        }
    }
    title_index(blocks, front_matter_title).map(|index| blocks.remove(index))
}

/// Turns headings that name challenge fields, such as `## Hint`, into paragraphs so that they do
/// not start a card. The same goes for subheadings within a hint or explanation.
pub(super) fn with_challenge_fields(blocks: &[Block]) -> Vec<Block> {
    let mut result = blocks.to_vec();
    for (index, block) in blocks.iter().enumerate() {
        let Some(depth) = heading_level(&result[index]) else {
            continue;
        };
        let text = block.content.trimmed();
        let above_value = || {
            Some((
                Name::parse(text.text)?,
                blocks.get(index + 1)?.content.trimmed(),
            ))
        };
        let Some((name @ Name::Challenge(_), value)) =
            above_value().or_else(|| split_field_name(text))
        else {
            continue;
        };
        let below = blocks[index + 1..].iter();
        let length = below
            .take_while(|block| {
                name.is_spoiler() && heading_level(block).is_none_or(|level| level > depth)
            })
            .count();
        let section = index..=index + length;
        let has_setup = blocks[section.clone()]
            .windows(2)
            .any(|pair| is_setup(pair[1].content.trimmed(), pair[0].content.trimmed().text));
        if name.is_plausible_value(value) || (name.is_spoiler() && !has_setup) {
            for block in result[section]
                .iter_mut()
                .filter(|block| heading_level(block).is_some())
            {
                block.kind = Kind::Paragraph;
            }
        }
    }
    result
}

pub(super) fn heading_level(block: &Block) -> Option<usize> {
    match block.kind {
        Kind::Heading { level, .. } => Some(level),
        _ => None,
    }
}

/// Whether a heading is really a field, as in `## Settings` above the settings or `## Rules: M08`.
fn is_field_heading(block: &Block, next: &Block, has_others: bool) -> bool {
    let text = block.content.trimmed();
    let above_value = || Some((Name::parse(text.text)?, next.content.trimmed()));
    heading_level(block) > Some(1)
        && match above_value().or_else(|| split_field_name(text)) {
            Some((Name::Settings, value)) => {
                Name::Settings.is_plausible_value(value) || matches!(next.kind, Kind::Table(_))
            }
            Some((Name::Rules, value)) => is_rule_list(value.text),
            Some((name @ (Name::Source | Name::Level), value)) => {
                has_others && name.is_plausible_value(value)
            }
            _ => false,
        }
}

/// In Markdown, `---` directly below a paragraph makes it a heading. Authors often mean a separator.
fn is_paragraph_above_separator(block: &Block, next: Option<&Block>, uses_hashes: bool) -> bool {
    let Kind::Heading {
        level: 2,
        underline: Some(underline),
    } = block.kind
    else {
        return false;
    };
    let text = block.content.trimmed();
    let has_field = text
        .lines()
        .filter_map(split_field_name)
        .any(|(name, value)| name.is_plausible_value(value));
    let is_empty_card = next.is_none_or(|next| heading_level(next).is_some());
    let is_sentence = text.text.ends_with(['.', '。']);
    has_field
        || (uses_hashes && underline != text.text.chars().count() && (is_empty_card || is_sentence))
}

fn title_index(blocks: &[Block], front_matter_title: &str) -> Option<usize> {
    let headings = blocks
        .iter()
        .enumerate()
        .filter_map(|(index, block)| Some((index, heading_level(block)?)));
    let headings: Vec<_> = headings.collect();
    let (&(first, first_level), others) = headings.split_first()?;
    let is_outermost = !others.is_empty() && others.iter().all(|&(_, level)| level > first_level);
    if front_matter_title.is_empty() {
        let top = headings.iter().find(|&&(_, level)| level == 1);
        return top
            .map(|&(index, _)| index)
            .or(is_outermost.then_some(first));
    }
    // If front matter has the title, `#` may mark a section instead, as is usual with Pandoc.
    let repeats_title = blocks[first].content.trimmed().text == front_matter_title;
    (first_level == 1 && (repeats_title || is_outermost)).then_some(first)
}
