//! Previews and saves a bank's file: a new bank's, or one that replaces another. The form of a new test uses the same preview.

use ops_api::prepare::test_banks::{BankRow, BankSaved, GetBank, SaveBank};
use protocol::language::Language;

use crate::{pages::prepare::papers::Upload, prelude::*};

#[derive(Template)]
#[template(path = "prepare/test_banks/replace.html")]
struct Replace {
    row: BankRow,
    number: u32,
}

#[derive(Template)]
#[template(path = "prepare/test_banks/checked.html")]
struct Checked {
    html: String,
    /// `None` while the file cannot be sealed.
    preview: Option<FilePreview>,
    is_shared: bool,
}

/// What a file changes in its bank, and the doubts about its keys.
#[derive(Template)]
#[template(path = "prepare/test_banks/changes.html")]
pub(crate) struct FilePreview {
    pub(crate) found: BankSaved,
    /// Whether the form was confirmed while a doubt was not settled, or a loss of questions not agreed to.
    pub(crate) was_early: bool,
    /// Whether the form agrees that the questions which the file lacks leave the bank.
    agrees_to_gone: bool,
}

impl FilePreview {
    pub(crate) async fn new(cx: &Context, request: SaveBank) -> Result<Self, ServiceError> {
        let agreed = request.gone;
        let found = cx.call(request).await?;
        let mut preview = Self {
            was_early: false,
            agrees_to_gone: found.gone() == 0 || agreed == Some(found.gone()),
            found,
        };
        preview.was_early = cx.form.has("confirmed") && (preview.has_open_doubt() || !preview.agrees_to_gone);
        Ok(preview)
    }

    fn has_open_doubt(&self) -> bool {
        self.found.doubts.iter().any(|doubt| doubt.takes_file.is_none())
    }
}

/// Returns the request for a preview of the form's file, with the form's answers to the doubts.
pub(crate) fn request(form: &Form, upload: Upload) -> Result<SaveBank, ServiceError> {
    let answered = |answer: &str| {
        let own = form.with_prefix("key_of_").filter(|(_, value)| *value == answer);
        Some(own.map(|(number, _)| number).collect::<Vec<_>>().join(","))
    };
    Ok(SaveBank {
        gone: form.get("gone")?,
        file_keys: answered("file"),
        corrected_keys: answered("corrected"),
        ..upload.request(form)?.into()
    })
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let number = cx.form.get("bank")?;
    let row = cx.call(GetBank { bank: number }).await?.row;
    Reply::page(t("banks.replace_file"), &Replace { row, number })
}

pub(crate) async fn save(cx: Context) -> PageResult {
    let (form, upload) = (&cx.form, Upload::read(&cx.form).await?);
    let (found, is_shared) = (upload.check(form).await?, form.has("share"));
    let mut preview = None;
    if found.is_whole {
        let asked = SaveBank {
            programme: form.get("programme")?,
            bank: form.get("bank")?,
            share: is_shared,
            ..request(form, upload)?
        };
        let own = preview.insert(FilePreview::new(&cx, asked.clone()).await?);
        if form.has("confirmed") && !own.was_early {
            return Ok(saved(
                &cx.call(SaveBank {
                    confirmed: true,
                    ..asked
                })
                .await?,
            ));
        }
    }
    Reply::fragment(&Checked {
        html: found.html,
        preview,
        is_shared,
    })
}

fn saved(saved: &BankSaved) -> Reply {
    let to = saved
        .bank
        .map_or(super::ADDRESS.into(), |number| format!("/banks/{number}"));
    match (&saved.decided, &saved.changes) {
        (Some(decided), _) => Reply::decided(to, decided),
        (None, Some(_)) => Reply::done(to, t("banks.is_replaced")),
        (None, None) => Reply::done(to, t("banks.is_added")),
    }
}
