//! The tags that classify a question in a bank. They select questions, and name the topics of reports.

use std::collections::BTreeSet;

/// A set of (kind, value) pairs. [`crate::bank::Part::tags`] lists the kinds.
pub(crate) type Tags = BTreeSet<(String, String)>;

/// Creates tags of one `kind` from `values`, skipping the empty ones.
pub(crate) fn of_kind(kind: &str, values: impl IntoIterator<Item: AsRef<str>>) -> Tags {
    let tags = values
        .into_iter()
        .map(|value| (kind.to_owned(), value.as_ref().trim().to_owned()));
    tags.filter(|(_, value)| !value.is_empty()).collect()
}

/// Strips the prefixes that Moodle generates, such as `$course$/top/`, from a category path. Any other name is returned
/// unchanged.
pub(crate) fn named_path(category: &str) -> String {
    let is_context = |part: &str| {
        let name = part.strip_prefix('$').and_then(|rest| rest.strip_suffix('$'));
        part == "top"
            || name.is_some_and(|name| {
                ["course", "module", "system", "cat"].contains(&name.trim_end_matches(char::is_numeric))
            })
    };
    match category.split_once('/') {
        Some((context, path)) if is_context(context) => {
            let parts = path
                .split('/')
                .skip_while(|part| *part == "top" || part.starts_with("Default for "));
            parts.collect::<Vec<_>>().join("/")
        }
        _ => category.to_owned(),
    }
}

/// Splits a category path into its levels. Moodle escapes a slash within a name by doubling it.
pub(crate) fn levels(category: &str) -> Vec<String> {
    let path = named_path(category).replace("//", "\0");
    path.split('/').map(|level| level.replace('\0', "/")).collect()
}

/// Parses tags written as `kind: value`, one on each line. A line that names no known kind is a plain tag.
pub(crate) fn of_lines(cell: &str) -> Tags {
    const KINDS: &str = "unit topic difficulty level outcome bloom sheet section tag";
    let of_line = |line: &str| {
        let named = line
            .split_once(':')
            .filter(|(kind, _)| KINDS.split(' ').any(|own| own == *kind));
        let (kind, value) = named.unwrap_or(("tag", line));
        of_kind(kind, [value])
    };
    cell.lines().flat_map(of_line).collect()
}
