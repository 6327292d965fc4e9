//! Finds the stored answers of a closed test that its answer sheets leave out. Everything here blocks the thread.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use exams::{edition::Basis, sheet::SheetAttempt};
use protocol::{
    earlier_code,
    hash::Hash,
    ids::{CandidateId, SittingId},
    merge::{LatePolicy, MergedAttempt},
    record::SubmittedBy,
    time::Instant,
};
use state::irregularities::{Kind, is_material};

use crate::{Service, ServiceError, publish::results::sheets::Sheets};

pub(in crate::publish::results) type AllLeftOut = BTreeMap<(SittingId, CandidateId), LeftOut>;

/// An attempt that would have other answers if every stored record counted.
pub(in crate::publish::results) struct LeftOut {
    /// The hash of those answers.
    pub(in crate::publish::results) hash: Hash,
    /// The number of questions whose answers differ from the sheet's.
    pub(in crate::publish::results) answers: usize,
    /// When an exam server took the attempt's last answer.
    pub(in crate::publish::results) last: Option<Instant>,
    /// Whether its sheet has no name. Up to 0.8.0, a closing wrote such a sheet for somebody whom the list lacked.
    pub(in crate::publish::results) is_nameless: bool,
    pub(in crate::publish::results) handed_in_by: Option<SubmittedBy>,
    /// Whether some answers came under an access code that was replaced.
    pub(in crate::publish::results) has_earlier_code: bool,
}

pub(in crate::publish::results) fn of(
    service: &Service,
    sheets: &Sheets,
) -> Result<Arc<AllLeftOut>, ServiceError> {
    let closed = &sheets.manifest().sittings;
    let (with_arrivals, arrivals): (BTreeSet<_>, Vec<_>) = service.centre.read(|state| {
        let all = state.irregularities();
        let own = all.filter(|one| one.kind == Kind::AfterClosing && closed.contains_key(&one.sitting));
        own.map(|one| (one.sitting, one.id())).unzip()
    });
    let key = (sheets.exam, sheets.editions.len(), arrivals);
    service.result_caches.left_out.get(key, || {
        let mut found = AllLeftOut::new();
        let mut doubtful = doubtful_on_sheets(sheets);
        for &sitting in closed.keys() {
            let mut who = doubtful.remove(&sitting).unwrap_or_default();
            service.centre.read(|state| {
                let original = state.original_of(sitting).map_or(sitting, |one| one.id);
                who.extend(
                    state
                        .begun_in(original)
                        .filter(|id| sheets.table.place_of(*id).is_none()),
                );
            });
            let editions = sheets.editions.iter().map(|one| &one.manifest.edition);
            if let Some(basis) = Basis::new(sitting, editions).filter(|_| with_arrivals.contains(&sitting)) {
                service.sheets().visit_later(sitting, &basis, |_, _, record| {
                    who.extend(is_material(record).then_some(record.attempt.candidate));
                })?;
            }
            if !who.is_empty() {
                found.extend(compare(service, sheets, sitting, who)?);
            }
        }
        Ok(found)
    })
}

/// Returns, for each sitting, the candidates whose sheets may leave late answers out or have no name.
fn doubtful_on_sheets(sheets: &Sheets) -> BTreeMap<SittingId, BTreeSet<CandidateId>> {
    let mut all = BTreeMap::<_, BTreeSet<_>>::new();
    for (entry, person) in sheets.table.entries().iter().zip(&sheets.names) {
        for attempt in &entry.attempts {
            if person.name.is_empty() || attempt.may_lack_late_answers {
                all.entry(attempt.sitting).or_default().insert(entry.candidate);
            }
        }
    }
    all
}

fn compare(
    service: &Service,
    sheets: &Sheets,
    sitting: SittingId,
    who: BTreeSet<CandidateId>,
) -> Result<AllLeftOut, ServiceError> {
    let (loaded, mut found) = (service.centre.load_blocking(sitting)?, AllLeftOut::new());
    for (id, recorded) in service
        .sheets()
        .recorded_attempts(&loaded, who, |_| LatePolicy::CountLate)?
    {
        let Some(recorded) = recorded else {
            continue;
        };
        let (by, recorded) = (
            recorded.receipt.as_ref().map(|receipt| receipt.by),
            recorded.answers(),
        );
        let place = sheets.table.place_of(id);
        let is_nameless = place.is_some_and(|place| sheets.names[place].name.is_empty());
        let sheet = place
            .filter(|_| !is_nameless)
            .map(|_| sheets.sheet(service, id))
            .transpose()?;
        let counted = sheet.and_then(|sheet| sheet.attempt(sitting).map(SheetAttempt::answers));
        if counted.as_ref() == Some(&recorded) {
            continue;
        }
        let counted = counted.unwrap_or_default();
        let items: BTreeSet<_> = recorded.keys().chain(counted.keys()).collect();
        let one = LeftOut {
            hash: Hash::blake3(&serde_json::to_vec(&recorded).map_err(ServiceError::fault)?),
            answers: items
                .into_iter()
                .filter(|item| recorded.get(item) != counted.get(item))
                .count(),
            last: loaded.read(|_, attempts| last_answer(&attempts.get(id)?)),
            is_nameless,
            handed_in_by: by,
            has_earlier_code: loaded.read(|_, attempts| {
                attempts
                    .get(id)
                    .is_some_and(|one| earlier_code::has_answers(&one))
            }),
        };
        found.insert((sitting, id), one);
    }
    Ok(found)
}

fn last_answer(attempt: &MergedAttempt) -> Option<Instant> {
    let registers = attempt.items.values().flat_map(|item| &item.latest);
    registers.flat_map(|one| &one.versions).map(|one| one.at).max()
}
