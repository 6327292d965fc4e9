//! Reads the sample candidates' sign-ins from their list of applicants or their file of access codes. They are used for
//! the welcome message, for simulated teachers, and to count the candidates.

use std::path::Path;

use anyhow::Context;
use protocol::ids::CandidateId;

use crate::demo::{
    plan::{DISTRICTS, Plan},
    sample,
};

#[derive(Debug, Clone, PartialEq, Eq, serde::Deserialize)]
pub(crate) struct SignIn {
    #[serde(rename = "number")]
    pub(crate) candidate: CandidateId,
    pub(crate) name: String,
    pub(crate) district: String,
    pub(crate) access_code: String,
}

/// Reads all sign-ins in the file's order. Returns an empty list if the file does not exist.
pub(crate) fn read(codes: &Path) -> anyhow::Result<Vec<SignIn>> {
    if !codes.exists() {
        return Ok(Vec::new());
    }
    let rows = csv::Reader::from_path(codes).and_then(|reader| reader.into_deserialize().collect());
    let mut rows: Vec<SignIn> = rows.with_context(|| format!("{} cannot be read", codes.display()))?;
    // A district may have been renamed, and the plan knows only its original name. Derive that name from the
    // candidate's number.
    for row in &mut rows {
        if DISTRICTS.iter().all(|(name, _)| *name != row.district)
            && let Some(planned) = sample::district_of(row.candidate)
        {
            planned.clone_into(&mut row.district);
        }
    }
    Ok(rows)
}

/// Reads the sign-ins of the sample's running exam. Returns an empty list if the system lacks the sample.
pub(crate) fn of_running_exam(plan: &Plan) -> anyhow::Result<Vec<SignIn>> {
    if plan.sample_mark().exists() {
        read(&plan.codes())
    } else {
        Ok(Vec::new())
    }
}

pub(crate) fn of_district<'a>(all: &'a [SignIn], district: &'a str) -> impl Iterator<Item = &'a SignIn> {
    all.iter().filter(move |one| one.district == district)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn candidates_of_a_renamed_district_are_found_by_the_plans_name() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let codes =
            "number,name,district,access_code\n200001,A,pune,X\n200021,B,Poona,X\n100001,C,mumbai,X\n";
        std::fs::write(&file, codes).unwrap();
        assert_eq!(of_district(&read(file.path()).unwrap(), "pune").count(), 2);
    }
}
