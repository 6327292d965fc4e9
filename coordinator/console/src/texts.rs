//! The console's texts, from `console/texts/en.toml`. They are plain text: templates escape them together with the
//! values of their placeholders.

use std::{cell::Cell, collections::HashMap, fmt, sync::LazyLock};

pub(crate) use ops_api::outline::Reader;
use papers::plural;

static TEXTS: LazyLock<HashMap<String, String>> = LazyLock::new(|| parse(include_str!("../texts/en.toml")));

/// The texts that override some of `TEXTS` when approvals need no second officer.
static ALONE: LazyLock<HashMap<String, String>> =
    LazyLock::new(|| parse(include_str!("../texts/alone.toml")));

/// The texts that override some of `ALONE` and `TEXTS` for an examiner.
static EXAMINER: LazyLock<HashMap<String, String>> =
    LazyLock::new(|| parse(include_str!("../texts/examiner.toml")));

tokio::task_local! {
    /// It is set for each request from the installation, and changed once the caller turns out to be an examiner.
    pub(crate) static READER: Cell<Reader>;
}

pub(crate) fn reader() -> Reader {
    READER.try_with(Cell::get).unwrap_or(Reader::Board)
}

/// Whether the caller of this request needs no second officer.
pub(crate) fn is_alone() -> bool {
    reader() != Reader::Board
}

/// Whether the caller of this request is an examiner, for code that has no `Context`.
pub(crate) fn is_examiner() -> bool {
    reader() == Reader::Examiner
}

/// Selects the wording for `caller` for the rest of this request.
pub(crate) fn address(caller: &service::Caller) {
    if caller.examiner().is_some() {
        READER.with(|reader| reader.set(Reader::Examiner));
    }
}

fn parse(file: &str) -> HashMap<String, String> {
    let pages: HashMap<String, HashMap<String, String>> =
        toml::from_str(file).expect("a test reads the texts");
    pages
        .into_iter()
        .flat_map(|(page, texts)| {
            texts
                .into_iter()
                .map(move |(key, text)| (format!("{page}.{key}"), text))
        })
        .collect()
}

/// A text with the values of its placeholders.
#[derive(Clone)]
pub(crate) struct Text {
    key: &'static str,
    values: Vec<(&'static str, String)>,
}

pub(crate) fn t(key: &'static str) -> Text {
    Text {
        key,
        values: Vec::new(),
    }
}

impl Text {
    /// Wraps words that `parikshactl` shares, and that are therefore not in the console's files.
    pub(crate) fn shared(words: &'static str) -> Self {
        t(words)
    }

    pub(crate) fn with(mut self, name: &'static str, value: impl fmt::Display) -> Self {
        self.values.push((name, value.to_string()));
        self
    }

    pub(crate) fn count(self, count: impl fmt::Display) -> Self {
        self.with("count", count)
    }

    fn value(&self, name: &str) -> Option<&str> {
        self.values
            .iter()
            .find(|(own, _)| *own == name)
            .map(|(_, value)| value.as_str())
    }

    /// Writes the replacement for the placeholder `{name}` or `{name|one|many}`.
    fn fill(&self, placeholder: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (name, forms) = placeholder.split_once('|').unwrap_or((placeholder, ""));
        let value = self.value(name).unwrap_or(name);
        match forms.split_once('|') {
            Some((one, many)) => f.write_str(&plural::form(value, one, many).replace('#', value)),
            None => f.write_str(value),
        }
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pattern = EXAMINER
            .get(self.key)
            .filter(|_| is_examiner())
            .or_else(|| ALONE.get(self.key).filter(|_| is_alone()))
            .or_else(|| TEXTS.get(self.key))
            .map_or(self.key, String::as_str);
        // Substitute in one pass, so that braces inside a value are not taken for placeholders.
        pattern
            .split(['{', '}'])
            .enumerate()
            .try_for_each(|(index, piece)| {
                if index % 2 == 0 {
                    f.write_str(piece)
                } else {
                    self.fill(piece, f)
                }
            })
    }
}

impl From<Text> for String {
    fn from(text: Text) -> Self {
        text.to_string()
    }
}

#[cfg(test)]
mod tests {
    use std::{collections::BTreeSet, fs, path::Path};

    use super::*;

    fn sources(path: &Path) -> String {
        match fs::read_dir(path) {
            Ok(entries) => entries.map(|entry| sources(&entry.unwrap().path())).collect(),
            Err(_) => fs::read_to_string(path).unwrap(),
        }
    }

    #[test]
    fn no_link_to_a_file_of_the_server_has_the_attribute_that_fails_behind_a_certificate_warning() {
        assert!(!sources("templates".as_ref()).contains(" download>"));
    }

    #[test]
    fn the_file_has_exactly_the_texts_that_are_used() {
        let all = sources("src".as_ref()) + &sources("templates".as_ref());
        let calls = all
            .match_indices("t(")
            .filter(|(at, _)| !all[..*at].ends_with(|sign: char| sign.is_alphanumeric() || sign == '"'));
        let used: BTreeSet<_> = calls
            .filter_map(|(at, _)| all[at + 2..].trim_start().strip_prefix('"')?.split('"').next())
            .collect();
        let defined: BTreeSet<_> = TEXTS.keys().map(String::as_str).collect();
        assert_eq!(&used ^ &defined, BTreeSet::new());
    }

    #[test]
    fn an_officer_who_approves_alone_reads_of_no_second() {
        // These texts are shown only if there are two officers, for example beside a pending request.
        let unseen = "closings.second_officer closings.second_officer_approves layout.waits_for_second_officer steps.second_officer_must one_pc.back_up_on_pc";
        let speaks_of_two = |key: &&String| {
            let text = ALONE.get(*key).unwrap_or(&TEXTS[*key]).to_lowercase();
            ["two officers", "second officer", "both officers", "ask to "]
                .iter()
                .any(|words| text.contains(words))
        };
        let left: Vec<_> = TEXTS
            .keys()
            .filter(speaks_of_two)
            .filter(|key| !is_among(key, unseen))
            .collect();
        assert!(left.is_empty(), "give these a text in alone.toml: {left:#?}");
        let unused: Vec<_> = ALONE.keys().filter(|key| !TEXTS.contains_key(*key)).collect();
        assert!(unused.is_empty(), "{unused:?}");
    }

    #[test]
    fn only_an_examiner_reads_her_texts_and_each_replaces_one_that_exists() {
        for (key, pattern) in EXAMINER.iter() {
            assert!(TEXTS.contains_key(key) && agrees(pattern), "{key}");
        }
        let read = |reader| READER.sync_scope(Cell::new(reader), || t("slips.go_to_exam").to_string());
        assert_eq!(read(Reader::Examiner), "Go to the test");
        assert_eq!(read(Reader::Alone), "Go to the exam");
    }

    #[test]
    fn each_count_chooses_its_own_form() {
        let seats = |count: u32, seats: u32| t("venues.count_with_seats").count(count).with("seats", seats);
        assert_eq!(seats(1, 20).to_string(), "1 exam centre has 20 computers.");
        assert_eq!(seats(2, 1).to_string(), "2 exam centres have 1 computer.");
        assert_eq!(
            [1, 3].map(|count| t("cases.see_count").count(count).to_string()),
            ["See the case", "See 3 cases"]
        );
    }

    /// The placeholders that are not counts. A word ending in -s after one of them is not a plural that must agree.
    const NOT_COUNTS: &str =
        "account district folder header item name number officer paper place sitting sittings url";

    fn is_among(word: &str, words: &str) -> bool {
        words.split(' ').any(|one| one == word)
    }

    /// Whether a plural noun or verb is among the first three words, before the phrase ends.
    fn begins_with_plural(words: &str) -> bool {
        let phrase = words
            .split(|sign: char| sign != ' ' && !sign.is_lowercase())
            .next()
            .unwrap();
        phrase
            .split_whitespace()
            .take(3)
            .take_while(|word| !is_among(word, "as does for has in is its s these to was with"))
            .any(|word| {
                is_among(word, "are have people were") || (word.ends_with('s') && !word.ends_with("ss"))
            })
    }

    /// Returns whether every plural choice in `pattern` has two forms, and no count is followed by a fixed plural.
    fn agrees(pattern: &str) -> bool {
        pattern.split('{').skip(1).all(|piece| {
            let (placeholder, after) = piece.split_once('}').unwrap();
            match placeholder.matches('|').count() {
                0 => is_among(placeholder, NOT_COUNTS) || !begins_with_plural(after),
                bars => bars == 2,
            }
        })
    }

    #[test]
    fn no_count_stands_before_a_fixed_plural() {
        for wrong in [
            "{max} marks",
            "{count} admit cards",
            "{new} of them have none",
            "{count|marks}",
        ] {
            assert!(!agrees(wrong), "{wrong}");
        }
        let wrong: Vec<_> = TEXTS.iter().filter(|(_, pattern)| !agrees(pattern)).collect();
        assert!(
            wrong.is_empty(),
            "give both forms as en.toml describes, or add the placeholder to NOT_COUNTS: {wrong:#?}"
        );
    }
}
