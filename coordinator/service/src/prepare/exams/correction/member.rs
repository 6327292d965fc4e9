//! Corrects a programme's person. The list is the truth about them, so the change goes there, and the rounds follow it. A
//! change in one round's test alone would be undone.

use exams::{Patch, fold};
use ops_api::{
    Operation, Parameters, Spec,
    prepare::{
        candidates::{RemoveCandidate, RestoreCandidate},
        class_tests::AddLatecomers,
        registrations::{Corrected, Correction, FieldChange, ImportRegistrations},
        slips::{RegisterAgain, RegisterNames},
    },
};
use protocol::{exam::ExamId, ids::CandidateId};
use state::{
    Command, Rejection, Stamped, State, SubjectCommand,
    exam::Exam,
    examiners::ExaminerId,
    programme_lists::{ExtraTime, ListCommand, Member},
};

use super::{check, extra_time};
use crate::{
    Caller, Service, ServiceError, lookup,
    prepare::{exams::registrations::register, reader::Reader},
    query,
};

/// The operations that would change who is in a test, by their names.
const ENROLLING: [&str; 6] = [
    AddLatecomers::SPEC.name,
    ImportRegistrations::SPEC.name,
    RegisterAgain::SPEC.name,
    RegisterNames::SPEC.name,
    RemoveCandidate::SPEC.name,
    RestoreCandidate::SPEC.name,
];

/// Refuses a request that would add people to a round's test, or take a programme's person out of one.
pub(crate) fn check_list_decides(
    state: &State,
    spec: Spec,
    parameters: &Parameters,
) -> Result<(), ServiceError> {
    let is_listed = |(name, value): (&str, &str)| match name {
        "exam" => state
            .round_test(ExamId::of(&value.to_ascii_lowercase()))
            .is_some(),
        "candidate" => value
            .parse()
            .is_ok_and(|id| state.programme_of_number(id).is_some()),
        _ => false,
    };
    let mut named = parameters
        .0
        .iter()
        .map(|(name, value)| (name.as_str(), value.as_str()));
    if ENROLLING.contains(&spec.name) && named.any(is_listed) {
        return Err(ServiceError::conflict(
            "the programme's list says who is in a round's test; import the list again, or change the person's group",
        ));
    }
    Ok(())
}

pub(super) async fn correct(
    service: &Service,
    caller: &Caller,
    id: CandidateId,
    asked: Correction,
) -> Result<Corrected, ServiceError> {
    let (programme, old, new) = service.centre.read(|state| {
        let found = Reader::new(caller).member(state, id);
        let (programme, old) = found.ok_or(Rejection::UnknownCandidate(id))?;
        if let Some(name) = &asked.exam {
            lookup::own_exam_in(state, caller, name)?;
        }
        Ok::<_, ServiceError>((programme, old.clone(), changed(state, programme, old, &asked)?))
    })?;
    if caller.trainer().is_some() && (&old.name, &old.group) != (&new.name, &new.group) {
        return Err(ServiceError::forbidden(
            "a trainer changes only extra time; ask one of the programme's managers",
        ));
    }
    let change = ListCommand::Change(programme, id, Box::new(new.clone()));
    let stamped = Stamped {
        at: service.now(),
        by: caller.audit_name(),
        command: Command::Subject(SubjectCommand::ProgrammeLists(change)),
    };
    let (acting, tests, changes) = service.centre.read(|state| {
        state.would_await_approval(&stamped)?;
        let changes = (
            state.examiner_name(programme).to_owned(),
            changes(state, &old, &new),
        );
        let acting = lookup::acting_programme(state, programme);
        Ok::<_, ServiceError>((acting, open_tests(state, programme, id, &new), changes))
    })?;
    let (checked, entries) = check(service, id, tests, None).await?;
    if !asked.dry_run {
        if old != new {
            service.propose(caller, stamped.command).await?;
            let is_applied = |state: &State| (state.member(programme, id) == Some(&new)).then_some(());
            service.wait_until_applied(is_applied).await?;
        }
        // The rounds' task leaves somebody who has begun alone, and extra time must reach them at once.
        for (exam, entry) in entries {
            register(service, acting.as_ref().unwrap_or(caller), exam, vec![entry]).await?;
        }
    }
    Ok(Corrected {
        changes: vec![changes],
        concerned: checked.concerned,
        warnings: warnings(&old, &new),
        outdates_card: false,
    })
}

fn changed(
    state: &State,
    programme: ExaminerId,
    old: &Member,
    asked: &Correction,
) -> Result<Member, ServiceError> {
    let (mut new, mut rest) = (old.clone(), asked.patch.clone());
    if let Some(name) = rest.name.take() {
        new.name = name.split_whitespace().collect::<Vec<_>>().join(" ");
    }
    if let Some(&[district]) = rest.preferences.take_if(|all| all.len() == 1).as_deref() {
        new.group.district = district;
    }
    let share = rest.extra_permille.take().map(|share| match share {
        0 => ExtraTime::None,
        share => ExtraTime::Permille(share),
    });
    new.extra_time = extra_time(asked)?.or(share).unwrap_or(old.extra_time);
    if rest != Patch::default() || asked.access_code.is_some() {
        return Err(ServiceError::bad_request(
            "a programme's list has only a name, a district, a trainer, a batch and extra time; change those, and renew a slip separately",
        ));
    }
    if let Some(batch) = &asked.listed.batch {
        batch.trim().clone_into(&mut new.group.batch);
    }
    if let Some(name) = asked.listed.trainer.as_deref().map(str::trim) {
        let is_named = |one: &ExaminerId| fold(state.examiner_name(*one)) == fold(name);
        new.group.trainer = state.trainers(programme).find(is_named);
        if new.group.trainer.is_none() && !name.is_empty() {
            return Err(ServiceError::not_found(format!(
                "the programme has no trainer {}; give one of its trainers, or import a list that names the new one",
                name.escape_debug()
            )));
        }
    }
    if old.is_removed && new != *old {
        return Err(ServiceError::conflict(
            "this person is no longer on the programme's list; import a list that names them",
        ));
    }
    Ok(new)
}

/// Returns the person's tests that are not closed and lack their name or extra time, each with what mends that.
fn open_tests(state: &State, programme: ExaminerId, id: CandidateId, new: &Member) -> Vec<(Exam, Patch)> {
    let differing = |exam: &ExamId| {
        let round = state.round(programme, state.round_test(*exam)?.round)?;
        let row = state.registered(*exam, id).filter(|row| row.removed.is_none())?;
        let patch = Patch {
            name: Some(new.name.clone()),
            extra_permille: Some(new.extra_time.permille(round.duration_ms)),
            ..Patch::default()
        };
        let differs = !round.is_cancelled && patch.apply(&row.registration) != row.registration;
        differs.then_some((state.exam(*exam)?.clone(), patch))
    };
    let all = state.exams_of(id).iter();
    let open = all.filter(|exam| state.editions(**exam).next().is_none());
    open.filter_map(differing).collect()
}

fn changes(state: &State, old: &Member, new: &Member) -> Vec<FieldChange> {
    let fields = |one: &Member| {
        let trainer = one.group.trainer.map_or("", |id| state.examiner_name(id));
        [
            ("name", one.name.clone()),
            ("district", query::district_name(state, one.group.district)),
            ("trainer", trainer.to_owned()),
            ("batch", one.group.batch.clone()),
            ("extra time", one.extra_time.to_string()),
        ]
    };
    let pairs = fields(old).into_iter().zip(fields(new));
    let differing = pairs.filter(|(old, new)| old != new);
    let change = |((field, old), (_, new)): ((&str, _), (&str, _))| FieldChange {
        field: field.into(),
        old,
        new,
    };
    differing.map(change).collect()
}

fn warnings(old: &Member, new: &Member) -> Vec<String> {
    let all = [
        (
            old.group != new.group,
            "they move in the planned rounds, and stay in a test that has opened",
        ),
        (old.name != new.name, "closed tests keep the name that they had"),
        (
            old != new,
            "the next import of the list replaces this change, unless the list's file is mended too",
        ),
    ];
    let own = all.into_iter().filter(|(applies, _)| *applies);
    own.map(|(_, what)| what.to_owned()).collect()
}
