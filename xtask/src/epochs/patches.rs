//! Fixes that the page of an earlier epoch needs in today's browsers. None changes a run.

use anyhow::{Result, bail};
use fs_err as fs;
use std::path::Path;

/// Part of a cached site's name, and of a published site's list of files. Raise it with each new
/// patch, so that the sites are built again.
pub(super) const VERSION: u32 = 1;

/// The patch version that a site of `epoch` needs, or 0 if no patch applies to it.
pub(super) fn version_of(epoch: u32) -> u32 {
    if (2..=8).contains(&epoch) { VERSION } else { 0 }
}

/// Patches the exported sources of `epoch` in the folder `source`.
pub(super) fn apply(epoch: u32, source: &Path) -> Result<()> {
    if version_of(epoch) == 0 {
        return Ok(());
    }
    let path = source.join("web/sim/packs.js");
    let text = fs::read_to_string(&path)?;
    let lines = text.split_inclusive('\n');
    let patched =
        String::from_iter(lines.map(|line| unchain_fill(line).unwrap_or_else(|| line.to_owned())));
    if patched == text {
        bail!("the patch for Firefox does not fit web/sim/packs.js of epoch {epoch}");
    }
    Ok(fs::write(&path, patched)?)
}

/// Splits `const a = b.subarray(…).fill(…)` into two statements. Firefox's optimising compiler
/// gives that expression a wrong value, which damages the page's checkpoints.
fn unchain_fill(line: &str) -> Option<String> {
    let (declaration, arguments) = line.split_once(".fill(")?;
    let (name, value) = declaration
        .trim()
        .strip_prefix("const ")?
        .split_once(" = ")?;
    value
        .contains(".subarray(")
        .then(|| format!("{declaration}; {name}.fill({arguments}"))
}

#[cfg(test)]
mod tests {
    use super::unchain_fill;

    #[test]
    fn only_a_chained_fill_is_split() {
        assert_eq!(
            unchain_fill("  const a = b.subarray(0, 16).fill(7);\n").as_deref(),
            Some("  const a = b.subarray(0, 16); a.fill(7);\n")
        );
        assert_eq!(unchain_fill("const a = Array(3).fill(7);"), None);
    }
}
