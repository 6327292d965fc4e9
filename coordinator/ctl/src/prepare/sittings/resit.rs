//! `parikshactl sitting resit` plans another sitting for chosen candidates.

use std::path::{Path, PathBuf};

use ops_api::exam_day::amendments::{PlanResit, PreviewResit, ResitRequest};
use protocol::ids::{CandidateId, SittingId};

use super::{change::Confirmation, venues::VenueOptions};
use crate::{client::Client, failure::Failure, files, output::Output, times};

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("who").args(["venue", "venues_file"]).required(true).multiple(true))]
pub(crate) struct ResitOptions {
    /// The original sitting; the resit has the same duration
    sitting: SittingId,
    /// Their numbers: 1001,1002
    #[arg(long, group = "who", value_delimiter = ',')]
    candidates: Vec<CandidateId>,
    /// A text or CSV file whose lines begin with their numbers; it may have a header
    #[arg(long, group = "who")]
    file: Option<PathBuf>,
    /// Everybody of the sitting in these districts: latur,beed, or all
    #[arg(long, alias = "district", group = "who", value_delimiter = ',')]
    districts: Vec<String>,
    #[command(flatten)]
    venues: VenueOptions,
    /// Only this hall of the exam centre
    #[arg(long, value_name = "NAME")]
    hall: Option<String>,
    /// Everybody of the sitting with this status, such as absent; with --districts or --venue, only those there
    #[arg(long, group = "who")]
    status: Option<results::Status>,
    /// The paper's version, e.g. 2v1
    #[arg(long)]
    paper: String,
    /// From when attempts may start: +30m, 14:00 (today), or 2027-02-07T09:00
    #[arg(long, value_parser = times::moment)]
    opens: times::Moment,
    /// Until when: +2h (after the opening), or 16:00 (that day)
    #[arg(long, value_parser = times::moment)]
    closes: times::Moment,
    /// The title that candidates see [default: the original's title with "(resit)"]
    #[arg(long)]
    title: Option<String>,
    /// Why, for the audit log
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(super) async fn run(options: ResitOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let zone = client.zone().await?;
    let (sitting, opens) = (options.sitting, options.opens.resolve_ms(&zone, times::now_ms())?);
    let listed = options
        .file
        .as_deref()
        .map(numbers)
        .transpose()?
        .unwrap_or_default();
    let body = ResitRequest {
        candidates: options.candidates.into_iter().chain(listed).collect(),
        districts: options.districts,
        venues: options.venues.names()?,
        hall: options.hall,
        status: options.status,
        paper: options.paper,
        title: options.title,
        opens,
        closes: options.closes.resolve_ms(&zone, opens)?,
        reason: options.reason,
    };
    options
        .confirmation
        .run(
            PreviewResit {
                sitting,
                body: body.clone(),
            },
            PlanResit { sitting, body },
            client,
            output,
        )
        .await
}

fn numbers(path: &Path) -> Result<Vec<CandidateId>, Failure> {
    let bytes = files::read_input(path)?;
    let mut numbers = Vec::new();
    for (line, text) in (1..).zip(import::decode(&bytes).lines()) {
        let cell = text
            .split([',', ';', '\t'])
            .next()
            .unwrap_or_default()
            .trim_matches(['\u{feff}', '"', ' ']);
        match cell.parse() {
            Ok(number) => numbers.push(number),
            Err(_)
                if !text.contains(char::is_alphanumeric)
                    || (line == 1 && !cell.contains(char::is_numeric)) => {}
            Err(_) => {
                let message = format!(
                    "line {line} of {} does not begin with a candidate's number; save the numbers as the first column of a CSV file",
                    path.display()
                );
                return Err(Failure::Input {
                    message,
                    errors: Vec::new(),
                });
            }
        }
    }
    Ok(numbers)
}
