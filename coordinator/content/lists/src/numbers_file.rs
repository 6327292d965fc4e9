//! The candidates of an order to withhold, disqualify or reinstate, as a file. The console and the command line both read it here.

use import::roster::applications::numbers;
pub use import::roster::applications::numbers::Numbers;
use ops_api::InputError;

/// Reads CSV or a workbook, whole or not at all. A row counts by its candidate number, or else by its application number, and other
/// columns are ignored. A file without a header has one candidate number on each line.
pub fn read(bytes: &[u8]) -> Result<Numbers, Vec<InputError>> {
    numbers::read(bytes).map_err(|errors| errors.into_iter().map(InputError::from).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn candidates(file: &str) -> Vec<u32> {
        let numbers = read(file.as_bytes()).unwrap();
        numbers.candidates.iter().map(|id| id.0).collect()
    }

    #[test]
    fn numbers_are_found_with_or_without_a_header() {
        for file in [
            "7\n8\n7\n",
            "\u{feff}७\r\n\r\n8",
            "number\n7\n8\n",
            "Sr. No.;Candidate No.;Why\n1;7;=A1\n2;8;\n",
            "candidate,total\n7,1\n8,2\n",
            "number,name,category,total,max,needed,status,rank,Maths,roll\n7,Asha,SC,,,,absent,,,A-1\n8,,,9,9,5,qualified,1,9,A-2\n",
        ] {
            assert_eq!(candidates(file), [7, 8], "{file}");
        }
    }

    #[test]
    fn a_row_without_a_candidate_number_counts_by_its_application() {
        let numbers = read(b"Application No;number\ntet-007;\nTET-008;8\n").unwrap();
        assert_eq!(numbers.applications, ["TET-007".to_owned()].into());
        assert_eq!(numbers.candidates.len(), 1);
    }

    #[test]
    fn a_long_list_loses_nobody() {
        let numbers: Vec<_> = (1..=25_000).map(|number| number.to_string()).collect();
        assert_eq!(candidates(&numbers.join("\n")).len(), 25_000);
    }

    #[test]
    fn what_could_name_the_wrong_people_is_refused_by_line() {
        for (file, line) in [
            ("7\nseven\n", 2),
            ("7,118\n8,106\n", 1),
            ("number\n100001,100002\n", 2),
            ("roll\n7\n", 1),
            ("number,name\n7,Asha\n,Bala\n", 3),
            ("number,Candidate No\n1,7\n", 1),
            ("number\n1.00234E+05\n", 2),
            ("number\n", 0),
        ] {
            assert_eq!(read(file.as_bytes()).unwrap_err()[0].line, line, "{file}");
        }
        assert!(read(b"").is_err());
    }
}
