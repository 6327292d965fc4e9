//! Reports the features of a Moodle question that a paper cannot have, so that none is dropped silently.

use qti::xml::Element;

use super::own_text;
use crate::drafts::Reason;

/// Elements that need no remark. They are either read, or do not affect the question itself: how Moodle displays it,
/// its feedback, and what happens between tries.
const KNOWN: [&str; 36] = [
    "name",
    "questiontext",
    "defaultgrade",
    "idnumber",
    "tags",
    "coursetags",
    "answer",
    "subquestion",
    "single",
    "shuffleanswers",
    "usecase",
    "units",
    "generalfeedback",
    "correctfeedback",
    "partiallycorrectfeedback",
    "incorrectfeedback",
    "shownumcorrect",
    "showstandardinstruction",
    "answernumbering",
    "penalty",
    "hint",
    "hidden",
    "file",
    "unitgradingtype",
    "unitpenalty",
    "showunits",
    "unitsleft",
    "graderinfo",
    "responseformat",
    "responserequired",
    "responsefieldlines",
    "responsetemplate",
    "attachments",
    "attachmentsrequired",
    "filetypeslist",
    "maxbytes",
];

/// Words that suggest that a question refers to colours.
const COLOURS: [&str; 9] = [
    " in red",
    " in blue",
    " in green",
    "coloured",
    "colored word",
    "highlighted",
    "रंगातील",
    "रंगीत",
    "रंग के",
];

/// Returns a remark for each feature of `question` that is not imported.
pub(super) fn remarks(question: &Element) -> Vec<String> {
    let mut remarks = Vec::new();
    if own_value(question, "hidden") == "1" {
        remarks.push(
            "is hidden in Moodle, as questions are that are not used any more; delete it if it is not meant"
                .to_owned(),
        );
    }
    for (name, unit) in [("minwordlimit", "at least"), ("maxwordlimit", "at most")] {
        let words = own_value(question, name);
        if !matches!(words.as_str(), "" | "0") {
            remarks.push(format!(
                "asks for {unit} {words} words, which nothing here checks; write it into the question"
            ));
        }
    }
    let text = question
        .first("questiontext")
        .map_or_default(Element::text)
        .to_lowercase();
    let speaks_of_colours = COLOURS.iter().any(|colour| text.contains(colour));
    if speaks_of_colours && (text.contains("color:") || text.contains("background:")) {
        remarks.push("speaks of colours, which candidates do not see; underline what is meant".to_owned());
    }
    let limits = ["minwordlimit", "maxwordlimit"];
    let mut unknown: Vec<&str> = question
        .elements()
        .map(|element| element.name.as_str())
        .filter(|name| !KNOWN.contains(name) && !limits.contains(name))
        .collect();
    unknown.dedup();
    let unread_remarks = unknown
        .into_iter()
        .map(|name| format!("has `{name}`, which is not read; look at the question before it is used"));
    remarks.extend(unread_remarks);
    remarks
}

/// Refuses an essay that asks for attachments or has a response template.
pub(super) fn essay(question: &Element) -> Result<(), Reason> {
    let asks_for_files = !matches!(own_value(question, "attachmentsrequired").as_str(), "" | "0");
    if asks_for_files || own_value(question, "responseformat") == "noinline" {
        return Err(Reason::AsksForFiles);
    }
    let template = question
        .first("responsetemplate")
        .map(|template| own_text(template, "text"));
    if template.is_some_and(|template| !template.is_empty()) {
        return Err(Reason::Template);
    }
    Ok(())
}

fn own_value(question: &Element, name: &str) -> String {
    question
        .first(name)
        .map_or_default(Element::text)
        .trim()
        .to_owned()
}
