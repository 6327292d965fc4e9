//! `parikshactl`: the ops API from a terminal or a script. Data goes to stdout, everything else to stderr; `--json`
//! gives the API's own shapes; the exit code says what kind of failure it was ([`failure::Failure`]).
//!
//! It speaks to the API only and never reads a coordinator's files, except for the context file that names the cluster.

mod accounts;
mod approvals;
mod approver;
mod arguments;
mod attempts;
mod audit;
mod board;
mod bundle;
mod candidates;
mod capacity;
mod cases;
mod certificates;
mod check;
mod client;
mod clock;
mod closings;
mod cluster;
mod conformance;
mod context;
mod debarments;
mod discovery;
mod districts;
mod dry_run;
mod exams;
mod failure;
mod files;
mod fresh_code;
mod halls;
mod help;
mod import_flags;
mod incidents;
mod invitations;
mod log_import;
mod login;
mod logs;
mod machines;
mod marks;
mod notices;
mod objections;
mod output;
mod paper;
mod people;
mod portal;
mod preview;
mod publications;
mod questions;
mod readiness;
mod receipts;
mod release;
mod results;
mod roster;
mod scores;
mod secret;
mod session_file;
mod share_files;
mod sittings;
mod status;
mod table_file;
mod times;
mod upload;
mod venues;
mod walk;
mod web;

use std::{ffi::OsString, process::ExitCode};

use accounts::AccountCommand;
use arguments::{Arguments, Command, Either, ReceiptCommand};
use audit::AuditCommand;
use client::Client;
use closings::ClosingCommand;
use context::Context;
use export::preview::PageFiles;
use failure::Failure;
use output::Output;
use paper::PaperCommand;
use release::OfficerCommand;
use session_file::SessionFile;
use web::WebCommand;

/// Runs the program with these arguments (the first is its name) and says how it ended.
pub fn main_from(arguments: impl IntoIterator<Item = OsString>, page: PageFiles) -> ExitCode {
    ExitCode::from(exit_code_with(arguments, page, || {}))
}

/// The same for tests: with the code as a number, and without the exam page.
pub fn exit_code(arguments: impl IntoIterator<Item = OsString>) -> u8 {
    exit_code_with(arguments, |_| None, || {})
}

/// Runs the program, and calls `advise` after the failure of a command that needs the centre.
pub fn exit_code_with(
    arguments: impl IntoIterator<Item = OsString>,
    page: PageFiles,
    advise: impl FnOnce(),
) -> u8 {
    let arguments: Arguments = match upkeep::examples::parse(help::program(), arguments) {
        Ok(arguments) => arguments,
        Err(error) => {
            let _ = error.print();
            if let Some(advice) = arguments::advice_on(&error) {
                eprintln!("{advice}");
            }
            // Help and version come this way too and are no failure.
            return if error.use_stderr() { failure::USAGE } else { 0 };
        }
    };
    let output = Output::new(arguments.json);
    let offline = run_offline(&arguments.command, page, &output);
    let needs_centre = offline.is_none();
    match offline.unwrap_or_else(|| run(arguments, &output)) {
        Ok(()) => 0,
        Err(failure) => {
            output.failure(&failure);
            if needs_centre {
                advise();
            }
            failure.exit_code()
        }
    }
}

/// Runs a command that asks no centre; `None` for the others.
fn run_offline(command: &Command, page: PageFiles, output: &Output) -> Option<Result<(), Failure>> {
    Some(match command {
        Command::Completion { shell } => {
            help::print_completion(*shell);
            Ok(())
        }
        Command::ExitCodes => output.data(format!("{}\n", failure::EXIT_CODES).as_bytes()),
        Command::Manual { folder } => {
            help::write_manual(folder).map_err(|error| Failure::file(folder, &error))
        }
        Command::Web(WebCommand::Ca { domain, folder }) => web::make_ca(domain, folder, output),
        Command::Capacity(flags) => capacity::run(flags.need()?, output),
        Command::Paper(PaperCommand::Check { paths, flags }) => check::run(paths, flags, output),
        Command::Paper(PaperCommand::Preview { files, format, flags }) => {
            preview::run(files, *format, flags, page, output)
        }
        Command::Paper(PaperCommand::Conformance { folder }) => conformance::run(folder, output),
        Command::Paper(command) => paper::run_offline(command, output)?,
        Command::Officer(OfficerCommand::Secret { file }) => secret::make(file, output),
        Command::Receipt(ReceiptCommand::Verify { file, cluster_key }) => {
            receipts::verify(file, cluster_key, output)
        }
        Command::Audit(AuditCommand::Verify {
            file: Some(file),
            offline: true,
            closing,
        }) => audit::verify_offline(file, closing.as_deref(), output),
        Command::Verify(options) => publications::verify::run(options, output),
        Command::Observer(command) => publications::observer::run(command, output),
        Command::Exam(exams::ExamCommand::Closing(ClosingCommand::Verify { path }))
            if publications::folder::is_set(path) =>
        {
            Err(Failure::Usage(format!(
                "this is a publication and no closing; check it with: parikshactl verify {} --closing DIR",
                path.display()
            )))
        }
        Command::Exam(exams::ExamCommand::Closing(ClosingCommand::Verify { path })) => {
            closings::verify(path, output)
        }
        _ => return None,
    })
}

fn run(arguments: Arguments, output: &Output) -> Result<(), Failure> {
    let context = Context::read(arguments.context.as_deref())?;
    let session = SessionFile::new(arguments.token_file, &context);
    let signs_in = matches!(
        arguments.command,
        Command::Login { .. } | Command::Account(AccountCommand::Activate { .. })
    );
    let client = Client::new(&context, if signs_in { None } else { session.read()? })?;
    // Connections have a thread of their own: the centre may close one while this thread reads a large file or waits for a person.
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .map_err(|error| Failure::Other(format!("cannot start: {error}")))?;
    let done = runtime.block_on(dispatch(arguments.command, &context, &session, &client, output));
    let ca = runtime.block_on(certificates::to_trust(&client, &context.ca));
    context.follow(&client.discovery(), ca);
    done.or_else(|failure| approvals::show_if_first(failure, output))
}

async fn dispatch(
    command: Command,
    context: &Context,
    session: &SessionFile,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        Command::District(command) => districts::run(command, client, output).await,
        Command::Node(command) => machines::node(command, client, output).await,
        Command::Coordinator(command) => machines::coordinator(command, client, output).await,
        Command::Exam(command) => exams::run(command, client, output).await,
        Command::Venue(command) => venues::run(command, client, output).await,
        Command::Roster(command) => roster::run(command, client, output).await,
        Command::Candidate(command) => candidates::run(command, client, output).await,
        Command::Paper(command) => paper::run(command, client, output).await,
        Command::Officer(command) => release::officers(command, client, output).await,
        Command::Approval(command) => approvals::run(command, client, output).await,
        Command::Sitting(Either::Other(command)) => scores::run_report(command, client, output).await,
        Command::Sitting(Either::Own(command)) => sittings::run(command, client, output).await,
        Command::Hall(command) => halls::run(command, client, output).await,
        Command::Case(command) => cases::run(command, client, output).await,
        Command::Ca(command) => certificates::ca(command, client, output).await,
        Command::Web(command) => web::run(command, client, output).await,
        Command::Status => status::run(client, output).await,
        Command::Readiness { district } => readiness::run(district, client, output).await,
        Command::Capacity(flags) => capacity::run_on_venues(flags, client, output).await,
        Command::Incident(command) => incidents::run(command, client, output).await,
        Command::Upgrade(command) => machines::upgrade(command, client, output).await,
        Command::Result(command) => scores::run(command, client, output).await,
        Command::Marks(Either::Other(command)) => scores::run_review(command, client, output).await,
        Command::Marks(Either::Own(command)) => marks::run(command, client, output).await,
        Command::Portal(command) => portal::run(command, client, output).await,
        Command::Board(command) => board::run(command, client, output).await,
        Command::Notice(command) => notices::run(command, client, output).await,
        Command::Objection(command) => objections::run(command, client, output).await,
        Command::Log(command) => logs::run(command, client, output).await,
        Command::Clock(command) => clock::run(command, client, output).await,
        Command::Cluster(command) => cluster::run(command, context, client, output).await,
        Command::Login { name } => login::login(name, session, client, output).await,
        Command::Logout => login::logout(session, client, output).await,
        Command::Whoami => login::whoami(client, output).await,
        Command::Account(command) => accounts::run(command, session, client, output).await,
        Command::Token(command) => accounts::tokens(command, client, output).await,
        Command::Audit(command) => audit::run(command, client, output).await,
        Command::Receipt(ReceiptCommand::Check { file }) => receipts::check(&file, client, output).await,
        Command::Attempt(command) => attempts::run(command, client, output).await,
        // Answered before a client is made.
        Command::Completion { .. }
        | Command::ExitCodes
        | Command::Manual { .. }
        | Command::Verify(_)
        | Command::Observer(_)
        | Command::Receipt(ReceiptCommand::Verify { .. }) => Ok(()),
    }
}
