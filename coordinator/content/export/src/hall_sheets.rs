//! Hall sheets: one printed page for each hall and day, with the code and addresses that its invigilator needs to sign
//! in.

use ops_api::exam_day::halls::HallSheet;
use papers::cards::qr;
use protocol::{time::Instant, zone::Zone};

use crate::proof::html::escaped;

/// The prefix of every [`document`].
pub const BEGINNING: &str =
    "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>Hall sheets</title>";

/// Renders `sheets` as one self-contained HTML file.
pub fn document(sheets: &[HallSheet], zone: &Zone) -> String {
    format!(
        "{BEGINNING}<style>{}</style>{}</html>\n",
        include_str!("hall_sheets/sheet.css"),
        pages(sheets, zone)
    )
}

/// Renders `sheets` as an HTML fragment, for a page that supplies its own styles. All text is escaped.
pub fn pages(sheets: &[HallSheet], zone: &Zone) -> String {
    sheets.iter().map(|sheet| page(sheet, zone)).collect()
}

fn page(sheet: &HallSheet, zone: &Zone) -> String {
    let exams = sheet.exams.iter().map(|exam| {
        let opens = zone.format(Instant(exam.opens), "%-d %B %Y, %H:%M %Z");
        format!(
            "<p><b>{}</b>: opens {opens}. Candidates: {}</p>",
            escaped(&exam.title),
            exam.candidates
        )
    });
    let addresses = sheet.addresses.iter().map(|address| {
        format!(
            "<div><div class=\"qr\" aria-hidden=\"true\">{}</div><code>{}</code></div>",
            qr::svg(address).unwrap_or_default(),
            escaped(address)
        )
    });
    format!(
        include_str!("hall_sheets/sheet.html"),
        district = escaped(&sheet.district),
        day = escaped(&sheet.day),
        hall = escaped(&sheet.title()),
        code = escaped(&sheet.code),
        extra_digits = escaped(&sheet.extra_digits),
        exams = exams.collect::<String>(),
        addresses = addresses.collect::<String>()
    )
}
