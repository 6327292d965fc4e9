//! The arguments of `parikshactl round`.

use std::path::PathBuf;

use clap::{Args, Subcommand, builder::BoolishValueParser};
use ops_api::programmes::planning::NewSlot;

use crate::{
    prepare::{import_flags::PaperFlags, papers::test_banks::KeptKey},
    programmes::{marks, progress},
};

#[derive(Debug, Subcommand)]
pub(crate) enum RoundCommand {
    /// Plans the next round, which gives each trainer's batch a test
    ///
    /// Whatever you leave out comes from the last round, so the next one needs only --day. The first also needs --file or --bank.
    ///
    /// A batch takes the slot that its name contains, or else any, on the first day on which its trainer has that slot free.
    /// The same command again makes no second round.
    Plan(Box<PlanOptions>),
    /// Lists a programme's rounds, the newest first
    List(progress::ListOptions),
    /// Shows who is expected, sitting, done and absent, and what needs somebody
    Show(progress::ShowOptions),
    /// Lists each person's number, access code, address and link, group by group
    Slips(progress::SlipsOptions),
    /// Prints a link that signs one person in to their test of this round alone, for some minutes
    Link(progress::LinkOptions),
    /// Gives the tests that have not opened other days or times
    Move {
        #[command(flatten)]
        which: Which,
        /// Only in these districts
        #[arg(long = "district", value_name = "NAME", value_delimiter = ',')]
        districts: Vec<String>,
        #[command(flatten)]
        when: When,
        #[command(flatten)]
        confirming: Confirming,
    },
    /// Cancels the tests that have not opened
    ///
    /// If none had opened, the next round that you plan takes this one's number.
    Cancel {
        #[command(flatten)]
        which: Which,
        #[command(flatten)]
        confirming: Confirming,
    },
    /// Holds a round again for its absentees, or for those below a mark
    ///
    /// Whatever you leave out comes from the round. People whose marks are still awaited are named and left out.
    Repeat(Box<RepeatOptions>),
    /// Writes each person's marks in some rounds to a file
    Marks(marks::MarksOptions),
    /// Shows how a round's questions were answered
    Questions(marks::QuestionsOptions),
}

#[derive(Debug, Args)]
pub(crate) struct Which {
    /// The programme's short name
    pub(super) programme: String,
    /// The round's number, such as 2, or 2.1 for a repeat
    pub(super) round: String,
}

#[derive(Debug, Args)]
pub(crate) struct When {
    /// The days, such as 2027-01-31; after a round of several days, the first is enough
    #[arg(long = "day", value_name = "DAY", value_delimiter = ',')]
    pub(super) days: Vec<String>,
    /// A slot and its time: Morning=09:00, or without a day Morning=now or Morning=+30m; repeat it for several
    #[arg(long = "slot", value_name = "NAME=TIME", value_parser = slot)]
    pub(super) slots: Vec<NewSlot>,
}

#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct Confirming {
    /// Only show what would happen
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Do not ask
    #[arg(long)]
    pub(super) yes: bool,
}

#[derive(Debug, Args)]
pub(crate) struct PlanOptions {
    /// The programme's short name
    pub(super) programme: String,
    #[command(flatten)]
    pub(super) round: RoundOptions,
    /// The file of questions, a folder, or the files of one paper
    #[arg(long, value_name = "FILE", num_args = 1.., conflicts_with_all = ["bank", "same_as"])]
    pub(super) file: Vec<PathBuf>,
    #[command(flatten)]
    pub(super) flags: PaperFlags,
    /// The key to keep if you corrected one in an earlier round and the file has another
    #[arg(long, value_name = "WHICH", requires_all = ["file", "blueprint"])]
    pub(super) keep_key: Option<KeptKey>,
    /// Keep a file that is drawn from as a bank of its own, although it resembles one
    #[arg(long, requires_all = ["file", "blueprint"])]
    pub(super) new_bank: bool,
    #[command(flatten)]
    pub(super) confirming: Confirming,
}

#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("whom").required(true).multiple(true))]
pub(crate) struct RepeatOptions {
    #[command(flatten)]
    pub(super) which: Which,
    /// For those who have sat neither the round nor a repeat of it
    #[arg(long, group = "whom")]
    pub(super) absent: bool,
    /// For those whose best marks are below this percentage
    #[arg(long, value_name = "PERCENT", group = "whom")]
    pub(super) below: Option<u8>,
    #[command(flatten)]
    pub(super) round: RoundOptions,
    #[command(flatten)]
    pub(super) confirming: Confirming,
}

#[derive(Debug, Args)]
pub(crate) struct RoundOptions {
    #[command(flatten)]
    pub(super) when: When,
    /// The title that candidates see [default: from the last round's, or the programme's]
    #[arg(long)]
    pub(super) title: Option<String>,
    /// The papers of a bank, from the last column of `paper banks`, e.g. 1v1
    #[arg(long, value_name = "PAPER", value_delimiter = ',', conflicts_with = "same_as")]
    pub(super) bank: Vec<String>,
    /// Take the questions of this round, with your key corrections
    #[arg(long, value_name = "ROUND")]
    pub(super) same_as: Option<String>,
    /// Draw a paper for each slot, as in `paper draw` [default: all questions]
    #[arg(long, value_name = "FILE")]
    pub(super) blueprint: Option<PathBuf>,
    /// Let the draw take used questions, if the others are too few
    #[arg(long, requires = "blueprint")]
    pub(super) reuse: bool,
    /// How many minutes an attempt lasts [default: as in the last round, or 60]
    #[arg(long)]
    pub(super) minutes: Option<u16>,
    /// How many minutes late somebody may begin and get the full time [default: as in the last round, or 15]
    #[arg(long, value_name = "MINUTES")]
    pub(super) grace: Option<u16>,
    /// Needs no invigilator: each person sits it when and where they like, and sees their total at once [default: as in the last round, or no]
    #[arg(long, value_name = "yes|no", num_args = 0..=1, require_equals = true, default_missing_value = "yes", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
    pub(super) unsupervised: Option<bool>,
    /// For how many days it is open if it is unsupervised, at most 14 [default: as in the last round, or 7]
    #[arg(long, value_name = "DAYS", conflicts_with = "grace")]
    pub(super) open_days: Option<u16>,
    /// Only for these districts
    #[arg(long = "district", value_name = "NAME", value_delimiter = ',')]
    pub(super) districts: Vec<String>,
    /// Only for this trainer's batches; repeat it for several
    #[arg(long = "trainer", value_name = "NAME")]
    pub(super) trainers: Vec<String>,
    /// Only for batches with this name; repeat it for several
    #[arg(long = "batch", value_name = "NAME")]
    pub(super) batches: Vec<String>,
    /// For the whole list, although the last round was for a part of it
    #[arg(long, conflicts_with_all = ["districts", "trainers", "batches"])]
    pub(super) everybody: bool,
}

fn slot(text: &str) -> Result<NewSlot, String> {
    let (name, time) = text
        .rsplit_once('=')
        .ok_or("write a name and a time, such as Morning=09:00")?;
    Ok(NewSlot {
        name: name.into(),
        time: time.into(),
    })
}
