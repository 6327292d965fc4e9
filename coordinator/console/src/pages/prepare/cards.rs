//! Admit cards as a page to print. [`export::cards`] has the rules. The centre stores no access codes, so the officer
//! uploads the files of codes that the imports produced.

use std::collections::{BTreeMap, BTreeSet};

use base64::{Engine, engine::general_purpose::STANDARD};
use export::cards::{Addresses, CardRun, Codes, LeftOut, ReadyCard, Tally};
use import::mapping::ColumnMapping;
use ops_api::{
    InputError, SittingRow,
    machines::members::ListNodes,
    prepare::{
        board::GetBoard,
        cards::{CardSelection, PlanCards, VenueCards},
        exams::{ExamAction, ExamRow, ExamStep, ListExams},
    },
};
use papers::cards::{CardText, Language, qr, words};
use protocol::ids::CandidateId;

use super::exams;
use crate::{form::unreadable, prelude::*};

/// The maximum number of cards in one print job. It is more than the largest venue needs, and few enough for a browser
/// to lay out and print.
const CARDS_AT_ONCE: usize = 2_000;
/// The maximum number of candidates who are named for each reason for getting no card.
const NAMED_MAX: usize = 200;

#[derive(Template)]
#[template(path = "prepare/cards/page.html")]
struct Choose<'a> {
    cx: &'a Context,
    /// The exam, or `None` if the cards are for a resit.
    exam: Option<ExamRow>,
    /// The other exams whose admit cards can be printed now.
    others: Vec<ExamRow>,
    /// The exam's venues by district.
    districts: Vec<&'a [VenueCards]>,
    /// The coming sittings that have cards of their own.
    sittings: Vec<SittingRow>,
    /// A text that names the board's contact details that are still missing, if any are.
    board_lacks: Option<String>,
}

#[derive(Template)]
#[template(path = "prepare/cards/sheets.html")]
struct Sheets {
    /// The name of the exam that the page links back to.
    back_to: String,
    language: Language,
    words: &'static words::Words,
    /// Each card with the possible file names of its photo, separated by slashes.
    cards: Vec<(CardText, String)>,
    warnings: Vec<String>,
    /// The QR code of each sign-in address, as a Base64-encoded SVG.
    pictures: BTreeMap<String, String>,
    skipped: usize,
    total: usize,
    /// The offset of the next print job's first card, or `None` if this is the last job.
    next: Option<usize>,
    /// Whether the centre has recorded the cards as made.
    is_noted: bool,
    unseated: u64,
    /// The candidates who get no card, as pairs of the reason and their names.
    left_out: Vec<(Text, String)>,
}

async fn coming_exams(cx: &Context) -> Result<Vec<ExamRow>, ServiceError> {
    let mut exams = cx.call(ListExams { recent: false }).await?;
    exams.retain(|row| row.can(ExamAction::Cards) && row.name != cx.form.text("exam"));
    Ok(exams)
}

fn is_coming(row: &SittingRow, now: i64) -> bool {
    row.reserve_of.is_none() && !row.cancelled && now < row.closes
}

fn choose_sitting(cx: &Context, sittings: Vec<SittingRow>) -> PageResult {
    let choose = Choose {
        cx,
        exam: None,
        others: Vec::new(),
        districts: Vec::new(),
        sittings,
        board_lacks: None,
    };
    Reply::page(t("cards.print_admit_cards"), &choose)
}

pub(crate) async fn page_of_exam(cx: Context) -> PageResult {
    let exam = exams::named(&cx).await?;
    // A resit is for a few of the exam's candidates, so it has cards of its own.
    let mut resits = exam.sittings.clone();
    resits.retain(|row| row.resit_of.is_some() && is_coming(row, cx.now()));
    if cx.form.has("sitting") {
        return choose_sitting(&cx, resits);
    }
    if !exam.can(ExamAction::Cards) {
        return Ok(Reply::Moved(format!("/exams/{}", exam.name)));
    }
    let body = CardSelection {
        exams: vec![exam.name.clone()],
        ..CardSelection::default()
    };
    let venues = cx.call(PlanCards { body }).await?.venues;
    let choose = Choose {
        cx: &cx,
        exam: Some(exam),
        others: coming_exams(&cx).await?,
        districts: venues
            .chunk_by(|one, next| one.district == next.district)
            .collect(),
        sittings: resits,
        board_lacks: cx.call(GetBoard {}).await?.missing(),
    };
    Reply::page(t("cards.print_admit_cards"), &choose)
}

pub(crate) async fn make(cx: Context) -> PageResult {
    let form = &cx.form;
    let (district, venue) = form.place("place");
    let selection = CardSelection {
        exams: if form.has("sitting") {
            Vec::new()
        } else {
            form.all("exam")
        },
        sitting: form.get("sitting")?,
        district,
        venue,
        outdated: form.has("outdated"),
    };
    let language = form.text("language").parse().map_err(unreadable)?;
    let (addresses, only) = (Addresses::of_nodes(cx.call(ListNodes {}).await?), only(form)?);
    let (mut run, venues) =
        CardRun::start::<_, ServiceError>(&cx, selection, codes(&cx).await?, addresses).await?;
    let is_wanted = |number: &CandidateId| only.is_empty() || only.contains(number);
    let people: Vec<_> = venues
        .into_iter()
        .flat_map(|venue| venue.candidates)
        .filter(is_wanted)
        .collect();
    // Cards are recorded as made when they are printed, not when they are only viewed.
    let is_noted = form.has("print");
    let skipped = form
        .get::<Option<u32>>(if is_noted { "print" } else { "skip" })?
        .unwrap_or(0) as usize;
    let these: Vec<_> = people.iter().copied().skip(skipped).take(CARDS_AT_ONCE).collect();
    let cards = run.cards::<ServiceError>(&cx, &these).await?;
    if is_noted {
        run.note::<ServiceError>(&cx).await?;
    }
    let (end, now_right) = (
        skipped + these.len(),
        if is_noted && form.has("outdated") {
            cards.len()
        } else {
            0
        },
    );
    let sheets = Sheets {
        back_to: form.text("exam"),
        language,
        words: words::of(language),
        cards: Vec::new(),
        warnings: run.tally().warnings.clone(),
        pictures: BTreeMap::new(),
        skipped,
        total: people.len() - (these.len() - cards.len()),
        next: (end < people.len()).then(|| end - now_right),
        is_noted,
        unseated: run.tally().unseated,
        left_out: left_out(run.tally(), is_wanted),
    };
    blocking::run(move || Reply::fragment(&sheets.with(&cards)?)).await?
}

impl Sheets {
    fn with(mut self, cards: &[ReadyCard]) -> Result<Self, ServiceError> {
        for ready in cards {
            let text = CardText::of(&ready.card, self.language);
            let text = text.ok_or_else(|| ServiceError::bad_request(t("cards.time_is_in_no_calendar")))?;
            for address in &text.sign_ins {
                let picture = || STANDARD.encode(qr::svg(&address.value).unwrap_or_default());
                self.pictures.entry(address.value.clone()).or_insert_with(picture);
            }
            self.cards.push((text, ready.photo_names.join("/")));
        }
        Ok(self)
    }

    fn picture(&self, address: &str) -> &str {
        self.pictures.get(address).map_or("", String::as_str)
    }
}

/// Parses the candidate numbers that the form names. An empty set means everybody.
fn only(form: &Form) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let text = form.text("candidates");
    let words = text.split([' ', ',', ';']).filter(|word| !word.is_empty());
    let refusal = |word| ServiceError::bad_request(t("changes.word_is_not_candidate").with("word", word));
    words
        .map(|word| word.parse().map(CandidateId).map_err(|_| refusal(word)))
        .collect()
}

async fn codes(cx: &Context) -> Result<Codes, ServiceError> {
    cx.form.file()?;
    let files = cx.form.files().to_vec();
    blocking::run(move || {
        let mut codes = Codes::default();
        for (name, bytes) in files {
            codes
                .add(&bytes, &ColumnMapping::default())
                .map_err(|errors| no_codes_file(&name, errors))?;
        }
        Ok(codes)
    })
    .await?
}

/// Builds the error for an upload that is not a file of access codes. This page cannot ask what columns mean, so the
/// importer's advice on naming them is dropped.
fn no_codes_file(name: &str, mut errors: Vec<InputError>) -> ServiceError {
    for error in &mut errors {
        if let Some(flag) = error.problem.find("--column \"") {
            let end = error.problem[..flag].rfind("; ").unwrap_or(0);
            error.problem.truncate(end);
        }
    }
    errors.retain(|error| !error.problem.is_empty());
    ServiceError {
        errors,
        ..ServiceError::bad_request(t("cards.is_no_codes_file").with("file", name))
    }
}

fn left_out(tally: &Tally, is_wanted: impl Fn(&CandidateId) -> bool) -> Vec<(Text, String)> {
    let reasons = [
        (t("cards.count_without_code"), &tally.without_code),
        (t("cards.count_with_newer_code"), &tally.replaced_code),
        (t("cards.count_without_sitting"), &tally.without_sitting),
    ];
    let in_words = |(why, group): (Text, &LeftOut)| {
        let wanted = group
            .numbers
            .iter()
            .enumerate()
            .filter(|(_, number)| is_wanted(number));
        let count = wanted.clone().count();
        let named =
            wanted.map(|(at, number)| group.named.get(at).cloned().unwrap_or_else(|| number.to_string()));
        let named = named
            .take(NAMED_MAX)
            .chain((count > NAMED_MAX).then(|| "…".into()));
        (count > 0).then(|| (why.count(count.grouped()), named.collect::<Vec<_>>().join(", ")))
    };
    reasons.into_iter().filter_map(in_words).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_file_is_answered_with_the_file_that_is_wanted() {
        let advises = |errors: &[InputError]| errors.iter().any(|one| one.problem.contains("--column"));
        let errors = Codes::default()
            .add(b"x,y,z\n1,2,3\n", &ColumnMapping::default())
            .unwrap_err();
        assert!(advises(&errors));
        let refusal = no_codes_file("venues.csv", errors);
        assert!(!advises(&refusal.errors));
        assert!(
            refusal
                .message
                .contains(&t("roster.download_access_codes").to_string())
        );
    }
}
