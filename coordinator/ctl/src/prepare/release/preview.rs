//! Shows what a release, a schedule or a dealing of shares would expose.

use ops_api::{
    access::approvals::ActPreview,
    prepare::{
        papers::GetRepeats,
        shifts::{PreviewRelease, ReleaseWay, ReleasesPreview},
    },
};

use crate::{access::approver::Approver, client::Client, failure::Failure, outline, output::Output};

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
        is_unusual =
            !preview.warnings.is_empty() || preview.scales.iter().any(|one| !one.warnings.is_empty());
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
        output.note(&outline::text(&outline::act(&preview.into())));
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
