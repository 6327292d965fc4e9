//! The board's rules: who qualifies, how ties are broken, and how papers are compared. Officers write them as TOML, or in a form.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    fmt,
    str::FromStr,
};

use exams::fold;
use protocol::ids::PaperRef;
use rust_decimal::Decimal;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::{Error, Points};

/// The maximum size of the rules when they are serialised as JSON.
pub const RULES_BYTES_MAX: usize = 16 * 1024;
pub const TIE_BREAKS_MAX: usize = 8;

/// 100 %, in hundredths of a per cent.
const ALL: i64 = 10_000;

/// Hints for common mistakes, as pairs of a phrase in the TOML parser's error and the advice to append.
const ADVICE: [(&str, &str); 4] = [
    (
        "wanted string or table",
        "; general settings, such as scale, must stand above [papers]",
    ),
    (
        "map, expected a sequence",
        "; write [[relaxed]] with two brackets on each side",
    ),
    ("must be quoted", r#"; use straight quotes, as in pass = "60%""#),
    (
        "expected one of `categories`, `disability`",
        "; general settings must stand above the first [[relaxed]]",
    ),
];

/// What the board has decided about an exam's results. The default has no pass mark.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Rules {
    /// The share of their own maximum that a candidate needs. Without it, results have the status `scored`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pass: Option<Percent>,
    /// How the pass mark is rounded. Required with `pass`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rounding: Option<Rounding>,
    /// The categories to which the general `pass` applies. It applies to everybody without a relaxed rule anyway, so
    /// this list only records that these categories were not forgotten.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub categories: Vec<String>,
    /// The tie-breaks between candidates with the same share of their maximum, applied in order. Each is `older`,
    /// `younger`, `section:NAME`, `fewer-wrong` or `number`. Candidates who are still tied share a rank.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<String>")]
    pub tie_breaks: Vec<TieBreak>,
    /// The papers to whose mean the marks are normalised, such as `1v1`. Without it, the scale is the one that the
    /// first closing signs.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub scale: BTreeSet<String>,
    /// Orders a new normalisation, which ignores any scale fixed by the publications up to this number. Anybody's marks
    /// may change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub normalise_anew_after: Option<u32>,
    /// The questions whose key is confirmed although another paper has the same question with a different key, such as
    /// `2v1:7`. If either key was corrected, the name also has their hash, as in a summary's `differing_keys`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub keep_keys: BTreeSet<String>,
    /// Lower pass marks for some groups. A candidate to whom several apply gets the lowest.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub relaxed: Vec<Relaxed>,
    /// How each paper's marks are compared with the others, keyed by the paper's name, such as `2v1`. A paper needs no
    /// entry if it is in the scale.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub papers: BTreeMap<String, Treatment>,
}

/// A lower pass mark for those who have any of these categories, or a disability.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Relaxed {
    /// The categories, as the exam's list spells them. Case and spaces are ignored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub categories: Vec<String>,
    /// Whether a disability is enough, in any category.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disability: bool,
    /// The share of their own maximum that they need.
    pub pass: Percent,
}

/// A percentage in hundredths of a per cent. It is written like `55%`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Percent(u16);

/// How the pass mark is rounded when its percentage of the maximum is not a whole number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Rounding {
    /// 55 % of 150 is 82.5, so 82 fails.
    Exact,
    /// The pass mark is rounded down to whole marks: 55 % of 150 becomes 82, so 82 passes.
    MarksDown,
    /// The candidate's percentage is rounded to a whole number, a half up: 54.67 % is 55 %.
    PercentNearest,
}

/// One criterion for ranking candidates who have the same percentage score.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum TieBreak {
    /// The earlier date of birth comes first, and an unknown one last.
    Older,
    /// The later date of birth comes first, and an unknown one last.
    Younger,
    /// The higher percentage in this section comes first, and candidates without the section last.
    Section(String),
    /// Whoever has fewer wrong answers comes first.
    FewerWrong,
    /// The lower candidate number comes first, so nobody shares a rank.
    Number,
}

/// How the marks on one paper are compared with those on the others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Treatment {
    /// The other papers are equated to this paper.
    Base,
    /// The paper is equated, however few candidates sat it and however they were chosen.
    Equate,
    /// The paper's marks count unchanged, as if it were as hard as the base paper.
    AsScored,
}

impl Rules {
    /// Parses and validates an officer's TOML file.
    pub fn from_toml(bytes: &[u8]) -> Result<Self, Error> {
        let text = std::str::from_utf8(bytes).map_err(|_| Error("save the rules as UTF-8 text".into()))?;
        let text = text.trim_start_matches('\u{feff}');
        let rules: Self = toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start));
            let line = before.unwrap_or_default().matches('\n').count() + 1;
            let why = error.message();
            let advice = ADVICE.iter().find(|(words, _)| why.contains(words));
            Error(format!(
                "line {line}: {why}{}",
                advice.map_or("", |(_, advice)| advice)
            ))
        })?;
        rules.check().map(|()| rules)
    }

    pub fn to_toml(&self) -> String {
        toml::to_string(self).expect("TOML can write texts, lists and tables")
    }

    /// Validates the rules. The error says what is missing or contradictory, and how to write it.
    pub fn check(&self) -> Result<(), Error> {
        let is_nobody = |one: &Relaxed| one.categories.is_empty() && !one.disability;
        let bases = self.papers.values().filter(|one| **one == Treatment::Base);
        let is_no_paper = |name: &&String| {
            !name
                .parse::<PaperRef>()
                .is_ok_and(|paper| paper.to_string() == **name)
        };
        let relaxed: BTreeSet<_> = self
            .relaxed
            .iter()
            .flat_map(|one| &one.categories)
            .map(|name| fold(name))
            .collect();
        let why = if self.pass.is_some() && self.rounding.is_none() {
            r#"rounding is missing: 55 % of 150 is 82.5, so say whether 82 passes. Write "marks-down" or "percent-nearest" if it does, and "exact" if not"#.into()
        } else if self.pass.is_none() && (self.rounding.is_some() || !self.relaxed.is_empty()) {
            r#"pass is missing; write for example pass = "60%", above any [[relaxed]]"#.into()
        } else if self.relaxed.iter().any(is_nobody) {
            "a relaxed rule names nobody; give it categories, or disability = true".into()
        } else if let Some(one) = self.relaxed.iter().find(|one| Some(one.pass) > self.pass) {
            format!(
                "the relaxed pass mark {} is above the general one; swap them",
                one.pass
            )
        } else if let Some(both) = self.categories.iter().find(|name| relaxed.contains(&fold(name))) {
            format!("the category {both} is both general and relaxed; take it out of one list")
        } else if let Some(name) = self.named_papers().find(is_no_paper) {
            format!("`{name}` does not name a paper's version; write for example 1v1")
        } else if bases.count() > 1 {
            "two papers are the base; choose one".into()
        } else if let Some(base) = self
            .base()
            .filter(|base| self.scale.iter().any(|paper| paper != *base))
        {
            format!("paper {base} is the base, and the scale has other papers; choose the base or the scale")
        } else if let Some(paper) = self.scale.iter().find(|paper| self.is_as_scored(paper)) {
            format!("paper {paper} is in the scale and counts as scored; choose one of the two")
        } else if self.tie_breaks.len() > TIE_BREAKS_MAX {
            format!("at most {TIE_BREAKS_MAX} tie-breaks are possible")
        } else if !serde_json::to_vec(self).is_ok_and(|json| json.len() <= RULES_BYTES_MAX) {
            format!("the rules are longer than {RULES_BYTES_MAX} bytes")
        } else {
            return Ok(());
        };
        Err(Error(why))
    }

    /// Returns the papers that `scale` or `papers` name, each once.
    pub fn named_papers(&self) -> impl Iterator<Item = &String> {
        let others = self
            .scale
            .iter()
            .filter(|paper| !self.papers.contains_key(*paper));
        self.papers.keys().chain(others)
    }

    pub fn is_as_scored(&self, paper: &str) -> bool {
        self.papers.get(paper) == Some(&Treatment::AsScored)
    }

    /// Returns the scale that these rules name, as `scale` or as a base paper.
    pub fn named_scale(&self) -> Option<BTreeSet<String>> {
        let named: BTreeSet<_> = self.scale.iter().chain(self.base()).cloned().collect();
        (!named.is_empty()).then_some(named)
    }

    /// Returns the scale if these rules follow a closing that signed the papers `signed`. Returns `None` if the closing
    /// had no scale to sign and the rules have no `scale`, so that the exam keeps an older method.
    pub fn scale_after(&self, signed: Option<&BTreeSet<String>>) -> Option<BTreeSet<String>> {
        if signed.is_none() && self.scale.is_empty() {
            return None;
        }
        let kept = signed
            .into_iter()
            .flatten()
            .filter(|paper| !self.is_as_scored(paper));
        Some(self.named_scale().unwrap_or_else(|| kept.cloned().collect()))
    }

    /// Returns whether the rules have a tie-break that version 0.5 and format 1 do not support.
    pub fn needs_format_2(&self) -> bool {
        self.tie_breaks
            .iter()
            .any(|step| matches!(step, TieBreak::FewerWrong | TieBreak::Number))
    }

    /// Returns whether the rules have a setting that version 0.6 and format 2 do not support.
    pub fn needs_format_3(&self) -> bool {
        self.normalise_anew_after.is_some() || !self.keep_keys.is_empty()
    }

    pub fn base(&self) -> Option<&String> {
        self.papers
            .iter()
            .find_map(|(paper, how)| (*how == Treatment::Base).then_some(paper))
    }

    /// Returns the index in `relaxed` of the lowest pass mark that applies to a candidate, or `None` if none applies.
    pub fn relaxation(&self, category: &str, has_disability: bool) -> Option<usize> {
        let category = fold(category);
        let applies = |(_, one): &(usize, &Relaxed)| {
            (one.disability && has_disability) || one.categories.iter().any(|name| fold(name) == category)
        };
        let lowest = self
            .relaxed
            .iter()
            .enumerate()
            .filter(applies)
            .min_by_key(|(_, one)| one.pass);
        lowest.map(|(place, _)| place)
    }

    /// Returns the pass percentage, or `None` if the rules have no pass mark. `relaxation` comes from
    /// [`Self::relaxation`].
    pub fn percent(&self, relaxation: Option<usize>) -> Option<Percent> {
        relaxation.map(|place| self.relaxed[place].pass).or(self.pass)
    }

    /// Returns the lowest total that passes out of `max`, or `None` if the rules have no pass mark.
    pub fn needed(&self, relaxation: Option<usize>, max: Points) -> Option<Points> {
        Some(self.rounding?.needed(self.percent(relaxation)?, max))
    }

    /// Describes in English the candidates to whom a pass mark applies. `relaxation` comes from [`Self::relaxation`].
    pub fn group(&self, relaxation: Option<usize>) -> String {
        let Some(one) = relaxation.map(|place| &self.relaxed[place]) else {
            return if self.relaxed.is_empty() {
                "everybody"
            } else {
                "those without a relaxation"
            }
            .into();
        };
        let disability = one.disability.then_some("a disability");
        let all: Vec<_> = one
            .categories
            .iter()
            .map(String::as_str)
            .chain(disability)
            .collect();
        all.join(", ")
    }

    pub fn mentioned(&self) -> impl Iterator<Item = &String> {
        self.categories
            .iter()
            .chain(self.relaxed.iter().flat_map(|one| &one.categories))
    }
}

/// Describes a scale in English, such as `the mean of papers 9v1, 10v1`. It never leaves a paper out.
pub fn scale_in_words<'a>(papers: impl IntoIterator<Item = &'a String>) -> String {
    let mut all: Vec<_> = papers.into_iter().map(String::as_str).collect();
    all.sort_by_key(|paper| (paper.len(), *paper));
    match all.as_slice() {
        [] => "none".into(),
        [base] => format!("paper {base} alone"),
        all => format!("the mean of papers {}", all.join(", ")),
    }
}

/// Displays rules as one line of English, with the titles of the papers' sittings, for the audit log and the list of
/// changes.
#[derive(Debug)]
pub struct InWords<'a> {
    pub rules: &'a Rules,
    /// A title for each paper that has one.
    pub titles: &'a BTreeMap<String, String>,
}

impl fmt::Display for Rules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        InWords {
            rules: self,
            titles: &BTreeMap::new(),
        }
        .fmt(f)
    }
}

impl InWords<'_> {
    /// The maximum number of papers that are listed with titles. A longer list has none, so that it stays readable.
    const TITLED_MAX: usize = 6;

    fn papers(&self, how: Treatment) -> Option<String> {
        let mut all: Vec<_> = self
            .rules
            .papers
            .iter()
            .filter(|(_, own)| **own == how)
            .map(|(paper, _)| paper)
            .collect();
        all.sort_by_key(|paper| paper.len());
        let named = |paper: &&String| match self.titles.get(*paper).filter(|_| all.len() <= Self::TITLED_MAX)
        {
            Some(title) => format!("{paper} ({title})"),
            None => (*paper).clone(),
        };
        let lead = if all.len() == 1 {
            "paper"
        } else {
            "each of the papers"
        };
        let names: Vec<_> = all.iter().map(named).collect();
        (!all.is_empty()).then(|| format!("{lead} {} {}", names.join(", "), how.in_words()))
    }
}

impl fmt::Display for InWords<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rules = self.rules;
        match rules.pass.zip(rules.rounding) {
            Some((pass, rounding)) => write!(f, "pass {pass}, rounding {rounding}")?,
            None => write!(f, "no pass mark")?,
        }
        for (place, one) in rules.relaxed.iter().enumerate() {
            write!(f, "; {} for {}", one.pass, rules.group(Some(place)))?;
        }
        for (place, step) in rules.tie_breaks.iter().enumerate() {
            let lead = if place == 0 { "; ties by" } else { ", then" };
            write!(f, "{lead} {}", String::from(step.clone()))?;
        }
        if !rules.scale.is_empty() {
            write!(f, "; the scale is {}", scale_in_words(&rules.scale))?;
        }
        for words in [Treatment::Base, Treatment::Equate, Treatment::AsScored]
            .into_iter()
            .filter_map(|how| self.papers(how))
        {
            write!(f, "; {words}")?;
        }
        if let Some(number) = rules.normalise_anew_after {
            write!(f, "; normalised anew after publication {number}")?;
        }
        rules
            .keep_keys
            .iter()
            .try_for_each(|question| write!(f, "; the differing key of question {question} stands"))
    }
}

impl Rounding {
    /// Returns the lowest total that passes. Totals have four decimal places, so rounding a threshold up to four places
    /// changes nobody's result.
    pub fn needed(self, pass: Percent, max: Points) -> Points {
        let part = |hundredths: i64| i128::from(hundredths) * i128::from(max.0);
        let up = |part: i128| Points((part + i128::from(ALL) - 1).div_euclid(ALL.into()) as i64);
        match self {
            Self::Exact => up(part(pass.0.into())),
            Self::MarksDown => {
                Points((part(pass.0.into()) / i128::from(ALL * Points::ONE.0)) as i64 * Points::ONE.0)
            }
            Self::PercentNearest => up(part(i64::from(pass.0.div_ceil(100)) * 100 - 50)),
        }
    }
}

impl fmt::Display for Rounding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

impl Treatment {
    /// Returns the phrase that a screen shows after a paper's name.
    pub fn in_words(self) -> &'static str {
        match self {
            Self::Base => "is the base",
            Self::Equate => "is normalised",
            Self::AsScored => "is not normalised",
        }
    }
}

impl fmt::Display for Treatment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

impl Percent {
    /// Returns whether this is at most 1 %, which suggests that somebody entered a fraction such as 0.6 as the
    /// percentage.
    pub(crate) fn looks_like_a_fraction(self) -> bool {
        self.0 <= 100
    }
}

impl FromStr for Percent {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let number = text
            .trim()
            .strip_suffix('%')
            .and_then(|number| Decimal::from_str_exact(number.trim()).ok());
        let hundredths = number.and_then(|number| number.checked_mul(Decimal::ONE_HUNDRED));
        let hundredths = hundredths
            .filter(Decimal::is_integer)
            .and_then(|number| u16::try_from(number).ok());
        hundredths.filter(|number| (1..=ALL).contains(&i64::from(*number))).map(Self).ok_or_else(|| {
            Error(format!(r#"`{text}` is no pass mark; write a percentage up to 100 with at most two places, such as "60%""#))
        })
    }
}

impl fmt::Display for Percent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}%", Decimal::new(self.0.into(), 2).normalize())
    }
}

impl Serialize for Percent {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Percent {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Text;
        impl de::Visitor<'_> for Text {
            type Value = Percent;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(r#"a percentage in quotes, such as "60%""#)
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Percent, E> {
                text.parse().map_err(E::custom)
            }
        }
        deserializer.deserialize_str(Text)
    }
}

impl JsonSchema for Percent {
    fn schema_name() -> Cow<'static, str> {
        "Percent".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        schemars::json_schema!({ "type": "string", "description": "Such as `55%`, with at most two decimal places." })
    }
}

impl TryFrom<String> for TieBreak {
    type Error = Error;

    fn try_from(text: String) -> Result<Self, Error> {
        match (text.trim(), text.trim().strip_prefix("section:").map(str::trim)) {
            ("older" | "age", _) => Ok(Self::Older),
            ("younger", _) => Ok(Self::Younger),
            ("fewer-wrong", _) => Ok(Self::FewerWrong),
            ("number", _) => Ok(Self::Number),
            (_, Some(name)) if !name.is_empty() => Ok(Self::Section(name.into())),
            _ => Err(Error(format!(
                r#"`{text}` is no tie-break; write "older", "younger", "fewer-wrong", "number" or "section:NAME""#
            ))),
        }
    }
}

impl From<TieBreak> for String {
    fn from(step: TieBreak) -> Self {
        match step {
            TieBreak::Older => "older".into(),
            TieBreak::Younger => "younger".into(),
            TieBreak::FewerWrong => "fewer-wrong".into(),
            TieBreak::Number => "number".into(),
            TieBreak::Section(name) => format!("section:{name}"),
        }
    }
}
