//! Describes a problem for the board: how candidates are affected, whom to call, and the next step.

use ops_api::{
    Alarm, AlarmKind as Kind, AlarmPlace, Severity, TroubledVenue, VenueCause as Cause,
    access::accounts::Profile,
    exam_day::overview::{Overview, Problem},
};
use protocol::role::Role;

use crate::prelude::*;

pub(crate) struct ProblemView<'a> {
    pub(crate) problem: &'a Problem,
    /// The status icon to display: `act`, `look` or `unknown`.
    pub(crate) mark: &'static str,
    pub(crate) district: Option<&'a str>,
    /// What is wrong. The district's name is not included.
    pub(crate) title: String,
    pub(crate) advice: String,
    pub(crate) contact: Option<&'a Profile>,
    pub(crate) step: Option<(String, Text)>,
}

pub(crate) fn all<'a>(cx: &Context, overview: &'a Overview) -> Vec<ProblemView<'a>> {
    let view = |problem: &'a Problem| {
        let alarm = &problem.alarm;
        let district = alarm.place.district.as_ref().map(|named| named.name.as_str());
        let (title, advice) = words(problem, overview);
        let title = with_sitting(title, problem, overview);
        let mark = match alarm.kind {
            Kind::CutWhileSitting { .. }
            | Kind::CutBeforeStart { .. }
            | Kind::DistrictNotKnown
            | Kind::Venues {
                cause: Cause::NotHeard,
                ..
            } => "unknown",
            _ if alarm.severity == Severity::Critical => "act",
            _ => "look",
        };
        let step = board_step(&alarm.kind).or_else(|| step(problem, overview, district.unwrap_or_default()));
        let is_own_backup = matches!(alarm.kind, Kind::BackupTrouble { .. }) && cx.installation().one_pc;
        let step = step.or_else(|| is_own_backup.then(|| ("/one-pc".into(), t("common.details"))));
        let step = venues_step(alarm).or(step.filter(|_| cx.may(Permission::Officers)));
        ProblemView {
            problem,
            mark,
            district,
            title,
            advice,
            contact: contact(overview, district),
            step,
        }
    };
    // Skip irregularities: nobody is called about them, and the page Today lists them separately.
    let is_irregularity = |problem: &Problem| matches!(problem.alarm.kind, Kind::Irregularity { .. });
    overview
        .problems
        .iter()
        .filter(|problem| !is_irregularity(problem))
        .map(view)
        .collect()
}

/// Returns the person to call about `district`, or an engineer if `district` is `None`.
pub(crate) fn contact<'a>(overview: &'a Overview, district: Option<&str>) -> Option<&'a Profile> {
    overview.contacts.iter().find(|one| {
        district.map_or(one.roles.contains(&Role::Engineer), |name| {
            one.districts.iter().any(|own| own == name)
        })
    })
}

pub(crate) fn not_known(since: Option<i64>, now: i64) -> Text {
    since.map_or(t("common.not_known"), |since| {
        t("problems.not_known_since_time").with("time", since.near(now))
    })
}

pub(crate) fn label(problem: &Problem, overview: &Overview) -> String {
    let mut named = problem.alarm.place.sitting.clone().unwrap_or_default();
    crate::pages::labels::relabel(&mut named.name, named.id, &overview.sittings);
    named.name
}

/// Adds the sitting to a problem's title if its district has problems in other sittings too.
fn with_sitting(title: String, problem: &Problem, overview: &Overview) -> String {
    let (own, sitting) = (&problem.alarm.place, label(problem, overview));
    let id = |place: &AlarmPlace| place.sitting.as_ref().map(|named| named.id);
    let mut places = overview.problems.iter().map(|other| &other.alarm.place);
    let has_others =
        places.any(|other| other.district == own.district && id(other).is_some() && id(other) != id(own));
    if !has_others || title.contains(&sitting) {
        return title;
    }
    t("problems.what_in_sitting")
        .with("what", title)
        .with("sitting", sitting)
        .into()
}

fn words(problem: &Problem, overview: &Overview) -> (String, String) {
    let (alarm, now) = (&problem.alarm, overview.at);
    let sitting = label(problem, overview);
    let (title, advice) = match &alarm.kind {
        Kind::OtherMaximum(other) => (
            t("problems.electives_of_count_candidates")
                .count(other.candidates.count.grouped())
                .with("sitting", sitting),
            t("common.finding_correct_their_electives").with("finding", other.to_string().sentence()),
        ),
        Kind::NobodyBegan { expected, .. } => (
            t("problems.nobody_has_begun_count").count(expected.grouped()),
            t("problems.ask_hall_why_if"),
        ),
        Kind::NoAnswers { open, quiet_minutes } => (
            t("problems.count_candidates_have_not")
                .count(open.grouped())
                .with("minutes", quiet_minutes),
            t("problems.hall_may_have_no"),
        ),
        Kind::CutBeforeStart { expected, .. } => (
            not_known(alarm.since, now),
            t("problems.count_should_sit_there").count(expected.grouped()),
        ),
        Kind::CutWhileSitting { open, .. } => (
            not_known(alarm.since, now),
            t("problems.count_were_sitting_if").count(open.grouped()),
        ),
        Kind::NoNode { expected } => (
            t("problems.no_server_for_count").count(expected.grouped()),
            t("problems.install_or_seat_elsewhere"),
        ),
        Kind::DistrictNotKnown => (not_known(alarm.since, now), t("problems.if_only_line_is")),
        Kind::SittingNotDelivered { .. } => (
            t("problems.sitting_has_not_arrived").with("sitting", sitting),
            t("problems.district_is_cut_off"),
        ),
        Kind::PaperNotReleased { .. } => (
            t("problems.paper_of_sitting_does").with("sitting", sitting),
            t("problems.nobody_can_begin_until"),
        ),
        Kind::NodeSilent { connected_node, .. } => (
            t("problems.node_is_not_heard").with("node", &alarm.place),
            t("problems.candidates_go_on_at").with("node", connected_node),
        ),
        Kind::Unreplicated { .. } => (t("problems.new_answers_are_on"), t("problems.exam_goes_on_have")),
        Kind::NoLeader { answering, members } => (
            t("problems.centre_takes_no_changes")
                .with("answering", answering)
                .with("members", members),
            t("problems.exams_go_on_in"),
        ),
        Kind::CoordinatorSilent { .. } => (
            t("problems.coordinator_does_not_answer").with("coordinator", &alarm.place),
            t("problems.centre_works_while_most"),
        ),
        Kind::AnswersOutstanding { candidates, .. } => (
            t("problems.answers_of_sitting_outstanding").with("sitting", sitting),
            t("problems.count_candidates_advice")
                .count(candidates.grouped())
                .with("advice", t("problems.needs_line_or_logs")),
        ),
        Kind::Venues { cause, venues } => return of_venues(*cause, venues, alarm.since, now),
        other => return of_board(other).unwrap_or_else(|| quoted(alarm, overview)),
    };
    (title.into(), advice.into())
}

fn of_board(kind: &Kind) -> Option<(String, String)> {
    let (title, advice) = match kind {
        Kind::RepeatedQuestions(repeated) => (
            t("problems.paper_repeats_earlier_shift").with("paper", &repeated.paper),
            t("problems.finding_use_another_paper").with("finding", repeated.to_string().sentence()),
        ),
        Kind::ResultOutdated { exam, .. } => (
            t("problems.result_of_exam_has_changed").with("exam", exam),
            t("problems.old_result_stays_valid"),
        ),
        Kind::CorrectionNotScheduled { exam, .. } => (
            t("problems.correction_is_not_on_portal").with("exam", exam),
            t("portal.correction_is_not_seen"),
        ),
        Kind::OfficerReset { account, due } => (
            t("problems.reset_is_announced").with("name", account),
            t("people.machine_can_reset").with("time", due.moment()),
        ),
        Kind::GrantsNotConfirmed { count } => (
            t("problems.count_grants_wait").count(count.grouped()),
            t("people.one_person_made_these"),
        ),
        Kind::LinksNotApproved { count } => (
            t("problems.count_links_wait").count(count.grouped()),
            t("problems.nothing_names_these_addresses"),
        ),
        _ => return None,
    };
    Some((title.into(), advice.into()))
}

fn of_venues(cause: Cause, venues: &[TroubledVenue], since: Option<i64>, now: i64) -> (String, String) {
    let venues: Vec<_> = venues.iter().collect();
    let title = match (venues_title(cause, &venues), since) {
        (title, Some(since)) if cause == Cause::NotHeard => t("problems.what_since")
            .with("what", title)
            .with("time", since.near(now)),
        (title, _) => title,
    };
    (title.into(), venues_advice(cause, &venues))
}

/// Returns the title of a problem at `venues`. A single exam centre is named, and several are only counted. Exam
/// centres with undelivered answers are always named, because that problem may last for weeks.
pub(crate) fn venues_title(cause: Cause, venues: &[&TroubledVenue]) -> Text {
    let place = match venues {
        [one] => one.name.clone(),
        _ if cause == Cause::AnswersOutstanding => {
            ops_api::first_names(venues.iter().map(|one| one.name.as_str()))
        }
        _ => t("readiness.count_centres").count(venues.len().grouped()).into(),
    };
    venue_words(cause).0.with("venues", place)
}

pub(crate) fn venues_advice(cause: Cause, venues: &[&TroubledVenue]) -> String {
    let advice = venue_words(cause).1;
    match venues.iter().map(|one| one.candidates).sum::<u64>() {
        0 => advice.into(),
        count => t("problems.count_candidates_advice")
            .count(count.grouped())
            .with("advice", advice)
            .into(),
    }
}

#[rustfmt::skip] // One cause a line reads as a table.
fn venue_words(cause: Cause) -> (Text, Text) {
    match cause {
        Cause::CannotBegin => (t("problems.venues_cannot_begin"), t("problems.no_server_has_paper")),
        Cause::NobodyBegan => (t("problems.venues_nobody_began"), t("problems.ask_hall_why_if")),
        Cause::NoAnswers => (t("problems.venues_no_answers"), t("problems.hall_may_have_no")),
        Cause::CutBeforeRelease => (t("problems.venues_cut_before_release"), t("problems.needs_line_or_shares")),
        Cause::NotDelivered => (t("problems.venues_not_delivered"), t("problems.needs_line_or_bundle")),
        Cause::NotHeard => (t("problems.venues_not_heard"), t("problems.if_only_line_venues")),
        Cause::AnswersOutstanding => (t("problems.venues_answers_outstanding"), t("problems.needs_line_or_logs")),
        Cause::JoinedLate => (t("problems.venues_joined_late"), t("problems.ask_who_joined")),
        Cause::NotReady => (t("problems.venues_not_ready"), t("problems.have_district_look")),
        Cause::OneDisk => (t("problems.venues_one_disk"), t("problems.check_second_server")),
        Cause::Upkeep => (t("problems.venues_upkeep"), t("problems.tell_engineer")),
    }
}

/// Returns the address of the page that lists the exam centres whose problem has this `cause`. An empty `district`
/// means all districts.
pub(crate) fn venues_address(cause: Cause, sitting: Option<u32>, district: &str) -> String {
    let sitting = sitting.map_or_default(|id| format!("&sitting={id}"));
    format!(
        "/today/venues?cause={}{sitting}&district={}",
        cause.name(),
        district.percent_encoded()
    )
}

/// Returns the link to the list of affected exam centres. Unlike the other suggested next steps, it is shown to every
/// role.
fn venues_step(alarm: &Alarm) -> Option<(String, Text)> {
    let sitting = alarm.place.sitting.as_ref().map(|named| named.id);
    if let Kind::AnswersOutstanding { .. }
    | Kind::Venues {
        cause: Cause::AnswersOutstanding,
        ..
    } = alarm.kind
    {
        return Some((format!("/sittings/{}#outstanding", sitting?), t("common.details")));
    }
    let Kind::Venues { cause, venues } = &alarm.kind else {
        return None;
    };
    let address = venues_address(*cause, sitting, &alarm.place.to_string());
    Some((address, t("problems.show_count").count(venues.len().grouped())))
}

/// Returns a title and advice that quote the alarm's own text, which the engineer needs.
fn quoted(alarm: &Alarm, overview: &Overview) -> (String, String) {
    let own_disk = overview.status.own_disk_backup.as_ref();
    let (title, advice) = match &alarm.kind {
        Kind::NodeNotReady { reasons } => (
            t("problems.node_is_not_ready").with("node", &alarm.place),
            reasons.join("; "),
        ),
        Kind::BackupTrouble { folder, problem } if own_disk.is_some_and(|own| own.folder == *folder) => {
            (t("problems.backup_needs_drive"), problem.clone())
        }
        Kind::BackupTrouble { folder, problem } => (
            t("problems.backup_needs_attention").with("folder", folder),
            problem.clone(),
        ),
        Kind::PortalTrouble { url, problems } => (
            t("problems.portal_has_problem").with("url", url),
            problems.join("; "),
        ),
        _ => (
            t("problems.place_needs_engineer").with("place", &alarm.place),
            alarm.to_string(),
        ),
    };
    (title.into(), advice.sentence())
}

fn board_step(kind: &Kind) -> Option<(String, Text)> {
    match kind {
        Kind::PortalTrouble { .. } => Some(("/portal".into(), t("common.details"))),
        Kind::OfficerReset { account, .. } => Some((
            format!("/people/accounts/{}", account.percent_encoded()),
            t("common.details"),
        )),
        Kind::GrantsNotConfirmed { .. } => Some(("/people".into(), t("common.details"))),
        Kind::LinksNotApproved { .. } => Some(("/portal#links".into(), t("common.details"))),
        Kind::ResultOutdated { exam, .. } => {
            Some((format!("/exams/{exam}/publications"), t("steps.publish")))
        }
        Kind::CorrectionNotScheduled { exam, publication } => Some((
            format!("/exams/{exam}/publications/{publication}/schedule"),
            t("problems.schedule_it"),
        )),
        _ => None,
    }
}

fn step(problem: &Problem, overview: &Overview, district: &str) -> Option<(String, Text)> {
    let sitting = problem.alarm.place.sitting.as_ref()?.id;
    let mut changed = overview
        .sittings
        .iter()
        .filter(|row| row.id == sitting)
        .flat_map(|row| &row.changed);
    let needs_code = overview.not_known.contains_key(district)
        && changed.any(|terms| {
            terms.district == district
                && (terms.late_ms > 0 || terms.more_time_ms > 0 || terms.reserve.is_some())
        });
    let own = problem.alarm.place.district.as_ref().map(|named| named.id);
    let mut rows = overview.status.sittings.iter();
    let is_sat =
        rows.any(|row| (row.sitting, Some(row.district.into())) == (sitting, own) && row.counts.open > 0);
    let district = district.percent_encoded();
    let change = |kind| format!("/sittings/{sitting}?change={kind}&district={district}#change");
    Some(match &problem.alarm.kind {
        Kind::CutBeforeStart { .. } | Kind::CutWhileSitting { .. } | Kind::DistrictNotKnown if needs_code => {
            (format!("/sittings/{sitting}/codes"), t("problems.read_code"))
        }
        Kind::DistrictNotKnown if is_sat => (change("more-time"), t("problems.more_time")),
        Kind::NobodyBegan { .. } | Kind::CutBeforeStart { .. } | Kind::DistrictNotKnown => {
            (change("start-late"), t("problems.start_late"))
        }
        Kind::NoAnswers { .. } | Kind::CutWhileSitting { .. } => {
            (change("more-time"), t("problems.more_time"))
        }
        Kind::SittingNotDelivered { .. } => (
            format!("/machines/bundle?district={district}"),
            t("problems.get_bundle"),
        ),
        Kind::RepeatedQuestions(_) => (format!("/sittings/{sitting}"), t("common.details")),
        Kind::PaperNotReleased { paper } => (format!("/papers/{paper}"), t("problems.open_it")),
        _ => return None,
    })
}
