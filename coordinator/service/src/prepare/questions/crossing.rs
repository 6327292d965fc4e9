//! The one thing that crosses between the pools of questions: before a release, officers are warned if an examiner's paper
//! or a shared bank has one of the paper's questions.
//!
//! An officer may also be an examiner, and upload guessed questions. So the warning names only the oldest such paper, and
//! counts every paper that was ever uploaded. The first right guess then shows to all officers for good, and no further
//! guess changes the warning. A drawn paper is represented by its sources until its release, so the warning is the same
//! for every deal.

use std::collections::{BTreeSet, HashSet};

use protocol::{ids::PaperRef, sitting::Sitting};
use state::{State, examiners::Side};

use super::index;
use crate::{Service, prepare::pools::Pool};

/// Returns a warning for each of the board's `papers` that has a question which examiners know. Other papers get none.
pub(crate) fn warnings(service: &Service, papers: impl Iterator<Item = PaperRef>) -> Vec<String> {
    let is_boards =
        |paper: &PaperRef| service.centre.read(|state| state.side_of_paper(*paper)) == Side::Board;
    let papers: Vec<_> = papers.filter(is_boards).collect();
    if papers.is_empty() {
        return Vec::new();
    }
    let known = service.centre.read(known_to_examiners);
    if known.is_empty() {
        return Vec::new();
    }
    papers
        .into_iter()
        .filter_map(|paper| warning(service, paper, &known))
        .collect()
}

fn warning(service: &Service, paper: PaperRef, known: &[(PaperRef, String)]) -> Option<String> {
    let sources = service.centre.read(|state| {
        let draw = state.paper_draw(state.draw_of(paper)?)?;
        (state.has_officers() && !state.is_released(paper)).then(|| draw.sources.clone())
    });
    let (subject, own) = match sources {
        Some(sources) => (format!("the bank from which paper {paper} was drawn"), sources),
        None => (format!("paper {paper}"), BTreeSet::from([paper])),
    };
    let own = prints(service, own);
    let has_one = |other: PaperRef| {
        index::of_paper(service, other)
            .iter()
            .any(|one| own.contains(&one.hash))
    };
    let (_, place) = known.iter().find(|(other, _)| has_one(*other))?;
    Some(format!(
        "{subject} has a question that examiners know, first from {place}; consider another paper"
    ))
}

/// Returns all papers of examiners and of banks that were ever shared, the oldest first, each with where it is.
fn known_to_examiners(state: &State) -> Vec<(PaperRef, String)> {
    let mut found = Vec::new();
    for (_, bank) in state.test_banks(None) {
        let all = bank.all_papers().into_iter();
        found.extend(all.map(|paper| (paper, format!("the shared bank “{}”", bank.file.title))));
    }
    // A round's copies have the questions of their source.
    for paper in state
        .paper_refs()
        .filter(|paper| state.source_of_copy(*paper).is_none())
    {
        if let Pool::Examiner(examiner) = Pool::of_paper(state, paper) {
            let name = state.examiner_name(examiner);
            let place = match state.sittings_on(paper).find_map(Sitting::exam_name) {
                Some(test) => format!("{name}'s test {test}"),
                None => format!("a file that {name} uploaded"),
            };
            found.push((paper, place));
        }
    }
    found.sort_by_cached_key(|(paper, _)| (state.paper(*paper).map(|row| row.published), *paper));
    found
}

/// Returns the fingerprints of all banks that were ever shared.
pub(super) fn shared_prints(service: &Service) -> HashSet<u64> {
    let papers = service.centre.read(|state| {
        let all = state.test_banks(None);
        all.flat_map(|(_, bank)| bank.all_papers()).collect()
    });
    prints(service, papers)
}

fn prints(service: &Service, papers: BTreeSet<PaperRef>) -> HashSet<u64> {
    let mut found = HashSet::new();
    for paper in papers {
        found.extend(index::of_paper(service, paper).iter().map(|one| one.hash));
    }
    found
}
