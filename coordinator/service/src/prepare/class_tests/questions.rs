//! Gets a new class test its papers: one that was uploaded for it, a copy of a bank or of an earlier test's papers, or a
//! draw for each batch. A file is sealed first, and is then one of these.

use std::{
    collections::{BTreeMap, btree_map::Entry},
    sync::Arc,
};

use exams::blueprint::Blueprint;
use ops_api::{
    InputError,
    prepare::{
        class_tests::{ClassDraw, ClassTestPlan},
        test_banks::BankSaved,
    },
};
use protocol::{choices::Electives, exam::ExamId, ids::PaperRef};
use state::{
    Rejection, State,
    exam::Exam,
    examiners::{ExaminerId, Side},
};

use super::file::QuestionFile;
use crate::{
    Caller, Handler as _, Service, ServiceError, blocking, lookup,
    prepare::{banks, papers::publish, pools, test_banks},
};

const NEEDS_DRAW: &str = "say how many questions each paper takes from the bank";

/// The owner of new papers, their title, and how many are needed.
pub(crate) type Order<'a> = (Option<ExaminerId>, &'a str, usize);

pub(crate) enum Questions {
    /// The batches take these papers in turn. A paper that is not fresh is copied.
    Whole(Vec<PaperRef>),
    Drawn(Vec<PaperRef>, ClassDraw),
    File(Arc<QuestionFile>, Option<ClassDraw>),
    /// The request does not say enough yet. A check accepts that, and creating fails with this message.
    Missing(&'static str),
}

impl Questions {
    /// Checks the sealed papers that a request names. Returns them with the title of their bank or of the first.
    pub(crate) fn from_papers(
        state: &State,
        caller: &Caller,
        names: &[String],
        draw: Option<ClassDraw>,
    ) -> Result<(Self, String), ServiceError> {
        let papers = names.iter().map(|name| lookup::paper_ref(name.trim()));
        let papers: Vec<_> = papers.collect::<Result<_, _>>()?;
        let owner = lookup::test_owner(state, caller);
        pools::check_takes(state, owner, &papers.iter().copied().collect())?;
        let mut titles = papers.iter().map(|paper| {
            let row = state.paper(*paper).ok_or_else(|| lookup::unknown_paper(*paper))?;
            let bank = state.test_bank_of(*paper);
            Ok::<_, ServiceError>(bank.map_or(&row.title, |bank| &bank.file.title).clone())
        });
        let title = titles.next().transpose()?.unwrap_or_default();
        titles.try_for_each(|other| other.map(drop))?;
        let is_bank = |paper: PaperRef| owner.is_none() && state.is_in_bank(paper);
        let questions = match draw {
            Some(draw) => check_draws(state, caller).map(|()| Self::Drawn(papers, draw))?,
            None if papers.len() == 1 && !is_bank(papers[0]) => Self::Whole(papers),
            None => Self::Missing(NEEDS_DRAW),
        };
        Ok((questions, title))
    }

    pub(crate) fn from_file(
        state: &State,
        caller: &Caller,
        file: Arc<QuestionFile>,
        draw: Option<ClassDraw>,
    ) -> Result<Self, ServiceError> {
        if draw.is_some() {
            check_draws(state, caller)?;
        } else if !file.is_one_paper() {
            return Err(ServiceError::bad_request(NEEDS_DRAW));
        }
        Ok(Self::File(file, draw))
    }

    pub(crate) fn electives(&self, state: &State) -> Electives {
        match self {
            Self::Whole(papers) | Self::Drawn(papers, _) => {
                let offered = papers.iter().filter_map(|paper| state.electives(*paper));
                offered.flat_map(|offered| offered.0.keys().cloned()).collect()
            }
            Self::File(file, _) => file.electives(),
            Self::Missing(_) => Electives::new(),
        }
    }

    pub(super) fn blueprint(&self, plan: &ClassTestPlan) -> Option<Blueprint> {
        self.blueprint_for(&plan.title, plan.batches.len())
    }

    pub(crate) fn blueprint_for(&self, title: &str, papers: usize) -> Option<Blueprint> {
        match self {
            Self::Drawn(_, draw) | Self::File(_, Some(draw)) => Some(blueprint(draw.clone(), title, papers)),
            Self::Whole(_) | Self::File(_, None) | Self::Missing(_) => None,
        }
    }

    /// Returns what a file would do to its owner's banks, and the warnings about it. Other questions have neither.
    pub(crate) async fn preview_file(
        &self,
        service: &Service,
        caller: &Caller,
        (owner, title, count): Order<'_>,
    ) -> Result<(Option<BankSaved>, Vec<InputError>), ServiceError> {
        let Self::File(file, _) = self else {
            return Ok((None, Vec::new()));
        };
        let (service, mut warnings) = (service.clone(), file.warnings());
        if let Some(blueprint) = owner.and(self.blueprint_for(title, count)) {
            let bank = Box::pin(file.as_bank(&blueprint)?.run(service, caller.clone())).await?;
            return Ok((Some(bank), warnings));
        }
        if let Some(owner) = owner {
            let file = file.clone();
            warnings.extend(blocking::run(move || file.check_rulings(&service, owner)).await??);
        }
        Ok((None, warnings))
    }

    /// Turns a file into sealed papers, and returns the warnings about it. Other questions stay as they are.
    pub(crate) async fn seal_file(
        self,
        service: &Service,
        caller: &Caller,
        (_, title, count): Order<'_>,
    ) -> Result<(Self, Vec<InputError>), ServiceError> {
        let blueprint = self.blueprint_for(title, count);
        let Self::File(file, draw) = self else {
            return Ok((self, Vec::new()));
        };
        let (papers, warnings) = file.seal(service, caller, title, blueprint.as_ref()).await?;
        Ok(match draw {
            Some(draw) => (Self::Drawn(papers, draw), warnings),
            None => (Self::Whole(papers), warnings),
        })
    }

    /// Refuses a paper that would be taken as it is, and that cannot be sat in `exam`.
    pub(super) fn check_usable(
        &self,
        state: &State,
        owner: Option<ExaminerId>,
        exam: ExamId,
    ) -> Result<(), Rejection> {
        let Self::Whole(papers) = self else {
            return Ok(());
        };
        for &paper in papers
            .iter()
            .filter(|paper| owner.is_none() || is_fresh(state, **paper))
        {
            if state.withdrawal(paper).is_some() {
                return Err(Rejection::Withdrawn(paper));
            }
            state.check_paper_for(Some(exam), paper)?;
        }
        Ok(())
    }

    /// Returns the papers that the batches of `earlier` have now, in the order of the batches.
    pub(super) fn same_as(state: &State, caller: &Caller, earlier: &Exam) -> Result<Self, ServiceError> {
        if lookup::test_owner(state, caller).is_none() {
            return Err(ServiceError::conflict(
                "only a test with an examiner can copy the questions of an earlier one; upload the file again",
            ));
        }
        let all = state.sittings_of(earlier).flat_map(|one| state.all_terms(one));
        let held = all.filter(|terms| terms.is_selected() && terms.named.is_none());
        let papers: BTreeMap<_, _> = held.map(|terms| (terms.original, terms.planned.paper)).collect();
        Ok(if papers.is_empty() {
            Self::Missing("the earlier test has no paper; choose other questions")
        } else {
            Self::Whole(papers.into_values().collect())
        })
    }

    /// Returns the papers that the batches take in turn. `first` is the first batch's, if an earlier request sealed it.
    pub(crate) async fn seal(
        self,
        service: &Service,
        caller: &Caller,
        (owner, title, count): Order<'_>,
        first: Option<PaperRef>,
    ) -> Result<Vec<PaperRef>, ServiceError> {
        let drawn = first.and_then(|paper| {
            let papers = |state: &State| Some(state.paper_draw(state.draw_of(paper)?)?.papers.clone());
            service.centre.read(papers)
        });
        let differ = matches!(&self, Self::Whole(all) if all.iter().any(|one| *one != all[0]));
        match (self, first.filter(|_| !differ)) {
            (_, Some(paper)) => Ok(drawn.unwrap_or_else(|| vec![paper])),
            (Self::Whole(sources), None) => {
                let (mut copies, mut papers) = (BTreeMap::new(), Vec::new());
                for source in sources.into_iter().take(count) {
                    papers.push(match copies.entry(source) {
                        Entry::Occupied(made) => *made.get(),
                        Entry::Vacant(free) => {
                            let copy = own_copy(service, caller, (owner, title), source).await?;
                            *free.insert(copy)
                        }
                    });
                }
                Ok(papers)
            }
            (Self::Drawn(sources, draw), None) => {
                let blueprint = blueprint(draw, title, count);
                banks::draw_for(service, caller, owner, sources.into_iter().collect(), blueprint).await
            }
            (Self::File(..), None) => Err(ServiceError::fault("a test's file was not sealed")),
            (Self::Missing(why), None) => Err(ServiceError::bad_request(why)),
        }
    }
}

fn blueprint(draw: ClassDraw, title: &str, papers: usize) -> Blueprint {
    Blueprint {
        title: title.to_owned(),
        papers: papers as u16,
        rows: draw.rows,
        penalty: draw.penalty,
        reuse: draw.reuse,
    }
}

/// Whether a test can take a paper without copying it.
fn is_fresh(state: &State, paper: PaperRef) -> bool {
    state.side_of_paper(paper) != Side::Shared
        && !state.is_in_bank(paper)
        && state.withdrawal(paper).is_none()
        && state.sittings_on(paper).next().is_none()
}

/// Refuses a draw that would wait for a second officer, because the rest of the request cannot wait with it.
pub(super) fn check_draws(state: &State, caller: &Caller) -> Result<(), ServiceError> {
    if lookup::needs_second_officer(state, caller) {
        return Err(ServiceError::conflict(
            "a second officer must approve a draw; draw the papers first, and then name one of them",
        ));
    }
    Ok(())
}

/// Returns `source` if it was sealed for this test, and otherwise a copy. An exam without an owner never copies, because
/// one officer could then have a sealed paper sat under another number.
async fn own_copy(
    service: &Service,
    caller: &Caller,
    (owner, title): (Option<ExaminerId>, &str),
    source: PaperRef,
) -> Result<PaperRef, ServiceError> {
    let is_fresh = service.centre.read(|state| is_fresh(state, source));
    let Some(owner) = owner.filter(|_| !is_fresh) else {
        return Ok(source);
    };
    let sealing = publish::Sealing {
        title: title.to_owned(),
        side: Side::Examiner(owner),
        ..publish::Sealing::default()
    };
    let worker = service.clone();
    let corrected = blocking::run(move || test_banks::corrections(&worker, owner, source)).await??;
    Box::pin(publish::copy_with_keys(
        service,
        caller,
        (source, corrected),
        &sealing,
    ))
    .await
}
