//! Marking essays: one after another beside their question, without names.

use ops_api::{
    MarkedQuestion, MarkingRow, NewMark, ScriptToMark, SetTolerance, SittingItem, SittingRow,
    mark::marks::{ChangeTolerance, GetMarkedQuestion, GetMarkingStatus, GetScript, GiveMark},
};
use protocol::ids::{ItemNo, SittingId};

use super::sitting;
use crate::{
    chart::{self, Segment},
    prelude::*,
};

#[derive(Template)]
#[template(path = "mark/marks/progress.html")]
struct Progress<'a> {
    cx: &'a Context,
    sitting: SittingId,
    late: bool,
    rows: Vec<MarkingRow>,
}

#[derive(Template)]
#[template(path = "mark/marks/script.html")]
struct Script {
    pile: Pile,
    question: MarkedQuestion,
    answer: Option<ScriptToMark>,
    /// The ticket (id) of the answer that was marked just before.
    previous: Option<String>,
    /// What is left to mark. It is counted only in a class test, because counting reads every answer.
    left: Option<Left>,
}

struct Left {
    /// How many answers to this question are not finished.
    here: Text,
    /// The other questions that have unmarked answers, each with their number.
    elsewhere: Vec<(SittingItem, u32)>,
}

#[derive(Template)]
#[template(path = "mark/marks/marked.html")]
struct Marked {
    pile: Pile,
    answers: Vec<ScriptToMark>,
}

/// The selection of answers that a marker works through.
struct Pile {
    sitting: SittingId,
    item: ItemNo,
    moderate: bool,
    late: bool,
}

impl Pile {
    fn of(form: &Form) -> Result<Self, ServiceError> {
        Ok(Self {
            sitting: form.get("sitting")?,
            item: form.get("item")?,
            moderate: form.get("moderate")?,
            late: form.get("late")?,
        })
    }

    fn address(&self) -> String {
        format!(
            "/marking/{}/{}?moderate={}&late={}",
            self.sitting, self.item, self.moderate, self.late
        )
    }
}

/// Whether a pile has the answers of all batches. A board's markers have a tolerance for each sitting, so theirs has not.
pub(super) fn takes_whole_test(sitting: &SittingRow) -> bool {
    sitting.has_slips && crate::texts::is_alone()
}

/// Returns where the question of a row is marked. `sitting` is the one that the rows were asked for.
fn first_copy(row: &MarkingRow, sitting: impl std::borrow::Borrow<SittingId>) -> SittingItem {
    row.copies.first().copied().unwrap_or(SittingItem {
        sitting: *sitting.borrow(),
        item: row.item,
    })
}

async fn left(cx: &Context, pile: &Pile, named: &SittingRow) -> Result<Option<Left>, ServiceError> {
    if !named.has_slips {
        return Ok(None);
    }
    let status = GetMarkingStatus {
        sitting: pile.sitting,
        count_late: pile.late,
        whole_test: takes_whole_test(named),
    };
    let rows = cx.call(status).await?;
    let own = SittingItem {
        sitting: pile.sitting,
        item: pile.item,
    };
    let is_own = |row: &&MarkingRow| row.copies.contains(&own) || first_copy(row, pile.sitting) == own;
    let others = rows.iter().filter(|row| !is_own(row) && row.new > 0);
    Ok(rows.iter().find(is_own).map(|row| Left {
        here: t("marks.count_left")
            .count((row.new + row.once + row.differing).grouped())
            .with("all", row.scripts.grouped()),
        elsewhere: others
            .map(|other| (first_copy(other, pile.sitting), other.new))
            .collect(),
    }))
}

fn segments(row: &MarkingRow) -> Vec<Segment> {
    chart::split(
        &[
            ("done", row.agreed + row.moderated),
            ("waiting", row.differing),
            ("sitting", row.once),
            ("unknown", row.new),
        ]
        .map(|(class, count)| (class, count.into())),
    )
}

/// Leads from a sitting to its exam's page for marking.
pub(crate) async fn page(cx: Context) -> PageResult {
    let sitting = sitting::named(&cx).await?;
    Ok(Reply::Moved(match sitting.exam {
        Some(exam) => format!("/exams/{exam}/marking"),
        None => format!("/results/{}/arrived", sitting.id),
    }))
}

pub(crate) async fn progress(cx: Context) -> PageResult {
    let (sitting, late) = (cx.form.get("sitting")?, cx.form.get("late")?);
    Reply::fragment(&Progress {
        cx: &cx,
        sitting,
        late,
        rows: cx
            .call(GetMarkingStatus {
                sitting,
                count_late: late,
                whole_test: takes_whole_test(&sitting::named(&cx).await?),
            })
            .await?,
    })
}

pub(crate) async fn set_tolerance(cx: Context) -> PageResult {
    let body = SetTolerance {
        item: cx.form.get("item")?,
        tolerance: cx.form.text("tolerance"),
    };
    let set = cx
        .call(ChangeTolerance {
            sitting: cx.form.get("sitting")?,
            body,
        })
        .await?;
    Ok(Reply::done(
        "",
        t("marks.two_markers_of_question")
            .with("item", set.item)
            .with("marks", set.tolerance),
    ))
}

pub(crate) async fn script(cx: Context) -> PageResult {
    let named = sitting::named(&cx).await?;
    let mut pile @ Pile {
        sitting,
        item,
        moderate,
        late,
    } = Pile::of(&cx.form)?;
    let question = cx.call(GetMarkedQuestion { sitting, item }).await?;
    let marked = cx.form.has("marked");
    let mut answers = cx
        .call(GetScript {
            sitting,
            item,
            marker: cx.name().into(),
            moderate,
            count_late: late,
            ticket: cx.form.get("again")?,
            marked,
            candidate: None,
            whole_test: takes_whole_test(&named),
        })
        .await?;
    if marked {
        return Reply::page(t("marks.your_marks"), &Marked { pile, answers });
    }
    let answer = answers.pop();
    if answer.is_none() && cx.form.has("again") {
        return Err(ServiceError::not_found(t("marks.this_mark_cannot_be")));
    }
    if let Some(answer) = &answer {
        (pile.sitting, pile.item) = (answer.asked.sitting, answer.asked.item);
    }
    let left = left(&cx, &pile, &named).await?;
    Reply::page(
        t("marks.question_item").with("item", pile.item),
        &Script {
            pile,
            question,
            answer,
            previous: cx.form.get("previous")?,
            left,
        },
    )
}

pub(crate) async fn mark(cx: Context) -> PageResult {
    let (form, pile) = (&cx.form, Pile::of(&cx.form)?);
    let body = NewMark {
        ticket: form.text("ticket"),
        marks: form.get("marks")?,
        max: form.text("max"),
        revision: form.get("revision")?,
    };
    // A mark that is given on a student's page leads back to that page.
    let next = if form.has("stay") {
        String::new()
    } else {
        format!("{}&previous={}", pile.address(), body.ticket.percent_encoded())
    };
    let saved = Reply::done(
        next,
        t("marks.saved_marks_of_max")
            .with("marks", &body.marks)
            .with("max", &body.max),
    );
    cx.call(GiveMark {
        sitting: pile.sitting,
        item: pile.item,
        marker: cx.name().into(),
        moderate: pile.moderate,
        body,
    })
    .await?;
    Ok(saved)
}
