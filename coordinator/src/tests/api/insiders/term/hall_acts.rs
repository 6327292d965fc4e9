//! What happens in the hall, as the records that its exam server would write.

use protocol::{
    epoch::Epoch,
    frame::Frame,
    hash::Hash,
    ids::{DeviceTag, GrantId, OptionId, SittingId},
    record::{Event, Submission, SubmittedBy},
    response::Response,
    time::Instant,
};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use state::{Command, SubjectCommand, deliveries::DeliveryCommand};

use super::{
    super::hall::{answered, submitted},
    findings::{Breach, Case},
    model::{Answers, Closer, Fate, Phase, Save, Sitting},
    questions::WORDS,
    steps::{Luck, Student, TestNo},
    world::{MINUTE, World},
};

/// Mumbai's node, which is only a log.
#[derive(Default)]
pub(super) struct ExamServer {
    pub(super) is_cut: bool,
    pub(super) log: Vec<Frame>,
    /// How many frames of the log the centre has.
    pub(super) delivered: usize,
    /// The sequence number of the last answer.
    seq: u32,
}

/// Returns the students who have begun and not handed in.
fn still_sitting(sitting: &Sitting) -> Vec<Student> {
    let open = sitting.attempts.iter().filter(|(_, one)| !one.is_handed_in);
    open.map(|(student, _)| *student).collect()
}

/// Draws a student's next answers. There is at least one, and each differs from what they gave before.
fn next_answers(sitting: &Sitting, student: Student, luck: Luck) -> Answers {
    let attempt = sitting.attempts.get(&student);
    let before = attempt.and_then(|one| one.answers(|_| true)).unwrap_or_default();
    let (mut random, mut answers) = (StdRng::seed_from_u64(luck.into()), Answers::new());
    for item in &sitting.items {
        // Most answers are the usual key or its neighbour, which rulings choose between.
        let mut answer = (item.question.0 + [0, 0, 1, 1, 2][random.random_range(0..5)]) % WORDS.len();
        if before.get(&item.question) == Some(&answer) {
            answer = (answer + 1) % WORDS.len();
        }
        if random.random_bool(0.7) || answers.is_empty() {
            answers.insert(item.question, answer);
        }
    }
    answers
}

impl World {
    /// Writes a frame about a student in a test's last sitting, and delivers it if the line is up.
    async fn record(&mut self, (test, student): (TestNo, Student), at: i64, events: Vec<Event>) {
        let test = &self.model.tests[&test];
        let attempt = (test.sittings.last().unwrap().id, test.slips[&student].0);
        let frame = self.board.frame_from((0, Some(at)), attempt, events).await;
        self.node.log.push(frame);
        self.deliver().await;
    }

    pub(super) async fn deliver(&mut self) {
        if self.node.is_cut {
            return;
        }
        for frame in &self.node.log[self.node.delivered..] {
            self.board.deliver(frame.clone()).await;
        }
        self.node.delivered = self.node.log.len();
        for sitting in self.model.sittings() {
            let saves = sitting.attempts.values_mut().flat_map(|one| &mut one.saves);
            for save in saves.filter(|save| save.fate == Fate::AtExamServer) {
                let is_in_time = !save.is_late && sitting.phase != Phase::Closed;
                save.fate = if is_in_time { Fate::Counts } else { Fate::Undecided };
            }
            sitting.is_awaited = false;
        }
    }

    /// The exam server reports that the centre has all its records, as it does every few seconds.
    pub(super) async fn confirm_deliveries(&mut self) {
        let (now, node) = (Instant(self.now()), self.board.logs.lock().unwrap()[0].0.node);
        let opened = self.model.sittings().filter(|one| one.phase != Phase::Planned);
        let opened: Vec<_> = opened.map(|one| SittingId(one.id)).collect();
        for id in opened.into_iter().filter(|_| !self.node.is_cut) {
            // Records that come after a closing must be counted first. The confirmer does that a moment later.
            for stale in self.board.read(|state| state.to_recount(id).collect::<Vec<_>>()) {
                self.board.cluster.running.centre().load(stale).await.unwrap();
            }
            let due = self.board.read(|state| {
                state.due_confirmations(state.sitting(id).unwrap(), |one| (one == node).then_some(now))
            });
            if !due.is_empty() {
                let confirm = SubjectCommand::Deliveries(DeliveryCommand::Confirm(id, due));
                self.board.propose(Command::Subject(confirm)).await;
            }
        }
    }

    /// Saves answers in a test's last sitting. They are late unless that is running.
    async fn save(&mut self, test: TestNo, student: Student, luck: Luck) {
        let sitting = self.model.last_sitting(test).unwrap();
        let (answers, is_late) = (
            next_answers(sitting, student, luck),
            sitting.phase != Phase::Running,
        );
        let mut events = Vec::new();
        if !sitting.attempts.contains_key(&student) {
            events.push(Event::Started {
                epoch: Epoch::first(DeviceTag(9)),
                paper: sitting.paper.parse().unwrap(),
                deadline: Instant(sitting.ends),
            });
        }
        for item in &sitting.items {
            let Some(answer) = answers.get(&item.question) else {
                continue;
            };
            let response = match item.options.iter().position(|option| option == answer) {
                Some(place) => Response::Choice(OptionId(place as u8 + 1)),
                None => Response::Text(WORDS[*answer].into()),
            };
            self.node.seq += 1;
            events.push(answered(item.no, self.node.seq, response, is_late));
        }
        sitting.attempts.entry(student).or_default().saves.push(Save {
            answers,
            is_late,
            fate: Fate::AtExamServer,
        });
        self.record((test, student), self.now(), events).await;
    }

    pub(super) async fn answer(&mut self, student: Student, luck: Luck) -> Option<()> {
        let test = self.model.running_for(student)?;
        let sitting = self.model.last_sitting(test)?;
        let may_answer = match sitting.attempts.get(&student) {
            Some(attempt) => !attempt.is_handed_in,
            // Time that was given back is only for those who had begun.
            None => sitting.students.contains(&student) && sitting.closer != Closer::May,
        };
        may_answer.then_some(())?;
        self.save(test, student, luck).await;
        Some(())
    }

    pub(super) async fn hand_in(&mut self, student: Student, luck: Luck) -> Option<()> {
        let test = self.model.running_for(student)?;
        self.answer(student, luck).await?;
        self.model
            .last_sitting(test)?
            .attempts
            .get_mut(&student)?
            .is_handed_in = true;
        self.record((test, student), self.now(), vec![submitted()]).await;
        Some(())
    }

    pub(super) async fn answer_late(&mut self, no: TestNo, student: Student, luck: Luck) -> Option<()> {
        let test = self.model.tests.get(&no)?;
        let sitting = test.sittings.last().filter(|one| one.phase != Phase::Running)?;
        let open = still_sitting(sitting);
        let student = *open.iter().find(|one| **one >= student).or(open.first())?;
        self.cases.push(match (sitting.phase, test.shown) {
            (Phase::Closed, Some(_)) => Case::LateAfterMarks,
            (Phase::Closed, None) => Case::LateAfterClosing,
            _ => Case::LateBeforeClosing,
        });
        self.save(no, student, luck).await;
        Some(())
    }

    /// The exam server hands in the open attempts of the running sittings, `after_ms` after their deadline.
    async fn expire(&mut self, after_ms: i64) -> Option<()> {
        self.model.running()?;
        for test in self.model.all_running() {
            self.expire_in(test, after_ms).await?;
        }
        self.clock.skip(1000);
        Some(())
    }

    async fn expire_in(&mut self, test: TestNo, after_ms: i64) -> Option<()> {
        let now = self.now();
        let sitting = self.model.last_sitting(test)?;
        sitting.phase = Phase::Over;
        let at = sitting.ends + after_ms;
        self.clock.skip((at - now).max(0));
        for student in still_sitting(sitting) {
            let expiry = Event::Submitted(Submission {
                id: rand::random(),
                by: SubmittedBy::Deadline,
                digest: Hash::ZERO,
                answered: 0,
            });
            self.record((test, student), at, vec![expiry]).await;
        }
        Some(())
    }

    pub(super) async fn end_time(&mut self) -> Option<()> {
        self.expire(11_000).await
    }

    pub(super) async fn cut_power(&mut self) -> Option<()> {
        let sitting = self.model.last_sitting(self.model.running()?)?;
        still_sitting(sitting).first()?;
        sitting.closer = Closer::MustNot(Breach::ClosedAfterPowerCut);
        self.expire(5 * MINUTE).await
    }

    pub(super) async fn give_time(&mut self, test: TestNo) -> Option<()> {
        let now = self.now();
        self.model.running().is_none().then_some(())?;
        let sitting = self.model.last_sitting(test)?;
        let is_cut_short = sitting.closer == Closer::MustNot(Breach::ClosedAfterPowerCut);
        (is_cut_short && sitting.phase == Phase::Over && now < sitting.ends + 10 * MINUTE).then_some(())?;
        (sitting.phase, sitting.closer) = (Phase::Running, Closer::May);
        sitting.ends += 30 * MINUTE;
        for student in still_sitting(sitting) {
            let (id, extra_ms) = (GrantId::EXTRA_TIME, 30 * MINUTE as u32);
            self.record((test, student), now, vec![Event::Extended { id, extra_ms }])
                .await;
        }
        Some(())
    }

    pub(super) fn cut_line(&mut self) -> Option<()> {
        let sitting = self.model.last_sitting(self.model.running()?)?;
        let has_finished = |student| sitting.attempts.get(student).is_some_and(|one| one.is_handed_in);
        (!self.node.is_cut && !sitting.students.iter().all(has_finished)).then_some(())?;
        self.node.is_cut = true;
        for test in self.model.all_running() {
            self.model.last_sitting(test)?.is_awaited = true;
        }
        Some(())
    }

    pub(super) async fn heal(&mut self) -> Option<()> {
        std::mem::take(&mut self.node.is_cut).then_some(())?;
        self.deliver().await;
        Some(())
    }
}
