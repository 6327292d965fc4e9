//! The sample's accounts: an engineer, an office in each district, and two officers.

use super::rows;
use crate::demo::{
    officers,
    plan::{DISTRICTS, Plan},
    system::System,
};

/// Creates the sample's accounts. The officers are activated last, because from then on every change needs the approval
/// of two officers.
pub(super) async fn add(system: &mut System) -> anyhow::Result<()> {
    let mut people = vec![("Duty engineer".to_owned(), vec!["engineer"])];
    for (district, _) in DISTRICTS {
        let name = district[..1].to_uppercase() + &district[1..];
        system.ask(&["district", "rename", district, &name]).await?;
        people.push((
            format!("{name} office"),
            vec!["district", "--districts", district],
        ));
    }
    people.extend(officers::NAMES.map(|name| (name.to_owned(), vec!["officer"])));
    let accounts = system.ask(&["account", "list"]).await?;
    for (name, roles) in people
        .iter()
        .filter(|(name, _)| rows(&accounts).iter().all(|row| row["name"] != **name))
    {
        system
            .ask(
                &[
                    &["account", "add", name, "--phone", "00000 00000", "--roles"],
                    &roles[..],
                ]
                .concat(),
            )
            .await?;
    }
    for name in officers::NAMES {
        if !rows(&accounts)
            .iter()
            .any(|row| row["name"] == name && row["active"] == true)
        {
            let invitation = system.ask(&["account", "invitation", name]).await?;
            officers::activate(
                &system.plan,
                name,
                invitation["code"].as_str().unwrap_or_default(),
            )
            .await?;
        }
    }
    Ok(())
}

/// Has the officers confirm the accounts that were made before theirs, unless an earlier start has done so.
pub(super) async fn confirm(plan: &Plan) -> anyhow::Result<()> {
    let accounts = officers::ask(plan, officers::NAMES[0], &["account", "list"]).await?;
    if rows(&accounts).iter().any(|row| row["unconfirmed"] == true) {
        officers::both(plan, &["account", "confirm"]).await?;
    }
    Ok(())
}
