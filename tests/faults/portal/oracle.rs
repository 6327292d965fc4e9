//! Compares what candidates were told with what the portal gives the centre, and with what it shows them.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use exams::portal::Objection;
use portal_format::wire::{PREFIX, Page};
use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo},
};
use tests::portal::{Portal, synthetic::Board};

use super::{EXAM, objector::Objector};

/// The centre's side of the wire.
struct Centre<'a> {
    portal: &'a Portal,
    board: &'a Board,
}

/// Each acknowledged version is there once, unless the pending request has replaced it, and nothing else is. For the objectors from
/// `first_read` on, each file of evidence is read, and the page's list is compared. Gives the number of objections that stand.
pub(super) async fn judge(
    portal: &Portal,
    board: &Board,
    objectors: &[Objector],
    first_read: usize,
) -> Result<usize> {
    let centre = Centre { portal, board };
    let (mut lists, mut standing) = (centre.collect().await?, 0);
    for (place, objector) in objectors.iter().enumerate() {
        let mut list = lists.remove(&objector.candidate).unwrap_or_default();
        let places: BTreeSet<_> = list.iter().map(Objection::place).collect();
        ensure!(
            places.len() == list.len(),
            "an objection is there twice: {list:?}"
        );
        list.retain(|one| !one.is_withdrawn);
        let files = expected_files(objector, &list)?;
        if place >= first_read {
            for (one, file) in list.iter().zip(files) {
                let found = centre.evidence(objector.candidate, one).await?;
                ensure!(
                    found == file,
                    "candidate {} has other evidence in {one:?}",
                    objector.candidate
                );
            }
            let shown = objector.visitor.exam(EXAM).await?.objections;
            let mut shown: Vec<_> = shown.iter().map(|one| (one.item, one.at, &one.text)).collect();
            let mut stored: Vec<_> = list
                .iter()
                .map(|one| (one.place().1, one.at, &one.text))
                .collect();
            shown.sort();
            stored.sort();
            ensure!(
                shown == stored,
                "the page gets {shown:?}, and the centre {stored:?}"
            );
        }
        standing += list.len();
    }
    ensure!(lists.is_empty(), "nobody made these: {lists:?}");
    Ok(standing)
}

/// Checks one candidate's list. Gives the hash of the evidence that each of its objections must have.
fn expected_files(objector: &Objector, list: &[Objection]) -> Result<Vec<Option<Hash>>> {
    let found: BTreeMap<ItemNo, _> = list
        .iter()
        .map(|one| (one.place().1, (&one.text, one.at)))
        .collect();
    let mut told: BTreeMap<_, _> = objector
        .standing
        .iter()
        .map(|(item, (content, at))| (*item, (content, *at)))
        .collect();
    if let Some(pending) = &objector.pending {
        match (&pending.new, found.get(&pending.item)) {
            (Some((content, _)), Some((text, at))) if **text == content.text => {
                told.insert(pending.item, (content, *at));
            }
            (None, None) => {
                told.remove(&pending.item);
            }
            _ => {}
        }
    }
    let texts: BTreeMap<_, _> = told
        .iter()
        .map(|(item, (content, at))| (*item, (&content.text, *at)))
        .collect();
    ensure!(
        texts == found,
        "candidate {} was told {texts:?}, but the portal has {found:?}",
        objector.candidate
    );
    Ok(list.iter().map(|one| told[&one.place().1].0.evidence).collect())
}

impl Centre<'_> {
    async fn collect(&self) -> Result<BTreeMap<CandidateId, Vec<Objection>>> {
        let mut all = BTreeMap::new();
        loop {
            let after = all.last_key_value().map(|(last, _)| format!("?after={last}"));
            let route = format!("objections/{EXAM}{}", after.unwrap_or_default());
            let page: Page = serde_json::from_slice(&self.get(&route).await?)?;
            if page.lists.is_empty() {
                return Ok(all);
            }
            for one in page.lists {
                let list = self
                    .board
                    .centre
                    .record_key(EXAM, one.candidate)
                    .open_objections(&one.bytes()?);
                let list = list.with_context(|| format!("the list of candidate {}", one.candidate))?;
                ensure!(
                    all.insert(one.candidate, list).is_none(),
                    "candidate {} has two lists",
                    one.candidate
                );
            }
        }
    }

    /// BLAKE3 of the attached file.
    async fn evidence(&self, candidate: CandidateId, objection: &Objection) -> Result<Option<Hash>> {
        let Some(evidence) = objection.evidence else {
            return Ok(None);
        };
        let sealed = self
            .get(&format!("evidence/{EXAM}/{candidate}/{}", evidence.id))
            .await?;
        let file = self
            .board
            .centre
            .record_key(EXAM, candidate)
            .open_evidence(evidence.id, &sealed)?;
        Ok(Some(Hash::blake3(&file)))
    }

    async fn get(&self, route: &str) -> Result<bytes::Bytes> {
        let request = self.portal.get(&format!("{PREFIX}/{route}"));
        let response = request
            .bearer_auth(self.board.centre.token(&self.portal.url))
            .send()
            .await?;
        let (status, body) = (response.status(), response.bytes().await?);
        ensure!(
            status.is_success(),
            "{route}: {status} {}",
            String::from_utf8_lossy(&body)
        );
        Ok(body)
    }
}
