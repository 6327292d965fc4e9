//! The overview above the list of results, in both the workbook and the page: which publication it is, and its counts.

use std::collections::BTreeMap;

use ops_api::publish::{
    publications::PublicationRow,
    results::{Counts, Status, Summary},
};
use papers::medium_names;
use protocol::{time::Instant, zone::Zone};

/// Identifies the board, exam and publication that a list of results belongs to.
#[derive(Debug, Clone)]
pub struct Heading {
    pub board: String,
    pub title: String,
    /// The exam's short name, such as `tet-1`.
    pub exam: String,
    /// `None` marks the list as not published.
    pub publication: Option<PublicationRow>,
    pub zone: Zone,
}

pub(super) struct Table {
    pub(super) caption: &'static str,
    pub(super) header: Vec<&'static str>,
    /// Each row's label, and its numbers as decimal text.
    pub(super) rows: Vec<(String, Vec<String>)>,
}

impl Heading {
    /// Returns the publication's number and stage, or "NOT PUBLISHED". It is short enough for every page's header, and
    /// contains no user-supplied text.
    pub(super) fn mark(&self) -> String {
        match &self.publication {
            Some(one) => format!("Publication {}: {}", one.number, one.stage),
            None => "NOT PUBLISHED".to_owned(),
        }
    }

    /// Returns the lines printed below [`Self::mark`]: the exam, the publication's details, and any marks awarded by
    /// order.
    pub(super) fn facts(&self, summary: &Summary) -> Vec<String> {
        let mut lines = self.origin();
        lines.extend(summary.awards_in_words().map(|words| words + "."));
        lines
    }

    fn origin(&self) -> Vec<String> {
        let exam = format!("Exam: {}", self.exam);
        let Some(one) = &self.publication else {
            return vec![
                exam,
                "This list is a draft. It is not signed, and may still change.".to_owned(),
            ];
        };
        let date = self.zone.format(Instant(one.at), "%-d %B %Y, %H:%M %Z");
        let mut lines = vec![
            exam,
            format!("Date: {date}"),
            format!("Signed root: {}", one.root),
        ];
        lines.extend((!one.note.is_empty()).then(|| format!("Note: {}", one.note)));
        lines
    }
}

/// Returns the number of registered candidates, followed by a count for each status that occurs in the exam.
pub(super) fn count_cells(summary: &Summary, counts: &Counts) -> Vec<String> {
    let each = summary
        .counts
        .keys()
        .map(|status| counts.get(status).copied().unwrap_or_default());
    [counts.values().sum::<u32>()]
        .into_iter()
        .chain(each)
        .map(|count| count.to_string())
        .collect()
}

fn counts_table<'a>(
    summary: &Summary,
    [caption, first]: [&'static str; 2],
    groups: impl Iterator<Item = (String, &'a Counts)>,
) -> Table {
    let row = |name: &str, counts: &Counts| (or_none(name).to_owned(), count_cells(summary, counts));
    let mut rows: Vec<_> = groups.map(|(name, counts)| row(&name, counts)).collect();
    if !rows.is_empty() {
        rows.push(row("All", &summary.counts));
    }
    let statuses = summary.counts.keys().copied().map(words_of);
    Table {
        caption,
        header: [first, "Registered"].into_iter().chain(statuses).collect(),
        rows,
    }
}

/// Returns whether anybody had a seat at a named venue.
pub(super) fn has_venues(summary: &Summary) -> bool {
    summary.venues.iter().any(|one| !one.venue.is_empty())
}

pub(super) fn venue_table(summary: &Summary) -> Table {
    let groups = summary.venues.iter().map(|one| {
        (
            format!("{}: {}", or_none(&one.district), or_none(&one.venue)),
            &one.counts,
        )
    });
    counts_table(summary, ["By exam centre", "District and exam centre"], groups)
}

/// Returns the non-empty summary tables that are printed above the list of results.
pub(super) fn tables(summary: &Summary) -> Vec<Table> {
    let by = |caption, first, groups: &BTreeMap<String, Counts>, shown: fn(&str) -> String| {
        counts_table(
            summary,
            [caption, first],
            groups.iter().map(|(name, counts)| (shown(name), counts)),
        )
    };
    let pass_marks = summary.pass_marks.iter().map(|one| {
        let cells = [
            one.max.to_string(),
            one.needed.to_string(),
            one.candidates.to_string(),
            one.reached.to_string(),
        ];
        (format!("{} for {}", one.pass, one.group), cells.into())
    });
    let pass_marks = Table {
        caption: "Pass marks (those who reached one include the withheld)",
        header: vec!["Rule", "Out of", "Needed", "Ranked", "Reached it"],
        rows: pass_marks.collect(),
    };
    let all = [
        by("By district", "District", &summary.districts, str::to_owned),
        by("By category", "Category", &summary.categories, str::to_owned),
        by("By medium", "Medium", &summary.mediums, |code| {
            medium_names([code])
        }),
        pass_marks,
    ];
    all.into_iter().filter(|table| !table.rows.is_empty()).collect()
}

/// Returns `name`, or "(none)" for an empty district, category or medium.
pub(super) fn or_none(name: &str) -> &str {
    if name.is_empty() { "(none)" } else { name }
}

fn words_of(status: Status) -> &'static str {
    match status {
        Status::Qualified => "Qualified",
        Status::NotQualified => "Not qualified",
        Status::Scored => "Scored",
        Status::Absent => "Absent",
        Status::Cancelled => "Cancelled",
        Status::Withheld => "Withheld",
        Status::Disqualified => "Disqualified",
        Status::Pending => "Pending",
        Status::NotReceived => "Answers not received",
    }
}
