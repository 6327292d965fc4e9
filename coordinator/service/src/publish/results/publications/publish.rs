//! Publishes a result. The first officer's request fixes a root hash. The second officer approves that root, which is
//! possible only while the exam's data still produces it.
//!
//! A mark can arrive between that check and the approval. What is published is then still what both officers read, and
//! `revision` reports the difference.

use exams::Stage;
use ops_api::publish::{
    publications::{NewPublication, PreviewPublication, PublicationPreview, Publish},
    results::ResultDifference,
};
use protocol::{audit::AuditEntry, exam::ExamId, hash::Hash};
use results::{
    Inputs, listed,
    publication::{Heading, Publication},
};
use state::{Act, State, SubjectCommand, bounds::REASON_BYTES_MAX, results::ResultCommand};

use super::used_number;
use crate::{
    APPLIED_WITHIN, Caller, Handler, Service, ServiceError,
    access::approvals,
    blocking, lookup,
    prepare::questions::{disagreements, late_corrections},
    publish::{
        objections,
        results::{
            chosen_answers, difference,
            handler::{act, on_exam},
            inputs,
            sheets::Sheets,
            stored,
            view::View,
        },
    },
};

const OUTDATED: &str = "the sheets, key, marks, rules or orders have changed since this publication was asked for; reject it, and ask again";

/// The publication that a request refers to: a pending draft, or a new one with its root hash.
enum Asked {
    /// Another officer has already requested exactly this publication.
    Waiting(state::results::Publication),
    New(Box<Publication>, Hash),
}

impl Handler for PreviewPublication {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (stage, note) = (self.body.stage, note_of(&self.body)?);
        on_exam(&service, &self.exam, move |service, exam| {
            preview(service, &View::of(service, exam, None)?, (stage, note))
        })
        .await
    }
}

impl Handler for Publish {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let (stage, note) = (self.body.stage, note_of(&self.body)?);
        // Refuse a non-officer before the draft is written, or the operators' token could replace a draft that an
        // officer has requested.
        let takes_two = |state: &State| lookup::needs_second_officer(state, &caller);
        if caller.officer().is_none() && service.centre.read(takes_two) {
            return Err(state::Rejection::OfficerNeeded.into());
        }
        service.centre.is_up_to_date(APPLIED_WITHIN).await;
        let fingerprint = service.centre.read(|state| state.result_fingerprint(exam));
        let asked = on_exam(&service, &self.exam, move |service, exam| {
            ask(service, exam, stage, note)
        })
        .await?;
        // Writing a draft replaces any pending one, so the authenticator code is checked first, rather than when the
        // request is submitted.
        let code = self.body.code.as_ref().map(|code| code.0.as_str());
        service.require_fresh_code(&caller, code).await?;
        let new = match asked {
            Asked::Waiting(new) => new,
            Asked::New(publication, root) => {
                stored::write((&service, &caller), exam, (*publication, root), Some(fingerprint)).await?
            }
        };
        let number = new.number;
        let decided =
            approvals::submit_checked(&service, &caller, act(ResultCommand::Publish(exam, new))).await?;
        if decided.done {
            service
                .wait_until_applied(|state| (state.next_publication(exam) > number).then_some(()))
                .await?;
        }
        Ok(decided)
    }
}

fn note_of(new: &NewPublication) -> Result<String, ServiceError> {
    let note = new.note.trim();
    if note.len() > REASON_BYTES_MAX || note.contains(char::is_control) {
        return Err(ServiceError::bad_request(format!(
            "the note is one line of at most {REASON_BYTES_MAX} bytes"
        )));
    }
    Ok(note.to_owned())
}

fn ask(service: &Service, exam: ExamId, stage: Stage, note: String) -> Result<Asked, ServiceError> {
    let view = View::of(service, exam, None)?;
    let found = blockers(service, &view, (stage, &note))?;
    if !found.is_empty() {
        return Err(ServiceError::conflict(format!(
            "nothing was published: {}",
            found.join(". Also, ")
        )));
    }
    let now = service.now();
    let waiting = service.centre.read(|state| {
        state.pending_requests(now).find_map(|row| match &row.act {
            Act::Subject(SubjectCommand::Results(ResultCommand::Publish(of, new))) if *of == exam => {
                Some(new.clone())
            }
            _ => None,
        })
    });
    if let Some(waiting) = waiting {
        let draft = stored::read(service, exam, &waiting)?;
        if (waiting.stage, &draft.manifest.heading.note) == (stage, &note)
            && has(&draft, &view.sheets, &view.inputs)
        {
            return Ok(Asked::Waiting(waiting));
        }
    }
    let heading = service.centre.read(|state| {
        let audit = state.audit_from(1).next_back().map_or_default(AuditEntry::head);
        Heading {
            number: state.next_publication(exam),
            stage,
            note,
            at: now,
            previous: state.publications(exam).map(|one| one.value.root).collect(),
            audit_entries: audit.entries,
            audit_hash: audit.hash,
        }
    });
    let View {
        sheets,
        inputs,
        results,
        ..
    } = view;
    let format = service.centre.read(State::current_format);
    let publication =
        Publication::new(format, heading, &sheets.editions, inputs, &results).map_err(ServiceError::fault)?;
    let tree = publication.tree(&sheets.table, &results);
    let root = tree.root();
    // Cache the tree, because the publication's files are usually requested next.
    service.result_caches.trees.get(root, || Ok(tree))?;
    Ok(Asked::New(publication.into(), root))
}

/// Returns whether `publication` was made from exactly these sheets and inputs.
fn has(publication: &Publication, sheets: &Sheets, inputs: &Inputs) -> bool {
    publication.manifest.editions.len() == sheets.editions.len() && publication.inputs == *inputs
}

/// Refuses the approval of a publication that is out of date.
pub(crate) async fn require_current(
    service: &Service,
    exam: ExamId,
    new: state::results::Publication,
) -> Result<(), ServiceError> {
    service.centre.is_up_to_date(APPLIED_WITHIN).await;
    let service = service.clone();
    let why =
        blocking::run(move || why_outdated(&service, exam, &*stored::read(&service, exam, &new)?)).await??;
    why.map_or(Ok(()), |why| Err(ServiceError::conflict(why)))
}

fn why_outdated(
    service: &Service,
    exam: ExamId,
    draft: &Publication,
) -> Result<Option<String>, ServiceError> {
    let sheets = Sheets::load(service, exam, None)?;
    if !has(draft, &sheets, &inputs::current(service, &sheets, None)?) {
        return Ok(Some(OUTDATED.into()));
    }
    let heading = &draft.manifest.heading;
    let unfinished = service
        .centre
        .read(|state| unfinished(state, exam, heading.stage).pop());
    Ok(used_number::refusal(service, exam, &heading.note).or(unfinished))
}

/// Previews a pending draft for the second officer. Blocks the thread.
pub(crate) fn preview_of_draft(
    service: &Service,
    exam: ExamId,
    new: &state::results::Publication,
) -> Result<PublicationPreview, ServiceError> {
    let draft = stored::read(service, exam, new)?;
    let view = View::published(service, exam, &draft)?;
    let mut preview = preview(service, &view, (new.stage, draft.manifest.heading.note.clone()))?;
    preview.root = Some(new.root.to_string());
    preview.summary.blockers = why_outdated(service, exam, &draft)?.into_iter().collect();
    Ok(preview)
}

fn preview(
    service: &Service,
    view: &View,
    (stage, note): (Stage, String),
) -> Result<PublicationPreview, ServiceError> {
    let exam = view.sheets.exam;
    let (number, compared_with) = service.centre.read(|state| {
        let with_results = state
            .publications(exam)
            .rfind(|one| one.value.stage.has_results());
        (
            state.next_publication(exam),
            with_results.map(|one| one.value.number),
        )
    });
    let difference = match compared_with {
        Some(_) => difference::between(service, &View::of(service, exam, compared_with)?, view)?,
        None => ResultDifference::default(),
    };
    let previous = stored::last(service, exam)?;
    let editions: Vec<_> = view.sheets.editions.iter().map(|one| &one.manifest).collect();
    let mut summary = view.summary(service)?;
    summary.blockers = blockers(service, view, (stage, &note))?;
    if stage.has_results() && view.inputs.current_rules().pass.is_none() {
        summary
            .warnings
            .push("the rules have no pass mark, so nobody is declared qualified".into());
    }
    summary
        .warnings
        .extend(service.centre.read(|state| warnings(state, view)));
    summary
        .warnings
        .extend(crate::publish::portal_versions::warnings(service));
    let people = crate::prepare::namesakes::publication_warnings(service, exam);
    summary.warnings.extend(people);
    summary.warnings.extend(objections::warnings(service, exam)?);
    let cases = service
        .centre
        .read(|state| crate::exam_day::cases::warning(state, exam, service.now()));
    summary.warnings.extend(cases);
    summary
        .warnings
        .extend(difference::unmet_acceptances(service, view)?);
    summary.warnings.extend(difference::named_in_note(view, &note));
    Ok(PublicationPreview {
        number,
        stage,
        note,
        root: None,
        summary,
        compared_with,
        difference,
        changes: listed::changes(&view.inputs, &editions, previous.as_deref()),
    })
}

pub(in crate::publish::results) fn blockers(
    service: &Service,
    view: &View,
    (stage, note): (Stage, &str),
) -> Result<Vec<String>, ServiceError> {
    let exam = view.sheets.exam;
    let mut found = service.centre.read(|state| unfinished(state, exam, stage));
    found.extend(used_number::refusal(service, exam, note));
    found.extend(answers_refusal(service, view));
    if view.inputs.keys.iter().any(|key| key.version == inputs::UNSTORED) {
        found.push("a correction is still being applied to this test; try again in a moment".into());
    }
    if service
        .centre
        .read(|state| state.publications(exam).next().is_none())
    {
        found.extend(doubted_keys(service, exam)?);
    }
    if stage.has_results() {
        found.extend(view.summary(service)?.blockers);
        found.extend(chosen_answers::blocker(service, view)?);
    }
    if stage == Stage::Correction && note.is_empty() {
        found.push("a revised result needs a note that tells the public why".into());
    }
    if let Some(last) = stored::last(service, exam)? {
        let heading = &last.manifest.heading;
        let is_same_stage =
            heading.stage == stage || (heading.stage, stage) == (Stage::Final, Stage::Correction);
        if is_same_stage && is_unchanged(&last, view) {
            found.push(format!(
                "nothing has changed since publication {}",
                heading.number
            ));
        }
    }
    Ok(found)
}

/// Returns why a test's marks must wait: its owner has yet to say which key of a question is right.
pub(in crate::publish::results) fn doubted_keys(
    service: &Service,
    exam: ExamId,
) -> Result<Option<String>, ServiceError> {
    let items = disagreements::in_test(service, exam)?;
    let numbers: Vec<_> = items.iter().map(ToString::to_string).collect();
    Ok((!items.is_empty()).then(|| {
        format!(
            "another test or a bank has another key for question {}; the test's own examiner chooses the right one from her list of tests, or with `test corrections`",
            numbers.join(", ")
        )
    }))
}

/// Returns why a test can have no publication: it would contain questions of a shared bank, which other tests use.
pub(in crate::publish::results) fn answers_refusal(service: &Service, view: &View) -> Option<String> {
    let mut papers = view.inputs.keys.iter().filter_map(|key| key.paper.parse().ok());
    let is_shared = service
        .centre
        .read(move |state| papers.any(|paper| state.is_from_shared_bank(paper)));
    is_shared.then(|| {
        "this test has questions of a shared bank, so its answers are never shown; show the marks only"
            .to_owned()
    })
}

/// Returns whether the latest publication, `last`, has the same sheets and inputs as `view`.
pub(in crate::publish::results) fn is_unchanged(last: &Publication, view: &View) -> bool {
    let mut as_continued = last.clone();
    as_continued.inputs.marks.retain_mut(|one| {
        one.was = None;
        one.ruling != results::Ruling::default()
    });
    // Carrying over the normalisation scale that the last result fixed does not count as a change.
    as_continued
        .inputs
        .decisions
        .fixed
        .clone_from(&view.inputs.decisions.fixed);
    as_continued
        .inputs
        .decisions
        .fixed_by
        .clone_from(&view.inputs.decisions.fixed_by);
    has(&as_continued, &view.sheets, &view.inputs)
}

/// Lists what must still be done in the exam before a result of this `stage` can be published.
pub(crate) fn unfinished(state: &State, exam: ExamId, stage: Stage) -> Vec<String> {
    let mut found = Vec::new();
    found.extend(
        stage
            .refusal(state.publications(exam).map(|one| one.value.stage))
            .map(str::to_owned),
    );
    if state.edition_to_take_back(exam).is_some() || state.editions(exam).any(|row| row.signature().is_none())
    {
        found.push("an edition of the answer sheets is still being written, or must be taken back; finish that first".into());
    }
    let is_due = |one: &&protocol::sitting::Sitting| {
        stage >= Stage::Final && state.all_terms(one).any(|terms| terms.takes_place())
    };
    let open = state.unclosed_sittings(exam).filter(is_due);
    found.extend(open.map(|one| {
        format!(
            "the resit in sitting {} is not closed; close it, or publish an interim result",
            one.id
        )
    }));
    found
}

fn warnings(state: &State, view: &View) -> Vec<String> {
    let exam = view.sheets.exam;
    let own = state
        .irregularities()
        .filter(|one| view.inputs.decisions.sittings.contains_key(&one.sitting) && !state.is_admitted(one));
    let mut found: Vec<_> = own
        .map(|one| format!("sitting {}: {}", one.sitting, one.text()))
        .collect();
    if !state.is_examiners_exam(Some(exam)) {
        found.extend(state.marked_officer_warnings());
    }
    let (decisions, districts) = (&view.inputs.decisions, &view.sheets.manifest().districts);
    found.extend(
        decisions
            .undelivered
            .iter()
            .map(|one| listed::undelivered(one, districts)),
    );
    found.extend(
        listed::incomplete(decisions)
            .map(|line| format!("{line}. They get a result from what has arrived, unless you withhold it")),
    );
    let papers = view
        .results
        .papers
        .iter()
        .filter_map(|one| one.paper.parse().ok());
    found.extend(papers.filter_map(|paper| late_corrections::since_draw_of(state, paper)));
    let closed = view.sheets.editions[0].manifest.edition.at;
    let at = state.restored_at().unwrap_or_default().max(state.history_began());
    if at > closed {
        found.push(format!(
            "this main server was restored on {}. If a publication {} has left the board before, take that back first: two with one number discredit both",
            state.zone().long_date(at),
            state.next_publication(exam)
        ));
    }
    found
}
