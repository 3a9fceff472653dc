//! Loads a story from a built-in id, a file, standard input or a share link, with bounded memory.

use std::fs::File;
use std::io::Read;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use encoding_rs::WINDOWS_1252;
use engine::error::InputError;
use engine::scenario::{BUILT_IN, BuiltIn, ParsedStory, STORY_BYTES_MAX, Staging, find_link};
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_zlib_with_limit};

use crate::encoding;
use crate::files;
use crate::output::out;

/// Enough for the largest story, or a share link that carries it, in UTF-16.
const INPUT_BYTES_MAX: u64 = 8 * STORY_BYTES_MAX as u64;

pub(crate) type StagedStory = (ParsedStory, Staging);

/// Returns the name of the input for error messages.
pub(crate) fn label(name: &str) -> &str {
    match name {
        "-" => "stdin",
        _ if is_url(name) && !is_file(name) => "URL",
        _ => name,
    }
}

/// Loads a story. A file takes precedence over a built-in story with the same name.
pub(crate) fn open(name: &str) -> Result<StagedStory, InputError> {
    crate::links::refuse_if_cut(name)?;
    match name {
        "-" => read(label(name), std::io::stdin().lock()),
        _ if is_file(name) => read_file(name),
        _ if is_url(name) => from_url(name),
        _ => built_in(name).map_or_else(|| read_file(name), Ok),
    }
}

pub(crate) fn read_file(name: &str) -> Result<StagedStory, InputError> {
    let wrong = |found: String| {
        let names: Vec<&str> = BUILT_IN.iter().map(|story| story.name).collect();
        InputError::new(
            name,
            found,
            format!("a story file, or one of {}", names.join(", ")),
        )
    };
    if files::size(name).map_err(&wrong)?.is_none() {
        return Err(wrong("no such file".to_owned()));
    }
    read(
        name,
        File::open(name).map_err(|error| wrong(error.to_string()))?,
    )
}

fn read(name: &str, source: impl Read) -> Result<StagedStory, InputError> {
    let mut bytes = Vec::new();
    let read = source.take(INPUT_BYTES_MAX).read_to_end(&mut bytes);
    read.map_err(|error| InputError::new(name, error.to_string(), "readable text"))?;
    let (text, is_legacy) = encoding::decode(&bytes, WINDOWS_1252);
    if is_legacy {
        out::note!("{name} is not UTF-8; reading it as Windows-1252");
    }
    let is_complete = (bytes.len() as u64) < INPUT_BYTES_MAX;
    let story = if is_complete && is_url(&text) {
        from_url(&text)
    } else {
        ParsedStory::read_staged(&text)
    };
    story.map_err(|error| InputError {
        what: format!("{name}: {}", error.what),
        ..error
    })
}

fn built_in(name: &str) -> Option<StagedStory> {
    BUILT_IN
        .iter()
        .find(|story| story.name == name)
        .map(BuiltIn::parse_staged)
}

fn is_file(name: &str) -> bool {
    std::path::Path::new(name).is_file()
}

fn is_url(text: &str) -> bool {
    text.contains("v=1") && !text.trim().contains('\n')
}

/// Loads the story in a share URL. As in the web UI, the URL's seed and settings take precedence.
fn from_url(url: &str) -> Result<StagedStory, InputError> {
    let url = url.replace("&amp;", "&");
    let (link, rest) = url.split_once("&text=").unwrap_or((&url, ""));
    let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c));
    let (packed, tail) = rest.split_at(end.unwrap_or(rest.len()));
    let run = find_link(&format!("{link}{tail}"))?.run;
    let (mut story, staging) = if packed.is_empty() {
        let expected =
            "a quoted share link with story= or text=; use `replay --link` for other runs";
        run.story
            .name()
            .and_then(built_in)
            .ok_or_else(|| InputError::new("URL", "no story", expected))?
    } else {
        ParsedStory::read_staged(&unpack(packed)?)?
    };
    if run.story == story.run.story && story.challenge_fields.is_empty() {
        let mutations = story.run.mutations;
        story.run.seed = run.seed;
        story.run.values = run.values;
        story.run.mutations = mutations;
    }
    Ok((story, staging))
}

/// Decodes a URL's `text=` value: zlib data in base64url, then `z`. See `packStory` in the web UI.
fn unpack(packed: &str) -> Result<String, InputError> {
    let damaged = || {
        InputError::new(
            "URL",
            "story text that is damaged or cut off",
            "the whole share link",
        )
    };
    let base64 = packed.strip_suffix('z').ok_or_else(damaged)?;
    let bytes = URL_SAFE_NO_PAD.decode(base64).map_err(|_| damaged())?;
    let text = match decompress_to_vec_zlib_with_limit(&bytes, STORY_BYTES_MAX + 1) {
        Ok(text) => text,
        // The story parser will reject this text as too long.
        Err(error) if error.status == TINFLStatus::HasMoreOutput => error.output,
        Err(_) => return Err(damaged()),
    };
    Ok(String::from_utf8_lossy_owned(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn url(text: &str) -> String {
        let bytes = miniz_oxide::deflate::compress_to_vec_zlib(text.as_bytes(), 1);
        format!(
            "https://example.org/#v=1&seed=7&do=a1.crash.0&text={}z",
            URL_SAFE_NO_PAD.encode(bytes)
        )
    }

    #[test]
    fn a_share_link_gives_its_story_and_seed() {
        let url = url("# Title\n\n## Café\n\n    crash.0\n");
        let (story, _) = open(&url).unwrap();
        assert_eq!((story.cards[0].title.as_str(), story.run.seed), ("Café", 7));
        assert_eq!(
            read("file", format!("{url}\n").as_bytes()).unwrap().0,
            story
        );
        assert!(
            open(&url[..url.len() - 9])
                .unwrap_err()
                .found
                .contains("cut off")
        );
        assert_eq!(open("v=1&story=a3"), open("a3"));
        assert_eq!(open("v=1&seed=1").unwrap_err().found, "no story");
    }

    #[test]
    fn endless_and_highly_compressed_input_is_refused() {
        for result in [
            read("stdin", std::io::repeat(b'#')),
            read("stdin", std::io::repeat(0)),
            open(&url(&"#".repeat(1 << 20))),
        ] {
            assert_eq!(result.unwrap_err().found, "more than 64 KiB");
        }
    }

    #[test]
    fn windows_1252_is_decoded() {
        let (story, _) = read("file", &b"# \x93Caf\xe9\x94 \x96 \x80\n## Card"[..]).unwrap();
        assert_eq!(
            (story.title.as_str(), story.problems.len()),
            ("“Café” – €", 0)
        );
    }
}
