//! Reads the sheets of an `.xlsx`, `.xls` or `.ods` workbook, within one limit on size and work.

mod biff;
mod excel;
mod formula;
mod ods;

use std::collections::{BTreeMap, BTreeSet};

use engine::error::InputError;
use engine::scenario::TEXT_BYTES_MAX;

use super::answer::has_share_url;
use super::table::{CELLS_MAX, ROWS_MAX, Row, Table};
use super::{Source, archive, skip, too_large, too_many_submissions};
use crate::output::out;
use formula::Formula;

const UNPACKED_BYTES_MAX: u64 = 32 << 20;
const HIDDEN: &str = "a hidden sheet";
/// Text that is scanned but not stored counts as one cell for this many bytes.
const BYTES_PER_CELL: usize = 64;

/// A row and a column, from 0.
type Position = (u32, u32);
/// The first and the last cell of a rectangle.
type Area = (Position, Position);

pub(super) fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(archive::ZIP_MAGIC) || bytes.starts_with(archive::OLE_MAGIC)
}

/// Returns each visible sheet that lists submissions, and names the others.
pub(super) fn read(given: &str, bytes: &[u8]) -> Result<Vec<Table>, InputError> {
    let mut grid = Grid::new(given);
    if bytes.starts_with(archive::OLE_MAGIC) {
        excel::read_xls(bytes, &mut grid)?;
    } else {
        archive::check_size(bytes, UNPACKED_BYTES_MAX).map_err(|found| damaged(given, found))?;
        match ods::content(bytes) {
            Some(xml) => ods::read(&xml, &mut grid)?,
            None => excel::read_xlsx(bytes, &mut grid)?,
        }
    }
    let has_one_sheet = grid.sheets.len() == 1;
    let sheets = grid.sheets.into_iter().filter(|(_, rows)| !rows.is_empty());
    let tables = sheets.map(|(name, rows)| {
        let label = match has_one_sheet {
            true => given.to_owned(),
            false => format!("{given}[{}]", name.escape_debug()),
        };
        let source = Source {
            label: Some(label),
            ..Source::default()
        };
        Table { source, rows }
    });
    let (lists, others): (Vec<_>, Vec<_>) = tables.partition(Table::lists_submissions);
    for other in others.iter().filter(|_| !lists.is_empty()) {
        out::note!(
            "{}: skipped, since it has no URL and no solution column",
            other.label()
        );
    }
    Ok(lists)
}

fn damaged(given: &str, found: impl std::fmt::Display) -> InputError {
    let expected = "an .xlsx, .xls or .ods workbook without a password, or a CSV file";
    InputError::new(given, found.to_string(), expected)
}

/// Collects cells. `cells` and `bytes` count across all sheets to bound memory and time, because a
/// small file can repeat one long string, formula or hyperlink in many cells.
#[derive(Default)]
struct Grid<'a> {
    given: &'a str,
    /// The finished sheets, by name.
    sheets: Vec<(String, Vec<Row>)>,
    /// The rows of the current sheet.
    rows: BTreeMap<u32, Vec<String>>,
    /// Its hyperlink formulas, and the formulas that were saved without a value.
    formulas: BTreeMap<Position, Formula>,
    merged: Vec<Area>,
    cells: usize,
    bytes: usize,
}

impl<'a> Grid<'a> {
    fn new(given: &'a str) -> Self {
        Self {
            given,
            ..Self::default()
        }
    }

    fn text(&self, (row, column): Position) -> &str {
        let cell = self.rows.get(&row).and_then(|it| it.get(column as usize));
        cell.map_or("", String::as_str)
    }

    fn count(&mut self, cells: usize, bytes: usize) -> Result<(), InputError> {
        self.cells += cells;
        self.bytes += bytes;
        if self.cells > CELLS_MAX || self.bytes > TEXT_BYTES_MAX {
            let found = format!(
                "more than {CELLS_MAX} cells or {} MiB of text",
                TEXT_BYTES_MAX >> 20
            );
            return Err(too_large(self.given, found));
        }
        Ok(())
    }

    fn cell_mut(&mut self, (row, column): Position) -> Option<&mut String> {
        self.rows.get_mut(&row)?.get_mut(column as usize)
    }

    fn append(&mut self, (row, column): Position, text: &str) -> Result<(), InputError> {
        self.count(0, text.len())?;
        if text.trim().is_empty() {
            return Ok(());
        }
        let (width, column) = (self.rows.get(&row).map_or(0, Vec::len), column as usize);
        self.count((column + 1).saturating_sub(width), 0)?;
        let cells = self.rows.entry(row).or_default();
        cells.resize(width.max(column + 1), String::new());
        cells[column].push_str(text);
        if self.rows.len() > ROWS_MAX {
            return Err(too_many_submissions(self.given));
        }
        Ok(())
    }

    /// Appends a hyperlink's target to its cell, unless the cell's text is already a complete URL:
    /// Excel keeps the old target when the text is edited.
    fn add_hyperlink(&mut self, position: Position, url: &str) -> Result<(), InputError> {
        let shown = self.text(position);
        let is_whole = has_share_url(shown) && !shown.ends_with('…') && !shown.ends_with("...");
        let scanned = shown.len() + url.len();
        self.count(1 + scanned / BYTES_PER_CELL, 0)?;
        if is_whole || !has_share_url(url) {
            return Ok(());
        }
        self.append(position, &format!(" <{url}>"))
    }

    /// The first cell of an area in each of its rows that has any text.
    fn first_cells(&mut self, (start, end): Area) -> Result<Vec<Position>, InputError> {
        let rows = self.rows.range(start.0..=end.0.max(start.0));
        let cells: Vec<Position> = rows.map(|(&row, _)| (row, start.1)).collect();
        self.count(cells.len(), 0)?;
        Ok(cells)
    }

    fn add_hyperlinks(&mut self, area: Area, url: &str) -> Result<(), InputError> {
        let cells = self.first_cells(area)?;
        cells
            .into_iter()
            .try_for_each(|it| self.add_hyperlink(it, url))
    }

    /// Call after appending the cell's value.
    fn add_formula(&mut self, position: Position, formula: &Formula) -> Result<(), InputError> {
        self.count(1 + formula.text.len() / BYTES_PER_CELL, 0)?;
        if formula.is_hyperlink() || self.text(position).is_empty() {
            self.formulas.insert(position, formula.clone());
        }
        Ok(())
    }

    /// Adds the URLs that formulas build. Returns the cells whose formula may build one, but cannot be evaluated.
    fn evaluate_formulas(&mut self) -> Result<BTreeSet<Position>, InputError> {
        let formulas = std::mem::take(&mut self.formulas);
        let (mut urls, mut unread) = (Vec::new(), BTreeSet::new());
        for (&position, formula) in &formulas {
            let value = |cell| {
                Some(self.text(cell)).filter(|it| !it.is_empty() || !formulas.contains_key(&cell))
            };
            let Some(parts) = formula.evaluate(position, &value) else {
                unread.extend(
                    (formula.is_hyperlink() || has_share_url(&formula.text)).then_some(position),
                );
                continue;
            };
            let bytes = parts.iter().map(|it| it.len()).sum();
            let url = (bytes <= TEXT_BYTES_MAX).then(|| parts.concat());
            self.count(0, bytes)?;
            urls.extend(url.filter(|it| has_share_url(it)).map(|it| (position, it)));
        }
        for (position, url) in urls {
            self.add_hyperlink(position, &url)?;
        }
        Ok(unread)
    }

    fn finish_sheet(&mut self, name: &str) -> Result<(), InputError> {
        let mut unread = self.evaluate_formulas()?;
        // A merged cell, such as a pair's shared solution, belongs to each row that it spans.
        for area in std::mem::take(&mut self.merged) {
            let text = self.text(area.0).to_owned();
            self.count(text.len() / BYTES_PER_CELL, 0)?;
            for cell in self.first_cells(area)? {
                unread.extend(unread.contains(&area.0).then_some(cell));
                if self.text(cell).is_empty() {
                    self.append(cell, &text)?;
                }
            }
        }
        let rows = std::mem::take(&mut self.rows).into_iter();
        let rows = rows.map(|(index, cells)| Row {
            line: index as usize + 1,
            cells,
            unread_formula: unread
                .range((index, 0)..=(index, u32::MAX))
                .next()
                .map(|it| it.1 as usize),
        });
        self.sheets.push((name.to_owned(), rows.collect()));
        Ok(())
    }
}
