//! Options that speak of others by letters, which candidates do not see.

use super::Finding;
use crate::{
    draft::{Draft, Interaction, Passage, option_name},
    text::order::names_letters,
};

/// A finding for each such option.
pub(super) fn letters(draft: &Draft) -> Vec<Finding> {
    let (Interaction::Choice(options) | Interaction::Choices(options, _)) = &draft.interaction else {
        return Vec::new();
    };
    let found = options.iter().enumerate().filter_map(|(place, option)| {
        let text = option.text.values().map(Passage::text).find(|text| names_letters(text))?;
        let problem = format!(
            "{} says `{text}`, but candidates see no letters; write what the options say, e.g. `Both the first and the second`",
            option_name(place)
        );
        Some(Finding::warns(draft, problem))
    });
    found.collect()
}
