//! Reads solutions: single URLs, or lists with a name and a URL on each line, in any order and with any separator.

use std::fs::File;
use std::io::Read;

use engine::error::InputError;
use engine::scenario::{Run, TEXT_BYTES_MAX, find_link, text_from_bytes};

use crate::files;

const ROWS_MAX: usize = 10_000;
const NAME_CHARS_MAX: usize = 200;
const COLUMN_TITLES: [&str; 5] = ["url", "link", "solution", "answer", "submission"];

pub(super) struct Submission {
    /// Line number in the submission list, starting at 1.
    pub(super) line: Option<usize>,
    /// Everything on the line except the URL.
    pub(super) name: String,
    url: String,
}

impl Submission {
    fn parse(line: Option<usize>, text: &str) -> Self {
        let text = text.replace("&amp;", "&").replace("](", " ");
        let (urls, rest): (Vec<&str>, Vec<&str>) = text
            .split(|c: char| c.is_whitespace() || c.is_control() || ",;|\"[".contains(c))
            .filter(|word| word.contains(char::is_alphanumeric))
            .partition(|word| is_url(word));
        Self {
            line,
            name: rest
                .join(" ")
                .trim_end_matches(':')
                .chars()
                .take(NAME_CHARS_MAX)
                .collect(),
            url: urls.join(" and "),
        }
    }

    pub(super) fn run(&self) -> Result<Run, InputError> {
        if self.url.is_empty() {
            return Err(InputError::new(
                "URL",
                "missing",
                "a solution URL on this line",
            ));
        }
        // The challenge's text is not trusted, and can be longer than a URL may be.
        let mut parts = self.url.split("&text=");
        let mut url = parts.next().unwrap_or_default().to_owned();
        url.extend(parts.map(|part| {
            part.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || "-_".contains(c))
        }));
        Ok(find_link(&url)?.run)
    }

    fn is_header(&self) -> bool {
        let name = self.name.to_lowercase();
        let words: Vec<&str> = name.split(|c: char| !c.is_alphabetic()).collect();
        // "Ada, no solution" is a student's row.
        self.url.is_empty()
            && !words.contains(&"no")
            && words.iter().any(|word| COLUMN_TITLES.contains(word))
    }
}

fn is_url(text: &str) -> bool {
    text.contains('=') || text.contains("://") || text.to_ascii_lowercase().contains("%3d")
}

/// Reads submissions from `given`: a URL, a file name, or `-` for standard input.
pub(super) fn read(given: &str) -> Result<Vec<Submission>, InputError> {
    let wrong = |found: String| {
        InputError::new(
            "solutions",
            found,
            "a URL, or a file with a name and a URL on each line",
        )
    };
    let unreadable = |error: std::io::Error| wrong(format!("{given}: {error}"));
    let source: Box<dyn Read> = match files::size(given) {
        _ if given == "-" => Box::new(std::io::stdin()),
        Ok(Some(_)) => Box::new(File::open(given).map_err(unreadable)?),
        _ if given.ends_with("v=1") => {
            let expected = "the URL in quotes, because the shell ends a command at &";
            return Err(InputError::new("URL", "ends after v=1", expected));
        }
        _ if is_url(given) => return Ok(vec![Submission::parse(None, given)]),
        Ok(None) => return Err(wrong(format!("{given}: no such file"))),
        Err(found) => return Err(wrong(found)),
    };
    let mut bytes = Vec::new();
    source
        .take(TEXT_BYTES_MAX as u64 + 1)
        .read_to_end(&mut bytes)
        .map_err(unreadable)?;
    if bytes.len() > TEXT_BYTES_MAX {
        return Err(wrong(format!(
            "{given}: larger than {} MiB",
            TEXT_BYTES_MAX >> 20
        )));
    }
    let text = text_from_bytes(&bytes).replace("\r\n", "\n");
    let mut rows: Vec<Submission> = (1..)
        .zip(text.trim_start_matches('\u{feff}').split(['\n', '\r']))
        .filter(|(_, line)| line.contains(char::is_alphanumeric) && !line.starts_with("# "))
        .map(|(number, line)| Submission::parse(Some(number), line))
        .take(ROWS_MAX + 1)
        .collect();
    if rows.len() > ROWS_MAX {
        return Err(wrong(format!("{given}: more than {ROWS_MAX} lines")));
    }
    if rows.iter().all(|row| row.url.is_empty()) {
        return Err(wrong(format!("{given}: no URLs")));
    }
    if rows[0].is_header() {
        rows.remove(0);
    }
    Ok(rows)
}
