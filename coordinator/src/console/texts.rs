//! The console's texts, from `console/texts/en.toml`. They are plain text: templates escape them with all that is filled in.

use std::{collections::HashMap, fmt, sync::LazyLock};

static TEXTS: LazyLock<HashMap<String, String>> = LazyLock::new(|| {
    let pages: HashMap<String, HashMap<String, String>> =
        toml::from_str(include_str!("../../console/texts/en.toml")).expect("a test reads the texts");
    pages
        .into_iter()
        .flat_map(|(page, texts)| {
            texts
                .into_iter()
                .map(move |(key, text)| (format!("{page}.{key}"), text))
        })
        .collect()
});

/// A text with the values of its placeholders.
#[derive(Clone)]
pub(super) struct Text {
    key: &'static str,
    values: Vec<(&'static str, String)>,
}

pub(super) fn t(key: &'static str) -> Text {
    Text {
        key,
        values: Vec::new(),
    }
}

impl Text {
    pub(super) fn with(mut self, name: &'static str, value: impl fmt::Display) -> Self {
        self.values.push((name, value.to_string()));
        self
    }

    /// Fills `{count}`, which also chooses the singular.
    pub(super) fn count(self, count: impl fmt::Display) -> Self {
        self.with("count", count)
    }

    fn value(&self, name: &str) -> Option<&str> {
        self.values
            .iter()
            .find(|(own, _)| *own == name)
            .map(|(_, value)| value.as_str())
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let singular = self
            .value("count")
            .filter(|count| *count == "1")
            .and_then(|_| TEXTS.get(&format!("{}-one", self.key)));
        let pattern = singular
            .or_else(|| TEXTS.get(self.key))
            .map_or(self.key, String::as_str);
        // One pass, so that braces in a value stay as they are.
        pattern
            .split(['{', '}'])
            .enumerate()
            .try_for_each(|(index, piece)| {
                f.write_str(if index % 2 == 0 {
                    piece
                } else {
                    self.value(piece).unwrap_or(piece)
                })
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
    fn the_file_has_exactly_the_texts_that_are_used() {
        let all = sources("src/console".as_ref()) + &sources("console/templates".as_ref());
        let calls = all
            .match_indices("t(")
            .filter(|(at, _)| !all[..*at].ends_with(|sign: char| sign.is_alphanumeric() || sign == '"'));
        let used: BTreeSet<_> = calls
            .filter_map(|(at, _)| all[at + 2..].trim_start().strip_prefix('"')?.split('"').next())
            .collect();
        let defined: BTreeSet<_> = TEXTS.keys().map(|key| key.trim_end_matches("-one")).collect();
        assert_eq!(&used ^ &defined, BTreeSet::new());
    }
}
