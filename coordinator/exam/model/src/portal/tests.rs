use protocol::{codec::golden::check_variants, ids::OptionId};

use super::*;

fn objection(item: Option<u16>, ground: Ground) -> Objection {
    Objection {
        publication: 1,
        question: item.map(|item| Question {
            paper: "1v1".into(),
            item: ItemNo(item),
        }),
        medium: "mr".into(),
        ground,
        proposed: None,
        text: "पान ३४\n\tपहा".into(),
        evidence: None,
        at: Instant(1),
        is_withdrawn: false,
    }
}

#[test]
fn a_ground_must_fit_what_is_objected_to() {
    for (ground, fits) in [
        (Ground::Other, [true, true]),
        (Ground::WrongKey, [true, false]),
        (Ground::Marks, [false, true]),
    ] {
        assert_eq!(
            [Some(3), None].map(|item| objection(item, ground).refusal().is_none()),
            fits
        );
    }
    assert!(
        objection(Some(0), Ground::Other).refusal().is_some(),
        "item 0 is the place of the result"
    );
    let proposed = Some(Response::Choice(OptionId(1)));
    assert!(
        Objection {
            proposed,
            ..objection(None, Ground::Marks)
        }
        .refusal()
        .is_some()
    );
}

#[test]
fn texts_are_bounded_and_a_refusal_never_quotes_them() {
    let base = objection(Some(3), Ground::Unclear);
    let with_text = |text| Objection { text, ..base.clone() };
    assert_eq!(with_text("क".repeat(TEXT_CHARS_MAX)).refusal(), None);
    for refused in [
        with_text("क".repeat(TEXT_CHARS_MAX + 1)),
        with_text("क\u{1b}".into()),
        Objection {
            proposed: Some(Response::Text("क".repeat(PROPOSED_BYTES_MAX))),
            ..base.clone()
        },
        Objection {
            medium: "क".repeat(NAME_BYTES_MAX),
            ..base.clone()
        },
    ] {
        assert!(refused.refusal().unwrap().is_ascii());
    }
}

#[test]
fn a_slip_stays_when_the_objection_changes_and_differs_by_its_place() {
    let slip = |item, ground, candidate| objection(item, ground).slip("tet", CandidateId(candidate));
    let first = slip(Some(3), Ground::WrongKey, 7);
    assert_eq!((first.len(), &first), (9, &slip(Some(3), Ground::Unclear, 7)));
    for other in [
        slip(Some(4), Ground::Other, 7),
        slip(None, Ground::Other, 7),
        slip(Some(3), Ground::Other, 8),
    ] {
        assert_ne!(first, other);
    }
}

#[test]
fn evidence_is_told_by_its_first_bytes() {
    let kind = |file: &[u8]| EvidenceKind::of(file).map(EvidenceKind::extension);
    assert_eq!(kind(b"\xef\xbb\xbf%PDF-1.4"), Some("pdf"));
    assert_eq!(kind(b"\xff\xd8\xff\xe0%PDF-"), Some("jpg"));
    assert_eq!(kind(b"\x89PNG\r\n"), Some("png"));
    for other in [
        &b""[..],
        b"<svg>",
        b"PK\x03\x04",
        &[&[0; 1024][..], b"%PDF-"].concat(),
    ] {
        assert_eq!(kind(other), None);
    }
}

#[test]
fn stored_variants_keep_their_numbers() {
    check_variants(&[
        ("00", EvidenceKind::Pdf),
        ("01", EvidenceKind::Jpeg),
        ("02", EvidenceKind::Png),
    ]);
    check_variants(&[
        ("00 0142", KeyRemedy::Key("B".into())),
        ("01 0142", KeyRemedy::Also("B".into())),
        ("02", KeyRemedy::Drop),
        ("03", KeyRemedy::Bonus),
        ("04", KeyRemedy::Spread),
        ("05", KeyRemedy::Attempted),
    ]);
    check_variants(&[
        ("00", Ground::Other),
        ("01", Ground::WrongKey),
        ("02", Ground::SeveralRight),
        ("03", Ground::NoneRight),
        ("04", Ground::Unclear),
        ("05", Ground::Translation),
        ("06", Ground::OutOfSyllabus),
        ("07", Ground::Marks),
        ("08", Ground::Details),
        ("09", Ground::Status),
        ("0a", Ground::NotMyAnswer),
    ]);
}
