//! Recognises the column titles of spreadsheets, forms and learning management systems.

/// Words that mark a column of student names, as in "Last name" or "What is your name?".
const NAME_WORDS: &str = "name surname firstname lastname fullname nom prénom vorname nachname \
    nombre apellido apellidos nome cognome sobrenome naam voornaam achternaam namn navn imię \
    nazwisko jméno příjmení имя фамилия фио 姓名 姓 名 氏名 名前 이름";
/// Words that mark a name column only as the whole title: "Student A" is data, not a title.
const NAME_TITLES: &str = "student students learner pupil participant user who first last team \
    élève étudiant schüler estudiante alumno aluno студент 学生";
/// Words that rule out a student name column, as in "Course name".
const OTHER_NAMES: &str = "course assignment quiz file section group teacher points feedback no";
const EMAIL_WORDS: &str = "email mail courriel correo почта почты メールアドレス 邮箱";
const ID_WORDS: &str = "id identifier username login netid matrikelnummer matricule 学号 学籍番号";
const ANSWER_WORDS: &str = "url link solution answer submission response text réponse lien antwort \
    lösung respuesta solución enlace resposta risposta antwoord odpowiedź ответ ссылка решение \
    答案 链接 回答 解答 답변";
/// Other words allowed in an answer column's title. A cell such as "Link to follow" is data.
const FILLER_WORDS: &str = "your the to of for a paste enter here share online full final homework \
    hw challenge question q task playground";
const OTHER_TITLES: &str = "timestamp date time section group status state grade score comments \
    horodateur zeitstempel";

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
        () if has(NAME_WORDS) || is(NAME_TITLES) => Role::Name,
        () if has(EMAIL_WORDS) => Role::Email,
        () if has(ID_WORDS) || words == ["student", "number"] => Role::Id,
        () if is(OTHER_TITLES) => Role::Other,
        () => return None,
    })
}

/// Whether a line without a URL is the header of a plain-text list of submissions.
pub(super) fn is_header_line(line: &str) -> bool {
    let line = line.to_lowercase();
    let words = words(&line);
    let excuses = "no not follow later soon missing forgot sorry";
    words.iter().any(|word| is_in(ANSWER_WORDS, word))
        && !words.iter().any(|word| is_in(excuses, word))
}

/// Whether a row is one that Canvas or Moodle adds to an export, such as "Points Possible".
pub(super) fn is_summary_row(cells: &[String]) -> bool {
    let first = cells
        .iter()
        .map(|cell| cell.trim())
        .find(|cell| !cell.is_empty());
    [
        "points possible",
        "manual posting",
        "muted",
        "overall average",
        "group average",
    ]
    .iter()
    .any(|label| first.is_some_and(|first| first.eq_ignore_ascii_case(label)))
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
