//! The command line of `parikshactl`.

use std::{error::Error, num::ParseIntError, path::PathBuf};

use clap::{Parser, Subcommand, error::ContextKind};

use super::{
    access::{
        accounts::AccountCommand, approvals::ApprovalCommand, audit::AuditCommand, tokens::TokenCommand,
    },
    close::receipts::ReceiptCommand,
    exam_day::{
        attempts::AttemptCommand, cases::CaseCommand, halls::HallCommand, incidents::IncidentCommand,
    },
    failure::EXIT_CODES,
    machines::{
        capacity,
        cluster::ClusterCommand,
        districts::DistrictCommand,
        logs::LogCommand,
        members::{CoordinatorCommand, NodeCommand, UpgradeCommand},
        tls::CaCommand,
        web_certificates::WebCommand,
    },
    mark::marks::MarksCommand,
    prepare::{
        board::BoardCommand, candidates::CandidateCommand, class_tests::TestCommand, exams::ExamCommand,
        papers::PaperCommand, sittings::SittingCommand, venues::VenueCommand,
    },
    publish::{
        notices::NoticeCommand,
        objections::ObjectionCommand,
        portal::PortalCommand,
        publications::{ObserverCommand, VerifyOptions},
        reports::ReportOptions,
    },
};

const GLOBAL: &str = "Options of every command";

/// Runs exams on a main server of Pariksha, from a terminal or a script
#[derive(Debug, Parser)]
#[command(name = "parikshactl", version, after_help = EXIT_CODES, propagate_version = true)]
pub(super) struct Arguments {
    /// The file that says where the main server is [default: ops.json here, else /etc/pariksha/ops.json]
    #[arg(
        long,
        global = true, help_heading = GLOBAL, overrides_with = "context",
        env = "PARIKSHA_OPS",
        value_name = "FILE"
    )]
    pub(super) context: Option<PathBuf>,
    /// A token to act with, or where `login` keeps the session [default: your session, else the context's token]
    #[arg(long, global = true, help_heading = GLOBAL, env = "PARIKSHA_TOKEN_FILE", value_name = "FILE")]
    pub(super) token_file: Option<PathBuf>,
    /// Print JSON instead of tables
    #[arg(long, global = true, help_heading = GLOBAL)]
    pub(super) json: bool,
    #[command(subcommand)]
    pub(super) command: Command,
}

#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Signs you in for 12 hours; later commands act in your name
    ///
    /// Asks for your password, and an officer for the code of their authenticator app. A script gives them as lines on stdin.
    ///
    /// Your session is a file in ~/.local/state/pariksha, unless --token-file names another.
    Login {
        /// The name of your account
        name: String,
    },
    /// Ends your sessions, on every machine
    Logout,
    /// Says in whose name commands act, and with which roles
    Whoami,
    /// People's accounts and roles
    #[command(subcommand)]
    Account(AccountCommand),
    /// Tokens for programs
    #[command(subcommand)]
    Token(TokenCommand),
    /// Who did what, and when
    #[command(subcommand)]
    Audit(AuditCommand),
    /// Districts of the state
    #[command(subcommand)]
    District(DistrictCommand),
    /// The exam servers in districts and exam centres
    #[command(subcommand)]
    Node(NodeCommand),
    /// The machines of the main server
    #[command(subcommand)]
    Coordinator(CoordinatorCommand),
    /// Exams: where each stands, its seats, its lists, its closing and its result
    #[command(subcommand)]
    Exam(ExamCommand),
    /// Tests, which an examiner runs alone, from the list of names to the marks
    #[command(subcommand)]
    Test(TestCommand),
    /// Programmes, which hold the same tests for one long list of people
    #[command(subcommand)]
    Programme(crate::programmes::ProgrammeCommand),
    /// Rounds, which give each batch of a programme the same test
    #[command(subcommand)]
    Round(crate::programmes::rounds::RoundCommand),
    /// The share of the marks by topic and by group, in closed tests or exams
    Report(ReportOptions),
    /// Exam centres and their halls
    #[command(subcommand)]
    Venue(VenueCommand),
    /// The list of applicants, admit cards, and each candidate's details
    #[command(subcommand)]
    Candidate(CandidateCommand),
    /// Papers: check, seal and release them, and correct their keys
    #[command(subcommand)]
    Paper(PaperCommand),
    /// Requests that wait for a second officer
    #[command(subcommand)]
    Approval(ApprovalCommand),
    /// Sittings: when and where an exam's candidates get a paper
    #[command(subcommand)]
    Sitting(SittingCommand),
    /// The codes by which invigilators sign in, and the attendance that they took
    #[command(subcommand)]
    Hall(HallCommand),
    /// What the halls report that the board must decide on
    #[command(subcommand)]
    Case(CaseCommand),
    /// Shows the main server, the districts and all alarms
    Status,
    /// Shows what exam centres lack for the coming sittings, and whom to call
    ///
    /// It ends with exit code 8 unless all are ready.
    Readiness {
        /// Only this district, by name or number, with each of its exam centres that lacks something
        #[arg(long)]
        district: Option<String>,
    },
    /// Events that somebody must look at, such as more time given in a hall
    #[command(subcommand)]
    Incident(IncidentCommand),
    /// The end of an upgrade of all machines
    #[command(subcommand)]
    Upgrade(UpgradeCommand),
    /// The installation's certificate authority (CA), and all machines' certificates
    #[command(subcommand)]
    Ca(CaCommand),
    /// Certificates that the halls' browsers trust without a warning
    #[command(subcommand)]
    Web(WebCommand),
    /// Marking by people, and answers under review
    #[command(subcommand)]
    Marks(MarksCommand),
    /// The portals, on which candidates see their answers and results
    #[command(subcommand)]
    Portal(PortalCommand),
    /// The board's details: its name, telephone, e-mail and privacy notice
    #[command(subcommand)]
    Board(BoardCommand),
    /// The board's notices on the portals
    #[command(subcommand)]
    Notice(NoticeCommand),
    /// Candidates' objections to a key or a result, and the board's answers
    #[command(subcommand)]
    Objection(ObjectionCommand),
    /// The exam servers' logs as the main server holds them
    #[command(subcommand)]
    Log(LogCommand),
    /// The main server's public key, addresses and strict mode
    #[command(subcommand)]
    Cluster(ClusterCommand),
    /// The time of an installation on one PC
    #[command(subcommand)]
    Clock(super::machines::clock::ClockCommand),
    /// The installation's time zone
    #[command(subcommand)]
    Zone(super::machines::zone::ZoneCommand),
    /// Candidates' receipts
    #[command(subcommand)]
    Receipt(ReceiptCommand),
    /// Attempts: what each candidate did in a sitting
    #[command(subcommand)]
    Attempt(AttemptCommand),
    /// Checks a publication, and computes every result in it again; works offline
    ///
    /// Prints each fault, each change that the board has listed, and what these files cannot show. A fault ends it with exit code 7.
    ///
    /// Take --closing from the observer and --previous from your own copy. The board can sign anything with its own key.
    Verify(VerifyOptions),
    /// An observer's key, and their signature under a publication; works offline
    #[command(subcommand)]
    Observer(ObserverCommand),
    /// Estimates machines, disks, lines and cost, and lists every assumption
    Capacity(capacity::Flags),
    /// Prints the exit codes
    #[command(hide = true, override_help = EXIT_CODES)]
    ExitCodes,
    /// Writes the manual pages into a folder
    #[command(hide = true)]
    Manual { folder: PathBuf },
    /// Prints a completion script for a shell
    Completion {
        /// Which shell
        shell: clap_complete::Shell,
    },
}

/// Commands that people may still type, each with a sentence that names its replacement.
const REPLACED: [(&str, &str); 3] = [
    (
        "roster",
        "Instead of `roster`, use `parikshactl candidate import FILE --exam EXAM`, and `candidate cards`.",
    ),
    (
        "result",
        "Instead of `result`, use `parikshactl exam results`. `sitting` has `analyse`, `reconcile`, and `export` for stored scores.",
    ),
    (
        "officer",
        "Instead of `officer`, use `parikshactl account`. `account activate NAME --officer-token FILE` takes an officer's secret.",
    ),
];

/// Returns advice if `error` is about a replaced command, or about a name that was given instead of a sitting's or a
/// candidate's number.
pub(super) fn advice_on(error: &clap::Error) -> Option<&'static str> {
    if let Some(command) = error.get(ContextKind::InvalidSubcommand) {
        let found = REPLACED
            .into_iter()
            .find(|(name, _)| *name == command.to_string());
        return found.map(|(_, advice)| advice);
    }
    error.source()?.downcast_ref::<ParseIntError>()?;
    let argument = error.get(ContextKind::InvalidArg)?.to_string();
    let advice = [
        (
            "SITTING",
            "A sitting is named by its number. `parikshactl sitting list` shows them.",
        ),
        (
            "CANDIDATE",
            "A candidate is named by the candidate number, as on the admit card. `parikshactl candidate find` looks it up.",
        ),
    ];
    let found = advice.into_iter().find(|(name, _)| argument.contains(name));
    found.map(|(_, advice)| advice)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn flags_about_exams_need_one() {
        Arguments::command().debug_assert();
        let is_taken = |line: &str| Arguments::try_parse_from(line.split(' ')).is_ok();
        let sitting = "p sitting create --paper 1v1 --title M --opens now --closes +3h --duration 150m";
        assert!(is_taken(&format!("{sitting} --exam tet-1")));
        assert!(!is_taken(sitting) && !is_taken(&format!("{sitting} --districts pune")));
        assert!(is_taken(
            "p candidate import a.csv --exam a --exam b --means Both=a,b --only Subject=b --district pune"
        ));
        assert!(!is_taken("p candidate import a.csv --means Both=a,b"));
        assert!(is_taken("p exam allot a --seed 7 --spare 5%") && !is_taken("p exam allot a --spare 51"));
    }

    #[test]
    fn an_exception_admits_exactly_one_thing() {
        let is_taken = |flags: &str| {
            let line = format!("p exam exception add tet-1 --reason why {flags}");
            Arguments::try_parse_from(line.split_whitespace()).is_ok()
        };
        for flags in [
            "--logs pune",
            "--attempts 1,2",
            "--file a.csv",
            "--candidate 1 --name A --disability no",
        ] {
            assert!(is_taken(flags), "{flags}");
        }
        for flags in [
            "",
            "--candidate 1",
            "--name A",
            "--logs pune --name A",
            "--attempts 1 --late-answers 2",
        ] {
            assert!(!is_taken(flags), "{flags}");
        }
    }

    #[test]
    fn an_order_names_somebody_and_a_publication_its_stage() {
        for (line, is_taken) in [
            ("withhold tet-1 7 8,9 --reason why", true),
            ("reinstate tet-1 --file a.csv --reason why", true),
            ("disqualify tet-1 7 --file a.csv --reason why", true),
            ("withhold tet-1 --reason why", false),
            ("withhold tet-1 7", false),
            ("rules tet-1", true),
            ("rules tet-1 --dry-run", false),
            ("publish tet-1 --stage final", true),
            ("publish tet-1 --stage last", false),
            ("publish tet-1", false),
            ("publications tet-1 --candidate 7", false),
        ] {
            let words = ["p", "exam"].into_iter().chain(line.split(' '));
            assert_eq!(Arguments::try_parse_from(words).is_ok(), is_taken, "{line}");
        }
    }

    #[test]
    fn a_replaced_command_gets_its_replacement() {
        let advice = |name| advice_on(&Arguments::try_parse_from(["parikshactl", name, "list"]).unwrap_err());
        for (name, replacement) in REPLACED {
            assert_eq!(advice(name), Some(replacement));
        }
        assert_eq!(advice("nonsense"), None);
    }

    #[test]
    fn a_name_in_the_place_of_a_number_gets_advice() {
        let advice = |words: &[&str]| advice_on(&Arguments::try_parse_from(words).unwrap_err());
        let said = advice(&["parikshactl", "sitting", "show", "nashik"]);
        assert!(said.unwrap().contains("sitting list"));
        assert_eq!(advice(&["parikshactl", "sitting", "show"]), None);
    }
}
