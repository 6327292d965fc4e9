//! `parikshactl board`: the name, telephone, e-mail and privacy notice that portals and admit cards show.

use clap::Subcommand;
use ops_api::prepare::board::{BoardChange, BoardDetails, GetBoard, SetBoard};

use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable, quoted},
};

#[derive(Debug, Subcommand)]
pub(crate) enum BoardCommand {
    /// Shows the board's details, and which of them are missing
    Show,
    /// Enters the board's details for the portals, the admit cards and new exams
    ///
    /// What is left out stays as it is, and "" removes it. A privacy notice has at most 1,000 characters, and one language is enough.
    ///
    /// Open exams that have the former name, or the installation's, get the new name too. Closed exams keep theirs.
    Set(Fields),
}

#[derive(Debug, clap::Args)]
#[group(required = true, multiple = true)]
pub(crate) struct Fields {
    /// The board's name; needed the first time
    #[arg(long)]
    name: Option<String>,
    /// The number that candidates call, or several with commas between them
    #[arg(long, value_name = "NUMBER")]
    telephone: Option<String>,
    /// The address that candidates write to
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    /// The privacy notice in Marathi
    #[arg(long, value_name = "TEXT")]
    privacy_mr: Option<String>,
    /// The privacy notice in Hindi
    #[arg(long, value_name = "TEXT")]
    privacy_hi: Option<String>,
    /// The privacy notice in English
    #[arg(long, value_name = "TEXT")]
    privacy_en: Option<String>,
    /// The privacy notice in Urdu
    #[arg(long, value_name = "TEXT")]
    privacy_ur: Option<String>,
}

impl From<Fields> for BoardChange {
    fn from(fields: Fields) -> Self {
        let notices = [
            ("mr", fields.privacy_mr),
            ("hi", fields.privacy_hi),
            ("en", fields.privacy_en),
            ("ur", fields.privacy_ur),
        ];
        Self {
            name: fields.name,
            telephone: fields.telephone,
            email: fields.email,
            privacy: notices
                .into_iter()
                .filter_map(|(code, text)| Some((code.to_owned(), text?)))
                .collect(),
        }
    }
}

pub(crate) async fn run(command: BoardCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        BoardCommand::Show => output.show(&client.call(GetBoard {}).await?, described),
        BoardCommand::Set(fields) => {
            let done = client.call(SetBoard { body: fields.into() }).await?;
            if !done.exams.is_empty() {
                output.note(&format!(
                    "these open exams have the new name too: {}",
                    done.exams.join(", ")
                ));
            }
            output.show(&done, |done| described(&done.board))
        }
    }
}

/// Prints the centre's `warnings`. If there are any and the board's contact details are incomplete, it also prints the
/// command for entering them.
pub(crate) async fn warn(warnings: &[String], client: &Client, output: &Output) {
    for warning in warnings {
        output.warn(warning);
    }
    if !warnings.is_empty() && missing(client).await.is_some() {
        output.note("to enter the board's details: parikshactl board set --help");
    }
}

/// Returns a description of the details that the board has not entered, if any. Errors are ignored, because this is only
/// advice.
pub(crate) async fn missing(client: &Client) -> Option<String> {
    client.call(GetBoard {}).await.ok()?.missing()
}

fn described(board: &BoardDetails) -> String {
    let contact = &board.contact;
    let facts = [
        ("name", &board.name),
        ("telephone", &contact.telephone),
        ("e-mail", &contact.email),
    ];
    let entered = facts.into_iter().filter(|(_, value)| !value.is_empty());
    let mut lines: Vec<_> = entered
        .map(|(label, value)| format!("{label}: {}", printable(value)))
        .collect();
    for (code, text) in &contact.privacy {
        lines.push(format!(
            "privacy notice in {}:",
            printable(&papers::medium_names([code]))
        ));
        lines.extend(quoted(text));
    }
    lines.extend(
        board
            .missing()
            .map(|what| format!("missing: {what}; see `parikshactl board set --help`")),
    );
    lines.join("\n")
}
