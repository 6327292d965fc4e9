//! `parikshactl readiness`: how many venues are ready for the coming sittings, what the others lack, and whom to call.

use ops_api::{
    exam_day::readiness::{DistrictReadiness, Gap, GetReadiness, Lacking, ReadinessReport, SiteReadiness},
    first_names,
};

use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable, table},
};

pub(crate) async fn run(district: Option<String>, client: &Client, output: &Output) -> Result<(), Failure> {
    let asked = client.call(GetReadiness { district });
    let report = output.spin("asking the main server", asked).await?;
    output.show(&*report, text)?;
    match report.venues - report.ready {
        0 => Ok(()),
        count => Err(Failure::NotReady(count)),
    }
}

/// Formats the report, grouped by what is lacking. Each group has a line per district, or a line per venue if the
/// report covers only one district.
fn text(report: &ReadinessReport) -> String {
    let row = |one: &DistrictReadiness| {
        let contacts = one
            .contacts
            .iter()
            .map(|contact| format!("{} {}", contact.name, contact.phone));
        let contacts = printable(&contacts.collect::<Vec<_>>().join(", "));
        vec![
            one.name.clone(),
            format!("{} of {}", one.ready, one.venues),
            contacts,
        ]
    };
    let mut parts = vec![table(
        &["district", "ready", "call"],
        report.districts.iter().map(row),
    )];
    for (gap, districts) in report.by_gap() {
        let count: u64 = districts.iter().map(Lacking::venues).sum();
        let mut lines = vec![format!("{} ({count})", heading(gap))];
        for Lacking { district, sites } in districts {
            if report.districts.len() == 1 || sites.len() == 1 {
                lines.extend(
                    sites
                        .iter()
                        .map(|(site, detail)| format!("  {}: {}: {detail}", district.name, name(site))),
                );
            } else {
                let names: Vec<_> = sites.iter().map(|(site, _)| name(site)).collect();
                lines.push(format!(
                    "  {}: {}",
                    district.name,
                    first_names(names.iter().map(String::as_str))
                ));
            }
        }
        parts.push(
            lines
                .iter()
                .map(|line| printable(line))
                .collect::<Vec<_>>()
                .join("\n"),
        );
    }
    parts.push(format!(
        "{} of {} exam centres are ready",
        report.ready, report.venues
    ));
    parts.join("\n\n")
}

fn name(site: &SiteReadiness) -> String {
    match (&site.venue, site.serves.len()) {
        (Some(venue), _) => venue.clone(),
        (None, 0) => "its own exam servers".into(),
        (None, count) => format!("its own exam servers (for {count} of its exam centres)"),
    }
}

fn heading(gap: Gap) -> &'static str {
    match gap {
        Gap::NoNode => {
            "no exam server: give `parikshactl node invite`, or seat everybody at an exam centre with exam servers"
        }
        Gap::NotJoined => "invited, but not joined: set the exam server up with its invitation",
        Gap::OneNode => "only one exam server: give `parikshactl node invite` for a second",
        Gap::NotHeard => "not heard: check the power and the line",
        Gap::Roster => "candidates are missing: leave the exam servers on with a line, or send a bundle",
        Gap::Paper => "the paper is missing: leave the exam servers on with a line, or send a bundle",
        Gap::Certificate => "certificate: renew it",
        Gap::Clock => "the time is wrong: `pariksha-node doctor` there says how to set it",
        Gap::Drill => "no drill that counts: give `pariksha-node drill` there",
        Gap::HallSheets => "hall sheets are void: give `parikshactl hall sheet`, and destroy the old ones",
        Gap::Other => "an exam server has a fault: give `pariksha-node doctor` there",
    }
}
