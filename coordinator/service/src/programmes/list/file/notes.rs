//! Says how a file was read, so that its preview shows a column that was misunderstood.

use import::lists::names::members::MemberSheet;
use lists::class_file::is_extra_time;
use papers::plural::counted;
use protocol::wording::first_few;
use state::{
    class_lists::COLUMNS_MAX,
    programme_lists::{ExtraTime, Member},
};

use super::{ListFile, kept};

const NAMED_MAX: usize = 10;

/// `further` are the headers of the further columns that are kept.
pub(super) fn about(
    sheets: &[MemberSheet],
    further: &[String],
    file: &ListFile,
    held: &[Member],
) -> Vec<String> {
    let (mut notes, mut unread) = (Vec::new(), Vec::new());
    for headers in sheets.iter().map(|sheet| &sheet.headers) {
        let times = headers
            .others
            .iter()
            .filter(|header| is_extra_time(header))
            .chain([&headers.disability]);
        let read = [
            (&headers.id, "ID"),
            (&headers.name, "name"),
            (&headers.district, "district"),
            (&headers.trainer, "trainer"),
            (&headers.batch, "batch"),
        ];
        let read = read.into_iter().chain(times.map(|header| (header, "extra time")));
        let read =
            read.filter(|(header, meaning)| !header.is_empty() && !header.eq_ignore_ascii_case(meaning));
        add(
            &mut notes,
            read.map(|(header, meaning)| format!("“{header}” as the {meaning}")),
        );
        add(
            &mut unread,
            headers
                .others
                .iter()
                .map(|header| kept(header))
                .filter(|header| !is_extra_time(header) && !further.contains(header)),
        );
    }
    let titles: Vec<_> = sheets.iter().filter_map(|sheet| sheet.name.clone()).collect();
    let lists = [
        (
            "The sheets that are read".to_owned(),
            if titles.len() > 1 { &titles[..] } else { &[][..] },
        ),
        ("Read".to_owned(), &notes[..]),
        ("Kept for lists and reports".to_owned(), further),
        (
            format!("Not read, because a list keeps {COLUMNS_MAX} further columns"),
            &unread[..],
        ),
    ];
    let lists = lists.into_iter().filter(|(_, list)| !list.is_empty());
    let mut all: Vec<_> = lists
        .map(|(what, list)| format!("{what}: {}.", first_few(list, NAMED_MAX).trim_end_matches('.')))
        .collect();

    all.extend(about_people(file, held));
    all
}

fn about_people(file: &ListFile, held: &[Member]) -> Vec<String> {
    let mut all = Vec::new();
    let alone = file
        .people
        .iter()
        .filter(|one| one.member.group.trainer.is_none() && one.new_trainer.is_empty());
    match alone.count() {
        0 => {}
        count if count == file.people.len() => {
            all.push("Nobody has a trainer. To name them, add a column “Trainer”.".into());
        }
        count => all.push(format!(
            "{} no trainer.",
            counted(count, "person has", "people have")
        )),
    }
    let timed = file
        .people
        .iter()
        .filter(|one| one.member.extra_time != ExtraTime::None)
        .count();
    if timed > 0 {
        all.push(format!(
            "{} extra time.",
            counted(timed, "person has", "people have")
        ));
    } else if !file.has_extra_time && held.iter().any(|one| one.extra_time != ExtraTime::None) {
        all.push("The file has no column of extra time, so everybody keeps theirs.".into());
    }
    all
}

fn add(list: &mut Vec<String>, entries: impl Iterator<Item = String>) {
    for entry in entries {
        if !list.contains(&entry) {
            list.push(entry);
        }
    }
}
