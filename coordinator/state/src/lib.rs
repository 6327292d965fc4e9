//! The deterministic state machine of the centre: [`State::apply`] takes a stamped [`Command`] and returns [`Effects`].
//!
//! The crate is pure. It has no clock, no randomness and no I/O, except that evicted rows are read back through a
//! [`RowSource`]. Time, secrets and hashes arrive in the command, ids come from counters, and every map is ordered.
//! Coordinators that apply the same commands therefore have the same rows, byte for byte.
//!
//! The caller (`cluster::raft`) stores [`Effects::frames`], and then commits [`Effects::rows`] with its own last applied
//! index. At start-up it passes the rows to [`State::restore_paged`], and then each stored frame to a
//! [`Refolded`]. Merged attempts are never persisted: the frames are the source of truth, and folding (replaying)
//! them rebuilds the attempts. A snapshot consists of [`State::rows`]. Its watermark rows say how far each log goes,
//! and the receiver fetches the frames that it lacks.
//!
//! The modules form layers, and each uses only those listed before it: `model` (commands, effects and rejections);
//! `storage`, which turns every change into a row; `tables`; [`State`], which contains all tables; `subjects`;
//! `retired`, with the commands that only old logs hold; and, side by side, `engine` (which applies commands) and `query`.
//!
//! # `subjects` or `tables`
//!
//! **Everything new goes into `subjects`.** A subject is one module like [`incidents`], with its commands, rules,
//! tables, queries, audit wording and golden bytes. This file alone lists the subjects: see [`SubjectCommand`].
//!
//! `tables` has the core that all subjects read: the registry of machines, papers and sittings, the ledger of logs, the
//! attempts, marks and the audit log. Their commands are variants of [`Command`] itself, with rules in
//! `engine::apply` and reads in `query`. Code in `tables` sees only its own tables, whereas a subject sees the whole
//! [`State`]. Change `tables` only to change one of those commands.
//!
//! # Memory
//!
//! Memory use grows with the sittings that are open: see `docs/developing/measurements.md` for measurements, and
//! [`bounds`] for the limits.

mod engine;
mod model;
mod query;
mod retired;
mod rules;
mod state;
mod storage;
mod subjects;
mod tables;

pub use engine::{
    directory::directory_format,
    eviction::{EvictedTally, Eviction, ReloadedAttempts, is_resident},
    level::LEVEL,
    needs::Needs,
    pack::{PACKED_PREFIX, pack_of, set_of},
    refold::Refolded,
};
pub use incidents::{Incident, IncidentSource};
pub use model::{
    act::{AccessChange, Act, Change, Decision, KeyCorrection, NewResit, Profile, SittingChange},
    actor::Actor,
    alarm::{Alarm, AlarmKind},
    bounds,
    command::{
        Command, CommandSpec, CorrectedName, Credentials, EvidenceKeys, NewDecision, NewMark, NewNewcomer,
        NewSitting, Ruling, ScoreInputs, ScoreRecord, ScoreRow, Stamped,
    },
    effects::{Delivery, Effects, Outcome, Row},
    rejection::{Rejection, RejectionKind},
    script::{MarkerRole, ScriptId},
    wording::time as time_in_india,
};
pub use query::{
    Entrant, HallRoll, LogCounts, SittingAttempts,
    fill::Fill,
    reconcile::{Difference, DistrictReconciliation, Reconciliation, ReconciliationDraft},
    recount::{Recount, RecountPart, RecountedPart},
};
pub use retired::{
    removals::Removal,
    scores::{ScoreSet, ScoreSetKey},
};
pub use roaring::RoaringBitmap;
pub use state::State;
pub use storage::{
    paged_table::{RowSource, StoredRow},
    table::RestoreError,
};
pub use subjects::{
    access, banks, cases, class_lists, closings, completions, countersigned, debarments, deliveries,
    departures, differences, exam, examiners, hall_codes, held_marks, histories, incidents, irregularities,
    joint_draws, keys, lan, languages, locks, mark_changes, occupancy, officer_resets, one_pc, places, plans,
    portal, programme_lists, programmes, results, retirement, rounds, rulings, shares, shifts, shown_marks,
    sites, slips, test_banks, tokens, venues, zone,
};
pub use tables::{
    cohorts::{Cohort, Group},
    decisions::{ReviewDecision, subject},
    duty::Claim,
    ledger::{EvictedPrefix, Fork, RefoldError},
    marks::{GivenMark, MARKERS, ScriptMarks, Tolerance, WithdrawnMark},
    milestones::Milestones,
    person::Person,
    registry::{
        APPROVAL_LIFE_MS, Account, AnswerKeyRow, ApprovalRow, AuthorisedRow, ChangePlan, Cluster,
        CoordinatorRow, DistrictRow, Invitation, JoinRow, NodeContact, NodeRow, OfficerRow, PaperRow,
        ScheduleRow, SittingRevision, Terms, Token, WebRow, WithdrawalRow,
    },
    remainder::Remainder,
    tally::{NodeTally, Stages},
};

/// A command of one of the subjects, which are the feature modules under `subjects`. Each subject numbers its own
/// commands from 0.
#[numbered::numbered]
#[derive(Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum SubjectCommand {
    /// Changes which incidents need attention.
    Incidents(incidents::IncidentCommand) = 0,
    Venues(venues::VenueCommand) = 1,
    Exam(exam::ExamCommand) = 2,
    /// Replaces the plan of a sitting.
    Plans(plans::PlanCommand) = 3,
    /// Closes an exam, or changes its answer sheets.
    Closing(closings::ClosingCommand) = 4,
    /// Opens the answer key of a paper outside any exam, or records that a file was compared with a key.
    Keys(keys::KeyCommand) = 5,
    /// Wraps a command that needs two officers' approval because it affects an exam.
    Countersigned(countersigned::Countersigned) = 6,
    /// Records sign-in attempts, and reads of personal data.
    Access(access::AccessCommand) = 7,
    /// Splits a paper's key into key shares for accounts, or records that an account fetched its share.
    Shares(shares::ShareCommand) = 8,
    /// Removes the last node of a site during an exam.
    Departures(departures::DepartureCommand) = 9,
    /// Records a decision about an exam's result, or publishes the result.
    Results(results::ResultCommand) = 10,
    /// Changes what the portals show, and records the objections that they accept.
    Portal(portal::PortalCommand) = 11,
    /// Opens cases for screening leads, or dismisses cases (suspected irregularities and other incidents).
    Cases(cases::CaseCommand) = 12,
    /// Replaces the code by which a hall's invigilators sign in.
    HallCodes(hall_codes::HallCodeCommand) = 13,
    /// Gives venues their own nodes, and sites their own keys.
    Sites(sites::SiteCommand) = 14,
    /// Removes past sittings from the feed.
    Retirement(retirement::RetirementCommand) = 15,
    /// Sets whether an exam requires locked computers.
    Locks(locks::LockCommand) = 16,
    /// Confirms that sites have delivered a sitting's answers, or writes missing answers off.
    Deliveries(deliveries::DeliveryCommand) = 17,
    /// Sets up an installation on one PC, or records events that occur only in such an installation.
    OnePc(one_pc::OnePcCommand) = 18,
    /// Records how an installation in a single local network is reached.
    Lan(lan::LanCommand) = 19,
    /// Makes an exam use sign-in slips instead of seats and admit cards, renews a slip's code, or hides an exam.
    Slips(slips::SlipCommand) = 20,
    /// Records a draw of seats for several exams.
    JointDraws(joint_draws::JointDrawCommand) = 21,
    /// Changes the list of debarred people.
    Debarments(debarments::DebarmentCommand) = 22,
    /// Records a sealed paper's languages for the halls.
    Languages(languages::LanguageCommand) = 23,
    /// Chooses an exam's venues, or schedules the release of all its papers.
    Shifts(shifts::ShiftCommand) = 24,
    /// Draws new papers from a question bank.
    Banks(banks::BankCommand) = 25,
    /// Records that a restore or a recovery has begun a new history.
    Histories(histories::HistoryCommand) = 26,
    /// Creates a test with its papers and people, or changes who runs it.
    Examiners(examiners::ExaminerCommand) = 27,
    /// Shares a bank with examiners.
    TestBanks(test_banks::TestBankCommand) = 28,
    /// Shows a test's marks without its key.
    ShownMarks(shown_marks::ShownMarksCommand) = 29,
    /// Records the IDs and further columns of a test's list.
    ClassLists(class_lists::ClassListCommand) = 30,
    /// Sets the installation's time zone.
    Zone(zone::ZoneCommand) = 31,
    /// Holds back a test's doubtful marks, or decides on them.
    HeldMarks(held_marks::HeldMarksCommand) = 32,
    /// Corrects a question for all tests of one owner.
    Rulings(rulings::RulingCommand) = 33,
    /// Resets an officer's account from a coordinator's machine, after a delay in which officers can cancel that.
    OfficerResets(officer_resets::OfficerResetCommand) = 34,
    /// Approves a programme, or looks after its invitations and slips.
    Programmes(programmes::ProgrammeCommand) = 35,
    /// Imports a programme's list, or changes one of its people.
    ProgrammeLists(programme_lists::ListCommand) = 36,
    /// Plans a programme's round, or keeps its tests in line with it.
    Rounds(rounds::RoundCommand) = 37,
    /// Sets the rule for a programme's certificates of completion, or issues or withdraws them.
    Completions(completions::CompletionCommand) = 38,
    /// Adds or removes a token that acts for an examiner or a programme.
    Tokens(tokens::TokenCommand) = 39,
}

impl SubjectCommand {
    fn rules(&self) -> &dyn rules::Rules {
        match self {
            Self::Incidents(command) => command,
            Self::Venues(command) => command,
            Self::Exam(command) => command,
            Self::Plans(command) => command,
            Self::Closing(command) => command,
            Self::Keys(command) => command,
            Self::Countersigned(command) => command,
            Self::Access(command) => command,
            Self::Shares(command) => command,
            Self::Departures(command) => command,
            Self::Results(command) => command,
            Self::Portal(command) => command,
            Self::Cases(command) => command,
            Self::HallCodes(command) => command,
            Self::Sites(command) => command,
            Self::Retirement(command) => command,
            Self::Locks(command) => command,
            Self::Languages(command) => command,
            Self::Shifts(command) => command,
            Self::Banks(command) => command,
            Self::Deliveries(command) => command,
            Self::Lan(command) => command,
            Self::Slips(command) => command,
            Self::JointDraws(command) => command,
            Self::Debarments(command) => command,
            Self::OnePc(command) => command,
            Self::Histories(command) => command,
            Self::Examiners(command) => command,
            Self::TestBanks(command) => command,
            Self::ShownMarks(command) => command,
            Self::ClassLists(command) => command,
            Self::Zone(command) => command,
            Self::HeldMarks(command) => command,
            Self::Rulings(command) => command,
            Self::OfficerResets(command) => command,
            Self::Programmes(command) => command,
            Self::ProgrammeLists(command) => command,
            Self::Rounds(command) => command,
            Self::Completions(command) => command,
            Self::Tokens(command) => command,
        }
    }
}

storage::any_table::tables! {
    struct Subjects {
        incidents: incidents::Incidents = incidents::Incidents::new(),
        venues: venues::Venues = venues::Venues::new(),
        exams: exam::Exams = exam::Exams::new(),
        closings: closings::Closings = closings::Closings::new(),
        keys: keys::Keys = keys::Keys::new(),
        irregularities: irregularities::Irregularities = irregularities::Irregularities::new(),
        access: access::AccessRecords = access::AccessRecords::new(),
        shares: shares::Shares = shares::Shares::new(),
        publications: results::Publications = results::Publications::new(),
        portal: portal::Portals = portal::Portals::new(),
        cases: cases::Cases = cases::Cases::new(),
        hall_codes: hall_codes::ReplacedCodes = hall_codes::ReplacedCodes::new(),
        retirements: retirement::Retirements = retirement::Retirements::new(),
        languages: languages::Languages = languages::Languages::new(),
        locks: locks::Locks = locks::Locks::new(),
        places: places::Places = places::Places::new(),
        deliveries: deliveries::Deliveries = deliveries::Deliveries::new(),
        differences: differences::Differences = differences::Differences::new(),
        lan: lan::Lan = lan::Lan::new(),
        one_pc: one_pc::OnePc = one_pc::OnePc::new(),
        debarments: debarments::Debarments = debarments::Debarments::new(),
        slips: slips::Slips = slips::Slips::new(),
        shifts: shifts::Shifts = shifts::Shifts::new(),
        banks: banks::Banks = banks::Banks::new(),
        joint_draws: joint_draws::JointDraws = joint_draws::JointDraws::new(),
        histories: histories::Histories = histories::Histories::new(),
        examiners: examiners::Examiners = examiners::Examiners::new(),
        test_banks: test_banks::TestBanks = test_banks::TestBanks::new(),
        shown_marks: shown_marks::ShownMarks = shown_marks::ShownMarks::new(),
        class_lists: class_lists::ClassLists = class_lists::ClassLists::new(),
        zones: zone::Zones = zone::Zones::new(),
        held_marks: held_marks::HeldMarks = held_marks::HeldMarks::new(),
        final_hand_ins: subjects::final_hand_ins::FinalHandIns = subjects::final_hand_ins::FinalHandIns::new(),
        rulings: rulings::Rulings = rulings::Rulings::new(),
        officer_resets: officer_resets::OfficerResets = officer_resets::OfficerResets::new(),
        programmes: programmes::Programmes = programmes::Programmes::new(),
        programme_lists: programme_lists::ProgrammeLists = programme_lists::ProgrammeLists::new(),
        rounds: rounds::Rounds = rounds::Rounds::new(),
        completions: completions::Completions = completions::Completions::new(),
        mark_changes: mark_changes::MarkChanges = mark_changes::MarkChanges::new(),
        tokens: tokens::Tokens = tokens::Tokens::new(),
    }
}

/// The tables of the [`retired`] commands. They are listed here for the same reason as [`Subjects`]: the state contains
/// them, and their rules read the whole state.
#[derive(Debug, Clone, PartialEq)]
struct RetiredTables {
    roster: retired::roster::Roster,
    roster_history: retired::roster_history::RosterHistory,
    removals: retired::removals::Removals,
    scores: retired::scores::Scores,
}

impl RetiredTables {
    fn new() -> Self {
        Self {
            roster: retired::roster::Roster::new(),
            roster_history: retired::roster_history::RosterHistory::new(),
            removals: retired::removals::Removals::new(),
            scores: retired::scores::Scores::new(),
        }
    }
}

#[cfg(test)]
const GOLDEN: &[fn() -> tests::Golden] = &[
    incidents::golden,
    venues::golden,
    exam::golden,
    plans::golden,
    closings::golden,
    keys::golden,
    countersigned::golden,
    access::golden,
    shares::golden,
    departures::golden,
    results::golden,
    portal::golden,
    cases::golden,
    hall_codes::golden,
    sites::golden,
    retirement::golden,
    locks::golden,
    deliveries::golden,
    one_pc::golden,
    lan::golden,
    slips::golden,
    joint_draws::golden,
    debarments::golden,
    languages::golden,
    shifts::golden,
    banks::golden,
    histories::golden,
    examiners::golden,
    test_banks::golden,
    shown_marks::golden,
    class_lists::golden,
    zone::golden,
    held_marks::golden,
    rulings::golden,
    officer_resets::golden,
    programmes::golden,
    programme_lists::golden,
    rounds::golden,
    completions::golden,
    tokens::golden,
];

#[cfg(test)]
mod tests;
