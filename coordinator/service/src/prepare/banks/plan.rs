//! Matches a question bank against a blueprint, and chooses each paper's questions so that all papers can be padded to
//! one size. Everything here is pure, and slow.

use std::collections::BTreeSet;

use exams::{
    blueprint::{Blueprint, BlueprintRow},
    deal::{self, Group},
};
use ops_api::prepare::banks::{DrawPreview, RowSupply};
use papers::{Marks, seal};
use protocol::limits::BLOB_BYTES_MAX;
use rust_decimal::Decimal;

use super::{
    assemble::{self, parsed},
    bank::{Bank, Question},
};
use crate::{
    ServiceError,
    prepare::{
        deals::{Deal, Origin},
        questions::History,
    },
};

/// The maximum compressed size of a paper. It leaves room for the seal's header and tags.
const GZIP_BYTES_MAX: usize = BLOB_BYTES_MAX - (64 << 10);
/// The margin that is added to a measured size, because the paper's final number is not known yet and changes the size
/// slightly.
const SPARE_BYTES: usize = 256;
const TRIES: u8 = 8;

struct Plan<'a> {
    bank: &'a Bank,
    blueprint: &'a Blueprint,
    groups: Vec<Group>,
    preview: DrawPreview,
}

/// Rehearses a draw with a fixed seed. In the returned [`Deal`], `hands` is empty, and so is `rehearsed` if the preview
/// reports a shortage. `history` must be [`History::visible`].
pub(super) fn rehearse(
    bank: &Bank,
    history: &History,
    blueprint: &Blueprint,
) -> Result<(DrawPreview, Deal), ServiceError> {
    let mut plan = Plan::new(bank, blueprint, history, |one| bank.counts_as_used(history, one))?;
    let rehearsed = plan.hands(&[]).unwrap_or_default();
    let largest = largest_paper(bank, history, blueprint, &rehearsed)?;
    if largest > GZIP_BYTES_MAX {
        return Err(too_large());
    }
    let fitting = bank
        .groups
        .iter()
        .zip(&plan.groups)
        .filter(|(_, group)| !group.rows.is_empty());
    let heaviest = fitting
        .map(|(questions, _)| assemble::bytes_of(bank, questions))
        .max()
        .unwrap_or_default();
    let gzip_bytes = (largest + largest / 4 + heaviest).min(GZIP_BYTES_MAX);
    Ok((
        plan.preview,
        Deal {
            hands: Vec::new(),
            rehearsed,
            gzip_bytes,
        },
    ))
}

/// Chooses each paper's real questions, using `seed`. A shuffle that puts too many large pictures into one paper is
/// discarded and retried.
pub(super) fn deal(
    bank: &Bank,
    (visible, history): (&History, &History),
    blueprint: &Blueprint,
    seed: [u8; 32],
) -> Result<Deal, ServiceError> {
    let (rehearsal, deal) = rehearse(bank, visible, blueprint)?;
    let mut plan = Plan::new(bank, blueprint, history, |one| {
        bank.counts_as_used(history, one) || bank.is_doubtful(history, one)
    })?;
    for attempt in 0..TRIES {
        if let Some(hands) = plan.hands(&[&seed[..], &[attempt]].concat())
            && largest_paper(bank, history, blueprint, &hands)? <= deal.gzip_bytes
        {
            return Ok(Deal { hands, ..deal });
        }
    }
    Err(plan
        .preview
        .shortage()
        .or(rehearsal.shortage())
        .map_or_else(too_large, ServiceError::conflict))
}

fn too_large() -> ServiceError {
    ServiceError::conflict(format!(
        "the pictures do not fit into papers of one size within {} MiB; make the largest smaller, or ask for fewer questions",
        BLOB_BYTES_MAX >> 20
    ))
}

fn largest_paper(
    bank: &Bank,
    history: &History,
    blueprint: &Blueprint,
    hands: &[Vec<Origin>],
) -> Result<usize, ServiceError> {
    hands.iter().try_fold(0, |largest: usize, hand| {
        let (paper, key) = assemble::paper(bank, history, blueprint, hand)?;
        // The underlying error is not passed on, because it would name a question.
        let is_sound = key.check(&paper.outline()).is_ok()
            && key
                .to_bytes()
                .is_ok_and(|bytes| bytes.len() + SPARE_BYTES <= state::bounds::WRAPPED_BYTES_MAX);
        if !is_sound {
            return Err(ServiceError::conflict(
                "these questions do not make one answer key; ask for fewer, or for no negative marks",
            ));
        }
        Ok(largest.max(seal::gzip_bytes(&paper).map_err(|_| too_large())? + SPARE_BYTES))
    })
}

impl<'a> Plan<'a> {
    fn new(
        bank: &'a Bank,
        blueprint: &'a Blueprint,
        history: &History,
        is_used: impl Fn(&Question) -> bool,
    ) -> Result<Self, ServiceError> {
        let mut preview = DrawPreview {
            questions: bank.questions(),
            duplicates: bank.duplicates(),
            languages: bank.sources[0].languages.clone(),
            ..DrawPreview::default()
        };
        let (mut groups, mut allowed) = (Vec::new(), Vec::new());
        for (place, questions) in bank.groups.iter().enumerate() {
            let all_decided: Vec<_> = questions.iter().map(|one| bank.decided(history, one)).collect();
            let is_faulty = all_decided.iter().any(|one| one.is_faulty);
            let is_disputed = !is_faulty && all_decided.iter().any(|one| one.is_disputed);
            let (size, is_used) = (questions.len(), questions.iter().any(&is_used));
            preview.faulty += size * usize::from(is_faulty);
            preview.disputed += size * usize::from(is_disputed);
            preview.used += size * usize::from(is_used);
            allowed.extend((!is_faulty && !is_disputed && (blueprint.reuse || !is_used)).then_some(place));
            groups.push(Group {
                size,
                rows: Vec::new(),
                is_used,
            });
        }
        for (place, row) in blueprint.rows.iter().enumerate() {
            let in_row = |error: ServiceError| {
                ServiceError::bad_request(format!("row {} ({row}): {}", place + 1, error.message))
            };
            let (row, fitting) = match_row(bank, blueprint, row).map_err(in_row)?;
            let mut supply = RowSupply {
                needed: usize::from(row.questions) * usize::from(blueprint.papers),
                row,
                ..RowSupply::default()
            };
            for &group in &allowed {
                if fitting[group] == groups[group].size && fitting[group] <= supply.row.questions.into() {
                    groups[group].rows.push(place);
                    supply.available += fitting[group];
                } else {
                    supply.tied_to_passages += fitting[group];
                }
            }
            preview.rows.push(supply);
        }
        preview.minimums = bank
            .minimums
            .listed(|section| section_total(&preview.rows, section));
        Ok(Self {
            bank,
            blueprint,
            groups,
            preview,
        })
    }

    /// Chooses each paper's questions, in order. Returns `None` if there are too few, and records in the preview how
    /// many each blueprint row lacks.
    fn hands(&mut self, seed: &[u8]) -> Option<Vec<Vec<Origin>>> {
        let counts: Vec<_> = self
            .blueprint
            .rows
            .iter()
            .map(|row| usize::from(row.questions))
            .collect();
        let dealt = deal::deal(&self.groups, &counts, self.blueprint.papers.into(), seed);
        for (place, supply) in self.preview.rows.iter_mut().enumerate() {
            supply.lacking = dealt.as_ref().err().map_or(0, |lacking| lacking[place]);
        }
        let order = assemble::row_order(self.blueprint);
        let in_order = |hand: &Vec<Vec<usize>>| {
            let groups = order.iter().flat_map(|row| &hand[*row]);
            groups
                .flat_map(|group| &self.bank.groups[*group])
                .map(|one| one.origin)
                .collect()
        };
        Some(dealt.ok()?.iter().map(in_order).collect())
    }
}

/// Returns the marks of `section` in each drawn paper.
fn section_total(rows: &[RowSupply], section: &str) -> Decimal {
    let own = rows
        .iter()
        .map(|one| &one.row)
        .filter(|row| row.section == section);
    own.filter_map(|row| {
        let marks: Marks = row.marks.as_ref()?.parse().ok()?;
        Some(marks.decimal() * Decimal::from(row.questions))
    })
    .sum()
}

/// Returns the blueprint row with its marks filled in, and the number of matching questions in each of `bank.groups`.
/// All matching questions must be worth the same, or the papers' totals would differ.
fn match_row(
    bank: &Bank,
    blueprint: &Blueprint,
    row: &BlueprintRow,
) -> Result<(BlueprintRow, Vec<usize>), ServiceError> {
    let (marks, elective) = (
        parsed::<Marks>(row.marks.as_deref())?,
        parsed(row.elective.as_deref())?,
    );
    if blueprint
        .rows
        .iter()
        .any(|other| row.elective.is_some() && other.section == row.section && other.elective != row.elective)
        || (elective.is_some() && row.section.is_empty())
    {
        return Err(ServiceError::bad_request(
            "give each elective a section of its own",
        ));
    }
    let (mut worths, mut penalties, mut fitting) =
        (BTreeSet::new(), BTreeSet::new(), vec![0; bank.groups.len()]);
    for (count, questions) in fitting.iter_mut().zip(&bank.groups) {
        for one in questions {
            if marks.is_none_or(|marks| marks == one.key.marks)
                && (one.elective.is_none() || one.elective == elective)
                && row.matches(&one.tags)
            {
                *count += 1;
                worths.insert(one.key.marks.to_string());
                penalties.extend(assemble::takes_penalty(&one.key).then(|| one.key.penalty.to_string()));
            }
        }
    }
    let listed = |all: &BTreeSet<String>| protocol::wording::first_few(all, 5);
    let why = match worths.len() {
        0 => why_none_fits(bank, row),
        1 if penalties.len() <= 1 || blueprint.penalty.is_some() => {
            return Ok((
                BlueprintRow {
                    marks: worths.pop_first(),
                    ..row.clone()
                },
                fitting,
            ));
        }
        1 => format!(
            "its questions have different negative marks ({}); give the negative marks for the whole draw",
            listed(&penalties)
        ),
        _ => format!(
            "its questions have different marks ({}); give the marks in the row",
            listed(&worths)
        ),
    };
    Err(ServiceError::bad_request(why))
}

fn why_none_fits(bank: &Bank, row: &BlueprintRow) -> String {
    let is_unknown = |tag: &&String| {
        let alone = BlueprintRow {
            tags: vec![(*tag).clone()],
            ..BlueprintRow::default()
        };
        !bank.groups.iter().flatten().any(|one| alone.matches(&one.tags))
    };
    match row.tags.iter().find(is_unknown) {
        Some(tag) => format!("no question has the tag `{tag}`; check its spelling"),
        None => {
            "no question has all these tags, with these marks and for this elective; change the row".into()
        }
    }
}
