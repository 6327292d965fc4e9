//! Draws papers at random from a question bank. The blueprint is uploaded as a file, or typed as a number of questions
//! for each unit.

use ops_api::{
    PaperRow,
    prepare::{
        banks::{
            Blueprint, BlueprintRow, CountBank, DrawPapers, DrawPreview, ListDraws, NewDraw, PaperDrawRow,
            PreviewDraw,
        },
        papers::ListPapers,
        sittings::ListSittings,
    },
};

use crate::{form::Form, prelude::*};

#[derive(Template)]
#[template(path = "prepare/draws/page.html")]
struct Page {
    sources: Vec<PaperRow>,
    draws: Vec<PaperDrawRow>,
    now: i64,
}

#[derive(Template)]
#[template(path = "prepare/draws/checked.html")]
struct Checked {
    /// The table for typing how many questions to draw from each unit, or `None` if the blueprint is a file.
    units: Option<Units>,
    tags: Vec<(String, String, usize)>,
    preview: Option<DrawPreview>,
}

/// The table in which the user types how many questions to draw from each unit.
#[derive(Template)]
#[template(path = "prepare/draws/units.html")]
pub(crate) struct Units {
    /// Each row with the number of questions that the user typed for it. The row's own `questions` is how many the bank
    /// has.
    rows: Vec<(BlueprintRow, u16)>,
    papers: u16,
}

impl Units {
    pub(crate) fn read(form: &Form, held: Vec<BlueprintRow>, papers: u16) -> Result<Self, ServiceError> {
        let typed = |row| {
            form.get::<Option<u16>>(&field_of(&row))
                .map(|count| (row, count.unwrap_or_default()))
        };
        Ok(Self {
            rows: held.into_iter().map(typed).collect::<Result<_, ServiceError>>()?,
            papers: papers.max(1),
        })
    }

    /// Returns whether the bank's questions are grouped into units: some have a tag other than a section, or a section
    /// whose name contains "unit".
    pub(crate) fn are_named(&self) -> bool {
        self.rows
            .iter()
            .flat_map(|(row, _)| &row.tags)
            .any(|tag| !tag.starts_with("section:") || tag.to_lowercase().contains("unit"))
    }

    /// Builds the blueprint from the typed numbers. Returns `None` if no number is typed yet.
    pub(crate) fn blueprint(&self, form: &Form) -> Result<Option<Blueprint>, ServiceError> {
        let taken = self.rows.iter().filter(|(_, count)| *count > 0);
        let rows: Vec<_> = taken
            .map(|(row, count)| BlueprintRow {
                questions: *count,
                ..row.clone()
            })
            .collect();
        (!rows.is_empty())
            .then(|| blueprint(form, rows, self.papers))
            .transpose()
    }
}

/// Returns the name of a row's form field. It is derived from the row's content and not its index, because rows vanish
/// when another draw uses them up.
fn field_of(row: &BlueprintRow) -> String {
    format!(
        "take_{}",
        protocol::hash::Hash::blake3(row.to_string().as_bytes())
    )
}

fn blueprint(form: &Form, rows: Vec<BlueprintRow>, papers: u16) -> Result<Blueprint, ServiceError> {
    Ok(Blueprint {
        title: form.text("title"),
        papers,
        rows,
        penalty: form.get("penalty")?,
        reuse: form.has("reuse"),
    })
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (mut sources, sittings) = (
        cx.call(ListPapers { recent: true }).await?,
        cx.call(ListSittings { recent: true }).await?,
    );
    sources.retain(|one| {
        one.is_in_bank
            || !(one.released
                || one.withdrawn
                || one.draw.is_some()
                || sittings.iter().any(|row| row.paper == one.paper))
    });
    Reply::page(
        t("draws.title"),
        &Page {
            now: cx.now(),
            sources,
            draws: cx.call(ListDraws {}).await?,
        },
    )
}

pub(crate) async fn ask(cx: Context) -> PageResult {
    let (form, sources, papers) = (&cx.form, cx.form.all("source"), cx.form.get("papers")?);
    let mut checked = Checked {
        units: None,
        tags: Vec::new(),
        preview: None,
    };
    let asked = if let Ok((_, bytes)) = form.file() {
        Some(blueprint(
            form,
            blocking::run(move || import::blueprint::read(&bytes)).await??,
            papers,
        )?)
    } else {
        let bank = cx
            .call(CountBank {
                sources: Some(sources.join(",")),
                reuse: form.has("reuse"),
            })
            .await?;
        checked.tags = bank.tags;
        checked
            .units
            .insert(Units::read(form, bank.units, papers)?)
            .blueprint(form)?
    };
    if let Some(blueprint) = asked {
        let body = NewDraw { sources, blueprint };
        if form.has("confirmed") {
            return Ok(Reply::decided(
                "/papers/draws",
                &cx.call(DrawPapers { body }).await?,
            ));
        }
        checked.preview = Some(cx.call(PreviewDraw { body }).await?);
    }
    Reply::fragment(&checked)
}

pub(crate) async fn draw_of(cx: &Context, paper: &String) -> Result<Option<PaperDrawRow>, ServiceError> {
    Ok(cx
        .call(ListDraws {})
        .await?
        .into_iter()
        .find(|one| one.papers.contains(paper)))
}
