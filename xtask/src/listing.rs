//! Lists the source files, with or without a git repository.

use crate::files::names;
use crate::process::stdout_of;
use anyhow::Result;
use fs_err as fs;
use std::path::Path;
use std::process::Command;

/// Returns the files that git tracks or would track, relative to `root` and with `/` between folders.
pub(crate) fn files(root: &Path) -> Result<Vec<String>> {
    if let Some(listed) = from_git(root) {
        return Ok(listed);
    }
    let ignored = fs::read_to_string(root.join(".gitignore"))?;
    walk(root, "", &ignored)
}

fn from_git(root: &Path) -> Option<Vec<String>> {
    // Git would otherwise answer for a repository that the download was unpacked in.
    if !root.join(".git").exists() {
        return None;
    }
    let mut command = Command::new("git");
    command.args(["ls-files", "-z", "--cached", "--others"]);
    command.args(["--exclude-standard", "--deduplicate"]);
    let text = stdout_of(command.current_dir(root))?;
    Some(text.split_terminator('\0').map(str::to_owned).collect())
}

fn walk(root: &Path, folder: &str, ignored: &str) -> Result<Vec<String>> {
    let mut found = Vec::new();
    for name in names(&root.join(folder))? {
        let path = format!("{folder}{name}");
        let is_match = |pattern: &str| match pattern.strip_prefix('/') {
            Some(anchored) => matches(anchored, &path),
            None => matches(pattern, &name),
        };
        let full = root.join(&path);
        // Cargo tags its target folder, whatever the user has named it.
        let is_cache = full.join("CACHEDIR.TAG").exists();
        if name == ".git" || is_cache || full.is_symlink() || ignored.lines().any(is_match) {
            continue;
        }
        if full.is_dir() {
            found.extend(walk(root, &format!("{path}/"), ignored)?);
        } else {
            found.push(path);
        }
    }
    Ok(found)
}

/// Supports the patterns of this repository's `.gitignore`, which have at most one `*`.
/// The `ignore` crate takes three times as long to compile as xtask itself.
fn matches(pattern: &str, text: &str) -> bool {
    let Some((start, end)) = pattern.split_once('*') else {
        return pattern == text;
    };
    let middle = text.strip_circumfix(start, end);
    middle.is_some_and(|it| !it.contains('/'))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::remove;

    #[test]
    fn a_download_is_listed_without_what_any_pattern_ignores() {
        let patterns = include_str!("../../.gitignore");
        assert!(!patterns.contains(['!', '?', '[']) && !patterns.contains("**"));
        let root = std::env::temp_dir().join(format!("vsr download {}", std::process::id()));
        let kept = [".gitignore", "web/a/b.tgz", "web/dist/a.js"];
        let ignored = patterns.lines().map(|pattern| {
            let anchored = pattern.strip_prefix('/').map(|it| it.replace('*', "a"));
            anchored.unwrap_or_else(|| format!("web/{pattern}/a"))
        });
        for path in ignored.chain(kept.map(str::to_owned)) {
            let path = root.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, patterns).unwrap();
        }
        assert_eq!(files(&root).unwrap(), kept);
        remove(&root).unwrap();
    }
}
