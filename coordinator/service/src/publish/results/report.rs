//! Gathers a report's inputs from the chosen exams. `results::report` has the rules.

mod choice;
mod rounds;

use std::collections::{BTreeMap, BTreeSet, HashMap, hash_map::Entry};

use ops_api::publish::reports::{ExamsReport, GetReport, Group, ListReportChoices, Listing, Matching};
use papers::{ItemKey, plural::counted};
use protocol::{
    ids::{ItemNo, PaperRef, SittingId},
    time::Instant,
};
use results::report::{
    Builder, Member, PaperFacts, RoundEntry,
    topics::{Kinds, TOPICS_MAX},
};
use state::class_lists::ListRow;

use self::choice::{Choice, Chosen};
use super::{differing_keys::AcrossExams, topics, view::View};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    prepare::{
        papers::publish,
        questions::{self, Identities},
    },
    programmes::selection::listed,
};

impl Handler for ListReportChoices {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || {
            service.centre.read(|state| match &self.programme {
                Some(name) => rounds::offered(state, &caller, name),
                None => Ok(choice::offered(state, &caller)),
            })
        })
        .await?
    }
}

impl Handler for GetReport {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || report(&service, &caller, &self)).await?
    }
}

fn report(service: &Service, caller: &Caller, asked: &GetReport) -> Result<ExamsReport, ServiceError> {
    let names_tests = listed(asked.exams.as_deref()).next().is_some();
    let choice = match asked.programme.as_deref().filter(|_| !names_tests) {
        Some(programme) => rounds::choose(service, caller, programme, asked),
        None => Choice::new(service, caller, asked),
    }?;
    let mut kinds = Kinds::default();
    let sat = choice.exams.iter().flat_map(|exam| &exam.papers);
    for paper in sat
        .map(|paper| questions::original(service, *paper))
        .collect::<BTreeSet<_>>()
    {
        for tags in topics::tags_of(service, paper)?.values() {
            kinds.add(tags);
        }
    }
    let matching = if asked.join_by_name == Some(true) {
        Matching::AlsoByName
    } else {
        Matching::ByNumberOrId
    };
    let topics = asked.topics.as_deref().map(exams::fold);
    let mut builder = Builder::new(kind(&kinds, topics.as_deref())?, matching);
    let mut papers = Papers {
        keys: (asked.gain == Some(true)).then(AcrossExams::default),
        ..Papers::default()
    };
    // Only one of the board's exams is in memory at a time.
    for some in choice.exams.chunk_by(|one, next| one.is_test && next.is_test) {
        for (exam, view) in some
            .iter()
            .zip(blocking::map_in_parallel(some, |exam| view(service, exam)))
        {
            let view = view?;
            let facts = papers.of_exam(service, &view)?;
            add(service, &mut builder, (&view, &facts), (&choice, exam))?;
        }
    }
    let grouping = asked.groups.as_deref().filter(|name| !name.is_empty());
    let report = if asked.gain == Some(true) {
        builder.gains(grouping)
    } else {
        builder.shares(grouping)
    };
    let report = report.map_err(|why| ServiceError::bad_request(why.0))?;
    let mut notes = report.notes();
    notes.extend(notes_on(
        &choice,
        papers.keys.map_or(0, |keys| keys.differing.len()),
    ));
    let has_rounds = asked.programme.is_some() && listed(asked.exams.as_deref()).next().is_none();
    Ok(ExamsReport {
        exams: if has_rounds {
            choice.rounds
        } else {
            choice.exams.into_iter().map(|exam| exam.row).collect()
        },
        has_rounds,
        kinds: kinds.usable().into_iter().map(str::to_owned).collect(),
        notes,
        report,
    })
}

/// `differing` is the number of questions whose keys differ between the exams.
fn notes_on(choice: &Choice, differing: usize) -> Vec<String> {
    let best = "Where somebody sat both a round and its repeat, their best attempt counts.";
    let mut notes = Vec::from_iter(choice.has_repeats.then(|| best.to_owned()));
    notes.extend((differing > 0).then(|| {
        format!(
            "The tests do not have the same key for {}, so a gain may come from a correction that left a test out.",
            counted(differing, "question", "questions")
        )
    }));
    let left_out = [
        (
            choice.open_tests,
            "test that is not closed",
            "tests that are not closed",
        ),
        (
            choice.open_sittings,
            "sitting that is not closed",
            "sittings that are not closed",
        ),
        (
            choice.sealed,
            "exam whose key is sealed",
            "exams whose key is sealed",
        ),
        (
            choice.hidden,
            "test that its examiner has hidden",
            "tests that their examiners have hidden",
        ),
    ];
    for (count, one, many) in left_out.into_iter().filter(|(count, ..)| *count > 0) {
        notes.push(format!("Left out: {}.", counted(count, one, many)));
    }
    notes
}

/// Returns the kind of tag that was asked for, or else the preferred one. It is empty if the questions have no tags.
fn kind<'a>(kinds: &Kinds, asked: Option<&'a str>) -> Result<&'a str, ServiceError> {
    let usable = kinds.usable();
    let Some(kind) = asked.filter(|kind| !kind.is_empty()) else {
        return Ok(usable.first().copied().unwrap_or_default());
    };
    let why = match kinds.count(kind) {
        0 => format!("no question has a `{kind}`"),
        1..=TOPICS_MAX => return Ok(kind),
        _ => format!("the questions have more than {TOPICS_MAX} values of `{kind}`"),
    };
    let remedy = if usable.is_empty() {
        "leave the topics out".into()
    } else {
        format!("choose one of: {}", usable.join(", "))
    };
    Err(ServiceError::bad_request(format!("{why}; {remedy}")))
}

/// Computes an exam's present result. It runs on several threads at once.
fn view(service: &Service, exam: &Chosen) -> Result<View, ServiceError> {
    if exam.is_test {
        View::present_uncached(service, exam.id)
    } else {
        View::listed(service, exam.id, None)
    }
}

/// What is known about the exams' papers. The copies of a round's paper are read only once.
#[derive(Default)]
struct Papers {
    identities: Identities,
    /// The facts of each paper that is no copy, and the last key of it that was compared.
    known: HashMap<PaperRef, (PaperFacts, Option<BTreeMap<ItemNo, ItemKey>>)>,
    /// Only a gain compares the keys.
    keys: Option<AcrossExams>,
}

impl Papers {
    /// Returns the facts of each paper on which somebody has marks, by its version.
    fn of_exam(
        &mut self,
        service: &Service,
        view: &View,
    ) -> Result<BTreeMap<String, PaperFacts>, ServiceError> {
        let mut all = BTreeMap::new();
        for group in &view.results.papers {
            let paper = lookup::paper_ref(&group.paper)?;
            let (facts, compared) = match self.known.entry(questions::original(service, paper)) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(free) => {
                    let facts = PaperFacts {
                        tags: topics::tags_of(service, paper)?,
                        fingerprints: self.identities.of_paper(service, paper),
                    };
                    free.insert((facts, None))
                }
            };
            let key = view.inputs.key(&group.paper).map(|set| &set.common.items);
            if let Some(keys) = self.keys.as_mut().filter(|_| compared.as_ref() != key) {
                keys.add(
                    &publish::opened(service, paper)?,
                    &facts.fingerprints,
                    &view.inputs,
                );
                *compared = key.cloned();
            }
            all.insert(group.paper.clone(), facts.clone());
        }
        Ok(all)
    }
}

fn add(
    service: &Service,
    builder: &mut Builder,
    (view, papers): (&View, &BTreeMap<String, PaperFacts>),
    (choice, exam): (&Choice, &Chosen),
) -> Result<(), ServiceError> {
    let (entries, manifest) = (view.sheets.table.entries(), view.sheets.manifest());
    let lists: HashMap<_, _> = service.centre.read(|state| {
        let listed = entries.iter().take_while(|_| exam.is_test);
        listed
            .filter_map(|one| Some((one.candidate, state.list_row(exam.id, one.candidate)?.clone())))
            .collect()
    });
    let (batches, unlisted, unknown) = (
        batches(&service.zone(), view, exam, choice),
        ListRow::default(),
        Group::default(),
    );
    let only = Some(&batches)
        .filter(|all| all.len() == 1)
        .and_then(|all| all.keys().next().copied());
    let members = entries
        .iter()
        .zip(&view.results.rows)
        .enumerate()
        .filter_map(|(place, (entry, row))| {
            let district = Some(row.location(entry).district).filter(|id| choice.has_district(*id))?;
            let round = exam.round.as_ref();
            // Somebody who was moved to another test of the round counts there.
            if round.is_some_and(|round| entry.removed || !round.counts(entry.candidate)) {
                return None;
            }
            let (person, list) = (
                &view.sheets.names[place],
                lists.get(&entry.candidate).unwrap_or(&unlisted),
            );
            let sitting = entry
                .sitting
                .or(only)
                .or(row.score.as_ref().map(|score| score.sitting))
                .unwrap_or_default();
            let member = Member {
                listing: Listing {
                    candidate: entry.candidate,
                    district: manifest.districts.get(&district).map_or("", String::as_str),
                    id: &list.id,
                    name: &person.name,
                    roll: person.roll(),
                },
                batch: (
                    sitting,
                    round
                        .map(|round| &round.batch)
                        .or(batches.get(&sitting))
                        .unwrap_or(&unknown),
                ),
                columns: &list.columns,
                round: round.map(|round| RoundEntry {
                    number: round.index,
                    trainer: &round.trainer,
                }),
            };
            Some((place, member))
        });
    let added = builder.add((&view.sheets.table, &view.inputs, &view.results), papers, members);
    added.map_err(|why| ServiceError::bad_request(why.0))
}

/// Names an exam's sittings, without reserves and make-ups. Among several exams, a name also says which exam it is.
fn batches(
    zone: &protocol::zone::Zone,
    view: &View,
    exam: &Chosen,
    choice: &Choice,
) -> BTreeMap<SittingId, Group> {
    let own = view
        .inputs
        .decisions
        .sittings
        .iter()
        .filter(|(_, facts)| facts.is_shift());
    let own_count = own.clone().count();
    let named = own.map(|(id, _)| {
        let title = view.sheets.table.title(*id).unwrap_or_default();
        let mut group = Group {
            name: title.to_owned(),
            detail: String::new(),
        };
        if choice.exams.len() > 1 {
            let parts = [exam.row.district.clone(), zone.long_date(Instant(exam.row.opens))];
            group.detail = parts
                .into_iter()
                .filter(|part| !part.is_empty())
                .collect::<Vec<_>>()
                .join(", ");
            if own_count == 1 {
                group.name.clone_from(&exam.row.title);
            } else if !title.contains(&exam.row.title) {
                group.name = format!("{}: {title}", exam.row.title);
            }
        }
        (*id, group)
    });
    named.collect()
}
