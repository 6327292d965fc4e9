use protocol::{hash::Hash, ids::CandidateId, time::Instant};

use super::{ListCommand, ListImport, Member, StagedMember, golden::member};
use crate::{
    Command, SubjectCommand,
    programmes::{FLN, with_programme},
    tests::World,
};

fn command(own: ListCommand) -> Command {
    Command::Subject(SubjectCommand::ProgrammeLists(own))
}

/// Returns the commands that import these IDs into the present list: one chunk for each, and the commit.
fn import(world: &World, ids: &[&str]) -> Vec<Command> {
    let import = ListImport {
        programme: FLN,
        revision: world.state.list_head(FLN).revision,
        digest: Hash::blake3(ids.concat().as_bytes()),
        rows: ids.len() as u32,
    };
    let chunks = (0..).zip(ids).map(|(first, id)| {
        let row = StagedMember {
            member: member(id),
            new_trainer: "Tara".into(),
        };
        ListCommand::Stage(import, first, vec![row])
    });
    chunks.chain([ListCommand::Commit(import)]).map(command).collect()
}

fn staged(world: &World) -> usize {
    world.state.subjects.programme_lists.staged.len()
}

#[test]
fn of_two_imports_at_once_one_is_applied_whole_and_the_other_not_at_all() {
    let mut world = with_programme();
    let (first, second) = (import(&world, &["A", "B"]), import(&world, &["C", "D"]));
    for step in [&first[0], &first[1], &second[0]] {
        world.apply(step.clone());
    }
    for step in [&first[1], &first[2], &second[2]] {
        world.refused(step.clone());
    }
    assert_eq!(world.state.members_from(FLN, CandidateId(0)).count(), 0);

    // A chunk is sent again if the leader was lost.
    for step in [&second[1], &second[0], &second[2]] {
        world.apply(step.clone());
    }
    for step in first.iter().chain(&second) {
        assert!(
            world
                .refused(step.clone())
                .to_string()
                .contains("preview it again")
        );
    }
    let found = ["A", "c", "D"].map(|id| world.state.person_with_id(FLN, id).map(|number| number.0));
    assert_eq!(found, [None, Some(100_001), Some(100_002)]);
    assert_eq!((world.state.trainers(FLN).count(), staged(&world)), (1, 0));
}

#[test]
fn a_change_of_one_person_voids_a_staged_import_and_keeps_the_trainers_true() {
    let mut world = with_programme();
    for step in import(&world, &["A"]) {
        world.apply(step);
    }
    let later = import(&world, &["B"]);
    world.apply(later[0].clone());
    let change = |member: Member| command(ListCommand::Change(FLN, CandidateId(100_001), Box::new(member)));
    world.refused(change(member("B")));
    world.apply(change(member("A")));
    world.refused(later[1].clone());
    assert_eq!((world.state.trainers(FLN).count(), staged(&world)), (0, 0));

    // An import that was abandoned goes with the next command, even if that changes nothing.
    world.apply(import(&world, &["B"]).remove(0));
    world
        .try_apply_at(Instant(1 << 41), change(member("A")))
        .outcome
        .unwrap();
    assert_eq!(staged(&world), 0);
}

#[test]
fn an_import_that_names_an_id_twice_is_refused() {
    let mut world = with_programme();
    let mut steps = import(&world, &["A", "a"]);
    let commit = steps.pop().unwrap();
    for step in steps {
        world.apply(step);
    }
    assert!(world.refused(commit).to_string().contains("each ID once"));
}
