//! The list of results as a printable A4 page. It may be posted on a wall, so it shows nobody's category or disability,
//! nor the reasons for the board's orders, such as a disqualification. It also omits each candidate's pass mark, which
//! would reveal a category or disability.

use std::collections::BTreeMap;

use exams::fold;
use import::spreadsheet;
use ops_api::publish::results::{Status, Summary};

use super::{
    list,
    overview::{self, Heading, Table, or_none},
};
use crate::{Error, proof::html::escaped};

/// The prefix of every [`page`].
pub const BEGINNING: &str = "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>Results: ";

/// The columns that are printed, as (CSV name, printed heading).
const PRINTED: [(&str, &str); 11] = [
    ("number", "Number"),
    ("roll", "Application number"),
    ("name", "Name"),
    ("venue", "Exam centre"),
    ("medium", "Medium"),
    ("status", "Status"),
    ("total", "Marks"),
    ("awarded", "Of these, awarded"),
    ("max", "Out of"),
    ("rank", "Rank"),
    ("remark", "Remark"),
];

#[derive(Debug, Clone, Copy, Default)]
pub struct PageOptions<'a> {
    /// Lists only this district's candidates. The summaries are still those of the whole exam.
    pub district: Option<&'a str>,
    /// Lists candidates by candidate number alone. Auditors get answer sheets labelled with these numbers, so a name or
    /// roll number beside one would reveal whose sheet it is.
    pub without_names: bool,
}

/// Renders the list of results as one self-contained HTML file. `csv` is the whole reply of `ExportExamResults`.
pub fn page(
    heading: &Heading,
    summary: &Summary,
    csv: &[u8],
    PageOptions {
        district,
        without_names,
    }: PageOptions<'_>,
) -> Result<Vec<u8>, Error> {
    let is_printed = |(name, _): &(&str, &str)| match *name {
        "name" | "roll" => !without_names,
        "venue" => overview::has_venues(summary),
        "awarded" => summary.awarded > 0,
        _ => true,
    };
    let (printed, heads): (Vec<_>, Vec<_>) = PRINTED.into_iter().filter(is_printed).unzip();
    let districts = rows_by_district(csv, &printed, district)?;
    let (title, mark) = (escaped(&heading.title), heading.mark());
    let mut facts = heading.facts(summary);
    if district.is_some() {
        let Some(name) = districts.keys().next() else {
            let known: Vec<_> = summary.districts.keys().map(|name| or_none(name)).collect();
            return Err(Error::UnknownDistrict(known.join(", ")));
        };
        facts.push(format!(
            "The list has only the district {}. The summaries are of the whole exam.",
            or_none(name)
        ));
    }
    let mut html = opening(heading, &facts, &column_styles(&printed));
    // Counts by category would reveal the category of anybody who is the only candidate with their status.
    let public = Summary {
        categories: BTreeMap::new(),
        ..summary.clone()
    };
    html.extend(overview::tables(&public).iter().map(summary_table));
    let heads = row("th", heads);
    for (name, rows) in districts {
        // The district, title and publication go in the table's head, so that they repeat on every printed page.
        let above = format!(
            "<table class=\"list\"><thead><tr><th colspan=\"{}\">{} · {title} · {mark}</th></tr>{heads}</thead><tbody>\n",
            printed.len(),
            escaped(or_none(&name))
        );
        html.extend([above.as_str(), &rows, "</tbody></table>\n"]);
    }
    html.push_str("</html>\n");
    Ok(html.into_bytes())
}

/// Returns the HTML of a page up to the end of its header. `styles` is appended to the shared style sheet.
pub(super) fn opening(heading: &Heading, facts: &[String], styles: &str) -> String {
    let (title, mark) = (escaped(&heading.title), heading.mark());
    let facts: Vec<_> = facts.iter().map(|line| escaped(line)).collect();
    format!(
        "{BEGINNING}{title}</title><style>{}{styles}</style>\n<header><p>{}</p><h1>{title}</h1><p class=\"mark\">{mark}</p><p>{}</p></header>\n",
        include_str!("page.css"),
        escaped(&heading.board),
        facts.join("<br>")
    )
}

/// Returns CSS that selects columns by position, because a class on each cell would add megabytes to a state's list.
fn column_styles(printed: &[&str]) -> String {
    let rules = (1..).zip(printed).filter_map(|(place, name)| {
        let style = match *name {
            "name" | "venue" => "overflow-wrap: anywhere; min-width: 24mm",
            "status" => "white-space: nowrap",
            "total" | "awarded" | "max" | "rank" => "text-align: right",
            _ => return None,
        };
        Some(format!(".list tr > :nth-child({place}) {{ {style}; }}\n"))
    });
    // In portrait orientation, a school's name would make every row four lines high.
    let landscape = "@page { size: A4 landscape; } body { max-width: 273mm; }";
    let page = printed.contains(&"venue").then(|| landscape.to_owned());
    rules.chain(page).collect()
}

/// Returns each district's rows as HTML, in the order of the list. With `only`, other districts are skipped.
fn rows_by_district(
    csv: &[u8],
    printed: &[&str],
    only: Option<&str>,
) -> Result<BTreeMap<String, String>, Error> {
    let (columns, records) = list::read(csv)?;
    let (places, district) = (
        printed
            .iter()
            .map(|name| columns.place(name))
            .collect::<Result<Vec<_>, _>>()?,
        columns.place("district")?,
    );
    let (status, remark) = (columns.place("status")?, columns.place("remark")?);
    let not_qualified = Status::NotQualified.to_string();
    let only = only.map(fold);
    let mut all = BTreeMap::<String, String>::new();
    for record in records {
        let record = record?;
        let name = spreadsheet::read(&record[district]);
        if only.as_ref().is_none_or(|only| *only == fold(or_none(name))) {
            // For a candidate who has not qualified, the remark names the minimum that they missed. Other remarks may
            // give the reason for a board order, such as a disqualification, so they are hidden.
            let has_remark = record[status] == *not_qualified;
            let cells = places.iter().map(|&place| {
                if place == remark && !has_remark {
                    ""
                } else {
                    spreadsheet::read(&record[place])
                }
            });
            all.entry(name.to_owned())
                .or_default()
                .push_str(&row("td", cells));
        }
    }
    Ok(all)
}

pub(super) fn summary_table(table: &Table) -> String {
    let rows = table
        .rows
        .iter()
        .map(|(label, cells)| row("td", [label].into_iter().chain(cells).map(String::as_str)));
    format!(
        "<table class=\"summary\"><caption>{}</caption><thead>{}</thead><tbody>\n{}</tbody></table>\n",
        table.caption,
        row("th", table.header.iter().copied()),
        rows.collect::<String>()
    )
}

fn row<'a>(tag: &str, cells: impl IntoIterator<Item = &'a str>) -> String {
    let mut html = String::from("<tr>");
    for cell in cells {
        html.extend(["<", tag, ">", &escaped(cell), "</", tag, ">"]);
    }
    html + "</tr>\n"
}
