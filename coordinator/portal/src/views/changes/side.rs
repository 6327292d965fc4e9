//! One side of a comparison: a candidate's record in one publication, parsed.

use std::collections::BTreeSet;

use exams::sheet::Sheet;
use portal_format::publication::Record;
use protocol::{hash::Hash, ids::SittingId};
use results::{OutOf, Points, Status, rules::Treatment};

use crate::{error::Error, library::Live, views::signed_in::Declaration};

pub(super) struct Side<'a> {
    pub(super) live: Live<'a>,
    pub(super) record: Record,
    pub(super) sheet: Sheet,
    pub(super) name: String,
    /// The declared status; `None` if the publication is a provisional answer key.
    pub(super) status: Option<Status>,
    pub(super) marks: Option<Marks<'a>>,
}

/// The marks that a publication showed. With a provisional answer key, there are only raw marks.
#[derive(Clone, Copy)]
pub(super) struct Marks<'a> {
    pub(super) sitting: SittingId,
    pub(super) paper: &'a str,
    pub(super) raw: OutOf,
    pub(super) equated: Option<OutOf>,
    pub(super) counted: OutOf,
    pub(super) needed: Option<Points>,
}

impl<'a> Side<'a> {
    pub(super) fn new(declaration: Declaration<'a>) -> Result<Self, Error> {
        let (sheet, leaf, paper) = (
            declaration.sheet()?,
            declaration.record.leaf()?,
            declaration.paper(),
        );
        let name = declaration.person(&sheet)?.name;
        let Declaration { live, record } = declaration;
        let marks = record.sitting.zip(paper).and_then(|(sitting, paper)| {
            let (raw, equated, counted, needed) = match &leaf.result {
                Some(one) => (one.marks, one.equated, one.total(), one.needed),
                None => (record.total?, None, record.total?, None),
            };
            Some(Marks {
                sitting,
                paper,
                raw,
                equated,
                counted,
                needed,
            })
        });
        Ok(Self {
            live,
            record,
            sheet,
            name,
            status: leaf.status,
            marks,
        })
    }

    /// Returns the hash of the newest answer key for `paper`.
    pub(super) fn key_hash(&self, paper: &str) -> Option<Hash> {
        Some(
            self.live
                .file
                .manifest
                .keys
                .iter()
                .rfind(|one| one.paper == paper)?
                .hash,
        )
    }

    /// Returns the marks out of `max` that this publication's rules require of a candidate with this category and
    /// disability status.
    pub(super) fn needed(&self, (category, has_disability): (&str, bool), max: Points) -> Option<Points> {
        let rules = &self.live.file.manifest.rules.last()?.rules;
        rules.needed(rules.relaxation(category, has_disability), max)
    }

    /// Returns the number and the marks of each order that awards marks to the candidate. Empty for a provisional
    /// answer key, whose marks exclude them.
    pub(super) fn awards(&self) -> Vec<(u32, Points)> {
        let orders = self.record.orders.iter().filter(|_| self.status.is_some());
        orders
            .filter_map(|one| Some((one.number, one.award()?)))
            .collect()
    }

    /// Returns the base paper to which the paper `own` is equated. In a file written by version 0.5.0, it is known only
    /// if the rules name it, or if there is just one other paper.
    pub(super) fn base_paper(&self, own: &str) -> Option<&'a str> {
        let file = self.live.file;
        let listed = file
            .head
            .papers
            .iter()
            .filter_map(|one| Some((&one.paper, one.treatment.as_ref()?)));
        let ruled = file
            .manifest
            .rules
            .last()
            .into_iter()
            .flat_map(|one| &one.rules.papers);
        if let Some((paper, _)) = listed.chain(ruled).find(|(_, how)| **how == Treatment::Base) {
            return Some(paper);
        }
        let mut others = file.manifest.papers.keys().filter(|one| *one != own);
        others
            .next()
            .filter(|_| others.next().is_none() && file.head.papers.is_empty())
            .map(String::as_str)
    }

    /// Returns what the rules say about the scale: the papers that they name for it, and those that they leave as scored.
    pub(super) fn scale_rules(&self) -> (Option<BTreeSet<String>>, Vec<&'a String>) {
        let rules = self.live.file.manifest.rules.last().map(|one| &one.rules);
        let each = rules.into_iter().flat_map(|rules| &rules.papers);
        let as_scored = each.filter(|(_, how)| **how == Treatment::AsScored);
        (
            rules.and_then(results::Rules::named_scale),
            as_scored.map(|(paper, _)| paper).collect(),
        )
    }

    /// Returns the number of candidates ranked on `paper`. `None` for a file written by version 0.5.0, which does not
    /// record it.
    pub(super) fn group_size(&self, paper: &str) -> Option<u32> {
        Some(
            self.live
                .file
                .head
                .papers
                .iter()
                .find(|one| one.paper == paper)?
                .candidates,
        )
    }
}

impl Marks<'_> {
    /// Returns the equated or else the raw marks, without marks awarded by orders.
    pub(super) fn earned(&self) -> OutOf {
        self.equated.unwrap_or(self.raw)
    }

    pub(super) fn awarded(&self) -> Points {
        Points(self.counted.total.0 - self.earned().total.0)
    }
}
