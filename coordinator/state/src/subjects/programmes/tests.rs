//! The state refuses what the service should never have proposed for a programme.

use std::collections::BTreeSet;

use protocol::{hash::Hash, time::Instant};

use super::{ExaminerId, FLN, ProgrammeCommand, with_programme};
use crate::{
    Command, Stamped, SubjectCommand,
    examiners::{ExaminerCommand, Side},
    model::effects::Changes,
};

#[test]
fn only_a_present_manager_issues_a_programmes_commands_and_only_as_its_manager() {
    let (mut state, changes) = (with_programme().state, &mut Changes::default());
    let trainer = state.add_trainer(FLN, "Tara", Instant(1), changes);
    state.set_trainers(FLN, [trainer].into(), Instant(1), changes);
    let upload =
        |owner| SubjectCommand::Examiners(ExaminerCommand::OwnBlob(Hash([7; 32]), Side::Examiner(owner)));
    let invite = || SubjectCommand::Programmes(ProgrammeCommand::Invite(FLN, BTreeSet::new()));
    let farid = ExaminerId(2);
    for (by, command, is_allowed) in [
        ("manager Farid (fln)", upload(FLN), true),
        ("manager Farid (fln)", invite(), true),
        ("examiner fln", upload(FLN), true),
        ("examiner Farid", upload(farid), true),
        ("manager Farid (fln)", upload(farid), false),
        ("examiner Farid", upload(FLN), false),
        ("manager Esha (fln)", upload(FLN), false),
        ("manager Tara (fln)", invite(), false),
        ("trainer Tara (fln)", invite(), false),
        ("trainer Tara (fln)", upload(FLN), false),
        ("examiner Tara", upload(trainer), false),
    ] {
        let stamped = Stamped {
            at: Instant(2),
            by: by.into(),
            command: Command::Subject(command),
        };
        assert_eq!(
            state.check_wall(&stamped).is_ok(),
            is_allowed,
            "{by}: {:?}",
            stamped.command
        );
    }
}
