//! Holds rounds with the commands that the leader and the nodes would give. Rows have the sizes of a paper of 30 questions.

use protocol::exam::ExamId;

use super::*;
use crate::{
    Act, SubjectCommand,
    class_lists::ListRow,
    closings::{ClosingCommand, Signature, StoredSheet},
    deliveries::DeliveryCommand,
    examiners::{ExaminerCommand, Side},
    programme_lists::{ExtraTime, Group, ListCommand, ListImport, Member, StagedMember},
    programmes::{FLN, with_programme},
    retirement::RetirementCommand,
    rounds::{NewRoundTest, PaperCopy, Round, RoundCommand, RoundId, Slot},
    shown_marks::ShownMarksCommand,
};

const HOUR_MS: i64 = 3_600_000;
const GROUP_SIZE: u32 = 40;
const MANAGER: &str = "manager Farid (fln)";
const LEADER: &str = "coordinator";

pub(super) struct History {
    pub(super) state: State,
    pub(super) disk: Arc<paging::Disk>,
    pub(super) now: Instant,
    pub(super) logs: Vec<(LogId, EvictedPrefix)>,
    pub(super) tallies: Vec<EvictedTally>,
    groups: u32,
    source: PaperRef,
    /// The time spent in [`State::apply`] since it was last taken.
    applying: Duration,
}

struct Held {
    group: u32,
    exam: ExamId,
    sitting: SittingId,
    paper: PaperRef,
}

fn group(number: u32) -> Group {
    Group {
        district: if number.is_multiple_of(2) { MUMBAI } else { PUNE },
        trainer: None,
        batch: format!("Batch {number}"),
    }
}

fn people(group: u32) -> impl Iterator<Item = CandidateId> {
    (0..GROUP_SIZE).map(move |place| CandidateId(100_001 + group * GROUP_SIZE + place))
}

impl History {
    pub(super) fn new(groups: u32) -> Self {
        let (state, disk) = (with_programme().state, Arc::new(paging::Disk::default()));
        disk.write(state.rows().map(|(key, value)| (key, Some(value))));
        let source: Arc<dyn RowSource> = disk.clone();
        let mut history = Self {
            state: State::restore_paged(&[], state.rows(), &source).unwrap(),
            source: state.next_paper(None).unwrap(),
            disk,
            now: Instant(HOUR_MS),
            logs: Vec::new(),
            tallies: Vec::new(),
            groups,
            applying: Duration::ZERO,
        };
        history.import_list();
        history.publish_source();
        history
    }

    fn issue(&mut self, by: &str, command: Command) {
        let (at, by, name) = (self.now, by.into(), command.spec().name);
        let effects = timed(&mut self.applying, || {
            self.state.apply(&Stamped { at, by, command })
        });
        effects.outcome.expect(name);
        self.disk.write(effects.rows);
    }

    fn issue_subject(&mut self, by: &str, command: SubjectCommand) {
        self.issue(by, Command::Subject(command));
    }

    fn decide(&mut self, command: SubjectCommand) {
        let act = Act::Subject(command);
        self.issue(MANAGER, Command::Decide { act, officer: None });
    }

    fn import_list(&mut self) {
        let import = ListImport {
            programme: FLN,
            revision: 0,
            digest: Hash::ZERO,
            rows: self.groups * GROUP_SIZE,
        };
        for number in 0..self.groups {
            let row = |id: CandidateId| StagedMember {
                member: Member {
                    name: format!("Teacher {id}"),
                    row: ListRow {
                        id: format!("S{id}"),
                        columns: Vec::new(),
                    },
                    group: group(number),
                    extra_time: ExtraTime::None,
                    is_removed: false,
                },
                new_trainer: String::new(),
            };
            let stage = ListCommand::Stage(import, number * GROUP_SIZE, people(number).map(row).collect());
            self.issue_subject(MANAGER, SubjectCommand::ProgrammeLists(stage));
        }
        self.issue_subject(
            MANAGER,
            SubjectCommand::ProgrammeLists(ListCommand::Commit(import)),
        );
    }

    fn publish_source(&mut self) {
        let own = ExaminerCommand::OwnBlob(Hash::blake3(b"source"), Side::Examiner(FLN));
        self.issue_subject(MANAGER, SubjectCommand::Examiners(own));
        self.issue(MANAGER, piece(b"source", 0, b"source"));
        let mut publish = publication(self.source, None, b"source");
        if let Command::PublishPaper { outline, .. } = &mut publish {
            let kind = || ResponseKind::Choice { options: 4 };
            let items = (1..=30)
                .map(ItemNo)
                .map(|no| (no, ItemOutline { no, kind: kind() }));
            outline.items = items.collect();
        }
        self.issue(MANAGER, publish);
    }

    /// Plans, holds and closes a round, and lets a month pass. Returns how long the state took to make its tests, and to
    /// end them.
    pub(super) fn hold_round(&mut self, number: u16) -> [Duration; 2] {
        let (id, opens) = (RoundId { number, repeat: 0 }, self.now.plus_ms(HOUR_MS));
        let round = Round {
            title: format!("Foundational literacy, round {number}"),
            board: "State Council of Educational Research and Training".into(),
            slots: vec![Slot {
                name: "Morning".into(),
                opens: vec![opens],
                paper: self.source,
            }],
            duration_ms: HOUR_MS as u32,
            ..Round::default()
        };
        self.issue_subject(
            MANAGER,
            SubjectCommand::Rounds(RoundCommand::Plan(FLN, id, round.into())),
        );
        self.applying = Duration::ZERO;
        let tests: Vec<Held> = (0..self.groups)
            .map(|one| self.make_test(id, one, opens))
            .collect();
        let making = std::mem::take(&mut self.applying);
        self.now = opens;
        self.sit(number, &tests);
        (self.now, self.applying) = (opens.plus_ms(3 * HOUR_MS), Duration::ZERO);
        for test in &tests {
            self.end(test);
        }
        let ending = self.applying;

        self.now = opens.plus_ms(729 * HOUR_MS);
        for district in [MUMBAI, PUNE] {
            self.issue_subject(
                LEADER,
                SubjectCommand::Retirement(RetirementCommand::Review(district)),
            );
        }
        let eviction = self.state.evict(self.now, |_| false);
        self.logs.extend(eviction.logs);
        self.tallies.extend(eviction.tallies);
        self.state.evict_pages(0);
        [making, ending]
    }

    fn make_test(&mut self, round: RoundId, number: u32, opens: Instant) -> Held {
        let (name, paper) = (
            format!("test-fln-{round}-{number}"),
            self.state.next_paper(None).unwrap(),
        );
        let exam = ExamId::of(&name);
        let new = NewRoundTest {
            programme: FLN,
            round,
            revision: 0,
            group: group(number),
            earlier: 0,
            copy: PaperCopy {
                paper,
                blob: Hash::blake3(name.as_bytes()),
                bytes: name.clone().into(),
                wrapped_key: vec![7; 72],
                wrapped_answer_key: vec![8; 3000],
                commitment: Hash::ZERO,
            },
            name,
            slot: 0,
            opens,
            order_secret: Hash::ZERO,
        };
        let everybody = people(number).map(|id| (id, Hash::ZERO)).collect();
        for command in [
            RoundCommand::MakeTest(new.into()),
            RoundCommand::Enrol(exam, everybody),
        ] {
            self.issue_subject(MANAGER, SubjectCommand::Rounds(command));
        }
        let (sitting, district) = (
            self.state.originals_in(exam).next().unwrap().id,
            group(number).district,
        );
        let gate = self.state.due_gate(sitting, district).unwrap();
        self.issue(LEADER, Command::SetGate { district, gate });
        Held {
            group: number,
            exam,
            sitting,
            paper,
        }
    }

    fn sit(&mut self, round: u16, tests: &[Held]) {
        for &Held { paper, .. } in tests {
            self.issue(LEADER, Command::Release { paper, key: [1; 32] });
        }
        for (node, district) in [(1, MUMBAI), (2, PUNE)] {
            let own = tests.iter().filter(|test| group(test.group).district == district);
            let frames: Vec<_> = own.map(|test| records(test, self.now)).collect();
            let log = LogId {
                incarnation: Incarnation(round.into()),
                ..log(node)
            };
            for some in chain(log, &frames).chunks(50) {
                let frames = some.iter().map(|frame| frame.bytes().clone()).collect();
                self.issue(LEADER, Command::Frames { frames });
            }
        }
    }

    fn end(
        &mut self,
        &Held {
            group: number,
            exam,
            sitting,
            ..
        }: &Held,
    ) {
        let node = NodeId(group(number).district.0.into());
        for command in [
            DeliveryCommand::Confirm(sitting, vec![(node, self.now)]),
            DeliveryCommand::Settle(sitting),
        ] {
            self.issue_subject(LEADER, SubjectCommand::Deliveries(command));
        }
        self.decide(SubjectCommand::Closing(ClosingCommand::Close(
            exam,
            [sitting].into(),
        )));
        let sheet = StoredSheet::from_lines(b"", b"");
        let parts = people(number).flat_map(|id| sheet.parts(id)).collect();
        let sign = ClosingCommand::Sign {
            exam,
            number: 1,
            writes: 1,
            signature: Signature {
                proof: "p".repeat(1500),
                root: Hash::ZERO,
                mac: Hash::ZERO,
            },
            sat: [sitting].into(),
        };
        for command in [ClosingCommand::Write(exam, 1, parts), sign] {
            self.issue_subject(LEADER, SubjectCommand::Closing(command));
        }
        self.decide(SubjectCommand::ShownMarks(ShownMarksCommand::Show(
            exam,
            vec![0; 1000],
        )));
    }
}

/// Returns the start and the end of each attempt of a test.
fn records(test: &Held, opens: Instant) -> Vec<Record> {
    let both = people(test.group).flat_map(|id| {
        let started = Event::Started {
            epoch: Epoch::first(DeviceTag(9)),
            paper: test.paper,
            deadline: opens.plus_ms(HOUR_MS),
        };
        let minutes_ms = i64::from(id.0 % 5) * 60_000;
        [
            (minutes_ms, started),
            (HOUR_MS / 2 + minutes_ms, submitted(0, Hash::ZERO).event),
        ]
        .map(|(after_ms, event)| {
            let mut record = record(id.0, opens.0 + after_ms, event);
            record.attempt.sitting = test.sitting;
            record
        })
    });
    both.collect()
}
