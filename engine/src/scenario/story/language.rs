//! The language of a story: its `Language:` field, or else a guess at whether it is English. The
//! guess never affects a picture.

use serde::Serialize;

/// ISO 639-1, and the longer codes of other widely written languages. With any two letters allowed,
/// "Language: Go" would stop being prose.
const CODES: &str = "aa ab ae af ak am an ar as av ay az ba be bg bi bm bn bo br bs ca ce ch co cr \
    cs cu cv cy da de dv dz ee el en eo es et eu fa ff fi fj fo fr fy ga gd gl gn gu gv ha he hi ho \
    hr ht hu hy hz ia id ie ig ii ik io is it iu iw ja jv ka kg ki kj kk kl km kn ko kr ks ku kv kw \
    ky la lb lg li ln lo lt lu lv mg mh mi mk ml mn mr ms mt my na nb nd ne ng nl nn no nr nv ny oc \
    oj om or os pa pi pl ps pt qu rm rn ro ru rw sa sc sd se sg si sk sl sm sn so sq sr ss st su sv \
    sw ta te tg th ti tk tl tn to tr ts tt tw ty ug uk ur uz ve vi vo wa wo xh yi yo za zh zu \
    arb arz ary ast bal bho ceb chr ckb cmn fil gsw hak haw hmn kab kok mai nan nds nqo pnb prs sco \
    syr wuu yue";
/// Each code with the names that people write in its place, without their spaces.
const NAMES: &str = "ar:arabic:العربية bn:bengali:বাংলা cs:czech:čeština da:danish:dansk \
    de:german:deutsch el:greek:ελληνικά en:english es:spanish:español fa:persian:farsi:فارسی \
    fi:finnish:suomi fr:french:français he:hebrew:עברית hi:hindi:हिन्दी hu:hungarian:magyar \
    id:indonesian:bahasaindonesia \
    it:italian:italiano ja:japanese:日本語 ko:korean:한국어 nl:dutch:nederlands \
    no:norwegian:norsk pl:polish:polski pt:portuguese:português ro:romanian:română \
    ru:russian:русский sv:swedish:svenska th:thai:ไทย tr:turkish:türkçe uk:ukrainian:українська \
    ur:urdu:اردو vi:vietnamese:tiếngviệt zh:chinese:中文:汉语:漢語 \
    zh-Hans:simplifiedchinese:简体中文:簡體中文 zh-Hant:traditionalchinese:繁體中文:繁体中文:正體中文";
const RIGHT_TO_LEFT: &str = "ar arb arz ary bal ckb dv fa he iw ks nqo pnb prs ps sd syr ug ur yi";
const RIGHT_TO_LEFT_SCRIPTS: [&str; 7] = ["Arab", "Aran", "Hebr", "Thaa", "Syrc", "Nkoo", "Adlm"];
const SUBTAGS_MAX: usize = 5;

/// Frequent in English stories, and rare in other languages.
const ENGLISH_WORDS: &str = "the and is of it its has have with that this not are from but which \
    what when after before only now still one two all by at be does cannot you your they their \
    primary crashes restarts commits sends writes waits takes";
/// Frequent in other languages that are written mostly in ASCII, and not English words.
const OTHER_WORDS: &str = "der das und ist nicht ein eine auf mit zu von nur sich wird le la les \
    est et une un des du pas dans pour que qui el los las es una por con del su se y il di che della \
    non da em uma de het een niet en van zijn och att inte og ikke er det ei ja nie jest na w \
    je bir ve yang dan tidak ke ang ng sa ya wa kwa";

/// The language of a story's own words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "StoryLanguage"))]
pub(crate) struct Language {
    /// For HTML's `lang`. Empty if the story is in a language that it does not state.
    tag: String,
    /// For HTML's `dir`.
    #[cfg_attr(test, ts(type = r#""ltr" | "rtl" | "auto""#))]
    direction: &'static str,
}

impl Language {
    /// Parses a BCP 47 tag such as `de` or `zh-Hant`, or the name of a common language.
    pub(super) fn parse(value: &str) -> Option<Self> {
        let value = super::values::normalize_typography(value).to_lowercase();
        let value = value.trim_matches(|c: char| c.is_whitespace() || ".。\"'“”".contains(c));
        let mut subtags = value.split(['-', '_']);
        let code = subtags.next().and_then(code_of)?;
        let rest: Vec<String> = subtags.map(standard_subtag).collect::<Option<_>>()?;
        let script = rest.first().filter(|subtag| subtag.len() == 4);
        let is_right_to_left = match script {
            Some(script) => RIGHT_TO_LEFT_SCRIPTS.contains(&script.as_str()),
            None => is_among(RIGHT_TO_LEFT, code),
        };
        (rest.len() <= SUBTAGS_MAX).then(|| Self {
            tag: [vec![code.to_owned()], rest].concat().join("-"),
            direction: if is_right_to_left { "rtl" } else { "ltr" },
        })
    }

    /// Returns `None` if the text may be English.
    pub(super) fn guess(text: &str) -> Option<Self> {
        // An English story can quote a write in any language.
        let unquoted = text.split('“').map(|part| match part.split_once('”') {
            Some((_, rest)) => rest,
            None => part,
        });
        let text = unquoted.collect::<Vec<_>>().join(" ").to_lowercase();
        let words = text.split(|c: char| !c.is_alphanumeric());
        let is_name = |word: &str| word.is_ascii() && word.contains(|c: char| c.is_ascii_digit());
        let mut words: Vec<&str> = words.filter(|it| !it.is_empty() && !is_name(it)).collect();
        let english = words.iter().filter(|it| is_among(ENGLISH_WORDS, it));
        let english = english.count();
        let other: usize = words.iter().map(|word| other_language_weight(word)).sum();
        let letters = || words.iter().flat_map(|word| word.chars());
        let is_right_to_left = 2 * letters().filter(|&c| is_rtl(c)).count() > letters().count();
        words.sort_unstable();
        words.dedup();
        // At least one in ten words of English narration is on the list.
        let lacks_english = words.len() >= 15 && 25 * english < words.len();
        ((other >= 3 && other > english) || lacks_english).then(|| Self {
            tag: String::new(),
            direction: if is_right_to_left { "rtl" } else { "auto" },
        })
    }

    pub(super) fn is_english(&self) -> bool {
        self.tag.split('-').next() == Some("en")
    }
}

fn is_among(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

fn code_of(word: &str) -> Option<&'static str> {
    let word = word.replace(' ', "");
    let mut rows = CODES.split(' ').chain(NAMES.split(' '));
    let row = rows.find(|row| row.split(':').any(|name| name == word))?;
    row.split(':').next()
}

/// Spells a script as `Hant` and a region as `CH`.
fn standard_subtag(subtag: &str) -> Option<String> {
    match subtag.len() {
        _ if !subtag.bytes().all(|byte| byte.is_ascii_alphanumeric()) => None,
        2 => Some(subtag.to_uppercase()),
        4 => Some(subtag[..1].to_uppercase() + &subtag[1..]),
        1..=8 => Some(subtag.to_owned()),
        _ => None,
    }
}

/// How many words of another language this is. Chinese, Japanese and Thai have no spaces.
fn other_language_weight(word: &str) -> usize {
    const LETTERS_PER_WORD: usize = 3;
    let is_listed = is_among(OTHER_WORDS, word);
    let letters = word.chars().filter(|c| !c.is_ascii()).count();
    letters.div_ceil(LETTERS_PER_WORD).max(is_listed.into())
}

fn is_rtl(letter: char) -> bool {
    matches!(letter, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{ParsedStory, Staging};

    fn read(header: &str, card: &str) -> (ParsedStory, Staging) {
        let text = format!("{header}\n\n## R0\n\n    1.warm.1\n\n{card}\n");
        ParsedStory::read_staged(&text).unwrap()
    }

    #[test]
    fn a_story_states_its_language_in_any_form_of_field() {
        for (header, tag, direction) in [
            ("# T\n\nLanguage: de", "de", "ltr"),
            ("# T\n\n**Language:** `ZH_hant_tw`.", "zh-Hant-TW", "ltr"),
            ("# T\n\nLevel: beginner Language: Arabic", "ar", "rtl"),
            ("# T\n\nLanguage: he\nSettings: load=0", "he", "rtl"),
            ("# T\n\nLanguage: 简体中文", "zh-Hans", "ltr"),
            ("# T\n\nLanguage: 繁體中文", "zh-Hant", "ltr"),
            ("# T\n\nLanguage: Tiếng Việt", "vi", "ltr"),
            ("# T\n\n- Language: Français", "fr", "ltr"),
            ("# T\n\n| A | B |\n|-|-|\n| Language | fa |", "fa", "rtl"),
            ("---\ntitle: T\nlang: az-Arab\n---", "az-Arab", "rtl"),
            (
                "+++\ntitle = 'T'\nlanguage = 'ur-Latn'\n+++",
                "ur-Latn",
                "ltr",
            ),
        ] {
            let (story, staging) = read(header, "Marks: none");
            assert_eq!((&*story.hook, story.problems.len()), ("", 0), "{header}");
            assert_eq!(staging.warnings(), [], "{header}");
            let tag = tag.to_owned();
            assert_eq!(staging.language, Some(Language { tag, direction }));
        }
    }

    #[test]
    fn a_line_that_names_no_language_stays_text() {
        for line in [
            "Language: Go",
            "Language: de facto Rust",
            "Language: de-\"x",
            "Terms: none apply",
        ] {
            let (story, staging) = read(&format!("# T\n\n{line}"), "Text.");
            assert_eq!((&*story.hook, staging.language), (line, None));
        }
    }

    #[test]
    fn a_story_in_another_language_gets_one_warning_until_it_names_its_marks() {
        for text in [
            "R0 hat nur die eigene Bestätigung. Das ist keine Mehrheit.",
            "R0 attend une réponse de la majorité.",
            "R0 no tiene una mayoría y espera.",
            "R0 wacht op een meerderheid en krijgt het antwoord niet.",
            "R0 ждёт большинства.",
            "R0收到了两个确认，达到了多数。",
            "R0 أحصى تأكيدين، وهذه أغلبية.",
            "Msingi unasubiri majibu mawili kabla hajajibu mteja, lakini nakala zote mbili \
             zimekatika sasa hivyo mteja anaendelea kusubiri tena.",
        ] {
            let (_, staging) = read("# T", &format!("{text}\n\n## R1\n\n{text}"));
            let [warning] = &staging.warnings()[..] else {
                panic!("{text}: {:?}", staging.warnings());
            };
            assert_eq!(warning.line, 3);
            assert!(warning.expected.contains("Marks:"), "{warning:?}");
            let (_, staging) = read("# T", &format!("{text}\n\nMarks: none"));
            assert_eq!(staging.warnings(), []);
            assert_eq!(staging.language.unwrap().tag, "");
        }
        assert_eq!(read("# T\n\nLanguage: de", "").1.warnings().len(), 1);
    }

    #[test]
    fn english_gets_no_warning() {
        for (header, text) in [
            ("# T", ""),
            ("# Failover", "R0 crashes. R1 leads view 1."),
            ("# T", "C0 sends “你好，世界，这是一个很长的消息”."),
            ("# T", "Gödel and Erdős meet in the café, and it is naïve."),
            ("# T\n\nLanguage: en-GB", "R0 ждёт большинства."),
        ] {
            assert_eq!(read(header, text).1.warnings(), [], "{text}");
        }
        for story in crate::scenario::BUILT_IN {
            assert_eq!(story.parse_staged().1.language, None, "{}", story.name);
        }
    }
}
