//! `pariksha-cards` reads admit cards from standard input, writes PDF files, and reports them as JSON on standard
//! output. `parikshactl candidate cards` runs it. It makes no network requests, and reads no files other than fonts and
//! photos.

use std::{io, path::PathBuf, process::ExitCode};

use card_format::CardReader;
use cards::{
    fonts::Fonts,
    making::Making,
    output::Output,
    press::{CARDS_PER_DOCUMENT_MAX, Press},
};
use clap::Parser;

/// Makes admit cards as PDF from what `parikshactl candidate cards` hands to it.
#[derive(Debug, Parser)]
#[command(name = "pariksha-cards", version)]
struct Arguments {
    /// The PDF to write; several become cards-001.pdf and so on. A new folder, if by exam centre or person
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Cards in one file
    #[arg(long, default_value = "200", value_parser = clap::value_parser!(u16).range(1..=CARDS_PER_DOCUMENT_MAX as i64))]
    per_file: u16,
    /// A font to use before those that are installed; may be given several times
    #[arg(long = "font", value_name = "FILE")]
    fonts: Vec<PathBuf>,
    /// The folder with the photos that the cards name; a card without one gets an empty frame
    #[arg(long, value_name = "FOLDER")]
    photos: Option<PathBuf>,
}

fn main() -> ExitCode {
    match run(&Arguments::parse()) {
        Ok(made) => {
            println!("{made}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("pariksha-cards: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &Arguments) -> Result<String, Box<dyn std::error::Error>> {
    let reader = CardReader::new(io::stdin().lock())?;
    let making = Making {
        press: &Press::new(Fonts::load(&arguments.fonts)?),
        output: Output::new(&arguments.out, reader.heading().filing)?,
        photos: arguments.photos.as_deref(),
        per_file: arguments.per_file.into(),
    };
    Ok(serde_json::to_string(&making.run(reader)?)?)
}
