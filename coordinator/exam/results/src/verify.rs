//! Verifies a publication without the centre. It does not trust the signer at all, because the people who sign are the
//! people who could forge.
//!
//! The board is bound by the closing that the observer took away, and by its own earlier publications. Every later
//! change must be listed, and every result must follow from the sheets and the inputs.

mod claims;
mod differences;
mod edition;
mod history;
mod leaves;
mod report;
mod scale;
mod sheets;

use exams::tlog::{self, ProofFile};

use self::edition::Edition;
pub use self::{
    edition::{EditionFiles, lines},
    report::{Candidate, Fault, FaultKind, Report},
};
use crate::{
    Error, Table,
    candidate_file::CandidateFile,
    listed,
    publication::{ListedEdition, Manifest, Publication, SignedFiles},
};

/// The files of a publication that an auditor gets.
#[derive(Debug, Clone)]
pub struct AuditSet {
    /// The signed root and the inputs.
    pub files: SignedFiles,
    /// The text of `results.jsonl`.
    pub results: Vec<u8>,
    /// The files of the editions of the sheets, in any order.
    pub editions: Vec<EditionFiles>,
}

/// The verifier's independent evidence: files from an earlier date, or from somebody other than the board.
#[derive(Debug, Clone, Default)]
pub struct Evidence {
    /// The editions that the observer kept. If they include the sheets, a fault can name the candidate concerned.
    pub closing: Vec<EditionFiles>,
    /// Another publication of the exam, usually the one before.
    pub previous: Option<SignedFiles>,
    /// The public keys of observers who must have signed.
    pub observers: Vec<String>,
}

/// Verifies an auditor's set. Fails if the publication cannot even be opened. Otherwise it goes on after a fault, so
/// that the report has every fault that can be found.
pub fn audit_set(set: &AuditSet, evidence: &Evidence) -> Result<Report, Error> {
    let (publication, root) = set.files.open()?;
    let Publication { manifest, inputs, .. } = &publication;
    let mut report = Report::new(manifest, root);
    let kept = check_signers(
        &mut report,
        manifest,
        &ProofFile::parse(&set.files.proof)?,
        evidence,
    )?;
    let previous = evidence.previous.as_ref().map(SignedFiles::open).transpose();
    let previous = previous.map_err(|why| Error(format!("the previous publication: {why}")))?;
    let editions = sheets::editions(&mut report, manifest, &set.editions)?;
    let manifests: Vec<_> = editions.iter().map(|one| &one.proof.manifest).collect();
    report.listed.extend(listed::changes(inputs, &manifests, None));
    if let Some((previous, _)) = previous
        .as_ref()
        .filter(|(one, _)| one.manifest.heading.number < manifest.heading.number)
    {
        let new = listed::changes(inputs, &manifests, Some(previous));
        let new: std::collections::BTreeSet<_> = new.into_iter().collect();
        for line in report.listed.iter_mut().filter(|line| new.contains(*line)) {
            line.insert_str(0, "new: ");
        }
    }
    let table = Table::from_lines(sheets::counting(
        &mut report,
        (&editions, &kept),
        &inputs.decisions,
    )?)?;
    differences::check(&mut report, &editions);
    claims::check_places(&mut report, &inputs.decisions, &editions)?;
    claims::check_missing_answers(&mut report, &inputs.decisions, &table);
    history::list_readmitted(&mut report, inputs, &table);
    history::check_keys(&mut report, &publication, &editions);
    history::check_sittings(&mut report, inputs, &editions);
    history::check_deliveries(&mut report, &publication, &editions);
    scale::check_signed(&mut report, inputs, &editions);
    scale::check(&mut report, &publication, &editions)?;
    leaves::check(&mut report, &publication, &table, &set.results)?;
    if let Some((previous, root)) = &previous {
        history::check_previous(&mut report, &publication, (previous, *root));
        scale::check_previous(&mut report, &publication, previous);
    } else if manifest.heading.number > 1 {
        report
            .unchecked
            .push("whether it continues the publications before it: that takes the previous one".into());
    }
    report.unchecked.extend([
        "whether the keys are right, and the listed changes are fair".to_owned(),
        "whether the sheets have what candidates answered: their receipts show that".to_owned(),
        "whether the printed list has the right names: each candidate's file shows that".to_owned(),
    ]);
    Ok(report.finish())
}

pub fn candidate_file(text: &str, evidence: &Evidence) -> Result<Report, Error> {
    let file =
        ProofFile::parse(text).map_err(|why| Error(format!("this is not a candidate's file: {why}")))?;
    if Manifest::parse(&file.extra).is_ok() {
        return Err(Error(
            "this is only the root of a publication; name its whole folder".into(),
        ));
    }
    let CandidateFile {
        manifest,
        root,
        leaf,
        identity,
    } = CandidateFile::verify(&file)?;
    let mut report = Report::new(&manifest, root);
    check_signers(&mut report, &manifest, &file, evidence)?;
    report
        .checked
        .push("the sheet, the name and the result are those that the board signed".into());
    if leaf.result.is_some() {
        report.checked.push(
            "the marks and the status follow from the sheet, the key, the markers' marks and the rules"
                .into(),
        );
    }
    if let Some(other) = &evidence.previous {
        let (other, its_root) = other.open()?;
        history::check_chain(&mut report, &manifest, (&other.manifest, its_root));
    }
    report.unchecked.push(
        "the rank, normalised marks, the counts, each single mark of a marker, and whether the sheet is the closing's: those take the auditor's set".into(),
    );
    if leaf.result.as_ref().is_some_and(|one| one.awarded.is_some()) {
        report
            .unchecked
            .push("whether a listed order gives the awarded marks: that takes the auditor's set".into());
    }
    report.candidate = Some(Candidate {
        name: identity.name,
        declared: leaf,
    });
    Ok(report.finish())
}

/// Checks the observers' signatures, and compares the manifest with the editions that the observer kept. Returns those
/// editions.
fn check_signers<'a>(
    report: &mut Report,
    manifest: &Manifest,
    file: &ProofFile,
    evidence: &'a Evidence,
) -> Result<Vec<Edition<'a>>, Error> {
    let keys: Vec<_> = evidence.observers.iter().map(|key| key.trim()).collect();
    let signers = tlog::signers(&file.note, &keys)?;
    for key in keys {
        let name = key.split('+').next().unwrap_or_default();
        if signers.contains(key) {
            report
                .checked
                .push(format!("the observer {name} has signed this root"));
        } else {
            report.fault(
                FaultKind::Signature,
                format!("the observer {name} has not signed this root"),
            );
        }
    }
    let kept = Edition::all(&evidence.closing, "the observer's closing")?;
    if let Some(other) = kept.iter().find(|one| one.proof.manifest.exam != manifest.exam) {
        let (other, own) = (&other.proof.manifest.exam, &manifest.exam);
        return Err(Error(format!(
            "the closing is of exam {other}, and the publication of {own}; name the closing of {own}"
        )));
    }
    if kept.is_empty() {
        report.unchecked.push(
            "whether the board's key signed it, and whether the sheets are those of the closing day: that takes the observer's file".into(),
        );
    } else if kept.iter().any(|one| one.proof.manifest.key != manifest.key) {
        report.fault(
            FaultKind::Signature,
            "it is signed by another key than the closing".into(),
        );
    } else {
        report
            .checked
            .push("it is signed by the key in the observer's file".into());
    }
    for one in &kept {
        check_listed(report, manifest, one);
    }
    Ok(kept)
}

/// Checks that the manifest lists the edition `kept` unchanged. The roots form a chain, so a later edition that matches
/// vouches for the editions before it.
fn check_listed(report: &mut Report, manifest: &Manifest, kept: &Edition<'_>) {
    let number = kept.number();
    match number.checked_sub(1).and_then(|place| manifest.editions.get(place as usize)) {
        Some(listed) if *listed == ListedEdition::of(&kept.proof) => {
            report.checked.push(format!("edition {number} of the sheets has the root in the observer's file"));
        }
        Some(listed) => {
            let (now, then) = (listed.sheets, kept.proof.manifest.sheets);
            let (kind, what) = match now.cmp(&then) {
                std::cmp::Ordering::Greater => (FaultKind::AddedCandidate, format!("it has {now} sheets and had {then}, so a candidate was added")),
                std::cmp::Ordering::Less => (FaultKind::MissingCandidate, format!("it has {now} sheets and had {then}, so a candidate is missing")),
                std::cmp::Ordering::Equal => (FaultKind::ChangedSheet, "a sheet or its manifest was changed".to_owned()),
            };
            report.fault(kind, format!("edition {number} of the sheets is not the one in the observer's file: {what}"));
        }
        None if kept.proof.manifest.edition.at <= manifest.heading.at => report.fault(
            FaultKind::UnlistedException,
            format!("the observer has edition {number} of the sheets, which is older than the publication and is not listed in it"),
        ),
        None if number as usize == manifest.editions.len() + 1
            && kept.proof.manifest.previous != manifest.editions.last().map(|one| one.root) =>
        {
            let text = format!("edition {number} in the observer's file continues other sheets than this publication has");
            report.fault(FaultKind::ChangedSheet, text);
        }
        None => report.unchecked.push(format!(
            "edition {number} of the sheets: the publication dates itself earlier, and does not have it"
        )),
    }
}
