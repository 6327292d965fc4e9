//! Validates the lines of a marker's file for one item: which are refused, which replace a mark, and what deserves a
//! warning. Nothing is changed here.

use std::collections::{BTreeMap, BTreeSet};

use cluster::raft::Centre;
use ops_api::{ChangedMark, InputError};
use papers::{
    Marks,
    manual::{Mark, is_same_person},
    plural,
};
use protocol::ids::{ItemNo, SittingId};
use state::{GivenMark, MarkerRole, NewMark, ScriptId, ScriptMarks, State, bounds::NAME_BYTES_MAX};

use super::{
    file::{Line, fault},
    predecessors, revision,
};
use crate::{Remedy, mark::scripts::ByHand};

/// If a file names its marker, it needs at least this many marks before complete agreement with another marker suggests
/// a copy.
const COPIED_FROM: usize = 10;

/// One person's marks for one item, about to be imported.
pub(super) struct Import {
    pub(super) sitting: SittingId,
    pub(super) item: ItemNo,
    pub(super) rules: ByHand,
    /// The ids of the item's scripts, under both policies for late answers.
    pub(super) known: BTreeSet<ScriptId>,
    pub(super) marker: String,
    pub(super) role: MarkerRole,
    /// Whether an outdated file may restore marks that were corrected after its export.
    pub(super) may_overwrite: bool,
}

#[derive(Default)]
pub(super) struct Checked {
    /// The marks as they are to be stored.
    pub(super) marks: Vec<NewMark>,
    pub(super) changed: Vec<ChangedMark>,
    pub(super) warnings: Vec<String>,
    /// Whether every mark is the same as another marker's.
    pub(super) is_suspected_copy: bool,
    pub(super) errors: Vec<InputError>,
    /// A way to resolve the errors, other than correcting the file.
    pub(super) remedy: Option<Remedy>,
}

impl Import {
    pub(super) fn check(&self, centre: &Centre, lines: &[Line]) -> Checked {
        let mut checked = Checked::default();
        // If the file is another marker's, report only that. Errors about its lines would be confusing.
        if let Some((error, remedy)) = lines.iter().find_map(|line| self.other_marker(line)) {
            checked.remedy = Some(remedy);
            checked.errors.push(error);
            return checked;
        }
        let mut seen = BTreeSet::new();
        for line in lines {
            let taken = self.mark(line, &mut seen);
            match taken.and_then(|mark| {
                centre.read(|state| self.against_held(state, line, mark, &mut checked.remedy))
            }) {
                Ok((marks, changed)) => {
                    let script = line.script;
                    checked.marks.push(NewMark { script, marks });
                    checked.changed.extend(changed);
                }
                Err(error) => checked.errors.push(error),
            }
        }
        checked.warnings.extend(self.copy_warning(centre, lines));
        checked.is_suspected_copy = !checked.warnings.is_empty();
        checked.warnings.extend(self.worth_warnings(lines));
        checked
    }

    fn other_marker(&self, line: &Line) -> Option<(InputError, Remedy)> {
        let named = line.marker.as_ref()?;
        // Ignore leading zeros, because a spreadsheet saves the name 007 as 7.
        let is_same = is_same_person(named.trim_start_matches('0'), self.marker.trim_start_matches('0'));
        (!is_same).then(|| {
            let named: String = named.chars().take(NAME_BYTES_MAX).collect();
            let marker = &self.marker;
            let problem = format!(
                "this file was exported for {named}, not for {marker}; import it under that name. Each marker needs \
                 a file of their own; if {marker} filled in this one, write that name in the whole column"
            );
            (fault(line.number, "marker", problem), Remedy::ImportMarksAs(named))
        })
    }

    /// Returns the line's mark if its script exists, has not appeared before in the file, and the mark is within the
    /// item's range.
    fn mark(&self, line: &Line, seen: &mut BTreeSet<ScriptId>) -> Result<Mark, InputError> {
        let (sitting, item, script) = (self.sitting, self.item, line.script);
        let mark = line.mark(&self.rules);
        let (column, problem) = if !self.known.contains(&script) {
            let problem = format!(
                "sitting {sitting} has no script {script} for question {item}; was its response changed since the export? Export again"
            );
            ("script", problem)
        } else if !seen.insert(script) {
            (
                "script",
                format!("script {script} stands twice; keep its mark in one line"),
            )
        } else if mark.marks > mark.out_of {
            let problem = if mark.out_of == self.rules.max {
                format!(
                    "{} is more than question {item} brings, {}",
                    mark.marks, mark.out_of
                )
            } else {
                format!(
                    "{} is more than {}, which question {item} was worth when this file was exported; to mark out of {}, export again",
                    mark.marks, mark.out_of, self.rules.max
                )
            };
            ("marks", problem)
        } else if mark.scaled(self.rules.max).is_none() {
            (
                "max",
                format!("question {item} was worth 0 when this file was exported; export again"),
            )
        } else {
            return Ok(mark);
        };
        Err(fault(line.number, column, problem))
    }

    fn repeats(&self, given: &GivenMark, mark: Mark) -> bool {
        self.rules
            .mark(given)
            .is_some_and(|held| held.is_repeated_by(mark))
    }

    /// Checks a new mark against the script's stored marks. Returns the text to store, and the change if it replaces a
    /// different mark.
    fn against_held(
        &self,
        state: &State,
        line: &Line,
        mark: Mark,
        remedy: &mut Option<Remedy>,
    ) -> Result<(String, Option<ChangedMark>), InputError> {
        let (script, none) = (line.script, ScriptMarks::default());
        let held = state
            .script_marks(self.sitting, self.item, script)
            .unwrap_or(&none);
        let own = held.by(&self.marker, self.role);
        if let Some(own) = own.filter(|own| self.repeats(own, mark)) {
            return Ok((own.marks.clone(), None));
        }
        if self.rules.is_decided_by_another(held, &self.marker) {
            let problem = format!(
                "somebody else has marked script {script}, and in this exam one mark is enough; leave it out, or have them change their mark"
            );
            return Err(fault(line.number, "script", problem));
        }
        held.admits(script, &self.marker, self.role)
            .map_err(|rejection| fault(line.number, "script", rejection.to_string()))?;
        let stored = mark.to_string();
        let mut earlier = predecessors(&held.given, &self.marker, self.role);
        let Some(replaced) = earlier.pop().filter(|latest| !self.repeats(latest, mark)) else {
            return Ok((stored, None));
        };
        let (from, to) = (
            self.rules.shown(self.rules.mark(replaced)),
            self.rules.shown(Some(mark)),
        );
        let now = revision(state, (self.sitting, self.item, script), &self.marker, self.role);
        let goes_back = earlier.iter().any(|given| self.repeats(given, mark));
        if goes_back && line.revision != Some(now) && !self.may_overwrite {
            let problem = format!(
                "script {script} had the mark {to}, which {} corrected to {from}; this older file would undo that. Import the \
                 newest file, or overwrite the corrected mark if {to} is right",
                replaced.marker
            );
            *remedy = Some(Remedy::OverwriteMarks);
            return Err(fault(line.number, "marks", problem));
        }
        let changed = ChangedMark {
            item: self.item,
            script: script.to_string(),
            from,
            to,
        };
        Ok((stored, Some(changed)))
    }

    /// Warns if every mark in the file equals the mark of one other marker. This is the only way to detect a copied
    /// file that names no marker. The file is not refused, because two people may well agree.
    fn copy_warning(&self, centre: &Centre, lines: &[Line]) -> Option<String> {
        let is_named = lines.iter().all(|line| line.marker.is_some());
        if self.role == MarkerRole::Moderator || (is_named && lines.len() < COPIED_FROM) {
            return None;
        }
        let mut same: BTreeMap<String, usize> = BTreeMap::new();
        for line in lines {
            centre.read(|state| {
                let held = state.script_marks(self.sitting, self.item, line.script);
                for given in held.map_or_default(ScriptMarks::markers) {
                    if given.marker != self.marker && self.repeats(given, line.mark(&self.rules)) {
                        *same.entry(given.marker.clone()).or_default() += 1;
                    }
                }
            });
        }
        let (other, count) = same.into_iter().find(|(_, count)| *count == lines.len())?;
        let (item, marker) = (self.item, &self.marker);
        let unnamed = if is_named {
            ""
        } else {
            ", and the file does not name its marker"
        };
        Some(format!(
            "question {item}: every mark of this file ({count}) is the same as that of {other}{unnamed}. If {marker} did not give them, \
             withdraw them"
        ))
    }

    /// Warns about lines whose `max` differs from the item's current maximum marks, or is missing although that maximum
    /// has changed. Each warning says how the marks were interpreted.
    fn worth_warnings(&self, lines: &[Line]) -> Vec<String> {
        let (item, max) = (self.item, self.rules.max);
        let mut scaled: BTreeMap<Marks, usize> = BTreeMap::new();
        let mut assumed = 0;
        for line in lines {
            match line.max {
                Some(named) if named == max => {}
                Some(named) if self.rules.worths.contains(named) => *scaled.entry(named).or_default() += 1,
                None if !self.rules.worths.has_changed() => {}
                Some(_) | None => assumed += 1,
            }
        }
        let scaled = scaled.into_iter().map(|(named, count)| {
            format!(
                "question {item} is worth {max} now; {} out of {named} and {} in proportion",
                plural::counted(count, "mark of this file is", "marks of this file are"),
                plural::form(count, "counts", "count")
            )
        });
        let assumed = (assumed > 0).then(|| {
            format!(
                "question {item} is worth {max} now; {} taken as out of {max}, because the column max does not name \
                 a worth that the question has had. If they are out of an earlier worth, write it there and import the file again",
                plural::counted(assumed, "mark was", "marks were")
            )
        });
        scaled.chain(assumed).collect()
    }
}
