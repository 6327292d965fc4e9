//! Sets the stage: exams, papers, sittings and the key at every node, by the same commands that people use. Says how long
//! each stage took.

use std::{collections::BTreeMap, fmt::Write, time::Duration};

use anyhow::{Context, ensure};
use jiff::Timestamp;
use local::demo::{plan::DISTRICTS, sample::candidate_number};
use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};
use tests::{
    cluster::Cluster,
    crowd::{self, SignIn},
    exam::Exam,
};
use tokio::time::Instant;

use crate::scenario::Scenario;

/// How long the feed may take to bring 40,000 candidates to every node.
const FEED_WITHIN: Duration = Duration::from_mins(3);

/// Longer than any scenario: nobody's exam ends by the clock.
const ATTEMPT: &str = "3h";

/// How long a step took.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Stage {
    pub what: String,
    /// How long the stage took.
    pub seconds: f64,
}

/// The stages so far.
#[derive(Debug, Default, Clone, Serialize)]
#[serde(transparent)]
pub(crate) struct Stages(pub Vec<Stage>);

/// A candidate with their slot.
#[derive(Debug, Clone)]
pub(crate) struct Enrolled {
    /// How they sign in.
    pub sign_in: SignIn,
    /// Place in the scenario's slots.
    pub slot: u8,
}

/// A row of `parikshactl hall sheet`.
#[derive(Debug, Deserialize)]
pub(crate) struct HallCode {
    pub district: String,
    pub code: String,
}

impl Stages {
    /// Notes a step that began then, and says it.
    pub(crate) fn done(&mut self, what: &str, begun: Instant) {
        let seconds = begun.elapsed().as_secs_f64();
        eprintln!("{what}: {seconds:.1} s");
        self.0.push(Stage {
            what: what.to_owned(),
            seconds,
        });
    }
}

/// The files that a board would import for a scenario. Each slot is an exam of its own.
struct Lists {
    /// The applicants of each slot, as CSV.
    applicants: Vec<String>,
    /// The exam centres as CSV, with one hall each, if the scenario has halls.
    venues: Option<String>,
}

impl Lists {
    fn new(scenario: &Scenario) -> Self {
        let hall_size = scenario
            .halls
            .map(|halls| scenario.candidates().div_ceil(halls.get()) as usize);
        let header = hall_size.map_or(
            "number,name,district\n",
            |_| "number,name,district,venue,hall,seat\n",
        );
        let mut applicants = vec![header.to_owned(); scenario.slots.len()];
        let mut venues = String::from("district,venue,hall,seats\n");
        for (place, (district, _)) in DISTRICTS.iter().enumerate() {
            let Some(count) = scenario.districts.get(*district) else {
                continue;
            };
            let counts = scenario.by_slot(*count).into_iter().enumerate();
            let slots = counts.flat_map(|(slot, count)| (0..count).map(move |_| slot));
            for (index, slot) in slots.enumerate() {
                let number = candidate_number(place, index + 1);
                // Writing to a string cannot fail.
                let seat = hall_size.map_or_else(String::new, |size| {
                    let (venue, seat) = (index / size + 1, index % size + 1);
                    if seat == 1 {
                        let _ = writeln!(venues, "{district},College {venue},Lab,{size}");
                    }
                    format!(",College {venue},Lab,{seat}")
                });
                let _ = writeln!(applicants[slot], "{number},Teacher {number},{district}{seat}");
            }
        }
        Self {
            applicants,
            venues: hall_size.map(|_| venues),
        }
    }
}

fn exam_name(slot: usize) -> String {
    format!("swarm-{}", slot + 1)
}

/// Creates each slot's exam with its applicants, and returns everybody's way to sign in.
pub(crate) async fn enrol(
    cluster: &Cluster,
    scenario: &Scenario,
    stages: &mut Stages,
) -> anyhow::Result<Vec<Enrolled>> {
    let (lists, begun) = (Lists::new(scenario), Instant::now());
    if let Some(venues) = &lists.venues {
        let file = cluster.file("swarm-venues.csv", venues)?;
        cluster.ctl(&["venue", "import", &file]).await?;
    }
    let mut enrolled = Vec::new();
    for (slot, applicants) in (0..).zip(&lists.applicants) {
        let sign_ins = crowd::register(cluster, &exam_name(slot.into()), applicants).await?;
        enrolled.extend(sign_ins.into_iter().map(|sign_in| Enrolled { sign_in, slot }));
    }
    ensure!(
        enrolled.len() == scenario.candidates() as usize,
        "this system knows some of the swarm's candidate numbers; start with an empty one"
    );
    enrolled.sort_by_key(|one| one.sign_in.candidate);
    stages.done(&format!("{} applicants imported", enrolled.len()), begun);
    Ok(enrolled)
}

/// Imports the paper for each slot's exam, and plans its sitting for a run that begins at `begins`.
pub(crate) async fn plan_sittings(
    cluster: &Cluster,
    scenario: &Scenario,
    exam: &Exam,
    begins: Instant,
    stages: &mut Stages,
) -> anyhow::Result<Vec<SittingId>> {
    let begun = Instant::now();
    let mut sittings = Vec::new();
    let districts = scenario.districts.keys().cloned().collect::<Vec<_>>().join(",");
    for (index, slot) in scenario.slots.iter().enumerate() {
        let paper = crowd::import_paper(cluster, "swarm-paper.csv", &exam.csv).await?;
        let opens = begins + Duration::from_secs_f64(scenario.compressed(slot.opens_seconds));
        // An instant and not a wait, which `parikshactl` would count from its own start; whole seconds, never later than meant.
        let opens = Timestamp::now() + opens.saturating_duration_since(Instant::now());
        let opens = Timestamp::from_second(opens.as_second())?;
        let create = format!(
            "sitting create --exam {} --paper {paper} --opens {opens} --closes +2h --duration {ATTEMPT} --districts {districts} --title",
            exam_name(index)
        );
        let create: Vec<&str> = create.split(' ').chain([slot.name.as_str()]).collect();
        sittings.push(serde_json::from_value(cluster.ctl(&create).await?["id"].take())?);
        cluster.ctl(&["paper", "release", &paper]).await?;
    }
    stages.done("papers sealed, sittings planned, keys released", begun);
    Ok(sittings)
}

/// Today's code of each hall; none where the scenario has no halls.
pub(crate) async fn hall_codes(cluster: &Cluster, scenario: &Scenario) -> anyhow::Result<Vec<HallCode>> {
    if scenario.halls.is_none() {
        return Ok(Vec::new());
    }
    let today = Timestamp::now().in_tz("Asia/Kolkata")?.date().to_string();
    let sheet = cluster.ctl(&["hall", "sheet", "--day", &today]).await?;
    let codes: Vec<HallCode> = serde_json::from_value(sheet).context("the sheet of hall codes")?;
    ensure!(!codes.is_empty(), "no hall has a code for {today}");
    Ok(codes)
}

/// Waits until every node of every district that sits knows the last candidate of each slot, and has their sealed
/// paper and its key.
pub(crate) async fn wait_for_feed(
    cluster: &Cluster,
    enrolled: &[Enrolled],
    sittings: &[SittingId],
    stages: &mut Stages,
) -> anyhow::Result<()> {
    let (what, begun) = ("candidates, papers and keys at every node", Instant::now());
    let mut last: BTreeMap<(&str, u8), &SignIn> = BTreeMap::new();
    for one in enrolled {
        last.insert((&one.sign_in.district, one.slot), &one.sign_in);
    }
    for node in cluster.plan.nodes() {
        let of_district = last
            .iter()
            .filter(|((district, _), _)| *district == node.district);
        for ((_, slot), one) in of_district {
            let sitting = sittings[usize::from(*slot)];
            let waited_for = format!("{what} at {} (candidate {})", node.name, one.candidate);
            let url = format!("http://localhost:{}", node.plain.port());
            crowd::until_shown(&waited_for, FEED_WITHIN, &url, one, |views| {
                views.iter().any(|view| view.id == sitting && view.released)
            })
            .await?;
        }
    }
    stages.done(what, begun);
    Ok(())
}

#[cfg(test)]
mod unit_tests {
    use super::*;

    #[test]
    fn each_slots_list_has_its_share_of_the_applicants() {
        let scenario = Scenario::read("reference").unwrap().scaled_to(1000).unwrap();
        let lists = Lists::new(&scenario).applicants;
        let rows: Vec<_> = lists.iter().map(|list| list.lines().count() - 1).collect();
        assert_eq!(rows, [600, 300, 100]);
    }

    #[test]
    fn there_are_as_many_halls_as_were_asked_for() {
        let mut scenario = Scenario::read("steady").unwrap();
        scenario.halls = std::num::NonZeroU32::new(200);
        let lists = Lists::new(&scenario);
        assert_eq!(lists.venues.unwrap().lines().count(), 201);
        assert_eq!(lists.applicants[0].matches(",Lab,1\n").count(), 200);
    }
}
