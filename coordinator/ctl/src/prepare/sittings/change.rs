//! `parikshactl sitting change` and `sitting notice`. Both show their preview first.

use ops_api::{
    Decided, Operation,
    exam_day::amendments::{
        AmendmentPreview, Change, ChangeRequest, ChangeSitting, GetSitting, ListCodes, PreviewChange,
    },
    prepare::sittings::ListSittings,
};
use protocol::ids::{ItemNo, SittingId};

use super::{venues::VenueOptions, view};
use crate::{
    access::approver::Approver, client::Client, failure::Failure, output::Output, prepare::release::summary,
    times,
};

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("change").required(true))]
pub(crate) struct ChangeOptions {
    /// Its number, as `sitting list` shows it
    sitting: SittingId,
    /// The new opening, before it has opened: 11:00 (that day), +30m (after the planned one), or 2027-01-31T11:00
    #[arg(long = "move", group = "change", value_name = "TIME", value_parser = times::moment)]
    move_to: Option<times::Moment>,
    /// Total delay of the end, e.g. 2h, so that those who begin late get the full time. Before the opening, it also
    /// opens later
    #[arg(long, group = "change", value_name = "DELAY", value_parser = times::seconds)]
    start_late: Option<u32>,
    /// The total extra time for each attempt, e.g. 15m
    #[arg(long, group = "change", value_name = "LENGTH", value_parser = times::seconds)]
    more_time: Option<u32>,
    /// Whoever has not begun sits this paper, e.g. 2v1
    #[arg(long, group = "change")]
    paper: Option<String>,
    /// Cancels it for good; all answers are kept
    #[arg(long, group = "change", requires = "reason")]
    cancel: bool,
    /// Only these districts: latur,beed
    #[arg(long, alias = "district", value_delimiter = ',')]
    districts: Vec<String>,
    #[command(flatten)]
    venues: VenueOptions,
    /// Why, as candidates are told
    #[arg(long)]
    reason: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, clap::Args)]
pub(crate) struct NoticeOptions {
    /// Its number, as `sitting list` shows it
    sitting: SittingId,
    /// The message. Name options by their words: each candidate has them in another order
    text: String,
    /// The question's number in the paper; a text that begins "Question 14:" needs none. Each candidate sees their own number
    #[arg(long)]
    question: Option<ItemNo>,
    /// The message for pages in Marathi
    #[arg(long, value_name = "TEXT")]
    mr: Option<String>,
    /// The message for pages in Hindi
    #[arg(long, value_name = "TEXT")]
    hi: Option<String>,
    /// The message for pages in Urdu
    #[arg(long, value_name = "TEXT")]
    ur: Option<String>,
    /// Only these districts: latur,beed
    #[arg(long, alias = "district", value_delimiter = ',')]
    districts: Vec<String>,
    #[command(flatten)]
    venues: VenueOptions,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, clap::Args)]
pub(super) struct Confirmation {
    /// Only show what it would do
    #[arg(long)]
    dry_run: bool,
    /// Do not ask after the preview
    #[arg(long)]
    yes: bool,
}

pub(super) async fn change(options: ChangeOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let sitting = options.sitting;
    let change = if let Some(moment) = options.move_to {
        Change::Move {
            opens: new_opening(moment, &options, client).await?,
        }
    } else if let Some(seconds) = options.start_late {
        Change::StartLate { seconds }
    } else if let Some(seconds) = options.more_time {
        Change::MoreTime { seconds }
    } else {
        options
            .paper
            .map_or(Change::Cancel, |paper| Change::Paper { paper })
    };
    let body = ChangeRequest {
        change,
        districts: options.districts,
        venues: options.venues.names()?,
        reason: options.reason.unwrap_or_default(),
    };
    options.confirmation.change(sitting, body, client, output).await
}

pub(super) async fn notice(options: NoticeOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (sitting, mut question) = (options.sitting, options.question);
    // Move a leading "Question 14:" from the text into `question`. Questions are shuffled, so a number in the text
    // would be wrong for nearly every candidate.
    let mut without_number = |text: String| match split_question(&text) {
        Some((item, _)) if *question.get_or_insert(item) != item => Err(Failure::Usage(
            "the notice names two different questions; send one for each".into(),
        )),
        Some((_, rest)) => Ok(rest.to_owned()),
        None => Ok(text),
    };
    let text = without_number(options.text)?;
    let given = [("hi", options.hi), ("mr", options.mr), ("ur", options.ur)]
        .into_iter()
        .filter_map(|(language, text)| Some((language, text?)));
    let translations = given
        .map(|(language, text)| Ok((language.to_owned(), without_number(text)?)))
        .collect::<Result<_, Failure>>()?;
    let body = ChangeRequest {
        change: Change::Notice {
            question,
            text,
            translations,
        },
        districts: options.districts,
        venues: options.venues.names()?,
        reason: String::new(),
    };
    options.confirmation.change(sitting, body, client, output).await
}

impl Confirmation {
    async fn change(
        &self,
        sitting: SittingId,
        body: ChangeRequest,
        client: &Client,
        output: &Output,
    ) -> Result<(), Failure> {
        let preview = PreviewChange {
            sitting,
            body: body.clone(),
        };
        self.run(preview, ChangeSitting { sitting, body }, client, output)
            .await
    }

    /// Shows `preview`, asks for confirmation, and sends `request`.
    pub(super) async fn run(
        &self,
        preview: impl Operation<Output = AmendmentPreview>,
        request: impl Operation<Output = Decided>,
        client: &Client,
        output: &Output,
    ) -> Result<(), Failure> {
        let approver = Approver::new(client, output).dry_run(self.dry_run).yes(self.yes);
        let Some(preview) = approver.review(preview, "Ask for this?").await? else {
            return Ok(());
        };
        let decided = approver.approve(request).await?;
        output.show(&decided, summary)?;
        if decided.done {
            next_steps(&preview, client, output).await;
        }
        Ok(())
    }
}

/// After the final approval, prints the resit's number, or the codes by which offline sites are told of the change by
/// telephone. Failures are ignored, because the change is already in force.
pub(crate) async fn next_steps(preview: &AmendmentPreview, client: &Client, output: &Output) {
    let sitting = preview.sitting;
    if preview.named.is_empty() {
        let cut_off = Some(true);
        let mut codes = client
            .call(ListCodes { sitting, cut_off })
            .await
            .unwrap_or_default();
        codes.retain(|code| {
            let mut changed = preview.places().map(|row| &row.terms);
            changed.any(|terms| {
                terms.district == code.district && (terms.venue.is_none() || terms.venue == code.venue)
            })
        });
        if !codes.is_empty() {
            output.note(&format!(
                "Read each the codes that it has not had. No code carries a notice or a move:\n{}",
                view::codes(&codes)
            ));
        }
    } else if let Some(resit) = client
        .call(ListSittings { recent: false })
        .await
        .unwrap_or_default()
        .iter()
        .rfind(|row| row.resit_of == Some(sitting))
    {
        output.note(&format!("the resit is sitting {}", resit.id));
    }
}

/// Resolves the value of `--move`. A time of day refers to the day on which the sitting now opens in the chosen
/// districts. `+30m` counts from the original plan, so that repeating the command does not move the sitting further.
async fn new_opening(
    moment: times::Moment,
    options: &ChangeOptions,
    client: &Client,
) -> Result<i64, Failure> {
    let detail = client
        .call(GetSitting {
            sitting: options.sitting,
        })
        .await?;
    let zone = client.zone().await?;
    let mut all = detail.districts.iter().map(|row| &row.terms);
    let mut days = all
        .clone()
        .chain(detail.venues.iter().map(|row| &row.terms))
        .map(|terms| moment.resolve_ms(&zone, terms.opens).ok());
    let first = days.next();
    if !options.venues.names()?.is_empty()
        && matches!(moment, times::Moment::OfDay(_))
        && days.any(|day| Some(day) != first)
    {
        return Err(Failure::Usage(
            "the sitting opens on different days; give the time with its date".into(),
        ));
    }
    let named = all.clone().find(|terms| {
        options
            .districts
            .iter()
            .any(|name| name.to_lowercase() == terms.district.to_lowercase())
    });
    let differ = all.clone().any(|terms| terms.opens != detail.sitting.opens);
    if differ && named.is_none() && !options.districts.is_empty() && matches!(moment, times::Moment::OfDay(_))
    {
        return Err(Failure::Usage(
            "the districts open at different times; give them by their names, or the time with its date"
                .into(),
        ));
    }
    let from_ms = named
        .or_else(|| all.find(|terms| terms.cancelled.is_none()))
        .map_or(detail.sitting.opens, |terms| match moment {
            times::Moment::After(_) => terms.opens - terms.moved_ms,
            times::Moment::Now | times::Moment::OfDay(_) | times::Moment::Local(_) | times::Moment::At(_) => {
                terms.opens
            }
        });
    moment.resolve_ms(&zone, from_ms)
}

/// Splits `Question 14: read 50` into the number and the rest.
fn split_question(text: &str) -> Option<(ItemNo, &str)> {
    let (head, rest) = text.split_once(':')?;
    let head = head.trim().to_lowercase();
    let number = ["question", "q.", "q", "प्रश्न", "سوال"]
        .iter()
        .find_map(|word| head.strip_prefix(word))?;
    Some((import::digits::plain(number.trim()).parse().ok()?, rest.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leading_question_number_is_taken_out_of_a_notice() {
        for text in [
            "Question 14: read 50",
            "Q14:read 50",
            "q. 14 : read 50",
            "प्रश्न १४: read 50",
        ] {
            assert_eq!(split_question(text), Some((ItemNo(14), "read 50")), "{text}");
        }
        assert_eq!(split_question("Quiet please: 14 minutes are left"), None);
    }
}
