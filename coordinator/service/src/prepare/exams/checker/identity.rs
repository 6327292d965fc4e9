//! Keeps a candidate number with its person. The number's access code opens their records and certificates in all exams.

use exams::{Registration, fold, is_known_as};
use protocol::ids::CandidateId;

use super::{Checker, Fault};

/// Where an entry comes from.
#[derive(Clone, Copy)]
pub(super) enum Source {
    /// A row of a list, which nobody may have read. Application numbers recur, so it can be about a stranger.
    List,
    /// A change that somebody has entered for this candidate, and so has decided who they are.
    Correction,
}

impl Checker<'_> {
    /// Refuses to give somebody another person's number. Returns a different spelling of the name, if another exam or
    /// the roster has one.
    pub(super) fn check_person(
        &self,
        id: CandidateId,
        held: Option<&Registration>,
        new: &Registration,
        source: Source,
    ) -> Result<Option<String>, Fault> {
        // In a test's list the ID says who somebody is, and the examiner has settled any doubt about the name.
        let listed = self.state.list_row(self.exam, id);
        if held.is_none() && listed.is_some_and(|row| !row.id.is_empty()) {
            return Ok(None);
        }
        // A programme's list says who has a number, and an examiner's correction reaches her closed tests too.
        let is_examiners =
            matches!(source, Source::Correction) && self.state.is_examiners_exam(Some(self.exam));
        if is_examiners || self.state.programme_of(self.exam).is_some() {
            return Ok(None);
        }
        // In a closed exam, a name changes only by an exception that two officers approve.
        let is_open = self.state.editions(self.exam).next().is_none();
        let is_renamed = held.is_none_or(|held| held.name != new.name);
        match source {
            Source::List if is_open && self.may_be_stranger(id, held, new) => self.check_known(id, new)?,
            Source::Correction if is_open && is_renamed => self.check_renamed(id, new)?,
            Source::List | Source::Correction => {}
        }
        if !is_renamed {
            return Ok(None);
        }
        let others = || {
            let all = self.state.entrants(id);
            all.filter(|one| one.group.exam() != Some(self.exam))
                .map(|one| one.name)
        };
        let other = match held {
            Some(_) => others().find(|name| *name != new.name),
            None => others()
                .next()
                .filter(|_| others().all(|name| fold(name) != fold(&new.name))),
        };
        Ok(other.map(str::to_owned))
    }

    /// Whether a row could hand the number to somebody else. A later list may mend the name or the date of birth of its
    /// own application, but not both, as long as no exam of that person is closed.
    fn may_be_stranger(&self, id: CandidateId, held: Option<&Registration>, new: &Registration) -> bool {
        let Some(held) = held else {
            return true;
        };
        let (is_renamed, is_redated) = (
            held.name != new.name,
            held.details.date_of_birth != new.details.date_of_birth,
        );
        let is_closed = |exam: &_| self.state.editions(*exam).next().is_some();
        (!held.application.is_empty() && held.application != new.application)
            || (is_renamed && is_redated && !held.details.date_of_birth.is_empty())
            || ((is_renamed || is_redated) && self.state.exams_of(id).iter().any(is_closed))
    }

    /// Refuses a row whose name or date of birth contradicts what is known about the number.
    fn check_known(&self, id: CandidateId, new: &Registration) -> Result<(), Fault> {
        // Iterate lazily. A student may have had hundreds of tests, and nearly always the first one settles the question.
        let known = || {
            self.state.entrants(id).map(|one| {
                let row = one.group.exam().and_then(|exam| self.state.registered(exam, id));
                let born = row.map_or("", |row| row.registration.details.date_of_birth.as_str());
                (one.name, born)
            })
        };
        let listed = (new.name.as_str(), new.details.date_of_birth.as_str());
        let Some((name, _)) = known().next().filter(|_| !is_known_as(listed, known)) else {
            return Ok(());
        };
        let date = known().map(|(_, born)| born).find(|born| !born.is_empty());
        let has_name = is_known_as((listed.0, ""), known);
        let born = date.map_or_default(|date| format!(", born {date}"));
        Err((
            if has_name { "date_of_birth" } else { "name" },
            format!(
                "this application or number is that of {name}{born}, candidate {id}. If this is somebody else, give them another; \
                 if it is the same person, import them with these details, and then correct that candidate"
            ),
        ))
    }

    /// Refuses a correction after which neither the name nor the date of birth is as a closed exam has it.
    fn check_renamed(&self, id: CandidateId, new: &Registration) -> Result<(), Fault> {
        let Some(name) = self.state.other_holder(id, &new.name, &new.details.date_of_birth) else {
            return Ok(());
        };
        Err((
            "name",
            format!(
                "this number is that of {name}, candidate {id}, in a closed exam. If this is somebody else, give them \
                 another; if it is the same person, give the name or the date of birth as that exam has it"
            ),
        ))
    }
}
