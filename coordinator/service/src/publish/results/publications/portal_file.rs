//! Writes a publication in the form that portals receive: with its papers, and a record for each candidate.

use std::{collections::BTreeSet, io::Write};

use portal_format::{PortalKeys, publication::Source};
use protocol::{exam::ExamId, ids::CandidateId};
use results::Status;

use crate::{
    Service, ServiceError, lookup,
    prepare::papers::publish,
    publish::results::{stored, view::View},
};

/// Writes the portal file of an exam's publication to `out`. Blocks the thread.
pub(crate) fn write_portal_file(
    service: &Service,
    (exam, number): (ExamId, u32),
    keys: &PortalKeys,
    out: impl Write,
) -> Result<(), ServiceError> {
    let row = stored::row(service, exam, number)?;
    let publication = stored::read(service, exam, &row)?;
    let is_test = service.centre.read(|state| state.test(exam).is_some());
    // A test gives no certificate.
    let certified = if row.stage.is_final() && !is_test {
        ever_qualified(service, exam, number)?
    } else {
        BTreeSet::new()
    };
    let tree = stored::tree(service, exam, &row, &publication)?;
    let view = View::published(service, exam, &publication)?;
    let papers = publication.manifest.papers.keys();
    let papers = papers.map(|name| publish::opened(service, lookup::paper_ref(name)?));
    let order_secrets = service.centre.read(|state| {
        let sittings = publication.inputs.decisions.sittings.keys();
        sittings
            .filter_map(|id| Some((*id, state.sitting(*id)?.order_secret)))
            .collect()
    });
    let lines = |id| {
        let stored = service.centre.read(|state| view.sheets.stored(state, id))?;
        Some(<[_; 2]>::from(stored.lines()).map(|line| String::from_utf8_lossy(line).into_owned()))
    };
    let source = Source {
        publication: &publication,
        tree: &tree,
        table: &view.sheets.table,
        results: &view.results,
        districts: &view.sheets.manifest().districts,
        papers: &papers.collect::<Result<Vec<_>, _>>()?,
        order_secrets: &order_secrets,
        certified: &certified,
        lines: &lines,
    };
    let (centre, board) = (service.cluster_key.portal_key(), service.cluster_key.board_key());
    portal_format::publication::write(out, &source, (&centre, keys, &board)).map_err(ServiceError::fault)
}

/// Returns everybody whom a final or revised result up to publication `up_to` declared qualified. Any of them may have
/// printed a certificate.
fn ever_qualified(
    service: &Service,
    exam: ExamId,
    up_to: u32,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let mut all = BTreeSet::new();
    for number in 1..=up_to {
        if stored::row(service, exam, number)?.stage.is_final() {
            let view = View::of(service, exam, Some(number))?;
            all.extend(view.with_status(Status::Qualified));
        }
    }
    Ok(all)
}
