//! An exam's page: all its steps in chronological order, with the next step on top. The service reports which actions
//! are possible.

use std::borrow::Borrow;

use ops_api::{
    ActKind, PaperRow, SittingRow,
    access::{
        approvals::{ListRequests, PendingRequest},
        examiners::TestRow,
    },
    close::endings::{Ending, GetEnding, WaitKind},
    machines::districts::ListDistricts,
    prepare::{
        exams::{ExamAction, ExamDetail, ExamProblem, ExamProblemKind, ExamRow, ExamStep, GetExam},
        papers::ListPapers,
        sittings::ListSittings,
        venues::ListVenues,
    },
    publish::{
        class_marks::{GetShownMarks, ShownMarks},
        portal::ScheduledPublication,
        results::{GetResultProgress, ListRules, ResultProgress},
    },
};

use super::{
    matching::{self, Question},
    medium,
    next::{Next, Step, hall_sheets, takes_place},
};
use crate::{
    naming::Named,
    pages::{
        exam_day::{
            sitting_summary::{self, Gate},
            test_attendance,
        },
        prepare::paper_planning::{LEAD_MINUTES, unused},
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "prepare/exams/page.html")]
struct Steps<'a> {
    cx: &'a Context,
    detail: &'a ExamDetail,
    exam: &'a ExamRow,
    next: Next,
    /// The papers and sittings of the whole installation.
    papers: Vec<PaperRow>,
    all_sittings: Vec<SittingRow>,
    requests: Vec<PendingRequest>,
    has_districts: bool,
    has_venues: bool,
    /// The rules in force, in English, or `None` if none were set.
    rules: Option<String>,
    /// The progress towards the result. `None` until the exam is closed, and while its result cannot be computed.
    progress: Option<ResultProgress>,
    /// The marks that the class sees. `None` unless this is a closed class test.
    shown: Option<ShownMarks>,
    questions: Vec<Question>,
    /// HTML with notes on this PC's network address, such as an offer to reprint slips after it changed.
    address_notes: String,
    /// HTML with the names of those who have not handed in a running class test.
    attendance: String,
    /// `None` for an exam of the board.
    test: Option<TestRow>,
    /// `None` unless the page [follows the ending](Self::follows_ending).
    ending: Option<Ending>,
    /// HTML that names whose marks a test holds back.
    held: String,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let name = || cx.form.text("exam");
    let detail = &cx.call(GetExam { exam: name() }).await?;
    let exam = &detail.exam;
    let sittings: Vec<&SittingRow> = exam.sittings.iter().collect();
    let mut steps = Steps {
        cx: &cx,
        detail,
        exam,
        next: Next::of(exam, cx.now()),
        papers: Vec::new(),
        all_sittings: Vec::new(),
        requests: cx.call_if_allowed(ListRequests {}).await.unwrap_or_default(),
        has_districts: true,
        has_venues: true,
        rules: None,
        progress: None,
        shown: None,
        address_notes: crate::pages::prepare::address_notes::html(&cx, Some(&exam.name)).await?,
        attendance: test_attendance::html(&cx, &sittings).await?,
        questions: Vec::new(),
        test: crate::lookup::test(&cx, &exam.name).await,
        ending: None,
        held: String::new(),
    };
    if steps.follows_ending() {
        let ending = cx.call(GetEnding { exam: name() }).await?;
        steps.next = Next::of_ending(exam, &ending, cx.now());
        steps.ending = Some(ending);
        if exam.can(ExamAction::Results) {
            steps.shown = cx.call_if_allowed(GetShownMarks { exam: name() }).await;
        }
    } else {
        steps.load_all_steps().await?;
    }
    if steps.test.is_some() && steps.ending.as_ref().is_none_or(|one| one.held_marks > 0) {
        let is_closed = exam.can(ExamAction::Results);
        steps.held = crate::pages::publish::held_marks::html(&cx, &exam.name, is_closed).await?;
    }
    if steps.is_requested(steps.next.step) {
        steps.next = steps.next.step.says(t("steps.second_officer_must"));
    }
    Reply::page(&exam.title, &steps)
}

impl Steps<'_> {
    async fn load_all_steps(&mut self) -> Result<(), ServiceError> {
        let (cx, exam) = (self.cx, self.exam);
        let name = || exam.name.clone();
        self.all_sittings = cx.call(ListSittings { recent: true }).await?;
        let recent = !cx.has_sittings_by_batch()
            && exam
                .sittings
                .iter()
                .all(|own| self.all_sittings.iter().any(|row| row.id == own.id));
        if !recent {
            self.all_sittings = cx.call(ListSittings { recent }).await?;
        }
        self.papers = cx.call(ListPapers { recent }).await?;
        self.has_districts = !cx.call(ListDistricts {}).await?.is_empty();
        self.has_venues = !cx.call(ListVenues {}).await?.is_empty();
        let rules = cx.call(ListRules { exam: name() }).await?;
        self.rules = rules.last().map(|row| super::rules_in_words(exam, &row.rules));
        self.questions = self.detail.unmatched.iter().map(Question::of).collect();
        if exam.can(ExamAction::Results) {
            self.progress = cx.call_if_allowed(GetResultProgress { exam: name() }).await;
        }
        if exam.has_slips() && exam.can(ExamAction::Results) {
            self.shown = cx.call_if_allowed(GetShownMarks { exam: name() }).await;
        }
        if let Some(next) = self.refined_next_step() {
            self.next = next;
        }
        Ok(())
    }

    fn is_examiners(&self) -> bool {
        self.cx.is_examiner() || self.test.as_ref().is_some_and(|test| test.owner.is_some())
    }

    /// Returns whether the page takes its next step from the test's ending. It then reads none of the board's lists,
    /// and computes no result.
    fn follows_ending(&self) -> bool {
        let closes_itself = self.test.as_ref().is_some_and(|test| test.options.closes_itself);
        self.is_examiners() || (closes_itself && self.is_short())
    }

    fn group(&self) -> Option<&str> {
        self.test.as_ref()?.group.as_deref()
    }

    fn is_of_round(&self) -> bool {
        self.test.as_ref().is_some_and(|test| test.round.is_some())
    }

    fn is_held_up(&self) -> bool {
        let waits = |one: &Ending| !one.waits_for.is_empty();
        self.test.as_ref().is_some_and(|test| test.is_blocked) || self.ending.as_ref().is_some_and(waits)
    }

    fn may_close(&self) -> bool {
        let is_possible = self.exam.can(ExamAction::Close)
            || self.exam.can(ExamAction::EndEarly)
            || self.ending.as_ref().is_some_and(|one| one.may_close);
        is_possible && !self.is_requested(Step::Closing)
    }

    /// Returns a more precise next step than [`Next::of`], if the details on this page allow one.
    fn refined_next_step(&self) -> Option<Next> {
        let (exam, name) = (self.exam, &self.exam.name);
        Some(match exam.step {
            _ if self.detail.unmatched.iter().any(|one| one.loses_questions) => {
                Step::Paper.says(t("steps.match_electives"))
            }
            ExamStep::Plan if self.unused_papers() == 0 && exam.sittings.is_empty() => Step::Paper
                .says(t("steps.it_has_no_paper"))
                .link(format!("/papers?exam={name}"), t("steps.upload_paper")),
            ExamStep::Allot if !self.has_venues => Step::Seats
                .says(t("steps.seats_need_centres"))
                .link(format!("/venues?exam={name}"), t("seats.import_exam_centres")),
            ExamStep::Ready if self.outdated_cards() > 0 => Step::Cards
                .says(t("steps.count_cards_outdated").count(self.outdated_cards().grouped()))
                .link(
                    format!("/exams/{name}/cards?outdated=true"),
                    t("steps.print_cards_again"),
                ),
            ExamStep::Running if exam.can(ExamAction::Close) => Step::Closing
                .says(t("steps.all_have_handed_in"))
                .link(format!("/exams/{name}/closing"), t("exams.close_exam")),
            ExamStep::Over if !exam.can(ExamAction::Close) => Step::Day
                .says(t("steps.cannot_be_closed_yet"))
                .link(format!("/exams/{name}/closing"), t("steps.see_why")),
            ExamStep::Release | ExamStep::Running => {
                let (address, label) = self.release_link()?;
                Step::Release
                    .says(t("exams.paper_is_not_approved"))
                    .link(address, label)
            }
            ExamStep::Closed => {
                Next::after_closing(exam, self.progress.as_ref()?).for_class_test(exam, self.shown.as_ref())
            }
            _ => return None,
        })
    }

    /// Whether the act that finishes this step waits for a second officer.
    fn is_requested(&self, step: Step) -> bool {
        let own = |one: &&PendingRequest| one.exam.as_ref() == Some(&self.exam.name);
        self.requests.iter().filter(own).any(|one| {
            matches!(
                (step, one.kind),
                (Step::Release, ActKind::Release | ActKind::Schedule)
                    | (Step::Closing, ActKind::Closing)
                    | (Step::Rules, ActKind::Rules)
                    | (Step::Publication, ActKind::Publication)
            )
        })
    }

    /// Returns the status icon of `step`. Steps can be done out of order, so a step is not done merely because a later
    /// one is.
    fn mark(&self, step: impl Borrow<Step>) -> &'static str {
        let (step, exam, newest) = (*step.borrow(), self.exam, self.publications().last());
        let has_all = |count: u64| exam.step >= ExamStep::Over || (count > 0 && count >= exam.registered);
        let is_planned = exam.sittings.iter().any(takes_place);
        let is_done = match step {
            _ if self.ending.is_some() => step < self.next.step,
            Step::Applicants => exam.registered > 0,
            Step::Paper => is_planned,
            Step::Seats => has_all(exam.seated),
            Step::Cards => exam.has_slips() || has_all(exam.cards),
            Step::Release => is_planned && self.release_link().is_none(),
            Step::Marking => self.progress.as_ref().is_some_and(|one| one.unmarked == 0),
            Step::Rules => self.rules.is_some(),
            Step::Publication => exam.published.is_some_and(exams::Stage::is_final) && !exam.needs_revision,
            Step::Portal => newest.is_some() && self.unscheduled().is_none() && !exam.needs_revision,
            Step::Result if self.progress.as_ref().is_some_and(|one| !one.blockers.is_empty()) => false,
            Step::Day | Step::Closing | Step::Result | Step::Objections | Step::End => step < self.next.step,
        };
        match (step == self.next.step, is_done) {
            (true, _) => "open",
            (false, _) if step == Step::Cards && self.outdated_cards() > 0 => "look",
            (false, true) => "ok",
            (false, false) => "later",
        }
    }

    fn outdated_cards(&self) -> usize {
        let mut all = self.detail.problems.iter();
        all.find(|one| one.kind == ExamProblemKind::Card && self.exam.can(ExamAction::Cards))
            .map_or(0, |one| one.candidates.count)
    }

    fn offers(&self, action: ExamAction) -> bool {
        self.cx.may_as_owner(Permission::Manage) && self.exam.can(action)
    }

    fn sittings(&self) -> Vec<SittingRow> {
        self.exam.joined_sittings()
    }

    /// Returns whether the page shows only the four steps of a class test. Such a page is live.
    fn is_short(&self) -> bool {
        self.is_examiners() || (self.exam.has_slips() && !self.cx.form.has("all"))
    }

    fn opened(&self) -> Vec<&SittingRow> {
        let has_opened = |row: &&SittingRow| takes_place(row) && row.opens <= self.cx.now();
        let all = self.exam.sittings.iter().filter(has_opened);
        all.filter(|row| row.is_closed || self.exam.step >= ExamStep::Running)
            .collect()
    }

    fn is_coming(&self, row: &SittingRow) -> bool {
        takes_place(row) && !row.is_closed && self.cx.now() < row.closes
    }

    /// Returns each paper that is sat in the exam, with the state of its release.
    fn releases(&self) -> Vec<(&PaperRow, Gate)> {
        let is_own = |paper: &&PaperRow| self.exam.sittings.iter().any(|row| is_sat_in(paper, row));
        let own = self.papers.iter().filter(is_own);
        own.map(|paper| {
            (
                paper,
                sitting_summary::release(paper, &self.requests, self.cx.now()),
            )
        })
        .collect()
    }

    /// Returns the link for releasing the sealed papers of coming sittings, or `None` if there are none. It leads to
    /// the page for all shifts if several papers need a release and there is time. Otherwise it leads to the first
    /// paper's page.
    fn release_link(&self) -> Option<(String, Text)> {
        let sealed = self
            .papers
            .iter()
            .filter(|one| !one.released && !one.withdrawn && one.release_at.is_none());
        let needed = sealed.filter_map(|paper| {
            let own = self
                .exam
                .sittings
                .iter()
                .filter(|row| self.is_coming(row) && is_sat_in(paper, row));
            Some((own.map(|row| row.opens).min()?, &paper.paper))
        });
        let (needed, exam): (Vec<_>, _) = (needed.collect(), &self.exam.name);
        let (opens, first) = needed.iter().min()?;
        Some(
            if needed.len() > 1 && self.cx.now() + i64::from(LEAD_MINUTES) * 60_000 < *opens {
                (format!("/exams/{exam}/releases"), t("shifts.release_all"))
            } else {
                (format!("/papers/{first}?exam={exam}"), t("exams.approve_paper"))
            },
        )
    }

    fn unused_papers(&self) -> usize {
        unused(&self.papers, &self.all_sittings).count()
    }

    /// Returns whether the group of steps that ends with `last` is finished. That is never so before the last sitting
    /// is over, because any preparation may be needed again until then.
    fn is_past(&self, last: impl Borrow<Step>) -> bool {
        self.exam.step >= ExamStep::Over && *last.borrow() < self.next.step
    }

    fn publications(&self) -> &[ScheduledPublication] {
        self.progress.as_ref().map_or(&[], |one| &one.publications)
    }

    fn unscheduled(&self) -> Option<&ScheduledPublication> {
        self.progress.as_ref()?.unscheduled()
    }

    fn lacks_portal(&self) -> bool {
        self.progress.as_ref().is_some_and(|one| !one.has_portal)
    }

    /// Returns the exam's problems, except those that the form for unmatched electives and mediums already shows.
    fn problems(&self) -> Vec<&ExamProblem> {
        let is_asked = |kind| {
            !self.questions.is_empty()
                && self.offers(ExamAction::Import)
                && matching::covers(&self.detail.unmatched, kind)
        };
        let all = self.detail.problems.iter();
        all.filter(|one| !is_asked(one.kind)).collect()
    }

    /// Returns the finished sittings that belong to no exam and could be attached to this one, the newest first.
    fn adoptable(&self) -> Vec<&SittingRow> {
        let by_batch = self.all_sittings.iter().rev().filter(|row| row.exam.is_none());
        by_batch
            .filter(|row| {
                takes_place(row) && row.resit_of.is_none() && (row.withdrawn || row.closes <= self.cx.now())
            })
            .collect()
    }
}

/// Returns whether candidates of the sitting `row` get `paper` in any district or venue, after the board's changes.
fn is_sat_in(paper: &PaperRow, row: &SittingRow) -> bool {
    let mut changed = row.changed.iter().chain(&row.changed_venues);
    let is_as_planned = row.paper == paper.paper && row.changed.len() < row.districts.len();
    takes_place(row)
        && (is_as_planned || changed.any(|terms| terms.cancelled.is_none() && terms.paper == paper.paper))
}
