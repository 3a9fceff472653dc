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
const EXCUSES: [&str; 9] = [
    "no link",
    "email",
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
        "NAME, ANSWER",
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
        (random.pick(&["Name and URL", "Name: URL"]), 0),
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

/// Two sections' lists, of which one may have no URL.
fn two_lists(random: &mut Random, class: &[Student]) -> Input {
    let (extension, header, separator, cause) = random.pick(&[
        ("txt", "", " ", "may be a class list"),
        ("txt", "", ": ", "may be a class list"),
        ("csv", "name,url\n", ",", "no URLs"),
    ]);
    // One line of text is the same as a student's file.
    if class.len() < 4 {
        return text_list(random, class);
    }
    let (north, south) = class.split_at(class.len() / 2);
    let file = |(name, section): (&str, &[Student])| {
        let lines = section
            .iter()
            .map(|it| format!("{}{separator}{}\n", it.name, it.answer));
        (
            format!("{name}.{extension}"),
            header.to_owned() + &String::from_iter(lines),
        )
    };
    Input {
        files: [("north", north), ("south", south)].map(file).to_vec(),
        causes: vec![cause],
        ..Input::default()
    }
}

fn sheet(random: &mut Random, class: &[Student]) -> Input {
    let mut input = Input::default();
    let has_header = random.below(4) > 0;
    let header = [
        random.pick(&["name", "Student", "Your full name"]),
        random.pick(&["url", "answer", "Solution", "Paste your link here"]),
        random.pick(&["comment", "Anything else?"]),
    ];
    let mut rows = Vec::from_iter(has_header.then(|| header.map(str::to_owned)));
    let has_dates = random.below(4) == 0;
    if has_dates && !has_header {
        input.causes.push("may be the header or a student");
    }
    for student in class {
        let is_blank = student.tick.is_none() && random.below(2) == 0;
        let answer = if is_blank { "" } else { &student.answer };
        let comment = if random.below(8) == 0 {
            input.causes.push("solutions in several columns");
            format!("same idea as {}", url(QUOTED_TICK))
        } else if has_dates {
            student.tick.map_or("absent", |_| "2027-01-02").to_owned()
        } else {
            random
                .pick(&["", "", "thanks", "sent by email", "my family name changed"])
                .to_owned()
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
        ("NAME/answer.txt", Some("NAME/runs.csv")),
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
        ("2027-10 - Homework - NAME Roe 2027-10-05.txt", None),
        ("2027-10 - Homework - NAME Roe 2027-10-05/a.txt", None),
        ("YEAR_123ID_NAME.txt", None),
        ("SECTION/NAME_ID_assignsubmission_file_/a.txt", None),
        ("SECTION/NAME.txt", None),
        ("SECTION/NAME/answer.txt", None),
        ("SECTION_123ID_NAME.txt", None),
    ]);
    let wrapper = random.pick(&["", "", "download/", "download/hw/"]);
    let mut input = Input::default();
    if form.contains("SECTION") && !form.contains("assignsubmission") {
        input.causes.push("may be from one student or from two");
    }
    for (index, student) in class.iter().enumerate() {
        let path = |form: &str| {
            let form = form.replace(
                "SECTION",
                ["north_101", "south_102"][usize::from(index > 1)],
            );
            let form = form.replace("YEAR", ["hw_2027", "homework_2026"][usize::from(index > 1)]);
            format!("{wrapper}{form}")
                .replace("ID", &(400 + index).to_string())
                .replace("NAME", student.name)
        };
        let text = random.pick(&[
            "ANSWER",
            "Hi,\nhere: ANSWER\nThanks",
            "My solution: ANSWER\nAgain: ANSWER",
        ]);
        input
            .files
            .push((path(form), text.replace("ANSWER", &student.answer)));
        let second = second.filter(|_| random.below(3) == 0);
        let text = random.pick(&[
            "I crashed the primary.",
            "ANSWER",
            "attempt,url\nfirst,ANSWER\nsecond,ANSWER",
        ]);
        input
            .files
            .extend(second.map(|form| (path(form), text.replace("ANSWER", &student.answer))));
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
    let generators: [fn(&mut Random, &[Student]) -> Input; 6] =
        [text_list, two_lists, sheet, sheet, folder, folder];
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
        10 * graded >= 7 * count,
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
