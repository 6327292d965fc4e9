//! The arguments of `parikshactl objection`.

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::publish::objections::{KeyRemedy, QuestionAnswer};
use protocol::{hash::Hash, ids::CandidateId, language::Language};

#[derive(Debug, Subcommand)]
pub(crate) enum ObjectionCommand {
    /// Lists the questions of a provisional key that were objected to, the most frequent first; or the objections to a result
    List {
        #[command(flatten)]
        round: Round,
        /// Each objection with who made it, also for a provisional key; 100 at a time
        #[arg(long)]
        by_candidate: bool,
        /// Only those who say that their own answer sheet is wrong or missing; answer each with `objection answer --candidate`
        #[arg(long)]
        personal: bool,
        /// Skip this many rows
        #[arg(long, value_name = "ROWS")]
        skip: Option<u32>,
    },
    /// Shows a question with its analysis and objections, or one candidate's objections
    ///
    /// Objections with evidence come first. Each line of a candidate's text begins with a bar. Control characters and marks of direction
    /// are printed as spaces, and are escaped in JSON.
    Show(ShowOptions),
    /// Answers all objections to a question, or a candidate's objections to their own sheet or result; repeat it to change the answer
    ///
    /// An answer changes no result. `objection correct` makes one key correction of the accepted ones.
    ///
    /// Candidates read the answer when the next publication goes live.
    Answer(AnswerOptions),
    /// Saves the file that a candidate attached; it comes from a stranger, and is never printed
    Evidence(EvidenceOptions),
    /// Corrects a paper's key by the accepted answers, as `paper key correct` does; takes two officers
    Correct(CorrectOptions),
}

/// The publication that was objected to.
#[derive(Debug, clap::Args)]
pub(crate) struct Round {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// The publication that was objected to, as `portal schedule EXAM` shows it
    #[arg(value_name = "PUBLICATION")]
    pub(super) number: u32,
}

/// Exactly one of these is given.
#[derive(Debug, clap::Args)]
#[group(required = true, multiple = false)]
pub(crate) struct Subject {
    /// A question as `objection list` shows it, such as 1v1:17
    #[arg(long, value_name = "PAPER:QUESTION", value_parser = question)]
    pub(super) question: Option<Question>,
    /// A candidate's number
    #[arg(long)]
    pub(super) candidate: Option<CandidateId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Question {
    pub(super) paper: String,
    pub(super) item: u16,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ShowOptions {
    #[command(flatten)]
    pub(super) round: Round,
    #[command(flatten)]
    pub(super) subject: Subject,
    /// Only the objections from this medium, such as ur or Urdu
    #[arg(long, value_parser = medium, conflicts_with = "candidate")]
    pub(super) medium: Option<String>,
    /// Skip this many objections; 100 are shown at a time
    #[arg(long, value_name = "ROWS")]
    pub(super) skip: Option<u32>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct AnswerOptions {
    #[command(flatten)]
    pub(super) round: Round,
    #[command(flatten)]
    pub(super) subject: Subject,
    /// The answer for objectors. Options were shuffled, so name them by their words
    #[arg(long)]
    pub(super) text: String,
    #[command(flatten)]
    pub(super) verdict: Verdict,
    #[command(flatten)]
    remedy: Remedy,
    /// The change is only for these mediums, such as ur,kn
    #[arg(long = "medium", value_name = "MEDIUM", value_parser = medium, value_delimiter = ',', conflicts_with_all = ["candidate", "reject"])]
    mediums: Vec<String>,
}

#[derive(Debug, clap::Args)]
#[command(group(clap::ArgGroup::new("decision").args(["reject", "accept", "key", "also", "drop", "spread", "bonus", "attempted"]).required(true)))]
pub(crate) struct Verdict {
    /// The key or the result stands
    #[arg(long)]
    reject: bool,
    /// The candidate is right about their sheet or result; correct that with two officers
    #[arg(long, conflicts_with = "question")]
    pub(super) accept: bool,
}

#[derive(Debug, clap::Args)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a flag, and clap allows only one"
)]
struct Remedy {
    /// This is right instead: an option's letter from `objection show`, or a value as in the column `key` of a key correction
    #[arg(long, allow_negative_numbers = true, conflicts_with = "candidate")]
    key: Option<String>,
    /// This is right too
    #[arg(
        long,
        value_name = "KEY",
        allow_negative_numbers = true,
        conflicts_with = "candidate"
    )]
    also: Option<String>,
    /// The question counts for nobody
    #[arg(long, conflicts_with = "candidate")]
    drop: bool,
    /// The question counts for nobody, and its marks are spread over the rest of its section
    #[arg(long, conflicts_with = "candidate")]
    spread: bool,
    /// Everybody gets the question's marks
    #[arg(long, conflicts_with = "candidate")]
    bonus: bool,
    /// Only those who answered the question get its marks
    #[arg(long, conflicts_with = "candidate")]
    attempted: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct EvidenceOptions {
    #[command(flatten)]
    pub(super) round: Round,
    /// The file's id, as `objection show` has it
    pub(super) id: Hash,
    /// A new file, or a folder in which it is named by its id and its kind
    #[arg(long, value_name = "FILE|DIR", default_value = ".")]
    pub(super) out: PathBuf,
    /// Take it from the USB drive that `pariksha-portal export` wrote, and not from the portal
    #[arg(long, value_name = "DIR")]
    pub(super) from: Option<PathBuf>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct CorrectOptions {
    #[command(flatten)]
    pub(super) round: Round,
    /// The paper's version, e.g. 1v1
    pub(super) paper: String,
    /// Only write the key correction to this new file, to add your own rows for `paper key correct`
    #[arg(long, value_name = "FILE.csv", conflicts_with_all = ["dry_run", "yes"])]
    pub(super) out: Option<PathBuf>,
    /// Show what would change, and change nothing
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Do not ask
    #[arg(long)]
    pub(super) yes: bool,
}

impl AnswerOptions {
    pub(super) fn for_question(&self) -> QuestionAnswer {
        let remedy = &self.remedy;
        let given = [
            remedy.key.clone().map(KeyRemedy::Key),
            remedy.also.clone().map(KeyRemedy::Also),
            remedy.drop.then_some(KeyRemedy::Drop),
            remedy.bonus.then_some(KeyRemedy::Bonus),
            remedy.spread.then_some(KeyRemedy::Spread),
            remedy.attempted.then_some(KeyRemedy::Attempted),
        ];
        QuestionAnswer {
            text: self.text.clone(),
            remedy: given.into_iter().flatten().next(),
            mediums: self.mediums.clone(),
        }
    }
}

fn question(text: &str) -> Result<Question, &'static str> {
    let parts = text.split_once(':').filter(|(paper, _)| !paper.is_empty());
    let parsed = parts.and_then(|(paper, item)| Some((paper.to_lowercase(), item.parse().ok()?)));
    let (paper, item) = parsed.ok_or("write the paper and the question's number in it, such as 1v1:17")?;
    Ok(Question { paper, item })
}

/// Parses a medium. An unknown name is passed to the centre unchanged, because a paper may have a language that this
/// program does not know.
fn medium(text: &str) -> Result<String, &'static str> {
    if text.trim().is_empty() {
        return Err("write a language's code or name, such as ur or Urdu");
    }
    Ok(Language::named(text)
        .map_or(text.trim(), |known| known.code)
        .to_owned())
}
