//! Phrases remedies and alarms as command-line instructions, because most callers of the ops API use `parikshactl`.

use std::any::Any;

use ops_api::{HostStatus, Status};
use service::Remedy;

/// Fills the field `alarms` if `output` is or contains a [`Status`]. The service fills only `alarm_details`.
pub(crate) fn add_alarm_sentences(output: &mut dyn Any) {
    if let Some(status) = output.downcast_mut::<Status>() {
        status.write_command_line_alarms();
    } else if let Some(host) = output.downcast_mut::<HostStatus>() {
        host.centre.write_command_line_alarms();
    }
}

/// Returns the clause that is appended to an error's message to describe `remedy`.
pub(crate) fn advice(remedy: &Remedy) -> String {
    let list = |things: &str| format!("parikshactl {things} list shows them");
    match remedy {
        Remedy::GiveToken => "sign in with parikshactl login NAME. A program gives an approved token, or that of ops.json, as `Authorization: Bearer ...`. If its token was revoked, make a new one".into(),
Remedy::SignIn => "the command is parikshactl login NAME".into(),
        Remedy::GiveCode => "give it with --code".into(),
Remedy::ListAccounts => list("account"),
Remedy::ListTokens => list("token") + ". For a programme's, give --programme to both commands",
Remedy::ResetAccount => "the command is parikshactl account reset".into(),
        Remedy::InitCluster => "give pariksha-coordinator init, then run".into(),
        Remedy::CheckStatus => "see `parikshactl status` if it stays so".into(),
        Remedy::ListDistricts => list("district"),
        Remedy::FindCandidate => "parikshactl candidate find takes a name or an application number".into(),
        Remedy::ListNodes => list("node"),
        Remedy::ReplaceNode(name) => format!(
            "`parikshactl node remove {name}` does that, and `node replace {name}` also invites the new one"
        ),
        Remedy::RemoveUndelivered => "to do so, add --undelivered".into(),
        Remedy::ListCoordinators => list("coordinator"),
        Remedy::InviteCoordinator => "give parikshactl coordinator invite".into(),
        Remedy::RemoveCoordinator(id) => format!("give parikshactl coordinator remove {id}"),
        Remedy::RenewCoordinator => "see `pariksha-coordinator renew`".into(),
        Remedy::CheckUpgrade => "see `parikshactl upgrade show`".into(),
        Remedy::FinishUpgrade => "parikshactl upgrade finish says what holds it up".into(),
        Remedy::CheckCa => "`parikshactl ca show` says what is left to do".into(),
        Remedy::ListWebCertificates => list("web"),
        Remedy::CheckWebRequests => "parikshactl web list says why".into(),
        Remedy::ListPapers => list("paper"),
        Remedy::ComparePaper => "the command is parikshactl paper compare".into(),
        Remedy::ListRequests | Remedy::Approve(_) => "parikshactl approval list shows what waits".into(),
        Remedy::ListExams => list("exam"),
        Remedy::ListVenues => list("venue"),
        Remedy::ListSittings => list("sitting"),
        Remedy::ListLostSittings => "`parikshactl sitting lost` lists them".into(),
        Remedy::CloseLater => "give a later --closes".into(),
        Remedy::GiveMinutes => "give that with --minutes".into(),
        Remedy::Adopt(sitting) => format!("`parikshactl exam adopt NAME --sittings {sitting}` takes it into an exam, which gives it a result"),
        Remedy::Annul(exam, sitting) => format!("`parikshactl exam annul {exam} --sitting {sitting} --venue NAME` makes an exam centre's attempts count for nobody"),
        Remedy::SeeExamResults(exam) => format!("the command is parikshactl exam results {exam}"),
        Remedy::ListMarkedItems(sitting) => {
            format!("parikshactl marks status {sitting} lists the questions marked by hand")
        }
        Remedy::ExportScripts => "`parikshactl marks export` writes it".into(),
        Remedy::ImportMarksAs(name) => {
            format!("to import it under the name in the file, give --marker \"{name}\"")
        }
        Remedy::OverwriteMarks => "to overwrite a corrected mark, add --overwrite".into(),
        Remedy::ListLogs => list("log"),
    }
}
