//! Shows what a release, a schedule or a dealing of shares would expose.

use ops_api::{
    access::approvals::ActPreview,
    prepare::{
        papers::GetRepeats,
        shifts::{AffectedSitting, PaperUse, PlannedRelease, PreviewRelease, ReleaseWay, ReleasesPreview},
    },
};

use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    output::{Output, printable, table},
    publish::scale,
    times,
};

/// Shows the preview of one paper, and asks for confirmation if something is unusual. Returns `None` if the centre
/// refuses the preview.
pub(super) async fn review(
    paper: &str,
    way: ReleaseWay,
    client: &Client,
    output: &Output,
) -> Result<Option<ReleasesPreview>, Failure> {
    let (approver, mut preview) = (Approver::new(client, output), fetch(paper, way, client).await?);
    let repeats = unless_refused(client.call(GetRepeats { paper: paper.into() }).await)?;
    let repeats = repeats.flatten().map(|found| found.to_string());
    let mut is_unusual = repeats.is_some();
    if let Some(preview) = &mut preview {
        preview.warnings.extend(repeats);
        is_unusual = warnings(preview).next().is_some();
        approver.show(&ActPreview::from(preview.clone()))?;
    } else if let Some(repeats) = repeats {
        output.warn(&repeats);
    }
    if is_unusual {
        approver.confirm("Go on anyway?")?;
    }
    Ok(preview)
}

/// Shows the preview before a dry run, whose own reply has the warnings.
pub(super) async fn show(
    paper: &str,
    way: ReleaseWay,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    if let Some(mut preview) = fetch(paper, way, client).await? {
        preview.warnings.clear();
        output.note(&text(&preview));
    }
    Ok(())
}

async fn fetch(paper: &str, body: ReleaseWay, client: &Client) -> Result<Option<ReleasesPreview>, Failure> {
    let paper = paper.into();
    unless_refused(client.call(PreviewRelease { paper, body }).await)
}

/// Ignores a refusal, because the approval itself will repeat it.
fn unless_refused<T>(reply: Result<T, Failure>) -> Result<Option<T>, Failure> {
    match reply {
        Err(Failure::Refused(_)) => Ok(None),
        other => other.map(Some),
    }
}

pub(crate) fn warnings(preview: &ReleasesPreview) -> impl Iterator<Item = &String> {
    let of_scales = preview.scales.iter().flat_map(|one| &one.warnings);
    preview.warnings.iter().chain(of_scales)
}

pub(crate) fn text(preview: &ReleasesPreview) -> String {
    let when = if preview.by_shares {
        "shares work from"
    } else {
        "released"
    };
    let mut lines = vec![table(
        &["paper", "origin", when, "before its last sitting"],
        preview.releases.iter().map(paper_cells),
    )];
    let sittings: Vec<_> = preview
        .releases
        .iter()
        .flat_map(|release| {
            release
                .sittings
                .iter()
                .map(|one| sitting_cells(&release.paper, one))
        })
        .collect();
    if !sittings.is_empty() {
        let names = ["paper", "sitting", "exam", "where", "opens", "ends", "registered"];
        lines.push(table(&names, sittings));
    }
    lines.extend(preview.scales.iter().flat_map(scale::lines));
    lines.extend(
        preview
            .warnings
            .iter()
            .map(|text| format!("WARNING: {}", printable(text))),
    );
    lines.join("\n")
}

fn paper_cells(one: &PlannedRelease) -> Vec<String> {
    vec![
        one.paper.clone(),
        one.draw.map_or_else(
            || "uploaded whole".into(),
            |number| format!("drawn from a bank, draw {number}"),
        ),
        times::shown(one.at),
        one.lead_ms().map_or_else(|| "-".into(), times::length),
    ]
}

fn sitting_cells(paper: &str, one: &AffectedSitting) -> Vec<String> {
    let status = match one.status {
        PaperUse::Coming => "",
        PaperUse::Reserve => ", reserve",
        PaperUse::Ended => ", ended",
        PaperUse::Cancelled => ", cancelled",
    };
    let resit = if one.is_resit { ", resit" } else { "" };
    vec![
        paper.into(),
        format!("{} ({}{resit}{status})", printable(&one.title), one.sitting),
        one.exam.clone().unwrap_or_else(|| "by batch".into()),
        printable(&one.places.join(", ")),
        times::shown(one.opens),
        times::shown(one.closes),
        one.registered.to_string(),
    ]
}
