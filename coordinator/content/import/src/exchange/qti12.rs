//! Parses questions in QTI 1.2, as Canvas and text2qti write it. [`crate::paper`] and [`crate::report`] call it. The
//! format shares only its name with QTI 2 and 3, so its items become drafts, as Moodle's do. Scoring rules that a draft
//! cannot express are refused.

mod answers;
mod fault;
mod item;
mod material;
mod numbers;
mod package;
mod rules;

use qti::xml::{self, Element};

use self::fault::Fault;
pub(crate) use self::package::{attach, is_settings};
use crate::{
    drafts::{Drafts, Reason, Refusal, refused_file, refused_question},
    fault::excerpt,
    files::text_file,
};

/// Sibling elements of items that affect neither what a question shows nor how it is scored.
const IGNORED: [&str; 10] = [
    "assessmentmetadata",
    "sectionmetadata",
    "qtimetadata",
    "qticomment",
    "duration",
    "assessmentcontrol",
    "sectioncontrol",
    "assessfeedback",
    "sectionfeedback",
    "selection_ordering",
];

const BLACKBOARD: &str =
    ". Of a Blackboard pool only plain choices are read; for the rest, export it as a QTI 2.1 package";

/// The effect of a question group on its items: marks that replace their own, or the reason why they are refused.
type Group = Result<Option<qti::marks::Marks>, Fault>;

/// Parses a QTI 1.2 file whose texts are in `language`.
pub fn read(bytes: &[u8], language: &str) -> Result<Drafts, Refusal> {
    text_file::check_markup(bytes)?;
    let root = xml::parse(bytes).map_err(|error| Refusal {
        line: u64::from(error.line),
        ..refused_file(&Reason::Xml(error.fault))
    })?;
    if root.name != "questestinterop" {
        return Err(refused_file(&Fault::Root(excerpt(&root.name)).into()));
    }
    let mut drafts = Drafts::default();
    collect(&root, &Ok(None), language, &mut drafts)?;
    if root
        .first("assessment")
        .and_then(|pool| pool.first("assessmentmetadata")?.first("bbmd_assessmenttype"))
        .is_some()
    {
        for refusal in &mut drafts.refused {
            refusal.why.push_str(BLACKBOARD);
        }
    }
    drafts.not_empty()
}

/// Adds the items below `parent` to `drafts`. The XML reader's depth limit bounds the recursion.
fn collect(parent: &Element, group: &Group, language: &str, drafts: &mut Drafts) -> Result<(), Refusal> {
    for element in parent
        .elements()
        .filter(|element| !IGNORED.contains(&element.name.as_str()))
    {
        drafts.check_room()?;
        let line = u64::from(element.line);
        let refused = |fault: Fault| Refusal {
            line,
            what: format!("{} `{}`", excerpt(&element.name), title(element)),
            ..refused_file(&fault.into())
        };
        match element.name.as_str() {
            "item" => {
                let draft = group
                    .clone()
                    .and_then(|marks| item::draft(element, marks, language));
                let draft =
                    draft.map_err(|fault| refused_question(line, &item::name(element), &fault.into()));
                if let Err(refusal) = &draft {
                    drafts.remains.push(
                        super::remains::of_qti12_item(element, language).refused(refusal.why.clone(), None),
                    );
                }
                drafts.add(draft);
            }
            "assessment" | "objectbank" | "section" => {
                let inner = group.clone().and_then(|outer| Ok(group_of(element)?.or(outer)));
                match inner {
                    Err(fault) if members(element) == 0 => drafts.add(Err(refused(fault))),
                    inner => collect(element, &inner, language, drafts)?,
                }
            }
            "rubric" | "presentation_material"
                if material::written(&material::contents(element)).is_ok_and(|(_, text)| text.is_empty()) => {
            }
            "itemref" | "sectionref" | "bankentry_item" => drafts.add(Err(refused(Fault::Bank))),
            _ => drafts.add(Err(refused(Fault::element(element)))),
        }
    }
    Ok(())
}

fn title(element: &Element) -> String {
    let mut names = ["title", "ident", "linkrefid", "item_ref"].into_iter();
    excerpt(names.find_map(|name| element.attribute(name)).unwrap_or_default())
}

fn members(section: &Element) -> usize {
    section
        .elements()
        .filter(|inner| !IGNORED.contains(&inner.name.as_str()))
        .count()
}

fn group_of(section: &Element) -> Group {
    let orderings = section.elements_named("selection_ordering");
    let selections = orderings.flat_map(|ordering| ordering.elements_named("selection"));
    let (held, mut marks) = (members(section), None);
    for setting in selections.flat_map(Element::elements) {
        match setting.name.as_str() {
            "selection_number"
                if setting
                    .text()
                    .trim()
                    .parse()
                    .is_ok_and(|picked: usize| picked >= held) => {}
            "selection_number" => {
                return Err(Fault::Picks {
                    group: title(section),
                    picked: excerpt(setting.text().trim()),
                    held,
                });
            }
            "selection_extension" => {
                marks = setting
                    .first("points_per_item")
                    .map(|points| item::marks(&points.text()))
                    .transpose()?;
            }
            "sourcebank_ref" => return Err(Fault::Bank),
            _ => return Err(Fault::element(setting)),
        }
    }
    Ok(marks)
}

#[cfg(test)]
mod tests;
