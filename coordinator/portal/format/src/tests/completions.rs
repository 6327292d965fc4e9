//! The file of a programme's certificates of completion.

use protocol::{ids::CandidateId, time::Instant};

use super::centre::{board_key, centre, code_hash, code_of, portal, signed};
use crate::{
    certificate::CertificateId,
    completions::{self, CompletionId, CompletionsFile, Head, Holder},
};

fn holder(number: u32) -> Holder {
    Holder {
        name: format!("Teacher {number}"),
        former_names: Vec::new(),
        id: format!("T{number}"),
        issued_at: Instant(1),
        withdrawn_at: None,
    }
}

fn slip(number: u32) -> (CandidateId, String) {
    let id = CandidateId(number);
    (id, code_of(id).replace('-', ""))
}

pub(super) fn bytes(count: u32) -> Vec<u8> {
    let head = Head {
        programme: "Training".into(),
        title: "Early reading".into(),
        hours: 30,
        count,
    };
    let holders = (0..count).map(|number| {
        let (id, code) = slip(number);
        (Some(code_hash(id, &code)), holder(number))
    });
    let (mut bytes, keys) = (Vec::new(), (&centre(), &portal(), &board_key()));
    completions::write(&mut bytes, ("fln", 1), keys, &head, holders).unwrap();
    bytes
}

/// Checks that each of these people finds their own certificate, under the number that a centre derives.
pub(super) fn assert_opens(bytes: &[u8], people: impl Iterator<Item = u32>) {
    let (file, keys) = (CompletionsFile::open(signed(bytes)).unwrap(), portal());
    for number in people {
        let (candidate, code) = slip(number);
        let id = file.id_of(&keys, candidate, &code).unwrap().unwrap();
        assert!(id == CompletionId::new(&centre(), "FLN", &format!("t{number}")));
        assert_eq!(file.holder(&keys, &id).unwrap(), Some(holder(number)));
        assert!(CertificateId::parse(&id.number(), &id.check_code).is_none());
    }
}

#[test]
fn each_slip_opens_its_own_certificate_and_no_number_is_one_of_the_boards() {
    assert_opens(&bytes(300), 0..300);
    let boards = CertificateId::new(&centre(), "fln", CandidateId(1));
    assert!(CompletionId::parse(&boards.number(), &boards.check_code).is_none());
}
