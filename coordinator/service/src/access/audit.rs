//! Reads the audit log in small pages, so that the state's lock never delays applying Raft entries for long.

use ops_api::{
    Download, Paging,
    access::audit::{ExportAudit, ListAudit},
    download::NDJSON,
};
use protocol::{audit::AuditEntry, ids::CandidateId};

use crate::{APPLIED_WITHIN, Caller, Handler, Service, ServiceError, blocking};

const AT_ONCE: u64 = 500;
const LISTED: u16 = 50;
const LISTED_MAX: usize = 1_000;

impl Handler for ListAudit {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let limit = self.limit.unwrap_or(LISTED);
        let paging = Paging::new(None, Some(limit.into()), LISTED_MAX)?;
        let last = length(&service)
            .await?
            .min(self.before.map_or(u64::MAX, |before| before.saturating_sub(1)));
        blocking::run(move || {
            let newest_first = pages(service, last).rev().flat_map(|page| page.into_iter().rev());
            let mut found: Vec<_> = paging
                .rows(newest_first.filter(|entry| is_wanted(&self, entry)))
                .collect();
            found.reverse();
            found
        })
        .await
    }
}

impl Handler for ExportAudit {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let last = length(&service).await?;
        let chunks = pages(service, last).map(|page| {
            let mut lines = Vec::new();
            for entry in page {
                serde_json::to_writer(&mut lines, &entry)?;
                lines.push(b'\n');
            }
            Ok(lines)
        });
        Ok(Download::new(NDJSON, chunks))
    }
}

/// Returns the audit entries that name the candidate, without their changes to anybody else. Entries are stored as
/// text, so this is a text search.
pub(crate) async fn about_candidate(
    service: &Service,
    id: CandidateId,
) -> Result<Vec<AuditEntry>, ServiceError> {
    let (all, words) = (
        pages(service.clone(), length(service).await?),
        format!("candidate {id}"),
    );
    let own = all.flatten().filter_map(move |mut entry| {
        entry.changes.retain(|change| mentions(&change.field, &words));
        (!entry.changes.is_empty() || mentions(&entry.subject, &words)).then_some(entry)
    });
    blocking::run(move || own.collect()).await
}

/// Returns the number of the last audit entry. Fails unless this coordinator is up to date, because a lagging one would
/// seem to have lost entries.
async fn length(service: &Service) -> Result<u64, ServiceError> {
    if !service.centre.is_up_to_date(APPLIED_WITHIN).await {
        return Err(ServiceError::unavailable(
            "this machine of the main server cannot tell whether it has the whole audit log; try again",
        ));
    }
    Ok(service
        .centre
        .read(|state| state.audit_from(1).next_back().map_or(0, |last| last.number)))
}

/// Iterates over the audit entries numbered 1 to `last`, taking the state's lock once for each page.
fn pages(service: Service, last: u64) -> impl DoubleEndedIterator<Item = Vec<AuditEntry>> {
    (0..last.div_ceil(AT_ONCE)).map(move |page| {
        let end = last.min((page + 1) * AT_ONCE);
        service.centre.read(|state| {
            state
                .audit_from(page * AT_ONCE + 1)
                .take_while(|entry| entry.number <= end)
                .cloned()
                .collect()
        })
    })
}

fn is_wanted(query: &ListAudit, entry: &AuditEntry) -> bool {
    let changes = entry
        .changes
        .iter()
        .flat_map(|change| [&*change.field, &change.old, &change.new]);
    let mut texts = [
        &entry.operation,
        &entry.subject,
        entry.outcome.name(),
        &entry.reason,
    ]
    .into_iter()
    .chain(changes);
    query.since.is_none_or(|since| entry.at.0.unsigned_abs() >= since)
        && query.by.as_ref().is_none_or(|by| mentions(&entry.by, by))
        && query
            .find
            .as_ref()
            .is_none_or(|words| texts.any(|text| mentions(text, words)))
}

/// Returns whether `text` contains `words`, ignoring case. A trailing number must match in full: `sitting 1` does not
/// match `sitting 12`.
fn mentions(text: &str, words: &str) -> bool {
    let (text, words) = (text.to_lowercase(), words.trim().to_lowercase());
    let is_digit = |sign: char| sign.is_ascii_digit();
    text.match_indices(&words)
        .any(|(at, _)| !(words.ends_with(is_digit) && text[at + words.len()..].starts_with(is_digit)))
}
