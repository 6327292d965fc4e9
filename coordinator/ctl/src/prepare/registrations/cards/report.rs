//! Reports which admit cards were made, and who got none.

use std::path::PathBuf;

use export::cards::{LeftOut, Tally};
use ops_api::InputError;
use papers::plural::counted;
use protocol::{ids::CandidateId, wording::and_more};
use serde::Serialize;

use super::{CardsOptions, photos::Photos, typesetter::Typeset};
use crate::{failure::Failure, output::Output};

/// At most this many people are named in one warning. `--json` prints all their numbers.
const NAMES_SHOWN_MAX: usize = 20;

const NO_CODE: &str =
    "their access code is in none of the files. Add the codes file of the import that first had them";
const REPLACED: &str = "their access code was replaced since. Add the file with the new code";
const PHOTO_NAMES: &str = "Name a photo by candidate or application number. If that number could mean two people, write 200001.candidate.jpg or 200001.application.jpg";

/// The result of `candidate cards`, as `--json` prints it.
#[derive(Debug, Serialize)]
struct CardsMade<'a> {
    cards: u64,
    /// The PDFs that were written. Empty with `--each`, which writes one for each person.
    files: &'a [PathBuf],
    /// The number of candidates who are in the access code files, but not among those selected for cards.
    not_of_this_sitting: u64,
    without_seat: u64,
    without_sitting: &'a [CandidateId],
    without_code: &'a [CandidateId],
    replaced_code: &'a [CandidateId],
    not_typeset: Vec<CandidateId>,
    /// With `--photos`, the candidates whose card has an empty frame because their photo is missing or unusable.
    #[serde(skip_serializing_if = "Option::is_none")]
    without_photo: Option<Vec<CandidateId>>,
}

pub(super) fn show(
    options: &CardsOptions,
    tally: &Tally,
    typeset: &Typeset,
    photos: Option<&Photos>,
    output: &Output,
) -> Result<(), Failure> {
    warn(tally, output);
    let reasons = typeset
        .refused
        .iter()
        .map(|(number, why)| whole(format!("candidate {number}: {why}")));
    output.list(
        "these cards cannot be typeset; mend that, and make them with --outdated:",
        &reasons.collect::<Vec<_>>(),
    );
    let made = CardsMade {
        cards: tally.cards - typeset.refused.len() as u64,
        files: &typeset.files,
        not_of_this_sitting: tally.not_selected,
        without_seat: tally.unseated,
        without_sitting: &tally.without_sitting.numbers,
        without_code: &tally.without_code.numbers,
        replaced_code: &tally.replaced_code.numbers,
        without_photo: photos.map(|photos| report_photos(&photos.missing, typeset, output)),
        not_typeset: typeset.refused.iter().map(|(number, _)| *number).collect(),
    };
    output.show(&made, |made| described(options, made))
}

fn described(options: &CardsOptions, made: &CardsMade<'_>) -> String {
    if made.cards == 0 && made.not_typeset.is_empty() {
        return "no card is outdated; none were made".to_owned();
    }
    let mut parts = vec![format!("{} made", counted(made.cards, "card", "cards"))];
    if made.without_seat > 0 {
        parts.push(format!("{} of them have no seat", made.without_seat));
    }
    if let Some(people) = made.without_photo.as_ref().filter(|people| !people.is_empty()) {
        parts.push(format!("{} without a photo", people.len()));
    }
    if made.not_of_this_sitting > 0 && options.sitting.is_some() && !options.is_narrowed() {
        parts.push(format!(
            "{} not sit this sitting",
            counted(
                made.not_of_this_sitting,
                "candidate of the file does",
                "candidates of the file do"
            )
        ));
    }
    let paths = made.files.iter().chain(options.each.then_some(&options.out));
    let paths: Vec<_> = paths.map(|path| path.display().to_string()).collect();
    format!("{}\n{}", parts.join("; "), paths.join("\n"))
}

fn warn(tally: &Tally, output: &Output) {
    for (people, why) in [
        (&tally.without_sitting, "they have no sitting ahead of them"),
        (&tally.without_code, NO_CODE),
        (&tally.replaced_code, REPLACED),
    ] {
        if !people.numbers.is_empty() {
            output.warn(&format!(
                "{} get no card, because {why}: {}",
                people.numbers.len(),
                names(people)
            ));
        }
    }
}

/// Warns about the cards that have no photo, and returns those candidates' numbers.
fn report_photos(missing: &LeftOut, typeset: &Typeset, output: &Output) -> Vec<CandidateId> {
    if !missing.numbers.is_empty() {
        output.warn(&format!(
            "the folder has no photo of {}. {PHOTO_NAMES}",
            names(missing)
        ));
    }
    let unusable = typeset.unusable_photos.iter();
    let reasons = unusable
        .clone()
        .map(|(number, why)| whole(format!("candidate {number}: {why}")));
    output.list("these photos cannot be used:", &reasons.collect::<Vec<_>>());
    let mut all = missing.numbers.clone();
    all.extend(unusable.map(|(number, _)| *number));
    all.sort_unstable();
    all
}

fn names(people: &LeftOut) -> String {
    let shown = &people.named[..people.named.len().min(NAMES_SHOWN_MAX)];
    match people.numbers.len() - shown.len() {
        0 => shown.join(", "),
        more => format!("{} {} (--json lists all)", shown.join(", "), and_more(more)),
    }
}

/// Returns the failure that explains why nobody got a card. Returns `None` if that is no error, because `--outdated`
/// found no outdated card.
pub(super) fn nobody(options: &CardsOptions, tally: &Tally, people_in_files: usize) -> Option<Failure> {
    let is_foreign = tally.not_selected == people_in_files as u64 && !options.outdated;
    if let Some(sitting) = options.sitting.filter(|_| is_foreign && !options.is_narrowed()) {
        return Some(Failure::Usage(format!(
            "nobody of this file sits sitting {sitting}: check its districts and candidates with `parikshactl sitting list`"
        )));
    }
    let lacking = tally.without_code.named.iter().map(|who| {
        format!("{who} has no access code in this file; name the file that `candidate import --codes` wrote")
    });
    let replaced = tally
        .replaced_code
        .named
        .iter()
        .map(|who| format!("{who}: {REPLACED}"));
    let in_column = |problem| InputError {
        column: "access_code".into(),
        ..whole(problem)
    };
    let errors: Vec<_> = lacking.chain(replaced).map(in_column).collect();
    if !errors.is_empty() {
        let count = tally.without_code.numbers.len() + tally.replaced_code.numbers.len();
        return Some(Failure::Input {
            message: format!(
                "the files have no working code for any of the {count} people; no cards were made"
            ),
            errors,
        });
    }
    (!options.outdated).then(|| {
        Failure::Usage(if tally.without_sitting.numbers.is_empty() {
            "nobody sits there; check the exam, and the names of the district and the exam centre".to_owned()
        } else {
            format!(
                "no cards were made, because nobody has a sitting ahead of them: {}",
                names(&tally.without_sitting)
            )
        })
    })
}

fn whole(problem: String) -> InputError {
    InputError {
        line: 0,
        column: String::new(),
        problem,
    }
}
