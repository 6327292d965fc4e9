//! Works out all that saving a bank's file would do. Whatever can be refused is refused here, so that a mistake seals nothing.

use std::collections::BTreeSet;

use exams::blueprint::Blueprint;
use import::bank::Part;
use ops_api::{
    InputError,
    prepare::test_banks::{BankSaved, SaveBank},
};
use protocol::{ids::PaperRef, paper::Paper};
use state::{
    examiners::ExaminerId,
    test_banks::{BankFile, SealedQuestion},
};

use super::target;
use crate::{
    Caller, Service, ServiceError,
    prepare::{
        banks::{self, Bank},
        deals::Origin,
        papers::{answer_key, publish, tags::Notes},
        pools::Pool,
        questions::{History, fingerprints::Fingerprints},
        test_banks::{
            comparison::{self, Contents, Pairs},
            doubts,
        },
    },
};

pub(super) struct Plan {
    pub(super) reply: BankSaved,
    /// `None` for a shared bank.
    pub(super) owner: Option<ExaminerId>,
    /// The file that is replaced. It is empty for a new bank.
    pub(super) held: BankFile,
    pub(super) reworded: Vec<(Origin, SealedQuestion)>,
    /// The questions whose key in the file is right, although a test corrected it.
    pub(super) ruled: Vec<Origin>,
}

impl Plan {
    /// Blocks the thread.
    pub(super) fn new(service: &Service, caller: &Caller, asked: &SaveBank) -> Result<Self, ServiceError> {
        let owner = service.centre.read(|state| target::owner(state, caller, asked))?;
        // The title is not known before the questions have told which bank this is.
        let (parts, skipped) = publish::read_parts(&asked.import("Bank"))?;
        let mut new = Contents {
            bank: Bank::from_file(&parts)?,
            notes: parts.iter().map(notes_of).collect(),
        };
        let recognised = || target::recognise(service, owner, &new.bank.prints);
        let number = asked.bank.or_else(|| asked.recognise.then(recognised)?);
        let (title, held) = service
            .centre
            .read(|state| target::title_and_file(state, (owner, number), asked))?;
        let notes = held.papers.iter().map(|paper| Notes::read(service, *paper));
        let old = Contents {
            bank: Bank::open(service, owner, &held.papers)?,
            notes: notes.collect::<Result<_, _>>()?,
        };
        let pairs = comparison::pair(&old.bank, &new.bank);
        let mut changes = number.map(|_| comparison::changes(&old, &new, &pairs));
        if let Some(changes) = &mut changes {
            changes.is_same = is_sealed_as(service, &parts, &held.papers)?;
        }
        let (reworded, prints): (Vec<_>, Vec<_>) = former_wordings(&old.bank, &new.bank, &pairs).unzip();
        new.bank
            .follow_test_banks(service, &number.into_iter().collect(), &prints);
        // A shared bank has no past of its own. The board's would tell one officer of its sealed papers.
        let pool = owner.map_or(Pool::Shared, |_| Pool::of_owner(owner));
        let history = History::visible(service, pool, &new.bank.prints)?;
        let (doubts, ruled) = doubts::find(service, (&new.bank, &pairs), (pool, &history), asked)?;
        new.bank.kept_keys.extend(&ruled);
        if let Some(json) = &asked.blueprint {
            let blueprint: Blueprint = serde_json::from_str(json)
                .map_err(|error| ServiceError::bad_request(format!("blueprint: {error}")))?;
            service.centre.read(|state| state.check_blueprint(&blueprint))?;
            banks::check_enough(&new.bank, &history, &blueprint)?;
        }
        let warnings = parts.into_iter().flat_map(|part| part.imported.warnings);
        let reply = BankSaved {
            bank: number,
            title,
            questions: new.bank.questions(),
            used: banks::count_used(&new.bank, &history),
            available: banks::counts(&new.bank, &history, asked.reuse),
            changes,
            doubts,
            skipped,
            warnings: warnings.map(InputError::from).collect(),
            ..BankSaved::default()
        };
        Ok(Self {
            reply,
            owner,
            held,
            reworded,
            ruled,
        })
    }
}

fn notes_of(part: &Part) -> Notes {
    Notes::new(part.tags.clone(), part.explanations.clone(), &part.imported.key)
}

/// Pairs each question that the file rewords with its wording in the bank, and their fingerprints likewise.
fn former_wordings<'a>(
    old: &'a Bank,
    new: &'a Bank,
    pairs: &'a Pairs<'_>,
) -> impl Iterator<Item = ((Origin, SealedQuestion), (Fingerprints, Fingerprints))> {
    new.in_order().into_iter().filter_map(|one| {
        let before = pairs
            .get(&one.origin)
            .filter(|before| before.prints != one.prints)?;
        let sealed = (old.source(before).paper, before.item.no);
        Some(((one.origin, sealed), (one.prints.clone(), before.prints.clone())))
    })
}

/// Whether sealing `parts` would give `papers` again, but for their numbers and titles.
pub(crate) fn is_sealed_as(
    service: &Service,
    parts: &[Part],
    papers: &BTreeSet<PaperRef>,
) -> Result<bool, ServiceError> {
    let comparable = |mut notes: Notes| {
        notes.tags.retain(|_, own| !own.is_empty());
        let texts: Vec<_> = notes
            .explanations
            .into_iter()
            .map(|(no, own)| (no, own.text, own.body))
            .collect();
        (notes.tags, texts)
    };
    for (part, &paper) in parts.iter().zip(papers) {
        let (sealed, mut key) = (
            publish::opened(service, paper)?,
            answer_key::newest(service, paper)?.common,
        );
        let own = &part.imported;
        key.paper = own.key.paper;
        let sealed = Paper {
            paper: own.paper.paper,
            title: own.paper.title.clone(),
            ..sealed
        };
        if sealed != own.paper
            || key != own.key
            || comparable(Notes::read(service, paper)?) != comparable(notes_of(part))
        {
            return Ok(false);
        }
    }
    Ok(parts.len() == papers.len())
}
