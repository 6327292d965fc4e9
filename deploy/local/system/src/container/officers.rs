//! The first two officers' accounts, and the links with which they choose their passwords.

use anyhow::{Context, Result, ensure};
use reqwest::Url;
use serde_json::Value;

use super::address::PublicUrl;
use crate::ctl::Ctl;

/// Checks the names before anything is founded. With one officer nothing could be approved, and a third needs approval.
pub(super) fn names(given: &[String]) -> Result<Vec<&str>> {
    let names: Vec<&str> = given.iter().map(|name| name.trim()).collect();
    ensure!(
        matches!(names[..], [one, other] if !one.is_empty() && !other.is_empty() && one.to_lowercase() != other.to_lowercase()),
        "PARIKSHA_OFFICERS must have two different names, such as controller,secretary"
    );
    Ok(names)
}

/// Adds the accounts while there are fewer than two officers, and returns a line for each that is not activated yet.
pub(super) async fn links(ctl: &Ctl, names: &[&str], console: &PublicUrl) -> Result<Vec<String>> {
    let mut lines = Vec::new();
    for &name in names {
        let listed = ctl.ask_now(&["account", "list"]).await?;
        let rows = listed.as_array().map_or(&[][..], Vec::as_slice);
        let is_own = |row: &&Value| {
            row["name"]
                .as_str()
                .is_some_and(|own| own.to_lowercase() == name.to_lowercase())
        };
        match rows.iter().find(is_own) {
            Some(row) if row["active"] == true || row["removed"] == true => continue,
            Some(_) => {}
            None if rows.iter().filter(|row| is_officer(row)).count() >= 2 => continue,
            None => {
                ctl.ask_now(&["account", "add", name, "--roles", "officer"])
                    .await?;
            }
        }
        // The invitation may have expired, or be one that only officers can fetch. The refusal then says what to do.
        lines.push(match ctl.ask_now(&["account", "invitation", name]).await {
            Ok(part) => {
                let code = part["code"]
                    .as_str()
                    .context("the main server gave no invitation")?;
                let page = format!("{}/activate", console.text);
                let link = Url::parse_with_params(&page, [("account", name), ("invitation", code)])?;
                format!("Give this link to the officer {name} alone: {link}")
            }
            Err(error) => format!("{error:#}"),
        });
    }
    Ok(lines)
}

fn is_officer(row: &Value) -> bool {
    row["removed"] != true
        && row["roles"]
            .as_array()
            .is_some_and(|roles| roles.contains(&"officer".into()))
}
