//! Tests URLs broken at any position, file encodings and size limits.

use super::super::{BUILT_IN, encode};
use super::*;

const ADDRESS: &str = "https://example.org/vsr/";
const LINK: &str = "v=1&seed=211&act=100.crash.1_200.heal&at=400";

/// Returns URLs as the page generates them, which end with `epoch` or `hash`.
fn generated_urls() -> Vec<String> {
    let stories = BUILT_IN.iter().map(|story| encode(&story.run()));
    let own = [
        "v=1&seed=18446744073709551615&replicas=5&clients=2&faults=heavy&crash=0.02&crash-primary=yes&partition-mode=\
         isolate-single&mutations=M03-M08&do=0.warm.1_when-r1-primary-v1.filter.0to1.Prepare-Commit-StartView_a10.heal\
         &act=100.crash.0_700.cut.1-2_800.restart.0_1400.heal&at=1500.3&epoch=1&hash=9f3ac01277aa01de"
            .to_owned(),
    ];
    stories.chain(own).collect()
}

#[test]
fn ci_generated_url_is_never_misread_after_a_line_break() {
    check_line_breaks(10);
}

#[test]
#[ignore = "soak"]
fn soak_every_generated_url_is_never_misread_after_a_line_break() {
    check_line_breaks(1);
}

fn check_line_breaks(stride: usize) {
    // The last URL has the most kinds of parameter, so every stride starts there.
    for link in generated_urls().into_iter().rev().step_by(stride) {
        let expected = decode(&link).unwrap();
        for index in 1..link.len() {
            let (before, behind) = link.split_at(index);
            for (begin, space, end) in [
                ("", "\n", ""),
                ("> ", " \r\n> ", "\r\n> thanks"),
                ("<", "\n", ">"),
                ("", " ", "\n"),
            ] {
                let text = format!("{begin}{ADDRESS}#{before}{space}{behind}{end}");
                if let Ok(found) = find_link(&text) {
                    assert_eq!(found.run, expected, "{text}\n{}", found.link);
                }
            }
        }
    }
}

#[test]
fn generated_url_is_never_misread_after_wrapping_at_any_width() {
    for link in generated_urls() {
        let expected = decode(&link).unwrap();
        for columns in 8..100 {
            let address = format!("{ADDRESS}#{link}");
            let lines: Vec<_> = address
                .as_bytes()
                .chunks(columns)
                .map(String::from_utf8_lossy)
                .collect();
            let text = format!(
                "Look at this one\n\n{}\n\nbefore you go home\n",
                lines.join("\n")
            );
            match find_link(&text) {
                Ok(found) => assert_eq!(found.run, expected, "{text}\n{}", found.link),
                Err(error) => assert!(lines.len() > 1, "{text}\n{error}"),
            }
        }
    }
}

#[test]
fn url_is_found_in_utf16_that_was_decoded_as_utf8() {
    let text = format!("{ADDRESS}#{LINK}\r\nA note.\r\n");
    let units = || text.encode_utf16();
    let little = || units().flat_map(u16::to_le_bytes);
    let big = || units().flat_map(u16::to_be_bytes);
    let plain = || text.bytes();
    let files: [Vec<u8>; 6] = [
        plain().collect(),
        [0xef, 0xbb, 0xbf].into_iter().chain(plain()).collect(),
        little().collect(),
        [0xff, 0xfe].into_iter().chain(little()).collect(),
        big().collect(),
        [0xfe, 0xff].into_iter().chain(big()).collect(),
    ];
    for (index, file) in files.iter().enumerate() {
        let found = find_link(&String::from_utf8_lossy(file)).map(|found| found.run);
        assert_eq!(found, decode(LINK), "file {index}");
    }
}

#[test]
fn url_length_limit_excludes_surrounding_text() {
    let prose = "The second crash comes too late. ".repeat(10_000);
    let found = find_link(&format!("{prose}\n{LINK}\n{prose}")).unwrap();
    assert_eq!(found.link, LINK);
    let actions = "9.heal_".repeat(3_000);
    let error = find_link(&format!("v=1&act={actions}9.heal")).unwrap_err();
    assert!(
        error.to_string().contains("bytes; expected at most 16384"),
        "{error}"
    );
}

#[cfg(not(target_arch = "wasm32"))]
mod properties {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    /// Tokens that the URL finder treats specially, and some multi-byte characters.
    const PARTS: &[&str] = &[
        "v=1",
        "V",
        "&",
        "=",
        "seed",
        "=5",
        "act=",
        "100.heal",
        "_",
        "epoch=2",
        "utm_source=x",
        " ",
        "\n",
        "\r\n> ",
        "#",
        "?",
        ";",
        "*",
        "\\",
        "\\u0026",
        "\\x",
        "\\\n",
        "%",
        "%26",
        "%2",
        "%23",
        "%E2%80",
        "&amp;",
        "&#x26;",
        "&#",
        "=3D",
        "v=3D1",
        "…",
        "é",
        "\u{200b}",
        "\u{feff}",
        "＆",
        "“",
        "\0",
        "1",
        ".",
        "-",
        "<",
        ">",
        "(",
        "https://",
    ];

    proptest! {
        #[test]
        fn any_found_url_decodes_to_the_returned_run(parts in vec(prop::sample::select(PARTS), 0..40)) {
            if let Ok(found) = find_link(&parts.concat()) {
                prop_assert_eq!(decode(&found.link), Ok(found.run));
            }
        }

        #[test]
        fn url_search_never_panics_on_arbitrary_bytes(bytes in vec(any::<u8>(), 0..200)) {
            let _ = find_link(&String::from_utf8_lossy(&bytes));
        }
    }
}
