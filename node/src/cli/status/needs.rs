//! Formats the list of candidates with accessibility needs, which `status` shows to the invigilator.

use std::net::SocketAddr;

use anyhow::bail;
use protocol::needs::Need;
use reqwest::StatusCode;

use crate::service::{Presence, WithNeeds};

/// The maximum number of candidates listed below the status table, so that the table stays on the screen.
const NAMED_MAX: usize = 15;

/// Fetches the candidates with accessibility needs. The node returns them only to its own user and to root.
pub(super) async fn ask(address: SocketAddr) -> anyhow::Result<Vec<WithNeeds>> {
    let client = crate::cli::operator_port::client()
        .timeout(crate::cli::operator_port::STATUS_MAX)
        .build()?;
    let answer = client.get(format!("http://{address}/needs")).send().await?;
    match answer.status() {
        StatusCode::FORBIDDEN => bail!("{}", answer.text().await?.trim()),
        _ => Ok(answer.error_for_status()?.json().await?),
    }
}

/// Lists at most [`NAMED_MAX`] candidates with accessibility needs who sit now or soon, and counts the others.
pub(super) fn briefly(all: &[WithNeeds]) -> String {
    let near = all.iter().filter(|one| one.presence.is_some());
    format_list(all.len(), near.take(NAMED_MAX))
}

/// Lists every candidate who has accessibility needs, however far off their sitting is.
pub(super) fn fully(all: &[WithNeeds]) -> String {
    format_list(all.len(), all.iter())
}

fn format_list<'a>(count: usize, named: impl Iterator<Item = &'a WithNeeds>) -> String {
    let mut lines: Vec<String> = named.map(line).collect();
    let others = count - lines.len();
    if others > 0 {
        lines.push(format!(
            "{others} not named here: `pariksha-node status --needs` names all"
        ));
    }
    lines.insert(0, format!("candidates with needs: {count}"));
    lines.join("\n  ")
}

fn line(one: &WithNeeds) -> String {
    let facts = [("", &one.name), ("roll ", &one.roll)];
    let known = facts.iter().filter(|(_, fact)| !fact.is_empty());
    let who: Vec<String> = known.map(|(word, fact)| format!("{word}{fact}")).collect();
    let presence = match one.presence {
        Some(Presence::Answering) => ", answering",
        Some(Presence::SignedIn) => ", signed in",
        Some(Presence::Expected) => ", expected",
        None => "",
    };
    let minutes = (u32::from(one.extra_permille) * 60 + 500) / 1000;
    let time = format!("{minutes} extra minutes an hour");
    let words = one.needs.iter().map(|need| match need {
        Need::Time => time.as_str(),
        Need::Scribe => "scribe",
        Need::Letters => "large letters",
        Need::Contrast => "high contrast",
        Need::Reader => "reader or screen reader",
    });
    let needs = words.collect::<Vec<_>>().join(", ");
    format!("{} ({}){presence}: {needs}", one.candidate, who.join(", "))
}
