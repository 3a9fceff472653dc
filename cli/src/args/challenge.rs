//! The arguments of `challenge`.

use clap::Args;
use encoding_rs::Encoding;

use super::search::EffortArgs;

const HELP: &str = "\
Examples:
  workload-fuzz challenge                        List the built-in challenges and lessons
  workload-fuzz challenge homework.md            Check a challenge file
  workload-fuzz challenge homework.md --solve    Search for a solution and print its URL
  workload-fuzz challenge view-change 'URL'      Verify one solution
  workload-fuzz challenge homework.md class.csv  Verify a list of names and URLs
  workload-fuzz challenge homework.md submissions.zip --gradebook grades.csv
                                                 Grade a course download

Exit codes:
  0  every attempt solves the challenge
  1  at least one does not, lacks a lesson's right fix, or has no readable URL; --solve found no solution
  2  the challenge is invalid, or a list cannot be read";

#[derive(Args)]
#[command(after_help = HELP)]
pub(crate) struct ChallengeArgs {
    /// A challenge file, its share URL, or the id of a built-in challenge or lesson
    #[arg(value_name = "FILE|URL|ID")]
    pub(crate) challenge: Option<String>,
    /// Solution URLs, lists (text, CSV, TSV, .xlsx, .xls or .ods), students' files, or a folder or .zip of them; -
    /// reads standard input
    #[arg(value_name = "URL|LIST")]
    pub(crate) solutions: Vec<String>,
    /// Same as a URL|LIST argument
    #[arg(
        long,
        visible_alias = "url",
        value_name = "URL|LIST",
        requires = "challenge"
    )]
    pub(crate) link: Vec<String>,
    /// The column to grade if several have URLs: its title, number or letter
    #[arg(long, value_name = "COLUMN", requires = "challenge")]
    pub(crate) column: Option<String>,
    /// A column that identifies students, given like --column. Repeat it for several [default:
    /// the name, email and id columns]
    #[arg(long, value_name = "COLUMN", requires = "challenge")]
    pub(crate) student: Vec<String>,
    /// Grade each file, subfolder or Canvas name as one student, even if it looks like a list or a section
    #[arg(long, requires = "challenge")]
    pub(crate) per_student: bool,
    /// The encoding of lists that are not Unicode, such as windows-1251 [default: windows-1252]
    #[arg(long, value_name = "NAME", value_parser = parse_encoding)]
    pub(crate) encoding: Option<&'static Encoding>,
    /// Also write the input's columns and the grades to this CSV file. Only an unedited gradebook is replaced
    #[arg(long, value_name = "FILE", requires = "challenge")]
    pub(crate) gradebook: Option<String>,
    /// Print one JSON object per line
    #[arg(long)]
    pub(crate) json: bool,
    /// Search for a solution within the challenge's tools and budget, and print its URL
    #[arg(
        long,
        requires = "challenge",
        conflicts_with_all = ["solutions", "link", "column", "student", "encoding", "gradebook"],
        help_heading = "Solving"
    )]
    pub(crate) solve: bool,
    #[command(flatten, next_help_heading = "Solving")]
    pub(crate) effort: EffortArgs,
}

fn parse_encoding(name: &str) -> Result<&'static Encoding, &'static str> {
    Encoding::for_label_no_replacement(name.as_bytes())
        .ok_or("expected an encoding such as windows-1250, gbk, shift_jis or macintosh")
}
