//! The commands of `parikshactl programme` that list, add and change programmes, and fetch trainers' invitations.

use std::path::Path;

use ops_api::{
    Decided, Operation,
    programmes::charter::{
        GetProgramme, InviteTrainers, ListProgrammes, ProgrammeRow, SettleSlips, TrainerInvitation,
    },
};
use papers::plural::counted;

use crate::{
    access::accounts::show_invitation,
    client::Client,
    failure::Failure,
    files,
    output::{Output, table},
    prepare::release::summary,
};

/// Approves an act about a programme. Once it is done, shows the invitations that it made.
pub(super) async fn decide(
    request: impl Operation<Output = Decided>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let before = inactive_managers(client).await?;
    let decided = client.call(request).await?;
    output.show(&decided, summary)?;
    for name in inactive_managers(client).await? {
        if !before.contains(&name) {
            show_invitation(name, client, output).await;
        }
    }
    Ok(())
}

async fn inactive_managers(client: &Client) -> Result<Vec<String>, Failure> {
    let all = client.call(ListProgrammes {}).await?.into_iter();
    let managers = all.flat_map(|row| row.managers).filter(|one| !one.is_active);
    Ok(managers.map(|one| one.name).collect())
}

pub(super) async fn list(client: &Client, output: &Output) -> Result<(), Failure> {
    output.show(&client.call(ListProgrammes {}).await?, |rows| {
        if rows.is_empty() {
            return "There is no programme. Officers add one with: parikshactl programme add".to_owned();
        }
        let cells = rows.iter().map(|row| {
            vec![
                row.name.clone(),
                row.title.clone(),
                managers(row),
                row.people.to_string(),
                row.trainers.to_string(),
                row.rounds.to_string(),
            ]
        });
        table(
            &["programme", "title", "managers", "people", "trainers", "rounds"],
            cells,
        )
    })
}

pub(super) async fn show(programme: String, client: &Client, output: &Output) -> Result<(), Failure> {
    let row = client.call(GetProgramme { programme }).await?;
    output.show(&row, |row| {
        let districts = if row.districts.is_empty() {
            "all".to_owned()
        } else {
            row.districts.join(", ")
        };
        format!(
            "{} ({})\nManagers:  {}\nDistricts: {districts}\nPeople:    {}\nTrainers:  {}, of whom {} not activated\nRounds:    {}",
            row.title,
            row.name,
            managers(row),
            row.people,
            row.trainers,
            row.invitations,
            row.rounds
        )
    })?;
    if !row.leavers.is_empty() {
        output.warn(&format!(
            "{} left, and could print slips that still work. A manager decides with: parikshactl programme settle-slips {} --renew, or --keep",
            row.leavers.join(", "),
            row.name
        ));
    }
    Ok(())
}

fn managers(row: &ProgrammeRow) -> String {
    let each = row.managers.iter().map(|one| {
        let note = if one.is_active { "" } else { " (invited)" };
        format!("{}{note}", one.name)
    });
    each.collect::<Vec<_>>().join(", ")
}

pub(super) async fn invitations(
    programme: String,
    out: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    // The call replaces the invitations, so the name is checked before it.
    let is_workbook = crate::table_file::is_workbook(out)?;
    let all = client.call(InviteTrainers { programme }).await?;
    let link = |one: &TrainerInvitation| {
        client.console().map_or_default(|mut url| {
            url.set_path("activate");
            let pairs = [("account", &one.name), ("invitation", &one.code.0)];
            url.query_pairs_mut().extend_pairs(pairs);
            url.to_string()
        })
    };
    let file =
        export::invitations::of_trainers(&all, link).map_err(|error| Failure::Other(error.to_string()))?;
    if is_workbook {
        crate::table_file::write(out, &file)?;
    } else {
        files::create_new(out, &file, "; name a new file")?;
    }
    output.show(&all.len(), |count| {
        format!(
            "Wrote {} to {}. Send each trainer her own row only. An invitation works once, for 7 days.",
            counted(*count, "invitation", "invitations"),
            out.display()
        )
    })
}

pub(super) async fn settle(request: SettleSlips, client: &Client, output: &Output) -> Result<(), Failure> {
    let renewed = output.spin("settling the slips", client.call(request)).await?;
    output.show(&renewed, |count| match count {
        0 => "No slip got a new code.".to_owned(),
        _ => format!(
            "{} a new code. Print those slips again.",
            counted(*count, "slip has", "slips have")
        ),
    })
}
