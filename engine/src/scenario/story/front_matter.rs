//! Parses a story's YAML, TOML or JSON front matter, ignoring keys meant for site generators.

use toml::de::{DeTable, DeValue};
use yaml_rust2::parser::{Event, Parser};

use super::fields::{Name, RawField};
use super::misspelled::Misspelled;
use super::problems::{LineIndex, Problems};
use super::values::is_url_key;
use crate::scenario::problem::excerpt_for_error;

#[derive(Clone, Default)]
pub(super) struct FrontMatter {
    pub(super) title: String,
    pub(super) description: String,
    pub(super) fields: Vec<RawField>,
    /// Unknown keys that resemble challenge fields.
    pub(super) misspelled: Vec<Misspelled>,
}

/// A scalar and the keys that lead to it.
struct Entry {
    line: u32,
    path: Vec<String>,
    /// `None` for a YAML alias. Aliases are never expanded, since they can grow exponentially.
    value: Option<String>,
}

/// Maximum nesting of front matter keys. The deepest one used is like `params.settings.clients`.
const DEPTH_MAX: usize = 3;

/// Returns the front matter, and the text with blank lines in its place.
pub(super) fn split(text: &str, problems: &mut Problems) -> (FrontMatter, String) {
    let mut front = FrontMatter::default();
    let Some((opener, source, body)) = find(text) else {
        return (front, text.to_owned());
    };
    let entries = match opener {
        "+++" => toml_entries(&source.replacen(opener, "", 1)),
        "{" => yaml_entries(&format!("{source}}}")),
        _ => yaml_entries(&source.lines().map(quote_loose_value).collect::<String>()),
    };
    match entries {
        Ok(entries) => entries.iter().for_each(|entry| front.add(entry, problems)),
        Err((line, cause)) => {
            let format = if opener == "+++" {
                "TOML"
            } else {
                "YAML or JSON"
            };
            problems.add(
                line,
                format!("invalid front matter: {cause}"),
                format!("valid {format}"),
            );
        }
    }
    // Without a topic or level, the tags are probably for a blog or Obsidian, so ignore them.
    if !front
        .fields
        .iter()
        .any(|field| matches!(field.name, Name::Topic | Name::Shelf | Name::Level))
    {
        front.fields.retain(|field| field.name != Name::Tags);
    }
    (front, "\n".repeat(source.matches('\n').count()) + body)
}

/// Returns the front matter's opening delimiter, the text up to its end, and the remaining text.
fn find(text: &str) -> Option<(&str, &str, &str)> {
    let (opener, rest) = text.trim_start().split_once('\n')?;
    let closers: &[&str] = match opener {
        "---" => &["\n---\n", "\n...\n"],
        "+++" => &["\n+++\n"],
        "{" => &["\n}\n"],
        _ => return None,
    };
    let start = text.len() - rest.len() - 1;
    let end = start
        + closers
            .iter()
            .filter_map(|closer| text[start..].find(closer))
            .min()?
        + 1;
    let (inside, body) = (&text[start..end], &text[end + opener.len()..]);
    // A leading `---` may be a horizontal rule; the `# Title` after it is not a YAML comment.
    let has_other_title = body.contains("\n# ")
        || body.contains("\n==")
        || inside.to_lowercase().contains("\ntitle:");
    let is_rule =
        opener == "---" && (inside.contains("\n# ") || inside.contains("\n==")) && !has_other_title;
    (!is_rule).then_some((opener, &text[..end], body))
}

/// Quotes values such as `title: Failover: the primary crashes` and `source: Iggy #3824`. YAML
/// would reject the first and truncate the second.
fn quote_loose_value(line: &str) -> String {
    if line.starts_with(char::is_alphabetic)
        && let Some((key, value)) = line.split_once(": ")
    {
        let value = value.trim();
        let mut parts = value.split(" #");
        let has_colon = parts.next().is_some_and(|text| text.contains(": "));
        let has_number = parts
            .next()
            .is_some_and(|text| text.starts_with(char::is_numeric));
        let is_markdown =
            value.starts_with('`') || (value.starts_with('[') && value.ends_with(')'));
        if is_markdown || (value.starts_with(char::is_alphanumeric) && (has_colon || has_number)) {
            return format!("{key}: '{}'\n", value.replace('\'', "''"));
        }
    }
    format!("{line}\n")
}

fn yaml_entries(source: &str) -> Result<Vec<Entry>, (u32, String)> {
    enum Open {
        Sequence,
        AwaitingKey,
        ValueOf(String),
    }
    let line_of = |line: usize| u32::try_from(line).unwrap_or(u32::MAX);
    let mut parser = Parser::new_from_str(source);
    let mut stack = Vec::new();
    let mut entries = Vec::new();
    loop {
        let next = parser.next_token();
        let (event, marker) =
            next.map_err(|error| (line_of(error.marker().line()), error.info().to_owned()))?;
        let line = line_of(marker.line());
        let value = match event {
            Event::StreamEnd => return Ok(entries),
            Event::MappingStart(..) => {
                stack.push(Open::AwaitingKey);
                continue;
            }
            Event::SequenceStart(..) => {
                stack.push(Open::Sequence);
                continue;
            }
            Event::MappingEnd | Event::SequenceEnd => {
                stack.pop();
                Some(String::new())
            }
            Event::Scalar(text, ..) if text == "~" || text == "null" => Some(String::new()),
            Event::Scalar(text, ..) if stack.is_empty() && !text.is_empty() => {
                return Err((
                    line,
                    format!("{} is not \"key: value\"", excerpt_for_error(&text)),
                ));
            }
            Event::Scalar(text, ..) => Some(text),
            Event::Alias(_) => None,
            _ => continue,
        };
        if let Some(open @ Open::AwaitingKey) = stack.last_mut() {
            *open = Open::ValueOf(excerpt_for_error(&value.unwrap_or_default()));
            continue;
        }
        let keys = stack
            .iter()
            .take(2 * DEPTH_MAX)
            .filter_map(|open| match open {
                Open::ValueOf(key) => Some(key.clone()),
                _ => None,
            });
        entries.push(Entry {
            line,
            path: keys.collect(),
            value,
        });
        if let Some(open @ Open::ValueOf(_)) = stack.last_mut() {
            *open = Open::AwaitingKey;
        }
    }
}

fn toml_entries(source: &str) -> Result<Vec<Entry>, (u32, String)> {
    let lines = LineIndex::new(source);
    let table = DeTable::parse(source).map_err(|error| {
        (
            lines.line(error.span().map_or(0, |span| span.start)),
            error.message().to_owned(),
        )
    })?;
    let root = table.get_ref().iter();
    let mut pending: Vec<_> = root
        .map(|(key, value)| (vec![excerpt_for_error(key.get_ref())], value))
        .collect();
    let mut scalars = Vec::new();
    while let Some((path, value)) = pending.pop() {
        match value.get_ref() {
            DeValue::Array(items) => pending.extend(items.iter().map(|item| (path.clone(), item))),
            DeValue::Table(_) if path.len() > DEPTH_MAX => {}
            DeValue::Table(table) => pending.extend(table.iter().map(|(key, value)| {
                (
                    [&path[..], &[excerpt_for_error(key.get_ref())]].concat(),
                    value,
                )
            })),
            scalar => scalars.push((
                value.span().start,
                path,
                scalar.as_str().unwrap_or(&source[value.span()]),
            )),
        }
    }
    scalars.sort_by_key(|&(offset, ..)| offset);
    let entries = scalars.into_iter().map(|(offset, path, text)| Entry {
        line: lines.line(offset),
        path,
        value: Some(text.to_owned()),
    });
    Ok(entries.collect())
}

impl FrontMatter {
    fn add(&mut self, entry: &Entry, problems: &mut Problems) {
        // Hugo keeps custom keys under `params`, and Zola under `extra`.
        let mut path = entry
            .path
            .iter()
            .map(|key| key.to_lowercase())
            .skip_while(|key| ["params", "extra", "story", "challenge"].contains(&key.as_str()));
        let (Some(key), inner) = (path.next(), path.next()) else {
            return;
        };
        let name = Name::parse(&key.replace(['_', '-'], " "));
        let Some(value) = &entry.value else {
            if name.is_some() || key == "title" || key == "<<" {
                problems.add(entry.line, "a YAML alias", "the value itself");
            }
            return;
        };
        let value = value
            .replace(char::is_control, " ")
            .replace('`', "")
            .trim()
            .to_owned();
        match (name, inner) {
            _ if value.is_empty() => {}
            (Some(Name::Settings), Some(inner)) => {
                self.push(entry.line, Name::Settings, format!("{inner}={value}"))
            }
            (Some(name), _) => self.push(entry.line, name, value),
            (None, None) if key == "title" => self.title = value,
            (None, None)
                if ["description", "summary", "subtitle", "abstract"].contains(&key.as_str()) =>
            {
                self.description = value
            }
            (None, inner) => {
                let field = format!("{}: {value}", inner.as_ref().unwrap_or(&key));
                let is_taxonomy = ["categories", "category", "keywords", "slug"].contains(&&*key);
                self.misspelled
                    .extend(Misspelled::find(entry.line, &field).filter(|_| !is_taxonomy));
                let is_number = value.starts_with(char::is_numeric);
                let is_pair = value
                    .split_once('=')
                    .is_some_and(|(key, _)| is_url_key(key));
                if is_pair
                    || ["faults", "mutations"].contains(&key.as_str())
                    || (is_number && is_url_key(inner.as_ref().unwrap_or(&key)))
                {
                    problems.add(
                        entry.line,
                        format!("a cluster setting in the key {key:?}"),
                        "it under the key \"settings\"",
                    );
                }
            }
        }
    }

    fn push(&mut self, line: u32, name: Name, value: String) {
        match self.fields.last_mut() {
            Some(field) if field.name == name => field.values.push(value),
            _ => self.fields.push(RawField {
                line,
                name,
                values: vec![value],
            }),
        }
    }
}
