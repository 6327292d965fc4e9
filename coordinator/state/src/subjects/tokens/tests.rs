//! The state confines a token whatever the service proposes, and ends it for good.

use std::collections::BTreeSet;

use protocol::{
    hash::Hash,
    history::{History, HistoryId},
    ids::CoordinatorId,
    time::Instant,
};

use super::{ExaminerId, NewToken, TOKENS_PER_OWNER_MAX, TokenCommand, TokenEnd, golden::new_token};
use crate::{
    AccessChange, Act, Command, Credentials, Rejection, Stamped, State, SubjectCommand,
    access::{AccessCommand, Grant},
    examiners::{ExaminerCommand, Side},
    histories::HistoryCommand,
    model::effects::Changes,
    programme_lists::{ListCommand, ListImport, StagedMember, golden_member},
    programmes::{Charter, FLN, ProgrammeCommand, with_programme},
};

const MANAGER: &str = "manager Farid (fln)";
const TOKEN: &str = "program app#1 for fln, made by Farid";
const READER: &str = "program copy#2 for fln, made by Farid";
const OWN: &str = "program app#3 for Farid";
const FARID: ExaminerId = ExaminerId(2);

fn apply(state: &mut State, by: &str, command: Command) -> Result<(), Rejection> {
    let (at, by) = (Instant(100), by.into());
    state.apply(&Stamped { at, by, command }).outcome.map(drop)
}

fn add(new: NewToken) -> Command {
    Command::Subject(SubjectCommand::Tokens(TokenCommand::Add(new)))
}

fn approve(state: &mut State, act: &Act) {
    for officer in ["Asha", "Balu"] {
        let (act, officer) = (act.clone(), Some(officer.into()));
        apply(state, "ops", Command::Decide { act, officer }).unwrap();
    }
}

/// Has the programme's token `app`.
fn with_token() -> State {
    let mut state = with_programme().state;
    apply(&mut state, MANAGER, add(new_token("app", 1))).unwrap();
    state
}

fn end(state: &State) -> Option<TokenEnd> {
    state.token_end(state.owners_token(&Hash([1; 32])).unwrap(), Instant(100))
}

fn upload(owner: ExaminerId) -> Command {
    let command = ExaminerCommand::OwnBlob(Hash([7; 32]), Side::Examiner(owner));
    Command::Subject(SubjectCommand::Examiners(command))
}

fn stage(trainer: Option<ExaminerId>, new_trainer: &str) -> Command {
    let mut member = golden_member("P");
    member.group.trainer = trainer;
    let import = ListImport {
        programme: FLN,
        revision: 0,
        digest: Hash::ZERO,
        rows: 1,
    };
    let new_trainer = new_trainer.into();
    let command = ListCommand::Stage(import, 0, vec![StagedMember { member, new_trainer }]);
    Command::Subject(SubjectCommand::ProgrammeLists(command))
}

/// Has all three tokens, and the trainer Tara.
fn with_tokens_and_trainer() -> (State, ExaminerId) {
    let (mut state, changes) = (with_token(), &mut Changes::default());
    let trainer = state.add_trainer(FLN, "Tara", Instant(1), changes);
    state.set_trainers(FLN, [trainer].into(), Instant(1), changes);
    let read_only = NewToken {
        is_read_only: true,
        ..new_token("copy", 2)
    };
    apply(&mut state, MANAGER, add(read_only)).unwrap();
    apply(
        &mut state,
        "examiner Farid",
        add(NewToken {
            owner: FARID,
            ..new_token("app", 3)
        }),
    )
    .unwrap();
    let actors: BTreeSet<_> = state.owners_tokens().map(|one| state.token_actor(one)).collect();
    assert_eq!(actors, [TOKEN, READER, OWN].map(String::from).into());
    (state, trainer)
}

#[test]
fn a_token_issues_only_its_owners_commands_and_appoints_nobody() {
    let (state, trainer) = with_tokens_and_trainer();
    let tokens = |command| Command::Subject(SubjectCommand::Tokens(command));
    let reading = Command::Subject(SubjectCommand::Access(AccessCommand::NoteReading("x".into())));
    let invite = SubjectCommand::Programmes(ProgrammeCommand::Invite(FLN, BTreeSet::new()));
    let in_an_act = Command::Decide {
        act: Act::Subject(SubjectCommand::Tokens(TokenCommand::Add(new_token("b", 9)))),
        officer: None,
    };
    for (by, command, is_allowed) in [
        (TOKEN, upload(FLN), true),
        (TOKEN, upload(FARID), false),
        (OWN, upload(FARID), true),
        (OWN, upload(FLN), false),
        (TOKEN, Command::AddDistrict { name: "X".into() }, false),
        (TOKEN, Command::SignOut("Farid".into()), false),
        (TOKEN, Command::Subject(invite), false),
        (TOKEN, add(new_token("b", 9)), false),
        (TOKEN, in_an_act, false),
        (TOKEN, tokens(TokenCommand::Remove(FLN, "copy".into())), false),
        (TOKEN, stage(Some(trainer), ""), true),
        (TOKEN, stage(Some(ExaminerId(1)), ""), false),
        (TOKEN, stage(None, "Uma"), false),
        (READER, upload(FLN), false),
        (READER, stage(None, ""), false),
        (READER, reading, true),
        (READER, tokens(TokenCommand::NoteUse(2)), true),
        (READER, tokens(TokenCommand::NoteUse(1)), false),
        ("program app#9 for fln, made by Farid", upload(FLN), false),
        ("officer Asha", add(new_token("b", 9)), false),
        (
            "examiner Esha",
            add(NewToken {
                maker: ExaminerId(1),
                ..new_token("b", 9)
            }),
            false,
        ),
        (
            "trainer Tara (fln)",
            add(NewToken {
                maker: trainer,
                ..new_token("b", 9)
            }),
            false,
        ),
        (
            "examiner Esha",
            tokens(TokenCommand::Remove(FLN, "app".into())),
            false,
        ),
        (
            "officer Asha",
            tokens(TokenCommand::Remove(FLN, "app".into())),
            true,
        ),
    ] {
        let outcome = apply(&mut state.clone(), by, command.clone());
        assert_eq!(outcome.is_ok(), is_allowed, "{by}: {command:?}: {outcome:?}");
    }
}

#[test]
fn a_token_stays_ended_when_its_makers_rights_return() {
    let managed_by = |name: &str| {
        let charter = Charter {
            title: "t".into(),
            districts: BTreeSet::new(),
            managers: [name.into()].into(),
        };
        Act::Subject(SubjectCommand::Programmes(ProgrammeCommand::Change(FLN, charter)))
    };
    let mut dismissed = with_token();
    assert!(dismissed.describe(&managed_by("Esha")).ends_with("(app)"));
    assert!(!dismissed.describe(&managed_by("Farid")).ends_with("(app)"));
    approve(&mut dismissed, &managed_by("Farid"));
    assert_eq!(end(&dismissed), None);
    approve(&mut dismissed, &managed_by("Esha"));
    approve(&mut dismissed, &managed_by("Farid"));

    let mut reset = with_token();
    approve(
        &mut reset,
        &Act::Access(AccessChange::ResetAccount("Farid".into())),
    );
    let activation = Command::SetCredentials {
        name: "Farid".into(),
        generation: reset.account("Farid").unwrap().generation,
        credentials: Credentials {
            password_hash: "q".into(),
            wrapped_totp: None,
        },
    };
    apply(&mut reset, "ops", activation).unwrap();

    // One person alone made Farid's account, so strict mode suspends it.
    let mut suspended = with_token();
    suspended.add_lone_grants([Grant::Account(FARID.0)], &mut Changes::default());
    for is_on in [true, false] {
        approve(&mut suspended, &Act::Access(AccessChange::SetStrict(is_on)));
    }

    for state in [&mut dismissed, &mut reset, &mut suspended] {
        assert_eq!(end(state), Some(TokenEnd::Lapsed));
        assert!(apply(state, TOKEN, upload(FLN)).is_err());
        // A new token of the same name does not revive the old one's commands.
        apply(state, MANAGER, add(new_token("app", 2))).unwrap();
        assert!(apply(state, TOKEN, upload(FLN)).is_err());
        assert_eq!(state.owners_tokens().count(), 1);
    }
}

#[test]
fn a_restore_and_its_expiry_end_a_token() {
    let mut state = with_token();
    let restore = HistoryCommand::Restore(CoordinatorId(1), History::new(HistoryId(5), Instant(1)));
    apply(
        &mut state,
        "recover",
        Command::Subject(SubjectCommand::Histories(restore)),
    )
    .unwrap();
    assert_eq!(end(&state), Some(TokenEnd::Restored));
    assert!(apply(&mut state, TOKEN, upload(FLN)).is_err());

    for (number, expires, works) in [(2, 100, false), (3, 101, true)] {
        let expires = Some(Instant(expires));
        apply(
            &mut state,
            MANAGER,
            add(NewToken {
                expires,
                ..new_token("app", number)
            }),
        )
        .unwrap();
        let by = format!("program app#{number} for fln, made by Farid");
        assert_eq!(apply(&mut state, &by, upload(FLN)).is_ok(), works);
    }
}

#[test]
fn an_owners_tokens_are_bounded_and_go_with_her_account() {
    let mut state = with_programme().state;
    let mut own = |name: &str, seed| {
        apply(
            &mut state,
            "examiner Farid",
            add(NewToken {
                owner: FARID,
                ..new_token(name, seed)
            }),
        )
        .is_ok()
    };
    assert!(own("t", 100) && !own("t", 101) && !own("u", 100));
    assert!(
        ["", "-", "A", "a b", "a#1", "a/b", &"a".repeat(21)]
            .iter()
            .all(|name| !own(name, 102))
    );
    let added = (0..20).filter(|seed| own(&format!("t{seed}"), *seed)).count();
    assert_eq!(added + 1, TOKENS_PER_OWNER_MAX);
    approve(
        &mut state,
        &Act::Access(AccessChange::RemoveAccount("Farid".into())),
    );
    assert_eq!(state.owners_tokens().count(), 0);
}
