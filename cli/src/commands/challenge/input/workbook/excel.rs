//! Reads Excel workbooks with calamine.

use std::collections::BTreeMap;
use std::io::Cursor;

use calamine::{
    Data, Dimensions, Reader, Sheet, SheetType, SheetVisible, Style, Xls, XlsOptions, Xlsx,
    XlsxFormulaMetadata,
};
use engine::error::InputError;

use super::{CELLS_MAX, Formula, Grid, HIDDEN, biff, damaged, skip};
use crate::runner;

const PADDED_DIGITS_MAX: usize = 30;

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

pub(super) fn read_xlsx(bytes: &[u8], grid: &mut Grid) -> Result<(), InputError> {
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(|it| damaged(grid.given, it))?;
    for (_, name) in visible(grid.given, workbook.sheets_metadata()) {
        read_cells(&mut workbook, &name, grid)?;
        restore_leading_zeros(&mut workbook, &name, grid)?;
        read_hyperlinks(&mut workbook, &name, grid)?;
        let merged = workbook.merge_cells_by_sheet_name(&name);
        finish_sheet(&name, merged.map_err(|it| damaged(grid.given, it))?, grid)?;
    }
    Ok(())
}

/// For `.xls`, calamine gives no number formats, so ids lose their leading zeros.
pub(super) fn read_xls(bytes: &[u8], grid: &mut Grid) -> Result<(), InputError> {
    let given = grid.given;
    let links = biff::scan(given, bytes)?;
    let mut options = XlsOptions::default();
    options.max_cells = CELLS_MAX;
    let mut workbook = runner::catch_panic(|| Xls::new_with_options(Cursor::new(bytes), options))
        .map_err(|_| damaged(given, "a damaged workbook"))?
        .map_err(|it| damaged(given, it))?;
    for (index, name) in visible(given, workbook.sheets_metadata()) {
        let range = workbook.worksheet_range(&name);
        let range = range.map_err(|it| damaged(given, it))?;
        let (top, left) = range.start().unwrap_or_default();
        for (row, column, value) in range.used_cells() {
            grid.append((top + row as u32, left + column as u32), &cell_text(value))?;
        }
        let formulas = workbook.worksheet_formula(&name);
        let formulas = formulas.map_err(|it| damaged(given, it))?;
        let (top, left) = formulas.start().unwrap_or_default();
        for (row, column, text) in formulas.used_cells() {
            let (text, origin) = (
                text.as_str().into(),
                (top + row as u32, left + column as u32),
            );
            grid.add_formula(origin, &Formula { text, origin })?;
        }
        for (area, url) in links.get(index).into_iter().flatten() {
            grid.add_hyperlinks(*area, url)?;
        }
        let merged = workbook.merge_cells_by_sheet_name(&name);
        finish_sheet(&name, merged.map_err(|it| damaged(given, it))?, grid)?;
    }
    Ok(())
}

fn finish_sheet(name: &str, merged: Vec<Dimensions>, grid: &mut Grid) -> Result<(), InputError> {
    grid.merged = merged.iter().map(|it| (it.start, it.end)).collect();
    grid.finish_sheet(name)
}

/// Returns the index and name of each visible sheet, and reports the hidden ones.
fn visible(given: &str, sheets: &[Sheet]) -> Vec<(usize, String)> {
    for sheet in sheets
        .iter()
        .filter(|it| it.visible != SheetVisible::Visible)
    {
        skip(given, &sheet.name, HIDDEN);
    }
    let sheets = sheets.iter().enumerate();
    sheets
        .filter(|(_, it)| it.typ == SheetType::WorkSheet && it.visible == SheetVisible::Visible)
        .map(|(index, sheet)| (index, sheet.name.clone()))
        .collect()
}

fn read_cells(workbook: &mut Workbook, name: &str, grid: &mut Grid) -> Result<(), InputError> {
    let given = grid.given;
    let failed = |error| damaged(given, error);
    let mut reader = workbook.worksheet_cells_reader(name).map_err(failed)?;
    // calamine can expand a shared formula for each cell, but that is slow and only moves references.
    let mut shared = BTreeMap::new();
    while let Some(cell) = reader.next_cell_with_formula_metadata().map_err(failed)? {
        grid.append(cell.pos, &cell_text(&cell.value.into()))?;
        let own = |text: &str| Formula {
            text: text.into(),
            origin: cell.pos,
        };
        let formula = match &cell.formula {
            Some(XlsxFormulaMetadata::Normal { formula }) => Some(own(formula)),
            Some(XlsxFormulaMetadata::Shared {
                shared_index,
                formula,
                ..
            }) => {
                shared.insert(*shared_index, own(formula));
                Some(own(formula))
            }
            Some(XlsxFormulaMetadata::SharedDerived { shared_index }) => {
                shared.get(shared_index).cloned()
            }
            _ => None,
        };
        if let Some(formula) = formula {
            grid.add_formula(cell.pos, &formula)?;
        }
    }
    Ok(())
}

/// A student id such as 0001230 is often stored as the number 1230 with the format `0000000`.
fn restore_leading_zeros(
    workbook: &mut Workbook,
    name: &str,
    grid: &mut Grid,
) -> Result<(), InputError> {
    let given = grid.given;
    let failed = |error| damaged(given, error);
    let mut reader = workbook.worksheet_cells_reader(name).map_err(failed)?;
    while let Some((row, column, style)) = reader.next_style_id().map_err(failed)? {
        if let Some(width) = padded_digits(&reader.styles()[style])
            && let Some(text) = grid.cell_mut((row, column))
            && text.len() < width
            && text.parse::<u64>().is_ok()
        {
            *text = format!("{text:0>width$}");
        }
    }
    Ok(())
}

fn padded_digits(style: &Style) -> Option<usize> {
    let code = &style.number_format.as_ref()?.format_code;
    (code.len() <= PADDED_DIGITS_MAX && code.bytes().all(|it| it == b'0')).then_some(code.len())
}

fn read_hyperlinks(workbook: &mut Workbook, name: &str, grid: &mut Grid) -> Result<(), InputError> {
    let links = workbook.hyperlinks_by_sheet_name(name);
    for link in links.map_err(|it| damaged(grid.given, it))? {
        // Excel stores a URL's fragment (after `#`) separately.
        let url: Vec<String> = link.target.into_iter().chain(link.location).collect();
        grid.add_hyperlinks((link.range.start, link.range.end), &url.join("#"))?;
    }
    Ok(())
}

fn cell_text(value: &Data) -> String {
    match value {
        Data::DateTime(time) if time.is_datetime() => {
            let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
            format!("{year}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}")
        }
        other => other.to_string(),
    }
}
