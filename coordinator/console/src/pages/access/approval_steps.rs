//! The steps of every approval in the console. Submitting a form first returns its preview, and the button under the
//! preview submits the form again with `confirmed`.
//!
//! The second officer's page renders its preview with the same [`show`], so the two cannot differ.

use ops_api::{
    Decided,
    access::approvals::ActPreview,
    close::closings::Confirmation,
    outline::{self, Audience},
    prepare::sittings::ListSittings,
};
use service::Handler;

use crate::{pages::labels, prelude::*, reply::render, texts};

pub(crate) struct Shown {
    pub(crate) preview: ActPreview,
    pub(crate) html: String,
}

/// A preview with the button that gives the first approval.
#[derive(Template)]
#[template(path = "access/requests/ask.html")]
struct Ask<'a> {
    cx: &'a Context,
    shown: Shown,
}

/// Answers a form with the result of `preview`. If the form has the field `confirmed`, it runs `act` instead and opens
/// the address `to`. An empty `to` means the same page.
pub(crate) async fn ask(
    cx: &Context,
    preview: impl Handler<Output: Into<ActPreview>>,
    act: impl Handler<Output = Decided>,
    to: &str,
) -> PageResult {
    if cx.form.has("confirmed") {
        return Ok(Reply::decided(to, &cx.call(act).await?));
    }
    let preview: ActPreview = cx.call(preview).await?.into();
    offer(cx, preview).await.map(Reply::Fragment)
}

/// Renders a preview with the button that confirms it.
pub(crate) async fn offer(cx: &Context, preview: impl Into<ActPreview>) -> Result<String, ServiceError> {
    let shown = show(cx, &cx.form.text("exam"), preview).await?;
    render(&Ask { cx, shown })
}

/// Renders a preview for either officer. Its links point into the exam `exam_name`.
pub(crate) async fn show(
    cx: &Context,
    exam_name: &str,
    preview: impl Into<ActPreview>,
) -> Result<Shown, ServiceError> {
    let mut preview = preview.into();
    if let ActPreview::Key(key) = &mut preview {
        let sittings = cx.call(ListSittings { recent: false }).await?;
        for effect in &mut key.sittings {
            labels::relabel(&mut effect.title, effect.sitting.0, &sittings);
        }
    }
    let ticked = cx.form.all("also");
    let audience = Audience {
        reader: texts::reader(),
        exam: exam_name,
        now: cx.now(),
        // The second officer's address names the request, and that officer cannot change it.
        ticked: (!cx.form.has("request")).then_some(ticked.as_slice()),
    };
    let html = outline::act(&preview, audience).html();
    Ok(Shown { preview, html })
}

pub(crate) fn confirmation(form: &Form) -> Confirmation {
    Confirmation {
        code: form.has("code").then(|| form.secret("code")),
    }
}
