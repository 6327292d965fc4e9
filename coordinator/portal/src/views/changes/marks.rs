//! Compares two records of a candidate that both have marks. The change in their margin over the pass mark is split
//! into three parts: the earned marks, the marks awarded by orders, and the percentage needed to pass. Each part has
//! its own causes.

use std::cmp::Ordering;

use results::{OutOf, Points, Status};

use super::{
    raw::{self, Step},
    side::{Marks, Side},
};
use crate::{
    api::{Cause, Change, Changes},
    error::Error,
    library::Catalogue,
};

pub(super) struct Comparison<'a> {
    was: &'a Side<'a>,
    is: &'a Side<'a>,
    old: Marks<'a>,
    new: Marks<'a>,
    raw: Vec<Step>,
}

/// Causes, each with its direction: `Greater` if it helped the candidate.
type Pushes = Vec<(Cause, Ordering)>;

impl<'a> Comparison<'a> {
    /// Returns `None` unless both `was` and `is` have marks.
    pub(super) fn new(
        catalogue: &Catalogue,
        was: &'a Side<'a>,
        is: &'a Side<'a>,
    ) -> Result<Option<Self>, Error> {
        let Some((old, new)) = was.marks.zip(is.marks) else {
            return Ok(None);
        };
        let raw = raw::steps(catalogue, (was, old), (is, new))?;
        Ok(Some(Self {
            was,
            is,
            old,
            new,
            raw,
        }))
    }

    /// Returns the changes in the counted, raw, awarded and needed marks.
    pub(super) fn changes(&self) -> Changes {
        let (old, new) = (self.old, self.new);
        let marks = Change::between(
            old.counted,
            new.counted,
            causes([self.earned(), self.awards()].concat()),
        );
        let same_raw = marks.as_ref().map(|_| Change {
            was: old.raw,
            is: new.raw,
            causes: Vec::new(),
        });
        let raw = Change::between(old.raw, new.raw, causes(self.own())).or(same_raw);
        let capped =
            (self.with_old_awards() - new.earned().total.0 != old.awarded().0).then_some(Cause::Capped);
        let maximum = (self.old_share_of_new_max() != old.needed).then_some(Cause::Maximum);
        Changes {
            marks,
            raw: raw.filter(|_| (old.raw, new.raw) != (old.counted, new.counted)),
            awarded: Change::between(old.awarded(), new.awarded(), causes(self.awards()).chain(capped)),
            needed: Change::between(old.needed, new.needed, causes(self.share_needed()).chain(maximum))
                .filter(|_| self.was.status.is_some()),
            ..Changes::default()
        }
    }

    /// Returns why the candidate crossed the pass mark or a section's minimum. The earned marks, the marks awarded by
    /// orders and the pass mark can each change. This reports the causes of every change that alone would have flipped
    /// the result. If none would have, it reports those of all changes that contributed.
    pub(super) fn status_causes(&self) -> Vec<Cause> {
        let (old, new) = (self.old, self.new);
        let (Some(Points(before)), Some(Points(between)), Some(Points(after))) =
            (old.needed, self.old_share_of_new_max(), new.needed)
        else {
            return vec![Cause::Rules];
        };
        let has_gained = self.is.status == Some(Status::Qualified);
        let direction = if has_gained {
            Ordering::Greater
        } else {
            Ordering::Less
        };
        let (margin, mut found) = (old.counted.total.0 - before, Vec::new());
        if (margin >= 0) != (new.counted.total.0 >= after) {
            let mut parts = vec![
                (self.with_old_awards() - between - margin, self.earned()),
                (new.counted.total.0 - self.with_old_awards(), self.awards()),
                (between - after, self.share_needed()),
            ];
            let suffices = |gain: i64| (margin + gain >= 0) == has_gained;
            let one_suffices = parts.iter().any(|(gain, _)| suffices(*gain));
            parts.retain(|(gain, _)| gain.cmp(&0) == direction && suffices(*gain) == one_suffices);
            for (_, mut pushes) in parts {
                // If the maximum marks changed, rounding can make this part gain although the percentage fell, or the
                // reverse. No cause then has the wanted direction, so all are kept.
                if pushes.iter().any(|(_, way)| *way == direction) {
                    pushes.retain(|(_, way)| *way == direction);
                }
                found.extend(causes(pushes));
            }
        }
        if self.was.record.missed_sections.is_empty() != self.is.record.missed_sections.is_empty() {
            let crosses =
                |one: &&Step| one.from.misses_minimum == has_gained && one.to.misses_minimum != has_gained;
            found.extend(
                self.raw
                    .iter()
                    .filter(crosses)
                    .map(|one| one.cause)
                    .chain([Cause::Minimum]),
            );
        }
        // Nobody passes with a maximum of 0, even with the needed marks, so the status can change without the margin
        // crossing zero.
        if found.is_empty() {
            found.extend(causes(self.earned()));
        }
        found
    }

    /// Returns the causes that changed the raw marks.
    fn own(&self) -> Pushes {
        let steps = self
            .raw
            .iter()
            .filter(|one| self.old.raw != self.new.raw && one.from.marks != one.to.marks);
        steps
            .map(|one| (one.cause, direction(one.from.marks, one.to.marks)))
            .collect()
    }

    /// Returns the causes that changed the earned marks, which exclude marks awarded by orders.
    fn earned(&self) -> Pushes {
        let (old, new) = (self.old, self.new);
        let way = direction(old.earned(), new.earned());
        if old.earned() == new.earned() {
            return Vec::new();
        }
        if old.sitting != new.sitting {
            return self.raw.iter().map(|one| (one.cause, way)).collect();
        }
        let mut pushes = self.own();
        match (old.equated, new.equated) {
            (None, None) => {}
            (None, Some(equated)) => pushes.push((Cause::Equated, direction(new.raw, equated))),
            (Some(equated), None) => pushes.push((Cause::NotEquated, direction(equated, old.raw))),
            (Some(_), Some(_)) => {
                // A rise in raw marks cannot explain a fall in equated marks, nor the reverse.
                pushes.retain(|(_, own)| *own == way && direction(old.raw, new.raw) == way);
                let scale = self.scale(&pushes);
                pushes.extend(scale.into_iter().map(|cause| (cause, way)));
            }
        }
        pushes
    }

    /// Returns the causes that lie in the equating itself. `own` has the causes that changed the candidate's raw marks.
    /// The portal cannot read other candidates' marks, so it cannot measure each cause's effect. It reports every
    /// corrected key and every change in a paper's number of candidates, and blames others' marks only if it finds no
    /// cause at all.
    fn scale(&self, own: &Pushes) -> Vec<Cause> {
        let (was, is, paper) = (self.was, self.is, self.new.paper);
        let bases = was.base_paper(paper).zip(is.base_paper(paper));
        if bases.is_some_and(|(old, new)| old != new) {
            return vec![Cause::OtherBase];
        }
        let base = bases.map(|(_, new)| new);
        // Without a base paper, marks are equated to the mean of all papers. Once an earlier publication has frozen
        // that scale, only the candidate's own paper can change their marks.
        let is_fixed = is
            .live
            .file
            .head
            .scale_fixed_by
            .is_some_and(|number| number <= was.live.number());
        let others = || {
            is.live
                .file
                .head
                .papers
                .iter()
                .map(|one| one.paper.as_str())
                .filter(|one| base.is_none() && *one != paper)
                .chain(base)
        };
        let is_corrected = |paper: &str| was.key_hash(paper) != is.key_hash(paper);
        let is_resized = |paper: &str| {
            was.group_size(paper)
                .zip(is.group_size(paper))
                .is_some_and(|(old, new)| old != new)
        };
        let mut found = Vec::new();
        if !is_fixed && others().any(is_corrected) {
            found.push(Cause::OtherKey);
        }
        if is_corrected(paper) && own.iter().all(|(cause, _)| *cause != Cause::Key) {
            found.push(Cause::GroupKey);
        }
        // The portal does not know the scale that the closing signed. So it is sure of another scale only if the rules
        // named both, and otherwise infers one from changed rules if nothing else explains the marks.
        let (old, new) = (was.scale_rules(), is.scale_rules());
        let is_sure = old.0.is_some() && new.0.is_some() && old.0 != new.0;
        if !is_fixed
            && (is_sure
                || (old != new
                    && found.is_empty()
                    && own.is_empty()
                    && !others().chain([paper]).any(is_resized)))
        {
            return vec![Cause::OtherBase];
        }
        if (!is_fixed && others().chain([paper]).any(is_resized)) || (found.is_empty() && own.is_empty()) {
            found.push(Cause::Others);
        }
        found
    }

    /// Returns a cause for each order that newly awards marks and for each that was revoked, unless together they have
    /// no effect on the total.
    fn awards(&self) -> Pushes {
        let (old, new) = (self.was.awards(), self.is.awards());
        let given = new
            .iter()
            .filter(|one| !old.contains(one))
            .map(|_| (Cause::Awarded, Ordering::Greater));
        let revoked = old
            .iter()
            .filter(|one| !new.contains(one))
            .map(|_| (Cause::AwardRevoked, Ordering::Less));
        let have_effect = self.with_old_awards() != self.new.counted.total.0;
        given.chain(revoked).filter(|_| have_effect).collect()
    }

    /// Returns the causes that changed the marks needed to pass, apart from a change in the maximum.
    fn share_needed(&self) -> Pushes {
        let (old, new, max) = (&self.was.sheet, &self.is.sheet, self.new.counted.max);
        let steps = [
            (Cause::Rules, self.is.needed((&old.category, old.disability), max)),
            (
                Cause::Category,
                self.is.needed((&new.category, old.disability), max),
            ),
            (Cause::Disability, self.new.needed),
        ];
        let (mut from, mut pushes) = (self.old_share_of_new_max(), Vec::new());
        for (cause, to) in steps {
            if from != to {
                pushes.push((cause, from.cmp(&to)));
            }
            from = to;
        }
        pushes
    }

    /// Returns the new earned marks plus the marks that orders had awarded before, capped at the maximum, in the
    /// integer units of [`Points`].
    fn with_old_awards(&self) -> i64 {
        let OutOf { total, max } = self.new.earned();
        let ordered: i64 = self.was.awards().iter().map(|(_, marks)| marks.0).sum();
        total.0 + ordered.min(max.0 - total.0).max(0)
    }

    fn old_share_of_new_max(&self) -> Option<Points> {
        let sheet = &self.was.sheet;
        self.was
            .needed((&sheet.category, sheet.disability), self.new.counted.max)
    }
}

fn causes(pushes: Pushes) -> impl Iterator<Item = Cause> {
    pushes.into_iter().map(|(cause, _)| cause)
}

/// Compares two marks as fractions of their maxima. `Greater` means that `to` is higher.
fn direction(from: OutOf, to: OutOf) -> Ordering {
    let product = |total: Points, max: Points| i128::from(total.0) * i128::from(max.0);
    product(to.total, from.max).cmp(&product(from.total, to.max))
}
