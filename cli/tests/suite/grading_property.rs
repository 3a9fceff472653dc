//! For any generated folder, list or sheet, every student gets one verdict, or grading refuses with the cause.
//!
//! Each student has a name and a URL of their own, so a verdict's tick shows whose URL was graded.

use std::ops::Range;
use std::path::Path;

use engine::digest::mix;

use crate::grading::{grade, ods, ods_sheet, rows, zip};
use crate::harness::{TempFile, stderr};

const NAMES: [&str; 8] = [
    "Adaeze", "Bohdan", "Cyril", "Dinah", "Émile", "Fatou", "Gwen", "Hiroshi",
];
const EXCUSES: [&str; 7] = [
    "my answer is in the email",
    "link to follow",
    "I sent the solution",
    "forgot my login",
    "see the text in your mail",
    "total blackout",
    "none",
];
/// The tick of a URL that students quote in their comments.
const QUOTED_TICK: u64 = 90;

struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = mix(self.0, 1);
        (self.0 % bound as u64) as usize
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())]
    }
}

struct Student {
    name: &'static str,
    /// When their solution reaches the goal. `None` if they have none.
    tick: Option<u64>,
    /// Their URL, or an excuse.
    answer: String,
}

fn url(tick: u64) -> String {
    format!("https://example.org/#v=1&load=0&act={tick}.crash.0")
}

fn class(random: &mut Random) -> Vec<Student> {
    let size = 2 + random.below(NAMES.len() - 1);
    // Input without any URL is always refused.
    let diligent = random.below(size);
    let student = |index: usize| {
        let tick = (index == diligent || random.below(3) > 0).then_some(10 + index as u64);
        let excuse = random.pick(&EXCUSES).to_owned();
        Student {
            name: NAMES[index],
            tick,
            answer: tick.map_or(excuse, url),
        }
    };
    (0..size).map(student).collect()
}

#[derive(Debug, Default)]
struct Input {
    /// Paths and texts. The `.ods` format is applied to a text with `|` between cells.
    files: Vec<(String, String)>,
    /// Lines that are not students, and must get no verdict but a note.
    other_lines: Vec<&'static str>,
    /// A part of each error that would name a real ambiguity of this input.
    causes: Vec<&'static str>,
}

fn text_list(random: &mut Random, class: &[Student]) -> Input {
    let forms = [
        "NAME ANSWER",
        "NAME: ANSWER",
        "Roe, NAME: ANSWER",
        "ANSWER NAME",
        "- NAME | ANSWER",
    ];
    let (usual, is_mixed) = (random.pick(&forms), random.below(3) == 0);
    let mut lines = Vec::new();
    for student in class {
        let form = if is_mixed { random.pick(&forms) } else { usual };
        lines.push(
            form.replace("NAME", student.name)
                .replace("ANSWER", &student.answer),
        );
    }
    let mut input = Input::default();
    for (line, position) in [
        ("Total 7", lines.len()),
        ("Name and URL", 0),
        ("# Week 3", 0),
    ] {
        if random.below(3) == 0 {
            lines.insert(position, line.to_owned());
            input.other_lines.push(line);
        }
    }
    let text = lines.join(random.pick(&["\n", "\r\n", "\n\n"]));
    input.files.push(("class.txt".to_owned(), text));
    input
}

fn sheet(random: &mut Random, class: &[Student]) -> Input {
    let mut input = Input::default();
    let has_header = random.below(4) > 0;
    let header = [
        random.pick(&["name", "Student", "Your full name"]),
        random.pick(&["url", "Solution", "Paste your link here"]),
        random.pick(&["comment", "Anything else?"]),
    ];
    let mut rows = Vec::from_iter(has_header.then(|| header.map(str::to_owned)));
    for student in class {
        let is_blank = student.tick.is_none() && random.below(2) == 0;
        let answer = if is_blank { "" } else { &student.answer };
        // Without a header or an empty cell, a row is a line of text, whose URL may stand anywhere.
        let comment = if random.below(5) == 0 && (has_header || is_blank) {
            input.causes.push("solutions in several columns");
            format!("same idea as {}", url(QUOTED_TICK))
        } else {
            random.pick(&["", "", "thanks", "sent by email"]).to_owned()
        };
        rows.push([student.name.to_owned(), answer.to_owned(), comment]);
    }
    let (file, separator) = random.pick(&[
        ("class.csv", ","),
        ("class.csv", ";"),
        ("class.tsv", "\t"),
        ("class.ods", "|"),
    ]);
    let order = random.pick(&[[0, 1, 2], [0, 2, 1], [2, 0, 1]]);
    let mut lines = Vec::from_iter(
        rows.iter()
            .map(|row| order.map(|column| row[column].as_str()).join(separator)),
    );
    for (line, position) in [("Overall average", lines.len()), ("Week 3", 0)] {
        if has_header && random.below(4) == 0 {
            lines.insert(position, line.to_owned());
            input.other_lines.push(line);
        }
    }
    input.files.push((file.to_owned(), lines.join("\n")));
    input
}

fn folder(random: &mut Random, class: &[Student]) -> Input {
    // A student's file, and a second one where the form has room for it.
    let (form, second) = random.pick(&[
        ("NAME.txt", Some("NAME.png")),
        ("NAME/answer.txt", Some("NAME/notes.txt")),
        ("NAME/hw1/answer.txt", Some("NAME/hw1/notes.md")),
        ("cs244_2027_123ID_NAME.txt", None),
        ("hw_2027_123ID_NAME.txt", None),
        ("hw_ID_2027_NAME.md", None),
        ("2027-01 - Homework - NAME.txt", None),
        ("12-3 - Homework - NAME - ID.txt", None),
        ("NAME_ID_7001_answer.txt", Some("NAME_ID_7002_notes.txt")),
        (
            "NAME_ID_assignsubmission_file_/a.txt",
            Some("NAME_ID_assignsubmission_onlinetext_/a.html"),
        ),
        (
            "HW_NAME_attempt_2027-01-05-09-15-02_a.txt",
            Some("HW_NAME_attempt_2027-01-05-09-15-02.txt"),
        ),
        (
            "ID-90 - NAME - Jan 5, 2027 915 AM/a.txt",
            Some("ID-90 - NAME - Jan 5, 2027 915 AM/b.txt"),
        ),
        ("SECTION/NAME.txt", None),
        ("SECTION_123ID_NAME.txt", None),
    ]);
    let wrapper = random.pick(&["", "", "download/", "download/hw/"]);
    let mut input = Input::default();
    // A student without a URL in a section's folder looks like a classmate's second file, so there each has one.
    if form.contains("SECTION") {
        if class.iter().any(|student| student.tick.is_none()) || class.len() < 3 {
            return folder(random, class);
        }
        input.causes.push("graded as one student");
    }
    for (index, student) in class.iter().enumerate() {
        let path = |form: &str| {
            let form = form.replace("SECTION", ["north_101", "south_102"][index % 2]);
            format!("{wrapper}{form}")
                .replace("ID", &(400 + index).to_string())
                .replace("NAME", student.name)
        };
        let text = random.pick(&["ANSWER", "Hi,\nhere: ANSWER\nThanks"]);
        input
            .files
            .push((path(form), text.replace("ANSWER", &student.answer)));
        let second = second.filter(|_| random.below(3) == 0);
        input
            .files
            .extend(second.map(|form| (path(form), "I crashed the primary.".to_owned())));
    }
    input
}

/// Saves the input below `root`, and returns the arguments that name it.
fn save(random: &mut Random, input: &Input, root: &str) -> Vec<String> {
    let bytes = |(path, text): &(String, String)| {
        if !path.ends_with(".ods") {
            return text.clone().into_bytes();
        }
        ods(&ods_sheet(
            "A",
            &Vec::from_iter(text.replace('&', "&amp;").lines()),
        ))
    };
    let contents: Vec<Vec<u8>> = input.files.iter().map(bytes).collect();
    let files = Vec::from_iter(
        input
            .files
            .iter()
            .map(|(path, _)| path.as_str())
            .zip(&contents),
    );
    let write = |&(name, bytes): &(&str, &Vec<u8>)| {
        let path = format!("{root}/{name}");
        std::fs::create_dir_all(Path::new(&path).parent().unwrap()).unwrap();
        std::fs::write(&path, bytes).unwrap();
        path
    };
    match random.below(3) {
        0 => vec![write(&("download.zip", &zip(&files)))],
        choice => {
            let paths = files.iter().map(write).collect();
            if choice == 1 {
                paths
            } else {
                vec![root.to_owned()]
            }
        }
    }
}

/// Returns whether the input was graded, and not refused.
fn check(seed: u64) -> bool {
    let random = &mut Random(seed);
    let class = class(random);
    let generators: [fn(&mut Random, &[Student]) -> Input; 3] = [text_list, sheet, folder];
    let input = random.pick(&generators)(random, &class);
    let root = TempFile::named("class");
    let arguments = save(random, &input, &root.path().to_string());
    let output = grade(&Vec::from_iter(arguments.iter().map(String::as_str)));
    let notes = stderr(&output);
    let context = format!("seed {seed}: {arguments:?}\n{input:#?}\n{output:?}");
    if output.status.code() == Some(2) {
        let has_cause = input.causes.iter().any(|cause| notes.contains(cause));
        assert!(has_cause && output.stdout.is_empty(), "{context}");
        return false;
    }
    let rows = rows(&output);
    assert_eq!(rows.len(), class.len(), "{context}");
    for student in &class {
        let own = rows
            .iter()
            .filter(|row| row["name"].as_str().unwrap().contains(student.name));
        let found =
            Vec::from_iter(own.map(|row| (row["outcome"].as_str().unwrap(), row["tick"].as_u64())));
        let outcome = student.tick.map_or("unreadable", |_| "solved");
        assert_eq!(
            found,
            [(outcome, student.tick)],
            "{} in {context}",
            student.name
        );
    }
    assert!(
        input.other_lines.iter().all(|line| notes.contains(line)),
        "{context}"
    );
    let is_all_solved = class.iter().all(|student| student.tick.is_some());
    assert_eq!(output.status.success(), is_all_solved, "{context}");
    true
}

fn check_all(seeds: Range<u64>) {
    let count = seeds.clone().count();
    let graded = seeds.filter(|&seed| check(seed)).count();
    println!("{graded} of {count} inputs graded");
    assert!(
        10 * graded >= 8 * count,
        "only {graded} of {count} inputs were graded"
    );
}

#[test]
fn every_student_gets_one_verdict() {
    check_all(0..120);
}

#[test]
#[ignore = "soak"]
fn soak_every_student_gets_one_verdict() {
    check_all(120..3_000);
}
