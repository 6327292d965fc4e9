//! The menu, and each page's position below it. A page whose address names an exam, or one of its sittings, is placed
//! under that exam.

use std::collections::HashMap;

use axum::{extract::Query, http::Uri};
use ops_api::programmes::charter::GetProgramme;
use service::Work;

use crate::{prelude::*, texts::is_alone};

const EXAMS: &str = "/exams";
const TODAY: &str = "/today";
const TESTS: &str = "/tests";
const REPORT: &str = "/report";
const PROGRAMMES: &str = "/programmes";
const TERM: &str = "/term";

/// A page's position in the console's navigation.
pub(crate) struct Position {
    /// The address of the menu's entry that the page belongs to.
    pub(crate) section: String,
    /// The breadcrumbs: the address and the name of each page above this one, from the menu's entry down.
    pub(crate) trail: Vec<(String, String)>,
}

/// Returns the menu entries that the caller may see, as pairs of path and label.
pub(crate) fn menu(cx: &Context) -> Vec<(&'static str, Text)> {
    if cx.is_examiner() {
        let programmes = (PROGRAMMES, t("programmes.programmes"));
        let people = ("/candidates", t("common.people"));
        let own = vec![
            (TESTS, t("tests.tests")),
            ("/banks", t("tests.banks")),
            (TERM, t("common.marks")),
            (REPORT, t("report.report")),
        ];
        let mut all = match cx.work() {
            Work::Own => own,
            Work::Both => own.into_iter().chain([programmes]).collect(),
            Work::Programmes => vec![programmes, (TESTS, t("programmes.own_tests"))],
            Work::Training => vec![programmes],
        };
        all.push(people);
        return all;
    }
    let all = [
        (Permission::Status, TODAY, t("layout.today")),
        (Permission::Overview, EXAMS, t("common.exams")),
        (Permission::Records, TESTS, t("tests.tests")),
        (Permission::Records, PROGRAMMES, t("programmes.programmes")),
        (Permission::Candidates, REPORT, t("report.report")),
        (Permission::Candidates, "/candidates", t("common.candidates")),
        (Permission::Content, "/papers", t("common.papers")),
        (Permission::Status, "/machines", t("common.machines")),
        (Permission::Records, "/people", t("common.people")),
    ];
    all.into_iter()
        .filter(|(permission, path, _)| match *path {
            _ if !cx.may(*permission) => false,
            TESTS | PROGRAMMES => cx.has_examiners(),
            // Officers and auditors find the report under the tests, and as a tab of each closed exam.
            // One PC's sole officer holds tests herself, and has it where an examiner has it.
            REPORT => is_alone() || (cx.has_examiners() && !cx.may(Permission::Records)),
            _ => true,
        })
        .map(|(_, path, name)| (path, name))
        .collect()
}

impl Position {
    /// Finds the position of the page at `address`. Pass `sitting` if the page belongs to a sitting, but its address
    /// does not name it.
    pub(crate) async fn of(cx: &Context, address: &Uri, sitting: Option<u32>) -> Self {
        let parts: Vec<_> = address.path().split('/').skip(1).collect();
        let Query(query) = Query::<HashMap<String, String>>::try_from_uri(address).unwrap_or_default();
        let asked = |name: &str| query.get(name).map(String::as_str);
        let (exam, named) = match parts[..] {
            ["today", ..] => (None, None),
            ["exams", exam, ..] => (Some(exam), None),
            ["sittings" | "marking" | "results", id, ..] => (asked("exam"), Some(id)),
            _ => (asked("exam"), asked("sitting")),
        };
        let found = match (sitting.or_else(|| named?.parse().ok()), exam) {
            (Some(id), _) => Self::under_sitting(cx, id, &parts).await,
            (None, Some(name)) => Self::under_exam(cx, name).await,
            (None, None) => None,
        };
        let mut position = found.unwrap_or_else(|| Self::under_entry(cx, section_of(cx, &parts)));
        if let ["exams", exam, "objections", round, about, ..] = parts[..] {
            let all = format!("/exams/{exam}/objections");
            let questions = (
                format!("{all}/{round}/questions"),
                t("objections.to_questions").into(),
            );
            position.trail.push((all, t("objections.objections").into()));
            position.trail.extend((about == "questions").then_some(questions));
        }
        if parts.first() == Some(&"banks") && !cx.is_examiner() {
            position
                .trail
                .push(("/banks".into(), t("banks.shared_banks").into()));
        }
        match (&parts[..], cx.programme()) {
            (["programmes", programme, rest @ ..], _) => position.add_programme(cx, programme, rest).await,
            (["banks" | "candidates" | "tokens", ..], Some(programme)) => {
                position.add_programme(cx, programme, &parts).await;
            }
            _ => {}
        }
        position.trail.retain(|(above, _)| above != address.path());
        position
    }

    fn under_entry(cx: &Context, section: String) -> Self {
        let entry = menu(cx).into_iter().filter(|(path, _)| *path == section);
        let trail = entry.map(|(path, name)| (path.into(), name.into())).collect();
        Self { section, trail }
    }

    /// Adds a programme's home to the trail, and the round that `rest` of the path names.
    async fn add_programme(&mut self, cx: &Context, name: &str, rest: &[&str]) {
        let programme = name.to_owned();
        if !rest.is_empty()
            && let Some(found) = cx.call_if_allowed(GetProgramme { programme }).await
        {
            let home = format!("{PROGRAMMES}/{}", found.name);
            self.trail.push((home.clone(), found.title));
            if let ["rounds", round, _, ..] = rest {
                let title = t("progress.round").with("number", round);
                self.trail.push((format!("{home}/rounds/{round}"), title.into()));
            }
        }
    }

    async fn under_exam(cx: &Context, name: &str) -> Option<Self> {
        if !cx.may_as_owner(Permission::Overview) {
            return None;
        }
        let exam = crate::lookup::exam(cx, name).await.ok()??;
        let is_examiners = crate::lookup::is_examiners(cx, &exam.name).await;
        let round = crate::lookup::test(cx, &exam.name)
            .await
            .and_then(|test| test.round);
        let section = match round {
            Some(_) => PROGRAMMES,
            None if is_examiners => TESTS,
            None => EXAMS,
        };
        let mut position = Self::under_entry(cx, section.into());
        if let Some(one) = round {
            let home = format!("{PROGRAMMES}/{}", one.programme);
            let title = t("progress.round_title")
                .with("number", &one.round)
                .with("title", one.title);
            let page = (format!("{home}/rounds/{}", one.round), title.into());
            position.trail.extend([(home, one.programme_title), page]);
        }
        position.trail.push((format!("/exams/{}", exam.name), exam.title));
        Some(position)
    }

    async fn under_sitting(cx: &Context, id: u32, parts: &[&str]) -> Option<Self> {
        if !cx.may_as_owner(Permission::Overview) {
            return None;
        }
        let sitting = crate::lookup::sitting(cx, id).await.ok()??;
        let mut position = match &sitting.exam {
            Some(name) => Self::under_exam(cx, name).await?,
            None => Self::under_entry(cx, EXAMS.into()),
        };
        if let ["marking", _, _] = parts {
            position
                .trail
                .push((format!("/marking/{id}"), t("common.marking").into()));
        } else if cx.may_as_owner(Permission::Status) {
            position.trail.push((format!("/sittings/{id}"), sitting.title));
        }
        Some(position)
    }
}

/// Returns the menu entry for a path that names no known exam or sitting.
fn section_of(cx: &Context, parts: &[&str]) -> String {
    match parts {
        _ if cx.programme().is_some() => PROGRAMMES.into(),
        ["term", ..] if cx.is_examiner() => TERM.into(),
        ["banks" | "papers", ..] if cx.is_examiner() => "/banks".into(),
        ["banks", ..] => "/papers".into(),
        ["new-exam" | "exams" | "sittings", ..] if cx.is_examiner() => TESTS.into(),
        ["corrections"] => if cx.is_examiner() { TESTS } else { EXAMS }.into(),
        ["report", ..] if cx.may(Permission::Records) && !is_alone() => {
            if cx.has_examiners() { TESTS } else { EXAMS }.into()
        }
        ["tokens"] if !cx.is_examiner() => "/people".into(),
        ["sittings"] => TODAY.into(),
        [
            "new-exam" | "term" | "board" | "applications" | "venues" | "sittings" | "cases",
            ..,
        ] => EXAMS.into(),
        ["readiness" | "portal" | "zone", ..] => "/machines".into(),
        [first, ..] => format!("/{first}"),
        [] => String::new(),
    }
}
