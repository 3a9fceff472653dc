//! Writes the gradebook: an Excel-compatible CSV of the input's columns plus the grades.

use std::sync::Arc;

use engine::error::InputError;
use engine::scenario::challenge::Unit;

use super::grade::Grade;
use super::input::{Submission, extension};
use crate::files;

/// Cells are truncated to this size, because Excel spills longer ones into the next row.
const CELL_BYTES_MAX: usize = 32_000;

/// Extensions under which a CSV file would not open.
const WORKBOOKS: [&str; 7] = ["xlsx", "xlsm", "xlsb", "xls", "ods", "fods", "numbers"];

const LESSON_TITLES: [&str; 3] = ["show me", "fix", "fix is right"];

/// Refuses a path that is not a file, or that is one of the inputs.
pub(super) fn check_path(path: &str, inputs: &[&str]) -> Result<(), InputError> {
    let refused = |found| InputError::new("--gradebook", found, "the name of a new .csv file");
    files::size(path).map_err(refused)?;
    let target = std::fs::canonicalize(path).ok();
    if target.is_some()
        && inputs
            .iter()
            .any(|input| std::fs::canonicalize(input).ok() == target)
    {
        return Err(refused(format!("{path} is also an input")));
    }
    if path == "-" || WORKBOOKS.contains(&extension(path).as_str()) {
        return Err(refused(path.to_owned()));
    }
    Ok(())
}

pub(super) fn write(
    path: &str,
    unit: Unit,
    is_lesson: bool,
    submissions: &[Submission],
    grades: &[Grade],
) -> Result<(), InputError> {
    let failed = |error: &dyn std::error::Error| {
        InputError::new("--gradebook", format!("{path}: {error}"), "a writable file")
    };
    // Merge the columns of all input files by title.
    let mut titles: Vec<String> = Vec::new();
    let mut layouts = Vec::new();
    for rows in submissions.chunk_by(|a, b| Arc::ptr_eq(&a.source, &b.source)) {
        let own = &rows[0].source.titles;
        let width = rows
            .iter()
            .map(|row| row.cells.len())
            .fold(own.len(), usize::max);
        let mut layout: Vec<usize> = Vec::new();
        for column in 0..width {
            let title = own
                .get(column)
                .cloned()
                .unwrap_or_else(|| format!("column {}", column + 1));
            let shared = (0..titles.len()).find(|at| titles[*at] == title && !layout.contains(at));
            layout.push(shared.unwrap_or(titles.len()));
            titles.extend(shared.is_none().then_some(title));
        }
        layouts.extend(std::iter::repeat_n(Arc::new(layout), rows.len()));
    }
    let has_semicolons = submissions.iter().any(|row| row.source.has_semicolons);
    // Excel needs the byte order mark to detect UTF-8, and ignores it after a `sep=` line.
    let mut writer = csv::WriterBuilder::new()
        .delimiter(if has_semicolons { b';' } else { b',' })
        .quote_style(csv::QuoteStyle::NonNumeric)
        .terminator(csv::Terminator::CRLF)
        .from_writer("\u{feff}".as_bytes().to_vec());
    let used = match unit {
        Unit::Action => "actions used",
        Unit::Link => "links used",
    };
    let added = [
        "outcome",
        used,
        "reason",
        "resubmission",
        "identical solution",
    ];
    let lesson_columns = if is_lesson { LESSON_TITLES.len() } else { 0 };
    let header = titles
        .iter()
        .map(String::as_str)
        .chain(added)
        .chain(LESSON_TITLES.into_iter().take(lesson_columns));
    writer
        .write_record(header.map(escape_cell))
        .map_err(|error| failed(&error))?;
    for ((submission, grade), layout) in submissions.iter().zip(grades).zip(layouts) {
        let mut cells = vec![""; titles.len()];
        for (cell, &column) in submission.cells.iter().zip(layout.iter()) {
            cells[column] = cell;
        }
        let added = [
            Some(grade.outcome()),
            grade
                .ruling
                .as_ref()
                .map(|ruling| ruling.used().to_string()),
            Some(grade.reason.clone()),
            grade
                .resubmission
                .map(|(position, count)| format!("{position} of {count}")),
            grade
                .identical_group
                .map(|number| format!("group {number}")),
        ];
        cells.extend(added.iter().map(|cell| cell.as_deref().unwrap_or_default()));
        cells.extend(&lesson_cells(grade)[..lesson_columns]);
        writer
            .write_record(cells.into_iter().map(escape_cell))
            .map_err(|error| failed(&error))?;
    }
    let bytes = writer.into_inner().map_err(|error| failed(&error))?;
    std::fs::write(path, bytes).map_err(|error| failed(&error))
}

fn lesson_cells(grade: &Grade) -> [&str; LESSON_TITLES.len()] {
    let yes_or_no = |is_true| if is_true { "yes" } else { "no" };
    let fix = grade.fix.as_ref();
    [
        if grade.is_solved() {
            yes_or_no(grade.is_show_me)
        } else {
            ""
        },
        fix.map_or("", |it| &it.text),
        fix.map_or("", |it| yes_or_no(it.is_right)),
    ]
}

/// Puts an apostrophe wherever a spreadsheet would start a formula. A file that is opened with
/// another separator loses its quoting, so a cell can also start after any separator in the text.
fn escape_cell(cell: &str) -> String {
    let kept = &cell[..cell.floor_char_boundary(CELL_BYTES_MAX)];
    let mut escaped = String::new();
    for (index, part) in kept
        .split_inclusive([',', ';', '\t', '\r', '\n'])
        .enumerate()
    {
        let is_formula = (index == 0 && part.starts_with(['\t', '\r']))
            || part
                .trim_start_matches(|c: char| c.is_whitespace() || c == '"')
                .starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
        escaped.extend([if is_formula { "'" } else { "" }, part]);
    }
    escaped + if kept.len() < cell.len() { "…" } else { "" }
}
