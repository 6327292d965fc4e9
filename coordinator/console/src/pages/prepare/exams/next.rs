//! The steps of an exam's life, and the text and link for the step that the service reports as next.

use ops_api::{
    SittingRow,
    close::endings::{Ending, EndingStep},
    prepare::exams::{ExamRow, ExamStep},
    publish::{
        class_marks::ShownMarks,
        results::{ResultProgress, ResultStep},
    },
};

use crate::{naming::Named, prelude::*};

/// The rows of an exam's page, in their order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    Applicants,
    Paper,
    Seats,
    Cards,
    Release,
    Day,
    Closing,
    Marking,
    Rules,
    Result,
    Publication,
    Portal,
    Objections,
    /// Nothing is left to do. This step has no row on the page.
    End,
}

pub(super) struct Next {
    pub(super) step: Step,
    pub(super) words: Text,
    /// The address and the label of the next action, or `None` if there is nothing to do but wait.
    pub(super) action: Option<(String, Text)>,
}

impl Step {
    pub(super) fn says(self, words: Text) -> Next {
        Next {
            step: self,
            words,
            action: None,
        }
    }
}

impl Next {
    pub(super) fn link(self, address: String, label: Text) -> Self {
        Self {
            action: Some((address, label)),
            ..self
        }
    }

    /// Derives the next step from `exam` alone, so that the list of exams can show it. The exam's own page refines it
    /// with more data.
    pub(super) fn of(exam: &ExamRow, now: i64) -> Self {
        let (name, at) = (&exam.name, |part: &str| format!("/exams/{}{part}", exam.name));
        let lacking = |count: u64| exam.registered.saturating_sub(count).grouped();
        match exam.step {
            ExamStep::Import => Step::Applicants.says(t("exams.nobody_is_registered")).link(
                format!("/applications?exam={name}"),
                t("exams.import_applications"),
            ),
            ExamStep::Plan => Step::Paper
                .says(t("exams.it_has_no_sitting"))
                .link(format!("/sittings/new?exam={name}"), t("common.plan_sitting")),
            ExamStep::Allot => Step::Seats
                .says(t("exams.count_have_no_seat").count(lacking(exam.seated)))
                .link(at("/seats"), t("exams.draw_seats")),
            ExamStep::Cards => Step::Cards
                .says(t("exams.count_have_no_card").count(lacking(exam.cards)))
                .link(at("/cards"), t("candidates.print_admit_cards")),
            ExamStep::Release => Step::Release.says(t("exams.paper_is_not_approved")),
            ExamStep::Ready => {
                let time = coming(exam, now).map(|row| row.opens.moment());
                let ready = Step::Day.says(t("exams.ready_for_time").with("time", time.unwrap_or_default()));
                if exam.has_slips() {
                    ready.link(at("/slips"), t("slips.print_slips"))
                } else {
                    ready.link(hall_sheets(exam, now), t("exams.print_hall_sheets"))
                }
            }
            ExamStep::Running => Step::Day
                .says(t("exams.under_way"))
                .link("/today".into(), t("exams.watch_day")),
            ExamStep::Over => Step::Closing
                .says(t("exams.all_sittings_are_over"))
                .link(at("/closing"), t("exams.close_exam")),
            ExamStep::Closing => Step::Closing
                .says(t("closings.sheets_are_being_written"))
                .link(at("/closing"), t("exams.watch_it")),
            ExamStep::Closed if exam.needs_revision => Self::revise(exam),
            ExamStep::Closed if exam.has_slips() => exam
                .published
                .map_or(Step::Result, |_| Step::End)
                .says(t("closings.exam_is_closed"))
                .link(at("/ranking"), t("slips.see_results")),
            ExamStep::Closed => match exam.published {
                None => Step::Result.says(t("closings.exam_is_closed")),
                Some(stage) if stage.is_final() => Step::End.says(t("steps.result_is_published")),
                Some(stage) => Step::Result.says(t("steps.stage_is_published").with("stage", stage.name())),
            },
        }
    }

    fn revise(exam: &ExamRow) -> Self {
        Step::Publication
            .says(t("steps.result_has_changed"))
            .link(format!("/exams/{}/publications", exam.name), t("steps.publish"))
    }

    /// Takes the next step of a test from the service, which also has the words for it.
    pub(super) fn of_ending(exam: &ExamRow, ending: &Ending, now: i64) -> Self {
        let at = |part: &str| format!("/exams/{}/{part}", exam.name);
        let says = |step: Step| step.says(t("tests.next").with("next", ending.next.sentence()));
        match (ending.step, coming(exam, now)) {
            (EndingStep::Sit, _) if exam.step == ExamStep::Ready => {
                says(Step::Day).link(at("slips"), t("slips.print_slips"))
            }
            (EndingStep::Sit, Some(row)) => {
                says(Step::Day).link(format!("/sittings/{}", row.id), t("exams.watch_day"))
            }
            (EndingStep::Sit | EndingStep::NotSat, _) => says(Step::Day),
            (EndingStep::Close, _) if ending.may_close && !ending.is_automatic => {
                says(Step::Closing).link(at("closing"), t("exams.close_exam"))
            }
            (EndingStep::Close | EndingStep::Sign, _) => says(Step::Closing),
            (EndingStep::Mark, _) => says(Step::Marking).link(at("marking"), t("steps.go_to_marking")),
            (EndingStep::Show, _) => says(Step::Result).link(at("ranking"), t("slips.see_results")),
            (EndingStep::Done, _) => says(Step::End).link(at("ranking"), t("slips.see_results")),
        }
    }

    pub(super) fn after_closing(exam: &ExamRow, progress: &ResultProgress) -> Self {
        let at = |part: &str| format!("/exams/{}/{part}", exam.name);
        let blocked = || {
            t("steps.cannot_be_published").with("why", progress.blockers.first().map_or("", String::as_str))
        };
        let unscheduled = progress
            .unscheduled()
            .filter(|_| progress.step == ResultStep::Schedule);
        match (progress.step, unscheduled.or(progress.publications.last())) {
            (ResultStep::Close, _) => Step::Closing
                .says(blocked())
                .link(at("closing"), t("steps.see_why")),
            (ResultStep::Rules, _) if !progress.blockers.is_empty() => Step::Rules
                .says(blocked())
                .link(at("rules"), t("steps.change_rules")),
            (ResultStep::Mark, _) => Step::Marking
                .says(t("steps.count_wait_for_marks").count(progress.unmarked.grouped()))
                .link(at("marking"), t("steps.go_to_marking")),
            (ResultStep::Rules, _) => Step::Rules
                .says(t("steps.no_rule_says"))
                .link(at("rules"), t("steps.set_rules")),
            (ResultStep::Schedule, Some(last)) => Step::Portal
                .says(t("steps.candidates_cannot_see").with("stage", last.stage.name()))
                .link(
                    at(&format!("publications/{}/schedule", last.number)),
                    t("portal.put_it_on"),
                ),
            (ResultStep::Answer, Some(last)) => {
                let about = if last.unanswered == last.personal_unanswered {
                    "results"
                } else {
                    "questions"
                };
                Step::Objections
                    .says(t("steps.count_objections_wait").count(last.unanswered.grouped()))
                    .link(
                        at(&format!("objections/{}/{about}", last.number)),
                        t("steps.answer_objections"),
                    )
            }
            (ResultStep::AwaitObjections, Some(last)) => {
                let until = last.objections_until.unwrap_or_default();
                Step::Objections.says(t("steps.can_object_until").with("time", until.moment()))
            }
            (ResultStep::Revise, _) => Self::revise(exam),
            (ResultStep::Done, _) => Step::End.says(t("steps.result_is_published")),
            (ResultStep::Publish, _) | (_, None) => Step::Publication
                .says(t("steps.check_and_publish"))
                .link(at("publications"), t("steps.publish")),
        }
    }

    /// Adjusts the next step for a class test, which needs neither rules nor a final result. Once closing, marking and
    /// objections are done, all that remains is to show the marks to the class, unless it has an outdated final result.
    pub(super) fn for_class_test(self, exam: &ExamRow, shown: Option<&ShownMarks>) -> Self {
        let next =
            match shown.filter(|_| !matches!(self.step, Step::Closing | Step::Marking | Step::Objections)) {
                None => return self,
                Some(_) if exam.needs_revision => return self,
                Some(one) if one.is_current => Step::End.says(t("class.marks_are_shown")),
                Some(one) if one.shown_at.is_some() => Step::Result.says(t("class.marks_are_older")),
                Some(_) => Step::Result.says(t("closings.exam_is_closed")),
            };
        next.link(format!("/exams/{}/ranking", exam.name), t("slips.see_results"))
    }

    /// Returns the status icon and name of each main step, for the list of exams.
    ///
    /// Known gap: the list of exams ticks the step for admit cards even when some cards are outdated. Only the exam's
    /// own page counts those.
    pub(super) fn track(&self, exam: &ExamRow) -> impl Iterator<Item = (&'static str, Text)> {
        let steps = if exam.has_slips() {
            vec![
                (Step::Applicants, t("slips.slips")),
                (Step::Day, t("class.test")),
                (Step::Closing, t("steps.closing")),
                (Step::Result, t("common.marks")),
            ]
        } else {
            vec![
                (Step::Applicants, t("steps.applicants")),
                (Step::Paper, t("common.paper")),
                (Step::Seats, t("exams.seats")),
                (Step::Cards, t("steps.cards")),
                (Step::Release, t("steps.release")),
                (Step::Day, t("steps.exam_day")),
                (Step::Closing, t("steps.closing")),
                (Step::Result, t("results.result")),
            ]
        };
        steps.into_iter().map(|(step, name)| match step.cmp(&self.step) {
            std::cmp::Ordering::Less => ("ok", name),
            std::cmp::Ordering::Equal => ("open", name),
            std::cmp::Ordering::Greater => ("later", name),
        })
    }
}

pub(super) fn takes_place(row: &SittingRow) -> bool {
    row.reserve_of.is_none() && !row.cancelled
}

/// Returns the exam's earliest sitting whose closing time has not passed. Reserves and cancelled sittings are ignored.
fn coming(exam: &ExamRow, now: i64) -> Option<&SittingRow> {
    let all = exam.sittings.iter();
    all.filter(|row| takes_place(row) && now < row.closes)
        .min_by_key(|row| row.opens)
}

/// Returns the address of the invigilators' sheets for the exam's next day.
pub(super) fn hall_sheets(exam: &ExamRow, now: i64) -> String {
    let day = coming(exam, now).map(|row| row.opens.max(now).hall_day());
    format!(
        "/candidates/hall-sheets?exam={}&day={}",
        exam.name,
        day.unwrap_or_default()
    )
}
