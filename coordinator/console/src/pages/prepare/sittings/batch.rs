//! The page of one batch of an examiner's test. It reads nothing but that sitting, because the overview of the day is
//! the board's.

use ops_api::{
    SittingCounts, SittingRow,
    exam_day::amendments::{SittingAction, SittingDetail},
};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "prepare/sittings/batch.html")]
struct Batch<'a> {
    cx: &'a Context,
    detail: &'a SittingDetail,
    row: &'a SittingRow,
    counts: SittingCounts,
    /// HTML with the names of those who have not handed in a running class test.
    attendance: String,
    /// Always empty, because a test has no reserve papers. The shared fields of a notice ask for it.
    reserves: Vec<&'a SittingRow>,
}

impl Batch<'_> {
    /// A test's paper is replaced on the test's own page, and its release is always scheduled, so it is never replanned.
    fn changes(&self) -> [(bool, &'static str, Text); 6] {
        super::changes(|action| {
            let is_offered = match action {
                SittingAction::MoreTime | SittingAction::StartLate => true,
                SittingAction::Paper | SittingAction::Replan => false,
                _ => !self.cx.is_trainer(),
            };
            is_offered && self.detail.can(action)
        })
    }

    fn can_change(&self) -> bool {
        (self.cx.is_trainer() || self.cx.may_as_owner(Permission::Officers))
            && self.changes().iter().any(|(can, ..)| *can)
    }
}

pub(super) fn page(cx: &Context, detail: &SittingDetail, attendance: String) -> PageResult {
    let batch = Batch {
        cx,
        detail,
        row: &detail.sitting,
        // A test is held in one district.
        counts: detail.districts.first().map_or_default(|one| one.counts),
        attendance,
        reserves: Vec::new(),
    };
    Reply::page(&detail.sitting.label, &batch)
}
