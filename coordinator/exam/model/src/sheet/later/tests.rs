use proptest::prelude::*;
use protocol::{
    epoch::Epoch,
    ids::{AttemptKey, CandidateId, Incarnation, NodeId, OptionId, SittingId},
    record::{HandedInAnswer, HandedInPart, Submission, SubmittedBy},
    time::When,
};

use super::*;

/// One candidate at a series of PCs. Each PC knows only its own records and those that a restore gave it.
#[derive(Default)]
struct Story {
    /// What all the disks have, in the true order.
    records: Vec<(LogId, Record)>,
    known: Vec<Record>,
    pc: u32,
    devices: u32,
    clock_ms: i64,
}

fn merged<'a>(records: impl IntoIterator<Item = &'a Record>) -> MergedAttempt {
    let mut attempt = MergedAttempt::default();
    for record in records {
        attempt.apply(record);
    }
    attempt
}

/// Option 0 clears the answer.
fn choice(option: u8) -> Option<Response> {
    (option > 0).then_some(Response::Choice(OptionId(option)))
}

impl Story {
    fn new() -> Self {
        let mut story = Self::default();
        story.sign_in();
        story
    }

    fn write(&mut self, event: Event) -> &mut Self {
        self.clock_ms += 1000;
        let log = LogId {
            node: NodeId(self.pc),
            incarnation: Incarnation(1),
        };
        let record = Record {
            when: When {
                at: Instant(self.clock_ms),
                elapsed_ms: 0,
                error_ms: 0,
            },
            attempt: AttemptKey {
                sitting: SittingId(1),
                candidate: CandidateId(1),
            },
            event,
        };
        self.known.push(record.clone());
        self.records.push((log, record));
        self
    }

    fn sign_in(&mut self) -> &mut Self {
        self.devices += 1;
        let (device, before) = (DeviceTag(self.devices), merged(&self.known).epoch());
        let epoch = before.map_or(Epoch::first(device), |before| before.moved_to(device));
        self.write(Event::Moved { epoch })
    }

    /// Goes on at a new PC, whose backup lacks the last `lost` records.
    fn restore(&mut self, lost: usize) -> &mut Self {
        self.known.truncate(self.known.len().saturating_sub(lost));
        self.pc += 1;
        self.sign_in()
    }

    fn shift_clock(&mut self, seconds: i64) -> &mut Self {
        self.clock_ms += seconds * 1000;
        self
    }

    fn answer(&mut self, item: u16, option: u8) -> &mut Self {
        let known = merged(&self.known);
        let seqs = known.items.values().flat_map(|state| &state.latest);
        let seq = seqs.map(|register| register.seq.0).max().unwrap_or(0) + 1;
        self.save(known.epoch().unwrap(), (item, option), seq, false)
    }

    /// Saves an answer at the first PC, from the page that stayed open there.
    fn answer_at_first_pc(&mut self, given: (u16, u8), late: bool) -> &mut Self {
        let pc = std::mem::take(&mut self.pc);
        let seq = 100 + self.records.len() as u32;
        self.save(Epoch::first(DeviceTag(1)), given, seq, late);
        self.known.pop();
        self.pc = pc;
        self
    }

    fn save(&mut self, epoch: Epoch, (item, option): (u16, u8), seq: u32, late: bool) -> &mut Self {
        self.write(Event::Answered {
            item: ItemNo(item),
            epoch,
            seq: ResponseSeq(seq),
            response: choice(option),
            marked: false,
            late,
        })
    }

    fn hand_in(&mut self) -> &mut Self {
        let known = merged(&self.known);
        let answers = known.items.iter().map(|(item, state)| {
            let register = state.in_time.as_ref().unwrap();
            let content = register.decided().unwrap();
            HandedInAnswer {
                item: *item,
                epoch: Epoch {
                    number: register.epoch,
                    device: content.device,
                },
                seq: register.seq,
                response: content.response.clone(),
                marked: false,
                late: false,
            }
        });
        let (id, digest) = ([self.pc as u8; 16], known.digest(LatePolicy::InTimeOnly));
        self.write(Event::HandedIn(HandedInPart {
            submission: id,
            digest,
            at: Instant(self.clock_ms + 1000),
            heard: Vec::new(),
            answers: answers.collect(),
        }));
        self.write(Event::Submitted(Submission {
            id,
            by: SubmittedBy::Candidate,
            digest,
            answered: 0,
        }))
    }

    fn sheet(&self, policy: LatePolicy) -> Option<SheetAttempt> {
        let attempt = merged(self.records.iter().map(|(_, record)| record));
        let mut sheet = SheetAttempt::new(SittingId(1), &attempt, policy)?;
        if may_have_later_answer(&attempt) {
            sheet.add_later_answers(&attempt, &self.records);
        }
        Some(sheet)
    }

    /// Asserts the options that the sheet has for item 1.
    #[track_caller]
    fn gives(&self, options: &[u8]) {
        let mut answers = self.sheet(LatePolicy::InTimeOnly).unwrap().answers();
        let expected: Vec<_> = options.iter().copied().map(choice).collect();
        assert_eq!(answers.remove(&ItemNo(1)).unwrap_or_default(), expected);
    }
}

/// The backup has option 1 for item 1, and the restore loses its change to `option`.
fn lost_change(option: u8) -> Story {
    let mut story = Story::new();
    story.answer(2, 4).answer(1, 1).answer(1, option).restore(1);
    story
}

#[test]
fn a_lost_change_stands_after_the_answer_that_was_handed_in() {
    let sheet = lost_change(2).hand_in().sheet(LatePolicy::InTimeOnly).unwrap();
    assert_eq!(sheet.choices, "-4");
    assert_eq!(sheet.other, [(ItemNo(1), vec![choice(1), choice(2)])].into());
    let first = sheet.digest_choosing(&[(ItemNo(1), 0)].into());
    assert_eq!(first, sheet.receipt.unwrap().digest);
    lost_change(0).hand_in().gives(&[1, 0]);
    lost_change(2).answer(1, 3).restore(2).hand_in().gives(&[1, 3]);
}

#[test]
fn nothing_is_reviewed_where_the_last_answer_counts_anyway() {
    lost_change(2).gives(&[2]);
    lost_change(1).hand_in().gives(&[1]);
    lost_change(2).answer(1, 3).hand_in().gives(&[3]);
    lost_change(2).answer(1, 0).hand_in().gives(&[]);
    Story::new().answer(1, 2).restore(1).hand_in().gives(&[2]);
}

#[test]
fn after_a_lost_start_the_new_answer_can_count_although_its_number_is_lower() {
    let mut story = Story::new();
    story.answer(2, 4).answer(1, 1).restore(3).answer(1, 2);
    story.gives(&[1, 2]);
    story.hand_in().gives(&[2]);
}

#[test]
fn an_answer_after_the_hand_in_or_after_the_end_gains_nothing() {
    lost_change(1)
        .hand_in()
        .answer_at_first_pc((1, 3), false)
        .gives(&[1]);
    lost_change(2)
        .hand_in()
        .answer_at_first_pc((1, 3), false)
        .gives(&[1, 2]);
    lost_change(1)
        .answer_at_first_pc((1, 3), true)
        .hand_in()
        .gives(&[1]);
    let mut story = Story::new();
    story
        .answer(1, 1)
        .hand_in()
        .restore(2)
        .answer(1, 2)
        .hand_in()
        .gives(&[1]);
}

#[test]
fn an_answer_at_the_old_pc_before_the_hand_in_can_count() {
    let mut story = lost_change(2);
    story
        .answer(1, 3)
        .answer_at_first_pc((1, 4), false)
        .gives(&[3, 4]);
    story.hand_in().gives(&[3, 4]);
}

#[test]
fn an_admitted_late_answer_is_not_reviewed_against_an_earlier_one() {
    let mut story = Story::new();
    story.answer(2, 4).answer(1, 1).restore(3).answer(1, 2);
    story.save(Epoch::first(DeviceTag(2)), (1, 3), 9, true);
    assert!(!story.sheet(LatePolicy::CountLate).unwrap().is_disputed());
}

#[test]
fn a_hand_in_that_is_dated_before_its_own_answers_goes_by_rank() {
    lost_change(2).shift_clock(-600).hand_in().gives(&[1, 2]);
    lost_change(2)
        .shift_clock(-600)
        .answer(1, 3)
        .hand_in()
        .gives(&[3]);
    lost_change(2).shift_clock(600).hand_in().gives(&[1, 2]);
}

#[derive(Debug, Clone)]
enum Step {
    Answer(u16, u8),
    Move,
    Restore(usize),
}

fn any_steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        6 => (1..4u16, 0..4u8).prop_map(|(item, option)| Step::Answer(item, option)),
        1 => Just(Step::Move),
        2 => (0..8usize).prop_map(Step::Restore),
    ];
    prop::collection::vec(step, 0..24)
}

proptest! {
    #[test]
    fn the_last_answer_before_the_hand_in_can_count(
        steps in any_steps(),
        hands_in: bool,
        afterwards in prop::collection::vec(1..4u16, 0..3),
    ) {
        let (mut story, mut last) = (Story::new(), BTreeMap::new());
        for step in steps {
            match step {
                Step::Answer(item, option) => {
                    story.answer(item, option);
                    last.insert(ItemNo(item), choice(option));
                }
                Step::Move => { story.sign_in(); }
                Step::Restore(lost) => { story.restore(lost); }
            }
        }
        if hands_in {
            story.hand_in();
        }
        for item in afterwards {
            story.answer_at_first_pc((item, 9), !hands_in);
        }
        let answers = story.sheet(LatePolicy::InTimeOnly).map_or_default(|sheet| sheet.answers());
        prop_assert!(answers.values().flatten().all(|one| *one != choice(9)));
        let attempt = merged(story.records.iter().map(|(_, record)| record));
        for (item, last) in last {
            let all = answers.get(&item).cloned().unwrap_or_else(|| vec![None]);
            prop_assert!(all.contains(&last), "item {} has {:?}", item, all);
            let counted = attempt.counting(LatePolicy::InTimeOnly).register(item);
            if counted.and_then(Register::decided).is_some_and(|only| only.response == last) {
                prop_assert_eq!(all, [last]);
            }
        }
    }

    #[test]
    fn without_a_loss_nothing_is_reviewed_whatever_the_clock_does(
        steps in any_steps(),
        shifts in prop::collection::vec(-30..30i64, 24),
        hands_in: bool,
    ) {
        let mut story = Story::new();
        for (step, seconds) in steps.into_iter().zip(shifts) {
            match step {
                Step::Answer(item, option) => story.answer(item, option),
                Step::Move | Step::Restore(_) => story.sign_in(),
            }
            .shift_clock(seconds);
        }
        if hands_in {
            story.hand_in();
        }
        prop_assert!(story.sheet(LatePolicy::InTimeOnly).is_none_or(|sheet| !sheet.is_disputed()));
    }
}
