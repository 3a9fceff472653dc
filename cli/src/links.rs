//! Reads a share link from an argument, a file or standard input. The engine does the parsing.

use std::io::Read;

use encoding_rs::WINDOWS_1252;
use engine::command::cut_url;
use engine::error::InputError;
use engine::scenario::{
    EPOCH, FoundLink, Run, TEXT_BYTES_MAX, commit_of_epoch, encode, find_link, sender_note,
};

use crate::encoding;
use crate::files;
use crate::output::out;

const STANDARD_INPUT: &str = "-";

/// Parses the `--link` argument, and warns about any ignored input.
pub(crate) fn read(given: &str) -> Result<Run, InputError> {
    Ok(read_with_text(given)?.run)
}

/// Like [`read`], but also returns the fragment as it was written.
pub(crate) fn read_with_text(given: &str) -> Result<FoundLink, InputError> {
    let (found, note) = read_with_note(given)?;
    if let Some(note) = note {
        out::note!("the sender's note: {note}");
    }
    Ok(found)
}

/// Like [`read_with_text`], but leaves it to the caller to show the sender's note.
pub(crate) fn read_with_note(given: &str) -> Result<(FoundLink, Option<String>), InputError> {
    let (found, text) = find(given)?;
    let note = sender_note(&text).unwrap_or_else(|error| {
        out::note!("--link: ignored {error}");
        None
    });
    if let Some(passed_over) = &found.passed_over {
        out::note!("--link: {passed_over}");
    }
    if found.link == "v=1" {
        out::note!("--link: {}", cut_url::ONLY_VERSION);
    }
    warn_if_other_epoch(&found.run);
    for warning in found.run.quorum_warnings() {
        out::note!("{warning}");
    }
    Ok((found, note))
}

/// Warns if the URL is from another engine version, and names the commit that replays it exactly.
fn warn_if_other_epoch(run: &Run) {
    let epoch = run.epoch;
    if epoch == EPOCH {
        return;
    }
    out::note!(
        "this URL is from engine epoch {epoch}; this build is epoch {EPOCH}, so the run may differ"
    );
    if let Some(commit) = commit_of_epoch(epoch) {
        out::note!(
            "for an exact replay: git worktree add ../epoch-{epoch} {commit} && cd ../epoch-{epoch} && \
             cargo run --release -p cli -- replay --link '{}'",
            encode(run)
        );
    }
}

/// Fails if an argument is what a shell has left of a URL.
pub(crate) fn refuse_if_cut(given: &str) -> Result<(), InputError> {
    match files::size(given) {
        Ok(Some(_)) => Ok(()),
        _ => cut_url::check(given),
    }
}

/// Returns the link, and the text that it was found in.
fn find(given: &str) -> Result<(FoundLink, String), InputError> {
    if given == STANDARD_INPUT {
        return find_in("standard input", std::io::stdin().lock());
    }
    refuse_if_cut(given)?;
    // Try the argument as a link first, since a file may be named after its link.
    let as_text = match find_link(given) {
        Ok(found) => return Ok((found, given.to_owned())),
        Err(error) => error,
    };
    let wrong = |found: String| {
        let expected = "a share link (v=1&seed=211) or the name of a file that contains one";
        InputError::new("--link", found, expected)
    };
    match files::size(given) {
        Ok(Some(_)) => {
            let file = std::fs::File::open(given);
            find_in(
                given,
                file.map_err(|error| wrong(format!("{given}: {error}")))?,
            )
        }
        _ if given.contains(['=', '%']) => Err(as_text),
        Ok(None) => Err(wrong(format!("{given}: no such file"))),
        Err(found) => Err(wrong(found)),
    }
}

fn find_in(name: &str, source: impl Read) -> Result<(FoundLink, String), InputError> {
    let mut bytes = Vec::new();
    // Bound the read itself: some special files report a size of zero but have content.
    let limit = u64::try_from(TEXT_BYTES_MAX).unwrap_or(u64::MAX) + 1;
    let read = source.take(limit).read_to_end(&mut bytes);
    let found = read
        .map_err(|error| InputError::new("text", error.to_string(), "readable text"))
        .map(|_| encoding::decode(&bytes, WINDOWS_1252).0)
        .and_then(|text| Ok((find_link(&text)?, text)));
    found.map_err(|error| {
        InputError::new(
            format!("{name}: {}", error.what),
            error.found,
            error.expected,
        )
    })
}
