//! Tests of grading: exports of spreadsheets, forms and learning management systems, and the gradebook.

mod property;

use std::io::{Cursor, Write};
use std::path::Path;
use std::process::Output;

use base64::Engine as _;
use engine::scenario::{EPOCH, commit_of_epoch};
use serde_json::Value;

use crate::harness::{TempFile, assert_refused, command, json_lines, run_cli, stderr, stdout};

const CHALLENGE: &str = "# Failover\n\nSettings: load=0\n\nGoal: r0-down\n\nTools: crash\n\nBudget: 1\n\nTime limit: 1 s\n";
const RIGHT: &str = "https://example.org/#v=1&load=0&act=10.crash.0";
const WRONG: &str = "https://example.org/#v=1&load=0&act=10.crash.1";

fn with_urls(text: &str) -> String {
    text.replace("RIGHT", RIGHT)
        .replace("WRONG", WRONG)
        .replace("ESCAPED", &RIGHT.replace('&', "&amp;"))
}

pub(crate) fn grade(arguments: &[&str]) -> Output {
    let challenge = TempFile::with_content("homework.md", CHALLENGE);
    let mut command = command(&format!("challenge {} --json", challenge.path()));
    command.args(arguments).output().unwrap()
}

fn grade_file(name: &str, content: impl AsRef<[u8]>, flags: &[&str]) -> Output {
    let file = TempFile::with_content(name, content);
    grade(&[&[file.path().to_string().as_str()], flags].concat())
}

pub(crate) fn rows(output: &Output) -> Vec<Value> {
    let text = stdout(output);
    assert!(!text.is_empty(), "{output:?}");
    json_lines(&text)
}

/// Formats the graded rows as `name=outcome`, joined by `|`.
fn verdicts(output: &Output) -> String {
    let text = |row: &Value, key: &str| row[key].as_str().unwrap().to_owned();
    let rows = rows(output).into_iter();
    let rows = rows.map(|row| format!("{}={}", text(&row, "name"), text(&row, "outcome")));
    rows.collect::<Vec<_>>().join("|")
}

pub(crate) fn zip<T: AsRef<[u8]> + ?Sized>(files: &[(&str, &T)]) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        zip.start_file(*name, zip::write::SimpleFileOptions::default())
            .unwrap();
        zip.write_all((*text).as_ref()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn workbook(sheet: &str, strings: &str) -> Vec<u8> {
    let relation = |kind: &str, target: &str| {
        let kind =
            format!("http://schemas.openxmlformats.org/officeDocument/2006/relationships/{kind}");
        format!(
            r#"<Relationships><Relationship Id="r1" Type="{kind}" Target="{target}"/></Relationships>"#
        )
    };
    zip::<str>(&[
        (
            "_rels/.rels",
            &relation("officeDocument", "xl/workbook.xml"),
        ),
        (
            "xl/workbook.xml",
            r#"<workbook><sheets><sheet name="A" sheetId="1" r:id="r1"/></sheets></workbook>"#,
        ),
        (
            "xl/_rels/workbook.xml.rels",
            &relation("worksheet", "worksheets/a.xml"),
        ),
        (
            "xl/styles.xml",
            r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="0000000"/></numFmts>
            <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/></cellXfs></styleSheet>"#,
        ),
        ("xl/sharedStrings.xml", &format!("<sst>{strings}</sst>")),
        (
            "xl/worksheets/a.xml",
            &format!("<worksheet>{sheet}</worksheet>"),
        ),
        (
            "xl/worksheets/_rels/a.xml.rels",
            &relation("hyperlink", "https://example.org/"),
        ),
    ])
}

pub(crate) fn ods(sheets: &str) -> Vec<u8> {
    let hidden = r#"<style:style style:name="h"><style:table-properties table:display="false"/></style:style>"#;
    let xml = with_urls(&format!(
        "{hidden}<office:spreadsheet>{sheets}</office:spreadsheet>"
    ));
    zip(&[("content.xml", &xml)])
}

/// A sheet of `rows`, whose cells are separated by `|`.
pub(crate) fn ods_sheet(name: &str, rows: &[&str]) -> String {
    let cell = |text| format!("<table:table-cell><text:p>{text}</text:p></table:table-cell>");
    let row = |cells: &&str| {
        let cells: String = cells.split('|').map(|it| cell(it.to_owned())).collect();
        format!("<table:table-row>{cells}</table:table-row>")
    };
    let rows: String = rows.iter().map(row).collect();
    format!(r#"<table:table table:name="{name}">{rows}</table:table>"#)
}

fn grade_zip(files: &[(&str, &str)]) -> Output {
    let texts: Vec<String> = files.iter().map(|(_, text)| with_urls(text)).collect();
    let files: Vec<_> = files.iter().map(|(name, _)| *name).zip(&texts).collect();
    grade_file("download.zip", zip(&files), &[])
}

/// Returns a gradebook without its quotes and its last column.
pub(crate) fn without_checksums(gradebook: &str, separator: char) -> String {
    let rows = gradebook
        .split_terminator("\r\n")
        .map(|row| row.rsplit_once(separator).unwrap().0);
    rows.collect::<Vec<_>>().join("\r\n").replace('"', "")
}

/// Formats each row's resubmission number, or `-`.
fn resubmissions(output: &Output) -> String {
    let numbers = rows(output)
        .into_iter()
        .map(|row| row["resubmission"]["number"].to_string());
    numbers.collect::<String>().replace("null", "-")
}

#[test]
fn each_csv_record_gets_one_verdict() {
    for export in [
        "name,url\n\"Roe, Zoë\",RIGHT\nBo,WRONG\nCy,\n",
        "\u{feff}sep=;\r\nNom;Réponse\r\nRoe, Zoë;ESCAPED\r\nBo;WRONG\r\nCy;\r\n",
        "Roe, Zoë\tRIGHT\rBo\tWRONG\rCy\tlink to follow",
        "Homework 3\nCourse name,DS\n,\nName,Response 1\n\"Roe, Zoë\",RIGHT\nBo,WRONG\nCy,-\nOverall average,",
        "Student,Section,Essay (17)\n    Points Possible,,10\n\"Roe, Zoë\",A,RIGHT\nBo,A,WRONG\nCy,B,",
        "Last name,First name,Text\n\"Roe,\",Zoë,\"<p><a href=\"\"ESCAPED\"\">mine</a>&nbsp;</p>\"\nBo,,WRONG\nCy,,",
        "Timestamp,Your name,Solve https://example.org/#v=1&load=0\n\
         1/2/26,\"Roe, Zoë\",\"From https://example.org/#v=1&load=0 I got:\n\nRIGHT\nThanks\"\n\
         1/2/26,Bo,\"https://example.org/#v=1&load=0&act=10.crash.1\nBye\"\n1/3/26,Cy,\"No\ntime\"",
        "Name,Response 1,Right answer 1\n\"Roe, Zoë\",RIGHT,RIGHT\nBo,WRONG,RIGHT\nCy,,RIGHT",
    ] {
        assert_eq!(
            verdicts(&grade_file("class.csv", with_urls(export), &[])),
            "Roe, Zoë=solved|Bo=out-of-time|Cy=unreadable",
            "{export}"
        );
    }
}

#[test]
fn commas_in_a_free_form_list_do_not_cut_names() {
    let list = with_urls("Roe, Ada: RIGHT\nLi, Bo WRONG\nNg, Cy\n");
    assert_eq!(
        verdicts(&grade_file("class.txt", list, &[])),
        "Roe Ada=solved|Li Bo=out-of-time|Ng Cy=unreadable"
    );
}

#[test]
fn column_flag_identifies_header_in_any_language() {
    let export = with_urls("Oppilas;Vastaus\nAda;RIGHT\n");
    let output = grade_file("class.csv", export, &["--column", "Vastaus"]);
    assert_eq!(verdicts(&output), "Ada=solved");
}

#[test]
fn student_names_are_decoded_from_utf16_and_legacy_encodings() {
    let text = with_urls("name\turl\r\nZoë\tRIGHT\r\n");
    let utf16 = format!("\u{feff}{text}");
    let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let latin = encoding_rs::WINDOWS_1252.encode(&text).0;
    for bytes in [&utf16[..], &latin] {
        assert_eq!(verdicts(&grade_file("class.txt", bytes, &[])), "Zoë=solved");
    }
    let text = text.replace("Zoë", "Зоя");
    let cyrillic = encoding_rs::WINDOWS_1251.encode(&text).0;
    let output = grade_file("class.txt", cyrillic, &["--encoding", "windows-1251"]);
    assert_eq!(verdicts(&output), "Зоя=solved");
}

#[test]
fn several_answer_columns_require_column_flag() {
    let export = with_urls("Name,Response 1,Response 2\nAda,WRONG,RIGHT\nBo,RIGHT,\n");
    assert_refused(&grade_file("class.csv", &export, &[]), "--column");
    assert_refused(
        &grade_file("class.csv", &export, &["--column", "Q9"]),
        "Response 2",
    );
    for column in ["response 2", "3", "C"] {
        let output = grade_file("class.csv", &export, &["--column", column]);
        assert_eq!(verdicts(&output), "Ada=solved|Bo=unreadable");
    }
}

#[test]
fn xlsx_urls_are_read_from_text_and_hyperlinks() {
    let text =
        |at: &str, text: &str| format!(r#"<c r="{at}" t="inlineStr"><is><t>{text}</t></is></c>"#);
    let cells = [
        text("A2", "Name") + &text("B2", "URL"),
        text("A3", "Ada") + r#"<c r="B3" t="s"><v>0</v></c>"#,
        text("A4", "Bo") + &text("B4", "my run"),
        text("A5", "Cy") + r#"<c r="B5" t="str"><f>HYPERLINK("ESCAPED","run")</f><v>run</v></c>"#,
        text("A6", "Di"),
    ];
    let sheet = format!(
        r#"<sheetData><row>{}</row></sheetData><hyperlinks>
        <hyperlink ref="B4" r:id="r1" location="v=1&amp;load=0&amp;act=10.crash.0"/></hyperlinks>"#,
        cells.join("</row><row>")
    );
    let bytes = workbook(&with_urls(&sheet), &with_urls("<si><t>ESCAPED</t></si>"));
    let output = grade_file("class.xlsx", bytes, &[]);
    assert_eq!(
        verdicts(&output),
        "Ada=solved|Bo=solved|Cy=solved|Di=unreadable"
    );
    assert_eq!(rows(&output)[0]["line"], 3);
}

#[test]
fn student_files_grade_the_same_as_folder_zip_or_arguments() {
    let files = [
        (
            "Ada Roe_11_assignsubmission_file_/notes.txt",
            "See my text.",
        ),
        (
            "Ada Roe_11_assignsubmission_onlinetext_/onlinetext.html",
            "<p>ESCAPED</p>",
        ),
        ("bo_LATE_123_456_my_answer.txt", "Here it is:\nWRONG\n"),
        (
            "cy_124_link.html",
            r#"<meta http-equiv="Refresh" content="0; url=ESCAPED"/>"#,
        ),
        ("di.txt", "Sorry, I ran out of time."),
        (".DS_Store", ""),
    ]
    .map(|(name, text)| (name, with_urls(text)));
    let scratch = TempFile::named("download");
    let folder = scratch.path().to_string();
    let paths = files.each_ref().map(|(name, text)| {
        let path = format!("{folder}/{name}");
        std::fs::create_dir_all(Path::new(&path).parent().unwrap()).unwrap();
        std::fs::write(&path, text).unwrap();
        path
    });
    let archive = zip(&files.each_ref().map(|(name, text)| (*name, text.as_str())));
    for output in [
        grade(&[&folder]),
        grade(&paths.each_ref().map(String::as_str)[..5]),
        grade_file("download.zip", archive, &[]),
    ] {
        assert_eq!(
            verdicts(&output),
            "Ada Roe=solved|bo=out-of-time|cy=solved|di=unreadable"
        );
    }
}

#[test]
fn gradebook_keeps_input_columns_and_marks_duplicates() {
    let export = "Name;Email;Note;URL\n=1+1;a@x.org;@b;WRONG\n=1+1;A@x.org;-2;RIGHT\nZoë;b@x.org;\"a\n;b\";RIGHT&at=50\n";
    let list = TempFile::with_content("class.csv", with_urls(export));
    let book = TempFile::named("grades.csv");
    let (list_name, book_name) = (list.path().to_string(), book.path().to_string());
    grade(&[&list_name, "--gradebook", &book_name]);
    let expected = [
        "\u{feff}Name;Email;Note;URL;outcome;actions used;reason;resubmission;identical solution",
        "'=1+1;a@x.org;'@b;WRONG;out-of-time;1;Time ran out at 1.00 s, before the goal was reached.;1 of 2;",
        "'=1+1;A@x.org;'-2;RIGHT;solved;1;Goal reached at 0.10 s with 1 action.;2 of 2;group 1",
        "Zoë;b@x.org;a\n;b;RIGHT&at=50;solved;1;Goal reached at 0.10 s with 1 action.;;group 1",
    ];
    assert_eq!(
        without_checksums(&book.text(), ';'),
        with_urls(&expected.join("\r\n"))
    );
    assert!(book.text().contains(";\"a\n;b\";"));
    assert_refused(
        &grade(&[&list_name, "--gradebook", &list_name]),
        "also an input",
    );
    assert_eq!(list.text(), with_urls(export));
}

#[test]
fn failed_attempt_from_older_engine_is_marked_unverified() {
    let epoch = EPOCH - 1;
    let list =
        format!("a RIGHT&epoch={epoch}\nb WRONG&epoch={epoch}\nc WRONG&seed=9&epoch={epoch}");
    let output = grade_file("class.txt", with_urls(&list), &[]);
    assert_eq!(verdicts(&output), "a=solved|b=other-epoch|c=changed-setup");
    let reason = rows(&output)[1]["reason"].to_string();
    assert!(reason.contains(commit_of_epoch(epoch).unwrap()), "{reason}");
}

#[test]
fn first_idle_success_matches_judging_an_empty_attempt() {
    let text = "# Late\n\nSettings: load=0\n\nGoal: primary\n\nHold: 2 s\n\nTools: crash\n";
    let story = engine::scenario::ParsedStory::read(text).unwrap();
    let challenge = story.challenge().unwrap();
    let first = |last| {
        engine::judge::first_idle_success(&challenge, &story.run, last, Default::default()).unwrap()
    };
    let judge = engine::judge::Judge::new(challenge.clone(), &story.run, &story.run).unwrap();
    let tick = judge.finish().tick;
    assert_eq!((first(tick - 1), first(tick)), (None, Some(tick)));
}

#[test]
fn challenge_can_be_given_as_a_url() {
    let packed = miniz_oxide::deflate::compress_to_vec_zlib(CHALLENGE.as_bytes(), 1);
    let packed = base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(packed);
    let handout = format!("https://example.org/#v=1&load=0&text={packed}z");
    for (solution, code) in [(RIGHT, 0), (WRONG, 1)] {
        assert_eq!(
            run_cli(&format!("challenge {handout} {solution}"))
                .status
                .code(),
            Some(code)
        );
    }
    let built_in = run_cli("challenge https://example.org/#challenge=failover");
    assert!(stdout(&built_in).starts_with("Trigger a failover"));
}

#[test]
fn oversized_and_truncated_input_is_refused() {
    let list = with_urls("a,RIGHT\n").repeat(10_001);
    assert_refused(&grade_file("class.csv", list, &[]), "more than 10000");
    let truncated = with_urls("a,\"See\nRIGHT\"\nb,\"See\nRIG");
    assert_refused(&grade_file("class.csv", truncated, &[]), ":3: a quote");
    let long = format!("<si><t>{}</t></si>", "x".repeat(1 << 16));
    let sheet = format!(
        "<sheetData><row>{}</row></sheetData>",
        r#"<c t="s"><v>0</v></c>"#.repeat(300)
    );
    assert_refused(
        &grade_file("class.xlsx", workbook(&sheet, &long), &[]),
        "MiB of text",
    );
    let mut inflated = workbook("", "");
    // Declare 2 GiB as the first entry's size in the central directory.
    let entry = inflated
        .windows(4)
        .position(|magic| magic == b"PK\x01\x02")
        .unwrap();
    inflated[entry + 27] = 0x7f;
    assert_refused(&grade_file("class.xlsx", inflated, &[]), "when unpacked");
}

#[test]
fn a_question_is_not_taken_for_the_student_column() {
    let rows = "Ada Roe,RIGHT,R2\nBo Li,WRONG,R2\nCy Ng,,R2\n";
    for question in [
        "Name the replica that became primary",
        "Name one thing that broke",
        "Id of the primary",
    ] {
        let export = with_urls(&format!("Who are you?,URL,{question}\n{rows}"));
        let output = grade_file("class.csv", export, &[]);
        assert_eq!(
            verdicts(&output),
            "Ada Roe=solved|Bo Li=out-of-time|Cy Ng=unreadable"
        );
        assert!(stderr(&output).contains(r#"students by column 1 ("Who are you?") (change"#));
    }
    // Both titles mislead, so only the cells tell the students apart.
    let export = with_urls(&format!("Kuka olet?,URL,Winner's name\n{rows}"));
    assert_eq!(resubmissions(&grade_file("class.csv", export, &[])), "---");
}

#[test]
fn student_flag_chooses_who_counts_as_one_student() {
    let export =
        with_urls("Name,Email,URL\nAda,x@x.org,RIGHT\nBo,x@x.org,WRONG\nada,X@x.org,RIGHT\n");
    let graded = |flags: &[&str]| grade_file("class.csv", &export, flags);
    assert_eq!(resubmissions(&graded(&[])), "1-2");
    assert!(stderr(&graded(&[])).contains("x@x.org has 2 different names"));
    assert_eq!(resubmissions(&graded(&["--student", "email"])), "123");
    assert_eq!(
        resubmissions(&graded(&["--student", "A", "--student", "2"])),
        "1-2"
    );
    let respelled = "Name,ID,Email,URL\nAda Roe,1,x@x.org,WRONG\n\"roe, ada\",2,x@x.org,RIGHT\n";
    let output = grade_file("class.csv", with_urls(respelled), &[]);
    assert_eq!(resubmissions(&output), "12");
    assert_refused(
        &graded(&["--student", "Pupil"]),
        r#"1 ("Name"), 2 ("Email")"#,
    );
}

#[test]
fn ods_cells_are_read_as_displayed() {
    let row = |cells: &[&str]| {
        let cells = cells
            .iter()
            .map(|text| format!("<table:table-cell><text:p>{text}</text:p></table:table-cell>"));
        format!(
            "<table:table-row>{}</table:table-row>",
            cells.collect::<String>()
        )
    };
    let rows = [
        row(&["Name", "ID", "URL"]),
        row(&["Ada<text:s/>O&apos;Hara", "0001230", "ESCAPED"]),
        row(&["Bo", "7", r#"<text:a xlink:href="ESCAPED">my run</text:a>"#]),
        row(&["Cy<office:annotation><text:p>late</text:p></office:annotation>", "8", ""]),
        r#"<table:table-row table:number-rows-repeated="1048000"><table:table-cell table:number-columns-repeated="16384"/></table:table-row>"#.to_owned(),
    ].concat();
    let sheets = format!(
        r#"<table:table table:style-name="h">{rows}</table:table><table:table>{rows}</table:table>"#
    );
    assert_eq!(
        verdicts(&grade_file("class.ods", ods(&sheets), &[])),
        "Ada O'Hara 0001230=solved|Bo 7=solved|Cy 8=unreadable"
    );
}

#[test]
fn xls_is_read_and_a_damaged_one_is_refused() {
    let bytes = include_bytes!("class.xls");
    assert_eq!(
        verdicts(&grade_file("class.xls", bytes, &[])),
        "Zoë=solved|Bo=out-of-time|Cy=unreadable"
    );
    assert_refused(&grade_file("class.xls", &bytes[..700], &[]), "workbook");
}

#[test]
fn xls_hyperlinks_are_read() {
    let challenge =
        "# Skip\n\nSettings: replicas=5&load=0\n\nGoal: r2-primary\n\nTools: partition\n";
    let challenge = TempFile::with_content("homework.md", challenge);
    let class = TempFile::with_content("class.xls", include_bytes!("hyperlinks.xls"));
    let line = format!("challenge {} {} --json", challenge.path(), class.path());
    let rows = rows(&run_cli(&line));
    let solved: Vec<_> = rows.iter().map(|row| row["solved"] == true).collect();
    assert_eq!(solved, [true, false, true, true, false, true]);
}

#[test]
fn xls_that_repeats_a_long_text_is_refused_before_it_is_expanded() {
    let record = |kind: u16, data: &[u8]| {
        [
            &kind.to_le_bytes(),
            &(data.len() as u16).to_le_bytes(),
            data,
        ]
        .concat()
    };
    let begin = record(0x809, &[0, 6, 5, 0, 0, 0, 0, 0]);
    let text = [&[1, 0, 0, 0, 1, 0, 0, 0, 0x40, 0x1f, 0], &[b'x'; 8_000][..]].concat();
    let globals = |start: u32| {
        let sheet = record(
            0x85,
            &[&start.to_le_bytes(), &[0, 0, 1, 0, b'A'][..]].concat(),
        );
        [begin.clone(), sheet, record(0xfc, &text), record(0xa, &[])].concat()
    };
    let mut stream = [globals(globals(0).len() as u32), begin.clone()].concat();
    // Every record is for the same cell, so only the scan before calamine sees their total.
    stream.extend(record(0xfd, &[0; 10]).repeat(3_000));
    let mut file = cfb::CompoundFile::create(Cursor::new(Vec::new())).unwrap();
    file.create_stream("Workbook")
        .unwrap()
        .write_all(&stream)
        .unwrap();
    let bytes = file.into_inner().into_inner();
    assert_refused(&grade_file("class.xls", bytes, &[]), "16 MiB of text");
}

#[test]
fn urls_built_by_formulas_are_evaluated_or_named() {
    let text = |text: &str| format!(r#"<c t="inlineStr"><is><t>{text}</t></is></c>"#);
    let row = |name: &str, formula: &str, action: &str| {
        format!(
            r#"<row>{}<c t="str">{formula}</c>{}</row>"#,
            text(name),
            text(action)
        )
    };
    let start = r#""https://example.org/#v=1&amp;load=0&amp;act=10""#;
    let rows = [
        format!(
            "<row>{}{}</row>",
            text("Name"),
            text("Link") + &text("Comments")
        ),
        row(
            "Ada",
            &format!(
                r#"<f t="shared" si="0" ref="B2:B3">HYPERLINK({start}&amp;C2,"run")</f><v>run</v>"#
            ),
            ".crash.0",
        ),
        row("Bo", r#"<f t="shared" si="0"/><v>run</v>"#, ".crash.1"),
        row("Cy", &format!("<f>CONCATENATE({start}, $C$2)</f>"), ""),
        row(
            "Di",
            &format!("<f>HYPERLINK({start}&amp;LOWER(C5))</f><v>run</v>"),
            ".CRASH.0",
        ),
    ];
    let sheet = format!("<sheetData>{}</sheetData>", rows.concat());
    let output = grade_file("class.xlsx", workbook(&sheet, ""), &[]);
    assert_eq!(
        verdicts(&output),
        "Ada=solved|Bo=out-of-time|Cy=solved|Di=unreadable"
    );
    assert!(stdout(&output).contains("the formula in column 2 could not be evaluated"));
}

#[test]
fn a_merged_cell_belongs_to_each_of_its_rows() {
    let sheet = r#"<sheetData>
        <row><c><v>1</v></c><c t="str"><v>ESCAPED</v></c></row><row><c><v>2</v></c></row><row><c><v>3</v></c></row>
        </sheetData><mergeCells><mergeCell ref="B1:B2"/></mergeCells>"#;
    let rows = [
        r#"1</text:p></table:table-cell><table:table-cell table:number-rows-spanned="2"><text:p>ESCAPED"#,
        "2",
        "3",
    ];
    for bytes in [workbook(&with_urls(sheet), ""), ods(&ods_sheet("A", &rows))] {
        assert_eq!(
            verdicts(&grade_file("class", bytes, &[])),
            "1=solved|2=solved|3=unreadable"
        );
    }
}

#[test]
fn a_sheet_without_urls_keeps_its_students() {
    let sheets = [
        ods_sheet("A", &["Name|Solution", "Ada|ESCAPED"]),
        ods_sheet("B", &["Name|Solution", "Bo", "Cy|will send later"]),
        ods_sheet("Notes", &["Due on Friday"]),
    ];
    for flags in [&[][..], &["--column", "Solution"]] {
        let output = grade_file("class.ods", ods(&sheets.concat()), flags);
        assert_eq!(verdicts(&output), "Ada=solved|Bo=unreadable|Cy=unreadable");
        assert!(stderr(&output).contains("[Notes]: skipped"));
    }
}

#[test]
fn gradebook_has_no_formula_under_any_separator() {
    let export = "Name,Comment,Solution\nAda,\"see;=1+1,@a\t+2\n-3\",RIGHT\n";
    let list = TempFile::with_content("class.csv", with_urls(export));
    let (book, workbook) = (TempFile::named("grades.csv"), TempFile::named("grades.ods"));
    let list_name = list.path().to_string();
    grade(&[&list_name, "--gradebook", &book.path().to_string()]);
    assert!(book.text().contains("see;'=1+1,'@a\t'+2\n'-3"));
    let output = grade(&[&list_name, "--gradebook", &workbook.path().to_string()]);
    assert_refused(&output, ".csv file");
}

#[test]
fn xlsx_keeps_leading_zeros_and_shared_hyperlink_formulas() {
    let sheet = r#"<sheetData>
        <row><c s="1"><v>1230</v></c><c t="str"><f t="shared" si="0" ref="B1:B2">HYPERLINK("ESCAPED","run")</f><v>run</v></c></row>
        <row><c><v>45</v></c><c t="str"><f t="shared" si="0"/><v>run</v></c></row></sheetData>"#;
    let output = grade_file("class.xlsx", workbook(&with_urls(sheet), ""), &[]);
    assert_eq!(verdicts(&output), "0001230=solved|45=solved");
}

#[test]
fn repeated_formulas_hyperlinks_and_cells_count_against_the_limit() {
    let formula = format!(
        r#"<c><f t="shared" si="0" ref="A1:A9000">{}1</f></c>"#,
        "B1+".repeat(20_000)
    );
    let copies = r#"<row><c><f t="shared" si="0"/></c></row>"#.repeat(8_999);
    let formulas = format!("<sheetData><row>{formula}</row>{copies}</sheetData>");
    let rows = "<row><c><v>1</v></c></row>".repeat(5_000);
    let links = r#"<hyperlink ref="A1:A5000" r:id="r1"/>"#.repeat(5_000);
    let links = format!("<sheetData>{rows}</sheetData><hyperlinks>{links}</hyperlinks>");
    let cells = r#"<table:table><table:table-row table:number-rows-repeated="9000">
        <table:table-cell table:number-columns-repeated="4000000000"><text:p>x</text:p></table:table-cell></table:table-row></table:table>"#;
    for bytes in [workbook(&formulas, ""), workbook(&links, ""), ods(cells)] {
        assert_refused(&grade_file("class", bytes, &[]), "more than 2000000 cells");
    }
}

#[test]
fn a_file_that_cannot_be_read_is_not_called_a_missing_url() {
    let files = [
        ("a.pdf", "%PDF-1.7"),
        ("b.png", "x"),
        ("c.rar", "Rar!\x1a\x07\x01"),
        ("d.txt", "Sorry"),
    ];
    let rows = rows(&grade_zip(&files));
    let reasons: Vec<&str> = rows
        .iter()
        .map(|row| row["reason"].as_str().unwrap())
        .collect();
    for (reason, (name, _)) in reasons.iter().zip(&files[..3]) {
        assert!(
            reason.starts_with(&format!("{name}: a format that the grader cannot read")),
            "{reason}"
        );
    }
    assert!(reasons[3].starts_with("URL: missing"));
}

#[test]
fn a_list_inside_an_archive_is_read_as_a_list() {
    let list = "Name,URL\nAda,RIGHT\nBo,WRONG\n";
    for name in ["class.csv", "export/class.csv", "class.txt"] {
        assert_eq!(
            verdicts(&grade_zip(&[(name, list)])),
            "Ada=solved|Bo=out-of-time"
        );
    }
    let output = grade_zip(&[
        ("class.csv", list),
        ("cy.csv", "url,RIGHT"),
        ("di.txt", "Hi,\nRIGHT"),
    ]);
    assert_eq!(
        verdicts(&output),
        "Ada=solved|Bo=out-of-time|cy=solved|di=solved"
    );
}

#[test]
fn receipts_index_pages_and_footers_are_not_students() {
    let blackboard = grade_zip(&[
        (
            "HW 1_ada_roe_attempt_2026-12-01-09-15-02.txt",
            "Name: Ada Roe (ada_roe)",
        ),
        (
            "HW 1_ada_roe_attempt_2026-12-01-09-15-02_my answer.txt",
            "WRONG",
        ),
        (
            "HW 1_ada_roe_attempt_2026-12-02-10-00-00.txt",
            "Submission Field:\nRIGHT\n",
        ),
        (
            "HW 1_bo_roe_attempt_2026-12-01-11-00-00.txt",
            "Name: Bo Roe (bo_roe)",
        ),
    ]);
    assert_eq!(
        verdicts(&blackboard),
        "ada_roe=out-of-time|ada_roe=solved|bo_roe=unreadable"
    );
    assert_eq!(resubmissions(&blackboard), "12-");
    let brightspace = grade_zip(&[
        ("index.html", "<table><tr><td>Roe, Ada</td></tr></table>"),
        ("11-90 - Ada Roe - Dec 1, 2026 915 AM - a.txt", "RIGHT"),
        ("12-90 - Bo Li - Dec 1, 2026 916 AM/a.txt", "WRONG"),
    ]);
    assert_eq!(verdicts(&brightspace), "Ada Roe=solved|Bo Li=out-of-time");
    for list in [
        "Name,URL\nAda,RIGHT\nTotal,RIGHT\nTotal,1\n",
        "Ada RIGHT\nTotal RIGHT\nTotal: 2 students\n",
    ] {
        assert_eq!(
            verdicts(&grade_file("class.csv", with_urls(list), &[])),
            "Ada=solved|Total=solved"
        );
    }
}

const ADA_AND_BOB: [[&str; 2]; 9] = [
    ["cs244_2027_123456_ada.txt", "cs244_2027_123457_bob.txt"],
    ["hw_2027_123456_ada.txt", "hw_2027_123457_bob.txt"],
    ["cs244_2027_123456_ada/a.txt", "cs244_2027_123457_bob/a.txt"],
    [
        "2027-01 - Homework - Ada.txt",
        "2027-01 - Homework - Bob.txt",
    ],
    [
        "2027-11 - Homework - Ada 123456.txt",
        "2027-11 - Homework - Bob 123457.txt",
    ],
    ["hw_assignsubmission_ada.txt", "hw_assignsubmission_bob.txt"],
    ["download/hw1/ada.txt", "download/hw1/bob.txt"],
    ["./ada.txt", "./bob.txt"],
    ["~ada.txt", "~bob.txt"],
];

#[test]
fn names_that_resemble_a_download_do_not_merge_students() {
    for [ada, bob] in ADA_AND_BOB {
        let found = verdicts(&grade_zip(&[(ada, "RIGHT"), (bob, "Sorry")])).to_lowercase();
        let (first, second) = found.split_once('|').unwrap_or_else(|| panic!("{found}"));
        assert!(
            first.contains("ada") && first.ends_with("=solved"),
            "{found}"
        );
        assert!(
            second.contains("bob") && second.ends_with("=unreadable"),
            "{found}"
        );
    }
}

/// Saves the files in a folder, and grades that folder, or with `is_glob` each file.
fn grade_files(files: &[(&str, &str)], is_glob: bool, flags: &[&str]) -> Output {
    let scratch = TempFile::named("class");
    let folder = scratch.path().to_string();
    let paths = Vec::from_iter(files.iter().map(|(name, text)| {
        let path = format!("{folder}/{name}");
        std::fs::create_dir_all(Path::new(&path).parent().unwrap()).unwrap();
        std::fs::write(&path, with_urls(text)).unwrap();
        path
    }));
    let given = if is_glob { paths } else { vec![folder] };
    grade(&Vec::from_iter(
        given
            .iter()
            .map(String::as_str)
            .chain(flags.iter().copied()),
    ))
}

#[test]
fn files_that_may_be_from_two_students_are_not_merged() {
    for [ada, bob, other] in [
        [
            "north_101_123456_ada.txt",
            "north_101_123457_bob.txt",
            "south_102_123458_cy.txt",
        ],
        ["north/ada.txt", "north/bob.txt", "south/cy.txt"],
        [
            "north/ada/answer.txt",
            "north/bob/answer.txt",
            "south/cy/answer.txt",
        ],
        [
            "north/answer_1.txt",
            "north/answer_2.txt",
            "south/answer_1.txt",
        ],
    ] {
        let files = [(ada, "RIGHT"), (bob, "Sorry"), (other, "WRONG")];
        assert_refused(&grade_zip(&files), &format!("{ada} and {bob}"));
        let merged = grade_files(&files, false, &["--per-student"]);
        assert_eq!(verdicts(&merged), "north=solved|south=out-of-time");
    }
}

#[test]
fn namesakes_in_two_sections_get_a_verdict_each() {
    let files = [
        ("A/alex.txt", "RIGHT"),
        ("A/bob.txt", "Sorry"),
        ("B/alex.txt", "WRONG"),
    ];
    let found = verdicts(&grade_files(&files, true, &[]));
    assert_eq!(found, "A/alex=solved|A/bob=unreadable|B/alex=out-of-time");
}

#[test]
fn only_real_marks_of_a_download_name_students() {
    for [ada, bob, cy] in [
        [
            "A/Ada_12_assignsubmission_file_/a.txt",
            "A/Bob_13_assignsubmission_file_/a.txt",
            "B/Cy_14_assignsubmission_file_/a.txt",
        ],
        [
            "hw_2027_123456_ada.txt",
            "hw_2027_123457_bob.txt",
            "work_2026_123458_cy.txt",
        ],
        [
            "2027-10 - Homework - Ada Roe 2027-10-05.txt",
            "2027-10 - Homework - Bob Lee 2027-10-05.txt",
            "2027-10 - Homework - Cy Ng 2027-10-05/a.txt",
        ],
    ] {
        let rows = rows(&grade_zip(&[(ada, "RIGHT"), (bob, "Sorry"), (cy, "WRONG")]));
        let outcomes = Vec::from_iter(rows.iter().map(|row| &row["outcome"]));
        assert_eq!(outcomes, ["solved", "unreadable", "out-of-time"], "{ada}");
    }
}

#[test]
fn a_student_may_repeat_a_url_and_attach_files() {
    let output = grade_zip(&[
        ("ada/answer.txt", "RIGHT"),
        ("ada/answer.html", "<p>ESCAPED</p>"),
        (
            "di.txt",
            "My solution: RIGHT\nAgain, in case it breaks: RIGHT",
        ),
        ("ed.txt", "Ed Roe: RIGHT\nI crashed the primary."),
        ("libo_123_456_a.txt", "WRONG"),
        ("libo_123_457_notes.txt", "WRONG"),
        ("ngcy_124_458_answer.txt", "RIGHT"),
    ]);
    assert_eq!(
        verdicts(&output),
        "ada=solved|di=solved|ed=solved|libo=out-of-time|ngcy=solved"
    );
}

#[test]
fn a_table_in_a_students_folder_adds_no_students() {
    let files = [
        ("ada/answer.txt", "RIGHT"),
        ("bob/answer.txt", "Sorry"),
        ("bob/runs.csv", "attempt,url\nfirst,WRONG\nsecond,WRONG"),
    ];
    for is_glob in [false, true] {
        assert_eq!(
            verdicts(&grade_files(&files, is_glob, &[])),
            "ada=solved|bob=out-of-time"
        );
    }
}

#[test]
fn a_list_is_never_graded_as_one_student() {
    let (short, long) = ("Ada RIGHT\nBob none", "Cy RIGHT\nDee WRONG");
    for texts in [
        [short, "Cy RIGHT\nDee none"],
        [long, "Ed none\nFay none"],
        [short, "RIGHT"],
    ] {
        for is_glob in [false, true] {
            let output = grade_files(&[("l1.txt", texts[0]), ("l2.txt", texts[1])], is_glob, &[]);
            assert_refused(&output, "l1.txt: may be a class list");
        }
    }
    let untitled = grade_zip(&[("class.csv", ",Ada,\nmy notes,Bob,RIGHT")]);
    assert_eq!(verdicts(&untitled), "Ada=unreadable|my notes Bob=solved");
    let lists = grade_files(
        &[("a.txt", "Ada RIGHT\nBob RIGHT"), ("b.txt", long)],
        true,
        &[],
    );
    assert_eq!(
        verdicts(&lists),
        "Ada=solved|Bob=solved|Cy=solved|Dee=out-of-time"
    );
    let tables = grade_zip(&[
        ("a.csv", "name,url\nAda,RIGHT\n"),
        ("b.csv", "name,url,comment\nCy,,\nDee,,\n"),
    ]);
    assert_eq!(verdicts(&tables), "Ada=solved|Cy=unreadable|Dee=unreadable");
}

#[test]
fn students_above_the_first_url_are_not_a_header() {
    for (list, count) in [
        ("Ada, no link\nBob, email\nCy, RIGHT\nDee, RIGHT\n", 4),
        (
            "Ada,,absent\nCy,RIGHT,2027-01-02\nDee,RIGHT,2027-01-03\n",
            3,
        ),
        ("Ada,,my family name changed\nCy,RIGHT,\nDee,RIGHT,\n", 3),
        (
            "Ada,none,my family name changed\nCy,RIGHT,\nDee,RIGHT,\n",
            3,
        ),
        ("Ada,login\nCy,RIGHT\n", 2),
        ("Name: URL\nAda: none\nBob: RIGHT\n", 2),
    ] {
        let output = grade_file("class.txt", with_urls(list), &[]);
        assert!(
            rows(&output).len() == count && verdicts(&output).starts_with("Ada"),
            "{output:?}"
        );
    }
    let unsure = with_urls("Oppilas,Vastaus,Aika\nCy,RIGHT,2027-01-02\nDee,RIGHT,2027-01-03\n");
    assert_refused(
        &grade_file("class.csv", &unsure, &[]),
        ":1: may be the header or a student",
    );
    assert_eq!(
        rows(&grade_file("class.csv", &unsure, &["--column", "Vastaus"])).len(),
        2
    );
}

#[test]
fn a_url_in_a_comment_needs_the_column_flag() {
    for list in [
        "Ada,none,see RIGHT\nBob,RIGHT\nCy,RIGHT\nDee,RIGHT\n",
        "name,answer,remarks\nAda,,see RIGHT\nBob,,\n",
        "name,Your run,comment\nAda,,see RIGHT\nBob,,\n",
    ] {
        assert_refused(
            &grade_file("class.csv", with_urls(list), &[]),
            "--column with one of",
        );
    }
}

#[test]
fn the_report_does_not_replace_marks() {
    for (name, text) in [
        ("marks.csv", "Ada,9\n"),
        ("marks.XLSX", "PK\x03\x04"),
        ("marks", GRADEBOOK_OF_0_1_11),
    ] {
        let marks = TempFile::with_content(name, text);
        assert_refused(
            &grade(&[RIGHT, "-o", &marks.path().to_string()]),
            "may hold marks",
        );
        assert_eq!(marks.text(), text);
    }
    let report = TempFile::with_content("report.txt", "an earlier report");
    assert!(
        grade(&[RIGHT, "-o", &report.path().to_string()])
            .status
            .success()
    );
    assert!(report.text().contains("solved"));
}

#[test]
fn lists_in_subfolders_keep_their_students() {
    let output = grade_zip(&[
        ("north/class.csv", "Name,URL\nAda,RIGHT\nBo,\n"),
        ("south/class.csv", "Name,URL\nCy,WRONG\n"),
    ]);
    assert_eq!(verdicts(&output), "Ada=solved|Bo=unreadable|Cy=out-of-time");
}

#[test]
fn a_first_line_with_the_words_of_a_header_is_a_student() {
    for list in [
        "Ada Roe: my answer is in the email\nBo: RIGHT\n",
        "Ada Roe sent her solution\nBo RIGHT\n",
        "Ada Roe,my answer is in the email\nBo,RIGHT\n",
        "Ada Roe,,forgot my login\nBo,RIGHT,\n",
    ] {
        let found = verdicts(&grade_file("class.txt", with_urls(list), &[]));
        assert!(
            found.starts_with("Ada Roe") && found.ends_with("=unreadable|Bo=solved"),
            "{found}"
        );
    }
}

#[test]
fn whatever_gets_no_verdict_is_reported() {
    for list in [
        "# Week 3\nName URL\nAda RIGHT\n# 2 Bo WRONG\nTotal 2\n",
        "# Week 3\nName,URL\nAda,RIGHT\n# 2 Bo,WRONG\nTotal,2\n",
    ] {
        let output = grade_file("class.txt", with_urls(list), &[]);
        assert_eq!(rows(&output).len(), 2, "{list}");
        for note in [
            ":1: skipped a comment: # Week 3",
            ":2: skipped the header: Name",
            ":5: skipped a summary: Total",
        ] {
            assert!(stderr(&output).contains(note), "{output:?}");
        }
    }
    let output = grade_zip(&[("ada.txt", "RIGHT"), (".bo/answer.txt", "RIGHT")]);
    assert!(stderr(&output).contains("skipped a hidden file or folder: .bo\n"));
}

#[test]
fn a_stray_quote_does_not_swallow_rows() {
    let list = with_urls("name,url\nAda,\"soon\nBo,RIGHT\nCy,\"WRONG\"\nDi,RIGHT\n");
    assert_refused(&grade_file("class.csv", list, &[]), ":2: a quote");
}

#[test]
fn only_the_announced_column_is_graded() {
    for list in [
        "name,url,comment\nAda,,same as RIGHT\nBo,RIGHT,\nCy,WRONG,\n",
        "name,url,comment\nAda,,same as RIGHT\nBo,RIGHT,\nCy,WRONG,or RIGHT\n",
        "name,url,comment\nAda,none,like Bo, RIGHT\nBo,RIGHT,\nCy,WRONG,\n",
        "name,url\nAda,,RIGHT\nBo,RIGHT\nCy,WRONG\n",
    ] {
        let output = grade_file("class.csv", with_urls(list), &[]);
        assert_eq!(
            verdicts(&output),
            "Ada=unreadable|Bo=solved|Cy=out-of-time",
            "{list}"
        );
        assert!(stderr(&output).contains("grading column 2"), "{output:?}");
        assert!(
            stdout(&output).contains("the one in column 3"),
            "{output:?}"
        );
    }
    let untitled = with_urls("Ada,,RIGHT\nBo,RIGHT,\nCy,,RIGHT\n");
    assert_refused(
        &grade_file("class.csv", untitled, &[]),
        "solutions in several columns",
    );
    let only_comments = with_urls("name,url,comment\nAda,,same as RIGHT\nBo,,\n");
    assert_refused(
        &grade_file("class.csv", only_comments, &[]),
        "no solution in a column that is titled as one",
    );
    let unquoted = with_urls("name,url\nRoe, Ada,RIGHT\nBo,WRONG\n");
    assert_eq!(
        verdicts(&grade_file("class.csv", unquoted, &[])),
        "Roe, Ada=solved|Bo=out-of-time"
    );
}

const GRADEBOOK_OF_0_1_11: &str = concat!(
    "\u{feff}",
    r#""Name","Mark","URL","outcome","actions used","reason","resubmission","identical solution""#,
    "\r\n",
    r#""Ada","","https://example.org/#v=1&load=0&act=10.crash.1","out-of-time",1,"#,
    r#""Time ran out at 1.00 s, before the goal was reached.","","""#,
    "\r\n",
);

#[test]
fn only_an_unedited_gradebook_is_replaced() {
    let list = TempFile::with_content("class.csv", with_urls("Name,Mark,URL\nAda,,WRONG\n"));
    let book = TempFile::named("grades.csv");
    let regrade = || {
        grade(&[
            &list.path().to_string(),
            "--gradebook",
            &book.path().to_string(),
        ])
    };
    regrade();
    let current = book.text();
    let released = GRADEBOOK_OF_0_1_11;
    for text in [
        current.as_str(),
        released,
        &released.replace("\",", "\";").replace(",\"", ";\""),
    ] {
        book.write(text);
        assert_eq!(regrade().status.code(), Some(1), "{text}");
        assert_eq!(book.text(), current);
    }
    let mut edited = vec![
        "Name,Mark\nAda,9\n".to_owned(),
        current.replace("\"Ada\",\"\"", "\"Ada\",9"),
        current
            .replace("\"Mark\"", "\"Mark\",\"Bonus\"")
            .replace("\"Ada\"", "\"Ada\",1"),
        current.replace("out-of-time", "solved"),
    ];
    for text in [current.as_str(), released] {
        edited.push(text.replace("\r\n", ",9\r\n"));
        edited.push(text.replace("\"out-of-time\"", "9"));
        // As a spreadsheet saves it.
        edited.push(text.replace("\"Ada\",\"\"", "Ada,9"));
    }
    for text in edited {
        book.write(&text);
        assert_refused(&regrade(), "is not a gradebook, or has been edited");
        assert_eq!(book.text(), text);
    }
}
