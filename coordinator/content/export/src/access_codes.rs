//! Writes the codes file. Codes exist in plain text in three places only: the codes file, the request under TLS, and the
//! printed card. The caller delivers the file before it sends anything, so that no candidate can have a code that nobody
//! knows.

use import::{lists::WORKBOOK_ROWS_MAX, spreadsheet};
use lists::application_file::{Code, Plan};

use crate::{Error, sheet::Sheet};

/// The columns of the codes file.
pub(crate) const COLUMNS: [&str; 4] = ["number", "application", "name", "access_code"];

/// Returns the codes file for an import of applicants, as CSV. `plan` must already be prepared.
pub fn applicants_csv(plan: &Plan) -> Result<Vec<u8>, Error> {
    applicants_csv_of(plan.codes())
}

/// Returns the codes file for an import of applicants, as a workbook. `plan` must already be prepared.
pub fn applicants_workbook(plan: &Plan) -> Result<Vec<u8>, Error> {
    applicants_workbook_of(plan.codes())
}

/// Returns an exam's codes file as CSV for any `codes`, such as those issued by a correction.
pub fn applicants_csv_of<'a>(codes: impl IntoIterator<Item = Code<'a>>) -> Result<Vec<u8>, Error> {
    let header = COLUMNS.map(str::to_owned);
    Ok(spreadsheet::rows(
        std::iter::once(header).chain(codes.into_iter().map(applicant)),
    )?)
}

/// Returns an exam's codes file as a workbook. Fails if it would have too many rows to be imported again.
pub fn applicants_workbook_of<'a>(codes: impl IntoIterator<Item = Code<'a>>) -> Result<Vec<u8>, Error> {
    let codes: Vec<Code<'a>> = codes.into_iter().collect();
    if codes.len() > WORKBOOK_ROWS_MAX {
        return Err(Error::TooManyCodes(WORKBOOK_ROWS_MAX));
    }
    let mut sheet = Sheet::new(COLUMNS.into_iter().map(|name| (name, name == "number")))?;
    for row in codes.into_iter().map(applicant) {
        sheet.add(row.iter().map(String::as_str))?;
    }
    sheet.finish()
}

fn applicant(code: Code<'_>) -> [String; 4] {
    [
        &code.number.to_string(),
        code.application,
        code.name,
        code.access_code,
    ]
    .map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_workbook_is_made_that_could_not_be_read_back() {
        let code = Code {
            number: protocol::ids::CandidateId(1),
            application: "",
            name: "",
            access_code: "",
        };
        assert!(matches!(
            applicants_workbook_of(std::iter::repeat_n(code, WORKBOOK_ROWS_MAX + 1)),
            Err(Error::TooManyCodes(_))
        ));
    }
}
