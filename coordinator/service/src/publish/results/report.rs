//! Gathers a report's inputs from the chosen exams. `results::report` has the rules.

mod choice;

use std::collections::{BTreeMap, HashMap};

use ops_api::publish::reports::{ExamsReport, GetReport, Group, ListReportChoices, Listing, Matching};
use papers::plural::counted;
use protocol::{ids::SittingId, time::Instant};
use results::report::{
    Builder, Member,
    topics::{Kinds, TOPICS_MAX},
};
use state::class_lists::ListRow;

use self::choice::{Choice, Chosen};
use super::{differing_keys::AcrossExams, inputs, sheets::Sheets, topics, view::View};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    prepare::{papers::publish, questions::Identities},
};

impl Handler for ListReportChoices {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(|state| choice::offered(state, &caller)))
    }
}

impl Handler for GetReport {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || report(&service, &caller, &self)).await?
    }
}

fn report(service: &Service, caller: &Caller, asked: &GetReport) -> Result<ExamsReport, ServiceError> {
    let choice = Choice::new(service, caller, asked)?;
    let mut kinds = Kinds::default();
    for paper in choice.exams.iter().flat_map(|exam| &exam.papers) {
        for tags in topics::tags_of(service, *paper)?.values() {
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
    let mut identities = Identities::default();
    let mut keys = (asked.gain == Some(true)).then(AcrossExams::default);
    for exam in &choice.exams {
        add(
            service,
            (&mut builder, &mut identities, keys.as_mut()),
            &choice,
            exam,
        )?;
    }
    let grouping = asked.groups.as_deref().filter(|name| !name.is_empty());
    let report = if asked.gain == Some(true) {
        builder.gains(grouping)
    } else {
        builder.shares(grouping)
    };
    let report = report.map_err(|why| ServiceError::bad_request(why.0))?;
    let mut notes = report.notes();
    let differing = keys.map_or(0, |keys| keys.differing.len());
    notes.extend((differing > 0).then(|| {
        format!(
            "The tests do not have the same key for {}, so a gain may come from a correction that left a test out.",
            counted(differing, "question", "questions")
        )
    }));
    let left_out = [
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
    Ok(ExamsReport {
        exams: choice.exams.into_iter().map(|exam| exam.row).collect(),
        kinds: kinds.usable().into_iter().map(str::to_owned).collect(),
        notes,
        report,
    })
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

fn add(
    service: &Service,
    (builder, identities, mut keys): (&mut Builder, &mut Identities, Option<&mut AcrossExams>),
    choice: &Choice,
    exam: &Chosen,
) -> Result<(), ServiceError> {
    // Many small tests would push a large exam's sheets out of the cache.
    let sheets = if exam.is_test {
        Sheets::load_uncached(service, exam.id)?
    } else {
        Sheets::load(service, exam.id, None)?
    };
    let inputs = inputs::current(service, &sheets, None)?;
    let view = View::new(sheets, inputs)?.without_held_marks(service)?;
    let mut papers = topics::papers_of(service, &view)?;
    for (name, facts) in &mut papers {
        let paper = lookup::paper_ref(name)?;
        facts.fingerprints = identities.of_paper(service, paper);
        if let Some(keys) = &mut keys {
            keys.add(
                &publish::opened(service, paper)?,
                &facts.fingerprints,
                &view.inputs,
            );
        }
    }
    let (entries, manifest) = (view.sheets.table.entries(), view.sheets.manifest());
    let lists: HashMap<_, _> = service.centre.read(|state| {
        let listed = entries.iter().take_while(|_| exam.is_test);
        listed
            .filter_map(|one| Some((one.candidate, state.list_row(exam.id, one.candidate)?.clone())))
            .collect()
    });
    let (batches, unlisted, unknown) = (
        batches(&service.zone(), &view, exam, choice),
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
                batch: (sitting, batches.get(&sitting).unwrap_or(&unknown)),
                columns: &list.columns,
                round: None,
            };
            Some((place, member))
        });
    let added = builder.add(
        (&view.sheets.table, &view.inputs, &view.results),
        &papers,
        members,
    );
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
