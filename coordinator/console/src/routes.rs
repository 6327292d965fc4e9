//! Every address of the console. Each names the operation whose permission it takes, and under whose name a refusal is audited.

use std::sync::Arc;

use ops_api::{BodyKind, Method, Operation, Spec, operations as op};

use crate::{
    dispatch::{Route, Site},
    pages::{
        applications, batches, board, candidates, cards, cases, changes, closings, debarments, exam_work,
        exams, halls, invitations, machines, marks, new_exam, objections, one_pc, papers, people, portal,
        publications, readiness, requests, results, roster, scores, sign_in, sittings, slips, today,
        troubled_venues, venues,
    },
};

macro_rules! routes {
    (@Get) => { (Method::Get, None) };
    (@Post) => { (Method::Post, Some(BodyKind::Json)) };
    (@Upload) => { (Method::Post, Some(BodyKind::Upload)) };
    (@Roster) => { (Method::Post, Some(BodyKind::Roster)) };
    ($($kind:ident $path:literal, $group:ident::$operation:ident => $handler:path;)+) => {
        vec![$({
            let (method, body) = routes!(@$kind);
            let spec = Spec { method, body, path: $path, ..op::$group::$operation::SPEC };
            Route { spec, handler: Arc::new(|cx| Box::pin($handler(cx))) }
        }),+]
    };
}

pub(crate) fn all(site: &Site) -> Vec<Route> {
    let mut all = [
        people_and_machines(),
        on_one_pc(),
        before_the_day(),
        the_day_and_after(),
        the_halls(),
        the_closing(),
        the_result(),
        the_debarred(),
        the_portal(),
    ]
    .concat();
    // A link must never sign anybody in over a network.
    if site.plain_port.is_some() {
        all.extend(routes! { Post "/sign-in/link", accounts::SignIn => sign_in::by_link; });
    }
    all
}

fn people_and_machines() -> Vec<Route> {
    routes! {
        Get "/", accounts::GetCaller => sign_in::home;
        Get "/{*unknown}", accounts::GetCaller => sign_in::unknown;
        Get "/live", accounts::GetCaller => sign_in::layout_only;
        Get "/sign-in", accounts::SignIn => sign_in::page;
        Post "/sign-in", accounts::SignIn => sign_in::sign_in;
        Get "/activate", accounts::ActivateAccount => sign_in::activation;
        Post "/activate", accounts::ActivateAccount => sign_in::activate;
        Get "/me", accounts::GetCaller => sign_in::own_account;
        Post "/me", accounts::ChangePassword => sign_in::change_password;
        Post "/me/shares/{paper}", shares::FetchShare => papers::own_share;
        Post "/sign-out", accounts::SignOut => sign_in::sign_out;
        Get "/requests", approvals::ListRequests => requests::list;
        Get "/requests/outcome", audit::ListAudit => requests::outcome;
        Get "/requests/{request}", approvals::GetRequest => requests::page;
        Post "/requests/{request}/approve", approvals::ApproveRequest => requests::approve;
        Post "/requests/{request}/reject", approvals::RejectRequest => requests::reject;
        Get "/people", accounts::ListAccounts => people::list;
        Post "/people", accounts::AddAccount => people::add;
        Get "/people/accounts/{account}", accounts::ListAccounts => people::account;
        Post "/people/accounts/{account}", accounts::EditAccount => people::change;
        Post "/people/tokens", accounts::AddToken => people::add_token;
        Post "/people/tokens/{token}", accounts::RemoveToken => people::remove_token;
        Get "/people/audit", audit::ListAudit => people::audit;
        Get "/people/audit/file", audit::ExportAudit => people::export_audit;
        Get "/machines", overview::GetOverview => machines::page;
        Get "/machines/certificate", lan::GetLan => machines::certificate;
        Post "/machines/districts", districts::AddDistrict => machines::add_district;
        Post "/machines/invite", machines::InviteNode => machines::invite;
        Get "/machines/venues", machines::HandOutInvitations => invitations::page;
        Post "/machines/venues", machines::HandOutInvitations => invitations::hand_out;
        Post "/machines/venues/invite", machines::InviteVenueNodes => invitations::invite;
        Post "/machines/remove", machines::RemoveNode => machines::remove;
        Get "/machines/bundle", districts::GetBundle => machines::bundle;
        Upload "/machines/answers", logs::ImportLog => machines::import_answers;
    }
}

fn on_one_pc() -> Vec<Route> {
    routes! {
        Get "/first", one_pc::MakeFirstAccount => one_pc::first_account;
        Post "/first", one_pc::MakeFirstAccount => one_pc::make_first_account;
        Get "/one-pc", one_pc::DownloadBackup => one_pc::page;
        Post "/one-pc", one_pc::ConfirmKeySaved => one_pc::confirm_key;
        Get "/one-pc/key", one_pc::DownloadKey => one_pc::key;
        Get "/one-pc/backup", one_pc::DownloadBackup => one_pc::backup;
        Get "/time", one_pc::ConfirmTime => one_pc::time;
        Post "/time", one_pc::ConfirmTime => one_pc::confirm_time;
    }
}

fn before_the_day() -> Vec<Route> {
    routes! {
        Get "/exams", exams::ListExams => exams::list;
        Get "/new-exam", exams::CreateExam => new_exam::page;
        Upload "/exams", exams::CreateExam => new_exam::create;
        Get "/exams/{exam}/slips", slips::ListSlips => slips::page;
        Post "/exams/{exam}/slips", slips::RegisterNames => slips::add;
        Get "/exams/{exam}", exams::ListExams => exam_work::page;
        Post "/exams/{exam}", exams::UpdateExam => exams::update;
        Post "/exams/{exam}/matches", exams::MatchChoices => exams::matching::save;
        Get "/exams/{exam}/files/{list}", exams::ExportExam => exams::file;
        Get "/exams/{exam}/seats", exams::GetExam => exams::seats::page;
        Post "/exams/{exam}/seats", exams::AllotJointly => exams::seats::draw;
        Get "/exams/{exam}/resit-seats", exams::PreviewResitSeats => exams::seats::resit::page;
        Post "/exams/{exam}/resit-seats", exams::AllotResitSeats => exams::seats::resit::draw;
        Post "/exams/{exam}/unseat", exams::UnseatCandidates => exams::seats::take_back;
        Get "/exams/{exam}/lock", exams::ListSebFiles => exams::lock::page;
        Post "/exams/{exam}/lock", exams::UpdateExam => exams::lock::set;
        Get "/exams/{exam}/lock/file", exams::ListSebFiles => exams::lock::file;
        Get "/applications", registrations::CheckRegistrations => applications::page;
        Roster "/applications", registrations::CheckRegistrations => applications::check;
        Post "/applications/import", registrations::ImportRegistrations => applications::import;
        Get "/readiness", readiness::GetReadiness => readiness::page;
        Get "/venues", overview::GetOverview => venues::list;
        Get "/venues/template", venues::ImportVenues => venues::template;
        Upload "/venues", venues::ImportVenues => venues::import;
        Post "/venues/remove", venues::RemoveVenue => venues::remove;
        Get "/exams/{exam}/cards", cards::NoteCards => cards::page_of_exam;
        Roster "/exams/{exam}/cards", cards::NoteCards => cards::make;
    }
}

fn the_day_and_after() -> Vec<Route> {
    routes! {
        Get "/today", overview::GetOverview => today::page;
        Get "/today/venues", overview::GetOverview => troubled_venues::page;
        Post "/today/claim", overview::ClaimProblem => today::claim;
        Post "/today/seen", monitoring::AcknowledgeIncidents => today::acknowledge;
        Get "/sittings", overview::GetOverview => sittings::list;
        Get "/sittings/new", sittings::PlanSitting => sittings::plan::new;
        Post "/sittings/new", sittings::PlanSitting => sittings::plan::plan;
        Post "/sittings/{sitting}/replan", sittings::ReplanSitting => sittings::plan::replan;
        Get "/sittings/{sitting}", overview::GetProgress => sittings::page;
        Post "/sittings/{sitting}/write-off", deliveries::WriteOff => sittings::write_off;
        Get "/sittings/{sitting}/codes", changes::ListCodes => changes::codes;
        Post "/sittings/{sitting}/change", changes::ChangeSitting => changes::change;
        Get "/sittings/{sitting}/trouble", overview::ListTroubled => changes::trouble;
        Post "/sittings/{sitting}/resit", changes::PlanResit => changes::resit;
        Get "/candidates", candidates::FindCandidates => candidates::find;
        Get "/candidates/{candidate}", candidates::GetCandidate => candidates::page;
        Get "/candidates/{candidate}/export", candidate_data::ExportCandidate => candidates::export;
        Post "/candidates/{candidate}", districts::ImportRoster => candidates::change;
        Get "/candidates/roster", districts::CheckRoster => roster::page;
        Get "/candidates/roster/template", districts::CheckRoster => roster::template;
        Roster "/candidates/roster", districts::CheckRoster => roster::check;
        Post "/candidates/roster/import", districts::ImportRoster => roster::import;
        Get "/candidates/cards", cards::NoteCards => cards::page;
        Roster "/candidates/cards", cards::NoteCards => cards::make;
        Get "/papers", papers::ImportPaper => papers::list;
        Get "/papers/template", papers::ImportPaper => papers::template;
        Upload "/papers", papers::ImportPaper => papers::upload;
        Get "/papers/{paper}", papers::ImportPaper => papers::page;
        Post "/papers/{paper}", papers::ReleasePaper => papers::decide;
        Get "/batches", sittings::ListSittings => batches::page;
        Get "/marking", marks::GetMarkingStatus => batches::older_list;
        Get "/marking/{sitting}", marks::GetMarkingStatus => marks::page;
        Get "/marking/{sitting}/progress", marks::GetMarkingStatus => marks::progress;
        Post "/marking/{sitting}/tolerance", marks::ChangeTolerance => marks::set_tolerance;
        Get "/marking/{sitting}/{item}", marks::GetScript => marks::script;
        Post "/marking/{sitting}/{item}", marks::GiveMark => marks::mark;
        Get "/results", scores::ListScoreSets => batches::older_list;
        Get "/results/{sitting}/{step}", scores::ListScoreSets => scores::page;
        Get "/results/{sitting}/{step}/content", scores::ListScoreSets => scores::content;
        Get "/results/{sitting}/files/{table}", scores::ExportTable => scores::file;
        Post "/results/{sitting}/scores", scores::ScoreSitting => scores::score;
        Post "/results/{sitting}/decisions", scores::DecideReview => scores::decide;
        Upload "/results/{sitting}/corrections", papers::CorrectKey => scores::correct_key;
    }
}

fn the_halls() -> Vec<Route> {
    routes! {
        Get "/sittings/{sitting}/halls", overview::GetProgress => halls::page;
        Get "/candidates/hall-sheets", halls::MakeHallSheets => halls::choose;
        Post "/candidates/hall-sheets", halls::MakeHallSheets => halls::sheets;
        Get "/candidates/hall-code", halls::ReplaceHallCode => halls::code;
        Post "/candidates/hall-code", halls::ReplaceHallCode => halls::replace_code;
        Get "/sittings/{sitting}/attendance", halls::GetAttendance => halls::attendance;
        Get "/sittings/{sitting}/attendance/file", halls::ExportAttendance => halls::attendance_file;
        Get "/cases", cases::ListCases => cases::list;
        Get "/exams/{exam}/cases", cases::ListCases => cases::list;
        Post "/cases", cases::DismissCases => cases::decide;
        Get "/cases/{case}", cases::GetCase => cases::page;
    }
}

fn the_closing() -> Vec<Route> {
    routes! {
        Get "/exams/{exam}/closing", closings::ListEditions => closings::page;
        Get "/exams/{exam}/closing/preview", closings::PreviewClosing => closings::preview;
        Post "/exams/{exam}/closing", closings::CloseExam => closings::close;
        Post "/exams/{exam}/closing/early", papers::WithdrawPaper => closings::class_test::end_early;
        Get "/exams/{exam}/editions/{number}", closings::ListEditions => closings::record;
        Get "/exams/{exam}/editions/{number}/{file}", closings::ExportClosing => closings::file;
        Get "/exams/{exam}/exceptions", closings::ListEditions => closings::exceptions::page;
        Get "/exams/{exam}/exceptions/arrivals", closings::ListArrivals => closings::exceptions::arrivals;
        Post "/exams/{exam}/exceptions", closings::AdmitException => closings::exceptions::admit;
        Post "/exams/{exam}/adopt", closings::AdoptSittings => closings::adopt;
    }
}

fn the_result() -> Vec<Route> {
    routes! {
        Get "/exams/{exam}/marking", exams::ListExams => results::marking::page;
        Get "/exams/{exam}/analysis", scores::AnalyseItems => results::marking::analysis;
        Get "/exams/{exam}/key", scores::AnalyseItems => results::marking::key;
        Get "/exams/{exam}/result", results::SummariseExam => results::page;
        Get "/exams/{exam}/result/summary", results::SummariseExam => results::summary;
        Get "/exams/{exam}/result/file", results::ExportExamResults => results::list::file;
        Get "/exams/{exam}/result/venues", results::SummariseExam => results::list::venues_file;
        Get "/exams/{exam}/ranking", results::ListExamResults => results::list::ranking;
        Get "/exams/{exam}/ranking/{candidate}", results::ExplainResult => results::list::explain;
        Get "/exams/{exam}/screening", screening::ScreenExam => results::screening::page;
        Post "/exams/{exam}/screening", screening::OpenCasesForLeads => results::screening::open_cases;
        Get "/exams/{exam}/screening/leads", screening::ScreenExam => results::screening::leads;
        Get "/exams/{exam}/screening/file", screening::ScreenExam => results::screening::file;
        Get "/exams/{exam}/screening/pair", results::ExplainResult => results::screening::pair;
        Get "/exams/{exam}/rules", results::ListRules => results::rules::page;
        Post "/exams/{exam}/rules", results::SetRules => results::rules::set;
        Get "/exams/{exam}/orders", results::ListOrders => results::orders::page;
        Upload "/exams/{exam}/orders", results::GiveOrder => results::orders::give;
        Get "/exams/{exam}/orders/annul", results::GiveAdjustment => results::adjustments::annul_form;
        Upload "/exams/{exam}/orders/annul", results::GiveAdjustment => results::adjustments::annul;
        Get "/exams/{exam}/orders/award", results::GiveAdjustment => results::adjustments::award_form;
        Upload "/exams/{exam}/orders/award", results::GiveAdjustment => results::adjustments::award;
        Get "/exams/{exam}/orders/revoke", results::GiveAdjustment => results::adjustments::revoke_form;
        Post "/exams/{exam}/orders/revoke", results::GiveAdjustment => results::adjustments::revoke;
        Get "/exams/{exam}/publications", publications::ListPublications => publications::page;
        Post "/exams/{exam}/publications", publications::Publish => publications::publish;
        Get "/exams/{exam}/publications/{number}/set", publications::ExportPublication => publications::auditors_set;
        Get "/exams/{exam}/publications/{number}/proof", publications::ExportPublication => publications::proof;
        Get "/exams/{exam}/publications/{number}/candidate", publications::ExportCandidateFile => publications::candidates_file;
    }
}

fn the_debarred() -> Vec<Route> {
    routes! {
        Get "/candidates/debarred", debarments::ListDebarments => debarments::page;
        Get "/candidates/debarred/file", debarments::ExportDebarments => debarments::export;
        Upload "/candidates/debarred", debarments::ChangeDebarments => debarments::add;
        Post "/candidates/debarred/lift", debarments::ChangeDebarments => debarments::lift;
    }
}

fn the_portal() -> Vec<Route> {
    routes! {
        Get "/board", board::SetBoard => board::page;
        Post "/board", board::SetBoard => board::save;
        Get "/portal", portal::ListPortals => portal::page;
        Get "/portal/waiting", portal::GetSchedule => portal::schedule::waiting;
        Upload "/portal/invite", portal::InvitePortal => portal::invite;
        Post "/portal/remove", portal::RemovePortal => portal::remove;
        Post "/portal/notices", portal::PostNotice => portal::post_notice;
        Post "/portal/notices/{id}/remove", portal::RemoveNotice => portal::remove_notice;
        Get "/exams/{exam}/publications/{number}/schedule", portal::SchedulePublication => portal::schedule::page;
        Post "/exams/{exam}/publications/{number}/schedule", portal::SchedulePublication => portal::schedule::set;
        Get "/objections", portal::GetSchedule => objections::of_all_exams;
        Get "/exams/{exam}/objections", portal::GetSchedule => objections::of_exam;
        Get "/exams/{exam}/objections/{number}/questions", objections::ListObjectedQuestions => objections::questions::page;
        Get "/exams/{exam}/objections/{number}/questions/list", objections::ListObjectedQuestions => objections::questions::list;
        Get "/exams/{exam}/objections/{number}/questions/{paper}/{item}", objections::ListQuestionObjections => objections::questions::question;
        Post "/exams/{exam}/objections/{number}/questions/{paper}/{item}", objections::AnswerQuestion => objections::questions::answer;
        Post "/exams/{exam}/objections/{number}/corrections/{paper}", papers::CorrectKey => objections::questions::correct;
        Get "/exams/{exam}/objections/{number}/evidence/{id}", objections::ExportEvidence => objections::evidence;
        Get "/exams/{exam}/objections/{number}/results", objections::ListObjections => objections::to_results;
        Post "/exams/{exam}/objections/{number}/results/{candidate}", objections::AnswerResultObjection => objections::answer_result;
    }
}
