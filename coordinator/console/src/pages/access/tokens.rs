//! The tokens of an examiner or a programme, with the form that makes one. Officers see those of all owners here.

use ops_api::access::tokens::{AddOwnToken, ListTokens, NewOwnToken, OwnedToken, RemoveToken, TokenEnd};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "access/tokens/list.html")]
struct List<'a> {
    cx: &'a Context,
    /// Each token's name and details.
    tokens: Vec<(String, OwnedToken)>,
}

#[derive(Template)]
#[template(path = "access/tokens/made.html")]
struct Made {
    secret: String,
}

/// Returns how long a token works, or why it has ended.
fn life(token: &OwnedToken) -> Text {
    match (token.ended, token.expires) {
        (Some(TokenEnd::Expired), _) => t("tokens.has_expired"),
        (Some(TokenEnd::Lapsed), _) => t("tokens.has_lapsed"),
        (Some(TokenEnd::Restored), _) => t("tokens.ended_by_restore"),
        (None, Some(at)) => t("tokens.works_until").with("day", at.day()),
        (None, None) => t("tokens.works_until_revoked"),
    }
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let programme = cx.form.get("programme")?;
    let all = cx.call(ListTokens { programme }).await?.into_iter();
    let tokens = all
        .filter_map(|row| Some((row.account.profile.name, row.owned?)))
        .collect();
    Reply::page(t("people.tokens_of_programs"), &List { cx: &cx, tokens })
}

pub(crate) async fn add(cx: Context) -> PageResult {
    let body = NewOwnToken {
        name: cx.form.text("name"),
        read_only: cx.form.has("read_only"),
        days: cx.form.get("days")?,
    };
    let programme = cx.form.get("programme")?;
    let secret = cx.call(AddOwnToken { programme, body }).await?.secret.0;
    Reply::fragment(&Made { secret })
}

/// Revokes a token of the board too, whose form names no owner.
pub(crate) async fn remove(cx: Context) -> PageResult {
    let request = RemoveToken {
        token: cx.form.text("token"),
        programme: cx.form.get("programme")?,
        examiner: cx.form.get("examiner")?,
    };
    Ok(Reply::decided("", &cx.call(request).await?))
}
