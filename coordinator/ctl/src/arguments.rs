//! The command line of `parikshactl`.

use std::{error::Error, num::ParseIntError, path::PathBuf};

use clap::{CommandFactory, Parser, Subcommand, error::ContextKind};
use protocol::ids::Sequence;

use super::{
    accounts::{AccountCommand, TokenCommand},
    approvals::ApprovalCommand,
    attempts::AttemptCommand,
    audit::AuditCommand,
    candidates::CandidateCommand,
    capacity,
    cases::CaseCommand,
    certificates::CaCommand,
    districts::DistrictCommand,
    exams::ExamCommand,
    failure::EXIT_CODES,
    halls::HallCommand,
    incidents::IncidentCommand,
    invitations::{InviteOptions, VenueOptions},
    marks::MarksCommand,
    notices::NoticeCommand,
    objections::ObjectionCommand,
    paper::PaperCommand,
    portal::PortalCommand,
    publications::{ObserverCommand, VerifyOptions},
    release::{OfficerCommand, OfficerToken},
    roster::RosterCommand,
    scores::ResultCommand,
    sittings::SittingCommand,
    venues::VenueCommand,
    web::WebCommand,
};

/// Central operations of Pariksha: rosters, papers, sittings, releases, status, results.
#[derive(Debug, Parser)]
#[command(name = "parikshactl", version, after_help = EXIT_CODES, propagate_version = true)]
pub(super) struct Arguments {
    /// The cluster's context file, as `pariksha-coordinator init` writes it [default: ops.json here, else /etc/pariksha/ops.json]
    #[arg(
        long,
        global = true,
        overrides_with = "context",
        env = "PARIKSHA_OPS",
        value_name = "FILE"
    )]
    pub(super) context: Option<PathBuf>,
    /// A named token to act with, or where `login` keeps the session [default: your session, else the context's token]
    #[arg(long, global = true, env = "PARIKSHA_TOKEN_FILE", value_name = "FILE")]
    pub(super) token_file: Option<PathBuf>,
    /// JSON on stdout instead of tables
    #[arg(long, global = true)]
    pub(super) json: bool,
    #[command(subcommand)]
    pub(super) command: Command,
}

#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Signs you in for 12 hours; later commands act in your name
    ///
    /// Asks for your password, and an officer for the code of their authenticator app. A script gives them as lines on stdin.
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
    /// Named tokens for programs
    #[command(subcommand)]
    Token(TokenCommand),
    /// Who did what, and when
    #[command(subcommand)]
    Audit(AuditCommand),
    /// Districts of the state
    #[command(subcommand)]
    District(DistrictCommand),
    /// Nodes in the districts
    #[command(subcommand)]
    Node(NodeCommand),
    /// Members of the centre
    #[command(subcommand)]
    Coordinator(CoordinatorCommand),
    /// Exams: where each stands, its seats, its lists, its closing and its result
    #[command(subcommand)]
    Exam(ExamCommand),
    /// Exam centres and their halls
    #[command(subcommand)]
    Venue(VenueCommand),
    /// Lists of applicants and rosters of candidates, and their admit cards
    #[command(subcommand)]
    Roster(RosterCommand),
    /// One candidate: find, show, correct, remove, restore
    #[command(subcommand)]
    Candidate(CandidateCommand),
    /// Papers: import, list, release
    #[command(subcommand)]
    Paper(PaperCommand),
    /// Officers: two of them release papers
    #[command(subcommand)]
    Officer(OfficerCommand),
    /// Requests that wait for a second officer
    #[command(subcommand)]
    Approval(ApprovalCommand),
    /// Sittings: a paper in a time window for an exam or a batch
    #[command(subcommand)]
    Sitting(SittingCommand),
    /// The codes by which invigilators sign in, and the attendance that they took
    #[command(subcommand)]
    Hall(HallCommand),
    /// What the halls report that the board must decide on
    #[command(subcommand)]
    Case(CaseCommand),
    /// Coordinators and districts at a glance
    Status,
    /// What the venues lack for the coming sittings, and whom to call. Ends with exit code 8 unless all are ready
    Readiness {
        /// Only this district, by name or number, with each of its venues that lacks something
        #[arg(long)]
        district: Option<String>,
    },
    /// What happened at nodes and to logs
    #[command(subcommand)]
    Incident(IncidentCommand),
    /// The end of an upgrade of all machines
    #[command(subcommand)]
    Upgrade(UpgradeCommand),
    /// The cluster's certificate authority, and all machines' certificates
    #[command(subcommand)]
    Ca(CaCommand),
    /// Certificates that the halls' browsers trust without a warning
    #[command(subcommand)]
    Web(WebCommand),
    /// Scores and the reconciliation
    #[command(subcommand)]
    Result(ResultCommand),
    /// Marks that people give: for responses that no rule can judge
    #[command(subcommand)]
    Marks(MarksCommand),
    /// The portals, on which candidates see their answers and results
    #[command(subcommand)]
    Portal(PortalCommand),
    /// The board's notices on the portals
    #[command(subcommand)]
    Notice(NoticeCommand),
    /// Candidates' objections to a key or a result, and the board's answers
    #[command(subcommand)]
    Objection(ObjectionCommand),
    /// The nodes' logs as the centre holds them
    #[command(subcommand)]
    Log(LogCommand),
    /// The cluster itself
    #[command(subcommand)]
    Cluster(ClusterCommand),
    /// Candidates' receipts
    #[command(subcommand)]
    Receipt(ReceiptCommand),
    /// Attempts as the centre has merged them
    #[command(subcommand)]
    Attempt(AttemptCommand),
    /// Checks a publication, and computes every result in it again; asks no centre
    ///
    /// Prints each fault, each change that the board has listed, and what these files cannot show. A fault ends it with exit code 7.
    Verify(VerifyOptions),
    /// An observer's key, and their signature under a publication; asks no centre
    #[command(subcommand)]
    Observer(ObserverCommand),
    /// Machines, disks, lines and money for a number of candidates or for the imported venues, with every assumption
    Capacity(capacity::Flags),
    /// Writes the manual pages into a folder
    #[command(hide = true)]
    Manual { folder: PathBuf },
    /// Prints a completion script for a shell
    Completion {
        /// Which shell
        shell: clap_complete::Shell,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum NodeCommand {
    /// Makes the invitation that `pariksha-node setup` takes: a one-time token with the centre's addresses
    ///
    /// With --venue or --all-venues, exam centres get their own pair of nodes, and their candidates leave the district's.
    Invite {
        /// The node's name, e.g. mumbai-1. An exam centre's pair is named after it
        #[arg(required_unless_present = "venues", conflicts_with = "all_venues")]
        name: Option<String>,
        /// Its district, by name or number
        #[arg(long)]
        district: String,
        #[command(flatten)]
        venues: VenueOptions,
        #[command(flatten)]
        carried: InviteOptions,
    },
    /// Shows the invitations that wait for the nodes of exam centres, to hand them out
    Invitations {
        /// Only those of this district, by name or number
        #[arg(long)]
        district: Option<String>,
        /// Write them to this CSV file
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Removes a node whose machine is lost or stolen, and makes the invitation for the one that takes its place
    Replace {
        /// Its name or number
        name: String,
        /// Also if it has answers that the centre lacks; they can be imported later, should its disk be found
        #[arg(long)]
        undelivered: bool,
        #[command(flatten)]
        carried: InviteOptions,
    },
    /// Makes a one-time token with which a node joins
    Token {
        /// The node's name, e.g. mumbai-1
        name: String,
        /// Its district, by name or number
        #[arg(long)]
        district: String,
    },
    /// Lists the nodes
    List,
    /// Answers the file of `pariksha-node renew request`: new certificates for a node without a line
    Renew {
        /// The node's request
        file: PathBuf,
        /// The file to carry back
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Removes a node that left or was stolen: nobody listens to it any more, and its name can be used again
    ///
    /// Nobody is signed out. Its machine can join again with a new token.
    Remove {
        /// Its name or number
        name: String,
        /// Also if it has answers that the centre lacks; they can be imported later, should its disk be found
        #[arg(long)]
        undelivered: bool,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum UpgradeCommand {
    /// Shows which machine runs which version, and whether all coordinators are ready for the end of an upgrade
    Show,
    /// Lets the centre use all that its version can do. From then on no machine can go back to the version before
    Finish,
}

#[derive(Debug, Subcommand)]
pub(super) enum CoordinatorCommand {
    /// Makes the invitation that `pariksha-coordinator setup` takes: a one-time token with the centre's addresses
    Invite,
    /// Removes a coordinator whose machine is lost, and makes the invitation for the one that takes its place
    Replace {
        /// Its id, as `coordinator list` shows it
        id: u64,
    },
    /// Makes a one-time token with which a coordinator joins
    Token,
    /// Lists the coordinators
    List,
    /// Removes a coordinator that will not come back; a wiped one joins under a new id
    Remove {
        /// Its id, as `coordinator list` shows it
        id: u64,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum LogCommand {
    /// Lists the logs and how far the centre has them
    List {
        /// Write the list to this file, signed by the cluster: auditors check logs against it with
        /// `pariksha-node log verify --logs FILE`
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
        /// With --out: the logs of this district alone
        #[arg(long, value_name = "DISTRICT", requires = "out")]
        district: Option<String>,
    },
    /// Lists the frames of another history that came for a log: kept as evidence, never merged
    Forks {
        /// The log, as `log list` shows it
        log: String,
        /// Write the frames to this file: for each its length (4 bytes, big-endian) and its bytes
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Writes a log's frames: for each its length (4 bytes, big-endian) and its bytes, unchanged
    Frames {
        /// The log, as `log list` shows it
        log: String,
        /// From this sequence
        #[arg(long, default_value = "1")]
        from: Sequence,
        /// Up to this sequence, for example the one that a signed list of logs names; without it up to the log's end
        #[arg(long)]
        to: Option<Sequence>,
        /// The file to write
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Takes a file of `pariksha-node log export`: the frames count once, however often and by whatever way they come
    ///
    /// The whole file is checked before anything is sent. Altered, incomplete and other clusters' files are refused.
    Import {
        /// The file
        file: PathBuf,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum ClusterCommand {
    /// Prints the cluster's name, identity and public key: what receipts are verified with offline
    Show,
    /// Prints the context without its token: the ops.json for people who sign in
    Context,
    /// Strict mode: the token in ops.json is only an engineer's, and officers must sign in
    Strict {
        /// Whether it holds from now on
        #[arg(value_parser = ["on", "off"])]
        switch: String,
        #[command(flatten)]
        officer: OfficerToken,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum ReceiptCommand {
    /// Checks a receipt offline, with the cluster's public key alone
    Verify {
        /// The receipt as the candidate has it, JSON
        file: PathBuf,
        /// The cluster's public key (pkc1-...), or a file that holds it
        #[arg(long, value_name = "KEY|FILE")]
        cluster_key: String,
    },
    /// Asks the centre: is the submission held, was the published score computed from exactly those responses
    Check {
        /// The receipt as the candidate has it, JSON
        file: PathBuf,
    },
}

/// Prints a completion script.
pub(super) fn print_completion(shell: clap_complete::Shell) {
    clap_complete::generate(
        shell,
        &mut Arguments::command(),
        "parikshactl",
        &mut std::io::stdout(),
    );
}

/// Writes a manual page for each command.
pub(super) fn write_manual(folder: &std::path::Path) -> std::io::Result<()> {
    clap_mangen::generate_to(Arguments::command(), folder)
}

/// Where to find the number, for somebody who gave a name in its place.
pub(super) fn advice_on(error: &clap::Error) -> Option<&'static str> {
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
    use super::*;

    #[test]
    fn flags_about_exams_need_one_and_exclude_a_batch() {
        Arguments::command().debug_assert();
        let is_taken = |line: &str| Arguments::try_parse_from(line.split(' ')).is_ok();
        let sitting = "p sitting create --paper 1v1 --title M --opens now --closes +3h --duration 150m";
        assert!(is_taken(&format!("{sitting} --exam tet-1")));
        assert!(!is_taken(sitting) && !is_taken(&format!("{sitting} --exam tet-1 --batch A")));
        assert!(is_taken(
            "p roster import a.csv --exam a --exam b --means Both=a,b --only Subject=b --district pune"
        ));
        assert!(is_taken("p roster import a.csv") && !is_taken("p roster import a.csv --means Both=a,b"));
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
    fn a_name_in_the_place_of_a_number_gets_advice() {
        let advice = |words: &[&str]| advice_on(&Arguments::try_parse_from(words).unwrap_err());
        let said = advice(&["parikshactl", "result", "score", "nashik"]);
        assert!(said.unwrap().contains("sitting list"));
        assert_eq!(advice(&["parikshactl", "result", "score"]), None);
    }
}
