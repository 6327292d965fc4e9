//! Finds questions that have no right answer, and says what a typed key accepts.

use super::Finding;
use crate::{
    draft::{Draft, Fraction, Interaction},
    fault::excerpt,
    text::typed_keys,
};

/// Returns a finding if no answer earns marks.
pub(super) fn missing(draft: &Draft) -> Option<Finding> {
    let mut fractions: Box<dyn Iterator<Item = Fraction>> = match &draft.interaction {
        Interaction::Choice(options) | Interaction::Choices(options, _) => {
            Box::new(options.iter().map(|option| option.fraction))
        }
        Interaction::Number(accepted) => Box::new(accepted.iter().map(|number| number.fraction)),
        Interaction::ShortText { accepted, .. } => Box::new(accepted.iter().map(|text| text.fraction)),
        Interaction::Matching(pairs) => {
            let has_prompt = pairs.iter().any(|pair| pair.prompt.is_some());
            let problem = "no answer belongs to a prompt; write what it is matched with".to_owned();
            return (!has_prompt).then(|| Finding::blocks(draft, problem));
        }
        Interaction::TrueFalse(_)
        | Interaction::Order { .. }
        | Interaction::ExtendedText
        | Interaction::Description => return None,
    };
    let problem = "no answer brings marks; mark what is right".to_owned();
    (!fractions.any(Fraction::is_positive)).then(|| Finding::blocks(draft, problem))
}

/// Lists what a typed key accepts, if it has several answers, or a sign that is syntax in some format.
pub(crate) fn accepted(draft: &Draft) -> Option<Finding> {
    let Interaction::ShortText { accepted, .. } = &draft.interaction else {
        return None;
    };
    let right = accepted.iter().filter(|one| one.fraction.is_positive());
    let patterns: Vec<String> = right.map(|one| one.text.text()).collect();
    let words = |pattern: &String| {
        let parts = typed_keys::fixed_parts(pattern);
        let wildcard = if parts.len() > 1 {
            " with any text for …"
        } else {
            ""
        };
        format!("`{}`{wildcard}", excerpt(&parts.join("…")))
    };
    let listed = patterns.iter().map(words).collect::<Vec<_>>().join(" or ");
    let is_plain = patterns.len() == 1 && !patterns[0].contains(['*', '|']);
    (!is_plain).then(|| Finding::warns(draft, format!("candidates must type {listed}")))
}
