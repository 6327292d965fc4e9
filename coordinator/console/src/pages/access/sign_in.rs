//! Signing in and out, activating an account, and changing one's own password.

use base64::{Engine, engine::general_purpose::STANDARD};
use ops_api::{
    access::accounts::{
        ActivateAccount, Activation, ChangePassword, GetCaller, NewPassword, Profile, Secret, SignIn,
        SignInForm, SignOut, SignedIn,
    },
    prepare::shares::ListDealings,
    programmes::charter::ListProgrammes,
};
use service::Work;

use crate::{navigation, prelude::*, reply::Page};

#[derive(Template)]
#[template(path = "access/sign_in/page.html")]
struct SignInPage;

#[derive(Template)]
#[template(path = "access/sign_in/activate.html")]
struct ActivationPage {
    /// The link in a trainer's invitation fills these in.
    account: String,
    invitation: String,
}

/// The field that asks an officer for the code from their authenticator app.
#[derive(Template)]
#[template(path = "access/sign_in/code.html")]
struct CodeField {
    /// During an activation, the QR code as a Base64-encoded SVG, and the TOTP key for typing by hand.
    setup: Option<(String, String)>,
}

#[derive(Template)]
#[template(path = "access/sign_in/me.html")]
struct OwnAccount {
    /// The papers for which the signed-in person can fetch a key share.
    shares: Vec<String>,
    profile: Profile,
}

pub(crate) async fn home(cx: Context) -> PageResult {
    let installation = cx.installation();
    if installation.time_unconfirmed && cx.may(Permission::Recover) {
        return Ok(Reply::Redirect("/time"));
    }
    if installation.key_unsaved && cx.may(Permission::Officers) {
        return Ok(Reply::Redirect("/one-pc"));
    }
    if matches!(cx.work(), Work::Programmes | Work::Training)
        && let Some([only]) = cx.call_if_allowed(ListProgrammes {}).await.as_deref()
    {
        return Ok(Reply::Moved(format!("/programmes/{}", only.name)));
    }
    Ok(Reply::Redirect(
        navigation::menu(&cx).first().map_or("/me", |(path, _)| path),
    ))
}

pub(crate) async fn unknown(_: Context) -> PageResult {
    Err(ServiceError::not_found(t("sign_in.console_has_no_page")))
}

/// Returns the layout around an empty page. Pages without live content of their own poll this.
pub(crate) async fn layout_only(_: Context) -> PageResult {
    Ok(Reply::Page(Page {
        title: String::new(),
        html: String::new(),
        sitting: None,
    }))
}

pub(crate) async fn page(_: Context) -> PageResult {
    Reply::page(t("sign_in.sign_in"), &SignInPage)
}

pub(crate) async fn sign_in(cx: Context) -> PageResult {
    let body = SignInForm {
        password: cx.form.secret("password"),
        code: code(&cx.form),
    };
    session(
        cx.call(SignIn {
            account: cx.form.text("account"),
            body,
        })
        .await?,
    )
}

/// Signs in with the session token from a link. The token is not checked here, but by the next request.
pub(crate) async fn by_link(cx: Context) -> PageResult {
    Ok(Reply::Session(cx.form.text("session").replace(
        |sign: char| sign == ';' || !sign.is_ascii_graphic(),
        "",
    )))
}

pub(crate) async fn activation(cx: Context) -> PageResult {
    let [account, invitation] = ["account", "invitation"].map(|field| cx.form.text(field));
    Reply::page(
        t("sign_in.activate_your_account"),
        &ActivationPage { account, invitation },
    )
}

pub(crate) async fn activate(cx: Context) -> PageResult {
    let body = Activation {
        invitation: Secret(cx.form.text("invitation")),
        password: new_password(&cx.form)?,
        code: code(&cx.form),
    };
    session(
        cx.call(ActivateAccount {
            account: cx.form.text("account"),
            body,
        })
        .await?,
    )
}

pub(crate) async fn own_account(cx: Context) -> PageResult {
    let mut dealings = if cx.is_examiner() {
        Vec::new()
    } else {
        cx.call(ListDealings {}).await?
    };
    dealings.retain(|dealing| {
        let mut holders = dealing.holders.iter();
        holders.any(|one| one.account == cx.name() && !one.forfeited)
    });
    Reply::page(
        cx.name(),
        &OwnAccount {
            shares: dealings.into_iter().map(|one| one.paper).collect(),
            profile: cx.call(GetCaller {}).await?.profile,
        },
    )
}

pub(crate) async fn change_password(cx: Context) -> PageResult {
    let body = NewPassword {
        old: cx.form.secret("old"),
        new: new_password(&cx.form)?,
    };
    session(cx.call(ChangePassword { body }).await?)
}

/// Signs the caller out. Without a leader their other sessions cannot be ended, but this browser's cookie is still
/// cleared.
pub(crate) async fn sign_out(cx: Context) -> PageResult {
    if cx.has_leader() {
        cx.call(SignOut {}).await?;
    }
    Ok(Reply::Session(String::new()))
}

fn code(form: &Form) -> Option<Secret> {
    form.has("code").then(|| form.secret("code"))
}

pub(crate) fn new_password(form: &Form) -> Result<Secret, ServiceError> {
    let password = Some(form.secret("password")).filter(|password| password.0 == form.secret("again").0);
    password.ok_or_else(|| ServiceError::bad_request(t("sign_in.two_passwords_differ_type")))
}

pub(crate) fn session(signed_in: SignedIn) -> PageResult {
    if let Some(session) = signed_in.session {
        return Ok(Reply::Session(session.token.0));
    }
    let setup = signed_in.totp_uri.map(|Secret(uri)| {
        let key = uri
            .split(['?', '&'])
            .find_map(|pair| pair.strip_prefix("secret="))
            .unwrap_or_default();
        (
            STANDARD.encode(papers::cards::qr::svg(&uri).unwrap_or_default()),
            key.to_owned(),
        )
    });
    Reply::fragment(&CodeField { setup })
}
