//! Writes the gradebook: an Excel-compatible CSV of the input's columns plus the grades.
//!
//! Teachers add their marks to it, so an existing file is replaced only if it is exactly as it was written.

use std::sync::Arc;

use engine::digest::checksum_bytes;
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
/// The last column. Releases up to 0.1.11 did not write it.
const CHECKSUM_TITLE: &str = "checksum";
/// The outcomes that those releases wrote.
const OUTCOMES_WITHOUT_CHECKSUM: &str = "solved no-actions not-reached out-of-time over-budget forbidden-tool \
    changed-setup invalid-challenge unreadable other-epoch";
/// Above the size of a gradebook for the largest input.
const FILE_BYTES_MAX: u64 = 256 << 20;

fn grade_titles(unit: Unit, is_lesson: bool) -> Vec<&'static str> {
    let used = match unit {
        Unit::Action => "actions used",
        Unit::Link => "links used",
    };
    let mut titles = vec![
        "outcome",
        used,
        "reason",
        "resubmission",
        "identical solution",
    ];
    if is_lesson {
        titles.extend(LESSON_TITLES);
    }
    titles
}

/// Refuses a path under which a CSV file would not open, or whose file holds anything but an unedited gradebook.
pub(super) fn check_path(path: &str) -> Result<(), InputError> {
    let refused = |found| InputError::new("--gradebook", found, "the name of a new .csv file");
    if path == "-" || WORKBOOKS.contains(&extension(path).as_str()) {
        return Err(refused(path.to_owned()));
    }
    let is_replaceable = match files::size(path).map_err(refused)? {
        None | Some(0) => true,
        Some(size) if size > FILE_BYTES_MAX => false,
        Some(_) => {
            let bytes = std::fs::read(path).map_err(|error| refused(format!("{path}: {error}")))?;
            b",;"
                .iter()
                .any(|&separator| is_unedited(&bytes, separator))
        }
    };
    if !is_replaceable {
        return Err(refused(format!(
            "{path} is not a gradebook, or has been edited"
        )));
    }
    Ok(())
}

/// Whether writing the file's rows again gives the same bytes. Without checksums, this still detects a spreadsheet's
/// save, which quotes differently.
fn is_unedited(bytes: &[u8], separator: u8) -> bool {
    let reader = csv::ReaderBuilder::new()
        .delimiter(separator)
        .has_headers(false)
        .from_reader(bytes);
    let Ok(mut rows) = reader
        .into_deserialize()
        .collect::<Result<Vec<Vec<String>>, _>>()
    else {
        return false;
    };
    let header = rows.first().cloned().unwrap_or_default();
    let header: Vec<&str> = header.iter().map(String::as_str).collect();
    if header.last() == Some(&CHECKSUM_TITLE) {
        for row in &mut rows {
            row.pop();
        }
        add_checksums(&mut rows);
    } else {
        let layouts = [Unit::Action, Unit::Link]
            .map(|unit| [false, true].map(|is_lesson| grade_titles(unit, is_lesson)));
        let Some(titles) = layouts
            .as_flattened()
            .iter()
            .find(|titles| header.ends_with(titles))
        else {
            return false;
        };
        let outcome = header.len() - titles.len();
        let is_graded = |row: &Vec<String>| {
            OUTCOMES_WITHOUT_CHECKSUM
                .split(' ')
                .any(|it| it == row[outcome])
        };
        if !rows[1..].iter().all(is_graded) {
            return false;
        }
    }
    to_csv(&rows, separator).is_ok_and(|written| written == bytes)
}

/// Appends to each row below the header a checksum of the header and that row.
fn add_checksums(rows: &mut [Vec<String>]) {
    let Some((header, rows)) = rows.split_first_mut() else {
        return;
    };
    let titles = header.join("\0");
    for row in rows {
        let text = format!("{titles}\0{}", row.join("\0"));
        // The prefix keeps a spreadsheet from reading it as a number.
        row.push(format!("x{:016x}", checksum_bytes(text.as_bytes()).0));
    }
    header.push(CHECKSUM_TITLE.to_owned());
}

fn to_csv(rows: &[Vec<String>], separator: u8) -> std::io::Result<Vec<u8>> {
    // Excel needs the byte order mark to detect UTF-8, and ignores it after a `sep=` line.
    let mut writer = csv::WriterBuilder::new()
        .delimiter(separator)
        .quote_style(csv::QuoteStyle::NonNumeric)
        .terminator(csv::Terminator::CRLF)
        .from_writer("\u{feff}".as_bytes().to_vec());
    for row in rows {
        writer.write_record(row)?;
    }
    writer.into_inner().map_err(csv::IntoInnerError::into_error)
}

pub(super) fn write(
    path: &str,
    unit: Unit,
    is_lesson: bool,
    submissions: &[Submission],
    grades: &[Grade],
) -> Result<(), InputError> {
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
    let lesson_columns = if is_lesson { LESSON_TITLES.len() } else { 0 };
    let header = titles
        .iter()
        .map(String::as_str)
        .chain(grade_titles(unit, is_lesson));
    let mut rows: Vec<Vec<String>> = vec![header.map(escape_cell).collect()];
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
        rows.push(cells.into_iter().map(escape_cell).collect());
    }
    add_checksums(&mut rows);
    let has_semicolons = submissions
        .iter()
        .any(|row| row.source.separator == Some(b';'));
    to_csv(&rows, if has_semicolons { b';' } else { b',' })
        .and_then(|bytes| std::fs::write(path, bytes))
        .map_err(|error| {
            InputError::new("--gradebook", format!("{path}: {error}"), "a writable file")
        })
}

fn lesson_cells(grade: &Grade) -> [&str; LESSON_TITLES.len()] {
    let yes_or_no = |is_true| if is_true { "yes" } else { "no" };
    let fix = grade.fix.as_ref();
    [
        if grade.reaches_goal() {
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
