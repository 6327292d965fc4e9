//! The `--venue` and `--venues-file` flags, which limit a sitting's change, notice or resit to some venues.

use std::path::PathBuf;

use crate::{failure::Failure, files};

#[derive(Debug, clap::Args)]
pub(crate) struct VenueOptions {
    /// An exam centre; repeat it for more. Where two have one name, add the district: "Pune/Modern College"
    #[arg(long, value_name = "NAME")]
    pub(crate) venue: Vec<String>,
    /// A text file that names one exam centre on each line
    #[arg(long, value_name = "FILE")]
    pub(crate) venues_file: Option<PathBuf>,
}

impl VenueOptions {
    pub(crate) fn names(&self) -> Result<Vec<String>, Failure> {
        let Some(path) = &self.venues_file else {
            return Ok(self.venue.clone());
        };
        let listed = names_in(&import::decode(&files::read_input(path)?));
        // An empty list would make the change apply to the whole state.
        if listed.is_empty() {
            return Err(Failure::Usage(format!(
                "{} names no exam centre; write one on each line",
                path.display()
            )));
        }
        Ok([self.venue.clone(), listed].concat())
    }
}

/// Parses one name from each line, removing the quotes that a spreadsheet puts around a name with a comma.
fn names_in(text: &str) -> Vec<String> {
    let names = text
        .trim_start_matches('\u{feff}')
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty());
    let unquoted = |line: &str| Some(line.strip_prefix('"')?.strip_suffix('"')?.replace("\"\"", "\""));
    names
        .map(|line| unquoted(line).unwrap_or_else(|| line.to_owned()))
        .collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_column_that_a_spreadsheet_saved_is_a_list_of_names() {
        let names = super::names_in("\u{feff}Modern College\r\n\r\n\"Latur/Z.P. School, \"\"Ausa\"\"\"\r\n");
        assert_eq!(names, ["Modern College", "Latur/Z.P. School, \"Ausa\""]);
    }
}
