//! Reads the sheets of an `.xlsx` workbook, cell by cell so that memory stays bounded.

use std::collections::BTreeMap;
use std::io::Cursor;

use calamine::{Data, DataRef, Reader, SheetType, SheetVisible, Xlsx, XlsxError};
use engine::error::InputError;
use engine::scenario::TEXT_BYTES_MAX;

use super::answer::has_share_url;
use super::table::{CELLS_MAX, ROWS_MAX, Row, Table};
use super::{Source, archive, too_large, too_many_submissions};

pub(super) const EXPECTED: &str = "an .xlsx workbook or a CSV file";
const UNPACKED_BYTES_MAX: u64 = 32 << 20;

/// Returns each visible sheet that has a URL.
pub(super) fn read(given: &str, bytes: &[u8]) -> Result<Vec<Table>, InputError> {
    archive::check_size(bytes, UNPACKED_BYTES_MAX)
        .map_err(|found| InputError::new(given, found, EXPECTED))?;
    let damaged = |error: XlsxError| InputError::new(given, error.to_string(), EXPECTED);
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let sheets = workbook.sheets_metadata().iter();
    let names: Vec<String> = sheets
        .filter(|sheet| sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible)
        .map(|sheet| sheet.name.clone())
        .collect();
    let mut grid = Grid {
        given,
        rows: BTreeMap::new(),
        cells: 0,
        bytes: 0,
    };
    let mut tables = Vec::new();
    for name in &names {
        let mut reader = workbook.worksheet_cells_reader(name).map_err(damaged)?;
        while let Some(cell) = reader.next_cell_with_formula().map_err(damaged)? {
            grid.append(cell.pos, &cell_text(cell.value))?;
            if let Some(formula) = cell.formula.filter(|it| it.contains("HYPERLINK(")) {
                grid.add_hyperlink(cell.pos, formula.split('"').nth(1).unwrap_or_default())?;
            }
        }
        drop(reader);
        for link in workbook.hyperlinks_by_sheet_name(name).map_err(damaged)? {
            // Excel stores a URL's fragment (after `#`) separately.
            let url: Vec<String> = link.target.into_iter().chain(link.location).collect();
            let (start, end) = (link.range.start, link.range.end);
            let rows = grid.rows.range(start.0..=end.0.max(start.0));
            for row in rows.map(|(&row, _)| row).collect::<Vec<_>>() {
                grid.add_hyperlink((row, start.1), &url.join("#"))?;
            }
        }
        let rows = std::mem::take(&mut grid.rows).into_iter();
        let rows = rows.map(|(index, cells)| Row {
            line: index as usize + 1,
            cells,
        });
        let rows: Vec<Row> = rows.collect();
        if rows.iter().any(Row::has_run) {
            let label = match names.len() {
                1 => given.to_owned(),
                _ => format!("{given}[{}]", name.escape_debug()),
            };
            let source = Source {
                label: Some(label),
                ..Source::default()
            };
            tables.push(Table { source, rows });
        }
    }
    Ok(tables)
}

/// The current sheet's rows. `cells` and `bytes` count across all sheets to bound memory, because a
/// small file can repeat one long string in many cells.
struct Grid<'a> {
    given: &'a str,
    rows: BTreeMap<u32, Vec<String>>,
    cells: usize,
    bytes: usize,
}

impl Grid<'_> {
    fn append(&mut self, (row, column): (u32, u32), text: &str) -> Result<(), InputError> {
        if text.trim().is_empty() {
            return Ok(());
        }
        let (cells, column) = (self.rows.entry(row).or_default(), column as usize);
        self.cells += (column + 1).saturating_sub(cells.len());
        self.bytes += text.len();
        if self.cells > CELLS_MAX || self.bytes > TEXT_BYTES_MAX {
            let found = format!(
                "more than {CELLS_MAX} cells or {} MiB of text",
                TEXT_BYTES_MAX >> 20
            );
            return Err(too_large(self.given, found));
        }
        cells.resize(cells.len().max(column + 1), String::new());
        cells[column].push_str(text);
        if self.rows.len() > ROWS_MAX {
            return Err(too_many_submissions(self.given));
        }
        Ok(())
    }

    /// Appends a hyperlink's target to its cell, unless the cell's text is already a complete URL:
    /// Excel keeps the old target when the text is edited.
    fn add_hyperlink(&mut self, (row, column): (u32, u32), url: &str) -> Result<(), InputError> {
        let shown = self
            .rows
            .get(&row)
            .and_then(|cells| cells.get(column as usize));
        let is_whole =
            |text: &String| has_share_url(text) && !text.ends_with(['…']) && !text.ends_with("...");
        if !has_share_url(url) || shown.is_some_and(is_whole) {
            return Ok(());
        }
        self.append((row, column), &format!(" <{url}>"))
    }
}

fn cell_text(value: DataRef<'_>) -> String {
    match value {
        DataRef::DateTime(time) if time.is_datetime() => {
            let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
            format!("{year}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}")
        }
        other => Data::from(other).to_string(),
    }
}
