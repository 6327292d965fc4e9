//! `parikshactl exam screen`: leads on copying, as a list, as a file and as cases.

use ops_api::operations::screening::{Lead, OpenCasesForLeads, ScreenExam, Screening, SeatedPerson};

use super::arguments::ScreenOptions;
use crate::{
    client::Client,
    failure::Failure,
    files::{self, NewFile},
    output::{Output, printable, table},
};

pub(super) async fn run(options: ScreenOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (exam, false_leads) = (options.exam, options.false_leads);
    if let Some(path) = &options.out {
        files::check_name(path)?;
    }
    let screening = async {
        if options.dry_run {
            client.call(ScreenExam { exam, false_leads }).await
        } else {
            client.call(OpenCasesForLeads { exam, false_leads }).await
        }
    };
    let screening = output.spin("comparing the answer sheets", screening).await?;
    if let Some(path) = &options.out {
        NewFile::create(path)?.save(&export::leads::csv(&screening)?)?;
    }
    for warning in &screening.warnings {
        output.warn(warning);
    }
    output.show(&screening, shown)?;
    if let Some(path) = &options.out {
        output.note(&format!("{} is written", path.display()));
    }
    if !screening.leads.is_empty() {
        output.note(if options.dry_run {
            "this was a dry run: no case was opened"
        } else {
            "a lead is no verdict. Each is a case now: decide it with `parikshactl case decide`"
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
            .map(SeatedPerson::place)
            .filter(|place| !place.is_empty())
            .collect();
        let cells = [&lead.case, &lead.district, &seats.join(" and "), &lead.text];
        cells.map(|cell| printable(cell)).to_vec()
    };
    let header = ["case", "district", "seats", "what stands out"];
    format!("{}\n{totals}", table(&header, screening.leads.iter().map(row)))
}
