//! Extracts Rust paths and JavaScript imports from source text.
//!
//! This is text matching, not parsing, and is reliable only for this repository's code style.

/// A referenced path and its line number, starting at 1.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Reference {
    pub(super) line: usize,
    pub(super) path: String,
}

/// Rust's string delimiter. The single quote is excluded because it also starts lifetimes.
pub(super) const RUST_QUOTES: &[char] = &['"'];
pub(super) const SCRIPT_QUOTES: &[char] = &['"', '\'', '`'];

/// Replaces every comment with spaces, preserving line and column numbers.
pub(super) fn without_comments(text: &str, quotes: &[char]) -> String {
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let (length, is_comment) = if rest.starts_with("//") {
            (rest.find('\n').unwrap_or(rest.len()), true)
        } else if let Some(body) = rest.strip_prefix("/*") {
            (body.find("*/").map_or(rest.len(), |at| at + 4), true)
        } else if rest.starts_with("'\"'") {
            (3, false)
        } else if quotes.contains(&first) {
            (literal_length(rest, first), false)
        } else {
            (first.len_utf8(), false)
        };
        let (piece, after) = rest.split_at(length);
        if is_comment {
            plain.extend(piece.chars().map(|c| if c == '\n' { '\n' } else { ' ' }));
        } else {
            plain.push_str(piece);
        }
        rest = after;
    }
    plain
}

/// Returns the length of the string literal at the start of `rest`, or 1 if it is unterminated.
fn literal_length(rest: &str, quote: char) -> usize {
    let mut is_escaped = false;
    for (at, c) in rest.char_indices().skip(1) {
        if is_escaped {
            is_escaped = false;
        } else if c == '\\' {
            is_escaped = true;
        } else if c == quote {
            return at + 1;
        }
    }
    1
}

/// Returns every path in `code` that starts with `root`, such as `std::`, expanding `{...}` groups.
pub(super) fn rust_paths(code: &str, root: &str) -> Vec<Reference> {
    let mut found = Vec::new();
    for (at, _) in code.match_indices(root) {
        let is_inside_word = code[..at]
            .chars()
            .next_back()
            .is_some_and(|c| is_word(c) || c == ':');
        if !is_inside_word {
            let line = line_of(code, at);
            for path in expand_use_tree(&code[at + root.len()..]) {
                let path = format!("{root}{path}");
                found.push(Reference { line, path });
            }
        }
    }
    found
}

/// Expands the text after a `::`, such as `a::b`, `{a, b::{c, d}}` or `*`, into single paths.
fn expand_use_tree(rest: &str) -> Vec<String> {
    let rest = rest.trim_start();
    if let Some(group) = rest.strip_prefix('{') {
        return members(group)
            .into_iter()
            .flat_map(expand_use_tree)
            .collect();
    }
    let name: String = rest
        .chars()
        .take_while(|&c| is_word(c) || c == '*')
        .collect();
    match rest[name.len()..].strip_prefix("::") {
        Some(deeper) if deeper.starts_with(|c: char| is_word(c) || c == '{' || c == '*') => {
            expand_use_tree(deeper)
                .into_iter()
                .map(|tail| format!("{name}::{tail}"))
                .collect()
        }
        _ => vec![name],
    }
}

/// Splits the text after an opening brace at top-level commas, up to the matching closing brace.
fn members(group: &str) -> Vec<&str> {
    let mut depth = 0_usize;
    let mut start = 0;
    let mut found = Vec::new();
    for (at, c) in group.char_indices() {
        match c {
            '{' => depth += 1,
            '}' if depth == 0 => {
                found.push(&group[start..at]);
                break;
            }
            '}' => depth -= 1,
            ',' if depth == 0 => {
                found.push(&group[start..at]);
                start = at + 1;
            }
            _ => {}
        }
    }
    found.retain(|member| !member.trim().is_empty());
    found
}

/// Returns the modules that JavaScript `code` imports, statically or with a literal `import()`.
pub(super) fn script_imports(code: &str) -> Vec<Reference> {
    let mut found = Vec::new();
    for opening in ["from", "import"] {
        for (at, _) in code.match_indices(opening) {
            if code[..at].chars().next_back().is_some_and(is_word) {
                continue;
            }
            let rest = code[at + opening.len()..].trim_start();
            let rest = if opening == "import" {
                rest.strip_prefix('(').map_or(rest, str::trim_start)
            } else {
                rest
            };
            let Some(quote) = rest.chars().next().filter(|c| matches!(c, '"' | '\'')) else {
                continue;
            };
            if let Some(path) = rest[1..].split(quote).next() {
                let line = line_of(code, at);
                let path = path.to_owned();
                found.push(Reference { line, path });
            }
        }
    }
    found.sort_by_key(|reference| reference.line);
    found
}

/// Returns the line numbers, starting at 1, where `word` occurs as a whole word.
pub(super) fn lines_with_word(code: &str, word: &str) -> Vec<usize> {
    let stands_alone = |at: usize| {
        let before = code[..at].chars().next_back();
        let after = code[at + word.len()..].chars().next();
        let opens_with_word = word.starts_with(is_word);
        let ends_with_word = word.ends_with(is_word);
        !(opens_with_word && before.is_some_and(is_word)
            || ends_with_word && after.is_some_and(is_word))
    };
    code.match_indices(word)
        .filter(|&(at, _)| stands_alone(at))
        .map(|(at, _)| line_of(code, at))
        .collect()
}

fn line_of(code: &str, at: usize) -> usize {
    code[..at].matches('\n').count() + 1
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}
