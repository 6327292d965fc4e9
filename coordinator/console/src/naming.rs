//! Display labels that several pages share: for result statuses, orders, publication stages, grounds of objections, and
//! kinds of case.

use ops_api::{
    exam_day::{cases::CaseKind, halls::Door},
    publish::{
        objections::Ground,
        publications::Stage,
        results::{Counts, Hold, OrderKind, Status},
    },
};
use results::summary::{EquatedMarks, EquatingEffect};

use crate::texts::{Text, t};

pub(crate) trait Named: Copy {
    /// Returns the label for display, which begins with a capital.
    fn name(self) -> Text;
}

impl Named for CaseKind {
    fn name(self) -> Text {
        match self {
            Self::UnfairMeans => t("cases.unfair_means"),
            Self::Conduct => t("cases.conduct"),
            Self::Illness => t("cases.illness"),
            Self::Power => t("cases.power"),
            Self::Network => t("cases.network"),
            Self::Computer => t("cases.computer"),
            Self::SatTwice => t("cases.sat_twice"),
            Self::NotBegun => t("cases.not_begun"),
            Self::Agreement => t("cases.agreement"),
            Self::Speed => t("cases.speed"),
            Self::SatElsewhere => t("cases.sat_elsewhere"),
            Self::Unlocked => t("cases.unlocked"),
        }
    }
}

impl Named for Door {
    fn name(self) -> Text {
        match self {
            Self::BegunAbsent => t("halls.begun_absent"),
            Self::BegunUnmarked => t("halls.begun_unmarked"),
            Self::NotBegun => t("halls.present_not_begun"),
        }
    }
}

impl Named for Status {
    fn name(self) -> Text {
        match self {
            Self::Qualified => t("results.qualified"),
            Self::NotQualified => t("results.not_qualified"),
            Self::Scored => t("scores.scored"),
            Self::Absent => t("common.absent_2"),
            Self::Cancelled => t("results.cancelled"),
            Self::Withheld => t("results.withheld"),
            Self::Disqualified => t("results.disqualified"),
            Self::Pending => t("results.pending"),
            Self::NotReceived => t("results.not_received"),
        }
    }
}

impl Named for Hold {
    fn name(self) -> Text {
        match self {
            Self::Withhold => t("results.withhold"),
            Self::Disqualify => t("results.disqualify"),
            Self::Reinstate => t("results.reinstate"),
        }
    }
}

impl Named for OrderKind {
    fn name(self) -> Text {
        match self {
            Self::Withhold => Hold::Withhold.name(),
            Self::Disqualify => Hold::Disqualify.name(),
            Self::Reinstate => Hold::Reinstate.name(),
            Self::Annul => t("orders.annul"),
            Self::Award => t("orders.award"),
            Self::Revoke => t("orders.revoke"),
        }
    }
}

impl Named for Stage {
    fn name(self) -> Text {
        match self {
            Self::Provisional => t("publications.provisional"),
            Self::Interim => t("publications.interim"),
            Self::Final => t("publications.final"),
            Self::Correction => t("publications.correction"),
        }
    }
}

impl Named for Ground {
    fn name(self) -> Text {
        match self {
            Self::Other => t("objections.ground_other"),
            Self::WrongKey => t("objections.ground_wrong_key"),
            Self::SeveralRight => t("objections.ground_several_right"),
            Self::NoneRight => t("objections.ground_none_right"),
            Self::Unclear => t("objections.ground_unclear"),
            Self::Translation => t("objections.ground_translation"),
            Self::OutOfSyllabus => t("objections.ground_out_of_syllabus"),
            Self::Marks => t("objections.ground_marks"),
            Self::Details => t("objections.ground_details"),
            Self::Status => t("objections.ground_status"),
            Self::NotMyAnswer => t("objections.ground_not_my_answer"),
        }
    }
}

/// Returns `(status, count before, count after)` for each status that any candidate has in `before` or `after`.
pub(crate) fn compared(before: &Counts, after: &Counts) -> Vec<(Status, u32, u32)> {
    let count = |counts: &Counts, status| counts.get(&status).copied().unwrap_or_default();
    let all = Status::ALL.map(|status| (status, count(before, status), count(after, status)));
    all.into_iter()
        .filter(|(_, before, after)| before + after > 0)
        .collect()
}

/// Returns the largest gain and the largest loss by equating, each with its label.
pub(crate) fn largest_changes(effect: &EquatingEffect) -> [(Text, Option<EquatedMarks>); 2] {
    [
        (t("results.largest_gain"), effect.largest_gain),
        (t("results.largest_loss"), effect.largest_loss),
    ]
}

/// Returns the candidates who pass only by equating and the candidates who fail only by it, each group with its label.
pub(crate) fn crossings(effect: &EquatingEffect) -> [(Text, &[protocol::ids::CandidateId]); 2] {
    [
        (t("results.pass_by_equating"), &effect.lifted),
        (t("results.fail_by_equating"), &effect.lowered),
    ]
}

/// Returns a link to the page on which the blocker or warning `finding` can be fixed, as
/// `(segment after /exams/NAME/, label)`. It matches on words in the message.
pub(crate) fn remedy(finding: &str) -> Option<(&'static str, Text)> {
    let by_word = [
        ("open case", "cases", t("cases.see_them")),
        ("finish the marking", "marking", t("results.see_marking")),
        ("reinstate", "orders", t("results.see_orders")),
        ("rules", "rules", t("results.change_rules")),
        ("category", "rules", t("results.change_rules")),
        ("tie-break", "rules", t("results.change_rules")),
    ];
    let mut all = by_word.into_iter();
    all.find_map(|(word, part, label)| finding.contains(word).then_some((part, label)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_warning_about_a_category_leads_to_the_rules() {
        let toml = b"pass = '60%'\nrounding = 'exact'\ncategories = ['OPEN']";
        let sizes = [(String::new(), 2), ("SC".to_owned(), 3)].into();
        let warnings = results::summary::category_warnings(&results::Rules::from_toml(toml).unwrap(), &sizes);
        let parts: Vec<_> = warnings
            .iter()
            .map(|warning| remedy(warning).unwrap().0)
            .collect();
        assert_eq!(parts, ["rules"; 3]);
    }
}
