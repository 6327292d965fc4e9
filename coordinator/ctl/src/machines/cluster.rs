//! `parikshactl cluster` prints the cluster's identity or its context file `ops.json`, and turns strict mode on or off.

use clap::Subcommand;
use ops_api::{
    access::accounts::{ListAccounts, SetStrict, Strict},
    context_file::ContextFile,
    machines::logs::GetCluster,
};

use crate::{
    client::{Client, context::Context},
    failure::Failure,
    output::{Output, table},
    prepare::release::summary,
};

#[derive(Debug, Subcommand)]
pub(crate) enum ClusterCommand {
    /// Prints the main server's name and public key, with which receipts and logs are checked
    Show,
    /// Prints the context without its token: the ops.json for people who sign in
    Context,
    /// Turns strict mode on or off; takes two officers
    ///
    /// In strict mode the token in ops.json has only the role engineer, and officers must sign in. It turns itself on once two
    /// officers have signed in.
    Strict {
        /// Turn strict mode on or off
        #[arg(value_parser = ["on", "off"])]
        switch: String,
    },
}

pub(crate) async fn run(
    command: ClusterCommand,
    context: &Context,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        ClusterCommand::Show => show(client, output).await,
        ClusterCommand::Context => {
            let file = ContextFile {
                urls: context.urls.iter().map(ToString::to_string).collect(),
                ca: context.ca.clone(),
                token: String::new(),
            };
            Output::new(true).show(&file, |_| String::new())
        }
        ClusterCommand::Strict { switch } => {
            let on = switch == "on";
            let decided = client.call(SetStrict { body: Strict { on } }).await?;
            let accounts = client.call(ListAccounts {}).await.unwrap_or_default();
            if on
                && accounts
                    .iter()
                    .filter(|row| row.active && row.profile.roles.contains(&protocol::role::Role::Officer))
                    .count()
                    == 2
            {
                output.warn("only two officers can sign in. If one loses their phone, nothing can be approved ever again; add a third");
            }
            output.show(&decided, summary)
        }
    }
}

async fn show(client: &Client, output: &Output) -> Result<(), Failure> {
    let row = client.call(GetCluster {}).await?;
    output.show(&row, |row| {
        let rows = [
            ("name", &row.name),
            ("identity", &row.id),
            ("public key", &row.public_key),
        ];
        table(
            &["installation", ""],
            rows.map(|(name, value)| vec![name.to_owned(), value.clone()]),
        )
    })
}
