//! Parses questions in Moodle XML. `parikshactl paper check` and [`crate::paper`] call it. The supported types are
//! multichoice, truefalse, shortanswer, numerical, matching, essay, description and category. Any other type is refused
//! with an error that names it. Embedded files are kept, because texts may show them as pictures.

mod answers;
mod remains;
mod texts;
mod unread;

use std::collections::BTreeMap;

use qti::{
    marks::Marks,
    xml::{self, Element},
};

use crate::{
    draft::{Draft, Interaction, PASSAGE_CHARS_MAX},
    drafts::{Drafts, Reason, Refusal, refused_file, refused_question},
    fault::excerpt,
    files::text_file,
};

const TAGS_MAX: usize = 50;

/// Parses a Moodle XML file whose texts are in `language`.
pub fn read(bytes: &[u8], language: &str) -> Result<Drafts, Refusal> {
    text_file::check_markup(bytes)?;
    let root =
        xml::parse_with_entities(bytes, crate::markup::entities::characters).map_err(|error| Refusal {
            line: u64::from(error.line),
            ..refused_file(&Reason::Xml(error.fault))
        })?;
    if root.name != "quiz" {
        return Err(refused_file(&Reason::NotMoodle(excerpt(&root.name))));
    }
    let mut drafts = Drafts::default();
    let mut category = None;
    for element in root.elements_named("question") {
        drafts.check_room()?;
        if element.attribute("type") == Some("category") {
            category = element
                .first("category")
                .map(|category| own_text(category, "text"));
            continue;
        }
        let name = element
            .first("name")
            .map_or_default(|name| own_text(name, "text"));
        let draft = question(element, language).map(|draft| Draft {
            title: Some(name.clone()).filter(|name| !name.is_empty()),
            category: category.clone(),
            ..draft
        });
        if let Err(reason) = &draft {
            drafts.remains.push(
                remains::of_question(element, language).refused(reason.to_string(), category.as_deref()),
            );
        }
        drafts.add(draft.map_err(|reason| refused_question(u64::from(element.line), &name, &reason)));
    }
    keep_first_versions(&mut drafts.drafts);
    if category.is_some() {
        return Ok(drafts);
    }
    drafts.not_empty()
}

/// Returns the category and exercise of a question that R/exams generated. A name such as `R2 Q1 : speed` means version
/// 2 of that exercise.
fn exercise(draft: &Draft) -> Option<(Option<String>, String)> {
    let (version, name) = draft.title.as_deref()?.strip_prefix('R')?.split_once(" Q")?;
    let is_version = version.parse::<u16>().is_ok() && name.split_once(" : ")?.0.parse::<u16>().is_ok();
    is_version.then(|| (draft.category.clone(), name.to_owned()))
}

/// Keeps only the first version of each R/exams exercise. In Moodle a student gets one version, so a paper must not ask
/// them all.
fn keep_first_versions(drafts: &mut Vec<Draft>) {
    const ADVICE: &str = "and the others are left out; rename them to ask them all";
    let mut counts = BTreeMap::new();
    for name in drafts.iter().filter_map(exercise) {
        *counts.entry(name).or_insert(0_usize) += 1;
    }
    drafts.retain_mut(|draft| {
        let count = exercise(draft).map_or(Some(1), |name| counts.remove(&name));
        if let Some(count @ 2..) = count {
            draft.remarks.push(format!(
                "is the first of {count} versions of one exercise, {ADVICE}"
            ));
        }
        count.is_some()
    });
}

/// Returns the trimmed text of the child element `name`, truncated to [`PASSAGE_CHARS_MAX`] characters.
fn own_text(element: &Element, name: &str) -> String {
    let text = element.first(name).map_or_default(Element::text);
    text.trim().chars().take(PASSAGE_CHARS_MAX).collect()
}

fn question(element: &Element, language: &str) -> Result<Draft, Reason> {
    let interaction = interaction(element, language)?;
    let mut files = Vec::new();
    let stem = match element.first("questiontext") {
        Some(text) => texts::passage("the question", text, &mut files)?,
        None => return Err(Reason::NoStem),
    };
    if stem.is_empty() {
        return Err(Reason::NoStem);
    }
    texts::count_files(element, &mut files)?;
    let mut draft = Draft::new(u64::from(element.line), texts::of(language, stem), interaction);
    draft.files = files;
    draft.feedback = texts::feedback(element);
    draft.marks = marks(element)?;
    draft.remarks = unread::remarks(element);
    draft.is_fixed = matches!(own_text(element, "shuffleanswers").as_str(), "false" | "0");
    if let Some(tags) = element.first("tags") {
        draft.tags = tags
            .elements_named("tag")
            .take(TAGS_MAX)
            .map(|tag| own_text(tag, "text"))
            .collect();
    }
    Ok(draft)
}

fn interaction(element: &Element, language: &str) -> Result<Interaction, Reason> {
    match element.attribute("type").unwrap_or_default() {
        "multichoice" => answers::choices(element, language),
        "truefalse" => answers::true_false(element),
        "shortanswer" => answers::short_text(element),
        "numerical" => answers::numbers(element),
        "matching" => answers::pairs(element, language),
        "essay" => unread::essay(element).map(|()| Interaction::ExtendedText),
        "description" => Ok(Interaction::Description),
        other => Err(Reason::UnknownType(excerpt(other))),
    }
}

/// Reads the question's `defaultgrade`. Moodle's `penalty` is ignored, because it applies to repeated tries, which
/// Pariksha does not have.
fn marks(element: &Element) -> Result<Marks, Reason> {
    let text = own_text(element, "defaultgrade");
    if text.is_empty() {
        return Ok(Marks::ONE);
    }
    // Moodle writes seven decimal places, so trim the trailing zeros.
    let shortened = match text.split_once('.') {
        Some((whole, places)) => format!("{whole}.{}", places.trim_end_matches('0')),
        None => text,
    };
    Ok(shortened.parse()?)
}

#[cfg(test)]
mod tests;
