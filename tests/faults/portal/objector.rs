//! A candidate who objects without a pause, repeats each request until it is answered, and remembers what was acknowledged.

use std::{cell::Cell, collections::BTreeMap, fmt, time::Duration};

use anyhow::{Result, bail, ensure};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use portal::api::{NewEvidence, NewObjection, Refusal};
use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo},
    time::Instant,
};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use tests::{
    cluster::PATIENCE,
    portal::{Failure, Portal, Visitor, sample, synthetic},
};

use super::EXAM;

/// Every objection begins with this.
pub(super) const TEXT: &str = "पाठ्यपुस्तकात वेगळे उत्तर आहे";
/// Every file of evidence has this.
pub(super) const EVIDENCE: &str = "A page of the textbook";

/// Few, so that most requests change or withdraw something.
const ITEMS: u16 = 5;

/// What one version of an objection says. No two versions have the same text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Content {
    pub(super) text: String,
    /// BLAKE3 of the file.
    pub(super) evidence: Option<Hash>,
}

/// A request that is not acknowledged yet, and so may or may not be stored.
pub(super) struct Pending {
    pub(super) item: ItemNo,
    /// `None` withdraws.
    pub(super) new: Option<(Content, NewObjection)>,
}

pub(super) struct Objector {
    pub(super) candidate: CandidateId,
    pub(super) visitor: Visitor,
    /// By all acknowledgements so far, each with the time that the portal gave it.
    pub(super) standing: BTreeMap<ItemNo, (Content, Instant)>,
    pub(super) pending: Option<Pending>,
    random: StdRng,
}

/// Of all candidates.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) acknowledged: Cell<usize>,
    pub(super) not_stored: Cell<usize>,
    files: Cell<usize>,
    withdrawals: Cell<usize>,
    unanswered: Cell<usize>,
    stored_unanswered: Cell<usize>,
}

#[derive(PartialEq, Eq)]
enum Outcome {
    Settled,
    TryAgain,
    Unanswered,
}

impl Objector {
    pub(super) fn new(portal: &Portal, number: u32, seed: u64) -> Self {
        Self {
            candidate: CandidateId(number),
            visitor: portal.visitor(&synthetic::sign_in(number)),
            standing: BTreeMap::new(),
            pending: None,
            random: StdRng::seed_from_u64(seed),
        }
    }

    /// Goes on until the portal is gone.
    pub(super) async fn until_unanswered(&mut self, tally: &Tally) -> Result<()> {
        loop {
            if self.pending.is_none() {
                self.pending = Some(self.decide());
            }
            if self.send(tally).await? == Outcome::Unanswered {
                return Ok(());
            }
        }
    }

    /// Repeats the pending request until it is answered.
    pub(super) async fn settle(&mut self, tally: &Tally) -> Result<()> {
        let begun = tokio::time::Instant::now();
        while self.send(tally).await? != Outcome::Settled {
            ensure!(begun.elapsed() < PATIENCE, "the portal takes no objections");
        }
        Ok(())
    }

    /// Repeats the pending request only if the portal shows its effect. That must not make another version.
    pub(super) async fn settle_if_shown(&mut self, tally: &Tally) -> Result<()> {
        let Some(Pending { item, new }) = &self.pending else {
            return Ok(());
        };
        let (item, all) = (*item, self.visitor.exam(EXAM).await?.objections);
        let shown = all.iter().find(|one| one.item == item);
        if shown.map(|one| &one.text) != new.as_ref().map(|(content, _)| &content.text) {
            return Ok(());
        }
        count(&tally.stored_unanswered);
        self.settle(tally).await?;
        let at = self.standing.get(&item).map(|(_, at)| *at);
        ensure!(
            at == shown.map(|one| one.at),
            "a repeated objection of {} counted twice",
            self.candidate
        );
        Ok(())
    }

    fn decide(&mut self) -> Pending {
        let item = ItemNo(self.random.random_range(1..=ITEMS));
        let held = self.standing.get(&item);
        if held.is_some() && self.random.random_bool(0.25) {
            return Pending { item, new: None };
        }
        let text = format!("{TEXT} {:x}", self.random.random::<u64>());
        let mut objection = sample::objection(&text, self.random.random_range(1..=4));
        objection.replaces = held.map(|(_, at)| *at);
        let mut evidence = held.and_then(|(content, _)| content.evidence);
        if self.random.random_bool(0.3) {
            let pages = EVIDENCE.repeat(self.random.random_range(1..1_000));
            let file = format!("%PDF-1.4\n{text}\n{pages}");
            evidence = Some(Hash::blake3(file.as_bytes()));
            objection.evidence = NewEvidence::File(STANDARD.encode(file));
        } else if evidence.is_some() && self.random.random_bool(0.7) {
            objection.evidence = NewEvidence::Keep;
        } else {
            evidence = None;
        }
        let new = Some((Content { text, evidence }, objection));
        Pending { item, new }
    }

    async fn send(&mut self, tally: &Tally) -> Result<Outcome> {
        let Some(Pending { item, new }) = &self.pending else {
            return Ok(Outcome::Settled);
        };
        let answer = match new {
            Some((content, objection)) => {
                let stored = self.visitor.object(EXAM, 1, *item, objection).await;
                stored.map(|stored| self.standing.insert(*item, (content.clone(), stored.at)))
            }
            None => self
                .visitor
                .withdraw(EXAM, 1, *item)
                .await
                .map(|()| self.standing.remove(item)),
        };
        match answer {
            Ok(_) => {
                count(&tally.acknowledged);
                match new.as_ref().map(|(_, objection)| &objection.evidence) {
                    None => count(&tally.withdrawals),
                    Some(NewEvidence::File(_)) => count(&tally.files),
                    Some(NewEvidence::Keep | NewEvidence::None | NewEvidence::Promised(_)) => {}
                }
            }
            Err(Failure::Refused(why @ (Refusal::Storage | Refusal::Busy { .. }))) => {
                if why == Refusal::Storage {
                    count(&tally.not_stored);
                }
                tokio::time::sleep(Duration::from_millis(10)).await;
                return Ok(Outcome::TryAgain);
            }
            Err(Failure::Unanswered(_)) => {
                count(&tally.unanswered);
                return Ok(Outcome::Unanswered);
            }
            Err(other) => bail!("candidate {}, question {item}: {other}", self.candidate),
        }
        self.pending = None;
        Ok(Outcome::Settled)
    }
}

fn count(counter: &Cell<usize>) {
    counter.set(counter.get() + 1);
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "acknowledged {} (files {}, withdrawals {}), refused by the disk {}, unanswered {}, repeated though stored {}",
            self.acknowledged.get(),
            self.files.get(),
            self.withdrawals.get(),
            self.not_stored.get(),
            self.unanswered.get(),
            self.stored_unanswered.get()
        )
    }
}
