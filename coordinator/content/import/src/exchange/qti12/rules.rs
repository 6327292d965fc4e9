//! Parses an item's `resprocessing` into a list of conditions, each with the fraction of the points that it earns.

use qti::xml::Element;
use rust_decimal::Decimal;

use super::fault::Fault;
use crate::draft::Fraction;

/// The number of decimal places kept in a percentage. Moodle writes a third as 33.33333.
const PERCENT_PLACES: u32 = 5;

pub(super) struct Rules<'a> {
    pub(super) all: Vec<Rule<'a>>,
    /// The score of a right answer.
    full: Decimal,
}

/// One `respcondition` element.
pub(super) struct Rule<'a> {
    /// The rule's `conditionvar` element.
    pub(super) condition: &'a Element,
    pub(super) fraction: Fraction,
    /// Whether `fraction` replaces the score so far instead of being added to it.
    pub(super) replaces: bool,
    continues: bool,
}

impl<'a> Rules<'a> {
    pub(super) fn of(item: &'a Element) -> Result<Self, Fault> {
        if let Some(second) = item.elements_named("resprocessing").nth(1) {
            return Err(Fault::scoring(second));
        }
        let (mut all, mut least, mut full) = (Vec::new(), None, Decimal::ONE_HUNDRED);
        for element in item.elements_named("resprocessing").flat_map(Element::elements) {
            match element.name.as_str() {
                "outcomes" if all.is_empty() => {
                    for variable in element
                        .elements_named("decvar")
                        .filter(|variable| is_score(variable))
                    {
                        let value = |name| {
                            variable
                                .attribute(name)
                                .map(|text| decimal(text, variable))
                                .transpose()
                        };
                        (least, full) = (value("minvalue")?, value("maxvalue")?.unwrap_or(full));
                        let start = value("defaultval")?.unwrap_or_default();
                        if !start.is_zero() || least > Some(Decimal::ZERO) || full <= Decimal::ZERO {
                            return Err(Fault::scoring(variable));
                        }
                    }
                }
                "respcondition" => all.push(Rule::of(element, least, full)?),
                "qticomment" => {}
                _ => return Err(Fault::scoring(element)),
            }
        }
        Ok(Self { all, full })
    }

    /// Returns the marks of an item whose metadata gives no points. A maximum score of 100 is taken for a percentage,
    /// and gives one mark.
    pub(super) fn points(&self) -> Decimal {
        if self.full == Decimal::ONE_HUNDRED {
            Decimal::ONE
        } else {
            self.full
        }
    }

    /// Returns the rules that decide the score, in order: the first one that matches counts. Fails if a later rule
    /// could change the score of an earlier match.
    pub(super) fn first_match(&self) -> Result<Vec<&Rule<'a>>, Fault> {
        let mut deciding: Vec<&Rule<'a>> = Vec::new();
        let mut is_open = false;
        for rule in &self.all {
            let scores = rule.fraction != Fraction::NONE;
            if is_open && (scores || rule.replaces) {
                return Err(Fault::scoring(rule.condition));
            }
            is_open |= scores && rule.continues;
            if scores || !rule.continues {
                deciding.push(rule);
            }
        }
        while deciding.pop_if(|rule| rule.fraction == Fraction::NONE).is_some() {}
        Ok(deciding)
    }
}

impl<'a> Rule<'a> {
    fn of(element: &'a Element, least: Option<Decimal>, full: Decimal) -> Result<Self, Fault> {
        let parts = element
            .elements()
            .filter(|part| !matches!(part.name.as_str(), "displayfeedback" | "qticomment"));
        let (condition, change) = match parts.collect::<Vec<_>>()[..] {
            [condition] if condition.name == "conditionvar" => (condition, None),
            [condition, change] if condition.name == "conditionvar" && change.name == "setvar" => {
                (condition, Some(change))
            }
            _ => return Err(Fault::scoring(element)),
        };
        let continues = is_yes(element, "continue");
        let Some(change) = change else {
            return Ok(Self {
                condition,
                fraction: Fraction::NONE,
                replaces: false,
                continues,
            });
        };
        let (action, score) = (
            change.attribute("action").unwrap_or("Set"),
            if change.text().trim() == "SCORE.max" {
                full
            } else {
                decimal(&change.text(), change)?
            },
        );
        let is_plain = is_score(change) && matches!(action, "Set" | "Add") && least <= Some(score);
        let percent = score
            .checked_mul(Decimal::ONE_HUNDRED)
            .and_then(|score| score.checked_div(full));
        let fraction = percent.and_then(|percent| percent.round_dp(PERCENT_PLACES).to_string().parse().ok());
        let fraction = fraction
            .filter(|_| is_plain)
            .ok_or_else(|| Fault::scoring(change))?;
        Ok(Self {
            condition,
            fraction,
            replaces: action == "Set",
            continues,
        })
    }
}

/// Splits `condition` into alternatives, any one of which is enough. Canvas lists accepted texts without an `or`, but
/// they must be alternatives, because one answer cannot equal them all.
pub(super) fn alternatives(condition: &Element) -> Vec<&Element> {
    let is_list = match condition.name.as_str() {
        "or" => true,
        "conditionvar" if condition.elements().all(|test| test.name == "varequal") => true,
        "conditionvar" | "and" => condition.elements().count() == 1,
        _ => false,
    };
    if is_list {
        condition.elements().flat_map(alternatives).collect()
    } else {
        vec![condition]
    }
}

/// Returns the tests in `condition` that must all hold.
pub(super) fn conjuncts(condition: &Element) -> Vec<&Element> {
    match condition.name.as_str() {
        "conditionvar" | "and" => condition.elements().flat_map(conjuncts).collect(),
        _ => vec![condition],
    }
}

/// Returns the value with which `test` compares the response to `field`.
pub(super) fn operand(test: &Element, field: &Element) -> Result<String, Fault> {
    if test.attribute("respident") != field.attribute("ident") || test.attribute("index").is_some() {
        return Err(Fault::scoring(test));
    }
    Ok(test.text().trim().to_owned())
}

/// Like [`operand`], but fails unless `test` is a `varequal`.
pub(super) fn equal_to(test: &Element, field: &Element) -> Result<String, Fault> {
    if test.name != "varequal" {
        return Err(Fault::scoring(test));
    }
    operand(test, field)
}

pub(super) fn is_yes(element: &Element, attribute: &str) -> bool {
    element
        .attribute(attribute)
        .is_some_and(|value| value.eq_ignore_ascii_case("yes"))
}

fn is_score(element: &Element) -> bool {
    element.attribute("varname").is_none_or(|name| name == "SCORE")
}

fn decimal(text: &str, element: &Element) -> Result<Decimal, Fault> {
    let number: qti::number::Number = text.trim().parse().map_err(|_| Fault::scoring(element))?;
    Decimal::from_str_exact(&number.to_string()).map_err(|_| Fault::scoring(element))
}
