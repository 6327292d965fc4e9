//! `parikshactl login`, `logout`, `whoami`, `account activate` and `account password`. A secret is never a command-line
//! argument, where other users of the machine could see it. A person types it at a prompt, and a script passes it as a
//! line on stdin.

use std::{
    io::{self, IsTerminal},
    path::Path,
};

use daemon::telemetry::say;
use ops_api::access::accounts::{
    ActivateAccount, Activation, ChangePassword, GetCaller, NewPassword, Profile, Secret, SignIn, SignInForm,
    SignOut, SignedIn,
};
use qrcode::{QrCode, render::unicode::Dense1x2};

use crate::{
    client::{Client, session_file::SessionFile},
    failure::Failure,
    output::Output,
    times,
};

pub(crate) const CODE: &str = "The six digits in your authenticator app";

pub(crate) async fn login(
    account: String,
    file: &SessionFile,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let path = file.prepare()?;
    let mut request = SignIn {
        account,
        body: SignInForm {
            password: ask_unseen("Password")?,
            code: None,
        },
    };
    let mut signed_in = client.call(request.clone()).await?;
    if let Some(Secret(uri)) = &signed_in.totp_uri {
        show_app_setup(uri);
    }
    if signed_in.session.is_none() {
        request.body.code = Some(ask(CODE)?);
        signed_in = client.call(request).await?;
    }
    keep(signed_in, path, output)
}

/// Activates an account and signs in. An officer who was appointed before accounts existed passes their token as
/// `secret`, instead of an invitation.
pub(crate) async fn activate(
    account: String,
    secret: Option<String>,
    file: &SessionFile,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let path = file.prepare()?;
    let invitation = secret
        .map(Secret)
        .map_or_else(|| ask("Invitation (if it has two parts, both)"), Ok)?;
    let mut request = ActivateAccount {
        account,
        body: Activation {
            invitation,
            password: choose_password()?,
            code: None,
        },
    };
    let mut signed_in = client.call(request.clone()).await?;
    if let Some(Secret(uri)) = &signed_in.totp_uri {
        show_app_setup(uri);
        request.body.code = Some(ask(CODE)?);
        signed_in = client.call(request).await?;
    }
    keep(signed_in, path, output)
}

fn show_app_setup(uri: &str) {
    let picture = QrCode::new(uri)
        .ok()
        .filter(|_| io::stderr().is_terminal())
        .map(|code| code.render::<Dense1x2>().build());
    // Print black on white whatever the terminal's colours, because not every app can scan an inverted QR code.
    for line in picture.iter().flat_map(|picture| picture.lines()) {
        eprintln!(
            "{}",
            console::style(line).for_stderr().black().on_white().on_bright()
        );
    }
    say(format_args!(
        "Add this to an authenticator app on your phone:\n{uri}"
    ));
}

pub(crate) async fn change_password(
    file: &SessionFile,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let path = file.prepare()?;
    let body = NewPassword {
        old: ask_unseen("Present password")?,
        new: choose_password()?,
    };
    keep(client.call(ChangePassword { body }).await?, path, output)
}

pub(crate) async fn logout(file: &SessionFile, client: &Client, output: &Output) -> Result<(), Failure> {
    if file.read()?.is_none() {
        output.note("you are not signed in");
        return Ok(());
    }
    let path = file.prepare()?;
    std::fs::remove_file(path).map_err(|error| Failure::file(path, &error))?;
    match client.call(SignOut {}).await {
        Err(Failure::Refused(problem)) if problem.status == 401 => {}
        other => other
            .inspect_err(|_| output.warn("the session is deleted here, but those on other machines go on"))?,
    }
    output.note("signed out");
    Ok(())
}

pub(crate) async fn whoami(client: &Client, output: &Output) -> Result<(), Failure> {
    output.show(&client.call(GetCaller {}).await?, |row| {
        format!(
            "{}\nstrict mode is {}",
            who(&row.profile),
            if row.strict { "on" } else { "off" }
        )
    })
}

fn keep(signed_in: SignedIn, path: &Path, output: &Output) -> Result<(), Failure> {
    let session = signed_in
        .session
        .ok_or_else(|| Failure::Other("the main server gave no session".into()))?;
    store::whole_file::replace(path, format!("{}\n", session.token.0).as_bytes())
        .map_err(|error| Failure::file(path, &error))?;
    output.show(&session.profile, |profile| {
        format!(
            "signed in as {}, until {}",
            who(profile),
            times::shown(session.expires)
        )
    })
}

fn who(profile: &Profile) -> String {
    let places = if profile.districts.is_empty() {
        String::new()
    } else {
        format!("; {}", profile.districts.join(", "))
    };
    format!("{} ({}{places})", profile.name, profile.roles_in_words())
}

fn choose_password() -> Result<Secret, Failure> {
    let password = ask_unseen("New password (at least 12 characters)")?;
    if io::stdin().is_terminal() && ask_unseen("The same again")?.0 != password.0 {
        return Err(Failure::Usage(
            "the two passwords differ; nothing was changed".into(),
        ));
    }
    Ok(password)
}

fn ask_unseen(what: &str) -> Result<Secret, Failure> {
    if !io::stdin().is_terminal() {
        return ask(what);
    }
    eprint!("{what}: ");
    given(what, console::Term::stderr().read_secure_line())
}

pub(crate) fn ask(what: &str) -> Result<Secret, Failure> {
    if io::stdin().is_terminal() {
        eprint!("{what}: ");
    }
    given(
        what,
        io::stdin()
            .lines()
            .next()
            .transpose()
            .map(Option::unwrap_or_default),
    )
}

fn given(what: &str, line: io::Result<String>) -> Result<Secret, Failure> {
    let line = line.ok().filter(|line| !line.is_empty());
    line.map(Secret).ok_or_else(|| {
        Failure::Usage(format!(
            "{what}: nothing was given; type it, or give it as the next line on stdin"
        ))
    })
}
