//! What a test expects of the verifier's report.

use crate::verify::{self, AuditSet, Evidence, FaultKind, Report};

#[track_caller]
pub(super) fn assert_stands(set: &AuditSet, evidence: &Evidence) -> Report {
    let report = verify::audit_set(set, evidence).unwrap();
    assert_eq!(report.faults, []);
    report
}

#[track_caller]
pub(super) fn assert_fault(set: &AuditSet, evidence: &Evidence, kind: FaultKind, words: &str) {
    let Report { faults, checked, .. } = verify::audit_set(set, evidence).unwrap();
    assert!(
        faults
            .iter()
            .any(|one| one.kind == kind && one.text.contains(words)),
        "{faults:#?}"
    );
    assert!(checked.is_empty(), "a false publication gets no praise");
}

#[track_caller]
pub(super) fn assert_says(lines: &[String], words: &str) {
    assert!(
        lines.iter().any(|line| line.contains(words)),
        "`{words}` is not in {lines:#?}"
    );
}
