//! Finds the series in a backup's folder, and decides which of them a restore may take
//! (`docs/decisions/0065-a-restore-begins-a-history.md`). Within one history the highest Raft index wins. A history
//! that a later one covers is passed over. No clock decides, except among series that have no label.

use std::{io, path::Path};

use protocol::{history::History, time::Instant};

use super::{
    full::Full,
    label::Label,
    series::{ROOT, Series},
};
use crate::keys::cluster_key::ClusterKey;

/// A series, with what its names, its label and its last changes say.
pub(super) struct Found {
    pub(super) series: Series,
    /// `None` if version 0.7.0 wrote the series, or if its label is lost. It then counts as the first history's.
    pub(super) label: Option<Label>,
    /// Why the label cannot be read, if it exists.
    pub(super) label_damage: Option<String>,
    /// The highest Raft index that the coordinator is known to have had. Damage may keep a restore from reaching it.
    pub(super) index: u64,
    /// The time of the last change.
    pub(super) at: Instant,
    /// Whether anything in the series opens with the key.
    pub(super) opens: bool,
}

/// The series of one history.
pub(super) struct Branch<'a>(pub(super) Vec<&'a Found>);

/// A full backup that a restore may begin with.
pub(super) struct Start<'a> {
    pub(super) found: &'a Found,
    pub(super) full: &'a Full,
    /// The time and the index that it reaches with its changes. The time counts only if a series has no label.
    reach: (Instant, u64),
    /// Whether `reach` is only an upper bound, because the changes have not been read through.
    is_estimate: bool,
}

impl Found {
    fn read(series: Series, key: &ClusterKey) -> Self {
        let (label, label_damage) = match Label::read(&series.path, key) {
            Ok(label) => (label, None),
            Err(error) => (None, Some(format!("{error:#}"))),
        };
        let last = series
            .segments
            .iter()
            .rev()
            .find_map(|segment| segment.last_change(key));
        let opens_full = |full: &Full| {
            full.pieces(key)
                .is_ok_and(|mut all| all.next().is_some_and(|piece| piece.is_ok()))
        };
        let fulls = series.fulls.iter().map(|full| (full.made, full.position.index));
        let names = series
            .segments
            .iter()
            .map(|segment| (Instant::default(), segment.after.index));
        let known: Vec<_> = fulls.chain(names).chain(last).collect();
        Self {
            opens: label.is_some() || last.is_some() || series.fulls.iter().any(opens_full),
            index: known.iter().map(|(_, index)| *index).max().unwrap_or_default(),
            at: known.iter().map(|(at, _)| *at).max().unwrap_or_default(),
            series,
            label,
            label_damage,
        }
    }

    pub(super) fn history(&self) -> History {
        self.label.as_ref().map_or_default(|label| label.history.clone())
    }

    pub(super) fn has_history_of(&self, other: &Self) -> bool {
        self.may_have_installation_of(other) && self.history().id == other.history().id
    }

    /// Returns whether `other` has nothing that this series' history did not knowingly replace.
    pub(super) fn covers(&self, other: &Self) -> bool {
        self.may_have_installation_of(other) && self.history().covers(other.history().id, other.index)
    }

    fn may_have_installation_of(&self, other: &Self) -> bool {
        let labels = self.label.as_ref().zip(other.label.as_ref());
        labels.is_none_or(|(one, other)| one.installation == other.installation)
    }
}

/// Returns the series that `source` names, and the other series of the same [`ROOT`] folder. If `source` is a full
/// backup, its series is listed twice: with only that backup, and whole among the others.
pub(super) fn find(source: &Path, key: &ClusterKey) -> io::Result<(Vec<Found>, Vec<Found>)> {
    let named = if let Some(full) = Full::parse(source.into()) {
        vec![Series {
            path: source.parent().unwrap_or(source).into(),
            fulls: vec![full],
            segments: Vec::new(),
        }]
    } else {
        let root = Some(source.join(ROOT)).filter(|root| root.is_dir());
        let root = root.as_deref().unwrap_or(source);
        let mut all = Series::all_in(root)?;
        all.push(Series::list(root)?);
        all
    };
    let mut others = match source
        .ancestors()
        .skip(1)
        .take(2)
        .find(|folder| folder.ends_with(ROOT))
    {
        // The others only add notes, so a failure to list them must not stop the restore.
        Some(root) => Series::all_in(root).unwrap_or_default(),
        None => Vec::new(),
    };
    others.retain(|series| series.path != source);
    let read = |all: Vec<Series>| {
        let all = all
            .into_iter()
            .filter(|series| !series.fulls.is_empty() || !series.segments.is_empty());
        all.map(|series| Found::read(series, key)).collect()
    };
    Ok((read(named), read(others)))
}

/// Returns the histories that have a full backup, and that no other such history covers. More than one means that
/// several main servers went on.
pub(super) fn heads<'a>(all: &[&'a Found]) -> Vec<Branch<'a>> {
    let restorable = || all.iter().copied().filter(|found| !found.series.fulls.is_empty());
    let mut branches: Vec<Branch<'a>> = Vec::new();
    for found in restorable() {
        match branches
            .iter_mut()
            .find(|branch| branch.0.iter().all(|one| one.has_history_of(found)))
        {
            Some(branch) => branch.0.push(found),
            None => branches.push(Branch(vec![found])),
        }
    }
    branches.retain(|branch| {
        !branch
            .0
            .iter()
            .all(|found| restorable().any(|later| later.covers(found)))
    });
    branches
}

impl<'a> Branch<'a> {
    /// Returns whether the series are ordered by their clocks, because one may be of another history without saying so.
    pub(super) fn goes_by_time(&self) -> bool {
        self.0.len() > 1 && self.0.iter().any(|found| found.label.is_none())
    }

    /// Lists the full backups. Within a series, a later backup reaches at least as far, even if the clock was set back.
    pub(super) fn starts(&self) -> Vec<Start<'a>> {
        let goes_by_time = self.goes_by_time();
        let starts = self.0.iter().copied().flat_map(|found| {
            found.series.fulls.iter().map(move |full| Start {
                found,
                full,
                reach: (
                    if goes_by_time {
                        found.at
                    } else {
                        Instant::default()
                    },
                    found.index,
                ),
                is_estimate: true,
            })
        });
        starts.collect()
    }
}

/// Removes and returns the start that reaches furthest. Changes are read through only if another series could reach
/// further. Any damage that this finds is added to `damage`.
pub(super) fn take_best<'a>(
    starts: &mut Vec<Start<'a>>,
    key: &ClusterKey,
    damage: &mut Vec<String>,
) -> Option<Start<'a>> {
    loop {
        // A series' name begins with its time, which only decides between equal states.
        starts.sort_by_key(|start| {
            (
                start.reach,
                start.found.series.path.file_name(),
                start.full.position,
            )
        });
        let mut best = starts.pop()?;
        if !best.is_estimate || starts.iter().all(|other| std::ptr::eq(other.found, best.found)) {
            return Some(best);
        }
        let (index, found_damage) = best.found.series.changes_after(best.full, key).read_through();
        if index >= best.reach.1 {
            return Some(best);
        }
        damage.extend(found_damage.filter(|text| !damage.contains(text)));
        (best.reach.1, best.is_estimate) = (index, false);
        starts.push(best);
    }
}
