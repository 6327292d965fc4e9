//! `parikshactl account`, which manages people's accounts.

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::{
    Decided, Operation,
    access::accounts::{
        AccountRow, AddAccount, CancelReset, ConfirmGrants, EditAccount, GetInvitation, InvitationPart,
        ListAccounts, Profile, ProfileEdit, RemoveAccount, ResetAccount,
    },
    machines::one_pc::GetInstallation,
};
use protocol::role::Role;

use super::login;
use crate::{
    client::{Client, session_file::SessionFile},
    dry_run,
    failure::Failure,
    files,
    output::{Output, table},
    prepare::release::{decide, summary},
    times,
};

#[derive(Debug, Subcommand)]
pub(crate) enum AccountCommand {
    /// Lists the accounts
    List,
    /// Makes an account; the person activates it with an invitation
    ///
    /// Once there are two officers, the second approves it and gets the invitation. A new officer's invitation has two parts: each
    /// approver gets one from `account invitation`, and tells it to the new officer alone.
    Add {
        /// The name that they sign in with, and that the audit log shows
        name: String,
        /// One or more of: viewer, district, content, marker, officer, engineer, auditor, metrics
        #[arg(
            long,
            alias = "role",
            value_delimiter = ',',
            required_unless_present = "examiner"
        )]
        roles: Vec<Role>,
        /// Make an examiner, who has no role and runs her own tests alone
        #[arg(long, conflicts_with = "roles")]
        examiner: bool,
        /// For the role district, or to limit an examiner: latur,beed
        #[arg(long, alias = "district", value_delimiter = ',')]
        districts: Vec<String>,
        /// Where colleagues reach them
        #[arg(long)]
        phone: Option<String>,
    },
    /// Shows the invitation of an account that you approved; for officers, your part
    Invitation {
        /// Their name, as `account list` shows it
        name: String,
    },
    /// Sets your first password and signs you in; an officer also sets up an authenticator app
    ///
    /// It asks for the invitation and the password, and an officer for a code. A script gives them as lines on stdin. An officer types
    /// both parts of the invitation on one line.
    Activate {
        /// The name of your account
        name: String,
        /// Instead of an invitation: the file with your secret, if you became an officer without an account
        #[arg(long, value_name = "FILE", env = "PARIKSHA_OFFICER_TOKEN")]
        officer_token: Option<PathBuf>,
    },
    /// Changes your own password
    Password,
    /// Changes an account's roles, districts or phone
    #[command(group = clap::ArgGroup::new("what").required(true).multiple(true))]
    Change {
        /// Their name, as `account list` shows it
        name: String,
        /// All their roles from now on
        #[arg(long, alias = "role", group = "what", value_delimiter = ',')]
        roles: Option<Vec<Role>>,
        /// All their districts from now on
        #[arg(long, alias = "district", group = "what", value_delimiter = ',')]
        districts: Option<Vec<String>>,
        /// Where colleagues reach them
        #[arg(long, group = "what")]
        phone: Option<String>,
    },
    /// Ends a person's password and sessions, and invites them again; takes two officers
    ///
    /// Use it after a lost password or phone.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Reset {
        /// Their name, as `account list` shows it
        name: String,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Cancels a reset that was announced at a machine of the main server; takes one officer
    CancelReset {
        /// Their name, as `account list` shows it
        name: String,
    },
    /// Confirms the accounts, tokens and links that one person made alone; takes two officers
    ///
    /// In strict mode they do not work before that. `account list` and `token list` show them as unconfirmed. First remove those that
    /// the board does not know.
    Confirm,
    /// Removes an account, and ends its sessions; takes two officers
    ///
    /// This cannot be undone. --dry-run checks it first.
    Remove {
        /// Their name, as `account list` shows it
        name: String,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
}

pub(crate) async fn run(
    command: AccountCommand,
    file: &SessionFile,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        AccountCommand::List => output.show(&client.call(ListAccounts {}).await?, |rows| list(rows)),
        AccountCommand::Add {
            name,
            roles,
            examiner,
            districts,
            phone,
        } => {
            let profile = Profile {
                name,
                phone: phone.unwrap_or_default(),
                roles: roles.into_iter().collect(),
                districts,
                examiner,
            };
            add(profile, client, output).await
        }
        AccountCommand::Invitation { name } => {
            output.show(&client.call(GetInvitation { account: name }).await?, invitation)
        }
        AccountCommand::Activate { name, officer_token } => {
            let secret = officer_token
                .map(|path| files::secret::read(&path, "an officer's secret, which is one line"));
            login::activate(name, secret.transpose()?, file, client, output).await
        }
        AccountCommand::Password => login::change_password(file, client, output).await,
        AccountCommand::Change {
            name,
            roles,
            districts,
            phone,
        } => {
            let body = ProfileEdit {
                phone,
                roles: roles.map(FromIterator::from_iter),
                districts,
            };
            output.show(&client.call(EditAccount { account: name, body }).await?, summary)
        }
        AccountCommand::Reset { name, dry_run } => reset(name, dry_run, client, output).await,
        AccountCommand::CancelReset { name } => {
            client.call(CancelReset { account: name }).await?;
            output.show(&(), |()| "The reset is cancelled.".to_owned())
        }
        AccountCommand::Confirm => output.show(&client.call(ConfirmGrants {}).await?, summary),
        AccountCommand::Remove { name, dry_run } => {
            let dry_run =
                dry_run.then_some("The account would be gone for good, and its sessions would end.");
            decide(RemoveAccount { account: name }, dry_run, client, output).await
        }
    }
}

/// Warns about the consequences of adding an officer. If a call fails, it prints nothing.
async fn explain_new_officer(client: &Client, output: &Output) {
    if client
        .call(GetInstallation {})
        .await
        .is_ok_and(|one| one.approves_alone)
    {
        return output.warn("once two officers have activated their accounts, every approval takes both, each with an authenticator app. That cannot be undone");
    }
    let mut officers = client.call(ListAccounts {}).await.unwrap_or_default();
    officers.retain(|row| !row.removed && row.profile.roles.contains(&Role::Officer));
    if let [only] = &officers[..] {
        output.warn(&format!(
            "from now on it takes two officers to release a paper, close an exam or publish, and {0} is the only one. Add a second, or go back with: parikshactl account remove \"{0}\"",
            only.profile.name
        ));
    }
}

async fn reset(name: String, is_dry_run: bool, client: &Client, output: &Output) -> Result<(), Failure> {
    let request = ResetAccount {
        account: name.clone(),
    };
    if is_dry_run {
        let consequence =
            "Their password, their sessions and the shares that they have not fetched would end.";
        return dry_run::show(request, consequence, client, output).await;
    }
    invite(request, name, client, output).await.map(drop)
}

async fn add(body: Profile, client: &Client, output: &Output) -> Result<(), Failure> {
    let (name, is_officer) = (body.name.clone(), body.roles.contains(&Role::Officer));
    if invite(AddAccount { body }, name, client, output).await? && is_officer {
        explain_new_officer(client, output).await;
    }
    Ok(())
}

/// Sends a request that invites a person, and returns whether it changed anything.
async fn invite(
    request: impl Operation<Output = Decided>,
    account: String,
    client: &Client,
    output: &Output,
) -> Result<bool, Failure> {
    let decided = client.call(request).await?;
    output.show(&decided, summary)?;
    if decided.done && decided.changed {
        show_invitation(account, client, output).await;
    }
    Ok(decided.changed)
}

/// Prints an account's invitation. A failure to fetch it is only a warning, because the account exists regardless.
pub(crate) async fn show_invitation(account: String, client: &Client, output: &Output) {
    let request = GetInvitation {
        account: account.clone(),
    };
    match client.call(request).await {
        Ok(part) => output.note(&invitation(&part)),
        Err(failure) => output.warn(&without_invitation(&account, &failure)),
    }
}

fn without_invitation(name: &str, failure: &Failure) -> String {
    let command = format!("parikshactl account invitation \"{name}\"");
    match failure {
        // The caller has just approved the reset of their own account.
        Failure::Refused(problem) if problem.status == 401 => format!(
            "you are signed out now. The other officer gets your invitation with: {command}\nThen run: parikshactl account activate \"{name}\""
        ),
        _ => format!("the invitation was not fetched: {failure}\nThe command for it is: {command}"),
    }
}

fn invitation(part: &InvitationPart) -> String {
    let (name, code) = (&part.account, &part.code.0);
    let other = part.other_part.as_ref().map(|other| {
        format!(
            "It is one of two parts. {other} gets the other with: parikshactl account invitation \"{name}\"\n"
        )
    });
    format!(
        "Tell this invitation to {name}, and to nobody else: {code}\n{}Before {}, they type it under \"I have an invitation\" on the console's sign-in page.\nOr they run: parikshactl account activate \"{name}\"",
        other.unwrap_or_default(),
        times::shown(part.expires)
    )
}

fn list(rows: &[AccountRow]) -> String {
    let cells = |AccountRow {
                     profile,
                     since,
                     active,
                     removed,
                     reset_due,
                     unconfirmed,
                 }: &AccountRow| {
        let state = match (removed, active) {
            (true, _) => "removed",
            _ if reset_due.is_some() => "reset announced",
            (false, true) if *unconfirmed => "unconfirmed",
            (false, false) if *unconfirmed => "unconfirmed, not activated",
            (false, true) => "active",
            (false, false) => "not activated",
        };
        vec![
            profile.name.clone(),
            profile.roles_in_words(),
            profile.districts.join(", "),
            profile.phone.clone(),
            times::shown(*since),
            state.into(),
        ]
    };
    table(
        &["name", "roles", "districts", "phone", "since", "state"],
        rows.iter().map(cells),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_officer_who_has_approved_her_own_reset_is_sent_to_the_other_officer() {
        let ended = serde_json::json!({ "type": "", "title": "", "status": 401, "detail": "sign in again" });
        let advice = without_invitation("Asha", &Failure::Refused(serde_json::from_value(ended).unwrap()));
        assert!(advice.contains("The other officer gets") && !advice.contains("sign in again"));
    }
}
