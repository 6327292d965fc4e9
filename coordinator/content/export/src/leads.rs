//! The leads (suspected cases) from a screening for malpractice, as a table for the committee. A pair of candidates
//! takes two adjacent rows, so that their seats and answers line up.

use import::spreadsheet;
use ops_api::close::screening::{Finding, Lead, LeadCase, Screening, SeatedPerson};

use crate::Error;

const COLUMNS: [&str; 22] = [
    "case",
    "kind",
    "candidates_in_lead",
    "finding",
    "sitting",
    "district",
    "number",
    "name",
    "venue",
    "hall",
    "seat",
    "compared",
    "equal",
    "expected",
    "omega",
    "minutes",
    "usual_minutes",
    "p_value",
    "false_leads_expected",
    "false_leads_this_strong",
    "decision",
    "answers",
];

/// Returns the table as CSV. It has a header line even if there are no leads.
pub fn csv(screening: &Screening) -> Result<Vec<u8>, Error> {
    let mut rows = vec![COLUMNS.map(String::from)];
    for lead in &screening.leads {
        for finding in (1..).zip(&lead.findings) {
            let people = finding.1.people.iter();
            rows.extend(people.map(|person| row(screening, lead, finding, person)));
        }
    }
    Ok(spreadsheet::rows(rows)?)
}

fn row(
    screening: &Screening,
    lead: &Lead,
    (number, finding): (u32, &Finding),
    person: &SeatedPerson,
) -> [String; COLUMNS.len()] {
    let agreement = finding.agreement.map(|one| {
        let [expected, omega] = [one.expected, one.omega].map(|value| format!("{value:.1}"));
        [one.compared.to_string(), one.equal.to_string(), expected, omega]
    });
    let speed = finding
        .speed
        .map(|one| [one.seconds, one.usual_seconds].map(|seconds| (seconds / 60).to_string()));
    let kind = if speed.is_some() { "speed" } else { "agreement" };
    let [compared, equal, expected, omega] = agreement.unwrap_or_default();
    let [minutes, usual_minutes] = speed.unwrap_or_default();
    let [venue, hall, seat] = person.seat.clone();
    let case = lead
        .cases
        .iter()
        .find(|case| case.candidates.contains(&person.number));
    let decided = case.filter(|case| case.outcome.is_some());
    [
        case.map_or_default(|case| case.id.clone()),
        kind.into(),
        lead.candidates.len().to_string(),
        number.to_string(),
        lead.sitting.to_string(),
        lead.district.clone(),
        person.number.to_string(),
        person.name.clone(),
        venue,
        hall,
        seat,
        compared,
        equal,
        expected,
        omega,
        minutes,
        usual_minutes,
        format!("{:.1e}", finding.p_value),
        format!("{:.2}", screening.false_leads),
        format!("{:.1e}", finding.false_leads),
        decided.map_or_default(LeadCase::status).into(),
        in_groups(&person.choices),
    ]
}

/// Formats `choices` in brackets and in groups of ten, which are easier to count and which a spreadsheet does not
/// mistake for one huge number.
fn in_groups(choices: &str) -> String {
    let groups = choices.as_bytes().chunks(10).map(String::from_utf8_lossy);
    format!("[{}]", groups.collect::<Vec<_>>().join(" "))
}
