//! Exports all the data that the centre stores about one person. It calls the operations that show each part, so it
//! never reveals what they keep sealed.

mod exam;
mod sitting;

use ops_api::prepare::candidate_data::{AuditMention, CandidateData, ExportCandidate};
use protocol::{audit::AuditEntry, ids::CandidateId};
use state::Rejection;

use super::person;
use crate::prepare::reader::Reader;
use crate::{Caller, ErrorKind, Handler, Service, ServiceError, access::audit};

const ALWAYS_LEFT_OUT: [&str; 4] = [
    "The access code is kept only as a hash.",
    "A photo is kept only on the exam servers.",
    "Files that were attached to objections are kept separately, on the portal and on the main server.",
    "Answers that the candidate changed again are kept only in the exam servers' logs, of which the main server has copies.",
];

struct CandidateExport {
    service: Service,
    caller: Caller,
    id: CandidateId,
    left_out: Vec<String>,
}

impl Handler for ExportCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, now) = (self.candidate, service.now());
        let record = service
            .centre
            .read(|state| super::record(state, id, &Reader::new(&caller), now));
        let mut record = record.ok_or(Rejection::UnknownCandidate(id))?;
        record.person = service.centre.read(|state| person::on_list(&service, state, id));
        let mut entries = audit::about_candidate(&service, id).await?;
        let mut export = CandidateExport {
            service,
            caller,
            id,
            left_out: Vec::new(),
        };
        let (mut sittings, mut exams) = (Vec::new(), Vec::new());
        let roster_name = export
            .service
            .centre
            .read(|state| Some(state.entrant(None, id)?.name.to_owned()));
        for listed in std::mem::take(&mut record.exams) {
            // A later roster can give a candidate number to somebody else, so skip a sitting that has another name for
            // it. An exam's numbers are never reassigned.
            if listed.exam.is_none() && Some(&listed.name) != roster_name.as_ref() {
                export.left_out.push(format!(
                    "In sitting {} this number has another name, and may have been somebody else's. It is left out with the audit log up to its end.", listed.sitting
                ));
                entries.retain(|entry| entry.at.0 > listed.closes);
                continue;
            }
            let (day, data) = export.sitting(listed.sitting).await?;
            record.exams.extend(day);
            sittings.push(data);
        }
        for registration in &record.registrations {
            exams.push(export.exam(&registration.exam).await?);
        }
        export.left_out.extend(ALWAYS_LEFT_OUT.map(String::from));
        Ok(CandidateData {
            at: now.0,
            left_out: export.left_out,
            record,
            sittings,
            exams,
            audit: entries.into_iter().map(mention).collect(),
        })
    }
}

impl CandidateExport {
    /// Runs another operation without a permission check or audit entry of its own. Everybody who may export must also
    /// be permitted to run it.
    async fn ask<O: Handler>(&self, request: O) -> Result<O::Output, ServiceError> {
        request.run(self.service.clone(), self.caller.clone()).await
    }

    /// Records a refusal of one part as a line in `left_out`. Any other error fails the whole export, so that an
    /// incomplete export never looks complete.
    fn unless_refused<T>(
        &mut self,
        part: &str,
        reply: Result<T, ServiceError>,
    ) -> Result<Option<T>, ServiceError> {
        match reply {
            Err(error)
                if matches!(
                    error.kind,
                    ErrorKind::Forbidden | ErrorKind::Conflict | ErrorKind::NotFound
                ) =>
            {
                self.left_out.push(format!("{part}: {}.", error.message));
                Ok(None)
            }
            other => other.map(Some),
        }
    }
}

fn mention(entry: AuditEntry) -> AuditMention {
    AuditMention {
        at: entry.at.0,
        by: entry.by,
        operation: entry.operation,
        outcome: entry.outcome,
        reason: entry.reason,
        changes: entry.changes,
    }
}
