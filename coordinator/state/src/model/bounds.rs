//! Every bound of the centre's state, each with its reason, and the checks of texts against them.
//!
//! Bounds over a cluster's life leave room for twenty tests of 500,000 candidates: two a year for ten years. Raft's apply checks them, so
//! raising one takes a level: see [`Capacity`].

use protocol::{
    choices::{Choices, ELECTIVES_MAX},
    hall::Seat,
    limits::BLOB_BYTES_MAX,
};

use crate::model::rejection::Rejection;

/// Bytes of the names of clusters, districts, nodes, and of batches and roll numbers.
pub const NAME_BYTES_MAX: usize = 64;
/// Bytes of a candidate's name and of titles: 120 letters of Devanagari. A full roster page stays under 300 KB.
pub const TITLE_BYTES_MAX: usize = 360;
/// Bytes of an address or URL. The directory of 1,000 nodes stays under half of a wire message.
pub const ADDRESS_BYTES_MAX: usize = 256;
/// Host names of one machine: those of its certificate, which carries 64, and those of its settings.
pub const HOST_NAMES_MAX: usize = 128;
/// Bytes of the reason that a person gives for an act: 130 letters of Devanagari. It fits a node's note.
pub const REASON_BYTES_MAX: usize = 390;
/// Orders to open exams again that have not lapsed, in one district. Their document stays under 300 KB.
pub const REOPENINGS_MAX: usize = 500;
/// Bytes of a certificate in PEM.
pub const CERTIFICATE_BYTES_MAX: usize = 16 * 1024;
/// Bytes of a node's signing request for browsers, or of its chain; those of public CAs have 3,000 to 6,000.
pub const WEB_BYTES_MAX: usize = 16 * 1024;
/// Bytes of a wrapped secret: the answer key of the greatest paper.
pub const WRAPPED_BYTES_MAX: usize = 256 * 1024;

/// Districts: the state has 36.
pub const DISTRICTS_MAX: usize = 200;
/// Nodes that have not left, joined or not.
pub const NODES_MAX: usize = 10_000;
/// Nodes of one site that have not left. They all copy each other's logs, and share one directory.
pub const SITE_NODES_MAX: usize = 1000;
/// Coordinators over the cluster's life, those that left included.
pub const COORDINATORS_MAX: usize = 1000;
/// Numbers that were ever taken off the roster, which a person does one by one: 20,000 for each of twenty tests.
pub const REMOVED_MAX: usize = 400_000;
/// Versions of one paper's answer key.
pub const KEY_VERSIONS_MAX: u16 = 100;
/// The shortest and the longest attempt, in milliseconds: one second (for tests) to a day.
pub const DURATION_MS: std::ops::RangeInclusive<u32> = 1000..=86_400_000;
/// Blobs that are being put; when one more begins, the one begun first is dropped.
pub const UPLOADS_MAX: usize = 8;
/// Frames of one command.
pub const FRAMES_PER_COMMAND_MAX: usize = 4096;
/// Forked frames kept as evidence for one log; after these only the alarm counts on.
pub const FORKS_PER_LOG_MAX: usize = 8;
/// Forked frames kept in all.
pub const FORKS_MAX: usize = 256;
/// Scores of one command.
pub const SCORES_PER_COMMAND_MAX: usize = 500;
/// Bytes of one score's items, for each 500 that a paper may have: 32 bytes an item.
pub const SCORE_ITEMS_BYTES_MAX: usize = 16 * 1024;
/// Bytes of the items of all scores of one command, so that it fits into one Raft entry.
pub const SCORES_BYTES_PER_COMMAND_MAX: usize = 512 * 1024;
/// Marks of one command.
pub const MARKS_PER_COMMAND_MAX: usize = 500;
/// Marks of one script that are not withdrawn, changes of mind included.
pub const MARKS_PER_SCRIPT_MAX: usize = 32;
/// Withdrawn marks of one script: a full history can be withdrawn twice.
pub const WITHDRAWN_PER_SCRIPT_MAX: usize = 2 * MARKS_PER_SCRIPT_MAX;
/// Answers on which a person decided, of all sittings. A sitting of 40,000 has a handful.
pub const DECIDED_ITEMS_MAX: usize = 1_000_000;
/// Decisions on one answer, changes of mind included.
pub const DECISIONS_PER_ITEM_MAX: usize = 32;
/// Registrations that one candidate number had before. It gains at most one after each sitting.
pub const FORMER_REGISTRATIONS_MAX: usize = 1000;
/// Names that were corrected in results, of all sittings: a tenth of ten million.
pub const CORRECTED_NAMES_MAX: usize = 1_000_000;
/// Characters of a decimal number in a score.
pub const DECIMAL_BYTES_MAX: usize = 40;
/// Approvals that wait for a second one.
pub const APPROVALS_MAX: usize = 1000;
/// Alarms kept; the one that was quiet longest makes room.
pub const ALARMS_MAX: usize = 500;
/// Accounts over the cluster's life, and named tokens at one time.
pub const ACCOUNTS_MAX: usize = 20_000;

/// Venues that one change names.
pub const CHANGED_VENUES_MAX: usize = 5000;

/// Notices of one sitting in one district, and as many more at a venue. A page fetches all of them twice a minute.
pub const NOTICES_MAX: usize = 20;

/// Bytes of a notice in one language: 300 letters of Devanagari.
pub const NOTICE_BYTES_MAX: usize = 900;

/// Translations of one notice.
pub const TRANSLATIONS_MAX: usize = 10;

/// Candidates of one resit, so that their numbers fit into one Raft entry.
pub const RESIT_CANDIDATES_MAX: usize = 40_000;

/// Lines that the audit log keeps below level 7; the oldest makes room.
pub const AUDIT_MAX: usize = 10_000;

/// An exam centre's name: 200 characters of any script.
pub const CENTRE_BYTES_MAX: usize = 800;
/// A hall's name or a seat's label: 40 characters of any script.
pub const SEAT_BYTES_MAX: usize = 160;

/// Bytes of an exam's name.
pub const EXAM_NAME_BYTES_MAX: usize = 40;
/// Registrations in all exams, as many as candidates in the roster.
pub const REGISTRATIONS_MAX: usize = 15_000_000;
/// Districts that one candidate may ask for.
pub const PREFERENCES_MAX: usize = 10;
/// Draws of one exam.
pub const DRAWS_MAX: usize = 1000;
/// Seats of one command, and admit cards that one command notes.
pub const SEATS_PER_COMMAND_MAX: usize = 2000;
/// The greatest share of a hall's computers that a draw keeps spare.
pub const SPARE_PERCENT_MAX: u8 = 50;
/// Words of lists whose meaning is remembered.
pub const MEANINGS_MAX: usize = 50_000;
/// Venues: the state's test has 852.
pub const VENUES_MAX: usize = 10_000;
/// Halls of one venue. So many of the longest names fit into one row.
pub const HALLS_MAX: usize = 200;
/// Computers of one hall.
pub const HALL_SEATS_MAX: u16 = 2000;

/// The bounds over a cluster's life that depend on its level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Capacity {
    /// Registered candidates.
    pub candidates: usize,
    /// Exams, closed ones included.
    pub exams: usize,
    /// Published versions of papers. One version holds all mediums.
    pub papers: usize,
    /// Sittings, past ones included.
    pub sittings: usize,
    /// Logs of one node: each exam day and each doubt begins one. A node that joins again begins at none.
    pub logs_per_node: usize,
    /// Bytes of all sealed papers together.
    pub blobs_bytes: u64,
    /// Scripts with marks.
    pub marked_scripts: usize,
    /// Nodes, those that left included.
    pub nodes: usize,
    /// Nodes that have not left.
    pub nodes_at_once: usize,
    /// Officers, former ones included.
    pub officers: usize,
    /// Changes and notices of one sitting: ten for each district, and from level 9 on four for each venue.
    pub revisions: usize,
}

impl Capacity {
    /// What every coordinator of this level accepts.
    pub const fn at_level(level: u16) -> Self {
        // A college with 50 teachers stays below the alarm for 20 years, with 1,000 tests on 200 days of each.
        let [exams, papers, sittings, logs_per_node] = if level < 11 {
            [2000, 2000, 5000, 1000]
        } else {
            [25_000, 75_000, 75_000, 10_000]
        };
        if level < 8 {
            // These coordinators keep all of it in memory.
            return Self {
                candidates: 400_000,
                exams,
                papers,
                sittings,
                logs_per_node,
                blobs_bytes: 512 << 20,
                marked_scripts: 1_000_000,
                nodes: 1000,
                nodes_at_once: 1000,
                officers: 200,
                revisions: 400,
            };
        }
        Self {
            // The alarm begins at four fifths.
            candidates: 15_000_000,
            exams,
            papers,
            sittings,
            logs_per_node,
            blobs_bytes: (papers + UPLOADS_MAX) as u64 * BLOB_BYTES_MAX as u64,
            marked_scripts: 100_000_000,
            nodes: if level < 9 { 10_000 } else { 10 * NODES_MAX },
            nodes_at_once: if level < 9 { 1000 } else { NODES_MAX },
            officers: 2000,
            revisions: if level < 9 { 400 } else { 4 * CHANGED_VENUES_MAX },
        }
    }
}

/// Why a seat cannot be stored. A page of the longest seats fits into one message.
pub fn check_seat(seat: &Seat) -> Result<(), Rejection> {
    optional_text("a centre's name", &seat.hall.centre, CENTRE_BYTES_MAX)?;
    optional_text("a hall's name", &seat.hall.name, SEAT_BYTES_MAX)?;
    optional_text("a seat", &seat.label, SEAT_BYTES_MAX)
}

/// Why a candidate's choices cannot be stored.
pub fn check_choices(choices: &Choices) -> Result<(), Rejection> {
    optional_text("the code of a medium", &choices.medium, 3)?;
    count_within("electives of a candidate", choices.electives.len(), ELECTIVES_MAX)
}

/// Checks that a text is neither empty nor too long.
pub(crate) fn text(what: &str, text: &str, max: usize) -> Result<(), Rejection> {
    if text.trim().is_empty() {
        return Err(Rejection::Empty { what: what.into() });
    }
    optional_text(what, text, max)
}

/// Checks that a text is not too long and has no control characters.
pub(crate) fn optional_text(what: &str, text: &str, max: usize) -> Result<(), Rejection> {
    if text.chars().any(char::is_control) {
        return Err(Rejection::ControlCharacter { what: what.into() });
    }
    size(what, text.len(), max)
}

/// Checks a length in bytes.
pub(crate) fn size(what: &str, bytes: usize, max: usize) -> Result<(), Rejection> {
    if bytes <= max {
        Ok(())
    } else {
        Err(Rejection::TooLong {
            what: what.into(),
            bytes: bytes as u64,
            max: max as u64,
        })
    }
}

/// Checks that one more fits.
pub(crate) fn room(what: &str, count: usize, max: usize) -> Result<(), Rejection> {
    count_within(what, count.saturating_add(1), max)
}

/// Refuses a count above `max`. `what` names the counted things in the refusal.
pub(crate) fn count_within(what: &str, count: usize, max: usize) -> Result<(), Rejection> {
    if count <= max {
        Ok(())
    } else {
        Err(Rejection::TooMany {
            what: what.into(),
            count: count as u64,
            max: max as u64,
        })
    }
}
