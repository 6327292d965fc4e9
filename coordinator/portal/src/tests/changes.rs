//! What a candidate reads about changes and orders, and which marks stay hidden.

mod property;
mod world;

use std::time::Duration;

use exams::{Hold, Stage};
use protocol::ids::CandidateId;
use serde_json::{Value, json};

use self::world::{Act, World};
use super::running::Running;

const FIFTH: Act = Act::Key {
    paper: "1v1",
    item: 5,
};

/// Everybody has 4 of 6 marks, and 3 once the fifth question's key is changed. 3.6 are needed, or 1.8 in the category SC.
struct Exam(World, Running);

impl Exam {
    fn new() -> Self {
        Self(World::new(|_| "11121".into()), Running::with(|_| ()))
    }

    fn publish(&mut self, stage: Stage, acts: &[Act]) {
        for act in acts {
            self.0.apply(*act);
        }
        self.0.publish(&mut self.1, stage, 0);
    }

    fn of(&self, who: u32) -> Value {
        json!(self.1.exam(CandidateId(who)))
    }

    fn last_changes(&self, who: u32) -> Value {
        self.of(who)["result"]["revisions"][0]["changes"].clone()
    }
}

fn marks(was: &str, is: &str, causes: &[&str]) -> Value {
    json!({ "was": { "total": was, "max": "6" }, "is": { "total": is, "max": "6" }, "causes": causes })
}

#[test]
fn each_loss_has_its_own_cause_which_outlasts_a_revision_for_somebody_else() {
    let mut exam = Exam::new();
    exam.publish(Stage::Final, &[Act::Category(1)]);
    exam.publish(Stage::Correction, &[FIFTH]);
    exam.publish(
        Stage::Correction,
        &[
            Act::Category(1),
            Act::Key {
                paper: "2v1",
                item: 7,
            },
        ],
    );
    let failed = |cause| json!({ "was": "qualified", "is": "not-qualified", "causes": [cause] });
    assert_eq!(
        exam.last_changes(2),
        json!({ "status": failed("other-key"), "marks": marks("4", "3", &["other-key"]), "raw": marks("4", "4", &[]) })
    );
    let recategorised = json!({
        "status": failed("category"),
        "needed": { "was": "1.8", "is": "3.6", "causes": ["category"] },
        "category": { "was": "SC", "is": "OPEN", "causes": ["details"] },
    });
    assert_eq!(exam.last_changes(1), recategorised);
}

#[test]
fn a_withheld_result_shows_no_earlier_marks_until_it_is_declared() {
    let mut exam = Exam::new();
    exam.publish(Stage::Provisional, &[]);
    exam.publish(Stage::Interim, &[FIFTH]);
    exam.publish(Stage::Interim, &[Act::Hold(1, Hold::Withhold), FIFTH]);
    assert!(!exam.of(1).to_string().contains("total"), "{}", exam.of(1));
    assert_eq!(exam.of(3)["result"]["marks"]["ranked"], 10);
    exam.publish(Stage::Final, &[Act::Hold(1, Hold::Reinstate), Act::Marking(1)]);
    let changes = exam.last_changes(1);
    assert_eq!(changes["status"]["causes"], json!(["reinstated"]));
    assert_eq!(changes["marks"], marks("3", "5", &["key", "marking"]));
}

#[test]
fn a_publication_that_was_replaced_before_its_time_is_never_compared() {
    let mut exam = Exam::new();
    exam.publish(Stage::Interim, &[]);
    exam.0.apply(FIFTH);
    exam.0.publish(&mut exam.1, Stage::Interim, 1000);
    exam.publish(Stage::Final, &[FIFTH]);
    for _ in 0..2 {
        let result = exam.of(1)["result"].take();
        assert_eq!(result["revisions"], json!([]));
        assert_eq!(result["before"]["marks"]["total"], "4");
        exam.1.clock.advance(Duration::from_secs(2));
    }
}

#[test]
fn a_provisional_key_names_the_withholding_and_adds_up_nothing() {
    let mut exam = Exam::new();
    exam.publish(Stage::Provisional, &[Act::Hold(1, Hold::Withhold)]);
    assert_eq!(
        exam.of(1)["hold"],
        json!({ "status": "withheld", "reason": "Documents" })
    );
    assert_eq!(exam.of(1)["objecting"], "open");
    let sheet: Value = exam
        .1
        .as_candidate(CandidateId(1), "GET /me/tet/sheet", b"")
        .json();
    assert!(
        sheet["questions"][5].is_object() && !sheet.to_string().contains("total"),
        "{sheet}"
    );
    exam.publish(Stage::Final, &[Act::Hold(1, Hold::Reinstate), FIFTH]);
    assert!(exam.last_changes(1).is_null() && exam.of(1)["result"]["before"].is_null());
}

#[test]
fn an_award_stands_apart_and_orders_and_revocations_have_their_reasons() {
    let mut exam = Exam::new();
    let by_award = |exam: &Exam, number: u32| {
        exam.1.get(&format!("/exams/tet/{number}")).json::<Value>()["qualified_by_award"].take()
    };
    exam.publish(
        Stage::Final,
        &[
            FIFTH,
            Act::Award(1),
            Act::Annul(3),
            Act::Award(5),
            Act::Hold(5, Hold::Withhold),
        ],
    );
    let own = exam.of(1)["result"]["marks"].take();
    assert_eq!(
        [&own["raw"]["total"], &own["awarded"], &own["counted"]["total"]],
        ["3", "1", "4"]
    );
    assert_eq!(by_award(&exam, 1), 1);
    assert_eq!(exam.of(7)["orders"], json!([]));

    exam.publish(
        Stage::Correction,
        &[Act::Revoke { order: 1 }, Act::Revoke { order: 2 }],
    );
    for (who, reason, cause) in [
        (1, "High Court", "award-revoked"),
        (3, "Leak", "annulment-revoked"),
    ] {
        let order = exam.of(who)["orders"][0].take();
        assert_eq!(
            [&order["given"]["reason"], &order["revoked"]["reason"]],
            [reason, "Appeal"]
        );
        assert_eq!(exam.last_changes(who)["status"]["causes"], json!([cause]));
    }
    assert!(by_award(&exam, 2).is_null());
}

#[test]
fn answers_that_were_missing_are_a_cause_whether_or_not_they_arrive() {
    let mut exam = Exam::new();
    let attempts = std::mem::take(&mut exam.0.people[0].0.attempts);
    exam.0.people[1].0.attempts.clear();
    exam.publish(Stage::Interim, &[]);
    exam.0.inputs.decisions.not_received = [1, 2].map(CandidateId).into();
    exam.publish(Stage::Interim, &[]);
    assert_eq!(exam.last_changes(1)["status"]["causes"], json!(["undelivered"]));
    exam.0.inputs.decisions.not_received.clear();
    exam.0.people[0].0.attempts = attempts;
    exam.publish(Stage::Final, &[]);
    assert_eq!(exam.last_changes(1)["status"]["causes"], json!(["answers"]));
    assert_eq!(exam.last_changes(2)["status"]["causes"], json!(["delivered"]));
}

#[test]
fn an_award_asks_for_a_new_print_and_only_a_key_correction_changes_questions() {
    let mut exam = Exam::new();
    let flags =
        |exam: &Exam, who| ["needs_reprint", "is_rescored"].map(|flag| exam.of(who)["result"][flag] == true);
    exam.publish(Stage::Final, &[]);
    exam.publish(Stage::Correction, &[Act::Award(1)]);
    assert_eq!(
        [flags(&exam, 1), flags(&exam, 3)],
        [[true, false], [false, false]]
    );
    exam.publish(Stage::Correction, &[FIFTH]);
    assert_eq!(flags(&exam, 3), [false, true]);
}
