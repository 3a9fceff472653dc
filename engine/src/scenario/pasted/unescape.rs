//! Undoes the encodings that pasted text picks up: quoted-printable, HTML entities,
//! percent-encoding, backslash escapes, invisible characters and lookalike characters.

/// The maximum depth of nested encodings, such as a redirect URL in HTML in an email.
const LAYERS_MAX: usize = 6;

/// Marks the end of a URL that was a query parameter of another URL.
pub(super) const NESTED_URL_END: char = '"';

/// Decodes a file as UTF-8 or UTF-16, with or without a byte order mark.
#[must_use]
pub fn text_from_bytes(bytes: &[u8]) -> String {
    let utf16 = |bytes: &[u8], read: fn([u8; 2]) -> u16| {
        let units: Vec<u16> = bytes.as_chunks().0.iter().copied().map(read).collect();
        String::from_utf16_lossy(&units)
    };
    match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        // Without a byte order mark, the zero bytes in ASCII characters reveal UTF-16's byte order.
        _ if has_zero_bytes_at(1, bytes) => utf16(bytes, u16::from_le_bytes),
        _ if has_zero_bytes_at(0, bytes) => utf16(bytes, u16::from_be_bytes),
        _ => String::from_utf8_lossy(bytes).into_owned(),
    }
}

/// Whether the first pairs of bytes have a zero at `index` far more often than stray NUL characters explain.
fn has_zero_bytes_at(index: usize, bytes: &[u8]) -> bool {
    let pairs = || bytes.as_chunks::<2>().0.iter().take(512);
    let count = |index: usize| pairs().filter(|pair| pair[index] == 0).count();
    count(index) > count(1 - index) + pairs().count() / 8
}

/// Removes all layers of encoding and escaping from pasted text.
pub(super) fn unescape_all(text: &str) -> String {
    let mut text = if text.contains("v=3D") || text.contains("V=3D") {
        decode_quoted_printable(text)
    } else {
        text.to_owned()
    };
    for _ in 0..LAYERS_MAX {
        let next = decode_percent(&decode_escapes(&text));
        if next == text {
            break;
        }
        text = next;
    }
    text
}

/// Decodes quoted-printable email text: `=3D` is `=`, and a trailing `=` continues the line.
fn decode_quoted_printable(text: &str) -> String {
    let bytes = text.as_bytes();
    let mut plain = Vec::with_capacity(bytes.len());
    let mut at = 0;
    while let Some(&byte) = bytes.get(at) {
        let rest = &bytes[at + 1..];
        let (taken, decoded) = match (byte, rest) {
            (b'=', [b'\r', b'\n', ..]) => (3, None),
            (b'=', [b'\n', ..]) => (2, None),
            (b'=', [high, low, ..]) => match parse_hex(&[*high, *low]) {
                Some(value) => (3, u8::try_from(value).ok()),
                None => (1, Some(byte)),
            },
            _ => (1, Some(byte)),
        };
        plain.extend(decoded);
        at += taken;
    }
    String::from_utf8_lossy(&plain).into_owned()
}

/// Decodes percent-encoding, such as `%26` for `&`. If an encoded URL is a query parameter of a
/// redirect URL, the next unencoded `&` ends it.
pub(super) fn decode_percent(text: &str) -> String {
    let bytes = text.as_bytes();
    let mut plain = Vec::with_capacity(bytes.len());
    let mut is_value = false;
    let mut at = 0;
    while let Some(&byte) = bytes.get(at) {
        let coded = match &bytes[at..] {
            [b'%', high, low, ..] => {
                parse_hex(&[*high, *low]).and_then(|value| u8::try_from(value).ok())
            }
            _ => None,
        };
        at += if coded.is_some() { 3 } else { 1 };
        if coded == Some(b'#') {
            is_value = starts_with_encoded_pair(&bytes[at..]);
        }
        match coded.unwrap_or(byte) {
            b'&' if is_value && coded.is_none() => {
                is_value = false;
                plain.push(NESTED_URL_END as u8);
            }
            decoded => {
                is_value &= !byte.is_ascii_whitespace();
                plain.push(decoded);
            }
        }
    }
    String::from_utf8_lossy(&plain).into_owned()
}

/// Whether the `=` of the next `key=value` pair is also percent-encoded.
fn starts_with_encoded_pair(rest: &[u8]) -> bool {
    let key = rest
        .iter()
        .take_while(|byte| byte.is_ascii_alphanumeric() || **byte == b'-');
    let rest = &rest[key.count()..];
    rest.starts_with(b"%3D") || rest.starts_with(b"%3d") || rest.starts_with(b"%25")
}

/// Decodes HTML entities and backslash or shell escapes, and normalizes each character.
fn decode_escapes(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let after = &rest[first.len_utf8()..];
        let (decoded, left) = match first {
            '&' => decode_entity(after).unwrap_or((Some('&'), after)),
            '\\' => decode_backslash_escape(after),
            // cmd.exe and PowerShell escape `&` this way.
            '^' | '`' if after.starts_with('&') => (None, after),
            '\r' if after.starts_with('\n') => (None, after),
            _ => (normalize_char(first), after),
        };
        plain.extend(decoded);
        rest = left;
    }
    plain
}

/// Decodes the HTML entity after a `&`. Returns its character and the remaining text.
fn decode_entity(rest: &str) -> Option<(Option<char>, &str)> {
    const NAME_MAX: usize = 16;
    let end = rest.bytes().take(NAME_MAX).position(|byte| byte == b';')?;
    let (name, after) = (&rest[..end], &rest[end + 1..]);
    let number = name.strip_prefix('#').and_then(|digits| {
        let hexadecimal = digits.strip_prefix(['x', 'X']);
        let code = match hexadecimal {
            Some(digits) => parse_hex(digits.as_bytes()),
            None => digits.parse().ok(),
        };
        code.and_then(char::from_u32)
    });
    let character = number.or(match name {
        "amp" | "AMP" => Some('&'),
        "equals" => Some('='),
        "num" => Some('#'),
        "period" => Some('.'),
        "lowbar" | "UnderBar" => Some('_'),
        "hyphen" | "dash" => Some('-'),
        "percnt" => Some('%'),
        "lt" => Some('<'),
        "gt" => Some('>'),
        "quot" | "apos" | "ldquo" | "rdquo" | "lsquo" | "rsquo" => Some('"'),
        "nbsp" => Some(' '),
        "shy" | "zwnj" | "zwj" | "ZeroWidthSpace" | "NoBreak" => Some('\u{ad}'),
        "NewLine" => Some('\n'),
        _ => None,
    })?;
    Some((normalize_char(character), after))
}

/// Decodes the escape after a backslash. Returns its character and the remaining text.
fn decode_backslash_escape(rest: &str) -> (Option<char>, &str) {
    let coded = |skipped: usize, digits: usize| {
        let digits = rest.as_bytes().get(skipped..skipped + digits)?;
        let character = parse_hex(digits).and_then(char::from_u32)?;
        Some((normalize_char(character), &rest[skipped + digits.len()..]))
    };
    let kept = (Some('\\'), rest);
    match rest.chars().next() {
        Some('u') => coded(1, 4).unwrap_or(kept),
        Some('x') => coded(1, 2).unwrap_or(kept),
        Some('n' | 'r') => (Some('\n'), &rest[1..]),
        Some('t') => (Some(' '), &rest[1..]),
        // A line continuation in source code or a shell command.
        Some('\n' | '\r') => (None, rest.trim_start()),
        Some(mark) if mark.is_ascii_punctuation() => (Some(mark), &rest[1..]),
        _ => kept,
    }
}

/// Maps a typographic character to its plain equivalent. Returns `None` for an invisible character.
pub(in crate::scenario) fn normalize_char(character: char) -> Option<char> {
    match character {
        // NUL and U+FFFD appear when UTF-16 is decoded as UTF-8.
        '\0' | '\u{fffd}' | '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{180e}' | '\u{feff}' => None,
        '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' => None,
        '\u{fe00}'..='\u{fe0f}' => None,
        '\r' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some('\n'),
        '\u{2010}'..='\u{2013}' | '\u{2212}' => Some('-'),
        // Fullwidth forms of ASCII characters.
        '\u{ff01}'..='\u{ff5e}' => {
            let narrow = char::from_u32(u32::from(character) - 0xfee0);
            let is_ours =
                |&narrow: &char| narrow.is_ascii_alphanumeric() || "&=#._-".contains(narrow);
            narrow.filter(is_ours).or(Some(character))
        }
        other if other.is_whitespace() && other != '\n' => Some(' '),
        other => Some(other),
    }
}

fn parse_hex(digits: &[u8]) -> Option<u32> {
    const DIGITS_MAX: usize = 6;
    if digits.is_empty() || digits.len() > DIGITS_MAX {
        return None;
    }
    digits.iter().try_fold(0, |value, &digit| {
        let digit = char::from(digit).to_digit(16)?;
        Some(value * 16 + digit)
    })
}
