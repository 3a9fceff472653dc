//! Checks user-supplied paths. Only regular files are opened, because a device or pipe may never
//! end or may discard writes.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use engine::error::InputError;
use same_file::Handle;

pub(crate) const FOLDER_ENTRIES_MAX: usize = 50_000;
/// Also ends a cycle of symbolic links.
const FOLDER_DEPTH_MAX: usize = 8;

/// Returns the size of a regular file, `None` if the path does not exist, or an error message.
pub(crate) fn size(name: &str) -> Result<Option<u64>, String> {
    match fs::metadata(name) {
        Ok(found) if found.is_file() => Ok(Some(found.len())),
        Ok(_) => Err(format!("{name}: not a regular file")),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(format!("{name}: {error}")),
    }
}

/// Lists everything below a folder, sorted, as a relative name and a path. A subfolder's name ends in `/`.
/// Hidden folders are not entered.
pub(crate) fn list_folder(folder: &str) -> io::Result<Vec<(String, PathBuf)>> {
    let mut entries = Vec::new();
    let mut pending = vec![(PathBuf::from(folder), String::new())];
    while let Some((folder, prefix)) = pending.pop() {
        for entry in fs::read_dir(&folder)? {
            let entry = entry?;
            let (path, own_name) = (entry.path(), entry.file_name());
            let own_name = own_name.to_string_lossy();
            let mut name = format!("{prefix}{own_name}");
            if path.is_dir() {
                name.push('/');
                if name.split('/').count() <= FOLDER_DEPTH_MAX && !own_name.starts_with('.') {
                    pending.push((path.clone(), name.clone()));
                }
            }
            entries.push((name, path));
            if entries.len() > FOLDER_ENTRIES_MAX {
                let found = format!("more than {FOLDER_ENTRIES_MAX} files");
                return Err(io::Error::other(found));
            }
        }
    }
    entries.sort();
    Ok(entries)
}

/// The identity of a regular file, which is the same through every path and link to it.
pub(crate) fn identity(path: impl AsRef<Path>) -> Option<Handle> {
    // Opening a pipe would block.
    let path = Some(path.as_ref()).filter(|path| path.is_file())?;
    Handle::from_path(path).ok()
}

/// Whether a file exists with a spreadsheet's extension, or starts with a byte order mark as a gradebook does.
fn is_spreadsheet(name: &str) -> bool {
    const EXTENSIONS: &str = "csv tsv xlsx xlsm xlsb xls ods fods numbers";
    let path = fs::canonicalize(name).unwrap_or_default();
    let extension = path.extension().unwrap_or_default();
    let mut start = [0; 3];
    File::open(&path)
        .and_then(|mut file| file.read_exact(&mut start))
        .is_ok()
        && (start == "\u{feff}".as_bytes()
            || EXTENSIONS
                .split(' ')
                .any(|it| extension.eq_ignore_ascii_case(it)))
}

/// A flag that names a file to write.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OutputFlag {
    Output,
    Gradebook,
    Resume,
}

impl OutputFlag {
    fn name(self) -> &'static str {
        match self {
            Self::Output => "--output",
            Self::Gradebook => "--gradebook",
            Self::Resume => "--resume",
        }
    }
}

/// Every file that a command line may read or write.
pub(crate) struct Files<'a> {
    /// Arguments that may name a file or a folder, or `-` for standard input.
    pub(crate) inputs: Vec<&'a str>,
    pub(crate) outputs: Vec<(OutputFlag, &'a str)>,
    /// A spreadsheet may then hold a teacher's marks.
    pub(crate) is_grading: bool,
}

impl Files<'_> {
    /// Fails if an output cannot be written, or is also an input or another output. No file is changed.
    pub(crate) fn check(&self) -> Result<(), InputError> {
        for &(flag, name) in &self.outputs {
            self.check_output(flag, name).map_err(|found| {
                InputError::new(flag.name(), found, "a writable file of its own")
            })?;
        }
        Ok(())
    }

    fn check_output(&self, flag: OutputFlag, name: &str) -> Result<(), String> {
        let failed = |error: io::Error| format!("{name}: {error}");
        let is_new = size(name)?.is_none();
        if let Some(input) = self.input_that_is(flag, name) {
            return Err(format!("{name} is also an input ({input})"));
        }
        if self.is_grading && flag == OutputFlag::Output && is_spreadsheet(name) {
            return Err(format!("{name} is a spreadsheet, which may hold marks"));
        }
        // A sweep opens its file at once. Creating and removing it here would race with another sweep's lock.
        if flag != OutputFlag::Resume {
            // Only a file that exists has an identity, so a new one is created for the comparison.
            let created = File::options().append(true).create(true).open(name);
            created.map_err(failed)?;
        }
        let other_writer = self.other_writer(flag, name);
        if is_new && flag != OutputFlag::Resume {
            // If `name` is a symbolic link, the new file is its target.
            fs::canonicalize(name)
                .and_then(fs::remove_file)
                .map_err(failed)?;
        }
        other_writer.map_or(Ok(()), |other| Err(format!("{name}: {other} writes to it")))
    }

    fn other_writer(&self, flag: OutputFlag, name: &str) -> Option<&'static str> {
        let output = Some(identity(name)?);
        let mut others = self.outputs.iter().filter(|(other, _)| *other != flag);
        if others.any(|(_, other)| identity(other) == output) {
            return Some("another flag");
        }
        let prints = self.outputs.iter().all(|(it, _)| *it != OutputFlag::Output);
        (prints && Handle::stdout().ok() == output).then_some("standard output")
    }

    /// Names the input that is the same file as an output.
    fn input_that_is(&self, flag: OutputFlag, name: &str) -> Option<String> {
        let output = Some(identity(name)?);
        // Grading refuses to replace any other text than a gradebook, and does not read that as a submission.
        let is_left_out_of_folders = flag == OutputFlag::Gradebook && size(name) != Ok(Some(0));
        self.inputs.iter().find_map(|&input| {
            if input == "-" {
                return (Handle::stdin().ok() == output).then(|| "standard input".to_owned());
            }
            if identity(input) == output {
                return Some(input.to_owned());
            }
            if is_left_out_of_folders {
                return None;
            }
            // If the folder cannot be listed, the command reports that and writes nothing.
            let mut entries = list_folder(input).ok()?.into_iter();
            let (entry, _) = entries.find(|(_, path)| identity(path) == output)?;
            Some(format!("{entry} in {input}"))
        })
    }
}
