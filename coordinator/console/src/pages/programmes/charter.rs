//! The list of programmes with the officers' forms, and the managers' pages for trainers' invitations and exposed slips.

use base64::{Engine, engine::general_purpose::STANDARD};
use ops_api::{
    DistrictRow,
    machines::districts::ListDistricts,
    programmes::charter::{
        AddProgramme, ChangeProgramme, Duty, GetProgramme, InviteTrainers, ListProgrammes, NewProgramme,
        ProgrammeChange, ProgrammeRow, SettleSlips, TrainerInvitation,
    },
};

use crate::prelude::*;

pub(crate) const ADDRESS: &str = "/programmes";

#[derive(Template)]
#[template(path = "programmes/charter/list.html")]
struct List<'a> {
    cx: &'a Context,
    all: Vec<ProgrammeRow>,
    /// The blank programme with which the form is initialised.
    programme: ProgrammeRow,
    districts: Vec<DistrictRow>,
}

#[derive(Template)]
#[template(path = "programmes/charter/settings.html")]
struct Settings {
    programme: ProgrammeRow,
    districts: Vec<DistrictRow>,
}

#[derive(Template)]
#[template(path = "programmes/charter/invitations.html")]
struct Invitations {
    programme: ProgrammeRow,
}

#[derive(Template)]
#[template(path = "programmes/charter/file.html")]
struct InvitationsFile {
    name: String,
    count: usize,
    /// The CSV file in Base64.
    file: String,
}

#[derive(Template)]
#[template(path = "programmes/charter/exposed.html")]
struct Exposed {
    programme: ProgrammeRow,
}

fn manager_names(programme: &ProgrammeRow, separator: &str) -> String {
    let names: Vec<_> = programme.managers.iter().map(|one| one.name.as_str()).collect();
    names.join(separator)
}

async fn named(cx: &Context) -> Result<ProgrammeRow, ServiceError> {
    let programme = cx.form.text("programme");
    cx.call(GetProgramme { programme }).await
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let page = List {
        cx: &cx,
        all: cx.call(ListProgrammes {}).await?,
        programme: ProgrammeRow::default(),
        districts: cx.call(ListDistricts {}).await?,
    };
    Reply::page(t("programmes.programmes"), &page)
}

pub(crate) async fn add(cx: Context) -> PageResult {
    let body = NewProgramme {
        title: cx.form.text("title"),
        name: cx.form.get("name")?,
        districts: cx.form.all("district"),
        managers: cx.form.lines("managers"),
    };
    Ok(Reply::decided(ADDRESS, &cx.call(AddProgramme { body }).await?))
}

pub(crate) async fn settings(cx: Context) -> PageResult {
    let page = Settings {
        programme: named(&cx).await?,
        districts: cx.call(ListDistricts {}).await?,
    };
    Reply::page(t("programmes.change"), &page)
}

pub(crate) async fn change(cx: Context) -> PageResult {
    let body = ProgrammeChange {
        title: Some(cx.form.text("title")),
        districts: Some(cx.form.all("district")),
        managers: Some(cx.form.lines("managers")),
    };
    let programme = cx.form.text("programme");
    let decided = cx.call(ChangeProgramme { programme, body }).await?;
    Ok(Reply::decided(ADDRESS, &decided))
}

pub(crate) async fn invitations(cx: Context) -> PageResult {
    let programme = named(&cx).await?;
    Reply::page(t("programmes.invitations"), &Invitations { programme })
}

/// Answers with a link to the file, which stays in the browser. Each row's link leads to the address that the manager
/// herself uses.
pub(crate) async fn invite(cx: Context) -> PageResult {
    let programme = cx.form.text("programme");
    let name = format!("{programme}-invitations.csv");
    let all = cx.call(InviteTrainers { programme }).await?;
    let origin = cx.form.origin();
    let link = |one: &TrainerInvitation| {
        let (account, code) = (one.name.percent_encoded(), &one.code.0);
        format!("{origin}/activate?account={account}&invitation={code}")
    };
    let file = export::invitations::of_trainers(&all, link).map_err(ServiceError::fault)?;
    Reply::fragment(&InvitationsFile {
        name,
        count: all.len(),
        file: STANDARD.encode(file),
    })
}

pub(crate) async fn exposed(cx: Context) -> PageResult {
    let programme = named(&cx).await?;
    Reply::page(t("programmes.exposed_slips"), &Exposed { programme })
}

pub(crate) async fn settle(cx: Context) -> PageResult {
    let (programme, renew) = (cx.form.text("programme"), cx.form.has("renew"));
    let to = format!("{ADDRESS}/{programme}");
    let message = match cx.call(SettleSlips { programme, renew }).await? {
        0 => t("programmes.no_new_code"),
        count => t("programmes.count_new_codes").count(count.grouped()),
    };
    Ok(Reply::done(to, message))
}
