//! Extends the byte reader and writer with the names of streams, topics and users.

use crate::protocol::io::Malformed;
pub(super) use crate::protocol::wire::{Reader, Writer, check_range};

pub(crate) const NAME_BYTES_MAX: usize = 32;

impl<'a> Reader<'a> {
    /// Reads a non-empty name of ASCII letters, digits, dots, underscores and dashes.
    pub(super) fn name(&mut self) -> Result<&'a str, Malformed> {
        let bytes = self.length_prefixed(NAME_BYTES_MAX)?;
        if is_valid_name(bytes) {
            str::from_utf8(bytes).map_err(|_| Malformed)
        } else {
            Err(Malformed)
        }
    }
}

impl Writer {
    pub(super) fn name(self, name: &str) -> Self {
        self.length_prefixed(name.as_bytes())
    }
}

pub(super) fn is_valid_name(bytes: &[u8]) -> bool {
    let is_allowed = |byte: &u8| byte.is_ascii_alphanumeric() || b"._-".contains(byte);
    (1..=NAME_BYTES_MAX).contains(&bytes.len()) && bytes.iter().all(is_allowed)
}
