//! A portal's signed files without a centre, made by the product's own code from made-up sheets. All of it follows from the candidates'
//! numbers, so a test knows each code, name and total without asking.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
    fs::{self, File},
    io::BufWriter,
    ops::Range,
    path::PathBuf,
};

use anyhow::{Result, anyhow};
use exams::{
    Stage,
    edition::{self, ClosedSitting, Edition, Heads},
    portal::Timing,
    sheet::{Identity, Sheet, SheetAttempt, SheetReceipt},
    tlog::BoardKey,
    tree::{self, Proof},
};
use papers::{AnswerKey, KeySet};
use portal_format::{
    CentreKey, ExamFile, FileName, Invitation, PortalKeys, board, codes,
    publication::{self, Source},
    schedule::{self, Round},
};
use protocol::{
    hash::Hash,
    ids::{self, CandidateId, DistrictId, SittingId},
    paper::Paper,
    record::SubmittedBy,
    roster::{access_code, access_code_hash},
    time::Instant,
};
use results::{
    Inputs, Rules, RulesVersion, SittingFacts, Status, Table,
    keys::{self, KeyVersion},
    publication::{Heading, Publication},
};

use crate::crowd::SignIn;

/// Every name begins with this.
pub const GIVEN_NAME: &str = "कलावती";
/// Everybody's.
pub const MOTHERS_NAME: &str = "Sulochana";
/// Every question begins with this.
pub const STEM: &str = "Which of these is right in case";

const BOARD: &str = "State Council of Examination";
const PAPER: &str = "1v1";
const SITTING: SittingId = SittingId(1);
const QUESTIONS: u8 = 150;
const DISTRICTS: u16 = 37;
const CODE_KEY: Hash = Hash([3; 32]);
/// 23 November 2025. Everything happened then.
const THEN: Instant = Instant(1_763_899_200_000);
/// In the year 2100.
const FAR_AHEAD: Instant = Instant(4_102_444_800_000);

/// A board with its keys, which writes files into one folder as if it were a stick.
pub struct Board {
    /// Opens what a portal has stored.
    pub centre: CentreKey,
    portal: PortalKeys,
    key: BoardKey,
    stick: PathBuf,
}

/// An exam of 150 questions in five sections, which all its candidates have sat.
pub struct Exam<'a> {
    /// Its short name.
    pub name: &'a str,
    /// Their numbers.
    pub candidates: Range<u32>,
    /// Its publications, which are all live. The last takes objections.
    pub stages: &'a [Stage],
}

/// A candidate's admit card.
pub fn sign_in(number: u32) -> SignIn {
    let random = hash("code", number);
    SignIn {
        candidate: CandidateId(number),
        code: access_code(std::array::from_fn(|place| random.0[place])),
        district: String::new(),
    }
}

/// A candidate's whole name.
pub fn name(number: u32) -> String {
    format!("{GIVEN_NAME} पाटील {number}")
}

/// A candidate's answers as their sheet has them: a digit for each question.
pub fn choices(number: u32) -> String {
    let random: Vec<_> = (0..5)
        .flat_map(|part| hash(&format!("choices {part}"), number).0)
        .collect();
    let skill = random[usize::from(QUESTIONS)] / 2;
    let choice = |(item, luck): (u8, &u8)| if *luck < skill { right(item) } else { luck % 4 + 1 };
    (1..=QUESTIONS)
        .zip(&random)
        .map(|one| char::from(b'0' + choice(one)))
        .collect()
}

/// A candidate's marks, counted without the product's scoring.
pub fn total(number: u32) -> usize {
    let choices = (1..=QUESTIONS).zip(choices(number).into_bytes());
    choices
        .filter(|(item, choice)| *choice == b'0' + right(*item))
        .count()
}

fn right(item: u8) -> u8 {
    item % 4 + 1
}

fn hash(purpose: &str, number: u32) -> Hash {
    Hash::blake3(format!("{purpose} {number}").as_bytes())
}

impl Board {
    /// Writes the board's own file, which lets the portal at `url` take objections. Gives that portal's invitation too.
    pub fn new(stick: impl Into<PathBuf>, url: &str) -> Result<(Self, String)> {
        let centre = CentreKey::new([1; 32]);
        let this = Self {
            portal: centre.portal_keys(CODE_KEY),
            centre,
            key: BoardKey::new([2; 32]),
            stick: stick.into(),
        };
        fs::create_dir_all(&this.stick)?;
        let board = board::Board {
            name: BOARD.into(),
            contact: exams::board::Contact::default(),
            notices: Vec::new(),
            notices_revision: None,
            exam_servers: [].into(),
            district_ids: [].into(),
            hides_objections_url: false,
            objections_url: Some(url.into()),
            takes_sheet_objections: true,
            zones: Vec::new(),
        };
        board.write(this.create(&FileName::Board)?, THEN.0, &this.key)?;
        let invitation = Invitation {
            url: url.into(),
            board_key: this.key.public(),
            token_hash: Hash::blake3(this.centre.token(url).as_bytes()),
            keys: this.portal.clone(),
        };
        Ok((this, invitation.to_string()))
    }

    /// Writes all files of an exam.
    pub fn publish(&self, exam: &Exam<'_>) -> Result<()> {
        let create = |kind| self.create(&FileName::Exam(exam.name.into(), kind));
        let all_keys = (&self.centre, &self.portal, &self.key);
        let hashes = exam.candidates.clone().map(sign_in).map(|one| {
            let hash = access_code_hash(&CODE_KEY, one.candidate, &one.code.replace('-', ""));
            (one.candidate, hash)
        });
        codes::write(
            create(ExamFile::Codes)?,
            (exam.name, THEN.0),
            all_keys,
            hashes,
            &[],
        )?;

        let (paper, key) = paper()?;
        let lines = exam.candidates.clone().map(lines).collect::<Result<Vec<_>>>()?;
        let table = Table::from_lines(lines.iter().map(|[sheet, _]| sheet.as_bytes()))?;
        let inputs = inputs(key)?;
        let results = results::compute(&table, &inputs)?;
        let closing = [self.close(exam, &inputs.keys[0], &lines)?];
        let rows = table.entries().iter().zip(&results.rows);
        let qualified = rows.filter(|(_, row)| row.status == Status::Qualified);
        let (qualified, nobody) = (
            qualified.map(|(entry, _)| entry.candidate).collect(),
            BTreeSet::new(),
        );

        let (mut previous, mut rounds) = (Vec::new(), BTreeMap::new());
        for (stage, number) in exam.stages.iter().zip(1..) {
            let heading = Heading {
                number,
                stage: *stage,
                note: String::new(),
                at: THEN,
                previous: previous.clone(),
                audit_entries: 1,
                audit_hash: Hash::ZERO,
            };
            let publication = Publication::new(2, heading, &closing, inputs.clone(), &results)?;
            let tree = publication.tree(&table, &results);
            let source = Source {
                publication: &publication,
                tree: &tree,
                table: &table,
                results: &results,
                districts: &closing[0].manifest.districts,
                papers: std::slice::from_ref(&paper),
                order_secrets: &[(SITTING, hash("order", 1))].into(),
                certified: if *stage == Stage::Final {
                    &qualified
                } else {
                    &nobody
                },
                lines: &|id| lines.get((id.0 - exam.candidates.start) as usize).cloned(),
            };
            publication::write(create(ExamFile::Publication(number))?, &source, all_keys)?;
            previous.push(tree.root());
            let timing = Timing {
                live_at: THEN,
                objections_until: (previous.len() == exam.stages.len()).then_some(FAR_AHEAD),
            };
            let answers = BTreeMap::new();
            rounds.insert(number, Round { timing, answers });
        }
        let (out, keys) = (create(ExamFile::Schedule)?, (&self.centre, &self.key));
        Ok(schedule::write(
            out,
            (exam.name, THEN.0),
            keys,
            (&rounds, &BTreeMap::new()),
        )?)
    }

    fn create(&self, name: &FileName) -> Result<BufWriter<File>> {
        Ok(BufWriter::with_capacity(
            1 << 20,
            File::create(self.stick.join(name.to_string()))?,
        ))
    }

    fn close(&self, exam: &Exam<'_>, key: &KeyVersion, lines: &[[String; 2]]) -> Result<Proof> {
        let sitting = ClosedSitting {
            title: "Morning".into(),
            paper: PAPER.into(),
            sealed: hash("sealed", 1),
            key_version: ids::KeyVersion(key.version),
            key_hash: key.hash(),
            attempts: lines.len() as u32,
        };
        let manifest = edition::Manifest {
            undelivered: Vec::new(),
            outside_scope: Vec::new(),
            scale: None,
            differences: None,
            format: 2,
            exam: exam.name.into(),
            title: format!("Teacher Eligibility Test, {}", exam.name),
            board: BOARD.into(),
            edition: Edition {
                number: 1,
                at: THEN,
                by: "asha and balu".into(),
                sittings: [SITTING].into(),
                exception: None,
                heads: Heads::default(),
                audit_entries: 1,
                audit_hash: Hash::ZERO,
            },
            previous: None,
            sheets: lines.len() as u32,
            sittings: [(SITTING, sitting)].into(),
            districts: (1..=DISTRICTS)
                .map(|id| (DistrictId(id), format!("District {id}")))
                .collect(),
            key: self.key.public(),
        };
        let sheets = lines.iter().map(|[sheet, _]| sheet.clone().into_bytes());
        Ok(Proof::verify(&tree::sign(&manifest, sheets, &self.key)?)?)
    }
}

fn paper() -> Result<(Paper, AnswerKey)> {
    const SECTIONS: [&str; 5] = ["Pedagogy", "Marathi", "English", "Mathematics", "Environment"];
    let mut csv = String::from("section,key,stem,a,b,c,d\n");
    for item in 1..=QUESTIONS {
        let (section, key) = (
            SECTIONS[usize::from(item - 1) / 30],
            char::from(b'A' + right(item) - 1),
        );
        writeln!(csv, "{section},{key},{STEM} {item}?,North,East,South,West")?;
    }
    let source = import::paper::Source {
        name: "paper.csv",
        bytes: csv.as_bytes(),
        format: None,
        language: "en",
        title: "Paper",
    };
    let mut read = import::paper::read(source).map_err(|errors| anyhow!("{errors}"))?;
    (read.paper.paper, read.key.paper) = (PAPER.parse()?, PAPER.parse()?);
    Ok((read.paper, read.key))
}

fn inputs(key: AnswerKey) -> Result<Inputs> {
    let line = keys::line(hash("key", 1), &KeySet::from(key).to_bytes()?)?;
    let rules = RulesVersion {
        rules: Rules::from_toml(b"pass = \"60%\"\nrounding = \"exact\"")?,
        by: "asha and balu".into(),
        at: THEN,
    };
    let mut inputs = Inputs {
        keys: vec![KeyVersion::new(1, THEN, line)?],
        rules: vec![rules],
        ..Inputs::default()
    };
    let facts = SittingFacts {
        paper: PAPER.into(),
        ..SittingFacts::default()
    };
    inputs.decisions.sittings.insert(SITTING, facts);
    Ok(inputs)
}

/// The lines of a candidate's sheet and name.
fn lines(number: u32) -> Result<[String; 2]> {
    let end = Instant(THEN.0 + 9_000_000);
    let identity = Identity {
        candidate: CandidateId(number),
        salt: hash("name", number),
        name: name(number),
        application: format!("TET25{number:08}"),
        roll: String::new(),
        gender: "F".into(),
        mothers_name: MOTHERS_NAME.into(),
    };
    let attempt = SheetAttempt {
        sitting: SITTING,
        electives: BTreeSet::new(),
        time: Some([THEN, end]),
        receipt: Some(SheetReceipt {
            at: end,
            by: SubmittedBy::Candidate,
            digest: hash("digest", number),
        }),
        choices: choices(number),
        other: BTreeMap::new(),
        reopened: false,
        counts_late: false,
        late_items: 0,
        working_seconds: None,
        place: None,
    };
    let sheet = Sheet {
        candidate: identity.candidate,
        salt: hash("sheet", number),
        name_hash: identity.hash(),
        district: DistrictId((number % u32::from(DISTRICTS)) as u16 + 1),
        sitting: Some(SITTING),
        seat: ["Model School", "Hall 2", "A17"].map(String::from),
        category: "OPEN".into(),
        disability: false,
        date_of_birth: "1990-01-31".into(),
        medium: "mr".into(),
        removed: false,
        attempts: vec![attempt],
    };
    Ok([serde_json::to_string(&sheet)?, serde_json::to_string(&identity)?])
}
