//! The limits that an interaction sets on its response: the number of choices or pairs. 0 means unlimited. A missing
//! attribute takes QTI's default, unless that would make the item's own correct response impossible.

use super::reason::Reason;
use crate::{deliver::walk::Walk, fault::Fault, value::Scalar, xml::Element};

/// Parses `attribute` as a whole number. Returns `None` if it is absent or empty.
pub(super) fn whole(element: &Element, attribute: &'static str) -> Result<Option<u16>, Fault> {
    let Some(text) = element
        .attribute(attribute)
        .map(str::trim)
        .filter(|text| !text.is_empty())
    else {
        return Ok(None);
    };
    text.parse().map(Some).map_err(|_| {
        let reason = Reason::Attribute {
            element: element.name.clone(),
            attribute,
            given: crate::fault::excerpt(text),
            expected: "write a whole number",
        };
        reason.at(element.line)
    })
}

/// Returns the upper limit that `attribute` sets, capped at `count`. `absent` is the default for a missing attribute,
/// and 0 means all.
pub(super) fn at_most(
    walk: &mut Walk<'_>,
    element: &Element,
    attribute: &'static str,
    absent: u16,
    count: usize,
) -> Result<u8, Fault> {
    let all = u8::try_from(count).unwrap_or(u8::MAX);
    let given = whole(element, attribute)?;
    let response = element.attribute("responseIdentifier").unwrap_or_default();
    let needed = walk.members_in_key(response);
    let max = match given {
        Some(max) => max,
        None if absent > 0 && needed > usize::from(absent) => {
            let text = format!(
                "`{}` has no {attribute}, and its key needs {needed}; any number may be given",
                element.name
            );
            walk.remark(element.line, text);
            0
        }
        None => absent,
    };
    if max > 0 && needed > usize::from(max) {
        let text = format!(
            "the key of `{response}` has {needed} values, but only {max} may be given; correct one of them"
        );
        walk.remark(element.line, text);
    }
    match u8::try_from(max) {
        Ok(0) | Err(_) => Ok(all),
        Ok(max) => Ok(max.min(all)),
    }
}

/// Returns the lower limit that `attribute` sets, capped at `max`. It is shown to candidates, but never enforced.
pub(super) fn at_least(element: &Element, attribute: &'static str, max: u8) -> Result<u8, Fault> {
    let min = whole(element, attribute)?.unwrap_or_default();
    Ok(u8::try_from(min).unwrap_or(u8::MAX).min(max))
}

/// Caps the `count` of possible pairs at 255. Refuses a larger count unless the file limits the response
/// (`is_limited`).
pub(super) fn pairs(element: &Element, count: usize, is_limited: bool) -> Result<usize, Fault> {
    if count > usize::from(u8::MAX) && !is_limited {
        return Err(Reason::TooManyPairs(count).at(element.line));
    }
    Ok(count.min(usize::from(u8::MAX)))
}

impl Walk<'_> {
    /// Returns the number of values in the correct response of the variable `response`.
    fn members_in_key(&self, response: &str) -> usize {
        let found = self.program.find(response);
        found.map_or(0, |(_, variable)| variable.correct.size())
    }

    /// Returns the highest number of times that `identifier` appears in the pairs of any correct response.
    pub(super) fn uses_in_keys(&self, identifier: &str) -> usize {
        let uses = |scalar: &Scalar| match scalar {
            Scalar::Pair(first, second) | Scalar::DirectedPair(first, second) => {
                usize::from(first == identifier) + usize::from(second == identifier)
            }
            _ => 0,
        };
        let of = |variable: &crate::program::Variable| variable.correct.members().iter().map(uses).sum();
        self.program.variables.iter().map(of).max().unwrap_or_default()
    }
}
