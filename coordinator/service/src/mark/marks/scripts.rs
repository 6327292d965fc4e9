//! Exports an item's scripts as a CSV file for one marker to fill in. They are ordered by script id, which reveals
//! nothing about the candidates.

use ops_api::mark::marks::ExportScripts;
use protocol::{ids::CandidateId, response::Response};
use state::{GivenMark, MarkerRole, bounds::NAME_BYTES_MAX};

use super::{by_hand, is_open_to, known_as, not_by_hand, revision};
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::known_sitting,
    mark::scripts::{self, ByHand, Script, Scripts},
    query::policy_of,
    verdicts,
};

/// The number of scripts that are read at once. Each response may have tens of kilobytes.
const SCRIPTS_AT_ONCE: usize = 50;

/// The first columns of the file. A moderator's file continues with the two markers' marks.
const HEADER: &str = "sitting,item,max,script,marks,response";
const MODERATOR: &str = ",first,second";
/// The last columns, which record for whom the file was exported and at which revision.
const ORIGIN: &str = ",marker,revision";

struct ScriptPages {
    service: Service,
    scripts: Scripts,
    rules: ByHand,
    request: ExportScripts,
}

/// Exports the scripts that this marker may mark, with any marks that they have already given.
impl Handler for ExportScripts {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        if caller.profile().is_some() {
            verdicts::require_exam_over(&service, [sitting].into()).await?;
        }
        let item = self.item;
        let scripts = by_hand(&service, sitting).await?;
        let rules = scripts
            .item(item)
            .ok_or_else(|| not_by_hand(sitting, item))?
            .clone();
        let marker = known_as(&service, sitting, item, &self.marker);
        // Refuse now, because the import would reject marks under so long a name.
        if marker.len() > NAME_BYTES_MAX {
            return Err(ServiceError::bad_request(format!(
                "the marker's name has {} bytes, at most {NAME_BYTES_MAX} are taken; use a shorter form of it",
                marker.len()
            )));
        }
        let pages = ScriptPages {
            service,
            scripts,
            rules,
            request: Self { marker, ..self },
        };
        let header = if pages.request.moderate {
            format!("{HEADER}{MODERATOR}{ORIGIN}\n")
        } else {
            format!("{HEADER}{ORIGIN}\n")
        };
        let (open, pages) = blocking::run(move || (pages.open(), pages)).await?;
        let rows = blocking::split(open, SCRIPTS_AT_ONCE).map(move |some| Ok(pages.page(&some)));
        Ok(blocking::table(header.into_bytes(), rows))
    }
}

impl ScriptPages {
    fn role(&self) -> MarkerRole {
        scripts::role(self.request.moderate)
    }

    fn open(&self) -> Vec<Script> {
        let mut scripts = self
            .scripts
            .of(self.request.item, policy_of(self.request.count_late));
        scripts.retain(|script| {
            self.service.centre.read(|state| {
                let held = state.script_marks(self.request.sitting, self.request.item, script.id);
                is_open_to(held, &self.request.marker, self.role(), &self.rules)
            })
        });
        scripts
    }

    fn page(&self, some: &[Script]) -> Vec<Vec<String>> {
        let candidates: Vec<CandidateId> = some.iter().map(|script| script.candidate).collect();
        let policy = policy_of(self.request.count_late);
        let read = self.scripts.read(&candidates, self.request.item, policy);
        // Skip responses that have changed since the list was made. A changed response is a different script.
        let still = read.iter().filter(|(script, _)| some.contains(script));
        still
            .map(|(script, response)| self.row(script, response))
            .collect()
    }

    fn row(&self, script: &Script, response: &Response) -> Vec<String> {
        let (marker, role) = (&self.request.marker, self.role());
        let (held, revision) = self.service.centre.read(|state| {
            let held = state
                .script_marks(self.request.sitting, self.request.item, script.id)
                .cloned();
            let revision = revision(
                state,
                (self.request.sitting, self.request.item, script.id),
                marker,
                role,
            );
            (held.unwrap_or_default(), revision)
        });
        let scaled = |given: &GivenMark| self.rules.shown(self.rules.mark(given));
        let mut row = vec![
            self.request.sitting.to_string(),
            self.request.item.to_string(),
            self.rules.max.to_string(),
            script.id.to_string(),
            held.by(marker, role).map_or_default(scaled),
            shown(response),
        ];
        if self.request.moderate {
            let mut two: Vec<String> = held.markers().into_iter().map(scaled).collect();
            two.resize(state::MARKERS, String::new());
            row.append(&mut two);
        }
        row.extend([marker.clone(), revision.to_string()]);
        row
    }
}

pub(super) fn shown(response: &Response) -> String {
    match response {
        Response::Text(text) => text.clone(),
        other => other.canonical(),
    }
}
