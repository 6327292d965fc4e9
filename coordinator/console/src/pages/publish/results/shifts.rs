//! The result by shift: its table, its curves, and the conversion tables as a workbook.
//!
//! The curves are cumulative. Unlike histograms, forty of them stay smooth, and each crosses the pass mark at its pass rate.

use std::collections::BTreeSet;

use ops_api::publish::results::{SittingResult, Summary};
use results::{
    rules::Treatment,
    summary::{CURVE_STEPS, GroupMarks},
};

use super::Chosen;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "publish/results/shifts.html")]
pub(super) struct ByShift<'a> {
    pub(super) chosen: &'a Chosen,
    pub(super) summary: &'a Summary,
}

/// One shift's curve, with coordinates in a square of 100 by 100.
struct Curve<'a> {
    title: &'a str,
    class: &'static str,
    points: String,
}

impl ByShift<'_> {
    /// Returns the shifts with the lowest and the highest mean before normalisation, or `None` if there are fewer than
    /// two.
    fn extremes(&self) -> Option<(&SittingResult, &SittingResult)> {
        let means = self.summary.sittings.iter().filter_map(|one| {
            let mean = one.before.as_ref()?.mean;
            Some((mean.total.decimal().checked_div(mean.max.decimal())?, one))
        });
        let mut means: Vec<_> = means.collect();
        means.sort_by_key(|(share, _)| *share);
        let [(_, lowest), .., (_, highest)] = means[..] else {
            return None;
        };
        Some((lowest, highest))
    }

    fn charts(&self) -> [(Text, Vec<Curve<'_>>); 2] {
        [
            (
                t("shifts.before_normalisation"),
                self.curves(|one| one.before.as_ref()),
            ),
            (
                t("shifts.after_normalisation"),
                self.curves(|one| one.after.as_ref()),
            ),
        ]
    }

    fn curves(&self, marks: fn(&SittingResult) -> Option<&GroupMarks>) -> Vec<Curve<'_>> {
        let extremes = self.extremes();
        let all = self.summary.sittings.iter().filter_map(|one| {
            let point = |(step, count): (usize, &u32)| {
                format!(
                    "{},{:.1}",
                    step * 100 / CURVE_STEPS,
                    100.0 - 100.0 * f64::from(*count) / f64::from(one.counted)
                )
            };
            let points: Vec<_> = marks(one)?.at_least.iter().enumerate().map(point).collect();
            let class = match extremes {
                Some((lowest, _)) if lowest.sitting == one.sitting => "lowest",
                Some((_, highest)) if highest.sitting == one.sitting => "highest",
                _ => "",
            };
            Some(Curve {
                title: &one.title,
                class,
                points: points.join(" "),
            })
        });
        // Draw the lowest and the highest shift last, on top of the others.
        let mut all: Vec<_> = all.collect();
        all.sort_by_key(|one| one.class);
        all
    }

    /// Returns the distinct pass marks, such as `60%`.
    fn pass_marks(&self) -> Vec<String> {
        let all: BTreeSet<_> = self
            .summary
            .pass_marks
            .iter()
            .map(|one| one.pass.to_string())
            .collect();
        all.into_iter().collect()
    }

    fn treatment(&self, row: &SittingResult) -> Option<Text> {
        let group = self.summary.papers.iter().find(|one| one.paper == row.paper)?;
        Some(match group.treatment {
            Some(Treatment::Base) => t("results.is_base"),
            Some(Treatment::Equate) if self.summary.scale.contains(&row.paper) => t("results.part_of_scale"),
            Some(Treatment::Equate) => t("results.is_equated"),
            Some(Treatment::AsScored) => t("results.is_as_scored"),
            None => t("results.is_undecided"),
        })
    }

    fn has_conversion(&self, row: &SittingResult) -> bool {
        self.summary.equating.iter().any(|one| one.paper == row.paper)
    }

    /// Returns the URL of a paper's conversion table, or of all tables if `paper` is empty.
    fn conversion(&self, paper: &str) -> String {
        format!(
            "/exams/{}/result/conversion?paper={paper}{}",
            self.chosen.exam.name,
            self.chosen.query().replace('?', "&")
        )
    }
}

pub(crate) async fn conversion_file(cx: Context) -> PageResult {
    let (chosen, paper) = (Chosen::read(&cx).await?, cx.form.text("paper"));
    let mut summary = chosen.summary(&cx).await?;
    summary
        .equating
        .retain(|one| paper.is_empty() || one.paper == paper);
    if summary.equating.is_empty() {
        return Err(ServiceError::not_found(t("shifts.no_conversion")));
    }
    let name = format!("{}-conversion-{paper}", chosen.exam.name);
    blocking::run(move || {
        let header = [
            "paper",
            "marks",
            "maximum",
            "normalised_marks",
            "normalised_maximum",
        ];
        let rows = summary.equating.iter().flat_map(|one| {
            let name = summary.paper_name(&one.paper);
            one.table.iter().map(move |[from, to]| {
                [name.clone()]
                    .into_iter()
                    .chain([from.total, from.max, to.total, to.max].map(|marks| marks.to_string()))
                    .collect()
            })
        });
        Reply::workbook(
            name.trim_end_matches('-'),
            export::sheet::table(&header, &header[1..], rows),
        )
    })
    .await?
}
