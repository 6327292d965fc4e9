//! Reads the files that accompany a quiz in a Canvas package: its settings, and its pictures, which may be one folder
//! above.

use qti::xml::{self, Element};

use crate::{
    beside::{self, Beside},
    draft::Draft,
};

const SETTINGS_NAMESPACE: &[u8] = b"canvas.instructure.com/xsd/";

/// Returns whether a file with the root element `quiz` contains Canvas's settings. Moodle XML has the same root
/// element.
pub(crate) fn is_settings(head: &[u8]) -> bool {
    let root = head
        .split(|byte| *byte == b'<')
        .find(|tag| tag.starts_with(b"quiz"));
    root.is_some_and(|root| {
        root.windows(SETTINGS_NAMESPACE.len())
            .any(|piece| piece == SETTINGS_NAMESPACE)
    })
}

/// Attaches the pictures to the questions, and applies the quiz's settings. The parent folder is searched only if it
/// has a package manifest.
pub(crate) fn attach(drafts: &mut [Draft], beside: Beside<'_>) {
    let mut folders = vec!["", "web_resources/"];
    if beside("../imsmanifest.xml").is_some() {
        folders.extend(["../", "../web_resources/"]);
    }
    beside::attach(&mut *drafts, &|name| {
        folders
            .iter()
            .find_map(|folder| beside(&format!("{folder}{name}")))
    });
    let Some(settings) = beside("assessment_meta.xml").and_then(|bytes| xml::parse(&bytes).ok()) else {
        return;
    };
    let setting = |name| settings.first(name).map_or_default(Element::text);
    if setting("shuffle_answers").trim() == "false" {
        for draft in &mut *drafts {
            draft.is_fixed = true;
        }
    }
    if let Some(first) = drafts
        .first_mut()
        .filter(|_| !setting("description").trim().is_empty())
    {
        let remark = "the quiz's instructions are not shown to candidates; write what the questions need of them into the questions";
        first.remarks.push(remark.to_owned());
    }
}
