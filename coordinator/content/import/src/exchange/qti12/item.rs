//! Reads one `item`: its type and points from Canvas's metadata, its text, and its response field.

use qti::{marks::Marks, xml::Element};

use super::{answers, fault::Fault, material, numbers, rules::Rules};
use crate::{
    draft::{Draft, Interaction, Passages},
    drafts::Reason,
    fault::excerpt,
};

/// The child elements that an item may have. Feedback is never shown to candidates, so it is not read.
const PARTS: [&str; 6] = [
    "itemmetadata",
    "presentation",
    "resprocessing",
    "itemfeedback",
    "itemcontrol",
    "qticomment",
];

const ALL_OR_NOTHING: &str =
    "only exactly the right options bring marks, as the file says; Canvas itself gives a part for each";

enum Kind {
    /// The question's type follows from its single response field and its rules.
    Field,
    TrueFalse,
    Number,
    Matching,
    Essay,
    Description,
}

/// Reads an item. `group_marks`, if set, replace the item's own marks.
pub(super) fn draft(item: &Element, group_marks: Option<Marks>, language: &str) -> Result<Draft, Fault> {
    let kind = kind(item)?;
    if let Some(unknown) = item.elements().find(|part| !PARTS.contains(&part.name.as_str())) {
        return Err(Fault::element(unknown));
    }
    let (texts, fields) = presentation(item);
    if let Some(unknown) = fields.iter().find(|field| !is_field(field)) {
        return Err(Fault::element(unknown));
    }
    let stem = material::passage("the question", &texts)?;
    if stem.is_empty() {
        return Err(Reason::NoStem.into());
    }
    let rules = Rules::of(item)?;
    let interaction = match (&kind, fields.as_slice()) {
        (Kind::Description, _) => Interaction::Description,
        (Kind::Essay, [] | [_]) => Interaction::ExtendedText,
        (Kind::Matching, rows) => answers::matching(rows, &rules, language)?,
        (_, [field]) if field.name == "response_lid" => answers::choice(field, &rules, language)?,
        (_, [field]) if is_numeric(field)? || matches!(kind, Kind::Number) => {
            numbers::accepted(field, &rules)?
        }
        (_, [field]) => answers::short_text(field, &rules)?,
        (_, fields) => return Err(Fault::Fields(fields.len())),
    };
    let stem = Passages::from([(language.to_owned(), stem)]);
    let mut draft = Draft::new(u64::from(item.line), stem, interaction);
    draft.title = title(item).map(str::to_owned);
    let points = metadata(item, "points_possible").or_else(|| metadata(item, "cc_weighting"));
    draft.marks = match group_marks {
        Some(marks) => marks,
        None => marks(&points.unwrap_or_else(|| rules.points().to_string()))?,
    };
    if let Some(list) = fields.first().and_then(|field| field.first("render_choice")) {
        draft.is_fixed = matches!(kind, Kind::TrueFalse) || list.attribute("shuffle") == Some("No");
        let labels = material::contents(list).into_iter().enumerate();
        let fixed = labels.filter(|(_, label)| label.attribute("rshuffle") == Some("No"));
        draft.fixed_options = fixed.map(|(place, _)| place).collect();
    }
    if matches!(draft.interaction, Interaction::Choices(..)) {
        draft.remarks.push(ALL_OR_NOTHING.to_owned());
    }
    Ok(draft)
}

pub(super) fn marks(points: &str) -> Result<Marks, Fault> {
    Ok(points.trim().parse().map_err(Reason::Marks)?)
}

/// Returns the item's name for messages: its title, or else its text.
pub(super) fn name(item: &Element) -> String {
    let text = || Some(material::passage("", &presentation(item).0).ok()?.text());
    title(item).map(str::to_owned).or_else(text).unwrap_or_default()
}

/// Returns the item's title, unless it is empty or Canvas's default `Question`.
fn title(item: &Element) -> Option<&str> {
    item.attribute("title")
        .filter(|title| !matches!(title.trim(), "" | "Question"))
}

fn kind(item: &Element) -> Result<Kind, Fault> {
    let name = metadata(item, "question_type").or_else(|| metadata(item, "cc_profile"));
    let of_blackboard = item
        .first("itemmetadata")
        .and_then(|all| all.first("bbmd_questiontype"))
        .map(Element::text);
    let name = name.or(of_blackboard
        .filter(|name| !["Multiple Choice", "Multiple Answer", "True/False"].contains(&name.trim())));
    Ok(match name.as_deref().unwrap_or_default() {
        ""
        | "multiple_choice_question"
        | "multiple_answers_question"
        | "short_answer_question"
        | "cc.multiple_choice.v0p1"
        | "cc.multiple_response.v0p1"
        | "cc.fib.v0p1" => Kind::Field,
        "true_false_question" | "cc.true_false.v0p1" => Kind::TrueFalse,
        "numerical_question" => Kind::Number,
        "matching_question" => Kind::Matching,
        "essay_question" | "cc.essay.v0p1" => Kind::Essay,
        "text_only_question" => Kind::Description,
        "file_upload_question" => return Err(Reason::AsksForFiles.into()),
        other => return Err(Reason::UnknownType(excerpt(other.trim_end_matches("_question"))).into()),
    })
}

fn metadata(item: &Element, label: &str) -> Option<String> {
    let mut fields = item
        .first("itemmetadata")?
        .elements_named("qtimetadata")
        .flat_map(Element::elements);
    let field = fields.find(|field| {
        field
            .first("fieldlabel")
            .is_some_and(|name| name.text().trim() == label)
    })?;
    Some(field.first("fieldentry")?.text().trim().to_owned()).filter(|entry| !entry.is_empty())
}

/// Splits an item's presentation at its first response field, into the elements before it and the rest.
fn presentation(item: &Element) -> (Vec<&Element>, Vec<&Element>) {
    let mut texts: Vec<&Element> = item
        .elements_named("presentation")
        .flat_map(material::contents)
        .collect();
    let fields = texts.split_off(texts.iter().take_while(|part| !is_field(part)).count());
    (texts, fields)
}

fn is_field(element: &Element) -> bool {
    matches!(
        element.name.as_str(),
        "response_lid" | "response_str" | "response_num"
    )
}

/// Returns whether a text entry field accepts a number. Fails unless the field is a single blank with nothing around
/// it.
fn is_numeric(field: &Element) -> Result<bool, Fault> {
    let blank = material::rendering(field, "render_fib")?;
    let mut inner = material::contents(blank).into_iter().enumerate();
    if let Some((_, more)) = inner.find(|(place, part)| *place > 0 || part.name != "response_label") {
        return Err(Fault::element(more));
    }
    Ok(field.name == "response_num"
        || matches!(
            blank.attribute("fibtype"),
            Some("Decimal" | "Integer" | "Scientific")
        ))
}
