//! A centre that writes every kind of file for the exam of the golden publication in `results`, and the portal that opens them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io::Write as _,
    path::Path,
};

use exams::{
    Stage,
    portal::{
        Evidence, EvidenceKind, Ground, KeyRemedy, Notice, Objection, Question, QuestionAnswer, ResultAnswer,
        Timing,
    },
    sheet::{Identity, Sheet},
    tlog::{BoardKey, Tree},
    tree::Proof,
};
use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, OptionId},
    paper::{Item, ItemKind, Paper, PaperOrder, Text},
    response::Response,
    roster::{access_code, access_code_hash, normal_access_code},
    time::Instant,
};
use results::{
    Results, Status, Table,
    publication::{Heading, Publication, SignedFiles, names},
};

use crate::{
    CentreKey, PortalKeys, RecordKey,
    board::Board,
    codes::{self, Codes},
    publication::{self, PublicationFile, Source},
    schedule::{self, Round},
    signed_file::SignedFile,
};

pub(super) const EXAM: &str = "tet-1";
pub(super) const QUALIFIED: CandidateId = CandidateId(700_101);
pub(super) const DISQUALIFIED: CandidateId = CandidateId(700_106);
pub(super) const ABSENT: CandidateId = CandidateId(700_109);
pub(super) const CANCELLED: CandidateId = CandidateId(700_110);
pub(super) const WITHHELD: CandidateId = CandidateId(700_111);
pub(super) const EVIDENCE: &[u8] = b"%PDF-1.7 page 34 of the textbook";

/// A publication with all that follows from it.
pub(super) struct Published {
    pub(super) publication: Publication,
    pub(super) tree: Tree,
    pub(super) table: Table,
    pub(super) results: Results,
    pub(super) certified: BTreeSet<CandidateId>,
    sheets: BTreeMap<CandidateId, String>,
}

pub(super) fn centre() -> CentreKey {
    CentreKey::new([1; 32])
}

pub(super) fn portal() -> PortalKeys {
    centre().portal_keys(Hash([2; 32]))
}

/// The one that signed the golden publication.
pub(super) fn board_key() -> BoardKey {
    BoardKey::new([7; 32])
}

pub(super) fn everybody() -> impl Iterator<Item = CandidateId> {
    (QUALIFIED.0..=WITHHELD.0).map(CandidateId)
}

pub(super) fn code_of(id: CandidateId) -> String {
    let hash = Hash::sha256(&id.0.to_be_bytes());
    access_code(std::array::from_fn(|place| hash.0[place]))
}

pub(super) fn key_of(id: CandidateId) -> RecordKey {
    centre().record_key(EXAM, id)
}

pub(super) fn on_disk(bytes: &[u8]) -> File {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(bytes).unwrap();
    file
}

pub(super) fn signed(bytes: &[u8]) -> SignedFile {
    let file = SignedFile::open(on_disk(bytes), &board_key().public()).unwrap();
    file.check_whole().unwrap();
    file
}

pub(super) fn open_publication(bytes: &[u8]) -> PublicationFile {
    let file = PublicationFile::open(signed(bytes), &board_key().public()).unwrap();
    file.check_whole().unwrap();
    file
}

pub(super) fn open_codes(bytes: &[u8]) -> Codes {
    Codes::open(signed(bytes)).unwrap()
}

pub(super) fn has(bytes: &[u8], part: impl AsRef<[u8]>) -> bool {
    bytes
        .windows(part.as_ref().len())
        .any(|some| some == part.as_ref())
}

pub(super) fn paper() -> Paper {
    let text = |text: &str| Text::from([("mr".to_owned(), text.to_owned())]);
    Paper {
        paper: "1v1".parse().unwrap(),
        title: text("पेपर १"),
        languages: vec!["mr".into()],
        items: vec![Item::plain(ItemNo(1), ItemKind::Number, text("दोन अधिक दोन?"))],
        order: PaperOrder::Shuffled,
        stimuli: Vec::new(),
        pictures: BTreeMap::new(),
    }
}

impl Published {
    /// The golden publication itself: number 2, a final result.
    pub(super) fn final_result() -> Self {
        Self::new(|_| {})
    }

    pub(super) fn at_stage(stage: Stage) -> Self {
        Self::new(|heading| heading.stage = stage)
    }

    pub(super) fn new(change: impl FnOnce(&mut Heading)) -> Self {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../exam/results/golden/format-1");
        let read = |name: &str| fs::read_to_string(folder.join(name)).unwrap();
        let [proof, decisions, keys, marks] =
            [names::PROOF, names::DECISIONS, names::KEYS, names::MARKS].map(read);
        let (mut golden, _) = SignedFiles {
            proof,
            decisions,
            keys,
            marks,
        }
        .open()
        .unwrap();
        let (mut editions, mut sheets) = (Vec::new(), BTreeMap::new());
        for number in 1..=3 {
            editions.push(Proof::verify(&read(&format!("sheets/{number}.tlog-proof"))).unwrap());
            for line in read(&format!("sheets/{number}-sheets.jsonl")).lines() {
                sheets.insert(
                    serde_json::from_str::<Sheet>(line).unwrap().candidate,
                    line.to_owned(),
                );
            }
        }
        let table = Table::from_lines(sheets.values().map(String::as_bytes)).unwrap();
        let results = results::compute(&table, &golden.inputs).unwrap();
        change(&mut golden.manifest.heading);
        let publication = Publication::new(
            golden.manifest.format,
            golden.manifest.heading,
            &editions,
            golden.inputs,
            &results,
        )
        .unwrap();
        let is_final = publication.manifest.heading.stage.is_final();
        let rows = table.entries().iter().zip(&results.rows);
        let qualified = rows.filter(|(_, row)| is_final && row.status == Status::Qualified);
        Self {
            certified: qualified.map(|(entry, _)| entry.candidate).collect(),
            tree: publication.tree(&table, &results),
            publication,
            table,
            results,
            sheets,
        }
    }

    /// The lines of the sheet and of the name that it has the hash of.
    pub(super) fn lines(&self, id: CandidateId) -> Option<[String; 2]> {
        let identity = Identity {
            candidate: id,
            salt: Hash::sha256(format!("name {id}").as_bytes()),
            name: format!("परीक्षार्थी {id}"),
            application: format!("A{id}"),
            roll: String::new(),
            gender: String::new(),
            mothers_name: String::new(),
        };
        Some([
            self.sheets.get(&id)?.clone(),
            serde_json::to_string(&identity).unwrap(),
        ])
    }

    pub(super) fn bytes(&self) -> Vec<u8> {
        let sittings = self.publication.inputs.decisions.sittings.keys();
        let source = Source {
            publication: &self.publication,
            tree: &self.tree,
            table: &self.table,
            results: &self.results,
            districts: &[(DistrictId(1), "Pune".into()), (DistrictId(2), "Beed".into())].into(),
            papers: &[paper()],
            order_secrets: &sittings.map(|id| (*id, Hash([id.0 as u8; 32]))).collect(),
            certified: &self.certified,
            lines: &|id| self.lines(id),
        };
        let mut bytes = Vec::new();
        publication::write(&mut bytes, &source, (&centre(), &portal(), &board_key())).unwrap();
        bytes
    }

    pub(super) fn file(&self) -> PublicationFile {
        open_publication(&self.bytes())
    }
}

pub(super) fn code_hash(id: CandidateId, code: &str) -> Hash {
    access_code_hash(&portal().code_key, id, &normal_access_code(code).unwrap())
}

pub(super) fn codes_bytes(exam: &str, code_of: impl Fn(CandidateId) -> String) -> Vec<u8> {
    let mut bytes = Vec::new();
    let hashes = everybody().map(|id| (id, code_hash(id, &code_of(id))));
    codes::write(
        &mut bytes,
        (exam, 20),
        (&centre(), &portal(), &board_key()),
        hashes,
        &[],
    )
    .unwrap();
    bytes
}

pub(super) fn board() -> Board {
    Board {
        name: "State Council".into(),
        contact: exams::board::Contact::default(),
        notices: vec![Notice {
            at: Instant(9),
            text: [("ur".into(), "نتیجہ کل آئے گا".into())].into(),
        }],
        notices_revision: None,
        exam_servers: [].into(),
        district_ids: [].into(),
        hides_objections_url: false,
        objections_url: Some("https://results.example.org".into()),
        takes_sheet_objections: false,
        zones: Vec::new(),
    }
}

pub(super) fn board_bytes() -> Vec<u8> {
    let mut bytes = Vec::new();
    board().write(&mut bytes, 10, &board_key()).unwrap();
    bytes
}

/// Question 3 of publication 1 is dropped in Urdu.
pub(super) fn rounds() -> BTreeMap<u32, Round> {
    let answer = QuestionAnswer {
        text: "The Urdu text is wrong.".into(),
        remedy: Some(KeyRemedy::Drop),
        mediums: vec!["ur".into()],
    };
    let round = |live_at, objections_until, answers| Round {
        timing: Timing {
            live_at: Instant(live_at),
            objections_until,
        },
        answers,
    };
    let answers = BTreeMap::from([("1v1".to_owned(), [(ItemNo(3), answer)].into())]);
    [
        (1, round(100, Some(Instant(200)), answers)),
        (2, round(300, None, BTreeMap::new())),
    ]
    .into()
}

pub(super) fn result_answer() -> ResultAnswer {
    ResultAnswer {
        text: "Your caste certificate has arrived.".into(),
        is_accepted: true,
    }
}

/// [`QUALIFIED`] has an answer about her result in publication 2.
pub(super) fn schedule_bytes() -> Vec<u8> {
    let mut bytes = Vec::new();
    let answers = [(QUALIFIED, [(2, result_answer())].into())].into();
    schedule::write(
        &mut bytes,
        (EXAM, 30),
        (&centre(), &board_key()),
        (&rounds(), &answers),
    )
    .unwrap();
    bytes
}

/// Those of [`QUALIFIED`]: to question 3 in publication 1, and to her result in publication 2.
pub(super) fn objections() -> [Objection; 2] {
    let to_question = Objection {
        publication: 1,
        question: Some(Question {
            paper: "1v1".into(),
            item: ItemNo(3),
        }),
        medium: "ur".into(),
        ground: Ground::Translation,
        proposed: Some(Response::Choice(OptionId(2))),
        text: "ترجمہ غلط ہے".into(),
        evidence: Some(Evidence {
            id: key_of(QUALIFIED).evidence_id(EVIDENCE),
            kind: EvidenceKind::Pdf,
            bytes: EVIDENCE.len() as u32,
        }),
        at: Instant(150),
        is_withdrawn: false,
    };
    let to_result = Objection {
        publication: 2,
        question: None,
        ground: Ground::Details,
        proposed: None,
        evidence: None,
        ..to_question.clone()
    };
    [to_question, to_result]
}
