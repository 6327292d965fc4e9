//! `parikshactl`, the client of the ops API for a terminal or a script. Data goes to stdout, and everything else to
//! stderr. `--json` prints the API's own JSON. The exit code identifies the kind of failure ([`failure::Failure`]).
//!
//! It uses only the API, and never reads a coordinator's files, except for the context file that identifies the
//! cluster.
//!
//! The commands are grouped as in the service: `prepare`, `exam_day`, `close`, `mark`, `publish`, `access` and
//! `machines`. The other modules are shared by all commands, such as `client` for the API and `output` for the
//! terminal.

mod access;
mod arguments;
mod client;
mod close;
mod dry_run;
mod exam_day;
mod failure;
mod files;
mod help;
mod machines;
mod mark;
mod outline;
mod output;
mod prepare;
mod programmes;
mod publish;
mod table_file;
mod times;

use std::{ffi::OsString, process::ExitCode};

use access::{accounts::AccountCommand, audit::AuditCommand};
use arguments::{Arguments, Command};
use client::{Client, context::Context, session_file::SessionFile};
use close::{closings::ClosingCommand, receipts::ReceiptCommand};
use export::preview::PageFiles;
use failure::Failure;
use machines::web_certificates::WebCommand;
use output::Output;
use prepare::papers::PaperCommand;

/// Runs the program with `arguments`, of which the first is the program's name, and returns its exit code.
pub fn main_from(arguments: impl IntoIterator<Item = OsString>, page: PageFiles) -> ExitCode {
    ExitCode::from(exit_code_with(arguments, page, || None, || {}))
}

/// Like [`main_from`], for tests: it returns the exit code as a number, and has none of the exam page's files for
/// `paper preview`.
pub fn exit_code(arguments: impl IntoIterator<Item = OsString>) -> u8 {
    exit_code_with(arguments, |_| None, || None, || {})
}

/// Like [`main_from`], but returns the exit code as a number. Before a command that needs the centre it calls
/// `refusal`, which returns why the centre must not be asked, if so. If such a command fails otherwise, it calls
/// `advise`, so that the caller can print a hint.
pub fn exit_code_with(
    arguments: impl IntoIterator<Item = OsString>,
    page: PageFiles,
    refusal: impl FnOnce() -> Option<String>,
    advise: impl FnOnce(),
) -> u8 {
    let arguments: Arguments = match upkeep::examples::parse(help::program(), arguments) {
        Ok(arguments) => arguments,
        Err(error) => {
            let _ = error.print();
            if let Some(advice) = arguments::advice_on(&error) {
                eprintln!("{advice}");
            }
            // clap also returns `--help` and `--version` as errors, but they are not failures.
            return if error.use_stderr() { failure::USAGE } else { 0 };
        }
    };
    let output = Output::new(arguments.json);
    times::show_in(protocol::zone::Zone::INDIA);
    let offline = run_offline(&arguments.command, page, &output);
    let needs_centre = offline.is_none();
    if needs_centre && let Some(why) = refusal() {
        let failure = Failure::Unreachable(why);
        output.failure(&failure);
        return failure.exit_code();
    }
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

/// Runs a command that needs no centre. Returns `None` for any other command.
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
        Command::Web(WebCommand::Ca { domain, folder }) => {
            machines::web_certificates::make_ca(domain, folder, output)
        }
        Command::Capacity(flags) => machines::capacity::run(flags.need()?, output),
        Command::Paper(PaperCommand::Check {
            paths,
            flags,
            workbook,
        }) => prepare::paper_check::run(paths, flags, workbook.as_deref(), output),
        Command::Paper(PaperCommand::Preview { files, format, flags }) => {
            prepare::paper_preview::run(files, *format, flags, page, output)
        }
        Command::Paper(PaperCommand::Conformance { folder }) => {
            prepare::paper_conformance::run(folder, output)
        }
        Command::Paper(command) => prepare::papers::run_offline(command, output)?,
        Command::Receipt(ReceiptCommand::Verify { file, cluster_key }) => {
            close::receipts::verify(file, cluster_key, output)
        }
        Command::Audit(AuditCommand::Verify {
            file: Some(file),
            offline: true,
            closing,
        }) => access::audit::verify_offline(file, closing.as_deref(), output),
        Command::Verify(options) => publish::publications::verify::run(options, output),
        Command::Observer(command) => publish::publications::observer::run(command, output),
        Command::Exam(prepare::exams::ExamCommand::Closing(ClosingCommand::Verify { path }))
            if publish::publications::folder::is_set(path) =>
        {
            Err(Failure::Usage(format!(
                "this is a publication and no closing; check it with: parikshactl verify {} --closing DIR",
                path.display()
            )))
        }
        Command::Exam(prepare::exams::ExamCommand::Closing(ClosingCommand::Verify { path })) => {
            close::closings::verify(path, output)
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
    // Give connections their own worker thread, so that they notice when the centre closes them, even while this thread
    // reads a large file or waits for input.
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .map_err(|error| Failure::Other(format!("cannot start: {error}")))?;
    let done = runtime.block_on(dispatch(arguments.command, &context, &session, &client, output));
    let ca = runtime.block_on(machines::tls::to_trust(&client, &context.ca));
    context.follow(&client.discovery(), ca);
    done.or_else(|failure| access::approvals::show_if_first(failure, output))
}

async fn dispatch(
    command: Command,
    context: &Context,
    session: &SessionFile,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        Command::District(command) => machines::districts::run(command, client, output).await,
        Command::Node(command) => machines::members::node(command, client, output).await,
        Command::Coordinator(command) => machines::members::coordinator(command, client, output).await,
        Command::Exam(command) => prepare::exams::run(command, client, output).await,
        Command::Test(command) => prepare::class_tests::run(command, client, output).await,
        Command::Round(command) => Box::pin(programmes::rounds::run(command, client, output)).await,
        Command::Programme(command) => programmes::run(command, client, output).await,
        Command::Report(options) => publish::reports::run(options, client, output).await,
        Command::Venue(command) => prepare::venues::run(command, client, output).await,
        Command::Candidate(command) => prepare::candidates::run(command, client, output).await,
        Command::Paper(command) => prepare::papers::run(command, client, output).await,
        Command::Approval(command) => access::approvals::run(command, client, output).await,
        Command::Sitting(command) => prepare::sittings::run(command, client, output).await,
        Command::Hall(command) => exam_day::halls::run(command, client, output).await,
        Command::Case(command) => exam_day::cases::run(command, client, output).await,
        Command::Ca(command) => machines::tls::ca(command, client, output).await,
        Command::Web(command) => machines::web_certificates::run(command, client, output).await,
        Command::Status => exam_day::status::run(client, output).await,
        Command::Readiness { district } => exam_day::readiness::run(district, client, output).await,
        Command::Capacity(flags) => machines::capacity::run_on_venues(flags, client, output).await,
        Command::Incident(command) => exam_day::incidents::run(command, client, output).await,
        Command::Upgrade(command) => machines::members::upgrade(command, client, output).await,
        Command::Marks(command) => mark::marks::run(command, client, output).await,
        Command::Portal(command) => publish::portal::run(command, client, output).await,
        Command::Board(command) => prepare::board::run(command, client, output).await,
        Command::Notice(command) => publish::notices::run(command, client, output).await,
        Command::Objection(command) => publish::objections::run(command, client, output).await,
        Command::Log(command) => machines::logs::run(command, client, output).await,
        Command::Clock(command) => machines::clock::run(command, client, output).await,
        Command::Zone(command) => machines::zone::run(command, client, output).await,
        Command::Cluster(command) => machines::cluster::run(command, context, client, output).await,
        Command::Login { name } => access::login::login(name, session, client, output).await,
        Command::Logout => access::login::logout(session, client, output).await,
        Command::Whoami => access::login::whoami(client, output).await,
        Command::Account(command) => access::accounts::run(command, session, client, output).await,
        Command::Token(command) => access::tokens::run(command, client, output).await,
        Command::Audit(command) => access::audit::run(command, client, output).await,
        Command::Receipt(ReceiptCommand::Check { file }) => {
            close::receipts::check(&file, client, output).await
        }
        Command::Attempt(command) => exam_day::attempts::run(command, client, output).await,
        // These are handled by `run_offline`.
        Command::Completion { .. }
        | Command::ExitCodes
        | Command::Manual { .. }
        | Command::Verify(_)
        | Command::Observer(_)
        | Command::Receipt(ReceiptCommand::Verify { .. }) => Ok(()),
    }
}
