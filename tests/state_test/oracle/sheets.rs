//! Checks the answer sheets that the closing exported: each against the model, and all against the signed root.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use protocol::ids::SittingId;
use serde_json::{Value, json};
use tests::oracle::{edition_files, signed_root};

use crate::{
    model::{Candidate, ITEMS, Model},
    report::{Metrics, figures},
};

/// `folder` is that of `exam close --out`, and `edition` the centre's row for the closing.
pub(crate) fn judge(model: Model, sitting: SittingId, folder: &Path, edition: &Value) -> Result<Metrics> {
    let [proof, sheets, names] = edition_files(folder, 1)?;
    let (proof, sheets) = (fs::read_to_string(proof)?, fs::read_to_string(sheets)?);
    let key = edition["key"].as_str().context("the closing has no key")?;
    let root = signed_root(&proof, &sheets, key)?;
    ensure!(edition["root"] == root.to_string(), "the centre has another root");
    ensure!(
        signed_root(&proof, &sheets.replacen("science", "social", 1), key).is_err(),
        "the oracle takes a changed sheet too"
    );

    let count = sheets.lines().count();
    ensure!(count == model.everybody().len(), "there are {count} sheets");
    ensure!(fs::read_to_string(&names)?.lines().count() == count);
    for (line, index) in sheets.lines().zip(model.everybody()) {
        compare(line, model.candidate(index), sitting).with_context(|| line.to_owned())?;
    }
    Ok(figures([
        ("sheets", count as u64),
        ("sheets_bytes", sheets.len() as u64),
        ("names_bytes", fs::metadata(&names)?.len()),
        ("proof_bytes", proof.len() as u64),
    ]))
}

fn compare(line: &str, candidate: Candidate, sitting: SittingId) -> Result<()> {
    let (sheet, given): (Value, _) = (serde_json::from_str(line)?, candidate.sheet());
    let mut choices = [b'-'; ITEMS as usize];
    for answer in given.0 {
        choices[usize::from(answer.item.0) - 1] = answer.choice.map_or(b'-', |choice| b'0' + choice);
    }
    let attempt = &sheet["attempts"][0];
    ensure!(sheet["candidate"] == candidate.id().0 && sheet["attempts"][1].is_null());
    ensure!(sheet["medium"] == candidate.medium().code && sheet["category"] == candidate.category());
    ensure!(attempt["sitting"] == sitting.0);
    ensure!(attempt["electives"] == json!([candidate.elective_name()]));
    ensure!(attempt["choices"] == str::from_utf8(&choices)?.trim_end_matches('-'));
    ensure!(attempt["other"] == json!({}));
    ensure!(attempt["receipt"]["digest"] == given.digest().to_string());
    Ok(())
}
