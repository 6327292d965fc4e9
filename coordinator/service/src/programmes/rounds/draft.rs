//! Fills in what a request for a round leaves out, from the round that it follows or from the list.

use std::{collections::BTreeSet, sync::Arc};

use exams::fold;
use ops_api::{
    prepare::class_tests::{ClassQuestions, post_test_title},
    programmes::planning::{NewRound, RoundAudience},
};
use papers::plural::counted;
use protocol::{
    ids::{CandidateId, PaperId, PaperRef, PaperVersion},
    time::Instant,
};
use state::{
    State,
    examiners::ExaminerId,
    rounds::{Audience, Round, RoundId, Slot},
};

use super::{Key, placement, preview, times};
use crate::{
    Caller, Remedy, Service, ServiceError,
    machines::districts,
    prepare::class_tests::{
        file::QuestionFile,
        lengths::{AskedLengths, Lengths},
        questions::Questions,
    },
};

/// Stands for a slot's paper until that is sealed.
const UNSEALED: PaperRef = PaperRef {
    paper: PaperId(0),
    version: PaperVersion(0),
};

/// A round that lacks only its papers.
pub(super) struct Draft {
    pub(super) round: Round,
    pub(super) questions: Questions,
    /// Where the questions come from, in words.
    pub(super) source: String,
}

/// A request, with the names in it resolved.
pub(super) struct Request {
    pub(super) key: Key,
    pub(super) asked: NewRound,
    pub(super) audience: Option<Audience>,
    /// The round whose questions it names.
    pub(super) same_as: Option<RoundId>,
    pub(super) file: Option<Arc<QuestionFile>>,
}

/// Resolves the names of an audience. Trainers and batches must be on the list.
pub(super) fn audience(
    service: &Service,
    programme: ExaminerId,
    asked: &RoundAudience,
) -> Result<Audience, ServiceError> {
    let districts = districts::find_all(service, &asked.districts)?;
    let unknown = |what: &str, name: &String| {
        ServiceError::bad_request(format!(
            "the list has no {what} {}; write the name as the list has it",
            name.escape_debug()
        ))
    };
    service.centre.read(|state| {
        let trainers = asked.trainers.iter().map(|name| {
            let found = state
                .trainers(programme)
                .find(|id| fold(state.examiner_name(*id)) == fold(name));
            found.ok_or_else(|| unknown("trainer", name))
        });
        let listed = std::cell::LazyCell::new(|| {
            let all = state.members_from(programme, CandidateId(0));
            let names: BTreeSet<_> = all.map(|(_, one)| &one.group.batch).collect();
            names.into_iter().map(|name| fold(name)).collect::<BTreeSet<_>>()
        });
        let batches = asked.batches.iter().map(|name| {
            listed
                .get(&fold(name))
                .cloned()
                .ok_or_else(|| unknown("batch", name))
        });
        Ok(Audience {
            districts,
            trainers: trainers.collect::<Result<_, _>>()?,
            batches: batches.collect::<Result<_, _>>()?,
            ..Audience::default()
        })
    })
}

impl Request {
    /// Reads the whole list, so call it on a thread that may block.
    pub(super) fn draft(&self, state: &State, caller: &Caller, now: Instant) -> Result<Draft, ServiceError> {
        let (asked, zone, model) = (&self.asked, state.zone(), self.model(state));
        let last = model.map(|(_, round)| round);
        let lengths = self.lengths(last)?;
        let audience = self.audience.as_ref().or(last.map(|one| &one.audience));
        let mut round = Round {
            title: self.title(state, last),
            board: state.default_board_name(),
            audience: audience.cloned().unwrap_or_default(),
            duration_ms: lengths.duration_ms as u32,
            grace_ms: (lengths.window_ms - lengths.duration_ms) as u32,
            is_unsupervised: lengths.is_unsupervised,
            ..Round::default()
        };
        let people = state.members_from(self.key.0, CandidateId(0));
        let people = people.filter(|(id, one)| !one.is_removed && round.is_for(*id, &one.group));
        let groups: BTreeSet<_> = people.map(|(_, one)| &one.group).collect();
        if groups.is_empty() {
            return Err(ServiceError::conflict(match state.list_head(self.key.0).people {
                0 => "the programme's list has nobody; import it first",
                _ => "nobody on the list matches these districts, trainers and batches; choose others",
            }));
        }
        let alike = last.filter(|one| one.is_unsupervised == round.is_unsupervised);
        let before = alike.and_then(|one| one.slots.first());
        let days = times::days(
            &asked.days,
            &before.map_or_default(|slot| times::days_of(zone, &slot.opens)),
        )?;
        let slots = match alike {
            _ if !asked.slots.is_empty() => asked.slots.clone(),
            Some(last) => preview::slots_of(state, last),
            None if round.is_unsupervised => vec![placement::only_slot()],
            None => placement::usual_slots(&groups, days.len(), round.window_ms()),
        };
        for (slot, opens) in slots.iter().zip(times::resolve(zone, &slots, &days, now)?) {
            let (name, paper) = (slot.name.trim().to_owned(), UNSEALED);
            round.slots.push(Slot { name, opens, paper });
        }
        round.check()?;
        let (questions, source) = self.questions(state, caller, &round, model)?;
        if !questions.electives(state).is_empty() {
            return Err(ServiceError::bad_request(
                "these questions have electives, which a programme's list cannot choose; take questions without them",
            ));
        }
        Ok(Draft {
            round,
            questions,
            source,
        })
    }

    fn lengths(&self, last: Option<&Round>) -> Result<Lengths, ServiceError> {
        let asked = AskedLengths {
            minutes: self.asked.minutes,
            grace_minutes: self.asked.grace_minutes,
            unsupervised: self.asked.unsupervised,
            open_days: self.asked.open_days,
        };
        asked.resolve(last.map(|one| Lengths {
            is_unsupervised: one.is_unsupervised,
            duration_ms: one.duration_ms.into(),
            window_ms: one.window_ms(),
        }))
    }

    /// Returns the round from which the defaults come.
    fn model<'a>(&self, state: &'a State) -> Option<(RoundId, &'a Round)> {
        let (programme, id) = self.key;
        let named = (id.repeat > 0).then(|| id.original()).or(self.same_as);
        state.rounds(programme).rfind(|(other, _)| {
            let is_last = || other.repeat == 0 && super::takes_place(state, (programme, *other));
            named.map_or_else(is_last, |named| named == *other)
        })
    }

    fn title(&self, state: &State, last: Option<&Round>) -> String {
        let ((programme, id), given) = (self.key, self.asked.title.trim());
        let own = state.programme(programme).map_or("", |one| &one.title);
        match last {
            _ if !given.is_empty() => given.to_owned(),
            Some(last) if id.repeat > 0 => format!("{}, repeat", last.title),
            Some(last)
                if last.title.to_lowercase().contains("post-test") || last.title.contains(", round ") =>
            {
                format!("{own}, round {id}")
            }
            Some(last) => post_test_title(&last.title),
            None => own.to_owned(),
        }
    }

    fn questions(
        &self,
        state: &State,
        caller: &Caller,
        round: &Round,
        model: Option<(RoundId, &Round)>,
    ) -> Result<(Questions, String), ServiceError> {
        let draw = self.asked.draw.clone();
        let how = draw.as_ref().map_or("all questions of".into(), |draw| {
            let count = draw
                .rows
                .iter()
                .map(|row| usize::from(row.questions))
                .sum::<usize>();
            format!(
                "{} for each slot, drawn from",
                counted(count, "question", "questions")
            )
        });
        if let Some(file) = self.file.clone() {
            return Ok((
                Questions::from_file(state, caller, file, draw)?,
                format!("{how} the file"),
            ));
        }
        let earlier = self
            .same_as
            .and_then(|id| Some((id, state.round(self.key.0, id)?)));
        let names = match (&self.asked.questions, earlier.or(model)) {
            (Some(ClassQuestions::Papers(names)), _) => names.clone(),
            (_, None) => {
                return Err(ServiceError::bad_request(
                    "choose the questions: a file, or a bank",
                ));
            }
            (_, Some((id, earlier))) if draw.is_none() => {
                let source = format!("the same as in round {id}, with your corrections");
                return Ok((Questions::Whole(same_papers(round, earlier)), source));
            }
            (_, Some((id, earlier))) => {
                let number = earlier.slots.first().and_then(|slot| state.draw_of(slot.paper));
                let drawn = number
                    .and_then(|number| state.paper_draw(number))
                    .ok_or_else(|| {
                        ServiceError::bad_request(format!(
                            "round {id} was not drawn; choose the bank to draw from"
                        ))
                    })?;
                drawn.sources.iter().map(ToString::to_string).collect()
            }
        };
        let found = Questions::from_papers(state, caller, &names, draw);
        match found.map_err(point_to_banks)? {
            (Questions::Missing(why), _) => Err(ServiceError::bad_request(why)),
            (questions, title) => Ok((questions, format!("{how} “{title}”"))),
        }
    }
}

/// A manager's list of papers has none of the programme's.
fn point_to_banks(mut error: ServiceError) -> ServiceError {
    if error.remedy.take_if(|one| *one == Remedy::ListPapers).is_some() {
        error.message.push_str("; choose one from the list of banks");
    }
    error
}

/// Returns for each slot the paper of the earlier round's slot with its name, or else of those slots in turn.
fn same_papers(round: &Round, earlier: &Round) -> Vec<PaperRef> {
    let each = round
        .slots
        .iter()
        .zip(earlier.slots.iter().cycle())
        .map(|(slot, next)| {
            let namesake = earlier
                .slots
                .iter()
                .find(|one| fold(&one.name) == fold(&slot.name));
            namesake.unwrap_or(next).paper
        });
    each.collect()
}
