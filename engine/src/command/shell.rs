//! Finds `workload-fuzz` commands in pasted text and splits their arguments. The text may come from
//! sh, PowerShell, cmd or a web page, so this accepts more than a POSIX lexer would. Nothing is expanded.

use super::Flag;

const PROGRAM: &str = "workload-fuzz";

/// The arguments of each command in the text.
pub(super) fn find_commands(text: &str) -> Vec<Vec<String>> {
    let text = logical_lines(text);
    let statements = text.lines().flat_map(|line| line.split("&&"));
    let statements = statements.flat_map(|line| line.split("; "));
    statements
        .filter_map(find_arguments)
        .map(split_words)
        .collect()
}

/// Joins continued and wrapped lines, and undoes typographic dashes.
fn logical_lines(text: &str) -> String {
    let mut joined = String::new();
    let mut continues = false;
    for line in text
        .replace(['–', '—'], "--")
        .replace('\u{feff}', "")
        .lines()
    {
        // A leading `>` is a shell continuation prompt or an email quote.
        let line = line
            .trim_start_matches(|c: char| c == '>' || c.is_whitespace())
            .trim_end();
        let is_wrapped = starts_with_flag(line) && !joined.ends_with(['\n', '`', ':']);
        joined.push(if continues || is_wrapped { ' ' } else { '\n' });
        let continued = line.strip_suffix(['\\', '^']).or(line.strip_suffix(" `"));
        continues = continued.is_some();
        joined += continued.unwrap_or(line);
    }
    // A one-line text field has already turned line breaks into spaces.
    joined.replace(" ` ", " ")
}

fn starts_with_flag(text: &str) -> bool {
    let name = text.strip_prefix("--");
    name.is_some_and(|name| name.starts_with(|c: char| c.is_ascii_alphabetic()))
}

/// The text after the program's name, if the statement runs it.
fn find_arguments(statement: &str) -> Option<&str> {
    if let Some((_, cargo)) = statement.split_once("cargo ") {
        let (options, arguments) = cargo.split_once(" -- ")?;
        let runs = options
            .split_whitespace()
            .any(|word| matches!(word, "run" | "r"));
        return runs.then_some(arguments);
    }
    let statement = statement.trim_start_matches([' ', '`']);
    let first = statement.split([' ', '=']).next()?;
    if first == "--seed" || Flag::from_name(first).is_some() {
        return Some(statement);
    }
    // The program's name may also appear as a directory in the shell prompt.
    statement.match_indices(PROGRAM).find_map(|(start, _)| {
        let rest = &statement[start + PROGRAM.len()..];
        let rest = rest
            .trim_start_matches(".exe")
            .trim_start_matches(['"', '\'']);
        let rest = rest.strip_prefix(char::is_whitespace)?.trim_start();
        rest.starts_with(|c: char| c.is_ascii_alphabetic() || "-\\^\"'".contains(c))
            .then_some(rest)
    })
}

/// Splits arguments, up to a pipe, a redirection, a comment or the end of a Markdown code span.
fn split_words(arguments: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    for character in arguments.chars() {
        let character = match character {
            '‘' | '’' => '\'',
            '“' | '”' => '"',
            other => other,
        };
        match character {
            _ if quote == Some(character) => quote = None,
            _ if quote.is_some() => word.get_or_insert_default().push(character),
            '\'' | '"' => {
                quote = Some(character);
                word.get_or_insert_default();
            }
            '>' | '<' => {
                // Drop the file descriptor in a redirection such as `2>&1`.
                word.take_if(|word| word == "1" || word == "2");
                break;
            }
            '|' | ';' | '`' => break,
            '#' | '&' if word.is_none() => break,
            '\\' | '^' => {}
            _ if character.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(character),
        }
    }
    words.extend(word);
    words
}
