//! Little-endian encoding for the session table and the state machines. Reading never panics.

use std::rc::Rc;

use crate::protocol::io::Malformed;

/// A cursor over the unread bytes.
pub(crate) struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    fn take<const N: usize>(&mut self) -> Result<[u8; N], Malformed> {
        let (taken, rest) = self.rest.split_first_chunk::<N>().ok_or(Malformed)?;
        self.rest = rest;
        Ok(*taken)
    }

    pub(crate) fn u8(&mut self) -> Result<u8, Malformed> {
        self.take::<1>().map(|[byte]| byte)
    }

    pub(crate) fn u32(&mut self) -> Result<u32, Malformed> {
        self.take().map(u32::from_le_bytes)
    }

    pub(crate) fn u64(&mut self) -> Result<u64, Malformed> {
        self.take().map(u64::from_le_bytes)
    }

    pub(crate) fn bool(&mut self) -> Result<bool, Malformed> {
        check_range(self.u8()?, 0, 1).map(|byte| byte == 1)
    }

    pub(crate) fn optional_u64(&mut self) -> Result<Option<u64>, Malformed> {
        if self.bool()? {
            self.u64().map(Some)
        } else {
            Ok(None)
        }
    }

    pub(crate) fn bytes(&mut self, length: usize) -> Result<&'a [u8], Malformed> {
        let (taken, rest) = self.rest.split_at_checked(length).ok_or(Malformed)?;
        self.rest = rest;
        Ok(taken)
    }

    /// Reads a one-byte length, which must not exceed `max_len`, and then that many bytes.
    pub(crate) fn length_prefixed(&mut self, max_len: usize) -> Result<&'a [u8], Malformed> {
        let length = check_range(usize::from(self.u8()?), 0, max_len)?;
        self.bytes(length)
    }

    /// Reads a one-byte count, and then that many items with `read`.
    pub(crate) fn list<T>(
        &mut self,
        mut read: impl FnMut(&mut Self) -> Result<T, Malformed>,
    ) -> Result<Vec<T>, Malformed> {
        let count = self.u8()?;
        (0..count).map(|_| read(self)).collect()
    }

    /// Runs `read` and returns the bytes that it consumed.
    pub(crate) fn consumed_by(
        &mut self,
        read: impl FnOnce(&mut Self) -> Result<(), Malformed>,
    ) -> Result<&'a [u8], Malformed> {
        let start = self.rest;
        read(self)?;
        Ok(&start[..start.len() - self.rest.len()])
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rest.is_empty()
    }

    /// Fails if any bytes are left unread.
    pub(crate) fn finish(self) -> Result<(), Malformed> {
        if self.rest.is_empty() {
            Ok(())
        } else {
            Err(Malformed)
        }
    }
}

/// Returns `value` if it lies in `low..=high`.
pub(crate) fn check_range<T: PartialOrd>(value: T, low: T, high: T) -> Result<T, Malformed> {
    if low <= value && value <= high {
        Ok(value)
    } else {
        Err(Malformed)
    }
}

/// A builder that appends one value per call.
#[derive(Default)]
pub(crate) struct Writer {
    out: Vec<u8>,
}

impl Writer {
    /// Starts a buffer with a one-byte tag.
    pub(crate) fn tagged(tag: u8) -> Self {
        Self::default().u8(tag)
    }

    pub(crate) fn u8(self, value: u8) -> Self {
        self.raw(&[value])
    }

    pub(crate) fn u32(self, value: u32) -> Self {
        self.raw(&value.to_le_bytes())
    }

    pub(crate) fn u64(self, value: u64) -> Self {
        self.raw(&value.to_le_bytes())
    }

    pub(crate) fn bool(self, value: bool) -> Self {
        self.u8(u8::from(value))
    }

    pub(crate) fn optional_u64(self, value: Option<u64>) -> Self {
        match value {
            Some(value) => self.bool(true).u64(value),
            None => self.bool(false),
        }
    }

    pub(crate) fn raw(mut self, bytes: &[u8]) -> Self {
        self.out.extend_from_slice(bytes);
        self
    }

    /// Writes a one-byte length and then the bytes. Panics if there are more than 255.
    pub(crate) fn length_prefixed(self, bytes: &[u8]) -> Self {
        self.count(bytes.len()).raw(bytes)
    }

    /// Writes a one-byte count and then each item.
    pub(crate) fn list<T>(
        self,
        items: impl ExactSizeIterator<Item = T>,
        write: impl FnMut(Self, T) -> Self,
    ) -> Self {
        let counted = self.count(items.len());
        items.fold(counted, write)
    }

    fn count(self, count: usize) -> Self {
        self.u8(u8::try_from(count).expect("limits keep what is counted within a byte"))
    }

    pub(crate) fn finish(self) -> Rc<[u8]> {
        self.out.into()
    }
}
