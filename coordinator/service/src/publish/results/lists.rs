//! An exam's result as a summary, as a file, and as pages of the ranking.

use import::spreadsheet;
use ops_api::{
    Paging,
    publish::results::{
        EXTENDED_COLUMNS, ExamResult, ExportExamResults, FIRST_COLUMNS, LAST_COLUMNS, ListExamResults,
        RESULTS_PAGE, SummariseExam,
    },
};
use results::Status;

use super::{handler::on_exam, view::View};
use crate::{Caller, Handler, Service, ServiceError, blocking};

const ROWS_PER_CHUNK: usize = 2_000;

impl Handler for SummariseExam {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        on_exam(&service, &self.exam, move |service, exam| {
            View::listed(service, exam, self.publication)?.summary(service)
        })
        .await
    }
}

impl Handler for ListExamResults {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let status = self
            .status
            .as_deref()
            .filter(|text| !text.is_empty())
            .map(|text| {
                let found = Status::ALL.into_iter().find(|one| one.to_string() == text);
                found.ok_or_else(|| {
                    ServiceError::bad_request(format!(
                        "status: `{text}` is no status; write for example withheld"
                    ))
                })
            });
        let status = status.transpose()?;
        let paging = Paging::new(self.skip, self.limit, RESULTS_PAGE)?;
        on_exam(&service, &self.exam, move |service, exam| {
            let view = View::listed(service, exam, self.publication)?;
            let rows = view.results.rows.iter().enumerate();
            let wanted = rows.filter(|(_, row)| status.is_none_or(|status| row.status == status));
            let rank = |row: &results::Row| row.rank.filter(|_| row.is_declared()).unwrap_or(u32::MAX);
            let mut places: Vec<_> = wanted.map(|(place, row)| (rank(row), place)).collect();
            places.sort_unstable();
            Ok(paging.rows(places).map(|(_, place)| view.line(place)).collect())
        })
        .await
    }
}

impl Handler for ExportExamResults {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let view = on_exam(&service, &self.exam, move |service, exam| {
            View::listed(service, exam, self.publication)
        })
        .await?;
        // The extra columns are opt-in, because `parikshactl` 0.5 counts columns from the end.
        let extension: &[&str] = if self.extended == Some(true) {
            &EXTENDED_COLUMNS
        } else {
            &[]
        };
        let is_taken = |name: &str| {
            FIRST_COLUMNS
                .iter()
                .chain(&LAST_COLUMNS)
                .chain(extension)
                .any(|own| own.eq_ignore_ascii_case(name))
        };
        let sections = view.results.sections.iter();
        let sections = sections.map(|name| {
            if is_taken(name) {
                format!("section {name}")
            } else {
                name.clone()
            }
        });
        let header = FIRST_COLUMNS
            .map(String::from)
            .into_iter()
            .chain(sections)
            .chain(LAST_COLUMNS.iter().chain(extension).map(ToString::to_string));
        let header = spreadsheet::rows([header]).map_err(ServiceError::fault)?;
        let count = view.results.rows.len();
        let chunks = (0..count).step_by(ROWS_PER_CHUNK).map(move |from| {
            let lines = (from..count.min(from + ROWS_PER_CHUNK)).map(|place| view.line(place));
            Ok(spreadsheet::rows(lines.map(|line| {
                cells(line, &view.results.sections, extension.len())
            }))?)
        });
        Ok(blocking::csv(header, chunks))
    }
}

/// Returns a row's cells, including the first `extended` of [`EXTENDED_COLUMNS`].
fn cells(mut line: ExamResult, sections: &[String], extended: usize) -> impl Iterator<Item = String> {
    fn text(value: Option<impl ToString>) -> String {
        value.map_or_default(|value| value.to_string())
    }
    if let Some(marks) = line.awarded.filter(|_| extended == 0) {
        let separator = if line.remark.is_empty() { "" } else { "; " };
        line.remark = format!("{}{separator}the total includes an award of {marks}", line.remark);
    }
    let first: [String; FIRST_COLUMNS.len()] = [
        line.candidate.to_string(),
        line.name,
        line.category,
        text(line.marks.map(|marks| marks.total)),
        text(line.marks.map(|marks| marks.max)),
        text(line.needed),
        line.status.to_string(),
        text(line.rank),
    ];
    let own = sections.iter().map(move |name| {
        let found = line.sections.iter().find(|one| one.name == *name);
        text(found.map(|one| one.marks.total))
    });
    let last: [String; LAST_COLUMNS.len()] = [
        line.roll,
        line.district,
        line.medium,
        if line.disability { "yes" } else { "no" }.into(),
        line.paper.unwrap_or_default(),
        text(line.raw_marks.map(|marks| marks.total)),
        text(line.raw_marks.map(|marks| marks.max)),
        line.percentile.unwrap_or_default(),
        line.remark,
    ];
    let extension: [String; EXTENDED_COLUMNS.len()] = [line.venue, text(line.awarded)];
    first
        .into_iter()
        .chain(own)
        .chain(last)
        .chain(extension.into_iter().take(extended))
}
