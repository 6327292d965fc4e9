//! `parikshactl exam screen` finds statistical signs of cheating (leads), prints or saves them, and opens a case for
//! each.

use ops_api::close::screening::{Lead, OpenCasesForLeads, ScreenExam, Screening, place};

use super::arguments::ScreenOptions;
use crate::{
    client::Client,
    failure::Failure,
    files,
    output::{Output, printable, table},
    table_file,
};

pub(super) async fn run(options: ScreenOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (exam, false_leads) = (options.exam, options.false_leads);
    if let Some(path) = &options.out {
        files::check_name(path)?;
    }
    let request = ScreenExam {
        exam: exam.clone(),
        false_leads,
    };
    let mut screening = output
        .spin("comparing the answer sheets", client.call(request))
        .await?;
    // Write the file before opening the cases, because it takes two officers to dismiss such a case.
    if let Some(path) = &options.out {
        table_file::write(path, &export::leads::csv(&screening)?)?;
    }
    if !options.dry_run {
        screening = output
            .spin(
                "opening the cases",
                client.call(OpenCasesForLeads { exam, false_leads }),
            )
            .await?;
    }
    for warning in &screening.warnings {
        output.warn(warning);
    }
    output.show(&screening, shown)?;
    if let Some(path) = &options.out {
        output.note(&format!("{} is written", path.display()));
    }
    let mut cases = screening.leads.iter().flat_map(|lead| &lead.cases);
    if cases.any(|case| case.outcome.is_none()) {
        output.note(if options.dry_run {
            "this was a dry run: no case was opened"
        } else {
            "a lead is no verdict. Decide the open cases with `parikshactl case decide`"
        });
    }
    Ok(())
}

fn shown(screening: &Screening) -> String {
    let totals = format!(
        "{} candidates: {} pairs in one hall, {} more in one exam centre, {} working times\n\
         leads: {}; false leads to expect in an honest exam: at most {:.2}",
        screening.candidates,
        screening.pairs_in_halls,
        screening.pairs_across_halls,
        screening.timed,
        screening.leads.len(),
        screening.false_leads
    );
    if screening.leads.is_empty() {
        return totals;
    }
    let row = |lead: &Lead| {
        let people = lead.findings.iter().take(1).flat_map(|finding| &finding.people);
        let seats: Vec<_> = people
            .map(|person| place(&person.seat))
            .filter(|place| !place.is_empty())
            .collect();
        let cases: Vec<_> = lead
            .cases
            .iter()
            .map(|case| format!("{} ({})", case.id, case.status()))
            .collect();
        let cells = [
            &cases.join(", "),
            &lead.district,
            &seats.join(" and "),
            &lead.text,
        ];
        cells.map(|cell| printable(cell)).to_vec()
    };
    let header = ["case", "district", "seats", "what stands out"];
    format!("{}\n{totals}", table(&header, screening.leads.iter().map(row)))
}
