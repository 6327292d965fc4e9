//! Checks the golden bytes, audit entries and rows that each subject keeps in its own module.

use std::collections::BTreeSet;

use protocol::{
    codec::{
        decode_large,
        golden::{bytes, check_variants},
    },
    exam::{ExamId, batch_of},
    time::Instant,
};

use super::{
    level_eight, rows,
    samples::{self, decide, must_apply},
};
use crate::{
    Act, Command, GOLDEN, LEVEL, NewSitting, State, SubjectCommand,
    model::effects::Changes,
    subjects::{
        closings::ClosingCommand,
        exam::{ExamCommand, ExamSettings, GOLDEN_SITTING},
        examiners::ExaminerCommand,
        incidents::IncidentCommand,
    },
};

/// What a subject keeps.
pub(crate) struct Golden {
    /// Every command, in an order in which a centre takes them: its bytes, and its level and audit entry as
    /// `level N|operation|subject|reason|changes`. An unaudited command has its level alone.
    pub(crate) commands: Vec<(&'static str, SubjectCommand, &'static str)>,
    /// Of each table, rows that are there after the commands: the key, a comma and the value.
    pub(crate) rows: &'static [&'static str],
}

#[test]
fn every_command_of_every_subject_has_golden_bytes() {
    let commands = GOLDEN.iter().flat_map(|golden| golden().commands);
    let all: Vec<_> = commands.map(|(text, command, _)| (text, command)).collect();
    check_variants(&all);
    for (subject, golden) in (0..).zip(GOLDEN) {
        let numbers: BTreeSet<u8> = golden()
            .commands
            .iter()
            .map(|(text, ..)| bytes(text)[1])
            .collect();
        // The decoder says how many variants there are.
        let error = decode_large::<SubjectCommand>(&[subject, 250])
            .unwrap_err()
            .to_string();
        let count = format!("0 <= i < {}\"", numbers.len());
        assert!(
            error.contains(&count),
            "subject {subject} has golden bytes only for {numbers:?}: {error}"
        );
    }
}

/// Coordinators of two versions must write the same chain. If this fails for a released command, put the change behind a new level.
#[test]
fn subjects_write_their_golden_audit_entries_and_rows() {
    let (mut state, mut wrong) = (with_an_exam(), Vec::new());
    for golden in GOLDEN.iter().map(|golden| golden()) {
        if matches!(golden.commands[0].1, SubjectCommand::Closing(_)) {
            plan_past_sitting(&mut state);
        }
        let is_portal = matches!(golden.commands[0].1, SubjectCommand::Portal(_));
        if is_portal {
            // Commands of other subjects write this table.
            state.note_new_code(ExamId::of("e"), Instant(120), &mut Changes::default());
            state.put_golden_portal_irregularities();
        }
        if matches!(golden.commands[0].1, SubjectCommand::Cases(_)) {
            crate::subjects::cases::deliver_golden(&mut state);
        }
        if matches!(golden.commands[0].1, SubjectCommand::Deliveries(_)) {
            crate::subjects::deliveries::prepare_golden(&mut state);
        }
        if matches!(golden.commands[0].1, SubjectCommand::Slips(_)) {
            state = with_an_exam();
            must_apply(&mut state, Command::FinishUpgrade { level: 11 });
        }
        if matches!(golden.commands[0].1, SubjectCommand::Locks(_)) {
            crate::locks::prepare_golden(&mut state);
        }
        if matches!(golden.commands[0].1, SubjectCommand::Shifts(_)) {
            crate::shifts::prepare_golden(&mut state);
        }
        if matches!(golden.commands[0].1, SubjectCommand::Banks(_)) {
            must_apply(&mut state, samples::publication(5));
        }
        if matches!(golden.commands[0].1, SubjectCommand::ClassLists(_)) {
            crate::class_lists::prepare_golden(&mut state);
        }
        if matches!(golden.commands[0].1, SubjectCommand::Languages(_)) {
            crate::languages::prepare_golden(&mut state);
        }
        let mut founding = own_state(&golden.commands[0].1);
        let state = founding.as_mut().unwrap_or(&mut state);
        for (_, command, expected) in golden.commands {
            let entry = apply_where_possible(state, command);
            wrong.extend((entry != expected).then(|| format!("`{entry}` is not `{expected}`")));
        }
        if is_portal {
            state.put_golden_new_code();
            state.put_golden_notices_revision();
        }
        let held: Vec<_> = state.rows().collect();
        for row in rows::parse(golden.rows) {
            let of_table: Vec<_> = held.iter().filter(|(key, _)| key[0] == row.0[0]).collect();
            wrong.extend((!held.contains(&row)).then(|| format!("{row:x?} is not among {of_table:x?}")));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Returns the state for the subject of `first`, if its commands do not run on what the earlier subjects left.
fn own_state(first: &SubjectCommand) -> Option<State> {
    Some(match first {
        SubjectCommand::OnePc(_) => being_founded(),
        SubjectCommand::Examiners(_) => crate::examiners::prepare_golden(),
        SubjectCommand::TestBanks(_) => with_uploaded_banks(),
        SubjectCommand::ShownMarks(_) => with_a_test(),
        SubjectCommand::ProgrammeLists(_) | SubjectCommand::Tokens(_) => {
            crate::programmes::with_programme().state
        }
        SubjectCommand::Rounds(_) => crate::rounds::prepare_golden(),
        SubjectCommand::Programmes(_) => crate::programmes::prepare_golden(),
        SubjectCommand::Completions(_) => crate::completions::prepare_golden(),
        SubjectCommand::Zone(_) => with_two_officers(),
        SubjectCommand::OfficerResets(_) => with_announced_resets(),
        SubjectCommand::HeldMarks(_) => {
            let mut state = with_a_test();
            must_apply(&mut state, Command::FinishUpgrade { level: 13 });
            crate::held_marks::prepare_golden(&mut state);
            state
        }
        SubjectCommand::Rulings(_) => {
            let mut state = with_a_test();
            let upgrade = crate::rulings::prepare_golden(&mut state);
            must_apply(&mut state, upgrade);
            state
        }
        _ => return None,
    })
}

/// Applies a golden command to `state`, or to a state of its own if it needs one.
fn apply_where_possible(state: &mut State, command: SubjectCommand) -> String {
    match command {
        // An exam has only one first closing, and this is the second form of it.
        SubjectCommand::Closing(ClosingCommand::CloseWithScale(..)) => apply(&mut before_closing(), command),
        // The subject's other commands keep running at the level of their release.
        SubjectCommand::Examiners(
            ExaminerCommand::RenewSlips(_) | ExaminerCommand::CreateUnsupervised(_),
        )
        | SubjectCommand::Languages(crate::languages::LanguageCommand::NotePenalty(..)) => {
            let mut upgraded = state.clone();
            must_apply(&mut upgraded, Command::FinishUpgrade { level: 13 });
            apply(&mut upgraded, command)
        }
        SubjectCommand::Access(crate::access::AccessCommand::Confirm(_)) => {
            apply(&mut with_lone_link(), command)
        }
        _ => apply(state, command),
    }
}

/// The state after the golden commands that precede the first closing.
fn before_closing() -> State {
    let mut state = with_an_exam();
    for (_, command, _) in GOLDEN.iter().flat_map(|golden| golden().commands) {
        match command {
            SubjectCommand::Closing(ClosingCommand::Close(..)) => break,
            SubjectCommand::Closing(ClosingCommand::Adopt(..)) => plan_past_sitting(&mut state),
            _ => {}
        }
        apply(&mut state, command);
    }
    state
}

fn with_uploaded_banks() -> State {
    let mut state = with_an_exam();
    for command in crate::test_banks::golden_papers(&mut state) {
        must_apply(&mut state, command);
    }
    state
}

fn with_a_test() -> State {
    let mut state = with_an_exam();
    must_apply(&mut state, Command::FinishUpgrade { level: 12 });
    crate::shown_marks::prepare_golden(&mut state);
    state
}

fn with_two_officers() -> State {
    let mut state = being_founded();
    must_apply(&mut state, Command::FinishUpgrade { level: 12 });
    for (name, seed) in [("Asha", 1), ("Balu", 2)] {
        must_apply(&mut state, decide(samples::officer(name, seed), None));
    }
    state
}

fn with_lone_link() -> State {
    let mut state = being_founded();
    must_apply(&mut state, Command::FinishUpgrade { level: 13 });
    let approval = SubjectCommand::Portal(crate::portal::PortalCommand::ApproveLinks(["u".into()].into()));
    must_apply(&mut state, decide(Act::Subject(approval), None));
    for name in ["Asha", "Balu"] {
        must_apply(&mut state, crate::tests::one_pc::invite(name));
    }
    state
}

fn with_announced_resets() -> State {
    let mut state = with_two_officers();
    must_apply(&mut state, Command::FinishUpgrade { level: 13 });
    crate::officer_resets::prepare_golden(&mut state);
    state
}

fn being_founded() -> State {
    let mut state = State::new();
    must_apply(&mut state, crate::tests::init("c"));
    must_apply(&mut state, Command::FinishUpgrade { level: 10 });
    state
}

/// The state after all older commands, with a sitting of the exam `g` on a sealed paper.
fn with_an_exam() -> State {
    let mut state = level_eight::apply_all();
    state.registry.count(&mut Changes::default(), |counters| {
        counters.sitting.0 = GOLDEN_SITTING.0 - 1;
    });
    let paper = state.next_paper(None).unwrap();
    let settings = ExamSettings {
        title: "t".into(),
        board: "b".into(),
        report_before_minutes: 60,
    };
    let sitting = NewSitting {
        paper,
        batch: batch_of("g"),
        ..samples::sitting(1 << 39)
    };
    for command in [
        Command::FinishUpgrade { level: 9 },
        samples::publication(paper.paper.0),
        Command::Subject(SubjectCommand::Exam(ExamCommand::Create("g".into(), settings))),
        Command::CreateSitting(sitting),
    ] {
        must_apply(&mut state, command);
    }
    state
}

/// [`crate::subjects::closings::PAST_SITTING`], on a paper of its own.
fn plan_past_sitting(state: &mut State) {
    let paper = state.next_paper(None).unwrap();
    must_apply(state, samples::publication(paper.paper.0));
    must_apply(
        state,
        Command::CreateSitting(NewSitting {
            paper,
            ..samples::sitting(-5000)
        }),
    );
}

/// Returns the command's level and audit entry.
fn apply(state: &mut State, command: SubjectCommand) -> String {
    let (level, entries) = (command.rules().spec().level, state.audit_from(1).count());
    // This one is proposed as an older variant of `Command`.
    let is_older = matches!(command, SubjectCommand::Incidents(IncidentCommand::See { .. }));
    assert!(
        is_older || command.spec().level <= LEVEL,
        "{command:?} needs a higher LEVEL"
    );
    // Only its maker adds an owner's token.
    let by = match command {
        SubjectCommand::Tokens(_) => "manager Farid (fln)",
        _ => "ops",
    };
    let steps = if command.rules().needs_two_officers(state) {
        ["Asha", "Balu"]
            .map(|officer| decide(Act::Subject(command.clone()), Some(officer)))
            .into()
    } else {
        vec![Command::Subject(command)]
    };
    for command in steps {
        let (at, by) = (Instant(100), by.into());
        state.apply(&crate::Stamped { at, by, command }).outcome.unwrap();
    }
    let Some(entry) = state.audit_from(1).skip(entries).last() else {
        return format!("level {level}");
    };
    let changes = entry
        .changes
        .iter()
        .map(|one| format!("{} {} {}", one.field, one.old, one.new));
    let changes = changes.collect::<Vec<_>>().join("|");
    format!(
        "level {level}|{}|{}|{}|{changes}",
        entry.operation, entry.subject, entry.reason
    )
}
