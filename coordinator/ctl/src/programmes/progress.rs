//! `parikshactl round list`, `show`, `slips` and `link`: how far a programme's rounds have come, and their slips.

use clap::Args;
use export::slips::SlipTable;
use ops_api::programmes::progress::{
    GetRound, ListRoundSlips, ListRounds, NeedKind, RoundCounts, RoundDetail, RoundList, RoundRow,
    RoundSlips, RoundStage,
};

use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable, table},
    prepare::slips::{self, LinkFlags, SlipFlags},
    times,
};

const COUNTS: [&str; 6] = [
    "expected",
    "handed in",
    "sitting",
    "not begun",
    "absent",
    "not known",
];

#[derive(Debug, Args)]
pub(crate) struct ListOptions {
    /// The programme's short name.
    programme: String,
    /// Leave out this many of the newest rounds.
    #[arg(long, value_name = "COUNT")]
    skip: Option<u32>,
}

#[derive(Debug, Args)]
pub(crate) struct ShowOptions {
    /// The programme's short name.
    programme: String,
    /// The round's number, such as 2, or 2.1 for a repeat.
    round: String,
    /// List this district's tests. A round of up to 60 tests lists all.
    #[arg(long, value_name = "NAME")]
    district: Option<String>,
    /// List the tests that have this need, such as essays or cut-line.
    #[arg(long, value_name = "KIND")]
    need: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct SlipsOptions {
    /// The programme's short name.
    programme: String,
    /// The round's number, such as 2, or 2.1 for a repeat.
    round: String,
    /// Print only this district's groups.
    #[arg(long, value_name = "NAME")]
    district: Option<String>,
    /// Print only this trainer's groups.
    #[arg(long, value_name = "NAME")]
    trainer: Option<String>,
    #[command(flatten)]
    flags: SlipFlags,
}

#[derive(Debug, Args)]
pub(crate) struct LinkOptions {
    /// The programme's short name.
    programme: String,
    /// The round's number, such as 2, or 2.1 for a repeat.
    round: String,
    #[command(flatten)]
    flags: LinkFlags,
}

pub(super) async fn list(options: ListOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let ListOptions { programme, skip } = options;
    output.show(
        &client
            .call(ListRounds {
                programme,
                skip,
                limit: None,
            })
            .await?,
        rounds,
    )
}

pub(super) async fn show(options: ShowOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let asked = GetRound {
        programme: options.programme,
        round: options.round,
        district: options.district,
        need: options.need,
    };
    output.show(&client.call(asked).await?, round)
}

pub(super) async fn slips(options: SlipsOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let asked = ListRoundSlips {
        programme: options.programme,
        round: options.round,
        district: options.district,
        trainer: options.trainer,
        skip: None,
        language: options.flags.language,
        qr: None,
        limit: None,
    };
    let all = output.spin("fetching the slips", asked.all_pages(client)).await?;
    match options.flags.out {
        Some(path) => slips::write_table(SlipTable::of_round(&all, &client.zone().await?), &path, output),
        None => output.show(&all, groups),
    }
}

pub(super) async fn link(options: LinkOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let round = (options.programme, options.round);
    slips::link(None, Some(round), options.flags, client, output).await
}

fn rounds(list: &RoundList) -> String {
    if list.rounds.is_empty() {
        return "There is no round. A manager plans one with: parikshactl round plan".into();
    }
    let row = |one: &RoundRow| {
        let needs = one.needs.iter().map(|need| need.kind);
        let first = [one.round.clone(), one.title.clone(), times::shown(one.opens)];
        cells(first, one.counts, state(&round_stage(one), needs))
    };
    let header = [&["round", "title", "opens"][..], &COUNTS, &["state"]].concat();
    let older = list
        .next
        .map_or_default(|skip| format!("\nolder rounds: --skip {skip}"));
    table(&header, list.rounds.iter().map(row)) + &older
}

fn round(found: &RoundDetail) -> String {
    let row = &found.row;
    let mut parts = vec![format!(
        "round {}: {}\n{}; from {} to {}; marks are shown in {} of {}",
        row.round,
        printable(&row.title),
        round_stage(row),
        times::shown(row.opens),
        times::shown(row.ends),
        row.tests_shown,
        papers::plural::counted(row.tests, "test", "tests")
    )];
    let districts = found.districts.iter();
    let districts = districts.map(|one| {
        cells(
            [one.name.clone()],
            one.counts,
            one.need.map_or_default(NeedKind::name),
        )
    });
    let all = cells(["in all".to_owned()], row.counts, String::new());
    parts.push(table(
        &[&["district"][..], &COUNTS, &["needs"]].concat(),
        districts.chain([all]),
    ));
    let trainers = found.districts.iter().flat_map(|one| &one.trainers);
    let tests: Vec<_> = trainers
        .flat_map(|one| &one.tests)
        .map(|one| {
            let first = [&one.district, &one.trainer, &one.batch, &one.test].map(String::clone);
            cells(
                first,
                one.counts,
                state(stage(one.stage), one.needs.iter().copied()),
            )
        })
        .collect();
    if !tests.is_empty() {
        let header = [&["district", "trainer", "batch", "test"][..], &COUNTS, &["state"]].concat();
        parts.push(table(&header, tests));
    }
    parts.extend(row.needs.iter().map(|need| {
        let (kind, text) = (need.kind.name(), printable(&need.text));
        format!("{kind}: {text}\n  {}: {}", need.who, need.remedy)
    }));
    parts.join("\n\n")
}

fn groups(found: &RoundSlips) -> String {
    let mut lines = vec![printable(&found.title)];
    for group in &found.groups {
        let names = [&group.district, &group.trainer, &group.batch].map(|name| printable(name));
        let names: Vec<_> = names.into_iter().filter(|name| !name.is_empty()).collect();
        lines.push(format!("\n{}: {}", names.join(", "), times::shown(group.opens)));
        lines.extend(group.sheets.iter().map(|sheet| {
            format!(
                "for the invigilator on {}: code {}, extra digits {}, at {}",
                sheet.day,
                sheet.code,
                sheet.extra_digits,
                printable(&sheet.addresses.join(" "))
            )
        }));
        lines.push(slips::list(&group.slips));
    }
    lines.join("\n")
}

/// Returns a table's row, with the counts in the order of [`COUNTS`].
fn cells<const N: usize>(first: [String; N], counts: RoundCounts, last: String) -> Vec<String> {
    let numbers = [
        counts.expected,
        counts.done,
        counts.sitting,
        counts.not_begun,
        counts.absent,
        counts.not_known,
    ];
    let numbers = numbers.map(|count| count.to_string());
    first.into_iter().chain(numbers).chain([last]).collect()
}

fn state(stage: &str, needs: impl Iterator<Item = NeedKind>) -> String {
    let all = std::iter::once(stage.to_owned()).chain(needs.map(NeedKind::name));
    all.collect::<Vec<_>>().join(", ")
}

fn round_stage(round: &RoundRow) -> String {
    let planning = round
        .planning
        .map_or_default(|[done, total]| format!(" (making tests: {done} of {total})"));
    format!("{}{planning}", stage(round.stage))
}

fn stage(stage: RoundStage) -> &'static str {
    match stage {
        RoundStage::Planned => "planned",
        RoundStage::UnderWay => "under way",
        RoundStage::Over => "over",
        RoundStage::Closed => "closed",
        RoundStage::Done => "done",
        RoundStage::Cancelled => "cancelled",
    }
}
