//! `parikshactl token`, which manages the tokens of programs.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use ops_api::access::{
    accounts::Profile,
    token_secret::{new_token, token_hash},
    tokens::{AddOwnToken, AddToken, ListTokens, NewOwnToken, NewToken, RemoveToken, TokenRow},
};
use protocol::role::Role;

use crate::{
    client::Client,
    failure::Failure,
    files,
    output::{Output, table},
    prepare::release::{decide, summary},
    times,
};

const NEVER_OVERWRITTEN: &str = ", and a token is never written over another file; name a new one";

#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    /// Lists the tokens; an examiner gets her own
    List {
        /// Lists this programme's tokens instead of your own
        #[arg(long)]
        programme: Option<String>,
    },
    /// Writes a new token to a file, which a script gives with --token-file
    ///
    /// A token of the board has --roles, and works once a second officer has approved it. An examiner's token acts for her, or for the
    /// programme that she manages, and works at once.
    Add {
        /// What the audit log calls it, e.g. prometheus
        name: String,
        /// One or more of: viewer, district, content, marker, officer, engineer, auditor, metrics
        #[arg(long, alias = "role", value_delimiter = ',', conflicts_with_all = ["programme", "read_only", "days"])]
        roles: Vec<Role>,
        /// For the role district: latur,beed
        #[arg(long, alias = "district", value_delimiter = ',', requires = "roles", conflicts_with_all = ["programme", "read_only", "days"])]
        districts: Vec<String>,
        /// For a manager: the programme that it acts for
        #[arg(long)]
        programme: Option<String>,
        /// It changes nothing, and gets no question, key or sign-in link
        #[arg(long)]
        read_only: bool,
        /// After how many days it expires [default: never]
        #[arg(long)]
        days: Option<u32>,
        /// The file to make, which only you can read
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Revokes a token
    ///
    /// This cannot be undone. --dry-run checks it first.
    Remove {
        /// Its name, as `token list` shows it
        name: String,
        /// The programme whose token it is
        #[arg(long)]
        programme: Option<String>,
        /// For officers: the examiner whose token it is
        #[arg(long, conflicts_with = "programme")]
        examiner: Option<String>,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
}

pub(crate) async fn run(command: TokenCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        TokenCommand::List { programme } => {
            output.show(&client.call(ListTokens { programme }).await?, |rows| list(rows))
        }
        TokenCommand::Add {
            name,
            roles,
            programme,
            read_only,
            days,
            out,
            ..
        } if roles.is_empty() => {
            let body = NewOwnToken {
                name,
                read_only,
                days,
            };
            add_own(AddOwnToken { programme, body }, &out, client, output).await
        }
        TokenCommand::Add {
            name,
            roles,
            districts,
            out,
            ..
        } => {
            let profile = Profile {
                name,
                phone: String::new(),
                roles: roles.into_iter().collect(),
                districts,
                examiner: false,
            };
            add_boards(profile, &out, client, output).await
        }
        TokenCommand::Remove {
            name,
            programme,
            examiner,
            dry_run,
        } => {
            let dry_run = dry_run.then_some("Programs that use this token would be refused.");
            decide(
                RemoveToken {
                    token: name,
                    programme,
                    examiner,
                },
                dry_run,
                client,
                output,
            )
            .await
        }
    }
}

async fn add_boards(profile: Profile, out: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    // Only a token in force is compared with the file. Otherwise a repeated command would revive a revoked secret.
    let is_named = |row: &TokenRow| row.owned.is_none() && row.account.profile.name == profile.name.trim();
    let is_repeated = out.exists()
        && client
            .call(ListTokens { programme: None })
            .await?
            .iter()
            .any(is_named);
    let secret = if is_repeated {
        files::secret::read(out, "a token")?
    } else {
        let secret = new_token();
        files::create_new(out, format!("{secret}\n").as_bytes(), NEVER_OVERWRITTEN)?;
        secret
    };
    let body = NewToken {
        profile,
        secret_hash: token_hash(&secret).to_string(),
    };
    let decided = client.call(AddToken { body }).await;
    // Delete the file only after a refusal. After any other failure, the centre may have accepted the token.
    if !is_repeated && matches!(decided, Err(Failure::Refused(_))) {
        let _ = std::fs::remove_file(out);
    }
    output.show(&decided?, summary)
}

async fn add_own(request: AddOwnToken, out: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    // The secret comes only once, so the file must prove writable first.
    files::create_new(out, &[], NEVER_OVERWRITTEN)?;
    let name = request.body.name.clone();
    let made = client
        .call(request)
        .await
        .inspect_err(|_| drop(std::fs::remove_file(out)))?;
    store::whole_file::replace(out, format!("{}\n", made.secret.0).as_bytes())
        .map_err(|error| Failure::file(out, &error))?;
    let until = made.expires.map_or_else(|| "it is revoked".into(), times::shown);
    let shown = serde_json::json!({ "name": name, "expires": made.expires });
    output.show(&shown, |_| {
        format!(
            "the token {name} is in {}, and works until {until}",
            out.display()
        )
    })
}

fn list(rows: &[TokenRow]) -> String {
    let cells = |TokenRow { account, owned }: &TokenRow| {
        let (name, since) = (account.profile.name.clone(), times::shown(account.since));
        let districts = account.profile.districts.join(", ");
        let Some(owned) = owned else {
            let state = if account.unconfirmed {
                "unconfirmed"
            } else {
                "active"
            };
            let roles = account.profile.roles_in_words();
            return vec![
                name,
                "the board".into(),
                roles,
                districts,
                since,
                String::new(),
                state.into(),
            ];
        };
        let owner = match &owned.programme {
            Some(programme) => format!("{programme}, made by {}", owned.made_by),
            None => owned.made_by.clone(),
        };
        let state = match (owned.ended, owned.expires) {
            (Some(end), _) => format!("ended: {}", end.in_words()),
            (None, Some(at)) => format!("active until {}", times::shown(at)),
            (None, None) => "active".into(),
        };
        let rights = if owned.read_only {
            "reads"
        } else {
            "reads and writes"
        };
        let used = owned.last_used.map_or_else(|| "never".into(), times::shown);
        vec![name, owner, rights.into(), districts, since, used, state]
    };
    table(
        &[
            "name",
            "for",
            "rights",
            "districts",
            "since",
            "last used",
            "state",
        ],
        rows.iter().map(cells),
    )
}
