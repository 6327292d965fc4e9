//! Golden bytes of the feed's documents, which the centre sends and nodes store.

use super::{DISTRICT, PAPER, outline};
use crate::{
    amendment::{Amendment, BoardTime, LostChange, Message, Notice, Replacement, SittingAmendment},
    choices::{Choices, ChoicesPage, ElectiveItems},
    codec::golden::{check, check_variants},
    exam::{EditionNotice, Entrant, EntrantsPage, ExamId, SignedEdition},
    feed::{
        CoordinatorEntry, Directory, District, Document, DocumentKey, FeedEntry, FormerTokenKey,
        FormerTokenKeys, HeldDocument, KeyCheck, NeedsPage, NodeEntry, PaperNotice, Release, Reopening,
        RetiredTests, RosterPage, TestNotice, Withdrawal,
    },
    gate::{SittingGate, VersionRange},
    hall::{Hall, Seat, SeatsPage},
    hash::Hash,
    ids::{AttemptKey, CandidateId, CoordinatorId, GrantId, ItemNo, NodeId, Revision, SittingId},
    needs::Need,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

fn candidate() -> Candidate {
    Candidate {
        id: CandidateId(27_001),
        district: DISTRICT,
        name: "Candidate 1".into(),
        roll: "R-1".into(),
        batch: "A".into(),
        extra_permille: 334,
        code_hash: Hash([2; 32]),
    }
}

fn needs() -> NeedsPage {
    NeedsPage {
        page: 2,
        candidates: vec![(CandidateId(7), [Need::Scribe, Need::Contrast].into())],
    }
}

fn of_halls() -> Vec<(&'static str, Document)> {
    let elective = || "s".parse().unwrap();
    let paper = sitting().paper;
    let notice = PaperNotice {
        paper,
        blob: Hash([5; 32]),
        bytes: 9,
        outline: crate::outline::Outline {
            paper,
            items: [].into(),
        },
    };
    let hall = Hall {
        centre: "c".into(),
        name: "h".into(),
    };
    let candidates = vec![(
        CandidateId(7),
        Seat {
            hall,
            label: "A1".into(),
        },
    )];
    vec![
        (
            "11020107 0163 0168 024131",
            Document::Seats(SeatsPage { page: 2, candidates }),
        ),
        (
            "12020107 027572 010173",
            Document::Choices(ChoicesPage {
                page: 2,
                candidates: vec![(
                    CandidateId(7),
                    Choices {
                        medium: "ur".into(),
                        electives: [elective()].into(),
                    },
                )],
            }),
        ),
        (
            "130301 05x32 09 030100 0101730102",
            Document::ElectivePaper(notice, ElectiveItems([(elective(), [ItemNo(2)].into())].into())),
        ),
        (
            "14090201 07 01 014e 00 00 00 02x32 0104 0163 0168 0131 027572 00 0101",
            entrants(),
        ),
        ("15090174", Document::ExamTitle(ExamId(9), "t".into())),
        (
            "160902 0bx32 0104 03x32",
            Document::Edition(EditionNotice::new(edition(), [&sitting()])),
        ),
        ("1701 0c 306130623063306430653066 06 02", hall_codes()),
    ]
}

fn of_sites() -> Vec<(&'static str, Document)> {
    vec![
        ("18 010105 0176 03x32", Document::Site(site())),
        (
            "19 0104 010301",
            Document::Retired(crate::feed::Retired {
                sittings: [SittingId(4)].into(),
                papers: [PAPER].into(),
            }),
        ),
        (
            "1a 09 01 03x32",
            Document::Lock(crate::lock::ExamLock::new(ExamId(9), true, Hash([3; 32]))),
        ),
        ("1b 0301 01 026d72", Document::Languages(PAPER, vec!["mr".into()])),
    ]
}

pub(super) fn site() -> crate::site::SiteInfo {
    let site = crate::site::Site {
        district: crate::ids::DistrictId(1),
        venue: Some(crate::site::VenueId(5)),
    };
    crate::site::SiteInfo::new(site, "v".into(), Hash([3; 32]))
}

fn hall_codes() -> Document {
    let hall = serde_json::from_str(r#""0a0b0c0d0e0f""#).unwrap();
    Document::HallCodes([((hall, crate::hall::Day(3)), 2)].into_iter().collect())
}

fn edition() -> SignedEdition {
    SignedEdition::new(ExamId(9), 2, Hash([11; 32]))
}

fn entrants() -> Document {
    let candidate = Candidate {
        id: CandidateId(7),
        district: crate::ids::DistrictId(1),
        name: "N".into(),
        roll: String::new(),
        batch: String::new(),
        extra_permille: 0,
        ..candidate()
    };
    let hall = Hall {
        centre: "c".into(),
        name: "h".into(),
    };
    let choices = Choices {
        medium: "ur".into(),
        ..Choices::default()
    };
    let seat = Seat {
        hall,
        label: "1".into(),
    };
    let entrant = Entrant::new(
        candidate,
        Some(SittingId(4)),
        seat,
        choices,
        [Need::Scribe].into(),
    );
    Document::Entrants(EntrantsPage::new(ExamId(9), 2, vec![entrant]))
}

fn reopening() -> Reopening {
    Reopening {
        id: GrantId(7),
        attempt: AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(1),
        },
        submitted: Instant(1),
        left_ms: 3,
        lapses: Instant(2),
        why: "x".into(),
    }
}

pub(super) fn sitting() -> Sitting {
    Sitting {
        id: SittingId(4),
        title: "Morning".into(),
        paper: PAPER,
        opens: Instant(1_700_000_000_000),
        closes: Instant(1_700_000_100_000),
        duration_ms: 60_000,
        districts: vec![DISTRICT],
        batch: "A".into(),
        order_secret: Hash([3; 32]),
    }
}

fn directory() -> Directory {
    Directory {
        nodes: vec![NodeEntry {
            id: NodeId(5),
            name: "pune-1".into(),
            district: DISTRICT,
            link_address: "127.0.0.1:7411".into(),
            candidate_url: "https://127.0.0.1:8443".into(),
            signing_key: [4; 32],
        }],
        coordinators: vec![CoordinatorEntry {
            id: CoordinatorId(1),
            link_address: "127.0.0.1:7400".into(),
        }],
    }
}

fn gate() -> SittingGate {
    SittingGate {
        sitting: SittingId(4),
        blob: Hash([5; 32]),
        outline: Hash([6; 32]),
        accommodations: Hash([7; 32]),
        versions: VersionRange {
            min: "0.1.0".into(),
            max: String::new(),
        },
    }
}

#[test]
fn documents() {
    let district = District {
        id: DISTRICT,
        name: "Pune".into(),
        token_key: Hash([1; 32]),
        code_key: Hash([2; 32]),
    };
    let notice = PaperNotice {
        paper: PAPER,
        blob: Hash([5; 32]),
        bytes: 70_000,
        outline: outline(),
    };
    let withdrawal = Withdrawal {
        paper: PAPER,
        reason: "it was seen".into(),
    };
    let former = FormerTokenKeys {
        keys: vec![FormerTokenKey {
            key: Hash([10; 32]),
            until: Instant(1_000),
        }],
    };
    let first = vec![
        ("00060450756e65 01x32 02x32", Document::District(district)),
        (
            "0101050670756e652d31060e3132372e302e302e313a373431311668747470733a2f2f3132372e302e302e313a3834 \
             3433 04x32 01010e3132372e302e302e313a37343030",
            Document::Directory(directory()),
        ),
        (
            "020101fb7969060b43616e646964617465203103522d310141fb4e01 02x32",
            Document::Roster(RosterPage {
                page: 1,
                candidates: vec![candidate()],
            }),
        ),
        (
            "0304074d6f726e696e670301fd00d0ca9f17030000fd40ddcd9f17030000fb60ea01060141 03x32",
            Document::Sitting(sitting()),
        ),
        ("040301 05x32 fc7011010003010101010004", Document::Paper(notice)),
        (
            "050301 08x32",
            Document::Release(Release {
                paper: PAPER,
                key: [8; 32],
            }),
        ),
        ("0604 05x32 06x32 07x32 05302e312e3000", Document::Gate(gate())),
        (
            "070301 09x32",
            Document::Check(KeyCheck {
                paper: PAPER,
                commitment: Hash([9; 32]),
            }),
        ),
        ("0803010b697420776173207365656e", Document::Withdrawal(withdrawal)),
        // The variants below were added after commit 13700c9.
        ("0901 0ax32 fbd007", Document::FormerKeys(former)),
        ("0a026361", Document::Authorities("ca".into())),
        ("0b010701010203040178", Document::Reopenings(vec![reopening()])),
        ("0c020107020103", Document::Needs(needs())),
        (
            "0d01050178",
            Document::WebCertificates(vec![(NodeId(5), "x".into())]),
        ),
    ];
    check_variants(&[first, of_the_board(), of_halls(), of_sites(), of_tests()].concat());
}

#[test]
fn keys_of_documents() {
    check_variants(&[
        ("00", DocumentKey::District),
        ("01", DocumentKey::Directory),
        ("0201", DocumentKey::Roster(1)),
        ("0304", DocumentKey::Sitting(SittingId(4))),
        ("040301", DocumentKey::Paper(PAPER)),
        ("050301", DocumentKey::Release(PAPER)),
        ("0604", DocumentKey::Gate(SittingId(4))),
        ("070301", DocumentKey::Check(PAPER)),
        ("080301", DocumentKey::Withdrawal(PAPER)),
        // The variants below were added after commit 13700c9.
        ("09", DocumentKey::FormerKeys),
        ("0a", DocumentKey::Authorities),
        ("0b", DocumentKey::Reopenings),
        ("0c02", DocumentKey::Needs(2)),
        ("0d", DocumentKey::WebCertificates),
        ("0e04", DocumentKey::Amendment(SittingId(4))),
        ("0f", DocumentKey::TelephoneKey),
        ("1002", DocumentKey::Seats(2)),
        ("1102", DocumentKey::Choices(2)),
        ("120902", DocumentKey::Entrants(ExamId(9), 2)),
        ("1309", DocumentKey::ExamTitle(ExamId(9))),
        ("140902 0bx32", DocumentKey::Edition(edition())),
        ("15", DocumentKey::HallCodes),
        ("16", DocumentKey::Site),
        ("17", DocumentKey::Retired),
        ("1809", DocumentKey::Lock(ExamId(9))),
        ("190301", DocumentKey::Languages(PAPER)),
        ("1a09", DocumentKey::Test(ExamId(9))),
        ("1b", DocumentKey::RetiredTests),
        ("1c", DocumentKey::Zone),
    ]);
}

#[test]
fn an_entry() {
    let document = Document::Roster(RosterPage {
        page: 0,
        candidates: vec![],
    });
    check(&[(
        "fb2c01020000",
        FeedEntry {
            revision: Revision(300),
            document,
        },
    )]);
}

#[test]
fn a_held_document() {
    let held = HeldDocument {
        key: DocumentKey::Directory,
        revision: Revision(300),
        hash: [1; 8],
    };
    // Added after commit 13700c9.
    check(&[("01fb2c 01x9", held)]);
}

pub(super) fn amendment() -> SittingAmendment {
    let message = Message {
        question: Some((PAPER, ItemNo(14))),
        text: "z".into(),
        translations: [("mr".into(), "w".into())].into(),
    };
    let amendment = Amendment {
        moved: Some((Instant(1), -2)),
        opens_late_ms: 4,
        time: BoardTime {
            late_ms: 5,
            more_ms: 6,
        },
        reserve: Some(SittingId(7)),
        cancelled: Some("x".into()),
        reason: Some((Instant(2), "y".into())),
        notices: [Notice {
            at: Instant(3),
            message,
        }]
        .into(),
    };
    SittingAmendment {
        sitting: SittingId(4),
        order_secret: Hash([7; 32]),
        amendment,
    }
}

#[test]
fn a_lost_resit() {
    let resit = Replacement::Resit {
        original: SittingId(3),
        candidates: [CandidateId(9)].into(),
    };
    check(&[(
        "0104074d6f726e696e670301fd00d0ca9f17030000fd40ddcd9f17030000fb60ea01060141 03x32 01030109",
        LostChange::Replacement(sitting(), resit),
    )]);
}

fn of_tests() -> Vec<(&'static str, Document)> {
    let notice = TestNotice::new(true, false, Some("x".into()));
    let retired = RetiredTests::new(Instant(2), [ExamId(9)].into());
    vec![
        ("1c09 01 00 010178", Document::Test(ExamId(9), notice)),
        (
            "1c09 01 01 00",
            Document::Test(ExamId(9), TestNotice::new(true, true, None)),
        ),
        (
            "1c09 01 03 00",
            Document::Test(ExamId(9), TestNotice::new(true, true, None).unsupervised()),
        ),
        ("1d 04 0109", Document::RetiredTests(retired)),
        (
            "1e 0c417369612f4b6f6c6b617461 fbb09a",
            Document::Zone(crate::zone::Zone::INDIA),
        ),
        (
            "1f 0301 01 026d72 0131",
            Document::LanguagesAndPenalty(PAPER, vec!["mr".into()], "1".into()),
        ),
    ]
}

fn of_the_board() -> Vec<(&'static str, Document)> {
    vec![
        (
            "0e04 07x32 010203 04 0506 0107 010178 01040179 01 06 0103010e 017a 01026d720177",
            Document::Amendment(amendment()),
        ),
        (
            "0f04074d6f726e696e670301fd00d0ca9f17030000fd40ddcd9f17030000fb60ea01060141 03x32 0003",
            Document::Replacement(
                sitting(),
                Replacement::Reserve {
                    original: SittingId(3),
                },
            ),
        ),
        ("10 07x32", Document::TelephoneKey(Hash([7; 32]))),
    ]
}
