//! Turns the rows of a spreadsheet into submissions: finds the header, the student and the answer.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use engine::error::InputError;

use super::answer::{BOUNDARY, has_attempt, has_share_url};
use super::columns::{self, Role};
use super::{Options, SUBMISSIONS_MAX, Source, Submission, display_name, lines, missing_url, skip};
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
    /// The column of a formula that may build a URL, but could not be evaluated.
    pub(super) unread_formula: Option<usize>,
}

impl Row {
    pub(super) fn is_multiline(&self) -> bool {
        self.cells.iter().any(|cell| cell.contains('\n'))
    }

    pub(super) fn has_run(&self) -> bool {
        self.cells.iter().any(|cell| has_share_url(cell))
    }

    /// Whether the row has titles for a student and a solution.
    pub(super) fn has_titles(&self) -> bool {
        let roles = Vec::from_iter(self.cells.iter().map(|it| columns::column_role(it)));
        roles.contains(&Some(Role::Answer)) && !student_columns(&roles).is_empty()
    }

    fn text(&self) -> String {
        let filled = self
            .cells
            .iter()
            .map(|cell| cell.trim())
            .filter(|cell| !cell.is_empty());
        filled.collect::<Vec<_>>().join(", ")
    }

    /// Undoes the split at an unquoted comma and space, as in `Roe, Ada`, if exactly that gives the row `width` cells.
    fn rejoin(&mut self, width: usize) {
        if self.cells.len() <= width {
            return;
        }
        let mut cells: Vec<String> = Vec::new();
        for cell in &self.cells {
            match cells.last_mut() {
                Some(last) if cell.starts_with(' ') && !last.trim().is_empty() => {
                    last.extend([",", cell])
                }
                _ => cells.push(cell.clone()),
            }
        }
        if cells.len() == width {
            self.cells = cells;
        }
    }

    fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", |cell| cell.trim())
    }
}

impl Table {
    pub(super) fn submissions(mut self, options: &Options) -> Result<Vec<Submission>, InputError> {
        let column = options.column;
        if self.width() > COLUMNS_MAX {
            let found = format!("more than {COLUMNS_MAX} columns");
            return Err(super::too_large(self.label(), found));
        }
        let mut skipped = Vec::new();
        self.skip_rows(&mut skipped, "a comment", |row| {
            columns::is_comment(&row.cells.join(" ")) && row.cell(0) != "#"
        });
        if let Some(header) = self.header(options)? {
            let line = self.rows[header].line;
            self.skip_rows(&mut skipped, "a line above the header", |row| {
                row.line < line
            });
            let titles = self.rows[0].cells.clone();
            self.skip_rows(&mut skipped, "the header", |row| row.cells == titles);
            if self.source.separator == Some(b',') {
                for row in &mut self.rows {
                    row.rejoin(titles.len());
                }
            }
            self.source.titles = titles;
        }
        self.skip_rows(&mut skipped, "a summary", |row| {
            !row.has_run() && columns::is_summary_row(&row.cells)
        });
        super::check_count(self.label(), self.rows.len())?;
        let is_free_form = column.is_none() && self.is_free_form();
        let answer = match column.filter(|_| self.has_run()) {
            Some(wanted) => Some(self.chosen_answer_column(wanted)?),
            None => self.answer_column(is_free_form)?,
        };
        let roles = self.student_roles(options.student)?;
        self.source.titles_students =
            !student_columns(&roles).is_empty() && (answer.is_some() || self.has_answer_title());
        let label = self.label();
        if let Some(answer) = answer.filter(|_| column.is_none() && !is_free_form) {
            let answer = self.source.describe(answer);
            out::note!("{label}: grading column {answer} (change with --column)");
        }
        for (row, what) in skipped {
            skip(format_args!("{label}:{}", row.line), &row.text(), what);
        }
        let layout = Layout {
            roles,
            answer,
            is_free_form,
            source: Arc::new(self.source),
        };
        Ok(self
            .rows
            .into_iter()
            .map(|row| layout.submission(row))
            .collect())
    }

    /// Moves rows that are not students to `skipped`, with what they are taken for.
    fn skip_rows<'a>(
        &mut self,
        skipped: &mut Vec<(Row, &'a str)>,
        what: &'a str,
        is_skipped: impl Fn(&Row) -> bool,
    ) {
        skipped.extend(
            self.rows
                .extract_if(.., |row| is_skipped(row))
                .map(|row| (row, what)),
        );
    }

    /// Whether these are the lines of a text list, whose URLs may stand anywhere. A name may have one comma, but titles
    /// or a third cell show that there are columns.
    fn is_free_form(&self) -> bool {
        let has_columns = self
            .rows
            .iter()
            .any(|row| row.cells.len() > 2 && row.has_run());
        self.source.titles.len() < 2 && self.source.separator.is_some() && !has_columns
    }

    fn has_answer_title(&self) -> bool {
        self.source
            .titles
            .iter()
            .any(|it| columns::column_role(it) == Some(Role::Answer))
    }

    /// Whether the table has a URL, or a header with columns for a student and a solution.
    pub(super) fn lists_submissions(&self) -> bool {
        self.has_run() || self.rows.iter().take(TITLE_ROWS_MAX).any(Row::has_titles)
    }

    fn has_run(&self) -> bool {
        self.rows.iter().any(Row::has_run)
    }

    pub(super) fn label(&self) -> &str {
        self.source.label.as_deref().unwrap_or_default()
    }

    fn width(&self) -> usize {
        let widths = self.rows.iter().map(|row| row.cells.len());
        widths.max().unwrap_or(0).max(self.source.titles.len())
    }

    /// Returns the index of the header: the row with the most known or chosen column titles. A
    /// header may quote the challenge URL, so later rows qualify too, but need two titles.
    /// Fails if only the cells below a row suggest that it is the header.
    fn header(&self, options: &Options) -> Result<Option<usize>, InputError> {
        let first_run = self
            .rows
            .iter()
            .position(Row::has_run)
            .unwrap_or(usize::MAX);
        let is_wanted = |cell: &str| {
            let mut wanted = options
                .student
                .iter()
                .map(String::as_str)
                .chain(options.column);
            wanted
                .any(|it| it.chars().count() > 2 && it.trim().to_lowercase() == cell.to_lowercase())
        };
        let below = |index: usize, column: usize| {
            self.rows[index + 1..]
                .iter()
                .map(move |row| row.cell(column))
        };
        // A student's row can have the words of titles too, as in "Ada, no link, email", so they must fit their column.
        let is_title = |index: usize, column: usize| {
            let (cell, mut cells) = (self.rows[index].cell(column), below(index, column));
            match columns::column_role(cell) {
                _ if is_wanted(cell) => true,
                Some(Role::Email) => cells.any(|it| it.contains('@')),
                Some(Role::Answer) => columns::is_plain_title(cell) && cells.any(has_share_url),
                Some(_) if columns::is_plain_title(cell) => {
                    columns::is_header_line(cell) || !cells.any(has_share_url)
                }
                Some(Role::Name) => {
                    2 * cells.filter(|it| columns::is_person(it)).count() >= self.rows.len() - index
                }
                _ => false,
            }
        };
        let has_title =
            |index: usize| (0..self.rows[index].cells.len()).any(|column| is_title(index, column));
        let titles_urls = |index: usize| {
            let mut used =
                (0..self.width()).filter(|&column| below(index, column).any(has_share_url));
            let row = &self.rows[index];
            first_run == usize::MAX
                || columns::is_header_line(&row.text())
                || used.any(|column| !row.cell(column).is_empty())
        };
        let candidates = self.rows.iter().enumerate().take(TITLE_ROWS_MAX);
        let candidates = candidates
            .take_while(|(_, row)| !row.cells.iter().any(|cell| has_attempt(cell)))
            .filter(|&(index, row)| {
                has_title(index) || (0..row.cells.len()).any(|it| self.is_column_title(index, it))
            })
            .filter(|&(index, _)| titles_urls(index))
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
        let best = candidates.max_by_key(|&(titles, index)| {
            (has_title(index), titles, filled(index), Reverse(index))
        });
        match best {
            Some((_, index)) if !has_title(index) => Err(InputError::new(
                format!("{}:{}", self.label(), self.rows[index].line),
                "may be the header or a student",
                "--column with the title of the URL column, or a header such as name,url",
            )),
            _ => Ok(best.map(|(_, index)| index)),
        }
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

    /// Returns the role of each column that identifies a student, and reports those columns.
    fn student_roles(&self, chosen: &[String]) -> Result<Vec<Option<Role>>, InputError> {
        if !chosen.is_empty() {
            let mut roles = vec![None; self.width()];
            for wanted in chosen {
                let has_text = |column| self.rows.iter().any(|row| !row.cell(column).is_empty());
                let column = self.named_column("--student", wanted, "is empty", has_text)?;
                roles[column] = Some(Role::Name);
            }
            return Ok(roles);
        }
        let roles = self.detected_roles();
        let found = match student_columns(&roles)[..] {
            [] => "every cell but the URL".to_owned(),
            [column] => format!("column {}", self.source.describe(column)),
            ref columns => format!("columns {}", self.describe_columns(columns.to_vec())),
        };
        out::note!(
            "{}: identifying students by {found} (change with --student)",
            self.label()
        );
        Ok(roles)
    }

    fn detected_roles(&self) -> Vec<Option<Role>> {
        let titles = &self.source.titles;
        // In a Microsoft Forms export, "ID" is a response number and not a student id.
        let is_form = titles.iter().any(|title| title == "Completion time");
        let role = |title: &String| {
            columns::column_role(title).filter(|&role| role != Role::Id || !is_form)
        };
        let mut roles: Vec<Option<Role>> = titles.iter().map(role).collect();
        // Titles can mislead, so add any column of names that tells more students apart.
        let titled = student_columns(&roles);
        let students = self.distinct_values(&titled);
        for (column, role) in roles.iter_mut().enumerate() {
            let people = self
                .rows
                .iter()
                .filter(|row| columns::is_person(row.cell(column)));
            if role.is_none()
                && !titled.is_empty()
                && 2 * people.count() > self.rows.len()
                && self.distinct_values(&[column]) > students
            {
                *role = Some(Role::Name);
            }
        }
        roles
    }

    fn distinct_values(&self, columns: &[usize]) -> usize {
        let values = self.rows.iter().map(|row| {
            let cells = columns.iter().map(|&column| row.cell(column));
            cells.collect::<Vec<_>>()
        });
        values.collect::<BTreeSet<_>>().len()
    }

    /// Returns the column with the solution URLs, or `None` if there is none or a free-form list has several.
    fn answer_column(&self, is_free_form: bool) -> Result<Option<usize>, InputError> {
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
        // Cells beyond the titles are notes, or were shifted by an unquoted separator.
        if !is_free_form && used.iter().any(|&(column, _)| column < titles.len()) {
            used.retain(|&(column, _)| column < titles.len());
        }
        let most = used.iter().map(|&(_, count)| count).max().unwrap_or(0);
        let role = |column: usize| titles.get(column).and_then(|it| columns::column_role(it));
        let is_titled = |column: usize| role(column) == Some(Role::Answer);
        // Beside a column titled as an answer, others with only a few URLs are comments. Counts alone decide nothing.
        let has_titled = used.iter().any(|&(column, _)| is_titled(column));
        if has_titled {
            used.retain(|&(column, _)| role(column) != Some(Role::Other));
        }
        let keeps_all = !is_free_form && !has_titled;
        let main = used
            .iter()
            .filter(|&&(column, count)| keeps_all || 2 * count > most || is_titled(column));
        let main: Vec<usize> = main.map(|&(column, _)| column).collect();
        let is_doubtful = |&it: &usize| {
            !is_titled(it) && (self.has_answer_title() || role(it) == Some(Role::Other))
        };
        if !main.is_empty() && main.iter().all(is_doubtful) {
            let found = "no solution in a column that is titled as one";
            let expected = format!("--column with one of {}", self.describe_columns(main));
            return Err(InputError::new(self.label(), found, expected));
        }
        let has_several = |row: &&Row| {
            main.iter()
                .filter(|&&column| has_share_url(row.cell(column)))
                .count()
                > 1
        };
        match main[..] {
            [] => Ok(None),
            [column] => Ok(Some(column)),
            _ if is_free_form && 2 * self.rows.iter().filter(has_several).count() <= most => {
                Ok(None)
            }
            _ => Err(InputError::new(
                self.label(),
                "solutions in several columns",
                format!("--column with one of {}", self.describe_columns(main)),
            )),
        }
    }

    fn chosen_answer_column(&self, wanted: &str) -> Result<usize, InputError> {
        let has_run = |column| self.rows.iter().any(|row| has_share_url(row.cell(column)));
        self.named_column("--column", wanted, "has no URLs", has_run)
    }

    /// Resolves a title, a number, a spreadsheet letter, or a part of one title. `unfit` describes
    /// a column for which `fits` is false.
    fn named_column(
        &self,
        flag: &str,
        wanted: &str,
        unfit: &str,
        fits: impl Fn(usize) -> bool,
    ) -> Result<usize, InputError> {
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
        let found = match tiers
            .iter()
            .find(|tier| !tier.is_empty())
            .map(Vec::as_slice)
        {
            Some([column]) if fits(*column) => return Ok(*column),
            Some([_]) => unfit,
            Some(_) => "matches several columns",
            None => "is not a column",
        };
        Err(InputError::new(
            flag,
            format!("{wanted:?} {found} in {}", self.label()),
            format!(
                "one of {}",
                self.describe_columns((0..self.width()).filter(|&column| fits(column)))
            ),
        ))
    }

    fn describe_columns(&self, columns: impl IntoIterator<Item = usize>) -> String {
        let columns = columns
            .into_iter()
            .map(|column| self.source.describe(column));
        columns.collect::<Vec<_>>().join(", ")
    }
}

impl Source {
    fn describe(&self, column: usize) -> String {
        const TITLE_CHARS_MAX: usize = 40;
        let title = self.titles.get(column).map(|title| {
            let title: String = title.trim().chars().take(TITLE_CHARS_MAX).collect();
            format!(" ({title:?})")
        });
        format!("{}{}", column + 1, title.unwrap_or_default())
    }
}

fn student_columns(roles: &[Option<Role>]) -> Vec<usize> {
    let identifies =
        |&column: &usize| matches!(roles[column], Some(Role::Name | Role::Email | Role::Id));
    (0..roles.len()).filter(identifies).collect()
}

/// Ignores case, punctuation and word order, so that "Roe, Ada" matches "ada roe".
fn name_key(name: &str) -> String {
    let mut words = lines::words(name);
    words.sort_unstable();
    words.join(" ")
}

/// What each column of a table holds.
struct Layout {
    source: Arc<Source>,
    roles: Vec<Option<Role>>,
    answer: Option<usize>,
    /// A row's URL may be in any cell. Otherwise only the answer column is graded.
    is_free_form: bool,
}

impl Layout {
    fn submission(&self, row: Row) -> Submission {
        // Extra cells mean that an unquoted separator, such as a comma in a name, shifted the row.
        let is_aligned =
            (self.roles.len()..row.cells.len()).all(|column| row.cell(column).is_empty());
        let own = self.answer.map_or("", |column| row.cell(column));
        let answer = if self.is_free_form && !has_share_url(own) {
            let urls = row.cells.iter().filter(|cell| has_share_url(cell));
            let urls: Vec<&str> = urls.map(String::as_str).collect();
            if urls.is_empty() {
                own.to_owned()
            } else {
                urls.join(BOUNDARY)
            }
        } else {
            own.to_owned()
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
        let (student, owner) = match email.contains('@') {
            true => (&email, name_key(&with_role(&[Role::Name]))),
            false => (&name, String::new()),
        };
        Submission {
            source: Arc::clone(&self.source),
            line: Some(row.line),
            student: student.to_lowercase(),
            owner,
            name,
            answer: match row.unread_formula {
                _ if lines::is_url(&answer) => Ok(answer),
                Some(column) => Err(InputError::new(
                    "URL",
                    format!(
                        "the formula in column {} could not be evaluated",
                        column + 1
                    ),
                    "its result pasted as text",
                )),
                None => Err(self.missing_url(&row)),
            },
            cells: row.cells,
        }
    }

    /// Names any other column with a solution URL, which the teacher may want to move.
    fn missing_url(&self, row: &Row) -> InputError {
        let is_key = |column: usize| {
            self.source
                .titles
                .get(column)
                .is_some_and(|it| columns::is_answer_key(it))
        };
        let other =
            (0..row.cells.len()).find(|&column| !is_key(column) && has_attempt(row.cell(column)));
        match self.answer.zip(other) {
            Some((answer, other)) => {
                let (answer, other) = (self.source.describe(answer), self.source.describe(other));
                missing_url(&format!(
                    "in column {answer}; the one in column {other} is not graded"
                ))
            }
            None => missing_url("on this line"),
        }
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
