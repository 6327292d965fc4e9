//! `parikshactl capacity` estimates the resources for a number of candidates, and lists every assumption. With
//! `--candidates` it works offline, even before a cluster exists. Without it, it plans for the seats of the imported
//! venues.

mod parameters;
mod plan;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use ops_api::prepare::venues::ListVenues;
use papers::plural::counted;

use self::{
    parameters::Source,
    plan::{Centre, District, Need, Plan, plan, plan_for_seats},
};
use crate::{
    client::Client,
    failure::Failure,
    output::{Output, table},
};

/// The size of the exam, as far as it is given.
#[derive(Debug, Clone, Copy, clap::Args)]
#[command(group = clap::ArgGroup::new("places").args(["districts", "venues"]).requires("candidates"))]
pub(crate) struct Flags {
    /// Candidates who sit at one time, in the whole state [default: one at each seat of the imported exam centres, each with its own exam
    /// servers]
    #[arg(long, requires = "places", value_parser = clap::value_parser!(u64).range(1..=1_000_000_000))]
    candidates: Option<u64>,
    /// Districts that they are spread over, each with its own exam servers
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=10_000))]
    districts: Option<u64>,
    /// Or exam centres that they are spread over, each with its own exam servers
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    venues: Option<u64>,
    /// Questions of the paper
    #[arg(long = "questions", value_name = "QUESTIONS", value_parser = clap::value_parser!(u64).range(1..=1_000))]
    items: u64,
    /// Candidates who sit at one time in the largest district or exam centre [default: 1.5 times the mean]
    #[arg(long, value_name = "CANDIDATES", requires = "candidates")]
    largest: Option<u64>,
    /// Candidates of all sittings of one test, whose answers the main server keeps [default: --candidates]
    #[arg(long, value_name = "CANDIDATES", value_parser = clap::value_parser!(u64).range(1..=1_000_000_000))]
    registered: Option<u64>,
}

impl Flags {
    /// Returns the exam size given by the flags, or `None` if it must be derived from the imported venues.
    pub(crate) fn need(self) -> Option<Need> {
        Some(Need {
            candidates: self.candidates?,
            districts: self.districts.unwrap_or_default(),
            venues: self.venues,
            items: self.items,
            largest: self.largest,
            registered: self.registered,
        })
    }
}

pub(crate) fn run(need: Need, output: &Output) -> Result<(), Failure> {
    need.validate().map_err(Failure::Usage)?;
    output.show(&plan(need), text)
}

pub(crate) async fn run_on_venues(flags: Flags, client: &Client, output: &Output) -> Result<(), Failure> {
    let rows = client.call(ListVenues {}).await?;
    let seats: Vec<u64> = rows.iter().map(|row| row.venue.seats().into()).collect();
    if seats.is_empty() {
        return Err(Failure::Usage(
            "no exam centres are imported; give --candidates, with --districts or --venues".into(),
        ));
    }
    let candidates = seats.iter().sum();
    let need = Need {
        candidates,
        districts: rows
            .iter()
            .map(|row| row.venue.district)
            .collect::<BTreeSet<_>>()
            .len() as u64,
        venues: Some(seats.len() as u64),
        items: flags.items,
        largest: seats.iter().copied().max(),
        // `candidates` counts all seats, which may outnumber the registered candidates.
        registered: flags.registered.map(|registered| registered.max(candidates)),
    };
    output.show(&plan_for_seats(need, &seats), text)
}

fn text(plan: &Plan) -> String {
    let (need, (count, place)) = (&plan.need, plan.need.places());
    let mut parts = vec![
        format!(
            "{}, {}, {}",
            counted(need.candidates, "candidate", "candidates"),
            counted(count, place, &format!("{place}s")),
            counted(need.items, "question", "questions")
        ),
        districts(plan, place),
        centre(&plan.centre),
        money(plan),
    ];
    parts.extend(plan.remarks.iter().map(|remark| format!("Mind: {remark}.")));
    parts.push(assumptions(plan));
    parts.join("\n\n")
}

fn districts(plan: &Plan, place: &str) -> String {
    type Row = (&'static str, fn(&District) -> String);
    let rows: [Row; 12] = [
        ("candidates", |district| district.candidates.to_string()),
        ("exam servers", |district| district.nodes.to_string()),
        ("candidates per exam server, one down", |district| {
            district.candidates_per_node.to_string()
        }),
        ("memory per exam server, MB", |district| {
            whole(district.memory_mb_per_node)
        }),
        ("disk per exam server, GB", |district| {
            whole(district.disk_gb_per_node)
        }),
        ("answers/s", |district| whole(district.answers_per_second)),
        ("an exam server's cores in the start rush, %", |district| {
            tenth(100.0 * district.rush_cpu_share)
        }),
        ("WAN up while it runs, Mbit/s", |district| {
            tenth(district.wan_up_mbit)
        }),
        ("WAN up after a day without, Mbit/s", |district| {
            tenth(district.wan_catch_up_mbit)
        }),
        ("WAN down before a sitting, MB per exam server", |district| {
            tenth(district.wan_down_mb_per_node)
        }),
        ("LAN in the start rush, Mbit/s", |district| {
            whole(district.lan_rush_mbit)
        }),
        ("$ a month", |district| whole(district.dollars)),
    ];
    let line = |(name, show): Row| {
        vec![
            name.to_owned(),
            show(&plan.mean_district),
            show(&plan.largest_district),
        ]
    };
    table(
        &[&format!("each {place}"), "mean", "largest"],
        rows.into_iter().map(line),
    )
}

fn centre(centre: &Centre) -> String {
    let rows = [
        ("installations", centre.clusters.to_string()),
        ("machines", centre.coordinators.to_string()),
        ("answers/s", whole(centre.answers_per_second)),
        (
            "memory per machine at a closing, without the system, MB",
            whole(centre.memory_mb_per_coordinator),
        ),
        ("disk per machine, GB", whole(centre.disk_gb_per_coordinator)),
        ("WAN in, Mbit/s", tenth(centre.wan_in_mbit)),
        (
            "feed to all exam servers, GB a sitting",
            tenth(centre.traffic_out_gb),
        ),
        ("$ a month", whole(centre.dollars)),
    ];
    let rows = rows.into_iter().map(|(name, value)| vec![name.to_owned(), value]);
    table(&["the main server", ""], rows)
}

fn money(plan: &Plan) -> String {
    let monthly = &plan.monthly;
    let rows = [
        (
            format!("{} exam servers and their lines", monthly.nodes),
            monthly.districts_dollars,
        ),
        ("the main server".to_owned(), monthly.centre_dollars),
        ("together".to_owned(), monthly.total_dollars),
    ];
    let rows = rows.into_iter().map(|(name, dollars)| vec![name, whole(dollars)]);
    format!(
        "{}\n{} cents a candidate and month",
        table(&["all", "$ a month"], rows),
        tenth(monthly.cents_per_candidate)
    )
}

fn assumptions(plan: &Plan) -> String {
    let rows = plan.parameters.iter().map(|parameter| {
        let source = match parameter.source {
            Source::Measured => "measured",
            Source::Assumed => "assumed",
        };
        vec![
            parameter.label.unwrap_or(parameter.name).to_owned(),
            parameter.value.to_string(),
            match parameter.unit {
                "nodes" | "coordinators" => "machines".to_owned(),
                unit => unit.to_owned(),
            },
            source.to_owned(),
            parameter.reason.to_owned(),
        ]
    });
    table(&["what it stands on", "", "unit", "source", "why"], rows)
}

/// Rounds up to a whole number, so that a need of 0.4 does not appear as 0. [`tenth`] rounds up too.
fn whole(value: f64) -> String {
    format!("{:.0}", value.ceil())
}

fn tenth(value: f64) -> String {
    format!("{:.1}", (value * 10.0).ceil() / 10.0)
}
