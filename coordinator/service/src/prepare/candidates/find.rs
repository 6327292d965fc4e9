//! Searches the board's candidates, the people of examiners' tests and the lists of programmes. It reads in chunks, so that
//! the state's lock never delays applying Raft entries for long.

use std::collections::BTreeSet;

use ops_api::{
    Paging,
    prepare::candidates::{CandidatesFound, FindCandidates},
};
use portal_format::certificate::CertificateId;
use protocol::{exam::ExamId, ids::CandidateId};
use state::{Entrant, Group, Person, State, examiners::ExaminerId};

use super::{
    found_row,
    search::{Rank, Search},
};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    prepare::reader::Reader,
    query::{CANDIDATES_AT_ONCE, current_candidates},
};

const FOUND_MAX: usize = 50;
/// The maximum length of a search text, which equals that of the longest name.
const SEARCH_CHARS_MAX: usize = 100;

struct Finder {
    service: Service,
    reader: Reader,
    search: Search,
    matches: Vec<(Rank, CandidateId)>,
}

impl Handler for FindCandidates {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        if !(1..=SEARCH_CHARS_MAX).contains(&self.text.trim().chars().count()) {
            return Err(ServiceError::bad_request(format!(
                "give a number, an ID or part of a name, in 1 to {SEARCH_CHARS_MAX} characters"
            )));
        }
        let paging = Paging::new(self.skip, self.limit, FOUND_MAX)?;
        let programme = self.programme.map(|name| lookup::programme(&service, &name));
        let programme = programme.transpose()?;
        let holder =
            CertificateId::holder(&service.cluster_key.portal_key(), &self.text).filter(|(exam, id)| {
                service
                    .centre
                    .read(|state| state.registered(ExamId::of(exam), *id).is_some())
            });
        blocking::run(move || {
            let text = holder.as_ref().map_or(self.text, |(_, id)| id.to_string());
            let mut finder = Finder {
                service,
                reader: Reader::new(&caller),
                search: Search::new(&text),
                matches: Vec::new(),
            };
            match (programme, holder) {
                (Some(programme), _) => finder.search_list(programme),
                (None, Some((_, id))) => finder.search_among(&[id]),
                (None, None) => finder.search_all(caller.examiner()),
            }
            finder.best(paging)
        })
        .await
    }
}

impl Finder {
    /// Candidates of past years are found only by their number, or if nobody else matches.
    fn search_all(&mut self, examiner: Option<ExaminerId>) {
        let service = self.service.clone();
        let programmes: Vec<_> = service
            .centre
            .read(|state| state.programmes().map(|(id, _)| id).collect());
        for programme in programmes {
            self.search_list(programme);
        }
        if let Some(examiner) = examiner {
            return self.search_among(&people_of(&service, examiner));
        }
        let mut recent = service
            .centre
            .read(|state| current_candidates(state, service.now()));
        if let Some(number) = self.search.number
            && let Err(place) = recent.binary_search(&number)
        {
            recent.insert(place, number);
        }
        self.search_among(&recent);
        if self.matches.is_empty() {
            let mut others = service.centre.read(State::candidate_ids);
            others.retain(|id| recent.binary_search(id).is_err());
            self.search_among(&others);
        }
    }

    fn search_list(&mut self, programme: ExaminerId) {
        let mut next = Some(CandidateId(0));
        while let Some(first) = next {
            next = self.service.centre.read(|state| {
                let sees = self.reader.members_filter(state, programme)?;
                let mut members = state.members_from(programme, first);
                for (id, member) in members.by_ref().take(CANDIDATES_AT_ONCE) {
                    let person = Person {
                        name: &member.name,
                        roll: &member.row.id,
                        district: member.group.district,
                        group: Group::Batch(""),
                    };
                    let rank = sees(member).then(|| rank(state, &self.search, id, person));
                    self.matches.extend(rank.flatten().map(|rank| (rank, id)));
                }
                members.next().map(|(id, _)| id)
            });
        }
    }

    /// Searches the registrations of `ids`. It skips the people of programmes, whom their list describes.
    fn search_among(&mut self, ids: &[CandidateId]) {
        let (search, reader) = (&self.search, &self.reader);
        for ids in ids.chunks(CANDIDATES_AT_ONCE) {
            self.service.centre.read(|state| {
                let rank_entrant = |one: Entrant<'_>| {
                    let by_id = one.group.exam().and_then(|exam| {
                        let application = &state.registered(exam, one.id)?.registration.application;
                        let listed = || search.rank_roll(&state.list_row(exam, one.id)?.id);
                        search.rank_roll(application).or_else(listed)
                    });
                    by_id.or_else(|| rank(state, search, one.id, one.into()))
                };
                let ranked = |&id: &CandidateId| {
                    // A student may have had hundreds of tests, and the newest says who they are.
                    let read_max = if lookup::is_tests_person(state, id) {
                        1
                    } else {
                        usize::MAX
                    };
                    let own = reader.entrants(state, id).take(read_max);
                    Some((own.filter_map(rank_entrant).min()?, id))
                };
                let unlisted = ids.iter().filter(|id| state.programme_of_number(**id).is_none());
                self.matches.extend(unlisted.filter_map(ranked));
            });
        }
    }

    fn best(mut self, paging: Paging) -> CandidatesFound {
        self.matches.sort_unstable();
        let best = paging.rows(&self.matches);
        CandidatesFound {
            candidates: self.service.centre.read(|state| {
                best.filter_map(|(_, id)| found_row(state, &self.reader, *id))
                    .collect()
            }),
            total: self.matches.len() as u64,
        }
    }
}

fn rank(state: &State, search: &Search, id: CandidateId, person: Person<'_>) -> Option<Rank> {
    let district = state.district(person.district).map_or("", |row| &row.name);
    search.rank(id, person, district)
}

/// Returns everybody who is or was in a test that `examiner` runs.
fn people_of(service: &Service, examiner: ExaminerId) -> Vec<CandidateId> {
    let tests: Vec<_> = service.centre.read(|state| {
        let all = state.tests().map(|(exam, _)| exam);
        all.filter(|exam| state.runs_test(examiner, *exam)).collect()
    });
    let mut people = BTreeSet::new();
    for exam in tests {
        service
            .centre
            .read(|state| people.extend(state.registered_after(exam, CandidateId(0))));
    }
    people.into_iter().collect()
}
