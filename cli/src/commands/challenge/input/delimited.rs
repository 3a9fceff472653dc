//! Reads CSV and TSV, and detects the separator.

use std::collections::BTreeMap;

use engine::error::InputError;

use super::answer::has_share_url;
use super::table::{CELLS_MAX, ROWS_MAX, Row, Table};
use super::{Source, too_large, too_many_submissions};

/// In order of preference: a name often contains a comma, and rarely a tab.
const SEPARATORS: [u8; 3] = *b"\t;,";
/// Placeholder for the `;` of an HTML entity, so that it is not parsed as a field separator.
const ENTITY_END: &str = "\u{fdd0}";
/// Sentinel appended as the last record. If it ends up inside a cell, a quote was never closed.
const END: &str = "\u{fdd1}";

/// Returns `None` if the text is a free-form list and not a table.
pub(super) fn read(given: &str, text: &str) -> Result<Option<Table>, InputError> {
    let (first, rest) = text.split_once('\n').unwrap_or((text, ""));
    let declared = match first.trim_start_matches('"').as_bytes() {
        [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', separator, ..] if separator.is_ascii() => {
            Some(*separator)
        }
        _ => None,
    };
    let text = match declared {
        Some(_) => format!("\n{rest}\n{END}"),
        None => format!("{text}\n{END}"),
    };
    let text = with_masked_entities(&text);
    let mut best: Option<(usize, u8, Vec<Row>)> = None;
    let mut first_error = None;
    for separator in declared.map_or(SEPARATORS.to_vec(), |separator| vec![separator]) {
        let rows = match parse(given, &text, separator, declared.is_some()) {
            Ok(rows) => rows,
            Err(error) => {
                first_error.get_or_insert(error);
                continue;
            }
        };
        let score = separator_score(&rows).max(usize::from(declared.is_some()));
        if score > best.as_ref().map_or(0, |best| best.0) {
            best = Some((score, separator, rows));
        }
    }
    let Some((_, separator, rows)) = best else {
        return first_error.map_or(Ok(None), Err);
    };
    let source = Source {
        label: Some(given.to_owned()),
        separator: Some(separator),
        ..Source::default()
    };
    Ok(Some(Table { source, rows }))
}

fn with_masked_entities(text: &str) -> String {
    let mut masked = String::with_capacity(text.len());
    for piece in text.split_inclusive(';') {
        let body = piece.strip_suffix(';').unwrap_or_default();
        let name = match body.rsplit_once('&') {
            Some((_, name)) => name,
            None if masked.ends_with(ENTITY_END) && body == "amp" => body,
            None => "",
        };
        let is_number = |digits: &str| digits.parse::<u32>().is_ok();
        if ["amp", "nbsp", "lt", "gt", "quot"].contains(&name)
            || name.strip_prefix('#').is_some_and(is_number)
        {
            masked.extend([body, ENTITY_END]);
        } else {
            masked.push_str(piece);
        }
    }
    masked
}

/// Returns the records that are not empty.
fn parse(
    given: &str,
    text: &str,
    separator: u8,
    is_declared: bool,
) -> Result<Vec<Row>, InputError> {
    if text.bytes().filter(|&byte| byte == separator).count() > CELLS_MAX {
        return Err(too_large(given, format!("more than {CELLS_MAX} cells")));
    }
    let mut reader = csv::ReaderBuilder::new()
        .delimiter(separator)
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes());
    let mut rows: Vec<Row> = Vec::new();
    let mut record = csv::StringRecord::new();
    while reader
        .read_record(&mut record)
        .map_err(|error| super::unreadable(given, error))?
    {
        // The reader's position precedes any blank lines that it skipped.
        let start = record
            .position()
            .cloned()
            .unwrap_or_else(csv::Position::new);
        let ahead = text.as_bytes()[start.byte() as usize..].iter();
        let line = start.line() as usize + ahead.take_while(|&&byte| byte == b'\n').count();
        if record.as_slice() == END {
            break;
        }
        let is_open = record.as_slice().ends_with(END);
        // If no cell spans lines, fall back to reading the text as a plain list.
        if is_open && !is_declared && !rows.iter().any(Row::is_multiline) {
            return Ok(Vec::new());
        }
        // The reader lets any later quote close a stray one, which puts the rows between them into one cell.
        let raw = &text[start.byte() as usize..reader.position().byte() as usize];
        let is_stray = |cell: &str| {
            cell.contains('\n') && !raw.contains(&format!("\"{}\"", cell.replace('"', "\"\"")))
        };
        if is_open || record.iter().any(is_stray) {
            let found = "a quote that is never closed";
            return Err(InputError::new(
                format!("{given}:{line}"),
                found,
                "the complete file",
            ));
        }
        if record.as_slice().contains(char::is_alphanumeric) {
            let cells = record.iter().map(|cell| cell.replace(ENTITY_END, ";"));
            rows.push(Row {
                unread_formula: None,
                line,
                cells: cells.collect(),
            });
        }
        if rows.len() > ROWS_MAX {
            return Err(too_many_submissions(given));
        }
    }
    Ok(rows)
}

/// Scores how well a separator split the rows: 0 unless it split most rows with a URL, or else a header.
fn separator_score(rows: &[Row]) -> usize {
    let mut widths = BTreeMap::new();
    let (mut answers, mut split, mut clean) = (0, 0, 0);
    for row in rows {
        let Some(answer) = row.cells.iter().find(|cell| has_share_url(cell)) else {
            continue;
        };
        *widths.entry(row.cells.len()).or_insert(0) += 1;
        answers += 1;
        split += usize::from(row.cells.len() > 1);
        clean += usize::from(!answer.trim().contains([' ', ',', ';', '\t', '"']));
    }
    let usual = widths.iter().max_by_key(|&(_, count)| count);
    let usual = usual.map_or(0, |(&width, _)| width);
    if answers == 0 {
        return usize::from(rows.iter().any(Row::has_titles));
    }
    if 2 * split <= answers {
        // Treat a single column as CSV only if a quoted cell with a URL spans several lines.
        let is_quoted = |row: &Row| row.is_multiline() && has_share_url(&row.cells[0]);
        return usize::from(
            rows.iter().all(|row| row.cells.len() == 1) && rows.iter().any(is_quoted),
        );
    }
    1 + clean + rows.iter().filter(|row| row.cells.len() == usual).count()
}
