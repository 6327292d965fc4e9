//! `parikshactl cluster` prints the cluster's identity or its context file, and switches strict mode.

use ops_api::{
    access::accounts::{ListAccounts, SetStrict, Strict},
    context_file::ContextFile,
    machines::logs::GetCluster,
};

use crate::{
    arguments::ClusterCommand,
    client::{Client, context::Context},
    failure::Failure,
    output::{Output, table},
    prepare::release::summary,
};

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
        ClusterCommand::Strict { switch, officer } => {
            let (client, on) = (officer.on(client)?, switch == "on");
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
