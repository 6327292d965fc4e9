//! A programme's home, the page of one round, and a round's slips. A trainer gets the same addresses with her own groups.

use export::slips::SlipTable;
use ops_api::prepare::slips::Slip;
use ops_api::programmes::{
    charter::{GetProgramme, ProgrammeRow},
    progress::{
        GetRound, GroupRow, GroupSlips, ListRoundSlips, ListRounds, Need, NeedKind, RoundCounts, RoundDetail,
        RoundList, RoundRow, RoundSlips, RoundStage,
    },
};
use protocol::zone::Zone;

use crate::{
    chart::{self, Segment},
    pages::prepare::slips::printed::{Choice, Printed},
    prelude::*,
};

#[derive(Template)]
#[template(path = "programmes/progress/home.html")]
struct Home<'a> {
    cx: &'a Context,
    /// The address of the programme's home.
    base: String,
    programme: ProgrammeRow,
    list: RoundList,
}

#[derive(Template)]
#[template(path = "programmes/progress/round.html")]
struct Round<'a> {
    cx: &'a Context,
    base: String,
    found: RoundDetail,
    /// Whether the address asks for one district or need.
    is_filtered: bool,
}

#[derive(Template)]
#[template(path = "programmes/progress/slips.html")]
struct Slips {
    /// Whether the page offers a choice of district and trainer.
    chooses: bool,
    base: String,
    asked: ListRoundSlips,
    found: RoundSlips,
    choice: Choice,
}

pub(crate) async fn home(cx: Context) -> PageResult {
    let (programme, skip) = (cx.form.text("programme"), cx.form.get("skip")?);
    let page = Home {
        cx: &cx,
        base: base(&cx),
        programme: cx
            .call(GetProgramme {
                programme: programme.clone(),
            })
            .await?,
        list: cx
            .call(ListRounds {
                programme,
                skip,
                limit: None,
            })
            .await?,
    };
    Reply::page(&page.programme.title, &page)
}

pub(crate) async fn round(cx: Context) -> PageResult {
    let asked = GetRound {
        programme: cx.form.text("programme"),
        round: cx.form.text("round"),
        district: cx.form.get("district")?,
        need: cx.form.get("need")?,
    };
    let page = Round {
        cx: &cx,
        base: base(&cx),
        is_filtered: asked.district.is_some() || asked.need.is_some(),
        found: cx.call(asked).await?,
    };
    Reply::page(title(&page.found.row), &page)
}

pub(crate) async fn slips(cx: Context) -> PageResult {
    let choice = Choice::read(&cx.form)?;
    let asked = ListRoundSlips {
        programme: cx.form.text("programme"),
        round: cx.form.text("round"),
        district: cx.form.get("district")?,
        trainer: cx.form.get("trainer")?,
        skip: cx.form.get("skip")?,
        language: choice.language.clone(),
        qr: choice.qr(),
        limit: None,
    };
    if choice.is_table() {
        let name = format!("{}-round-{}", asked.programme, asked.round);
        let all = asked.all_pages(&cx).await?;
        let table = move |zone: &Zone| SlipTable::of_round(&all, zone);
        return choice.download(&name, table).await;
    }
    let found = cx.call(asked.clone()).await?;
    let page = Slips {
        chooses: !cx.is_trainer(),
        base: base(&cx),
        choice: choice.among(found.groups.iter().flat_map(|group| &group.slips)),
        found,
        asked,
    };
    Reply::page(t("slips.slips_of").with("title", &page.found.title), &page)
}

impl Home<'_> {
    fn managers(&self) -> String {
        let names: Vec<_> = self
            .programme
            .managers
            .iter()
            .map(|one| one.name.as_str())
            .collect();
        names.join(", ")
    }
}

impl Slips {
    fn shown(&self) -> usize {
        self.found.groups.iter().map(|group| group.slips.len()).sum()
    }

    fn district(&self) -> &str {
        self.asked.district.as_deref().unwrap_or_default()
    }

    fn trainer(&self) -> &str {
        self.asked.trainer.as_deref().unwrap_or_default()
    }

    /// Returns the fields of the page's address that choose the slips.
    fn filters(&self) -> Vec<(&'static str, String)> {
        vec![
            ("district", self.district().into()),
            ("trainer", self.trainer().into()),
        ]
    }

    fn printed<'a>(&'a self, group: &'a GroupSlips, slip: &'a Slip) -> Printed<'a> {
        Printed::new(slip, &self.found.board, &group.batch)
    }
}

fn base(cx: &Context) -> String {
    format!("/programmes/{}", cx.form.text("programme").percent_encoded())
}

fn is_manager(cx: &Context) -> bool {
    cx.is_examiner() && !cx.is_trainer()
}

fn title(round: &RoundRow) -> Text {
    t("progress.round_title")
        .with("number", &round.round)
        .with("title", &round.title)
}

/// Whether a round's numbers may change while somebody looks at them.
fn is_live(round: &RoundRow) -> bool {
    let has_ended = matches!(round.stage, RoundStage::Done | RoundStage::Cancelled);
    round.planning.is_some() || !round.needs.is_empty() || !has_ended
}

fn has_marks(round: &RoundRow) -> bool {
    round.tests_shown > 0 || round.stage == RoundStage::Closed
}

/// Whether somebody can still begin or answer.
fn is_to_be_sat(stage: impl std::borrow::Borrow<RoundStage>) -> bool {
    matches!(stage.borrow(), RoundStage::Planned | RoundStage::UnderWay)
}

/// Returns the status icon and the words for a stage.
fn stage(stage: RoundStage) -> (&'static str, Text) {
    match stage {
        RoundStage::Planned => ("later", t("progress.is_planned")),
        RoundStage::UnderWay => ("open", t("tests.is_under_way")),
        RoundStage::Over => ("open", t("tests.is_over")),
        RoundStage::Closed => ("open", t("progress.is_closed")),
        RoundStage::Done => ("ok", t("progress.is_done")),
        RoundStage::Cancelled => ("later", t("progress.is_cancelled")),
    }
}

fn round_state(round: &RoundRow) -> (&'static str, Text) {
    match round.planning {
        Some([_, 0]) if round.tests == 0 => ("open", t("progress.is_to_be_made")),
        Some([done, total @ (1..)]) if round.stage == RoundStage::Planned => (
            "open",
            t("progress.is_being_made")
                .with("done", done.grouped())
                .count(total.grouped()),
        ),
        _ => stage(round.stage),
    }
}

/// A test shows its most urgent need instead of its stage.
fn test_state(test: &GroupRow) -> (&'static str, Text) {
    let urgent = test.needs.iter().find(|kind| **kind != NeedKind::NotActivated);
    urgent.map_or_else(|| stage(test.stage), need)
}

/// Returns the status icon and the short words for a need.
fn need(kind: impl std::borrow::Borrow<NeedKind>) -> (&'static str, Text) {
    match kind.borrow() {
        NeedKind::Planning => ("act", t("progress.need_planning")),
        NeedKind::BoardsDay => ("act", t("tests.board_has_the_day")),
        NeedKind::NotConnected => ("look", t("progress.need_connection")),
        NeedKind::CutLine => ("unknown", t("progress.need_line")),
        NeedKind::Undelivered => ("unknown", t("progress.need_delivery")),
        NeedKind::Waiting => ("act", t("progress.need_manager")),
        NeedKind::Keys => ("act", t("progress.need_keys")),
        NeedKind::HeldMarks => ("act", t("progress.need_decision")),
        NeedKind::Essays => ("look", t("progress.need_essays")),
        NeedKind::Marked => ("look", t("progress.need_showing")),
        NeedKind::NoPortal => ("look", t("progress.need_portal")),
        NeedKind::NotActivated => ("look", t("progress.need_activation")),
    }
}

/// Returns the address and the label of the button with which the caller acts on a need, or sees its tests.
fn way_to(cx: &Context, base: &str, round: &RoundRow, need: &Need) -> Option<(String, Text)> {
    let (number, manages) = (&round.round, is_manager(cx));
    Some(match (need.kind, &need.first_test) {
        (NeedKind::Planning, _) => manages.then(|| (format!("{base}/list"), t("progress.import_again")))?,
        (NeedKind::BoardsDay, _) if manages && round.can_change => {
            (format!("{base}/rounds/{number}/move"), t("progress.move"))
        }
        (NeedKind::Keys, _) if manages => (
            format!("{base}/corrections?round={number}"),
            t("corrections.corrections"),
        ),
        (NeedKind::NotActivated, _) if manages => (format!("{base}/invitations"), t("progress.invitations")),
        (NeedKind::NoPortal, _) if cx.may(Permission::Officers) => {
            ("/portal".into(), t("progress.add_portal"))
        }
        (_, Some(test)) if need.tests == 1 => (format!("/exams/{test}"), t("progress.see_count").count(1)),
        (kind, _) => (
            format!("{base}/rounds/{number}?need={}#groups", kind.name()),
            t("progress.see_count").count(need.tests.grouped()),
        ),
    })
}

/// Returns the counts besides `expected`, each with its colour's class and its label.
fn parts(counts: &RoundCounts) -> [(&'static str, Text, u64); 5] {
    [
        ("done", t("common.handed_in"), counts.done),
        ("sitting", t("common.sitting"), counts.sitting),
        ("later", t("ui.not_begun"), counts.not_begun),
        ("absent", t("common.absent"), counts.absent),
        ("unheard", t("common.not_known"), counts.not_known),
    ]
}

fn segments(counts: &RoundCounts) -> Vec<Segment> {
    chart::split(&parts(counts).map(|(class, _, count)| (class, count)))
}
