//! `parikshactl roster cards`: admit cards of a sitting. What is printed on them comes from the file that has the access codes,
//! the sitting and the nodes' addresses from the centre; the typesetting is done by the program `pariksha-cards`. The cards
//! go to it through a pipe: access codes are on no command line and in no file but the cards.

use std::{
    env,
    io::{self, BufWriter, Write},
    path::{Path, PathBuf},
    process::{Child, ChildStdin, Command, Stdio},
};

use export::cards::{Addresses, CardsError, Missing, of_sitting};
use import::roster::RosterRow;
use ops_api::{
    InputError, SittingRow,
    operations::{
        changes::{GetSitting, SittingDetail},
        machines::ListNodes,
        sittings::ListSittings,
    },
    roster_file::{Registrations, RosterFile},
};
use papers::cards::{Job, Language, Sheet};
use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use super::read;
use crate::{client::Client, failure::Failure, files, import_flags::ColumnFlags, output::Output};

/// What makes the cards; it lies beside this program.
const PROGRAM: &str = "pariksha-cards";

/// What the command line asked for.
#[derive(Debug, clap::Args)]
pub(crate) struct CardsOptions {
    /// The sitting's number
    #[arg(long)]
    sitting: SittingId,
    /// The roster with the access codes: what `roster import --codes` wrote, with columns slot, centre, hall, seat if you like
    #[arg(long, value_name = "CODES.csv")]
    codes: PathBuf,
    #[command(flatten)]
    columns: ColumnFlags,
    /// The PDF to write (mode 0600; must not exist); of many cards, cards-001.pdf and so on
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// en, mr or hi
    #[arg(long, default_value = "en")]
    language: Language,
    /// Where candidates sign in [default: a node of their district]
    #[arg(long, value_name = "URL")]
    address: Option<String>,
    /// A text file with an instruction a line, instead of the ones that every card has
    #[arg(long, value_name = "FILE")]
    instructions: Option<PathBuf>,
    /// A font to use before those that are installed; may be given several times
    #[arg(long = "font", value_name = "FILE")]
    fonts: Vec<PathBuf>,
    /// Cards in one file
    #[arg(long, value_name = "CARDS")]
    per_file: Option<u16>,
}

/// What was made.
#[derive(Debug, Serialize, Deserialize)]
struct CardsMade {
    cards: u64,
    files: Vec<PathBuf>,
    /// Candidates of the file who do not sit this sitting.
    #[serde(default)]
    not_of_this_sitting: u64,
}

/// Invigilators see the registered seats, and the cards show the file's.
fn warn_of_other_seats(rows: &[RosterRow], known: &Registrations, output: &Output) {
    let differs = |row: &&RosterRow| {
        known
            .candidates
            .get(&row.number.0)
            .is_some_and(|held| held.place.is_seated() && held.place.stored() != row.place.stored())
    };
    if let Some(first) = rows.iter().find(differs) {
        output.warn(&format!("the file has other seats than the centre, first in line {}; without its columns centre, hall and seat, the cards show the centre's", first.line));
    }
}

pub(super) async fn run(options: CardsOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let mut sitting = sitting(options.sitting, client).await?;
    let RosterFile {
        mut rows,
        errors,
        districts,
        known,
        ..
    } = read(&options.codes, &options.columns, client, output).await?;
    if !errors.is_empty() {
        let message = format!("{} has errors; no cards were made", options.codes.display());
        return Err(Failure::Input { message, errors });
    }
    let unknown: Vec<_> = rows.iter().filter(|row| !known.has(row.number)).collect();
    if let Some(first) = unknown.first() {
        output.warn(&format!(
            "{} of the file's candidates cannot sign in, because they were removed or never imported; the first is {} in line {}",
            unknown.len(), first.number, first.line
        ));
    }
    warn_of_other_seats(&rows, &known, output);
    let addresses = addresses(options.address.clone(), client).await?;
    let listed = rows.len();
    if !sitting.changed.is_empty() || sitting.resit_of.is_some() {
        let detail = client
            .call(GetSitting {
                sitting: options.sitting,
            })
            .await?;
        rows.retain(|row| detail.named.is_empty() || detail.named.contains(&row.number));
        let present = districts
            .iter()
            .filter(|district| rows.iter().any(|row| row.district.0 == district.id));
        follow_changes(
            &mut sitting,
            &detail,
            &present.map(|district| &district.name).collect::<Vec<_>>(),
        )?;
    }
    let cards = of_sitting(&rows, &districts, &sitting, &addresses).map_err(failure)?;
    let not_of_this_sitting = (listed - cards.len()) as u64;
    let sheet = sheet(&options, &sitting)?;
    let mut made = typeset(&options, &Job { sheet, cards })?;
    made.not_of_this_sitting = not_of_this_sitting;
    output.show(&made, described)
}

fn described(made: &CardsMade) -> String {
    let files: Vec<String> = made.files.iter().map(|path| path.display().to_string()).collect();
    let others = match made.not_of_this_sitting {
        0 => String::new(),
        count => format!("; {count} candidates of the file do not sit this sitting"),
    };
    format!("{} cards made{others}\n{}", made.cards, files.join("\n"))
}

async fn sitting(id: SittingId, client: &Client) -> Result<SittingRow, Failure> {
    let all = client.call(ListSittings {}).await?;
    let found = all.into_iter().find(|sitting| sitting.id == id.0);
    found.ok_or_else(|| {
        Failure::Usage(format!(
            "there is no sitting {id}; `parikshactl sitting list` shows them"
        ))
    })
}

/// Narrows a changed sitting to the file's districts in which it takes place. All cards of a run show one window.
fn follow_changes(
    sitting: &mut SittingRow,
    detail: &SittingDetail,
    districts: &[&String],
) -> Result<(), Failure> {
    let all = detail.districts.iter().map(|row| &row.terms);
    let held: Vec<_> = all
        .filter(|terms| terms.cancelled.is_none() && districts.contains(&&terms.district))
        .collect();
    if let Some([one, other]) = held
        .windows(2)
        .find(|pair| (pair[0].opens, pair[0].closes) != (pair[1].opens, pair[1].closes))
    {
        return Err(Failure::Usage(format!(
            "sitting {} has other times in {} than in {}; split the file by district, and make the cards of each part",
            sitting.id, one.district, other.district
        )));
    }
    sitting.districts = held.iter().map(|terms| terms.district.clone()).collect();
    if let Some(terms) = held.first() {
        (sitting.opens, sitting.closes) = (terms.opens, terms.closes);
    }
    Ok(())
}

fn sheet(options: &CardsOptions, sitting: &SittingRow) -> Result<Sheet, Failure> {
    let instructions = match &options.instructions {
        None => Vec::new(),
        Some(path) => {
            let text = String::from_utf8(files::read_input(path)?);
            let text = text.map_err(|_| Failure::Usage(format!("{} is not UTF-8 text", path.display())))?;
            let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
            lines.filter(|line| !line.is_empty()).map(str::to_owned).collect()
        }
    };
    Ok(Sheet {
        title: sitting.title.clone(),
        language: options.language,
        opens_ms: sitting.opens,
        closes_ms: sitting.closes,
        instructions,
    })
}

async fn addresses(everywhere: Option<String>, client: &Client) -> Result<Addresses, Failure> {
    if let Some(address) = everywhere {
        return Addresses::everywhere(address).map_err(failure);
    }
    let nodes = client.call(ListNodes {}).await?;
    Ok(Addresses::of_nodes(nodes))
}

/// Adds what to do about it on the command line.
fn failure(error: CardsError) -> Failure {
    let advised = |(line, missing): (u64, Missing)| {
        let (column, advice) = match missing {
            Missing::AccessCode => ("access_code", "name the file that `roster import --codes` wrote"),
            Missing::Address(_) => ("district", "say it with --address"),
        };
        InputError {
            line,
            column: column.to_owned(),
            problem: format!("{missing}; {advice}"),
        }
    };
    let message = error.to_string();
    match error {
        CardsError::Incomplete(lines) => Failure::Input {
            message,
            errors: lines.into_iter().map(advised).collect(),
        },
        CardsError::Nobody(_) => Failure::Usage(format!(
            "{message}: check its districts and its batch with `parikshactl sitting list`"
        )),
        CardsError::NotHttps => Failure::Usage(message),
    }
}

/// Hands the job to the program that makes the cards. What it says of itself, and its progress, goes to stderr.
fn typeset(options: &CardsOptions, job: &Job) -> Result<CardsMade, Failure> {
    let mut command = Command::new(program());
    command.arg("--out").arg(&options.out);
    if let Some(per_file) = options.per_file {
        command.arg("--per-file").arg(per_file.to_string());
    }
    for font in &options.fonts {
        command.arg("--font").arg(font);
    }
    command.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().map_err(|error| cannot_start(&error))?;
    let handed = hand_over(job, child.stdin.take());
    let answer = answer(child)?;
    handed.map_err(|error| Failure::Other(format!("{PROGRAM} did not take the cards: {error}")))?;
    Ok(answer)
}

fn hand_over(job: &Job, pipe: Option<ChildStdin>) -> io::Result<()> {
    let pipe = pipe.ok_or_else(|| io::Error::other("it has no input"))?;
    let mut pipe = BufWriter::new(pipe);
    job.write(&mut pipe)?;
    pipe.flush()
}

fn answer(child: Child) -> Result<CardsMade, Failure> {
    let done = child.wait_with_output().map_err(|error| cannot_start(&error))?;
    if !done.status.success() {
        return Err(Failure::Other(format!(
            "{PROGRAM} made no cards ({}); it says above why",
            done.status
        )));
    }
    serde_json::from_slice(&done.stdout).map_err(|error| {
        Failure::Other(format!(
            "the answer of {PROGRAM} cannot be read: {error}; are both of one version?"
        ))
    })
}

/// Beside this program where it is there, else wherever the system finds it.
fn program() -> PathBuf {
    let beside = env::current_exe().ok().map(|path| path.with_file_name(PROGRAM));
    let beside = beside.filter(|path| path.is_file());
    beside.unwrap_or_else(|| Path::new(PROGRAM).to_owned())
}

fn cannot_start(error: &io::Error) -> Failure {
    Failure::Other(format!(
        "{PROGRAM} cannot be run ({error}); it is part of this system: install it beside parikshactl"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_card_lacks_is_listed_by_line_with_the_flag_that_gives_it() {
        let lines = vec![(2, Missing::AccessCode), (3, Missing::Address("Nashik".into()))];
        let Failure::Input { errors, .. } = failure(CardsError::Incomplete(lines)) else {
            panic!("it should have errors")
        };
        assert_eq!((errors[0].line, errors[0].column.as_str()), (2, "access_code"));
        assert!(errors[1].problem.contains("--address"), "{}", errors[1].problem);
        assert!(matches!(failure(CardsError::Nobody(3)), Failure::Usage(_)));
    }
}
