//! A candidate's changes of details, answer sheets, orders, results and objections in one exam.

use ops_api::{
    prepare::candidate_data::{ExamData, OwnOrder, PublicationData},
    publish::{
        objections::{ListObjections, OBJECTIONS_PER_PAGE, ObjectionRow},
        results::{ExplainResult, Explanation},
    },
};
use protocol::{exam::ExamId, ids::CandidateId};
use serde_json::json;
use state::State;

use super::CandidateExport;
use crate::{ServiceError, access::running_rounds, blocking, query::district_name};

impl CandidateExport {
    pub(super) async fn exam(&mut self, name: &str) -> Result<ExamData, ServiceError> {
        let (service, exam, id) = (self.service.clone(), ExamId::of(name), self.id);
        let read = blocking::run(move || {
            let orders = crate::publish::results::orders_of_candidate(&service, exam, id)?;
            service
                .centre
                .read(|state| stored(state, exam, id, orders))
                .map_err(ServiceError::fault)
        });
        let mut data = read.await??;
        let now = self.service.now();
        if self
            .service
            .centre
            .read(|state| running_rounds::includes(state, exam, now))
        {
            data.sheets.clear();
            self.left_out.push(format!(
                "The answer sheet and the result in test {name} are sealed until its round is over. Export again afterwards."
            ));
        }
        if data.sheets.is_empty() {
            return Ok(data);
        }
        data.result = self.result(name, None).await?;
        let published: Vec<_> = self.service.centre.read(|state| {
            let all = state.publications(exam);
            all.map(|one| (one.value.number, one.value.stage)).collect()
        });
        for (number, stage) in published {
            let result = if stage.has_results() {
                self.result(name, Some(number)).await?
            } else {
                None
            };
            let objections = self.objections(name, number).await?;
            data.publications.push(PublicationData {
                number,
                result,
                objections,
            });
        }
        Ok(data)
    }

    async fn result(
        &mut self,
        exam: &str,
        publication: Option<u32>,
    ) -> Result<Option<Explanation>, ServiceError> {
        let request = ExplainResult {
            exam: exam.to_owned(),
            candidate: self.id,
            publication,
        };
        let reply = self.ask(request).await;
        let part = match publication {
            Some(number) => format!("The result in publication {number} of exam {exam}"),
            None => format!("The present result in exam {exam}"),
        };
        self.unless_refused(&part, reply)
    }

    async fn objections(&self, exam: &str, number: u32) -> Result<Vec<ObjectionRow>, ServiceError> {
        let mut all = Vec::new();
        loop {
            let request = ListObjections {
                exam: exam.to_owned(),
                number,
                candidate: Some(self.id),
                personal: None,
                skip: Some(all.len() as u32),
                limit: None,
            };
            let page = self.ask(request).await?.rows;
            let is_last = page.len() < OBJECTIONS_PER_PAGE;
            all.extend(page);
            if is_last {
                return Ok(all);
            }
        }
    }
}

/// Reads the parts of the export that need no computation. A signed sheet contains only attempts of closed sittings, so
/// its answers are sealed only while its round runs.
fn stored(
    state: &State,
    exam: ExamId,
    id: CandidateId,
    orders: Vec<OwnOrder>,
) -> Result<ExamData, serde_json::Error> {
    let mut sheets = Vec::new();
    for (edition, _) in (1..)
        .zip(state.editions(exam))
        .filter(|(_, row)| row.signature().is_some())
    {
        if let Some(one) = state.sheet_in(exam, edition, id) {
            sheets.push(json!({ "edition": edition, "sheet": one.sheet()?, "identity": one.identity()? }));
        }
    }
    let former_seats = state.former_places(exam, id).iter().map(|(until, place)| {
        let district = district_name(state, place.district);
        (
            until.0,
            format!("{district}, {}, seat {}", place.seat.hall, place.seat.label),
        )
    });
    let differences = state
        .differences(exam)
        .filter(|one| one.candidate == Some(id))
        .cloned();
    let row = state.list_row(exam, id).cloned().unwrap_or_default();
    let own_id = (!row.id.is_empty()).then(|| ("ID".to_owned(), row.id.clone()));
    Ok(ExamData {
        listed: own_id.into_iter().chain(row.columns).collect(),
        exam: state.exam(exam).map_or_default(|one| one.name.clone()),
        corrections: serde_json::to_value(state.corrections(exam, id))?,
        former_seats: former_seats.collect(),
        differences: differences.map(serde_json::to_value).collect::<Result<_, _>>()?,
        sheets,
        orders,
        result: None,
        publications: Vec::new(),
    })
}
