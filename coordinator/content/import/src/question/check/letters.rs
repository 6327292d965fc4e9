//! Finds options that refer to other options by letters, where it is unclear what the letters mean.

use super::Finding;
use crate::{
    draft::{Draft, Interaction, lettering, option_name},
    text::order::names_letters,
};

/// Returns a warning for each option of `draft` that refers to others by letter, as in `Both A and B`, where it is
/// unclear what the letters mean.
pub(super) fn letters(draft: &Draft) -> Vec<Finding> {
    let (Interaction::Choice(options) | Interaction::Choices(options, _)) = &draft.interaction else {
        return Vec::new();
    };
    let found = options.iter().enumerate().filter_map(|(place, option)| {
        let mut texts = option.text.iter().map(|(language, text)| (language, text.text()));
        let (_, text) = texts.find(|(language, text)| {
            names_letters(text)
                && lettering::labels(draft, options, language).is_none()
                && !lettering::names_statements(draft, language, text)
        })?;
        let problem = format!(
            "{} says `{text}`, but candidates see no letters; write what the options say, e.g. `Both the first and the second`",
            option_name(place)
        );
        Some(Finding::warns(draft, problem))
    });
    found.collect()
}
