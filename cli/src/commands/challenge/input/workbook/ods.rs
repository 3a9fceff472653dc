//! Reads an OpenDocument spreadsheet as it is displayed. calamine's reader drops hyperlinks and
//! leading zeros, and expands repeated cells before they can be counted.

use std::collections::BTreeSet;
use std::io::{Cursor, read_to_string};
use std::ops::Range;
use std::rc::Rc;

use engine::error::InputError;
use html_escape::decode_html_entities;
use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

use super::{Formula, Grid, damaged};

/// Returns the XML of the sheets, or `None` if this is not an OpenDocument file.
pub(super) fn content(bytes: &[u8]) -> Option<String> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).ok()?;
    // An encrypted file has no valid text, which `read` reports.
    let xml = read_to_string(archive.by_name("content.xml").ok()?);
    Some(xml.unwrap_or_default())
}

#[derive(Default)]
struct Cell {
    /// The first column that it fills, and the column after the last.
    columns: Range<u32>,
    text: String,
    url: Option<String>,
    formula: Option<String>,
}

pub(super) fn read(xml: &str, grid: &mut Grid) -> Result<(), InputError> {
    let given = grid.given;
    let mut reader = quick_xml::Reader::from_str(xml);
    reader.config_mut().expand_empty_elements = true;
    let (mut style, mut hidden_styles) = (None, BTreeSet::new());
    let (mut sheet, mut rows) = (String::new(), 0..0);
    let mut cells: Vec<Cell> = Vec::new();
    let mut in_paragraph = false;
    loop {
        let event = reader.read_event().map_err(|it| damaged(given, it))?;
        let column = cells.last().map_or(0, |cell| cell.columns.end);
        match (event, cells.last_mut()) {
            (Event::Start(tag), cell) => match (tag.name().as_ref(), cell) {
                ("style:style", _) => style = attribute(&tag, "style:name"),
                ("style:table-properties", _)
                    if attribute(&tag, "table:display").as_deref() == Some("false") =>
                {
                    hidden_styles.extend(style.take());
                }
                ("table:table", _)
                    if !attribute(&tag, "table:style-name")
                        .is_some_and(|it| hidden_styles.contains(&it)) =>
                {
                    (sheet, rows) = (attribute(&tag, "table:name").unwrap_or_default(), 0..0);
                }
                ("table:table" | "office:annotation", _) => {
                    if let Some(name) = attribute(&tag, "table:name") {
                        super::skip(given, &name, super::HIDDEN);
                    }
                    let skipped = reader.read_to_end(tag.name());
                    skipped.map_err(|it| damaged(given, it))?;
                }
                ("table:table-row", _) => {
                    rows = repeated(rows.end, &tag, "table:number-rows-repeated")
                }
                ("table:table-cell" | "table:covered-table-cell", _) => {
                    let spanned = repeated(rows.start, &tag, "table:number-rows-spanned");
                    if spanned.len() > 1 {
                        grid.merged
                            .push(((rows.start, column), (spanned.end - 1, column)));
                    }
                    cells.push(Cell {
                        columns: repeated(column, &tag, "table:number-columns-repeated"),
                        formula: attribute(&tag, "table:formula"),
                        ..Cell::default()
                    });
                }
                ("text:p", Some(cell)) => {
                    in_paragraph = true;
                    cell.text.extend((!cell.text.is_empty()).then_some('\n'));
                }
                ("text:line-break", Some(cell)) => cell.text.push('\n'),
                ("text:s" | "text:tab", Some(cell)) => cell.text.push(' '),
                ("text:a", Some(cell)) => cell.url = attribute(&tag, "xlink:href"),
                _ => {}
            },
            (Event::Text(text), Some(cell)) if in_paragraph => cell.text += &text.xml10_content(),
            (Event::GeneralRef(name), Some(cell)) if in_paragraph => {
                cell.text += &decode_html_entities(&format!("&{};", &*name));
            }
            (Event::End(tag), _) => match tag.name().as_ref() {
                "text:p" => in_paragraph = false,
                "table:table-row" => add_rows(rows.clone(), std::mem::take(&mut cells), grid)?,
                "table:table" => grid.finish_sheet(&sheet)?,
                "office:spreadsheet" => return Ok(()),
                _ => {}
            },
            (Event::Eof, _) => return Err(damaged(given, "no complete spreadsheet")),
            _ => {}
        }
    }
}

fn add_rows(rows: Range<u32>, cells: Vec<Cell>, grid: &mut Grid) -> Result<(), InputError> {
    // A sheet is usually padded with a million empty rows.
    for cell in cells
        .iter()
        .filter(|cell| !cell.text.is_empty() || cell.formula.is_some())
    {
        let formula = cell.formula.as_deref().map(Rc::<str>::from);
        for row in rows.clone() {
            for column in cell.columns.clone() {
                grid.append((row, column), &cell.text)?;
                if let Some(url) = &cell.url {
                    grid.add_hyperlink((row, column), url)?;
                }
                if let Some(text) = formula.clone() {
                    let origin = (row, column);
                    grid.add_formula(origin, &Formula { text, origin })?;
                }
            }
        }
    }
    Ok(())
}

fn repeated(start: u32, tag: &BytesStart, name: &str) -> Range<u32> {
    let count = attribute(tag, name).and_then(|count| count.parse().ok());
    start..start.saturating_add(count.unwrap_or(1).max(1))
}

fn attribute(tag: &BytesStart, name: &str) -> Option<String> {
    let found = tag.try_get_attribute(name).ok()??;
    Some(decode_html_entities(&found.value).into_owned())
}
