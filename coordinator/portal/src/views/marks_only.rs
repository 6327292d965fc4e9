//! Builds a candidate's view of a test that shows marks without answers. It has the shape of any other exam, so that
//! the page draws both alike.

use std::collections::BTreeMap;

use exams::Stage;
use portal_format::marks::{OwnMarks, SectionMarks};
use protocol::ids::CandidateId;

use super::Snapshot;
use crate::{
    api::{Heading, MyExam, MyMarks, MyResult, MySection, Objecting, Person},
    error::Error,
    library::Exam,
};

impl Snapshot {
    /// Returns `None` for a wrong number or code, and if the candidate's marks were never shown without the answers
    /// and are not being checked.
    pub(crate) fn marks_only(
        &self,
        exam: &Exam,
        candidate: CandidateId,
        code: &str,
    ) -> Result<Option<MyExam>, Error> {
        let (Some(codes), Some(file)) = (&exam.codes, &exam.marks) else {
            return Ok(None);
        };
        let key = codes.record_key(&self.invitation.keys, candidate, code)?;
        let own = key.map(|key| file.marks(&key, candidate)).transpose()?.flatten();
        let published_at = exam.live(self.now).next().map(|one| one.timing.live_at);
        let held_at = published_at.filter(|_| own.as_ref().is_some_and(|own| own.is_being_checked));
        let Some((own, live_at)) = own.zip(file.head.shown_at.max(held_at)) else {
            return Ok(None);
        };
        let heading = Heading {
            number: 0,
            stage: Stage::Interim,
            note: String::new(),
            live_at,
            objections_until: None,
        };
        Ok(Some(MyExam {
            exam: exam.name.clone(),
            title: file.head.title.clone(),
            result: Some(result_of(&own, heading.clone())),
            person: Person {
                number: candidate,
                name: own.name,
                mothers_name: String::new(),
                application: String::new(),
                roll: own.roll,
                category: String::new(),
                has_disability: false,
                medium: own.medium,
            },
            publication: heading,
            has_sheet: false,
            cancellation: String::new(),
            hold: None,
            orders: Vec::new(),
            objecting: Objecting::Closed,
            may_lack_others: false,
            completion: None,
            objections: Vec::new(),
            objections_url: None,
            takes_sheet_objections: false,
            ended_early: None,
            hides_ranks: exam.hides_ranks(),
            is_test: true,
            is_marks_only: true,
        }))
    }
}

fn result_of(own: &OwnMarks, publication: Heading) -> MyResult {
    let section = |one: &SectionMarks| MySection {
        name: one.name.clone(),
        titles: BTreeMap::new(),
        marks: one.marks,
        missed: one.missed,
    };
    let rank = own.rank.as_ref();
    let marks = own.marks.map(|marks| MyMarks {
        raw: marks,
        equated: None,
        awarded: None,
        counted: marks,
        needed: own.needed,
        sections: own.sections.iter().map(section).collect(),
        topics: own.topics.clone(),
        has_hidden_parts: own.has_hidden_parts,
        rank: rank.map(|rank| rank.place),
        ranked: rank.map(|rank| rank.among),
        percentile: rank.map(|rank| rank.percentile.clone()),
    });
    MyResult {
        publication,
        status: own.status,
        reason: own.reason.clone(),
        is_incomplete: false,
        is_being_checked: own.is_being_checked,
        marks,
        before: None,
        revisions: Vec::new(),
        certificate: None,
        needs_reprint: false,
        is_rescored: false,
    }
}
