//! Checks the attributes of rules, expressions and tables against an allow-list. Another engine's attribute
//! (`interpolationMethod="linear"`) changes the score in that engine, so an item that has one is refused instead of
//! being scored without it.

use super::Compiler;
use crate::{fault::Problem, xml::Element};

/// The elements within which all attributes are checked.
const SCORING: [&str; 7] = [
    "templateProcessing",
    "responseProcessing",
    "outcomeProcessing",
    "mapping",
    "areaMapping",
    "matchTable",
    "interpolationTable",
];

/// Attributes that only name something or its type, and are allowed on any element.
const NAMES: &str = "identifier id class label title definition href view baseType cardinality";

/// The attributes that the compiler reads, as pairs of element names and attribute names. Both lists are
/// space-separated.
const READ: [(&str, &str); 20] = [
    ("responseProcessing", "template templateLocation"),
    ("mapping", "defaultValue lowerBound upperBound caseSensitive"),
    ("mapEntry", "mapKey mappedValue caseSensitive"),
    ("areaMapping", "defaultValue lowerBound upperBound"),
    ("areaMapEntry", "shape coords mappedValue"),
    ("matchTable interpolationTable", "defaultValue"),
    ("matchTableEntry", "sourceValue targetValue"),
    (
        "interpolationTableEntry",
        "sourceValue targetValue includeBoundary",
    ),
    ("variable", "weightIdentifier"),
    ("mathConstant mathOperator statsOperator", "name"),
    ("randomInteger randomFloat anyN", "min max step"),
    ("repeat", "numberRepeats"),
    ("index", "n"),
    ("fieldValue", "fieldIdentifier"),
    ("inside", "shape coords"),
    (
        "equal",
        "toleranceMode tolerance includeLowerBound includeUpperBound",
    ),
    ("equalRounded roundTo", "roundingMode figures"),
    ("stringMatch substring", "caseSensitive substring"),
    ("patternMatch", "pattern caseSensitive"),
    (
        "testVariables outcomeMaximum outcomeMinimum numberCorrect numberIncorrect numberPresented numberResponded numberSelected",
        "variableIdentifier outcomeIdentifier weightIdentifier sectionIdentifier includeCategory excludeCategory",
    ),
];

impl Compiler {
    /// Adds a fault for each attribute in the rules and tables that the compiler would ignore.
    pub(super) fn check_attributes(&mut self, root: &Element) {
        let declarations = root.elements().filter(|one| one.name.ends_with("Declaration"));
        let candidates = root.elements().chain(declarations.flat_map(Element::elements));
        for element in candidates.filter(|one| SCORING.contains(&one.name.as_str())) {
            self.check_attributes_within(element);
        }
    }

    pub(super) fn check_attributes_within(&mut self, element: &Element) {
        let is_in = |list: &str, name: &str| list.split(' ').any(|known| known == name);
        let own = READ.iter().find(|(elements, _)| is_in(elements, &element.name));
        for attribute in &element.attributes {
            let name = attribute.name.as_str();
            let is_read = own.is_some_and(|(_, attributes)| is_in(attributes, name));
            let is_remark = is_in(NAMES, name) || name.starts_with("data-") || name.contains(':');
            if !is_read && !is_remark {
                let problem = Problem::UnknownAttribute {
                    element: element.name.clone(),
                    attribute: name.to_owned(),
                };
                self.faults.add(problem.at(element.line));
            }
        }
        let is_wide = |tolerance: &str| tolerance.contains(|c: char| !matches!(c, '0' | '.' | ' '));
        if element.attribute("tolerance").is_some_and(is_wide) && element.attribute("toleranceMode").is_none()
        {
            self.remark(
                element.line,
                "`equal` has a tolerance but no toleranceMode, so that only the exact number counts; add it",
            );
        }
        for inner in element.elements() {
            self.check_attributes_within(inner);
        }
    }
}
