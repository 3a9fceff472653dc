//! The little-endian encoding of topic partition commands and their results. Decoding is zero-copy,
//! accepts only the canonical encoding, and never panics.

use std::fmt;
use std::rc::Rc;

use super::wire::{Reader, check_range};
use crate::protocol::io::Malformed;

/// Maximum number of messages in one send.
pub const BATCH_MAX: u32 = 32;
/// Maximum message size. The length is encoded in one byte.
pub const PAYLOAD_BYTES_MAX: usize = 255;
/// Maximum number of messages that one poll returns.
pub const POLL_MAX: u32 = 32;
/// Pinned (exempt from retention) messages kept per topic partition. They all fit in one reply.
pub const PINNED_MAX: usize = POLL_MAX as usize;

/// A client's request to a topic partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command<'a> {
    /// Appends 1 to [`BATCH_MAX`] messages.
    SendMessages {
        payloads: Payloads<'a>,
    },
    StoreOffset {
        consumer: u8,
        /// The offset of the last message that the consumer read.
        offset: u64,
    },
    DeleteOffset {
        consumer: u8,
    },
    Poll {
        /// The first offset to read.
        from: u64,
        /// Maximum number of messages to return, from 1 to [`POLL_MAX`].
        count: u32,
    },
    /// Reads the latest [`PINNED_MAX`] pinned messages. The reply numbers them from 0.
    PollPinned,
    GetOffset {
        consumer: u8,
    },
    /// Stores a consumer's offset in the primary's memory only. It bypasses the log, so it is
    /// neither replicated nor durable.
    NoteOffset {
        consumer: u8,
        /// The offset of the last message that the consumer read.
        offset: u64,
    },
    /// Reads a consumer's unreplicated offset from the primary's memory.
    GetNotedOffset {
        consumer: u8,
    },
}

/// The result of a topic partition command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer<'a> {
    /// The command was rejected and had no effect.
    Refused(Refusal),
    /// `count` messages were appended, starting at offset `first`.
    Sent {
        first: u64,
        count: u32,
    },
    Stored,
    Deleted,
    /// The polled messages, starting at offset `first`. Empty if that offset is past the end.
    Messages {
        first: u64,
        payloads: Payloads<'a>,
    },
    /// The consumer's stored offset, if any.
    Offset(Option<u64>),
    /// The consumer's unreplicated offset in the primary's memory, if any.
    Noted {
        consumer: u8,
        offset: Option<u64>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    Undecodable,
    /// No message has this offset yet.
    OutOfRange {
        /// The offset the next message will get.
        next: u64,
    },
    UnknownConsumer,
    /// The batch does not fit, and the topic partition discards nothing to make room.
    Full {
        /// The number of messages that it has room for in all.
        retention: u32,
    },
}

/// A validated batch of encoded message payloads, as used in sends, poll replies and storage.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Payloads<'a> {
    count: u32,
    bytes: &'a [u8],
    pinned: bool,
}

impl<'a> Payloads<'a> {
    /// Reads `count` length-prefixed payloads.
    pub(super) fn read(reader: &mut Reader<'a>, count: u32) -> Result<Self, Malformed> {
        let bytes = reader.consumed_by(|reader| {
            for _ in 0..count {
                let length = usize::from(reader.u8()?);
                reader.bytes(length)?;
            }
            Ok(())
        })?;
        Ok(Self {
            count,
            bytes,
            pinned: false,
        })
    }

    /// The length-prefixed payloads in the body of a valid send, after the first `skipped`.
    pub(super) fn encoded_in(body: &[u8], skipped: u64) -> &[u8] {
        let mut rest = match body {
            [SEND_MESSAGES, _, rest @ ..] | [SEND_PINNED, rest @ ..] => rest,
            _ => &[],
        };
        for _ in 0..skipped {
            let next = rest.first().map_or(0, |&length| 1 + usize::from(length));
            rest = rest.get(next..).unwrap_or_default();
        }
        rest
    }

    /// Returns the payload if this is a pinned message, which retention never removes.
    #[must_use]
    pub fn pinned(self) -> Option<&'a [u8]> {
        self.pinned.then(|| self.iter().next())?
    }

    #[must_use]
    pub fn count(self) -> u32 {
        self.count
    }

    pub fn iter(self) -> impl Iterator<Item = &'a [u8]> {
        let mut rest = self.bytes;
        std::iter::from_fn(move || {
            let (&length, after) = rest.split_first()?;
            let (payload, after) = after.split_at_checked(usize::from(length))?;
            rest = after;
            Some(payload)
        })
    }
}

impl fmt::Debug for Payloads<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let texts = self.iter().map(String::from_utf8_lossy);
        f.debug_list().entries(texts).finish()
    }
}

const SEND_MESSAGES: u8 = 1;
const STORE_OFFSET: u8 = 2;
const DELETE_OFFSET: u8 = 3;
const POLL: u8 = 4;
const GET_OFFSET: u8 = 5;
const NOTE_OFFSET: u8 = 6;
const GET_NOTED_OFFSET: u8 = 7;
const SEND_PINNED: u8 = 16;
const POLL_PINNED: u8 = 17;

impl<'a> Command<'a> {
    /// Whether the command stores or reads an unreplicated consumer offset, which bypasses the log.
    #[must_use]
    pub fn is_unreplicated(self) -> bool {
        matches!(self, Self::NoteOffset { .. } | Self::GetNotedOffset { .. })
    }

    /// Decodes a request body.
    ///
    /// # Errors
    /// If the bytes are not exactly what [`Command::encode`] writes.
    pub fn decode(body: &'a [u8]) -> Result<Self, Malformed> {
        let mut reader = Reader::new(body);
        let command = match reader.u8()? {
            SEND_MESSAGES => {
                let count = u32::from(reader.u8()?);
                Self::SendMessages {
                    payloads: Payloads::read(&mut reader, check_range(count, 1, BATCH_MAX)?)?,
                }
            }
            SEND_PINNED => Self::SendMessages {
                payloads: Payloads {
                    pinned: true,
                    ..Payloads::read(&mut reader, 1)?
                },
            },
            POLL_PINNED => Self::PollPinned,
            STORE_OFFSET => Self::StoreOffset {
                consumer: reader.u8()?,
                offset: reader.u64()?,
            },
            DELETE_OFFSET => Self::DeleteOffset {
                consumer: reader.u8()?,
            },
            POLL => Self::Poll {
                from: reader.u64()?,
                count: check_range(reader.u32()?, 1, POLL_MAX)?,
            },
            GET_OFFSET => Self::GetOffset {
                consumer: reader.u8()?,
            },
            NOTE_OFFSET => Self::NoteOffset {
                consumer: reader.u8()?,
                offset: reader.u64()?,
            },
            GET_NOTED_OFFSET => Self::GetNotedOffset {
                consumer: reader.u8()?,
            },
            _ => return Err(Malformed),
        };
        reader.finish()?;
        Ok(command)
    }

    #[must_use]
    pub fn encode(self) -> Rc<[u8]> {
        let mut out = Vec::with_capacity(16);
        match self {
            Self::SendMessages { payloads } if payloads.pinned => {
                out.push(SEND_PINNED);
                out.extend_from_slice(payloads.bytes);
            }
            Self::PollPinned => out.push(POLL_PINNED),
            Self::SendMessages { payloads } => {
                let count = u8::try_from(payloads.count).expect("a batch was counted by a byte");
                return Rc::from([&[SEND_MESSAGES, count], payloads.bytes].concat());
            }
            Self::StoreOffset { consumer, offset } => {
                out.extend_from_slice(&[STORE_OFFSET, consumer]);
                out.extend_from_slice(&offset.to_le_bytes());
            }
            Self::DeleteOffset { consumer } => out.extend_from_slice(&[DELETE_OFFSET, consumer]),
            Self::Poll { from, count } => {
                out.push(POLL);
                out.extend_from_slice(&from.to_le_bytes());
                out.extend_from_slice(&count.to_le_bytes());
            }
            Self::GetOffset { consumer } => out.extend_from_slice(&[GET_OFFSET, consumer]),
            Self::NoteOffset { consumer, offset } => {
                out.extend_from_slice(&[NOTE_OFFSET, consumer]);
                out.extend_from_slice(&offset.to_le_bytes());
            }
            Self::GetNotedOffset { consumer } => {
                out.extend_from_slice(&[GET_NOTED_OFFSET, consumer]);
            }
        }
        out.into()
    }
}

/// Encodes a request that sends `payloads`.
///
/// # Panics
/// If there are no payloads, more than [`BATCH_MAX`], or one is longer than [`PAYLOAD_BYTES_MAX`].
#[must_use]
pub fn send_messages(payloads: &[&[u8]]) -> Rc<[u8]> {
    let count = u32::try_from(payloads.len()).unwrap_or(u32::MAX);
    assert!(
        (1..=BATCH_MAX).contains(&count),
        "a send carries 1 to {BATCH_MAX} messages"
    );
    let length = payloads.iter().map(|payload| 1 + payload.len()).sum();
    let mut bytes = Vec::with_capacity(length);
    for payload in payloads {
        let length = u8::try_from(payload.len()).expect("a message's length fits a byte");
        bytes.push(length);
        bytes.extend_from_slice(payload);
    }
    let payloads = Payloads {
        count,
        bytes: &bytes,
        pinned: false,
    };
    Command::SendMessages { payloads }.encode()
}

/// Encodes a send of one pinned (exempt from retention) message of up to [`PAYLOAD_BYTES_MAX`].
pub fn send_pinned(text: &str) -> Rc<[u8]> {
    let mut builder = PayloadsBuilder::default();
    builder.push(text.as_bytes());
    let payloads = Payloads {
        pinned: true,
        ..builder.payloads()
    };
    Command::SendMessages { payloads }.encode()
}

/// Returns the message text if `body` sends a pinned message.
pub fn pinned_text(body: &[u8]) -> Option<&str> {
    let Ok(Command::SendMessages { payloads }) = Command::decode(body) else {
        return None;
    };
    std::str::from_utf8(payloads.pinned()?).ok()
}

/// Quotes text for one line of output.
pub fn quoted(text: &str) -> String {
    format!("“{}”", escaped(text))
}

/// Escapes control characters, line breaks and bidi overrides.
pub fn escaped(text: &str) -> String {
    let mut out = String::new();
    for character in text.chars() {
        if character.is_control()
            || matches!(character, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
        {
            out.extend(character.escape_default());
        } else {
            out.push(character);
        }
    }
    out
}

const REFUSED: u8 = 0;
const SENT: u8 = 1;
const STORED: u8 = 2;
const DELETED: u8 = 3;
const MESSAGES: u8 = 4;
const OFFSET: u8 = 5;
const NOTED: u8 = 6;

const UNDECODABLE: u8 = 0;
const OUT_OF_RANGE: u8 = 1;
const UNKNOWN_CONSUMER: u8 = 2;
const FULL: u8 = 3;

impl<'a> Answer<'a> {
    /// Decodes a reply body.
    ///
    /// # Errors
    /// If the bytes are not exactly what [`Answer::encode`] writes.
    pub fn decode(result: &'a [u8]) -> Result<Self, Malformed> {
        let mut reader = Reader::new(result);
        let answer = match reader.u8()? {
            REFUSED => Self::Refused(match reader.u8()? {
                UNDECODABLE => Refusal::Undecodable,
                OUT_OF_RANGE => Refusal::OutOfRange {
                    next: reader.u64()?,
                },
                UNKNOWN_CONSUMER => Refusal::UnknownConsumer,
                FULL => Refusal::Full {
                    retention: reader.u32()?,
                },
                _ => return Err(Malformed),
            }),
            SENT => Self::Sent {
                first: reader.u64()?,
                count: reader.u32()?,
            },
            STORED => Self::Stored,
            DELETED => Self::Deleted,
            MESSAGES => {
                let first = reader.u64()?;
                let count = check_range(reader.u32()?, 0, POLL_MAX)?;
                Self::Messages {
                    first,
                    payloads: Payloads::read(&mut reader, count)?,
                }
            }
            OFFSET => Self::Offset(read_offset(&mut reader)?),
            NOTED => Self::Noted {
                consumer: reader.u8()?,
                offset: read_offset(&mut reader)?,
            },
            _ => return Err(Malformed),
        };
        reader.finish()?;
        Ok(answer)
    }

    #[must_use]
    pub fn encode(self) -> Rc<[u8]> {
        let mut out = Vec::with_capacity(16);
        match self {
            Self::Refused(Refusal::Undecodable) => out.extend_from_slice(&[REFUSED, UNDECODABLE]),
            Self::Refused(Refusal::OutOfRange { next }) => {
                out.extend_from_slice(&[REFUSED, OUT_OF_RANGE]);
                out.extend_from_slice(&next.to_le_bytes());
            }
            Self::Refused(Refusal::UnknownConsumer) => {
                out.extend_from_slice(&[REFUSED, UNKNOWN_CONSUMER]);
            }
            Self::Refused(Refusal::Full { retention }) => {
                out.extend_from_slice(&[REFUSED, FULL]);
                out.extend_from_slice(&retention.to_le_bytes());
            }
            Self::Sent { first, count } => {
                out.push(SENT);
                out.extend_from_slice(&first.to_le_bytes());
                out.extend_from_slice(&count.to_le_bytes());
            }
            Self::Stored => out.push(STORED),
            Self::Deleted => out.push(DELETED),
            Self::Messages { first, payloads } => {
                out.push(MESSAGES);
                out.extend_from_slice(&first.to_le_bytes());
                out.extend_from_slice(&payloads.count.to_le_bytes());
                out.extend_from_slice(payloads.bytes);
            }
            Self::Offset(offset) => {
                out.push(OFFSET);
                write_offset(&mut out, offset);
            }
            Self::Noted { consumer, offset } => {
                out.extend_from_slice(&[NOTED, consumer]);
                write_offset(&mut out, offset);
            }
        }
        out.into()
    }
}

fn read_offset(reader: &mut Reader<'_>) -> Result<Option<u64>, Malformed> {
    match reader.u8()? {
        0 => Ok(None),
        1 => Ok(Some(reader.u64()?)),
        _ => Err(Malformed),
    }
}

fn write_offset(out: &mut Vec<u8>, offset: Option<u64>) {
    out.push(u8::from(offset.is_some()));
    if let Some(offset) = offset {
        out.extend_from_slice(&offset.to_le_bytes());
    }
}

/// Builds a [`Payloads`] batch one message at a time.
#[derive(Default)]
pub(super) struct PayloadsBuilder {
    count: u32,
    bytes: Vec<u8>,
}

impl PayloadsBuilder {
    /// Appends a message. Callers keep within [`PAYLOAD_BYTES_MAX`]; a longer one is ignored.
    pub(super) fn push(&mut self, payload: &[u8]) {
        let Ok(length) = u8::try_from(payload.len()) else {
            return;
        };
        self.count += 1;
        self.bytes.push(length);
        self.bytes.extend_from_slice(payload);
    }

    pub(super) fn count(&self) -> u32 {
        self.count
    }

    pub(super) fn payloads(&self) -> Payloads<'_> {
        Payloads {
            count: self.count,
            bytes: &self.bytes,
            pinned: false,
        }
    }
}

/// Returns a short description of a request body.
#[must_use]
pub fn describe(body: &[u8]) -> String {
    match Command::decode(body) {
        Ok(Command::SendMessages { payloads }) => format!(
            "send {}",
            pinned_text(body).map_or_else(|| format_message_count(payloads.count), quoted)
        ),
        Ok(Command::PollPinned) => "read back the sent messages".to_owned(),
        Ok(Command::StoreOffset { consumer, offset }) => {
            format!("store offset {offset} for consumer {consumer}")
        }
        Ok(Command::DeleteOffset { consumer }) => {
            format!("delete the offset of consumer {consumer}")
        }
        Ok(Command::Poll { from, count }) => {
            format!(
                "poll up to {} from offset {from}",
                format_message_count(count)
            )
        }
        Ok(Command::GetOffset { consumer }) => format!("get the offset of consumer {consumer}"),
        Ok(Command::NoteOffset { consumer, offset }) => {
            format!("store offset {offset} for consumer {consumer} in the primary's memory")
        }
        Ok(Command::GetNotedOffset { consumer }) => {
            format!("get the in-memory offset of consumer {consumer}")
        }
        Err(Malformed) => format!("malformed {}-byte command", body.len()),
    }
}

/// Returns a short description of a reply body.
#[must_use]
pub fn describe_answer(result: &[u8]) -> String {
    match Answer::decode(result) {
        Ok(Answer::Refused(Refusal::Undecodable)) => "rejected: malformed command".to_owned(),
        Ok(Answer::Refused(Refusal::OutOfRange { next })) => {
            format!("rejected: offset out of range, the next offset is {next}")
        }
        Ok(Answer::Refused(Refusal::UnknownConsumer)) => {
            "rejected: the consumer has no offset".to_owned()
        }
        Ok(Answer::Refused(Refusal::Full { retention })) => {
            let limit = format_message_count(retention);
            format!("rejected: the write would exceed the limit of {limit}")
        }
        Ok(Answer::Sent { first, count }) => {
            format!("{} from offset {first}", format_message_count(count))
        }
        Ok(Answer::Stored) => "stored".to_owned(),
        Ok(Answer::Deleted) => "deleted".to_owned(),
        Ok(Answer::Messages { first, payloads }) if payloads.count == 0 => {
            format!("read no messages from offset {first}")
        }
        Ok(Answer::Messages { first, payloads }) => {
            format!(
                "read {} from offset {first}",
                format_message_count(payloads.count)
            )
        }
        Ok(Answer::Offset(Some(offset))) => format!("offset {offset}"),
        Ok(Answer::Offset(None)) => "no offset".to_owned(),
        Ok(Answer::Noted {
            offset: Some(offset),
            ..
        }) => format!("in-memory offset {offset}"),
        Ok(Answer::Noted { offset: None, .. }) => "no in-memory offset".to_owned(),
        Err(Malformed) => format!("malformed {}-byte reply", result.len()),
    }
}

fn format_message_count(count: u32) -> String {
    format!("{count} message{}", if count == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests;
