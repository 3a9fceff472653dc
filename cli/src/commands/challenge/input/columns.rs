//! Tells column titles, file names and prose from the names of students.

use super::answer::has_attempt;

/// Words that mark a column of student names, as in "Last name" or "What is your name?".
const NAME_WORDS: &str = "name surname firstname lastname fullname nom prénom vorname nachname \
    nombre apellido apellidos nome cognome sobrenome naam voornaam achternaam namn navn imię \
    nazwisko jméno příjmení имя фамилия фио 姓名 姓 名 氏名 名前 이름";
/// Words that mark a name column only as the whole title: "Student A" is data, not a title.
const NAME_TITLES: &str = "student students learner pupil participant user who first last team \
    élève étudiant schüler estudiante alumno aluno студент 学生";
/// Words that rule out a student name column, as in "Course name".
const OTHER_NAMES: &str = "course assignment quiz file section group teacher points feedback no \
    replica replicas primary leader backup node rule invariant fault view op";
/// Words that make "Name" a verb, as in "Name the fault that you used".
const QUESTION_WORDS: &str = "the a an one two three each every all any some which what";
const EMAIL_WORDS: &str = "email mail courriel correo почта почты メールアドレス 邮箱";
const ID_WORDS: &str = "id identifier username login netid matrikelnummer matricule 学号 学籍番号";
const ANSWER_WORDS: &str = "url link solution answer submission response text réponse lien antwort \
    lösung respuesta solución enlace resposta risposta antwoord odpowiedź ответ ссылка решение \
    答案 链接 回答 解答 답변";
/// Other words allowed in an answer column's title. A cell such as "Link to follow" is data.
const FILLER_WORDS: &str = "your the to of for a paste enter here share online full final homework \
    hw challenge question q task playground";
const OTHER_TITLES: &str = "timestamp date time section group status state grade score comment comments \
    horodateur zeitstempel";
/// Other words allowed in a plain title, as in "What is your email address?".
const JOINING_WORDS: &str = "what is and or address number given family";
/// Words that say what a file holds, and not whose it is.
const FILE_WORDS: &str = "answer answers solution solutions submission response url link text note notes readme \
    report explanation writeup why screenshot attack run runs result attempt try draft final homework hw";
/// Words that start or fill a sentence around a URL.
const PROSE_WORDS: &str =
    "i my it is the this that in at to of for with and here see hi hello first second again";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Name,
    Email,
    Id,
    Answer,
    Other,
}

/// Returns `None` if the cell does not look like a column title.
pub(super) fn column_role(cell: &str) -> Option<Role> {
    const TITLE_BYTES_MAX: usize = 100;
    if cell.len() > TITLE_BYTES_MAX || cell.contains(['@', '=']) {
        return None;
    }
    let cell = cell.to_lowercase();
    let words = words(&cell);
    let has = |list| words.iter().any(|word| is_in(list, word));
    let is = |list| matches!(words[..], [word] if is_in(list, word));
    let is_answer = |word: &&str| is_in(ANSWER_WORDS, word) || is_in(FILLER_WORDS, word);
    Some(match () {
        () if has(ANSWER_WORDS) && words.iter().all(is_answer) => Role::Answer,
        () if cell.contains(|c: char| c.is_ascii_digit()) && !cell.contains(": ") => return None,
        () if has(OTHER_NAMES) && !is(OTHER_TITLES) => return None,
        () if matches!(words[..], ["name", next, _, ..] if is_in(QUESTION_WORDS, next)) => {
            return None;
        }
        () if has(NAME_WORDS) || is(NAME_TITLES) || words == ["who", "are", "you"] => Role::Name,
        () if has(EMAIL_WORDS) => Role::Email,
        () if has(ID_WORDS) || words == ["student", "number"] => Role::Id,
        () if is(OTHER_TITLES) => Role::Other,
        () => return None,
    })
}

/// Whether a cell has only the words of titles. "My answer is in the email" has some, but is a student's text.
pub(super) fn is_plain_title(cell: &str) -> bool {
    const LISTS: [&str; 8] = [
        NAME_WORDS,
        NAME_TITLES,
        EMAIL_WORDS,
        ID_WORDS,
        ANSWER_WORDS,
        FILLER_WORDS,
        OTHER_TITLES,
        JOINING_WORDS,
    ];
    let is_known = |word: &&str| word.len() == 1 || LISTS.iter().any(|list| is_in(list, word));
    words(&cell.to_lowercase()).iter().all(is_known)
}

pub(super) fn is_file_word(word: &str) -> bool {
    is_in(FILE_WORDS, word)
}

/// Whether the text beside a URL may be a student's name or id, unlike "My solution".
pub(super) fn is_name(text: &str) -> bool {
    let is_known =
        |word: &&str| is_file_word(word) || is_in(PROSE_WORDS, word) || is_in(ANSWER_WORDS, word);
    !text.is_empty() && !words(&text.to_lowercase()).iter().any(is_known)
}

/// Whether a line without a URL is the header of a plain-text list of submissions.
pub(super) fn is_header_line(line: &str) -> bool {
    let has_answer = words(&line.to_lowercase())
        .iter()
        .any(|word| is_in(ANSWER_WORDS, word));
    // "Student 1: link" is a student's line.
    has_answer && is_plain_title(line) && !line.contains(|c: char| c.is_ascii_digit())
}

/// A line with a solution is never a comment, since `#` may also stand before a student's number.
pub(super) fn is_comment(line: &str) -> bool {
    line.starts_with("# ") && !has_attempt(line)
}

/// Whether a cell looks like a person's name: a few words, not all in lower case, without digits.
pub(super) fn is_person(cell: &str) -> bool {
    let is_part = |c: char| c.is_alphabetic() || " ,.-'’".contains(c);
    let is_capital = |word: &&str| word.starts_with(|c: char| !c.is_lowercase());
    let words = words(cell);
    cell.chars().all(is_part)
        && words.len() <= 5
        && words.first().is_some_and(is_capital)
        && words.last().is_some_and(is_capital)
}

/// Whether a row is a footer such as "Total: 4", or one that Canvas or Moodle adds to an export.
pub(super) fn is_summary_row(cells: &[String]) -> bool {
    const LABELS: [&str; 3] = ["points possible", "manual posting", "muted"];
    const TOTALS: &str =
        "total totals subtotal average median summe gesamt moyenne promedio итого 合计 合計";
    const COUNTED: &str =
        "grand overall group class number of students submissions responses solved";
    let first = cells.iter().find(|cell| !cell.trim().is_empty());
    let first = first.map(|cell| cell.to_lowercase()).unwrap_or_default();
    let words = words(&first);
    let is_total = words.iter().any(|word| is_in(TOTALS, word))
        && words
            .iter()
            .all(|word| is_in(TOTALS, word) || is_in(COUNTED, word));
    is_total || LABELS.contains(&first.trim())
}

/// Whether the column holds the teacher's model answer, which Moodle includes in quiz exports.
pub(super) fn is_answer_key(title: &str) -> bool {
    title.to_lowercase().starts_with("right answer")
}

fn words(text: &str) -> Vec<&str> {
    let words = text.split(|c: char| !c.is_alphabetic());
    words.filter(|word| !word.is_empty()).collect()
}

fn is_in(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|known| known == word)
}
