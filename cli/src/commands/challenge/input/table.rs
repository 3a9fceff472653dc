//! Turns the rows of a spreadsheet into submissions: finds the header, the student and the answer.

use std::sync::Arc;

use engine::error::InputError;

use super::answer::{BOUNDARY, has_attempt, has_share_url};
use super::columns::{self, Role};
use super::{SUBMISSIONS_MAX, Source, Submission, display_name, lines, missing_url};
use crate::output::out;

/// Number of leading rows that are searched for the header.
const TITLE_ROWS_MAX: usize = 20;
pub(super) const ROWS_MAX: usize = SUBMISSIONS_MAX + 2 * TITLE_ROWS_MAX;
pub(super) const CELLS_MAX: usize = 2_000_000;
const COLUMNS_MAX: usize = 1_000;

pub(super) struct Table {
    pub(super) source: Source,
    pub(super) rows: Vec<Row>,
}

pub(super) struct Row {
    pub(super) line: usize,
    pub(super) cells: Vec<String>,
}

impl Row {
    pub(super) fn is_multiline(&self) -> bool {
        self.cells.iter().any(|cell| cell.contains('\n'))
    }

    pub(super) fn has_run(&self) -> bool {
        self.cells.iter().any(|cell| has_share_url(cell))
    }

    fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", |cell| cell.trim())
    }
}

impl Table {
    pub(super) fn submissions(
        mut self,
        column: Option<&str>,
    ) -> Result<Vec<Submission>, InputError> {
        if self.width() > COLUMNS_MAX {
            let found = format!("more than {COLUMNS_MAX} columns");
            return Err(super::too_large(self.label(), found));
        }
        if let Some(header) = self.header(column) {
            if header > 0 {
                let line = self.rows[header].line;
                out::note!(
                    "{}: skipped the lines above the header on line {line}",
                    self.label()
                );
            }
            self.source.titles = self
                .rows
                .drain(..=header)
                .next_back()
                .map_or(Vec::new(), |row| row.cells);
        }
        let titles = &self.source.titles;
        self.rows
            .retain(|row| row.cells != *titles && !columns::is_summary_row(&row.cells));
        super::check_count(self.label(), self.rows.len())?;
        let layout = Layout {
            roles: self.roles(),
            answer: match column {
                Some(wanted) => Some(self.named_column(wanted)?),
                None => self.answer_column()?,
            },
            is_chosen: column.is_some(),
            source: Arc::new(self.source),
        };
        Ok(self
            .rows
            .into_iter()
            .map(|row| layout.submission(row))
            .collect())
    }

    fn label(&self) -> &str {
        self.source.label.as_deref().unwrap_or_default()
    }

    fn width(&self) -> usize {
        let widths = self.rows.iter().map(|row| row.cells.len());
        widths.max().unwrap_or(0).max(self.source.titles.len())
    }

    /// Returns the index of the header: the row with the most known column titles, or `wanted`. A
    /// header may quote the challenge URL, so later rows qualify too, but need two titles.
    fn header(&self, wanted: Option<&str>) -> Option<usize> {
        let first_run = self
            .rows
            .iter()
            .position(Row::has_run)
            .unwrap_or(usize::MAX);
        let is_wanted =
            |cell: &str| wanted.is_some_and(|it| it.chars().count() > 2 && it.trim() == cell);
        let candidates = self.rows.iter().enumerate().take(TITLE_ROWS_MAX);
        let candidates = candidates
            .take_while(|(_, row)| !row.cells.iter().any(|cell| has_attempt(cell)))
            .map(|(index, row)| {
                let titles = (0..row.cells.len()).filter(|&column| {
                    columns::column_role(row.cell(column)).is_some()
                        || is_wanted(row.cell(column))
                        || self.is_column_title(index, column)
                });
                (titles.count(), index)
            })
            .filter(|&(titles, index)| titles > usize::from(index >= first_run));
        // Break ties by the number of non-empty cells, then by the earliest row.
        let filled = |index: usize| {
            self.rows[index]
                .cells
                .iter()
                .filter(|cell| !cell.is_empty())
                .count()
        };
        candidates
            .max_by_key(|&(titles, index)| (titles, filled(index), std::cmp::Reverse(index)))
            .map(|(_, index)| index)
    }

    /// Whether a cell looks like a title: a word with only emails, numbers or dates below it.
    fn is_column_title(&self, index: usize, column: usize) -> bool {
        let is_data = |cell: &str| {
            let is_numeric = cell.starts_with(|c: char| c.is_ascii_digit());
            (cell.contains('@') || is_numeric) && !has_share_url(cell)
        };
        let title = self.rows[index].cell(column);
        let below = self.rows[index + 1..].iter().take(TITLE_ROWS_MAX);
        let below: Vec<&str> = below.map(|row| row.cell(column)).collect();
        let above = index.checked_sub(1).map(|above| &self.rows[above]);
        title.starts_with(char::is_alphabetic)
            && !is_data(title)
            && above
                .is_none_or(|above| above.cells.iter().filter(|cell| !cell.is_empty()).count() < 2)
            && below.len() > 1
            && below.into_iter().all(is_data)
    }

    fn roles(&self) -> Vec<Option<Role>> {
        let titles = &self.source.titles;
        // In a Microsoft Forms export, "ID" is a response number and not a student id.
        let is_form = titles.iter().any(|title| title == "Completion time");
        let role = |title: &String| {
            columns::column_role(title).filter(|&role| role != Role::Id || !is_form)
        };
        titles.iter().map(role).collect()
    }

    /// Returns the column with the solution URLs, or `None` if it varies from row to row.
    fn answer_column(&self) -> Result<Option<usize>, InputError> {
        let titles = &self.source.titles;
        let counts = |holds: fn(&str) -> bool| -> Vec<(usize, usize)> {
            (0..self.width())
                .filter(|&column| {
                    !titles
                        .get(column)
                        .is_some_and(|it| columns::is_answer_key(it))
                })
                .map(|column| {
                    (
                        column,
                        self.rows
                            .iter()
                            .filter(|row| holds(row.cell(column)))
                            .count(),
                    )
                })
                .filter(|&(_, count)| count > 0)
                .collect()
        };
        let mut used = counts(has_attempt);
        if used.is_empty() {
            used = counts(has_share_url);
        }
        let most = used.iter().map(|&(_, count)| count).max().unwrap_or(0);
        // Ignore columns with only a few URLs, such as comments, unless titled as an answer.
        let is_titled = |column: usize| {
            titles.get(column).and_then(|it| columns::column_role(it)) == Some(Role::Answer)
        };
        let main = used
            .iter()
            .filter(|&&(column, count)| 2 * count > most || is_titled(column));
        let main: Vec<usize> = main.map(|&(column, _)| column).collect();
        let has_several = |row: &&Row| {
            main.iter()
                .filter(|&&column| has_share_url(row.cell(column)))
                .count()
                > 1
        };
        let is_ragged = titles.is_empty() || main.iter().any(|&column| column >= titles.len());
        match main[..] {
            [] => Ok(None),
            [column] => {
                for &(other, _) in used
                    .iter()
                    .filter(|&&(other, _)| other != column && other < titles.len())
                {
                    let (column, other) = (self.describe(column), self.describe(other));
                    out::note!(
                        "{}: grading column {column}; column {other} also has URLs",
                        self.label()
                    );
                }
                Ok(Some(column))
            }
            _ if is_ragged && 2 * self.rows.iter().filter(has_several).count() <= most => Ok(None),
            _ => Err(InputError::new(
                self.label(),
                "solutions in several columns",
                format!("--column with one of {}", self.describe_columns(main)),
            )),
        }
    }

    /// Resolves `--column`: a title, a number, a spreadsheet letter, or a part of one title.
    fn named_column(&self, wanted: &str) -> Result<usize, InputError> {
        let text = wanted.trim().to_lowercase();
        let titled = |matches: &dyn Fn(&str) -> bool| -> Vec<usize> {
            let titles = self.source.titles.iter().enumerate();
            let found = titles.filter(|(_, title)| matches(&title.trim().to_lowercase()));
            found.map(|(column, _)| column).collect()
        };
        let is_letters = text.len() <= 2 && text.bytes().all(|byte| byte.is_ascii_lowercase());
        let letters = || {
            text.bytes()
                .fold(0, |number, byte| number * 26 + usize::from(byte - b'a') + 1)
        };
        let number = text.parse().ok().or_else(|| is_letters.then(letters));
        let numbered = number.filter(|number| (1..=self.width()).contains(number));
        let tiers = [
            titled(&|title| title == text),
            numbered.map(|number| number - 1).into_iter().collect(),
            titled(&|title| title.contains(&text)),
        ];
        let has_run = |&column: &usize| self.rows.iter().any(|row| has_share_url(row.cell(column)));
        let found = match tiers
            .iter()
            .find(|tier| !tier.is_empty())
            .map(Vec::as_slice)
        {
            Some([column]) if has_run(column) => return Ok(*column),
            Some([_]) => "has no URLs",
            Some(_) => "matches several columns",
            None => "is not a column",
        };
        Err(InputError::new(
            "--column",
            format!("{wanted:?} {found} in {}", self.label()),
            format!(
                "one of {}",
                self.describe_columns((0..self.width()).filter(has_run))
            ),
        ))
    }

    fn describe(&self, column: usize) -> String {
        const TITLE_CHARS_MAX: usize = 40;
        let title = self.source.titles.get(column).map(|title| {
            let title: String = title.trim().chars().take(TITLE_CHARS_MAX).collect();
            format!(" ({title:?})")
        });
        format!("{}{}", column + 1, title.unwrap_or_default())
    }

    fn describe_columns(&self, columns: impl IntoIterator<Item = usize>) -> String {
        let columns = columns.into_iter().map(|column| self.describe(column));
        columns.collect::<Vec<_>>().join(", ")
    }
}

/// What each column of a table holds.
struct Layout {
    source: Arc<Source>,
    roles: Vec<Option<Role>>,
    answer: Option<usize>,
    /// The answer column was given with `--column`, so other columns are not searched.
    is_chosen: bool,
}

impl Layout {
    fn submission(&self, row: Row) -> Submission {
        // Extra cells mean that an unquoted separator, such as a comma in a name, shifted the row.
        let is_aligned =
            (self.roles.len()..row.cells.len()).all(|column| row.cell(column).is_empty());
        let own = self.answer.map_or("", |column| row.cell(column));
        let answer = if self.is_chosen || (is_aligned && has_share_url(own)) {
            own.to_owned()
        } else {
            self.find_urls_in_row(&row)
                .unwrap_or_else(|| own.to_owned())
        };
        // Microsoft Forms writes "anonymous" in place of an email address.
        let with_role = |wanted: &[Role]| {
            let columns = self.roles.iter().enumerate();
            let columns = columns
                .filter(|(_, role)| is_aligned && role.is_some_and(|it| wanted.contains(&it)));
            display_name(
                columns
                    .map(|(column, _)| row.cell(column))
                    .filter(|cell| !has_share_url(cell) && *cell != "anonymous"),
            )
        };
        let mut name = with_role(&[Role::Name, Role::Email, Role::Id]);
        if name.is_empty() {
            name = self.name_from_all_cells(&row);
        }
        let email = with_role(&[Role::Email]);
        let student = if email.contains('@') { &email } else { &name };
        Submission {
            source: Arc::clone(&self.source),
            line: Some(row.line),
            student: student.to_lowercase(),
            name,
            answer: if lines::is_url(&answer) {
                Ok(answer)
            } else {
                Err(missing_url("on this line"))
            },
            cells: row.cells,
        }
    }

    fn find_urls_in_row(&self, row: &Row) -> Option<String> {
        let is_key = |column: usize| {
            self.source
                .titles
                .get(column)
                .is_some_and(|it| columns::is_answer_key(it))
        };
        let cells = row.cells.iter().enumerate().filter(|&(column, cell)| {
            !is_key(column) && (has_attempt(cell) || (self.roles.is_empty() && has_share_url(cell)))
        });
        let cells: Vec<&str> = cells.map(|(_, cell)| cell.as_str()).collect();
        (!cells.is_empty()).then(|| cells.join(BOUNDARY))
    }

    fn name_from_all_cells(&self, row: &Row) -> String {
        let has_run = row.has_run();
        let parts = row.cells.iter().enumerate().map(|(column, cell)| {
            // A cell with a URL can also hold the name if it came from a plain line such as "Roe,
            // Ada: URL". Such a cell is the first, or starts with a space.
            let is_free_form = (column == 0 || cell.starts_with(' ')) && !cell.contains('\n');
            let is_answer = has_share_url(cell) || (!has_run && Some(column) == self.answer);
            match (is_answer, is_free_form) {
                (false, _) => cell.clone(),
                (true, true) => lines::split(cell).0,
                (true, false) => String::new(),
            }
        });
        display_name(parts.collect::<Vec<_>>().iter().map(String::as_str))
    }
}
