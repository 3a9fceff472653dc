//! Hex-encodes message text typed into a URL's `send` actions. Otherwise, cleaning up a pasted URL
//! would lowercase the text, drop its spaces, or cut it at its first non-ASCII letter.

use super::unescape::decode_percent;
use crate::scenario::script::message_text::to_hex;

/// Rewrites the text of each `send` action as hex, unless it has only `a-z`, `0-9` and `-`.
pub(super) fn with_hex_messages(text: &str) -> String {
    const VERB: &str = ".send.c";
    let mut parts = text.split(VERB);
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        out += VERB;
        out += hex_encode_message(part).as_deref().unwrap_or(part);
    }
    out
}

/// Hex-encodes one message if needed. `part` starts at the client's digit, right after `.send.c`.
fn hex_encode_message(part: &str) -> Option<String> {
    let (client, rest) = part
        .split_once('.')
        .filter(|(client, _)| client.len() == 1)?;
    let is_text = |(at, c): (usize, char)| match c {
        // An encoded space or non-ASCII byte. Other escapes may be the URL's own separators.
        '%' => matches!(
            rest.as_bytes()[at + 1..],
            [b'2', b'0', ..] | [b'8' | b'9' | b'a'..=b'f' | b'A'..=b'F', ..]
        ),
        // Symbols and emoji.
        '-' | '\u{2600}'..='\u{27bf}' | '\u{fe0f}' | '\u{1f000}'.. => true,
        _ => c.is_alphanumeric(),
    };
    let end = rest.char_indices().find(|&it| !is_text(it));
    let (typed, rest) = rest.split_at(end.map_or(rest.len(), |(at, _)| at));
    let is_fragile = typed.contains(|c| !matches!(c, 'a'..='z' | '0'..='9' | '-'));
    is_fragile.then(|| format!("{client}.hex.{}{rest}", to_hex(&decode_percent(typed))))
}
