//! The file that lets a sweep resume: a header line that identifies the sweep, then one JSON line per seed,
//! appended as it finishes. Files from several shards may be concatenated.
//!
//! A file from an incompatible build is only read. A file that belongs to anything else must never be
//! modified.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{File, OpenOptions, TryLockError};
use std::io::{BufRead, BufReader, Read as _, Seek as _, SeekFrom, Write as _};

use engine::Totals;
use engine::error::InputError;
use engine::run::{Gates, VerdictKind};
use engine::scenario::commit_of_epoch;
use serde::{Deserialize, Serialize};

use crate::commands::sweep::decisions::DecisionSet;
use crate::files;
use crate::output::coverage::Coverage;
use crate::output::out;
use crate::output::summary::counted;

/// Most bytes read as one line. Valid rows are far shorter.
const LINE_BYTES_MAX: u64 = 1 << 20;

/// Largest accepted resume file: about ten million seeds.
const FILE_BYTES_MAX: u64 = 16 << 30;

/// The start of a header line. No other line contains it, since JSON escapes quotes in strings.
const HEADER_PREFIX: &[u8] = b"{\"sweep\":";

/// Some editors and Windows shells start a UTF-8 file with this.
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// The stored result of one seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Row {
    /// Stored as a string, because many JSON parsers keep only 53 bits.
    #[serde(with = "as_text")]
    pub(crate) seed: u64,
    /// The seed's strategy, with `--all`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) strategy: Option<String>,
    pub(crate) verdict: VerdictKind,
    pub(crate) totals: Totals,
    /// How often each invariant was checked.
    #[serde(default)]
    pub(crate) checks: Vec<u64>,
    /// The ticks for which a liveness check was suspended, by invariant and reason: `I16 no-quorum`.
    #[serde(default)]
    pub(crate) suspensions: BTreeMap<String, u64>,
    #[serde(default)]
    pub(crate) coverage: Coverage,
    #[serde(default)]
    pub(crate) decisions: DecisionSet,
    /// Why its loss of acknowledged ops is permitted. Files from before epoch 10 lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) loss_reason: Option<String>,
    pub(crate) explanation: String,
    pub(crate) link: String,
}

impl Row {
    /// Becomes `other` if that has the shorter URL. The seed breaks a tie, so the order of results does not matter.
    pub(super) fn keep_shorter(&mut self, other: &Self) {
        if (other.link.len(), other.seed) < (self.link.len(), self.seed) {
            self.clone_from(other);
        }
    }
}

/// The header that identifies a sweep. It records the flags, not the randomized settings, since
/// different sweeps may draw the same settings for one seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Header {
    /// The run configuration from the flags, without the seed.
    pub(crate) sweep: String,
    /// The version of the engine's behaviour. Files from epoch 1 lack this field.
    #[serde(default = "first_epoch")]
    pub(crate) epoch: u32,
    /// A hash of a few short runs, used to detect builds whose results differ.
    #[serde(default)]
    pub(crate) engine: String,
    pub(crate) ticks: u32,
    pub(crate) settle: bool,
    pub(crate) heal: bool,
    pub(crate) gates: Gates,
}

/// This sweep's header as written by the current build and by earlier epochs.
#[derive(Clone, Debug)]
pub(crate) struct HeaderVersions {
    pub(crate) current: Header,
    pub(crate) epoch_1: Header,
    /// In epoch 2, `--faults swarm` meant `swarm-2`.
    pub(crate) epoch_2: Header,
    /// In epoch 3, it meant `swarm-3`.
    pub(crate) epoch_3: Header,
    /// In epochs 4 and 5, it meant `swarm-4`.
    pub(crate) epoch_4: Header,
}

fn first_epoch() -> u32 {
    1
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Line {
    Row(Box<Row>),
    Identity(Header),
}

/// An open resume file, locked until dropped.
pub(crate) struct ResumeFile {
    name: String,
    file: File,
}

/// The result of opening a resume file that belongs to this sweep.
pub(crate) struct Opened {
    pub(crate) seeds: BTreeSet<u64>,
    /// The file to append to, or an error if only another build can resume it.
    pub(crate) file: Result<ResumeFile, InputError>,
}

impl ResumeFile {
    /// Opens or creates the file, and calls `on_row` once for each seed in it.
    pub(crate) fn open(
        name: &str,
        headers: &HeaderVersions,
        on_row: impl FnMut(Row),
    ) -> Result<Opened, InputError> {
        let wrong = |found: String| {
            let expected = "this sweep's resume file, or a new file name";
            InputError::new("--resume", found, expected)
        };
        let failed = |error: std::io::Error| wrong(format!("{name}: {error}"));
        let size = files::size(name).map_err(wrong)?.unwrap_or(0);
        if size > FILE_BYTES_MAX {
            return Err(wrong(format!("{name}: too large ({size} bytes)")));
        }
        // Not append mode: Windows cannot truncate a file opened only for appending.
        let mut options = OpenOptions::new();
        let options = options.read(true).write(true).create(true).truncate(false);
        let mut file = options.open(name).map_err(failed)?;
        lock(&file, name)?;
        let contents = read(&mut BufReader::new(&file), headers, on_row);
        let contents = contents.map_err(|found| wrong(format!("{name}: {found}")))?;
        if contents.unreadable > 0 {
            out::note!(
                "{name}: skipped {}; the affected seeds will run again",
                counted(contents.unreadable, "unreadable line", "unreadable lines")
            );
        }
        if let Some(epoch) = contents.other_build {
            let file = Err(other_build_error(name, epoch));
            let seeds = contents.seeds;
            return Ok(Opened { seeds, file });
        }
        // Drop a torn last line. This is safe because the header matched this sweep.
        file.set_len(contents.complete_bytes).map_err(failed)?;
        file.seek(SeekFrom::End(0)).map_err(failed)?;
        let mut ledger = Self {
            name: name.to_owned(),
            file,
        };
        if contents.complete_bytes == 0 {
            ledger.append(&headers.current)?;
        }
        Ok(Opened {
            seeds: contents.seeds,
            file: Ok(ledger),
        })
    }

    /// Appends a finished seed in a single write, so that an interrupt can tear only the last line.
    pub(crate) fn write(&mut self, row: &Row) -> Result<(), InputError> {
        self.append(row)
    }

    fn append(&mut self, value: &impl Serialize) -> Result<(), InputError> {
        let written = self.file.write_all(json_line(value).as_bytes());
        written.map_err(|error| {
            let found = format!("{}: {error}", self.name);
            InputError::new("--resume", found, "a writable file")
        })
    }
}

/// The error for a file from a build with different results, which must not be mixed with ours.
fn other_build_error(name: &str, epoch: u32) -> InputError {
    let found = format!("{name}: written by another build, whose results differ");
    let build = match commit_of_epoch(epoch) {
        Some(commit) => format!("the build of commit {commit} to resume it"),
        None => "the build that created it to resume it".to_owned(),
    };
    InputError::new("--resume", found, format!("{build}, or a new file name"))
}

fn lock(file: &File, name: &str) -> Result<(), InputError> {
    match file.try_lock() {
        Ok(()) => Ok(()),
        Err(TryLockError::WouldBlock) => {
            let found = format!("{name}: another sweep is writing to it");
            Err(InputError::new(
                "--resume",
                found,
                "a separate file for each sweep",
            ))
        }
        // Some network file systems do not support locks, so only warn.
        Err(TryLockError::Error(error)) => {
            out::note!("cannot lock {name} ({error}); make sure that no other sweep writes to it");
            Ok(())
        }
    }
}

fn json_line(value: &impl Serialize) -> String {
    let text = serde_json::to_string(value);
    text.expect("plain data with text keys is always JSON") + "\n"
}

#[derive(Debug, Default)]
struct Contents {
    seeds: BTreeSet<u64>,
    /// Length of the file up to the end of its last complete line.
    complete_bytes: u64,
    unreadable: u64,
    /// Set to the writer's epoch if an incompatible build wrote part of the file.
    other_build: Option<u32>,
}

/// Parses a resume file, which must be empty or start with this sweep's header.
fn read(
    text: &mut impl BufRead,
    headers: &HeaderVersions,
    mut on_row: impl FnMut(Row),
) -> Result<Contents, String> {
    let mut contents = Contents::default();
    let mut bytes = 0;
    let mut part = Vec::new();
    loop {
        part.clear();
        let limited = &mut text.by_ref().take(LINE_BYTES_MAX);
        let read = limited.read_until(b'\n', &mut part);
        bytes += read.map_err(|error| error.to_string())? as u64;
        // Strip the BOM from any line, because shard files may be concatenated.
        if part.starts_with(BYTE_ORDER_MARK) {
            part.drain(..BYTE_ORDER_MARK.len());
        }
        if contents.complete_bytes == 0 {
            if !check_first_line(&part, headers, &mut contents)? {
                return Ok(contents);
            }
        } else if part.is_empty() {
            contents.unreadable += u64::from(bytes > contents.complete_bytes);
            return Ok(contents);
        } else if part.ends_with(b"\n") {
            match serde_json::from_slice(&part) {
                // The seed runs again, since this sweep may have a higher limit.
                Ok(Line::Row(row)) if row.verdict == VerdictKind::MemoryLimit => {}
                Ok(Line::Row(row)) if contents.seeds.insert(row.seed) => on_row(*row),
                Ok(Line::Row(_)) => {}
                Ok(Line::Identity(found)) => contents.check_header(&found, headers)?,
                Err(_) => {
                    contents.unreadable += 1;
                    check_embedded_header(&part, headers, &mut contents)?;
                }
            }
        }
        if part.ends_with(b"\n") {
            contents.complete_bytes = bytes;
        }
    }
}

/// Returns `true` for this sweep's header, and `false` if the file is empty or the header is torn.
fn check_first_line(
    first: &[u8],
    headers: &HeaderVersions,
    contents: &mut Contents,
) -> Result<bool, String> {
    if json_line(&headers.current).as_bytes().starts_with(first) && !first.ends_with(b"\n") {
        return Ok(false);
    }
    if matches!(first, [0xff, 0xfe, ..] | [0xfe, 0xff, ..]) {
        return Err("encoded as UTF-16 (convert it to UTF-8)".into());
    }
    let whole = Some(first).filter(|first| first.ends_with(b"\n"));
    match whole.map(serde_json::from_slice) {
        Some(Ok(Line::Identity(found))) => contents.check_header(&found, headers).map(|()| true),
        Some(Ok(Line::Row(_)) | Err(_)) | None => {
            Err("its first line is not a sweep header".into())
        }
    }
}

/// Checks a header that follows a torn line, as happens when shard files are concatenated.
fn check_embedded_header(
    part: &[u8],
    headers: &HeaderVersions,
    contents: &mut Contents,
) -> Result<(), String> {
    let mut windows = part.windows(HEADER_PREFIX.len());
    let found = windows
        .rposition(|window| window == HEADER_PREFIX)
        .and_then(|start| serde_json::from_slice(&part[start..]).ok());
    found.map_or(Ok(()), |found| contents.check_header(&found, headers))
}

impl Contents {
    fn check_header(&mut self, found: &Header, headers: &HeaderVersions) -> Result<(), String> {
        if *found == headers.current {
            return Ok(());
        }
        let written = match found.epoch {
            1 => &headers.epoch_1,
            2 => &headers.epoch_2,
            3 => &headers.epoch_3,
            4 | 5 => &headers.epoch_4,
            _ => &headers.current,
        };
        let of_that_build = Header {
            epoch: found.epoch,
            engine: found.engine.clone(),
            ..written.clone()
        };
        if of_that_build == *found {
            self.other_build = Some(found.epoch);
            return Ok(());
        }
        let phase = if found.settle {
            ""
        } else {
            " without a quiesce phase"
        };
        let given = match found.sweep.as_str() {
            "" => "default settings",
            given => given,
        };
        let ticks = found.ticks;
        Err(format!(
            "belongs to another sweep, {given} over {ticks} ticks{phase}"
        ))
    }
}

mod as_text {
    use serde::{Deserialize as _, Deserializer, Serializer, de};

    pub(super) fn serialize<S: Serializer>(seed: &u64, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(seed)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<u64, D::Error> {
        let text = String::deserialize(from)?;
        text.parse().map_err(de::Error::custom)
    }
}

#[cfg(test)]
mod tests;
