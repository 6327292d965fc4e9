//! Adds a drill to the catalogue: a sitting, a paper without text and some candidates, all derived from the drill's few
//! parameters. So every node derives the same data, and none of it appears in a list at the centre. Pure.

use protocol::{
    feed::PaperNotice,
    hash::Hash,
    ids::{CandidateId, ItemNo, PaperId, PaperRef, PaperVersion},
    outline::{ItemOutline, Outline, ResponseKind},
    roster::{self, Candidate},
    sitting::Sitting,
    wire::peer::Drill,
};

use super::Catalogue;

/// The maximum duration of a drill. It ends then even if the command that began it has died.
pub const LASTS_MS: u32 = 10 * 60_000;

pub const ITEMS: u16 = 15;

pub const KIND: ResponseKind = ResponseKind::Choice { options: 4 };

/// The placeholder hash of a drill's sealed paper, which is empty.
pub(super) const BLOB: Hash = Hash::ZERO;

const CANDIDATES: u32 = 20;

const PAPER: PaperRef = PaperRef {
    paper: PaperId(u32::MAX),
    version: PaperVersion(1),
};

/// Returns the drill's simulated candidates, each with their access code.
pub fn sign_ins(drill: &Drill) -> impl Iterator<Item = (CandidateId, String)> {
    (1..=CANDIDATES).map(|place| {
        let mut random = [0; 10];
        random.copy_from_slice(
            &blake3::keyed_hash(drill.secret.as_bytes(), &place.to_be_bytes()).as_bytes()[..10],
        );
        (CandidateId(u32::MAX - place), roster::access_code(random))
    })
}

pub(super) fn join(drill: &Drill, catalogue: &mut Catalogue) {
    let Some(district) = &catalogue.district else {
        return;
    };
    let free: Vec<_> = sign_ins(drill).filter(|(id, _)| !catalogue.knows(*id)).collect();
    catalogue.drilled.extend(free.into_iter().map(|(id, code)| {
        let code = roster::normal_access_code(&code).unwrap_or_default();
        let candidate = Candidate {
            id,
            district: district.id,
            name: "Drill".to_owned(),
            roll: String::new(),
            batch: String::new(),
            extra_permille: 0,
            code_hash: roster::access_code_hash(&district.code_key, id, &code),
        };
        (id, candidate)
    }));
    let sitting = Sitting {
        id: drill.sitting,
        title: "Drill".to_owned(),
        paper: PAPER,
        opens: drill.opens,
        closes: drill.opens.plus_ms(LASTS_MS.into()),
        duration_ms: LASTS_MS,
        districts: vec![district.id],
        batch: String::new(),
        order_secret: Hash::ZERO,
    };
    let items = (1..=ITEMS)
        .map(ItemNo)
        .map(|no| (no, ItemOutline { no, kind: KIND }));
    let notice = PaperNotice {
        paper: PAPER,
        blob: BLOB,
        bytes: 0,
        outline: Outline {
            paper: PAPER,
            items: items.collect(),
        },
    };
    catalogue.sittings.insert(sitting.id, sitting);
    catalogue.papers.insert(PAPER, notice);
    catalogue.releases.insert(PAPER, [0; 32]);
}
