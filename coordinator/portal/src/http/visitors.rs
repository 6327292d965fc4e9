//! The handlers for the routes of [`crate::api`].

use std::net::IpAddr;

use hyper::{
    StatusCode,
    header::{self, HeaderMap},
    http::request::Parts,
};
use protocol::{hash::Hash, roster::normal_access_code};
use results::publication::names;

use super::{
    PublicSite,
    body::{OBJECTION_BYTES_MAX, RequestBody},
    reply::{self, Encoded, Reply},
    route::{ApiRoute, MyPart, PublicationPart, parameter},
    workers::Workers,
};
use crate::{
    api::{EVIDENCE_CHUNK_BYTES, Refusal},
    error::Error,
    guessing::Visitor,
    library::{Coding, Exam},
    service::{Credentials, Portal, Subject},
    views::{SignedIn, Snapshot},
};

const CHECK_BYTES_MAX: usize = 2048;

pub(super) async fn respond(
    site: &PublicSite,
    route: Option<ApiRoute>,
    head: &Parts,
    body: &mut RequestBody,
    address: IpAddr,
) -> Result<Reply, Error> {
    let (headers, coding) = (&head.headers, reply::coding(&head.headers));
    let stamp = headers
        .get("pariksha-stamp")
        .and_then(|value| value.to_str().ok()?.parse().ok());
    let visitor = Visitor {
        network: address.into(),
        stamp,
    };
    match route.ok_or(Refusal::NotFound)? {
        ApiRoute::Board => {
            let (snapshot, tests) = (site.portal.snapshot(), site.portal.tests.status());
            let encode = || Ok::<_, Error>((Encoded::new(&snapshot.board(&tests)), 1));
            Ok(site
                .board
                .get_or_load((snapshot.board_version(), tests.count > 0), encode)?
                .reply(coding))
        }
        ApiRoute::Publication(exam, number, part) => {
            let medium = parameter(&head.uri, "medium").unwrap_or_default().to_owned();
            let credentials = credentials(headers, visitor).ok();
            let read = move |portal: &Portal| {
                let view =
                    |snapshot: &Snapshot| publication(snapshot, (&exam, number), &part, &medium, coding);
                public_or_test(portal, &exam, credentials.as_ref(), view)
            };
            run(site, &site.readers, read).await
        }
        route @ (ApiRoute::Check | ApiRoute::CheckCompletion) => {
            check(site, route, visitor, body, coding).await
        }
        ApiRoute::MyCompletion => my_completion(site, credentials(headers, visitor)?, head).await,
        route @ (ApiRoute::SignIn | ApiRoute::Marks) => {
            let credentials = credentials(headers, visitor)?;
            let read = move |portal: &Portal| sign_in(portal, &credentials, &route, coding);
            run(site, &site.readers, read).await
        }
        ApiRoute::Mine(exam, part) => {
            let credentials = credentials(headers, visitor)?;
            let read =
                move |portal: &Portal| portal.in_exam(&credentials, &exam, |one| mine(one, part, coding));
            run(site, &site.readers, read).await
        }
        ApiRoute::Object(subject) => object(site, credentials(headers, visitor)?, subject, body).await,
        ApiRoute::Evidence(exam, hash) => {
            evidence(site, credentials(headers, visitor)?, (exam, hash), head, body).await
        }
        ApiRoute::Withdraw(subject) => {
            let credentials = credentials(headers, visitor)?;
            run(site, &site.writers, move |portal| {
                portal.withdraw(&credentials, &subject)
            })
            .await?;
            Ok(reply::empty(StatusCode::NO_CONTENT))
        }
    }
}

async fn check(
    site: &PublicSite,
    route: ApiRoute,
    visitor: Visitor,
    body: &mut RequestBody,
    coding: Coding,
) -> Result<Reply, Error> {
    let query = serde_json::from_slice(&body.read(CHECK_BYTES_MAX).await?).map_err(Error::invalid)?;
    let check = move |portal: &Portal| match route {
        ApiRoute::CheckCompletion => Ok(reply::json(&portal.check_completion(&visitor, &query)?, coding)),
        _ => Ok(reply::json(&portal.check_certificate(&visitor, &query)?, coding)),
    };
    run(site, &site.readers, check).await
}

async fn my_completion(site: &PublicSite, credentials: Credentials, head: &Parts) -> Result<Reply, Error> {
    let origin = parameter(&head.uri, "origin").map(str::to_owned);
    let read = move |portal: &Portal| portal.my_completion(&credentials, origin.as_deref());
    Ok(reply::json(
        &run(site, &site.readers, read).await?,
        reply::coding(&head.headers),
    ))
}

fn sign_in(
    portal: &Portal,
    credentials: &Credentials,
    route: &ApiRoute,
    coding: Coding,
) -> Result<Reply, Error> {
    let mut all = portal.my_exams(credentials)?;
    // Objections and the board's answers to them quote questions and keys.
    if matches!(route, ApiRoute::Marks) {
        for exam in &mut all {
            exam.objections.clear();
        }
    }
    Ok(reply::json(&all, coding))
}

/// Calls `view` with the files of `exam`. A test's publications are only for its candidates, and no cache may keep
/// them.
fn public_or_test(
    portal: &Portal,
    exam: &str,
    credentials: Option<&Credentials>,
    view: impl FnOnce(&Snapshot) -> Result<Reply, Error>,
) -> Result<Reply, Error> {
    let public = portal.snapshot();
    let Some(credentials) = credentials.filter(|_| !public.catalogue.exams.contains_key(exam)) else {
        return view(&public);
    };
    let mut reply = portal.in_exam(credentials, exam, |one| view(one.snapshot))?;
    reply.headers_mut().remove(header::CACHE_CONTROL);
    Ok(reply)
}

fn publication(
    snapshot: &Snapshot,
    (exam, number): (&str, u32),
    part: &PublicationPart,
    medium: &str,
    coding: Coding,
) -> Result<Reply, Error> {
    let live = snapshot.live(exam, number)?;
    let exams = &snapshot.catalogue.exams;
    let hides_ranks = exams.get(exam).is_some_and(Exam::hides_ranks);
    Ok(match part {
        // Both say how many passed, and the summary also how the marks are spread.
        PublicationPart::Summary | PublicationPart::Proof if hides_ranks => {
            return Err(Refusal::NotFound.into());
        }
        PublicationPart::Summary => reply::json(&snapshot.publication(exam, number)?, coding),
        PublicationPart::Proof => reply::download(names::PROOF, live.file.head.proof.clone()),
        PublicationPart::Keys(paper) => reply::json(&snapshot.keys(live, paper, medium)?, coding),
        PublicationPart::Paper(paper) => {
            let reply = reply::coded_json(
                snapshot.catalogue.contents.paper(live.file, paper, coding)?,
                coding,
            );
            let reply = reply::with(reply, header::VARY, "Accept-Encoding");
            reply::with(reply, header::CACHE_CONTROL, "public, max-age=3600")
        }
    })
}

fn mine(signed_in: &SignedIn<'_>, part: MyPart, coding: Coding) -> Result<Reply, Error> {
    Ok(match part {
        MyPart::Sheet => reply::json(&signed_in.my_sheet()?, coding),
        MyPart::Certificate => reply::json(&signed_in.my_certificate()?, coding),
        MyPart::Statement => reply::json(&signed_in.my_statement()?, coding),
        MyPart::Proof => {
            let (number, proof) = signed_in.proof()?;
            let name = format!(
                "{}-{number}-{}.tlog-proof",
                signed_in.exam.name, signed_in.candidate
            );
            reply::download(&name, proof.to_string())
        }
    })
}

/// Stores an objection. The credentials are checked before the body is read, so that only a signed-in candidate can
/// make the portal buffer a large body.
async fn object(
    site: &PublicSite,
    credentials: Credentials,
    subject: Subject,
    body: &mut RequestBody,
) -> Result<Reply, Error> {
    let (shown, exam) = (credentials.clone(), subject.exam.clone());
    run(site, &site.readers, move |portal| {
        portal.in_exam(&shown, &exam, |_| Ok(()))
    })
    .await?;
    let ticket = site.bodies.admit(credentials.candidate, body)?;
    let json = body.read(OBJECTION_BYTES_MAX).await?;
    let store = move |portal: &Portal| {
        let _ticket = ticket;
        let new = serde_json::from_slice(&json).map_err(Error::invalid)?;
        drop(json);
        Ok(reply::json(
            &portal.object(&credentials, &subject, new)?,
            Coding::Plain,
        ))
    };
    run(site, &site.writers, store).await
}

/// Stores a chunk of evidence. It needs no memory quota: chunks are so small that the limit on connections bounds their
/// total.
async fn evidence(
    site: &PublicSite,
    credentials: Credentials,
    (exam, blake3): (String, Hash),
    head: &Parts,
    body: &mut RequestBody,
) -> Result<Reply, Error> {
    let offset = parameter(&head.uri, "offset").and_then(|text| text.parse().ok());
    let offset = offset.ok_or_else(|| Error::invalid("the parameter `offset` must be a number"))?;
    let chunk = body.read(EVIDENCE_CHUNK_BYTES).await?;
    let store = move |portal: &Portal| portal.receive_evidence(&credentials, (&exam, blake3), offset, &chunk);
    Ok(reply::json(
        &run(site, &site.writers, store).await?,
        Coding::Plain,
    ))
}

async fn run<T: Send + 'static>(
    site: &PublicSite,
    workers: &Workers,
    work: impl FnOnce(&Portal) -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    let portal = site.portal.clone();
    workers.run(move || work(&portal)).await?
}

/// Parses the `Authorization` header. A malformed number or code is refused without counting as a failed guess.
fn credentials(headers: &HeaderMap, visitor: Visitor) -> Result<Credentials, Refusal> {
    let parse = || {
        let value = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
        let (number, code) = value.strip_prefix("Candidate ")?.split_once(' ')?;
        Some((number.parse().ok()?, normal_access_code(code)?))
    };
    let (candidate, code) = parse().ok_or(Refusal::SignIn)?;
    Ok(Credentials {
        visitor,
        candidate,
        code,
    })
}
