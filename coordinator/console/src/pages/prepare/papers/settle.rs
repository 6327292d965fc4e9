//! Shows what the importer could not read with certainty in a Word paper, and collects the setter's decisions about it.
//! The browser stores the decisions and sends them with the file each time. The importer defines what each decision
//! does.

use base64::{Engine, engine::general_purpose::STANDARD};
use export::proof::{ShownLine, shown};
use import::{
    RowError,
    decisions::{Decision, Decisions, DecisionsError, LineId},
    review::{Doubt, Review, Role, SourceLine, Status},
};
use protocol::paper::Paper;

use crate::{form::unreadable, prelude::*};

/// The decisions that the setter can choose for an unclear line, the most common first.
const CHOICES: [Decision; 10] = [
    Decision::Option,
    Decision::Key,
    Decision::Heading,
    Decision::Question,
    Decision::Continues,
    Decision::Passage,
    Decision::Explanation,
    Decision::KeyList,
    Decision::LeaveOut,
    Decision::LeaveOutAlike,
];

#[derive(Template)]
#[template(path = "prepare/papers/settle.html")]
pub(super) struct Settle {
    cards: Vec<Card>,
    more: usize,
    stale: Vec<String>,
    /// The number of errors that are not shown in `cards`.
    pub(super) other_errors: usize,
    /// Whether the paper can be sealed, if need be without the questions that are still doubtful.
    pub(super) can_be_sealed: bool,
    decided: usize,
    /// The setter's decisions as a Base64-encoded file, for download.
    pub(super) file: String,
    pub(super) file_name: String,
}

struct Card {
    doubt: Doubt,
    section: String,
    has_passage: bool,
    /// The question in each language. Empty until the importer accepts it into the paper.
    shown: Vec<Vec<ShownLine>>,
}

/// Parses the decisions that came with the form, and applies the pressed button's change: deciding, undoing or
/// forgetting.
pub(super) fn decisions(form: &Form) -> Result<Decisions, ServiceError> {
    let refused = |error: DecisionsError| ServiceError::bad_request(error.to_string());
    let held = form
        .all("replace")
        .pop()
        .unwrap_or_else(|| form.text("decisions"));
    let mut decisions: Decisions = held.parse().map_err(refused)?;
    let said = |name| -> Result<Option<(LineId, Decision)>, ServiceError> {
        let text = form.text(name);
        if text.is_empty() {
            return Ok(None);
        }
        let (line, decision) = text.split_once(' ').ok_or_else(|| unreadable(name))?;
        Ok(Some((
            line.parse().map_err(refused)?,
            decision.parse().map_err(refused)?,
        )))
    };
    if let Some((line, decision)) = said("decide")? {
        decisions.set(line, decision).map_err(refused)?;
    }
    if let Some((line, undone)) = said("undo")? {
        let others: Vec<Decision> = decisions
            .on(line)
            .filter(|one| **one != undone)
            .cloned()
            .collect();
        decisions.forget(line);
        for other in others {
            decisions.set(line, other).map_err(refused)?;
        }
    }
    for line in form.text("forget").split_whitespace() {
        decisions.forget(line.parse().map_err(refused)?);
    }
    Ok(decisions)
}

impl Settle {
    /// Builds one card for each doubtful place in `review`. Returns `None` if there is nothing to decide and nothing to
    /// undo. `name` is the name of the paper's file.
    pub(super) fn of(
        review: Review,
        paper: Option<&Paper>,
        decisions: &Decisions,
        name: &str,
    ) -> Option<Self> {
        if review.doubts.is_empty() && decisions.is_empty() {
            return None;
        }
        Some(Self {
            cards: review
                .doubts
                .into_iter()
                .map(|doubt| Card::of(doubt, paper))
                .collect(),
            more: review.more,
            stale: review.stale.iter().map(LineId::to_string).collect(),
            other_errors: 0,
            can_be_sealed: false,
            decided: decisions.len(),
            file: STANDARD.encode(format!("{decisions}\n")),
            file_name: format!(
                "{}.decisions.json",
                name.rsplit_once('.').map_or(name, |(stem, _)| stem)
            ),
        })
    }

    pub(super) fn shows(&self, finding: &RowError) -> bool {
        self.cards
            .iter()
            .any(|card| card.doubt.messages.contains(&finding.problem))
    }

    pub(super) fn count(&self, status: Status) -> usize {
        self.cards
            .iter()
            .filter(|card| card.doubt.status == status)
            .count()
    }

    fn left(&self) -> usize {
        self.count(Status::Refused) + self.other_errors
    }

    fn settled(&self) -> usize {
        self.count(Status::Settled) + self.count(Status::LeftOut)
    }
}

impl Card {
    fn of(doubt: Doubt, paper: Option<&Paper>) -> Self {
        let found = paper.and_then(|paper| {
            Some((
                paper,
                paper.items.iter().find(|item| Some(item.no) == doubt.item)?,
            ))
        });
        let (section, shown) =
            found.map_or_default(|(paper, item)| (item.section.clone(), shown(paper, item)));
        Self {
            doubt,
            section,
            has_passage: found.is_some_and(|(_, item)| item.stimulus.is_some()),
            shown,
        }
    }

    /// Returns the card's id. It stays the same while the setter makes decisions about the question, so that the page
    /// can find the card again.
    fn id(&self) -> LineId {
        let first = self.doubt.lines.first().map(|line| line.id);
        self.doubt.line.or(first).unwrap_or_default()
    }

    fn title(&self) -> String {
        match self.doubt.place.as_str() {
            "" => t("settle.outside_questions").into(),
            place => place.sentence().trim_end_matches('.').to_owned(),
        }
    }

    /// Splits each message into the fault and the advice. The advice is mainly for setters who fix the file in Word.
    fn messages(&self) -> impl Iterator<Item = (String, String)> {
        self.doubt.messages.iter().map(|message| {
            let is_outside_quotes = |at: &usize| message[..*at].matches('`').count().is_multiple_of(2);
            let mut ends = message.match_indices("; ").map(|(at, _)| at);
            match ends.find(is_outside_quotes).map(|at| message.split_at(at)) {
                Some((fault, advice)) => (fault.sentence(), advice[2..].sentence()),
                None => (message.sentence(), String::new()),
            }
        })
    }

    fn state(&self) -> (&'static str, Text) {
        match self.doubt.status {
            Status::Refused => ("act", t("settle.needs_you")),
            Status::Settled => ("ok", t("settle.settled")),
            Status::LeftOut => ("ok", t("settle.left_out")),
            Status::Warned => ("look", t("settle.look_at_it")),
        }
    }

    /// Returns the options as the importer read them, each as number, letter and text.
    fn options(&self) -> Vec<(u8, String, &str)> {
        let lettered = (1..).zip('A'..='Z').zip(&self.doubt.options);
        lettered
            .map(|((no, letter), text)| (no, letter.to_string(), text.as_str()))
            .collect()
    }

    /// Returns whether no options were read, but unclear lines may contain some. The setter should then not be asked
    /// for a key yet.
    fn may_hide_options(&self) -> bool {
        let mut own = self
            .doubt
            .lines
            .iter()
            .skip_while(|line| Some(line.id) != self.doubt.line);
        self.doubt.options.is_empty() && own.any(|line| line.role == Role::Unclear)
    }

    /// Returns the question's marks, if the setter has declared it an essay.
    fn decided_marks(&self) -> Option<String> {
        let mut decisions = self.doubt.lines.iter().flat_map(|line| &line.decisions);
        decisions.find_map(|decision| match decision {
            Decision::Essay(marks) => Some(marks.to_string()),
            _ => None,
        })
    }

    fn proposed_marks(&self) -> String {
        self.decided_marks()
            .or_else(|| self.doubt.marks.clone())
            .unwrap_or_default()
    }

    /// Returns whether the question could be an essay: it has no options, or has options without a key, which may be
    /// the parts of an essay.
    fn may_be_essay(&self) -> bool {
        self.doubt.options.is_empty() || self.doubt.key.is_none()
    }

    fn is_key(&self, key: &str) -> bool {
        self.doubt.key.as_deref() == Some(key)
    }

    /// Returns the question's source lines. The first line from each file is paired with that file's name.
    fn lines(&self) -> impl Iterator<Item = (Option<&str>, &SourceLine)> {
        let mut file = "";
        self.doubt.lines.iter().map(move |line| {
            let before = std::mem::replace(&mut file, &line.file);
            ((file != before).then_some(file), line)
        })
    }
}

fn read_as(line: &SourceLine) -> Text {
    match line.role {
        Role::Question => t("settle.question"),
        Role::Text => t("settle.text"),
        Role::Option => t("settle.option"),
        Role::Key => t("settle.key"),
        Role::Marks => t("settle.marks"),
        Role::Heading => t("settle.heading"),
        Role::Passage => t("settle.passage"),
        Role::Explanation => t("settle.explanation"),
        Role::KeyList => t("settle.key_list"),
        Role::LeftOut => t("settle.left_out"),
        Role::Unclear => t("settle.unclear"),
    }
}

fn words(decision: &Decision) -> String {
    let text = match decision {
        Decision::Question => t("settle.is_question"),
        Decision::Option => t("settle.is_option"),
        Decision::Key => t("settle.is_key"),
        Decision::Heading => t("settle.is_heading"),
        Decision::Passage => t("settle.is_passage"),
        Decision::Explanation => t("settle.is_explanation"),
        Decision::KeyList => t("settle.is_key_list"),
        Decision::Continues => t("settle.continues"),
        Decision::LeaveOut => t("settle.leave_out"),
        Decision::LeaveOutAlike => t("settle.leave_out_alike"),
        Decision::LeaveOutQuestion => t("settle.leave_out_question"),
        Decision::NoPassage => t("settle.no_passage"),
        Decision::Right(no) => {
            let letter = (1..).zip('A'..='Z').find(|(own, _)| own == no);
            t("settle.key_is").with("key", letter.map_or('?', |(_, letter)| letter))
        }
        Decision::Answer(answer) => t("settle.key_is").with("key", answer),
        Decision::Essay(marks) => t("settle.essay_of_count").count(marks),
    };
    text.into()
}
