//! The file that lets a sweep resume: a header line that identifies the sweep, then one JSON line per seed,
//! appended as it finishes. Files from several shards may be concatenated.
//!
//! A file from an incompatible build is only read. A file that belongs to anything else must never be
//! modified.

use std::collections::BTreeSet;
use std::fs::{File, OpenOptions, TryLockError};
use std::io::{BufRead, BufReader, Read as _, Seek as _, SeekFrom, Write as _};

use engine::Totals;
use engine::error::InputError;
use engine::run::{Gates, VerdictKind};
use engine::scenario::commit_of_epoch;
use serde::{Deserialize, Serialize};

use crate::files;
use crate::output::coverage::Coverage;
use crate::output::out;
use crate::output::summary::counted;

/// Longest line that is read at once; rows are far shorter.
const LINE_BYTES_MAX: u64 = 1 << 20;

/// Largest file that is taken up: some ten million seeds.
const FILE_BYTES_MAX: u64 = 16 << 30;

/// How an identity line begins. No other line holds this: inside texts, JSON escapes the quotes.
const IDENTITY_BEGINS: &[u8] = b"{\"sweep\":";

/// Some editors and Windows shells start a UTF-8 file with this.
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// What is kept of one seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Row {
    /// As text: readers of JSON hold only 53 bits.
    #[serde(with = "as_text")]
    pub(crate) seed: u64,
    pub(crate) verdict: VerdictKind,
    pub(crate) totals: Totals,
    /// How often each property was put to the test.
    #[serde(default)]
    pub(crate) checks: Vec<u64>,
    #[serde(default)]
    pub(crate) coverage: Coverage,
    pub(crate) explanation: String,
    pub(crate) link: String,
}

/// Which sweep it is. What was given, not what a seed draws: two sweeps may draw the same for one seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    /// What was given of each run, apart from its seed.
    pub(crate) sweep: String,
    /// The epoch of the build; files of the first lack it.
    #[serde(default = "first_epoch")]
    pub(crate) epoch: u32,
    /// How the build plays a few short runs.
    #[serde(default)]
    pub(crate) engine: String,
    pub(crate) ticks: u32,
    pub(crate) settle: bool,
    pub(crate) heal: bool,
    pub(crate) gates: Gates,
}

/// Which sweep it is, as this build writes it down, and as those of earlier epochs did.
#[derive(Clone, Debug)]
pub(crate) struct Identities {
    pub(crate) now: Identity,
    pub(crate) first: Identity,
    /// In epoch 2, `--faults swarm` meant `swarm-2`.
    pub(crate) second: Identity,
}

fn first_epoch() -> u32 {
    1
}

/// A line of the file.
#[derive(Deserialize)]
#[serde(untagged)]
enum Line {
    Row(Box<Row>),
    Identity(Identity),
}

/// The open file, locked as long as it is.
pub(crate) struct Ledger {
    name: String,
    file: File,
}

/// A file of this sweep.
pub(crate) struct Opened {
    /// The seeds that it holds.
    pub(crate) seeds: BTreeSet<u64>,
    /// It goes on; or another build must go on with it.
    pub(crate) file: Result<Ledger, InputError>,
}

impl Ledger {
    /// Opens or makes the file and hands over the rows it holds, each seed once.
    pub(crate) fn open(
        name: &str,
        identities: &Identities,
        take: impl FnMut(Row),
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
        // Not to append: Windows lets nobody cut a file that is open for that alone.
        let mut options = OpenOptions::new();
        let options = options.read(true).write(true).create(true).truncate(false);
        let mut file = options.open(name).map_err(failed)?;
        lock(&file, name)?;
        let held = read(&mut BufReader::new(&file), identities, take);
        let held = held.map_err(|found| wrong(format!("{name}: {found}")))?;
        if held.unreadable > 0 {
            out::note!(
                "{name}: skipped {}; the affected seeds will run again",
                counted(held.unreadable, "unreadable line", "unreadable lines")
            );
        }
        if let Some(epoch) = held.other_build {
            let file = Err(other_build(name, epoch));
            let seeds = held.seeds;
            return Ok(Opened { seeds, file });
        }
        // What is cut off is a line that an interruption tore, in a file that is known to be ours.
        file.set_len(held.whole_bytes).map_err(failed)?;
        file.seek(SeekFrom::End(0)).map_err(failed)?;
        let mut ledger = Self {
            name: name.to_owned(),
            file,
        };
        if held.whole_bytes == 0 {
            ledger.append(&identities.now)?;
        }
        Ok(Opened {
            seeds: held.seeds,
            file: Ok(ledger),
        })
    }

    /// Writes one finished seed down, with one call, so that an interruption tears no line but the
    /// last.
    pub(crate) fn write(&mut self, row: &Row) -> Result<(), InputError> {
        self.append(row)
    }

    fn append(&mut self, value: &impl Serialize) -> Result<(), InputError> {
        let written = self.file.write_all(line(value).as_bytes());
        written.map_err(|error| {
            let found = format!("{}: {error}", self.name);
            InputError::new("--resume", found, "a writable file")
        })
    }
}

/// Rows of builds that play runs otherwise do not mix.
fn other_build(name: &str, epoch: u32) -> InputError {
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
        // Some network file systems have no locks; their users are told, not turned away.
        Err(TryLockError::Error(error)) => {
            out::note!("cannot lock {name} ({error}); make sure that no other sweep writes to it");
            Ok(())
        }
    }
}

fn line(value: &impl Serialize) -> String {
    let text = serde_json::to_string(value);
    text.expect("plain data with text keys is always JSON") + "\n"
}

/// What a file holds.
#[derive(Debug, Default)]
struct Held {
    seeds: BTreeSet<u64>,
    /// Up to the end of the last whole line.
    whole_bytes: u64,
    unreadable: u64,
    /// The epoch of another build that wrote some of it.
    other_build: Option<u32>,
}

/// Reads a file that begins with the identity of this sweep, or is empty.
fn read(
    text: &mut impl BufRead,
    identities: &Identities,
    mut take: impl FnMut(Row),
) -> Result<Held, String> {
    let mut held = Held::default();
    let mut bytes = 0;
    let mut part = Vec::new();
    loop {
        part.clear();
        let limited = &mut text.by_ref().take(LINE_BYTES_MAX);
        let read = limited.read_until(b'\n', &mut part);
        bytes += read.map_err(|error| error.to_string())? as u64;
        // On any line, because shard files may be concatenated.
        if part.starts_with(BYTE_ORDER_MARK) {
            part.drain(..BYTE_ORDER_MARK.len());
        }
        if held.whole_bytes == 0 {
            if !is_begun(&part, identities, &mut held)? {
                return Ok(held);
            }
        } else if part.is_empty() {
            held.unreadable += u64::from(bytes > held.whole_bytes);
            return Ok(held);
        } else if part.ends_with(b"\n") {
            match serde_json::from_slice(&part) {
                Ok(Line::Row(row)) if held.seeds.insert(row.seed) => take(*row),
                Ok(Line::Row(_)) => {}
                Ok(Line::Identity(found)) => held.compare(&found, identities)?,
                Err(_) => {
                    held.unreadable += 1;
                    compare_swallowed(&part, identities, &mut held)?;
                }
            }
        }
        if part.ends_with(b"\n") {
            held.whole_bytes = bytes;
        }
    }
}

/// Whether a first line says that the file is of this sweep; not where it is empty, or torn while that
/// line was written.
fn is_begun(first: &[u8], identities: &Identities, held: &mut Held) -> Result<bool, String> {
    if line(&identities.now).as_bytes().starts_with(first) && !first.ends_with(b"\n") {
        return Ok(false);
    }
    if matches!(first, [0xff, 0xfe, ..] | [0xfe, 0xff, ..]) {
        return Err("encoded as UTF-16 (convert it to UTF-8)".into());
    }
    let whole = Some(first).filter(|first| first.ends_with(b"\n"));
    match whole.map(serde_json::from_slice) {
        Some(Ok(Line::Identity(found))) => held.compare(&found, identities).map(|()| true),
        Some(Ok(Line::Row(_)) | Err(_)) | None => {
            Err("its first line is not a sweep header".into())
        }
    }
}

/// A torn last line swallows the first one of the file that was put behind it.
fn compare_swallowed(part: &[u8], identities: &Identities, held: &mut Held) -> Result<(), String> {
    let mut places = part.windows(IDENTITY_BEGINS.len());
    let found = places
        .rposition(|window| window == IDENTITY_BEGINS)
        .and_then(|place| serde_json::from_slice(&part[place..]).ok());
    found.map_or(Ok(()), |found| held.compare(&found, identities))
}

impl Held {
    fn compare(&mut self, found: &Identity, identities: &Identities) -> Result<(), String> {
        if *found == identities.now {
            return Ok(());
        }
        let written = match found.epoch {
            1 => &identities.first,
            2 => &identities.second,
            _ => &identities.now,
        };
        let of_that_build = Identity {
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
