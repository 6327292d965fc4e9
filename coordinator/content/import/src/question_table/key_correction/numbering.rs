//! Resolves which item a row of a correction refers to. The paper numbers its items continuously, but its source file
//! may have restarted the numbers in each section. A correction must use one of the two numberings throughout, and a
//! section named in a row must always contain the item.

use papers::answer_key::{AnswerKey, Section};
use protocol::{ids::ItemNo, paper::Paper};
use qti::typed::comparable;

use super::cells::{Cells, Fault};
use crate::{
    fault::{ImportErrors, Problem, excerpt},
    question_table::section_numbers::bare,
};

const SECTIONS_LISTED_MAX: usize = 12;

pub(super) struct Numbering<'a> {
    key: &'a AnswerKey,
    paper: Option<&'a Paper>,
    /// Whether the correction uses the numbers of the paper's source file, which restart in each section.
    is_by_section: bool,
}

/// The two items that a row with a section and a number could mean: counted `through` the whole paper, or `within` the
/// section.
struct Readings<'a> {
    line: u64,
    section: &'a Section,
    through: Option<ItemNo>,
    within: Option<ItemNo>,
}

pub(super) fn no_such_item(row: &Cells<'_>) -> Fault {
    let expected = "a question of this paper; write its number";
    ("item", Problem::not_a(&row.number("item"), expected))
}

fn number(row: &Cells<'_>) -> String {
    bare(&row.number("item"))
}

impl<'a> Numbering<'a> {
    /// Determines whether `rows` number the items through the whole paper or within each section. Warns if both
    /// numberings fit and identify different items.
    pub(super) fn of_file(
        key: &'a AnswerKey,
        paper: Option<&'a Paper>,
        rows: &[Cells<'_>],
        warnings: &mut ImportErrors,
    ) -> Self {
        let mut numbering = Self {
            key,
            paper,
            is_by_section: false,
        };
        let readings: Vec<_> = rows.iter().filter_map(|row| numbering.readings(row)).collect();
        let fits_through = readings.iter().all(|row| row.through.is_some());
        let fits_within = readings.iter().all(|row| row.within.is_some());
        let differing = readings
            .iter()
            .find(|row| row.within.is_some() && row.within != row.through);
        numbering.is_by_section =
            key.layout.is_some() && differing.is_some() && (fits_within || !fits_through);
        if let Some(row) = differing.filter(|_| fits_through && fits_within)
            && let Some((through, within)) = row.through.zip(row.within)
        {
            let (taken, other) = if numbering.is_by_section {
                (within, through)
            } else {
                (through, within)
            };
            let problem = format!(
                "this is taken as question {taken} of the whole paper, but could also mean question {other}, which stands \
                 in `{}` too. If so, write the numbers of `paper proof` and leave the column `section` empty",
                row.section.name
            );
            warnings.add(row.line, "item", &Problem::Message(problem));
        }
        numbering
    }

    fn readings(&self, row: &Cells<'_>) -> Option<Readings<'a>> {
        let section = &self.key.sections[self.section(row).ok()??];
        (!row.text("item").is_empty()).then(|| Readings {
            line: row.line(),
            section,
            through: self.through(row).filter(|no| section.items.contains(no)),
            within: self.within(row, section),
        })
    }

    /// Returns the item that has the row's number in the whole paper.
    fn through(&self, row: &Cells<'_>) -> Option<ItemNo> {
        let no = number(row).parse().map(ItemNo).ok()?;
        self.key.items.contains_key(&no).then_some(no)
    }

    /// Returns the item that has the row's number within `section`. If the key does not record the file's numbers, this
    /// is a guess by counting, which is only ever used in a message.
    fn within(&self, row: &Cells<'_>, section: &Section) -> Option<ItemNo> {
        let number = number(row);
        let mut items = section.items.iter().copied();
        let Some(layout) = &self.key.layout else {
            return items.nth(number.parse::<usize>().ok()?.checked_sub(1)?);
        };
        let mut found = items.filter(|no| layout.numbers.get(no) == Some(&number));
        found.next().filter(|_| found.next().is_none())
    }

    /// Returns the index in the key of the section that a row names, or `None` if the cell is empty. If no name matches
    /// exactly, it ignores case and tries the translations.
    pub(super) fn section(&self, row: &Cells<'_>) -> Result<Option<usize>, Fault> {
        let (name, sections) = (row.text("section"), &self.key.sections);
        if name.is_empty() {
            return Ok(None);
        }
        if let Some(place) = sections.iter().position(|section| section.name == name) {
            return Ok(Some(place));
        }
        let wanted = comparable(name).to_lowercase();
        let is_meant = |place: &usize| {
            let own = &sections[*place].name;
            let translated = self.paper.map(|paper| paper.section_names(own));
            let mut names = translated.iter().flat_map(|names| names.values()).chain([own]);
            names.any(|name| comparable(name).to_lowercase() == wanted)
        };
        let mut found = (0..sections.len()).filter(is_meant);
        let only = found.next().filter(|_| found.next().is_none());
        only.map(Some).ok_or_else(|| self.no_such_section(name))
    }

    fn no_such_section(&self, name: &str) -> Fault {
        let sections = &self.key.sections;
        let listed = sections.iter().take(SECTIONS_LISTED_MAX);
        let listed: Vec<String> = listed.map(|section| format!("`{}`", section.name)).collect();
        let remedy = match sections.len() {
            0 => "it has none, so leave the column empty".to_owned(),
            1..=SECTIONS_LISTED_MAX => format!("write one of {}", listed.join(", ")),
            _ => format!("write one of {}, …", listed.join(", ")),
        };
        let problem = format!("`{}` is not a section of this paper; {remedy}", excerpt(name));
        ("section", Problem::Message(problem))
    }

    /// Returns the index in the key of the section that contains the item `no`.
    pub(super) fn section_of(&self, no: ItemNo) -> Option<usize> {
        let mut sections = self.key.sections.iter();
        sections.position(|section| section.items.contains(&no))
    }

    /// Returns the item that a row refers to. `section` is the index of the row's section, if it names one.
    pub(super) fn item(&self, row: &Cells<'_>, section: Option<usize>) -> Result<ItemNo, Fault> {
        let Some(section) = section.map(|place| &self.key.sections[place]) else {
            let no = self.through(row).ok_or_else(|| no_such_item(row))?;
            if self.is_by_section && self.section_of(no).is_some() {
                let remedy =
                    "other rows count within their sections, so write the section here too, or `same`";
                return Err(("section", Problem::EmptyCell(remedy)));
            }
            return Ok(no);
        };
        let found = if self.is_by_section {
            self.within(row, section)
        } else {
            self.through(row).filter(|no| section.items.contains(no))
        };
        found.ok_or_else(|| ("item", Problem::Message(self.not_in_section(row, section))))
    }

    fn not_in_section(&self, row: &Cells<'_>, section: &Section) -> String {
        let (name, number) = (&section.name, excerpt(&row.number("item")));
        if self.is_by_section {
            return format!(
                "the section `{name}` has no question {number} in the paper's file; write the numbers of that file in \
                 all rows, or those of `paper proof`"
            );
        }
        let range = match (section.items.first(), section.items.last()) {
            (Some(first), Some(last)) if first != last => format!("from {first} to {last}"),
            (first, _) => first.map_or_default(ToString::to_string),
        };
        format!(
            "question {number} does not stand in the section `{name}`; write its number in the whole paper, as \
             `paper proof` shows it (in this section: {range})"
        )
    }
}
