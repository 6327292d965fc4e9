//! Handles exceptions, by which two officers change a closed exam.

use std::collections::BTreeSet;

use exams::{
    Patch,
    edition::{Edition, Exception, Heads, Scope},
    sheet::{Sheet, SheetAttempt},
};
use ops_api::{
    close::closings::{
        self as api, Admit, AdmitException, ExceptionPreview, NewDetails, PreviewException, SheetChange,
    },
    prepare::namesakes::OtherExam,
};
use papers::plural;
use protocol::{exam::ExamId, hash::Hash, ids::CandidateId};
use results::{Table, listed::sheets::is_routine};
use state::{
    State,
    closings::{ClosingCommand, NewException},
};

use super::{act, further, included};
use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    blocking, lookup,
    machines::{districts, logs::reconciliation},
    prepare::namesakes::other_exams,
    publish::results::sheet_effects,
};

/// The maximum number of routinely changed sheets that a preview lists. Unusual changes are always listed.
const LISTED_MAX: usize = 1000;

/// How closely officers should check a change to a sheet. A preview lists the sheets in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Attention {
    OutsideScope,
    Unusual,
    Expected,
}

type ChangedSheet = (Attention, CandidateId, Vec<String>);

impl Handler for PreviewException {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let also = self.body.also.clone();
        let mut found = preview(&service, exam, resolve(&service, exam, self.body).await?).await?;
        included_exams(&service, &caller, &mut found, &also)?;
        Ok(found)
    }
}

impl Handler for AdmitException {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let also = self.body.also.clone();
        let new = resolve(&service, exam, self.body).await?;
        let mut found = preview(&service, exam, new.clone()).await?;
        if found.changed == 0 {
            let what = found.what;
            return Err(ServiceError::conflict(format!(
                "{what} would change no answer sheet, so nothing was done; the list of exceptions shows what does not count yet"
            )));
        }
        let others = included_exams(&service, &caller, &mut found, &also)?;
        let act = act(ClosingCommand::Except(exam, new.clone()));
        let mut decided = approvals::decide(&service, &caller, act).await?;
        for other in others {
            let patches = included::patches(&other, &new.patches);
            let outcome = if other.is_immediate {
                included::correct(&service, &caller, &other, &patches).await
            } else {
                let act = details_act(&service, ExamId::of(&other.exam), patches, &new.exception.reason);
                approvals::decide(&service, &caller, act).await
            };
            other_exams::append(&mut decided, &other.exam, outcome)?;
        }
        Ok(decided)
    }
}

/// Returns the other exams that get the same personal details. An examiner's exception changes and names only the one
/// test, because the same people may be in a test that is not hers.
fn included_exams(
    service: &Service,
    caller: &Caller,
    found: &mut ExceptionPreview,
    also: &BTreeSet<String>,
) -> Result<Vec<OtherExam>, ServiceError> {
    if caller.examiner().is_none() {
        return other_exams::include(service, &mut found.other_exams, also);
    }
    if !also.is_empty() {
        return Err(ServiceError::bad_request(
            "an exception changes one test; make it in each test separately",
        ));
    }
    found.other_exams.clear();
    Ok(Vec::new())
}

/// Builds the exception that applies the same corrections of personal details, `patches`, to another closed exam.
fn details_act(
    service: &Service,
    exam: ExamId,
    mut patches: Vec<(CandidateId, Patch)>,
    reason: &str,
) -> state::Act {
    let (scope, reason) = (details_scope(service, exam, &mut patches), reason.to_owned());
    let new = NewException {
        exception: Exception { scope, reason },
        heads: Heads::default(),
        patches,
    };
    act(ClosingCommand::Except(exam, new))
}

/// Returns the scope of an exception that corrects personal details, and sorts `patches`. A patch that sets no medium
/// gets the medium that the hall corrected, if any.
fn details_scope(service: &Service, exam: ExamId, patches: &mut [(CandidateId, Patch)]) -> Scope {
    patches.sort_by_key(|(id, _)| *id);
    for (id, patch) in &mut *patches {
        let corrected = service.centre.read(|state| corrected_medium(state, exam, *id));
        patch.medium = patch.medium.take().or(corrected);
    }
    Scope::Details(patches.iter().map(|(id, _)| *id).collect())
}

/// Turns the API's request into a validated exception, with the logs' current heads.
async fn resolve(
    service: &Service,
    exam: ExamId,
    asked: api::NewException,
) -> Result<NewException, ServiceError> {
    reconciliation::arrived(service).await;
    let mut patches: Vec<(CandidateId, Patch)> = Vec::new();
    let scope = match asked.admit {
        Admit::Logs(district) => Scope::Logs(districts::find(service, &district)?),
        Admit::Attempts(named) => Scope::Attempts(named),
        Admit::LateAnswers(named) => Scope::LateAnswers(named),
        Admit::Details(all) => {
            let normalised = all
                .into_iter()
                .map(|new| lists::details_file::normalised(new).map(patch));
            patches = normalised
                .collect::<Result<_, _>>()
                .map_err(ServiceError::bad_request)?;
            details_scope(service, exam, &mut patches)
        }
    };
    let sittings = service.sheets().bases(exam, None);
    service.centre.read(|state| {
        let mut heads = state.heads_of(|one| sittings.contains_key(&one));
        match &scope {
            Scope::Logs(district) => heads
                .0
                .retain(|log, _| state.node(log.node).is_some_and(|row| row.district == *district)),
            Scope::Details(_) => heads = Heads::default(),
            Scope::Attempts(_) | Scope::LateAnswers(_) => {}
        }
        let reason = asked.reason.trim().to_owned();
        let new = NewException {
            exception: Exception { scope, reason },
            heads,
            patches,
        };
        state.check_exception(exam, &new)?;
        let mut named = new.exception.scope.candidates().into_iter().flatten();
        match named.find(|id| state.registered(exam, **id).is_none()) {
            Some(id) => Err(ServiceError::not_found(format!(
                "the exam has no candidate {id}; give the number on the admit card or slip"
            ))),
            None => Ok(new),
        }
    })
}

fn patch(new: NewDetails) -> (CandidateId, Patch) {
    let patch = Patch {
        name: new.name,
        roll: new.roll,
        category: new.category,
        disability: new.disability,
        gender: new.gender,
        date_of_birth: new.date_of_birth,
        mothers_name: new.mothers_name,
        medium: new.medium,
        ..Patch::default()
    };
    (new.candidate, patch)
}

/// Computes an exception's preview. The comparison of sheets is cached, because it reads all the exam's logs and both
/// officers request it. The log heads are part of the cache key, so arriving records need not invalidate it.
pub(crate) async fn preview(
    service: &Service,
    exam: ExamId,
    new: NewException,
) -> Result<ExceptionPreview, ServiceError> {
    let (reader, patches) = (service.clone(), new.patches.clone());
    let asked = protocol::codec::encode_large(&(exam, &new.exception.scope, &new.heads, &new.patches));
    let key = Hash::blake3(&asked.map_err(ServiceError::fault)?);
    let found = service
        .caches
        .exceptions
        .get(key, service.feed_version(), compare(service, exam, new));
    let (found, worker) = (found.await?, service.clone());
    let mut preview = found.0.clone();
    preview.result = blocking::run(move || sheet_effects(&worker, exam, &found.1)).await??;
    service.centre.read(|state| {
        let ordered =
            |one: &&mut SheetChange| !patches.is_empty() && state.is_named_in_order(exam, one.candidate);
        for one in preview.sheets.iter_mut().filter(ordered) {
            one.changes.push(
                "an earlier order names this number, and will concern the person with these details".into(),
            );
        }
    });
    preview.signs_differently = further::manifest_changes(service, exam)?;
    preview.other_exams = blocking::run(move || other_exams::of_details(&reader, exam, &patches)).await?;
    Ok(preview)
}

async fn compare(
    service: &Service,
    exam: ExamId,
    new: NewException,
) -> Result<(ExceptionPreview, Table), ServiceError> {
    let scope = new.exception.scope.clone();
    let what = service.centre.read(|state| state.describe_scope(&scope));
    let mut differences = ops_api::close::differences::Differences::default();
    let (changes, lines): (Vec<ChangedSheet>, Vec<_>) = if new.patches.is_empty() {
        let edition = Edition {
            exception: Some(new.exception),
            ..further::edition(service, exam, new.heads)
        };
        let sheets = service.sheets();
        let draft = sheets.draft(exam, edition.clone()).await?;
        let starts = draft.first_starts();
        let arranged = sheets.blocking(move |sheets| {
            let admitted = sheets.admitted_differences(exam, &edition);
            Ok(crate::close::differences::arrange(
                &sheets.centre,
                exam,
                admitted,
                &starts,
            ))
        });
        differences = arranged.await?;
        let compared = sheets.blocking(move |sheets| {
            let replaced = draft
                .candidates
                .iter()
                .filter_map(|id| sheets.replaced(&draft, *id).transpose());
            replaced
                .map(|one| {
                    one.map(|(before, after, _)| {
                        (
                            changed_sheet(&scope, before.as_ref(), &after),
                            serde_json::to_vec(&after).ok(),
                        )
                    })
                })
                .collect()
        });
        compared.await?
    } else {
        service.centre.read(|state| {
            new.patches
                .iter()
                .map(|(id, patch)| {
                    (
                        (Attention::Expected, *id, other_details(state, exam, *id, patch)),
                        patched_sheet(state, exam, *id, patch),
                    )
                })
                .collect()
        })
    };
    let table = blocking::run(move || Table::from_lines(lines.iter().flatten().map(Vec::as_slice))).await?;
    Ok((
        listed(service, exam, (what, differences), changes),
        table.map_err(ServiceError::fault)?,
    ))
}

/// Returns the candidate's sheet as a JSON line, with the patch's category, disability and medium applied. These are
/// the details that a result depends on.
fn patched_sheet(state: &State, exam: ExamId, id: CandidateId, patch: &Patch) -> Option<Vec<u8>> {
    let (sheet, patch) = (state.sheet(exam, id)?.sheet().ok()?, patch.clone());
    serde_json::to_vec(&Sheet {
        category: patch.category.unwrap_or(sheet.category),
        disability: patch.disability.unwrap_or(sheet.disability),
        medium: patch.medium.unwrap_or(sheet.medium),
        ..sheet
    })
    .ok()
}

fn listed(
    service: &Service,
    exam: ExamId,
    (what, differences): (String, ops_api::close::differences::Differences),
    mut changes: Vec<ChangedSheet>,
) -> ExceptionPreview {
    changes.retain(|(.., changes)| !changes.is_empty());
    changes.sort();
    let unusual = changes.partition_point(|(attention, ..)| *attention < Attention::Expected);
    let changed = changes.len() as u64;
    let row = |(_, candidate, changes)| SheetChange {
        candidate,
        name: service
            .centre
            .read(|state| Some(state.registered(exam, candidate)?.registration.name.clone()))
            .unwrap_or_default(),
        changes,
    };
    ExceptionPreview {
        result: None,
        differences,
        what,
        changed,
        sheets: changes.into_iter().take(unusual + LISTED_MAX).map(row).collect(),
        unusual,
        signs_differently: Vec::new(),
        other_exams: Vec::new(),
    }
}

fn changed_sheet(scope: &Scope, before: Option<&Sheet>, after: &Sheet) -> ChangedSheet {
    let mut changes = other_attempts(before, after);
    let attention = if scope.is_outside(before.map(|sheet| sheet.district)) {
        changes.insert(
            0,
            before
                .map_or("was never registered", |_| "is registered in another district")
                .to_owned(),
        );
        Attention::OutsideScope
    } else if scope.candidates().is_some() || before.is_some_and(|before| is_routine(scope, before, after)) {
        Attention::Expected
    } else {
        Attention::Unusual
    };
    (attention, after.candidate, changes)
}

/// Returns the sheet's medium if the hall corrected it, so that it differs from the registration's. A new sheet is made
/// from the registration, and would otherwise lose the correction.
fn corrected_medium(state: &State, exam: ExamId, id: CandidateId) -> Option<String> {
    let medium = state.sheet(exam, id)?.sheet().ok()?.medium;
    (medium != state.registered(exam, id)?.registration.choices.medium).then_some(medium)
}

fn other_details(state: &State, exam: ExamId, id: CandidateId, patch: &Patch) -> Vec<String> {
    let Some(mut before) = state.registered(exam, id).map(|row| row.registration.clone()) else {
        return Vec::new();
    };
    before.choices.medium = corrected_medium(state, exam, id).unwrap_or(before.choices.medium);
    let after = exams::Registration {
        extra_permille: before.extra_permille,
        ..patch.apply(&before)
    };
    let fields = before
        .fields(|_| String::new())
        .into_iter()
        .zip(after.fields(|_| String::new()));
    let changed = fields.filter(|(old, new)| old != new);
    changed
        .map(|((field, old), (_, new))| format!("{field}: `{old}` becomes `{new}`"))
        .collect()
}

fn other_attempts(before: Option<&Sheet>, after: &Sheet) -> Vec<String> {
    let words = |new: &SheetAttempt| {
        let (sitting, answers) = (new.sitting, new.answers());
        let Some(old) = before.and_then(|sheet| sheet.attempt(sitting)) else {
            return Some(format!(
                "sitting {sitting}: had no attempt, and gets {}",
                plural::counted(answers.len(), "answer", "answers")
            ));
        };
        let held = old.answers();
        let disputed: BTreeSet<_> = new
            .disputed_items()
            .filter(|item| held.get(item) != answers.get(item))
            .collect();
        let added = answers
            .keys()
            .filter(|item| !held.contains_key(item) && !disputed.contains(item))
            .count();
        let replaced = held
            .iter()
            .filter(|(item, given)| answers.get(item) != Some(given) && !disputed.contains(item))
            .count();
        let review = match disputed.len() {
            0 => String::new(),
            count => format!(
                "; {} under review",
                plural::counted(count, "question goes", "questions go")
            ),
        };
        let end = if old.receipt == new.receipt {
            ""
        } else if old.receipt.is_none() {
            "; the hand-in has arrived"
        } else {
            "; the hand-in changes"
        };
        (old != new).then(|| {
            format!(
                "sitting {sitting}: {} added, and {replaced} replaced{review}{end}",
                plural::counted(added, "answer is", "answers are")
            )
        })
    };
    let facts = |one: &Sheet| {
        [
            ("medium", one.medium.clone()),
            ("seat", one.seat.join(" ").trim().to_owned()),
        ]
    };
    let corrected = before
        .into_iter()
        .flat_map(|before| facts(before).into_iter().zip(facts(after)));
    let corrected = corrected
        .filter(|(old, new)| old != new)
        .map(|((field, old), (_, new))| format!("{field}: `{old}` becomes `{new}`"));
    after.attempts.iter().filter_map(words).chain(corrected).collect()
}
