//! The limits of the centre's state, each with its reason, and the functions that check texts and counts against them.
//!
//! Lifetime limits leave room for twenty tests of 500,000 candidates: two a year for ten years. The limits are checked
//! when a command is applied, so raising one needs a new cluster level: see [`Capacity`].

use protocol::{
    choices::{Choices, ELECTIVES_MAX},
    hall::Seat,
    limits::BLOB_BYTES_MAX,
};

use crate::model::rejection::Rejection;

/// The maximum length in bytes of the name of a cluster, district, node or batch, and of a roll number.
pub const NAME_BYTES_MAX: usize = 64;
/// The maximum length in bytes of a candidate's name or a title: 120 Devanagari letters. It keeps a full roster page
/// under 300 KB.
pub const TITLE_BYTES_MAX: usize = 360;
/// The maximum length in bytes of an address or URL. It keeps the address list of 1,000 nodes under half the size limit
/// of a wire message.
pub const ADDRESS_BYTES_MAX: usize = 256;
/// The maximum number of host names of one machine: up to 64 from its certificate, plus those from its settings.
pub const HOST_NAMES_MAX: usize = 128;
/// The maximum length in bytes of the reason that a person gives for an action: 130 Devanagari letters. It fits into an
/// incident note in a node's log.
pub const REASON_BYTES_MAX: usize = 390;
/// The maximum number of unexpired orders to reopen an attempt at one site. It keeps their feed document under 300 KB.
pub const REOPENINGS_MAX: usize = 500;
/// The maximum size in bytes of a PEM certificate.
pub const CERTIFICATE_BYTES_MAX: usize = 16 * 1024;
/// The maximum size in bytes of a node's HTTPS certificate chain, or of its signing request. Chains from public CAs
/// have 3,000 to 6,000 bytes.
pub const WEB_BYTES_MAX: usize = 16 * 1024;
/// The maximum size in bytes of a wrapped secret. It allows for the answer key of the largest paper.
pub const WRAPPED_BYTES_MAX: usize = 256 * 1024;

/// The maximum number of districts. For comparison, Maharashtra has 36.
pub const DISTRICTS_MAX: usize = 200;
/// The maximum number of nodes that have not been removed, whether or not they have joined yet.
pub const NODES_MAX: usize = 10_000;
/// The maximum number of a site's nodes that have not been removed. They all copy each other's logs, and are listed in
/// one feed document.
pub const SITE_NODES_MAX: usize = 1000;
/// The maximum number of coordinators over the cluster's lifetime, including removed ones.
pub const COORDINATORS_MAX: usize = 1000;
/// The maximum number of candidate numbers ever removed from the roster. Staff remove them one at a time, and this
/// allows 20,000 in each of the twenty tests that a cluster is sized for.
pub const REMOVED_MAX: usize = 400_000;
/// The maximum number of versions of one paper's answer key.
pub const KEY_VERSIONS_MAX: u16 = 100;
/// The allowed duration of an attempt, in milliseconds: one second (for tests) to one day.
pub const DURATION_MS: std::ops::RangeInclusive<u32> = 1000..=86_400_000;
/// The maximum number of blob uploads in progress, for the board and again for all examiners. When another begins,
/// the oldest upload on its own side is dropped.
pub const UPLOADS_MAX: usize = 8;
pub const FRAMES_PER_COMMAND_MAX: usize = 4096;
/// The maximum number of forked frames kept as evidence for one log. Further forks only increment the alarm's count.
pub const FORKS_PER_LOG_MAX: usize = 8;
/// The maximum number of forked frames kept for all logs together.
pub const FORKS_MAX: usize = 256;
pub const SCORES_PER_COMMAND_MAX: usize = 500;
/// The maximum size in bytes of one score's per-item results, for each 500 items of the limit on a paper's items. That
/// is 32 bytes per item.
pub const SCORE_ITEMS_BYTES_MAX: usize = 16 * 1024;
/// The maximum total size in bytes of the per-item results of all scores in one command, so that it fits into one Raft
/// entry.
pub const SCORES_BYTES_PER_COMMAND_MAX: usize = 512 * 1024;
pub const MARKS_PER_COMMAND_MAX: usize = 500;
/// The maximum number of marks given to one script (a manually marked answer). Revised marks count, and withdrawn ones
/// do not.
pub const MARKS_PER_SCRIPT_MAX: usize = 32;
/// The maximum number of withdrawn marks of one script. It allows a full history to be withdrawn twice.
pub const WITHDRAWN_PER_SCRIPT_MAX: usize = 2 * MARKS_PER_SCRIPT_MAX;
/// The maximum number of answers with a review decision, across all sittings. A sitting of 40,000 candidates has only a
/// handful.
pub const DECIDED_ITEMS_MAX: usize = 1_000_000;
/// The maximum number of review decisions on one answer, including those that were later revised.
pub const DECISIONS_PER_ITEM_MAX: usize = 32;
/// The maximum number of overwritten roster entries kept for one candidate number. A number gains at most one after
/// each sitting.
pub const FORMER_REGISTRATIONS_MAX: usize = 1000;
/// The maximum number of names corrected in results, across all sittings: a tenth of ten million candidates.
pub const CORRECTED_NAMES_MAX: usize = 1_000_000;
/// The maximum length in bytes of a decimal number in a score.
pub const DECIMAL_BYTES_MAX: usize = 40;
/// The maximum number of requests that await a second approval.
pub const APPROVALS_MAX: usize = 1000;
/// The maximum number of stored alarms. Beyond it, the least recently raised alarm is dropped.
pub const ALARMS_MAX: usize = 500;
/// The maximum number of accounts over the cluster's lifetime, and of named tokens at any one time.
pub const ACCOUNTS_MAX: usize = 20_000;

/// The maximum number of venues that one change to a sitting may name.
pub const CHANGED_VENUES_MAX: usize = 5000;

/// The maximum number of notices for one sitting in one district. A venue may have as many again of its own. The exam
/// page fetches all of them twice a minute.
pub const NOTICES_MAX: usize = 20;

/// The maximum length in bytes of a notice in one language: 300 Devanagari letters.
pub const NOTICE_BYTES_MAX: usize = 900;

pub const TRANSLATIONS_MAX: usize = 10;

/// The maximum number of candidates in one resit, so that their numbers fit into one Raft entry.
pub const RESIT_CANDIDATES_MAX: usize = 40_000;

/// The maximum number of lines in the audit log below cluster level 7. Beyond it, the oldest line is dropped.
pub const AUDIT_MAX: usize = 10_000;

/// The maximum length in bytes of an exam centre's name: 200 characters in any script.
pub const CENTRE_BYTES_MAX: usize = 800;
/// The maximum length in bytes of a hall's name or a seat's label: 40 characters in any script.
pub const SEAT_BYTES_MAX: usize = 160;

pub const EXAM_NAME_BYTES_MAX: usize = 40;
/// The maximum number of registrations across all exams below level 13, and of candidate numbers reserved at once.
pub const REGISTRATIONS_MAX: usize = 15_000_000;
/// The maximum number of districts that one candidate may list as preferences.
pub const PREFERENCES_MAX: usize = 10;
/// The maximum number of seat draws for one exam.
pub const DRAWS_MAX: usize = 1000;
/// The maximum number of an exam's seats that one command sets, and of admit cards that one command records.
pub const SEATS_PER_COMMAND_MAX: usize = 2000;
/// The maximum percentage of a hall's computers that a seat draw may keep spare.
pub const SPARE_PERCENT_MAX: u8 = 50;
/// The maximum number of remembered mappings from a word in an imported list to what it stands for.
pub const MEANINGS_MAX: usize = 50_000;
/// The maximum number of venues. For comparison, Maharashtra's state test has 852.
pub const VENUES_MAX: usize = 10_000;
/// The maximum number of halls in one venue. They fit into one row even if every name has its maximum length.
pub const HALLS_MAX: usize = 200;
pub const HALL_SEATS_MAX: u16 = 2000;

/// The limits that depend on the cluster's level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Capacity {
    pub candidates: usize,
    /// The maximum number of exams, including closed ones.
    pub exams: usize,
    /// The maximum number of registrations across all exams.
    pub registrations: usize,
    /// The maximum number of published paper versions. One version contains all mediums.
    pub papers: usize,
    /// The maximum number of sittings, including past ones.
    pub sittings: usize,
    /// The maximum number of logs of one node. A node begins a new log on each exam day, and whenever it cannot trust
    /// its current log. A node that rejoins starts again from zero.
    pub logs_per_node: usize,
    /// The maximum total size in bytes of all sealed papers.
    pub blobs_bytes: u64,
    /// The maximum number of manually marked answers.
    pub marked_scripts: usize,
    /// The maximum number of nodes, including removed ones.
    pub nodes: usize,
    /// The maximum number of nodes that have not been removed.
    pub nodes_at_once: usize,
    /// The maximum number of officers, including former ones.
    pub officers: usize,
    /// The maximum number of changes and notices for one sitting: about ten per district, and from level 9 four per
    /// venue.
    pub revisions: usize,
}

impl Capacity {
    pub const fn at_level(level: u16) -> Self {
        // With the limits of level 11, a college with 50 teachers stays below the capacity alarm for 20 years, at 1,000
        // tests on 200 days each year. From level 12, examiners may use three quarters of each limit: 75,000 tests, each
        // with three papers and three sittings. Level 13 has room for a programme's round each month for ten years: for
        // 40,000 people with a repeat of each round, or for 100,000 people in 2,500 tests.
        let [exams, papers, sittings, logs_per_node] = if level < 11 {
            [2000, 2000, 5000, 1000]
        } else if level < 12 {
            [25_000, 75_000, 75_000, 10_000]
        } else if level < 13 {
            [100_000, 300_000, 300_000, 10_000]
        } else {
            [500_000, 1_000_000, 1_000_000, 10_000]
        };
        let registrations = if level < 13 { REGISTRATIONS_MAX } else { 30_000_000 };
        if level < 8 {
            // Coordinators below level 8 keep all these tables in memory.
            return Self {
                candidates: 400_000,
                exams,
                registrations,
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
            // The capacity alarm starts at four fifths of this limit.
            candidates: 15_000_000,
            exams,
            registrations,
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

/// Checks that a seat can be stored. The limits ensure that a feed page of seats fits into one message, even if every
/// name has its maximum length.
pub fn check_seat(seat: &Seat) -> Result<(), Rejection> {
    optional_text("a centre's name", &seat.hall.centre, CENTRE_BYTES_MAX)?;
    optional_text("a hall's name", &seat.hall.name, SEAT_BYTES_MAX)?;
    optional_text("a seat", &seat.label, SEAT_BYTES_MAX)
}

/// Checks that a candidate's medium and electives can be stored.
pub fn check_choices(choices: &Choices) -> Result<(), Rejection> {
    optional_text("the code of a medium", &choices.medium, 3)?;
    count_within("electives of a candidate", choices.electives.len(), ELECTIVES_MAX)
}

/// Checks that a text is not blank, has at most `max` bytes and has no control characters.
pub(crate) fn text(what: &str, text: &str, max: usize) -> Result<(), Rejection> {
    if text.trim().is_empty() {
        return Err(Rejection::Empty { what: what.into() });
    }
    optional_text(what, text, max)
}

/// Checks that a text, which may be empty, has at most `max` bytes and no control characters.
pub(crate) fn optional_text(what: &str, text: &str, max: usize) -> Result<(), Rejection> {
    if text.chars().any(char::is_control) {
        return Err(Rejection::ControlCharacter { what: what.into() });
    }
    size(what, text.len(), max)
}

/// Refuses a size above `max` bytes. `what` names the value in the rejection.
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

/// Checks that adding one item to `count` existing items would not exceed `max`.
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
