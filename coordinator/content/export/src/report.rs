//! A report as a workbook: its table, a list with one row for each figure, and what it covers.

use ops_api::publish::reports::{ANSWERS_MIN, ExamsReport, Figure, QUESTIONS_MIN, Report, ReportRow};
use protocol::{time::Instant, zone::Zone};
use rust_xlsxwriter::{Color, Format, FormatAlign, Workbook, Worksheet, XlsxError};

use crate::Error;

/// Each fill with the percentage from which it applies.
const FILLS: [(f64, u32); 5] = [
    (80.0, 0x00a3_c6ee),
    (65.0, 0x00d3_e4f7),
    (50.0, 0x00f6_f1e4),
    (35.0, 0x00fb_d5b1),
    (f64::MIN, 0x00f4_a66b),
];
const TOTAL: &str = "All questions";
const JOINED: &str = "joined by name and roll number";

/// Returns the bytes of an `.xlsx` file.
pub fn workbook(found: &ExamsReport, zone: &Zone) -> Result<Vec<u8>, Error> {
    let (mut workbook, report) = (Workbook::new(), &found.report);
    let name = if report.has_gain {
        "After"
    } else {
        "Share of marks"
    };
    table(workbook.add_worksheet().set_name(name)?, report, |figure| {
        (figure.percent, shaded(figure))
    })?;
    if report.has_gain {
        table(workbook.add_worksheet().set_name("Before")?, report, |figure| {
            let mut before = *figure;
            before.percent = figure.before.unwrap_or_default();
            (before.percent, shaded(&before))
        })?;
        let gain = |figure: &Figure| (figure.gain(0).unwrap_or_default(), number(figure, "+0;-0;0"));
        table(workbook.add_worksheet().set_name("Gain in points")?, report, gain)?;
    }
    figures(workbook.add_worksheet().set_name("All figures")?, report)?;
    about(workbook.add_worksheet().set_name("About")?, found, zone)?;
    Ok(workbook.save_to_buffer()?)
}

/// Returns each row with its name, everybody first.
pub fn named_rows(report: &Report) -> impl Iterator<Item = (&str, &ReportRow)> {
    let groups = report.groups.iter().map(|row| {
        let name = row.group.name.as_str();
        (if name.is_empty() { "Not given" } else { name }, row)
    });
    report
        .everybody
        .iter()
        .map(|row| ("Everybody", row))
        .chain(groups)
}

/// Returns the names of the columns of [`cells`].
pub fn column_names(report: &Report) -> impl Iterator<Item = &str> {
    let topics = report.topics.iter().map(|name| {
        if name.is_empty() {
            "Other questions"
        } else {
            name.as_str()
        }
    });
    std::iter::once(TOTAL).chain(topics)
}

/// Returns a row's figure for all questions, and then those for the topics.
pub fn cells(row: &ReportRow) -> impl Iterator<Item = Option<Figure>> {
    std::iter::once(Some(row.total)).chain(row.topics.iter().copied())
}

/// Returns the sentence that explains the star behind a figure.
pub fn about_star() -> String {
    format!("* rests on fewer than {QUESTIONS_MIN} questions or {ANSWERS_MIN} answers, and is not ranked.")
}

/// Marks a figure that rests on too few answers with a star. It stays a number, so that formulas can use it.
fn number(figure: &Figure, pattern: &str) -> Format {
    if !figure.is_too_few {
        return centred().set_num_format(pattern);
    }
    let starred: Vec<_> = pattern.split(';').map(|part| format!("{part}\"*\"")).collect();
    centred().set_num_format(starred.join(";")).set_italic()
}

fn centred() -> Format {
    Format::new().set_align(FormatAlign::Center)
}

fn shaded(figure: &Figure) -> Format {
    let format = number(figure, "0\" %\"");
    match FILLS.iter().find(|(least, _)| figure.percent.round() >= *least) {
        Some((_, fill)) if !figure.is_too_few => format.set_background_color(Color::RGB(*fill)),
        Some(_) | None => format,
    }
}

/// The first `texts` columns have words, and the others are centred.
fn header<'a>(
    sheet: &mut Worksheet,
    texts: u16,
    names: impl Iterator<Item = &'a str>,
) -> Result<(), XlsxError> {
    for (column, name) in (0..).zip(names) {
        let (format, width) = if column < texts {
            (Format::new(), 24)
        } else {
            (centred(), 15)
        };
        sheet.set_column_width(column, if column == 0 { 40 } else { width })?;
        sheet.write_string_with_format(0, column, name, &format.set_bold().set_text_wrap())?;
    }
    sheet.set_landscape().set_print_fit_to_pages(1, 0);
    sheet.set_repeat_rows(0, 0)?.set_freeze_panes(1, 1).map(drop)
}

fn detail(row: &ReportRow) -> String {
    let parts = [
        row.group.detail.as_str(),
        if row.is_joined_by_name { JOINED } else { "" },
    ];
    parts
        .into_iter()
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join(", ")
}

fn table(
    sheet: &mut Worksheet,
    report: &Report,
    value: impl Fn(&Figure) -> (f64, Format),
) -> Result<(), XlsxError> {
    header(
        sheet,
        3,
        ["Group", "Detail", "Weakest", "People"]
            .into_iter()
            .chain(column_names(report)),
    )?;
    let mut line = 0;
    for (name, row) in named_rows(report) {
        line += 1;
        sheet.write_row(line, 0, [name, &detail(row)])?;
        sheet.write_string(line, 2, report.weakest_of(row).unwrap_or_default())?;
        sheet.write_number_with_format(line, 3, row.total.people, &centred())?;
        for (column, figure) in (4..).zip(cells(row)) {
            if let Some((value, format)) = figure.as_ref().map(&value) {
                sheet.write_number_with_format(line, column, value, &format)?;
            }
        }
    }
    sheet.write_string(line + 2, 0, about_star()).map(drop)
}

fn figures(sheet: &mut Worksheet, report: &Report) -> Result<(), XlsxError> {
    let first = ["Group", "Detail", "Topic", "People", "Questions", "Too few"];
    let last: &[&str] = if report.has_gain {
        &["After, %", "Before, %", "Gain, points"]
    } else {
        &["Share, %"]
    };
    header(sheet, 3, first.into_iter().chain(last.iter().copied()))?;
    let (mut line, tenths) = (0, centred().set_num_format("0.0"));
    for (name, row) in named_rows(report) {
        for (topic, figure) in column_names(report).zip(cells(row)) {
            let Some(figure) = figure else { continue };
            line += 1;
            sheet.write_row(line, 0, [name, &detail(row), topic])?;
            sheet.write_row_with_format(line, 3, [figure.people, figure.questions], &centred())?;
            sheet.write_string_with_format(
                line,
                5,
                if figure.is_too_few { "yes" } else { "no" },
                &centred(),
            )?;
            let values = [Some(figure.percent), figure.before, figure.gain(1)];
            for (column, value) in (6..).zip(values.into_iter().flatten()) {
                sheet.write_number_with_format(line, column, value, &tenths)?;
            }
        }
    }
    sheet
        .autofilter(0, 0, line, (first.len() + last.len() - 1) as u16)
        .map(drop)
}

fn about(sheet: &mut Worksheet, found: &ExamsReport, zone: &Zone) -> Result<(), XlsxError> {
    header(
        sheet,
        4,
        if found.has_rounds {
            ["Round", "Number", "", "First day"]
        } else {
            ["Test or exam", "Short name", "District", "Day"]
        }
        .into_iter(),
    )?;
    sheet
        .set_column_width(0, 50)?
        .set_column_width(1, 28)?
        .set_column_width(3, 20)?;
    for (line, exam) in (1..).zip(&found.exams) {
        sheet.write_row(
            line,
            0,
            [
                &exam.title,
                &exam.name,
                &exam.district,
                &zone.long_date(Instant(exam.opens)),
            ],
        )?;
    }
    let mut general = "This report is computed from the present marks, and is not signed.".to_owned();
    if found.report.has_gain {
        general += " Before is the first of these that lists a person, and after is the last.";
    }
    sheet
        .write_column(
            found.exams.len() as u32 + 2,
            0,
            [&general].into_iter().chain(&found.notes),
        )
        .map(drop)
}
