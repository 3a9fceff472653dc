//! Trace export formats.

pub(super) mod jsonl;
pub(super) mod perfetto;
pub(super) mod shiviz;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests;
