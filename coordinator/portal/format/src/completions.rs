//! A programme's certificates of completion. Their file, numbers and keys have names and contexts of their own, so none
//! can pass for a publication, or for a certificate of the board's.
//!
//! The file has one table, in which a row is found only by the key that decrypts it. So a portal's disk shows how many
//! certificates there are, but not who has one.

use std::{collections::HashSet, io::Write};

use exams::tlog::BoardKey;
use protocol::{
    hash::Hash,
    ids::CandidateId,
    roster::{access_code, access_code_hash, normal_access_code},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    CentreKey, Error, FileName, PortalKeys, RecordKey, is_exam_name,
    keys::derive,
    signed_file::{Revision, SignedFile, Writer},
    table::{self, Table},
};

const HEAD: &str = "completion-head";
const TABLE: &str = "completions";
const RECORD_CONTEXT: &str = "completion";
const SLIP_CONTEXT: &str = "completion slip";
/// Among 100,000 people, two share a serial of this length in one programme out of 200,000. Their check codes still differ.
const SERIAL_DIGITS: usize = 15;

/// The number and the check code that are printed on a certificate of completion.
#[derive(Clone, PartialEq, Eq)]
pub struct CompletionId {
    /// The programme's short name.
    pub programme: String,
    serial: u64,
    /// A secret of 80 bits, formatted like an access code.
    pub check_code: String,
}

/// The unencrypted part of the file: what all its certificates say.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// The programme's title.
    pub programme: String,
    pub title: String,
    pub hours: u16,
    /// The number of certificates, including withdrawn ones. It never falls, unless the centre is restored.
    pub count: u32,
}

/// What one certificate says about its holder.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    pub name: String,
    /// The names with which it could be printed before, oldest first.
    pub former_names: Vec<String>,
    /// Their ID on the programme's list.
    pub id: String,
    pub issued_at: Instant,
    pub withdrawn_at: Option<Instant>,
}

#[derive(Debug)]
pub struct CompletionsFile {
    pub head: Head,
    programme: String,
    file: SignedFile,
    table: Table,
}

impl CompletionId {
    /// Derives both from the person's ID, and not from a counter or a candidate number. So a restored centre gives the
    /// same person the same certificate, and gives it to nobody else.
    pub fn new(centre: &CentreKey, programme: &str, person_id: &str) -> Self {
        let (programme, person) = (programme.to_ascii_lowercase(), exams::fold(person_id));
        let secret = |what: &[u8]| centre.derive(&[what, programme.as_bytes(), person.as_bytes()]);
        let (serial, code) = (secret(b"completion serial"), secret(b"completion check code"));
        let serial = u64::from_be_bytes(std::array::from_fn(|index| serial[index]));
        Self {
            programme,
            serial: serial % 10_u64.pow(SERIAL_DIGITS as u32),
            check_code: access_code(std::array::from_fn(|index| code[index])),
        }
    }

    /// Parses a typed number and check code, ignoring case, spaces and the serial's dashes.
    pub fn parse(number: &str, check_code: &str) -> Option<Self> {
        let number = number.split_whitespace().collect::<String>().to_ascii_lowercase();
        let (programme, serial) = number.split_once("/c").filter(|(name, _)| is_exam_name(name))?;
        let serial = Some(serial.replace('-', "")).filter(|digits| digits.len() == SERIAL_DIGITS)?;
        let code = normal_access_code(check_code)?;
        let groups: Option<Vec<_>> = (0..4).map(|at| code.get(4 * at..4 * at + 4)).collect();
        Some(Self {
            programme: programme.into(),
            serial: serial.parse().ok()?,
            check_code: groups?.join("-"),
        })
    }

    /// Formats the number, such as `FLN-2027/C-01234-56789-01234`. A certificate of the board's has only digits after its slash.
    pub fn number(&self) -> String {
        let group = |place: u32| self.serial / 100_000_u64.pow(place) % 100_000;
        let programme = self.programme.to_ascii_uppercase();
        format!("{programme}/C-{:05}-{:05}-{:05}", group(2), group(1), group(0))
    }

    fn key(&self, keys: &PortalKeys) -> RecordKey {
        let code = self.check_code.replace('-', "");
        keys.derive(&[b"completion", self.number().as_bytes(), code.as_bytes()])
    }
}

fn slip_key(keys: &PortalKeys, programme: &str, code_hash: Hash) -> RecordKey {
    keys.derive(&[b"completion slip", programme.as_bytes(), &code_hash.0])
}

/// Returns the table's keys at which the row that `key` decrypts may be. It is at the first that was free.
fn places(key: &RecordKey) -> impl Iterator<Item = u32> + use<> {
    let hash = derive(&key.0, &[b"place"]);
    let first = u32::from_be_bytes(std::array::from_fn(|index| hash[index]));
    (0..=u32::MAX).map(move |step| first.wrapping_add(step))
}

/// Writes the whole file. Each holder comes with the hash of their access code.
pub fn write(
    out: impl Write,
    (programme, revision): (&str, Revision),
    (centre, portal, board): (&CentreKey, &PortalKeys, &BoardKey),
    head: &Head,
    holders: impl Iterator<Item = (Option<Hash>, Holder)>,
) -> Result<(), Error> {
    let mut writer = Writer::new(out);
    writer.json(HEAD, head)?;
    let mut taken = HashSet::new();
    let mut place = |key: &RecordKey| places(key).find(|one| taken.insert(*one)).unwrap_or_default();
    let rows = holders.flat_map(|(code_hash, holder)| {
        let id = CompletionId::new(centre, programme, &holder.id);
        let key = id.key(portal);
        let record = key.seal_json(RECORD_CONTEXT, &holder);
        let record = record.map(|sealed| (place(&key), sealed));
        let slip = code_hash.map(|hash| {
            let (key, printed) = (
                slip_key(portal, programme, hash),
                format!("{} {}", id.number(), id.check_code),
            );
            Ok((place(&key), key.seal(SLIP_CONTEXT, printed.as_bytes())?))
        });
        [record].into_iter().chain(slip)
    });
    table::write(&mut writer, TABLE, rows)?;
    writer.finish(FileName::Completions(programme.into()), revision, board)
}

impl CompletionsFile {
    /// Fails for a file of another kind.
    pub fn open(file: SignedFile) -> Result<Self, Error> {
        let FileName::Completions(programme) = file.name() else {
            return Err(Error::damaged("it has no certificates of completion"));
        };
        Ok(Self {
            programme: programme.clone(),
            head: file.json(HEAD)?,
            table: Table::open(&file, TABLE)?,
            file,
        })
    }

    pub fn file(&self) -> &SignedFile {
        &self.file
    }

    /// Returns `None` for a wrong number or check code.
    pub fn holder(&self, keys: &PortalKeys, id: &CompletionId) -> Result<Option<Holder>, Error> {
        let json = self.find(&id.key(keys), RECORD_CONTEXT)?;
        // Discard the parser's message, which could quote the plaintext.
        let holder = json.map(|json| serde_json::from_slice(&json)).transpose();
        holder.map_err(|_| Error::damaged("a certificate cannot be parsed"))
    }

    /// Finds a person's certificate by their slip. Returns `None` if they have none, or the normalised `code` is wrong.
    pub fn id_of(
        &self,
        keys: &PortalKeys,
        candidate: CandidateId,
        code: &str,
    ) -> Result<Option<CompletionId>, Error> {
        let key = slip_key(
            keys,
            &self.programme,
            access_code_hash(&keys.code_key, candidate, code),
        );
        Ok(self.find(&key, SLIP_CONTEXT)?.and_then(|printed| {
            let (number, check_code) = str::from_utf8(&printed).ok()?.split_once(' ')?;
            CompletionId::parse(number, check_code)
        }))
    }

    fn find(&self, key: &RecordKey, context: &str) -> Result<Option<Vec<u8>>, Error> {
        for place in places(key) {
            let Some(sealed) = self.table.get(&self.file, place)? else {
                break;
            };
            if let Some(plain) = key.open(context, &sealed) {
                return Ok(Some(plain));
            }
        }
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_rows_whose_keys_lead_to_one_place_are_both_found() {
        let (centre, board) = (CentreKey::new([3; 32]), BoardKey::new([4; 32]));
        let portal = centre.portal_keys(Hash::ZERO);
        let id = |person: &str| CompletionId::new(&centre, "fln", person);
        // A search found these two IDs.
        let people = ["T16591", "T76068"];
        let [first, second] = people.map(|one| places(&id(one).key(&portal)).next());
        assert_eq!(first, second);
        let holders = people.map(|one| Holder {
            name: one.into(),
            former_names: Vec::new(),
            id: one.into(),
            issued_at: Instant(1),
            withdrawn_at: None,
        });
        let head = Head {
            programme: "p".into(),
            title: "t".into(),
            hours: 1,
            count: 2,
        };
        let (disk, rows) = (
            tempfile::tempfile().unwrap(),
            holders.clone().map(|one| (None, one)),
        );
        write(
            &disk,
            ("fln", 1),
            (&centre, &portal, &board),
            &head,
            rows.into_iter(),
        )
        .unwrap();
        let file = CompletionsFile::open(SignedFile::open(disk, &board.public()).unwrap()).unwrap();
        for one in holders {
            assert_eq!(file.holder(&portal, &id(&one.id)).unwrap(), Some(one));
        }
    }
}
