//! Checks exported answer sheets against their signed root, as an auditor's own program would: by RFC 6962 and C2SP, with none of the
//! product's code.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use ed25519_dalek::{Signature, VerifyingKey};
use protocol::hash::Hash;
use serde_json::Value;

/// The observer's file, the sheets and the names of one edition, in a folder of `parikshactl`.
pub fn edition_files(folder: &Path, number: u32) -> Result<[PathBuf; 3]> {
    let files = [".tlog-proof", "-sheets.jsonl", "-names.jsonl"]
        .map(|ending| folder.join(format!("{number}{ending}")));
    ensure!(
        files.iter().all(|file| file.is_file()),
        "not all of {files:?} are there"
    );
    Ok(files)
}

/// The root that an observer's file signs with `key`, a C2SP verifier key. Fails unless it covers the file's manifest and exactly these
/// sheets, one on each line.
pub fn signed_root(proof: &str, sheets: &str, key: &str) -> Result<Hash> {
    let [head, checkpoint, signature] = proof.split("\n\n").collect::<Vec<_>>()[..] else {
        anyhow::bail!("the observer's file does not have three parts")
    };
    let key = STANDARD.decode(key.splitn(3, '+').nth(2).context("the key has no third part")?)?;
    let signature = STANDARD.decode(signature.split_whitespace().nth(2).context("nobody signed")?)?;
    // The key begins with its algorithm, and the signature with the key's id.
    VerifyingKey::try_from(key.get(1..).unwrap_or_default())?.verify_strict(
        format!("{checkpoint}\n").as_bytes(),
        &Signature::from_slice(signature.get(4..).unwrap_or_default())?,
    )?;

    let extra = head.lines().find_map(|line| line.strip_prefix("extra "));
    let manifest = String::from_utf8(STANDARD.decode(extra.context("there is no manifest")?)?)?;
    let leaves: Vec<Hash> = std::iter::once(manifest.as_str())
        .chain(sheets.lines())
        .map(|line| Hash::sha256(&[&[0], line.as_bytes()].concat()))
        .collect();
    let root = root_of(&leaves);
    let found = [leaves.len().to_string(), STANDARD.encode(root.0)];
    ensure!(
        checkpoint.lines().skip(1).eq(&found),
        "the sheets give {found:?}, and signed is {checkpoint:?}"
    );
    ensure!(serde_json::from_str::<Value>(&manifest)?["sheets"] == leaves.len() - 1);
    Ok(root)
}

/// There is always a leaf: the manifest.
fn root_of(leaves: &[Hash]) -> Hash {
    if let [only] = leaves {
        return *only;
    }
    let (left, right) = leaves.split_at(leaves.len().next_power_of_two() / 2);
    Hash::sha256(&[&[1][..], &root_of(left).0, &root_of(right).0].concat())
}
