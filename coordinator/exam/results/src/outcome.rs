//! Computes each candidate's status, marks and rank from the sheets and inputs. The steps: choose the attempt that
//! counts, score it, equate the papers, add awarded marks, rank, and apply the pass mark.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet, HashMap},
    fmt,
};

use exams::{Hold, fold};
use papers::percentile::Percentile;
use protocol::ids::SittingId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Entry, Error, Inputs, OutOf, Points, Rules, Score, Scorer, Table,
    equating::{Conversion, Scale, Totals},
    normalisation::{Method, PaperGroup, decide_by_size},
    parallel::map_chunks,
    rules::{TieBreak, Treatment},
};

/// The number of candidates with each status. A status that nobody has is left out.
pub type Counts = BTreeMap<Status, u32>;

/// A candidate's status in the result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// The candidate reached the pass mark, and every section's minimum.
    Qualified,
    /// The candidate missed the pass mark or a section's minimum.
    NotQualified,
    /// The candidate has marks, and the rules have no pass mark.
    Scored,
    /// They have no attempt that counts, and did not come to their last sitting.
    Absent,
    /// Their sitting was cancelled or annulled, and no resit has followed.
    Cancelled,
    /// The board does not declare their result yet.
    Withheld,
    /// The candidate was disqualified by an order, or has an attempt although they were removed from the exam.
    Disqualified,
    /// An answer or their paper waits for a decision. No published result has this status.
    Pending,
    /// They have no attempt that counts, and their exam centre's answers have not all reached the sheets. They may have sat.
    NotReceived,
}

#[derive(Debug, Clone)]
pub struct Results {
    /// One row for each of the table's entries, in the same order.
    pub rows: Vec<Row>,
    /// The section names that [`crate::SectionScore::section`] indexes.
    pub sections: Vec<String>,
    /// The papers that somebody is ranked on, sorted by name.
    pub papers: Vec<PaperGroup>,
    /// The number of ranked candidates, including the withheld.
    pub ranked: u32,
    /// The scale to which equated papers are converted.
    pub scale: Scale,
    /// The papers that officers have declared as the scale, even if nobody is ranked on them. `None` if the exam has an
    /// older method.
    pub declared: Option<BTreeSet<String>>,
    /// The number of the earlier publication that froze the equating scale, if any did.
    pub fixed_by: Option<u32>,
    /// The distribution of totals on each paper, from which its percentile ranks for equating are computed.
    pub(crate) totals: BTreeMap<String, Totals>,
    paper_of: BTreeMap<SittingId, String>,
}

/// One candidate's result. For a withheld or disqualified candidate it contains more than may be published.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// The status, which is published for every candidate.
    pub status: Status,
    /// The score of the attempt that counts, or `None` if there is no such attempt.
    pub score: Option<Score>,
    /// The marks on the common scale, if the candidate's paper was equated.
    pub equated: Option<OutOf>,
    /// The extra marks that orders in force award, capped so that the total stays within the maximum. `None` without
    /// such an order, or if the candidate has no marks.
    pub awarded: Option<Points>,
    /// The index of the lower pass mark in `Rules::relaxed` that applies, or `None` for the general pass mark.
    pub relaxation: Option<usize>,
    /// The lowest total of [`Self::marks`] that passes.
    pub needed: Option<Points>,
    /// The rank, from 1. Tied candidates share a rank, and the following ranks are skipped.
    pub rank: Option<u32>,
    /// The number of wrong answers. They are counted only if a tie-break needs them.
    pub wrong_answers: Option<u32>,
    /// The number of ranked candidates whose percentage score is at most this candidate's.
    at_most: u32,
}

/// Computes every candidate's result. Fails only if `inputs` lack a sitting or a key that a sheet needs.
pub fn compute(table: &Table, inputs: &Inputs) -> Result<Results, Error> {
    let (rules, entries) = (inputs.current_rules(), table.entries());
    let mut chunks = map_chunks(entries, |chunk| score(chunk, inputs, &rules))?.into_iter();
    let mut rows = chunks.next().unwrap_or_default();
    for chunk in chunks {
        rows.extend(chunk);
    }
    let sittings = inputs.decisions.sittings.iter();
    let mut results = Results {
        rows,
        sections: Scorer::new(inputs).sections().to_vec(),
        papers: Vec::new(),
        ranked: 0,
        scale: Scale::new(),
        declared: inputs.declared_scale(),
        fixed_by: None,
        totals: BTreeMap::new(),
        paper_of: sittings.map(|(id, one)| (*id, one.paper.clone())).collect(),
    };
    let counted = results.equate(table, inputs, &rules);
    for place in &counted {
        let ordered = inputs.decisions.adjustments.marks_for(entries[*place].candidate);
        results.rows[*place].award(ordered);
    }
    results.rank(table, &counted, &rules.tie_breaks);
    for place in counted {
        results.rows[place].decide(&rules);
    }
    Ok(results)
}

/// Computes the part of each row that does not depend on other candidates. Rows whose status depends on their marks are
/// left as `Pending`.
fn score(entries: &[Entry], inputs: &Inputs, rules: &Rules) -> Result<Vec<Row>, Error> {
    let mut scorer = Scorer::new(inputs);
    let orders = inputs.decisions.standing_orders();
    let reinstated = inputs.decisions.readmitted();
    let counts_wrong = rules.tie_breaks.contains(&TieBreak::FewerWrong);
    let mut relaxations = HashMap::new();
    let mut rows = Vec::with_capacity(entries.len());
    for entry in entries {
        let attempt = inputs.decisions.counting(entry);
        let status = match (orders.kind(entry.candidate), attempt) {
            (Some(Hold::Disqualify), _) => Status::Disqualified,
            _ if entry.removed
                && inputs.decisions.has_sat(entry)
                && !reinstated.contains(&entry.candidate) =>
            {
                Status::Disqualified
            }
            (Some(Hold::Withhold), _) => Status::Withheld,
            (_, Some(_)) => Status::Pending,
            (_, None) if inputs.decisions.not_received.contains(&entry.candidate) => Status::NotReceived,
            (_, None) if inputs.decisions.why_cancelled(entry).is_some() => Status::Cancelled,
            (_, None) => Status::Absent,
        };
        let relaxation = relaxations.entry((entry.category.as_ptr(), entry.disability));
        rows.push(Row {
            status,
            score: attempt.map(|attempt| scorer.score(entry, attempt)).transpose()?,
            equated: None,
            awarded: None,
            relaxation: *relaxation.or_insert_with(|| rules.relaxation(&entry.category, entry.disability)),
            needed: None,
            rank: None,
            wrong_answers: attempt
                .filter(|_| counts_wrong)
                .map(|attempt| scorer.wrong_answers(entry, attempt))
                .transpose()?,
            at_most: 0,
        });
    }
    Ok(rows)
}

impl Results {
    /// Returns the version of the paper on which `score` was earned.
    pub fn paper(&self, score: &Score) -> &str {
        self.paper_of.get(&score.sitting).map_or("", String::as_str)
    }

    /// Returns the conversion for the paper of `group`, or `None` if it is not equated.
    pub fn conversion(&self, group: &PaperGroup) -> Option<Conversion> {
        let own = self.totals.get(&group.paper)?;
        (group.treatment == Some(Treatment::Equate)).then(|| Conversion::new(own, &self.scale))
    }

    /// Returns the percentage of ranked candidates whose percentage score is at most that of `row`, or `None` if `row`
    /// has no rank.
    pub fn percentile(&self, row: &Row) -> Option<Percentile> {
        row.rank.map(|_| Percentile::of(row.at_most, self.ranked))
    }

    pub fn counts(&self) -> BTreeMap<Status, u32> {
        let mut counts = BTreeMap::new();
        for row in &self.rows {
            *counts.entry(row.status).or_default() += 1;
        }
        counts
    }

    /// Returns the indices of the rows that have an answer that nobody has marked or decided yet.
    pub fn undecided(&self) -> impl Iterator<Item = usize> {
        let waits = |row: &Row| row.counted().is_some_and(|score| score.undecided > 0);
        (0..self.rows.len()).filter(move |place| waits(&self.rows[*place]))
    }

    /// Fills `papers` and each row's `equated`. Returns the indices of the rows that can be ranked.
    fn equate(&mut self, table: &Table, inputs: &Inputs, rules: &Rules) -> Vec<usize> {
        let mut by_sitting = BTreeMap::<SittingId, Vec<_>>::new();
        for (place, row) in self.rows.iter().enumerate() {
            if let Some(score) = row.counted() {
                by_sitting
                    .entry(score.sitting)
                    .or_default()
                    .push((place, score.marks));
            }
        }
        let mut groups = BTreeMap::<String, (Vec<&str>, Vec<(usize, OutOf)>)>::new();
        for (sitting, some) in by_sitting {
            let (titles, all) = groups.entry(self.paper_of[&sitting].clone()).or_default();
            titles.extend(table.title(sitting).filter(|title| !titles.contains(title)));
            all.extend(some);
        }
        for (paper, (titles, all)) in &groups {
            let totals = Totals::of(all.iter().map(|(_, marks)| *marks));
            self.papers.push(PaperGroup {
                paper: paper.clone(),
                title: titles.join(", "),
                candidates: all.len() as u32,
                max: totals.max,
                treatment: rules.papers.get(paper).copied(),
            });
            self.totals.insert(paper.clone(), totals);
        }
        self.choose_scale(inputs, rules);
        let mut counted = Vec::new();
        for group in self.papers.iter().filter(|one| one.treatment.is_some()) {
            let all = &groups[&group.paper].1;
            counted.extend(all.iter().map(|(place, _)| *place));
            let Some(conversion) = self.conversion(group) else {
                continue;
            };
            let mut known = HashMap::new();
            for (place, marks) in all {
                self.rows[*place].equated = Some(
                    *known
                        .entry((marks.total, marks.max))
                        .or_insert_with(|| conversion.apply(*marks)),
                );
            }
        }
        counted
    }

    fn choose_scale(&mut self, inputs: &Inputs, rules: &Rules) {
        if let Some(fixed) = inputs.fixed_scale() {
            fixed.decide(&mut self.papers, self.declared.as_ref());
            self.totals.extend(
                fixed
                    .papers
                    .iter()
                    .map(|(paper, one)| (paper.clone(), one.totals.clone())),
            );
            (self.scale, self.fixed_by) = (fixed.scale.clone(), Some(fixed.publication));
        } else {
            let shifts = inputs
                .decisions
                .sittings
                .values()
                .filter(|one| one.is_shift())
                .map(|one| &one.paper);
            let names = match (&self.declared, inputs.decisions.normalisation.clone()) {
                (Some(declared), method) => {
                    method
                        .unwrap_or_default()
                        .decide_declared(&mut self.papers, declared, rules.base())
                }
                (None, Some(method)) => method.decide(&mut self.papers, rules.base(), &shifts.collect()),
                (None, None) => decide_by_size(&mut self.papers, rules.base()),
            };
            self.scale = self.totals.clone();
            self.scale.retain(|paper, _| names.contains(paper));
        }
        if inputs
            .decisions
            .normalisation
            .as_ref()
            .is_some_and(|one| one.method == Method::AsScored)
        {
            for one in self
                .papers
                .iter_mut()
                .filter(|one| !rules.papers.contains_key(&one.paper))
            {
                one.treatment.get_or_insert(Treatment::AsScored);
            }
        }
        for one in self.papers.iter_mut().filter(|_| self.scale.is_empty()) {
            one.treatment.take_if(|how| *how == Treatment::Equate);
        }
    }

    fn rank(&mut self, table: &Table, counted: &[usize], tie_breaks: &[TieBreak]) {
        let mut by_marks = HashMap::<(Points, Points), Vec<usize>>::new();
        for place in counted {
            let OutOf { total, max } = self.rows[*place].marks().unwrap_or_default();
            by_marks.entry((total, max)).or_default().push(*place);
        }
        let mut by_share = BTreeMap::<i128, Vec<usize>>::new();
        for ((total, max), places) in by_marks {
            by_share
                .entry(OutOf { total, max }.share())
                .or_default()
                .extend(places);
        }
        let columns = |step: &TieBreak| match step {
            TieBreak::Section(name) => self.sections.iter().position(|one| fold(one) == fold(name)),
            TieBreak::Older | TieBreak::Younger | TieBreak::FewerWrong | TieBreak::Number => None,
        };
        let steps: Vec<_> = tie_breaks.iter().map(|step| (step, columns(step))).collect();
        self.ranked = counted.len() as u32;
        let mut above = 0;
        for places in by_share.into_values().rev() {
            let merit = |place: usize| -> Vec<_> {
                let of_step = |step| tie_key(step, &table.entries()[place], &self.rows[place]);
                steps.iter().copied().map(of_step).collect()
            };
            let mut tied: Vec<_> = places
                .into_iter()
                .map(|place| (Reverse(merit(place)), place))
                .collect();
            tied.sort_unstable_by(|one, other| one.0.cmp(&other.0));
            let at_most = self.ranked - above;
            for equal in tied.chunk_by(|one, other| one.0 == other.0) {
                for (_, place) in equal {
                    (self.rows[*place].rank, self.rows[*place].at_most) = (Some(above + 1), at_most);
                }
                above += equal.len() as u32;
            }
        }
    }
}

/// Returns a candidate's sort key for one tie-break. A greater key ranks higher, and `None` ranks last.
fn tie_key((step, section): (&TieBreak, Option<usize>), entry: &Entry, row: &Row) -> Option<i128> {
    let born = || {
        let digits = entry.date_of_birth.bytes().filter(u8::is_ascii_digit).take(8);
        digits
            .map(|digit| i128::from(digit - b'0'))
            .reduce(|day, digit| 10 * day + digit)
    };
    match step {
        TieBreak::Older => born().map(|day| -day),
        TieBreak::Younger => born(),
        TieBreak::FewerWrong => row.wrong_answers.map(|count| -i128::from(count)),
        TieBreak::Number => Some(-i128::from(entry.candidate.0)),
        TieBreak::Section(_) => {
            let mut all = row.score.as_ref()?.sections.iter();
            Some(
                all.find(|one| Some(usize::from(one.section)) == section)?
                    .marks
                    .share(),
            )
        }
    }
}

impl Row {
    /// Returns the marks that decide passing and rank: the earned marks plus any extra marks awarded by an order.
    pub fn marks(&self) -> Option<OutOf> {
        self.earned().map(|marks| marks.plus(self.awarded))
    }

    /// Returns whether the candidate is qualified, and would not be without the extra marks that orders awarded.
    pub fn qualifies_only_by_awards(&self) -> bool {
        let is_short = |(marks, needed): (OutOf, Points)| marks.total < needed;
        self.status == Status::Qualified && self.earned().zip(self.needed).is_some_and(is_short)
    }

    /// Sets `awarded` to the `ordered` marks, capped so that the total does not exceed the maximum.
    pub(crate) fn award(&mut self, ordered: Option<Points>) {
        let room = self.earned().map(|marks| Points(marks.max.0 - marks.total.0));
        self.awarded = ordered
            .zip(room)
            .map(|(ordered, room)| ordered.min(room).max(Points(0)));
    }

    /// Returns the equated marks, or else the raw score. Extra marks awarded by an order are not included.
    pub fn earned(&self) -> Option<OutOf> {
        self.equated.or(self.score.as_ref().map(|score| score.marks))
    }

    /// Returns where the attempt that counts was sat or, if there is none, where the candidate was registered.
    pub fn location<'a>(&self, entry: &'a Entry) -> &'a crate::Location {
        entry.location(self.score.as_ref().map(|score| score.sitting))
    }

    /// Returns whether the row's marks and rank are published.
    pub fn is_declared(&self) -> bool {
        matches!(
            self.status,
            Status::Qualified | Status::NotQualified | Status::Scored | Status::Pending
        )
    }

    /// Returns whether the marks reach the pass mark and every section's minimum, regardless of the status. Nobody
    /// passes with 0 of 0. Returns `None` without marks or without a pass mark.
    pub fn passes(&self) -> Option<bool> {
        let (marks, needed) = self.marks().zip(self.needed)?;
        let has_missed = self
            .score
            .as_ref()?
            .sections
            .iter()
            .any(|one| one.missed.is_some());
        Some(marks.total >= needed && marks.max > Points(0) && !has_missed)
    }

    /// Returns the score if it takes part in equating and ranking, which a disqualified candidate's does not.
    fn counted(&self) -> Option<&Score> {
        self.score
            .as_ref()
            .filter(|_| self.status != Status::Disqualified)
    }

    fn decide(&mut self, rules: &Rules) {
        self.needed = self
            .marks()
            .and_then(|marks| rules.needed(self.relaxation, marks.max));
        if self.status == Status::Pending && self.score.as_ref().is_some_and(|score| score.undecided == 0) {
            self.status = match self.passes() {
                Some(true) => Status::Qualified,
                Some(false) => Status::NotQualified,
                None => Status::Scored,
            };
        }
    }
}

impl Status {
    /// All statuses, in the order in which summaries list them.
    pub const ALL: [Self; 9] = [
        Self::Qualified,
        Self::NotQualified,
        Self::Scored,
        Self::Absent,
        Self::Cancelled,
        Self::Withheld,
        Self::Disqualified,
        Self::Pending,
        Self::NotReceived,
    ];
}

/// Parses a status as files spell it, such as `not-qualified`. Capitals are accepted, and so are spaces for hyphens.
impl std::str::FromStr for Status {
    type Err = serde::de::value::Error;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::deserialize(serde::de::value::StringDeserializer::new(
            text.to_lowercase().replace(' ', "-"),
        ))
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}
