//! Files that were altered, cut short or signed by somebody else.

use std::{fs::File, os::unix::fs::FileExt as _};

use exams::tlog::BoardKey;

use super::centre::{
    EXAM, Published, QUALIFIED, board_bytes, board_key, centre, code_of, codes_bytes, key_of, objections,
    on_disk, portal, schedule_bytes, signed,
};
use crate::{
    Error, ExamFile, FileName, board::Board, certificate::CertificateId, codes::Codes,
    publication::PublicationFile, schedule::Schedule, signed_file::SignedFile,
};

/// Longer than any trailer here.
const END_BYTES: usize = 1000;

fn all_kinds() -> [Vec<u8>; 4] {
    [
        board_bytes(),
        codes_bytes(EXAM, code_of),
        schedule_bytes(),
        Published::final_result().bytes(),
    ]
}

/// Each of the last bytes, and some of every section before them.
fn places(bytes: &[u8]) -> impl Iterator<Item = usize> {
    (0..bytes.len()).filter(|place| place + END_BYTES >= bytes.len() || place % 61 == 0)
}

/// Reads a file before it checks it, as a portal does whose disk goes bad after the check.
fn read_and_check(file: &File, key: &str) -> Result<(), Error> {
    let file = SignedFile::open(file.try_clone()?, key)?;
    match file.name().clone() {
        FileName::Board => Board::read(&file).and_then(|_| file.check_whole()),
        FileName::Test(..) | FileName::Completions(_) | FileName::Exam(_, ExamFile::Marks) => {
            file.check_whole()
        }
        FileName::Exam(_, ExamFile::Codes) => {
            let codes = Codes::open(file)?;
            codes.record_key(&portal(), QUALIFIED, &code_of(QUALIFIED))?;
            codes.file().check_whole()
        }
        FileName::Exam(_, ExamFile::Schedule) => {
            let schedule = Schedule::open(file)?;
            schedule.answer(&key_of(QUALIFIED), QUALIFIED, &objections()[1])?;
            schedule.file().check_whole()
        }
        FileName::Exam(_, ExamFile::Publication(_)) => {
            let file = PublicationFile::open(file, key)?;
            file.certificate(&portal(), &CertificateId::new(&centre(), EXAM, QUALIFIED))?;
            if let Some(record) = file.record(&key_of(QUALIFIED), QUALIFIED)? {
                file.candidate_file(&record, &file.keys()?)?;
            }
            file.check_whole()
        }
    }
}

#[test]
fn a_changed_byte_is_noticed_wherever_it_is() {
    let key = board_key().public();
    for bytes in all_kinds() {
        let file = on_disk(&bytes);
        for place in places(&bytes) {
            file.write_all_at(&[bytes[place] ^ (1 << (place % 8))], place as u64)
                .unwrap();
            assert!(
                read_and_check(&file, &key).is_err(),
                "byte {place} of {}",
                bytes.len()
            );
            file.write_all_at(&[bytes[place]], place as u64).unwrap();
        }
        read_and_check(&file, &key).unwrap();
    }
}

#[test]
fn damage_to_an_open_file_is_never_taken_for_a_wrong_key_or_a_missing_record() {
    let older = include_bytes!("../../golden/format-1/tet-1.2.portal").to_vec();
    for bytes in [Published::final_result().bytes(), older] {
        let (disk, key) = (on_disk(&bytes), board_key().public());
        let signed = SignedFile::open(disk.try_clone().unwrap(), &key).unwrap();
        let file = PublicationFile::open(signed, &key).unwrap();
        let mut faults = 0;
        for place in (0..bytes.len()).step_by(13) {
            disk.write_all_at(&[bytes[place] ^ 1], place as u64).unwrap();
            let found = file.record(&key_of(QUALIFIED), QUALIFIED);
            assert!(!matches!(found, Ok(None)), "byte {place}");
            assert_eq!(file.file().take_failed_read(), found.is_err());
            faults += usize::from(found.is_err());
            disk.write_all_at(&[bytes[place]], place as u64).unwrap();
        }
        assert!(faults > 0);
    }
}

#[test]
fn a_file_that_lacks_or_has_gained_bytes_does_not_open() {
    let key = board_key().public();
    let is_damaged = |file: File| matches!(SignedFile::open(file, &key), Err(Error::Damaged(_)));
    for bytes in all_kinds() {
        let file = on_disk(&bytes);
        for length in places(&bytes).collect::<Vec<_>>().into_iter().rev() {
            file.set_len(length as u64).unwrap();
            assert!(
                is_damaged(file.try_clone().unwrap()),
                "{length} of {}",
                bytes.len()
            );
        }
        for other in [bytes[1..].to_vec(), bytes.repeat(2), [&bytes[..], b"\n"].concat()] {
            assert!(is_damaged(on_disk(&other)));
        }
    }
}

#[test]
fn a_file_of_another_board_or_a_later_format_is_refused_as_that() {
    let stranger = BoardKey::new([8; 32]).public();
    for mut bytes in all_kinds() {
        assert!(matches!(
            SignedFile::open(on_disk(&bytes), &stranger),
            Err(Error::Signature)
        ));
        *bytes.last_mut().unwrap() = 2;
        assert!(matches!(
            SignedFile::open(on_disk(&bytes), &board_key().public()),
            Err(Error::Format(2))
        ));
    }
}

#[test]
fn a_file_opens_only_as_its_own_kind() {
    for (kind, bytes) in all_kinds().iter().enumerate() {
        let opens = [
            Board::read(&signed(bytes)).is_ok(),
            Codes::open(signed(bytes)).is_ok(),
            Schedule::open(signed(bytes)).is_ok(),
            PublicationFile::open(signed(bytes), &board_key().public()).is_ok(),
        ];
        assert_eq!(opens, [0, 1, 2, 3].map(|one| one == kind));
    }
}

#[test]
fn a_signed_file_with_fewer_records_than_its_root_has_leaves_is_refused() {
    let mut published = Published::final_result();
    let [sheet, _] = published.lines(QUALIFIED).unwrap();
    published.table = results::Table::from_lines([sheet.as_bytes()]).unwrap();
    published.results = results::compute(&published.table, &published.publication.inputs).unwrap();
    let file = PublicationFile::open(signed(&published.bytes()), &board_key().public()).unwrap();
    assert!(
        file.check_whole()
            .unwrap_err()
            .to_string()
            .contains("not those of the signed root")
    );
}
