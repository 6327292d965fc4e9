//! `parikshactl node invite`, `coordinator invite` and their `replace` variants. An invitation is a join token plus
//! everything that `setup` cannot find out by itself. It is pasted, or carried on a USB drive.

use std::{
    fs,
    path::{Path, PathBuf},
};

use ops_api::{
    JoinTokenMade, MakeNodeToken, NodeInvitation, NodeRow, VenuesToInvite,
    machines::{
        lan::GetLan,
        members::{
            HandOutInvitations, InviteCoordinator, InviteNode, InviteVenueNodes, ListCoordinators, ListNodes,
            RemoveCoordinator, RemoveNode,
        },
    },
};
use papers::plural::counted;
use protocol::{ids::CoordinatorId, wire::invitation::Invitation};
use upkeep::prompt::{EXTENSION, STICK_FOLDER};

use crate::{
    client::Client,
    failure::Failure,
    files,
    output::{Output, table},
    times,
};

/// What goes with a node's invitation.
#[derive(Debug, clap::Args)]
pub(crate) struct InviteOptions {
    /// The host name that candidates will type, e.g. mumbai-1.exam.example.org. Certificates that browsers trust need one
    #[arg(long)]
    host: Option<String>,
    /// Also write it to this USB drive, where `pariksha-node setup` finds it
    #[arg(long, value_name = "DIR")]
    stick: Option<PathBuf>,
    /// With --stick: the exam server's package, to be copied there too
    #[arg(long, value_name = "FILE", requires = "stick")]
    package: Option<PathBuf>,
}

/// Which exam centres get their own nodes.
#[derive(Debug, Default, clap::Args)]
#[group(skip)]
pub(crate) struct VenueOptions {
    /// The exam centre that the exam servers are for, by its name
    #[arg(long, group = "venues")]
    venue: Option<String>,
    /// Invite a pair of exam servers for each exam centre of the district that lacks them
    #[arg(long, group = "venues", conflicts_with_all = ["host", "stick"])]
    all_venues: bool,
    /// For exam centres: the domain added to each exam server's name as its host, e.g. exam.example.org
    #[arg(long, requires = "venues", conflicts_with = "host")]
    domain: Option<String>,
    /// For exam centres: write the invitations to this CSV file
    #[arg(long, value_name = "FILE", requires = "venues")]
    out: Option<PathBuf>,
}

impl VenueOptions {
    pub(crate) fn names_any(&self) -> bool {
        self.venue.is_some() || self.all_venues
    }
}

pub(crate) async fn node(
    asked: MakeNodeToken,
    options: InviteOptions,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let folder = options.prepare()?;
    let made = client.call(InviteNode { body: asked.clone() }).await?;
    if made.token.is_empty() {
        return show_joined(&made, output);
    }
    let invitation = invitation(&made, options.host, client).await?;
    show(&made, &invitation, "sudo pariksha-node setup", output)?;
    // An installation's LAN CA certifies IP addresses too, so no warning is needed if there is one.
    if invitation.host.is_none()
        && client
            .call(GetLan {})
            .await
            .unwrap_or_default()
            .certificate
            .is_none()
    {
        output.note("It has no host name, so browsers will warn. If the exam server is to have one, give this again with --host.");
    }
    folder.map_or(Ok(()), |folder| {
        put_on_stick(&folder, &asked.name, &invitation.to_string(), output)
    })
}

pub(crate) async fn venues(
    (name, district, keep): (Option<String>, String, bool),
    venues: VenueOptions,
    options: InviteOptions,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let folder = options.prepare()?;
    let body = VenuesToInvite {
        district,
        venue: venues.venue,
        name,
        keep,
        host: options.host,
        domain: venues.domain,
    };
    let all = output
        .spin(
            "inviting the exam servers",
            client.call(InviteVenueNodes { body }),
        )
        .await?;
    show_sheet(&all, venues.out.as_deref(), output)?;
    output.note_unless(all.iter().any(|one| one.changed));
    if all.iter().any(|one| one.host.is_none()) {
        output.note("Without a host name, browsers will warn. If the exam servers are to have names, give this again with --domain.");
    }
    let Some(folder) = folder else { return Ok(()) };
    all.iter()
        .try_for_each(|one| put_on_stick(&folder, &one.node, &one.invitation, output))
}

pub(crate) async fn hand_out(
    district: Option<String>,
    out: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    show_sheet(&client.call(HandOutInvitations { district }).await?, out, output)
}

fn show_sheet(all: &[NodeInvitation], out: Option<&Path>, output: &Output) -> Result<(), Failure> {
    let Some(until) = all.iter().map(|one| one.expires).min() else {
        return output.show(&all, |_| {
            "No invitation waits. parikshactl node list shows the exam servers.".into()
        });
    };
    let has_all = |file: &Path| {
        fs::read_to_string(file).is_ok_and(|text| all.iter().all(|one| text.contains(&one.invitation)))
    };
    if let Some(file) = out.filter(|file| !has_all(file)) {
        let sheet = export::invitations::csv(all).map_err(|error| Failure::Other(error.to_string()))?;
        files::create_new(
            file,
            &sheet,
            "; it may hold other invitations, so give another name",
        )?;
    }
    output.show(&all, |all| match out {
        Some(file) => format!(
            "{} in {}",
            counted(all.len(), "invitation is", "invitations are"),
            file.display()
        ),
        None => table(
            &["exam centre", "exam server", "invitation"],
            all.iter()
                .map(|one| vec![one.venue.clone(), one.node.clone(), one.invitation.clone()]),
        ),
    })?;
    output.note(&format!(
        "Each works once, until {}, and whoever has one can join as that exam server. On each machine: sudo pariksha-node setup",
        times::shown(until)
    ));
    Ok(())
}

fn put_on_stick(folder: &Path, node: &str, invitation: &str, output: &Output) -> Result<(), Failure> {
    let name = node.replace(|sign: char| !sign.is_alphanumeric() && sign != '-', "_");
    let file = folder.join(format!("{name}.{EXTENSION}"));
    let text = format!("{invitation}\n");
    if !files::holds(&file, text.as_bytes()) {
        store::whole_file::replace(&file, text.as_bytes()).map_err(|error| Failure::file(&file, &error))?;
    }
    output.note(&format!(
        "It is on the USB drive as {}. Whoever has it can join as this exam server.",
        file.display()
    ));
    Ok(())
}

/// Removes a node and invites its replacement, which gets the old node's name, district, venue and host name.
pub(crate) async fn replace_node(
    name: &str,
    undelivered: bool,
    mut options: InviteOptions,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    options.prepare()?;
    let nodes = client.call(ListNodes {}).await?;
    let is_meant =
        |row: &NodeRow| row.name.to_lowercase() == name.to_lowercase() || row.id.to_string() == name;
    let old = nodes.into_iter().find(is_meant);
    let old = old.ok_or_else(|| {
        Failure::Usage(format!(
            "there is no exam server {name}; parikshactl node list shows them"
        ))
    })?;
    let node_id = old.id.to_string();
    let removed = client
        .call(RemoveNode {
            node: node_id,
            undelivered,
            replacing: Some(true),
        })
        .await;
    if matches!(&removed, Err(Failure::Refused(problem)) if problem.kind.ends_with(":awaits-approval")) {
        let venue = old.venue.as_ref().map(|venue| format!(" --venue \"{venue}\""));
        output.note(&format!(
            "After the approval, invite the new machine: parikshactl node invite \"{}\" --district \"{}\"{}",
            old.name,
            old.district,
            venue.unwrap_or_default()
        ));
    }
    removed?;
    output.note(&format!(
        "{} was removed: nobody listens to its machine any more. Keep its disk while `parikshactl status` says that a sitting there is not delivered.",
        old.name
    ));
    options.host = options.host.or_else(|| link::web::name_in(&old.candidate_url));
    if old.venue.is_some() {
        let venue = VenueOptions {
            venue: old.venue,
            ..VenueOptions::default()
        };
        return venues(
            (Some(old.name), old.district, false),
            venue,
            options,
            client,
            output,
        )
        .await;
    }
    let asked = MakeNodeToken {
        name: old.name,
        district: old.district,
        keep: false,
    };
    node(asked, options, client, output).await
}

pub(crate) async fn coordinator(
    in_place_of: Option<u64>,
    host: Option<String>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    if let Some(id) = in_place_of {
        output
            .spin(
                "removing the machine",
                client.call(RemoveCoordinator {
                    id: CoordinatorId(id),
                }),
            )
            .await?;
        output.note(&format!("Machine {id} was removed. If it still runs, stop it."));
    }
    let made = client.call(InviteCoordinator { host }).await?;
    if made.token.is_empty() {
        return show_joined(&made, output);
    }
    let invitation = invitation(&made, None, client).await?;
    show(
        &made,
        &invitation,
        "sudo pariksha-coordinator setup, with a copy of cluster.key at hand",
        output,
    )
}

impl InviteOptions {
    /// Validates the options and prepares the USB drive, so that a failure comes before anything changes at the centre.
    /// Returns the folder on the drive, if `--stick` was given.
    fn prepare(&self) -> Result<Option<PathBuf>, Failure> {
        if let Some(host) = &self.host
            && link::web::name_in(&format!("https://{host}")) != Some(host.to_lowercase())
        {
            return Err(Failure::Usage(format!(
                "--host {host} is not a host name such as mumbai-1.exam.example.org"
            )));
        }
        let Some(stick) = &self.stick else { return Ok(None) };
        fs::read_dir(stick).map_err(|error| Failure::file(stick, &error))?;
        let folder = stick.join(STICK_FOLDER);
        fs::create_dir_all(&folder).map_err(|error| Failure::file(&folder, &error))?;
        if let Some(package) = &self.package {
            let name = package.file_name().unwrap_or_default().to_string_lossy();
            if !name.starts_with("pariksha-node") {
                return Err(Failure::Usage(format!(
                    "--package {name} is not the package pariksha-node"
                )));
            }
            // Read the whole package before writing, because source and destination may be the same file.
            let bytes = fs::read(package).map_err(|error| Failure::file(package, &error))?;
            let copy = folder.join(package.file_name().unwrap_or_default());
            if !files::holds(&copy, &bytes) {
                store::whole_file::replace_public(&copy, &bytes)
                    .map_err(|error| Failure::file(&copy, &error))?;
            }
        }
        Ok(Some(folder))
    }
}

async fn invitation(
    made: &JoinTokenMade,
    host: Option<String>,
    client: &Client,
) -> Result<Invitation, Failure> {
    let rows = client.call(ListCoordinators {}).await?;
    made.invitation(&rows, host)
        .map_err(|_| Failure::Other("the main server's token cannot be read".into()))
}

/// Prints an empty line in place of an invitation, which `join` takes on a machine that has joined.
fn show_joined(made: &JoinTokenMade, output: &Output) -> Result<(), Failure> {
    output.note(
        "This machine has joined, and needs no invitation. To put another in its place, use `replace`.",
    );
    output.note_unless(made.changed);
    let all =
        serde_json::json!({ "invitation": "", "id": made.id, "expires": null, "changed": made.changed });
    output.show(&all, |_| String::new())
}

/// Prints only the invitation on stdout, so that it can be piped. The instructions go to stderr.
fn show(
    made: &JoinTokenMade,
    invitation: &Invitation,
    command: &str,
    output: &Output,
) -> Result<(), Failure> {
    let all = serde_json::json!({ "invitation": invitation.to_string(), "id": made.id, "expires": made.expires, "changed": made.changed });
    output.show(&all, |_| invitation.to_string())?;
    output.note_unless(made.changed);
    output.note(&format!(
        "It works once, until {}. On the new machine: {command}",
        times::shown(made.expires)
    ));
    Ok(())
}
