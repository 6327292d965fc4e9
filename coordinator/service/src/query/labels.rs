//! Labels for sittings. A label is a sitting's full title, followed by its number if another sitting has the same
//! title, or for one PC's sole officer by its start. A reserve sitting uses the number of the one that it replaces. The sittings of an examiner's test are compared
//! with no others, so that a label tells nothing of other people's tests.

use std::collections::{BTreeSet, HashMap};

use protocol::{ids::SittingId, sitting::Sitting};
use state::State;

use super::listed::Listed;

/// Computes the labels of several sittings with a single pass over the exams.
pub(super) struct Labels<'a> {
    state: &'a State,
    /// For each pair of exam title and sitting title, the only sitting that has it, or `None` if there are several.
    /// Reserve sittings are not counted separately.
    owners: HashMap<(Option<&'a str>, &'a str), Option<SittingId>>,
}

impl<'a> Labels<'a> {
    pub(super) fn of(state: &'a State, sittings: &[&Sitting]) -> Self {
        let compared = sittings
            .iter()
            .filter(|one| Listed::for_board(state).has_sitting(one));
        let wanted: BTreeSet<_> = compared.map(|one| exam_title(state, one)).collect();
        let all = state.board_exams().map(|exam| state.exam(exam)).chain([None]);
        let mut owners = HashMap::new();
        if wanted.is_empty() {
            return Self { state, owners };
        }
        for (exam, title) in all
            .map(|exam| (exam, exam.map(|exam| exam.settings.title.as_str())))
            .filter(|(_, title)| wanted.contains(title))
        {
            for one in state.sittings_in(exam.map(state::exam::Exam::id)) {
                let id = original(state, one);
                owners
                    .entry((title, one.title.as_str()))
                    .or_insert(Some(id))
                    .take_if(|owner| *owner != id);
            }
        }
        Self { state, owners }
    }

    pub(super) fn get(&self, sitting: &Sitting) -> String {
        let (title, id) = (full_title(self.state, sitting), original(self.state, sitting));
        match self
            .owners
            .get(&(exam_title(self.state, sitting), sitting.title.as_str()))
        {
            Some(owner) if *owner != Some(id) && Listed::for_board(self.state).has_sitting(sitting) => {
                if self.state.approves_alone() {
                    format!(
                        "{title} ({})",
                        self.state.zone().format(sitting.opens, "%-d %b %Y, %H:%M")
                    )
                } else {
                    format!("{title} (sitting {id})")
                }
            }
            Some(_) | None => title,
        }
    }
}

/// Returns a sitting's title, prefixed with its exam's title if it has an exam.
pub(crate) fn full_title(state: &State, sitting: &Sitting) -> String {
    exam_title(state, sitting).map_or_else(
        || sitting.title.clone(),
        |exam| format!("{exam}: {}", sitting.title),
    )
}

pub(crate) fn label(state: &State, sitting: &Sitting) -> String {
    Labels::of(state, &[sitting]).get(sitting)
}

fn exam_title<'a>(state: &'a State, sitting: &Sitting) -> Option<&'a str> {
    Some(&state.exam(sitting.exam()?)?.settings.title)
}

fn original(state: &State, sitting: &Sitting) -> SittingId {
    state.original_of(sitting.id).map_or(sitting.id, |one| one.id)
}
