//! Writes slips as a table for a mail merge or an SMS service, with one row for each person.

use import::spreadsheet;
use ops_api::{
    access::accounts::Secret,
    prepare::slips::{Slip, SlipTimes},
    programmes::progress::RoundSlips,
};
use protocol::{time::Instant, zone::Zone};

use crate::{Error, sheet};

const HEADERS: [&str; 12] = [
    "ID",
    "Name",
    "Link",
    "Title",
    "Opens",
    "Closes",
    "Minutes",
    "Slip language",
    "Candidate number",
    "Access code",
    "Address",
    "Exam server link",
];
const GROUP_HEADERS: [&str; 3] = ["District", "Trainer", "Batch"];

/// The slips' rows, in which every cell is text. The list's further columns come last.
pub struct SlipTable {
    header: Vec<String>,
    rows: Vec<Vec<String>>,
}

impl SlipTable {
    /// Lists a test's slips, with their times in `zone`.
    pub fn of_test(slips: &[Slip], zone: &Zone) -> Self {
        Self::new(
            &HEADERS,
            slips.iter().map(|slip| (slip, cells(slip, zone))).collect(),
        )
    }

    /// Like [`Self::of_test`], and adds each person's group.
    pub fn of_round(round: &RoundSlips, zone: &Zone) -> Self {
        let rows = round.groups.iter().flat_map(|group| {
            group.slips.iter().map(move |slip| {
                let mut row = cells(slip, zone);
                row.extend([&group.district, &group.trainer, &group.batch].map(String::clone));
                (slip, row)
            })
        });
        Self::new(&[&HEADERS[..], &GROUP_HEADERS].concat(), rows.collect())
    }

    fn new(fixed: &[&str], rows: Vec<(&Slip, Vec<String>)>) -> Self {
        let mut header: Vec<_> = fixed.iter().map(ToString::to_string).collect();
        let mut filled = Vec::new();
        for (slip, mut row) in rows {
            let mut taken: Vec<_> = (0..fixed.len()).collect();
            for (name, value) in &slip.columns {
                let index = further_column(&mut header, name, &taken);
                taken.push(index);
                row.resize(header.len(), String::new());
                row[index].clone_from(value);
            }
            filled.push(row);
        }
        for row in &mut filled {
            row.resize(header.len(), String::new());
        }
        Self { header, rows: filled }
    }

    /// Returns the table as a workbook.
    pub fn workbook(self) -> Result<Vec<u8>, Error> {
        let header: Vec<_> = self.header.iter().map(String::as_str).collect();
        sheet::table(&header, &[], self.rows.into_iter())
    }

    /// Returns the table as CSV. Its byte order mark makes Word and Excel read it as UTF-8.
    pub fn csv(self) -> Result<Vec<u8>, Error> {
        let text = spreadsheet::rows(std::iter::once(self.header).chain(self.rows))?;
        Ok(["\u{feff}".as_bytes(), &text].concat())
    }
}

/// Finds or adds the column for one of a list's headers. A mail merge names its fields by their headers, so a header
/// that the row has used already gets a number.
fn further_column(header: &mut Vec<String>, name: &str, taken: &[usize]) -> usize {
    let (mut wanted, mut number) = (name.to_owned(), 1);
    loop {
        match header.iter().position(|one| one.eq_ignore_ascii_case(&wanted)) {
            Some(index) if taken.contains(&index) => {
                number += 1;
                wanted = format!("{name} {number}");
            }
            Some(index) => return index,
            None => header.push(wanted.clone()),
        }
    }
}

/// Returns a slip's cells in the order of [`HEADERS`].
fn cells(slip: &Slip, zone: &Zone) -> Vec<String> {
    let secret = |one: &Option<Secret>| one.as_ref().map_or_default(|one| one.0.clone());
    let moment = |at| zone.format(Instant(at), "%-d %b %Y, %H:%M");
    let minutes = |times: SlipTimes| u64::from(times.duration_ms.div_ceil(60_000)) + slip.extra_minutes();
    vec![
        if slip.id.is_empty() { &slip.roll } else { &slip.id }.clone(),
        slip.name.clone(),
        secret(&slip.link),
        slip.title.clone(),
        slip.times.map_or_default(|times| moment(times.opens)),
        slip.times.map_or_default(|times| moment(times.closes)),
        slip.times.map_or_default(|times| minutes(times).to_string()),
        slip.language.clone().unwrap_or_default(),
        slip.number.to_string(),
        secret(&slip.access_code),
        slip.address.clone(),
        secret(&slip.server_link),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_column_of_the_list_gets_a_header_of_its_own_and_no_text_is_a_formula() {
        let slip = |name: &str, columns: &[(&str, &str)]| Slip {
            name: name.into(),
            columns: columns
                .iter()
                .map(|&(header, value)| (header.into(), value.into()))
                .collect(),
            ..Slip::default()
        };
        let asha = Slip {
            id: "007".into(),
            link: Some(Secret("https://a/go#d=1".into())),
            extra_permille: 250,
            times: Some(SlipTimes {
                opens: 1_801_366_200_000,
                closes: 1_801_366_200_000 + 14 * 86_400_000,
                duration_ms: 1_200_000,
                is_unsupervised: true,
            }),
            ..slip(
                "आशा",
                &[("Title", "Mrs"), ("Mobile", "+91 98"), ("Mobile", "097")],
            )
        };
        let slips = [asha, slip("=1+1", &[("School", "@A1"), ("Mobile", "96")])];
        let csv = String::from_utf8(SlipTable::of_test(&slips, &Zone::INDIA).csv().unwrap()).unwrap();
        let lines: Vec<_> = csv.lines().collect();
        assert!(
            lines[0].ends_with(",Exam server link,Title 2,Mobile,Mobile 2,School"),
            "{csv}"
        );
        assert_eq!(
            lines[1..],
            [
                "007,आशा,https://a/go#d=1,,\"31 Jan 2027, 09:00\",\"14 Feb 2027, 09:00\",25,,0,,,,Mrs,+91 98,097,",
                ",'=1+1,,,,,,,0,,,,,96,,'@A1"
            ]
        );
    }
}
