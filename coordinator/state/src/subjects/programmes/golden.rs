//! The golden commands and rows of this subject.

use protocol::{ids::DistrictId, time::Instant};

use super::{Charter, ExaminerId, Leaver, PROGRAMMES_LEVEL, ProgrammeCommand};
use crate::{
    Act, Command, State,
    SubjectCommand::Programmes,
    model::effects::Changes,
    storage::row::Number,
    subjects::examiners::with_examiners,
    tests::{Golden, World},
};

/// The programme of [`with_programme`].
pub(crate) const FLN: ExaminerId = ExaminerId(5);

fn charter(manager: &str) -> Charter {
    Charter {
        title: "t".into(),
        districts: [DistrictId(1), DistrictId(2)].into(),
        managers: [manager.into()].into(),
    }
}

/// Has the districts 1 and 2, the officers Asha and Balu, and the examiners Esha and Farid. Farid manages the programme
/// `fln`, so his commands for it are by `manager Farid (fln)`.
pub(crate) fn with_programme() -> World {
    let mut world = with_examiners();
    world.apply(Command::FinishUpgrade {
        level: PROGRAMMES_LEVEL,
    });
    for officer in ["Asha", "Balu"] {
        world.apply(Command::Decide {
            act: Act::Subject(Programmes(ProgrammeCommand::Add("fln".into(), charter("Farid")))),
            officer: Some(officer.into()),
        });
    }
    world
}

/// Returns the state that takes the golden commands. The rows that only a list leads to are written directly.
pub(crate) fn prepare_golden() -> State {
    let (mut state, changes) = (with_programme().state, &mut Changes::default());
    let trainer = state.add_trainer(FLN, "T", Instant(100), changes);
    state.set_trainers(FLN, [trainer].into(), Instant(100), changes);
    let leaver = Leaver {
        at: Instant(100),
        was_manager: true,
    };
    let leavers = &mut state.subjects.programmes.leavers;
    leavers.put(changes, (Number(FLN.0), Number(1)), leaver);
    state
}

pub(crate) fn golden() -> Golden {
    Golden {
        commands: vec![
            (
                "23 00 0170 0174 020102 01014d",
                Programmes(ProgrammeCommand::Add("p".into(), charter("M"))),
                "level 13|add programme|t (p) in Mumbai, Pune, managed by M||asked by  Asha",
            ),
            (
                "23 01 05 0174 020102 01014d",
                Programmes(ProgrammeCommand::Change(FLN, charter("M"))),
                "level 13|change programme|t (fln) in Mumbai, Pune, managed by M||asked by  Asha",
            ),
            (
                "23 02 05 0106",
                Programmes(ProgrammeCommand::Invite(FLN, [ExaminerId(6)].into())),
                "level 13|fetch trainers' invitations|programme fln, with 1 renewed||",
            ),
            (
                "23 03 05 00",
                Programmes(ProgrammeCommand::RenewSlips(FLN, Vec::new())),
                "level 13|renew slips|0 of programme fln||",
            ),
            (
                "23 04 05 02",
                Programmes(ProgrammeCommand::SettleLeavers(FLN, Instant(1))),
                "level 13|settle exposed slips|programme fln||",
            ),
        ],
        rows: &[
            "aa 0000000000000005, 01 0174 0108",
            "ad 0000000000000005 0000000000000006, 01",
            "b3 0000000000000006, 01 05",
            "bd 0000000000000005 0000000000000001, 01 c8 01",
        ],
    }
}
