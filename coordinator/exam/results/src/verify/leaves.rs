//! Computes every result again, and compares it with the one that was published.

use exams::{Stage, tlog::Tree};

use super::{
    edition::lines,
    report::{FaultKind, Report},
};
use crate::{
    Error, Table, compute, listed,
    publication::{Declared, Leaf, Publication, counts, json, leaves, names, parse},
    summary,
};

const AWARDED: &str = "the awarded marks";

pub(super) fn check(
    report: &mut Report,
    publication: &Publication,
    table: &Table,
    text: &[u8],
) -> Result<(), Error> {
    let (manifest, stage) = (&publication.manifest, publication.manifest.heading.stage);
    check_root(report, publication, text);
    let results = compute(table, &publication.inputs)?;
    super::scale::name(report, &publication.inputs, &results);
    if stage.has_results() {
        report
            .listed
            .extend(listed::adjustments::qualified_by_awards(table, &results));
    }
    let mut expected = leaves(stage, table, &results).peekable();
    // One raised mark moves many ranks, so wrong ranks are reported only if nothing else is wrong.
    let mut misplaced = Vec::new();
    for (number, line) in (1..).zip(lines(text)) {
        if expected.next_if(|one| json(one).as_bytes() == line).is_some() {
            continue;
        }
        let published: Leaf = parse(&format!("line {number} of {}", names::RESULTS), line)?;
        let id = published.candidate;
        while let Some(one) = expected.next_if(|one| one.candidate < id) {
            missing(report, &one);
        }
        match expected.next_if(|one| one.candidate == id) {
            None => report.fault(FaultKind::AddedCandidate, format!("candidate {id} was added to the list, and has no sheet of their own")),
            Some(own) if own.sheet != published.sheet => report.fault(
                FaultKind::ChangedSheet,
                format!("the result of candidate {id} is from another sheet than the closing and the listed exceptions give"),
            ),
            Some(own) if own == published => {}
            Some(own) if without_rank(&own) == without_rank(&published) => misplaced.push(wrong(&published, &own)),
            Some(own) => report.fault(FaultKind::WrongResult, wrong(&published, &own)),
        }
    }
    for one in expected {
        missing(report, &one);
    }
    let counts = counts(stage, &results);
    if report.faults.iter().all(|one| one.kind == FaultKind::Altered) {
        let (said, found) = (manifest.candidates, results.rows.len());
        misplaced.extend(
            (said as usize != found)
                .then(|| format!("the manifest counts {said} candidates, and the list has {found}")),
        );
        misplaced.extend(
            (counts != manifest.counts)
                .then(|| "the counts in the manifest are not those of the list".into()),
        );
        let blockers = summary::blockers(table, &results, &publication.inputs.current_rules());
        misplaced.extend(blockers.into_iter().filter(|_| stage.has_results()));
        let undecided = results.undecided().filter(|_| stage.has_results());
        misplaced.extend(undecided.map(|place| {
            format!(
                "candidate {} has an answer without a mark",
                table.entries()[place].candidate
            )
        }));
        for text in misplaced {
            report.fault(FaultKind::WrongResult, text);
        }
    }
    report.checked.push(what_was_checked(stage, results.rows.len()));
    Ok(())
}

fn check_root(report: &mut Report, publication: &Publication, text: &[u8]) {
    let all = [publication.files.manifest.as_bytes()]
        .into_iter()
        .chain(lines(text));
    if all.map(<[u8]>::to_vec).collect::<Tree>().root() != report.root {
        report.fault(
            FaultKind::Altered,
            format!("{} is not the file that was signed", names::RESULTS),
        );
    }
}

fn what_was_checked(stage: Stage, count: usize) -> String {
    if stage.has_results() {
        format!("all {count} results follow from the sheets, the key, the marks and the rules")
    } else {
        "everybody is in it with their own sheet".to_owned()
    }
}

fn missing(report: &mut Report, one: &Leaf) {
    report.fault(
        FaultKind::MissingCandidate,
        format!(
            "candidate {} has a sheet, and is missing from the list",
            one.candidate
        ),
    );
}

fn without_rank(leaf: &Leaf) -> Leaf {
    let result = leaf.result.clone().map(|result| Declared {
        rank: 0,
        percentile: String::new(),
        ..result
    });
    Leaf {
        result,
        ..leaf.clone()
    }
}

fn wrong(published: &Leaf, own: &Leaf) -> String {
    let facts = |leaf: &Leaf| {
        let of = |fact: fn(&Declared) -> Option<String>| leaf.result.as_ref().and_then(fact);
        [
            ("the marks", of(|one| Some(one.marks.to_string()))),
            (AWARDED, of(|one| Some(one.awarded?.to_string()))),
            ("the status", leaf.status.map(|one| one.to_string())),
            ("the normalised marks", of(|one| Some(one.equated?.to_string()))),
            ("the pass mark", of(|one| Some(one.needed?.to_string()))),
            ("the sections", of(|one| Some(json(&one.sections)))),
            (
                "the paper",
                of(|one| Some(format!("{} in sitting {}", one.paper, one.sitting))),
            ),
            ("the rank", of(|one| Some(one.rank.to_string()))),
            ("the percentile", of(|one| Some(one.percentile.clone()))),
        ]
    };
    let differing = facts(published)
        .into_iter()
        .zip(facts(own))
        .filter(|(said, found)| said != found);
    let words = |value: Option<String>| value.unwrap_or_else(|| "none".into());
    let each: Vec<_> = differing
        .take(2)
        .map(|((what, said), (_, found))| {
            let source = if what == AWARDED {
                "the listed orders"
            } else {
                "the sheet and the rules"
            };
            format!("{what} {} where {source} give {}", words(said), words(found))
        })
        .collect();
    format!(
        "candidate {} is declared with {}",
        published.candidate,
        each.join(", and ")
    )
}
