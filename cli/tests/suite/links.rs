//! Tests of share URL input: files, stdin, tracking parameters and other engine versions.

use std::io::Write as _;
use std::process::{Output, Stdio};

use crate::harness::{TempFile, command, json_lines, report_value, run_cli, stderr, stdout};

const LINK: &str = "v=1&seed=3&act=20.crash.1&at=100&epoch=10";

/// Runs `replay --link given` with `input` on stdin. Returns the output, stdout and stderr.
fn replay(given: &str, input: &[u8]) -> (Output, String, String) {
    let mut child = command("replay --link")
        .arg(given)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // The child may exit without reading stdin if its link came from elsewhere.
    let _ = child.stdin.take().unwrap().write_all(input);
    let output = child.wait_with_output().unwrap();
    let (out, notes) = (stdout(&output), stderr(&output));
    (output, out, notes)
}

#[track_caller]
fn assert_replayed((output, out, notes): (Output, String, String), expected_notes: &str) {
    assert_eq!(notes, expected_notes);
    assert!(out.contains(LINK), "{out}");
    assert_eq!(output.status.code(), Some(0));
}

#[test]
fn link_is_found_in_quoted_email_on_stdin() {
    let mail = "> It stops here:\r\n> <https://example.org/#v=1&amp;seed=3&amp;act=20.crash.1&amp;at=100>\r\n";
    assert_replayed(replay("-", mail.as_bytes()), "");
    let wrapped = replay("-", mail.replace("crash", "cra\r\n> sh").as_bytes());
    crate::harness::assert_refused(&wrapped.0, "a line break interrupts it before sh.1");
}

#[test]
fn a_typed_unit_or_an_encoded_hash_gives_the_run_that_was_meant() {
    for given in [
        "v=1&seed=3&act=200 ms.crash.1&at=1 s",
        "https://example.org/?x%23v=1&seed=3&act=20.crash.1&at=1s",
        "https://r.example/?url=https%3A%2F%2Fexample.org%2F%2523v%3D1%26seed%3D3%26act%3D20.crash.1\
         %26at%3D100&data=05",
    ] {
        assert_replayed(replay(given, b""), "");
    }
}

#[test]
fn the_report_can_be_replayed() {
    let (_, report, _) = replay("v=1&load=0.2&act=200.crash.0_300.clog.1to2.50&at=1500", b"");
    let (_, again, _) = replay("-", report.as_bytes());
    assert_eq!(
        report_value(&again, "link "),
        report_value(&report, "link ")
    );
}

#[test]
fn private_parameters_are_skipped_and_the_fragments_note_is_shown() {
    let private = format!(
        "note=Not+%23v%3D1%26seed%3D9&expr={}&name=A+b",
        "%20".repeat(10_000)
    );
    let replayed = replay(
        &format!("https://example.org/?note=old#{LINK}&{private}"),
        b"",
    );
    assert_eq!(report_value(&replayed.1, "sender note"), "Not #v=1&seed=9");
    assert_replayed(replayed, "");
}

#[test]
fn replay_explains_a_stall_and_how_to_undo_its_faults() {
    let manual = include_str!("../../../docs/page.md");
    let (_, rest) = manual.split_once("replay --link '").unwrap();
    let (link, _) = rest.split_once('\'').unwrap();
    let stall_rows = |link: &str| {
        let (_, out, _) = replay(link, b"");
        let rows = out.lines().filter_map(|line| line.split_once(' '));
        rows.filter(|(name, text)| ["stall", "fault"].contains(name) && text.starts_with(' '))
            .map(|(_, text)| text.trim().to_owned())
            .collect::<Vec<_>>()
    };
    let rows = stall_rows(link);
    assert!(rows[0].starts_with("no commit for "), "{rows:?}");
    assert!(rows[0].contains("R1’s disk is full. R2 is cut off from R0 and R1."));
    assert_eq!(
        rows[1..],
        [
            "R2 cut from R0, R1 since tick 100 (to undo it, run join.2-01)",
            "R1 disk full since tick 110 (to undo it, run fill.1.off)"
        ]
    );
    let healed = link.replace("&at=2500", "_2500.join.2-01_2500.fill.1.off&at=3500");
    assert!(stall_rows(&healed).is_empty());
}

#[test]
fn the_senders_note_is_shown_as_text() {
    let url = format!("https://example.org/?note=Why+%E4%B8%BB%1B%5B2J%0Averdict%E2%80%AE#{LINK}");
    let note = "Why 主[2J verdict";
    let file = TempFile::with_content("noted.txt", format!("See <{url}>."));
    for arguments in [format!("--summary {url}"), file.path().to_string()] {
        let out = stdout(&run_cli(&format!("replay {arguments}")));
        assert_eq!(report_value(&out, "sender note"), note);
        assert!(out.contains(LINK), "{out}");
    }
    let json = json_lines(&stdout(&run_cli(&format!("replay --json {url}"))));
    assert_eq!(json[0]["note"], note);
    let traced = stderr(&run_cli(&format!("trace {url}")));
    assert!(traced.contains(&format!("the sender's note: {note}\n")));
}

#[test]
fn a_note_of_over_280_characters_is_refused_and_its_run_is_replayed() {
    let url = format!("https://example.org/?note={}#{LINK}", "x".repeat(281));
    let replayed = replay(&url, b"");
    assert!(!replayed.1.contains("xxx"));
    let refusal = "--link: ignored the sender's note: 281 characters; expected at most 280\n";
    assert_replayed(replayed, refusal);
}

#[test]
fn link_file_may_be_utf_16() {
    let text = format!("link              {LINK}\r\n");
    let units = std::iter::once(0xfeff).chain(text.encode_utf16());
    let bytes: Vec<u8> = units.flat_map(u16::to_le_bytes).collect();
    let file = TempFile::with_content("v=1.link", bytes);
    assert_replayed(replay(&file.path().to_string(), b""), "");
}

#[test]
fn tracking_parameters_are_ignored_with_a_warning() {
    let given = format!("https://example.org/#{LINK}&utm_source=chat&fbclid=x");
    assert_replayed(replay(&given, b""), "--link: ignored fbclid, utm_source\n");
}

#[test]
fn link_truncated_by_shell_suggests_quotes() {
    let (_, _, notes) = replay("v=1", b"");
    assert!(notes.contains("in quotes"), "{notes}");
}

#[test]
fn old_epoch_link_names_commit_for_exact_replay() {
    let link = "v=1&seed=3&at=100&epoch=1&hash=0123456789abcdef";
    let (output, out, notes) = replay(link, b"");
    assert!(out.contains("hash              differs"), "{out}");
    assert_eq!(output.status.code(), Some(0));
    let commit = engine::scenario::commit_of_epoch(1).unwrap();
    assert_eq!(notes.lines().count(), 2, "{notes}");
    for part in [
        &format!("git worktree add ../epoch-1 {commit} &&"),
        &format!("replay --link '{link}'"),
    ] {
        assert!(notes.contains(part), "{notes}");
    }
}

#[test]
fn probability_formats_parse_and_rounding_is_reported() {
    let output = run_cli(
        "--seed 3 --ticks 20 --no-settle --min-commits 0 --crash-prob 0.0000001 --packet-loss-prob 2% \
         --replay-prob 1e-3 --set rot=.0000019",
    );
    let (out, notes) = (stdout(&output), stderr(&output));
    assert_eq!(
        notes,
        "--crash-prob: 0.0000001 was rounded to 0 (1 ppm resolution)\n\
         --set rot: .0000019 was rounded to 0.000002 (1 ppm resolution)\n"
    );
    for pair in ["&loss=0.02&", "&replay=0.001&", "&rot=0.000002&"] {
        assert!(out.contains(pair), "{out}");
    }
}

#[test]
fn a_visibly_cut_url_is_refused_by_every_command() {
    let commands = "replay,shrink,search,odds,compare,trace,test,story,sweep --seeds 1 --link,challenge view-change";
    for name in commands.split(',') {
        for cut in [
            "'v=1",
            "‘v=1",
            "http://host/#v=1",
            "'http://host/?view=fuzz",
        ] {
            let output = command(name).arg(cut).output().unwrap();
            crate::harness::assert_refused(&output, "in double quotes");
        }
    }
    assert_replayed(replay(&format!("'{LINK}'"), b""), "");
}
