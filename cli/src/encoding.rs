//! Decodes the text files that users pass.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

/// Returns the text, and whether it was read as `legacy` because it is not Unicode.
pub(crate) fn decode(bytes: &[u8], legacy: &'static Encoding) -> (String, bool) {
    let without_bom = match bytes {
        [1..=255, 0, ..] => UTF_16LE,
        [0, 1..=255, ..] => UTF_16BE,
        _ if str::from_utf8(bytes).is_ok() => UTF_8,
        _ => legacy,
    };
    let (text, used, _) = without_bom.decode(bytes);
    (text.into_owned(), used == legacy)
}

#[cfg(test)]
mod tests {
    use encoding_rs::WINDOWS_1252;

    use super::*;

    const TEXT: &str = "name,link\r\n“Zoë” – €,v=1\r\n";

    #[test]
    fn unicode_is_read_with_or_without_a_byte_order_mark() {
        for saved in [TEXT.to_owned(), format!("\u{feff}{TEXT}")] {
            let little = Vec::from_iter(saved.encode_utf16().flat_map(u16::to_le_bytes));
            let big = Vec::from_iter(saved.encode_utf16().flat_map(u16::to_be_bytes));
            for bytes in [saved.as_bytes(), &little, &big] {
                assert_eq!(decode(bytes, WINDOWS_1252), (TEXT.to_owned(), false));
            }
        }
    }

    #[test]
    fn other_text_is_read_in_the_legacy_encoding() {
        let bytes = WINDOWS_1252.encode(TEXT).0;
        assert_eq!(decode(&bytes, WINDOWS_1252), (TEXT.to_owned(), true));
    }
}
