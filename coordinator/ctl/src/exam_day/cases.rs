//! `parikshactl case` shows the cases that the halls report, and records the board's decisions on them.

use std::collections::BTreeSet;

use clap::Subcommand;
use ops_api::{
    exam_day::{
        amendments::{PlanResit, PreviewResit, ResitRequest},
        cases::{
            Case, CaseKind, CaseList, CaseOutcome, CasePerson, DismissCases, Dismissal, GetCase, ListCases,
        },
    },
    publish::results::{GiveOrder, Hold, NewOrder, PreviewOrder},
};
use protocol::{
    ids::{CandidateId, SittingId},
    wording::and_more,
};

use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    output::{Output, printable, quoted, table},
    prepare::release,
    times,
};

/// A case's text is truncated to this length in the list. `case show` prints all of it.
const LISTED_CHARS_MAX: usize = 60;

#[derive(Debug, Subcommand)]
pub(crate) enum CaseCommand {
    /// Lists the open cases, the gravest first
    List {
        /// Only this exam's [default: all sittings of the last 180 days]
        #[arg(long)]
        exam: Option<String>,
        /// Only this sitting's
        #[arg(long)]
        sitting: Option<SittingId>,
        /// Only those that name this candidate
        #[arg(long)]
        candidate: Option<CandidateId>,
        /// The decided ones too
        #[arg(long)]
        all: bool,
        /// Cases to skip; a page has 200
        #[arg(long)]
        skip: Option<u32>,
    },
    /// Shows a case with all that the hall wrote
    Show {
        /// As `case list` names it
        case: String,
    },
    /// Plans a resit for the candidates of these cases, withholds their results, or decides that nothing follows
    ///
    /// A resit and a withholding take two officers, and so does dismissing a report of unfair means, a lead, or a start at two places.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Decide(DecideOptions),
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("decision").required(true))]
pub(crate) struct DecideOptions {
    /// As `case list` names them
    #[arg(required = true, value_name = "CASE")]
    cases: Vec<String>,
    /// They sit again, with this paper's version, e.g. 2v1
    #[arg(long, group = "decision", value_name = "PAPER", requires_all = ["opens", "closes"])]
    resit: Option<String>,
    /// From when the resit may be begun: +30m, 14:00 (today), or 2027-02-07T09:00
    #[arg(long, value_parser = times::moment, requires = "resit")]
    opens: Option<times::Moment>,
    /// Until when: +2h (after the opening), or 16:00 (that day)
    #[arg(long, value_parser = times::moment, requires = "resit")]
    closes: Option<times::Moment>,
    /// Their results are not declared yet; possible once the exam is closed
    #[arg(long, group = "decision")]
    withhold: bool,
    /// Take no action, or no more
    #[arg(long, group = "decision")]
    nothing: bool,
    /// Why, for the audit log. Candidates may read the reason of a withholding
    #[arg(long)]
    reason: String,
    /// Only check that it is possible, and say what it would do
    #[arg(long)]
    dry_run: bool,
}

pub(crate) async fn run(command: CaseCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        CaseCommand::List {
            exam,
            sitting,
            candidate,
            all,
            skip,
        } => {
            let list = client
                .call(ListCases {
                    exam,
                    sitting,
                    candidate,
                    all,
                    skip,
                    limit: None,
                })
                .await?;
            for warning in &list.warnings {
                output.warn(warning);
            }
            output.show(&list, listed)
        }
        CaseCommand::Show { case } => output.show(&client.call(GetCase { case }).await?, shown),
        CaseCommand::Decide(options) => decide(options, client, output).await,
    }
}

async fn decide(options: DecideOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let reason = options.reason;
    let approver = Approver::new(client, output).yes(options.dry_run);
    let dry_run = options.dry_run.then_some("The decision would stay on record.");
    if options.nothing {
        let body = Dismissal {
            cases: options.cases,
            reason,
        };
        return release::decide(DismissCases { body }, dry_run, client, output).await;
    }
    let mut cases = Vec::new();
    for case in options.cases {
        cases.push(client.call(GetCase { case }).await?);
    }
    let Some(first) = cases
        .first()
        .filter(|first| cases.iter().all(|one| one.sitting == first.sitting))
    else {
        return Err(Failure::Usage(
            "these cases are of several sittings; decide each sitting's by themselves".into(),
        ));
    };
    let candidates: BTreeSet<_> = cases.iter().flat_map(|one| &one.unsettled).copied().collect();
    if candidates.is_empty() {
        return Err(Failure::Usage(
            "each of these candidates has a resit or an order already; `sitting resit` and `exam withhold` give another".into(),
        ));
    }
    let (Some(paper), Some(opens), Some(closes)) = (options.resit, options.opens, options.closes) else {
        let exam = first.exam.clone().ok_or_else(|| {
            Failure::Usage(
                "only an exam's results can be withheld; take the sitting into one with `exam adopt`".into(),
            )
        })?;
        let body = NewOrder {
            also: [].into(),
            kind: Hold::Withhold,
            candidates,
            applications: [].into(),
            reason,
        };
        let preview = PreviewOrder {
            exam: exam.clone(),
            body: body.clone(),
        };
        approver.review(preview, "Withhold these results?").await?;
        return release::decide(GiveOrder { exam, body }, dry_run, client, output).await;
    };
    let zone = client.zone().await?;
    let (sitting, opens) = (first.sitting, opens.resolve_ms(&zone, times::now_ms())?);
    let body = ResitRequest {
        candidates,
        paper,
        opens,
        closes: closes.resolve_ms(&zone, opens)?,
        reason,
        ..ResitRequest::default()
    };

    if cases.iter().any(|one| one.kind == CaseKind::UnfairMeans) {
        output.warn("a resit leaves a report of unfair means open; end it with --nothing or --withhold");
    }
    let preview = PreviewResit {
        sitting,
        body: body.clone(),
    };
    approver.review(preview, "Ask for this resit?").await?;
    release::decide(PlanResit { sitting, body }, dry_run, client, output).await
}

fn listed(list: &CaseList) -> String {
    let counts = format!("{} open, {} decided", list.open, list.decided);
    if list.cases.is_empty() {
        return counts;
    }
    let row = |case: &Case| {
        let who = match (&case.people[..], case.candidates.len()) {
            ([one], 1) => person(one),
            (_, count) => format!("{count} candidates"),
        };
        let mut text: String = case.text.chars().take(LISTED_CHARS_MAX).collect();
        text.extend((text.len() < case.text.len()).then_some('…'));
        let cells = [
            case.id.clone(),
            case.kind.to_string(),
            times::shown(case.at),
            case.district.clone(),
            who,
            text,
            status(case),
        ];
        cells.map(|cell| printable(&cell)).to_vec()
    };
    let header = ["case", "about", "when", "district", "who", "text", "status"];
    format!("{}\n{counts}", table(&header, list.cases.iter().map(row)))
}

fn person(one: &CasePerson) -> String {
    let number = one.number.to_string();
    let parts = [&number, &one.name, &one.hall, &one.seat].map(String::as_str);
    parts
        .into_iter()
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join(", ")
}

fn status(case: &Case) -> String {
    let (all, left) = (case.candidates.len(), case.unsettled.len());
    let Some(decision) = &case.decision else {
        return if left < all {
            format!("open for {left} of {all}")
        } else {
            "open".into()
        };
    };
    match (decision.outcome, decision.resit) {
        (_, Some(resit)) => format!("resit in sitting {resit}"),
        (CaseOutcome::Withheld, _) => "withheld".into(),
        (CaseOutcome::Disqualified, _) => "disqualified".into(),
        (CaseOutcome::Reinstated, _) => "reinstated".into(),
        (CaseOutcome::Dismissed, _) => "dismissed".into(),
        (CaseOutcome::Resit, _) => "decided".into(),
    }
}

/// Formats a case. Text that people wrote is quoted, so that it cannot be mistaken for the program's own output.
fn shown(case: &Case) -> String {
    let (at, by) = (times::shown(case.at), &case.by);
    let mut lines = vec![
        format!("case {}, {}: {}", case.id, case.kind, status(case)),
        format!("sitting {}, {}, in {}", case.sitting, case.title, case.district),
        match (&case.reference, case.kind) {
            (Some(reference), _) => format!("written down {at} by {by}, reference {reference}"),
            (None, CaseKind::NotBegun) => format!("marked present by {by}; the sitting closed {at}"),
            (None, _) => format!("noticed {at}"),
        },
    ];
    lines.extend(case.people.iter().map(|one| format!("candidate {}", person(one))));
    let others = case.candidates.len().saturating_sub(case.people.len());
    lines.extend((others > 0).then(|| format!("{}, whom --json names", and_more(others))));
    let mut lines: Vec<_> = lines.iter().map(|line| printable(line)).collect();
    let mut section = |heading: &str, text: &str| {
        if !text.is_empty() {
            lines.push(printable(&format!("{heading}:")));
            lines.extend(quoted(text));
        }
    };
    section("what happened", &case.text);
    if let Some(report) = &case.report {
        section("what was found", &report.found);
        section("what the candidate says", &report.statement);
        section("witnesses", &report.witnesses.join("\n"));
        section(
            "crossed out in the hall by",
            report.crossed_out_by.as_deref().unwrap_or_default(),
        );
    }
    if let Some(decision) = &case.decision
        && let (Some(by), Some(at), Some(reason)) = (&decision.by, decision.at, &decision.reason)
    {
        section(&format!("decided {} by {by}", times::shown(at)), reason);
    }
    lines.join("\n")
}
