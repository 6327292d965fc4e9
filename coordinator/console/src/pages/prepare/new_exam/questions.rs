//! Where a class test gets its papers: one file for all, or a draw for each batch from a file or from an earlier test's bank.

use ops_api::prepare::banks::{Blueprint, CountBank, NewDraw};

use crate::{
    pages::prepare::{
        draws,
        papers::{Findings, Upload},
    },
    prelude::*,
};

/// The maximum length of a question bank's title, which is taken from its file's name. It is short enough to fit into a
/// paper's title in any writing system.
const NAME_CHARS_MAX: usize = 80;

pub(super) enum Questions {
    File(Box<Upload>),
    /// The versions of an earlier bank's sealed papers, separated by commas.
    Bank(String),
}

impl Questions {
    pub(super) async fn read(cx: &Context) -> Result<Self, ServiceError> {
        Ok(match cx.form.get::<Option<String>>("bank")? {
            Some(sources) => Self::Bank(sources),
            None => Self::File(Upload::read(&cx.form).await?.into()),
        })
    }

    pub(super) async fn check(&self, cx: &Context) -> Result<Findings, ServiceError> {
        let bank = match self {
            Self::File(upload) => return upload.check(&cx.form).await,
            Self::Bank(sources) => {
                cx.call(CountBank {
                    sources: Some(sources.clone()),
                    reuse: cx.form.has("reuse"),
                })
                .await?
            }
        };
        Ok(Findings {
            is_whole: true,
            is_bank: true,
            units: bank.units,
            electives: bank.electives,
            ..Findings::default()
        })
    }

    /// Seals the questions, and returns the papers for the test: the papers drawn with `blueprint` or, without one, the
    /// uploaded paper itself.
    pub(super) async fn seal(
        self,
        cx: &Context,
        blueprint: Option<Blueprint>,
    ) -> Result<Vec<String>, ServiceError> {
        let sources = match self {
            Self::Bank(sources) => sources.split(',').map(Into::into).collect(),
            Self::File(upload) => {
                let mut request = upload.request(&cx.form)?;
                if blueprint.is_some() {
                    // Store no penalty in the bank: negative marks belong to this test, and the bank outlives it.
                    (request.title, request.penalty) = (
                        Some(cx.form.file()?.0.chars().take(NAME_CHARS_MAX).collect()),
                        None,
                    );
                }
                let imported = cx.call(request).await?;
                [imported.row]
                    .into_iter()
                    .chain(imported.further)
                    .map(|row| row.paper)
                    .collect()
            }
        };
        match blueprint {
            Some(blueprint) => draws::draw_now(cx, NewDraw { sources, blueprint }).await,
            None => Ok(sources),
        }
    }
}
