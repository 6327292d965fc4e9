//! The pages of an installation on one PC: the first account, the key and backups, and the time.

use ops_api::machines::backups::{BackupDrive, BackupFolder, ChooseBackupDrive, ListBackupDrives};
use ops_api::machines::one_pc::{
    ConfirmKeySaved, ConfirmTime, DownloadBackup, DownloadKey, FirstAccount, Installation, MakeFirstAccount,
    NewTime, TimeChange,
};

use crate::{pages::access::sign_in, prelude::*};

#[derive(Template)]
#[template(path = "machines/one_pc/first.html")]
struct FirstAccountPage {
    name: String,
    code: String,
}

#[derive(Template)]
#[template(path = "machines/one_pc/backup.html")]
struct BackupPage {
    /// The drives that could store the backup. The drive in use is left out, unless its backup has a problem.
    drives: Vec<BackupDrive>,
    installation: Installation,
}

#[derive(Template)]
#[template(path = "machines/one_pc/time.html")]
struct TimePage {
    installation: Installation,
}

#[derive(Template)]
#[template(path = "machines/one_pc/time_effects.html")]
struct TimeEffects {
    change: TimeChange,
}

fn installation(cx: &Context) -> Result<Installation, ServiceError> {
    let found = Some(cx.installation()).filter(|one| one.one_pc);
    found.ok_or_else(|| ServiceError::not_found(t("sign_in.console_has_no_page")))
}

pub(crate) async fn first_account(cx: Context) -> PageResult {
    let (name, code) = (installation(&cx)?.name, cx.form.text("code"));
    Reply::page(t("one_pc.make_your_account"), &FirstAccountPage { name, code })
}

pub(crate) async fn make_first_account(cx: Context) -> PageResult {
    let body = FirstAccount {
        code: cx.form.secret("code"),
        name: cx.form.text("name"),
        password: sign_in::new_password(&cx.form)?,
    };
    sign_in::session(cx.call(MakeFirstAccount { body }).await?)
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let installation = installation(&cx)?;
    // Ignore a failure, so that the key and the backup can still be downloaded while a network share hangs.
    let mut drives = cx.call(ListBackupDrives {}).await.unwrap_or_default();
    drives.retain(|drive| {
        installation
            .backup
            .as_ref()
            .is_none_or(|used| used.folder != drive.folder || used.problem.is_some())
    });
    Reply::page(t("one_pc.key_and_backup"), &BackupPage { drives, installation })
}

pub(crate) async fn choose_drive(cx: Context) -> PageResult {
    let folder = cx.form.has("folder").then(|| cx.form.text("folder"));
    let done = if folder.is_some() {
        t("one_pc.leave_drive_connected")
    } else {
        t("one_pc.backup_is_stopped")
    };
    cx.call(ChooseBackupDrive {
        body: BackupFolder { folder },
    })
    .await?;
    Ok(Reply::done("/one-pc", done))
}

pub(crate) async fn key(cx: Context) -> PageResult {
    Ok(Reply::File("cluster.key".into(), cx.call(DownloadKey {}).await?))
}

pub(crate) async fn confirm_key(cx: Context) -> PageResult {
    cx.call(ConfirmKeySaved {}).await?;
    Ok(Reply::done("/exams", t("one_pc.key_is_saved")))
}

pub(crate) async fn backup(cx: Context) -> PageResult {
    let name = format!("pariksha-{}.backup", cx.now().formatted("%Y-%m-%d-%H%M"));
    Ok(Reply::File(name, cx.call(DownloadBackup {}).await?))
}

pub(crate) async fn time(cx: Context) -> PageResult {
    let installation = installation(&cx)?;
    Reply::page(t("one_pc.the_time"), &TimePage { installation })
}

/// Confirms the time. It asks the user once more only if the new time would release a paper, end a sitting, or go
/// backwards.
pub(crate) async fn confirm_time(cx: Context) -> PageResult {
    let at = cx.form.has("at").then(|| cx.form.time("at")).transpose()?;
    let request = |dry_run| ConfirmTime {
        body: NewTime { at, dry_run },
    };
    let change = cx.call(request(true)).await?;
    if !change.effects.is_empty() && !cx.form.has("confirmed") {
        return Reply::fragment(&TimeEffects { change });
    }
    let at = cx.call(request(false)).await?.at;
    Ok(Reply::done(
        "/today",
        t("one_pc.time_is_confirmed").with("time", at.moment()),
    ))
}
