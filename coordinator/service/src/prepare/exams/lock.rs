//! Whether an exam needs locked computers, and its files for Safe Exam Browser.

use std::collections::BTreeSet;

use ops_api::{
    Permission,
    prepare::exams::{ListSebFiles, SebFile},
};
use protocol::{
    exam::ExamId,
    lock::seb::{Settings, quit_password},
    site::Site,
};
use state::{Command, State, SubjectCommand, exam::Exam, locks::LockCommand};

use crate::{
    Caller, Handler, Service, ServiceError, access::approvals::countersign, blocking, lookup,
    machines::districts, query::district_name,
};

pub(super) async fn require(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    is_required: bool,
) -> Result<(), ServiceError> {
    let command = SubjectCommand::Locks(LockCommand::Require(exam, is_required));
    countersign::propose(service, caller, Command::Subject(command)).await?;
    service
        .wait_until_applied(|state| (state.needs_lock(exam) == is_required).then_some(()))
        .await
}

impl Handler for ListSebFiles {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, scope) = (
            lookup::exam(&service, &self.exam)?,
            caller.scope(Permission::Halls),
        );
        let only = self
            .district
            .as_ref()
            .map(|name| districts::find(&service, name))
            .transpose()?;
        if !service.centre.read(|state| state.needs_lock(exam.id())) {
            return Err(ServiceError::conflict(format!(
                "exam {} does not need locked computers, so it has no files for Safe Exam Browser; an officer can change that",
                exam.name
            )));
        }
        let mut sites: BTreeSet<Site> = service.centre.read(|state| {
            let all = state
                .sittings_of(&exam)
                .flat_map(|sitting| state.sites_of(sitting));
            all.collect()
        });
        sites.retain(|site| scope.sees(site.district) && only.is_none_or(|only| only == site.district));
        blocking::run(move || {
            let mut files: Vec<SebFile> = sites
                .into_iter()
                .flat_map(|site| service.centre.read(|state| files_at(state, &exam, site, &self)))
                .collect();
            files.sort_by_cached_key(|one| (exams::fold(&one.district), one.venue.clone(), one.node.clone()));
            files
        })
        .await
    }
}

/// Returns a Safe Exam Browser file for each node of `site`. A node that has not joined has no address, and so gets no
/// file.
fn files_at(state: &State, exam: &Exam, site: Site, asked: &ListSebFiles) -> Vec<SebFile> {
    let lock = state.exam_lock(site, exam.id());
    let files = state.nodes_at(site).filter_map(|(_, node)| {
        let (lock, url) = (lock.as_ref()?, &node.contact.as_ref()?.candidate_url);
        let (mut settings, mut name) = (Settings::new(lock, url), node.name.clone());
        if asked.screen_reader {
            (settings, name) = (settings.with_screen_reader(), name + "-screen-reader");
        }
        Some(SebFile {
            district: district_name(state, site.district),
            venue: state.venue_name(site).unwrap_or_default().to_owned(),
            node: node.name.clone(),
            url: url.clone(),
            quit_password: quit_password(lock),
            screen_reader: asked.screen_reader,
            name: export::seb::file_name(&exam.name, &name),
            text: export::seb::file(&settings),
        })
    });
    files.collect()
}
