//! The welcome message that is printed once the system runs: where to sit the exam, how to sign in, and what to try
//! next.

use std::fmt::Write;

use serde_json::Value;

use crate::{
    demo::{
        officers,
        plan::{DISTRICTS, Plan, TRAINING, VENUE},
        sample::{FIRST_HALL, published},
        sign_ins::{self, of_district},
    },
    invocation::to_type,
};

/// Commands to try, and what they show.
const TO_TRY: [(&str, &str); 8] = [
    ("console", "new links that sign the sample's officers in"),
    ("status", "districts, exam servers, main server, lines, portal"),
    ("wan cut mumbai", "candidates of Mumbai must notice nothing"),
    ("wan heal mumbai", "their answers arrive at the main server"),
    ("kill mumbai-1", "its candidates go on at mumbai-2"),
    ("start mumbai-1", "it comes back with all that it had"),
    ("ctl exam list", "where each exam stands"),
    ("ctl --help", "all that the board can do on the command line"),
];

/// Builds the welcome message. `staff` is the section with the staff's sign-ins.
pub(crate) fn words(plan: &Plan, staff: &str) -> anyhow::Result<String> {
    let mut text = format!("\nPariksha is running. {staff}\n\nCandidates sit the exam at\n\n");
    for node in plan.all_nodes() {
        write!(text, "  {:<13} http://localhost:{}", node.name, node.plain.port())?;
        if node.line == VENUE.line {
            write!(
                text,
                "   {} in {}, for next week's exam",
                VENUE.name, VENUE.district
            )?;
        }
        if node.line == TRAINING.0 {
            text.push_str("   for the Trainer's tests");
        }
        text.push('\n');
    }
    let sign_ins = sign_ins::of_running_exam(plan)?;
    if !sign_ins.is_empty() {
        let codes = plan.codes();
        writeln!(text, "\nSome sign-ins (all are in {}):\n", codes.display())?;
        writeln!(text, "  district    candidate number  access code")?;
    }
    for one in DISTRICTS
        .iter()
        .filter_map(|(name, _)| of_district(&sign_ins, name).next())
    {
        writeln!(
            text,
            "  {:<10}  {:<16}  {}",
            one.district,
            one.candidate.to_string(),
            one.access_code
        )?;
    }
    text += &portal(plan)?;
    writeln!(text, "\nTry next, in another terminal:\n")?;
    let width = TO_TRY
        .iter()
        .map(|(command, _)| to_type(&plan.data, command).len())
        .max();
    for (command, what) in TO_TRY {
        let line = to_type(&plan.data, command);
        writeln!(
            text,
            "  {line:<width$}  {what}",
            width = width.unwrap_or_default()
        )?;
    }
    if let Some(session) = officers::first_session(plan) {
        let session = session.display();
        writeln!(
            text,
            "\n`ctl` acts as an engineer. For an officer's commands, add --token-file {session}"
        )?;
    }
    writeln!(
        text,
        "\nLogs and data are in {}. Ctrl-C stops everything; a second start goes on.",
        plan.data.display()
    )?;
    Ok(text)
}

/// Builds the section with the portal's address and a sign-in for each of its exams. It is empty if the system has no
/// portal.
fn portal(plan: &Plan) -> anyhow::Result<String> {
    let (mut text, sign_ins) = (String::new(), sign_ins::read(&plan.portal_codes())?);
    if sign_ins.is_empty() {
        return Ok(text);
    }
    writeln!(
        text,
        "\nAfter an exam, candidates sign in to the portal at {}\n",
        plan.portal().url()
    )?;
    writeln!(text, "  {:<26}  candidate number  access code", "to see")?;
    for (exam, to_see) in published::EXAMS
        .iter()
        .zip(["a result and a certificate", "a key to object to"])
    {
        if let Some(one) = sign_ins
            .iter()
            .find(|one| one.candidate == exam.first_candidate())
        {
            writeln!(
                text,
                "  {:<26}  {:<16}  {}",
                to_see,
                one.candidate.to_string(),
                one.access_code
            )?;
        }
    }
    if plan.training_mark().exists() {
        let codes = plan.training_codes();
        writeln!(
            text,
            "\nThe sign-ins and links in {} show a training's marks and certificates.",
            codes.display()
        )?;
    }
    if published::is_unfinished(plan) {
        writeln!(
            text,
            "\nThe sample's earlier exams are being sat, marked and published now. That takes about a minute: a line here will say so."
        )?;
    }
    Ok(text)
}

/// Builds the section on where an invigilator signs in, from today's hall `sheets` of the first district.
pub(crate) fn hall(plan: &Plan, sheets: &Value) -> Option<String> {
    let sheets = sheets.as_array()?;
    let sheet = sheets
        .iter()
        .find(|sheet| sheet["hall"] == FIRST_HALL)
        .or(sheets.first())?;
    let (district, code) = (sheet["district"].as_str()?, sheet["code"].as_str()?);
    let port = plan.nodes().first()?.plain.port();
    Some(format!(
        "\n\nInvigilate a hall in {district}, with any name and today's code:\n\n  http://localhost:{port}/hall  {code}"
    ))
}
