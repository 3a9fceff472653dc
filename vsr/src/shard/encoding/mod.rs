//! Messages and disk blocks as bytes, for a [`MessageBus`](super::bus::MessageBus) over real sockets and
//! files. It needs the `encoding` feature.
//!
//! A record is a header and a [postcard](https://docs.rs/postcard) body. Integers in the header are
//! little-endian, and checksums are XXH3. Every format version keeps this header, so that a newer format
//! can be told from corruption.
//!
//! | Offset | Bytes | Field |
//! |---|---|---|
//! | 0 | 4 | `VSRP` |
//! | 4 | 2 | format version |
//! | 6 | 2 | [`RecordKind`] |
//! | 8 | 8 | cluster id |
//! | 16 | 8 | a block's disk address, or zero |
//! | 24 | 8 | length of the body |
//! | 32 | 8 | checksum of the body |
//! | 40 | 8 | checksum of the 40 bytes before it |
//!
//! Decoding never panics, and allocates at most a constant multiple of its input.
//!
//! ```
//! use std::rc::Rc;
//! use vsr::journal::{Block, Sector};
//! use vsr::shard::encoding::Codec;
//! use vsr::entry::Header;
//!
//! let codec = Codec::new(7);
//! let block = Block::Header(Rc::new(Header::root(vsr::ids::GroupId(0))));
//! let bytes = codec.encode_block(5, &Sector::Block(block.clone()));
//! assert_eq!(codec.decode_block(5, &bytes), Ok(Sector::Block(block)));
//! assert!(codec.decode_block(6, &bytes).is_err()); // A misdirected write.
//! ```

mod validate;

use serde::Serialize;
use serde::de::DeserializeOwned;
use thiserror::Error;
use xxhash_rust::xxh3::xxh3_64;

use crate::journal::{self, Block, Sector};
use crate::protocol::message::Frame;

/// The default version of a record. It increases with any change to the fields or variants of an encoded type,
/// except for a new last variant. With [`Codec::with_version`], a program's disk and wire formats each have their own.
pub const FORMAT_VERSION: u16 = 1;

/// The size of a record's header.
pub const HEADER_BYTES: usize = 48;

/// The largest body of a record that is not a block.
pub const FRAME_BYTES_MAX: usize = 16 << 20;

/// The highest client id that a frame may name.
pub const CLIENT_ID_MAX: u8 = u8::MAX - crate::ids::REPLICAS_MAX;

const MAGIC: [u8; 4] = *b"VSRP";
const CHECKSUM_AT: usize = HEADER_BYTES - 8;

/// What a record holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordKind {
    Frame = 1,
    Block = 2,
    /// Marks a disk address that was never written. Zeros cannot, since they also result from damage.
    EmptyBlock = 3,
    /// A value of the embedding program, such as a handshake.
    Custom = 4,
}

/// Why bytes are not the expected record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum DecodeError {
    #[error("the record is truncated")]
    Truncated,
    #[error("not a VSR record")]
    NotARecord,
    #[error("checksum mismatch")]
    Checksum,
    #[error("format version {found}, but this build reads only version {FORMAT_VERSION}")]
    Version { found: u16 },
    #[error("cluster id {found}, expected {expected}")]
    OtherCluster { found: u64, expected: u64 },
    #[error("a frame of {bytes} bytes, but the limit is {FRAME_BYTES_MAX}")]
    TooLarge { bytes: u64 },
    #[error("a misdirected block, written for address {found:#x}")]
    Misdirected { found: u64 },
    /// The checksums match, but no correct replica or client writes this.
    #[error("invalid record: {0}")]
    Invalid(&'static str),
    /// Takes the place of `Version` for a codec whose version is not the default.
    #[error("format version {found}, but this build reads only version {expected}")]
    OtherVersion { found: u16, expected: u16 },
}

impl DecodeError {
    /// The version of a record that is intact, but was written by another build.
    #[must_use]
    pub fn version(self) -> Option<u16> {
        match self {
            Self::Version { found } | Self::OtherVersion { found, .. } => Some(found),
            _ => None,
        }
    }
}

/// A record's verified header. It tells a reader how many bytes follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordHeader {
    pub kind: RecordKind,
    pub cluster: u64,
    pub address: u64,
    pub body_bytes: u64,
    body_checksum: u64,
}

impl RecordHeader {
    /// Reads the header at the start of `bytes`, of any cluster, for a record of the `expected` format version.
    ///
    /// # Errors
    /// If it is incomplete, corrupt or of another format version, or announces an oversized frame.
    pub fn decode_version(bytes: &[u8], expected: u16) -> Result<Self, DecodeError> {
        let header: &[u8; HEADER_BYTES] = bytes.first_chunk().ok_or(DecodeError::Truncated)?;
        let word = |at: usize| u64::from_le_bytes(std::array::from_fn(|index| header[at + index]));
        let short = |at: usize| u16::from_le_bytes([header[at], header[at + 1]]);
        if !header.starts_with(&MAGIC) {
            return Err(DecodeError::NotARecord);
        }
        if xxh3_64(&header[..CHECKSUM_AT]) != word(CHECKSUM_AT) {
            return Err(DecodeError::Checksum);
        }
        let found = short(4);
        if found != expected {
            return Err(match expected {
                FORMAT_VERSION => DecodeError::Version { found },
                _ => DecodeError::OtherVersion { found, expected },
            });
        }
        let kind = match short(6) {
            1 => RecordKind::Frame,
            2 => RecordKind::Block,
            3 => RecordKind::EmptyBlock,
            4 => RecordKind::Custom,
            _ => return Err(DecodeError::Invalid("unknown kind")),
        };
        let body_bytes = word(24);
        if kind != RecordKind::Block && body_bytes > FRAME_BYTES_MAX as u64 {
            return Err(DecodeError::TooLarge { bytes: body_bytes });
        }
        Ok(Self {
            kind,
            cluster: word(8),
            address: word(16),
            body_bytes,
            body_checksum: word(32),
        })
    }
}

/// Encodes and decodes the records of one cluster. The decoders ignore bytes after the record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Codec {
    cluster: u64,
    version: u16,
}

impl Codec {
    #[must_use]
    pub const fn new(cluster: u64) -> Self {
        let version = FORMAT_VERSION;
        Self { cluster, version }
    }

    /// Writes and expects `version` in place of [`FORMAT_VERSION`]. A new message then need not make old blocks
    /// unreadable.
    #[must_use]
    pub const fn with_version(self, version: u16) -> Self {
        Self { version, ..self }
    }

    #[must_use]
    pub fn encode_frame(self, frame: &Frame) -> Vec<u8> {
        self.encode(RecordKind::Frame, 0, frame)
    }

    /// # Errors
    /// If the record is damaged, is from another cluster or format, or holds values that a replica does not expect.
    pub fn decode_frame(self, bytes: &[u8]) -> Result<Frame, DecodeError> {
        let frame = parse(self.decode_header(bytes)?, RecordKind::Frame, bytes)?;
        validate::frame(&frame).map_err(DecodeError::Invalid)?;
        Ok(frame)
    }

    /// Encodes the contents of a disk address. [`Sector::Damaged`] gives bytes that do not decode.
    #[must_use]
    pub fn encode_block(self, address: u64, sector: &Sector<Block>) -> Vec<u8> {
        match sector {
            Sector::Block(block) => self.encode(RecordKind::Block, address, block),
            Sector::Empty => self.encode(RecordKind::EmptyBlock, address, &()),
            Sector::Damaged => vec![0; HEADER_BYTES],
        }
    }

    /// Decodes the bytes that were read at `address`.
    ///
    /// # Errors
    /// As for [`Self::decode_frame`], or if the block belongs at another address. Report an error to the
    /// shard as [`Sector::Damaged`], unless it has a [`DecodeError::version`]: the shard would overwrite the block.
    pub fn decode_block(self, address: u64, bytes: &[u8]) -> Result<Sector<Block>, DecodeError> {
        let header = self.decode_header(bytes)?;
        if header.address != address {
            let found = header.address;
            return Err(DecodeError::Misdirected { found });
        }
        if header.kind == RecordKind::EmptyBlock {
            return parse(header, RecordKind::EmptyBlock, bytes).map(|()| Sector::Empty);
        }
        let block = parse(header, RecordKind::Block, bytes)?;
        validate::block(&block, journal::group(address)).map_err(DecodeError::Invalid)?;
        Ok(Sector::Block(block))
    }

    /// # Panics
    /// If postcard cannot serialize the type, as with `#[serde(flatten)]`.
    #[must_use]
    pub fn encode_custom(self, value: &impl Serialize) -> Vec<u8> {
        self.encode(RecordKind::Custom, 0, value)
    }

    /// # Errors
    /// If the record is damaged, is from another cluster or format, or does not hold a `T`.
    pub fn decode_custom<T: DeserializeOwned>(self, bytes: &[u8]) -> Result<T, DecodeError> {
        parse(self.decode_header(bytes)?, RecordKind::Custom, bytes)
    }

    /// Like [`RecordHeader::decode_version`], but only for this cluster.
    ///
    /// # Errors
    /// Also if the record is from another cluster.
    pub fn decode_header(self, bytes: &[u8]) -> Result<RecordHeader, DecodeError> {
        let header = RecordHeader::decode_version(bytes, self.version)?;
        let (found, expected) = (header.cluster, self.cluster);
        if found != expected {
            return Err(DecodeError::OtherCluster { found, expected });
        }
        Ok(header)
    }

    fn encode(self, kind: RecordKind, address: u64, value: &impl Serialize) -> Vec<u8> {
        let body = postcard::to_vec(value).expect("the type suits postcard");
        let mut record = Vec::with_capacity(HEADER_BYTES + body.len());
        record.extend(MAGIC);
        record.extend(self.version.to_le_bytes());
        record.extend((kind as u16).to_le_bytes());
        for word in [self.cluster, address, body.len() as u64, xxh3_64(&body)] {
            record.extend(word.to_le_bytes());
        }
        record.extend(xxh3_64(&record).to_le_bytes());
        record.extend(body);
        record
    }
}

fn parse<T: DeserializeOwned>(
    header: RecordHeader,
    kind: RecordKind,
    record: &[u8],
) -> Result<T, DecodeError> {
    if header.kind != kind {
        return Err(DecodeError::Invalid("unexpected kind"));
    }
    let length = usize::try_from(header.body_bytes).unwrap_or(usize::MAX);
    let body = record[HEADER_BYTES..].get(..length);
    let body = body.ok_or(DecodeError::Truncated)?;
    if xxh3_64(body) != header.body_checksum {
        return Err(DecodeError::Checksum);
    }
    postcard::from_bytes_exact(body).map_err(|_| DecodeError::Invalid("malformed body"))
}
