//! Replaces the command-line flags that the importer's messages recommend with advice that fits the console.

use crate::texts::t;

/// Rewrites the advice that follows the semicolon in an importer's message. Only the importer's own phrases are
/// matched, because a message can also quote users' cells.
pub(crate) fn for_console(message: &str) -> String {
    let by_flag = [
        ("add --names", t("advice.names")),
        ("with --district NAME", t("advice.district")),
        ("add --sheets-as-sections", t("advice.sheets")),
        ("month first with --column", t("advice.month_first")),
        (", add --column \"", t("advice.other_reading")),
        ("--where names", t("advice.column_is_gone")),
        ("--column \"", t("advice.column")),
        ("--column names", t("advice.column_is_gone")),
        ("--only names", t("advice.column_is_gone")),
        ("with --format text", t("advice.format")),
        ("give --language", t("advice.language")),
        ("with --key-from-emphasis", t("advice.emphasis")),
        ("`paper export --count-all`", t("advice.count_all")),
    ];
    let found = by_flag
        .into_iter()
        .find_map(|(flag, advice)| Some((message.find(flag)?, advice)));
    let Some((at, advice)) = found else {
        return message.to_owned();
    };
    match message[..at].rsplit_once("; ") {
        Some((fault, _)) => format!("{fault}; {advice}"),
        None => advice.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_the_importer_says_of_a_table_names_no_flag() {
        let mut advised = 0;
        for table in [
            "number,name,Naam,Name\n1,a,b,c\n",
            "x,y,z\n1,2,3\n",
            "number,district\n1,Pune\n",
        ] {
            let mapping = import::mapping::ColumnMapping::default();
            let file = import::lists::applications::read(table.as_bytes(), &mapping, &mapping);
            for error in file.errors {
                advised += usize::from(error.problem.contains("--"));
                assert!(!for_console(&error.problem).contains("--"), "{}", error.problem);
            }
        }
        assert!(advised > 0);
        assert_eq!(
            for_console("`a --b` is no number; mend it"),
            "`a --b` is no number; mend it"
        );
    }
}
