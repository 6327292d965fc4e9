//! Converts a class list into the people of [`ops_api::prepare::class_tests::NewClassTest`]. Beyond a [`NamesFile`], it
//! reads each person's batch, ID, extra time and further columns.

use exams::{DISABILITY_PERMILLE, Patch};
use import::lists::{applications::is_nothing, names::Further};
use ops_api::{
    InputError,
    outline::Outline,
    prepare::class_tests::{COLUMNS_MAX, ClassTestPlan, ListedName},
};
use protocol::choices::Electives;
use qti::typed::comparable;
use rust_decimal::Decimal;

use crate::{
    application_file::{Known, Options},
    names_file::NamesFile,
};

/// Parts of the headers of a column of extra time, in lower case.
const EXTRA_TIME: [&str; 7] = [
    "extra time",
    "extra min",
    "additional time",
    "compensatory time",
    "जादा वेळ",
    "अतिरिक्त वेळ",
    "अतिरिक्त समय",
];

/// The units that a cell of extra time can have for minutes.
const MINUTES: [&str; 6] = ["m", "min", "mins", "minutes", "मिनिटे", "मिनट"];
/// Parts of a header which say that the minutes are given for each hour of the test.
const PER_HOUR: [&str; 10] = [
    "per hour",
    "per_hour",
    "per-hour",
    "per hr",
    "an hour",
    "each hour",
    "/h",
    "hourly",
    "प्रति तास",
    "प्रति घंट",
];
/// Parts of a header under which a bare number is a percentage.
const PERCENT: [&str; 5] = ["%", "percent", "per cent", "टक्के", "प्रतिशत"];
/// Parts of a header under which a bare number may mean hours.
const HOURS: [&str; 4] = ["hour", "hrs", "तास", "घंट"];

/// A class list without errors.
#[derive(Debug, Default)]
pub struct ClassFile {
    /// The people, in the order of the list.
    pub names: Vec<ListedName>,
    /// The headers of the ID column and the further columns. Only a test keeps these.
    pub kept: Vec<String>,
    /// The remarks about the list. Instead of its `skipped`, use [`Self::not_read`].
    pub remarks: NamesFile,
}

impl ClassFile {
    /// Words the doubtful lines of the list, for the console and for `parikshactl`.
    pub fn doubts(&self) -> Outline {
        let mut out = Outline::default();
        let mut warn = |lead: &str, names: &[String], advice: &str| {
            out.warn((!names.is_empty()).then(|| format!("{lead}: {}. {advice}", names.join(", "))));
        };
        let advice = "If that is a candidate, give them a roll number or delete the blank line above them.";
        warn("Left out below the list", &self.remarks.footer, advice);
        let advice = "Each line gets a slip, so delete any that is not a candidate.";
        warn("Perhaps a heading or a signature", &self.remarks.doubted, advice);
        let advice = "Each line gets a slip of its own. Add roll numbers to tell them apart in the results.";
        warn("More than once on the list", &self.remarks.namesakes, advice);
        out
    }

    /// Parses a text file or a workbook. `offered` are the paper's electives. The centre gives everybody the test's
    /// district, so `options` needs none.
    pub fn read(bytes: &[u8], options: &Options, offered: &Electives) -> Result<Self, Vec<InputError>> {
        let options = Options {
            district: None,
            ..options.clone()
        };
        let mut remarks = NamesFile::read_with(bytes, &Known::default(), &options, offered)?;
        let (mut file, mut errors) = (Self::default(), Vec::new());
        let lines = remarks.people.iter().zip(&remarks.batches).zip(&remarks.further);
        for ((person, batch), (line, further)) in lines {
            match file.name(person, batch, further) {
                Ok(name) => file.names.push(name),
                Err(column) => errors.push(InputError {
                    line: *line,
                    column,
                    problem: "write the extra time as minutes, such as 20, or as a share, such as 25%".into(),
                }),
            }
        }
        remarks
            .skipped
            .retain(|header| !(remarks.batch_columns.contains(header) || is_extra_time(header)));
        file.remarks = remarks;
        if errors.is_empty() { Ok(file) } else { Err(errors) }
    }

    /// Returns the columns and sheets that the planned test ignores.
    pub fn not_read(&self, plan: &ClassTestPlan) -> Vec<&str> {
        let skipped = self.remarks.skipped.iter();
        let ignored = skipped.filter(|header| !(plan.is_test && self.kept.contains(header)));
        ignored.map(String::as_str).collect()
    }

    /// Builds one person's entry, and notes the headers that it keeps. The error is the header of a faulty cell.
    fn name(&mut self, person: &Patch, batch: &str, further: &Further) -> Result<ListedName, String> {
        let (times, mut columns): (Vec<_>, Vec<_>) = further
            .cells
            .iter()
            .cloned()
            .partition(|(header, _)| is_extra_time(header));
        columns.truncate(COLUMNS_MAX);
        for (header, _) in further.id.iter().chain(&columns) {
            if !self.kept.contains(header) {
                self.kept.push(header.clone());
            }
        }
        let id = further.id.as_ref().map(|(_, cell)| cell.clone());
        let mut name = ListedName {
            person: person.clone(),
            batch: batch.to_owned(),
            id: id.filter(|cell| !is_nothing(cell)).unwrap_or_default(),
            columns,
            ..ListedName::default()
        };
        for (header, cell) in times {
            read_extra_time(&header, &cell, &mut name).ok_or(header)?;
        }
        Ok(name)
    }
}

/// Whether a column with this header holds extra time.
pub fn is_extra_time(header: &str) -> bool {
    let header = header.to_lowercase().replace(['_', '-'], " ");
    EXTRA_TIME.iter().any(|words| header.contains(words))
}

/// Reads a cell of extra time as minutes, or else as thousandths of a test's duration. An empty cell gives neither.
pub fn extra_time(header: &str, cell: &str) -> Option<(Option<u16>, Option<u16>)> {
    let mut name = ListedName::default();
    read_extra_time(header, cell, &mut name)?;
    Some((name.extra_minutes, name.person.extra_permille))
}

/// Reads minutes, minutes for each hour, a percentage, or `yes` for the usual allowance. An empty cell says nothing, so
/// a known person keeps the extra time of their last test.
fn read_extra_time(header: &str, cell: &str, name: &mut ListedName) -> Option<()> {
    let (header, cell) = (header.to_lowercase(), comparable(cell).to_lowercase());
    let end = cell.find(|sign: char| !(sign.is_ascii_digit() || ".,".contains(sign)));
    let (number, unit) = cell.split_at(end.unwrap_or(cell.len()));
    let number = number.replace(',', ".").parse::<Decimal>().ok();
    // Three places after the sign may be thousands.
    let number = number.filter(|number| number.scale() != 3);
    let permille_of = |whole: u16| {
        let share = number?.checked_mul(Decimal::ONE_THOUSAND)? / Decimal::from(whole);
        u16::try_from(share.ceil()).ok()
    };
    let header_has = |words: &[&str]| words.iter().any(|word| header.contains(word));
    let unit = unit.trim();
    let permille = match cell.as_str() {
        "" => return Some(()),
        "yes" | "y" | "होय" | "हाँ" => DISABILITY_PERMILLE,
        _ if is_nothing(&cell) => 0,
        _ if unit == "%" || (unit.is_empty() && header_has(&PERCENT)) => permille_of(100)?,
        _ if !(unit.is_empty() || MINUTES.contains(&unit)) => return None,
        _ if header_has(&PER_HOUR) => permille_of(60)?,
        _ if unit.is_empty() && header_has(&HOURS) => return None,
        _ => {
            name.extra_minutes = Some(number?.ceil().try_into().ok()?);
            return Some(());
        }
    };
    name.person.extra_permille = Some(permille);
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<ClassFile, Vec<InputError>> {
        ClassFile::read(text.as_bytes(), &Options::default(), &Electives::new())
    }

    fn not_read(file: &ClassFile) -> Vec<&str> {
        file.not_read(&ClassTestPlan {
            is_test: true,
            ..ClassTestPlan::default()
        })
    }

    #[test]
    fn an_id_and_further_columns_are_kept_beside_the_roll_number() {
        let file =
            read("Sr No,Roll,Staff No,Name,Batch,Block,School\n1,7,T1,Asha,Morning,Haveli,ZP 3").unwrap();
        let one = &file.names[0];
        assert_eq!(
            (one.person.roll.as_deref(), one.id.as_str(), one.batch.as_str()),
            (Some("7"), "T1", "Morning")
        );
        assert_eq!(
            format!("{:?}", one.columns),
            r#"[("Block", "Haveli"), ("School", "ZP 3")]"#
        );
        assert_eq!(file.kept, ["Staff No", "Block", "School"]);
        assert_eq!(not_read(&file), ["Sr No"]);
    }

    #[test]
    fn columns_beyond_the_bound_are_named_as_not_read() {
        let file = read("Name,Ka,Kb,Kc,Kd,Ke,Kf,Kg\nAsha,1,2,3,4,5,6,7").unwrap();
        assert_eq!(file.names[0].columns.len(), COLUMNS_MAX);
        assert_eq!(not_read(&file), ["Kg"]);
    }

    #[test]
    fn extra_time_is_minutes_or_a_share() {
        let file = read("Name,Extra time\nAsha,20\nRavi,25%\nSana,yes\nUma,").unwrap();
        let times: Vec<_> = file
            .names
            .iter()
            .map(|one| (one.extra_minutes, one.person.extra_permille))
            .collect();
        assert_eq!(
            times,
            [
                (Some(20), None),
                (None, Some(250)),
                (None, Some(334)),
                (None, None)
            ]
        );
        assert_eq!(
            read("Name,Extra time\nAsha,\nRavi,1 hour").unwrap_err()[0].line,
            3
        );
    }

    #[test]
    fn extra_time_is_read_as_spreadsheets_write_it_and_hours_are_never_minutes() {
        let time = |header: &str, cell: &str| {
            let one = read(&format!("Name;{header}\nAsha;{cell}")).ok()?.names.remove(0);
            Some((one.extra_minutes, one.person.extra_permille))
        };
        for cell in ["20.0", "20,00", "२० मिनिटे", "２０", "19.5 min"] {
            assert_eq!(time("Extra time", cell), Some((Some(20), None)), "{cell}");
        }
        assert_eq!(time("Extra time", "33,3 %"), Some((None, Some(333))));
        for header in ["Extra time (%)", "Extra time in percent", "अतिरिक्त समय (प्रतिशत)"]
        {
            assert_eq!(time(header, "25"), Some((None, Some(250))), "{header}");
        }
        assert_eq!(time("Extra time (%)", "25 min"), Some((Some(25), None)));
        assert_eq!(time("Extra time per hour", "20"), Some((None, Some(334))));
        assert_eq!(time("Extra time (hours)", "1"), None);
        assert_eq!(time("Extra time (hours)", "30 min"), Some((Some(30), None)));
        assert_eq!(time("Extra time", "1,000"), None);
    }
}
