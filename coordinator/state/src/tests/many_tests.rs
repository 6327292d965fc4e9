//! Examiners' tests over the years: where their documents go, how they retire and return, and their limits.

use std::collections::BTreeSet;

use ::exams::{Patch, Venue};
use protocol::{
    exam::{ExamId, batch_of},
    feed::{Document, DocumentKey, HeldDocument},
    ids::Revision,
    site::Site,
};

use super::*;
use crate::{
    AccessChange, Act, Change, Profile, SittingChange, SubjectCommand,
    exam::{Entry, ExamCommand, ExamSettings},
    examiners::{ExaminerCommand, ExaminerId, NewTest, Side, TestOptions},
    model::bounds::UPLOADS_MAX,
    retirement::{Audience, RetirementCommand},
};

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;

/// A state with one examiner. It skips the checks of [`World`], which read every row after each command.
struct Years {
    state: State,
    examiner: ExaminerId,
    now: Instant,
}

impl Years {
    fn new() -> Self {
        let mut world = World::ready();
        world.apply(Command::FinishUpgrade { level: 12 });
        let profile = Profile {
            name: "Esha".into(),
            ..Profile::default()
        };
        let act = Act::Access(AccessChange::AddAccount(profile));
        world.apply(Command::Decide { act, officer: None });
        let examiner = ExaminerId(world.state.accounts().next().unwrap().number);
        Self {
            state: world.state,
            examiner,
            now: Instant(DAY_MS),
        }
    }

    fn issue(&mut self, by: &str, command: Command) -> Result<Outcome, Rejection> {
        let (at, by) = (self.now, by.into());
        self.state.apply(&Stamped { at, by, command }).outcome
    }

    fn hers(&mut self, command: Command) -> Result<Outcome, Rejection> {
        self.issue("examiner Esha", command)
    }

    fn create(&mut self, name: &str) -> Result<Outcome, Rejection> {
        let settings = ExamSettings {
            title: name.into(),
            board: "Board".into(),
            report_before_minutes: 0,
        };
        self.hers(of_examiners(ExaminerCommand::Create(NewTest {
            name: name.into(),
            settings,
            owner: self.examiner,
            district: PUNE,
            options: TestOptions::default(),
        })))
    }

    /// Uploads the first `bytes` of a paper of hers.
    fn upload(&mut self, sealed: &[u8], bytes: usize) {
        let hash = Hash::blake3(sealed);
        let own = ExaminerCommand::OwnBlob(hash, Side::Examiner(self.examiner));
        self.hers(of_examiners(own)).unwrap();
        let put = Command::PutBlob {
            hash,
            offset: 0,
            total: sealed.len() as u32,
            bytes: Bytes::copy_from_slice(&sealed[..bytes]),
        };
        self.hers(put).unwrap();
    }

    /// Plans a batch of one hour's duration that opens in an hour, on a paper of its own.
    fn plan(&mut self, name: &str, open_hours: i64) -> Result<Outcome, Rejection> {
        let paper = self.state.next_paper(None).unwrap();
        let sealed = paper.to_string().into_bytes();
        self.upload(&sealed, sealed.len());
        self.hers(publication(paper, None, &sealed)).unwrap();
        let opens = self.now.plus_ms(HOUR_MS);
        self.hers(Command::CreateSitting(NewSitting {
            paper,
            opens,
            closes: opens.plus_ms(open_hours * HOUR_MS),
            duration_ms: HOUR_MS as u32,
            batch: batch_of(name),
            ..sitting(vec![PUNE])
        }))
    }

    /// Creates a test with one person and one batch.
    fn hold(&mut self, name: &str) -> ExamId {
        let exam = ExamId::of(name);
        self.create(name).unwrap();
        let reserve = of_examiners(ExaminerCommand::ReserveNumbers(exam, 1));
        let Ok(Outcome::Numbers(id)) = self.hers(reserve) else {
            panic!("no number was reserved");
        };
        let entry = Entry {
            id,
            code_hash: Some(Hash::ZERO),
            patch: Patch {
                name: Some("Asha".into()),
                preferences: Some(vec![PUNE]),
                ..Patch::default()
            },
        };
        let register = SubjectCommand::Exam(ExamCommand::Register(exam, vec![entry]));
        self.hers(Command::Subject(register)).unwrap();
        self.plan(name, 2).unwrap();
        exam
    }

    fn wait_days(&mut self, days: i64) {
        self.now = self.now.plus_ms(days * DAY_MS);
        let review = SubjectCommand::Retirement(RetirementCommand::Review(PUNE));
        self.issue("coordinator", Command::Subject(review)).unwrap();
        assert!(!self.state.is_retirement_due(PUNE, self.now));
    }

    fn keys(&self, audience: impl Into<Audience>, after: Revision) -> Vec<DocumentKey> {
        let entries = self.state.feed(audience, after, usize::MAX);
        entries.iter().map(|entry| entry.document.key()).collect()
    }
}

fn of_examiners(command: ExaminerCommand) -> Command {
    Command::Subject(SubjectCommand::Examiners(command))
}

#[test]
fn a_test_goes_only_to_its_districts_nodes_and_its_notice_goes_first() {
    let mut years = Years::new();
    let before = years.state.revision();
    let exam = years.hold("test-a");
    let without = Audience {
        with_tests: false,
        ..PUNE.into()
    };
    let venue: Site = Venue::site_named(PUNE, "School");
    for other in [MUMBAI.into(), venue.into(), without] {
        assert_eq!(years.keys(other, before), []);
    }
    let keys = years.keys(PUNE, before);
    assert_eq!((keys[0], keys.len()), (DocumentKey::Test(exam), 5));

    let options = TestOptions {
        closes_itself: true,
        shows_rank: false,
    };
    let act = Act::Subject(SubjectCommand::Examiners(ExaminerCommand::SetOptions(
        exam, options,
    )));
    years.hers(Command::Decide { act, officer: None }).unwrap();
    let entries = years.state.feed(PUNE, before, usize::MAX);
    assert!(
        matches!(&entries[0].document, Document::Test(_, notice) if notice.is_walled && notice.closes_itself)
    );
    assert!(entries[0].revision < entries[1].revision);
}

#[test]
fn a_test_retires_wholly_and_returns_with_a_make_up() {
    let mut years = Years::new();
    let start = years.state.revision();
    let exam = years.hold("test-a");
    let entries = years.state.feed(PUNE, start, usize::MAX);
    years.wait_days(30);
    assert_eq!(years.keys(PUNE, start).len(), entries.len());
    years.wait_days(1);
    assert_eq!(years.keys(PUNE, start), [DocumentKey::RetiredTests]);
    for held in entries.iter().map(HeldDocument::of) {
        let lost = HeldDocument {
            revision: Revision(u64::MAX),
            ..held
        };
        let is_retired = |held: &HeldDocument| years.state.is_of_retired_test(PUNE.into(), held);
        assert!(is_retired(&held) && !is_retired(&lost), "{held:?}");
    }
    let restored = State::restore(years.state.rows()).unwrap();
    assert_eq!(restored.registry.active, years.state.registry.active);

    let retired = years.state.revision();
    years.plan("test-a", 2).unwrap();
    let back = years.keys(PUNE, retired);
    assert_eq!(back[0], DocumentKey::Test(exam));
    assert!(entries.iter().all(|entry| back.contains(&entry.document.key())));
    let restored = State::restore(years.state.rows()).unwrap();
    assert_eq!(restored.registry.active, years.state.registry.active);
}

#[test]
fn the_feed_does_not_grow_with_the_tests_that_are_over() {
    let mut years = Years::new();
    let mut sizes = BTreeSet::new();
    for month in 0..12 {
        for number in 0..25 {
            years.hold(&format!("test-{month}-{number}"));
        }
        years.wait_days(16);
        let entries = years.state.feed(PUNE, Revision(0), usize::MAX);
        let held: Vec<_> = entries.iter().map(HeldDocument::of).collect();
        assert!(protocol::codec::encode(&held).unwrap().len() < 4000);
        assert!(protocol::codec::encode(&entries).unwrap().len() < 12_000);
        let active = years.state.active_sittings().count();
        sizes.extend((month > 0).then_some((entries.len(), active)));
    }
    assert_eq!(sizes.len(), 1, "{sizes:?}");
    assert_eq!(years.state.check(), Vec::<String>::new());
}

#[test]
fn a_district_has_a_bounded_number_of_current_tests() {
    let mut years = Years::new();
    let made = (0..5000)
        .take_while(|number| years.create(&format!("test-{number}")).is_ok())
        .count();
    assert_eq!(made, 4000);
    let refusal = years.create("test-last").unwrap_err().to_string();
    assert!(refusal.contains("tell an officer"), "{refusal}");
    years.wait_days(31);
    years.create("test-last").unwrap();
}

#[test]
fn the_last_quarter_of_a_bound_is_the_boards() {
    let mut years = Years::new();
    let used = years.state.registry.capacity().exams as u64 * 3 / 4;
    years.state.registry.active.retired.extend((1..used).map(ExamId));
    years.create("test-a").unwrap();
    let refusal = years.create("test-b").unwrap_err().to_string();
    assert!(
        refusal.contains("three quarters of its room for exams"),
        "{refusal}"
    );
    years.plan("test-a", 2).unwrap();
}

#[test]
fn a_batch_lasts_at_most_twelve_hours() {
    let mut years = Years::new();
    years.create("test-a").unwrap();
    let is_too_long = |outcome: Result<Outcome, Rejection>| {
        outcome.is_err_and(|error| error.to_string().contains("12 hours"))
    };
    assert!(is_too_long(years.plan("test-a", 12)));
    let Ok(Outcome::Sitting(sitting)) = years.plan("test-a", 10) else {
        panic!("ten hours are refused");
    };
    let change = |change| Command::Decide {
        act: Act::ChangeSitting(SittingChange {
            sitting,
            districts: [PUNE].into(),
            change,
            reason: String::new(),
        }),
        officer: None,
    };
    years.now = years.now.plus_ms(2 * HOUR_MS);
    years.hers(change(Change::MoreTime(3600))).unwrap();
    assert!(is_too_long(years.hers(change(Change::MoreTime(3601)))));
    assert!(is_too_long(years.issue("test", change(Change::StartLate(60)))));
}

#[test]
fn an_examiners_uploads_do_not_drop_the_boards() {
    let mut years = Years::new();
    years.issue("test", piece(b"board", 0, b"bo")).unwrap();
    for number in 0..=UPLOADS_MAX {
        years.now = years.now.plus_ms(1);
        years.upload(format!("paper {number}").as_bytes(), 1);
    }
    years.issue("test", piece(b"board", 2, b"ard")).unwrap();
    let unfinished = years.state.blobs.heads.values().filter(|head| !head.is_whole());
    assert_eq!(unfinished.count(), UPLOADS_MAX);
}
