//! Accounts, tokens and the audit log.

use ops_api::{
    DistrictRow,
    access::{
        accounts::{
            AccountRow, AddAccount, CancelReset, ConfirmGrants, EditAccount, GetInvitation, InvitationPart,
            ListAccounts, Profile, ProfileEdit, RemoveAccount, ResetAccount,
        },
        audit::{ExportAudit, ListAudit},
        token_secret,
        tokens::{AddToken, ListTokens, NewToken},
    },
    machines::districts::ListDistricts,
};
use protocol::{
    audit::{AuditEntry, AuditOutcome},
    role::Role,
};

use crate::{form::unreadable, prelude::*};

const ENTRIES_SHOWN: u16 = 50;

#[derive(Template)]
#[template(path = "access/accounts/list.html")]
struct List<'a> {
    cx: &'a Context,
    accounts: Vec<AccountRow>,
    /// The board's tokens.
    tokens: Vec<AccountRow>,
    has_owners_tokens: bool,
    districts: Vec<DistrictRow>,
    /// The blank profile with which the forms are initialised.
    profile: Profile,
}

impl List<'_> {
    fn has_unconfirmed(&self) -> bool {
        self.accounts
            .iter()
            .chain(&self.tokens)
            .any(|row| row.unconfirmed)
    }
}

#[derive(Template)]
#[template(path = "access/accounts/account.html")]
struct Account<'a> {
    cx: &'a Context,
    is_active: bool,
    invitation: Option<InvitationPart>,
    reset_due: Option<i64>,
    profile: Profile,
    districts: Vec<DistrictRow>,
}

#[derive(Template)]
#[template(path = "access/accounts/invitation.html")]
struct Invitation {
    part: InvitationPart,
}

#[derive(Template)]
#[template(path = "access/accounts/token.html")]
struct Token {
    secret: String,
}

#[derive(Template)]
#[template(path = "access/accounts/audit.html")]
struct Audit<'a> {
    form: &'a Form,
    entries: Vec<AuditEntry>,
    /// The value of `before` for the link to older entries, or `None` if this page is not full.
    older: Option<u64>,
}

fn roles() -> [(Role, Text); 8] {
    Role::ALL.map(|role| {
        (
            role,
            match role {
                Role::Viewer => t("people.watches_exam_day"),
                Role::District => t("people.watches_own_districts_and"),
                Role::Content => t("people.uploads_papers"),
                Role::Marker => t("people.marks_and_moderates_essays"),
                Role::Officer => t("people.runs_exams_and_approves"),
                Role::Engineer => t("people.adds_and_removes_machines"),
                Role::Auditor => t("people.reads_results_and_audit"),
                Role::Metrics => t("people.for_monitoring_program"),
            },
        )
    })
}

fn profile(form: &Form) -> Result<Profile, ServiceError> {
    let roles = form
        .all("role")
        .iter()
        .map(|name| name.parse())
        .collect::<Result<_, _>>()
        .map_err(unreadable)?;
    Ok(Profile {
        name: form.text("name"),
        phone: form.text("phone"),
        roles,
        districts: form.all("district"),
        examiner: form.has("examiner"),
    })
}

async fn accounts(cx: &Context) -> Result<Vec<AccountRow>, ServiceError> {
    let mut accounts = cx.call(ListAccounts {}).await?;
    accounts.retain(|row| !row.removed);
    accounts.sort_by_cached_key(|row| {
        (
            !row.profile.roles.contains(&Role::Officer),
            row.profile.name.to_lowercase(),
        )
    });
    Ok(accounts)
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let (accounts, tokens, districts) = (
        accounts(&cx).await?,
        cx.call(ListTokens { programme: None }).await?,
        cx.call(ListDistricts {}).await?,
    );
    Reply::page(
        t("common.people"),
        &List {
            cx: &cx,
            accounts,
            has_owners_tokens: tokens.iter().any(|row| row.owned.is_some()),
            tokens: tokens
                .into_iter()
                .filter(|row| row.owned.is_none())
                .map(|row| row.account)
                .collect(),
            districts,
            profile: profile(&Form::default())?,
        },
    )
}

pub(crate) async fn add(cx: Context) -> PageResult {
    let body = profile(&cx.form)?;
    let page = body.examiner.then(|| new_account(&body.name));
    let decided = cx.call(AddAccount { body }).await?;
    // Whoever fills in this form means a further person, who may be a namesake.
    if !decided.changed {
        return Err(ServiceError::bad_request(decided.what));
    }
    Ok(Reply::decided(
        page.filter(|_| decided.done).unwrap_or_default(),
        &decided,
    ))
}

/// Returns the address of an account that was just made or reset. For an examiner, that page shows the invitation.
pub(super) fn new_account(name: &str) -> String {
    format!("/people/accounts/{}?new=true", name.percent_encoded())
}

pub(crate) async fn confirm(cx: Context) -> PageResult {
    Ok(Reply::decided("", &cx.call(ConfirmGrants {}).await?))
}

pub(crate) async fn account(cx: Context) -> PageResult {
    let name = cx.form.text("account");
    let found = accounts(&cx)
        .await?
        .into_iter()
        .find(|row| row.profile.name == name);
    let row =
        found.ok_or_else(|| ServiceError::not_found(t("people.name_has_no_account").with("name", &name)))?;
    let mut invitation = None;
    if row.profile.examiner && !row.active && cx.form.has("new") {
        invitation = cx
            .call_if_allowed(GetInvitation {
                account: name.clone(),
            })
            .await;
    }
    Reply::page(
        name,
        &Account {
            cx: &cx,
            invitation,
            is_active: row.active,
            reset_due: row.reset_due,
            profile: row.profile,
            districts: cx.call(ListDistricts {}).await?,
        },
    )
}

pub(crate) async fn change(cx: Context) -> PageResult {
    let account = cx.form.text("account");
    let decided = match cx.form.text("do").as_str() {
        "invitation" => {
            return Reply::fragment(&Invitation {
                part: cx.call(GetInvitation { account }).await?,
            });
        }
        "edit" => {
            let Profile {
                phone,
                roles,
                districts,
                examiner,
                ..
            } = profile(&cx.form)?;
            cx.call(EditAccount {
                account,
                body: ProfileEdit {
                    phone: Some(phone),
                    roles: (!examiner).then_some(roles),
                    districts: Some(districts),
                },
            })
            .await?
        }
        "reset" => cx.call(ResetAccount { account }).await?,
        "cancel-reset" => {
            cx.call(CancelReset { account }).await?;
            return Ok(Reply::done("/today", t("people.reset_is_cancelled")));
        }
        "remove" => cx.call(RemoveAccount { account }).await?,
        other => return Err(unreadable(other)),
    };
    Ok(Reply::decided("/people", &decided))
}

pub(crate) async fn add_token(cx: Context) -> PageResult {
    let secret = token_secret::new_token();
    cx.call(AddToken {
        body: NewToken {
            profile: profile(&cx.form)?,
            secret_hash: token_secret::token_hash(&secret).to_string(),
        },
    })
    .await?;
    Reply::fragment(&Token { secret })
}

pub(crate) async fn audit(cx: Context) -> PageResult {
    let form = &cx.form;
    let since = form
        .has("since")
        .then(|| form.time("since"))
        .transpose()?
        .map(|at| at.max(0) as u64);
    let entries = cx
        .call(ListAudit {
            by: form.get("by")?,
            find: form.get("find")?,
            since,
            before: form.get("before")?,
            limit: Some(ENTRIES_SHOWN),
        })
        .await?;
    let older = entries
        .first()
        .filter(|_| entries.len() == usize::from(ENTRIES_SHOWN))
        .map(|entry| entry.number);
    Reply::page(t("people.who_did_what"), &Audit { form, entries, older })
}

pub(crate) async fn export_audit(cx: Context) -> PageResult {
    Ok(Reply::File(
        format!("audit-{}.jsonl", cx.now().input()),
        cx.call(ExportAudit {}).await?,
    ))
}
