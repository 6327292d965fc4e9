//! Display labels that several pages share: for result statuses, orders, publication stages, grounds of objections, and
//! kinds of case.

use ops_api::{
    exam_day::{cases::CaseKind, halls::Door},
    outline::Label,
    publish::{
        objections::Ground,
        publications::Stage,
        results::{Hold, OrderKind, Status},
    },
};

use crate::texts::{Text, t};

pub(crate) trait Named: Copy {
    /// Returns the label for display, which begins with a capital.
    fn name(self) -> Text;
}

impl Named for CaseKind {
    fn name(self) -> Text {
        Text::shared(self.label())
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
        Text::shared(self.label())
    }
}

impl Named for Hold {
    fn name(self) -> Text {
        Text::shared(self.label())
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
        Text::shared(self.label())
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
