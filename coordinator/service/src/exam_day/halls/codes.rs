//! Replaces a hall's sign-in code for one day, and returns the new printable hall sheets that carry it.

use exams::fold;
use ops_api::exam_day::halls::{HallSheets, NewHallCode, ReplaceHallCode};
use protocol::{
    hall::{GENERATIONS_AHEAD, Hall},
    site::Site,
};
use state::{Command, SubjectCommand, hall_codes::HallCodeCommand};

use super::sheets;
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    exam_day::days::parse_day,
    machines::{districts, heartbeats},
    query::current_candidates,
};

impl Handler for ReplaceHallCode {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let NewHallCode { hall, day, reason } = self.body;
        let (district, now) = (districts::find(&service, &self.district)?, service.now());
        let day = day.as_deref().map_or(Ok(service.zone().day(now)), parse_day)?;
        let worker = service.clone();
        let mut halls = blocking::run(move || {
            let ids = worker.centre.read(|state| current_candidates(state, now));
            sheets::halls(&worker, &ids, |one| {
                one.district == district && one.group.exam().is_some()
            })
        })
        .await?;
        let hall = find(&halls.keys().map(|(_, hall)| hall).collect::<Vec<_>>(), &hall)?;
        halls.retain(|(_, other), _| *other == hall);
        let id = hall.id();
        let generation = service
            .centre
            .read(|state| state.hall_code_generation(district, id, day))
            .saturating_add(1);
        let command = HallCodeCommand::Replace {
            district,
            hall,
            day,
            generation,
            reason: reason.trim().to_owned(),
        };
        service
            .propose(&caller, Command::Subject(SubjectCommand::HallCodes(command)))
            .await?;
        service
            .wait_until_applied(|state| {
                (state.hall_code_generation(district, id, day) >= generation).then_some(())
            })
            .await?;
        let (sites, sheets): (Vec<Site>, _) =
            sheets::sheets(&service, &halls, Some(day))?.into_iter().unzip();
        Ok(HallSheets {
            sheets,
            warnings: Vec::from_iter(cut_off(&service, &sites, generation).await),
        })
    }
}

/// Finds the hall called `wanted`. It first matches venue and hall together, as a hall sheet prints them, and then the
/// hall's name alone.
fn find(halls: &[&Hall], wanted: &str) -> Result<Hall, ServiceError> {
    let folded = fold(wanted);
    let named = |is_named: &dyn Fn(&Hall) -> bool| {
        halls
            .iter()
            .copied()
            .filter(|hall| is_named(hall))
            .collect::<Vec<_>>()
    };
    let tries = [
        named(&|hall| hall.to_string() == wanted.trim()),
        named(&|hall| fold(&hall.to_string()) == folded),
        named(&|hall| !folded.is_empty() && fold(&hall.name) == folded),
    ];
    match tries.iter().find(|found| !found.is_empty()).map(Vec::as_slice) {
        Some([only]) => Ok((*only).clone()),
        Some([first, ..]) => Err(ServiceError::bad_request(format!(
            "several halls are called `{wanted}`; name one as its sheet does, such as `{first}`"
        ))),
        Some([]) | None => Err(ServiceError::not_found(format!(
            "nobody of this district sits in a hall `{wanted}`; name it as its sheet does"
        ))),
    }
}

/// Returns a warning with instructions if a node of `sites` is offline, and so cannot learn of the new code.
pub(super) async fn cut_off(service: &Service, sites: &[Site], generation: u32) -> Option<String> {
    let (sessions, now) = (heartbeats::all_sessions(service).await, service.now());
    service.centre.read(|state| {
        let mut joined = sites
            .iter()
            .flat_map(|site| state.nodes_at(*site))
            .filter(|(_, row)| row.contact.is_some());
        joined
            .find(|(id, _)| {
                !sessions
                    .get(id)
                    .is_some_and(|heard| heartbeats::is_connected(heard, now))
            })
            .map(drop)
    })?;
    let mut text = "a server of this hall has no line, so the old code works there until somebody signs in with the new one: \
        telephone the hall now"
        .to_owned();
    if generation > GENERATIONS_AHEAD {
        text += ". If the hall has used none of the last three new codes, this one needs the line or a bundle first";
    }
    Some(text)
}
