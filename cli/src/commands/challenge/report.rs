//! Prints the grades as text or JSON lines.

use engine::judge::Ruling;
use serde_json::json;

use super::grade::Grade;
use super::input::Submission;
use crate::output::out;

const NAME_WIDTH_MAX: usize = 40;

pub(super) fn print_json(submissions: &[Submission], grades: &[Grade]) {
    for (submission, grade) in submissions.iter().zip(grades) {
        let ruling = grade.ruling.as_ref();
        out::line(json!({
            "source": submission.source.label,
            "line": submission.line,
            "name": submission.name,
            "solved": grade.is_solved(),
            "outcome": grade.outcome(),
            "reason": grade.reason,
            "used": ruling.map(Ruling::used),
            "tick": ruling.map(|ruling| ruling.tick),
            "resubmission": grade.resubmission.map(|(number, of)| json!({ "number": number, "of": of })),
            "identical_group": grade.identical_group,
            "fix": grade.fix.as_ref().map(|fix| json!({ "text": fix.text, "is_right": fix.is_right })),
            "is_show_me": grade.is_show_me,
        }));
    }
}

pub(super) fn print_text(submissions: &[Submission], grades: &[Grade]) {
    let mut sources = submissions
        .iter()
        .filter_map(|row| row.source.label.as_ref());
    let has_one_source = sources
        .next()
        .is_none_or(|first| sources.all(|other| other == first));
    let label = |row: &Submission| match (row.line, &row.source.label) {
        _ if !row.name.is_empty() => format!("{}  ", row.name),
        (Some(line), Some(source)) if !has_one_source => format!("{source}:{line}  "),
        (Some(line), _) => format!("line {line}  "),
        (None, _) => String::new(),
    };
    let widths = submissions.iter().map(|row| label(row).chars().count());
    let width = widths.max().unwrap_or(0).min(NAME_WIDTH_MAX);
    for (submission, grade) in submissions.iter().zip(grades) {
        let verdict = match grade.judged {
            None => "unreadable",
            Some(_) if grade.is_solved() => "solved",
            Some(_) if grade.lacks_fix() => "not fixed",
            Some(_) if grade.is_other_epoch => "unverified",
            Some(_) => "not solved",
        };
        let lesson = (grade.is_lesson && grade.reaches_goal()).then(|| lesson_notes(grade));
        let reason =
            (grade.reason.clone() + &lesson.unwrap_or_default()).replace(char::is_control, " ");
        let note = grade
            .resubmission
            .map(|(number, of)| format!(" (submission {number} of {of})"));
        out::line(format_args!(
            "{:<width$}{verdict:<10}  {reason}{}",
            label(submission),
            note.unwrap_or_default()
        ));
    }
    if grades.len() > 1 {
        let solved = grades.iter().filter(|grade| grade.is_solved()).count();
        let not_fixed = match grades.iter().filter(|grade| grade.lacks_fix()).count() {
            0 => String::new(),
            count => format!(", {count} not fixed"),
        };
        out::line(format_args!(
            "\n{solved} of {} solved{not_fixed}",
            grades.len()
        ));
    }
}

fn lesson_notes(grade: &Grade) -> String {
    let source = if grade.is_show_me {
        " Same attack as Show me."
    } else {
        ""
    };
    match &grade.fix {
        Some(fix) if fix.is_right => format!("{source} Right fix: {}", fix.text),
        Some(fix) => format!("{source} Wrong fix: {}", fix.text),
        None => format!("{source} No fix."),
    }
}
