//! The marks that a test shows without its key. They are stored as they were shown, as gzipped JSON, so that a portal
//! never gets marks that nobody has decided to show. Everything here blocks the thread.

use std::io::Write;

use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use ops_api::publish::results::{ExamResult, SectionResult};
use portal_format::marks::{self, Head, OwnMarks, Rank, SectionMarks};
use protocol::exam::ExamId;
use state::shown_marks::MarksOnly;

use super::view::View;
use crate::{Service, ServiceError};

/// Returns each candidate's marks in `view`, with their ranks.
pub(super) fn marks_in(view: &View) -> Vec<OwnMarks> {
    let lines: Vec<_> = (0..view.results.rows.len())
        .map(|place| view.line(place))
        .collect();
    let among = lines.iter().filter(|line| line.rank.is_some()).count() as u32;
    let section = |SectionResult { name, marks, missed }| SectionMarks { name, marks, missed };
    let own = |line: ExamResult| OwnMarks {
        candidate: line.candidate,
        name: line.name,
        roll: line.roll,
        medium: line.medium,
        status: line.status,
        reason: if line.marks.is_some() {
            String::new()
        } else {
            line.remark
        },
        marks: line.marks,
        needed: line.needed,
        sections: line.sections.into_iter().map(section).collect(),
        rank: line.rank.zip(line.percentile).map(|(place, percentile)| Rank {
            place,
            among,
            percentile,
        }),
    };
    lines.into_iter().map(own).collect()
}

pub(super) fn pack(all: &[OwnMarks]) -> Result<Vec<u8>, ServiceError> {
    let mut packer = GzEncoder::new(Vec::new(), Compression::default());
    serde_json::to_writer(&mut packer, all).map_err(ServiceError::fault)?;
    packer.finish().map_err(ServiceError::fault)
}

pub(super) fn unpack(shown: &MarksOnly) -> Result<Vec<OwnMarks>, ServiceError> {
    let json = std::io::BufReader::new(GzDecoder::new(shown.packed.as_slice()));
    serde_json::from_reader(json).map_err(ServiceError::fault)
}

/// Writes the portals' marks file of the test called `name`.
pub(crate) fn write_marks_file(service: &Service, name: &str, out: impl Write) -> Result<(), ServiceError> {
    let exam = ExamId::of(name);
    let found = service.centre.read(|state| {
        let shown = state.marks_only(exam).cloned();
        let head = Head {
            title: state.exam(exam)?.settings.title.clone(),
            shows_rank: state.test(exam)?.options.shows_rank,
            shown_at: shown.as_ref().map(|one| one.at),
        };
        Some((state.test_revision(exam)?, head, shown))
    });
    let (revision, head, shown) =
        found.ok_or_else(|| ServiceError::not_found(format!("the portals show no test {name}")))?;
    let all = shown.as_ref().map(unpack).transpose()?.unwrap_or_default();
    let (centre, board) = (service.cluster_key.portal_key(), service.cluster_key.board_key());
    marks::write(out, (name, revision.0), (&centre, &board), (&head, all)).map_err(ServiceError::fault)
}
