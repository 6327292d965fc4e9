//! Formats exams and seat allotments as text.

use ops_api::{
    outline::{people::to_check, preparation::seats, results::scale},
    prepare::{
        allotment::Allotment,
        exams::{ExamDetail, ExamRow, ExamStep, SebFile, VenueFill},
    },
};
use papers::plural::counted;

use crate::{
    outline,
    output::{printable, table},
    prepare::sittings,
    times,
};

pub(super) fn list(rows: &[ExamRow]) -> String {
    if rows.is_empty() {
        return "there are no exams yet: parikshactl exam create NAME --title TITLE".to_owned();
    }
    let cells = |row: &ExamRow| {
        let counts =
            [row.registered, row.seated, row.cards, row.sittings.len() as u64].map(|count| count.to_string());
        [
            &[row.name.clone(), row.title.clone()][..],
            &counts,
            &[step(row).to_owned()],
        ]
        .concat()
    };
    table(
        &[
            "name",
            "title",
            "registered",
            "seated",
            "cards",
            "sittings",
            "next",
        ],
        rows.iter().map(cells),
    )
}

fn step(exam: &ExamRow) -> &'static str {
    match exam.step {
        ExamStep::Import => "import the applicants",
        ExamStep::Plan => "plan a sitting",
        ExamStep::Allot => "draw seats",
        ExamStep::Cards => "make admit cards",
        ExamStep::Release => "release the paper",
        ExamStep::Ready => "wait for the day",
        ExamStep::Running => "watch the sittings",
        ExamStep::Over => "close the exam",
        ExamStep::Closing => "wait for the answer sheets",
        ExamStep::Closed if exam.needs_revision => "publish a revised result",
        ExamStep::Closed => "read or publish the results",
    }
}

pub(super) fn next_step(exam: &ExamRow) -> String {
    let name = &exam.name;
    let command = match exam.step {
        ExamStep::Import => format!("candidate import FILE --exam {name} --codes codes.csv"),
        ExamStep::Plan => format!(
            "sitting create --exam {name} --paper PAPER --title TITLE --opens TIME --closes TIME --duration 150m"
        ),
        ExamStep::Allot => format!("exam allot {name} --dry-run, once the exam centres are imported"),
        ExamStep::Cards => format!("candidate cards --exam {name} --codes codes.csv --out cards"),
        ExamStep::Release
            if exam
                .sittings
                .iter()
                .filter(|row| row.reserve_of.is_none())
                .count()
                > 1 =>
        {
            format!("exam schedule {name} --before 15m")
        }
        ExamStep::Release => "paper schedule PAPER --at TIME".to_owned(),
        ExamStep::Ready => "hall sheet --out halls.html prints the invigilators' codes".to_owned(),
        ExamStep::Running => "status".to_owned(),
        ExamStep::Over | ExamStep::Closing => format!("exam close {name} --out DIR"),
        ExamStep::Closed if exam.needs_revision => {
            format!("exam publish {name} --stage correction --note TEXT")
        }
        ExamStep::Closed => {
            format!(
                "exam results {name}; `exam publish {name} --stage STAGE` declares them, and `exam exception list {name}` shows what does not count"
            )
        }
    };
    format!("{}: parikshactl {command}", step(exam))
}

pub(super) fn detail(detail: &ExamDetail, blockers: &[String]) -> String {
    let exam = &detail.exam;
    let mut lines = vec![
        format!("exam {}, {}", exam.name, exam.title),
        format!(
            "{}; candidates report {} before a sitting opens",
            exam.board,
            counted(exam.report_before_minutes, "minute", "minutes")
        ),
        format!(
            "{} registered, {} seated, {} made",
            exam.registered,
            exam.seated,
            counted(exam.cards, "admit card", "admit cards")
        ),
    ];
    if exam.needs_lock {
        lines.push(format!(
            "locked computers only; `parikshactl exam seb {} --out DIR` writes the files for Safe Exam Browser",
            exam.name
        ));
    }
    for (heading, counts) in [("categories", &detail.categories), ("mediums", &detail.mediums)] {
        if counts.iter().any(|(name, _)| !name.is_empty()) {
            let one = |(name, count): &(String, u64)| {
                format!("{} {count}", if name.is_empty() { "none" } else { name })
            };
            lines.push(format!(
                "{heading}: {}",
                counts.iter().map(one).collect::<Vec<_>>().join(", ")
            ));
        }
    }
    lines.extend((!exam.sittings.is_empty()).then(|| sittings::view::list(&exam.sittings)));
    lines.extend((!detail.venues.is_empty()).then(|| venues(&detail.venues)));
    lines.extend(draws(detail));
    lines.extend(outline::lines(&detail.scale.as_ref().map_or_default(scale)));
    lines.extend(
        detail
            .problems
            .iter()
            .map(|problem| format!("PROBLEM: {}: {}", problem.candidates, problem.what)),
    );
    lines.extend(outline::lines(&to_check(&detail.people)));
    lines.extend(
        blockers
            .iter()
            .map(|text| format!("the result cannot be published: {}", printable(text))),
    );
    let next = if detail.unmatched.iter().any(|one| one.loses_questions) {
        sittings::warnings::matching_advice(&exam.name)
    } else {
        next_step(exam)
    };
    lines.push(format!("next: {next}"));
    lines.join("\n")
}

fn draws(detail: &ExamDetail) -> Vec<String> {
    let mut lines = Vec::new();
    if !detail.own_venues.is_empty() {
        lines.push(format!(
            "its own exam centres: {}",
            protocol::wording::first_few(detail.own_venues.iter().map(|name| printable(name)), 10)
        ));
    }
    lines.extend(detail.draws.iter().map(|draw| {
        let together = match draw.together_with.as_slice() {
            [] => String::new(),
            others => format!(", together with {}", others.join(", ")),
        };
        format!(
            "drawn on {} by {}: seed {}, {}% spare{together}",
            times::shown(draw.at),
            draw.by,
            draw.seed,
            draw.spare_percent
        )
    }));
    lines
}

pub(super) fn seb_files(files: &[SebFile]) -> String {
    let cells = |one: &SebFile| {
        [&one.district, &one.venue, &one.name, &one.url, &one.quit_password]
            .map(String::clone)
            .to_vec()
    };
    table(
        &["district", "exam centre", "file", "opens", "quit password"],
        files.iter().map(cells),
    )
}

pub(super) fn warn_of_seed(asked: Option<u64>, drawn: &Allotment, output: &crate::output::Output) {
    if asked.is_some_and(|seed| seed != drawn.seed) {
        output.warn("--seed was not used: where two officers approve, the main server draws the seed");
    }
}

pub(super) fn allotment(allotment: &Allotment) -> String {
    let mut lines = Vec::from_iter((!allotment.venues.is_empty()).then(|| venues(&allotment.venues)));
    lines.push(format!(
        "seed {}, {}% spare",
        allotment.seed, allotment.spare_percent
    ));
    lines.extend(outline::lines(&seats(allotment)));
    lines.join("\n")
}

fn venues(rows: &[VenueFill]) -> String {
    let cells = |row: &VenueFill| {
        let full = (u64::from(row.seated) * 100).checked_div(row.seats.into());
        vec![
            row.district.clone(),
            row.venue.clone(),
            row.sitting.map_or_default(|id| id.to_string()),
            row.halls.to_string(),
            row.seated.to_string(),
            full.map_or_default(|_| row.seats.to_string()),
            full.map_or_default(|percent| format!("{percent}%")),
        ]
    };
    table(
        &[
            "district",
            "exam centre",
            "sitting",
            "halls used",
            "seated",
            "computers",
            "full",
        ],
        rows.iter().map(cells),
    )
}
