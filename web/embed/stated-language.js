/**
 * Parses the value of a `Language:` field for a poster, as `engine/src/scenario/story/language.rs` does for the player.
 * `test/embed/skim.test.mjs` tries every word of both tables on both.
 */

/** Each code, with the names that people write in its place. */
const LANGUAGES = `aa ab ae af ak am an as av ay az ba be bg bi bm bo br bs ca ce ch co cr cu cv cy dv dz ee eo et eu
  ff fj fo fy ga gd gl gn gu gv ha ho hr ht hy hz ia ie ig ii ik io is iu iw jv ka kg ki kj kk kl km
  kn kr ks ku kv kw ky la lb lg li ln lo lt lu lv mg mh mi mk ml mn mr ms mt my na nb nd ne ng nn nr
  nv ny oc oj om or os pa pi ps qu rm rn rw sa sc sd se sg si sk sl sm sn so sq sr ss st su sw ta te
  tg ti tk tl tn to ts tt tw ty ug uz ve vo wa wo xh yi yo za zu arb arz ary ast bal bho ceb chr ckb
  cmn fil gsw hak haw hmn kab kok mai nan nds nqo pnb prs sco syr wuu yue ar:arabic:العربية
  bn:bengali:বাংলা cs:czech:čeština da:danish:dansk de:german:deutsch el:greek:ελληνικά en:english
  es:spanish:español fa:persian:farsi:فارسی fi:finnish:suomi fr:french:français he:hebrew:עברית
  hi:hindi:हिन्दी hu:hungarian:magyar id:indonesian:bahasaindonesia it:italian:italiano
  ja:japanese:日本語 ko:korean:한국어 nl:dutch:nederlands no:norwegian:norsk pl:polish:polski
  pt:portuguese:português ro:romanian:română ru:russian:русский sv:swedish:svenska th:thai:ไทย
  tr:turkish:türkçe uk:ukrainian:українська ur:urdu:اردو vi:vietnamese:tiếngviệt zh:chinese:中文:汉语:漢語
  zh-Hans:simplifiedchinese:简体中文:簡體中文 zh-Hant:traditionalchinese:繁體中文:繁体中文:正體中文`;
const RIGHT_TO_LEFT = /^(ar|arb|arz|ary|bal|ckb|dv|fa|he|iw|ks|nqo|pnb|prs|ps|sd|syr|ug|ur|yi)$/;
const RIGHT_TO_LEFT_SCRIPTS = /Arab|Aran|Hebr|Thaa|Syrc|Nkoo|Adlm/;

/** @param {string} value @returns {import("../pure/engine-types.js").StoryLanguage | undefined} */
export function statedLanguage(value) {
  const bare = value.toLowerCase().replace(/\p{Cf}|^[\s.。"'“”]+|[\s.。"'“”]+$/gu, "");
  const [name, ...rest] = bare.split(/[-_‐-–]/);
  const rows = LANGUAGES.split(/\s+/).map((row) => row.split(":"));
  const code = rows.find((row) => row.includes(name.replace(/\s/g, "")))?.[0];
  if (!code || rest.length > 5 || !rest.every((subtag) => /^\w{1,8}$/.test(subtag))) return undefined;
  const subtags = rest.map((subtag) => subtag.replace(/^..$|^.(?=...$)/, (start) => start.toUpperCase()));
  const isReversed = subtags[0]?.length === 4 ? RIGHT_TO_LEFT_SCRIPTS.test(subtags[0]) : RIGHT_TO_LEFT.test(code);
  return { tag: [code, ...subtags].join("-"), direction: isReversed ? "rtl" : "ltr" };
}
