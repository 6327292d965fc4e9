//! A request for each operation of the examiners' list, which succeeds for a test's owner.

use ops_api::{Spec, access::examiners::OPERATIONS, operations::specs};
use serde_json::{Value, json};

use super::{
    super::board::{Board, Reply},
    QUIZ,
    targets::{Stage, Target, later},
};

/// These name no test, and change the sessions and tokens that the other requests need.
pub(super) const OWN_ACCOUNT: [&str; 4] = ["AddOwnToken", "ChangePassword", "RemoveToken", "SignOut"];

#[derive(Debug)]
pub(super) struct Request {
    pub(super) spec: Spec,
    /// The path with its query, in which `WHO` stands for the caller's name.
    pub(super) path: String,
    pub(super) body: String,
}

impl Request {
    pub(super) async fn send(&self, board: &Board, who: &str) -> Reply {
        let (method, path) = (
            self.spec.method.as_str().parse().unwrap(),
            self.path.replace("WHO", who),
        );
        board.ask(who, method, &path, self.body.clone()).await
    }
}

/// Returns the operations of the examiners' list, each with the stage at which a test takes it.
pub(super) fn for_examiners() -> Vec<(Spec, Stage)> {
    let mut all = specs();
    all.retain(|spec| OPERATIONS.contains(&spec.name) && !OWN_ACCOUNT.contains(&spec.name));
    // The wall's tests for programmes send those that name one.
    all.retain(|spec| !spec.path.starts_with("/api/v1/programmes"));
    // These two go on in the background, so they come after every list.
    all.sort_by_key(|spec| ["DrawPapers", "StartNow"].contains(&spec.name));
    all.into_iter().map(|spec| (spec, stage(spec.name))).collect()
}

/// Returns an operation's requests. Their addresses name `own`, and their bodies name `named`.
pub(super) fn requests(spec: Spec, own: &Target, named: &Target) -> Vec<Request> {
    let bodies = bodies(spec.name, own, named);
    let all = queries(spec.name).iter().flat_map(|query| {
        bodies.iter().map(move |body| Request {
            spec,
            path: own.fill(&format!("{}{query}", spec.path)),
            body: body.as_str().map_or_else(|| body.to_string(), str::to_owned),
        })
    });
    all.collect()
}

#[rustfmt::skip]
fn stage(operation: &str) -> Stage {
    match operation {
        "AddLatecomers" | "ChangeSitting" | "CorrectRegistration" | "CountBank" | "DrawPapers" | "ExportPaper"
        | "FindCandidates" | "GetCandidate" | "FindTest" | "GetCaller" | "GetExam" | "GetInstallation" | "GetLan" | "HideExam" | "ImportPaper"
        | "ListBanks" | "ListDistricts" | "ListExams" | "ListPapers" | "ListSittings" | "ListSlips" | "ListTests" | "ListTokens"
        | "PreviewChange" | "PreviewDraw" | "RegisterAgain" | "RegisterNames" | "RenewSlip" | "RenewSlips"
        | "ReplacePaper" | "SetColleagues" | "SetTestOptions" | "StartNow" => Stage::Planned,
        "GetBank" | "ListDraws" | "ReadBank" | "SaveBank" | "TracePaper" => Stage::Drawn,
        "EndEarly" | "GetSignInLink" | "GetTestAttendance" | "MakeTestSheets" | "ReplaceTestCode" => Stage::Open,
        "CloseExam" | "CloseTest" | "GetProgress" | "GetSitting" | "PreviewClosing" => Stage::Sat,
        "AdmitException" | "AnalyseItems" | "CheckClassTest" | "CorrectKey" | "CreateClassTest" | "CreateTestFromFile" | "GetEnding"
        | "GetResultProgress" | "ListArrivals" | "ListEditions" | "ListRules" | "PlanMakeUp" | "PreviewException"
        | "PreviewKey" | "PreviewRules" | "SetRules" | "ChooseKey" | "GetCorrectionProgress" | "ListDisagreements" | "PreviewKeyChoice"
        | "ExplainResult" | "ExportExamResults" | "GetShownMarks" | "ListExamResults" | "ListMarkedSheets"
        | "ListHeldMarks" | "ListMarkChanges" | "GetMarkList" | "GetReport" | "ListReportChoices" | "ListExplanations" | "ShowMarks" | "SummariseExam" => Stage::Closed,
        "GetMarkedQuestion" | "GetMarkingStatus" | "GetScript" | "GiveMark" => Stage::Essays,
        "DecideHeldMarks" => Stage::Late,
        "DecideReview" | "ListReviews" => Stage::Disputed,
        other => panic!("examiners may call {other}: give it a stage here, and a query or a body if it needs one"),
    }
}

fn queries(operation: &str) -> &'static [&'static str] {
    match operation {
        "CountBank" => &["?sources={spare}"],
        "CreateTestFromFile" => &["?confirmed=true"],
        "FindCandidates" => &["?text={candidate}"],
        "FindTest" => &["?exam={exam}", "?sitting={sitting}", "?paper={paper}"],
        "GetReport" => &["", "?exams={exam}&groups=person"],
        "GetScript" => &["?marker=WHO", "?marker=WHO&candidate={candidate}"],
        "GetSignInLink" => &["?exam={exam}&person_number={candidate}"],
        "GiveMark" => &["?marker=WHO"],
        "ImportPaper" => &["?title=Mended&version_of={spare_number}"],
        "SaveBank" => &["?bank={bank}", "?bank={bank}&confirmed=true&title=Renamed"],
        "ListTests" => &["", "?exam={exam}"],
        _ => &[""],
    }
}

/// A body that is a string is sent as a file.
fn bodies(operation: &str, own: &Target, named: &Target) -> Vec<Value> {
    let person = named.test.people[0];
    vec![match operation {
        "CheckClassTest" | "CreateClassTest" => return new_tests(operation, own, named),
        "AddLatecomers" => json!([{ "person": { "name": "Late Comer" } }]),
        "AdmitException" | "PreviewException" => {
            json!({ "admit": { "details": [{ "candidate": person, "name": "Other Name" }] }, "reason": "Misspelt" })
        }
        "ChangeSitting" | "PreviewChange" => {
            json!({ "change": { "kind": "paper", "paper": named.spare }, "reason": "A wrong file" })
        }
        "CorrectKey" | "PreviewKey" => json!("item,key\n1,B\n"),
        "ChooseKey" | "PreviewKeyChoice" => json!({ "paper": named.test.paper, "item": 1 }),
        "CorrectRegistration" => json!({ "exam": named.test.name, "patch": { "name": "Other Name" } }),
        "CreateTestFromFile" => {
            let (people, opens) = (json!({ "earlier": named.test.name }), later() + 86_400_000);
            let test = json!({ "title": operation, "district": "mumbai", "people": people, "opens": opens });
            json!(format!("{test}\n{QUIZ}"))
        }
        "DecideHeldMarks" => json!({ "counts": true, "candidates": [person] }),
        "DecideReview" => {
            json!({ "candidate": named.test.people[1], "item": 1, "answer": own.token, "reason": "Her own device" })
        }
        "DrawPapers" | "PreviewDraw" => {
            let blueprint =
                json!({ "title": "Drawn", "papers": 1, "rows": [{ "questions": 2 }], "reuse": true });
            json!({ "sources": [named.spare], "blueprint": blueprint })
        }
        "GiveMark" => {
            let ticket = own.token.as_str().unwrap_or_default();
            json!({ "ticket": ticket, "marks": "2", "max": "10", "revision": 0 })
        }
        "CloseTest" => json!({ "without_missing": true }),
        "HideExam" => json!({ "is_hidden": true }),
        "ImportPaper" => json!(QUIZ),
        "SaveBank" => json!(QUIZ.replace("C,QUIZ", "B,QUIZ")),
        "PlanMakeUp" => json!({ "candidates": [own.test.people[0]], "paper": named.spare, "opens": later() }),
        "PreviewRules" | "SetRules" => json!({ "pass": "40%", "rounding": "marks-down" }),
        "RegisterAgain" => json!({ "from": named.test.name, "people": [[person, null]] }),
        "RegisterNames" => json!([{ "name": "Late Comer", "preferences": [1] }]),
        "ReplacePaper" => json!({ "paper": named.spare }),
        "SetColleagues" => json!({ "names": [] }),
        "SetTestOptions" => json!({ "shows_rank": true }),
        "ShowMarks" => json!({ "marks_only": true }),
        _ => json!({}),
    }]
}

/// Each new test takes one thing from `named`: its spare paper, its questions or its people.
fn new_tests(operation: &str, own: &Target, named: &Target) -> Vec<Value> {
    let list = json!({ "list": [{ "person": { "name": "New Person" } }] });
    let earlier = json!({ "earlier": named.test.name });
    let all = [
        (&list, json!({ "papers": [named.spare] })),
        (&list, json!({ "same_as": named.test.name })),
        (&earlier, json!({ "same_as": own.test.name })),
    ];
    let body = |(place, (people, questions)): (usize, (&Value, Value))| {
        let title = format!("{operation} {place}");
        json!({ "title": title, "district": "mumbai", "people": people, "questions": questions, "opens": later() })
    };
    all.into_iter().enumerate().map(body).collect()
}
