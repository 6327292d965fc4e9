//! Writes a portal's file of a publication. It keeps only one record at a time in memory, plus the index.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::Write,
};

use exams::{
    Hold,
    tlog::{BoardKey, Tree},
};
use flate2::{Compression, write::GzEncoder};
use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId, SittingId},
    paper::Paper,
};
use results::{Order, Results, Status, Table, publication::Publication, summary::Summary};

use super::{
    CERTIFICATES, HEAD, Head, KEYS, OwnHold, OwnOrder, PassMark, RECORDS, Record, SittingOrder, context,
    paper_section,
};
use crate::{
    CentreKey, Error, ExamFile, FileName, PortalKeys, certificate::CertificateId, signed_file::Writer, table,
    tree,
};

/// A publication, with all the data needed to write its portal file.
pub struct Source<'a> {
    /// The publication as two officers approved it.
    pub publication: &'a Publication,
    pub tree: &'a Tree,
    /// The answer sheets that the publication covers.
    pub table: &'a Table,
    /// The results computed from `table` and the publication's inputs.
    pub results: &'a Results,
    pub districts: &'a BTreeMap<DistrictId, String>,
    /// Every paper for which the publication has an answer key.
    pub papers: &'a [Paper],
    /// Each sitting's secret for the order of its questions.
    pub order_secrets: &'a BTreeMap<SittingId, Hash>,
    /// The candidates whom this or an earlier final result declares qualified. Empty unless the publication is the
    /// final result or a correction.
    pub certified: &'a BTreeSet<CandidateId>,
    /// Returns the stored JSON lines of a candidate's answer sheet and identity.
    pub lines: &'a dyn Fn(CandidateId) -> Option<[String; 2]>,
}

/// Writes the whole file. The same `source` always produces the same records.
pub fn write(
    out: impl Write,
    source: &Source<'_>,
    (centre, portal, board): (&CentreKey, &PortalKeys, &BoardKey),
) -> Result<(), Error> {
    let Publication { manifest, inputs, .. } = source.publication;
    let (exam, context) = (manifest.exam.as_str(), context(source.tree.root()));
    let mut writer = Writer::new(out);
    writer.json(HEAD, &source.head(board)?)?;
    writer.json(KEYS, &inputs.keys.iter().map(|one| &one.line).collect::<Vec<_>>())?;
    for paper in source.papers {
        let mut packer = GzEncoder::new(Vec::new(), Compression::best());
        packer.write_all(&serde_json::to_vec(paper).map_err(Error::damaged)?)?;
        writer.write(&packer.finish()?)?;
        writer.end_section(&paper_section(&paper.paper.to_string()));
    }
    tree::write(&mut writer, source.tree)?;

    let (entries, orders) = (source.table.entries(), inputs.decisions.standing_orders());
    let records = entries.iter().enumerate().map(|(place, entry)| {
        let record = source.record(place, &orders, centre)?;
        Ok((
            entry.candidate.0,
            centre
                .record_key(exam, entry.candidate)
                .seal_json(&context, &record)?,
        ))
    });
    table::write(&mut writer, RECORDS, records)?;

    // Sort by serial, so that a certificate's position in the file does not reveal whose it is.
    let places = source
        .certified
        .iter()
        .filter_map(|id| Some((*id, source.table.place_of(*id)?)));
    let mut certified: Vec<_> = places
        .map(|(id, place)| (CertificateId::new(centre, exam, id), place))
        .collect();
    certified.sort_by_key(|(id, _)| id.serial);
    let certificates = certified.iter().map(|(id, place)| {
        Ok((
            id.serial,
            id.key(portal)
                .seal_json(&context, &source.record(*place, &orders, centre)?)?,
        ))
    });
    table::write(&mut writer, CERTIFICATES, certificates)?;
    let name = FileName::Exam(exam.into(), ExamFile::Publication(manifest.heading.number));
    writer.finish(name, manifest.heading.at.0, board)
}

impl Source<'_> {
    fn has_results(&self) -> bool {
        self.publication.manifest.heading.stage.has_results()
    }

    fn head(&self, board: &BoardKey) -> Result<Head, Error> {
        let inputs = &self.publication.inputs;
        let summary = || Summary::new(self.table, self.results, inputs, self.districts);
        let summary = self.has_results().then(summary).unwrap_or_default();
        let sittings = inputs.decisions.sittings.iter().filter_map(|(id, facts)| {
            let (paper, order_secret) = (facts.paper.clone(), *self.order_secrets.get(id)?);
            Some((*id, SittingOrder { paper, order_secret }))
        });
        let pass_marks = summary.pass_marks.into_iter().map(|one| PassMark {
            group: one.group,
            pass: one.pass,
            max: one.max,
            needed: one.needed,
        });
        let rows = self
            .results
            .rows
            .iter()
            .filter(|row| self.has_results() && row.is_declared());
        let awarded = rows.filter(|row| row.awarded.is_some());
        Ok(Head {
            proof: self
                .publication
                .sign(self.tree, board)
                .map_err(Error::damaged)?
                .to_string(),
            sittings: sittings.collect(),
            districts: summary.districts,
            pass_marks: pass_marks.collect(),
            papers: summary.papers,
            shifts: super::shifts::for_the_public(summary.sittings),
            scale_fixed_by: summary.scale_fixed_by,
            qualified_by_award: awarded
                .map(|row| u32::from(row.qualifies_only_by_awards()))
                .reduce(|sum, one| sum + one),
        })
    }

    fn record(
        &self,
        place: usize,
        orders: &exams::StandingOrders<&Order>,
        centre: &CentreKey,
    ) -> Result<Record, Error> {
        let Publication { manifest, inputs, .. } = self.publication;
        let (entry, row) = (&self.table.entries()[place], &self.results.rows[place]);
        let id = entry.candidate;
        let [sheet, name] =
            (self.lines)(id).ok_or_else(|| Error::damaged(format!("candidate {id} has no sheet")))?;
        let is_declared = self.has_results() && row.is_declared();
        let attempt = inputs
            .decisions
            .counting(entry)
            .filter(|_| is_declared || !self.has_results());
        let order = orders.get(id).filter(|order| order.kind != Hold::Reinstate);
        let hold = matches!(row.status, Status::Withheld | Status::Disqualified).then(|| OwnHold {
            status: row.status,
            reason: order.map_or_default(|order| order.reason.clone()),
        });
        let reason = match &hold {
            Some(hold) if self.has_results() => Some(hold.reason.as_str()),
            None if row.status == Status::Cancelled => inputs.decisions.why_cancelled(entry),
            Some(_) | None => None,
        };
        let sections = row
            .score
            .iter()
            .filter(|_| is_declared)
            .flat_map(|score| &score.sections);
        let missed = sections.filter(|one| one.missed.is_some());
        Ok(Record {
            index: place as u64 + 1,
            leaf: String::from_utf8_lossy(&self.tree.leaves()[place + 1]).into_owned(),
            sheet,
            name,
            sitting: attempt.map(|one| one.sitting),
            marks: attempt.map_or_default(|one| inputs.marks_of(id, one.sitting).to_vec()),
            total: row
                .score
                .as_ref()
                .filter(|_| !self.has_results() && hold.is_none())
                .map(|score| score.marks),
            reason: reason.unwrap_or_default().to_owned(),
            hold: hold.filter(|_| !self.has_results()),
            orders: OwnOrder::all(&inputs.decisions, id),
            is_incomplete: inputs.decisions.incomplete.contains(&id),
            missed_sections: missed
                .map(|one| self.results.sections[usize::from(one.section)].clone())
                .collect(),
            certificate: self
                .certified
                .contains(&id)
                .then(|| CertificateId::new(centre, &manifest.exam, id)),
        })
    }
}
