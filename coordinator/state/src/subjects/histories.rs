//! The history that this state belongs to. A restore or a recovery begins a new one (decision 65).

use numbered::numbered;
use protocol::{
    checkpoint::PublicKey,
    exam::ExamId,
    history::{History, HistoryId, REPLACED_MAX},
    ids::{CoordinatorId, DistrictId, NodeId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{count_within, room},
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
    subjects::results::VERSIONS_MAX,
    tables::attempt::PackedAttempt,
};

/// The cluster's feature level from which histories are recorded.
pub const HISTORIES_LEVEL: u16 = 12;

/// The cluster's feature level from which a restore skips the numbers that a lost history may have given out.
const SKIPPING_LEVEL: u16 = 13;
/// The start of 2026, in seconds since 1970.
const SKIPPING_EPOCH_SECONDS: i64 = 1_767_225_600;
/// Keeps a clock that is far ahead from using up the numbers.
const SKIPPED_MAX: u32 = 2_000_000_000;
/// More numbers than a centre gives out between a backup and its loss.
const LOST_NUMBERS_MAX: u32 = 1_000_000;
/// The range over which restores of one backup are spread if their clocks are of no use.
const SPREAD: u64 = 8_000_000;
/// Stays well below the numbers of drills.
const DRAWN_MAX: u32 = 3_000_000_000;

/// The maximum number of exams with a lost publication. Portals report those, and are not trusted to stop.
const LOST_EXAMS_MAX: usize = 1_000;

/// The commands by which a coordinator records that a new history has begun, and what it learns of a lost one.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HistoryCommand {
    /// Records that this coordinator was restored or recovered. Its host names and addresses are forgotten, because
    /// they may be those of a lost machine. It then registers its present ones.
    Restore(CoordinatorId, History) = 0,
    /// Records that the data was put back from a copy, so that the history with this id went further than this state.
    /// It does nothing if another coordinator has recorded that already.
    Fork(HistoryId, History) = 1,
    /// Registers a node that joined in a lost history, as a removed one, so that its exported logs can be imported. It
    /// does nothing if the id is known.
    NoteLostNode(NodeId, DistrictId, PublicKey) = 2,
    /// Records that a portal has the publication with this number, which the centre lacks. The exam may be lost too.
    NoteLostPublication(ExamId, u32) = 3,
}

tables! {
    pub(crate) struct Histories {
        current: Table<(), History> = Table::new(233_u8),
        /// For each exam, the highest number of a publication that only a portal had.
        lost_publications: Table<ExamId, u32> = Table::new(187_u8),
    }
}

impl State {
    /// Returns the history that this state belongs to.
    pub fn history(&self) -> History {
        self.subjects
            .histories
            .current
            .get(&())
            .cloned()
            .unwrap_or_default()
    }

    /// Returns whether a node is known only from its exported logs, because it joined in a lost history. It counts as
    /// removed until it dials and is taken back.
    pub fn is_lost_node(&self, id: NodeId) -> bool {
        self.registry.is_lost_node(id)
    }

    /// Returns the highest number of a publication that a portal had and the centre still lacks. All numbers up to it
    /// were signed in a lost history.
    pub fn lost_publication(&self, exam: ExamId) -> Option<u32> {
        let noted = self.subjects.histories.lost_publications.get(&exam);
        noted.copied().filter(|lost| *lost >= self.next_publication(exam))
    }

    /// Whether a portal's publication with this number would be news of a loss.
    pub fn is_unnoted_publication(&self, exam: ExamId, number: u32) -> bool {
        (self.next_publication(exam)..=VERSIONS_MAX as u32).contains(&number)
            && self.lost_publication(exam) < Some(number)
    }

    /// Returns when [`Self::history`] began, or the time 0 for an installation's first.
    pub fn history_began(&self) -> Instant {
        let current = self.subjects.histories.current.get(&());
        current.map_or_default(|history| history.began)
    }

    /// Skips the numbers that a lost history may have given to sittings, nodes and candidates. Otherwise a lost sitting's
    /// answers would count in a new one. Papers are not skipped, because a lost sitting is taken back with its paper's number.
    fn skip_lost_numbers(&mut self, changes: &mut Changes) {
        let history = self.history();
        if self.level() < SKIPPING_LEVEL || history.id == HistoryId::default() {
            return;
        }
        self.registry.count(changes, |counters| {
            counters.sitting.0 = skipped(&history, counters.sitting.0);
            counters.node.0 = skipped(&history, counters.node.0);
        });
        self.skip_candidate_numbers(|next| skipped(&history, next), changes);
    }

    /// Skips the numbers of a history that began below the level that does so. `before` is the level before the upgrade.
    pub(crate) fn skip_numbers_of_older_restore(&mut self, before: u16, changes: &mut Changes) {
        if before < SKIPPING_LEVEL {
            self.skip_lost_numbers(changes);
        }
    }

    /// Returns the sittings that have answers from `node`, although the centre has no plan of them, not even a lost one.
    pub fn unknown_sittings(&self, node: NodeId) -> impl Iterator<Item = SittingId> {
        let unknown = self.attempts.loaded();
        let unknown = unknown.filter(|id| !id.is_drill() && !self.has_number(*id));
        unknown.filter(move |id| {
            let attempts = self.attempts.of(*id).into_iter().flat_map(|all| all.values());
            attempts
                .flat_map(PackedAttempt::answers)
                .any(|(by, _)| by == node)
        })
    }

    /// Returns the id of [`Self::history`].
    pub fn history_id(&self) -> HistoryId {
        let current = self.subjects.histories.current.get(&());
        current.map_or_default(|history| history.id)
    }
}

/// Returns where a counter goes on in a new history. A restored centre cannot know which numbers were given out after its
/// backup, so it goes by the second of the restore, which rises faster than numbers are used. If that is not well beyond the
/// counter, the clock may be behind, and the history's random id chooses a number that is.
fn skipped(history: &History, counter: u32) -> u32 {
    let second = history.began.0 / 1000 - SKIPPING_EPOCH_SECONDS;
    let second = second.clamp(0, SKIPPED_MAX.into()) as u32;
    let beyond = counter.saturating_add(LOST_NUMBERS_MAX);
    if second >= beyond {
        return second;
    }
    let drawn = beyond.saturating_add((history.id.0 % SPREAD) as u32);
    drawn.min(DRAWN_MAX).max(counter)
}

impl Rules for HistoryCommand {
    fn spec(&self) -> CommandSpec {
        let name = match self {
            Self::Restore(..) => "restore main server",
            Self::Fork(..) => "go on from an older copy",
            Self::NoteLostNode(..) => "note lost exam server",
            Self::NoteLostPublication(..) => {
                return CommandSpec::new("note lost publication", 13, Idempotent, Audited);
            }
        };
        CommandSpec::new(name, HISTORIES_LEVEL, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Restore(..) | Self::Fork(..) | Self::NoteLostNode(..) | Self::NoteLostPublication(..) => {
                false
            }
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::Restore(_, history) | Self::Fork(_, history) => {
                count_within("replaced histories", history.replaces.len(), REPLACED_MAX)
            }
            Self::NoteLostNode(_, district, _) => state.registry.known_district(*district).map(drop),
            Self::NoteLostPublication(exam, number) if !state.is_unnoted_publication(*exam, *number) => Err(
                Rejection::NotPossible(format!("publication {number} is known already")),
            ),
            Self::NoteLostPublication(..) => room(
                "exams with a lost publication",
                state.subjects.histories.lost_publications.len(),
                LOST_EXAMS_MAX,
            ),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let current = state.history_id();
        let history = match self {
            Self::Restore(coordinator, history) if history.id != current => {
                state.registry.forget_hosts(*coordinator, changes);
                history
            }
            Self::Fork(from, history) if *from == current => history,
            Self::Restore(..) | Self::Fork(..) => return Ok(Outcome::Done),
            Self::NoteLostNode(node, district, key) => {
                return state.registry.add_lost_node(*node, *district, *key, changes);
            }
            Self::NoteLostPublication(exam, number) => {
                state
                    .subjects
                    .histories
                    .lost_publications
                    .put(changes, *exam, *number);
                return Ok(Outcome::Done);
            }
        };
        state.subjects.histories.current.put(changes, (), history.clone());
        state.skip_lost_numbers(changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Restore(coordinator, _) => format!("on machine {coordinator}"),
            Self::Fork(..) => "the backup has later changes than this copy".to_owned(),
            Self::NoteLostNode(node, ..) => format!("exam server {node}, which joined after the backup"),
            Self::NoteLostPublication(exam, number) => {
                let exam = state.exam(*exam).map(|one| format!("exam {}", one.name));
                let exam = exam.as_deref().unwrap_or("a lost exam");
                format!("publication {number} of {exam}, which a portal has")
            }
        }
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::Histories;
    let mut restored = History::new(HistoryId(5), Instant(1));
    restored.replace(&History::default(), 7);
    let mut forked = History::new(HistoryId(6), Instant(2));
    forked.inherit(&restored);
    crate::tests::Golden {
        commands: vec![
            (
                "1a 00 63 05 02 01 0007",
                Histories(HistoryCommand::Restore(CoordinatorId(99), restored)),
                "level 12|restore main server|on machine 99||",
            ),
            (
                "1a 01 05 06 04 01 0007",
                Histories(HistoryCommand::Fork(HistoryId(5), forked)),
                "level 12|go on from an older copy|the backup has later changes than this copy||",
            ),
            (
                "1a 02 5b 01 05x32",
                Histories(HistoryCommand::NoteLostNode(NodeId(91), DistrictId(1), [5; 32])),
                "level 12|note lost exam server|exam server 91, which joined after the backup||",
            ),
            (
                "1a 03 fde9f58b102e49bb27 09",
                Histories(HistoryCommand::NoteLostPublication(ExamId::of("e"), 9)),
                "level 13|note lost publication|publication 9 of a lost exam, which a portal has||",
            ),
        ],
        rows: &["bb27bb492e108bf5e9, 01 09", "e9, 01 06 04 01 0007"],
    }
}
