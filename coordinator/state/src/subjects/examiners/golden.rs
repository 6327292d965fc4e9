//! The golden commands and rows of this subject.

use exams::blueprint::{Blueprint, BlueprintRow};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{DistrictId, Revision},
    role::Role,
};

use super::{ExaminerCommand, ExaminerId, NewTest, Side, TESTS_LEVEL, Test, TestOptions};
use crate::{
    AccessChange, Act, Command, Credentials, Profile, State,
    SubjectCommand::Examiners,
    exam::ExamSettings,
    model::effects::Changes,
    tests::{Golden, PAPER, World, init},
};

pub(super) const ESHA: ExaminerId = ExaminerId(1);
pub(super) const FARID: ExaminerId = ExaminerId(2);

/// Has two districts, the examiners Esha and Farid, and the officers Asha and Balu. Esha is limited to the first district.
pub(crate) fn with_examiners() -> World {
    let mut world = World::empty();
    world.apply(init("c"));
    world.apply(Command::FinishUpgrade { level: TESTS_LEVEL });
    for name in ["Mumbai", "Pune"] {
        world.apply(Command::AddDistrict { name: name.into() });
    }
    for (name, role, district) in [
        ("Esha", None, Some(DistrictId(1))),
        ("Farid", None, None),
        ("Asha", Some(Role::Officer), None),
        ("Balu", Some(Role::Officer), None),
    ] {
        let profile = Profile {
            name: name.into(),
            roles: role.into_iter().collect(),
            districts: district.into_iter().collect(),
            ..Profile::default()
        };
        world.apply(Command::Decide {
            act: Act::Access(AccessChange::AddAccount(profile)),
            officer: None,
        });
        world.apply(Command::SetCredentials {
            name: name.into(),
            generation: world.state.account(name).unwrap().generation,
            credentials: Credentials {
                password_hash: "p".into(),
                wrapped_totp: None,
            },
        });
    }
    world
}

pub(super) fn new_test(name: &str, owner: ExaminerId) -> NewTest {
    NewTest {
        name: name.into(),
        settings: ExamSettings {
            title: "t".into(),
            board: "b".into(),
            report_before_minutes: 60,
        },
        owner,
        district: DistrictId(1),
        options: TestOptions::default(),
    }
}

pub(super) fn blueprint() -> Blueprint {
    let row = BlueprintRow {
        section: "s".into(),
        tags: vec!["u".into()],
        marks: Some("1".into()),
        elective: None,
        questions: 2,
    };
    Blueprint {
        title: "t".into(),
        papers: 1,
        rows: vec![row],
        penalty: None,
        reuse: true,
    }
}

/// Returns the state that takes the golden commands. Esha has the sealed paper `1v1` in it.
pub(crate) fn prepare_golden() -> State {
    let mut world = with_examiners();
    let own = ExaminerCommand::OwnBlob(Hash::blake3(b"sealed"), Side::Examiner(ESHA));
    world.apply(Command::Subject(Examiners(own)));
    world.publish(None, b"sealed");
    // This row is written directly, because the revision that a command gives it depends on other subjects.
    let test = Test {
        owner: ESHA,
        colleagues: [FARID].into(),
        district: DistrictId(1),
        options: TestOptions {
            closes_itself: true,
            shows_rank: false,
        },
        revision: Revision(9),
    };
    let tests = &mut world.state.subjects.examiners.tests;
    tests.put(&mut Changes::default(), ExamId::of("g"), test);
    let exposed = &mut world.state.subjects.examiners.exposed;
    exposed.put(
        &mut Changes::default(),
        ExamId::of("g"),
        protocol::time::Instant(100),
    );
    let unsupervised = &mut world.state.subjects.examiners.unsupervised;
    unsupervised.put(&mut Changes::default(), ExamId::of("g"), ());
    world.state
}

pub(crate) fn golden() -> Golden {
    let exam = ExamId::of("test-t");
    let options = TestOptions {
        closes_itself: true,
        shows_rank: false,
    };
    Golden {
        commands: vec![
            (
                "1b 00 06746573742d74 0174 0162 3c 01 01 00 00",
                Examiners(ExaminerCommand::Create(new_test("test-t", ESHA))),
                "level 12|create test|test test-t of Esha||",
            ),
            (
                "1b 01 07x32 01 01",
                Examiners(ExaminerCommand::OwnBlob(Hash([7; 32]), Side::Examiner(ESHA))),
                "level 12",
            ),
            (
                "1b 02 fd45a85ef692bf024c 05",
                Examiners(ExaminerCommand::ReserveNumbers(exam, 5)),
                "level 12|reserve candidate numbers|5 for test test-t||",
            ),
            (
                "1b 03 01 01 0101 0174 01 01 0173 010175 010131 00 02 00 01",
                Examiners(ExaminerCommand::Draw(ESHA, [PAPER].into(), blueprint().into())),
                "level 12|draw papers|t: 1 × 2 questions from 1v1||",
            ),
            (
                "1b 04 fd45a85ef692bf024c 01 00",
                Examiners(ExaminerCommand::SetOptions(exam, options)),
                "level 12|change test|test test-t is closed by itself, and shows no ranks||asked by  Asha",
            ),
            (
                "1b 05 fd45a85ef692bf024c 01 02",
                Examiners(ExaminerCommand::SetColleagues(exam, [FARID].into())),
                "level 12|set examiners of test|test test-t is also run by Farid||asked by  Asha",
            ),
            (
                "1b 06 fd45a85ef692bf024c 02",
                Examiners(ExaminerCommand::Give(exam, FARID)),
                "level 12|give test|test test-t goes to Farid||asked by  Asha",
            ),
            (
                "1b 07 fd45a85ef692bf024c",
                Examiners(ExaminerCommand::RenewSlips(exam)),
                "level 13|renew slips|test test-t||",
            ),
            (
                "1b 08 06746573742d75 0174 0162 3c 01 01 00 00",
                Examiners(ExaminerCommand::CreateUnsupervised(new_test("test-u", ESHA))),
                "level 13|create unsupervised test|test test-u of Esha||",
            ),
        ],
        rows: &[
            "cd 805a31dee1a2a0d3, 01 01 0102 01 0100 09",
            "ce 07x32, 01 0101",
            "cf 00000001, 01 01",
            "d0 000186a1, 01 05 fd45a85ef692bf024c",
            "c6 805a31dee1a2a0d3, 01 c8",
            "e4 805a31dee1a2a0d3, 01",
            "df 0001 4c02bf92f65ea845, 01 c8 00",
        ],
    }
}
