//! What stands above the list in both files: which publication it is, and its counts.

use std::collections::BTreeMap;

use ops_api::operations::{
    publications::PublicationRow,
    results::{Counts, Status, Summary},
};
use papers::{
    cards::{Language, when, words},
    medium_names,
};

/// Whose list it is.
#[derive(Debug, Clone)]
pub struct Heading {
    /// The board's name.
    pub board: String,
    /// What candidates see the exam called.
    pub title: String,
    /// Its short name, such as `tet-1`.
    pub exam: String,
    /// `None` marks the list as not published.
    pub publication: Option<PublicationRow>,
}

/// One table of the summary.
pub(super) struct Table {
    pub(super) caption: &'static str,
    pub(super) header: Vec<&'static str>,
    /// A label, and numbers as decimal text.
    pub(super) rows: Vec<(String, Vec<String>)>,
}

impl Heading {
    /// Short enough for the head of every page, and without anybody's own words.
    pub(super) fn mark(&self) -> String {
        match &self.publication {
            Some(one) => format!("Publication {}: {}", one.number, one.stage),
            None => "NOT PUBLISHED".to_owned(),
        }
    }

    /// The lines below the mark.
    pub(super) fn facts(&self) -> Vec<String> {
        let exam = format!("Exam: {}", self.exam);
        let Some(one) = &self.publication else {
            return vec![
                exam,
                "This list is a draft. It is not signed, and may still change.".to_owned(),
            ];
        };
        let date = when::shown(one.at, words::of(Language::English)).unwrap_or_default();
        let mut lines = vec![
            exam,
            format!("Date: {date}"),
            format!("Signed root: {}", one.root),
        ];
        lines.extend((!one.note.is_empty()).then(|| format!("Note: {}", one.note)));
        lines
    }
}

/// A column for each status that somebody has.
pub(super) fn tables(summary: &Summary) -> Vec<Table> {
    let statuses: Vec<Status> = summary.counts.keys().copied().collect();
    let row = |name: &str, counts: &Counts| {
        let each = statuses
            .iter()
            .map(|status| counts.get(status).copied().unwrap_or_default());
        let cells = [counts.values().sum::<u32>()].into_iter().chain(each);
        (
            or_none(name).to_owned(),
            cells.map(|count| count.to_string()).collect(),
        )
    };
    let by = |caption, first, groups: &BTreeMap<String, Counts>, shown: fn(&str) -> String| Table {
        caption,
        header: [first, "Registered"]
            .into_iter()
            .chain(statuses.iter().copied().map(words_of))
            .collect(),
        rows: groups
            .iter()
            .map(|(name, counts)| row(&shown(name), counts))
            .chain((!groups.is_empty()).then(|| row("All", &summary.counts)))
            .collect(),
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

/// For a district, category or medium that is empty.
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
