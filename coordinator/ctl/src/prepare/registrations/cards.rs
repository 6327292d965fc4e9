//! `parikshactl candidate cards` makes admit cards as PDF. [`export::cards`] decides their content, and the program
//! `pariksha-cards` typesets them. The cards are fetched a few hundred at a time and sent to it through a pipe, so that
//! access codes appear on no command line and in no temporary file.

mod photos;
mod report;
mod typesetter;

use std::path::PathBuf;

use export::cards::{Addresses, CardRun, CardsError, Codes, venue_files};
use ops_api::{
    machines::members::ListNodes,
    prepare::{
        cards::{CARDS_READ_MAX, CardSelection, VenueCards},
        sittings::ListSittings,
    },
};
use papers::cards::{Filing, Heading, Language};
use protocol::ids::SittingId;

use self::{
    photos::Photos,
    typesetter::{Typeset, Typesetter},
};
use super::input;
use crate::{
    client::Client,
    failure::Failure,
    files,
    output::Output,
    prepare::{board, import_flags::ColumnFlags},
};

/// What the command line asked for.
#[derive(Debug, clap::Args)]
pub(crate) struct CardsOptions {
    /// The files of access codes that `candidate import --codes` wrote
    #[arg(value_name = "CODES.csv", required_unless_present = "codes")]
    files: Vec<PathBuf>,
    /// A file of access codes; may be given several times
    #[arg(long, value_name = "CODES.csv")]
    codes: Vec<PathBuf>,
    /// The exam whose candidates get cards; may be given several times, and somebody in several gets one card
    #[arg(
        long = "exam",
        value_name = "EXAM",
        required_unless_present = "sitting",
        conflicts_with = "sitting"
    )]
    exams: Vec<String>,
    /// Instead of exams: the number of one sitting, such as a resit
    #[arg(long)]
    sitting: Option<SittingId>,
    /// Only those who sit in this district
    #[arg(long)]
    district: Option<String>,
    /// Only those who sit in the exam centre of this name
    #[arg(long)]
    venue: Option<String>,
    /// Only the cards that are out of date, and those that were never made
    #[arg(long)]
    outdated: bool,
    /// One PDF for each person, named by their application number, or else by their candidate number
    #[arg(long, conflicts_with = "per_file")]
    each: bool,
    #[command(flatten)]
    columns: ColumnFlags,
    /// A new folder, with one PDF per exam centre or person. With --sitting, or if it ends in .pdf: a new file; several
    /// become cards-001.pdf and so on. Only you can read them
    #[arg(long, value_name = "PATH")]
    out: PathBuf,
    /// A folder of JPEG, PNG or WebP photos, each named by candidate or application number, such as 200001.jpg. Whoever has none gets a
    /// frame to paste one in
    #[arg(long, value_name = "FOLDER")]
    photos: Option<PathBuf>,
    /// en, mr or hi
    #[arg(long, default_value = "en")]
    language: Language,
    /// Where candidates sign in [default: an exam server of their district]
    #[arg(long, value_name = "URL")]
    address: Option<String>,
    /// A text file that replaces the cards' instructions: up to 10 lines of 250 characters
    #[arg(long, value_name = "FILE")]
    instructions: Option<PathBuf>,
    /// A font to use before those that are installed; may be given several times
    #[arg(long = "font", value_name = "FILE")]
    fonts: Vec<PathBuf>,
    /// Cards in one PDF, up to 1000 [default: 200]
    #[arg(long, value_name = "CARDS")]
    per_file: Option<u16>,
}

impl CardsOptions {
    fn filing(&self) -> Filing {
        let names_a_file = self
            .out
            .extension()
            .is_some_and(|ending| ending.eq_ignore_ascii_case("pdf"));
        match (self.each, self.sitting.is_some() || names_a_file) {
            (true, _) => Filing::Each,
            (false, true) => Filing::Series,
            (false, false) => Filing::Groups,
        }
    }

    fn is_narrowed(&self) -> bool {
        self.district.is_some() || self.venue.is_some() || self.outdated
    }
}

impl From<CardsError> for Failure {
    fn from(error: CardsError) -> Self {
        match error {
            CardsError::NoVenueAddress(_) => Self::Input {
                message: error.to_string(),
                errors: Vec::new(),
            },
            CardsError::NoAddress(_) => Self::Input {
                message: "not everybody can have a card; none were made".to_owned(),
                errors: vec![ops_api::InputError {
                    line: 0,
                    column: "district".to_owned(),
                    problem: format!("{error}; say it with --address"),
                }],
            },
            CardsError::NotHttps => Self::Usage(error.to_string()),
        }
    }
}

pub(super) async fn run(options: CardsOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    if let Some(sitting) = options.sitting
        && client
            .call(ListSittings { recent: false })
            .await?
            .iter()
            .all(|row| row.id != sitting.0)
    {
        return Err(Failure::Usage(format!(
            "there is no sitting {sitting}; `parikshactl sitting list` shows them"
        )));
    }
    let heading = Heading::new(options.language, instructions(&options)?, options.filing());
    let mut photos = options.photos.as_deref().map(Photos::list).transpose()?;
    let codes = codes(&options)?;
    let people_in_files = codes.people();
    let addresses = match options.address.clone() {
        Some(address) => Addresses::everywhere(address)?,
        None => Addresses::of_nodes(client.call(ListNodes {}).await?),
    };
    let selection = CardSelection {
        exams: options.exams.clone(),
        sitting: options.sitting,
        district: options.district.clone(),
        venue: options.venue.clone(),
        outdated: options.outdated,
    };
    let (mut run, venues) = CardRun::start::<_, Failure>(client, selection, codes, addresses).await?;
    board::warn(&run.tally().warnings, client, output).await;
    let typeset = typeset(
        &options,
        &heading,
        (&mut run, venues),
        photos.as_mut(),
        client,
        output,
    )
    .await?;
    if run.tally().cards == 0
        && let Some(failure) = report::nobody(&options, run.tally(), people_in_files)
    {
        return Err(failure);
    }
    run.forget(&typeset.refused.iter().map(|(number, _)| *number).collect());
    if let Err(failure) = run.note::<Failure>(client).await {
        output.warn(&format!("the cards are in {}, but the main server has not noted all of them, so --outdated would make them again", options.out.display()));
        return Err(failure);
    }
    report::show(&options, run.tally(), &typeset, photos.as_ref(), output)
}

async fn typeset(
    options: &CardsOptions,
    heading: &Heading,
    (run, venues): (&mut CardRun, Vec<VenueCards>),
    mut photos: Option<&mut Photos>,
    client: &Client,
    output: &Output,
) -> Result<Typeset, Failure> {
    let names = venue_files(&venues);
    let mut groups: Vec<_> = names
        .into_iter()
        .zip(venues.into_iter().map(|venue| venue.candidates))
        .collect();
    if heading.filing == Filing::Each {
        // Sort by candidate number, because the centre stores candidates in that order.
        let mut all: Vec<_> = groups.into_iter().flat_map(|(_, people)| people).collect();
        all.sort_unstable();
        groups = vec![(String::new(), all)];
    }
    let bar = output.bar(
        Some(groups.iter().map(|(_, people)| people.len() as u64).sum()),
        "making cards",
    );
    // Start the typesetter only at the first card, so that a run without cards leaves no folder.
    let mut started = None;
    for (venue_file, people) in &groups {
        for some in people.chunks(CARDS_READ_MAX) {
            for mut ready in run.cards::<Failure>(client, some).await? {
                if let Some(photos) = &mut photos {
                    photos.attach(&mut ready);
                }
                let file = match heading.filing {
                    Filing::Each => ready.file_name,
                    Filing::Groups => venue_file.clone(),
                    Filing::Series => String::new(),
                };
                let typesetter = started
                    .take()
                    .map_or_else(|| Typesetter::start(options, heading), Ok)?;
                started.insert(typesetter).card(file, ready.card)?;
                bar.inc(1);
            }
        }
    }
    let typeset = started.map(Typesetter::finish).transpose()?;
    bar.finish_and_clear();
    Ok(typeset.unwrap_or_default())
}

fn codes(options: &CardsOptions) -> Result<Codes, Failure> {
    let mut codes = Codes::default();
    for path in options.files.iter().chain(&options.codes) {
        let added = codes.add(&input::read(path)?, &options.columns.mapping());
        added.map_err(|errors| Failure::Input {
            message: format!("{} has errors; no cards were made", path.display()),
            errors,
        })?;
    }
    Ok(codes)
}

fn instructions(options: &CardsOptions) -> Result<Vec<String>, Failure> {
    let Some(path) = &options.instructions else {
        return Ok(Vec::new());
    };
    let text = String::from_utf8(files::read_input(path)?);
    let text = text.map_err(|_| Failure::Usage(format!("{} is not UTF-8 text", path.display())))?;
    let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    Ok(lines.filter(|line| !line.is_empty()).map(str::to_owned).collect())
}
