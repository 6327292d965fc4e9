//! How a page names things for somebody who works alone: an examiner, a programme's staff, or one PC's sole officer. She
//! reads titles and rounded figures. A board's staff also use the command line and signed files, so they keep the numbers.

use std::cell::RefCell;

use ops_api::publish::results::{OutOf, Points};
use service::{Caller, Service};

use crate::texts::{is_alone, t};

tokio::task_local! {
    /// The caller of this request, once she is known. Titles are looked up with her rights.
    pub(crate) static CALLER: RefCell<Option<(Service, Caller)>>;
}

pub(crate) fn address(service: &Service, caller: &Caller) {
    CALLER.with(|own| own.replace(Some((service.clone(), caller.clone()))));
}

fn with_caller<T>(read: impl FnOnce(&Service, &Caller) -> T) -> Option<T> {
    let found = CALLER.try_with(|own| {
        own.borrow()
            .as_ref()
            .map(|(service, caller)| read(service, caller))
    });
    found.ok().flatten()
}

/// Restates a message of the service for this request's reader.
pub(crate) fn restate(message: &str) -> String {
    let restated = with_caller(|service, caller| is_alone().then(|| service.with_titles(caller, message)));
    restated.flatten().unwrap_or_else(|| message.to_owned())
}

/// Whether a district's name tells anything. It does not on one PC, whose only district was made up.
pub(crate) fn names_districts() -> bool {
    with_caller(|service, _| service.is_district_implied()) != Some(true)
}

/// Names a district where a table or a choice cannot do without it.
pub(crate) fn district(name: &str) -> String {
    if names_districts() {
        name.to_owned()
    } else {
        t("one_pc.this_pc").into()
    }
}

/// Names a paper's version, such as `1v1`, in a heading or on a button.
pub(crate) fn paper(name: &str) -> String {
    restate(&t("common.paper_paper").with("paper", name).to_string())
}

/// Tells the versions of a paper apart where its title stands beside it: `1v2`, or `version 2`.
pub(crate) fn paper_number(name: &str) -> String {
    match name.split_once('v') {
        Some((_, version)) if is_alone() => t("papers.version").with("version", version).into(),
        _ => name.to_owned(),
    }
}

/// Formats a percentile, which has seven decimal places.
pub(crate) fn percentile(exact: &str) -> String {
    match exact.parse::<f64>() {
        Ok(value) if is_alone() => format!("{value:.1}"),
        _ => exact.to_owned(),
    }
}

pub(crate) trait Rounded {
    /// Formats marks with at most two decimal places, unless the reader is of a board.
    fn rounded(&self) -> String;
}

impl Rounded for Points {
    fn rounded(&self) -> String {
        const STEP: i64 = Points::ONE.0 / 100;
        let near = Self((self.0 + self.0.signum() * STEP / 2) / STEP * STEP);
        let shown = if is_alone() { near } else { *self };
        shown.to_string()
    }
}

impl Rounded for OutOf {
    fn rounded(&self) -> String {
        let words = t("results.total_of_max").with("total", self.total.rounded());
        words.with("max", self.max.rounded()).into()
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;
    use crate::texts::{READER, Reader};

    #[test]
    fn a_lecturer_reads_rounded_figures_and_a_board_exact_ones() {
        let read = |reader| {
            READER.sync_scope(Cell::new(reader), || {
                let marks = [16_667, -3_350, 7_500, -49, 20_000].map(|points| Points(points).rounded());
                format!("{} {}", marks.join(" "), percentile("7.1428571"))
            })
        };
        assert_eq!(read(Reader::Examiner), "1.67 -0.34 0.75 0 2 7.1");
        assert_eq!(read(Reader::Board), "1.6667 -0.335 0.75 -0.0049 2 7.1428571");
    }
}
