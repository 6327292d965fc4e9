//! Corrected answer keys: the key that is held is opened here, corrected by a file, wrapped again and put as its next
//! version. Earlier versions stay, and so do results under them. A preview says in words what would be right for the items that
//! the file names, and whose marks that changes; of the rest of the key nothing leaves.

mod effect;

use axum::extract::{Path, State};
pub(super) use effect::question;
use import::key_correction::{Corrected, correct_paper};
use ops_api::{InputError, KeyCorrected, KeyPreview, ScoreAgain};
use protocol::{
    ids::{KeyVersion, PaperRef},
    merge::LatePolicy,
    outline::Outline,
};
use state::{Command, Outcome};

use super::{
    Api, answer_key,
    extract::{Upload, paper_ref},
    long,
    problem::Problem,
    publish, unsealed,
};
use crate::keys::cluster_key::Secret;

/// What a correction would do. Changes nothing, and shows nothing of the key while somebody may sit.
pub(super) async fn preview_key(
    State(api): State<Api>,
    Path(paper): Path<String>,
    upload: Upload,
) -> Result<axum::Json<KeyPreview>, Problem> {
    let paper = paper_ref(&paper)?;
    let held = held(&api, paper)?;
    let work = move || {
        let before = answer_key::open(&api.cluster_key, paper, &held.wrapped)?;
        let texts = publish::opened(&api, paper)?;
        let corrected = correct_paper(&before, &texts, &upload.bytes)?;
        let after = corrected.key;
        let mut warnings: Vec<_> = corrected.warnings.into_iter().map(InputError::from).collect();
        let is_hidden = !unsealed::is_over(&api, paper);
        let (changes, sittings) = if is_hidden {
            // Whether a file changes anything would tell what is right.
            (vec![unsealed::not_yet()], Vec::new())
        } else {
            warnings.extend(effect::replaced_whole(&before, &after));
            (
                effect::changes(&texts, &before, &after),
                effect::effects(&api, paper, &before, &after)?,
            )
        };
        Ok::<_, Problem>(KeyPreview {
            paper: paper.to_string(),
            key_version: held.version.0,
            changes: [changes, super::marks::scalings(&before, &after)].concat(),
            sittings,
            is_hidden,
            warnings,
        })
    };
    Ok(axum::Json(long::work(work).await??))
}

/// A key as it is held, with what it must belong to.
struct Held {
    version: KeyVersion,
    wrapped: Vec<u8>,
    outline: Outline,
}

pub(super) async fn correct_key(
    State(api): State<Api>,
    Path(paper): Path<String>,
    upload: Upload,
) -> Result<axum::Json<KeyCorrected>, Problem> {
    let paper = paper_ref(&paper)?;
    let held = held(&api, paper)?;
    let before = held.version;
    let (worker, bytes) = (api.clone(), upload.bytes.clone());
    let (corrected, wrapped) = long::work(move || corrected(&worker, paper, &held, &bytes)).await??;
    drop(upload);
    if corrected.changed == 0 {
        return Err(Problem::conflict(
            "the file changes nothing of the key that is held; nothing was done",
        ));
    }
    // Two corrections at once would each be made from the same key, and the first would be lost.
    let now = api
        .centre
        .read(|state| state.paper(paper).map(|row| row.key_version));
    if now != Some(before) {
        return Err(Problem::conflict(
            "somebody else corrected the key at the same time; send this correction again",
        ));
    }
    let version = propose(&api, paper, wrapped).await?;
    if version.0 != before.0 + 1 {
        tracing::error!(%paper, %before, %version, "two corrections of a key crossed; check the last one");
        return Err(Problem::conflict(
            "somebody else corrected the key at the same time: both versions are kept and the newest lacks the other's \
             changes; send the other correction again",
        ));
    }
    tracing::info!(%paper, %version, changed = corrected.changed, "an answer key was corrected");
    Ok(axum::Json(KeyCorrected {
        paper: paper.to_string(),
        key_version: version.0,
        changed: corrected.changed as u64,
        dropped: corrected.dropped as u64,
        bonus: corrected.bonus as u64,
        warnings: corrected.warnings.into_iter().map(InputError::from).collect(),
        score_again: score_again(&api, paper),
    }))
}

/// The paper's sittings that have scores, each with the board's decision on late answers.
fn score_again(api: &Api, paper: PaperRef) -> Vec<ScoreAgain> {
    api.centre.read(|state| {
        let sittings = state.sittings().filter(|sitting| sitting.paper == paper);
        let sets = sittings.filter_map(|sitting| state.current_scores(sitting.id));
        sets.map(|set| ScoreAgain {
            sitting: set.sitting,
            count_late: set.policy == LatePolicy::CountLate,
        })
        .collect()
    })
}

async fn propose(api: &Api, paper: PaperRef, wrapped_answer_key: Vec<u8>) -> Result<KeyVersion, Problem> {
    let command = Command::CorrectKey {
        paper,
        wrapped_answer_key,
    };
    let Outcome::Key(version) = api.propose(command).await? else {
        return Err(Problem::fault("correcting a key gave an unexpected answer"));
    };
    Ok(version)
}

fn held(api: &Api, paper: PaperRef) -> Result<Held, Problem> {
    let found = api.centre.read(|state| {
        let row = state.paper(paper)?;
        let key = state.answer_key(paper, row.key_version)?;
        Some(Held {
            version: row.key_version,
            wrapped: key.wrapped.clone(),
            outline: row.outline.clone(),
        })
    });
    found.ok_or_else(|| {
        Problem::not_found(format!(
            "there is no paper {paper}; parikshactl paper list shows them"
        ))
    })
}

fn corrected(api: &Api, paper: PaperRef, held: &Held, file: &[u8]) -> Result<(Corrected, Vec<u8>), Problem> {
    let key = answer_key::open(&api.cluster_key, paper, &held.wrapped)?;
    let corrected = correct_paper(&key, &publish::opened(api, paper)?, file)?;
    corrected
        .key
        .check(&held.outline)
        .map_err(|error| Problem::conflict(error.to_string()))?;
    let bytes = corrected.key.to_bytes().map_err(Problem::fault)?;
    let wrapped = api
        .cluster_key
        .wrap(Secret::Answers(paper), &bytes)
        .map_err(Problem::fault)?;
    Ok((corrected, wrapped))
}
