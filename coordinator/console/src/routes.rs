//! Every route of the console. Each names the operation whose permission it requires, and under whose name a refusal is
//! audited.

use std::sync::Arc;

use ops_api::{BodyKind, Method, Operation, Spec};

use crate::{
    dispatch::{Route, Site},
    pages::{
        access::{accounts, requests, sign_in, tokens},
        close::closings,
        exam_day::{amendments, cases, halls, readiness, today, troubled_venues},
        examiners,
        machines::{invitations, members, one_pc, zone},
        mark::{corrections, exam_marking, marks, sitting, student_essays},
        prepare::{
            applications, board, candidates, cards, class_tests, debarments, draws, exam_work, exams,
            new_exam, papers, sittings, slips, test_banks, venues,
        },
        publish::{class_marks, held_marks, objections, portal, publications, reports, results},
    },
};

macro_rules! routes {
    (@Get) => { (Method::Get, None) };
    (@Post) => { (Method::Post, Some(BodyKind::Json)) };
    (@Upload) => { (Method::Post, Some(BodyKind::Upload)) };
    (@List) => { (Method::Post, Some(BodyKind::List)) };
    ($($kind:ident $path:literal, $($operation:ident)::+ => $handler:path;)+) => {
        vec![$({
            let (method, body) = routes!(@$kind);
            let spec = Spec { method, body, path: $path, ..ops_api::$($operation)::+::SPEC };
            Route { spec, handler: Arc::new(|cx| Box::pin($handler(cx))) }
        }),+]
    };
}

pub(crate) fn all(site: &Site) -> Vec<Route> {
    let mut all = [
        people_and_machines(),
        on_one_pc(),
        the_banks(),
        a_programmes_list(),
        planning_rounds(),
        for_a_class(),
        for_examiners(),
        the_programmes_charters(),
        before_the_day(),
        the_day_and_after(),
        the_halls(),
        the_closing(),
        the_result(),
        the_debarred(),
        the_portal(),
        the_completions(),
        the_progress(),
    ]
    .concat();
    // Signing in by link must never work over a network, so only the loopback listener for plain HTTP has this route.
    if site.plain_port.is_some() {
        all.extend(routes! { Post "/sign-in/link", access::accounts::SignIn => sign_in::by_link; });
    }
    all
}

fn people_and_machines() -> Vec<Route> {
    routes! {
        Get "/", access::accounts::GetCaller => sign_in::home;
        Get "/{*unknown}", access::accounts::GetCaller => sign_in::unknown;
        Get "/layout", access::accounts::GetCaller => sign_in::layout_only;
        Get "/sign-in", access::accounts::SignIn => sign_in::page;
        Post "/sign-in", access::accounts::SignIn => sign_in::sign_in;
        Get "/activate", access::accounts::ActivateAccount => sign_in::activation;
        Post "/activate", access::accounts::ActivateAccount => sign_in::activate;
        Get "/me", access::accounts::GetCaller => sign_in::own_account;
        Post "/me", access::accounts::ChangePassword => sign_in::change_password;
        Post "/me/shares/{paper}", prepare::shares::FetchShare => papers::own_share;
        Post "/sign-out", access::accounts::SignOut => sign_in::sign_out;
        Get "/requests", access::approvals::ListRequests => requests::list;
        Get "/requests/outcome", access::audit::ListAudit => requests::outcome;
        Get "/requests/{request}", access::approvals::GetRequest => requests::page;
        Post "/requests/{request}/approve", access::approvals::ApproveRequest => requests::approve;
        Post "/requests/{request}/reject", access::approvals::RejectRequest => requests::reject;
        Get "/people", access::accounts::ListAccounts => accounts::list;
        Post "/people", access::accounts::AddAccount => accounts::add;
        Get "/people/accounts/{account}", access::accounts::ListAccounts => accounts::account;
        Post "/people/accounts/{account}", access::accounts::EditAccount => accounts::change;
        Post "/people/confirm", access::accounts::ConfirmGrants => accounts::confirm;
        Post "/people/tokens", access::tokens::AddToken => accounts::add_token;
        Get "/tokens", access::tokens::ListTokens => tokens::list;
        Post "/tokens", access::tokens::AddOwnToken => tokens::add;
        Post "/tokens/{token}", access::tokens::RemoveToken => tokens::remove;
        Get "/people/audit", access::audit::ListAudit => accounts::audit;
        Get "/people/audit/file", access::audit::ExportAudit => accounts::export_audit;
        Get "/machines", exam_day::overview::GetOverview => members::page;
        Get "/machines/certificate", machines::lan::GetLan => members::certificate;
        Post "/machines/districts", machines::districts::AddDistrict => members::add_district;
        Post "/machines/invite", machines::members::InviteNode => members::invite;
        Get "/machines/venues", machines::members::HandOutInvitations => invitations::page;
        Post "/machines/venues", machines::members::HandOutInvitations => invitations::hand_out;
        Post "/machines/venues/invite", machines::members::InviteVenueNodes => invitations::invite;
        Post "/machines/remove", machines::members::RemoveNode => members::remove;
        Get "/machines/bundle", machines::districts::GetBundle => members::bundle;
        Upload "/machines/answers", machines::logs::ImportLog => members::import_answers;
    }
}

fn the_banks() -> Vec<Route> {
    routes! {
        Get "/banks", prepare::test_banks::ListBanks => test_banks::list;
        Upload "/banks", prepare::test_banks::SaveBank => test_banks::file::save;
        Get "/banks/{bank}", prepare::test_banks::GetBank => test_banks::questions::page;
        Get "/banks/{bank}/file", prepare::test_banks::SaveBank => test_banks::file::page;
        Upload "/banks/{bank}/file", prepare::test_banks::SaveBank => test_banks::file::save;
        Get "/banks/parts/{part}", prepare::test_banks::ReadBank => test_banks::download;
        Post "/banks/{bank}/unshare", prepare::test_banks::UnshareBank => test_banks::unshare;
    }
}

fn planning_rounds() -> Vec<Route> {
    use crate::pages::programmes::rounds;
    routes! {
        Get "/programmes/{programme}/rounds/new", programmes::planning::PlanRound => rounds::new::page;
        Upload "/programmes/{programme}/rounds/new", programmes::planning::PlanRoundFromFile => rounds::new::plan;
        Get "/programmes/{programme}/rounds/{round}/move", programmes::planning::MoveRound => rounds::move_page;
        Post "/programmes/{programme}/rounds/{round}/move", programmes::planning::MoveRound => rounds::move_round;
        Get "/programmes/{programme}/rounds/{round}/cancel", programmes::planning::CancelRound => rounds::cancel_page;
        Post "/programmes/{programme}/rounds/{round}/cancel", programmes::planning::CancelRound => rounds::cancel;
        Get "/programmes/{programme}/rounds/{round}/repeat", programmes::planning::RepeatRound => rounds::repeat_page;
        Post "/programmes/{programme}/rounds/{round}/repeat", programmes::planning::RepeatRound => rounds::repeat;
    }
}

fn a_programmes_list() -> Vec<Route> {
    use crate::pages::programmes::list;
    routes! {
        Get "/programmes/{programme}/list", programmes::list::ExportList => list::page;
        Upload "/programmes/{programme}/list", programmes::list::ImportList => list::import;
        Get "/programmes/{programme}/list/file", programmes::list::ExportList => list::file;
    }
}

fn on_one_pc() -> Vec<Route> {
    routes! {
        Get "/first", machines::one_pc::MakeFirstAccount => one_pc::first_account;
        Post "/first", machines::one_pc::MakeFirstAccount => one_pc::make_first_account;
        Get "/one-pc", machines::one_pc::DownloadBackup => one_pc::page;
        Post "/one-pc", machines::one_pc::ConfirmKeySaved => one_pc::confirm_key;
        Get "/one-pc/key", machines::one_pc::DownloadKey => one_pc::key;
        Get "/one-pc/backup", machines::one_pc::DownloadBackup => one_pc::backup;
        Post "/one-pc/drive", machines::backups::ChooseBackupDrive => one_pc::choose_drive;
        Get "/time", machines::one_pc::ConfirmTime => one_pc::time;
        Post "/time", machines::one_pc::ConfirmTime => one_pc::confirm_time;
    }
}

fn for_a_class() -> Vec<Route> {
    routes! {
        Get "/exams/{exam}/slips/timetable", prepare::slips::ListSlips => slips::timetable;
        Post "/exams/{exam}/slips/batch", prepare::registrations::CorrectRegistration => slips::change_batch;
        Post "/exams/{exam}/start", prepare::class_tests::StartNow => class_tests::start_now;
        Post "/exams/{exam}/listing", prepare::class_tests::HideExam => class_tests::hide;
        Get "/exams/{exam}/new-paper", prepare::class_tests::ReplacePaper => class_tests::paper_form;
        Upload "/exams/{exam}/new-paper", prepare::class_tests::ReplacePaper => class_tests::replace_paper;
        Get "/exams/{exam}/make-up", prepare::class_tests::PlanMakeUp => class_tests::make_up_form;
        Upload "/exams/{exam}/make-up", prepare::class_tests::PlanMakeUp => class_tests::plan_make_up;
        Post "/exams/{exam}/show", publish::class_marks::ShowMarks => class_marks::show;
        Post "/exams/{exam}/shared-key", publish::class_marks::ShareKey => class_marks::share_key;
        Post "/exams/{exam}/held-marks", publish::held_marks::DecideHeldMarks => held_marks::decide;
        Get "/exams/{exam}/marked-sheets", publish::class_marks::ListMarkedSheets => class_marks::sheets;
        Get "/papers/{paper}/proof", prepare::papers::ExportPaper => class_marks::paper_with_key;
        Get "/term", publish::results::ListExamResults => class_marks::term;
        Get "/term/file", publish::results::ListExamResults => class_marks::term_file;
    }
}

fn for_examiners() -> Vec<Route> {
    routes! {
        Get "/report", publish::reports::GetReport => reports::several;
        Get "/report/file", publish::reports::GetReport => reports::file;
        Get "/exams/{exam}/report", publish::reports::GetReport => reports::of_exam;
        Get "/tests", access::examiners::ListTests => examiners::list;
        Get "/programmes/{programme}/report", publish::reports::GetReport => reports::of_rounds;
        Get "/programmes/{programme}/marks", programmes::marks::ExportRoundMarks => reports::marks_of_rounds;
        Get "/programmes/{programme}/corrections", mark::corrections::ListDisagreements => corrections::page;
        Post "/programmes/{programme}/corrections", mark::corrections::ChooseKey => corrections::choose;
        Get "/programmes/{programme}/corrections/questions", programmes::marks::AnalyseRound => corrections::questions;
        Get "/corrections", mark::corrections::ListDisagreements => corrections::page;
        Post "/corrections", mark::corrections::ChooseKey => corrections::choose;
        Post "/exams/{exam}/options", access::examiners::SetTestOptions => examiners::set_options;
        Post "/exams/{exam}/colleagues", access::examiners::SetColleagues => examiners::set_colleagues;
        Post "/exams/{exam}/owner", access::examiners::GiveTest => examiners::give;
        Post "/exams/{exam}/slips/code", prepare::slips::RenewSlip => slips::renew;
        Post "/exams/{exam}/slips/codes", prepare::slips::RenewSlips => slips::renew_all;
        Post "/exams/{exam}/slips/hall-code", exam_day::halls::ReplaceTestCode => slips::replace_hall_code;
    }
}

fn the_programmes_charters() -> Vec<Route> {
    use crate::pages::programmes::charter;
    routes! {
        Get "/programmes", programmes::charter::ListProgrammes => charter::list;
        Post "/programmes", programmes::charter::AddProgramme => charter::add;
        Get "/programmes/{programme}/settings", programmes::charter::ChangeProgramme => charter::settings;
        Post "/programmes/{programme}/settings", programmes::charter::ChangeProgramme => charter::change;
        Get "/programmes/{programme}/invitations", programmes::charter::GetProgramme => charter::invitations;
        Post "/programmes/{programme}/invitations", programmes::charter::InviteTrainers => charter::invite;
        Get "/programmes/{programme}/exposed-slips", programmes::charter::GetProgramme => charter::exposed;
        Post "/programmes/{programme}/exposed-slips", programmes::charter::SettleSlips => charter::settle;
    }
}

fn before_the_day() -> Vec<Route> {
    routes! {
        Get "/exams", prepare::exams::ListExams => exams::list;
        Get "/new-exam", prepare::class_tests::CheckClassTest => new_exam::page;
        Upload "/exams", prepare::class_tests::CreateClassTest => new_exam::create;
        Get "/exams/{exam}/slips", prepare::slips::ListSlips => slips::page;
        Post "/exams/{exam}/slips", prepare::class_tests::AddLatecomers => slips::add;
        Get "/exams/{exam}", prepare::exams::ListExams => exam_work::page;
        Post "/exams/{exam}", prepare::exams::UpdateExam => exams::update;
        Post "/exams/{exam}/matches", prepare::exams::MatchChoices => exams::matching::save;
        Get "/exams/{exam}/files/{list}", prepare::exams::ExportExam => exams::file;
        Get "/exams/{exam}/seats", prepare::exams::GetExam => exams::seats::page;
        Post "/exams/{exam}/seats", prepare::allotment::AllotJointly => exams::seats::draw;
        Get "/exams/{exam}/resit-seats", prepare::allotment::PreviewResitSeats => exams::seats::resit::page;
        Post "/exams/{exam}/resit-seats", prepare::allotment::AllotResitSeats => exams::seats::resit::draw;
        Post "/exams/{exam}/unseat", prepare::allotment::UnseatCandidates => exams::seats::take_back;
        Get "/exams/{exam}/lock", prepare::exams::ListSebFiles => exams::lock::page;
        Post "/exams/{exam}/lock", prepare::exams::UpdateExam => exams::lock::set;
        Get "/exams/{exam}/lock/file", prepare::exams::ListSebFiles => exams::lock::file;
        Get "/applications", prepare::registrations::CheckRegistrations => applications::page;
        List "/applications", prepare::registrations::CheckRegistrations => applications::check;
        Post "/applications/import", prepare::registrations::ImportRegistrations => applications::import;
        Get "/readiness", exam_day::readiness::GetReadiness => readiness::page;
        Get "/venues", exam_day::overview::GetOverview => venues::list;
        Get "/venues/template", prepare::venues::ImportVenues => venues::template;
        Upload "/venues", prepare::venues::ImportVenues => venues::import;
        Post "/venues/remove", prepare::venues::RemoveVenue => venues::remove;
        Get "/exams/{exam}/cards", prepare::cards::NoteCards => cards::page_of_exam;
        List "/exams/{exam}/cards", prepare::cards::NoteCards => cards::make;
    }
}

fn the_day_and_after() -> Vec<Route> {
    routes! {
        Get "/today", exam_day::overview::GetOverview => today::page;
        Get "/today/venues", exam_day::overview::GetOverview => troubled_venues::page;
        Post "/today/claim", exam_day::overview::ClaimProblem => today::claim;
        Post "/today/seen", exam_day::monitoring::AcknowledgeIncidents => today::acknowledge;
        Get "/sittings", exam_day::overview::GetOverview => sittings::list;
        Get "/sittings/new", prepare::sittings::PlanSitting => sittings::plan::new;
        Post "/sittings/new", prepare::sittings::PlanSitting => sittings::plan::plan;
        Get "/exams/{exam}/shifts", prepare::sittings::PlanSitting => sittings::shifts::page;
        Post "/exams/{exam}/shifts", prepare::sittings::PlanSitting => sittings::shifts::plan;
        Get "/exams/{exam}/releases", prepare::shifts::ScheduleReleases => sittings::releases::page;
        Post "/exams/{exam}/releases", prepare::shifts::ScheduleReleases => sittings::releases::schedule;
        Post "/sittings/{sitting}/replan", prepare::sittings::ReplanSitting => sittings::plan::replan;
        Get "/sittings/{sitting}", exam_day::overview::GetProgress => sittings::page;
        Post "/sittings/{sitting}/write-off", exam_day::deliveries::WriteOff => sittings::write_off;
        Get "/sittings/{sitting}/codes", exam_day::amendments::ListCodes => amendments::codes;
        Post "/sittings/{sitting}/change", exam_day::amendments::ChangeSitting => amendments::change;
        Get "/sittings/{sitting}/trouble", exam_day::overview::ListTroubled => amendments::trouble;
        Post "/sittings/{sitting}/resit", exam_day::amendments::PlanResit => amendments::resit;
        Get "/candidates", prepare::candidates::FindCandidates => candidates::find;
        Get "/candidates/{candidate}", prepare::candidates::GetCandidate => candidates::page;
        Post "/candidates/{candidate}/details", prepare::registrations::CorrectRegistration => candidates::person::change;
        Get "/candidates/{candidate}/export", prepare::candidate_data::ExportCandidate => candidates::export;
        Post "/candidates/{candidate}", prepare::candidates::RemoveCandidate => candidates::change;
        Get "/papers", prepare::papers::ImportPaper => papers::list;
        Get "/papers/draws", prepare::banks::DrawPapers => draws::page;
        Upload "/papers/draws", prepare::banks::DrawPapers => draws::ask;
        Get "/papers/template", prepare::papers::ImportPaper => papers::template;
        Upload "/papers", prepare::papers::ImportPaper => papers::upload;
        Get "/papers/{paper}", prepare::papers::ImportPaper => papers::page;
        Post "/papers/{paper}", prepare::papers::ReleasePaper => papers::decide;
        Get "/marking/{sitting}", mark::marks::GetMarkingStatus => marks::page;
        Get "/marking/{sitting}/progress", mark::marks::GetMarkingStatus => marks::progress;
        Post "/marking/{sitting}/tolerance", mark::marks::ChangeTolerance => marks::set_tolerance;
        Get "/marking/{sitting}/{item}", mark::marks::GetScript => marks::script;
        Post "/marking/{sitting}/{item}", mark::marks::GiveMark => marks::mark;
        Get "/results/{sitting}/arrived", mark::stored_scores::ListScoreSets => sitting::page;
        Get "/results/{sitting}/{step}/content", mark::analysis::AnalyseItems => sitting::content;
        Get "/results/{sitting}/files/{table}", mark::records::ExportTable => sitting::file;
        Post "/results/{sitting}/decisions", mark::review::DecideReview => sitting::decide;
        Upload "/results/{sitting}/corrections", prepare::papers::CorrectKey => sitting::correct_key;
    }
}

fn the_halls() -> Vec<Route> {
    routes! {
        Get "/sittings/{sitting}/halls", exam_day::overview::GetProgress => halls::page;
        Get "/candidates/hall-sheets", exam_day::halls::MakeHallSheets => halls::choose;
        Post "/candidates/hall-sheets", exam_day::halls::MakeHallSheets => halls::sheets;
        Get "/candidates/hall-code", exam_day::halls::ReplaceHallCode => halls::code;
        Post "/candidates/hall-code", exam_day::halls::ReplaceHallCode => halls::replace_code;
        Get "/sittings/{sitting}/attendance", exam_day::halls::GetAttendance => halls::attendance;
        Get "/sittings/{sitting}/attendance/file", exam_day::halls::ExportAttendance => halls::attendance_file;
        Get "/cases", exam_day::cases::ListCases => cases::list;
        Get "/exams/{exam}/cases", exam_day::cases::ListCases => cases::list;
        Post "/cases", exam_day::cases::DismissCases => cases::decide;
        Get "/cases/{case}", exam_day::cases::GetCase => cases::page;
    }
}

fn the_closing() -> Vec<Route> {
    routes! {
        Get "/exams/{exam}/closing", close::closings::ListEditions => closings::page;
        Get "/exams/{exam}/closing/preview", close::closings::PreviewClosing => closings::preview;
        Post "/exams/{exam}/closing", close::closings::CloseExam => closings::close;
        Post "/exams/{exam}/closing/early", close::endings::CloseTest => closings::class_test::end_early;
        Get "/exams/{exam}/editions/{number}", close::closings::ListEditions => closings::record;
        Get "/exams/{exam}/editions/{number}/{file}", close::closings::ExportClosing => closings::file;
        Get "/exams/{exam}/exceptions", close::closings::ListEditions => closings::exceptions::page;
        Get "/exams/{exam}/exceptions/arrivals", close::closings::ListArrivals => closings::exceptions::arrivals;
        Post "/exams/{exam}/exceptions", close::closings::AdmitException => closings::exceptions::admit;
        Post "/exams/{exam}/adopt", close::closings::AdoptSittings => closings::adopt;
    }
}

fn the_result() -> Vec<Route> {
    routes! {
        Get "/exams/{exam}/marking", prepare::exams::ListExams => exam_marking::page;
        Get "/exams/{exam}/analysis", mark::analysis::AnalyseItems => exam_marking::analysis;
        Get "/exams/{exam}/key", mark::analysis::AnalyseItems => exam_marking::key;
        Get "/exams/{exam}/result", publish::results::SummariseExam => results::page;
        Get "/exams/{exam}/result/summary", publish::results::SummariseExam => results::summary;
        Get "/exams/{exam}/result/file", publish::results::ExportExamResults => results::list::file;
        Get "/exams/{exam}/result/venues", publish::results::SummariseExam => results::list::venues_file;
        Get "/exams/{exam}/result/conversion", publish::results::SummariseExam => results::shifts::conversion_file;
        Get "/exams/{exam}/ranking", publish::results::ListExamResults => results::list::ranking;
        Get "/exams/{exam}/ranking/{candidate}", publish::results::ExplainResult => results::list::explain;
        Get "/exams/{exam}/ranking/{candidate}/essays", publish::results::ExplainResult => student_essays::fragment;
        Get "/exams/{exam}/screening", close::screening::ScreenExam => crate::pages::close::screening::page;
        Post "/exams/{exam}/screening", close::screening::OpenCasesForLeads => crate::pages::close::screening::open_cases;
        Get "/exams/{exam}/screening/leads", close::screening::ScreenExam => crate::pages::close::screening::leads;
        Get "/exams/{exam}/screening/file", close::screening::ScreenExam => crate::pages::close::screening::file;
        Get "/exams/{exam}/screening/pair", publish::results::ExplainResult => crate::pages::close::screening::pair;
        Get "/exams/{exam}/rules", publish::results::ListRules => results::rules::page;
        Post "/exams/{exam}/rules", publish::results::SetRules => results::rules::set;
        Get "/exams/{exam}/orders", publish::results::ListOrders => results::orders::page;
        Upload "/exams/{exam}/orders", publish::results::GiveOrder => results::orders::give;
        Get "/exams/{exam}/orders/annul", publish::results::GiveAdjustment => results::adjustments::annul_form;
        Upload "/exams/{exam}/orders/annul", publish::results::GiveAdjustment => results::adjustments::annul;
        Get "/exams/{exam}/orders/award", publish::results::GiveAdjustment => results::adjustments::award_form;
        Upload "/exams/{exam}/orders/award", publish::results::GiveAdjustment => results::adjustments::award;
        Get "/exams/{exam}/orders/revoke", publish::results::GiveAdjustment => results::adjustments::revoke_form;
        Post "/exams/{exam}/orders/revoke", publish::results::GiveAdjustment => results::adjustments::revoke;
        Get "/exams/{exam}/publications", publish::publications::ListPublications => publications::page;
        Post "/exams/{exam}/publications", publish::publications::Publish => publications::publish;
        Get "/exams/{exam}/publications/{number}/set", publish::publications::ExportPublication => publications::auditors_set;
        Get "/exams/{exam}/publications/{number}/proof", publish::publications::ExportPublication => publications::proof;
        Get "/exams/{exam}/publications/{number}/candidate", publish::publications::ExportCandidateFile => publications::candidates_file;
    }
}

fn the_debarred() -> Vec<Route> {
    routes! {
        Get "/candidates/debarred", prepare::debarments::ListDebarments => debarments::page;
        Get "/candidates/debarred/file", prepare::debarments::ExportDebarments => debarments::export;
        Upload "/candidates/debarred", prepare::debarments::ChangeDebarments => debarments::add;
        Post "/candidates/debarred/lift", prepare::debarments::ChangeDebarments => debarments::lift;
    }
}

fn the_progress() -> Vec<Route> {
    use crate::pages::programmes::progress;
    routes! {
        Get "/programmes/{programme}", programmes::progress::ListRounds => progress::home;
        Get "/programmes/{programme}/rounds/{round}", programmes::progress::GetRound => progress::round;
        Get "/programmes/{programme}/rounds/{round}/slips", programmes::progress::ListRoundSlips => progress::slips;
    }
}

fn the_completions() -> Vec<Route> {
    use crate::pages::programmes::certificates;
    routes! {
        Get "/programmes/{programme}/certificates", programmes::certificates::GetCertificates => certificates::page;
        Get "/programmes/{programme}/certificates/file", programmes::certificates::ExportCertificates => certificates::file;
        Post "/programmes/{programme}/certificates/rule", programmes::certificates::SetCertificateRule => certificates::set_rule;
        Post "/programmes/{programme}/certificates/withdrawals", programmes::certificates::WithdrawCertificates => certificates::withdraw;
    }
}

fn the_portal() -> Vec<Route> {
    routes! {
        Get "/zone", machines::zone::SetZone => zone::page;
        Post "/zone", machines::zone::SetZone => zone::change;
        Get "/board", prepare::board::SetBoard => board::page;
        Post "/board", prepare::board::SetBoard => board::save;
        Get "/portal", publish::portal::ListPortals => portal::page;
        Get "/portal/waiting", publish::portal::GetSchedule => portal::schedule::waiting;
        Upload "/portal/invite", publish::portal::InvitePortal => portal::invite;
        Post "/portal/remove", publish::portal::RemovePortal => portal::remove;
        Post "/portal/links", publish::portal::ApprovePortalLinks => portal::approve_links;
        Post "/portal/notices", publish::portal::PostNotice => portal::post_notice;
        Post "/portal/notices/{id}/remove", publish::portal::RemoveNotice => portal::remove_notice;
        Get "/exams/{exam}/publications/{number}/schedule", publish::portal::SchedulePublication => portal::schedule::page;
        Post "/exams/{exam}/publications/{number}/schedule", publish::portal::SchedulePublication => portal::schedule::set;
        Get "/exams/{exam}/objections", publish::portal::GetSchedule => objections::of_exam;
        Get "/exams/{exam}/objections/{number}/questions", publish::objections::ListObjectedQuestions => objections::questions::page;
        Get "/exams/{exam}/objections/{number}/questions/list", publish::objections::ListObjectedQuestions => objections::questions::list;
        Get "/exams/{exam}/objections/{number}/questions/{paper}/{item}", publish::objections::ListQuestionObjections => objections::questions::question;
        Post "/exams/{exam}/objections/{number}/questions/{paper}/{item}", publish::objections::AnswerQuestion => objections::questions::answer;
        Post "/exams/{exam}/objections/{number}/corrections/{paper}", prepare::papers::CorrectKey => objections::questions::correct;
        Get "/exams/{exam}/objections/{number}/evidence/{id}", publish::objections::ExportEvidence => objections::evidence;
        Get "/exams/{exam}/objections/{number}/results", publish::objections::ListObjections => objections::to_results;
        Post "/exams/{exam}/objections/{number}/results/{candidate}", publish::objections::AnswerResultObjection => objections::answer_result;
    }
}
